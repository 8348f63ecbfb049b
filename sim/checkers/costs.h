// No client takes from a server what the others need (docs/reference/limits.md). Counted in rows
// and bytes, not in time, since none passes in the simulator while a server computes:
//
//   turns   between two moments in which other fibers run, those that send heartbeats among them,
//           nobody reads and writes more rows than the server gives a turn
//   slices  nor does anybody allocate more often than a time slice allows
//   memory  what is held for requests, and for answers that clients have not taken, has its limits
//
// Does not check: work that neither needs tables nor allocates, memory that is in neither account,
// and a server that loads its tables, which serves nobody yet. That nothing is held for clients
// that have gone is seen at the end of a run (resources.h).
#ifndef KONSUL_SIM_CHECKERS_COSTS_H_
#define KONSUL_SIM_CHECKERS_COSTS_H_

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/checkers/findings.h"
#include "sim/checkers/server_oracle.h"

namespace konsul::checkers {

// What a fiber has done in the tables since others could run.
struct Turn {
  std::string fiber;
  uint64_t cost_max = 0;
  uint64_t cost = 0;     // rows, of which a large one counts as several (core/state/pace.h)
  uint64_t largest = 0;  // of one row, which may be the one that goes beyond the limit
  uint64_t rows = 0;

  void Add(uint64_t row_cost) {
    ++rows;
    cost += row_cost;
    largest = std::max(largest, row_cost);
  }
};

// One of a server's accounts of what it holds for clients.
struct ClientMemory {
  uint64_t bytes = 0;
  uint64_t bytes_max = 0;
};

class Costs final : public ServerOracle {
 public:
  // The work around an allocation takes about 0.1 microseconds or more, and a slice may take 10 ms.
  static constexpr uint64_t kSliceAllocationsMax = 100'000;

  explicit Costs(Findings& findings) : findings_(findings) {}
  std::vector<Invariant> invariants() const override { return {{"costs"}}; }

  // A turn is over.
  void OnTurn(const std::string& server, const Turn& turn) {
    if (turn.cost - turn.largest > turn.cost_max) Report(server, turn);
  }
  void OnLongSlice(const std::string& server, const std::string& task, uint64_t allocations);
  // `what` it is held for.
  void OnMemory(const std::string& server, const char* what, const ClientMemory& memory) {
    if (memory.bytes > memory.bytes_max) Report(server, what, memory);
  }

  // Reported as "state-digest": see sim/cluster/measured_tables.h.
  void OnPartialCommit(const std::string& server) {
    findings_.Report("state-digest",
                     server + " committed rows without the applied index and digest");
  }

 private:
  void Report(const std::string& server, const Turn& turn);
  void Report(const std::string& server, const char* what, const ClientMemory& memory);

  Findings& findings_;
};

}  // namespace konsul::checkers

#endif  // KONSUL_SIM_CHECKERS_COSTS_H_
