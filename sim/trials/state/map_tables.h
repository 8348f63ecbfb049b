// Tables in a map that record every write, can fail one, and keep large values only for as long as
// ReadTxn promises. Nothing suspends.
#ifndef KONSUL_SIM_TRIALS_STATE_MAP_TABLES_H_
#define KONSUL_SIM_TRIALS_STATE_MAP_TABLES_H_

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/state/pace.h"
#include "core/state/table_store.h"

namespace konsul::sim::state_trials {

using Place = std::pair<state::Table, std::string>;
using Contents = std::map<Place, std::string>;

class MapTables final : public state::WriteTxn {
 public:
  using Visit = std::function<bool(absl::string_view, absl::string_view)>;

  std::optional<absl::string_view> Get(state::Table table, absl::string_view key) const override {
    const auto it = rows.find({table, std::string(key)});
    return it == rows.end() ? std::nullopt : std::optional<absl::string_view>(it->second);
  }
  void Scan(state::Table table, absl::string_view from, const Visit& visit) const override {
    ++scans;
    for (auto it = rows.lower_bound({table, std::string(from)});
         it != rows.end() && it->first.first == table; ++it) {
      ++visited;
      const bool large = it->first.second.size() + it->second.size() > kSmallRowBytes;
      const bool more = visit(it->first.second, large ? lent_ = it->second : it->second);
      lent_.assign(lent_.size(), '?');
      if (!more) return;
    }
  }
  absl::Status Put(state::Table table, absl::string_view key, absl::string_view value) override {
    return Write({table, std::string(key)}, std::string(value));
  }
  absl::Status Delete(state::Table table, absl::string_view key) override {
    return Write({table, std::string(key)}, std::nullopt);
  }
  absl::Status Commit() override { return absl::OkStatus(); }

  Contents rows;
  std::vector<std::pair<Place, std::optional<std::string>>> writes;
  int failing_write = -1;  // counts down; only this one fails
  bool failed = false;
  mutable size_t scans = 0;
  mutable size_t visited = 0;

 private:
  absl::Status Write(const Place& place, const std::optional<std::string>& value) {
    if (failing_write-- == 0) {
      failed = true;
      return absl::ResourceExhaustedError("the tables are full");
    }
    writes.emplace_back(place, value);
    if (value) rows[place] = *value;
    if (!value) rows.erase(place);
    return absl::OkStatus();
  }

  mutable std::string lent_;
};

}  // namespace konsul::sim::state_trials

#endif  // KONSUL_SIM_TRIALS_STATE_MAP_TABLES_H_
