// The properties of each table. Compile-time data.
#ifndef KONSUL_CORE_STATE_TABLE_INFO_H_
#define KONSUL_CORE_STATE_TABLE_INFO_H_

#include <array>
#include <cstddef>

#include "absl/strings/string_view.h"
#include "core/state/table.h"

namespace konsul::state {

struct TableInfo {
  Table table = Table::kCount;
  absl::string_view type;  // as snapshots list it
  // What people call a row, and several. Empty: it follows from other tables, or is bookkeeping.
  absl::string_view noun = {}, nouns = {};
  bool restored = false;  // a restore takes its rows from the snapshot; others are computed or kept
  bool streamed = false;  // change streams tell of its rows
  // Its rows belong to a row of this table, whose key and a zero byte theirs begin with, and are
  // removed with it. kCount: to none.
  Table owner = Table::kCount;
  // Keys in kMeta for the index of the last change and of the last removal. Empty: none is kept.
  absl::string_view changed = {}, removed = {};
  bool scoped = false;  // each namespace has its own rows (scope.h)
};

inline constexpr std::array<TableInfo, kTableCount> kTables = {{
    {.table = Table::kMeta, .type = "Index"},
    {.table = Table::kKv,
     .type = "KVS",
     .noun = "key",
     .nouns = "Keys",
     .restored = true,
     .streamed = true,
     .scoped = true},
    {.table = Table::kTombstones, .type = "Tombstone", .scoped = true},
    {.table = Table::kSessions,
     .type = "Session",
     .noun = "session",
     .nouns = "Sessions",
     .restored = true,
     .changed = "sessions",
     .removed = "sessions.ended",
     .scoped = true},
    {.table = Table::kSessionKeys, .type = "SessionKey", .scoped = true},
    {.table = Table::kNodeSessions, .type = "NodeSession", .scoped = true},
    {.table = Table::kCheckSessions, .type = "CheckSession", .scoped = true},
    {.table = Table::kRenewals, .type = "Renewal", .scoped = true},
    {.table = Table::kLockDelays, .type = "LockDelay", .restored = true, .scoped = true},
    {.table = Table::kNodes,
     .type = "Node",
     .noun = "node",
     .nouns = "Nodes",
     .restored = true,
     .changed = "nodes",
     .removed = "nodes.gone"},
    {.table = Table::kChecks,
     .type = "Check",
     .noun = "check",
     .nouns = "Checks",
     .restored = true,
     .owner = Table::kNodes,
     .changed = "checks",
     .scoped = true},
    {.table = Table::kEvents, .type = "Event", .noun = "event", .nouns = "Events", .scoped = true},
    {.table = Table::kStaged, .type = "RestorePiece"},
    {.table = Table::kServices,
     .type = "Service",
     .noun = "service",
     .nouns = "Services",
     .restored = true,
     .owner = Table::kNodes,
     .changed = "services",
     .scoped = true},
    {.table = Table::kServiceNames, .type = "ServiceName", .streamed = true, .scoped = true},
    {.table = Table::kServiceChecks,
     .type = "ServiceCheck",
     .owner = Table::kNodes,
     .scoped = true},
    {.table = Table::kServiceChanges,
     .type = "ServiceChange",
     .removed = "services.gone",
     .scoped = true},
    {.table = Table::kServiceHealth, .type = "ServiceHealth", .scoped = true},
    {.table = Table::kHistory, .type = "HealthChange", .scoped = true},
    {.table = Table::kQueries,
     .type = "PreparedQuery",
     .noun = "prepared query",
     .nouns = "Queries",
     .restored = true,
     .changed = "queries",
     .scoped = true},
    {.table = Table::kQueryNames, .type = "PreparedQueryName", .scoped = true},
    {.table = Table::kSessionQueries, .type = "SessionQuery", .scoped = true},
    {.table = Table::kCoordinates, .type = "Coordinate", .owner = Table::kNodes},
    {.table = Table::kAclPolicies,
     .type = "ACLPolicy",
     .noun = "ACL policy",
     .nouns = "Policies",
     .restored = true,
     .changed = "acl.policies",
     .removed = "acl.policies.gone"},
    {.table = Table::kAclRoles,
     .type = "ACLRole",
     .noun = "ACL role",
     .nouns = "Roles",
     .restored = true,
     .changed = "acl.roles",
     .removed = "acl.roles.gone"},
    {.table = Table::kAclMethods,
     .type = "ACLAuthMethod",
     .noun = "auth method",
     .nouns = "AuthMethods",
     .restored = true,
     .changed = "acl.methods"},
    {.table = Table::kAclBindingRules,
     .type = "ACLBindingRule",
     .noun = "binding rule",
     .nouns = "BindingRules",
     .restored = true,
     .changed = "acl.bindings"},
    {.table = Table::kAclTokens,
     .type = "ACLToken",
     .noun = "ACL token",
     .nouns = "Tokens",
     .restored = true,
     .changed = "acl.tokens"},
    {.table = Table::kAclBootstrap, .type = "ACLBootstrap", .restored = true},
    {.table = Table::kAclIndex, .type = "ACLIndex"},
    {.table = Table::kAuthority, .type = "Authority"},
    {.table = Table::kFederation, .type = "Federation"},
    {.table = Table::kCursors, .type = "ReplicationCursor"},
    {.table = Table::kConflicts, .type = "ReplicationConflict"},
    {.table = Table::kRoots, .type = "CARoot"},
    {.table = Table::kJournal, .type = "ReplicationJournal"},
    {.table = Table::kKvHistoryRules,
     .type = "KVHistoryRule",
     .noun = "KV history rule",
     .nouns = "HistoryRules",
     .restored = true,
     .scoped = true},
    {.table = Table::kKvVersions,
     .type = "KVVersion",
     .noun = "KV version",
     .nouns = "Versions",
     .restored = true,
     .scoped = true},
    {.table = Table::kKvVersionKeys, .type = "KVVersionKey", .scoped = true},
    {.table = Table::kNodeIds, .type = "NodeID"},
    {.table = Table::kNamespaces,
     .type = "Namespace",
     .noun = "namespace",
     .nouns = "Namespaces",
     .restored = true,
     .changed = "namespaces"},
    {.table = Table::kScoped, .type = "NamespacedRow", .restored = true},
    {.table = Table::kNodeScopes, .type = "NodeNamespace", .scoped = true},
    {.table = Table::kAclAssignments,
     .type = "ACLAssignment",
     .noun = "role assignment",
     .nouns = "Assignments",
     .restored = true,
     .changed = "acl.assignments",
     .removed = "acl.assignments.gone"},
    {.table = Table::kAclUsers,
     .type = "ACLUser",
     .noun = "user",
     .nouns = "Users",
     .restored = true,
     .changed = "acl.users"},
    {.table = Table::kAclLogins, .type = "ACLLogin"},
    {.table = Table::kSegments,
     .type = "Segment",
     .noun = "segment",
     .nouns = "Segments",
     .restored = true,
     .changed = "segments"},
    {.table = Table::kTokenQuotas,
     .type = "TokenQuota",
     .noun = "token quota",
     .nouns = "TokenQuotas",
     .restored = true},
    {.table = Table::kUsage,
     .type = "Usage",
     .noun = "usage record",
     .nouns = "Usage",
     .restored = true,
     .changed = "metering"},
    {.table = Table::kUsageSettings,
     .type = "UsageSettings",
     .noun = "usage setting",
     .nouns = "UsageSettings",
     .restored = true},
    {.table = Table::kConfigEntries,
     .type = "ConfigEntry",
     .changed = "config",
     .removed = "config.gone"},
    {.table = Table::kCaRoots, .type = "ConnectCA", .changed = "ca.roots"},
    {.table = Table::kCaState, .type = "ConnectCAConfig", .changed = "ca.state"},
    {.table = Table::kProxyReports,
     .type = "ProxyReport",
     .owner = Table::kNodes,
     .changed = "proxy.reports"},
}};

constexpr const TableInfo& InfoOf(Table table) { return kTables[static_cast<size_t>(table)]; }

// A table without a line here, or in another's place, does not compile.
static_assert([] {
  for (size_t i = 0; i < kTables.size(); ++i) {
    if (kTables[i].table != static_cast<Table>(i) || kTables[i].type.empty()) return false;
  }
  return true;
}());

}  // namespace konsul::state

#endif  // KONSUL_CORE_STATE_TABLE_INFO_H_
