// The keys of a list that changed recently, between the versions that were handed to subscribers.
// A value type; nothing suspends.
#ifndef KONSUL_CORE_CLIENT_JOURNAL_H_
#define KONSUL_CORE_CLIENT_JOURNAL_H_

#include <cstddef>
#include <deque>
#include <optional>
#include <set>
#include <string>

#include "absl/strings/string_view.h"

namespace konsul::subscription {

class Journal {
 public:
  // The list is now at `version`. An empty one is ignored.
  void Mark(absl::string_view version);
  // A record was added, changed or removed. Ignored while no version is marked.
  void Note(absl::string_view key);
  // Drops the oldest versions until at most `entries_max` versions and keys are left.
  void Trim(size_t entries_max);

  // Nothing unless exactly this version was marked and is still there: a version that merely lies
  // between two others may belong to another history. Costs as much as it returns.
  std::optional<std::set<std::string>> Since(absl::string_view version) const;
  // Approximate memory use.
  size_t bytes() const { return bytes_; }

 private:
  struct Entry {
    bool is_version;
    std::string text;
  };
  void Append(bool is_version, absl::string_view text);

  std::deque<Entry> entries_;  // the first is a version
  size_t bytes_ = 0;
};

}  // namespace konsul::subscription

#endif  // KONSUL_CORE_CLIENT_JOURNAL_H_
