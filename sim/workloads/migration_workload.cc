// A gradual migration with konsulctl's own commands. The second datacenter stands in for Consul,
// and each client machine of the first one runs a bridge.
//
// The clients of the other workloads use Consul, then both clusters, and then only Konsul, so their
// oracles judge both sides together. Cut-overs follow, some of which are killed. This file adds:
//
//   locks    a lock whose session cannot end keeps its holder and its LockIndex
//   indexes  each write of that key raises its ModifyIndex, and X-Consul-Index never goes back
//   hold     after the faults, writes succeed although a cut-over was killed
//   health   after the faults, both clusters show the same status for every check
//
// Does not check: ACLs, TLS, mirrored objects, and machines that move with their agent.
#include <algorithm>
#include <csignal>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "absl/strings/substitute.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/state/level.h"
#include "sim/host.h"
#include "sim/workloads/federation_client.h"
#include "sim/workloads/kv_reply.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

using record::JsonView;

constexpr char kKeptLocks[] = "migration-locks", kKeptIndexes[] = "migration-indexes",
               kEndedHold[] = "migration-hold", kMirroredHealth[] = "migration-health";
constexpr size_t kKonsulSite = 0, kConsulSite = 1;
constexpr size_t kLockKeepers = 3;
constexpr uint64_t kKilledCutOversMax = 2;
constexpr Duration kOnBothSides = 4s;
// Without faults. A killed bridge keeps its lock for 15 s, and its watches back off.
constexpr Duration kHoldEnds = 20s, kHealthCrosses = 90s, kCommandSucceeds = 120s;
constexpr Duration kMigrationEnds = 15min;
constexpr Duration kLongestClientWait = 20s;

// konsulctl's output goes to the machine's log.
class MigrationTerminal final : public client::Host {
 public:
  MigrationTerminal(const env::Env& env, const bool* interrupted)
      : env_(env), interrupted_(interrupted) {}

  absl::StatusOr<std::unique_ptr<client::Child>> Start(const client::ChildSpec&) override {
    return absl::UnimplementedError("a migration starts no programs");
  }
  absl::StatusOr<int> NextSignal(Instant) override {
    while (interrupted_ == nullptr || !*interrupted_) KONSUL_RETURN_IF_ERROR(env_.Sleep(250ms));
    return SIGINT;
  }
  void Print(absl::string_view text) override { PrintError(absl::StripSuffix(text, "\n")); }
  void PrintError(absl::string_view line) override { env_.logger.Info("konsulctl", line); }

 private:
  const env::Env& env_;
  const bool* const interrupted_;
};

// The requests of the operator and of the programs that report health. For one fiber.
struct BothClusters {
  BothClusters(const env::Env& env_in, Context& context, uint32_t lane)
      : env(env_in),
        clients{{env_in, context, kKonsulSite, lane}, {env_in, context, kConsulSite, lane}} {}

  absl::StatusOr<boost::json::value> Get(size_t site, const std::string& path) {
    KONSUL_ASSIGN_OR_RETURN(const std::string body,
                            clients[site].Call(site, "GET", path + "?consistent"));
    return record::ParseJson(body);
  }

  // Empty if it is unknown.
  std::string Phase() {
    const auto state = Get(kKonsulSite, "/v1/operator/migration");
    return state.ok() ? JsonView(*state)["Phase"].Text() : "";
  }

  absl::Status SetHealth(size_t site, bool is_passing) {
    const std::string body =
        absl::Substitute(R"({"Node":"db-$0","Address":"192.0.2.1$0","Service":{"Service":"db"},)"
                         R"("Check":{"Name":"db","ServiceID":"db","Status":"$1"}})",
                         site, is_passing ? "passing" : "critical");
    return clients[site].Call(site, "PUT", "/v1/catalog/register", body).status();
  }

  absl::Status CompareHealth() {
    std::map<std::string, std::pair<std::string, std::string>> statuses;  // in Konsul and Consul
    for (const size_t site : {kKonsulSite, kConsulSite}) {
      KONSUL_ASSIGN_OR_RETURN(const auto checks, Get(site, "/v1/health/state/any"));
      for (const JsonView check : JsonView(checks).List()) {
        auto& both =
            statuses[absl::StrCat(absl::StripPrefix(check["CheckID"].TextView(), "mirror:"), " of ",
                                  check["Node"].Text())];
        (site == kKonsulSite ? both.first : both.second) = check["Status"].Text();
      }
    }
    for (const auto& [check, both] : statuses) {
      if (both.first == both.second) continue;
      return absl::DataLossError(absl::StrCat("the check ", check, " is \"", both.first,
                                              "\" in Konsul and \"", both.second, "\" in Consul"));
    }
    return absl::OkStatus();
  }

  const env::Env& env;
  FederationClient clients[2];
};

// Holds one lock through Konsul for the whole run, and writes and reads its key in turn. The
// session has no TTL and no checks.
class LockKeeper {
 public:
  LockKeeper(const env::Env& env, Context& context, uint32_t lane)
      : context_(context),
        client_(env, context, kKonsulSite, lane),
        lane_(lane),
        key_(absl::StrCat("migration/", lane, "/lock")) {}

  void Run(const bool& has_started) {
    while (client_.Pause(30ms)) {
      const bool is_ready = has_started && (!session_.empty() || CreateSession().ok());
      if (!is_ready || !Write() || !Read().ok()) client_.Pause(250ms);
    }
  }

 private:
  absl::Status CreateSession() {
    KONSUL_ASSIGN_OR_RETURN(const std::string body,
                            client_.Call(kKonsulSite, "PUT", "/v1/session/create",
                                         R"({"Name":"keeper","Node":"db-0","NodeChecks":[]})"));
    KONSUL_ASSIGN_OR_RETURN(session_, ParseSessionId(body));
    return absl::OkStatus();
  }

  bool Write() {
    const std::string value = absl::StrCat("m", ++context_.values_written);
    const auto id = context_.history.Invoke({.client = lane_,
                                             .kind = checkers::OpKind::kPut,
                                             .key = key_,
                                             .value = value,
                                             .invoked = context_.Now()});
    const auto response = client_.Send(kKonsulSite, "PUT",
                                       absl::StrCat("/v1/kv/", key_, "?acquire=", session_), value);
    const std::string body = response.ok() ? response->body : "";
    if (body == "false" || body.contains("invalid session"))
      Report(kKeptLocks, absl::StrCat("its holder's write is refused: ", body));
    const bool is_never = IsRefusal(response) || absl::IsFailedPrecondition(response.status());
    using enum checkers::Outcome;
    context_.history.Return(id,
                            body == "true" ? kOk
                            : is_never     ? kNever
                                           : kUnknown,
                            context_.Now());
    return body == "true";
  }

  // A list, because the index of a single key is its ModifyIndex.
  absl::Status Read() {
    const Duration invoked = context_.Now();
    const auto id = context_.history.Invoke({.client = lane_, .key = key_, .invoked = invoked});
    context_.history.Return(id, checkers::Outcome::kNever, invoked);
    KONSUL_ASSIGN_OR_RETURN(
        const http::Response response,
        client_.Send(kKonsulSite, "GET", absl::StrCat("/v1/kv/", key_, "?recurse&consistent")));
    if (response.status == 404) Report(kKeptLocks, "the key is missing");
    if (response.status != 200) return absl::UnavailableError(response.body);
    const auto items = ParseKvReply(response.body);
    uint64_t index = 0;
    if (!items.ok() || items->size() != 1 ||
        !absl::SimpleAtoi(response.headers.Get("X-Consul-Index").value_or(""), &index)) {
      Report("unexpected-reply", response.body.substr(0, 200));
      return absl::DataLossError(response.body);
    }
    context_.history.ReturnRead(id, items->front().value, context_.Now());
    Check(items->front(), index);
    return absl::OkStatus();
  }

  void Check(const KvItem& item, uint64_t index) {
    if (item.session != session_ || item.lock_index != 1) {
      Report(kKeptLocks, absl::StrCat("its holder is \"", item.session, "\", with LockIndex ",
                                      item.lock_index));
    }
    if (item.value != last_.value && item.modify_index <= last_.modify_index) {
      Report(kKeptIndexes,
             absl::StrCat("ModifyIndex goes from ", last_.modify_index, " to ", item.modify_index));
    }
    if (index < last_index_)
      Report(kKeptIndexes, absl::StrCat("X-Consul-Index goes from ", last_index_, " to ", index));
    last_ = item;
    last_index_ = index;
  }

  void Report(const char* oracle, const std::string& text) {
    context_.findings.Report(oracle,
                             absl::StrCat("session ", session_, " locked ", key_, ", but ", text));
  }

  Context& context_;
  FederationClient client_;
  const uint32_t lane_;
  const std::string key_;
  std::string session_;
  KvItem last_;
  uint64_t last_index_ = 0;
};

class MigrationWorkload final : public Workload {
 public:
  explicit MigrationWorkload(Context& context)
      : context_(context),
        lane_(context.AddClient("migration")),
        programs_(context.AddHost("migration-programs")),
        cut_over_(context.AddHost("cut-over")),
        random_(context.stage.Fork("migration")) {
    for (size_t i = 0; i < kLockKeepers; ++i) context.AddClient(absl::StrCat("lock keeper ", i));
    context.client_programs.emplace_back(std::bind_front(&MigrationWorkload::Bridge, this));
  }

  // The clusters have one datacenter name, and no node name in common.
  void ConfigureEverywhere(node::Options& options, bool /*server*/) override {
    if (options.datacenter != context_.experiment.datacenters[kConsulSite].name) return;
    options.datacenter = context_.experiment.datacenters[kKonsulSite].name;
    options.name = "consul-" + options.name;
    options.session_ttl_min = 1s;  // lock_workload.cc
  }

  void Begin() override {
    SendClientsTo({kConsulSite});
    Context::StartClients(
        programs_, "migration", 3 + kLockKeepers, [this](const env::Env& env, size_t i) {
          BothClusters both(env, context_, lane_);
          if (i <= kConsulSite) {
            for (bool is_passing = true; !healed_; is_passing = !is_passing) {
              both.SetHealth(i, is_passing).IgnoreError();
              if (!both.clients[i].Pause(1s)) return;
            }
          } else if (i == 2) {
            is_finished_ = Migrate(both).ok();
          } else {
            LockKeeper(env, context_, lane_ + static_cast<uint32_t>(i) - 2).Run(has_started_);
          }
        });
  }

  // The clients continue until the migration has ended.
  void Healed(bool all) override {
    if (!all) return;
    healed_ = context_.Now();
    for (const char* each : {kKeptLocks, kKeptIndexes, kEndedHold, kMirroredHealth})
      context_.Checks(each);
    const auto is_over = [this] { return is_finished_ || context_.failed(); };
    if (!context_.stage.RunUntilTrue(is_over, kMigrationEnds))
      context_.findings.Report("liveness", "nothing is broken, but the migration does not end");
  }

  void Settle() override { programs_.Kill(); }

  void Summarize(Summary& out) const override {
    out.probes["cut-overs-tried"] = cut_overs_;
    out.probes["cut-overs-killed"] = killed_;
    out.probes["cut-overs-killed-in-hold"] = killed_in_hold_;
    out.probes["cut-overs-during-faults"] = was_cut_over_during_faults_ ? 1 : 0;
  }

 private:
  void SendClientsTo(std::initializer_list<size_t> sites) {
    context_.servers.clear();
    context_.closed.clear();
    for (const size_t site : {kKonsulSite, kConsulSite}) {
      for (const env::Endpoint& each : context_.sites[site].entrances) {
        if (absl::c_linear_search(sites, site)) {
          context_.servers.push_back(each);
        } else {
          context_.closed.insert(each.host);
        }
      }
    }
  }

  // `server` chooses one of each cluster.
  absl::Status Konsulctl(const env::Env& env, const ctl::Command& command, size_t server,
                         const bool* interrupted = nullptr) {
    const auto address = [&](size_t site) {
      const std::vector<Site::Node>& servers = context_.sites[site].servers;
      return servers[server % servers.size()].http;
    };
    const flags::Parsed parsed = {{{"from", {address(kConsulSite).ToString()}},
                                   {"observe", {"1s"}},
                                   {"max-hold", {absl::StrCat(hold_max_ / 1s, "s")}}}};
    ctl::Api api(env, address(kKonsulSite));
    MigrationTerminal terminal(env, interrupted);
    const auto* const simple = std::get_if<ctl::ServerCommand*>(&command.run);
    const absl::StatusOr<ctl::Outcome> outcome =
        simple != nullptr ? (*simple)(api, parsed)
                          : std::get<ctl::HostCommand*>(command.run)(api, terminal, parsed);
    const std::string error =
        outcome.ok() ? outcome->error : std::string(outcome.status().message());
    const std::string line =
        absl::StrCat(command.words, ": ", error.empty() ? outcome->out : error);
    terminal.Print(line);
    return error.empty() ? absl::OkStatus() : absl::UnavailableError(line);
  }

  // As under a supervisor.
  void Bridge(const env::Env& env, size_t machine) {
    while (!stops_bridges_ && !context_.stop && env.Sleep(500ms).ok()) {
      if (has_started_)
        Konsulctl(env, ctl::MigrateBridge(), machine, &stops_bridges_).IgnoreError();
    }
  }

  // Repeats `attempt` until it succeeds. It is a finding if that takes `limit` without faults.
  absl::Status Await(const env::Env& env, const char* oracle, Duration limit,
                     const std::function<absl::Status()>& attempt) {
    const Duration began = context_.Now();
    while (true) {
      const absl::Status status = attempt();
      if (status.ok()) return status;
      KONSUL_RETURN_IF_ERROR(env.Sleep(500ms));
      if (!healed_ || context_.Now() < std::max(began, *healed_) + limit) continue;
      context_.findings.Report(oracle, absl::StrCat("after ", ToSeconds(limit),
                                                    " s without faults, ", status.message()));
      return context_.findings.Ignores(oracle) ? absl::OkStatus() : status;
    }
  }

  // A command that fails may have taken effect.
  absl::Status Reach(BothClusters& both, const std::string& phase,
                     const std::function<absl::Status()>& command) {
    return Await(both.env, "liveness", kCommandSucceeds, [&] {
      const absl::Status status = command();
      return !status.ok() && both.Phase() == phase ? absl::OkStatus() : status;
    });
  }

  // The cut-over need not notice a request that a client has sent to Consul directly.
  absl::Status MoveClients(const env::Env& env) {
    SendClientsTo({kKonsulSite});
    const auto is_direct = [this](const checkers::Operation& op) {
      return op.outcome == checkers::Outcome::kPending && context_.closed.contains(op.server) &&
             context_.Now() <= op.invoked + kLongestClientWait;
    };
    KONSUL_RETURN_IF_ERROR(env.Sleep(context_.timeout));  // locks are not in the history
    while (std::ranges::any_of(context_.history.operations(), is_direct))
      KONSUL_RETURN_IF_ERROR(env.Sleep(250ms));
    return absl::OkStatus();
  }

  // Runs on a machine of its own, so that it can be killed.
  absl::Status TryCutOver(BothClusters& both) {
    ++cut_overs_;
    cut_over_result_.reset();
    context_.world().After(0s, [this, server = random_.Below(100)] {
      cut_over_.Kill();
      cut_over_.Start([this, server](env::Env env) {
        cut_over_result_ = Konsulctl(env, ctl::MigrateCutOver(), server);
      });
    });
    const bool may_kill = killed_ < kKilledCutOversMax;
    const bool kills_in_hold = may_kill && random_.Chance(1, 2);
    const Instant kill_at = may_kill && random_.Chance(1, 6)
                                ? both.env.After(1ms * int64_t(random_.Below(2000)))
                                : Instant::Never();
    while (!cut_over_result_) {
      const bool is_in_hold = kills_in_hold && both.Phase() == "holding";
      if (is_in_hold || both.env.clock.Now() >= kill_at) {
        ++killed_;
        killed_in_hold_ += is_in_hold ? 1 : 0;
        return KillCutOver(both);
      }
      KONSUL_RETURN_IF_ERROR(both.env.Sleep(30ms));
    }
    // Some seeds have slow links or disks.
    if (absl::StrContains(cut_over_result_->message(), "-max-hold"))
      hold_max_ = std::min<Duration>(2 * hold_max_, 1min);
    return *cut_over_result_;
  }

  // Waits for a write, because the next cut-over would end the hold too.
  absl::Status KillCutOver(BothClusters& both) {
    KONSUL_RETURN_IF_ERROR(both.env.Sleep(1ms * int64_t(random_.Below(100))));
    context_.world().After(0s, [this] { cut_over_.Kill(); });
    KONSUL_RETURN_IF_ERROR(Await(both.env, kEndedHold, hold_max_ + kHoldEnds, [&] {
      return both.clients[kKonsulSite].Call(kKonsulSite, "PUT", "/v1/kv/migration/probe").status();
    }));
    return absl::AbortedError("the cut-over was killed");
  }

  absl::Status AuditHealth(BothClusters& both) {
    while (!healed_) KONSUL_RETURN_IF_ERROR(both.env.Sleep(250ms));
    for (const bool is_passing : {false, true}) {
      for (const size_t site : {kKonsulSite, kConsulSite}) {
        KONSUL_RETURN_IF_ERROR(Await(both.env, "liveness", kCommandSucceeds,
                                     [&] { return both.SetHealth(site, is_passing); }));
      }
      KONSUL_RETURN_IF_ERROR(
          Await(both.env, kMirroredHealth, kHealthCrosses, [&] { return both.CompareHealth(); }));
    }
    return absl::OkStatus();
  }

  absl::Status Migrate(BothClusters& both) {
    const env::Env& env = both.env;
    const auto run = [&](const ctl::Command& command) {
      return Konsulctl(env, command, random_.Below(100));
    };
    KONSUL_RETURN_IF_ERROR(env.Sleep(1s));
    KONSUL_RETURN_IF_ERROR(Reach(both, "forwarding", [&] { return run(ctl::MigrateStart()); }));
    has_started_ = true;
    SendClientsTo({kKonsulSite, kConsulSite});
    KONSUL_RETURN_IF_ERROR(env.Sleep(kOnBothSides));
    KONSUL_RETURN_IF_ERROR(MoveClients(env));
    KONSUL_RETURN_IF_ERROR(Reach(both, "cut-over", [&] { return TryCutOver(both); }));
    was_cut_over_during_faults_ = !healed_;
    KONSUL_RETURN_IF_ERROR(env.Sleep(2s));
    KONSUL_RETURN_IF_ERROR(AuditHealth(both));
    stops_bridges_ = true;
    return Reach(both, "none", [&] { return run(ctl::MigrateFinish()); });
  }

  Context& context_;
  const uint32_t lane_;  // those of the lock keepers follow
  sim::Host &programs_, &cut_over_;
  env::Random random_;
  Duration hold_max_ = 2s;
  std::optional<Duration> healed_;
  std::optional<absl::Status> cut_over_result_;
  bool has_started_ = false, stops_bridges_ = false, is_finished_ = false;
  bool was_cut_over_during_faults_ = false;
  uint64_t cut_overs_ = 0, killed_ = 0, killed_in_hold_ = 0;
};

}  // namespace

WorkloadType Migrations() {
  return {.name = "migration",
          .usual = 1,
          .needs = kDatacenters | kPrimary,
          .level = state::kLevelShares,
          .settings = {{"migration", chaos::Setting::Kind::kFlag}},
          .invariants = {{kKeptLocks, true},
                         {kKeptIndexes, true},
                         {kEndedHold, true},
                         {kMirroredHealth, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("migration") == 0) return nullptr;
            return std::make_unique<MigrationWorkload>(context);
          }};
}

}  // namespace konsul::workloads
