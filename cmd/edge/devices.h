// An edge node's part of the device registry: logins, topic rules, reserved topics, and the status
// that it reports to the servers (docs/reference/edge.md#logins).
//
// Owned by the node; its references outlive it. Nothing suspends.
#ifndef KONSUL_CMD_EDGE_DEVICES_H_
#define KONSUL_CMD_EDGE_DEVICES_H_

#include <set>

#include "core/edge/store/protocol.h"
#include "net/mqtt/broker.h"
#include "storage/journal/tables.h"

namespace konsul::edge {

inline constexpr char kKvTopics[] = "$konsul/kv/";

class Devices final : public mqtt::Policy {
 public:
  enum class Anonymous : uint8_t { kRefused, kAllowed, kEveryone };
  struct Entry {
    Device device;  // with its status
    uint32_t connections = 0;
  };
  struct Traffic {
    uint64_t messages = 0, bytes = 0;
  };
  template <typename T>
  using ByName = std::map<std::string, T, std::less<>>;

  Devices(journal::Journal& journal, journal::Tables& tables, std::string site, Anonymous anonymous)
      : journal_(journal), tables_(tables), site_(std::move(site)), anonymous_(anonymous) {}
  // DataLoss.
  absl::Status Load();

  // Stores a type, device or rollout from the servers; an empty value removes it. DataLoss.
  absl::Status Store(const Item& item);
  // After Store: applies changed rules to the sessions.
  void Enforce();

  bool HasNews() const { return !changed_.empty() || !unregistered_.empty(); }
  // Takes changes, which the servers get again after ReportAll.
  void AddNews(SyncRequest& request, size_t bytes_max);
  void ReportAll();
  void ReportAgain(const std::string& id) { changed_.insert(id); }
  void Registered(const std::string& id);

  // Null unless it is the token of an enabled device.
  const Device* Authenticate(absl::string_view id, absl::string_view password) const;
  void SetStatus(const std::string& id, const DeviceStatus& status);
  // The rollout that it is installing, even if that has been replaced; else its type's, or one with
  // action 0.
  Rollout RolloutOf(const Device& device) const;
  std::string TypeOf(absl::string_view id) const;

  const ByName<Entry>& all() const { return devices_; }
  const ByName<Rollout>& rollouts() const { return rollouts_; }
  const ByName<Traffic>& traffic() const { return traffic_; }  // by type

  mqtt::Reason Login(const mqtt::Packet& connect, const std::vector<std::string>& names,
                     std::string& user) override;
  mqtt::Reason CheckPublish(const mqtt::Content& message) const override;
  bool MaySubscribe(absl::string_view user, absl::string_view filter) const override;
  void OnConnection(absl::string_view user, bool opened) override;
  void OnMessage(const mqtt::Content& message) override;
  void ListReserved(
      absl::string_view prefix,
      absl::FunctionRef<void(const std::string&, absl::string_view)> visit) const override;

  mqtt::Broker* broker = nullptr;  // set before Load
  std::function<void()> on_news = [] {};

 private:
  absl::Status Decode(const Item& item);
  const Device* FindEnabled(absl::string_view id) const;
  bool Allows(absl::string_view user, absl::string_view filter,
              std::vector<std::string> DeviceType::* rules) const;
  mqtt::Reason Register(const std::string& id, absl::string_view password, bool certified);

  journal::Journal& journal_;
  journal::Tables& tables_;
  const std::string site_;
  const Anonymous anonymous_;
  ByName<Entry> devices_;
  ByName<DeviceType> types_;
  ByName<Rollout> rollouts_;
  ByName<Traffic> traffic_;
  std::set<std::string> changed_, unregistered_;  // the servers do not know these yet
  std::string reported_last_;                     // so that no device's changes starve others
  bool rules_changed_ = false;
};

}  // namespace konsul::edge

#endif  // KONSUL_CMD_EDGE_DEVICES_H_
