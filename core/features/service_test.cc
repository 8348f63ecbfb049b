// Services and their checks: whose index moves when, and what goes with what.
#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/catalog/history.h"
#include "core/catalog/instances.h"
#include "core/catalog/reader.h"
#include "core/session/session.h"
#include "core/state/keys.h"
#include "core/state/rows.h"
#include "core/state/table_rows.h"
#include "core/txn/txn.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "rapidcheck/gtest.h"
#include "tests/support/core/features/machine.h"

namespace konsul::features {
namespace {

using namespace konsul::state;  // NOLINT: these tests are about its tables

using catalog::Check;
using catalog::Deregister;
using catalog::Register;
using catalog::Service;

class ServiceTest : public ::testing::Test {
 protected:
  ServiceTest() {
    Node("a");
    Node("b");
  }
  ~ServiceTest() override { EXPECT_EQ(Contradiction(*world_.store().Read()), ""); }

  std::string Node(const std::string& name, const std::string& address = "1.1.1.1") {
    return world_.Say(Register{.node = {.name = name, .address = address}});
  }
  std::string Say(const Service& service) {
    return world_.Say(
        Register{.node = {.name = service.node}, .skip_node = true, .services = {service}});
  }
  std::string Say(const Check& check) {
    return world_.Say(Register{.node = {.name = check.node}, .skip_node = true, .checks = {check}});
  }
  std::string Run(const std::string& node, const std::string& id, const std::string& name) {
    return Say(Service{.node = node, .id = id, .name = name});
  }
  std::string Test(const std::string& node, const std::string& service, const std::string& id,
                   const std::string& status = "passing") {
    return Say(Check{.node = node, .id = id, .status = status, .service_id = service});
  }
  // Of a query for the service with its checks, and of one without.
  uint64_t IndexOf(const std::string& service) {
    WatchSet watches(false);
    return catalog::WatchHealth(*world_.store().Read(), watches, service)->value;
  }
  uint64_t IndexInCatalog(const std::string& service) {
    WatchSet watches(false);
    return catalog::WatchService(*world_.store().Read(), watches, service)->value;
  }
  uint64_t Now() { return world_.machine().applied().value; }
  // "ID ..."
  std::string ChecksOf(const std::string& node, const std::string& service) {
    return absl::StrJoin(*catalog::ListChecks(*world_.store().Read(), node, service), " ",
                         [](std::string* out, const Check& check) { *out += check.id; });
  }
  Check TheCheck(const std::string& node, const std::string& id) {
    return **catalog::FindCheck(*world_.store().Read(), node, id);
  }

  MachineWorld world_;
};

TEST_F(ServiceTest, ItsIndexMovesWithAllThatIsSaidOfIt) {
  Run("a", "web1", "web");
  const auto moves = [&](const std::string& what, const std::string& done) {
    EXPECT_EQ(done, "ok") << what;
    EXPECT_EQ(IndexOf("web"), Now()) << what;
    EXPECT_EQ(IndexInCatalog("web"), Now()) << what;
  };
  // Consul #3970.
  const auto concerns_health = [&](const std::string& what, const std::string& done) {
    const uint64_t before = IndexInCatalog("web");
    EXPECT_EQ(done, "ok") << what;
    EXPECT_EQ(IndexOf("web"), Now()) << what;
    EXPECT_EQ(IndexInCatalog("web"), before) << what;
  };
  moves("another instance", Run("b", "web2", "WEB"));
  concerns_health("a check of its own", Test("a", "web1", "ping"));
  concerns_health("a check alone has changed", Test("a", "web1", "ping", "critical"));
  concerns_health("its output alone", Say(Check{.node = "a",
                                                .id = "ping",
                                                .status = "critical",
                                                .output = "no answer",
                                                .service_id = "web1"}));
  concerns_health("a check of its node", Test("b", "", "disk"));
  moves("its node has moved", Node("b", "1.1.1.2"));
  concerns_health("a check has gone", world_.Say(Deregister{.node = "a", .check = "ping"}));
  concerns_health("a check of its node has gone",
                  world_.Say(Deregister{.node = "b", .check = "disk"}));
  moves("an instance has gone", world_.Say(Deregister{.node = "a", .service = "web1"}));
  moves("the last one went with its node", world_.Say(Deregister{.node = "b"}));
  moves("it is back", Run("a", "web1", "web"));
  moves("it goes by another name", Run("a", "web1", "www"));
  EXPECT_EQ(IndexOf("www"), Now());
}

TEST_F(ServiceTest, ItsIndexStaysWhenOthersChangeOrNothingIsNew) {
  Run("a", "web1", "web");
  Test("a", "web1", "ping");
  const uint64_t before = IndexOf("web");
  Run("a", "web1", "web");
  Test("a", "web1", "ping");
  Run("a", "db1", "db");
  Run("b", "db2", "db");
  Test("a", "db1", "port");
  Test("b", "", "disk", "critical");
  Node("b", "1.1.1.2");
  world_.Say(Deregister{.node = "a", .service = "db1"});
  world_.Say(Deregister{.node = "b"});
  EXPECT_EQ(IndexOf("web"), before);
}

TEST_F(ServiceTest, OneThatIsMissingHasTheIndexOfTheLastThatWent) {
  EXPECT_EQ(IndexOf("web"), 1u);
  Run("a", "db1", "db");
  Run("a", "web1", "web");
  EXPECT_EQ(IndexOf("none"), 1u);
  world_.Say(Deregister{.node = "a", .service = "db1"});
  EXPECT_EQ(IndexOf("none"), Now());
  EXPECT_EQ(IndexOf("db"), Now());
}

// Consul #7939.
TEST_F(ServiceTest, ItsIndexIsTheSameOnAServerThatGotASnapshot) {
  Run("a", "web1", "web");
  Test("a", "web1", "ping");
  Run("b", "db1", "db");
  Run("b", "old", "old");
  world_.Say(Deregister{.node = "b", .service = "old"});
  MachineWorld other;
  {
    TableRows snapshot(world_.store().Freeze());
    ASSERT_TRUE(other.machine().Restore(snapshot).ok());
  }
  for (const auto change : {"", "warning", "critical"}) {
    const Register check{.node = {.name = "a"},
                         .skip_node = true,
                         .checks = {{.node = "a", .id = "disk", .status = change}}};
    if (*change != 0) {
      EXPECT_EQ(world_.Say(check), "ok");
      EXPECT_EQ(other.Say(check), "ok");
    }
    for (const char* service : {"web", "db", "old", "none"}) {
      WatchSet watches(false);
      EXPECT_EQ(*catalog::WatchHealth(*other.store().Read(), watches, service),
                Index(IndexOf(service)))
          << service;
    }
  }
}

TEST_F(ServiceTest, ChecksGoWithTheirServiceAndSessionsWithTheirChecks) {
  Run("a", "web1", "web");
  Test("a", "web1", "ping");
  Test("a", "", "disk");
  EXPECT_EQ(world_.Say(session::Create{{.id = SessionId('1'), .node = "a", .checks = {"ping"}}}),
            "ok");
  EXPECT_EQ(ChecksOf("a", "web1"), "ping");
  EXPECT_EQ(ChecksOf("A", ""), "disk");
  EXPECT_EQ(world_.Say(Deregister{.node = "a", .service = "WEB1"}), "ok");
  EXPECT_EQ(ChecksOf("a", "web1"), "");
  EXPECT_EQ(ChecksOf("a", ""), "disk");
  EXPECT_EQ(world_.Rows(Table::kSessions), 0u);
}

// Consul #5618.
TEST_F(ServiceTest, ChecksOfOtherInstancesStay) {
  Run("a", "web", "web");
  Run("a", "web1", "web");
  Test("a", "web", "ping");
  Test("a", "web1", "ping1");
  EXPECT_EQ(world_.Say(Deregister{.node = "a", .service = "web"}), "ok");
  EXPECT_EQ(ChecksOf("a", "web1"), "ping1");
}

TEST_F(ServiceTest, ChecksSayWhoseTheyAre) {
  Say(Service{.node = "a", .id = "web1", .name = "web", .tags = {"v1"}});
  Test("a", "web1", "ping");
  EXPECT_EQ(TheCheck("a", "ping").service_name, "web");
  const uint64_t made = Now();
  Say(Service{.node = "a", .id = "web1", .name = "www", .tags = {"v2"}});
  EXPECT_EQ(TheCheck("a", "ping").service_name, "www");
  EXPECT_EQ(TheCheck("a", "ping").service_tags, std::vector<std::string>{"v2"});
  EXPECT_EQ(TheCheck("a", "ping").create_index, made);
}

TEST_F(ServiceTest, EveryCheckFollowsTheTagsOfItsInstance) {
  Run("a", "web", "web");
  Test("a", "web", "first");
  Test("a", "web", "second");
  for (const std::vector<std::string>& tags : {std::vector<std::string>{"v1", "v2"}, {"v3"}, {}}) {
    Say(Service{.node = "a", .id = "web", .name = "web", .tags = tags});
    for (const char* id : {"first", "second"}) {
      EXPECT_EQ(TheCheck("a", id).service_tags, tags) << id;
      EXPECT_EQ(TheCheck("a", id).modify_index, Now()) << id;
    }
  }
}

TEST_F(ServiceTest, ACheckMayPassToAnotherService) {
  Run("a", "web1", "web");
  Run("a", "db1", "db");
  Test("a", "web1", "ping");
  EXPECT_EQ(Test("a", "db1", "ping"), "ok");
  EXPECT_EQ(IndexOf("web"), Now()) << "which has lost it";
  EXPECT_EQ(IndexOf("db"), Now());
  EXPECT_EQ(ChecksOf("a", "web1"), "");
  EXPECT_EQ(ChecksOf("a", "db1"), "ping");
}

TEST_F(ServiceTest, WhatMakesNoSenseIsRefusedAndNothingIsDone) {
  const auto before = world_.store().tables();
  const std::string meta = "Invalid Service Meta for node a and serviceID x: ";
  const auto with = [](const std::string& name, const std::string& text) {
    return Service{.node = "a", .id = "x", .name = "x", .meta = {{name, text}}};
  };
  EXPECT_EQ(Run("a", "x", ""), "Missing service name");
  EXPECT_EQ(Run("a", std::string(300, 'i'), std::string(300, 'n')),
            absl::StrCat("the names \"a\", \"", std::string(300, 'i'), "\" and \"",
                         std::string(300, 'n'), "\" are too long together (601 > 509 bytes)"));
  EXPECT_EQ(Say(Service{.node = "a", .id = "x", .name = "x", .port = 70000}), "Invalid port 70000");
  EXPECT_EQ(Say(Service{.node = "a", .id = "x", .name = "x", .address = "0.0.0.0"}),
            "Invalid service address");
  EXPECT_EQ(Say(Service{.kind = "connect-proxy", .node = "a", .id = "x", .name = "x"}),
            "Proxy.DestinationServiceName must be non-empty for Connect proxy services");
  EXPECT_EQ(Say(with("", "x")),
            meta + "Couldn't load metadata pair ('', 'x'): Key cannot be blank");
  EXPECT_EQ(Say(with("a.b", "x")),
            meta + "Couldn't load metadata pair ('a.b', 'x'): Key contains invalid characters");
  EXPECT_EQ(Say(with("consul-x", "")),
            meta +
                "Couldn't load metadata pair ('consul-x', ''): Key prefix 'consul-' is reserved "
                "for internal use");
  EXPECT_THAT(Say(with(std::string(129, 'k'), "")),
              ::testing::EndsWith("Key is too long (limit: 128 characters)"));
  EXPECT_THAT(Say(with("k", std::string(513, 'v'))),
              ::testing::EndsWith("Value is too long (limit: 512 characters)"));
  Service many{.node = "a", .id = "x", .name = "x"};
  for (int i = 0; i < 65; ++i) many.meta[absl::StrCat(i)] = "";
  EXPECT_EQ(Say(many), meta + "Node metadata cannot contain more than 64 key/value pairs");
  EXPECT_EQ(Test("a", "x", "ping"), "Unknown service ID 'x' for check ID 'ping'");
  auto after = world_.store().tables();
  after[0] = before[0];  // the applied index and the digest
  EXPECT_EQ(after, before);
}

TEST_F(ServiceTest, ANodeAndEachServiceMayHaveSoManyChecks) {
  Run("a", "web1", "web");
  Register many{.node = {.name = "a"}, .skip_node = true};
  for (size_t i = 0; i < catalog::kChecksMax; ++i) {
    many.checks.push_back({.node = "a", .id = absl::StrCat(i), .status = "passing"});
  }
  EXPECT_EQ(world_.Say(many), "ok");
  EXPECT_EQ(Test("a", "", "one more"),
            "Node 'a' or a service of it would have more than 1024 checks");
  EXPECT_EQ(Test("a", "", "7", "critical"), "ok") << "it is there";
  EXPECT_EQ(Test("a", "web1", "ping"), "ok");
  many.checks.push_back({.node = "a", .id = "one more", .status = "passing"});
  for (Check& check : many.checks) check.service_id = "web1";
  EXPECT_NE(world_.Say(many), "ok");
  EXPECT_EQ(ChecksOf("a", "web1"), "ping");
}

TEST_F(ServiceTest, WhatBecomesOfItIsRemembered) {
  const auto adds = [&](const std::string& what, uint64_t changes, const std::string& done) {
    EXPECT_EQ(done, "ok") << what;
    EXPECT_EQ(world_.Rows(Table::kHistory), changes) << what;
  };
  adds("it comes", 1, Run("a", "web1", "web"));
  adds("so does a check", 2, Test("a", "web1", "ping"));
  adds("nothing is new", 2, Test("a", "web1", "ping"));
  adds("another status", 3, Test("a", "web1", "ping", "critical"));
  adds("an output alone", 3,
       Say(Check{.node = "a",
                 .id = "ping",
                 .status = "critical",
                 .output = "no answer",
                 .service_id = "web1"}));
  adds("another name", 5, Run("a", "web1", "www"));
  adds("it goes with its check", 6, world_.Say(Deregister{.node = "a", .service = "web1"}));
  Register many{.node = {.name = "a"}, .skip_node = true};
  for (int i = 0; i < 1000; ++i) many.checks.push_back({.node = "a", .id = absl::StrCat(i)});
  for (uint64_t changes = 0; changes < catalog::kHistoryMax; changes += many.checks.size()) {
    for (Check& check : many.checks) check.status = changes % 2000 == 0 ? "passing" : "critical";
    EXPECT_EQ(world_.Say(many), "ok");
  }
  EXPECT_EQ(world_.Rows(Table::kHistory), catalog::kHistoryMax);
}

TEST_F(ServiceTest, ServicesInTransactions) {
  using catalog::ServiceOp;
  using catalog::Verb;
  const Service web{.node = "a", .id = "web1", .name = "web"};
  EXPECT_EQ(world_.Say(txn::Txn{
                {ServiceOp{Verb::kCas, web, 0}, ServiceOp{Verb::kGet, web},
                 catalog::CheckOp{
                     Verb::kSet,
                     {.node = "a", .id = "ping", .status = "passing", .service_id = "web1"}}}}),
            "ok");
  EXPECT_EQ(IndexOf("web"), Now());
  EXPECT_EQ(ChecksOf("a", "web1"), "ping");
  const Service lost{.node = "c", .id = "web1", .name = "web"};
  EXPECT_EQ(world_.Say(txn::Txn{{ServiceOp{Verb::kSet, lost}, ServiceOp{Verb::kCas, web, 0},
                                 ServiceOp{Verb::kDeleteCas, web, 1}, ServiceOp{Verb::kGet, lost},
                                 ServiceOp{Verb::kDelete, lost}}}),
            "0: Missing node registration; "
            "1: failed to set service \"web1\" on node \"a\", index is stale; "
            "2: failed to delete service \"web1\" on node \"a\", index is stale; "
            "3: service \"web1\" on node \"c\" doesn't exist");
  EXPECT_EQ(world_.Say(txn::Txn{{ServiceOp{Verb::kDelete, web}, ServiceOp{Verb::kSet, web}}}), "ok")
      << "in one step";
  EXPECT_EQ(IndexOf("web"), Now());
  EXPECT_EQ(ChecksOf("a", "web1"), "");
}

// Checks that a version without services has stored are found once they are registered again.
TEST_F(ServiceTest, ChecksOfEarlierVersionsAreTakenIn) {
  Test("a", "", "disk");
  auto txn = world_.store().Write();
  ASSERT_TRUE(txn->Delete(Table::kServiceChecks, ServiceChecksPrefix("a", "") + "disk").ok());
  ASSERT_TRUE(txn->Commit().ok());
  txn.reset();
  EXPECT_EQ(ChecksOf("a", ""), "");
  Test("a", "", "disk");
  EXPECT_EQ(ChecksOf("a", ""), "disk");
}

// What a client that waits for a service is told, and at which index.
struct Told {
  uint64_t index = 0;
  std::string answer;
};
Told Ask(const ReadTxn& txn, const std::string& service, bool health) {
  WatchSet watches(false);
  const auto index = health ? catalog::WatchHealth(txn, watches, service)
                            : catalog::WatchService(txn, watches, service);
  Told told{.index = index->value};
  const std::string prefix = ServiceNamePrefix(service);
  txn.ScanPrefix(Table::kServiceNames, prefix, [&](absl::string_view key, absl::string_view) {
    const auto instance = *FindRow<Service>(txn, key.substr(prefix.size()));
    const auto node = *catalog::FindNode(txn, instance->node);
    absl::StrAppend(&told.answer, record::Encode(*node), record::Encode(*instance));
    if (!health) return true;
    const auto all = catalog::WithChecks(txn, *node, *instance);
    for (const Check& check : all->checks) told.answer += record::Encode(check);
    return true;
  });
  return told;
}

// Whatever is done, in whatever order, the tables fit together; and the index of a service grows
// with every change of the answer, and never goes back.
RC_GTEST_PROP(ServiceProperty, TablesFitTogetherAndIndexesTellOfEveryChange, ()) {
  MachineWorld world;
  const auto one_of = [](std::vector<std::string> texts) {
    return *rc::gen::elementOf(std::move(texts));
  };
  std::map<std::pair<std::string, bool>, Told> told;
  for (int i = *rc::gen::inRange(1, 40); i > 0; --i) {
    const std::string node = one_of({"a", "A", "b"});
    const std::string id = one_of({"1", "2", ""});
    const std::string check = one_of({"x", "y"});
    if (*rc::gen::inRange(0, 3) == 0) {
      world.Apply(Deregister{.node = node, .check = one_of({check, ""}), .service = id});
    } else {
      Register reg{.node = {.id = one_of({"", "", SessionId('1'), SessionId('2')}),
                            .name = node,
                            .address = one_of({"1", "2"})},
                   .skip_node = *rc::gen::arbitrary<bool>()};
      if (!id.empty()) {
        reg.services = {{.node = node, .id = id, .name = one_of({"s", "S", "t"}), .tags = {check}}};
      }
      if (*rc::gen::arbitrary<bool>()) {
        reg.checks = {{.node = node,
                       .id = check,
                       .status = one_of({"passing", "critical"}),
                       .service_id = id}};
      }
      world.Apply(reg);
    }
    const std::string wrong = Contradiction(*world.store().Read());
    if (!wrong.empty()) RC_FAIL(wrong);
    for (const std::string service : {"s", "t", "none"}) {
      for (const bool health : {false, true}) {
        Told& before = told[{service, health}];
        Told now = Ask(*world.store().Read(), service, health);
        RC_ASSERT(now.index >= before.index);
        RC_ASSERT(now.answer == before.answer || now.index > before.index);
        before = std::move(now);
      }
    }
  }
}

}  // namespace
}  // namespace konsul::features
