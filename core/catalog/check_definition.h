// The Definition of a check that is registered in the catalog for another program to run. Pure.
#ifndef KONSUL_CORE_CATALOG_CHECK_DEFINITION_H_
#define KONSUL_CORE_CATALOG_CHECK_DEFINITION_H_

#include "absl/status/status.h"
#include "core/catalog/kept.h"

namespace konsul::catalog {

// Gives the known members the API's spelling and their durations a unit. InvalidArgument for a
// member of the wrong type: Consul's clients could not decode any list that contains the check.
absl::Status NormalizeDefinition(Kept& definition);

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_CHECK_DEFINITION_H_
