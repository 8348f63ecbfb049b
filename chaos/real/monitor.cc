#include "chaos/real/monitor.h"

#include <set>

#include "absl/strings/numbers.h"
#include "chaos/real/agent_api.h"
#include "core/record/json_view.h"

namespace konsul::chaos::real {
namespace {

using Role = Member::Role;
using record::JsonView;

constexpr Duration kServerInterval = 20ms;
constexpr Duration kAgentInterval = 200ms;
constexpr Duration kTimeout = 2s;
// A node that has not responded for this long counts as down.
constexpr Duration kFreshFor = 1s;

raft::Status StatusOf(const boost::json::value& response) {
  const std::string state = TextAt(response, "/State");
  raft::Status status;
  if (!absl::SimpleHexAtoi(TextAt(response, "/ID"), &status.id.value)) status.id = NodeId();
  status.role = state == "leader"          ? raft::Role::kLeader
                : state == "candidate"     ? raft::Role::kCandidate
                : state == "pre-candidate" ? raft::Role::kPreCandidate
                                           : raft::Role::kFollower;
  status.term = Term(JsonView(response)["Term"].Unsigned());
  status.last_index = status.durable_index = Index(JsonView(response)["LastIndex"].Unsigned());
  status.commit = Index(JsonView(response)["CommitIndex"].Unsigned());
  status.applied = Index(JsonView(response)["AppliedIndex"].Unsigned());
  return status;
}

}  // namespace

Monitor::Monitor(RealStage& stage, const Target& cluster, checkers::Findings& findings,
                 report::Recorder& recorder)
    : stage_(stage),
      cluster_(cluster),
      recorder_(recorder),
      samples_(cluster.members().size()),
      fibers_(stage.control().scheduler) {
  while (safety_.size() < cluster.experiment().datacenters.size()) safety_.emplace_back(findings);
}

void Monitor::Start() {
  for (size_t i = 0; i < samples_.size(); ++i) {
    if (cluster_.members()[i].runs_konsul()) fibers_.Spawn("monitor", [this, i] { Poll(i); });
  }
}

void Monitor::Poll(size_t position) {
  const Member& member = cluster_.members()[position];
  const bool server = member.role == Role::kServer;
  AgentApi api(stage_.control(), member.http, cluster_.token(), kTimeout);
  do {
    // A client agent would forward a request for the status.
    const auto response = api.Call("GET", server ? "/v1/cluster/status" : kFaultsPath);
    if (response.ok()) {
      samples_[position] = {stage_.Now(), StatusOf(*response),
                            !TextAt(*response, "/Leader/ID").empty(),
                            JsonView(*response)["Voters"].Unsigned()};
      if (server) Record(position, samples_[position]);
    } else if (!api.maybe_sent() || cluster_.Running(member) == false) {
      samples_[position] = {};
      if (server) recorder_.OnDown(position);
    }
  } while (stage_.control().Sleep(server ? kServerInterval : kAgentInterval).ok());
}

void Monitor::Record(size_t position, const Sample& sample) {
  const size_t datacenter = cluster_.members()[position].datacenter;
  checkers::ElectionSafety& safety = safety_[datacenter];
  const size_t before = safety.terms_with_leader();
  safety.OnStatus(sample.status);
  if (safety.terms_with_leader() > before) elections_.push_back(datacenter);
  recorder_.OnStart(position, sample.status);
  recorder_.OnChecked("election-safety");
}

bool Monitor::Fresh(size_t position) const {
  return stage_.Now() - samples_[position].at < kFreshFor &&
         cluster_.Running(cluster_.members()[position]) != false;
}

Inventory Monitor::Nodes() const {
  // Autopilot demotes servers that were down. Until all vote again, the blast radius would count
  // the wrong majority, so it is told that no server is available.
  std::set<size_t> reduced;
  for (size_t i = 0; i < samples_.size(); ++i) {
    const Member& member = cluster_.members()[i];
    const bool fewer =
        samples_[i].voters < cluster_.experiment().datacenters[member.datacenter].servers;
    if (member.role == Role::kServer && Fresh(i) && samples_[i].has_leader && fewer &&
        cluster_.experiment().blast_radius.minority_only)
      reduced.insert(member.datacenter);
  }
  Inventory inventory;
  for (size_t i = 0; i < samples_.size(); ++i) {
    const Member& member = cluster_.members()[i];
    Node& node = inventory.emplace_back(Node{member.name, member.labels});
    node.running = member.role == Role::kClient ? stage_.HostOf(member).running()
                                                : cluster_.Running(member).value_or(Fresh(i));
    node.serving = member.runs_konsul() ? Fresh(i) : node.running;
    if (member.role != Role::kServer) continue;
    node.serving = node.serving && samples_[i].has_leader;
    const bool leads = Fresh(i) && samples_[i].status.role == raft::Role::kLeader;
    if (node.running) node.labels["raft"] = leads ? "leader" : "follower";
    if (reduced.contains(member.datacenter)) node.running = node.serving = false;
  }
  return inventory;
}

checkers::LivenessView Monitor::View(size_t datacenter) const {
  checkers::LivenessView view;
  for (size_t i = 0; i < samples_.size(); ++i) {
    const Member& member = cluster_.members()[i];
    if (member.role != Role::kServer || member.datacenter != datacenter) continue;
    const raft::Status& status = samples_[i].status;
    view.servers.push_back(
        {member.name, Fresh(i), Fresh(i) && status.role == raft::Role::kLeader, status.applied});
  }
  return view;
}

std::string Monitor::Unready() const {
  for (size_t i = 0; i < samples_.size(); ++i) {
    const Member& member = cluster_.members()[i];
    const uint64_t voters = member.role == Role::kServer
                                ? cluster_.experiment().datacenters[member.datacenter].servers
                                : 0;
    if (member.runs_konsul() && (!Fresh(i) || samples_[i].voters < voters)) return member.name;
  }
  return "";
}

}  // namespace konsul::chaos::real
