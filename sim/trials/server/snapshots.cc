// Snapshots of one server: when it takes them and how far it compacts, how it receives generated
// chunks, and how it sends a snapshot to a scripted follower. Limits are small, sizes are drawn so
// that they meet the limits exactly, and every store operation can fail.
#include "sim/trials/server/rig.h"

namespace konsul::sim::server_trials {
namespace {

// A snapshot of the scripted leader's.
SnapshotMeta SnapshotAt(const Rig& rig, Index index, uint64_t bytes) {
  return {{{index, rig.term}, Index(1), {.voters = MembersOf(1, 3), .cluster = kCluster}},
          {index.value, rig.machine.salt},
          bytes};
}

absl::StatusOr<SnapshotChunkReply> SendWhole(Rig& rig, Index index) {
  return rig.server->OnSnapshotChunk({rig.leader, rig.term, SnapshotAt(rig, index, 1), 0, "x"},
                                     Instant::Never());
}

void Taking(Episode& e) {
  Rig rig(e, false);
  server::SnapshotOptions& limits = rig.options.snapshots;
  const auto draw_limits = [&] {
    limits = {.entries_max = e.Draw(3, 12),
              .bytes_min = 10 * e.Draw(4, 12),
              .bytes_max = 10 * e.Draw(8, 20),
              .trailing_entries = e.Draw(0, 4),
              .trailing_bytes = 10 * e.Draw(0, 6)};
  };
  draw_limits();
  rig.options.disk_reserve_bytes = 100;
  rig.Start({MembersOf(1, 3)});
  server::Server& server = *rig.server;
  Snapshots& store = rig.snapshots;
  rig.Follow(2);
  Index latest, base;
  uint64_t bytes = 0, written = 0;  // since the latest snapshot; snapshots
  const auto take = [&] { return server.TakeSnapshot(e.env.After(1s)).status(); };
  const auto taken = [&] {
    written += latest < rig.machine.at;
    latest = rig.machine.at;
    bytes = 0;
    // The log keeps the longest tail that is within both limits.
    Index keep = latest;
    for (uint64_t kept = 0; keep > base && latest - keep < limits.trailing_entries;
         keep = keep - 1) {
      kept += rig.log.entries[keep].payload->size();
      if (kept > limits.trailing_bytes) break;
    }
    base = keep;
  };
  for (int step = 0; step < 40; ++step) {
    const uint64_t operation = e.Note("operation", e.Draw(0, 15)), length = 10 * e.Draw(0, 3);
    if (!store.newest) store.file_bytes = 5 * e.Draw(0, 8);
    rig.machine.rows = e.OneIn(20) ? 600 : 4 * e.Draw(1, 3);
    if (operation == 0) {  // concurrent requests share one snapshot, which works half of the time
      const bool needed = latest < rig.machine.at;
      store.add.delay = rig.machine.rows < 600 ? 250us : 0us;
      const Duration takes =
          needed ? 2 * store.add.delay * static_cast<int>(rig.machine.rows) : 0ms;
      Call first(e, take), second(e, take);
      e.Wait();
      if (takes > 1ms)
        e.Equal(server.TakeSnapshot(e.env.After(1ms)).status(), Code::kDeadlineExceeded,
                "queued request");
      first.Expect(Code::kOk, takes, "snapshot on request");
      second.Expect(Code::kOk, takes, "concurrent request");
      if (needed) e.Equal(store.rows_written, rig.machine.rows, "rows written");
      store.add.delay = 0ms;
      taken();
    } else if (operation == 1) {  // a download needs room only for a new snapshot
      const bool needed = latest < rig.machine.at, room = e.OneIn(2),
                 fails = needed && room && e.OneIn(4);
      e.free_bytes = 200 + (store.newest ? store.file_bytes : 0) - !room;
      store.create.Fail(Code::kInternal, fails);
      e.Wait(100ms);
      const auto file = server.OpenSnapshot(e.env.After(1s));
      e.Equal(file.status(),
              fails             ? Code::kInternal
              : room || !needed ? Code::kOk
                                : Code::kResourceExhausted,
              "download");
      if (file.ok()) taken();
    } else if (operation == 2 && store.newest) {
      written += latest == rig.machine.at;
      store.damaged = true;
      e.Equal(take(), Code::kOk, "replacement of a damaged snapshot");
      taken();
    } else if (operation == 3 && latest == rig.machine.at) {
      draw_limits();
      server.Configure(limits);
    } else {
      bytes += length;
      const bool due = rig.status().last_index + 1 - latest >= limits.entries_max ||
                       bytes >= limits.BytesDue(store.newest ? store.file_bytes : 0);
      // After a failure, the next attempt waits for 5 s.
      const bool fails = due && e.OneIn(3);
      const size_t errors = e.Logged("error: could not be written");
      e.Pick({&rig.machine.freeze, &store.create, &store.add, &store.finish})
          ->Fail(Code::kResourceExhausted, fails);
      rig.Append(length);
      if (fails) {
        e.Wait(5s - 1ns);
        e.Equal(store.index(), latest, "snapshot index after a failure");
        e.Wait(1ns);
      }
      e.Equal(e.Logged("error: could not be written"), errors + fails, "errors logged");
      if (due) taken();
    }
    rig.Check();
    e.Equal(store.index(), latest, "snapshot index");
    e.Equal(store.finish.passed, written, "snapshots written");
    e.Equal(server.Stats().snapshot_time.count, written, "Stats: snapshots written");
    e.Equal(rig.status().log_base, base, "log base");
    e.Equal(rig.log.compacted, base, "compacted index of the stored log");
  }
  if (latest < rig.machine.at && e.OneIn(3)) {  // cancellation ends a long snapshot early
    rig.machine.rows = 2000;
    Call request(e, take);
    while (!store.writing && !request.done && e.env.scheduler.Yield().ok()) continue;
    if (!store.writing || store.rows_written > 1800) return;
    request.Cancel();
    return request.Expect(Code::kCancelled, 0ms, "cancelled snapshot");
  }
  // A snapshot of the leader's overtakes the one being written, or the server shuts down.
  store.add.delay = 1ms;
  rig.machine.rows = 4;
  limits.entries_max = 1;
  server.Configure(limits);
  rig.Append(1);
  if (e.OneIn(3)) return;
  const Index newer = rig.machine.at + 5;
  store.damaged = e.OneIn(2);
  rig.machine.restore.delay = 20ms;
  e.Equal(SendWhole(rig, newer).status(), Code::kOk, "snapshot of the leader");
  e.Wait(10ms);
  store.damaged = false;
  Call(e, take).Expect(Code::kOk, 10ms, "request during a restore");
  e.Equal(store.index(), newer, "snapshot index after a restore");
}

void Receiving(Episode& e) {
  Rig rig(e, false);
  const bool has_log = !e.OneIn(4);
  rig.options.bootstrap_expect = 0;
  rig.Start({MembersOf(1, 3)}, has_log ? 2 : 0);
  server::Server& server = *rig.server;
  Snapshots& store = rig.snapshots;
  rig.Follow(2);
  const auto send = [&](const SnapshotChunk& chunk) {
    return server.OnSnapshotChunk(chunk, e.env.After(1s));
  };
  SnapshotMeta meta = SnapshotAt(rig, Index(5), 30);
  if (!has_log)
    e.Equal(send({rig.leader, rig.term, meta}).status(), Code::kAborted,
            "snapshot for a voter without a log");
  uint64_t have = 0;
  for (int step = 0; step < 30; ++step) {
    e.Wait(1ms);
    const uint64_t kind = e.Note("chunk", e.Draw(0, 13));
    if (kind <= 2) {  // another snapshot, which differs in one property
      std::vector<raft::Member>& learners = meta.point.configuration.learners;
      if (kind == 0) learners = MembersOf(4, learners.empty() ? e.Draw(4, 9) : 0);
      if (kind == 1) meta.bytes = meta.bytes == 30 ? 21 : 30;
      if (kind == 2) ++meta.digest.lo;

      have = 0;
    }
    SnapshotChunk chunk{rig.leader, rig.term, meta, have, "", !has_log || e.OneIn(2)};
    if (kind > 3) chunk.bytes = Snapshots::Bytes(have, std::min<uint64_t>(10, meta.bytes - have));
    if (kind == 4) chunk.offset = have > 0 && e.OneIn(2) ? 0 : have + 1;
    if (kind == 5) chunk = {NodeId(3), rig.term - 1, meta, have, chunk.bytes};
    if (kind == 6) chunk.from = NodeId(3);  // a second leader of this term
    if (kind == 7) chunk.meta = SnapshotAt(rig, rig.status().commit, 30);
    if (kind == 7 && rig.status().commit == Index()) continue;
    const bool writes = kind >= 8, last = writes && have + chunk.bytes.size() == meta.bytes;
    Gate* const fails = kind == 8 ? (last && e.OneIn(2) ? &store.verify : &store.write)
                        : kind == 1 && e.OneIn(2) ? &store.receive
                                                  : nullptr;
    if (fails != nullptr) fails->Fail(Code::kDataLoss);
    // A retransmission can arrive while the original is being written.
    store.write.delay = kind == 9 && !last ? 1ms : 0ms;
    std::optional<Call> duplicate;
    if (store.write.delay > 0ms) duplicate.emplace(e, [&] { return send(chunk).status(); });
    const uint64_t replies = rig.peers[2].messages, writes_before = store.write.calls;
    const absl::StatusOr<SnapshotChunkReply> reply = send(chunk);
    e.Wait();
    e.Equal(reply.status(),
            fails != nullptr ? Code::kDataLoss
            : kind == 6      ? Code::kInvalidArgument
                             : Code::kOk,
            "chunk");
    e.Equal(store.write.calls, writes_before + writes, "writes of chunks");
    rig.expected.refused_messages += kind == 6;
    if (fails == &store.verify) have = 0;
    if (reply.ok() && kind != 5) rig.contact = e.now();
    e.Equal(server.Stats().last_contact, e.now() - rig.contact, "last contact");
    if (!reply.ok()) continue;
    if (writes) have += chunk.bytes.size();
    e.Equal(reply->term, rig.term, "term of the reply");
    e.Equal(reply->offset, kind == 5 ? 0 : kind == 7 ? 30 : have, "offset of the reply");
    e.Equal(reply->installed, last || kind == 7, "installed");
    e.Equal(rig.peers[2].messages, replies + reply->installed, "Raft replies");
    if (last) {
      e.Expect(rig.machine.digest() == meta.digest, "the snapshot was not restored");
      e.Equal(rig.log.base, meta.point.last.index, "base of the stored log");
      for (const raft::Member& member : meta.point.configuration.Members()) {
        e.Expect(member.id == kSelf || rig.peers[member.id.value].dialled,
                 "a member is not dialled");
      }
      rig.Append(1);
      meta = SnapshotAt(rig, rig.machine.at + e.Draw(1, 3), 30);
      have = 0;
    }
    rig.Check();
  }
}

// Writes `entries` entries of `bytes` in all, and takes a snapshot. Returns its index.
Index WriteAndCompact(Episode& e, Rig& rig, uint64_t entries, uint64_t bytes) {
  for (uint64_t i = 1; i < entries; ++i) rig.server->Execute("", e.now()).IgnoreError();
  rig.Write(bytes);
  return rig.server->TakeSnapshot(e.env.After(1s)).value_or(Index());
}

void Sending(Episode& e) {
  enum Fault {
    kNone,
    kError,
    kLaterTerm,
    kNotInstalled,
    kTruncated,
    kIsolated,
    kReelected,
    kNoEntries,
    kSlow,
    kShutdown
  };
  Rig rig(e, true);
  server::SnapshotOptions& limits = rig.options.snapshots;
  limits = {.entries_max = 1'000'000,
            .bytes_min = 100,
            .bytes_max = 100,
            .trailing_entries = e.Pick({0u, 2u}),
            .chunk_bytes = e.Pick({20u, 80u}),
            .send_bytes_per_second = 1000};
  const bool learner = e.OneIn(2);
  rig.options.voting = [](const raft::Configuration&) { return server::VotingRules{1h}; };
  rig.Start({.voters = learner ? MembersOf(1, 2) : MembersOf(1, 3),
             .learners = MembersOf(3, learner ? 3 : 0)});
  Snapshots& store = rig.snapshots;
  store.file_bytes = 100;
  Peer& peer = rig.peers[3];
  rig.Elect();
  rig.Write(1);

  // The log is kept for a follower that lags but has answered within the last second.
  const Index match = peer.match;
  peer.stores = false;
  e.Wait(kHeartbeat);
  WriteAndCompact(e, rig, 2, 10);
  e.Equal(rig.status().log_base, match, "log base with a lagging follower");
  if (e.OneIn(16)) {  // unless it lags by more than twice the threshold, plus 1000 entries
    limits.entries_max = 2;
    rig.server->Configure(limits);
    const Index last = WriteAndCompact(e, rig, 1003, 1);
    peer.answers = false;
    e.Wait(kHeartbeat);
    return e.Equal(rig.status().log_base, last - limits.trailing_entries,
                   "log base with a follower far behind");
  }
  peer.answers = false;
  e.WaitUntil(peer.answered + 1s);
  WriteAndCompact(e, rig, 1, 10);
  e.Equal(rig.status().log_base, match, "log base with a follower that just fell silent");
  e.Wait(1ns);
  const Index index = WriteAndCompact(e, rig, 1, 10);
  e.Equal(rig.status().log_base, index - limits.trailing_entries,
          "log base with a silent follower");

  const uint64_t fault = e.Note("fault", e.Draw(kNone, kShutdown));
  const Code error = e.Pick({Code::kUnavailable, Code::kDataLoss, Code::kFailedPrecondition});
  const Code checked = e.Pick({Code::kOk, Code::kDataLoss, Code::kUnavailable});
  const bool checks = fault == kTruncated || (fault == kError && error != Code::kUnavailable);
  const bool rewrites = checks && checked == Code::kDataLoss,
             rewrite_fails = rewrites && e.OneIn(3);
  store.check.Fail(checked, checked != Code::kOk);
  uint64_t have = 0, chunks = 0, starts = 0;
  Instant next = Instant::Never();  // when the next chunk is due
  bool installed = false, fresh = true, busy = false;
  rig.on_chunk = [&](const SnapshotChunk& chunk) -> absl::StatusOr<SnapshotChunkReply> {
    e.Expect(!std::exchange(busy, true), "two transfers to one follower");
    // Raft asks for a new transfer with its next heartbeat.
    if (next != Instant::Never())
      e.Within(e.now() - next, 0ms, fresh ? kHeartbeat : 0ms, "delay of a chunk");
    e.Expect(chunk.term == rig.status().term && rig.status().leader == kSelf,
             "a deposed leader sent a chunk");
    e.Equal(chunk.to_learner, learner, "learner flag");
    const uint64_t size = fresh ? 0 : std::min<uint64_t>(limits.chunk_bytes, 100 - have);
    e.Expect(chunk.bytes == Snapshots::Bytes(have, size) && chunk.offset == (fresh ? 0 : have),
             "wrong contents of a chunk");
    if (!fresh && rig.options.observer != nullptr)
      e.Equal(rig.snapshot_progress, have, "observed progress");
    starts += std::exchange(fresh, false);
    next = e.env.After(1ms * static_cast<int>(size));
    const uint64_t now = ++chunks == 2 ? fault : uint64_t{kNone};
    if (now >= kIsolated && now != kNoEntries) {
      next = Instant::Never();
      KONSUL_RETURN_IF_ERROR(e.env.Sleep(400ms));
    }
    busy = false;
    fresh = now >= kError && now <= kReelected;
    if (now >= kError && now <= kTruncated)
      next = (now == kTruncated ? next : e.now()) + limits.retry_pause;
    store.create.Fail(Code::kResourceExhausted, fresh && rewrite_fails);
    if (now == kError) return absl::Status(error, "scripted error");
    if (now == kLaterTerm) return SnapshotChunkReply{chunk.term + 1, have};
    if (now == kNotInstalled) return SnapshotChunkReply{chunk.term, 100};
    store.truncated = now == kTruncated;
    have += size;
    installed = have == 100;
    if (installed && fault != kNoEntries) {
      peer.match = chunk.meta.point.last.index;
      peer.stores = true;
    }
    // The offset means nothing once it is installed.
    return SnapshotChunkReply{chunk.term, installed ? 0 : have, installed};
  };
  const uint64_t written = store.finish.passed;
  peer.answers = peer.stores = true;
  e.Await([&] { return chunks >= 2; }, 2 * kHeartbeat, "no snapshot was sent");
  if (fault == kShutdown) return;
  if (fault == kIsolated) {  // s1 steps down within its term
    peer.answers = rig.peers[2].answers = false;
    e.Wait(450ms);
    peer.answers = rig.peers[2].answers = true;
  }
  if (fault == kReelected) rig.Follow(2);
  if (fault == kIsolated || fault == kReelected) rig.Elect();
  if (fault == kSlow) {  // the log behind the snapshot is kept, up to twice the thresholds
    const bool by_entries = e.OneIn(4), beyond = e.OneIn(2);
    if (by_entries) limits.entries_max = 2;
    rig.server->Configure(limits);
    const Index last =
        WriteAndCompact(e, rig, by_entries ? 1004 + beyond : 1, by_entries ? 1 : 200 + beyond);
    e.Equal(rig.status().log_base, std::min(last - limits.trailing_entries, beyond ? last : index),
            "log base during a transfer");
    if (beyond) return;
  }
  e.Await([&] { return installed; }, 2s, "the snapshot did not arrive");
  e.Equal(starts, fault >= kError && fault <= kReelected ? 2 : 1, "transfers");
  e.Equal(store.check.calls, checks, "checks of the stored snapshot");
  e.Equal(e.Logged("error: could not be written"), rewrite_fails, "errors logged");
  if (fault != kSlow)
    e.Equal(store.finish.passed - written, rewrites && !rewrite_fails, "snapshots rewritten");
  if (rig.options.observer != nullptr) {
    e.Equal(rig.data_losses, rewrites + (fault == kTruncated), "observed data losses");
    e.Equal(rig.snapshot_progress, 100, "observed progress");
  }
  rig.on_chunk = nullptr;
  if (fault == kNoEntries) {  // the sender gives up after a second
    peer.answers = false;
    e.Wait(1s - 2ms);
    e.Equal(e.Logged("warn: sending failed"), 0, "warnings within a second");
    e.Wait(2ms);
    return e.Equal(e.Logged("warn: sending failed"), 1,
                   "warnings about a follower that takes no entries");
  }
  e.Wait(kHeartbeat + 11ms);
  rig.expected.snapshots_sent = 1;
  e.Equal(peer.match, rig.status().last_index, "log end of the follower");
}

// Entries leave memory without a snapshot. A follower that needs them after all gets a new one.
void Trimming(Episode& e) {
  Rig rig(e, true);
  const uint64_t limit = 10 * e.Draw(2, 5);
  rig.options.snapshots = {.trailing_entries = 0, .memory_bytes = limit};
  rig.Start({MembersOf(1, 3)});
  rig.snapshots.file_bytes = 100;
  rig.Follow(2);
  rig.Append(0);
  const bool has_snapshot = e.OneIn(2);
  if (has_snapshot) e.Expect(rig.server->TakeSnapshot(e.env.After(1s)).ok(), "no snapshot");
  const Index stored = rig.snapshots.index();
  rig.Append(limit - 1);
  e.Equal(rig.status().log_base, stored, "log base below the limit");
  rig.Append(1);
  const Index base = rig.machine.at;
  e.Equal(rig.status().log_base, base, "log base at the limit");
  e.Equal(rig.log.compacted, stored, "compaction of the stored log");

  Index offered;
  rig.on_chunk = [&](const SnapshotChunk& chunk) -> absl::StatusOr<SnapshotChunkReply> {
    offered = chunk.meta.point.last.index;
    return absl::UnavailableError("scripted error");
  };
  rig.peers[2].match = base;
  Peer& late = rig.peers[3];
  late.answers = false;
  rig.Elect();
  rig.Write(limit);
  e.Equal(rig.status().log_base, base, "log base with a silent follower");
  late.match = Index();
  late.answers = true;
  e.Await([&] { return offered != Index(); }, 4 * kHeartbeat, "no snapshot was sent");
  e.Expect(offered >= base, "the log does not reach back to the snapshot that was sent");
  late.answers = false;
}

}  // namespace

void RunSnapshots(TrialRun& run) {
  RunEpisodes(run, "taking", 12, Taking);
  RunEpisodes(run, "trimming", 4, Trimming);
  RunEpisodes(run, "receiving", 10, Receiving);
  RunEpisodes(run, "sending", 30, Sending);
}

}  // namespace konsul::sim::server_trials
