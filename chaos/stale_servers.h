// The budget rule for faults that give a server's identity to a disk that lacks what the server has
// promised: a rollback, and a clone once the original is down, because the copy then looks like the
// server at a new address. Raft survives that only while the peers that know better are reachable.
//
// So from such a fault until the server has rejoined, faults may hit either that server or the
// others of its datacenter and the links among them, but not both. A rollback is itself a hit on
// the server. It needs two other servers, as does a clone. Client agents have no such rule.
//
// Owned by the director. Pure.
#ifndef KONSUL_CHAOS_STALE_SERVERS_H_
#define KONSUL_CHAOS_STALE_SERVERS_H_

#include <cstdint>
#include <string>
#include <vector>

#include "chaos/injection.h"
#include "chaos/inventory.h"

namespace konsul::chaos {

// The greatest `restart.rollback`.
inline constexpr Duration kRollbackMax = 60s;

class StaleServers {
 public:
  using Faults = std::vector<const Injection*>;

  // Why `injection` must not begin beside the `running` faults; empty if it may.
  std::string Forbids(const Injection& injection, const Faults& running,
                      const Inventory& inventory) const;
  // For every injection that begins or ends.
  void Begin(const Injection& injection, const Faults& running, const Inventory& inventory);
  void End(uint64_t id);
  // `inventory` must reflect all earlier ends.
  void ReleaseRejoined(const Inventory& inventory);

 private:
  struct Stale {
    uint64_t fault = 0;  // Injection::id
    std::string server;
    std::string datacenter;
    bool ended = false;
    bool hit = false;
    bool peers_hit = false;
    bool has_peers = true;  // enough of them, with committed entries

    void Note(const Injection& injection, const Inventory& inventory);
  };

  // What stale_ becomes if `injection` begins.
  std::vector<Stale> With(const Injection& injection, const Faults& running,
                          const Inventory& inventory) const;

  std::vector<Stale> stale_;
};

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_STALE_SERVERS_H_
