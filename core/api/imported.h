// Reads of what cluster peers export: `?peer=` (docs/reference/api/peering.md). core/peering adds
// this runtime to servers. Nothing suspends.
#ifndef KONSUL_CORE_API_IMPORTED_H_
#define KONSUL_CORE_API_IMPORTED_H_

#include <utility>

#include "core/api/endpoint.h"

namespace konsul::api {

struct ImportedReads final : Runtime {
  ImportedReads(Node&, Endpoints endpoints_in) : endpoints(std::move(endpoints_in)) {}

  // Each replaces the endpoint of its name. It runs in the namespace of the caller's token, because
  // the request's is the peer's.
  const Endpoints endpoints;
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_IMPORTED_H_
