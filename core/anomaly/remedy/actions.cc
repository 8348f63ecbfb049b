#include "core/anomaly/remedy/actions.h"

#include <boost/json/serialize.hpp>
#include <protozero/pbf_writer.hpp>

#include "absl/strings/escaping.h"
#include "core/acl/records.h"
#include "core/alert/message.h"
#include "core/alert/sender.h"
#include "core/anomaly/prometheus.h"
#include "core/api/admission.h"
#include "core/api/federation.h"
#include "core/api/mesh.h"
#include "core/http/await.h"
#include "core/http/uri.h"
#include "core/kv/history/reader.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/request.h"
#include "core/record/json.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/timeline/revisions.h"

namespace konsul::remedy {
namespace {

namespace json = boost::json;

// A write that succeeds only if nothing has changed since it was prepared.
struct Restoration {
  const char* method = "PUT";
  std::string path, body = {};
  std::vector<http::QueryParameter> query = {};
};

constexpr char kChangedAgain[] = " has changed again",
               kIsRestored[] = "the change is already undone";

absl::StatusOr<Restoration> RestoreKeys(const state::ReadTxn& tables, const api::Caller& caller,
                                        const Run& run, bool undo) {
  const auto same = [](const std::optional<kv::Entry>& a, const std::optional<kv::Entry>& b) {
    return a && b ? a->value == b->value && a->flags == b->flags : !a && !b;
  };
  json::array operations;
  size_t bytes = 0;
  for (const std::string& key : run.keys) {
    if (!caller.Allows(api::Resource::kKey, key, api::Access::kWrite))
      return absl::PermissionDeniedError(
          "Permission denied: the token lacks key:write for a changed key");
  }
  for (const std::string& key : run.keys) {
    KONSUL_ASSIGN_OR_RETURN(const auto reader,
                            history::Reader::Open(tables, {key}, [](auto) { return true; }));
    KONSUL_RETURN_IF_ERROR(reader.Check({run.base}));
    KONSUL_ASSIGN_OR_RETURN(const auto now, reader.EntryAt(key, history::Point::Now()));
    KONSUL_ASSIGN_OR_RETURN(const auto from, reader.EntryAt(key, {undo ? run.base : run.change}));
    KONSUL_ASSIGN_OR_RETURN(const auto to, reader.EntryAt(key, {undo ? run.change : run.base}));
    if (same(now, to)) continue;
    if (!same(now, from)) return absl::FailedPreconditionError("key " + key + kChangedAgain);
    if (now && !now->session.empty())
      return absl::FailedPreconditionError("key " + key + " is locked");
    json::object operation = {
        {"Verb", to ? "cas" : "delete-cas"}, {"Key", key}, {"Index", now ? now->modify_index : 0}};
    if (to) {
      bytes += to->value.size();
      if (bytes > api::kTxnBodyBytesMax)
        return absl::FailedPreconditionError("the values exceed a transaction's size");
      operation.insert({{"Value", absl::Base64Escape(to->value)}, {"Flags", to->flags}});
    }
    operations.emplace_back(json::object{{"KV", std::move(operation)}});
  }
  if (operations.empty()) return absl::AlreadyExistsError(kIsRestored);
  return Restoration{.path = "/v1/txn", .body = json::serialize(operations)};
}

absl::StatusOr<Restoration> RestoreEntry(const state::ReadTxn& tables, const api::Caller& caller,
                                         const Run& run, bool undo) {
  KONSUL_RETURN_IF_ERROR(mesh::AuthorizeRead(caller, run.entry, run.service));
  const std::string key = mesh::EntryKey(run.entry, run.service, caller.name_space),
                    name = run.entry + "/" + run.service;
  const std::string subject = timeline::Subject(timeline::kOfEntry, key);
  timeline::Revision revision;
  KONSUL_RETURN_IF_ERROR(timeline::ScanRevisions(
      tables, [&](auto each) { return each == subject; },
      [&](auto, const auto& each) {
        revision = each;
        return each.index > run.change;
      }));
  if (revision.index != run.change)
    return absl::FailedPreconditionError("the change has left the history");
  const auto entry = [](absl::string_view row) {
    return record::Decode<mesh::Entry>(row).value_or(mesh::Entry());
  };
  const mesh::Entry now = entry(tables.Get(mesh::Entry::kTable, key).value_or(""));
  const mesh::Entry to = entry(undo ? revision.after : revision.before);
  if (now.body == to.body) return absl::AlreadyExistsError(kIsRestored);
  if (now.body != entry(undo ? revision.before : revision.after).body)
    return absl::FailedPreconditionError(name + kChangedAgain);
  const std::vector<http::QueryParameter> cas = {{"cas", absl::StrCat(now.modify_index)}};
  if (to.kind.empty()) return Restoration{"DELETE", "/v1/config/" + name, "", cas};
  return Restoration{"PUT", "/v1/config", json::serialize(to.Shown()), cas};
}

}  // namespace

absl::StatusOr<http::Response> AskApi(const api::Node& node, const std::string& secret,
                                      const char* method, const std::string& path,
                                      std::vector<http::QueryParameter> query, std::string body) {
  http::Request request =
      http::Request::Make(method, http::BuildTarget(path, query), std::move(body));
  request.path = path;
  request.query = std::move(query);
  if (!secret.empty()) request.headers.Set("X-Consul-Token", secret);
  KONSUL_ASSIGN_OR_RETURN(
      http::Response response,
      http::Await(node.env, node.root.Get<api::Mesh>().ask, std::move(request)));
  KONSUL_RETURN_IF_ERROR(http::GatherBody(node.env, response, 1 << 20));
  if (response.status != 200) {
    const json::value errors = record::ParseJson(response.body).value_or(nullptr);
    return absl::UnavailableError(
        record::JsonView(errors).At("/Errors/0/What").Text(response.body));
  }
  if (response.body.starts_with("false")) return absl::AbortedError("another change came first");
  return response;
}

absl::StatusOr<api::Caller> CallerOf(const api::Node& node, const Run& run) {
  api::Caller caller{.name_space = node.name_space, .audited = node.audit != nullptr};
  if (node.root.access == nullptr) return caller;
  KONSUL_ASSIGN_OR_RETURN(const auto token,
                          state::FindRow<acl::Token>(*node.store.Read(), run.token));
  if (!token)
    return absl::PermissionDeniedError(
        "Permission denied: the run's token is not stored in this datacenter");
  caller.secret = token->secret;
  KONSUL_ASSIGN_OR_RETURN(caller.identity,
                          node.root.access->ResolveIn(node.name_space, caller.secret,
                                                      api::AccessControl::Freshness::kLatest));
  if (node.root.admission != nullptr)
    KONSUL_RETURN_IF_ERROR(node.root.admission->CheckSuspension(*caller.identity));
  KONSUL_RETURN_IF_ERROR(caller.Require(api::Resource::kService, run.service, api::Access::kWrite));
  return caller;
}

absl::Status RollBack(const api::Node& node, const api::Caller& caller, const Run& run, bool undo,
                      bool writes) {
  // A failure here is no reason to change other datacenters, whose own policies might change it
  // back.
  if (api::Replication* replication = node.root.replication;
      replication != nullptr &&
      (run.entry.empty()
           ? node.scope == 0 &&
                 std::ranges::any_of(
                     run.keys,
                     [&](const auto& key) { return replication->LagOf(key, false).has_value(); })
           : !replication->OwnsAcls()))
    return absl::FailedPreconditionError("the change is replicated from another datacenter");
  std::optional<api::FrozenTables> tables(std::in_place, node.long_reads,
                                          run.entry.empty() ? node.store : node.root.store);
  auto write = (run.entry.empty() ? RestoreKeys : RestoreEntry)(*tables, caller, run, undo);
  KONSUL_RETURN_IF_ERROR(tables->status());
  tables.reset();
  if (!write.ok() || !writes) return write.status();
  write->query.push_back({"ns", node.name_space});
  return AskApi(node, caller.secret, write->method, write->path, write->query, write->body)
      .status();
}

absl::Status CallDestination(const api::Node& node, const Run& run) {
  KONSUL_ASSIGN_OR_RETURN(const auto to, anomaly::FindDestination(node, run.current()->destination,
                                                                  run.service, false));
  record::JsonWriter json(false, node.name_space);
  json.BeginObject();
  json.Add("Type", "remediation");
  json.Add("Datacenter", node.options.datacenter);
  json.Add("Step", run.events.back().step);
  json.Key("Run");
  record::WriteJson(run, json);
  json.EndObject();
  std::string body = json.Take();
  const bool grpc = to.type == alert::kGrpc;
  if (grpc) {
    const std::string text = std::exchange(body, {});
    protozero::pbf_writer(body).add_string(1, text);
  }
  KONSUL_ASSIGN_OR_RETURN(
      const http::Response response,
      node.root.Get<alert::Runtime>().Post(
          to, alert::RequestTo(to, grpc ? "application/grpc" : "application/json", body,
                               node.env.clock.WallNow())));
  return response.status / 100 == 2
             ? absl::OkStatus()
             : absl::UnavailableError(absl::StrCat("HTTP status ", response.status));
}

}  // namespace konsul::remedy
