// `tls ca create`, `tls cert create`, and the TLS settings of commands that contact an agent.
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/template_settings.h"
#include "gmock/gmock.h"
#include "tests/support/cmd/konsulctl/ctl.h"

namespace konsul::ctl {
namespace {

namespace fs = std::filesystem;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class TlsCommandTest : public CtlTest {
 protected:
  TlsCommandTest() {
    fs::create_directory(directory_);
    fs::current_path(directory_);
  }
  ~TlsCommandTest() override {
    fs::current_path(before_);
    fs::remove_all(directory_);
  }

  const fs::path before_ = fs::current_path();
  const std::string directory_ = absl::StrCat(::testing::TempDir(), "/tls.", getpid());
};

TEST_F(TlsCommandTest, WritesConsulsFileNamesAndNeverOverwrites) {
  EXPECT_EQ(Run({"tls", "ca", "create"}).out,
            "==> Saved consul-agent-ca.pem\n==> Saved consul-agent-ca-key.pem\n");
  const std::string key = ReadFile("consul-agent-ca-key.pem").value();
  EXPECT_THAT(Run({"tls", "cert", "create", "-server"}).out,
              EndsWith("dc1-server-consul-0-key.pem\n"));
  EXPECT_THAT(Run({"tls", "cert", "create", "-server"}).out,
              EndsWith("dc1-server-consul-1-key.pem\n"));
  for (const char* file : {"consul-agent-ca-key.pem", "dc1-server-consul-0-key.pem"}) {
    EXPECT_EQ(fs::status(file).permissions(), fs::perms(0600));
  }
  EXPECT_EQ(Run({"tls", "ca", "create"}).error, "consul-agent-ca.pem already exists.");
  fs::remove("consul-agent-ca.pem");
  EXPECT_EQ(Run({"tls", "ca", "create"}).error, "consul-agent-ca-key.pem already exists.");
  EXPECT_FALSE(fs::exists("consul-agent-ca.pem"));
  EXPECT_EQ(ReadFile("consul-agent-ca-key.pem").value(), key);
}

TEST_F(TlsCommandTest, BadInputWritesNothing) {
  EXPECT_THAT(Run({"tls", "cert", "create", "-server", "-cli"}).error, HasSubstr("exactly one"));
  EXPECT_THAT(Run({"tls", "cert", "create", "-cli"}).error, HasSubstr("consul-agent-ca.pem"));
  EXPECT_THAT(Run({"tls", "ca", "create", "-days=0"}).error, HasSubstr("-days must be"));
  EXPECT_THAT(Run({"tls", "ca", "create", "-domain=../x"}).error, HasSubstr("-domain must be"));
  EXPECT_TRUE(fs::is_empty("."));
}

TEST_F(TlsCommandTest, TlsNeverFallsBackToPlaintext) {
  Serve([](const http::Request&) { return Json("[]"); });
  world.OnFiber([&] {
    const Api::Options required = {.token = "t", .tls = {.enabled = true}};
    for (const auto& api : {Api::Open(world.env, "https://127.0.0.1:8500", {}),
                            Api::Open(world.env, "http://127.0.0.1:8500", required)}) {
      EXPECT_FALSE((*api)->Clone()->Send({.path = "/", .timeout = 1s}).ok());
    }
  });
  EXPECT_THAT(requests, IsEmpty());
  EXPECT_THAT(Run({"migrate", "check", "-from=https://127.0.0.1", "-from-ca-file=no.pem"}).error,
              HasSubstr("\"no.pem\""));
}

TEST_F(TlsCommandTest, TemplateFilesSetTlsAndBasicAuthentication) {
  std::ofstream("c.hcl") << R"(consul { ssl { ca_cert = "ca", cert = "both", verify = false } }
                               template { contents = "x" })";
  const client::TlsSettings tls =
      TemplateSettings::Of({.values = {{"config", {"c.hcl"}}}}, {.server_name = "s"})->tls;
  EXPECT_TRUE(tls.enabled && !tls.verify);
  EXPECT_EQ(absl::StrCat(tls.ca_file, " ", tls.key_file, " ", tls.server_name), "ca both s");

  std::string authorization;
  Serve([&](const http::Request& request) {
    authorization = std::string(request.headers.Get("Authorization").value_or(""));
    return Json(R"([{"Key":"k","Value":"dg=="}])", 1);
  });
  std::ofstream("c.hcl") << R"(consul { auth { username = "u", password = "p" } }
                               template { contents = "{{ key \"k\" }}" })";
  EXPECT_EQ(Run({"template", "-once", "-config=c.hcl"}).error, "");
  EXPECT_EQ(authorization, "Basic dTpw");
}

}  // namespace
}  // namespace konsul::ctl
