// The snapshot store under I/O errors, bit rot, kills and power losses. Snapshots are written,
// received, uploaded, checked and read, also while another operation waits for the disk.
//
// Oracles:
//   result      a failed disk call surfaces and sticks; only a failed removal is merely logged
//   latest      the newest finished snapshot is the latest, is durable, and has the documented
//   bytes content     a held file keeps its rows and bytes resume      a transfer continues after
//   its intact blocks, unless its sync or its check failed damage      rot is reported, and a
//   snapshot at the same index repairs it space       files that nobody needs go, and none is
//   renamed, opened or removed needlessly
#include <deque>
#include <set>

#include "core/state/table_info.h"
#include "sim/trials/storage/snapshot_history.h"
#include "sim/trials/storage/trials.h"

namespace konsul::sim::storage {
namespace {

using Call = Rig::Call;
using enum DiskCall;

constexpr size_t kBlockBytes = 200;

class StoreProcess {
 public:
  explicit StoreProcess(SnapshotHistory& history) : history_(history) {}

  void Run() {
    if (!Open()) return;
    rig_.before_call = [this](images::DiskRequest& request) { MayInterrupt(request); };
    for (uint64_t left = random_.Below(14); left > 0 && !rig_.killed && run_.ok(); --left) {
      from_ = rig_.calls.size();
      interrupted_ = false;
      Step(random_.Below(13));
      history_.CheckLatest(*store_);
    }
    const size_t unremoved = rig_.Count(0, [](const Call& call) {
      return call.Is(kRemove) && call.error != Code::kOk && call.error != Code::kCancelled;
    });
    run_.Expect(rig_.warnings.size() == unremoved + 1, "result", rig_.warnings.size(),
                " warnings for one foreign file and ", unremoved, " failed removals");
    const size_t absent =
        rig_.Count(0, [](const Call& call) { return call.Is(kRemove) && !call.file_bytes; });
    run_.Expect(absent == 0 || overlapped_ || rig_.Failures() > 0, "space",
                "removed a missing file");
  }

 private:
  bool Open() {
    uint64_t newest = 0;
    for (uint64_t index = 1; index < models_.size(); ++index) {
      if (rig_.Find(models_[index].Path()) != nullptr) newest = index;
    }
    run_.Expect(newest == history_.latest || history_.in_doubt.contains(newest), "latest",
                "the newest file is ", newest, ", not ", history_.latest);
    if (history_.arriving <= newest) history_.arrived = 0;
    auto store = snapshot::Open(rig_.disk, {.block_bytes = kBlockBytes}, rig_, rig_.scheduler);
    if (!rig_.Returns("Open", 0, store.status(),
                      history_.IsRotten(newest) ? Code::kDataLoss : Code::kOk)) {
      return false;
    }
    store_ = *std::move(store);
    history_.latest = newest;
    history_.in_doubt.clear();
    history_.CheckLatest(*store_);
    CheckSwept(0);
    for (uint64_t index = 1; index <= newest && rig_.Failures() == 0; ++index) {
      run_.Expect(rig_.Find(models_[index].PartPath()) == nullptr, "space", "kept part ", index);
    }
    return true;
  }

  uint64_t DrawIndex() {
    return std::clamp<uint64_t>(history_.latest + random_.Below(4), 2, models_.size()) - 1;
  }

  // Runs another operation while this call is suspended.
  void MayInterrupt(const images::DiskRequest& request) {
    const bool publishing = request.call == kSyncDir || request.call == kRemove;
    if (rig_.actor > 0 || rig_.killed || !random_.Chance(1, publishing ? 5 : 30)) return;
    run_.Note("during ", DiskCallName(request.call), " ", request.path, ":");
    interrupted_ = overlapped_ = true;
    rig_.actor = 1;
    if (absl::EndsWith(request.path, ".part") &&
        (request.call == kRead || request.call == kWrite) && random_.Chance(1, 2)) {
      Receive(history_.arriving % (models_.size() - 1) + 1);
      superseded_ = true;
    } else {
      Step(random_.Below(10));
    }
    rig_.actor = 0;
  }

  void Step(uint64_t choice) {
    if (choice < 3) {
      if (!writing_) Write(DrawIndex());
    } else if (choice < 6) {
      if (!receiving_)
        Receive(history_.arriving > 0 && random_.Chance(2, 3) ? history_.arriving : DrawIndex());
    } else if (choice < 7) {
      Upload(DrawIndex());
    } else if (choice < 9) {
      Hold();
    } else if (choice < 10) {
      Check();
    } else if (choice < 12) {
      Release();
    } else {
      Rot();
    }
  }

  void Write(uint64_t index) {
    run_.Note("write ", index);
    writing_ = true;
    const size_t from = rig_.calls.size();
    auto writer = store_->Create({models_[index].meta.point, models_[index].meta.digest});
    if (rig_.Returns("Create", from, writer.status())) {
      CheckSwept(1);
      const absl::Status added = AddAll(models_[index].rows, **writer);
      absl::Status status = added;
      if (rig_.Returns("Add", from, added) && random_.Chance(5, 6)) {
        status = Finish(index, [&] { return (*writer)->Finish(); }, Code::kOk);
      }
      const Call* failure = rig_.FirstFailure(from);
      if (failure != nullptr && (failure->Is(kWrite) || failure->Is(kSync))) {
        const size_t failed_at = rig_.calls.size();
        const bool sticks = (*writer)->Add({state::Table{state::kTableCount}, "k",
                                            std::string(kBlockBytes, 'v')}) == status &&
                            (*writer)->Finish().status() == status;
        run_.Expect(sticks && rig_.calls.size() == failed_at, "result", "the writer went on after ",
                    status.ToString());
      }
    }
    writing_ = false;
  }

  absl::Status Finish(uint64_t index,
                      absl::FunctionRef<absl::StatusOr<server::SnapshotMeta>()> finish, Code code) {
    const size_t from = rig_.calls.size();
    const bool repairs = store_->latest_is_damaged() && index >= history_.latest;
    const bool covered = index <= history_.latest && !history_.rotted.contains(index);
    const auto meta = finish();
    const bool renamed = rig_.Count(from, [&](const Call& call) {
      return call.Is(kRename) && call.actor == rig_.actor;
    }) > 0;
    run_.Expect(!covered || !renamed, "space", "snapshot ", index,
                " was covered, but got its name");
    if (!Returns("Finish", from, meta.status(), code)) {
      if (renamed) history_.in_doubt.insert(index);
      return meta.status();
    }
    history_.latest = std::max(history_.latest, index);
    run_.Expect(models_[index].Is(*meta), "latest", "Finish describes another snapshot");
    run_.Expect(
        !repairs || interrupted_ || (!history_.IsRotten(index) && !store_->latest_is_damaged()),
        "damage", "snapshot ", index, " did not replace the damaged one");
    CheckSwept(0);
    return absl::OkStatus();
  }

  // A receiver gives up once it has been superseded.
  bool Returns(absl::string_view what, size_t from, const absl::Status& status, Code code) {
    const bool aborted = superseded_ && rig_.actor == 0 && code != Code::kDataLoss;
    return rig_.Returns(what, from, status, aborted ? Code::kAborted : code);
  }

  void Receive(uint64_t index) {
    run_.Note("receive ", index);
    const SnapshotModel& model = models_[index];
    const bool was_receiving = std::exchange(receiving_, true);
    if (history_.arriving != index) history_.arrived = 0;
    history_.arriving = index;
    const size_t from = rig_.calls.size();
    auto receiver = store_->Receive(model.meta);
    const bool stale = (rig_.actor > 0 && absl::IsUnavailable(receiver.status())) ||
                       rig_.Count(from, [&](const Call& call) {
                         return call.Is(kRemove, model.PartPath()) && call.error != Code::kOk &&
                                call.actor == rig_.actor;
                       }) > 0;
    if (stale && !receiver.ok()) {
      history_.arrived = 0;
    } else if (Returns("Receive", from, receiver.status(),
                       stale && !interrupted_ ? Code::kUnavailable : Code::kOk)) {
      const std::string there = rig_.Content(model.PartPath());
      const uint64_t intact =
          std::mismatch(there.begin(), there.end(), model.bytes.begin(), model.bytes.end()).first -
          there.begin();
      const uint64_t offset = (*receiver)->offset();
      const bool discarded = discarded_.erase(index) > 0;
      run_.Expect(offset == model.PartAt(intact) && offset >= model.PartAt(history_.arrived) &&
                      (!discarded || offset == 0),
                  "resume", "at ", offset, " with ", intact, " intact bytes, of which ",
                  history_.arrived, " had to be kept", discarded ? ", after a failure" : "");
      CheckSwept(0, model.PartPath());
      Transfer(index, **receiver);
    }
    if (rig_.actor == 0) superseded_ = false;
    receiving_ = was_receiving;
  }

  void Transfer(uint64_t index, server::SnapshotReceiver& receiver) {
    std::string bytes = models_[index].bytes;
    size_t good = bytes.size();
    if (receiver.offset() < good && random_.Chance(1, 8)) {
      good = random_.Between(receiver.offset(), good - 1);
      Flip(bytes, good);
    }
    for (uint64_t at = receiver.offset(); at < bytes.size(); at = receiver.offset()) {
      const size_t from = rig_.calls.size();
      const bool refused =
          Returns("a Write with a gap", from, receiver.Write(at + 1, "x"), Code::kOutOfRange) ||
          Returns("a Write past the end", from, receiver.Write(at, bytes.substr(at) + "x"),
                  Code::kInvalidArgument) ||
          Returns("an early Finish", from, receiver.Finish().status(), Code::kFailedPrecondition);
      if (refused || (superseded_ && rig_.actor == 0) || random_.Chance(1, 6)) return;
      const std::string chunk = bytes.substr(at, random_.Between(1, 600));
      if (!rig_.Returns("Write", from, receiver.Write(at, chunk))) return;
      if (!run_.Expect(receiver.offset() == at + chunk.size(), "resume", "Write did not advance"))
        return;
      if (history_.arriving == index) history_.arrived = std::min(good, at + chunk.size());
    }
    const size_t from = rig_.calls.size();
    const bool corrupt = good < bytes.size() && !(superseded_ && rig_.actor == 0);
    const uint64_t arrived =
        std::exchange(history_.arrived, history_.arriving == index ? 0 : history_.arrived);
    const absl::Status status =
        Finish(index, [&] { return receiver.Finish(); }, corrupt ? Code::kDataLoss : Code::kOk);
    if (history_.arriving != index) return;
    const Call* failure = rig_.FirstFailure(from);
    const bool unsynced = failure != nullptr && failure->Is(kSync) && !absl::IsCancelled(status);
    if (failure != nullptr && !unsynced && !failure->Is(kSyncDir) && !failure->Is(kRemove))
      history_.arrived = arrived;
    if (!status.ok() && !unsynced && !absl::IsDataLoss(status)) return;
    if (!status.ok()) discarded_.insert(index);
    if (absl::IsDataLoss(status)) CheckSwept(0, "none");
    rig_.Returns("a Write after Finish", rig_.calls.size(), receiver.Write(bytes.size(), ""),
                 status.ok() ? Code::kFailedPrecondition : status.code());
  }

  void Upload(uint64_t index) {
    run_.Note("upload ", index);
    const std::string& bytes = models_[index].bytes;
    const size_t from = rig_.calls.size();
    auto spool = store_->Spool();
    if (!rig_.Returns("Spool", from, spool.status())) return;
    CheckSwept(1);
    absl::Status status;
    for (size_t at = 0; at < bytes.size() && status.ok(); at += 700) {
      status = (*spool)->Write(bytes.substr(at, 700));
    }
    if (status.ok() && random_.Chance(1, 4)) return;
    if (status.ok()) {
      auto file = (*spool)->Finish();
      status = file.status();
      if (file.ok()) held_.push_back({index, true, *std::move(file)});
    }
    const Code code =
        rig_.Returns("an upload", from, status) ? Code::kFailedPrecondition : status.code();
    rig_.Returns("a later Write", rig_.calls.size(), (*spool)->Write("x"), code);
    rig_.Returns("a later Finish", rig_.calls.size(), (*spool)->Finish().status(), code);
    const size_t failures = rig_.Count(
        from_, [](const Call& call) { return call.Is(kRemove) && call.error != Code::kOk; });
    if (failures == 0 && !rig_.killed) from_ = rig_.calls.size();
    CheckSwept(0);
  }

  void Hold() {
    run_.Note("hold");
    const size_t from = rig_.calls.size();
    const auto latest = store_->latest();
    auto file = store_->OpenLatest();
    if (!rig_.Returns("OpenLatest", from, file.status(), latest ? Code::kOk : Code::kNotFound) ||
        !latest)
      return;
    held_.push_back({latest->point.last.index.value, false, *std::move(file)});
    CheckSwept(0);
  }

  // Reads the oldest held file, and lets it go.
  void Release() {
    run_.Note("release");
    if (!held_.empty()) {
      if (!history_.rotted.contains(held_.front().index))
        Read(models_[held_.front().index], *held_.front().file);
      held_.pop_front();
    }
    const size_t from = rig_.calls.size();
    if (random_.Chance(1, 2) && rig_.Returns("Sweep", from, store_->Sweep())) CheckSwept(0);
  }

  void Read(const SnapshotModel& model, server::SnapshotFile& file) {
    size_t from = rig_.calls.size();
    const auto rows = Drain(*file.Rows());
    if (!rig_.Returns("Rows", from, rows.status())) return;
    run_.Expect(*rows == model.rows && model.Is(file.meta()), "content",
                "a held file has other rows");
    from = rig_.calls.size();
    for (const uint64_t at : {random_.Below(model.bytes.size()), model.bytes.size(),
                              model.bytes.size() + 1, uint64_t{0}}) {
      const uint64_t size = random_.Chance(1, 2) ? random_.Between(1, 900) : UINT64_MAX / 2;
      const auto bytes = file.ReadAt(at, size);
      if (!rig_.Returns("ReadAt", from, bytes.status())) return;
      run_.Expect(*bytes == model.bytes.substr(std::min(at, model.bytes.size()), size), "content",
                  "other bytes at ", at);
    }
    run_.Expect(interrupted_ || rig_.calls.size() == from + 3, "space",
                "expected one open and two reads");
  }

  void Check() {
    run_.Note("check");
    const size_t from = rig_.calls.size();
    const uint64_t index = store_->latest().value_or(server::SnapshotMeta()).point.last.index.value;
    const bool rotten = history_.IsRotten(index);
    const absl::Status status = store_->CheckLatest();
    if (rotten && interrupted_ && status.ok()) return;  // repaired meanwhile
    rig_.Returns("CheckLatest", from, status, rotten ? Code::kDataLoss : Code::kOk);
    run_.Expect(!absl::IsDataLoss(status) || interrupted_ || store_->latest_is_damaged(), "damage",
                "damage was not remembered");
  }

  void Rot() {
    if (history_.latest == 0 || random_.Chance(1, 2)) return;
    run_.Note("rot");
    std::string bytes = models_[history_.latest].bytes;
    Flip(bytes, random_.Below(bytes.size()));
    rig_.Put(models_[history_.latest].Path(), bytes);
    history_.rotted.insert(history_.latest);
    Check();
    if (random_.Chance(3, 4)) Write(history_.latest - (history_.latest > 1 ? random_.Below(2) : 0));
  }

  // After a call that sweeps. `part`, if given, is the only partial transfer that may be left.
  void CheckSwept(size_t temporaries, const std::string& part = "") {
    if (interrupted_ || rig_.Failures(from_) > 0) return;
    std::set<std::string> held_files;
    for (const Held& held : held_) {
      temporaries += held.uploaded ? 1 : 0;
      if (!held.uploaded) held_files.insert(models_[held.index].Path());
    }
    history_.CheckFiles(held_files, temporaries, part);
  }

  struct Held {
    uint64_t index;
    bool uploaded;
    std::unique_ptr<server::SnapshotFile> file;
  };

  SnapshotHistory& history_;
  TrialRun& run_ = history_.run;
  Rig& rig_ = history_.rig;
  const std::vector<SnapshotModel>& models_ = history_.models;
  env::Random& random_ = run_.random();
  std::unique_ptr<server::SnapshotStore> store_;
  std::deque<Held> held_;
  std::set<uint64_t> discarded_;  // transfers that have to start over
  size_t from_ = 0;               // the first call of the outer operation
  bool writing_ = false;
  bool receiving_ = false;
  bool superseded_ = false;   // the outer receiver is
  bool interrupted_ = false;  // the outer operation was
  bool overlapped_ = false;   // any operation was
};

}  // namespace

void SnapshotTrial(TrialRun& run) {
  env::Random& random = run.random();
  std::vector<SnapshotModel> models;
  for (uint64_t index = 0; index < 24; ++index) {
    models.emplace_back(index, DrawRows(random, random.Below(8)), kBlockBytes);
  }
  Rig rig(run);
  rig.removal_may_fail = true;
  for (int episode = 0; episode < 50 && run.ok(); ++episode) {
    rig.Wipe();
    rig.Put("snapshots/foreign", "x");
    SnapshotHistory history{run, rig, models};
    run.Note("new store");
    for (int process = 0; process < 5 && run.ok(); ++process) {
      run.Note("start");
      rig.DrawFaults(100);
      if (random.Chance(1, 5)) rig.faults.code = Code::kCancelled;
      rig.Process([&] { StoreProcess(history).Run(); });
      if (random.Chance(1, 2) && !history.HasUnsyncablePart()) continue;
      run.Note("power loss");
      rig.LosePower();
      history.arrived = 0;
    }
  }
}

}  // namespace konsul::sim::storage
