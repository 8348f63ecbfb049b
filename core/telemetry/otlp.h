// The protobuf encoding of OTLP 1.x (https://opentelemetry.io/docs/specs/otlp/). Pure; nothing
// fails. Texts are cut at kTextBytesMax and made valid UTF-8, because receivers would reject the
// whole batch.
#ifndef KONSUL_CORE_TELEMETRY_OTLP_H_
#define KONSUL_CORE_TELEMETRY_OTLP_H_

#include <cstdint>
#include <string>

#include "core/cluster/metrics.h"
#include "core/record/field.h"
#include "core/record/json_view.h"
#include "core/trace/tracer.h"

namespace konsul::telemetry::otlp {

inline constexpr size_t kTextBytesMax = 4000;

// These append one record for Request.
void AppendSpan(const trace::Span& span, absl::Span<const trace::Attribute> attributes,
                WallTime begin, WallTime end, std::string& out);
void AppendLog(record::JsonView line, std::string& out);  // a line of the JSON log
void AppendMetric(const cluster::Metric& metric, bool delta, const std::string& points,
                  std::string& out);

// Appends to the `points` of AppendMetric. Summaries become histograms.
void AppendPoint(const cluster::Sample& sample, WallTime since, WallTime now, std::string& out);

// The body of an export request; it has the same layout for all signals.
std::string Request(const record::Texts& resource, const std::string& records);
// How many records a response with status 200 reports as rejected; 0 if it is malformed.
uint64_t Rejected(const std::string& response);

}  // namespace konsul::telemetry::otlp

#endif  // KONSUL_CORE_TELEMETRY_OTLP_H_
