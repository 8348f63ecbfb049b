// The change log and its readers, against the complete history of commits.
//
//   history   the log keeps as many recent commands as its limits allow
//   delivery  a reader gets each matching change once, in order and in bounded batches, or is told
//             that it is too late
//   wake-up   a waiting reader wakes for a matching commit and not for others
#include <algorithm>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "core/fiber/continuation.h"
#include "core/fiber/scheduler.h"
#include "core/state/change_log.h"
#include "core/state/change_reader.h"
#include "sim/trials/state/state_trials.h"

namespace konsul::sim::state_trials {
namespace {

using state::ChangeReader;
using state::Table;
using Found = ChangeReader::Found;
using Row = std::optional<std::string>;
using Change = std::tuple<uint64_t, std::string, Row>;  // index, key, row

constexpr size_t kChangeOverhead = 128;
constexpr size_t kCommandsPerCall = 4096;

size_t Bytes(const std::string& key, const Row& row) {
  return key.size() + (row ? row->size() : 0);
}

struct Command {
  uint64_t index = 0;
  std::map<std::pair<Table, std::string>, Row> rows;
  size_t bytes = 0;
  bool too_large = false;
};

struct Reader {
  Table table;
  std::vector<std::string> prefixes;
  uint64_t position = 0;
  size_t offset = 0;  // changes read of the next command
  bool outdated = false;
  bool may_wake = false;  // began to wait during a transaction
  std::unique_ptr<ChangeReader> real;
  std::unique_ptr<fiber::Continuation> waiting;

  std::vector<Change> Matching(const Command& command) const {
    std::vector<Change> found;
    for (const auto& [place, row] : command.rows) {
      bool matches = prefixes.empty();
      for (const std::string& prefix : prefixes) matches |= absl::StartsWith(place.second, prefix);
      if (matches && place.first == table) found.emplace_back(command.index, place.second, row);
    }
    return found;
  }
};

class Episode {
 public:
  Episode(TrialRun& run, fiber::Scheduler& scheduler, state::ChangeLog::Options options)
      : run_(run), scheduler_(scheduler), options_(options), log_(scheduler, options) {}

  void Mixed() {
    for (int step = 0; step < 25 && run_.ok(); ++step) {
      Transaction();
      for (uint64_t n = random_.Below(6); n > 0; --n) UseReader();
    }
  }

  // More commands than one call may look at, most of them for other readers.
  void LongHistory() {
    for (uint64_t index = 1; index <= 3 * kCommandsPerCall; ++index) {
      log_.Begin(Index(index));
      pending_.push_back({.index = index});
      Note(Table::kKv, index == kCommandsPerCall + 9 ? "a" : "b", "");
      log_.End(pace_);
    }
    Publish(3 * kCommandsPerCall);
    Reader& reader = AddReader(Table::kKv, {"a"}, 0);
    for (int call = 0; call < 4; ++call) Read(reader, 1 << 20, true);
  }

 private:
  Table DrawTable() { return random_.Chance(4, 5) ? Table::kKv : Table::kServiceNames; }

  void Note(Table table, const std::string& key, const Row& row) {
    log_.Note(table, key, row ? std::optional<absl::string_view>(*row) : std::nullopt);
    if (table == Table::kMeta) return;  // is not streamed
    Command& command = pending_.back();
    command.rows[{table, key}] = row;
    command.bytes = 0;
    for (const auto& [at, each] : command.rows)
      command.bytes += kChangeOverhead + Bytes(at.second, each);
    command.too_large |=
        command.bytes > options_.bytes_max || command.rows.size() > options_.changes_max;
  }

  void Transaction() {
    uint64_t index = end_;
    for (uint64_t commands = random_.Between(1, 3); commands > 0; --commands) {
      index += random_.Between(1, 2);
      log_.Begin(Index(index));
      pending_.push_back({.index = index});
      for (uint64_t n = random_.Below(random_.Chance(1, 8) ? 12 : 4); n > 0; --n) {
        Note(random_.Chance(1, 8) ? Table::kMeta : DrawTable(), DrawKey(random_),
             random_.Chance(1, 4)
                 ? Row()
                 : std::string(random_.Below(3) + (random_.Chance(1, 8) ? kChangeOverhead : 0),
                               'x'));
        if (random_.Chance(1, 4)) UseReader();
      }
      if (random_.Chance(1, 12)) return Abandon();
      size_t turns = 0;
      state::Pace pace(1, [&] { return ++turns, absl::OkStatus(); });
      log_.End(pace);
      run_.Expect(pending_.back().too_large || turns == pending_.back().rows.size(), "history",
                  "ending a command counted ", turns, " of its rows");
      if (random_.Chance(1, 4)) UseReader();
    }
    Publish(index + random_.Below(2));
  }

  void Abandon() {
    pending_.clear();
    const bool restart = random_.Chance(1, 2);
    const uint64_t applied = end_ + random_.Below(3) - std::min<uint64_t>(end_, 1);
    run_.Note(restart ? "restart at " : "discard, not ", applied);
    restart ? log_.Restart(Index(applied)) : log_.Discard();
    for (Reader& reader : readers_) {
      reader.may_wake = false;
      reader.outdated |= restart && applied < end_;
      if (!restart || !reader.waiting) continue;
      run_.Expect(reader.waiting->woken(), "wake-up", "a restart left a reader waiting");
    }
    if (!restart) return;
    history_.clear();
    floor_ = end_ = applied;
  }

  void Publish(uint64_t applied) {
    std::vector<Reader*> asleep;
    for (Reader& reader : readers_) {
      if (reader.waiting && !reader.waiting->woken()) asleep.push_back(&reader);
    }
    run_.Note("publish ", applied);
    log_.Publish(Index(applied));
    end_ = applied;
    for (Command& command : std::exchange(pending_, {})) {
      if (!command.rows.empty()) history_.push_back(std::move(command));
    }
    for (Reader* reader : asleep) CheckWakeUp(*reader);
    size_t bytes = 0;
    size_t changes = 0;
    for (auto it = history_.rbegin(); it != history_.rend() && it->index > floor_; ++it) {
      changes += it->rows.size();
      if (it->too_large || bytes + it->bytes > options_.bytes_max ||
          changes > options_.changes_max) {
        floor_ = it->index;
      } else {
        bytes += it->bytes;
      }
    }
    run_.Expect(log_.floor().value == floor_ && log_.end().value == end_ && log_.bytes() == bytes,
                "history", "has ", log_.bytes(), " bytes after ", log_.floor().value, ", expected ",
                bytes, " after ", floor_);
  }

  // The commands after `index`, including those that the log has dropped.
  absl::Span<const Command> After(uint64_t index) const {
    const auto first = std::partition_point(history_.begin(), history_.end(),
                                            [&](const Command& c) { return c.index <= index; });
    return absl::MakeSpan(history_).subspan(static_cast<size_t>(first - history_.begin()));
  }

  void CheckWakeUp(Reader& reader) {
    uint64_t position = std::max(reader.position, end_);
    bool due = false;
    for (const Command& command : After(reader.position)) {
      if (due || reader.Matching(command).empty()) continue;
      due = true;
      position = command.index - 1;
    }
    const bool woken = reader.waiting->woken();
    run_.Expect(woken == due || (woken && reader.may_wake), "wake-up",
                woken ? "a reader woke without a change" : "a reader missed a change");
    const uint64_t actual = reader.real->position().value;
    run_.Expect(actual <= position && actual >= (reader.may_wake ? reader.position : position),
                "wake-up", "the reader is at ", actual, ", expected ", position);
    reader.position = actual;
    reader.may_wake = false;
  }

  Reader& AddReader(Table table, const std::vector<std::string>& prefixes, uint64_t position) {
    Reader& reader = readers_.emplace_back(Reader{table, prefixes, position});
    reader.real = std::make_unique<ChangeReader>(log_, table, state::DistinctPrefixes(prefixes),
                                                 Index(position));
    return reader;
  }

  void UseReader() {
    if (readers_.size() < 4) {
      std::vector<std::string> prefixes(random_.Below(4));
      for (std::string& prefix : prefixes) prefix = DrawKey(random_);
      AddReader(DrawTable(), prefixes, random_.Between(floor_ - (floor_ > 0 ? 1 : 0), end_ + 3));
    }
    const auto it = std::next(readers_.begin(), static_cast<int>(random_.Below(readers_.size())));
    Reader& reader = *it;
    if (reader.waiting) {
      if (!reader.waiting->woken() && random_.Chance(3, 4)) return;
      if (random_.Chance(1, 8)) return void(readers_.erase(it));
      reader.real->StopWaiting();
      run_.Expect(reader.waiting->woken(), "wake-up", "a reader that stopped is still listed");
      reader.waiting.reset();
    }
    Found found = Found::kChanges;
    for (uint64_t n = random_.Between(1, 8); n > 0 && found == Found::kChanges; --n) {
      const bool small = random_.Chance(1, 2);
      found =
          Read(reader, small ? random_.Below(8) : random_.Between(129, 140), random_.Chance(1, 2));
    }
    if (found == Found::kTooLate) readers_.erase(it);
    if (found != Found::kNothing) return;
    reader.waiting = std::make_unique<fiber::Continuation>(scheduler_);
    reader.real->Wait(*reader.waiting);
    reader.may_wake = std::any_of(pending_.begin(), pending_.end(),
                                  [](const Command& command) { return !command.rows.empty(); });
  }

  // What a read must return. Advances the model of the reader.
  Found Predict(Reader& reader, size_t bytes_max, bool coalesce, std::vector<Change>& changes) {
    if (reader.outdated || reader.position < floor_) return Found::kTooLate;
    size_t bytes = 0;
    size_t looked = 0;
    for (const Command& command : After(reader.position)) {
      if (looked++ == kCommandsPerCall) return Found::kLookOn;
      const std::vector<Change> all = reader.Matching(command);
      coalesce &= reader.offset == 0;
      while (reader.offset < all.size() && (changes.empty() || bytes < bytes_max)) {
        changes.push_back(all[reader.offset++]);
        bytes += Bytes(std::get<1>(changes.back()), std::get<2>(changes.back()));
      }
      if (reader.offset < all.size()) return Found::kChanges;
      reader.offset = 0;
      reader.position = command.index;
      if (!changes.empty()) break;
    }
    if (changes.empty()) {
      reader.position = std::max(reader.position, end_);
      return Found::kNothing;
    }
    for (const Command& command :
         After(reader.position).subspan(0, coalesce ? kCommandsPerCall : 0)) {
      if (bytes >= bytes_max || command.bytes > bytes_max) break;
      reader.position = command.index;
      for (const Change& change : reader.Matching(command)) {
        std::erase_if(changes,
                      [&](const Change& c) { return std::get<1>(c) == std::get<1>(change); });
        changes.push_back(change);
        bytes += Bytes(std::get<1>(change), std::get<2>(change));
      }
    }
    return Found::kChanges;
  }

  Found Read(Reader& reader, size_t bytes_max, bool coalesce) {
    run_.Note(coalesce ? "coalesce " : "read ", bytes_max, " bytes after ", reader.position);
    std::vector<Change> expected;
    const Found due = Predict(reader, bytes_max, coalesce, expected);
    const Found found = coalesce ? reader.real->NextCoalesced(bytes_max, batch_)
                                 : reader.real->Next(bytes_max, batch_);
    std::vector<Change> actual;
    for (const auto& each : batch_.changes) {
      actual.emplace_back(each.index.value, each.change->key, each.change->row);
    }
    run_.Expect(found == due && actual == expected, "delivery", "got result ", found, " with ",
                actual.size(), " changes, expected ", due, " with ", expected.size());
    run_.Expect(reader.real->position().value == reader.position, "delivery", "the reader is at ",
                reader.real->position().value, ", expected ", reader.position);
    run_.Expect(expected.empty() || (batch_.index.value == std::get<0>(expected.back()) &&
                                     batch_.more == (reader.offset > 0)),
                "delivery", "a batch has the wrong index or continuation flag");
    return run_.ok() ? found : Found::kTooLate;
  }

  TrialRun& run_;
  env::Random& random_ = run_.random();
  fiber::Scheduler& scheduler_;
  const state::ChangeLog::Options options_;
  state::ChangeLog log_;
  state::Pace pace_;
  ChangeReader::Batch batch_;
  std::vector<Command> history_;
  std::vector<Command> pending_;
  uint64_t floor_ = 0;
  uint64_t end_ = 0;
  std::list<Reader> readers_;
};

}  // namespace

void Changes(TrialRun& run) {
  fiber::StackPool stacks;
  fiber::Scheduler scheduler(stacks);
  for (int episode = 0; episode < 150 && run.ok(); ++episode) {
    const size_t typical = kChangeOverhead + 3;
    const state::ChangeLog::Options options{typical * run.random().Between(2, 30),
                                            run.random().Between(2, 30)};
    run.Note("a log of ", options.bytes_max, " bytes and ", options.changes_max, " changes");
    Episode(run, scheduler, options).Mixed();
  }
  Episode(run, scheduler, {}).LongHistory();
}

}  // namespace konsul::sim::state_trials
