#include "chaos/describe.h"

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "chaos/target_check.h"
#include "core/base/buggify.h"

namespace konsul::chaos {
namespace {

constexpr size_t kDatacentersMax = 8;

void DescribeSim(MapIo& map, Experiment& e) {
  map.Keep("runs");
  map.Number("runs", e.runs, 1, 1'000'000'000);
  map.Flag("swarm", e.swarm);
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

void DescribeDatacenter(MapIo& map, Datacenter& dc) {
  for (const char* key : {"name", "servers", "clients"}) map.Keep(key);
  map.Word("name", dc.name);
  map.Number("servers", dc.servers, 1, 9);
  map.Number("clients", dc.clients, 0, 100);
  map.Number("spares", dc.spares, 0, 9);
  map.Number("racks", dc.racks, 0, 9);
  map.Number("agents", dc.agents, 0, 9);
  map.Labels("labels", dc.labels);
  map.Structs("programs", dc.programs, [](MapIo& item, Program& each) { Describe(item, each); });
}

void DescribeDatacenters(MapIo& map, Experiment& e) {
  std::vector<Datacenter> all;
  if (!map.reads()) all = e.datacenters;
  std::set<std::string> names;
  map.Keep("datacenters");
  map.Structs("datacenters", all, [&](MapIo& item, Datacenter& dc) {
    DescribeDatacenter(item, dc);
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
    if (!safety.minority_only && !quorum_loss) {
      radius.Problem("perDatacenter",
                     "perDatacenter: all takes the quorum away; say so with "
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

void DescribeLiveness(MapIo& map, Liveness& l) {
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

void DescribeInvariants(MapIo& map, const Vocabulary& words, Experiment& e) {
  size_t slos = 0;
  map.Optional("invariants", e.invariants, [&](std::vector<std::string>& invariants) {
    map.Structs("invariants", invariants, [&](MapIo& item, std::string& name) {
      item.Require("type");
      item.Word("type", name);
      size_t known = 0;
      if (item.reads() && !words.invariants.empty()) item.Choice("type", known, words.invariants);
      if (name == "slo" && item.reads()) Describe(item, e.execution.slos.emplace_back());
      if (name == "slo" && !item.reads() && slos < e.execution.slos.size()) {
        Describe(item, e.execution.slos[slos++]);
      }
      std::vector<std::string> workloads;
      item.Words("workload", workloads);
      for (const std::string& each : workloads) {
        const bool there = std::any_of(e.workloads.begin(), e.workloads.end(),
                                       [&](const Workload& w) { return w.name == each; });
        if (!there) {
          item.Problem("", absl::StrCat("there is no workload named \"", each, "\""));
        }
      }
    });
  });
}

void DescribeFaults(MapIo& spec, Experiment& e) {
  std::set<std::string> names;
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
    if (map.sound()) CheckTargets(map, fault, e);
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
  spec.Structs("workload", e.workloads, [&](MapIo& map, Workload& workload) {
    Describe(map, e.datacenters[0], words, workload);
  });
  if (spec.Has("operator")) {
    e.op.interval = 1s;
    e.op.voters_min = std::min(e.op.voters_min, e.datacenters[0].servers);
  }
  if (e.has_operator()) {
    spec.Struct("operator", e.op,
                [&](MapIo& map, Operator& op) { Describe(map, e.datacenters[0], op); });
  }
  DescribeExecution(spec, e);
  spec.Inner("safety", [&](MapIo& safety) {
    DescribeSafety(safety, e.blast_radius);
    DescribeAborts(safety, e.execution);
  });
  DescribeFaults(spec, e);
  DescribeInvariants(spec, words, e);
  spec.Inner("liveness", [&](MapIo& liveness) { DescribeLiveness(liveness, e.liveness); });
}

}  // namespace

void Describe(MapIo& root, const Vocabulary& words, Experiment& e) {
  for (const char* key : {"apiVersion", "kind", "metadata", "spec"}) root.Require(key);
  bool known = false;
  root.Choice("apiVersion", known, {"konsul.io/v1alpha1"});
  root.Choice("kind", known, {"Experiment"});
  root.Inner("metadata", [&](MapIo& metadata) {
    metadata.Require("name");
    metadata.Word("name", e.name);
    metadata.Labels("labels", e.labels);
  });
  root.Inner("spec", [&](MapIo& spec) { DescribeSpec(spec, words, e); });
}

}  // namespace konsul::chaos
