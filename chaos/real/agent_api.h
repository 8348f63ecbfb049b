// Requests of the runner to one agent, over a connection that is kept. For one fiber at a time.
#ifndef KONSUL_CHAOS_REAL_AGENT_API_H_
#define KONSUL_CHAOS_REAL_AGENT_API_H_

#include <boost/json/value.hpp>
#include <string>

#include "absl/status/statusor.h"
#include "net/http/client.h"

namespace konsul::chaos::real {

inline constexpr const char* kFaultsPath = "/v1/agent/chaos/faults";

class AgentApi {
 public:
  AgentApi(const env::Env& env, const env::Endpoint& agent, std::string token, Duration timeout);

  // Suspends. The JSON of a 200. NotFound for 404, PermissionDenied for 403 and InvalidArgument for
  // 400 and 409; other errors may be temporary. Messages name the agent and the request.
  absl::StatusOr<boost::json::value> Call(const char* method, const std::string& target,
                                          const std::string& body = "");
  // Whether the last request may have reached the agent.
  bool maybe_sent() const { return client_.maybe_sent(); }

 private:
  const env::Env env_;
  http::Client client_;
  const std::string token_;
  const Duration timeout_;
};

// The string at a JSON pointer; empty if it is missing or has another type.
std::string TextAt(const boost::json::value& document, const char* pointer);

}  // namespace konsul::chaos::real

#endif  // KONSUL_CHAOS_REAL_AGENT_API_H_
