#include "absl/strings/str_cat.h"
#include "sim/workloads/acl_model.h"

namespace konsul::workloads::acl_model {
namespace {

constexpr char kManagementPolicy[] = "00000000-0000-0000-0000-000000000001";
constexpr char kAnonymousToken[] = "00000000-0000-0000-0000-000000000002";

constexpr Duration kFilesRead = 2s;

struct Case {
  const char* method;
  std::string path;  // below /v1/acl/
  std::string body;
  Want want;
};

std::string Quoted(const char* member, size_t size, const std::string& start) {
  return absl::Substitute(R"({"$0":"$1$2"})", member, start, std::string(size - start.size(), 'x'));
}

}  // namespace

void CheckPolicyFiles(Episode& episode) {
  std::map<std::string, std::string> stored;  // rules by name
  for (int i = 0; i < 8; ++i) {
    const std::string name = episode.AnyName("file", 2), target = "/v1/acl/policy/name/" + name;
    const std::string rules = episode.Any({"", "broken {", R"(acl = "read")", R"(acl = "write")"});
    episode.files().policies[name] = rules;
    if (rules.empty()) episode.files().policies.erase(name);
    if (rules != "broken {") stored[name] = rules;
    episode.Sleep(kFilesRead);
    for (const auto& [each, wanted] : stored) {
      episode.Await(
          kFilesRead,
          [&, &each = each] {
            return At(episode.Get("/v1/acl/policy/name/" + each, {0}).json, "/Rules");
          },
          Json(wanted));
    }
    const Reply reply = episode.Get(target, {stored[name].empty() ? 404 : 200});
    if (stored[name].empty()) continue;
    episode.Write(episode.OneIn(2) ? "PUT" : "DELETE",
                  "/v1/acl/policy/" + TextAt(reply.json, "/ID"), R"({"Name":"a"})",
                  {500, "change its file"});
  }
}

void CheckRefusals(Episode& episode) {
  const std::string name = episode.Name("limit", 0), unknown = episode.NewUuid();
  const Json token =
      episode.Put("/v1/acl/token", Make(R"({"Policies":[{"Name":"global-management"}]})")).json;
  const std::string id = TextAt(token, "/AccessorID"), secret = TextAt(token, "/SecretID");
  const auto with = [](const char* format, const std::string& text) {
    return absl::Substitute(format, text);
  };
  const auto method = [&](const char* members) {
    return absl::Substitute(R"({"Name":"$0",$1})", name, members);
  };
  std::vector<Case> cases = {
      {"PUT", "policy", Quoted("Name", 128, name), {}},
      {"PUT", "policy", Quoted("Name", 129, name), {500, "invalid Name"}},
      {"PUT", "role", Quoted("Name", 256, name), {}},
      {"PUT", "role", Quoted("Name", 257, name), {500, "invalid Name"}},
      {"PUT", "role", R"({"Name":"a/b"})", {500, "invalid Name"}},
      {"PUT", "role", "", {500, "no Name"}},
      {"PUT", "policy", R"({"Name":"builtin/x"})", {500, "builtin/"}},
      {"PUT", "policy", R"({"Name":"x","Rules":"key {"})", {500, "Failed to parse ACL rules"}},
      {"PUT", "policy", with(R"({"Name":"x","ID":"$0"})", unknown), {400, "Cannot specify the ID"}},
      {"PUT", "policy/" + id, with(R"({"Name":"x","ID":"$0"})", unknown), {400, "do not match"}},
      {"PUT",
       absl::StrCat("policy/", kManagementPolicy),
       R"({"Name":"x"})",
       {500, "not permitted"}},
      {"DELETE", absl::StrCat("policy/", kManagementPolicy), "", {500, "not permitted"}},
      {"DELETE", absl::StrCat("token/", kAnonymousToken), "", {500, "not permitted"}},
      {"DELETE", "token/" + id, "", {500, "authorization token"}},
      {"DELETE", "role/", "", {400, "Missing"}},
      {"GET", "role/", "", {400, "Missing"}},
      {"GET", "policy/name/builtin/global-read-only", "", {200, R"(operator = \"read\")"}},
      {"GET", "tokens?policy=a&role=b", "", {500, "only filter by one"}},
      {"PUT", "token", Quoted("Description", 4096, "x"), {}},
      {"PUT", "token", Quoted("Description", 4097, "x"), {500, "more than 4096"}},
      {"PUT", "token", R"({"Policies":[{"Name":"none"}]})", {500, "No such ACL policy with name"}},
      {"PUT",
       "token",
       with(R"({"Roles":[{"ID":"$0"}]})", unknown),
       {500, "No such ACL role with ID"}},
      {"PUT", "token", R"({"Roles":1})", {400, "Roles"}},
      {"PUT", "token", R"({"AuthMethod":"x"})", {500, "disallowed"}},
      {"PUT", "token", R"({"Rules":"x"})", {500, "Rules cannot"}},
      {"PUT", "token", R"({"SecretID":"x"})", {500, "not a valid UUID"}},
      {"PUT", "token", R"({"SecretID":"00000000-0000-0000-0000-000000000009"})", {500, "reserved"}},
      {"PUT", "token", with(R"({"AccessorID":"$0","SecretID":"$0"})", unknown), {500, "is public"}},
      {"PUT", "token", with(R"({"AccessorID":"$0"})", id), {500, "already in use"}},
      {"PUT", "token", with(R"({"AccessorID":"$0"})", secret), {500, "already in use"}},
      {"PUT", "token", with(R"({"SecretID":"$0"})", id), {500, "already in use"}},
      {"PUT", "token", with(R"({"SecretID":"$0"})", secret), {500, "already in use"}},
      {"PUT", "token", R"({"ExpirationTTL":"-1s"})", {500, "should be > 0"}},
      {"PUT", "token", R"({"ExpirationTTL":"876000h"})", {}},
      {"PUT", "token", R"({"ExpirationTTL":"876001h"})", {500, "100 years"}},
      {"PUT", "token", R"({"ExpirationTTL":"","ExpirationTime":"0001-01-01T00:00:00Z"})", {}},
      {"PUT",
       "token",
       R"({"ExpirationTTL":"1h","ExpirationTime":"2030-01-01T00:00:00Z"})",
       {500, "both"}},
      {"PUT", "token", R"({"ExpirationTime":"2020-01-01T00:00:00Z"})", {500, "cannot be before"}},
      {"PUT", "token", R"({"ExpirationTime":"soon"})", {500, "not a time"}},
      {"PUT", "token", R"({"NodeIdentities":[{"NodeName":"a"}]})", {500, "missing its Datacenter"}},
      {"PUT",
       "token",
       with(R"({"ServiceIdentities":[{"ServiceName":"$0"}]})",
            episode.Any({"", "A", "-a", "a-", "a b"})),
       {500, "invalid name"}},
      {"PUT",
       "token",
       R"({"TemplatedPolicies":[{"TemplateName":"x"}]})",
       {500, "no such templated"}},
      {"PUT",
       "token",
       R"({"Local":true,"ServiceIdentities":[{"ServiceName":"a","Datacenters":["dc1"]}]})",
       {500, "on a local token"}},
      {"PUT",
       "token/" + id,
       with(R"({"SecretID":"$0"})", unknown),
       {500, "SecretID is not permitted"}},
      {"PUT", "token/" + id, R"({"Local":true})", {500, "toggle local"}},
      {"PUT", "token/" + id, R"({"AuthMethod":"x"})", {500, "Cannot change AuthMethod"}},
      {"PUT", "token/" + id, R"({"ExpirationTTL":"1h"})", {500, "Cannot change expiration"}},
      {"PUT", "bootstrap", "", {403, "no longer allowed"}},
      {"PUT", "bootstrap", R"({"BootstrapSecret":"x"})", {500, "not a valid UUID"}},
      {"POST", "logout", "", {403, "not created by a login"}},
      {"POST", "login", R"({"AuthMethod":"none"})", {403, "ACL not found"}},
      {"PUT", "import/x", "{}", {404, "kinds"}},
      {"PUT", "import/role", R"({"Name":"x","ID":"x"})", {500, "not a valid UUID"}},
      {"PUT", "import/token", with(R"({"AccessorID":"$0"})", unknown), {500, "no SecretID"}},
      {"PUT", "auth-method", method(R"("Type":"x")"), {500, "Type should be"}},
      {"PUT", "auth-method", method(R"("Type":"jwt","Config":{})"), {500, "exactly one"}},
      {"PUT",
       "auth-method",
       method(R"("Type":"jwt","Config":{"JWKSURL":"a","x":1})"),
       {500, "Invalid Auth Method"}},
      {"PUT",
       "auth-method",
       method(R"("Type":"jwt","Config":{"JWTValidationPubKeys":["x"]})"),
       {500, "public key in PEM"}},
      {"PUT",
       "auth-method",
       method(R"("Type":"jwt","Config":{"JWKSURL":"a","JWTSupportedAlgs":["HS256"]})"),
       {500, "JWTSupportedAlgs"}},
      {"PUT",
       "auth-method",
       method(R"("Type":"jwt","Config":{"JWKSURL":"a"},"TokenLocality":"x")"),
       {500, "TokenLocality"}},
      {"PUT",
       "auth-method",
       method(R"("Type":"jwt","Config":{"JWKSURL":"a"},"MaxTokenTTL":"999ms")"),
       {500, "MaxTokenTTL"}},
      {"PUT",
       "auth-method",
       method(R"("Type":"kubernetes","Config":{"ServiceAccountJWT":"a"})"),
       {500, "Host is required"}},
      {"PUT",
       "auth-method",
       method(R"("Type":"kubernetes","Config":{"Host":"a"})"),
       {500, "JWT is required"}},
      {"PUT",
       "auth-method",
       method(R"("Type":"kubernetes","Config":{"Host":"a","ServiceAccountJWT":"a","CACert":"a"})"),
       {500, "CACert"}},
      {"PUT",
       "auth-method",
       absl::Substitute(R"({"Name":"a","Type":"jwt","Config":{"JWKSURL":"a"},"Description":"$0"})",
                        std::string(4097, 'x')),
       {500, "more than 4096"}},
      {"PUT", "binding-rule", R"({"BindType":"role","BindName":"a"})", {500, "no AuthMethod"}},
      {"PUT", "binding-rule", R"({"AuthMethod":"a","BindName":"a"})", {500, "no BindType"}},
      {"PUT", "binding-rule", R"({"AuthMethod":"a","BindType":"role"})", {500, "no BindName"}},
      {"PUT",
       "binding-rule",
       R"({"AuthMethod":"a","BindType":"role","BindName":"a"})",
       {500, "cannot find auth method"}},
      {"POST", "explain", R"({"Resource":"x","Access":"read"})", {400, "Invalid Resource"}},
      {"POST",
       "explain",
       with(R"({"Resource":"node","Access":"$0"})",
            episode.Any({"x", "deny", "list", "write-prefix"})),
       {400, "Invalid Access"}},
      {"POST",
       "explain",
       R"({"Resource":"key","Access":"write-prefix",)"
       R"("Rules":"key_prefix \"\" {policy=\"write\"} key \"a\" {policy=\"read\"}"})",
       {200, "with that prefix"}},
      {"POST",
       "explain",
       R"({"Resource":"key","Access":"list","Rules":"x"})",
       {400, "Failed to parse"}},
      {"POST",
       "explain",
       with(R"({"Resource":"key","Access":"list","AccessorID":"$0"})", unknown),
       {404, "No token"}},
      {"POST",
       "explain",
       with(R"({"Resource":"key","Access":"list","AccessorID":"$0","Rules":""})", unknown),
       {400, "either"}},
      {"GET",
       "templated-policies",
       "",
       {200, R"("builtin/dns":{"TemplateName":"builtin/dns","Schema":"","Template":")"}},
      {"GET",
       "templated-policy/name/builtin/node",
       "",
       {200, R"({"TemplateName":"builtin/node","Schema":"{)"}},
      {"GET", "templated-policy/name/x", "", {400, "Invalid templated policy"}},
      {"POST",
       "templated-policy/preview/builtin/service",
       R"({"Name":"web"})",
       {200, "web-sidecar-proxy"}},
      {"POST", "templated-policy/preview/builtin/service", "", {400, "invalid name"}}};
  episode.As(secret);
  for (size_t left = episode.calm() ? cases.size() : 40; left > 0; --left) {
    std::swap(cases[episode.Below(cases.size())], cases.back());
    const Case& each = cases.back();
    const Reply reply = episode.Write(each.method, "/v1/acl/" + each.path, each.body, each.want);
    if (reply.status == 200 && each.method == absl::string_view("PUT"))
      episode.Write("DELETE",
                    absl::StrCat("/v1/acl/", each.path, "/", TextAt(reply.json, "/AccessorID"),
                                 TextAt(reply.json, "/ID")));
    cases.pop_back();
  }
  episode.As("anonymous");
  episode.Get("/v1/kv/a", {403, "lacks permission"});
  episode.As("");
  episode.Put("/v1/agent/token/x", Make("{}"), {404, "is unknown"});
  episode.Put("/v1/agent/token/dns", Make(R"({"Token":"\n"})"), {400, "printable"});
  episode.Write("DELETE", "/v1/acl/token/" + id);
}

}  // namespace konsul::workloads::acl_model
