#include "sim/workloads/operator.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/workloads/operator_client.h"

namespace konsul::workloads {
namespace {

using Members = std::vector<MemberReply>;

constexpr Duration kTimeout = 5s;  // of one request
// How long a removed server may go on running.
constexpr Duration kLinger = 2s;
// Between two looks at the cluster while it settles.
constexpr Duration kFinishEvery = 100ms;
// Turns are numbered from here on while only things that have begun are brought to an end.
constexpr uint64_t kFinishTurns = 1'000'000'000;

class Operator {
 public:
  Operator(const env::Env& env, Context& context, OperatorState& state)
      : env_(env),
        context_(context),
        spec_(context.experiment.op),
        machines_(*context.provisioner),
        state_(state),
        client_(env, kTimeout),
        pauses_(env.random.Fork("operator")),
        random_(pauses_) {}

  void Run() {
    while (!context_.stop || (state_.finish && !state_.waits_for.empty())) {
      const std::optional<uint64_t> turn = NextTurn();
      if (env_.scheduler.cancelled()) return;
      if (!turn.has_value() || state_.pause) continue;
      if (!state_.finish) state_.turns.push_back({*turn, context_.Now()});
      // Each turn has a stream of its own: leaving one out does not change what others decide.
      random_ = pauses_.Fork(absl::StrCat("turn ", *turn));
      state_.busy = true;
      Once();
      state_.busy = false;
    }
  }

 private:
  // Sleeps until a turn begins: its number. Nullopt when there is none yet.
  std::optional<uint64_t> NextTurn() {
    if (state_.finish || !spec_.turns.has_value()) {
      Duration pause = kFinishEvery;
      if (!state_.finish) {
        pause = Duration(static_cast<int64_t>(
            pauses_.Below(2 * static_cast<uint64_t>(spec_.interval.count()) + 1)));
      }
      const uint64_t number = state_.finish ? kFinishTurns + finish_turns_++ : ++drawn_turns_;
      if (!env_.Sleep(pause).ok()) return std::nullopt;
      return number;
    }
    while (given_ < spec_.turns->size() && (*spec_.turns)[given_].at < context_.Now()) ++given_;
    if (given_ == spec_.turns->size()) {
      (void)env_.Sleep(kFinishEvery);
      return std::nullopt;
    }
    const chaos::Operator::Turn& turn = (*spec_.turns)[given_];
    if (!env_.Sleep(turn.at - context_.Now()).ok()) return std::nullopt;
    if (state_.finish) return std::nullopt;
    ++given_;
    return turn.number;
  }

  void Once() {
    const std::optional<Members> members = Look();
    if (!members.has_value()) return;
    // Sooner or later what was left undone is done.
    if ((state_.finish || random_.Chance(1, 2)) && Repair(*members)) return;
    if (state_.finish) {
      state_.waits_for = Unsettled(*members);
    } else {
      Act(*members);
    }
  }

  // A random machine with a running server.
  std::optional<Machine> Somebody() {
    std::vector<Machine> all = machines_.Machines();
    std::erase_if(all, [](const Machine& m) { return m.state != Machine::State::kDeployed; });
    if (all.empty()) return std::nullopt;
    return all[random_.Below(all.size())];
  }

  std::optional<Members> Look() {
    const std::optional<Machine> asked = Somebody();
    if (!asked.has_value()) return std::nullopt;
    absl::StatusOr<Members> members = client_.Members(asked->http);
    if (!members.ok() || members->empty()) return std::nullopt;
    return *std::move(members);
  }

  static const MemberReply* Find(const Members& members, NodeId id) {
    const auto it = std::find_if(members.begin(), members.end(),
                                 [&](const MemberReply& member) { return member.id == id; });
    return it == members.end() ? nullptr : &*it;
  }

  static size_t Voters(const Members& members) {
    return static_cast<size_t>(std::count_if(members.begin(), members.end(),
                                             [](const MemberReply& m) { return m.voter; }));
  }

  Answer Count(const std::string& machine, const std::string& what, const AnswerText& answer) {
    ++(answer.answer == Answer::kDone ? state_.done : state_.unknown);
    machines_.Note(machine, absl::StrCat(what, ": ", AnswerName(answer.answer),
                                         answer.text.empty() ? "" : ", ", answer.text));
    return answer.answer;
  }

  // Asks for the removal of what is on the machine; true when the cluster says that it is gone.
  bool Remove(const Machine& machine, NodeId id) {
    const std::optional<Machine> asked = Somebody();
    if (!asked.has_value()) return false;
    leaving_[id] = machine.name;
    context_.servers_changed = context_.Now();
    const Answer answer = Count(machine.name, absl::StrCat("remove, asking ", asked->name),
                                client_.Remove(asked->http, id));
    // A running server that is not a member yet may be admitted at any moment: do not wipe its
    // data.
    const bool is_out = machine.state != Machine::State::kDeployed;
    if (answer != Answer::kDone && !(answer == Answer::kMissing && is_out)) return false;
    leaving_.erase(id);
    return true;
  }

  // An image from before a leave brings back a removed server, which needs an operator.
  bool ForgotItsLeave(const Members& members, const Machine& machine) const {
    const auto left = rollbacks_at_leave_.find(machine.id);
    return machine.state == Machine::State::kDeployed && left != rollbacks_at_leave_.end() &&
           machine.rollbacks > left->second && Find(members, machine.id) == nullptr;
  }

  // One step of what has to be done before anything else; false when there is nothing.
  bool Repair(const Members& members) {
    const std::vector<Machine> machines = machines_.Machines();
    for (const Machine& machine : machines) {
      if (ForgotItsLeave(members, machine)) {
        machines_.Retire(machine.name);
        return true;
      }
      const bool leaving = machine.id != NodeId(0) && leaving_.contains(machine.id);
      const bool broken = machine.state == Machine::State::kBroken;
      if (machine.state == Machine::State::kSpare || !(leaving || broken)) continue;
      if (broken && !leaving && Voters(members) <= spec_.voters_min &&
          SubstituteUnderWay(members, machines)) {
        return true;
      }
      if (machine.id == NodeId(0) || Remove(machine, machine.id)) {
        machines_.Retire(machine.name);
        // What was broken is mended by putting an empty disk in.
        if (broken) machines_.Deploy(machine.name);
      }
      return true;
    }
    return state_.finish && RemoveGhost(members, machines);
  }

  // Adds a spare, unless one is about to join already. False when there is none.
  bool SubstituteUnderWay(const Members& members, const std::vector<Machine>& machines) {
    for (const Machine& machine : machines) {
      const MemberReply* member = Find(members, machine.id);
      // A server whose removal was asked for may be out already, and will not become a voter.
      if (machine.state != Machine::State::kDeployed || leaving_.contains(machine.id)) continue;
      if (member == nullptr || !member->voter) return true;
    }
    for (const Machine& machine : machines) {
      if (machine.state != Machine::State::kSpare) continue;
      machines_.Note(machine.name, "add, in place of a broken one");
      machines_.Deploy(machine.name);
      return true;
    }
    return false;
  }

  // A member that runs nowhere any more.
  bool RemoveGhost(const Members& members, const std::vector<Machine>& machines) {
    for (const MemberReply& member : members) {
      const bool runs = std::any_of(machines.begin(), machines.end(), [&](const Machine& m) {
        return m.state == Machine::State::kDeployed && (m.id == member.id || m.id == NodeId(0));
      });
      if (runs) continue;
      const std::optional<Machine> asked = Somebody();
      if (!asked.has_value()) return true;
      Count(asked->name, absl::StrCat("remove the ghost ", ToHex(member.id.value)),
            client_.Remove(asked->http, member.id));
      return true;
    }
    return false;
  }

  std::string Unsettled(const Members& members) const {
    for (const Machine& machine : machines_.Machines()) {
      if (machine.state == Machine::State::kSpare) continue;
      if (machine.state == Machine::State::kBroken) return machine.name + " is broken";
      const MemberReply* member = Find(members, machine.id);
      if (member == nullptr) return machine.name + " is no member";
      // With zones, that workload judges the voters.
      if (!member->voter && context_.experiment.Get("redundancyZones") == 0)
        return machine.name + " is no voter";
    }
    return "";
  }

  void Act(const Members& members) {
    const std::pair<uint32_t, void (Operator::*)(const Members&)> actions[] = {
        {spec_.transfer, &Operator::Transfer}, {spec_.remove, &Operator::RemoveOne},
        {spec_.add, &Operator::Add},           {spec_.snapshot, &Operator::Snapshot},
        {spec_.readmit, &Operator::Readmit},   {spec_.leave, &Operator::Leave},
        {spec_.replace, &Operator::Replace},
    };
    uint64_t total = 0;
    for (const auto& [weight, action] : actions) total += weight;
    uint64_t draw = random_.Below(std::max<uint64_t>(1, total));
    for (const auto& [weight, action] : actions) {
      if (draw < weight) return (this->*action)(members);
      draw -= weight;
    }
  }

  void Transfer(const Members& members) {
    const std::optional<Machine> asked = Somebody();
    if (!asked.has_value()) return;
    NodeId to;
    if (random_.Chance(1, 2)) to = members[random_.Below(members.size())].id;
    Count(asked->name, absl::StrCat("transfer to ", to == NodeId(0) ? "anybody" : NameOf(to)),
          client_.Transfer(asked->http, to));
  }

  std::string NameOf(NodeId id) const {
    for (const Machine& machine : machines_.Machines()) {
      if (machine.id == id) return machine.name;
    }
    return ToHex(id.value);
  }

  // A deployed member that can be removed without going below the minimum of voters.
  std::optional<Machine> Dispensable(const Members& members) {
    std::vector<Machine> machines = machines_.Machines();
    std::erase_if(machines, [&](const Machine& machine) {
      const MemberReply* member = Find(members, machine.id);
      return machine.state != Machine::State::kDeployed || member == nullptr ||
             (member->voter && Voters(members) <= spec_.voters_min);
    });
    if (machines.empty()) return std::nullopt;
    return machines[random_.Below(machines.size())];
  }

  void RemoveOne(const Members& members) {
    const std::optional<Machine> machine = Dispensable(members);
    if (!machine.has_value() || !Remove(*machine, machine->id)) return;
    if (random_.Chance(1, 2)) {
      const Duration more(static_cast<int64_t>(random_.Below(kLinger.count())));
      if (!env_.Sleep(more).ok()) return;
    }
    machines_.Retire(machine->name);
  }

  void Readmit(const Members& members) {
    const std::optional<Machine> machine = Dispensable(members);
    if (!machine.has_value() || !Remove(*machine, machine->id)) return;
    machines_.RestoreBackup(machine->name);
    // The server asks for membership by itself; the cluster must refuse it.
    if (!env_.Sleep(kLinger).ok()) return;
    const std::optional<Machine> member = Somebody();
    if (member.has_value()) {
      Count(machine->name, absl::StrCat("join again through ", member->name),
            client_.Join(machine->http, member->rpc));
    }
    if (!env_.Sleep(kLinger).ok()) return;
    machines_.Retire(machine->name);
  }

  // Where it is not known whether it has left, it finds out itself.
  void Leave(const Members& members) {
    const std::optional<Machine> machine = Dispensable(members);
    if (!machine.has_value()) return;
    context_.servers_changed = context_.Now();
    rollbacks_at_leave_[machine->id] = machine->rollbacks;
    Count(machine->name, "leave", client_.Leave(machine->http));
    context_.servers_changed = context_.Now();
    machines_.Restart(machine->name);
  }

  // As an autoscaling group does: the old server is destroyed without being removed. Machines are
  // used in rotation, so that an address is reused as late as possible.
  void Replace(const Members& members) {
    const std::vector<Machine> machines = machines_.Machines();
    const size_t servers = context_.experiment.datacenters[0].servers;
    const Machine& old = machines[replaced_ % machines.size()];
    const Machine& next = machines[(replaced_ + servers) % machines.size()];
    if (next.state == Machine::State::kSpare && context_.admits_servers) {
      machines_.Deploy(next.name);
      launched_ = next.name;
    }
    const MemberReply* member = Find(members, next.id);
    if (member == nullptr || !member->voter) return;
    // A promotion demotes the server that was destroyed before it. If another action added `next`
    // earlier, wait for that demotion, as docs/operations/cluster.md requires.
    const MemberReply* previous = Find(members, destroyed_);
    if (launched_ != next.name && previous != nullptr && previous->voter) return;
    destroyed_ = old.id;
    machines_.Retire(old.name);
    ++replaced_;
  }

  void Add(const Members&) {
    std::vector<Machine> machines = machines_.Machines();
    std::erase_if(machines, [](const Machine& m) { return m.state != Machine::State::kSpare; });
    if (machines.empty() || !context_.admits_servers) return;
    const std::string name = machines[random_.Below(machines.size())].name;
    machines_.Note(name, "add");
    machines_.Deploy(name);
  }

  void Snapshot(const Members&) {
    const std::optional<Machine> asked = Somebody();
    if (asked.has_value()) Count(asked->name, "snapshot", client_.Snapshot(asked->http));
  }

  const env::Env env_;
  Context& context_;
  const chaos::Operator& spec_;
  Provisioner& machines_;
  OperatorState& state_;
  const OperatorClient client_;
  env::Random pauses_;  // and what the streams of turns are forked from
  env::Random random_;  // of the turn
  uint64_t replaced_ = 0;
  std::string launched_;  // the last machine that Replace started
  NodeId destroyed_;      // the last server that it destroyed
  uint64_t drawn_turns_ = 0;
  uint64_t finish_turns_ = 0;
  size_t given_ = 0;  // position in spec_.turns
  // Servers whose removal was asked for, without an answer that it is done.
  std::map<NodeId, std::string> leaving_;
  std::map<NodeId, uint64_t> rollbacks_at_leave_;
};

}  // namespace

void RunOperator(const env::Env& env, Context& context, OperatorState& state) {
  Operator(env, context, state).Run();
}

}  // namespace konsul::workloads
