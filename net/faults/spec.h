// The request body of an injected fault (docs/reference/api/chaos.md). Pure.
#ifndef KONSUL_NET_FAULTS_SPEC_H_
#define KONSUL_NET_FAULTS_SPEC_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/env/network.h"

namespace konsul::faults {

inline constexpr int64_t kMillion = 1'000'000;
inline constexpr size_t kBodyBytesMax = 64 << 10;
inline constexpr size_t kPathBytesMax = 256;
inline constexpr size_t kPeersMax = 1024;
inline constexpr int64_t kWorkersMax = 256;
inline constexpr int64_t kDriftPpmMax = 500'000;
inline constexpr Duration kLeaseMin = 100ms;
inline constexpr Duration kDurationMax = 10min;  // of leases, delays, pauses and restarts
inline constexpr Duration kOffsetMax = 87'600h;

enum class Kind : uint8_t {
  kDiskError,
  kDiskLatency,
  kDiskStall,
  kClock,
  kNoDescriptors,
  kNetwork,
  // From here on, kinds need a ProcessHook.
  kSlow,
  kStress,
  kPause,
  kKill,
};

absl::string_view KindName(Kind kind);

// Bits of Spec::methods.
enum Method : uint8_t {
  kFsync = 1,
  kWrite = 2,
  kRead = 4,
  kOpen = 8,
  kRename = 16,
  kUnlink = 32,
  kAnyMethod = 63,
};

// Fields that the kind does not have keep these defaults.
struct Spec {
  Kind kind = Kind::kDiskError;
  Duration lease{};
  int64_t ppm = kMillion;
  Duration delay{};
  Duration duration{};

  std::string path = "*";
  uint8_t methods = kAnyMethod;
  int64_t error = 5;

  Duration offset{};
  bool wall = false;
  bool monotonic = false;
  int64_t drift_ppm = 0;
  bool drift_wall_only = false;
  bool freeze = false;
  bool freeze_wall = false;

  int64_t workers = 0;
  int64_t load = 100;
  int64_t memory_bytes = 0;

  std::vector<env::Endpoint> peers;  // sorted, as PeerKey returns them
  bool send = false;
  bool receive = false;
  bool cut = false;
  bool reset = false;
  Duration jitter{};
  int64_t loss_ppm = 0;
  int64_t rate = 0;  // bytes per second; 0: unlimited

  bool ChangesMonotonicClock() const {
    return freeze || (monotonic && offset > 0s) || (drift_ppm != 0 && !drift_wall_only);
  }
  friend bool operator==(const Spec&, const Spec&) = default;
};

// `peer` with its host in binary, so that all spellings of an address compare equal. The host is
// empty unless it is numeric.
env::Endpoint PeerKey(const env::Endpoint& peer);

// InvalidArgument names the field and its valid values; OutOfRange above kBodyBytesMax.
absl::StatusOr<Spec> ParseSpec(absl::string_view json_body);

}  // namespace konsul::faults

#endif  // KONSUL_NET_FAULTS_SPEC_H_
