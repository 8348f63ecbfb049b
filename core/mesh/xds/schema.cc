#include "core/mesh/xds/schema.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "core/base/check.h"

namespace konsul::xds {

const char* SchemaText();  // generated from schema.txt

namespace schema {
namespace {

using Words = std::vector<absl::string_view>;

Words Split(absl::string_view text, char separator) { return absl::StrSplit(text, separator); }

Form FormOf(absl::string_view name) {
  if (!absl::ConsumePrefix(&name, "google.protobuf.")) return Form::kObject;
  if (name == "Value") return Form::kValue;
  if (name == "Duration") return Form::kDuration;
  if (name == "Any") return Form::kAny;
  return name == "Struct" || absl::EndsWith(name, "Value") ? Form::kWrapper : Form::kObject;
}

const std::vector<Type>* Load() {
  const Words lines = Split(absl::StripTrailingAsciiWhitespace(SchemaText()), '\n');
  const auto line = [&](size_t type) { return lines[type + 1]; };  // the first is a comment
  auto* const types = new std::vector<Type>(lines.size() - 1);
  for (size_t i = 0; i < types->size(); ++i) {
    const Words words = Split(line(i), ' ');
    Type& type = (*types)[i];
    type = {words[1], static_cast<Kind>(words[0][0]), FormOf(words[1]),
            std::vector<Field>(words.size() - 2)};
    for (size_t j = 0; j < type.fields.size(); ++j) {
      const Words parts = Split(words[j + 2], ':');
      Field& field = type.fields[j];
      field.name = parts[0];
      KONSUL_CHECK(absl::SimpleAtoi(parts[1], &field.number));
      if (type.kind == Kind::kEnum) continue;
      size_t index = 0;
      if (absl::SimpleAtoi(parts[2], &index)) field.type = &types->at(index);
      field.kind = static_cast<Kind>(field.type != nullptr ? line(index)[0] : parts[2][0]);
      field.repeated = absl::StrContains(parts[3], 'r');
      field.map = absl::StrContains(parts[3], 'm');
      field.sensitive = absl::StrContains(parts[3], 's');
      KONSUL_CHECK(absl::SimpleAtoi(parts[4], &field.oneof));
    }
  }
  return types;
}

bool IsCamelCaseOf(absl::string_view camel, absl::string_view snake) {
  bool upper = false;
  for (const char c : snake) {
    if (c != '_') {
      if (camel.empty() || camel[0] != (upper ? absl::ascii_toupper(c) : c)) return false;
      camel.remove_prefix(1);
    }
    upper = c == '_';
  }
  return camel.empty();
}

}  // namespace

const Field* Type::Find(absl::string_view field) const {
  for (const Field& each : fields) {
    if (each.name == field || (kind == Kind::kMessage && IsCamelCaseOf(field, each.name))) {
      return &each;
    }
  }
  return nullptr;
}

const Field* Type::Find(int64_t number) const {
  for (const Field& each : fields) {
    if (each.number == number) return &each;
  }
  return nullptr;
}

const Type* FindMessage(absl::string_view name) {
  static const std::vector<Type>* const types = Load();
  const auto it = std::partition_point(types->begin(), types->end(),
                                       [&](const Type& type) { return type.name < name; });
  return it != types->end() && it->name == name && it->kind == Kind::kMessage ? &*it : nullptr;
}

}  // namespace schema
}  // namespace konsul::xds
