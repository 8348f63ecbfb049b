// konsul-sim gossip: pools of nothing but members. Do they keep their promises, and how do they
// compare with the paper that they follow?
#include <algorithm>
#include <cstdio>
#include <ctime>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsul-sim/common.h"
#include "sim/gossip/crowd.h"
#include "sim/gossip/experiment.h"
#include "sim/gossip/trial.h"

namespace konsul::simulator {
namespace {

int Usage(absl::string_view text) {
  std::fprintf(stderr, "konsul-sim: %s\n", std::string(text).c_str());
  return kExitUsage;
}

double Percentile(std::vector<Duration> times, double share) {
  std::sort(times.begin(), times.end());
  return ToSeconds(times[static_cast<size_t>(share * static_cast<double>(times.size() - 1))]);
}

// The tables of docs/internals/gossip.md.
int Experiment(uint64_t seeds) {
  std::printf(
      "| protocol | false failures | of these seen by members that are well | packets/s | bytes/s "
      "|\n|---|---|---|---|---|\n");
  for (const sim::GossipSetup& setup : sim::GossipSetups()) {
    sim::FalsePositives sum;
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
      for (const sim::Strain& strain : sim::PaperStrains()) {
        const auto one = sim::CountFalsePositives(setup.options, seed, strain);
        sum.all += one.all;
        sum.at_well += one.at_well;
        sum.packets += one.packets;
        sum.bytes += one.bytes;
      }
    }
    const auto runs = static_cast<double>(seeds * sim::PaperStrains().size());
    std::printf("| %s | %llu | %llu | %.1f | %.0f |\n", setup.name,
                static_cast<unsigned long long>(sum.all),
                static_cast<unsigned long long>(sum.at_well), sum.packets / runs, sum.bytes / runs);
    std::fflush(stdout);
  }
  std::printf(
      "\n| protocol | first to notice a failure, median | 99%% | all have noticed, median | 99%% "
      "|\n|---|---|---|---|---|\n");
  for (const sim::GossipSetup& setup : sim::GossipSetups()) {
    sim::Detection sum;
    for (uint64_t seed = 1; seed <= 10 * seeds; ++seed) {
      const sim::Detection one = sim::TimeDetection(setup.options, seed, 4);
      sum.first.insert(sum.first.end(), one.first.begin(), one.first.end());
      sum.all.insert(sum.all.end(), one.all.begin(), one.all.end());
    }
    std::printf("| %s | %.1f s | %.1f s | %.1f s | %.1f s |\n", setup.name,
                Percentile(sum.first, 0.5), Percentile(sum.first, 0.99), Percentile(sum.all, 0.5),
                Percentile(sum.all, 0.99));
    std::fflush(stdout);
  }
  return 0;
}

Duration ProcessorTime() {
  return Duration(static_cast<int64_t>(std::clock()) * (1'000'000'000 / CLOCKS_PER_SEC));
}

int Grow(size_t members, uint64_t seed) {
  constexpr Duration kWithin = 30s;
  const sim::Growth grown = sim::MeasureGrowth(seed, members, kWithin, &ProcessorTime);
  std::printf(
      "%zu members begin within %.0f s: half of them know all after %.1f s, all after %.1f s\n\n"
      "| each member sends, per second | packets | bytes in packets | bytes in exchanges | "
      "processor "
      "time |\n|---|---|---|---|---|\n",
      members, ToSeconds(kWithin), ToSeconds(grown.half_know_all), ToSeconds(grown.all_know_all));
  const auto print = [](const char* when, const sim::GossipLoad& load) {
    std::printf("| %s | %.1f | %.0f | %.0f | %.0f us |\n", when, load.packets, load.packet_bytes,
                load.exchange_bytes, load.processor_us);
  };
  print("until all know all", grown.growing);
  print("when nothing happens", grown.calm);
  return 0;
}

int MeasureCrowd(size_t members, uint64_t seed) {
  const size_t most = gossip::Options().members_max;
  if (members < sim::kCrowdMin || members > most) {
    return Usage(absl::StrCat("--crowd must be from ", sim::kCrowdMin, " to ", most));
  }
  const sim::CrowdResult result = sim::SimulateCrowd(seed, members);
  const auto when = [](std::optional<Duration> time) {
    return time ? absl::StrCat("after ", ToSeconds(*time), " s") : "never";
  };
  std::printf(
      "killed        %zu of %zu members\nservers know  %s, and count %zu alive\nall know      "
      "%s\neach sends    %.1f packets and %.0f bytes a second\n",
      sim::kCrowdKilled, members, when(result.servers_know).c_str(), result.members_up,
      when(result.all_know).c_str(), result.packets, result.bytes);
  return result.all_know && result.members_up == members - sim::kCrowdKilled ? 0 : 1;
}

}  // namespace

int GossipCommand(const flags::Parsed& parsed) {
  uint64_t seeds = 0;
  uint64_t start = 1;
  uint64_t members = 0;
  uint64_t crowd = 0;
  if (const absl::Status status = ReadNumbers(
          parsed, {{"seeds", &seeds}, {"start", &start}, {"grow", &members}, {"crowd", &crowd}});
      !status.ok()) {
    return Usage(status.message());
  }
  if (members > sim::GossipPool::kMembersMax) {
    return Usage(absl::StrCat("--grow is at most ", sim::GossipPool::kMembersMax));
  }
  if (parsed.Has("crowd")) {
    if (members > 0 || parsed.GetBool("experiment"))
      return Usage("use only one of --crowd, --grow and --experiment");
    return MeasureCrowd(crowd, start);
  }
  if (members > 0) return Grow(members, start);
  if (parsed.GetBool("experiment")) return Experiment(std::max<uint64_t>(seeds, 1));
  if (seeds == 0) seeds = 100;
  const std::string only = parsed.positional.empty() ? "" : parsed.positional[0];
  if (!only.empty() && sim::FindPoolTrial(only) == nullptr) {
    return Usage(absl::StrCat(
        "no trial \"", only, "\": it is one of ",
        absl::StrJoin(sim::PoolTrials(), ", ", [](std::string* out, const sim::PoolTrial& trial) {
          out->append(trial.name);
        })));
  }
  const std::string mutant = parsed.Get("mutant");
  if (const absl::Status status = ActivateMutant(mutant); !status.ok()) {
    return Usage(status.message());
  }
  for (const sim::PoolTrial& trial : sim::PoolTrials()) {
    if (!only.empty() && trial.name != only) continue;
    Duration simulated{};
    for (uint64_t seed = start; seed < start + seeds; ++seed) {
      const sim::PoolVerdict verdict = trial.run(seed);
      simulated += verdict.simulated;
      if (verdict.finding.empty()) continue;
      std::printf("finding   %s\nrepeat    konsul-sim gossip %s --start %llu --seeds 1%s\n",
                  verdict.finding.c_str(), trial.name.c_str(),
                  static_cast<unsigned long long>(seed),
                  mutant.empty() ? "" : absl::StrCat(" --mutant ", mutant).c_str());
      return 1;
    }
    std::printf("%-14s %llu runs passed, %.0f simulated hours: %s\n", trial.name.c_str(),
                static_cast<unsigned long long>(seeds), ToSeconds(simulated) / 3600, trial.what);
    std::fflush(stdout);
  }
  return 0;
}

}  // namespace konsul::simulator
