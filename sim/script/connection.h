// The connections that a script opens to a node. All calls suspend, including destructors.
// InvalidArgument is a mistake in the script; other errors are the network's.
#ifndef KONSUL_SIM_SCRIPT_CONNECTION_H_
#define KONSUL_SIM_SCRIPT_CONNECTION_H_

#include <cstdint>
#include <memory>
#include <string>

#include "core/env/env.h"
#include "sim/script/result.h"

namespace konsul::script {

inline constexpr uint16_t kHttpPort = 8500, kGrpcPort = 8502, kDnsPort = 8600;

class Connection {
 public:
  virtual ~Connection() = default;
  virtual absl::Status Send(absl::string_view data) = 0;
  // What arrives until the deadline or the end. The header "Closed" says how it has ended.
  virtual Result Receive(Instant deadline) = 0;
};

// The operands of `open` after the name. `env` outlives the connection. `opened` gets the response
// to a handshake.
absl::StatusOr<std::unique_ptr<Connection>> Open(const env::Env& env, const std::string& host,
                                                 absl::string_view operands,
                                                 const http::Headers& headers, Result& opened);

// The step `xds`.
absl::StatusOr<Result> Discover(const env::Env& env, const std::string& host,
                                absl::string_view operands, const std::string& token);

}  // namespace konsul::script

#endif  // KONSUL_SIM_SCRIPT_CONNECTION_H_
