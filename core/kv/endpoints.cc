#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/api/endpoint.h"
#include "core/api/execute.h"
#include "core/api/federation.h"
#include "core/api/list.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/api/steps.h"
#include "core/base/status.h"
#include "core/idempotency/execute.h"
#include "core/kv/access.h"
#include "core/kv/feature.h"
#include "core/kv/origin.h"
#include "core/kv/reader.h"
#include "core/kv/rules.h"
#include "core/kv/schema/checker.h"
#include "core/kv/semaphore.h"
#include "core/state/keys.h"

namespace konsul::kv {
namespace {

using api::Answer;
using api::Call;
using http::Response;
using record::JsonWriter;
using state::ReadTxn;
using state::WatchSet;

constexpr state::Table kTable = state::Table::kKv;

Response NotFound() {
  Response response;
  response.status = 404;
  return response;
}

// The bytes themselves. Whoever stored them must not get them run by a browser.
Response RawReply(std::string value) {
  Response response;
  response.body = std::move(value);
  response.headers.Set("Content-Type", "text/plain");
  response.headers.Set("X-Content-Type-Options", "nosniff");
  response.headers.Set("Content-Security-Policy", "sandbox");
  return response;
}

// The tables of an answer about all keys below the prefix, and whether there are any.
struct Below {
  std::unique_ptr<api::FrozenTables> tables;
  bool any = false;
};
absl::StatusOr<Below> LookBelow(Call& call) {
  const api::Caller& caller = call.caller;
  KONSUL_RETURN_IF_ERROR(AuthorizeList(caller, call.node, call.rest));
  Below below;
  const auto found = [&](absl::string_view key, const EntryView&) {
    if (caller.filter() == nullptr || (below.any && caller.filtered) ||
        caller.Sees(api::Resource::kKey, key))
      below.any = true;
  };
  const auto query = [&](const ReadTxn& txn, WatchSet& watches) {
    watches.Prefix(kTable, call.rest);
    return List(txn, call.rest, found);
  };
  KONSUL_ASSIGN_OR_RETURN(below.tables, api::Freeze(call, query));
  return below;
}

absl::StatusOr<bool> IsVisible(const policy::Authorizer& rights, absl::string_view key,
                               absl::string_view) {
  return rights.Reads(api::Resource::kKey, key);
}

Answer GetKeys(Call& call) {
  const std::string prefix(call.rest);
  // Consul's first release spelt it "seperator", and clients may still.
  absl::string_view separator = call.request.Query("seperator").value_or("");
  separator = call.request.Query("separator").value_or(separator);
  KONSUL_ASSIGN_OR_RETURN(Below below, LookBelow(call));
  if (!below.any && !prefix.empty()) return NotFound();
  const auto write = [stems = Stems(prefix.size(), separator)](
                         const ReadTxn&, absl::string_view key, absl::string_view,
                         JsonWriter& json) mutable {
    if (const auto stem = stems.Next(key)) json.String(*stem);
    return absl::OkStatus();
  };
  return api::ListReply(call, std::move(below.tables), {kTable, prefix, write, &IsVisible});
}

Answer GetTree(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Below below, LookBelow(call));
  if (!below.any) return NotFound();
  const auto write = [](const ReadTxn&, absl::string_view key, absl::string_view value,
                        JsonWriter& json) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(EntryView entry, record::Decode<EntryView>(value));
    entry.key = key;
    record::WriteJson(entry, json);
    return absl::OkStatus();
  };
  return api::ListReply(call, std::move(below.tables),
                        {kTable, std::string(call.rest), write, &IsVisible});
}

Answer GetOne(Call& call) {
  const absl::string_view key = call.rest;
  if (key.empty()) return absl::InvalidArgumentError("Missing key name");
  KONSUL_RETURN_IF_ERROR(call.caller.Require(api::Resource::kKey, key, api::Access::kRead));
  std::optional<Entry> entry;
  const auto query = [&](const ReadTxn& txn, WatchSet& watches) -> absl::StatusOr<Index> {
    watches.Key(kTable, key);
    KONSUL_ASSIGN_OR_RETURN(const auto found, Get(txn, key));
    if (found.entry) entry = Own(key, *found.entry);
    return found.index;
  };
  KONSUL_RETURN_IF_ERROR(api::Read(call, query));
  if (!entry) return NotFound();
  if (call.request.HasQuery("raw")) return RawReply(std::move(entry->value));
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginArray();
    record::WriteJson(*entry, json);
    json.EndArray();
  });
}

Answer GetAny(Call& call) {
  const bool keys = call.request.HasQuery("keys"), tree = call.request.HasQuery("recurse");
  api::Replication* replication = call.node.replication;
  // Before the read, which can only be newer.
  const auto lag =
      replication == nullptr ? std::nullopt : replication->LagOf(call.rest, keys || tree);
  Answer answer = keys ? GetKeys(call) : tree ? GetTree(call) : GetOne(call);
  if (answer.ok() && lag) answer->headers.Set("X-Konsul-Replication-Lag", absl::StrCat(*lag));
  return answer;
}

// The clocks of replicated keys need the time even without history.
Origin OriginOfWrite(const Call& call) {
  const api::Node& node = call.node;
  Origin origin = OriginOf(call);
  if (node.root.replication != nullptr && node.root.replication->IsConfigured()) {
    origin.time = Duration(node.env.clock.WallNow().ns);
  }
  return origin;
}

// Stores a value that satisfies the key's schemas, and reports whether the condition held.
template <typename Command>
Answer Change(const Call& call, Command command) {
  if (call.caller.is_checked()) KONSUL_RETURN_IF_ERROR(Authorize(call.caller, call.node, command));
  if (command.flags == kSemaphoreFlags) {
    KONSUL_RETURN_IF_ERROR(AwaitFormerHolders(call.node, command.key, command.value));
  }
  const auto check = [&](schema::Checker& checker) {
    return checker.Require(command.key, command.value);
  };
  idempotency::Write write(call);
  const auto execute = [&](uint64_t validated) {
    command.validated = validated;
    return write.ExecuteAuthorized(command);
  };
  KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome,
                          schema::ExecuteChecked(call.node, check, execute));
  return write.Mark(api::BoolReply(call.request, outcome.success));
}

// Takes the lock of the key, or gives it back.
Answer ChangeLock(const Call& call, Verb verb, absl::string_view session, uint64_t flags) {
  // Nobody can hold what such a session releases, which is no error.
  const bool possible = session.size() == state::kSessionIdSize;
  if (session.empty() || (!possible && verb == Verb::kLock)) {
    return absl::FailedPreconditionError(InvalidSession(session));
  }
  KONSUL_RETURN_IF_ERROR(ValidateKey(call.rest));
  KONSUL_RETURN_IF_ERROR(CheckValueSize(call));
  const Origin origin = OriginOf(call);
  return Change(call, Op{.verb = verb,
                         .key = std::string(call.rest),
                         .value = call.request.body,
                         .flags = flags,
                         .session = std::string(session),
                         .asked = origin.time,
                         .author = origin.author});
}

Answer PutOne(Call& call) {
  const http::Request& request = call.request;
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing key name");
  KONSUL_RETURN_IF_ERROR(api::CheckConflicts(request, {"cas", "acquire", "release"}));
  KONSUL_ASSIGN_OR_RETURN(const auto flags, api::ParseNumber(request, "flags"));
  KONSUL_ASSIGN_OR_RETURN(const auto cas, api::ParseNumber(request, "cas"));
  if (const auto session = request.Query("acquire")) {
    return ChangeLock(call, Verb::kLock, *session, flags.value_or(0));
  }
  if (const auto session = request.Query("release")) {
    return ChangeLock(call, Verb::kUnlock, *session, flags.value_or(0));
  }
  KONSUL_RETURN_IF_ERROR(ValidateKey(call.rest));
  KONSUL_RETURN_IF_ERROR(CheckValueSize(call));
  const Origin origin = OriginOfWrite(call);
  return Change(call,
                Put{call.rest, request.body, flags.value_or(0), cas, origin.time, origin.author});
}

// Deletes parts of a tree until one command can delete the rest. Returns whether any was deleted.
absl::StatusOr<bool> ShrinkTree(const Call& call, Delete command) {
  if (state::LevelOf(*call.node.store.Read()) < state::kLevelShares) return false;
  if (call.caller.is_checked()) KONSUL_RETURN_IF_ERROR(Authorize(call.caller, call.node, command));
  command.part = true;
  KONSUL_ASSIGN_OR_RETURN(const size_t steps, api::ExecuteInSteps(call.node, command, SIZE_MAX));
  return steps > 0;
}

Answer DeleteSome(Call& call) {
  KONSUL_RETURN_IF_ERROR(api::CheckConflicts(call.request, {"recurse", "cas"}));
  KONSUL_ASSIGN_OR_RETURN(const auto cas, api::ParseNumber(call.request, "cas"));
  const bool recurse = call.request.HasQuery("recurse");
  if (!recurse) KONSUL_RETURN_IF_ERROR(ValidateKey(call.rest));
  const Origin origin = OriginOfWrite(call);
  const Delete command = {call.rest, recurse, cas, origin.time, origin.author};
  idempotency::Write write(call);
  absl::StatusOr<state::Outcome> outcome = write.Execute(command);
  while (recurse && absl::IsFailedPrecondition(outcome.status())) {
    KONSUL_ASSIGN_OR_RETURN(const bool has_shrunk, ShrinkTree(call, command));
    outcome = write.Execute(command);
    if (!has_shrunk) break;
  }
  KONSUL_RETURN_IF_ERROR(outcome.status());
  return write.Mark(api::BoolReply(call.request, outcome->success));
}

}  // namespace

size_t ValueBytesMax(const Call& call) {
  return call.request.forwarded ? api::kValueBytesMax : call.node.options.max_value_size;
}

absl::Status CheckValueSize(const Call& call) {
  const std::string& value = call.request.body;
  const size_t max = ValueBytesMax(call);
  if (value.size() <= max) return absl::OkStatus();
  return absl::OutOfRangeError(
      absl::StrCat("Request body(", value.size(), " bytes) too large, max size: ", max, " bytes."));
}

api::Endpoints MakeEndpoints() {
  return {
      {.method = "GET",
       .path = "/v1/kv/{key}",
       .name = "kvGet",
       .about = "Read a key, or list entries or key names by prefix.",
       .needs = api::kKeyRead,
       .handler = &GetAny,
       .reads = api::Reads::kBlocking,
       .parameters = {"raw", "recurse", "keys", "separator"},
       .records = {{"KvEntry", &record::Describe<Entry>}},
       .uses = api::Uses::kKey},
      {.method = "PUT",
       .path = "/v1/kv/{key}",
       .name = "kvPut",
       .about = "Write a key, optionally with check-and-set or a lock.",
       .needs = api::kKeyWrite,
       .handler = &PutOne,
       .reads = api::Reads::kParameters,
       .parameters = {"flags", "cas", "acquire", "release"},
       .uses = api::Uses::kKey},
      {.method = "DELETE",
       .path = "/v1/kv/{key}",
       .name = "kvDelete",
       .about = "Delete a key, or all keys with a prefix.",
       .needs = api::kKeyWrite,
       .handler = &DeleteSome,
       .reads = api::Reads::kParameters,
       .parameters = {"recurse", "cas"}},
  };
}

}  // namespace konsul::kv
