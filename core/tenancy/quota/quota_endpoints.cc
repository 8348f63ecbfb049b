// /v1/quota (docs/reference/api/quotas.md), and rights.h.
#include <boost/json/value.hpp>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "core/acl/endpoints.h"
#include "core/acl/records.h"
#include "core/api/admission.h"
#include "core/api/execute.h"
#include "core/api/namespaces.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/state/rows.h"
#include "core/tenancy/quota/feature.h"
#include "core/tenancy/quota/rights.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::quota {

std::shared_ptr<const api::Identity> RightsIn(const api::Call& call, absl::string_view name_space) {
  if (call.node.access == nullptr) return nullptr;
  return call.node.access
      ->ResolveIn(name_space, call.caller.secret, api::AccessControl::Freshness::kCached)
      .value_or(nullptr);
}

bool SeesUsage(const api::Call& call, absl::string_view name_space) {
  return IsOperator(call, api::Access::kRead) ||
         (name_space != api::kDefaultNamespace && RightsIn(call, name_space) != nullptr);
}

absl::StatusOr<std::string> RequestedNamespace(const api::Call& call) {
  std::string name = absl::AsciiStrToLower(call.request.Query("ns").value_or(""));
  if (name.empty()) {
    name = absl::AsciiStrToLower(call.request.headers.Get(api::kNamespaceHeader).value_or(""));
  }
  if (name == api::kAllNamespaces) return name;
  if (name.empty()) {
    const auto& identity = call.caller.identity;
    name = identity == nullptr ? std::string(api::kDefaultNamespace) : identity->home;
  }
  KONSUL_RETURN_IF_ERROR(api::ValidateNamespace(name));
  if (!SeesUsage(call, name)) {
    KONSUL_RETURN_IF_ERROR(call.caller.Require(api::Resource::kOperator, "", api::Access::kRead));
  }
  return name;
}

absl::StatusOr<std::unique_ptr<api::FrozenTables>> FreezeTables(api::Call& call) {
  return api::Freeze(call, [](const state::ReadTxn& tables, state::WatchSet&) {
    return state::LastChange(tables, state::Table::kUsage);
  });
}

namespace {

using api::Access;
using api::Answer;
using api::Call;
using record::JsonWriter;
using Kind = api::Limiter::Kind;

absl::string_view HomeOf(const acl::Token& token) {
  return token.name_space.empty() ? api::kDefaultNamespace : token.name_space;
}

bool Manages(const Call& call, const acl::Token& token, Access access) {
  if (IsOperator(call, access)) return true;
  const auto rights = RightsIn(call, HomeOf(token));
  return rights != nullptr && rights->authorizer.Decide(api::Resource::kAcl, "", access).allowed;
}

void WriteUse(const Call& call, Kind kind, absl::string_view name, const api::Limits& limits,
              JsonWriter& json) {
  api::Limiter unused(call.node.env.scheduler, kind, name);
  const auto known =
      call.node.admission == nullptr ? nullptr : call.node.admission->Find(kind, name);
  api::Limiter& limiter = known == nullptr ? unused : *known;
  json.Add("Suspended", limits.suspended);
  json.Key("Limits");
  json.BeginObject();
  json.Add("Watches", limits.watches);
  json.Add("RequestsPerSecond", limits.rate);
  json.Add("Burst", limits.rate == 0 ? 0 : limits.capacity());
  json.EndObject();
  json.Key("Use");
  json.BeginObject();
  json.Add("Watches", limiter.watches);
  json.Add("RequestsPerSecond", limiter.requests.PerSecond(call.node.env.clock.Now()));
  json.EndObject();
  json.Key("Refused");
  json.BeginObject();
  json.Add("Rate", limiter.over_rate);
  json.Add("Watches", limiter.over_watches);
  json.Add("Suspended", limiter.while_suspended);
  json.EndObject();
}

Answer ReadNamespace(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const std::string name, RequestedNamespace(call));
  KONSUL_RETURN_IF_ERROR(api::ValidateNamespace(name));
  KONSUL_ASSIGN_OR_RETURN(const auto tables, FreezeTables(call));
  KONSUL_ASSIGN_OR_RETURN(const auto space, tenant::Find(*tables, name));
  if (!space) return api::NoSuchNamespace(name);
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("Namespace", name);
    json.Add("Server", call.node.options.name);
    const tenant::Quota& quota = space->quota;
    WriteUse(call, Kind::kNamespace, name,
             {quota.watches, quota.rate, quota.burst, space->suspended}, json);
    json.EndObject();
  });
}

struct Found {
  acl::Token token;
  TokenQuota quota;
};

void Write(const Call& call, const Found& found, JsonWriter& json) {
  json.BeginObject();
  json.Add("AccessorID", found.token.id);
  json.Add("Namespace", HomeOf(found.token));
  json.Add("Description", found.token.description);
  json.Key("Operator");
  record::WriteJson(found.quota.by_operator, json);
  json.Key("Team");
  record::WriteJson(found.quota.by_team, json);
  const TokenLimits limits = found.quota.Effective();
  WriteUse(call, Kind::kToken, found.token.id,
           {limits.watches, limits.rate, limits.burst, limits.suspended}, json);
  json.EndObject();
}

// Only operators learn whether a token exists.
absl::StatusOr<Found> FindToken(Call& call, Access access) {
  const std::string accessor = absl::AsciiStrToLower(call.rest);
  KONSUL_ASSIGN_OR_RETURN(const auto tables, FreezeTables(call));
  KONSUL_ASSIGN_OR_RETURN(auto token, state::FindRow<acl::Token>(*tables, accessor));
  KONSUL_ASSIGN_OR_RETURN(const auto quota, state::FindRow<TokenQuota>(*tables, accessor));
  const bool own = access == Access::kRead && call.caller.identity->accessor == accessor;
  if (!token || !(own || Manages(call, *token, access))) {
    KONSUL_RETURN_IF_ERROR(call.caller.Require(api::Resource::kOperator, "", access));
    return absl::NotFoundError("No token has this accessor ID");
  }
  return Found{*std::move(token), quota.value_or(TokenQuota{accessor})};
}

Answer ReadToken(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Found found, FindToken(call, Access::kRead));
  return api::JsonReply(call.request, [&](JsonWriter& json) { Write(call, found, json); });
}

// A null `body` clears the limits.
absl::StatusOr<Found> Change(Call& call, const boost::json::value* body) {
  constexpr int kAttempts = 8;
  const bool by_operator = IsOperator(call, Access::kWrite);
  call.caller.Note({by_operator ? api::Resource::kOperator : api::Resource::kAcl, "",
                    Access::kWrite, false, true});
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    KONSUL_ASSIGN_OR_RETURN(Found found, FindToken(call, Access::kWrite));
    TokenQuota& quota = found.quota;
    TokenLimits& own = by_operator ? quota.by_operator : quota.by_team;
    if (body == nullptr) {
      own = quota.by_team = {};
    } else {
      KONSUL_RETURN_IF_ERROR(record::ReadJson(*body, record::Others::kRefused, own));
      if (!own.suspended && record::JsonReader(*body).IsThere("Suspended")) {
        quota.by_team.suspended = false;
      }
    }
    if (own.suspended && quota.accessor == call.caller.identity->accessor) {
      return absl::InvalidArgumentError("A token cannot suspend itself; use another one");
    }
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome,
                            api::ExecuteAsServer(call.node, SetTokenQuota{quota}));
    if (!outcome.success) continue;
    // So that this server enforces it before it responds.
    call.node.consensus.ReadBarrier(server::Consistency::kDefault, call.node.ReadDeadline())
        .IgnoreError();
    call.meta.reset();
    return found;
  }
  return absl::FailedPreconditionError("The token's quota keeps changing; try again");
}

Answer UpdateToken(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, acl::ReadBody(call));
  KONSUL_ASSIGN_OR_RETURN(const Found found, Change(call, &body));
  return api::JsonReply(call.request, [&](JsonWriter& json) { Write(call, found, json); });
}

Answer ClearToken(Call& call) {
  KONSUL_RETURN_IF_ERROR(Change(call, nullptr).status());
  return api::BoolReply(call.request, true);
}

Answer ListTokens(Call& call) {
  std::string name(api::kAllNamespaces);
  if (call.request.HasQuery("ns") || call.request.headers.Has(api::kNamespaceHeader)) {
    KONSUL_ASSIGN_OR_RETURN(name, RequestedNamespace(call));
  }
  KONSUL_ASSIGN_OR_RETURN(const auto tables, FreezeTables(call));
  std::vector<TokenQuota> quotas;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<TokenQuota>(*tables, "", [&](TokenQuota each) {
    quotas.push_back(std::move(each));
    return true;
  }));
  JsonWriter json(call.request.HasQuery("pretty"));
  json.BeginArray();
  for (TokenQuota& quota : quotas) {
    KONSUL_ASSIGN_OR_RETURN(auto token, state::FindRow<acl::Token>(*tables, quota.accessor));
    if (!token || (name != api::kAllNamespaces && name != HomeOf(*token)) ||
        !Manages(call, *token, Access::kRead)) {
      continue;
    }
    Write(call, {*std::move(token), std::move(quota)}, json);
  }
  json.EndArray();
  KONSUL_RETURN_IF_ERROR(tables->status());
  return http::Response::Json(200, json.Take());
}

}  // namespace

api::Endpoints QuotaEndpoints() {
  using api::Reads;
  return {
      {.method = "GET",
       .path = "/v1/quota",
       .name = "quotaRead",
       .about = "Read a namespace's rate and watch limits, and their use on this server.",
       .needs = api::kAnyToken,
       .handler = &ReadNamespace,
       .reads = Reads::kConsistency,
       .parameters = {"ns"}},
      {.method = "GET",
       .path = "/v1/quota/tokens",
       .name = "quotaTokenList",
       .about = "List the tokens that have limits or are suspended.",
       .needs = api::kAnyToken,
       .handler = &acl::IfEnabled<&ListTokens>,
       .reads = Reads::kConsistency,
       .parameters = {"ns"}},
      {.method = "GET",
       .path = "/v1/quota/token/{id}",
       .name = "quotaTokenRead",
       .about = "Read a token's limits, and their use on this server.",
       .needs = api::kAnyToken,
       .handler = &acl::IfEnabled<&ReadToken>,
       .reads = Reads::kConsistency},
      {.method = "PUT",
       .path = "/v1/quota/token/{id}",
       .name = "quotaTokenUpdate",
       .about = "Limit, suspend or resume a token.",
       .needs = api::kAnyToken,
       .handler = &acl::IfEnabled<&UpdateToken>,
       .records = {{"TokenLimits", &record::Describe<TokenLimits>}},
       .conflict_status = 409},
      {.method = "DELETE",
       .path = "/v1/quota/token/{id}",
       .name = "quotaTokenDelete",
       .about = "Remove a token's limits and suspension.",
       .needs = api::kAnyToken,
       .handler = &acl::IfEnabled<&ClearToken>,
       .conflict_status = 409},
  };
}

}  // namespace konsul::quota
