// Complete members on simulated machines: datagrams, streams, files, keys.
#include "net/gossip/driver.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/world.h"

namespace konsul::sim {
namespace {

using gossip::Driver;
using gossip::KeyRequest;
using gossip::State;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

class DriverTest : public ::testing::Test {
 protected:
  struct Node {
    Host* host = nullptr;
    gossip::Profile profile;
    gossip::DriverOptions options;
    Driver* driver = nullptr;             // while it runs
    std::function<void(Driver&)> errand;  // for a fiber of the node
  };

  void TearDown() override {
    for (Node& node : nodes_) node.host->Kill();
  }

  Node& Add(const std::string& datacenter = "dc1", const std::string& key = "") {
    Node& node = nodes_.emplace_back();
    const std::string ip = absl::StrCat("10.0.0.", nodes_.size());
    node.host = &world_.AddHost(ip);
    node.profile.name = absl::StrCat("n", nodes_.size());
    node.profile.id = "id of " + node.profile.name;
    node.profile.address = {ip, 8301};
    node.profile.datacenter = node.options.datacenter = datacenter;
    node.options.key = key;
    Start(node);
    return node;
  }
  void Start(Node& node) {
    node.profile.since_ms = static_cast<uint64_t>(world_.now().ns / 1'000'000) + 1;
    node.host->Start([&node](const env::Env& env) {
      Driver driver(env, node.options, node.profile, nullptr);
      fiber::Group serving(env.scheduler);
      const auto ports = gossip::Listen(env.network, node.profile.address);
      ASSERT_TRUE(ports.ok()) << ports.status();
      EXPECT_TRUE(driver.LoadKeys().ok());
      serving.Spawn("run", [&] { driver.Run(*ports); });
      node.driver = &driver;
      while (env.Sleep(1ms).ok()) {
        if (node.errand) std::exchange(node.errand, nullptr)(driver);
      }
      node.driver = nullptr;
    });
    world_.RunFor(10ms);
  }
  // Does it on a fiber of the node, and waits for the end.
  void Do(Node& node, std::function<void(Driver&)> errand) {
    bool done = false;
    node.errand = [&](Driver& driver) {
      errand(driver);
      done = true;
    };
    ASSERT_TRUE(world_.RunUntilTrue([&] { return done; }, 1min));
  }
  absl::Status Join(Node& node, const Node& with) {
    absl::Status status;
    Do(node, [&](Driver& driver) { status = driver.Join({with.profile.address}).status(); });
    return status;
  }
  // So many, all in one pool.
  void AddPool(size_t count, const std::string& key = "") {
    for (size_t i = 0; i < count; ++i) {
      Node& node = Add("dc1", key);
      if (i > 0) EXPECT_TRUE(Join(node, nodes_[0]).ok());
    }
    world_.RunFor(15s);  // also for their files
    for (Node& node : nodes_) EXPECT_EQ(node.driver->gossip().members_up(), count);
  }
  State StateOf(const Node& whom, const Node& forWhom) {
    return forWhom.driver->gossip().Find(whom.profile.name)->state;
  }

  World world_{1};
  std::deque<Node> nodes_;
};

TEST_F(DriverTest, AKilledMemberFailsAndFindsThePoolAgain) {
  AddPool(4);
  nodes_[2].host->Kill();
  world_.RunFor(40s);
  EXPECT_EQ(StateOf(nodes_[2], nodes_[0]), State::kFailed);
  EXPECT_EQ(StateOf(nodes_[3], nodes_[0]), State::kAlive);
  Start(nodes_[2]);
  world_.RunFor(5s);
  for (Node& node : nodes_) EXPECT_EQ(node.driver->gossip().members_up(), 4);
}

TEST_F(DriverTest, WhoHasLeftDoesNotComeBackByItself) {
  AddPool(3);
  Do(nodes_[2], [](Driver& driver) { EXPECT_TRUE(driver.Leave().ok()); });
  nodes_[2].host->Kill();
  world_.RunFor(30s);
  EXPECT_EQ(StateOf(nodes_[2], nodes_[0]), State::kLeft);
  Start(nodes_[2]);
  world_.RunFor(1min);
  EXPECT_EQ(nodes_[2].driver->gossip().members_up(), 1);
  EXPECT_EQ(StateOf(nodes_[2], nodes_[0]), State::kLeft);
}

TEST_F(DriverTest, TwoHalvesFindEachOtherAgain) {
  AddPool(4);
  for (const size_t one : {0, 1}) {
    for (const size_t other : {2, 3}) {
      world_.network().Cut(nodes_[one].host->id(), nodes_[other].host->id());
      world_.network().Cut(nodes_[other].host->id(), nodes_[one].host->id());
    }
  }
  world_.RunFor(2min);
  EXPECT_EQ(nodes_[0].driver->gossip().members_up(), 2);
  for (const size_t one : {0, 1}) {
    for (const size_t other : {2, 3}) {
      world_.network().Heal(nodes_[one].host->id(), nodes_[other].host->id());
      world_.network().Heal(nodes_[other].host->id(), nodes_[one].host->id());
    }
  }
  world_.RunFor(1min);
  for (Node& node : nodes_) EXPECT_EQ(node.driver->gossip().members_up(), 4);
}

// ---- Who does not belong here.

TEST_F(DriverTest, WhoeverHasAnotherKeyIsToldAndTheOthersDoNotNotice) {
  AddPool(3, std::string(gossip::kKeyBytes, 'a'));
  Node& other = Add("dc1", std::string(gossip::kKeyBytes, 'b'));
  EXPECT_THAT(std::string(Join(other, nodes_[0]).message()), HasSubstr("different ones"));
  Node& open = Add("dc1");
  EXPECT_THAT(std::string(Join(open, nodes_[0]).message()), HasSubstr("has a gossip key"));
  world_.RunFor(10s);
  EXPECT_EQ(nodes_[0].driver->gossip().members_known(), 3);
  EXPECT_EQ(nodes_[0].driver->unreadable(), 2);
}

TEST_F(DriverTest, AMemberOfAnotherDatacenterIsRefused) {
  AddPool(2);
  Node& other = Add("dc2");
  EXPECT_THAT(std::string(Join(other, nodes_[0]).message()),
              HasSubstr("member \"n3\" is of datacenter \"dc2\", and this pool is of \"dc1\""));
  EXPECT_EQ(nodes_[0].driver->gossip().members_known(), 2);
}

TEST_F(DriverTest, WhoGoesToAnotherClusterForgetsTheOneBefore) {
  const auto tell_cluster = [this](Node& node, const std::string& cluster) {
    node.profile.tags[gossip::kClusterTag] = cluster;
    Do(node, [&](Driver& driver) { EXPECT_TRUE(driver.Update(node.profile).ok()); });
  };
  AddPool(3);
  for (Node& node : nodes_) tell_cluster(node, "a");
  world_.RunFor(5s);
  for (Node& node : nodes_) EXPECT_EQ(node.driver->gossip().members_up(), 3);
  // One begins anew, with the name and the address that it had; it answers whoever asks for it.
  nodes_[0].host->Kill();
  nodes_[0].profile.id = "another id";
  nodes_[0].options.peers_file = "";
  Start(nodes_[0]);
  tell_cluster(nodes_[0], "b");
  world_.RunFor(1min);
  EXPECT_THAT(std::string(Join(nodes_[1], nodes_[0]).message()), HasSubstr("is of cluster"));
  tell_cluster(nodes_[1], "b");
  EXPECT_EQ(nodes_[1].driver->gossip().members_known(), 1);
  EXPECT_TRUE(Join(nodes_[1], nodes_[0]).ok());
  world_.RunFor(10s);
  EXPECT_EQ(nodes_[0].driver->gossip().members_up(), 2);
  tell_cluster(nodes_[2], "b");
  EXPECT_TRUE(Join(nodes_[2], nodes_[0]).ok());
  world_.RunFor(10s);
  for (Node& node : nodes_) EXPECT_EQ(node.driver->gossip().members_up(), 3);
}

TEST_F(DriverTest, SilentStrangersMakeRoomForMembers) {
  AddPool(2);
  Host& stranger = world_.AddHost("10.0.0.99");
  stranger.Start([this](const env::Env& env) {
    std::vector<std::unique_ptr<env::Stream>> streams;
    for (int i = 0; i < 100; ++i) {
      auto stream = env.network.Dial(nodes_[0].profile.address, env.After(1s));
      if (stream.ok()) streams.push_back(*std::move(stream));
    }
    (void)env.Sleep(1min);
  });
  world_.RunFor(1s);
  EXPECT_TRUE(Join(Add(), nodes_[0]).ok());
  stranger.Kill();
}

// ---- Keys.

TEST_F(DriverTest, KeysAreReplacedWithoutAMessageLost) {
  const std::string old_key(gossip::kKeyBytes, 'a');
  const std::string new_key(gossip::kKeyBytes, 'b');
  AddPool(4, old_key);
  const auto change = [&](KeyRequest::Kind kind, const std::string& key) {
    size_t done = 0;
    Do(nodes_[1], [&](Driver& driver) {
      for (const auto& answer : driver.ChangeKeys({kind, key})) done += answer.status.ok() ? 1 : 0;
    });
    world_.RunFor(5s);
    return done;
  };
  EXPECT_EQ(change(KeyRequest::Kind::kUse, new_key), 0);
  EXPECT_EQ(change(KeyRequest::Kind::kInstall, new_key), 4);
  EXPECT_EQ(change(KeyRequest::Kind::kRemove, old_key), 0);
  EXPECT_EQ(change(KeyRequest::Kind::kUse, new_key), 4);
  EXPECT_EQ(change(KeyRequest::Kind::kRemove, old_key), 4);
  for (Node& node : nodes_) {
    EXPECT_EQ(node.driver->unreadable(), 0);
    EXPECT_EQ(node.driver->gossip().counters().failed_probes, 0);
  }
  // A restart does not bring the old key back.
  nodes_[3].host->Kill();
  world_.RunFor(1s);
  Start(nodes_[3]);
  world_.RunFor(5s);
  EXPECT_EQ(nodes_[3].driver->gossip().members_up(), 4);
  Do(nodes_[3], [&](Driver& driver) {
    for (const auto& answer : driver.ChangeKeys({})) EXPECT_THAT(answer.keys, ElementsAre(new_key));
  });
}

// As the WAN pool does with the keys of the LAN pool.
TEST_F(DriverTest, APoolListsASharedKeyringButDoesNotChangeIt) {
  const std::string key(gossip::kKeyBytes, 'a');
  AddPool(2, key);
  gossip::Keyring shared({key}, world_.Fork("shared"));
  nodes_[1].host->Kill();
  world_.RunFor(1s);
  nodes_[1].options.keyring = &shared;
  Start(nodes_[1]);
  world_.RunFor(5s);
  Do(nodes_[0], [&](Driver& driver) {
    EXPECT_THAT(driver.ChangeKeys({}).at(1).keys, ElementsAre(key));
    const KeyRequest install{KeyRequest::Kind::kInstall, std::string(gossip::kKeyBytes, 'b')};
    for (const auto& answer : driver.ChangeKeys(install)) {
      EXPECT_EQ(answer.status.ok(), answer.member == "n1") << answer.member;
    }
  });
  EXPECT_THAT(shared.keys(), ElementsAre(key));
  nodes_[1].host->Kill();
}

}  // namespace
}  // namespace konsul::sim
