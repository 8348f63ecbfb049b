#include "chaos/describe.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "chaos/target_check.h"
#include "chaos/timeline.h"
#include "core/base/buggify.h"

namespace konsul::chaos {
namespace {

constexpr size_t kDatacentersMax = 8;
constexpr size_t kProgramsMax = 16;  // per datacenter
constexpr size_t kSlosMax = 32;
constexpr uint64_t kFiringsMax = 1'000'000;  // of all faults together

void DescribeSim(MapIo& map, Experiment& e) {
  map.Keep("runs");
  map.Number("runs", e.runs, 1, 1'000'000'000);
  map.Flag("swarm", e.swarm);
  map.Number("draw", e.draw, 0, 100);
  if (e.draw > 0 && e.execution.worlds != Worlds::kSim) map.Problem("draw", "draw needs mode: sim");
  map.Optional("leases", e.leases, [&](bool& leases) { map.Flag("leases", leases); });
  // A truth value, or sites with percentages.
  const bool sites = map.reads() ? map.Has("buggify") && !map.Says("buggify", "true") &&
                                       !map.Says("buggify", "false")
                                 : !e.buggify_sites.empty();
  if (sites) {
    e.buggify = false;
    map.Inner("buggify", [&](MapIo& buggify) {
      for (size_t i = 0; i < kBuggifySites; ++i) {
        const char* name = BuggifyName(static_cast<BuggifySite>(i));
        if (buggify.Has(name)) e.buggify_sites[name] = 0;
      }
      for (auto& [name, ppm] : e.buggify_sites) buggify.Percent(name, ppm);
    });
  } else {
    map.Optional("buggify", e.buggify, [&](bool& buggify) { map.Flag("buggify", buggify); });
  }
  map.Struct("tunables", e.pins, [](MapIo& tunables, Pins& pins) { Describe(tunables, pins); });
}

void DescribeDatacenter(MapIo& map, const Experiment& e, Datacenter& dc) {
  for (const char* key : {"name", "servers", "clients"}) map.Keep(key);
  map.Word("name", dc.name);
  CheckName(map, e, "datacenter", dc.name);
  map.Number("servers", dc.servers, 1, 9);
  map.Number("clients", dc.clients, 0, 100);
  map.Number("spares", dc.spares, 0, 9);
  map.Number("racks", dc.racks, 0, 9);
  map.Number("agents", dc.agents, 0, 9);
  map.Labels("labels", dc.labels);
  map.Structs("programs", dc.programs,
              [&](MapIo& item, Program& each) { Describe(item, e, each); });
  if (dc.programs.size() > kProgramsMax) {
    map.Problem("programs", absl::StrCat("a datacenter has at most ", kProgramsMax, " programs"));
  }
}

// Nodes and datacenters share one namespace: both are hosts in the URLs of probes.
void CheckHostNames(MapIo& map, const Experiment& e) {
  std::set<std::string> names;
  for (const Datacenter& dc : e.datacenters) names.insert(dc.name);
  for (const Labels& node : e.StaticLabels()) {
    if (names.insert(node.at("node")).second) continue;
    return map.Problem("datacenters", absl::StrCat("two nodes or datacenters are named \"",
                                                   node.at("node"), "\"; rename one"));
  }
}

void DescribeDatacenters(MapIo& map, Experiment& e) {
  std::vector<Datacenter> all;
  if (!map.reads()) all = e.datacenters;
  std::set<std::string> names;
  map.Keep("datacenters");
  map.Structs("datacenters", all, [&](MapIo& item, Datacenter& dc) {
    DescribeDatacenter(item, e, dc);
    if (!item.reads()) return;
    if (!names.empty() && dc.spares > 0) {
      item.Problem("spares", "only the first datacenter can have spares");
    }
    if (!names.insert(dc.name).second) {
      item.Problem("", absl::StrCat("a second datacenter named \"", dc.name, "\""));
    }
  });
  if (all.empty() || all.size() > kDatacentersMax) {
    return map.Problem(
        "", absl::StrCat("spec.topology.datacenters must have 1 to ", kDatacentersMax, " entries"));
  }
  e.datacenters = std::move(all);
  if (map.reads() && map.sound() && e.execution.worlds != Worlds::kSim) CheckHostNames(map, e);
}

void DescribeWanLink(MapIo& map, WanLink& link) {
  map.Times("latency", link.latency);
  map.Time("jitter", link.jitter, 0s);
  map.Percent("loss", link.loss_ppm);
  if (map.Has("bandwidth") || link.rate > 0) map.Bandwidth("bandwidth", link.rate);
}

void DescribeWan(MapIo& map, Experiment& e) {
  DescribeWanLink(map, e.wan.usual);
  map.Structs("links", e.wan.pairs, [&](MapIo& item, Wan::Pair& pair) {
    if (item.reads()) pair.link = e.wan.usual;
    item.Require("between");
    item.Words("between", pair.between);
    for (const char* key : {"latency", "jitter", "loss"}) item.Keep(key);
    DescribeWanLink(item, pair.link);
    const auto known = std::count_if(e.datacenters.begin(), e.datacenters.end(), [&](auto& dc) {
      return std::find(pair.between.begin(), pair.between.end(), dc.name) != pair.between.end();
    });
    if (known != 2 || pair.between.size() != 2) {
      item.Problem("", "between must name two datacenters of the topology");
    }
  });
}

void DescribeTopology(MapIo& map, Experiment& e) {
  DescribeDatacenters(map, e);
  map.Inner("wan", [&](MapIo& wan) { DescribeWan(wan, e); });
  map.Inner("defaults", [&](MapIo& defaults) {
    defaults.Time("latency", e.defaults.latency);
    defaults.Time("jitter", e.defaults.jitter);
    defaults.Inner("disk", [&](MapIo& disk) {
      disk.Size("size", e.defaults.disk_size);
      disk.Time("fsync", e.defaults.fsync);
    });
  });
}

void DescribeSafety(MapIo& map, BlastRadius& safety) {
  map.Inner("blastRadius", [&](MapIo& radius) {
    radius.Choice("perDatacenter", safety.minority_only, {"all", "minority"});
    bool quorum_loss = !map.reads() && !safety.minority_only;
    radius.Flag("allowQuorumLoss", quorum_loss);
    if (quorum_loss && !radius.Has("perDatacenter")) safety.minority_only = false;
    if (!safety.minority_only && !quorum_loss) {
      radius.Problem("perDatacenter",
                     "perDatacenter: all loses quorum; confirm that with "
                     "allowQuorumLoss: true");
    }
    if (radius.Has("maxConcurrent") || safety.max_concurrent > 0) {
      radius.Number("maxConcurrent", safety.max_concurrent, 1, 1000);
    }
    bool skip = false;
    radius.Choice("onExceed", skip, {"skip"});
    radius.Inner("protect",
                 [&](MapIo& protect) { protect.Labels("labelSelectors", safety.protect); });
  });
  map.Choice("damage", safety.damage_anywhere, {"minority", "anywhere"});
}

// `watches-caught-up` is the last step of the invariant watch-completeness.
void RequireWatches(MapIo& map, Experiment& e) {
  if (e.Get("watchers") + e.Get("serviceWatchers") == 0) {
    map.Problem("require", "watches-caught-up needs a workload with watchers");
  }
  if (!e.Checks("watch-completeness")) e.invariants->emplace_back("watch-completeness");
}

void DescribeLiveness(MapIo& map, Experiment& e) {
  Liveness& l = e.liveness;
  map.Choice("heal", l.core_first, {"all", "core"});
  map.Time("within", l.within);
  map.Time("progress", l.progress, 0s);
  if (l.progress > 0s) {
    map.Optional("leadersMax", l.leaders_max,
                 [&](uint64_t& most) { map.Number("leadersMax", most, 0, 1000); });
  } else {
    map.Refuse("leadersMax", "goes with progress only");
  }
  const std::vector<std::pair<std::string, bool&>> all = {
      {"leader-per-dc", l.leader}, {"acked-write", l.acked_write}, {"logs-equal", l.logs_equal}};
  std::vector<std::string> required;
  std::vector<std::string> names;
  for (const auto& [name, asked] : all) {
    names.push_back(name);
    if (asked) required.push_back(name);
  }
  map.Words("require", required);
  names.emplace_back("watches-caught-up");
  if (std::ranges::count(required, names.back()) > 0) RequireWatches(map, e);
  for (const auto& [name, asked] : all) {
    asked = std::find(required.begin(), required.end(), name) != required.end();
  }
  for (const std::string& name : required) {
    if (std::find(names.begin(), names.end(), name) != names.end()) continue;
    const std::string nearest = Nearest(name, names);
    map.Problem("require",
                absl::StrCat("\"", name, "\" is not a liveness requirement",
                             nearest.empty() ? "" : "; did you mean \"" + nearest + "\"?"));
  }
}

// An item of `invariants`.
struct Invariant {
  std::string type;
  Slo slo;
};

void DescribeInvariant(MapIo& map, const Vocabulary& words, const std::set<std::string>& workloads,
                       Invariant& item) {
  constexpr std::pair<const char*, const char*> kAliases[] = {
      {"mutual-exclusion", "lock-exclusion"}, {"watch-complete", "watch-completeness"}};
  map.Require("type");
  if (map.reads() && !words.invariants.empty()) {
    std::vector<std::string> names = words.invariants;
    if (std::ranges::count(names, "slo") == 0) names.emplace_back("slo");
    for (const auto& [alias, name] : kAliases) names.emplace_back(alias);
    size_t known = names.size();
    map.Choice("type", known, names);
    if (known < names.size()) item.type = names[known];
  } else {
    map.Word("type", item.type);
  }
  for (const auto& [alias, name] : kAliases) {
    if (item.type == alias) item.type = name;
  }
  if (item.type == "slo") Describe(map, item.slo);
  if (item.type == "lock-exclusion" && map.Has("fencing")) {
    bool fencing = true;
    map.Flag("fencing", fencing);
    if (!fencing) map.Problem("fencing", "fencing is always checked; it cannot be false");
  }
  map.Refuse("timeout", "cannot be set: checkers are bounded by steps, not by time; remove it");
  std::vector<std::string> named;
  map.Words("workload", named);
  for (const std::string& each : named) {
    if (workloads.contains(each)) continue;
    map.Problem("workload", absl::StrCat("there is no workload named \"", each, "\""));
  }
}

// A list with nothing but SLOs adds them to the default, which is all invariants.
void DescribeInvariants(MapIo& map, const Vocabulary& words, const std::set<std::string>& workloads,
                        Experiment& e) {
  std::vector<Slo>& slos = e.execution.slos;
  if (!map.Has("invariants") && !e.invariants.has_value() && slos.empty()) return;
  std::vector<Invariant> items;
  for (const std::string& name : e.invariants.value_or(std::vector<std::string>())) {
    if (name != "slo") items.push_back({name});
  }
  // This one is checked anyway, and keeps the list from meaning all.
  if (items.empty() && e.invariants.has_value() && !slos.empty()) items.push_back({"steady-state"});
  for (const Slo& slo : slos) items.push_back({"slo", slo});
  std::vector<std::string> names;
  map.Structs("invariants", items, [&](MapIo& inner, Invariant& item) {
    DescribeInvariant(inner, words, workloads, item);
    if (!inner.reads()) return;
    if (item.type != "slo") return names.push_back(item.type);
    if (std::ranges::count(slos, item.slo.name, &Slo::name) > 0) {
      inner.Problem("name", absl::StrCat("a second slo named \"", item.slo.name, "\""));
    }
    slos.push_back(item.slo);
  });
  if (slos.size() > kSlosMax) {
    map.Problem("invariants", absl::StrCat("an experiment has at most ", kSlosMax, " SLOs"));
  }
  if (map.reads() && (!names.empty() || slos.empty())) e.invariants = std::move(names);
}

void DescribeFaults(MapIo& spec, Experiment& e) {
  std::set<std::string> names;
  uint64_t firings = 0;
  spec.Structs("faults", e.faults, [&](MapIo& map, Fault& fault) {
    Describe(map, fault);
    if (!map.reads()) return;
    if (!names.insert(fault.name).second) {
      map.Problem("", absl::StrCat("a second fault named \"", fault.name, "\""));
    }
    if (fault.trigger.kind == Trigger::Kind::kSwarm && !e.swarm) {
      map.Problem("", absl::StrCat("fault \"", fault.name,
                                   "\" has the trigger swarm, which needs spec.sim.swarm: true"));
    }
    // Labels can be judged only when the fault itself could be read.
    if (!map.sound()) return;
    CheckFault(map, fault, e);
    firings += Firings(fault, e.duration, kFiringsMax);
    if (firings > kFiringsMax) {
      map.Problem("", absl::StrCat("the faults would fire more than ", kFiringsMax,
                                   " times; use longer periods or a shorter spec.duration"));
    }
  });
}

void DescribeSpec(MapIo& spec, const Vocabulary& words, Experiment& e) {
  spec.Keep("mode");
  spec.Choice("mode", e.execution.worlds, {"sim", "real", "both"});
  if (!spec.Says("seed", "random")) {
    spec.Optional("seed", e.seed,
                  [&](uint64_t& seed) { spec.Number("seed", seed, 0, UINT64_MAX); });
  }
  spec.Keep("duration");
  spec.Time("duration", e.duration, 1s);
  spec.Inner("sim", [&](MapIo& sim) { DescribeSim(sim, e); });
  spec.Require("topology");
  spec.Inner("topology", [&](MapIo& topology) { DescribeTopology(topology, e); });
  const std::set<std::string> workloads = DescribeWorkloads(spec, words, e);
  if (spec.Has("operator")) {
    e.op.interval = 1s;
    e.op.voters_min = std::min(e.op.voters_min, e.datacenters[0].servers);
  }
  if (e.has_operator()) {
    spec.Struct("operator", e.op,
                [&](MapIo& map, Operator& op) { Describe(map, e.datacenters[0], op); });
  }
  spec.Optional("script", e.script, [&](std::string& script) {
    spec.Word("script", script);
    if (e.execution.worlds != Worlds::kSim) spec.Problem("script", "script needs mode: sim");
    if (!spec.reads() || words.check_script == nullptr) return;
    if (const auto why = words.check_script(script); !why.empty()) spec.Problem("script", why);
  });
  DescribeExecution(spec, e);
  spec.Inner("safety", [&](MapIo& safety) {
    DescribeSafety(safety, e.blast_radius);
    DescribeAborts(safety, e.execution);
  });
  DescribeFaults(spec, e);
  DescribeInvariants(spec, words, workloads, e);
  spec.Inner("liveness", [&](MapIo& liveness) { DescribeLiveness(liveness, e); });
  if (spec.reads() && spec.sound() && words.conflict != nullptr && e.draw == 0) {
    if (const std::string why = words.conflict(e); !why.empty()) spec.Problem("workload", why);
  }
}

}  // namespace

void Describe(MapIo& root, const Vocabulary& words, Experiment& e) {
  for (const char* key : {"apiVersion", "kind", "metadata", "spec"}) root.Require(key);
  bool known = false;
  root.Choice("apiVersion", known, {"konsul.io/v1alpha1"});
  root.Choice("kind", known, {"Experiment"});
  const auto describe_spec = [&](MapIo& spec) { DescribeSpec(spec, words, e); };
  // Which names are valid depends on the mode.
  if (root.reads()) root.Inner("spec", describe_spec);
  root.Inner("metadata", [&](MapIo& metadata) {
    metadata.Require("name");
    metadata.Word("name", e.name);
    if (metadata.Has("name")) CheckName(metadata, e, "experiment", e.name);
    metadata.Labels("labels", e.labels);
  });
  if (!root.reads()) root.Inner("spec", describe_spec);
}

}  // namespace konsul::chaos
