#include "core/agent/registration_files.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "absl/types/span.h"
#include "core/agent/state_file.h"
#include "core/api/namespaces.h"
#include "core/base/crc32c.h"
#include "core/base/fixed.h"
#include "core/base/reserve.h"
#include "core/base/status.h"
#include "core/record/codec.h"
#include "core/record/codec_impl.h"

namespace konsul::agent {
namespace {

constexpr absl::string_view kDirectory = "agent";
constexpr absl::string_view kTemporary = "agent/new";
constexpr absl::string_view kPresence = "presence";
constexpr absl::string_view kTtls = "ttl";
constexpr absl::string_view kMagic = "KNSLREG1";
constexpr size_t kHeadBytes = 12;  // and the CRC of what follows

std::string WithHead(absl::string_view body) {
  std::string bytes(kMagic);
  PutFixed32(bytes, Crc32c(body));
  return absl::StrCat(bytes, body);
}

absl::string_view BodyOf(absl::string_view bytes) { return bytes.substr(kHeadBytes); }

bool IsWhole(absl::string_view file) {
  return file.size() >= kHeadBytes && absl::StartsWith(file, kMagic) &&
         GetFixed32(file.data() + kMagic.size()) == Crc32c(BodyOf(file));
}

}  // namespace

std::string FileOf(const Registration& registration) {
  return WithHead(record::Encode(registration));
}

std::string FileOf(const TtlStates& states) { return WithHead(record::Encode(states)); }

absl::StatusOr<Registration> RegistrationIn(absl::string_view file) {
  if (!IsWhole(file)) return absl::DataLossError("damaged registration");
  return record::Decode<Registration>(BodyOf(file));
}

absl::StatusOr<TtlStates> TtlStatesIn(absl::string_view file) {
  if (!IsWhole(file)) return absl::DataLossError("damaged TTL states");
  return record::Decode<TtlStates>(BodyOf(file));
}

std::string RegistrationFiles::PathOf(const absl::AlphaNum& name) const {
  return absl::StrCat(kDirectory, "/", prefix_, name);
}

absl::StatusOr<std::string> RegistrationFiles::Read(const std::string& name) {
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<env::File> file,
                          disk_.Open(name, env::OpenMode::kRead));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t size, file->Size());
  if (size < kHeadBytes || size > kBytesMax) return absl::DataLossError("damaged registration");
  std::string content(size, '\0');
  KONSUL_ASSIGN_OR_RETURN(const size_t bytes, file->ReadAt(0, absl::MakeSpan(content)));
  if (bytes != size || !IsWhole(content)) return absl::DataLossError("damaged registration");
  return content;
}

absl::StatusOr<std::vector<Registration>> RegistrationFiles::Load() {
  std::vector<Registration> all;
  KONSUL_ASSIGN_OR_RETURN(const bool exists, disk_.Exists(kDirectory));
  if (!exists) return all;
  root_.has_directory_ = true;
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> names, disk_.List(kDirectory));
  for (absl::string_view name : names) {
    uint64_t number = 0;
    if (!absl::ConsumePrefix(&name, prefix_)) continue;
    if (const size_t dot = name.find('.'); dot != name.npos) {
      const absl::string_view other = name.substr(0, dot), rest = name.substr(dot + 1);
      const bool is_ours = rest == kPresence || rest == kTtls || absl::SimpleAtoi(rest, &number);
      if (is_ours && other != api::kDefaultNamespace && api::ValidateNamespace(other).ok()) {
        namespaces_.emplace(other);
      }
    }
    if (!absl::SimpleAtoi(name, &number)) continue;
    next_number_ = std::max(next_number_, number + 1);
    const absl::StatusOr<std::string> bytes = Read(PathOf(number));
    if (absl::IsCancelled(bytes.status())) return bytes.status();
    absl::StatusOr<Registration> read =
        bytes.ok() ? record::Decode<Registration>(BodyOf(*bytes)) : bytes.status();
    if (!read.ok()) {
      logger_.Error("agent",
                    "a service or check that was registered here is lost: register it again",
                    {{"file", absl::StrCat(disk_.root(), "/", PathOf(number))},
                     {"error", read.status().message()}});
      continue;
    }
    known_[absl::AsciiStrToLower(read->service.id)] = {number, bytes->size()};
    root_.bytes_ += bytes->size();
    own_bytes_ += bytes->size();
    next_sequence_ = std::max(next_sequence_, read->sequence + 1);
    all.push_back(*std::move(read));
  }
  root_.count_ += known_.size();
  std::sort(all.begin(), all.end(),
            [](const Registration& a, const Registration& b) { return a.sequence < b.sequence; });
  const absl::StatusOr<std::string> presence = Read(PathOf(kPresence));
  if (absl::IsCancelled(presence.status())) return presence.status();
  if (presence.ok() && BodyOf(*presence).size() == sizeof(presence_)) {
    presence_ = GetFixed64(BodyOf(*presence).data());
  }
  return all;
}

absl::Status RegistrationFiles::StorePresence(uint64_t presence) {
  std::string body;
  PutFixed64(body, presence);
  KONSUL_RETURN_IF_ERROR(Write(PathOf(kPresence), WithHead(body)));
  presence_ = presence;
  return absl::OkStatus();
}

absl::Status RegistrationFiles::RemovePresence() { return disk_.Remove(PathOf(kPresence)); }

absl::Status RegistrationFiles::StoreTtls(const TtlStates& states) {
  return Write(PathOf(kTtls), FileOf(states));
}

absl::StatusOr<TtlStates> RegistrationFiles::TakeTtls() {
  if (!root_.has_directory_) return TtlStates();
  const absl::StatusOr<std::string> bytes = Read(PathOf(kTtls));
  if (absl::IsNotFound(bytes.status())) return TtlStates();
  if (const absl::Status removed = disk_.Remove(PathOf(kTtls)); !absl::IsNotFound(removed)) {
    KONSUL_RETURN_IF_ERROR(removed);
  }
  KONSUL_RETURN_IF_ERROR(disk_.SyncDir(kDirectory));
  return bytes.ok() ? record::Decode<TtlStates>(BodyOf(*bytes)).value_or(TtlStates()) : TtlStates();
}

absl::Status RegistrationFiles::Write(const std::string& name, absl::string_view bytes) {
  if (!root_.has_directory_) {
    KONSUL_RETURN_IF_ERROR(disk_.CreateDir(kDirectory));
    KONSUL_RETURN_IF_ERROR(disk_.SyncDir(""));
    root_.has_directory_ = true;
  }
  absl::Status removed = disk_.Remove(kTemporary);
  if (!removed.ok() && !absl::IsNotFound(removed)) return removed;
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<env::File> file,
                          disk_.Open(kTemporary, env::OpenMode::kCreateNew));
  KONSUL_RETURN_IF_ERROR(file->WriteAt(0, bytes));
  KONSUL_RETURN_IF_ERROR(file->Sync());
  KONSUL_RETURN_IF_ERROR(disk_.Rename(kTemporary, name));
  return disk_.SyncDir(kDirectory);
}

absl::Status RegistrationFiles::Store(Registration registration) {
  registration.sequence = next_sequence_;
  const std::string bytes = FileOf(registration);
  const std::string key = absl::AsciiStrToLower(registration.service.id);
  const auto it = known_.find(key);
  const Known before = it == known_.end() ? Known{} : it->second;
  if (it == known_.end() && !FitsLimitOrReserve(kMost, root_.count_, known_.size())) {
    return absl::FailedPreconditionError(
        absl::StrCat("This agent has ", kMost, " services, the most it takes: deregister some"));
  }
  const size_t growth = bytes.size() - before.bytes;  // modulo 2^64
  if (root_.bytes_ + growth > kBytesMax && bytes.size() > before.bytes &&
      !FitsReserve(kBytesMax, root_.bytes_ + growth, own_bytes_ + growth)) {
    return absl::FailedPreconditionError(
        absl::StrCat("The services and checks of this agent would take more than ", kBytesMax,
                     " bytes together: deregister some"));
  }
  const uint64_t number = before.number > 0 ? before.number : next_number_;
  KONSUL_RETURN_IF_ERROR(Write(PathOf(number), bytes));
  next_number_ = std::max(next_number_, number + 1);
  ++next_sequence_;
  root_.bytes_ += growth;
  own_bytes_ += growth;
  if (!known_.contains(key)) ++root_.count_;
  known_[key] = {number, bytes.size()};
  return absl::OkStatus();
}

absl::Status RegistrationFiles::Remove(absl::string_view service_id) {
  const auto it = known_.find(absl::AsciiStrToLower(service_id));
  if (it == known_.end()) return absl::OkStatus();
  const absl::Status removed = disk_.Remove(PathOf(it->second.number));
  if (!removed.ok() && !absl::IsNotFound(removed)) return removed;
  KONSUL_RETURN_IF_ERROR(disk_.SyncDir(kDirectory));
  root_.bytes_ -= it->second.bytes;
  own_bytes_ -= it->second.bytes;
  --root_.count_;
  known_.erase(it);
  return absl::OkStatus();
}

}  // namespace konsul::agent
