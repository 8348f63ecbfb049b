// A watched service is healthy during the faults, and has an incident after them.
//   anomaly-detection  the faults cause no anomaly. The incident causes one, which ends after it
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/record/json_view.h"
#include "sim/host.h"
#include "sim/workloads/insistent.h"

namespace konsul::workloads {
namespace {

constexpr char kAnomalyOracle[] = "anomaly-detection";
// The burst is sent in 3 s. Some seeds replicate only about ten entries a second.
constexpr Duration kBurstTimeMax = 8s;

class AnomalyWorkload final : public InsistentWorkload {
 public:
  explicit AnomalyWorkload(Context& context)
      : InsistentWorkload(context), client_(context.AddHost("anomaly-client")) {}

  void Begin() override {
    context_.Checks(kAnomalyOracle);
    client_.Start([this](env::Env env) {
      instances_ = 1 + env.random.Below(4);
      // Writes are counted from the change log, which the stream workload cuts to a few entries.
      const bool streams =
          context_.experiment.Get("streamers") + context_.experiment.Get("serviceStreamers") > 0;
      metric_ = std::array{"healthy", "lookups", "writes"}[env.random.Below(streams ? 2 : 3)];
      Define(env).IgnoreError();
    });
  }

  void Settle() override {
    client_.Kill();
    if (context_.may_be_ruined()) return;
    context_.WhenAllIsWell("anomalies", 10min, [&](const env::Env& env) -> absl::Status {
      KONSUL_RETURN_IF_ERROR(Define(env));
      const auto learned = [](const Json& series) {
        return At(series, "/2/Learning") == false && !absl::StrContains(ToText(series), "true");
      };
      const auto is_empty = [](const Json& list) { return record::JsonView(list).IsEmpty(); };
      KONSUL_RETURN_IF_ERROR(Await(env, "anomaly/series?", 3min, learned, "learning does not end"));
      KONSUL_RETURN_IF_ERROR(env.Sleep(3s));
      KONSUL_RETURN_IF_ERROR(Await(env, "anomalies?all&", 0s, is_empty, "a false alarm"));
      const Instant overloaded = env.After(kBurstTimeMax);
      KONSUL_RETURN_IF_ERROR(CauseIncident(env));
      if (metric_ == "writes" && env.clock.Now() > overloaded) {
        context_.findings.Ignore(kAnomalyOracle, "the samples waited behind the burst of writes");
        return absl::OkStatus();
      }
      const auto is_found = [&](const Json& list) {
        return TextAt(list, "/0/Metric") == metric_ && At(list, "/1").is_null();
      };
      KONSUL_RETURN_IF_ERROR(
          Await(env, "anomalies?all&", 10s, is_found, "expected one anomaly of " + metric_));
      KONSUL_RETURN_IF_ERROR(Insist(env, "PUT", "/v1/catalog/deregister",
                                    Make(R"({"Node": "sampled", "CheckID": "c"})"))
                                 .status());
      KONSUL_RETURN_IF_ERROR(Await(env, "anomalies?", 1min, is_empty, "it does not end"));
      KONSUL_RETURN_IF_ERROR(Insist(env, "DELETE", "/v1/anomaly/watch/sampled").status());
      return Await(env, "anomaly/series?", 10s, is_empty, "series outlive their watch");
    });
  }

 private:
  // In one transaction, so that a restore leaves all instances or none.
  absl::Status Define(const env::Env& env) {
    JsonList operations;
    operations.push_back(
        Make(R"({"Node": {"Verb": "set", "Node": {"Node": "sampled", "Address": "192.0.2.1"}}})"));
    for (uint64_t i = 0; i < instances_; ++i)
      operations.push_back(Make(R"({"Service": {"Verb": "set", "Node": "sampled",
          "Service": {"Service": "sampled", "ID": "s$0"}}})",
                                i));
    KONSUL_RETURN_IF_ERROR(Insist(env, "PUT", "/v1/txn", operations).status());
    return Insist(env, "PUT", "/v1/anomaly/watch/sampled",
                  Make(R"({"Service": "sampled", "Interval": "1s"})"))
        .status();
  }

  absl::Status CauseIncident(const env::Env& env) {
    if (metric_ == "healthy")
      return Insist(env, "PUT", "/v1/catalog/register",
                    Make(R"({"Node": "sampled", "SkipNodeUpdate": true,
          "Check": {"Name": "c", "ServiceID": "s0"}})"))
          .status();
    fiber::Group clients(env.scheduler);
    for (int i = 0; i < 120 && env.Sleep(25ms).ok(); ++i) {
      clients.Spawn("burst", [&, i] {
        (metric_ == "lookups" ? Insist(env, "GET", "/v1/health/service/sampled?stale")
                              : Insist(env, "PUT", absl::StrCat("/v1/kv/sampled/", i)))
            .IgnoreError();
      });
    }
    clients.Join();
    return absl::OkStatus();
  }

  absl::Status Await(const env::Env& env, const std::string& path, Duration limit,
                     absl::FunctionRef<bool(const Json&)> holds, const std::string& otherwise) {
    for (const Instant end = env.After(limit); !context_.failed();) {
      KONSUL_ASSIGN_OR_RETURN(const Json body,
                              Insist(env, "GET", "/v1/" + path + "service=sampled"));
      if (holds(body)) break;
      if (env.clock.Now() >= end) {
        const auto samples = Insist(env, "GET", "/v1/anomaly/history/sampled?metric=" + metric_);
        context_.findings.Report(kAnomalyOracle,
                                 absl::StrCat(otherwise, ": ", ToText(body), "; the series is ",
                                              ToText(samples.value_or(nullptr))));
        break;
      }
      KONSUL_RETURN_IF_ERROR(env.Sleep(2s));
    }
    return absl::OkStatus();
  }

  sim::Host& client_;
  uint64_t instances_ = 1;
  std::string metric_ = "healthy";
};

}  // namespace

WorkloadType Anomalies() {
  return {.name = "anomaly",
          .usual = 1,
          .needs = kPrimary,
          .level = state::kLevelZones,
          .settings = {{"anomalies", chaos::Setting::Kind::kFlag}},
          .invariants = {{kAnomalyOracle, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("anomalies") == 0) return nullptr;
            return std::make_unique<AnomalyWorkload>(context);
          }};
}

}  // namespace konsul::workloads
