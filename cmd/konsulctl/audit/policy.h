// Derives the smallest ACL policy that permits one token's audited requests. Pure.
#ifndef KONSUL_CMD_KONSULCTL_AUDIT_POLICY_H_
#define KONSUL_CMD_KONSULCTL_AUDIT_POLICY_H_

#include <boost/json.hpp>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/string_view.h"

namespace konsul::ctl {

class PolicySuggestion {
 public:
  PolicySuggestion(std::string accessor, bool include_denied)
      : accessor_(std::move(accessor)), include_denied_(include_denied) {}

  // One line of an audit log. Never fails: unusable lines are counted in Warnings.
  void Add(absl::string_view line);

  uint64_t requests() const { return requests_; }  // of the token
  // HCL with the strongest access for each name, without rules that a prefix rule covers.
  std::string Rules() const;
  // Reasons why the rules may be incomplete, one sentence each.
  std::vector<std::string> Warnings() const;

 private:
  enum Access { kRead, kList, kWrite };                       // each includes the previous ones
  using Target = std::tuple<std::string, std::string, bool>;  // resource, name, whether a prefix

  void Grant(const boost::json::object& permission);
  bool Covered(const Target& target, Access access) const;

  const std::string accessor_;
  const bool include_denied_;
  std::map<Target, Access> needed_;
  uint64_t requests_ = 0;
  std::map<std::string, uint64_t> problems_;  // counts by description
};

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_AUDIT_POLICY_H_
