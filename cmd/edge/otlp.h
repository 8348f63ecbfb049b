// Exports the numbers in MQTT messages as OTLP gauges (docs/reference/edge.md#bridge-and-otlp).
#ifndef KONSUL_CMD_EDGE_OTLP_H_
#define KONSUL_CMD_EDGE_OTLP_H_

#include "cmd/edge/devices.h"
#include "core/telemetry/channel.h"

namespace konsul::edge {

// Drains the internal session. Suspends until it is cancelled; the channel logs and counts errors.
void ExportMessages(const env::Env& env, mqtt::Sessions& sessions, mqtt::Session& session,
                    const Devices& devices, telemetry::Channel& channel);

}  // namespace konsul::edge

#endif  // KONSUL_CMD_EDGE_OTLP_H_
