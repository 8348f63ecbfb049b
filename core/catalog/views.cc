#include "core/catalog/views.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/api/segments.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/catalog/access.h"
#include "core/catalog/instances.h"
#include "core/catalog/reader.h"
#include "core/client/journal.h"
#include "core/client/protocol.h"
#include "core/fiber/continuation.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::catalog {
namespace {

using state::Table;

// Memory besides the keys.
constexpr size_t kServiceBytes = 1024, kSelectionBytes = 256, kKeyBytes = 128;
// While half of the memory is in use, busy services get shorter journals instead of evicting quiet
// ones.
constexpr size_t kShortJournal = 64;
constexpr size_t kBatchBytes = 16 << 10;
constexpr size_t kChangesPerSlice = 2048;

absl::StatusOr<Index> IndexOf(const state::ReadTxn& txn, absl::string_view service) {
  state::WatchSet unwatched(false);
  return WatchHealth(txn, unwatched, service);
}

// `key` is a row of kServiceNames.
absl::StatusOr<Instance> ReadInstance(const state::ReadTxn& txn, absl::string_view key) {
  KONSUL_ASSIGN_OR_RETURN(auto service,
                          state::FindRow<Service>(txn, key.substr(key.find('\0') + 1)));
  if (!service) return absl::DataLossError("an instance is missing");
  KONSUL_ASSIGN_OR_RETURN(auto node, FindNode(txn, service->node));
  if (!node) return absl::DataLossError("the node of a service is missing");
  return WithChecks(txn, *std::move(node), *std::move(service));
}

}  // namespace

absl::StatusOr<Version> Version::Read(const api::Call& call, const api::FrozenTables& tables,
                                      absl::string_view service, absl::string_view filter) {
  const std::string restored(tables.Get(Table::kMeta, state::kMetaRestored).value_or(""));
  const absl::StatusOr<Index> index = IndexOf(tables, service);
  KONSUL_RETURN_IF_ERROR(tables.status());
  KONSUL_RETURN_IF_ERROR(index.status());
  const std::string name = state::ServiceNameKey(service);
  const std::string rights =
      call.caller.filter() == nullptr ? "" : "+" + call.caller.identity->fingerprint;
  Version version{.scope = ToHex(call.node.cluster.Stats().cluster.value), .index = *index};
  for (const absl::string_view part :
       {absl::string_view(restored), absl::string_view(name), absl::string_view(rights), filter}) {
    absl::StrAppend(&version.scope, " ", part.size(), ":", part);
  }
  if (api::IsRestricted(call.caller)) {
    absl::StrAppend(&version.scope, " ", api::SegmentFingerprint(call.caller));
  }
  // A cursor is void in another namespace, and in a recreated one.
  if (call.node.scope != 0) absl::StrAppend(&version.scope, " ", call.node.scope);
  return version;
}

std::vector<std::string> Selection::Sample(size_t count, env::Random random) const {
  if (count >= keys_.size()) return keys_;
  // Floyd's algorithm: every subset is equally likely.
  std::set<size_t> chosen;
  for (size_t last = keys_.size() - count; last < keys_.size(); ++last) {
    if (!chosen.insert(random.Below(last + 1)).second) chosen.insert(last);
  }
  std::vector<std::string> sample;
  for (const size_t position : chosen) sample.push_back(keys_[position]);
  return sample;
}

void Selection::Set(const std::string& key, State state) {
  const size_t before = keys_.size() + hidden_.size();
  if (state == State::kMatches || positions_.contains(key)) journal_.Note(key);
  if (state == State::kHidden) {
    hidden_.insert(key);
  } else {
    hidden_.erase(key);
  }
  if (state == State::kMatches) {
    if (positions_.try_emplace(key, keys_.size()).second) keys_.push_back(key);
  } else if (const auto found = positions_.find(key); found != positions_.end()) {
    const size_t position = found->second;
    std::swap(keys_[position], keys_.back());
    positions_.at(keys_[position]) = position;
    positions_.erase(found);
    keys_.pop_back();
  }
  KONSUL_CHECK(keys_.size() == positions_.size());
  KONSUL_CHECK(positions_.contains(key) == (state == State::kMatches));
  const size_t each = kKeyBytes + 2 * key.size();
  bytes_ = bytes_ + (keys_.size() + hidden_.size()) * each - before * each;
}

void Selection::Reach(Index index) {
  KONSUL_CHECK(index >= index_, "a selection goes back");
  index_ = index;
  journal_.Mark(ToString(index));
  journal_.Trim(std::clamp(keys_.size(), kShortJournal, subscription::kChangesMax));
}

struct Views::Entry {
  std::string name;
  subscription::Journal journal;
  std::map<std::string, std::shared_ptr<Selection>> selections;  // by scope
  size_t bytes = 0;
  std::optional<std::list<Entry*>::iterator> place;  // nothing: evicted
};

Views::Views(api::Node& node, const Options& options)
    : node_(node), options_(options), fibers_(node.env.scheduler) {}

Views::~Views() {
  fibers_.Cancel();
  fibers_.Join();
}

std::shared_ptr<Views::Entry> Views::Followed(absl::string_view service) {
  if (!CatchUp()) return nullptr;
  const std::string name = state::ServiceNameKey(service);
  if (name.empty() || name.size() > state::TableStore::kMaxKeySize) return nullptr;
  const auto txn = node_.store.Read();
  const absl::StatusOr<Index> index = IndexOf(*txn, name);
  // Made-up names must not evict real ones.
  if (!index.ok() || !txn->Get(Table::kServiceChanges, name)) return nullptr;
  std::shared_ptr<Entry>& slot = services_[name];
  if (slot == nullptr) {
    slot = std::make_shared<Entry>();
    slot->name = name;
    slot->place = used_.insert(used_.end(), slot.get());
  }
  const std::shared_ptr<Entry> entry = slot;
  used_.splice(used_.end(), used_, *entry->place);
  entry->journal.Mark(ToString(*index));
  Resize(*entry);
  if (reader_ == nullptr) Watch();
  return entry;
}

bool Views::CatchUp() {
  const state::ChangeLog& log = node_.streams.changes;
  if (reader_ == nullptr || (!reader_->TooLate() && reader_->position() >= log.end())) return true;
  reader_->StopWaiting();
  using Found = state::ChangeReader::Found;
  state::ChangeReader::Batch batch;
  size_t read = 0;
  for (Found found; (found = reader_->Next(kBatchBytes, batch)) != Found::kNothing;) {
    if (found == Found::kTooLate) {
      while (!used_.empty()) Evict(*used_.front());
      reader_ = std::make_unique<state::ChangeReader>(node_.streams.changes, Table::kServiceNames,
                                                      state::DistinctPrefixes({}), log.end());
      return true;
    }
    for (const state::ChangeReader::Change& change : batch.changes) {
      const absl::string_view key = change.change->key;
      const auto followed = services_.find(key.substr(0, key.find('\0')));
      if (followed == services_.end()) continue;
      followed->second->journal.Note(key);
      Resize(*followed->second);
    }
    read += batch.changes.size();
    if (read >= kChangesPerSlice) return false;
  }
  return true;
}

void Views::Watch() {
  while (!CatchUp() && node_.env.scheduler.YieldInBackground().ok()) {
  }
  reader_.reset();
  if (services_.empty() || node_.env.scheduler.cancelled()) {
    while (!used_.empty()) Evict(*used_.front());
    return;
  }
  state::ChangeLog& log = node_.streams.changes;
  reader_ = std::make_unique<state::ChangeReader>(log, Table::kServiceNames,
                                                  state::DistinctPrefixes({}), log.end());
  auto changed = std::make_unique<fiber::Continuation>(node_.env.scheduler);
  reader_->Wait(*changed);
  fibers_.Park(std::move(changed), "service-views", Instant::Never(), [this] { Watch(); });
}

std::optional<std::set<std::string>> Views::ChangedSince(absl::string_view service, Index index) {
  const std::shared_ptr<Entry> entry = Followed(service);
  return entry == nullptr ? std::nullopt : entry->journal.Since(ToString(index));
}

absl::StatusOr<std::shared_ptr<const Selection>> Views::Select(const api::Caller& caller,
                                                               const api::FrozenTables& tables,
                                                               absl::string_view service,
                                                               const Version& version,
                                                               Predicate matches) {
  using State = Selection::State;
  const std::shared_ptr<Entry> entry = Followed(service);
  if (entry == nullptr) return nullptr;
  // Of a row that exists.
  const auto state_of = [&](absl::string_view key) -> absl::StatusOr<State> {
    if (caller.filter() != nullptr && !*IsNameRowVisible(*caller.filter(), key, "")) {
      return State::kHidden;
    }
    const absl::StatusOr<Instance> instance = ReadInstance(tables, key);
    KONSUL_RETURN_IF_ERROR(tables.status());
    KONSUL_RETURN_IF_ERROR(instance.status());
    return matches(*instance) ? State::kMatches : State::kAbsent;
  };
  const auto found = entry->selections.find(version.scope);
  std::shared_ptr<Selection> selection = found == entry->selections.end() ? nullptr : found->second;
  if (selection != nullptr && selection->index_ < version.index) {
    const Index base = selection->index_;
    const auto changed = entry->journal.Since(ToString(base));
    std::map<std::string, State> states;
    for (const std::string& key : changed.value_or(std::set<std::string>())) {
      if (!tables.Get(Table::kServiceNames, key)) {
        states[key] = State::kAbsent;
      } else {
        KONSUL_ASSIGN_OR_RETURN(states[key], state_of(key));
      }
    }
    KONSUL_RETURN_IF_ERROR(tables.status());
    // Another request may have updated it while this one was suspended.
    if (changed && selection->index_ >= base && selection->index_ < version.index) {
      for (const auto& [key, state] : states) selection->Set(key, state);
      selection->Reach(version.index);
    }
  }
  if (selection == nullptr || selection->index_ != version.index) {
    selection = std::make_shared<Selection>();
    absl::StatusOr<State> state = State::kAbsent;
    tables.ScanPrefix(Table::kServiceNames, state::ServiceNamePrefix(service),
                      [&](absl::string_view key, absl::string_view) {
                        state = state_of(key);
                        if (state.ok()) selection->Set(std::string(key), *state);
                        return state.ok();
                      });
    KONSUL_RETURN_IF_ERROR(tables.status());
    KONSUL_RETURN_IF_ERROR(state.status());
    selection->Reach(version.index);
  }
  KONSUL_CHECK(selection->index_ == version.index);
  Keep(*entry, version.scope, selection);
  return selection;
}

void Views::Keep(Entry& entry, const std::string& scope, std::shared_ptr<Selection> selection) {
  std::shared_ptr<Selection>& slot = entry.selections[scope];
  if (slot == nullptr || slot->index_ < selection->index_) slot = std::move(selection);
  slot->used_ = ++uses_;
  if (entry.selections.size() > options_.selections_max) {
    entry.selections.erase(std::min_element(
        entry.selections.begin(), entry.selections.end(),
        [](const auto& a, const auto& b) { return a.second->used_ < b.second->used_; }));
  }
  Resize(entry);
}

void Views::Resize(Entry& entry) {
  if (!entry.place) return;
  entry.journal.Trim(bytes_ > options_.bytes_max / 2 ? kShortJournal : subscription::kChangesMax);
  bytes_ -= entry.bytes;
  entry.bytes = kServiceBytes + entry.journal.bytes();
  for (const auto& [scope, selection] : entry.selections) {
    entry.bytes += kSelectionBytes + scope.size() + selection->bytes_ + selection->journal_.bytes();
  }
  bytes_ += entry.bytes;
  while (bytes_ > options_.bytes_max || services_.size() > options_.services_max) {
    Evict(*used_.front());
  }
}

void Views::Evict(Entry& entry) {
  KONSUL_CHECK(entry.place.has_value() && bytes_ >= entry.bytes);
  bytes_ -= entry.bytes;
  used_.erase(*std::exchange(entry.place, std::nullopt));
  services_.erase(services_.find(entry.name));
  KONSUL_CHECK(used_.size() == services_.size() && (!used_.empty() || bytes_ == 0));
}

}  // namespace konsul::catalog
