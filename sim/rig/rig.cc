#include "sim/rig/rig.h"

#include <type_traits>
#include <utility>

#include "core/acl/policy/rules.h"
#include "core/base/check.h"
#include "core/catalog/secondary_index.h"
#include "core/features/features.h"
#include "core/federation/runtime.h"
#include "core/http/uri.h"

namespace konsul::sim::rig {
namespace {

// Their runtimes change how the requests of other features are served, so each test chooses.
template <typename Feature>
constexpr bool kOptional =
    std::is_same_v<Feature, acl::Feature> || std::is_same_v<Feature, browse::Feature> ||
    std::is_same_v<Feature, catalog::Feature> || std::is_same_v<Feature, federation::Feature> ||
    std::is_same_v<Feature, quota::Feature> || std::is_same_v<Feature, segment::Feature>;

struct FixedIdentity final : api::Identity {
  bool IsCurrent() const override { return true; }
  Instant Watch(fiber::Continuation&) const override { return Instant::Never(); }
};

}  // namespace

Rig::Rig(const env::Env& env, const api::Node::Parts& parts, Options options)
    : node(env, parts, options.node), router(node, std::move(options.endpoints)) {
  node.agent = options.agent;
  node.access = options.access;
  node.pool = options.pool;
  node.datacenters = options.datacenters;
  if (options.catalog_index) runtimes.Add<catalog::SecondaryIndex>(parts.watches);
  if (options.acl) {
    runtimes.Add<acl::Runtime>(*options.acl, !node.options.acl.enabled ? nullptr
                                             : options.ask_servers
                                                 ? acl::MakeAgentResolver(node, options.ask_servers)
                                                 : acl::MakeServerResolver(node, parts.watches));
  }
  node.replication = options.replication;
  if (options.federation) runtimes.Add<federation::Runtime>(parts.watches, *options.federation);
  features::All::ForEach([&]<typename Feature>(Feature) {
    if constexpr (!kOptional<Feature>) runtimes.Create(Feature::kRuntime);
  });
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
