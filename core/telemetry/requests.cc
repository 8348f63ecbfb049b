#include "core/telemetry/requests.h"

#include "absl/strings/str_cat.h"
#include "core/cluster/metric_history.h"

namespace konsul::telemetry {

http::Response Requests::Handle(const http::Request& request, const http::Handler& next) {
  // Agents poll these all the time. They would hide failures in the ratios, and fill the traces.
  if (request.forwarded && request.path.starts_with("/v1/status/")) return next(request);
  const Instant received =
      request.parked == nullptr ? node_.env.clock.Now() : request.parked->received;
  http::Response response = tracer == nullptr ? next(request) : Trace(request, next, received);
  if (response.parked != nullptr) return response;
  Kind& kind = cluster::MayBlock(request) ? blocking_ : cluster::IsRead(request) ? reads_ : writes_;
  ++kind.by_status[response.status];
  kind.times.Add(node_.env.clock.Now() - received);
  return response;
}

http::Response Requests::Trace(const http::Request& request, const http::Handler& next,
                               Instant received) const {
  const auto parent = TraceContext::Parse(request.headers.Get(TraceContext::kHeader).value_or(""));
  const TraceContext context =
      request.parked == nullptr ? tracer->Begin(parent) : request.parked->trace;
  request.trace = context;
  const trace::Scope scope(tracer, context);
  http::Response response = next(request);
  if (response.parked != nullptr) {
    response.parked->trace = context;
  } else if (context.sampled) {
    const absl::string_view path = route(request);
    const absl::string_view method = path.empty() ? absl::string_view("_OTHER") : request.method;
    const std::string name = path.empty() ? "HTTP" : absl::StrCat(method, " ", path);
    tracer->End(
        {name, trace::Span::Kind::kServer, context, parent.span, received, response.status >= 500},
        {{"http.request.method", method},
         {"http.route", path},
         {"http.response.status_code", static_cast<uint64_t>(response.status)}});
  }
  return response;
}

void Requests::AppendMetrics(std::vector<api::Reading>& out) {
  for (const Kind* kind : {&reads_, &writes_, &blocking_}) {
    for (const auto& [status, count] : kind->by_status) {
      out.push_back({"konsul_http_responses_total",
                     "API responses, by kind of request and status.",
                     {{"kind", kind->name}, {"code", absl::StrCat(status)}},
                     static_cast<double>(count)});
    }
  }
  for (const Kind* kind : {&reads_, &writes_}) {
    out.push_back({.name = "konsul_http_request_duration_seconds",
                   .help = "Latency of API requests, except blocking queries.",
                   .labels = {{"kind", kind->name}},
                   .histogram = &kind->times});
  }
}

}  // namespace konsul::telemetry
