// The virtual addresses by which transparent proxies tell services apart. An address follows from a
// hash of the name, so that datacenters and rebuilt clusters nearly always agree. The table settles
// collisions: its rows are never changed, not even by a restore, and only those of services that a
// peer no longer exports are removed.
#ifndef KONSUL_CORE_MESH_CONFIG_ADDRESSES_H_
#define KONSUL_CORE_MESH_CONFIG_ADDRESSES_H_

#include <boost/json.hpp>
#include <string>
#include <vector>

#include "core/api/node.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"

namespace konsul::mesh {

struct VirtualAddress {
  uint64_t number = 0;  // from 240.0.0.0
  std::string service;  // a key of mesh::Name, in lower case

  static constexpr state::Table kTable{71};
  static constexpr absl::string_view kNoun = "virtual address";
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr bool kOutlivesRestore = true;
  std::string Key() const;  // the IPv4 address
  absl::Status Validate() const;
  static constexpr auto Fields() {
    return record::List(record::Field("Number", &VirtualAddress::number, 0),
                        record::Field("Service", &VirtualAddress::service, 1));
  }
  friend bool operator==(const VirtualAddress&, const VirtualAddress&) = default;
};

struct AssignAddresses {
  std::vector<std::string> services;

  static constexpr uint8_t kCommand = 61;
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(record::Hidden(&AssignAddresses::services, 0));
  }
  friend bool operator==(const AssignAddresses&, const AssignAddresses&) = default;
};
state::OutcomeOr Apply(state::Effects& effects, const AssignAddresses& command);

struct ReleaseAddresses {
  std::vector<std::string> services;

  static constexpr size_t kServicesMax = 512;
  static constexpr uint8_t kCommand = 65;
  static constexpr uint64_t kLevel = state::kLevelShares;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(record::Hidden(&ReleaseAddresses::services, 0));
  }
  friend bool operator==(const ReleaseAddresses&, const ReleaseAddresses&) = default;
};
state::OutcomeOr Apply(state::Effects& effects, const ReleaseAddresses& command);

// The number that a service gets unless another one has it.
uint64_t PreferredAddress(absl::string_view service);
// The IPv4 and the IPv6 address; empty if it has none yet. Suspends as `txn` does.
absl::StatusOr<boost::json::array> AddressesOf(const state::ReadTxn& txn,
                                               absl::string_view service);
// Gives addresses to the services that lack one, unless the table or their share is full. Suspends
// until `root` has applied that. Errors are those of api::ExecuteAsServer.
absl::Status EnsureAddresses(api::Node& root, const std::vector<std::string>& services);

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_ADDRESSES_H_
