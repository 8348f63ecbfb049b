#include "cmd/konsulctl/backup/store.h"

#include <re2/re2.h>

#include <algorithm>
#include <filesystem>
#include <tuple>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "absl/time/time.h"
#include "cmd/cloud/s3.h"
#include "cmd/konsulctl/byte_source.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/output_file.h"
#include "cmd/konsulctl/outside.h"
#include "core/archive/sha256.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

namespace fs = std::filesystem;

constexpr char kScratchPrefix[] = ".konsul-backup-";

absl::Status FileStatus(const std::error_code& error, absl::string_view verb,
                        const std::string& path) {
  return absl::ErrnoToStatus(error.value(), absl::StrCat("cannot ", verb, " ", path));
}

class Directory final : public BackupStore {
 public:
  explicit Directory(std::string path) : path_(std::move(path)) {}

  std::string staging_directory() const override { return path_; }

  absl::Status Put(const std::string& name, const std::string& path) override {
    std::error_code error;
    fs::rename(path, path_ / name, error);
    return error ? FileStatus(error, "create", path_ / name) : SyncDirectoryOf(path_ / name);
  }

  absl::StatusOr<std::string> Fetch(const std::string& name) override {
    return (path_ / name).string();
  }

  absl::Status Remove(const std::string& name) override {
    std::error_code error;
    fs::remove(path_ / name, error);
    return FileStatus(error, "delete", path_ / name);
  }

 private:
  absl::StatusOr<std::vector<File>> Files() override {
    std::vector<File> files;
    std::error_code error, irregular;
    for (fs::directory_iterator it(path_, error), end; !error && it != end; it.increment(error)) {
      const uint64_t bytes = it->file_size(irregular);
      if (!irregular) files.push_back({it->path().filename(), bytes});
    }
    KONSUL_RETURN_IF_ERROR(FileStatus(error, "list", path_));
    return files;
  }

  const fs::path path_;
};

class S3Prefix final : public BackupStore {
 public:
  // `prefix` is empty or ends with a slash.
  S3Prefix(const env::Env& env, std::unique_ptr<Outside> outside, cloud::Bucket::Options bucket,
           std::string prefix)
      : env_(env),
        outside_(std::move(outside)),
        aws_(outside_->Aws()),
        bucket_(aws_, std::move(bucket)),
        prefix_(std::move(prefix)) {}

  std::string staging_directory() const override {
    return outside_->web.Variable("TMPDIR", "/tmp");
  }

  absl::Status Put(const std::string& name, const std::string& path) override {
    KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<ByteSource> source, FileSource::Open(path));
    archive::Sha256 sum;
    for (bool more = true; more;) {
      std::string chunk;
      KONSUL_ASSIGN_OR_RETURN(more, source->Read(chunk));
      sum.Add(chunk);
    }
    const auto next = [&](std::string& chunk) -> absl::Status {
      KONSUL_ASSIGN_OR_RETURN(const bool more, source->Read(chunk));
      return more ? absl::OkStatus() : absl::DataLossError(path + " was truncated");
    };
    const auto open = [&]() -> absl::StatusOr<http::Client::Upload> {
      KONSUL_ASSIGN_OR_RETURN(source, FileSource::Open(path));
      return http::Client::Upload{*source->size(), next};
    };
    return bucket_.Put(prefix_ + name, open, sum.TakeHex());
  }

  absl::StatusOr<std::string> Fetch(const std::string& name) override {
    fetched_.emplace(env_, staging_directory());
    KONSUL_ASSIGN_OR_RETURN(const auto file, OutputFile::Create(fetched_->path()));
    KONSUL_RETURN_IF_ERROR(
        bucket_.Get(prefix_ + name, [&](absl::string_view bytes) { return file->Write(bytes); }));
    KONSUL_RETURN_IF_ERROR(file->Publish());
    return fetched_->path();
  }

  absl::Status Remove(const std::string& name) override { return bucket_.Delete(prefix_ + name); }

 private:
  absl::StatusOr<std::vector<File>> Files() override {
    KONSUL_ASSIGN_OR_RETURN(const auto objects, bucket_.List(prefix_));
    std::vector<File> files;
    for (const cloud::Bucket::Object& object : objects) {
      files.push_back({std::string(absl::StripPrefix(object.key, prefix_)), object.size});
    }
    return files;
  }

  const env::Env env_;
  const std::unique_ptr<Outside> outside_;
  cloud::Aws aws_;
  cloud::Bucket bucket_;
  const std::string prefix_;
  std::optional<ScratchFile> fetched_;
};

absl::StatusOr<std::unique_ptr<BackupStore>> OpenS3(const env::Env& env,
                                                    const flags::Parsed& parsed) {
  cloud::Bucket::Options bucket = {.region = parsed.Get("s3-region"),
                                   .endpoint = parsed.Get("s3-endpoint")};
  std::string prefix;
  if (!RE2::FullMatch(parsed.positional[0], "s3://([a-z0-9][a-z0-9.-]{2,62})(?:/+(.*?)/*)?",
                      &bucket.name, &prefix)) {
    return absl::InvalidArgumentError(
        "DESTINATION must be a directory or s3://BUCKET/PREFIX, where BUCKET has 3 to 63 "
        "lower-case letters, digits, dots and dashes");
  }
  if (parsed.Has("s3-endpoint") && !RE2::FullMatch(bucket.endpoint, "https?://[^/?#@ ][^?#@ ]*")) {
    return absl::InvalidArgumentError("-s3-endpoint must be a URL such as https://HOST:9000");
  }
  KONSUL_ASSIGN_OR_RETURN(auto outside,
                          Outside::Open(env, parsed.Get("s3-ca-file"), "AWS_CA_BUNDLE"));
  return std::make_unique<S3Prefix>(env, std::move(outside), std::move(bucket),
                                    prefix.empty() ? "" : prefix + "/");
}

}  // namespace

std::string Backup::Name() const {
  const std::string stamp =
      absl::FormatTime("%Y%m%dT%H%M%E3SZ", absl::FromUnixNanos(time.ns), absl::UTCTimeZone());
  return absl::StrCat("konsul-", datacenter, "-", stamp, "-", index, ".snap");
}

std::optional<Backup> Backup::Parse(const std::string& name) {
  static const LazyRE2 kName = {
      R"(konsul-([^/]+)-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)\.(\d{3})Z-(\d+)\.snap)"};
  Backup backup;
  int year, month, day, hour, minute, second, millis;
  if (!RE2::FullMatch(name, *kName, &backup.datacenter, &year, &month, &day, &hour, &minute,
                      &second, &millis, &backup.index)) {
    return std::nullopt;
  }
  const absl::CivilSecond civil(year, month, day, hour, minute, second);
  backup.time.ns =
      absl::ToUnixNanos(absl::FromCivil(civil, absl::UTCTimeZone()) + absl::Milliseconds(millis));
  return backup.Name() == name ? std::optional(backup) : std::nullopt;
}

ScratchFile::ScratchFile(const env::Env& env, const std::string& directory)
    : path_(absl::StrCat(directory, "/", kScratchPrefix, absl::Hex(env.secrets.Next()))) {
  std::error_code error, ignored;
  for (fs::directory_iterator it(directory, error), end; !error && it != end; it.increment(error)) {
    if (it->path().filename().string().starts_with(kScratchPrefix) &&
        it->last_write_time(ignored) < fs::file_time_type::clock::now() - 1h) {
      fs::remove(it->path(), ignored);
    }
  }
}

ScratchFile::~ScratchFile() {
  std::error_code ignored;
  fs::remove(path_, ignored);
}

std::vector<flags::Flag> BackupStore::WithFlags(std::vector<flags::Flag> own) {
  own.push_back({"s3-endpoint", flags::Kind::kString, "URL",
                 "S3-compatible service. Default: AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL, or AWS."});
  own.push_back({"s3-region", flags::Kind::kString, "REGION",
                 "Region of the bucket. Default: AWS_REGION, or that of this machine."});
  own.push_back({"s3-ca-file", flags::Kind::kString, "FILE",
                 "Additional CA certificates to trust for S3. Default: AWS_CA_BUNDLE."});
  return own;
}

absl::StatusOr<std::unique_ptr<BackupStore>> BackupStore::Open(const env::Env& env,
                                                               const flags::Parsed& parsed) {
  const std::string& destination = parsed.positional[0];
  if (absl::StrContains(destination, "://")) return OpenS3(env, parsed);
  if (parsed.Has("s3-endpoint") || parsed.Has("s3-region") || parsed.Has("s3-ca-file")) {
    return absl::InvalidArgumentError("the -s3 flags need a destination s3://BUCKET/PREFIX");
  }
  // Creating it would hide a typo or a volume that is not mounted.
  if (std::error_code error; !fs::is_directory(destination, error)) {
    return absl::NotFoundError(absl::StrCat(
        "\"", destination, "\" is not a directory; create it, or name s3://BUCKET/PREFIX"));
  }
  return std::make_unique<Directory>(destination);
}

absl::StatusOr<std::vector<Backup>> BackupStore::List(const std::string& datacenter) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<File> files, Files());
  std::vector<Backup> backups;
  for (const File& file : files) {
    std::optional<Backup> backup = Backup::Parse(file.name);
    if (!backup || (!datacenter.empty() && backup->datacenter != datacenter)) continue;
    backup->bytes = file.bytes;
    backups.push_back(*std::move(backup));
  }
  std::sort(backups.begin(), backups.end(), [](const Backup& a, const Backup& b) {
    return std::tie(a.time, a.index) < std::tie(b.time, b.index);
  });
  return backups;
}

absl::StatusOr<Backup> BackupStore::Find(const std::string& datacenter, const std::string& name) {
  KONSUL_ASSIGN_OR_RETURN(std::vector<Backup> backups, List(datacenter));
  std::erase_if(backups, [&](const Backup& each) { return !name.empty() && each.Name() != name; });
  if (backups.empty()) {
    return absl::NotFoundError(absl::StrCat("found no backup", name.empty() ? "" : " named ", name,
                                            "; see `konsulctl backup list`"));
  }
  for (const Backup& each : backups) {
    if (each.datacenter == backups.back().datacenter) continue;
    return absl::InvalidArgumentError(absl::StrCat("there are backups of ", each.datacenter,
                                                   " and ", backups.back().datacenter,
                                                   "; select one with -datacenter"));
  }
  return backups.back();
}

}  // namespace konsul::ctl
