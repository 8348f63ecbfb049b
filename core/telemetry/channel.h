// Delivers the batches of one OTLP signal, one at a time and with retries. Owned by the exporter,
// and used by one fiber.
#ifndef KONSUL_CORE_TELEMETRY_CHANNEL_H_
#define KONSUL_CORE_TELEMETRY_CHANNEL_H_

#include <cstdint>
#include <string>

#include "core/env/env.h"
#include "core/telemetry/options.h"

namespace konsul::telemetry {

class Channel {
 public:
  // All outlive it.
  Channel(const env::Env& env, const OtlpOptions& options, const Means& means, Signal signal_in);

  // Suspends until the receiver has accepted the records or refused them for good, or the fiber is
  // cancelled. Returns whether the receiver may have them. A retry has the same body, so that a
  // receiver can detect a duplicate.
  bool Deliver(const std::string& records, uint64_t count);

  const Signal signal;
  const Destination& to;
  uint64_t sent = 0, dropped = 0;  // records
  uint64_t failures = 0;           // requests

 private:
  http::Request RequestFor(const std::string& records) const;
  // Logs the beginning and the end of a series of failures. Empty for a success.
  void Report(const std::string& failure);

  const env::Env& env_;
  const OtlpOptions& options_;
  const Means& means_;
  env::Random random_;
  bool failing_ = false;
};

}  // namespace konsul::telemetry

#endif  // KONSUL_CORE_TELEMETRY_CHANNEL_H_
