#include "cmd/node/mesh.h"

#include <boost/json/object.hpp>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/strip.h"
#include "cmd/node/fetch.h"
#include "cmd/node/grpc.h"
#include "cmd/node/node.h"
#include "core/api/mesh.h"
#include "core/api/node.h"
#include "core/base/status.h"
#include "core/federation/records.h"
#include "core/federation/roles.h"
#include "core/federation/runtime.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"
#include "core/mesh/ca/leaves.h"
#include "core/mesh/ca/runtime.h"
#include "core/mesh/config/bootstrap.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/store.h"
#include "core/state/table.h"

namespace konsul::node {
namespace {

ca::Runtime::Context CaContextOf(api::Node& node, const Options& options) {
  return {.domain = absl::AsciiStrToLower(absl::StripSuffix(options.dns.domain, ".")),
          .primary =
              [&node] {
                const federation::Role acl = federation::Runtime::Of(node).settings().acl;
                return acl.epoch > 0 ? acl.primary : node.options.acl.primary_datacenter;
              },
          .has_intentions = [&node] { return federation::HasEntriesOfPrimary(*node.store.Read()); },
          .ingress = [&node](const std::string& name) -> absl::StatusOr<boost::json::object> {
            const auto txn = node.store.Read();
            mesh::StoredEntries entries(*txn);
            KONSUL_ASSIGN_OR_RETURN(const auto* entry, entries.Find(mesh::kIngressGateway, name));
            return entry == nullptr ? boost::json::object() : *entry;
          }};
}

}  // namespace

struct Mesh::Parts {
  Parts(api::Node& node, const Options& options, http::Handler ask)
      : settings(options.mesh),
        mesh{.options = settings, .ask = std::move(ask)},
        fibers(node.env.scheduler) {}

  api::MeshOptions settings;
  api::Mesh mesh;
  std::unique_ptr<ca::Runtime> ca;     // null: not a server
  std::unique_ptr<ca::Leaves> leaves;  // null: the mesh is disabled
  std::unique_ptr<Grpc> grpc;          // null: there is no gRPC port
  fiber::Group fibers;                 // last: they use everything above
};

Mesh::Mesh(api::Node& node, const Options& options, http::Handler ask)
    : node_(node),
      options_(options),
      parts_(std::make_unique<Parts>(node, options, std::move(ask))) {
  node.mesh = &parts_->mesh;
  node.metrics.emplace_back([mesh = node.mesh](std::vector<api::Reading>& out) {
    if (mesh->connections_allowed + mesh->connections_denied == 0) return;
    for (const auto& [result, count] :
         {std::pair("allow", mesh->connections_allowed), {"deny", mesh->connections_denied}}) {
      out.push_back({"konsul_connect_authorizations_total",
                     "Decisions of /v1/agent/connect/authorize.",
                     {{"result", result}},
                     static_cast<double>(count),
                     true});
    }
  });
  node.metrics.emplace_back([&node](std::vector<api::Reading>& readings) {
    if (!node.options.server) return;
    const auto count = static_cast<double>(node.store.CountRows(state::Table::kConfigEntries));
    readings.push_back({"konsul_config_entries", "Config entries that are stored.", {}, count});
  });
  if (options.mesh.enabled && options.mesh.pki != nullptr) {
    parts_->leaves = std::make_unique<ca::Leaves>(node.env, parts_->mesh);
    parts_->mesh.leaves = parts_->leaves.get();
    node.metrics.emplace_back([this](auto& out) { parts_->leaves->AppendMetrics(out); });
  }
  if (node.replication == nullptr) return;
  parts_->ca = std::make_unique<ca::Runtime>(node, parts_->mesh, FetchWith(node.env),
                                             CaContextOf(node, options));
}

Mesh::~Mesh() {
  Close();
  node_.mesh = nullptr;
}

void Mesh::Start() {
  if (node_.options.server && !options_.mesh.entries.empty()) {
    parts_->fibers.Spawn("config-bootstrap",
                         [this] { mesh::BootstrapEntries(node_, options_.mesh.entries); });
  }
  if (!options_.mesh.enabled) return;
  if (parts_->ca != nullptr) parts_->ca->Start();
  if (!options_.mesh.grpc.empty() || !options_.mesh.grpc_tls.empty()) {
    parts_->grpc = std::make_unique<Grpc>(node_, options_, parts_->settings);
  }
}

void Mesh::Close() {
  if (parts_->grpc != nullptr) parts_->grpc->Close();
  if (parts_->leaves != nullptr) parts_->leaves->Close();
  if (parts_->ca != nullptr) parts_->ca->Close();
  parts_->fibers.Cancel();
  parts_->fibers.Join();
}

}  // namespace konsul::node
