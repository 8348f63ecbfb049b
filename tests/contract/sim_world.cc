// The contract suite over the simulator: three simulated machines, and one without power that
// answers nobody. It runs a second time through the fault injector, with every dialed stream in its
// delay lines.
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "gtest/gtest.h"
#include "net/faults/faulty_env.h"
#include "sim/world.h"
#include "tests/contract/contract_world.h"

namespace konsul::contract {
namespace {

// Injects a short delay in both directions for each peer that is dialed.
class DelayingNetwork final : public env::Network {
 public:
  explicit DelayingNetwork(faults::FaultyEnv& faulty) : faulty_(faulty) {}

  absl::StatusOr<std::unique_ptr<env::Stream>> Dial(const env::Endpoint& to,
                                                    Instant deadline) override {
    const absl::StatusOr<faults::Entry> fault =
        faulty_.Put(to.ToString(),
                    absl::StrCat(R"({"Kind":"network","Lease":"10m","Delay":"50us","Send":true,)",
                                 R"("Receive":true,"Peers":[")", to.ToString(), "\"]}"));
    // Some tests dial invalid addresses.
    EXPECT_TRUE(fault.ok() || absl::IsInvalidArgument(fault.status())) << fault.status();
    return faulty_.env().network.Dial(to, deadline);
  }
  absl::StatusOr<std::unique_ptr<env::Listener>> Listen(const env::Endpoint& at) override {
    return faulty_.env().network.Listen(at);
  }
  absl::StatusOr<std::unique_ptr<env::DatagramSocket>> Bind(const env::Endpoint& at) override {
    return faulty_.env().network.Bind(at);
  }

 private:
  faults::FaultyEnv& faulty_;
};

void RunDelayed(const Body& body, const env::Env& plain) {
  faults::FaultyEnv faulty(plain);
  DelayingNetwork network(faulty);
  env::Env env{faulty.env().clock, network,         faulty.env().disk, plain.random,
               plain.secrets,      plain.scheduler, plain.logger};
  body(env);
  plain.Sleep(1s).IgnoreError();  // the delay lines drain
}

class SimContractWorld final : public ContractWorld {
 public:
  explicit SimContractWorld(bool delayed) : delayed_(delayed) {
    for (size_t host = 0; host < kHosts; ++host) world_.AddHost(Address(host));
    world_.AddHost(kDarkAddress).PowerLoss();
  }

  std::string Address(size_t host) const override { return absl::StrCat("10.0.0.", host + 1); }

  std::optional<env::Endpoint> SilentEndpoint() override {
    return env::Endpoint{kDarkAddress, 8300};
  }

  void RunHosts(std::vector<Body> bodies, Duration limit) override {
    for (size_t host = 0; host < bodies.size(); ++host) {
      Machine(host).Start([this, &body = bodies[host]](env::Env env) {
        delayed_ ? RunDelayed(body, env) : body(env);
      });
    }
    const auto all_ended = [&] {
      for (size_t host = 0; host < bodies.size(); ++host) {
        if (Machine(host).running()) return false;
      }
      return true;
    };
    if (world_.RunUntilTrue(all_ended, limit)) return;
    for (size_t host = 0; host < bodies.size(); ++host) {
      ADD_FAILURE() << "host " << host << " still runs after " << ToMillis(limit)
                    << " ms: " << absl::StrJoin(Machine(host).FiberNames(), ", ");
      Machine(host).Kill();
    }
  }

  void RestartProcess(size_t host) override { Machine(host).Kill(); }

  void LimitSpace(size_t host, std::optional<uint64_t> bytes) override {
    Machine(host).disk().SetCapacity(bytes.value_or(sim::DiskOptions().capacity));
  }
  void FailNextSync(size_t host) override {
    Machine(host).disk().Arm({.ops = sim::kDiskSync, .times = 1});
  }

 private:
  static constexpr char kDarkAddress[] = "10.0.0.99";

  sim::Host& Machine(size_t host) { return world_.host(sim::HostId(host + 1)); }

  const bool delayed_;
  sim::World world_{1};
};

const WorldRegistration kRegistration("Sim",
                                      [] { return std::make_unique<SimContractWorld>(false); });
const WorldRegistration kDelayed("Delayed",
                                 [] { return std::make_unique<SimContractWorld>(true); });

}  // namespace
}  // namespace konsul::contract
