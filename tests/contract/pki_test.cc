// env::Pki behaves the same with OpenSSL and in the simulator.
#include "core/env/pki.h"

#include <cstdint>
#include <functional>
#include <string>

#include "absl/status/status.h"
#include "core/base/time.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net/tls/pki.h"
#include "sim/pki.h"

namespace konsul {
namespace {

using ::testing::ElementsAre;

WallTime Hour(int64_t hour) { return {(1'800'000'000 + hour * 3600) * 1'000'000'000}; }

class PkiContract : public ::testing::TestWithParam<bool> {
 protected:
  struct Pair {
    std::string certificate, key;
  };

  static env::Pki::Profile Profile(const std::string& name, int64_t until, bool authority) {
    return {name, "spiffe://t/" + name, {}, Hour(0), Hour(until), authority};
  }
  Pair Root(const std::string& name, int64_t until) {
    const std::string key = pki_.CreateKey({}).value();
    return {pki_.SelfSign(key, Profile(name, until, true)).value(), key};
  }
  Pair Issue(const Pair& issuer, const env::Pki::Profile& profile) {
    const std::string key = pki_.CreateKey({"ec", 384}).value();
    const std::string request = pki_.CreateRequest(key).value();
    return {pki_.Sign(issuer.certificate, issuer.key, request, profile).value(), key};
  }
  std::string Cross(const Pair& issuer, const Pair& subject) {
    return pki_.CrossSign(issuer.certificate, issuer.key, subject.certificate).value();
  }

  tls::Pki real_{[](const std::function<void()>& work) { work(); }};
  sim::Pki simulated_;
  env::Pki& pki_ = GetParam() ? static_cast<env::Pki&>(real_) : simulated_;
};

TEST_P(PkiContract, ALeafHasItsProfileAndEndsWithItsIssuer) {
  const Pair root = Root("root", 10);
  env::Pki::Profile profile = Profile("a,URI:b", 20, false);
  profile.dns_names = {"*.example", "b"};
  const env::Pki::Info issuer = pki_.Inspect(root.certificate).value();
  const env::Pki::Info leaf =
      pki_.Inspect(Issue(root, profile).certificate + root.certificate).value();
  EXPECT_EQ(leaf.common_name, "a,URI:b");
  EXPECT_THAT(leaf.uris, ElementsAre("spiffe://t/a,URI:b"));
  EXPECT_EQ(leaf.dns_names, profile.dns_names);
  EXPECT_EQ(leaf.not_before, Hour(0));
  EXPECT_EQ(leaf.not_after, Hour(10));
  EXPECT_EQ(leaf.key, (env::Pki::KeyType{"ec", 384}));
  EXPECT_EQ(leaf.issuer_key_id, issuer.key_id);
  EXPECT_TRUE(leaf.key_id != issuer.key_id && leaf.id != issuer.id && leaf.serial != issuer.serial);
  EXPECT_TRUE(issuer.authority && !leaf.authority);
}

TEST_P(PkiContract, AChainNeedsEveryLinkAndTheRightTime) {
  const Pair first = Root("first", 5), second = Root("second", 50), third = Root("third", 50);
  const Pair intermediate = Issue(third, Profile("intermediate", 20, true));
  const std::string leaf = Issue(intermediate, Profile("leaf", 10, false)).certificate;
  const std::string chain = leaf + intermediate.certificate;
  const std::string whole = chain + Cross(second, third) + Cross(first, second);
  const auto verifies = [&](const std::string& sent, const std::string& roots, int64_t hour) {
    const absl::Status status = pki_.Verify(sent, roots, Hour(hour));
    EXPECT_TRUE(status.ok() || absl::IsFailedPrecondition(status)) << status;
    return status.ok();
  };
  for (const Pair& root : {first, second, third}) EXPECT_TRUE(verifies(whole, root.certificate, 1));
  EXPECT_TRUE(verifies(whole, first.certificate + third.certificate, 6));
  EXPECT_FALSE(verifies(whole, first.certificate, 6));
  EXPECT_FALSE(verifies(leaf, third.certificate, 1));
  EXPECT_FALSE(verifies(chain + third.certificate, second.certificate, 1));
  EXPECT_FALSE(verifies(chain + Cross(first, second), first.certificate, 1));
  EXPECT_FALSE(verifies(chain, Root("third", 50).certificate, 1));
  EXPECT_FALSE(verifies(chain, third.certificate, -1));
  EXPECT_FALSE(verifies(chain, third.certificate, 11));
}

TEST_P(PkiContract, BadInputIsRefused) {
  const Pair root = Root("root", 10), leaf = Issue(root, Profile("leaf", 5, false));
  const std::string request = pki_.CreateRequest(leaf.key).value();
  const env::Pki::Profile profile = Profile("x", 5, false);
  for (const absl::Status& status :
       {pki_.CreateKey({"dsa", 256}).status(), pki_.CreateRequest(root.certificate).status(),
        pki_.SelfSign("", profile).status(), pki_.Inspect(root.key).status(),
        pki_.Sign(root.certificate, leaf.key, request, profile).status(),
        pki_.Sign(leaf.certificate, leaf.key, request, profile).status(),
        pki_.Sign(root.certificate, root.key, "x", profile).status(),
        pki_.CrossSign(root.certificate, root.key, leaf.certificate).status(),
        pki_.Verify(leaf.certificate, "", Hour(1))}) {
    EXPECT_TRUE(absl::IsInvalidArgument(status)) << status;
  }
}

INSTANTIATE_TEST_SUITE_P(SimulatedAndReal, PkiContract, ::testing::Bool());

}  // namespace
}  // namespace konsul
