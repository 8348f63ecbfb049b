// Real client programs (application.h), judged by their outcome: sim/checkers/acting_holders.h and
// watch_freshness.h. Each of N machines runs all of them beside a server or a client agent. The
// link to that node never fails, so they are partitioned with it; they also lose power with it.
// After healing, every lock must be taken again, and every watcher must become current.
#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "net/http/client.h"
#include "sim/workloads/application.h"
#include "sim/workloads/name_clients.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {

absl::StatusOr<http::Response> Application::Send(const char* method, const std::string& target,
                                                 std::string body, Instant deadline) const {
  KONSUL_ASSIGN_OR_RETURN(
      http::Response response,
      http::Client(env, node.http).Do(context.Request(method, target, std::move(body)), deadline));
  if (response.status == 200 || response.status == 404) return response;
  if (response.status == 500) return absl::UnavailableError(response.body);
  return absl::FailedPreconditionError(response.body);
}

absl::StatusOr<Application::Keys> Application::Read(const std::string& query,
                                                    Instant deadline) const {
  KONSUL_ASSIGN_OR_RETURN(const auto response, Send("GET", "/v1/kv/" + query, "", deadline));
  Keys keys{.headers = response.headers};
  if (!absl::SimpleAtoi(response.headers.Get("X-Consul-Index").value_or(""), &keys.index))
    return absl::FailedPreconditionError("the response has no index");
  if (response.status == 404) return keys;
  KONSUL_ASSIGN_OR_RETURN(keys.items, ParseKvReply(response.body));
  return keys;
}

namespace {

using checkers::ActingHolders;
using checkers::WatchFreshness;

constexpr Duration kSuperviseEvery = 250ms;
// For abandoned sessions and their lock delays to end, and for a watcher's longest backoff and
// wait.
constexpr Duration kApplicationsRecover = 180s;
// From the start of a leave or a removal until it ends the sessions, which may be renewed
// meanwhile.
constexpr Duration kDeregistrationTime = 10s;
constexpr uint64_t kApplicationMachinesMax = 20;

enum ApplicationRole { kPublisher, kHolder, kWatcher };

struct ApplicationProgram {
  const char* name;
  ApplicationRole role;
  void (*run)(const Application&);
};

constexpr ApplicationProgram kApplicationPrograms[] = {
    {"go-lock", kHolder, [](const Application& app) { RunGoLock(app, {}); }},
    {"go-semaphore", kHolder, [](const Application& app) { RunGoLock(app, {.limit = 2}); }},
    {"consul-lock", kHolder,
     [](const Application& app) {
       RunGoLock(app, {.monitor_retries = 3, .monitor_retry_time = 1s});
     }},
    {"consul-semaphore", kHolder,
     [](const Application& app) {
       RunGoLock(app, {.limit = 2, .monitor_retries = 3, .monitor_retry_time = 1s});
     }},
    {"vault", kHolder, [](const Application& app) { RunGoLock(app, {.monitor_retries = 5}); }},
    {"patroni", kHolder, &RunPatroni},
    {"publisher", kPublisher, &RunPublisher},
    {"template", kWatcher, [](const Application& app) { RunTemplate(app, /*allow_stale=*/true); }},
    {"leader-template", kWatcher,
     [](const Application& app) { RunTemplate(app, /*allow_stale=*/false); }},
    {"resolver", kWatcher, &RunResolver}};

bool BreaksMonotonicClock(const chaos::Injection& fault) {
  const auto* time = std::get_if<chaos::TimeChaos>(&fault.body);
  if (time == nullptr) return false;
  const auto too_far = [](int64_t ppm) { return std::abs(ppm) > ActingHolders::kDriftMaxPpm; };
  return time->freeze || (time->monotonic && time->offset > 0s) ||
         (!time->drift_wall_only && std::ranges::any_of(fault.drift_ppm, too_far));
}

class ApplicationWorkload final : public Workload, private checkers::ServerOracle {
 public:
  ApplicationWorkload(Context& context, size_t machines)
      : context_(context), first_node_(context.stage.Fork("applications").Below(1000)) {
    for (size_t i = 1; i <= machines; ++i)
      processes_.push_back({&context.AddHost(absl::StrCat("app", i)), i});
    context.server_oracles.push_back(this);
    context.before_leave = [this, others = context.before_leave](const std::string& agent) {
      others(agent);
      ExcuseAddress(agent);
    };
  }

  void Configure(node::Options& options) override {
    options.dns_addresses = {{options.http.front().host, kDnsPort}};
    options.dns.service_ttl[kPublishedService] = kPublishedTtlSeconds;
  }
  void ConfigureAgent(node::Options& options) override { Configure(options); }

  void Begin() override {
    context_.Checks(ActingHolders::kName);
    context_.Checks(WatchFreshness::kName);
    Tick();
  }

  void FaultsChanged(const std::vector<const chaos::Injection*>& faults) override {
    Excuse();
    suspended_.clear();
    impaired_.clear();
    wrong_clock_ = false;
    for (const chaos::Injection* fault : faults) {
      using Kind = chaos::Injection::Kind;
      wrong_clock_ = wrong_clock_ || BreaksMonotonicClock(*fault);
      if (fault->kind == Kind::kPause || fault->kind == Kind::kSlow)
        suspended_.insert(fault->targets.begin(), fault->targets.end());
      impaired_.insert(fault->targets.begin(), fault->targets.end());
      for (const chaos::Link& link : fault->links) impaired_.insert({link.from, link.to});
    }
    Excuse();
    Supervise();
  }
  void Healed(bool all) override { only_majority_ = !all; }

  void Settle() override {
    if (!context_.may_be_ruined()) AwaitRecovery();
    ended_ = true;
    for (const Process& process : processes_) process.host->Kill();
  }

  void Summarize(Summary& out) const override {
    out.probes["holder-tenures"] = holders_.tenures();
    out.probes["published-versions"] = freshness_.latest();
  }

 private:
  struct Process {
    sim::Host* host = nullptr;
    size_t machine = 0;
    Site::Node node = {};
    uint64_t boot_id = 0;  // of the node, when the process started
  };

  // Removing a server ends the sessions of its node.
  void Decided(const Output& output) override {
    if (output.status.configuration_index == configuration_) return;
    configuration_ = output.status.configuration_index;
    for (const raft::Member& each : output.raft.configuration().Members())
      addresses_[each.id] = each.address.substr(0, each.address.find(':'));
    for (const NodeId id : output.raft.configuration().retired) {
      if (retired_.insert(id).second) ExcuseAddress(addresses_[id]);
    }
  }

  void ExcuseAddress(const std::string& address) {
    for (const Process& process : processes_) {
      if (process.node.http.host == address)
        holders_.Excuse(process.node.name, context_.Now() + kDeregistrationTime);
    }
  }

  void Excuse() {
    const Duration now = context_.Now();
    for (const Process& process : processes_) {
      const std::string& node = process.node.name;
      if (only_majority_ || impaired_.contains(node)) freshness_.OnImpaired(node, now);
      if (!wrong_clock_ && !suspended_.contains(node)) continue;
      holders_.Excuse(node, now);
      freshness_.Excuse(node, now);
    }
  }

  void Tick() {
    if (ended_) return;
    if (context_.restores.Since(context_.Now() - kSuperviseEvery)) freshness_.OnRestore();
    Excuse();
    Supervise();
    freshness_.Check(context_.Now());
    context_.world().After(kSuperviseEvery, [this] { Tick(); });
  }

  sim::Host& HostOf(const Site::Node& node) const {
    sim::World& world = context_.world();
    const std::vector<sim::HostId> ids = world.host_ids();
    return world.host(*std::ranges::find_if(
        ids, [&](sim::HostId id) { return world.host(id).name() == node.name; }));
  }

  // The programs of a server that is taken out of service move to another node.
  void Supervise() {
    const Site& site = context_.sites[0];
    std::vector<Site::Node> nodes = site.servers;
    nodes.insert(nodes.end(), site.agents.begin(), site.agents.end());
    for (Process& process : processes_) {
      if (!site.Has(process.node.http.host)) {
        process.host->Kill();
        process.node = nodes[(first_node_ + process.machine) % nodes.size()];
      }
      const sim::Host& node = HostOf(process.node);
      const bool rests = context_.stop && !recovering_;
      if (rests || process.boot_id != node.boot_id()) process.host->Kill();
      process.boot_id = node.boot_id();
      if (!rests && node.powered() && !process.host->running()) Start(process);
    }
  }

  void Start(const Process& process) {
    Context::StartClients(
        *process.host, "application", std::size(kApplicationPrograms),
        [this, process](const env::Env& env, size_t i) {
          const ApplicationProgram& program = kApplicationPrograms[i];
          program.run({env, context_, holders_, freshness_, program.name,
                       absl::StrCat(program.name, "-", process.machine), process.node});
        });
  }

  void AwaitRecovery() {
    context_.Phase("applications recover");
    const Duration began = context_.Now();
    const uint64_t next_version = freshness_.latest() + 1;
    const auto missing = [&]() -> std::string {
      size_t watchers = 0;
      for (const ApplicationProgram& program : kApplicationPrograms) {
        if (program.role == kWatcher) watchers += processes_.size();
        if (program.role == kHolder && !holders_.TakenSince(program.name, began))
          return absl::StrCat("nobody has taken ", program.name);
      }
      const size_t behind = watchers - freshness_.CountWith(next_version);
      return behind == 0 ? "" : absl::StrCat(behind, " watchers lack version ", next_version);
    };
    recovering_ = true;
    const Duration end = began + kApplicationsRecover;
    while (!context_.failed() && context_.Now() < end && !missing().empty())
      context_.world().RunFor(kSuperviseEvery);
    if (context_.failed() || missing().empty()) return;
    context_.findings.Report("liveness", absl::StrCat("after ", ToSeconds(kApplicationsRecover),
                                                      " s without faults ", missing()));
  }

  Context& context_;
  const uint64_t first_node_;
  ActingHolders holders_{context_.restores, context_.findings};
  WatchFreshness freshness_{context_.findings};
  std::vector<Process> processes_;

  // By the active faults.
  std::set<std::string> suspended_, impaired_;  // nodes
  bool wrong_clock_ = false;
  bool only_majority_ = false;  // is healed

  Index configuration_;
  std::map<NodeId, std::string> addresses_;  // of all servers so far
  std::set<NodeId> retired_;
  bool recovering_ = false;
  bool ended_ = false;
};

}  // namespace

WorkloadType Applications() {
  return {.name = "application",
          .usual = 3,
          .needs = kPrimary,
          .settings = {{.name = "applications", .most = kApplicationMachinesMax}},
          .invariants = {{ActingHolders::kName, true}, {WatchFreshness::kName, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t machines = context.experiment.Get("applications");
            if (machines == 0) return nullptr;
            return std::make_unique<ApplicationWorkload>(context, machines);
          }};
}

}  // namespace konsul::workloads
