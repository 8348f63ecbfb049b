#include "sim/checkers/stream_completeness.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"

namespace konsul::checkers {
namespace {

constexpr char kOracle[] = "stream-completeness";

std::string Show(const std::optional<std::string>& row) {
  return row ? row->substr(0, 60) : "(deleted)";
}

// The first key about which the two differ.
std::string Difference(const StreamCompleteness::Changes& told,
                       const StreamCompleteness::Changes& truth) {
  for (const auto& [key, row] : truth) {
    const auto it = told.find(key);
    if (it == told.end()) return absl::StrCat("nothing of ", key, " = ", Show(row));
    if (it->second != row)
      return absl::StrCat(key, " = ", Show(it->second), " and not ", Show(row));
  }
  for (const auto& [key, row] : told) {
    if (!truth.contains(key)) return absl::StrCat(key, " = ", Show(row), ", which nobody made");
  }
  return "";
}

}  // namespace

size_t StreamCompleteness::Add(std::vector<std::string> prefixes, bool coalesce) {
  streamers_.push_back({std::move(prefixes), coalesce, 0, 0});
  return streamers_.size() - 1;
}

void StreamCompleteness::OnCommitted(uint64_t index, const Changes& changes) {
  committed_ = index;
  if (!changes.empty()) history_[index] = changes;
}

void StreamCompleteness::OnServerBegins(const std::string& server, uint64_t index) {
  uint64_t& begins = begins_[server];
  begins = std::max(begins, index);
}

uint64_t StreamCompleteness::Begins(const std::string& node) const {
  uint64_t latest = restored_;
  for (const auto& [server, index] : begins_) {
    if (server == node || through_agents_) latest = std::max(latest, index);
  }
  return latest;
}

bool StreamCompleteness::Concerns(const Streamer& streamer, const std::string& key) {
  return std::any_of(streamer.prefixes.begin(), streamer.prefixes.end(),
                     [&](const std::string& prefix) { return absl::StartsWith(key, prefix); });
}

uint64_t StreamCompleteness::FirstConcern(const Streamer& streamer, uint64_t after,
                                          uint64_t upto) const {
  for (auto it = history_.upper_bound(after); it != history_.end() && it->first <= upto; ++it) {
    for (const auto& [key, row] : it->second) {
      if (Concerns(streamer, key)) return it->first;
    }
  }
  return 0;
}

bool StreamCompleteness::CameAndWent(const Streamer& streamer, const std::string& key,
                                     uint64_t upto) const {
  const auto exists_at = [&](uint64_t index) {
    for (auto it = std::reverse_iterator(history_.upper_bound(index)); it != history_.rend();
         ++it) {
      if (const auto row = it->second.find(key); row != it->second.end())
        return row->second.has_value();
    }
    return false;
  };
  return restricted_ && absl::StartsWith(key, "services:") && !exists_at(upto) &&
         !exists_at(streamer.position);
}

uint64_t StreamCompleteness::FirstMissing(const Streamer& streamer, uint64_t upto) const {
  for (auto it = history_.upper_bound(streamer.position); it != history_.end() && it->first <= upto;
       ++it) {
    for (const auto& [key, row] : it->second) {
      if (Concerns(streamer, key) && !CameAndWent(streamer, key, upto)) return it->first;
    }
  }
  return 0;
}

void StreamCompleteness::Report(size_t streamer, const std::string& server,
                                const std::string& what) {
  const Streamer& s = streamers_[streamer];
  findings_.Report(
      kOracle, absl::StrCat("streamer ", streamer, " of ", absl::StrJoin(s.prefixes, " and "),
                            ", who is at index ", s.position, ", was told by ", server, " ", what));
}

void StreamCompleteness::OnState(size_t streamer, const std::string& server, uint64_t index,
                                 const Rows& rows) {
  Streamer& s = streamers_[streamer];
  Changes truth;
  for (auto it = history_.begin(); it != history_.end() && it->first <= index; ++it) {
    for (const auto& [key, row] : it->second) {
      if (!Concerns(s, key)) continue;
      if (row) {
        truth[key] = row;
      } else {
        truth.erase(key);
      }
    }
  }
  const std::string difference = Difference(Changes(rows.begin(), rows.end()), truth);
  if (s.position != 0) {
    Report(streamer, server, absl::StrCat("the state, of index ", index, ", without asking"));
  } else if (index > committed_ || index < s.seen) {
    Report(streamer, server,
           absl::StrCat("the state of index ", index, ", when ", s.seen, " was known and ",
                        committed_, " committed"));
  } else if (!difference.empty()) {
    Report(streamer, server, absl::StrCat("as the state of index ", index, " ", difference));
  }
  s.position = index;
  s.seen = std::max(s.seen, index);
}

void StreamCompleteness::OnChanges(size_t streamer, const std::string& server, uint64_t index,
                                   const Changes& changes) {
  Streamer& s = streamers_[streamer];
  const uint64_t first = FirstConcern(s, s.position, committed_);
  Changes truth;
  if (index > s.position) {
    for (auto it = history_.upper_bound(s.position); it != history_.end() && it->first <= index;
         ++it) {
      for (const auto& [key, row] : it->second) {
        if (Concerns(s, key)) truth[key] = row;
      }
    }
  }
  std::erase_if(truth, [&](const auto& each) {
    return !changes.contains(each.first) && CameAndWent(s, each.first, index);
  });
  const std::string difference = Difference(changes, truth);
  if (s.position == 0) {
    Report(streamer, server, absl::StrCat("changes of index ", index, " before the state"));
  } else if (index <= s.position) {
    Report(streamer, server, absl::StrCat("changes of index ", index, " again"));
  } else if (index > committed_) {
    Report(streamer, server, absl::StrCat("changes of index ", index, ", which is not committed"));
  } else if (FirstConcern(s, index - 1, index) == 0) {
    Report(streamer, server, absl::StrCat("changes of index ", index, ", which has none for it"));
  } else if (!s.coalesce && index != first) {
    Report(streamer, server, absl::StrCat("changes of index ", index, " without those of ", first));
  } else if (!difference.empty()) {
    Report(streamer, server, absl::StrCat("as of index ", index, " ", difference));
  }
  s.position = std::max(s.position, index);
  s.seen = std::max(s.seen, s.position);
}

void StreamCompleteness::OnProgress(size_t streamer, const std::string& server, uint64_t index) {
  Streamer& s = streamers_[streamer];
  const uint64_t missing = FirstMissing(s, index);
  if (s.position == 0 || index <= s.position || index > committed_) {
    Report(streamer, server,
           absl::StrCat("that it knows everything up to ", index, ", when ", committed_,
                        " is committed"));
  } else if (missing != 0) {
    Report(streamer, server,
           absl::StrCat("that it knows everything up to ", index, ", but not of the changes of ",
                        missing));
  }
  s.position = std::max(s.position, index);
  s.seen = std::max(s.seen, s.position);
}

bool StreamCompleteness::LosesRange(const Streamer& streamer, uint64_t index) const {
  const auto [first, last] = ranges_.equal_range(index);
  for (auto it = first; it != last; ++it) {
    for (const std::string& prefix : streamer.prefixes) {
      if (absl::StartsWith(prefix, it->second) || absl::StartsWith(it->second, prefix)) return true;
    }
  }
  return false;
}

size_t StreamCompleteness::ChangesSince(uint64_t index) const {
  // Servers keep a range as a change of its own.
  auto since = static_cast<size_t>(std::distance(ranges_.lower_bound(index), ranges_.end()));
  for (auto it = history_.lower_bound(index); it != history_.end(); ++it) {
    since += it->second.size();
  }
  return since;
}

void StreamCompleteness::OnBeginsAnew(size_t streamer, const std::string& server) {
  Streamer& s = streamers_[streamer];
  const uint64_t begins = Begins(server);
  const size_t since = ChangesSince(s.position + 1);
  if (s.position != 0 && s.position >= begins && since <= kept_ && !restricted_) {
    Report(streamer, server,
           absl::StrCat("the state again, though it begins with ", begins, " and only ", since,
                        " changes came since"));
  }
  s.position = 0;
}

void StreamCompleteness::OnTooLate(size_t streamer, const std::string& server, uint64_t oldest) {
  Streamer& s = streamers_[streamer];
  // That the server cannot have pushed out yet, if it has the rest.
  const size_t since = ChangesSince(oldest);
  const uint64_t begins = Begins(server);
  if (oldest <= s.position) {
    Report(streamer, server, absl::StrCat("that this is too late for ", oldest));
  } else if (oldest > begins && since <= kept_ && !LosesRange(s, oldest)) {
    Report(streamer, server,
           absl::StrCat("that nothing is known before ", oldest, ", though it begins with ", begins,
                        " and only ", since, " changes came since"));
  }
  s.position = 0;
}

std::string StreamCompleteness::WhoIsBehind() const {
  for (size_t i = 0; i < streamers_.size(); ++i) {
    const Streamer& s = streamers_[i];
    const uint64_t missing = FirstMissing(s, committed_);
    if (s.position != 0 && missing == 0) continue;
    return absl::StrCat("streamer ", i, " of ", absl::StrJoin(s.prefixes, " and "),
                        ", who is at index ", s.position, ", does not know of the changes of ",
                        missing);
  }
  return "";
}

}  // namespace konsul::checkers
