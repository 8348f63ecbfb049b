#include "sim/cluster/run.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/checkers/liveness.h"
#include "sim/cluster/situation.h"

namespace konsul::cluster {
namespace {

constexpr Duration kSlowSetUp = 30s;
constexpr Duration kBootLimit = 60s;
constexpr Duration kSupervisorDelay = 500ms;
constexpr Duration kStopLimit = 30s;
// A server goes on with a restore whose client is gone.
constexpr Duration kRestoreEnds = 20s;
// An agent with a new ID replaces its former node after 20 s, and retries its sync within 10 s.
constexpr Duration kAgentReplaced = 30s;
// How long a cluster that may be ruined is watched after the heal.
constexpr Duration kRuinedRunTime = 10s;
// Between two looks at whether the cluster works again.
constexpr Duration kPollInterval = 20ms;
// Between two looks at whether it works while something is broken.
constexpr Duration kAvailabilityInterval = 250ms;

std::vector<std::string> NamesOf(const char* prefix, uint32_t count) {
  std::vector<std::string> names;
  for (uint32_t i = 1; i <= count; ++i) names.push_back(absl::StrCat(prefix, i));
  return names;
}

std::deque<Oracles> MakeOracles(size_t datacenters, checkers::Findings& findings) {
  std::deque<Oracles> all;
  while (all.size() < datacenters) all.emplace_back(findings);
  return all;
}

}  // namespace

Run::Run(const chaos::Experiment& experiment, const RunOptions& options)
    : experiment_(experiment),
      options_(options),
      oracles_(MakeOracles(experiment.datacenters.size(), findings_)),
      world_(options.seed),
      tunables_(DrawTunables(experiment, world_.Fork("tunables"))),
      context_(stage_, experiment, findings_, oracles_[0].all, options.scratch),
      cluster_(world_, experiment, tunables_, oracles_, context_),
      provisioner_(world_, cluster_,
                   [this](chaos::Injection done) {
                     done.at = world_.now() - faults_began_;
                     world_.Note(sim::HostId(0), HashContent(done.why), chaos::Describe(done));
                     director_.Note(std::move(done));
                   }),
      injector_(world_, cluster_, copies_, experiment, tunables_),
      director_(experiment, world_.Fork("chaos")),
      availability_(NamesOf("n", experiment.datacenters[0].servers),
                    NamesOf("c", experiment.datacenters[0].clients), experiment.liveness.progress,
                    experiment.liveness.leaders_max, findings_, tunables_.client_timeout) {
  context_.recorder = options.recorder;
  context_.timeout = tunables_.client_timeout;
  context_.provisioner = &provisioner_;
  context_.auditor = &context_.AddHost("auditor");
  workloads_ = workloads::MakeWorkloads(context_);
  for (const checkers::ServerOracle* oracle : oracles_[0].servers.all()) {
    for (const checkers::Invariant& each : oracle->invariants())
      context_.in_use.push_back(each.name);
  }
  steady_state_.emplace(context_);
  if (context_.may_be_ruined())
    findings_.Ignore("liveness", "with damage: anywhere, the cluster may never work again");
  for (const auto& workload : workloads_) cluster_.Configure(*workload);
  PrepareScript();
  if (options.recorder != nullptr) BeginRecord();
  world_.SetTraceSink(TraceSink(options));
  world_.network().options() = tunables_.network;
  for (Oracles& oracles : oracles_) oracles.recorder = options.recorder;
  for (size_t i = 0; i < kBuggifySites; ++i) {
    world_.buggify().Arm(static_cast<BuggifySite>(i), tunables_.buggify[i], world_.Fork("buggify"));
  }
  for (const sim::HostId id : world_.host_ids()) ForwardLog(world_.host(id));
  injector_.Connect();
  if (options.until_event > 0) world_.StopAtEvent(options.until_event);
}

void Run::ForwardLog(sim::Host& host) {
  host.log().SetLevel(options_.log_level);
  host.log().SetSink(LogSink(options_));
  if (options_.recorder != nullptr) options_.recorder->NameHost(host.id(), host.name());
}

Report Run::Execute() {
  const probe::Scope counting(rare_paths_);
  world_.SetAfterStep([this](sim::HostId host) { AfterStep(host); });
  Boot();
  steady_state_->CheckBefore();
  if (!failed()) FaultPhase();
  if (!failed()) Heal();
  if (!context_.may_be_ruined()) steady_state_->CheckAfter();
  for (const auto& workload : workloads_) {
    if (!failed()) workload->Settle();
  }
  for (const auto& workload : workloads_) {
    if (!failed()) workload->Inspect();
  }
  if (!failed()) script_ == nullptr ? CheckResources() : RunScript();
  if (!failed()) RebuildStates();
  if (!world_.AtLastEvent()) Judge();
  world_.SetAfterStep(nullptr);
  EndRecord();
  return MakeReport();
}

Report Run::ReportOfFailedCheck(const std::string& text) {
  // The server whose fiber failed the check; none when it was a check of the simulator itself.
  std::string whose;
  for (const sim::HostId id : world_.host_ids()) {
    const sim::Host& host = world_.host(id);
    if (host.in_fibers()) whose = absl::StrCat(host.name(), ": ");
  }
  Fail("invariant", absl::StrCat(whose, text));
  EndRecord();
  return MakeReport();
}

void Run::Fail(const std::string& oracle, const std::string& text) {
  findings_.Report(oracle, text);
  RecordFindings();
}

void Run::Boot() {
  cluster_.StartServers();
  cluster_.StartClients();
  for (const auto& workload : workloads_) workload->Begin();
  context_.begun = true;
  if (tunables_.faults_from_the_start) return;
  const auto elected = [](const Oracles& dc) {
    return dc.servers.elections.terms_with_leader() > 0;
  };
  const bool led = world_.RunUntilTrue(
      [&] { return failed() || std::ranges::all_of(oracles_, elected); }, kBootLimit);
  if (!led && !failed()) Fail("liveness", absl::StrCat("the cluster does not form: ", Missing()));
}

void Run::FaultPhase() {
  faults_began_ = world_.now();
  context_.Phase("faults");
  injecting_ = true;
  injector_.BeginFaults();
  ArmDirector();
  for (const auto& workload : workloads_) workload->BeginFaults();
  if (experiment_.liveness.progress > Duration::zero()) {
    availability_.OnDamage(context_.Now(), DamageNow());
    WatchAvailability();
  }
  steady_state_->BeginWatching();
  world_.RunFor(experiment_.duration);
  steady_state_->EndWatching();
  availability_.Stop();
  injecting_ = false;
}

checkers::Damage Run::DamageNow() {
  checkers::Damage damage = checkers::DamageOf(director_.Running());
  for (const auto& server : cluster_.servers()) {
    if (server->broken()) damage.hosts.insert(server->name());
  }
  return damage;
}

void Run::WatchAvailability() {
  if (!injecting_) return;
  availability_.OnAckedWrite(context_.last_acked_write);
  availability_.Check(context_.Now());
  context_.Checks("liveness");
  if (failed()) return world_.Stop();
  world_.After(kAvailabilityInterval, [this] { WatchAvailability(); });
}

void Run::ArmDirector() {
  const Duration next = director_.next();
  if (next >= armed_for_) return;
  armed_for_ = next;
  // Behind whatever else happens at that moment, however early this was known: a fault that follows
  // an event at once, and the same fault in a schedule that was known from the start, come alike.
  const sim::Time at = faults_began_ + next;
  world_.AtUnrecorded(at, [this, at] { world_.AtUnrecorded(at, [this] { InjectDueFaults(); }); });
}

void Run::InjectDueFaults() {
  armed_for_ = Duration::max();
  if (!injecting_) return;
  const Duration now = world_.now() - faults_began_;
  if (director_.next() <= now) {
    bool changed = false;
    for (const chaos::Injection& injection : director_.Advance(now, cluster_.Inventory())) {
      matrix_.Note(injection, cluster_);
      evidence_.Note(injection);
      injector_.Apply(injection);
      changed = changed || injection.kind != chaos::Injection::Kind::kSkipped;
    }
    const bool asked = experiment_.liveness.progress > Duration::zero();
    if (changed && asked) availability_.OnDamage(context_.Now(), DamageNow());
    for (const auto& workload : workloads_) workload->FaultsChanged(director_.Running());
  }
  ArmDirector();
}

void Run::NotifyDirector(const char* event, size_t times) {
  if (!injecting_ || times == 0) return;
  for (size_t i = 0; i < times; ++i) director_.OnEvent(event, world_.now() - faults_began_);
  ArmDirector();
}

void Run::AfterStep(sim::HostId host) {
  for (const auto& server : cluster_.servers()) {
    if (server->host().id() == host) server->meter().AfterStep();
  }
  HandleExits();
  // Early elections can end every term before a request to another datacenter returns.
  if (!context_.begun && context_.Now() > kSlowSetUp) world_.buggify().DisarmAll();
  if (options_.on_situation) ReportSituation();
  const size_t datacenter = workloads::DatacenterOf(world_.host(host));
  Oracles& oracles = oracles_[datacenter];
  const size_t leaders = oracles.TakeNewLeaders();
  for (size_t i = 0; i < leaders && datacenter == 0; ++i) availability_.OnLeader();
  const size_t configurations = oracles.TakeNewConfigurations();
  const size_t snapshots = oracles.TakeNewSnapshots();
  NotifyDirector("leader-elected", leaders);
  NotifyDirector("membership-changes", configurations);
  NotifyDirector("snapshot-begins", snapshots);
  NotifyDirector("turning-point", leaders + configurations + snapshots);
  if (!failed()) return;
  RecordFindings();
  world_.Stop();
}

void Run::ReportSituation() {
  const uint64_t situation = SituationOf(cluster_);
  if (std::exchange(situation_, situation) != situation) options_.on_situation(situation);
}

void Run::HandleExits() {
  for (auto& server : cluster_.servers()) {
    const absl::Status lost = server->TakeDataLoss();
    if (!lost.ok() && !server->damaged()) {
      Fail("durability",
           absl::StrCat(server->name(), " lost what nobody damaged: ", lost.ToString()));
      return;
    }
    const std::optional<absl::Status> exit = server->TakeExit();
    if (!exit.has_value()) continue;
    if (absl::IsDataLoss(*exit) && server->damaged()) {
      // Exactly what it has to do. Whoever has no operator does without it from now on.
      ++probes_["refused-damaged-disk"];
      server->Break();
      continue;
    }
    if (exit->ok() && server->asked_to_stop()) {
      ++probes_["stopped-gracefully"];
      // By itself, after it has left its cluster.
      if (!injector_.stopping().contains(server->name()))
        world_.After(kSupervisorDelay, [&server] { server->Start(); });
      continue;
    }
    if (exit->ok() || !server->excused()) {
      Fail("server-exit", absl::StrCat(server->name(), " ended by itself: ",
                                       exit->ok() ? "without an error" : exit->ToString()));
      return;
    }
    ++probes_["gave-up-after-disk-error"];
    world_.After(kSupervisorDelay, [&server] { server->Start(); });
  }
}

std::string Run::Missing() {
  for (size_t d = 0; d < cluster_.datacenters(); ++d) {
    const std::string missing = Missing(d);
    if (missing.empty()) continue;
    if (cluster_.datacenters() == 1) return missing;
    return absl::StrCat("in ", experiment_.datacenters[d].name, " ", missing);
  }
  return "";
}

std::string Run::Missing(size_t datacenter) {
  checkers::LivenessView view;
  for (const auto& server : cluster_.servers(datacenter)) {
    if (!server->deployed() || apart_.contains(server->name())) continue;
    // Without an operator nobody replaces a damaged server, so it is not waited for.
    if (server->broken() && (datacenter > 0 || !experiment_.has_operator())) continue;
    view.servers.push_back({server->name(), server->serving(), server->observer().leads(),
                            server->observer().applied()});
  }
  for (const auto& workload : workloads_) {
    if (datacenter == 0) workload->AddTo(view);
  }
  const chaos::Liveness& required = experiment_.liveness;
  // Logs grow while clients write, so they are compared once the clients have stopped.
  return WhatIsMissing(view, {.leader = required.leader,
                              .acked_write = required.acked_write,
                              .logs_equal = required.logs_equal && context_.stop});
}

bool Run::AwaitWorking(const std::string& when) {
  const sim::Time limit = world_.now() + experiment_.liveness.within;
  while (!failed() && world_.now() < limit && !Missing().empty()) {
    context_.Checks("liveness");
    world_.RunFor(kPollInterval);
  }
  if (failed()) return false;
  const std::string missing = Missing();
  if (missing.empty()) return true;
  // At a few entries per round trip, clients can keep the log growing as fast as a new server
  // receives it. That server must become a voter once they have stopped.
  const raft::Options& raft = tunables_.raft.front();
  const bool throttled =
      raft.inflight_max <= 2 && (raft.append_entries_max <= 2 || raft.append_bytes_max == 1);
  if (throttled && !context_.stop && missing.ends_with(" is no voter")) return true;
  Fail("liveness", absl::StrCat(when, missing));
  return false;
}

void Run::Heal() {
  world_.Note(sim::HostId(0), 0, "heal");
  for (const chaos::Injection& injection : director_.Heal(world_.now() - faults_began_)) {
    evidence_.Note(injection);
    injector_.Apply(injection);
  }
  injector_.HealEverything();
  const Duration stop_limit = kStopLimit + injector_.slowest_sync();
  if (!injector_.stopping().empty())
    world_.RunUntilTrue([this] { return failed() || injector_.stopping().empty(); }, stop_limit);
  if (!failed() && !injector_.stopping().empty()) {
    Fail("liveness", absl::StrCat("after ", ToSeconds(stop_limit), " s without faults ",
                                  injector_.stopping().begin()->first, " has not shut down"));
  }
  for (const auto& workload : workloads_) workload->FaultsChanged({});
  if (experiment_.liveness.core_first && !experiment_.blast_radius.damage_anywhere) HealCore();
  if (failed()) return;
  context_.Phase("all is healed");
  if (experiment_.blast_radius.damage_anywhere) {
    // Whether it works again depends on what was damaged; that nobody errs does not.
    world_.RunFor(std::min<Duration>(experiment_.liveness.within, kRuinedRunTime));
    return;
  }
  for (const auto& workload : workloads_) workload->Healed(/*all=*/true);
  if (!AwaitWorking(
          absl::StrCat("after ", ToSeconds(experiment_.liveness.within), " s without faults "))) {
    return;
  }
  context_.stop = true;
  context_.Phase("clients stop");
  world_.RunUntilTrue([this] { return failed() || cluster_.AllClientsEnded(); }, kStopLimit);
  if (!context_.restorer.empty()) world_.RunUntilTrue([this] { return failed(); }, kRestoreEnds);
  if (injector_.agent_lost_its_id())
    world_.RunUntilTrue([this] { return failed(); }, kAgentReplaced);
  while (!failed() && context_.Now() < context_.disturbed_until) world_.RunFor(kPollInterval);
  AwaitWorking("long after the last write ");
}

void Run::Judge() {
  // What an oracle saw while the run went on says more than its consequences.
  for (const auto& workload : workloads_) {
    if (!failed()) workload->Judge();
  }
  if (!failed())
    measurements_ =
        workloads::JudgeObjectives(context_, director_.record(), Duration(faults_began_.ns));
  for (const checkers::Finding& finding : findings_.list()) {
    world_.Note(sim::HostId(0), HashContent(finding.text), finding.text);
  }
  // The answers that clients got are part of what must repeat exactly.
  for (const checkers::History* history : {&context_.history, &context_.replicated}) {
    for (const checkers::Operation& op : history->operations()) {
      world_.Note(sim::HostId(0), HashContent(Describe(op)), "operation");
    }
  }
}

}  // namespace konsul::cluster
