// Executes a planned GraphQL operation (specification of October 2021, section 6), one field after
// another in document order.
#ifndef KONSUL_CORE_GRAPHQL_LANGUAGE_EXECUTE_H_
#define KONSUL_CORE_GRAPHQL_LANGUAGE_EXECUTE_H_

#include <cstddef>
#include <string>

#include "absl/status/status.h"
#include "core/graphql/language/plan.h"
#include "core/graphql/language/schema.h"

namespace konsul::graphql {

// The caller's state for one execution; resolvers know its real type.
class Context {
 public:
  virtual ~Context() = default;
  // Called before each field and list item with the bytes produced since the previous call. May
  // suspend. An error stops the execution.
  virtual absl::Status Produced(size_t bytes) = 0;
};

struct Result {
  std::string data;    // JSON; empty: the operation did not start
  std::string errors;  // JSON objects, separated by commas

  static Result Of(const Error& error) { return {"", error.ToJson()}; }
  std::string ToJson() const;
};

// The error that a resolver's status stands for.
Error ErrorOf(const absl::Status& status);

// Suspends as the resolvers and `context` do. A resolver's error makes its field null. Aborted and
// Cancelled also stop the execution: the current top-level field and the later ones fail, and the
// earlier ones keep their results.
Result Execute(const Schema& schema, const Plan& plan, Context& context);

}  // namespace konsul::graphql

#endif  // KONSUL_CORE_GRAPHQL_LANGUAGE_EXECUTE_H_
