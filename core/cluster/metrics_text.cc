#include "core/cluster/metrics_text.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/record/text.h"

namespace konsul::cluster {
namespace {

absl::string_view TypeName(MetricType type) {
  switch (type) {
    case MetricType::kGauge:
      return "gauge";
    case MetricType::kCounter:
      return "counter";
    case MetricType::kSummary:
      return "summary";
    case MetricType::kHistogram:
      return "histogram";
  }
  return "untyped";
}

using Labels = decltype(Sample::labels);

std::string LabelText(const Labels& labels) {
  std::string text;
  for (const auto& [name, value] : labels) {
    absl::StrAppend(&text, text.empty() ? "{" : ",", name, "=\"",
                    absl::StrReplaceAll(value, {{"\\", "\\\\"}, {"\"", "\\\""}, {"\n", "\\n"}}),
                    "\"");
  }
  return text.empty() ? text : absl::StrCat(text, "}");
}

void AppendBuckets(const std::string& name, const Sample& sample, std::string& out) {
  Labels labels = sample.labels;
  std::string& bound = labels.emplace_back("le", "").second;
  uint64_t count = 0;
  for (size_t i = 0; i < sample.buckets.size(); ++i) {
    bound = i < Histogram::kBounds.size() ? absl::StrCat(ToSeconds(Histogram::kBounds[i])) : "+Inf";
    count += sample.buckets[i].count;
    absl::StrAppend(&out, name, "_bucket", LabelText(labels), " ", count, "\n");
  }
}

void WriteLabels(const Sample& sample, record::JsonWriter& json) {
  json.Key("Labels");
  json.BeginObject();
  for (const auto& [name, value] : sample.labels) {
    json.Add(name, value);
  }
  json.EndObject();
}

void WriteGauge(const Sample& sample, record::JsonWriter& json) {
  json.Key("Value");
  json.Decimal(sample.value);
}

// Every event counts one.
void WriteCounter(const Sample& sample, record::JsonWriter& json) {
  const double each = sample.value > 0 ? 1 : 0;
  json.Add("Count", static_cast<uint64_t>(sample.value));  // clients read a whole number
  json.Key("Sum");
  json.Decimal(sample.value);
  for (const char* key : {"Min", "Max", "Mean"}) {
    json.Key(key);
    json.Decimal(each);
  }
  json.Add("Stddev", 0);
}

void WriteSummary(const Sample& sample, record::JsonWriter& json) {
  json.Add("Count", sample.count);
  json.Key("Sum");
  json.Decimal(sample.value);
  json.Key("Mean");
  json.Decimal(sample.count == 0 ? 0 : sample.value / static_cast<double>(sample.count));
}

void WriteAll(absl::string_view key, const std::vector<Metric>& metrics, MetricType type,
              void (*write)(const Sample&, record::JsonWriter&), record::JsonWriter& json,
              absl::FunctionRef<void()> pace) {
  json.Key(key);
  json.BeginArray();
  for (const Metric& metric : metrics) {
    if ((metric.type == MetricType::kHistogram ? MetricType::kSummary : metric.type) != type)
      continue;
    for (const Sample& sample : metric.samples) {
      pace();
      json.BeginObject();
      json.Add("Name", metric.name);
      write(sample, json);
      WriteLabels(sample, json);
      json.EndObject();
    }
  }
  json.EndArray();
}

}  // namespace

std::string PrometheusText(const std::vector<Metric>& metrics, absl::FunctionRef<void()> pace) {
  std::string out;
  for (const Metric& metric : metrics) {
    if (metric.samples.empty()) continue;
    absl::StrAppend(&out, "# HELP ", metric.name, " ",
                    absl::StrReplaceAll(metric.help, {{"\\", "\\\\"}, {"\n", "\\n"}}), "\n# TYPE ",
                    metric.name, " ", TypeName(metric.type), "\n");
    for (const Sample& sample : metric.samples) {
      pace();
      const std::string labels = LabelText(sample.labels);
      for (const auto& [share, value] : sample.quantiles) {
        Labels with_quantile = sample.labels;
        with_quantile.emplace_back("quantile", record::FormatDecimal(share));
        absl::StrAppend(&out, metric.name, LabelText(with_quantile), " ",
                        record::FormatDecimal(value), "\n");
      }
      if (metric.type == MetricType::kHistogram) AppendBuckets(metric.name, sample, out);
      if (metric.type == MetricType::kSummary || metric.type == MetricType::kHistogram) {
        absl::StrAppend(&out, metric.name, "_sum", labels, " ", record::FormatDecimal(sample.value),
                        "\n", metric.name, "_count", labels, " ", sample.count, "\n");
      } else {
        absl::StrAppend(&out, metric.name, labels, " ", record::FormatDecimal(sample.value), "\n");
      }
    }
  }
  return out;
}

void WriteConsulMetrics(const std::vector<Metric>& metrics, WallTime now, record::JsonWriter& json,
                        absl::FunctionRef<void()> pace) {
  json.BeginObject();
  json.Add("Timestamp", record::FormatTimestamp(now));
  WriteAll("Gauges", metrics, MetricType::kGauge, &WriteGauge, json, pace);
  json.Key("Points");
  json.BeginArray();
  json.EndArray();
  WriteAll("Counters", metrics, MetricType::kCounter, &WriteCounter, json, pace);
  WriteAll("Samples", metrics, MetricType::kSummary, &WriteSummary, json, pace);
  json.EndObject();
}

}  // namespace konsul::cluster
