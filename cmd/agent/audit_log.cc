#include "cmd/agent/audit_log.h"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/acl/records.h"
#include "core/base/status.h"
#include "core/record/text.h"

namespace konsul::agent {
namespace {

namespace fs = std::filesystem;

constexpr absl::string_view kHashKey = ",\"hash\":\"";
constexpr size_t kHashDigits = 64;
constexpr uintmax_t kTailBytes = 4 << 20;  // more than any entry

std::string TailOf(const fs::path& path) {
  std::error_code error;
  const uintmax_t size = fs::file_size(path, error);
  std::string tail(error ? 0 : std::min(size, kTailBytes), '\0');
  std::ifstream file(path, std::ios::binary);
  file.seekg(-static_cast<std::streamoff>(tail.size()), std::ios::end);
  return file.read(tail.data(), static_cast<std::streamsize>(tail.size())) ? tail : "";
}

fs::path NewestRotated(const fs::path& path) {
  const std::string before = path.stem().string() + "-";
  fs::path newest;
  std::error_code error;
  for (fs::directory_iterator it(fs::absolute(path).parent_path(), error), end; !error && it != end;
       it.increment(error)) {
    const std::string stem = it->path().stem();
    absl::string_view time = stem;
    if (absl::ConsumePrefix(&time, before) && absl::c_all_of(time, absl::ascii_isdigit) &&
        it->path().extension() == path.extension()) {
      newest = std::max(newest, it->path());
    }
  }
  return newest;
}

}  // namespace

absl::StatusOr<std::unique_ptr<AuditLog>> AuditLog::Open(const env::Clock& clock,
                                                         AuditOptions options) {
  std::unique_ptr<AuditLog> log(new AuditLog(clock, options.hash_chain));
  fs::path path = options.file.path;
  std::error_code error;
  if (!path.has_filename() || fs::is_directory(path, error)) path /= "audit.json";
  if (path.has_parent_path()) fs::create_directories(path.parent_path(), error);
  std::string tail = TailOf(path);
  // A crash can leave a part of an entry, to which the next one must not be appended.
  const size_t torn = tail.size() - (tail.rfind('\n') + 1);
  if (torn > 0) {
    if (!tail.substr(tail.size() - torn).starts_with("{")) {
      return absl::FailedPreconditionError(
          absl::StrCat("audit.path: ", path.string(), " is not an audit log"));
    }
    fs::resize_file(path, fs::file_size(path, error) - torn, error);
    tail.resize(tail.size() - torn);
  }
  if (tail.empty()) tail = TailOf(NewestRotated(path));
  const size_t at = tail.rfind(std::string(kHashKey));
  if (at != tail.npos && at + kHashKey.size() + kHashDigits + 3 == tail.size())
    log->last_hash_ = tail.substr(at + kHashKey.size(), kHashDigits);
  options.file.path = path;
  options.file.waiting_max = kWaitingMax;
  options.file.setting = "audit.path";
  KONSUL_ASSIGN_OR_RETURN(log->file_, LogFile::Open(clock, options.file));
  if (torn > 0) log->AppendEvent("dropped", 1);
  return log;
}

bool AuditLog::Append(std::string entry) {
  if (!chained_) return file_->Write(entry + "\n");
  entry.pop_back();
  absl::StrAppend(&entry, ",\"prev\":\"", last_hash_, "\"");
  std::string hash = acl::Sha256Of(entry);
  absl::StrAppend(&entry, kHashKey, hash, "\"}\n");
  if (!file_->Write(entry)) return false;
  last_hash_ = std::move(hash);
  return true;
}

bool AuditLog::AppendEvent(absl::string_view event, uint64_t count) {
  return Append(absl::StrCat("{\"time\":\"", record::FormatRfc3339(clock_.WallNow()),
                             "\",\"event\":\"", event, "\",\"count\":", count, "}"));
}

void AuditLog::Write(std::string entry) {
  if (const uint64_t now = lost(); now > reported_ && AppendEvent("dropped", now - reported_))
    reported_ = now;
  if (!Append(std::move(entry))) ++dropped_;
}

}  // namespace konsul::agent
