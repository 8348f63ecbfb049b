#include "core/telemetry/exporter.h"

#include <functional>

#include "absl/strings/str_split.h"
#include "core/record/json_reader.h"
#include "core/telemetry/otlp.h"

namespace konsul::telemetry {

Exporter::Exporter(api::Node& node, OtlpOptions options, Means means)
    : node_(node), options_(std::move(options)), means_(std::move(means)) {
  const api::Options& self = node.options;
  options_.resource.insert({{"service.name", "konsul"},
                            {"service.version", self.version},
                            {"service.instance.id", absl::StrCat(self.name, ".", self.datacenter)},
                            {"konsul.datacenter", self.datacenter},
                            {"konsul.role", self.server ? "server" : "client"}});
  if (!metrics_.to.url.empty()) channels_.push_back(&metrics_);
  if (!traces_.to.url.empty()) {
    tracer_.emplace(node.env, options_.sampler, std::bind_front(&Exporter::Enqueue, this));
    channels_.push_back(&traces_);
  }
  if (logs_.to.url.empty()) return;
  auto reader = node.process.FollowLog(node.env.scheduler, options_.log_level, /*json=*/true);
  if (!reader.ok()) {
    node.env.logger.Warn("telemetry", "cannot export logs",
                         {{"reason", reader.status().message()}});
    return;
  }
  log_ = *std::move(reader);
  channels_.push_back(&logs_);
}

void Exporter::Start(fiber::Group&) {
  for (Channel* channel : channels_) fibers_.Spawn("otlp", [this, channel] { Run(*channel); });
}

void Exporter::Stop() {
  stopping_ = true;
  if (graceful_) {
    changed_.NotifyAll();
    changed_
        .Await([this] { return finished_ == channels_.size(); },
               node_.env.After(kLastExportTimeout))
        .IgnoreError();
  }
  fibers_.Cancel();
  fibers_.Join();
}

void Exporter::Run(Channel& channel) {
  const auto is_urgent = [&] { return stopping_ || (&channel == &traces_ && spans_.size() > 1); };
  for (bool last = false; !last;) {
    changed_.Await(is_urgent, node_.env.After(channel.to.interval)).IgnoreError();
    if (node_.env.scheduler.cancelled()) return;
    last = stopping_;
    if (&channel == &metrics_) ExportMetrics();
    if (&channel == &traces_) ExportSpans();
    if (&channel == &logs_) ExportLogs();
  }
  ++finished_;
  changed_.NotifyAll();
}

void Exporter::Enqueue(const trace::Span& span, absl::Span<const trace::Attribute> attributes) {
  if (spans_.empty() || spans_.back().records.size() >= kBatchBytes) {
    if (spans_.size() == kSpanBatchesMax) {
      ++traces_.dropped;
      return;
    }
    if (!spans_.empty()) spans_.back().records.shrink_to_fit();
    spans_.emplace_back();
    if (spans_.size() > 1) changed_.NotifyAll();
  }
  const WallTime end = node_.env.clock.WallNow();
  const WallTime begin{end.ns - (node_.env.clock.Now() - span.begin).count()};
  otlp::AppendSpan(span, attributes, begin, end, spans_.back().records);
  ++spans_.back().count;
}

void Exporter::ExportSpans() {
  KONSUL_CHECK(spans_.size() <= kSpanBatchesMax);
  for (size_t left = spans_.size(); left > 0; --left) {
    const Batch batch = std::move(spans_.front());
    spans_.pop_front();
    traces_.Deliver(batch.records, batch.count);
  }
}

void Exporter::ExportLogs() {
  std::string text;
  log_->Take(text);
  const std::vector<absl::string_view> lines = absl::StrSplit(text, '\n', absl::SkipEmpty());
  for (size_t i = 0; i < lines.size();) {
    Batch batch;
    for (; i < lines.size() && batch.records.size() < kBatchBytes; ++i, ++batch.count) {
      const boost::json::value line = record::ParseJson(lines[i]).value_or(nullptr);
      otlp::AppendLog(record::JsonView(line), batch.records);
      if (i % 64 == 63 && !node_.env.scheduler.Yield().ok()) return;
    }
    logs_.Deliver(batch.records, batch.count);
  }
}

void Exporter::ExportMetrics() {
  const absl::StatusOr<std::vector<cluster::Metric>> all = cluster::Metrics(node_);
  if (!all.ok()) return;
  const WallTime now = deltas_.Begin(*all, node_.env.clock.WallNow());
  Batch batch;
  const auto deliver = [&] {
    const bool accepted = batch.count > 0 && metrics_.Deliver(batch.records, batch.count);
    deltas_.Settle(accepted && options_.delta);
    batch = {};
  };
  for (const cluster::Metric& metric : *all) {
    std::string points;
    for (const cluster::Sample& sample : metric.samples) {
      Deltas::Delta point = metric.type == cluster::MetricType::kGauge
                                ? Deltas::Delta{sample, {}}
                                : deltas_.Take(metric.name, sample);
      // Some receivers ignore the resource, and keep one point for each set of labels.
      point.sample.labels.emplace_back("konsul.node", options_.resource.at("service.instance.id"));
      if (!options_.delta || sample.buckets.empty() || point.sample.count > 0) {
        otlp::AppendPoint(point.sample, point.since, now, points);
        ++batch.count;
      }
      const bool full = batch.records.size() + points.size() >= kBatchBytes;
      if (!points.empty() && (full || &sample == &metric.samples.back()))
        otlp::AppendMetric(metric, options_.delta, std::exchange(points, {}), batch.records);
      if (full) deliver();
    }
  }
  deliver();
}

void Exporter::AppendMetrics(std::vector<api::Reading>& out) {
  const auto add = [&](absl::string_view name, absl::string_view help, uint64_t Channel::* count) {
    for (const Channel* each : channels_)
      out.push_back({name,
                     help,
                     {{"signal", kSignalNames[each->signal]}},
                     static_cast<double>(each->*count)});
  };
  add("konsul_otlp_sent_total", "Points, spans or log records that were accepted.", &Channel::sent);
  add("konsul_otlp_dropped_total", "Records that were rejected or did not fit the queue.",
      &Channel::dropped);
  add("konsul_otlp_failures_total", "Export requests that failed.", &Channel::failures);
}

}  // namespace konsul::telemetry
