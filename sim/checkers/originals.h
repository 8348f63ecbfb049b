// A copy never harms its original. From the start of a copy until kAftermath after its end:
//   address   the Raft configuration and the catalog have the original's address for its name
//   holdings  a service, session or lock that the original was seen to have is still there
//
// Does not check an original that something else has harmed since kRecovery before its copy
// started: a copy may take the place of a node that is down. Nor what becomes of the copy.
#ifndef KONSUL_SIM_CHECKERS_ORIGINALS_H_
#define KONSUL_SIM_CHECKERS_ORIGINALS_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "core/base/time.h"
#include "sim/checkers/findings.h"

namespace konsul::checkers {

inline constexpr const char* kOriginalUnharmed = "original-unharmed";

// Times are the world's, and never go back. Nodes go by their names in the experiment.
class Originals {
 public:
  // For gossip to find that the copy is gone, and for the leader to act on it.
  static constexpr Duration kAftermath = 20s;
  // For the same, after another fault.
  static constexpr Duration kRecovery = 15s;

  explicit Originals(Findings& findings) : findings_(findings) {}

  // From now on exactly these nodes have a copy, and these have another fault.
  void OnFaults(Duration now, const std::set<std::string>& copied,
                const std::set<std::string>& harmed);
  // Something other than a fault has harmed the node at `when`, which may be in the past.
  void OnHarm(const std::string& node, Duration when);

  // The number of the copy under which the node is judged now, from 1; 0 if it is not judged.
  uint64_t JudgedCopy(const std::string& node, Duration now) const;
  bool JudgesAny(Duration now) const;

  // What a consistent read has shown. `place` is "the catalog", for example.
  void OnAddress(const std::string& node, Duration now, const std::string& place,
                 const std::string& found, const std::string& own);
  // `what` is "session 1234", for example, and is never reused.
  void OnHolding(const std::string& node, Duration now, const std::string& what, bool present);

  uint64_t addresses_judged() const { return addresses_judged_; }
  uint64_t holdings_judged() const { return holdings_judged_; }

 private:
  struct Node {
    uint64_t copies = 0;
    bool has_copy = false;
    bool has_fault = false;
    Duration copied{};                  // when the latest copy started
    Duration copy_ended{};              // unless has_copy
    Duration harmed = Duration::min();  // for the last time, unless has_fault
    std::set<std::string> holdings;
  };

  void Report(const std::string& node, const std::string& text);

  Findings& findings_;
  std::map<std::string, Node> nodes_;
  uint64_t addresses_judged_ = 0;
  uint64_t holdings_judged_ = 0;
};

}  // namespace konsul::checkers

#endif  // KONSUL_SIM_CHECKERS_ORIGINALS_H_
