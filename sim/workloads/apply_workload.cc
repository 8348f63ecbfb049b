// A model client (episode.h) that runs the planner and writer of `konsulctl apply`, and kills them
// at any moment. All episodes have one owner, so each finds what faults left of the earlier ones.
// After healing, one apply makes the cluster match the files, and a killed rollout is undone.
#include <map>
#include <string>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/apply/plan.h"
#include "cmd/konsulctl/apply/source.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "sim/workloads/episode.h"

namespace konsul::workloads {
namespace {

namespace apply = ctl::apply;

constexpr Duration kNever = 1h;
constexpr int kTries = 6;

struct Kind {
  const char* document;  // $0 is the version
  const char* target;
  const char* shown;
};
constexpr Kind kKinds[] = {
    {"kind: KVConfig\nmetadata: {name: a}\nspec:\n  data:\n    gitops/a: $0\n    gitops/b: 'b'",
     "/v1/kv/gitops/a?raw", "$0"},
    {"kind: KVSchema\nmetadata: {name: b}\n"
     "spec: {prefix: gitops/a, schema: {type: integer, minimum: 0, title: v$0}}",
     "/v1/schema?prefix=gitops/a", "v$0"},
    {"kind: ACLPolicy\nmetadata: {name: gitops}\nspec:\n  rules: |\n"
     "    key \"gitops/v$0\" { policy = \"read\" }",
     "/v1/acl/policy/name/gitops", "v$0"},
    {"kind: ConfigEntry\nmetadata: {name: gitops}\n"
     "spec: {Kind: service-defaults, Meta: {version: v$0}}",
     "/v1/config/service-defaults/gitops", "v$0"},
    {"kind: ServiceEntry\nmetadata: {name: gitops}\n"
     "spec: {port: 80, tags: [v$0], endpoints: [{address: 192.0.2.7, node: gitops}]}",
     "/v1/catalog/service/gitops", "v$0"}};
constexpr char kRollout[] =
    "kind: Rollout\nmetadata: {name: r}\n"
    "spec: {stages: [{namespace: default}], services: [gitops-watched], bakeTime: 1s}";

using Versions = std::map<const Kind*, uint64_t>;  // of the objects that the files have

class SilentHost final : public client::Host {
 public:
  explicit SilentHost(const env::Env& env) : env_(env) {}
  absl::StatusOr<std::unique_ptr<client::Child>> Start(const client::ChildSpec&) override {
    return absl::UnimplementedError("the simulator starts no programs");
  }
  absl::StatusOr<int> NextSignal(Instant deadline) override {
    KONSUL_RETURN_IF_ERROR(env_.Sleep(deadline - env_.clock.Now()));
    return absl::DeadlineExceededError("no signal");
  }
  void Print(absl::string_view) override {}
  void PrintError(absl::string_view) override {}

 private:
  const env::Env& env_;
};

enum Flags { kPlain = 0, kStaged = 1, kAdopts = 2 };

Versions Draw(Episode& e, bool all = false) {
  Versions versions;
  for (const Kind& kind : kKinds) {
    if (all || !e.OneIn(4)) versions[&kind] = e.Below(3);
  }
  return versions;
}

absl::Status ApplyFiles(Episode& e, const Versions& versions, Flags flags) {
  const bool staged = flags == kStaged;
  const std::string start = "\n---\napiVersion: konsul.io/v1alpha1\n";
  std::string text = staged ? start + kRollout : "";
  for (const auto& [kind, version] : versions)
    absl::StrAppend(&text, start, absl::Substitute(kind->document, version));
  const std::vector<Site::Node>& servers = e.context().sites[0].servers;
  const ctl::Api api(e.env(), servers[e.Below(servers.size())].http);
  KONSUL_ASSIGN_OR_RETURN(apply::Cluster cluster, apply::Cluster::Open(api));
  apply::Lines problems;
  const apply::Desired desired =
      apply::ObjectsOf(apply::ParseDocuments("files", text, problems), cluster.home(), problems);
  KONSUL_CHECK(problems.empty(), problems.front());
  const apply::Owner owner = {.name = "sim", .named = true, .adopts = flags == kAdopts};
  KONSUL_ASSIGN_OR_RETURN(const apply::Plan plan, apply::MakePlan(cluster, owner, desired));
  SilentHost host(e.env());
  bool rolled_back = false;
  return apply::Apply(cluster, host, owner, plan, staged ? &*desired.rollout : nullptr,
                      rolled_back);
}

// A cancelled fiber sends no further request, like a killed process.
absl::Status ApplyFor(Episode& e, Duration time, const Versions& versions, Flags flags) {
  absl::Status status;
  bool done = false;
  fiber::Group process(e.env().scheduler);
  process.Spawn("apply", [&] { status = ApplyFiles(e, versions, flags), done = true; });
  for (const Instant end = e.env().After(time); !done && e.alive() && e.env().clock.Now() < end;)
    e.Sleep(5ms);
  process.Cancel();
  process.Join();
  return status;
}

void Converge(Episode& e, const Versions& versions, Flags flags = kPlain) {
  absl::Status status = ApplyFor(e, kNever, versions, flags);
  for (int tries = 1; !status.ok() && tries < kTries; ++tries) {
    e.Sleep(2s);
    status = ApplyFor(e, kNever, versions, flags);
  }
  e.Require(status.ok(), absl::StrCat("apply keeps failing: ", status.message()));
}

bool Matches(Episode& e, const Versions& versions) {
  for (const Kind& kind : kKinds) {
    const Reply reply = e.Get(kind.target, {0});
    const auto found = versions.find(&kind);
    if (found == versions.end()
            ? reply.status == 200 && reply.body != "[]"
            : reply.status != 200 ||
                  !absl::StrContains(reply.body, absl::Substitute(kind.shown, found->second)))
      return false;
  }
  return true;
}

// Its node also holds the ServiceEntry. To remove an empty one, apply would read every namespace,
// which other workloads meter.
void SetHealth(Episode& e, const char* status) {
  e.Put("/v1/catalog/register",
        Make(R"({"Node":"gitops","Address":"192.0.2.8","NodeMeta":{"external-node":"true"},
                 "Service":{"Service":"gitops-watched"},
                 "Check":{"Name":"up","ServiceID":"gitops-watched","Status":"$0"}})",
             status));
}

void UseApply(Episode& e, const std::string&) {
  SetHealth(e, "passing");
  // A delayed creation can overtake the removal of its record, and then needs -adopt
  // (docs/reference/resources.md#writes). So half of the seeds remove nothing during faults.
  const bool removes = e.context().stage.Fork("apply").Chance(1, 2);
  const Duration life = 5ms * e.Below(e.OneIn(2) ? 40 : 400);
  const Flags flags = removes && e.OneIn(2) ? kStaged : kPlain;
  ApplyFor(e, life, Draw(e, !removes), flags).IgnoreError();
  if (!e.calm()) return;
  e.Sleep(1s);
  // So does an object that is created just after a restore has removed its record.
  if (removes || e.context().restores.Since(0s)) Converge(e, Draw(e, true), kAdopts);
  const Versions before = Draw(e), after = Draw(e);
  Converge(e, before);
  e.Require(Matches(e, before), "the cluster differs from the files that were applied");

  // Killed before the bake time is over.
  const bool finished = ApplyFor(e, 5ms * e.Below(180), after, kStaged).ok();
  e.Sleep(1s);
  SetHealth(e, "critical");
  const absl::Status resumed = ApplyFor(e, kNever, after, kStaged);
  if (!resumed.ok() && !absl::IsFailedPrecondition(resumed)) return e.End(resumed.message());
  e.Require(Matches(e, finished ? after : before),
            absl::StrCat("a killed rollout is not undone: ", resumed.message()));

  Converge(e, {});
  e.Require(Matches(e, {}), "an object is not pruned");
  e.Expect(e.Get("/v1/kv/konsul/owners/?keys").json, Make(R"(["konsul/owners/scopes/sim"])"));
}

constexpr Model kApplyModel = {"applyModel", "apply-model", &UseApply};

}  // namespace

WorkloadType ApplyModel() { return ModelType<kApplyModel>(); }

}  // namespace konsul::workloads
