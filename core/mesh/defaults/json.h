// Reads optional members of config entries and registrations. A member that is missing or has
// another type counts as empty. Results point into the argument. Nothing suspends.
#ifndef KONSUL_CORE_MESH_DEFAULTS_JSON_H_
#define KONSUL_CORE_MESH_DEFAULTS_JSON_H_

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <string>

#include "absl/strings/string_view.h"

namespace konsul::central {

const boost::json::object& AsObject(const boost::json::value& value);
const boost::json::value& MemberOf(const boost::json::object& object, absl::string_view name);
const boost::json::object& ObjectOf(const boost::json::object& object, absl::string_view name);
const boost::json::array& ListOf(const boost::json::object& object, absl::string_view name);
std::string AsText(const boost::json::value& value);
std::string TextOf(const boost::json::object& object, absl::string_view name);
// The Mode of the member MeshGateway.
std::string GatewayModeOf(const boost::json::object& object);

// Null, false, 0, or an empty string, array or object.
bool IsEmpty(const boost::json::value& value);
// Sets the member, unless `value` is empty.
void SetIfAny(boost::json::object& object, absl::string_view name, boost::json::value value);

}  // namespace konsul::central

#endif  // KONSUL_CORE_MESH_DEFAULTS_JSON_H_
