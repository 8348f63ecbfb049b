// Commands that ask one question: what they send, what they print, when they fail.
#include <fstream>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "gmock/gmock.h"
#include "tests/support/cmd/konsulctl/ctl.h"

namespace konsul::ctl {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

class AskTest : public CtlTest {
 protected:
  // Every request is answered the same.
  void Answer(std::string body, int status = 200) {
    Serve([=](const http::Request&) { return http::Response::Json(status, body); });
  }
};

TEST_F(AskTest, FlagsOfAllCommandsReachTheServer) {
  Answer(R"([{"Key":"k","Value":"dg==","Flags":0,"CreateIndex":1,"ModifyIndex":1,"LockIndex":0}])");
  EXPECT_EQ(Run({"kv", "get", "-token=t", "-datacenter=dc2", "-consistent", "k"}).out, "v\n");
  EXPECT_THAT(requests, ElementsAre("GET /v1/kv/k?consistent&dc=dc2"));
  EXPECT_EQ(token, "t");
  EXPECT_EQ(Run({"kv", "get", "-stale", "-consistent", "k"}).code, kExitUsage);
}

TEST_F(AskTest, ExportPrintsWhatConsulImports) {
  Serve([](const http::Request& request) {
    if (request.path != "/v1/kv/a") return http::Response::Text(404, "");  // as Consul does
    return Json(
        R"([{"Key":"a\"b","Value":"AQ==","Flags":18446744073709551615},{"Key":"c","Value":null}])");
  });
  EXPECT_EQ(Run({"kv", "export", "a"}).out,
            "[\n\t{\n\t\t\"key\": \"a\\\"b\",\n\t\t\"flags\": 18446744073709551615,\n"
            "\t\t\"value\": \"AQ==\"\n\t},\n"
            "\t{\n\t\t\"key\": \"c\",\n\t\t\"flags\": 0,\n\t\t\"value\": \"\"\n\t}\n]\n");
  EXPECT_THAT(requests, ElementsAre("GET /v1/kv/a?recurse", "GET /v1/secret-prefixes"));
}

TEST_F(AskTest, ImportWritesOneKeyAfterTheOther) {
  Answer("true");
  const std::string data = R"([{"key":"a","flags":7,"value":"MQ=="},{"key":"b","value":""}])";
  EXPECT_EQ(Run({"kv", "import", "-prefix=p", data}).out, "Imported: p/a\nImported: p/b\n");
  EXPECT_THAT(requests, ElementsAre("PUT /v1/kv/p/a?flags=7 1", "PUT /v1/kv/p/b"));
}

TEST_F(AskTest, ImportChecksAllBeforeItWritesAny) {
  Answer("true");
  for (const char* data :
       {R"([{"key":"a","value":"MQ=="},{"key":"b","value":"!"}])", R"([{"value":"MQ=="}])", "{}",
        "x", R"([{"key":"a","flags":"x","value":""}])", R"([{"key":"a","flags":-1,"value":""}])"}) {
    EXPECT_THAT(Run({"kv", "import", data}).error, HasSubstr("malformed")) << data;
  }
  EXPECT_THAT(requests, ElementsAre());
}

TEST_F(AskTest, ImportSaysWhereItStopped) {
  Serve([](const http::Request& request) {
    return absl::EndsWith(request.path, "b") ? http::Response::Text(500, "No cluster leader")
                                             : http::Response::Text(200, "true");
  });
  const Outcome outcome = Run({"kv", "import", R"([{"key":"a"},{"key":"b"},{"key":"c"}])"});
  EXPECT_EQ(outcome.out, "Imported: a\n");
  EXPECT_THAT(outcome.error, HasSubstr("No cluster leader"));
  EXPECT_THAT(outcome.error, HasSubstr("Not imported: b and what follows"));
}

TEST_F(AskTest, SessionCreateSaysOnlyWhatItWasTold) {
  Answer(R"({"ID":"s1"})");
  EXPECT_EQ(Run({"session", "create"}).out, "s1\n");
  EXPECT_EQ(Run({"session", "create", "-name=n", "-ttl=15s", "-behavior=delete", "-check="}).out,
            "s1\n");
  EXPECT_THAT(requests,
              ElementsAre("PUT /v1/session/create {}",
                          "PUT /v1/session/create "
                          R"({"Name":"n","TTL":"15s","Behavior":"delete","NodeChecks":[]})"));
  EXPECT_EQ(Run({"session", "create", "-ttl=15"}).code, kExitUsage);
}

TEST_F(AskTest, SessionsAreShown) {
  Answer(R"([{"ID":"s1","Name":"","Node":"n1","LockDelay":15000000000,"Behavior":"release",)"
         R"("TTL":"10s","NodeChecks":["serfHealth"],"CreateIndex":5,"ModifyIndex":6}])");
  EXPECT_EQ(Run({"session", "list"}).out,
            "ID  Name  Node  TTL  Behavior  LockDelay\ns1  -     n1    10s  release   15s\n");
  EXPECT_THAT(Run({"session", "info", "s1"}).out, HasSubstr("NodeChecks   serfHealth\n"));
  EXPECT_EQ(Run({"session", "renew", "s1"}).out, "Success! Session renewed: s1 for 10s\n");
  EXPECT_THAT(Run({"session", "node", "n1"}).out, HasSubstr("s1"));
  EXPECT_EQ(requests.back(), "GET /v1/session/node/n1");
}

TEST_F(AskTest, AMissingSessionIsAFailure) {
  Serve([](const http::Request& request) {
    return request.method == "PUT" ? http::Response::Text(404, "Session id 'x' not found")
                                   : http::Response::Json(200, "[]");
  });
  EXPECT_EQ(Run({"session", "info", "x"}).error, "Error! No such session: x");
  EXPECT_EQ(Run({"session", "renew", "x"}).error, "Error! No such session: x");
}

TEST_F(AskTest, TxnShowsResultsAndReasons) {
  int status = 200;
  Serve([&](const http::Request&) {
    return status == 200 ? http::Response::Json(200, R"({"Results":[],"Errors":null})")
                         : http::Response::Json(
                               409, R"({"Results":null,"Errors":[{"OpIndex":1,"What":"no key"}]})");
  });
  EXPECT_EQ(Run({"txn", "[]"}).out, "{\n    \"Results\": [],\n    \"Errors\": null\n}\n");
  EXPECT_EQ(requests.back(), "PUT /v1/txn []");
  status = 409;
  const Outcome rolled_back = Run({"txn", "-format=json", "[]"});
  EXPECT_EQ(rolled_back.error, "Error! Rolled back, nothing was changed\n  operation 1: no key");
  EXPECT_THAT(rolled_back.out, HasSubstr("\"OpIndex\":1"));
}

TEST_F(AskTest, ServicesAreRegisteredByFlagsOrFiles) {
  Answer("");
  EXPECT_EQ(Run({"services", "register", "-name=web", "-port=80", "-tag=a", "-meta=k=v"}).out,
            "Registered service: web\n");
  const std::string path = absl::StrCat(::testing::TempDir(), "/services.json");
  std::ofstream(path) << R"({"service":{"name":"a"},"services":[{"Name":"b","ID":"b1"}]})";
  EXPECT_EQ(Run({"services", "register", path}).out,
            "Registered service: a\nRegistered service: b\n");
  EXPECT_EQ(Run({"services", "deregister", path, "-id=c"}).out,
            "Deregistered service: c\nDeregistered service: a\nDeregistered service: b1\n");
  EXPECT_THAT(requests, ElementsAre("PUT /v1/agent/service/register "
                                    R"({"Name":"web","Port":80,"Tags":["a"],"Meta":{"k":"v"}})",
                                    R"(PUT /v1/agent/service/register {"name":"a"})",
                                    R"(PUT /v1/agent/service/register {"Name":"b","ID":"b1"})",
                                    "PUT /v1/agent/service/deregister/c",
                                    "PUT /v1/agent/service/deregister/a",
                                    "PUT /v1/agent/service/deregister/b1"));
  EXPECT_EQ(Run({"services", "register"}).code, kExitUsage);
  EXPECT_EQ(Run({"services", "register", "-name=a", path}).code, kExitUsage);
  std::ofstream(path) << "{}";
  EXPECT_THAT(Run({"services", "register", path}).error, HasSubstr("nothing is defined"));
}

TEST_F(AskTest, ChecksOfFilesAreRegisteredToo) {
  Answer("");
  const std::string path = absl::StrCat(::testing::TempDir(), "/checks.hcl");
  std::ofstream(path) << "check { name = \"disk\" }\n"
                         "check { name = \"ping\", check_id = \"p\", service_id = \"a\" }\n"
                         "service { name = \"a\" }\n";
  EXPECT_EQ(Run({"services", "register", path}).out,
            "Registered service: a\nRegistered check: disk\nRegistered check: ping\n");
  EXPECT_EQ(Run({"services", "deregister", path}).out,
            "Deregistered check: disk\nDeregistered check: p\nDeregistered service: a\n");
  EXPECT_THAT(requests,
              ElementsAre(R"(PUT /v1/agent/service/register {"name":"a"})",
                          R"(PUT /v1/agent/check/register {"name":"disk"})",
                          R"(PUT /v1/agent/check/register )"
                          R"({"name":"ping","check_id":"p","service_id":"a"})",
                          "PUT /v1/agent/check/deregister/disk", "PUT /v1/agent/check/deregister/p",
                          "PUT /v1/agent/service/deregister/a"));
  std::ofstream(path) << "checks = [{ name = \"disk\" }]";
  EXPECT_EQ(Run({"services", "register", path}).out, "Registered check: disk\n");
}

TEST_F(AskTest, AServiceOfAnotherAgentIsSaidToBeThere) {
  std::string instances = R"([{"Node":"a2","ServiceID":"db"},{"Node":"n1","ServiceID":"db-1"}])";
  Serve([&](const http::Request& request) {
    if (request.method == "PUT") return http::Response::Text(404, "Unknown service ID");
    const bool self = request.path == "/v1/agent/self";
    return http::Response::Json(200, self ? R"({"Config":{"NodeName":"n1"}})" : instances);
  });
  const std::string there =
      "Error! db is not on n1; there is db on a2, db-1 on n1: ask the agent there";
  EXPECT_EQ(Run({"maint", "-enable", "-service=db"}).error, there);
  EXPECT_EQ(Run({"services", "deregister", "-id=db"}).error, there);
  EXPECT_EQ(requests.back(), "GET /v1/health/state/any?filter=ServiceID%20%3D%3D%20%22db%22");
  instances = R"([{"Node":"n1","ServiceID":"db"}])";  // the agent will remove it
  EXPECT_EQ(Run({"services", "deregister", "-id=db"}).error, "Error! No such service: db");
  instances = "[]";
  EXPECT_EQ(Run({"maint", "-disable", "-service=db"}).error, "Error! No such service: db");
}

TEST_F(AskTest, MembersAreChosenByStatusAndShownWithTheirTags) {
  Answer(R"([{"Name":"n1","Addr":"10.0.0.1","Port":8301,"Status":1,)"
         R"("Tags":{"role":"consul","dc":"dc1","vsn":"2","build":"1.0"}}])");
  EXPECT_EQ(Run({"members"}).out,
            "Node  Address        Status  Type    Build  Protocol  DC\n"
            "n1    10.0.0.1:8301  alive   server  1.0    2         dc1\n");
  EXPECT_EQ(Run({"members", "-detailed", "-status=alive|failed"}).out,
            "Node  Address        Status  Tags\n"
            "n1    10.0.0.1:8301  alive   role=consul,dc=dc1,vsn=2,build=1.0\n");
  EXPECT_EQ(requests.back(),
            "GET /v1/agent/members?filter=%28Status%20%3D%3D%201%20or%20Status%20%3D%3D%204%29");
  Run({"members", "-status=left", "-filter=Name == n1"});
  EXPECT_EQ(
      requests.back(),
      "GET /v1/agent/members?filter=%28Name%20%3D%3D%20n1%29%20and%20%28Status%20%3D%3D%203%29");
  EXPECT_THAT(Run({"members", "-status=dead"}).error, HasSubstr("not \"dead\""));
}

TEST_F(AskTest, RoundTripsUseLanOrWanCoordinates) {
  Serve([](const http::Request& request) {
    if (request.path == "/v1/agent/self") {
      return Json(R"({"Config":{"NodeName":"n1","Datacenter":"dc1"}})");
    }
    return Json(request.path != "/v1/coordinate/datacenters"
                    ? R"([{"Coord":{"Vec":[0,0,0,0,0,0,0,0],"Height":0.001}}])"
                    : R"([{"Coordinates":[{"Node":"n1.dc1","Coord":{"Vec":[0,0,0,0,0,0,0,0]}}]},
                       {"Coordinates":[{"Node":"n2.dc2","Coord":{"Vec":[0.05,0,0,0,0,0,0,0]}}]}])");
  });
  EXPECT_EQ(Run({"rtt", "n2"}).out, "Estimated n2 <-> n1 rtt: 2.000 ms (using LAN coordinates)\n");
  EXPECT_EQ(Run({"rtt", "-wan", "n2.dc2"}).out,
            "Estimated n2.dc2 <-> n1.dc1 rtt: 50.000 ms (using WAN coordinates)\n");
  EXPECT_THAT(Run({"rtt", "-wan", "n2.dc3"}).error, HasSubstr("coordinate for node \"n2.dc3\""));
  EXPECT_EQ(Run({"rtt", "-wan", "n2"}).code, kExitUsage);
}

TEST_F(AskTest, FederationChangesReachTheirEndpoints) {
  Answer("{}");
  Run({"force-leave", "-wan", "n1.dc2"});
  Run({"replication", "accept", "-source=dc2", "acl"});
  Run({"replication", "kv", "add", "-mode=shared", "-datacenters=a, b", "-dry-run", "/app"});
  Run({"replication", "kv", "remove", "-local", "app"});
  Run({"dr", "setup", "-standby=b", "-witness=c", "-automatic"});
  Run({"dr", "demote", "-datacenter=a"});
  EXPECT_EQ(Run({"dr", "setup"}).code, kExitUsage);
  EXPECT_EQ(Run({"replication", "kv", "add", "-datacenters=a,b", "app"}).code, kExitUsage);
  EXPECT_THAT(requests,
              ElementsAre("PUT /v1/agent/force-leave/n1.dc2?wan=1",
                          "PUT /v1/operator/replication/accept?stream=acl&source=dc2",
                          "GET /v1/secret-prefixes",
                          "PUT /v1/operator/replication/kv?dry-run "
                          R"({"Prefix":"app","Mode":"shared","Datacenters":["a","b"]})",
                          "DELETE /v1/operator/replication/kv?local&prefix=app",
                          R"(PUT /v1/operator/dr {"Standby":"b","Automatic":true,"Witness":"c"})",
                          "PUT /v1/operator/dr/demote?dc=a"));
}

TEST_F(AskTest, ForcedPromotionPrintsTheLastReplicatedIndex) {
  Answer(R"({"Role":"primary","SplitBrain":["a and b"],
             "State":{"Forced":true,"Previous":"a","ReplicatedIndex":41},
             "Replication":{"Stream":"dr","Source":"a","LagMillis":-1,"LastError":"down"}})");
  const std::string out = Run({"dr", "promote", "-force"}).out;
  EXPECT_THAT(requests, ElementsAre("PUT /v1/operator/dr/promote?force"));
  for (const char* part :
       {"Last replicated index of a: 41", "unknown", "dr from a: down", "SPLIT BRAIN: a and b"}) {
    EXPECT_THAT(out, HasSubstr(part));
  }
}

TEST_F(AskTest, VerificationFailsOnDifferencesAndIfNothingWasCompared) {
  std::string body = R"([{"Stream":"dr","Equal":true}])";
  Serve([&](const http::Request&) { return Json(body); });
  EXPECT_EQ(Run({"dr", "verify"}).error, "");
  body = R"([{"Stream":"acl","Equal":false},{"Stream":"dr","Equal":true}])";
  EXPECT_THAT(Run({"dr", "verify", "-format=json"}).error, HasSubstr("differed"));
  body = R"([{"Stream":"acl","Equal":true}])";
  EXPECT_THAT(Run({"dr", "verify"}).error, HasSubstr("not a standby"));
  EXPECT_EQ(Run({"replication", "verify"}).error, "");
}

TEST_F(AskTest, ConflictsAreClearedOnlyAsFarAsListed) {
  Answer(R"([{"ID":3,"Kind":"lost","Value":"dgo="},{"ID":7,"Kind":"conflict","Deleted":true}])");
  EXPECT_EQ(Run({"dr", "lost", "-format=json"}).out,
            "[{\"ID\":3,\"Kind\":\"lost\",\"Value\":\"dgo=\"}]\n");
  EXPECT_THAT(Run({"replication", "conflicts", "-clear"}).out, HasSubstr("v\\n\n"));
  EXPECT_EQ(requests.back(), "DELETE /v1/operator/replication/conflicts?until=7");
}

TEST_F(AskTest, MigrationTakesOnlyWhatAnAgentSays) {
  int status = 404;
  std::string leader = "404 page not found";
  Serve([&](const http::Request& request) {
    if (request.path == "/v1/status/leader") return http::Response::Json(status, leader);
    if (request.path == "/v1/acl/tokens") return http::Response::Text(403, "Permission denied");
    http::Response response = Json("[]");
    if (request.path == "/v1/session/list") {
      response.headers.Add("X-Consul-Results-Filtered-By-ACLs", "true");
    }
    return response;
  });
  for (const char* command : {"check", "copy"}) {
    EXPECT_THAT(Run({"migrate", command, "-from=127.0.0.1"}).error,
                HasSubstr("(404); is it a Consul or Konsul agent?"));
  }
  status = 200;
  leader = "<html>";
  EXPECT_THAT(Run({"migrate", "copy", "-delete", "-from=127.0.0.1"}).error,
              HasSubstr("is it a Consul or Konsul agent?"));
  leader = "\"\"";
  EXPECT_THAT(Run({"migrate", "check", "-from=127.0.0.1"}).error, HasSubstr("has no leader"));
  leader = "\"10.0.0.1:8300\"";
  const Outcome outcome = Run({"migrate", "check", "-from=127.0.0.1"});
  EXPECT_THAT(outcome.out, HasSubstr("\nsessions    ?"));
  EXPECT_THAT(outcome.out, HasSubstr("\nACL tokens  ?"));
  EXPECT_THAT(outcome.error, HasSubstr("-from-token"));
}

TEST_F(AskTest, MaintenanceBeginsEndsAndIsShown) {
  Answer(R"({"_node_maintenance":{"Node":"n1","Notes":"moving"},"x":{},)"
         R"("_service_maintenance:web":{"Notes":"disk"}})");
  EXPECT_EQ(Run({"maint", "-enable", "-service=web", "-reason=disk"}).out,
            "Service maintenance is now enabled for \"web\"\n");
  EXPECT_EQ(Run({"maint", "-disable"}).out, "Node maintenance is now disabled\n");
  EXPECT_EQ(Run({"maint"}).out,
            "Node:\n  Name:   n1\n  Reason: moving\n\n"
            "Service:\n  ID:     web\n  Reason: disk\n\n");
  EXPECT_THAT(requests,
              ElementsAre("PUT /v1/agent/service/maintenance/web?enable=true&reason=disk",
                          "PUT /v1/agent/maintenance?enable=false", "GET /v1/agent/checks"));
  EXPECT_EQ(Run({"maint", "-service=web"}).code, kExitUsage);
}

TEST_F(AskTest, WhereNothingIsUnderMaintenanceNothingIsPrinted) {
  Answer("{}");
  EXPECT_EQ(Run({"maint"}).out, "") << "scripts look whether there is anything";
}

TEST_F(AskTest, ThatNothingFitsIsSaidAsConsulSaysIt) {
  Serve([](const http::Request& request) {
    return http::Response::Json(200, request.path == "/v1/catalog/services" ? "{}" : "[]");
  });
  const Outcome members = Run({"members", "-status=failed"});
  EXPECT_EQ(members.out + members.error, "");
  EXPECT_EQ(members.code, 2);
  const Outcome nodes = Run({"catalog", "nodes", "-service=web"});
  EXPECT_THAT(nodes.error, HasSubstr("No nodes match"));
  EXPECT_EQ(nodes.code, kExitOk);
  EXPECT_EQ(Run({"catalog", "services"}).code, kExitOk);
}

TEST_F(AskTest, ASlashBeforeAKeyIsLeftOut) {
  Answer("[]");
  Run({"kv", "get", "/a/b"});
  Run({"kv", "put", "/a/b", "v"});
  Run({"kv", "export", "/"});
  EXPECT_THAT(requests, ElementsAre("GET /v1/kv/a/b", "PUT /v1/kv/a/b v", "GET /v1/kv/?recurse"));
  EXPECT_EQ(Run({"kv", "delete", "-recurse", "/"}).code, kExitUsage) << "not all there is";
}

TEST_F(AskTest, EventsAreFiredAndListed) {
  Serve([](const http::Request& request) {
    return http::Response::Json(
        200, request.method == "PUT"
                 ? R"({"ID":"e1","Name":"deploy"})"
                 : R"([{"ID":"e1","Name":"deploy","Payload":"MQo=","LTime":4}])");
  });
  EXPECT_EQ(Run({"event", "fire", "-name=deploy", "-node=^web", "1.2"}).out, "Event ID: e1\n");
  EXPECT_EQ(Run({"event", "list", "-name=deploy"}).out,
            "ID  Name    LTime  Payload\ne1  deploy  4      1\\n\n");
  EXPECT_THAT(requests, ElementsAre("PUT /v1/event/fire/deploy?node=%5Eweb 1.2",
                                    "GET /v1/event/list?name=deploy"));
  EXPECT_EQ(Run({"event", "fire"}).code, kExitUsage);
}

TEST_F(AskTest, InfoIsInBlocksAndOfTheNodeThatIsAsked) {
  std::string server = "true";
  Serve([&](const http::Request& request) {
    return http::Response::Json(
        200, request.path == "/v1/agent/self"
                 ? R"({"Stats":{"consul":{"leader":"true","server":")" + server + R"("}}})"
                 : R"({"Node":"n1","Raft":{"Term":3}})");
  });
  EXPECT_EQ(Run({"info"}).out,
            "consul:\n\tleader = true\n\tserver = true\nserver:\n\tNode = n1\nRaft:\n\tTerm = 3\n");
  server = "false";
  EXPECT_EQ(Run({"info"}).out, "consul:\n\tleader = true\n\tserver = false\n");
}

TEST_F(AskTest, ServicesAreExplained) {
  std::string answer =
      R"({"Service":"web","HistoryBegins":"T0","Instances":[{"Node":"n1","ServiceID":"web1",)"
      R"("Returned":false,"Why":["check \"ping\" is critical since T1"],"Checks":[)"
      R"({"CheckID":"serfHealth","OfNode":true,"Status":"passing","Since":"","Output":""},)"
      R"({"CheckID":"ping","OfNode":false,"Status":"critical","Since":"T1","Output":"no\nanswer"}],)"
      R"("History":[{"Time":"T1","Index":4,"CheckID":"ping","Status":"critical","Output":"no"}]},)"
      R"({"Node":"n2","ServiceID":"web2","Returned":true,"Why":["all pass"],"Checks":[],)"
      R"("History":[]}]})";
  Serve([&](const http::Request&) { return http::Response::Json(200, answer); });
  EXPECT_EQ(Run({"explain", "service", "web"}).out,
            "web1 on n1 is not returned:\n"
            "  - check \"ping\" is critical since T1\n"
            "  Checks\n"
            "    passing   serfHealth (node)  -\n"
            "    critical  ping               T1  no\n"
            "  In the last hour\n"
            "    T1  ping  critical  no\n"
            "web2 on n2 is returned:\n"
            "  - all pass\n");
  answer = R"({"Service":"web","HistoryBegins":"T0","Instances":[]})";
  const Outcome none = Run({"explain", "service", "-passing=false", "-tag=a", "-tag=b",
                            "-node-meta=rack:r1", "-filter=x", "web", "web3"});
  EXPECT_EQ(none.error, "Error! No such instance of web has been registered since T0");
  EXPECT_THAT(requests, ElementsAre("GET /v1/health/explain/web?passing",
                                    "GET /v1/health/explain/web/web3?tag=a&tag=b&"
                                    "node-meta=rack%3Ar1&filter=x"));
}

TEST_F(AskTest, AKeyedWriteIsRetriedOnlyWhileItsReceiptIsKept) {
  Serve([&](const http::Request&) {
    world.env.Sleep(65s).IgnoreError();
    return Json("true");
  });
  EXPECT_NE(Run({"kv", "put", "-idempotency-key=k", "a", "v"}).code, 0);
  EXPECT_EQ(requests.size(), 2u) << "a third attempt would start after two minutes";
}

TEST_F(AskTest, DependenciesAreShown) {
  Answer(R"([{"Service":"a","Registered":true,"DependsOn":["b","c"],"Cycle":"a"},)"
         R"({"Service":"c","Registered":false,"DependsOn":[],"Cycle":""}])");
  EXPECT_EQ(Run({"dependencies", "-of=a"}).out,
            "Service  Depends on  Registered  Cycle\n"
            "a        b, c        yes         a\n"
            "c        -           no          -\n");
  EXPECT_THAT(Run({"dependencies", "-picture=dot"}).out, HasSubstr("Registered")) << "as it is";
  EXPECT_THAT(requests, ElementsAre("GET /v1/catalog/dependencies?of=a",
                                    "GET /v1/catalog/dependencies?format=dot"));
  EXPECT_EQ(Run({"dependencies", "-of=a", "-on=b"}).code, kExitUsage);
}

}  // namespace
}  // namespace konsul::ctl
