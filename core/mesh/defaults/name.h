// A service's name with its namespace and peer. Within the mesh's code and in stored config entries
// it is one string, its key; the API has separate members. Values; nothing suspends or fails.
#ifndef KONSUL_CORE_MESH_DEFAULTS_NAME_H_
#define KONSUL_CORE_MESH_DEFAULTS_NAME_H_

#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/http/message.h"
#include "core/record/json_view.h"

namespace konsul::mesh {

struct Name {
  // An empty namespace is the default one.
  Name(absl::string_view name_in, absl::string_view space_in, absl::string_view peer_in = "");
  static Name FromKey(absl::string_view key);
  // From the members `member`, Namespace and Peer, as in a config entry or a chain's target.
  static Name Of(record::JsonView object, absl::string_view member = "Name");
  // From an element of a merged Proxy.Upstreams, and from an intention.
  static Name OfUpstream(record::JsonView upstream);
  static Name OfSource(record::JsonView intention);
  // The identity of a registration: a sidecar's destination, or else the service itself.
  static Name OfService(record::JsonView service);

  // Just the name for a local service of the default namespace. Different names never share a key.
  std::string Key() const;
  // For people: [peer:PEER/][NAMESPACE/]NAME.
  std::string Text() const;
  // `path` followed by the name, with `query` and the parameters `ns` and `peer`.
  std::string Target(absl::string_view path, std::vector<http::QueryParameter> query = {}) const;
  // Ignores case. This one's name and namespace may be "*"; the peers must be equal.
  bool Covers(const Name& other) const;
  bool in_default() const { return space == "default"; }

  std::string name, space, peer;
};

// Whether callers that match none of these intentions of a destination are denied, whatever the
// default policy. In the default namespace, a "*" that restricts does so for other namespaces and
// peers too.
bool DeniesUnmatched(record::JsonView intentions);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_DEFAULTS_NAME_H_
