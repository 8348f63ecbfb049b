// Discovery requests and responses of both protocol variants, on the wire. They are read and
// written without JSON, because every update passes through here once for each stream. Pure.
#ifndef KONSUL_CORE_MESH_XDS_MESSAGES_H_
#define KONSUL_CORE_MESH_XDS_MESSAGES_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/mesh/xds/types.h"

namespace konsul::xds {

inline constexpr size_t kNamesMax = 10'000;  // of one type, in a request or a subscription
inline constexpr size_t kNameBytesMax = 1024;

// Its views point into the parsed bytes.
struct Request {
  struct Node {
    absl::string_view id, user_agent;
    absl::string_view token, name_space, partition;  // from its metadata
  };

  Node node;
  std::optional<Type> type;  // nothing: one that is not served
  uint64_t nonce = 0;        // 0: none, or not ours
  std::optional<absl::string_view> error;
  std::vector<absl::string_view> subscribe;  // state of the world: all names
  std::vector<absl::string_view> unsubscribe;
  std::vector<std::pair<absl::string_view, uint64_t>> initial_versions;  // 0: not ours
};

// InvalidArgument for malformed bytes, ResourceExhausted beyond the limits above.
absl::StatusOr<Request> ParseRequest(Protocol protocol, absl::string_view bytes);

struct Response {
  struct Item {
    absl::string_view name;
    uint64_t version;
    absl::string_view bytes;
  };

  Type type;
  uint64_t version = 0, nonce = 0;
  std::vector<Item> resources = {};
  std::vector<absl::string_view> removed = {};  // delta only
};

std::string Serialize(Protocol protocol, const Response& response);

// A version or nonce as it is sent: 16 hexadecimal digits.
std::string VersionText(uint64_t version);

}  // namespace konsul::xds

#endif  // KONSUL_CORE_MESH_XDS_MESSAGES_H_
