// Failures that must not end a node: exceptions (core/base/contain.h), and impossible keys in the
// log.
#include <string>

#include "core/acl/commands.h"
#include "core/env/restarting.h"
#include "core/federation/commands.h"
#include "core/state/command.h"
#include "core/state/level.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/core/base/exceptions.h"
#include "tests/support/net/api/routes.h"

namespace konsul::net_api {
namespace {

class ExceptionTest : public RoutesTest {
 protected:
  const Routes throwing_{node_,
                         {{.method = "PUT",
                           .path = "/v1/throw",
                           .name = "throwing",
                           .needs = api::kAnyToken,
                           .handler = [](api::Call&) -> api::Answer { ThrowPlanted(); },
                           .tenancy = api::Tenancy::kGlobal}}};
};

TEST_F(ExceptionTest, FailsTheRequestAndIsAudited) {
  const AsInProduction production;
  int audited = 0;
  node_.audit = [&](const auto&) { ++audited; };
  const http::Response response = AskOf(throwing_, "PUT /v1/throw");
  EXPECT_EQ(response.status, 500);
  EXPECT_EQ(response.body, "Internal error: the log has the details");
  EXPECT_EQ(audited, 1);
}

TEST_F(ExceptionTest, IsAFailedCheckInSimulationsAndTests) {
  EXPECT_DEATH(AskOf(throwing_, "PUT /v1/throw"), "unexpected exception in throwing: planted");
}

TEST_F(ExceptionTest, ACommittedRemovalOfAnImpossibleKeyIsApplied) {
  const auto apply = [&](const auto& command) {
    return consensus_.machine().Apply({{consensus_.applied() + 1, state::EncodeCommand(command)}});
  };
  ASSERT_TRUE(apply(state::RaiseLevel{state::kLevelMax}).ok());
  // With replication settings, the fence looks up the rows that a command names.
  ASSERT_TRUE(apply(federation::Configure{{.self = "dc1"}}).ok());
  ASSERT_EQ(store_.CountRows(federation::Settings::kTable), 1U);
  const std::string key(state::TableStore::kMaxKeySize + 1, 'k');
  const auto results = apply(acl::Remove{state::Table::kAclMethods, {key}});
  EXPECT_TRUE(record::Decode<state::Outcome>(results.value().front()).value().success);
}

TEST(RunRestartingTest, RestartsATaskAfterAPauseUntilItReturns) {
  const AsInProduction production;
  http::MemoryWorld world;
  const Instant start = world.clock.Now();
  int runs = 0;
  world.OnFiber([&] {
    env::RunRestarting(world.env, "task", [&] {
      if (++runs < 3) ThrowPlanted();
    });
  });
  EXPECT_EQ(runs, 3);
  EXPECT_EQ(world.clock.Now() - start, 10s);
}

}  // namespace
}  // namespace konsul::net_api
