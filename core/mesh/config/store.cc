#include "core/mesh/config/store.h"

#include <algorithm>
#include <boost/json/object.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/api/blocking.h"
#include "core/api/execute.h"
#include "core/api/long_reads.h"
#include "core/api/namespaces.h"
#include "core/api/node.h"
#include "core/base/hash.h"
#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/env/backoff.h"
#include "core/mesh/config/chain.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/entry_watch.h"
#include "core/mesh/config/fields.h"
#include "core/mesh/config/place.h"
#include "core/mesh/config/tenancy.h"
#include "core/mesh/config/write.h"
#include "core/mesh/defaults/name.h"
#include "core/record/codec.h"
#include "core/record/codec_impl.h"
#include "core/record/json_view.h"
#include "core/server/consensus.h"
#include "core/state/effects.h"
#include "core/state/meta.h"
#include "core/state/outcome.h"
#include "core/state/rows.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::mesh {
namespace {

using boost::json::object;
using Visit = absl::FunctionRef<absl::Status(const object&)>;

constexpr uint64_t kEntriesMax = 100'000;
constexpr size_t kShareMax = 10'000, kShareBytesMax = 32 << 20;
constexpr size_t kReadsMax = 256;  // a write that has read more depends on the whole table
constexpr Duration kBackoffMin = 2ms, kBackoffMax = 500ms;

std::string DigestOf(const state::ReadTxn& txn, const std::vector<std::string>& reads) {
  RollingHash digest;
  for (const std::string& key : reads) {
    if (key.size() > state::TableStore::kMaxKeySize) continue;
    if (!key.empty() && key.back() != '\0') {
      digest.Add(txn.Get(Entry::kTable, key).value_or(""));
      continue;
    }
    txn.ScanPrefix(Entry::kTable, key, [&](absl::string_view, absl::string_view row) {
      digest.Add(row);
      return true;
    });
  }
  return digest.value().ToHex();
}

// The entries as a change would leave them.
class Changed final : public Entries {
 public:
  Changed(Entries& before, const Change& change)
      : before_(before), change_(change), key_(change.entry.Key()), json_(change.entry.Json()) {}

  absl::StatusOr<const object*> Find(absl::string_view kind, absl::string_view name) override {
    if (EntryKey(kind, name) != key_) return before_.Find(kind, name);
    return change_.remove ? nullptr : &json_;
  }

  absl::Status ForEach(absl::string_view kind, Visit visit) override {
    if (kind != change_.entry.kind) return before_.ForEach(kind, visit);
    bool pending = !change_.remove;
    KONSUL_RETURN_IF_ERROR(before_.ForEach(kind, [&](const object& each) {
      const std::string key = EntryKey(kind, std::string(each.at("Name").get_string()));
      if (key >= key_ && std::exchange(pending, false)) KONSUL_RETURN_IF_ERROR(visit(json_));
      return key == key_ ? absl::OkStatus() : visit(each);
    }));
    return pending ? visit(json_) : absl::OkStatus();
  }

  absl::Status Work(size_t bytes) override { return before_.Work(bytes); }
  void Trim() override { before_.Trim(); }

 private:
  Entries& before_;
  const Change& change_;
  const std::string key_;
  const object json_;
};

// An entry that is permissive already may stay so.
absl::Status CheckPermissive(Entries& before, const Entry& entry) {
  const auto is_set = [](const object* json, const char* member, const boost::json::value& value) {
    return json != nullptr && record::JsonView(*json, member).Value() == value;
  };
  if (!absl::StrContains(entry.body, "permissive")) return absl::OkStatus();
  const object after = entry.Json();
  if (!is_set(&after, "MutualTLSMode", "permissive")) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const object* present, before.Find(entry.kind, entry.name));
  KONSUL_ASSIGN_OR_RETURN(const object* mesh, before.Find(kMeshKind, "mesh"));
  if (is_set(present, "MutualTLSMode", "permissive") ||
      is_set(mesh, "AllowEnablingPermissiveMutualTLS", true))
    return absl::OkStatus();
  return absl::FailedPreconditionError(
      "cannot set MutualTLSMode=permissive because AllowEnablingPermissiveMutualTLS=false in the "
      "mesh config entry");
}

// The table is shared, so one namespace must not fill it.
absl::Status CheckShare(const state::ReadTxn& txn, const Entry& entry) {
  const Name all("", Name::FromKey(entry.name).space);
  if (all.in_default()) return absl::OkStatus();
  const std::string own = entry.Key();
  size_t count = 1, bytes = entry.body.size();
  for (const KindFields& each : Kinds()) {
    txn.ScanPrefix(Entry::kTable, EntryKey(each.kind, all.Key()),
                   [&](absl::string_view key, absl::string_view row) {
                     count += key != own;
                     bytes += key != own ? row.size() : 0;
                     return true;
                   });
  }
  if (count <= kShareMax && bytes <= kShareBytesMax) return absl::OkStatus();
  return absl::FailedPreconditionError(
      absl::StrCat("Namespace ", InQuotes(all.space), " may have ", kShareMax,
                   " config entries of ", kShareBytesMax >> 20, " MiB in all; delete some"));
}

// False if Change::cas does not match.
absl::StatusOr<bool> Check(StoredEntries& before, const Change& change) {
  const Entry& entry = change.entry;
  if (change.cas) {
    KONSUL_ASSIGN_OR_RETURN(const object* present, before.Find(entry.kind, entry.name));
    const uint64_t index = present != nullptr ? present->at("ModifyIndex").get_uint64() : 0;
    if (index != *change.cas || (change.remove && present == nullptr)) return false;
  }
  KONSUL_RETURN_IF_ERROR(CheckPermissive(before, entry));
  KONSUL_RETURN_IF_ERROR(before.Work(entry.body.size()));
  Changed after(before, change);
  KONSUL_RETURN_IF_ERROR(before.Work(entry.body.size()));
  const absl::Status valid = CheckChains(after, entry.kind, entry.name);
  if (!absl::IsFailedPrecondition(valid)) return valid.ok() ? absl::StatusOr<bool>(true) : valid;
  return Annotate(valid, absl::StrCat(change.remove ? "cannot delete " : "", "config entry ",
                                      entry.kind, " ", InQuotes(entry.name)));
}

}  // namespace

StoredEntries::StoredEntries(const state::ReadTxn& txn, state::WatchSet* watches) : txn_(txn) {
  if (watches != nullptr) watches->Prefix(Entry::kTable, "");
}

absl::Status StoredEntries::NoteRemovals() {
  KONSUL_ASSIGN_OR_RETURN(const Index removed, state::LastRemoval(txn_, Entry::kTable));
  index_ = std::max(index_, removed.value);
  return absl::OkStatus();
}

absl::StatusOr<std::optional<Entry>> StoredEntries::ReadRow(const std::string& key) {
  KONSUL_ASSIGN_OR_RETURN(std::optional<Entry> row, state::FindRow<Entry>(txn_, key));
  if (!row) KONSUL_RETURN_IF_ERROR(NoteRemovals());
  if (row) index_ = std::max(index_, row->modify_index);
  reads_.insert(key);
  return row;
}

absl::Status StoredEntries::Touch(absl::string_view kind, absl::string_view name) {
  return ReadRow(EntryKey(kind, name)).status();
}

absl::StatusOr<const object*> StoredEntries::Find(absl::string_view kind, absl::string_view name) {
  if (name.empty() || absl::StrContains(name, '\0')) return nullptr;
  const std::string key = EntryKey(kind, name);
  auto found = found_.find(key);
  if (found == found_.end()) {
    KONSUL_ASSIGN_OR_RETURN(const auto row, ReadRow(key));
    found = found_.emplace(key, row ? std::optional(row->Json()) : std::nullopt).first;
  }
  return found->second ? &*found->second : nullptr;
}

absl::Status StoredEntries::ForEach(absl::string_view kind, Visit visit) {
  KONSUL_RETURN_IF_ERROR(NoteRemovals());
  const std::string prefix = EntryKey(kind, "");
  reads_.insert(prefix);
  absl::Status status;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Entry>(txn_, prefix, [&](const Entry& row) {
    index_ = std::max(index_, row.modify_index);
    status = visit(row.Json());
    return status.ok();
  }));
  return status;
}

absl::Status StoredEntries::Work(size_t bytes) {
  const auto* watch = dynamic_cast<const EntryWatch*>(&txn_);
  const auto* tables =
      dynamic_cast<const api::FrozenTables*>(watch != nullptr ? watch->Spend(bytes) : &txn_);
  return tables != nullptr ? tables->Work(bytes) : absl::OkStatus();
}

void StoredEntries::Trim() {
  if (found_.size() <= kReadsMax) return;
  found_.clear();
  reads_ = {""};  // the whole table
}

state::WrittenRows Write::ListWrites() const { return {{Entry::kTable, entry.Key()}}; }

state::OutcomeOr Apply(state::Effects& effects, const Write& write) {
  KONSUL_ASSIGN_OR_RETURN(const Index changed, state::LastChange(effects.read(), Entry::kTable));
  if (changed.value != write.changed && DigestOf(effects.read(), write.reads) != write.digest) {
    return state::Outcome::No();
  }
  const std::string key = write.entry.Key();
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<Entry>(effects.read(), key));
  if (write.remove) {
    if (before) KONSUL_RETURN_IF_ERROR(effects.Delete(Entry::kTable, key));
    return state::Outcome::Done();
  }
  if (const absl::Status valid = write.entry.Validate(); !valid.ok()) {
    return state::Outcome::Refused(std::string(valid.message()));
  }
  if (const Name name = Name::FromKey(write.entry.name);
      !name.in_default() && name.space != "*" &&
      !effects.read().Get(state::Table::kNamespaces, name.space)) {
    return state::Outcome::Refused(std::string(api::NoSuchNamespace(name.space).message()));
  }
  KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, write.entry, before));
  return state::Outcome::Done();
}

absl::Status DeleteEntriesOf(state::Effects& effects, absl::string_view space,
                             std::optional<absl::string_view> row) {
  const Name all("", space);
  if (row || all.in_default() || state::LevelOf(effects.read()) < state::kLevelZones)
    return absl::OkStatus();
  // Not by Kinds(), which differs between versions.
  std::vector<std::string> keys;
  const std::string infix = EntryKey("", all.Key());
  effects.read().ScanPrefix(Entry::kTable, "", [&](absl::string_view key, absl::string_view) {
    if (absl::StrContains(key, infix)) keys.emplace_back(key);
    return true;
  });
  for (const std::string& key : keys) KONSUL_RETURN_IF_ERROR(effects.Delete(Entry::kTable, key));
  return absl::OkStatus();
}

absl::StatusOr<bool> EditEntries(
    api::Node& node, absl::FunctionRef<absl::StatusOr<std::optional<Change>>(Entries&)> edit) {
  const Instant deadline = node.WriteDeadline();
  for (env::Backoff backoff(kBackoffMin, kBackoffMax);;) {
    std::optional<Write> write;
    bool matches = true;
    const auto prepare = [&](const state::ReadTxn& txn, state::WatchSet&) -> absl::StatusOr<Index> {
      StoredEntries before(txn);
      KONSUL_ASSIGN_OR_RETURN(const Index changed, state::LastChange(txn, Entry::kTable));
      KONSUL_ASSIGN_OR_RETURN(std::optional<Change> change, edit(before));
      if (!change) return changed;
      KONSUL_ASSIGN_OR_RETURN(matches, Check(before, *change));
      if (!matches) return changed;
      if (!change->remove && node.store.CountRows(Entry::kTable) >= kEntriesMax &&
          !txn.Get(Entry::kTable, change->entry.Key())) {
        return absl::FailedPreconditionError(
            absl::StrCat("Too many config entries: the limit is ", kEntriesMax));
      }
      if (!change->remove) KONSUL_RETURN_IF_ERROR(CheckShare(txn, change->entry));
      write = {std::move(change->entry), change->remove, changed.value, {""}, ""};
      if (before.reads().size() <= kReadsMax) {
        write->reads.assign(before.reads().begin(), before.reads().end());
      }
      if (state::LevelOf(txn) >= state::kLevelZones)
        write->asked = Duration(node.env.clock.WallNow().ns);
      write->digest = DigestOf(txn, write->reads);
      return changed;
    };
    api::ReadMeta meta;
    KONSUL_RETURN_IF_ERROR(
        api::Freeze(node, {server::Consistency::kConsistent}, meta, prepare).status());
    if (!write) return matches;
    KONSUL_RETURN_IF_ERROR(api::RequireLevel(node, LevelOf(write->entry)));
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, api::ExecuteAsServer(node, *write));
    if (outcome.success) return true;
    if (node.env.clock.Now() >= deadline) {
      return absl::ResourceExhaustedError(
          "Too many concurrent changes of related config entries: nothing was written, try again");
    }
    // A fork by name would give all competing writers on this node the same delays.
    env::Random random(node.ids.NewRandom());
    KONSUL_RETURN_IF_ERROR(node.env.Sleep(backoff.Next(random)));
  }
}

absl::StatusOr<bool> WriteEntry(api::Node& node, const Change& change) {
  return EditEntries(node, [&](Entries&) { return std::optional(change); });
}

}  // namespace konsul::mesh

template struct konsul::record::UnionCodec<konsul::mesh::Write>;
