#include "chaos/load.h"

#include <algorithm>
#include <map>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "chaos/describe.h"
#include "chaos/director.h"
#include "chaos/mesh_import.h"
#include "chaos/parse.h"
#include "chaos/plan.h"
#include "core/base/status.h"

namespace konsul::chaos {
namespace {

constexpr char kDefault[] = R"(
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: chaos}
spec:
  mode: both
  duration: 10s
  topology:
    datacenters: [{name: dc1, servers: 3, clients: 3}]
  workload:
    - {name: reg, type: register, keys: 4, rate: 40/s}
    - {name: kv, type: kv, keys: 40, rate: 20/s, valueSize: 16-512}
  steadyState:
    probes: [{name: has-leader, url: "http://dc1/v1/status/leader", contains: ":"}]
)";

constexpr uint64_t kSeedsTried = 8;
constexpr Duration kTimeoutMax = 24h;

struct Documents {
  std::vector<YamlNode> experiments;
  std::vector<YamlNode> mesh;
};

void Classify(YamlNode document, Documents& out, std::vector<std::string>& notes) {
  const std::string version = document.TextOf("apiVersion");
  const std::string kind = document.TextOf("kind");
  if (absl::EndsWith(kind, "List") && document.Find("items") != nullptr) {
    for (YamlNode& item : document.Find("items")->items) Classify(std::move(item), out, notes);
  } else if (absl::StartsWith(version, "chaos-mesh.org/") || absl::EndsWith(kind, "Chaos")) {
    out.mesh.push_back(std::move(document));
  } else if (version.empty() || kind.empty() || absl::StartsWith(version, "konsul") ||
             kind == "Experiment") {
    // The parser says what is wrong with it.
    out.experiments.push_back(std::move(document));
  } else {
    notes.push_back(absl::StrCat("skipped the ", kind, " (", version, ") in line ", document.line,
                                 ": it is neither an experiment nor a Chaos Mesh resource"));
  }
}

// Reports the faults that the blast radius keeps from running. `imported` ones are the user's whole
// request, so one that never runs is a problem.
void CheckBudget(const Experiment& e, const std::map<std::string, YamlNode>& imported,
                 Problems& problems, std::vector<std::string>& notes) {
  if (!e.blast_radius.minority_only) return;
  struct Count {
    int injected = 0;
    int skipped = 0;
    std::string example;  // the targets of a skipped one
  };
  std::map<std::string, Count> counts;
  size_t entries = 0;
  for (uint64_t seed = 1; seed <= kSeedsTried && entries < kPlanEntriesMax; ++seed) {
    for (const Injection& injection : MakePlan(e, seed).timeline) {
      ++entries;
      Count& count = counts[injection.fault.substr(0, injection.fault.find('/'))];
      if (injection.why == Director::kOverBudget && count.skipped++ == 0) {
        count.example = absl::StrJoin(injection.targets, ", ");
      }
      if (injection.kind != Injection::Kind::kSkipped) ++count.injected;
    }
  }
  for (const auto& [name, count] : counts) {
    const auto place = imported.find(name);
    if (count.skipped == 0 || (count.injected > 0 && place == imported.end())) continue;
    const std::string risk = absl::StrCat("fault \"", name, "\" on ", count.example,
                                          " would leave no majority of the servers unaffected");
    if (count.injected == 0 && place != imported.end()) {
      problems.Add(place->second, risk + "; pass -allow-quorum-loss to run it");
    } else {
      notes.push_back(absl::StrCat(risk, " and is ", count.injected > 0 ? "sometimes " : "",
                                   "skipped; pass -allow-quorum-loss to inject it anyway"));
    }
  }
}

void CheckProtect(const Experiment& e, std::vector<std::string>& notes) {
  Labels protect = e.blast_radius.protect;
  protect.erase("raft");
  const auto covered = [&](const Labels& node) { return Protects(protect, node); };
  if (protect.empty() || std::ranges::any_of(e.StaticLabels(), covered)) return;
  notes.emplace_back("safety.blastRadius.protect matches no node, so it protects nothing");
}

// A real run also needs time to start, heal and check.
void CoverDuration(Experiment& e) {
  Duration& timeout = e.execution.real.timeout;
  timeout = std::clamp(e.duration + 5min, timeout, kTimeoutMax);
}

}  // namespace

absl::StatusOr<Loaded> LoadExperiment(absl::string_view text, absl::string_view file,
                                      const LoadOptions& options) {
  KONSUL_ASSIGN_OR_RETURN(std::vector<YamlNode> all, ParseYamlDocuments(text, file));
  Loaded out;
  Experiment& e = out.experiment;
  Problems problems(file);
  Documents documents;
  for (YamlNode& document : all) Classify(std::move(document), documents, out.notes);
  const bool is_default = documents.experiments.empty() && !options.base.has_value();
  if (documents.experiments.size() > 1) {
    problems.Add(documents.experiments[1], "a second experiment; a file holds one");
  } else if (!documents.experiments.empty() && options.base.has_value()) {
    problems.Add(documents.experiments[0], "-base requires a Chaos Mesh file");
  } else if (!documents.experiments.empty()) {
    MapReader root(&documents.experiments[0], "", problems);
    Describe(root, options.words, e);
  } else if (documents.mesh.empty()) {
    problems.Add(1, 1, "the file has no experiment and no Chaos Mesh resource");
  } else {
    e = is_default ? ParseExperiment(kDefault, "default").value() : *options.base;
    if (const YamlNode* metadata = documents.mesh[0].Find("metadata")) {
      e.name = SafeName(metadata->TextOf("name"));
    }
  }
  KONSUL_RETURN_IF_ERROR(problems.ToStatus());
  if (options.allow_quorum_loss) e.blast_radius.minority_only = false;
  std::map<std::string, YamlNode> imported;
  if (!documents.mesh.empty()) {
    MeshContext context{e, is_default, problems, out.notes};
    imported = ImportMesh(documents.mesh, context);
    KONSUL_RETURN_IF_ERROR(problems.ToStatus());
    CoverDuration(e);
  }
  if (is_default) {
    out.notes.insert(out.notes.begin(),
                     absl::StrCat("using the default cluster (3 servers, 3 clients) for ",
                                  FormatDuration(e.duration), "; -base FILE selects another"));
  }
  CheckBudget(e, imported, problems, out.notes);
  CheckProtect(e, out.notes);
  for (const Workload& item : e.workloads) {
    if (!item.has_kv_clients() || e.datacenters[0].clients > 0) continue;
    out.notes.push_back(
        absl::StrCat("workload \"", item.name,
                     "\" reads and writes no keys: the first datacenter has no clients"));
  }
  for (const Fault& fault : e.faults) {
    if (fault.trigger.kind != Trigger::Kind::kAt || fault.trigger.at < e.duration) continue;
    out.notes.push_back(absl::StrCat("fault \"", fault.name,
                                     "\" never begins: its time is not within spec.duration"));
  }
  KONSUL_RETURN_IF_ERROR(problems.ToStatus());
  return out;
}

}  // namespace konsul::chaos
