// Sidecars and exposed checks, with the ports that the agent assigns to them (proxy.h, agent.h and
// local_state.h).
#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/agent/agent.h"
#include "core/agent/definition.h"
#include "core/agent/local_state.h"
#include "core/agent/proxy.h"
#include "core/agent/url.h"
#include "core/api/mesh.h"
#include "core/base/status.h"
#include "core/catalog/service.h"
#include "core/env/network.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::agent {
namespace {

namespace json = boost::json;

json::object DefinitionOf(const Registration& parent) {
  return record::JsonView(record::ParseJson(parent.sidecar).value_or(nullptr)).Object();
}

bool NeedsPort(const json::object& sidecar) {
  return !sidecar.contains("Port") && !sidecar.contains("SocketPath");
}

// 0: there is none.
uint16_t LowestFree(const api::PortRange& range, const std::set<uint64_t>& taken) {
  for (uint32_t port = range.min; port != 0 && port <= range.max; ++port) {
    if (!taken.contains(port)) return static_cast<uint16_t>(port);
  }
  return 0;
}

// The request of a check that a proxy can relay. Its listeners for exposed paths have no TLS.
absl::StatusOr<Url> TargetOf(const CheckDefinition& check) {
  if (check.Kind() == CheckKind::kGrpc && !check.grpc_by_tls) {
    KONSUL_ASSIGN_OR_RETURN(env::Endpoint server,
                            ParseHostPort(check.grpc.substr(0, check.grpc.find('/'))));
    return Url{.endpoint = std::move(server), .target = "/grpc.health.v1.Health/Check"};
  }
  absl::StatusOr<Url> url = Url::Parse(check.Kind() == CheckKind::kHttp ? check.http : "");
  if (url.ok() && url->is_secure) return absl::InvalidArgumentError("the check uses TLS");
  return url;
}

bool Names(const catalog::Service* proxy, const std::string& destination_key) {
  return proxy != nullptr && absl::EqualsIgnoreCase(ExposedService(*proxy), destination_key);
}

// A proxy's token was checked for the name of its destination, and never for the ID.
bool MayExpose(const catalog::Service& proxy, const catalog::Service* destination) {
  return destination != nullptr &&
         absl::EqualsIgnoreCase(proxy.proxy.TextOf("DestinationServiceName"), destination->name);
}

}  // namespace

absl::StatusOr<Registration> SidecarOf(const Registration& parent, uint16_t port) {
  json::object definition = DefinitionOf(parent);
  if (NeedsPort(definition)) definition["Port"] = port;
  Registration sidecar{.service = {.node = parent.service.node},
                       .configured = parent.configured,
                       .token = parent.token,
                       .is_sidecar = true};
  KONSUL_RETURN_IF_ERROR(ReadServiceInto(definition, parent.configured, nullptr, sidecar));
  if (const std::string token = record::JsonView(definition, "Token").Text(); !token.empty())
    sidecar.token = token;
  if (sidecar.checks.empty()) {
    const catalog::Service& service = sidecar.service;
    std::string host =
        service.address.empty() ? service.proxy.TextOf("LocalServiceAddress") : service.address;
    const env::Endpoint listener{host.empty() ? "127.0.0.1" : std::move(host),
                                 static_cast<uint16_t>(service.port)};
    if (listener.port != 0) {
      sidecar.checks.push_back({.id = absl::StrCat("service:", service.id, ":1"),
                                .name = "Connect Sidecar Listening",
                                .service_id = service.id,
                                .tcp = listener.ToString(),
                                .interval = 10s});
    }
    sidecar.checks.push_back({.id = absl::StrCat("service:", service.id, ":2"),
                              .name = absl::StrCat("Connect Sidecar Aliasing ", parent.service.id),
                              .service_id = service.id,
                              .alias_service = parent.service.id});
  }
  for (CheckDefinition& check : sidecar.checks) check.configured = parent.configured;
  return sidecar;
}

bool SidecarNeedsPort(const Registration& parent) { return NeedsPort(DefinitionOf(parent)); }

absl::StatusOr<Registration> Agent::PlaceSidecar(const Registration& parent,
                                                 const Wanted* wanted) const {
  const std::string space = &root_ == this ? "default" : state_.self().name_space;
  if (!absl::EqualsIgnoreCase(record::JsonView(DefinitionOf(parent), "Namespace").Text(space),
                              space)) {
    return absl::InvalidArgumentError(
        "Invalid SidecarService: it must be in the Namespace of its service");
  }
  if (!SidecarNeedsPort(parent)) return SidecarOf(parent, 1);
  const std::string own = absl::AsciiStrToLower(absl::StrCat(parent.service.id, kSidecarSuffix));
  std::set<uint64_t> taken;
  const auto take = [&](const catalog::Service& service) {
    taken.insert(service.port);
    for (const catalog::NamedPort& each : service.ports) taken.insert(each.port);
  };
  take(parent.service);
  for (const auto& [key, service] : state_.services()) {
    const bool goes = wanted != nullptr && state_.IsConfigured(key) && !wanted->contains(key);
    if (key != own && !goes) take(service);
  }
  for (const LocalState* other : state_.others()) {
    for (const auto& [key, service] : other->services()) take(service);
  }
  if (wanted != nullptr) {
    for (const auto& [key, each] : *wanted) take(each.service);
  }
  const api::PortRange& range = state_.self().sidecar_ports;
  if (range.min == 0) {
    return absl::InvalidArgumentError(
        "no port provided for sidecar_service and auto-assignment disabled in config");
  }
  const catalog::Service* running = state_.FindService(own);
  const bool keeps = running != nullptr && running->port >= range.min &&
                     running->port <= range.max && !taken.contains(running->port);
  const uint16_t port = keeps ? static_cast<uint16_t>(running->port) : LowestFree(range, taken);
  if (port != 0) return SidecarOf(parent, port);
  return absl::InvalidArgumentError(
      absl::StrCat("no port provided for sidecar_service and none left in the configured range [",
                   range.min, ", ", range.max, "]"));
}

void Agent::AddSidecars(const Definitions& definitions, Wanted& wanted) const {
  const auto key_of = [](const Registration& parent) {
    return absl::AsciiStrToLower(absl::StrCat(parent.service.id, kSidecarSuffix));
  };
  // The empty entries keep the ports of running sidecars from being given to new ones.
  std::vector<const Registration*> parents;
  for (const Registration& each : definitions.services) {
    if (each.sidecar.empty()) continue;
    if (wanted.try_emplace(key_of(each)).second) {
      parents.push_back(&each);
    } else {
      env_.logger.Warn("agent", "sidecar_service is ignored: another definition has its ID",
                       {{"service", each.service.id}});
    }
  }
  std::stable_partition(parents.begin(), parents.end(),
                        [](const Registration* each) { return !SidecarNeedsPort(*each); });
  for (const Registration* parent : parents) {
    absl::StatusOr<Registration> sidecar = PlaceSidecar(*parent, &wanted);
    const absl::Status status = sidecar.ok() ? Accepts(*sidecar) : sidecar.status();
    if (status.ok()) {
      wanted[key_of(*parent)] = *std::move(sidecar);
      continue;
    }
    // Earlier versions started with this definition.
    wanted.erase(key_of(*parent));
    env_.logger.Error("agent", "sidecar_service is ignored",
                      {{"service", parent->service.id}, {"error", status.message()}});
  }
}

// `exposing_` keeps a proxy that names the service even if it may not expose it, because the
// service can be registered later or renamed. The checks then have no exposed ports.
void LocalState::Expose(const std::string& service_key) {
  bool has_proxy = false;
  if (const auto entry = exposing_.find(service_key); entry != exposing_.end()) {
    WakeWatchers(entry->second);
    const catalog::Service *destination = FindService(service_key),
                           *current = FindService(entry->second);
    bool named = Names(current, service_key);
    has_proxy = named && MayExpose(*current, destination);
    for (const auto& [key, each] : services_) {
      if (has_proxy || (named && destination == nullptr)) break;
      if (!Names(&each, service_key)) continue;
      entry->second = key;
      named = true;
      has_proxy = MayExpose(each, destination);
    }
    if (!named) exposing_.erase(entry);
  }
  std::set<uint64_t> taken;
  if (has_proxy) {
    for (const auto& [id, check] : checks_) taken.insert(check.exposed_port);
    for (const LocalState* other : others()) {
      for (const auto& [id, check] : other->checks_) taken.insert(check.exposed_port);
    }
  }
  for (const LocalCheck* each : ChecksOf(service_key)) {
    uint16_t& port = checks_.at(each->row.id).exposed_port;
    if (!has_proxy || !TargetOf(each->definition).ok()) {
      port = 0;
    } else if (port == 0) {
      port = LowestFree(self_.expose_ports, taken);
      taken.insert(port);
    }
  }
  if (has_proxy) WakeWatchers(exposing_.at(service_key));
}

void LocalState::NoteProxy(const std::string& key, const catalog::Service* service) {
  const std::string now = service == nullptr ? "" : absl::AsciiStrToLower(ExposedService(*service));
  for (const auto& [destination, proxy] : exposing_) {
    if (proxy != key || destination == now) continue;
    const std::string before = destination;
    Expose(before);
    break;
  }
  if (now.empty()) return;
  exposing_.try_emplace(now, key);
  Expose(now);
}

CheckDefinition LocalState::Routed(const LocalCheck& check) const {
  CheckDefinition routed = check.definition;
  const auto proxy = exposing_.find(absl::AsciiStrToLower(check.row.service_id));
  if (check.exposed_port == 0 || proxy == exposing_.end()) return routed;
  const std::string& host = services_.at(proxy->second).address;
  const std::string listener =
      env::Endpoint{host.empty() ? "127.0.0.1" : host, check.exposed_port}.ToString();
  if (routed.Kind() == CheckKind::kGrpc) {
    routed.grpc.replace(0, routed.grpc.find('/'), listener);
    return routed;
  }
  // Replaces the host and port, and keeps the credentials.
  const size_t start = routed.http.find("//") + 2, end = routed.http.find_first_of("/?#", start);
  const size_t at = routed.http.rfind('@', end), first = at == std::string::npos ? start : at + 1;
  routed.http.replace(first, end - first, listener);
  return routed;
}

catalog::Proxy LocalState::ProxyWithChecks(const catalog::Service& service) const {
  const std::string destination = absl::AsciiStrToLower(ExposedService(service));
  const auto proxy = exposing_.find(destination);
  if (proxy == exposing_.end() || FindService(proxy->second) != &service) return service.proxy;
  json::value block = record::ParseJson(service.proxy).value_or(nullptr);
  for (const LocalCheck* check : ChecksOf(destination)) {
    const absl::StatusOr<Url> url = TargetOf(check->definition);
    if (check->exposed_port == 0 || !url.ok()) continue;
    json::value& paths = block.at("Expose").as_object()["Paths"];
    (paths.is_array() ? paths.get_array() : paths.emplace_array())
        .push_back(json::object{
            {"ListenerPort", check->exposed_port},
            {"Path", url->target.substr(0, url->target.find('?'))},
            {"LocalPathPort", url->endpoint.port},
            {"Protocol", check->definition.Kind() == CheckKind::kGrpc ? "http2" : "http"},
            {"ParsedFromCheck", true}});
  }
  catalog::Proxy shown;
  shown.assign(json::serialize(block));
  return shown;
}

}  // namespace konsul::agent
