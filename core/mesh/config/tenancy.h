// Converts config entries between the API's form, in which Namespace and Peer are members, and the
// stored one, in which they are part of each name's key (core/mesh/defaults/name.h). Nothing
// suspends.
#ifndef KONSUL_CORE_MESH_CONFIG_TENANCY_H_
#define KONSUL_CORE_MESH_CONFIG_TENANCY_H_

#include <set>
#include <string>

#include "core/mesh/config/entry.h"

namespace konsul::mesh {

// `entry` is decoded, and belongs to `space`, which is also the default for the names in it.
// InvalidArgument names the field.
absl::Status FoldNames(boost::json::object& entry, const std::string& space);
void UnfoldNames(boost::json::object& entry);
// The same for the one name in `member`. It shows the default namespace only with `always`.
void UnfoldName(boost::json::object& object, const char* member, bool always);
// The peers that it exports to, or whose services it names.
std::set<std::string> PeersIn(boost::json::object entry);
// Whether it belongs to or names another namespace than the default, or a peer's service.
bool HasQualifiedNames(const Entry& entry);
// The feature level that all servers need for it.
uint64_t LevelOf(const Entry& entry);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_TENANCY_H_
