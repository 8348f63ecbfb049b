// The type that names a table. Every file depends on this header, so a new table gets no
// enumerator: its record declares `static constexpr state::Table kTable{NUMBER}`, and table_info.h
// lists it.
#ifndef KONSUL_CORE_STATE_TABLE_H_
#define KONSUL_CORE_STATE_TABLE_H_

#include <cstdint>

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
  kNamespaces = 40,       // name -> tenant::Namespace
  kScoped = 41,  // namespace ID, table, key -> row of another namespace than the default: scope.h
  kNodeScopes = 42,      // node, zero byte, ID of a namespace that uses it -> nothing
  kAclAssignments = 43,  // roles of users and groups
  kAclUsers = 44,        // users of identity providers, with their groups
  kAclLogins = 45,       // browser logins in progress, and used assertions
  kSegments = 46,        // network segments
  kTokenQuotas = 47,     // accessor ID -> limits and suspension of a token
  kUsage = 48,           // metered use
  kUsageSettings = 49,   // prices and budgets
  kConfigEntries = 50,   // kind, zero byte, name -> mesh::Entry
  kCaRoots = 51,         // the trusted roots of the mesh, without keys
  kCaState = 52,         // the configuration, keys and intermediates of this datacenter's CA
  kProxyReports = 53,    // node, proxy -> the updates that the proxy rejects
  kKvSchemas = 54,       // prefix, version -> the JSON Schema that its values must satisfy
  kNone = 255,           // no table; sorts after all others
};

// At least kTableCount (table_info.h). Sizes the arrays of widely included headers.
inline constexpr int kTableCapacity = 80;

}  // namespace konsul::state

#endif  // KONSUL_CORE_STATE_TABLE_H_
