// The command that changes a config entry. EditEntries (store.h) proposes it.
#ifndef KONSUL_CORE_MESH_CONFIG_WRITE_H_
#define KONSUL_CORE_MESH_CONFIG_WRITE_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/mesh/config/entry.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"

namespace konsul::mesh {

// The proposer has validated it against the rows in `reads`. It has no effect, and success = false,
// if they have changed since.
struct Write {
  Entry entry;
  bool remove = false;
  uint64_t changed = 0;            // the table's last change at the time of the validation
  std::vector<std::string> reads;  // keys, and prefixes: empty, or ending with a zero byte
  std::string digest;              // of their rows
  Duration asked = {};             // state::Effects::asked, from state::kLevelZones

  static constexpr uint8_t kCommand = 40;
  static constexpr uint64_t kLevel = state::kLevelMesh;
  static constexpr auto kWrites = state::Writes::kListed;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  state::WrittenRows ListWrites() const;
  static constexpr auto Fields() {
    using record::Hidden;
    return record::List(Hidden(&Write::entry, 0), Hidden(&Write::remove, 1),
                        Hidden(&Write::changed, 2), Hidden(&Write::reads, 3),
                        Hidden(&Write::digest, 4), Hidden(&Write::asked, 5));
  }
  friend bool operator==(const Write&, const Write&) = default;
};

state::OutcomeOr Apply(state::Effects& effects, const Write& write);
// A trigger: deleting a namespace deletes its entries.
absl::Status DeleteEntriesOf(state::Effects& effects, absl::string_view space,
                             std::optional<absl::string_view> row);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_WRITE_H_
