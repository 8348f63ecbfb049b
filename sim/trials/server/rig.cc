// The episode frame and the rig.
#include "sim/trials/server/rig.h"

#include <utility>

#include "absl/strings/match.h"
#include "core/base/check.h"

namespace konsul::sim::server_trials {

namespace {

constexpr Duration kEpisodeMax = 10min;
constexpr size_t kSwitchesMax = 1'000'000;  // without time passing

// The environment of an episode. The server uses no files and no sockets of its own.
struct Machinery final : env::Clock, env::Network, env::Disk, fiber::PickPolicy, Logger {
  template <typename T>
  using Made = absl::StatusOr<std::unique_ptr<T>>;

  Instant Now() const override { return now; }
  WallTime WallNow() const override { return {now.ns}; }
  size_t Pick(size_t runnable) override { return e->run.random().Below(runnable); }
  bool Enabled(LogLevel) const override { return true; }
  void Write(LogLevel level, absl::string_view, absl::string_view message,
             absl::Span<const LogField>) override {
    e->log.push_back(absl::StrCat(LogLevelName(level), ": ", message));
  }
  absl::StatusOr<uint64_t> FreeBytes() override {
    ++e->disk_queries;
    return e->free_bytes;
  }
  std::string root() const override { return "data"; }
  Made<env::Stream> Dial(const env::Endpoint&, Instant) override { return no; }
  Made<env::Listener> Listen(const env::Endpoint&) override { return no; }
  Made<env::DatagramSocket> Bind(const env::Endpoint&) override { return no; }
  Made<env::File> Open(absl::string_view, env::OpenMode) override { return no; }
  absl::Status Rename(absl::string_view, absl::string_view) override { return no; }
  absl::Status Remove(absl::string_view) override { return no; }
  absl::StatusOr<std::vector<std::string>> List(absl::string_view) override { return no; }
  absl::StatusOr<bool> Exists(absl::string_view) override { return no; }
  absl::Status CreateDir(absl::string_view) override { return no; }
  absl::Status SyncDir(absl::string_view) override { return no; }

  Episode* e = nullptr;
  Instant now = Instant() + 1h;
  const absl::Status no = absl::UnimplementedError("not part of this trial");
};

}  // namespace

void RunEpisodes(TrialRun& run, const char* name, int count, void (*body)(Episode&)) {
  fiber::StackPool stacks;
  for (int i = 0; i < count && run.ok(); ++i) {
    run.Note("episode ", i, " of ", name);
    Machinery world;
    SimBuggify buggify;
    const env::Random random(run.random().Next());
    env::SeededSecrets secrets(random);
    fiber::Scheduler scheduler(stacks, &world, &buggify);
    Episode e{run, name, {world, world, world, random, secrets, scheduler, world}, buggify};
    world.e = &e;
    fiber::Group group(scheduler);
    group.Spawn(name, [&] { body(e); });
    for (const Instant end = world.now + kEpisodeMax; !group.empty();) {
      scheduler.Run(world.now, kSwitchesMax);
      const Instant next = scheduler.NextDeadline();
      if (!group.empty() && (scheduler.HasRunnable() || next > end)) {
        e.Expect(false, "the episode hangs");
        KONSUL_CHECK(end + kEpisodeMax > world.now, run.finding());
        scheduler.CancelAll();
        world.now = world.now + kEpisodeMax;
      } else {
        world.now = std::max(world.now + 1ns, next);
      }
    }
  }
}

Shown::Shown(std::string value) : text(std::move(value)) {}
Shown::Shown(const char* value) : text(value) {}
Shown::Shown(Code code) : text(absl::StatusCodeToString(code)) {}
Shown::Shown(const absl::Status& status) : Shown(status.code()) {}
Shown::Shown(Duration duration) : text(absl::StrCat(duration.count(), " ns")) {}
Shown::Shown(const std::vector<raft::Member>& members) : text("members") {
  for (const auto& [id, name, at] : members) absl::StrAppend(&text, " ", id.value, name, "@", at);
}
Shown::~Shown() = default;

void Episode::Wait(Duration duration) const {
  if (duration > 0ns) env.Sleep(duration).IgnoreError();
  while (env.scheduler.HasRunnable() && env.scheduler.Yield().ok()) continue;
}

void Episode::Equal(const Shown& got, const Shown& expected, const char* what) {
  const auto text = [](const Shown& x) { return x.text.empty() ? absl::StrCat(x.number) : x.text; };
  if (got.text == expected.text && got.number == expected.number) return (void)Expect(true, what);
  run.Expect(false, name, what, ": expected ", text(expected), ", got ", text(got));
}

void Episode::Within(Duration got, Duration low, Duration high, const char* what) {
  run.Expect(low <= got && got <= high, name, what, ": expected ", low.count(), " to ",
             high.count(), " ns, got ", got.count());
}

size_t Episode::Logged(absl::string_view text) const {
  size_t lines = 0;
  for (const std::string& line : log) lines += absl::StrContains(line, text);
  return lines;
}

Call::Call(Episode& e, std::function<absl::Status()> operation)
    : begin(e.now()), e_(e), fiber_(e.env.scheduler) {
  fiber_.Spawn("call", [this, operation = std::move(operation)] {
    status = operation();
    end = e_.now();
    done = true;
  });
}

void Call::Expect(Code code, Duration low, Duration high, const char* what) {
  fiber_.Join();
  e_.Equal(status, code, what);
  e_.Within(end - begin, low, high, what);
}

Rig::Rig(Episode& episode, bool elections)
    : e(episode),
      log(e),
      machine(e),
      snapshots(e),
      sent_(e.env.scheduler),
      fibers_(e.env.scheduler) {
  options.id = kSelf;
  options.name = MemberOf(1).name;
  options.address = EndpointOf(1);
  options.datacenter = "dc1";
  options.raft.heartbeat_interval = kHeartbeat;
  options.raft.election_timeout = elections ? kElection : 1h;
  if (!e.OneIn(4)) options.observer = this;
  for (uint64_t n = 0; n < peers.size(); ++n) {
    const raft::Member member = MemberOf(n);
    peers[n].introduction = {.id = member.id,
                             .cluster = kCluster,
                             .name = member.name,
                             .address = member.address,
                             .log_end = Index(2),
                             .datacenter = "dc1"};
  }
}

Rig::~Rig() {
  Check();
  failure_.reset();
  const size_t complaints = e.Logged("error: ") + e.Logged("warn: ");
  const Instant begin = e.now();
  fibers_.Cancel();
  fibers_.Join();
  e.Equal(e.now() - begin, 0ns, "duration of the shutdown");
  e.Equal(e.Logged("error: ") + e.Logged("warn: "), complaints, "warnings after the shutdown");
  e.Equal(std::count(e.log.begin(), e.log.end(), "error: "), 0, "errors logged without a text");
  server.reset();
  e.Expect(raft_ == nullptr, "the observer was not told of the shutdown");
}

void Rig::Start(raft::Configuration configuration, uint64_t entries) {
  raft::Recovered recovered;
  if (entries > 0) {
    if (configuration.cluster == ClusterId()) configuration.cluster = kCluster;
    options.cluster = configuration.cluster;
    recovered.hard_state.term = Term(1);
    recovered.entries.push_back({Index(1), Term(1), raft::EntryKind::kConfiguration,
                                 raft::MakePayload(configuration.Encode())});
  }
  for (uint64_t i = 2; i <= entries; ++i) recovered.entries.push_back({Index(i), Term(1)});
  for (const raft::Entry& entry : recovered.entries) log.entries[entry.index] = entry;
  recovered.applied = applied_ = machine.at = Index(entries > 1 ? entries : 0);
  const auto store = [this](ClusterId cluster) {
    const absl::Status status = store_cluster.Pass(e);
    if (status.ok()) stored_cluster = cluster;
    return status;
  };
  server = server::Server::Create(e.env, options, {log, recovered, machine, snapshots, store});
  // A handshake can arrive before Start.
  if (e.OneIn(4)) {
    e.Expect(server->GossipOfPeers().empty(), "gossip addresses before the start");
    Introduction early = peers[15].introduction;
    early.bootstrap_expect = 0;
    early.log_end = Index();
    early.level_max = machine.feature_level;
    early.cluster = options.cluster;
    e.Equal(server->OnIntroduction(early), Code::kOk, "handshake before the start");
  }
  server->Start(*this, fibers_);
  fibers_.Spawn("peers", [this] { Deliver(); });
  failure_.emplace(e, [this] { return server->WaitForFailure(); });
  e.Wait();
}

void Rig::Elect(Duration limit) {
  e.Await([this] { return status().leader == kSelf && machine.at == status().last_index; }, limit,
          "s1 did not become the leader in time");
  ++expected.leader_changes;
  ++expected.leaderships;
  leader = NodeId();
}

void Rig::Follow(uint64_t peer) {
  if (status().leader != NodeId(peer)) ++expected.leader_changes;
  leader = NodeId(peer);
  term = status().term + 1;
  Heartbeat(Index());
}

void Rig::Lead(std::vector<raft::Entry> entries, Index commit) {
  server->OnRaftMessage({leader, kSelf, term,
                         raft::AppendRequest{.prev_index = status().last_index,
                                             .prev_term = status().last_term,
                                             .commit = commit,
                                             .entries = std::move(entries),
                                             .to_learner = true}});
  contact = e.now();
  e.Wait();
}

void Rig::Write(size_t bytes) {
  const auto result = server->Execute(std::string(bytes, '+'), e.env.After(10s));
  e.Equal(result.value_or("an error"), std::to_string(bytes), "result of a write");
}

void Rig::ExpectFailure(Code code) {
  e.Equal(failure_->status, code, "failure of the server");
  e.Equal(server->WaitForFailure(), code, "failure of the server, queried later");
  failed_ = true;
}

void Rig::Check() {
  e.Wait();
  if (failed_) return;
  e.Equal(failure_->status, Code::kUnknown, "failure of the server");
  const server::ServerStats got = server->Stats();
  const raft::Status raft = status();
  const struct {
    Shown got, expected;
    const char* what;
  } statistics[] = {
      {got.id, kSelf, "Stats: id"},
      {got.name, options.name, "Stats: name"},
      {got.cluster, server->Introduce().cluster, "Stats: cluster"},
      {got.removed, expected.removed, "Stats: removed"},
      {got.role == raft.role, true, "Stats: role is current"},
      {got.term, raft.term, "Stats: term"},
      {got.leader, raft.leader, "Stats: leader"},
      {got.last_index, raft.last_index, "Stats: last index"},
      {got.commit, raft.commit, "Stats: commit index"},
      {got.applied, machine.at, "Stats: applied index"},
      {got.durable, raft.durable_index, "Stats: durable index"},
      {got.log_base, raft.log_base, "Stats: log base"},
      {got.uncommitted_bytes, raft.uncommitted_bytes, "Stats: uncommitted bytes"},
      {got.snapshot_index, snapshots.index(), "Stats: snapshot index"},
      {got.snapshot_bytes, snapshots.newest ? snapshots.newest->bytes : 0, "Stats: snapshot size"},
      {got.leader_changes, expected.leader_changes, "Stats: leader changes"},
      {got.leaderships, expected.leaderships, "Stats: leaderships"},
      {got.log_entries, log.written, "Stats: entries written"},
      {got.sync_time.count, log.append.passed, "Stats: syncs"},
      {got.apply_time.count, machine.apply.passed, "Stats: transactions"},
      {got.snapshots_installed, machine.restore.passed, "Stats: snapshots installed"},
      {got.snapshots_sent, expected.snapshots_sent, "Stats: snapshots sent"},
      {got.rejected_proposals, expected.rejected_proposals, "Stats: rejected proposals"},
      {got.refused_messages, expected.refused_messages, "Stats: refused messages"},
      {got.followers_gone_back, expected.followers_gone_back, "Stats: followers that lost entries"},
      {got.digest_mismatches, expected.digest_mismatches, "Stats: digest mismatches"},
      {got.level, machine.feature_level, "Stats: feature level"},
  };
  for (const auto& each : statistics) e.Equal(each.got, each.expected, each.what);
  // A single voter's elections send no message.
  if (candidacy_ != Term()) {
    e.Expect(got.elections >= expected.elections && got.elections <= raft.term.value - 1,
             "Stats: elections do not match the vote requests");
  }
  if (options.observer == nullptr) return;
  if (!e.Expect(raft_ != nullptr, "the observer was not told of the start")) return;
  e.Expect(!raft_->HasReady(), "Raft has work, but its driver sleeps");
  e.Equal(applied_, machine.at, "observed applied index");
  e.Equal(calls_seen_, calls_, "observed requests");
  if (log.append.calls == log.append.passed && log.reset.calls == log.reset.passed) {
    e.Equal(unsynced_, 0, "batches not observed as durable");
  }
}

Peer& Rig::PeerOf(NodeId id) {
  e.Expect(id > kSelf, "the transport was called for no server, or for s1 itself");
  return peers.at(id.value);
}

void Rig::Send(raft::Message message) {
  Peer& peer = PeerOf(message.to);
  ++peer.messages;
  raft::Message reply{message.to, kSelf, message.term, {}};
  if (const auto* vote = std::get_if<raft::VoteRequest>(&message.body)) {
    ++peer.vote_requests;
    if (!vote->pre && std::exchange(candidacy_, message.term) != message.term) ++expected.elections;
    reply.body = raft::VoteReply{vote->pre, true};
  } else if (const auto* append = std::get_if<raft::AppendRequest>(&message.body)) {
    const Index last = append->prev_index + append->entries.size();
    const bool fits = append->prev_index <= peer.match || !peer.stores;
    if (fits && peer.stores && peer.answers) peer.match = std::max(peer.match, last);
    reply.body = raft::AppendReply{
        .success = fits,
        .match_or_rejected = fits ? std::min(last, peer.match) : append->prev_index,
        .hint_index = peer.match,
        .hint_term = message.term,
        .read_round = append->read_round,
        .sent = append->sent};
  } else {
    peer.transfers += std::holds_alternative<raft::TimeoutNow>(message.body);
    return;
  }
  if (!peer.answers) return;
  in_flight_.emplace(e.env.After(peer.round_trip), std::move(reply));
  sent_.WakeOne();
}

void Rig::Deliver() {
  do {
    while (!in_flight_.empty() && in_flight_.begin()->first <= e.now()) {
      raft::Message message = std::move(in_flight_.extract(in_flight_.begin()).mapped());
      PeerOf(message.from).answered = e.now();
      server->OnRaftMessage(std::move(message));
    }
  } while (!absl::IsCancelled(
      sent_.Wait(in_flight_.empty() ? Instant::Never() : in_flight_.begin()->first)));
}

absl::StatusOr<Introduction> Rig::Introduce(const env::Endpoint& address, Instant) {
  const NodeId id(std::stoull(address.host.substr(address.host.rfind('.') + 1)));
  // A cancelled digest check still finishes its round of the voters, s2 to s5.
  e.Expect(!e.env.scheduler.cancelled() || id <= NodeId(5), "a handshake during the shutdown");
  Peer& peer = PeerOf(id);
  if (e.env.scheduler.cancelled()) return absl::CancelledError("shutting down");
  peer.handshakes.push_back(e.now());
  KONSUL_RETURN_IF_ERROR(peer.handshake.Pass(e));
  return peer.introduction;
}

absl::StatusOr<Index> Rig::Forward(NodeId to, std::string request, Instant deadline) {
  e.Expect(!e.env.scheduler.cancelled(), "a cancelled request was forwarded");
  e.Expect(e.now() < deadline, "a request was forwarded at or after its deadline");
  const Peer& peer = PeerOf(to);
  rpcs.push_back({to, e.now(), std::move(request)});
  const Response response = responses.empty() ? Response() : responses.front();
  if (responses.size() > 1) responses.pop_front();
  if (response.delay > 0ms) {
    KONSUL_RETURN_IF_ERROR(
        e.env.scheduler.SleepUntil(std::min(deadline, e.env.After(response.delay))));
    if (e.now() == deadline) return absl::DeadlineExceededError("no response");
  }
  e.Expect(peer.dialled.has_value(), "a request waits for a peer that is not dialled");
  if (response.code != Code::kOk) return absl::Status(response.code, "scripted error");
  return response.index;
}

}  // namespace konsul::sim::server_trials
