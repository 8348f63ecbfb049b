#include "cmd/node/mesh.h"

#include <memory>
#include <utility>

#include "cmd/node/grpc.h"
#include "cmd/node/node.h"
#include "core/api/mesh.h"
#include "core/api/node.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"

namespace konsul::node {

struct Mesh::Parts {
  Parts(api::Node& node, const Options& options, http::Handler ask)
      : settings(options.mesh),
        mesh{.options = settings, .ask = std::move(ask)},
        fibers(node.env.scheduler) {}

  api::MeshOptions settings;
  api::Mesh mesh;
  std::unique_ptr<Grpc> grpc;  // null: there is no gRPC port
  fiber::Group fibers;         // last: they use everything above
};

Mesh::Mesh(api::Node& node, const Options& options, http::Handler ask)
    : node_(node),
      options_(options),
      parts_(std::make_unique<Parts>(node, options, std::move(ask))) {
  node.mesh = &parts_->mesh;
}

Mesh::~Mesh() {
  Close();
  node_.mesh = nullptr;
}

void Mesh::Start() {
  if (!options_.mesh.enabled) return;
  if (!options_.mesh.grpc.empty() || !options_.mesh.grpc_tls.empty()) {
    parts_->grpc = std::make_unique<Grpc>(node_, options_, parts_->settings);
  }
}

void Mesh::Close() {
  if (parts_->grpc != nullptr) parts_->grpc->Close();
  parts_->fibers.Cancel();
  parts_->fibers.Join();
}

}  // namespace konsul::node
