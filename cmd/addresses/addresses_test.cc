#include "cmd/addresses/addresses.h"

#include <map>

#include "absl/strings/str_join.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::agent {
namespace {

using ::testing::HasSubstr;

const std::vector<InterfaceAddress>& Machine() {
  static const auto* const machine = new std::vector<InterfaceAddress>{
      {.interface = "lo", .address = "127.0.0.1", .prefix = 8, .loopback = true},
      {.interface = "docker0", .address = "172.17.0.1", .prefix = 16},
      {.interface = "eth0", .address = "10.1.2.3", .prefix = 24, .has_default_route = true},
      {.interface = "eth0", .address = "fe80::1", .prefix = 64, .has_default_route = true},
      {.interface = "eth1", .address = "203.0.113.7", .prefix = 24},
      {.interface = "eth2", .address = "10.9.9.9", .prefix = 8, .up = false}};
  return *machine;
}

// The addresses with spaces between, or the error.
std::string Find(absl::string_view text) {
  const auto found = FindAddresses(text, Machine());
  return found.ok() ? absl::StrJoin(*found, " ") : std::string(found.status().message());
}

TEST(Addresses, AreNumericOrInterfaces) {
  EXPECT_EQ(Find("10.0.0.1"), "10.0.0.1");
  EXPECT_EQ(Find("::1"), "::1");
  EXPECT_EQ(Find("[::1]"), "::1");
  EXPECT_EQ(Find("eth0"), "10.1.2.3");
  EXPECT_EQ(Find("127.0.0.1 eth1"), "127.0.0.1 203.0.113.7");
  EXPECT_THAT(Find("10.0.0.1:8300"), HasSubstr("no numeric address"));
  EXPECT_THAT(Find(""), HasSubstr("fits no address"));
}

TEST(Addresses, TemplatesPickThem) {
  EXPECT_EQ(Find("{{ GetPrivateIP }}"), "10.1.2.3");
  EXPECT_EQ(Find("{{GetPrivateIPs}}"), "10.1.2.3 172.17.0.1");
  EXPECT_EQ(Find("{{ GetPublicIP }}"), "203.0.113.7");
  EXPECT_EQ(Find("{{ GetInterfaceIP \"eth1\" }}"), "203.0.113.7");
  EXPECT_EQ(Find("127.0.0.1 {{ GetInterfaceIP `docker0` }}"), "127.0.0.1 172.17.0.1");
  EXPECT_EQ(
      Find("{{ GetAllInterfaces | include \"network\" \"172.16.0.0/12\" | attr \"address\" }}"),
      "172.17.0.1");
  EXPECT_EQ(
      Find("{{ GetPrivateInterfaces | exclude \"name\" \"^docker\" | join \"address\" \" \" }}"),
      "10.1.2.3");
  EXPECT_EQ(Find("{{ GetAllInterfaces | include \"flags\" \"forwardable|up\" | "
                 "exclude \"type\" \"IPv6\" | sort \"default\" | limit 1 | attr \"address\" }}"),
            "10.1.2.3");
}

TEST(Addresses, WhatIsNotUnderstoodIsSaid) {
  EXPECT_THAT(Find("{{ GetInterfaceIP \"eth7\" }}"), HasSubstr("fits no address of this machine"));
  EXPECT_THAT(Find("{{ GetWeather }}"), HasSubstr("no function `GetWeather`"));
  EXPECT_THAT(Find("{{ GetAllInterfaces | shuffle }}"), HasSubstr("`shuffle`"));
  EXPECT_THAT(Find("{{ GetPrivateIP"), HasSubstr("is not understood"));
  EXPECT_THAT(
      Find("{{ GetAllInterfaces | include \"network\" \"10.0.0.0/99\" | attr \"address\" }}"),
      HasSubstr("\"10.0.0.0/99\""));
}

TEST(Addresses, OthersAreToldThePrivateOneWithTheDefaultRoute) {
  EXPECT_EQ(*AddressForOthers(false, Machine()), "10.1.2.3");
  std::vector<InterfaceAddress> machine = Machine();
  for (InterfaceAddress& each : machine) each.has_default_route = false;
  EXPECT_THAT(AddressForOthers(false, machine).status().message(),
              HasSubstr("say -advertise=ADDR; this machine has 172.17.0.1 10.1.2.3 203.0.113.7"));
  EXPECT_EQ(*AddressForOthers(false, absl::MakeSpan(machine).subspan(4)), "203.0.113.7");
  EXPECT_THAT(AddressForOthers(true, machine).status().message(), HasSubstr("loopback"));
}

TEST(Addresses, TemplatesAreGoTemplates) {
  for (
      const auto& [text, address] : std::map<std::string, std::string>{
          {R"( {{- GetInterfaceIP "^dock" -}} )", "172.17.0.1"},
          {R"({{ GetPrivateInterfaces }})", "10.1.2.3 172.17.0.1"},
          {R"({{ GetPrivateInterfaces | sort "type,-address" | attr "address" }})", "172.17.0.1"},
          {R"({{ range GetPrivateInterfaces | offset 1 }}{{ attr "address" . }}{{ end }})",
           "172.17.0.1"},
          {R"({{ GetAllInterfaces | include "address" "^10\\." | math "address" "+254" | attr "address" }})",
           "10.1.3.1"},
          {R"({{ GetAllInterfaces | include "network" "1.0.0.0/8|203.0.0.0/8" | attr "address" }})",
           "203.0.113.7"}}) {
    EXPECT_EQ(Find(text), address);
  }
}

TEST(Addresses, ARoutableAddressOnLoopbackIsFound) {
  const InterfaceAddress routed{.interface = "lo", .address = "10.0.0.5", .loopback = true};
  EXPECT_EQ(FindAddresses("{{ GetInterfaceIP `lo` }}", {Machine()[0], routed})->at(0), "10.0.0.5");
  EXPECT_EQ(FindAddresses("{{ GetPrivateIP }}", {routed, Machine()[1]})->at(0), "172.17.0.1");
}

}  // namespace
}  // namespace konsul::agent
