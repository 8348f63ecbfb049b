// Recovery of logs that are encoded here from docs/internals/formats/wal.md, and then damaged in
// each way that the page lists, with and without valid checksums.
//
// Oracles:
//   result      Open accepts or refuses as documented; a failed disk call surfaces
//   diagnosis   a refusal names the file, the offset and the reason
//   recovery    an accepted log has its complete batches, and takes another
//   repair      a refusal changes no segment; otherwise, exactly the tail is durably zeroed
#include "sim/trials/storage/log_files.h"
#include "sim/trials/storage/trials.h"

namespace konsul::sim::storage {
namespace {

struct Case {
  const char* name;
  void (*apply)(LogFiles& log);
  int repeats = 3;
};

constexpr Case kCases[] = {
    {"intact", [](LogFiles&) {}, 40},
    {"flipped bit",
     [](LogFiles& l) {
       l.Spoil([&](const Place& p) {
         Flip(l.segments[p.segment], p.offset + l.random.Between(8, p.size - 1));
       });
     },
     30},
    {"overlong record",
     [](LogFiles& l) {
       l.Spoil([&](const Place& p) { l.Set(p, 4, 4, 1 << 20); }, "passes the end");
     },
     10},
    {"batch 0", [](LogFiles& l) { l.SpoilField(8, 8, 0); }},
    {"type 0", [](LogFiles& l) { l.SpoilField(16, 1, 0); }},
    {"type 5", [](LogFiles& l) { l.SpoilField(16, 1, 5); }},
    {"unknown flag", [](LogFiles& l) { l.SpoilField(17, 1, l.random.Between(2, 3)); }},
    {"reserved byte", [](LogFiles& l) { l.SpoilField(l.random.Between(18, 23), 1, 1); }, 24},
    {"other offset",
     [](LogFiles& l) { l.Spoil([&](const Place& p) { l.Seal(p, {p.segment, p.offset + 8}); }); }},
    {"other segment",
     [](LogFiles& l) { l.Spoil([&](const Place& p) { l.Seal(p, {p.segment + 1, p.offset}); }); }},
    {"other node", [](LogFiles& l) { l.Spoil([&](const Place& p) { l.Seal(p, p, NodeId(1)); }); }},
    {"file ends in a record",
     [](LogFiles& l) {
       const Place p = l.Add(kEntry, EntryAt(l.model.end().index + 1));
       l.segments[p.segment].resize(p.offset + l.random.Below(p.size));
       l.exact = true;
     }},
    {"garbage, then a segment",
     [](LogFiles& l) {
       l.AddGarbage();
       l.AddSegment();
       l.AddBatch();
     }},
    {"garbage in a spare",
     [](LogFiles& l) {
       l.AddSegment();
       l.AddGarbage();
     }},
    {"old batch in the tail",
     [](LogFiles& l) {
       l.AddGarbage();
       --l.batch;
       l.Add(kBase, "");
       l.AddSegment();
       l.AddBatch();
     }},
    {"torn batch, then a segment",
     [](LogFiles& l) {
       if (l.random.Chance(1, 2)) l.AddGarbage();
       l.Add(kHardState, Pair(1, 1), false);
       l.AddSegment();
       l.AddBatch();
       l.Refuse({l.last(), kFirstRecord}, "incomplete");
     },
     8},
    {"skipped batch",
     [](LogFiles& l) {
       ++l.batch;
       l.Refuse(l.Add(kHardState, Pair(1, 1)), "expected a record");
     }},
    {"repeated batch",
     [](LogFiles& l) {
       --l.batch;
       l.Refuse(l.Add(kHardState, Pair(1, 1)), "expected a record");
     }},
    {"empty hard state",
     [](LogFiles& l) {
       l.exact = true;
       l.Refuse(l.Add(kHardState, ""), "no hard state");
     }},
    {"long hard state",
     [](LogFiles& l) { l.Refuse(l.Add(kHardState, Pair(1, 1) + "x"), "no hard state"); }},
    {"long base", [](LogFiles& l) { l.Refuse(l.Add(kBase, Pair(1, 1) + "x"), "no base"); }},
    {"base 0", [](LogFiles& l) { l.Refuse(l.Add(kBase, Pair(0, 1)), "no base"); }},
    {"short entry",
     [](LogFiles& l) {
       l.Refuse(l.Add(kEntry, Pair(l.model.end().index.value + 1, 1)), "no entry");
     }},
    {"unknown kind",
     [](LogFiles& l) { l.Refuse(l.Add(kEntry, EntryAt(l.model.end().index + 1, 3)), "no entry"); }},
    {"index gap",
     [](LogFiles& l) {
       l.Refuse(l.Add(kEntry, EntryAt(l.model.end().index + 2)), "does not follow");
     }},
    {"index 0", [](LogFiles& l) { l.Refuse(l.Add(kEntry, EntryAt(Index())), "does not follow"); },
     10},
    {"entry at the base",
     [](LogFiles& l) {
       l.Add(kBase, Pair(7, 1));
       l.Refuse(l.Add(kEntry, EntryAt(Index(7))), "does not follow");
     },
     10},
    {"late head", [](LogFiles& l) { l.Refuse(l.Add(kHead, l.Head()), "begins with a head"); }},
    {"no head",
     [](LogFiles& l) {
       l.AddSegment();
       l.Refuse(l.Add(kHardState, Pair(1, 1)), "begins with a head");
     }},
    {"long head",
     [](LogFiles& l) {
       l.AddSegment();
       l.Refuse(l.Add(kHead, l.Head() + "x"), "no head");
     }},
    {"mismatched head",
     [](LogFiles& l) {
       std::string head = l.Head();
       Flip(head, l.random.Below(head.size()));
       l.AddSegment();
       l.Refuse(l.Add(kHead, head), "the log before it");
     }},
    {"flipped header",
     [](LogFiles& l) {
       Flip(l.segments[l.last()], l.random.Between(32, 35));
       l.Refuse({l.last(), 0}, "header");
     },
     8},
    {"other magic",
     [](LogFiles& l) {
       l.SetHeader(l.last(), l.random.Below(8), 1, 0);
       l.Refuse({l.last(), 0}, "header");
     }},
    {"other version",
     [](LogFiles& l) {
       l.SetHeader(l.first(), 8, 4, 3);
       l.Refuse(l.first(), "version 3", Code::kFailedPrecondition);
     }},
    {"other owner",
     [](LogFiles& l) {
       l.SetHeader(l.last(), 16, 8, 1);
       l.Refuse(l.last(), "belongs to", Code::kFailedPrecondition);
     }},
    {"renamed segment",
     [](LogFiles& l) {
       l.SetHeader(l.last(), 24, 8, 77);
       l.Refuse({l.last(), 0}, "wrong name");
     }},
    {"short spare", [](LogFiles& l) { l.Unfinished(true); }},
    {"spare without header", [](LogFiles& l) { l.Unfinished(false); }},
    {"unfinished, but not last",
     [](LogFiles& l) {
       l.Unfinished(false);
       l.spares = 1;
       l.Refuse({l.last(), 0}, "header");
     }},
    {"only an unfinished segment",
     [](LogFiles& l) {
       l.Unfinished(false);
       l.segments.erase(l.segments.begin(), l.segments.find(l.last()));
       l.Refuse({l.last(), 0}, "header");
     }},
    {"only a spare",
     [](LogFiles& l) {
       const uint64_t room = l.random.Between(23, 24);
       l.segments[l.AddSegment()].resize(kFirstRecord + room);
       l.segments.erase(l.segments.begin(), l.segments.find(l.last()));
       l.exact = true;
       l.Refuse({l.last(), kFirstRecord}, room < 24 ? "no room" : "stored checksum 00000000");
     },
     8},
    {"missing segment",
     [](LogFiles& l) {
       const uint64_t missing = l.AddSegment();
       l.AddSegment();
       l.segments.erase(missing);
       l.Refuse(missing, "missing");
     }},
    {"foreign files",
     [](LogFiles& l) {
       l.foreign = {"00000000000000AB.seg", "000000000000009.seg", ToHex(9),
                    "000000000000000g.seg"};
     }},
};

void Install(Rig& rig, const LogFiles& log) {
  rig.Wipe();
  for (auto [sequence, bytes] : log.segments) {
    if (!log.exact) bytes.resize(sequence % 2 == 0 ? 4096 : 10000);
    rig.Put(SegmentPath(sequence), bytes);
  }
  for (const std::string& name : log.foreign) rig.Put("wal/" + name, "x");
}

void CheckRepair(TrialRun& run, Rig& rig, const LogFiles& log,
                 std::map<std::string, std::string> files, uint64_t torn_bytes) {
  uint64_t zeroed = 0;
  size_t syncs = 1;
  if (log.unfinished) files.erase(SegmentPath(log.last()));
  for (uint64_t sequence = log.model.segment; files.contains(SegmentPath(sequence)); ++sequence) {
    std::string& bytes = files[SegmentPath(sequence)];
    const uint64_t from = sequence == log.model.segment ? log.model.tail : kFirstRecord;
    const uint64_t to = bytes.find_last_not_of('\0') + 1;
    if (to <= from) continue;
    bytes.replace(from, to - from, to - from, '\0');
    zeroed += to - from;
    syncs += sequence > log.model.segment ? 1 : 0;
  }
  run.Expect(rig.Files() == files && !rig.disk.state().HasPending(), "repair",
             "expected the same files, with a durably zeroed tail");
  run.Expect(rig.Count(0,
                       [&](const Rig::Call& call) {
                         return call.Is(DiskCall::kWrite, SegmentPath(log.model.segment)) &&
                                call.offset < log.model.start;
                       }) == 0,
             "repair", "rewrote more than the last batch");
  run.Expect(torn_bytes == zeroed, "repair", torn_bytes, " torn bytes reported, not ", zeroed);
  run.Expect(rig.Count(0, [](const Rig::Call& call) { return call.Is(DiskCall::kSync); }) == syncs,
             "repair", "expected ", syncs, " syncs");
  run.Expect(rig.warnings.size() == log.foreign.size() + (log.unfinished ? 1 : 0), "diagnosis",
             "expected a warning for each ignored or removed file");
}

// Opens the log, checks it, and appends a vote.
void Recover(TrialRun& run, Rig& rig, LogFiles& log, bool untouched) {
  const auto files = rig.Files();
  rig.Process([&] {
    fiber::Group background(rig.scheduler);
    const auto opened = wal::Wal::Open(rig.disk, {"wal", 4096}, kLogOwner, rig, background);
    if (rig.Returns("Open", 0, opened.status(), log.code)) {
      const std::string difference = log.model.Difference(*opened);
      run.Expect(difference.empty(), "recovery", "found ", difference);
      if (untouched) CheckRepair(run, rig, log, files, opened->torn_bytes);
      rig.faults = {};
      log.model.hard_state.term = log.model.hard_state.term + 1;
      rig.Returns("Append", 0, opened->wal->Append({log.model.hard_state, {}}));
    } else if (untouched) {
      for (const std::string& text : log.evidence) rig.ExpectMentions(opened.status(), text);
      run.Expect(rig.Files() == files, "repair", "a refused log was changed");
    }
    background.Cancel();
    background.Join();
  });
}

// The file system reports a size that the file does not have.
void MisreportSize(TrialRun& run, Rig& rig, uint64_t size, absl::string_view reason) {
  LogFiles log(run.random());
  Install(rig, log);
  rig.before_call = [&](images::DiskRequest& request) {
    if (request.call == DiskCall::kSize) request.size = size;
  };
  log.Refuse(log.first(), reason);
  Recover(run, rig, log, true);
}

// Calls that would write a log which recovery refuses.
void Misuse(Rig& rig) {
  rig.Wipe();
  rig.Process([&] {
    fiber::Group background(rig.scheduler);
    const auto log =
        wal::Wal::Open(rig.disk, {"wal", 4096}, kLogOwner, rig, background).value().wal;
    rig.ExpectCheck("entry 2", [&] { return log->Append({{}, {{Index(2), Term(1)}}}); });
    rig.Settle();
    const auto vote = [&] { return log->Append({raft::HardState(), {}}); };
    rig.before_call = [&](images::DiskRequest& /*request*/) { rig.ExpectCheck("at once", vote); };
    rig.Returns("Append", 0, vote());
    background.Cancel();
    background.Join();
  });
}

}  // namespace

void LogFormatTrial(TrialRun& run) {
  env::Random& random = run.random();
  Rig rig(run);
  MisreportSize(run, rig, 20'000, "ends before its size");
  MisreportSize(run, rig, (uint64_t{4} << 30) + 1, "bytes long");
  Misuse(rig);
  for (const Case& each : kCases) {
    for (int repeat = 0; repeat < each.repeats && run.ok(); ++repeat) {
      run.Note(each.name);
      LogFiles log(random);
      each.apply(log);
      for (uint64_t i = 0; i < log.spares; ++i) log.AddSegment();
      for (const auto& [sequence, index] : log.model.highest) {
        if (sequence < log.first()) log.model.released = std::max(log.model.released, index);
      }
      Install(rig, log);
      const raft::HardState hard_state = log.model.hard_state;
      Recover(run, rig, log, true);
      if (log.code != Code::kOk) continue;
      const size_t span = rig.calls.size();
      Recover(run, rig, log, false);
      // Interrupt the first recovery once, or at every call.
      const size_t first = repeat == 0 ? 0 : random.Below(span);
      for (size_t call = first; call < (repeat == 0 ? span : first + 1); ++call) {
        log.model.hard_state = hard_state;
        Install(rig, log);
        rig.Put("wal/left.tmp", "x");
        rig.faults.from = call;
        Recover(run, rig, log, false);
        if (random.Chance(1, 2)) rig.LosePower();
        Recover(run, rig, log, false);
      }
    }
  }
}

}  // namespace konsul::sim::storage
