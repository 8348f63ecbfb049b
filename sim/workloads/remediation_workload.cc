// One policy takes failing instances out, and two roll back a key that breaks either of two
// services.
//   remediation-once    no step starts twice, and no alert starts a policy twice
//   remediation-limits  the cooldown, the circuit breaker and MaxInstances hold, and every run ends
//   remediation-last    maintenance never begins on the last healthy instance
//   remediation-loop    there are no more rollbacks than changes by the client
//   remediation-mass    nothing runs while most services fail
#include <map>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "core/record/json_view.h"
#include "net/http/server.h"
#include "sim/host.h"
#include "sim/workloads/insistent.h"

namespace konsul::workloads {
namespace {

constexpr char kOnceOracle[] = "remediation-once", kLimitsOracle[] = "remediation-limits",
               kLastOracle[] = "remediation-last", kLoopOracle[] = "remediation-loop",
               kMassOracle[] = "remediation-mass";

class RemediationWorkload final : public InsistentWorkload {
 public:
  explicit RemediationWorkload(Context& context)
      : InsistentWorkload(context),
        webhook_(context.AddHost("remediation-webhook")),
        client_(context.AddHost("remediation-client")) {}

  void Begin() override {
    for (const char* each : {kOnceOracle, kLimitsOracle, kLastOracle, kLoopOracle})
      context_.Checks(each);
    // Other workloads have services of their own.
    const bool alone = context_.experiment.workloads.size() == 1;
    if (alone) context_.Checks(kMassOracle);
    webhook_.Start([this](env::Env env) {
      http::Server server(env, {}, [&](const http::Request& request) {
        const Json body = ParseJson(request.body);
        Require(calls_.insert(ToText(At(body, "/Run/ID"))).second, kOnceOracle, "called twice",
                body);
        env.Sleep(1500ms).IgnoreError();
        return http::Response{.status = env.random.Chance(1, 3) ? 503 : 200};
      });
      while (env.Sleep(1ms).ok())
        server.Serve(env.network.Listen({webhook_.ip(), 80}).value()).IgnoreError();
    });
    client_.Start([this, alone](env::Env env) {
      mass_ = alone && env.random.Chance(1, 5);
      if (!Define(env).ok()) return;
      for (int tick = 0; !context_.stop && Tick(env, tick).ok();) ++tick;
    });
  }

  void Settle() override {
    client_.Kill();
    if (context_.may_be_ruined()) return;
    context_.WhenAllIsWell("remediation", 10min, [&](const env::Env& env) -> absl::Status {
      // After a rollback, a new leader waits another minute for the service to recover.
      for (const Instant end = env.After(90s); !context_.failed();) {
        KONSUL_RETURN_IF_ERROR(env.Sleep(3s));
        KONSUL_ASSIGN_OR_RETURN(const bool busy, Observe(env));
        if (!busy) break;
        Require(env.clock.Now() < end, kLimitsOracle, "a run or its maintenance does not end",
                "healed");
        if (env.clock.Now() >= end) break;
      }
      for (const std::string name : {"healed", "healed-a", "healed-b"})
        KONSUL_RETURN_IF_ERROR(Insist(env, "DELETE", "/v1/remediation/policy/" + name).status());
      return env.Sleep(2s);
    });
  }

  void Summarize(Summary& out) const override {
    out.probes["remediation-calls"] = calls_.size();
    out.probes["remediation-rollbacks"] = rollbacks_.size();
  }

 private:
  using View = record::JsonView;
  static constexpr int kCooldownSeconds = 4, kTakenMax = 2, kFailuresMax = 2;

  void Require(bool holds, const char* oracle, const char* otherwise, const Json& evidence) {
    if (!holds) context_.findings.Report(oracle, absl::StrCat(otherwise, ": ", ToText(evidence)));
  }
  absl::Status Put(const env::Env& env, const std::string& path, const Json& body) {
    return Insist(env, "PUT", "/v1/" + path, body).status();
  }
  absl::Status SetHealth(const env::Env& env, const std::string& service, uint64_t instance,
                         const char* status) {
    return Put(env, "catalog/register",
               Make(R"({"Node": "healed", "Address": "192.0.2.1",
        "Service": {"Service": "$0", "ID": "$0$1", "Meta": {"kv-prefixes": "healed/"}},
        "Check": {"Name": "$0$1", "ServiceID": "$0$1", "Status": "$2"}})",
                    service, instance, status));
  }

  absl::Status Define(const env::Env& env) {
    for (int i = 0; i < 4; ++i)
      KONSUL_RETURN_IF_ERROR(
          SetHealth(env, absl::StrCat("bystander-", i), 0, mass_ ? "critical" : "passing"));
    for (uint64_t i = 0; i < 3; ++i) KONSUL_RETURN_IF_ERROR(SetHealth(env, "healed", i, "passing"));
    KONSUL_RETURN_IF_ERROR(Put(env, "history/rules?prefix=healed/", Make("{}")));
    KONSUL_RETURN_IF_ERROR(Put(env, "alert/destination/healed",
                               Make(R"({"Type": "action", "URL": "http://$0/", "Secret": "$1"})",
                                    webhook_.ip(), std::string(32, 'A'))));
    std::string token;
    if (context_.acls) {
      KONSUL_ASSIGN_OR_RETURN(const Json self, Insist(env, "GET", "/v1/acl/token/self"));
      token = TextAt(self, "/AccessorID");
    }
    for (const std::string name : {"healed", "healed-a", "healed-b"}) {
      const bool takes = name == "healed";
      KONSUL_RETURN_IF_ERROR(Put(
          env, "alert/rule/" + name,
          Make(R"({"Type": "healthy-percent", "Threshold": 100, "Service": "$0*", "For": "0s"})",
               name)));
      const char* steps = takes ? R"({"Action": "call", "Destination": "healed"},
                   {"Action": "maintenance", "For": "2s"})"
                                : R"({"Action": "rollback"})";
      KONSUL_RETURN_IF_ERROR(
          Put(env, "remediation/policy/" + name,
              Make(R"({"Service": "$0", "Rule": "$0", "DryRun": false, "Token": "$1", "Steps": [$2],
          "Cooldown": "$3s", "MaxInstances": $4, "MaxFailures": $5})",
                   name, token, steps, kCooldownSeconds, kTakenMax, kFailuresMax)));
    }
    return absl::OkStatus();
  }

  absl::Status Tick(env::Env& env, int tick) {
    constexpr const char* kStatuses[] = {"passing", "warning", "critical"};
    const uint64_t instance = env.random.Below(3);
    KONSUL_RETURN_IF_ERROR(SetHealth(env, "healed", instance, kStatuses[env.random.Below(3)]));
    KONSUL_ASSIGN_OR_RETURN(
        const Json read,
        Insist(env, "PUT", "/v1/txn", Make(R"([{"KV": {"Verb": "get-tree", "Key": "healed/"}}])")));
    const bool exists = !View(read)["Results"].IsEmpty();
    KONSUL_RETURN_IF_ERROR(SetHealth(env, "healed-a", 0, exists ? "critical" : "passing"));
    KONSUL_RETURN_IF_ERROR(SetHealth(env, "healed-b", 0, exists ? "passing" : "critical"));
    if (tick % 40 == 10) {
      ++changes_;
      KONSUL_RETURN_IF_ERROR(
          Insist(env, exists ? "DELETE" : "PUT", "/v1/kv/healed/flag", nullptr, &changes_)
              .status());
    }
    KONSUL_RETURN_IF_ERROR(Observe(env).status());
    return env.Sleep(400ms);
  }

  // Returns whether a run or its maintenance is active.
  absl::StatusOr<bool> Observe(const env::Env& env) {
    KONSUL_ASSIGN_OR_RETURN(const Json checks, Insist(env, "GET", "/v1/health/checks/healed"));
    KONSUL_ASSIGN_OR_RETURN(const Json runs, Insist(env, "GET", "/v1/remediation/runs"));
    const bool held = CheckMaintenance(checks);
    return CheckRuns(runs) || held;
  }

  bool CheckMaintenance(const Json& checks) {
    std::set<std::string> taken;
    uint64_t began = 0;
    for (const View each : View(checks).List()) {
      if (each["Type"].Text() != "maintenance") continue;
      taken.insert(each["ServiceID"].Text());
      began = each["CreateIndex"].Unsigned();
    }
    Require(taken.size() <= kTakenMax, kLimitsOracle, "too many instances are in maintenance",
            checks);
    bool took_healthy = false, left_healthy = false;
    for (const View each : View(checks).List()) {
      const bool known = each["ModifyIndex"].Unsigned() < began,
                 healthy = each["Status"].Text() != "critical";
      if (taken.contains(each["ServiceID"].Text())) {
        took_healthy |= known && healthy;
      } else {
        left_healthy |= !known || healthy;
      }
    }
    Require(!took_healthy || left_healthy, kLastOracle, "the last healthy instance was taken",
            checks);
    return !taken.empty();
  }

  bool CheckRuns(const Json& runs) {
    struct Past {
      absl::Time ended = absl::InfinitePast();
      int failures = 0;
      std::set<std::string> alerts;
    };
    const auto time_of = [](View event) {
      absl::Time time;
      absl::ParseTime(absl::RFC3339_sec, event["Time"].Text(), &time, nullptr);
      return time;
    };
    const bool restored = !context_.restores.all().empty();
    std::map<std::string, Past> policies;
    bool active = false;
    for (const View run : View(runs).List()) {
      const std::string status = run["Status"].Text();
      Require(!mass_, kMassOracle, "most services fail", run.Value());
      if (status == "skipped") continue;
      Past& past = policies[run["Policy"].Text()];
      const std::vector<View> events = run["Events"].List();
      Require(past.alerts.insert(run["Trigger"].Text()).second, kOnceOracle,
              "a second run for an alert", run.Value());
      Require(restored || past.failures < kFailuresMax, kLimitsOracle,
              "the circuit breaker was open", run.Value());
      Require(restored || time_of(events[0]) >= past.ended + absl::Seconds(kCooldownSeconds),
              kLimitsOracle, "started in the cooldown", run.Value());
      std::set<uint64_t> started;
      for (const View each : events)
        Require(
            each["Status"].Text() != "started" || started.insert(each["Step"].Unsigned()).second,
            kOnceOracle, "a step started twice", run.Value());
      active |= status == "running";
      past.ended = status == "running" ? absl::InfiniteFuture() : time_of(events.back());
      if (status != "stopped") past.failures = status == "failed" ? past.failures + 1 : 0;
      if (status == "succeeded" && !run["Keys"].IsEmpty()) rollbacks_.insert(run["ID"].Unsigned());
      Require(restored || rollbacks_.size() <= changes_, kLoopOracle, "more rollbacks than changes",
              run.Value());
    }
    return active;
  }

  sim::Host& webhook_;
  sim::Host& client_;
  bool mass_ = false;
  size_t changes_ = 0;
  std::set<std::string> calls_;
  std::set<uint64_t> rollbacks_;
};

}  // namespace

WorkloadType Remediation() {
  return {.name = "remediation",
          .usual = 1,
          .needs = kPrimary,
          .level = state::kLevelZones,
          .settings = {{"remediation", chaos::Setting::Kind::kFlag}},
          .invariants = {{kOnceOracle, true},
                         {kLimitsOracle, true},
                         {kLastOracle, true},
                         {kLoopOracle, true},
                         {kMassOracle, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("remediation") == 0) return nullptr;
            return std::make_unique<RemediationWorkload>(context);
          }};
}

}  // namespace konsul::workloads
