// The load generators of `make bench ARGS=edge`.
#include <iostream>

#include "cmd/edge/node.h"
#include "core/base/status.h"
#include "net/reactor/real_world.h"
#include "tests/bench/bench_world.h"
#include "tests/bench/command.h"

namespace konsul::bench {
namespace {

using mqtt::Packet;
using mqtt::Type;

// Sends what `react` appends for each packet, until it is cancelled or the connection fails.
absl::Status Converse(const env::Env& env, const env::Endpoint& broker, const Packet& connect,
                      absl::FunctionRef<void(const Packet&, std::string&)> react) {
  KONSUL_ASSIGN_OR_RETURN(const auto stream, env.network.Dial(broker, env.After(10s)));
  std::string input, output, buffer(64 << 10, '\0');
  for (mqtt::Encode(connect, mqtt::kV311, output);;) {
    if (!output.empty()) KONSUL_RETURN_IF_ERROR(stream->Write(output, Instant::Never()));
    output.clear();
    KONSUL_ASSIGN_OR_RETURN(const size_t size,
                            stream->Read(absl::MakeSpan(buffer), Instant::Never()));
    if (size == 0) return absl::UnavailableError("the broker has closed a connection");
    absl::string_view rest = input.append(buffer, 0, size);
    for (Packet packet; mqtt::Decode(rest, mqtt::kV311, SIZE_MAX, packet) == mqtt::kSuccess;
         packet = {}) {
      react(packet, output);
    }
    input.erase(0, input.size() - rest.size());
  }
}

absl::StatusOr<int> RunMqtt(const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const env::Endpoint broker,
                          env::Endpoint::Parse(parsed.Get("addr", "127.0.0.1:1883")));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t publishers, Number(parsed, "publishers", 100, 1, 5000));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t window, Number(parsed, "window", 1, 1, 1000));
  constexpr Duration kTime = 5s;
  uint64_t acknowledged = 0, delivered = 0;
  KONSUL_RETURN_IF_ERROR(RunInterruptibly([&](const env::Env& env) {
    absl::Status status;
    fiber::Group clients(env.scheduler);
    clients.Spawn("subscriber", [&] {
      status.Update(Converse(
          env, broker, {.type = Type::kConnect, .client_id = "bench"},
          [&](const Packet& packet, std::string& out) {
            if (packet.type == Type::kConnack)
              mqtt::Encode({.type = Type::kSubscribe, .id = 1, .filters = {{"bench/#", 1}}},
                           mqtt::kV311, out);
            if (packet.type == Type::kPublish)
              mqtt::Encode({Type::kPuback, packet.id}, mqtt::kV311, out);
            delivered += packet.type == Type::kPublish;
          }));
    });
    KONSUL_RETURN_IF_ERROR(env.Sleep(500ms));
    for (uint64_t i = 0; i < publishers; ++i) {
      clients.Spawn("publisher", [&, i] {
        Packet message{.type = Type::kPublish,
                       .topic = absl::StrCat("bench/", i),
                       .payload = std::string(100, 'x'),
                       .qos = 1};
        status.Update(Converse(env, broker, {.type = Type::kConnect, .clean = true},
                               [&](const Packet& packet, std::string& out) {
                                 acknowledged += packet.type == Type::kPuback;
                                 for (uint64_t left = packet.type == Type::kConnack ? window : 1;
                                      left > 0; --left) {
                                   message.id = message.id % UINT16_MAX + 1;
                                   mqtt::Encode(message, mqtt::kV311, out);
                                 }
                               }));
      });
    }
    KONSUL_RETURN_IF_ERROR(env.Sleep(kTime));
    return absl::Status(status);
  }));
  std::cout << absl::StrCat("{\"acknowledged\": ", acknowledged / (kTime / 1s),
                            ", \"delivered\": ", delivered / (kTime / 1s), "}\n");
  return kExitOk;
}

absl::StatusOr<int> RunEdgeNodes(const flags::Parsed& parsed) {
  std::vector<edge::Options> nodes;
  for (std::string line; std::getline(std::cin, line);) {
    KONSUL_ASSIGN_OR_RETURN(const auto token, edge::EnrollmentToken::Parse(line));
    nodes.push_back({.token = token,
                     .http = env::Endpoint{parsed.Get("host", "127.0.0.1"),
                                           static_cast<uint16_t>(20'000 + nodes.size())},
                     .segment_bytes = 128 << 10});
  }
  reactor::RealWorld world;
  absl::Status status;
  world.Run([&] {
    fiber::Group fibers(world.scheduler());
    for (const edge::Options& options : nodes)
      fibers.Spawn("edge", [&, env = world.MakeMemoryEnv(NullLogger())] {
        status.Update(edge::RunNode(env, options));
      });
    world.NextSignal().IgnoreError();
  });
  KONSUL_RETURN_IF_ERROR(status);
  return kExitOk;
}

}  // namespace

Command MqttCommand() {
  return {"mqtt",
          "QoS 1 messages per second through an MQTT broker.\n\nPublishers send 100 bytes to one "
          "persistent subscriber for 5 s. Use an empty broker.",
          {{"addr", flags::Kind::kString, "ADDR", "The broker. Default 127.0.0.1:1883."},
           {"publishers", flags::Kind::kString, "N", "Default 100."},
           {"window", flags::Kind::kString, "N", "Unacknowledged messages of each. Default 1."}},
          &RunMqtt};
}

Command EdgeCommand() {
  return {"edge",
          "Runs an edge node in memory for each token on standard input, until a signal.",
          {{"host", flags::Kind::kString, "IP", "Where they serve HTTP, from port 20000 on."}},
          &RunEdgeNodes};
}

}  // namespace konsul::bench
