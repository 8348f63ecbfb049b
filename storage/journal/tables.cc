#include "storage/journal/tables.h"

#include "core/base/status.h"

namespace konsul::journal {
namespace {

using state::Table;
using Visit = std::function<bool(absl::string_view, absl::string_view)>;

std::string RowOf(Table table, absl::string_view key = "") {
  return absl::StrCat(std::string{'T', static_cast<char>(table)}, key);
}

}  // namespace

class Tables::Reader final : public state::ReadTxn {
 public:
  explicit Reader(Visible tables) : tables_(std::move(tables)) {}

  std::optional<absl::string_view> Get(Table table, absl::string_view key) const override {
    const auto found = Of(table).find(key);
    if (found == Of(table).end()) return std::nullopt;
    return *found->second;
  }
  void Scan(Table table, absl::string_view from, const Visit& visit) const override {
    const Rows& rows = Of(table);
    for (auto it = rows.lower_bound(from); it != rows.end() && visit(it->first, *it->second);) ++it;
  }

 private:
  const Rows& Of(Table table) const {
    return tables_.contains(table) ? *tables_.at(table) : empty_;
  }

  const Visible tables_;
  const Rows empty_;
};

class Tables::Writer final : public state::WriteTxn {
 public:
  explicit Writer(Tables& tables) : tables_(tables) {}

  std::optional<absl::string_view> Get(Table table, absl::string_view key) const override {
    const Value value = tables_.journal_.Get(RowOf(table, key));
    if (value == nullptr) return std::nullopt;
    return *value;
  }
  void Scan(Table table, absl::string_view from, const Visit& visit) const override {
    tables_.journal_.Scan(
        RowOf(table), [&](absl::string_view key, const Value& value) { return visit(key, *value); },
        from);
  }
  absl::Status Put(Table table, absl::string_view key, absl::string_view value) override {
    return Store(table, std::string(key), std::make_shared<const std::string>(value));
  }
  absl::Status Delete(Table table, absl::string_view key) override {
    return Store(table, std::string(key), nullptr);
  }
  absl::Status Commit() override { return absl::OkStatus(); }

 private:
  absl::Status Store(Table table, const std::string& key, const Value& value) {
    tables_.journal_.Put(RowOf(table, key), value);
    tables_.hidden_.push_back({tables_.journal_.position(), table, key, value});
    tables_.on_change(table, key, value);
    return absl::OkStatus();
  }

  Tables& tables_;
};

Tables::Tables(Journal& journal, state::WatchIndex& watches)
    : journal_(journal), watches_(watches) {
  journal.Scan("T", [&](absl::string_view key, const Value& value) {
    if (!key.empty()) Show({0, static_cast<Table>(key[0]), std::string(key.substr(1)), value});
    return true;
  });
}

void Tables::Show(const Change& change) {
  std::shared_ptr<Rows>& rows = visible_[change.table];
  if (rows.use_count() != 1) rows = std::make_shared<Rows>(rows == nullptr ? Rows() : *rows);
  if (const auto old = rows->extract(change.key))
    bytes_[change.table] -= change.key.size() + old.mapped()->size();
  if (change.value == nullptr) return;
  rows->emplace(change.key, change.value);
  bytes_[change.table] += change.key.size() + change.value->size();
}

void Tables::Publish() {
  if (hidden_.empty()) return;
  for (; !hidden_.empty() && (hidden_.front().position <= journal_.durable() || journal_.stalled());
       hidden_.pop_front()) {
    Show(hidden_.front());
    watches_.Note(hidden_.front().table, hidden_.front().key);
  }
  watches_.Publish();
}

void Tables::Run() {
  do Publish();
  while (journal_.synced().Wait().ok());
}

absl::Status Tables::AwaitVisible(Instant deadline) {
  for (const uint64_t position = journal_.position();;) {
    Publish();
    if (hidden_.empty() || hidden_.front().position > position) return absl::OkStatus();
    KONSUL_RETURN_IF_ERROR(journal_.synced().Wait(deadline));
  }
}

std::unique_ptr<state::ReadTxn> Tables::Read() { return std::make_unique<Reader>(visible_); }

uint64_t Tables::CountRows(Table table) {
  return visible_.contains(table) ? visible_[table]->size() : 0;
}

std::unique_ptr<state::WriteTxn> Tables::Write() { return std::make_unique<Writer>(*this); }

}  // namespace konsul::journal
