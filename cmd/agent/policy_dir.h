// Reads acl.policy_dir: each NAME.hcl or NAME.json is the policy NAME. Both functions block.
#ifndef KONSUL_CMD_AGENT_POLICY_DIR_H_
#define KONSUL_CMD_AGENT_POLICY_DIR_H_

#include <string>
#include <vector>

#include "core/acl/runtime.h"

namespace konsul::agent {

inline constexpr size_t kPolicyFilesMax = 4096;

// Sorted by name. InvalidArgument when the directory cannot be read or has too many.
absl::StatusOr<std::vector<acl::PolicyFile>> ReadPolicyDir(const std::string& path);

// InvalidArgument names the first bad file, with line and column.
absl::Status CheckPolicyDir(const std::string& path);

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_POLICY_DIR_H_
