// Keys and names in experiment files that belong to the program that runs them: its workloads and
// its invariants. The parser is told which there are.
#ifndef KONSUL_CHAOS_VOCABULARY_H_
#define KONSUL_CHAOS_VOCABULARY_H_

#include <cstdint>
#include <string>
#include <vector>

namespace konsul::chaos {

// A number in the items of `workload`; 0 when an item does not say it.
struct Setting {
  enum class Kind {
    kCount,
    kFlag,  // 0 or 1; a truth value in the file
  };
  std::string name;
  Kind kind = Kind::kCount;
  uint64_t most = 1000;
};

// A `type` of item that has no key-value clients, and whose `setting` defaults to `usual`.
struct OwnType {
  std::string name;
  Setting setting;
  uint64_t usual = 1;
};

struct Experiment;

struct Vocabulary {
  std::vector<Setting> settings;
  std::vector<std::string> invariants;  // empty: any name will do
  std::vector<OwnType> types = {};
  // Why the workloads of a valid experiment cannot run together; empty if they can. May be null.
  std::string (*conflict)(const Experiment&) = nullptr;
  // What is wrong with a script; empty if nothing is. May be null.
  std::string (*check_script)(const std::string&) = nullptr;
};

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_VOCABULARY_H_
