// The rules between the fields of one config entry. Nothing suspends.
#ifndef KONSUL_CORE_MESH_CONFIG_RULES_H_
#define KONSUL_CORE_MESH_CONFIG_RULES_H_

#include <boost/json/value.hpp>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/mesh/config/schema.h"

namespace konsul::mesh {

// `entry` is decoded by the fields of its kind. InvalidArgument names the field, but not the entry.
absl::Status CheckRules(const boost::json::value& entry, Origin origin);

// Whether a proxy may add, set or remove a header of this name.
bool IsChangeableHeader(absl::string_view name);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_RULES_H_
