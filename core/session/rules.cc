#include "core/session/rules.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/catalog/reader.h"
#include "core/kv/reader.h"
#include "core/kv/rules.h"
#include "core/session/reader.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::session {
namespace {

using state::CheckPrefix;
using state::Effects;
using state::EncodeU64;
using state::NodePrefix;
using state::Outcome;
using state::OutcomeOr;
using state::Table;

absl::Status LoseKeys(Effects& effects, const Session& session) {
  std::vector<std::string> keys;
  effects.read().ScanPrefix(Table::kSessionKeys, session.id,
                            [&](absl::string_view, absl::string_view key) {
                              keys.emplace_back(key);
                              return true;
                            });
  for (const std::string& key : keys) {
    if (session.behavior == Behavior::kDelete) {
      KONSUL_ASSIGN_OR_RETURN(const auto entry, kv::Find(effects.read(), key));
      if (entry) KONSUL_RETURN_IF_ERROR(kv::Remove(effects, key, *entry));
    } else {
      KONSUL_RETURN_IF_ERROR(kv::Release(effects, key));
    }
    if (session.lock_delay == Duration::zero()) continue;
    const auto delay = static_cast<uint64_t>(session.lock_delay.count());
    KONSUL_RETURN_IF_ERROR(effects.Put(
        Table::kLockDelays, key, absl::StrCat(EncodeU64(effects.index().value), EncodeU64(delay))));
  }
  return absl::OkStatus();
}

absl::Status End(Effects& effects, const Session& session) {
  KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kSessions, session.id));
  KONSUL_RETURN_IF_ERROR(
      effects.Delete(Table::kNodeSessions, absl::StrCat(NodePrefix(session.node), session.id)));
  for (const std::string& check : ChecksOf(session)) {
    KONSUL_RETURN_IF_ERROR(effects.Delete(
        Table::kCheckSessions, absl::StrCat(CheckPrefix(session.node, check), session.id)));
  }
  if (session.ttl > Duration::zero()) {
    KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kRenewals, session.id));
  }
  return LoseKeys(effects, session);
}

// Those that an index table has under the prefix.
absl::Status EndAll(Effects& effects, Table table, const std::string& prefix) {
  std::vector<std::string> ids;  // a scan does not survive a write
  effects.read().ScanPrefix(table, prefix, [&](absl::string_view key, absl::string_view) {
    ids.emplace_back(state::SessionAtEnd(key, prefix));
    return true;
  });
  for (const std::string& id : ids) {
    KONSUL_RETURN_IF_ERROR(Apply(effects, Destroy{id}).status());
  }
  return absl::OkStatus();
}

absl::Status OnNode(Effects& effects, absl::string_view key,
                    std::optional<absl::string_view> value) {
  return value ? absl::OkStatus() : EndAllOfNode(effects, key);
}

// A key of kCheckSessions begins with that of the check.
absl::Status OnCheck(Effects& effects, absl::string_view key,
                     std::optional<absl::string_view> value) {
  if (value) {
    KONSUL_ASSIGN_OR_RETURN(const auto check, record::Decode<catalog::Check>(*value));
    if (check.status != catalog::kCritical) return absl::OkStatus();
  }
  return EndAll(effects, Table::kCheckSessions, absl::StrCat(key, absl::string_view("\0", 1)));
}

}  // namespace

OutcomeOr Apply(Effects& effects, const Create& create) {
  const Session& session = create.session;
  if (session.id.size() != state::kSessionIdSize) return Outcome::Refused("Missing session ID");
  if (effects.read().Get(Table::kSessions, session.id)) {
    return Outcome::Refused(absl::StrCat("session ", session.id, " exists"));
  }
  if (!state::ValidateNodeName(session.node).ok() ||
      !effects.read().Get(Table::kNodes, state::NodeKey(session.node))) {
    return Outcome::Refused("Missing node registration");
  }
  const std::vector<std::string> checks = ChecksOf(session);
  for (const std::string& id : checks) {
    KONSUL_ASSIGN_OR_RETURN(const auto check, catalog::FindCheck(effects.read(), session.node, id));
    if (!check) return Outcome::Refused(absl::StrCat("Missing check '", id, "' registration"));
    if (check->status == catalog::kCritical) {
      return Outcome::Refused(absl::StrCat("Check '", id, "' is in critical state"));
    }
  }
  KONSUL_RETURN_IF_ERROR(state::StoreRow<Session>(effects, session, std::nullopt));
  KONSUL_RETURN_IF_ERROR(
      effects.Put(Table::kNodeSessions, absl::StrCat(NodePrefix(session.node), session.id), ""));
  for (const std::string& id : checks) {
    KONSUL_RETURN_IF_ERROR(effects.Put(
        Table::kCheckSessions, absl::StrCat(CheckPrefix(session.node, id), session.id), ""));
  }
  if (session.ttl > Duration::zero()) {
    KONSUL_RETURN_IF_ERROR(
        effects.Put(Table::kRenewals, session.id, EncodeU64(effects.index().value)));
  }
  return Outcome::Done();
}

OutcomeOr Apply(Effects& effects, const Destroy& destroy) {
  KONSUL_ASSIGN_OR_RETURN(const auto session, Find(effects.read(), destroy.id));
  if (session) KONSUL_RETURN_IF_ERROR(End(effects, *session));
  return Outcome::Done();
}

OutcomeOr Apply(Effects& effects, const Renew& renew) {
  KONSUL_ASSIGN_OR_RETURN(const auto session, Find(effects.read(), renew.id));
  if (!session) return Outcome::No();
  if (session->ttl > Duration::zero()) {
    KONSUL_RETURN_IF_ERROR(
        effects.Put(Table::kRenewals, renew.id, EncodeU64(effects.index().value)));
  }
  return Outcome::Done();
}

OutcomeOr Apply(Effects& effects, const Expire& expire) {
  for (const Expire::ExpiredSession& each : expire.sessions) {
    KONSUL_ASSIGN_OR_RETURN(const auto session, Find(effects.read(), each.id));
    if (!session) continue;
    const auto renewed = effects.read().Get(Table::kRenewals, each.id);
    if (!renewed) continue;
    const bool renewed_since = state::DecodeU64(*renewed) != each.renewed;
    if (renewed_since && !mutation::On(Mutation::kExpireIgnoresRenewal)) continue;
    KONSUL_RETURN_IF_ERROR(End(effects, *session));
  }
  for (const Expire::EndedLockDelay& each : expire.lock_delays) {
    KONSUL_ASSIGN_OR_RETURN(const auto delay, kv::FindLockDelay(effects.read(), each.key));
    if (!delay || delay->since != each.since) continue;
    KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kLockDelays, each.key));
  }
  return Outcome::Done();
}

absl::Status EndAllOfNode(Effects& effects, absl::string_view node) {
  return EndAll(effects, Table::kNodeSessions, NodePrefix(node));
}

const std::array<state::Trigger, 2> kTriggers = {
    {{Table::kNodes, &OnNode}, {.table = Table::kChecks, .run = &OnCheck, .scoped = true}}};

absl::StatusOr<std::string> Run(Effects& effects, const Destroy& op, size_t, state::TxnResults&) {
  KONSUL_RETURN_IF_ERROR(Apply(effects, op).status());
  return "";
}

}  // namespace konsul::session
