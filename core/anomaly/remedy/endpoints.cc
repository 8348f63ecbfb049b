// /v1/remediation/ (docs/reference/api/remediation.md).
#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "core/acl/records.h"
#include "core/alert/objects.h"
#include "core/alert/store/feature.h"
#include "core/anomaly/prometheus.h"
#include "core/anomaly/remedy/actions.h"
#include "core/anomaly/remedy/feature.h"
#include "core/anomaly/remedy/plan.h"
#include "core/anomaly/timing.h"
#include "core/api/optional.h"
#include "core/api/segments.h"
#include "core/base/hash.h"
#include "core/mesh/config/request.h"
#include "core/record/json_impl.h"
#include "core/state/keys.h"

namespace konsul::remedy {
namespace {

using absl::InvalidArgumentError;
using anomaly::WallTimeOf;
using api::Access;
using api::Answer;
using api::Call;
using api::Resource;
using record::JsonWriter;

constexpr Duration kPreviewLifetime = 10min;

std::string ByWhom(const Call& call) {
  return call.caller.identity == nullptr ? "" : " by token " + call.caller.identity->accessor;
}

bool HasMetric(const state::ReadTxn& tables, const std::string& metric) {
  if (std::ranges::count(anomaly::kOwnMetrics, metric) > 0) return true;
  const auto watch = state::FindRow<anomaly::Watch>(tables, metric).value_or(std::nullopt);
  return watch && !watch->query.empty();
}

Answer ListPolicies(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto tables, alert::FreezeTable(call, Policy::kTable));
  KONSUL_ASSIGN_OR_RETURN(auto list, state::ListRows<Policy>(*tables));
  std::erase_if(list.rows, [&](const Policy& each) { return !alert::Shows(call, each.service); });
  KONSUL_ASSIGN_OR_RETURN(const std::string mass,
                          list.rows.empty() ? "" : WhyMassFailure(call.node));
  KONSUL_ASSIGN_OR_RETURN(const auto rules, alert::ListRules(*tables, call.node.scope == 0));
  for (Policy& each : list.rows) {
    each.blocked = WhyBlocked(*tables, each, WallTimeOf(call.node));
    if (each.blocked.empty()) each.blocked = mass;
    if (!each.metric.empty() && !HasMetric(*tables, each.metric))
      each.blocked = "the watch of its metric does not exist";
    if (const auto rule = std::ranges::find(rules, each.rule, &alert::Rule::name);
        rule == rules.end() || rule->disabled)
      each.blocked = "its alert rule is deleted or disabled";
    if (call.caller.identity != nullptr &&
        (each.token.empty() ? !each.dry_run : !tables->Get(acl::Token::kTable, each.token)))
      each.blocked = "its token does not exist";
  }
  KONSUL_RETURN_IF_ERROR(tables->status());
  return api::RecordReply(call.request, list.rows);
}

// Only a caller who has the token, or could read its secret, may lend it to a policy.
absl::Status CheckToken(const Call& call, const Policy& policy) {
  if (call.caller.identity == nullptr || (policy.token.empty() && policy.dry_run))
    return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const auto token,
                          state::FindRow<acl::Token>(*call.node.store.Read(), policy.token));
  if (!token)
    return InvalidArgumentError(
        "Token: use the accessor ID of a token that this datacenter stores");
  if (token->id == call.caller.identity->accessor) return absl::OkStatus();
  return alert::RequireWriteIn(
      call, token->name_space.empty() ? api::kDefaultNamespace : token->name_space, Resource::kAcl);
}

Answer PutPolicy(Call& call) {
  // No alert would ever trigger it.
  if (auto refusal = api::RefuseIfUnavailable(call.node, alert::kFeatureName))
    return *std::move(refusal);
  KONSUL_ASSIGN_OR_RETURN(Policy policy, alert::ParseObject<Policy>(call));
  KONSUL_ASSIGN_OR_RETURN(const auto rule, alert::FindObject<alert::Rule>(call, policy.rule));
  const alert::Type type = alert::TypeNamed(rule ? rule->type : "");
  if (type >= alert::Type::kRemediation)
    return InvalidArgumentError(
        "Rule: name an alert rule about health or anomalies; see konsulctl alert rule list");
  if (!policy.metric.empty() && type != alert::Type::kAnomaly)
    return InvalidArgumentError("Metric: use it only with a rule of the type anomaly");
  if (type == alert::Type::kAnomaly && !HasMetric(*call.node.store.Read(), policy.metric))
    return InvalidArgumentError(
        "Metric: use healthy, latency, lookups, writes, or the name of a query's watch");
  for (const Step& step : policy.steps) {
    if (step.action != kCall) continue;
    if (const auto to =
            anomaly::FindDestination(call.node, step.destination, policy.service, false);
        !to.ok())
      return InvalidArgumentError(absl::StrCat("Destination: ", to.status().message()));
  }
  KONSUL_RETURN_IF_ERROR(CheckToken(call, policy));
  return alert::Commit<Policy>(call, {std::move(policy)});
}

template <typename Command>
Answer Propose(Call& call, const Command& command) {
  call.meta.reset();
  KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, api::ExecuteAsServer(call.node, command));
  return api::BoolReply(call.request, outcome.success);
}

Answer ResetPolicy(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Policy policy,
                          alert::GetObject<Policy>(call, call.rest, Access::kWrite));
  return Propose(call, anomaly::Samples{{{anomaly::kBreakerRow + policy.name}}});
}

// Without the keys, entries and nodes that the caller may not read, and the texts that may name
// them.
Run Redacted(const api::Caller& caller, Run run) {
  std::erase_if(run.instances, [&](const Target& each) {
    return api::IsRestricted(caller) || !caller.Sees(Resource::kNode, each.node);
  });
  if (std::erase_if(run.keys, [&](const auto& key) { return !caller.Sees(Resource::kKey, key); }) ==
          0 &&
      (run.entry.empty() || caller.filter() == nullptr ||
       mesh::MayRead(*caller.filter(), run.entry, run.service)))
    return run;
  run.cause = run.entry = "";
  for (Event& each : run.events) each.message.clear();
  return run;
}

absl::StatusOr<Run> GetRun(Call& call, absl::string_view text, Access access) {
  uint64_t id = 0;
  if (!absl::SimpleAtoi(text, &id))
    return InvalidArgumentError("Invalid run: use its ID, a number");
  KONSUL_ASSIGN_OR_RETURN(const auto tables, alert::FreezeTable(call, Run::kTable));
  KONSUL_ASSIGN_OR_RETURN(const auto run, state::FindRow<Run>(*tables, Run{id}.Key()));
  if (!run || !alert::Discovers(call.caller, *tables, run->service))
    return absl::NotFoundError(absl::StrCat("Run ", id, " is not stored, or not readable"));
  KONSUL_RETURN_IF_ERROR(call.caller.Require(Resource::kService, run->service, access));
  return *run;
}

Answer ReadRun(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(Run run, GetRun(call, call.rest, Access::kRead));
  return api::RecordReply(call.request, Redacted(call.caller, std::move(run)));
}

// A list of what `write` makes of the runs of `service`, or of all that the caller may read.
Answer ReplyWithRuns(Call& call, absl::string_view service,
                     absl::FunctionRef<void(const Run&, JsonWriter&)> write) {
  KONSUL_ASSIGN_OR_RETURN(const auto tables, alert::FreezeTable(call, Run::kTable));
  absl::Status status;
  http::Response response = api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginArray();
    status = state::ScanRows<Run>(*tables, "", [&](const Run& run) {
      if (service.empty() || absl::EqualsIgnoreCase(service, run.service)) {
        if (alert::Discovers(call.caller, *tables, run.service)) write(run, json);
      }
      return true;
    });
    json.EndArray();
  });
  KONSUL_RETURN_IF_ERROR(tables->status());
  KONSUL_RETURN_IF_ERROR(status);
  return response;
}

Answer ListRuns(Call& call) {
  return ReplyWithRuns(call, call.request.Query("service").value_or(""),
                       [&](const Run& run, JsonWriter& json) {
                         record::WriteJson(Redacted(call.caller, run), json);
                       });
}

Answer ListRestarts(Call& call) {
  if (call.rest.empty()) return InvalidArgumentError("Missing service name");
  return ReplyWithRuns(call, call.rest, [&](const Run& run, JsonWriter& json) {
    const Step* step = run.current();
    if (!run.active() || step == nullptr || step->action != kRestart ||
        run.events.back().status != kStarted)
      return;
    const Target& target = run.instances[step->target];
    if (!absl::EqualsIgnoreCase(target.node, call.request.Query("node").value_or(""))) return;
    json.BeginObject();
    json.Add("Run", run.id);
    json.Add("Step", run.events.back().step);
    json.Add("Instance", target.id);
    json.Add("Timeout", record::FormatDuration(step->Time()));
    json.EndObject();
  });
}

Answer ReportRestart(Call& call) {
  const std::string status(call.request.Query("status").value_or(""));
  if (status != kClaimed && status != kDone && status != kFailed)
    return InvalidArgumentError("Invalid status: use claimed, done or failed");
  KONSUL_ASSIGN_OR_RETURN(const auto step, api::ParseNumber(call.request, "step"));
  KONSUL_ASSIGN_OR_RETURN(const Run run,
                          GetRun(call, call.request.Query("run").value_or(""), Access::kWrite));
  if (run.current() == nullptr || run.current()->action != kRestart ||
      step != run.events.back().step)
    return api::BoolReply(call.request, false);
  return Propose(call, Advance{run.id,
                               run.modify_index,
                               {*step, status, call.request.body.substr(0, kMessageMax)},
                               WallTimeOf(call.node)});
}

// Each login of a user has another token.
absl::Status RefuseOwnApproval(const Call& call, const Run& run) {
  const api::Identity* const approver = call.caller.identity.get();
  if (approver == nullptr) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const auto starter,
                          state::FindRow<acl::Token>(*call.node.store.Read(), run.token));
  const bool is_same_user = starter && !starter->user.empty() && starter->user == approver->user;
  if (approver->accessor != run.token && !is_same_user) return absl::OkStatus();
  return absl::PermissionDeniedError(
      absl::StrCat("Permission denied: run ", run.id,
                   " acts with your token, so somebody else must approve it"));
}

template <bool kApproves>
Answer Decide(Call& call) {
  while (true) {  // a run has few events
    KONSUL_ASSIGN_OR_RETURN(const Run run, GetRun(call, call.rest, Access::kWrite));
    if (kApproves ? run.status != kWaiting : !run.active())
      return absl::FailedPreconditionError(
          absl::StrCat("Run ", run.id, kApproves ? " awaits no approval" : " has ended",
                       "; its status is ", run.status));
    if (kApproves) KONSUL_RETURN_IF_ERROR(RefuseOwnApproval(call, run));
    const Event event = kApproves ? Event{run.events.back().step, kDone, "approved" + ByWhom(call)}
                                  : Event{0, kStopped, "cancelled" + ByWhom(call)};
    KONSUL_ASSIGN_OR_RETURN(
        http::Response response,
        Propose(call, Advance{run.id, run.modify_index, event, WallTimeOf(call.node)}));
    if (response.body.starts_with("true")) return response;
  }
}

struct ManualRequest {
  std::string service, policy, token;
  std::vector<Step> steps;
  std::vector<Target> instances;

  static constexpr auto Fields() {
    return record::List(
        Field("Service", &ManualRequest::service, 0), Field("Policy", &ManualRequest::policy, 1),
        Field("Steps", &ManualRequest::steps, 2), Field("Instances", &ManualRequest::instances, 3),
        Field("Trigger", &ManualRequest::token, 4), record::Unused{"Namespace"});
  }
};

// Its trigger is the time of the preview, and a hash of that and the plan.
absl::StatusOr<Run> PlanManual(Call& call, const ManualRequest& request, int64_t time) {
  Policy policy{.steps = request.steps, .within = "1h"};
  if (!request.policy.empty()) {
    if (!request.steps.empty()) return InvalidArgumentError("Steps: use either these or Policy");
    KONSUL_ASSIGN_OR_RETURN(policy, alert::GetObject<Policy>(call, request.policy, Access::kRead));
  }
  KONSUL_RETURN_IF_ERROR(ValidateSteps(policy.steps));
  if (request.instances.size() >
      (std::ranges::any_of(policy.steps, &Step::NeedsInstances) ? kInstancesMax : 0))
    return InvalidArgumentError(
        "Instances: use at most 32, and only for maintenance, weight and restart");
  KONSUL_RETURN_IF_ERROR(call.caller.Require(Resource::kService, request.service, Access::kWrite));
  KONSUL_ASSIGN_OR_RETURN(const auto tables, alert::FreezeTable(call, Run::kTable));
  Run run = NewRun(call.node, policy, request.service);
  if (run.service.empty() || run.service.size() > anomaly::kServiceNameMax ||
      run.service == "consul" || !tables->Get(state::Table::kServiceChanges, run.service) ||
      !alert::Discovers(call.caller, *tables, run.service))
    return InvalidArgumentError("Service: name a registered service other than consul");
  run.instances = request.instances;
  if (call.caller.identity != nullptr) run.token = call.caller.identity->accessor;
  run.reason =
      "started by hand" + (policy.name.empty() ? "" : ", with the steps of " + policy.name);
  KONSUL_RETURN_IF_ERROR(CallerOf(call.node, run).status());
  KONSUL_RETURN_IF_ERROR(Plan(call.node, call.caller, policy, nullptr, run));
  if (Redacted({.identity = call.caller.identity}, run) != run)
    return absl::PermissionDeniedError(
        "Permission denied: the token lacks node:read for an affected instance");
  Run bound = run;
  bound.cause = call.node.name_space;  // the cause's age changes
  run.trigger = absl::StrCat(
      time, "-", ToHex(HashContent(record::Encode(bound), static_cast<uint64_t>(time))));
  return run;
}

template <bool kStarts>
Answer Manual(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  ManualRequest request;
  KONSUL_RETURN_IF_ERROR(record::ReadJson(body, record::Others::kRefused, request));
  const Duration now = WallTimeOf(call.node);
  int64_t time = now.count();
  if (kStarts && !absl::SimpleAtoi(request.token.substr(0, request.token.find('-')), &time))
    return InvalidArgumentError("Trigger: use the token that the preview returned");
  Run run;
  KONSUL_RETURN_IF_ERROR(api::WithinSegment(call, [&](Call& inner) -> Answer {
                           KONSUL_ASSIGN_OR_RETURN(run, PlanManual(inner, request, time));
                           return http::Response();
                         }).status());
  call.meta.reset();
  if (!kStarts) {
    run.status = kDryRun;
  } else if (run.trigger != request.token ||
             std::chrono::abs(now - Duration(time)) > kPreviewLifetime) {
    return absl::FailedPreconditionError(
        "The plan has changed, or its preview has expired: preview it again");
  } else {
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome,
                            api::ExecuteAsServer(call.node, Start{run, "", now}));
    run.id = outcome.index.value;
  }
  return api::RecordReply(call.request, run);
}

Answer ReadStatus(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto tables, alert::FreezeTable(call, Run::kTable));
  const auto stopped = tables->Get(state::Table::kMeta, kMetaStopped);
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginObject();
    json.Add("Stopped", stopped.has_value());
    json.Add("Reason", call.caller.Allows(Resource::kOperator, "", Access::kRead)
                           ? stopped.value_or("")
                           : "");
    json.EndObject();
  });
}

Answer ListActions(Call& call) {
  return api::JsonReply(call.request, [&](JsonWriter& json) {
    json.BeginArray();
    for (const Action& each : kActions) {
      json.BeginObject();
      json.Add("Action", each.name);
      json.Add("For", each.time);
      json.Add("Description", each.about);
      json.EndObject();
    }
    json.EndArray();
  });
}

Answer StopAll(Call& call) {
  // An emergency stop must not fail because of its reason.
  const absl::string_view reason = call.request.Query("reason").value_or("").substr(0, kMessageMax);
  return Propose(call, Stop{absl::StrCat("Stopped", ByWhom(call), " at ",
                                         record::FormatRfc3339(call.node.env.clock.WallNow()),
                                         reason.empty() ? "" : ": ", reason)});
}

Answer Resume(Call& call) { return Propose(call, Stop{}); }

}  // namespace

api::Endpoints MakeEndpoints() {
  alert::Routes add{{"RemediationPolicy", &record::Describe<Policy>}};
  add("GET", "/v1/remediation/policies", "remediationPolicyList", "List remediation policies.",
      &ListPolicies);
  add("GET", "/v1/remediation/policy/{name}", "remediationPolicyRead", "Read a remediation policy.",
      &alert::ReadOne<Policy>);
  add("PUT", "/v1/remediation/policy/{name}", "remediationPolicyWrite",
      "Create or replace a remediation policy.", &PutPolicy);
  add("DELETE", "/v1/remediation/policy/{name}", "remediationPolicyDelete",
      "Delete a remediation policy.", &alert::Remove<Policy>);
  const auto put = [&](const char* path, const char* name, const char* about, api::Handler handler,
                       std::vector<absl::string_view> parameters = {}) {
    add("PUT", path, name, about, handler).parameters = std::move(parameters);
  };
  put("/v1/remediation/reset/{name}", "remediationPolicyReset",
      "Close a policy's circuit breaker, and end its cooldown.", &ResetPolicy);
  add.schema = {"RemediationRun", &record::Describe<Run>};
  add("GET", "/v1/remediation/runs", "remediationRunList", "List remediation runs.", &ListRuns)
      .parameters = {"service"};
  add("GET", "/v1/remediation/run/{id}", "remediationRunRead", "Read a remediation run.", &ReadRun);
  put("/v1/remediation/preview", "remediationPreview", "Plan a manual run.", &Manual<false>);
  put("/v1/remediation/start", "remediationStart", "Start a run as it was previewed.",
      &Manual<true>);
  put("/v1/remediation/approve/{id}", "remediationApprove", "Approve a waiting run.",
      &Decide<true>);
  put("/v1/remediation/cancel/{id}", "remediationCancel", "Stop a run.", &Decide<false>);
  add.schema = {};
  add("GET", "/v1/remediation/actions", "remediationActionList",
      "List the actions that steps can take.", &ListActions);
  add("GET", "/v1/remediation/status", "remediationStatus", "Show whether automation is stopped.",
      &ReadStatus);
  add("GET", "/v1/remediation/restart/{name}", "remediationRestartList",
      "List the restarts of a service that await an agent.", &ListRestarts)
      .parameters = {"node"};
  add.all.back().reads = api::Reads::kBlocking;
  add.all.back().needs = api::kServiceWrite.OnPath();
  put("/v1/remediation/restart/{name}", "remediationRestartReport",
      "Claim a restart, or report its result.", &ReportRestart, {"run", "step", "status"});
  add.all.back().needs = api::kServiceWrite.OnPath();
  add.global = true;
  put("/v1/remediation/stop", "remediationStop", "Stop all remediation in the datacenter.",
      &StopAll, {"reason"});
  put("/v1/remediation/resume", "remediationResume", "Allow remediation again.", &Resume);
  return add.all;
}

}  // namespace konsul::remedy
