// A model client (episode.h) for what operators configure: schemas, history rules, segments, quotas
// and the like. Each object must be readable and listed after it was written, and neither after it
// was deleted. After healing, the client also reads what a server reports about itself.
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/kv/secrets.h"
#include "sim/workloads/episode.h"

namespace konsul::workloads {
namespace {

using Targets = std::vector<std::string>;

void RequireShown(Episode& e, const Targets& targets, const std::string& text, bool shown) {
  for (const std::string& target : targets) {
    const Reply reply = e.Get("/v1/" + target, {shown ? 200 : 0});
    e.Require((reply.status == 200 && absl::StrContains(reply.body, text)) == shown,
              absl::StrCat(text, shown ? " is missing" : " is shown after its deletion"));
  }
}

// `text` is in the responses to `views` until `target` is deleted.
void ShownUntilDeleted(Episode& e, const std::string& target, const Targets& views,
                       const std::string& text) {
  RequireShown(e, views, text, true);
  e.Write("DELETE", "/v1/" + target);
  RequireShown(e, views, text, false);
}

void UseKeyRules(Episode& e) {
  const std::string prefix = e.Name("k", 0) + "/", in = "?prefix=" + prefix;
  e.Write("PUT", "/v1/history/rules" + in);
  e.Write("PUT", "/v1/kv/" + prefix + "a", "1");
  const uint64_t index = e.Get("/v1/kv/" + prefix + "a").index;
  e.Write("PUT", "/v1/kv/" + prefix + "b", "2");
  e.Expect(At(e.Get("/v1/history/changes" + in).json, "/Items"),
           Make(R"([{"Key":"$0b"},{"Key":"$0a"}])", prefix));
  e.Expect(At(e.Get(absl::StrCat("/v1/history/diff", in, "&from=", index)).json, "/Items"),
           Make(R"([{"Key":"$0b","Before":null}])", prefix));
  ShownUntilDeleted(e, "history/rules" + in, {"history/rules"}, prefix);

  e.Write("PUT", "/v1/schema" + in, R"({"type":"integer"})");
  e.Query("PUT", "/v1/schema/check/" + prefix + "a", "[]", {200, R"("Valid":false)"});
  ShownUntilDeleted(e, "schema" + in, {"schemas", "schema" + in}, prefix);

  const std::string mark = absl::StrCat("kv/", kv::kSecretMarks, prefix);
  e.Write("PUT", "/v1/" + mark);
  ShownUntilDeleted(e, mark, {"secret-prefixes"}, prefix);
}

void UseSegment(Episode& e) {
  const std::string name = e.Name("segment", 0);
  e.Put("/v1/segment/" + name, Make(R"({"Discover":["default"]})"));
  e.Get("/v1/segments/check?to=default&from=" + name, {200, R"("Allowed":true)"});
  e.Get("/v1/segments/nftables?segment=" + name, {200, "table inet"});
  ShownUntilDeleted(e, "segment/" + name,
                    {"segment/" + name, "segments", "segments/members", "operator/segment"}, name);
}

void UseQuery(Episode& e) {
  const std::string name = e.Name("query", 0);
  const std::string body = absl::Substitute(R"({"Name":"$0","Service":{"Service":"a"}})", name);
  const std::string id = TextAt(e.Write("POST", "/v1/query", body).json, "/ID");
  ShownUntilDeleted(e, "query/" + id, {"query", "query/" + name + "/explain"}, id);
}

void UseAclObjects(Episode& e) {
  const std::string name = e.Name("rights", 0);
  const auto create = [&](const char* kind, const Json& body, const char* id) {
    return TextAt(e.Put(absl::StrCat("/v1/acl/", kind), body).json, id);
  };
  const std::string policy = create("policy", Make(R"({"Name":"$0"})", name), "/ID");
  const std::string role =
      create("role", Make(R"({"Name":"$0","Policies":[{"ID":"$1"}]})", name, policy), "/ID");
  const std::string token = create("token", Make(R"({"Description":"$0"})", name), "/AccessorID");
  const std::string assignment =
      "acl/assignment/" +
      create("assignment",
             Make(R"({"Role":{"ID":"$0"},"AccessorID":"$1","ExpirationTTL":"1h"})", role, token),
             "/ID");
  ShownUntilDeleted(e, assignment,
                    {assignment, "acl/assignments", "acl/effective?accessor=" + token}, name);
  e.Put("/v1/quota/token/" + token, Make(R"({"Watches":77})"));
  ShownUntilDeleted(e, "quota/token/" + token, {"quota/token/" + token}, R"("Watches":77)");
  RequireShown(e, {"quota/tokens"}, token, false);
  ShownUntilDeleted(e, "acl/token/" + token, {"browse/tokens?q=" + name}, token);
  ShownUntilDeleted(e, "acl/role/" + role, {"browse/roles?q=" + name}, role);
  ShownUntilDeleted(e, "acl/policy/" + policy, {"browse/policies?q=" + name}, policy);
}

void ReadStatus(Episode& e) {
  const std::vector<Site::Node>& servers = e.context().sites[0].servers;
  const Site::Node server = servers[e.Below(servers.size())];
  e.Through({server.http});
  e.Put("/v1/usage/budget/default", Make(R"({"Amount":5})"));
  ShownUntilDeleted(e, "usage/budget/default", {"usage/budgets"}, R"("Amount":5)");
  const std::string name = absl::StrCat("\"", server.name, "\"");
  RequireShown(e,
               {"cluster/status", "cluster/peers", "cluster/stats", "agent/ui", "quota",
                "coordinate/datacenters"},
               name, true);
  const Json leader = e.Get("/v1/cluster/leader").json;
  e.Expect(At(leader, "/Address"), e.Get("/v1/status/leader").json);
  e.Write("PUT", "/v1/agent/join/" + servers[0].http.host);
  e.Write("PUT", "/v1/agent/force-leave/" + e.Name("nobody", 0), "", {500, "No node found"});
  // These depend on other workloads, so only their form is known.
  const std::pair<const char*, const char*> reports[] = {{"agent/host", "Memory"},
                                                         {"agent/version", "HumanVersion"},
                                                         {"agent/metrics", "Gauges"},
                                                         {"namespace/default", "Quota"},
                                                         {"segments/self", "Segment"},
                                                         {"usage/settings", "Prices"},
                                                         {"usage/idle", "Observed"},
                                                         {"browse/conflicts", "Items"},
                                                         {"connect/ca/configuration", "Provider"}};
  for (const auto& [target, text] : reports) RequireShown(e, {target}, text, true);
  RequireShown(e,
               {"coordinate/nodes", "connect/rejections", "acl/users", "acl/groups", "acl/sync",
                "acl/login-methods", "operator/replication/roots", "agent/connect/proxies"},
               "[", true);
  e.Get("/v1/ws", {426});
}

void UseObjects(Episode& episode, const std::string&) {
  for (const auto use : {&UseKeyRules, &UseSegment, &UseQuery, &UseAclObjects}) use(episode);
  if (episode.calm()) ReadStatus(episode);
}

constexpr Model kObjectModel = {"objectModel", "object-model", &UseObjects};

}  // namespace

WorkloadType ObjectModel() { return ModelType<kObjectModel>(); }

}  // namespace konsul::workloads
