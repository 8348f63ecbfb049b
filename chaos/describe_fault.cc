// What is broken, when, and for how long.
#include <algorithm>
#include <cstdlib>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "chaos/cron.h"
#include "chaos/describe.h"
#include "chaos/stale_servers.h"
#include "chaos/strength.h"
#include "core/base/status.h"

namespace konsul::chaos {
namespace {

constexpr int64_t kDriftMax = 500'000;  // parts per million

absl::StatusOr<int64_t> ParseDrift(absl::string_view text) {
  int64_t drift = 0;
  if (absl::SimpleAtoi(text, &drift) && std::abs(drift) <= kDriftMax) return drift;
  return absl::InvalidArgumentError(
      absl::StrCat("drift \"", text, "\" must be from ", -kDriftMax, " to ", kDriftMax));
}

// Chaos Mesh's kinds that cannot be run here, so that a file using them is refused by name.
constexpr const char* kForeignKinds[] = {"KernelChaos", "JVMChaos",   "AWSChaos",
                                         "GCPChaos",    "AzureChaos", "HTTPChaos",
                                         "DNSChaos",    "BlockChaos", "PhysicalMachineChaos"};

void Describe(MapIo& map, Trigger& t) {
  using Kind = Trigger::Kind;
  // In the order of Kind.
  const std::vector<std::string> kinds = {"at", "every", "random", "after", "swarm", "cron"};
  std::vector<std::string> found;
  for (size_t i = 0; i < kinds.size(); ++i) {
    if (!map.Has(kinds[i])) continue;
    found.push_back(kinds[i]);
    t.kind = static_cast<Kind>(i);
  }
  if (found.empty()) {
    map.Problem("", "a fault needs a trigger: one of at, every, cron, random, after, swarm");
  } else if (found.size() > 1) {
    map.Problem(
        "", absl::StrCat("a fault has exactly one trigger, not ", absl::StrJoin(found, " and ")));
  }
  const std::string& key = kinds[static_cast<size_t>(t.kind)];
  map.Keep(key);
  if (t.kind != Kind::kEvery && found.size() == 1) map.Refuse("jitter", "goes with every only");
  switch (t.kind) {
    case Kind::kAt:
      return map.Time(key, t.at, 0s);
    case Kind::kEvery:
      map.Time(key, t.at, 1ms);
      return map.Time("jitter", t.jitter, 0s);
    case Kind::kRandom:
      return map.Inner(key, [&](MapIo& random) {
        random.Require("mean");
        random.Time("mean", t.at, 1ms);
      });
    case Kind::kAfter:
      return map.Inner(key, [&](MapIo& after) {
        after.Require("event");
        size_t event = static_cast<size_t>(
            std::find(EventNames().begin(), EventNames().end(), t.event) - EventNames().begin());
        after.Choice("event", event, EventNames());
        if (event < EventNames().size()) t.event = EventNames()[event];
        after.Times("delay", t.delay);
        after.Percent("percent", t.percent_ppm);
      });
    case Kind::kCron:
      map.Word(key, t.cron);
      if (const absl::StatusOr<Cron> cron = Cron::Parse(t.cron); !cron.ok()) {
        map.Problem(key, absl::StrCat(map.PathOf(key), ": ", cron.status().message()));
      }
      return;
    case Kind::kSwarm:
      return map.Inner(key, [&](MapIo& swarm) {
        swarm.Keep("weight");
        swarm.Number("weight", t.weight, 1, 1'000'000);
      });
  }
}

// The other actions are pod-kill with a restart, and are written as that.
void Describe(MapIo& body, MapIo& fault, PodChaos& pod) {
  enum class Action { kKill, kFailure, kContainerKill } action = Action::kKill;
  body.Require("action");
  body.Choice("action", action, {"pod-kill", "pod-failure", "container-kill"});
  Describe(body, pod.targets);
  body.Number("gracePeriod", pod.grace_period, 0, 600);
  // A node is one container, whatever its name.
  if (action == Action::kContainerKill) body.Ignore("containerNames");
  if (action == Action::kFailure && body.Has("duration")) {
    Duration down = 1s;
    body.Time("duration", down, Duration(1));
    pod.restart_after = DurationRange{down, down};
  } else if (action == Action::kFailure) {
    fault.Refuse("restart", "needs a duration in the body of pod-failure");
  } else if (body.Has("duration")) {
    body.Problem("duration", "a kill happens once: it has no duration; use pod-failure or restart");
  } else if (fault.Has("restart") || action == Action::kContainerKill) {
    // `restart` without `after` means after one second.
    pod.restart_after = DurationRange{1s, 1s};
  }
  fault.Inner("restart", [&](MapIo& restart) {
    if (action == Action::kFailure) {
      restart.Refuse("after", "does not go with pod-failure; its duration is the downtime");
    } else if (pod.restart_after.has_value()) {
      restart.Times("after", *pod.restart_after);
    }
    restart.Flag("loseUnsynced", pod.lose_unsynced);
    restart.Flag("wipe", pod.wipe);
    restart.Time("rollback", pod.rollback, 1ms, kRollbackMax);
    restart.Flag("move", pod.move);
    restart.Optional("version", pod.version,
                     [&](uint32_t& version) { restart.Number("version", version, 0, 1000); });
  });
  if (pod.grace_period > 0 && (pod.lose_unsynced || pod.wipe || pod.move)) {
    body.Problem("gracePeriod", "gracePeriod does not go with loseUnsynced, wipe or move");
  }
  if (pod.rollback > 0s && (pod.wipe || pod.grace_period > 0)) {
    fault.Problem("restart", "restart.rollback goes with neither wipe nor gracePeriod");
  }
  fault.Flag("rolling", pod.rolling);
  if (pod.rolling && !pod.restart_after.has_value()) {
    fault.Problem("", "rolling needs restart: {after: ...}");
  }
}

void Describe(MapIo& body, MapIo&, ProcessChaos& process) {
  using Action = ProcessChaos::Action;
  body.Require("action");
  body.Choice("action", process.action, {"pause", "slow", "no-descriptors", "clone"});
  Describe(body, process.targets);
  if (process.action == Action::kPause && body.reads()) body.Require("duration");
  if (process.action == Action::kSlow) {
    body.Require("delay");
    body.Time("delay", process.delay, 0s, 1s);
  } else {
    body.Refuse("delay", "goes with action slow");
  }
  if (process.action == Action::kNoDescriptors) {
    body.WholePercent("percent", process.percent_ppm, 1);
  } else {
    body.Refuse("percent", "goes with action no-descriptors");
  }
}

// Which clocks a fault is about follows from whether the file names any: without names, the wall
// clock is set, the monotonic one is stopped, and both run wrong.
void Describe(MapIo& body, MapIo& fault, TimeChaos& time) {
  Describe(body, time.targets);
  fault.Ppm("driftPpm", time.drift_ppm, kDriftMax);
  fault.List<int64_t>(
      "driftsPpm", time.drifts_ppm, [](int64_t ppm) { return absl::StrCat(ppm); }, &ParseDrift);
  const bool drifts = time.drift_ppm > 0 || !time.drifts_ppm.empty();
  bool freezes = time.freeze || time.freeze_wall;
  fault.Flag("freeze", freezes);
  if (drifts || freezes) {
    body.Keep("timeOffset");
  } else {
    body.Require("timeOffset");
  }
  body.Time("timeOffset", time.offset);
  const bool unnamed = body.reads() ? !body.Has("clockIds")
                                    : !time.monotonic && ((freezes && !time.freeze_wall) ||
                                                          (drifts && !time.drift_wall_only));
  if (!unnamed) {
    const std::pair<const char*, bool&> clocks[] = {{"CLOCK_REALTIME", time.wall},
                                                    {"CLOCK_MONOTONIC", time.monotonic}};
    std::vector<std::string> names;
    for (const auto& [name, named] : clocks) {
      if (named) names.emplace_back(name);
    }
    body.Keep("clockIds");
    body.Words("clockIds", names);
    time.wall = time.monotonic = false;
    for (const std::string& each : names) {
      if (each == clocks[0].first || each == clocks[1].first) {
        clocks[each == clocks[0].first ? 0 : 1].second = true;
      } else {
        body.Problem("clockIds",
                     absl::StrCat("clock \"", each, "\" is not CLOCK_REALTIME or CLOCK_MONOTONIC"));
      }
    }
  }
  time.freeze = freezes && (unnamed || time.monotonic);
  time.freeze_wall = freezes && !unnamed && time.wall;
  time.drift_wall_only = drifts && !unnamed && time.wall && !time.monotonic;
  if (time.monotonic && time.offset < 0s) body.Problem("", "CLOCK_MONOTONIC cannot go back");
  if (!time.drifts_ppm.empty() && time.drifts_ppm.size() != time.targets.nodes.size()) {
    fault.Problem("", "driftsPpm needs one number for each of selector.nodes");
  }
  body.Refuse("containerNames", "is not supported");
}

void Describe(MapIo& body, MapIo& fault, IoChaos& io) {
  using Action = IoChaos::Action;
  body.Require("action");
  body.Choice("action", io.action, {"fault", "latency", "stall", "rot", "misdirect", "fill"});
  Describe(body, io.targets);
  body.Ignore("volumePath");
  body.Word("path", io.path);
  io.path = std::string(absl::StripPrefix(io.path, "data/"));
  body.Words("methods", io.methods);
  const std::vector<std::string> known = {"fsync", "write", "read", "open", "rename", "unlink"};
  for (const std::string& method : io.methods) {
    if (std::find(known.begin(), known.end(), method) != known.end()) continue;
    body.Problem("methods", absl::StrCat("method \"", method, "\" is not one of ",
                                         absl::StrJoin(known, ", ")));
  }
  body.WholePercent("percent", io.percent_ppm, 0);
  if (io.action == Action::kFault) {
    body.Require("errno");
    body.Number("errno", io.error, 1, 200);
    if (io.error != 5 && io.error != 28) {
      body.Problem("errno", "only errno 5 (EIO) and 28 (ENOSPC) are supported");
    }
  } else {
    body.Refuse("errno", "goes with action fault");
  }
  if (io.action == Action::kLatency) {
    body.Require("delay");
    body.Time("delay", io.delay);
  } else {
    body.Refuse("delay", "goes with action latency");
  }
  if (io.action == Action::kRot) {
    fault.Number("bits", io.bits, 1, 1000);
  } else {
    fault.Refuse("bits", "goes with action rot");
  }
  for (const char* key : {"attr", "mistake"}) body.Refuse(key, "is not supported");
}

absl::StatusOr<uint64_t> ParseMemory(absl::string_view text) {
  if (absl::EndsWith(text, "%")) {
    return absl::InvalidArgumentError("a percentage is not supported; use a size such as 256MB");
  }
  KONSUL_ASSIGN_OR_RETURN(const uint64_t bytes, ParseSize(text));
  if (bytes > 0) return bytes;
  return absl::InvalidArgumentError("must be more than 0");
}

void Describe(MapIo& body, MapIo&, StressChaos& stress) {
  constexpr char kStressNg[] = "is not supported, because Konsul does not run stress-ng";
  Describe(body, stress.targets);
  body.Refuse("stressngStressors", kStressNg);
  body.Refuse("containerNames", "is not supported");
  body.Require("stressors");
  body.Inner("stressors", [&](MapIo& stressors) {
    const bool cpu = stressors.Has("cpu") || stress.cpu_workers > 0;
    const bool memory = stressors.Has("memory") || stress.memory_bytes > 0;
    if (!cpu && !memory) stressors.Problem("", "stressors needs cpu or memory");
    const auto describe_cpu = [&](MapIo& map) {
      map.Require("workers");
      map.Number("workers", stress.cpu_workers, 1, 64);
      map.Number("load", stress.cpu_load, 1, 100);
      map.Refuse("options", kStressNg);
    };
    const auto describe_memory = [&](MapIo& map) {
      // Workers share `size`, so their number has no effect.
      uint32_t workers = 1;
      map.Number("workers", workers, 1, 8192);
      map.Require("size");
      map.Value("size", stress.memory_bytes, absl::StrCat(stress.memory_bytes), &ParseMemory);
      map.Refuse("options", kStressNg);
      map.Refuse("oomScoreAdj", "is not supported");
    };
    if (cpu) stressors.Inner("cpu", describe_cpu);
    if (memory) stressors.Inner("memory", describe_memory);
  });
}

// One of each kind, with its names.
struct Kind {
  const char* type;
  const char* key;
  FaultBody body;
};
const std::vector<Kind>& Kinds() {
  static const auto* const all =
      new std::vector<Kind>{{"NetworkChaos", "networkChaos", NetworkChaos{}},
                            {"PodChaos", "podChaos", PodChaos{}},
                            {"ProcessChaos", "processChaos", ProcessChaos{}},
                            {"TimeChaos", "timeChaos", TimeChaos{}},
                            {"IOChaos", "ioChaos", IoChaos{}},
                            {"StressChaos", "stressChaos", StressChaos{}}};
  return *all;
}

void DescribeStrengths(MapIo& map, Fault& fault) {
  for (const auto& [key, unit] : NumbersOf(fault)) {
    const auto it = fault.strength.find(key);
    std::optional<Strength> range;
    if (it != fault.strength.end()) range = it->second;
    map.Optional(key, range, [&, key = key, unit = unit](Strength& value) {
      map.Value(key, value, FormatStrength(unit, value),
                [unit](absl::string_view text) { return ParseStrength(unit, text); });
    });
    if (range.has_value()) fault.strength[key] = *range;
  }
}

}  // namespace

std::string BodyKey(absl::string_view type) {
  std::string key(type);
  // JVMChaos is jvmChaos.
  for (size_t i = 0; i < key.size() && absl::ascii_isupper(static_cast<unsigned char>(key[i]));
       ++i) {
    if (i > 0 && key.compare(i, key.npos, "Chaos") == 0) break;
    key[i] = absl::ascii_tolower(static_cast<unsigned char>(key[i]));
  }
  return type == "PhysicalMachineChaos" ? "physicalmachineChaos" : key;
}

void DescribeBody(MapIo& body, MapIo& map, Fault& fault) {
  std::visit([&](auto& each) { Describe(body, map, each); }, fault.body);
  // The duration of pod-failure is its restart time.
  if (std::holds_alternative<PodChaos>(fault.body)) return;
  body.Optional("duration", fault.duration,
                [&](Duration& duration) { body.Time("duration", duration, Duration(1)); });
}

void Describe(MapIo& map, Fault& fault) {
  map.Require("name");
  map.Word("name", fault.name);
  Describe(map, fault.trigger);
  map.Require("type");
  for (const char* foreign : kForeignKinds) {
    if (!map.Says("type", foreign)) continue;
    map.Problem("type",
                absl::StrCat("fault \"", fault.name, "\": ", foreign, " cannot be run by Konsul"));
    return map.Ignore(BodyKey(foreign));
  }
  std::vector<std::string> types;
  for (const Kind& kind : Kinds()) types.emplace_back(kind.type);
  size_t number = fault.body.index();
  map.Choice("type", number, types);
  const Kind& kind = Kinds()[number];
  if (map.reads() && !map.Says("type", kind.type)) return;
  if (map.reads()) fault.body = kind.body;
  map.Require(kind.key);
  map.Inner(kind.key, [&](MapIo& body) { DescribeBody(body, map, fault); });
  std::visit([&](auto& each) { map.Word("group", each.targets.group); }, fault.body);
  if (!map.Has("strength") && fault.strength.empty()) return;
  map.Inner("strength", [&](MapIo& strengths) { DescribeStrengths(strengths, fault); });
}

Fault Usual(const Fault& like) {
  Fault out;
  out.trigger.kind = like.trigger.kind;
  out.body = Kinds()[like.body.index()].body;
  // Which keys there are depends on the action.
  std::visit(
      [&](auto& body) {
        if constexpr (requires { body.action; }) {
          body.action = std::get<std::decay_t<decltype(body)>>(like.body).action;
        }
      },
      out.body);
  return out;
}

}  // namespace konsul::chaos
