#include "chaos/mesh_export.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "chaos/describe.h"
#include "chaos/mesh_import.h"
#include "chaos/plan.h"
#include "chaos/writer.h"

namespace konsul::chaos {
namespace {

using Names = std::vector<std::string>;

// What Chaos Mesh cannot express in a body.
struct Lacking {
  Names& out;

  void If(bool used, const char* what) const {
    if (used) out.emplace_back(what);
  }
  void operator()(const NetworkChaos& network) const {
    If(network.action == NetworkChaos::Action::kReset, "the action reset");
    If(network.action == NetworkChaos::Action::kClog, "the action clog");
    If(network.action == NetworkChaos::Action::kHalfOpen, "the action half-open");
    If(network.action == NetworkChaos::Action::kBlackHole, "the action black-hole");
    If(network.truncate_ppm > 0, "truncate");
  }
  void operator()(const PodChaos& pod) const {
    If(pod.lose_unsynced, "restart.loseUnsynced");
    If(pod.wipe, "restart.wipe");
    If(pod.rollback > Duration::zero(), "restart.rollback");
    If(pod.move, "restart.move");
    If(pod.version.has_value(), "restart.version");
    If(pod.rolling, "rolling");
  }
  void operator()(const ProcessChaos&) const { If(true, "ProcessChaos"); }
  void operator()(const TimeChaos& time) const {
    If(time.drift_ppm > 0 || !time.drifts_ppm.empty(), "clock drift");
    If(time.freeze || time.freeze_wall, "freeze");
  }
  void operator()(const IoChaos& io) const {
    If(io.action == IoChaos::Action::kStall, "the action stall");
    If(io.action == IoChaos::Action::kRot, "the action rot");
    If(io.action == IoChaos::Action::kMisdirect, "the action misdirect");
    If(io.action == IoChaos::Action::kFill, "the action fill");
  }
  void operator()(const StressChaos&) const {}
};

bool CanSelect(const TargetSet& set, const Experiment& servers) {
  return std::ranges::any_of(servers.StaticLabels(), [&](Labels node) {
    if (set.labels.contains("raft")) node["raft"] = set.labels.at("raft");
    return std::ranges::includes(node, set.labels) &&
           (set.nodes.empty() || std::ranges::count(set.nodes, node.at("node")) > 0);
  });
}

const TargetSet& TargetsOf(const Fault& fault) {
  return std::visit([](const auto& body) -> const TargetSet& { return body.targets; }, fault.body);
}

bool FollowsLeader(const Fault& fault) {
  const auto* network = std::get_if<NetworkChaos>(&fault.body);
  return TargetsOf(fault).labels.contains("raft") ||
         (network != nullptr && network->others && network->others->labels.contains("raft"));
}

// `servers` is the experiment without any other node.
Names Inexpressible(const Fault& fault, const Experiment& servers) {
  Names out;
  const Lacking lacking{out};
  const auto* network = std::get_if<NetworkChaos>(&fault.body);
  lacking.If(fault.trigger.kind == Trigger::Kind::kAfter, "the trigger after");
  lacking.If(fault.strength.contains("truncate") || fault.strength.contains("driftPpm"),
             "this strength");
  std::visit(lacking, fault.body);
  const auto outside = [&](const Link& link) {
    return !CanSelect({.nodes = {link.from}}, servers) || !CanSelect({.nodes = {link.to}}, servers);
  };
  lacking.If(
      !CanSelect(TargetsOf(fault), servers) ||
          (network != nullptr && ((network->others && !CanSelect(*network->others, servers)) ||
                                  std::ranges::any_of(network->links, outside))),
      "nodes other than servers, which the Helm chart does not have");
  return out;
}

YamlNode Text(const std::string& text) { return YamlNode::Word(text); }
YamlNode Time(Duration time) { return Text(FormatDuration(time)); }
void Set(YamlNode& map, const char* key, YamlNode value) {
  map.Take(key);
  map.Add(key, std::move(value));
}

class WorkflowWriter {
 public:
  WorkflowWriter(const Experiment& experiment, const ExportOptions& options)
      : experiment_(experiment), options_(options) {}

  void Add(const Injection& injection) {
    if (!ConcernsLinks(injection.kind)) return AddStep(injection, injection.targets);
    // The links of one node after the other, those of the targets first.
    std::set<Link> left(injection.links.begin(), injection.links.end());
    Names nodes = injection.targets;
    for (const Link& link : left) nodes.push_back(link.from);
    for (const std::string& node : nodes) {
      Names to;
      Names from;
      std::erase_if(left, [&](const Link& link) {
        if (link.from == node) to.push_back(link.to);
        if (link.to == node) from.push_back(link.from);
        return link.from == node || link.to == node;
      });
      if (!to.empty())
        AddStep(injection, {node}, to, to == from ? Direction::kBoth : Direction::kTo);
      if (!from.empty() && to != from) AddStep(injection, {node}, from, Direction::kFrom);
    }
  }

  size_t steps() const { return starts_.size(); }

  std::string Finish() {
    YamlNode templates = YamlNode::List();
    templates.items.push_back(Group("entry", "Parallel", starts_));
    templates.items.insert(templates.items.end(), templates_.begin(), templates_.end());
    YamlNode root = YamlNode::Map();
    root.Add("apiVersion", Text("chaos-mesh.org/v1alpha1")).Add("kind", Text("Workflow"));
    root.Add("metadata", YamlNode::Map()
                             .Add("name", Text(SafeName(experiment_.name)))
                             .Add("namespace", Text(options_.kubernetes_namespace)));
    root.Add("spec", YamlNode::Map().Add("entry", Text("entry")).Add("templates", templates));
    return FormatYaml(root);
  }

 private:
  static YamlNode Template(const std::string& name, const std::string& type) {
    return YamlNode::Map().Add("name", Text(name)).Add("templateType", Text(type));
  }

  static YamlNode Group(const std::string& name, const char* type, const Names& children) {
    YamlNode list = YamlNode::List();
    for (const std::string& child : children) list.items.push_back(Text(child));
    return Template(name, type).Add("children", std::move(list));
  }

  // The server n1 is the pod RELEASE-0.
  YamlNode Selector(const Names& servers) const {
    YamlNode pods = YamlNode::List();
    for (const std::string& server : servers) {
      pods.items.push_back(Text(absl::StrCat(StatefulSet(), "-", std::stoi(server.substr(1)) - 1)));
    }
    return YamlNode::Map().Add("pods", YamlNode::Map().Add(options_.kubernetes_namespace, pods));
  }

  // As the chart's template konsul.name has it.
  std::string StatefulSet() const {
    std::string name = options_.release;
    std::ranges::replace(name, '.', '-');
    if (name[0] >= '0' && name[0] <= '9') name.insert(0, "konsul-");
    name = name.substr(0, 52);
    if (name.back() == '-') name.pop_back();
    return name;
  }

  void AddStep(const Injection& injection, const Names& targets, const Names& others = {},
               Direction direction = Direction::kTo) {
    Fault fault{.body = injection.body};
    std::visit([](auto& body) { body.targets = {.mode = Mode::kAll}; }, fault.body);
    auto* network = std::get_if<NetworkChaos>(&fault.body);
    if (network != nullptr) {
      network->direction = direction;
      network->others = TargetSet{.mode = Mode::kAll};
    }
    // A whole fault, so that defaults are left out. Konsul's own keys stay beside the body.
    std::vector<Fault> one = {fault};
    MapWriter writer(nullptr);
    writer.Structs("faults", one, [](MapIo& map, Fault& each) { Describe(map, each); });
    const YamlNode& written = writer.map().Find("faults")->items[0];
    const std::string type = written.TextOf("type");
    YamlNode body = *written.Find(BodyKey(type));
    Set(body, "selector", Selector(targets));
    if (network != nullptr) Set(*body.Find("target"), "selector", Selector(others));
    const Duration lasts = std::min(injection.lasts, experiment_.duration - injection.at);
    std::visit([&](const auto& each) { Complete(each, lasts, body); }, fault.body);

    const std::string name = absl::StrCat(SafeName(injection.fault), "-", starts_.size() + 1);
    templates_.push_back(
        Template(name, type).Add("deadline", Time(lasts)).Add(BodyKey(type), body));
    starts_.push_back(injection.at == 0s ? name : name + "-timed");
    if (injection.at == 0s) return;
    templates_.push_back(Template(name + "-wait", "Suspend").Add("deadline", Time(injection.at)));
    templates_.push_back(Group(name + "-timed", "Serial", {name + "-wait", name}));
  }

  // Adds what Chaos Mesh needs and Konsul does not.
  static void Complete(const NetworkChaos& network, Duration, YamlNode& body) {
    if (std::optional<YamlNode> limit = body.Take("bandwidth")) body.Add("rate", *limit);
    if (network.reorder_ppm == 0 || body.Find("delay") == nullptr) return;
    body.Find("delay")->Find("reorder")->Add("gap", YamlNode::Of("1"));
  }
  static void Complete(const PodChaos&, Duration lasts, YamlNode& body) {
    // Kubernetes decides when a killed pod returns; only a failure has a length.
    if (lasts != 1s) Set(body, "action", Text("pod-failure"));
  }
  static void Complete(const IoChaos& io, Duration, YamlNode& body) {
    Set(body, "volumePath", Text(kChartDataDir));
    Set(body, "path",
        Text(absl::StrCat(kChartDataDir, "/", absl::StartsWith(io.path, "*") ? "**/" : "",
                          io.path)));
    Set(body, "percent", YamlNode::Of(absl::StrCat(io.percent_ppm / 10'000)));
  }
  static void Complete(const StressChaos& stress, Duration, YamlNode& body) {
    YamlNode* memory = body.Find("stressors")->Find("memory");
    if (memory == nullptr) return;
    Set(*memory, "workers", YamlNode::Of("1"));
    Set(*memory, "size", Text(absl::StrCat(stress.memory_bytes, "B")));
  }
  template <typename Body>
  static void Complete(const Body&, Duration, YamlNode&) {}

  const Experiment& experiment_;
  const ExportOptions& options_;
  Names starts_;  // the children of the entry
  std::vector<YamlNode> templates_;
};

bool IsKubernetesName(const std::string& name, absl::string_view inner) {
  const auto plain = [](char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9'); };
  return !name.empty() && name.size() <= 63 && plain(name.front()) && plain(name.back()) &&
         std::ranges::all_of(name, [&](char c) { return plain(c) || absl::StrContains(inner, c); });
}

}  // namespace

absl::StatusOr<Exported> ExportToChaosMesh(const Experiment& experiment,
                                           const ExportOptions& options) {
  if (!IsKubernetesName(options.release, "-.") ||
      !IsKubernetesName(options.kubernetes_namespace, "-")) {
    return absl::InvalidArgumentError(
        "the release and the namespace must have 1 to 63 lowercase letters, digits or hyphens");
  }
  if (experiment.datacenters.size() > 1) {
    return absl::InvalidArgumentError(
        "topology.datacenters: a release of the Helm chart is one datacenter");
  }
  Experiment servers = experiment;
  Datacenter& dc = servers.datacenters[0];
  dc.clients = dc.agents = dc.spares = 0;
  dc.programs.clear();
  Names refused;
  for (const Fault& fault : experiment.faults) {
    const Names lacking = Inexpressible(fault, servers);
    if (lacking.empty()) continue;
    refused.push_back(absl::StrCat("fault \"", fault.name, "\": Chaos Mesh cannot express ",
                                   absl::StrJoin(lacking, ", ")));
  }
  if (!refused.empty()) return absl::InvalidArgumentError(absl::StrJoin(refused, "\n"));

  Exported out;
  out.notes.push_back(
      absl::StrCat("only faults among the ", dc.servers,
                   " servers are exported; run the workloads and checks separately"));
  const Plan plan = MakePlan(servers, options.seed);
  WorkflowWriter writer(experiment, options);
  std::map<std::pair<std::string, std::string>, int> skipped;
  for (const Injection& injection : plan.timeline) {
    using Kind = Injection::Kind;
    if (injection.kind == Kind::kSkipped) {
      ++skipped[{injection.fault, injection.why}];
    } else if (injection.kind != Kind::kEnd && injection.kind != Kind::kRestart) {
      writer.Add(injection);
    }
  }
  for (const auto& [cause, count] : skipped) {
    out.notes.push_back(absl::StrCat(cause.first, ": ", count, " skipped (", cause.second, ")"));
  }
  out.notes.insert(out.notes.end(), plan.conditional.begin(), plan.conditional.end());
  if (plan.truncated || writer.steps() > kMeshFaultsMax) {
    return absl::InvalidArgumentError(absl::StrCat(
        "the Workflow would have more than ", kMeshFaultsMax, " faults; shorten spec.duration"));
  }
  if (writer.steps() == 0) {
    out.notes[0] =
        absl::StrCat("seed ", options.seed, " injects no fault, so there is nothing to export");
    return absl::InvalidArgumentError(absl::StrJoin(out.notes, "\n"));
  }
  absl::StrAppend(&out.yaml, "# The faults of the Konsul experiment ", SafeName(experiment.name),
                  " with seed ", options.seed, ".\n");
  if (std::ranges::any_of(experiment.faults, &FollowsLeader) ||
      experiment.blast_radius.protect.contains("raft")) {
    out.notes.emplace_back(
        "Chaos Mesh cannot select by the label raft, so pod 0 is assumed to lead; transfer "
        "leadership to it first");
    absl::StrAppend(
        &out.yaml, "# Assumes that pod 0 leads. After an election, faults may hit another role.\n");
  }
  out.yaml += writer.Finish();
  return out;
}

}  // namespace konsul::chaos
