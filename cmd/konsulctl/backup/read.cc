// `konsulctl backup list`, `get` and `drill`: commands that read backups and contact no cluster.
#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <filesystem>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "cmd/konsulctl/backup/store.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/output_file.h"
#include "cmd/konsulctl/snapshot_reader.h"
#include "cmd/konsulctl/snapshot_text.h"
#include "cmd/konsulctl/table.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/record/codec.h"
#include "core/record/text.h"
#include "core/snapshot/records.h"
#include "core/snapshot/restoration.h"
#include "core/state/no_tables.h"
#include "core/state/scope.h"
#include "core/state/table_info.h"

namespace konsul::ctl {
namespace {

using boost::json::object;

absl::StatusOr<Outcome> RunList(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const auto store, BackupStore::Open(api.env(), parsed));
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Backup> backups, store->List(parsed.Get("datacenter")));
  std::vector<std::vector<std::string>> rows = {{"Name", "Datacenter", "Time", "Index", "Size"}};
  boost::json::array json;
  for (const Backup& each : backups) {
    const std::string time = record::FormatRfc3339(each.time);
    rows.push_back(
        {each.Name(), each.datacenter, time, absl::StrCat(each.index), ByteSize(each.bytes)});
    json.push_back(object{{"Name", JsonText(each.Name())},
                          {"Datacenter", JsonText(each.datacenter)},
                          {"Time", time},
                          {"Index", each.index},
                          {"Size", each.bytes}});
  }
  return Outcome::Ok(WantsJson(parsed) ? serialize(json) + "\n" : ListTable(rows, "backups"));
}

absl::StatusOr<Outcome> RunGet(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const auto store, BackupStore::Open(api.env(), parsed));
  KONSUL_ASSIGN_OR_RETURN(const Backup backup,
                          store->Find(parsed.Get("datacenter"), parsed.Get("name")));
  KONSUL_ASSIGN_OR_RETURN(const std::string path, store->Fetch(backup.Name()));
  KONSUL_ASSIGN_OR_RETURN(const auto source, FileSource::Open(path));
  const std::string& target = parsed.positional[1];
  KONSUL_ASSIGN_OR_RETURN(const auto file, OutputFile::Create(target));
  for (bool more = true; more;) {
    std::string chunk;
    KONSUL_ASSIGN_OR_RETURN(more, source->Read(chunk));
    KONSUL_RETURN_IF_ERROR(file->Write(chunk));
  }
  KONSUL_RETURN_IF_ERROR(file->Publish());
  if (IsStream(target)) return Outcome::Ok("");
  return Outcome::Ok(WantsJson(parsed)
                         ? serialize(object{{"Name", JsonText(backup.Name())}}) + "\n"
                         : absl::StrCat("Copied ", backup.Name(), " to ", target, "\n"));
}

// Digests of the tables that a restore takes from a snapshot.
class Digests {
 public:
  struct Digest {
    uint64_t rows = 0;
    RollingHash hash;
  };

  absl::Status Add(state::Table table, absl::string_view key, absl::string_view value) {
    const auto scoped =
        table == state::Table::kScoped ? state::ScopedKey::Parse(key) : std::nullopt;
    const state::Table seen = scoped ? scoped->table : table;
    if (!state::InfoOf(seen).restored) return absl::OkStatus();
    Digest& digest = tables_[static_cast<size_t>(table)];
    ++digest.rows;
    digest.hash.Add(key);
    return snapshot::VisitRecord(seen, absl::OkStatus(), [&]<typename Record>() -> absl::Status {
      KONSUL_ASSIGN_OR_RETURN(Record row, record::Decode<Record>(value));
      // A restore reassigns these.
      if constexpr (requires { row.create_index; }) row.create_index = row.modify_index = 0;
      if constexpr (requires { row.lock_slot; }) row.lock_index = row.lock_slot = 0;
      if constexpr (requires { row.RestoredAt(0); }) {
        row.gaps.clear();
        row.oldest = {};
        row.undated = false;
        row.revised = 0;
      }
      digest.hash.Add(record::Encode(row));
      return absl::OkStatus();
    });
  }

  const Digest& of(state::Table table) const { return tables_[static_cast<size_t>(table)]; }

 private:
  std::array<Digest, state::kTableCount> tables_;
};

// Digests the rows that pass through it.
class DigestedRows final : public state::RowSource {
 public:
  DigestedRows(state::RowSource& rows, Digests& digests) : rows_(rows), digests_(digests) {}

  absl::StatusOr<bool> Next(state::Row& row) override {
    KONSUL_ASSIGN_OR_RETURN(const bool more, rows_.Next(row));
    if (more) KONSUL_RETURN_IF_ERROR(digests_.Add(row.table, row.key, row.value));
    return more;
  }

 private:
  state::RowSource& rows_;
  Digests& digests_;
};

// Runs the servers' restore against empty tables. A temporary agent would not do: within a second
// it deregisters the restored nodes and ends their sessions, which deletes keys.
absl::Status Restore(const std::string& path, const keys::Keyring& keyring,
                     fiber::Scheduler& scheduler, Digests& saved, Digests& restored) {
  KONSUL_ASSIGN_OR_RETURN(const auto reader, OpenSnapshot(path, keyring, scheduler));
  DigestedRows rows(*reader, saved);
  const std::unique_ptr<state::ReadTxn> empty = state::NoTables().Read();
  KONSUL_RETURN_IF_ERROR(
      snapshot::Restoration(*empty, Index(1), 0, 1)
          .Run(
              rows,
              [&](state::Table table, absl::string_view key, absl::string_view value) {
                return restored.Add(table, key, value);
              },
              [] { return absl::OkStatus(); }));
  KONSUL_RETURN_IF_ERROR(CheckAll(*reader));
  return reader->bare() ? absl::FailedPreconditionError("it is a snapshot file without its archive")
                        : absl::OkStatus();
}

absl::StatusOr<Outcome> Drill(Api& api, const flags::Parsed& parsed, const std::string& name,
                              const std::string& path) {
  KONSUL_ASSIGN_OR_RETURN(const auto keyring,
                          keys::Keyring::Open(keys::SourceOf(parsed), &api.env()));
  Digests saved, restored;
  if (const absl::Status status = Restore(path, keyring, api.env().scheduler, saved, restored);
      !status.ok()) {
    return Outcome::Failed(absl::StrCat(
        "Error! ", name,
        " cannot be restored: ", absl::StrReplaceAll(status.message(), {{path + ": ", ""}})));
  }
  std::vector<std::vector<std::string>> rows = {{"Table", "Rows", "Backup", "Restored", "Result"}};
  boost::json::array tables;
  bool all_equal = true;
  for (const state::TableInfo& info : state::kTables) {
    const Digests::Digest &before = saved.of(info.table), &after = restored.of(info.table);
    if (before.rows + after.rows == 0) continue;
    const std::string type(info.type), a = before.hash.value().ToHex(),
                                       b = after.hash.value().ToHex();
    all_equal = all_equal && a == b;
    rows.push_back({type, absl::StrCat(before.rows), a.substr(0, 16), b.substr(0, 16),
                    a == b ? "equal" : "different"});
    tables.push_back(
        object{{"Table", type}, {"Rows", before.rows}, {"Backup", a}, {"Restored", b}});
  }
  const object json = {{"Name", JsonText(name)}, {"Equal", all_equal}, {"Tables", tables}};
  return Outcome{WantsJson(parsed)
                     ? serialize(json) + "\n"
                     : absl::StrCat("Drill of ", name, "\n\n", Table(rows),
                                    all_equal ? "\nThe backup can be restored.\n" : ""),
                 all_equal ? "" : "Error! The restored data differs from the backup."};
}

absl::StatusOr<Outcome> RunDrill(Api& api, const flags::Parsed& parsed) {
  const std::string& source = parsed.positional[0];
  if (std::error_code error; std::filesystem::is_regular_file(source, error)) {
    if (parsed.Has("name"))
      return absl::InvalidArgumentError("-name needs a destination, not a file");
    return Drill(api, parsed, source, source);
  }
  KONSUL_ASSIGN_OR_RETURN(const auto store, BackupStore::Open(api.env(), parsed));
  KONSUL_ASSIGN_OR_RETURN(const Backup backup,
                          store->Find(parsed.Get("datacenter"), parsed.Get("name")));
  KONSUL_ASSIGN_OR_RETURN(const std::string path, store->Fetch(backup.Name()));
  return Drill(api, parsed, backup.Name(), path);
}

}  // namespace

std::vector<Command> BackupReadCommands() {
  const std::vector<flags::Flag> with_name = BackupStore::WithFlags(
      {{"name", flags::Kind::kString, "NAME", "The backup to use. Default: the newest."}});
  return {
      {"backup list", "DESTINATION",
       "List the backups in a directory or in s3://BUCKET/PREFIX, oldest first.",
       BackupStore::WithFlags({}), 1, 1, RunList},
      {"backup download", "DESTINATION FILE",
       "Copy a backup to a file, for `konsulctl snapshot restore`.", with_name, 2, 2, RunGet},
      {"backup drill", "DESTINATION|FILE",
       "Test that a backup can be restored.\n\n"
       "Runs the servers' restore in this process, against empty tables, and compares the\n"
       "digest of each table with the backup's. Contacts no cluster. Exits with 1 if the backup\n"
       "is damaged or inconsistent, or if a table differs.",
       keys::WithKeyFlags(with_name), 1, 1, RunDrill}};
}

}  // namespace konsul::ctl
