#include "sim/checkers/costs.h"

#include "absl/strings/str_cat.h"

namespace konsul::checkers {

void Costs::Report(const std::string& server, const Turn& turn) {
  findings_.Report("costs", absl::StrCat(server, "'s fiber \"", turn.fiber, "\" read or wrote ",
                                         turn.rows, " rows in one turn, a cost of ", turn.cost,
                                         ", not at most ", turn.cost_max));
}

void Costs::OnLongSlice(const std::string& server, const std::string& task, uint64_t allocations) {
  findings_.Report(
      "costs", absl::StrCat(server, "'s task \"", task, "\" made ", allocations,
                            " allocations in one time slice, not at most ", kSliceAllocationsMax));
}

void Costs::Report(const std::string& server, const char* what, const ClientMemory& memory) {
  findings_.Report("costs", absl::StrCat(server, " holds ", memory.bytes, " bytes for ", what,
                                         ", not at most ", memory.bytes_max));
}

}  // namespace konsul::checkers
