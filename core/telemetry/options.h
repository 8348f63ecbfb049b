// Where a node sends its telemetry (docs/guides/telemetry.md). Values for api::RuntimeSettings.
#ifndef KONSUL_CORE_TELEMETRY_OPTIONS_H_
#define KONSUL_CORE_TELEMETRY_OPTIONS_H_

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "core/base/log.h"
#include "core/env/names.h"
#include "core/http/message.h"
#include "core/record/field.h"
#include "core/trace/tracer.h"

namespace konsul::telemetry {

enum Signal : uint8_t { kMetrics, kTraces, kLogs };
inline constexpr std::array<const char*, 3> kSignalNames = {"metrics", "traces", "logs"};

struct Destination {
  Duration interval{};
  std::string url = {};  // empty: the signal is off
  record::Texts headers = {};
  std::string ca_pem = {};
  Duration timeout = 10s;
  bool gzip = false;
};

struct OtlpOptions {
  std::array<Destination, 3> to = {{{60s}, {5s}, {1s}}};  // by Signal
  record::Texts resource;
  bool delta = false;
  trace::Sampler sampler;
  LogLevel log_level = LogLevel::kInfo;
};

struct StatsdOptions {
  enum class Dialect : uint8_t { kStatsd, kDogStatsd, kStatsite };

  std::map<Dialect, env::Endpoint> to;
  std::string prefix = "consul";
  std::string hostname;  // in the names of gauges; may be empty
  std::vector<std::string> tags;
  std::map<std::string, bool> filter = {{"", true}};  // the longest matching prefix decides
  Duration interval = 10s;
};

struct Options {
  OtlpOptions otlp;
  StatsdOptions statsd;
  uint64_t services_max = 0;  // that have health metrics
};

// From the composition root.
struct Means {
  // Sends one request, and follows no redirect. Suspends.
  std::function<absl::StatusOr<http::Response>(const Destination&, http::Request)> post;
  env::Names* names = nullptr;  // null: addresses must be numeric
};

}  // namespace konsul::telemetry

#endif  // KONSUL_CORE_TELEMETRY_OPTIONS_H_
