#include "cmd/konsul-chaos/store.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "absl/strings/str_cat.h"
#include "chaos/describe.h"
#include "chaos/results/formats.h"
#include "cmd/konsulctl/pretty_json.h"
#include "cmd/konsulctl/replaced_file.h"
#include "core/base/status.h"

namespace konsul::chaos::cli {
namespace {

namespace fs = std::filesystem;

using results::ClaimedByOthers;
using results::IsRegular;
using results::kResultFile;
using results::OpenDirectory;

absl::Status Write(const std::string& directory, const char* name, absl::string_view content) {
  ctl::ReplacedFile file(fs::path(directory) / name, std::nullopt);
  KONSUL_RETURN_IF_ERROR(file.Prepare(content));
  return file.Publish(/*restorable=*/false);
}

bool Wants(const Outputs& outputs, const char* name) {
  return outputs.formats.empty() || std::ranges::count(outputs.formats, name) > 0;
}

}  // namespace

absl::StatusOr<std::unique_ptr<Claim>> Claim::Take(const std::string& directory) {
  std::error_code error;
  fs::create_directories(directory, error);
  if (error) return absl::UnknownError("cannot create " + directory + ": " + error.message());
  const int fd = OpenDirectory(directory);
  if (fd < 0) return absl::ErrnoToStatus(errno, "cannot open " + directory);
  auto claim = std::make_unique<Claim>(fd);
  struct flock lock = {.l_type = F_RDLCK, .l_whence = SEEK_SET};
  if (fcntl(fd, F_OFD_SETLK, &lock) != 0) {
    return absl::ErrnoToStatus(errno, "cannot lock " + directory);
  }
  if (ClaimedByOthers(fd)) return absl::UnavailableError(directory + " is in use by another run");
  return claim;
}

Claim::~Claim() { close(fd_); }

absl::Status RemoveResultFiles(const std::string& directory) {
  if (IsRegular(fs::path(directory) / kUndoFile)) {
    return absl::FailedPreconditionError(absl::StrCat(
        "an earlier run was not cleaned up; run `konsulctl chaos recover ", directory, "` first"));
  }
  for (const std::string& name : ResultFiles(directory)) {
    const std::string path = fs::path(directory) / name;
    if (unlink(path.c_str()) != 0) return absl::ErrnoToStatus(errno, "cannot remove " + path);
  }
  rmdir((directory + "/logs").c_str());
  return absl::OkStatus();
}

absl::Status WriteDetails(const std::string& directory, const Outputs& outputs,
                          const RunResult& result) {
  if (Wants(outputs, "report.html") && !result.page.empty()) {
    KONSUL_RETURN_IF_ERROR(Write(directory, "report.html", result.page));
  }
  if (Wants(outputs, "journal.jsonl")) {
    KONSUL_RETURN_IF_ERROR(Write(directory, "journal.jsonl", JournalLines(result)));
  }
  if (!Wants(outputs, "history.jsonl")) return absl::OkStatus();
  return Write(directory, "history.jsonl", HistoryLines(result));
}

absl::Status WriteSummary(const std::string& directory, const Outputs& outputs,
                          const Summary& summary) {
  if (summary.verdict.has_value() && Wants(outputs, "junit.xml")) {
    KONSUL_RETURN_IF_ERROR(Write(directory, "junit.xml", JunitXml(summary)));
  }
  if (summary.verdict.has_value() && Wants(outputs, "metrics.prom")) {
    KONSUL_RETURN_IF_ERROR(Write(directory, "metrics.prom", PrometheusText({summary})));
  }
  return Write(directory, kResultFile, ctl::PrettyJson(chaos::ToJson(summary), 2));
}

absl::StatusOr<Summary> ReadSummary(const std::string& directory) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object json, results::ReadResult(directory));
  absl::StatusOr<Summary> summary = SummaryFromJson(json);
  if (summary.ok()) return summary;
  return absl::DataLossError(absl::StrCat((fs::path(directory) / kResultFile).native(),
                                          " is not a chaos result: ", summary.status().message()));
}

boost::json::object ToJson(const Stored& stored) {
  boost::json::object json = chaos::ToJson(stored.summary).as_object();
  results::AddLocation(stored.directory, json);
  return json;
}

}  // namespace konsul::chaos::cli
