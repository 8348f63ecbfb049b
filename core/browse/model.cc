#include "core/browse/model.h"

#include <set>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/catalog/dependencies.h"
#include "core/catalog/instances.h"
#include "core/catalog/reader.h"
#include "core/catalog/roles.h"
#include "core/record/codec_impl.h"
#include "core/record/json_reader.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::browse {
namespace {

using api::FrozenTables;
using record::Hidden;
using state::Table;

// The fields of catalog::Service and catalog::Check that the model needs, by their stored slots.
struct ServiceRow {
  absl::string_view name, kind, proxy;
  std::vector<std::string> tags;
  record::Texts meta;

  static constexpr auto Fields() {
    return record::List(Hidden(&ServiceRow::name, 2), Hidden(&ServiceRow::tags, 3),
                        Hidden(&ServiceRow::meta, 6), Hidden(&ServiceRow::kind, 13),
                        Hidden(&ServiceRow::proxy, 14));
  }
};
struct CheckRow {
  absl::string_view id, status, service_id, type;
  std::vector<std::string> service_tags;

  static constexpr Table kTable = Table::kChecks;
  static constexpr auto Fields() {
    return record::List(Hidden(&CheckRow::id, 1), Hidden(&CheckRow::status, 3),
                        Hidden(&CheckRow::service_id, 9), Hidden(&CheckRow::type, 6),
                        Hidden(&CheckRow::service_tags, 11));
  }
};

Role RoleOf(const std::vector<std::string>& tags) {
  const absl::string_view role = catalog::RoleIn(tags);
  if (role == catalog::kPrimaryTag) return Role::kPrimary;
  if (role == catalog::kMultiPrimaryTag) return Role::kMultiPrimary;
  if (role == catalog::kFailedPrimaryTag) return Role::kFailedPrimary;
  return role == catalog::kReplicaTag ? Role::kReplica : Role::kNone;
}

template <typename Check>
Health HealthOf(const Check& check) {
  if (catalog::IsMaintenance(check.id)) return {Status::kCritical, true};
  return {.status = check.status == catalog::kCritical  ? Status::kCritical
                    : check.status == catalog::kWarning ? Status::kWarning
                                                        : Status::kPassing,
          .role = catalog::HasRoles(check.type) ? RoleOf(check.service_tags) : Role::kNone};
}

// Of the instance's own checks, or with an empty id of the node's.
absl::StatusOr<Health> ReadHealth(const FrozenTables& tables, absl::string_view node,
                                  absl::string_view id) {
  Health health;
  KONSUL_RETURN_IF_ERROR(catalog::ScanChecks(tables, node, id, [&](const catalog::Check& check) {
    health = health.With(HealthOf(check));
    return absl::OkStatus();
  }));
  return health;
}

void ReadProxy(absl::string_view proxy, Labels& labels, std::string& proxied_id) {
  const absl::StatusOr<boost::json::value> parsed = record::ParseJson(proxy);
  if (!parsed.ok()) return;
  record::JsonReader reader(*parsed);
  reader.Read("DestinationServiceName", labels.proxied);
  reader.Read("DestinationServiceID", proxied_id);
  const boost::json::array* upstreams = reader.List("Upstreams");
  if (upstreams == nullptr || labels.proxied.empty()) return;
  for (const boost::json::value& each : *upstreams) {
    record::JsonReader upstream(each);
    std::string type, name, datacenter, space, peer;
    upstream.Read("DestinationType", type);
    upstream.Read("DestinationName", name);
    upstream.Read("Datacenter", datacenter);
    upstream.Read("DestinationNamespace", space);
    upstream.Read("DestinationPeer", peer);
    if (type == "prepared_query" || name.empty() || name == "*" || !peer.empty()) continue;
    labels.upstreams.push_back({std::move(name), std::move(datacenter), std::move(space)});
  }
}

absl::Status ScanAll(const FrozenTables& tables, Table table,
                     absl::FunctionRef<absl::Status(absl::string_view, absl::string_view)> visit) {
  absl::Status status;
  tables.Scan(table, "", [&](absl::string_view key, absl::string_view value) {
    status = visit(key, value);
    return status.ok();
  });
  return status.ok() ? tables.status() : status;
}

}  // namespace

absl::Status Model::Clear(absl::FunctionRef<absl::Status(size_t)> work) {
  while (!instances.empty()) {
    KONSUL_RETURN_IF_ERROR(work(api::LongReads::kRowBytes));
    Remove(instances.begin());
  }
  while (!nodes.empty()) {
    KONSUL_RETURN_IF_ERROR(work(kEntryWork));
    Count(*nodes.begin(), false);
    nodes.erase(nodes.begin());
  }
  return absl::OkStatus();
}

absl::Status Model::Load(const FrozenTables& tables) {
  KONSUL_RETURN_IF_ERROR(Clear([&](size_t bytes) { return tables.Work(bytes); }));
  KONSUL_RETURN_IF_ERROR(ScanAll(tables, Table::kNodes, [&](absl::string_view key, auto) {
    Count(*nodes.emplace_hint(nodes.end(), key, Node()), true);
    return absl::OkStatus();
  }));
  KONSUL_RETURN_IF_ERROR(ScanAll(tables, Table::kServices,
                                 [&](auto key, auto row) { return Add(key, row, Health()); }));
  return ScanAll(tables, Table::kChecks, [&](auto key, auto row) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const CheckRow check, record::Decode<CheckRow>(row));
    const Health health = HealthOf(check);
    if (health.status == Status::kPassing && health.role == Role::kNone) return absl::OkStatus();
    if (check.service_id.empty()) {
      const auto node = nodes.find(NodeOf(key));
      if (node != nodes.end()) return SetHealth(tables, node, node->second.health.With(health));
    } else if (const auto instance =
                   instances.find(state::ServiceKey(NodeOf(key), check.service_id));
               instance != instances.end()) {
      Count(*instance, false);
      instance->second.own = instance->second.own.With(health);
      Count(*instance, true);
    }
    return absl::OkStatus();
  });
}

absl::Status Model::Update(const FrozenTables& tables, const std::vector<Change>& changes) {
  // Keys of instances. An empty id stands for the node, which thus precedes its instances.
  std::set<std::string> outdated;
  for (const auto& [table, key] : changes) {
    KONSUL_RETURN_IF_ERROR(tables.Work(api::LongReads::kRowBytes));
    if (table == Table::kNodes) outdated.insert(state::NodePrefix(key));
    if (table == Table::kServices) outdated.insert(key);
    // This names the previous owner of a check that was removed or has moved.
    if (table == Table::kServiceChecks) outdated.insert(key.substr(0, key.rfind('\0')));
    if (table == Table::kChecks) {
      KONSUL_ASSIGN_OR_RETURN(const auto check, state::FindRow<CheckRow>(tables, key));
      if (check) outdated.insert(state::ServiceKey(NodeOf(key), check->service_id));
    }
  }
  for (; !outdated.empty(); outdated.erase(outdated.begin())) {
    const std::string& key = *outdated.begin();
    KONSUL_RETURN_IF_ERROR(key.back() == '\0' ? UpdateNode(tables, NodeOf(key))
                                              : UpdateInstance(tables, key));
  }
  return tables.status();
}

absl::Status Model::UpdateNode(const FrozenTables& tables, absl::string_view key) {
  const bool exists = tables.Get(Table::kNodes, key).has_value();
  KONSUL_ASSIGN_OR_RETURN(const Health health, ReadHealth(tables, key, ""));
  const auto [node, is_new] = nodes.try_emplace(std::string(key));
  if (is_new) Count(*node, true);
  if (exists) return SetHealth(tables, node, health);
  auto next = instances.lower_bound(state::NodePrefix(key));
  while (next != instances.end() && next->second.node == &node->second) {
    KONSUL_RETURN_IF_ERROR(tables.Work(api::LongReads::kRowBytes));
    Remove(next++);
  }
  Count(*node, false);
  nodes.erase(node);
  return absl::OkStatus();
}

absl::Status Model::SetHealth(const FrozenTables& tables, Map<Node>::iterator node, Health health) {
  const Health before = node->second.health;
  if (before.status == health.status && before.maintenance == health.maintenance) {
    return absl::OkStatus();
  }
  Count(*node, false);
  node->second.health = health;
  Count(*node, true);
  for (auto it = instances.lower_bound(state::NodePrefix(node->first));
       it != instances.end() && it->second.node == &node->second; ++it) {
    KONSUL_RETURN_IF_ERROR(tables.Work(api::LongReads::kRowBytes));
    Count(*it, false);
    it->second.of_node = health;
    Count(*it, true);
  }
  return absl::OkStatus();
}

void Model::Count(const Map<Node>::value_type& entry, bool add) {
  const Status status = entry.second.health.status;
  uint64_t& count = node_counts[static_cast<size_t>(status)];
  KONSUL_CHECK(add || count > 0);
  KONSUL_CHECK(unhealthy_nodes.contains(entry.first) == (!add && status != Status::kPassing));
  count = add ? count + 1 : count - 1;
  if (status == Status::kPassing) return;
  if (add) {
    unhealthy_nodes.emplace(entry.first, &entry.second);
  } else {
    unhealthy_nodes.erase(entry.first);
  }
}

void Model::Count(const Map<Instance>::value_type& entry, bool add) {
  const Health health = entry.second.health();
  Service& service = entry.second.service->second;
  service.rollups.clear();
  uint64_t& count = service.counts[static_cast<size_t>(health.status)];
  KONSUL_CHECK(add || count > 0);
  KONSUL_CHECK(!health.maintenance || health.status == Status::kCritical);
  count = add ? count + 1 : count - 1;
  service.primaries.Count(health, add);
  if (health.status == Status::kPassing) return;
  if (add) {
    service.maintenance += health.maintenance;
    service.unhealthy.emplace(entry.first, &entry.second);
  } else {
    service.maintenance -= health.maintenance;
    service.unhealthy.erase(entry.first);
  }
}

absl::Status Model::UpdateInstance(const FrozenTables& tables, absl::string_view key) {
  if (const auto before = instances.find(key); before != instances.end()) Remove(before);
  const absl::string_view node = NodeOf(key);
  KONSUL_ASSIGN_OR_RETURN(const Health own, ReadHealth(tables, node, key.substr(node.size() + 1)));
  const auto row = tables.Get(Table::kServices, key);
  return row ? Add(key, *row, own) : tables.status();
}

absl::Status Model::Add(absl::string_view key, absl::string_view bytes, Health own) {
  KONSUL_ASSIGN_OR_RETURN(ServiceRow row, record::Decode<ServiceRow>(bytes));
  const auto node = nodes.find(NodeOf(key));
  if (node == nodes.end()) return absl::DataLossError("the node of a service is missing");
  Labels labels{std::string(row.name), std::string(row.kind), {}, std::move(row.tags)};
  if (const auto found = row.meta.find(catalog::kDependsOn); found != row.meta.end()) {
    labels.depends_on = std::move(found->second);
  }
  std::string proxied_id;
  if (row.kind == catalog::kConnectProxy) ReadProxy(row.proxy, labels, proxied_id);
  const auto entry = services.try_emplace(state::ServiceNameKey(row.name)).first;
  Service& service = entry->second;
  const auto shared = service.labels.try_emplace(std::move(labels)).first;
  ++shared->second.instances;
  const auto instance = instances.emplace_hint(
      instances.end(), key,
      Instance{&node->second, entry, shared, own, node->second.health, std::move(proxied_id)});
  service.instances.emplace_hint(service.instances.end(), instance->first, &instance->second);
  Count(*instance, true);
  return absl::OkStatus();
}

void Model::Remove(Map<Instance>::iterator entry) {
  const Instance& instance = entry->second;
  Service& service = instance.service->second;
  Count(*entry, false);
  service.instances.erase(entry->first);
  const auto [critical, warning, passing] = service.counts;
  KONSUL_CHECK(critical + warning + passing == service.instances.size());
  KONSUL_CHECK(critical + warning == service.unhealthy.size());
  KONSUL_CHECK(service.maintenance <= critical);
  KONSUL_CHECK(service.primaries.single + service.primaries.multi <= warning + passing);
  if (--instance.labels->second.instances == 0) service.labels.erase(instance.labels);
  KONSUL_CHECK(service.labels.empty() == service.instances.empty());
  if (service.instances.empty()) services.erase(instance.service);
  instances.erase(entry);
}

uint64_t Model::AudienceOf(const std::string& fingerprint) {
  if (const auto known = audiences_.find(fingerprint); known != audiences_.end())
    return known->second;
  if (audiences_.size() == kAudiencesMax) audiences_.clear();
  return audiences_[fingerprint] = ++last_audience_;
}

absl::StatusOr<const Rollup*> Model::RollupOf(const FrozenTables& tables, Service& service,
                                              uint64_t audience) {
  for (const Rollup& cached : service.rollups) {
    if (cached.audience == audience) return &cached;
  }
  Rollup rollup;
  rollup.audience = audience;
  if (audience == kAllNodes) {
    rollup.counts = service.counts;
    rollup.maintenance = service.maintenance;
    rollup.primaries = service.primaries;
    rollup.last = &service.instances.rbegin()->second->labels->first;
    for (const auto& [labels, use] : service.labels) {
      KONSUL_RETURN_IF_ERROR(tables.Work(kEntryWork));
      rollup.labels.push_back(&labels);
    }
  } else {
    ++rollups_;
    for (const auto& [key, instance] : service.instances) {
      KONSUL_RETURN_IF_ERROR(tables.Work(kEntryWork));
      if (!instance->node->visible) continue;
      const Health health = instance->health();
      ++rollup.counts[static_cast<size_t>(health.status)];
      rollup.maintenance += health.maintenance;
      rollup.primaries.Count(health, true);
      auto& [labels, use] = *instance->labels;
      rollup.last = &labels;
      if (std::exchange(use.counted_in, rollups_) != rollups_) rollup.labels.push_back(&labels);
    }
  }
  KONSUL_CHECK(rollup.instances() <= service.instances.size());
  KONSUL_CHECK(rollup.labels.size() <= rollup.instances());
  if (service.rollups.size() > kAudiencesMax) service.rollups.erase(service.rollups.begin());
  return &service.rollups.emplace_back(std::move(rollup));
}

}  // namespace konsul::browse
