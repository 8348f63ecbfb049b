#include "core/agent/targets.h"

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/env/cidr.h"

namespace konsul::agent {
namespace {

// This machine, and the metadata services of clouds. The last network holds IPv4 addresses.
constexpr absl::string_view kLocalNetworks[] = {
    "0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "100.100.100.200/32", "168.63.129.16/32",
    "::/96",     "fe80::/10",   "fd00:ec2::/32",  "fd20:ce::/32",       "::ffff:0:0/96"};

}  // namespace

absl::Status ValidateTargetPattern(absl::string_view pattern) {
  const absl::string_view name = absl::StripPrefix(pattern, "*.");
  const bool is_name = !name.empty() && absl::c_all_of(name, [](char c) {
    return absl::ascii_isalnum(c) || absl::StrContains(".-_", c);
  });
  if (is_name || env::AddressBytes(std::string(pattern)) ||
      env::IsInNetwork("0.0.0.0", pattern).has_value()) {
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(absl::StrCat(
      "\"", pattern, "\" is not a target such as 10.0.0.0/8, db.example.com or *.example.com"));
}

bool RestrictedNetwork::Allows(absl::string_view host, const std::string& address) const {
  const auto bytes = env::AddressBytes(address);
  const auto contains = [&](absl::string_view network) {
    return env::IsInNetwork(address, network).value_or(false);
  };
  if (patterns_.empty()) return bytes && absl::c_none_of(kLocalNetworks, contains);
  absl::ConsumeSuffix(&host, ".");
  return absl::c_any_of(patterns_, [&](const std::string& pattern) {
    if (pattern[0] == '*') return absl::EndsWithIgnoreCase(host, pattern.substr(1));
    return absl::EqualsIgnoreCase(host, pattern) || contains(pattern) ||
           (bytes && bytes == env::AddressBytes(pattern));
  });
}

absl::StatusOr<std::vector<std::string>> RestrictedNetwork::Find(const std::string& host,
                                                                 Instant deadline) {
  std::vector<std::string> addresses = {host};
  if (names_ != nullptr) {
    KONSUL_ASSIGN_OR_RETURN(addresses, names_->Find(host, deadline));
  }
  std::erase_if(addresses, [&](const std::string& each) { return !Allows(host, each); });
  if (!addresses.empty()) return addresses;
  return absl::PermissionDeniedError(
      absl::StrCat("the agent's setting ", setting_, " does not allow ", host));
}

absl::StatusOr<std::unique_ptr<env::Stream>> RestrictedNetwork::Dial(const env::Endpoint& to,
                                                                     Instant deadline) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> addresses, Find(to.host, deadline));
  absl::StatusOr<std::unique_ptr<env::Stream>> stream;
  for (const std::string& address : addresses) {
    stream = network_.Dial({address, to.port}, deadline);
    if (!absl::IsUnavailable(stream.status())) break;
  }
  return stream;
}

}  // namespace konsul::agent
