// All segments at one moment: who belongs to which, and which may discover which. Immutable; only
// Read may suspend, if its tables do.
#ifndef KONSUL_CORE_TENANCY_SEGMENT_POLICY_H_
#define KONSUL_CORE_TENANCY_SEGMENT_POLICY_H_

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/ids.h"
#include "core/record/field.h"
#include "core/state/pace.h"
#include "core/state/table_store.h"
#include "core/tenancy/segment/segment.h"

namespace konsul::segment {

struct Network {
  // Of "10.0.0.0/8" or "fd00::/8". InvalidArgument also if host bits are set.
  static absl::StatusOr<Network> Parse(const std::string& cidr);
  // A single address; IPv4 for an IPv4-mapped one. Nothing for a host name.
  static std::optional<Network> OfHost(const std::string& address);

  bool is_ipv4() const { return bytes.size() == 4; }
  // The network of `length` bits that contains this one.
  Network Widened(size_t length) const;
  // Consists of hexadecimal digits and ".:/" only.
  std::string ToString() const;

  size_t bits = 0;
  std::string bytes;  // 4 or 16

  friend auto operator<=>(const Network&, const Network&) = default;
};

// The segment that a node's or service's metadata names; empty if it names none.
std::string NamedBy(const record::Texts& meta);

class Policy {
 public:
  // DataLoss for a damaged row. Suspends as `tables` and `pace` do.
  static absl::StatusOr<Policy> Read(const state::ReadTxn& tables, state::Pace* pace = nullptr);

  const std::map<std::string, Segment, std::less<>>& segments() const { return segments_; }
  const std::map<Network, std::string>& networks() const { return networks_; }
  Index changed() const { return changed_; }
  uint64_t networks_hash() const { return networks_hash_; }

  // The segment with the longest CIDR that contains the address; empty if there is none.
  std::string SegmentAt(const std::string& address) const;
  // Of a node with this address, whose metadata has `named`.
  std::string SegmentOf(const std::string& address, const std::string& named) const;
  // Itself included. It contains kEvery if `from` is not restricted.
  std::set<std::string> Discovered(const std::string& from) const;
  bool Allows(const std::string& from, const std::string& to) const;

 private:
  absl::Status Add(const Segment& segment, state::Pace* pace);

  std::map<std::string, Segment, std::less<>> segments_;
  std::map<Network, std::string> networks_;
  std::set<size_t, std::greater<>> lengths_;
  Index changed_;
  uint64_t networks_hash_ = 0;
};

}  // namespace konsul::segment

#endif  // KONSUL_CORE_TENANCY_SEGMENT_POLICY_H_
