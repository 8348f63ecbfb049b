#include "core/agent/agent.h"

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "absl/strings/substitute.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "tests/support/core/agent/world.h"

namespace konsul::agent {
namespace {

using ::testing::HasSubstr;

constexpr char kWeb[] = R"({"Name":"web","Port":80,"Check":{"TTL":"10s"}})";

TEST_F(AgentTest, TellsTheCatalogAtOnce) {
  EXPECT_EQ(Register(kWeb), "");
  EXPECT_EQ(catalog_.Show(), "web service:web:critical");
  EXPECT_EQ(Hear("service:web", "passing", "up"), "");
  EXPECT_EQ(catalog_.Show(), "web service:web:passing");
  EXPECT_EQ(catalog_.checks["service:web"].output, "up");
  EXPECT_EQ(Do([&] { return agent_->DeregisterService("WEB"); }), "");
  EXPECT_EQ(catalog_.Show(), "");
}

TEST_F(AgentTest, AServiceThatReturnsBeforeItsRemovalIsSentLosesItsOldChecks) {
  Register(kWeb);
  fiber::WaitList stall(scheduler_);
  catalog_.stall = &stall;
  Register(R"({"Name":"db"})");
  EXPECT_EQ(Do([&] { return agent_->DeregisterService("web"); }), "");
  Register(R"({"Name":"web"})");
  stall.WakeAll();
  Pass(1s);
  EXPECT_EQ(catalog_.Show(), "db web");
}

TEST_F(AgentTest, WhatIsSaidAgainCostsNoWrite) {
  Register(kWeb);
  Hear("service:web", "passing");
  const int before = catalog_.writes;
  for (int i = 0; i < 5; ++i) {
    Register(kWeb);
    Hear("service:web", "passing");
    Pass(1s);
  }
  EXPECT_EQ(catalog_.writes, before);
}

TEST_F(AgentTest, ANewCheckIsOneWriteBesideManyOthers) {
  const auto add = [&](const std::string& id, const std::string& service) {
    const int before = catalog_.writes;
    EXPECT_EQ(
        Do([&] { return agent_->RegisterCheck({.id = id, .service_id = service, .ttl = 1h}); }),
        "");
    return catalog_.writes - before;
  };
  Register(R"({"Name":"web"})");
  for (const char* service : {"web", ""}) {
    for (int i = 0; i < 5; ++i) EXPECT_EQ(add(absl::StrCat(service, i), service), 1);
  }
}

TEST_F(AgentTest, TtlEndsWhateverTheCalendarSays) {
  Register(kWeb);
  Hear("service:web", "passing", "up");
  clock_.wall.ns -= 3'600'000'000'000;
  Pass(9s);
  EXPECT_EQ(catalog_.Show(), "web service:web:passing");
  Pass(1s);
  EXPECT_EQ(catalog_.Show(), "web service:web:critical");
  EXPECT_THAT(catalog_.checks["service:web"].output, HasSubstr("TTL expired"));
}

TEST_F(AgentTest, ARestartDisturbsNobody) {
  Register(kWeb);
  Register(R"({"Name":"db","Check":{"HTTP":"http://127.0.0.1:1/","Interval":"10s"}})");
  Hear("service:web", "passing");
  Pass(1s);
  const std::string all = "db web service:db:passing service:web:passing";
  EXPECT_EQ(catalog_.Show(), all);
  Stop();
  const int before = catalog_.writes;
  Start();
  EXPECT_EQ(catalog_.Show(), all);
  EXPECT_EQ(catalog_.writes, before);
  // But nobody has a second life for that.
  Pass(10s);
  EXPECT_EQ(catalog_.Show(), "db web service:db:passing service:web:critical");
}

// What ran on a machine that was away has mostly ended with it, whatever the catalog has.
TEST_F(AgentTest, NobodyIsPassingBecauseHeWasBeforeTheNodeWasLost) {
  catalog_.checks["serfHealth"] = {
      .node = "n1", .id = "serfHealth", .status = "passing", .modify_index = 5};
  Stop();
  Start();
  Register(R"({"Name":"web","Check":{"TTL":"1h","Status":"passing"}})");
  Register(R"({"Name":"db","Check":{"HTTP":"http://127.0.0.1:1/","Interval":"1h"}})");
  Pass(1s);
  const std::string all = "db web serfHealth:passing service:db:passing service:web:passing";
  EXPECT_EQ(catalog_.Show(), all);
  Stop();
  Start();
  EXPECT_EQ(catalog_.Show(), all);
  // While the process goes on it knows better, also at its next restart.
  catalog_.checks["serfHealth"].modify_index = 7;
  Pass(Syncer::kLate + 1s);  // until the second comparison after the start
  catalog_.checks["serfHealth"].modify_index = 8;
  Pass(Syncer::kRetryMax * 5 / 4);
  Stop();
  Start();
  EXPECT_EQ(catalog_.Show(), all);
  Stop();
  catalog_.checks["serfHealth"].modify_index = 9;
  Start();
  EXPECT_EQ(catalog_.Show(), "db web serfHealth:passing service:db:critical service:web:critical");
  Pass(1s);
  EXPECT_EQ(catalog_.Show(), "db web serfHealth:passing service:db:passing service:web:critical");
}

// Also when the process dies while it says for the first time what it has.
TEST_F(AgentTest, KnowsWhenItsNodeWasLostFromTheFirstWriteOn) {
  Stop();
  catalog_.checks["serfHealth"] = {.node = "n1", .id = "serfHealth", .modify_index = 5};
  catalog_.failure = absl::UnavailableError("no leader");
  Start();
  Register(kWeb);
  catalog_.failure = absl::OkStatus();
  std::vector<size_t> presence;
  catalog_.before_write = [&] { presence.push_back(disk_->Files().count("agent/presence")); };
  Pass(Syncer::kRetryMax);
  ASSERT_FALSE(presence.empty());
  EXPECT_EQ(presence.front(), 1);
}

TEST_F(AgentTest, ALostDiskLeavesNoGhosts) {
  Register(kWeb);
  Stop();
  disk_ = std::make_unique<wal::MemoryDisk>(&scheduler_);
  Start();
  EXPECT_EQ(catalog_.Show(), "");
}

TEST_F(AgentTest, RemovesWhatItDoesNotKnow) {
  catalog_.services["consul"] = {.node = "n1", .id = "consul", .name = "consul"};
  catalog_.checks["serfHealth"] = {.node = "n1", .id = "serfHealth", .status = "passing"};
  Register(kWeb);
  catalog_.services["ghost"] = {.node = "n1", .id = "ghost", .name = "ghost"};
  catalog_.checks["odd"] = {.node = "n1", .id = "odd", .status = "passing"};
  catalog_.services["web"].port = 81;
  Pass(Syncer::kInterval * 5 / 4);
  EXPECT_EQ(catalog_.Show(), "consul web serfHealth:passing service:web:critical");
  EXPECT_EQ(catalog_.services["web"].port, 80);
}

TEST_F(AgentTest, TellsAnotherCatalogEverything) {
  Register(kWeb);
  catalog_.services.clear();
  catalog_.checks.clear();
  Pass(1s);
  EXPECT_EQ(catalog_.Show(), "");
  Do([&] {
    agent_->TellAgain();
    return absl::OkStatus();
  });
  Pass(1s);
  EXPECT_EQ(catalog_.Show(), "web service:web:critical");
}

TEST_F(AgentTest, AClientDoesNotWaitForWhatAFullSyncHasRepaired) {
  Register(kWeb);
  catalog_.services["web"].port = 81;
  Do([&] { return agent_->TellAgain(), absl::OkStatus(); });
  bool returned = false;
  fiber::Group client(scheduler_);
  client.Spawn("client", [&] {
    agent_->AwaitCatalog();
    returned = true;
  });
  Pass(1s);
  EXPECT_TRUE(returned);
  Pass(2s);
}

TEST_F(AgentTest, TellsSoonWhatARestoreHasTaken) {
  Register(kWeb);
  Pass(Syncer::kInterval / 4);
  catalog_.services.clear();
  catalog_.checks.clear();
  catalog_.restore = "1";
  Pass(Syncer::kRestoreLook);
  EXPECT_EQ(catalog_.Show(), "web service:web:critical");
}

// The leader removes the node before, and all that was registered with it.
TEST_F(AgentTest, TellsNothingOfTheNodeThatHadItsName) {
  Stop();
  catalog_.node.id = "00000000-0000-0000-8000-6b6f6e73756c";
  Start();
  EXPECT_EQ(Register(R"({"Name":"web"})"), "");
  Pass(20s);
  EXPECT_EQ(catalog_.Show(), "");
  catalog_.node.id = "";
  Pass(Syncer::kRetryMax);
  EXPECT_EQ(catalog_.Show(), "web");
}

// As when its data directory is a copy: the ID is the same, so the catalog does not tell them
// apart.
TEST_F(AgentTest, TellsNothingWhileAnotherNodeHasItsName) {
  Register(kWeb);
  name_is_taken_ = true;
  catalog_.services["other"] = {.node = "n1", .id = "other", .name = "other"};
  const int before = catalog_.writes;
  Register(R"({"Name":"db"})");
  Pass(Syncer::kInterval * 2);
  EXPECT_EQ(catalog_.writes, before);
  EXPECT_EQ(catalog_.Show(), "other web service:web:critical");
  name_is_taken_ = false;
  Pass(Syncer::kRetryMax);
  EXPECT_EQ(catalog_.Show(), "db web service:web:critical");
}

TEST_F(AgentTest, ANewCheckLeavesTheTagsOfOthersAlone) {
  Register(R"({"Name":"db","Tags":["standby"],"EnableTagOverride":true})");
  catalog_.services["db"].tags = {"leader"};
  const auto check = ReadCheck(R"({"Name":"disk","ServiceID":"db","TTL":"10s"})");
  EXPECT_EQ(Do([&] { return agent_->RegisterCheck(*check); }), "");
  EXPECT_EQ(catalog_.Show(), "db disk:critical");
  EXPECT_EQ(catalog_.services["db"].tags, std::vector<std::string>{"leader"});
}

TEST_F(AgentTest, ItsNodeHasTheMetadataThatItSays) {
  catalog_.node.meta = {{"rack", "1"}, {"from before", "x"}, {"consul-version", "1"}};
  Stop();
  meta_ = {{"rack", "2"}};
  Start();
  EXPECT_EQ(catalog_.node.meta, (record::Texts{{"rack", "2"}, {"consul-version", "1"}}));
}

TEST_F(AgentTest, ItsNodeHasTheAddressForOtherDatacentersThatItSays) {
  for (const char* wan : {"198.18.0.1", "fd00::1", ""}) {
    Stop();
    wan_ = wan;
    Start();
    EXPECT_EQ(catalog_.node.tagged_addresses, catalog::AddressesOf("10.0.0.1", wan));
  }
  EXPECT_EQ(catalog_.writes, 3);
}

TEST_F(AgentTest, TheNodesOwnCheckIsNobodyElses) {
  const auto check = ReadCheck(R"({"ID":"SerfHealth","Name":"x","TTL":"10s"})");
  EXPECT_THAT(Do([&] { return agent_->RegisterCheck(*check); }),
              ::testing::HasSubstr("serfHealth"));
}

TEST_F(AgentTest, CatchesUpWhenTheServersAreBack) {
  Register(kWeb);
  catalog_.failure = absl::UnavailableError("No cluster leader");
  Do([&] { return agent_->DeregisterService("web"); });
  Register(R"({"Name":"new"})");
  Pass(5min);
  EXPECT_EQ(catalog_.Show(), "web service:web:critical");
  catalog_.failure = absl::OkStatus();
  Pass(Syncer::kRetryMax);
  EXPECT_EQ(catalog_.Show(), "new");
}

TEST_F(AgentTest, ACommandThatIsDoneLateDoesNotStay) {
  ASSERT_EQ(Register(R"({"Name":"web","Check":{"TTL":"1h"}})"), "");
  const catalog::Check before = catalog_.checks["service:web"];
  catalog_.failure = absl::UnavailableError("connection timed out");
  Hear("service:web", "passing");
  catalog_.failure = absl::OkStatus();
  Pass(Syncer::kRetryMax);
  ASSERT_EQ(catalog_.Show(), "web service:web:passing");
  catalog_.checks["service:web"] = before;
  Pass(Syncer::kLate);
  EXPECT_EQ(catalog_.Show(), "web service:web:passing");
}

TEST_F(AgentTest, AFindingIsNoneOfTheCheckThatTookThePlace) {
  int under_way = 0, most = 0;
  fetch_ = [&](Instant) -> absl::StatusOr<http::Response> {
    most = std::max(most, ++under_way);
    const absl::Status slept = scheduler_.SleepUntil(clock_.now + 5s);
    --under_way;
    if (!slept.ok()) return slept;
    return http::Response::Text(200, "");
  };
  Register(R"({"Name":"web","Check":{"HTTP":"http://127.0.0.1:1/old","Interval":"1s"}})");
  Pass(2s);
  Register(R"({"Name":"web","Check":{"HTTP":"http://127.0.0.1:1/new","Interval":"1s"}})");
  Pass(4s);
  EXPECT_EQ(catalog_.Show(), "web service:web:critical");
  Pass(6s);
  EXPECT_EQ(catalog_.Show(), "web service:web:passing");
  EXPECT_EQ(most, 1);
  Stop();  // the checks under way refer to this frame
}

// More than are looked at at a time.
TEST_F(AgentTest, ChecksThatHangKeepNobodyAway) {
  size_t under_way = 0;
  fetch_ = [&](Instant deadline) -> absl::StatusOr<http::Response> {
    ++under_way;
    const absl::Status slept = scheduler_.SleepUntil(deadline);
    --under_way;
    return slept.ok() ? absl::DeadlineExceededError("no answer") : slept;
  };
  const std::vector<std::string> hang(
      Checker::kLooksMax / 2, R"({"HTTP":"http://127.0.0.1:1/","Interval":"1s","Timeout":"1h"})");
  const std::vector<std::string> services = {"a", "b", "c"};
  for (const std::string& name : services) {
    const std::string checks = absl::StrJoin(hang, ",");
    EXPECT_EQ(Register(absl::Substitute(R"({"Name":"$0","Checks":[$1]})", name, checks)), "");
  }
  Pass(2s);
  EXPECT_EQ(under_way, Checker::kLooksMax);
  Register(R"({"Name":"web","Check":{"GRPC":"127.0.0.1:1/web","Interval":"1s"}})");
  Pass(Probe::kTimeoutMax);
  EXPECT_EQ(catalog_.checks["service:web"].status, "passing");
  grpc_["web"] = absl::UnavailableError("dead");
  Pass(Probe::kTimeoutMax + 2s);
  EXPECT_EQ(catalog_.checks["service:web"].status, "critical");

  // Nobody waits for those that are gone.
  for (const std::string& name : services) {
    Do([&] { return agent_->DeregisterService(name); });
  }
  EXPECT_EQ(under_way, 0);
  grpc_.clear();
  Pass(1s);
  EXPECT_EQ(catalog_.Show(), "web service:web:passing");
  Stop();  // the checks under way refer to this frame
}

TEST_F(AgentTest, FollowsRedirects) {
  int looks = 0;
  fetch_ = [&](Instant) {
    http::Response response = http::Response::Text(302, "");
    response.headers.Set("Location", ++looks < 3 ? "/login" : "ftp://127.0.0.1/");
    if (looks == 2) response = http::Response::Text(204, "");
    return response;
  };
  Register(R"({"Name":"web","Check":{"HTTP":"http://127.0.0.1:1/","Interval":"1m"}})");
  Pass(1s);
  EXPECT_EQ(catalog_.Show(), "web service:web:passing");
  EXPECT_EQ(looks, 2);
  Pass(1min);
  EXPECT_EQ(catalog_.Show(), "web service:web:critical");
  EXPECT_THAT(catalog_.checks["service:web"].output,
              HasSubstr("an http:// or https:// URL is needed"));
}

TEST_F(AgentTest, LooksByTls) {
  const auto peer = [&](absl::string_view check) {
    tls_.peers.clear();
    EXPECT_EQ(Register(absl::StrCat(R"({"Name":"a","Check":{"Interval":"1m",)", check, "}}")), "");
    Pass(1s);
    return absl::StrJoin(tls_.peers, " ");
  };
  EXPECT_EQ(peer(R"("HTTP":"https://localhost:1/")"), "localhost/http/1.1");
  EXPECT_EQ(catalog_.Show(), "a service:a:passing");
  EXPECT_EQ(peer(R"("HTTP":"https://127.0.0.1/","TLSSkipVerify":true)"), "127.0.0.1/http/1.1/any");
  EXPECT_EQ(peer(R"("HTTP":"http://127.0.0.1/")"), "");
  EXPECT_EQ(peer(R"("TCP":"127.0.0.1:1","TCPUseTLS":true,"TLSServerName":"b")"), "b/");
  EXPECT_EQ(peer(R"("GRPC":"127.0.0.1:1/x","GRPCUseTLS":true)"), "127.0.0.1/h2");
  EXPECT_EQ(peer(R"("H2PING":"127.0.0.1:1")"), "127.0.0.1/h2");
  EXPECT_EQ(peer(R"("h2ping":"127.0.0.1:1","h2ping_use_tls":false)"), "");
  EXPECT_EQ(catalog_.checks["service:a"].output, "HTTP2 ping 127.0.0.1:1: success");
}

TEST_F(AgentTest, AScriptTellsByItsExitCode) {
  const auto script = [](const char* what) {
    return absl::StrCat(R"({"Name":"web","Check":{"Interval":"1m","Timeout":"5s","Args":)", what,
                        "}}");
  };
  EXPECT_EQ(Register(script(R"(["sleep","3","exit","0"])")), "");
  Pass(4s);
  EXPECT_EQ(catalog_.Show(), "web service:web:passing");
  EXPECT_EQ(catalog_.checks["service:web"].output, "exit 0");
  Register(script(R"(["sleep","0","exit","1"])"));
  Pass(4s);
  EXPECT_EQ(catalog_.Show(), "web service:web:warning");
  Register(script(R"(["sleep","60","exit","0"])"));
  Pass(7s);
  EXPECT_EQ(catalog_.Show(), "web service:web:critical");
  EXPECT_THAT(catalog_.checks["service:web"].output, HasSubstr("sleep was ended"));
  Stop();
  scripts_ = false;
  Start();
  EXPECT_THAT(Register(script(R"(["sleep","1","exit","0"])")), HasSubstr("Scripts are disabled"));
  Pass(1min);
  EXPECT_THAT(agent_->state().FindCheck("service:web")->row.output,
              HasSubstr("Scripts are disabled"));
}

TEST_F(AgentTest, AsksByGrpc) {
  grpc_["b"] = absl::FailedPreconditionError("NOT_SERVING");
  const auto checked = [](const char* name) {
    return absl::Substitute(R"({"Name":"$0","Check":{"Interval":"5s","GRPC":"127.0.0.1:1/$0"}})",
                            name);
  };
  EXPECT_EQ(Register(checked("a")), "");
  EXPECT_EQ(Register(checked("b")), "");
  Pass(1s);
  EXPECT_EQ(catalog_.Show(), "a b service:a:passing service:b:critical");
  EXPECT_EQ(catalog_.checks["service:b"].output, "NOT_SERVING");
}

TEST_F(AgentTest, AnAliasIsAsWellAsTheOther) {
  Register(kWeb);
  EXPECT_THAT(Register(R"({"Name":"web","Check":{"AliasService":"WEB"}})"), HasSubstr("belongs"));
  EXPECT_EQ(Register(R"({"Name":"side","Check":{"CheckID":"a","AliasService":"web"}})"), "");
  Pass(2s);
  EXPECT_EQ(catalog_.checks["a"].status, "critical");
  Hear("service:web", "passing");
  Pass(1s);
  EXPECT_EQ(catalog_.checks["a"].status, "passing");
  // Two that point at each other do not keep each other down.
  Register(R"({"Name":"web","Check":{"CheckID":"b","AliasService":"side"}})");
  Pass(2s);
  EXPECT_EQ(catalog_.checks["b"].status, "passing");
  Do([&] { return agent_->DeregisterService("web"); });
  Pass(1s);
  EXPECT_THAT(catalog_.checks["a"].output, HasSubstr("web on node n1 is not there"));
}

TEST_F(AgentTest, NobodyIsAskedForHimself) {
  for (const char* path : {"v1/agent/health/service/id/web", "v1/agent/%68ealth/service/id/web"}) {
    EXPECT_THAT(Register(absl::Substitute(R"({"Name":"web","Check":{"Interval":"5s",
                                          "HTTP":"http://localhost:8500/$0"}})",
                                          path)),
                HasSubstr("asks this agent for what the check is to find out"));
  }
}

TEST_F(AgentTest, KeepsTheLastResults) {
  Register(kWeb);
  for (int i = 0; i < 12; ++i) Hear("service:web", "passing", absl::StrCat(i));
  const LocalCheck& check = *agent_->state().FindCheck("service:web");
  ASSERT_EQ(check.results.size(), 10);
  EXPECT_EQ(check.results[0].output, "11");
}

Definitions DefinitionsOf(absl::string_view json) {
  Definitions all;
  all.services.push_back(*ReadService(json, "n1"));
  all.services[0].configured = true;
  for (CheckDefinition& check : all.services[0].checks) check.configured = true;
  return all;
}

TEST_F(AgentTest, TheConfigurationTakesBackWhatItHasGiven) {
  Register(R"({"Name":"own"})");
  definitions_ = DefinitionsOf(kWeb);
  EXPECT_EQ(Do([&] { return agent_->Configure(definitions_); }), "");
  EXPECT_EQ(catalog_.Show(), "own web service:web:critical");
  // A client's check of such a service is kept, and goes with it.
  Do([&] {
    return agent_->RegisterCheck(*ReadCheck(R"({"Name":"more","TTL":"1m","ServiceID":"web"})"));
  });
  Stop();
  Start();
  EXPECT_EQ(catalog_.Show(), "own web more:critical service:web:critical");
  Stop();
  definitions_ = DefinitionsOf(R"({"Name":"other"})");
  Start();
  EXPECT_EQ(catalog_.Show(), "other own");
  definitions_.checks.push_back(*ReadCheck(R"({"Name":"x","TTL":"1m","ServiceID":"cat"})"));
  EXPECT_EQ(Do([&] { return agent_->Configure(definitions_); }),
            "ServiceID \"cat\" does not exist");
  EXPECT_EQ(Do([&] { return agent_->Configure({}); }), "");
  EXPECT_EQ(catalog_.Show(), "own");
}

TEST_F(AgentTest, AFirstStartBeginsAsItIsTold) {
  catalog_.checks["serfHealth"] = {
      .node = "n1", .id = "serfHealth", .status = "passing", .modify_index = 5};
  definitions_ = DefinitionsOf(R"({"Name":"web","Check":{"TTL":"1h","Status":"passing"}})");
  Stop();
  Start();
  EXPECT_EQ(catalog_.Show(), "web serfHealth:passing service:web:passing");
}

TEST_F(AgentTest, AServiceThatIsCriticalForTooLongGoes) {
  Register(R"({"Name":"web","Check":{"TTL":"10s","DeregisterCriticalServiceAfter":"2m"}})");
  Pass(119s);
  Hear("service:web", "passing");
  Pass(10s + 119s);
  EXPECT_EQ(catalog_.Show(), "web service:web:critical");
  Pass(1s);
  EXPECT_EQ(catalog_.Show(), "");
  Stop();
  Start();
  EXPECT_EQ(agent_->state().services().size(), 0);
}

TEST_F(AgentTest, AFailedDeregistrationIsRetriedForAnotherCriticalCheck) {
  Register(R"({"Name":"web","Checks":[{"TTL":"1h","DeregisterCriticalServiceAfter":"1m"},
                                      {"TTL":"1h","DeregisterCriticalServiceAfter":"1m"}]})");
  disk_->before = [](wal::MemoryDisk::Call, const std::string&) {
    return absl::UnavailableError("I/O error");
  };
  Pass(61s);
  disk_->before = [](wal::MemoryDisk::Call, const std::string&) { return absl::OkStatus(); };
  Hear("service:web:1", "passing");
  Pass(5s);
  EXPECT_EQ(catalog_.Show(), "");
}

TEST_F(AgentTest, WhatNoPathCanNameIsRefused) {
  const std::string why = "the id \"web\\n\" has an unprintable character";
  EXPECT_EQ(Register(R"({"Name":"web\n"})"), why);
  EXPECT_EQ(Register(R"({"Name":"web","Check":{"CheckID":"web\n","TTL":"10s"}})"), why);
  EXPECT_EQ(Do([&] { return agent_->RegisterCheck({.id = "web\n", .ttl = 10s}); }), why);
  EXPECT_EQ(Register(R"({"Name":"wéb 1"})"), "");
  EXPECT_EQ(catalog_.Show(), "wéb 1");
}

TEST_F(AgentTest, ACheckHasOneOwner) {
  Register(R"({"Name":"a","Check":{"CheckID":"c","TTL":"10s"}})");
  Register(R"({"Name":"b","Check":{"CheckID":"c","TTL":"10s"}})");
  EXPECT_EQ(catalog_.checks["c"].service_id, "b");
  Stop();
  Start();
  EXPECT_EQ(agent_->state().ChecksOf("a").size(), 0);
  EXPECT_EQ(agent_->state().ChecksOf("b").size(), 1);
}

TEST_F(AgentTest, SeveralChecksMoveToAnotherServiceForGood) {
  for (const char* name : {"a", "b"}) {
    Register(absl::Substitute(
        R"({"Name":"$0","Checks":[{"CheckID":"x","TTL":"1h"},{"CheckID":"y","TTL":"1h"}]})", name));
  }
  Stop();
  Start();
  EXPECT_EQ(agent_->state().ChecksOf("b").size(), 2);
}

TEST_F(AgentTest, ACheckThatMovedDuringACrashStaysDeregistered) {
  Register(R"({"Name":"a","Check":{"CheckID":"c","TTL":"1h"}})");
  const std::string before = disk_->Files().at("agent/1");
  Register(R"({"Name":"b","Check":{"CheckID":"c","TTL":"1h"}})");
  Stop();
  disk_->Put("agent/1", before);
  Start();
  EXPECT_EQ(Do([&] { return agent_->DeregisterCheck("c"); }), "");
  Stop();
  Start();
  EXPECT_EQ(catalog_.Show(), "a b");
}

TEST_F(AgentTest, AConfiguredCheckReplacesAClientsCheckOfAnotherService) {
  definitions_ = DefinitionsOf(R"({"Name":"web"})");
  EXPECT_EQ(Do([&] { return agent_->Configure(definitions_); }), "");
  Do([&] { return agent_->RegisterCheck({.id = "c", .service_id = "web", .ttl = 1h}); });
  definitions_.checks.push_back({.id = "c", .ttl = 1h, .configured = true});
  EXPECT_EQ(Do([&] { return agent_->Configure(definitions_); }), "");
  EXPECT_EQ(catalog_.checks["c"].service_id, "");
}

TEST_F(AgentTest, ChecksStayUnlessTheyAreReplaced) {
  Register(R"({"Name":"web","Checks":[{"TTL":"10s"},{"CheckID":"x","TTL":"10s"}]})");
  EXPECT_EQ(catalog_.Show(), "web service:web:1:critical x:critical");
  Register(R"({"Name":"web","Port":1})");
  EXPECT_EQ(catalog_.Show(), "web service:web:1:critical x:critical");
  Register(R"({"Name":"web"})", true);
  EXPECT_EQ(catalog_.Show(), "web");
}

// Wherever the process ends, a registration is there as a whole or not at all.
TEST_F(AgentTest, ADeathAtAnyMomentLosesNothingThatWasAcknowledged) {
  Register(R"({"Name":"old","Port":1})");
  for (int deadly = 0; deadly < 12; ++deadly) {
    int calls = 0;
    disk_->before = [&](wal::MemoryDisk::Call, const std::string&) {
      return calls++ >= deadly ? absl::UnavailableError("dead") : absl::OkStatus();
    };
    const std::string answer = Register(R"({"Name":"old","Port":2,"Check":{"TTL":"10s"}})");
    Stop();
    disk_ = disk_->AfterPowerLoss(std::vector<bool>(disk_->Unsynced().size(), false), 0);
    Start();
    const catalog::Service* service = agent_->state().FindService("old");
    ASSERT_NE(service, nullptr) << deadly;
    const bool is_new = service->port == 2;
    EXPECT_EQ(agent_->state().ChecksOf("old").size(), is_new ? 1 : 0) << deadly;
    if (answer.empty()) {
      EXPECT_TRUE(is_new) << deadly;
      return;
    }
  }
  ADD_FAILURE() << "it was never registered";
}

TEST_F(AgentTest, DamageCostsOneRegistration) {
  Register(R"({"Name":"a"})");
  Register(R"({"Name":"b"})");
  Stop();
  std::string bytes = disk_->Files().at("agent/1");
  bytes.back() ^= 1;
  disk_->Put("agent/1", bytes);
  Start();
  EXPECT_EQ(agent_->state().FindService("a"), nullptr);
  EXPECT_NE(agent_->state().FindService("b"), nullptr);
  EXPECT_THAT(logger_.lines, ::testing::Contains(HasSubstr("register it again")));
  Register(R"({"Name":"c"})");
  EXPECT_EQ(disk_->Files().at("agent/1"), bytes);
}

TEST_F(AgentTest, TtlStateSurvivesAGracefulRestartWithTheTimeLeft) {
  Register(R"({"Name":"a","Checks":[{"TTL":"60s"},{"TTL":"20s"}]})");
  Hear("service:a:1", "warning");
  Hear("service:a:2", "passing");
  Do([&] { return agent_->SaveTtls(), absl::OkStatus(); });
  Stop();
  catalog_.checks.clear();
  clock_.wall.ns += Duration(30s).count();
  Start();
  Pass(29s);
  EXPECT_EQ(catalog_.Show(), "a service:a:1:warning service:a:2:critical");
  Pass(2s);
  EXPECT_EQ(catalog_.checks["service:a:1"].status, "critical");
}

TEST_F(AgentTest, AReloadKeepsOverriddenTagsAndSendsNodeFailuresFirst) {
  Definitions files{{*ReadService(R"({"Name":"db","EnableTagOverride":true})", "n1")},
                    {*ReadCheck(R"({"Name":"disk","TTL":"1h"})")}};
  files.services[0].configured = files.checks[0].configured = true;
  catalog_.before_write = [&] { EXPECT_NE(catalog_.Show(), "db"); };
  Do([&] { return agent_->Configure(files); });
  catalog_.services["db"].tags = {"primary"};
  Pass(2min);
  Do([&] { return agent_->Configure(files); });
  EXPECT_EQ(catalog_.services["db"].tags, std::vector<std::string>{"primary"});
}

}  // namespace
}  // namespace konsul::agent
