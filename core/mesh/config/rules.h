// The rules between the fields of one config entry. Nothing suspends.
#ifndef KONSUL_CORE_MESH_CONFIG_RULES_H_
#define KONSUL_CORE_MESH_CONFIG_RULES_H_

#include <boost/json/value.hpp>
#include <set>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/mesh/config/place.h"
#include "core/mesh/config/schema.h"

// Refuses the entry if `condition` holds.
#define KONSUL_REFUSE_IF(condition, place, ...)                       \
  do {                                                                \
    if (condition) return (place).Invalid(absl::StrCat(__VA_ARGS__)); \
  } while (false)

namespace konsul::mesh {

// `entry` is decoded by the fields of its kind. InvalidArgument names the field, but not the entry.
absl::Status CheckRules(const boost::json::value& entry, Origin origin, state::Pace& pace);

// Whether a proxy may add, set or remove a header of this name.
bool IsChangeableHeader(absl::string_view name);

// The parts of CheckRules that its files share.
//
// Whether it is not empty, and has only letters, digits and this punctuation.
bool ConsistsOf(absl::string_view text, absl::string_view punctuation);
// Requires a name that is not in `seen`, ignoring case.
absl::Status CheckOnce(std::set<std::string>& seen, const Place& place);
absl::Status CheckHeaderValue(const Place& value);
absl::Status CheckHeaderNames(const Place& changes);
absl::Status CheckJwt(const Place& owner);
absl::Status CheckJwtProvider(const Place& entry);
absl::Status CheckApiGateway(const Place& entry);
absl::Status CheckRoute(const Place& entry);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_RULES_H_
