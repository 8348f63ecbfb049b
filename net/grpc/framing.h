// Messages and statuses of gRPC on HTTP/2 (github.com/grpc/grpc, doc/PROTOCOL-HTTP2.md). Pure.
#ifndef KONSUL_NET_GRPC_FRAMING_H_
#define KONSUL_NET_GRPC_FRAMING_H_

#include <cstddef>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/http/message.h"

namespace konsul::grpc {

// The bytes that precede a message of this size.
std::string Prefix(size_t size);

// Removes the first message from `buffer`; nothing if it is incomplete. ResourceExhausted if it is
// larger than `size_max`, Unimplemented if it is compressed.
absl::StatusOr<std::optional<std::string>> TakeMessage(std::string& buffer, size_t size_max);

// grpc-status and grpc-message. gRPC has the same codes as absl.
void AddStatus(const absl::Status& status, http::Headers& fields);
std::optional<absl::Status> StatusIn(const http::Headers& fields);

}  // namespace konsul::grpc

#endif  // KONSUL_NET_GRPC_FRAMING_H_
