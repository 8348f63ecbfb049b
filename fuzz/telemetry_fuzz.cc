// The traceparent header, OTLP responses and the OTEL_* variables, none of which may stop an agent.
#include <cstddef>
#include <cstdint>
#include <string>

#include "cmd/agent/telemetry_settings.h"
#include "core/base/check.h"
#include "core/telemetry/otlp.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string text(data, data + size);
  const auto context = konsul::TraceContext::Parse(text);
  KONSUL_CHECK(konsul::TraceContext::Parse(context.ToString()) == context);
  konsul::telemetry::otlp::Rejected(text);
  const auto environment = [&](const std::string& name) {
    return name.ends_with("CERTIFICATE") || name.ends_with("EXPORTER") || name.ends_with("PROTOCOL")
               ? ""
               : text;
  };
  konsul::agent::Config config;
  KONSUL_CHECK(konsul::agent::ReadTelemetry(environment, "host", config).ok());
  for (const auto& [name, value] : config.telemetry.otlp.to[0].headers)
    KONSUL_CHECK((name + value).find_first_of("\r\n") == std::string::npos);
  return 0;
}
