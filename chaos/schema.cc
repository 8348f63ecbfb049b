// Which keys a description names depends on the values that it reads. The schema is therefore the
// union of many readings of an imaginary file whose keys and choices are drawn with a fixed seed.
#include "chaos/schema.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "chaos/describe.h"
#include "chaos/injection.h"
#include "core/env/random.h"

namespace konsul::chaos {
namespace {

// The rarest key appears in about one reading of 50.
constexpr int kReadings = 1000;
constexpr char kDuration[] =
    R"({"anyOf": [{"type": "string", "pattern": )"
    R"("^[-+]?(0|([0-9.]+(ns|us|\u00b5s|\u03bcs|ms|s|m|h))+)$"}, {"const": 0}]})";

struct Key {
  std::string schema;  // of a scalar, or a list or map of scalars
  std::optional<std::pair<uint64_t, uint64_t>> range;
  std::set<std::string> literals;  // that the description also accepts
  bool choice = false;
  // Of a map, or a list of maps.
  std::map<std::string, Key> keys;
  bool list = false;
  int readings = 0;
  std::map<std::string, int> required;  // in how many readings
};

std::string Quoted(const std::vector<std::string>& names) {
  return absl::StrJoin(names, ", ", [](std::string* out, const std::string& name) {
    out->append(JsonString(name));
  });
}

class MapExplorer final : public MapIo {
 public:
  MapExplorer(Key& map, env::Random& random) : map_(map), random_(random) { ++map_.readings; }

  bool reads() const override { return true; }
  bool sound() const override { return false; }
  bool Has(absl::string_view key) override {
    const auto [it, fresh] = present_.emplace(key, false);
    if (fresh) it->second = random_.Chance(1, 2);
    return it->second;
  }
  bool Says(absl::string_view key, absl::string_view text) override {
    At(key).literals.emplace(text);
    return chosen_[std::string(key)] == text;
  }
  void Require(absl::string_view key) override { ++map_.required[std::string(key)]; }
  void Ignore(absl::string_view key) override { At(key).schema = "{}"; }
  void Labels(absl::string_view key, std::map<std::string, std::string>&) override {
    At(key).schema =
        R"({"type": "object", "additionalProperties": {"type": ["string", "number", "boolean"]}})";
  }
  void Inner(absl::string_view key, Inside describe) override {
    MapExplorer inner(At(key), random_);
    describe(inner);
  }

 private:
  Key& At(absl::string_view key) { return map_.keys[std::string(key)]; }

  bool Exchange(absl::string_view key, Scalar& scalar) override {
    Key& at = At(key);
    if (scalar.names != nullptr) {
      at.choice = true;
      at.schema = absl::StrCat("{\"enum\": [", Quoted(*scalar.names), "]}");
      scalar.text = (*scalar.names)[random_.Below(scalar.names->size())];
      chosen_[std::string(key)] = scalar.text;
    } else if (scalar.range.has_value()) {
      // Some limits depend on other numbers, so numbers take their highest value at times.
      const auto known = at.range.value_or(*scalar.range);
      at.range = {std::min(known.first, scalar.range->first),
                  std::max(known.second, scalar.range->second)};
      at.schema = absl::StrCat(R"({"type": "integer", "minimum": )", at.range->first,
                               ", \"maximum\": ", at.range->second, "}");
      scalar.text = absl::StrCat(scalar.range->second);
    } else if (scalar.unit == Unit::kDuration) {
      at.schema = R"({"$ref": "#/definitions/duration"})";
      scalar.text = "1s";
    } else {
      at.schema = scalar.form == Form::kNumber   ? R"({"type": "boolean"})"
                  : scalar.form == Form::kString ? R"({"type": "string", "pattern": "^[0-9.]+$"})"
                                                 : R"({"type": ["string", "number"]})";
      return false;
    }
    return scalar.names != nullptr || Has(key);
  }
  void Texts(absl::string_view key, std::vector<std::string>&, Form) override {
    At(key).schema = R"({"type": "array", "items": {"type": ["string", "number", "boolean"]}})";
  }
  void InnerStruct(absl::string_view key, Inside describe, Inside) override {
    Inner(key, describe);
  }
  void InnerStructs(absl::string_view key, size_t, Item describe, Item) override {
    At(key).list = true;
    Inner(key, [&](MapIo& item) { describe(item, 0); });
  }

  Key& map_;
  env::Random& random_;
  std::map<std::string, bool> present_;
  std::map<std::string, std::string> chosen_;
};

std::string Format(const Key& key, const std::string& margin);

// The members of the schema of a map, without the braces.
std::string Members(const Key& map, const std::string& margin) {
  std::vector<std::string> required;
  for (const auto& [name, readings] : map.required) {
    if (readings >= map.readings) required.push_back(name);
  }
  std::vector<std::string> lines;
  for (const auto& [name, key] : map.keys) {
    lines.push_back(absl::StrCat(margin, "  ", JsonString(name), ": ", Format(key, margin + "  ")));
  }
  return absl::StrCat(R"("type": "object", "additionalProperties": false, )",
                      required.empty() ? "" : "\"required\": [" + Quoted(required) + "], ",
                      "\"properties\": {\n", absl::StrJoin(lines, ",\n"), "\n", margin, "}");
}

std::string Format(const Key& key, const std::string& margin) {
  std::string out = key.readings == 0 ? key.schema : absl::StrCat("{", Members(key, margin), "}");
  if (key.list) out = absl::StrCat(R"({"type": "array", "items": )", out, "}");
  if (key.literals.empty() || key.choice) return out;
  std::vector<std::string> literals;
  for (const std::string& text : key.literals) {
    literals.push_back(text == "true" || text == "false" ? text : JsonString(text));
  }
  return absl::StrCat(R"({"anyOf": [{"enum": [)", absl::StrJoin(literals, ", "), "]}, ", out, "]}");
}

}  // namespace

std::string ExperimentSchema(const Vocabulary& words) {
  Key root;
  env::Random random(1);
  for (int i = 0; i < kReadings; ++i) {
    Experiment experiment;
    MapExplorer explorer(root, random);
    Describe(explorer, words, experiment);
  }
  return absl::StrCat(R"({
  "$schema": "http://json-schema.org/draft-07/schema#",
  "title": "Konsul experiment",
  "description": "Generated by `konsulctl chaos validate -schema`.",
  "definitions": {"duration": )",
                      kDuration, "},\n  ", Members(root, "  "), "\n}\n");
}

}  // namespace konsul::chaos
