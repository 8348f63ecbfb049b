// Which namespace a request means, and the nodes that serve namespaces
// (docs/internals/namespaces.md). Fibers of the node's scheduler only; nothing here suspends.
#ifndef KONSUL_CORE_API_NAMESPACES_H_
#define KONSUL_CORE_API_NAMESPACES_H_

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/node.h"
#include "core/http/message.h"

namespace konsul::api {

inline constexpr size_t kNamespaceNameMax = 63;  // a DNS label
inline constexpr absl::string_view kAllNamespaces = "*";
inline constexpr absl::string_view kNamespaceHeader = "X-Consul-Namespace";

// Owned by the composition root; outlives every request.
class Namespaces {
 public:
  virtual ~Namespaces() = default;

  // As this server's tables are now. Null for a missing namespace, and for the default one. The
  // node of a deleted namespace has no rows and refuses commands.
  virtual std::shared_ptr<Node> Find(absl::string_view name) const = 0;
  // Ascending, without the default namespace.
  virtual std::vector<std::string> Names() const = 0;
};

// As Namespaces::Find, but for the default namespace it returns `root`, without owning it.
std::shared_ptr<Node> FindNamespace(Node& root, absl::string_view name);

// InvalidArgument unless it is a DNS label in lower case.
absl::Status ValidateNamespace(absl::string_view name);
// InvalidArgument: clients would take 404 for an empty result.
absl::Status NoSuchNamespace(absl::string_view name);
// The existing namespace whose queue a request joins before it runs. It ignores the body, and never
// suspends.
std::string ExpectedNamespace(const Node& root, const http::Request& request);

// The namespace in `?ns`, the header or the JSON body, in lower case: a valid name, kAllNamespaces,
// or empty if there is none. The body takes precedence. InvalidArgument if the body names several.
absl::StatusOr<std::string> NamespaceOf(const Endpoint& endpoint, const http::Request& request);

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_NAMESPACES_H_
