#include "cmd/addresses/addresses.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>

#include <algorithm>
#include <array>
#include <bit>
#include <fstream>
#include <optional>
#include <sstream>
#include <tuple>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "cmd/addresses/sockaddr.h"
#include "core/base/status.h"
#include "core/env/cidr.h"

namespace konsul::agent {
namespace {

using Addresses = std::vector<InterfaceAddress>;

bool IsV6(absl::string_view address) { return absl::StrContains(address, ':'); }

std::string Join(const Addresses& addresses) {
  return absl::StrJoin(addresses, " ", [](std::string* out, const InterfaceAddress& each) {
    absl::StrAppend(out, each.address);
  });
}

void SetDefaultRoutes(Addresses& addresses) {
  // A line for each route: interface, destination, gateway, all but the first in hexadecimal.
  std::ifstream routes("/proc/net/route");
  for (std::string line; std::getline(routes, line);) {
    const std::vector<std::string> words = absl::StrSplit(line, '\t');
    if (words.size() < 2 || words[1] != "00000000") continue;
    for (InterfaceAddress& each : addresses) {
      if (each.interface == words[0]) each.has_default_route = true;
    }
  }
}

template <typename Raw>
int BitsOf(const Raw& mask) {
  const auto* bytes = reinterpret_cast<const uint8_t*>(&mask);
  int bits = 0;
  for (size_t i = 0; i < sizeof(mask); ++i) bits += std::popcount(bytes[i]);
  return bits;
}

}  // namespace

std::vector<InterfaceAddress> MachineAddresses() {
  Addresses addresses;
  ifaddrs* list = nullptr;
  if (getifaddrs(&list) != 0) return addresses;
  for (const ifaddrs* at = list; at != nullptr; at = at->ifa_next) {
    if (at->ifa_addr == nullptr) continue;
    InterfaceAddress one{.interface = at->ifa_name,
                         .up = (at->ifa_flags & IFF_UP) != 0,
                         .loopback = (at->ifa_flags & IFF_LOOPBACK) != 0};
    char text[INET6_ADDRSTRLEN] = {};
    if (at->ifa_addr->sa_family == AF_INET) {
      const auto* raw = reinterpret_cast<const sockaddr_in*>(at->ifa_addr);
      inet_ntop(AF_INET, &raw->sin_addr, text, sizeof(text));
      const auto* mask = reinterpret_cast<const sockaddr_in*>(at->ifa_netmask);
      if (mask != nullptr) one.prefix = BitsOf(mask->sin_addr);
    } else if (at->ifa_addr->sa_family == AF_INET6) {
      const auto* raw = reinterpret_cast<const sockaddr_in6*>(at->ifa_addr);
      inet_ntop(AF_INET6, &raw->sin6_addr, text, sizeof(text));
      const auto* mask = reinterpret_cast<const sockaddr_in6*>(at->ifa_netmask);
      if (mask != nullptr) one.prefix = BitsOf(mask->sin6_addr);
    } else {
      continue;
    }
    one.address = text;
    addresses.push_back(std::move(one));
  }
  freeifaddrs(list);
  SetDefaultRoutes(addresses);
  return addresses;
}

absl::StatusOr<std::vector<std::string>> FindAddresses(absl::string_view text,
                                                       absl::Span<const InterfaceAddress> machine) {
  const Addresses all(machine.begin(), machine.end());
  KONSUL_ASSIGN_OR_RETURN(const std::string expanded, RenderSockaddr(std::string(text), all));
  std::vector<std::string> found;
  for (absl::string_view word :
       absl::StrSplit(expanded, absl::ByAnyChar(" \t\n"), absl::SkipEmpty())) {
    if (absl::StartsWith(word, "unix:///")) {
      found.emplace_back(absl::StripPrefix(word, "unix://"));
      continue;
    }
    if (absl::StartsWith(word, "[") && absl::EndsWith(word, "]")) {
      word = word.substr(1, word.size() - 2);
    }
    std::string address(word);
    const auto on = std::find_if(all.begin(), all.end(),
                                 [&](const auto& each) { return each.interface == address; });
    if (on != all.end()) address = on->address;
    if (!env::AddressBytes(address)) {
      return absl::InvalidArgumentError(
          absl::StrCat("\"", word,
                       "\" is no numeric address such as 10.0.0.2 (without a port), and no "
                       "interface of this machine"));
    }
    found.push_back(std::move(address));
  }
  if (!found.empty()) return found;
  return absl::InvalidArgumentError(
      absl::StrCat("\"", text, "\" fits no address of this machine, which has: ", Join(all)));
}

absl::StatusOr<std::string> AddressForOthers(bool ipv6,
                                             absl::Span<const InterfaceAddress> machine) {
  const Addresses all(machine.begin(), machine.end());
  Addresses usable = Usable(all);
  std::erase_if(usable,
                [&](const auto& each) { return each.loopback || IsV6(each.address) != ipv6; });
  Addresses likely = usable;
  // IPv6 needs no private addresses.
  if (!ipv6) std::erase_if(likely, [](const auto& each) { return !IsPrivate(each.address); });
  if (likely.empty()) likely = usable;
  const bool one = likely.size() == 1 || (likely.size() > 1 && likely[0].has_default_route &&
                                          !likely[1].has_default_route);
  if (one) return likely[0].address;
  return absl::InvalidArgumentError(
      absl::StrCat("it is not clear which address others should use: say -advertise=ADDR; ",
                   usable.empty() ? "this machine has none but its own loopback"
                                  : absl::StrCat("this machine has ", Join(usable))));
}

}  // namespace konsul::agent
