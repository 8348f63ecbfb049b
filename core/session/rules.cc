#include "core/session/rules.h"

#include <algorithm>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/check.h"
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

// In kMeta: the index of the last command that ended sessions, and how much work it has done. The
// triggers of one command do not share an Effects object in a namespace.
constexpr absl::string_view kMetaEnded = "kv.sessions.ended";

constexpr size_t kEndedPerSweep = 256;  // a few milliseconds of work
// Leaving this many checks takes a session about as long as losing one lock.
constexpr size_t kChecksPerLock = 8;

// Each function below subtracts the sessions and locks that it ends from `budget`.
absl::Status WithBudget(Effects& effects, absl::FunctionRef<absl::Status(size_t& budget)> work) {
  size_t budget = SIZE_MAX;
  if (state::LevelOf(effects.read()) < Sweep::kLevel) return work(budget);
  const std::string index = EncodeU64(effects.index().value);
  absl::string_view stored = effects.read().Get(Table::kMeta, kMetaEnded).value_or("");
  const bool is_started = absl::ConsumePrefix(&stored, index);
  const size_t done = is_started ? state::DecodeU64(stored).value_or(0) : 0;
  budget = kEndedPerCommand - std::min(done, kEndedPerCommand);
  KONSUL_RETURN_IF_ERROR(work(budget));
  KONSUL_CHECK(budget <= kEndedPerCommand, "more sessions and locks ended than allowed");
  return effects.Put(Table::kMeta, kMetaEnded, index + EncodeU64(kEndedPerCommand - budget));
}

absl::Status Store(Effects& effects, const Remainder& rest) {
  return effects.Put(Remainder::kTable, rest.Key(), record::Encode(rest));
}

absl::Status LoseKey(Effects& effects, const Remainder& locks, const std::string& key) {
  if (locks.behavior == Behavior::kDelete) {
    KONSUL_ASSIGN_OR_RETURN(const auto entry, kv::Find(effects.read(), key));
    if (entry) KONSUL_RETURN_IF_ERROR(kv::Remove(effects, key, *entry));
  } else {
    KONSUL_RETURN_IF_ERROR(kv::Release(effects, key));
  }
  if (locks.lock_delay == Duration::zero()) return absl::OkStatus();
  const auto delay = static_cast<uint64_t>(locks.lock_delay.count());
  return effects.Put(Table::kLockDelays, key,
                     absl::StrCat(EncodeU64(effects.index().value), EncodeU64(delay)));
}

// Returns whether that was all of them.
absl::StatusOr<bool> LoseKeys(Effects& effects, const Remainder& locks, size_t& budget) {
  std::vector<std::string> keys;  // a scan does not survive a write
  bool is_all = true;
  effects.read().ScanPrefix(locks.index, locks.prefix, [&](auto, absl::string_view key) {
    is_all = keys.size() < budget;
    if (is_all) keys.emplace_back(key);
    return is_all;
  });
  budget -= keys.size();
  for (const std::string& key : keys) KONSUL_RETURN_IF_ERROR(LoseKey(effects, locks, key));
  return is_all;
}

// The session itself ends even without a budget.
absl::Status End(Effects& effects, const Session& session, size_t& budget) {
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
  const Remainder locks = {Table::kSessionKeys, session.id, session.behavior, session.lock_delay};
  KONSUL_ASSIGN_OR_RETURN(const bool is_all, LoseKeys(effects, locks, budget));
  budget -= std::min(budget, 1 + ChecksOf(session).size() / kChecksPerLock);
  return is_all ? absl::OkStatus() : Store(effects, locks);
}

absl::Status EndOne(Effects& effects, const Session& session) {
  return WithBudget(effects, [&](size_t& budget) { return End(effects, session, budget); });
}

// The ID of the first session from `sessions.next` on; empty without one.
std::string NextSession(const Effects& effects, const Remainder& sessions) {
  std::string id;
  effects.read().Scan(sessions.index, sessions.prefix + sessions.next,
                      [&](absl::string_view key, absl::string_view) {
                        if (absl::StartsWith(key, sessions.prefix))
                          id = std::string(state::SessionAtEnd(key, sessions.prefix));
                        return false;
                      });
  return id;
}

// Returns whether that was all of them. Otherwise, `sessions` says where to continue.
absl::StatusOr<bool> EndSessions(Effects& effects, Remainder& sessions, size_t& budget) {
  while (true) {
    sessions.next = NextSession(effects, sessions);
    if (sessions.next.empty() || budget == 0) return sessions.next.empty();
    KONSUL_ASSIGN_OR_RETURN(const auto session, Find(effects.read(), sessions.next));
    if (session && session->create_index <= sessions.failed_at) {
      KONSUL_RETURN_IF_ERROR(End(effects, *session, budget));
    } else {
      --budget;
    }
    sessions.next += '\0';
  }
}

// Those that an index table has under the prefix.
absl::Status EndAll(Effects& effects, Table index, const std::string& prefix) {
  Remainder sessions = {.index = index, .prefix = prefix, .failed_at = effects.index().value};
  if (NextSession(effects, sessions).empty()) return absl::OkStatus();
  return WithBudget(effects, [&](size_t& budget) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const bool is_all, EndSessions(effects, sessions, budget));
    return is_all ? absl::OkStatus() : Store(effects, sessions);
  });
}

// Works on a stored remainder.
absl::Status Continue(Effects& effects, Remainder rest, size_t budget) {
  KONSUL_ASSIGN_OR_RETURN(const bool is_all, rest.index == Table::kSessionKeys
                                                 ? LoseKeys(effects, rest, budget)
                                                 : EndSessions(effects, rest, budget));
  return is_all ? effects.Delete(Remainder::kTable, rest.Key()) : Store(effects, rest);
}

absl::Status OnNode(Effects& effects, absl::string_view key,
                    std::optional<absl::string_view> value) {
  return value ? absl::OkStatus() : EndAllOfNode(effects, key);
}

// A key of kCheckSessions begins with that of the check.
absl::Status OnCheck(Effects& effects, absl::string_view key,
                     std::optional<absl::string_view> value) {
  if (value) {
    KONSUL_ASSIGN_OR_RETURN(const bool is_critical, catalog::IsCriticalRow(*value));
    if (!is_critical) return absl::OkStatus();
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
  if (session) KONSUL_RETURN_IF_ERROR(EndOne(effects, *session));
  KONSUL_ASSIGN_OR_RETURN(const auto left, FindLocksLeft(effects.read(), destroy.id));
  return left ? Outcome::No() : Outcome::Done();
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
    KONSUL_RETURN_IF_ERROR(EndOne(effects, *session));
  }
  for (const Expire::EndedLockDelay& each : expire.lock_delays) {
    KONSUL_ASSIGN_OR_RETURN(const auto delay, kv::FindLockDelay(effects.read(), each.key));
    if (!delay || delay->since != each.since) continue;
    KONSUL_RETURN_IF_ERROR(effects.Delete(Table::kLockDelays, each.key));
  }
  return Outcome::Done();
}

OutcomeOr Apply(Effects& effects, const Sweep&) {
  std::vector<Remainder> all;  // a scan does not survive a write
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Remainder>(effects.read(), "", [&](Remainder rest) {
    all.push_back(std::move(rest));
    return all.size() < kEndedPerSweep;
  }));
  for (Remainder& rest : all)
    KONSUL_RETURN_IF_ERROR(Continue(effects, std::move(rest), kEndedPerSweep / all.size()));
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
