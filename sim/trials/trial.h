// A trial runs one real component on generated operations and faults, and checks it against a model
// or its contract. Each folder below this one has the trials of one area. `konsul-sim trials` runs
// them; see docs/development/trials.md.
//
// Nothing here suspends. A failed expectation is recorded and the caller continues.
#ifndef KONSUL_SIM_TRIALS_TRIAL_H_
#define KONSUL_SIM_TRIALS_TRIAL_H_

#include <algorithm>
#include <cstdint>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/env/random.h"

namespace konsul::sim {

// One seed of one trial: its inputs and its verdict. Owned by the runner.
class TrialRun {
 public:
  static constexpr size_t kNotesMax = 40;

  TrialRun(uint64_t seed, std::string folder) : seed_(seed), folder_(std::move(folder)) {}

  uint64_t seed() const { return seed_; }
  env::Random& random() { return random_; }
  // An empty real directory for LMDB, which the runner removes.
  const std::string& folder() const { return folder_; }

  // Returns `holds`. The first failure becomes the finding, "oracle: text".
  template <typename... Text>
  bool Expect(bool holds, absl::string_view oracle, const Text&... text) {
    ++checks_;
    if (std::ranges::find(oracles_, oracle) == oracles_.end()) oracles_.emplace_back(oracle);
    if (!holds && ok()) finding_ = absl::StrCat(oracle, ": ", text...);
    return holds;
  }
  // Records an operation. The last kNotesMax before a finding are printed with it.
  template <typename... Text>
  void Note(const Text&... text) {
    if (!ok()) return;
    if (notes_.size() == kNotesMax) notes_.pop_front();
    notes_.push_back(absl::StrCat(text...));
  }

  bool ok() const { return finding_.empty(); }
  const std::string& finding() const { return finding_; }
  const std::deque<std::string>& notes() const { return notes_; }
  uint64_t checks() const { return checks_; }
  // Those that were asked, in the order of their first check.
  const std::vector<std::string>& oracles() const { return oracles_; }

 private:
  uint64_t seed_;
  std::string folder_;
  env::Random random_{seed_};
  uint64_t checks_ = 0;
  std::vector<std::string> oracles_;
  std::string finding_;
  std::deque<std::string> notes_;
};

struct Trial {
  const char* name;            // begins with the area: "raft-steps"
  const char* what;            // one line
  void (*run)(TrialRun& run);  // a pure function of the seed
};

std::vector<Trial> AclTrials();
std::vector<Trial> AgentTrials();
std::vector<Trial> CatalogTrials();
std::vector<Trial> FederationTrials();
std::vector<Trial> GossipTrials();
std::vector<Trial> RaftTrials();
std::vector<Trial> ServerTrials();
std::vector<Trial> StateTrials();
std::vector<Trial> StorageTrials();

}  // namespace konsul::sim

#endif  // KONSUL_SIM_TRIALS_TRIAL_H_
