// The `acl` commands, `login` and the ACL part of `migrate`, against scripted agents.
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <map>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/redact.h"
#include "gmock/gmock.h"
#include "tests/support/cmd/konsulctl/ctl.h"

namespace konsul::ctl {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

class AclTest : public CtlTest {
 protected:
  void SetUp() override {
    Serve([this](const http::Request& request) {
      const std::string caller(request.headers.Get("X-Consul-Token").value_or(""));
      const std::string path = absl::StrCat(caller == "source" ? "source " : "", request.path);
      if (path.ends_with("/v1/status/leader")) return Json("\"10.0.0.1:8300\"");
      if (errors.contains(path)) return http::Response::Text(errors[path], "refused");
      if (bodies.contains(path)) return Json(bodies[path]);
      return Json(request.method == "GET" ? "[]" : "{}");
    });
  }
  ~AclTest() override { std::filesystem::remove(file); }

  Outcome Migrate(const char* verb) {
    requests.clear();
    return Run({"migrate", verb, "-from=127.0.0.1", "-from-token=source"});
  }
  std::vector<std::string> Writes() const {
    std::vector<std::string> writes = requests;
    std::erase_if(writes, [](const std::string& each) { return each.starts_with("GET"); });
    return writes;
  }

  // By path, which has "source " before it for requests with the token "source".
  std::map<std::string, std::string> bodies;
  std::map<std::string, int> errors;
  const std::string file = absl::StrCat(::testing::TempDir(), "/acl.", getpid());
};

TEST_F(AclTest, TokenCreateSendsEveryKindOfLinkAndPrintsLikeConsul) {
  bodies["/v1/acl/policies"] = R"([{"ID":"ab1"},{"ID":"cd2"}])";
  bodies["/v1/acl/token"] = R"({"AccessorID":"a","SecretID":"s","Hash":"AAE=","CreateIndex":3,
      "ModifyIndex":4,"CreateTime":"2026-01-02T03:04:05.6Z","Policies":[{"ID":"ab1","Name":"p"}],
      "NodeIdentities":[{"NodeName":"n","Datacenter":"dc1"}],
      "TemplatedPolicies":[{"TemplateName":"builtin/service","TemplateVariables":{"Name":"x"}}]})";
  EXPECT_EQ(Run({"acl", "token", "create", "-meta", "-expires-ttl=1h", "-policy-id=a",
                 "-role-name=r", "-service-identity=web:dc1,dc2", "-node-identity=n:dc1",
                 "-templated-policy=builtin/service", "-var=name:x"})
                .out,
            "AccessorID:       a\n"
            "SecretID:         s\n"
            "Description:      \n"
            "Local:            false\n"
            "Create Time:      2026-01-02 03:04:05.6 +0000 UTC\n"
            "Hash:             0001\n"
            "Create Index:     3\n"
            "Modify Index:     4\n"
            "Policies:\n   ab1 - p\n"
            "Node Identities:\n   n (Datacenter: dc1)\n"
            "Templated Policies:\n   builtin/service\n      Name: x\n      Datacenters: all\n\n");
  EXPECT_EQ(requests.back(),
            R"(PUT /v1/acl/token {"ExpirationTTL":"1h",)"
            R"("NodeIdentities":[{"NodeName":"n","Datacenter":"dc1"}],"Policies":[{"ID":"ab1"}],)"
            R"("Roles":[{"Name":"r"}],)"
            R"("ServiceIdentities":[{"ServiceName":"web","Datacenters":["dc1","dc2"]}],)"
            R"("TemplatedPolicies":[{"TemplateName":"builtin/service",)"
            R"("TemplateVariables":{"Name":"x"}}]})");
}

TEST_F(AclTest, UpdatesReplaceAppendOrClear) {
  const std::string object = R"({"ID":"a1","AccessorID":"a1","Name":"r","Description":"d",)"
                             R"("Policies":[{"ID":"1","Name":"p"}]})";
  bodies["/v1/acl/tokens"] = bodies["/v1/acl/roles"] = "[" + object + "]";
  bodies["/v1/acl/token/a1"] = bodies["/v1/acl/role/a1"] = object;
  const auto sent = [&](const char* kind, std::vector<std::string> args) {
    args.insert(args.begin(), {"acl", kind, "update", "-id=a"});
    const Outcome outcome = Run(args);
    return outcome.error.empty() ? requests.back() : outcome.error;
  };
  const std::string both = R"("Policies":[{"ID":"1","Name":"p"},{"Name":"q"}])";
  EXPECT_THAT(sent("token", {"-policy-name=q"}), HasSubstr(R"("Policies":[{"Name":"q"}])"));
  EXPECT_THAT(sent("token", {"-append-policy-name=q"}), HasSubstr(both));
  EXPECT_THAT(sent("token", {"-merge-policies", "-policy-name=q"}), HasSubstr(both));
  EXPECT_EQ(sent("token", {}), "PUT /v1/acl/token/a1 " + object);
  EXPECT_THAT(sent("token", {"-policy-name=q", "-append-policy-name=p"}), HasSubstr("cannot both"));
  EXPECT_THAT(sent("role", {"-policy-name=q"}), HasSubstr(both));
  EXPECT_EQ(sent("role", {"-no-merge", "-name=s"}),
            R"(PUT /v1/acl/role/a1 {"ID":"a1","Name":"s","Inherits":[]})");
}

TEST_F(AclTest, TemplatedPoliciesComeFromFiles) {
  std::ofstream(file) << R"(TemplatedPolicy "builtin/service" { Name = "a" }
                            TemplatedPolicy "builtin/dns" {})";
  Run({"acl", "role", "create", "-name=r", "-templated-policy-file", file});
  EXPECT_THAT(requests,
              ElementsAre(HasSubstr(
                  R"([{"TemplateName":"builtin/service","TemplateVariables":{"Name":"a"}},)"
                  R"({"TemplateName":"builtin/dns"}])")));
  std::ofstream(file) << "policy = 1";
  EXPECT_THAT(Run({"acl", "role", "create", "-name=r", "-templated-policy-file", file}).error,
              HasSubstr("expected blocks"));
}

TEST_F(AclTest, BadInputChangesNothing) {
  bodies["/v1/acl/tokens"] = R"([{"AccessorID":"a1"},{"AccessorID":"a2"}])";
  const std::pair<std::vector<std::string>, const char*> cases[] = {
      {{"acl", "token", "delete", "-id=a"}, "More than one token"},
      {{"acl", "token", "delete", "-id=s3cret"}, "No token ID"},
      {{"acl", "token", "delete", "-id="}, "is empty"},
      {{"acl", "token", "create"}, "at least one link"},
      {{"acl", "token", "create", "-node-identity=n"}, "NAME:DC"},
      {{"acl", "token", "create", "-policy-name=p", "-var=name:x"}, "exactly one"},
      {{"acl", "token", "create", "-policy-name=p", "-expires-ttl=1y"}, "is not a duration"},
      {{"acl", "policy", "create"}, "-name is required"},
      {{"acl", "policy", "delete", "-name=x"}, "No such policy with name x"},
      {{"acl", "auth-method", "create", "-name=m", "-type=jwt", "-config={s3cret"}, "JSON object"},
      {{"acl", "set-agent-token", "s3cret", "agent"}, "TYPE must be"},
      {{"acl", "bootstrap", "s3cret"}, "unreadable"}};
  for (const auto& [args, message] : cases) {
    const std::string error = Run(args).error;
    EXPECT_THAT(error, HasSubstr(message));
    EXPECT_THAT(error, Not(HasSubstr("s3cret")));
  }
  EXPECT_THAT(Writes(), IsEmpty());
}

TEST_F(AclTest, ExpandedTokensAndTemplatePreviewsShowRules) {
  bodies["/v1/acl/token/00000000-0000-0000-0000-000000000002"] =
      R"({"AgentACLDefaultPolicy":"deny","ExpandedPolicies":[{"Name":"p","Rules":"R"}]})";
  const std::string out = Run({"acl", "token", "read", "-accessor-id=anonymous", "-expanded"}).out;
  EXPECT_THAT(requests.back(), HasSubstr("?expanded=true"));
  EXPECT_THAT(out, HasSubstr("Rules:\nR\n"));
  EXPECT_THAT(out, HasSubstr("Default Policy: deny\n"));
  bodies["/v1/acl/templated-policy/preview/builtin/node"] = R"({"Rules":"N"})";
  EXPECT_THAT(Run({"acl", "templated-policy", "preview", "-name=builtin/node", "-var=name:n"}).out,
              HasSubstr("Rules:\nN\n"));
  EXPECT_EQ(requests.back(), R"(POST /v1/acl/templated-policy/preview/builtin/node {"Name":"n"})");
}

TEST_F(AclTest, LoginWritesTheSecretToAPrivateFile) {
  std::ofstream(file) << "jwt\n";
  bodies["/v1/acl/login"] = R"({"SecretID":"new"})";
  EXPECT_EQ(Run({"login", "-token=old", "-method=m", "-meta=a=b=c", "-bearer-token-file", file,
                 "-token-sink-file", file})
                .error,
            "");
  EXPECT_THAT(
      requests,
      ElementsAre(
          R"(POST /v1/acl/login {"AuthMethod":"m","BearerToken":"jwt","Meta":{"a":"b=c"}})"));
  EXPECT_EQ(token, "");
  EXPECT_EQ(ReadFile(file).value(), "new");
  EXPECT_EQ(std::filesystem::status(file).permissions(), std::filesystem::perms(0600));
}

TEST_F(AclTest, ExplainTellsAllowedDeniedAndErrorsApart) {
  const std::vector<std::string> args = {"acl", "explain", "-rules=R", "key", "read", "a"};
  bodies["/v1/acl/explain"] = R"({"Allow":true,"Source":"policy \"p\"","Rule":"R"})";
  const Outcome allowed = Run(args);
  EXPECT_EQ(allowed.out, "Decision:    allowed\nSource:      policy \"p\"\nRule:        R\n");
  EXPECT_EQ(allowed.code, 0);
  EXPECT_EQ(requests.back(),
            R"(POST /v1/acl/explain {"Resource":"key","Access":"read","Segment":"a","Rules":"R"})");
  bodies["/v1/acl/explain"] = R"({"Allow":false})";
  EXPECT_EQ(Run(args).code, 1);
  errors["/v1/acl/explain"] = 403;
  EXPECT_EQ(Run(args).code, 2);
}

TEST_F(AclTest, MigrationImportsObjectsUnchangedAndInDependencyOrder) {
  bodies = {{"source /v1/acl/tokens", R"([{"AccessorID":"t"},{"AccessorID":"l","Legacy":true}])"},
            {"source /v1/acl/token/t", R"({"AccessorID":"t", "SecretID":"s"})"},
            {"source /v1/acl/policies", R"([{"ID":"p"}])"},
            {"source /v1/acl/policy/p", R"({"Rules":"R"})"},
            {"source /v1/query", R"([{"ID":"1","Name":"q","Token":"s"}])"}};
  Outcome outcome = Migrate("copy");
  EXPECT_THAT(Writes(),
              ElementsAre(R"(PUT /v1/acl/import/policy {"Rules":"R"})",
                          R"(PUT /v1/acl/import/token {"AccessorID":"t", "SecretID":"s"})",
                          HasSubstr(R"("Token":"s")")));
  EXPECT_THAT(outcome.out, HasSubstr("ACLs: 1 policies, 0 roles"));
  EXPECT_THAT(outcome.error, HasSubstr("ACL token l: upgrade this legacy token"));

  bodies["source /v1/acl/token/t"] = R"({"SecretID":"<hidden>"})";
  bodies["source /v1/query"] = R"([{"Name":"q","Token":"<hidden>"}])";
  outcome = Migrate("copy");
  EXPECT_THAT(Writes(), Not(Contains(HasSubstr("hidden"))));
  EXPECT_THAT(outcome.error, HasSubstr("ACL tokens: -from-token needs acl:write"));
  EXPECT_THAT(outcome.error, HasSubstr("prepared query q: its token is hidden"));
}

TEST_F(AclTest, MigrationReportsAclsThatAreDisabledOnOneSide) {
  bodies["source /v1/acl/policies"] = R"([{"ID":"p"}])";
  EXPECT_THAT(Migrate("check").out, ::testing::ContainsRegex("ACL policies +1 +copied"));
  errors = {{"/v1/acl/policies", 401}};
  EXPECT_THAT(Migrate("check").out, ::testing::ContainsRegex("missing +ACLs are disabled here"));
  EXPECT_THAT(Migrate("copy").error, HasSubstr("ACLs: they are disabled here"));
  errors = {{"source /v1/acl/policies", 401}};
  EXPECT_THAT(Migrate("check").out, HasSubstr("enabled here but not in the source"));
  const Outcome outcome = Migrate("copy");
  EXPECT_THAT(outcome.out, HasSubstr("ACLs: disabled in the source"));
  EXPECT_EQ(outcome.error, "");
}

TEST_F(AclTest, DebugBundlesOmitSecretsThatTheAgentReturns) {
  bodies["/v1/agent/self"] = R"({"ACLAgentToken":"a\"b","Note":"my-own-token","Tokens":"2"})";
  EXPECT_EQ(Run({"debug", "-token=my-own-token", "-capture=agent", "-duration=1s", "-archive=false",
                 "-output", file})
                .error,
            "");
  EXPECT_EQ(ReadFile(file + "/agent.json").value(),
            R"({"ACLAgentToken":"hidden","Note":"hidden","Tokens":"2"})");
  std::filesystem::remove_all(file);
  EXPECT_EQ(Redact("GET /v1/kv/a?token=x&raw \xff", "a"), "GET /v1/kv/a?token=hidden&raw \xff");
}

}  // namespace
}  // namespace konsul::ctl
