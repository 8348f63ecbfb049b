// The building blocks of commands, against a map and docs/internals/formats/kv.md.
//
//   rows     the tables equal the model, including indexes of changes, triggers and tombstones
//   digest   it covers exactly the writes that reached the tables
//   errors   a failed write or a damaged row fails the command
//   overlay  reads see uncommitted changes, and scans stop when asked
#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "core/state/command.h"
#include "core/state/effects.h"
#include "core/state/level.h"
#include "core/state/meta.h"
#include "core/state/overlay.h"
#include "core/state/rows.h"
#include "core/state/table_info.h"
#include "core/state/tombstones.h"
#include "sim/trials/state/map_tables.h"
#include "sim/trials/state/state_trials.h"

namespace konsul::sim::state_trials {
namespace {

using state::Table;
using Value = std::optional<std::string>;

constexpr std::array kUsed = {Table::kKv, Table::kNodes, Table::kChecks, Table::kCoordinates,
                              Table::kSessions};
// Each change of a session is copied into another table.
constexpr state::Trigger kTrigger = {
    Table::kSessions,
    [](state::Effects& effects, absl::string_view key, std::optional<absl::string_view> value) {
      return effects.Put(Table::kRenewals, key, value.value_or("deleted"));
    }};

std::string BigEndian(uint64_t number) {
  std::string bytes;
  for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(number >> shift);
  return bytes;
}

class Episode {
 public:
  explicit Episode(TrialRun& run) : run_(run) {}

  void Command() {
    index_ += random_.Next() >> (random_.Chance(1, 8) ? 8 : 62) | 1;
    const Contents before = model_;
    const uint64_t changes_before = tombstones_.changes();
    tables_.writes.clear();
    tables_.failing_write = random_.Chance(1, 3) ? static_cast<int>(random_.Below(6)) : -1;
    RollingHash digest;
    state::Effects effects(tables_, Index(index_), tombstones_, {&kTrigger, 1}, digest, {}, pace_);
    const absl::Status status = Operation(effects);
    run_.Expect(status.ok() != tables_.failed, "errors", tables_.failed ? "a" : "no",
                " write failed, and the result is ", status.ToString());
    if (std::exchange(tables_.failed, false)) {
      tables_.rows = model_ = before;
      run_.Expect(tombstones_.Load(tables_).ok(), "errors", "tombstones did not load");
      return;
    }
    run_.Expect(tables_.rows == model_, "rows", "the ", tables_.rows.size(),
                " rows differ from the expected ", model_.size());
    RollingHash expected;
    bool buried = false;
    for (const auto& [place, value] : tables_.writes) {
      expected.Add((value ? 0x100U : 0x200U) + static_cast<uint64_t>(place.first));
      expected.Add(place.second);
      if (value) expected.Add(*value);
      buried |= place.first == Table::kTombstones;
    }
    run_.Expect(digest.value() == expected.value(), "digest", "differs from that of the ",
                tables_.writes.size(), " writes");
    run_.Expect(
        tombstones_.size() == ByAge().size() && buried == (tombstones_.changes() != changes_before),
        "rows", "the tombstones in memory do not follow their table");
  }

  // Rows of a wrong size must be reported, wherever they are.
  void Damage() {
    const auto removal = state::LastRemoval(tables_, Table::kAclRoles);
    const auto initial = state::ReadMetaDigest(tables_);
    run_.Expect(
        removal.ok() && *removal == Index(1) && initial.ok() && *initial == RollingHash().value(),
        "errors", "a missing row was misjudged");
    const std::string key = DrawKey(random_);
    const std::string bytes(random_.Between(7, 17), 'x');
    for (const Place& place : {Place{Table::kTombstones, key}, Place{Table::kMeta, "nodes"},
                               Place{Table::kMeta, "digest"}}) {
      tables_.rows[place] = bytes;
    }
    tables_.failing_write = -1;
    RollingHash digest;
    state::Effects effects(tables_, Index(index_), tombstones_, {}, digest, {}, pace_);
    const bool damaged = bytes.size() != 8;
    run_.Expect(
        absl::IsDataLoss(tombstones_.Load(tables_)) == damaged &&
            absl::IsDataLoss(tombstones_.Remove(effects, key)) == damaged &&
            absl::IsDataLoss(state::LastChange(tables_, Table::kNodes).status()) == damaged &&
            state::ReadMetaDigest(tables_).ok() == (bytes.size() == 16),
        "errors", "a row of ", bytes.size(), " bytes was misjudged");
  }

 private:
  Place DrawPlace() {
    const Table table = kUsed[random_.Below(kUsed.size())];
    const bool owned = state::InfoOf(table).owner != Table::kNone || random_.Chance(1, 4);
    return {table, DrawKey(random_).substr(0, 2) + (owned ? '\0' + DrawKey(random_) : "")};
  }
  Value DrawValue() { return random_.Chance(1, 3) ? Value() : DrawKey(random_, 0); }

  static void Set(Contents& rows, const Place& place, const Value& value) {
    if (value) rows[place] = *value;
    if (!value) rows.erase(place);
  }
  void ModelWrite(const Place& place, const Value& value) {
    Set(model_, place, value);
    const state::TableInfo& info = state::InfoOf(place.first);
    for (const absl::string_view name : {info.changed, value ? "" : info.removed}) {
      if (!name.empty()) model_[{Table::kMeta, std::string(name)}] = BigEndian(index_);
    }
    if (place.first == kTrigger.table)
      model_[{Table::kRenewals, place.second}] = value.value_or("deleted");
  }
  std::set<std::pair<std::string, std::string>> ByAge() const {
    std::set<std::pair<std::string, std::string>> found;
    for (const auto& [place, index] : model_) {
      if (place.first == Table::kTombstones) found.emplace(index, place.second);
    }
    return found;
  }
  void ModelBury(const std::string& key) {
    model_[{Table::kTombstones, key}] = BigEndian(index_);
    const auto by_age = ByAge();
    if (by_age.size() <= limit_) return;
    model_.erase({Table::kTombstones, by_age.begin()->second});
    model_[{Table::kMeta, "kv.dropped"}] = by_age.begin()->first;
  }

  absl::Status Operation(state::Effects& effects) {
    const uint64_t choice = random_.Below(12);
    const Place place = DrawPlace();
    const std::string key = DrawKey(random_);
    run_.Note("operation ", choice, " at index ", index_, ", failing write ",
              tables_.failing_write);
    if (choice < 5) {
      const Value value = DrawValue();
      ModelWrite(place, value);
      return value ? effects.Put(place.first, place.second, *value)
                   : effects.Delete(place.first, place.second);
    }
    if (choice < 7) {
      if (model_.erase({Table::kTombstones, key}) > 0 || choice == 5) {
        return tombstones_.Remove(effects, key);
      }
      ModelBury(key);
      return tombstones_.Add(effects, key);
    }
    if (choice == 7) return DeleteTree(effects);
    if (choice == 8) return DeleteNode(effects, key.substr(0, 2));
    return choice == 9 ? RaiseLevel(effects) : UseOverlay(effects);
  }

  absl::Status DeleteTree(state::Effects& effects) {
    state::Tombstones::Many many(tombstones_);
    const uint64_t count = random_.Below(limit_ + 3);
    for (uint64_t i = 0; i < count; ++i) {
      const std::string key = absl::StrCat("tree", index_, "/", i);
      ModelBury(key);
      many.Add(key);
    }
    const absl::Status status = many.Finish(effects);
    const size_t writes_max = 3 * std::min(count, limit_) + (count > limit_ ? 1 : 0);
    run_.Expect(tables_.writes.size() <= writes_max, "rows", count, " tombstones took ",
                tables_.writes.size(), " writes");
    return status;
  }

  absl::Status DeleteNode(state::Effects& effects, const std::string& node) {
    for (const auto& [place, value] : Contents(model_)) {
      const bool owned = place.first == Table::kChecks || place.first == Table::kCoordinates;
      if (owned && absl::StartsWith(place.second, node + '\0')) ModelWrite(place, std::nullopt);
    }
    return state::DeleteOwned(effects, Table::kNodes, node);
  }

  absl::Status RaiseLevel(state::Effects& effects) {
    const state::RaiseLevel raise{random_.Below(4)};
    const std::string bytes = state::EncodeCommand(raise);
    const std::string head = bytes.substr(0, 4) + "KRST";
    const size_t length = random_.Below(head.size() + 2);
    run_.Expect(!state::IsLongCommand(bytes) &&
                    state::IsLongCommand(head.substr(0, length)) == (length >= head.size()),
                "errors", "a command of ", length, " bytes was misjudged");
    const Place place{Table::kMeta, "level"};
    const bool higher =
        BigEndian(raise.level) > (model_.contains(place) ? model_[place] : BigEndian(0));
    if (higher) model_[place] = BigEndian(raise.level);
    const state::OutcomeOr outcome = state::Apply(effects, raise);
    run_.Expect(!outcome.ok() || outcome->success == higher, "rows", "raising the level to ",
                raise.level, higher ? " failed" : " succeeded");
    return outcome.status();
  }

  absl::Status UseOverlay(state::Effects& effects) {
    state::Overlay overlay(tables_);
    MapTables expected;
    expected.rows = model_;
    std::set<Place> touched;
    for (uint64_t n = random_.Below(16); n > 0; --n) {
      const Place place = DrawPlace();
      const Value value = DrawValue();
      const absl::Status status = value ? overlay.Put(place.first, place.second, *value)
                                        : overlay.Delete(place.first, place.second);
      Set(expected.rows, place, value);
      touched.insert(place);
      const Place probe = random_.Chance(1, 3) ? place : DrawPlace();
      const uint64_t most = random_.Between(1, 8);
      const auto scan = [&](const state::ReadTxn& txn) {
        std::vector<std::string> seen;
        txn.Scan(probe.first, probe.second, [&](absl::string_view key, absl::string_view row) {
          seen.push_back(absl::StrCat(key, "=", row));
          return seen.size() < most;
        });
        return seen;
      };
      run_.Expect(
          status.ok() && scan(overlay) == scan(expected) &&
              overlay.Get(probe.first, probe.second) == expected.Get(probe.first, probe.second),
          "overlay", "a read after ", touched.size(), " changes differs from the model");
    }
    run_.Expect(overlay.empty() == touched.empty(), "overlay", "misreports being empty");
    model_ = expected.rows;
    const absl::Status status = overlay.ApplyTo(effects);
    size_t turns = 0;
    state::Pace pace(1, [&] { return ++turns, absl::OkStatus(); });
    overlay.Clear(pace);
    run_.Expect(overlay.empty() && turns == touched.size(), "overlay", "clearing ", touched.size(),
                " changes counted ", turns);
    return status;
  }

  TrialRun& run_;
  env::Random& random_ = run_.random();
  const uint64_t limit_ = random_.Between(1, 5);
  MapTables tables_;
  state::Tombstones tombstones_{limit_};
  state::Pace pace_;
  Contents model_;
  uint64_t index_ = 1;
};

}  // namespace

void Commands(TrialRun& run) {
  for (int episode = 0; episode < 60 && run.ok(); ++episode) {
    Episode commands(run);
    for (int step = 0; step < 50 && run.ok(); ++step) commands.Command();
    commands.Damage();
  }
}

}  // namespace konsul::sim::state_trials
