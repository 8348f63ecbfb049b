#include "core/eureka/instance.h"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cstdint>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/catalog/history.h"
#include "core/catalog/instances.h"
#include "core/catalog/node.h"
#include "core/record/json_reader.h"

namespace konsul::eureka {
namespace {

namespace json = boost::json;

constexpr absl::string_view kUp = "UP";
constexpr Duration kLeaseDefault = 90s;  // as Eureka's
constexpr Duration kLeaseMin = 1s, kLeaseMax = 24h;
// An instance whose lease has ended is critical for so long, and then gone.
constexpr Duration kGoneAfter = 1min;

// As Netflix's client names them.
constexpr char kPlainCenter[] = "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo";
constexpr char kAmazonCenter[] = "com.netflix.appinfo.AmazonInfo";

// A text, or a number or truth as one.
std::string TextOf(const json::object& object, absl::string_view name) {
  const json::value* value = object.if_contains({name.data(), name.size()});
  if (value == nullptr || value->is_null()) return "";
  if (value->is_string()) return std::string(value->get_string());
  return value->is_structured() ? "" : json::serialize(*value);
}

const json::object* ObjectOf(const json::object& object, absl::string_view name) {
  const json::value* value = object.if_contains({name.data(), name.size()});
  return value == nullptr ? nullptr : value->if_object();
}

struct Port {
  uint32_t number = 0;
  bool enabled = true;
};

// {"$": 8080, "@enabled": "true"}, or the number alone; nothing when there is none.
absl::StatusOr<std::optional<Port>> PortOf(const json::object& instance, absl::string_view name) {
  const json::object* port = ObjectOf(instance, name);
  const std::string text = port == nullptr ? TextOf(instance, name) : TextOf(*port, "$");
  Port found;
  found.enabled = port == nullptr || TextOf(*port, "@enabled") != "false";
  if (absl::SimpleAtoi(text, &found.number) && found.number <= 65535) return found;
  if (!found.enabled || (port == nullptr && text.empty())) return std::nullopt;
  return absl::InvalidArgumentError(absl::StrCat("\"", name, "\" is no port"));
}

// Consul's metadata has fewer letters in its names, and shorter texts.
record::Texts MetaOf(const json::object& instance) {
  record::Texts meta;
  const json::object* metadata = ObjectOf(instance, "metadata");
  if (metadata == nullptr) return meta;
  for (const auto& [name, value] : *metadata) {
    if (name.starts_with('@')) continue;  // Java's name for the kind of map
    std::string key(name);
    std::replace_if(
        key.begin(), key.end(),
        [](char c) { return !absl::ascii_isalnum(c) && c != '-' && c != '_'; }, '-');
    record::Texts with = meta;
    with[key] = TextOf(*metadata, {name.data(), name.size()});
    if (catalog::ValidateMeta(with).ok()) meta = std::move(with);
  }
  return meta;
}

json::object Show(Port port) {
  return {{"$", port.number}, {"@enabled", port.enabled ? "true" : "false"}};
}

// What it has said of itself; empty when it was registered in another way.
json::object Said(const catalog::Instance& instance) {
  const std::string lease = LeaseOf(instance.service.id);
  for (const catalog::Check& check : instance.checks) {
    if (check.id != lease) continue;
    boost::system::error_code error;
    json::value said = json::parse(check.notes, error);
    return error || !said.is_object() ? json::object() : std::move(said.get_object());
  }
  return {};
}

json::object TextsOf(const json::object& object) {
  json::object texts;
  for (const auto& [key, value] : object) {
    if (!key.starts_with('@')) texts[key] = TextOf(object, {key.data(), key.size()});
  }
  return texts;
}

json::object ToJson(const record::Texts& texts) {
  json::object object;
  for (const auto& [key, value] : texts) object[key] = value;
  return object;
}

// Adds what it says. A client that cannot read one instance cannot read any: what has not the form
// that it must have is left out.
void AddSaid(const json::object& said, json::object& shown) {
  int64_t number = 0;
  for (const auto& [key, value] : said) {
    const absl::string_view name(key.data(), key.size());
    const json::object* const object = value.if_object();
    if (name == "port" || name == "securePort") {
      const auto port = PortOf(said, name);
      if (port.ok() && *port) shown[key] = Show(**port);
    } else if (name == "metadata" && object != nullptr) {
      shown[key] = TextsOf(*object);
    } else if (name == "leaseInfo" && object != nullptr) {
      json::object& lease = shown[key].as_object();
      for (const auto& [what, seconds] : *object) {
        if (absl::SimpleAtoi(TextOf(*object, {what.data(), what.size()}), &number)) {
          lease[what] = number;
        }
      }
    } else if (name == "dataCenterInfo" && object != nullptr) {
      const json::object* const metadata = ObjectOf(*object, "metadata");
      if (TextOf(*object, "@class") != kAmazonCenter || metadata == nullptr) continue;
      shown[key] = {
          {"@class", kAmazonCenter}, {"name", "Amazon"}, {"metadata", TextsOf(*metadata)}};
    } else if (!value.is_structured() && !value.is_null() && ObjectOf(shown, name) == nullptr) {
      const bool is_number = name == "countryId" || name == "lastDirtyTimestamp";
      if (!is_number || absl::SimpleAtoi(TextOf(said, name), &number)) shown[key] = value;
    }
  }
}

}  // namespace

std::string ServiceIdOf(absl::string_view app, absl::string_view id) {
  return absl::StrCat(absl::AsciiStrToLower(app), ":", id);
}
std::string LeaseOf(absl::string_view service_id) {
  return absl::StrCat(catalog::kLeasePrefix, service_id);
}
std::string StatusCheckOf(absl::string_view service_id) {
  return absl::StrCat("eureka-status:", service_id);
}

std::string OverrideOf(absl::string_view service_id) {
  return absl::StrCat("eureka-override:", service_id);
}

agent::CheckDefinition StatusCheck(absl::string_view service_id, absl::string_view status) {
  if (status.empty()) status = kUp;
  return {.id = StatusCheckOf(service_id),
          .name = "Eureka status",
          .notes = std::string(status),
          .service_id = std::string(service_id),
          .status = std::string(status == kUp ? catalog::kPassing : catalog::kCritical)};
}

std::optional<int64_t> DirtyTimeOf(const agent::CheckDefinition& lease) {
  const json::value said = record::ParseJson(lease.notes).value_or(nullptr);
  int64_t time = 0;
  const bool known =
      said.is_object() && absl::SimpleAtoi(TextOf(said.get_object(), "lastDirtyTimestamp"), &time);
  return known ? std::optional(time) : std::nullopt;
}

json::object WithMetadata(const catalog::Instance& instance, const record::Texts& more) {
  json::object said = Said(instance);
  if (ObjectOf(said, "metadata") == nullptr) said["metadata"] = ToJson(instance.service.meta);
  for (const auto& [key, value] : more) said["metadata"].get_object()[key] = value;
  return {{"instance", std::move(said)}};
}

bool IsLeased(const catalog::Instance& instance) {
  const std::string lease = LeaseOf(instance.service.id);
  return std::any_of(instance.checks.begin(), instance.checks.end(),
                     [&](const catalog::Check& check) { return check.id == lease; });
}

absl::StatusOr<agent::Registration> ReadInstance(const json::object& body, absl::string_view app) {
  const json::object* said = ObjectOf(body, "instance");
  if (said == nullptr) return absl::InvalidArgumentError("\"instance\" is missing");
  agent::Registration registration;
  catalog::Service& service = registration.service;
  service.name = absl::AsciiStrToLower(app);
  std::string id = TextOf(*said, "instanceId");
  const json::object* center = ObjectOf(*said, "dataCenterInfo");
  const json::object* amazon =
      center == nullptr || !absl::EqualsIgnoreCase(TextOf(*center, "name"), "Amazon")
          ? nullptr
          : ObjectOf(*center, "metadata");
  if (id.empty() && amazon != nullptr) id = TextOf(*amazon, "instance-id");
  if (id.empty()) id = TextOf(*said, "hostName");
  if (id.empty()) {
    return absl::InvalidArgumentError("\"instanceId\" and \"hostName\" are missing");
  }
  service.id = ServiceIdOf(app, id);
  service.address = TextOf(*said, "ipAddr");
  if (service.address.empty()) service.address = TextOf(*said, "hostName");
  KONSUL_ASSIGN_OR_RETURN(std::optional<Port> port, PortOf(*said, "port"));
  if (!port || !port->enabled) {
    KONSUL_ASSIGN_OR_RETURN(port, PortOf(*said, "securePort"));
  }
  service.port = port && port->enabled ? port->number : 0;
  service.meta = MetaOf(*said);
  KONSUL_RETURN_IF_ERROR(catalog::Complete(service));

  Duration lease = kLeaseDefault;
  uint32_t seconds = 0;
  if (const json::object* info = ObjectOf(*said, "leaseInfo");
      info != nullptr && absl::SimpleAtoi(TextOf(*info, "durationInSecs"), &seconds) &&
      seconds > 0) {
    lease = std::clamp<Duration>(std::chrono::seconds(seconds), kLeaseMin, kLeaseMax);
  }
  json::object kept = *said;
  kept["instanceId"] = id;
  // A check has little room, and the service may have all of the metadata already.
  const json::object* metadata = ObjectOf(*said, "metadata");
  if (metadata != nullptr && TextsOf(*metadata) == ToJson(service.meta)) kept.erase("metadata");
  for (const char* known : {"status", "actionType", "lastUpdatedTimestamp"}) kept.erase(known);
  registration.checks.push_back({.id = LeaseOf(service.id),
                                 .name = "Eureka lease",
                                 .notes = json::serialize(kept),
                                 .service_id = service.id,
                                 .status = std::string(catalog::kPassing),
                                 .ttl = lease,
                                 .deregister_after = kGoneAfter});
  const std::string status = absl::AsciiStrToUpper(TextOf(*said, "status"));
  registration.checks.push_back(StatusCheck(service.id, status));
  return registration;
}

std::string StatusOf(const catalog::Instance& instance) {
  const std::string status = catalog::StatusOf(instance.checks);
  if (status == "maintenance") return "OUT_OF_SERVICE";
  if (status != catalog::kCritical) return std::string(kUp);
  std::string said;
  for (const catalog::Check& check : instance.checks) {
    if (check.status != catalog::kCritical) continue;
    const bool overrides = check.id == OverrideOf(instance.service.id);
    if (!overrides && check.id != StatusCheckOf(instance.service.id)) return "DOWN";
    if (overrides || said.empty()) said = check.notes;
  }
  // Clients know others, and count them, as this one.
  return said == "STARTING" || said == "DOWN" || said == "OUT_OF_SERVICE" ? said : "UNKNOWN";
}

json::object Show(const catalog::Instance& instance) {
  const auto& [node, service, checks] = instance;
  const std::string address = service.address.empty() ? node.address : service.address;
  json::object shown = {// Ids of services are those of a node.
                        {"instanceId", absl::StrCat(node.name, ":", service.id)},
                        {"hostName", address},
                        {"ipAddr", address},
                        {"port", Show(Port{.number = static_cast<uint32_t>(service.port)})},
                        {"securePort", Show(Port{.number = 443, .enabled = false})},
                        {"countryId", 1},
                        {"dataCenterInfo", {{"@class", kPlainCenter}, {"name", "MyOwn"}}},
                        {"leaseInfo", {{"renewalIntervalInSecs", 30}, {"durationInSecs", 90}}},
                        {"metadata", ToJson(service.meta)},
                        {"vipAddress", service.name},
                        {"secureVipAddress", service.name},
                        {"isCoordinatingDiscoveryServer", "false"},
                        {"lastDirtyTimestamp", "0"}};
  AddSaid(Said(instance), shown);
  shown["app"] = absl::AsciiStrToUpper(service.name);
  shown["status"] = StatusOf(instance);
  if (!shown.contains("overriddenStatus")) shown["overriddenStatus"] = "UNKNOWN";
  for (const catalog::Check& check : checks) {
    if (catalog::IsMaintenance(check.id) || check.id == OverrideOf(service.id))
      shown["overriddenStatus"] = StatusOf(instance);
  }
  shown["lastUpdatedTimestamp"] = absl::StrCat(service.modify_index);
  shown["actionType"] = "ADDED";
  return shown;
}

}  // namespace konsul::eureka
