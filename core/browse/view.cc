#include "core/browse/view.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"
#include "core/catalog/scans.h"
#include "core/state/keys.h"

namespace konsul::browse {
namespace {

using api::Resource;
using state::Table;

Health HealthOf(const Model::Node& node) { return node.health; }
Health HealthOf(const Model::Node* node) { return node->health; }
Health HealthOf(const Model::Instance* instance) { return instance->health(); }

// Visits the unhealthy entries, and no more of the others than the page may need.
template <typename All, typename Unhealthy>
absl::Status OfferPage(const api::FrozenTables& tables, const All& all, const Unhealthy& unhealthy,
                       Selection& selection) {
  const bool separate = selection.SeparatesPassing();
  for (auto it = unhealthy.begin(); separate && it != unhealthy.end(); ++it) {
    KONSUL_RETURN_IF_ERROR(tables.Work(kEntryWork));
    selection.Offer(it->first, HealthOf(it->second));
  }
  const std::optional<absl::string_view> from = selection.PassingFrom();
  if (!from) return absl::OkStatus();
  for (auto it = all.lower_bound(*from); it != all.end() && !selection.HasEnoughPassing(); ++it) {
    KONSUL_RETURN_IF_ERROR(tables.Work(kEntryWork));
    const Health health = HealthOf(it->second);
    if (!separate || health.status == Status::kPassing) selection.Offer(it->first, health);
  }
  return absl::OkStatus();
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
  summaries_ = node.Find<Summaries>();
  if (summaries_ == nullptr) summaries_ = &uncached_.emplace(node);
  model_ = &summaries_->model_;
  const absl::Status locked = summaries_->mutex_.Lock(node.ReadDeadline());
  if (absl::IsDeadlineExceeded(locked)) {
    return absl::ResourceExhaustedError("Too many /v1/browse requests on this server; try again");
  }
  KONSUL_RETURN_IF_ERROR(locked);
  lock_.emplace(summaries_->mutex_);
  all_services_ = catalog::ReadsAll(call_.caller, Resource::kService);
  all_nodes_ = catalog::ReadsAll(call_.caller, Resource::kNode);
  return Refresh(query);
}

absl::Status View::Refresh(api::Query query) {
  // Nothing suspends between these statements, so the changes lead exactly to the tables.
  tables_ = std::make_unique<api::FrozenTables>(call_.node.long_reads, call_.node.store);
  KONSUL_RETURN_IF_ERROR(summaries_->Update(*tables_));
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

absl::StatusOr<Counts> View::CountNodes() {
  if (all_nodes_) return model_->node_counts;
  Counts counts = {};
  for (const auto& [key, node] : model_->nodes) {
    KONSUL_RETURN_IF_ERROR(tables_->Work(kEntryWork));
    counts[static_cast<size_t>(node.health.status)] += SeesNode(key);
  }
  return counts;
}

absl::Status View::Nodes(const Names& names, Selection& selection) {
  if (!all_nodes_) {
    for (const auto& [key, node] : model_->nodes) {
      KONSUL_RETURN_IF_ERROR(tables_->Work(kEntryWork));
      if (SeesNode(key) && (names.empty() || names.contains(key)))
        selection.Offer(key, node.health);
    }
    return absl::OkStatus();
  }
  if (names.empty()) return OfferPage(*tables_, model_->nodes, model_->unhealthy_nodes, selection);
  for (const std::string& key : names) {
    KONSUL_RETURN_IF_ERROR(tables_->Work(kEntryWork));
    const auto node = model_->nodes.find(key);
    if (node != model_->nodes.end()) selection.Offer(key, node->second.health);
  }
  return absl::OkStatus();
}

absl::Status View::Instances(absl::string_view service, absl::string_view node,
                             absl::string_view id, Selection& selection) {
  const std::string prefix = node.empty() ? "" : state::NodePrefix(node);
  const auto offer = [&](absl::string_view key, const Model::Instance& instance) {
    if (SeesService(instance.service->first) && SeesNode(NodeOf(key)) &&
        (id.empty() || absl::EqualsIgnoreCase(key.substr(NodeOf(key).size() + 1), id))) {
      selection.Offer(key, instance.health());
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
    if (node.empty() && id.empty() && all_nodes_) {
      return SeesService(entry->first)
                 ? OfferPage(*tables_, all, entry->second.unhealthy, selection)
                 : absl::OkStatus();
    }
    for (auto it = all.lower_bound(prefix); it != all.end() && absl::StartsWith(it->first, prefix);
         ++it) {
      KONSUL_RETURN_IF_ERROR(offer(it->first, *it->second));
    }
  }
  return absl::OkStatus();
}

}  // namespace konsul::browse
