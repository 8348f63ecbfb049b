#include "core/mesh/config/chain_parts.h"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cmath>
#include <cstdint>
#include <set>
#include <string>
#include <utility>

#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/mesh/config/chain.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/place.h"
#include "core/mesh/defaults/merge.h"
#include "core/record/json_view.h"

namespace konsul::mesh {
namespace {

namespace json = boost::json;
using central::SetIfAny;
using record::JsonView;

// FNV-1 with 64 bits.
uint64_t Hash(absl::string_view bytes) {
  uint64_t hash = 0xcbf29ce484222325;
  for (const char byte : bytes) hash = hash * 0x100000001b3 ^ static_cast<uint8_t>(byte);
  return hash;
}

std::string LittleEndian(uint64_t number) {
  std::string bytes;
  for (int shift = 0; shift < 64; shift += 8) bytes += static_cast<char>(number >> shift);
  return bytes;
}

uint64_t HashField(absl::string_view name, uint64_t value) {
  return Hash(LittleEndian(Hash(name)) + LittleEndian(value));
}

float WeightOf(const json::object& split) {
  const json::value& weight = JsonView(split, "Weight").Value();
  return weight.is_number() ? static_cast<float>(weight.to_number<double>()) : 0;
}

}  // namespace

std::string NameOf(absl::string_view kind, absl::string_view name) {
  return absl::StrCat(kind, " ", InQuotes(name));
}

// Consul hashes a Go struct: the hash of its type's name, XORed with that of each field.
std::string CustomizationHash(const ChainRequest& overrides) {
  const auto timeout = static_cast<uint64_t>(overrides.connect_timeout.count());
  if (overrides.protocol.empty() && overrides.mesh_gateway.empty() && timeout == 0) return "";
  const uint64_t gateway =
      Hash("MeshGatewayConfig") ^ HashField("Mode", Hash(overrides.mesh_gateway));
  const uint64_t hash = Hash("") ^ HashField("OverrideMeshGateway", gateway) ^
                        HashField("OverrideProtocol", Hash(overrides.protocol)) ^
                        HashField("OverrideConnectTimeout", Hash(LittleEndian(timeout)));
  return absl::StrCat(absl::Hex(hash)).substr(0, 8);
}

json::object NestSplit(const json::object& outer, json::object inner) {
  // In single precision, so that it rounds as Consul does.
  const float weight = WeightOf(outer) * WeightOf(inner) / 100;
  inner.erase("Weight");
  SetIfAny(inner, "Weight", std::round(static_cast<double>(weight * 100)) / 100);
  json::object definition = JsonView(inner, "Definition").Object();
  for (const char* side : {"RequestHeaders", "ResponseHeaders"}) {
    json::object merged = JsonView(outer, side).Object();
    const JsonView own(definition, side);
    for (const char* operation : {"Add", "Set"}) {
      json::object headers = JsonView(merged, operation).Object();
      for (const auto& [name, value] : own[operation].Object()) headers[name] = value;
      SetIfAny(merged, operation, std::move(headers));
    }
    json::array removed = JsonView(merged, "Remove").Array();
    std::set<std::string> known;
    for (const json::value& name : removed) known.insert(JsonView(name).Text());
    for (const json::value& name : own["Remove"].Array()) {
      if (known.insert(JsonView(name).Text()).second) removed.push_back(name);
    }
    SetIfAny(merged, "Remove", std::move(removed));
    SetIfAny(definition, side, std::move(merged));
  }
  inner["Definition"] = std::move(definition);
  return inner;
}

bool IsHttp(absl::string_view protocol) {
  return protocol == "http" || protocol == "http2" || protocol == "grpc";
}

absl::StatusOr<std::string> ProtocolOf(Entries& entries, absl::string_view service) {
  KONSUL_ASSIGN_OR_RETURN(const json::object* defaults, entries.Find(kServiceDefaults, service));
  std::string protocol = defaults == nullptr ? "" : JsonView(*defaults, "Protocol").Text();
  if (protocol.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const json::object* global, entries.Find(kProxyDefaults, "global"));
    if (global != nullptr) protocol = JsonView(*global, "Config")["protocol"].Text();
  }
  return protocol.empty() ? "tcp" : absl::AsciiStrToLower(protocol);
}

absl::StatusOr<ChainOutline> OutlineOf(Entries& entries, absl::string_view service) {
  // Neither affects the outline. The trust domain has its real length, for the size limit.
  const ChainRequest request = {.service = std::string(service),
                                .datacenter = "dc1",
                                .trust_domain = "00000000-0000-0000-0000-000000000000.consul"};
  KONSUL_ASSIGN_OR_RETURN(const json::object chain, CompileChain(entries, request));
  return ChainOutline{JsonView(chain, "Protocol").Text(),
                      !JsonView(chain, "StartNode").Text().starts_with("resolver:")};
}

}  // namespace konsul::mesh
