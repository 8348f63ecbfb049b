#include "chaos/director.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "chaos/shapes.h"
#include "chaos/strength.h"

namespace konsul::chaos {
namespace {

// Either end, or anything between: it is the ends that a bound is tried at.
int64_t DrawDrift(int64_t limit, env::Random& random) {
  const uint64_t which = random.Below(3);
  if (which < 2) return which == 0 ? -limit : limit;
  return static_cast<int64_t>(random.Below(static_cast<uint64_t>(2 * limit + 1))) - limit;
}

int64_t DriftOf(const TimeChaos& time, const std::string& target) {
  const std::vector<std::string>& names = time.targets.nodes;
  const auto it = std::find(names.begin(), names.end(), target);
  return time.drifts_ppm[static_cast<size_t>(it - names.begin())];
}

std::vector<std::string> Names(const std::vector<size_t>& chosen, const Inventory& inventory) {
  std::vector<std::string> names;
  for (const size_t i : chosen) names.push_back(inventory[i].name);
  return names;
}

bool IsServer(const Node& node) {
  const auto it = node.labels.find("component");
  return it != node.labels.end() && it->second == "server";
}

// The value of a label; empty when the node does not have it.
std::string LabelOf(const Node& node, const std::string& label) {
  const auto it = node.labels.find(label);
  return it == node.labels.end() ? "" : it->second;
}

// In each datacenter a minority of whatever cluster there can be, by name.
std::set<std::string> DrawAtlas(const Experiment& experiment, env::Random random) {
  std::set<std::string> atlas;
  for (size_t d = 0; d < experiment.datacenters.size(); ++d) {
    const Datacenter& dc = experiment.datacenters[d];
    const bool changes = d == 0 && experiment.has_operator();
    const uint32_t smallest = changes ? experiment.op.voters_min : dc.servers;
    const uint32_t all = dc.servers + dc.spares;
    const bool anywhere = experiment.blast_radius.damage_anywhere;
    const size_t size = atlas.size() + (anywhere ? all : (smallest - 1) / 2);
    while (atlas.size() < size) {
      atlas.insert(experiment.NodeName(d, 'n', 1 + static_cast<uint32_t>(random.Below(all))));
    }
  }
  return atlas;
}

// The other ends of a network fault's links. Groups are chosen among those without a target.
std::vector<size_t> SelectOthers(const TargetSet& set, const std::vector<size_t>& targets,
                                 Inventory inventory, env::Random& random, const Labels& protect) {
  if (!set.group.empty()) {
    std::set<std::string> taken;
    for (const size_t target : targets) taken.insert(LabelOf(inventory[target], set.group));
    for (Node& node : inventory) {
      if (taken.contains(LabelOf(node, set.group))) node.labels.erase(set.group);
    }
  }
  return Select(set, inventory, random, protect);
}

// The targets, unless the fault concerns only links between datacenters.
std::set<std::string> HurtBy(const Injection& injection, const Inventory& inventory) {
  std::map<std::string, std::string> datacenter;
  for (const Node& node : inventory) datacenter[node.name] = LabelOf(node, "dc");
  const bool local = std::any_of(injection.links.begin(), injection.links.end(), [&](auto& link) {
    const auto from = datacenter.find(link.from);
    const auto to = datacenter.find(link.to);
    return from == datacenter.end() || to == datacenter.end() || from->second == to->second;
  });
  if (!local && !injection.links.empty()) return {};
  return {injection.targets.begin(), injection.targets.end()};
}

// Whether the injection clones or rolls back a server beside which a destroyed server may still be
// a voter. That is a faulty peer (stale_servers.h) which the inventory does not show.
bool IsStaleBesideLostVoter(const Injection& injection, const Inventory& inventory,
                            const Experiment& experiment, const std::set<std::string>& wiped) {
  using Kind = Injection::Kind;
  if (injection.kind != Kind::kRollback && injection.kind != Kind::kClone) return false;
  std::set<std::string> datacenters;
  if (experiment.op.replace > 0) datacenters.insert(experiment.datacenters[0].name);
  for (const Labels& node : experiment.StaticLabels()) {
    const bool lost = node.at("component") == "server" && wiped.contains(node.at("node"));
    if (lost) datacenters.insert(node.at("dc"));
  }
  return std::ranges::any_of(inventory, [&](const Node& node) {
    return IsServer(node) && datacenters.contains(LabelOf(node, "dc")) &&
           std::ranges::count(injection.targets, node.name) > 0;
  });
}

std::vector<Fault> Strengthened(const Experiment& experiment, const env::Random& random,
                                std::vector<std::map<std::string, std::string>>& drawn) {
  drawn.resize(experiment.faults.size());
  std::vector<Fault> out;
  for (const Fault& fault : experiment.faults) {
    out.push_back(Strengthen(fault, random.Fork(fault.name).Fork("strengths"), drawn[out.size()]));
  }
  return out;
}

}  // namespace

Director::Director(const Experiment& experiment, env::Random random)
    : experiment_(experiment),
      faults_(Strengthened(experiment, random, drawn_)),
      random_(random),
      timeline_(MakeTimeline(experiment, random)),
      atlas_(DrawAtlas(experiment, random.Fork("atlas"))),
      after_numbers_(experiment.faults.size(), 0) {}

Duration Director::next() const {
  Duration next = Duration::max();
  if (healed_) return next;
  if (next_occurrence_ < timeline_.occurrences.size()) {
    next = timeline_.occurrences[next_occurrence_].at;
  }
  if (!after_.empty()) next = std::min(next, after_.begin()->first);
  if (!steps_.empty()) next = std::min(next, steps_.begin()->first);
  for (const Rolling& rolling : rolling_) next = std::min(next, rolling.look_at);
  if (!ends_.empty()) next = std::min(next, ends_.begin()->first);
  return next;
}

void Director::OnEvent(absl::string_view event, Duration now) {
  if (healed_) return;
  for (size_t i = 0; i < experiment_.faults.size(); ++i) {
    const Trigger& trigger = experiment_.faults[i].trigger;
    if (trigger.kind != Trigger::Kind::kAfter || trigger.event != event) continue;
    if (!timeline_.swarm[i].exists) continue;
    const uint64_t number = after_numbers_[i]++;
    env::Random draw =
        random_.Fork(experiment_.faults[i].name).Fork(absl::StrCat("after/", number));
    const bool follows = draw.Chance(trigger.percent_ppm, 1'000'000);
    const Duration at = now + DrawIn(trigger.delay, draw);
    if (follows && at < experiment_.duration) after_.emplace(at, Occurrence{at, i, number});
  }
}

std::vector<Injection> Director::Advance(Duration now, const Inventory& inventory) {
  std::vector<Injection> out;
  if (healed_) return out;
  stale_.ReleaseRejoined(inventory);
  // Ends come first: what begins at the same moment finds the room they leave.
  while (!ends_.empty() && ends_.begin()->first <= now) {
    const auto it = running_.find(ends_.begin()->second);
    ends_.erase(ends_.begin());
    if (it == running_.end()) continue;
    out.push_back(End(now, it->second));
    Count(it->second, -1);
    stale_.End(it->first);
    running_.erase(it);
  }
  while (next_occurrence_ < timeline_.occurrences.size() &&
         timeline_.occurrences[next_occurrence_].at <= now) {
    const Occurrence& occurrence = timeline_.occurrences[next_occurrence_++];
    Begin(now, occurrence.fault, occurrence.number, inventory, out);
  }
  while (!after_.empty() && after_.begin()->first <= now) {
    const Occurrence occurrence = after_.begin()->second;
    after_.erase(after_.begin());
    Begin(now, occurrence.fault, occurrence.number, inventory, out);
  }
  while (!steps_.empty() && steps_.begin()->first <= now) {
    Injection step = std::move(steps_.begin()->second);
    steps_.erase(steps_.begin());
    Admit(now, std::move(step), inventory, out);
  }
  std::erase_if(rolling_, [&](Rolling& rolling) { return !Roll(now, rolling, inventory, out); });
  record_.insert(record_.end(), out.begin(), out.end());
  return out;
}

std::vector<const Injection*> Director::Running() const {
  std::vector<const Injection*> out;
  for (const auto& [id, running] : running_) out.push_back(&running.begun);
  return out;
}

std::vector<Injection> Director::Heal(Duration now) {
  std::vector<Injection> out;
  for (const auto& [id, running] : running_) out.push_back(End(now, running));
  running_.clear();
  hurt_.clear();
  impaired_.clear();
  steps_.clear();
  rolling_.clear();
  healed_ = true;
  record_.insert(record_.end(), out.begin(), out.end());
  return out;
}

void Director::Count(const UnderWay& running, int change) {
  for (const std::string& name : running.hurts) hurt_[name] += change;
  for (const Link& link : running.begun.links) impaired_[link] += change;
}

Injection Director::End(Duration now, const UnderWay& running) const {
  Injection end = running.begun;
  end.at = now;
  end.lasts = Duration::max();
  const bool died = std::holds_alternative<PodChaos>(running.begun.body);
  end.kind = died ? Injection::Kind::kRestart : Injection::Kind::kEnd;
  return end;
}

void Director::Begin(Duration now, size_t number_of_fault, uint64_t number,
                     const Inventory& inventory, std::vector<Injection>& out) {
  const Fault& fault = faults_[number_of_fault];
  env::Random random = random_.Fork(fault.name).Fork(absl::StrCat("occurrence/", number));
  Injection injection = Resolve(fault, inventory, random);
  injection.body = fault.body;
  injection.strength = drawn_[number_of_fault];
  injection.fault = fault.name;
  injection.fault_number = number_of_fault;
  injection.occurrence =
      fault.trigger.kind == Trigger::Kind::kAt ? fault.name : absl::StrCat(fault.name, "/", number);
  if (fault.duration.has_value()) {
    injection.lasts =
        std::max(Duration(1ms), *fault.duration * timeline_.swarm[number_of_fault].percent / 100);
  }
  BeginSteps(now, std::move(injection), inventory, random, out);
}

void Director::Admit(Duration now, Injection injection, const Inventory& inventory,
                     std::vector<Injection>& out) {
  injection.at = now;
  if (injection.kind != Injection::Kind::kSkipped) injection.why = Exceeds(injection, inventory);
  if (!injection.why.empty()) injection.kind = Injection::Kind::kSkipped;
  if (injection.kind != Injection::Kind::kSkipped) {
    injection.id = ++last_id_;
    stale_.Begin(injection, Running(), inventory);
    UnderWay running{injection, HurtBy(injection, inventory)};
    if (injection.kind == Injection::Kind::kWipe) {
      wiped_.insert(injection.targets.begin(), injection.targets.end());
    }
    if (injection.lasts != Duration::max()) ends_.emplace(now + injection.lasts, injection.id);
    Count(running, +1);
    running_.emplace(injection.id, std::move(running));
  }
  out.push_back(std::move(injection));
}

std::vector<std::string> Director::Choose(const TargetSet& set, const Inventory& inventory,
                                          env::Random& random) const {
  return Names(Select(set, inventory, random, experiment_.blast_radius.protect), inventory);
}

Injection Director::Resolve(const Fault& fault, const Inventory& inventory,
                            env::Random& random) const {
  Injection out;
  if (const auto* network = std::get_if<NetworkChaos>(&fault.body)) {
    ResolveNetwork(*network, inventory, random, out);
  } else if (const auto* pod = std::get_if<PodChaos>(&fault.body)) {
    ResolveKill(*pod, inventory, random, out);
  } else if (const auto* process = std::get_if<ProcessChaos>(&fault.body)) {
    ResolveProcess(*process, inventory, random, out);
  } else if (const auto* time = std::get_if<TimeChaos>(&fault.body)) {
    out.kind = Injection::Kind::kClock;
    out.targets = Choose(time->targets, inventory, random);
    for (size_t i = 0; i < out.targets.size() && time->drift_ppm > 0; ++i) {
      out.drift_ppm.push_back(DrawDrift(time->drift_ppm, random));
    }
    for (const std::string& target : out.targets) {
      if (!time->drifts_ppm.empty()) out.drift_ppm.push_back(DriftOf(*time, target));
    }
  } else if (const auto* io = std::get_if<IoChaos>(&fault.body)) {
    ResolveIo(*io, inventory, random, out);
  } else if (const auto* stress = std::get_if<StressChaos>(&fault.body)) {
    out.kind = Injection::Kind::kStress;
    out.targets = Choose(stress->targets, inventory, random);
  }
  if (out.targets.empty() && out.why.empty()) {
    out.kind = Injection::Kind::kSkipped;
    out.why = "no target matches now";
  }
  return out;
}

void Director::ResolveProcess(const ProcessChaos& process, const Inventory& inventory,
                              env::Random& random, Injection& out) const {
  using Kind = Injection::Kind;
  constexpr Kind kKinds[] = {Kind::kPause, Kind::kSlow, Kind::kNoDescriptors, Kind::kClone};
  out.kind = kKinds[static_cast<size_t>(process.action)];
  Inventory eligible = inventory;
  if (out.kind == Kind::kClone) {
    std::set<std::string> copied;
    for (const Injection* fault : Running()) {
      if (fault->kind == Kind::kClone) copied.insert(fault->targets.begin(), fault->targets.end());
    }
    std::erase_if(eligible, [&](const Node& node) {
      return !RunsKonsul(node.labels) || !node.running || copied.contains(node.name);
    });
  }
  out.targets = Choose(process.targets, eligible, random);
}

void Director::ResolveIo(const IoChaos& io, const Inventory& inventory, env::Random& random,
                         Injection& out) const {
  using Kind = Injection::Kind;
  constexpr Kind kKinds[] = {Kind::kIoFault, Kind::kIoLatency,   Kind::kIoStall,
                             Kind::kIoRot,   Kind::kIoMisdirect, Kind::kIoFill};
  out.kind = kKinds[static_cast<size_t>(io.action)];
  const bool damages = out.kind == Kind::kIoRot || out.kind == Kind::kIoMisdirect;
  Inventory may;
  for (const Node& node : inventory) {
    const bool anywhere = experiment_.blast_radius.damage_anywhere;
    if (!damages || anywhere || (atlas_.contains(node.name) && !node.only_copy)) {
      may.push_back(node);
    }
  }
  out.targets = Choose(io.targets, may, random);
}

void Director::ResolveNetwork(const NetworkChaos& network, const Inventory& inventory,
                              env::Random& random, Injection& out) const {
  constexpr Injection::Kind kKinds[] = {Injection::Kind::kCut,      Injection::Kind::kNetem,
                                        Injection::Kind::kReset,    Injection::Kind::kClog,
                                        Injection::Kind::kHalfOpen, Injection::Kind::kBlackHole};
  out.kind = kKinds[static_cast<size_t>(network.action)];
  const Labels& protect = experiment_.blast_radius.protect;
  const std::vector<size_t> targets = Select(network.targets, inventory, random, protect);
  if (network.shape != Shape::kNone) {
    out.targets = Names(targets, inventory);
    if (out.targets.size() < NodesOf(network.shape)) {
      out.kind = Injection::Kind::kSkipped;
      out.why = "too few match now for this shape";
      return;
    }
    const std::set<Link> shape = LinksOf(network.shape, network.direction, out.targets, random);
    out.links.assign(shape.begin(), shape.end());
    return;
  }
  std::vector<size_t> others;
  if (network.others.has_value()) {
    others = SelectOthers(*network.others, targets, inventory, random, protect);
  } else {
    for (size_t i = 0; i < inventory.size(); ++i) others.push_back(i);
  }
  const std::set<size_t> group(targets.begin(), targets.end());
  std::set<Link> links;
  for (const size_t target : targets) {
    for (const size_t other : others) {
      if (other == target || (network.keep_group && group.contains(other))) continue;
      const std::string& a = inventory[target].name;
      const std::string& b = inventory[other].name;
      if (network.direction != Direction::kFrom) links.insert({a, b});
      if (network.direction != Direction::kTo) links.insert({b, a});
    }
  }
  out.targets = Names(targets, inventory);
  out.links.assign(links.begin(), links.end());
  if (!network.links.empty()) out.links = network.links;
}

void Director::ResolveKill(const PodChaos& pod, const Inventory& inventory, env::Random& random,
                           Injection& out) const {
  const bool rolls_back = pod.rollback > Duration::zero();
  out.kind = pod.wipe            ? Injection::Kind::kWipe
             : rolls_back        ? Injection::Kind::kRollback
             : pod.lose_unsynced ? Injection::Kind::kPowerLoss
                                 : Injection::Kind::kKill;
  const bool anywhere = experiment_.blast_radius.damage_anywhere;
  Inventory alive;
  for (const Node& node : inventory) {
    const bool safe = !IsServer(node) || (atlas_.contains(node.name) && !node.only_copy &&
                                          !wiped_.contains(node.name));
    if (rolls_back && !RunsKonsul(node.labels)) continue;
    if (node.running && (!pod.wipe || safe || anywhere)) alive.push_back(node);
  }
  out.targets = Choose(pod.targets, alive, random);
  if (pod.restart_after.has_value()) out.lasts = DrawIn(*pod.restart_after, random);
}

std::string Director::Exceeds(const Injection& injection, const Inventory& inventory) const {
  const BlastRadius& radius = experiment_.blast_radius;
  if (radius.max_concurrent > 0 && running_.size() >= radius.max_concurrent) {
    return "too many faults at once";
  }
  if (TouchesProtected(radius.protect, injection, inventory)) return "would hit a protected node";
  if (IsStaleBesideLostVoter(injection, inventory, experiment_, wiped_)) {
    return "a destroyed server may still be a voter";
  }
  if (std::string why = stale_.Forbids(injection, Running(), inventory); !why.empty()) return why;
  if (!radius.minority_only) return "";
  const Exposures exposures = ExposuresWith(injection, inventory);
  const bool kept = !exposures.empty() && std::ranges::all_of(exposures, [](const auto& each) {
    return 2 * each.second.affected < each.second.servers;
  });
  return kept ? "" : kOverBudget;
}

Exposures Director::ExposuresWith(const Injection& injection, const Inventory& inventory) const {
  std::set<std::string> hurt = HurtBy(injection, inventory);
  std::set<Link> links;
  const bool strict = experiment_.execution.worlds != Worlds::kSim;
  if (strict) links.insert(injection.links.begin(), injection.links.end());
  for (const auto& [name, faults] : hurt_) {
    if (faults > 0) hurt.insert(name);
  }
  for (const auto& [link, faults] : impaired_) {
    if (faults > 0 && strict) links.insert(link);
  }
  // The former identity of a wiped server stays a member that never votes.
  if (strict) hurt.insert(wiped_.begin(), wiped_.end());
  return Expose(experiment_, inventory, hurt, links);
}

}  // namespace konsul::chaos
