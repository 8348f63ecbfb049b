// What a client agent from before namespaces receives. tests/cluster/test_namespace_acl.py has the
// rest.
#include <gtest/gtest.h>

#include <memory>
#include <utility>
#include <vector>

#include "core/acl/grants.h"
#include "core/acl/policy/authorizer.h"
#include "core/acl/policy/rules.h"

namespace konsul::acl {
namespace {

using api::Access;
using api::Resource;

// Such an agent reads only the top level of each source's text.
policy::Authorizer OnOlderAgent(Grants grants) {
  EXPECT_TRUE(Compiler().Flatten(grants).ok());
  std::vector<policy::Source> sources;
  for (const Grants::Source& source : grants.sources) {
    auto rules = policy::ParseRules(source.rules, policy::UnknownKeys::kRefused).value();
    EXPECT_FALSE(rules.has_tenancy) << source.rules;
    sources.push_back({source.label, std::make_shared<policy::Rules>(std::move(rules))});
  }
  return policy::Authorizer(std::move(sources), !grants.default_deny);
}

TEST(Flatten, LeavesATeamOnlyItsGlobalRules) {
  const policy::Authorizer rights =
      OnOlderAgent({.sources = {{"own", R"(service_prefix "" { policy = "write" })", "team", true},
                                {"default", "acl = \"write\"\noperator = \"read\"", "team", false}},
                    .home = "team"});
  EXPECT_FALSE(rights.Reads(Resource::kService, "web"));
  EXPECT_FALSE(rights.Reads(Resource::kAcl, ""));
  EXPECT_TRUE(rights.Reads(Resource::kOperator, ""));
}

TEST(Flatten, KeepsTheBlocksThatMatchTheDefaultNamespace) {
  const policy::Authorizer rights = OnOlderAgent({.sources = {{"policy", R"(
      partition "default" { service_prefix "" { policy = "write" } }
      namespace_prefix "" { service "db" { policy = "deny" } }
      namespace "team" { key_prefix "" { policy = "read" } })"}}});
  EXPECT_TRUE(rights.Decide(Resource::kService, "web", Access::kWrite).allowed);
  EXPECT_FALSE(rights.Reads(Resource::kService, "db"));
  EXPECT_FALSE(rights.Reads(Resource::kKey, "k"));
}

}  // namespace
}  // namespace konsul::acl
