// /v1/query (https://developer.hashicorp.com/consul/api-docs/query).
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/endpoint.h"
#include "core/api/execute.h"
#include "core/api/federation.h"
#include "core/api/list.h"
#include "core/api/metering.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/http/await.h"
#include "core/http/uri.h"
#include "core/query/access.h"
#include "core/query/failover.h"
#include "core/query/reader.h"
#include "core/query/run.h"
#include "core/record/json_reader.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::query {
namespace {

using api::Answer;
using api::Call;
using state::Table;

constexpr absl::string_view kHidden = "<hidden>";  // in the place of a token

absl::StatusOr<PreparedQuery> ReadQuery(const Call& call) {
  if (call.request.body.size() > PreparedQuery::kDefinitionMax) {
    return absl::OutOfRangeError(absl::StrCat("the prepared query is too large (",
                                              call.request.body.size(), " > ",
                                              PreparedQuery::kDefinitionMax, " bytes)"));
  }
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  // The body takes precedence, and would move the query to where the client does not look for it.
  absl::string_view named = call.request.Query("ns").value_or("");
  if (named.empty()) named = call.request.headers.Get("X-Consul-Namespace").value_or("");
  if (!named.empty() && !absl::EqualsIgnoreCase(named, call.node.name_space)) {
    return absl::InvalidArgumentError(absl::StrCat(
        "Service.Namespace is \"", call.node.name_space,
        "\", but a prepared query finds only services of its own namespace: create it there"));
  }
  PreparedQuery query;
  KONSUL_RETURN_IF_ERROR(record::ReadJson(body, record::Others::kRefused, query));
  if (query.service.failover.NeedsLevel())
    KONSUL_RETURN_IF_ERROR(api::RequireLevel(call.node, kLevelFailover));
  if (query.token == kHidden) {
    return absl::FailedPreconditionError(
        absl::StrCat("Invalid prepared query: Bad Token '", kHidden,
                     "', it looks like a query definition with a redacted token was submitted"));
  }
  return query;
}

Answer Create(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(PreparedQuery query, ReadQuery(call));
  if (!query.id.empty()) {
    return absl::FailedPreconditionError("ID must be empty when creating a new prepared query");
  }
  KONSUL_RETURN_IF_ERROR(query.Validate());
  query.id = call.node.ids.NewUuid();
  KONSUL_RETURN_IF_ERROR(api::Execute(call, Store{query, true}).status());
  return api::JsonReply(call.request, [&](record::JsonWriter& json) {
    json.BeginObject();
    json.Add("ID", query.id);
    json.EndObject();
  });
}

absl::Status NeedId(const Call& call) {
  if (call.rest.size() == state::kSessionIdSize) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "failed prepared query lookup: index error: UUID must be 36 characters");
}

Answer Update(Call& call) {
  KONSUL_RETURN_IF_ERROR(NeedId(call));
  KONSUL_ASSIGN_OR_RETURN(PreparedQuery query, ReadQuery(call));
  KONSUL_RETURN_IF_ERROR(query.Validate());
  query.id = std::string(call.rest);
  KONSUL_RETURN_IF_ERROR(api::Execute(call, Store{std::move(query)}).status());
  return http::Response();
}

Answer Delete(Call& call) {
  KONSUL_RETURN_IF_ERROR(NeedId(call));
  KONSUL_RETURN_IF_ERROR(api::Execute(call, Remove{std::string(call.rest)}).status());
  return http::Response();
}

bool Manages(const api::Caller& caller) {
  return caller.Allows(api::Resource::kAcl, "", api::Access::kWrite);
}

// A query's token may belong to any namespace, so it takes a cluster administrator. May suspend.
bool SeesTokens(const Call& call) {
  const api::Caller& caller = call.caller;
  if (!Manages(caller)) return false;
  if (caller.identity == nullptr || caller.name_space == api::kDefaultNamespace) return true;
  const auto identity =
      call.node.root.access->Resolve(caller.secret, api::AccessControl::Freshness::kCached);
  return identity.ok() && Manages({.identity = *identity});
}

void Write(PreparedQuery query, bool with_token, record::JsonWriter& json) {
  if (!with_token && !query.token.empty()) query.token = std::string(kHidden);
  record::WriteJson(query, json);
}

Answer List(Call& call) {
  const auto find = [](const state::ReadTxn& txn, state::WatchSet& watches) {
    watches.Prefix(Table::kQueries, "");
    return state::LastChange(txn, Table::kQueries);
  };
  const bool with_token = SeesTokens(call);
  KONSUL_ASSIGN_OR_RETURN(auto tables, api::Freeze(call, find));
  const auto write = [manages = Manages(call.caller), with_token, identity = call.caller.identity](
                         const api::FrozenTables&, absl::string_view, absl::string_view value,
                         record::JsonWriter& json) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(PreparedQuery query, record::Decode<PreparedQuery>(value));
    // The ID of a query without a name is all that protects it.
    if (manages ||
        (IsNamed(query) && identity->authorizer.Reads(api::Resource::kQuery, query.name)))
      Write(std::move(query), with_token, json);
    return absl::OkStatus();
  };
  // As in Consul, only a hidden query with a name marks the response as filtered.
  const auto visible = [manages = Manages(call.caller)](
                           const policy::Authorizer& rights, absl::string_view,
                           absl::string_view value) -> absl::StatusOr<bool> {
    KONSUL_ASSIGN_OR_RETURN(const PreparedQuery query, record::Decode<PreparedQuery>(value));
    return manages || !IsNamed(query) || rights.Reads(api::Resource::kQuery, query.name);
  };
  return api::ListReply(call, std::move(tables),
                        {.table = Table::kQueries, .write = write, .visible = visible});
}

Answer One(Call& call) {
  KONSUL_RETURN_IF_ERROR(NeedId(call));
  std::optional<PreparedQuery> query;
  const auto find = [&](const state::ReadTxn& txn,
                        state::WatchSet& watches) -> absl::StatusOr<Index> {
    watches.Key(Table::kQueries, call.rest);
    KONSUL_ASSIGN_OR_RETURN(query, state::FindRow<PreparedQuery>(txn, call.rest));
    if (query) return Index(query->modify_index);
    return state::LastChange(txn, Table::kQueries);
  };
  KONSUL_RETURN_IF_ERROR(api::Freeze(call, find).status());
  if (!query) return absl::NotFoundError("Query not found");
  KONSUL_RETURN_IF_ERROR(RequireOn(call.caller, *query, api::Access::kRead));
  return api::JsonReply(call.request, [&](record::JsonWriter& json) {
    json.BeginArray();
    Write(*std::move(query), SeesTokens(call), json);
    json.EndArray();
  });
}

absl::StatusOr<Resolved> ResolveCall(Call& call) {
  std::optional<PreparedQuery> query;
  const auto find = [&](const state::ReadTxn& txn, state::WatchSet&) -> absl::StatusOr<Index> {
    KONSUL_ASSIGN_OR_RETURN(query, Resolve(txn, call.rest));
    return state::LastChange(txn, Table::kQueries);
  };
  KONSUL_ASSIGN_OR_RETURN(auto tables, api::Freeze(call, find));
  if (!query) return absl::NotFoundError("Query not found");
  return Resolved{*std::move(query), std::move(tables)};
}

Answer Explain(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Resolved resolved, ResolveCall(call));
  KONSUL_RETURN_IF_ERROR(RequireOn(call.caller, resolved.query, api::Access::kRead));
  return api::JsonReply(call.request, [&](record::JsonWriter& json) {
    json.BeginObject();
    json.Key("Query");
    Write(std::move(resolved.query), SeesTokens(call), json);
    WriteMeta(*call.meta, json);
    json.EndObject();
  });
}

// The same with its whole body, which tells whether there are instances.
absl::StatusOr<Result> RunWhole(Call& call, Resolved resolved, uint64_t failovers) {
  const auto found = std::make_shared<bool>();
  KONSUL_ASSIGN_OR_RETURN(http::Response response,
                          Run(call, std::move(resolved), failovers, found));
  KONSUL_RETURN_IF_ERROR(
      http::GatherBody(call.node.env, response, kResultBytesMax, &call.node.replies));
  return Result{std::move(response), *found};
}

// A query that is not the stored one.
absl::StatusOr<Result> RunGiven(Call& call, PreparedQuery query, uint64_t failovers) {
  KONSUL_ASSIGN_OR_RETURN(auto tables,
                          api::Freeze(call, [](const state::ReadTxn& txn, state::WatchSet&) {
                            return state::LastChange(txn, Table::kQueries);
                          }));
  return RunWhole(call, {std::move(query), std::move(tables)}, failovers);
}

Answer Execute(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Resolved resolved, ResolveCall(call));
  if (api::Metering* metering = call.node.metering) {
    metering->UseService(call.node, resolved.query.service.service);
  }
  const std::vector<Attempt> targets = TargetsOf(resolved.query.service, call.node);
  if (targets.empty()) return Run(call, std::move(resolved), 0, std::make_shared<bool>());
  const PreparedQuery query = resolved.query;
  KONSUL_ASSIGN_OR_RETURN(Result result, RunWhole(call, std::move(resolved), 0));
  if (result.found && !IsLostPeer(call.node, query.service.peer)) return std::move(result.response);
  return FailOver(call, query, targets, std::move(result.response),
                  [&](PreparedQuery other, uint64_t failovers) {
                    return RunGiven(call, std::move(other), failovers);
                  });
}

Answer ExecuteRemote(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(PreparedQuery query, record::Decode<PreparedQuery>(call.request.body));
  KONSUL_ASSIGN_OR_RETURN(const auto failovers, api::ParseNumber(call.request, "failovers"));
  KONSUL_ASSIGN_OR_RETURN(Result result, RunGiven(call, std::move(query), failovers.value_or(0)));
  result.response.headers.Set(kFoundHeader, result.found ? "true" : "false");
  return std::move(result.response);
}

}  // namespace

api::Endpoint RemoteEndpoint() {
  return {.method = "POST",
          .path = kRemotePath,
          .name = "queryExecuteRemote",
          .about = "",
          .needs = api::kServiceRead,
          .handler = &ExecuteRemote,
          .reads = api::Reads::kConsistency,
          .tenancy = api::Tenancy::kScoped};
}

api::Endpoints MakeEndpoints() {
  const api::Schema schema = {"PreparedQuery", &record::Describe<PreparedQuery>};
  return {
      {.method = "POST",
       .path = "/v1/query",
       .name = "queryCreate",
       .about = "Create a prepared query.",
       .needs = api::kQueryWrite,
       .handler = &Create,
       .records = {schema}},
      {.method = "GET",
       .path = "/v1/query",
       .name = "queryList",
       .about = "List prepared queries.",
       .needs = api::kQueryRead.Rows(),
       .handler = &List,
       .reads = api::Reads::kBlocking,
       .records = {schema}},
      {.method = "PUT",
       .path = "/v1/query/{query}",
       .name = "queryUpdate",
       .about = "Replace a prepared query.",
       .needs = api::kQueryWrite,
       .handler = &Update,
       .records = {schema}},
      {.method = "GET",
       .path = "/v1/query/{query}",
       .name = "queryInfo",
       .about = "Read a prepared query by ID.",
       .needs = api::kQueryRead,
       .handler = &One,
       .reads = api::Reads::kBlocking,
       .records = {schema}},
      {.method = "DELETE",
       .path = "/v1/query/{query}",
       .name = "queryDelete",
       .about = "Delete a prepared query.",
       .needs = api::kQueryWrite,
       .handler = &Delete},
      {.method = "GET",
       .path = "/v1/query/{query}/execute",
       .name = "queryExecute",
       .about = "Execute a prepared query by ID or name.",
       .needs = api::kServiceRead,
       .handler = &Execute,
       .reads = api::Reads::kConsistency,
       .parameters = {"near", "limit", "connect"}},
      {.method = "GET",
       .path = "/v1/query/{query}/explain",
       .name = "queryExplain",
       .about = "Show the prepared query that matches a name, with its template rendered.",
       .needs = api::kQueryRead,
       .handler = &Explain,
       .reads = api::Reads::kConsistency,
       .records = {schema}},
  };
}

}  // namespace konsul::query
