// One connection between two peered clusters, over which each sends its exports
// (docs/internals/peering.md#sessions). Fibers of the node's scheduler only.
#ifndef KONSUL_CORE_PEERING_SESSION_H_
#define KONSUL_CORE_PEERING_SESSION_H_

#include <map>
#include <string>

#include "core/peering/imports.h"

namespace konsul::peering {

inline constexpr Duration kTick = 250ms;
inline constexpr Duration kSilenceMax = 15s;  // after which a connection ends
// Of one peer.
inline constexpr size_t kItemsMax = 100'000, kImportBytesMax = 128 << 20;

// Authenticated, encrypted and ordered messages. One fiber may send while another receives. Both
// suspend, and fail as env::Stream does; then the channel is useless.
class Channel {
 public:
  virtual ~Channel() = default;
  virtual absl::Status Send(absl::string_view message, Instant deadline) = 0;
  // PermissionDenied if the message is not authentic; InvalidArgument beyond `bytes_max`.
  virtual absl::StatusOr<std::string> Receive(size_t bytes_max, Instant deadline) = 0;
};

// The items that this cluster has of one peer. Turns the lines of a page into a command, within the
// limits. Never suspends.
class Inventory {
 public:
  void Add(const Item& item, size_t bytes);
  // The first message of a session.
  std::string Digests() const;
  // An error says why the line was skipped. `check` may refuse a well-formed item.
  absl::Status Take(absl::string_view line, absl::FunctionRef<absl::Status(const Item&)> check);
  // Moves the changes since the last call into `import`.
  void Flush(Import& import);
  // Frees the memory of one item, for an inventory that is no longer needed. False if it is empty.
  bool ForgetOne();

 private:
  struct Held {
    uint64_t digest = 0;
    size_t bytes = 0;
  };
  void Drop(std::string key);

  std::map<std::string, Held> items_;     // by key
  std::map<uint64_t, std::string> keys_;  // by digest
  std::map<std::string, std::optional<Item>> changes_;
  size_t bytes_ = 0;
};

// Exchanges exports until the connection fails, the peering changes or the fiber is cancelled, and
// returns the reason. If the peering has ended on either side, both learn that, and it returns OK.
absl::Status RunSession(api::Node& node, const Peering& peering, Channel& channel);

// Records that `peering` has no connection, unless it has got another session or secret. Suspends.
void MarkFailing(api::Node& node, const Peering& peering, absl::string_view why);

}  // namespace konsul::peering

#endif  // KONSUL_CORE_PEERING_SESSION_H_
