// What a cluster stores while it replaces Consul (docs/internals/migration.md). Values only.
#ifndef KONSUL_CORE_MIGRATION_RECORDS_H_
#define KONSUL_CORE_MIGRATION_RECORDS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "core/record/field.h"
#include "core/state/level.h"
#include "core/state/table.h"
#include "core/state/table_store.h"

namespace konsul::migration {

using record::Field;
using record::Hidden;

// How Konsul's servers reach Consul's.
struct Upstream {
  std::vector<std::string> servers;  // IP:PORT
  bool https = false;
  std::string ca;           // PEM; empty: the CAs that checks trust
  std::string server_name;  // empty: the IP address, or with `with_certificate` that of servers
  bool with_certificate = false;   // use the server's own certificate and CAs
  uint64_t connections_max = 160;  // from each server to each one; Consul's default limit is 200

  absl::Status Validate() const;
  static constexpr auto Fields() {
    return record::List(Field("Servers", &Upstream::servers, 0),
                        Field("HTTPS", &Upstream::https, 1), Field("CA", &Upstream::ca, 2),
                        Field("ServerName", &Upstream::server_name, 3),
                        Field("UseAgentCertificate", &Upstream::with_certificate, 4),
                        Field("MaxConnections", &Upstream::connections_max, 5));
  }
  friend bool operator==(const Upstream&, const Upstream&) = default;
};

// The size of a list, and its first entries.
struct Sample {
  uint64_t count = 0;
  std::vector<std::string> names;

  static constexpr auto Fields() {
    return record::List(Field("Count", &Sample::count, 0), Field("Names", &Sample::names, 1));
  }
  friend bool operator==(const Sample&, const Sample&) = default;
};

// What the active bridge has found.
struct Report {
  Sample on_consul, on_konsul, problems;
  Duration lag{};
  std::string next_step;

  static constexpr auto Fields() {
    return record::List(Field("OnConsul", &Report::on_consul, 0),
                        Field("OnKonsul", &Report::on_konsul, 1),
                        Field("Problems", &Report::problems, 2),
                        Field("Lag", &Report::lag, 3).About("Nanoseconds."),
                        Field("NextStep", &Report::next_step, 4));
  }
  friend bool operator==(const Report&, const Report&) = default;
};

// The numbers are stored.
enum class Phase : uint8_t {
  kNone,        // never stored
  kForwarding,  // Consul owns the keys
  kPreparing,   // it still does; a cut-over copies them, and each written key gets a mark
  kHolding,     // it still does; new writes wait
  kCutOver,     // Konsul owns them
};
absl::string_view NameOf(Phase phase);

// The only row of its table. Its numbers are indexes.
struct Migration {
  Phase phase = Phase::kNone;
  Upstream consul;
  Report report;
  uint64_t started = 0;
  uint64_t attempt = 0;  // the start of the latest cut-over
  uint64_t since = 0;    // the last change of `phase`
  Duration limit{};      // after which the leader cancels that cut-over
  std::string restored;  // state::kMetaRestored when it began
  uint64_t late = 0;     // the last write that Consul completed during a hold
  // The bridge is to mirror Consul's objects as of `wanted`, and has done so as of `mirrored`.
  uint64_t wanted = 0, mirrored = 0;

  bool IsOwnedByConsul() const { return phase != Phase::kNone && phase != Phase::kCutOver; }
  bool IsCuttingOver() const { return phase == Phase::kPreparing || phase == Phase::kHolding; }

  static constexpr state::Table kTable{75};
  static constexpr absl::string_view kNoun = "migration";
  static constexpr uint64_t kLevel = state::kLevelShares;
  static constexpr bool kOutlivesRestore = true;  // or both clusters could own the keys
  std::string Key() const { return std::string(kNoun); }
  absl::Status Validate() const { return consul.Validate(); }
  static constexpr auto Fields() {
    return record::List(
        Field("Phase", &Migration::phase, 0), Field("Consul", &Migration::consul, 1),
        Field("Report", &Migration::report, 2), Hidden(&Migration::started, 3),
        Field("Attempt", &Migration::attempt, 4), Hidden(&Migration::since, 5),
        Hidden(&Migration::limit, 6), Hidden(&Migration::restored, 7),
        Field("LateIndex", &Migration::late, 8), Field("WantedIndex", &Migration::wanted, 9),
        Field("MirroredIndex", &Migration::mirrored, 10));
  }
  friend bool operator==(const Migration&, const Migration&) = default;
};
// Its phase is kNone without one. DataLoss if the row is damaged.
absl::StatusOr<Migration> MigrationOf(const state::ReadTxn& txn);

// Records that an object is mirrored from Consul, or that a key was written there (names.h).
struct Mark {
  std::string name;
  std::string value = {};  // the version of the object, or the key
  uint64_t index = 0;      // the object's ModifyIndex in Consul, or the index of this mark

  static constexpr state::Table kTable{76};
  static constexpr absl::string_view kNoun = "migration mark";
  static constexpr uint64_t kLevel = state::kLevelShares;
  static constexpr bool kReadInLists = true;
  std::string Key() const { return name; }
  absl::Status Validate() const;
  static constexpr auto Fields() {
    return record::List(Field("Name", &Mark::name, 0), record::Bytes("Value", &Mark::value, 1),
                        Field("Index", &Mark::index, 2));
  }
  friend bool operator==(const Mark&, const Mark&) = default;
};

}  // namespace konsul::migration

#endif  // KONSUL_CORE_MIGRATION_RECORDS_H_
