// Intentions: which service may connect to which (docs/reference/api/intentions.md). They are
// stored only as the sources of service-intentions config entries; here each is a JSON object in
// the format of /v1/connect/intentions. Functions that take `entries` suspend and fail as its
// methods do.
#ifndef KONSUL_CORE_MESH_INTENTION_INTENTION_H_
#define KONSUL_CORE_MESH_INTENTION_INTENTION_H_

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/node.h"
#include "core/mesh/config/entry.h"

namespace konsul::intention {

inline constexpr absl::string_view kWildcard = "*";
// On the responses of /v1/connect/intentions and its /match: "allow" or "deny".
inline constexpr absl::string_view kDefaultHeader = "X-Konsul-Default-Intention-Policy";

// All names are keys of mesh::Name. These are the ones that cover `key`, the most specific first.
std::vector<std::string> Covering(absl::string_view key);
std::string DestinationOf(const boost::json::object& intention);

// The intention that an element of the entry's Sources stands for.
boost::json::object FromSource(const boost::json::object& entry, const boost::json::value& source);
// The element of Sources with this name, ignoring case; null if there is none, or no `entry`.
const boost::json::value* FindSource(const boost::json::object* entry, absl::string_view name);
// The intention with the highest precedence that applies to a connection, if any.
absl::StatusOr<std::optional<boost::json::object>> Deciding(mesh::Entries& entries,
                                                            absl::string_view source,
                                                            absl::string_view destination);
// "ALLOW default/web => default/db (Precedence: 9)", as Consul writes it.
std::string Describe(const boost::json::object& intention);

// What happens to a connection that no intention matches.
struct DefaultPolicy {
  static DefaultPolicy Of(const api::Node& node);
  absl::string_view action() const { return allows ? "allow" : "deny"; }

  bool allows;
  absl::string_view origin;  // the setting that decides it, for messages
};

}  // namespace konsul::intention

#endif  // KONSUL_CORE_MESH_INTENTION_INTENTION_H_
