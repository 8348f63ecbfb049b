// The objects that each kind of resource stands for.
#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "cmd/flags/flags.h"
#include "cmd/konsulctl/apply/source.h"
#include "cmd/konsulctl/config.h"
#include "cmd/konsulctl/json.h"
#include "core/acl/policy/rules.h"
#include "core/alert/store/records.h"
#include "core/anomaly/store/policy.h"
#include "core/api/namespaces.h"
#include "core/base/status.h"
#include "core/catalog/service.h"
#include "core/edge/store/records.h"
#include "core/jsonschema/schema.h"
#include "core/mesh/config/schema.h"
#include "core/record/json.h"

namespace konsul::ctl::apply {
namespace {

// The servers' limits (docs/reference/limits.md), so that nothing is written before one is hit.
constexpr size_t kKeyBytesMax = 511, kNamespacedKeyBytesMax = 502, kBodyBytesMax = 512 << 10;
constexpr size_t kSchemaBytesMax = 64 << 10, kDescriptionBytesMax = 4096, kPolicyNameMax = 128;

std::string Lower(absl::string_view text) { return absl::AsciiStrToLower(text); }

// Adds the objects of one resource in one place.
class Expander {
 public:
  Expander(const Document& document, const Scope& home, const Rollout::Stage* stage,
           Desired& desired, Lines& problems)
      : document_(document),
        spec_(ObjectAt(document.root, "spec")),
        desired_(desired),
        problems_(problems),
        name_(spec_.contains("name") ? Text(spec_, "name")
                                     : Text(ObjectAt(document.root, "metadata"), "name")),
        scope_{Lower(Text(spec_, "datacenter")), Lower(Text(spec_, "namespace"))} {
    if (scope_.name_space.empty()) scope_.name_space = home.name_space;
    if (scope_.datacenter.empty()) scope_.datacenter = home.datacenter;
    if (stage == nullptr) return;
    scope_.datacenter = stage->scope.datacenter;
    if (!stage->all_namespaces) scope_.name_space = stage->scope.name_space;
  }

  void Run() {
    const std::string kind = Text(document_.root, "kind");
    if (Text(spec_, "description").size() > kDescriptionBytesMax) {
      Refuse("/spec/description", "has more than 4096 bytes");
    }
    if (kind == "KVConfig") Keys();
    if (kind == "ServiceEntry") Instances();
    if (kind == "ACLPolicy") Policy();
    if (kind == "Namespace") Namespace();
    if (kind == "KVSchema") Schema();
    if (kind == "AlertRule")
      Plain(Type::kAlertRule,
            alert::Rule::Parse(name_, PlainFields(spec_), scope_.name_space == kDefault));
    if (kind == "AnomalyWatch") Plain(Type::kWatch, ParseRow<anomaly::Watch>());
    if (kind == "RemediationPolicy") Plain(Type::kRemedy, ParseRow<remedy::Policy>());
    if (kind == "EdgeNode") Plain(Type::kEdgeNode, ParseRow<edge::Site>());
    if (kind == "DeviceType") Plain(Type::kDeviceType, ParseRow<edge::DeviceType>());
    if (kind == "Device") Plain(Type::kDevice, ParseRow<edge::Device>());
    if (kind == "FirmwareRollout") Plain(Type::kFirmware, ParseRow<edge::Rollout>());
    if (kind == "ConfigEntry" || kind == "ServiceIntentions") Entry(kind == "ServiceIntentions");
  }

 private:
  void Refuse(const std::string& pointer, absl::string_view why) {
    problems_.push_back(absl::StrCat(document_.Where(pointer), ": ", why));
  }

  const char* NamePointer() const {
    return spec_.contains("name") ? "/spec/name" : "/metadata/name";
  }

  void Add(Type type, const std::string& name, json::object value, const std::string& pointer) {
    Id id = {scope_, type, name};
    if (type == Type::kNamespace) id.scope.name_space = kDefault;
    if (type == Type::kConfig) id = EntryId(scope_.datacenter, value);
    if (type != Type::kKey && json::serialize(value).size() > kBodyBytesMax) {
      Refuse(pointer, "has more than 512 KiB");
    }
    const auto [first, is_new] = desired_.objects.emplace(
        id, Wanted{std::move(value), Text(spec_, "deletionPolicy") == "Retain",
                   document_.Where(pointer)});
    if (!is_new) Refuse(pointer, Describe(id) + " is also defined at " + first->second.where);
  }

  size_t KeyBytesMax() const {
    return scope_.name_space == kDefault ? kKeyBytesMax : kNamespacedKeyBytesMax;
  }

  void Keys() {
    if (!spec_.contains("data") && !spec_.contains("binaryData")) {
      Refuse("/spec", "needs data or binaryData; to remove all keys, write \"data: {}\"");
    }
    const json::object& flags = ObjectAt(spec_, "flags");
    for (const std::string field : {"data", "binaryData"}) {
      for (const auto& member : ObjectAt(spec_, field)) {
        const std::string name(member.key());
        const std::string key = Text(spec_, "prefix") + name;
        const std::string pointer = Pointer("/spec/" + field, name);
        std::string value = TextOf(member.value());
        if (field == "binaryData" && !absl::Base64Unescape(TextOf(member.value()), &value)) {
          Refuse(pointer, "must be base64");
        }
        if (key.empty() || key.size() > KeyBytesMax()) {
          Refuse(pointer, absl::StrCat("a key must have 1 to ", KeyBytesMax(), " bytes"));
        }
        if (key.starts_with(kOwners)) Refuse(pointer, absl::StrCat(kOwners, " is reserved"));
        if (value.size() > kBodyBytesMax) Refuse(pointer, "the value has more than 512 KiB");
        Add(Type::kKey, key, {{"Value", value}, {"Flags", Number(flags, name)}}, pointer);
      }
    }
    for (const auto& member : flags) {
      const std::string name(member.key());
      if (!ObjectAt(spec_, "data").contains(name) &&
          !ObjectAt(spec_, "binaryData").contains(name)) {
        Refuse(Pointer("/spec/flags", name), "is not a key of data or binaryData");
      }
    }
  }

  void Instances() {
    size_t number = 0;
    for (const json::object& endpoint : Objects(spec_, "endpoints")) {
      const std::string pointer = absl::StrCat("/spec/endpoints/", number++);
      catalog::Service row;
      row.name = name_;
      row.address = Text(endpoint, "address");
      row.port = Number(endpoint.contains("port") ? endpoint : spec_, "port");
      row.id = endpoint.contains("id") ? Text(endpoint, "id")
                                       : absl::StrCat(name_, "-", row.address, "-", row.port);
      row.node = Lower(endpoint.contains("node") ? Text(endpoint, "node") : "external-" + name_);
      json::array tags = ArrayAt(spec_, "tags");
      for (const json::value& tag : ArrayAt(endpoint, "tags")) {
        if (!absl::c_linear_search(ArrayAt(spec_, "tags"), tag)) tags.push_back(tag);
      }
      json::object meta = ObjectAt(spec_, "meta");
      for (const auto& member : ObjectAt(endpoint, "meta")) meta[member.key()] = member.value();
      for (const json::value& tag : tags) row.tags.push_back(TextOf(tag));
      for (const auto& member : meta) {
        row.meta.emplace(std::string(member.key()), TextOf(member.value()));
      }
      absl::Status valid = row.Validate();
      valid.Update(catalog::Complete(row));
      if (!valid.ok()) Refuse(pointer, valid.message());
      if (absl::StrContains(row.node, '/')) Refuse(pointer, "needs a node without a slash");
      Add(Type::kService, Lower(row.node + "/" + row.id),
          {{"ID", row.id},
           {"Service", name_},
           {"Address", row.address},
           {"Port", row.port},
           {"Tags", tags},
           {"Meta", meta}},
          pointer);
    }
  }

  void Policy() {
    const auto allowed = [](char c) {
      return absl::ascii_isalnum(c) || absl::StrContains("-_/", c);
    };
    const std::string name = Lower(name_), rules = Text(spec_, "rules");
    if (name.size() > kPolicyNameMax || !absl::c_all_of(name, allowed)) {
      Refuse(NamePointer(), "a policy name has up to 128 letters, digits, -, _ and /");
    }
    if (IsBuiltinPolicy(name)) {
      Refuse(NamePointer(), "a built-in policy cannot be managed");
    }
    const absl::Status valid =
        (scope_.name_space == kDefault ? policy::ParseRules(rules, policy::UnknownKeys::kRefused)
                                       : policy::ParseConfinedRules(rules))
            .status();
    if (!valid.ok()) Refuse("/spec/rules", valid.message());
    Add(Type::kPolicy, name,
        {{"Name", name_},
         {"Description", Text(spec_, "description")},
         {"Rules", rules},
         {"Datacenters", ArrayAt(spec_, "datacenters")}},
        NamePointer());
  }

  void Namespace() {
    const absl::Status valid = api::ValidateNamespace(Lower(name_));
    if (!valid.ok()) Refuse(NamePointer(), valid.message());
    json::object quota;
    for (const auto& [member, field] : kQuotas) {
      quota[member] = Number(ObjectAt(spec_, "quota"), field);
    }
    const auto names = [&](const char* field) {
      json::array list;
      for (const json::value& each : ArrayAt(spec_, field)) list.emplace_back(Lower(TextOf(each)));
      return list;
    };
    Add(Type::kNamespace, Lower(name_),
        {{"Description", Text(spec_, "description")},
         {"Meta", ObjectAt(spec_, "meta")},
         {"PolicyDefaults", names("policyDefaults")},
         {"RoleDefaults", names("roleDefaults")},
         {"Quota", quota}},
        NamePointer());
  }

  void Schema() {
    const json::value& schema = At(spec_, "schema");
    const absl::Status valid = jsonschema::Schema::Compile(schema).status();
    if (!valid.ok()) return Refuse("/spec/schema", valid.message());
    if (json::serialize(schema).size() > kSchemaBytesMax) {
      Refuse("/spec/schema", "has more than 64 KiB");
    }
    json::object value;
    value["Schema"] = schema;
    Add(Type::kSchema, Text(spec_, "prefix"), std::move(value), "/spec/prefix");
  }

  template <typename Row>
  absl::StatusOr<Row> ParseRow() const {
    Row row{name_};
    KONSUL_RETURN_IF_ERROR(record::ReadJson(PlainFields(spec_), record::Others::kRefused, row));
    KONSUL_RETURN_IF_ERROR(row.Validate());
    return row;
  }

  template <typename Row>
  void Plain(Type type, const absl::StatusOr<Row>& row) {
    if (!row.ok()) {
      const absl::string_view why = row.status().message(), field = why.substr(0, why.find(':'));
      return Refuse(field == "Name" ? NamePointer() : FieldNamedBy(field), why);
    }
    record::JsonWriter text(false);
    record::WriteJson(*row, text);
    Add(type, name_, PlainFields(json::parse(text.Take()).as_object()), NamePointer());
  }

  void Entry(bool intentions) {
    json::object entry = spec_;
    for (const char* own : {"cluster", "datacenter", "deletionPolicy"}) entry.erase(own);
    if (Text(entry, "namespace") == Text(entry, "Namespace")) entry.erase("namespace");
    if (intentions) {
      // Field names of config entries ignore case.
      entry["Kind"] = "service-intentions";
      entry["Name"] = Text(ObjectAt(spec_, "destination"), "name");
      entry.erase("destination");
    }
    const std::string kind = Text(entry, "Kind");
    if (!entry.contains("Name") && !entry.contains("name") && kind != mesh::kProxyDefaults &&
        kind != mesh::kMeshKind) {
      entry["Name"] = name_;
    }
    // Konsul's own kinds ignore -namespace, which would move the entries of released files.
    const bool follows_flag =
        document_.converted && !IsMeshWide(kind) && !entry.contains("Namespace");
    absl::StatusOr<json::object> stored =
        NormalizeEntry(entry, follows_flag ? scope_.name_space : "");
    if (stored.ok()) return Add(Type::kConfig, "", *std::move(stored), "/metadata/name");
    const absl::string_view why =
        absl::StripPrefix(stored.status().message(), mesh::kDecodingFailed);
    Refuse(FieldNamedBy(why), why);
  }

  // The pointer of the longest field path that a server's message mentions.
  std::string FieldNamedBy(absl::string_view message) const {
    const auto fold = [](absl::string_view text) {
      return Lower(absl::StrReplaceAll(text, {{"_", ""}, {"[\"", "."}, {"\"]", ""}}));
    };
    const std::string folded = fold(message);
    std::string best = "/spec";
    size_t longest = 0;
    for (const auto& [pointer, place] : document_.places) {
      if (!pointer.starts_with("/spec/")) continue;
      const std::string path = fold(absl::StripPrefix(place.field, "spec."));
      if (path.size() <= longest || !absl::StrContains(folded, path)) continue;
      best = pointer;
      longest = path.size();
    }
    return best;
  }

  const Document& document_;
  const json::object& spec_;
  Desired& desired_;
  Lines& problems_;
  const std::string name_;
  Scope scope_;
};

Rollout RolloutOf(const Document& document, const Scope& home, Lines& problems) {
  const json::object& spec = ObjectAt(document.root, "spec");
  Rollout rollout;
  for (const json::object& each : Objects(spec, "stages")) {
    Rollout::Stage stage = {home, !each.contains("namespace")};
    if (each.contains("datacenter")) stage.scope.datacenter = Lower(Text(each, "datacenter"));
    if (each.contains("namespace")) stage.scope.name_space = Lower(Text(each, "namespace"));
    rollout.stages.push_back(std::move(stage));
  }
  for (const json::value& name : ArrayAt(spec, "services"))
    rollout.services.push_back(TextOf(name));
  if (spec.contains("minHealthyPercent")) {
    rollout.healthy_percent = Number(spec, "minHealthyPercent");
  }
  const std::optional<Duration> bake_time = flags::ParseDuration(Text(spec, "bakeTime"));
  if (!bake_time || *bake_time > 24h) {
    problems.push_back(document.Where("/spec/bakeTime") +
                       ": must be a duration of at most 24h, such as 30s or 5m");
  }
  rollout.bake_time = bake_time.value_or(Duration());
  return rollout;
}

}  // namespace

absl::StatusOr<json::object> NormalizeEntry(const json::object& entry,
                                            const std::string& name_space) {
  KONSUL_ASSIGN_OR_RETURN(const mesh::Entry parsed,
                          mesh::ParseEntry(entry, mesh::Origin::kConfig, name_space));
  json::object stored = parsed.Shown();
  stored.stable_erase("CreateIndex");
  stored.stable_erase("ModifyIndex");
  return stored;
}

void PlaceInNamespace(std::vector<Document>& documents, const std::string& name_space) {
  for (Document& each : documents) {
    const std::string kind = Text(each.root, "kind");
    json::object& spec = each.root["spec"].as_object();
    if (name_space != kDefault && kind != "Namespace" && kind != "Rollout" &&
        !spec.contains("Namespace") && !IsMeshWide(Text(spec, "Kind")))
      spec.emplace("namespace", name_space);
  }
}

Desired ObjectsOf(const std::vector<Document>& documents, const Scope& home, Lines& problems) {
  const bool all_valid = problems.empty();
  Desired desired;
  Lines staged;
  for (const Document& document : documents) {
    if (Text(document.root, "kind") != "Rollout") continue;
    if (desired.rollout) {
      problems.push_back(document.Where("/kind") + ": there can be only one Rollout");
    }
    desired.rollout = RolloutOf(document, home, problems);
    for (const json::value& each : ArrayAt(ObjectAt(document.root, "spec"), "resources")) {
      const std::string name = TextOf(each);
      if (all_valid && absl::c_none_of(documents, [&](auto& d) { return d.Name() == name; })) {
        problems.push_back(
            absl::StrCat(document.Where(absl::StrCat("/spec/resources/", staged.size())),
                         ": there is no resource ", name));
      }
      staged.push_back(name);
    }
  }
  for (const Document& document : documents) {
    if (!absl::c_linear_search(staged, document.Name())) {
      Expander(document, home, nullptr, desired, problems).Run();
      continue;
    }
    const size_t before = problems.size();
    for (const Rollout::Stage& stage : desired.rollout->stages) {
      if (problems.size() == before) Expander(document, home, &stage, desired, problems).Run();
    }
  }
  return desired;
}

}  // namespace konsul::ctl::apply
