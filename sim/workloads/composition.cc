#include "sim/workloads/composition.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "chaos/reader.h"
#include "chaos/target_check.h"
#include "cmd/node/node.h"
#include "sim/workloads/application.h"
#include "sim/workloads/token_admin.h"

namespace konsul::workloads {
namespace {

using chaos::Experiment;
using chaos::Operator;

constexpr std::pair<Condition, const char*> kConflicts[] = {
    {kOpenGossip, "its members have no gossip key"},
    {kPrimary, "it writes to the first datacenter, which would be a read-only standby"}};
// Workloads that read, delete or validate every key under a prefix. An item's keys begin with its
// name.
constexpr std::pair<const char*, const char*> kOwnedPrefixes[] = {
    {"tree", "tree/"}, {"history", "versioned/"}, {"schema", "typed/"},
    {"edge", "edge/"}, {"greedy", "greedy"},      {"application", kApplicationKeys}};
constexpr uint32_t Operator::* kMembershipActions[] = {
    &Operator::remove, &Operator::add, &Operator::readmit, &Operator::leave, &Operator::replace};

uint32_t NeedsOf(const Experiment& experiment) {
  uint32_t needs = 0;
  const std::vector<const WorkloadType*> types = TypesOf(experiment);
  for (const WorkloadType* type : types) needs |= type->needs;
  // A -secure cluster has ACLs, and some requests need a token whatever the default policy is.
  const auto writes = [](const WorkloadType* type) { return (type->needs & kPrimary) != 0; };
  if (experiment.Get("rotations") > 0 && std::ranges::any_of(types, writes)) needs |= kAcls;
  return needs;
}

bool ChangesMembers(const Operator& op) {
  return std::ranges::any_of(kMembershipActions, [&](auto action) { return op.*action > 0; });
}

std::string PrefixConflict(const Experiment& experiment, const WorkloadType& type) {
  for (const auto& [owner, prefix] : kOwnedPrefixes) {
    for (const chaos::Workload& item : experiment.workloads) {
      const bool has_keys = item.has_kv_clients() || item.Get("lockers") > 0;
      if (type.name != owner || !has_keys || !(item.name + "/").starts_with(prefix)) continue;
      return absl::StrCat("the keys of the item \"", item.name, "\" are under \"", prefix,
                          "\", which the workload \"", owner, "\" uses; rename the item");
    }
  }
  return "";
}

// Other clients do not follow Context::servers to Consul, or use features that a migration refuses.
std::string MigrationConflict(const Experiment& experiment) {
  if (experiment.Get("migration") == 0) return "";
  for (const WorkloadType* type : TypesOf(experiment)) {
    if (type->name == "migration" || type->name == "lock" || type->name == "watch") continue;
    return absl::StrCat("the workload \"", type->name, "\" cannot run with \"migration\": ",
                        "Consul would own the keys; use two experiments");
  }
  const std::vector<chaos::Datacenter>& all = experiment.datacenters;
  if (all.size() > 1 &&
      (all[0].clients == 0 || all[1].agents > 0 || ChangesMembers(experiment.op))) {
    return "the workload \"migration\" needs client machines in the first datacenter, no agents in "
           "the second, and an operator that changes no members";
  }
  return "";
}

class Acls final : public Workload {
 public:
  void ConfigureEverywhere(node::Options& options, bool /*server*/) override {
    options.acl.enabled = options.acl.default_deny = true;
    options.acl.initial_management = options.tokens.fallback = kManagementSecret;
  }
};

void DrawItems(const Experiment& whole, env::Random& random, Experiment& e) {
  e.workloads.resize(std::min<size_t>(e.workloads.size(), 1));
  std::vector<chaos::Workload> rest(whole.workloads.begin() + std::ssize(e.workloads),
                                    whole.workloads.end());
  for (uint64_t left = random.Between(1, whole.draw); left > 0 && !rest.empty();) {
    std::swap(rest[random.Below(rest.size())], rest.back());
    const size_t before = TypesOf(e).size();
    Experiment alone;
    alone.workloads = {rest.back()};
    e.workloads.push_back(std::move(rest.back()));
    rest.pop_back();
    // Items of the same workload are alternatives.
    if (TypesOf(e).size() == before + TypesOf(alone).size() && Conflict(e).empty()) {
      --left;
    } else {
      e.workloads.pop_back();
    }
  }
}

void DrawOperator(env::Random& random, Experiment& e) {
  const bool same_servers = random.Chance(1, 2);
  for (const auto action : kMembershipActions) {
    if (random.Chance(1, 2) || same_servers) e.op.*action = 0;
  }
  for (const auto action : {&Operator::transfer, &Operator::snapshot}) {
    if (random.Chance(1, 2)) e.op.*action = 0;
  }
  if (e.op.replace > 0 && random.Chance(1, 2)) e.op.replace = 0;
  // An autoscaling group manages all machines.
  if (e.op.replace > 0) e.op.remove = e.op.add = e.op.readmit = e.op.leave = 0;
  if (ChangesMembers(e.op)) return;
  e.datacenters[0].spares = 0;
  if (e.op.transfer + e.op.snapshot == 0) e.op = Operator();
}

// An image from before a rotation has only retired credentials, which the cluster must refuse.
bool RestoresRetiredCredentials(const chaos::Fault& fault, const Experiment& e) {
  const auto* pod = std::get_if<chaos::PodChaos>(&fault.body);
  if (pod == nullptr || pod->rollback == Duration::zero()) return false;
  return std::ranges::any_of(
      TypesOf(e), [](const WorkloadType* type) { return (type->disturbs & kOpenGossip) != 0; });
}

bool Fits(const chaos::Fault& fault, uint32_t needs, const Experiment& e) {
  if (RestoresRetiredCredentials(fault, e)) return false;
  if (std::holds_alternative<chaos::TimeChaos>(fault.body) && (needs & kTrueClocks) != 0)
    return false;
  chaos::Problems problems("");
  const chaos::YamlNode empty = chaos::YamlNode::Map();
  chaos::MapReader map(&empty, "", problems);
  chaos::CheckFault(map, fault, e);
  return problems.empty();
}

}  // namespace

std::vector<const WorkloadType*> TypesOf(const Experiment& experiment) {
  const auto is_set = [&](const chaos::Setting& each) { return experiment.Get(each.name) > 0; };
  std::vector<const WorkloadType*> out;
  for (const WorkloadType& type : WorkloadTypes()) {
    if (type.is_asked != nullptr ? type.is_asked(experiment)
                                 : std::ranges::any_of(type.settings, is_set)) {
      out.push_back(&type);
    }
  }
  return out;
}

std::vector<std::string> FeaturesOf(const Experiment& experiment) {
  std::vector<std::string> out;
  for (const WorkloadType* type : TypesOf(experiment)) out.push_back(type->name);
  if ((NeedsOf(experiment) & kAcls) != 0) out.emplace_back("acls");
  if (experiment.datacenters[0].agents > 0) out.emplace_back("agents");
  if (ChangesMembers(experiment.op)) out.emplace_back("membership");
  std::ranges::sort(out);
  return out;
}

std::string Conflict(const Experiment& experiment) {
  const std::vector<const WorkloadType*> types = TypesOf(experiment);
  for (const WorkloadType* type : types) {
    if (std::string conflict = PrefixConflict(experiment, *type); !conflict.empty())
      return conflict;
  }
  for (const auto& [condition, why] : kConflicts) {
    for (const WorkloadType* a : types) {
      for (const WorkloadType* b : types) {
        if ((a->needs & b->disturbs & condition) == 0) continue;
        return absl::StrCat("the workload \"", a->name, "\" cannot run with \"", b->name,
                            "\": ", why, "; use two experiments");
      }
    }
  }
  return MigrationConflict(experiment);
}

std::vector<std::unique_ptr<Workload>> Compose(Context& context) {
  const Experiment& experiment = context.experiment;
  const uint32_t needs = NeedsOf(experiment);
  for (const WorkloadType* type : TypesOf(experiment)) {
    if ((type->needs & kAgents) != 0 && experiment.datacenters[0].agents == 0) {
      context.skipped[type->name] = "the first datacenter has no agents";
    } else if ((type->needs & kDatacenters) != 0 && experiment.datacenters.size() == 1) {
      context.skipped[type->name] = "the topology has one datacenter";
    } else if ((type->needs & kTls) != 0 && experiment.Get("certificates") +
                                                    experiment.Get("autoConfig") +
                                                    experiment.Get("rotations") ==
                                                0) {
      context.skipped[type->name] = "it needs certificates, autoConfig or rotations";
    } else if ((type->disturbs & needs & kTrueClocks) != 0) {
      context.skipped[type->name] = "another workload needs true wall clocks";
    } else if ((type->disturbs & kNoRestores) != 0 && context.restorer.empty()) {
      context.restorer = type->name;
    }
  }
  context.server_oracles.push_back(&context.restores);
  context.acls = (needs & kAcls) != 0;
  std::vector<std::unique_ptr<Workload>> out;
  if (context.acls) out.push_back(std::make_unique<Acls>());
  return out;
}

Experiment Draw(const Experiment& whole, env::Random random) {
  Experiment e = whole;
  e.draw = 0;
  DrawItems(whole, random, e);
  const uint32_t needs = NeedsOf(e);
  if ((needs & kDatacenters) == 0) {
    e.datacenters.resize(1);
    e.wan = {};
  }
  for (chaos::Datacenter& dc : e.datacenters) {
    if (random.Chance(1, 2) && (needs & kAgents) == 0) dc.agents = 0;
  }
  DrawOperator(random, e);
  std::erase_if(e.faults, [&](const chaos::Fault& fault) { return !Fits(fault, needs, e); });
  return e;
}

}  // namespace konsul::workloads
