// The `acl` settings of a node (docs/reference/configuration.md#acls).
#ifndef KONSUL_CORE_API_ACL_OPTIONS_H_
#define KONSUL_CORE_API_ACL_OPTIONS_H_

#include <string>

#include "core/base/time.h"

namespace konsul::api {

struct AclOptions {
  // What happens once a token can no longer be verified within `token_ttl`.
  enum class DownPolicy { kExtendCache, kDeny, kAllow, kAsyncCache };

  bool denies_when_down() const { return enabled && down_policy == DownPolicy::kDeny; }

  bool enabled = false;
  bool default_deny = false;
  DownPolicy down_policy = DownPolicy::kExtendCache;
  Duration token_ttl = 30s;
  bool key_list_policy = false;
  bool token_persistence = false;
  std::string initial_management = {};
  // With -secure. This and the management token are then created only once per cluster.
  std::string join_secret = {};
  std::string primary_datacenter = {};  // in lower case; empty: not configured
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_ACL_OPTIONS_H_
