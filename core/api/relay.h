// Lets another cluster respond in this one's place. core/migration implements it, and enters it in
// the root's Node::runtimes only while it has such work.
#ifndef KONSUL_CORE_API_RELAY_H_
#define KONSUL_CORE_API_RELAY_H_

#include <optional>

#include "core/api/endpoint.h"
#include "core/api/runtime.h"

namespace konsul::api {

// On the responses that have this cluster's own index meanwhile, which the other one cannot
// compare.
inline constexpr char kOwnIndexHeader[] = "Konsul-Own-Index";

class Relay : public Runtime {
 public:
  // Runs before access control, and suspends. Nothing if the handler is to serve the request. A
  // request that it has parked may come back to the handler.
  virtual std::optional<Answer> Serve(const Endpoint& endpoint, Call& call) = 0;
};

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_RELAY_H_
