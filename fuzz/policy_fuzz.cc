// ACL rules. An error names its place, and the rule that decides parses to the same decision.
#include <cstddef>
#include <cstdint>
#include <memory>

#include "absl/strings/match.h"
#include "core/acl/policy/authorizer.h"
#include "core/acl/policy/rules.h"
#include "core/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul::policy;
  const absl::string_view text(reinterpret_cast<const char*>(data), size);
  const absl::StatusOr<Rules> strict = ParseRules(text, UnknownKeys::kRefused);
  const absl::StatusOr<Rules> rules = ParseRules(text, UnknownKeys::kIgnored);
  KONSUL_CHECK(rules.ok() || !strict.ok());
  KONSUL_CHECK(
      strict.ok() || size > kRulesBytesMax || absl::StartsWith(strict.status().message(), "line "),
      strict.status().message());
  if (const absl::StatusOr<Rules> confined = ParseConfinedRules(text); confined.ok()) {
    const Authorizer team({{"team", std::make_shared<Rules>(*confined)}});
    KONSUL_CHECK(strict.ok() && confined->blocks.empty());
    KONSUL_CHECK(!team.Decide(Resource::kOperator, "", Access::kRead).allowed &&
                 !team.Decide(Resource::kNode, "", Access::kWrite).allowed);
  }
  if (!rules.ok()) return 0;

  const Authorizer authorizer({{"fuzz", std::make_shared<Rules>(*rules)}});
  const Rules::OfResource& keys = rules->of(Resource::kKey);
  for (const Rules::ByName* named : {&keys.exact, &keys.prefix, &keys.glob}) {
    for (const auto& [name, access] : *named) {
      const Decision decision = authorizer.Decide(Resource::kKey, name, Access::kWrite);
      KONSUL_CHECK(decision.allowed ||
                   !authorizer.DecidePrefix(Resource::kKey, name, Access::kWrite).allowed);
      const absl::StatusOr<Rules> quoted = ParseRules(decision.Rule(), UnknownKeys::kRefused);
      KONSUL_CHECK(quoted.ok(), quoted.status().message());
      const Authorizer again({{"quoted", std::make_shared<Rules>(*quoted)}});
      KONSUL_CHECK(again.Decide(Resource::kKey, name, Access::kWrite).Rule() == decision.Rule());
    }
  }
  return 0;
}
