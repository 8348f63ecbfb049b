// Which signing requests and which primary's roots the CA accepts (runtime.h).
#include <algorithm>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/api/caller.h"
#include "core/api/federation.h"
#include "core/api/permission.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/mesh/ca/records.h"
#include "core/mesh/ca/runtime.h"
#include "core/mesh/defaults/name.h"
#include "core/record/json_view.h"

namespace konsul::ca {
namespace {

using record::JsonView;

constexpr int kShares = 10;  // each requester may take a tenth of the rate from the reserve
constexpr double kStepNanosMax = 1e16;
constexpr Duration kReplicationWait = 2s, kReplicationPoll = 20ms;

// All that core/mesh/proxycfg may request for the gateway of this entry.
std::set<std::string> NamesOf(const boost::json::object& entry, const std::string& datacenter,
                              const std::string& domain) {
  std::set<std::string> names;
  if (entry.empty()) return names;
  // The gateway's agent may have the default domain although the servers do not.
  for (const std::string& each : {domain, std::string("consul")}) {
    names.insert(absl::StrCat("*.ingress.", each));
    names.insert(absl::StrCat("*.ingress.", datacenter, ".", each));
  }
  for (const JsonView listener : JsonView(entry, "Listeners").List()) {
    for (const JsonView service : listener["Services"].List()) {
      for (const std::string& each : {domain, std::string("consul")}) {
        names.insert(absl::StrCat("*.ingress.", mesh::Name::FromKey(service["Name"].Text()).space,
                                  ".ns.", each));
      }
      for (const JsonView each : service["Hosts"].List()) {
        const std::string host = absl::AsciiStrToLower(each.Text());
        names.insert(host.substr(0, host.find(':')));
      }
    }
  }
  return names;
}

}  // namespace

absl::Status Runtime::CheckNames(const api::Caller& caller, const std::string& service,
                                 const std::vector<std::string>& dns_names) const {
  if (dns_names.empty()) return absl::OkStatus();
  std::vector<std::string> datacenters;
  if (node_.datacenters != nullptr) datacenters = node_.datacenters->Others();
  datacenters.push_back(node_.options.datacenter);
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object entry, context_.ingress(service));
  const std::set<std::string> implied = NamesOf(entry, node_.options.datacenter, context_.domain);
  for (const std::string& each : dns_names) {
    const std::string name = absl::AsciiStrToLower(each);
    const std::string dotted = absl::StrCat(".", absl::StripSuffix(name, "."));
    for (const std::string& datacenter : datacenters) {
      const std::string zone = absl::StrCat(".", datacenter, ".", context_.domain);
      if (dotted == ".*" + zone || absl::EndsWith(dotted, ".server" + zone)) {
        return absl::InvalidArgumentError(
            absl::StrCat("the DNS name ", each, " is reserved for the servers of ", datacenter));
      }
    }
    if (implied.contains(name)) continue;
    const absl::Status allowed = caller.Require(api::Resource::kMesh, "", api::Access::kWrite);
    if (allowed.ok()) continue;
    return {allowed.code(), absl::StrCat(allowed.message(), "; the DNS name ", each,
                                         " is not one of the ingress-gateway entry \"",
                                         mesh::Name::FromKey(service).Text(), "\"")};
  }
  return absl::OkStatus();
}

// A token bucket whose last second is a reserve for requesters that are within their share. One
// requester can have the whole rate, but cannot empty the bucket.
absl::Status Runtime::CheckRate(const std::string& requester, double rate) {
  if (rate <= 0) return absl::OkStatus();
  const Instant now = node_.env.clock.Now();
  const Duration step(static_cast<int64_t>(std::min(1e9 / rate, kStepNanosMax)));
  const Duration reserve = std::max<Duration>(step, 1s);
  std::erase_if(next_reserved_, [now](const auto& each) { return each.second <= now; });
  const bool within_share = !next_reserved_.contains(requester);
  if (next_signature_ > (within_share ? now : now - reserve)) {
    ++limited_;
    return absl::ResourceExhaustedError("Rate limit reached, try again later");
  }
  next_signature_ = std::max(next_signature_, now - reserve - 1s) + step;
  if (within_share) next_reserved_[requester] = now + kShares * step;
  return absl::OkStatus();
}

// Once this datacenter trusts the primary's roots, all services of the federation can connect here,
// so their intentions must be here first.
absl::Status Runtime::CheckAdoption(const Set& own, const Grant& grant) const {
  for (const Root& ours : own.roots) {
    for (const Root& theirs : grant.roots) {
      if (ours.id == theirs.id) return absl::OkStatus();
    }
  }
  const Instant deadline = node_.env.After(kReplicationWait);
  while (!context_.has_intentions()) {
    if (node_.env.clock.Now() >= deadline) {
      return absl::UnavailableError(
          "the intentions of the primary datacenter are not replicated yet; see `konsulctl "
          "replication status`");
    }
    KONSUL_RETURN_IF_ERROR(node_.env.Sleep(kReplicationPoll));
  }
  return absl::OkStatus();
}

}  // namespace konsul::ca
