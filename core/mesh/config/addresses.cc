#include "core/mesh/config/addresses.h"

#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/api/execute.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/mesh/defaults/name.h"
#include "core/record/codec_impl.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::mesh {
namespace {

constexpr uint64_t kNumbers = 15 << 24;  // up to 254.255.255.255
constexpr uint64_t kAddressesMax = 1'000'000;
constexpr uint64_t kOwnerAddressesMax =
    100'000;                          // of a peer, or a namespace other than the default
constexpr size_t kAssignedMax = 512;  // in one command

// The row of the service, or else the free address that it would get, without a service.
absl::StatusOr<VirtualAddress> Probe(const state::ReadTxn& txn, absl::string_view service) {
  for (VirtualAddress free{PreferredAddress(service), ""};;
       free.number = (free.number + 1) % kNumbers) {
    KONSUL_ASSIGN_OR_RETURN(const auto row, state::FindRow<VirtualAddress>(txn, free.Key()));
    if (!row || absl::EqualsIgnoreCase(row->service, service)) return row.value_or(free);
  }
}

// How many addresses the owner of a service has, as a row of Table::kMeta.
struct Share {
  // The key is empty if the service is in no share.
  static Share Of(const state::ReadTxn& txn, absl::string_view service) {
    const Name name = Name::FromKey(absl::AsciiStrToLower(service));
    if ((name.peer.empty() && name.in_default()) || state::LevelOf(txn) < state::kLevelShares)
      return {};
    const std::string owner = name.peer.empty() ? "namespace." + name.space : "peer." + name.peer;
    const std::string key = absl::StrCat("addresses.", owner.substr(0, 300));
    return {key, state::ReadMetaU64(txn, key).value_or(0)};
  }
  bool IsFull() const { return used >= kOwnerAddressesMax; }
  absl::Status Store(state::Effects& effects, uint64_t count) const {
    if (key.empty()) return absl::OkStatus();
    return count == 0 ? effects.Delete(state::Table::kMeta, key)
                      : effects.Put(state::Table::kMeta, key, state::EncodeU64(count));
  }

  std::string key;
  uint64_t used = 0;
};

}  // namespace

std::string VirtualAddress::Key() const {
  return absl::StrFormat("%d.%d.%d.%d", 240 + (number >> 24), number >> 16 & 255, number >> 8 & 255,
                         number & 255);
}

absl::Status VirtualAddress::Validate() const {
  if (number < kNumbers && !service.empty()) return absl::OkStatus();
  return absl::InvalidArgumentError("the virtual address is out of range, or has no service");
}

uint64_t PreferredAddress(absl::string_view service) {
  return HashContent(absl::AsciiStrToLower(service)) % kNumbers;
}

state::OutcomeOr Apply(state::Effects& effects, const AssignAddresses& command) {
  for (const std::string& service : command.services) {
    KONSUL_ASSIGN_OR_RETURN(VirtualAddress row, Probe(effects.read(), service));
    if (!row.service.empty() || service.empty()) continue;
    const Share share = Share::Of(effects.read(), service);
    if (share.IsFull()) continue;
    KONSUL_RETURN_IF_ERROR(share.Store(effects, share.used + 1));
    row.service = absl::AsciiStrToLower(service);
    KONSUL_CHECK(row.Validate().ok());
    KONSUL_RETURN_IF_ERROR(effects.Put(VirtualAddress::kTable, row.Key(), record::Encode(row)));
  }
  return state::Outcome::Done();
}

state::OutcomeOr Apply(state::Effects& effects, const ReleaseAddresses& command) {
  for (const std::string& service : command.services) {
    KONSUL_ASSIGN_OR_RETURN(const VirtualAddress row, Probe(effects.read(), service));
    // A gap before the next row could hide that one from Probe.
    const VirtualAddress next{(row.number + 1) % kNumbers, ""};
    if (row.service.empty() || effects.read().Get(VirtualAddress::kTable, next.Key())) continue;
    KONSUL_RETURN_IF_ERROR(effects.Delete(VirtualAddress::kTable, row.Key()));
    // Addresses from before kLevelShares were not counted.
    const Share share = Share::Of(effects.read(), service);
    if (share.used > 0) KONSUL_RETURN_IF_ERROR(share.Store(effects, share.used - 1));
  }
  return state::Outcome::Done();
}

absl::StatusOr<boost::json::array> AddressesOf(const state::ReadTxn& txn,
                                               absl::string_view service) {
  KONSUL_ASSIGN_OR_RETURN(const VirtualAddress row, Probe(txn, service));
  if (row.service.empty()) return boost::json::array();
  return boost::json::array{
      row.Key(),
      absl::StrFormat("fd6b:6f6e:7375::%x:%x", 0xf000 + (row.number >> 16), row.number & 0xffff)};
}

absl::Status EnsureAddresses(api::Node& root, const std::vector<std::string>& services) {
  AssignAddresses missing;
  for (const std::string& service : services) {
    KONSUL_RETURN_IF_ERROR(root.long_reads.Work(api::LongReads::kRowBytes));
    KONSUL_ASSIGN_OR_RETURN(const VirtualAddress row, Probe(*root.store.Read(), service));
    if (row.service.empty() && !Share::Of(*root.store.Read(), service).IsFull())
      missing.services.push_back(service);
    if (missing.services.size() < (&service == &services.back() ? 1 : kAssignedMax)) continue;
    if (root.store.CountRows(VirtualAddress::kTable) >= kAddressesMax) break;
    KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(root, std::exchange(missing, {})).status());
    KONSUL_RETURN_IF_ERROR(
        root.consensus.ReadBarrier(server::Consistency::kDefault, root.ReadDeadline()).status());
  }
  return absl::OkStatus();
}

}  // namespace konsul::mesh

template struct konsul::record::Codec<konsul::mesh::VirtualAddress>;
template struct konsul::record::UnionCodec<konsul::mesh::AssignAddresses>;
template struct konsul::record::UnionCodec<konsul::mesh::ReleaseAddresses>;
