// Runs anti-entropy through rounds of local changes, tampering, outages, denials, name conflicts
// and restarts. After each, the catalog has to converge within the bounds of core/agent/syncer.h.
#include "sim/trials/agent/sync_monitor.h"

namespace konsul::sim::agent_trials {
namespace {

constexpr int kEpisodes = 10, kRounds = 60;

class Episode : SyncMonitor {
 public:
  using SyncMonitor::SyncMonitor;

  void Run() {
    log_.SetSink([this](const LogLine& line) { logged_.push_back(line.message + line.fields); });
    catalog_.before = [this](auto... call) { return Serve(call...); };
    catalog_.nodes[0].id = Any({"", "ID"});
    catalog_.nodes[0].meta = {{"consul-version", "1"}, {"old", "1"}};
    catalog_.services["consul"] = {.id = "consul"};
    catalog_.SetPresence(presence_);
    SetCheck("ttl", "");
    Start([this] { SetService("b", ""); });
    Sleep(Syncer::kLate);
    constexpr void (Episode::* kAll[])() = {
        &Episode::Local,   &Episode::Local,    &Episode::Local,  &Episode::Local,
        &Episode::Reports, &Episode::Repair,   &Episode::Repair, &Episode::Outage,
        &Episode::Denial,  &Episode::Removal,  &Episode::Blind,  &Episode::Conflict,
        &Episode::Restart, &Episode::Presence, &Episode::Large,  &Episode::Stall};
    for (int i = 0; i < kRounds && run_.ok(); ++i) {
      early_reads_ = false;
      spare_writes_ = 0;
      logged_.clear();
      (this->*Pick(kAll))();
      if (early_reads_) Sleep(Syncer::kLate + 1s);
      Same("sync-convergence", Actual(false), Wanted(false));
      run_.Expect(remembered_ == presence_, "sync-presence", "the node's index is not saved");
    }
    Stop();
    log_.SetSink(nullptr);
  }

 private:
  void Stall() {
    stall_ = 4s;
    SetCheck("ttl", "");
    Put("");
    Await(2s + kSoon);
    Within(2s);
  }
  void Local() {
    const bool batch = OneIn(2);
    const uint64_t changes = state_->change_count();
    if (batch) spare_writes_ = kMany;
    // If a service is back before its removal is sent, its old checks last until a full sync.
    bool removed = false;
    for (uint64_t i = batch ? 2 + Below(7) : 1; i > 0 && !removed; --i) removed = Change();
    if (state_->change_count() > changes) Await(kSoon);
    Same("sync-wait", Actual(false), Wanted(false));
  }
  void Reports() {
    if (checks_.contains("ttl")) {
      const uint64_t writes = writes_;
      checks_["ttl"].definition.token += "+";
      spare_writes_ = 1;
      Put(checks_["ttl"].definition.service_id);
      Within(0s);
      run_.Expect(writes_ > writes, "sync-token", "a check is not sent with its new token");
    }
    for (int i = 0; i < 4; ++i) {
      const uint64_t reads = reads_, writes = writes_;
      const uint64_t wanted = Report() ? 1 : 0;
      Within(0s);
      run_.Expect(reads != reads_ || writes_ - writes == wanted, "sync-cost", writes_ - writes,
                  " writes for a result, not ", wanted);
    }
  }
  void Repair() {
    Tamper();
    if (OneIn(3)) return FullSync(1 + Below(2));
    early_reads_ = OneIn(2);
    if (!early_reads_) return Within(last_read_ + Syncer::kInterval * 5 / 4 - Now(), true);
    catalog_.restore += "1";
    Within(Syncer::kRestoreLook, true);
  }
  // More rows than one command or one time slice takes.
  void Large() {
    if (!OneIn(4)) return;
    RemoveService("c");
    Within(0s);
    for (uint64_t i = 63 + Below(2) * 65 + Below(3); i > 0; --i)
      SetCheck(absl::StrCat("many", i), "c");
    SetService("c", "");
    Within(0s);
    const bool of_services = OneIn(2);
    for (int i = 0; i < 64 && of_services; ++i)
      catalog_.services[absl::StrCat("x", i)] = {.id = absl::StrCat("x", i)};
    catalog_.services["c"].port = 9;
    FullSync();
    RemoveService("c");
    Within(0s);
  }

  // Retries back off. A write whose response was lost may be applied at once or much later.
  void Outage() {
    FullSync();
    early_reads_ = true;
    std::optional<Register> lost;
    const bool is_overload = OneIn(2);
    failure_ = [&](const Register* add, auto*, const Token&) {
      if (add != nullptr) lost = *add;
      return is_overload ? absl::ResourceExhaustedError("no leader with room")
                         : absl::UnavailableError("no leader");
    };
    calls_.clear();
    SetCheck("ttl", "");
    Put("");
    const Duration length = AnyTime({100ms, 2s, 40s});
    run_.Note("outage of ", ToMillis(length), " ms");
    Sleep(length);
    Duration pause = Syncer::kRetryMin;
    bool has_jitter = false;
    for (size_t i = 1; i < calls_.size(); ++i, pause = std::min(2 * pause, Syncer::kRetryMax)) {
      const Duration took = calls_[i] - calls_[i - 1];
      const Duration least = is_overload ? std::max(pause / 2, Syncer::kRetryMin) : pause;
      run_.Expect(took > least - kSoon && took < pause + kSoon, "sync-backoff", "retry ", i,
                  " after ", ToMillis(took), " ms");
      has_jitter |= took <= pause - kSoon;
    }
    run_.Expect(has_jitter || !is_overload || length < 40s, "sync-backoff",
                "retries after an overload have no jitter");
    run_.Expect((Logged("no leader") > 0) == (length == 40s), "sync-log",
                "only long outages are logged");
    if (OneIn(2)) {
      spare_writes_ = kMany;
      for (int i = 0; i < 3; ++i) {
        Change();
        Await(Syncer::kRetryMin + kSoon);
      }
      if (services_.contains("A") && catalog_.services.contains("a"))
        services_["A"].service.tags = catalog_.services["a"].tags;
    } else if (OneIn(2)) {
      catalog_.Apply(*std::exchange(lost, {})).IgnoreError();
      state_->NoteCheck("ttl");
      if (!services_.empty()) state_->NoteService(AnyKey(services_));
    }
    failure_ = nullptr;
    const Instant late = calls_.back() + Syncer::kLate;
    Within(length < 1s && spare_writes_ == 0 ? Syncer::kRetryMin : Syncer::kRetryMax);
    // Jitter can put the last failure so early that the time for late writes has passed.
    if (!lost || Now() + kSoon >= late) return;
    lost->checks[0].notes = "late";
    catalog_.Apply(*lost).IgnoreError();
    Within(late - Now());
  }

  // A service that is denied is retried with backoff, one that is refused with the next full sync.
  // Neither holds up another.
  void Denial() {
    const absl::Status errors[] = {Denied(), Denied(), absl::FailedPreconditionError("refused"),
                                   absl::OutOfRangeError("refused")};
    const absl::Status error = Pick(errors);
    const bool denied = early_reads_ = error == Denied();
    run_.Note(error.ToString());
    failure_ = [&](auto*, auto*, const Token& token) {
      return token == "bad" ? error : absl::OkStatus();
    };
    const uint64_t reads = reads_;
    SetService("a0", "bad");
    SetService("b", "own");
    Sleep(kSoon);
    Same("sync-isolation", Show(catalog_.services["b"]), Show(services_["b"].service));
    // Further attempts must not postpone the full sync.
    const bool busy = denied && OneIn(2);
    if (busy) catalog_.checks["stray"] = {.id = "stray"};
    for (int i = 0; i < 75; ++i, Sleep(400ms)) {
      if (busy) state_->NoteService("a0");
    }
    run_.Expect(!catalog_.checks.contains("stray"), "sync-isolation", "no full sync in 30 s");
    const int64_t lines = Logged(denied ? "ACLs block" : "catalog refuses");
    run_.Expect(reads_ - reads <= 7 && lines >= 1 && lines <= 7, "sync-backoff", reads_ - reads,
                " full syncs and ", lines, " log lines in 30 s");
    if (OneIn(2)) {
      SetService("a0", "own");
      Within(0s);
    } else {
      failure_ = nullptr;
      Within(denied ? Syncer::kRetryMax : Syncer::kInterval * 5 / 4);
    }
    failure_ = nullptr;
    RemoveService("a0");
    Within(0s);
  }

  // A row is removed with the token that registered it, or else with the agent's.
  void Removal() {
    SetService("b", "own");
    Within(0s);
    SetCheck("ttl2", "b");
    Put("b");
    Within(0s);
    if (OneIn(3)) Reload(false);
    if (OneIn(3)) FullSync();
    const bool revoked = OneIn(2);
    failure_ = [=](auto*, const Deregister* remove, const Token& token) {
      return remove != nullptr && token.has_value() == revoked ? Denied() : absl::OkStatus();
    };
    const uint64_t reads = reads_, writes = writes_;
    OneIn(2) ? RemoveService("b") : RemoveCheck("ttl2");
    early_reads_ = true;
    if (OneIn(2)) syncer_->CompareAgain();
    Within(0s);
    run_.Expect(reads != reads_ || writes_ - writes == (revoked ? 2 : 1), "sync-cost",
                writes_ - writes, " writes for a removal");
    // Without a token of its own there is one attempt; a later full sync repeats it.
    failure_ = [](auto*, auto* remove, auto&) {
      return remove != nullptr ? Denied() : absl::OkStatus();
    };
    catalog_.checks["stray"] = {.id = "stray"};
    syncer_->CompareAgain();
    const uint64_t denials = denials_;
    Sleep(kSoon);
    run_.Expect(denials_ == denials + 1, "sync-cost", "a denied removal is repeated at once");
    failure_ = nullptr;
    Within(Syncer::kRetryMax);
  }

  // An agent that may not read its node sends everything, and repeats removals that have failed.
  void Blind() {
    FullSync();
    early_reads_ = blind_ = true;
    bool down = true;
    failure_ = [&](const Register* add, const Deregister* remove, const Token&) {
      if (add == nullptr && remove == nullptr) return Denied();
      return down ? absl::UnavailableError("no leader") : absl::OkStatus();
    };
    if (OneIn(2)) {
      spare_writes_ = static_cast<int>(checks_.size());
      RemoveService(AnyKey(services_));
      spare_writes_ -= static_cast<int>(checks_.size());
    } else {
      RemoveCheck(AnyKey(checks_));
    }
    Sleep(kSoon);
    down = false;
    Within(Syncer::kRetryMin);
    catalog_.checks.erase(AnyKey(checks_));
    if (!services_.empty()) catalog_.RemoveService(absl::AsciiStrToLower(AnyKey(services_)));
    Within(Syncer::kInterval * 5 / 4);
    run_.Expect(Logged("set acl.tokens.agent") > 0, "sync-log", "a denied read is not logged");
    failure_ = nullptr;
    blind_ = false;
  }

  void Conflict() {
    FullSync();
    const std::vector<catalog::Node> nodes = catalog_.nodes;
    const std::string why = Any({"is named", "not in the catalog", "same ID", "with the ID"});
    run_.Note("conflict: ", why);
    early_reads_ = conflict_ = true;
    name_taken_ = why == "is named";
    id_holder_ = why == "same ID" ? "n2" : "";
    catalog_.nodes[0].meta["old"] = "1";
    if (why == "with the ID") catalog_.nodes[0].id = "other";
    if (why == "same ID" || why == "not in the catalog") catalog_.nodes.clear();
    if (!name_taken_) syncer_->CompareAgain();
    AddCheck();
    Sleep(30s);
    run_.Expect(Logged(why) > 0, "sync-log", "the conflict is not logged");
    catalog_.nodes = nodes;
    conflict_ = name_taken_ = false;
    Within(Syncer::kRetryMax);
  }

  // The node was marked failed while its agent ran, which changes no status.
  void Presence() {
    catalog_.SetPresence(++presence_);
    disk_fails_ = OneIn(3);
    FullSync();
    early_reads_ = true;
    Sleep(Syncer::kRestoreLook);
    Tamper();
    Within(last_read_ + Syncer::kRetryMax * 5 / 4 - Now());
  }
  // Checks take their status from the catalog, unless the node was marked failed meanwhile.
  void Restart() { Reload(OneIn(2)); }
  void Reload(bool lost) {
    FullSync();
    Stop();
    run_.Note(lost ? "restart after the node failed" : "restart");
    if (lost) catalog_.SetPresence(++presence_);
    for (auto& [id, check] : checks_) {
      check.reported = false;
      if (lost && id != "fixed")
        check = {check.definition, "critical", "not looked at since the node was lost"};
    }
    Start([&] {
      const std::string id = AnyKey(checks_);
      if (id.empty() || id == "fixed") return;
      checks_[id] = {checks_[id].definition, "warning", "restored", true};
      state_->SetStatus(id, "warning", "warning", "restored");
    });
  }
};

}  // namespace

void AntiEntropy(TrialRun& run) {
  World world(run.seed());
  Host& host = world.AddHost("192.0.2.1");
  for (int i = 0; i < kEpisodes && run.ok(); ++i)
    RunProcess(run, world, host, [&](const env::Env& env) { Episode(run, env, host.log()).Run(); });
}

}  // namespace konsul::sim::agent_trials
