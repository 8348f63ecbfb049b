// A store under trial, a map of the rows that it should hold, and the means to fail its calls and
// to edit its file. Nothing suspends. Methods other than Attempt expect no error.
#ifndef KONSUL_SIM_TRIALS_STORAGE_LMDB_SUBJECT_H_
#define KONSUL_SIM_TRIALS_STORAGE_LMDB_SUBJECT_H_

#include <sys/stat.h>

#include <cerrno>
#include <map>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/match.h"
#include "core/base/check.h"
#include "core/state/table_info.h"
#include "sim/trials/storage/lmdb/spy.h"
#include "sim/trials/trial.h"
#include "storage/lmdb/store.h"

namespace konsul::sim::storage {

using TableRows = std::map<std::pair<state::Table, std::string>, std::string>;
inline constexpr state::Table kTablesUsed[] = {state::Table::kMeta, state::Table::kKv,
                                               static_cast<state::Table>(state::kTableCount - 1)};

struct Fault {
  size_t at = SIZE_MAX;  // counts only the first three calls of each function
  int error = 0;
  absl::StatusCode code = absl::StatusCode::kOk;  // as documented for the error
};

struct Outcome {
  absl::Status status;
  std::string aborted;       // the last words of the process, if it would have ended
  absl::string_view failed;  // the function that the fault struck, if any
  std::map<absl::string_view, size_t> calls;
  bool lock_in_memory = false;
  std::string opened;  // directory
};

class Subject final : public Logger {
 public:
  explicit Subject(TrialRun& run) : run_(run) {}

  // A failed check unwinds `body` instead of ending the process.
  Outcome Attempt(const Fault& fault, absl::FunctionRef<absl::Status()> body) {
    Outcome outcome;
    size_t number = 0;
    spy.on_call = [&](absl::string_view function) {
      if (function == "mdb_env_open") {
        struct stat info{};
        outcome.opened = spy.path;
        outcome.lock_in_memory =
            lstat((outcome.opened + "/lock.mdb").c_str(), &info) == 0 && S_ISLNK(info.st_mode);
      }
      if (++outcome.calls[function] > 3 || number++ != fault.at) return 0;
      run_.Note(function, " fails: ", mdb_strerror(fault.error));
      outcome.failed = function;
      return fault.error;
    };
    const auto handler =
        SetCheckFailureHandler([](const std::string& text) { throw std::logic_error(text); });
    try {
      outcome.status = body();
    } catch (const std::logic_error& abort) {
      outcome.aborted = abort.what();
    }
    SetCheckFailureHandler(handler);
    spy.on_call = nullptr;
    return outcome;
  }

  absl::Status Open(absl::string_view boot = "boot") {
    store.reset();
    logged.clear();
    auto opened = lmdb::Store::Open(path, options, boot, *this);
    if (opened.ok()) store.swap(*opened);
    return opened.status();
  }

  // Leaves a store with the small row "s", the large rows "l" and "m" and the empty row "e".
  void Fill() {
    if (store == nullptr) KONSUL_CHECK(Open().ok());
    const auto txn = store->Write();
    for (const auto& [key, bytes] : {std::pair("s", 40), {"l", 4500}, {"m", 2000}, {"e", 0}}) {
      const std::string& value = rows[{state::Table::kKv, key}] = Value(bytes);
      KONSUL_CHECK(txn->Put(state::Table::kKv, key, value).ok());
    }
    KONSUL_CHECK(txn->Commit().ok());
  }

  std::string Value(size_t bytes) {
    std::string value(bytes, 'v');
    for (size_t i = 0; i < bytes; i += 97) value[i] = static_cast<char>(run_.random().Next());
    return value;
  }

  void ExpectRows(const state::ReadTxn& txn, const TableRows& expected) {
    TableRows found;
    for (const state::Table table : kTablesUsed) {
      txn.Scan(table, "", [&](absl::string_view key, absl::string_view value) {
        return found.emplace(std::pair(table, key), value).second;
      });
    }
    run_.Expect(found == expected, "rows", "the ", found.size(), " rows differ from the ",
                expected.size(), " written");
  }
  void ExpectRows() { ExpectRows(*store->Read(), rows); }

  // The process ended with `reason`, and left nothing for the next one to trust.
  void ExpectAbort(const Outcome& outcome, absl::string_view reason) {
    run_.Expect(absl::StrContains(outcome.aborted, reason) && !FileBytes(), "damage",
                "expected an abort for \"", reason, "\" without the file; got \"", outcome.aborted,
                "\", ", outcome.status.ToString());
    store.reset();
    rows.clear();
  }

  std::optional<uint64_t> FileBytes() const {
    struct stat info{};
    if (stat(lmdb::DataFile(path).c_str(), &info) != 0) return std::nullopt;
    return info.st_size;
  }

  // The file as docs/internals/formats/tables.md describes it, in one write transaction.
  class Raw {
   public:
    explicit Raw(const Subject& subject) {
      KONSUL_CHECK(mdb_txn_begin(subject.spy.env, nullptr, 0, &txn_) == 0);
    }
    ~Raw() { mdb_txn_commit(txn_); }
    Raw(const Raw&) = delete;
    Raw& operator=(const Raw&) = delete;

    // In the active set.
    std::string Name(absl::string_view table) {
      return absl::StrCat(Get("store", "current"), table);
    }
    std::string Get(const std::string& database, absl::string_view key) {
      MDB_val k = lmdb::ToVal(key);
      MDB_val value{};
      KONSUL_CHECK(mdb_get(txn_, Handle(database), &k, &value) == 0, "no ", key, " in ", database);
      return std::string(lmdb::FromVal(value));
    }
    // Without a value, deletes.
    void Set(const std::string& database, absl::string_view key,
             std::optional<absl::string_view> value) {
      MDB_val k = lmdb::ToVal(key);
      MDB_val v = lmdb::ToVal(value.value_or(""));
      KONSUL_CHECK((value ? mdb_put(txn_, Handle(database), &k, &v, 0)
                          : mdb_del(txn_, Handle(database), &k, nullptr)) == 0);
    }
    void Drop(const std::string& database) { mdb_drop(txn_, Handle(database), 1); }
    MDB_stat Stat(const std::string& database) {
      MDB_stat stat{};
      mdb_stat(txn_, Handle(database), &stat);
      return stat;
    }

   private:
    MDB_dbi Handle(const std::string& database) {
      MDB_dbi handle = 0;
      KONSUL_CHECK(mdb_dbi_open(txn_, database.c_str(), 0, &handle) == 0, "no database ", database);
      return handle;
    }

    MDB_txn* txn_ = nullptr;
  };

  bool Enabled(LogLevel /*level*/) const override { return true; }
  void Write(LogLevel /*level*/, absl::string_view /*component*/, absl::string_view /*message*/,
             absl::Span<const LogField> fields) override {
    for (const LogField& field : fields) absl::StrAppend(&logged, field.value, " ");
  }

 private:
  TrialRun& run_;

 public:
  Spy spy;
  std::string path = run_.folder() + "/tables";
  lmdb::Options options{.map_bytes = 4 << 20, .in_memory_directory = run_.random().Chance(1, 2)};
  std::unique_ptr<lmdb::Store> store;
  TableRows rows;
  std::string logged;  // since the last Open
};

// Each error of LMDB or the kernel in turn, with the code that storage/lmdb/handles.h documents.
inline Fault NthFault(size_t at, bool damage, uint64_t turn) {
  using enum absl::StatusCode;
  constexpr int kDamage[] = {MDB_CORRUPTED,     MDB_INVALID, MDB_VERSION_MISMATCH,
                             MDB_PAGE_NOTFOUND, MDB_PANIC,   MDB_INCOMPATIBLE,
                             MDB_BAD_DBI};
  constexpr std::pair<int, absl::StatusCode> kOthers[] = {{MDB_MAP_FULL, kResourceExhausted},
                                                          {EACCES, kPermissionDenied},
                                                          {EIO, kUnavailable},
                                                          {MDB_TXN_FULL, kResourceExhausted},
                                                          {ENOENT, kNotFound},
                                                          {ENOSPC, kResourceExhausted},
                                                          {EPERM, kPermissionDenied},
                                                          {EIO, kUnavailable},
                                                          {EDQUOT, kResourceExhausted},
                                                          {EINVAL, kInternal},
                                                          {ENOMEM, kResourceExhausted},
                                                          {EROFS, kPermissionDenied},
                                                          {EIO, kUnavailable}};
  if (damage) return {at, kDamage[turn % std::size(kDamage)], kDataLoss};
  const auto [error, code] = kOthers[turn % std::size(kOthers)];
  return {at, error, code};
}

}  // namespace konsul::sim::storage

#endif  // KONSUL_SIM_TRIALS_STORAGE_LMDB_SUBJECT_H_
