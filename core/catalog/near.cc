#include "core/catalog/near.h"

#include <limits>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "core/base/status.h"
#include "core/catalog/coordinates.h"
#include "core/catalog/node.h"
#include "core/catalog/secondary_index.h"
#include "core/gossip/pool.h"
#include "core/state/rows.h"

namespace konsul::catalog {
namespace {

using state::Table;

constexpr double kBehindAll = 1e18;  // nanoseconds

absl::StatusOr<std::string> NodeOf(Table table, absl::string_view prefix,
                                   const api::FrozenTables& tables, absl::string_view key,
                                   absl::string_view value) {
  if (table == Table::kNodes) {
    KONSUL_ASSIGN_OR_RETURN(Node node, record::Decode<Node>(value));
    return std::move(node.name);
  }
  if (table == Table::kChecks) {
    KONSUL_ASSIGN_OR_RETURN(Check check, record::Decode<Check>(value));
    return std::move(check.node);
  }
  KONSUL_ASSIGN_OR_RETURN(auto service, state::FindRow<Service>(tables, key.substr(prefix.size())));
  return service ? std::move(service->node) : "";
}

// Empty if no node has the caller's address.
std::string NodeOfCaller(const api::Call& call) {
  const absl::string_view forwarded = call.request.headers.Get(kCallerHeader).value_or("");
  std::string address(absl::StripAsciiWhitespace(forwarded.substr(0, forwarded.find(','))));
  if (address.empty()) address = call.request.peer.host;
  api::Node& root = call.node.root;
  SecondaryIndex* const index = root.Find<SecondaryIndex>();
  std::optional<SecondaryIndex::Keys> keys;
  if (index != nullptr && index->Update().ok()) keys = index->Find(By::kNodeAddress, address);
  const api::FrozenTables tables(root.long_reads, root.store);
  std::string name;
  const auto search = [&](absl::string_view, absl::string_view value) {
    const absl::StatusOr<Node> node = record::Decode<Node>(value);
    if (node.ok() && node->address == address) name = node->name;
    return name.empty();
  };
  if (!keys) tables.ScanPrefix(Table::kNodes, "", search);
  for (const std::string& key : keys.value_or(SecondaryIndex::Keys())) {
    if (const auto value = tables.Get(Table::kNodes, key); value && !search(key, *value)) break;
  }
  return name;
}

}  // namespace

api::Rows NearestFirst(const api::Call& call, api::Rows rows) {
  return NearestFirst(call, call.request.Query("near").value_or(""), std::move(rows));
}

api::Rows NearestFirst(const api::Call& call, absl::string_view near, api::Rows rows) {
  if (near.empty()) return rows;
  const gossip::Pool* pool = call.node.pool;
  const std::string name = near == "_agent"      ? api::AskedNode(call)
                           : near == kNearCaller ? NodeOfCaller(call)
                                                 : std::string(near);
  const auto from = CoordinateOf(*call.node.store.Read(), pool, name);
  if (!from && rows.rank == nullptr) return rows;
  rows.rank = [name, from, pool, table = rows.table, prefix = rows.prefix, others = rows.rank](
                  const api::FrozenTables& tables, absl::string_view key,
                  absl::string_view value) -> absl::StatusOr<double> {
    KONSUL_ASSIGN_OR_RETURN(const std::string node, NodeOf(table, prefix, tables, key, value));
    if (node == name) return -1.0;
    const auto there = from ? CoordinateOf(tables, pool, node) : std::nullopt;
    if (there) return static_cast<double>(gossip::RoundTrip(*from, *there).count());
    if (others == nullptr) return std::numeric_limits<double>::infinity();
    KONSUL_ASSIGN_OR_RETURN(const double rank, others(tables, key, value));
    return kBehindAll + rank;
  };
  return rows;
}

}  // namespace konsul::catalog
