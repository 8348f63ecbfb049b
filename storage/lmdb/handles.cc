#include "storage/lmdb/handles.h"

#include <sys/resource.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "storage/lmdb/memory_files.h"

namespace konsul::lmdb {
namespace {

// Transactions at a time: long reads and those that wait for their turn (api::LongReads), states
// that are streamed, snapshots. Beyond, beginning one fails.
constexpr unsigned kReaders = 5000;

absl::Status RemoveFile(const std::string& path) {
  if (::unlink(path.c_str()) == 0 || errno == ENOENT) return absl::OkStatus();
  return ToStatus(errno, path, "cannot remove");
}

// LMDB reports a write that a full disk cut short as an I/O error.
bool IsFull(absl::string_view path) {
  constexpr uint64_t kHardlyAnything = 1 << 20;
  struct statvfs info;
  return ::statvfs(std::string(path).c_str(), &info) == 0 &&
         uint64_t{info.f_bavail} * info.f_frsize < kHardlyAnything;
}

void OnAssertion(MDB_env* env, const char* text) {
  const char* path = "";
  mdb_env_get_path(env, &path);
  AbortOnDamage(path, text);
}

}  // namespace

bool IsDamage(int rc) {
  switch (rc) {
    case MDB_CORRUPTED:
    case MDB_INVALID:
    case MDB_VERSION_MISMATCH:
    case MDB_PAGE_NOTFOUND:
    case MDB_PANIC:
    case MDB_INCOMPATIBLE:
    case MDB_BAD_DBI:
      return true;
    default:
      return false;
  }
}

absl::Status ToStatus(int rc, absl::string_view path, absl::string_view what) {
  const std::string text = absl::StrCat(path, ": ", what, ": ", mdb_strerror(rc));
  switch (rc) {
    case MDB_MAP_FULL:
    case MDB_TXN_FULL:
    case ENOSPC:
    case EDQUOT:
    case ENOMEM:
      return absl::ResourceExhaustedError(text);
    case EIO:
      return IsFull(path) ? absl::ResourceExhaustedError(text) : absl::UnavailableError(text);
    case EACCES:
    case EPERM:
    case EROFS:
      return absl::PermissionDeniedError(text);
    case ENOENT:
      return absl::NotFoundError(text);
    default:
      return IsDamage(rc) ? absl::DataLossError(text) : absl::InternalError(text);
  }
}

absl::Status RemoveFiles(const std::string& path) {
  KONSUL_RETURN_IF_ERROR(RemoveFile(path + "/data.mdb"));
  return RemoveFile(path + "/lock.mdb");
}

void AbortOnDamage(const std::string& path, absl::string_view what) {
  RemoveFiles(path).IgnoreError();
  KONSUL_CHECK(false, "the tables in ", path, " are damaged (", what,
               "); they were removed, and are rebuilt from the log at the next start");
  std::abort();
}

absl::StatusOr<Env> OpenEnv(const std::string& path, uint64_t map_bytes, unsigned databases,
                            unsigned flags) {
  MDB_env* raw = nullptr;
  int rc = mdb_env_create(&raw);
  if (rc != 0) return ToStatus(rc, path, "cannot make an environment");
  Env env(raw);
  // Under `ulimit -v`, leave most of the address space to the heap and the fibers' stacks.
  if (rlimit limit{}; getrlimit(RLIMIT_AS, &limit) == 0) {
    map_bytes = std::min<uint64_t>(map_bytes, (limit.rlim_cur / 4) >> 20 << 20);
  }
  rc = mdb_env_set_maxdbs(raw, databases);
  if (rc == 0) rc = mdb_env_set_mapsize(raw, map_bytes);
  if (rc == 0) rc = mdb_env_set_maxreaders(raw, kReaders);
  if (rc == 0) rc = mdb_env_set_assert(raw, &OnAssertion);
  // Whoever reads writes there which pages he sees, and would wait for a disk that is busy, with
  // all that the server's thread has to do. Where it cannot be in memory, the disk has it.
  const MemoryFile lock(path + "/lock.mdb");
  if (rc == 0) rc = mdb_env_open(raw, path.c_str(), flags, 0600);
  if (rc != 0) return ToStatus(rc, path, "cannot open the tables");
  return env;
}

absl::StatusOr<Txn> BeginTxn(MDB_env* env, const std::string& path, unsigned flags) {
  MDB_txn* raw = nullptr;
  const int rc = mdb_txn_begin(env, nullptr, flags, &raw);
  if (rc != 0) return ToStatus(rc, path, "cannot begin a transaction");
  return Txn(raw);
}

}  // namespace konsul::lmdb
