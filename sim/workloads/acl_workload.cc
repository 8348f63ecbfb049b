// Creates, changes and deletes policies, roles and tokens. A model of docs/reference/acl-rules.md
// predicts what reads of these objects return, and what each token may do on any node.
#include <map>
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "sim/workloads/acl_model.h"

namespace konsul::workloads {
namespace acl_model {
namespace {

constexpr int kChanges = 30;
constexpr uint64_t kNames = 3;
// Between equally specific rules, the last one wins.
constexpr const char* kLevels[] = {"read", "write", "deny"};
constexpr Duration kLifetime = 5s, kReapedWithin = 15s;
const Want kNotFound = {403, "ACL not found"};

struct Policy {
  std::string name, key, datacenter;
  uint64_t level = 0;

  std::string Rules() const {
    return absl::Substitute(R"(key "$0" { policy = "$1" })", key, kLevels[level]);
  }
  bool applies() const { return datacenter != "dc9"; }
};

// A role or a token.
struct Grantor {
  std::string name, secret;
  std::set<std::string> policies, roles;  // IDs
  std::string service, service_datacenter, node, node_datacenter;
  bool dns = false, local = false;
};

class Client {
 public:
  explicit Client(Episode& episode) : e_(episode) {}

  void Run() {
    reader_ = e_.NewToken(R"(acl = "read")");
    constexpr void (Client::* kChange[])() = {
        &Client::WritePolicy, &Client::WritePolicy, &Client::WriteRole, &Client::WriteToken,
        &Client::WriteToken,  &Client::Clone,       &Client::Delete};
    constexpr void (Client::* kCompare[])() = {
        &Client::Use,      &Client::Use,       &Client::Explain,   &Client::ReadPolicy,
        &Client::ReadRole, &Client::ReadToken, &Client::ListTokens};
    for (int i = 0; i < kChanges && e_.alive(); ++i) {
      e_.As("");
      (this->*kChange[e_.Below(std::size(kChange))])();
      for (int n = 0; n < 3; ++n) {
        e_.As("");
        (this->*kCompare[e_.Below(std::size(kCompare))])();
      }
      e_.Sleep(e_.calm() ? 0ms : 50ms);
    }
    e_.As("");
    if (e_.calm()) Expire();
  }

 private:
  // The ID of one of them; empty if there is none.
  template <typename Map>
  std::string AnyOf(const Map& map) {
    return map.empty() ? "" : std::next(map.begin(), e_.Below(map.size()))->first;
  }
  template <typename Map>
  static std::string Named(const Map& map, const std::string& name) {
    const auto it =
        absl::c_find_if(map, [&](const auto& each) { return each.second.name == name; });
    return it == map.end() ? "" : it->first;
  }
  // Creates or replaces an object whose name has to be unique.
  template <typename Map>
  void Store(const char* kind, Map& map, const typename Map::mapped_type& object, const Json& body,
             const Json& shown) {
    const std::string id = e_.OneIn(2) ? AnyOf(map) : "", holder = Named(map, object.name);
    const bool taken = !holder.empty() && holder != id;
    const Reply reply = e_.Put(absl::StrCat("/v1/acl/", kind, id.empty() ? "" : "/", id), body,
                               taken ? Want{500, "already exists"} : Want{});
    if (taken) return;
    e_.Expect(reply.json, shown);
    map[id.empty() ? TextAt(reply.json, "/ID") : id] = object;
    e_.Expect(e_.Get(absl::StrCat("/v1/acl/", kind, "/", TextAt(reply.json, "/ID"))).json,
              reply.json);
  }

  static Json ToJson(const Policy& policy, bool with_rules = true) {
    return Make(R"({"Name":"$0","Rules":$1,"Datacenters":[$2]})", policy.name,
                ToText(Json(with_rules ? policy.Rules() : "")),
                policy.datacenter.empty() ? "" : ToText(Json(policy.datacenter)));
  }
  // Links to deleted objects are left out. Requests give either the ID or the name, at times twice.
  template <typename Map>
  JsonList Links(const std::set<std::string>& ids, const Map& map, bool request) {
    JsonList links;
    for (const std::string& id : ids) {
      if (!map.contains(id)) continue;
      const bool by_name = request && e_.OneIn(2);
      const Json link = Make(R"({"ID":"$0","Name":"$1"})", by_name ? "" : id,
                             request && !by_name ? "" : map.at(id).name);
      links.insert(links.end(), request && e_.OneIn(4) ? 2 : 1, link);
    }
    return links;
  }
  Json ToJson(const Grantor& each, bool is_token, bool request = false) {
    const auto list = [&](bool has, const Json& item) {
      return JsonList(!has ? 0 : request && e_.OneIn(3) ? 2 : 1, item);
    };
    boost::json::object json;
    json[is_token ? "Description" : "Name"] = each.name;
    json["Policies"] = Links(each.policies, policies_, request);
    json["ServiceIdentities"] =
        list(!each.service.empty(),
             Make(R"({"ServiceName":"$0","Datacenters":[$1]})", each.service,
                  each.service_datacenter.empty() ? "" : ToText(Json(each.service_datacenter))));
    json["NodeIdentities"] = list(!each.node.empty(), Make(R"({"NodeName":"$0","Datacenter":"$1"})",
                                                           each.node, each.node_datacenter));
    json["TemplatedPolicies"] = list(each.dns, Make(R"({"TemplateName":"builtin/dns"})"));
    if (!is_token) return json;
    json["Roles"] = Links(each.roles, roles_, request);
    json["Local"] = each.local;
    json["SecretID"] = each.secret;
    return json;
  }

  Grantor DrawGrantor(const std::string& name) {
    Grantor each{.name = name, .dns = e_.OneIn(6)};
    for (uint64_t n = e_.Below(4); n > 0; --n) each.policies.insert(AnyOf(policies_));
    if (e_.OneIn(3)) each.service = e_.AnyName("s", 2);
    if (e_.OneIn(4)) each.node = e_.AnyName("n", 2);
    each.service_datacenter = e_.Any({"", "dc1", "dc9"});
    each.node_datacenter = e_.Any({"dc1", "dc1", "dc9"});
    return each;
  }

  void WritePolicy() {
    const Policy policy{e_.AnyName("p", kNames + 1), e_.AnyName("k", 2),
                        e_.Any({"", "", "DC1", "dc9"}), e_.Below(std::size(kLevels))};
    Store("policy", policies_, policy, ToJson(policy), ToJson(policy));
  }

  void WriteRole() {
    const Grantor role = DrawGrantor(e_.AnyName("r", kNames));
    const Json request = ToJson(role, false, true);
    Store("role", roles_, role, request, ToJson(role, false));
  }

  void WriteToken() {
    const std::string id = e_.OneIn(2) ? AnyOf(tokens_) : "";
    Grantor token = DrawGrantor(e_.Name("t", ++described_));
    for (uint64_t n = e_.Below(3); n > 0; --n) token.roles.insert(AnyOf(roles_));
    token.local = id.empty() ? e_.OneIn(4) : tokens_[id].local;
    if (token.local) token.service_datacenter.clear();
    if (e_.OneIn(2)) token.secret = id.empty() ? e_.NewUuid() : tokens_[id].secret;
    const Reply reply =
        e_.Put(id.empty() ? "/v1/acl/token" : "/v1/acl/token/" + id, ToJson(token, true, true));
    if (!id.empty()) token.secret = tokens_[id].secret;
    Remember(token, reply);
  }

  void Clone() {
    const std::string id = AnyOf(tokens_);
    if (id.empty()) return;
    Grantor token = tokens_[id];
    const std::string description = e_.OneIn(2) ? e_.Name("t", ++described_) : "";
    const Reply reply = e_.Put(absl::StrCat("/v1/acl/token/", id, "/clone"),
                               Make(R"({"Description":"$0"})", description));
    e_.Require(At(reply.json, "/SecretID") != Json(token.secret) &&
                   TextAt(reply.json, "/AccessorID") != id,
               "the clone shares an ID with its original");
    token.secret.clear();
    if (!description.empty()) token.name = description;
    Remember(token, reply);
  }

  void Remember(Grantor& token, const Reply& reply) {
    if (token.secret.empty()) token.secret = TextAt(reply.json, "/SecretID");
    e_.Expect(reply.json, ToJson(token, true));
    e_.ExpectTime(TextAt(reply.json, "/CreateTime"));
    const std::string id = TextAt(reply.json, "/AccessorID");
    tokens_[id] = token;
    e_.Expect(e_.Get("/v1/acl/token/" + id).json, reply.json);
  }

  void Delete() {
    const std::string kind = e_.Any({"policy", "role", "token"});
    const std::string id = kind == "policy" ? AnyOf(policies_)
                           : kind == "role" ? AnyOf(roles_)
                                            : AnyOf(tokens_);
    if (id.empty()) return;
    const std::string target = absl::StrCat("/v1/acl/", kind, "/", id);
    if (kind == "token")
      e_.Write("DELETE", "/v1/acl/token/" + tokens_[id].secret, "", {400, "accessor ID"});
    e_.Write("DELETE", target);
    e_.Get(target, kind == "role" ? Want{404} : kNotFound);
    e_.Put(target, Make(kind == "token" ? "{}" : R"({"Name":"x"})"), {500, "Cannot find"});
    if (kind == "token") {
      e_.As(tokens_[id].secret);
      e_.Get("/v1/kv/" + e_.prefix(), kNotFound);
    }
    policies_.erase(id), roles_.erase(id), tokens_.erase(id);
  }

  std::vector<const Grantor*> GrantorsOf(const Grantor& token) const {
    std::vector<const Grantor*> all = {&token};
    for (const std::string& id : token.roles) {
      if (roles_.contains(id)) all.push_back(&roles_.at(id));
    }
    return all;
  }

  bool Allows(const Grantor& token, const std::string& resource, const std::string& name,
              bool write) const {
    int level = -1;
    bool allowed = false;
    for (const Grantor* each : GrantorsOf(token)) {
      for (const auto& [id, policy] : policies_) {
        if (each->policies.contains(id) && policy.applies() && policy.key == name)
          level = std::max(level, static_cast<int>(policy.level));
      }
      const bool service = !each->service.empty() && each->service_datacenter != "dc9";
      const bool node = !each->node.empty() && each->node_datacenter == "dc1";
      if (resource == "service")
        allowed |= write ? service && each->service == name : service || node || each->dns;
      if (resource == "node")
        allowed |= (node && each->node == name) || (!write && (service || each->dns));
      if (resource == "query") allowed |= each->dns && !write;
    }
    return resource == "key" ? level == 1 || (level == 0 && !write) : allowed;
  }

  void Use() {
    const std::string id = AnyOf(tokens_), key = e_.AnyName("k", 2);
    if (id.empty()) return;
    const Grantor& token = tokens_[id];
    e_.As(token.secret);
    e_.Get("/v1/kv/" + key, Allows(token, "key", key, false) ? Want{404} : kDenied);
    e_.Write("DELETE", "/v1/kv/" + key, "", Allows(token, "key", key, true) ? Want{} : kDenied);
    JsonList questions;
    for (const char* resource : {"key", "service", "node", "query"}) {
      const std::string name = e_.AnyName(std::string(resource, 1).c_str(), 2);
      for (const bool write : {false, true}) {
        questions.push_back(Make(R"({"Resource":"$0","Segment":"$1","Access":"$2","Allow":$3})",
                                 resource, name, write ? "write" : "read",
                                 Allows(token, resource, name, write)));
      }
    }
    e_.Expect(e_.Query("POST", "/v1/internal/acl/authorize", ToText(questions)).json, questions);
    e_.Expect(e_.Get("/v1/acl/token/self").json, ToJson(token, true));
    e_.Get(e_.Any({"/v1/acl/tokens", "/v1/acl/token/self?expanded"}), kDenied);
    e_.Query("POST", "/v1/acl/explain", R"({"Resource":"acl","Access":"read","Rules":""})",
             kDenied);
  }

  void Explain() {
    const std::string id = AnyOf(tokens_), key = e_.AnyName("k", 2);
    if (id.empty()) return;
    const std::string access = e_.Any({"read", "write"});
    const bool own = e_.OneIn(2), allowed = Allows(tokens_[id], "key", key, access == "write");
    e_.As(own ? tokens_[id].secret : reader_);
    const Json shown =
        e_.Query("POST", "/v1/acl/explain",
                 absl::Substitute(
                     R"({"Resource":"key","Segment":"$0","Access":"$1","AccessorID":"$2"})", key,
                     access, own && e_.OneIn(2) ? "" : id),
                 {200, allowed ? "it allows" : "does not allow"})
            .json;
    e_.Expect(shown, Make(R"({"Allow":$0,"AccessorID":"$1"})", allowed, id));
    e_.Require((At(shown, "/Source") == "default policy") == (At(shown, "/Rule") == ""),
               "only the default policy has no rule");
    if (allowed)
      e_.Expect(Json(TextAt(shown, "/Source").substr(0, 8 + e_.prefix().size())),
                Json("policy \"" + e_.prefix()));
  }

  void ReadPolicy() {
    const std::string name = e_.AnyName("p", kNames + 1), id = Named(policies_, name);
    const Reply one =
        e_.Get("/v1/acl/policy/name/" + absl::AsciiStrToUpper(name), {id.empty() ? 404 : 200});
    if (!id.empty()) e_.Expect(one.json, ToJson(policies_[id]));
    JsonList all, rules, listed;
    for (const auto& [other, policy] : policies_)
      all.push_back(ToJson(policy, false)), rules.push_back(ToJson(policy));
    const Reply reply = e_.Get("/v1/acl/policies");
    const Json own = e_.Own(reply.json, "/Name");
    for (size_t i = 0; own.is_array() && i < own.get_array().size(); ++i) {
      if (!TextAt(own.at(i), "/Name").starts_with(e_.prefix() + "rights"))
        listed.push_back(own.at(i));
    }
    e_.Expect(listed, all);
    e_.CheckIndex("policies", reply.index, rules);
  }

  void ReadRole() {
    const std::string name = e_.AnyName("r", kNames), id = Named(roles_, name);
    const Reply one = e_.Get("/v1/acl/role/name/" + name, {id.empty() ? 404 : 200});
    if (!id.empty()) e_.Expect(one.json, ToJson(roles_[id], false));
    const std::string policy = e_.OneIn(2) ? AnyOf(policies_) : "";
    JsonList all;
    for (const auto& [other, role] : roles_) {
      if (policy.empty() || role.policies.contains(policy)) all.push_back(ToJson(role, false));
    }
    e_.Expect(e_.Own(e_.Get("/v1/acl/roles?policy=" + policy).json, "/Name"), all);
  }

  void ReadToken() {
    const std::string id = AnyOf(tokens_);
    if (id.empty()) return;
    Grantor token = tokens_[id];
    if (e_.OneIn(2)) e_.As(reader_), token.secret = "<hidden>";
    const Json shown = e_.Get("/v1/acl/token/" + id + "?expanded").json;
    e_.Expect(shown, ToJson(token, true));
    JsonList roles, policies;
    std::set<std::string> seen;
    size_t synthetic = 0;
    for (const Grantor* each : GrantorsOf(token)) {
      if (each != &token) roles.push_back(ToJson(*each, false));
      for (const std::string& policy : each->policies) {
        if (policies_.contains(policy) && seen.insert(policy).second)
          policies.push_back(ToJson(policies_[policy]));
      }
      synthetic += each->dns + !each->service.empty() + !each->node.empty();
    }
    policies.insert(policies.end(), synthetic, Make("{}"));
    e_.Expect(shown,
              Make(R"({"ExpandedRoles":$0,"ExpandedPolicies":$1,"AgentACLDefaultPolicy":"deny",)"
                   R"("AgentACLDownPolicy":"$2"})",
                   ToText(roles), ToText(policies),
                   e_.context().experiment.Get("tokenUsers") > 0 ? "deny" : "extend-cache"));
  }

  void ListTokens() {
    const std::string by = e_.Any({"policy", "role", "servicename"});
    const std::string value = by == "policy" ? AnyOf(policies_)
                              : by == "role" ? AnyOf(roles_)
                                             : e_.AnyName("s", 2);
    const bool hidden = e_.OneIn(2);
    if (hidden) e_.As(reader_);
    JsonList all;
    for (auto [id, token] : tokens_) {
      if (hidden) token.secret = "<hidden>";
      if (value.empty() || token.policies.contains(value) || token.roles.contains(value) ||
          token.service == value)
        all.push_back(ToJson(token, true));
    }
    e_.Expect(e_.Own(e_.Get(absl::StrCat("/v1/acl/tokens?", by, "=", value)).json, "/Description"),
              all);
  }

  // An expired token is gone at once, and the leader then deletes it.
  void Expire() {
    const Json token =
        e_.Put("/v1/acl/token", Make(R"({"ExpirationTTL":"$0s"})", kLifetime / 1s)).json;
    const std::string target = "/v1/acl/token/" + TextAt(token, "/AccessorID");
    e_.Put(target, Make(R"({"ExpirationTime":"2030-01-01T00:00:00Z"})"),
           {500, "Cannot change expiration"});
    const Json kept = e_.Put(target, Make(R"({"Description":"$0expires"})", e_.prefix())).json;
    e_.Expect(At(kept, "/ExpirationTime"), At(token, "/ExpirationTime"));
    e_.Expect(At(kept, "/CreateTime"), At(token, "/CreateTime"));
    const uint64_t index = e_.Get("/v1/acl/tokens").index;
    e_.Sleep(kLifetime);
    e_.Get(target, kNotFound);
    e_.Put(target + "/clone", {}, kNotFound);
    e_.Await(
        kReapedWithin,
        [&] { return Json(e_.Get("/v1/acl/tokens").index > index ? "deleted" : "kept"); },
        "deleted");
    e_.As(TextAt(token, "/SecretID"));
    e_.Get("/v1/acl/token/self", kNotFound);
    e_.As("");
  }

  Episode& e_;
  std::string reader_;
  uint64_t described_ = 0;
  std::map<std::string, Policy> policies_;  // by ID
  std::map<std::string, Grantor> roles_, tokens_;
};

void Run(Episode& episode, const std::string& provider) {
  if (!episode.calm() && episode.OneIn(3)) return CheckLogins(episode, provider);
  Client(episode).Run();
  CheckRefusals(episode);
  if (episode.calm()) CheckPolicyFiles(episode);
  CheckLogins(episode, provider);
}

constexpr Model kModel = {"aclModel", "acl-model", &Run, &ServeProvider};

}  // namespace
}  // namespace acl_model

WorkloadType AclModel() { return ModelType<acl_model::kModel>(); }

}  // namespace konsul::workloads
