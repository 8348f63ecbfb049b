// Calls /v1/agent on one server with tokens of random rights. It covers what the scenario `local`
// cannot time or reach: a write returns when the catalog has it, under the request's token; a
// blocking query waits until its deadline or a change; a long list yields.
#ifndef KONSUL_SIM_TRIALS_AGENT_ENDPOINTS_H_
#define KONSUL_SIM_TRIALS_AGENT_ENDPOINTS_H_

#include <algorithm>
#include <map>
#include <string>

#include "absl/strings/match.h"
#include "core/agent/agent.h"
#include "core/agent/feature.h"
#include "sim/trials/agent/server.h"

namespace konsul::sim::agent_trials {

class Endpoints : Generator {
 public:
  Endpoints(TrialRun& run, const env::Env& env)
      : Generator(run), env_(env), server_(env, true, Routes(), &agent_) {}

  void Run() {
    catalog_.before = [this](const catalog::Register* add, auto*, const auto& token) {
      if (add != nullptr && add->skip_node) Same("api-token", token.value_or("agent"), writer_);
      return env_.Sleep(10ms);
    };
    fiber::Group fibers(env_.scheduler);
    fibers.Spawn("agent", [this] { agent_.Run(); });
    env_.Sleep(1s).IgnoreError();
    for (int i = 0; i < 60 && run_.ok(); ++i) {
      const std::string id = Any({"a", "b", "c"});
      Write(id);
      Health();
      if (!instances_.contains(id)) continue;
      Block(id);
      Denials(id);
    }
    fibers.Cancel();
    fibers.Join();
    LongList();
  }

 private:
  struct Instance {
    std::string status;  // of its TTL check; empty: it has none
    bool maintained = false;
    std::string token;  // that syncs the check
  };

  static api::Endpoints Routes() {
    api::Endpoints all = agent::ServiceEndpoints();
    for (const api::Endpoint& each : agent::CheckEndpoints()) all.push_back(each);
    return all;
  }

  http::Response Call(const char* method, const std::string& target, int status,
                      const std::string& body = "") {
    http::Request request = http::Request::Make(method, "/v1/agent/" + target, body);
    request.headers.Set("X-Consul-Token", token_);
    request.headers.Set("Accept", accept_);
    request.parked = parked_;
    run_.Note(method, " ", target, " ", body.substr(0, 200), " as ", token_);
    http::Response response = server_.Handle(request);
    run_.Expect(response.status == status, "api-status", "expected ", status, ", got ",
                response.status, " ", response.body);
    return response;
  }

  void Write(const std::string& id) {
    token_ = writer_ = Any({"dwd", "rww"});
    const auto known = instances_.find(id);
    const std::string status = AnyStatus();
    if (known == instances_.end()) {
      Call("PUT", "service/register", 200, R"({"Name":"web","ID":")" + id + "\"}");
      instances_[id] = {};
    } else if (OneIn(8)) {
      Call("PUT", "service/deregister/" + id, 200);
      instances_.erase(id);
    } else if (Instance& instance = known->second; OneIn(4)) {
      instance.maintained = !instance.maintained;
      Call("PUT", "service/maintenance/" + id + (instance.maintained ? "?enable=1" : "?enable=0"),
           200);
      run_.Expect(
          !instance.maintained || !catalog_.checks["_service_maintenance:" + id].notes.empty(),
          "api-catalog", "a maintenance lacks its default reason");
    } else if (instance.status.empty()) {
      Call("PUT", "check/register", 200,
           absl::StrCat(R"({"TTL":"1h","Name":")", id, R"(","ServiceID":")", id, R"(","Status":")",
                        status, "\"}"));
      instance = {status, instance.maintained, token_};
    } else if (OneIn(4)) {
      Call("PUT", "check/deregister/" + id, 200);
      instance.status.clear();
    } else {
      writer_ = instance.token;
      Call("PUT", "check/update/" + id, 400, R"({"Status":"passing","Output":1})");
      Call("PUT", "check/update/" + id, 200, R"({"Status":")" + status + "\"}");
      instance.status = status;
      token_ = Any({"wrw", "wdw"});
      Call("GET", "check/results/" + id, token_ == "wrw" ? 200 : 403);
    }
    std::string actual, expected;
    for (const auto& [key, row] : catalog_.services) {
      absl::StrAppend(&actual, key,
                      catalog_.checks.contains(key) ? catalog_.checks[key].status : "",
                      catalog_.checks.count("_service_maintenance:" + key));
    }
    for (const auto& [key, each] : instances_)
      absl::StrAppend(&expected, key, each.status, each.maintained ? 1 : 0);
    Same("api-catalog", actual, expected);
  }

  void Denials(const std::string& id) {
    token_ = "wdw";
    Call("GET", "service/" + id, 403);
    Call("GET", "health/service/id/" + id, 403);
    Call("GET", "health/service/id/", 400);
    token_ = "wrw";
    Call("PUT", "service/deregister/" + id, 403);
    if (instances_[id].status.empty()) return;
    Call("PUT", "service/register", 403,
         R"({"Name":"db","Check":{"TTL":"1h","CheckID":")" + id + "\"}}");
  }

  // The first of the worst instances decides.
  void Health() {
    token_ = "drd";
    std::pair<int, std::string> worst = {0, ""};
    for (const auto& [id, each] : instances_) {
      const std::string word = each.maintained       ? "maintenance"
                               : each.status.empty() ? "passing"
                                                     : each.status;
      const int status = word == "passing" ? 200 : word == "warning" ? 429 : 503;
      if (status > worst.first) worst = {status, word};
    }
    if (instances_.empty()) worst = {404, "ServiceName web Not Found"};
    accept_ = "text/plain";
    Same("api-health", Call("GET", "health/service/name/web", worst.first).body, worst.second);
    accept_.clear();
    Same("api-health", absl::StripAsciiWhitespace(Call("GET", "health/service/id/none", 404).body),
         R"({"AggregatedStatus":"critical","Service":null,"Checks":null})");
  }

  void Block(const std::string& id) {
    constexpr std::pair<const char*, Duration> kWaits[] = {
        {"", 5min}, {"&wait=1h", 10min}, {"&wait=5ms", 5ms}};
    const auto& [parameter, wait] = Pick(kWaits);
    const std::string hash(
        Call("GET", "service/" + id, 200).headers.Get("X-Consul-ContentHash").value_or(""));
    const std::string target = absl::StrCat("service/", id, "?hash=", hash, parameter);
    const Instant deadline = env_.After(wait);
    for (int wakes = 0; wakes < 2; ++wakes) {
      parked_ = Call("GET", target, 200).parked;
      if (!run_.Expect(
              parked_ != nullptr && parked_->deadline == deadline && !parked_->wakes->woken(),
              "api-blocking", "the query does not wait until its deadline"))
        return;
      env_.Sleep(1ms).IgnoreError();
    }
    if (wait < 1s) {
      env_.scheduler.SleepUntil(deadline).IgnoreError();
    } else if (OneIn(2)) {
      parked_->answer_now = true;
    } else {
      token_ = writer_ = "dwd";
      Call("PUT", "service/register", 200,
           absl::StrCat(R"({"Name":"web","ID":")", id, R"(","Port":)", ++port_, "}"));
      run_.Expect(parked_->wakes->woken(), "api-blocking", "a change does not wake the query");
    }
    run_.Expect(Call("GET", target, 200).parked == nullptr, "api-blocking", "the query waits on");
    parked_ = nullptr;
  }

  // It yields after each 64 KiB, before each row that is filtered, and ends when it is cancelled.
  void LongList() {
    token_ = "dww";
    for (int i = 0; i < 20; ++i) {
      const catalog::Service service{
          .id = absl::StrCat(i), .name = "db", .tags = {std::string(10'000, 't')}};
      agent_.RegisterService({.service = service}, false).IgnoreError();
    }
    for (const bool filtered : {false, true}) {
      const uint64_t before = env_.scheduler.switches();
      Call("GET", filtered ? "services?filter=Port==0" : "services", 200);
      const uint64_t yields = env_.scheduler.switches() - before;
      run_.Expect(filtered ? yields == 20 + instances_.size() : yields == 2, "api-yield",
                  "a list yields ", yields, " times");
    }
    fiber::Group client(env_.scheduler);
    client.Cancel();
    client.Spawn("client", [this] { Call("GET", "services", 500); });
  }

  const env::Env env_;
  Server server_;
  ScriptedCatalog catalog_;
  agent::Agent agent_{env_, {.node = kNode}, catalog_, {}};
  std::map<std::string, Instance> instances_;  // of "web"
  std::string token_, accept_;                 // of the next request
  std::shared_ptr<http::Parked> parked_;       // likewise
  std::string writer_;                         // the token of the next write to the catalog
  uint64_t port_ = 0;
};

}  // namespace konsul::sim::agent_trials

#endif  // KONSUL_SIM_TRIALS_AGENT_ENDPOINTS_H_
