// A simulated machine that runs konsul-edge, with its own faults, and a client for its broker.
// The context outlives both.
#ifndef KONSUL_SIM_WORKLOADS_EDGE_MACHINE_H_
#define KONSUL_SIM_WORKLOADS_EDGE_MACHINE_H_

#include "cmd/edge/node.h"
#include "sim/host.h"
#include "sim/workloads/context.h"

namespace konsul::workloads {

// Not for fibers, except for the addresses and `options`, which apply at the next start.
class EdgeMachine {
 public:
  // `oracle` reports a node that fails. `local` is the machine of its clients, which stays
  // connected.
  EdgeMachine(Context& context, const std::string& name, const char* oracle, sim::Host& local);

  // The node waits until it has a token or is standalone.
  void Start();
  // Until Heal: kills, power losses, a full or slow disk, wrong clocks, and cuts, some of a week.
  void BeginFaults();
  void Heal();
  void SetCut(bool cut);
  void PowerCycle();

  env::Endpoint http() const { return {host.ip(), 8500}; }
  env::Endpoint mqtt() const { return {host.ip(), 1883}; }
  env::Endpoint updates() const { return {host.ip(), 8080}; }

  sim::Host& host;
  edge::Options options;

 private:
  void Strike();

  Context& context_;
  const char* const oracle_;
  sim::Host& local_;
  env::Random random_;
  bool healed_ = false;
};

// One connection, for one fiber. All calls suspend, and fail as env::Stream does.
class MqttClient {
 public:
  MqttClient(const env::Env& env, uint8_t version) : env_(env), version_(version) {}

  // Returns the CONNACK. PermissionDenied if that is a refusal.
  absl::StatusOr<mqtt::Packet> Connect(const env::Endpoint& to, const mqtt::Packet& connect);
  absl::Status Send(const mqtt::Packet& packet);
  absl::StatusOr<mqtt::Packet> Receive();

 private:
  const env::Env env_;
  const uint8_t version_;
  std::unique_ptr<env::Stream> stream_;
  std::string input_;
};

}  // namespace konsul::workloads

#endif  // KONSUL_SIM_WORKLOADS_EDGE_MACHINE_H_
