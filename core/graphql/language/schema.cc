#include "core/graphql/language/schema.h"

#include <array>
#include <boost/json/array.hpp>
#include <limits>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/graphql/language/lexer.h"
#include "core/graphql/language/parser.h"

namespace konsul::graphql {
namespace {

namespace json = boost::json;

// Section 4.2 of the specification, with the later additions that current tools query.
constexpr absl::string_view kBuiltIn = R"graphql(
scalar String
scalar Int
scalar Boolean
"An unsigned 64-bit integer as a decimal string. Input may also be an exact number."
scalar Uint64
"Any JSON value."
scalar JSON
"Omits the selection if the argument is true."
directive @skip(if: Boolean!)
"Omits the selection unless the argument is true."
directive @include(if: Boolean!)
type Query { __schema: __Schema! __type(name: String!): __Type }
type __Schema {
  description: String types: [__Type!]! queryType: __Type! mutationType: __Type
  subscriptionType: __Type directives(includeDeprecated: Boolean! = false): [__Directive!]!
}
type __Type {
  kind: __TypeKind! name: String description: String specifiedByURL: String
  fields(includeDeprecated: Boolean = false): [__Field!]
  interfaces: [__Type!] possibleTypes: [__Type!]
  enumValues(includeDeprecated: Boolean = false): [__EnumValue!]
  inputFields(includeDeprecated: Boolean = false): [__InputValue!]
  ofType: __Type isOneOf: Boolean
}
enum __TypeKind { SCALAR OBJECT INTERFACE UNION ENUM INPUT_OBJECT LIST NON_NULL }
type __Field {
  name: String! description: String args(includeDeprecated: Boolean = false): [__InputValue!]!
  type: __Type! isDeprecated: Boolean! deprecationReason: String
}
type __InputValue {
  name: String! description: String type: __Type! defaultValue: String isDeprecated: Boolean!
  deprecationReason: String
}
type __EnumValue {
  name: String! description: String isDeprecated: Boolean! deprecationReason: String
}
type __Directive {
  name: String! description: String isRepeatable: Boolean! locations: [__DirectiveLocation!]!
  args(includeDeprecated: Boolean = false): [__InputValue!]!
  isDeprecated: Boolean! deprecationReason: String
}
enum __DirectiveLocation {
  QUERY MUTATION SUBSCRIPTION FIELD FRAGMENT_DEFINITION FRAGMENT_SPREAD INLINE_FRAGMENT
  VARIABLE_DEFINITION SCHEMA SCALAR OBJECT FIELD_DEFINITION ARGUMENT_DEFINITION INTERFACE UNION ENUM
  ENUM_VALUE INPUT_OBJECT INPUT_FIELD_DEFINITION
}
)graphql";

// Both by Type::Kind.
constexpr std::array<absl::string_view, 4> kKeywords = {"scalar", "type", "enum", "input"};
constexpr std::array<const char*, 4> kKinds = {"SCALAR", "OBJECT", "ENUM", "INPUT_OBJECT"};

std::string ReadDescription(Lexer& lexer) {
  return lexer.peek().kind == Token::Kind::kString ? lexer.Take().value : "";
}

Field ReadField(Lexer& lexer) {
  Field field;
  field.description = ReadDescription(lexer);
  field.name = lexer.ExpectName();
  if (lexer.Skip("(")) {
    while (!lexer.ended() && !lexer.Skip(")")) field.arguments.push_back(ReadField(lexer));
  }
  if (lexer.peek().source == ":") ParseTypeAndDefault(lexer, field);
  return field;
}

json::value TextOrNull(absl::string_view text) {
  return text.empty() ? json::value() : json::value(json::string_view(text.data(), text.size()));
}

// A named type has only its name; the resolvers of __Type look up the rest.
json::object Reference(absl::string_view name, absl::string_view wrappers = "") {
  json::object out;
  if (wrappers.empty()) {
    out["name"] = TextOrNull(name);
  } else {
    out["kind"] = wrappers.front() == '!' ? "NON_NULL" : "LIST";
    out["ofType"] = Reference(name, wrappers.substr(1));
  }
  return out;
}

json::array Describe(const std::vector<Field>& fields) {
  json::array all;
  for (const Field& field : fields) {
    if (absl::StartsWith(field.name, "__")) continue;
    json::object out;
    out["name"] = TextOrNull(field.name);
    out["description"] = TextOrNull(field.description);
    out["args"] = Describe(field.arguments);
    out["type"] = Reference(field.type.name, field.type.wrappers);
    out["defaultValue"] = TextOrNull(field.default_text);
    out["isDeprecated"] = false;
    all.emplace_back(std::move(out));
  }
  return all;
}

json::object Describe(const Type& type) {
  json::object out = Reference(type.name);
  out["kind"] = kKinds[static_cast<size_t>(type.kind)];
  out["description"] = TextOrNull(type.description);
  if (type.kind == Type::Kind::kObject) {
    out["fields"] = Describe(type.fields);
    out["interfaces"].emplace_array();
  } else if (type.kind == Type::Kind::kEnum) {
    out["enumValues"] = Describe(type.fields);
  } else if (type.kind == Type::Kind::kInput) {
    out["inputFields"] = Describe(type.fields);
    out["isOneOf"] = false;
  }
  return out;
}

}  // namespace

const Field* FindField(const std::vector<Field>& fields, absl::string_view name) {
  for (const Field& field : fields) {
    if (field.name == name) return &field;
  }
  return nullptr;
}

const json::value* MemberOf(const json::value& object, absl::string_view name) {
  if (!object.is_object()) return nullptr;
  for (const auto& [key, value] : object.get_object()) {
    if (!absl::EqualsIgnoreCase({key.data(), key.size()}, name)) continue;
    return value.is_null() ? nullptr : &value;
  }
  return nullptr;
}

Schema::Schema(absl::string_view definitions) : source_(absl::StrCat(kBuiltIn, definitions)) {
  Read();
  for (auto& [name, type] : types_) {
    if (type.kind == Type::Kind::kObject) {
      Field& field = type.fields.emplace_back();
      field.name = "__typename";
      field.type = {"String", "!"};
      field.resolver = [](const Call& call) -> Resolved {
        return &(call.scratch = TextOrNull(call.field.owner));
      };
    }
    if (type.kind != Type::Kind::kEnum) Link(type.fields, name);
  }
  for (Field& directive : directives_) Link(directive.arguments, "");
  Introspect();
}

void Schema::Read() {
  Lexer lexer(source_, std::numeric_limits<size_t>::max());
  while (!lexer.ended()) {
    const std::string description = ReadDescription(lexer);
    if (lexer.Skip("directive")) {
      lexer.Expect("@");
      directives_.emplace_back(ReadField(lexer)).description = description;
      continue;
    }
    size_t kind = 0;
    while (kind < kKeywords.size() && !lexer.Skip(kKeywords[kind])) ++kind;
    if (kind == kKeywords.size()) lexer.Unexpected("a definition");
    const absl::string_view name = lexer.ExpectName();
    Type& type = types_[name];
    type.kind = static_cast<Type::Kind>(kind);
    type.name = name;
    type.description += description;
    if (!lexer.Skip("{")) continue;
    while (!lexer.ended() && !lexer.Skip("}")) {
      Field field = ReadField(lexer);
      KONSUL_CHECK(FindField(type.fields, field.name) == nullptr, name, " repeats ", field.name);
      type.fields.push_back(std::move(field));
    }
  }
  if (const std::optional<Error>& error = lexer.error()) KONSUL_CHECK(false, error->ToJson());
}

void Schema::Link(std::vector<Field>& fields, absl::string_view owner) {
  for (Field& field : fields) {
    field.owner = owner;
    field.type.type = Find(field.type.name);
    KONSUL_CHECK(field.type.type != nullptr, "unknown type of ", owner, ".", field.name);
    Link(field.arguments, owner);
  }
}

void Schema::Introspect() {
  json::object& schema = introspection_.emplace_object();
  schema["queryType"] = Reference("Query");
  schema["mutationType"] = Reference("Mutation");
  schema["subscriptionType"] = Reference("Subscription");
  json::array directives = Describe(directives_);
  for (json::value& directive : directives) {
    directive.get_object()["isRepeatable"] = false;
    directive.get_object()["locations"] =
        json::array{"FIELD", "FRAGMENT_SPREAD", "INLINE_FRAGMENT"};
  }
  schema["directives"] = std::move(directives);
  json::array& types = schema["types"].emplace_array();
  types.reserve(types_.size());
  for (const auto& [name, type] : types_) introspected_[name] = &types.emplace_back(Describe(type));

  static constexpr auto kNamed = [](const Schema& self, const json::value& name) {
    const auto found =
        self.introspected_.find({name.get_string().data(), name.get_string().size()});
    return found == self.introspected_.end() ? nullptr : found->second;
  };
  Bind("Query", "__schema",
       [](const Call& call) -> Resolved { return &call.schema.introspection_; });
  Bind("Query", "__type",
       [](const Call& call) -> Resolved { return kNamed(call.schema, call.arguments.at("name")); });
  for (Field& field : types_["__Type"].fields) {
    if (field.resolver != nullptr) continue;
    field.resolver = [](const Call& call) -> Resolved {
      const json::value* name = MemberOf(call.parent, "name");
      return MemberOf(name == nullptr ? call.parent : *kNamed(call.schema, *name), call.field.name);
    };
  }
}

void Schema::Bind(absl::string_view type, absl::string_view field, Resolver resolver,
                  uint64_t cost) {
  for (Field& each : types_.at(type).fields) {
    if (each.name != field) continue;
    each.resolver = resolver;
    each.cost = cost;
    return;
  }
  KONSUL_CHECK(false, "unknown field ", type, ".", field);
}

const Type* Schema::Find(absl::string_view name) const {
  const auto found = types_.find(name);
  return found == types_.end() ? nullptr : &found->second;
}

const Type& Schema::Root(OperationType type) const {
  constexpr std::array<absl::string_view, 3> kRoots = {"Query", "Mutation", "Subscription"};
  return types_.at(kRoots[static_cast<size_t>(type)]);
}

}  // namespace konsul::graphql
