#include "core/telemetry/statsd.h"

#include <bit>
#include <cmath>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/cluster/consul_metrics.h"

namespace konsul::telemetry {
namespace {

using Dialect = StatsdOptions::Dialect;

constexpr size_t kPacketBytesMax = 1400;

std::string Without(absl::string_view separators, std::string text) {
  for (char& c : text) {
    if (static_cast<unsigned char>(c) <= ' ' || absl::StrContains(separators, c)) c = '_';
  }
  return text;
}

bool IsAllowed(const StatsdOptions& options, const std::string& name) {
  bool allowed = true;
  for (const auto& [prefix, allows] : options.filter) {
    if (name.starts_with(prefix)) allowed = allows;
  }
  return allowed;
}

// Each with its type.
std::vector<std::string> ValuesOf(const cluster::Metric& metric, const cluster::Sample& sample,
                                  Deltas& deltas) {
  if (metric.type == cluster::MetricType::kGauge) return {absl::StrFormat("%f|g", sample.value)};
  const cluster::Sample delta = deltas.Take(metric.name, sample).sample;
  if (metric.type == cluster::MetricType::kCounter) return {absl::StrFormat("%.0f|c", delta.value)};
  // The mean of each bucket, weighted by sample rates, preserves the count and the sum. The rates
  // are powers of two: with an inexact inverse, receivers miscount, and the Collector can crash.
  std::vector<std::string> values;
  for (const Histogram::Bucket& bucket : delta.buckets) {
    for (uint64_t left = bucket.count; left != 0; left &= left - 1) {
      const int bit = std::countr_zero(left);
      values.push_back(
          absl::StrFormat("%f|ms", 1000 * bucket.seconds / static_cast<double>(bucket.count)));
      if (bit > 0) absl::StrAppendFormat(&values.back(), "|@%.*f", bit, std::ldexp(1, -bit));
    }
  }
  return values;
}

}  // namespace

std::vector<std::string> StatsdPackets(const StatsdOptions& options, Dialect dialect,
                                       const std::vector<cluster::Metric>& metrics,
                                       Deltas& deltas) {
  const bool tagged = dialect == Dialect::kDogStatsd;
  std::vector<std::string> packets;
  deltas.Begin(metrics, {});
  for (const cluster::Metric& metric : metrics) {
    std::string stem = absl::StrCat(options.prefix, absl::StripPrefix(metric.name, "consul"));
    if (!IsAllowed(options, stem)) continue;
    if (!tagged && metric.type == cluster::MetricType::kGauge && !options.hostname.empty())
      stem.insert(options.prefix.size(), "." + options.hostname);
    for (const cluster::Sample& sample : metric.samples) {
      std::string name = stem;
      std::vector<std::string> tags = options.tags;
      for (const auto& [label, value] : sample.labels) {
        if (value.empty()) continue;
        tags.push_back(absl::StrCat(label, ":", value));
        if (!tagged) absl::StrAppend(&name, ".", value);
      }
      const std::string suffix =
          tagged && !tags.empty() ? "|#" + Without("|", absl::StrJoin(tags, ",")) : "";
      for (const std::string& value : ValuesOf(metric, sample, deltas)) {
        const std::string line = absl::StrCat(Without(":|@#", name), ":", value, suffix, "\n");
        if (packets.empty() || packets.back().size() + line.size() > kPacketBytesMax)
          packets.emplace_back();
        packets.back() += line;
      }
    }
  }
  deltas.Settle(true);
  return packets;
}

absl::Status Statsd::Send(Dialect dialect, env::Endpoint to, Deltas& deltas) const {
  KONSUL_ASSIGN_OR_RETURN(const auto metrics, cluster::Metrics(node_));
  const auto packets =
      StatsdPackets(options_, dialect, cluster::ConsulMetrics(metrics, node_), deltas);
  const Instant deadline = node_.env.After(5s);
  if (dialect == Dialect::kStatsite) {
    KONSUL_ASSIGN_OR_RETURN(const auto stream, node_.env.network.Dial(to, deadline));
    return stream->Write(absl::StrJoin(packets, ""), deadline);
  }
  // Each time, because the receiver may start later or move.
  if (names_ != nullptr) {
    KONSUL_ASSIGN_OR_RETURN(const auto addresses, names_->Find(to.host, deadline));
    to.host = addresses.front();
  }
  KONSUL_ASSIGN_OR_RETURN(
      const auto socket,
      node_.env.network.Bind({absl::StrContains(to.host, ':') ? "::" : "0.0.0.0", 0}));
  for (const std::string& packet : packets) KONSUL_RETURN_IF_ERROR(socket->Send(to, packet));
  return absl::OkStatus();
}

void Statsd::Start(fiber::Group& fibers) {
  for (const auto& sink : options_.to) {
    fibers.Spawn("statsd", [this, sink] {
      Deltas deltas(WallTime{});
      for (bool failing = false; node_.env.Sleep(options_.interval).ok();) {
        const absl::Status sent = Send(sink.first, sink.second, deltas);
        if (!std::exchange(failing, !sent.ok()) && !sent.ok() && !absl::IsCancelled(sent))
          node_.env.logger.Warn("telemetry", "cannot send to statsd",
                                {{"address", sink.second.ToString()}, {"reason", sent.message()}});
      }
    });
  }
}

}  // namespace konsul::telemetry
