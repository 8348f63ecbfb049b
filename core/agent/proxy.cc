#include "core/agent/proxy.h"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <cmath>
#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "core/agent/definition.h"
#include "core/api/namespaces.h"
#include "core/base/status.h"
#include "core/catalog/service.h"
#include "core/mesh/defaults/merge.h"
#include "core/mesh/defaults/name.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::agent {
namespace {

namespace json = boost::json;
using record::JsonView;

enum class Type : uint8_t { kText, kPort, kBool, kMap, kAny, kBlock, kBlocks };
struct Field {
  const char* name;
  Type type = Type::kText;
  absl::Span<const Field> fields = {};  // of a block
};
using enum Type;

constexpr Field kMeshGateway[] = {{"Mode"}};
constexpr Field kUpstream[] = {
    {"DestinationType"},           {"DestinationName"},      {"DestinationNamespace"},
    {"DestinationPartition"},      {"DestinationPeer"},      {"Datacenter"},
    {"LocalBindAddress"},          {"LocalBindPort", kPort}, {"LocalBindSocketPath"},
    {"LocalBindSocketMode"},       {"Config", kMap},         {"MeshGateway", kBlock, kMeshGateway},
    {"CentrallyConfigured", kBool}};
constexpr Field kPath[] = {{"ListenerPort", kPort},
                           {"Path"},
                           {"LocalPathPort", kPort},
                           {"Protocol"},
                           {"ParsedFromCheck", kBool}};
constexpr Field kExpose[] = {{"Checks", kBool}, {"Paths", kBlocks, kPath}};
constexpr Field kTransparent[] = {{"OutboundListenerPort", kPort}, {"DialedDirectly", kBool}};
constexpr Field kAccessLogs[] = {{"Enabled", kBool}, {"DisableListenerLogs", kBool},
                                 {"Type"},           {"Path"},
                                 {"JSONFormat"},     {"TextFormat"}};
constexpr Field kExtension[] = {
    {"Name"}, {"Required", kBool}, {"Arguments", kMap}, {"ConsulVersion"}, {"EnvoyVersion"}};
constexpr Field kProxy[] = {{"DestinationServiceName"},
                            {"DestinationServiceID"},
                            {"LocalServiceAddress"},
                            {"LocalServicePort", kPort},
                            {"LocalServiceSocketPath"},
                            {"Mode"},
                            {"MutualTLSMode"},
                            {"Config", kMap},
                            {"Upstreams", kBlocks, kUpstream},
                            {"MeshGateway", kBlock, kMeshGateway},
                            {"Expose", kBlock, kExpose},
                            {"TransparentProxy", kBlock, kTransparent},
                            {"AccessLogs", kBlock, kAccessLogs},
                            {"EnvoyExtensions", kBlocks, kExtension}};
constexpr Field kConnect[] = {{"Native", kBool}, {"SidecarService", kAny}};
// Its other members are those of any service.
constexpr const char* kSidecarMembers[] = {
    "ID",       "Name",  "Kind",    "Tags",  "Meta",   "Address", "Port",      "SocketPath",
    "Locality", "Proxy", "Connect", "Check", "Checks", "Token",   "Namespace", "Partition"};

template <typename... Parts>
absl::Status Invalid(const Parts&... parts) {
  return absl::InvalidArgumentError(absl::StrCat(parts...));
}

json::object Parse(absl::string_view text) {
  return JsonView(record::ParseJson(text).value_or(nullptr)).Object();
}

uint64_t PortOf(const json::object& object, absl::string_view name) {
  const json::value& port = JsonView(object, name).Value();
  return port.is_int64() ? static_cast<uint64_t>(port.get_int64()) : 0;
}

absl::StatusOr<json::object> ReadBlock(const json::value& written, absl::Span<const Field> fields,
                                       const std::string& where);

absl::StatusOr<json::value> ReadField(const json::value& value, const Field& field,
                                      const std::string& where) {
  switch (field.type) {
    case kText:
      if (!value.is_string()) return Invalid(where, " must be a string");
      break;
    case kBool:
      if (!value.is_bool()) return Invalid(where, " must be true or false");
      break;
    case kPort: {
      double port = value.is_number() ? value.to_number<double>() : -1;
      if (value.is_string() && !absl::SimpleAtod(JsonView(value).Text(), &port)) port = -1;
      if (port >= 0 && port <= UINT16_MAX && port == std::floor(port))
        return json::value(static_cast<int64_t>(port));
      return Invalid(where, " must be a port from 1 to 65535");
    }
    case kMap:
      if (json::value merged = MergeBlocks(value); merged.is_object()) return merged;
      return Invalid(where, " must be an object");
    case kBlock:
      return ReadBlock(value, field.fields, where);
    case kBlocks: {
      json::array blocks;
      for (const json::value& each : value.is_array() ? value.get_array() : json::array(1, value)) {
        KONSUL_ASSIGN_OR_RETURN(
            json::object block,
            ReadBlock(each, field.fields, absl::StrCat(where, "[", blocks.size(), "]")));
        blocks.emplace_back(std::move(block));
      }
      return json::value(std::move(blocks));
    }
    case kAny:
      break;
  }
  return value;
}

// In the spelling of `fields`. Clients send empty members, also those of later versions.
absl::StatusOr<json::object> ReadBlock(const json::value& written, absl::Span<const Field> fields,
                                       const std::string& where) {
  const json::value value = MergeBlocks(written);
  if (!value.is_object()) return Invalid(where, " must be an object");
  json::object block;
  for (const auto& [name, member] : value.get_object()) {
    std::string key(name);
    std::erase(key, '_');
    const Field* const field = absl::c_find_if(
        fields, [&](const Field& each) { return absl::EqualsIgnoreCase(key, each.name); });
    if (JsonView(member).IsEmpty() &&
        (field == fields.end() || field->type != kAny || !member.is_object()))
      continue;
    if (field == fields.end()) {
      return Invalid(record::kDecodeFailed, "json: unknown field \"", std::string(name), "\" in ",
                     where);
    }
    KONSUL_ASSIGN_OR_RETURN(json::value read,
                            ReadField(member, *field, absl::StrCat(where, ".", field->name)));
    if (field->type == kAny || !JsonView(read).IsEmpty()) block[field->name] = std::move(read);
  }
  return block;
}

absl::Status RequireDefault(const json::object& block, absl::string_view name) {
  const std::string value = JsonView(block, name).Text();
  if (value.empty() || absl::EqualsIgnoreCase(value, "default")) return absl::OkStatus();
  return Invalid(name, " \"", value,
                 "\" is not supported: the service mesh has only the default partition");
}

absl::Status ValidateGatewayMode(const json::object& block) {
  const std::string mode = central::GatewayModeOf(block);
  if (mode.empty() || mode == "none" || mode == "local" || mode == "remote")
    return absl::OkStatus();
  return Invalid("Invalid Mesh Gateway Mode: \"", mode, "\"; use none, local or remote");
}

absl::Status CompleteUpstreams(json::array& upstreams, bool is_transparent) {
  std::set<std::string> destinations, listeners;
  for (json::value& each : upstreams) {
    json::object& upstream = each.get_object();
    upstream.emplace("DestinationType", "service");
    upstream.emplace("MeshGateway", json::object());
    const std::string type = JsonView(upstream, "DestinationType").Text(),
                      name = JsonView(upstream, "DestinationName").Text(),
                      path = JsonView(upstream, "LocalBindSocketPath").Text(),
                      host = JsonView(upstream, "LocalBindAddress").Text(),
                      datacenter = JsonView(upstream, "Datacenter").Text();
    const uint64_t port = PortOf(upstream, "LocalBindPort");
    if (type != "service" && type != "prepared_query")
      return Invalid("unknown upstream destination type: \"", type, "\"");
    if (name.empty()) return Invalid("upstream destination name cannot be empty");
    if (name == "*") return Invalid("upstream destination name cannot be a wildcard");
    KONSUL_RETURN_IF_ERROR(RequireDefault(upstream, "DestinationPartition"));
    const mesh::Name qualified = mesh::Name::OfUpstream(JsonView(each));
    KONSUL_RETURN_IF_ERROR(api::ValidateNamespace(qualified.space));
    if (!qualified.peer.empty() && (!datacenter.empty() || type != "service"))
      return Invalid("upstream \"", name,
                     "\" of a peer cannot be a prepared query or have a datacenter");
    KONSUL_RETURN_IF_ERROR(ValidateGatewayMode(upstream));
    const std::string destination = absl::StrCat(type, " \"", qualified.Text(), "\"",
                                                 datacenter.empty() ? "" : " in ", datacenter);
    if (!destinations.insert(destination).second)
      return Invalid("upstreams cannot contain duplicates of ", destination);
    if (port == 0 && path.empty()) {
      if (is_transparent) continue;
      return Invalid("upstream local bind port or local socket path must be defined and nonzero: ",
                     destination);
    }
    if (port != 0 && !path.empty()) {
      return Invalid(
          "only one of upstream local bind port or local socket path can be defined and nonzero: ",
          destination);
    }
    const std::string listener =
        port == 0 ? path : absl::StrCat(host.empty() ? "127.0.0.1" : host, ":", port);
    if (listeners.insert(listener).second) continue;
    return Invalid(
        "upstreams cannot contain duplicates by local bind address and port or unix path; \"",
        listener, "\" is specified twice");
  }
  return absl::OkStatus();
}

absl::Status CompletePaths(json::array& paths) {
  std::set<uint64_t> ports;
  json::array kept;
  for (json::value& each : paths) {
    json::object& exposed = each.get_object();
    // The agent has added it to a response, and will do so again.
    if (exposed.contains("ParsedFromCheck")) continue;
    const std::string path = JsonView(exposed, "Path").Text(),
                      protocol = absl::AsciiStrToLower(JsonView(exposed, "Protocol").Text());
    const uint64_t port = PortOf(exposed, "ListenerPort");
    if (path.empty()) return Invalid("expose.paths: empty path exposed");
    if (port == 0) return Invalid("expose.paths: invalid listener port: 0");
    if (!ports.insert(port).second)
      return Invalid("expose.paths: duplicate listener ports exposed: ", port);
    if (!protocol.empty() && protocol != "http" && protocol != "http2") {
      return Invalid("protocol '", protocol, "' not supported for path: ", path,
                     ", must be in: [http http2]");
    }
    central::SetIfAny(exposed, "Protocol", json::value(protocol));
    kept.push_back(exposed);
  }
  paths = std::move(kept);
  return absl::OkStatus();
}

absl::Status ValidateKind(const catalog::Service& service, const json::object& proxy) {
  if (service.kind == catalog::kConnectProxy &&
      JsonView(proxy, "DestinationServiceName").Text() == "*") {
    return Invalid(
        "Proxy.DestinationServiceName must not be a wildcard for Connect proxy services");
  }
  if (!service.kind.ends_with("-gateway")) return absl::OkStatus();
  // The listeners of the others come from config entries.
  if (service.port == 0 &&
      (service.kind == "mesh-gateway" || service.kind == "terminating-gateway")) {
    return Invalid("Port must be non-zero for a ", service.kind);
  }
  for (const char* name : {"DestinationServiceName", "DestinationServiceID", "LocalServiceAddress",
                           "LocalServicePort", "LocalServiceSocketPath", "Upstreams"}) {
    if (!proxy.contains(name)) continue;
    return Invalid("The Proxy.", name, " configuration is invalid for a ", service.kind);
  }
  return absl::OkStatus();
}

// Leaves only Native in `service.connect`, and returns the definition of the sidecar, or null.
absl::StatusOr<json::value> TakeSidecar(const json::value& definition, catalog::Service& service) {
  service.connect.clear();
  // Not from `service.connect`, which drops an empty sidecar.
  const json::value* written = record::JsonReader(definition).Object("Connect");
  if (written == nullptr) return json::value();
  KONSUL_ASSIGN_OR_RETURN(json::object connect, ReadBlock(*written, kConnect, "Connect"));
  if (connect.contains("Native") && service.kind == catalog::kConnectProxy) {
    return Invalid("A Proxy cannot also be Connect Native, only typical services");
  }
  json::value sidecar = MergeBlocks(JsonView(connect, "SidecarService").Value());
  connect.erase("SidecarService");
  KONSUL_RETURN_IF_ERROR(service.connect.ReadFrom(connect));
  return sidecar;
}

// With all defaults but its port and checks.
absl::StatusOr<json::object> CompleteSidecar(const json::value& written,
                                             const catalog::Service& parent) {
  if (!written.is_object()) return Invalid("it must be an object");
  if (parent.kind.ends_with("-gateway"))
    return Invalid(parent.kind, " cannot have a sidecar service defined");
  json::object sidecar;
  for (const json::value plain = PlainDefinition(written);
       const auto& [name, member] : plain.get_object()) {
    std::string key(name);
    for (const char* known : kSidecarMembers) {
      if (absl::EqualsIgnoreCase(key, known)) key = known;
    }
    if (!JsonView(member).IsEmpty()) sidecar[key] = member;
  }
  if (sidecar.contains("ID"))
    return Invalid("A SidecarService cannot specify an ID as this is managed by the agent");

  KONSUL_RETURN_IF_ERROR(RequireDefault(sidecar, "Partition"));
  sidecar["ID"] = absl::StrCat(parent.id, kSidecarSuffix);
  sidecar.emplace("Name", absl::StrCat(parent.name, kSidecarSuffix));
  sidecar.emplace("Kind", std::string(catalog::kConnectProxy));
  sidecar.emplace("Address", parent.address);
  sidecar.emplace("Tags", json::array(parent.tags.begin(), parent.tags.end()));
  json::object meta;
  for (const auto& [key, value] : parent.meta) meta[key] = value;
  sidecar.emplace("Meta", std::move(meta));
  sidecar.emplace("Locality", Parse(parent.locality));
  KONSUL_ASSIGN_OR_RETURN(
      json::object proxy,
      ReadBlock(sidecar.emplace("Proxy", json::object()).first->value(), kProxy, "Proxy"));
  proxy.emplace("DestinationServiceName", parent.name);
  proxy.emplace("DestinationServiceID", parent.id);
  const bool has_address =
      proxy.contains("LocalServiceAddress") && proxy.contains("LocalServicePort");
  if (!has_address && !parent.socket_path.empty())
    proxy.emplace("LocalServiceSocketPath", parent.socket_path);
  if (!proxy.contains("LocalServiceSocketPath")) {
    proxy.emplace("LocalServiceAddress", "127.0.0.1");
    proxy.emplace("LocalServicePort", parent.port);
  }
  sidecar["Proxy"] = std::move(proxy);
  return sidecar;
}

absl::Status AttachSidecar(const json::value& written, Registration& parent) {
  KONSUL_ASSIGN_OR_RETURN(const json::object sidecar, CompleteSidecar(written, parent.service));
  parent.sidecar = json::serialize(sidecar);
  absl::Status status = SidecarOf(parent, 1).status();
  if (!status.ok()) parent.sidecar.clear();
  return status;
}

}  // namespace

absl::Status NormalizeProxy(catalog::Service& service) {
  if (service.proxy.empty() && service.kind.empty()) return absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(json::object proxy, ReadBlock(Parse(service.proxy), kProxy, "Proxy"));
  KONSUL_RETURN_IF_ERROR(ValidateKind(service, proxy));
  KONSUL_RETURN_IF_ERROR(ValidateGatewayMode(proxy));
  const std::string mode = JsonView(proxy, "Mode").Text();
  if (!mode.empty() && mode != "direct" && mode != "transparent") {
    return Invalid("Invalid Proxy Mode: \"", mode, "\"; use direct or transparent");
  }
  for (const json::value& each : JsonView(proxy, "EnvoyExtensions").Array()) {
    const std::string name = JsonView(each)["Name"].Text();
    if (!each.get_object().contains("Required") && name != "builtin/ext-authz") continue;
    return Invalid("Envoy extension \"", name,
                   "\" may restrict traffic, and has no effect in a registration: move it to the "
                   "service-defaults entry");
  }
  if (json::value* upstreams = proxy.if_contains("Upstreams")) {
    KONSUL_RETURN_IF_ERROR(CompleteUpstreams(upstreams->get_array(), mode == "transparent"));
  }
  if (JsonView(proxy, "Expose").Object().contains("Paths")) {
    json::object& expose = proxy["Expose"].get_object();
    KONSUL_RETURN_IF_ERROR(CompletePaths(expose["Paths"].get_array()));
    if (JsonView(expose["Paths"]).IsEmpty()) expose.erase("Paths");
  }
  return service.proxy.ReadFrom(proxy);
}

absl::Status ReadMesh(const json::value& definition, Registration& registration,
                      std::vector<std::string>* warnings) {
  catalog::Service& service = registration.service;
  const auto tolerate = [&](const absl::Status& status, absl::string_view block) {
    if (status.ok() || warnings == nullptr) return status;
    warnings->push_back(
        absl::StrCat("`", block, "` of ", service.name, " is ignored: ", status.message()));
    return absl::OkStatus();
  };
  if (const absl::Status proxy = NormalizeProxy(service); !proxy.ok()) {
    KONSUL_RETURN_IF_ERROR(tolerate(proxy, service.kind.empty() ? "proxy" : "kind` with `proxy"));
    service.kind.clear();
    service.proxy.clear();
  }
  const absl::StatusOr<json::value> sidecar = TakeSidecar(definition, service);
  if (!sidecar.ok() || sidecar->is_null()) return tolerate(sidecar.status(), "connect");
  if (registration.is_sidecar)
    return Invalid("A SidecarService cannot have a nested SidecarService");
  const absl::Status attached = AttachSidecar(*sidecar, registration);
  if (attached.ok() || warnings != nullptr) return tolerate(attached, "sidecar_service");
  return absl::Status(attached.code(),
                      absl::StrCat("Invalid SidecarService: ", attached.message()));
}

std::string ExposedService(const catalog::Service& proxy) {
  if (proxy.kind != catalog::kConnectProxy) return "";
  const json::object block = Parse(proxy.proxy);
  return JsonView(block, "Expose")["Checks"].IsEmpty()
             ? ""
             : JsonView(block, "DestinationServiceID").Text();
}

}  // namespace konsul::agent
