#include "cmd/konsulctl/connect/redirect.h"

#include <boost/json/value.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/connect/registration.h"
#include "core/base/status.h"
#include "core/env/cidr.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

using absl::StrCat;
using flags::Kind;
using flags::Parsed;
using record::JsonView;
using TextOr = absl::StatusOr<std::string>;

// Adding the table first lets its deletion succeed in any case.
constexpr char kReset[] = "add table inet konsul_proxy\ndelete table inet konsul_proxy\n";
constexpr Duration kNftTimeout = 30s;
constexpr int kDnsZone = 8600;  // of connection tracking

// Every value passes one of these functions before it becomes part of a rule.
absl::Status Invalid(absl::string_view flag, absl::string_view text, absl::string_view expected) {
  return absl::InvalidArgumentError(StrCat("-", flag, ": \"", text, "\" is not ", expected));
}

TextOr Port(const char* flag, const std::string& text) {
  if (const auto port = flags::ParseNumber(text, 1, UINT16_MAX)) return StrCat(*port);
  return Invalid(flag, text, "a port from 1 to 65535");
}

TextOr MatchPorts(const char* flag, const std::string& text) {
  const std::vector<std::string> ends =
      absl::StrSplit(text, absl::MaxSplits(absl::ByAnyChar(":-"), 1));
  const auto first = flags::ParseNumber(ends.front(), 1, UINT16_MAX);
  const auto last = flags::ParseNumber(ends.back(), first.value_or(1), UINT16_MAX);
  if (!first || !last) return Invalid(flag, text, "a port, or a range such as 8000:8100");
  return StrCat("tcp dport ", *first, first == last ? "" : StrCat("-", *last));
}

TextOr MatchUser(const char* flag, const std::string& text) {
  if (const auto uid = flags::ParseNumber(text, 0, UINT32_MAX - 1))
    return StrCat("meta skuid ", *uid);
  const auto plain = [](char c) { return absl::ascii_isalnum(c) || absl::StrContains("_-.", c); };
  if ((!absl::ascii_isalpha(text[0]) && text[0] != '_') || !absl::c_all_of(text, plain))
    return Invalid(flag, text, "a user ID or name");
  return StrCat("meta skuid \"", text, "\"");
}

const char* FamilyOf(const std::string& host) {
  return absl::StrContains(host, ':') ? "ip6" : "ip";
}

TextOr MatchNetwork(const char* flag, const std::string& text) {
  const std::vector<std::string> parts = absl::StrSplit(text, absl::MaxSplits('/', 1));
  const uint64_t most = 8 * env::AddressBytes(parts[0]).value_or("").size();
  const auto bits = parts.size() == 1 ? most : flags::ParseNumber(parts[1], 0, most);
  if (most == 0 || !bits) return Invalid(flag, text, "an IP address or a CIDR block");
  return StrCat(FamilyOf(text), " daddr ", parts[0], "/", *bits);
}

TextOr DnsRule(const Parsed& parsed) {
  const bool has_port = parsed.Get("consul-dns-port", "0") != "0";
  std::string host = parsed.Get("consul-dns-ip");
  if (host.empty() && !has_port) return "";
  if (host.empty()) host = "127.0.0.1";
  if (!env::AddressBytes(host)) return Invalid("consul-dns-ip", host, "an IP address");
  KONSUL_ASSIGN_OR_RETURN(const std::string port,
                          Port("consul-dns-port", has_port ? parsed.Get("consul-dns-port") : "53"));
  const std::string family = FamilyOf(host);
  return StrCat("    meta l4proto { tcp, udp } th dport 53 dnat ", family, " to ",
                family == "ip" ? host : "[" + host + "]", ":", port, "\n");
}

// Sets the flags that the proxy's registration stands for.
absl::Status AddRegistration(Api& api, client::Host& host, Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value service,
                          ReadSidecar(api, parsed.Get("proxy-id"), parsed.Get("node-name")));
  const JsonView proxy = JsonView(service)["Proxy"];
  const auto add = [&](const char* flag, JsonView port) {
    if (port.Count() > 0) parsed.values[flag].push_back(StrCat(port.Count()));
  };
  add("proxy-inbound-port", JsonView(service)["Port"]);
  add("proxy-inbound-port", proxy["Config"]["bind_port"]);
  add("proxy-outbound-port", proxy["TransparentProxy"]["OutboundListenerPort"]);
  for (const JsonView path : proxy["Expose"]["Paths"].List())
    add("exclude-inbound-port", path["ListenerPort"]);
  for (const char* name : {"prometheus", "stats", "ready"}) {
    const std::string key = StrCat("envoy_", name, "_bind_addr"),
                      address = proxy["Config"][key].Text();
    if (address.empty()) continue;
    const TextOr port = Port("", address.substr(address.rfind(':') + 1));
    if (!port.ok())
      return absl::FailedPreconditionError(StrCat("Proxy.Config.", key, " is not IP:PORT"));
    parsed.values["exclude-inbound-port"].push_back(*port);
  }
  if (proxy["Mode"].Text() != "transparent") {
    host.PrintError(
        "Warning: Outbound connections will fail until the proxy's Mode is \"transparent\".");
  }
  return absl::OkStatus();
}

TextOr Rules(Api& api, client::Host& host, Parsed parsed) {
  if (!parsed.Has("proxy-uid")) return absl::InvalidArgumentError("-proxy-uid is required");
  if (parsed.Has("proxy-id")) {
    if (parsed.Has("proxy-inbound-port") || parsed.Has("proxy-outbound-port")) {
      return absl::InvalidArgumentError(
          "-proxy-id takes the ports from the registration; remove -proxy-inbound-port and "
          "-proxy-outbound-port");
    }
    KONSUL_RETURN_IF_ERROR(AddRegistration(api, host, parsed));
  } else if (parsed.Has("node-name")) {
    return absl::InvalidArgumentError("-node-name needs -proxy-id");
  } else if (!parsed.Has("proxy-inbound-port")) {
    return absl::InvalidArgumentError("one of -proxy-id and -proxy-inbound-port is required");
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string in_port,
                          Port("proxy-inbound-port", parsed.Get("proxy-inbound-port")));
  KONSUL_ASSIGN_OR_RETURN(const std::string out_port,
                          Port("proxy-outbound-port", parsed.Get("proxy-outbound-port", "15001")));
  std::string inbound, outbound;
  for (const auto& [flag, match] : {std::pair("proxy-uid", &MatchUser),
                                    {"exclude-uid", &MatchUser},
                                    {"exclude-outbound-cidr", &MatchNetwork},
                                    {"exclude-outbound-port", &MatchPorts},
                                    {"exclude-inbound-port", &MatchPorts}}) {
    for (const std::string& value : ValuesOf(parsed, flag)) {
      KONSUL_ASSIGN_OR_RETURN(const std::string condition, match(flag, value));
      (absl::StrContains(flag, "inbound") ? inbound : outbound) += "    " + condition + " return\n";
    }
  }
  // After the exclusions, so that an agent in this namespace can reach its recursors.
  KONSUL_ASSIGN_OR_RETURN(const std::string dns, DnsRule(parsed));
  // Without a zone of their own, a redirected query and a later one of the agent that happens to
  // have the same source port count as one flow, and the agent's query comes back to the agent.
  const std::string zone =
      dns.empty() ? ""
                  : StrCat("  chain dns_zone {\n    type filter hook output priority -300\n",
                           outbound, "    udp dport 53 ct original zone set ", kDnsZone, "\n  }\n");
  outbound += dns + "    ip daddr 127.0.0.0/8 return\n    ip6 daddr ::1 return\n";
  const auto chain = [](const char* hook, const std::string& rules, const std::string& port) {
    return StrCat("  chain ", hook, " {\n    type nat hook ", hook, " priority -100\n", rules,
                  "    meta l4proto tcp redirect to :", port, "\n  }\n");
  };
  return StrCat("table inet konsul_proxy {\n", chain("prerouting", inbound, in_port),
                chain("output", outbound, out_port), zone, "}\n");
}

absl::StatusOr<Outcome> Redirect(Api& api, client::Host& host, const Parsed& parsed) {
  client::ChildSpec nft{.words = {"nft", "-f", "-"}, .input = kReset};
  if (parsed.Has("netns")) {
    // An unset shell variable must not redirect the host's traffic.
    if (parsed.Get("netns").empty()) return Invalid("netns", "", "the path of a network namespace");
    nft.words.insert(nft.words.begin(), {"nsenter", "--net=" + parsed.Get("netns"), "--"});
  }
  const bool removes = parsed.GetBool("remove");
  if (!removes) {
    KONSUL_ASSIGN_OR_RETURN(const std::string rules, Rules(api, host, parsed));
    *nft.input += rules;
  }
  if (parsed.GetBool("dry-run")) return Outcome::Ok(*nft.input);
  const auto child = host.Start(nft);
  if (!child.ok())
    return Outcome::Failed(StrCat("Error! ", child.status().message(),
                                  ". Install nftables, and util-linux for -netns."));
  KONSUL_ASSIGN_OR_RETURN(const int code, (*child)->Wait(api.env().After(kNftTimeout)));
  if (code != 0) {
    return Outcome::Failed(
        "Error! The rules are unchanged. Changing them needs nft, a kernel with nftables NAT and "
        "CAP_NET_ADMIN; -netns also needs CAP_SYS_ADMIN.");
  }
  return Outcome::Ok(
      StrCat("Successfully ", removes ? "removed" : "applied", " traffic redirection rules\n"));
}

}  // namespace

Command ConnectRedirectCommand() {
  return {
      "connect redirect-traffic",
      "",
      "Redirect the TCP traffic of a network namespace through a transparent proxy.\n\n"
      "Replaces the nftables table `inet konsul_proxy` in one transaction, for IPv4 and IPv6.\n"
      "Needs nft and CAP_NET_ADMIN. On a host, exclude SSH and the agent, or they are cut off.",
      {{"proxy-id", Kind::kString, "ID", "Take the ports from this sidecar's registration."},
       {"node-name", Kind::kString, "NODE", "Look up -proxy-id on this node in the catalog."},
       {"proxy-uid", Kind::kString, "USER", "User ID or name that the proxy runs as. Required."},
       {"proxy-inbound-port", Kind::kString, "PORT", "Public listener, without -proxy-id."},
       {"proxy-outbound-port", Kind::kString, "PORT",
        "Outbound listener, without -proxy-id. Default: 15001."},
       {"exclude-inbound-port", Kind::kList, "PORT[:PORT]", "Local ports that bypass the proxy."},
       {"exclude-outbound-port", Kind::kList, "PORT[:PORT]", "Remote ports that bypass the proxy."},
       {"exclude-outbound-cidr", Kind::kList, "CIDR", "Remote addresses that bypass the proxy."},
       {"exclude-uid", Kind::kList, "USER", "User whose outbound traffic bypasses the proxy."},
       {"consul-dns-ip", Kind::kString, "IP", "Send DNS queries to this address."},
       {"consul-dns-port", Kind::kString, "PORT",
        "Send DNS queries to this port of -consul-dns-ip, or of 127.0.0.1."},
       {"netns", Kind::kString, "PATH",
        "Network namespace, such as /run/netns/web. Default: the current one."},
       {"remove", Kind::kBool, "", "Remove the rules."},
       {"dry-run", Kind::kBool, "", "Print the input for nft instead of applying it."}},
      0,
      0,
      Redirect};
}

}  // namespace konsul::ctl
