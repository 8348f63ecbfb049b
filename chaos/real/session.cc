#include "chaos/real/session.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "chaos/plan.h"
#include "chaos/real/machine_check.h"
#include "chaos/real/page.h"
#include "sim/workloads/runners.h"

namespace konsul::chaos::real {
namespace {

using Kind = Injection::Kind;
using Role = Member::Role;

constexpr Duration kBootLimit = 60s;
constexpr Duration kStopLimit = 30s;
constexpr Duration kClientTimeout = 2s;
constexpr Duration kSupervisionInterval = 50ms;
constexpr Duration kEventInterval = 5ms;
// The history and the recording are in memory.
constexpr size_t kOperationsMax = 2'000'000;

// Their oracles need to see inside the servers.
const char* const kSimulatorOnly[] = {
    "configuration-safety", "durability", "leader-completeness", "log-matching",
    "monotonicity",         "quorums",    "state-digest",        "state-machine-safety"};

std::vector<std::string> NamesOf(const Target& cluster, Role role) {
  std::vector<std::string> names;
  for (const Member& member : cluster.members()) {
    if (member.role == role && member.datacenter == 0) names.push_back(member.name);
  }
  return names;
}

}  // namespace

Session::Session(const env::Env& env, Target& cluster, const Options& options)
    : cluster_(cluster),
      experiment_(cluster.experiment()),
      options_(options),
      stage_(env, cluster, options.seed),
      context_(stage_, experiment_, findings_, no_oracles_, ""),
      director_(experiment_, stage_.Fork("chaos")),
      leases_(stage_, cluster),
      monitor_(stage_, cluster, findings_, recorder_),
      began_(env.clock.WallNow()) {
  for (const Fault& fault : experiment_.faults)
    effects_.push_back({.fault = fault.name, .unit = "nodes that can take it"});
  BeginRecording(recorder_, stage_, cluster);
  context_.recorder = &recorder_;
  context_.timeout = experiment_.pins.client_timeout.value_or(kClientTimeout);

  context_.token = cluster.token();
  context_.key_prefix = cluster.key_prefix();
  context_.execute = [this](const env::Env&, const Probe& probe) {
    return cluster_.Execute(probe);
  };
  context_.in_use = {"election-safety"};
  DescribeSites();
  context_.auditor = &context_.AddClientHost("auditor");
  workloads_ = workloads::MakeWorkloads(context_);
  steady_state_.emplace(context_);
}

Session::~Session() { stage_.KillAll(); }

void Session::DescribeSites() {
  context_.sites.resize(experiment_.datacenters.size());
  for (const Member& member : cluster_.members()) {
    if (member.role == Role::kClient) continue;
    workloads::Site& site = context_.sites[member.datacenter];
    (member.role == Role::kServer  ? site.servers
     : member.role == Role::kAgent ? site.agents
                                   : site.programs)
        .push_back({member.name, member.http});
    if (member.role == Role::kAgent && member.datacenter == 0)
      context_.agents.push_back({.name = member.name, .http = member.http});
  }
  for (workloads::Site& site : context_.sites) {
    for (const auto& node : site.agents.empty() ? site.servers : site.agents)
      site.entrances.push_back(node.http);
  }
  context_.servers = context_.sites[0].entrances;
}

void Session::Phase(const char* name) {
  context_.Phase(name);
  if (options_.progress) options_.progress(name);
}

void Session::Abort(const std::string& why) {
  if (!finished_) findings_.Report(checkers::kAborted, why);
}

void Session::Drive() {
  fiber::Group supervisor(stage_.control().scheduler);
  supervisor.Spawn("supervisor", [this] { Supervise(); });
  if (!failed()) Boot();
  if (!failed() && !experiment_.execution.probes.empty()) Phase("steady state");
  steady_state_->CheckBefore();
  if (!failed()) FaultPhase();
  Heal();
  if (!failed()) AwaitRecovery();
  steady_state_->CheckAfter();
  for (const auto& workload : workloads_) {
    if (!failed()) workload->Settle();
  }
  for (const auto& workload : workloads_) {
    if (!failed()) workload->Inspect();
  }
  finished_ = true;
  supervisor.Cancel();
  stage_.KillAll();
  leases_.EndAll();
  // Each lease keeps to its own deadline.
  stage_.RunUntilTrue([this] { return leases_.healed(); }, 1h);
  stage_.Fail(leases_.status());
  cleaned_up_ = cluster_.CleanUp();
}

void Session::Supervise() {
  const Execution& execution = experiment_.execution;
  do {
    stage_.Fail(cluster_.Supervise(effects_, findings_));
    stage_.Fail(leases_.status());
    if (failed()) continue;
    if (const std::string why = HostCondition(execution, options_.directory); !why.empty())
      Abort(why);
    if (stage_.Now() > execution.real.timeout)
      Abort("the run exceeded real.timeout, " + FormatDuration(execution.real.timeout));
    if (context_.history.operations().size() + context_.replicated.operations().size() >
        kOperationsMax) {
      Abort(absl::StrCat("the clients made more than ", kOperationsMax,
                         " requests; lower the rate or the duration"));
    }
    recorder_.OnFindings(findings_.list());
  } while (stage_.control().Sleep(kSupervisionInterval).ok());
}

void Session::Boot() {
  Phase("start");
  stage_.Fail(cluster_.Start());
  monitor_.Start();
  const auto missing = [this] {
    const std::string node = monitor_.Unready();
    return node.empty() ? Missing({.acked_write = false, .logs_equal = false})
                        : node + " is not ready";
  };
  const Duration limit = cluster_.attached() ? experiment_.liveness.within : kBootLimit;
  if (!stage_.RunUntilTrue([&] { return failed() || missing().empty(); }, limit)) {
    findings_.Report(checkers::kInconclusive,
                     "the cluster is not healthy before the faults: " + missing());
  }
  if (failed()) return;
  booted_ = true;
  stage_.Fail(cluster_.StartPrograms());
  for (const Member& member : cluster_.members()) {
    if (member.role == Role::kClient) StartClient(member);
    if (member.role == Role::kServer && !cluster_.attached() && experiment_.defaults.fsync > 0s) {
      leases_.Begin(0, SyncLatency(member, experiment_.defaults.fsync), nullptr);
    }
  }
  for (const auto& workload : workloads_) workload->Begin();
}

void Session::StartClient(const Member& client) {
  sim::ClientHost& host = stage_.HostOf(client);
  if (host.running() || context_.stop) return;
  host.Start([this, &client](const env::Env& env) {
    workloads::RunClientPrograms(context_, env, client.datacenter, client.number - 1);
  });
}

checkers::Damage Session::DamageNow() const { return checkers::DamageOf(director_.Running()); }

void Session::FaultPhase() {
  Phase("faults");
  faults_began_ = stage_.Now();
  const Liveness& liveness = experiment_.liveness;
  checkers::Availability availability(NamesOf(cluster_, Role::kServer),
                                      NamesOf(cluster_, Role::kClient), liveness.progress,
                                      liveness.leaders_max, findings_, context_.timeout);
  const bool watched = liveness.progress > 0s;
  if (watched) availability.OnDamage(faults_began_, {});
  for (const auto& workload : workloads_) workload->BeginFaults();
  steady_state_->BeginWatching();
  monitor_.TakeElections();
  for (Duration now{}; now < experiment_.duration && !failed();
       now = stage_.Now() - faults_began_) {
    for (const size_t datacenter : monitor_.TakeElections()) {
      if (datacenter == 0) availability.OnLeader();
      for (const char* event : {"leader-elected", "turning-point"}) director_.OnEvent(event, now);
    }
    if (director_.next() <= now) {
      const std::vector<Injection> due = director_.Advance(now, monitor_.Nodes());
      for (const Injection& injection : due) Apply(injection);
      if (watched && !due.empty()) availability.OnDamage(stage_.Now(), DamageNow());
      for (const auto& workload : workloads_) workload->FaultsChanged(director_.Running());
    }
    availability.OnAckedWrite(context_.last_acked_write);
    availability.Check(stage_.Now());
    stage_.control().Sleep(std::min(kEventInterval, director_.next() - now)).IgnoreError();
  }
  steady_state_->EndWatching();
}

void Session::Apply(Injection injection) {
  // Explicit links may name spares, or nodes that a running cluster does not have.
  const auto absent = [this](const std::string& name) {
    return std::ranges::count(cluster_.members(), name, &Member::name) == 0;
  };
  std::erase_if(injection.links,
                [&](const Link& link) { return absent(link.from) || absent(link.to); });
  if (options_.progress)
    options_.progress(std::string(absl::StripAsciiWhitespace(Summarize(injection))));
  if (injection.kind == Kind::kSkipped) return;
  Effect& effect = effects_[injection.fault_number];
  stage_.Fail(cluster_.Apply(injection, effect));
  const bool ends = injection.kind == Kind::kEnd || injection.kind == Kind::kRestart;
  for (const std::string& name : injection.targets) {
    const Member& member = cluster_.member(name);
    if (member.role != Role::kClient || !std::holds_alternative<PodChaos>(injection.body)) continue;
    effect.unit = "running nodes hit";
    effect.count += ends ? 0 : 1;
    ends ? StartClient(member) : stage_.HostOf(member).Kill();
  }
  if (ends) return leases_.End(injection.id);
  ++effect.injections;
  if (!cluster_.attached() && InjectedFromOutside(injection.kind)) return;
  for (AgentFault& fault :
       AgentFaultsOf(injection, cluster_, experiment_.duration - injection.at)) {
    leases_.Begin(injection.id, std::move(fault), &effect);
  }
}

void Session::Heal() {
  if (!booted_) return;
  Phase("healing");
  for (const Injection& injection : director_.Heal(stage_.Now() - faults_began_)) Apply(injection);
  for (const auto& workload : workloads_) workload->FaultsChanged({});
}

std::string Session::Missing(const checkers::LivenessRequirements& required) const {
  for (size_t d = 0; d < experiment_.datacenters.size(); ++d) {
    checkers::LivenessView view = monitor_.View(d);
    for (const auto& workload : workloads_) {
      if (d == 0) workload->AddTo(view);
    }
    const std::string missing = WhatIsMissing(view, required);
    if (!missing.empty()) return absl::StrCat("in ", experiment_.datacenters[d].name, " ", missing);
  }
  return "";
}

bool Session::AwaitWorking(const std::string& when) {
  const Liveness& liveness = experiment_.liveness;
  // Logs grow while clients write, and a running cluster has clients of its own.
  const checkers::LivenessRequirements required{
      liveness.leader, liveness.acked_write,
      liveness.logs_equal && context_.stop && !cluster_.attached()};
  context_.Checks("liveness");
  if (!stage_.RunUntilTrue([&] { return failed() || Missing(required).empty(); },
                           liveness.within)) {
    findings_.Report("liveness", when + Missing(required));
  }
  return !failed();
}

void Session::AwaitRecovery() {
  for (const auto& workload : workloads_) workload->Healed(/*all=*/true);
  if (!AwaitWorking(FormatDuration(experiment_.liveness.within) + " after healing, ")) return;
  context_.stop = true;
  Phase("final checks");
  const auto runs = [this](const Member& member) {
    return member.role == Role::kClient && stage_.HostOf(member).running();
  };
  stage_.RunUntilTrue([&] { return failed() || std::ranges::none_of(cluster_.members(), runs); },
                      kStopLimit);
  AwaitWorking("long after the last write, ");
}

RunResult Session::Judge() {
  RunResult out{.world = World::kReal, .seed = options_.seed, .elapsed = stage_.Now()};
  for (const auto& workload : workloads_) {
    if (!failed()) workload->Judge();
  }
  workloads::Summary summary;
  for (const auto& workload : workloads_) workload->Summarize(summary);
  if (const uint64_t keys = summary.probes["keys-undecided"]; keys > 0) {
    findings_.Report(checkers::kInconclusive,
                     absl::StrCat("the linearizability of ", keys,
                                  " keys could not be decided; use more keys or a lower rate"));
  }
  if (!failed()) {
    out.measurements = workloads::JudgeObjectives(context_, director_.record(), faults_began_);
  }
  out.findings = findings_.list();
  out.checked = workloads::CheckedInvariants(context_);
  for (const char* name : kSimulatorOnly) {
    if (experiment_.Checks(name)) out.unchecked.emplace_back(name);
  }
  out.backend = cluster_.backend();
  out.schedule = director_.record();
  out.effects = effects_;
  out.history = context_.history;
  out.clients = context_.clients();
  // A node that cannot start is an error of the setup, not a result.
  const std::string first = out.findings.empty() ? "" : out.findings[0].oracle;
  if ((first == "server-exit" && !booted_) || (first == "program-exit" && out.schedule.empty())) {
    stage_.Fail(absl::FailedPreconditionError(std::exchange(out.findings, {})[0].text));
  }
  if (!stage_.status().ok() && std::ranges::none_of(out.findings, &IsViolation)) {
    out.verdict = Verdict::kError;
    out.reason = std::string(stage_.status().message());
  }
  // The swarm leaves some faults out on purpose, but must leave one in.
  std::erase_if(out.effects, [&](const Effect& each) {
    const auto fault = std::ranges::find(experiment_.faults, each.fault, &Fault::name);
    return director_.swarmed_out(static_cast<size_t>(fault - experiment_.faults.begin()));
  });
  if (out.effects.empty() && !effects_.empty()) {
    out.findings.push_back({checkers::kInconclusive,
                            "the swarm of this seed leaves out every fault; use another seed"});
  }
  Conclude(out, /*require_effects=*/true);
  out.effects = effects_;
  if (!cleaned_up_.ok()) {
    if (out.verdict == Verdict::kPass) out.verdict = Verdict::kError;
    out.reason = absl::StrCat(cleaned_up_.message(), out.reason.empty() ? "" : "; ", out.reason);
  }
  out.page = MakePage(recorder_, context_, cluster_, options_, out, began_, faults_began_);
  return out;
}

}  // namespace konsul::chaos::real
