// The commands for edge nodes and devices, and the descriptor of their tables (core/api/feature.h).
// Functions suspend as their transaction does, and their errors are the store's.
#ifndef KONSUL_CORE_EDGE_STORE_FEATURE_H_
#define KONSUL_CORE_EDGE_STORE_FEATURE_H_

#include "core/api/feature.h"
#include "core/edge/store/protocol.h"
#include "core/record/codec.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/outcome.h"

namespace konsul::edge {

// What edge nodes report, and bookkeeping. A restore empties it, and the nodes report again.
inline constexpr state::Table kStateTable{70};
// The first byte of its keys (docs/internals/formats/kv.md#edge-nodes).
inline constexpr char kConflictRow[] = "c", kDeviceRow[] = "d", kSiteRow[] = "n";

// The default value if the row is missing.
template <typename Record>
absl::StatusOr<Record> ReadState(const state::ReadTxn& txn, const std::string& key) {
  const auto bytes = txn.Get(kStateTable, key);
  return bytes ? record::Decode<Record>(*bytes) : Record();
}

// Stores or deletes an object, if its ModifyIndex is `cas`; 0 stands for a missing one.
struct Change {
  state::Table table = Site::kTable;
  std::string key;
  std::string row;  // empty: delete it
  uint64_t cas = 0;

  static constexpr uint8_t kCommand = 58;
  static constexpr uint64_t kLevel = Site::kLevel;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kChecked;

  template <typename Row>
  static Change To(const Row& row) {
    return {Row::kTable, row.name, record::Encode(row), row.modify_index};
  }
  state::WrittenRows ListWrites() const { return {{table, key}}; }
  bool IsValid() const { return table >= Site::kTable && table <= Rollout::kTable; }
  static constexpr auto Fields() {
    return record::List(Hidden(&Change::table, 0), Hidden(&Change::key, 1), Hidden(&Change::row, 2),
                        Hidden(&Change::cas, 3));
  }
  friend bool operator==(const Change&, const Change&) = default;
};

// A node's report, or the leader's finding that none has followed it. Fails if the key is revoked,
// or a later report is stored.
struct Contact {
  std::string site;
  SiteStatus status;
  std::vector<DeviceReport> devices = {};

  static constexpr uint8_t kCommand = 59;
  static constexpr uint64_t kLevel = Site::kLevel;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kCleanup;
  static constexpr auto Fields() {
    return record::List(Hidden(&Contact::site, 0), Hidden(&Contact::status, 1),
                        Hidden(&Contact::devices, 2));
  }
  friend bool operator==(const Contact&, const Contact&) = default;
};

// Applies a node's write at most once, if it is the last writer, and lists the write that loses.
// Fails if the key is revoked, or the node has no stored report.
struct Merge {
  std::string site, key;  // Site::key
  KeyWrite write;
  Duration asked{};
  std::string rejected = {};  // why it is only to be listed
  uint64_t validated = 0;     // schema::IsStale

  static constexpr uint8_t kCommand = 60;
  static constexpr uint64_t kLevel = Site::kLevel;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kChecked;
  state::WrittenRows ListWrites() const;
  static constexpr auto Fields() {
    return record::List(Hidden(&Merge::site, 0), Hidden(&Merge::key, 1), Hidden(&Merge::write, 2),
                        Hidden(&Merge::asked, 3), Hidden(&Merge::rejected, 4),
                        Hidden(&Merge::validated, 5));
  }
  friend bool operator==(const Merge&, const Merge&) = default;
};

state::OutcomeOr Apply(state::Effects& effects, const Change& change);
state::OutcomeOr Apply(state::Effects& effects, const Contact& contact);
state::OutcomeOr Apply(state::Effects& effects, const Merge& merge);
absl::StatusOr<bool> IsStale(const state::ReadTxn& txn, const Merge& merge);
void OnRestore(const Site& site, api::Restored& restored);

// Whether an edge node can write a key with this prefix.
bool SharesUnder(const state::ReadTxn& txn, absl::string_view prefix);

extern const state::Trigger kSiteCleanup, kDeviceCleanup, kPrefixIndexer, kKeyStamper;

struct StoreFeature : api::Feature {
  using Commands = std::tuple<Change, Contact, Merge>;
  using Records = std::tuple<Site, DeviceType, Device, Rollout>;
  static constexpr std::array kTriggers = {&kSiteCleanup, &kDeviceCleanup, &kPrefixIndexer,
                                           &kKeyStamper};
};

}  // namespace konsul::edge

#endif  // KONSUL_CORE_EDGE_STORE_FEATURE_H_
