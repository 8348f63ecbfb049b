#include "core/catalog/service.h"

#include <algorithm>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/record/json_reader.h"
#include "core/state/keys.h"

namespace konsul::catalog {
namespace {

constexpr uint64_t kPortMax = 65535;
constexpr uint64_t kWeightMax = 65535;
constexpr size_t kMetaPairsMax = 64;
constexpr size_t kMetaNameMax = 128;
constexpr size_t kMetaTextMax = 512;
constexpr absl::string_view kReservedPrefix = "consul-";

std::string WhyNoPair(absl::string_view name, absl::string_view text) {
  if (name.empty()) return "Key cannot be blank";
  const bool plain = std::all_of(name.begin(), name.end(), [](char c) {
    return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '_' || c == '-';
  });
  if (!plain) return "Key contains invalid characters";
  if (name.size() > kMetaNameMax) {
    return absl::StrCat("Key is too long (limit: ", kMetaNameMax, " characters)");
  }
  if (absl::StartsWith(name, kReservedPrefix) && name != kSegmentMeta) {
    return absl::StrCat("Key prefix '", kReservedPrefix, "' is reserved for internal use");
  }
  if (text.size() > kMetaTextMax) {
    return absl::StrCat("Value is too long (limit: ", kMetaTextMax, " characters)");
  }
  return "";
}

absl::Status ValidatePorts(const Service& service) {
  constexpr size_t kPortsMax = 128, kNameMax = 63;
  const auto invalid = [](const auto&... why) {
    return absl::InvalidArgumentError(absl::StrCat("Invalid Ports: ", why...));
  };
  if (service.ports.size() > kPortsMax) return invalid("there are more than ", kPortsMax);
  if (!service.kind.empty()) return invalid("a ", service.kind, " has one Port");
  std::set<std::string> names;
  size_t defaults = 0;
  for (const NamedPort& each : service.ports) {
    if (absl::StripAsciiWhitespace(each.name).empty() || each.name.size() > kNameMax)
      return invalid("each needs a Name of 1 to ", kNameMax, " bytes");
    if (!names.insert(absl::AsciiStrToLower(each.name)).second)
      return invalid("the Name \"", each.name, "\" has to be unique");
    if (each.port == 0 || each.port > kPortMax)
      return invalid("\"", each.name, "\" needs a Port from 1 to ", kPortMax);
    if (each.is_default && ++defaults == 1 && each.port != service.port)
      return invalid("Port differs from the default port; leave it out");
  }
  return defaults == 1 ? absl::OkStatus() : invalid("exactly one must be marked as Default");
}

}  // namespace

absl::Status ValidateMeta(const record::Texts& meta) {
  if (meta.size() > kMetaPairsMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("Node metadata cannot contain more than ", kMetaPairsMax, " key/value pairs"));
  }
  for (const auto& [name, text] : meta) {
    const std::string why = WhyNoPair(name, text);
    if (why.empty()) continue;
    return absl::InvalidArgumentError(
        absl::StrCat("Couldn't load metadata pair ('", name, "', '", text, "'): ", why));
  }
  return absl::OkStatus();
}

void TaggedAddresses::WriteTo(record::JsonWriter& json) const {
  json.BeginObject();
  for (const TaggedAddress& each : *this) {
    json.Key(each.tag);
    record::WriteJson(each, json);
  }
  json.EndObject();
}

absl::Status TaggedAddresses::ReadFrom(const boost::json::value& value) {
  clear();
  for (const auto& [tag, address] : value.as_object()) {
    TaggedAddress& each = emplace_back();
    each.tag = std::string(tag);
    KONSUL_RETURN_IF_ERROR(
        record::Within(each.tag, record::ReadJson(address, record::Others::kAllowed, each)));
  }
  std::sort(begin(), end(), [](const auto& a, const auto& b) { return a.tag < b.tag; });
  return absl::OkStatus();
}

std::string Service::Key() const { return state::ServiceKey(node, id); }

absl::Status Service::Validate() const {
  KONSUL_RETURN_IF_ERROR(state::ValidateService(node, id, name));
  if (kind == kConnectProxy && proxy.TextOf("DestinationServiceName").empty()) {
    return absl::InvalidArgumentError(
        "Proxy.DestinationServiceName must be non-empty for Connect proxy services");
  }
  if (kind == kConnectProxy && port == 0 && socket_path.empty()) {
    return absl::InvalidArgumentError("Port or SocketPath must be set for a connect-proxy");
  }
  if (port > kPortMax) return absl::InvalidArgumentError(absl::StrCat("Invalid port ", port));
  if (!ports.empty()) KONSUL_RETURN_IF_ERROR(ValidatePorts(*this));
  if (address == "0.0.0.0" || address == "::" || address == "[::]") {
    return absl::InvalidArgumentError("Invalid service address");
  }
  record::Texts checked = kind == "mesh-gateway" ? meta : record::Texts();
  checked.erase(kWanFederationMeta);
  const absl::Status good = ValidateMeta(kind == "mesh-gateway" ? checked : meta);
  if (good.ok()) return good;
  return absl::InvalidArgumentError(absl::StrCat("Invalid Service Meta for node ", node,
                                                 " and serviceID ", id, ": ", good.message()));
}

absl::Status Complete(Service& service) {
  if (service.id.empty()) service.id = service.name;
  for (const NamedPort& each : service.ports) {
    if (each.is_default && service.port == 0) service.port = each.port;
  }
  const Weights& weights = service.weights;
  if (weights.passing == 0 || std::max(weights.passing, weights.warning) > kWeightMax) {
    service.weights = {.passing = 1, .warning = 1};
  }
  const auto check = [&](absl::string_view what, size_t bytes, size_t max) {
    if (bytes <= max) return absl::OkStatus();
    return absl::OutOfRangeError(absl::StrCat(what, " of service \"", service.id,
                                              "\" are too long (", bytes, " > ", max, " bytes)"));
  };
  size_t tags = 0;
  for (const std::string& tag : service.tags) tags += tag.size();
  KONSUL_RETURN_IF_ERROR(check("the tags", tags, kTagBytesMax));
  return check("Proxy, Connect and Locality",
               service.proxy.size() + service.connect.size() + service.locality.size(),
               kKeptBytesMax);
}

}  // namespace konsul::catalog

namespace konsul::record {

template struct Codec<catalog::Service>;
template void WriteJson(const catalog::Service&, JsonWriter&);
template absl::Status ReadJson(const boost::json::value&, Others, catalog::Service&);
template std::vector<Member> Describe<catalog::Service>();

}  // namespace konsul::record
