#include "core/mesh/xds/resources.h"

#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/fiber/scheduler.h"
#include "core/mesh/envoy/resources.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "core/mesh/xds/protobuf.h"
#include "core/mesh/xds/types.h"

namespace konsul::xds {
namespace {

constexpr size_t kBytesPerSlice = 64 << 10;  // of JSON, between two yields
constexpr size_t kSweepSlack = 64;

void FindDependents(const boost::json::value& json, std::vector<std::string>& names) {
  if (json.is_array()) {
    for (const boost::json::value& item : json.get_array()) FindDependents(item, names);
  }
  if (!json.is_object()) return;
  for (const auto& [key, value] : json.get_object()) {
    if (!value.is_string()) {
      FindDependents(value, names);
    } else if (key == "route_config_name" || key == "routeConfigName" || key == "service_name" ||
               key == "serviceName") {
      names.emplace_back(value.get_string().c_str());
    }
  }
}

// Each token has its own copy of the instances.
bool SameContent(const envoy::Assignment& a, const envoy::Assignment& b) {
  if (a.instances == b.instances) return a == b;
  envoy::Assignment rebased = a;
  rebased.instances = b.instances;
  return rebased == b && *a.instances == *b.instances;
}

}  // namespace

absl::StatusOr<Resource> EncodeResource(Type type, const boost::json::value& json) {
  KONSUL_ASSIGN_OR_RETURN(std::string bytes, Encode(MessageOf(type), json));
  bytes.shrink_to_fit();
  const uint64_t version = HashContent(bytes) | uint64_t{1} << 63;
  return Resource{std::move(bytes), version};
}

std::shared_ptr<const Resource> EndpointCache::Get(const envoy::Assignment& assignment) {
  auto [it, end] = entries_.equal_range(assignment.cluster);
  while (it != end) {
    std::shared_ptr<const Resource> cached = it->second.lock();
    if (cached != nullptr && SameContent(cached->assignment, assignment)) return cached;
    it = cached == nullptr ? entries_.erase(it) : std::next(it);
  }
  if (entries_.size() > 2 * swept_size_ + kSweepSlack) {
    std::erase_if(entries_, [](const auto& entry) { return entry.second.expired(); });
    swept_size_ = entries_.size();
  }
  absl::StatusOr<Resource> encoded =
      EncodeResource(Type::kEndpoint, envoy::LoadAssignment(assignment));
  KONSUL_CHECK(encoded.ok(), "endpoints contain no JSON of users: ", encoded.status().message());
  encoded->assignment = assignment;
  auto resource = std::make_shared<const Resource>(*std::move(encoded));
  entries_.emplace(assignment.cluster, resource);
  return resource;
}

absl::Status ProxyConfig::Update(std::shared_ptr<const proxycfg::Snapshot> snapshot,
                                 EndpointCache& cache, fiber::Scheduler& scheduler) {
  if (snapshot_ == nullptr || !envoy::SameConfig(*snapshot_, *snapshot)) {
    KONSUL_RETURN_IF_ERROR(Generate(*snapshot, scheduler));
  }
  ResourceMap before = std::exchange(resources_[Type::kEndpoint], {});
  for (const envoy::Assignment& assignment : envoy::Assignments(*snapshot)) {
    ResourceMap::node_type node = before.extract(assignment.cluster);
    if (node.empty()) {
      resources_[Type::kEndpoint].emplace(assignment.cluster, cache.Get(assignment));
      continue;
    }
    if (!SameContent(node.mapped()->assignment, assignment)) node.mapped() = cache.Get(assignment);
    resources_[Type::kEndpoint].insert(std::move(node));
  }
  for (const Type type : {Type::kCluster, Type::kEndpoint})
    resources_[type].insert(retired_[type].begin(), retired_[type].end());
  snapshot_ = std::move(snapshot);
  return absl::OkStatus();
}

void ProxyConfig::RetireAuthorizers(std::set<std::string> current) {
  const std::set<std::string> previous = std::exchange(authorizers_, std::move(current));
  if (std::ranges::includes(authorizers_, previous)) return;
  for (const Type type : {Type::kCluster, Type::kEndpoint}) {
    retired_[type].clear();
    for (const std::string& name : previous) {
      const auto found = resources_[type].find(name);
      if (found != resources_[type].end()) retired_[type].insert(*found);
    }
  }
}

absl::Status ProxyConfig::Generate(const proxycfg::Snapshot& snapshot,
                                   fiber::Scheduler& scheduler) {
  KONSUL_RETURN_IF_ERROR(scheduler.YieldInBackground());
  envoy::Config config =
      envoy::Generate(snapshot, [&] { scheduler.YieldInBackground().IgnoreError(); });
  const ByType<envoy::Resources*> sources = {
      {&config.secrets, &config.clusters, nullptr, &config.listeners, &config.routes}};
  Resources next;
  size_t work = 0;
  for (const Type type : kTypes) {
    if (sources[type] == nullptr) continue;
    for (auto& [name, object] : *sources[type]) {
      const boost::json::value json = std::move(object);
      const std::string text = boost::json::serialize(json);
      if (work += text.size(); work > kBytesPerSlice) {
        work = 0;
        KONSUL_RETURN_IF_ERROR(scheduler.YieldInBackground());
      }
      const uint64_t json_hash = HashContent(text);
      const auto old = resources_[type].find(name);
      const bool existed = old != resources_[type].end();
      if (existed && old->second->json_hash == json_hash) {
        next[type].insert(*old);
      } else if (absl::StatusOr<Resource> resource = EncodeResource(type, json); resource.ok()) {
        resource->json_hash = json_hash;
        if (type == Type::kCluster) resource->dependents.push_back(name);
        FindDependents(json, resource->dependents);
        next[type].emplace(name, std::make_shared<const Resource>(*std::move(resource)));
      } else {
        config.problems.push_back(absl::StrCat(kTypeNames[type], " resource \"", name,
                                               "\": ", resource.status().message()));
        // The last valid version stays, unless it would enforce outdated intentions.
        if (existed && !absl::StrContains(text, ".rbac")) next[type].insert(*old);
      }
    }
  }
  RetireAuthorizers(std::move(config.authorizers));
  next[Type::kEndpoint] = std::move(resources_[Type::kEndpoint]);
  resources_ = std::move(next);
  problems_ = std::move(config.problems);
  return absl::OkStatus();
}

}  // namespace konsul::xds
