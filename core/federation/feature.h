// The descriptor of replication between datacenters (core/api/feature.h). Background work is in
// runtime.h.
#ifndef KONSUL_CORE_FEDERATION_FEATURE_H_
#define KONSUL_CORE_FEDERATION_FEATURE_H_

#include "core/api/feature.h"
#include "core/federation/commands.h"
#include "core/federation/journal.h"

namespace konsul::federation {

api::Endpoints StatusEndpoints();
api::Endpoints SetupEndpoints();
api::Endpoints OperationEndpoints();  // a part of those

template <state::Table kTable>
inline constexpr state::Trigger kJournals = {
    kTable,
    [](state::Effects& effects, absl::string_view key, std::optional<absl::string_view> value) {
      return NoteWrite(effects, kTable, key, !value);
    }};

inline constexpr state::Trigger kNamespaceEnd = {state::Table::kNamespaces, &NoteNamespaceEnd,
                                                 true};

struct Feature : api::Feature {
  using Table = state::Table;
  using Commands = std::tuple<Configure, Replicate, Prune, PublishRoot>;
  using Records = std::tuple<Settings, Cursor, Conflict, Root>;
  static constexpr std::array kEndpoints = {&StatusEndpoints, &SetupEndpoints};
  static constexpr std::array kTriggers = {&kJournals<Table::kKv>,
                                           &kJournals<Table::kQueries>,
                                           &kJournals<Table::kAclPolicies>,
                                           &kJournals<Table::kAclRoles>,
                                           &kJournals<Table::kAclMethods>,
                                           &kJournals<Table::kAclBindingRules>,
                                           &kJournals<Table::kAclTokens>,
                                           &kJournals<Table::kAclBootstrap>,
                                           &kJournals<Table::kRoots>,
                                           &kJournals<Table::kNamespaces>,
                                           &kJournals<Table::kScoped>,
                                           &kNamespaceEnd,
                                           &kJournals<Table::kAclAssignments>,
                                           &kJournals<Table::kConfigEntries>,
                                           &kJournals<Table::kKvSchemas>};
};

}  // namespace konsul::federation

#endif  // KONSUL_CORE_FEDERATION_FEATURE_H_
