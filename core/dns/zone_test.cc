// What no transcript shows (net/dns/testdata): chance, and large answers.
#include "core/dns/zone.h"

#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <set>
#include <string>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "tests/support/core/base/exceptions.h"
#include "tests/support/core/dns/show.h"
#include "tests/support/net/http/memory_stream.h"

namespace konsul::dns {
namespace {

// Every service has so many instances.
class ZoneTest : public ::testing::Test, protected http::MemoryWorld {
 protected:
  void Start(size_t instances, Options options = {}) {
    options.directory.allow_stale = false;
    std::string list = "[";
    for (size_t i = 0; i < instances; ++i) {
      absl::StrAppend(&list, i == 0 ? "" : ",", R"({"Node":{"Node":"n)", i, R"(","Address":"10.)",
                      i / 65536, ".", i / 256 % 256, ".", i % 256,
                      R"("},"Service":{"Service":"web","Port":80},"Checks":[]})");
    }
    zone_.emplace(env, options, [list = list + "]"](const http::Request&) {
      return http::Response::Json(200, list);
    });
  }
  std::string Answer(absl::string_view question, Transport transport = Transport::kUdp) {
    std::string answer;
    OnFiber([&] {
      answer = zone_->Answer(*ReadQuery(Ask(question)), transport, env.After(1s)).value();
    });
    return answer;
  }

  std::optional<Zone> zone_;
};

TEST_F(ZoneTest, EachInstanceComesFirstAsOftenAsOthers) {
  Start(5);
  std::map<std::string, int> first;
  for (int i = 0; i < 5000; ++i) {
    const std::string answer = Answer("A web.service.consul");
    ++first[AddressText(absl::string_view(answer).substr(12 + 24 + 12, 4))];
  }
  EXPECT_EQ(first.size(), 5U);
  for (const auto& [address, times] : first) EXPECT_NEAR(times, 1000, 150) << address;
}

TEST_F(ZoneTest, SaysSomeByUdpOfWhatItSaysByTcp) {
  Start(60);
  for (const char* question : {"A web.service.consul", "SRV web.service.consul",
                               "SRV web.service.consul edns=1232", "ANY web.service.consul"}) {
    const std::set<std::string> all = absl::StrSplit(Show(Answer(question, Transport::kTcp)), '\n');
    const std::string some = Show(Answer(question));
    for (const absl::string_view line : absl::StrSplit(some, '\n')) {
      EXPECT_TRUE(all.contains(std::string(line))) << line;
    }
    EXPECT_FALSE(absl::StrContains(some, " tc")) << some;
    EXPECT_GE(all.size(), 60U);
  }
}

TEST_F(ZoneTest, SaysThatThereIsMoreWhenAskedTo) {
  Start(4, {.enable_truncate = true});
  EXPECT_TRUE(absl::StartsWith(Show(Answer("A web.service.consul")), "NOERROR tc aa\n"));
  EXPECT_FALSE(absl::StrContains(Show(Answer("A web.service.consul edns=1232")), "tc"));
  EXPECT_FALSE(absl::StrContains(Show(Answer("A web.service.consul", Transport::kTcp)), "tc"));
}

TEST_F(ZoneTest, NameServersAndTheirGlueHaveTheNodeTtl) {
  Start(1, {.node_ttl = 9, .service_ttl = {{"*", 5}}});
  EXPECT_EQ(Show(Answer("NS consul")),
            "9 NS n0.node.dc1.consul.\nadditional: n0.node.dc1.consul. 9 A 10.0.0.0\n");
  EXPECT_EQ(Show(Answer("A consul.service.consul")), "5 A 10.0.0.0\n");
}

TEST_F(ZoneTest, SendsAsManyInstancesByTcpAsThereIsRoomFor) {
  Start(5000);
  for (const char* question : {"A web.service.consul", "SRV web.service.consul"}) {
    const std::string answer = Answer(question, Transport::kTcp);
    EXPECT_LE(answer.size(), kTcpMax);
    EXPECT_GT(answer.size(), kTcpMax - 100);
    EXPECT_NE(Show(answer), "MALFORMED\n");
  }
}

// Each lookup after the first removes one instance, while the first question still makes records.
TEST_F(ZoneTest, ALargeServiceTakesManyTurnsAndMissesNoChange) {
  constexpr size_t kInstances = 3000, kQuestions = 40;
  size_t lookups = 0;
  zone_.emplace(env, Options{.directory = {.allow_stale = false}}, [&](const http::Request&) {
    std::string list = absl::StrCat("null,\"", lookups, "\"");
    for (size_t i = 1; lookups == 0 && i <= kInstances; ++i) {
      absl::StrAppend(&list, R"(,{"Node":{"Node":"n)", i, R"(","Address":"10.0.)", i / 256, ".",
                      i % 256, R"("},"Service":{"Service":"web","Tags":["v1"]},"Checks":[]},")", i,
                      "\"");
    }
    http::Response response = http::Response::Json(200, absl::StrCat("[", list, "]"));
    response.headers.Set(subscription::kCursorHeader, "c");
    if (lookups > 0) response.headers.Set(subscription::kDeltaHeader, "c");
    ++lookups;
    return response;
  });
  const auto count = [&](const char* question) -> size_t {
    const std::string answer =
        zone_->Answer(*ReadQuery(Ask(question)), Transport::kTcp, env.After(1s)).value();
    return static_cast<unsigned char>(answer[6]) * 256U + static_cast<unsigned char>(answer[7]);
  };
  size_t answered = 0, turns = 0;
  for (; answered < kQuestions; ++turns) {
    if (turns < kQuestions) {
      group.Spawn("question", [&] {
        EXPECT_GT(count("A v1.web.service.consul"), kInstances - kQuestions);
        ++answered;
      });
    }
    scheduler.RunTurn(clock.now, 256);
    ASSERT_TRUE(answered == 0 || turns >= 2 * (kInstances / Places::kPerTurn));
  }
  EXPECT_GT(lookups, 2U);
  for (const char* question : {"A web.service.consul", "A v1.web.service.consul"}) {
    size_t found = 0;
    OnFiber([&] { found = count(question); });
    EXPECT_EQ(found, kInstances - (lookups - 1)) << question;
  }
}

TEST_F(ZoneTest, NamesSelectNamespaceAndDatacenter) {
  std::string asked;
  const auto start = [&](bool prefer_namespace) {
    const Options options{.directory = {.allow_stale = false},
                          .prefer_namespace = prefer_namespace};
    zone_.emplace(env, options, [&](const http::Request& request) {
      asked = absl::StrCat(
          request.Query("ns").value_or(request.headers.Get("X-Consul-Namespace").value_or("")), "@",
          request.Query("dc").value_or(""));
      return http::Response::Text(400, "Namespace \"x\" does not exist");
    });
  };
  const auto lookup = [&](absl::string_view name) {
    asked = "none";
    EXPECT_TRUE(absl::StartsWith(Show(Answer(absl::StrCat("SRV ", name, ".consul"))), "NXDOMAIN"))
        << name;
    return asked;
  };
  start(false);
  for (const auto& [name, where] :
       std::map<std::string, std::string>{{"web.service", "default@"},
                                          {"web.service.a", "default@a"},
                                          {"web.service.ns", "default@ns"},
                                          {"web.service.default.ns", "default@"},
                                          {"v1.web.service.A.NS", "a@"},
                                          {"_web._tcp.a.ns", "a@"},
                                          {"q.query.a.ns.dc1.dc", "a@"},
                                          {"web.service.a.dc2", "a@dc2"},
                                          {"web.service.dc2.dc.default.ap.a.ns", "a@dc2"},
                                          {"web.service.query.ns", "query@"},
                                          {"web.service.*.ns", "none"},
                                          {"web.service.-a.ns", "none"},
                                          {"web.service.a.ns.b.ns", "none"},
                                          {"web.service.a.ns.dc2", "none"},
                                          {"web.service.other.ap", "none"},
                                          {"a.dc1", "none"},
                                          {"n1.node.a.ns", "none"}}) {
    EXPECT_EQ(lookup(name), where) << name;
  }
  for (const char* above : {"ns", "a.ns", "service.a.ns", "query.ns", "ns.dc1.dc"}) {
    EXPECT_EQ(Show(Answer(absl::StrCat("A ", above, ".consul"))).find("NXDOMAIN"),
              std::string::npos)
        << above;
  }
  start(true);
  EXPECT_EQ(lookup("web.service.a"), "a@");
  EXPECT_EQ(lookup("web.service.dc1"), "default@");
  EXPECT_EQ(lookup("web.service.a.dc"), "default@a");
  EXPECT_EQ(lookup("n1.node.a"), "@a");
}

// A service may have many tags, and each may be asked for.
TEST(RecordsTest, AreMadeOnceForAllTags) {
  Places places;
  uint16_t port = 0;
  for (const char* tag : {"v1", "v2", "v1"}) {
    places.Put(
        "",
        {.node = "n", .node_address = "10.0.0.1", .service = "web", .port = ++port, .tags = {tag}});
  }
  InstanceRecords all(places, {.domain = Name::Parse("consul").value(), .datacenter = "dc1"});
  const Chosen& every = all.WithTag("");
  const Chosen& some = all.WithTag("V1");
  ASSERT_EQ(every.srv.records.size(), 3U);
  EXPECT_EQ(every.a.records.size(), 1U);
  EXPECT_EQ(some.srv.records,
            (std::vector<const Record*>{every.srv.records[0], every.srv.records[2]}));
  EXPECT_EQ(some.a.records, every.a.records);
  EXPECT_TRUE(all.WithTag("v3").empty());
}

TEST_F(ZoneTest, AnExceptionInALookupIsAServerFailure) {
  const AsInProduction production;
  zone_.emplace(env, Options(), [](const http::Request&) -> http::Response { ThrowPlanted(); });
  for (int i = 0; i < 2; ++i) {
    EXPECT_TRUE(absl::StartsWith(Show(Answer("A web.service.consul")), "SERVFAIL"));
  }
}

}  // namespace
}  // namespace konsul::dns
