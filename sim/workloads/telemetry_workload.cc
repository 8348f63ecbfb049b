// Every node exports to a collector that fails, refuses batches and loses its responses.
//   telemetry  deltas add up to the counters, one trace follows a write to a majority of the
//              servers, and no export has a value or a token
#include <map>
#include <memory>
#include <protozero/pbf_reader.hpp>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "core/telemetry/options.h"
#include "net/http/client.h"
#include "net/http/server.h"
#include "sim/host.h"
#include "sim/workloads/token_admin.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr char kTelemetryOracle[] = "telemetry";

// The length-delimited fields at a path of field numbers.
std::vector<std::string> FieldsAt(const std::string& message,
                                  std::initializer_list<uint32_t> path) {
  std::vector<std::string> found = {message};
  for (const uint32_t number : path) {
    for (const std::string& parent : std::exchange(found, {})) {
      for (protozero::pbf_reader in(parent); in.next(number);) found.push_back(in.get_bytes());
    }
  }
  return found;
}

class TelemetryWorkload final : public Workload {
 public:
  explicit TelemetryWorkload(Context& context)
      : context_(context), host_(context.AddHost("collector")) {}

  void ConfigureEverywhere(node::Options& options, bool) override {
    telemetry::Options out{.services_max = 3};
    for (const auto signal : {telemetry::kMetrics, telemetry::kTraces}) {
      out.otlp.to[signal] = {
          .interval = 3s,
          .url = absl::StrCat("http://", host_.ip(), "/", telemetry::kSignalNames[signal]),
          .timeout = 5s};
    }
    out.otlp.delta = true;
    out.otlp.sampler.ratio = 0.25;
    options.settings.Set(std::move(out));
  }

  void Begin() override {
    context_.Checks(kTelemetryOracle);
    host_.Start([this](env::Env env) {
      http::Server server(env, {}, [&](const http::Request& request) {
        constexpr int kOutcomes[] = {200, 200, 200, 400, 503, kResponseLost};
        int status = context_.stop ? 200 : kOutcomes[env.random.Below(std::size(kOutcomes))];
        // A node cannot tell whether a refused retry was a duplicate, and assumes that it was.
        const uint64_t batch = HashContent(request.body, 0);
        if (status == 400 && request.headers.Has("Konsul-Retry") && !accepted_.contains(batch))
          status = 503;
        if ((status == 200 || status == kResponseLost) && accepted_.insert(batch).second)
          Accept(request);
        failures_ += status == 200 ? 0 : 1;
        return http::Response{.status = status};
      });
      while (env.Sleep(1ms).ok())
        server.Serve(env.network.Listen({host_.ip(), 80}).value()).IgnoreError();
    });
  }

  void Settle() override {
    if (context_.may_be_ruined()) return;
    context_.WhenAllIsWell("telemetry", 5min, [&](const env::Env& env) -> absl::Status {
      const env::Endpoint node = context_.servers.front();
      KONSUL_RETURN_IF_ERROR(CheckTrace(env, node));
      KONSUL_ASSIGN_OR_RETURN(const double before, Scrape(env, node));
      const Sums& sums = sums_[node.host];
      // The first of these may have been collected earlier.
      for (const size_t enough = sums.by_time.size() + 2; sums.by_time.size() < enough;)
        KONSUL_RETURN_IF_ERROR(env.Sleep(500ms));
      const double sum = sums.latest;
      KONSUL_ASSIGN_OR_RETURN(const double after, Scrape(env, node));
      if (sum < before || sum > after) {
        context_.findings.Report(
            kTelemetryOracle, absl::StrCat("the deltas of ", node.host, " add up to ", sum,
                                           ", but its counter went from ", before, " to ", after));
      }
      return absl::OkStatus();
    });
  }

  void Summarize(Summary& out) const override { out.probes["exports-failed"] = failures_; }

 private:
  static constexpr int kResponseLost = 504;
  // Its first series grows while exports fail, and then stands still.
  static constexpr char kCounter[] = "konsul_otlp_failures_total";
  static constexpr char kPrivate[] = "not-for-the-collector";
  // Equal bytes, so that the encoded IDs are "tttttttt" and "cccccccc".
  static constexpr TraceContext kCaller{0x7474747474747474, 0x7474747474747474, 0x6363636363636363,
                                        true};

  // A delta continues the one that ends where it starts, and nothing after a restart.
  struct Sums {
    std::map<int64_t, double> by_time;
    std::set<int64_t> starts;
    double latest = 0;
  };
  struct SeenSpan {
    std::string parent, name, host;
  };

  void Accept(const http::Request& request) {
    if (absl::StrContains(request.body, kPrivate) ||
        absl::StrContains(request.body, kManagementSecret))
      context_.findings.Report(kTelemetryOracle, request.path + " has a key, a value or a token");
    for (const std::string& record : FieldsAt(request.body, {1, 2, 2})) {
      const auto field = [&](uint32_t number) { return FieldsAt(record, {number}).at(0); };
      if (field(1) == kCounter) AddDelta(FieldsAt(record, {7, 1}).at(0), sums_[request.peer.host]);
      if (field(1) == std::string(16, 't'))
        spans_[field(2)] = {field(4), field(5), request.peer.host};
    }
  }

  void AddDelta(const std::string& point, Sums& sums) {
    protozero::pbf_reader in(point);
    const int64_t start = in.next(2) ? in.get_sfixed64() : 0;
    const int64_t end = in.next(3) ? in.get_sfixed64() : 0;
    const double delta = in.next(4) ? in.get_double() : 0;
    if (!sums.starts.insert(start).second)
      context_.findings.Report(kTelemetryOracle, "two accepted deltas overlap");
    sums.latest = delta + (sums.by_time.contains(start) ? sums.by_time[start] : 0);
    sums.by_time[end] = sums.latest;
  }

  static absl::StatusOr<std::string> Insist(const env::Env& env, const env::Endpoint& node,
                                            const http::Request& request) {
    while (true) {
      auto response = http::Client(env, node).Do(request, env.After(15s));
      if (response.ok() && response->status == 200) return std::move(response->body);
      KONSUL_RETURN_IF_ERROR(env.Sleep(1s));
    }
  }

  absl::StatusOr<double> Scrape(const env::Env& env, const env::Endpoint& node) const {
    KONSUL_ASSIGN_OR_RETURN(
        const std::string text,
        Insist(env, node, context_.Request("GET", "/v1/agent/metrics?format=prometheus")));
    const size_t at = text.find(' ', text.find(absl::StrCat("\n", kCounter, "{")));
    double value = 0;
    KONSUL_CHECK(absl::SimpleAtod(text.substr(at, text.find('\n', at) - at), &value));
    return value;
  }

  // On how many hosts a span of this name descends from the caller's.
  size_t CountHosts(absl::string_view name) const {
    std::set<std::string> hosts;
    for (const auto& [id, span] : spans_) {
      std::string root = id;
      while (spans_.contains(root)) root = spans_.at(root).parent;
      if (span.name == name && root == std::string(8, 'c')) hosts.insert(span.host);
    }
    return hosts.size();
  }

  absl::Status CheckTrace(const env::Env& env, const env::Endpoint& node) {
    http::Request write = context_.Request("DELETE", absl::StrCat("/v1/kv/", kPrivate), kPrivate);
    write.headers.Set(TraceContext::kHeader, kCaller.ToString());
    KONSUL_RETURN_IF_ERROR(Insist(env, node, write).status());
    KONSUL_ASSIGN_OR_RETURN(const std::string voters,
                            Insist(env, node, context_.Request("GET", "/v1/status/peers")));
    const auto majority = static_cast<size_t>(std::ranges::count(voters, ':') / 2 + 1);
    const Instant deadline = env.After(90s);
    for (const char* name : {"raft.log_sync", "raft.commit", "raft.apply"}) {
      while (CountHosts(name) < majority && env.clock.Now() < deadline)
        KONSUL_RETURN_IF_ERROR(env.Sleep(500ms));
      if (CountHosts(name) >= majority) continue;
      context_.findings.Report(kTelemetryOracle,
                               absl::StrCat("a write's trace has ", name, " on ", CountHosts(name),
                                            " of the voters ", voters));
    }
    return absl::OkStatus();
  }

  Context& context_;
  sim::Host& host_;
  std::map<std::string, Sums> sums_;       // by host
  std::map<std::string, SeenSpan> spans_;  // of kCaller's trace, by ID
  std::set<uint64_t> accepted_;            // hashes of bodies
  uint64_t failures_ = 0;
};

}  // namespace

WorkloadType Telemetry() {
  return {.name = "telemetry",
          .usual = 1,
          .needs = kPrimary,
          .settings = {{"otlp", chaos::Setting::Kind::kFlag}},
          .invariants = {{kTelemetryOracle, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("otlp") == 0) return nullptr;
            return std::make_unique<TelemetryWorkload>(context);
          }};
}

}  // namespace konsul::workloads
