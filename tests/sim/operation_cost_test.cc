// Upper bounds on what one request costs three simulated servers: stream writes, disk syncs and
// heap allocations. The simulation is deterministic, so the counts do not depend on the machine's
// load.
#include <unistd.h>

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <memory>
#include <new>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "core/env/env.h"
#include "gtest/gtest.h"
#include "net/http/client.h"
#include "sim/world.h"

namespace konsul {
namespace {

// Per request, summed over the servers. Messages include the response and Raft's heartbeats.
struct Cost {
  double messages, syncs, allocations;
};

struct Case {
  const char* name;
  const char* method;
  const char* target;
  size_t clients;
  Cost bound;
};
void PrintTo(const Case& each, std::ostream* out) { *out << each.name; }

// About 15% above the measured costs, which every run prints. Lower them when a cost falls.
constexpr Case kCases[] = {
    {"Put1", "PUT", "/v1/kv/key", 1, {6.0, 3.4, 126}},
    {"Put64", "PUT", "/v1/kv/key", 64, {1.3, 0.11, 46.5}},
    {"Get1", "GET", "/v1/kv/key", 1, {1.2, 0, 12}},
    {"Get64", "GET", "/v1/kv/key", 64, {1.16, 0, 11.5}},
    {"ConsistentGet1", "GET", "/v1/kv/key?consistent", 1, {5.85, 0, 34.5}},
    {"ConsistentGet64", "GET", "/v1/kv/key?consistent", 64, {1.35, 0, 12.5}},
    {"Health1", "GET", "/v1/health/service/web?passing", 1, {1.2, 0, 15.5}},
    {"Health64", "GET", "/v1/health/service/web?passing", 64, {1.16, 0, 15}},
};
constexpr size_t kServers = 3, kRequests = 1280, kValueBytes = 256, kInstances = 10;

// Global, because operator new has no other way to reach it.
struct Counters {
  uint64_t messages = 0, allocations = 0;
  std::array<const fiber::Scheduler*, kServers> servers = {};
  const fiber::Fiber* in_network = nullptr;

  // Counts allocations of the servers' fibers, except those of the simulated network. The simulated
  // disk adds a few for each of its operations.
  void OnAllocation() {
    for (const fiber::Scheduler* server : servers) {
      const fiber::Fiber* running = server == nullptr ? nullptr : server->current();
      if (running != nullptr && running != in_network) ++allocations;
    }
  }
};
constinit Counters counters;

class CountedStream final : public env::Stream {
 public:
  CountedStream(std::unique_ptr<env::Stream> stream, const fiber::Scheduler& scheduler)
      : stream_(std::move(stream)), scheduler_(scheduler) {}

  absl::StatusOr<size_t> Read(absl::Span<char> buffer, Instant deadline) override {
    return stream_->Read(buffer, deadline);
  }
  absl::Status Write(absl::string_view data, Instant deadline) override {
    ++counters.messages;
    counters.in_network = scheduler_.current();
    absl::Status status = stream_->Write(data, deadline);
    counters.in_network = nullptr;
    return status;
  }
  void WakeWhenReadable(fiber::Continuation& continuation) override {
    stream_->WakeWhenReadable(continuation);
  }
  void CloseWrite() override { stream_->CloseWrite(); }
  void Close() override { stream_->Close(); }
  const env::Endpoint& local() const override { return stream_->local(); }
  const env::Endpoint& peer() const override { return stream_->peer(); }

 private:
  const std::unique_ptr<env::Stream> stream_;
  const fiber::Scheduler& scheduler_;
};

class CountedListener final : public env::Listener {
 public:
  CountedListener(std::unique_ptr<env::Listener> listener, const fiber::Scheduler& scheduler)
      : listener_(std::move(listener)), scheduler_(scheduler) {}

  absl::StatusOr<std::unique_ptr<env::Stream>> Accept(Instant deadline) override {
    KONSUL_ASSIGN_OR_RETURN(auto stream, listener_->Accept(deadline));
    return std::make_unique<CountedStream>(std::move(stream), scheduler_);
  }
  void Close() override { listener_->Close(); }
  const env::Endpoint& local() const override { return listener_->local(); }

 private:
  const std::unique_ptr<env::Listener> listener_;
  const fiber::Scheduler& scheduler_;
};

class CountedNetwork final : public env::Network {
 public:
  explicit CountedNetwork(const env::Env& env) : env_(env) {}

  absl::StatusOr<std::unique_ptr<env::Stream>> Dial(const env::Endpoint& to,
                                                    Instant deadline) override {
    KONSUL_ASSIGN_OR_RETURN(auto stream, env_.network.Dial(to, deadline));
    return std::make_unique<CountedStream>(std::move(stream), env_.scheduler);
  }
  absl::StatusOr<std::unique_ptr<env::Listener>> Listen(const env::Endpoint& at) override {
    KONSUL_ASSIGN_OR_RETURN(auto listener, env_.network.Listen(at));
    return std::make_unique<CountedListener>(std::move(listener), env_.scheduler);
  }
  absl::StatusOr<std::unique_ptr<env::DatagramSocket>> Bind(const env::Endpoint& at) override {
    return env_.network.Bind(at);
  }

 private:
  const env::Env env_;
};

std::string AddressOf(size_t server) { return absl::StrCat("10.0.0.", server + 1); }

class OperationCost : public ::testing::TestWithParam<Case> {
 protected:
  OperationCost() {
    std::filesystem::create_directories(tables_);
    for (size_t i = 0; i < kServers; ++i) {
      servers_.push_back(&world_->AddHost(AddressOf(i)));
      servers_.back()->Start([this, i](const env::Env& env) { RunServer(env, i); });
    }
  }
  ~OperationCost() override {
    counters = {};
    world_.reset();
    std::filesystem::remove_all(tables_);
  }

  void RunServer(const env::Env& env, size_t number) const {
    node::Options options;
    options.name = absl::StrCat("n", number);
    options.server_address = {AddressOf(number), 8300};
    options.http = {{AddressOf(number), 8500}};
    options.bootstrap_expect = kServers;
    for (size_t i = 0; i < kServers; ++i) options.retry_join.push_back({AddressOf(i), 8300});
    options.tables_path = tables_ / options.name;
    options.tables_in_memory = true;
    CountedNetwork network(env);
    counters.servers[number] = &env.scheduler;
    const absl::Status status = node::Run(
        {env.clock, network, env.disk, env.random, env.secrets, env.scheduler, env.logger},
        options);
    counters.servers[number] = nullptr;
    EXPECT_TRUE(status.ok()) << status;
  }

  static std::string Send(const env::Env& env, http::Client& client, const char* method,
                          const std::string& target, const std::string& body = "") {
    const auto response = client.Do(http::Request::Make(method, target, body), env.After(5s));
    EXPECT_TRUE(response.ok() && response->status == 200) << target << ": " << response.status();
    return response.ok() ? response->body : "";
  }

  // Stores the key and the instances, and returns the leader's HTTP address.
  static env::Endpoint Prepare(const env::Env& env) {
    http::Client client(env, {AddressOf(0), 8500});
    Send(env, client, "PUT", "/v1/kv/key", std::string(kValueBytes, 'v'));
    for (size_t i = 0; i < kInstances; ++i) {
      Send(
          env, client, "PUT", "/v1/catalog/register",
          absl::StrCat(R"({"Node":"a)", i, R"(","Address":"10.1.0.1","Service":{"Service":"web"},)",
                       R"("Check":{"Name":"up","ServiceID":"web","Status":"passing"}})"));
    }
    const std::string leader = Send(env, client, "GET", "/v1/status/leader");
    return {leader.substr(1, leader.find(':') - 1), 8500};
  }

  Cost Total() const {
    uint64_t syncs = 0;
    for (sim::Host* server : servers_) syncs += server->disk().counters().syncs;
    return {static_cast<double>(counters.messages), static_cast<double>(syncs),
            static_cast<double>(counters.allocations)};
  }

  // Each client sends one request at a time on its own connection. The first round is a warm-up.
  Cost Measure(const env::Env& env, const Case& each) const {
    const env::Endpoint leader = Prepare(env);
    std::vector<std::unique_ptr<http::Client>> clients(each.clients);
    for (auto& client : clients) client = std::make_unique<http::Client>(env, leader);
    const bool writes = absl::StartsWith(each.method, "PUT");
    size_t sent = 0;
    const auto round = [&] {
      fiber::Group group(env.scheduler);
      for (const auto& client : clients) {
        group.Spawn("client", [&, connection = client.get()] {
          for (size_t i = 0; i < kRequests / each.clients && !HasFailure(); ++i) {
            const std::string value = writes ? absl::StrFormat("%0*d", kValueBytes, ++sent) : "";
            Send(env, *connection, each.method, each.target, value);
          }
        });
      }
      group.Join();
    };
    round();
    const Cost before = Total();
    round();
    const Cost after = Total();
    return {(after.messages - before.messages) / kRequests,
            (after.syncs - before.syncs) / kRequests,
            (after.allocations - before.allocations) / kRequests};
  }

  const std::filesystem::path tables_ =
      std::filesystem::temp_directory_path() / absl::StrCat("konsul-cost-test-", getpid());
  std::unique_ptr<sim::World> world_ = std::make_unique<sim::World>(1);
  std::vector<sim::Host*> servers_;
};

}  // namespace
}  // namespace konsul

// Sanitizers replace operator new themselves, so their builds bound only messages and syncs.
#ifndef KONSUL_SANITIZED
void* operator new(size_t size) {
  konsul::counters.OnAllocation();
  void* memory = std::malloc(size == 0 ? 1 : size);
  if (memory == nullptr) throw std::bad_alloc();
  return memory;
}
void operator delete(void* memory) noexcept { std::free(memory); }
void operator delete(void* memory, size_t /*size*/) noexcept { std::free(memory); }
#endif

namespace konsul {
namespace {

TEST_P(OperationCost, StaysWithinItsBounds) {
  const Case& each = GetParam();
  world_->RunFor(5s);
  Cost cost = {};
  sim::Host& client = world_->AddHost("10.0.1.1");
  client.Start([&](const env::Env& env) { cost = Measure(env, each); });
  ASSERT_TRUE(world_->RunUntilTrue([&] { return !client.running(); }, 120s));
  absl::PrintF("%s: measured {%.3f, %.3f, %.1f}\n", each.name, cost.messages, cost.syncs,
               cost.allocations);
  EXPECT_LE(cost.messages, each.bound.messages);
  EXPECT_LE(cost.syncs, each.bound.syncs);
  // A counter that is no longer connected must not pass.
  EXPECT_GE(cost.messages, 1);
  EXPECT_EQ(cost.syncs > 0, each.bound.syncs > 0);
#ifndef KONSUL_SANITIZED
  EXPECT_LE(cost.allocations, each.bound.allocations);
  EXPECT_GT(cost.allocations, 0);
#endif
}

INSTANTIATE_TEST_SUITE_P(Requests, OperationCost, ::testing::ValuesIn(kCases),
                         [](const auto& info) { return std::string(info.param.name); });

}  // namespace
}  // namespace konsul
