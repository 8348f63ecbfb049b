#include "cmd/konsulctl/audit/policy.h"

#include <algorithm>
#include <iterator>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "cmd/konsulctl/json.h"
#include "core/base/escape.h"

namespace konsul::ctl {
namespace {

constexpr const char* kAccessNames[] = {"read", "list", "write"};
constexpr const char* kNamed[] = {"agent", "event", "key", "node", "query", "service", "session"};
constexpr const char* kUnnamed[] = {"acl", "keyring", "mesh", "operator", "peering"};

// HCL does not process escapes or quotes inside "${...}", so that opening is escaped too.
std::string HclString(const std::string& text) {
  const std::string escaped =
      absl::StrReplaceAll(text, {{"\\", "\\\\"}, {"\"", "\\\""}, {"${", "\\u0024{"}});
  return absl::StrCat("\"", EscapeControls(escaped), "\"");
}

}  // namespace

void PolicySuggestion::Add(absl::string_view line) {
  const absl::StatusOr<boost::json::object> entry = ParseObject(line);
  if (!entry.ok()) {
    ++problems_["lines that are not audit entries"];
  } else if (Text(*entry, "event") == "dropped") {
    problems_["entries that the agent dropped"] += Number(*entry, "count");
  } else if (entry->contains("method") && Text(*entry, "accessor") == accessor_) {
    ++requests_;
    if (Bool(*entry, "truncated")) ++problems_["requests with a truncated permission list"];
    for (const boost::json::object& each : Objects(*entry, "permissions")) Grant(each);
  }
}

void PolicySuggestion::Grant(const boost::json::object& permission) {
  if (!Bool(permission, "allowed") && !include_denied_) {
    ++problems_["denied permissions, which -include-denied would grant"];
    return;
  }
  const std::string resource = Text(permission, "resource");
  const bool named = absl::c_linear_search(kNamed, resource);
  const auto* const found = absl::c_find(kAccessNames, Text(permission, "access"));
  if (found == std::end(kAccessNames) || (!named && !absl::c_linear_search(kUnnamed, resource))) {
    ++problems_["permissions with an unknown resource or access"];
    return;
  }
  auto access = static_cast<Access>(found - kAccessNames);
  if (access == kList && resource != "key") access = kRead;  // only keys have a list level
  Access& needed = needed_[{resource, named ? Text(permission, "name") : "",
                            named && Bool(permission, "prefix")}];
  needed = std::max(needed, access);
}

bool PolicySuggestion::Covered(const Target& target, Access access) const {
  const auto& [resource, name, prefix] = target;
  // A prefix rule does not cover itself.
  for (size_t size = 0; size < name.size() + (prefix ? 0 : 1); ++size) {
    const auto found = needed_.find({resource, name.substr(0, size), true});
    if (found != needed_.end() && found->second >= access) return true;
  }
  return false;
}

std::string PolicySuggestion::Rules() const {
  std::string out;
  for (const auto& [target, access] : needed_) {
    const auto& [resource, name, prefix] = target;
    if (absl::c_linear_search(kUnnamed, resource)) {
      absl::StrAppend(&out, resource, " = \"", kAccessNames[access], "\"\n");
    } else if (!Covered(target, access)) {
      absl::StrAppend(&out, resource, prefix ? "_prefix " : " ", HclString(name), " { policy = \"",
                      kAccessNames[access], "\" }\n");
    }
  }
  return out;
}

std::vector<std::string> PolicySuggestion::Warnings() const {
  std::vector<std::string> warnings;
  for (const auto& [problem, count] : problems_) {
    warnings.push_back(absl::StrCat("the policy may be incomplete: ", problem, ": ", count));
  }
  return warnings;
}

}  // namespace konsul::ctl
