// GET /v1/catalog/services: each service with the tags of its instances.
#ifndef KONSUL_CORE_CATALOG_SERVICE_NAMES_H_
#define KONSUL_CORE_CATALOG_SERVICE_NAMES_H_

#include "core/api/endpoint.h"

namespace konsul::catalog {

// An api::Handler.
api::Answer ListServices(api::Call& call);

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_SERVICE_NAMES_H_
