#include "core/tenancy/segment/policy.h"

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/env/cidr.h"
#include "core/state/rows.h"
#include "core/tenancy/segment/segment.h"

namespace konsul::segment {

absl::StatusOr<Network> Network::Parse(const std::string& cidr) {
  const auto invalid = [&](absl::string_view advice) {
    return absl::InvalidArgumentError(
        absl::StrCat("Invalid CIDR \"", absl::CEscape(cidr.substr(0, 100)), "\": ", advice));
  };
  const size_t slash = cidr.find('/');
  const std::string address = cidr.substr(0, slash);
  const std::optional<Network> host = OfHost(address);
  size_t length = 0;
  if (!host || !absl::SimpleAtoi(cidr.substr(slash + 1), &length) || length > host->bits ||
      cidr != absl::StrCat(address, "/", length) || absl::StrContains(address, '%') ||
      host->is_ipv4() == absl::StrContains(address, ':')) {
    return invalid("use a network such as 10.1.0.0/16 or fd00:1::/32");
  }
  Network network = host->Widened(length);
  if (network.bytes != host->bytes) {
    return invalid(absl::StrCat("host bits are set; the network is ", network.ToString()));
  }
  return network;
}

std::optional<Network> Network::OfHost(const std::string& address) {
  constexpr absl::string_view kMapped("\0\0\0\0\0\0\0\0\0\0\xff\xff", 12);
  if (absl::StrContains(address, '\0')) return std::nullopt;
  std::optional<std::string> bytes = env::AddressBytes(address.substr(0, address.find('%')));
  if (!bytes) return std::nullopt;
  if (absl::StartsWith(*bytes, kMapped)) bytes->erase(0, kMapped.size());
  return Network{.bits = 8 * bytes->size(), .bytes = *bytes};
}

Network Network::Widened(size_t length) const {
  Network wide{.bits = length, .bytes = bytes};
  for (size_t i = length / 8; i < bytes.size(); ++i) {
    const size_t kept = i == length / 8 ? length % 8 : 0;
    wide.bytes[i] = static_cast<char>(static_cast<unsigned char>(bytes[i]) & (0xff00U >> kept));
  }
  return wide;
}

std::string Network::ToString() const {
  const auto byte = [&](size_t i) -> unsigned { return static_cast<unsigned char>(bytes[i]); };
  if (is_ipv4()) return absl::StrCat(byte(0), ".", byte(1), ".", byte(2), ".", byte(3), "/", bits);
  std::string text;
  for (size_t i = 0; i < bytes.size(); i += 2) {
    absl::StrAppend(&text, i == 0 ? "" : ":", absl::Hex(byte(i) << 8U | byte(i + 1)));
  }
  return absl::StrCat(text, "/", bits);
}

std::string NamedBy(const record::Texts& meta) {
  const auto found = meta.find(catalog::kSegmentMeta);
  return found == meta.end() ? "" : found->second;
}

absl::StatusOr<Policy> Policy::Read(const state::ReadTxn& tables, state::Pace* pace) {
  Policy policy;
  KONSUL_ASSIGN_OR_RETURN(policy.changed_, state::LastChange(tables, Segment::kTable));
  absl::Status status;
  KONSUL_RETURN_IF_ERROR(state::ScanRows<Segment>(tables, "", [&](const Segment& segment) {
    status = policy.Add(segment, pace);
    return status.ok();
  }));
  KONSUL_RETURN_IF_ERROR(status);
  return policy;
}

absl::Status Policy::Add(const Segment& segment, state::Pace* pace) {
  segments_[segment.name] = segment;
  for (const std::string& cidr : segment.cidrs) {
    if (pace != nullptr) pace->Touch(0);
    KONSUL_ASSIGN_OR_RETURN(const Network network, Network::Parse(cidr));
    networks_[network] = segment.name;
    lengths_.insert(network.bits);
    networks_hash_ = HashContent(absl::StrCat(segment.name, " ", cidr), networks_hash_);
  }
  return absl::OkStatus();
}

std::string Policy::SegmentAt(const std::string& address) const {
  const std::optional<Network> host = networks_.empty() ? std::nullopt : Network::OfHost(address);
  if (!host) return "";
  for (auto length = lengths_.lower_bound(host->bits); length != lengths_.end(); ++length) {
    const auto found = networks_.find(host->Widened(*length));
    if (found != networks_.end()) return found->second;
  }
  return "";
}

std::string Policy::SegmentOf(const std::string& address, const std::string& named) const {
  std::string pinned = SegmentAt(address);
  if (!pinned.empty()) return pinned;
  return named.empty() ? kDefault : named;
}

std::set<std::string> Policy::Discovered(const std::string& from) const {
  if (segments_.empty()) return {kEvery};
  // Metadata can hold any text, and must not be able to name the wildcard.
  std::set<std::string> names = {from == kEvery ? "" : from};
  if (const auto found = segments_.find(from); found != segments_.end()) {
    names.insert(found->second.discover.begin(), found->second.discover.end());
  }
  return names;
}

bool Policy::Allows(const std::string& from, const std::string& to) const {
  const std::set<std::string> names = Discovered(from);
  return names.contains(kEvery) || names.contains(to);
}

}  // namespace konsul::segment
