// The leader task that releases the virtual addresses of services that a peer no longer exports.
#include <string>

#include "core/api/execute.h"
#include "core/mesh/config/addresses.h"
#include "core/mesh/defaults/name.h"
#include "core/peering/feature.h"
#include "core/peering/imports.h"
#include "core/state/command.h"
#include "core/state/level.h"
#include "gtest/gtest.h"
#include "tests/support/net/api/routes.h"

namespace konsul::net_api {
namespace {

using PeerAddressesTest = RoutesTest;

TEST_F(PeerAddressesTest, OnlyServicesThatAreNoLongerExportedLoseTheirAddress) {
  const std::string exported = mesh::Name("web", "", "b").Key(),
                    withdrawn = mesh::Name("we", "", "b").Key(),
                    of_other_peer = mesh::Name("web", "", "c").Key();
  const std::string import =
      peering::PrefixOf("b", peering::kService, mesh::Name::FromKey("web").space, "web");
  auto txn = store_.Write();
  ASSERT_TRUE(txn->Put(peering::kImports, import, "x").ok());
  ASSERT_TRUE(txn->Commit().ok());
  txn.reset();
  const auto has_address = [&](const std::string& service) {
    return !mesh::AddressesOf(*store_.Read(), service)->empty();
  };
  group_.Spawn("task", [&] {
    const std::string raise = state::EncodeCommand(state::RaiseLevel{state::kLevelShares});
    ASSERT_TRUE(consensus_.Execute(raise, Instant::Never()).ok());
    ASSERT_TRUE(mesh::EnsureAddresses(node_, {exported, withdrawn, of_other_peer, "local"}).ok());
    ASSERT_TRUE(has_address(withdrawn));
    EXPECT_TRUE(peering::ReleaseUnusedAddresses(node_).ok());
  });
  scheduler_.Run(clock_.Now());
  EXPECT_TRUE(has_address(exported));
  EXPECT_TRUE(has_address("local"));
  EXPECT_FALSE(has_address(withdrawn));
  EXPECT_FALSE(has_address(of_other_peer));
}

}  // namespace
}  // namespace konsul::net_api
