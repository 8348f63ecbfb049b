#include "core/catalog/secondary_index.h"

#include <array>
#include <iterator>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/catalog/history.h"
#include "core/catalog/instances.h"
#include "core/catalog/node.h"
#include "core/record/codec.h"
#include "core/state/pace.h"

namespace konsul::catalog {
namespace {

using state::Pace;
using state::Table;

constexpr std::array kTables = {Table::kNodes, Table::kServices, Table::kChecks};

uint64_t HashOf(By by, absl::string_view text) {
  const auto seed = static_cast<uint64_t>(by);
  return by == By::kConnectedName ? HashContent(absl::AsciiStrToLower(text), seed)
                                  : HashContent(text, seed);
}

bool IsIndexed(Table table, absl::string_view key) {
  return table != Table::kChecks || absl::StartsWith(key.substr(key.find('\0') + 1), kLeasePrefix);
}

}  // namespace

SecondaryIndex::SecondaryIndex(api::Node& node, state::WatchIndex& watches,
                               const ScanCache::Limits& limits)
    : node_(node), scans_(watches, limits), updating_(node.env.scheduler) {
  for (const Table table : kTables) {
    following_.push_back(watches.Follow(
        table, [=, this](std::vector<std::string> keys) { Note(table, std::move(keys)); },
        [this] { Forget(); }));
  }
}

void SecondaryIndex::Note(Table table, std::vector<std::string> keys) {
  if (state_ == State::kNone) return;
  std::erase_if(keys, [&](const std::string& key) { return !IsIndexed(table, key); });
  if (changed_.size() + keys.size() > kChangesMax) return Forget();
  for (std::string& key : keys) changed_.emplace_back(table, std::move(key));
}

void SecondaryIndex::Forget() {
  state_ = State::kNone;
  changed_.clear();
}

absl::Status SecondaryIndex::Update() {
  KONSUL_RETURN_IF_ERROR(updating_.Lock());
  const fiber::MutexLock lock(updating_);
  if (entries_.size() > 2 * made_ + kChangesMax) Forget();
  if (state_ != State::kComplete) KONSUL_RETURN_IF_ERROR(Make());
  while (changed_.size() > Pace::kRowsPerTurn) {
    KONSUL_RETURN_IF_ERROR(TakeChanges());
    KONSUL_RETURN_IF_ERROR(node_.env.scheduler.YieldInBackground());
  }
  return absl::OkStatus();
}

absl::Status SecondaryIndex::Make() {
  while (!entries_.empty()) {
    const bool all = entries_.size() <= Pace::kRowsPerTurn;
    entries_.erase(entries_.begin(),
                   all ? entries_.end() : std::next(entries_.begin(), Pace::kRowsPerTurn));
    KONSUL_RETURN_IF_ERROR(node_.env.scheduler.YieldInBackground());
  }
  state_ = State::kBeingMade;  // from these tables on, changes are noted
  const api::FrozenTables tables(node_.long_reads, node_.store);
  absl::Status status;
  for (const Table table : kTables) {
    tables.Scan(table, "", [&](absl::string_view key, absl::string_view value) {
      if (IsIndexed(table, key)) status = Add(table, key, value);
      return status.ok();
    });
    if (status.ok()) status = tables.status();
    if (!status.ok()) break;
  }
  made_ = entries_.size();
  if (!status.ok()) {
    Forget();
  } else if (state_ == State::kBeingMade) {
    state_ = State::kComplete;
  }
  return status;
}

absl::Status SecondaryIndex::TakeChanges() {
  const auto tables = node_.store.Read();
  for (size_t i = 0; i < Pace::kRowsPerTurn && !changed_.empty(); ++i) {
    const auto& [table, key] = changed_.back();
    if (const auto value = tables->Get(table, key)) {
      KONSUL_RETURN_IF_ERROR(Add(table, key, *value));
    }
    changed_.pop_back();
  }
  return absl::OkStatus();
}

absl::Status SecondaryIndex::Add(Table table, absl::string_view key, absl::string_view value) {
  if (table == Table::kNodes) {
    KONSUL_ASSIGN_OR_RETURN(const Node node, record::Decode<Node>(value));
    Add(By::kNodeAddress, node.address, key);
  } else if (table == Table::kChecks) {
    KONSUL_ASSIGN_OR_RETURN(const Check lease, record::Decode<Check>(value));
    Add(By::kLeasedId, Kept(lease.notes.data(), lease.notes.size()).TextOf("instanceId"), key);
  } else {
    KONSUL_ASSIGN_OR_RETURN(const Service service, record::Decode<Service>(value));
    Add(By::kServiceAddress, service.address, key);
    Add(By::kConnectedName, ConnectedName(service), key);
    Add(By::kKind, service.kind, key);
  }
  return absl::OkStatus();
}

void SecondaryIndex::Add(By by, absl::string_view text, absl::string_view key) {
  if (!text.empty()) entries_.emplace(HashOf(by, text), key);
}

std::optional<SecondaryIndex::Keys> SecondaryIndex::Find(By by, absl::string_view text) {
  const bool known = state_ == State::kComplete && changed_.size() <= Pace::kRowsPerTurn;
  if (!known || text.empty() || !TakeChanges().ok()) return std::nullopt;
  const uint64_t hash = HashOf(by, text);
  Keys keys;
  for (auto it = entries_.lower_bound({hash, ""}); it != entries_.end() && it->first == hash;
       ++it) {
    if (keys.size() == kFoundMax) return std::nullopt;
    keys.push_back(it->second);
  }
  return keys;
}

absl::StatusOr<std::unique_ptr<api::FrozenTables>> FreezeAndFind(
    api::Call& call, By by, absl::string_view text, std::optional<SecondaryIndex::Keys>& keys,
    api::Query query) {
  SecondaryIndex* const index = call.node.Find<SecondaryIndex>();
  if (index == nullptr || text.empty()) return api::Freeze(call, query);
  KONSUL_RETURN_IF_ERROR(index->Update());
  return api::Freeze(call, [&](const state::ReadTxn& txn, state::WatchSet& watches) {
    keys = index->Find(by, text);
    return query(txn, watches);
  });
}

}  // namespace konsul::catalog
