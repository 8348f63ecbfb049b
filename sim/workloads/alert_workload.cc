// Services fail and recover, and the webhook refuses notifications or loses its responses.
//   alert-delivery  an outage raises at most one alert. After healing, exactly the failed services
//                   have a firing one, and the webhook knows the final status of every alert. The
//                   alert of a deregistered service fires until that is retired
#include <map>
#include <memory>
#include <set>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/record/json_view.h"
#include "net/http/server.h"
#include "sim/host.h"
#include "sim/workloads/insistent.h"

namespace konsul::workloads {
namespace {

constexpr char kAlertOracle[] = "alert-delivery";

class AlertWorkload final : public InsistentWorkload {
 public:
  explicit AlertWorkload(Context& context)
      : InsistentWorkload(context),
        webhook_(context.AddHost("alert-webhook")),
        client_(context.AddHost("alert-client")) {}

  void Begin() override {
    context_.Checks(kAlertOracle);
    webhook_.Start([this](env::Env env) {
      http::Server server(env, {}, [&](const http::Request& request) {
        constexpr int kOutcomes[] = {200, 200, 503, /*response lost*/ 504};
        const int status = context_.stop ? 200 : kOutcomes[env.random.Below(std::size(kOutcomes))];
        if (status != 503) Note(At(ParseJson(request.body), "/Alerts"), received_);
        return http::Response{.status = status};
      });
      while (env.Sleep(1ms).ok())
        server.Serve(env.network.Listen({webhook_.ip(), 80}).value()).IgnoreError();
    });
    client_.Start([this](env::Env env) {
      if (!Define(env).ok()) return;
      while (!context_.stop && env.Sleep(700ms).ok()) {
        const uint64_t service = env.random.Below(kServices);
        SetHealth(env, service, env.random.Chance(1, 2)).IgnoreError();
        Note(Insist(env, "GET", "/v1/alerts?all&stale").value_or(nullptr), listed_);
      }
    });
  }

  void Settle() override {
    client_.Kill();
    if (context_.may_be_ruined()) return;
    context_.WhenAllIsWell("alerts", 10min, [&](const env::Env& env) -> absl::Status {
      KONSUL_RETURN_IF_ERROR(Define(env));
      // A restore may have removed the destination for a while.
      if (!context_.restores.all().empty()) {
        KONSUL_RETURN_IF_ERROR(env.Sleep(5s));
        KONSUL_ASSIGN_OR_RETURN(const Json all, Insist(env, "GET", "/v1/alerts?all&consistent"));
        Note(all, received_);
      }
      // A restore may also have removed services that were failing.
      for (uint64_t i = 0; i < kServices; ++i) Retire(env, i).IgnoreError();
      KONSUL_RETURN_IF_ERROR(AwaitAgreement(env));
      for (const bool fails : {true, false}) {
        for (uint64_t i = 0; i < kServices; ++i) KONSUL_RETURN_IF_ERROR(SetHealth(env, i, fails));
        KONSUL_RETURN_IF_ERROR(AwaitAgreement(env));
        if (fails) KONSUL_RETURN_IF_ERROR(DeregisterAndRetire(env));
      }
      return Insist(env, "DELETE", "/v1/alert/destination/alerted").status();
    });
  }

  void Summarize(Summary& out) const override { out.probes["alerts-delivered"] = received_.size(); }

 private:
  static constexpr uint64_t kServices = 3;
  using Firing = std::map<std::string, bool>;  // by alert ID
  struct Outages {
    bool fails = false;
    size_t possible = 0;
    std::set<std::string> alerts;
  };

  void Note(const Json& alerts, Firing& firing) {
    for (const record::JsonView each : record::JsonView(alerts).List()) {
      if (each["Rule"].Text() != "alerted") continue;
      // Resolved is final: a deposed leader's request may arrive late.
      firing.try_emplace(each["ID"].Text(), true).first->second &=
          each["Status"].Text() == "firing";
      Outages& outages = outages_[each["Service"].Text()];
      outages.alerts.insert(each["ID"].Text());
      if (outages.alerts.size() > outages.possible && context_.restores.all().empty())
        context_.findings.Report(kAlertOracle, "more alerts than outages: " + ToText(each.Value()));
    }
  }

  absl::Status Define(const env::Env& env) {
    const Json to =
        Make(R"({"Type": "webhook", "URL": "http://$0/", "Secret": "$1", "GroupWait": "0s",
                             "Services": ["alerted-*"]})",
             webhook_.ip(), std::string(32, 'A'));
    KONSUL_RETURN_IF_ERROR(Insist(env, "PUT", "/v1/alert/destination/alerted", to).status());
    const Json rule = Make(R"({"Type": "healthy-instances", "Service": "alerted-*", "For": "1s"})");
    return Insist(env, "PUT", "/v1/alert/rule/alerted", rule).status();
  }

  absl::Status SetHealth(const env::Env& env, uint64_t i, bool fails) {
    const std::string name = absl::StrCat("alerted-", i);
    Outages& outages = outages_[name];
    if (!std::exchange(outages.fails, fails) && fails) ++outages.possible;
    const Json body =
        Make(R"({"Node": "alerted", "Address": "192.0.2.1", "Service": {"Service": "$0"},
                               "Check": {"Name": "$0", "ServiceID": "$0", "Status": "$1"}})",
             name, fails ? "critical" : "passing");
    return Insist(env, "PUT", "/v1/catalog/register", body, &outages.possible).status();
  }

  absl::Status Retire(const env::Env& env, uint64_t i) {
    http::Client client(env, context_.servers[i % context_.servers.size()]);
    const std::string path = absl::StrCat("/v1/alert/retire/alerted-", i);
    KONSUL_ASSIGN_OR_RETURN(const http::Response response,
                            client.Do(context_.Request("PUT", path), env.After(10s)));
    return response.status == 200 ? absl::OkStatus() : absl::UnavailableError(response.body);
  }

  // While all services are failing.
  absl::Status DeregisterAndRetire(const env::Env& env) {
    const Json instance = Make(R"({"Node": "alerted", "ServiceID": "alerted-0"})");
    KONSUL_RETURN_IF_ERROR(Insist(env, "PUT", "/v1/catalog/deregister", instance).status());
    KONSUL_RETURN_IF_ERROR(env.Sleep(2s));
    KONSUL_RETURN_IF_ERROR(AwaitAgreement(env, {"alerted-0"}));
    KONSUL_RETURN_IF_ERROR(Insist(env, "PUT", "/v1/alert/retire/alerted-0").status());
    return AwaitAgreement(env);
  }

  // `missed`: the failed services that have no instances.
  absl::Status AwaitAgreement(const env::Env& env, const std::multiset<std::string>& missed = {}) {
    // Longer than the longest backoff.
    for (const Instant end = env.After(2min); !context_.failed();) {
      KONSUL_RETURN_IF_ERROR(env.Sleep(1s));
      KONSUL_ASSIGN_OR_RETURN(const Json checks,
                              Insist(env, "GET", "/v1/health/node/alerted?consistent"));
      KONSUL_ASSIGN_OR_RETURN(const Json alerts, Insist(env, "GET", "/v1/alerts?all&consistent"));
      Note(alerts, listed_);
      std::multiset<std::string> failed = missed, firing;
      for (const record::JsonView each : record::JsonView(checks).List()) {
        if (each["Status"].Text() == "critical") failed.insert(each["ServiceName"].Text());
      }
      for (const auto& [service, outages] : outages_) {
        for (const std::string& id : outages.alerts) {
          if (listed_.contains(id) && listed_[id]) firing.insert(service);
        }
      }
      if (failed == firing && listed_ == received_) break;
      if (env.clock.Now() < end) continue;
      context_.findings.Report(
          kAlertOracle,
          failed == firing
              ? "the webhook lacks the status of one of " + ToText(alerts)
              : absl::StrCat(ToText(ListOf(failed)), " have failed, but alerts fire for ",
                             ToText(ListOf(firing))));
      break;
    }
    return absl::OkStatus();
  }

  sim::Host& webhook_;
  sim::Host& client_;
  Firing listed_, received_;
  std::map<std::string, Outages> outages_;  // by service
};

}  // namespace

WorkloadType Alerts() {
  return {.name = "alert",
          .usual = 1,
          .needs = kPrimary,
          .level = state::kLevelZones,
          .settings = {{"alerts", chaos::Setting::Kind::kFlag}},
          .invariants = {{kAlertOracle, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("alerts") == 0) return nullptr;
            return std::make_unique<AlertWorkload>(context);
          }};
}

}  // namespace konsul::workloads
