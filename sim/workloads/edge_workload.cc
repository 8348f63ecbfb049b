// Two edge nodes with the faults of edge_machine.h share a prefix with the cluster, in half of the
// seeds within a namespace. Devices register and report on the first one.
//   edge-convergence  both end with the cluster's keys and instances, and serve them offline
//   edge-writes       no acknowledged write or report is lost; of two, the later wins
//   edge-deletion     a deleted key stays deleted
//   edge-rollout      bad firmware reaches only the first wave, and good firmware all devices
//   edge-revocation   nothing passes to or from a revoked node
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "core/base/status.h"
#include "core/record/json_view.h"
#include "net/http/client.h"
#include "net/http/server.h"
#include "sim/workloads/edge_machine.h"
#include "sim/workloads/insistent.h"
#include "sim/workloads/runners.h"

namespace konsul::workloads {
namespace {

constexpr char kEdgeConvergence[] = "edge-convergence", kEdgeWrites[] = "edge-writes",
               kEdgeDeletion[] = "edge-deletion", kEdgeRollout[] = "edge-rollout",
               kEdgeRevocation[] = "edge-revocation";

class EdgeWorkload final : public InsistentWorkload {
 public:
  explicit EdgeWorkload(Context& context)
      : InsistentWorkload(context),
        clients_(context.AddHost("edge-clients")),
        nodes_{{context, "edge-0", kEdgeConvergence, clients_},
               {context, "edge-1", kEdgeConvergence, clients_}},
        random_(context.stage.Fork("edge")),
        space_(random_.Chance(1, 2) ? "edge-team" : "default") {
    nodes_[0].options.updates = nodes_[0].updates();
  }

  void Begin() override {
    for (const char* each :
         {kEdgeConvergence, kEdgeWrites, kEdgeDeletion, kEdgeRollout, kEdgeRevocation})
      context_.Checks(each);
    for (EdgeMachine& each : nodes_) each.Start();
    clients_.Start([this](const env::Env& env) {
      SetUp(env);
      RunTogether(env, "edge", kCluster + 2, [&](size_t place) {
        while (!context_.stop && env.Sleep(random_.Below(300) * 1ms).ok())
          place <= kCluster ? Write(env, place)
                            : ReportState(env, random_.Below(kDevices)).IgnoreError();
      });
    });
  }

  void BeginFaults() override {
    for (EdgeMachine& each : nodes_) each.BeginFaults();
  }

  void Settle() override {
    clients_.Kill();
    for (EdgeMachine& each : nodes_) each.Heal();
    // New tokens, since a restore may have replaced the first ones.
    Step(&EdgeWorkload::SetUp);
    for (EdgeMachine& each : nodes_) each.PowerCycle();
    Step(&EdgeWorkload::CheckHistory);
    nodes_[0].SetCut(true);
    nodes_[0].PowerCycle();
    Step(&EdgeWorkload::WriteOffline);
    nodes_[0].SetCut(false);
    Step(&EdgeWorkload::CheckWinners);
    Step(&EdgeWorkload::CheckRollouts);
    Step(&EdgeWorkload::CheckRevocation);
    for (EdgeMachine& each : nodes_) each.host.Kill();
    Step(&EdgeWorkload::CleanUp);
  }

  void Summarize(Summary& out) const override {
    out.probes["edge-writes"] = kept_.size();
    out.probes["edge-deletions"] = deleted_.size();
  }

 private:
  static constexpr size_t kCluster = 2;  // as a place, after the nodes
  static constexpr size_t kDevices = 3;
  static constexpr char kSecret[] = "a-secret-of-16-bytes";

  void Step(void (EdgeWorkload::*work)(const env::Env&)) {
    if (context_.failed() || context_.may_be_ruined()) return;
    context_.WhenAllIsWell("edge nodes", 10min, [&](const env::Env& env) {
      return (this->*work)(env), absl::OkStatus();
    });
  }

  void Require(bool holds, const char* oracle, const std::string& text) {
    if (!holds && !context_.failed()) context_.findings.Report(oracle, text);
  }

  void Await(const env::Env& env, const char* oracle, const std::string& text,
             absl::FunctionRef<bool()> holds) {
    for (const Instant end = env.After(2min);
         !context_.failed() && !holds() && env.Sleep(250ms).ok();)
      Require(env.clock.Now() < end, oracle,
              absl::StrCat(text, "; last response: ", last_.substr(0, 400)));
  }

  std::string InSpace(const std::string& path) const {
    return absl::StrCat("/v1/", path, absl::StrContains(path, '?') ? "&" : "?", "ns=", space_);
  }

  Json Admin(const env::Env& env, const char* method, const std::string& path,
             const Json& body = nullptr) {
    return Insist(env, method, InSpace(path), body).value_or(nullptr);
  }

  // One attempt; status 0 is a failure of the network.
  http::Response Send(const env::Env& env, const env::Endpoint& to, const http::Request& request) {
    http::Response response =
        http::Client(env, to).Do(request, env.After(3s)).value_or(http::Response{0});
    last_ = response.body;
    return response;
  }

  http::Response Try(const env::Env& env, size_t place, const char* method, const std::string& path,
                     const std::string& body = "") {
    const env::Endpoint to = place == kCluster
                                 ? context_.servers[random_.Below(context_.servers.size())]
                                 : nodes_[place].http();
    return Send(env, to, context_.Request(method, InSpace(path), body));
  }

  http::Response Do(const env::Env& env, size_t place, const char* method, const std::string& path,
                    const std::string& body = "") {
    http::Response response;
    Await(env, kEdgeConvergence, absl::StrCat(method, " ", path, " fails at ", place), [&] {
      response = Try(env, place, method, path, body);
      return response.status == 200 || response.status == 404;
    });
    return response;
  }

  bool Shows(const env::Env& env, size_t place, const std::string& path, const std::string& part) {
    return absl::StrContains(Try(env, place, "GET", path).body, part);
  }

  // With ?cas, so that an attempt that has timed out cannot replace the token of a later one.
  std::string NewToken(const env::Env& env, const std::string& kind, const std::string& name,
                       const Json& body = nullptr) {
    std::string token;
    while (token.empty() && env.Sleep(50ms).ok()) {
      const Json object = Admin(env, "GET", absl::StrCat("edge/", kind, "/", name));
      const std::string path =
          absl::StrCat("edge/", kind, "-token/", name,
                       "?cas=", record::JsonView(object)["ModifyIndex"].Unsigned());
      token = TextAt(ParseJson(Try(env, kCluster, "POST", path, ToText(body)).body), "/Token");
    }
    return token;
  }

  void SetUp(const env::Env& env) {
    while (space_ != "default" && Try(env, kCluster, "GET", "edge/nodes").status != 200 &&
           env.Sleep(100ms).ok())
      Send(env, context_.servers[random_.Below(context_.servers.size())],
           context_.Request("PUT", "/v1/namespace", R"({"Name": "edge-team"})"));
    Admin(env, "PUT", "edge/type/sensor", Make("{}"));
    type_token_ = NewToken(env, "type", "sensor");
    for (EdgeMachine& each : nodes_) {
      JsonList servers;
      for (const env::Endpoint& server : context_.servers)
        servers.emplace_back("http://" + server.ToString());
      Admin(env, "PUT", "edge/node/" + each.host.name(),
            Make(
                R"({"SharedPrefixes": ["edge/"], "Services": ["device-sensor"],
                     "Heartbeat": "2s"})"));
      const auto token = edge::EnrollmentToken::Parse(
          NewToken(env, "node", each.host.name(), {{"Servers", servers}}));
      if (token.ok()) each.options.token = *token;
    }
  }

  // Keys with "once" are written once, and deleted only where they have been read.
  void Write(const env::Env& env, size_t place) {
    const uint64_t choice = random_.Below(3);
    if (choice == 0) {
      const std::string key = absl::StrCat("kv/edge/contested/", random_.Below(3));
      const char* method = random_.Chance(1, 3) ? "DELETE" : "PUT";
      Try(env, place, method, key, absl::StrCat(++context_.values_written));
    } else if (choice == 1 || written_ == 0) {
      const std::string key = absl::StrCat("edge/once/", written_++);
      if (Try(env, place, "PUT", "kv/" + key, key).status == 200) kept_.insert(key);
    } else {
      const std::string key =
          absl::StrCat("edge/once/", written_ - 1 - random_.Below(std::min<uint64_t>(written_, 6)));
      if (Try(env, place, "GET", "kv/" + key).status != 200) return;
      doomed_.insert(key);
      if (Try(env, place, "DELETE", "kv/" + key).status == 200) deleted_.insert(key);
    }
  }

  absl::Status ReportState(const env::Env& env, size_t device) {
    MqttClient client(env, mqtt::kV311);
    const std::string id = absl::StrCat("d", device);
    KONSUL_RETURN_IF_ERROR(client
                               .Connect(nodes_[0].mqtt(), {.type = mqtt::Type::kConnect,
                                                           .clean = true,
                                                           .client_id = id,
                                                           .user = id,
                                                           .password = type_token_ + ":" + kSecret})
                               .status());
    const uint64_t value = ++context_.values_written;
    KONSUL_RETURN_IF_ERROR(client.Send({.type = mqtt::Type::kPublish,
                                        .id = 1,
                                        .topic = "$konsul/device/" + id + "/reported",
                                        .payload = absl::StrCat("{\"n\":", value, "}"),
                                        .qos = 1}));
    KONSUL_RETURN_IF_ERROR(client.Receive().status());
    reported_[device] = value;
    return absl::OkStatus();
  }

  record::Texts Keys(const env::Env& env, size_t place) {
    record::Texts keys;
    const Json list = ParseJson(Do(env, place, "GET", "kv/edge/?recurse").body);
    for (const record::JsonView each : record::JsonView(list).List())
      keys[each["Key"].Text()] = each["Value"].Text();
    return keys;
  }

  void Converge(const env::Env& env) {
    for (size_t i = 0; i < kCluster; ++i)
      Await(env, kEdgeConvergence, "a node keeps writes", [&] {
        return Shows(env, i, "edge/status", "\"PendingWrites\":0") &&
               absl::StrContains(last_, "\"Online\":true");
      });
    for (size_t i = 0; i < kCluster; ++i) {
      Await(env, kEdgeConvergence, "a node has other keys than the cluster", [&] {
        keys_ = Keys(env, kCluster);
        return Keys(env, i) == keys_;
      });
    }
  }

  void CheckHistory(const env::Env& env) {
    Converge(env);
    const bool restored = !context_.restores.all().empty();
    for (const std::string& key : kept_)
      Require(restored || doomed_.contains(key) || keys_.contains(key), kEdgeWrites,
              key + " is lost");
    for (const std::string& key : deleted_)
      Require(restored || !keys_.contains(key), kEdgeDeletion, key + " is back");
    for (size_t i = 0; i < kDevices; ++i) {
      if (restored || reported_[i] == 0)
        Await(env, kEdgeWrites, "a device cannot register",
              [&] { return ReportState(env, i).ok(); });
      Await(env, kEdgeWrites, "a reported state is lost", [&] {
        const Json device =
            ParseJson(Try(env, kCluster, "GET", absl::StrCat("edge/device/edge-0.d", i)).body);
        return record::JsonView(device).At("/Status/Reported/n").Unsigned() >= reported_[i];
      });
      Await(env, kEdgeConvergence, "an instance is missing", [&] {
        return Shows(env, 1, "health/service/device-sensor", absl::StrCat("device:d", i));
      });
    }
    // The node's estimate of the servers' clock is durable after its next write.
    Do(env, 0, "PUT", "kv/edge/mark");
    Converge(env);
  }

  void WriteOffline(const env::Env& env) {
    const record::Texts offline = Keys(env, 0);
    Require(std::ranges::all_of(keys_,
                                [&](const auto& each) {
                                  return !kept_.contains(each.first) ||
                                         doomed_.contains(each.first) ||
                                         offline.contains(each.first);
                                }),
            kEdgeConvergence, "keys are missing after an offline restart");
    Do(env, 0, "PUT", "kv/edge/a", "earlier");
    Do(env, kCluster, "PUT", "kv/edge/b", "earlier");
    Do(env, 0, "PUT", "kv/edge/mark", "earlier");
    env.Sleep(2s).IgnoreError();
    Do(env, kCluster, "PUT", "kv/edge/a", "later");
    Do(env, 0, "PUT", "kv/edge/b", "later");
    Do(env, kCluster, "DELETE", "kv/edge/mark");
  }

  void CheckWinners(const env::Env& env) {
    Converge(env);
    const std::string conflicts = ToText(Admin(env, "GET", "edge/conflicts"));
    Require(!keys_.contains("edge/mark"), kEdgeDeletion,
            "an earlier offline write has undone a deletion");
    for (const std::string key : {"edge/a", "edge/b"}) {
      Require(keys_[key] == absl::Base64Escape("later"), kEdgeWrites,
              "the earlier write of " + key + " has won");
      Require(absl::StrContains(conflicts, key + "\",\"Value\":\"" + absl::Base64Escape("earlier")),
              kEdgeWrites, "the conflict on " + key + " is not listed");
    }
  }

  // Each device polls once, and installs what it is offered.
  void PollForUpdates(const env::Env& env, std::map<std::string, std::set<size_t>>& installed) {
    const auto call = [&](const std::string& target, const std::string& body = "") {
      auto request =
          http::Request::Make(body.empty() ? "GET" : "POST",
                              target.substr(std::min(target.find("/t/"), target.size())), body);
      request.headers.Set("Authorization", absl::StrCat("TargetToken ", kSecret));
      return Send(env, nodes_[0].updates(), request).body;
    };
    for (size_t i = 0; i < kDevices; ++i) {
      const std::string action = TextAt(ParseJson(call(absl::StrCat("/t/controller/v1/d", i))),
                                        "/_links/deploymentBase/href");
      if (action.empty()) continue;
      const std::string file = call(
          TextAt(ParseJson(call(action)), "/deployment/chunks/0/artifacts/0/_links/download/href"));
      if (!file.starts_with('/')) continue;
      installed[file].insert(i);
      call(action + "/feedback",
           absl::Substitute(R"({"status": {"execution": "closed", "result": {"finished": "$0"}}})",
                            file.substr(1)));
    }
  }

  void CheckRollouts(const env::Env& env) {
    const env::Endpoint origin{context_.auditor->ip(), 8099};
    size_t downloads = 0;  // the first is damaged
    http::Server files(env, {}, [&](const http::Request& request) {
      return http::Response::Text(200, downloads++ == 0 ? "/damaged" : request.path);
    });
    fiber::Group serving(env.scheduler);
    serving.Spawn("firmware",
                  [&] { files.Serve(env.network.Listen(origin).value()).IgnoreError(); });
    std::map<std::string, std::set<size_t>> installed;
    for (const std::string file : {"/failure", "/success"}) {
      const bool good = file == "/success";
      Admin(env, "PUT", "edge/rollout/sensor",
            {{"Version", file},
             {"URL", "http://" + origin.ToString() + file},
             {"SHA256", edge::HashOfSecret(file)}});
      Await(env, kEdgeRollout, "the rollout of " + file + " does not end", [&] {
        PollForUpdates(env, installed);
        return Shows(env, kCluster, "edge/rollout/sensor", good ? "finished" : "halted");
      });
      env.Sleep(1s).IgnoreError();
      PollForUpdates(env, installed);
      Require(installed[file].size() == (good ? kDevices : 1) && !installed.contains("/damaged"),
              kEdgeRollout, absl::StrCat(installed[file].size(), " devices have installed ", file));
    }
  }

  void CheckRevocation(const env::Env& env) {
    Admin(env, "DELETE", "edge/node-token/edge-1");
    Do(env, kCluster, "PUT", "kv/edge/secret");
    Do(env, 1, "PUT", "kv/edge/forged");
    Await(env, kEdgeRevocation, "the node is not refused",
          [&] { return Shows(env, 1, "edge/status", "\"Revoked\":true"); });
    Require(!Keys(env, 1).contains("edge/secret"), kEdgeRevocation,
            "a revoked node has read a key");
    Require(!Keys(env, kCluster).contains("edge/forged"), kEdgeRevocation,
            "a revoked node has written a key");
    Admin(env, "DELETE", "edge/device-token/edge-0.d0");
    Admin(env, "POST", "edge/device-token/edge-0.d1");
    Admin(env, "PUT", "edge/device/edge-0.d2", {{"Type", "sensor"}, {"Disabled", true}});
    for (size_t i = 0; i < kDevices; ++i)
      Await(env, kEdgeRevocation, "a revoked device logs in",
            [&] { return absl::IsPermissionDenied(ReportState(env, i)); });
  }

  void CleanUp(const env::Env& env) {
    Await(env, kEdgeConvergence, "a dead node stays online",
          [&] { return Shows(env, kCluster, "edge/node/edge-0", "\"Online\":false"); });
    Admin(env, "GET", "edge/type/sensor");
    for (const std::string each : {"type-token/sensor", "rollout/sensor", "device/edge-0.d0",
                                   "node/edge-0", "node/edge-1", "type/sensor"})
      Admin(env, "DELETE", "edge/" + each);
    for (const std::string each : {"nodes", "types", "devices", "rollouts"})
      Require(ToText(Admin(env, "GET", "edge/" + each)) == "[]", kEdgeDeletion, each + " remain");
    Await(env, kEdgeDeletion, "the catalog keeps a node", [&] {
      return !absl::StrContains(Do(env, kCluster, "GET", "catalog/nodes").body, ".edge");
    });
    if (space_ != "default") Admin(env, "DELETE", "namespace/" + space_);
  }

  sim::Host& clients_;
  EdgeMachine nodes_[2];
  env::Random random_;
  const std::string space_;
  std::string type_token_, last_;
  uint64_t written_ = 0;
  std::set<std::string> kept_, doomed_,
      deleted_;  // by an acknowledged write, any deletion, an acknowledged one
  std::array<uint64_t, kDevices> reported_ = {};
  record::Texts keys_;  // at the last convergence
};

}  // namespace

WorkloadType EdgeNodes() {
  return {.name = "edge",
          .usual = 1,
          .needs = kPrimary | kTrueClocks,
          .level = edge::Site::kLevel,
          .settings = {{"edgeNodes", chaos::Setting::Kind::kFlag}},
          .invariants = {{kEdgeConvergence, true},
                         {kEdgeWrites, true},
                         {kEdgeDeletion, true},
                         {kEdgeRollout, true},
                         {kEdgeRevocation, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("edgeNodes") == 0) return nullptr;
            return std::make_unique<EdgeWorkload>(context);
          }};
}

}  // namespace konsul::workloads
