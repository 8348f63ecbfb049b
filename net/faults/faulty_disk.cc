#include "net/faults/faulty_disk.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"

namespace konsul::faults {
namespace {

// `*` matches any text, including '/', and `?` any one character.
bool Matches(absl::string_view glob, absl::string_view path) {
  // matched[i]: the glob so far matches the first i characters.
  std::vector<bool> matched(path.size() + 1);
  matched[0] = true;
  for (const char c : glob) {
    if (c == '*') {
      std::fill(std::find(matched.begin(), matched.end(), true), matched.end(), true);
      continue;
    }
    for (size_t i = path.size(); i > 0; --i) {
      matched[i] = matched[i - 1] && (c == '?' || c == path[i - 1]);
    }
    matched[0] = false;
  }
  return matched.back();
}

// The active faults of `kind` that strike this call; each is counted.
std::vector<FaultPtr> Strike(Leases& leases, Kind kind, unsigned methods, absl::string_view path) {
  std::vector<FaultPtr> struck;
  for (const FaultPtr& fault : leases.Active()) {
    const Spec& spec = fault->spec;
    if (spec.kind != kind || (spec.methods & methods) == 0) continue;
    if (!Matches(spec.path, path) || !leases.Draw(spec.ppm)) continue;
    leases.Count(*fault);
    struck.push_back(fault);
  }
  return struck;
}

// Suspends while faults stall or delay the call. OK or Cancelled.
absl::Status Hold(Leases& leases, unsigned methods, absl::string_view path) {
  // A stall that began while this call was held applies too.
  for (bool stalled = true; stalled;) {
    const std::vector<FaultPtr> stalls = Strike(leases, Kind::kDiskStall, methods, path);
    stalled = !stalls.empty();
    for (const FaultPtr& fault : stalls) {
      KONSUL_RETURN_IF_ERROR(leases.Hold(fault, Instant::Never()));
    }
  }
  for (const FaultPtr& fault : Strike(leases, Kind::kDiskLatency, methods, path)) {
    KONSUL_RETURN_IF_ERROR(leases.Hold(fault, leases.PlainNow() + fault->spec.delay));
  }
  return absl::OkStatus();
}

// Suspends while faults hold the call. OK when it may proceed.
absl::Status Admit(Leases& leases, unsigned methods, absl::string_view path) {
  if (leases.Active().empty()) return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(Hold(leases, methods, path));
  const std::vector<FaultPtr> errors = Strike(leases, Kind::kDiskError, methods, path);
  if (errors.empty()) return absl::OkStatus();
  const std::string origin = absl::StrCat(" (chaos fault ", errors.front()->id, ")");
  return errors.front()->spec.error == 28
             ? absl::ResourceExhaustedError(absl::StrCat(path, ": No space left on device", origin))
             : absl::UnavailableError(absl::StrCat(path, ": Input/output error", origin));
}

class FaultyFile final : public env::File {
 public:
  FaultyFile(std::unique_ptr<env::File> plain, absl::string_view path, Leases& leases)
      : plain_(std::move(plain)), path_(path), leases_(leases) {}

  absl::StatusOr<size_t> ReadAt(uint64_t offset, absl::Span<char> buffer) override {
    KONSUL_RETURN_IF_ERROR(Admit(leases_, kRead, path_));
    return plain_->ReadAt(offset, buffer);
  }
  absl::Status WriteAt(uint64_t offset, absl::string_view data) override {
    KONSUL_RETURN_IF_ERROR(Admit(leases_, kWrite, path_));
    return plain_->WriteAt(offset, data);
  }
  absl::Status Sync() override {
    KONSUL_RETURN_IF_ERROR(Admit(leases_, kFsync, path_));
    return plain_->Sync();
  }
  absl::Status StartWriteBack() override { return plain_->StartWriteBack(); }
  absl::Status Allocate(uint64_t size) override {
    KONSUL_RETURN_IF_ERROR(Admit(leases_, kWrite | kFsync, path_));
    return plain_->Allocate(size);
  }
  absl::Status Truncate(uint64_t size) override {
    KONSUL_RETURN_IF_ERROR(Admit(leases_, kWrite, path_));
    return plain_->Truncate(size);
  }
  absl::StatusOr<uint64_t> Size() override {
    KONSUL_RETURN_IF_ERROR(Admit(leases_, kRead, path_));
    return plain_->Size();
  }

 private:
  const std::unique_ptr<env::File> plain_;
  const std::string path_;
  Leases& leases_;
};

}  // namespace

absl::StatusOr<std::unique_ptr<env::File>> FaultyDisk::Open(absl::string_view path,
                                                            env::OpenMode mode) {
  KONSUL_RETURN_IF_ERROR(Admit(leases_, kOpen, path));
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<env::File> file, plain_.Open(path, mode));
  return std::make_unique<FaultyFile>(std::move(file), path, leases_);
}

absl::Status FaultyDisk::Rename(absl::string_view from, absl::string_view to) {
  KONSUL_RETURN_IF_ERROR(Admit(leases_, kRename, from));
  return plain_.Rename(from, to);
}

absl::Status FaultyDisk::Remove(absl::string_view path) {
  KONSUL_RETURN_IF_ERROR(Admit(leases_, kUnlink, path));
  return plain_.Remove(path);
}

absl::StatusOr<std::vector<std::string>> FaultyDisk::List(absl::string_view directory) {
  KONSUL_RETURN_IF_ERROR(Admit(leases_, kRead, directory));
  return plain_.List(directory);
}

absl::StatusOr<bool> FaultyDisk::Exists(absl::string_view path) {
  KONSUL_RETURN_IF_ERROR(Admit(leases_, kRead, path));
  return plain_.Exists(path);
}

absl::Status FaultyDisk::CreateDir(absl::string_view directory) {
  KONSUL_RETURN_IF_ERROR(Admit(leases_, kOpen, directory));
  return plain_.CreateDir(directory);
}

absl::Status FaultyDisk::SyncDir(absl::string_view directory) {
  KONSUL_RETURN_IF_ERROR(Admit(leases_, kFsync, directory));
  return plain_.SyncDir(directory);
}

void FaultyDisk::Offload(absl::FunctionRef<void()> work) {
  // The work of a cancelled fiber runs too.
  Hold(leases_, kWrite, "tables/data.mdb").IgnoreError();
  plain_.Offload(work);
}

}  // namespace konsul::faults
