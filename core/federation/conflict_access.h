// The permission to read a replication conflict, in addition to operator:read. Never suspends.
#ifndef KONSUL_CORE_FEDERATION_CONFLICT_ACCESS_H_
#define KONSUL_CORE_FEDERATION_CONFLICT_ACCESS_H_

#include "core/api/caller.h"
#include "core/federation/records.h"

namespace konsul::federation {

inline bool MayRead(const policy::Authorizer& rights, const Conflict& conflict) {
  return conflict.type == "key" && conflict.name_space.empty()
             ? rights.Reads(policy::Resource::kKey, conflict.key)
             : rights.Reads(policy::Resource::kAcl, "");
}

// The ID of a prepared query can be its secret, so reading everything is not enough. And the
// caller's rights are those of the default namespace.
inline bool NeedsAclWrite(const Conflict& conflict) {
  return conflict.type == "prepared query" || !conflict.name_space.empty();
}

}  // namespace konsul::federation

#endif  // KONSUL_CORE_FEDERATION_CONFLICT_ACCESS_H_
