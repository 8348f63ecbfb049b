// The syntax tree of a GraphQL document (specification of October 2021, section 2). Views point
// into the source text, which outlives the tree. Nothing suspends.
#ifndef KONSUL_CORE_GRAPHQL_LANGUAGE_SYNTAX_H_
#define KONSUL_CORE_GRAPHQL_LANGUAGE_SYNTAX_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/graphql/language/error.h"

namespace konsul::graphql {

struct Type;

// A literal. Argument lists and directives are objects, too.
struct Value {
  enum class Kind : uint8_t {
    kNull,
    kVariable,
    kInt,
    kFloat,
    kString,
    kBool,
    kEnum,
    kList,
    kObject
  };
  Kind kind = Kind::kObject;
  Location location = {};
  absl::string_view name = {};    // of an argument, an object's field or a directive
  std::string text = {};          // of a scalar, or the name of a variable
  std::vector<Value> items = {};  // of an object: sorted by name, without duplicates
};

struct TypeRef {
  absl::string_view name;
  std::string wrappers;        // outermost first: "![!" for [T!]!
  const Type* type = nullptr;  // set once the name is resolved
};

// A field, an argument, an input field or a variable, as it is declared.
struct Declaration {
  absl::string_view name;
  Location location;
  TypeRef type;
  std::optional<Value> default_value;
  absl::string_view default_text;  // its first token
};

struct Selection {
  enum class Kind : uint8_t { kField, kSpread, kInlineFragment };
  Kind kind = Kind::kField;
  Location location;
  absl::string_view alias;
  absl::string_view name;  // of the field, of the fragment, or the optional type condition
  Value arguments;
  std::vector<Value> directives;
  std::vector<Selection> selections;
};

enum class OperationType : uint8_t { kQuery, kMutation, kSubscription };

struct Operation {
  OperationType type = OperationType::kQuery;
  Location location;
  std::map<absl::string_view, Declaration> variables;
  std::vector<Selection> selections;
};

struct Fragment {
  Selection body;  // as an inline fragment
  std::vector<absl::string_view> spreads;
};

struct Document {
  std::map<absl::string_view, Operation> operations;  // the anonymous one has an empty name
  std::map<absl::string_view, Fragment> fragments;
};

// Parses an executable document, and checks the validation rules that need no schema: unique names,
// a lone anonymous operation, and directives on selections only. Returns the first error.
std::optional<Error> Parse(absl::string_view source, Document& document);

}  // namespace konsul::graphql

#endif  // KONSUL_CORE_GRAPHQL_LANGUAGE_SYNTAX_H_
