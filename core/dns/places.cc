#include "core/dns/places.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/record/text.h"

namespace konsul::dns {
namespace {

using record::JsonReader;

// Who has addresses of both families says so in tags. That of its own family goes before `address`.
void AddTagged(absl::FunctionRef<std::string(const std::string&)> tagged, bool wan,
               std::string& address, std::string& other) {
  const auto of = [&](const std::string& family) {
    std::string lan = tagged("lan_" + family);
    if (!wan) return lan;
    // Agents fill in the LAN address, which must not hide the one that `wan` has.
    std::string far = tagged("wan_" + family);
    return far == lan && !tagged("wan").empty() && tagged("wan") != tagged("lan") ? "" : far;
  };
  std::string v4 = of("ipv4"), v6 = of("ipv6");
  if (absl::StrContains(address, ':')) std::swap(v4, v6);
  if (!v4.empty()) address = std::move(v4);
  other = std::move(v6);
}

absl::Status ReadNode(const boost::json::value& value, bool wan, Place& place) {
  JsonReader json(value);
  record::Texts tagged;
  json.Read("Node", place.node);
  json.Read("Address", place.node_address);
  json.Read("TaggedAddresses", tagged);
  json.Read("Meta", place.node_meta);
  AddTagged([&](const std::string& tag) { return tagged[tag]; }, wan, place.node_address,
            place.node_other);
  return json.status();
}

// Whether the worst of the checks is critical, and whether one warns.
struct Health {
  bool critical = false;
  bool warns = false;
  bool maintenance = false;
};
absl::StatusOr<Health> ReadChecks(const boost::json::array& checks) {
  Health health;
  for (const boost::json::value& each : checks) {
    JsonReader json(each);
    std::string status, id;
    json.Read("Status", status);
    if (status == "critical") json.Read("CheckID", id);
    KONSUL_RETURN_IF_ERROR(json.status());
    health.critical |= status == "critical";
    health.warns |= status == "warning";
    health.maintenance |= id == "_node_maintenance" || id.starts_with("_service_maintenance:");
  }
  return health;
}

// Nothing when the instance is not healthy enough, or lacks the named port.
absl::StatusOr<std::optional<Place>> ReadInstance(const boost::json::value& value, Kind kind,
                                                  bool wan, absl::string_view port_name) {
  Place place;
  JsonReader json(value);
  const auto* node = json.Object("Node");
  const auto* service = json.Object("Service");
  const auto* checks = json.List("Checks");
  KONSUL_RETURN_IF_ERROR(json.status());
  if (node == nullptr || service == nullptr) {
    return absl::InvalidArgumentError("an instance without node or service");
  }
  Health health;
  if (checks != nullptr) {
    KONSUL_ASSIGN_OR_RETURN(health, ReadChecks(*checks));
  }
  // A prepared query has already applied its own health filter.
  if (kind == Kind::kAnyHealth ? health.maintenance : health.critical && kind != Kind::kQuery)
    return std::nullopt;
  KONSUL_RETURN_IF_ERROR(ReadNode(*node, wan, place));
  JsonReader of_service(*service);
  of_service.Read("Service", place.service);
  of_service.Read("Address", place.address);
  of_service.Read("Tags", place.tags);
  if (const auto* tagged = of_service.Object("TaggedAddresses"); tagged != nullptr) {
    JsonReader all(*tagged);
    const auto text = [&](absl::string_view tag) {
      std::string address;
      const auto* of_tag = all.Object(tag);
      if (of_tag != nullptr) JsonReader(*of_tag).Read("Address", address);
      return address;
    };
    AddTagged(text, wan, place.address, place.other);
  }
  // An SRV target must not be the node's name, which other agents would not translate.
  const auto* of_node = JsonReader(*node).Object("TaggedAddresses");
  if (wan && place.address.empty() && of_node != nullptr) {
    std::string lan, far;
    JsonReader(*of_node).Read("lan", lan);
    JsonReader(*of_node).Read("wan", far);
    if (!far.empty() && far != lan) {
      place.address = std::exchange(place.node_address, lan);
      place.other = std::exchange(place.node_other, "");
    }
  }
  uint64_t port = 0;
  uint64_t weight = 1;
  if (kind == Kind::kWithMeta) of_service.Read("Meta", place.meta);
  if (port_name.empty()) {
    of_service.Read("Port", port);
  } else {
    for (const record::JsonView each : record::JsonView(*service)["Ports"].List()) {
      if (absl::EqualsIgnoreCase(each["Name"].TextView(), port_name))
        port = each["Port"].Unsigned();
    }
    if (port == 0) return std::nullopt;
  }
  if (const auto* weights = of_service.Object("Weights");
      weights != nullptr && !mutation::On(Mutation::kDnsWeightLost)) {
    JsonReader(*weights).Read(health.warns ? "Warning" : "Passing", weight);
  }
  KONSUL_RETURN_IF_ERROR(of_service.status());
  place.port = static_cast<uint16_t>(std::min<uint64_t>(port, UINT16_MAX));
  place.weight = static_cast<uint16_t>(std::min<uint64_t>(weight, UINT16_MAX));
  return place;
}

}  // namespace

absl::StatusOr<std::optional<Place>> ReadElement(Kind kind, absl::string_view element, bool wan,
                                                 absl::string_view port) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value value, record::ParseJson(element));
  if (kind == Kind::kDatacenters)
    return Place{.node = value.is_string() ? std::string(value.get_string()) : ""};
  if (kind == Kind::kVirtual) return Place{.node_address = record::JsonView(value).Text()};
  if (kind != Kind::kNodesAt) return ReadInstance(value, kind, wan, port);
  Place place;
  KONSUL_RETURN_IF_ERROR(ReadNode(value, wan, place));
  return place;
}

absl::Status ReadRest(Kind kind, absl::string_view body, Places& places, bool wan) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value value, record::ParseJson(body));
  if (kind == Kind::kServicesAt) {
    if (!value.is_object()) return absl::InvalidArgumentError("services must be a JSON object");
    for (const auto& member : value.get_object()) {
      places.all.emplace_back().service = std::string(member.key());
    }
    return absl::OkStatus();
  }
  if (kind == Kind::kVirtual) return absl::OkStatus();
  if (kind != Kind::kQuery && kind != Kind::kNode) {
    return value.is_array() ? absl::OkStatus() : absl::InvalidArgumentError("there is no list");
  }
  JsonReader json(value);
  if (kind == Kind::kNode) {
    const auto* node = json.Object("Node");
    KONSUL_RETURN_IF_ERROR(json.status());
    return node == nullptr ? absl::OkStatus() : ReadNode(*node, wan, places.all.emplace_back());
  }
  std::string ttl;
  if (const auto* dns = json.Object("DNS")) JsonReader(*dns).Read("TTL", ttl);
  if (const std::optional<Duration> time = record::ParseDuration(ttl)) {
    places.ttl = static_cast<uint32_t>(std::clamp<int64_t>(*time / 1s, 0, INT32_MAX));
  }
  return json.status();
}

size_t SizeOf(const Place& place) {
  size_t size = 3 * sizeof(Place) + 3 * place.node.size() + place.node_address.size() +
                place.service.size() + place.address.size() + 2 * place.key.size();
  for (const auto& [key, value] : place.node_meta) size += 2 * (key.size() + value.size());
  for (const auto& [key, value] : place.meta)
    size += 2 * (sizeof(Place) + key.size() + value.size());
  for (const std::string& tag : place.tags) size += 2 * (sizeof(tag) + tag.size());
  return size;
}

void Places::Put(std::string key, Place place) {
  Remove(key);
  place.key = std::move(key);
  const size_t size = SizeOf(place);
  ++offered_;
  if (bytes + size > bytes_max_) {
    is_subset_ = true;
    if (in_order) return;
    // Reservoir sampling: each has the same chance to stay, however many come.
    const size_t other = random_.Below(offered_);
    if (other >= all.size() || bytes - SizeOf(all[other]) + size > bytes_max_) return;
    RemoveAt(other);
  }
  bytes += size;
  if (!place.key.empty()) positions_[place.key] = all.size();
  // Moving many places to a larger buffer would stall the event loop. Untouched pages cost nothing.
  constexpr size_t kMany = 4096;
  if (all.size() == kMany) all.reserve(8 * kMany);
  all.push_back(std::move(place));
  for (const auto& each : derived) {
    if (each != nullptr) each->Add(all.back());
  }
}

void Places::Remove(const std::string& key) {
  if (const auto found = positions_.find(key); found != positions_.end()) RemoveAt(found->second);
}

void Places::RemoveAt(size_t position) {
  if (position + 1 < all.size()) {
    std::swap(all[position], all.back());
    if (!all[position].key.empty()) positions_[all[position].key] = position;
  }
  for (const auto& each : derived) {
    if (each != nullptr) each->Remove(all.back());
  }
  bytes -= SizeOf(all.back());
  positions_.erase(all.back().key);
  all.pop_back();
}

}  // namespace konsul::dns
