#include "core/mesh/config/tenancy.h"

#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/namespaces.h"
#include "core/mesh/config/fields.h"
#include "core/mesh/config/place.h"
#include "core/mesh/defaults/name.h"

namespace konsul::mesh {
namespace {

namespace json = boost::json;
using record::JsonView;
using VisitName = absl::FunctionRef<void(json::object& owner, const char* member)>;

// Visits each object that may have a Namespace, with the member that this qualifies.
void ForEachName(absl::Span<const Field> fields, json::object& object, VisitName visit) {
  bool qualified = false, has_service = false;
  for (const Field& field : fields) {
    qualified |= field.type == Field::kSpace;
    has_service |= field.name == "Service";
    json::value* member = object.if_contains({field.name.data(), field.name.size()});
    if (member == nullptr || field.type != Field::kObject) continue;
    const auto enter = [&](json::value& each) {
      if (each.is_object()) ForEachName(field.members, each.get_object(), visit);
    };
    if (member->is_array()) {
      for (json::value& each : member->get_array()) enter(each);
    } else if ((field.flags & Field::kMap) != 0 && member->is_object()) {
      for (auto& each : member->get_object()) enter(each.value());
    } else {
      enter(*member);
    }
  }
  if (qualified) visit(object, has_service ? "Service" : "Name");
}

absl::Status CheckQualifiers(const Name& name, bool of_intention) {
  const auto invalid = [&](const char* problem) {
    return absl::InvalidArgumentError(absl::StrCat(InQuotes(name.Key()), problem));
  };
  if (!name.peer.empty() && !api::ValidateNamespace(name.peer).ok()) {
    return invalid(" has an invalid Peer: use letters, digits and inner hyphens");
  }
  if (name.space != "*") return api::ValidateNamespace(name.space);
  if (!of_intention) return invalid(" has a wildcard Namespace, which only intentions support");
  return name.name == "*" ? absl::OkStatus() : invalid(" needs the Name * for the Namespace *");
}

}  // namespace

absl::Status FoldNames(json::object& entry, const std::string& space) {
  const KindFields& kind = *FindKind(JsonView(entry, "Kind").TextView());
  const Name own(JsonView(entry, "Name").TextView(), space);
  if (kind.cluster_wide && !own.in_default()) {
    return absl::InvalidArgumentError("it applies to the whole cluster: remove its Namespace");
  }
  const bool of_intention = kind.kind == kServiceIntentions;
  absl::Status status = CheckQualifiers(own, of_intention);
  ForEachName(kind.fields, entry, [&](json::object& owner, const char* member) {
    Name name(JsonView(owner, member).TextView(),
              JsonView(owner, "Namespace").Text(space == "*" ? "" : space),
              JsonView(owner, "Peer").TextView());
    status.Update(CheckQualifiers(name, of_intention));
    owner.stable_erase("Namespace");
    owner.stable_erase("Peer");
    if (name.name.empty() && name.space == own.space && name.peer.empty()) return;
    // A missing Service is the entry's own, but an empty key would also keep its namespace.
    if (name.Key().empty() && member == absl::string_view("Service")) name.name = own.name;
    // Where decoding puts it, so that the shown entry is stored the same when it is written back.
    if (!owner.contains(member)) {
      json::object rest = std::exchange(owner, {});
      if (rest.contains("Weight")) owner["Weight"] = rest["Weight"];
      owner[member] = nullptr;
      for (auto& each : rest) owner.emplace(each.key(), std::move(each.value()));
    }
    owner[member] = name.Key();
  });
  entry.stable_erase("Namespace");
  entry["Name"] = own.Key();
  return status;
}

void UnfoldName(json::object& object, const char* member, bool always) {
  if (!object.contains(member)) return;
  const Name name = Name::FromKey(JsonView(object, member).TextView());
  object[member] = name.name;
  if (name.name.empty()) object.stable_erase(member);
  if (always || !name.in_default()) object["Namespace"] = name.space;
  if (!name.peer.empty()) object["Peer"] = name.peer;
}

void UnfoldNames(json::object& entry) {
  const KindFields* kind = FindKind(JsonView(entry, "Kind").TextView());
  UnfoldName(entry, "Name", false);
  if (kind == nullptr) return;
  const bool always = entry.contains("Namespace");
  ForEachName(kind->fields, entry,
              [&](json::object& owner, const char* member) { UnfoldName(owner, member, always); });
}

std::set<std::string> PeersIn(json::object entry) {
  std::set<std::string> peers;
  if (const KindFields* kind = FindKind(JsonView(entry, "Kind").TextView())) {
    ForEachName(kind->fields, entry, [&](json::object& owner, const char* member) {
      peers.insert(Name::FromKey(JsonView(owner, member).TextView()).peer);
    });
  }
  for (const JsonView service : JsonView(entry, "Services").List()) {
    for (const JsonView each : service["Consumers"].List()) peers.insert(each["Peer"].Text());
  }
  peers.erase("");
  return peers;
}

bool HasQualifiedNames(const Entry& entry) {
  return !Name::FromKey(entry.name).in_default() || absl::StrContains(entry.body, "\"\\u001f");
}

uint64_t LevelOf(const Entry& entry) {
  if (absl::StrContains(entry.body, R"("EnvoyExtensions":[)") &&
      (absl::StrContains(entry.body, R"({"Name":"builtin/ext-authz")") ||
       absl::StrContains(entry.body, R"({"Name":"builtin/lua","Required":true)"))) {
    return state::kLevelShares;
  }
  const bool restricts = absl::StrContains(entry.body, R"("JWT":{"Providers")") ||
                         absl::StrContains(entry.body, R"("RateLimits":{"InstanceLevel")");
  const KindFields* kind = FindKind(entry.kind);
  if (kind == nullptr) return state::kLevelZones;
  return std::max(kind->level, restricts || HasQualifiedNames(entry) ? state::kLevelZones : 0);
}

}  // namespace konsul::mesh
