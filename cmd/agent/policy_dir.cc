#include "cmd/agent/policy_dir.h"

#include <filesystem>
#include <map>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "cmd/flags/read_file.h"
#include "core/acl/builtin.h"
#include "core/acl/policy/rules.h"
#include "core/base/status.h"

namespace konsul::agent {

absl::StatusOr<std::vector<acl::PolicyFile>> ReadPolicyDir(const std::string& path) {
  std::map<std::string, acl::PolicyFile> by_name;
  std::error_code error;
  for (std::filesystem::directory_iterator it(path, error), end; !error && it != end;
       it.increment(error)) {
    const std::string name = it->path().stem(),
                      extension = absl::AsciiStrToLower(it->path().extension().string());
    // Editors and Kubernetes keep files of their own under names with a leading dot.
    if (name.starts_with('.') || (extension != ".hcl" && extension != ".json")) continue;
    if (by_name.size() == kPolicyFilesMax) {
      return absl::InvalidArgumentError(
          absl::StrCat("acl.policy_dir ", path, " has more than ", kPolicyFilesMax, " policies"));
    }
    const auto [file, is_new] = by_name.try_emplace(
        absl::AsciiStrToLower(name), name, flags::ReadFile(it->path(), policy::kRulesBytesMax));
    // What a failed copy leaves behind; loading it would drop the policy's deny rules.
    if (file->second.rules.ok() && file->second.rules->empty()) {
      file->second.rules =
          absl::InvalidArgumentError("the file is empty: remove it, or write a comment in it");
    }
    if (!is_new)
      file->second.rules = absl::InvalidArgumentError("two files have this name: remove one");
  }
  if (error)
    return absl::InvalidArgumentError(
        absl::StrCat("acl.policy_dir ", path, " cannot be read: ", error.message()));
  std::vector<acl::PolicyFile> files;
  for (auto& [key, file] : by_name) files.push_back(std::move(file));
  return files;
}

absl::Status CheckPolicyDir(const std::string& path) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<acl::PolicyFile> files, ReadPolicyDir(path));
  for (const acl::PolicyFile& file : files) {
    acl::Policy policy;
    policy.id = std::string(acl::kManagementPolicy);
    policy.name = file.name;
    absl::Status status = file.rules.ok() ? policy.Validate() : file.rules.status();
    if (status.ok())
      status = policy::ParseRules(*file.rules, policy::UnknownKeys::kRefused).status();
    if (!status.ok())
      return absl::InvalidArgumentError(
          absl::StrCat("policy file ", file.name, " in ", path, ": ", status.message()));
  }
  return absl::OkStatus();
}

}  // namespace konsul::agent
