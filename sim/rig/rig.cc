#include "sim/rig/rig.h"

#include "core/acl/policy/rules.h"
#include "core/base/check.h"
#include "core/catalog/secondary_index.h"
#include "core/federation/runtime.h"
#include "core/http/uri.h"

namespace konsul::sim::rig {
namespace {

struct FixedIdentity final : api::Identity {
  bool IsCurrent() const override { return true; }
  Instant Watch(fiber::Continuation&) const override { return Instant::Never(); }
};

}  // namespace

Rig::Rig(const env::Env& env, const api::Node::Parts& parts, Options options)
    : node(env, parts, options.node), router(node, std::move(options.endpoints)) {
  Wire(options, parts.watches);
}

Rig::~Rig() = default;

void Rig::Wire(const Options& options, state::WatchIndex& watches) {
  node.agent = options.agent;
  node.access = options.access;
  node.pool = options.pool;
  node.datacenters = options.datacenters;
  if (options.catalog_index) {
    catalog_index = std::make_unique<catalog::SecondaryIndex>(node, watches);
    node.catalog_index = catalog_index.get();
  }
  // The ACL and federation runtimes enter themselves in the node.
  if (options.acl) {
    acl = std::make_unique<acl::Runtime>(node, *options.acl,
                                         !node.options.acl.enabled ? nullptr
                                         : options.ask_servers
                                             ? acl::MakeAgentResolver(node, options.ask_servers)
                                             : acl::MakeServerResolver(node, watches));
  }
  node.replication = options.replication;
  if (options.federation)
    federation = std::make_unique<federation::Runtime>(node, watches, *options.federation);
}

http::Response Rig::Handle(const http::Request& request) const {
  KONSUL_CHECK(router.Find(request) != nullptr, "no endpoint for ", request.method, " ",
               request.target);
  return router.Handle(request);
}

http::Request Parsed(http::Request request) {
  KONSUL_CHECK(http::ParseTarget(request.method, request.target, request.path, request.query).ok(),
               request.target);
  return request;
}

std::shared_ptr<api::Identity> IdentityOf(const std::string& policy_name, absl::string_view rules,
                                          bool default_allow) {
  const auto parsed = std::make_shared<const policy::Rules>(
      policy::ParseRules(rules, policy::UnknownKeys::kRefused).value());
  auto identity = std::make_shared<FixedIdentity>();
  identity->authorizer = policy::Authorizer({{policy_name, parsed}}, default_allow);
  return identity;
}

}  // namespace konsul::sim::rig
