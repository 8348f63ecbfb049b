#include "net/proxy/plan.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/env/network.h"
#include "core/env/random.h"
#include "core/mesh/ca/spiffe.h"
#include "core/mesh/defaults/merge.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "core/record/json_view.h"
#include "core/record/text.h"

namespace konsul::proxy {
namespace {

namespace json = boost::json;
using proxycfg::Instance;
using record::JsonView;

constexpr Duration kConnectTimeout = 5s;
constexpr Duration kApplicationTimeout = 5s;
constexpr Duration kHandshakeTimeout = 10s;
constexpr uint64_t kTimeoutMsMax = 3'600'000;
constexpr uint64_t kPortMax = 65535;

// Config is opaque, so a number may have been written as a string. 0 if it is neither.
uint64_t NumberOf(const json::object& object, absl::string_view name, uint64_t most) {
  const json::value& value = JsonView(object, name).Value();
  double number = 0;
  if (value.is_number()) {
    number = value.to_number<double>();
  } else if (!absl::SimpleAtod(JsonView(value).Text(), &number)) {
    return 0;
  }
  return number >= 1 ? static_cast<uint64_t>(std::min(number, static_cast<double>(most))) : 0;
}

Duration TimeoutOf(const json::object& config, absl::string_view name, Duration fallback) {
  const uint64_t millis = NumberOf(config, name, kTimeoutMsMax);
  return millis == 0 ? fallback : std::chrono::milliseconds(millis);
}

size_t LimitOf(const json::object& config, absl::string_view name) {
  const uint64_t limit = NumberOf(config, name, kConnectionsMax);
  return limit == 0 ? kConnectionsMax : limit;
}

// From the members PREFIXSocketPath, or PREFIXAddress and PREFIXPort. Empty without either.
env::Endpoint AddressOf(const json::object& object, const std::string& prefix) {
  std::string path = JsonView(object, prefix + "SocketPath").Text();
  if (path.starts_with('/')) return {std::move(path), 0};
  const auto port = static_cast<uint16_t>(NumberOf(object, prefix + "Port", kPortMax));
  if (port == 0) return {};
  return {JsonView(object, prefix + "Address").Text("127.0.0.1"), port};
}

proxycfg::Instances Find(const std::map<std::string, proxycfg::Instances>& map,
                         const std::string& key) {
  const auto found = map.find(key);
  return found == map.end() ? nullptr : found->second;
}

bool IsHealthy(const Instance& instance) { return instance.health != Instance::Health::kCritical; }

Target TargetOf(const proxycfg::Snapshot& snapshot, const json::object& chain,
                const std::string& id, Duration timeout) {
  const json::object& from = JsonView(chain, "Targets")[id].Object();
  Target target{JsonView(from, "Service").Text(), JsonView(from, "Datacenter").Text(),
                JsonView(from, "SNI").Text(), timeout, Find(snapshot.instances, id)};
  target.wan = target.datacenter != snapshot.datacenter;
  const std::string mode = central::GatewayModeOf(from);
  // A gateway is of no use if nothing behind it is healthy.
  if (target.wan && (mode == "local" || mode == "remote") &&
      (target.instances == nullptr ||
       std::any_of(target.instances->begin(), target.instances->end(), IsHealthy))) {
    target.wan = mode == "remote";
    target.instances =
        Find(snapshot.gateways, target.wan ? target.datacenter : snapshot.datacenter);
  }
  return target;
}

Split SplitOf(const proxycfg::Snapshot& snapshot, const json::object& chain,
              const json::object& node, double weight) {
  const JsonView resolver(node, "Resolver");
  Duration timeout = record::ParseDuration(resolver["ConnectTimeout"].Text()).value_or(Duration());
  if (timeout <= Duration()) timeout = kConnectTimeout;
  Split split{weight, {TargetOf(snapshot, chain, resolver["Target"].Text(), timeout)}};
  for (const JsonView id : resolver["Failover"]["Targets"].List()) {
    split.targets.push_back(TargetOf(snapshot, chain, id.Text(), timeout));
  }
  return split;
}

std::vector<Split> SplitsOf(const proxycfg::Snapshot& snapshot, const proxycfg::Upstream& upstream,
                            Plan& plan) {
  const JsonView definition(*upstream.definition);
  if (upstream.chain == nullptr) {
    const std::string datacenter = definition["ResolvedDatacenter"].Text();
    const std::string service = definition["ResolvedService"].Text();
    return {{1,
             {{service, datacenter,
               absl::StrCat(service, ".default.", datacenter, ".internal.", plan.trust_domain),
               TimeoutOf(definition["Config"].Object(), "connect_timeout_ms", kConnectTimeout),
               Find(snapshot.instances, upstream.id), datacenter != snapshot.datacenter}}}};
  }
  const json::object& chain = JsonView(*upstream.chain).Object();
  const JsonView nodes(chain, "Nodes");
  const json::object* node = &nodes[JsonView(chain, "StartNode").Text()].Object();
  if (const json::array& routes = JsonView(*node, "Routes").Array(); !routes.empty()) {
    if (routes.size() > 1) {
      plan.warnings.push_back(absl::StrCat("upstream \"", upstream.id,
                                           "\" has HTTP routes, which need Envoy; all its "
                                           "connections take the default route"));
    }
    node = &nodes[JsonView(routes.back())["NextNode"].Text()].Object();
  }
  std::vector<Split> splits;
  for (const JsonView each : JsonView(*node, "Splits").List()) {
    const json::value& weight = each["Weight"].Value();
    splits.push_back(SplitOf(snapshot, chain, nodes[each["NextNode"].Text()].Object(),
                             weight.is_number() ? weight.to_number<double>() : 0));
  }
  if (splits.empty()) splits.push_back(SplitOf(snapshot, chain, *node, 1));
  return splits;
}

absl::StatusOr<ca::ServiceId> IdentityOf(absl::string_view uri, absl::string_view trust_domain) {
  std::optional<ca::ServiceId> id = ca::ParseServiceUri(uri);
  if (!id || id->name_space != "default" || id->partition != "default") {
    return absl::PermissionDeniedError(absl::StrCat(uri, " is not a service of this mesh"));
  }
  if (!absl::EqualsIgnoreCase(id->trust_domain, trust_domain)) {
    return absl::PermissionDeniedError(
        absl::StrCat(uri, " is not in the trust domain ", trust_domain));
  }
  return *std::move(id);
}

}  // namespace

absl::StatusOr<std::string> Plan::Authorize(absl::string_view client) const {
  KONSUL_ASSIGN_OR_RETURN(ca::ServiceId id, IdentityOf(client, trust_domain));
  for (const json::value& each : intentions->get_array()) {
    const JsonView intention(each);
    const std::string source = intention["SourceName"].Text();
    if (source != "*" && !absl::EqualsIgnoreCase(source, id.service)) continue;
    const bool http = !intention["Permissions"].Array().empty();
    if (!http && intention["Action"].Text() == "allow") return std::move(id.service);
    return absl::PermissionDeniedError(absl::StrCat(
        id.service, " => ", service, " is denied by the intention ", source, " => ",
        intention["DestinationName"].Text(), http ? ", whose HTTP permissions need Envoy" : ""));
  }
  if (default_allow) return std::move(id.service);
  return absl::PermissionDeniedError(
      absl::StrCat(id.service, " => ", service, " is denied by default: no intention allows it"));
}

absl::Status Plan::Verify(absl::string_view server, const Target& target) const {
  KONSUL_ASSIGN_OR_RETURN(const ca::ServiceId id, IdentityOf(server, trust_domain));
  if (absl::EqualsIgnoreCase(id.service, target.service) &&
      (target.datacenter.empty() || absl::EqualsIgnoreCase(id.datacenter, target.datacenter))) {
    return absl::OkStatus();
  }
  return absl::PermissionDeniedError(absl::StrCat("the peer is ", id.service, " in ", id.datacenter,
                                                  ", not ", target.service, " in ",
                                                  target.datacenter));
}

absl::StatusOr<Plan> MakePlan(const proxycfg::Snapshot& snapshot) {
  const json::object& service = JsonView(*snapshot.service).Object();
  if (JsonView(service, "Kind").Text() != "connect-proxy") {
    return absl::FailedPreconditionError(absl::StrCat(
        "\"", JsonView(service, "ID").Text(), "\" is a ", JsonView(service, "Kind").Text(),
        "; run gateways with `konsulctl connect envoy`"));
  }
  const json::object& proxy = JsonView(service, "Proxy").Object();
  const json::object& config = JsonView(proxy, "Config").Object();
  Plan plan;
  plan.service = JsonView(proxy, "DestinationServiceName").Text();
  plan.trust_domain = JsonView(*snapshot.roots)["TrustDomain"].Text();
  plan.intentions = snapshot.intentions.at(plan.service);
  plan.default_allow = snapshot.default_allow;
  plan.application = AddressOf(proxy, "LocalService");
  if (const auto address = env::Endpoint::Parse(JsonView(config, "local_service_address").Text());
      address.ok()) {
    plan.application = *address;
  }
  plan.application_timeout = TimeoutOf(config, "local_connect_timeout_ms", kApplicationTimeout);
  plan.handshake_timeout = TimeoutOf(config, "handshake_timeout_ms", kHandshakeTimeout);

  uint64_t port = NumberOf(config, "bind_port", kPortMax);
  if (port == 0) port = NumberOf(service, "Port", kPortMax);
  if (port != 0) {
    const env::Endpoint address{
        JsonView(config, "bind_address").Text(JsonView(service, "Address").Text("0.0.0.0")),
        static_cast<uint16_t>(port)};
    plan.listeners[address] = {address, LimitOf(config, "max_inbound_connections"), "", {}};
  }
  for (const proxycfg::Upstream& upstream : snapshot.upstreams) {
    const json::object& definition = JsonView(*upstream.definition).Object();
    const env::Endpoint address = AddressOf(definition, "LocalBind");
    const char* const problem =
        address.host.empty()               ? "has no local port or absolute socket path"
        : plan.listeners.contains(address) ? "has the address of another listener"
        : address.port == 0 && !JsonView(definition, "LocalBindSocketMode").Text().empty()
            ? "has a LocalBindSocketMode, which needs Envoy"
            : nullptr;
    if (problem != nullptr) {
      plan.warnings.push_back(
          absl::StrCat("skipping upstream \"", upstream.id, "\": it ", problem));
      continue;
    }
    const json::object& limits = JsonView(definition, "Config")["limits"].Object();
    plan.listeners[address] = {
        address, std::min(LimitOf(limits, "max_connections"), LimitOf(limits, "MaxConnections")),
        upstream.id, SplitsOf(snapshot, upstream, plan)};
  }
  if (!JsonView(proxy, "Expose")["Paths"].Array().empty()) {
    plan.warnings.emplace_back("exposed paths and checks need Envoy, and are not served");
  }
  return plan;
}

const Split* ChooseSplit(const std::vector<Split>& splits, env::Random& random) {
  constexpr double kScale = 1e6;
  const Split* chosen = nullptr;
  uint64_t total = 0;
  for (const Split& split : splits) {
    const auto weight = static_cast<uint64_t>(std::clamp(split.weight, 0.0, kScale) * kScale);
    total += weight;
    if (weight > 0 && random.Chance(weight, total)) chosen = &split;
  }
  return chosen;
}

std::vector<env::Endpoint> ChooseInstances(const Target& target, size_t count,
                                           const std::map<env::Endpoint, Instant>& avoid,
                                           env::Random& random) {
  std::vector<env::Endpoint> chosen;
  if (target.instances == nullptr) return chosen;
  for (const bool avoided : {false, true}) {
    while (chosen.size() < count) {
      env::Endpoint best, address;
      uint64_t total = 0;
      for (const Instance& instance : *target.instances) {
        if (!IsHealthy(instance)) continue;
        const Instance::Address& each = target.wan ? instance.wan : instance.lan;
        address.host = each.host;
        address.port = each.port;
        // The catalog must not make this proxy connect to a local socket file.
        if (address.host.starts_with('/') || avoid.contains(address) != avoided ||
            std::find(chosen.begin(), chosen.end(), address) != chosen.end()) {
          continue;
        }
        total += instance.weight;
        if (random.Chance(instance.weight, total)) best = address;
      }
      if (total == 0) break;
      chosen.push_back(std::move(best));
    }
  }
  return chosen;
}

}  // namespace konsul::proxy
