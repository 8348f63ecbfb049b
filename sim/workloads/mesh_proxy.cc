#include "sim/workloads/mesh_proxy.h"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <cstdlib>
#include <set>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "core/base/status.h"
#include "core/http/message.h"
#include "core/record/json_view.h"
#include "net/grpc/ads_client.h"
#include "sim/workloads/token_admin.h"

namespace konsul::workloads {
namespace {

using record::JsonView;

constexpr char kRegistration[] =
    R"({"Kind":"connect-proxy","ID":"$0","Name":"app-proxy","Port":21000,"Proxy":{)"
    R"("DestinationServiceName":"app","LocalServicePort":80,)"
    R"("Upstreams":[{"DestinationName":"db","LocalBindPort":5432}]}})";
constexpr Duration kSilenceMax = 100s;  // after which it reconnects, in a tenth of its streams

boost::json::array Without(const std::set<std::string>& all, const std::set<std::string>& some) {
  boost::json::array rest;
  for (const std::string& name : all) {
    if (!some.contains(name)) rest.emplace_back(name);
  }
  return rest;
}

}  // namespace

MeshProxy::MeshProxy(size_t number, env::Endpoint node_in, std::string token)
    : MeshProxy(absl::StrCat("app-proxy-", number), number % 2 == 0, std::move(node_in),
                std::move(token)) {
  registers_ = true;
}

MeshProxy::MeshProxy(std::string id_in, bool delta, env::Endpoint node_in, std::string token)
    : id(std::move(id_in)), node(std::move(node_in)), delta_(delta), token_(std::move(token)) {}

void MeshProxy::Run(const env::Env& env) {
  env::Random random = env.random.Fork(id);
  while (env.Sleep(std::chrono::milliseconds(random.Between(100, 1000))).ok()) {
    last_error = Follow(env, random);
    connected = false;
  }
}

absl::Status MeshProxy::Follow(const env::Env& env, env::Random& random) {
  // A wiped agent has lost the registration.
  if (registers_) {
    AskWithToken(env, node, token_,
                 http::Request::Make("PUT", "/v1/agent/service/register",
                                     absl::Substitute(kRegistration, id)));
  }
  KONSUL_ASSIGN_OR_RETURN(auto stream, env.network.Dial({node.host, kXdsPort}, env.After(2s)));
  using Protocol = grpc::AdsClient::Protocol;
  grpc::AdsClient ads(env, std::move(stream),
                      delta_ ? Protocol::kDelta : Protocol::kStateOfTheWorld, token_);
  ++streams;
  subscriptions_.clear();
  KONSUL_RETURN_IF_ERROR(Subscribe(ads, kClusters, {}));
  KONSUL_RETURN_IF_ERROR(Subscribe(ads, kListeners, {}));
  if (registers_) KONSUL_RETURN_IF_ERROR(Subscribe(ads, kSecrets, {"leaf:app", "roots"}));
  // Reconnecting would hide a lost update, so most streams last until they fail.
  const bool impatient = random.Chance(1, 10);
  while (true) {
    std::set<std::string> clusters;
    for (const auto& [name, cluster] : Held(kClusters)) {
      if (JsonView(cluster.json)["eds_cluster_config"]) clusters.insert(name);
    }
    if (!clusters.empty()) KONSUL_RETURN_IF_ERROR(Subscribe(ads, kEndpoints, clusters));
    std::set<std::string> routes;
    for (const auto& [name, listener] : Held(kListeners)) {
      for (const JsonView chain : JsonView(listener.json)["filter_chains"].List()) {
        for (const JsonView filter : chain["filters"].List())
          routes.insert(filter["typed_config"]["rds"]["route_config_name"].Text());
      }
    }
    routes.erase("");
    if (!routes.empty()) KONSUL_RETURN_IF_ERROR(Subscribe(ads, kRoutes, routes));
    KONSUL_ASSIGN_OR_RETURN(const boost::json::value response,
                            ads.Receive(impatient ? env.After(kSilenceMax) : Instant::Never()));
    connected = true;
    const std::string type = JsonView(response)["type_url"].Text();
    Apply(type, JsonView(response).Object());
    KONSUL_RETURN_IF_ERROR(env.Sleep(std::chrono::milliseconds(random.Below(300))));
    KONSUL_RETURN_IF_ERROR(Acknowledge(ads, type));
  }
}

absl::Status MeshProxy::Subscribe(grpc::AdsClient& ads, const std::string& type,
                                  const std::set<std::string>& names) {
  const auto [found, first] = subscriptions_.try_emplace(type);
  const std::set<std::string> before = std::exchange(found->second.names, names);
  if (!first && before == names) return absl::OkStatus();
  if (!delta_) return Acknowledge(ads, type);
  boost::json::object request;
  request["node"].emplace_object()["id"] = id;
  request["type_url"] = type;
  request["resource_names_subscribe"] = Without(names, before);
  request["resource_names_unsubscribe"] = Without(before, names);
  if (first) {
    boost::json::object& versions = request["initial_resource_versions"].emplace_object();
    for (const auto& [name, resource] : Held(type)) versions[name] = resource.version;
  }
  return ads.Send(request);
}

absl::Status MeshProxy::Acknowledge(grpc::AdsClient& ads, const std::string& type) {
  boost::json::object request;
  request["node"].emplace_object()["id"] = id;
  request["type_url"] = type;
  request["response_nonce"] = subscriptions_[type].nonce;
  if (!delta_) request["resource_names"] = Without(subscriptions_[type].names, {});
  return ads.Send(request);
}

void MeshProxy::Apply(const std::string& type, const boost::json::object& response) {
  subscriptions_[type].nonce = JsonView(response, "nonce").Text();
  Resources& held = held_[type];
  if (!delta_ && (type == kClusters || type == kListeners)) held.clear();
  for (const JsonView each : JsonView(response, "resources").List()) {
    const boost::json::object& json = delta_ ? each["resource"].Object() : each.Object();
    held[JsonView(json, type == kEndpoints ? "cluster_name" : "name").Text()] = {
        each["version"].Text(), json};
  }
  for (const JsonView name : JsonView(response, "removed_resources").List()) {
    held.erase(name.Text());
  }
}

const MeshProxy::Resources& MeshProxy::Held(const std::string& type) const {
  static const auto* const none = new Resources;
  const auto found = held_.find(type);
  return found == held_.end() ? *none : found->second;
}

JsonView MeshProxy::Find(const std::string& type, const std::string& name) const {
  const auto found = Held(type).find(name);
  return found == Held(type).end() ? JsonView() : JsonView(found->second.json);
}

std::string MeshProxy::Leaf() const {
  return Secret("leaf:app", "tls_certificate", "certificate_chain");
}

std::string MeshProxy::Roots() const { return Secret("roots", "validation_context", "trusted_ca"); }

std::string MeshProxy::Secret(const std::string& name, const char* kind, const char* part) const {
  const auto found = Held(kSecrets).find(name);
  if (found == Held(kSecrets).end()) return "";
  return JsonView(found->second.json)[kind][part]["inline_string"].Text();
}

std::set<uint64_t> MeshProxy::Guests() const {
  const std::string prefix = "guest";
  std::set<uint64_t> guests;
  for (const auto& [name, listener] : Held(kListeners)) {
    const std::string text = boost::json::serialize(listener.json);
    for (size_t at = text.find(prefix); at != std::string::npos; at = text.find(prefix, at)) {
      at += prefix.size();
      guests.insert(std::strtoull(&text[at], nullptr, 10));
    }
  }
  return guests;
}

std::set<uint64_t> MeshProxy::Ports() const {
  std::set<uint64_t> ports;
  for (const auto& [name, assignment] : Held(kEndpoints)) {
    if (!Held(kClusters).contains(name)) continue;  // another trust domain had it
    for (const JsonView locality : JsonView(assignment.json)["endpoints"].List()) {
      for (const boost::json::value& each : locality["lb_endpoints"].Array()) {
        if (JsonView(each)["health_status"].Text() == "UNHEALTHY") continue;
        ports.insert(
            each.at_pointer("/endpoint/address/socket_address/port_value").to_number<uint64_t>());
      }
    }
  }
  return ports;
}

}  // namespace konsul::workloads
