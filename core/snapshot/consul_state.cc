#include "core/snapshot/consul_state.h"

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "core/acl/records.h"
#include "core/base/status.h"
#include "core/catalog/node.h"
#include "core/record/codec.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/snapshot/consul_entries.h"
#include "core/state/keys.h"
#include "core/state/scope.h"
#include "core/state/table_store.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::snapshot {
namespace {

constexpr size_t kRowOverhead = 160;  // of an entry of the map
constexpr uint64_t kRowsPerSlice = 64;
constexpr size_t kSkippedNamesMax = 32;
constexpr size_t kSkippedNameBytesMax = 300;

// Empty for the default namespace. Nothing for a record of a peer or of another partition, which
// must not be merged into the local data.
std::optional<std::string> NamespaceOf(record::JsonView record) {
  std::string name;
  for (const record::JsonView part : {record, record["Service"], record["Check"]}) {
    for (const char* key : {"PeerName", "Partition"}) {
      if (part[key].Text("default") != "default") return std::nullopt;
    }
    const std::string own = absl::AsciiStrToLower(part["Namespace"].Text("default"));
    if (own != "default") name = own;
  }
  return name;
}

// The same in every datacenter that imports the namespace.
uint64_t ScopeOf(const std::string& name_space) {
  const std::string hash = absl::HexStringToBytes(acl::Sha256Of("namespace " + name_space));
  return name_space.empty() ? 0 : *state::DecodeU64(hash.substr(0, 8)) | 1;
}

std::pair<state::Table, std::string> Located(uint64_t scope, state::Table table, std::string key) {
  if (scope == 0 || !state::IsScoped(table, key)) return {table, std::move(key)};
  return {state::Table::kScoped, state::ScopedKey{scope, table, key}.Stored()};
}

absl::Status TooLarge(size_t bytes_max) {
  return absl::InvalidArgumentError(
      absl::StrCat("the snapshot takes more than ", bytes_max, " bytes of memory"));
}

}  // namespace

// Frees each row behind it, so that the memory is not released in one long time slice.
class ConsulState::Source final : public state::RowSource {
 public:
  explicit Source(ConsulState& state) : state_(state) {}

  absl::StatusOr<bool> Next(state::Row& row) override {
    if (state_.rows_.empty()) return false;
    if (state_.rows_.size() % kRowsPerSlice == 0) {
      KONSUL_RETURN_IF_ERROR(state_.scheduler_.YieldInBackground());
    }
    current_ = state_.rows_.extract(state_.rows_.begin());
    row = {current_.key().first, current_.key().second, current_.mapped()};
    return true;
  }

 private:
  ConsulState& state_;
  Sorted::node_type current_;
};

std::unique_ptr<state::RowSource> ConsulState::Rows() { return std::make_unique<Source>(*this); }

absl::Status ConsulState::Push(absl::string_view bytes) {
  while (!bytes.empty()) {
    if (!type_) {
      type_ = ConsulTypeOf(static_cast<uint8_t>(bytes.front()));
      bytes.remove_prefix(1);
      ++records_;
    }
    const ConsulType type = *type_;
    if (const absl::Status status = ReadRecord(type, bytes); !status.ok()) {
      return absl::InvalidArgumentError(absl::StrCat(
          "record ", records_, " (", type.name, ") of Consul's snapshot cannot be imported: ",
          absl::StripPrefix(status.message(), record::kDecodeFailed),
          ". Change or delete it in Consul and save again"));
    }
    if (records_ % kRowsPerSlice == 0 || bytes.empty())
      KONSUL_RETURN_IF_ERROR(scheduler_.YieldInBackground());
  }
  return absl::OkStatus();
}

absl::Status ConsulState::ReadRecord(const ConsulType& type, absl::string_view& bytes) {
  KONSUL_ASSIGN_OR_RETURN(const auto record, reader_.Read(bytes, type.import == nullptr));
  if (!record) return absl::OkStatus();
  type_.reset();
  if (records_ == 0) return absl::OkStatus();
  const std::optional<std::string> name_space = NamespaceOf(record::JsonView(*record));
  if (type.import == nullptr || !name_space) {
    ++skipped_[type.import == nullptr ? type.name : type.name + " of a peer or partition"];
    return absl::OkStatus();
  }
  ImportedRows rows;
  absl::Status status = type.import(*record, rows);
  if (status.ok() || absl::IsUnimplemented(status)) {
    if (absl::Status stored = Store(std::move(rows), *name_space); !stored.ok()) status = stored;
  }
  if (bytes_ > bytes_max_) return TooLarge(bytes_max_);
  if (status.ok() || (type.restricts && !absl::IsUnimplemented(status))) return status;
  const std::string why = absl::StrCat(absl::IsUnimplemented(status) ? "" : type.name + ": ",
                                       absl::StripPrefix(status.message(), record::kDecodeFailed));
  ++skipped_[skipped_.size() < kSkippedNamesMax ? why.substr(0, kSkippedNameBytesMax) : type.name];
  return absl::OkStatus();
}

void ConsulState::Put(state::Table table, std::string key, std::string value) {
  bytes_ += key.size() + value.size() + kRowOverhead;
  rows_[{table, std::move(key)}] = std::move(value);
}

absl::Status ConsulState::Store(ImportedRows rows, const std::string& name_space) {
  const uint64_t scope = ScopeOf(name_space);
  if (scope != 0 && !rows_.contains({state::Table::kNamespaces, name_space})) {
    const tenant::Namespace created{name_space, scope};
    KONSUL_RETURN_IF_ERROR(created.Validate());
    Put(created.kTable, created.Key(), record::Encode(created));
  }
  const auto exists = [&](const auto& needed) {
    return rows_.contains(Located(scope, needed.first, needed.second)) ||
           (needed.first == state::Table::kChecks && rows_.contains(needed));
  };
  for (ImportedRow& row : rows) {
    const auto refuse = [&](absl::string_view why) {
      return absl::InvalidArgumentError(
          absl::StrCat("\"", absl::CEscape(row.key.substr(0, 100)), "\" ", why));
    };
    auto [table, key] = Located(row.shared ? 0 : scope, row.table, row.key);
    if (row.key.empty() || key.size() > state::TableStore::kMaxKeySize ||
        key.size() + row.value.size() > server::kUploadedRowBytesMax) {
      return refuse("exceeds the limits of 511 bytes for a key and 3 MiB for a value");
    }
    if (!absl::c_all_of(row.needs, exists)) {
      if (row.fallback.empty()) return refuse("depends on a record that was skipped");
      row.value = std::move(row.fallback);
    }
    for (const auto& [needed, node] : row.needs) {
      if (table == state::Table::kScoped && needed == state::Table::kNodes)
        attached_.emplace(scope, node);
    }
    Put(table, std::move(key), std::move(row.value));
  }
  return absl::OkStatus();
}

absl::Status ConsulState::AttachNodes() {
  for (const auto& [scope, node] : attached_) {
    KONSUL_RETURN_IF_ERROR(scheduler_.YieldInBackground());
    const std::string prefix = state::NodePrefix(node);
    for (auto row = rows_.lower_bound({state::Table::kChecks, prefix});
         row != rows_.end() && row->first.first == state::Table::kChecks &&
         row->first.second.starts_with(prefix);
         ++row) {
      KONSUL_ASSIGN_OR_RETURN(const auto check, record::Decode<catalog::Check>(row->second));
      auto copy = Located(scope, state::Table::kChecks, row->first.second);
      if (!check.service_id.empty() || rows_.contains(copy)) continue;
      Put(copy.first, std::move(copy.second), row->second);
    }
    if (bytes_ > bytes_max_) return TooLarge(bytes_max_);
  }
  return absl::OkStatus();
}

absl::Status ConsulState::Finish(const archive::Meta& meta) {
  if (type_) {
    return absl::InvalidArgumentError(
        absl::StrCat("Consul's snapshot ends within record ", records_, ". Save it again"));
  }
  KONSUL_RETURN_IF_ERROR(Annotate(MergeIntentions(rows_, scheduler_),
                                  "the intentions of Consul's snapshot cannot be imported"));
  KONSUL_RETURN_IF_ERROR(AttachNodes());
  meta_.point.last = {Index(meta.index), Term(meta.term)};
  meta_.bytes = meta.size;
  return absl::OkStatus();
}

std::string ConsulState::Skipped() const {
  return absl::StrJoin(skipped_, ", ", [](std::string* out, const auto& each) {
    absl::StrAppend(out, each.first, " (", each.second, ")");
  });
}

}  // namespace konsul::snapshot
