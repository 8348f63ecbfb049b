#include "cmd/edge/otlp.h"

#include <cmath>

#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/telemetry/otlp.h"

namespace konsul::edge {
namespace {

constexpr size_t kExportBytesMax = 256 << 10, kExportMessagesMax = 1000, kGaugesMax = 256,
                 kNameBytesMax = 255;

using Gauges = std::vector<std::pair<std::string, double>>;

void Collect(const std::string& name, record::JsonView view, Gauges& out) {
  const boost::json::value& value = view.Value();
  if (out.size() == kGaugesMax || name.size() > kNameBytesMax) return;
  if (value.is_bool()) out.emplace_back(name, value.get_bool());
  if (value.is_number() && std::isfinite(view.Number())) out.emplace_back(name, view.Number());
  for (const auto& [member, inner] : view.Members())
    Collect(absl::StrCat(name, ".", member), inner, out);
}

}  // namespace

void ExportMessages(const env::Env& env, mqtt::Sessions& sessions, mqtt::Session& session,
                    const Devices& devices, telemetry::Channel& channel) {
  for (bool more = false; (more ? env.scheduler.Yield() : env.Sleep(1s)).ok();) {
    std::string records;
    uint64_t last = 0, messages = 0, exported = 0;
    for (const mqtt::Delivery& each : session.queue) {
      if (records.size() > kExportBytesMax || messages == kExportMessagesMax) break;
      const mqtt::Message& message = *each.message;
      const boost::json::value json = record::ParseJson(message.payload).value_or(nullptr);
      Gauges gauges;
      Collect(json.is_object() ? "device" : "device.value", record::JsonView(json), gauges);
      cluster::Sample sample{{{"device", std::string(message.user)},
                              {"type", devices.TypeOf(message.user)},
                              {"topic", std::string(message.topic.substr(0, kNameBytesMax))}}};
      for (const auto& [name, value] : gauges) {
        std::string point;
        sample.value = value;
        telemetry::otlp::AppendPoint(sample, {}, {message.time.count()}, point);
        telemetry::otlp::AppendMetric({name}, false, point, records);
      }
      last = each.number;
      ++messages;
      ++(gauges.empty() ? channel.dropped : exported);
    }
    more = messages < session.queue.size();
    if (exported > 0) channel.Deliver(records, exported);
    if (env.scheduler.cancelled()) return;
    for (; !session.queue.empty() && session.queue.front().number <= last;
         session.queue.pop_front())
      sessions.Release(session, session.queue.front());
  }
}

}  // namespace konsul::edge
