// Publishers send numbered messages to a broker, which bridges them to a second one. Both have the
// faults of edge_machine.h. There is a subscriber on each, and a shared subscription of two.
//   mqtt-durability  acknowledged messages arrive, and sessions and retained messages survive
//   mqtt-once        no QoS 2 message arrives twice
//   mqtt-order       a publisher's messages first arrive in their order
#include "core/base/check.h"
#include "core/base/status.h"
#include "sim/workloads/edge_machine.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr char kMqttDurability[] = "mqtt-durability", kMqttOnce[] = "mqtt-once",
               kMqttOrder[] = "mqtt-order";

class MqttWorkload final : public Workload {
 public:
  explicit MqttWorkload(Context& context)
      : context_(context),
        clients_(context.AddHost("mqtt-clients")),
        site_(context, "mqtt-site", kMqttDurability, clients_),
        upstream_(context, "mqtt-upstream", kMqttDurability, clients_),
        random_(context.stage.Fork("mqtt")) {
    site_.options.standalone = upstream_.options.standalone = true;
    site_.options.bridge = {.to = upstream_.mqtt(), .filters = {"m/#"}};
  }

  void Begin() override {
    for (const char* each : {kMqttDurability, kMqttOnce, kMqttOrder}) context_.Checks(each);
    site_.Start();
    upstream_.Start();
    Context::StartClients(
        clients_, "mqtt", kPublishers + kSubscribers, [this](const env::Env& env, size_t i) {
          do {
            (i < kPublishers ? Publish(env, i) : Subscribe(env, i - kPublishers)).IgnoreError();
          } while (env.Sleep(random_.Below(300) * 1ms).ok());
        });
  }

  void BeginFaults() override {
    site_.BeginFaults();
    upstream_.BeginFaults();
  }

  void Healed(bool) override {
    site_.Heal();
    upstream_.Heal();
    stopped_ = true;
  }

  void Settle() override {
    Healed(true);
    if (!context_.stage.RunUntilTrue([&] { return context_.failed() || Missing().empty(); }, 3min))
      context_.findings.Report(kMqttDurability, Missing());
    if (context_.failed()) return;
    clients_.Kill();
    site_.PowerCycle();
    context_.WhenAllIsWell("retained messages", 1min, [&](const env::Env& env) {
      while (publishers_[0].sent > 0 && !CheckRetained(env).ok())
        KONSUL_RETURN_IF_ERROR(env.Sleep(200ms));
      return absl::OkStatus();
    });
    site_.host.Kill();
    upstream_.host.Kill();
  }

  void Summarize(Summary& out) const override {
    out.probes["mqtt-messages"] = seen_[0][0].size() + seen_[0][1].size();
  }

 private:
  using Packet = mqtt::Packet;
  using Type = mqtt::Type;
  static constexpr size_t kPublishers = 4, kSubscribers = 4, kGroups = 3, kWindow = 4;
  static uint8_t QosOf(size_t publisher) { return 1 + publisher % 2; }

  struct Publisher {
    bool has_session = false;
    uint64_t sent = 0;
    std::map<uint64_t, Packet> unfinished;  // the PUBLISH or PUBREL to repeat
  };
  struct Subscriber {
    bool has_session = false, subscribed = false;
    std::set<uint16_t> unreleased;
    std::array<uint64_t, kPublishers> highest = {};
  };

  absl::StatusOr<MqttClient> Connect(const env::Env& env, EdgeMachine& to, const std::string& name,
                                     bool& has_session) {
    MqttClient client(env, mqtt::kV311 + random_.Below(2));
    Packet connect{.type = Type::kConnect, .keep_alive = 10, .client_id = name};
    connect.Add(mqtt::Property::kSessionExpiry, UINT32_MAX);
    connect.Add(mqtt::Property::kReceiveMax, 1 + random_.Below(16));
    KONSUL_ASSIGN_OR_RETURN(const Packet connack, client.Connect(to.mqtt(), connect));
    if (std::exchange(has_session, true) && !connack.session_present)
      context_.findings.Report(kMqttDurability, "the session of " + name + " is lost");
    return client;
  }

  absl::Status Publish(const env::Env& env, size_t i) {
    Publisher& self = publishers_[i];
    if (!std::ranges::all_of(subscribers_, &Subscriber::subscribed) ||
        (stopped_ && self.unfinished.empty()))
      return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(MqttClient client,
                            Connect(env, site_, absl::StrCat("p", i), self.has_session));
    for (const auto& [number, packet] : self.unfinished)
      KONSUL_RETURN_IF_ERROR(client.Send(packet));
    while (!stopped_ || !self.unfinished.empty()) {
      if (self.unfinished.empty()) KONSUL_RETURN_IF_ERROR(env.Sleep(random_.Below(400) * 1ms));
      // Each burst uses the same packet IDs.
      for (uint16_t id = self.unfinished.empty() ? 1 + random_.Below(kWindow) : 0;
           id > 0 && !stopped_; --id) {
        Packet packet{Type::kPublish,
                      id,
                      mqtt::kSuccess,
                      absl::StrCat("m/", i),
                      absl::StrCat(++self.sent, std::string(random_.Below(500), ' ')),
                      QosOf(i),
                      i == 0};
        (self.unfinished[self.sent] = packet).duplicate = true;
        KONSUL_RETURN_IF_ERROR(client.Send(packet));
      }
      KONSUL_ASSIGN_OR_RETURN(const Packet response, client.Receive());
      const auto found = std::ranges::find(self.unfinished, response.id,
                                           [](const auto& each) { return each.second.id; });
      KONSUL_CHECK(found != self.unfinished.end(), "an acknowledgement of no message");
      if (response.type == Type::kPubrec) {
        KONSUL_RETURN_IF_ERROR(client.Send(found->second = {Type::kPubrel, response.id}));
      } else {
        self.unfinished.erase(found);
      }
    }
    return absl::OkStatus();
  }

  absl::Status Subscribe(const env::Env& env, size_t i) {
    Subscriber& self = subscribers_[i];
    KONSUL_ASSIGN_OR_RETURN(MqttClient client, Connect(env, i == 1 ? upstream_ : site_,
                                                       absl::StrCat("s", i), self.has_session));
    if (!self.subscribed)
      KONSUL_RETURN_IF_ERROR(client.Send(
          {.type = Type::kSubscribe, .id = 1, .filters = {{i < 2 ? "m/+" : "$share/g/m/#", 2}}}));
    while (stopped_ || !random_.Chance(1, 100)) {
      KONSUL_ASSIGN_OR_RETURN(const Packet packet, client.Receive());
      if (packet.type == Type::kSuback) {
        self.subscribed = true;
      } else if (packet.type == Type::kPubrel) {
        self.unreleased.erase(packet.id);
        KONSUL_RETURN_IF_ERROR(client.Send({Type::kPubcomp, packet.id}));
      } else {
        if (packet.qos == 1 || self.unreleased.insert(packet.id).second) Note(i, packet);
        KONSUL_RETURN_IF_ERROR(
            client.Send({packet.qos == 1 ? Type::kPuback : Type::kPubrec, packet.id}));
      }
    }
    return env.Sleep(1s);  // it stalls, and then reconnects
  }

  void Note(size_t subscriber, const Packet& packet) {
    const size_t publisher = packet.topic.back() - '0';
    const uint64_t number = std::stoull(packet.payload);
    const bool is_new = seen_[std::min(subscriber, kGroups - 1)][publisher].insert(number).second;
    uint64_t& highest = subscribers_[subscriber].highest[publisher];
    const std::string text =
        absl::StrCat("s", subscriber, " got message ", number, " of p", publisher);
    if (!is_new && QosOf(publisher) == 2) context_.findings.Report(kMqttOnce, text + " again");
    // In a group, a repeated QoS 1 message can overtake its original, which another member has.
    if (is_new && number < highest && (subscriber < 2 || QosOf(publisher) == 2))
      context_.findings.Report(kMqttOrder, absl::StrCat(text, " after ", highest));
    highest = std::max(highest, number);
  }

  std::string Missing() const {
    for (size_t i = 0; i < kPublishers; ++i) {
      if (!publishers_[i].unfinished.empty())
        return absl::StrCat("p", i, " gets no acknowledgement");
      for (size_t group = 0; group < kGroups; ++group) {
        if (seen_[group][i].size() != publishers_[i].sent)
          return absl::StrCat("s", group, " got ", seen_[group][i].size(), " of the ",
                              publishers_[i].sent, " acknowledged messages of p", i);
      }
    }
    return "";
  }

  absl::Status CheckRetained(const env::Env& env) {
    MqttClient client(env, mqtt::kV5);
    KONSUL_RETURN_IF_ERROR(client.Connect(site_.mqtt(), {Type::kConnect}).status());
    KONSUL_RETURN_IF_ERROR(client.Send({.type = Type::kSubscribe, .id = 1, .filters = {{"#", 0}}}));
    KONSUL_RETURN_IF_ERROR(client.Receive().status());
    KONSUL_ASSIGN_OR_RETURN(const Packet packet, client.Receive());
    if (std::stoull(packet.payload) != publishers_[0].sent)
      context_.findings.Report(kMqttDurability, "an older message is retained");
    return absl::OkStatus();
  }

  Context& context_;
  sim::Host& clients_;
  EdgeMachine site_, upstream_;
  env::Random random_;
  std::array<Publisher, kPublishers> publishers_;
  std::array<Subscriber, kSubscribers> subscribers_;
  std::array<std::array<std::set<uint64_t>, kPublishers>, kGroups> seen_;
  bool stopped_ = false;
};

}  // namespace

WorkloadType Mqtt() {
  return {.name = "mqtt",
          .usual = 1,
          .settings = {{"mqtt", chaos::Setting::Kind::kFlag}},
          .invariants = {{kMqttDurability, true}, {kMqttOnce, true}, {kMqttOrder, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("mqtt") == 0) return nullptr;
            return std::make_unique<MqttWorkload>(context);
          }};
}

}  // namespace konsul::workloads
