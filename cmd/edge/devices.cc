#include "cmd/edge/devices.h"

#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/edge/store/topic.h"
#include "core/kv/reader.h"
#include "core/record/codec.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::edge {
namespace {

constexpr char kObjectRow[] = "D", kStatusRow[] = "E", kUnregisteredRow[] = "U";
constexpr char kInstallingRow[] = "F";
constexpr char kDeviceTopics[] = "$konsul/device/";
constexpr size_t kSecretBytesMin = 16;

std::string TopicOf(absl::string_view id, const char* state) {
  return absl::StrCat(kDeviceTopics, id, "/", state);
}

absl::string_view DesiredOf(const Device& device) {
  return device.desired.empty() ? absl::string_view("{}") : device.desired;
}

bool ReadReported(absl::string_view payload, DeviceStatus& status) {
  if (payload.size() > Document::kBytesMax) return false;
  const auto json = record::ParseJson(payload);
  if (!json.ok() || !status.reported.ReadFrom(*json).ok()) return false;
  status.firmware = record::JsonView(*json)["firmware"].Text(status.firmware);
  return status.IsValid();
}

template <typename Row>
absl::Status Replace(Devices::ByName<Row>& rows, const Item& item) {
  if (item.value.empty()) return rows.erase(item.id.substr(1)), absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(Row row, record::Decode<Row>(item.value));
  KONSUL_RETURN_IF_ERROR(row.Validate());
  rows[item.id.substr(1)] = std::move(row);
  return absl::OkStatus();
}

}  // namespace

absl::Status Devices::Load() {
  absl::Status status;
  journal_.Scan(kObjectRow, [&](absl::string_view id, const journal::Value& value) {
    return (status = Decode({std::string(id), *value})).ok();
  });
  for (auto& [id, entry] : devices_) {
    if (journal_.Get(kUnregisteredRow + id) != nullptr) unregistered_.insert(id);
    if (const journal::Value row = journal_.Get(kStatusRow + id)) {
      KONSUL_ASSIGN_OR_RETURN(entry.device.status, record::Decode<DeviceStatus>(*row));
    }
  }
  return status;
}

absl::Status Devices::Decode(const Item& item) {
  if (item.id[0] == Item::kType) return Replace(types_, item);
  if (item.id[0] == Item::kRollout) return Replace(rollouts_, item);
  if (item.value.empty()) return devices_.erase(item.id.substr(1)), absl::OkStatus();
  KONSUL_ASSIGN_OR_RETURN(Device device, record::Decode<Device>(item.value));
  Device& stored = devices_[item.id.substr(1)].device;
  device.status = stored.status;
  stored = std::move(device);
  return absl::OkStatus();
}

absl::Status Devices::Store(const Item& item) {
  const char kind = item.id[0];
  if (kind != Item::kType && kind != Item::kDevice && kind != Item::kRollout)
    return absl::OkStatus();
  const std::string name = item.id.substr(1);
  const Device before = devices_.contains(name) ? devices_[name].device : Device();
  KONSUL_RETURN_IF_ERROR(Decode(item));
  item.value.empty() ? journal_.Delete(kObjectRow + item.id)
                     : journal_.Put(kObjectRow + item.id, item.value);
  rules_changed_ |= kind == Item::kType;
  if (kind == Item::kType && item.value.empty()) traffic_.erase(name);
  if (kind != Item::kDevice) return absl::OkStatus();
  Registered(name);
  if (item.value.empty()) {
    journal_.Delete(kStatusRow + name);
    journal_.Delete(kInstallingRow + name);
    broker->Disconnect(name, true);
    broker->Announce(TopicOf(name, "desired"), "");
    return absl::OkStatus();
  }
  const Device& device = devices_[name].device;
  rules_changed_ |= !before.name.empty() && device.type != before.type;
  if (device.disabled || device.secret != before.secret) broker->Disconnect(name, false);
  if (device.desired != before.desired)
    broker->Announce(TopicOf(name, "desired"), DesiredOf(device));
  if (device.create_index != before.create_index) changed_.insert(name);
  on_news();
  return absl::OkStatus();
}

void Devices::Enforce() {
  if (!std::exchange(rules_changed_, false)) return;
  for (const auto& [id, entry] : devices_) {
    // Otherwise its type is in a later page.
    if (types_.contains(entry.device.type)) broker->Recheck(id);
  }
}

void Devices::AddNews(SyncRequest& request, size_t bytes_max) {
  for (const std::string& id : unregistered_) {
    if (request.registrations.size() < kBatchMax)
      request.registrations.push_back(devices_.at(id).device);
  }
  for (size_t bytes = 0; bytes < bytes_max && !changed_.empty();) {
    const auto next = changed_.upper_bound(reported_last_);
    reported_last_ = changed_.extract(next == changed_.end() ? changed_.begin() : next).value();
    const auto found = devices_.find(reported_last_);
    if (found == devices_.end()) continue;
    DeviceReport& report =
        request.devices.emplace_back(DeviceReport{found->first, found->second.device.status});
    report.status.connected = found->second.connections > 0;
    bytes += report.id.size() + record::Encode(report.status).size();
  }
}

void Devices::ReportAll() {
  for (const auto& [id, entry] : devices_) changed_.insert(id);
}

void Devices::Registered(const std::string& id) {
  unregistered_.erase(id);
  journal_.Delete(kUnregisteredRow + id);
}

void Devices::SetStatus(const std::string& id, const DeviceStatus& status) {
  KONSUL_CHECK(status.IsValid(), "the servers would refuse this status");
  journal_.Put(kStatusRow + id, record::Encode(status));
  Device& device = devices_.at(id).device;
  if (status.update != kInstalling) {
    journal_.Delete(kInstallingRow + id);
  } else if (status.action != device.status.action) {
    journal_.Put(kInstallingRow + id, record::Encode(RolloutOf(device)));
  }
  if (std::exchange(device.status, status) == status) return;
  changed_.insert(id);
  on_news();
}

Rollout Devices::RolloutOf(const Device& device) const {
  if (const journal::Value row = journal_.Get(kInstallingRow + device.id()))
    return record::Decode<Rollout>(*row).value_or(Rollout());
  const auto found = rollouts_.find(device.type);
  return found == rollouts_.end() ? Rollout() : found->second;
}

std::string Devices::TypeOf(absl::string_view id) const {
  const auto found = devices_.find(id);
  return found == devices_.end() ? "" : found->second.device.type;
}

const Device* Devices::FindEnabled(absl::string_view id) const {
  const auto found = devices_.find(id);
  return found == devices_.end() || found->second.device.disabled ? nullptr : &found->second.device;
}

const Device* Devices::Authenticate(absl::string_view id, absl::string_view password) const {
  const Device* device = FindEnabled(id);
  const absl::string_view without_type_token = password.substr(password.find(':') + 1);
  return device != nullptr && (device->secret == HashOfSecret(password) ||
                               device->secret == HashOfSecret(without_type_token))
             ? device
             : nullptr;
}

mqtt::Reason Devices::Register(const std::string& id, absl::string_view password, bool certified) {
  const std::pair<absl::string_view, absl::string_view> parts =
      absl::StrSplit(password, absl::MaxSplits(':', 1));
  const auto type = std::ranges::find(types_, HashOfSecret(parts.first),
                                      [](const auto& each) { return each.second.secret; });
  const bool needs_secret = !certified || !parts.second.empty();
  if (type == types_.end() || !IsDeviceId(id) ||
      (needs_secret && parts.second.size() < kSecretBytesMin) ||
      std::ranges::any_of(devices_,
                          [&](const auto& each) { return absl::EqualsIgnoreCase(each.first, id); }))
    return mqtt::kBadLogin;
  if (devices_.size() >= Device::kRowsMax || !journal_.HasRoom()) return mqtt::kOverQuota;
  const Device device{.name = site_ + "." + id,
                      .type = type->first,
                      .secret = needs_secret ? HashOfSecret(parts.second) : ""};
  if (!Store({char{Item::kDevice} + id, record::Encode(device)}).ok()) return mqtt::kUnavailable;
  unregistered_.insert(id);
  journal_.Put(kUnregisteredRow + id, std::string());
  return mqtt::kSuccess;
}

mqtt::Reason Devices::Login(const mqtt::Packet& connect, const std::vector<std::string>& names,
                            std::string& user) {
  if (anonymous_ == Anonymous::kEveryone) return mqtt::kSuccess;
  user = connect.user;
  for (const std::string& name : names) {
    if (user.empty() && devices_.contains(name)) user = name;
  }
  if (user.empty())
    return anonymous_ == Anonymous::kAllowed ? mqtt::kSuccess : mqtt::kNotAuthorized;
  const bool certified = std::ranges::count(names, user) > 0;
  if (!devices_.contains(user)) return Register(user, connect.password, certified);
  return (certified ? FindEnabled(user) : Authenticate(user, connect.password)) != nullptr
             ? mqtt::kSuccess
             : mqtt::kBadLogin;
}

bool Devices::Allows(absl::string_view user, absl::string_view filter,
                     std::vector<std::string> DeviceType::* rules) const {
  if (user.empty())
    return anonymous_ == Anonymous::kEveryone ||
           (anonymous_ == Anonymous::kAllowed && !absl::StartsWith(filter, mqtt::kReserved));
  const auto type = types_.find(TypeOf(user));
  return type != types_.end() &&
         std::ranges::any_of(type->second.*rules, [&](const std::string& rule) {
           return Covers(absl::StrReplaceAll(rule, {{"{device}", user}}), filter);
         });
}

mqtt::Reason Devices::CheckPublish(const mqtt::Content& message) const {
  if (!absl::StartsWith(message.topic, mqtt::kReserved))
    return Allows(message.user, message.topic, &DeviceType::publish) ? mqtt::kSuccess
                                                                     : mqtt::kNotAuthorized;
  if (!devices_.contains(message.user) || message.topic != TopicOf(message.user, "reported"))
    return mqtt::kNotAuthorized;
  DeviceStatus status;
  return ReadReported(message.payload, status) ? mqtt::kSuccess : mqtt::kBadPayload;
}

bool Devices::MaySubscribe(absl::string_view user, absl::string_view filter) const {
  return (!user.empty() && Covers(TopicOf(user, "#"), filter)) ||
         Allows(user, filter, &DeviceType::subscribe);
}

void Devices::OnConnection(absl::string_view user, bool opened) {
  const auto found = devices_.find(user);
  if (found == devices_.end()) return;
  uint32_t& count = found->second.connections;
  KONSUL_CHECK(opened || count > 0, "a device closes more connections than it opened");
  if ((opened ? count++ : --count) > 0) return;
  changed_.insert(found->first);
  on_news();
}

void Devices::OnMessage(const mqtt::Content& message) {
  Traffic& traffic = traffic_[TypeOf(message.user)];
  ++traffic.messages;
  traffic.bytes += message.payload.size();
  if (!absl::StartsWith(message.topic, mqtt::kReserved)) return;
  const std::string id(message.user);
  if (DeviceStatus status = devices_.at(id).device.status; ReadReported(message.payload, status))
    SetStatus(id, status);
}

void Devices::ListReserved(
    absl::string_view prefix,
    absl::FunctionRef<void(const std::string&, absl::string_view)> visit) const {
  // What follows `root` in the topics that begin with `prefix`.
  const auto below = [&](absl::string_view root) -> std::optional<absl::string_view> {
    if (!absl::StartsWith(root, prefix.substr(0, root.size()))) return std::nullopt;
    return absl::ClippedSubstr(prefix, root.size());
  };
  if (const auto keys = below(kKvTopics)) {
    kv::Scan(*tables_.Write(), *keys, *keys,
             [&](absl::string_view key, const kv::EntryView& entry) {
               return visit(absl::StrCat(kKvTopics, key), entry.value), true;
             })
        .IgnoreError();
  }
  if (const auto rest = below(kDeviceTopics)) {
    const absl::string_view id = rest->substr(0, rest->find('/'));
    for (auto it = devices_.lower_bound(id);
         it != devices_.end() && absl::StartsWith(it->first, id); ++it)
      visit(TopicOf(it->first, "desired"), DesiredOf(it->second.device));
  }
}

}  // namespace konsul::edge
