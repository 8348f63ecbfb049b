// A GraphQL schema with its introspection. It has objects, input objects, enums and scalars, but no
// interfaces or unions, so the type of every selection is known before execution.
//
// The scalars Int, Boolean, Uint64 (a decimal string, because JavaScript rounds large numbers) and
// JSON (any value) are built in; all others are strings.
#ifndef KONSUL_CORE_GRAPHQL_LANGUAGE_SCHEMA_H_
#define KONSUL_CORE_GRAPHQL_LANGUAGE_SCHEMA_H_

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/graphql/language/syntax.h"

namespace konsul::graphql {

class Context;
class Schema;
struct Field;

// The input of a resolver.
struct Call {
  const Schema& schema;
  Context& context;
  const Field& field;
  const boost::json::value& parent;
  const boost::json::object& arguments;       // coerced, with defaults
  const boost::json::object& root_arguments;  // of the enclosing top-level field
  boost::json::value& scratch;                // lives until the field is complete
};
// A null pointer is a null value. Errors: see Execute.
using Resolved = absl::StatusOr<const boost::json::value*>;
using Resolver = Resolved (*)(const Call&);

// Also an argument, an input field or an enum value.
struct Field : Declaration {
  std::string description;
  std::vector<Field> arguments;
  absl::string_view owner;      // the name of its type
  Resolver resolver = nullptr;  // null: MemberOf the parent
  uint64_t cost = 0;            // of one call of the resolver
};

struct Type {
  enum class Kind : uint8_t { kScalar, kObject, kEnum, kInput };
  Kind kind = Kind::kScalar;
  absl::string_view name;
  std::string description;
  std::vector<Field> fields;
};

// Null if there is none.
const Field* FindField(const std::vector<Field>& fields, absl::string_view name);
// Ignores the case of `name`. Null if `object` is no object, or the member is missing or null.
const boost::json::value* MemberOf(const boost::json::value& object, absl::string_view name);

// Outlives the plans that are made from it. Nothing suspends.
class Schema {
 public:
  // `definitions` is trusted SDL with the types Query, Mutation and Subscription; an error in it is
  // fatal. A repeated type gains fields. Default values must be single tokens.
  explicit Schema(absl::string_view definitions);
  Schema(const Schema&) = delete;
  Schema& operator=(const Schema&) = delete;

  // The field must exist.
  void Bind(absl::string_view type, absl::string_view field, Resolver resolver, uint64_t cost = 0);

  // Null if there is none.
  const Type* Find(absl::string_view name) const;
  const Type& Root(OperationType type) const;
  // The arguments of @skip and @include.
  const std::vector<Field>& condition() const { return directives_.front().arguments; }

 private:
  void Read();
  void Link(std::vector<Field>& fields, absl::string_view owner);
  void Introspect();

  const std::string source_;
  std::map<absl::string_view, Type> types_;
  std::vector<Field> directives_;
  boost::json::value introspection_;                                     // the value of __schema
  std::map<absl::string_view, const boost::json::value*> introspected_;  // its types
};

}  // namespace konsul::graphql

#endif  // KONSUL_CORE_GRAPHQL_LANGUAGE_SCHEMA_H_
