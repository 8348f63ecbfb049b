// Where checkers put what they find. The run ends at the first finding; those that the same event
// caused as well are kept, because the second one is often the clearer one.
#ifndef KONSUL_SIM_CHECKERS_FINDINGS_H_
#define KONSUL_SIM_CHECKERS_FINDINGS_H_

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace konsul::checkers {

// What an oracle checks, by the name under which it reports.
struct Invariant {
  std::string name;  // "election-safety", as in an experiment's `invariants`
  // Where damage may meet any copy of the data, nobody can promise this.
  bool excused_by_damage = false;
};

// Findings with these names end a run although no invariant was violated.
inline constexpr const char* kAborted = "aborted";
inline constexpr const char* kInconclusive = "inconclusive";

struct Finding {
  std::string oracle;  // the name of an invariant
  std::string text;    // what was promised and what was seen instead
};

// One per run, owned by the runner, outlives the checkers. Simulator thread only.
class Findings {
 public:
  // Reports of this oracle are dropped from now on.
  void Ignore(std::string oracle, std::string why = "") {
    ignored_.emplace(std::move(oracle), std::move(why));
  }
  // With the reasons.
  const std::map<std::string, std::string>& ignored() const { return ignored_; }
  bool Ignores(const std::string& oracle) const { return ignored_.contains(oracle); }

  void Report(std::string oracle, std::string text) {
    if (ignored_.contains(oracle)) return;
    list_.push_back({std::move(oracle), std::move(text)});
  }
  bool empty() const { return list_.empty(); }
  const std::vector<Finding>& list() const { return list_; }

 private:
  std::map<std::string, std::string> ignored_;
  std::vector<Finding> list_;
};

}  // namespace konsul::checkers

#endif  // KONSUL_SIM_CHECKERS_FINDINGS_H_
