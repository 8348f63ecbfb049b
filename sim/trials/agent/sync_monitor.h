// Runs a Syncer against a scripted catalog, and checks each of its requests: for its token, its
// order, and whether it was needed. The helpers suspend the driving fiber.
#ifndef KONSUL_SIM_TRIALS_AGENT_SYNC_MONITOR_H_
#define KONSUL_SIM_TRIALS_AGENT_SYNC_MONITOR_H_

#include <algorithm>

#include "absl/strings/match.h"
#include "core/agent/syncer.h"
#include "core/catalog/alive.h"
#include "sim/trials/agent/synced_model.h"

namespace konsul::sim::agent_trials {

class SyncMonitor : public SyncedModel {
 public:
  SyncMonitor(TrialRun& run, const env::Env& env, LogRing& log)
      : SyncedModel(run), env_(env), log_(log) {}

 protected:
  using Syncer = agent::Syncer;
  using Deregister = catalog::Deregister;
  using Register = catalog::Register;
  using Token = agent::Catalog::Token;

  static constexpr int kMany = 1000;
  static constexpr Duration kLatency = 100us, kSoon = 50ms;

  static absl::Status Denied() { return absl::PermissionDeniedError("Permission denied"); }
  Instant Now() const { return env_.clock.Now(); }
  void Sleep(Duration time) const { env_.Sleep(time).IgnoreError(); }
  void Within(Duration bound, bool outputs = false) {
    Sleep(bound + kSoon);
    Same("sync-convergence", Actual(outputs), Wanted(outputs));
  }
  void Await(Duration bound) {
    const Instant began = Now();
    syncer_->AwaitTry(began + 2s);
    run_.Expect(Now() - began <= bound, "sync-wait", "a change waits ", ToMillis(Now() - began),
                " ms for its first attempt");
  }
  // A request for one that comes while one runs starts another.
  void FullSync(uint64_t times = 1) {
    const bool early = std::exchange(early_reads_, true);
    const uint64_t reads = reads_ + times;
    for (uint64_t i = 0; i < times; ++i, Sleep(kLatency / 2)) syncer_->CompareAgain();
    Within(0s, true);
    run_.Expect(reads_ >= reads, "sync-convergence", "a requested full sync is skipped");
    early_reads_ = early;
  }
  int64_t Logged(absl::string_view text) const {
    return std::ranges::count_if(logged_,
                                 [&](auto& line) { return absl::StrContains(line, text); });
  }

  void Start(const std::function<void()>& before_run) {
    const agent::Self self{.node = kNode,
                           .id = "id",
                           .meta = {{"rack", Any({"1", "2"})}},
                           .wan = Any({"", "198.51.100.1"}),
                           .name_is_taken = [this] { return name_taken_; },
                           .id_taken_by = [this] { return id_holder_; },
                           .tokens = has_tokens_ ? &tokens_ : nullptr};
    state_ = std::make_unique<agent::LocalState>(env_.clock, env_.scheduler, self);
    Put("", true);
    for (const auto& [id, each] : services_) Put(id, true);
    before_run();
    syncer_ = std::make_unique<Syncer>(env_, *state_, catalog_, [this](uint64_t presence) {
      run_.Expect(presence != remembered_, "sync-presence", "the same index is saved again");
      if (remembered_ != 0) Same("sync-presence", Actual(false), Wanted(false));
      if (std::exchange(disk_fails_, false)) return absl::UnavailableError("disk");
      // A change may come while the disk is busy.
      if (remembered_ != 0 && OneIn(2)) {
        SetCheck("fixed", "");
        Put("");
      }
      remembered_ = presence;
      return absl::OkStatus();
    });
    Await(0s);
    early_reads_ = true;
    fibers_ = std::make_unique<fiber::Group>(env_.scheduler);
    fibers_->Spawn("syncer", [this] { syncer_->Run(remembered_); });
    Within(0s);
    const catalog::Node& node = catalog_.nodes[0];
    run_.Expect(node.meta == record::Texts{{"consul-version", "1"}, *self.meta.begin()} &&
                    node.tagged_addresses == catalog::AddressesOf(node.address, self.wan),
                "sync-node", "the node lacks its metadata or addresses");
  }
  // Releases a client that waits.
  void Stop() {
    spare_writes_ = kMany;
    state_->NoteCheck("none");
    fiber::Group client(env_.scheduler);
    client.Spawn("client", [this] { Await(kSoon); });
    for (uint64_t i = Below(3); i > 0; --i) env_.scheduler.Yield().IgnoreError();
    fibers_.reset();
    client.Join();
    spare_writes_ = 0;
  }

  absl::Status Serve(const Register* add, const Deregister* remove, const Token& token) {
    const bool writes = add != nullptr || remove != nullptr;
    const Duration since_read = Now() - last_read_;
    if (writes) {
      Inspect(add, remove, token);
    } else {
      run_.Expect(early_reads_ || since_read >= Syncer::kInterval, "sync-cost", "a full sync ",
                  ToMillis(since_read), " ms after the last");
      last_read_ = Now();
      ++reads_;
    }
    calls_.push_back(Now());
    KONSUL_RETURN_IF_ERROR(env_.Sleep(kLatency + std::exchange(stall_, 0s)));
    switches_ = writes ? 0 : env_.scheduler.switches();
    const absl::Status status = failure_ ? failure_(add, remove, token) : absl::OkStatus();
    if (!status.ok()) switches_ = 0;
    denials_ += status == Denied() ? 1U : 0U;
    if (!status.ok() || !writes) return status;
    ScriptedCatalog after = catalog_;
    const absl::Status valid = add != nullptr ? after.Apply(*add) : after.Apply(*remove);
    const bool needed = after.nodes != catalog_.nodes || after.services != catalog_.services ||
                        after.checks != catalog_.checks;
    run_.Expect(valid.ok(), "sync-order", "a check precedes its service");
    run_.Expect(needed || (blind_ && add != nullptr) || --spare_writes_ >= 0, "sync-cost",
                "a write changes nothing");
    return status;
  }

  void Inspect(const Register* add, const Deregister* remove, const Token& token) {
    ++writes_;
    run_.Expect(!conflict_, "sync-conflict", "a write while the node is not this agent's");
    run_.Expect(remembered_ != 0 || (add != nullptr && !add->skip_node), "sync-presence",
                "a write before the node's index is saved");
    if (add != nullptr && !add->skip_node) return;
    if (switches_ != 0 && Now() - last_read_ < 2 * kLatency) {
      const uint64_t turns = env_.scheduler.switches() - switches_;
      const uint64_t wanted = (catalog_.services.size() + catalog_.checks.size()) / 64;
      run_.Expect(turns >= wanted && turns <= wanted + 2, "sync-yield", "a full sync yields ",
                  turns, " times, not ", wanted);
    }
    if (remove != nullptr) {
      run_.Expect(remove->service != "consul" && remove->check != "serfHealth" && token != "",
                  "sync-removal", "removal of a server's row, or with an empty token");
      return;
    }
    JudgeRegistration(*add, token, /*faultless=*/!failure_);
  }

  const env::Env env_;
  LogRing& log_;
  std::function<absl::Status(const Register*, const Deregister*, const Token&)> failure_;
  bool early_reads_ = true, blind_ = false, conflict_ = false;  // what the round permits
  bool name_taken_ = false, disk_fails_ = false;
  std::string id_holder_;
  uint64_t presence_ = 1, remembered_ = 0, reads_ = 0, writes_ = 0, denials_ = 0;
  uint64_t switches_ = 0;  // of the scheduler, if the last call was a successful read
  Instant last_read_;
  Duration stall_{};  // of the next call
  std::vector<Instant> calls_;
  std::vector<std::string> logged_;
  std::unique_ptr<Syncer> syncer_;
  std::unique_ptr<fiber::Group> fibers_;
};

}  // namespace konsul::sim::agent_trials

#endif  // KONSUL_SIM_TRIALS_AGENT_SYNC_MONITOR_H_
