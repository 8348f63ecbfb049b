#include "chaos/results/formats.h"

#include <array>
#include <boost/json/serialize.hpp>
#include <map>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "absl/time/time.h"
#include "core/base/escape.h"

namespace konsul::chaos {
namespace {

// By experiment, then by World; null where there is no finished result.
using Newest = std::map<std::string, std::array<const Summary*, 2>>;

Newest NewestOf(const std::vector<Summary>& summaries) {
  Newest newest;
  for (const Summary& summary : summaries) {
    if (!summary.verdict.has_value()) continue;
    const Summary*& slot = newest[summary.experiment][static_cast<size_t>(summary.world)];
    if (slot == nullptr || slot->started <= summary.started) slot = &summary;
  }
  return newest;
}

std::string Label(absl::string_view name, absl::string_view value) {
  return absl::StrCat(
      name, "=\"",
      absl::StrReplaceAll(ValidUtf8(value), {{"\\", "\\\\"}, {"\"", "\\\""}, {"\n", "\\n"}}), "\"");
}

std::string LabelsOf(const Summary& summary) {
  return absl::StrCat(Label("experiment", summary.experiment), ",",
                      Label("world", WorldName(summary.world)));
}

// Gauges, grouped by name as the format requires.
class Gauges {
 public:
  void Set(absl::string_view name, absl::string_view help, absl::string_view labels, double value) {
    const std::string full = absl::StrCat("konsul_chaos_", name);
    std::string& text = families_[full];
    if (text.empty())
      text = absl::StrCat("# HELP ", full, " ", help, "\n# TYPE ", full, " gauge\n");
    absl::StrAppendFormat(&text, "%s{%s} %.15g\n", full, labels, value);
  }

  std::string Text() const {
    std::string out;
    for (const auto& [name, text] : families_) out += text;
    return out;
  }

 private:
  std::map<std::string, std::string> families_;
};

double Seconds(int64_t nanoseconds) { return ToSeconds(Duration(nanoseconds)); }

void AddNewest(const Summary& summary, Gauges& gauges) {
  const std::string labels = LabelsOf(summary);
  gauges.Set("verdict", "Newest verdict: 0 pass, 1 fail, 2 error, 3 aborted, 4 inconclusive.",
             labels, static_cast<int>(*summary.verdict));
  gauges.Set("runs", "Seeds run for the newest result.", labels, static_cast<double>(summary.runs));
  gauges.Set("duration_seconds", "Wall time taken by the newest result.", labels,
             Seconds(summary.wall_ns));
  absl::Time started;
  if (absl::ParseTime(absl::RFC3339_full, summary.started, &started, nullptr)) {
    gauges.Set("start_timestamp_seconds", "Unix time at which the newest result started.", labels,
               static_cast<double>(absl::ToUnixSeconds(started)));
  }
  for (const Effect& effect : summary.effects) {
    const std::string fault = absl::StrCat(labels, ",", Label("fault", effect.fault));
    gauges.Set("fault_injections", "Injections of the fault.", fault,
               static_cast<double>(effect.injections));
    gauges.Set("fault_effects", "Packets, calls or processes that the fault affected.", fault,
               static_cast<double>(effect.count));
  }
  const auto add = [&](const char* name, const char* help, const Distribution& samples) {
    if (samples.count == 0) return;
    for (const auto& [stat, value] :
         {std::pair{"p50", samples.p50_ns}, {"p99", samples.p99_ns}, {"max", samples.max_ns}}) {
      gauges.Set(name, help, absl::StrCat(labels, ",", Label("stat", stat)), Seconds(value));
    }
  };
  add("failover_seconds", "Longest time without an acknowledged write, per injection.",
      summary.failover);
  add("read_latency_seconds", "Latency of successful reads under faults.", summary.read_latency);
  add("write_latency_seconds", "Latency of successful writes under faults.", summary.write_latency);
}

std::string MarkdownText(absl::string_view text) {
  std::string out;
  for (const char c : EscapeControls(ValidUtf8(text))) {
    if (c != '-' && absl::ascii_ispunct(static_cast<unsigned char>(c))) out += '\\';
    out += c;
  }
  return out;
}

boost::json::value Value(const std::optional<std::string>& value) {
  return value.has_value() ? boost::json::value(ValidUtf8(*value)) : boost::json::value();
}

const char* OperationName(checkers::OpKind kind) {
  switch (kind) {
    case checkers::OpKind::kRead:
      return "read";
    case checkers::OpKind::kPut:
      return "put";
    case checkers::OpKind::kCas:
      return "cas";
    case checkers::OpKind::kDelete:
      break;
  }
  return "delete";
}

const char* OutcomeName(checkers::Outcome outcome) {
  switch (outcome) {
    case checkers::Outcome::kOk:
      return "ok";
    case checkers::Outcome::kFailed:
      return "failed";
    case checkers::Outcome::kNever:
      return "not-sent";
    case checkers::Outcome::kPending:
    case checkers::Outcome::kUnknown:
      break;
  }
  return "unknown";
}

}  // namespace

std::string PrometheusText(const std::vector<Summary>& summaries) {
  Gauges gauges;
  std::map<std::string, uint64_t> counts;
  for (const Summary& summary : summaries) {
    ++counts[absl::StrCat(LabelsOf(summary), ",", Label("verdict", VerdictName(summary.verdict)))];
  }
  for (const auto& [labels, count] : counts) {
    gauges.Set("results", "Stored results.", labels, static_cast<double>(count));
  }
  for (const auto& [experiment, worlds] : NewestOf(summaries)) {
    for (const Summary* summary : worlds) {
      if (summary != nullptr) AddNewest(*summary, gauges);
    }
  }
  return gauges.Text();
}

std::string JournalLines(const RunResult& result) {
  std::string out;
  for (const Injection& injection : result.schedule) {
    absl::StrAppend(&out, ValidUtf8(ToJson(injection)), "\n");
  }
  return out;
}

std::string HistoryLines(const RunResult& result) {
  using checkers::OpKind;
  using checkers::Outcome;
  std::string out;
  for (const checkers::Operation& op : result.history.operations()) {
    const bool returned = op.outcome == Outcome::kOk || op.outcome == Outcome::kFailed;
    boost::json::object line;
    line["client"] = op.client;
    if (op.client < result.clients.size()) line["client_name"] = Value(result.clients[op.client]);
    line["op"] = OperationName(op.kind);
    line["key"] = Value(op.key);
    if (op.kind == OpKind::kCas) line["expected"] = Value(op.expected);
    if (op.kind == OpKind::kRead ? returned : op.kind != OpKind::kDelete) {
      line["value"] = Value(op.value);
    }
    line["outcome"] = OutcomeName(op.outcome);
    line["invoked_ns"] = op.invoked.count();
    if (returned) line["returned_ns"] = op.returned.count();
    line["server"] = Value(op.server);
    absl::StrAppend(&out, boost::json::serialize(line), "\n");
  }
  return out;
}

std::string MarkdownTable(const std::vector<Summary>& summaries) {
  std::string out =
      "Each cell is simulated / real. Times are in milliseconds.\n\n"
      "| Experiment | Verdict | Runs | Failover p50 | Failover max | Write p50 | Write p99 "
      "| Read p50 | Read p99 |\n|---|---|---|---|---|---|---|---|---|\n";
  for (const auto& row : NewestOf(summaries)) {
    absl::StrAppend(&out, "| ", MarkdownText(row.first), " |");
    const auto cell = [&](const auto& text) {
      const auto of = [&](const Summary* s) { return s != nullptr ? std::string(text(*s)) : "-"; };
      absl::StrAppend(&out, " ", of(row.second[0]), " / ", of(row.second[1]), " |");
    };
    const auto time = [&](Distribution Summary::* samples, int64_t Distribution::* stat) {
      cell([&](const Summary& s) {
        return (s.*samples).count > 0 ? Milliseconds(s.*samples.*stat) : "-";
      });
    };
    cell([](const Summary& s) { return VerdictName(s.verdict); });
    cell([](const Summary& s) { return absl::StrCat(s.runs); });
    time(&Summary::failover, &Distribution::p50_ns);
    time(&Summary::failover, &Distribution::max_ns);
    for (const auto samples : {&Summary::write_latency, &Summary::read_latency}) {
      time(samples, &Distribution::p50_ns);
      time(samples, &Distribution::p99_ns);
    }
    out += "\n";
  }
  return out;
}

std::string Milliseconds(int64_t nanoseconds) {
  const double milliseconds = static_cast<double>(nanoseconds) / 1e6;
  return milliseconds >= 100 ? absl::StrFormat("%.0f", milliseconds)
                             : absl::StrFormat("%.3g", milliseconds);
}

}  // namespace konsul::chaos
