#include "cmd/konsulctl/assist/changes.h"

#include <iostream>
#include <string>
#include <vector>

#include "cmd/konsulctl/apply/plan.h"
#include "cmd/konsulctl/apply/source.h"
#include "cmd/konsulctl/kv_secret.h"
#include "core/base/status.h"

namespace konsul::ctl::apply {
namespace {

// Uninterruptible writes of these types use no host.
struct NoHost final : client::Host {
  absl::StatusOr<std::unique_ptr<client::Child>> Start(const client::ChildSpec&) override {
    return absl::PermissionDeniedError("tools start no programs");
  }
  absl::StatusOr<int> NextSignal(Instant) override { return absl::DeadlineExceededError(""); }
  void Print(absl::string_view text) override { std::cerr << text; }
  void PrintError(absl::string_view line) override { std::cerr << line << "\n"; }
};

// Even "no change" would confirm a guessed secret, and so would the check of a new KV schema.
absl::Status CheckAllowed(Cluster& cluster, const std::vector<Id>& ids) {
  KONSUL_ASSIGN_OR_RETURN(
      const auto secrets,
      SecretsIn(cluster.Send(cluster.home(), {.path = kv::kSecretPrefixesPath})));
  for (const Id& id : ids) {
    const bool key = id.type == Type::kKey && id.scope == cluster.home() &&
                     !id.name.starts_with("konsul/") && !id.name.starts_with('/') &&
                     !secrets.Hides(id.name);
    const bool entry = id.type == Type::kConfig && !id.name.starts_with("inline-certificate/") &&
                       !id.name.starts_with("jwt-provider/");
    if (key || entry || id.type == Type::kService || id.type == Type::kAlertRule) continue;
    return absl::PermissionDeniedError(
        Describe(id) +
        " is secret, reserved, outside the call's namespace and datacenter, "
        "or of a kind that only `konsulctl apply` changes");
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::vector<Change>> PlanUnowned(const Api& api, const std::string& yaml) {
  KONSUL_ASSIGN_OR_RETURN(Cluster cluster, Cluster::OpenOwn(api));
  Lines problems;
  auto documents = ValidDocuments(ParseDocuments("resources", yaml, problems), false, problems);
  PlaceInNamespace(documents, cluster.home().name_space);
  const Desired desired = ObjectsOf(documents, cluster.home(), problems);
  if (problems.empty() && desired.objects.empty()) problems.emplace_back("there is no resource");
  if (desired.rollout) problems.emplace_back("only `konsulctl apply` runs a Rollout");
  KONSUL_RETURN_IF_ERROR(Refusal(problems));
  std::vector<Id> ids;
  for (const auto& [id, wanted] : desired.objects) ids.push_back(id);
  KONSUL_RETURN_IF_ERROR(CheckAllowed(cluster, ids));
  return UnownedChanges(cluster, desired);
}

absl::Status ApplyUnowned(const Api& api, const std::vector<Change>& changes) {
  KONSUL_ASSIGN_OR_RETURN(Cluster cluster, Cluster::OpenOwn(api));
  NoHost host;
  return Annotate(Execute(cluster, host, changes, false),
                  "not, or only partly, applied; plan again");
}

}  // namespace konsul::ctl::apply
