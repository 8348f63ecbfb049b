// The production that executable documents and schema definitions share. Errors are reported to
// the lexer. Nothing suspends.
#ifndef KONSUL_CORE_GRAPHQL_LANGUAGE_PARSER_H_
#define KONSUL_CORE_GRAPHQL_LANGUAGE_PARSER_H_

#include "core/graphql/language/lexer.h"
#include "core/graphql/language/syntax.h"

namespace konsul::graphql {

// What follows the name and arguments of a declaration: `: Type = default`.
void ParseTypeAndDefault(Lexer& lexer, Declaration& declaration);

}  // namespace konsul::graphql

#endif  // KONSUL_CORE_GRAPHQL_LANGUAGE_PARSER_H_
