// The JSON Schema (draft 7) of experiment files, for editors. It is derived from the functions that
// parse the files (describe.h). Pure.
//
// The schema knows keys, types, ranges and choices. Only the parser knows the rules between keys.
#ifndef KONSUL_CHAOS_SCHEMA_H_
#define KONSUL_CHAOS_SCHEMA_H_

#include <string>

#include "chaos/vocabulary.h"

namespace konsul::chaos {

// Indented JSON with a final newline; docs/reference/experiment.schema.json is a copy.
std::string ExperimentSchema(const Vocabulary& words);

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_SCHEMA_H_
