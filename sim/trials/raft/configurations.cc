// raft-configurations: generated configurations, valid or with one defect, are checked against
// docs/internals/formats/configuration.md and against set arithmetic. Their encodings are also
// truncated, extended and corrupted.
#include <array>
#include <map>
#include <set>
#include <string>

#include "absl/strings/match.h"
#include "core/raft/configuration.h"
#include "sim/trials/raft/trials.h"

namespace konsul::sim::raft_trials {
namespace {

using raft::Configuration;
using raft::Member;
using Members = std::vector<Member>;

constexpr uint64_t kIds = 8;
constexpr size_t kMembersMax = 1024;
constexpr size_t kTextMax = 4096;
constexpr size_t kRetiredMax = 1 << 20;

// The documented format. Assumes a little-endian host.
std::string Encoded(const Configuration& configuration) {
  std::string bytes = "\2";
  const auto number = [&](uint64_t value, size_t width) {
    bytes.append(reinterpret_cast<const char*>(&value), width);
  };
  for (const Members* list :
       {&configuration.voters, &configuration.outgoing, &configuration.learners}) {
    number(list->size(), 4);
    for (const Member& member : *list) {
      number(member.id.value, 8);
      for (const std::string* text : {&member.name, &member.address}) {
        number(text->size(), 4);
        bytes += *text;
      }
    }
  }
  number(configuration.retired.size(), 4);
  bytes.append(reinterpret_cast<const char*>(configuration.retired.data()),
               8 * configuration.retired.size());
  number(configuration.cluster.value, 8);
  return bytes;
}

// Where lists share an ID, the first one counts.
std::map<NodeId, Member> ById(std::initializer_list<const Members*> lists) {
  std::map<NodeId, Member> all;
  for (const Members* list : lists) {
    for (const Member& member : *list) all.emplace(member.id, member);
  }
  return all;
}

Members InOrder(const std::map<NodeId, Member>& all) {
  Members members;
  members.reserve(all.size());
  for (const auto& [id, member] : all) members.push_back(member);
  return members;
}

Configuration Draw(env::Random& random) {
  Configuration drawn{.cluster = ClusterId(random.Next())};
  const bool joint = random.Chance(1, 2);
  for (NodeId id(1); id.value <= kIds; ++id) {
    const Member member{id, std::string(random.Below(3), 'n'), absl::StrCat(random.Below(20))};
    const uint64_t part = random.Below(5);
    if (part <= 1) drawn.voters.push_back(member);
    if (part == 2) drawn.learners.push_back(member);
    if (part == 3) drawn.retired.push_back(id);
    if (joint && random.Chance(1, 3)) drawn.outgoing.push_back(member);
  }
  return drawn.voters.empty() ? Draw(random) : drawn;
}

void CheckQueries(TrialRun& run, const Configuration& subject) {
  const auto voters = ById({&subject.voters, &subject.outgoing});
  const auto learners = ById({&subject.learners});
  const auto members = ById({&subject.voters, &subject.outgoing, &subject.learners});
  const std::set<NodeId> retired(subject.retired.begin(), subject.retired.end());
  run.Expect(subject.EitherVoters() == InOrder(voters) && subject.Members() == InOrder(members),
             "membership", "a member list is not the ordered union");
  for (NodeId id; id.value <= kIds + 1; ++id) {
    const Member* found = subject.Find(id);
    run.Expect(subject.IsVoter(id) == voters.contains(id) &&
                   subject.IsLearner(id) == learners.contains(id) &&
                   subject.IsRetired(id) == retired.contains(id) &&
                   (members.contains(id) ? found != nullptr && *found == members.at(id)
                                         : found == nullptr),
               "membership", "wrong role for server ", id.value);
  }
}

// A change is joint if the voters differ, and retires every server that it drops.
void CheckChange(TrialRun& run, const Configuration& from, Configuration target) {
  if (run.random().Chance(1, 3)) {
    target.voters = from.voters;
    target.voters[0].address = "moved";
  }
  target.outgoing.clear();
  std::set<NodeId> retired(from.retired.begin(), from.retired.end());
  const auto stay = ById({&target.voters, &target.learners});
  for (const auto& [id, member] : ById({&from.voters, &from.outgoing, &from.learners})) {
    if (!stay.contains(id)) retired.insert(id);
  }
  Configuration expected{
      target.voters, {}, target.learners, {retired.begin(), retired.end()}, from.cluster};
  const Configuration joint = from.JointWith(target);
  run.Expect(joint.Left() == expected, "change", "wrong final configuration");
  const size_t either = ById({&from.voters, &target.voters}).size();
  if (either > from.voters.size() || either > target.voters.size()) expected.outgoing = from.voters;
  run.Expect(joint == expected, "change", "wrong joint configuration");
}

void CheckValidity(TrialRun& run, const Configuration& subject, bool valid) {
  const absl::Status status = subject.Validate();
  run.Expect(valid ? status.ok() : absl::IsInvalidArgument(status), "validity", "Validate says ",
             status.ToString());
  const std::string bytes = Encoded(subject);
  const auto decoded = Configuration::Decode(bytes);
  run.Expect(valid ? decoded.ok() && *decoded == subject : absl::IsDataLoss(decoded.status()),
             "encoding", "Decode says ", decoded.status().ToString());
  if (valid && subject.retired.size() < kRetiredMax) {
    run.Expect(subject.Encode() == bytes, "encoding", "the bytes differ from the format");
  }
}

// Moves one property to its limit or, if `over`, beyond it.
void Stretch(env::Random& random, Configuration& subject, bool over) {
  Members& list =
      *std::array{&subject.voters, &subject.outgoing, &subject.learners}[random.Below(3)];
  const auto add = [&](uint64_t id) -> Member& { return list.emplace_back(NodeId(id), "", ""); };
  switch (random.Below(8)) {
    case 0:
      add(100).name.resize(kTextMax + over);
      break;
    case 1:
      add(100).address.resize(kTextMax + over);
      break;
    case 2:
      if (!over && random.Chance(3, 4)) break;  // slow
      while (list.size() < kMembersMax + over) add(100 + list.size());
      break;
    case 3:
      add(100);
      add(over ? random.Between(99, 100) : 101);
      break;
    case 4:
      if (over) list.insert(list.begin(), Member{});
      break;
    case 5:
      subject.voters.push_back({NodeId(100), "", ""});
      subject.learners.push_back({NodeId(over ? 100 : 101), "", ""});
      break;
    case 6:
      (random.Chance(1, 2) ? subject.voters : subject.learners).push_back({NodeId(100), "", ""});
      subject.retired.emplace_back(over ? 100 : 101);
      break;
    default:
      subject.retired.emplace_back(100);
      subject.retired.emplace_back(over ? random.Between(99, 100) : 101);
  }
}

// Damaged bytes are rejected with the reason, or are the encoding of another valid configuration.
void CheckDamage(TrialRun& run, const Configuration& subject) {
  const auto rejects = [&](const std::string& bytes, const char* reason) {
    const absl::Status status = Configuration::Decode(bytes).status();
    run.Expect(absl::IsDataLoss(status) && absl::StrContains(status.message(), reason), "encoding",
               "expected \"", reason, "\", Decode says ", status.ToString());
  };
  std::string bytes = Encoded(subject);
  const size_t cut = run.random().Below(bytes.size());
  rejects(bytes.substr(0, cut), cut == 0 ? "empty" : "wrong length");
  rejects(bytes.substr(0, bytes.size() - 8), "wrong length");
  rejects(bytes + '\0', "wrong length");
  rejects("", "empty");
  rejects("\3" + bytes.substr(1), "unknown version");
  // One of the four counts exceeds its limit.
  const size_t lists = run.random().Below(4);
  rejects("\2" + std::string(4 * lists, '\0') + "\xff\xff\xff\x7f",
          lists < 3 ? "number of members" : "number of retired");
  bytes[cut] = static_cast<char>(bytes[cut] ^ (1 << run.random().Below(8)));
  const auto decoded = Configuration::Decode(bytes);
  run.Expect(!decoded.ok() || (Encoded(*decoded) == bytes && decoded->Validate().ok()), "encoding",
             "Decode misread a change of byte ", cut);
}

}  // namespace

void RunConfigurations(TrialRun& run) {
  env::Random& random = run.random();
  for (int round = 0; round < 200 && run.ok(); ++round) {
    Configuration subject = Draw(random);
    run.Note("round ", round);
    CheckQueries(run, subject);
    CheckChange(run, subject, Draw(random));
    CheckDamage(run, subject);
    const bool over = random.Chance(1, 2);
    Stretch(random, subject, over);
    CheckValidity(run, subject, !over);
    subject.voters.clear();
    CheckValidity(run, subject, false);
  }
  // The longest list of retired IDs takes 8 MiB, so each seed tries one side of the limit.
  Configuration subject = Draw(random);
  const bool over = run.seed() % 2 == 0;
  subject.retired.resize(kRetiredMax + over);
  NodeId id(kIds);
  for (NodeId& retired : subject.retired) retired = ++id;
  CheckValidity(run, subject, !over);
}

}  // namespace konsul::sim::raft_trials
