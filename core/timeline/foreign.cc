#include "core/timeline/foreign.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "core/api/namespaces.h"
#include "core/api/segments.h"

namespace konsul::timeline {

std::optional<Foreign> FindForeign(const api::Node& node, const std::string& name) {
  const size_t slash = name.find('/'), dot = name.rfind('.');
  if (slash == std::string::npos && dot == std::string::npos) return std::nullopt;
  const bool has_slash = slash != std::string::npos;
  const std::string name_space = has_slash ? name.substr(0, slash) : name.substr(dot + 1);
  Foreign found = {.service = has_slash ? name.substr(slash + 1) : name.substr(0, dot)};
  found.space = api::FindNamespace(node.root, name_space);
  if (found.space == nullptr || found.service.empty()) return std::nullopt;
  return found;
}

std::optional<api::Caller> CallerIn(const api::Node& space, const api::Caller& caller) {
  if (api::IsRestricted(caller)) return std::nullopt;
  api::Caller there{.name_space = space.name_space};
  if (caller.identity == nullptr) return there;
  auto identity = space.root.access->ResolveIn(space.name_space, caller.secret,
                                               api::AccessControl::Freshness::kCached);
  if (!identity.ok()) return std::nullopt;
  there.identity = *std::move(identity);
  return there;
}

Member Qualified(const std::string& name_space, Member member) {
  for (const std::string& node : std::exchange(member.nodes, {}))
    member.nodes.insert(absl::StrCat(name_space, "/", node));
  return member;
}

Change Qualified(const std::string& name_space, Change change) {
  for (std::string* name : {&change.service, &change.object, &change.instance}) {
    if (!name->empty()) *name = absl::StrCat(name_space, "/", *name);
  }
  absl::StrAppend(&change.summary, " in namespace ", name_space);
  change.is_foreign = true;
  return change;
}

}  // namespace konsul::timeline
