// /v1/alerts and /v1/alert/ (docs/reference/api/alerts.md).
#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/agent/url.h"
#include "core/alert/conditions.h"
#include "core/alert/feature.h"
#include "core/alert/objects.h"
#include "core/alert/store/feature.h"
#include "core/api/execute.h"
#include "core/api/flag.h"
#include "core/api/list.h"
#include "core/api/parameters.h"
#include "core/api/reply.h"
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

std::string TimeIn(const Call& call, Duration time) {
  return record::FormatRfc3339({call.node.env.clock.WallNow().ns + time.count()});
}

Answer ListAlerts(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(auto tables, FreezeTable(call, Alert::kTable));
  KONSUL_ASSIGN_OR_RETURN(const bool all, api::ParseFlag(call.request, "all"));
  api::Rows rows = api::AllRows<Alert>(&api::AlwaysVisible);
  std::vector<std::string>& keys = rows.keys.emplace();
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Alert>(*tables, "", [&](const Alert& alert) {
    if (alert.name_space != call.node.name_space || !(all || alert.fires())) return true;
    if (alert.service.empty() ? Shows(call, "") : Discovers(call.caller, *tables, alert.service))
      keys.push_back(alert.id);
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

Answer PutRule(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  KONSUL_ASSIGN_OR_RETURN(Rule rule, Rule::Parse(call.rest, body, call.node.scope == 0));
  KONSUL_RETURN_IF_ERROR(Permit(call, rule.service, Access::kWrite));
  KONSUL_RETURN_IF_ERROR(api::RequireLevel(call.node, rule.LevelOfType()));
  return Commit<Rule>(call, {std::move(rule)});
}

// Fails unless the service has no instances, and an alert says so or may be about to; or unless an
// alert says that its primary was deregistered.
absl::Status RequireRetirable(Call& call, const state::ReadTxn& tables,
                              const std::string& service) {
  const std::string quoted = absl::StrCat("\"", absl::CEscape(service), "\"");
  KONSUL_ASSIGN_OR_RETURN(const Departures departures, FindDepartures(tables, 1ns));
  bool is_missed = departures.contains(service);
  bool has_lost_primary = false;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Alert>(tables, "", [&](const Alert& alert) {
    const bool is_about_it = alert.name_space == call.node.name_space && alert.fires() &&
                             RetiredWith(alert.service) == service;
    is_missed |= is_about_it && OutlastsInstances(alert);
    has_lost_primary |= is_about_it && IsForLostPrimary(alert);
    return true;
  }));
  const bool is_visible = Discovers(call.caller, tables, service);
  if (is_visible && has_lost_primary) return absl::OkStatus();
  if (is_visible && tables.Get(state::Table::kServiceChanges, service))
    return absl::FailedPreconditionError(quoted + " still has instances: deregister them first");
  if (!is_visible || !is_missed)
    return absl::NotFoundError("No service " + quoted + " has vanished from this namespace");
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Rule> rules, ListRules(tables, call.node.scope == 0));
  for (const Rule& rule : rules) {
    if (rule.disabled || !RequiresInstances(rule) || !Matches(rule.service, service)) continue;
    return absl::FailedPreconditionError(
        absl::StrCat("The alert rule ", rule.name, " requires ", quoted, ": delete it first"));
  }
  return absl::OkStatus();
}

// The leader resolves the service's alerts when it finds the record.
Answer Retire(Call& call) {
  const std::string service = RetiredWith(state::ServiceNameKey(call.rest));
  if (service.empty()) return absl::InvalidArgumentError("Missing service name");
  KONSUL_RETURN_IF_ERROR(call.caller.Require(api::Resource::kService, service, Access::kWrite));
  for (const Instant deadline = call.node.WriteDeadline(); call.node.env.clock.Now() < deadline;) {
    KONSUL_ASSIGN_OR_RETURN(auto tables, FreezeTable(call, Alert::kTable));
    call.meta.reset();
    KONSUL_RETURN_IF_ERROR(RequireRetirable(call, *tables, service));
    KONSUL_ASSIGN_OR_RETURN(const Index base, state::LastChange(*tables, Alert::kTable));
    KONSUL_ASSIGN_OR_RETURN(const Index left, state::LastChange(*tables, state::Table::kServices));
    KONSUL_RETURN_IF_ERROR(tables->status());
    tables.reset();
    const Alert record =
        MakeRetirement(call.node.name_space, service, std::max(base, left).value, TimeIn(call, 0s));
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome,
                            api::ExecuteAsServer(call.node.root, Update{base.value, {record}}));
    if (outcome.success) return api::BoolReply(call.request, true);
  }
  return absl::ResourceExhaustedError(
      "Too many concurrent changes: nothing was written, try again");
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
  // Each write makes room by deleting an expired silence.
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Silence> rows, ReadRows<Silence>(call));
  const auto oldest = std::ranges::min_element(rows, {}, &Silence::ends);
  if (oldest != rows.end() && oldest->name != silence.name && oldest->ends <= TimeIn(call, 0s))
    KONSUL_RETURN_IF_ERROR(
        api::ExecuteAsServer(call.node, Write<Silence>{*oldest, true, oldest->modify_index})
            .status());
  return Commit<Silence>(call, {std::move(silence)});
}

Answer PutDestination(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  Destination to{std::string(call.rest)};
  record::JsonReader reader(body);
  reader.Known({"Type", "URL", "Secret", "CACert", "Namespaces", "Services", "Owners",
                "MinSeverity", "GroupWait", "Heartbeat"});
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
  if (!to.IsSigned() && !to.secret.empty() && !url->credentials.empty())
    return absl::InvalidArgumentError("Secret: use either a bearer token or a password in the URL");
  if (to.type == kGrpc &&
      (std::ranges::count(url->target, '/') != 2 || absl::StrContains(to.url, '?')))
    return absl::InvalidArgumentError("URL: end it with the method, as in /package.Service/Method");
  if (to.type == kPrometheus && absl::StrContains(to.url, '?'))
    return absl::InvalidArgumentError("URL: use the part before /api/v1, without a query");
  if (to.type == kAlertmanager && url->target == "/")
    to.url = absl::StrCat(absl::StripSuffix(to.url, "/"), "/api/v2/alerts");
  return Commit<Destination>(call, {std::move(to)});
}

}  // namespace

api::Endpoints MakeEndpoints() {
  Routes add{{"Alert", &record::Describe<Alert>}};
  add("GET", "/v1/alerts", "alertList", "List firing alerts.", &ListAlerts).parameters = {"all"};
  add("PUT", "/v1/alert/retire/{service}", "alertRetire",
      "Resolve the alerts of a service that was deregistered on purpose.", &Retire)
      .parameters = {};
  add.schema = {"AlertRule", &record::Describe<Rule>};
  add("GET", "/v1/alert/rules", "alertRuleList", "List alert rules.", &ListOf<Rule>);
  add("GET", "/v1/alert/rule/{name}", "alertRuleRead", "Read an alert rule.", &ReadOne<Rule>);
  add("PUT", "/v1/alert/rule/{name}", "alertRuleWrite", "Create or replace an alert rule.",
      &PutRule);
  add("DELETE", "/v1/alert/rule/{name}", "alertRuleDelete", "Delete an alert rule.", &Remove<Rule>);
  add.schema = {"AlertSilence", &record::Describe<Silence>};
  add("GET", "/v1/alert/silences", "alertSilenceList", "List active silences.", &ListOf<Silence>);
  add("PUT", "/v1/alert/silence/{name}", "alertSilenceWrite", "Create or replace a silence.",
      &PutSilence);
  add("DELETE", "/v1/alert/silence/{name}", "alertSilenceDelete", "Delete a silence.",
      &Remove<Silence>);
  add.schema = {"AlertDestination", &record::Describe<Destination>};
  add.global = true;
  add("GET", "/v1/alert/destinations", "alertDestinationList", "List alert destinations.",
      &ListOf<Destination>);
  add("PUT", "/v1/alert/destination/{name}", "alertDestinationWrite",
      "Create or replace an alert destination.", &PutDestination);
  add("DELETE", "/v1/alert/destination/{name}", "alertDestinationDelete",
      "Delete an alert destination.", &Remove<Destination>);
  return add.all;
}

}  // namespace konsul::alert
