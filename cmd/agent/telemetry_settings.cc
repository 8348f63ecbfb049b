#include "cmd/agent/telemetry_settings.h"

#include <algorithm>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "cmd/agent/access.h"
#include "cmd/flags/read_file.h"
#include "core/agent/url.h"
#include "core/http/uri.h"
#include "core/record/text.h"

namespace konsul::agent {
namespace {

// Finds each setting in a key or else in a variable, and reports bad values without quoting them:
// they may hold an API key.
class TelemetryReader {
 public:
  TelemetryReader(const Environment& environment, Config& config)
      : environment_(environment), config_(config) {}

  // Selects the key below `telemetry`, or the first of the variables after "OTEL_" that is set.
  bool Find(const std::string& key, const Values& variables = {}) {
    if (const auto given = config_.telemetry_keys.find(key);
        given != config_.telemetry_keys.end()) {
      origin_ = "telemetry." + key;
      values_ = given->second;
      return true;
    }
    return absl::c_any_of(variables, [&](const std::string& name) {
      origin_ = "OTEL_" + name;
      values_ = {environment_(origin_).value_or("")};
      absl::StripAsciiWhitespace(&values_.back());
      return !text().empty();
    });
  }
  const Values& values() const { return values_; }
  const std::string& text() const { return values_.back(); }
  bool is_variable() const { return origin_.starts_with("OTEL_"); }

  bool Require(bool valid, absl::string_view expected) {
    if (valid) return true;
    const std::string warning = absl::StrCat(origin_, " has no effect: it must be ", expected);
    if (origin_.starts_with("telemetry.otlp.")) {
      status.Update(absl::InvalidArgumentError(absl::StrCat(origin_, " must be ", expected)));
    } else if (!absl::c_linear_search(config_.warnings, warning)) {
      config_.warnings.push_back(warning);
    }
    return false;
  }
  // The first of the words if the value is none of them.
  std::string OneOf(const Values& words) {
    const std::string word = absl::AsciiStrToLower(text());
    return Require(absl::c_linear_search(words, word), absl::StrJoin(words, " or "))
               ? word
               : words.front();
  }
  // Of a list of exporters. Warns about the others.
  bool ListsOtlp() {
    bool listed = false;
    for (const absl::string_view item : absl::StrSplit(text(), ',', absl::SkipWhitespace())) {
      const std::string name = absl::AsciiStrToLower(absl::StripAsciiWhitespace(item));
      if (name == "otlp") {
        listed = true;
      } else if (name != "none") {
        config_.warnings.push_back(absl::StrCat(origin_, ": nothing is exported to \"", name,
                                                "\"; the only exporter is otlp"));
      }
    }
    return listed;
  }
  bool Bool(bool fallback) {
    const std::optional<bool> value = flags::ParseBool(absl::AsciiStrToLower(text()));
    return Require(value.has_value(), "true or false") ? *value : fallback;
  }
  void ReadTime(Duration& out) {
    const Duration time =
        record::ParseDuration(is_variable() ? text() + "ms" : text()).value_or(0s);
    if (Require(time >= 100ms && time <= 1h,
                is_variable() ? "100 to 3600000 milliseconds" : "a duration from 100ms to 1h"))
      out = time;
  }
  void ReadPairs(record::Texts& out) {
    const bool encoded = is_variable();
    if (!Require(absl::StrJoin(values_, "").size() <= 16 << 10, "at most 16 KiB long")) return;
    record::Texts all;
    for (const std::string& item :
         encoded ? Values(absl::StrSplit(text(), ',', absl::SkipWhitespace())) : values_) {
      const size_t at = item.find(encoded ? '=' : ':');
      const std::string name(absl::StripAsciiWhitespace(item.substr(0, at)));
      absl::StatusOr<std::string> value =
          std::string(absl::StripAsciiWhitespace(item.substr(at + 1)));
      if (encoded) value = http::DecodePath(*value);
      const auto is_plain = [](unsigned char c) {
        return absl::ascii_isalnum(c) || absl::StrContains("-_./", static_cast<char>(c));
      };
      if (!Require(at != std::string::npos && !name.empty() && absl::c_all_of(name, is_plain) &&
                       value.ok() && absl::c_none_of(*value, absl::ascii_iscntrl),
                   encoded ? "NAME=VALUE pairs with commas between them, and percent-encoded values"
                           : "a map of names to single-line values"))
        return;
      all[name] = *value;
    }
    for (auto& [name, value] : all) out[name] = std::move(value);
  }

  absl::Status status;

 private:
  const Environment& environment_;
  Config& config_;
  std::string origin_;
  Values values_;
};

void ReadDestination(TelemetryReader& in, const std::string& signal, telemetry::Destination& to) {
  const std::string upper = absl::AsciiStrToUpper(signal);
  const auto variables = [&](const char* name) {
    return Values{absl::StrCat("EXPORTER_OTLP_", upper, "_", name),
                  absl::StrCat("EXPORTER_OTLP_", name)};
  };
  if (in.Find("otlp.headers", variables("HEADERS"))) in.ReadPairs(to.headers);
  if (in.Find("otlp.timeout", variables("TIMEOUT"))) in.ReadTime(to.timeout);
  if (in.Find("otlp.compression", variables("COMPRESSION")))
    to.gzip = in.OneOf({"none", "gzip"}) == "gzip";
  if (in.Find("otlp.ca_file", variables("CERTIFICATE"))) {
    to.ca_pem = flags::ReadFile(in.text()).value_or("");
    if (!in.Require(absl::StrContains(to.ca_pem, "BEGIN CERTIFICATE"),
                    "a readable file with PEM certificates, or nothing is exported"))
      return;
  }
  if (in.Find("", variables("CLIENT_CERTIFICATE")))
    in.Require(false, "unset; use a local collector for mutual TLS");
  if (in.Find("otlp.signals")) {
    for (const std::string& each : in.values())
      in.Require(absl::c_linear_search(telemetry::kSignalNames, each),
                 "a list of metrics, traces and logs");
    if (!absl::c_linear_search(in.values(), signal)) return;
  } else if (in.Find("", {upper + "_EXPORTER"}) && !in.ListsOtlp()) {
    return;
  }
  const bool exact = in.Find(absl::StrCat("otlp.", signal, "_endpoint")) ||
                     (!in.Find("otlp.endpoint") && in.Find("", {variables("ENDPOINT").front()}));
  if (!exact && !in.Find("otlp.endpoint", variables("ENDPOINT"))) return;
  absl::StatusOr<Url> url = Url::Parse(in.text());
  if (!in.Require(url.ok(), "a URL such as http://localhost:4318")) return;
  if (!exact) {
    const absl::string_view target = url->target, path = target.substr(0, target.find('?'));
    url->target =
        absl::StrCat(absl::StripSuffix(path, "/"), "/v1/", signal, target.substr(path.size()));
  }
  if (in.is_variable() && in.Find("", variables("PROTOCOL")) &&
      !in.Require(in.text() == "http/protobuf", "http/protobuf, or nothing is exported"))
    return;
  if (!url->credentials.empty())
    to.headers.emplace("Authorization", "Basic " + absl::Base64Escape(url->credentials));
  to.url = url->ToString();
}

void ReadOtlp(TelemetryReader& in, telemetry::OtlpOptions& out) {
  constexpr const char* kIntervals[] = {"METRIC_EXPORT_INTERVAL", "BSP_SCHEDULE_DELAY",
                                        "BLRP_SCHEDULE_DELAY"};
  for (size_t i = 0; i < out.to.size(); ++i) {
    const std::string signal = telemetry::kSignalNames[i];
    ReadDestination(in, signal, out.to[i]);
    if (in.Find(absl::StrCat("otlp.", signal, "_interval"), {kIntervals[i]}))
      in.ReadTime(out.to[i].interval);
  }
  if (in.Find("", {"RESOURCE_ATTRIBUTES"})) in.ReadPairs(out.resource);
  if (in.Find("", {"SERVICE_NAME"})) out.resource["service.name"] = in.text();
  if (in.Find("otlp.resource_attributes")) in.ReadPairs(out.resource);
  if (in.Find("otlp.temporality", {"EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE"}))
    out.delta = in.OneOf({"cumulative", "delta", "lowmemory"}) != "cumulative";
  std::string sampler = "parentbased_traceidratio";
  if (in.Find("otlp.sampler", {"TRACES_SAMPLER"}))
    sampler = in.OneOf({sampler, "parentbased_always_on", "parentbased_always_off", "traceidratio",
                        "always_on", "always_off"});
  out.sampler = {sampler.ends_with("off") ? 0.0 : 1.0, sampler.starts_with("parent")};
  if (double ratio = 0;
      in.Find("otlp.sample_ratio", {"TRACES_SAMPLER_ARG"}) &&
      in.Require(sampler.ends_with("ratio"), "unset, unless the sampler uses a ratio") &&
      in.Require(absl::SimpleAtod(in.text(), &ratio) && ratio >= 0 && ratio <= 1,
                 "a number from 0 to 1"))
    out.sampler.ratio = ratio;
}

void ReadStatsd(TelemetryReader& in, telemetry::StatsdOptions& out) {
  using enum telemetry::StatsdOptions::Dialect;
  for (const auto& [key, dialect] : {std::pair("statsd_address", kStatsd),
                                     {"dogstatsd_addr", kDogStatsd},
                                     {"statsite_address", kStatsite}}) {
    if (!in.Find(key)) continue;
    const auto address = ParseHostPort(absl::StripPrefix(in.text(), "udp://"));
    if (in.Require(address.ok(), "HOST:PORT")) out.to[dialect] = *address;
  }
  const auto find = [&](const char* key) {
    return in.Find(key) &&
           in.Require(!out.to.empty(),
                      "used with statsd_address, dogstatsd_addr or statsite_address");
  };
  if (in.Find("disable_hostname") && in.Bool(false)) out.hostname.clear();
  if (find("metrics_prefix")) out.prefix = in.text();
  if (find("dogstatsd_tags")) out.tags = in.values();
  if (find("statsd_interval")) in.ReadTime(out.interval);
  if (find("filter_default")) out.filter[""] = in.Bool(true);
  if (!find("prefix_filter")) return;
  for (const std::string& rule : in.values()) {
    if (!in.Require(rule.starts_with('+') || rule.starts_with('-'),
                    "prefixes that start with + or -"))
      return;
  }
  for (const std::string& rule : in.values())
    out.filter[rule.substr(1)] = !absl::c_linear_search(in.values(), "-" + rule.substr(1));
}

}  // namespace

std::vector<Setting> TelemetrySettings() {
  const Access services = Whole(&Config::telemetry_max_services, 0, 10'000);
  std::vector<Setting> all = {{{}, "telemetry.max_services", services.apply, services.show}};
  const auto add = [&](flags::Kind kind, const Values& keys) {
    for (const std::string& key : keys) {
      const auto apply = [key](const Values& values, Config& config) {
        config.telemetry_keys[key] = values;
        return absl::OkStatus();
      };
      const auto show = [key](const Config& config) -> std::string {
        const auto given = config.telemetry_keys.find(key);
        if (given == config.telemetry_keys.end()) return "";
        std::string text = absl::StrJoin(given->second, ",");
        if (key != "otlp.headers" && !key.ends_with("endpoint")) return text;
        // Enough for a reload to notice a change.
        return absl::StrCat("hidden-", absl::Hex(HashName(text, 0) & 0xffff));
      };
      all.push_back({{.kind = kind}, "telemetry." + key, apply, show});
    }
  };
  add(flags::Kind::kString, {"statsd_address",       "dogstatsd_addr",     "statsite_address",
                             "statsd_interval",      "metrics_prefix",     "disable_hostname",
                             "filter_default",       "otlp.endpoint",      "otlp.metrics_endpoint",
                             "otlp.traces_endpoint", "otlp.logs_endpoint", "otlp.metrics_interval",
                             "otlp.traces_interval", "otlp.logs_interval", "otlp.timeout",
                             "otlp.compression",     "otlp.ca_file",       "otlp.temporality",
                             "otlp.sampler",         "otlp.sample_ratio"});
  add(flags::Kind::kList, {"dogstatsd_tags", "prefix_filter", "otlp.signals", "otlp.headers",
                           "otlp.resource_attributes"});
  return all;
}

absl::Status ReadTelemetry(const Environment& environment, absl::string_view hostname,
                           Config& config) {
  TelemetryReader in(environment, config);
  telemetry::Options& out = config.telemetry;
  out.services_max = config.telemetry_max_services;
  out.statsd.hostname = out.otlp.resource["host.name"] = std::string(hostname);
  // Debug lines can quote requests.
  out.otlp.log_level = std::max(config.log_level, LogLevel::kInfo);
  ReadStatsd(in, out.statsd);
  ReadOtlp(in, out.otlp);
  if (absl::c_any_of(config.telemetry_keys,
                     [](const auto& each) { return each.first.starts_with("otlp."); }) &&
      absl::c_all_of(out.otlp.to, [](const auto& to) { return to.url.empty(); }))
    config.warnings.emplace_back("telemetry.otlp has no effect: no enabled signal has an endpoint");
  if (in.Find("", {"SDK_DISABLED"}) && in.Bool(false)) out.otlp = {};
  return in.status;
}

}  // namespace konsul::agent
