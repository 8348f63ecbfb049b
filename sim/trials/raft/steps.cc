// raft-steps: scripted peers, clients, a clock and a disk drive one monitored Raft core.
//
// Peers send messages late, twice or never. Their leaders have logs that diverge after the commit
// index. Limits are a few entries and timeouts a few nanoseconds, so that inputs often hit them
// exactly. Malformed messages must have no effect, and Raft::Check must reject forged ones.
#include <string>
#include <utility>

#include "sim/trials/raft/monitor.h"
#include "sim/trials/raft/trials.h"

namespace konsul::sim::raft_trials {
namespace {

using raft::Role;

constexpr int kEpisodes = 80;
constexpr int kSteps = 300;
constexpr uint64_t kServers = 8;
constexpr ClusterId kCluster{77};

raft::Options DrawOptions(env::Random& random) {
  const auto one_of = [&](std::array<uint32_t, 4> values) { return values[random.Below(4)]; };
  return {.election_timeout = Duration(one_of({80, 80, 100, 160})),
          .heartbeat_interval = Duration(one_of({10, 20, 20, 30})),
          .lease_promise = Duration(one_of({0, 30, 50, 200})),
          .clock_drift_max_ppm = one_of({0, 50'000, 300'000, 1'000'000}),
          .disk_stall_timeout = Duration(one_of({40, 90, 200, 1000})),
          .append_entries_max = random.Between(1, 4),
          .append_bytes_max = one_of({2, 4, 6, 500}),
          .inflight_max = random.Between(1, 4),
          .inflight_bytes_max = one_of({3, 5, 8, 500}),
          .uncommitted_entries_max = one_of({3, 6, 10, 20}),
          .uncommitted_bytes_max = one_of({5, 12, 500, 500}),
          .apply_entries_max = random.Between(1, 4),
          .pre_vote = random.Chance(4, 5),
          .check_quorum = random.Chance(3, 4)};
}

class Episode {
 public:
  explicit Episode(TrialRun& run) : run_(run), server_(run, DrawOptions(random_)) {}

  void Run() {
    if (Often()) server_.WaitUntil(server_.now() + 7ns);
    if (Often()) Bootstrap();
    for (int step = 0; step < kSteps && run_.ok(); ++step) {
      server_.Audit();
      if (!run_.ok()) return;
      if (step % 50 == 0) following_ = random_.Chance(2, 5);
      if (server_.leads()) rival_.clear();
      if (random_.Chance(1, 3)) server_.WaitUntil(server_.now() + Duration(random_.Below(4)));
      Step();
    }
    server_.core().CheckInvariantsSlow();
  }

 private:
  void Step() {
    struct Action {
      void (Episode::*run)();
      std::array<uint64_t, 3> weight;  // while following, campaigning, leading
    };
    static constexpr Action kActions[] = {
        {&Episode::Append, {120, 4, 1}},      {&Episode::Snapshot, {8, 1, 1}},
        {&Episode::RequestVote, {40, 20, 4}}, {&Episode::Vote, {8, 110, 3}},
        {&Episode::Respond, {3, 3, 260}},     {&Episode::TimeoutNow, {6, 3, 1}},
        {&Episode::Tick, {20, 45, 22}},       {&Episode::Write, {60, 60, 70}},
        {&Episode::Request, {3, 3, 70}},      {&Episode::Reconfigure, {1, 1, 22}},
        {&Episode::Transfer, {1, 1, 5}},      {&Episode::Compact, {10, 3, 14}},
        {&Episode::Disconnect, {10, 4, 10}},  {&Episode::EndSnapshot, {1, 1, 10}},
        {&Episode::Restart, {6, 2, 1}},       {&Episode::Bootstrap, {3, 3, 1}},
        {&Episode::Forge, {14, 3, 3}},        {&Episode::Malform, {10, 2, 2}}};
    const bool idle =
        server_.role() == Role::kFollower && (following_ || server_.Deadline() == Instant::Never());
    const size_t column = server_.leads() ? 2 : idle ? 0 : 1;
    uint64_t total = 0;
    for (const Action& action : kActions) total += action.weight[column];
    uint64_t draw = random_.Below(total);
    const Action* action = kActions;
    for (; draw >= action->weight[column]; ++action) draw -= action->weight[column];
    (this->*action->run)();
  }

  bool Often() { return random_.Chance(3, 4); }
  bool Rarely() { return random_.Chance(1, 12); }
  Index Between(Index low, Index high) { return Index(random_.Between(low.value, high.value)); }
  template <typename Id>
  Id Near(Id id) {
    return Id(random_.Between(std::max<uint64_t>(id.value, 2) - 1, id.value + 1));
  }
  template <typename List>
  const auto& AnyOf(const List& list) {
    return *std::next(list.begin(), static_cast<int>(random_.Below(list.size())));
  }
  NodeId AnyPeer() {
    const NodeId id(random_.Between(1, kServers - 1));
    return id < kSelf ? id : id + 1;
  }
  NodeId AnyVoter() {
    const raft::Configuration& now = server_.configuration();
    const auto& voters = now.joint() && random_.Chance(1, 2) ? now.outgoing : now.voters;
    const NodeId id = voters.empty() ? kSelf : AnyOf(voters).id;
    return id == kSelf || Rarely() ? AnyPeer() : id;
  }
  static raft::Member MemberOf(NodeId id) { return {id, "n", "a"}; }
  void Send(NodeId from, Term term, decltype(raft::Message::body) body) {
    server_.Receive({from, kSelf, term, std::move(body)}, rival_);
  }

  raft::Configuration DrawConfiguration() {
    raft::Configuration drawn{.cluster = kCluster};
    const bool joint = random_.Chance(1, 3);
    const uint64_t density = random_.Below(5);
    for (NodeId id(1); id.value <= kServers; ++id) {
      const uint64_t chance = id == kSelf ? 6 : density;
      if (random_.Chance(chance, 8)) {
        drawn.voters.push_back(MemberOf(id));
      } else if (random_.Chance(1, 6)) {
        drawn.learners.push_back(MemberOf(id));
      }
      if (joint && random_.Chance(chance, 8)) drawn.outgoing.push_back(MemberOf(id));
    }
    return drawn.voters.empty() ? DrawConfiguration() : drawn;
  }

  void Bootstrap() {
    if (server_.last() == Index(0)) rival_.clear();
    server_.Bootstrap(Rarely() ? raft::Configuration{} : DrawConfiguration());
  }
  void Restart() {
    rival_.clear();
    server_.Restart();
  }
  void Write() {
    // A leader's disk is often the last to store a joint configuration, while reads wait.
    if (server_.leads() && server_.configuration().joint()) {
      if (Often()) return;
      server_.Read();
      server_.Audit();
    }
    if (server_.writing()) server_.FinishWrite();
  }
  void Compact() {
    server_.Compact(Often() ? server_.applied() : Between(Index(0), server_.applied()));
  }
  void Transfer() { server_.Transfer(NodeId(Often() ? random_.Below(kServers + 1) : 0)); }
  void Disconnect() {
    const bool leader = server_.leader() != kNobody && Often();
    server_.Disconnect(leader && !server_.leads() ? server_.leader() : AnyVoter(), Often());
  }
  void EndSnapshot() { server_.EndSnapshot(AnyVoter()); }
  void Request() {
    do {
      Often() ? server_.Propose(random_.Below(5)) : server_.Read();
    } while (random_.Chance(1, 2));
  }
  void Tick() {
    const Instant due =
        server_.writing() && Rarely() ? server_.StallDeadline() : server_.Deadline();
    const Instant soon = server_.now() + Duration(random_.Below(30));
    server_.TickAt(due == Instant::Never() || !Often() ? soon : due - Duration(Rarely() ? 1 : 0));
  }

  // Adds, promotes, demotes, removes and moves a few servers at once.
  void Reconfigure() {
    const raft::Configuration& now = server_.configuration();
    raft::Configuration target;
    const uint64_t rate = random_.Below(4);
    for (NodeId id(1); id.value <= kServers; ++id) {
      bool votes = Lists(now.voters, id);
      bool learns = Lists(now.learners, id);
      if (random_.Chance(rate, 10)) {
        const bool member = votes || learns;
        votes = !votes && (member ? Often() : Rarely());
        learns = !votes && (member ? !Often() : !now.IsRetired(id) || Rarely());
      }
      if (votes) target.voters.push_back(MemberOf(id));
      if (learns) target.learners.push_back(MemberOf(id));
    }
    if (!target.voters.empty() && Rarely()) target.voters[0].address = "moved";
    if (Rarely()) target.outgoing = target.voters;
    server_.Reconfigure(target);
  }

  void RequestVote() {
    const Instant edge = AnyOf(server_.Protections()) - Duration(random_.Below(2));
    if (!server_.leads() && random_.Chance(1, 3)) server_.WaitUntil(edge);
    const Term term = Near(server_.term());
    const bool pre = random_.Chance(1, 2);
    const Term last_term = server_.TermAt(server_.last());
    Send(AnyVoter(), term,
         raft::VoteRequest{pre, !pre && !Often(), Near(server_.last()),
                           std::min(term, Often() ? last_term : Near(last_term))});
  }
  void Vote() {
    const bool pre = (server_.role() == Role::kPreCandidate) != Rarely();
    const bool granted = Often() && (pre || server_.VoteIsDurable());
    if (!pre && !server_.VoteIsDurable() && Often()) return;
    const Term term = server_.term() + (pre && granted ? 1 : 0);
    Send(AnyVoter(), Rarely() ? Near(term) : term, raft::VoteReply{pre, granted});
  }
  void TimeoutNow() {
    const bool leader = !server_.leads() && server_.leader() != kNobody && Often();
    Send(leader ? server_.leader() : AnyPeer(), Often() ? server_.term() : Near(server_.term()),
         raft::TimeoutNow{});
  }

  // Responds to one of the last few requests to a follower, mostly the latest.
  void Respond() {
    if (server_.followers().empty() || random_.Chance(1, 100)) {
      Send(AnyPeer(), Near(server_.term()), raft::AppendReply{true, server_.last()});
      return;
    }
    const auto& [id, follower] = AnyOf(server_.followers());
    if (follower.recent.empty() || (id == slow_ && Often())) return;
    const raft::AppendRequest& request = Often() ? follower.recent.back() : AnyOf(follower.recent);
    const Index prev = request.prev_index;
    raft::AppendReply reply{.success = true,
                            .match_or_rejected = prev + request.entries.size(),
                            .read_round = request.read_round,
                            .sent = request.sent};
    const bool has_prev = prev <= follower.match;
    if (prev > Index(0) && random_.Chance(1, has_prev ? 25 : 3)) {
      reply.success = false;
      // Or a delayed rejection near the position that the leader has returned to.
      reply.match_or_rejected = Rarely() ? Near(follower.next) : prev;
      reply.hint_index = Between(Often() ? std::min(follower.match, prev) : Index(0), prev);
      reply.hint_term = server_.TermAt(Often() ? reply.hint_index : Between(Index(0), prev));
    } else if (Rarely()) {
      reply.match_or_rejected = Between(Index(0), reply.match_or_rejected);  // its disk is slow
    } else if (random_.Chance(1, 30)) {
      reply = {true, server_.last() + 1, {}, {}, request.read_round + 1, server_.now().ns + 9};
    }
    Send(id, server_.term(), reply);
  }

  // Elects another server, or keeps the last one, and lets its log grow.
  void Rival() {
    const Log& own = server_.log();
    Term floor;
    if (rival_.empty() || rival_term_ < server_.term() || Rarely()) {
      const bool open = rival_.empty() && server_.leader() == kNobody &&
                        server_.TermAt(server_.last()) < server_.term();
      rival_term_ = server_.term() + (open && Often() ? 0 : random_.Between(1, 2));
      rival_id_ = AnyVoter();
      rival_ = own;
      rival_.resize(Between(server_.commit(), server_.last()).value + 1);
      rival_commit_ = Between(Index(0), server_.commit());
      floor = std::max(Term(1), rival_.back()->entry.term);
    }
    for (uint64_t more = random_.Below(floor == Term(0) ? 2 : 5); more > 0; --more) {
      // Entries of earlier leaders come first. None has the index and term of a different entry.
      Term term = rival_term_;
      if (floor != Term(0)) term = floor = std::min(rival_term_, floor + random_.Below(2));
      if (rival_.size() < own.size() && own[rival_.size()]->entry.term == term) term = ++floor;
      if (rival_.size() == 1 || random_.Chance(1, 6)) {
        server_.Extend(rival_, term, DrawConfiguration());
      } else {
        server_.Extend(rival_, term, raft::EntryKind::kCommand, raft::MakePayload("c"));
      }
    }
    if (random_.Chance(1, 3)) rival_commit_ = Between(rival_commit_, LastOf(rival_));
  }
  raft::AppendRequest AppendAfter(Index prev, uint64_t count) {
    raft::AppendRequest append{.prev_index = prev,
                               .prev_term = rival_[prev.value]->entry.term,
                               .commit = rival_commit_,
                               .read_round = random_.Below(3),
                               .sent = static_cast<int64_t>(random_.Below(1000))};
    for (Index i = prev + 1; i <= std::min(prev + count, LastOf(rival_)); ++i) {
      append.entries.push_back(rival_[i.value]->entry);
    }
    append.to_learner = Often();
    return append;
  }
  void Append() {
    Rival();
    const Index end = LastOf(rival_);
    const Index guess = Often() ? Near(server_.last()) - 1 : Between(Index(0), end);
    raft::AppendRequest append = AppendAfter(std::min(guess, end), random_.Below(5));
    if (random_.Chance(1, 15)) {
      append.lost = Monitor::PointOf(rival_, std::min(end, Near(server_.last() + 1))).last;
    }
    // The consistency check covers committed entries too.
    if (append.prev_index >= server_.base() && append.prev_term > Term(0) && Rarely()) {
      append = {.prev_index = append.prev_index, .prev_term = Term(0)};
    }
    if (server_.term() == Term(0) || !Rarely()) {
      Send(rival_id_, rival_term_, append);
    } else {
      Send(AnyPeer(), server_.term() - 1, raft::AppendRequest{.prev_index = guess});
    }
  }
  void Snapshot() {
    Rival();
    const Index index = Often() ? LastOf(rival_) : Between(Index(0), LastOf(rival_));
    if (index == Index(0)) return;
    rival_commit_ = std::max(rival_commit_, index);
    const raft::SnapshotPoint point = Monitor::PointOf(rival_, index);
    ExpectPlausible(server_.core().CheckSnapshot(rival_id_, rival_term_, point), true,
                    "a snapshot");
    const Term invalid = std::max(server_.term(), point.last.term) - 1;
    server_.InstallSnapshot(rival_id_, Often() ? rival_term_ : invalid, rival_, index);
  }

  // Sends a message of a later term that has one defect.
  void Malform() {
    const Term term = server_.term() + 2;
    raft::Message message{AnyPeer(), kSelf, term, {}};
    raft::AppendRequest append{.prev_index = Index(1), .prev_term = Term(1)};
    append.entries = {{Index(2), term}, {Index(3), term}};
    raft::Entry& entry = append.entries[1];
    const uint64_t defect = random_.Below(9);
    run_.Note("malformed message ", defect);
    if (defect == 0) message.to = AnyPeer();
    if (defect == 1) message.from = kSelf;
    if (defect == 2) message.from = kNobody;
    if (defect == 3) entry.index = Index(random_.Chance(1, 2) ? 2 : 4);
    if (defect == 4) entry.term = term - 1;
    if (defect == 5) entry.term = term + 1;
    if (defect == 6) entry.payload = nullptr;
    if (defect == 7) entry.kind = raft::EntryKind::kConfiguration;
    if (defect == 8) append = {.prev_index = Index(1), .prev_term = term + 1};
    message.body = std::move(append);
    server_.ReceiveMalformed(message);
  }

  void ExpectPlausible(const absl::Status& status, bool plausible, const char* what) {
    run_.Expect(plausible ? status.ok() : absl::IsInvalidArgument(status), "plausibility", what,
                plausible ? " was rejected: " : " was accepted", status.message());
  }
  // Only checks messages, on both sides of each limit; none is delivered.
  void Forge() {
    const raft::Raft& core = server_.core();
    const NodeId from = server_.leader() == kNobody || Often() ? AnyPeer() : server_.leader();
    const bool blank = server_.last() == Index(0);
    const uint64_t over = random_.Below(2);
    const Term far = server_.term() + (uint64_t{1} << 32) + over;
    const Term term = Near(server_.term());
    const bool may_lead =
        term != server_.term() || server_.leader() == kNobody || server_.leader() == from;
    ExpectPlausible(core.Check({from, kSelf, far, raft::TimeoutNow{}}), blank || over == 0,
                    "a distant term");
    ExpectPlausible(core.Check({from, kSelf, term, raft::VoteRequest{.last_term = term + over}}),
                    over == 0, "a candidate's last term");
    // The second entry differs from the server's.
    const Index index = Between(Index(1), server_.last() + 1);
    raft::AppendRequest append;
    append.entries = {{index - 1, server_.TermAt(index - 1)}, {index, far}};
    const bool overwrites = index > server_.base() && index <= server_.commit();
    ExpectPlausible(core.Check({from, kSelf, term, append}),
                    term < server_.term() || (may_lead && !overwrites), "a conflicting append");

    raft::SnapshotPoint point{.last = {index, term}, .configuration = {.cluster = kCluster}};
    ExpectPlausible(core.CheckSnapshot(from, term, point), may_lead, "a snapshot's sender");
    ExpectPlausible(core.CheckSnapshot(from, far, point), blank || over == 0, "a snapshot's term");
    const Term next = server_.term() + 1;
    point.last.index = server_.last() + (uint64_t{1} << 48) + over;
    ExpectPlausible(core.CheckSnapshot(from, next, point), over == 0, "a distant snapshot");
    point = {.last = {index, term}, .configuration = {.cluster = kCluster + 1}};
    ExpectPlausible(core.CheckSnapshot(from, next, point), blank, "another cluster's snapshot");
  }

  TrialRun& run_;
  env::Random& random_ = run_.random();
  Monitor server_;
  const NodeId slow_ = AnyPeer();
  bool following_ = false;
  // The leader among the peers; empty if there is none.
  Log rival_;
  NodeId rival_id_;
  Term rival_term_;
  Index rival_commit_;
};

}  // namespace

void RunSteps(TrialRun& run) {
  for (int episode = 0; episode < kEpisodes && run.ok(); ++episode) Episode(run).Run();
}

}  // namespace konsul::sim::raft_trials
