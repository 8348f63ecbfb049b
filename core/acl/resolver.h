// What the token resolvers of servers and client agents share.
#ifndef KONSUL_CORE_ACL_RESOLVER_H_
#define KONSUL_CORE_ACL_RESOLVER_H_

#include <memory>

#include "core/acl/grants.h"
#include "core/api/caller.h"
#include "core/api/endpoint.h"
#include "core/api/node.h"
#include "core/base/lru.h"

namespace konsul::acl {

// Owned by the Runtime. Fibers of the node's scheduler only.
class Resolver : public api::AccessControl {
 public:
  using Resolved = absl::StatusOr<std::shared_ptr<const api::Identity>>;
  static constexpr size_t kCachedTokensMax = 131'072;
  // For a check that can fall back to what is cached.
  static constexpr Duration kRefreshTimeout = 2s;

  explicit Resolver(api::Node& node) : node_(node) {}

  // The agent recovery token needs no server.
  Resolved Resolve(absl::string_view secret, Freshness freshness) final;
  Resolved ResolveIn(absl::string_view name_space, absl::string_view secret,
                     Freshness freshness) final;
  // Background work, until the fiber is cancelled.
  virtual void Run() {}

  Compiler compiler;

 protected:
  // The result is a TokenIdentity.
  virtual Resolved Find(absl::string_view secret, Freshness freshness) = 0;

  // The denial of down_policy.
  static absl::Status Unverifiable();
  // When the wall clock will reach `expires`, if it is not set meanwhile.
  Instant InstantOf(int64_t expires) const;

  api::Node& node_;

 private:
  bool IsRecovery(absl::string_view secret) const;
};

// From the server's own tables (server_resolver.cc).
std::unique_ptr<Resolver> MakeServerResolver(api::Node& node, state::WatchIndex& watches);

// Sends a request to a server; suspends until there is one.
using Ask = std::function<absl::StatusOr<http::Response>(const http::Request& request,
                                                         size_t body_max, Instant deadline)>;
// By asking servers at kResolvePath (agent_resolver.cc).
std::unique_ptr<Resolver> MakeAgentResolver(api::Node& node, Ask ask);

// Served only on the connections of client agents.
inline constexpr absl::string_view kResolvePath = "/agent/token";
// Sent by agents that understand the namespaces in Grants.
inline constexpr absl::string_view kNamespacesHeader = "X-Konsul-Namespaces";
api::Endpoint ResolveEndpoint();

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_RESOLVER_H_
