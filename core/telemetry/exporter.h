// Exports metrics, traces and logs over OTLP/HTTP, each on a fiber of its own. Requests only append
// to bounded queues. A runtime of the nodes that have an OTLP endpoint.
#ifndef KONSUL_CORE_TELEMETRY_EXPORTER_H_
#define KONSUL_CORE_TELEMETRY_EXPORTER_H_

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/api/node.h"
#include "core/fiber/mutex.h"
#include "core/telemetry/channel.h"
#include "core/telemetry/deltas.h"

namespace konsul::telemetry {

class Exporter final : public api::Runtime {
 public:
  // A batch ends with the record that passes this size, which keeps requests below 500,000 bytes.
  static constexpr size_t kBatchBytes = 240'000;
  static constexpr size_t kSpanBatchesMax = 8;  // queued; further spans are dropped
  static constexpr Duration kLastExportTimeout = 2s;

  Exporter(api::Node& node, OtlpOptions options, Means means);

  // Null unless traces are exported.
  trace::Tracer* tracer() { return tracer_ ? &*tracer_ : nullptr; }

  void Start(fiber::Group&) override;
  void Drain(Instant) override { graceful_ = true; }
  void Stop() override;
  void AppendMetrics(std::vector<api::Reading>& out) override;

 private:
  struct Batch {
    std::string records;
    uint64_t count = 0;
  };

  void Run(Channel& channel);
  void Enqueue(const trace::Span& span, absl::Span<const trace::Attribute> attributes);
  void ExportMetrics();
  void ExportSpans();
  void ExportLogs();

  api::Node& node_;
  OtlpOptions options_;
  const Means means_;
  Channel metrics_{node_.env, options_, means_, kMetrics};
  Channel traces_{node_.env, options_, means_, kTraces};
  Channel logs_{node_.env, options_, means_, kLogs};
  std::vector<Channel*> channels_;  // that are enabled
  Deltas deltas_{node_.env.clock.WallNow()};
  std::optional<trace::Tracer> tracer_;
  std::deque<Batch> spans_;
  std::unique_ptr<api::LogReader> log_;
  bool graceful_ = false, stopping_ = false;
  size_t finished_ = 0;
  fiber::Condition changed_{node_.env.scheduler};
  fiber::Group fibers_{node_.env.scheduler};
};

}  // namespace konsul::telemetry

#endif  // KONSUL_CORE_TELEMETRY_EXPORTER_H_
