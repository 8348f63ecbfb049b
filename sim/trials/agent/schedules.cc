// Runs the checker against peers of random speed and health while checks are added, replaced,
// updated and removed, and the agent restarts. A model of docs/reference/api/agent.md predicts when
// each check runs or expires, its status and results, and when a critical service is deregistered.
#include <algorithm>
#include <memory>

#include "core/agent/checker.h"
#include "sim/trials/agent/support.h"

namespace konsul::sim::agent_trials {
namespace {

using agent::CheckDefinition;
using agent::Checker;

constexpr int kEpisodes = 12, kSteps = 150;
constexpr Duration kGrain = 5us;  // simulated timers may be a microsecond late
constexpr Instant kNever = Instant::Never();

struct Modelled {
  CheckDefinition definition;
  std::string status, output;
  std::vector<std::string> results;  // all, the oldest first
  Instant critical_since = kNever, expires = kNever;
  Instant earliest = kNever, latest = kNever;  // for the next run
  uint64_t generation = 0;
  uint64_t streak = 0;  // of failures or of other results; 0 before the first
  bool failed = false, heard = true;
};

class Episode final : Generator, env::Programs {
 public:
  Episode(TrialRun& run, const env::Env& env) : Generator(run), env_(env) {}
  ~Episode() override { Stop(); }

  void Steps() {
    Start(std::nullopt);
    for (int i = 0; i < kSteps && run_.ok(); ++i) {
      // Steps fall just after an expiry, never on it.
      Sleep(AnyTime({0s, 500ms, 1s, 2s}) + 2 * kGrain);
      const auto expires_now = [this](const auto& each) {
        return each.second.expires >= Now() - kGrain && each.second.expires <= Now() + kGrain;
      };
      while (std::ranges::any_of(checks_, expires_now)) Sleep(kGrain);
      Expire();
      Compare();
      const std::string id = Any({"a", "b", "c", "d"});
      const uint64_t step = Below(20);
      if (step < 6) Define(id);
      if (step == 6) Drop(id);
      if (step == 7) Restart();
      if (step >= 8 && step < 14) Report(id);
      if (step == 14) Race(id);
      if (step == 15) Put(Any({"", "s", "t"}), false);
    }
  }

  // More scripts than may run at once.
  void Crowd() {
    crowded_ = true;
    Start(std::nullopt);
    for (size_t i = 0; i < Checker::kScriptsMax + 8; ++i) {
      const std::string id = absl::StrCat(i);
      Add({.id = id, .args = {id}, .interval = 1s}, false);
      checks_[id].latest = kNever;
    }
    Add({.id = "grpc", .grpc = "a:1/grpc", .interval = 1s}, false);
    Put("", false);
    Sleep(2s);
    run_.Expect(scripts_ == Checker::kScriptsMax, "check-limit", scripts_, " scripts run at once");
    for (const auto& [id, check] : checks_) {
      if (check.earliest == kNever || id == "grpc") continue;
      Drop(std::string(id));  // it waits
      break;
    }
    for (const auto& [id, check] : checks_) {
      if (check.earliest != kNever || id == "grpc") continue;
      Drop(std::string(id));  // it runs
      break;
    }
    Sleep(kGrain);
    run_.Expect(scripts_ == Checker::kScriptsMax, "check-limit", "a free slot is not used");
    Sleep(5s);
    Compare();
    for (const auto& [id, check] : checks_)
      run_.Expect(!check.results.empty(), "check-fairness", id, " has not had its turn");
  }

  void LargeOutputs() {
    output_max_ = 1 << 20;
    Start(std::nullopt);
    for (int i = 0; i < 9; ++i) Add({.id = absl::StrCat(i), .ttl = 1h}, false);
    Put("", false);
    for (const auto& [id, check] : checks_)
      checker_->Hear(id, "passing", std::string(output_max_, 'o')).IgnoreError();
    size_t bytes = 0;
    for (const agent::TtlState& each : checker_->SaveTtls().checks) bytes += each.output.size();
    run_.Expect(bytes == 8 << 20, "ttl-limit", bytes, " bytes of output are saved");
  }

 private:
  Instant Now() const { return env_.clock.Now(); }
  void Sleep(Duration time) const { env_.Sleep(time).IgnoreError(); }

  void Start(const std::optional<agent::TtlStates>& saved) {
    state_ = std::make_unique<agent::LocalState>(
        env_.clock, env_.scheduler, agent::Self{.node = kNode, .output_max = output_max_});
    agent::Means means{.programs = this, .programs_of_clients = true};
    means.grpc = [this](auto&, auto&, auto&, absl::string_view id, Instant) {
      const bool fails = OneIn(2);
      KONSUL_RETURN_IF_ERROR(
          Serve(std::string(id), fails ? "critical" : "passing",
                fails ? "down" : absl::StrCat("gRPC check a:1/", id, ": success")));
      return fails ? absl::UnavailableError("down") : absl::OkStatus();
    };
    probe_ = std::make_unique<agent::Probe>(env_, means, *state_, catalog_);
    checker_ = std::make_unique<Checker>(env_, *state_, *probe_,
                                         [this](const std::string& id) { Deregister(id); });
    for (const char* service : {"", "s", "t"}) Put(service, true);
    if (saved) checker_->RestoreTtls(*saved);
    fibers_ = std::make_unique<fiber::Group>(env_.scheduler);
    fibers_->Spawn("checker", [this] {
      checker_->Run();
      run_.Expect(running_ == 0, "check-shutdown", running_, " checks outlive the checker");
    });
  }
  void Stop() {
    const Instant began = Now();
    for (auto& [id, check] : checks_) check.generation = 0;
    stopping_ = true;
    fibers_.reset();
    stopping_ = false;
    run_.Expect(Now() == began, "check-shutdown", "the checker waits for its checks");
    checker_.reset();
    paused_.clear();
  }

  absl::StatusOr<env::ProgramEnd> Run(const std::vector<std::string>& words, size_t, Instant,
                                      const env::ProgramOptions&) override {
    constexpr const char* kByCode[] = {"passing", "warning", "critical", "critical"};
    const env::ProgramEnd end{static_cast<int>(Below(4)), std::string(Below(3) * 150, 'o')};
    ++scripts_;
    const absl::Status status = Serve(words[0], kByCode[end.code], end.output);
    --scripts_;
    if (!status.ok()) return status;
    return end;
  }

  // One run of a check.
  absl::Status Serve(const std::string& id, const std::string& found, const std::string& output) {
    if (stopping_) return absl::CancelledError("");
    const Instant began = Now();
    const auto it = checks_.find(id);
    if (!run_.Expect(it != checks_.end() && began >= it->second.earliest, "check-schedule", id,
                     " runs before it is due"))
      return absl::CancelledError("");
    run_.Expect(began <= it->second.latest + kGrain, "check-schedule", id, " runs late");
    it->second.earliest = it->second.latest = kNever;
    const uint64_t generation = it->second.generation;
    ++running_;
    const absl::Status slept = env_.Sleep(crowded_ ? 2500ms : AnyTime({1ms, 300ms, 2500ms}));
    --running_;
    const bool current = checks_.contains(id) && checks_[id].generation == generation;
    run_.Expect(current ? slept.ok() : !slept.ok() || Now() == withdrawn_, "check-cancellation", id,
                current ? " is cancelled" : " runs on after it was replaced");
    // A response may arrive together with the cancellation.
    if (!current) return stopping_ || OneIn(2) ? slept : absl::OkStatus();
    Modelled& check = checks_[id];
    const CheckDefinition& definition = check.definition;
    const bool failed = found == "critical";
    check.streak = check.streak == 0 ? 100 : failed == check.failed ? check.streak + 1 : 1;
    check.failed = failed;
    const uint64_t needed =
        failed ? definition.failures_before_critical : definition.success_before_passing;
    Record(check, found, check.streak >= needed ? found : check.status, output, Now());
    check.earliest = std::max(began + definition.interval, Now());
    check.latest = crowded_ && id != "grpc" ? kNever : check.earliest;
    return absl::OkStatus();
  }

  void Record(Modelled& check, const std::string& found, const std::string& status,
              const std::string& output, Instant at) const {
    const uint64_t own = check.definition.output_max;
    check.output = output.substr(0, own == 0 ? output_max_ : std::min(own, output_max_));
    check.results.push_back(found + " " + check.output.substr(0, 256));
    if (status != check.status) check.critical_since = status == "critical" ? at : kNever;
    check.status = status;
    check.heard = true;
  }
  static std::string Expired(const std::string& last) {
    return last.empty() ? "TTL expired"
                        : "TTL expired (last output before timeout follows): " + last;
  }
  void Expire() {
    for (auto& [id, check] : checks_) {
      if (check.expires >= Now()) continue;
      Record(check, "critical", "critical", Expired(check.output),
             std::exchange(check.expires, kNever));
    }
  }

  Instant DeregistrationOf(const std::string& service) {
    Instant due = kNever;
    for (const auto& [id, check] : checks_) {
      if (check.definition.service_id == service && check.definition.deregister_after > 0s)
        due = std::min(due, check.critical_since + check.definition.deregister_after);
    }
    return paused_.contains(service) ? std::max(due, paused_[service]) : due;
  }
  // May fail, as on a full disk; it is then retried after five seconds.
  void Deregister(const std::string& service) {
    if (stopping_) return;
    Expire();
    run_.Note("deregistration of ", service);
    run_.Expect(!service.empty() && DeregistrationOf(service) <= Now(), "check-deregistration",
                "service <", service, "> is not due");
    paused_[service] = Now() + 5s;
    if (OneIn(2)) return;
    paused_.erase(service);
    std::erase_if(checks_,
                  [&](auto& each) { return each.second.definition.service_id == service; });
    withdrawn_ = Now();
    state_->RemoveService(service);
  }

  void Compare() {
    run_.Expect(state_->checks().size() == checks_.size(), "check-state", "other checks exist");
    for (const auto& [id, check] : checks_) {
      std::string expected = check.status + " " + check.output, actual;
      for (size_t i = 1; i <= std::min<size_t>(check.results.size(), 10); ++i)
        expected += "|" + check.results[check.results.size() - i];
      if (const agent::LocalCheck* own = state_->FindCheck(id)) {
        actual = own->row.status + " " + own->row.output;
        for (const auto& each : own->results) actual += "|" + each.status + " " + each.output;
      }
      Same("check-state", id + " " + actual, id + " " + expected);
      run_.Expect(check.latest + kGrain >= Now(), "check-schedule", id, " is overdue");
    }
    for (const char* service : {"s", "t"})
      run_.Expect(DeregistrationOf(service) + kGrain >= Now(), "check-deregistration", service,
                  " stays");
  }

  // A check that exists keeps its status.
  void Add(const CheckDefinition& definition, bool loaded) {
    const auto [it, fresh] = checks_.try_emplace(definition.id);
    Modelled& check = it->second;
    if (fresh) {
      check.status = definition.status.empty() ? "critical" : definition.status;
      if (check.status == "critical") check.critical_since = Now();
      check.heard = !loaded;
    } else if (check.definition == definition) {
      return;
    }
    check.definition = definition;
    check.generation = ++generations_;
    check.streak = 0;
    const bool polled = definition.interval > 0s;
    check.expires = definition.ttl > 0s ? Now() + definition.ttl : kNever;
    check.earliest = polled ? Now() : kNever;
    check.latest = check.earliest + (check.heard ? 1s : definition.interval);
    withdrawn_ = Now();
  }
  void Put(const std::string& service, bool loaded) {
    agent::Registration registration{.service = {.id = service}};
    for (const auto& [id, check] : checks_) {
      if (check.definition.service_id == service) registration.checks.push_back(check.definition);
    }
    state_->Put(registration, loaded);
  }
  CheckDefinition AnyDefinition(const std::string& id) {
    CheckDefinition check{.id = id, .service_id = id < "c" ? "s" : id == "c" ? "t" : ""};
    check.status = Any({"", "passing"});
    const uint64_t kind = Below(4);
    (kind < 2 ? check.ttl : check.interval) = AnyTime({1s, 2s, 6s});
    if (kind == 2) check.args = {id};
    if (kind == 3) check.grpc = "a:1/" + id;
    check.success_before_passing = Below(3);
    check.failures_before_critical = Below(3);
    check.output_max = Below(3) * 200;
    check.deregister_after = AnyTime({0s, 3s + 137us, 3s + 137us, 9s + 137us});
    return check;
  }
  void Define(const std::string& id) {
    const CheckDefinition definition = AnyDefinition(id);
    run_.Note("define ", id, " as ", definition.Type());
    Add(definition, false);
    Put(definition.service_id, false);
  }
  void Drop(const std::string& id) {
    const auto dropped = checks_.extract(id);
    run_.Note("drop ", id);
    withdrawn_ = Now();
    if (dropped) Put(dropped.mapped().definition.service_id, false);
  }
  // Replaces a check in the instant in which it is due.
  void Race(const std::string& id) {
    if (!checks_.contains(id) || checks_[id].earliest != checks_[id].latest) return;
    if (checks_[id].earliest == kNever) return;
    Sleep(checks_[id].earliest - Now());
    if (OneIn(2)) env_.scheduler.Yield().IgnoreError();
    if (!checks_.contains(id)) return;
    CheckDefinition definition = checks_[id].definition;
    definition.notes += "!";
    if (OneIn(2)) return Drop(id);
    Add(definition, false);
    Put(definition.service_id, false);
  }
  void Report(const std::string& id) {
    const std::string status = AnyStatus(), output(Below(3) * 150, 'h');
    const bool has_ttl = checks_.contains(id) && checks_[id].definition.ttl > 0s;
    run_.Note("report ", id, " as ", status);
    run_.Expect(checker_->Hear(id, status, output).ok() == has_ttl, "ttl-update", id,
                has_ttl ? " refuses an update" : " has no TTL but takes an update");
    if (!has_ttl) return;
    Record(checks_[id], status, status, output, Now());
    checks_[id].expires = Now() + checks_[id].definition.ttl;
  }

  // Downtime counts against a TTL. Meanwhile definitions may change and the wall clock step back.
  void Restart() {
    agent::TtlStates saved = checker_->SaveTtls();
    const Instant stopped = Now();
    Stop();
    Duration down = AnyTime({1ms, 1s});
    if (checks_.contains("a") && checks_["a"].expires != kNever && OneIn(2))
      down = checks_["a"].expires - stopped;
    Sleep(down);
    down = Now() - stopped;
    if (OneIn(4)) {
      saved.saved += 1h;
      down = 0s;
    }
    run_.Note("restart after ", ToMillis(down), " ms");
    for (const auto& [id, before] : std::exchange(checks_, {})) {
      if (OneIn(8)) continue;
      Add(OneIn(4) ? AnyDefinition(id) : before.definition, true);
      Modelled& check = checks_[id];
      if (!before.heard || before.definition.ttl == 0s || check.definition.ttl == 0s) continue;
      const Duration left = before.expires == kNever ? 0s : before.expires - stopped - down;
      check.expires = left > 0s ? Now() + std::min(left, check.definition.ttl) : kNever;
      const bool expires = left <= 0s && before.status != "critical";
      const std::string status = expires ? "critical" : before.status;
      Record(check, status, status, expires ? Expired(before.output) : before.output, Now());
    }
    Start(saved);
    Compare();
    if (OneIn(2)) Doubt();
  }
  // The node was marked failed, so checks without a result are critical and start over.
  void Doubt() {
    for (auto& [id, check] : checks_) {
      if (std::exchange(check.heard, true)) continue;
      if (check.status != "critical") check.critical_since = Now();
      check.status = "critical";
      check.output = "not looked at since the node was lost";
      Add(std::exchange(check.definition, {}), false);
    }
    state_->DoubtUnheard();
  }

  const env::Env env_;
  uint64_t output_max_ = 280, generations_ = 0, running_ = 0, scripts_ = 0;
  bool crowded_ = false, stopping_ = false;
  std::map<std::string, Modelled> checks_;
  std::map<std::string, Instant> paused_;  // deregistrations, by service
  Instant withdrawn_;                      // when a check was last replaced or removed
  ScriptedCatalog catalog_;
  std::unique_ptr<agent::LocalState> state_;
  std::unique_ptr<agent::Probe> probe_;
  std::unique_ptr<Checker> checker_;
  std::unique_ptr<fiber::Group> fibers_;
};

}  // namespace

void Schedules(TrialRun& run) {
  World world(run.seed());
  Host& host = world.AddHost("192.0.2.1");
  for (int i = 0; i < kEpisodes && run.ok(); ++i)
    RunProcess(run, world, host, [&](const env::Env& env) { Episode(run, env).Steps(); });
  RunProcess(run, world, host, [&](const env::Env& env) { Episode(run, env).Crowd(); });
  RunProcess(run, world, host, [&](const env::Env& env) { Episode(run, env).LargeOutputs(); });
}

}  // namespace konsul::sim::agent_trials
