#include "core/telemetry/otlp.h"

#include <protozero/pbf_reader.hpp>
#include <protozero/pbf_writer.hpp>

#include "absl/strings/ascii.h"
#include "absl/time/time.h"
#include "core/base/utf8.h"

namespace konsul::telemetry::otlp {
namespace {

using protozero::pbf_writer;

constexpr uint32_t kRecords = 2;  // in ScopeSpans, ScopeLogs and ScopeMetrics

std::string Clean(absl::string_view text) {
  std::string out;
  while (!text.empty() && out.size() + 4 <= kTextBytesMax) {
    const Rune rune = FirstRune(text);
    AppendRune(rune.valid ? rune.value : 0xfffd, out);
    text.remove_prefix(rune.size);
  }
  return out;
}

void AddAttribute(pbf_writer& parent, uint32_t field, const trace::Attribute& attribute) {
  pbf_writer pair(parent, field);
  pair.add_string(/*key*/ 1, Clean(attribute.first));
  pbf_writer value(pair, 2);
  if (const auto* number = std::get_if<uint64_t>(&attribute.second)) {
    value.add_uint64(/*int_value*/ 3, *number);
  } else {
    value.add_string(/*string_value*/ 1, Clean(std::get<absl::string_view>(attribute.second)));
  }
}

std::string BigEndian(uint64_t value) {
  std::string out;
  for (int shift = 56; shift >= 0; shift -= 8) out += static_cast<char>(value >> shift);
  return out;
}

}  // namespace

void AppendSpan(const trace::Span& span, absl::Span<const trace::Attribute> attributes,
                WallTime begin, WallTime end, std::string& out) {
  pbf_writer scope(out);
  pbf_writer record(scope, kRecords);
  record.add_bytes(/*trace_id*/ 1, BigEndian(span.context.high) + BigEndian(span.context.low));
  record.add_bytes(/*span_id*/ 2, BigEndian(span.context.span));
  if (span.parent != 0) record.add_bytes(/*parent_span_id*/ 4, BigEndian(span.parent));
  record.add_string(/*name*/ 5, Clean(span.name));
  record.add_enum(/*kind*/ 6, static_cast<int>(span.kind));
  record.add_sfixed64(/*start_time_unix_nano*/ 7, begin.ns);
  record.add_sfixed64(/*end_time_unix_nano*/ 8, end.ns);
  for (const trace::Attribute& each : attributes) AddAttribute(record, 9, each);
  if (span.failed) pbf_writer(record, /*status*/ 15).add_enum(/*code*/ 3, /*ERROR*/ 2);
}

void AppendLog(record::JsonView line, std::string& out) {
  pbf_writer scope(out);
  pbf_writer record(scope, kRecords);
  if (absl::Time time;
      absl::ParseTime(absl::RFC3339_full, line["@timestamp"].TextView(), &time, nullptr))
    record.add_sfixed64(/*time_unix_nano*/ 1, absl::ToUnixNanos(time));
  const std::string level = absl::AsciiStrToUpper(line["@level"].TextView());
  record.add_enum(/*severity_number*/ 2, level == "ERROR" ? 17 : level == "WARN" ? 13 : 9);
  record.add_string(/*severity_text*/ 3, level);
  pbf_writer(record, /*body*/ 5).add_string(1, Clean(line["@message"].TextView()));
  const absl::string_view component = line["@module"].TextView();
  AddAttribute(record, 6, {"component", component});
  for (const auto& [name, value] : line.Members()) {
    // These can quote a request, or what a user's program has printed.
    const bool quotes =
        (component == "http" || component == "watch") && (name == "path" || name == "error");
    if (!name.starts_with('@') && !quotes) AddAttribute(record, 6, {name, value.TextView()});
  }
}

void AppendPoint(const cluster::Sample& sample, WallTime since, WallTime now, std::string& out) {
  pbf_writer data(out);
  pbf_writer point(data, 1);
  const bool is_number = sample.buckets.empty();
  for (const auto& [name, value] : sample.labels)
    AddAttribute(point, is_number ? 7 : 9, {name, value});
  if (since != WallTime()) point.add_sfixed64(/*start_time_unix_nano*/ 2, since.ns);
  point.add_sfixed64(/*time_unix_nano*/ 3, now.ns);
  point.add_double(is_number ? /*as_double*/ 4 : /*sum*/ 5, sample.value);
  if (is_number) return;
  point.add_fixed64(/*count*/ 4, sample.count);
  {
    protozero::packed_field_fixed64 counts(point, 6);
    for (const Histogram::Bucket& bucket : sample.buckets) counts.add_element(bucket.count);
  }
  protozero::packed_field_double bounds(point, 7);
  for (const Duration bound : Histogram::kBounds) bounds.add_element(ToSeconds(bound));
}

void AppendMetric(const cluster::Metric& metric, bool delta, const std::string& points,
                  std::string& out) {
  using enum cluster::MetricType;
  std::string data = points;
  if (metric.type != kGauge)
    pbf_writer(data).add_enum(/*aggregation_temporality*/ 2, delta ? 1 : 2);
  if (metric.type == kCounter) pbf_writer(data).add_bool(/*is_monotonic*/ 3, true);
  pbf_writer scope(out);
  pbf_writer record(scope, kRecords);
  record.add_string(/*name*/ 1, metric.name);
  record.add_string(/*description*/ 2, metric.help);
  if (metric.name.ends_with("_seconds")) record.add_string(/*unit*/ 3, "s");
  if (metric.name.ends_with("_bytes")) record.add_string(/*unit*/ 3, "By");
  record.add_message(metric.type == kGauge ? 5 : metric.type == kCounter ? 7 : 9, data);
}

std::string Request(const record::Texts& resource, const std::string& records) {
  std::string scope, out;
  pbf_writer head(scope), request(out);
  pbf_writer(head, /*scope*/ 1).add_string(/*name*/ 1, "konsul");
  pbf_writer group(request, 1);
  pbf_writer attributes(group, /*resource*/ 1);
  for (const auto& [name, value] : resource) AddAttribute(attributes, 1, {name, value});
  attributes.commit();
  group.add_bytes_vectored(2, scope, records);
  group.commit();
  return out;
}

uint64_t Rejected(const std::string& response) {
  try {
    protozero::pbf_reader message(response);
    if (!message.next(/*partial_success*/ 1, protozero::pbf_wire_type::length_delimited)) return 0;
    protozero::pbf_reader partial = message.get_message();
    return partial.next(1, protozero::pbf_wire_type::varint) ? partial.get_uint64() : 0;
  } catch (const protozero::exception&) {
    return 0;
  }
}

}  // namespace konsul::telemetry::otlp
