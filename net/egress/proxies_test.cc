#include "net/egress/proxies.h"

#include <map>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::egress {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

bool IsProxied(const std::string& no_proxy, const std::string& host) {
  return Proxies{"proxy:3128", "", no_proxy}.For({host, 443}, true).value().has_value();
}

TEST(Proxies, NeverLeadToThisMachineOrItsMetadata) {
  for (const char* host : {"localhost", "LOCALHOST.", "127.9.0.1", "::1", "/run/vault.sock",
                           "169.254.169.254", "169.254.170.2", "169.254.170.23", "fd00:ec2::254",
                           "fd00:ec2::23", "metadata.google.internal"}) {
    EXPECT_FALSE(IsProxied("", host)) << host;
  }
}

TEST(Proxies, NoProxyListsDomainsAddressesAndPorts) {
  const std::string list =
      " A.example ,,.b.example,*.c.example,d.example:443,e.example:80,"
      "10.0.0.0/8,192.0.2.1,[fd00::1]:443,fd00:0::2,[,1.1/x,.";
  for (const char* host : {"a.example", "x.A.example.", "x.b.example", "x.c.example", "d.example",
                           "10.1.2.3", "192.0.2.1", "fd00::1", "fd00::2"}) {
    EXPECT_FALSE(IsProxied(list, host)) << host;
  }
  for (const char* host : {"xa.example", "b.example", "c.example", "e.example", "192.0.2.11"}) {
    EXPECT_TRUE(IsProxied(list, host)) << host;
    EXPECT_TRUE(IsProxied("", host)) << host;
    EXPECT_FALSE(IsProxied("*", host)) << host;
  }
}

TEST(Proxies, EachSchemeHasItsVariableInEitherCase) {
  const std::map<std::string, const char*> variables = {{"HTTPS_PROXY", "http://u:p%40@a:1/"},
                                                        {"https_proxy", "b:2"},
                                                        {"HTTP_PROXY", ""},
                                                        {"http_proxy", "c"}};
  const Proxies proxies = Proxies::Read(
      [&](const char* name) { return variables.contains(name) ? variables.at(name) : nullptr; });
  const Proxy secure = proxies.For({"x", 443}, true).value().value();
  EXPECT_EQ(secure.address.ToString(), "a:1");
  EXPECT_EQ(secure.authorization, "Basic dTpwQA==");
  EXPECT_EQ(proxies.For({"x", 80}, false).value().value().address.ToString(), "c:80");
  EXPECT_FALSE(Proxies{"a:1"}.For({"x", 80}, false).value());
}

TEST(Proxies, AnUnusableValueIsNotRepeated) {
  for (const char* value : {"socks5://secret@a", "https://secret@a", "http://secret:1/2@a",
                            "http://secret:1#2@a", "secret:1?2@a", "u:secret@a:port"}) {
    const std::string error(Proxies{value}.For({"x", 443}, true).status().message());
    EXPECT_THAT(error, HasSubstr("HTTPS_PROXY must be")) << value;
    EXPECT_THAT(error, Not(HasSubstr("secret")));
  }
}

}  // namespace
}  // namespace konsul::egress
