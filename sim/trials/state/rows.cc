// Reading many rows, and naming them.
//
//   iteration  TableRows returns every row once, reading ahead in full but bounded batches
//   pacing     a transaction yields once per turn's worth of rows, and stops after a cancellation
//   names      a name is valid exactly if it is within the limits of docs/reference/limits.md
#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "core/state/keys.h"
#include "core/state/pace.h"
#include "core/state/table_info.h"
#include "core/state/table_rows.h"
#include "sim/trials/state/map_tables.h"
#include "sim/trials/state/state_trials.h"

namespace konsul::sim::state_trials {
namespace {

using state::Table;

void Iterate(TrialRun& run) {
  constexpr size_t kRowsAhead = 128;
  constexpr size_t kBytesAhead = 64 << 10;
  env::Random& random = run.random();
  auto owned = std::make_unique<MapTables>();
  MapTables& tables = *owned;
  for (int filled = 0; filled < 3; ++filled) {
    const auto table =
        static_cast<Table>(random.Chance(1, 3) ? state::kTableCount - 1 : random.Below(4));
    const size_t size = random.Chance(1, 2) ? random.Below(3) : random.Chance(1, 2) ? 2048 : 1996;
    for (uint64_t i = random.Below(300); i > 0; --i) {
      tables.rows[{table, absl::StrCat(999 + i)}] = std::string(size, static_cast<char>(i));
    }
  }
  state::TableRows rows(std::move(owned));
  state::Row row;
  size_t returned = 0;
  size_t batch_rows = 0;
  size_t batch_bytes = 0;
  for (auto it = tables.rows.begin(); it != tables.rows.end() && run.ok(); ++it) {
    if (!run.Expect(
            *rows.Next(row) && Place(row.table, row.key) == it->first && row.value == it->second,
            "iteration", "row ", returned, " is missing or wrong")) {
      return;
    }
    batch_bytes += row.value.size();
    const auto next = std::next(it);
    const bool ends = ++batch_rows == kRowsAhead || batch_bytes >= kBytesAhead ||
                      next == tables.rows.end() || next->first.first != row.table;
    run.Expect(ends == (++returned == tables.visited), "iteration", "a batch of ", batch_rows,
               " rows and ", batch_bytes, " bytes ", ends ? "goes on" : "ends early");
    if (ends) batch_rows = batch_bytes = 0;
  }
  run.Expect(!run.ok() || !*rows.Next(row), "iteration", "goes on after the last row");
}

void Pace(TrialRun& run) {
  env::Random& random = run.random();
  const size_t per_turn = random.Between(1, 6);
  const size_t cancelled_at = random.Between(1, 12);
  size_t yields = 0;
  state::Pace pace(per_turn, [&] {
    return ++yields == cancelled_at ? absl::CancelledError() : absl::OkStatus();
  });
  auto owned = std::make_unique<MapTables>();
  MapTables& tables = *owned;
  state::PacedTxn txn(tables, pace);
  const state::PacedTables frozen(std::move(owned), pace);
  size_t due = 0;
  size_t cost = 0;
  // Returns whether the work may go on.
  const auto charge = [&](size_t rows) {
    if (due < cancelled_at && (cost += rows) >= per_turn) {
      ++due;
      cost = 0;
    }
    return due < cancelled_at;
  };
  for (int step = 0; step < 25 && run.ok(); ++step) {
    const state::ReadTxn& read =
        random.Chance(1, 2) ? static_cast<const state::ReadTxn&>(txn) : frozen;
    const std::string key = DrawKey(random);
    const uint64_t choice = random.Below(7);
    const size_t size = random.Below(3) * 4096;
    bool right = true;
    if (choice < 2) {
      right = txn.Put(Table::kKv, key, std::string(size, 'x')).ok() == charge(1 + size / 4096);
    } else if (choice == 2) {
      right = txn.Delete(Table::kKv, key).ok() == charge(1);
    } else if (choice == 3) {
      right = read.Get(Table::kKv, key) == tables.Get(Table::kKv, key);
      charge(1 + tables.Get(Table::kKv, key).value_or("").size() / 4096);
    } else if (choice == 4) {
      right = pace.GiveWay().ok() == charge(per_turn);
    } else {
      const uint64_t most = random.Between(1, 4);
      size_t expected = 0;
      for (const auto& [place, value] : tables.rows) {
        if (!charge(1 + value.size() / 4096) || ++expected == most) break;
      }
      size_t seen = 0;
      read.Scan(Table::kKv, "",
                [&](absl::string_view, absl::string_view) { return ++seen < most; });
      right = seen == expected;
    }
    run.Expect(right && txn.Commit().ok() == (due < cancelled_at), "pacing", "operation ", choice,
               " has the wrong result after ", due, " turns; turn ", cancelled_at, " is cancelled");
    run.Expect(yields == due && pace.gave_way() == (due > 0), "pacing", yields, " turns, expected ",
               due);
  }
  run.Expect(state::Pace().GiveWay().ok(), "pacing", "an unpaced transaction was cancelled");
}

void Names(TrialRun& run) {
  constexpr size_t kTogetherMax = state::TableStore::kMaxKeySize - 2;
  env::Random& random = run.random();
  const auto draw = [&](size_t limit) {
    std::string name(random.Chance(1, 2) ? random.Below(4) : limit + random.Below(3) - 1, 'N');
    if (!name.empty() && random.Chance(1, 8)) name[random.Below(name.size())] = '\0';
    return name;
  };
  const auto valid = [](const std::string& name, size_t limit) {
    return !name.empty() && name.size() <= limit && name.find('\0') == std::string::npos;
  };
  const std::string node = draw(state::kNodeNameMax);
  const std::string check = draw(state::kCheckIdMax);
  const std::string service = draw(kTogetherMax - node.size() - check.size());
  const bool fits = valid(node, state::kNodeNameMax) &&
                    node.size() + service.size() + check.size() <= kTogetherMax;
  run.Expect(state::ValidateServiceCheck(node, service, check).ok() ==
                     (fits && valid(check, state::kCheckIdMax)) &&
                 state::ValidateService(node, service, check).ok() ==
                     (fits && valid(service, kTogetherMax) && valid(check, kTogetherMax)),
             "names", "misjudged names of ", node.size(), ", ", service.size(), " and ",
             check.size(), " bytes");
}

}  // namespace

void Rows(TrialRun& run) {
  for (int i = 0; i < 12 && run.ok(); ++i) Iterate(run);
  for (int i = 0; i < 100; ++i) Pace(run);
  for (int i = 0; i < 500; ++i) Names(run);
}

}  // namespace konsul::sim::state_trials
