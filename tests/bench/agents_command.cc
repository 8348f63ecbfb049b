// konsul-bench agents: many lightweight client agents in one process, for tests/bench/fleet.py.
#include <cstddef>
#include <cstdint>
#include <iostream>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "core/base/status.h"
#include "net/forward/server_link.h"
#include "net/gossip/codec.h"
#include "net/gossip/link.h"
#include "net/reactor/network.h"
#include "net/reactor/real_world.h"
#include "net/tls/node.h"
#include "tests/bench/command.h"

namespace konsul::bench {
namespace {

struct Fleet {
  std::vector<env::Endpoint> servers;
  uint64_t agents = 0, members = 0, failed = 0;
  rpc::Options rpc = {.server_name = "server.dc1.consul", .is_server = false};
  size_t connected = 0, connections = 0;
};

// The members have the names and IDs of dataset.py's nodes, and share one address.
absl::Status AnnounceMembers(const env::Env& env, const Fleet& fleet,
                             const env::Endpoint& address) {
  std::vector<gossip::News> all;
  for (uint64_t i = 0; i < fleet.members; ++i) {
    const auto profile = std::make_shared<gossip::Profile>(gossip::Profile{
        .name = absl::StrCat("node-", i),
        .id =
            absl::StrFormat("%08x-0000-4000-8000-%012x", static_cast<uint32_t>(i * 2654435761), i),
        .address = address,
        .datacenter = "dc1",
        .role = gossip::kClientRole,
        .tags = {{"build", "0.1.0"}, {"padding", std::string(16, '0')}}});
    all.push_back(
        {.name = profile->name, .holder = gossip::HolderOf(profile->id), .profile = profile});
    if (i < fleet.failed) all.back().state = gossip::State::kFailed;
  }
  gossip::Keyring keyring({}, env.random.Fork("nonces"));
  for (const env::Endpoint& server : fleet.servers) {
    KONSUL_ASSIGN_OR_RETURN(auto stream, env.network.Dial({server.host, 8301}, env.After(10s)));
    gossip::Link link(std::move(stream), keyring, env.After(1min));
    KONSUL_RETURN_IF_ERROR(link.SendMarks({}));
    KONSUL_RETURN_IF_ERROR(link.ReceiveMarks(SIZE_MAX).status());
    KONSUL_RETURN_IF_ERROR(link.SendState(all));
    KONSUL_RETURN_IF_ERROR(link.ReceiveState(SIZE_MAX).status());
    link.Finish();
  }
  return absl::OkStatus();
}

void AcknowledgeProbes(const env::Env& env, env::DatagramSocket& socket) {
  gossip::Keyring keyring({}, env.random.Fork("nonces"));
  for (absl::StatusOr<env::Datagram> got; (got = socket.Receive(Instant::Never())).ok();) {
    const auto packet = gossip::Decode(keyring.Open(got->data).value_or(""));
    if (const auto* ping = packet.ok() ? std::get_if<gossip::Ping>(&packet->body) : nullptr) {
      socket.Send(got->from, keyring.Seal(Encode(gossip::Packet{gossip::Ack{ping->seq}, {}})))
          .IgnoreError();
    }
  }
}

// The real link of an agent, from a loopback address of its own.
void RunLightAgent(reactor::Reactor& reactor, const env::Env& base, Fleet& fleet, uint64_t number) {
  const std::string name = absl::StrCat("node-", number);
  reactor::RealNetwork network(reactor, absl::StrCat("127.", 1 + (number >> 16), ".",
                                                     (number >> 8) & 255, ".", number & 255));
  env::Random random = base.random.Fork(name);
  const env::Env env{base.clock,   network,        base.disk,  random,
                     base.secrets, base.scheduler, base.logger};
  forward::ServerLink link(env,
                           {.agent = {NodeId(number + 1), name, "dc1", 8301},
                            .rpc = fleet.rpc,
                            .members = [&] { return fleet.members; }},
                           [&] { return fleet.servers; });
  fiber::Group fibers(env.scheduler);
  fibers.Spawn("link", [&] { link.Run(); });
  const auto watch =
      http::Request::Make("GET", "/v1/health/service/web?stale&wait=10m&index=999999999");
  while (link.current() != nullptr || link.linked().Wait().ok()) {
    const auto connection = link.current();
    if (connection == nullptr) continue;
    ++fleet.connected;
    ++fleet.connections;
    const auto response = connection->client.Do(watch, 1 << 20, Instant::Never());
    --fleet.connected;
    if (response.ok()) std::cerr << name << "'s query ended with " << response->status << "\n";
    if (!env.Sleep(response.ok() ? 1000ms : 1ms).ok()) return;
  }
}

absl::Status RunFleet(reactor::RealWorld& world, const env::Env& env, Fleet& fleet) {
  KONSUL_ASSIGN_OR_RETURN(const auto socket, env.network.Bind({"127.0.0.1", 0}));
  fiber::Group fibers(env.scheduler);
  fibers.Spawn("probes", [&] { AcknowledgeProbes(env, *socket); });
  KONSUL_RETURN_IF_ERROR(AnnounceMembers(env, fleet, socket->local()));
  fibers.Spawn("report", [&] {
    while (env.Sleep(100ms).ok())
      std::cout << fleet.connected << " " << fleet.connections << "\n" << std::flush;
  });
  fibers.Spawn("start", [&] {
    constexpr size_t kConnectingMax = 50;
    for (uint64_t next = 0; next < fleet.agents && env.Sleep(10ms).ok();) {
      for (; next < fleet.agents && next < fleet.connected + kConnectingMax; ++next) {
        fibers.Spawn("agent", [&, next] { RunLightAgent(world.reactor(), env, fleet, next); });
      }
    }
  });
  return world.NextSignal().status();
}

absl::StatusOr<int> RunAgents(const flags::Parsed& parsed) {
  Fleet fleet;
  KONSUL_ASSIGN_OR_RETURN(fleet.agents, Number(parsed, "agents", 1000, 0, 1'000'000));
  KONSUL_ASSIGN_OR_RETURN(fleet.members, Number(parsed, "members", 0, 0, 1'000'000));
  KONSUL_ASSIGN_OR_RETURN(fleet.failed, Number(parsed, "failed", 0, 0, fleet.members));
  for (const absl::string_view host : absl::StrSplit(parsed.Get("servers"), ',')) {
    if (!absl::StartsWith(host, "127."))
      return absl::InvalidArgumentError("-servers takes loopback addresses");
    fleet.servers.push_back({std::string(host), 8300});
  }
  reactor::RealWorld world({.io_threads = 1});
  KONSUL_ASSIGN_OR_RETURN(const env::Env env, world.MakeEnv("", NullLogger()));
  tls::Node tls(env.clock, env.scheduler, env.logger);
  if (parsed.Has("ca-file")) {
    const tls::NodeSettings settings = {.rpc = {.ca_file = parsed.Get("ca-file"),
                                                .cert_file = parsed.Get("cert-file"),
                                                .key_file = parsed.Get("key-file")},
                                        .verify_outgoing = true};
    KONSUL_ASSIGN_OR_RETURN(tls::Loaded loaded, tls::Loaded::From(settings, env.clock.WallNow()));
    KONSUL_RETURN_IF_ERROR(tls.Use(std::move(loaded)));
    fleet.rpc.tls = &tls;
  }
  absl::Status status;
  world.Run([&] { status = RunFleet(world, env, fleet); });
  KONSUL_RETURN_IF_ERROR(status);
  return kExitOk;
}

}  // namespace

Command AgentsCommand() {
  using flags::Kind;
  return {
      "agents",
      "Connect lightweight client agents to a test cluster on loopback.\n\n"
      "Each holds one blocking query. Ten times a second until it is interrupted, this prints how\n"
      "many are connected and how many connections were made. `make bench ARGS=agents` uses it.",
      {{"servers", Kind::kString, "IP,...",
        "Servers of dc1, with default ports and no gossip key."},
       {"agents", Kind::kString, "N", "Connections. Default: 1000."},
       {"members", Kind::kString, "N",
        "Gossip members to add, which only answer probes. Default: 0."},
       {"failed", Kind::kString, "N", "Members to report as failed. Default: 0."},
       {"ca-file", Kind::kString, "FILE", "Connect with TLS."},
       {"cert-file", Kind::kString, "FILE", "With -ca-file: the certificate of all agents."},
       {"key-file", Kind::kString, "FILE", "With -ca-file: its key."}},
      RunAgents};
}

}  // namespace konsul::bench
