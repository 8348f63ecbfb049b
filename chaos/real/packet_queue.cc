#include "chaos/real/packet_queue.h"

#include <algorithm>

namespace konsul::chaos::real {
namespace {

constexpr size_t kEthernetHeader = 14;

}  // namespace

Duration PacketQueue::UpTo(Duration most) {
  if (most <= 0s) return {};
  return Duration(random_.Below(static_cast<uint64_t>(most.count()) + 1));
}

void PacketQueue::Push(Duration now, Link link, std::string frame) {
  State& state = links_[link];
  const LinkShape& shape = state.shape;
  ++state.traffic.packets;
  const bool congested = shape.rate > 0 && state.busy_until - now > kBacklogMax;
  const bool too_large = frame.size() > kEthernetHeader + shape.packet_max;
  if (shape.cut || too_large || congested || bytes_ + frame.size() > kBytesMax ||
      Chance(shape.loss_ppm)) {
    ++state.traffic.dropped;
    return;
  }
  Duration arrival = now;
  if (shape.rate > 0) {
    arrival = state.busy_until =
        std::max(now, state.busy_until) + Duration(frame.size() * 1'000'000'000 / shape.rate);
  }
  arrival = state.last_arrival =
      std::max(state.last_arrival, arrival + shape.latency + UpTo(shape.jitter));
  if (Chance(shape.reorder_ppm)) arrival += UpTo(kReorderMax);
  if (frame.size() > kEthernetHeader && Chance(shape.corrupt_ppm)) {
    char& byte = frame[kEthernetHeader + random_.Below(frame.size() - kEthernetHeader)];
    byte = static_cast<char>(byte ^ (1 << random_.Below(8)));
  }
  for (int copies = Chance(shape.duplicate_ppm) ? 2 : 1; copies > 0; --copies) {
    bytes_ += frame.size();
    due_.emplace(arrival, std::pair(link, frame));
  }
}

std::optional<PacketQueue::Packet> PacketQueue::Pop(Duration now) {
  while (next() <= now) {
    auto [link, frame] = std::move(due_.extract(due_.begin()).mapped());
    bytes_ -= frame.size();
    State& state = links_[link];
    // A cut also takes what is in flight.
    if (!state.shape.cut) return Packet{link.second, std::move(frame)};
    ++state.traffic.dropped;
  }
  return std::nullopt;
}

}  // namespace konsul::chaos::real
