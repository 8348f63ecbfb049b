// Network coordinates of nodes: measured by gossip, or reported through the API for nodes that run
// no agent. Reads may suspend, as any read of the tables.
#ifndef KONSUL_CORE_CATALOG_COORDINATES_H_
#define KONSUL_CORE_CATALOG_COORDINATES_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/gossip/coordinate.h"
#include "core/gossip/pool.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"

namespace konsul::catalog {

// A row, and the command that stores it. It is removed with its node, and by a restore.
struct StoredCoordinate {
  std::string node;
  std::string numbers;  // the vector, height, adjustment and error: IEEE 754, big-endian

  static StoredCoordinate Of(std::string node, gossip::Coordinate coordinate);
  // Nothing when `numbers` are no valid coordinate.
  std::optional<gossip::Coordinate> Value() const;

  static constexpr state::Table kTable = state::Table::kCoordinates;
  static constexpr absl::string_view kNoun = "coordinate";
  static constexpr uint8_t kCommand = 17;
  static constexpr uint64_t kLevel = state::kLevelConsulParity;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(record::Hidden(&StoredCoordinate::node, 0),
                        record::Bytes("", &StoredCoordinate::numbers, 1));
  }
  friend bool operator==(const StoredCoordinate&, const StoredCoordinate&) = default;
};

// As in Consul, the coordinate of a node that is not in the catalog is dropped.
state::OutcomeOr Apply(state::Effects& effects, const StoredCoordinate& update);

// The index of the last change to the stored coordinates or the nodes.
absl::StatusOr<Index> LastCoordinateChange(const state::ReadTxn& txn);

// The stored one if there is any, otherwise gossip's. `pool` may be null.
std::optional<gossip::Coordinate> CoordinateOf(const state::ReadTxn& txn, const gossip::Pool* pool,
                                               absl::string_view node);

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_COORDINATES_H_
