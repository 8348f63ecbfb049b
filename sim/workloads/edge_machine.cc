#include "sim/workloads/edge_machine.h"

#include "core/base/check.h"
#include "core/base/status.h"
#include "sim/world.h"

namespace konsul::workloads {

constexpr Duration kMqttTimeout = 2s;

EdgeMachine::EdgeMachine(Context& context, const std::string& name, const char* oracle,
                         sim::Host& local)
    : host(context.AddHost(name)),
      context_(context),
      oracle_(oracle),
      local_(local),
      random_(context.stage.Fork(name)) {
  options.http = http();
  options.mqtt = mqtt();
  options.segment_bytes = uint64_t{8 << 10} << random_.Below(3);
  options.broker.queue_bytes = size_t{32 << 10} << random_.Below(4);
}

void EdgeMachine::Start() {
  if (host.running()) return;
  host.Start([this](const env::Env& env) {
    while (env.Sleep(50ms).ok()) {
      if (!options.standalone && !options.token) continue;
      const absl::Status status = edge::RunNode(env, options);
      if (!env.scheduler.cancelled() && !absl::IsResourceExhausted(status))
        return context_.findings.Report(
            oracle_, absl::StrCat(host.name(), " has stopped: ", status.ToString()));
    }
  });
}

void EdgeMachine::SetCut(bool cut) {
  sim::Network& network = context_.world().network();
  for (const sim::HostId other : context_.world().host_ids()) {
    if (other == host.id() || other == local_.id() ||
        other == static_cast<sim::Host*>(context_.auditor)->id())
      continue;
    cut ? network.CutBoth(host.id(), other) : network.HealBoth(host.id(), other);
  }
}

void EdgeMachine::PowerCycle() {
  host.PowerLoss();
  Start();
}

void EdgeMachine::BeginFaults() {
  context_.world().After(Duration(random_.Below(Duration(1500ms).count())), [this] {
    if (healed_ || context_.failed()) return;
    Strike();
    BeginFaults();
  });
}

void EdgeMachine::Strike() {
  switch (random_.Below(10)) {
    case 0:
      host.Kill();
      return Start();
    case 1:
    case 2:
      return PowerCycle();
    case 3:
      return host.disk().SetCapacity(host.disk().used() + random_.Below(4 * options.segment_bytes));
    case 4:
      return host.disk().SetSyncSlowness(100 << random_.Below(7));
    case 5:
      return host.clock().StepWall(static_cast<int64_t>(random_.Below(2 * 8760)) * 1h - 8760h);
    case 6:
      SetCut(true);
      if (random_.Chance(1, 2)) return;
      host.clock().StepMonotonic(168h);
      return host.clock().StepWall(168h);
    case 7:
      return context_.world().network().ResetAtAByte(host.id(), local_.id());
    default:
      SetCut(false);
      host.disk().SetCapacity(sim::DiskOptions().capacity);
  }
}

// The clock stays wrong.
void EdgeMachine::Heal() {
  healed_ = true;
  SetCut(false);
  host.disk().SetCapacity(sim::DiskOptions().capacity);
  host.disk().SetSyncSlowness(100);
}

absl::StatusOr<mqtt::Packet> MqttClient::Connect(const env::Endpoint& to,
                                                 const mqtt::Packet& connect) {
  KONSUL_ASSIGN_OR_RETURN(stream_, env_.network.Dial(to, env_.After(kMqttTimeout)));
  KONSUL_RETURN_IF_ERROR(Send(connect));
  KONSUL_ASSIGN_OR_RETURN(mqtt::Packet connack, Receive());
  if (connack.reason != mqtt::kSuccess)
    return absl::PermissionDeniedError(mqtt::Describe(connack.reason));
  return connack;
}

absl::Status MqttClient::Send(const mqtt::Packet& packet) {
  std::string bytes;
  mqtt::Encode(packet, version_, bytes);
  return stream_->Write(bytes, env_.After(kMqttTimeout));
}

absl::StatusOr<mqtt::Packet> MqttClient::Receive() {
  for (char buffer[4096];;) {
    mqtt::Packet packet;
    absl::string_view rest = input_;
    if (const auto result = mqtt::Decode(rest, version_, SIZE_MAX, packet)) {
      KONSUL_CHECK(*result == mqtt::kSuccess, "the broker has sent an invalid packet");
      input_.erase(0, input_.size() - rest.size());
      if (packet.type == mqtt::Type::kDisconnect)
        return absl::UnavailableError(mqtt::Describe(packet.reason));
      return packet;
    }
    KONSUL_ASSIGN_OR_RETURN(const size_t size, stream_->Read(buffer, env_.After(kMqttTimeout)));
    if (size == 0) return absl::UnavailableError("the broker has closed the connection");
    input_.append(buffer, size);
  }
}

}  // namespace konsul::workloads
