#include "chaos/experiment.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace konsul::chaos {

Labels Datacenter::LabelsOf(const std::string& component, const std::string& node,
                            uint32_t number) const {
  Labels out = labels;
  out["dc"] = name;
  out["component"] = component;
  out["node"] = node;
  if (racks > 0) out["rack"] = absl::StrCat("r", 1 + (number - 1) % racks);
  return out;
}

Labels Datacenter::LabelsOf(const Program& program, uint32_t number) const {
  Labels out = program.labels;
  for (auto& [key, value] : LabelsOf("program", absl::StrCat(program.name, "-", number), number)) {
    if (!labels.contains(key) || !out.contains(key)) out[key] = value;
  }
  out["program"] = program.name;
  return out;
}

const WanLink& Wan::Between(const std::string& a, const std::string& b) const {
  for (const Pair& pair : pairs) {
    if (pair.between == std::vector{a, b} || pair.between == std::vector{b, a}) return pair.link;
  }
  return usual;
}

const std::vector<std::string>& EventNames() {
  static const auto* const names = new std::vector<std::string>{
      "leader-elected", "membership-changes", "snapshot-begins", "turning-point"};
  return *names;
}

bool Experiment::Checks(absl::string_view invariant) const {
  // These two are defined by their own keys.
  return !invariants.has_value() || invariant == "slo" || invariant == "steady-state" ||
         std::find(invariants->begin(), invariants->end(), invariant) != invariants->end();
}

std::string Experiment::NodeName(size_t datacenter, char kind, uint32_t number) const {
  const std::string prefix = datacenter == 0 ? "" : datacenters[datacenter].name + "-";
  return absl::StrCat(prefix + kind, number);
}

std::vector<Labels> Experiment::StaticLabels() const {
  std::vector<Labels> all;
  for (size_t d = 0; d < datacenters.size(); ++d) {
    const Datacenter& dc = datacenters[d];
    const auto add = [&](const char* component, char kind, uint32_t count) {
      for (uint32_t i = 1; i <= count; ++i) {
        all.push_back(dc.LabelsOf(component, NodeName(d, kind, i), i));
      }
    };
    add("server", 'n', dc.servers + dc.spares);
    add("agent", 'a', dc.agents);
    add("client", 'c', dc.clients);
    for (const Program& program : dc.programs) {
      for (uint32_t i = 1; i <= program.replicas; ++i) all.push_back(dc.LabelsOf(program, i));
    }
  }
  return all;
}

uint32_t Experiment::ServerMachines() const {
  uint32_t sum = 0;
  for (const Datacenter& dc : datacenters) sum += dc.servers + dc.spares;
  return sum;
}

uint64_t Experiment::Get(const std::string& setting) const {
  uint64_t sum = 0;
  for (const Workload& workload : workloads) sum += workload.Get(setting);
  return sum;
}

}  // namespace konsul::chaos
