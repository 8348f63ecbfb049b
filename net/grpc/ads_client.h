// An xDS client for tests and the simulator: one ADS stream on a connection of its own, with
// messages as proto3 JSON (core/mesh/xds/protobuf.h). Create, use and destroy it on a fiber.
#ifndef KONSUL_NET_GRPC_ADS_CLIENT_H_
#define KONSUL_NET_GRPC_ADS_CLIENT_H_

#include <boost/json/value.hpp>
#include <memory>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/env/network.h"
#include "core/mesh/xds/types.h"

namespace konsul::grpc {

class AdsClient {
 public:
  using Protocol = xds::Protocol;

  // Never suspends. Runs one fiber, "ads client", and gives up a connection that does not answer
  // its pings for 20 s.
  AdsClient(const env::Env& env, std::unique_ptr<env::Stream> stream, Protocol protocol,
            absl::string_view token);
  ~AdsClient();  // suspends

  // A DeltaDiscoveryRequest or DiscoveryRequest. InvalidArgument, or why the stream has ended.
  // Never suspends.
  absl::Status Send(const boost::json::value& request);
  // Suspends until the next response. DeadlineExceeded leaves the stream usable. Otherwise
  // Cancelled, the stream's gRPC status, or Unavailable if it ended without an error from the
  // server.
  absl::StatusOr<boost::json::value> Receive(Instant deadline);

 private:
  struct State;
  const std::unique_ptr<State> state_;
};

}  // namespace konsul::grpc

#endif  // KONSUL_NET_GRPC_ADS_CLIENT_H_
