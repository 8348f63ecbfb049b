// Every table there is, and what is to be known of each: one line in kTables.
#ifndef KONSUL_CORE_STATE_TABLE_H_
#define KONSUL_CORE_STATE_TABLE_H_

#include <array>
#include <cstddef>
#include <cstdint>

#include "absl/strings/string_view.h"

namespace konsul::state {

// The numbers are stored; never reuse one.
enum class Table : uint8_t {
  kMeta = 0,           // the state machine's own numbers: docs/internals/formats/kv.md
  kKv = 1,             // key -> kv::Entry
  kTombstones = 2,     // deleted key -> index of the deletion
  kSessions = 3,       // id -> session::Session
  kSessionKeys = 4,    // id, slot -> key that the session holds
  kNodeSessions = 5,   // node, id -> nothing
  kCheckSessions = 6,  // node, check, id -> nothing
  kRenewals = 7,       // id of a session with a TTL -> index of its last renewal
  kLockDelays = 8,     // key -> index at which a session lost it, nanoseconds
  kNodes = 9,          // name -> catalog::Node
  kChecks = 10,        // node, check -> catalog::Check
  kEvents = 11,        // number of the event -> event::Event
  kStaged = 12,        // number of a piece of the restore under way -> its rows
  kServices = 13,      // node, id -> catalog::Service
  kServiceNames = 14,  // name of a service, key of the instance in kServices -> nothing
  // Node, service or nothing, check -> nothing.
  kServiceChecks = 15,
  // Name of a service -> index of the last change to its instances or their nodes.
  kServiceChanges = 16,
  // Name of a service -> index of the last change to a check of these, if there was one.
  kServiceHealth = 17,
  kHistory = 18,          // number of a change -> catalog::HealthChange
  kQueries = 19,          // id -> query::PreparedQuery
  kQueryNames = 20,       // name -> id of the prepared query, and whether it is a template
  kSessionQueries = 21,   // id of a session, id of a prepared query that goes with it -> nothing
  kCoordinates = 22,      // node, zero byte -> catalog::StoredCoordinate
  kAclPolicies = 23,      // id -> acl::Policy
  kAclRoles = 24,         // id -> acl::Role
  kAclMethods = 25,       // name -> acl::AuthMethod
  kAclBindingRules = 26,  // id -> acl::BindingRule
  kAclTokens = 27,        // accessor id -> acl::Token
  kAclBootstrap = 28,     // "bootstrap" -> acl::Bootstrap
  kAclIndex = 29,         // secret, name, expiry or auth method -> key in one of the tables above
  kAuthority = 30,        // "auto_encrypt" -> acl::Authority
  kFederation = 31,       // "settings" -> federation::Settings
  kCursors = 32,          // stream, source datacenter -> federation::Cursor
  kConflicts = 33,        // number -> federation::Conflict
  kRoots = 34,            // id -> federation::Root
  kJournal = 35,          // the latest change of each replicated row: federation/journal.h
  kKvHistoryRules = 36,   // prefix, zero byte -> history::Rule
  kKvVersions = 37,       // rule, index, key -> history::Version
  kKvVersionKeys = 38,    // key -> indexes and times of its versions
  kNodeIds = 39,          // node ID, node -> nothing
  kCount,
};
inline constexpr int kTableCount = static_cast<int>(Table::kCount);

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
};

inline constexpr std::array<TableInfo, kTableCount> kTables = {{
    {.table = Table::kMeta, .type = "Index"},
    {.table = Table::kKv,
     .type = "KVS",
     .noun = "key",
     .nouns = "Keys",
     .restored = true,
     .streamed = true},
    {.table = Table::kTombstones, .type = "Tombstone"},
    {.table = Table::kSessions,
     .type = "Session",
     .noun = "session",
     .nouns = "Sessions",
     .restored = true,
     .changed = "sessions",
     .removed = "sessions.ended"},
    {.table = Table::kSessionKeys, .type = "SessionKey"},
    {.table = Table::kNodeSessions, .type = "NodeSession"},
    {.table = Table::kCheckSessions, .type = "CheckSession"},
    {.table = Table::kRenewals, .type = "Renewal"},
    {.table = Table::kLockDelays, .type = "LockDelay", .restored = true},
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
     .changed = "checks"},
    {.table = Table::kEvents, .type = "Event", .noun = "event", .nouns = "Events"},
    {.table = Table::kStaged, .type = "RestorePiece"},
    {.table = Table::kServices,
     .type = "Service",
     .noun = "service",
     .nouns = "Services",
     .restored = true,
     .owner = Table::kNodes,
     .changed = "services"},
    {.table = Table::kServiceNames, .type = "ServiceName", .streamed = true},
    {.table = Table::kServiceChecks, .type = "ServiceCheck", .owner = Table::kNodes},
    {.table = Table::kServiceChanges, .type = "ServiceChange", .removed = "services.gone"},
    {.table = Table::kServiceHealth, .type = "ServiceHealth"},
    {.table = Table::kHistory, .type = "HealthChange"},
    {.table = Table::kQueries,
     .type = "PreparedQuery",
     .noun = "prepared query",
     .nouns = "Queries",
     .restored = true,
     .changed = "queries"},
    {.table = Table::kQueryNames, .type = "PreparedQueryName"},
    {.table = Table::kSessionQueries, .type = "SessionQuery"},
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
     .restored = true},
    {.table = Table::kKvVersions,
     .type = "KVVersion",
     .noun = "KV version",
     .nouns = "Versions",
     .restored = true},
    {.table = Table::kKvVersionKeys, .type = "KVVersionKey"},
    {.table = Table::kNodeIds, .type = "NodeID"},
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

#endif  // KONSUL_CORE_STATE_TABLE_H_
