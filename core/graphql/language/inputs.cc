#include "core/graphql/language/inputs.h"

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <cstdint>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/graphql/language/limits.h"

namespace konsul::graphql {
namespace {

namespace json = boost::json;
using Kind = Value::Kind;

constexpr uint64_t kSafeIntegerMax = (uint64_t{1} << 53) - 1;  // in JavaScript

json::string_view View(absl::string_view text) { return {text.data(), text.size()}; }

std::string Spell(absl::string_view name, absl::string_view wrappers) {
  if (wrappers.empty()) return std::string(name);
  const std::string inner = Spell(name, wrappers.substr(1));
  return wrappers.front() == '!' ? absl::StrCat(inner, "!") : absl::StrCat("[", inner, "]");
}

// AreTypesCompatible(), section 5.8.5, for the wrappers of one named type.
bool Fits(absl::string_view variable, absl::string_view position) {
  while (true) {
    const bool present = absl::ConsumePrefix(&variable, "!");
    if (absl::ConsumePrefix(&position, "!") && !present) return false;
    if (variable.empty() || position.empty()) return variable == position;
    variable.remove_prefix(1);
    position.remove_prefix(1);
  }
}

}  // namespace

bool Progress::Fail(absl::string_view kind, Location location, absl::string_view message) {
  if (!error) error = Error{kind, std::string(message), {location}};
  return false;
}

bool Progress::Step(Location location, size_t bytes) {
  if (error) return false;
  steps += 1 + bytes / kStepBytes;
  return steps <= kStepsMax ||
         Fail(kLimitExceeded, location,
              absl::StrCat("The document is too large after expanding its fragments and variables "
                           "(more than ",
                           kStepsMax, " selections and values)"));
}

Inputs::Inputs(const Schema& schema, const Operation& operation, const json::object* values,
               Progress& progress)
    : schema_(schema), progress_(progress), validating_(values == nullptr) {
  for (const auto& [name, declaration] : operation.variables) Declare(declaration, values);
}

void Inputs::Declare(const Declaration& declaration, const json::object* values) {
  const Location location = declaration.location;
  const std::string name = absl::StrCat("$", declaration.name);
  const Type* type = schema_.Find(declaration.type.name);
  if (type == nullptr || type->kind == Type::Kind::kObject) {
    progress_.Fail(location, absl::StrCat("\"", declaration.type.name, "\" is not an input type"));
    return;
  }
  Variable& variable = variables_[declaration.name];
  variable.declaration = &declaration;
  const Position position = {name, *type, declaration.type.wrappers};
  const size_t before = progress_.steps;
  if (const auto* given = validating_ ? nullptr : values->if_contains(View(declaration.name))) {
    const Value value = FromJson(*given, location);
    from_json_ = true;
    variable.value = Coerce(value, position);
    from_json_ = false;
  } else if (declaration.default_value) {
    variable.value = Coerce(*declaration.default_value, position);
  } else if (!validating_ && absl::StartsWith(position.wrappers, "!")) {
    progress_.Fail(location, absl::StrCat("Variable \"", name, "\" is required"));
  }
  variable.steps = progress_.steps - before;
}

Value Inputs::FromJson(const json::value& value, Location location) {
  Value out{.kind = Kind::kNull, .location = location};
  if (!progress_.Step(location)) return out;
  if (const json::object* object = value.if_object()) {
    out.kind = Kind::kObject;
    for (const auto& [name, member] : *object) {
      if (progress_.error) break;
      out.items.emplace_back(FromJson(member, location)).name = {name.data(), name.size()};
    }
  } else if (const json::array* array = value.if_array()) {
    out.kind = Kind::kList;
    for (const json::value& item : *array) {
      if (progress_.error) break;
      out.items.push_back(FromJson(item, location));
    }
  } else if (const json::string* text = value.if_string()) {
    out.kind = Kind::kString;
    out.text.assign(text->data(), text->size());
  } else if (const double* number = value.if_double();
             number != nullptr && std::abs(*number) <= static_cast<double>(kSafeIntegerMax) &&
             std::trunc(*number) == *number) {
    out.kind = Kind::kInt;
    out.text = absl::StrCat(static_cast<int64_t>(*number));
  } else if (!value.is_null()) {
    out.kind = value.is_bool() ? Kind::kBool : value.is_double() ? Kind::kFloat : Kind::kInt;
    out.text = json::serialize(value);
  }
  return out;
}

json::object Inputs::Coerce(const Value& given, const std::vector<Field>& fields,
                            absl::string_view owner) {
  json::object out;
  for (const Value& item : given.items) {
    const Field* field = FindField(fields, item.name);
    if (field == nullptr) {
      progress_.Fail(item.location, absl::StrCat("\"", owner, "\" has no argument or field \"",
                                                 item.name.substr(0, kNameBytesMax), "\""));
      return out;
    }
    std::optional<json::value> value = Coerce(
        item, {field->name, *field->type.type, field->type.wrappers, !!field->default_value});
    if (value) out[View(field->name)] = *std::move(value);
  }
  for (const Field& field : fields) {
    if (out.contains(View(field.name))) continue;
    if (field.default_value) {
      out[View(field.name)] =
          Coerce(*field.default_value, {field.name, *field.type.type, field.type.wrappers})
              .value_or(nullptr);
    } else if (absl::StartsWith(field.type.wrappers, "!")) {
      progress_.Fail(given.location,
                     absl::StrCat("\"", owner, "\" requires \"", field.name, "\" of type ",
                                  Spell(field.type.name, field.type.wrappers)));
    }
  }
  return out;
}

std::optional<json::value> Inputs::Coerce(const Value& value, Position position) {
  if (!progress_.Step(value.location, value.text.size())) return std::nullopt;
  if (value.kind == Kind::kVariable) return Substitute(value, &position);
  const Type& type = position.type;
  absl::string_view wrappers = position.wrappers;
  const bool required = absl::ConsumePrefix(&wrappers, "!");
  std::optional<json::value> out;
  if (value.kind == Kind::kNull) {
    if (!required) out.emplace();
  } else if (absl::ConsumePrefix(&wrappers, "[")) {
    json::array& list = out.emplace().emplace_array();
    const auto add = [&](const Value& item) {
      list.push_back(Coerce(item, {position.name, type, wrappers}).value_or(nullptr));
    };
    if (value.kind != Kind::kList) {
      add(value);
    } else {
      for (const Value& item : value.items) add(item);
    }
  } else if (type.kind != Type::Kind::kInput) {
    out = Leaf(value, type);
  } else if (value.kind == Kind::kObject) {
    out.emplace(Coerce(value, type.fields, type.name));
  }
  if (!out) {
    progress_.Fail(value.location,
                   absl::StrCat("Invalid value for \"", position.name, "\": expected ",
                                Spell(type.name, position.wrappers),
                                type.name == "Uint64" ? ", as a decimal string" : ""));
  }
  return out;
}

std::optional<json::value> Inputs::Substitute(const Value& value, const Position* position) {
  const auto fail = [&](absl::string_view problem) {
    progress_.Fail(value.location, absl::StrCat("Variable \"$", value.text, "\" ", problem));
    return std::nullopt;
  };
  const auto found = variables_.find(value.text);
  if (found == variables_.end()) return fail("is not defined");
  Variable& variable = found->second;
  variable.used = true;
  absl::string_view wrappers = position == nullptr ? "" : position->wrappers;
  if (!validating_) {
    if (variable.value && variable.value->is_null() && absl::StartsWith(wrappers, "!")) {
      return fail("must not be null");
    }
    if (!progress_.Step(value.location, variable.steps * kStepBytes)) return std::nullopt;
    return variable.value;
  }
  if (position == nullptr) return json::value();
  const TypeRef& type = variable.declaration->type;
  if (position->has_default || (variable.value && !variable.value->is_null())) {
    absl::ConsumePrefix(&wrappers, "!");
  }
  if (type.name == position->type.name && Fits(type.wrappers, wrappers)) return json::value();
  return fail(absl::StrCat("has type ", Spell(type.name, type.wrappers), ", but \"", position->name,
                           "\" expects ", Spell(position->type.name, position->wrappers)));
}

std::optional<json::value> Inputs::Leaf(const Value& value, const Type& type) {
  if (type.kind == Type::Kind::kEnum) {
    if (value.kind == (from_json_ ? Kind::kString : Kind::kEnum) &&
        FindField(type.fields, value.text) != nullptr) {
      return Untyped(value);
    }
  } else if (type.name == "Int") {
    int32_t number = 0;
    if (value.kind == Kind::kInt && absl::SimpleAtoi(value.text, &number)) return Untyped(value);
  } else if (type.name == "Uint64") {
    uint64_t number = 0;
    const bool valid = value.text.find_first_not_of("0123456789") == std::string::npos &&
                       absl::SimpleAtoi(value.text, &number);
    // The client may have rounded such a number already.
    const bool unsafe = from_json_ && value.kind == Kind::kInt && number > kSafeIntegerMax;
    if (valid && !unsafe) return json::value(number);
  } else if (type.name == "JSON" ||
             value.kind == (type.name == "Boolean" ? Kind::kBool : Kind::kString)) {
    return Untyped(value);
  }
  return std::nullopt;
}

json::value Inputs::Untyped(const Value& value) {
  json::value out;
  int64_t integer = 0;
  uint64_t large = 0;
  double number = 0;
  if (value.kind == Kind::kVariable) {
    out = Substitute(value, nullptr).value_or(nullptr);
  } else if (value.kind == Kind::kList || value.kind == Kind::kObject) {
    if (value.kind == Kind::kList) out.emplace_array();
    if (value.kind == Kind::kObject) out.emplace_object();
    for (const Value& item : value.items) {
      if (!progress_.Step(item.location, item.name.size() + item.text.size())) break;
      if (out.is_array()) out.get_array().push_back(Untyped(item));
      if (out.is_object()) out.get_object()[View(item.name)] = Untyped(item);
    }
  } else if (value.kind == Kind::kString || value.kind == Kind::kEnum) {
    out = View(value.text);
  } else if (value.kind == Kind::kBool) {
    out = value.text == "true";
  } else if (absl::SimpleAtoi(value.text, &integer)) {
    out = integer;
  } else if (absl::SimpleAtoi(value.text, &large)) {
    out = large;
  } else if (absl::SimpleAtod(value.text, &number) && std::isfinite(number)) {
    out = number;
  } else if (value.kind != Kind::kNull) {
    progress_.Fail(value.location, "The number is out of range");
  }
  return out;
}

void Inputs::CheckAllUsed() {
  for (const auto& [name, variable] : variables_) {
    if (variable.used) continue;
    progress_.Fail(variable.declaration->location,
                   absl::StrCat("Variable \"$", name, "\" is never used"));
  }
}

}  // namespace konsul::graphql
