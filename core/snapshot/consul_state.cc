#include "core/snapshot/consul_state.h"

#include "absl/algorithm/container.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/snapshot/consul_entries.h"
#include "core/state/table_store.h"

namespace konsul::snapshot {
namespace {

constexpr size_t kRowOverhead = 160;  // of an entry of the map
constexpr uint64_t kRowsPerSlice = 64;
constexpr size_t kSkippedNamesMax = 32;

// Of a peer, or of another namespace or partition: it must not be merged into the local data.
bool IsOfOtherTenant(const boost::json::value& record) {
  record::JsonReader reader(record);
  for (const char* key : {"PeerName", "Namespace", "Partition"}) {
    std::string name;
    reader.Read(key, name);
    if (!name.empty() && name != "default") return true;
  }
  return absl::c_any_of(std::array{"Service", "Check"}, [&](const char* key) {
    const boost::json::value* part = reader.Object(key);
    return part != nullptr && IsOfOtherTenant(*part);
  });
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
  if (type.import == nullptr || IsOfOtherTenant(*record)) {
    ++skipped_[type.import == nullptr ? type.name : type.name + " of a peer or namespace"];
    return absl::OkStatus();
  }
  ImportedRows rows;
  const absl::Status imported = type.import(*record, rows);
  if (!imported.ok() && !absl::IsUnimplemented(imported)) return imported;
  if (!imported.ok()) {
    ++skipped_[skipped_.size() < kSkippedNamesMax ? std::string(imported.message()) : type.name];
  }
  for (ImportedRow& row : rows) {
    const size_t size = row.key.size() + row.value.size();
    if (row.key.empty() || row.key.size() > state::TableStore::kMaxKeySize ||
        size > server::kUploadedRowBytesMax) {
      return absl::InvalidArgumentError(
          absl::StrCat("\"", absl::Utf8SafeCEscape(row.key.substr(0, 1024)),
                       "\" exceeds the limits of 511 bytes for a key and 3 MiB for a value"));
    }
    bytes_ += size + kRowOverhead;
    if (bytes_ > bytes_max_) {
      return absl::InvalidArgumentError(
          absl::StrCat("the snapshot takes more than ", bytes_max_, " bytes of memory"));
    }
    rows_[{row.table, std::move(row.key)}] = std::move(row.value);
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
