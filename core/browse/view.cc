#include "core/browse/view.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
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

absl::string_view IdOf(absl::string_view key) { return key.substr(NodeOf(key).size() + 1); }

// Of a sidecar and an instance of its service on the same node.
bool Serves(const Model::Instance& sidecar, absl::string_view key) {
  return sidecar.proxied_id.empty() || absl::EqualsIgnoreCase(sidecar.proxied_id, IdOf(key));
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
  tables_ = std::make_unique<api::FrozenTables>(call_.node.long_reads, call_.node.store,
                                                &call_.node.replies);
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

absl::StatusOr<const Rollup*> View::RollupOf(Model::Service& service) {
  if (!all_nodes_ && audience_ == Model::kAllNodes) KONSUL_RETURN_IF_ERROR(MarkVisibleNodes());
  return model_->RollupOf(*tables_, service, audience_);
}

absl::Status View::FoldSidecars(const Names& names) {
  for (auto& [key, proxy] : model_->services) {
    KONSUL_RETURN_IF_ERROR(tables_->Work(kEntryWork * proxy.labels.size()));
    const bool wanted = absl::c_any_of(proxy.labels, [&](const auto& entry) {
      const std::string& proxied = entry.first.proxied;
      return !proxied.empty() && (names.empty() || names.contains(state::ServiceNameKey(proxied)));
    });
    if (!wanted || !SeesService(key)) continue;
    KONSUL_ASSIGN_OR_RETURN(const Rollup* rollup, RollupOf(proxy));
    const uint64_t sidecars = rollup->instances();
    if (sidecars == 0) continue;
    const std::string& proxied = rollup->last->proxied;
    const bool alike = absl::c_all_of(rollup->labels, [&](const Labels* labels) {
      return absl::EqualsIgnoreCase(labels->proxied, proxied);
    });
    const auto service = model_->services.find(state::ServiceNameKey(proxied));
    if (!alike || service == model_->services.end() || !SeesService(service->first)) continue;
    KONSUL_ASSIGN_OR_RETURN(const Rollup* target, RollupOf(service->second));
    // A proxy that is folded into another proxy would be skipped with it.
    if (target->instances() == 0 || !target->last->proxied.empty()) continue;
    Folded& into = folded_[service->first];
    into.proxies.push_back(&proxy);
    into.sidecars += sidecars;
    KONSUL_ASSIGN_OR_RETURN(const bool complete, Fold(proxy, service->second, into));
    if (complete) skipped_.insert(key);
  }
  return absl::OkStatus();
}

absl::StatusOr<bool> View::Fold(const Model::Service& proxy, const Model::Service& service,
                                Folded& into) {
  bool complete = true;
  for (const auto& [key, sidecar] : proxy.unhealthy) {
    KONSUL_RETURN_IF_ERROR(tables_->Work(kEntryWork));
    if (!SeesNode(NodeOf(key))) continue;
    const Status status = sidecar->health().status;
    const auto& all = service.instances;
    const auto first = all.lower_bound(state::ServiceKey(NodeOf(key), sidecar->proxied_id));
    auto it = first;
    for (; it != all.end() && it->second->node == sidecar->node && Serves(*sidecar, it->first);
         ++it) {
      KONSUL_RETURN_IF_ERROR(tables_->Work(kEntryWork));
      if (status < FoldedHealth(it->first, *it->second).status) into.worsened[it->first] = status;
    }
    complete = complete && it != first;
  }
  return complete;
}

Health View::FoldedHealth(absl::string_view key, const Model::Instance& instance) const {
  Health health = instance.health();
  if (const auto folded = folded_.find(instance.service->first); folded != folded_.end()) {
    const auto& worsened = folded->second.worsened;
    if (const auto found = worsened.find(key); found != worsened.end())
      health.status = found->second;
  }
  return health;
}

absl::StatusOr<std::string> View::SidecarOf(absl::string_view key) {
  const Model::Instance& instance = model_->instances.find(key)->second;
  const auto folded = folded_.find(instance.service->first);
  if (folded == folded_.end()) return "";
  std::optional<std::pair<Status, absl::string_view>> worst;
  for (const Model::Service* proxy : folded->second.proxies) {
    KONSUL_RETURN_IF_ERROR(tables_->Work(kEntryWork));
    for (auto it = proxy->instances.lower_bound(state::NodePrefix(NodeOf(key)));
         it != proxy->instances.end() && it->second->node == instance.node; ++it) {
      KONSUL_RETURN_IF_ERROR(tables_->Work(kEntryWork));
      const std::pair candidate(it->second->health().status, it->first);
      if (Serves(*it->second, key) && (!worst || candidate < *worst)) worst = candidate;
    }
  }
  return worst ? std::string(worst->second) : "";
}

absl::Status View::Visit(Model::Map<Model::Service>::value_type& entry, VisitService visit) {
  auto& [key, service] = entry;
  if (!SeesService(key)) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(const Rollup* rollup, RollupOf(service));
  if (rollup->instances() == 0) return absl::OkStatus();
  const auto folded = folded_.find(key);
  if (folded == folded_.end()) return visit(key, *rollup);
  Rollup combined = *rollup;
  combined.sidecars = folded->second.sidecars;
  for (const auto& [instance, status] : folded->second.worsened) {
    KONSUL_RETURN_IF_ERROR(tables_->Work(kEntryWork));
    --combined.counts[static_cast<size_t>(service.instances.at(instance)->health().status)];
    ++combined.counts[static_cast<size_t>(status)];
  }
  return visit(key, combined);
}

absl::Status View::Services(VisitService visit) {
  for (auto& entry : model_->services) {
    KONSUL_RETURN_IF_ERROR(tables_->Work(kEntryWork));
    if (!skipped_.contains(entry.first)) KONSUL_RETURN_IF_ERROR(Visit(entry, visit));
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
        (id.empty() || absl::EqualsIgnoreCase(IdOf(key), id))) {
      selection.Offer(key, FoldedHealth(key, instance));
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
    if (node.empty() && id.empty() && all_nodes_ && !has_sidecars()) {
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
