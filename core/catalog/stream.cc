#include "core/catalog/stream.h"

#include <algorithm>
#include <utility>

#include "absl/memory/memory.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "core/api/long_reads.h"
#include "core/api/segments.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/catalog/access.h"
#include "core/catalog/reader.h"
#include "core/record/json.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::catalog {
namespace {

using Found = state::ChangeReader::Found;
using state::Table;

// Changes that are looked at before others have their turn.
constexpr size_t kChangesInARow = 256;

std::vector<std::string> PrefixesOf(const std::vector<std::string>& names) {
  std::vector<std::string> prefixes;
  for (const std::string& name : names) prefixes.push_back(state::ServiceNamePrefix(name));
  return state::DistinctPrefixes(std::move(prefixes));
}

// "web/node-1/web-1": the parts of a key in kServiceNames.
std::string NameOf(absl::string_view key) {
  return absl::StrReplaceAll(key, {{"%", "%25"}, {"/", "%2F"}, {absl::string_view("\0", 1), "/"}});
}

}  // namespace

absl::StatusOr<std::unique_ptr<ServiceStream>> ServiceStream::Open(api::Node& node,
                                                                   Request request) {
  const api::Streams& shared = node.streams;
  KONSUL_RETURN_IF_ERROR(shared.Check(request.names.size()));
  auto stream = absl::WrapUnique(new ServiceStream(node, std::move(request)));
  if (stream->reader_ != nullptr && stream->told_ <= shared.changes.end()) return stream;
  const server::Consistency consistency = stream->request_.consistency;
  KONSUL_RETURN_IF_ERROR(node.consensus.ReadBarrier(consistency, node.ReadDeadline()).status());
  // Who has seen an index that the whole cluster has not reached has seen another history of it.
  const bool whole_cluster = consistency != server::Consistency::kStale;
  if (whole_cluster && stream->told_ > shared.changes.end()) stream->reader_.reset();
  return stream;
}

ServiceStream::ServiceStream(api::Node& node, Request request)
    : shared_(node.streams),
      store_(node.store),
      name_space_(api::ShownNamespace(node)),
      request_(std::move(request)),
      prefixes_(PrefixesOf(request_.names)),
      alive_at_(shared_.env.After(shared_.options.progress_interval)) {
  shared_.CountStream(1);
  if (!request_.after) return;
  Follow(*request_.after);
  told_ = *request_.after;
}

ServiceStream::~ServiceStream() {
  LeaveTables();
  KONSUL_CHECK(shared_.open > 0);
  shared_.CountStream(-1);
}

void ServiceStream::Follow(Index after) {
  reader_ = std::make_unique<state::ChangeReader>(shared_.changes, Table::kServiceNames, prefixes_,
                                                  after);
}

bool ServiceStream::Shows(absl::string_view key) const {
  return request_.identity == nullptr || *IsNameRowVisible(request_.identity->authorizer, key, "");
}

void ServiceStream::LeaveTables() {
  tables_.reset();
  if (!std::exchange(counted_, false)) return;
  KONSUL_CHECK(shared_.states > 0);
  shared_.CountState(-1);
  shared_.state_ended.WakeOne();
}

absl::StatusOr<std::optional<api::Event>> ServiceStream::Next() {
  if (reader_ != nullptr) reader_->StopWaiting();
  queues_ = false;
  if (tables_ == nullptr) {
    KONSUL_RETURN_IF_ERROR(Gather());
    whole_ = reader_ == nullptr;
    if (!whole_ && changed_.empty()) return Quiet();
    tables_ = store_.Freeze();
    from_.clear();
    if (whole_) {
      // No command is at index 1, so nobody misses anything; and 0 says in a request that there is
      // none.
      index_ = std::max(shared_.changes.end(), Index(1));
      Follow(index_);
      sent_.clear();
    }
  }
  KONSUL_ASSIGN_OR_RETURN(std::optional<api::Event> event, Tell());
  if (!event) return Quiet();
  alive_at_ = shared_.env.After(shared_.options.progress_interval);
  return event;
}

absl::Status ServiceStream::Gather() {
  size_t looked = 0;
  while (reader_ != nullptr) {
    state::ChangeReader::Batch batch;
    const Found found = reader_->NextCoalesced(shared_.options.piece_bytes, batch);
    if (found == Found::kNothing) return absl::OkStatus();
    for (const state::ChangeReader::Change& change : batch.changes) {
      const std::string& key = change.change->key;
      const bool hidden = request_.restricted && !sent_.contains(HashContent(key)) &&
                          !store_.Read()->Get(Table::kServiceNames, key);
      if (!hidden && Shows(key)) changed_.insert(key);
    }
    if (found == Found::kChanges) index_ = batch.index;
    if (found == Found::kTooLate || changed_.size() > kChangedMax) {
      reader_.reset();
      changed_.clear();
      return absl::OkStatus();
    }
    looked += batch.changes.size();
    if (found == Found::kChanges && looked < kChangesInARow) continue;
    looked = 0;
    KONSUL_RETURN_IF_ERROR(shared_.env.scheduler.YieldInBackground());
  }
  return absl::OkStatus();
}

std::optional<std::string> ServiceStream::KeyFrom(const std::string& from) const {
  if (!whole_) {
    const auto it = changed_.lower_bound(from);
    return it == changed_.end() ? std::nullopt : std::optional(*it);
  }
  std::optional<std::string> found;
  for (const std::string& prefix : prefixes_) {
    // All of those have been told.
    if (from > prefix && !absl::StartsWith(from, prefix)) continue;
    // With hidden keys, so that Tell can yield among them.
    api::FilteredTables::Unfiltered(*tables_).Scan(Table::kServiceNames, std::max(from, prefix),
                                                   [&](absl::string_view key, absl::string_view) {
                                                     if (absl::StartsWith(key, prefix))
                                                       found = std::string(key);
                                                     return false;
                                                   });
    if (found) return found;
  }
  return std::nullopt;
}

absl::StatusOr<std::optional<api::Event>> ServiceStream::Tell() {
  record::JsonWriter json(false, name_space_);
  json.BeginObject();
  json.Add("Index", index_);
  json.Key("Instances");
  json.BeginObject();
  std::optional<std::string> key = KeyFrom(from_);
  size_t hidden = 0;  // rows that take time but no space
  do {
    if (!key) break;
    const size_t before = json.size();
    KONSUL_RETURN_IF_ERROR(WriteInstance(*key, json));
    if (request_.restricted ? json.size() == before : !Shows(*key))
      hidden += api::LongReads::kRowBytes;
    key = KeyFrom(*key + '\0');
  } while (json.size() + hidden < shared_.options.piece_bytes);
  json.EndObject();
  if (key && !counted_) {
    if (!shared_.HasRoomForState()) {
      LeaveTables();
      if (whole_) reader_.reset();
      queues_ = true;
      return std::nullopt;
    }
    shared_.CountState(1);
    counted_ = true;
  }
  api::Event event{.name = whole_ ? "state" : "change"};
  if (key) {
    from_ = *std::move(key);
    json.Add("More", true);
  } else {
    LeaveTables();
    changed_.clear();
    event.id = told_ = index_;
  }
  json.EndObject();
  event.data = json.Take();
  return event;
}

absl::Status ServiceStream::WriteInstance(const std::string& key, record::JsonWriter& json) {
  std::optional<Instance> instance;
  if (Shows(key) && tables_->Get(Table::kServiceNames, key)) {
    const std::string row = key.substr(key.find('\0') + 1);
    KONSUL_ASSIGN_OR_RETURN(const auto service, state::FindRow<Service>(*tables_, row));
    if (!service) return absl::DataLossError("an instance is missing");
    KONSUL_ASSIGN_OR_RETURN(const auto node, FindNode(*tables_, service->node));
    if (!node) return absl::DataLossError("the node of a service is missing");
    KONSUL_ASSIGN_OR_RETURN(instance, request_.wanted.Pick(*tables_, *node, *service));
  }
  if (request_.restricted && instance) sent_.insert(HashContent(key));
  if (request_.restricted && !instance) sent_.erase(HashContent(key));
  if (whole_ && !instance) return absl::OkStatus();
  json.Key(NameOf(key));
  instance ? record::WriteJson(*instance, json) : json.Null();
  return absl::OkStatus();
}

std::optional<api::Event> ServiceStream::Quiet() {
  if (shared_.env.clock.Now() < alive_at_) return std::nullopt;
  alive_at_ = shared_.env.After(shared_.options.progress_interval);
  if (queues_ || reader_->position() <= told_) return api::Event();
  told_ = reader_->position();
  record::JsonWriter json(false);
  json.BeginObject();
  json.Add("Index", told_);
  json.EndObject();
  return api::Event{.name = "progress", .data = json.Take(), .id = told_};
}

std::unique_ptr<fiber::Continuation> ServiceStream::Wait() {
  auto continuation = std::make_unique<fiber::Continuation>(shared_.env.scheduler);
  if (queues_) {
    continuation->WaitIn(shared_.state_ended);
  } else {
    reader_->Wait(*continuation);
  }
  return continuation;
}

}  // namespace konsul::catalog
