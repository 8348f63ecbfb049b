#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "net/http/server.h"
#include "sim/workloads/agent_model.h"

namespace konsul::workloads::agent_model {
namespace {

constexpr uint16_t kPorts[] = {80, 81};  // 82 is closed
constexpr Duration kResultBound = 8s;

struct Probe {
  std::string members;  // of its definition
  std::string status;
  std::string output;  // a part of it
};

std::vector<Probe> HttpProbes(Episode& e, const std::string& target) {
  const auto http = [&](const std::string& path, const char* more = "") {
    return absl::Substitute(R"("HTTP":"http://$0$1"$2)", target, path, more);
  };
  const char* post = R"(,"Method":"POST","Body":"b","Header":{"Cookie":["c"],)"
                     R"("Host":["h"],"Content-Length":["9"]})";
  const std::string keeps = e.Any({"307", "308"}), drops = e.Any({"301", "302", "303"});
  return {{http("/status/" + e.Any({"200", "299"})), "passing", "HTTP GET http://"},
          {http("/status/429"), "warning", ": 429 "},
          {http("/status/" + e.Any({"300", "404", "500"})), "critical", "Output: "},
          {http("/status/302"), "critical", ": 302 "},
          {http("/v1/agent/health/x"), "passing", "200 OK"},
          {http(":82/"), "critical", "refused"},
          {http("/slow", R"(,"Timeout":"1s")"), "critical", ""},
          {http("/slow"), "passing", "200 OK"},
          {http("/echo?a=%2F#b"), "passing",
           absl::StrCat("GET /echo?a=%2F [] ", target,
                        "|Consul Health Check|text/plain, text/*, */*||")},
          {http("/echo", R"(,"OutputMaxSize":8)"), "passing", "HTTP GET$"},
          {http("/echo", post), "passing", "POST /echo [b] h|"},
          {absl::Substitute(R"("HTTP":"http://u:p@$0/redirect/302?to=echo/../../echo")", target),
           "passing", "|Basic dTpw|"},
          {absl::Substitute(R"("HTTP":"http://u:p@$0/status/200")", target), "passing",
           "GET http://" + target},
          {http("/redirect/" + keeps + "?to=/echo", post), "passing",
           "POST /echo [b] h|Consul Health Check|text/plain, text/*, */*||c"},
          {http("/redirect/" + drops + "?to=/../echo", post), "passing", "GET /echo [] h|"},
          {http(absl::StrCat("/redirect/307?to=http://", target, ":81/echo"), post), "passing",
           absl::StrCat("[b] ", target, ":81|Consul Health Check|text/plain, text/*, */*||$")},
          {http(absl::StrCat("/redirect/307?to=http://", target, "/echo"), post), "passing",
           absl::StrCat("[b] ", target, "|Consul Health Check|text/plain, text/*, */*||c")},
          {http("/redirect/302?to=/echo", R"(,"DisableRedirects":true)"), "critical", ": 302 "},
          {http("/redirect/304?to=/echo"), "critical", ": 304 "},
          {http("/redirect/302?to=ftp://a/"), "critical", "redirected to another place"},
          {http("/hops/10"), "passing", "200 OK"},
          {http("/hops/11"), "critical", ": 302 "}};
}

std::vector<Probe> OtherProbes(Episode& e, const std::string& node, const std::string& target) {
  const auto at = [&](const char* kind, const char* port, const char* more = "") {
    return absl::Substitute(R"("$0":"$1:$2"$3)", kind, target, port, more);
  };
  const auto alias = [&](const std::string& of, const std::string& service) {
    return absl::Substitute(R"("AliasNode":"$0","AliasService":"$1")", of, service);
  };
  const std::string here = e.Any({"", node}), remote = e.Name("remote", 0);
  std::vector<Probe> all = {{at("TCP", e.OneIn(2) ? "80" : "http"), "passing", "TCP connect"},
                            {at("TCP", "82"), "critical", "refused"},
                            {at("TCP", "80", R"(,"TCPUseTLS":true)"), "critical", "TLS"},
                            {at("UDP", "80", R"(,"Timeout":"1s")"), "passing", "UDP connect"},
                            {at("GRPC", "82/health"), "critical", "refused"},
                            {at("H2PING", "82", R"(,"H2PingUseTLS":false)"), "critical", "refused"},
                            {at("H2PING", "82"), "critical", "TLS"},
                            {at("TCP", "80", R"(,"UDP":"x")"), "passing", "TCP connect"},
                            {alias(here, e.Name("warning", 0)), "warning", "Aliased check"},
                            {alias(here, e.Name("critical", 0)), "critical", "Aliased check"},
                            {alias(here, e.Name("passing", 0)), "passing", "All checks passing"},
                            {alias(here, "none"), "critical", "Service none on node " + node},
                            {alias(remote, ""), "passing", "All checks passing"},
                            {alias(remote, remote), "warning", "Aliased check"},
                            {alias(remote, "none"), "critical", "Service none on node " + remote},
                            {alias("none", ""), "critical", "Node  on node none"}};
  if (node.starts_with("a")) return all;  // only simulated servers run scripts
  all.insert(all.end(),
             {{R"("Args":["sleep","0","exit","0"])", "passing", "exit 0"},
              {R"("ScriptArgs":["sleep","1","exit","1"])", "warning", "exit 1"},
              {R"("Args":["sleep","0","exit","2"])", "critical", "exit 2"},
              {R"("Args":["sleep","2","exit","0"],"Timeout":"1s")", "critical", "Timed out"},
              {R"("Args":["none"])", "critical", "cannot run"}});
  return all;
}

Json CheckOf(Episode& e, const std::string& id) {
  return At(e.Get("/v1/agent/checks?filter=CheckID==\"" + id + "\"").json, "/" + id);
}

// Each check has a service of its own, because a node check would affect aliases.
void Add(Episode& e, const std::string& id, const std::string& members) {
  e.Put("/v1/agent/service/register",
        Make(R"({"Name":"$0","Check":{"CheckID":"$0",$1}})", id, members));
}

void Remove(Episode& e, const std::string& id) { e.Put("/v1/agent/service/deregister/" + id, {}); }

void CompareKinds(Episode& e, const std::string& node, const std::string& target) {
  for (const char* status : {"passing", "warning", "critical"})
    Add(e, e.Name(status, 0), absl::Substitute(R"("TTL":"24h","Status":"$0")", status));
  e.Put("/v1/catalog/register", Make(R"({"Node":"$0","Address":"a","Service":{"Service":"$0"},)"
                                     R"("Check":{"Name":"c","ServiceID":"$0","Status":"warning"}})",
                                     e.Name("remote", 0)));
  std::vector<Probe> probes = HttpProbes(e, target);
  for (Probe& each : OtherProbes(e, node, target)) probes.push_back(std::move(each));
  std::erase_if(probes, [&](const Probe&) { return e.OneIn(2); });
  for (size_t i = 0; i < probes.size(); ++i) {
    const bool timed = !absl::StrContains(probes[i].members, "Alias");
    Add(e, e.Name("p", i), probes[i].members + (timed ? R"(,"Interval":"1h")" : ""));
  }
  for (size_t i = 0; i < probes.size(); ++i) {
    const Probe& probe = probes[i];
    e.Await(
        kResultBound,
        [&] {
          const Json check = CheckOf(e, e.Name("p", i));
          // "$" marks the end.
          const std::string output = TextAt(check, "/Output");
          const bool fits = !output.empty() && absl::StrContains(output + "$", probe.output);
          return Json(absl::StrCat(probe.members, ": ", TextAt(check, "/Status"), " ",
                                   fits ? probe.output : "but " + output));
        },
        Json(absl::StrCat(probe.members, ": ", probe.status, " ", probe.output)));
    Remove(e, e.Name("p", i));
  }
}

// The target fails or passes by a pattern, and each output names its place in it.
void CompareThresholds(Episode& e, const std::string& target) {
  const uint64_t to_pass = e.Below(4), to_fail = e.Below(4), to_warn = e.Below(to_fail + 1);
  std::string pattern;
  while (pattern.size() < 10) {
    const size_t length = 1 + e.Below(3);
    pattern.append(length, pattern.ends_with('p') || e.OneIn(3) ? 'f' : 'p');
  }
  const std::string id = e.Name("pattern", 0);
  const Duration began = e.context().Now();
  Add(e, id,
      absl::Substitute(
          R"("HTTP":"http://$0/pattern/$1/$2","Interval":"1ms","SuccessBeforePassing":$3,)"
          R"("FailuresBeforeWarning":$4,"FailuresBeforeCritical":$5)",
          target, pattern, id, to_pass, to_warn, to_fail));
  std::vector<std::string> statuses;
  for (size_t i = 0, row = 3; i < pattern.size(); ++i) {
    row = i == 0 || pattern[i] == pattern[i - 1] ? row + 1 : 1;  // the first result applies at once
    const bool passes = pattern[i] == 'p';
    statuses.push_back(passes && row >= to_pass                   ? "passing"
                       : !passes && row >= to_fail                ? "critical"
                       : !passes && to_warn > 0 && row >= to_warn ? "warning"
                                                                  : statuses.back());
  }
  for (size_t place = 0; e.alive() && place + 1 < pattern.size(); e.Sleep(400ms)) {
    const Json check = CheckOf(e, id);
    const std::string output = TextAt(check, "/Output");
    const Duration passed = e.context().Now() - began;
    // The interval is raised to a second.
    e.Require(passed < 2s * place + kResultBound, "the check is run too seldom");
    if (output.empty()) continue;
    e.Require(
        absl::SimpleAtoi(output.substr(output.rfind(' ') + 1), &place) && passed >= 900ms * place,
        "the check is run too often, or fails: " + output);
    if (place < pattern.size()) e.Expect(At(check, "/Status"), Json(statuses[place]));
  }
  Remove(e, id);
}

void CompareTimes(Episode& e) {
  const std::string id = e.Name("ttl", 0), doomed = e.Name("doomed", 0), saved = e.Name("saved", 0);
  const auto expect = [&](const char* status, const char* output) {
    e.Expect(CheckOf(e, id), Make(R"({"Status":"$0","Output":"$1"})", status, output));
  };
  // The time is raised to a minute.
  for (const std::string& each : {doomed, saved})
    Add(e, each, R"("TTL":"24h","DeregisterCriticalServiceAfter":"1s")");
  Add(e, id, R"("TTL":"10s","Status":"passing")");
  e.Sleep(5s);
  expect("passing", "");
  e.Sleep(6s);
  expect("critical", "TTL expired");
  for (int i = 0; i < 3; ++i) {
    e.Put("/v1/agent/check/pass/" + id + "?note=a", {});
    e.Sleep(5s);
    expect("passing", "a");
  }
  // The same registration does not renew it.
  Add(e, id, R"("TTL":"10s","Status":"passing")");
  e.Sleep(6s);
  expect("critical", "TTL expired (last output before timeout follows): a");
  e.Get("/v1/agent/service/" + doomed);
  e.Put("/v1/agent/check/warn/" + saved, {});
  e.Sleep(30s);
  e.Get("/v1/agent/service/" + doomed, {404});
  e.Await(kResultBound, [&] { return e.Get("/v1/catalog/service/" + doomed).json; }, JsonList());
  Remove(e, saved);
  Remove(e, id);
}

}  // namespace

void CheckProbes(Episode& episode, const std::string& node, const std::string& target) {
  CompareKinds(episode, node, target);
  CompareThresholds(episode, target);
  CompareTimes(episode);
}

void ServeTarget(const env::Env& env, const std::string& address) {
  std::map<std::string, size_t> requests;  // by path
  http::Server server(env, {}, [&](const http::Request& request) {
    std::vector<std::string> parts = absl::StrSplit(request.path, '/');
    parts.resize(3);
    int number = 0;
    const bool numbered = absl::SimpleAtoi(parts[2], &number);
    http::Response response = http::Response::Text(numbered ? number : 200, "");
    if (parts[1] == "slow") (void)env.Sleep(3s);
    if (parts[1] == "redirect") response.headers.Set("Location", request.Query("to").value_or(""));
    if (parts[1] == "hops") {
      response.status = number == 0 ? 200 : 302;
      response.headers.Set("Location", absl::StrCat(number - 1));
    }
    if (parts[1] == "pattern") {
      const size_t place = requests[request.path]++;
      response = http::Response::Text(place < parts[2].size() && parts[2][place] == 'f' ? 500 : 200,
                                      absl::StrCat(place));
    }
    if (parts[1] == "echo") {
      response.body = absl::StrCat(request.method, " ", request.target, " [", request.body, "] ",
                                   request.headers.Get("Host").value_or(""));
      for (const char* name : {"User-Agent", "Accept", "Authorization", "Cookie"})
        absl::StrAppend(&response.body, "|", request.headers.Get(name).value_or(""));
    }
    return response;
  });
  const auto datagrams = env.network.Bind({address, kPorts[0]});
  fiber::Group group(env.scheduler);
  for (const uint16_t port : kPorts) {
    group.Spawn("target", [&, port] {
      if (auto listener = env.network.Listen({address, port}); listener.ok())
        (void)server.Serve(std::move(*listener));
    });
  }
  group.Join();
}

void CheckRefusals(Episode& episode, const env::Endpoint& node) {
  const std::string kind = episode.Any({"HTTP", "TCP", "UDP", "GRPC", "H2PING"});
  const std::pair<std::string, const char*> checks[] = {
      {R"("Notes":"a")", "TTL must be > 0"},
      {R"("TTL":"1s","TCP":"a:1")", "cannot both"},
      {R"("TCP":"a:1","AliasService":"a","Interval":"1s")", "cannot both"},
      {R"("TTL":"1s","Interval":"1s")", "Interval and TTL"},
      {R"("TCP":"a:1")", "Interval must be > 0"},
      {absl::Substitute(R"("$0":"$1","Interval":"1s")", kind, episode.Any({"a", "a b:1"})),
       "Invalid check"},
      {absl::Substitute(R"("HTTP":"$0","Interval":"1s")",
                        episode.Any({"ftp://a/", "http://a/\\n", "http://a:x/", "http://a%20b/"})),
       "Invalid check"},
      {absl::Substitute(R"("HTTP":"http://$0/v1/agent/%68ealth/x?y","Interval":"1s")",
                        node.ToString()),
       "asks this agent"},
      {R"("TTL":"1s","FailuresBeforeWarning":2,"FailuresBeforeCritical":1)", "can't be higher"},
      {R"("TTL":"1s","Timeout":"-1s")", "negative"},
      {R"("TTL":"1s","Method":"a b")", "Method"},
      {R"("TTL":"1s","Status":"odd")", "tatus"},
      {R"("TTL":"1s","OSService":"a")", "not supported"},
      {R"("TTL":"1s","Header":{"a":1})", "decode failed"},
      {R"("TTL":"1s","Tll":"a")", "Tll"},
      {R"("TTL":"1s","CheckID":"a\n")", "unprintable"},
      {R"("TTL":"1s","CheckID":"serfHealth")", "node itself"}};
  for (const auto& [members, why] : checks) {
    const bool alone = episode.OneIn(2);
    episode.Put(alone ? "/v1/agent/check/register" : "/v1/agent/service/register",
                Make(alone ? R"({"Name":"a",$0})" : R"({"Name":"a","Checks":[{$0}]})", members),
                {400, why});
  }
  const std::tuple<const char*, const char*, const char*> requests[] = {
      {"service/register", "{}", "Missing service name"},
      {"service/register", R"({"Name":"consul"})", "servers themselves"},
      {"service/register", R"({"Name":"a\n"})", "unprintable"},
      {"service/register", R"({"Name":"a","Prt":1})", "Prt"},
      {"service/register", R"({"Name":"a","Address":"::"})", "Invalid service address"},
      {"service/register", R"({"Name":"a","Weights":{"Passing":0}})", "greater than 0"},
      {"service/register", R"({"Name":"a","Weights":{"Passing":1,"Warning":65536}})", "between 0"},
      {"service/register", R"({"Name":"a","Connect":{"sidecar_service":{"ID":"b"}}})", "an ID"},
      {"service/register", R"({"Name":"a","Check":{"AliasService":"A"}})", "belongs to"},
      {"check/register", R"({"TTL":"1s"})", "Missing check name"},
      {"check/update/a", R"({"Status":"x"})", "Invalid check status"},
      {"maintenance", "", "Missing value"},
      {"maintenance?enable=x", "", "Invalid value"},
      {"service/maintenance/?enable=1", "", "Missing service ID"}};
  for (const auto& [path, body, why] : requests)
    episode.Write("PUT", absl::StrCat("/v1/agent/", path), body, {400, why});
  episode.Get(episode.Any({"/v1/agent/health/service/id/", "/v1/agent/health/service/name/"}),
              {400, "Missing"});
  episode.Get("/v1/agent/health/service/name/none?format=text", {404, "Not Found"});
}

}  // namespace konsul::workloads::agent_model
