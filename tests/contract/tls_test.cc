// Who is admitted on the server port, with OpenSSL and with the simulator's TLS.
#include "sim/tls.h"

#include <memory>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "net/rpc/rpc_server.h"
#include "net/rpc/rpc_transport.h"
#include "net/rpc/tunnel.h"
#include "net/tls/authority.h"
#include "net/tls/node.h"
#include "tests/support/net/http/memory_stream.h"
#include "tests/support/net/rpc/fake_handler.h"

namespace konsul::rpc {
namespace {

using ::testing::HasSubstr;
using Policy = env::NodeTls::RpcPolicy;

constexpr char kServer[] = "server.dc1.consul", kClient[] = "client.dc1.consul";
const Policy kStrict{
    .verify_incoming = true, .verify_outgoing = true, .verify_server_hostname = true};

class TlsContract : public ::testing::TestWithParam<bool> {
 protected:
  TlsContract() {
    nodes.push_back(Make({}));
    ca = nodes[0]->CreateAuthority("ca", 1000h).value();
    other_ca = nodes[0]->CreateAuthority("other", 1000h).value();
  }
  ~TlsContract() override {
    if (listener != nullptr) listener->Close();
    world.RunFor(1s);
  }

  std::unique_ptr<env::NodeTls> Make(const Policy& policy) {
    if (!GetParam()) return std::make_unique<sim::Tls>(world.clock, ca.certificate, policy);
    auto node = std::make_unique<tls::Node>(world.clock, world.scheduler, world.logger);
    const tls::NodeSettings settings{.rpc = {.verify_incoming = policy.verify_incoming},
                                     .verify_outgoing = policy.verify_outgoing,
                                     .verify_server_hostname = policy.verify_server_hostname};
    EXPECT_TRUE(node->Use({settings, {ca.certificate, "", ""}, {}}).ok());
    return node;
  }

  // Of a node that trusts `ca` and has a certificate for `name`, if that is not empty.
  Options With(const Policy& policy, const std::string& name, const env::KeyPair& issuer,
               Duration lifetime = 100h) {
    env::NodeTls& node = *nodes.emplace_back(Make(policy));
    if (!name.empty()) {
      env::KeyPair pair = node.CreateRequest().value();
      pair.certificate = node.Sign(issuer, pair.certificate, {name, {name}, {}, lifetime}).value();
      EXPECT_TRUE(node.UseCertificate(pair).ok());
    }
    Options options;
    options.tls = &node;
    options.server_name = kServer;
    return options;
  }

  void Serve(Options options) {
    options.is_server = true;
    server = std::make_unique<RpcServer>(world.env, handler, [](NodeId) {}, options);
    server->ServeAgents(10, [](const server::Introduction&, env::Stream&) {
      return absl::UnavailableError("done");
    });
    listener = world.network.Listen(AddressOf(1)).value();
    world.group.Spawn("serve", [&] { server->Serve(*listener).IgnoreError(); });
  }

  std::string AsAgent(const Options& options) {
    absl::Status status;
    world.OnFiber([&] {
      status = OpenTunnel(world.env, AddressOf(1), {NodeId(77), "a", "dc1"}, options).status();
    });
    return status.ToString();
  }

  std::string AsServer(const Options& options) {
    FakeHandler member(world.scheduler, 2);
    Dialer dialer(world.env, member, options);
    absl::Status status;
    world.OnFiber([&] {
      status = dialer.Introduce(AddressOf(1), Purpose::kIntroduction, NodeId(1), Instant::Never())
                   .status();
    });
    return status.ToString();
  }

  http::MemoryWorld world;
  env::KeyPair ca, other_ca;
  std::vector<std::unique_ptr<env::NodeTls>> nodes;
  FakeHandler handler{world.scheduler, 1};
  std::unique_ptr<RpcServer> server;
  std::unique_ptr<env::Listener> listener;
};

TEST_P(TlsContract, OnlyAServersCertificateGivesServerRights) {
  Serve(With(kStrict, kServer, ca));
  EXPECT_EQ(AsAgent(With(kStrict, kClient, ca)), "OK");
  for (const char* name : {kClient, "server.dc2.consul", "web.example"}) {
    EXPECT_THAT(AsServer(With(kStrict, name, ca)), HasSubstr(name));
  }
  EXPECT_EQ(handler.introductions, 0);
  EXPECT_EQ(AsServer(With(kStrict, kServer, ca)), "OK");
}

TEST_P(TlsContract, AgentsAreNoServersEvenWithoutVerifyServerHostname) {
  Serve(With({.verify_incoming = true}, "any.example", ca));
  EXPECT_THAT(AsServer(With({}, kClient, ca)), HasSubstr(kClient));
  EXPECT_EQ(AsServer(With({}, "other.example", ca)), "OK");
}

TEST_P(TlsContract, AnAgentCannotPoseAsAServerToOtherAgents) {
  Serve(With(kStrict, kClient, ca));
  EXPECT_THAT(AsAgent(With(kStrict, kClient, ca)), HasSubstr("a server's must be for"));
}

TEST_P(TlsContract, VerifyIncomingRefusesMissingForeignAndExpiredCertificates) {
  Serve(With(kStrict, kServer, ca));
  EXPECT_THAT(AsAgent(Options()), HasSubstr("does not use TLS"));
  EXPECT_THAT(AsAgent(With(kStrict, "", ca)), HasSubstr("shows no certificate"));
  EXPECT_NE(AsAgent(With(kStrict, kClient, other_ca)), "OK");
  const Options brief = With(kStrict, kClient, ca, 10s);
  EXPECT_EQ(AsAgent(brief), "OK");
  world.RunFor(12s);
  EXPECT_NE(AsAgent(brief), "OK");
}

TEST_P(TlsContract, TheAgentAuthorityIsTrustedOnlyForAgents) {
  const Options options = With(kStrict, kServer, ca);
  Serve(options);
  ASSERT_TRUE(options.tls->TrustForAgents(other_ca.certificate).ok());
  EXPECT_EQ(AsAgent(With(kStrict, kClient, other_ca)), "OK");
  EXPECT_THAT(AsServer(With(kStrict, kServer, other_ca)), HasSubstr("a server's must be for"));
}

TEST_P(TlsContract, FallsBackToPlaintextOnlyWithoutVerifyOutgoing) {
  Serve(Options());
  EXPECT_EQ(AsAgent(With({}, kClient, ca)), "OK");
  EXPECT_THAT(AsAgent(With({.verify_outgoing = true}, kClient, ca)), HasSubstr("TLS"));
}

INSTANTIATE_TEST_SUITE_P(Tls, TlsContract, ::testing::Bool(),
                         [](const auto& each) { return each.param ? "OpenSsl" : "Simulated"; });

}  // namespace
}  // namespace konsul::rpc
