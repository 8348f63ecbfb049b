// What every command declares besides its number and its Apply function: the replicated rows that
// it writes, and how it runs in a namespace. The write fence (core/federation) and the namespace
// envelope (core/tenancy/namespaces) follow from these. Values only: nothing suspends or fails.
//
// Replicas must apply a log identically, so changing the declarations of a released command needs a
// new feature level.
#ifndef KONSUL_CORE_STATE_COMMAND_POLICY_H_
#define KONSUL_CORE_STATE_COMMAND_POLICY_H_

#include <concepts>
#include <cstdint>
#include <string>
#include <vector>

#include "core/state/table.h"

namespace konsul::state {

// Declared as `kWrites`.
enum class Writes : uint8_t {
  // Only tables that are not replicated. The state machine asserts this.
  kLocal,
  // The rows that `WrittenRows ListWrites() const` returns. The command is refused if another
  // datacenter owns one of them.
  kListed,
  // Replicated tables too, but a replica must accept the command: it is part of replication or of
  // a restore, or it changes such rows only where this datacenter owns them.
  kUnfenced,
  // Those of the command in its envelope.
  kEnclosed,
};

// Declared as `kInNamespace`. Applies to namespaces other than the default.
enum class InNamespace : uint8_t {
  kRefused,  // the command is cluster-wide
  kChecked,  // subject to quotas and the key length limit; refused while the namespace is suspended
  kRemoval,  // adds no key, so it skips those checks; refused while the namespace is suspended
  kCleanup,  // as kRemoval, but also runs while the namespace is suspended
};

struct WrittenRow {
  // Some tables hold both replicated and local rows, such as global and local tokens.
  enum class When : uint8_t {
    kAlways,
    kIfReplicated,  // only if the row exists and is not local
    kUnlessLocal,   // also if it is missing, since it may not have been replicated yet
  };

  Table table;
  std::string key;
  bool prefix = false;       // all keys that begin with `key`
  bool conditional = false;  // a lock or check-and-set, which a shared KV prefix refuses
  When when = When::kAlways;
};
using WrittenRows = std::vector<WrittenRow>;

template <typename Command>
concept ListsWrites = requires(const Command& command) {
  { command.ListWrites() } -> std::same_as<WrittenRows>;
};

// A command may also set `kAddsNothing`, to be accepted while a disk is nearly full
// (StateMachine::AddsNothing).
template <typename Command>
concept DeclaresPolicy = std::same_as<decltype(Command::kWrites), const Writes> &&
                         std::same_as<decltype(Command::kInNamespace), const InNamespace> &&
                         (Command::kWrites == Writes::kListed) == ListsWrites<Command>;

}  // namespace konsul::state

#endif  // KONSUL_CORE_STATE_COMMAND_POLICY_H_
