#include "core/catalog/coordinates.h"

#include <algorithm>
#include <bit>

#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/catalog/reader.h"
#include "core/record/codec_impl.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::catalog {
namespace {

// Not TableInfo::changed: a restore writes those, and must do the same at every feature level.
constexpr absl::string_view kMetaChanged = "coordinates";

std::vector<double*> NumbersOf(gossip::Coordinate& coordinate) {
  std::vector<double*> all;
  for (double& each : coordinate.vec) all.push_back(&each);
  all.insert(all.end(), {&coordinate.height, &coordinate.adjustment, &coordinate.error});
  return all;
}

}  // namespace

StoredCoordinate StoredCoordinate::Of(std::string node, gossip::Coordinate coordinate) {
  StoredCoordinate stored{.node = std::move(node)};
  for (const double* each : NumbersOf(coordinate)) {
    stored.numbers += state::EncodeU64(std::bit_cast<uint64_t>(*each));
  }
  return stored;
}

std::optional<gossip::Coordinate> StoredCoordinate::Value() const {
  gossip::Coordinate coordinate;
  absl::string_view rest = numbers;
  for (double* each : NumbersOf(coordinate)) {
    const std::optional<uint64_t> bits = state::DecodeU64(rest.substr(0, sizeof(double)));
    if (!bits) return std::nullopt;
    *each = std::bit_cast<double>(*bits);
    rest.remove_prefix(sizeof(double));
  }
  // Clients may leave the height at 0, which gossip never does.
  gossip::Coordinate checked = coordinate;
  if (checked.height == 0) checked.height = gossip::Coordinate::kHeightMin;
  return rest.empty() && checked.IsValid() ? std::optional(coordinate) : std::nullopt;
}

state::OutcomeOr Apply(state::Effects& effects, const StoredCoordinate& update) {
  if (!update.Value()) return state::Outcome::Refused("invalid coordinate");
  KONSUL_ASSIGN_OR_RETURN(const auto node, FindNode(effects.read(), update.node));
  if (!node) return state::Outcome::No();
  if (mutation::On(Mutation::kCoordinateKept) && CoordinateOf(effects.read(), nullptr, node->name))
    return state::Outcome::Done();
  KONSUL_RETURN_IF_ERROR(effects.Put(StoredCoordinate::kTable, state::NodePrefix(node->name),
                                     record::Encode(StoredCoordinate{node->name, update.numbers})));
  KONSUL_RETURN_IF_ERROR(
      effects.Put(state::Table::kMeta, kMetaChanged, state::EncodeU64(effects.index().value)));
  return state::Outcome::Done();
}

absl::StatusOr<Index> LastCoordinateChange(const state::ReadTxn& txn) {
  KONSUL_ASSIGN_OR_RETURN(const uint64_t stored, state::ReadMetaU64(txn, kMetaChanged));
  KONSUL_ASSIGN_OR_RETURN(const Index nodes, state::LastChange(txn, state::Table::kNodes));
  return std::max(Index(stored), nodes);
}

std::optional<gossip::Coordinate> CoordinateOf(const state::ReadTxn& txn, const gossip::Pool* pool,
                                               absl::string_view node) {
  const auto stored =
      state::FindRow<StoredCoordinate>(txn, state::NodePrefix(node)).value_or(std::nullopt);
  if (stored) return stored->Value();
  return pool == nullptr ? std::nullopt : pool->gossip().CoordinateOf(node);
}

}  // namespace konsul::catalog

template struct konsul::record::Codec<konsul::catalog::StoredCoordinate>;
template struct konsul::record::UnionCodec<konsul::catalog::StoredCoordinate>;
