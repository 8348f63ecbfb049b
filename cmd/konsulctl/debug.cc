// What people who help with trouble ask for first, in one file.
//
// The file is meant to be passed on. So it is made of what an agent tells of itself and of the
// cluster, and of nothing that clients have stored: no keys and values, no definitions of services.
// The agent's own answers and its log leave out keys of gossip, tokens, and its environment.
#include <algorithm>
#include <boost/json.hpp>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/output_file.h"
#include "cmd/konsulctl/redact.h"
#include "cmd/konsulctl/until_signal.h"
#include "core/archive/tar.h"
#include "core/base/status.h"
#include "core/gzip/stream.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

constexpr Duration kDurationMin = 1s;
constexpr Duration kDurationMax = 24h;
constexpr Duration kAnswerTimeout = 10s;
// Of one file, all of which are gathered in memory: the log of a day, or metrics of some hours.
constexpr size_t kFileBytesMax = 64 << 20;

// What is asked for once, in the beginning.
struct Question {
  const char* capture;  // the value of -capture
  const char* file;
  const char* path;
  std::vector<http::QueryParameter> query = {};
};
const std::vector<Question>& Questions() {
  static const auto* const all = new std::vector<Question>{
      {"agent", "agent.json", "/v1/agent/self"},
      {"host", "host.json", "/v1/agent/host"},
      {"members", "members.json", "/v1/agent/members"},
      {"cluster", "raft.json", "/v1/operator/raft/configuration", {{"stale", ""}}},
      {"cluster", "health.json", "/v1/operator/autopilot/health"},
      {"cluster", "autopilot.json", "/v1/operator/autopilot/configuration", {{"stale", ""}}},
      {"cluster", "stats.json", "/v1/cluster/stats"}};
  return *all;
}
constexpr char kMetrics[] = "metrics";
constexpr char kLogs[] = "logs";

std::vector<std::string> AllCaptures() {
  return {"agent", "host", "members", "cluster", kMetrics, kLogs};
}

struct Settings {
  Duration duration, interval;
  std::vector<std::string> captures;
  bool archive = true;
  std::string path;  // of the archive, or else of the directory
  bool Captures(absl::string_view what) const {
    return std::find(captures.begin(), captures.end(), what) != captures.end();
  }
};

absl::StatusOr<Duration> TimeOf(const flags::Parsed& parsed, const char* flag,
                                const char* otherwise) {
  const auto time = flags::ParseDuration(parsed.Get(flag, otherwise));
  if (time && *time >= kDurationMin && *time <= kDurationMax) return *time;
  return absl::InvalidArgumentError(
      absl::StrCat("-", flag, " is a time from 1s to 24h; not \"", parsed.Get(flag), "\""));
}

absl::StatusOr<Settings> SettingsOf(const flags::Parsed& parsed, WallTime now) {
  Settings settings;
  KONSUL_ASSIGN_OR_RETURN(settings.duration, TimeOf(parsed, "duration", "5m"));
  KONSUL_ASSIGN_OR_RETURN(settings.interval, TimeOf(parsed, "interval", "30s"));
  const std::vector<std::string> all = AllCaptures();
  settings.captures = parsed.Has("capture") ? parsed.values.at("capture") : all;
  for (const std::string& capture : settings.captures) {
    if (std::find(all.begin(), all.end(), capture) != all.end()) continue;
    return absl::InvalidArgumentError(
        absl::StrCat("-capture is one of ", absl::StrJoin(all, ", "), "; not \"", capture, "\""));
  }
  const std::string name = absl::StrCat("konsul-debug-", now.ns / 1'000'000'000);
  settings.path = parsed.Get("output", name);
  settings.archive = parsed.Get("archive", "true") == "true";
  if (settings.archive && settings.path.ends_with('/')) settings.path += name;
  if (settings.archive && !absl::EndsWith(settings.path, ".tar.gz")) settings.path += ".tar.gz";
  return settings;
}

// The longest time slice of each task, from a response of /v1/agent/metrics. The longest is first.
std::string SliceTable(absl::string_view metrics) {
  struct Row {
    double seconds = 0, cpu_seconds = 0;
  };
  boost::system::error_code error;
  const boost::json::value parsed = boost::json::parse({metrics.data(), metrics.size()}, error);
  std::map<std::string, Row> by_task;
  for (const record::JsonView gauge : record::JsonView(parsed)["Gauges"].List()) {
    const std::string name = gauge["Name"].Text(), task = gauge["Labels"]["task"].Text();
    if (name.ends_with("longest_slice_seconds")) by_task[task].seconds = gauge["Value"].Number();
    if (name.ends_with("longest_slice_cpu_seconds"))
      by_task[task].cpu_seconds = gauge["Value"].Number();
  }
  std::vector<std::pair<std::string, Row>> rows(by_task.begin(), by_task.end());
  std::ranges::stable_sort(rows, {}, [](const auto& row) { return -row.second.seconds; });
  std::string table = "Longest, ms  CPU, ms  Task or route\n";
  for (const auto& [task, row] : rows)
    absl::StrAppendFormat(&table, "%11.1f %8.1f  %s\n", 1000 * row.seconds, 1000 * row.cpu_seconds,
                          task);
  return table;
}

class Bundle {
 public:
  Bundle(Api& api, Settings settings) : api_(api), settings_(std::move(settings)) {}

  // That nothing can be written there shows before minutes of collecting are lost. Blocks.
  absl::Status Open() {
    if (settings_.archive) {
      KONSUL_ASSIGN_OR_RETURN(file_, OutputFile::Create(settings_.path));
      return absl::OkStatus();
    }
    std::error_code error;
    const bool made = std::filesystem::create_directory(settings_.path, error);
    if (error) {
      return absl::UnavailableError(
          absl::StrCat("Error! cannot make ", settings_.path, ": ", error.message()));
    }
    if (!made) {
      return absl::AlreadyExistsError(absl::StrCat("Error! ", settings_.path, " is there already"));
    }
    std::filesystem::permissions(settings_.path, std::filesystem::perms::owner_all, error);
    return absl::OkStatus();
  }

  // Suspends for as long as -duration says.
  absl::Status Collect() {
    for (const Question& question : Questions()) {
      if (!settings_.Captures(question.capture)) continue;
      KONSUL_RETURN_IF_ERROR(Ask(api_, question, ""));
    }
    const Instant end = api_.env().After(settings_.duration);
    fiber::Group fibers(api_.env().scheduler);
    if (settings_.Captures(kLogs)) {
      fibers.Spawn("log", [this] { FollowLog().IgnoreError(); });
    }
    const Question metrics{kMetrics, "metrics.json", "/v1/agent/metrics"};
    while (api_.env().clock.Now() < end) {
      if (settings_.Captures(kMetrics)) KONSUL_RETURN_IF_ERROR(Ask(api_, metrics, "\n"));
      const Instant next = std::min(end, api_.env().After(settings_.interval));
      KONSUL_RETURN_IF_ERROR(api_.env().scheduler.SleepUntil(next));
    }
    return absl::OkStatus();
  }

  // What there is by now. Open was called before. Blocks.
  absl::Status Write() {
    const int64_t now = api_.env().clock.WallNow().ns / 1'000'000'000;
    const boost::json::object index = {{"Version", KONSUL_VERSION},
                                       {"Server", api_.server().ToString()},
                                       {"Time", now},
                                       {"Duration", absl::StrCat(settings_.duration / 1s, "s")},
                                       {"Interval", absl::StrCat(settings_.interval / 1s, "s")},
                                       {"Missing", missing_}};
    files_["index.json"] = boost::json::serialize(index);
    for (auto& [name, text] : files_) text = Redact(std::move(text), api_.options().token);
    return settings_.archive ? WriteArchive(now) : WriteDirectory();
  }

  const std::string& path() const { return settings_.path; }

 private:
  absl::Status WriteDirectory() {
    for (const auto& [name, text] : files_) {
      KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<OutputFile> file,
                              OutputFile::Create(absl::StrCat(settings_.path, "/", name)));
      KONSUL_RETURN_IF_ERROR(file->Write(text));
      KONSUL_RETURN_IF_ERROR(file->Publish());
    }
    return absl::OkStatus();
  }

  absl::Status WriteArchive(int64_t now) {
    gzip::Writer gzip(gzip::Level::kFast);
    std::string packed;
    for (const auto& [name, text] : files_) {
      gzip.Add(archive::TarHeader(absl::StrCat("konsul-debug/", name), text.size(), now), packed);
      gzip.Add(text, packed);
      gzip.Add(std::string(archive::TarPadding(text.size()), '\0'), packed);
      KONSUL_RETURN_IF_ERROR(file_->Write(std::exchange(packed, {})));
    }
    gzip.Add(archive::TarEnd(), packed);
    gzip.Finish(packed);
    KONSUL_RETURN_IF_ERROR(file_->Write(packed));
    return file_->Publish();
  }

  // What cannot be had is named in the index; the rest is worth having all the same.
  absl::Status Ask(Api& api, const Question& question, absl::string_view behind) {
    const auto reply =
        api.Send({.path = question.path, .query = question.query, .timeout = kAnswerTimeout});
    if (absl::IsCancelled(reply.status())) return reply.status();
    // An unhealthy cluster answers 429.
    if (!reply.ok() || (reply->status != 200 && !absl::StartsWith(reply->body, "{"))) {
      missing_[question.file] = reply.ok() ? absl::StrCat(reply->status, " ", reply->body)
                                           : std::string(reply.status().message());
      return absl::OkStatus();
    }
    Add(question.file, absl::StrCat(reply->body, behind));
    if (question.capture == kMetrics) files_["time-slices.txt"] = SliceTable(reply->body);
    return absl::OkStatus();
  }

  absl::Status FollowLog() {
    const std::unique_ptr<Api> api = api_.Clone();
    KONSUL_ASSIGN_OR_RETURN(
        const http::Response reply,
        api->Begin({.path = "/v1/agent/monitor", .query = {{"loglevel", "debug"}}}));
    std::string lines;
    bool more = true;
    while (more) {
      KONSUL_ASSIGN_OR_RETURN(more, api->ReadBody(lines, kDurationMax));
      if (reply.status == 200) Add("konsul.log", std::exchange(lines, {}));
    }
    if (reply.status != 200) missing_["konsul.log"] = lines;
    return absl::OkStatus();
  }

  void Add(const std::string& name, absl::string_view text) {
    std::string& file = files_[name];
    if (file.size() + text.size() > kFileBytesMax) {
      missing_[name] = "what came later: this file is full";
      return;
    }
    absl::StrAppend(&file, text);
  }

  Api& api_;
  const Settings settings_;
  std::unique_ptr<OutputFile> file_;  // the archive
  std::map<std::string, std::string> files_;
  boost::json::object missing_;
};

absl::StatusOr<Outcome> RunDebug(Api& api, client::Host& host, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(Settings settings, SettingsOf(parsed, api.env().clock.WallNow()));
  // Whether there is an agent at all shows at once, not in five minutes.
  KONSUL_RETURN_IF_ERROR(api.Call("GET", "/v1/agent/self").status());
  const std::string begins =
      absl::StrCat("Collecting ", absl::StrJoin(settings.captures, ", "), " for ",
                   settings.duration / 1s, " s; SIGINT ends it earlier");
  Bundle bundle(api, std::move(settings));
  KONSUL_RETURN_IF_ERROR(bundle.Open());
  host.PrintError(begins);
  KONSUL_RETURN_IF_ERROR(RunUntilSignal(api.env(), host, [&] { return bundle.Collect(); }));
  KONSUL_RETURN_IF_ERROR(bundle.Write());
  return Outcome::Ok(absl::StrCat("Saved debug archive: ", bundle.path(), "\n"));
}

}  // namespace

Command DebugCommand() {
  return {
      "debug",
      "",
      "Collect a debug archive from an agent and its cluster.\n\n"
      "The archive excludes KV data, service definitions, tokens, gossip keys and the\n"
      "environment. It includes node names and addresses, and the log names the keys requested\n"
      "during capture. Failed captures are listed in index.json.",
      {{"duration", Kind::kString, "DURATION",
        "How long to capture metrics and logs. Default: 5m."},
       {"interval", Kind::kString, "DURATION", "Metrics sampling interval. Default: 30s."},
       {"capture", Kind::kList, "WHAT",
        "Data to capture: agent, host, members, cluster, metrics or logs. May be repeated. "
        "Default: all.",
        AllCaptures()},
       {"output", Kind::kString, "FILE",
        "Output path; .tar.gz is appended. Default: konsul-debug-TIME."},
       {"archive", Kind::kBool, "",
        "Create an archive (default); -archive=false writes a new directory at -output."}},
      0,
      0,
      RunDebug};
}

}  // namespace konsul::ctl
