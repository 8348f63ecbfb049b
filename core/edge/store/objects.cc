// The commands Change and Contact.
#include "absl/strings/match.h"
#include "core/base/status.h"
#include "core/edge/store/feature.h"
#include "core/record/codec_impl.h"
#include "core/state/rows.h"

extern template struct konsul::record::Codec<konsul::edge::Site>;
extern template struct konsul::record::Codec<konsul::edge::DeviceType>;
extern template struct konsul::record::Codec<konsul::edge::Rollout>;

namespace konsul::edge {
namespace {

using state::Effects;
using state::Outcome;

template <const char* kRow>
absl::Status DeleteStatus(Effects& effects, absl::string_view name,
                          std::optional<absl::string_view> value) {
  return value ? absl::OkStatus() : effects.Delete(kStateTable, absl::StrCat(kRow, name));
}

std::vector<std::string> KeysOf(const state::ReadTxn& txn, state::Table table,
                                const std::string& prefix) {
  std::vector<std::string> keys;
  txn.ScanPrefix(table, prefix, [&](absl::string_view key, absl::string_view) {
    keys.emplace_back(key);
    return true;
  });
  return keys;
}

template <typename Parent>
absl::Status RequireParent(const state::ReadTxn& txn, const std::string& name) {
  if (txn.Get(Parent::kTable, name)) return absl::OkStatus();
  return absl::NotFoundError(
      absl::StrCat("The ", Parent::kNoun, " \"", name, "\" is not defined: create it first"));
}

template <typename Row>
absl::Status CheckRow(const state::ReadTxn& txn, const Row& row, bool is_new) {
  KONSUL_RETURN_IF_ERROR(row.Validate());
  std::string siblings;
  if constexpr (std::is_same_v<Row, Device>) {
    KONSUL_RETURN_IF_ERROR(RequireParent<Site>(txn, row.site()));
    KONSUL_RETURN_IF_ERROR(RequireParent<DeviceType>(txn, row.type));
    siblings = row.site() + ".";
  } else if constexpr (std::is_same_v<Row, Rollout>) {
    KONSUL_RETURN_IF_ERROR(RequireParent<DeviceType>(txn, row.name));
  }
  if (!is_new) return absl::OkStatus();
  const std::vector<std::string> keys = KeysOf(txn, Row::kTable, siblings);
  // The catalog ignores the case of instance IDs.
  for (const std::string& key : keys) {
    if (absl::EqualsIgnoreCase(key, row.name))
      return absl::AlreadyExistsError(absl::StrCat("Name: differs only in case from ", key));
  }
  if (keys.size() < Row::kRowsMax) return absl::OkStatus();
  return absl::OutOfRangeError(absl::StrCat("No room for another ", Row::kNoun, ": the limit is ",
                                            keys.size(), ". Delete one first"));
}

template <typename Row>
state::OutcomeOr ApplyTo(Effects& effects, const Change& change) {
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<Row>(effects.read(), change.key));
  if ((before ? before->modify_index : 0) != change.cas) return Outcome::No();
  if (!change.row.empty()) {
    const auto row = record::Decode<Row>(change.row);
    if (!row.ok() || row->name != change.key) return Outcome::Refused("malformed command");
    if (const absl::Status valid = CheckRow(effects.read(), *row, !before); !valid.ok())
      return Outcome::Refused(std::string(valid.message()));
    KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, *row, before));
    return Outcome::Done();
  }
  if (!before) return Outcome::Done();
  if constexpr (std::is_same_v<Row, Site>) {
    for (const std::string& key : KeysOf(effects.read(), Device::kTable, change.key + "."))
      KONSUL_RETURN_IF_ERROR(effects.Delete(Device::kTable, key));
  } else if constexpr (std::is_same_v<Row, DeviceType>) {
    std::string user = effects.read().Get(Rollout::kTable, change.key) ? "a rollout" : "";
    KONSUL_RETURN_IF_ERROR(state::ScanRows<Device>(effects.read(), "", [&](const Device& device) {
      if (device.type == change.key) user = "device " + device.name;
      return user.empty();
    }));
    if (!user.empty())
      return Outcome::Refused("The device type is in use by " + user + ": delete that first");
  }
  KONSUL_RETURN_IF_ERROR(effects.Delete(Row::kTable, change.key));
  return Outcome::Done();
}

}  // namespace

const state::Trigger kSiteCleanup = {
    .table = Site::kTable, .run = &DeleteStatus<kSiteRow>, .scoped = true};
const state::Trigger kDeviceCleanup = {
    .table = Device::kTable, .run = &DeleteStatus<kDeviceRow>, .scoped = true};

state::OutcomeOr Apply(Effects& effects, const Change& change) {
  if (change.table == Site::kTable) return ApplyTo<Site>(effects, change);
  if (change.table == DeviceType::kTable) return ApplyTo<DeviceType>(effects, change);
  if (change.table == Device::kTable) return ApplyTo<Device>(effects, change);
  return ApplyTo<Rollout>(effects, change);
}

state::OutcomeOr Apply(Effects& effects, const Contact& contact) {
  KONSUL_ASSIGN_OR_RETURN(const auto site, state::FindRow<Site>(effects.read(), contact.site));
  if (!site || site->key != contact.status.key) return Outcome::No();
  KONSUL_ASSIGN_OR_RETURN(const auto before,
                          ReadState<SiteStatus>(effects.read(), kSiteRow + site->name));
  SiteStatus status = contact.status;
  const bool continues = before.key == status.key;
  if (continues && status.serial < before.serial) return Outcome::No();
  status.epoch = continues ? before.epoch : status.serial;
  status.sequence = continues ? before.sequence : 0;
  KONSUL_RETURN_IF_ERROR(effects.Put(kStateTable, kSiteRow + site->name, record::Encode(status)));
  for (const DeviceReport& each : contact.devices) {
    const std::string name = absl::StrCat(site->name, ".", each.id);
    if (effects.read().Get(Device::kTable, name))
      KONSUL_RETURN_IF_ERROR(
          effects.Put(kStateTable, kDeviceRow + name, record::Encode(each.status)));
  }
  return Outcome::Done();
}

}  // namespace konsul::edge

template struct konsul::record::UnionCodec<konsul::edge::Change>;
template struct konsul::record::UnionCodec<konsul::edge::Contact>;
