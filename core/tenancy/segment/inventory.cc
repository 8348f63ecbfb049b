#include "core/tenancy/segment/inventory.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "core/api/long_reads.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/catalog/node.h"
#include "core/catalog/service.h"
#include "core/state/keys.h"
#include "core/state/rows.h"
#include "core/state/scope.h"
#include "core/tenancy/segment/policy.h"
#include "core/tenancy/segment/segment.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::segment {
namespace {

constexpr absl::string_view kNftTable = "table inet konsul_segments";
constexpr size_t kRulesetBytesMax = 16 << 20;

// Networks of one segment, family and prefix length. They cannot overlap, which nft would refuse.
struct Sources {
  size_t bits;
  bool ipv4;
  std::string segment;

  friend bool operator<(const Sources& a, const Sources& b) {
    return std::tie(b.bits, b.ipv4, a.segment) < std::tie(a.bits, a.ipv4, b.segment);
  }
};
using Sets = std::map<Sources, std::vector<std::string>>;  // the longest prefix first

std::string Comment(const std::string& segment) {
  return ValidateName(segment).ok() ? segment : "(invalid name)";
}

// The first match decides. An address that belongs to several segments is accepted if one may.
std::string Chain(const Policy& policy, const Sets& sets, const std::set<std::string>& targets) {
  const auto allows = [&](const std::string& from) {
    return absl::c_any_of(targets, [&](const std::string& to) { return policy.Allows(from, to); });
  };
  std::string rules, drops;
  size_t number = 0, bits = 0;
  for (const auto& [sources, networks] : sets) {
    if (std::exchange(bits, sources.bits) != sources.bits) rules += std::exchange(drops, {});
    const bool allowed = allows(sources.segment);
    absl::StrAppend(allowed ? &rules : &drops, "\t\t", sources.ipv4 ? "ip" : "ip6", " saddr @from_",
                    number++, allowed ? " accept" : " drop", "  # ", Comment(sources.segment),
                    "\n");
  }
  return absl::StrCat(rules, drops, allows(kDefault) ? "\t\taccept" : "\t\tdrop",
                      "  # unassigned addresses\n");
}

}  // namespace

absl::StatusOr<Inventory> Inventory::Read(const api::FrozenTables& tables, const Policy& policy,
                                          absl::string_view node, absl::string_view segment) {
  Inventory all;
  all.segments[kDefault];
  for (const auto& [name, row] : policy.segments()) all.segments[name];
  const auto add = [&](Members& members, const std::string& address) {
    const std::optional<Network> host = Network::OfHost(address);
    if (host && policy.SegmentAt(address).empty()) members.hosts.insert(*host);
  };
  std::map<std::string, std::string> nodes;  // their segments
  std::map<std::string, std::string> addresses;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<catalog::Node>(tables, "", [&](const catalog::Node& each) {
    const std::string& name = nodes[each.Key()] =
        policy.SegmentOf(each.address, NamedBy(each.meta));
    addresses[each.Key()] = each.address;
    Members& members = all.segments[name];
    ++members.nodes;
    add(members, each.address);
    for (const auto& [tag, address] : each.tagged_addresses) add(members, address);
    return true;
  }));
  const std::string wanted = state::NodeKey(node);
  const auto visit = [&](const catalog::Service& service) {
    const std::string key = state::NodeKey(service.node);
    const std::string named = NamedBy(service.meta);
    const std::string& name = named.empty() ? nodes[key] : named;
    Members& members = all.segments[name];
    ++members.instances;
    if (service.address != addresses[key]) add(members, service.address);
    // The agents of all segments need the servers' RPC port.
    if (service.port > 0 && service.id != catalog::kServersService &&
        (node.empty() ? name == segment : key == wanted)) {
      all.ports[service.port].insert(name);
    }
    return true;
  };
  KONSUL_RETURN_IF_ERROR(state::ScanRows<catalog::Service>(tables, "", visit));
  KONSUL_ASSIGN_OR_RETURN(const auto spaces, state::ListRows<tenant::Namespace>(tables));
  for (const tenant::Namespace& space : spaces.rows) {
    if (space.id == 0) continue;
    KONSUL_RETURN_IF_ERROR(
        state::ScanRows<catalog::Service>(state::ScopedTables(tables, space.id), "", visit));
  }
  KONSUL_RETURN_IF_ERROR(tables.status());
  return all;
}

absl::StatusOr<std::string> Inventory::Nftables(const api::FrozenTables& tables,
                                                const Policy& policy) const {
  // Declaring the table first lets the deletion succeed. nft applies a file atomically.
  std::string out = absl::StrCat("# Generated by Konsul from the network segments.\n", kNftTable,
                                 "\ndelete ", kNftTable, "\n", kNftTable, " {\n");
  if (policy.segments().empty() || ports.empty()) return out + "}\n";
  Sets sets;
  for (const auto& [network, name] : policy.networks()) {
    KONSUL_RETURN_IF_ERROR(tables.Work(api::LongReads::kRowBytes));
    sets[{network.bits, network.is_ipv4(), name}].push_back(network.ToString());
  }
  for (const auto& [name, members] : segments) {
    for (const Network& host : members.hosts) {
      KONSUL_RETURN_IF_ERROR(tables.Work(api::LongReads::kRowBytes));
      sets[{host.bits, host.is_ipv4(), name}].push_back(host.ToString());
    }
  }
  size_t number = 0;
  for (const auto& [sources, networks] : sets) {
    absl::StrAppend(&out, "\tset from_", number++, " {  # ", Comment(sources.segment),
                    "\n\t\ttype ", sources.ipv4 ? "ipv4_addr" : "ipv6_addr",
                    "\n\t\tflags interval\n\t\tauto-merge\n\t\telements = { ",
                    absl::StrJoin(networks, ",\n\t\t\t"), " }\n\t}\n");
  }
  std::map<std::set<std::string>, std::vector<uint64_t>> by_targets;
  for (const auto& [port, targets] : ports) by_targets[targets].push_back(port);
  std::string jumps;
  number = 0;
  for (const auto& [targets, numbers] : by_targets) {
    KONSUL_RETURN_IF_ERROR(tables.Work(api::LongReads::kRowBytes * sets.size() * targets.size()));
    absl::StrAppend(&out, "\tchain to_", number, " {\n", Chain(policy, sets, targets), "\t}\n");
    absl::StrAppend(&jumps, "\t\tmeta l4proto { tcp, udp } th dport { ",
                    absl::StrJoin(numbers, ", "), " } jump to_", number++, "\n");
    if (out.size() > kRulesetBytesMax) {
      return absl::OutOfRangeError(absl::StrCat("The ruleset exceeds ", kRulesetBytesMax >> 20U,
                                                " MiB: use CIDRs, or fewer segments"));
    }
  }
  absl::StrAppend(&out,
                  "\tchain input {\n\t\ttype filter hook input priority filter; policy accept;\n"
                  "\t\tiifname \"lo\" accept\n\t\tct direction reply accept\n",
                  jumps, "\t}\n}\n");
  return out;
}

}  // namespace konsul::segment
