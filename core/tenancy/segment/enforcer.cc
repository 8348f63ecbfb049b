#include "core/tenancy/segment/enforcer.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "core/api/runtimes.h"
#include "core/api/segments.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/catalog/history.h"
#include "core/catalog/node.h"
#include "core/catalog/reader.h"
#include "core/catalog/service.h"
#include "core/record/codec_impl.h"
#include "core/state/keys.h"
#include "core/state/meta.h"
#include "core/tenancy/segment/feature.h"
#include "core/tenancy/segment/policy.h"

namespace konsul::segment {
namespace {

using state::Table;

// The fields of catalog::Node, Service and Check that decide about their segments.
struct NodePlace {
  std::string address;
  record::Texts meta;
  static constexpr auto Fields() {
    return record::List(record::Hidden(&NodePlace::address, 2),
                        record::Hidden(&NodePlace::meta, 5));
  }
};
struct ServicePlace {
  record::Texts meta;
  static constexpr auto Fields() { return record::List(record::Hidden(&ServicePlace::meta, 6)); }
};
struct CheckPlace {
  absl::string_view service_id;
  static constexpr auto Fields() {
    return record::List(record::Hidden(&CheckPlace::service_id, 9));
  }
};

absl::string_view Head(absl::string_view key) { return key.substr(0, key.find('\0')); }
absl::string_view Tail(absl::string_view key) { return key.substr(key.find('\0') + 1); }

// Judges the rows of one transaction. A damaged row is hidden.
class Rows {
 public:
  Rows(const Policy& policy, const std::set<std::string>& discovered, const state::ReadTxn& all)
      : policy_(policy), discovered_(discovered), all_(all) {}

  bool operator()(Table table, absl::string_view key, absl::string_view value) {
    switch (table) {
      case Table::kNodes:
      case Table::kCoordinates:
        return ShowsNode(Head(key));
      case Table::kServices:
        return ShowsService(Head(key), value);
      case Table::kServiceNames:
        return ShowsOwner(Head(Tail(key)), Tail(Tail(key)));
      case Table::kServiceChecks:
      case Table::kProxyReports:
        return ShowsOwner(Head(key), Head(Tail(key)));
      case Table::kChecks: {
        const auto check = record::Decode<CheckPlace>(value);
        return check.ok() && ShowsOwner(Head(key), check->service_id);
      }
      case Table::kHistory: {
        const auto change = record::Decode<catalog::HealthChange>(value);
        return change.ok() && ShowsChange(*change);
      }
      default:
        return true;
    }
  }

 private:
  struct Host {
    std::string key;
    bool exists = false;
    bool discovered = false;                   // its own segment is
    std::optional<bool> shown = std::nullopt;  // that, or the segment of one of its services
  };

  // Consecutive rows mostly belong to one node.
  Host& HostOf(absl::string_view key) {
    if (key == last_.key) return last_;
    last_ = {.key = std::string(key)};
    const auto bytes = all_.Get(Table::kNodes, key);
    if (!bytes) return last_;
    const auto node = record::Decode<NodePlace>(*bytes);
    last_.exists = true;
    last_.discovered =
        node.ok() && discovered_.contains(policy_.SegmentOf(node->address, NamedBy(node->meta)));
    return last_;
  }

  bool ShowsService(absl::string_view node, absl::string_view value) {
    Host& host = HostOf(node);
    if (!absl::StrContains(value, catalog::kSegmentMeta)) return host.discovered;
    const auto service = record::Decode<ServicePlace>(value);
    if (!service.ok()) return false;
    const std::string named = NamedBy(service->meta);
    const bool shown = named.empty() ? host.discovered : discovered_.contains(named);
    if (shown) host.shown = true;
    return shown;
  }

  // An instance is reached through its node, so that is visible with it.
  bool ShowsNode(absl::string_view key) {
    Host& host = HostOf(key);
    if (host.discovered) return true;
    if (!host.shown) {
      host.shown = false;
      all_.ScanPrefix(
          Table::kServices, state::NodePrefix(key),
          [&](absl::string_view, absl::string_view value) { return !ShowsService(key, value); });
    }
    return host.shown.value_or(false);
  }

  // An empty ID stands for the node.
  bool ShowsOwner(absl::string_view node, absl::string_view service_id) {
    if (service_id.empty()) return ShowsNode(node);
    const auto service = all_.Get(Table::kServices, state::ServiceKey(node, service_id));
    return service && ShowsService(node, *service);
  }

  // Of a deregistered instance, only the deregistration records where it belonged.
  bool ShowsChange(const catalog::HealthChange& change) {
    const std::string node = state::NodeKey(change.node);
    if (change.service_id.empty() || !change.check.empty() ||
        change.status != catalog::kDeregistered) {
      return ShowsOwner(node, change.service_id);
    }
    if (!change.segment.empty()) return discovered_.contains(change.segment);
    if (const Host& host = HostOf(node); host.exists) return host.discovered;
    return !change.node_address.empty() &&
           discovered_.contains(policy_.SegmentOf(change.node_address, change.node_segment));
  }

  const Policy& policy_;
  const std::set<std::string>& discovered_;
  const state::ReadTxn& all_;
  Host last_;
};

class View final : public api::SegmentView {
 public:
  View(std::shared_ptr<const Policy> policy, Client client)
      : policy_(std::move(policy)), discovered_(policy_->Discovered(client.segment)) {
    changed = std::max(policy_->changed(), client.changed);
    node = std::move(client.node);
    if (discovered_.contains(kEvery)) return;
    // With their lengths, as metadata can hold any text.
    fingerprint = ToHex(policy_->networks_hash());
    for (const std::string& name : discovered_) {
      absl::StrAppend(&fingerprint, " ", name.size(), ":", name);
    }
  }

  Filter FilterOf(const state::ReadTxn& tables) const override {
    return Rows(*policy_, discovered_, tables);
  }

  // Streams and Eureka find their place in the history by the numbers of its rows.
  std::optional<std::string> Redact(Table table, absl::string_view value) const override {
    if (table != Table::kHistory) return std::nullopt;
    const auto change = record::Decode<catalog::HealthChange>(value);
    if (!change.ok()) return std::nullopt;
    return record::Encode(catalog::HealthChange{.time = change->time, .index = change->index});
  }

 private:
  const std::shared_ptr<const Policy> policy_;
  const std::set<std::string> discovered_;
};

}  // namespace

absl::StatusOr<Client> Client::Of(const api::Origin& origin, const Policy& policy,
                                  const api::Node& root) {
  absl::string_view named = origin.host;
  if (absl::ConsumePrefix(&named, api::kSegmentPeer)) return Client{std::string(named), "cidr"};
  if (std::string pinned = policy.SegmentAt(origin.host); !pinned.empty()) {
    return Client{std::move(pinned), "cidr"};
  }
  // Another datacenter, or an agent without gossip.
  if (policy.segments().empty() || (origin.forwarded && origin.agent.empty())) {
    return Client{kDefault, "unassigned"};
  }
  const std::string& name = origin.forwarded ? origin.agent : root.options.name;
  KONSUL_ASSIGN_OR_RETURN(const auto node, catalog::FindNode(*root.store.Read(), name));
  if (node) {
    return Client{policy.SegmentOf(node->address, NamedBy(node->meta)), "node", node->Key(),
                  Index(node->modify_index)};
  }
  if (!origin.forwarded) {
    return Client{policy.SegmentOf("", NamedBy(root.options.meta)), "node", state::NodeKey(name)};
  }
  // An empty result would make clients drop all their backends.
  return absl::UnavailableError(absl::StrCat("The network segment of node \"", name,
                                             "\" is unknown until it has joined; try again"));
}

Enforcer::Enforcer(api::Node& root, state::WatchIndex& watches)
    : api::Segments(root.env.scheduler), root_(root) {
  const auto reset = [this](auto&&...) {
    policy_ = nullptr;
    changed.WakeAll();
  };
  following_.emplace(watches.Follow(Segment::kTable, reset, reset));
  root.segments = this;
}

void Enforcer::AppendMetrics(std::vector<api::Reading>& readings) {
  const auto add = [&](absl::string_view name, absl::string_view help, uint64_t value) {
    readings.push_back({name, help, {}, static_cast<double>(value)});
  };
  add("konsul_segments", "Network segments that are defined.",
      root_.store.CountRows(Segment::kTable));
  add("konsul_segment_restricted_reads_total",
      "Discovery reads that were limited to some network segments.", restricted_reads);
  add("konsul_segment_unidentified_reads_total",
      "Discovery reads that failed because the agent's node was not in the catalog.",
      unidentified_reads);
}

absl::Status Enforcer::Load() {
  if (policy_ != nullptr) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(Policy policy, Policy::Read(*root_.store.Read()));
  policy_ = std::make_shared<const Policy>(std::move(policy));
  return absl::OkStatus();
}

absl::StatusOr<std::shared_ptr<api::SegmentView>> Enforcer::ViewOf(const api::Origin& origin) {
  KONSUL_RETURN_IF_ERROR(Load());
  if (policy_->segments().empty() && policy_->changed() <= state::kNeverChanged) return nullptr;
  KONSUL_ASSIGN_OR_RETURN(Client client, Client::Of(origin, *policy_, root_));
  return std::make_shared<View>(policy_, std::move(client));
}

std::string Enforcer::SegmentAt(const std::string& address) {
  return Load().ok() ? policy_->SegmentAt(address) : "";
}

void AddRuntimes(api::Runtimes& runtimes) { runtimes.Add<Enforcer>(runtimes.watches()); }

}  // namespace konsul::segment
