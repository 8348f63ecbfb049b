#include "cmd/konsulctl/sync/members.h"

#include <map>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::ctl::sync {
namespace {

using protocols::Description;
using testing::ElementsAre;
using testing::HasSubstr;

class MembersTest : public testing::Test {
 protected:
  static env::Endpoint At(const std::string& host) { return {host, 1}; }

  // Other addresses are down.
  std::vector<std::string> Find(const std::string& seed, bool prune = false) {
    const absl::StatusOr<Members> members =
        FindMembers(At(seed), known_, prune, [&](const env::Endpoint& address) {
          const auto found = servers_.find(address.host);
          return found == servers_.end() ? absl::UnavailableError("down") : found->second;
        });
    status_ = members.ok() ? members->incomplete : members.status();
    if (members.ok()) known_ = members->addresses;
    std::vector<std::string> hosts;
    for (const env::Endpoint& each : known_) hosts.push_back(each.host);
    return hosts;
  }

  std::map<std::string, absl::StatusOr<Description>> servers_;
  std::set<env::Endpoint> known_;
  absl::Status status_;
};

TEST_F(MembersTest, OneServerIsOneMemberThroughAFailover) {
  const Description first = {.id = "a", .peers = {At("10.0.0.2")}, .running = 2};
  servers_ = {{"alias", first}, {"one", first}};
  servers_["10.0.0.2"] = Description{.id = "b", .peers = {At("one")}, .running = 2};
  EXPECT_THAT(Find("alias"), ElementsAre("10.0.0.2", "one"));
  const Description second = {.id = "b", .peers = {At("two")}};
  servers_ = {{"alias", second}, {"two", second}, {"10.0.0.2", second}};
  EXPECT_THAT(Find("alias"), ElementsAre("10.0.0.2", "one"));
  EXPECT_TRUE(status_.ok()) << status_;
  EXPECT_THAT(Find("alias", true), ElementsAre("10.0.0.2"));
}

TEST_F(MembersTest, AMissingReplicaIsAnErrorUntilItsAddressIsGiven) {
  servers_["one"] = Description{.id = "a", .cluster = "x", .peers = {At("nat")}, .running = 2};
  servers_["nat"] = Description{.id = "c", .cluster = "y"};
  servers_["two"] = Description{.id = "b", .cluster = "x", .peers = {At("one")}, .running = 2};
  EXPECT_THAT(Find("one"), ElementsAre("one"));
  EXPECT_THAT(status_.message(), HasSubstr("only 1 of at least 2"));
  EXPECT_THAT(status_.message(), HasSubstr("another cluster"));
  Find("two");
  EXPECT_THAT(Find("one"), ElementsAre("one", "two"));
  EXPECT_TRUE(status_.ok()) << status_;
}

TEST_F(MembersTest, AMemberThatRefusesTheLoginHoldsUpNoOther) {
  servers_["seed"] = servers_["a"] = Description{.peers = {At("a"), At("b"), At("c")}};
  servers_["b"] = absl::FailedPreconditionError("denied");
  EXPECT_THAT(Find("seed"), ElementsAre("a", "b", "c"));
  EXPECT_EQ(status_.message(), "b:1: denied");
}

TEST_F(MembersTest, ASentinelIsNoMember) {
  servers_["sentinel"] = Description{.id = "s", .is_member = false, .peers = {At("one")}};
  EXPECT_THAT(Find("sentinel"), ElementsAre());
  EXPECT_EQ(status_.message(), "one:1: down");
  known_ = {At("sentinel")};
  servers_["one"] = Description{.id = "a"};
  EXPECT_THAT(Find("sentinel"), ElementsAre("one"));
}

}  // namespace
}  // namespace konsul::ctl::sync
