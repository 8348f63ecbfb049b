#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "core/api/endpoint.h"
#include "core/api/execute.h"
#include "core/api/list.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/catalog/listed_checks.h"
#include "core/catalog/reader.h"
#include "core/fiber/continuation.h"
#include "core/idempotency/execute.h"
#include "core/record/json_reader.h"
#include "core/record/text.h"
#include "core/session/access.h"
#include "core/session/feature.h"
#include "core/session/reader.h"
#include "core/state/keys.h"

namespace konsul::session {
namespace {

using api::Answer;
using api::Call;
using record::JsonReader;
using state::ReadTxn;
using state::WatchSet;

constexpr size_t kChecksMax = 1024;
constexpr Duration kTtlMax = 24h;
constexpr Duration kLockDelayMax = 60s;
constexpr Duration kLockDelayDefault = 15s;
constexpr Duration kSweepPollInterval = 100ms;
// Users write 5 and mean seconds, though numbers are nanoseconds.
constexpr Duration kSurelySeconds(1000);

using Texts = std::vector<std::string>;

// They are objects: {"ID": ..., "Namespace": ...}.
absl::Status ReadServiceChecks(JsonReader& reader, absl::string_view name_space,
                               ServiceChecks& checks) {
  const auto* list = reader.List("ServiceChecks");
  if (list == nullptr) return reader.status();
  KONSUL_RETURN_IF_ERROR(catalog::CheckListed(list->size()));
  for (const boost::json::value& each : *list) {
    const std::string key = absl::StrCat("ServiceChecks[", checks.size(), "]");
    JsonReader check(each);
    check.Read("ID", checks.emplace_back());
    std::string named;
    check.Read("Namespace", named);
    KONSUL_RETURN_IF_ERROR(record::Within(key, check.status()));
    if (!named.empty() && !absl::EqualsIgnoreCase(named, name_space)) {
      return absl::InvalidArgumentError(
          absl::StrCat(key, ".Namespace must be \"", name_space,
                       "\": a session can depend only on service checks of its own namespace"));
    }
  }
  return absl::OkStatus();
}

absl::Status ReadTtl(JsonReader& reader, Session& session) {
  if (reader.IsNumber("TTL")) {
    reader.Read("TTL", session.ttl);
    session.ttl_text = record::FormatDuration(session.ttl);
    return reader.status();
  }
  reader.Read("TTL", session.ttl_text);
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (session.ttl_text.empty()) return absl::OkStatus();
  const auto ttl = record::ParseDuration(session.ttl_text);
  if (!ttl) {
    return absl::FailedPreconditionError(
        absl::StrCat("Session TTL '", session.ttl_text, "' invalid: time: invalid duration"));
  }
  session.ttl = *ttl;
  return absl::OkStatus();
}

absl::Status SetBehavior(absl::string_view behavior, Session& session) {
  if (behavior == NameOf(Behavior::kDelete)) session.behavior = Behavior::kDelete;
  if (behavior.empty() || behavior == NameOf(session.behavior)) return absl::OkStatus();
  return absl::FailedPreconditionError(absl::StrCat("Invalid Behavior setting '", behavior, "'"));
}

}  // namespace

// What a body asks for, on `node` unless it names another one. What Consul takes for the default of
// the checks is clear from both lists: if either is empty, there is neither; and old ones that are
// just the check by default say nothing, unless there is no body at all. Clients of before Consul
// 1.7 ask so, and look for them under the old name; others do not mind.
absl::StatusOr<Session> ReadSession(absl::string_view body, std::string node,
                                    absl::string_view name_space) {
  const Texts by_default = {std::string(state::kAliveCheck)};
  Session session{.node = std::move(node),
                  .checks = by_default,
                  .old_checks = by_default,
                  .lock_delay = kLockDelayDefault};
  if (body.empty()) return session;
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value value, record::ParseJson(body));
  if (!value.is_null()) {
    JsonReader reader(value);
    reader.Read("Name", session.name);
    reader.Read("Node", session.node);
    reader.Read("LockDelay", session.lock_delay);
    if (session.lock_delay > Duration::zero() && session.lock_delay < kSurelySeconds) {
      session.lock_delay *= 1'000'000'000;
    }
    // Whoever names checks, if only null, does not want the one by default.
    if (reader.Mentions("Checks")) session.old_checks.clear();
    if (reader.Mentions("NodeChecks")) session.checks.clear();
    reader.Read("Checks", session.old_checks);
    reader.Read("NodeChecks", session.checks);
    std::string behavior;
    reader.Read("Behavior", behavior);
    KONSUL_RETURN_IF_ERROR(reader.status());
    KONSUL_RETURN_IF_ERROR(ReadServiceChecks(reader, name_space, session.service_checks));
    KONSUL_RETURN_IF_ERROR(ReadTtl(reader, session));
    if (session.node.empty()) return absl::FailedPreconditionError("Must provide Node");
    KONSUL_RETURN_IF_ERROR(SetBehavior(behavior, session));
  }
  if (session.checks.empty() || session.old_checks.empty()) {
    session.checks.clear();
    session.old_checks.clear();
  }
  if (session.old_checks == by_default) session.old_checks.clear();
  return session;
}

namespace {

// Each one is looked at when the session begins, and again when it ends.
absl::Status CheckNumber(const Session& session) {
  const size_t checks = ChecksOf(session).size();
  if (checks <= kChecksMax) return absl::OkStatus();
  return absl::OutOfRangeError(
      absl::StrCat("Session depends on too many checks (", checks, " > ", kChecksMax, ")"));
}

absl::Status CheckTtl(Duration ttl, Duration min) {
  if (ttl == Duration::zero() || (ttl >= min && ttl <= kTtlMax)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("Invalid Session TTL '", ttl.count(), "', must be between [",
                   absl::FormatDuration(absl::FromChrono(min)), "=24h0m0s]"));
}

// The catalog knows a node, and that it is alive, a moment after this has become a member
// (core/catalog/registrar.h). Whoever asks it for a session in that moment is not to blame, so this
// suspends until then, or until there has been enough time for it.
absl::Status AwaitNode(api::Node& node, const Session& session) {
  const auto& checks = session.checks;
  const bool needs_check =
      std::find(checks.begin(), checks.end(), state::kAliveCheck) != checks.end();
  api::BlockingQuery waits(node.blocking, 1, node.options.write_timeout);
  while (true) {
    api::ReadMeta meta;
    const auto find = [&](const ReadTxn& txn, WatchSet& watches) -> absl::StatusOr<Index> {
      watches.Key(state::Table::kNodes, state::NodeKey(session.node));
      watches.Key(state::Table::kChecks, state::CheckKey(session.node, state::kAliveCheck));
      KONSUL_ASSIGN_OR_RETURN(const auto row, catalog::FindNode(txn, session.node));
      KONSUL_ASSIGN_OR_RETURN(const auto check,
                              catalog::FindCheck(txn, session.node, state::kAliveCheck));
      return Index(row && (check || !needs_check) ? 2 : 1);
    };
    const absl::Status found =
        api::Freeze(node, {server::Consistency::kStale, &waits}, meta, find).status();
    std::unique_ptr<fiber::Continuation> wakes = waits.TakeContinuation();
    if (wakes == nullptr) return found;
    fiber::WaitList woken(node.env.scheduler);
    fiber::Group change(node.env.scheduler);
    change.Park(std::move(wakes), "session", waits.deadline(), [&] { woken.WakeAll(); });
    KONSUL_RETURN_IF_ERROR(woken.Wait());
  }
}

Answer CreateSession(Call& call) {
  const std::string asked = api::AskedNode(call);
  KONSUL_ASSIGN_OR_RETURN(Session session,
                          ReadSession(call.request.body, asked, call.node.name_space));
  KONSUL_RETURN_IF_ERROR(CheckNumber(session));
  KONSUL_RETURN_IF_ERROR(CheckTtl(session.ttl, call.node.options.session_ttl_min));
  session.lock_delay = std::clamp(session.lock_delay, Duration::zero(), kLockDelayMax);
  if (absl::EqualsIgnoreCase(session.node, asked) &&
      call.caller.Allows(api::Resource::kSession, asked, api::Access::kWrite)) {
    // A namespace sees the checks of a node only once it has a session or service there.
    KONSUL_RETURN_IF_ERROR(AwaitNode(call.node.root, session));
  }
  session.id = call.node.ids.NewUuid();
  idempotency::Write write(call);
  KONSUL_RETURN_IF_ERROR(write.Execute(Create{session}, &session.id).status());
  return write.Mark(api::JsonReply(call.request, [&](record::JsonWriter& json) {
    json.BeginObject();
    json.Add("ID", session.id);
    json.EndObject();
  }));
}

absl::Status NeedId(const Call& call) {
  return call.rest.empty() ? absl::InvalidArgumentError("Missing session") : absl::OkStatus();
}

Answer DestroySession(Call& call) {
  KONSUL_RETURN_IF_ERROR(NeedId(call));
  while (true) {
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome all_released,
                            api::Execute(call, Destroy{std::string(call.rest)}));
    if (all_released.success) return api::BoolReply(call.request, true);
    KONSUL_RETURN_IF_ERROR(call.node.env.Sleep(kSweepPollInterval));
  }
}

absl::StatusOr<std::vector<Session>> ReadOne(Call& call) {
  std::vector<Session> found;
  const auto query = [&](const ReadTxn& txn, WatchSet& watches) {
    watches.Key(state::Table::kSessions, call.rest);
    return state::Take(Get(txn, call.rest), found);
  };
  KONSUL_RETURN_IF_ERROR(api::Freeze(call, query).status());
  return found;
}

Answer RenewSession(Call& call) {
  KONSUL_RETURN_IF_ERROR(NeedId(call));
  KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome,
                          api::Execute(call, Renew{std::string(call.rest)}));
  std::vector<Session> found;
  if (outcome.success) {
    // It may have ended since; but it was renewed, and the client is told what it was.
    // A server that lags waits for the leader only if it does not know the session yet.
    for (const auto consistency : {server::Consistency::kStale, server::Consistency::kDefault}) {
      call.read = {.consistency = consistency};
      KONSUL_ASSIGN_OR_RETURN(found, ReadOne(call));
      if (!found.empty()) break;
    }
    call.meta.reset();
  }
  if (found.empty()) {
    return absl::NotFoundError(absl::StrCat("Session id '", call.rest, "' not found"));
  }
  return api::RecordReply(call.request, found);
}

Answer SessionInfo(Call& call) {
  KONSUL_RETURN_IF_ERROR(NeedId(call));
  KONSUL_ASSIGN_OR_RETURN(std::vector<Session> found, ReadOne(call));
  if (!found.empty() &&
      !call.caller.Require(api::Resource::kSession, found[0].node, api::Access::kRead).ok()) {
    call.caller.filtered = true;
    found.clear();
  }
  return api::RecordReply(call.request, found);
}

Answer SessionsOfNode(Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing node name");
  const std::string prefix = state::NodePrefix(call.rest);
  const auto query = [&](const ReadTxn& txn, WatchSet& watches) {
    watches.Prefix(state::Table::kNodeSessions, prefix);
    return LastChangeOfNode(txn, call.rest);
  };
  KONSUL_ASSIGN_OR_RETURN(auto tables, api::Freeze(call, query));
  const auto write = [prefix](const ReadTxn& txn, absl::string_view key, absl::string_view,
                              record::JsonWriter& json) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const auto session, Find(txn, state::SessionAtEnd(key, prefix)));
    if (session) record::WriteJson(*session, json);
    return absl::OkStatus();
  };
  return api::ListReply(
      call, std::move(tables),
      {state::Table::kNodeSessions, prefix, write, api::VisibleByKey(api::Resource::kSession)});
}

Answer ListSessions(Call& call) {
  return api::ListAll<Session>(call, api::VisibleBy(api::Resource::kSession, &Session::node));
}

}  // namespace

api::Endpoints MakeEndpoints() {
  const api::Schema schema = {"Session", &record::Describe<Session>};
  return {
      {.method = "PUT",
       .path = "/v1/session/create",
       .name = "sessionCreate",
       .about = "Create a session.",
       .needs = api::kSessionWrite,
       .handler = &CreateSession},
      {.method = "PUT",
       .path = "/v1/session/destroy/{id}",
       .name = "sessionDestroy",
       .about = "Destroy a session, releasing its locks or deleting their keys.",
       .needs = api::kSessionWrite,
       .handler = &DestroySession},
      {.method = "PUT",
       .path = "/v1/session/renew/{id}",
       .name = "sessionRenew",
       .about = "Renew a session.",
       .needs = api::kSessionWrite,
       .handler = &RenewSession,
       .reads = api::Reads::kParameters,
       .records = {schema}},
      {.method = "GET",
       .path = "/v1/session/info/{id}",
       .name = "sessionInfo",
       .about = "Read a session.",
       .needs = api::kSessionRead,
       .handler = &SessionInfo,
       .reads = api::Reads::kBlocking,
       .records = {schema}},
      {.method = "GET",
       .path = "/v1/session/node/{node}",
       .name = "sessionNode",
       .about = "List a node's sessions.",
       .needs = api::kSessionRead.RowsOnPath(),
       .handler = &SessionsOfNode,
       .reads = api::Reads::kBlocking,
       .records = {schema}},
      {.method = "GET",
       .path = "/v1/session/list",
       .name = "sessionList",
       .about = "List all sessions.",
       .needs = api::kSessionRead.Rows(),
       .handler = &ListSessions,
       .reads = api::Reads::kBlocking,
       .records = {schema}},
  };
}

}  // namespace konsul::session
