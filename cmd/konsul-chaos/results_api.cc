#include "cmd/konsul-chaos/results_api.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "chaos/results/formats.h"
#include "cmd/client/client_world.h"
#include "cmd/flags/flags.h"
#include "cmd/konsul-chaos/store.h"
#include "cmd/konsul-chaos/text.h"
#include "cmd/konsulctl/until_signal.h"
#include "cmd/results/runs.h"
#include "core/base/status.h"
#include "net/http/server.h"

namespace konsul::chaos::cli {
namespace {

using http::Response;

constexpr absl::string_view kRuns = results::kRunsPath;

Response Failure(int status, absl::string_view text) {
  return Response::Text(status, absl::StrCat(text, "\n"));
}

absl::StatusOr<boost::json::object> ReadValidated(const std::string& directory) {
  KONSUL_ASSIGN_OR_RETURN(const Summary summary, ReadSummary(directory));
  return chaos::ToJson(summary).as_object();
}

// Newest first. Unreadable results are left out; `chaos report` names them.
std::vector<Stored> ReadAll(const std::vector<std::string>& directories) {
  std::vector<Stored> all;
  for (const std::string& directory : directories) {
    absl::StatusOr<Summary> summary = ReadSummary(directory);
    if (!summary.ok()) continue;
    summary->findings.clear();
    all.push_back({directory, *std::move(summary)});
  }
  std::stable_sort(all.begin(), all.end(), [](const Stored& a, const Stored& b) {
    return a.summary.started > b.summary.started;
  });
  return all;
}

Response Metrics(const std::vector<std::string>& directories) {
  std::vector<Summary> summaries;
  for (Stored& each : ReadAll(directories)) summaries.push_back(std::move(each.summary));
  Response response = Response::Text(200, PrometheusText(summaries));
  response.headers.Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
  return response;
}

class FileBody final : public http::BodyStream {
 public:
  explicit FileBody(int fd) : fd_(fd) {}
  ~FileBody() override { close(fd_); }

  absl::StatusOr<Step> Next(std::string& out) override {
    char buffer[16 << 10];
    const ssize_t size = read(fd_, buffer, sizeof(buffer));
    if (size < 0) return absl::ErrnoToStatus(errno, "cannot read a result file");
    out.append(buffer, static_cast<size_t>(size));
    return size == 0 ? Step::kEnd : Step::kMore;
  }

 private:
  const int fd_;
};

const char* ContentType(absl::string_view name) {
  if (absl::EndsWith(name, ".html")) return "text/html; charset=utf-8";
  if (absl::EndsWith(name, ".json")) return "application/json";
  return absl::EndsWith(name, ".xml") ? "application/xml" : "text/plain; charset=utf-8";
}

Response File(const std::string& directory, absl::string_view wanted) {
  for (const std::string& name : ResultFiles(directory)) {
    if (name != wanted) continue;
    const int fd = open((directory + "/" + name).c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
    if (fd < 0) return Failure(500, absl::ErrnoToStatus(errno, "cannot read " + name).message());
    Response response{.stream = std::make_shared<FileBody>(fd)};
    response.headers.Set("Content-Type", ContentType(name));
    response.headers.Set("X-Content-Type-Options", "nosniff");
    return response;
  }
  return Failure(404, "the run has no such file");
}

// `rest` is "ID" or "ID/files/NAME".
Response OneRun(const std::vector<std::string>& directories, absl::string_view rest) {
  const std::vector<std::string> parts = absl::StrSplit(rest, absl::MaxSplits("/files/", 1));
  if (parts.size() == 1) return results::ShowRun(directories, rest, &ReadValidated);
  const auto directory = std::ranges::find(directories, parts[0], results::IdOf);
  return directory == directories.end() ? Failure(404, "no such run") : File(*directory, parts[1]);
}

absl::StatusOr<env::Endpoint> ListenAddress(const std::string& text) {
  if (const auto port = flags::ParseNumber(absl::StripPrefix(text, ":"), 0, 65535)) {
    return env::Endpoint{"127.0.0.1", static_cast<uint16_t>(*port)};
  }
  absl::StatusOr<env::Endpoint> endpoint = env::Endpoint::Parse(text);
  if (endpoint.ok()) return endpoint;
  return absl::InvalidArgumentError("-listen must be PORT or IP:PORT, not \"" + text + "\"");
}

}  // namespace

Response Respond(const std::vector<std::string>& roots, const http::Request& request) {
  absl::string_view rest = request.path;
  const bool one = absl::ConsumePrefix(&rest, kRuns) && absl::ConsumePrefix(&rest, "/");
  if (!one && request.path != kRuns && request.path != "/metrics") {
    return Failure(404, absl::StrCat("not found; try ", kRuns, " or /metrics"));
  }
  if (request.method != "GET" && request.method != "HEAD") {
    Response response = Failure(405, "the results API is read-only");
    response.headers.Set("Allow", "GET, HEAD");
    return response;
  }
  const absl::StatusOr<std::vector<std::string>> directories = FindResults(roots);
  if (!directories.ok()) return Failure(500, directories.status().message());
  if (one) return OneRun(*directories, rest);
  if (request.path == kRuns) return results::ListRuns(*directories, request, &ReadValidated);
  return Metrics(*directories);
}

absl::Status Serve(const std::string& address, const std::vector<std::string>& roots,
                   absl::FunctionRef<void()> listening) {
  KONSUL_ASSIGN_OR_RETURN(const env::Endpoint endpoint, ListenAddress(address));
  absl::Status status;
  client::ClientWorld world(/*catch_signals=*/true);
  world.Run([&](const env::Env& env) {
    absl::StatusOr<std::unique_ptr<env::Listener>> listener = env.network.Listen(endpoint);
    status = Annotate(listener.status(), "-listen");
    if (!status.ok()) return;
    Note(absl::StrCat("serving results at http://", (*listener)->local().ToString(), kRuns));
    listening();
    http::Server server(env, {.connections_max = kConnectionsMax},
                        [&](const http::Request& request) { return Respond(roots, request); });
    status =
        ctl::RunUntilSignal(env, world.host(), [&] { return server.Serve(*std::move(listener)); });
  });
  return status;
}

absl::StatusOr<std::unique_ptr<Workers>> ServeInBackground(const std::string& address,
                                                           const std::vector<std::string>& roots) {
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<Workers> workers, Workers::Create());
  int ready[2];
  if (pipe2(ready, O_CLOEXEC) != 0) return absl::ErrnoToStatus(errno, "cannot create a pipe");
  const absl::StatusOr<pid_t> started = workers->Start([&] {
    const absl::Status status = Serve(address, roots, [&] { (void)!write(ready[1], "", 1); });
    if (!status.ok()) Note(status.message());
    return 0;
  });
  close(ready[1]);
  char byte;
  const bool listens = read(ready[0], &byte, 1) == 1;
  close(ready[0]);
  KONSUL_RETURN_IF_ERROR(started.status());
  if (!listens) return absl::UnavailableError("the results API did not start");
  return workers;
}

}  // namespace konsul::chaos::cli
