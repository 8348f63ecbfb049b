#include "cmd/konsulctl/portal/scaffold.h"

#include <map>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/api.h"
#include "cmd/konsulctl/json.h"
#include "core/base/check.h"
#include "core/base/utf8.h"
#include "core/jsonschema/schema.h"
#include "core/record/json_view.h"
#include "re2/re2.h"

namespace konsul::ctl::apply {
namespace {

using record::JsonView;

constexpr size_t kParameterBytesMax = 64 << 10, kRenderedBytesMax = 16 << 20;

constexpr char kHeaderSchema[] =
    R"json({"required": ["apiVersion", "metadata", "spec"], "additionalProperties": false,
"properties": {"apiVersion": {"const": "konsul.io/v1alpha1"}, "kind": {},
  "metadata": {"type": "object", "required": ["name"], "additionalProperties": false,
    "properties": {"name": {"type": "string", "pattern": "^[a-z0-9][a-z0-9-]{0,62}$"}}},
  "spec": {"type": "object", "required": ["parameters"], "additionalProperties": false,
    "properties": {"description": {"type": "string"},
      "parameters": {"type": "array", "maxItems": 64, "items": {
        "type": "object", "required": ["name", "type"], "additionalProperties": false,
        "properties": {"name": {"type": "string", "pattern": "^[a-z][a-z0-9-]*$"},
          "type": {"enum": ["name", "string", "integer", "boolean"]},
          "description": {"type": "string"}, "default": {"$ref": "#/$defs/scalar"},
          "choices": {"type": "array", "minItems": 1, "items": {"$ref": "#/$defs/scalar"}},
          "minimum": {"type": "integer"}, "maximum": {"type": "integer"}}}}}}},
"$defs": {"scalar": {"type": ["string", "number", "boolean"]}}})json";

absl::StatusOr<json::value> Typed(JsonView parameter, const std::string& text) {
  static const RE2 kName("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?"), kInteger(R"((-?\d{1,15}))");
  const auto must = [](const auto&... what) {
    return absl::InvalidArgumentError(absl::StrCat("must be ", what...));
  };
  const std::string type = parameter["type"].Text();
  Lines choices;
  for (const json::value& each : parameter["choices"].Array()) choices.push_back(TextOf(each));
  if (!choices.empty() && !absl::c_linear_search(choices, text))
    return must("one of ", absl::StrJoin(choices, ", "));
  if (type == "name" && !RE2::FullMatch(text, kName))
    return must("up to 63 lower-case letters, digits and inner hyphens");
  if (!IsUtf8(text) || text.size() > kParameterBytesMax) return must("at most 64 KiB of UTF-8");
  if (type == "boolean") {
    if (text != "true" && text != "false") return must("true or false");
    return json::value(text == "true");
  }
  if (type != "integer") return json::value(text);
  int64_t number = 0;
  if (!RE2::FullMatch(text, kInteger, &number)) return must("a whole number");
  const JsonView least = parameter["minimum"], most = parameter["maximum"];
  if (least && static_cast<double>(number) < least.Number())
    return must("at least ", TextOf(least.Value()));
  if (most && static_cast<double>(number) > most.Number())
    return must("at most ", TextOf(most.Value()));
  return json::value(number);
}

class Filler {
 public:
  // A parameter that `values` lacks is null.
  Filler(const Scaffold& scaffold, const json::object& values, Lines& problems)
      : values_(values), problems_(problems) {
    for (const JsonView each : scaffold.spec()["parameters"].List())
      types_[each["name"].Text()] = each["type"].Text();
  }

  std::vector<Document> Run(std::vector<Document> documents) {
    for (Document& each : documents) each.root = Fill(each, each.root, "").as_object();
    if (bytes_ > kRenderedBytesMax)
      problems_.emplace_back("the parameters expand to more than 16 MiB");
    return documents;
  }

 private:
  json::value Fill(const Document& in, json::value value, const std::string& pointer) {
    if (value.is_string())
      return Expand(in, TextOf(value), pointer, pointer == "/spec/rules" || pointer == "/kind");
    for (size_t i = 0; value.is_array() && i < value.get_array().size(); ++i)
      value.at(i) = Fill(in, std::move(value.at(i)), absl::StrCat(pointer, "/", i));
    if (!value.is_object()) return value;
    json::object filled;
    for (auto& member : value.get_object()) {
      const std::string key(member.key()), inner = Pointer(pointer, key);
      const std::string name = TextOf(Expand(in, key, inner, true));
      if (!filled.emplace(name, Fill(in, std::move(member.value()), inner)).second &&
          !values_.empty())
        problems_.push_back(absl::StrCat(in.Where(inner), ": the key ", name, " occurs twice"));
    }
    return filled;
  }

  // In `syntax`, free text would be more than a value.
  json::value Expand(const Document& in, const std::string& text, const std::string& pointer,
                     bool syntax) {
    std::string out;
    size_t done = 0;
    for (size_t at = 0; (at = text.find("${", done)) != text.npos && bytes_ <= kRenderedBytesMax;) {
      out += text.substr(done, at - done);
      if (at > done && text[at - 1] == '$') {
        out += '{';
        done = at + 2;
        continue;
      }
      const size_t end = text.find('}', at);
      absl::string_view name = absl::string_view(text).substr(at + 2, end - at - 2);
      const bool quoted = absl::ConsumeSuffix(&name, "|json");
      const auto type = types_.find(std::string(name));
      const bool unknown = end == text.npos || type == types_.end();
      if (unknown || (syntax && type->second == "string")) {
        problems_.push_back(absl::StrCat(in.Where(pointer), ": ${", name.substr(0, 64),
                                         unknown
                                             ? "} is not a parameter; write $${ for a literal ${"
                                             : "} is free text; here, use the type name"));
        return json::string(text);
      }
      const json::value& value = At(values_, name);
      const std::string piece = quoted ? json::serialize(value) : TextOf(value);
      bytes_ += piece.size();
      done = end + 1;
      if (at == 0 && done == text.size() && !quoted) return value;
      out += piece;
    }
    return json::string(out + text.substr(done));
  }

  const json::object& values_;
  Lines& problems_;
  std::map<std::string, std::string> types_;
  size_t bytes_ = 0;
};

}  // namespace

Scaffold Scaffold::Of(std::vector<Document> documents, Lines& problems) {
  const auto is_header = [](const Document& each) { return Text(each.root, "kind") == "Template"; };
  if (problems.empty() && (absl::c_count_if(documents, is_header) != 1 || documents.size() < 2))
    problems.emplace_back("a template needs one document of the kind Template, and resources");
  if (!problems.empty()) return {};
  Scaffold made = {*absl::c_find_if(documents, is_header), std::move(documents)};
  std::erase_if(made.resources, is_header);
  const auto refuse = [&](const std::string& pointer, absl::string_view why) {
    problems.push_back(absl::StrCat(made.header.Where(pointer), ": ", why));
  };
  const json::value schema = json::parse(kHeaderSchema);
  const auto violations =
      jsonschema::Schema::Compile(schema).value().Validate(made.header.root, {});
  if (!violations.ok()) refuse("", violations.status().message());
  for (size_t i = 0; violations.ok() && i < violations->size(); ++i)
    refuse((*violations)[i].pointer, (*violations)[i].message);
  std::map<std::string, std::string> types;
  for (size_t i = 0; const JsonView each : made.spec()["parameters"].List()) {
    const std::string pointer = absl::StrCat("/spec/parameters/", i++), type = each["type"].Text();
    if (!types.emplace(each["name"].Text(), type).second) refuse(pointer, "repeats a name");
    if (type != "integer" && (each["minimum"] || each["maximum"]))
      refuse(pointer, "only an integer has a range");
    if (each["name"].Text() == "name" && each["default"])
      refuse(pointer, "name cannot have a default");
    const auto fallback = Typed(each, TextOf(each["default"].Value()));
    if (each["default"] && !fallback.ok())
      refuse(pointer + "/default", fallback.status().message());
  }
  if (types["name"] != "name")
    refuse("/spec/parameters", "needs the parameter name, of the type name");
  if (problems.empty()) Filler(made, {}, problems).Run(made.resources);
  return made;
}

std::vector<Scaffold> Scaffold::BuiltIn() {
  static constexpr const char* kTexts[] = {
#include "templates.inc"
  };
  std::vector<Scaffold> all;
  Lines problems;
  for (const char* text : kTexts)
    all.push_back(Of(ParseDocuments("template.yaml", text, problems), problems));
  KONSUL_CHECK(problems.empty(), absl::StrJoin(problems, "\n"));
  return all;
}

std::string Scaffold::name() const { return JsonView(header.root, "metadata")["name"].Text(); }

std::vector<Document> Scaffold::Render(const std::map<std::string, std::string>& given,
                                       Lines& problems) const {
  json::object values;
  for (const JsonView each : spec()["parameters"].List()) {
    const std::string key = each["name"].Text();
    absl::StatusOr<json::value> value = absl::InvalidArgumentError("is required");
    if (given.contains(key) || each["default"])
      value = Typed(each, given.contains(key) ? given.at(key) : TextOf(each["default"].Value()));
    if (!value.ok())
      problems.push_back(absl::StrCat("the parameter ", key, " ", value.status().message()));
    values[key] = value.value_or(nullptr);
  }
  for (const auto& [key, text] : given) {
    if (!values.contains(key))
      problems.push_back(absl::StrCat(name(), " has no parameter ", JsonString(key)));
  }
  if (!problems.empty()) return {};
  return Filler(*this, values, problems).Run(resources);
}

}  // namespace konsul::ctl::apply
