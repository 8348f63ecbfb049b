#include "core/catalog/reader.h"

#include <utility>

#include "absl/strings/match.h"
#include "core/base/status.h"
#include "core/catalog/node_ids.h"
#include "core/record/codec_impl.h"
#include "core/state/keys.h"
#include "core/state/level.h"
#include "core/state/rows.h"

namespace konsul::catalog {

using state::ReadTxn;

namespace {

// The only field of a node that FindNodeById compares.
struct NodeId {
  absl::string_view id;
  static constexpr auto Fields() { return record::List(record::Hidden(&NodeId::id, 0)); }
};

struct CheckStatus {
  absl::string_view status;
  static constexpr auto Fields() { return record::List(record::Hidden(&CheckStatus::status, 3)); }
};

}  // namespace

absl::StatusOr<std::optional<Node>> FindNode(const ReadTxn& txn, absl::string_view name) {
  if (!state::ValidateNodeName(name).ok()) return std::nullopt;
  return state::FindRow<Node>(txn, state::NodeKey(name));
}

absl::StatusOr<std::optional<Check>> FindCheck(const ReadTxn& txn, absl::string_view node,
                                               absl::string_view id) {
  if (!state::ValidateNodeName(node).ok() || !state::ValidateCheckId(id).ok()) return std::nullopt;
  return state::FindRow<Check>(txn, state::CheckKey(node, id));
}

absl::StatusOr<std::optional<Service>> FindService(const ReadTxn& txn, absl::string_view node,
                                                   absl::string_view id) {
  if (!state::ValidateNodeName(node).ok() || id.empty()) return std::nullopt;
  return state::FindRow<Service>(txn, state::ServiceKey(node, id));
}

absl::Status ScanChecks(const ReadTxn& txn, absl::string_view node, absl::string_view service,
                        absl::FunctionRef<absl::Status(Check)> visit) {
  absl::Status status;
  const std::string prefix = state::ServiceChecksPrefix(node, service);
  txn.ScanPrefix(state::Table::kServiceChecks, prefix, [&](absl::string_view key, auto) {
    auto check = FindCheck(txn, node, key.substr(prefix.size()));
    status = check.ok() && *check ? visit(**std::move(check)) : check.status();
    return status.ok();
  });
  return status;
}

absl::StatusOr<std::vector<Check>> ListChecks(const ReadTxn& txn, absl::string_view node,
                                              absl::string_view service) {
  std::vector<Check> checks;
  KONSUL_RETURN_IF_ERROR(ScanChecks(txn, node, service, [&](Check check) {
    checks.push_back(std::move(check));
    return absl::OkStatus();
  }));
  return checks;
}

absl::StatusOr<std::vector<Check>> ListChecksWithoutTags(const ReadTxn& txn, absl::string_view node,
                                                         absl::string_view service) {
  std::vector<Check> checks;
  KONSUL_RETURN_IF_ERROR(ScanChecks(txn, node, service, [&](Check check) {
    check.service_tags = std::vector<std::string>();
    checks.push_back(std::move(check));
    return absl::OkStatus();
  }));
  return checks;
}

absl::StatusOr<bool> IsCriticalRow(absl::string_view row) {
  KONSUL_ASSIGN_OR_RETURN(const CheckStatus check, record::Decode<CheckStatus>(row));
  return check.status == kCritical;
}

absl::StatusOr<std::optional<Node>> FindNodeById(const ReadTxn& txn, absl::string_view id) {
  std::string found;
  absl::Status status;
  const auto check = [&](absl::string_view key, absl::string_view bytes) {
    const absl::StatusOr<NodeId> node = record::Decode<NodeId>(bytes);
    status = node.status();
    if (node.ok() && absl::EqualsIgnoreCase(node->id, id)) found = std::string(key);
    return node.ok() && found.empty();
  };
  if (id.empty() || state::LevelOf(txn) < kLevelNodeIds) {
    txn.Scan(Node::kTable, "", check);
  } else {
    const std::string prefix = NodeIdPrefix(id);
    txn.ScanPrefix(state::Table::kNodeIds, prefix, [&](absl::string_view key, absl::string_view) {
      key.remove_prefix(prefix.size());
      const auto bytes = key.empty() ? std::nullopt : txn.Get(Node::kTable, key);
      return !bytes || check(key, *bytes);
    });
  }
  KONSUL_RETURN_IF_ERROR(status);
  return state::FindRow<Node>(txn, found);
}

}  // namespace konsul::catalog
