#include "core/server/disk_reserve.h"

#include "absl/strings/str_cat.h"
#include "core/base/status.h"

namespace konsul::server {
namespace {

constexpr Duration kBetweenLooks = 100ms;
constexpr Duration kRetry = 1s;

uint64_t Mebibytes(uint64_t bytes) { return bytes >> 20; }

}  // namespace

void DiskReserve::Look() {
  const bool touched = free_ >= bytes_ && free_ - bytes_ < written_;
  if (bytes_ == 0 || (env_.clock.Now() < look_at_ && !touched)) return;
  look_at_ = env_.After(kBetweenLooks);
  written_ = 0;
  if (const absl::StatusOr<uint64_t> free = env_.disk.FreeBytes(); free.ok()) free_ = *free;
  const bool low = free_ < bytes_;
  if (low == low_) return;
  low_ = low;
  if (low) {
    env_.logger.Error("server",
                      "the disk is nearly full: writes are refused until it has more room",
                      {{"data_dir", env_.disk.root()}, {"free_mib", Mebibytes(free_)}});
  } else {
    env_.logger.Info("server", "the disk has free space again; accepting writes",
                     {{"free_mib", Mebibytes(free_)}});
  }
}

absl::Status DiskReserve::CheckWrite(uint64_t bytes, absl::FunctionRef<bool()> adds_nothing) {
  Look();
  if (free_ >= bytes_ || (free_ >= bytes_ / 4 && adds_nothing())) {
    written_ += 2 * bytes;  // to the log and to the tables
    return absl::OkStatus();
  }
  return absl::ResourceExhaustedError(
      absl::StrCat("No space left on the server's disk: writes are refused until more than ",
                   Mebibytes(bytes_), " MiB are free; reads still work"));
}

absl::Status DiskReserve::CheckFile(uint64_t bytes) {
  Look();
  const uint64_t reserve = 2 * bytes_;
  if (free_ >= reserve && free_ - reserve >= bytes) return absl::OkStatus();
  return absl::ResourceExhaustedError(
      absl::StrCat("No space left on the server's disk for a snapshot: it has ", Mebibytes(free_),
                   " MiB, of which ", Mebibytes(reserve), " are kept for the log"));
}

absl::Status AwaitRoom(fiber::Scheduler& scheduler, const env::Clock& clock, Logger& logger,
                       absl::string_view what, absl::FunctionRef<absl::Status()> attempt) {
  bool waited = false;
  while (true) {
    const absl::Status status = attempt();
    if (!absl::IsResourceExhausted(status)) {
      if (waited && status.ok()) logger.Info("server", "there is room again", {{"for", what}});
      return status;
    }
    if (!waited) {
      logger.Error("server", "the disk is full; retrying",
                   {{"for", what}, {"error", status.message()}});
    }
    waited = true;
    KONSUL_RETURN_IF_ERROR(scheduler.SleepUntil(clock.Now() + kRetry));
  }
}

}  // namespace konsul::server
