// The mesh parts that servers and client agents share (docs/internals/mesh.md).
#ifndef KONSUL_CMD_NODE_MESH_H_
#define KONSUL_CMD_NODE_MESH_H_

#include <memory>

#include "cmd/node/node.h"
#include "core/api/node.h"
#include "core/http/message.h"

namespace konsul::node {

// Owned by the Frontend, on a fiber. Sets Node::mesh for as long as it lives.
class Mesh {
 public:
  // `ask` is the API of this node. `node` and `options` outlive this.
  Mesh(api::Node& node, const Options& options, http::Handler ask);
  ~Mesh();
  Mesh(const Mesh&) = delete;
  Mesh& operator=(const Mesh&) = delete;

  // Serves until Close. A gRPC port that cannot be bound is logged.
  void Start();
  // Ends all streams and watches. Suspends; may be repeated.
  void Close();

 private:
  struct Parts;
  api::Node& node_;
  const Options& options_;
  std::unique_ptr<Parts> parts_;
};

}  // namespace konsul::node

#endif  // KONSUL_CMD_NODE_MESH_H_
