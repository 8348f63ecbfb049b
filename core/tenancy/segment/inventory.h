// The members of each segment in all namespaces, and the firewall rules that follow from them.
#ifndef KONSUL_CORE_TENANCY_SEGMENT_INVENTORY_H_
#define KONSUL_CORE_TENANCY_SEGMENT_INVENTORY_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/long_reads.h"
#include "core/tenancy/segment/policy.h"

namespace konsul::segment {

struct Inventory {
  struct Members {
    uint64_t nodes = 0, instances = 0;
    std::set<Network> hosts;  // their addresses, except for those in a CIDR
  };

  // Collects the ports of the instances on `node`, or else in `segment`. Reads the whole catalog,
  // and suspends; errors as api::FrozenTables.
  static absl::StatusOr<Inventory> Read(const api::FrozenTables& tables, const Policy& policy,
                                        absl::string_view node, absl::string_view segment);

  // A script for `nft -f` that replaces one table. It contains no text from the catalog. Suspends;
  // errors as api::FrozenTables.
  absl::StatusOr<std::string> Nftables(const api::FrozenTables& tables, const Policy& policy) const;

  std::map<std::string, Members> segments;
  std::map<uint64_t, std::set<std::string>> ports;  // with the segments of their instances
};

}  // namespace konsul::segment

#endif  // KONSUL_CORE_TENANCY_SEGMENT_INVENTORY_H_
