// One subscription on a WebSocket connection of its own (docs/reference/api/websocket.md).
#ifndef KONSUL_SIM_WORKLOADS_SUBSCRIBER_H_
#define KONSUL_SIM_WORKLOADS_SUBSCRIBER_H_

#include <boost/json/object.hpp>
#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "net/websocket/client.h"

namespace konsul::workloads {

// For one fiber; all calls suspend. An error means that the connection is unusable.
class Subscriber {
 public:
  struct Message {
    std::string event;
    uint64_t index = 0;
    uint64_t status = 0;
    std::string text;  // Data as JSON, or Error
  };

  Subscriber(const env::Env& env, Duration timeout) : env_(env), timeout_(timeout) {}

  absl::Status Open(const env::Endpoint& server, absl::string_view topic,
                    boost::json::object parameters, uint64_t index);
  // Skips heartbeats and answers pings. Each frame has the timeout.
  absl::StatusOr<Message> Next();

 private:
  const env::Env env_;
  const Duration timeout_;
  websocket::Client client_;
};

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_SUBSCRIBER_H_
