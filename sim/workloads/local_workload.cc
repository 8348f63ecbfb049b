// Registers services and checks with one agent, as the administrator and with a token of random
// rights. A model of docs/reference/api/agent.md predicts the agent's responses, also across its
// restarts. After healing it also predicts statuses, which a restart may reset, and the catalog.
#include <map>
#include <set>

#include "absl/strings/str_cat.h"
#include "sim/workloads/agent_model.h"
#include "sim/workloads/watcher.h"

namespace konsul::workloads {
namespace agent_model {
namespace {

constexpr int kChanges = 30;
constexpr uint64_t kIds = 3, kNames = 2;
constexpr Duration kSyncBound = 15s, kFullSyncBound = 90s, kWait = 3s;
constexpr char kNodeMaintenance[] = "_node_maintenance";

struct Service {
  std::string name, address, tag;
  uint64_t port = 0;
  bool tag_override = false;
};

struct Check {
  std::string service, status = "critical", type = "ttl", notes;
  std::string output;
};

class Client {
 public:
  Client(Episode& episode, std::string node) : e_(episode), node_(std::move(node)) {}

  void Run() {
    // The token may write one service, may read the other or not, and may write the node or not.
    reads_other_ = e_.OneIn(2), writes_node_ = e_.OneIn(2);
    secret_ = e_.NewToken(
        absl::Substitute(R"(service "$0" { policy = "write" } service "$1" { policy = "$2" } )"
                         R"(node "$3" { policy = "$4" })",
                         e_.Name("s", 0), e_.Name("s", 1), reads_other_ ? "read" : "deny", node_,
                         writes_node_ ? "write" : "deny"));
    // Node checks affect all services, so only the last episode has any.
    constexpr void (Client::* kChange[])() = {
        &Client::Register,        &Client::Register, &Client::AddCheck, &Client::Deregister,
        &Client::DeregisterCheck, &Client::Report,   &Client::Report,   &Client::Maintain};
    if (e_.calm()) {
      e_.Sleep(kLateRequest);
      RemoveAll();
    }
    for (int i = 0; i < kChanges && e_.alive(); ++i) {
      // A registration is synced with its token, which may not suffice after a change of owner.
      DrawToken(/*may_limit=*/!e_.calm());
      (this->*kChange[e_.Below(std::size(kChange))])();
      DrawToken();
      CompareLists();
      CompareService();
      e_.As("");
      if (e_.calm()) AwaitCatalog(kSyncBound);
      e_.Sleep(e_.calm() ? 0ms : 150ms);
    }
    if (e_.calm()) WaitForChange(), Repair();
    RemoveAll();
  }

 private:
  void DrawToken(bool may_limit = true) {
    limited_ = e_.OneIn(4) && may_limit, e_.As(limited_ ? secret_ : "");
  }
  // Of a service by its ID, or else of the node.
  bool May(const std::string& id, bool write) const {
    if (!limited_) return true;
    if (!services_.contains(id)) return writes_node_;
    return services_.at(id).name == e_.Name("s", 0) || (!write && reads_other_);
  }
  bool MayReplace(const std::string& check) const {
    return !checks_.contains(check) || May(checks_.at(check).service, true);
  }
  std::string AnyCheck() {
    return checks_.empty() || e_.OneIn(8)
               ? e_.AnyName("c", kIds)
               : std::next(checks_.begin(), e_.Below(checks_.size()))->first;
  }
  // A check that is registered again keeps its status.
  void Store(const std::string& id, const Check& check) {
    Check& stored = checks_.try_emplace(id, check).first->second;
    stored.service = check.service;
    stored.notes = check.notes;
  }

  void RemoveAll() {
    e_.As("");
    for (const auto& [kind, member] : {std::pair("service", "/ID"), {"check", "/CheckID"}}) {
      const Json all = e_.Get(absl::StrCat("/v1/agent/", kind, "s")).json;
      if (!all.is_object()) continue;
      for (const auto& each : all.get_object()) {
        const std::string id = TextAt(each.value(), member);
        if (e_.calm() || id.starts_with(e_.prefix()))
          e_.Put(absl::StrCat("/v1/agent/", kind, "/deregister/", id), {}, {0});
      }
    }
  }

  void Register() {
    const std::string id = e_.AnyName("i", kIds);
    // The catalog's tags may win at any time where they can be overridden, so those stay the same.
    const bool overridable = id == e_.Name("i", 0);
    const Service service{e_.AnyName("s", kNames), e_.Any({"", "192.0.2.1", "2001:db8::1", "host"}),
                          overridable ? "t0" : e_.Any({"t0", "t1"}), 1 + e_.Below(2), overridable};
    const bool replaces = e_.OneIn(3);
    bool allowed = (!limited_ || service.name == e_.Name("s", 0)) &&
                   (!services_.contains(id) || May(id, true));
    JsonList written;
    std::map<std::string, Check> checks;
    for (uint64_t i = 1, count = e_.Below(3); i <= count; ++i) {
      const std::string given = e_.OneIn(2) ? e_.AnyName("c", kIds) : "",
                        status = e_.Any({"", "passing", "warning"});
      const std::string check =
          !given.empty() ? given
                         : absl::StrCat("service:", id, count > 1 ? absl::StrCat(":", i) : "");
      written.push_back(Make(R"({"check_id":"$0","TTL":"24h","Status":"$1"})", given, status));
      checks[check] = {id, status.empty() ? "critical" : status};
      allowed = allowed && MayReplace(check);
    }
    e_.Put(absl::StrCat("/v1/agent/service/register",
                        replaces
                            ? e_.Any({"?replace-existing-checks", "?replace-existing-checks=true"})
                            : e_.Any({"", "?replace-existing-checks=false"})),
           Make(R"({"ID":"$0","Name":"$1","Address":"$2","Tags":["$3"],)"
                R"("Port":$4,"enable_tag_override":$5,$6})",
                id, service.name, service.address, service.tag, service.port, service.tag_override,
                written.size() == 1
                    ? "\"Check\":" + ToText(written[0])
                    : R"("Check":{"TTL":"","Header":{},"Args":[],"Timeout":0},"Checks":)" +
                          ToText(written)),
           allowed ? Want{} : kDenied);
    if (!allowed) return;
    services_[id] = service;
    std::erase_if(checks_, [&](const auto& each) {
      return replaces && each.second.service == id && each.second.type == "ttl" &&
             !checks.contains(each.first);
    });
    for (const auto& [check, definition] : checks) Store(check, definition);
  }

  void AddCheck() {
    const std::string id = e_.AnyName("c", kIds),
                      service = e_.calm() && e_.OneIn(3) ? "" : e_.AnyName("i", kIds);
    const Check check{service, e_.Any({"passing", "warning", "critical"}), "ttl",
                      e_.Any({"", "a"})};
    Want want;
    if (!service.empty() && !services_.contains(service)) want = {404, "does not exist"};
    if (!May(service, true) || !MayReplace(id)) want = kDenied;
    e_.Put("/v1/agent/check/register",
           Make(R"({"Name":"$0","ServiceID":"$1","TTL":"24h","Status":"$2","Notes":"$3"})", id,
                service, check.status, check.notes),
           want);
    if (want.status == 200) Store(id, check);
  }

  void Deregister() {
    const std::string id = e_.AnyName("i", kIds);
    const Want want = !services_.contains(id) ? Want{404, "Unknown service ID"}
                      : May(id, true)         ? Want{}
                                              : kDenied;
    e_.Put("/v1/agent/service/deregister/" + id, {}, want);
    if (want.status != 200) return;
    services_.erase(id);
    std::erase_if(checks_, [&](const auto& each) { return each.second.service == id; });
  }

  Want ForCheck(const std::string& id) const {
    return !checks_.contains(id) ? Want{404, "Unknown check ID"}
           : MayReplace(id)      ? Want{}
                                 : kDenied;
  }

  void DeregisterCheck() {
    const std::string id = AnyCheck();
    const Want want = ForCheck(id);
    e_.Put("/v1/agent/check/deregister/" + id, {}, want);
    if (want.status == 200) checks_.erase(id);
  }

  void Report() {
    constexpr std::pair<const char*, const char*> kWays[] = {
        {"pass", "passing"}, {"warn", "warning"}, {"fail", "critical"}};
    const auto& [way, status] = kWays[e_.Below(std::size(kWays))];
    const std::string id = AnyCheck(), output = e_.Any({"o0", "o1"});
    Want want = ForCheck(id);
    if (want.status == 200 && checks_[id].type != "ttl")
      want = {500, "does not have associated TTL"};
    if (e_.OneIn(2)) {
      e_.Put(absl::StrCat("/v1/agent/check/", way, "/", id, "?note=", output), {}, want);
    } else {
      e_.Put("/v1/agent/check/update/" + id,
             Make(R"({"Status":"$0","Output":"$1"})", status, output), want);
    }
    if (want.status != 200) return;
    checks_[id].status = status;
    checks_[id].output = output;
    if (!e_.calm()) return;
    e_.Expect(At(e_.Get("/v1/agent/check/results/" + id).json, "/0"),
              Make(R"({"Status":"$0","Output":"$1"})", status, output));
  }

  void Maintain() {
    const std::string service = e_.calm() && e_.OneIn(3) ? "" : e_.AnyName("i", kIds);
    const bool enable = e_.OneIn(2);
    const std::string reason = e_.Any({"a", "b"});
    const Want want = !service.empty() && !services_.contains(service)
                          ? Want{404, "Unknown service ID"}
                      : May(service, true) ? Want{}
                                           : kDenied;
    e_.Put(absl::StrCat(service.empty() ? "/v1/agent/maintenance"
                                        : "/v1/agent/service/maintenance/" + service,
                        "?reason=", reason, "&enable=",
                        enable ? e_.Any({"1", "t", "True"}) : e_.Any({"0", "f", "false"})),
           {}, want);
    if (want.status != 200) return;
    const std::string id = service.empty() ? kNodeMaintenance : "_service_maintenance:" + service;
    checks_.erase(id);
    if (enable) checks_[id] = {service, "critical", "maintenance", reason};
  }

  static Json ToJson(const std::string& id, const Service& service) {
    Json json =
        Make(R"({"ID":"$0","Service":"$1","Address":"$2","Tags":["$3"],)"
             R"("Port":$4,"EnableTagOverride":$5,)"
             R"("Weights":{"Passing":1,"Warning":1},"TaggedAddresses":null})",
             id, service.name, service.address, service.tag, service.port, service.tag_override);
    if (service.address.empty() || service.address == "host") return json;
    json.at("TaggedAddresses") = Exactly(
        Make(R"({"lan_$0":{"Address":"$1","Port":$2},"wan_$0":{"Address":"$1","Port":$2}})",
             service.address == "192.0.2.1" ? "ipv4" : "ipv6", service.address, service.port));
    return json;
  }
  Json ToJson(const std::string& id, const Check& check, bool with_output) const {
    Json json = Make(R"({"Node":"$0","CheckID":"$1","ServiceID":"$2",)"
                     R"("Type":"$3","Notes":"$4","ServiceName":"$5"})",
                     node_, id, check.service, check.type, check.notes,
                     check.service.empty() ? "" : services_.at(check.service).name);
    if (e_.calm()) json.as_object()["Status"] = check.status;
    if (e_.calm() && with_output) json.as_object()["Output"] = check.output;
    return json;
  }

  void CompareLists() {
    const std::string tag = e_.Any({"", "t0"});
    JsonList services, checks;
    for (const auto& [id, each] : services_) {
      if (May(id, false) && (tag.empty() || each.tag == tag)) services.push_back(ToJson(id, each));
    }
    for (const auto& [id, each] : checks_) {
      if (May(each.service, false)) checks.push_back(ToJson(id, each, true));
    }
    e_.Expect(
        e_.Own(e_.Get(tag.empty() ? "/v1/agent/services" : "/v1/agent/services?filter=t0+in+Tags")
                   .json,
               "/ID"),
        services);
    // After healing, what other episodes left has been removed.
    const Json listed = e_.Get("/v1/agent/checks").json;
    if (!e_.calm()) return e_.Expect(e_.Own(listed, "/ServiceID"), checks);
    boost::json::object all;
    for (const Json& each : checks) all[TextAt(each, "/CheckID")] = each;
    e_.Expect(listed, Exactly(all));
  }

  // As the response's status code and as a word.
  std::pair<int, std::string> HealthOf(const std::string& service) const {
    std::pair<int, std::string> worst = {200, "passing"};
    for (const auto& [id, check] : checks_) {
      if (!check.service.empty() && check.service != service) continue;
      if (check.status == "warning") worst = std::max(worst, {429, "warning"});
      if (check.status == "critical")
        worst = std::max(worst, {503, check.type == "ttl" ? "critical" : check.type});
    }
    return worst;
  }

  void CompareService() {
    const std::string id = e_.AnyName("i", kIds), health = "/v1/agent/health/service/id/" + id;
    if (!services_.contains(id)) {
      e_.Get("/v1/agent/service/" + id, {404, "unknown service ID"});
      e_.Expect(e_.Get(health, {404}).json, Make(R"({"AggregatedStatus":"critical"})"));
      return;
    }
    const Reply reply = e_.Get("/v1/agent/service/" + id, May(id, false) ? Want{} : kDenied);
    if (!May(id, false)) return void(e_.Get(health, kDenied));
    e_.Expect(reply.json, ToJson(id, services_[id]));
    if (!e_.calm()) return;
    const auto [code, word] = HealthOf(id);
    e_.Expect(Json(e_.Get(health + "?format=text", {code}).body), Json(word));
    e_.Expect(e_.Get(health, {code}).json, Make(R"({"AggregatedStatus":"$0","Service":$1})", word,
                                                ToText(ToJson(id, services_[id]))));
    int worst = 0;
    JsonList all;
    for (const auto& [other, each] : services_) {
      if (each.name != services_[id].name) continue;
      worst = std::max(worst, HealthOf(other).first);
      all.push_back(Make(R"({"AggregatedStatus":"$0","Service":{"ID":"$1"}})",
                         HealthOf(other).second, other));
    }
    e_.Expect(e_.Get("/v1/agent/health/service/name/" + services_[id].name, {worst}).json, all);
  }

  void AwaitCatalog(Duration bound) {
    boost::json::object services;
    JsonList checks;
    for (const auto& [id, each] : services_) services[id] = ToJson(id, each);
    for (const auto& [id, each] : checks_) checks.push_back(ToJson(id, each, false));
    e_.Await(
        bound,
        [&] {
          // Other workloads can use the same node.
          const std::string own = e_.prefix().substr(0, 3);
          const Reply node =
              e_.Get(absl::StrCat("/v1/catalog/node/", node_, "?filter=", own, "+in+ID"));
          return Make(R"({"Services":$0,"Checks":$1})", ToText(At(node.json, "/Services")),
                      ToText(e_.Get(absl::StrCat("/v1/health/node/", node_, "?filter=", own,
                                                 "+in+CheckID+or+node_+in+CheckID"))
                                 .json));
        },
        Make(R"({"Services":$0,"Checks":$1})", ToText(Exactly(services)), ToText(checks)));
  }

  void WaitForChange() {
    if (services_.empty()) return;
    const std::string target = "/v1/agent/service/" + services_.begin()->first;
    const Reply first = e_.Get(target);
    const std::string hash = TextAt(first.json, "/ContentHash");
    e_.Expect(Json(std::string(first.headers.Get("X-Consul-ContentHash").value_or("none"))),
              Json(hash));
    for (const bool current : {true, false}) {
      const Duration began = e_.context().Now();
      e_.Get(absl::StrCat(target, "?wait=", kWait / 1s, "s&hash=", current ? hash : "0"));
      const Duration took = e_.context().Now() - began;
      e_.Require(current ? took >= kWait * 9 / 10 && took < 3 * kWait : took < kWait,
                 absl::StrCat("it took ", ToMillis(took), " ms"));
    }
  }

  // Anti-entropy undoes changes to the catalog, except for tags that may be overridden.
  void Repair() {
    const auto change = [&](const char* what, const std::string& members) {
      e_.Put(absl::StrCat("/v1/catalog/", what),
             Make(R"({"Node":"$0","SkipNodeUpdate":true,$1})", node_, members));
    };
    for (auto& [id, service] : services_) {
      Service changed = service;
      if (e_.OneIn(2)) changed.port = 9;
      changed.tag = "other";
      if (e_.OneIn(4)) {
        change("deregister", absl::Substitute(R"("ServiceID":"$0")", id));
        continue;
      }
      change("register", "\"Service\":" + ToText(Written(id, changed)));
      if (service.tag_override) service.tag = changed.tag;
    }
    if (const std::string id = AnyCheck(); e_.OneIn(2)) {
      change("deregister", absl::Substitute(R"("CheckID":"$0")", id));
    } else {
      change("register", absl::Substitute(R"("Check":{"CheckID":"$0","Status":"warning"})", id));
    }
    change("register", absl::Substitute(R"("Service":{"Service":"$0"},"Check":{"Name":"$0"})",
                                        e_.Name("stray", 0)));
    AwaitCatalog(kFullSyncBound);
  }
  static Json Written(const std::string& id, const Service& service) {
    Json json = ToJson(id, service);
    json.as_object().erase("TaggedAddresses");
    return json;
  }

  Episode& e_;
  const std::string node_;
  std::string secret_;
  bool limited_ = false, reads_other_ = false, writes_node_ = false;
  std::map<std::string, Service> services_;  // by ID
  std::map<std::string, Check> checks_;
};

void Run(Episode& episode, const std::string& target) {
  const Site& site = episode.context().sites[0];
  const auto& nodes = site.agents.empty() || episode.OneIn(2) ? site.servers : site.agents;
  const Site::Node node = nodes[episode.Below(nodes.size())];
  episode.Through({node.http});
  Client(episode, node.name).Run();
  if (!episode.calm()) return;
  CheckRefusals(episode, node.http);
  CheckFiles(episode, node.name);
  CheckProbes(episode, node.name, target);
}

constexpr Model kModel = {"agentModel", "agent-model", &Run, &ServeTarget};

}  // namespace
}  // namespace agent_model

WorkloadType AgentModel() { return ModelType<agent_model::kModel>(); }

}  // namespace konsul::workloads
