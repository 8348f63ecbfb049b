// Decides the fate of the packets of a user-space switch and holds them until they are due. Pure;
// the caller provides the time and the locking.
#ifndef KONSUL_CHAOS_REAL_PACKET_QUEUE_H_
#define KONSUL_CHAOS_REAL_PACKET_QUEUE_H_

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "chaos/real/fabric.h"

namespace konsul::chaos::real {

class PacketQueue {
 public:
  // Beyond these, packets are dropped, as by a router with a full buffer.
  static constexpr size_t kBytesMax = 64 << 20;
  static constexpr Duration kBacklogMax = 1s;  // of a link with a rate
  // How much later than its successors a reordered packet may arrive.
  static constexpr Duration kReorderMax = 50ms;

  using Link = std::pair<size_t, size_t>;  // source and destination port
  struct Packet {
    size_t port = 0;
    std::string frame;
  };

  explicit PacketQueue(env::Random random) : random_(random) {}

  void Shape(Link link, const LinkShape& shape) { links_[link].shape = shape; }
  Fabric::Traffic Count(Link link) { return links_[link].traffic; }

  // `frame` is an Ethernet frame.
  void Push(Duration now, Link link, std::string frame);
  // The next packet that is due.
  std::optional<Packet> Pop(Duration now);
  // When that will be; Duration::max() if the queue is empty.
  Duration next() const { return due_.empty() ? Duration::max() : due_.begin()->first; }

 private:
  struct State {
    LinkShape shape;
    Fabric::Traffic traffic;
    Duration busy_until{};
    Duration last_arrival{};
  };

  bool Chance(uint32_t ppm) { return ppm > 0 && random_.Chance(ppm, 1'000'000); }
  Duration UpTo(Duration most);

  env::Random random_;
  std::map<Link, State> links_;
  std::multimap<Duration, std::pair<Link, std::string>> due_;
  size_t bytes_ = 0;
};

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_PACKET_QUEUE_H_
