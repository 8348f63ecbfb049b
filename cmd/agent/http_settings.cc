#include "cmd/agent/http_settings.h"

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cmd/agent/access.h"
#include "core/env/cidr.h"

namespace konsul::agent {
namespace {

absl::Status BlockEndpoints(const Values& values, Config& config) {
  config.http_policy.blocked_prefixes = values;
  return absl::OkStatus();
}

absl::Status AllowWrites(const Values& values, Config& config) {
  for (const std::string& network : values) {
    if (!env::IsInNetwork("", network).has_value())
      return Wrong(network, "a network such as 10.0.0.0/8");
  }
  config.http_policy.writer_networks = values;
  return absl::OkStatus();
}

absl::Status ResponseHeaders(const Values& values, Config& config) {
  for (const std::string& line : values) {
    const std::pair<std::string, std::string> header =
        absl::StrSplit(line, absl::MaxSplits(':', 1));
    const std::string name = absl::AsciiStrToLower(header.first);
    if (name.empty() || !absl::c_all_of(name, absl::ascii_isgraph) || name == "content-length" ||
        name == "transfer-encoding") {
      return Wrong(header.first, "the name of a header that can be added");
    }
    config.http_policy.response_headers[header.first] = header.second;
  }
  return absl::OkStatus();
}

// A wildcard serves every address of both families, so other addresses would collide with it.
std::vector<env::Endpoint> WithoutOverlap(const std::vector<env::Endpoint>& all) {
  const auto any = absl::c_find_if(
      all, [](const env::Endpoint& each) { return each.host == "0.0.0.0" || each.host == "::"; });
  std::vector<env::Endpoint> kept;
  for (const env::Endpoint& each : all) {
    const bool covered = any != all.end() && each != *any && !each.host.starts_with('/');
    if (!covered && !absl::c_linear_search(kept, each)) kept.push_back(each);
  }
  return kept;
}

}  // namespace

std::vector<env::Endpoint> Config::ListenAddresses(const std::vector<std::string>& hosts,
                                                   int32_t port, bool is_plaintext) const {
  std::vector<env::Endpoint> all;
  if (port <= 0) return all;
  for (const std::string& host : hosts) {
    // With -secure, tokens cross the network only over TLS.
    const bool stays = !secure || !is_plaintext || host.starts_with('/') ||
                       host.starts_with("127.") || host == "::1";
    all.push_back(
        {stays ? host : "127.0.0.1", static_cast<uint16_t>(host.starts_with('/') ? 0 : port)});
  }
  return WithoutOverlap(all);
}

std::vector<env::Endpoint> Config::HttpAddresses() const {
  return ListenAddresses(client_addrs, http_port, true);
}

std::vector<env::Endpoint> Config::HttpsAddresses() const {
  std::vector<env::Endpoint> all;
  if (https_port <= 0) return all;
  for (const std::string& host : https_addrs.empty() ? client_addrs : https_addrs) {
    if (!host.starts_with('/')) all.push_back({host, static_cast<uint16_t>(https_port)});
  }
  return WithoutOverlap(all);
}

std::vector<env::Endpoint> Config::DnsAddresses() const {
  constexpr uint16_t kDefaultPort = 8600;
  std::vector<env::Endpoint> all;
  if (dns_port < 0) return all;
  const uint16_t port = dns_port == 0 ? kDefaultPort : static_cast<uint16_t>(dns_port);
  for (const std::string& host : dns_addrs.empty() ? client_addrs : dns_addrs) {
    if (!host.starts_with('/')) all.push_back({host, port});
  }
  return WithoutOverlap(all);
}

std::vector<Setting> HttpSettings() {
  const flags::Flag list{"", flags::Kind::kList};
  const auto adopt = [](const Config& from, Config& to) { to.http_policy = from.http_policy; };
  return {
      {list, "http_config.block_endpoints", BlockEndpoints,
       [](const Config& config) { return absl::StrJoin(config.http_policy.blocked_prefixes, ","); },
       adopt},
      {{"allow-write-http-from", flags::Kind::kList, "CIDR",
        "Accept HTTP writes only from this network. May be repeated. Default: any."},
       "http_config.allow_write_http_from",
       AllowWrites,
       [](const Config& config) { return absl::StrJoin(config.http_policy.writer_networks, ","); },
       adopt},
      {list, "http_config.response_headers", ResponseHeaders,
       [](const Config& config) {
         return absl::StrJoin(config.http_policy.response_headers, ",", absl::PairFormatter(":"));
       },
       adopt},
  };
}

}  // namespace konsul::agent
