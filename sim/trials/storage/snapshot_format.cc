// Snapshot files that are encoded from docs/internals/formats/snapshot.md and damaged field by
// field, with and without valid checksums, go to each reader: a start, CheckLatest, a transfer, an
// upload and konsulctl. A second trial covers the limits that only large snapshots reach.
//
// Oracles:
//   result      each reader accepts or refuses as documented
//   diagnosis   a refusal names the reason and the offset
//   content     accepted rows are the encoded ones; written and portable files have the documented
//   bytes work        large files are read in large steps, yield between blocks, and are synced on
//   the way
#include "sim/trials/storage/snapshot_damage.h"
#include "sim/trials/storage/trials.h"
#include "storage/snapshot/file_reader.h"

namespace konsul::sim::storage {
namespace {

using Call = Rig::Call;
using server::SnapshotStore;
using enum DiskCall;

// Runs a process with a store on the disk as it is.
void WithStore(Rig& rig, const snapshot::Options& options,
               absl::FunctionRef<void(SnapshotStore&)> body) {
  rig.Process([&] {
    const auto store = snapshot::Open(rig.disk, options, rig, rig.scheduler);
    if (rig.Returns("Open", 0, store.status())) body(**store);
  });
}

absl::StatusOr<std::unique_ptr<server::SnapshotFile>> Upload(SnapshotStore& store,
                                                             const std::string& bytes) {
  KONSUL_ASSIGN_OR_RETURN(const auto spool, store.Spool());
  KONSUL_RETURN_IF_ERROR(spool->Write(bytes));
  return spool->Finish();
}

absl::Status Transfer(SnapshotStore& store, const server::SnapshotMeta& meta,
                      const std::string& bytes) {
  KONSUL_ASSIGN_OR_RETURN(const auto receiver, store.Receive(meta));
  KONSUL_RETURN_IF_ERROR(receiver->Write(receiver->offset(), bytes.substr(receiver->offset())));
  return receiver->Finish().status();
}

void ReadEveryWay(TrialRun& run, Rig& rig, Specimen& file) {
  const Code code = file.reason.empty() ? Code::kOk : file.code;
  const Code of_blocks = file.only_rows ? Code::kOk : code;
  const bool newer = file.reason == "a newer Konsul";
  const auto expect = [&](absl::string_view reader, const absl::Status& status, Code expected) {
    if (!rig.Returns(reader, 0, status, expected)) rig.ExpectMentions(status, file.reason);
  };
  file.meta.bytes = file.bytes.size();
  rig.Wipe();
  WithStore(rig, {}, [&](SnapshotStore& store) {
    const absl::Status uploaded = Upload(store, file.bytes).status();
    expect("an upload", uploaded, code == Code::kDataLoss ? Code::kInvalidArgument : code);
    run.Expect(!absl::StrContains(uploaded.message(), ".tmp"), "diagnosis",
               "a client is told a path: ", uploaded.message());
    run.Expect(newer == absl::StrContains(uploaded.message(), "newer"), "diagnosis",
               uploaded.message());
    run.Expect(uploaded.ok() || rig.Files().empty(), "result", "a refused upload is kept");
    expect("a transfer", Transfer(store, file.meta, file.bytes), of_blocks);
    run.Expect(rig.Files().size() == (of_blocks == Code::kOk ? 1 : 0), "result",
               "a refused transfer is kept");
    run.Expect(
        rig.Count(0, [](const Call& call) { return call.Is(kRemove) && !call.file_bytes; }) == 0,
        "work", "a file is removed twice");
    // The same bytes are found from an earlier attempt.
    rig.Put(file.PartPath(), file.bytes);
    rig.Returns("Receive", 0, store.Receive(file.meta).status());
  });
  rig.Wipe();
  rig.Put(file.Path(), SnapshotModel(file.meta.point.last.index.value, {}, 1).bytes);
  WithStore(rig, {}, [&](SnapshotStore& store) {
    rig.Put(file.Path(), file.bytes);
    expect("CheckLatest", store.CheckLatest(),
           of_blocks == Code::kOk ? Code::kOk : Code::kDataLoss);
    run.Expect(store.OpenLatest().value()->ReadAt(0, kMiB).value() ==
                   file.bytes.substr(0, store.latest()->bytes),
               "content", "a peer gets other bytes than the file has");
    const absl::Status opened = snapshot::Open(rig.disk, {}, rig, rig.scheduler).status();
    expect("a start", opened, of_blocks);
    if (!opened.ok()) rig.ExpectMentions(opened, file.Path());
    snapshot::Codec codec;
    snapshot::FileRows source({rig.disk, rig.scheduler}, file.Path(), codec);
    source.SkipUnknownTables();
    const auto rows = Drain(source);
    expect("konsulctl", rows.status(), newer ? Code::kOk : code);
    run.Expect(!rows.ok() || *rows == (newer ? SnapshotRows() : file.rows), "content",
               "read other rows");
  });
}

// Intact snapshots under the wrong name.
void Misplace(TrialRun& run, Rig& rig) {
  const SnapshotModel model(4, DrawRows(run.random(), 5), 150);
  for (const size_t field : {24, 40}) {
    SnapshotModel other = model;
    other.Encode(0, [&](std::string& header) { Flip(header, field); });
    rig.Wipe();
    WithStore(rig, {}, [&](SnapshotStore& store) {
      rig.Returns("another transfer than announced", 0, Transfer(store, model.meta, other.bytes),
                  Code::kDataLoss);
      rig.Put(model.PartPath(), field == 24 ? other.bytes : model.bytes + "x");
      rig.Returns("a transfer over a foreign part", 0, Transfer(store, model.meta, model.bytes));
      run.Expect(rig.IsDurable(model.Path()), "result", "a new directory is not durable");
    });
  }
  const std::string stem = model.Path().substr(0, model.Path().size() - 5);
  const std::vector<std::string> foreign = {stem + "0.snap", stem, "snapshots/1.snap",
                                            "snapshots/00000000000000AA-0000000000000001.snap"};
  for (const std::string& path : foreign) rig.Put(path, "x");
  WithStore(rig, {}, [&](SnapshotStore& /*store*/) {
    run.Expect(rig.warnings.size() == foreign.size() && rig.Files().size() == foreign.size() + 1,
               "result", "foreign files should be logged and kept");
    rig.Put(SnapshotModel(5, {}, 1).Path(), model.bytes);
    rig.ExpectMentions(snapshot::Open(rig.disk, {}, rig, rig.scheduler).status(), "wrong name");
  });
}

// A transfer that has failed its sync or its check is never resumed.
void DiscardTransfer(TrialRun& run, Rig& rig) {
  const SnapshotModel model(4, DrawRows(run.random(), 5), 150);
  rig.Wipe();
  WithStore(rig, {}, [&](SnapshotStore& store) {
    const auto expect_refusal = [&] {
      rig.ExpectMentions(store.Receive(model.meta).status(), "is being removed");
    };
    rig.faults = {.from = 0, .kind = kSync};
    rig.before_call = [&](images::DiskRequest& request) {
      if (request.call == kRemove) expect_refusal();
    };
    rig.Returns("a transfer", 0, Transfer(store, model.meta, model.bytes));
    run.Expect(rig.Files().empty(), "result", "a transfer is kept although its sync failed");
    rig.before_call = nullptr;
    rig.faults = {.from = 0, .kind = kRemove, .times = UINT64_MAX};
    rig.ExpectMentions(Transfer(store, model.meta, std::string(model.bytes.size(), 'x')),
                       "not a snapshot");
    expect_refusal();
  });
}

void Misuse(Rig& rig) {
  WithStore(rig, {}, [&](SnapshotStore& store) {
    const auto writer = store.Create({}).value();
    rig.ExpectCheck("at once", [&] { return store.Create({}).status(); });
    const auto add = [&] { return writer->Add({state::Table::kKv, "k", ""}); };
    rig.Returns("Add", 0, add());
    rig.ExpectCheck("out of order", add);
  });
}

// Writes the rows and converts them to the portable form. Returns the bytes read for its first
// chunk.
uint64_t WriteAndConvert(TrialRun& run, Rig& rig, const SnapshotRows& rows, size_t block_bytes) {
  SnapshotRows wrapped = {{{kLockDelays, kGuard}, ""}};
  uint64_t wrappers = 0;
  for (const auto& [id, value] : rows) {
    if (id.first <= kStaged) wrapped[id] = value;
    if (id.first > kStaged)
      wrapped[{kStaged, WrapperKey(wrappers++)}] = EncodeRow(id.first, id.second, value);
  }
  const SnapshotModel model(6, rows, block_bytes);
  const SnapshotModel portable(6, wrapped, 64 << 10);
  uint64_t read = 0;
  const auto convert = [&](SnapshotStore& store) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const auto writer, store.Create(model.meta));
    KONSUL_RETURN_IF_ERROR(AddAll(rows, *writer));
    KONSUL_RETURN_IF_ERROR(writer->Finish().status());
    run.Expect(rig.Content(model.Path()) == model.bytes, "content",
               "wrote other bytes than documented");
    KONSUL_ASSIGN_OR_RETURN(const auto file, store.OpenLatest());
    KONSUL_RETURN_IF_ERROR(file->MakePortable());
    const size_t from = rig.calls.size();
    std::string bytes;
    for (bool more = true; more && bytes.size() <= portable.bytes.size();) {
      const uint64_t size = run.random().Between(1, portable.bytes.size() / 8);
      KONSUL_ASSIGN_OR_RETURN(const std::string chunk, file->ReadAt(bytes.size(), size));
      for (size_t i = from; i < rig.calls.size() && bytes.empty(); ++i) {
        read += rig.calls[i].Is(kRead) ? rig.calls[i].size : 0;
      }
      more = !chunk.empty() && chunk.size() <= size;
      bytes += chunk;
    }
    run.Expect(bytes == portable.bytes && portable.Is(file->meta()), "content",
               "the portable form is not as documented");
    KONSUL_ASSIGN_OR_RETURN(const auto uploaded, Upload(store, portable.bytes));
    KONSUL_ASSIGN_OR_RETURN(const SnapshotRows restored, Drain(*uploaded->Rows()));
    run.Expect(restored == rows, "content", "the portable form has other rows");
    return absl::OkStatus();
  };
  rig.Wipe();
  WithStore(rig, {.block_bytes = block_bytes},
            [&](SnapshotStore& store) { rig.Returns("a conversion", 0, convert(store)); });
  return read;
}

// Sends `count` MiB, which the disk does not keep. Expects a sync after each `step`.
absl::Status Stream(TrialRun& run, Rig& rig, uint64_t count, uint64_t step,
                    absl::FunctionRef<absl::Status(uint64_t)> send) {
  const size_t from = rig.calls.size();
  for (uint64_t sent = 1; sent <= count; ++sent) {
    KONSUL_RETURN_IF_ERROR(send(sent - 1));
    const size_t syncs = rig.Count(from, [](const Call& call) { return call.Is(kSync); });
    run.Expect(syncs == sent / step, "work", syncs, " syncs after ", sent, " MiB");
  }
  return absl::OkStatus();
}

void StreamLargeFiles(TrialRun& run, Rig& rig, const std::string& mebibyte) {
  constexpr uint64_t kReserve = 5 * kMiB;
  for (const uint64_t free : {kReserve, kReserve - 1, uint64_t{0}}) {
    rig.Wipe();
    rig.before_call = [&](images::DiskRequest& request) {
      if (request.call == kWrite) request.size = 0;
      if (request.call == kFreeBytes) request.size = free;
    };
    WithStore(rig, {.reserve_bytes = kReserve}, [&](SnapshotStore& store) {
      if (free == 0) rig.faults = {.from = 0, .kind = kSync, .times = UINT64_MAX};
      server::SnapshotMeta meta = SnapshotModel(1, {}, 1).meta;
      meta.bytes = 20 * kMiB;
      const auto spool = store.Spool().value();
      rig.Returns("a large upload", 0,
                  Stream(run, rig, 17, 8, [&](uint64_t) { return spool->Write(mebibyte); }),
                  free < kReserve ? Code::kResourceExhausted : Code::kOk);
      const auto receiver = store.Receive(meta).value();
      rig.calls.clear();
      rig.Returns("a large transfer", 0, Stream(run, rig, 17, 8, [&](uint64_t i) {
                    return receiver->Write(i * kMiB, mebibyte);
                  }));
      if (free == kReserve - 1) return;
      const auto writer = store.Create(meta).value();
      rig.calls.clear();
      rig.Returns("a large snapshot", 0, Stream(run, rig, 4, 2, [&](uint64_t i) {
                    return writer->Add({state::Table::kKv, ToHex(i), mebibyte});
                  }));
    });
  }
}

}  // namespace

void SnapshotFormatTrial(TrialRun& run) {
  env::Random& random = run.random();
  Rig rig(run);
  for (size_t i = 0; i < 2 * std::size(kSnapshotDamage) && run.ok(); ++i) {
    Specimen file(random);
    kSnapshotDamage[i / 2](file);
    run.Note("case ", i / 2, ": ", file.reason);
    ReadEveryWay(run, rig, file);
  }
  Misplace(run, rig);
  DiscardTransfer(run, rig);
  Misuse(rig);
  for (int episode = 0; episode < 24 && run.ok(); ++episode) {
    SnapshotRows rows = DrawRows(random, random.Below(20));
    std::erase_if(rows, [](const auto& row) { return row.first.first == kStaged; });
    // Rows that resemble the guard or a wrapper.
    rows.insert({{{kLockDelays - 1, kGuard}, ""},
                 {{kLockDelays, "k"}, ""},
                 {{kStaged - 1, WrapperKey(0)}, "v"},
                 {{kStaged, std::string(17, 'k')}, "v"},
                 {{kStaged, "\xff!"}, "v"}});
    if (episode % 4 == 0) rows[{kLockDelays, kGuard}] = "v";
    if (episode % 3 == 2) rig.faults.from = random.Below(50);
    // The first block is closed exactly at its limit.
    WriteAndConvert(run, rig, rows,
                    7 + rows.begin()->first.second.size() + rows.begin()->second.size());
  }
}

void LargeSnapshotTrial(TrialRun& run) {
  env::Random& random = run.random();
  Rig rig(run);
  const std::string noise = Noise(random, kMiB);
  StreamLargeFiles(run, rig, noise);

  SnapshotRows rows;
  for (uint64_t i = 0; i < 40; ++i) {
    rows[{random.Between(1, 20), ToHex(i)}] =
        noise.substr(i * 20'000, random.Between(12'000, 20'000));
  }
  const uint64_t read = WriteAndConvert(run, rig, rows, 20'000);
  const SnapshotModel model(6, rows, 20'000);
  run.Expect(read < model.bytes.size(), "work",
             "a download reads everything before its first chunk");
  WithStore(rig, {}, [&](SnapshotStore& store) {
    rig.calls.clear();
    const uint64_t switches = rig.scheduler.switches();
    rig.Returns("CheckLatest", 0, store.CheckLatest());
    uint64_t bytes = 0;
    for (const Call& call : rig.calls) bytes += call.Is(kRead) ? call.size : 0;
    run.Expect(bytes == model.bytes.size() && rig.calls.size() <= 6, "work", rig.calls.size(),
               " calls read ", bytes, " bytes of ", model.bytes.size());
    run.Expect(rig.scheduler.switches() - switches > model.blocks.size(), "work",
               "a check does not yield between blocks");
    rig.Put(model.PartPath(), model.bytes);
    rig.calls.clear();
    rig.faults = {.from = 5, .kind = kRead};
    rig.Returns("a resumption with a late read error", 0, store.Receive(model.meta).status());
    rig.calls.clear();
    rig.faults = {};
    // The upload limit applies to the tables that a restore writes.
    const auto upload = [&](int table, size_t row_bytes, Code code) {
      const SnapshotModel large(1, {{{table, "k"}, std::string(row_bytes - 1, 'v')}}, 1);
      rig.Returns("an upload with a large row", 0, Upload(store, large.bytes).status(), code);
    };
    upload(1, server::kUploadedRowBytesMax + 1, Code::kOutOfRange);
    upload(1, server::kUploadedRowBytesMax, Code::kOk);
    upload(2, server::kUploadedRowBytesMax + 1, Code::kOk);
    // A conversion has no file to sync.
    const SnapshotModel large(1, {{{1, "a"}, noise}, {{1, "b"}, noise}}, 1);
    rig.Returns("a large conversion", 0, Upload(store, large.bytes).value()->MakePortable());
  });
}

}  // namespace konsul::sim::storage
