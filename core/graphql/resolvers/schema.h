// Konsul's GraphQL schema (docs/reference/api/graphql.md). Nothing suspends.
#ifndef KONSUL_CORE_GRAPHQL_RESOLVERS_SCHEMA_H_
#define KONSUL_CORE_GRAPHQL_RESOLVERS_SCHEMA_H_

#include <memory>
#include <string>

#include "core/graphql/language/schema.h"

namespace konsul::graph {

// The types in SDL: those derived from the record descriptions, then the hand-written ones.
std::string Definitions();

// Its resolvers expect a Loader as their context.
std::unique_ptr<const graphql::Schema> MakeSchema();

}  // namespace konsul::graph

#endif  // KONSUL_CORE_GRAPHQL_RESOLVERS_SCHEMA_H_
