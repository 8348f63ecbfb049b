#include "chaos/schedule_bytes.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "chaos/strength.h"

namespace konsul::chaos {
namespace {

constexpr Duration kLasts = 4s;
constexpr uint32_t kServers[] = {3, 3, 4, 5};

struct Record {
  ScheduleAction action;
  Duration at{};
  uint8_t whom = 0;
  uint8_t others = 0;
  Duration lasts{};
  uint8_t amount = 0;
  uint8_t how = 0;
};

Record Read(absl::Span<const uint8_t> bytes) {
  const int64_t fraction = int64_t{bytes[1]} << 8 | bytes[2];
  return {static_cast<ScheduleAction>(bytes[0] % static_cast<uint8_t>(ScheduleAction::kCount)),
          kLasts * fraction / 65536,
          bytes[3],
          bytes[4],
          10ms * (1 + bytes[5]),
          bytes[6],
          bytes[7]};
}

std::vector<std::string> NamesOf(uint8_t mask, uint32_t servers) {
  std::vector<std::string> names;
  for (uint32_t i = 0; i < servers; ++i) {
    if ((mask >> i & 1) != 0) names.push_back(absl::StrCat("n", i + 1));
  }
  return names;
}

TargetSet TargetsOf(uint8_t mask, uint32_t servers) {
  TargetSet set;
  set.nodes = NamesOf(mask, servers);
  set.mode = set.nodes.empty() ? Mode::kOne : Mode::kAll;
  if (set.nodes.empty()) set.labels = {{"raft", "leader"}};
  return set;
}

TargetSet OthersOf(uint8_t mask, uint32_t servers) {
  TargetSet set;
  set.nodes = NamesOf(mask, servers);
  set.mode = Mode::kAll;
  if (set.nodes.empty()) set.labels = {{"component", "server"}};
  return set;
}

// What an action does, and the number of it that the byte "how much" decides: `least` and so many
// steps more (strength.h).
struct Effect {
  FaultBody body;
  std::string number = "";
  uint64_t least = 0;
  uint64_t step = 0;
};

Effect EffectOf(ScheduleAction action) {
  constexpr uint64_t kMillisecond = 1'000'000;
  using Net = NetworkChaos::Action;
  switch (action) {
    case ScheduleAction::kCut:
      return {NetworkChaos{}};
    case ScheduleAction::kReset:
      return {NetworkChaos{.action = Net::kReset}};
    case ScheduleAction::kClog:
      return {NetworkChaos{.action = Net::kClog}};
    case ScheduleAction::kHalfOpen:
      return {NetworkChaos{.action = Net::kHalfOpen}};
    case ScheduleAction::kSlowLinks:
      return {NetworkChaos{.action = Net::kNetem}, "latency", 0, kMillisecond};
    case ScheduleAction::kPause:
      return {ProcessChaos{}};
    case ScheduleAction::kSlowProcess:
      return {ProcessChaos{.action = ProcessChaos::Action::kSlow}, "delay", 0, kMillisecond};
    case ScheduleAction::kClockStep:
      return {TimeChaos{}, "timeOffset", 0, 10 * kMillisecond};
    case ScheduleAction::kClockDrift:
      // Within what leases allow for.
      return {TimeChaos{.monotonic = true}, "driftPpm", 1, 190};
    case ScheduleAction::kClockFreeze:
      return {TimeChaos{.wall = false, .monotonic = true, .freeze = true}};
    case ScheduleAction::kIoError:
      return {IoChaos{}, "percent", 1, 3900};
    case ScheduleAction::kIoStall:
      return {IoChaos{.action = IoChaos::Action::kStall}};
    case ScheduleAction::kSlowSyncs:
      return {IoChaos{.action = IoChaos::Action::kLatency, .methods = {"fsync"}}, "delay", 0,
              kMillisecond};
    case ScheduleAction::kPowerLoss:
      return {PodChaos{.lose_unsynced = true}};
    case ScheduleAction::kKill:
    case ScheduleAction::kTurn:
    case ScheduleAction::kCount:
      break;
  }
  return {PodChaos{}};
}

// What the last byte says depends on the body.
void Decide(const Record& record, uint32_t servers, NetworkChaos& network) {
  constexpr Direction kDirections[] = {Direction::kBoth, Direction::kTo, Direction::kFrom,
                                       Direction::kBoth};
  network.others = OthersOf(record.others, servers);
  network.direction = kDirections[record.how & 3];
  network.keep_group = (record.how & 4) != 0;
  network.jitter = network.latency / 2;
}
void Decide(const Record& record, uint32_t, PodChaos& pod) {
  pod.restart_after = DurationRange{record.lasts, record.lasts};
}
void Decide(const Record&, uint32_t, ProcessChaos&) {}
void Decide(const Record&, uint32_t, StressChaos&) {}
void Decide(const Record& record, uint32_t, TimeChaos& time) {
  if (record.action != ScheduleAction::kClockStep) return;
  time.monotonic = (record.how & 1) != 0;
  time.wall = !time.monotonic;
}
void Decide(const Record& record, uint32_t, IoChaos& io) {
  if (record.action != ScheduleAction::kIoError) return;
  constexpr const char* kMethods[] = {"fsync", "write", "read", "rename"};
  io.methods = {kMethods[record.how & 3]};
  io.error = (record.how & 4) != 0 ? 28 : 5;
}

Fault FaultOf(const Record& record, uint32_t servers) {
  const Effect effect = EffectOf(record.action);
  Fault fault;
  fault.trigger.at = record.at;
  fault.body = effect.body;
  for (const auto& [key, unit] : NumbersOf(fault)) {
    if (key == effect.number) {
      SetNumber(fault, key, unit, effect.least + record.amount * effect.step);
    }
  }
  std::visit(
      [&](auto& body) {
        body.targets = TargetsOf(record.whom, servers);
        Decide(record, servers, body);
      },
      fault.body);
  if (!std::holds_alternative<PodChaos>(fault.body)) fault.duration = record.lasts;
  return fault;
}

Experiment Base(uint8_t cluster, uint8_t seed) {
  Experiment out;
  out.name = "bytes";
  out.seed = seed;
  out.duration = kLasts;
  out.datacenters[0].servers = kServers[cluster & 3];
  out.datacenters[0].clients = 3;
  Workload workload;
  workload.name = "reg";
  workload.keys = 2;
  workload.interval = 10ms;
  workload.read = 3;
  workload.write = 4;
  workload.cas = 1;
  out.workloads.push_back(workload);
  // Figure 8 of the paper, and snapshots all the time.
  out.pins.append_entries_max = 1;
  out.pins.inflight_max = 1;
  out.pins.snapshot_entries = 40;
  out.pins.trailing_entries = 10;
  if ((cluster & 4) != 0) {
    out.datacenters[0].spares = 1;
    out.op.interval = 1s;
    out.op.transfer = out.op.remove = out.op.add = out.op.snapshot = 1;
    out.op.turns.emplace();
  }
  out.blast_radius.minority_only = false;
  return out;
}

}  // namespace

Experiment ScheduleFromBytes(absl::Span<const uint8_t> bytes) {
  const uint8_t cluster = bytes.empty() ? 0 : bytes[0];
  Experiment out = Base(cluster, bytes.size() < kScheduleHeaderBytes ? 0 : bytes[1]);
  bytes.remove_prefix(std::min(bytes.size(), kScheduleHeaderBytes));
  const uint32_t servers = out.datacenters[0].servers;
  for (size_t i = 0; i < kScheduleRecordsMax && bytes.size() >= kScheduleRecordBytes; ++i) {
    const Record record = Read(bytes.first(kScheduleRecordBytes));
    bytes.remove_prefix(kScheduleRecordBytes);
    if (record.action == ScheduleAction::kTurn) {
      if (out.op.turns.has_value()) out.op.turns->push_back({1u + record.amount, 1s + record.at});
      continue;
    }
    out.faults.push_back(FaultOf(record, servers));
    out.faults.back().name = absl::StrCat("fault-", i);
  }
  if (out.op.turns.has_value()) {
    std::stable_sort(out.op.turns->begin(), out.op.turns->end(),
                     [](const auto& a, const auto& b) { return a.at < b.at; });
  }
  return out;
}

}  // namespace konsul::chaos
