#include "cmd/addresses/sockaddr.h"

#include <arpa/inet.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/env/cidr.h"
#include "core/template/template.h"

namespace konsul::agent {
namespace {

using Addresses = std::vector<InterfaceAddress>;
using templates::Arguments;
using templates::Value;

bool IsV6(const InterfaceAddress& each) { return absl::StrContains(each.address, ':'); }

bool IsInAny(const std::string& address, absl::string_view networks) {
  for (const absl::string_view network : absl::StrSplit(networks, ' ')) {
    if (env::IsInNetwork(address, network) == true) return true;
  }
  return false;
}

bool IsForwardable(const InterfaceAddress& each) {
  return !IsInAny(each.address,
                  "127.0.0.0/8 ::1/128 169.254.0.0/16 fe80::/10 224.0.0.0/4 ff00::/8");
}

Value ValueOf(const Addresses& all) {
  Value::List list;
  for (const InterfaceAddress& each : all) {
    list.push_back(Value::Of("IfAddr", {{"Name", Value(each.interface)},
                                        {"Address", Value(each.address)},
                                        {"Prefix", Value(int64_t{each.prefix})},
                                        {"Up", Value(each.up)},
                                        {"Loopback", Value(each.loopback)},
                                        {"Default", Value(each.has_default_route)}}));
  }
  return Value::Of(std::move(list));
}

// The last argument: a list of addresses, or one.
Addresses Input(Arguments& a) {
  const Value& input = a[a.size() - 1];
  Addresses all;
  for (const Value& each : input.kind() == Value::Kind::kList ? input.list() : Value::List{input}) {
    if (each.TypeName() != "IfAddr") {
      a.Fail("interfaces are expected, as from GetAllInterfaces");
      return {};
    }
    const Value::Fields& f = each.fields();
    all.push_back({f[0].second.text(), f[1].second.text(), static_cast<int>(f[2].second.integer()),
                   f[3].second.boolean(), f[4].second.boolean(), f[5].second.boolean()});
  }
  return all;
}

bool Unknown(Arguments& a, absl::string_view what) {
  a.Fail(absl::StrCat("\"", what, "\" is not understood"));
  return false;
}

// The address, or the first of its network, plus `offset`. Negative offsets count from the
// network's end.
std::string Shifted(const InterfaceAddress& each, bool from_network, int64_t offset) {
  std::string bytes = env::AddressBytes(each.address).value_or(std::string(16, '\0'));
  for (size_t bit = each.prefix; from_network && bit < 8 * bytes.size(); ++bit) {
    const int mask = 0x80 >> (bit % 8);
    bytes[bit / 8] = static_cast<char>(offset < 0 ? bytes[bit / 8] | mask : bytes[bit / 8] & ~mask);
  }
  if (from_network && offset < 0) ++offset;
  for (size_t i = bytes.size(); i-- > 0; offset >>= 8) {
    offset += static_cast<uint8_t>(bytes[i]);
    bytes[i] = static_cast<char>(offset);
  }
  std::array<char, INET6_ADDRSTRLEN> text{};
  return inet_ntop(IsV6(each) ? AF_INET6 : AF_INET, bytes.data(), text.data(), text.size());
}

std::string Attribute(Arguments& a, const InterfaceAddress& each) {
  const std::string& name = a.Text(0);
  if (name == "address" || name == "host") return each.address;
  if (name == "name") return each.interface;
  if (name == "type") return IsV6(each) ? "IPv6" : "IPv4";
  if (name == "mask_bits") return absl::StrCat(each.prefix);
  if (name == "string") return absl::StrCat(each.address, "/", each.prefix);
  if (name == "broadcast") return Shifted(each, true, -1);
  if (name == "first_usable") return Shifted(each, true, 1);
  if (name != "network") Unknown(a, name);
  return Shifted(each, true, 0);
}

// Nothing: there is no such selector or value.
std::optional<bool> Is(const InterfaceAddress& each, const std::string& selector,
                       const std::string& value) {
  if (selector == "network") return env::IsInNetwork(each.address, value);
  if (selector == "size") return absl::StripPrefix(value, "/") == absl::StrCat(each.prefix);
  const std::map<std::string, bool> facts = {
      {"type ip", true},
      {"type ipv4", !IsV6(each)},
      {"type ipv6", IsV6(each)},
      {"rfc 1918", IsInAny(each.address, "10.0.0.0/8 172.16.0.0/12 192.168.0.0/16")},
      {"rfc 6598", IsInAny(each.address, "100.64.0.0/10")},
      {"rfc 4193", IsInAny(each.address, "fc00::/7")},
      {"rfc 3927", IsInAny(each.address, "169.254.0.0/16")},
      {"rfc 6890", IsPrivate(each.address)},
      {"flag up", each.up},
      {"flag down", !each.up},
      {"flag loopback", each.loopback},
      {"flag forwardable", IsForwardable(each)},
      {"flag global unicast", IsForwardable(each)},
      {"flag link-local unicast", IsInAny(each.address, "169.254.0.0/16 fe80::/10")}};
  const auto fact = facts.find(absl::StrCat(selector, " ", absl::AsciiStrToLower(value)));
  return fact == facts.end() ? std::nullopt : std::optional(fact->second);
}

bool Matches(Arguments& a, const std::string& pattern, const std::string& text) {
  const RE2 regex(pattern, RE2::Quiet);
  return regex.ok() ? RE2::PartialMatch(text, regex) : Unknown(a, pattern);
}

// Of several values with "|", an address needs all flags, or one of anything else.
bool IsSelected(Arguments& a, const InterfaceAddress& each) {
  const std::string selector = a.Text(0) == "flags" ? "flag" : absl::AsciiStrToLower(a.Text(0));
  if (selector == "name") return Matches(a, a.Text(1), each.interface);
  if (selector == "address")
    return env::AddressBytes(a.Text(1)) ? a.Text(1) == each.address
                                        : Matches(a, a.Text(1), each.address);
  const std::vector<std::string> values = absl::StrSplit(a.Text(1), '|');
  const auto is = [&](const std::string& value) {
    const std::optional<bool> known = Is(each, selector, value);
    return known.has_value() ? *known : Unknown(a, value);
  };
  return selector == "flag" ? absl::c_all_of(values, is) : absl::c_any_of(values, is);
}

Value Sort(Arguments& a) {
  Addresses all = Input(a);
  std::vector<absl::string_view> keys =
      absl::StrSplit(a.Text(0), absl::ByAnyChar(", +"), absl::SkipEmpty());
  for (; !keys.empty(); keys.pop_back()) {
    absl::string_view key = keys.back();
    const bool descending = absl::ConsumePrefix(&key, "-");
    const auto rank = [&](const InterfaceAddress& each) -> std::pair<int, std::string> {
      if (key == "address") return {IsV6(each), env::AddressBytes(each.address).value_or("")};
      if (key == "name") return {0, each.interface};
      if (key == "default") return {!each.has_default_route, ""};
      if (key == "private") return {!IsPrivate(each.address), ""};
      if (key == "size") return {each.prefix, ""};
      return {key == "type" ? IsV6(each) : Unknown(a, key), ""};
    };
    absl::c_stable_sort(all, [&](const auto& x, const auto& y) {
      return descending ? rank(y) < rank(x) : rank(x) < rank(y);
    });
  }
  return ValueOf(all);
}

Value Math(Arguments& a) {
  Addresses all = Input(a);
  int offset = 0;
  if (a.Text(0) != "address" && a.Text(0) != "network") Unknown(a, a.Text(0));
  if (!absl::SimpleAtoi(a.Text(1), &offset)) Unknown(a, a.Text(1));
  for (InterfaceAddress& each : all) each.address = Shifted(each, a.Text(0) == "network", offset);
  return ValueOf(all);
}

Addresses Where(Addresses all, const std::function<bool(const InterfaceAddress&)>& keep) {
  std::erase_if(all, std::not_fn(keep));
  return all;
}

templates::Functions Operations() {
  templates::Functions all = {{"sort", {2, 2, Sort}}, {"math", {3, 3, Math}}};
  for (const bool wanted : {true, false}) {
    all[wanted ? "include" : "exclude"] = {3, 3, [=](Arguments& a) {
                                             return ValueOf(Where(Input(a), [&](const auto& each) {
                                               return IsSelected(a, each) == wanted;
                                             }));
                                           }};
    all[wanted ? "limit" : "offset"] = {
        2, 2, [=](Arguments& a) {
          const Addresses input = Input(a);
          const int64_t size = std::ssize(input), count = a.Int(0);
          const auto cut =
              input.begin() + std::clamp<int64_t>(count < 0 ? size + count : count, 0, size);
          return ValueOf(wanted ? Addresses(input.begin(), cut) : Addresses(cut, input.end()));
        }};
  }
  all["unique"] = {2, 2, [](Arguments& a) {
                     std::set<std::string> seen;
                     return ValueOf(Where(Input(a), [&](const auto& each) {
                       return seen.insert(Attribute(a, each)).second;
                     }));
                   }};
  all["attr"] = {2, 2, [](Arguments& a) {
                   return Value(Input(a).empty() ? "" : Attribute(a, Input(a).front()));
                 }};
  all["join"] = {3, 3, [](Arguments& a) {
                   return Value(absl::StrJoin(
                       Input(a), a.Text(1),
                       [&](std::string* out, const auto& each) { *out += Attribute(a, each); }));
                 }};
  return all;
}

}  // namespace

bool IsPrivate(const std::string& address) {
  return IsInAny(address, "10.0.0.0/8 172.16.0.0/12 192.168.0.0/16 100.64.0.0/10 fc00::/7");
}

Addresses Usable(Addresses all) {
  std::erase_if(all, [](const auto& each) { return !each.up || !IsForwardable(each); });
  absl::c_stable_sort(all, [](const auto& a, const auto& b) {
    return std::tuple(a.loopback, !a.has_default_route, IsV6(a)) <
           std::tuple(b.loopback, !b.has_default_route, IsV6(b));
  });
  return all;
}

absl::StatusOr<std::string> RenderSockaddr(const std::string& text, const Addresses& machine) {
  templates::Functions functions = Operations();
  functions["GetAllInterfaces"] = {0, 0, [&](Arguments&) { return ValueOf(machine); }};
  const auto add = [&](const std::string& name, size_t arguments,
                       const std::function<bool(Arguments&, const InterfaceAddress&)>& keep) {
    const auto find = [=](Arguments& a) {
      return Where(Usable(machine), [&](const auto& each) { return keep(a, each); });
    };
    functions[name + "Interfaces"] = {arguments, arguments,
                                      [=](Arguments& a) { return ValueOf(find(a)); }};
    functions[name + "IP"] = {arguments, arguments, [=](Arguments& a) {
                                return Value(find(a).empty() ? "" : find(a).front().address);
                              }};
    functions[name + "IPs"] = {
        arguments, arguments, [=](Arguments& a) {
          return Value(absl::StrJoin(
              find(a), " ", [](std::string* out, const auto& each) { *out += each.address; }));
        }};
  };
  add("GetPrivate", 0, [](auto&, const auto& each) { return IsPrivate(each.address); });
  add("GetPublic", 0, [](auto&, const auto& each) { return !IsPrivate(each.address); });
  add("GetDefault", 0, [](auto&, const auto& each) { return each.has_default_route; });
  // A regular expression, unless an interface has exactly this name.
  add("GetInterface", 1, [&](Arguments& a, const InterfaceAddress& each) {
    const auto is_named = [&](const InterfaceAddress& other) {
      return other.interface == a.Text(0);
    };
    return absl::c_any_of(machine, is_named) ? is_named(each)
                                             : Matches(a, a.Text(0), each.interface);
  });
  const auto parsed = templates::Template::Parse(text, functions);
  absl::StatusOr<std::string> rendered = parsed.ok() ? parsed->Render() : parsed.status();
  if (!rendered.ok()) return Annotate(rendered.status(), "the address template is not understood");
  // A pipeline without `attr` or `join` prints its interfaces; it stands for their addresses.
  RE2::GlobalReplace(&*rendered, R"(\[?\{\S+ (\S+) \d+ \w+ \w+ \w+\}\]?)", R"(\1)");
  return rendered;
}

}  // namespace konsul::agent
