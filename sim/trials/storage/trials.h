// The trials of the log, the node file and the snapshots, and the rig that they share. It runs
// storage code as a series of processes on one simulated disk, with I/O errors, kills and power
// losses, and records every disk call for the oracles. One thread.
#ifndef KONSUL_SIM_TRIALS_STORAGE_TRIALS_H_
#define KONSUL_SIM_TRIALS_STORAGE_TRIALS_H_

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/match.h"
#include "core/base/log.h"
#include "core/fiber/scheduler.h"
#include "sim/images/crash_images.h"
#include "sim/trials/trial.h"

namespace konsul::sim::storage {

using Code = absl::StatusCode;
using images::DiskCall;

// Overwrites `width` bytes with a little-endian number.
inline void Store(std::string& bytes, size_t at, size_t width, uint64_t value) {
  for (size_t i = 0; i < width; ++i) bytes[at + i] = static_cast<char>(value >> (8 * i));
}

inline std::string Number(size_t width, uint64_t value) {
  std::string bytes(width, '\0');
  Store(bytes, 0, width, value);
  return bytes;
}

inline void Flip(std::string& bytes, size_t at) { bytes[at] = static_cast<char>(bytes[at] ^ 16); }

// Incompressible bytes.
inline std::string Noise(env::Random& random, size_t size) {
  std::string bytes(size + 8, '\0');
  for (size_t at = 0; at < size; at += 8) Store(bytes, at, 8, random.Next());
  bytes.resize(size);
  return bytes;
}

class Rig final : public Logger, private fiber::PickPolicy {
 public:
  static constexpr int kBackground = -1;
  static constexpr size_t kNever = SIZE_MAX;

  struct Call {
    DiskCall kind;
    std::string path;
    uint64_t offset;
    uint64_t size;
    std::optional<uint64_t> file_bytes;  // before the call, if the file exists
    int actor;                           // Rig::actor, or kBackground for another fiber
    const fiber::Fiber* fiber;
    Code error;

    bool Is(DiskCall call, absl::string_view suffix = "") const {
      return kind == call && absl::EndsWith(path, suffix);
    }
  };
  // For one process. Calls are numbered from 0.
  struct Faults {
    size_t from = kNever;          // the first call that may fail
    std::optional<DiskCall> kind;  // that may fail; otherwise all
    uint64_t one_in = 1;
    uint64_t times = 1;
    Code code = Code::kUnavailable;
    size_t kill_at = kNever;
  };

  explicit Rig(TrialRun& run);

  // Runs `body` on a fiber, and then resets `faults` and `before_call`.
  void Process(absl::FunctionRef<void()> body);
  // Suspends until all other fibers wait.
  void Settle() { scheduler.SleepUntil(now_ + Duration(1)).IgnoreError(); }
  // For a process that makes about `span` calls.
  void DrawFaults(size_t span);
  void LosePower() { disk.state() = images::CrashImages(disk.state()).Draw(run_.random()); }

  // These change the disk durably, without a call.
  void Wipe() { disk.state() = images::ImageState(); }
  size_t MakeDirectory(absl::string_view path);
  void Put(absl::string_view path, const std::string& bytes);

  // Null if missing. Valid until the disk changes.
  const images::ImageState::Node* Find(absl::string_view path) const;
  std::string Content(absl::string_view path) const;
  std::map<std::string, std::string> Files() const;
  // True if a power loss can take neither the path nor a byte of its file.
  bool IsDurable(absl::string_view path) const;

  size_t Count(size_t from, absl::FunctionRef<bool(const Call&)> matches) const;
  size_t Failures(size_t from = 0) const;
  // The current actor's first failed call that has to surface. Null if there is none.
  const Call* FirstFailure(size_t from) const;
  // Expects the code of FirstFailure(from), or else `otherwise`. True if `status` is OK.
  bool Returns(absl::string_view what, size_t from, const absl::Status& status,
               Code otherwise = Code::kOk);
  void ExpectMentions(const absl::Status& status, absl::string_view text);
  // Expects that `misuse` fails a check before it suspends.
  void ExpectCheck(absl::string_view text, absl::FunctionRef<absl::Status()> misuse);

  bool Enabled(LogLevel level) const override { return level >= LogLevel::kWarn; }
  void Write(LogLevel /*level*/, absl::string_view /*component*/, absl::string_view message,
             absl::Span<const LogField> /*fields*/) override {
    warnings.emplace_back(message);
  }

  fiber::StackPool stacks;
  fiber::Scheduler scheduler{stacks, this};
  images::ImageDisk disk{{}, &scheduler};
  Faults faults;
  bool removal_may_fail = false;  // without surfacing
  int actor = 0;                  // distinguishes nested operations on the process's fiber
  std::function<void(images::DiskRequest&)> before_call;
  // Of the latest process.
  std::vector<Call> calls;
  std::vector<std::string> warnings;
  bool killed = false;

 private:
  size_t Pick(size_t runnable) override { return run_.random().Below(runnable); }
  absl::Status Intercept(images::DiskRequest& request);
  Code DrawError(DiskCall kind);

  TrialRun& run_;
  Instant now_;
  const fiber::Fiber* main_ = nullptr;
};

// Each source file states its inputs and oracles.
void LogTrial(TrialRun& run);
void LogFormatTrial(TrialRun& run);
void NodeFileTrial(TrialRun& run);
void SnapshotTrial(TrialRun& run);
void SnapshotFormatTrial(TrialRun& run);
void LargeSnapshotTrial(TrialRun& run);

}  // namespace konsul::sim::storage

#endif  // KONSUL_SIM_TRIALS_STORAGE_TRIALS_H_
