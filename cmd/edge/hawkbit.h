// hawkBit's Direct Device Integration API (https://eclipse.dev/hawkbit/apis/ddi_api/). Owned by the
// node; its references outlive it.
#ifndef KONSUL_CMD_EDGE_HAWKBIT_H_
#define KONSUL_CMD_EDGE_HAWKBIT_H_

#include "cmd/edge/firmware.h"
#include "core/http/message.h"

namespace konsul::edge {

class Hawkbit {
 public:
  Hawkbit(const env::Env& env, journal::Journal& journal, Devices& devices,
          const Firmware& firmware, bool secure)
      : env_(env), journal_(journal), devices_(devices), firmware_(firmware), secure_(secure) {}

  // Suspends until a device's feedback is durable.
  http::Response Handle(const http::Request& request);

 private:
  bool Offers(const Rollout& rollout, const Device& device) const;
  http::Response Feedback(const http::Request& request, const Rollout& rollout,
                          const Device& device);
  http::Response Record(const Device& device, const DeviceStatus& status,
                        http::Response response = {});
  http::Response Download(const http::Request& request, const std::string& path, uint64_t size);

  const env::Env env_;
  journal::Journal& journal_;
  Devices& devices_;
  const Firmware& firmware_;
  const bool secure_;
};

}  // namespace konsul::edge

#endif  // KONSUL_CMD_EDGE_HAWKBIT_H_
