#include "chaos/real/target.h"

#include <algorithm>
#include <tuple>

#include "core/base/check.h"
#include "sim/workloads/context.h"

namespace konsul::chaos::real {

std::vector<Member> MembersOf(const Experiment& experiment) {
  using Role = Member::Role;
  using workloads::AddressIn;
  std::vector<Member> all;
  for (size_t d = 0; d < experiment.datacenters.size(); ++d) {
    const Datacenter& dc = experiment.datacenters[d];
    const auto add = [&](Role role, uint32_t number, Labels labels,
                         const std::string& ip) -> Member& {
      Member member{labels["node"], role, d, number, labels, {ip, 0}};
      if (member.runs_konsul()) {
        member.http.port = 8500;
        member.ports = {member.http, {ip, 8300}, {ip, 8301}, {ip, 8302}};
      }
      return all.emplace_back(std::move(member));
    };
    const auto labels = [&](const char* component, char kind, uint32_t number) {
      return dc.LabelsOf(component, experiment.NodeName(d, kind, number), number);
    };
    for (uint32_t i = 1; i <= dc.servers; ++i)
      add(Role::kServer, i, labels("server", 'n', i), AddressIn(d, 0, 0, i));
    for (uint32_t i = 1; i <= dc.agents; ++i)
      add(Role::kAgent, i, labels("agent", 'a', i), AddressIn(d, 1, 0, i));
    for (uint32_t i = 1; i <= dc.clients; ++i)
      add(Role::kClient, i, labels("client", 'c', i), AddressIn(d, 0, 1, i));
    for (size_t p = 0; p < dc.programs.size(); ++p) {
      for (uint32_t i = 1; i <= dc.programs[p].replicas; ++i) {
        add(Role::kProgram, i, dc.LabelsOf(dc.programs[p], i), AddressIn(d, 2, p, i)).program =
            &dc.programs[p];
      }
    }
  }
  std::ranges::sort(all, {}, [](const Member& m) {
    return std::tuple(m.role, m.datacenter, m.program, m.number);
  });
  return all;
}

bool InjectedFromOutside(Injection::Kind kind) {
  using Kind = Injection::Kind;
  return kind == Kind::kCut || kind == Kind::kNetem || kind == Kind::kBlackHole ||
         kind == Kind::kKill || kind == Kind::kPowerLoss || kind == Kind::kWipe ||
         kind == Kind::kPause || kind == Kind::kIoFill || kind == Kind::kRollback ||
         kind == Kind::kClone;
}

const Member& Target::member(const std::string& name) const {
  const auto it = std::ranges::find(members_, name, &Member::name);
  KONSUL_CHECK(it != members_.end(), "there is no node ", name);
  return *it;
}

}  // namespace konsul::chaos::real
