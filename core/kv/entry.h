// Keys and values, and the commands that change them
// (https://developer.hashicorp.com/consul/api-docs/kv).
#ifndef KONSUL_CORE_KV_ENTRY_H_
#define KONSUL_CORE_KV_ENTRY_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/strings/string_view.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/table.h"

namespace konsul::kv {

// Values are large and read often, so there are two of it: one that owns its texts, and one that
// points to where they are stored.
template <typename Text>
struct BasicEntry {
  Text key;  // that of its row, and not stored in it
  Text value;
  uint64_t flags = 0;
  uint64_t create_index = 0;
  uint64_t modify_index = 0;
  uint64_t lock_index = 0;
  Text session;            // who holds the lock
  uint64_t lock_slot = 0;  // where table kSessionKeys names the key, while somebody does

  static constexpr state::Table kTable = state::Table::kKv;
  static constexpr absl::string_view kNoun = "KV entry";
  static constexpr auto Fields() {
    using record::Field;
    using Entry = BasicEntry;
    return record::List(Field("LockIndex", &Entry::lock_index, 4)
                            .Label("indexes")
                            .About("Number of acquisitions by a new lock holder."),
                        Field("Key", &Entry::key, record::kNotStored),
                        Field("Flags", &Entry::flags, 1), record::Bytes("Value", &Entry::value, 0),
                        Field("Session", &Entry::session, 5)
                            .WhenEmpty(record::Empty::kLeftOut)
                            .About("The session holding the lock."),
                        Field("CreateIndex", &Entry::create_index, 2).Label("indexes"),
                        Field("ModifyIndex", &Entry::modify_index, 3).Label("indexes"),
                        record::Hidden(&Entry::lock_slot, 6), record::Unused{"Namespace", false});
  }
  friend bool operator==(const BasicEntry&, const BasicEntry&) = default;
};
using Entry = BasicEntry<std::string>;
using EntryView = BasicEntry<absl::string_view>;

Entry Own(absl::string_view key, const EntryView& entry);

// 0: only if the key is missing; N: only if its ModifyIndex is N; nothing: in any case.
using Condition = std::optional<uint64_t>;

struct Put {
  absl::string_view key;
  absl::string_view value;
  uint64_t flags = 0;
  Condition cas = std::nullopt;
  Duration asked = {};  // state::Effects::asked; only where keys are replicated or versioned
  absl::string_view author = {};  // state::Effects::author; only where keys are versioned
  uint64_t validated = 0;         // schema::IsStale; only where keys have a schema

  static constexpr uint8_t kCommand = 1;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kChecked;
  state::WrittenRows ListWrites() const;
  static constexpr auto Fields() {
    return record::List(record::Bytes("", &Put::key, 0), record::Bytes("", &Put::value, 1),
                        record::Field("", &Put::flags, 2), record::Field("", &Put::cas, 3),
                        record::Field("", &Put::asked, 4), record::Bytes("", &Put::author, 5),
                        record::Field("", &Put::validated, 6));
  }
  friend bool operator==(const Put&, const Put&) = default;
};

struct Delete {
  absl::string_view key;  // with `recurse` a prefix, which may be empty
  bool recurse = false;
  Condition cas = std::nullopt;   // not with `recurse`
  Duration asked = {};            // as in Put
  absl::string_view author = {};  // as in Put
  // From kLevelShares: deletes some keys of a tree that is refused for its size. No success if the
  // tree is small enough.
  bool part = false;

  static constexpr uint8_t kCommand = 2;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kRemoval;
  static constexpr bool kAddsNothing = true;
  state::WrittenRows ListWrites() const;
  static constexpr auto Fields() {
    return record::List(record::Bytes("", &Delete::key, 0), record::Field("", &Delete::recurse, 1),
                        record::Field("", &Delete::cas, 2), record::Field("", &Delete::asked, 3),
                        record::Bytes("", &Delete::author, 4), record::Field("", &Delete::part, 5));
  }
  friend bool operator==(const Delete&, const Delete&) = default;
};

// The numbers are stored.
enum class Verb : uint8_t {
  kSet = 1,
  kCas,
  kLock,
  kUnlock,
  kGet,
  kGetOrEmpty,
  kGetTree,
  kCheckIndex,
  kCheckSession,
  kCheckNotExists,
  kDelete,
  kDeleteTree,
  kDeleteCas,
};
bool Writes(Verb verb);
inline bool WritesValue(Verb verb) { return verb <= Verb::kUnlock; }

// One operation of a transaction; to take or release a lock, also a command of its own.
struct Op {
  Verb verb = Verb::kGet;
  std::string key;  // a prefix for the tree verbs
  std::string value = {};
  uint64_t flags = 0;
  uint64_t index = 0;  // what CAS verbs and kCheckIndex compare with
  std::string session = {};
  Duration asked = {};      // as in Put; unused in a transaction
  std::string author = {};  // likewise
  uint64_t validated = 0;   // likewise

  static constexpr uint8_t kCommand = 3;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kChecked;
  state::WrittenRows ListWrites() const;
  static constexpr auto Fields() {
    return record::List(
        record::Hidden(&Op::verb, 0), record::Field("Key", &Op::key, 1),
        record::Bytes("Value", &Op::value, 2), record::Field("Flags", &Op::flags, 3),
        record::Field("Index", &Op::index, 4), record::Field("Session", &Op::session, 5),
        record::Hidden(&Op::asked, 6), record::Hidden(&Op::author, 7),
        record::Hidden(&Op::validated, 8), record::Unused{"Verb"}, record::Unused{"Namespace"},
        record::Unused{"Partition"});
  }
  bool IsValid() const { return verb >= Verb::kSet && verb <= Verb::kDeleteCas; }
  friend bool operator==(const Op&, const Op&) = default;
};

}  // namespace konsul::kv

#endif  // KONSUL_CORE_KV_ENTRY_H_
