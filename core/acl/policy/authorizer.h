// Decides what a set of policies allows, and names the rule that decided
// (docs/reference/acl-rules.md#precedence). Immutable; never suspends.
#ifndef KONSUL_CORE_ACL_POLICY_AUTHORIZER_H_
#define KONSUL_CORE_ACL_POLICY_AUTHORIZER_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/acl/policy/resource.h"

namespace konsul::policy {

struct Rules;

struct Source {
  std::string label;  // policy "web", or service identity "web"
  std::shared_ptr<const Rules> rules;
};

// Points into the Authorizer that made it.
struct Decision {
  enum class Match { kGlob, kPrefix, kExact };

  // As it would stand in a policy; empty when the default policy decided.
  std::string Rule() const;

  bool allowed = false;
  const Source* source = nullptr;  // null: the default policy
  Resource resource = Resource::kAcl;
  Match match = Match::kExact;
  absl::string_view pattern = {};
  Access access = Access::kDeny;
};

class Authorizer {
 public:
  // `default_allow` never covers the management of ACLs.
  explicit Authorizer(std::vector<Source> sources = {}, bool default_allow = false);

  Decision Decide(Resource resource, absl::string_view name, Access wanted) const;
  // For every name that starts with `prefix`. Conservative: it denies when any rule that may apply
  // to such a name does. With `wanted` kDeny, `allowed` means that all are denied (denial.h).
  Decision DecidePrefix(Resource resource, absl::string_view prefix, Access wanted) const;

  bool Reads(Resource resource, absl::string_view name) const {
    return Decide(resource, name, Access::kRead).allowed;
  }
  // Whether no list needs filtering.
  bool reads_all() const { return reads_all_; }

 private:
  // The most specific rule for `name`, or with `below` for all names that start with it.
  Decision Find(Resource resource, absl::string_view name, Access wanted, bool below) const;

  std::vector<Source> sources_;
  bool default_allow_;
  bool reads_all_ = true;
};

}  // namespace konsul::policy

#endif  // KONSUL_CORE_ACL_POLICY_AUTHORIZER_H_
