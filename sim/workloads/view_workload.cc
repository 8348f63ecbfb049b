// A model client (episode.h) that changes instances, keys and intentions, and requires that browse,
// GraphQL, Eureka and the intention endpoints all show the same as the model.
#include <boost/json/object.hpp>
#include <cstddef>
#include <map>
#include <string>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "net/websocket/client.h"
#include "sim/workloads/episode.h"

namespace konsul::workloads {
namespace {

constexpr Duration kViewBound = 10s;  // for what a node serves from its own state or cache
constexpr char kIntentionPath[] = "/v1/connect/intentions";

class ViewClient {
 public:
  explicit ViewClient(Episode& episode) : e_(episode) {}

  void Run() {
    for (int i = 0; i < 8 && e_.alive(); ++i) {
      ChangeInstance();
      CompareInstances();
      ChangeKey();
      CompareKeys();
      ChangeIntention();
      CompareIntentions();
    }
    UseGraphqlLanguage();
    if (e_.calm()) FollowHealth(), Subscribe();
    CompareLock();
    CompareGateway();
    UseIntentionIds();
    if (e_.calm()) UseEureka();  // the lease of an abandoned instance would outlast the run
    e_.Write("DELETE", "/v1/config/service-intentions/" + service_);
    e_.Put("/v1/catalog/deregister", Make(R"({"Node":"$0"})", node_));
  }

 private:
  // The `data` of a GraphQL response. One with errors is a failure of the cluster.
  Json Graphql(const std::string& query, bool writes = false, const Json& variables = nullptr) {
    const std::string body =
        ToText(boost::json::object{{"query", query}, {"variables", variables}});
    Json response;
    for (int tries = 0; tries < 20; ++tries, e_.Sleep(250ms)) {
      response =
          (writes ? e_.Write("POST", "/graphql", body) : e_.Query("POST", "/graphql", body)).json;
      if (TextAt(response, "/errors/0/extensions/code") != "TOO_MANY_REQUESTS") break;
    }
    if (!At(response, "/errors").is_null()) e_.End(ToText(response));
    return At(response, "/data");
  }

  void AwaitText(const std::string& target, const std::string& text, bool shown) {
    const auto view = [&] { return Json(absl::StrContains(e_.Get(target, {0}).body, text)); };
    e_.Await(kViewBound, view, shown);
  }

  void ChangeInstance() {
    const std::string id = e_.AnyName("i", 3);
    if (instances_.size() > 1 && e_.OneIn(3)) {
      instances_.erase(id);
      e_.Put("/v1/catalog/deregister", Make(R"({"Node":"$0","ServiceID":"$1"})", node_, id));
      return;
    }
    instances_[id] = e_.Any({"passing", "warning", "critical"});
    e_.Put("/v1/catalog/register",
           Make(R"({"Node":"$0","Address":"192.0.2.9","Service":{"ID":"$1","Service":"$2"},)"
                R"("Check":{"CheckID":"$1","Name":"$1","ServiceID":"$1","Status":"$3"}})",
                node_, id, service_, instances_[id]));
  }

  void CompareInstances() {
    JsonList browsed, queried;
    std::map<std::string, size_t> count;
    for (const auto& [id, status] : instances_) {
      browsed.push_back(Make(R"({"Service":{"ID":"$0"},"Status":"$1"})", id, status));
      queried.push_back(Make(R"({"service":{"id":"$0"},"status":"$1"})", id, status));
      ++count[status];
    }
    const char* worst = count["critical"] > 0  ? "critical"
                        : count["warning"] > 0 ? "warning"
                                               : "passing";
    e_.Expect(Items("instances?sort=name&service=" + service_), browsed);
    e_.Expect(
        Items("services?name=" + service_),
        Make(R"([{"Status":"$0","Instances":$1,"Passing":$2,"Warning":$3,"Critical":$4}])", worst,
             instances_.size(), count["passing"], count["warning"], count["critical"]));
    e_.Expect(Items("nodes?name=" + node_),
              Make(R"([{"Status":"passing","Services":$0}])", instances_.size()));
    e_.Expect(e_.Get("/v1/browse/dependencies?service=" + service_).json,
              Make(R"({"Services":[{"Name":"$0","Status":"$1"}]})", service_, worst));
    const Json critical = At(e_.Get("/v1/browse/summary").json, "/Instances/Critical");
    e_.Require(critical.is_number() && critical.to_number<size_t>() >= count["critical"],
               "critical instances are not counted");
    e_.Expect(
        At(Graphql(absl::Substitute(R"({instances(service:"$0"){status service{id}}})", service_)),
           "/instances"),
        queried);
    AwaitText("/eureka/apps/" + absl::AsciiStrToUpper(service_), "<status>DOWN",
              count["critical"] > 0);
  }

  void FollowHealth() {
    const Instant end = e_.env().After(kViewBound);
    http::Client client(e_.env(), e_.context().sites[0].servers[0].http);
    const auto head = client.Begin(http::Request::Make("GET", "/v1/stream/health"), end);
    if (!head.ok() || head->status != 200) return e_.End("no health stream");
    const std::string check = e_.Name("streamed", 0);
    e_.Put("/v1/catalog/register", Make(R"({"Node":"$0","SkipNodeUpdate":true,)"
                                        R"("Check":{"CheckID":"$1","Name":"$1"}})",
                                        node_, check));
    std::string events;
    while (e_.alive() && !absl::StrContains(events, check)) {
      const absl::StatusOr<bool> more = client.ReadBody(events, e_.env().After(kViewBound));
      e_.Require(e_.env().clock.Now() < end + kViewBound, "the health stream omits the new check");
      if (!more.value_or(false)) e_.End("the health stream has ended");
    }
  }

  // A subscription reports each new value of a key, until it is completed.
  void Subscribe() {
    const std::string key = e_.Name("followed", 0);
    const auto deadline = [&] { return e_.env().After(kViewBound); };
    websocket::Client socket;
    const std::string handshake = absl::StrReplaceAll(
        websocket::kHandshake,
        {{"/v1/ws", "/graphql"},
         {"\r\n\r\n", "\r\nSec-WebSocket-Protocol: graphql-transport-ws\r\n\r\n"}});
    const env::Endpoint& entrance = e_.context().sites[0].entrances[0];
    if (!socket.Connect(e_.env(), entrance, deadline(), handshake).ok())
      return e_.End("no WebSocket");
    const auto exchange = [&](const std::string& text, const Json& expected) {
      if (!text.empty()) socket.Send(text, deadline()).IgnoreError();
      absl::StatusOr<websocket::Message> message = websocket::Message{websocket::Opcode::kPing};
      while (message.ok() && message->opcode == websocket::Opcode::kPing)
        message = socket.Receive(deadline());
      const Json seen = message.ok() ? ParseJson(message->payload) : nullptr;
      if (!message.ok() || TextAt(seen, "/type") == "error") e_.End("the subscription has ended");
      e_.Expect(seen, expected);
    };
    const auto next = [](const std::string& value) {
      return Make(R"({"id":"1","type":"next","payload":{"data":{"key":$0}}})", value);
    };
    const std::string subscribe =
        absl::Substitute(R"({"id":"1","type":"subscribe",)"
                         R"("payload":{"query":"subscription{key(key:\"$0\"){text}}"}})",
                         key);
    exchange(R"({"type":"connection_init"})", Make(R"({"type":"connection_ack"})"));
    exchange(subscribe, next("null"));
    for (const char* value : {"1", "2"}) {
      e_.Write("PUT", "/v1/kv/" + key, value);
      exchange("", next(absl::Substitute(R"({"text":"$0"})", value)));
    }
    socket.Send(R"({"id":"1","type":"complete"})", deadline()).IgnoreError();
    exchange(R"({"type":"ping"})", Make(R"({"type":"pong"})"));
    e_.Write("DELETE", "/v1/kv/" + key);
    e_.Sleep(2s);
    exchange(R"({"type":"ping"})", Make(R"({"type":"pong"})"));
  }

  // Variables, input objects, fragments, aliases and directives give the same as the plain API.
  void UseGraphqlLanguage() {
    const std::string key = e_.Name("typed", 0);
    const bool fails = e_.OneIn(3), shown = e_.OneIn(2);
    const Json written = Graphql(
        R"(mutation Write($key: String!, $last: KvOperation!) {
             txn(operations: [{verb: SET, key: $key, text: "a\u00e9\n", flags: 7}, $last]) {
               committed errors { __typename } } })",
        true,
        Make(R"({"key":"$0","last":{"verb":"$1","key":"$0"}})", key,
             fails ? "CHECK_NOT_EXISTS" : "GET"));
    e_.Expect(written, Make(R"({"txn":{"committed":$0,"errors":[$1]}})", !fails,
                            fails ? R"({"__typename":"TxnError"})" : ""));
    if (fails) return void(e_.Get("/v1/kv/" + key, {404}));
    e_.Require(e_.Get("/v1/kv/" + key + "?raw").body == "aé\n", "GraphQL wrote another value");
    const Json read = Graphql(
        R"(query Read($key: String!, $shown: Boolean = false) { # both are the same entry
             one: key(key: $key) { ...Parts } all: keys(prefix: $key, first: 1) { ...Parts } }
           fragment Parts on KvEntry { key @skip(if: $shown) ... @include(if: $shown) { text } })",
        false, Make(R"({"key":"$0"$1})", key, shown ? R"(,"shown":true)" : ""));
    const Json parts = Exactly(shown ? Make(R"({"text":"aé\n"})") : Make(R"({"key":"$0"})", key));
    e_.Expect(read, Make(R"({"one":$0,"all":[$0]})", ToText(parts)));
  }

  Json Items(const std::string& route) { return At(e_.Get("/v1/browse/" + route).json, "/Items"); }

  void ChangeKey() {
    const std::string key = folder_ + e_.Any({"a", "b", "c/d", "c/e"});
    if (e_.OneIn(4)) {
      keys_.erase(key);
      Graphql(absl::Substitute(R"(mutation{deleteKey(key:"$0")})", key), true);
      return;
    }
    const std::string& value = keys_[key] = std::string(1 + e_.Below(9), 'v');
    if (e_.OneIn(2)) return void(e_.Write("PUT", "/v1/kv/" + key, value));
    Graphql(absl::Substitute(R"(mutation{putKey(key:"$0",text:"$1")})", key, value), true);
  }

  void CompareKeys() {
    JsonList queried, level;
    size_t bytes = 0;
    for (const auto& [key, value] : keys_) {
      queried.push_back(Make(R"({"key":"$0","text":"$1"})", key, value));
      const bool below = key.size() > folder_.size() + 1;
      const Json row = Make(R"({"Key":"$0","Folder":$1})", below ? folder_ + "c/" : key, below);
      if (level.empty() || level.back() != row) level.push_back(row);
      bytes += value.size();
    }
    e_.Expect(At(Graphql(absl::Substitute(R"({keys(prefix:"$0"){key text}})", folder_)), "/keys"),
              queried);
    e_.Expect(Items("kv?prefix=" + folder_), level);
    e_.Expect(e_.Get("/v1/browse/kv-usage?prefix=" + folder_).json,
              Make(R"({"Keys":$0,"Bytes":$1,"Locked":0})", keys_.size(), bytes));
  }

  std::string Pair(const char* route, const std::string& source) const {
    return absl::StrCat(kIntentionPath, route, "?source=", source, "&destination=", service_);
  }

  void ChangeIntention() {
    const std::string source = e_.Any({"one", "two", "*"});
    if (e_.OneIn(4)) {
      actions_.erase(source);
      e_.Write("DELETE", Pair("/exact", source));
      return;
    }
    actions_[source] = e_.Any({"allow", "deny"});
    e_.Put(Pair("/exact", source), Make(R"({"Action":"$0"})", actions_[source]));
  }

  void CompareIntentions() {
    const std::string source = e_.Any({"one", "two"});
    const bool exact = actions_.contains(source);
    const auto deciding = actions_.find(exact ? source : "*");
    const bool allowed = deciding != actions_.end() && deciding->second == "allow";
    e_.Get(Pair("/exact", source), exact ? Want{200, deciding->second} : Want{404});
    for (const char* route : {"/check", "/explain"})
      e_.Expect(At(e_.Get(Pair(route, source)).json, "/Allowed"), allowed);
    const Json listed = e_.Own(e_.Get(kIntentionPath).json, "/DestinationName");
    e_.Require(listed.is_array() && listed.get_array().size() == actions_.size(),
               "the list has other intentions than were written");
    const std::string client = absl::Substitute(
        R"({"Target":"$0","ClientCertURI":"spiffe://a.consul/ns/default/dc/dc1/svc/$1"})", service_,
        source);
    const auto authorized = [&] {
      return At(e_.Query("POST", "/v1/agent/connect/authorize", client).json, "/Authorized");
    };
    e_.Await(kViewBound, authorized, allowed);
  }

  void UseIntentionIds() {
    const auto body = [&](const char* action) {
      return absl::Substitute(R"({"SourceName":"one","DestinationName":"$0","Action":"$1"})",
                              e_.Name("legacy", 0), action);
    };
    const std::string target = absl::StrCat(
        kIntentionPath, "/", TextAt(e_.Write("POST", kIntentionPath, body("deny")).json, "/ID"));
    e_.Write("PUT", target, body("allow"));
    e_.Expect(At(e_.Get(target).json, "/Action"), "allow");
    e_.Write("DELETE", target);
    e_.Get(target, {404});
  }

  void CompareLock() {
    const Json session = Make(R"({"Name":"$0","Node":"$0","NodeChecks":[]})", node_);
    const std::string id = TextAt(e_.Put("/v1/session/create", session).json, "/ID");
    e_.Write("PUT", absl::StrCat("/v1/kv/", folder_, "lock?acquire=", id), "", {200, "true"});
    e_.Expect(e_.Get("/v1/session/info/" + id).json, JsonList(1, session));
    e_.Expect(e_.Get("/v1/session/node/" + node_).json, JsonList(1, session));
    e_.Expect(Items("sessions?node=" + node_), Make(R"([{"ID":"$0","Locks":1}])", id));
    e_.Expect(Items("locks?session=" + id), Make(R"([{"Key":"$0lock"}])", folder_));
  }

  void CompareGateway() {
    const std::string name = e_.Name("gateway", 0);
    e_.Put("/v1/config", Make(R"({"Kind":"ingress-gateway","Name":"$0","Listeners":[{"Port":80,)"
                              R"("Protocol":"tcp","Services":[{"Name":"$1"}]}]})",
                              name, service_));
    e_.Put("/v1/catalog/register", Make(R"({"Node":"$0","SkipNodeUpdate":true,)"
                                        R"("Service":{"Kind":"ingress-gateway","Service":"$1"}})",
                                        node_, name));
    const Json instance = Make(R"([{"Service":{"Service":"$0"}}])", name);
    e_.Expect(e_.Get("/v1/health/ingress/" + service_).json, instance);
    e_.Expect(e_.Own(e_.Get("/v1/health/kind/ingress-gateway").json, "/Service/ID"), instance);
    e_.Expect(e_.Get("/v1/catalog/gateway-services/" + name).json,
              Make(R"([{"Service":{"Name":"$0"},"Port":80}])", service_));
    e_.Put("/v1/catalog/register",
           Make(R"({"Node":"$0","SkipNodeUpdate":true,)"
                R"("Service":{"Service":"$1-native","Connect":{"Native":true}}})",
                node_, name));
    e_.Expect(e_.Own(e_.Get("/v1/mesh/services").json, ""), JsonList(1, Json(name + "-native")));
    e_.Query("POST", "/v1/discovery-chain/" + service_, R"({"OverrideProtocol":"http"})",
             {200, R"("Protocol":"http")"});
    e_.Write("DELETE", "/v1/config/ingress-gateway/" + name);
  }

  // An instance belongs to the node that it registers with.
  void UseEureka() {
    e_.Through({e_.context().sites[0].servers[0].http});
    const std::string app = e_.Name("app", 0), id = e_.Name("lease", 0);
    const std::string own = absl::StrCat("/eureka/apps/", app, "/", id);
    e_.Write("POST", "/eureka/apps/" + app,
             absl::Substitute(R"({"instance":{"instanceId":"$0","app":"$1","hostName":"h",)"
                              R"("ipAddr":"192.0.2.9","vipAddress":"$1","secureVipAddress":"$1",)"
                              R"("status":"UP"}})",
                              id, app),
             {204});
    e_.Write("PUT", own);
    e_.Write("PUT", own + "/metadata?colour=red");
    AwaitText("/eureka/instances/" + id, "<colour>red", true);
    for (const std::string& list :
         {"apps?" + app, "apps/delta?" + app, "vips/" + app, "svips/" + app})
      AwaitText("/eureka/" + list, id, true);
    e_.Write("PUT", own + "/status?value=DOWN");
    AwaitText("/v1/health/service/" + app + "?passing", id, false);
    e_.Write("DELETE", own + "/status");
    AwaitText("/v1/health/service/" + app + "?passing", id, true);
    e_.Write("DELETE", own);
    e_.Write("PUT", own, "", {404});
    AwaitText("/v1/health/service/" + app, id, false);
  }

  Episode& e_;
  const std::string node_ = e_.Name("n", 0), service_ = e_.Name("s", 0);
  const std::string folder_ = e_.Name("k", 0) + "/";
  std::map<std::string, std::string> instances_;  // statuses by ID
  std::map<std::string, std::string> keys_;
  std::map<std::string, std::string> actions_;  // of the intentions to service_, by source
};

void CompareViews(Episode& episode, const std::string&) { ViewClient(episode).Run(); }

constexpr Model kViewModel = {"viewModel", "view-model", &CompareViews};

}  // namespace

WorkloadType ViewModel() { return ModelType<kViewModel>(); }

}  // namespace konsul::workloads
