// Every server and agent shares the checks of external Redis servers, whose state keeps changing.
//   external-check  a stored result is never older than the one before it, an instance has the role
//                   tag of its result, and after healing the results are current, and not marked
//                   stale
#include <array>
#include <memory>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/catalog/roles.h"
#include "core/catalog/stale.h"
#include "core/record/json_view.h"
#include "core/record/text.h"
#include "net/http/client.h"
#include "sim/host.h"
#include "sim/workloads/episode.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr char kExternalOracle[] = "external-check";

class ExternalWorkload final : public Workload {
 public:
  explicit ExternalWorkload(Context& context)
      : context_(context),
        servers_(context.AddHost("external-databases")),
        client_(context.AddHost("external-client")) {}

  void Configure(node::Options& options) override {
    options.external.enabled = true;
    options.meta[agent::kExternalRunnerMeta] = "true";
  }
  void ConfigureAgent(node::Options& options) override { Configure(options); }

  void Begin() override {
    context_.Checks(kExternalOracle);
    Context::StartClients(servers_, "redis", databases_.size(),
                          [this](const env::Env& env, size_t i) { Serve(env, i); });
    client_.Start([this](env::Env env) {
      while (!context_.stop && env.Sleep(100ms).ok()) {
        const size_t i = env.random.Below(databases_.size());
        if (env.random.Chance(1, 2)) databases_[i].state = env.random.Below(kRoles.size());
        Read(env, i).IgnoreError();
      }
    });
  }

  void Settle() override {
    client_.Kill();
    if (context_.may_be_ruined()) return;
    context_.WhenAllIsWell("external checks", 4min, [&](const env::Env& env) -> absl::Status {
      const Instant end = env.After(3min);
      for (Database& each : databases_) each.state = (each.state + 1) % kRoles.size();
      for (size_t i = 0; i < databases_.size(); ++i) {
        while (Read(env, i).value_or("?") != kRoles[databases_[i].state] ||
               absl::StrContains(last_read_, catalog::kStaleSinceMeta)) {
          KONSUL_RETURN_IF_ERROR(env.Sleep(500ms));
          if (env.clock.Now() < end) continue;
          context_.findings.Report(
              kExternalOracle,
              absl::StrCat("database ", i, " has the role \"", kRoles[databases_[i].state],
                           "\", but the catalog says ", last_read_));
          return absl::OkStatus();
        }
      }
      return absl::OkStatus();
    });
  }

  void Summarize(Summary& out) const override { out.probes["external-results"] = results_; }

 private:
  static constexpr uint16_t kFirstPort = 6379;
  static constexpr std::array<absl::string_view, 3> kRoles = {"primary", "replica", ""};
  struct Database {
    size_t state = 0;     // in kRoles; without a role, it is loading its data
    uint64_t probes = 0;  // each response but a primary's has this number
    uint64_t stored = 0;  // the highest that was read from the catalog
    uint64_t index = 0;   // at which that was stored
  };

  void Serve(const env::Env& env, size_t i) {
    const auto listener =
        env.network.Listen({servers_.ip(), static_cast<uint16_t>(kFirstPort + i)}).value();
    fiber::Group connections(env.scheduler);
    while (!env.scheduler.cancelled()) {
      auto stream = listener->Accept(Instant::Never());
      if (!stream.ok()) continue;  // an injected fault
      connections.Spawn("redis", [=, this, stream = *std::move(stream)] {
        Talk(env, *stream, databases_[i]).IgnoreError();
      });
    }
  }

  absl::Status Talk(env::Env env, env::Stream& stream, Database& database) {
    for (std::string request;;) {
      char bytes[64];
      KONSUL_ASSIGN_OR_RETURN(const size_t size, stream.Read(bytes, env.After(1min)));
      if (size == 0) return absl::OkStatus();
      request.append(bytes, size);
      const bool is_ping = request.ends_with("PING\r\n");
      if (!is_ping && !request.ends_with("INFO\r\n")) continue;
      request.clear();
      const uint64_t number = ++database.probes;
      const std::string info = database.state == 0 ? "role:master"
                                                   : absl::StrCat(
                                                         "role:slave\r\nmaster_link_status:up\r\n"
                                                         "master_last_io_seconds_ago:",
                                                         number, "e-3");
      const std::string reply = database.state == 2 ? absl::StrCat("-LOADING, lag ", number, "ms")
                                : is_ping           ? "+PONG"
                                                    : absl::StrCat("$", info.size(), "\r\n", info);
      // A slow response is outdated when it arrives.
      if (Mix64(number) % 8 == 0) KONSUL_RETURN_IF_ERROR(env.Sleep(4s));
      KONSUL_RETURN_IF_ERROR(stream.Write(reply + "\r\n", env.After(1min)));
    }
  }

  // The role in the catalog. Registers the database if it is missing, as after a restore.
  absl::StatusOr<std::string> Read(env::Env env, size_t i) {
    const std::string name = absl::StrCat("external-", i);
    http::Client client(env, context_.servers[++requests_ % context_.servers.size()]);
    KONSUL_ASSIGN_OR_RETURN(
        const http::Response response,
        client.Do(context_.Request("GET", "/v1/health/service/" + name + "?consistent"),
                  env.After(5s)));
    if (response.status != 200) return absl::UnavailableError(response.body);
    const Json list = ParseJson(last_read_ = response.body);
    const record::JsonView check = record::JsonView(list).At("/0/Checks/0");
    if (!check) {
      // With CAS, so that a delayed registration cannot reset a result.
      const Json operations = Make(
          R"([{"Node": {"Verb": "cas", "Node": {"Node": "$0", "Address": "$1",
                                                "Meta": {"external-node": "true"}}}},
              {"Service": {"Verb": "set", "Node": "$0", "Service": {"Service": "$0"}}},
              {"Check": {"Verb": "set", "Check": {"Node": "$0", "CheckID": "c", "ServiceID": "$0",
                                         "Definition": {"Redis": "$1:$2", "Interval": "1s"}}}}])",
          name, servers_.ip(), kFirstPort + i);
      client.Do(context_.Request("PUT", "/v1/txn", ToText(operations)), env.After(5s))
          .IgnoreError();
      return absl::UnavailableError("not registered");
    }
    const std::string output = check["Output"].Text();
    std::string role = record::JsonView(list).At("/0/Service/Tags/0").Text();
    if (role == catalog::kFailedPrimaryTag) role.clear();
    if (role.empty() != (check["Status"].Text() == "critical") ||
        !absl::StrContains(output, role)) {
      context_.findings.Report(kExternalOracle,
                               absl::StrCat(name, " has the tag \"", role, "\" with ", output));
    }
    if (const size_t at = output.find("lag "); at != output.npos) {
      const std::string lag = output.substr(at + 4, output.find(' ', at + 4) - at - 4);
      const auto number = static_cast<uint64_t>(record::ParseDuration(lag).value_or(0s) / 1ms);
      Database& database = databases_[i];
      if (number < database.stored && !context_.restores.Between(database.index)) {
        context_.findings.Report(
            kExternalOracle, absl::StrCat("result ", number, " of ", name, " has replaced result ",
                                          database.stored));
      }
      results_ += number != database.stored;
      database.stored = number;
      database.index = check["ModifyIndex"].Unsigned();
    }
    return role;
  }

  Context& context_;
  sim::Host& servers_;
  sim::Host& client_;
  std::array<Database, 4> databases_;
  std::string last_read_;
  uint64_t requests_ = 0, results_ = 0;
};

}  // namespace

WorkloadType ExternalChecks() {
  return {.name = "external-check",
          .usual = 1,
          .needs = kPrimary,
          .settings = {{"externalChecks", chaos::Setting::Kind::kFlag}},
          .invariants = {{kExternalOracle, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("externalChecks") == 0) return nullptr;
            return std::make_unique<ExternalWorkload>(context);
          }};
}

}  // namespace konsul::workloads
