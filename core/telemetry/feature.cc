#include "core/telemetry/feature.h"

#include "absl/algorithm/container.h"
#include "core/api/runtimes.h"
#include "core/telemetry/exporter.h"
#include "core/telemetry/requests.h"
#include "core/telemetry/service_health.h"
#include "core/telemetry/statsd.h"

namespace konsul::telemetry {

void AddRuntimes(api::Runtimes& runtimes) {
  const auto options = runtimes.settings().Get<Options>();
  const auto means = runtimes.settings().Get<Means>();
  Requests& requests = runtimes.Add<Requests>();
  if (options.services_max > 0 && runtimes.node().options.server)
    runtimes.Add<ServiceHealth>(options.services_max);
  if (!options.statsd.to.empty()) runtimes.Add<Statsd>(options.statsd, means.names);
  if (absl::c_any_of(options.otlp.to, [](const Destination& to) { return !to.url.empty(); }))
    requests.tracer = runtimes.Add<Exporter>(options.otlp, means).tracer();
}

}  // namespace konsul::telemetry
