#include "cmd/konsulctl/bridge/bridge.h"

#include <algorithm>
#include <boost/json.hpp>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/status.h"

namespace konsul::ctl::bridge {
namespace {

using record::JsonView;

// A machine that is moving has a problem for a moment, which is not worth a warning.
constexpr size_t kQuietAttempts = 7;
constexpr Duration kFirstRetry = 100ms, kRetryMax = 30s;

bool AffectsOneNode(const absl::Status& status) {
  return absl::IsFailedPrecondition(status) || absl::IsAborted(status);
}

// Only for a machine that may be moving, because the list of members is long.
absl::Status AddMembership(Side& side, NodeState& node, const NodeState& in_other_cluster) {
  const bool may_be_moving = in_other_cluster.HasAgent() || node.IsFromAgent();
  if (node.HasAgent() || !node.IsOwn() || !may_be_moving) return absl::OkStatus();
  if (node.IsFromAgent()) side.ExpireMembers();
  KONSUL_ASSIGN_OR_RETURN(node.membership, side.MembershipOf(node.name()));
  return absl::OkStatus();
}

}  // namespace

Bridge::Bridge(Api& consul, Api& konsul, Listener listener)
    : consul_(Origin::kConsul, consul),
      konsul_(Origin::kKonsul, konsul),
      listener_(std::move(listener)) {}

absl::StatusOr<std::set<std::string>> Bridge::ListNodes() {
  std::set<std::string> names;
  for (Side* side : {&consul_, &konsul_}) {
    KONSUL_ASSIGN_OR_RETURN(const boost::json::value nodes,
                            side->Get("/v1/catalog/nodes", {{"consistent", ""}}));
    for (const JsonView node : JsonView(nodes).List())
      names.insert(absl::AsciiStrToLower(node["Node"].TextView()));
  }
  return names;
}

absl::StatusOr<Comparison> Bridge::Compare(const std::string& name) {
  Comparison both;
  KONSUL_ASSIGN_OR_RETURN(both.in_consul, consul_.ReadNode(name));
  KONSUL_ASSIGN_OR_RETURN(both.in_konsul, konsul_.ReadNode(name));
  KONSUL_RETURN_IF_ERROR(AddMembership(consul_, both.in_consul, both.in_konsul));
  KONSUL_RETURN_IF_ERROR(AddMembership(konsul_, both.in_konsul, both.in_consul));
  both.for_konsul = PlanMirror(Origin::kConsul, both.in_consul, both.in_konsul);
  both.for_consul = PlanMirror(Origin::kKonsul, both.in_konsul, both.in_consul);
  PlanAgentCheck(both.in_consul, both.for_consul);
  return both;
}

absl::Status Bridge::Follow(Instant deadline) {
  const env::Env& env = konsul_.api().env();
  if (const absl::Status verified = Verify(); !verified.ok()) {
    // What is hidden from the token now would not wake a query when its rights are back.
    if (absl::IsPermissionDenied(verified)) watcher_.reset();
    return verified;
  }
  if (!watcher_) {
    progress_ = {.has_bridge = true};
    watcher_.emplace(std::vector{&consul_, &konsul_});
    objects_.emplace(consul_.api(), konsul_.api(), [this](const char* action, const auto& path) {
      listener_.wrote(Origin::kKonsul, "", {action, path, "", nullptr});
    });
  }
  fiber::Group objects(env.scheduler);
  objects.Spawn("objects", [&] { FollowObjects(deadline); });
  KONSUL_RETURN_IF_ERROR(FollowNodes(deadline));
  while (!objects.empty()) KONSUL_RETURN_IF_ERROR(FollowNodes(env.After(20ms)));
  return absl::OkStatus();
}

// An error is in the report, or stops the nodes too.
void Bridge::FollowObjects(Instant deadline) {
  while (objects_->Await(deadline)) {
    objects_->Round(std::bind_front(&Bridge::Report, this)).IgnoreError();
  }
}

boost::json::object Bridge::Report(absl::string_view phase) {
  std::vector<std::string> problems;
  for (const auto& [path, why] : objects_->refused()) {
    problems.push_back(absl::StrCat(path, ": ", why));
    if (!absl::c_linear_search(progress_.problems, problems.back()))
      listener_.warn(problems.back());
  }
  for (const auto& [name, retry] : retries_) {
    if (!retry.reported.empty())
      problems.push_back(absl::StrCat("node ", name, ": ", retry.reported));
  }
  progress_.problems = std::move(problems);
  progress_.lag = std::chrono::floor<std::chrono::seconds>(watcher_->Lag());
  return progress_.Report(phase);
}

absl::Status Bridge::FollowNodes(Instant deadline) {
  const env::Env& env = konsul_.api().env();
  while (env.clock.Now() < deadline) {
    Instant next = deadline;
    for (const auto& [name, retry] : retries_) {
      if (retry.due <= env.clock.Now()) watcher_->Note(name);
      next = std::min(next, retry.due);
    }
    KONSUL_RETURN_IF_ERROR(watcher_->Await(next));
    while (env.clock.Now() < deadline) {
      const std::optional<std::string> name = watcher_->Take();
      if (!name) break;
      KONSUL_RETURN_IF_ERROR(Step(*name));
    }
  }
  return absl::OkStatus();
}

// One refused node holds up no other.
absl::Status Bridge::Step(const std::string& name) {
  const absl::Status status = Mirror(name);
  if (status.ok()) {
    retries_.erase(name);
    return status;
  }
  if (!AffectsOneNode(status)) {
    watcher_->Note(name);
    return status;
  }
  Retry& retry = retries_[name];
  const Duration pause = kFirstRetry * (1 << std::min<size_t>(retry.attempts, 10));
  retry.due = konsul_.api().env().After(std::min(pause, kRetryMax));
  ++retry.attempts;
  if (retry.attempts > kQuietAttempts && retry.reported != status.message()) {
    retry.reported = std::string(status.message());
    listener_.warn(absl::StrCat("node ", name, ": ", status.message()));
  }
  return absl::OkStatus();
}

absl::Status Bridge::Mirror(const std::string& name) {
  KONSUL_ASSIGN_OR_RETURN(const Comparison both, Compare(name));
  progress_.Take(name, both);
  // The gossip pools tell names apart by case.
  const std::string node = (both.in_konsul.exists() ? both.in_konsul : both.in_consul).name();
  absl::Status status = Apply(konsul_, node, both.for_konsul);
  if (status.ok() || AffectsOneNode(status)) status.Update(Apply(consul_, node, both.for_consul));
  // No watch shows when the gossip about an agent that has returned arrives.
  const bool is_joining = both.in_consul.IsFromAgent() && !both.in_consul.HasAgent();
  if (is_joining && retries_[name].attempts < kQuietAttempts)
    status.Update(absl::AbortedError("its agent is not a member yet"));
  return status;
}

absl::Status Bridge::Purge(const std::string& name) {
  for (Side* side : {&consul_, &konsul_}) {
    KONSUL_ASSIGN_OR_RETURN(const NodeState copy, side->ReadNode(name));
    KONSUL_RETURN_IF_ERROR(Apply(*side, name, PlanMirror(side->origin(), {}, copy)));
  }
  return absl::OkStatus();
}

// A leader keeps deregistering the node of a member that has left, and marking that of a failed
// one.
absl::Status Bridge::MakeRoom(Side& side, const std::string& node, const Plan& plan) {
  if (!plan.creates_node && !plan.evicts_agent) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const Membership membership, side.MembershipOf(node));
  if (membership == Membership::kNone && !plan.evicts_agent) return absl::OkStatus();
  if (membership == Membership::kLeft || plan.evicts_agent) {
    KONSUL_RETURN_IF_ERROR(side.Evict(node));
    listener_.wrote(side.origin(), node, {"delete", "former agent", "", nullptr});
  }
  return side.Named(absl::AbortedError("an agent of this name is still a member"));
}

absl::Status Bridge::Apply(Side& side, const std::string& node, Plan plan) {
  const auto is_deletion = [](const Write& write) { return write.action == "delete"; };
  // What seems to be gone may only have been hidden from the reads.
  if (plan.evicts_agent || std::ranges::any_of(plan.writes, is_deletion)) {
    const absl::Status verified = Verify();
    if (AffectsOneNode(verified)) return absl::UnavailableError(verified.message());
    KONSUL_RETURN_IF_ERROR(verified);
  }
  KONSUL_RETURN_IF_ERROR(MakeRoom(side, node, plan));
  if (plan.deletes_node) {
    KONSUL_ASSIGN_OR_RETURN(const bool is_in_use, side.HasServicesInOtherNamespaces(node));
    if (is_in_use) plan.writes.pop_back();
  }
  absl::Status refused;
  for (size_t place = 0; place < plan.writes.size(); ++place) {
    const Write& write = plan.writes[place];
    const absl::Status status = side.Put(write.path, write.body);
    if (status.ok()) listener_.wrote(side.origin(), node, write);
    // Without the checks of their node, its services would look healthy.
    const bool stops_the_rest = !AffectsOneNode(status) || place < plan.node_writes;
    if (!status.ok() && stops_the_rest) return status;
    refused.Update(Annotate(status, write.subject));
  }
  if (!refused.ok() || plan.conflicts.empty()) return refused;
  return absl::FailedPreconditionError(absl::StrJoin(plan.conflicts, "; "));
}

}  // namespace konsul::ctl::bridge
