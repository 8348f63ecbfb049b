// report and recover: the commands that work on stored results.
#include <algorithm>
#include <filesystem>
#include <map>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "chaos/real/run.h"
#include "chaos/results/formats.h"
#include "cmd/konsul-chaos/commands.h"
#include "cmd/konsul-chaos/job.h"
#include "cmd/konsul-chaos/results_api.h"
#include "cmd/konsul-chaos/store.h"
#include "cmd/konsul-chaos/text.h"
#include "cmd/konsulctl/pretty_json.h"
#include "core/base/status.h"

namespace konsul::chaos::cli {
namespace {

namespace fs = std::filesystem;

absl::StatusOr<std::vector<std::string>> FindSome(const std::vector<std::string>& roots) {
  KONSUL_ASSIGN_OR_RETURN(std::vector<std::string> found, FindResults(roots));
  if (!found.empty()) return found;
  return absl::NotFoundError("there is no result.json below " + absl::StrJoin(roots, ", "));
}

std::string Format(const std::vector<Stored>& results, const std::string& format) {
  if (format == "json") {
    boost::json::array json;
    for (const Stored& each : results) json.push_back(ToJson(each));
    return ctl::PrettyJson(json, 2);
  }
  if (format == "markdown") {
    std::vector<Summary> summaries;
    for (const Stored& each : results) summaries.push_back(each.summary);
    return MarkdownTable(summaries);
  }
  // The two worlds of a run have the same parent directory.
  std::map<std::pair<std::string, std::string>, std::vector<Stored>> runs;
  for (const Stored& each : results) {
    auto& run = runs[{each.summary.experiment, fs::path(each.directory).parent_path()}];
    run.insert(each.summary.world == World::kSim ? run.begin() : run.end(), each);
  }
  return absl::StrJoin(runs, "\n",
                       [](std::string* out, const auto& run) { *out += Comparison(run.second); });
}

// Whether there was anything to do.
absl::StatusOr<bool> Recover(const std::string& directory) {
  const auto report = [&](const std::string& line) { Print(directory + ": " + line + "\n"); };
  std::error_code error;
  const bool undo = fs::exists(fs::path(directory) / kUndoFile, error);
  absl::StatusOr<Summary> summary = ReadSummary(directory);
  if (!undo && summary.ok() && summary->verdict.has_value()) return false;
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<Claim> claim, Claim::Take(directory));
  KONSUL_RETURN_IF_ERROR(Annotate(real::Recover(directory, report), directory));
  summary = ReadSummary(directory);  // the run may have finished before the claim
  KONSUL_RETURN_IF_ERROR(summary.status());
  if (summary->verdict.has_value()) return true;
  summary->verdict = Verdict::kAborted;
  summary->reason = "the runner died before the run finished";
  KONSUL_RETURN_IF_ERROR(WriteSummary(directory, Outputs(), *summary));
  report("marked as aborted");
  return true;
}

}  // namespace

absl::StatusOr<int> ReportCommand(const flags::Parsed& parsed) {
  if (parsed.Has("listen")) {
    KONSUL_RETURN_IF_ERROR(FindResults(parsed.positional).status());
    KONSUL_RETURN_IF_ERROR(Serve(parsed.Get("listen"), parsed.positional, [] {}));
    return 0;
  }
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> found, FindSome(parsed.positional));
  std::vector<Stored> results;
  for (const std::string& directory : found) {
    absl::StatusOr<Summary> summary = ReadSummary(directory);
    if (summary.ok()) {
      results.push_back({directory, *std::move(summary)});
    } else {
      Note(summary.status().message());
    }
  }
  Print(Format(results, parsed.GetBool("json") ? "json" : parsed.Get("format")));
  return results.size() == found.size() ? 0 : kExitError;
}

absl::StatusOr<int> RecoverCommand(const flags::Parsed& parsed) {
  KONSUL_RETURN_IF_ERROR(ExportCredentials(parsed));
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> found, FindSome(parsed.positional));
  int code = 0;
  bool any = false;
  for (const std::string& directory : found) {
    const absl::StatusOr<bool> done = Recover(directory);
    any = any || done.value_or(true);
    if (done.ok()) continue;
    Note(done.status().message());
    code = kExitError;
  }
  if (!any) Print("Nothing to recover.\n");
  return code;
}

}  // namespace konsul::chaos::cli
