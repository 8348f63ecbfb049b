#include "sim/trials/storage/trials.h"

#include <stdexcept>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "sim/trials/storage/lmdb/tables.h"

namespace konsul::sim::storage {
namespace {

// "a/b/c" gives "a/b" and "c".
std::pair<absl::string_view, std::string> SplitPath(absl::string_view path) {
  const size_t slash = path.rfind('/');
  if (slash == absl::string_view::npos) return {"", std::string(path)};
  return {path.substr(0, slash), std::string(path.substr(slash + 1))};
}

}  // namespace

Rig::Rig(TrialRun& run) : run_(run) {
  disk.intercept = [this](images::DiskRequest& request) { return Intercept(request); };
}

void Rig::Process(absl::FunctionRef<void()> body) {
  constexpr size_t kSwitchesMax = 50'000;
  calls.clear();
  warnings.clear();
  killed = false;
  fiber::Group group(scheduler);
  group.Spawn("process", [&] {
    main_ = scheduler.current();
    body();
  });
  while (!group.empty()) {
    scheduler.Run(now_, kSwitchesMax);
    const bool waits = !scheduler.HasRunnable() && scheduler.NextDeadline() != Instant::Never();
    if (!run_.Expect(waits || group.empty(), "liveness", "the process hangs or spins")) {
      scheduler.CancelAll();
    }
    now_ = now_ + Duration(1);
  }
  faults = {};
  before_call = nullptr;
}

void Rig::DrawFaults(size_t span) {
  using enum DiskCall;
  constexpr DiskCall kKinds[] = {kWrite, kSync,   kAllocate, kRename, kRemove,
                                 kOpen,  kRemove, kSyncDir,  kRead};
  env::Random& random = run_.random();
  if (random.Chance(1, 3)) faults.kill_at = random.Below(span);
  if (random.Chance(1, 4)) return;
  faults.from = random.Below(random.Chance(1, 4) ? 16 : span);
  if (random.Chance(3, 4)) faults.kind = kKinds[random.Below(std::size(kKinds))];
  faults.one_in = random.Between(1, 2);
  faults.times = random.Chance(1, 3) ? UINT64_MAX : random.Between(1, 2);
  if (random.Chance(1, 2)) faults.code = Code::kResourceExhausted;
}

Code Rig::DrawError(DiskCall kind) {
  if (calls.size() >= faults.kill_at) {
    killed = true;
    scheduler.CancelAll();
    return Code::kCancelled;
  }
  if (calls.size() < faults.from || faults.kind.value_or(kind) != kind || faults.times == 0 ||
      !run_.random().Chance(1, faults.one_in)) {
    return Code::kOk;
  }
  --faults.times;
  return faults.code;
}

absl::Status Rig::Intercept(images::DiskRequest& request) {
  if (before_call) before_call(request);
  const Code error = DrawError(request.call);
  const auto* file = Find(request.path);
  calls.push_back({request.call, std::string(request.path), request.offset, request.size,
                   file != nullptr ? std::optional(file->current.size()) : std::nullopt,
                   scheduler.current() == main_ ? actor : kBackground, scheduler.current(), error});
  if (error == Code::kOk) return absl::OkStatus();
  run_.Note(absl::StatusCodeToString(error), " at ", DiskCallName(request.call), " ", request.path);
  // A failed write or removal may still have had an effect.
  request.size = run_.random().Below(request.size + 1);
  if (request.call == DiskCall::kRemove && file != nullptr && run_.random().Chance(1, 4)) {
    const auto [directory, name] = SplitPath(request.path);
    disk.state().Rename(MakeDirectory(directory), {{name, std::nullopt}});
  }
  return {error, absl::StrCat(request.path, ": injected")};
}

size_t Rig::MakeDirectory(absl::string_view path) {
  images::ImageState& state = disk.state();
  if (const auto found = state.Find(path)) return *found;
  const auto [directory, name] = SplitPath(path);
  const size_t parent = MakeDirectory(directory);
  const size_t made = state.Add({.directory = true});
  state.Rename(parent, {{name, made}});
  state.SyncDir(parent);
  return made;
}

void Rig::Put(absl::string_view path, const std::string& bytes) {
  images::ImageState& state = disk.state();
  const auto [directory, name] = SplitPath(path);
  const size_t parent = MakeDirectory(directory);
  state.Rename(parent, {{name, state.Add({.durable = bytes, .current = bytes})}});
  state.SyncDir(parent);
}

const images::ImageState::Node* Rig::Find(absl::string_view path) const {
  const auto found = disk.state().Find(path);
  return found ? &disk.state().node(*found) : nullptr;
}

std::string Rig::Content(absl::string_view path) const {
  const auto* file = Find(path);
  return file != nullptr ? file->current : "";
}

std::map<std::string, std::string> Rig::Files() const {
  std::map<std::string, std::string> files;
  for (const auto& [path, number] : disk.state().Files()) {
    files[path] = disk.state().node(number).current;
  }
  return files;
}

bool Rig::IsDurable(absl::string_view path) const {
  if (path.empty()) return true;
  const auto [directory, name] = SplitPath(path);
  const auto* file = Find(path);
  if (file == nullptr || file->durable != file->current) return false;
  const auto& durable = Find(directory)->durable_names;
  const auto found = durable.find(name);
  return found != durable.end() && found->second == disk.state().Find(path) && IsDurable(directory);
}

size_t Rig::Count(size_t from, absl::FunctionRef<bool(const Call&)> matches) const {
  size_t count = 0;
  for (size_t i = from; i < calls.size(); ++i) count += matches(calls[i]) ? 1 : 0;
  return count;
}

size_t Rig::Failures(size_t from) const {
  return Count(from, [](const Call& call) { return call.error != Code::kOk; });
}

const Rig::Call* Rig::FirstFailure(size_t from) const {
  for (size_t i = from; i < calls.size(); ++i) {
    const Call& call = calls[i];
    const bool tolerated =
        removal_may_fail && call.Is(DiskCall::kRemove) && call.error != Code::kCancelled;
    if (call.actor == actor && call.error != Code::kOk && !tolerated) return &call;
  }
  return nullptr;
}

bool Rig::Returns(absl::string_view what, size_t from, const absl::Status& status, Code otherwise) {
  const Call* failure = FirstFailure(from);
  const Code expected = failure != nullptr ? failure->error : otherwise;
  if (status.code() == expected || (killed && absl::IsCancelled(status))) return status.ok();
  return run_.Expect(false, "result", what, " should return ", absl::StatusCodeToString(expected),
                     ", but returned ", status.ToString());
}

void Rig::ExpectMentions(const absl::Status& status, absl::string_view text) {
  run_.Expect(absl::StrContains(status.message(), text), "diagnosis", "expected \"", text,
              "\" in: ", status.message());
}

void Rig::ExpectCheck(absl::string_view text, absl::FunctionRef<absl::Status()> misuse) {
  const auto handler =
      SetCheckFailureHandler([](const std::string& why) { throw std::logic_error(why); });
  absl::Status status;
  try {
    status = misuse();
  } catch (const std::logic_error& failure) {
    status = absl::InternalError(failure.what());
  }
  SetCheckFailureHandler(handler);
  ExpectMentions(status, text);
}

}  // namespace konsul::sim::storage

namespace konsul::sim {

std::vector<Trial> StorageTrials() {
  return {
      {"storage-log-faults", "The write-ahead log under I/O errors, kills and power losses",
       &storage::LogTrial},
      {"storage-log-format", "Recovery of logs with torn writes and each documented kind of damage",
       &storage::LogFormatTrial},
      {"storage-node-file", "Updates of the node file under faults, and damage to its fields",
       &storage::NodeFileTrial},
      {"storage-snapshots", "Overlapping operations of the snapshot store under faults",
       &storage::SnapshotTrial},
      {"storage-snapshot-format", "Snapshot files with damage to each field, and the portable form",
       &storage::SnapshotFormatTrial},
      {"storage-large-snapshots", "Syncs, reads and limits of snapshots of several MiB",
       &storage::LargeSnapshotTrial},
      {"storage-table-rows",
       "LMDB transactions against a map, with an error at each call and damaged rows",
       &storage::TablesTrial},
      {"storage-table-files",
       "Opening sealed, changed and damaged tables, with an error at each call",
       &storage::TablesOpeningTrial},
  };
}

}  // namespace konsul::sim
