// ACL objects of another cluster, from its API or from a snapshot of Consul. Pure.
#ifndef KONSUL_CORE_ACL_IMPORT_H_
#define KONSUL_CORE_ACL_IMPORT_H_

#include <optional>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/acl/builtin.h"
#include "core/acl/policy/rules.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"

namespace konsul::acl {

// Whether an older server would drop a member of the object.
template <typename Record>
bool NeedsTenancy(const Record& object) {
  if constexpr (std::is_same_v<Record, AuthMethod>) return !object.namespace_rules.empty();
  if constexpr (std::is_same_v<Record, Role>) {
    if (!object.inherits.empty()) return true;
  }
  return !object.name_space.empty();
}

// Nothing for a built-in policy. An error for an object that would not grant the same here.
template <typename Record>
absl::StatusOr<std::optional<Record>> Imported(const boost::json::value& value) {
  KONSUL_ASSIGN_OR_RETURN(Record object, ReadObject<Record>(value));
  if constexpr (std::is_same_v<Record, Policy>) {
    if (IsBuiltin(object.id)) return std::nullopt;
    KONSUL_RETURN_IF_ERROR(
        Annotate(policy::ParseRules(object.rules, policy::UnknownKeys::kIgnored).status(),
                 absl::StrCat("policy ", object.id)));
  }
  if constexpr (std::is_same_v<Record, Token>) {
    std::string rules, type;
    record::JsonReader reader(value);
    reader.Read("Rules", rules);
    reader.Read("Type", type);
    if (!rules.empty() || object.secret == "<hidden>") {
      return absl::InvalidArgumentError(absl::StrCat(
          "token ", object.id,
          rules.empty() ? " has a hidden secret" : " is a legacy token with rules of its own"));
    }
    if (object.name_space.empty() || object.method_namespace != "default")
      object.method_namespace.clear();
    if (type == "management" && object.policies.empty())
      object.policies = {{std::string(kManagementPolicy)}};
  }
  if constexpr (requires { object.hash; }) SetHash(object);
  KONSUL_RETURN_IF_ERROR(object.Validate());
  return object;
}

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_IMPORT_H_
