// The server's side of one gRPC stream, as net/grpc provides it. Nothing here suspends.
#ifndef KONSUL_CORE_MESH_XDS_TRANSPORT_H_
#define KONSUL_CORE_MESH_XDS_TRANSPORT_H_

#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/fiber/continuation.h"

namespace konsul::xds {

class Transport {
 public:
  virtual ~Transport() = default;

  // The next message, or nothing if none is complete. OutOfRange after the client's last message;
  // any other error ends the stream too.
  virtual absl::StatusOr<std::optional<std::string>> Receive() = 0;
  // Queues the message, however large. Does nothing after the end.
  virtual void Send(absl::string_view message) = 0;
  // Whether the client should read more before anything else is sent.
  virtual bool congested() const = 0;
  // Ends the stream with this status. May be repeated.
  virtual void Finish(const absl::Status& status) = 0;
  // Wakes `continuation` when Receive may have something, or congestion may have ended.
  virtual void WakeOnChange(fiber::Continuation& continuation) = 0;
};

}  // namespace konsul::xds

#endif  // KONSUL_CORE_MESH_XDS_TRANSPORT_H_
