#include "chaos/results/summary.h"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <type_traits>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/base/utf8.h"

namespace konsul::chaos {
namespace {

namespace json = boost::json;

int64_t RoundToThreeDigits(int64_t value) {
  int64_t unit = 1;
  while (value / unit >= 1000) unit *= 10;
  return (value + unit / 2) / unit * unit;
}

std::string Cut(absl::string_view text, size_t bytes_max) {
  if (text.size() <= bytes_max) return std::string(text);
  return absl::StrCat(text.substr(0, bytes_max - 3), "...");
}

// Calls `field(key, member)` for each member; the writer and the reader share this list.
template <typename T, typename Field>
void Fields(T& v, Field field) {
  using Type = std::remove_const_t<T>;
  if constexpr (std::is_same_v<Type, Distribution>) {
    field("count", v.count);
    field("p50_ns", v.p50_ns);
    field("p99_ns", v.p99_ns);
    field("max_ns", v.max_ns);
  } else if constexpr (std::is_same_v<Type, checkers::Finding>) {
    field("invariant", v.oracle);
    field("text", v.text);
  } else if constexpr (std::is_same_v<Type, Effect>) {
    field("fault", v.fault);
    field("injections", v.injections);
    field("count", v.count);
    field("unit", v.unit);
  } else {
    field("experiment", v.experiment);
    field("world", v.world);
    field("verdict", v.verdict);
    field("reason", v.reason);
    field("seed", v.seed);
    field("runs", v.runs);
    field("inconclusive_runs", v.inconclusive_runs);
    field("backend", v.backend);
    field("started", v.started);
    field("wall_ns", v.wall_ns);
    field("elapsed_ns", v.elapsed_ns);
    field("repeat", v.repeat);
    field("findings", v.findings);
    field("checked", v.checked);
    field("unchecked", v.unchecked);
    field("effects", v.effects);
    field("failover", v.failover);
    field("read_latency", v.read_latency);
    field("write_latency", v.write_latency);
  }
}

template <typename T>
json::value Write(const T& v) {
  if constexpr (std::is_integral_v<T>) {
    return json::value(v);
  } else if constexpr (std::is_same_v<T, std::string>) {
    return json::value(ValidUtf8(v));
  } else if constexpr (std::is_same_v<T, World>) {
    return json::value(WorldName(v));
  } else if constexpr (std::is_same_v<T, std::optional<Verdict>>) {
    return json::value(VerdictName(v));
  } else if constexpr (requires { v.begin(); }) {
    json::array items;
    for (const auto& item : v) items.push_back(Write(item));
    return items;
  } else {
    json::object object;
    Fields(v, [&](const char* key, const auto& member) { object[key] = Write(member); });
    return object;
  }
}

// On failure, `key` is the innermost key that is missing or has the wrong type.
template <typename T>
bool Read(const json::value& in, T& v, std::string& key) {
  if constexpr (std::is_integral_v<T>) {
    boost::system::error_code error;
    if (!in.is_int64() && !in.is_uint64()) return false;
    v = in.to_number<T>(error);
    return !error;
  } else if constexpr (std::is_same_v<T, std::string>) {
    if (in.is_string()) v.assign(in.get_string().data(), in.get_string().size());
    return in.is_string();
  } else if constexpr (std::is_same_v<T, World>) {
    v = in == Write(World::kReal) ? World::kReal : World::kSim;
    return in == Write(v);
  } else if constexpr (std::is_same_v<T, std::optional<Verdict>>) {
    for (int code = 0; code <= static_cast<int>(Verdict::kInconclusive); ++code) {
      if (in == Write(T(static_cast<Verdict>(code)))) v = static_cast<Verdict>(code);
    }
    return in == Write(v);
  } else if constexpr (requires { v.begin(); }) {
    return in.is_array() && std::ranges::all_of(in.get_array(), [&](const json::value& item) {
             return Read(item, v.emplace_back(), key);
           });
  } else {
    bool ok = in.is_object();
    Fields(v, [&](const char* name, auto& member) {
      if (!ok) return;
      const json::value* found = in.get_object().if_contains(name);
      ok = found != nullptr && Read(*found, member, key);
      if (!ok && key.empty()) key = name;
    });
    return ok;
  }
}

}  // namespace

void Histogram::Add(const std::vector<Duration>& samples) {
  for (const Duration sample : samples) ++buckets_[RoundToThreeDigits(sample.count())];
  count_ += samples.size();
}

Distribution Histogram::Summarize() const {
  const auto percentile = [&](uint64_t percent) -> int64_t {
    uint64_t seen = 0;
    for (const auto& [value, count] : buckets_) {
      seen += count;
      if (seen * 100 >= count_ * percent) return value;
    }
    return 0;
  };
  return {count_, percentile(50), percentile(99), percentile(100)};
}

const char* WorldName(World world) { return world == World::kSim ? "sim" : "real"; }

const char* VerdictName(std::optional<Verdict> verdict) {
  return verdict.has_value() ? VerdictWord(*verdict) : "running";
}

void Record(const RunResult& result, Summary& summary) {
  summary.verdict = result.verdict;
  summary.reason = Cut(result.reason.substr(0, result.reason.find('\n')), kReasonBytesMax);
  summary.seed = result.seed;
  summary.runs = 1;
  summary.inconclusive_runs = result.verdict == Verdict::kInconclusive ? 1 : 0;
  summary.backend = result.backend;
  summary.elapsed_ns = result.elapsed.count();
  summary.findings.clear();
  for (const checkers::Finding& finding : result.findings) {
    if (summary.findings.size() == kFindingsMax) break;
    summary.findings.push_back({finding.oracle, Cut(finding.text, kFindingBytesMax)});
  }
  summary.checked = result.checked;
  summary.unchecked = result.unchecked;
  summary.effects = result.effects;
  const auto summarize = [](const std::vector<Duration>& samples) {
    Histogram histogram;
    histogram.Add(samples);
    return histogram.Summarize();
  };
  summary.failover = summarize(result.measurements.leader_gaps);
  summary.read_latency = summarize(result.measurements.read_latencies);
  summary.write_latency = summarize(result.measurements.write_latencies);
}

std::string ValidUtf8(absl::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const Rune rune = FirstRune(text);
    AppendRune(rune.valid ? rune.value : 0xFFFD, out);
    text.remove_prefix(rune.size);
  }
  return out;
}

json::value ToJson(const Summary& summary) { return Write(summary); }

absl::StatusOr<Summary> SummaryFromJson(const json::value& json) {
  Summary summary;
  std::string key;
  if (Read(json, summary, key)) return summary;
  return absl::InvalidArgumentError(
      key.empty() ? "not a JSON object" : absl::StrCat("\"", key, "\" is missing or invalid"));
}

absl::StatusOr<Summary> ParseSummary(absl::string_view text) {
  boost::system::error_code error;
  const json::value json = json::parse(json::string_view(text.data(), text.size()), error);
  if (error) return absl::InvalidArgumentError(absl::StrCat("invalid JSON: ", error.message()));
  return SummaryFromJson(json);
}

}  // namespace konsul::chaos
