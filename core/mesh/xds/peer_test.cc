#include "core/mesh/xds/peer.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "core/base/hash.h"
#include "core/base/time.h"
#include "core/mesh/xds/messages.h"
#include "core/mesh/xds/resources.h"
#include "core/mesh/xds/types.h"

namespace konsul::xds {
namespace {

using enum Type;
using Names = std::vector<absl::string_view>;

// A resource is its name followed by a digit for its content: "a1".
struct Client {
  explicit Client(Protocol protocol) : peer(protocol, 100) {}

  static uint64_t VersionOf(absl::string_view bytes) { return HashContent(bytes) | 1ULL << 63; }
  void Set(Type type, const std::string& bytes, std::vector<std::string> dependents = {}) {
    const std::string name = bytes.substr(0, bytes.size() - 1);
    if (type == kCluster) dependents.push_back(name);
    resources[type][name] =
        std::make_shared<Resource>(Resource{bytes, VersionOf(bytes), std::move(dependents)});
  }
  // The responses, such as "CDS a1 -b; EDS a1".
  std::string After(Duration time = {}) {
    now = now + time;
    std::vector<std::string> responses;
    next = peer.Push(resources, now, [&](const Response& response) {
      nonces[response.type] = response.nonce;
      std::string& text = responses.emplace_back(kTypeNames[response.type]);
      for (const Response::Item& item : response.resources) absl::StrAppend(&text, " ", item.bytes);
      for (const absl::string_view name : response.removed) absl::StrAppend(&text, " -", name);
    });
    return absl::StrJoin(responses, "; ");
  }
  std::string Send(const Request& request) {
    EXPECT_TRUE(peer.Handle(request, now).ok());
    return After();
  }
  // Also an ACK.
  std::string Ask(Type type, Names names = {}) {
    return Send({.type = type, .nonce = nonces[type], .subscribe = std::move(names)});
  }
  std::string Nack(Type type) { return Send({.type = type, .nonce = nonces[type], .error = "no"}); }
  // Accepts a cluster `a` with its endpoints, and a listener `l` with its route `r`.
  void Start(Protocol protocol) {
    const bool repeats = protocol == Protocol::kStateOfTheWorld;
    for (const Type type : {kCluster, kEndpoint}) Set(type, "a1");
    Set(kListener, "l1", {"r"});
    Set(kRoute, "r1");
    Set(kSecret, "s1");
    const ByType<Names> names = {{Names{"s"}, Names{}, Names{"a"}, Names{}, Names{"r"}}};
    for (const Type type : kTypes) {
      EXPECT_NE(Ask(type, names[type]), "");
      EXPECT_EQ(Ask(type, repeats ? names[type] : Names()), "");
    }
    EXPECT_EQ(After(1min), "");
    EXPECT_EQ(next, Instant::Never());
  }

  Peer peer;
  Resources resources;
  ByType<uint64_t> nonces;
  Instant now, next;
};

struct Delta : ::testing::Test, Client {
  Delta() : Client(Protocol::kDelta) {}
  void Start() { Client::Start(Protocol::kDelta); }
};
struct Sotw : ::testing::Test, Client {
  Sotw() : Client(Protocol::kStateOfTheWorld) {}
  void Start() { Client::Start(Protocol::kStateOfTheWorld); }
};

TEST_F(Delta, AnEmptyWildcardIsAnsweredOnce) {
  EXPECT_EQ(Ask(kCluster), "CDS");
  EXPECT_EQ(Ask(kCluster), "");
  EXPECT_EQ(Ask(kEndpoint, {"missing"}), "");
  EXPECT_EQ(Send({}), "");
}

TEST_F(Delta, MakesBeforeItBreaks) {
  Start();
  for (const Type type : {kCluster, kEndpoint}) {
    resources[type].clear();
    Set(type, "b1");
  }
  Set(kRoute, "r2");
  EXPECT_EQ(After(), "CDS b1");
  EXPECT_EQ(Ask(kCluster), "");
  EXPECT_EQ(Ask(kEndpoint, {"b"}), "EDS b1");
  EXPECT_EQ(Ask(kEndpoint), "RDS r2");
  EXPECT_EQ(After(5s), "");
  EXPECT_EQ(Ask(kRoute), "");
  EXPECT_EQ(After(next - now), "CDS -a; EDS -a");
}

TEST_F(Delta, ResendsWhatWarmingNeeds) {
  Start();
  Set(kCluster, "a2");
  EXPECT_EQ(After(), "CDS a2; EDS a1");
  Ask(kCluster);
  Ask(kEndpoint);
  Set(kListener, "l2", {"r"});
  EXPECT_EQ(After(), "LDS l2; RDS r1");
}

TEST_F(Delta, CoalescesWhileAnAckIsAwaited) {
  Start();
  Set(kEndpoint, "a2");
  EXPECT_EQ(After(), "EDS a2");
  for (const char* bytes : {"a3", "a4"}) {
    Set(kEndpoint, bytes);
    EXPECT_EQ(After(), "");
  }
  EXPECT_EQ(Send({.type = kEndpoint, .nonce = nonces[kEndpoint] - 1}), "");
  EXPECT_EQ(Ask(kEndpoint), "EDS a4");
}

TEST_F(Delta, AnUnansweredUpdateHoldsNothingBack) {
  Start();
  Set(kCluster, "a2");
  After();
  Set(kSecret, "s2");
  Set(kListener, "l2");
  EXPECT_EQ(After(), "SDS s2");
  EXPECT_EQ(next, now + Peer::kAckWait);
  EXPECT_EQ(After(Peer::kAckWait), "LDS l2");
  Set(kListener, "l3");
  EXPECT_EQ(After(Peer::kAckWait), "LDS l3");
}

TEST_F(Delta, IsolatesARejectedResourceAndDoesNotRepeatIt) {
  Start();
  Set(kListener, "bad1");
  Set(kListener, "public_listener1");
  EXPECT_EQ(After(), "LDS bad1 public_listener1");
  EXPECT_EQ(Nack(kListener), "LDS public_listener1");
  EXPECT_EQ(Ask(kListener), "LDS bad1");
  EXPECT_EQ(Nack(kListener), "");
  EXPECT_EQ(After(1h), "");
  Set(kListener, "public_listener2");
  EXPECT_EQ(After(), "LDS public_listener2");
  Ask(kListener);
  EXPECT_EQ(peer.StatusOf(kListener).error, "no");
  resources[kListener].erase("bad");
  EXPECT_EQ(After(), "LDS -bad");
  Ask(kListener);
  EXPECT_EQ(peer.StatusOf(kListener).error, "");
}

TEST_F(Delta, AnErrorKeepsItsReasonButNoKey) {
  const auto error_of = [&](const std::string& text) {
    Set(kSecret, "s1");
    Ask(kSecret, {"s"});
    Send({.type = kSecret, .nonce = nonces[kSecret], .error = text});
    return peer.StatusOf(kSecret).error;
  };
  const auto marker = [](const char* word) {
    return absl::StrCat("-----", word, " EC PRIVATE KEY-----");
  };
  EXPECT_EQ(error_of("a " + marker("BEGIN") + "secret" + marker("END") + ": why"),
            "a -----BEGIN EC  [...] PRIVATE KEY-----: why");
  EXPECT_EQ(error_of("a " + marker("BEGIN") + "secr"), "a -----BEGIN EC  [...] ");
  const std::string abridged = error_of("what " + std::string(9000, 'x') + " why");
  EXPECT_EQ(abridged.size(), Peer::kErrorBytesMax);
  EXPECT_TRUE(abridged.starts_with("what ") && abridged.ends_with(" why"));
}

TEST_F(Delta, ReconnectsWithInitialVersions) {
  for (const Type type : {kListener, kEndpoint}) Set(type, "a1");
  Set(kListener, "b2");
  const std::pair<absl::string_view, uint64_t> a = {"a", VersionOf("a1")};
  EXPECT_EQ(Send({.type = kListener, .initial_versions = {a, {"b", VersionOf("b1")}, {"c", 0}}}),
            "LDS b2 -c");
  // Without a request for clusters, one may be warming.
  EXPECT_EQ(Send({.type = kEndpoint, .subscribe = {"a"}, .initial_versions = {a}}), "EDS a1");
}

TEST_F(Delta, SubscriptionsChange) {
  Start();
  EXPECT_EQ(Ask(kEndpoint, {"a"}), "EDS a1");
  Send({.type = kEndpoint, .nonce = nonces[kEndpoint], .unsubscribe = {"a"}});
  Set(kEndpoint, "a2");
  EXPECT_EQ(After(), "");
  EXPECT_EQ(Ask(kEndpoint, {"*"}), "EDS a2");
}

TEST_F(Sotw, ClustersAreCompleteAndEndpointsAreNot) {
  Start();
  for (const Type type : {kCluster, kEndpoint}) Set(type, "b1");
  EXPECT_EQ(After(), "CDS a1 b1");
  EXPECT_EQ(Ask(kEndpoint, {"a", "b"}), "EDS b1");
  EXPECT_EQ(Ask(kEndpoint, {}), "");  // no wildcard, once names were used
  EXPECT_EQ(Ask(kEndpoint, {"a"}), "EDS a1");
  Ask(kCluster);
  resources[kCluster].erase("a");
  EXPECT_EQ(After(), "");
  EXPECT_EQ(After(Peer::kLingerMin), "CDS b1");
}

TEST_F(Sotw, ARejectedListenerIsLeftOutOfLaterResponses) {
  Start();
  Set(kListener, "l2");
  Set(kListener, "public_listener1");
  EXPECT_EQ(After(), "LDS l2 public_listener1");
  EXPECT_EQ(Nack(kListener), "LDS l1 public_listener1");
  EXPECT_EQ(Ask(kListener), "LDS l2 public_listener1");
  EXPECT_EQ(Nack(kListener), "");
  Set(kListener, "public_listener2");
  EXPECT_EQ(After(), "LDS l1 public_listener2");
}

TEST_F(Sotw, AReconnectedClientLosesNothing) {
  Set(kListener, "a1");
  Set(kListener, "b1");
  EXPECT_EQ(Ask(kListener), "LDS a1 b1");
  EXPECT_EQ(Nack(kListener), "");
  EXPECT_EQ(Ask(kCluster, {"late"}), "");
  Set(kCluster, "late1");
  EXPECT_EQ(After(1s), "CDS late1");
}

}  // namespace
}  // namespace konsul::xds
