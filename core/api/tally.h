// Lookups and check latencies of a namespace's services, counted for a feature that has added this
// runtime and enabled it. Nothing suspends or fails.
#ifndef KONSUL_CORE_API_TALLY_H_
#define KONSUL_CORE_API_TALLY_H_

#include <map>
#include <string>

#include "core/api/node.h"

namespace konsul::api {

struct Tally final : Runtime {
  static constexpr bool kServesFilteredReads = true;
  static constexpr size_t kServicesMax = 10'000, kInstancesMax = 100'000;
  struct Latency {
    std::string service;
    Duration took;
    Instant reported;
  };

  explicit Tally(Node&) {}
  // Null unless it is enabled.
  static Tally* Of(const Node& node) {
    auto* tally = node.Find<Tally>();
    return tally != nullptr && tally->enabled ? tally : nullptr;
  }
  void CountLookup(const std::string& service) {
    if (lookups.size() < kServicesMax || lookups.contains(service)) ++lookups[service];
  }

  bool enabled = false;
  std::map<std::string, uint64_t> lookups;
  std::map<std::string, Latency> latencies;  // by state::ServiceKey
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_TALLY_H_
