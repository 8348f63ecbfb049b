// What the active network faults do to traffic in one direction with one peer.
//
// A Link has no state of its own: the delay of bytes in flight is recomputed from the faults that
// are active now, so healing a fault releases what it held. Overlapping delays add up.
#ifndef KONSUL_NET_FAULTS_LINK_H_
#define KONSUL_NET_FAULTS_LINK_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/env/network.h"
#include "net/faults/leases.h"

namespace konsul::faults {

inline constexpr size_t kChunkBytesMax = 16 << 10;

enum class Direction : uint8_t { kSend, kReceive };

// Bytes of a stream, or a connection attempt, on their way.
struct Passage {
  Instant entered;                      // plain clock
  uint64_t seed = 0;                    // of its jitter and loss
  std::vector<const Fault*> counted{};  // for comparison only
};

// `leases` outlives it. Only Cross suspends.
class Link {
 public:
  Link(Leases& leases, const env::Endpoint& peer, Direction direction)
      : leases_(leases), peer_(peer), direction_(direction) {}

  bool Faulty() { return !Faults().empty(); }
  bool IsPeerOf(const Fault& fault);
  // How many bytes may cross at once without making a rate limit bursty.
  size_t ChunkBytes();

  Passage Enter() { return {.entered = leases_.PlainNow(), .seed = leases_.random().Next()}; }
  // Suspends until the passage has crossed, or `abandoned` is set and Leases::Notify was called:
  // OK. Otherwise DeadlineExceeded or Cancelled.
  absl::Status Cross(Passage& passage, size_t bytes, const bool& abandoned, Instant deadline);

  // When a datagram sent now is to leave, on the plain clock; nothing if it is dropped.
  std::optional<Instant> Schedule(size_t bytes);

 private:
  std::vector<FaultPtr> Faults();
  Instant Due(Passage& passage);
  // Reserves the fault's bandwidth, and returns when the bytes will have passed.
  Instant Reserve(Fault& fault, size_t bytes);

  Leases& leases_;
  const env::Endpoint peer_;
  std::optional<env::Endpoint> key_;  // computed at the first network fault
  const Direction direction_;
};

}  // namespace konsul::faults

#endif  // KONSUL_NET_FAULTS_LINK_H_
