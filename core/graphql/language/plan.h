// Turns a GraphQL request into a tree of fields that is ready to execute: parses and validates the
// document, expands fragments, merges fields, substitutes variables and estimates the cost. Nothing
// suspends; limits.h bounds the work.
#ifndef KONSUL_CORE_GRAPHQL_LANGUAGE_PLAN_H_
#define KONSUL_CORE_GRAPHQL_LANGUAGE_PLAN_H_

#include <boost/json/object.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/graphql/language/error.h"
#include "core/graphql/language/schema.h"
#include "core/graphql/language/syntax.h"

namespace konsul::graphql {

// The part of a list that `first` and `offset` select.
struct Page {
  size_t offset = 0;
  std::optional<size_t> first;  // nothing: all, and more than kItemsDefault are an error
};

struct PlannedField {
  std::string key;  // in the response
  Location location;
  const Field* field = nullptr;
  boost::json::object arguments;
  std::optional<Page> page;  // if the field has these arguments
  std::vector<PlannedField> fields;
};

// Refers to the schema, but not to the request.
struct Plan {
  OperationType type = OperationType::kQuery;
  std::vector<PlannedField> fields;
  // One for each object in the result, plus Field::cost for each field, if all lists are full.
  uint64_t cost = 0;
  size_t bytes = 0;  // an estimate of its memory
};

// `operation` may be empty if the document has only one. Returns the first error.
std::optional<Error> Prepare(const Schema& schema, absl::string_view source,
                             absl::string_view operation, const boost::json::object& variables,
                             Plan& plan);

}  // namespace konsul::graphql

#endif  // KONSUL_CORE_GRAPHQL_LANGUAGE_PLAN_H_
