// The list of server trials, and the trial of the parts that work without a Server: applier, log
// writer, read batcher and disk reserve. Each gets generated work, delays and errors.
#include <deque>
#include <optional>

#include "core/server/applier.h"
#include "core/server/disk_reserve.h"
#include "core/server/log_writer.h"
#include "core/server/read_batcher.h"
#include "sim/trials/server/stores.h"

namespace konsul::sim::server_trials {
namespace {

// A waiter learns the fate of its entry as soon as that is applied, or its snapshot is loaded.
void Applying(Episode& e) {
  Machine machine(e);
  Snapshots snapshots(e);
  server::Applier applier(e.env.scheduler, e.env.clock, e.env.logger, machine, snapshots, NodeId(1),
                          nullptr);
  Call loop(e, [&] { return applier.Run(); });
  const bool slow = e.OneIn(3);
  if (slow) e.buggify.Arm(BuggifySite::kSlowApply, 500'000, e.env.random);
  machine.stops_after = e.Pick<size_t>({1, 3, SIZE_MAX, SIZE_MAX});
  const auto term_at = [](Index index) { return Term(1 + index.value / 4); };
  const auto length_at = [](Index index) { return index.value % 3 == 0 ? 0 : index.value % 7 + 1; };
  Index committed, restoring;
  std::weak_ptr<const std::string> newest;
  const auto commit = [&](uint64_t count) {
    std::vector<raft::Entry> entries;
    while (entries.size() < count) {
      const size_t length = length_at(++committed);
      entries.push_back({committed, term_at(committed),
                         length > 0 ? raft::EntryKind::kCommand : raft::EntryKind::kConfiguration,
                         raft::MakePayload(std::string(length > 0 ? length : 9, '+'))});
      newest = entries.back().payload;
    }
    applier.Enqueue(std::move(entries));
  };
  // The stored snapshot may be newer than the one that Raft asks for.
  const auto restore = [&](uint64_t newer) {
    committed = restoring = std::max(committed, snapshots.index()) + e.Draw(1, 3);
    const Index last = committed + newer;
    snapshots.newest = {.point = {{last, term_at(last)}}, .digest = {last.value, e.Draw(1, 9)}};
    snapshots.rows = e.OneIn(8) ? 600 : 2;
    applier.EnqueueRestore({committed, term_at(committed)});
  };
  std::deque<Call> calls;
  for (int step = 0; step < 40; ++step) {
    machine.apply.delay = e.Millis(0, 2);
    machine.restore.delay = e.Millis(0, 2);
    if (e.OneIn(40)) (e.OneIn(2) ? machine.apply : machine.restore).Fail(Code::kResourceExhausted);
    const uint64_t operation = e.Note("operation", e.Draw(0, 9));
    if (operation <= 2) commit(e.Draw(1, 4));
    if (operation == 3) restore(e.Draw(0, 2));
    if (operation == 4) {
      calls.emplace_back(e, [&] {
        const Index seen = applier.applied();
        e.Equal(applier.AwaitRestored(Instant::Never()), Code::kOk, "AwaitRestored");
        e.Expect(machine.at >= restoring, "AwaitRestored returned before the snapshot was loaded");
        e.Expect(applier.AwaitMore(seen).ok() && machine.at > seen, "AwaitMore returned early");
        return absl::OkStatus();
      });
    }
    if (operation >= 5) {
      calls.emplace_back(e, [&] {
        const Index index = machine.at + e.Draw(1, 4);
        const Instant deadline = e.OneIn(2) ? e.env.After(e.Millis(1, 3)) : Instant::Never();
        const Term term = e.OneIn(3) ? Term() : term_at(index) + e.Draw(0, 1);
        const absl::StatusOr<std::string> result =
            term == Term() ? absl::StatusOr<std::string>()
                           : applier.AwaitResult({index, term}, deadline);
        const absl::Status status =
            term == Term() ? applier.AwaitApplied(index, deadline) : result.status();
        const Code code = applier.applied() < index          ? Code::kDeadlineExceeded
                          : term == Term()                   ? Code::kOk
                          : !machine.lengths.contains(index) ? Code::kAborted
                          : term == term_at(index)           ? Code::kOk
                                                             : Code::kUnavailable;
        e.Equal(status, code, "fate of an entry");
        if (code == Code::kDeadlineExceeded) e.Equal(deadline - e.now(), 0ns, "time left to wait");
        if (result.ok()) e.Equal(*result, std::to_string(length_at(index)), "result of an entry");
        return absl::OkStatus();
      });
    }
    if (!e.OneIn(3)) e.Wait(e.Millis(0, 1));
  }
  e.Wait(10s);
  commit(8);
  e.Wait(2s);
  for (const Call& call : calls) e.Expect(call.done, "a waiter was not woken");
  e.Equal(applier.applied(), committed, "applied index");
  e.Equal(applier.restores(), machine.restore.passed, "restores");
  uint64_t bytes = 0;
  for (const auto& [index, length] : machine.lengths) {
    e.Equal(length, length_at(index), "length of an applied command");
    bytes += length > 0 ? length : 9;
  }
  e.Equal(applier.bytes_applied(), bytes, "bytes applied");
  commit(0);
  e.Expect(!e.env.scheduler.HasRunnable(), "an empty batch woke the applier");

  // Entries share transactions, and a snapshot releases the entries that it covers.
  machine.apply = machine.restore = {};
  const uint64_t burst = e.OneIn(8) && !slow && machine.stops_after > 3 ? 513 : 6;
  commit(burst);
  e.Wait(1s);
  const uint64_t each = std::min(machine.stops_after, server::Applier::kEntriesPerTransaction);
  if (!slow) e.Equal(machine.apply.calls, (burst + each - 1) / each, "transactions of a burst");
  commit(1);
  const uint64_t ending = e.Note("ending", e.Draw(0, 4));
  if (ending == 0) machine.apply.Fail(Code::kDataLoss);
  if (ending > 0) restore(0);
  e.Expect(newest.expired() == (ending > 0), "entries that a snapshot covers stay in memory");
  if (ending == 1) machine.restore.Fail(Code::kDataLoss);
  if (ending == 2) snapshots.contents = {snapshots.newest->digest.hi, 0};
  if (ending == 3) ++snapshots.newest->point.last.index;
  if (ending == 4) {
    snapshots.rows = 2000;
    while (machine.restore.calls == 0 && e.env.scheduler.Yield().ok()) continue;
    if (machine.at == committed) return;
    loop.Cancel();
  }
  e.Wait(5ms);
  e.Equal(loop.status, ending == 4 ? Code::kCancelled : Code::kDataLoss, "end of the applier");
  if (ending == 4) e.Expect(machine.at < committed, "a cancelled restore ran to its end");
}

// Batches are reported in order and only once they are durable, and those that queue up share a
// sync.
void WritingTheLog(Episode& e) {
  Log log(e);
  const auto contents = [](const Log& of) {
    std::string text = absl::StrCat(of.term.value, "/", of.base.value);
    for (const auto& [index, entry] : of.entries) absl::StrAppend(&text, " ", entry.term.value);
    return text;
  };
  // The model writes each batch at once. Its states, by batch:
  Log model(e);
  std::vector<std::string> states;
  std::deque<std::pair<std::string, size_t>> reports;  // expected, with their batch
  const auto report = [&](const std::string& text) {
    if (!e.Expect(!reports.empty(), "a report or message without a batch")) return;
    e.Equal(text, reports.front().first, "next report");
    const auto batch = states.begin() + static_cast<ptrdiff_t>(reports.front().second);
    e.Expect(std::find(batch, states.end(), contents(log)) != states.end(),
             "a batch was reported before it was durable");
    reports.pop_front();
  };
  server::LogWriter writer(
      e.env.scheduler, e.env.clock, e.env.logger, log,
      [&](raft::Message message) { report(absl::StrCat("message ", message.term.value)); },
      [&](Index index, Term term) { report(absl::StrCat(index.value, "/", term.value)); });
  Call loop(e, [&] { return writer.Run(); });
  const bool singly = e.OneIn(4);
  if (singly) e.buggify.Arm(BuggifySite::kCommitOfOne, 500'000, e.env.random);
  Index compact_to;
  for (int burst = 0; burst < 8; ++burst) {
    log.append.delay = log.reset.delay = e.Millis(0, 2);
    if (e.OneIn(8)) (e.OneIn(2) ? log.append : log.reset).Fail(Code::kResourceExhausted);
    uint64_t syncs = log.append.passed;
    bool open = false;  // an append that later batches can join
    for (uint64_t batches = e.Draw(0, 4); batches > 0; --batches) {
      const Term term(states.size() + 1);
      server::LogWork work;
      raft::LogPosition last;
      if (e.OneIn(5)) {
        work.restore = last = {model.last() + e.Draw(1, 2), term};
        model.Reset(last).IgnoreError();
        open = false;
      }
      if (e.OneIn(3)) work.hard_state = {term, NodeId(1)};
      Index index = model.last() - e.Draw(0, std::min<uint64_t>(3, model.entries.size()));
      for (uint64_t n = e.Draw(0, 2); n > 0; --n) work.entries.push_back({++index, term});
      if (!work.entries.empty()) last = {index, term};
      const bool appends = work.hard_state || !work.entries.empty();
      if (appends) model.Append({work.hard_state, work.entries}).IgnoreError();
      if (appends && !std::exchange(open, true)) ++syncs;
      if (appends || work.restore) {
        reports.emplace_back(absl::StrCat(last.index.value, "/", last.term.value), states.size());
      }
      work.messages_after_persist.push_back({.term = term});
      reports.emplace_back(absl::StrCat("message ", term.value), states.size());
      states.push_back(contents(model));
      writer.Enqueue(std::move(work));
    }
    if (e.OneIn(2)) {
      const Index upto(e.Draw(0, model.last().value));
      compact_to = std::max(compact_to, upto);
      writer.Compact(upto);
    }
    e.Wait(3s);
    e.Equal(reports.size(), 0, "reports outstanding");
    e.Equal(log.compacted, compact_to, "compacted index");
    if (!singly) e.Equal(log.append.passed, syncs, "syncs");
  }
  const uint64_t ending = e.Note("ending", e.Draw(0, 2));
  (ending == 0 ? log.append : ending == 1 ? log.reset : log.compact).Fail(Code::kDataLoss);
  if (ending == 0) writer.Enqueue({.hard_state = raft::HardState()});
  if (ending == 1) writer.Enqueue({.restore = raft::LogPosition()});
  if (ending == 2) writer.Compact(compact_to + 1);
  e.Wait(2ms);
  e.Equal(loop.status, Code::kDataLoss, "end of the log writer");
}

// A reader gets the result of the first round that starts after it arrived.
void BatchingReads(Episode& e) {
  uint64_t started = 0, ended = 0, waiting = 0;
  bool last_round = false;
  server::ReadBatcher batcher(e.env.scheduler, [&]() -> absl::StatusOr<Index> {
    e.Expect(waiting > 0, "a round started without a reader");
    ++started;
    KONSUL_RETURN_IF_ERROR(e.env.Sleep(e.Millis(1, 3)));
    if (last_round) return absl::CancelledError("shutting down");
    return Index(++ended);
  });
  Call loop(e, [&] { return batcher.Run(); });
  const bool singly = e.OneIn(4);
  if (singly) e.buggify.Arm(BuggifySite::kReadBatchOfOne, 500'000, e.env.random);
  std::deque<Call> readers;
  for (int i = 0; i < 30; ++i) {
    readers.emplace_back(e, [&] {
      const uint64_t round = started + 1;
      const Instant deadline = e.env.After(e.OneIn(2) ? e.Millis(1, 4) : 1s);
      ++waiting;
      const absl::StatusOr<Index> index = batcher.Confirm(deadline);
      --waiting;
      if (index.ok()) {
        e.Expect(index->value >= round && index->value <= ended, "a reader got a stale round");
      } else {
        e.Equal(deadline - e.now(), 0ns, "time left for a reader that failed");
      }
      if (!singly) e.Equal(index.value_or(Index()), ended >= round ? round : 0, "a reader's round");
      return absl::OkStatus();
    });
    e.Wait(e.Millis(0, 2));
  }
  e.Wait(100ms);
  e.Equal(waiting, 0, "readers still waiting");
  last_round = true;
  ++waiting;
  e.Equal(batcher.Confirm(Instant::Never()).status(), Code::kCancelled, "cancelled round");
  e.Equal(loop.status, Code::kCancelled, "end of the batcher");
}

// Decisions follow the free space last reported. That is queried again after 100 ms, or once the
// writes since may have reached the reserve, and no sooner.
void ReservingSpace(Episode& e) {
  const uint64_t reserve = e.Pick<uint64_t>({0, 400, 400, 400});
  server::DiskReserve disk(e.env, reserve);
  uint64_t known = UINT64_MAX, used = 0, warnings = 0, recoveries = 0;
  Instant stale_at = e.now();
  for (int step = 0; step < 60; ++step) {
    if (e.OneIn(3))
      e.free_bytes = e.Pick<uint64_t>({99, 100, 399, 400, 420, 439, 440, 799, 800, 819, 820});
    if (e.OneIn(20)) e.free_bytes = absl::UnavailableError("I/O error");
    e.Wait(e.Pick<Duration>({0ms, 0ms, 0ms, 50ms - 1ns, 50ms, 100ms}));
    const bool due = e.now() >= stale_at || (known >= reserve && known - reserve < used);
    const uint64_t queries = e.disk_queries + (reserve > 0 && due), bytes = 10 * e.Draw(0, 2);
    if (queries > e.disk_queries) {
      const uint64_t before = std::exchange(known, e.free_bytes.value_or(known));
      warnings += before >= reserve && known < reserve;
      recoveries += before < reserve && known >= reserve;
      stale_at = e.env.After(100ms);
      used = 0;
    }
    const bool file = e.OneIn(3), frees = e.OneIn(2);
    const bool fits = known >= (file ? 2 * reserve + bytes : frees ? reserve / 4 : reserve);
    e.Equal(file ? disk.CheckFile(bytes) : disk.CheckWrite(bytes, [&] { return frees; }),
            fits ? Code::kOk : Code::kResourceExhausted, file ? "snapshot" : "write");
    if (fits && !file) used += 2 * bytes;
    e.Equal(e.disk_queries, queries, "queries of the free space");
  }
  e.Equal(e.Logged("error: the disk is nearly full"), warnings, "warnings");
  e.Equal(e.Logged("info: the disk has free space again"), recoveries, "recoveries logged");

  Gate attempt;
  const int failures = static_cast<int>(e.Draw(0, 3));
  attempt.Fail(Code::kResourceExhausted, static_cast<uint64_t>(failures));
  Call(e, [&] {
    return server::AwaitRoom(e.env.scheduler, e.env.clock, e.env.logger, "the log",
                             [&] { return attempt.Pass(e); });
  }).Expect(Code::kOk, failures * 1s, "retries on a full disk");
  e.Equal(e.Logged("error: the disk is full"), failures > 0, "errors logged on a full disk");
  e.Equal(e.Logged("info: there is room again"), failures > 0, "recoveries from a full disk");
}

void RunParts(TrialRun& run) {
  RunEpisodes(run, "applier", 60, Applying);
  RunEpisodes(run, "log-writer", 40, WritingTheLog);
  RunEpisodes(run, "read-batcher", 20, BatchingReads);
  RunEpisodes(run, "disk-reserve", 40, ReservingSpace);
}

}  // namespace
}  // namespace konsul::sim::server_trials

namespace konsul::sim {

std::vector<Trial> ServerTrials() {
  using namespace server_trials;  // NOLINT
  return {
      {"server-parts", "applier, log writer, read batcher and disk reserve against models",
       RunParts},
      {"server-requests", "results, retries and latency of reads, writes and forwarded requests",
       RunRequests},
      {"server-membership", "membership changes, promotion and Autopilot against a model",
       RunMembership},
      {"server-joining", "bootstrap and joining, with late, missing and inconsistent peers",
       RunJoining},
      {"server-peers", "handshakes, dialling, feature levels and digest comparison", RunPeers},
      {"server-snapshots", "thresholds, compaction, pacing and faults of snapshots and transfers",
       RunSnapshots},
  };
}

}  // namespace konsul::sim
