#include "core/catalog/rules.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/catalog/node_ids.h"
#include "core/catalog/reader.h"
#include "core/catalog/server_id.h"
#include "core/catalog/tables.h"
#include "core/state/keys.h"
#include "core/state/level.h"
#include "core/state/rows.h"

namespace konsul::catalog {
namespace {

using state::Effects;
using state::Outcome;
using state::OutcomeOr;
using state::Table;

// Whether the servers find it alive, which they have to say.
absl::StatusOr<bool> IsAlive(const state::ReadTxn& txn, const std::optional<Node>& node) {
  if (!node) return false;
  KONSUL_ASSIGN_OR_RETURN(const auto check, FindCheck(txn, node->name, state::kAliveCheck));
  return check && check->status != kCritical;
}

// A node whose id is there under another name gets the new one, and loses what it had, as in
// Consul. Refused when the name belongs to a node with another id that is alive.
OutcomeOr SetNode(Effects& effects, const Node& node) {
  if (const absl::Status valid = node.Validate(); !valid.ok()) {
    return Outcome::Refused(std::string(valid.message()));
  }
  KONSUL_ASSIGN_OR_RETURN(std::optional<Node> before, FindNode(effects.read(), node.name));
  Node stored = node;
  if (before) {
    // Other letters in the name alone are no change.
    stored.name = before->name;
    if (state::SameRow(stored, *before)) return Outcome::Done();
    stored.name = node.name;
  }
  const std::string previous_id = before ? before->id : "";
  if (!node.id.empty() && !(before && absl::EqualsIgnoreCase(before->id, node.id))) {
    KONSUL_ASSIGN_OR_RETURN(const auto namesake, FindNodeById(effects.read(), node.id));
    KONSUL_ASSIGN_OR_RETURN(const bool alive, IsAlive(effects.read(), before));
    const bool same_server = before && InternalId(*before) == InternalId(node) &&
                             state::LevelOf(effects.read()) >= state::kLevelConsulParity;
    if (alive && (namesake || (!before->id.empty() && !same_server))) {
      return Outcome::Refused(absl::StrCat("Error while renaming Node ID: \"", node.id, "\"",
                                           namesake ? absl::StrCat(" (", node.address, ")") : "",
                                           ": Node name ", node.name, " is reserved by node ",
                                           before->id, " with name ", before->name, " (",
                                           before->address, ")"));
    }
    if (namesake) {
      KONSUL_RETURN_IF_ERROR(RemoveNode(effects, *namesake));
      before = namesake;
    }
  }
  KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, std::move(stored), before));
  KONSUL_RETURN_IF_ERROR(IndexNodeId(effects, node.Key(), previous_id, node.id));
  KONSUL_RETURN_IF_ERROR(TouchServicesOf(effects, node.name));
  return Outcome::Done();
}

absl::Status SetService(Effects& effects, const Service& service) {
  KONSUL_ASSIGN_OR_RETURN(const auto before, FindService(effects.read(), service.node, service.id));
  if (service.ports.empty() || state::LevelOf(effects.read()) >= kLevelPorts)
    return StoreService(effects, service, before);
  // As older servers do. The API refuses such a service, and an agent registers it again later.
  Service older = service;
  older.ports.clear();
  return StoreService(effects, older, before);
}

absl::Status SetCheck(Effects& effects, const Check& check) {
  KONSUL_ASSIGN_OR_RETURN(const auto before, FindCheck(effects.read(), check.node, check.id));
  KONSUL_ASSIGN_OR_RETURN(const auto service,
                          FindService(effects.read(), check.node, check.service_id));
  Check stored = check;
  stored.service_name = service ? service->name : "";
  stored.service_tags = service ? service->tags : std::vector<std::string>();
  stored.since = before && before->status == check.status ? before->since : effects.asked();
  return StoreCheck(effects, stored, before);
}

// Whether a node itself, or one of its services, would have more checks than it may.
bool AreTooMany(const state::ReadTxn& tables, const std::vector<Check>& checks) {
  std::map<std::string, std::set<std::string>> rows;  // of each that gets another one
  for (const Check& check : checks) {
    const DerivedRow row = RowOf(check);
    if (tables.Get(row.table, row.key)) continue;
    const std::string prefix = state::ServiceChecksPrefix(check.node, check.service_id);
    const auto [it, first] = rows.try_emplace(prefix);
    std::set<std::string>& all = it->second;
    if (first) {
      tables.ScanPrefix(row.table, prefix, [&](absl::string_view key, absl::string_view) {
        all.emplace(key);
        return true;
      });
    }
    all.insert(row.key);
    if (all.size() > kChecksMax) return true;
  }
  return false;
}

// Why a registration is refused, but for what SetNode may have against its node. Nothing has been
// changed by then.
std::string WhyNot(const state::ReadTxn& tables, const Register& reg) {
  if (const absl::Status valid = reg.node.Validate(); !valid.ok()) {
    return std::string(valid.message());
  }
  for (const Service& service : reg.services) {
    if (const absl::Status valid = service.Validate(); !valid.ok()) {
      return std::string(valid.message());
    }
    if (service.meta.contains(kSegmentMeta) && state::LevelOf(tables) < state::kLevelTenancy) {
      return absl::StrCat("Service meta '", kSegmentMeta, "' needs all servers to be upgraded");
    }
    if (service.meta.contains(kWanFederationMeta) && state::LevelOf(tables) < state::kLevelZones) {
      return absl::StrCat("Service meta '", kWanFederationMeta,
                          "' needs all servers to be upgraded");
    }
    if (state::NodeKey(service.node) != reg.node.Key()) return "a service of another node";
  }
  for (const Check& check : reg.checks) {
    if (const absl::Status valid = state::ValidateCheckId(check.id); !valid.ok()) {
      return std::string(valid.message());
    }
    if (state::NodeKey(check.node) != reg.node.Key()) {
      return absl::StrCat("Node '", check.node, "' for check '", check.id,
                          "' doesn't match register request node '", reg.node.name, "'");
    }
    if (const absl::Status valid = check.Validate(); !valid.ok()) {
      return std::string(valid.message());
    }
    const bool unknown =
        check.status == "unknown" && state::LevelOf(tables) >= state::kLevelConsulParity;
    if (!IsStatus(check.status) && !unknown) {
      return absl::StrCat("invalid check status \"", check.status, "\"");
    }
    if (check.service_id.empty()) continue;
    const std::string key = state::ServiceKey(check.node, check.service_id);
    const bool comes = std::any_of(reg.services.begin(), reg.services.end(),
                                   [&](const Service& service) { return service.Key() == key; });
    if (!comes && !tables.Get(Table::kServices, key)) {
      return absl::StrCat("Unknown service ID '", check.service_id, "' for check ID '", check.id,
                          "'");
    }
  }
  if (!AreTooMany(tables, reg.checks)) return "";
  return absl::StrCat("Node '", reg.node.name, "' or a service of it would have more than ",
                      kChecksMax, " checks");
}

OutcomeOr Set(Effects& effects, const Node& node) { return SetNode(effects, node); }
absl::Status Remove(Effects& effects, const Node& node) { return RemoveNode(effects, node); }

OutcomeOr Set(Effects& effects, const Check& check) {
  KONSUL_ASSIGN_OR_RETURN(const auto node, FindNode(effects.read(), check.node));
  if (!node) return Outcome::Refused("Missing node registration");
  KONSUL_ASSIGN_OR_RETURN(const auto service,
                          FindService(effects.read(), check.node, check.service_id));
  if (!check.service_id.empty() && !service) {
    return Outcome::Refused("Missing service registration");
  }
  return Apply(effects,
               Register{.node = {.name = check.node}, .skip_node = true, .checks = {check}});
}
absl::Status Remove(Effects& effects, const Check& check) { return RemoveCheck(effects, check); }

OutcomeOr Set(Effects& effects, const Service& service) {
  KONSUL_ASSIGN_OR_RETURN(const auto node, FindNode(effects.read(), service.node));
  if (!node) return Outcome::Refused("Missing node registration");
  return Apply(effects,
               Register{.node = {.name = service.node}, .skip_node = true, .services = {service}});
}
absl::Status Remove(Effects& effects, const Service& service) {
  return RemoveService(effects, service);
}

// Not Done when the index is another one, or of something that is not there.
template <typename Row>
OutcomeOr Change(Effects& effects, const Op<Row>& op, const std::optional<Row>& before) {
  const uint64_t now = before ? before->modify_index : 0;
  switch (op.verb) {
    case Verb::kCas:
      if (op.index != now) return Outcome::No();
      [[fallthrough]];
    case Verb::kSet:
      return Set(effects, op.row);
    case Verb::kDeleteCas:
      if (!before || op.index != now) return Outcome::No();
      [[fallthrough]];
    default:
      if (before) KONSUL_RETURN_IF_ERROR(Remove(effects, *before));
      return Outcome::Done();
  }
}

absl::StatusOr<std::optional<Node>> FindRowOf(const Effects& effects, const NodeOp& op) {
  const bool by_id = op.verb == Verb::kGet && !op.row.id.empty();
  return by_id ? FindNodeById(effects.read(), op.row.id) : FindNode(effects.read(), op.row.name);
}
absl::StatusOr<std::optional<Check>> FindRowOf(const Effects& effects, const CheckOp& op) {
  return FindCheck(effects.read(), op.row.node, op.row.id);
}
absl::StatusOr<std::optional<Service>> FindRowOf(const Effects& effects, const ServiceOp& op) {
  return FindService(effects.read(), op.row.node, op.row.id);
}

state::TxnResult ResultOf(const Node& node) { return {.node = record::Encode(node)}; }
state::TxnResult ResultOf(const Check& check) { return {.check = record::Encode(check)}; }
state::TxnResult ResultOf(const Service& service) { return {.service = record::Encode(service)}; }

template <typename Row>
absl::StatusOr<std::string> RunOp(Effects& effects, const Op<Row>& op, const std::string& name,
                                  state::TxnResults& results) {
  if (op.verb != Verb::kGet) {
    KONSUL_ASSIGN_OR_RETURN(const auto before, FindRowOf(effects, op));
    KONSUL_ASSIGN_OR_RETURN(Outcome outcome, Change(effects, op, before));
    if (!outcome.error.empty()) return std::move(outcome.error);
    const bool deletes = op.verb == Verb::kDelete || op.verb == Verb::kDeleteCas;
    if (!outcome.success) {
      return absl::StrCat("failed to ", deletes ? "delete " : "set ", name, ", index is stale");
    }
    if (deletes) return "";
  }
  KONSUL_ASSIGN_OR_RETURN(const auto row, FindRowOf(effects, op));
  if (!row) return absl::StrCat(name, " doesn't exist");
  state::TxnResult result = ResultOf(*row);
  if (results.Reserve(result.bytes())) results.Add(std::move(result));
  return "";
}

std::string Quoted(absl::string_view text) {
  return absl::StrCat("\"", absl::Utf8SafeCEscape(text), "\"");
}

}  // namespace

OutcomeOr Apply(Effects& effects, const Register& reg) {
  if (std::string why = WhyNot(effects.read(), reg); !why.empty())
    return Outcome::Refused(std::move(why));
  if (!reg.skip_node || !effects.read().Get(Table::kNodes, reg.node.Key())) {
    KONSUL_ASSIGN_OR_RETURN(Outcome outcome, SetNode(effects, reg.node));
    if (!outcome.error.empty()) outcome.error.insert(0, "failed inserting node: ");
    if (!outcome.success) return outcome;
  }
  for (const Service& service : reg.services) {
    KONSUL_RETURN_IF_ERROR(SetService(effects, service));
  }
  for (const Check& check : reg.checks) KONSUL_RETURN_IF_ERROR(SetCheck(effects, check));
  return Outcome::Done();
}

OutcomeOr Apply(Effects& effects, const Deregister& dereg) {
  if (!dereg.service.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const auto service,
                            FindService(effects.read(), dereg.node, dereg.service));
    if (service) KONSUL_RETURN_IF_ERROR(RemoveService(effects, *service));
  } else if (!dereg.check.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const auto check, FindCheck(effects.read(), dereg.node, dereg.check));
    if (check) KONSUL_RETURN_IF_ERROR(RemoveCheck(effects, *check));
  } else {
    KONSUL_ASSIGN_OR_RETURN(const auto node, FindNode(effects.read(), dereg.node));
    if (node) KONSUL_RETURN_IF_ERROR(RemoveNode(effects, *node));
  }
  return Outcome::Done();
}

absl::StatusOr<std::string> Run(Effects& effects, const NodeOp& op, size_t,
                                state::TxnResults& results) {
  return RunOp(effects, op, absl::StrCat("node ", Quoted(op.row.name)), results);
}

absl::StatusOr<std::string> Run(Effects& effects, const CheckOp& op, size_t,
                                state::TxnResults& results) {
  const std::string name =
      absl::StrCat("check ", Quoted(op.row.id), " on node ", Quoted(op.row.node));
  return RunOp(effects, op, name, results);
}

absl::StatusOr<std::string> Run(Effects& effects, const ServiceOp& op, size_t,
                                state::TxnResults& results) {
  const std::string name =
      absl::StrCat("service ", Quoted(op.row.id), " on node ", Quoted(op.row.node));
  return RunOp(effects, op, name, results);
}

}  // namespace konsul::catalog
