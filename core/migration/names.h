// The names and limits that the servers and konsulctl share during a migration from Consul.
#ifndef KONSUL_CORE_MIGRATION_NAMES_H_
#define KONSUL_CORE_MIGRATION_NAMES_H_

#include <cstddef>

namespace konsul::migration {

// These keys, and the sessions of this name, stay in Konsul: the leader reads the locks of syncs.
inline constexpr char kSyncPrefix[] = "konsul-sync/", kSyncSession[] = "konsulctl sync";
inline constexpr char kBridgeLock[] = "konsul-sync/bridge/.lock";
// The mirror of `serfHealth`. A leader removes a node that has the latter and is no member.
inline constexpr char kMirroredAgentCheck[] = "mirror:serfHealth";
inline constexpr char kMirrorMeta[] = "konsul-mirror";  // of mirrored nodes and services
// A request with this header reads or writes Konsul's own copy, and is never sent to Consul.
inline constexpr char kLocalHeader[] = "Konsul-Local";

// In an agent's data directory: "konsul" or "consul", whichever has the current registrations.
inline constexpr char kMachineMarker[] = "migrated-to";

// The names of marks: the path of a mirrored object, or one of the others and a key's hash.
inline constexpr char kObjectMarks[] = "/v1/", kWrittenMarks[] = "written/";
inline constexpr char kKeyMarks[] = "written/key/", kTreeMarks[] = "written/tree/",
                      kLockMarks[] = "written/lock/";

// Of each list in one request. It is also the number of lock slots that one command has.
inline constexpr size_t kBatchItemsMax = 256;
inline constexpr size_t kSampleNamesMax = 50;

}  // namespace konsul::migration

#endif  // KONSUL_CORE_MIGRATION_NAMES_H_
