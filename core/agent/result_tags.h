// The service tags that follow the result of a check (docs/guides/health-checks.md). Pure.
#ifndef KONSUL_CORE_AGENT_RESULT_TAGS_H_
#define KONSUL_CORE_AGENT_RESULT_TAGS_H_

#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/agent/definition.h"

namespace konsul::agent {

bool SetsTags(const CheckDefinition& check);

// The role (core/catalog/roles.h) after a result: the one that was `found`. If that is empty, the
// previous one stays until the check is critical; then a primary has failed, and others have none.
absl::string_view RoleAfter(absl::string_view before, absl::string_view found,
                            absl::string_view status);

// Collects the results of a service's checks.
class ResultTags {
 public:
  void Add(const CheckDefinition& check, absl::string_view status, absl::string_view role);
  // `tags` with those that the results set, and without the others that the checks manage.
  std::vector<std::string> AppliedTo(std::vector<std::string> tags) const;

 private:
  std::vector<std::string> managed_, set_;
};

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_RESULT_TAGS_H_
