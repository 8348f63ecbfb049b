#include "cmd/konsul-chaos/text.h"

#include <algorithm>
#include <cstdio>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "chaos/results/formats.h"
#include "cmd/konsulctl/table.h"
#include "core/base/escape.h"

namespace konsul::chaos::cli {
namespace {

std::string Times(const Distribution& samples, const char* stat, int64_t value) {
  if (samples.count == 0) return "-";
  return absl::StrCat("p50 ", Milliseconds(samples.p50_ns), " ms, ", stat, " ", Milliseconds(value),
                      " ms");
}

std::string Runs(const Summary& s) {
  return absl::StrFormat("%d in %.1f s%s", s.runs, ToSeconds(Duration(s.wall_ns)),
                         s.inconclusive_runs > 0 && s.runs > 1
                             ? absl::StrCat(" (", s.inconclusive_runs, " inconclusive)")
                             : "");
}

std::string Injections(const Summary& s) {
  uint64_t injections = 0;
  for (const Effect& effect : s.effects) injections += effect.injections;
  return absl::StrCat(injections);
}

}  // namespace

void Print(absl::string_view text) {
  std::fputs(EscapeControls(text, "\n").c_str(), stdout);
  std::fflush(stdout);
}

void Note(absl::string_view line) {
  std::fprintf(stderr, "%s\n", EscapeControls(line, "\n").c_str());
}

std::string Comparison(const std::vector<Stored>& results) {
  std::vector<std::vector<std::string>> rows;
  const auto row = [&](const std::string& name, const auto& text) {
    rows.push_back({name});
    for (const Stored& each : results) rows.back().push_back(text(each.summary));
  };
  row(results[0].summary.experiment, [](const Summary& s) {
    return absl::StrCat(WorldName(s.world), s.backend.empty() ? "" : " (" + s.backend + ")");
  });
  row("verdict", [](const Summary& s) { return VerdictName(s.verdict); });
  row("seed", [](const Summary& s) { return absl::StrCat(s.seed); });
  row("runs", Runs);
  row("injections", Injections);
  row("failover", [](const Summary& s) { return Times(s.failover, "max", s.failover.max_ns); });
  row("writes",
      [](const Summary& s) { return Times(s.write_latency, "p99", s.write_latency.p99_ns); });
  row("reads",
      [](const Summary& s) { return Times(s.read_latency, "p99", s.read_latency.p99_ns); });

  std::vector<std::vector<std::string>> lines;
  for (const auto& [directory, summary] : results) {
    const auto line = [&, world = WorldName(summary.world)](const char* name,
                                                            const std::string& text) {
      lines.push_back({absl::StrCat(world, " ", name), text});
    };
    const std::vector<std::string> files = ResultFiles(directory);
    const auto has = [&](const char* name) { return std::ranges::count(files, name) > 0; };
    if (!summary.reason.empty()) line("reason", summary.reason);
    if (summary.verdict == Verdict::kFail) line("repeat", summary.repeat);
    if (has(kShrunkFile)) line("shrunk", absl::StrCat(directory, "/", kShrunkFile));
    line("report", directory + (has("report.html") ? "/report.html" : "/result.json"));
  }
  return absl::StrCat(ctl::Table(rows), "\n", ctl::Table(lines));
}

}  // namespace konsul::chaos::cli
