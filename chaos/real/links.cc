#include "chaos/real/links.h"

#include <algorithm>

#include "chaos/timeline.h"
#include "core/base/status.h"

namespace konsul::chaos::real {
namespace {

// The inverse of workloads::AddressIn.
size_t DatacenterOf(const std::string& ip) { return std::stoul(ip.substr(3)) / 10; }

bool OnlyDrops(const NetworkChaos& how) {
  return how.action == NetworkChaos::Action::kPartition ||
         (how.latency + how.jitter == 0s && how.rate == 0 &&
          how.duplicate_ppm + how.corrupt_ppm + how.reorder_ppm == 0);
}

}  // namespace

LinkShape Links::ShapeOf(const Fabric::Link& link) const {
  LinkShape shape{.latency = experiment_.defaults.latency, .jitter = experiment_.defaults.jitter};
  const size_t a = DatacenterOf(link.first);
  const size_t b = DatacenterOf(link.second);
  if (a != b) {
    const std::string& first = experiment_.datacenters[std::min(a, b)].name;
    const std::string& second = experiment_.datacenters[std::max(a, b)].name;
    const WanLink& wan = experiment_.wan.Between(first, second);
    env::Random random = random_.Fork(first).Fork(second);
    shape.latency += DrawIn(wan.latency, random);
    shape.jitter += wan.jitter;
    shape.loss_ppm = wan.loss_ppm;
    shape.rate = wan.rate;
  }
  const LinkShape base = shape;
  for (const auto& [id, fault] : active_) {
    if (std::ranges::find(fault.links, link) == fault.links.end()) continue;
    const NetworkChaos& how = fault.how;
    shape.cut |= how.action == NetworkChaos::Action::kPartition;
    if (how.action == NetworkChaos::Action::kBlackHole) {
      shape.packet_max = std::min(shape.packet_max, how.mtu);
    }
    if (how.latency + how.jitter > 0s) {
      shape.latency = base.latency + how.latency;
      shape.jitter = base.jitter + how.jitter;
    }
    if (how.rate > 0) shape.rate = how.rate;
    if (how.loss_ppm > 0) shape.loss_ppm = how.loss_ppm;
    if (how.duplicate_ppm > 0) shape.duplicate_ppm = how.duplicate_ppm;
    if (how.corrupt_ppm > 0) shape.corrupt_ppm = how.corrupt_ppm;
    if (how.reorder_ppm > 0) shape.reorder_ppm = how.reorder_ppm;
  }
  return shape;
}

std::vector<std::string> Links::WithCopy(const std::string& address) const {
  const auto copy = copies_.find(address);
  if (copy == copies_.end()) return {address};
  return {address, copy->second};
}

absl::Status Links::Share(const std::string& copy, const std::string& original) {
  copies_[original] = copy;
  return Connect(addresses_);
}

absl::Status Links::Update(const std::vector<Fabric::Link>& links) {
  std::map<Fabric::Link, LinkShape> shapes;
  for (const Fabric::Link& link : links) {
    for (const std::string& from : WithCopy(link.first)) {
      for (const std::string& to : WithCopy(link.second)) shapes[{from, to}] = ShapeOf(link);
    }
  }
  return fabric_.Shape(shapes);
}

absl::Status Links::Connect(const std::vector<std::string>& addresses) {
  addresses_ = addresses;
  std::vector<Fabric::Link> links;
  for (const std::string& from : addresses) {
    for (const std::string& to : addresses) {
      if (from != to) links.emplace_back(from, to);
    }
  }
  return Update(links);
}

absl::StatusOr<uint64_t> Links::Affected(const Active& fault) {
  KONSUL_ASSIGN_OR_RETURN(const Fabric::Traffic traffic, fabric_.Count(fault.links));
  return OnlyDrops(fault.how) ? traffic.dropped : traffic.packets;
}

absl::Status Links::Begin(const Injection& injection, std::vector<Fabric::Link> links) {
  Active& fault =
      active_[injection.id] = {std::get<NetworkChaos>(injection.body), std::move(links)};
  KONSUL_ASSIGN_OR_RETURN(fault.affected_before, Affected(fault));
  return Update(fault.links);
}

absl::Status Links::End(uint64_t id, Effect& effect) {
  const auto ended = active_.extract(id);
  if (!ended) return absl::OkStatus();
  const Active& fault = ended.mapped();
  KONSUL_RETURN_IF_ERROR(Update(fault.links));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t affected, Affected(fault));
  effect.count += affected - fault.affected_before;
  effect.unit = OnlyDrops(fault.how) ? "packets dropped" : "packets shaped";
  return absl::OkStatus();
}

}  // namespace konsul::chaos::real
