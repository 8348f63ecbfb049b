// What servers and agents that are none are composed of alike.
#ifndef KONSUL_CMD_NODE_COMMON_H_
#define KONSUL_CMD_NODE_COMMON_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/node/node.h"
#include "core/agent/probe.h"
#include "core/api/node.h"
#include "core/env/env.h"
#include "core/fiber/scheduler.h"
#include "core/gossip/pool.h"
#include "net/http/server.h"

namespace konsul::node {

// For requests under way, when the node stops in good order.
inline constexpr Duration kDrainTimeout = 5s;
// For api::Runtime::Drain, which comes before that.
inline constexpr Duration kRuntimeDrainTimeout = 1s;
// For clients that send one request after the other: the next one is answered and tells them.
inline constexpr Duration kDrainGrace = 100ms;

// An error says that `what` cannot be served, and which flags say where.
absl::StatusOr<std::unique_ptr<env::Listener>> Listen(const env::Env& env,
                                                      const env::Endpoint& address,
                                                      absl::string_view what,
                                                      absl::string_view flags);

// "127.0.0.1:8500", several with commas between, or "off": for the log.
std::string HttpPlaces(const Options& options);

// Where others reach what listens there.
env::Endpoint Advertised(const Options& options, const env::Endpoint& local);

api::Options ApiOptionsOf(const Options& options);
api::HttpLoad LoadOf(const http::Server& server);
// The ID that others know a client agent by: a UUID.
std::string UuidOf(const Options& options, NodeId id);
// What the catalog is to know of this node. `pool`, `tokens` and the clock outlive the agent; null:
// there is no pool.
agent::Self SelfOf(const env::Env& env, const Options& options, const std::string& uuid,
                   const gossip::Pool* pool, const api::AgentTokens& tokens);
// With which the agent's checks look at services.
agent::Means MeansOf(const env::Env& env, const Options& options);

}  // namespace konsul::node

#endif  // KONSUL_CMD_NODE_COMMON_H_
