#include "chaos/real/stage.h"

#include <optional>

#include "core/fiber/scheduler.h"

namespace konsul::chaos::real {
namespace {

constexpr Duration kPollInterval = 5ms;
// No node or workload has this name.
constexpr const char* kControl = "";

}  // namespace

class RealStage::Machine final : public sim::ClientHost {
 public:
  Machine(const env::Env& env, std::string ip, std::shared_ptr<env::Network> network,
          env::Random random)
      : ip_(std::move(ip)),
        network_(std::move(network)),
        plain_{env.clock,   network_ ? *network_ : env.network,
               env.disk,    random,
               env.secrets, env.scheduler,
               env.logger} {}

  void Start(std::function<void(env::Env)> main) override {
    env::Env env = faults_.has_value() ? faults_->env() : plain_;
    env.random = env::Random(plain_.random.Next());
    process_.emplace(env.scheduler).Spawn("client", [env, main = std::move(main)] { main(env); });
  }
  void Kill() override { process_.reset(); }
  bool running() const override { return process_.has_value() && !process_->empty(); }
  const std::string& ip() const override { return ip_; }

  const env::Env& env() const { return plain_; }
  faults::FaultyEnv& faults() { return faults_.has_value() ? *faults_ : faults_.emplace(plain_); }

 private:
  const std::string ip_;
  const std::shared_ptr<env::Network> network_;
  env::Env plain_;
  std::optional<faults::FaultyEnv> faults_;
  std::optional<fiber::Group> process_;
};

RealStage::RealStage(const env::Env& env, Target& cluster, uint64_t seed)
    : env_(env), cluster_(cluster), seed_(seed), began_(env.clock.Now()) {
  AddHost(kControl, kControlAddress);
  for (const Member& member : cluster.members()) {
    if (member.role != Member::Role::kClient) continue;
    AddHost(member.name, member.http.host);
    FaultsOf(member);
  }
}

RealStage::~RealStage() = default;

bool RealStage::RunUntilTrue(absl::FunctionRef<bool()> holds, Duration limit) {
  const Instant deadline = env_.After(limit);
  while (!holds()) {
    if (env_.clock.Now() >= deadline) return false;
    if (!env_.scheduler.SleepUntil(std::min(deadline, env_.After(kPollInterval))).ok())
      return false;
  }
  return true;
}

sim::ClientHost& RealStage::AddHost(const std::string& name, const std::string& ip) {
  absl::StatusOr<std::shared_ptr<env::Network>> network = cluster_.AddMachine(ip);
  Fail(network.status());
  return *(machines_[name] =
               std::make_unique<Machine>(env_, ip, network.value_or(nullptr), Fork(ip)));
}

const env::Env& RealStage::control() const { return machines_.at(kControl)->env(); }

sim::ClientHost& RealStage::HostOf(const Member& client) { return *machines_.at(client.name); }

faults::FaultyEnv& RealStage::FaultsOf(const Member& client) {
  return machines_.at(client.name)->faults();
}

void RealStage::KillAll() {
  for (const auto& [name, machine] : machines_) machine->Kill();
}

}  // namespace konsul::chaos::real
