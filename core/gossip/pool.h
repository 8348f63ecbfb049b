// What the rest of a node asks of its membership: who is there, and changes of that. It does not
// know the network; net/gossip/driver.h does.
#ifndef KONSUL_CORE_GOSSIP_POOL_H_
#define KONSUL_CORE_GOSSIP_POOL_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/env/network.h"
#include "core/fiber/scheduler.h"
#include "core/gossip/gossip.h"

namespace konsul::gossip {

// In the LAN pool: the server's address in the WAN pool.
inline constexpr char kWanAddressTag[] = "wan_join";

// Of the keys with which members seal what they say (AES-256-GCM).
inline constexpr size_t kKeyBytes = 32;  // that new ones have; others may have 16 or 24
constexpr bool IsKeySize(size_t bytes) { return bytes == 16 || bytes == 24 || bytes == kKeyBytes; }

// From base64, as people write keys. InvalidArgument says how long it is instead.
absl::StatusOr<std::string> ParseKey(absl::string_view base64);

// Stands for plaintext among the keys of a pool that is getting its first key. In base64 it reads
// "plaintextplaintextplaintextplain".
const std::string& PlaintextKey();

// Gossip::ForEachMember, which lets other fibers run now and then. `visit` must not suspend.
inline void ScanMembers(fiber::Scheduler& scheduler, const Gossip& gossip,
                        const std::function<void(const Member&)>& visit, bool with_pruned = false) {
  gossip.ForEachMember(visit, with_pruned, [&] { scheduler.YieldInBackground().IgnoreError(); });
}

struct KeyRequest {
  enum class Kind : uint8_t { kList, kInstall, kUse, kRemove };
  Kind kind = Kind::kList;
  std::string key;  // kKeyBytes; empty with kList
};

// What a member said to a KeyRequest.
struct KeyAnswer {
  std::string member;
  absl::Status status;
  std::vector<std::string> keys;  // the one in use first
};

// Since the start.
struct Traffic {
  uint64_t udp_sent = 0, udp_received = 0, tcp_sent = 0;  // bytes
  uint64_t accepted = 0, dialed = 0;
  uint64_t events[static_cast<size_t>(Event::Kind::kNameRegained) + 1] = {};
  Histogram exchange_time;
};

// A running node that has the name or ID of a member, and is not admitted for that reason.
struct Duplicate {
  static constexpr Duration kLifetime = 45s;  // after its last report
  static constexpr size_t kCountMax = 64;
  env::Endpoint member, duplicate;
  Instant reported;
};

// Owned by the composition root. Fibers of the node's scheduler only; what suspends says so.
class Pool {
 public:
  virtual ~Pool() = default;

  // The members, as this node knows them.
  virtual const Gossip& gossip() const = 0;
  // Exchanges all that is known with whoever is at these addresses. Returns how many took part;
  // Unavailable, with the reason of each, when none did. Suspends.
  virtual absl::StatusOr<size_t> Join(const std::vector<env::Endpoint>& addresses) = 0;
  // Says good-bye. Returns when the others may know; then the process may end. Suspends.
  virtual absl::Status Leave() = 0;
  // As Gossip::ForceLeave.
  virtual absl::Status ForceLeave(absl::string_view name, bool prune) = 0;
  // Has every member that is up do it. If that would keep one of them from reading another, or if
  // one does not answer, nothing is changed, and its answer says why. Suspends.
  virtual std::vector<KeyAnswer> ChangeKeys(const KeyRequest& request) = 0;

  // This member's own keys, the one in use first.
  virtual const std::vector<std::string>& own_keys() const = 0;
  // Suspends until they are stored. Errors are those of env::Disk.
  virtual absl::Status ReplaceKeys(std::vector<std::string> keys) = 0;
  // As Gossip::Update.
  virtual absl::Status Update(Profile profile) = 0;
  // Refuses every KeyRequest, so that a key which is being retired cannot fetch its successor.
  bool keys_locked = false;
  Traffic traffic;
  // By name. Only servers and the member itself learn of them. May hold expired ones.
  std::map<std::string, Duplicate> duplicates;
  // Adds one or renews it, within the limit. Returns whether it is new.
  bool NoteDuplicate(const std::string& name, const Duplicate& duplicate) {
    std::erase_if(duplicates, [&](const auto& each) {
      return duplicate.reported > each.second.reported + Duplicate::kLifetime;
    });
    if (duplicates.size() >= Duplicate::kCountMax && !duplicates.contains(name)) return false;
    return duplicates.insert_or_assign(name, duplicate).second;
  }
};

}  // namespace konsul::gossip

#endif  // KONSUL_CORE_GOSSIP_POOL_H_
