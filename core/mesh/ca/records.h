// The tables of the mesh CA, its command, and what datacenters exchange. Nothing suspends.
#ifndef KONSUL_CORE_MESH_CA_RECORDS_H_
#define KONSUL_CORE_MESH_CA_RECORDS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/outcome.h"
#include "core/state/table.h"
#include "core/state/table_store.h"

namespace konsul::ca {

// A trusted root. All of it is public.
struct Root {
  std::string id, name;
  uint64_t serial = 0;
  std::string signing_key_id;  // of the certificate that signs this datacenter's leaves
  std::string cluster;         // the trust domain without ".consul"
  std::string not_before, not_after, certificate;
  std::vector<std::string> intermediates;
  bool active = false;
  std::string key_type;
  uint64_t key_bits = 0;
  uint64_t create_index = 0, modify_index = 0;

  static constexpr state::Table kTable = state::Table::kCaRoots;
  static constexpr absl::string_view kNoun = "CA root";
  static constexpr uint64_t kLevel = state::kLevelMesh;
  std::string Key() const { return id; }
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Field;
    return record::List(
        Field("ID", &Root::id, 0), Field("Name", &Root::name, 1),
        Field("SerialNumber", &Root::serial, 2), Field("SigningKeyID", &Root::signing_key_id, 3),
        Field("ExternalTrustDomain", &Root::cluster, 4), Field("NotBefore", &Root::not_before, 5),
        Field("NotAfter", &Root::not_after, 6), Field("RootCert", &Root::certificate, 7),
        Field("IntermediateCerts", &Root::intermediates, 8).WhenEmpty(record::Empty::kNull),
        Field("Active", &Root::active, 9), Field("PrivateKeyType", &Root::key_type, 10),
        Field("PrivateKeyBits", &Root::key_bits, 11),
        Field("CreateIndex", &Root::create_index, 12).Label("indexes"),
        Field("ModifyIndex", &Root::modify_index, 13).Label("indexes"));
  }
  friend bool operator==(const Root&, const Root&) = default;
};

// A CA certificate, with its private key or the provider's reference to it.
struct Issuer {
  std::string certificate, key;

  static constexpr auto Fields() {
    return record::List(record::Hidden(&Issuer::certificate, 0), record::Hidden(&Issuer::key, 1));
  }
  friend bool operator==(const Issuer&, const Issuer&) = default;
};

// Cross-signed certificates that lead from a newer root to the root with the ID `root`.
struct Bridge {
  std::string root, certificates;

  static constexpr auto Fields() {
    return record::List(record::Hidden(&Bridge::root, 0), record::Hidden(&Bridge::certificates, 1));
  }
  friend bool operator==(const Bridge&, const Bridge&) = default;
};

// A datacenter may have valid leaves under a root until this time, so the root must stay trusted.
struct Hold {
  std::string root;
  std::string datacenter;  // empty: this one
  uint64_t until = 0;      // nanoseconds since the Unix epoch

  static constexpr auto Fields() {
    return record::List(record::Hidden(&Hold::root, 0), record::Hidden(&Hold::datacenter, 1),
                        record::Hidden(&Hold::until, 2));
  }
  friend bool operator==(const Hold&, const Hold&) = default;
};

// The private part of the CA. The table has one row, named kCurrent. After a Consul snapshot is
// restored, it briefly has another for each of Consul's keys.
struct State {
  static constexpr absl::string_view kCurrent = "current";

  std::string name = std::string(kCurrent);
  std::string provider, config;  // the latter is a JSON object
  bool forced = false;           // ForceWithoutCrossSigning of the last update
  Issuer root;                   // empty in a secondary datacenter
  Issuer signer;                 // the intermediate that signs leaves
  std::vector<Bridge> bridges;   // newest first
  std::vector<Hold> holds;
  uint64_t version = 0;  // makes every Set change this row
  uint64_t create_index = 0, modify_index = 0;

  static constexpr state::Table kTable = state::Table::kCaState;
  static constexpr absl::string_view kNoun = "CA configuration";
  static constexpr uint64_t kLevel = state::kLevelMesh;
  std::string Key() const { return name; }
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using record::Hidden;
    return record::List(
        Hidden(&State::name, 0), Hidden(&State::provider, 1).Label("provider"),
        Hidden(&State::config, 2).Label("config"), Hidden(&State::forced, 3).Label("config"),
        Hidden(&State::root, 4).Label("root"), Hidden(&State::signer, 5).Label("intermediate"),
        Hidden(&State::bridges, 6).Label("cross-signing"),
        Hidden(&State::holds, 7).Label("root retention"), Hidden(&State::version, 8),
        Hidden(&State::create_index, 9), Hidden(&State::modify_index, 10));
  }
  friend bool operator==(const State&, const State&) = default;
};

// The whole CA. As a command, it replaces both tables if `state.modify_index` is still current.
struct Set {
  State state;
  std::vector<Root> roots;

  // Null before the CA is initialized.
  const Root* active() const;
  const Root* Find(absl::string_view id) const;

  static constexpr uint8_t kCommand = 39;
  static constexpr uint64_t kLevel = state::kLevelMesh;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    return record::List(record::Hidden(&Set::state, 0), record::Hidden(&Set::roots, 1));
  }
  friend bool operator==(const Set&, const Set&) = default;
};
state::OutcomeOr Apply(state::Effects& effects, const Set& set);

// The roots are in the order of their creation.
absl::StatusOr<Set> Load(const state::ReadTxn& txn);

// What a secondary datacenter sends to kFollowPath in the primary.
inline constexpr absl::string_view kFollowPath = "/wan/ca";
struct Report {
  std::string datacenter;
  std::string active;  // the ID of the root that it signs under
  std::vector<Hold> holds;
  std::string request;    // for a new intermediate; may be empty
  uint64_t lifetime = 0;  // of that, at most, in nanoseconds

  static constexpr auto Fields() {
    using record::Hidden;
    return record::List(Hidden(&Report::datacenter, 0), Hidden(&Report::active, 1),
                        Hidden(&Report::holds, 2), Hidden(&Report::request, 3),
                        Hidden(&Report::lifetime, 4));
  }
};

// The response to a Report.
struct Grant {
  std::vector<Root> roots;
  std::vector<Bridge> bridges;
  std::string intermediate;  // under the active root; empty if none was requested

  static constexpr auto Fields() {
    return record::List(record::Hidden(&Grant::roots, 0), record::Hidden(&Grant::bridges, 1),
                        record::Hidden(&Grant::intermediate, 2));
  }
};

}  // namespace konsul::ca

#endif  // KONSUL_CORE_MESH_CA_RECORDS_H_
