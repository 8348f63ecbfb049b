#include "chaos/real/agent_faults.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <map>

namespace konsul::chaos::real {
namespace {

namespace json = boost::json;
using Kind = Injection::Kind;

json::object NetworkBody(const Injection& injection) {
  const auto& how = std::get<NetworkChaos>(injection.body);
  if (injection.kind == Kind::kReset) return {{"Kind", "network"}, {"Reset", true}};
  if (injection.kind != Kind::kNetem) return {{"Kind", "network"}, {"Cut", true}};
  return {{"Kind", "network"},
          {"Delay", FormatDuration(how.latency)},
          {"Jitter", FormatDuration(how.jitter)},
          {"LossPPM", how.loss_ppm},
          {"Rate", how.rate}};
}

// A node recognizes only the connections that it has dialed, so each link is a fault of both ends.
std::vector<AgentFault> NetworkFaults(const Injection& injection, const Target& cluster) {
  std::map<std::pair<std::string, bool>, json::array> peers;  // by node and whether it sends
  for (const Link& link : injection.links) {
    for (const bool sends : {true, false}) {
      for (const env::Endpoint& port : cluster.member(sends ? link.to : link.from).ports) {
        peers[{sends ? link.from : link.to, sends}].emplace_back(port.ToString());
      }
    }
  }
  std::vector<AgentFault> out;
  for (auto& [end, list] : peers) {
    AgentFault fault{&cluster.member(end.first), NetworkBody(injection),
                     injection.kind == Kind::kReset, "network calls affected"};
    fault.body["Peers"] = std::move(list);
    fault.body["Send"] = end.second;
    fault.body["Receive"] = !end.second;
    if (fault.member->role != Member::Role::kProgram) out.push_back(std::move(fault));
  }
  return out;
}

AgentFault DiskFault(Kind kind, const IoChaos& io) {
  json::object body = {{"Path", io.path},
                       {"Methods", json::array(io.methods.begin(), io.methods.end())}};
  if (kind == Kind::kIoStall) {
    body["Kind"] = "disk-stall";
    return {.body = body, .unit = "disk calls stalled"};
  }
  body["PPM"] = io.percent_ppm;
  if (kind == Kind::kIoLatency) {
    body["Kind"] = "disk-latency";
    body["Delay"] = FormatDuration(io.delay);
    // As in the simulator.
    body["Methods"] = json::array{"fsync"};
    return {.body = body, .unit = "disk calls delayed"};
  }
  body["Kind"] = "disk-error";
  body["Errno"] = io.error;
  return {.body = body, .unit = "disk calls failed"};
}

// For the target at this position.
AgentFault NodeFault(const Injection& injection, size_t target, Duration left) {
  const Duration lasts = std::clamp<Duration>(std::min(injection.lasts, left), 1ms, kOnceMax);
  if (injection.kind == Kind::kKill || injection.kind == Kind::kPowerLoss ||
      injection.kind == Kind::kPause) {
    return {.body = {{"Kind", injection.kind == Kind::kPause ? "pause" : "kill"},
                     {"Duration", FormatDuration(lasts)}},
            .once = true,
            .unit = "running nodes hit"};
  }
  if (const auto* io = std::get_if<IoChaos>(&injection.body)) return DiskFault(injection.kind, *io);
  if (const auto* time = std::get_if<TimeChaos>(&injection.body)) {
    return {.body = {{"Kind", "clock"},
                     {"Offset", FormatDuration(time->offset)},
                     {"Wall", time->wall},
                     {"Monotonic", time->monotonic},
                     {"DriftPPM", injection.drift_ppm.empty() ? 0 : injection.drift_ppm[target]},
                     {"DriftWallOnly", time->drift_wall_only},
                     {"Freeze", time->freeze},
                     {"FreezeWall", time->freeze_wall}},
            .unit = "clock reads"};
  }
  if (const auto* stress = std::get_if<StressChaos>(&injection.body)) {
    return {.body = {{"Kind", "stress"},
                     {"Workers", stress->cpu_workers},
                     {"Load", stress->cpu_load},
                     {"MemoryBytes", stress->memory_bytes}},
            .unit = "CPU milliseconds and MiB used"};
  }
  const auto& process = std::get<ProcessChaos>(injection.body);
  if (injection.kind == Kind::kSlow) {
    return {.body = {{"Kind", "slow"}, {"Delay", FormatDuration(process.delay)}},
            .unit = "wake-ups delayed"};
  }
  return {.body = {{"Kind", "no-descriptors"}, {"PPM", process.percent_ppm}},
          .unit = "accepts failed"};
}

}  // namespace

std::vector<AgentFault> AgentFaultsOf(const Injection& injection, const Target& cluster,
                                      Duration left) {
  if (ConcernsLinks(injection.kind)) return NetworkFaults(injection, cluster);
  std::vector<AgentFault> out;
  for (size_t i = 0; i < injection.targets.size(); ++i) {
    const Member& member = cluster.member(injection.targets[i]);
    if (member.runs_konsul()) out.emplace_back(NodeFault(injection, i, left)).member = &member;
  }
  return out;
}

AgentFault SyncLatency(const Member& member, Duration latency) {
  AgentFault fault = DiskFault(Kind::kIoLatency, {.delay = latency});
  fault.member = &member;
  return fault;
}

}  // namespace konsul::chaos::real
