// The tables with generated transactions (transactions.h), an error at each call of LMDB, and
// damaged rows and files.
//
// Oracles:
//   result   an error surfaces with its documented code, sticks, and changes no row
//   damage   damage, and any error of a read, ends the process and removes the file
//   opening  tables are kept only if they are sealed and complete; otherwise the reason is logged
//   files    no descriptor or file is left behind, and the lock file is in memory
#include "sim/trials/storage/lmdb/tables.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>

#include "core/base/status.h"
#include "sim/trials/storage/lmdb/transactions.h"

namespace konsul::sim::storage {
namespace {

constexpr state::Table kKv = state::Table::kKv;

// ---- Errors in operations

// Without a value, deletes.
absl::Status Change(TrialRun& run, Subject& s, const std::string& key,
                    std::optional<size_t> bytes) {
  const std::string value = s.Value(bytes.value_or(0));
  const auto txn = s.store->Write();
  absl::Status status = bytes ? txn->Put(kKv, key, value) : txn->Delete(kKv, key);
  if (status.ok()) status = txn->Commit();
  if (status.ok() && bytes) s.rows[{kKv, key}] = value;
  if (status.ok() && !bytes) s.rows.erase({kKv, key});
  const absl::Status later = txn->Commit();
  run.Expect(status.ok() ? absl::IsFailedPrecondition(later) : later == status, "result", "after ",
             status.ToString(), ", Commit returns ", later.ToString());
  run.Expect(
      txn->Put(kKv, "s", "") == later && txn->Delete(kKv, "s") == later && !txn->Get(kKv, "s"),
      "result", "a transaction goes on after its end");
  s.ExpectRows(*txn, {});
  return status;
}

absl::Status Replace(TrialRun& run, Subject& s) {
  KONSUL_ASSIGN_OR_RETURN(const auto replacement, s.store->Replace());
  const std::string value = s.Value(2000);
  absl::Status status = replacement->Add({{kKv, "r", value}});
  if (status.ok()) status = replacement->Finish();
  if (status.ok()) s.rows = {{{kKv, "r"}, value}};
  const absl::Status later = replacement->Finish();
  run.Expect(status.ok() ? absl::IsFailedPrecondition(later) : later == status, "result", "after ",
             status.ToString(), ", Finish returns ", later.ToString());
  return status;
}

absl::Status Get(Subject& s, absl::string_view key) {
  s.store->Read()->Get(kKv, key);
  return absl::OkStatus();
}

absl::Status Scan(Subject& s, absl::string_view from) {
  int left = 2;
  s.store->Read()->Scan(kKv, from, [&](auto /*key*/, auto /*value*/) { return --left > 0; });
  return absl::OkStatus();
}

// Fails each call of `operation` in turn.
void FailEachCall(TrialRun& run, Subject& s, bool reads,
                  absl::FunctionRef<absl::Status()> operation) {
  for (size_t step = 0; run.ok(); ++step) {
    const Fault fault = NthFault(reads ? step : step / 2, step % 2 == 1, run.random().Next());
    s.Fill();
    s.ExpectRows();
    const Outcome outcome = s.Attempt(fault, operation);
    const bool damage =
        fault.code == absl::StatusCode::kDataLoss && outcome.failed != "mdb_txn_begin";
    if (!outcome.failed.empty() && (reads || damage)) {
      s.ExpectAbort(outcome, mdb_strerror(fault.error));
      continue;
    }
    const auto code = outcome.failed.empty() ? absl::StatusCode::kOk : fault.code;
    run.Expect(outcome.aborted.empty() && outcome.status.code() == code, "result", "expected ",
               absl::StatusCodeToString(code), ", got ", outcome.status.ToString(),
               outcome.aborted);
    s.ExpectRows();
    if (outcome.failed.empty()) return;
  }
}

void FailCount(Subject& s) {
  s.Fill();
  const Outcome outcome = s.Attempt(NthFault(1, true, 0), [&] {
    s.store->CountRows(kKv);
    return absl::OkStatus();
  });
  if (!outcome.aborted.empty()) {
    // The store still counts the aborted read, so its destructor would fail a check.
    static auto* const abandoned = new std::vector<lmdb::Store*>();
    abandoned->push_back(s.store.release());
    mdb_env_close(s.spy.env);
  }
  s.ExpectAbort(outcome, mdb_strerror(MDB_CORRUPTED));
}

// Callers that break the contract are stopped before LMDB is called.
void Misuse(TrialRun& run, Subject& s) {
  const auto expect = [&](absl::string_view text, absl::FunctionRef<absl::Status()> misuse) {
    const Outcome outcome = s.Attempt(NthFault(0, false, 0), misuse);
    run.Expect(absl::StrContains(outcome.aborted, text), "result", "no check fails with \"", text,
               "\"");
  };
  s.Fill();
  const auto replacement = s.store->Replace().value();
  expect("two replacements", [&] { return s.store->Replace().status(); });
  const auto txn = s.store->Write();
  expect("two write transactions", [&] { return s.store->Write()->Commit(); });
  expect("key of 512 bytes", [&] { return txn->Put(kKv, std::string(512, 'k'), ""); });
  expect("key of 0 bytes", [&] { return txn->Delete(kKv, ""); });
  expect("key of 0 bytes", [&] { return absl::UnknownError(txn->Get(kKv, "").value_or("")); });
}

// ---- Damaged rows

void DeleteChunk(Subject::Raw& raw, const std::string& row, uint64_t chunk) {
  uint64_t first = 0;
  std::memcpy(&first, row.data(), sizeof(first));
  std::string key;
  for (int shift = 56; shift >= 0; shift -= 8) key += static_cast<char>((first + chunk) >> shift);
  raw.Set(raw.Name("parts"), key, std::nullopt);
}

struct Damage {
  const char* key;
  void (*apply)(Subject::Raw& raw, std::string& row);
  const char* reason;
  bool stops_writes;
};

constexpr Damage kDamages[] = {
    {"s", [](Subject::Raw&, std::string& row) { ++row[3]; }, "checksum", false},
    {"s", [](Subject::Raw& raw, std::string& row) { row = raw.Get(raw.Name("1"), "e"); },
     "checksum", false},
    {"s", [](Subject::Raw&, std::string& row) { row.resize(4); }, "cut short", true},
    {"s", [](Subject::Raw&, std::string& row) { row.back() = 1; }, "where its value is", true},
    {"l", [](Subject::Raw& raw, std::string& row) { DeleteChunk(raw, row, 0); }, "checksum", true},
    {"m", [](Subject::Raw& raw, std::string& row) { DeleteChunk(raw, row, 0); }, "checksum", true},
    {"l", [](Subject::Raw& raw, std::string& row) { DeleteChunk(raw, row, 2); }, "checksum", true},
};

void DamageRow(TrialRun& run, Subject& s, const Damage& damage, bool writes) {
  run.Note("row ", damage.key, ": ", damage.reason);
  s.Fill();
  {
    Subject::Raw raw(s);
    std::string row = raw.Get(raw.Name("1"), damage.key);
    damage.apply(raw, row);
    raw.Set(raw.Name("1"), damage.key, row);
  }
  const bool variant = run.random().Chance(1, 2);
  const Outcome outcome = s.Attempt({}, [&] {
    if (writes) return Change(run, s, damage.key, variant ? std::optional(1) : std::nullopt);
    return variant ? Get(s, damage.key) : Scan(s, damage.key);
  });
  s.ExpectAbort(outcome, writes ? mdb_strerror(MDB_CORRUPTED) : damage.reason);
}

// ---- Opening

size_t CountEntries(const std::string& directory) {
  DIR* entries = opendir(directory.c_str());
  KONSUL_CHECK(entries != nullptr, directory);
  size_t count = 0;
  while (readdir(entries) != nullptr) ++count;
  closedir(entries);
  return count - 2;
}

void MakeFile(const std::string& path) { close(open(path.c_str(), O_CREAT | O_WRONLY, 0600)); }

// With a reason, the tables should begin empty.
void ExpectOpened(TrialRun& run, Subject& s, const absl::Status& status, absl::string_view reason) {
  if (!run.Expect(status.ok(), "opening", status.ToString())) return;
  run.Expect(absl::StrContains(s.logged, reason) && s.logged.empty() == reason.empty(), "opening",
             "expected the reason \"", reason, "\", got \"", s.logged, "\"");
  if (!reason.empty()) s.rows.clear();
  s.ExpectRows();
}

void ReopenChanged(TrialRun& run, Subject& s) {
  const auto reopen = [&](absl::string_view boot, absl::string_view reason,
                          absl::FunctionRef<void()> change) {
    run.Note("reopen: ", reason);
    s.Fill();
    change();
    ExpectOpened(run, s, s.Open(boot), reason);
  };
  const auto resize = [&](uint64_t bytes) {
    s.store.reset();
    KONSUL_CHECK(truncate(lmdb::DataFile(s.path).c_str(), static_cast<off_t>(bytes)) == 0);
  };
  reopen("", "no graceful shutdown", [] {});
  reopen("", "no graceful shutdown", [] {});
  reopen("boot", "no graceful shutdown", [] {});
  reopen("boot", "another format version", [&] { Subject::Raw(s).Set("store", "version", "4"); });
  reopen("boot", "no active set", [&] { Subject::Raw(s).Set("store", "current", "v"); });
  reopen("boot", "never finished", [&] { Subject::Raw(s).Drop("store"); });
  reopen("boot", "cannot open table u3", [&] { Subject::Raw(s).Drop("u3"); });
  reopen("boot", "never finished", [&] { resize(2 * sysconf(_SC_PAGESIZE)); });
  reopen("boot", mdb_strerror(MDB_INVALID), [&] { resize(20); });
  reopen("boot", "", [&] { resize(s.options.map_bytes); });
  run.Expect(s.store != nullptr && s.store->file_bytes() == s.options.map_bytes, "files",
             "the file's size changed, or is misreported");
  run.Expect(lmdb::Store::Remove(s.path).ok() && s.store->file_bytes() == 0, "files",
             "Remove keeps the file");
  s.store.reset();
  s.rows.clear();
}

void FailOpening(TrialRun& run, Subject& s, bool exists) {
  for (size_t at = 0; run.ok(); ++at) {
    if (exists) {
      s.Fill();
    } else {
      s.store.reset();
      s.rows.clear();
      KONSUL_CHECK(lmdb::Store::Remove(s.path).ok());
    }
    MakeFile(s.path + "/lock.mdb");
    const Fault fault = NthFault(at, run.random().Chance(1, 6), run.seed() + at);
    const Outcome outcome = s.Attempt(fault, [&] { return s.Open(); });
    const absl::string_view failed = outcome.failed;
    const bool is_content = fault.code == absl::StatusCode::kNotFound ||
                            fault.code == absl::StatusCode::kInternal ||
                            fault.code == absl::StatusCode::kDataLoss;
    const bool of_file = failed == "mdb_env_create" || absl::StartsWith(failed, "mdb_env_set") ||
                         failed == "mdb_env_open";
    if (!absl::StartsWith(failed, "mdb_")) {
      ExpectOpened(run, s, outcome.status, "");
      run.Expect(outcome.lock_in_memory == failed.empty() &&
                     CountEntries(s.path) == (failed.empty() ? 1 : 2),
                 "files", "the lock file belongs in memory, and else on the disk");
      if (failed.empty()) return;
    } else if (!exists || failed == "mdb_txn_begin" || (of_file && !is_content)) {
      run.Expect(outcome.status.code() == fault.code, "result", "Open returns ",
                 outcome.status.ToString(), outcome.aborted);
      if (exists) ExpectOpened(run, s, s.Open(), "");
    } else {
      const bool names_error = failed != "mdb_get" && failed != "mdb_dbi_open";
      ExpectOpened(run, s, outcome.status, names_error ? mdb_strerror(fault.error) : " ");
    }
  }
}

void OpenUnusablePaths(TrialRun& run, Subject& s) {
  const auto expect = [&](const absl::Status& status, absl::string_view text) {
    run.Expect(absl::StrContains(status.message(), text), "result", "expected \"", text, "\" in ",
               status.ToString());
  };
  MakeFile(run.folder() + "/file");
  s.path = run.folder() + "/file/tables";
  expect(s.Open(), "cannot make the directory");
  for (const char* name : {"/data.mdb", "/lock.mdb"}) {
    s.path = run.folder() + name;
    mkdir(s.path.c_str(), 0700);
    mkdir((s.path + name).c_str(), 0700);
    expect(s.Open(), "cannot remove");
  }
}

void OpenInMemory(TrialRun& run, Subject& s) {
  const char* outer = getenv("TMPDIR");
  const std::optional<std::string> saved = outer != nullptr ? std::optional(outer) : std::nullopt;
  const std::string base = run.folder() + "/memory";
  const auto open = [&](const Fault& fault) {
    return s.Attempt(fault, [&] { return lmdb::Store::OpenInMemory(s.options).status(); });
  };
  setenv("TMPDIR", base.c_str(), 1);
  run.Expect(absl::StrContains(open({}).status.message(), "cannot make the directory"), "result",
             "$TMPDIR is missing");
  mkdir(base.c_str(), 0700);
  for (const size_t at : {size_t{0}, size_t{1}, size_t{2}, SIZE_MAX}) {
    const Fault fault = at == SIZE_MAX ? Fault() : NthFault(at, false, 1);
    const Outcome outcome = open(fault);
    run.Expect(outcome.status.code() == fault.code, "result", "OpenInMemory returns ",
               outcome.status.ToString());
    run.Expect(CountEntries(base) == 0, "files", "tables in memory leave a file behind");
  }
  setenv("TMPDIR", "", 1);
  run.Expect(absl::StartsWith(open({}).opened, "/tmp/"), "files", "an empty $TMPDIR means /tmp");
  unsetenv("TMPDIR");
  run.Expect(absl::StartsWith(open({}).opened, "/tmp/"), "files", "no $TMPDIR means /tmp");
  if (saved) setenv("TMPDIR", saved->c_str(), 1);
}

// The map leaves most of a limited address space to the heap.
void LimitAddressSpace(TrialRun& run, Subject& s) {
  rlimit before{};
  getrlimit(RLIMIT_AS, &before);
  const rlimit limited{std::min<rlim_t>(before.rlim_cur, rlim_t{1} << 50), before.rlim_max};
  setrlimit(RLIMIT_AS, &limited);
  s.options.map_bytes = limited.rlim_cur;
  s.Attempt(NthFault(2, false, 0), [&] { return s.Open(); });  // fails before anything is mapped
  setrlimit(RLIMIT_AS, &before);
  run.Expect(s.spy.map_bytes > 0 && s.spy.map_bytes <= limited.rlim_cur / 4, "opening", "a map of ",
             s.spy.map_bytes, " bytes");
}

}  // namespace

void TablesTrial(TrialRun& run) {
  Subject s(run);
  s.options.map_bytes = 1 << 20;
  Transactions(run, s).Run();
  FailEachCall(run, s, false, [&] { return Change(run, s, "l", 2500); });
  FailEachCall(run, s, false, [&] { return Change(run, s, "m", std::nullopt); });
  FailEachCall(run, s, false, [&] { return Replace(run, s); });
  FailEachCall(run, s, true, [&] { return Get(s, "l"); });
  FailEachCall(run, s, true, [&] { return Scan(s, "n"); });
  FailCount(s);
  Misuse(run, s);
  for (const Damage& damage : kDamages) {
    DamageRow(run, s, damage, false);
    if (damage.stops_writes) DamageRow(run, s, damage, true);
  }
  s.Fill();
  const Outcome asserted = s.Attempt({}, [&] {
    if (s.spy.on_assert != nullptr) s.spy.on_assert(s.spy.env, "an assertion of LMDB");
    return absl::OkStatus();
  });
  s.ExpectAbort(asserted, "an assertion of LMDB");
}

void TablesOpeningTrial(TrialRun& run) {
  const size_t descriptors = CountEntries("/proc/self/fd");
  Subject s(run);
  ReopenChanged(run, s);
  FailOpening(run, s, false);
  FailOpening(run, s, true);
  LimitAddressSpace(run, s);
  s.options.map_bytes = 1 << 20;
  OpenUnusablePaths(run, s);
  OpenInMemory(run, s);
  run.Expect(CountEntries("/proc/self/fd") == descriptors, "files", "a descriptor is left open");
}

}  // namespace konsul::sim::storage
