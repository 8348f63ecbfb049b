#include "cmd/agent/dns_settings.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cmd/addresses/addresses.h"
#include "cmd/agent/access.h"
#include "core/base/status.h"
#include "core/dns/name.h"
#include "net/reactor/names.h"

namespace konsul::agent {
namespace {

using flags::Kind;

Setting Of(flags::Flag flag, std::string key, Access access) {
  return {std::move(flag), std::move(key), std::move(access.apply), std::move(access.show)};
}
// What may change while the agent runs, which is all but where it listens.
Setting Live(flags::Flag flag, std::string key, Access access) {
  Setting setting = Of(std::move(flag), std::move(key), std::move(access));
  setting.adopt = [](const Config& from, Config& to) { to.dns = from.dns; };
  return setting;
}
Setting Key(std::string key, Access access) {
  return Live({.name = ""}, std::move(key), std::move(access));
}

// Of what lies deeper in a Config: `at` finds it there.
template <typename Place>
Access BoolAt(Place at) {
  return {[at](const Values& values, Config& config) {
            const std::optional<bool> value = flags::ParseBool(values.back());
            if (!value) return Wrong(values.back(), "true or false");
            at(config) = *value;
            return absl::OkStatus();
          },
          [at](const Config& config) { return at(config) ? "true" : "false"; }};
}

template <typename Place>
Access WholeAt(Place at) {
  return {[at](const Values& values, Config& config) {
            const auto value = flags::ParseNumber(values.back(), 0, INT32_MAX);
            if (!value) {
              return Wrong(values.back(), absl::StrCat("a number from 0 to ", INT32_MAX));
            }
            at(config) = static_cast<uint32_t>(*value);
            return absl::OkStatus();
          },
          [at](const Config& config) { return absl::StrCat(at(config)); }};
}

absl::StatusOr<Duration> ParseTime(const std::string& text) {
  const std::optional<Duration> time = flags::ParseDuration(text);
  if (!time || *time < Duration::zero()) return Wrong(text, "a time such as 10s");
  return *time;
}

// Records have whole seconds.
absl::StatusOr<uint32_t> ParseTtl(const std::string& text) {
  KONSUL_ASSIGN_OR_RETURN(const Duration time, ParseTime(text));
  return static_cast<uint32_t>(std::min<int64_t>(time / std::chrono::seconds(1), INT32_MAX));
}

absl::Status NodeTtl(const Values& values, Config& config) {
  KONSUL_ASSIGN_OR_RETURN(config.dns.node_ttl, ParseTtl(values.back()));
  return absl::OkStatus();
}

// "NAME:TIME", as an object in a file is written.
absl::Status ServiceTtl(const Values& values, Config& config) {
  config.dns.service_ttl.clear();
  for (const std::string& pair : values) {
    const std::vector<std::string> parts = absl::StrSplit(pair, absl::MaxSplits(':', 1));
    if (parts.size() != 2) return Wrong(pair, "a service with its time");
    KONSUL_ASSIGN_OR_RETURN(config.dns.service_ttl[absl::AsciiStrToLower(parts[0])],
                            ParseTtl(parts[1]));
  }
  return absl::OkStatus();
}

absl::Status StaleMax(const Values& values, Config& config) {
  KONSUL_ASSIGN_OR_RETURN(config.dns.directory.stale_max, ParseTime(values.back()));
  return absl::OkStatus();
}

absl::Status Addresses(const Values& values, Config& config) {
  KONSUL_ASSIGN_OR_RETURN(config.dns_addrs, FindAddresses(values.back(), MachineAddresses()));
  return absl::OkStatus();
}

absl::Status Recursors(const Values& values, Config& config) {
  constexpr uint16_t kDnsPort = 53;
  std::vector<env::Endpoint>& servers = config.dns.recursors.servers;
  for (const std::string& value : values) {
    if (value.empty()) continue;
    KONSUL_ASSIGN_OR_RETURN(const env::Endpoint server, env::Endpoint::Parse(value, kDnsPort));
    auto hosts = FindAddresses(server.host, MachineAddresses());
    if (!hosts.ok() && !absl::StrContains(value, "{{")) {
      KONSUL_ASSIGN_OR_RETURN(const std::string address, reactor::FindName(server.host));
      hosts = std::vector{address};
    }
    KONSUL_RETURN_IF_ERROR(hosts.status());
    for (const std::string& host : *hosts) servers.push_back({host, server.port});
  }
  return absl::OkStatus();
}

std::string ShowRecursors(const Config& config) {
  return absl::StrJoin(
      config.dns.recursors.servers, ",",
      [](std::string* out, const env::Endpoint& each) { *out += each.ToString(); });
}

absl::Status Strategy(const Values& values, Config& config) {
  config.dns.recursors.random = values.back() == "random";
  if (config.dns.recursors.random || values.back() == "sequential") return absl::OkStatus();
  return Wrong(values.back(), "sequential or random");
}

absl::Status RecursorTimeout(const Values& values, Config& config) {
  KONSUL_ASSIGN_OR_RETURN(config.dns.recursors.timeout, ParseTime(values.back()));
  return absl::OkStatus();
}

Access Domain(std::string dns::Options::* member) {
  return {[member](const Values& values, Config& config) {
            const bool given = !values.back().empty();
            config.dns.*member = given ? values.back() : dns::Options().*member;
            return given ? dns::Name::Parse(values.back()).status() : absl::OkStatus();
          },
          [member](const Config& config) { return config.dns.*member; }};
}

}  // namespace

std::vector<Setting> DnsSettings() {
  return {
      Of({"dns-port", Kind::kString, "PORT",
          "DNS port (UDP and TCP); -1 disables. Default: 8600, or disabled if that is in use."},
         "ports.dns", Port(&Config::dns_port)),
      Of({.name = ""}, "addresses.dns",
         {Addresses, [](const Config& config) { return absl::StrJoin(config.dns_addrs, " "); }}),
      Live({"domain", Kind::kString, "NAME", "DNS domain to serve. Default: consul."}, "domain",
           Domain(&dns::Options::domain)),
      Live({"alt-domain", Kind::kString, "NAME", "Additional DNS domain for the same names."},
           "alt_domain", Domain(&dns::Options::alt_domain)),
      Live({"recursor", Kind::kList, "ADDR",
            "Upstream DNS server for other domains, \"ADDR\" or \"ADDR:PORT\". May be repeated."},
           "recursors", {Recursors, ShowRecursors}),
      Key("dns_config.recursor_strategy", {Strategy,
                                           [](const Config& config) {
                                             return config.dns.recursors.random ? "random"
                                                                                : "sequential";
                                           }}),
      Key("dns_config.recursor_timeout",
          ZeroIsDefault({RecursorTimeout,
                         [](const Config& config) {
                           return absl::StrCat(ToMillis(config.dns.recursors.timeout), "ms");
                         }})),
      Key("dns_config.allow_stale",
          BoolAt([](auto& config) -> auto& { return config.dns.directory.allow_stale; })),
      Key("dns_config.max_stale",
          ZeroIsDefault({StaleMax,
                         [](const Config& config) {
                           return absl::StrCat(ToMillis(config.dns.directory.stale_max), "ms");
                         }})),
      Key("dns_config.only_passing",
          BoolAt([](auto& config) -> auto& { return config.dns.directory.only_passing; })),
      Key("dns_config.node_ttl",
          {NodeTtl, [](const Config& config) { return absl::StrCat(config.dns.node_ttl, "s"); }}),
      Live({"", Kind::kList}, "dns_config.service_ttl",
           {ServiceTtl,
            [](const Config& config) {
              return absl::StrJoin(config.dns.service_ttl, ",", absl::PairFormatter(":"));
            }}),
      Key("dns_config.prefer_namespace",
          BoolAt([](auto& config) -> auto& { return config.dns.prefer_namespace; })),
      Key("dns_config.enable_truncate",
          BoolAt([](auto& config) -> auto& { return config.dns.enable_truncate; })),
      Key("dns_config.enable_additional_node_meta_txt",
          BoolAt([](auto& config) -> auto& { return config.dns.node_meta_txt; })),
      Key("dns_config.service_meta_txt",
          BoolAt([](auto& config) -> auto& { return config.dns.service_meta_txt; })),
      Key("dns_config.critical_as_last_resort",
          BoolAt([](auto& config) -> auto& { return config.dns.critical_as_last_resort; })),
      Key("dns_config.udp_answer_limit",
          WholeAt([](auto& config) -> auto& { return config.dns.udp_answer_limit; })),
      Key("dns_config.a_record_limit",
          WholeAt([](auto& config) -> auto& { return config.dns.a_record_limit; })),
      Key("dns_config.soa.refresh",
          WholeAt([](auto& config) -> auto& { return config.dns.soa.refresh; })),
      Key("dns_config.soa.retry",
          WholeAt([](auto& config) -> auto& { return config.dns.soa.retry; })),
      Key("dns_config.soa.expire",
          WholeAt([](auto& config) -> auto& { return config.dns.soa.expire; })),
      Key("dns_config.soa.min_ttl",
          WholeAt([](auto& config) -> auto& { return config.dns.soa.min_ttl; })),
  };
}

}  // namespace konsul::agent
