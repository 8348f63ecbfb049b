// /v1/alerts and /v1/alert/ (docs/reference/api/alerts.md).
#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/agent/url.h"
#include "core/alert/feature.h"
#include "core/alert/store/feature.h"
#include "core/api/execute.h"
#include "core/api/list.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
#include "core/api/segments.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/text.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::alert {
namespace {

using api::Access;
using api::Answer;
using api::Call;
using api::Resource;

// Without a service, a row is about the whole cluster or namespace.
absl::Status Permit(const Call& call, absl::string_view service, Access access) {
  if (service.empty() && call.node.scope == 0)
    return call.caller.Require(Resource::kOperator, "", access);
  return service.empty() || absl::ConsumeSuffix(&service, "*")
             ? call.caller.RequirePrefix(Resource::kService, service, access)
             : call.caller.Require(Resource::kService, service, access);
}

bool Shows(const Call& call, absl::string_view service) {
  // Hidden rows are not audited as denials.
  const Call quiet{
      .node = call.node, .request = call.request, .caller = {.identity = call.caller.identity}};
  const bool shown = Permit(quiet, service, Access::kRead).ok();
  call.caller.filtered |= !shown;
  return shown;
}

// For a stored row, whose service the denial must not name to a caller who cannot read it.
absl::Status PermitStored(const Call& call, absl::string_view service, Access access) {
  absl::Status status = Permit(call, service, access);
  if (status.ok() || service.empty() || Shows(call, service)) return status;
  return absl::PermissionDeniedError(
      "Permission denied: this name is in use for a service that the token cannot read");
}

absl::StatusOr<std::unique_ptr<api::FrozenTables>> FreezeTable(Call& call, state::Table table) {
  return api::Freeze(call, [&](const state::ReadTxn& txn, state::WatchSet&) {
    return state::LastChange(txn, table);
  });
}

std::string TimeIn(const Call& call, Duration time) {
  return record::FormatRfc3339({call.node.env.clock.WallNow().ns + time.count()});
}

Answer ListAlerts(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(auto tables, FreezeTable(call, Alert::kTable));
  const bool all = call.request.Query("all").value_or("false") != "false";
  api::Rows rows = api::AllRows<Alert>(&api::AlwaysVisible);
  std::vector<std::string>& keys = rows.keys.emplace();
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Alert>(*tables, "", [&](const Alert& alert) {
    if (alert.name_space != call.node.name_space || !(all || alert.fires())) return true;
    bool shown = alert.service.empty() ? Shows(call, "")
                                       : call.caller.Sees(Resource::kService, alert.service);
    if (shown && !alert.service.empty() && api::IsRestricted(call.caller)) {
      shown = false;
      tables->ScanPrefix(state::Table::kServiceNames, state::ServiceNamePrefix(alert.service),
                         [&](auto, auto) { return std::exchange(shown, true); });
    }
    if (shown) keys.push_back(alert.id);
    return true;
  }));
  KONSUL_RETURN_IF_ERROR(tables->status());
  return api::ListReply(call, std::move(tables), std::move(rows));
}

// With the built-in rules, and the state of destinations.
template <typename Row>
absl::StatusOr<std::vector<Row>> ReadRows(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto tables, FreezeTable(call, Row::kTable));
  std::vector<Row> rows;
  if constexpr (std::is_same_v<Row, Rule>) {
    KONSUL_ASSIGN_OR_RETURN(rows, ListRules(*tables, call.node.scope == 0));
  } else {
    KONSUL_RETURN_IF_ERROR(state::Take(state::ListRows<Row>(*tables), rows).status());
  }
  if constexpr (std::is_same_v<Row, Destination>) {
    for (Row& row : rows) row.host = agent::Url::Parse(row.url).value_or(agent::Url()).host;
    KONSUL_RETURN_IF_ERROR(state::ScanRows<Alert>(*tables, "", [&](const Alert& alert) {
      for (Row& row : rows) {
        row.pending += static_cast<uint64_t>(std::ranges::count(alert.pending, row.name));
        if (alert.fires() && alert.subject == row.name &&
            TypeNamed(alert.type) == Type::kDestination)
          row.error = alert.summary;
      }
      return true;
    }));
  }
  KONSUL_RETURN_IF_ERROR(tables->status());
  return rows;
}

template <typename Row>
Answer ListOf(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(std::vector<Row> rows, ReadRows<Row>(call));
  if constexpr (std::is_same_v<Row, Silence>)
    std::erase_if(rows, [now = TimeIn(call, 0s)](const Row& row) { return row.ends <= now; });
  // The built-in rules are no secret.
  if constexpr (!Write<Row>::kIsGlobal)
    std::erase_if(
        rows, [&](const Row& row) { return row.modify_index != 0 && !Shows(call, row.service); });
  return api::RecordReply(call.request, rows);
}

Answer ReadRule(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Rule> rules, ReadRows<Rule>(call));
  const auto rule = std::ranges::find(rules, call.rest, &Rule::name);
  if (rule == rules.end())
    return absl::NotFoundError(
        absl::StrCat("Alert rule \"", absl::CEscape(call.rest), "\" is not defined"));
  if (rule->modify_index != 0)
    KONSUL_RETURN_IF_ERROR(PermitStored(call, rule->service, Access::kRead));
  return api::RecordReply(call.request, *rule);
}

// Needs the permission for the new row and for the one that it replaces.
template <typename Row>
Answer Commit(Call& call, Write<Row> write) {
  KONSUL_ASSIGN_OR_RETURN(const auto cas, api::ParseNumber(call.request, "cas"));
  for (const Instant deadline = call.node.WriteDeadline(); call.node.env.clock.Now() < deadline;) {
    KONSUL_ASSIGN_OR_RETURN(const std::vector<Row> rows, ReadRows<Row>(call));
    call.meta.reset();
    const auto before = std::ranges::find(rows, write.row.name, &Row::name);
    write.cas = before == rows.end() ? 0 : before->modify_index;
    if constexpr (!Write<Row>::kIsGlobal) {
      if (!write.remove) KONSUL_RETURN_IF_ERROR(Permit(call, write.row.service, Access::kWrite));
      if (before != rows.end())
        KONSUL_RETURN_IF_ERROR(PermitStored(call, before->service, Access::kWrite));
    }
    if (cas && cas != write.cas) return api::BoolReply(call.request, false);
    if (write.remove && before == rows.end()) return api::BoolReply(call.request, true);
    if (write.remove && write.cas == 0)
      return absl::InvalidArgumentError(
          "A built-in rule cannot be deleted: write it with Disabled set");
    if constexpr (std::is_same_v<Row, Silence>) {
      // Each write makes room by deleting an expired silence.
      const auto oldest = std::ranges::min_element(rows, {}, &Row::ends);
      if (oldest != rows.end() && oldest != before && oldest->ends <= TimeIn(call, 0s))
        KONSUL_RETURN_IF_ERROR(
            api::ExecuteAsServer(call.node, Write<Row>{*oldest, true, oldest->modify_index})
                .status());
    }
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, api::ExecuteAsServer(call.node, write));
    if (outcome.success) return api::BoolReply(call.request, true);
  }
  return absl::ResourceExhaustedError(
      "Too many concurrent changes: nothing was written, try again");
}

template <typename Row>
Answer Remove(Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing name");
  return Commit<Row>(call, {{std::string(call.rest)}, true});
}

Answer PutRule(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  KONSUL_ASSIGN_OR_RETURN(Rule rule, Rule::Parse(call.rest, body, call.node.scope == 0));
  return Commit<Rule>(call, {std::move(rule)});
}

Answer PutSilence(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  record::JsonReader reader(body);
  reader.Known({"Rule", "Service", "Comment", "Duration", "Namespace"});
  Duration duration{};
  reader.Read("Duration", duration);
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (duration < 1s || duration > 8760h)
    return absl::InvalidArgumentError("Duration: use 1s to 8760h, such as 2h");
  Silence silence{.name = std::string(call.rest), .ends = TimeIn(call, duration)};
  KONSUL_RETURN_IF_ERROR(record::ReadJson(body, record::Others::kAllowed, silence));
  KONSUL_RETURN_IF_ERROR(silence.Validate());
  KONSUL_RETURN_IF_ERROR(Permit(call, silence.service, Access::kWrite));
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Rule> rules, ReadRows<Rule>(call));
  if (std::ranges::none_of(rules,
                           [&](const Rule& rule) { return Matches(silence.rule, rule.name); }))
    return absl::InvalidArgumentError("Rule: no alert rule in this namespace has that name");
  return Commit<Silence>(call, {std::move(silence)});
}

Answer PutDestination(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  Destination to{std::string(call.rest)};
  record::JsonReader reader(body);
  reader.Known({"Type", "URL", "Secret", "CACert", "Namespaces", "Services", "MinSeverity",
                "GroupWait", "Heartbeat"});
  reader.Read("URL", to.url);
  reader.Read("Secret", to.secret);
  reader.Read("CACert", to.ca_pem);
  KONSUL_RETURN_IF_ERROR(reader.status());
  KONSUL_RETURN_IF_ERROR(record::ReadJson(body, record::Others::kAllowed, to));
  KONSUL_RETURN_IF_ERROR(to.Validate());
  const auto url = agent::Url::Parse(to.url);
  if (!url.ok() || absl::StrContains(to.url, '#'))
    return absl::InvalidArgumentError("URL: use an http or https URL without a fragment");
  if (!to.ca_pem.empty() &&
      (!url->is_secure || !absl::StrContains(to.ca_pem, "-----BEGIN CERTIFICATE-----")))
    return absl::InvalidArgumentError("CACert: use a certificate in PEM, and an https URL");
  if (to.type != kWebhook && !to.secret.empty() && !url->credentials.empty())
    return absl::InvalidArgumentError("Secret: use either a bearer token or a password in the URL");
  if (to.type == kAlertmanager && url->target == "/")
    to.url = absl::StrCat(absl::StripSuffix(to.url, "/"), "/api/v2/alerts");
  return Commit<Destination>(call, {std::move(to)});
}

}  // namespace

api::Endpoints MakeEndpoints() {
  api::Endpoints all;
  api::Schema schema = {"Alert", &record::Describe<Alert>};
  bool global = false;
  const auto add = [&](absl::string_view method, const char* path, const char* name,
                       const char* about, api::Handler handler) -> api::Endpoint& {
    const bool reads = method == "GET";
    const api::Permission needs = global ? (reads ? api::kOperatorRead : api::kOperatorWrite)
                                         : (reads ? api::kServiceRead : api::kServiceWrite);
    api::Endpoint& added =
        all.emplace_back(api::Endpoint{method, path, name, about, needs, handler});
    added.tenancy = global ? api::Tenancy::kGlobal : api::Tenancy::kScoped;
    if (reads) {
      added.reads = api::Reads::kConsistency;
      added.records = {schema};
    } else {
      added.parameters = {"cas"};
      added.conflict_status = 409;
    }
    return added;
  };
  add("GET", "/v1/alerts", "alertList", "List firing alerts.", &ListAlerts).parameters = {"all"};
  schema = {"AlertRule", &record::Describe<Rule>};
  add("GET", "/v1/alert/rules", "alertRuleList", "List alert rules.", &ListOf<Rule>);
  add("GET", "/v1/alert/rule/{name}", "alertRuleRead", "Read an alert rule.", &ReadRule);
  add("PUT", "/v1/alert/rule/{name}", "alertRuleWrite", "Create or replace an alert rule.",
      &PutRule);
  add("DELETE", "/v1/alert/rule/{name}", "alertRuleDelete", "Delete an alert rule.", &Remove<Rule>);
  schema = {"AlertSilence", &record::Describe<Silence>};
  add("GET", "/v1/alert/silences", "alertSilenceList", "List active silences.", &ListOf<Silence>);
  add("PUT", "/v1/alert/silence/{name}", "alertSilenceWrite", "Create or replace a silence.",
      &PutSilence);
  add("DELETE", "/v1/alert/silence/{name}", "alertSilenceDelete", "Delete a silence.",
      &Remove<Silence>);
  schema = {"AlertDestination", &record::Describe<Destination>};
  global = true;
  add("GET", "/v1/alert/destinations", "alertDestinationList", "List alert destinations.",
      &ListOf<Destination>);
  add("PUT", "/v1/alert/destination/{name}", "alertDestinationWrite",
      "Create or replace an alert destination.", &PutDestination);
  add("DELETE", "/v1/alert/destination/{name}", "alertDestinationDelete",
      "Delete an alert destination.", &Remove<Destination>);
  return all;
}

}  // namespace konsul::alert
