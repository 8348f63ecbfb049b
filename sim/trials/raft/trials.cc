#include "sim/trials/raft/trials.h"

#include <string>

#include "absl/strings/match.h"
#include "core/raft/types.h"

namespace konsul::sim {
namespace {

// Findings quote messages and entries, so a description must show each field that is set, no
// other, and no long payload.
void RunDescriptions(TrialRun& run) {
  env::Random& random = run.random();
  std::string text;
  const auto shows = [&](bool expected, const auto&... parts) {
    const std::string part = absl::StrCat(parts...);
    run.Expect(absl::StrContains(text, part) == expected, "description", "\"", text,
               expected ? "\" lacks " : "\" contains ", part);
  };
  const auto describe = [&](const auto& body) {
    text = raft::Describe(raft::Message{NodeId(1), NodeId(2), Term(3), body});
  };
  for (int i = 0; i < 100; ++i) {
    const bool first = random.Chance(1, 2);
    const bool second = random.Chance(1, 2);
    const uint64_t count = random.Below(3);
    describe(raft::VoteRequest{.pre = first, .transfer = second});
    shows(first, "Pre");
    shows(second, "transfer");
    describe(raft::VoteReply{.pre = first, .granted = second});
    shows(first, "Pre");
    shows(second, "granted");
    describe(raft::AppendReply{.success = first, .read_round = count});
    shows(first, "match");
    shows(count > 0, "round=", count);
    describe(raft::AppendRequest{.entries = std::vector<raft::Entry>(count),
                                 .lost = {Index(first ? 1 : 0), Term(1)}});
    shows(first, "lost");
    shows(count == 0, "Heartbeat");
    shows(count > 0, "entries");
    shows(count > 1, "..");

    const std::string payload(23 + count, 'x');
    const auto kind = first ? raft::EntryKind::kCommand : raft::EntryKind::kConfiguration;
    text = raft::Describe(raft::Entry{.kind = kind, .payload = raft::MakePayload(payload)});
    shows(first && payload.size() <= 24, payload);
  }
  run.Expect(raft::MakePayload("") == raft::Entry{}.payload, "allocations",
             "empty payloads do not share one string");
}

}  // namespace

std::vector<Trial> RaftTrials() {
  return {{"raft-steps",
           "one Raft core among scripted peers: every message, write, deadline and result follows "
           "the protocol",
           raft_trials::RunSteps},
          {"raft-configurations",
           "generated configurations: validity, membership, joint changes and damaged encodings",
           raft_trials::RunConfigurations},
          {"raft-descriptions", "descriptions of generated messages and entries show their fields",
           RunDescriptions}};
}

}  // namespace konsul::sim
