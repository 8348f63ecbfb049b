// Dependencies in other namespaces. Their members and changes have names that start with
// "NAMESPACE/".
#ifndef KONSUL_CORE_TIMELINE_FOREIGN_H_
#define KONSUL_CORE_TIMELINE_FOREIGN_H_

#include <memory>
#include <optional>
#include <string>

#include "core/timeline/causes.h"
#include "core/timeline/timeline.h"

namespace konsul::timeline {

inline constexpr size_t kForeignMax = 8;  // that one timeline follows

struct Foreign {
  std::shared_ptr<const api::Node> space;
  std::string service;
  size_t distance = 0;
};

// For NAMESPACE/SERVICE or SERVICE.NAMESPACE in lower case, if that namespace exists. It may be
// that of `node`. Does not suspend.
std::optional<Foreign> FindForeign(const api::Node& node, const std::string& name);

// The caller's rights in that namespace; nothing if it has none, or if network segments restrict
// it. May suspend.
std::optional<api::Caller> CallerIn(const api::Node& space, const api::Caller& caller);

// Both put the namespace before the names in them.
Member Qualified(const std::string& name_space, Member member);
Change Qualified(const std::string& name_space, Change change);

}  // namespace konsul::timeline

#endif  // KONSUL_CORE_TIMELINE_FOREIGN_H_
