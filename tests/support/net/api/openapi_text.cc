#include "tests/support/net/api/openapi_text.h"

#include <map>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"

namespace konsul::net_api {
namespace {

using record::Member;
using Kind = record::Member::Kind;

// As YAML, in quotes where it needs them.
std::string Scalar(absl::string_view text) {
  const bool plain = !absl::StrContains(text, ": ") && !absl::StrContains(text, " #") &&
                     text.find_first_of(",{}[]") == text.npos &&
                     text.find_first_of("`'\"{}[],&*#?|-<>=!%@:") != 0;
  return plain ? std::string(text)
               : absl::StrCat("'", absl::StrReplaceAll(text, {{"'", "''"}}), "'");
}

// Stored in 64 bits, but small. With a format, JavaScript clients would get them as bigint.
constexpr absl::string_view kSmallNumbers[] = {"Port",
                                               "ServicePort",
                                               "Passing",
                                               "Warning",
                                               "Critical",
                                               "Maintenance",
                                               "Status",
                                               "SuccessBeforePassing",
                                               "FailuresBeforeWarning",
                                               "FailuresBeforeCritical"};

std::string PropertiesOf(const Member& member);

std::string TypeOf(const Member& member) {
  const std::string or_null = member.nullable ? ", 'null'" : "";
  const auto type = [&](absl::string_view name) {
    return member.nullable ? absl::StrCat("[", name, or_null, "]") : std::string(name);
  };
  switch (member.kind) {
    case Kind::kText:
      return "type: string";
    case Kind::kBytes:
      return absl::StrCat("type: ", type("string"), ", contentEncoding: base64");
    case Kind::kBool:
      return "type: boolean";
    case Kind::kNumber:
      if (member.bits < 64 || absl::c_linear_search(kSmallNumbers, member.name))
        return "type: integer";
      return absl::StrCat("type: integer, format: ", member.is_signed ? "int64" : "uint64");
    case Kind::kTexts:
      return absl::StrCat("type: ", type("array"), ", items: {type: string}");
    case Kind::kTextMap:
      return absl::StrCat("type: ", type("object"), ", additionalProperties: {type: string}");
    case Kind::kObject: {
      const std::string properties = PropertiesOf(member);
      return absl::StrCat("type: ", type("object"),
                          properties.empty() ? ", additionalProperties: {}" : properties);
    }
    case Kind::kNull:
      return "type: 'null'";
    case Kind::kRecordMap:
      return absl::StrCat("type: ", type("object"), ", additionalProperties: {type: object",
                          PropertiesOf(member), "}");
    case Kind::kRecords:
      break;
  }
  return absl::StrCat("type: ", type("array"), ", items: {type: object", PropertiesOf(member), "}");
}

std::string PropertiesOf(const Member& member) {
  std::string members;
  for (const Member& each : member.members) {
    if (!each.shown) continue;
    absl::StrAppend(&members, members.empty() ? "" : ", ", each.name, ": {", TypeOf(each), "}");
  }
  return members.empty() ? "" : absl::StrCat(", properties: {", members, "}");
}

// Properties that the list of a record's fields cannot describe.
struct Override {
  absl::string_view schema, member, text;
};
constexpr Override kOverrides[] = {
    // Without a title, client generators would name its type CheckDefinition, which is taken.
    {"Check", "Definition", "title: ExternalDefinition, type: object, additionalProperties: {}"},
    // core/agent/definition.cc reads these itself.
    {"CheckDefinition", "Header",
     "type: object, additionalProperties: {type: array, items: {type: string}}"},
    {"CheckDefinition", "H2PingUseTLS", "type: boolean, description: Defaults to true."},
    {"CheckDefinition", "CheckID", "type: string, description: Takes precedence over ID."}};

// Empty if there is none.
absl::string_view OverrideOf(const api::Schema& schema, const Member& member) {
  for (const Override& each : kOverrides) {
    if (each.schema == schema.name && each.member == member.name) return each.text;
  }
  return {};
}

std::string SchemaText(const api::Schema& schema) {
  std::string text =
      absl::StrCat("    ", schema.name, ":\n      type: object\n      properties:\n");
  for (const Member& member : schema.members()) {
    if (const absl::string_view fixed = OverrideOf(schema, member); !fixed.empty()) {
      absl::StrAppend(&text, "        ", member.name, ": {", fixed, "}\n");
      continue;
    }
    if (!member.shown) continue;
    std::string about(member.about);
    if (!member.always) absl::StrAppend(&about, about.empty() ? "" : " ", "Missing when empty.");
    if (!about.empty()) about = absl::StrCat(", description: ", Scalar(about));
    absl::StrAppend(&text, "        ", member.name, ": {", TypeOf(member), about, "}\n");
  }
  return text;
}

std::string RecordsText(const api::Endpoints& endpoints) {
  std::map<absl::string_view, std::string> schemas;
  for (const api::Endpoint& endpoint : endpoints) {
    for (const api::Schema& schema : endpoint.records) schemas[schema.name] = SchemaText(schema);
  }
  std::string text = absl::StrCat(kRecordsBegin, "\n");
  for (const auto& [name, schema] : schemas) text += schema;
  return absl::StrCat(text, kRecordsEnd, "\n");
}

}  // namespace

std::string WithWhatCodeSays(const std::string& text, const api::Endpoints& endpoints) {
  std::map<absl::string_view, const api::Endpoint*> by_name;
  for (const api::Endpoint& endpoint : endpoints) by_name[endpoint.name] = &endpoint;
  std::string out;
  bool in_records = false;
  bool behind_id = false;
  for (const absl::string_view line : absl::StrSplit(absl::StripSuffix(text, "\n"), '\n')) {
    if (line == kRecordsBegin) {
      in_records = true;
      out += RecordsText(endpoints);
    }
    if (in_records) {
      in_records = line != kRecordsEnd;
      continue;
    }
    const absl::string_view content = absl::StripLeadingAsciiWhitespace(line);
    // What is there already is written anew.
    if (behind_id &&
        (absl::StartsWith(content, "summary:") || absl::StartsWith(content, "x-permission:") ||
         content == "deprecated: true")) {
      continue;
    }
    behind_id = false;
    absl::StrAppend(&out, line, "\n");
    absl::string_view name = content;
    if (!absl::ConsumePrefix(&name, "operationId: ")) continue;
    const auto endpoint = by_name.find(name);
    if (endpoint == by_name.end()) continue;
    behind_id = true;
    const std::string indent(line.size() - content.size(), ' ');
    absl::StrAppend(&out, indent, "summary: ", Scalar(endpoint->second->about), "\n", indent,
                    "x-permission: ", Scalar(endpoint->second->needs.text()), "\n");
    if (!endpoint->second->successor.empty()) absl::StrAppend(&out, indent, "deprecated: true\n");
  }
  return out;
}

}  // namespace konsul::net_api
