// The shares of virtual addresses, and their release.
#include "core/mesh/config/addresses.h"

#include <string>

#include "core/mesh/defaults/name.h"
#include "core/state/meta.h"
#include "gtest/gtest.h"
#include "tests/support/core/features/machine.h"

namespace konsul::features {
namespace {

TEST(VirtualAddresses, APeerHasAShareThatReleasesRefill) {
  MachineWorld world;
  ASSERT_EQ(world.Say(state::RaiseLevel{state::kLevelShares}), "ok");
  auto txn = world.store().Write();
  ASSERT_TRUE(txn->Put(state::Table::kMeta, "addresses.peer.b", state::EncodeU64(99'999)).ok());
  ASSERT_TRUE(txn->Commit().ok());
  txn.reset();
  const auto gets_address = [&](const std::string& service) {
    EXPECT_EQ(world.Say(mesh::AssignAddresses{{service}}), "ok");
    return !mesh::AddressesOf(*world.store().Read(), service)->empty();
  };
  const std::string last = mesh::Name("last", "", "b").Key(),
                    next = mesh::Name("next", "", "b").Key();
  EXPECT_TRUE(gets_address(last));
  EXPECT_FALSE(gets_address(next));
  EXPECT_TRUE(gets_address(mesh::Name("next", "", "c").Key()));
  EXPECT_TRUE(gets_address("local"));
  EXPECT_EQ(world.Say(mesh::ReleaseAddresses{{last, last}}), "ok");
  EXPECT_TRUE(gets_address(next));
  EXPECT_FALSE(gets_address(last));
}

}  // namespace
}  // namespace konsul::features
