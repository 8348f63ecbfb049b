// The objects that operators write (docs/reference/api/edge.md). Plain values; nothing suspends.
// Errors are InvalidArgument, and begin with the name of the field.
#ifndef KONSUL_CORE_EDGE_STORE_RECORDS_H_
#define KONSUL_CORE_EDGE_STORE_RECORDS_H_

#include <boost/json/fwd.hpp>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "core/base/time.h"
#include "core/record/field.h"
#include "core/record/json_writer.h"
#include "core/state/level.h"
#include "core/state/table.h"

namespace konsul::edge {

using record::Field;
using record::Hidden;
using record::kNotStored;

// What the servers and edge nodes store of a secret.
std::string HashOfSecret(absl::string_view secret);
bool IsDeviceId(absl::string_view id);
bool HasPrefixIn(const std::vector<std::string>& prefixes, absl::string_view key);
// The catalog service whose instances are the devices of a type.
inline std::string ServiceOf(const std::string& type) { return "device-" + type; }

// Catalog nodes are shared between namespaces.
inline std::string CatalogNameOf(const std::string& name_space, const std::string& site) {
  return site + (name_space == "default" ? "" : "." + name_space) + ".edge";
}

// The text of a JSON object; empty stands for {}.
struct Document : std::string {
  static constexpr size_t kBytesMax = 8 << 10;

  using basic_string::basic_string;
  void WriteTo(record::JsonWriter& json) const;
  absl::Status ReadFrom(const boost::json::value& value);
};

struct SiteStatus {
  bool online = false;
  std::string last_contact, address, version, error;
  uint64_t pending_writes = 0, queued_bytes = 0;
  std::string key;        // Site::key, to which the next three belong
  uint64_t epoch = 0;     // changes if the servers lose what the node has reported
  uint64_t serial = 0;    // of the last report
  uint64_t sequence = 0;  // of the last KV write

  static constexpr auto Fields() {
    using S = SiteStatus;
    return record::List(Field("Online", &S::online, 0), Field("LastContact", &S::last_contact, 1),
                        Field("Address", &S::address, 2), Field("Version", &S::version, 3),
                        Field("Error", &S::error, 4), Field("PendingWrites", &S::pending_writes, 5),
                        Field("QueuedBytes", &S::queued_bytes, 6), Hidden(&S::key, 7),
                        Hidden(&S::epoch, 8), Hidden(&S::serial, 9), Hidden(&S::sequence, 10));
  }
  friend bool operator==(const SiteStatus&, const SiteStatus&) = default;
};

// An edge node.
struct Site {
  std::string name;
  std::vector<std::string> prefixes = {}, shared = {}, services = {};
  std::string heartbeat = "30s";
  record::Texts meta = {};
  // Hashes: of the enrollment secret, and of the key of the first machine that presented it.
  std::string secret = {}, key = {};
  SiteStatus status = {};
  uint64_t create_index = 0, modify_index = 0;

  static constexpr state::Table kTable{66};
  static constexpr absl::string_view kNoun = "edge node";
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr size_t kRowsMax = 10'000;  // in each namespace

  std::string Key() const { return name; }
  Duration Heartbeat() const;
  absl::Status Validate() const;
  static constexpr auto Fields() {
    return record::List(
        Field("Name", &Site::name, 2), Field("Prefixes", &Site::prefixes, 3),
        Field("SharedPrefixes", &Site::shared, 4), Field("Services", &Site::services, 5),
        Field("Heartbeat", &Site::heartbeat, 6),
        Field("Meta", &Site::meta, 7).WhenEmpty(record::Empty::kShown),
        Hidden(&Site::secret, 8).Label("token"), Hidden(&Site::key, 9).Label("token"),
        Field("Status", &Site::status, kNotStored),
        Field("CreateIndex", &Site::create_index, 0).Label("indexes"),
        Field("ModifyIndex", &Site::modify_index, 1).Label("indexes"), record::Unused{"Namespace"});
  }
  friend bool operator==(const Site&, const Site&) = default;
};

struct DeviceType {
  std::string name;
  std::vector<std::string> publish = {}, subscribe = {};  // topic filters, with {device}
  std::string secret = {};                                // the hash of the registration token
  uint64_t create_index = 0, modify_index = 0;

  static constexpr state::Table kTable{67};
  static constexpr absl::string_view kNoun = "device type";
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr size_t kRowsMax = 256;  // in each namespace

  std::string Key() const { return name; }
  absl::Status Validate() const;
  static constexpr auto Fields() {
    using T = DeviceType;
    return record::List(Field("Name", &T::name, 2), Field("Publish", &T::publish, 3),
                        Field("Subscribe", &T::subscribe, 4), Hidden(&T::secret, 5).Label("token"),
                        Field("CreateIndex", &T::create_index, 0).Label("indexes"),
                        Field("ModifyIndex", &T::modify_index, 1).Label("indexes"),
                        record::Unused{"Namespace"});
  }
  friend bool operator==(const DeviceType&, const DeviceType&) = default;
};

inline constexpr char kInstalling[] = "installing", kSucceeded[] = "succeeded",
                      kFailed[] = "failed";

// Written only by the device's edge node.
struct DeviceStatus {
  static constexpr size_t kTextBytesMax = 256;

  bool connected = false;
  Document reported;
  std::string firmware, update, detail;
  uint64_t action = 0;  // Rollout::action, to which `update` and `detail` belong

  bool IsValid() const {
    return reported.size() <= Document::kBytesMax && firmware.size() <= kTextBytesMax &&
           update.size() <= kTextBytesMax && detail.size() <= kTextBytesMax;
  }
  static constexpr auto Fields() {
    using S = DeviceStatus;
    return record::List(
        Field("Connected", &S::connected, 0), Field("Reported", &S::reported, 1),
        Field("Firmware", &S::firmware, 2),
        Field("Update", &S::update, 3).About("Empty, `installing`, `succeeded` or `failed`."),
        Field("UpdateDetail", &S::detail, 4), Hidden(&S::action, 5));
  }
  friend bool operator==(const DeviceStatus&, const DeviceStatus&) = default;
};

struct Device {
  std::string name;  // NODE.ID
  std::string type = {};
  record::Texts meta = {};
  Document desired = {};
  bool disabled = false;
  std::string secret = {};  // the hash of its password
  DeviceStatus status = {};
  uint64_t create_index = 0, modify_index = 0;

  static constexpr state::Table kTable{68};
  static constexpr absl::string_view kNoun = "device";
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr size_t kRowsMax = 5000;  // on each edge node

  std::string Key() const { return name; }
  std::string site() const { return name.substr(0, name.find('.')); }
  std::string id() const { return name.substr(name.find('.') + 1); }
  absl::Status Validate() const;
  static constexpr auto Fields() {
    return record::List(
        Field("Name", &Device::name, 2), Field("Type", &Device::type, 3),
        Field("Meta", &Device::meta, 4).WhenEmpty(record::Empty::kShown),
        Field("Desired", &Device::desired, 5), Field("Disabled", &Device::disabled, 6),
        Hidden(&Device::secret, 7).Label("token"), Field("Status", &Device::status, kNotStored),
        Field("CreateIndex", &Device::create_index, 0).Label("indexes"),
        Field("ModifyIndex", &Device::modify_index, 1).Label("indexes"),
        record::Unused{"Namespace"});
  }
  friend bool operator==(const Device&, const Device&) = default;
};

struct RolloutStatus {
  std::string state;
  uint64_t wave = 0, devices = 0, released = 0, succeeded = 0, failed = 0;

  static constexpr auto Fields() {
    using S = RolloutStatus;
    return record::List(
        Field("State", &S::state, 0).About("`running`, `paused`, `halted` or `finished`."),
        Field("Wave", &S::wave, 1), Field("Devices", &S::devices, 2),
        Field("Released", &S::released, 3), Field("Succeeded", &S::succeeded, 4),
        Field("Failed", &S::failed, 5));
  }
  friend bool operator==(const RolloutStatus&, const RolloutStatus&) = default;
};

// The firmware that the devices of one type should run.
struct Rollout {
  // The servers' decision, which edge nodes follow.
  struct Progress {
    uint64_t wave = 0;          // from 1; 0 until there is a device to update
    uint64_t cutoff = 0;        // the highest RankOf that is released
    uint64_t failures_max = 0;  // so that an offline node halts too
    bool halted = false;

    static constexpr auto Fields() {
      return record::List(Hidden(&Progress::wave, 0), Hidden(&Progress::cutoff, 1),
                          Hidden(&Progress::failures_max, 2), Hidden(&Progress::halted, 3));
    }
    friend bool operator==(const Progress&, const Progress&) = default;
  };

  std::string name;  // of the type
  std::string version = {}, url = {}, sha256 = {};
  std::vector<std::string> waves = {"1", "10%", "100%"};
  uint64_t error_percent = 10, completion_percent = 90;
  bool paused = false;
  uint64_t action = 0;  // hawkBit's action ID; another for each file and retry
  Progress progress = {};
  RolloutStatus status = {};
  uint64_t create_index = 0, modify_index = 0;

  static constexpr state::Table kTable{69};
  static constexpr absl::string_view kNoun = "rollout";
  static constexpr uint64_t kLevel = state::kLevelZones;
  static constexpr size_t kRowsMax = DeviceType::kRowsMax;

  std::string Key() const { return name; }
  // The order in which devices are updated; never 0.
  uint64_t RankOf(const Device& device) const;
  // How many of `devices` an item of `waves` covers; 0 if it is malformed.
  static uint64_t SizeOf(absl::string_view wave, uint64_t devices);
  absl::Status Validate() const;
  static constexpr auto Fields() {
    return record::List(
        Field("Name", &Rollout::name, 2), Field("Version", &Rollout::version, 3),
        Field("URL", &Rollout::url, 4), Field("SHA256", &Rollout::sha256, 5),
        Field("Waves", &Rollout::waves, 6), Field("ErrorPercent", &Rollout::error_percent, 7),
        Field("CompletionPercent", &Rollout::completion_percent, 8),
        Field("Paused", &Rollout::paused, 9), Hidden(&Rollout::action, 10).Label("progress"),
        Hidden(&Rollout::progress, 11).Label("progress"),
        Field("Status", &Rollout::status, kNotStored),
        Field("CreateIndex", &Rollout::create_index, 0).Label("indexes"),
        Field("ModifyIndex", &Rollout::modify_index, 1).Label("indexes"),
        record::Unused{"Namespace"});
  }
  friend bool operator==(const Rollout&, const Rollout&) = default;
};

// A write below a shared prefix that has lost.
struct Conflict {
  static constexpr size_t kRowsMax = 1000, kValueBytesMax = 64 << 10;

  uint64_t id = 0;
  std::string key, value;
  uint64_t size = 0, flags = 0;
  bool deleted = false;
  std::string writer, time, reason;

  static constexpr auto Fields() {
    using C = Conflict;
    return record::List(Field("ID", &C::id, 0), Field("Key", &C::key, 1),
                        record::Bytes("Value", &C::value, 2), Field("Size", &C::size, 3),
                        Field("Flags", &C::flags, 4), Field("Deleted", &C::deleted, 5),
                        Field("Node", &C::writer, 6).About("Empty for a write in the cluster."),
                        Field("Time", &C::time, 7), Field("Reason", &C::reason, 8));
  }
};

}  // namespace konsul::edge

#endif  // KONSUL_CORE_EDGE_STORE_RECORDS_H_
