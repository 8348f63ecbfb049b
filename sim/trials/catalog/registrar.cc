// The registrar against scripted Raft and gossip. Members join, fail, leave and change their IDs,
// operators overwrite their rows, and the server leads, follows or is cut off. Each proposal must
// be a duty of the model (registrar_model.h) that is due, and each due duty must be done within one
// interval. Settled nodes must not be read again.
#include "core/catalog/registrar.h"

#include "core/base/check.h"
#include "sim/trials/catalog/registrar_inputs.h"

namespace konsul::sim::catalog_trials {
namespace {

class Script final : private Disturbances, private Logger {
 public:
  Script(Server& s, const Episode& episode) : Disturbances(s, episode) {
    constexpr Duration kReaps[] = {5s, 30s, 70s};
    model_.reap = kReaps[s.Below(3)];
    model_.shows_ids = state::LevelOf(*s.node().store.Read()) >= state::kLevelConsulParity;
    s.cluster.stats.last_contact = server::kNever;
    s.cluster.on_stats = [this] { BeginTick(); };
    s.cluster.on_barrier = [this] { return OnBarrier(); };
    s.cluster.on_members = [this] { return OnMembers(); };
    s.cluster.on_execute = [this](const std::string& command) { return OnExecute(command); };
  }

  void Run() {
    // Agents from before the start, which gossip never hears of.
    for (const std::string name : {"u0", "u1"}) {
      if (episode_.length < 60s) break;
      s_.Apply(Register{.node = {s_.OneIn(2) ? "" : Uuid(++last_id_ + 80), name},
                        .checks = {{name, "serfHealth", "", "passing", "", kAliveText}}});
    }
    Reload();
    api::Node& node = s_.node();
    catalog::Registrar registrar({s_.env.clock, s_.env.scheduler, *this, node.consensus,
                                  node.cluster, node.store, s_.watches()},
                                 "dc1", "1.2.3");
    if (episode_.gossips) registrar.Follow(s_.pool(), model_.reap);
    bool returned = false;
    fiber::Group group(s_.env.scheduler);
    group.Spawn("registrar", [&] {
      registrar.Run();
      returned = true;
    });
    s_.env.Sleep(episode_.length + kTick / 2).IgnoreError();
    run_.Expect(!returned && Now() < tick_.time + 5s, "liveness", "the registrar has stopped");
    stopping_ = true;
    if (s_.OneIn(2)) Elect();
    if (s_.OneIn(3)) group.Cancel();
    s_.env.Sleep(5s).IgnoreError();
    run_.Expect(returned, "shutdown", "the registrar continues after a cancelled call");
    group.Cancel();
    group.Join();
    s_.meter.lens = nullptr;
  }

 private:
  enum Fault { kNone, kLost, kRefused, kSlow, kDeposed, kReelected, kFaults };
  struct Tick {
    Instant time = Instant::Past();
    bool planned = false, may_act = false, hindered = false, looked = false;
    bool servers_done = false, must_warn = false, may_warn = false, warned = false;
    size_t read_before = 0, agent_commands = 0, calls = 0;
    std::set<Duties::Key> done = {};
  };

  bool Leads() const { return s_.cluster.stats.role == raft::Role::kLeader; }
  bool MayAct() const { return Leads() && caught_up_; }
  bool Enabled(LogLevel) const override { return true; }
  void Write(LogLevel level, absl::string_view, absl::string_view text,
             absl::Span<const LogField>) override {
    if (level == LogLevel::kError) {
      run_.Expect(model_.MayHaveCopies(Now()), "warning", "without a copy: ", text);
      return;
    }
    tick_.warned = true;
    run_.Expect(tick_.must_warn || tick_.may_warn, "warning", "without a cause: ", text);
  }

  void BeginTick() {
    KONSUL_CHECK(++tick_.calls < 10'000, "the registrar never sleeps");
    if (Now() == tick_.time) return;
    s_.meter.lens = nullptr;
    if (tick_.planned) JudgeTick();
    tick_ = {.time = Now()};
    if (stopping_) return;
    if (Now() >= role_until_) ChangeRole();
    if (contact_ != Instant::Past())
      s_.cluster.stats.last_contact = cut_ ? Now() - contact_ : Duration::zero();
    if (episode_.faulty && Now() >= role_since_ + 1s && s_.OneIn(15))
      fault_ = static_cast<Fault>(s_.Below(kFaults));
    Disturb();
  }

  void Elect() {
    s_.cluster.stats.role = raft::Role::kLeader;
    ++s_.cluster.stats.leaderships;
    caught_up_ = false;
    DoubtAll();
  }

  void ChangeRole() {
    constexpr Duration kCuts[] = {800ms, 2800ms, 2800ms, 3s, 8s};
    const bool was_cut = std::exchange(cut_, !cut_ && !Crowded() && s_.OneIn(3));
    s_.cluster.stats.role = raft::Role::kFollower;
    if (!cut_ && (Crowded() ? !was_cut : !s_.OneIn(4))) Elect();
    role_since_ = Now();
    role_until_ = Now() + (cut_                   ? kCuts[s_.Below(5)]
                           : Leads() && Crowded() ? 1h
                           : Crowded()            ? 1s
                                                  : Ticks(1 + s_.Below(Leads() ? 150 : 30)));
    fault_ = kNone;
    Note(cut_ ? "is cut off" : Leads() ? "leads" : "follows");
    if (cut_) return;
    if (contact_ == Instant::Past() || Now() - contact_ > 3s) model_.trusted = Now() + 10s;
    contact_ = Now();
    stale_ = true;
  }

  void Plan() {
    if (std::exchange(stale_, false)) model_.Plan(Now());
    tick_.servers_done = model_.of_servers.empty();
  }

  void Hinder() {
    tick_.hindered = true;
    hindered_ = role_since_ = Now();
    role_until_ = std::max(role_until_, Now() + 1s);
  }

  absl::Status OnBarrier() {
    run_.Expect(Leads() && !caught_up_, "barrier", "one is sent without a new leadership");
    if (stopping_) return absl::CancelledError("shutting down");
    caught_up_ = s_.OneIn(2);
    return caught_up_ ? absl::OkStatus() : absl::UnavailableError("Not ready");
  }

  absl::Status OnMembers() {
    if (stopping_ || !run_.ok()) {
      run_.Expect(!Leads() || caught_up_, "shutdown", "a cancelled barrier is ignored");
      return absl::CancelledError("shutting down");
    }
    if (std::exchange(tick_.planned, true)) return absl::OkStatus();
    if (!cut_) contact_ = Now();
    tick_.may_act = MayAct();
    tick_.read_before = s_.meter.read;
    model_.peers = s_.cluster.members.peers;
    for (const server::Peer& peer : model_.peers) {
      int& ticks = model_.silent_ticks[peer.member.id];
      const bool was_failed = ticks >= 50;
      ticks = MayAct() && peer.progress && peer.progress->last_contact > kTick ? ticks + 1 : 0;
      stale_ |= was_failed != (ticks >= 50);
    }
    Plan();
    const bool damages = episode_.faulty && Now() >= role_since_ + 1s && s_.OneIn(25);
    s_.meter.lens = [this, damages](Table table, absl::string_view key, absl::string_view value) {
      if (table == Table::kChecks) NoteLook(std::string(key.substr(0, key.find('\0'))));
      if (!damages || table == Table::kMeta || table == Table::kServiceNames || !s_.OneIn(5))
        return value;
      Hinder();
      (tick_.may_act ? tick_.may_warn : tick_.must_warn) = true;
      return absl::string_view("bad");
    };
    return absl::OkStatus();
  }

  void NoteLook(const std::string& name) {
    if (model_.PeerNamed(name) != nullptr) return;
    run_.Expect(doubts_[name] > 0, "needless-read", name, " is read although it is settled");
    CountLook();
  }

  void CountLook() {
    if (std::exchange(tick_.looked, true)) return;
    run_.Expect(tick_.time >= next_look_ && tick_.time < contact_ + 3s, "needless-read",
                "agents are examined within a second of the last time, or without contact");
    next_look_ = tick_.time + 1s;
  }

  std::optional<absl::StatusOr<std::string>> OnExecute(const std::string& command) {
    const auto lens = std::exchange(s_.meter.lens, nullptr);
    Register entry;
    Deregister removal;
    const bool removes = state::DecodeCommand(command, removal);
    if (!removes) (void)state::DecodeCommand(command, entry);
    const std::string name = removes ? removal.node : entry.node.name;
    const raft::Member* peer = model_.PeerNamed(name);
    Duties::Key key(name, removal.service.empty() ? Duties::kRemove : Duties::kRemoveService);
    if (!removes)
      key.second =
          peer != nullptr || !entry.node.id.empty() ? Duties::kRegister : Duties::kMarkFailed;
    Note("proposes action ", key.second, " for ", name, " ", entry.node.id);
    const bool of_server = model_.of_servers.contains(key);
    const auto duty = model_.of_agents.find(key);
    run_.Expect(MayAct() && !lost_, "leader-only", "a command without a confirmed leadership");
    run_.Expect(of_server || (duty != model_.of_agents.end() && duty->second.earliest <= Now()),
                "unjustified", "action ", key.second, " for ", name, " is not due");
    run_.Expect(
        (of_server && removes) || s_.WallNow() - (removes ? removal.asked : entry.asked) <= 4s,
        "entry", "a command has no time for the health history");
    if (!run_.ok()) return absl::CancelledError("shutting down");
    if (!of_server) ++tick_.agent_commands;
    tick_.done.insert(key);
    Rest(name, kRestMin);
    auto result = Inject(key, of_server);
    if (!result) result = Carry(command, key, of_server);
    s_.meter.lens = lens;
    return result;
  }

  // Returns the result of a command that fails.
  std::optional<absl::StatusOr<std::string>> Inject(const Duties::Key& key, bool of_server) {
    const Fault fault = Crowded() && key.first == "a10" ? kRefused : std::exchange(fault_, kNone);
    if (fault == kNone) return std::nullopt;
    Note("fault ", fault);
    tick_.must_warn |= fault == kLost || fault == kRefused;
    if (fault == kRefused && of_server) Hinder();
    if (fault == kRefused) return record::Encode(state::Outcome::Refused("refused"));
    if (fault == kSlow) s_.env.Sleep(4s).IgnoreError();
    tick_.time = contact_ = Now();
    Hinder();
    if (fault == kDeposed) s_.cluster.stats.role = raft::Role::kFollower;
    if (fault == kReelected) Elect();
    lost_ = fault == kLost;
    if (lost_) return absl::UnavailableError("No cluster leader");
    return std::nullopt;
  }

  absl::StatusOr<std::string> Carry(const std::string& command, const Duties::Key& key,
                                    bool of_server) {
    const auto& [name, action] = key;
    const Node* row = model_.rows.FindNode(name);
    const Node before = row == nullptr ? Node() : *row;
    std::optional<Register> entry;
    if (of_server && action == Duties::kRegister) entry = model_.EntryOf(*model_.PeerNamed(name));
    absl::StatusOr<std::string> result = s_.Apply(command, false);
    const bool refused = !record::Decode<state::Outcome>(result.value()).value().success;
    tick_.must_warn |= refused;
    if (Crowded() && !of_server) return result;  // reloaded after the batch
    Reload();
    row = model_.rows.FindNode(name);
    run_.Expect(!entry || tick_.hindered || model_.Holds(*entry), "entry", "server ", name,
                " is registered wrongly");
    if (!of_server && action == Duties::kRegister && !refused) {
      const gossip::Profile& agent = *model_.members.at(name).profile;
      const bool stays = before.id == agent.id && before.address == agent.address.host;
      run_.Expect(row != nullptr && row->id == agent.id && row->address == agent.address.host &&
                      row->meta == before.meta && model_.HealthOf(name) == "passing" &&
                      row->tagged_addresses ==
                          (stays ? before.tagged_addresses : TaggedFor(row->address, &before)),
                  "entry", "agent ", name, " is registered wrongly");
    }
    if (of_server) Plan();
    return result;
  }

  void JudgeTick() {
    const bool able = tick_.may_act && !tick_.hindered, full = tick_.agent_commands == kBatch;
    if (!Leads() && !tick_.may_act && s_.meter.read > tick_.read_before) CountLook();
    run_.Expect(tick_.warned || !tick_.must_warn, "warning", "a failure is not logged");
    run_.Expect(!able || tick_.servers_done, "overdue", "a server's entry is not corrected");
    run_.Expect(tick_.agent_commands <= kBatch && (!backlog_ || tick_.agent_commands > 0), "batch",
                tick_.agent_commands, " commands in a batch");
    if (full || tick_.hindered) next_look_ = Instant::Past();
    backlog_ = full;
    lost_ = false;
    const bool looks = !tick_.hindered && contact_ != Instant::Past() && tick_.time < contact_ + 3s;
    for (auto& [name, ticks] : doubts_) ticks -= looks && ticks > 0 ? 1 : 0;
    for (const std::string& name : model_.blocked) doubts_[name] = 2 * kTicksPerLook;
    for (auto& [name, member] : model_.members) {
      if (member.state != State::kFailed || member.profile->role != gossip::kServerRole) continue;
      member = *s_.pool().gossip().Find(name);
      if (member.state == State::kFailed) continue;
      run_.Expect(
          (Leads() || tick_.hindered) && model_.of_agents.erase({name, Duties::kForceLeave}),
          "unjustified", name, " is forced to leave");
      doubts_[name] = 2 * kTicksPerLook;
      stale_ = true;
    }
    const auto before = std::exchange(waited_, {});
    for (const auto& [key, duty] : model_.of_agents) {
      doubts_[key.first] = 2 * kTicksPerLook;
      if (duty.optional) continue;
      if (!able || full || !episode_.gossips || duty.earliest > tick_.time) continue;
      if (tick_.done.contains(key) || tick_.done.contains({key.first, Duties::kRemove})) continue;
      // A fault may delay the start of an observation.
      const int limit = hindered_ >= duty.timer ? 7 * kTicksPerLook : kTicksPerLook;
      const std::pair due(key, duty.earliest);
      waited_[due] = before.contains(due) ? before.at(due) + 1 : 1;
      run_.Expect(waited_[due] < limit, "overdue", "action ", key.second, " for ", key.first,
                  " is late");
    }
    if (Crowded() && tick_.agent_commands > 0) Reload();
  }

  Tick tick_;
  bool cut_ = true, caught_up_ = false, stopping_ = false, backlog_ = false, lost_ = false;
  Instant role_since_ = Now(), role_until_ = Now() + Ticks(s_.Below(3));
  Instant contact_ = Instant::Past(), hindered_ = Instant::Past(), next_look_ = Instant::Past();
  Fault fault_ = kNone;  // of the next command
  // Ticks in which a due action was possible.
  std::map<std::pair<Duties::Key, Instant>, int> waited_;
};

}  // namespace

void RegistrarTrial(TrialRun& run) {
  const Episode episodes[] = {{150s, 20},
                              {90s, 12, true, true},
                              {3s, kBatch + 2 + run.random().Below(80)},
                              {15s, 1, false}};
  for (const Episode& episode : episodes) {
    Server::Run(
        run, {.level = episode.faulty && run.random().Chance(1, 2) ? 0 : state::kLevelConsulParity},
        [&](Server& s) { Script(s, episode).Run(); });
  }
}

}  // namespace konsul::sim::catalog_trials
