// The single-node rig of trials and unit tests: a real api::Node with feature runtimes, and the
// endpoints that its options select. See docs/development/trials.md. Fibers of one scheduler only.
#ifndef KONSUL_SIM_RIG_RIG_H_
#define KONSUL_SIM_RIG_RIG_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/acl/runtime.h"
#include "core/api/node.h"
#include "core/api/runtimes.h"
#include "core/federation/options.h"
#include "net/api/router.h"

namespace konsul::sim::rig {

// Pointers are stand-ins or components of the caller, and must be valid during requests.
struct Options {
  api::Options node = {};
  api::Endpoints endpoints = {};

  // The runtimes that other features' requests pass through. The rest are always created. The rig
  // starts none of their fibers.
  bool catalog_index = false;
  std::optional<acl::Runtime::Options> acl = {};
  acl::Ask ask_servers = nullptr;  // not null: `acl` resolves tokens as on a client agent
  std::optional<federation::Options> federation = {};

  agent::Agent* agent = nullptr;
  api::AccessControl* access = nullptr;  // in place of `acl`
  gossip::Pool* pool = nullptr;
  api::Datacenters* datacenters = nullptr;
  api::Replication* replication = nullptr;  // in place of `federation`
};

// Outlives its requests and the fibers of its runtimes.
class Rig {
 public:
  // `parts` outlive it; Cluster::Parts makes them.
  Rig(const env::Env& env, const api::Node::Parts& parts, Options options);

  // Takes a Parsed request, and aborts if it has no endpoint. Suspends as the handler does.
  http::Response Handle(const http::Request& request) const;

  api::Node node;
  api::Runtimes runtimes{node};  // a test may add those that the options do not cover
  const net_api::Router router;
};

// The request with its path and query, as a handler receives it. Aborts on a malformed target.
http::Request Parsed(http::Request request);

// An identity that never expires, with the rules of one policy. Aborts on invalid rules.
std::shared_ptr<api::Identity> IdentityOf(const std::string& policy_name, absl::string_view rules,
                                          bool default_allow = false);

// Access control without ACL tables. Never suspends or fails.
class Tokens final : public api::AccessControl {
 public:
  using Resolver = std::function<std::shared_ptr<const api::Identity>(absl::string_view secret)>;

  explicit Tokens(Resolver resolve) : resolve_(std::move(resolve)) {}
  absl::StatusOr<std::shared_ptr<const api::Identity>> Resolve(absl::string_view secret,
                                                               Freshness) override {
    return resolve_(secret);
  }

 private:
  const Resolver resolve_;
};

}  // namespace konsul::sim::rig

#endif  // KONSUL_SIM_RIG_RIG_H_
