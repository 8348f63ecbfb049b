// Generated transactions and replacements against a map. Nothing suspends.
//
// Oracles:
//   rows    readers see their moment; uncommitted writes and unfinished replacements leave no trace
//   layout  exactly the large values lie in chunks, and a replaced set is emptied
//   work    readers reuse a transaction; without large values, a write does not look up its key
#ifndef KONSUL_SIM_TRIALS_STORAGE_LMDB_TRANSACTIONS_H_
#define KONSUL_SIM_TRIALS_STORAGE_LMDB_TRANSACTIONS_H_

#include "sim/trials/storage/lmdb/subject.h"

namespace konsul::sim::storage {

class Transactions {
 public:
  Transactions(TrialRun& run, Subject& subject) : run_(run), s_(subject) {}

  void Run() {
    Succeeds(s_.Open());
    CheckWork();
    for (int round = 0; round < 40 && run_.ok(); ++round) {
      auto frozen = s_.store->Freeze();
      const TableRows before = s_.rows;
      if (random_.Chance(1, 4)) {
        Replace();
      } else {
        Write();
      }
      s_.ExpectRows(*frozen, before);
      frozen.reset();
      if (random_.Chance(1, 6)) Succeeds(s_.Open());
      s_.ExpectRows();
      CheckLayout();
    }
    CheckLimits();
  }

 private:
  using Table = state::Table;

  void Succeeds(const absl::Status& status) { KONSUL_CHECK(status.ok(), status.ToString()); }

  TableRows::key_type DrawKey() {
    const Table table = kTablesUsed[random_.Below(3)];
    const size_t bytes = random_.Chance(1, 8) ? 511 : 1;
    return {table, std::string(bytes, static_cast<char>('a' + random_.Below(5)))};
  }
  std::string DrawValue(size_t key_bytes) {
    const size_t sizes[] = {0, 9, 2000 - key_bytes, 2001 - key_bytes, 4000, 4001};
    return s_.Value(sizes[random_.Below(std::size(sizes))]);
  }

  void Write() {
    TableRows rows = s_.rows;
    const auto txn = s_.store->Write();
    for (uint64_t left = random_.Between(1, 8); left > 0; --left) {
      const auto id = DrawKey();
      if (random_.Chance(1, 3)) {
        rows.erase(id);
        Succeeds(txn->Delete(id.first, id.second));
      } else {
        Succeeds(txn->Put(id.first, id.second, rows[id] = DrawValue(id.second.size())));
      }
      Seek(*txn, rows, random_.Chance(1, 2) ? id : DrawKey());
    }
    if (random_.Chance(1, 5)) return;
    Succeeds(txn->Commit());
    s_.rows = rows;
  }

  void Seek(const state::ReadTxn& txn, const TableRows& rows, const TableRows::key_type& id) {
    const auto next = rows.lower_bound(id);
    const bool any = next != rows.end() && next->first.first == id.first;
    const auto value = txn.Get(id.first, id.second);
    run_.Expect(any && next->first == id ? value == next->second : !value, "rows",
                "Get returns another value");
    std::string visited;
    txn.Scan(id.first, id.second, [&](absl::string_view key, absl::string_view /*value*/) {
      absl::StrAppend(&visited, key);
      return false;
    });
    run_.Expect(visited == (any ? next->first.second : ""), "rows", "a scan for one row visits \"",
                visited, "\"");
  }

  void Replace() {
    TableRows rows;
    for (uint64_t left = random_.Below(8); left > 0; --left) {
      const auto id = DrawKey();
      rows[id] = DrawValue(id.second.size());
    }
    const auto replacement = s_.store->Replace().value();
    for (const auto& [id, value] : rows) {
      const Outcome added = s_.Attempt({}, [&, &id = id, &value = value] {
        return replacement->Add({{id.first, id.second, value}});
      });
      Succeeds(added.status);
      run_.Expect(!added.calls.contains("mdb_stat"), "work", "an append looks for an old value");
    }
    Write();
    if (!rows.empty() && random_.Chance(1, 3)) {
      const auto& [table, key] = rows.rbegin()->first;
      const absl::Status status = replacement->Add({{table, key, ""}});
      run_.Expect(absl::IsInvalidArgument(status), "rows", "a repeated key gives ",
                  status.ToString());
      return;
    }
    Succeeds(replacement->Finish());
    s_.rows = rows;
    Subject::Raw raw(s_);
    const std::string old = raw.Name("") == "t" ? "u" : "t";
    run_.Expect(raw.Stat(old + "1").ms_entries + raw.Stat(old + "parts").ms_entries == 0, "layout",
                "the replaced rows are kept");
  }

  void CheckLayout() {
    size_t chunks = 0;
    size_t keys = 0;
    for (const auto& [id, value] : s_.rows) {
      if (id.second.size() + value.size() > 2000) chunks += (value.size() + 1999) / 2000;
      keys += id.first == Table::kKv ? 1 : 0;
    }
    run_.Expect(s_.store->CountRows(Table::kKv) == keys, "rows", "expected a count of ", keys);
    Subject::Raw raw(s_);
    const size_t found = raw.Stat(raw.Name("parts")).ms_entries;
    run_.Expect(found == chunks, "layout", found, " chunks, not ", chunks);
  }

  // On empty tables.
  void CheckWork() {
    s_.ExpectRows();
    Outcome outcome = s_.Attempt({}, [&] {
      s_.ExpectRows();
      s_.store->CountRows(Table::kKv);
      s_.ExpectRows();
      return s_.store->Write()->Put(Table::kKv, "k", "v");
    });
    run_.Expect(outcome.calls["mdb_txn_begin"] == 1 && outcome.calls["mdb_get"] == 0, "work",
                "three reads and a small write begin ", outcome.calls["mdb_txn_begin"],
                " transactions and look up ", outcome.calls["mdb_get"], " keys");
    unsigned flags = 0;
    mdb_env_get_flags(s_.spy.env, &flags);
    run_.Expect(((flags & MDB_WRITEMAP) != 0) == s_.options.in_memory_directory, "layout",
                "only tables in memory are written through the map");
  }

  void CheckLimits() {
    s_.Fill();
    std::vector<std::unique_ptr<state::ReadTxn>> readers(200);  // more than LMDB's default
    for (auto& reader : readers) reader = s_.store->Read();
    const auto first = readers[0]->Get(Table::kKv, "l");
    for (size_t i = 1; i < state::ReadTxn::kLargeValuesKept; ++i) {
      readers[0]->Get(Table::kKv, "m");
      readers[0]->Get(Table::kKv, "s");
    }
    run_.Expect(first == s_.rows[{Table::kKv, "l"}], "rows", "a large value became invalid early");
    readers.clear();
    const absl::Status full =
        s_.store->Write()->Put(Table::kKv, "k", std::string(s_.options.map_bytes, 'v'));
    run_.Expect(absl::IsResourceExhausted(full), "rows", "a value as large as the map gives ",
                full.ToString());
  }

  TrialRun& run_;
  Subject& s_;
  env::Random& random_ = run_.random();
};

}  // namespace konsul::sim::storage

#endif  // KONSUL_SIM_TRIALS_STORAGE_LMDB_TRANSACTIONS_H_
