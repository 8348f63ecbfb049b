#include "chaos/real/page.h"

#include <fstream>

#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "re2/re2.h"
#include "sim/report/serialize.h"
#include "sim/workloads/runners.h"

namespace konsul::chaos::real {
namespace {

constexpr size_t kLogLinesMax = 2000;  // per node

void AddLog(report::Recorder& recorder, const std::string& path, sim::HostId host, WallTime began) {
  static const LazyRE2 kLine = {R"((\S+) \[(\w+)\] +([^:]+): (.*))"};
  std::ifstream log(path);
  size_t count = 0;
  for (std::string text; count < kLogLinesMax && std::getline(log, text);) {
    sim::LogLine line{.host = host};
    std::string stamp;
    std::string level;
    absl::Time time;
    if (!RE2::FullMatch(text, *kLine, &stamp, &level, &line.component, &line.message) ||
        !absl::ParseTime(absl::RFC3339_full, stamp, &time, nullptr)) {
      continue;
    }
    line.time.ns = std::max<int64_t>(0, absl::ToUnixNanos(time) - began.ns);
    line.level = level == "ERROR"  ? LogLevel::kError
                 : level == "WARN" ? LogLevel::kWarn
                                   : LogLevel::kInfo;
    recorder.OnLog(line);
    ++count;
  }
}

}  // namespace

void BeginRecording(report::Recorder& recorder, const workloads::Stage& stage,
                    const Target& cluster) {
  std::vector<std::string> hosts;
  size_t servers = 0;
  for (const Member& member : cluster.members()) {
    hosts.push_back(member.name);
    servers += member.role == Member::Role::kServer ? 1 : 0;
  }
  recorder.Begin([&stage] { return sim::Time{stage.Now().count()}; }, servers, std::move(hosts));
}

std::string MakePage(report::Recorder& recorder, const workloads::Context& context,
                     const Target& cluster, const Options& options, const RunResult& result,
                     WallTime began, Duration faults_began) {
  std::map<std::string, std::string> names;  // of servers, by address
  uint32_t number = 0;
  for (const Member& member : cluster.members()) {
    if (member.role == Member::Role::kServer) names[member.http.host] = member.name;
    AddLog(recorder, absl::StrCat(options.directory, "/logs/", member.name, ".log"),
           sim::HostId(++number), began);
  }
  const bool explained = result.verdict == Verdict::kPass || result.verdict == Verdict::kFail;
  recorder.OnFindings(
      explained ? result.findings
                : std::vector<checkers::Finding>{{VerdictWord(result.verdict), result.reason}});
  recorder.Finish(sim::Time{faults_began.count()}, result.schedule,
                  workloads::AllOperations(context), context.clients(), names);
  std::string effects;
  for (const Effect& each : result.effects) {
    absl::StrAppend(&effects, each.fault, ": ", each.count, " ", each.unit, ". ");
  }
  absl::StrAppend(&effects, "Backend: ", result.backend, ".");
  return report::Page({.scenario = cluster.experiment().name,
                       .seed = result.seed,
                       .verdict = VerdictWord(result.verdict),
                       .repeat = options.repeat,
                       .tunables = effects},
                      recorder.recording());
}

}  // namespace konsul::chaos::real
