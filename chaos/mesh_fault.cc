// Reads the spec of a Chaos Mesh fault. It removes or rewrites what only Kubernetes understands,
// with a note, and leaves the rest to the parser of experiment files.
#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "chaos/describe.h"
#include "chaos/mesh_context.h"
#include "chaos/plan.h"
#include "chaos/target_check.h"

namespace konsul::chaos {
namespace {

const std::map<std::string, FaultBody>& Bodies() {
  // Chaos Mesh 1.x spells one of them IoChaos.
  static const auto* const all = new std::map<std::string, FaultBody>{
      {"NetworkChaos", NetworkChaos{}}, {"PodChaos", PodChaos{}},   {"IOChaos", IoChaos{}},
      {"IoChaos", IoChaos{}},           {"TimeChaos", TimeChaos{}}, {"StressChaos", StressChaos{}}};
  return *all;
}

// File system calls that Konsul's disk interface has under another name.
constexpr std::pair<absl::string_view, absl::string_view> kMethods[] = {
    {"fsync", "fsync"}, {"fsyncdir", "fsync"}, {"write", "write"},   {"fallocate", "write"},
    {"read", "read"},   {"open", "open"},      {"create", "open"},   {"opendir", "open"},
    {"mkdir", "open"},  {"rename", "rename"},  {"unlink", "unlink"}, {"rmdir", "unlink"}};

class Rewriter {
 public:
  Rewriter(const std::string& name, YamlNode& spec, MeshContext& context)
      : name_(name), spec_(spec), context_(context) {}

  void Common() {
    // Kubernetes reads an empty string as an absent key.
    std::erase_if(spec_.entries,
                  [](auto& entry) { return entry.value.quoted && entry.value.text.empty(); });
    for (const char* key : {"containerNames", "containerName", "remoteCluster"}) Drop(spec_, key);
    DropUnusedValue(spec_);
    if (YamlNode* target = spec_.Find("target")) DropUnusedValue(*target);
  }

  void operator()(const NetworkChaos&) {
    for (const char* key : {"device", "targetDevice"}) Drop(spec_, key);
    // netem's `rate` and the action bandwidth are one limit here.
    if (spec_.Find("rate") != nullptr && spec_.Find("bandwidth") == nullptr) {
      std::ranges::find(spec_.entries, "rate", &YamlEntry::key)->key = "bandwidth";
    }
    YamlNode* bandwidth = spec_.Find("bandwidth");
    if (YamlNode* rate = bandwidth == nullptr ? nullptr : bandwidth->Find("rate")) {
      absl::AsciiStrToLower(&rate->text);
    }
    if (spec_.TextOf("action") == "partition") {
      for (const char* key : {"delay", "loss", "duplicate", "corrupt", "bandwidth"})
        Drop(spec_, key);
    }
    if (spec_.Find("target") != nullptr) return Drop(spec_, "externalTargets");
    const std::optional<YamlNode> external = spec_.Take("externalTargets");
    if (!external.has_value() || external->items.empty()) return;
    Note("the client hosts stand in for externalTargets");
    YamlNode clients = YamlNode::Map().Add("component", YamlNode::Of("client"));
    YamlNode selector = YamlNode::Map().Add("labelSelectors", std::move(clients));
    spec_.Add("target", YamlNode::Map().Add("mode", YamlNode::Of("all")).Add("selector", selector));
    if (context_.experiment.datacenters[0].clients > 0) return;
    context_.problems.Add(*external, "externalTargets needs a base experiment with clients");
  }

  void operator()(const PodChaos&) {
    if (spec_.TextOf("gracePeriod") != "0") Drop(spec_, "gracePeriod");
    const std::string action = spec_.TextOf("action");
    if (action != "pod-kill" && action != "container-kill") return;
    Drop(spec_, "duration");
    Note("a killed node restarts after 1s");
    // Unlike Konsul's pod-kill, this action has a restart, as pods in Kubernetes do.
    spec_.Find("action")->text = "container-kill";
  }

  void operator()(const IoChaos&) {
    const std::string action = spec_.TextOf("action");
    if (action != "fault") Drop(spec_, "errno");
    if (action != "latency") Drop(spec_, "delay");
    for (const char* key : {"attr", "mistake"}) Drop(spec_, key);
    YamlNode* error = spec_.Find("errno");
    if (error != nullptr && error->text != "5" && error->text != "28" && !error->text.empty() &&
        std::ranges::all_of(error->text, [](unsigned char c) { return absl::ascii_isdigit(c); })) {
      Note(absl::StrCat("errno ", error->text, " is injected as 5 (EIO)"));
      error->text = "5";
    }
    if (YamlNode* path = spec_.Find("path")) RewritePath(path->text);
    if (YamlNode* methods = spec_.Find("methods")) RewriteMethods(methods->items);
  }

  void operator()(const TimeChaos&) {
    YamlNode* clocks = spec_.Find("clockIds");
    if (clocks == nullptr) return;
    for (YamlNode& clock : clocks->items) {
      const std::string name = clock.text;
      if (absl::StartsWith(name, "CLOCK_REALTIME_") || name == "CLOCK_TAI") {
        clock.text = "CLOCK_REALTIME";
      } else if (absl::StartsWith(name, "CLOCK_MONOTONIC_") ||
                 absl::StartsWith(name, "CLOCK_BOOTTIME")) {
        clock.text = "CLOCK_MONOTONIC";
      }
      if (clock.text != name) Note(absl::StrCat(clock.text, " stands in for ", name));
    }
  }

  void operator()(const StressChaos&) {
    YamlNode* stressors = spec_.Find("stressors");
    if (stressors == nullptr) return;
    for (YamlEntry& stressor : stressors->entries) {
      for (const char* key : {"options", "oomScoreAdj"}) Drop(stressor.value, key);
    }
  }

  void operator()(const ProcessChaos&) {}

 private:
  void Note(const std::string& text) { context_.Note(absl::StrCat(name_, ": ", text)); }

  void Drop(YamlNode& map, const char* key) {
    if (map.Take(key).has_value()) Note(absl::StrCat(key, " has no effect here"));
  }

  void DropUnusedValue(YamlNode& set) {
    if (set.TextOf("mode") == "one" || set.TextOf("mode") == "all") Drop(set, "value");
  }

  // Only the Helm chart's volume has Konsul's file names.
  void RewritePath(std::string& path) {
    const std::string volume(absl::StripSuffix(spec_.TextOf("volumePath"), "/"));
    absl::string_view rest = path;
    const bool own = volume == kChartDataDir || volume == "data";
    if (absl::ConsumePrefix(&rest, volume)) absl::ConsumePrefix(&rest, "/");
    const bool all = rest.find_first_not_of("*/") == rest.npos;
    if (!all && !own) Note(absl::StrCat("all data files stand in for ", path));
    // Konsul's * also matches slashes.
    path = all || !own ? "*" : absl::StrReplaceAll(rest, {{"**/", "*"}});
  }

  void RewriteMethods(std::vector<YamlNode>& methods) {
    std::vector<YamlNode> known;
    std::vector<std::string> unused;
    for (YamlNode method : methods) {
      const std::string name = absl::AsciiStrToLower(method.text);
      const auto* it = std::ranges::find_if(kMethods, [&](auto& m) { return m.first == name; });
      if (it == std::end(kMethods)) {
        unused.push_back(method.text);
        continue;
      }
      method.text = std::string(it->second);
      if (std::ranges::count(known, method.text, &YamlNode::text) == 0) known.push_back(method);
    }
    // Without any known method, the parser refuses them by name.
    if (known.empty()) return;
    methods = std::move(known);
    if (unused.empty()) return;
    Note(absl::StrCat("these methods have no effect here: ", absl::StrJoin(unused, ", ")));
  }

  const std::string& name_;
  YamlNode& spec_;
  MeshContext& context_;
};

// Leaves an empty selector for the parser, and returns the one of the file.
YamlNode TakeSelector(YamlNode* map) {
  YamlNode* selector = map == nullptr ? nullptr : map->Find("selector");
  if (selector == nullptr) return YamlNode::Map();
  return std::exchange(*selector, YamlNode::Map());
}

// "All servers, towards one" has the same links as "one, from all servers". The blast radius counts
// the selected nodes, so only the second form shows that one server is affected.
void TurnToSingleTarget(NetworkChaos& network) {
  const auto single = [](const TargetSet& set) {
    return set.mode == Mode::kOne || set.nodes.size() == 1;
  };
  if (single(network.targets) || !single(*network.others)) return;
  std::swap(network.targets, *network.others);
  if (network.direction == Direction::kBoth) return;
  network.direction = network.direction == Direction::kTo ? Direction::kFrom : Direction::kTo;
}

}  // namespace

bool IsMeshFault(const std::string& kind) { return Bodies().contains(kind); }

Fault ReadMeshFault(const std::string& kind, const std::string& name, YamlNode spec,
                    const std::string& path, MeshContext& context) {
  Fault fault{.name = name, .body = Bodies().at(kind)};
  const std::string action = spec.TextOf("action");
  if (std::holds_alternative<IoChaos>(fault.body) && !action.empty() && action != "fault" &&
      action != "latency") {
    context.problems.Add(*spec.Find("action"),
                         absl::StrCat("the IOChaos action ", action,
                                      " cannot be run by Konsul; it runs fault and latency"));
    return fault;
  }
  Rewriter rewriter(name, spec, context);
  rewriter.Common();
  std::visit(rewriter, fault.body);
  const YamlNode selector = TakeSelector(&spec);
  const YamlNode other_selector = TakeSelector(spec.Find("target"));
  MapReader body(&spec, path, context.problems);
  MapReader no_extensions(nullptr, path, context.problems);
  DescribeBody(body, no_extensions, fault);
  std::visit(
      [&](auto& each) {
        ReadMeshSelector(selector, path + ".selector", name + ": selector", context, each.targets);
      },
      fault.body);
  auto* network = std::get_if<NetworkChaos>(&fault.body);
  if (network != nullptr && network->others.has_value()) {
    ReadMeshSelector(other_selector, path + ".target.selector", name + ": target", context,
                     *network->others);
    TurnToSingleTarget(*network);
  }
  auto* pod = std::get_if<PodChaos>(&fault.body);
  if (pod != nullptr && action == "pod-failure" && pod->restart_after.has_value()) {
    fault.duration = pod->restart_after->low;
    pod->restart_after.reset();
  }
  if (context.is_default && !MapToSimulator(fault).supported) {
    context.experiment.execution.worlds = Worlds::kReal;
    context.Note(absl::StrCat(name, ": the simulator cannot run it, so the mode is real"));
  }
  if (body.sound()) CheckFault(body, fault, context.experiment);
  return fault;
}

}  // namespace konsul::chaos
