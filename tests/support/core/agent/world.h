// An agent with a disk, a catalog and programs to look at, on time that moves when the test says
// so.
#ifndef KONSUL_TESTS_SUPPORT_CORE_AGENT_WORLD_H_
#define KONSUL_TESTS_SUPPORT_CORE_AGENT_WORLD_H_

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/agent/agent.h"
#include "core/catalog/alive.h"
#include "gtest/gtest.h"
#include "sim/programs.h"
#include "tests/support/net/http/memory_stream.h"
#include "tests/support/storage/wal/memory_disk.h"

namespace konsul::agent {

class TwoClocks final : public env::Clock {
 public:
  Instant Now() const override { return now; }
  WallTime WallNow() const override { return wall; }
  Instant now{1'000'000'000};
  WallTime wall{};
};

// A catalog with one node, "n1".
class FakeCatalog final : public Catalog {
 public:
  explicit FakeCatalog(fiber::Scheduler& scheduler) : scheduler_(scheduler) {}

  absl::StatusOr<NodeRows> Read(const std::string&, const Token&, Instant) override {
    if (absl::Status status = scheduler_.Yield(); !status.ok()) return status;
    if (!failure.ok()) return failure;
    NodeRows rows{.nodes = {node}};
    for (const auto& [id, service] : services) rows.services.push_back(service);
    for (const auto& [id, check] : checks) rows.checks.push_back(check);
    return rows;
  }
  absl::Status Write(const catalog::Register& command, const Token&, Instant) override {
    if (absl::Status status = Begin(); !status.ok()) return status;
    if (!command.skip_node) node = command.node;
    for (const catalog::Service& service : command.services) services[service.id] = service;
    for (const catalog::Check& check : command.checks) checks[check.id] = check;
    return absl::OkStatus();
  }
  absl::Status Write(const catalog::Deregister& command, const Token&, Instant) override {
    if (absl::Status status = Begin(); !status.ok()) return status;
    checks.erase(command.check);
    if (services.erase(command.service) == 0) return absl::OkStatus();
    std::erase_if(checks,
                  [&](const auto& each) { return each.second.service_id == command.service; });
    return absl::OkStatus();
  }

  std::string restored() const override { return restore; }

  // "web web:passing", each service and each check with its status.
  std::string Show() const {
    std::string text;
    for (const auto& [id, service] : services) absl::StrAppend(&text, text.empty() ? "" : " ", id);
    for (const auto& [id, check] : checks) {
      absl::StrAppend(&text, text.empty() ? "" : " ", id, ":", check.status);
    }
    return text;
  }

  std::map<std::string, catalog::Service> services;
  std::map<std::string, catalog::Check> checks;
  catalog::Node node{
      .name = "n1", .address = "10.0.0.1", .tagged_addresses = catalog::AddressesOf("10.0.0.1")};
  absl::Status failure;              // of all calls
  fiber::WaitList* stall = nullptr;  // the next write waits in it
  std::function<void()> before_write = [] {};
  std::string restore;  // the last one
  int writes = 0;

 private:
  absl::Status Begin() {
    if (stall != nullptr) (void)std::exchange(stall, nullptr)->Wait(Instant::Never());
    if (absl::Status status = scheduler_.Yield(); !status.ok()) return status;
    before_write();
    if (failure.ok()) ++writes;
    return failure;
  }
  fiber::Scheduler& scheduler_;
};

// Writes down whom connections are made with: "web.example/h2", with "/any" when anybody will do.
class FakeTls final : public env::Tls {
 public:
  std::unique_ptr<env::Network> OverWith(env::Network& network, Peer peer, std::string) override {
    return Over(network, std::move(peer));
  }
  explicit FakeTls(fiber::Scheduler& scheduler) : scheduler_(scheduler) {}
  std::unique_ptr<env::Network> Over(env::Network&, Peer peer) override {
    peers.push_back(absl::StrCat(peer.name, "/", peer.protocol, peer.anybody ? "/any" : ""));
    return std::make_unique<http::MemoryNetwork>(scheduler_);
  }
  std::vector<std::string> peers;

 private:
  fiber::Scheduler& scheduler_;
};

class AgentTest : public ::testing::Test {
 protected:
  AgentTest() { Start(); }
  ~AgentTest() override { Stop(); }

  // With what the disk holds.
  void Start() {
    agent_ = std::make_unique<Agent>(
        env::Env{clock_, network_, *disk_, env::Random(7), secrets_, scheduler_, logger_},
        Self{.node = "n1",
             .id = "id of n1",
             .meta = meta_,
             .wan = wan_,
             .name_is_taken = [this] { return name_is_taken_; }},
        catalog_,
        Means{
            .fetch = [this](env::Network&, const env::Endpoint&, const http::Request&, size_t,
                            Instant deadline) { return fetch_(deadline); },
            .grpc = [this](env::Network&, const env::Endpoint&, const std::string&,
                           absl::string_view service,
                           Instant) { return grpc_[std::string(service)]; },
            .h2ping = [](env::Network&, const env::Endpoint&, Instant) { return absl::OkStatus(); },
            .programs = scripts_ ? &programs_ : nullptr,
            .programs_of_clients = scripts_,
            .http = {"127.0.0.1", 8500},
            .tls = &tls_});
    group_ = std::make_unique<fiber::Group>(scheduler_);
    group_->Spawn("agent", [this] {
      const absl::Status loaded = agent_->Load(&definitions_);
      EXPECT_TRUE(loaded.ok()) << loaded;
      agent_->Run();
    });
    Pass(Duration::zero());
  }
  void Stop() {
    if (group_ == nullptr) return;
    group_->Cancel();
    Pass(Duration::zero());
    group_.reset();
    agent_.reset();
  }

  void Pass(Duration time) {
    const Instant end = clock_.now + time;
    scheduler_.Run(clock_.now);
    while (scheduler_.NextDeadline() <= end) {
      clock_.now = std::max(clock_.now, scheduler_.NextDeadline());
      scheduler_.Run(clock_.now);
    }
    clock_.now = end;
  }
  // What `call` returns; "" when it is OK.
  std::string Do(std::function<absl::Status()> call) {
    std::string result = "does not return";
    fiber::Group request(scheduler_);
    request.Spawn("request", [&] { result = std::string(call().message()); });
    Pass(Duration::zero());
    return result;
  }
  std::string Register(absl::string_view json, bool replace_checks = false) {
    return Do([&]() -> absl::Status {
      absl::StatusOr<Registration> read = ReadService(json, "n1");
      return read.ok() ? agent_->RegisterService(*std::move(read), replace_checks) : read.status();
    });
  }
  std::string Hear(absl::string_view check, absl::string_view status, std::string output = "") {
    return Do([&] { return agent_->Hear(check, status, std::move(output)); });
  }

  record::Texts meta_;  // that the agent says of its node
  std::string wan_;     // likewise
  bool name_is_taken_ = false;
  fiber::StackPool stacks_;
  fiber::Scheduler scheduler_{stacks_};
  TwoClocks clock_;
  env::SeededSecrets secrets_{env::Random(7)};
  http::CapturingLogger logger_;
  http::MemoryNetwork network_{scheduler_};
  std::unique_ptr<wal::MemoryDisk> disk_ = std::make_unique<wal::MemoryDisk>(&scheduler_);
  FakeCatalog catalog_{scheduler_};
  // What looks by HTTP find.
  std::function<absl::StatusOr<http::Response>(Instant deadline)> fetch_ = [](Instant) {
    return http::Response::Text(200, "fine");
  };
  std::map<std::string, absl::Status> grpc_;  // what services answer; OK unless it is here
  sim::Programs programs_{clock_, scheduler_};
  FakeTls tls_{scheduler_};
  bool scripts_ = true;      // from the next Start on
  Definitions definitions_;  // of the configuration, likewise
  std::unique_ptr<Agent> agent_;
  std::unique_ptr<fiber::Group> group_;
};

}  // namespace konsul::agent

#endif  // KONSUL_TESTS_SUPPORT_CORE_AGENT_WORLD_H_
