#include "core/tenancy/namespaces/scoped.h"

#include <optional>
#include <utility>
#include <variant>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/namespaces.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/catalog/reader.h"
#include "core/catalog/rules.h"
#include "core/kv/entry.h"
#include "core/kv/history/recorder.h"
#include "core/record/codec_impl.h"
#include "core/session/session.h"
#include "core/state/command.h"
#include "core/state/overlay.h"
#include "core/state/scope.h"
#include "core/state/tombstones.h"
#include "core/tenancy/namespaces/nodes.h"
#include "core/tenancy/tenant/namespace.h"
#include "core/txn/txn.h"

// Instantiated with their features.
extern template struct konsul::record::UnionCodec<konsul::kv::Op>;
extern template struct konsul::record::UnionCodec<konsul::txn::Txn>;
extern template struct konsul::record::UnionCodec<konsul::session::Create>;
extern template struct konsul::record::UnionCodec<konsul::catalog::Register>;
extern template struct konsul::record::UnionCodec<konsul::catalog::Deregister>;

namespace konsul::namespaces {
namespace {

using state::Effects;
using state::InNamespace;
using state::Outcome;
using state::OutcomeOr;
using state::Table;
using state::Usage;

constexpr absl::string_view kQuotaExceeded = "Quota exceeded", kDenied = "Permission denied";

Outcome CheckOfNode(absl::string_view id) {
  return Outcome::Refused(absl::StrCat("Check \"", absl::Utf8SafeCEscape(id),
                                       "\" belongs to the node: change it in the default "
                                       "namespace, or use another check ID"));
}

// One command, on its way into a namespace.
class Application {
 public:
  Application(Effects& root, uint64_t scope, ApplyInner apply)
      : root_(root), scope_(scope), apply_(apply) {}

  OutcomeOr Run(absl::string_view bytes) {
    if (catalog::Register each; state::DecodeCommand(bytes, each)) return Run(std::move(each));
    if (catalog::Deregister each; state::DecodeCommand(bytes, each)) return Run(each, bytes);
    if (txn::Txn each; state::DecodeCommand(bytes, each)) return Run(each, bytes);
    if (session::Create each; state::DecodeCommand(bytes, each)) {
      KONSUL_RETURN_IF_ERROR(AttachNode(root_, scope_, each.session.node));
    }
    return Inside(bytes);
  }

  OutcomeOr Inside(absl::string_view bytes) {
    Outcome outcome;
    KONSUL_ASSIGN_OR_RETURN(std::string dropped,
                            state::RunInScope(root_, scope_, [&](Effects& effects) -> absl::Status {
                              KONSUL_ASSIGN_OR_RETURN(outcome, apply_(effects, bytes));
                              return history::FinishCommand(effects);
                            }));
    return dropped.empty() ? std::move(outcome) : Outcome::Refused(std::move(dropped));
  }

 private:
  absl::StatusOr<std::optional<catalog::Check>> InDefault(absl::string_view node,
                                                          absl::string_view id) const {
    return catalog::FindCheck(root_.read(), node, id);
  }

  // The node and its own checks go to the default namespace.
  OutcomeOr Run(catalog::Register inside) {
    catalog::Register outside{inside.node, inside.skip_node, {}, {}, inside.asked};
    for (catalog::Check& check : std::exchange(inside.checks, {})) {
      KONSUL_ASSIGN_OR_RETURN(const auto other, InDefault(check.node, check.id));
      // The caller was authorized against the namespace's rows, not against this one.
      KONSUL_ASSIGN_OR_RETURN(const bool of_node, IsOfNode(check.node, check.id));
      if (check.service_id.empty() ? other && !other->service_id.empty() : of_node) {
        return CheckOfNode(check.id);
      }
      (check.service_id.empty() ? outside : inside).checks.push_back(std::move(check));
    }
    root_.SetAsked(inside.asked);
    KONSUL_ASSIGN_OR_RETURN(Outcome outcome, catalog::Apply(root_, outside));
    if (!outcome.success) return outcome;
    KONSUL_RETURN_IF_ERROR(AttachNode(root_, scope_, inside.node.name));
    inside.skip_node = true;
    return Inside(state::EncodeCommand(inside));
  }

  OutcomeOr Run(const catalog::Deregister& command, absl::string_view bytes) {
    if (!command.service.empty()) return Inside(bytes);
    root_.SetAsked(command.asked);
    if (command.check.empty()) return catalog::Apply(root_, command);
    KONSUL_ASSIGN_OR_RETURN(const bool of_node, IsOfNode(command.node, command.check));
    // The caller may have been authorized for a service's check that had the same ID.
    return of_node ? CheckOfNode(command.check) : Inside(bytes);
  }

  OutcomeOr Run(const txn::Txn& txn, absl::string_view bytes) {
    for (const txn::Op& op : txn.ops) {
      if (const auto* node = std::get_if<catalog::NodeOp>(&op);
          node != nullptr && node->verb != catalog::Verb::kGet) {
        return Outcome::Refused("A transaction in a namespace cannot change nodes");
      }
      if (const auto* service = std::get_if<catalog::ServiceOp>(&op)) {
        KONSUL_RETURN_IF_ERROR(AttachNode(root_, scope_, service->row.node));
      }
      const auto* check = std::get_if<catalog::CheckOp>(&op);
      if (check == nullptr || check->verb == catalog::Verb::kGet) continue;
      const bool stores = check->verb == catalog::Verb::kSet || check->verb == catalog::Verb::kCas;
      KONSUL_ASSIGN_OR_RETURN(const bool of_node, IsOfNode(check->row.node, check->row.id));
      if (of_node || (stores && check->row.service_id.empty())) return CheckOfNode(check->row.id);
    }
    return Inside(bytes);
  }

  // Whether the ID means a check of the node, and not one of a service in the namespace.
  absl::StatusOr<bool> IsOfNode(absl::string_view node, absl::string_view id) const {
    KONSUL_ASSIGN_OR_RETURN(
        auto check, catalog::FindCheck(state::ScopedTables(root_.read(), scope_), node, id));
    if (!check) {
      KONSUL_ASSIGN_OR_RETURN(check, InDefault(node, id));
    }
    return check && check->service_id.empty();
  }

  Effects& root_;
  const uint64_t scope_;
  const ApplyInner apply_;
};

// A lock can always be released, even if history makes that take space.
bool OnlyReleases(const state::ReadTxn& tables, absl::string_view bytes) {
  kv::Op op;
  return state::DecodeCommand(bytes, op) && op.verb == kv::Verb::kUnlock && !op.key.empty() &&
         op.value.size() <= tables.Get(Table::kKv, op.key).value_or("").size();
}

// Empty if the quotas allow the change.
std::string Exceeded(const tenant::Namespace& space, const Usage& before, const Usage& after) {
  struct Use {
    absl::string_view name;
    uint64_t limit, before, after;
  };
  const auto rows = [&](absl::string_view name, uint64_t limit, Table table) {
    return Use{name, limit, before.Rows(table), after.Rows(table)};
  };
  for (const Use& use : {rows("Keys", space.quota.keys, Table::kKv),
                         rows("Instances", space.quota.instances, Table::kServices),
                         rows("Sessions", space.quota.sessions, Table::kSessions),
                         Use{"Bytes", space.quota.bytes, before.bytes, after.bytes}}) {
    if (use.limit == 0 || use.after <= use.limit || use.after <= use.before) continue;
    return absl::StrCat(kQuotaExceeded, ": namespace \"", space.name, "\" uses ", use.before,
                        " of ", use.limit, " ", use.name, ", and the request needs ",
                        use.after - use.before, " more. Delete some, or have the quota raised");
  }
  return "";
}

}  // namespace

OutcomeOr Apply(Effects& root, const Scoped& scoped, InNamespace policy, ApplyInner apply) {
  KONSUL_ASSIGN_OR_RETURN(const auto space, tenant::Find(root.read(), scoped.name));
  if (!space || space->id == 0 || space->id != scoped.id) {
    return Outcome::Refused(std::string(api::NoSuchNamespace(scoped.name).message()));
  }
  if (policy == InNamespace::kRefused) return Outcome::Refused("unknown command");
  // Also through a server that has not applied the suspension yet. Sessions and events still
  // expire.
  if (space->suspended && policy != InNamespace::kCleanup) {
    return Outcome::Refused(absl::StrCat(kDenied, ": namespace \"", space->name,
                                         "\" is suspended; an operator can resume it"));
  }
  const absl::Cleanup name_in_log = [&] {
    if (root.pace().gave_way()) root.pace().name_space = space->name;
  };
  if (policy != InNamespace::kChecked) {
    return Application(root, space->id, apply).Inside(scoped.command);
  }

  state::Overlay overlay(root.read());
  RollingHash unused;
  state::Mentions mentions;
  Effects trial = root.On(overlay, unused, mentions);
  state::Tombstones& tombstones = root.tombstones();
  const uint64_t changes = tombstones.changes();
  KONSUL_ASSIGN_OR_RETURN(Outcome outcome,
                          Application(trial, space->id, apply).Run(scoped.command));
  const state::ScopedTables before(root.read(), space->id), after(overlay, space->id);
  if (outcome.success && space->quota != tenant::Quota() &&
      !mutation::On(Mutation::kQuotaUnchecked)) {
    std::string why = Exceeded(*space, Usage::Of(before), Usage::Of(after));
    if (!why.empty() && !OnlyReleases(before, scoped.command)) {
      outcome = Outcome::Refused(std::move(why));
    }
  }
  if (outcome.success) {
    KONSUL_RETURN_IF_ERROR(overlay.ApplyTo(root));
    for (const auto& [table, key] : mentions) root.Mention(table, key);
  } else if (tombstones.changes() != changes) {
    // Only a change of a node can delete keys in other namespaces.
    tombstones.Forget(space->id);
    const uint8_t kind = state::CommandKind(scoped.command);
    if (kind == catalog::Register::kCommand || kind == catalog::Deregister::kCommand) {
      KONSUL_RETURN_IF_ERROR(tombstones.Load(root.read()));
    }
  }
  overlay.Clear(root.pace());
  return outcome;
}

absl::Status StatusOfRefusal(absl::string_view error) {
  if (absl::StartsWith(error, kQuotaExceeded)) return absl::ResourceExhaustedError(error);
  if (absl::StartsWith(error, kDenied)) return absl::PermissionDeniedError(error);
  if (absl::StartsWith(error, "Namespace \"") || absl::StartsWith(error, "Key or name too long")) {
    return absl::InvalidArgumentError(error);
  }
  return absl::OkStatus();
}

}  // namespace konsul::namespaces

template struct konsul::record::UnionCodec<konsul::namespaces::Scoped>;
