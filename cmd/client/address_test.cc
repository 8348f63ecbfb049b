#include "cmd/client/address.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::client {
namespace {

TEST(HttpAddress, IsTakenInEveryFormPeopleWrite) {
  for (const char* text : {"127.0.0.1:8500", "127.0.0.1", "http://127.0.0.1:8500/", "localhost",
                           "http://localhost:8500"}) {
    auto endpoint = ResolveHttpAddress(text);
    ASSERT_TRUE(endpoint.ok()) << endpoint.status();
    EXPECT_EQ(endpoint->ToString(), "127.0.0.1:8500") << text;
  }
  EXPECT_EQ(ResolveHttpAddress("[::1]:9")->ToString(), "[::1]:9");
  for (const char* text : {"unix:///run/a.sock", "/run/a.sock"}) {
    EXPECT_EQ(ResolveHttpAddress(text)->ToString(), "unix:///run/a.sock");
  }
}

TEST(HttpAddress, HttpsKeepsTheHostNameForTheCertificate) {
  const HttpAddress address = ResolveAgentAddress("https://localhost/").value();
  EXPECT_TRUE(address.https);
  EXPECT_EQ(address.host, "localhost");
  EXPECT_EQ(address.endpoint.ToString(), "127.0.0.1:443");
  EXPECT_FALSE(ResolveAgentAddress("localhost:8501")->https);
}

TEST(HttpAddress, MistakesNameTheText) {
  EXPECT_THAT(std::string(ResolveHttpAddress("https://x").status().message()),
              testing::HasSubstr("TLS"));
  EXPECT_THAT(std::string(ResolveHttpAddress("127.0.0.1:x").status().message()),
              testing::HasSubstr("127.0.0.1:x"));
  EXPECT_FALSE(ResolveHttpAddress("").ok());
  EXPECT_FALSE(ResolveHttpAddress("unix://a.sock").ok());
}

}  // namespace
}  // namespace konsul::client
