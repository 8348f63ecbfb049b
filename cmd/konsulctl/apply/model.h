// What `konsulctl apply`, `diff` and `export` work on (docs/reference/resources.md). Plain values;
// nothing here suspends.
#ifndef KONSUL_CMD_KONSULCTL_APPLY_MODEL_H_
#define KONSUL_CMD_KONSULCTL_APPLY_MODEL_H_

#include <boost/json.hpp>
#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"

namespace konsul::ctl::apply {

namespace json = boost::json;

inline constexpr char kApiVersion[] = "konsul.io/v1alpha1";
inline constexpr char kDefault[] = "default";        // the namespace
inline constexpr char kOwners[] = "konsul/owners/";  // the prefix of all bookkeeping keys
// Names the intentions whose destination is every namespace. Their record is in the default one.
inline constexpr char kAllNamespacesEntry[] = "service-intentions/*/*";

enum class Type {
  kPolicy,
  kNamespace,
  kSchema,
  kKey,
  kService,
  kConfig,
  kAlertRule,
  kWatch,
  kRemedy,
  kEdgeNode,
  kDeviceType,
  kDevice,
  kFirmware
};
inline constexpr const char* kTypeNames[] = {"policy",
                                             "namespace",
                                             "schema",
                                             "key",
                                             "service",
                                             "config",
                                             "alert-rule",
                                             "anomaly-watch",
                                             "remediation-policy",
                                             "edge-node",
                                             "device-type",
                                             "device",
                                             "firmware-rollout"};
inline const char* NameOf(Type type) { return kTypeNames[static_cast<int>(type)]; }
// Whether objects of this type replicate from the primary datacenter.
inline bool IsGlobal(Type type) {
  return type == Type::kPolicy || type == Type::kNamespace || type == Type::kConfig;
}

// `name` is in lower case.
inline bool IsBuiltinPolicy(const std::string& name) {
  return name == "global-management" || name == "namespace-management" ||
         name.starts_with("builtin/");
}

// The API's name of each member of a namespace's quota, and its name in a file.
inline constexpr std::pair<const char*, const char*> kQuotas[] = {
    {"Keys", "keys"},         {"Bytes", "bytes"},     {"Instances", "instances"},
    {"Sessions", "sessions"}, {"Watches", "watches"}, {"RequestsPerSecond", "requestsPerSecond"},
    {"Burst", "burst"}};

// Kinds whose spec is the API's object, with a lower-case initial in each member's name.
struct PlainKind {
  Type type;
  const char *kind, *file, *list, *path;
};
inline constexpr PlainKind kPlainKinds[] = {
    {Type::kAlertRule, "AlertRule", "alerts", "/v1/alert/rules", "/v1/alert/rule/"},
    {Type::kWatch, "AnomalyWatch", "anomalies", "/v1/anomaly/watches", "/v1/anomaly/watch/"},
    {Type::kRemedy, "RemediationPolicy", "remediation", "/v1/remediation/policies",
     "/v1/remediation/policy/"},
    {Type::kEdgeNode, "EdgeNode", "edge", "/v1/edge/nodes", "/v1/edge/node/"},
    {Type::kDeviceType, "DeviceType", "edge", "/v1/edge/types", "/v1/edge/type/"},
    {Type::kDevice, "Device", "devices", "/v1/edge/devices", "/v1/edge/device/"},
    {Type::kFirmware, "FirmwareRollout", "edge", "/v1/edge/rollouts", "/v1/edge/rollout/"}};
const PlainKind* PlainKindOf(Type type);  // or null
// The managed members of such an object or spec, named as in a file or as in the API.
json::object PlainFields(const json::object& object, bool for_file = false);

struct Scope {
  std::string datacenter, name_space;
  friend auto operator<=>(const Scope&, const Scope&) = default;
};

struct Id {
  Scope scope;
  Type type = Type::kKey;
  std::string name;  // as in the ownership record
  friend auto operator<=>(const Id&, const Id&) = default;
};

// The ID of a config entry in the API's form.
Id EntryId(const std::string& datacenter, const json::object& entry);
// The scope and name under which the API has an object.
Id InApi(Id id);

// The managed fields of an object, normalized so that files and servers can be compared. Empty if
// the object is absent. The "Value" of a key holds any bytes.
using Value = std::optional<json::object>;

struct Wanted {
  json::object value;
  bool retain = false;
  std::string where;  // "FILE:LINE: FIELD"
};

struct Rollout {
  struct Stage {
    Scope scope;                  // in which services are watched
    bool all_namespaces = false;  // takes the changes of its whole datacenter
  };
  std::vector<Stage> stages;
  std::vector<std::string> services;
  Duration bake_time{};
  uint64_t healthy_percent = 100;
};

struct Desired {
  std::map<Id, Wanted> objects;
  std::optional<Rollout> rollout;
};

// An object and its ownership record, as read from the cluster.
struct Live {
  Value value;
  json::object raw;           // as the API returned it, with the index for a check-and-set
  std::string obstacle;       // why it must not be written or deleted, if so
  bool lacks_node = false;    // of a service instance
  std::string record;         // empty if there is none
  uint64_t record_index = 0;  // 0 if there is none
};

// Takes an object and its record from `live` to `value` and `record`.
struct Change {
  Id id;
  Live live;
  Value value;
  std::string record;
  bool unowned = false;  // it has and gets no record, so it needs no permission to write one

  bool Writes() const;  // the object, and not only its record
  // "create", "update", "delete", "adopt" or "release".
  absl::string_view Action() const;
};

// Messages for people, one line each.
using Lines = std::vector<std::string>;
// FailedPrecondition that lists the problems, or OK if there is none.
absl::Status Refusal(const Lines& problems);

// A member; null, or empty, if it is missing or of another type.
const json::value& At(const json::object& object, absl::string_view key);
const json::object& ObjectAt(const json::object& object, absl::string_view key);
const json::array& ArrayAt(const json::object& object, absl::string_view key);
// Of a string, its bytes; of anything else, its JSON with plain decimals.
std::string TextOf(const json::value& value);
// Equality, except that decimals may differ by the rounding error of a JSON parser.
bool Same(const Value& a, const Value& b);
// UTF-8 without control characters other than tabs and line feeds.
bool IsPrintable(absl::string_view text);

std::string Describe(const Scope& scope);    // dc1/default
std::string Describe(const Id& id);          // key "a/b" in dc1/default
std::string Describe(const Change& change);  // create key "a/b" in dc1/default
// Each change, with the lines that differ if `values` is set.
std::string PlanText(const std::vector<Change>& changes, bool values);
std::string Summary(const std::vector<Change>& changes);  // 2 to create, 1 to delete
json::array PlanJson(const std::vector<Change>& changes);

}  // namespace konsul::ctl::apply

#endif  // KONSUL_CMD_KONSULCTL_APPLY_MODEL_H_
