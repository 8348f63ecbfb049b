// Counts, times and traces API requests. A runtime of every server and client agent.
#ifndef KONSUL_CORE_TELEMETRY_REQUESTS_H_
#define KONSUL_CORE_TELEMETRY_REQUESTS_H_

#include <array>
#include <cstdint>
#include <map>
#include <vector>

#include "core/api/node.h"
#include "core/http/message.h"
#include "core/trace/tracer.h"

namespace konsul::telemetry {

class Requests final : public api::Runtime {
 public:
  explicit Requests(api::Node& node) : node_(node) {}

  // The response of `next`; suspends as that does. Call it inside http::AccessLog, which records
  // when a parked request arrived.
  http::Response Handle(const http::Request& request, const http::Handler& next);
  void AppendMetrics(std::vector<api::Reading>& out) override;

  trace::Tracer* tracer = nullptr;  // null: tracing is off
  // The path template of a request's endpoint, or nothing if it has none. Needed with a tracer.
  std::function<absl::string_view(const http::Request&)> route;

 private:
  struct Kind {
    const char* name;
    // These exist from the start, so that the first error shows as an increase.
    std::map<int, uint64_t> by_status = {{200, 0}, {500, 0}};
    Histogram times = {};
  };

  http::Response Trace(const http::Request& request, const http::Handler& next,
                       Instant received) const;

  api::Node& node_;
  Kind reads_{"read"}, writes_{"write"}, blocking_{"blocking"};
};

}  // namespace konsul::telemetry

#endif  // KONSUL_CORE_TELEMETRY_REQUESTS_H_
