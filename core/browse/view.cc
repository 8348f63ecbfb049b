#include "core/browse/view.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"
#include "core/state/keys.h"

namespace konsul::browse {
namespace {

using api::Resource;
using state::Table;

bool ReadsAll(const api::Caller& caller, Resource resource) {
  return caller.filter() == nullptr ||
         caller.filter()->DecidePrefix(resource, "", api::Access::kRead).allowed;
}

}  // namespace

absl::StatusOr<Index> WatchCatalog(const state::ReadTxn& txn, state::WatchSet& watches) {
  return catalog::WatchTables(txn, watches, {Table::kNodes, Table::kServices, Table::kChecks});
}

absl::Status View::Open(api::Query query) {
  api::Node& node = call_.node;
  // These tables are dropped before waiting for the mutex: its holder may need their long read
  // slot.
  KONSUL_RETURN_IF_ERROR(api::Freeze(call_, query).status());
  summaries_ = node.summaries != nullptr ? node.summaries : &uncached_.emplace(node);
  model_ = &summaries_->model_;
  const absl::Status locked = summaries_->mutex_.Lock(node.ReadDeadline());
  if (absl::IsDeadlineExceeded(locked)) {
    return absl::ResourceExhaustedError("Too many /v1/browse requests on this server; try again");
  }
  KONSUL_RETURN_IF_ERROR(locked);
  lock_.emplace(summaries_->mutex_);
  all_services_ = ReadsAll(call_.caller, Resource::kService);
  all_nodes_ = ReadsAll(call_.caller, Resource::kNode);
  return Refresh(query);
}

absl::Status View::Refresh(api::Query query) {
  // Nothing suspends between these three statements, so the changes lead exactly to the tables.
  tables_ = std::make_unique<api::FrozenTables>(call_.node.long_reads, call_.node.store);
  const std::vector<Model::Change> changes = std::exchange(summaries_->changes_, {});
  const bool loaded = std::exchange(summaries_->loaded_, true);
  const absl::Status status = loaded ? model_->Update(*tables_, changes) : model_->Load(*tables_);
  if (!status.ok()) {
    summaries_->Invalidate();
    return status;
  }
  // The tables may have advanced while this request waited for the mutex.
  state::WatchSet unwatched(false);
  KONSUL_ASSIGN_OR_RETURN(call_.data_index, query(*tables_, unwatched));
  call_.meta->index = std::max(call_.meta->index, call_.data_index);
  return tables_->status();
}

bool View::SeesService(absl::string_view name) const {
  return all_services_ || call_.caller.Sees(Resource::kService, name);
}

bool View::SeesNode(absl::string_view name) const {
  return all_nodes_ || call_.caller.Sees(Resource::kNode, name);
}

absl::Status View::MarkVisibleNodes() {
  for (auto& [key, node] : model_->nodes) {
    KONSUL_RETURN_IF_ERROR(tables_->Work(kEntryWork));
    node.visible = SeesNode(key);
  }
  audience_ = model_->AudienceOf(call_.caller.identity->fingerprint);
  return absl::OkStatus();
}

absl::Status View::Visit(Model::Map<Model::Service>::value_type& entry, VisitService visit) {
  auto& [key, service] = entry;
  if (!SeesService(key)) return absl::OkStatus();
  if (!all_nodes_ && audience_ == Model::kAllNodes) KONSUL_RETURN_IF_ERROR(MarkVisibleNodes());
  KONSUL_ASSIGN_OR_RETURN(const Rollup* rollup, model_->RollupOf(*tables_, service, audience_));
  return rollup->instances() > 0 ? visit(key, *rollup) : absl::OkStatus();
}

absl::Status View::Services(VisitService visit) {
  for (auto& entry : model_->services) {
    KONSUL_RETURN_IF_ERROR(tables_->Work(kEntryWork));
    KONSUL_RETURN_IF_ERROR(Visit(entry, visit));
  }
  return absl::OkStatus();
}

absl::Status View::Service(absl::string_view name, VisitService visit) {
  KONSUL_RETURN_IF_ERROR(tables_->Work(api::LongReads::kRowBytes));
  const auto entry = model_->services.find(state::ServiceNameKey(name));
  return entry == model_->services.end() ? absl::OkStatus() : Visit(*entry, visit);
}

absl::Status View::Nodes(VisitEntry visit) {
  for (const auto& [key, node] : model_->nodes) {
    KONSUL_RETURN_IF_ERROR(tables_->Work(kEntryWork));
    if (SeesNode(key)) visit(key, node.health);
  }
  return absl::OkStatus();
}

absl::Status View::Instances(absl::string_view service, absl::string_view node, VisitEntry visit) {
  const std::string prefix = node.empty() ? "" : state::NodePrefix(node);
  const auto offer = [&](absl::string_view key, const Model::Instance& instance) {
    if (SeesService(instance.service->first) && SeesNode(NodeOf(key))) {
      visit(key, instance.health());
    }
    return tables_->Work(kEntryWork);
  };
  if (service.empty()) {
    const auto& all = model_->instances;
    for (auto it = all.lower_bound(prefix); it != all.end() && absl::StartsWith(it->first, prefix);
         ++it) {
      KONSUL_RETURN_IF_ERROR(offer(it->first, it->second));
    }
  } else if (const auto entry = model_->services.find(state::ServiceNameKey(service));
             entry != model_->services.end()) {
    const auto& all = entry->second.instances;
    for (auto it = all.lower_bound(prefix); it != all.end() && absl::StartsWith(it->first, prefix);
         ++it) {
      KONSUL_RETURN_IF_ERROR(offer(it->first, *it->second));
    }
  }
  return absl::OkStatus();
}

}  // namespace konsul::browse
