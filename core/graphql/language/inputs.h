// Validates and coerces the input values of one operation (specification of October 2021, sections
// 5.6, 5.8, 6.1.2 and 6.4.1). Nothing suspends.
#ifndef KONSUL_CORE_GRAPHQL_LANGUAGE_INPUTS_H_
#define KONSUL_CORE_GRAPHQL_LANGUAGE_INPUTS_H_

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/graphql/language/error.h"
#include "core/graphql/language/schema.h"
#include "core/graphql/language/syntax.h"

namespace konsul::graphql {

// The work done on one document, and its first error.
struct Progress {
  // All return whether to go on.
  bool Fail(Location location, absl::string_view message) { return Fail(code, location, message); }
  bool Fail(absl::string_view kind, Location location, absl::string_view message);
  // Counts a selection or value towards kStepsMax.
  bool Step(Location location, size_t bytes = 0);

  absl::string_view code = kValidationFailed;  // of errors in the current phase
  size_t steps = 0;
  std::optional<Error> error;
};

// All references outlive it. Results are meaningless once `progress` has an error.
class Inputs {
 public:
  // Without `values`, it only validates: the results contain null for variables.
  Inputs(const Schema& schema, const Operation& operation, const boost::json::object* values,
         Progress& progress);

  // `given` is an argument list or an input object, and `owner` its name for errors.
  boost::json::object Coerce(const Value& given, const std::vector<Field>& fields,
                             absl::string_view owner);
  // After everything was coerced.
  void CheckAllUsed();

 private:
  struct Variable {
    const Declaration* declaration = nullptr;
    std::optional<boost::json::value> value;  // nothing: it was not provided
    size_t steps = 0;                         // that coercing it took
    bool used = false;
  };
  // Where a value is used.
  struct Position {
    absl::string_view name;
    const Type& type;
    absl::string_view wrappers;
    bool has_default = false;
  };

  void Declare(const Declaration& declaration, const boost::json::object* values);
  Value FromJson(const boost::json::value& value, Location location);
  // Nothing: a variable that was not provided.
  std::optional<boost::json::value> Coerce(const Value& value, Position position);
  // `position` is null inside a JSON literal.
  std::optional<boost::json::value> Substitute(const Value& value, const Position* position);
  // Nothing: the type cannot represent it.
  std::optional<boost::json::value> Leaf(const Value& value, const Type& type);
  boost::json::value Untyped(const Value& value);

  const Schema& schema_;
  Progress& progress_;
  const bool validating_;
  bool from_json_ = false;  // the value comes from the request's variables
  std::map<absl::string_view, Variable> variables_;
};

}  // namespace konsul::graphql

#endif  // KONSUL_CORE_GRAPHQL_LANGUAGE_INPUTS_H_
