#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "net/http/server.h"
#include "sim/clock.h"
#include "sim/workloads/acl_model.h"
#include "sim/workloads/signed_claims.h"

namespace konsul::workloads::acl_model {
namespace {

constexpr uint16_t kPort = 80;
constexpr int kLogins = 8;
constexpr int64_t kLongLeeway = 3 * 3600;  // seconds; more than any claim is off

struct JwtMethod {
  std::string keys;  // where they come from: rsa, both, jwks or oidc
  std::string issuer;
  bool bound_audience, elliptic, long_skew, long_expiration, long_not_before;
};

// Why the login is refused, by docs/reference/api/acl.md; empty if it is not.
std::string Objection(const JwtMethod& method, const Json& header, const Json& claims,
                      int64_t now) {
  const bool elliptic = At(header, "/alg") == "ES256";
  if (elliptic && !method.elliptic) return "signing algorithm";
  const bool has_ids = method.keys == "jwks" || method.keys == "oidc";
  if (elliptic && (method.keys == "rsa" || (has_ids && At(header, "/kid") == "r")))
    return "no known key";
  // Discovery binds the provider's URL, which no token has.
  if (method.issuer.empty() ? method.keys == "oidc" : TextAt(claims, "/iss") != method.issuer)
    return "issuer";
  if (method.bound_audience == At(claims, "/aud").is_null()) return "audience";
  const auto time = [&](const char* name) {
    return At(claims, name).is_null() ? 0 : At(claims, name).as_int64();
  };
  int64_t begins = std::max(time("/iat"), time("/nbf")), ends = time("/exp");
  if (begins == 0 && ends == 0) return "none of";
  if (ends == 0) ends = begins + (method.long_expiration ? kLongLeeway : 150);
  if (begins == 0) begins = ends - (method.long_not_before ? kLongLeeway : 150);
  const int64_t skew = method.long_skew ? kLongLeeway : 60;
  return now + skew < begins ? "not valid yet" : now - skew > ends ? "has expired" : "";
}

Json ConfigOf(const JwtMethod& method, const std::string& url) {
  Json json = Make(R"({"BoundIssuer":"$0","ClaimMappings":{"sub":"name"},)"
                   R"("ListClaimMappings":{"/groups":"groups"}})",
                   method.issuer);
  boost::json::object& config = json.as_object();
  if (method.keys == "rsa") config["JWTValidationPubKeys"] = JsonList(1, kRsaPublicKey);
  if (method.keys == "both")
    config["JWTValidationPubKeys"] = ListOf(std::vector{kEcPublicKey, kRsaPublicKey});
  if (method.keys == "jwks") config["JWKSURL"] = url + "/keys";
  if (method.keys == "oidc") config["OIDCDiscoveryURL"] = url + "/";
  if (method.bound_audience) config["BoundAudiences"] = Make(R"(["y","konsul"])");
  if (method.elliptic) config["JWTSupportedAlgs"] = Make(R"(["RS256","ES256"])");
  if (method.long_skew) config["ClockSkewLeeway"] = "3h";
  if (method.long_expiration) config["ExpirationLeeway"] = "3h";
  if (method.long_not_before) config["NotBeforeLeeway"] = "3h";
  return json;
}

class Logins {
 public:
  Logins(Episode& episode, const std::string& provider)
      : e_(episode), url_("http://" + provider), name_(episode.Name("method", 0)) {}

  void Run() {
    const std::string role = e_.prefix() + "web";
    e_.Put("/v1/acl/role", Make(R"({"Name":"$0"})", role));
    Configure();
    // A rule is drawn for each kind of link.
    for (const char* type : {"service", "node", "role", "policy", "templated-policy"}) {
      if (!e_.OneIn(3)) Bind(type);
    }
    for (int i = 0; i < kLogins && e_.alive(); ++i) {
      if (e_.OneIn(3)) Configure();
      Login();
    }
    const std::pair<const char*, const char*> refused[] = {
        {R"("BindType":"x","BindName":"a")", "BindType is one of"},
        {R"("BindType":"role","BindName":"a b")", "has characters"},
        {R"("BindType":"service","BindName":"-")", "invalid name"},
        {R"("BindType":"role","BindName":"${value.name")", "no closing"},
        {R"("BindType":"role","BindName":"${value}")", "unknown variable"},
        {R"("BindType":"role","BindName":"${x.name}")", "unknown variable"},
        {R"("BindType":"role","BindName":"${list.groups}")", "unknown variable"},
        {R"("BindType":"role","BindName":"a","Selector":"other.x == 1")", "Selector is invalid"}};
    const auto& [members, why] = refused[e_.Below(std::size(refused))];
    e_.Put("/v1/acl/binding-rule", Make(R"({"AuthMethod":"$0",$1})", name_, members), {500, why});
    e_.Put("/v1/acl/auth-method/" + name_, Make(R"({"Type":"kubernetes"})"), {500, "immutable"});
    e_.Expect(e_.Own(e_.Get("/v1/acl/auth-methods").json, "/Name"),
              Make(R"([{"Name":"$0","Type":"jwt","Config":null}])", name_));
    ExpectCounts(tokens_, selectors_.size());
    e_.Write("DELETE", "/v1/acl/auth-method/" + name_);
    ExpectCounts(0, 0);
    Kubernetes();
  }

 private:
  void Configure() {
    const bool exists = !method_.keys.empty();
    method_ = {e_.Any({"rsa", "both", "both", "jwks", "jwks", "oidc"}),
               e_.Any({"", "ci", "ci"}),
               e_.OneIn(3),
               !e_.OneIn(8),
               e_.OneIn(4),
               e_.OneIn(2),
               e_.OneIn(2)};
    locality_ = e_.Any({"", "local", "global"});
    expires_ = e_.OneIn(2);
    const Json config = ConfigOf(method_, url_);
    e_.Put(exists ? "/v1/acl/auth-method/" + name_ : "/v1/acl/auth-method",
           Make(R"({"Name":"$0","Type":"$1","TokenLocality":"$2","MaxTokenTTL":"$3","Config":$4})",
                exists ? "" : name_, exists ? "" : "jwt", locality_, expires_ ? "24h" : "",
                ToText(config)));
    e_.Expect(At(e_.Get("/v1/acl/auth-method/" + name_).json, "/Config"), config);
  }

  void Bind(const std::string& type) {
    const std::string selector = selectors_[type] =
        e_.Any({"", "dev in list.groups", "value.name == db"});
    const std::string name = type == "templated-policy" ? "builtin/service"
                             : type == "policy"         ? "global-management"
                                                        : e_.prefix() + "${ value.name }";
    const Json rule =
        Make(R"({"AuthMethod":"$0","BindType":"$1","BindName":"$2","Selector":"$3"$4})", name_,
             type, name, selector,
             type == "templated-policy" ? R"(,"BindVars":{"Name":"${value.name}"})" : "");
    const std::string id =
        TextAt(e_.Put("/v1/acl/binding-rule",
                      Make(R"({"AuthMethod":"$0","BindType":"node","BindName":"a"})", name_))
                   .json,
               "/ID");
    e_.Put("/v1/acl/binding-rule/" + id, Make(R"({"AuthMethod":"x"})"), {500, "immutable"});
    Json update = rule;
    if (e_.OneIn(2)) update.as_object().erase("AuthMethod");
    e_.Expect(e_.Put("/v1/acl/binding-rule/" + id, update).json, rule);
    if (!e_.calm()) return;
    e_.Expect(e_.Get("/v1/acl/binding-rule/" + id).json, rule);
    const std::string copy =
        "/v1/acl/binding-rule/" + TextAt(e_.Put("/v1/acl/binding-rule", rule).json, "/ID");
    e_.Write("DELETE", copy);
    e_.Get(copy, {404});
  }

  // The links of the new token; null if there are none.
  Json Granted(const Json& claims) const {
    const Json& subject = At(claims, "/sub");
    const std::string who =
        absl::AsciiStrToLower(subject.is_string() ? TextAt(claims, "/sub") : ToText(subject));
    bool any = false;
    const auto link = [&](const char* type, const char* format, const std::string& name) {
      const auto rule = selectors_.find(type);
      const bool binds =
          rule != selectors_.end() && !name.empty() &&
          (rule->second.empty() ||
           (rule->second.starts_with("dev") ? !At(claims, "/groups").is_null() : who == "db"));
      any |= binds;
      return binds ? absl::Substitute(format, name) : "";
    };
    const std::string own = e_.prefix() + who;
    const Json links =
        Make(R"({"ServiceIdentities":[$0],"NodeIdentities":[$1],"Roles":[$2],)"
             R"("Policies":[$3],"TemplatedPolicies":[$4]})",
             link("service", R"({"ServiceName":"$0"})", own),
             link("node", R"({"NodeName":"$0","Datacenter":"dc1"})", own),
             link("role", R"({"Name":"$0"})", who == "web" ? own : ""),
             link("policy", R"({"Name":"$0"})", "global-management"),
             link("templated-policy", R"({"TemplateVariables":{"Name":"$0"}})", who));
    return any ? links : Json();
  }

  void Login() {
    const SignedClaims& jwt = kSignedClaims[e_.Below(std::size(kSignedClaims))];
    const Json claims = ParseJson(jwt.payload), links = Granted(claims);
    const int64_t now = (Duration(sim::SimClock::kWallEpochNs) + e_.context().Now()) / 1s;
    std::string why = Objection(method_, ParseJson(jwt.header), claims, now);
    if (why.empty() && links.is_null()) why = "no binding rule";
    std::string header = jwt.header, payload = jwt.payload, signature = jwt.signature;
    if (why.empty() && e_.OneIn(3)) {
      const uint64_t forgery = e_.Below(5);
      if (forgery == 0) payload += " ", why = "no known key";
      if (forgery == 1) payload = "[]", why = "not a JWT";
      if (forgery == 2) signature = e_.Any({"", "a", "a=bc", "ab.cd"}), why = "not a signed JWT";
      if (forgery == 3) header = R"({"alg":"none"})", why = "signing algorithm";
      if (forgery == 4) header = R"({"alg":"RS256","crit":[]})", why = "critical header";
    }
    const Json token =
        e_.Write(
              "POST", "/v1/acl/login",
              absl::Substitute(R"({"AuthMethod":"$0","BearerToken":"$1.$2.$3\n","Meta":{"a":"b"}})",
                               name_, absl::WebSafeBase64Escape(header),
                               absl::WebSafeBase64Escape(payload), signature),
              why.empty() ? Want{} : Want{403, why})
            .json;
    if (!why.empty()) return;
    e_.Expect(token, links);
    e_.Expect(token, Make(R"({"AuthMethod":"$0","Local":$1,"Description":)"
                          R"("token created via login: {\"a\":\"b\"}"})",
                          name_, locality_ != "global"));
    const std::string expiry = TextAt(token, "/ExpirationTime");
    expires_ ? e_.ExpectTime(expiry, 24h) : e_.Expect(Json(expiry), "");
    e_.Put("/v1/acl/token/" + TextAt(token, "/AccessorID") + "/clone", {}, {500, "Cannot clone"});
    e_.As(TextAt(token, "/SecretID"));
    e_.Expect(e_.Get("/v1/acl/token/self").json, links);
    if (e_.OneIn(2)) {
      e_.Write("POST", "/v1/acl/logout");
      e_.Get("/v1/acl/token/self", {403, "ACL not found"});
    } else {
      ++tokens_;
    }
    e_.As("");
  }

  void ExpectCounts(size_t tokens, size_t rules) {
    const Json item = Make(R"({"AuthMethod":"$0"})", name_);
    e_.Expect(e_.Get("/v1/acl/tokens?authmethod=" + name_).json, JsonList(tokens, item));
    e_.Expect(e_.Get("/v1/acl/binding-rules?authmethod=" + name_).json, JsonList(rules, item));
  }

  // The provider takes a bearer token for the name of its user.
  void Kubernetes() {
    e_.Put("/v1/acl/auth-method", Make(R"({"Name":"$0","Type":"kubernetes","Config":{"Host":"$1/",)"
                                       R"("ServiceAccountJWT":"reviewer\n"}})",
                                       name_, url_));
    e_.Put("/v1/acl/binding-rule",
           Make(R"({"AuthMethod":"$0","BindType":"service","BindName":"$1"})", name_,
                "${serviceaccount.namespace}-${serviceaccount.name}-${serviceaccount.uid}"));
    const std::pair<const char*, Want> cases[] = {
        {"system:serviceaccount:prod:web.1", {500, "invalid name"}},
        {"system:serviceaccount:prod:my-web", {200, "prod-my-web-7"}},
        {"system:serviceaccount:prod:aliased", {200, "prod-other-7"}},
        {"", {403, "does not accept"}},
        {"system:node:prod:web", {403, "not that of a service account"}},
        {"user:serviceaccount:prod:web", {403, "not that of a service account"}},
        {"system:serviceaccount:prod:web:x", {403, "not that of a service account"}},
        {"system:serviceaccount:..:web", {403, "not that of a service account"}},
        {"system:serviceaccount::web", {403, "not that of a service account"}},
        {"system:serviceaccount:prod:a/b", {403, "not that of a service account"}},
        {"system:serviceaccount:prod:gone", {500, "404"}}};
    for (int i = 0; i < 5; ++i) {
      const auto& [user, want] = cases[e_.Below(std::size(cases))];
      e_.Write("POST", "/v1/acl/login",
               absl::Substitute(R"({"AuthMethod":"$0","BearerToken":"$1"})", name_, user), want);
    }
    e_.Write("DELETE", "/v1/acl/auth-method/" + name_);
  }

  Episode& e_;
  const std::string url_, name_;
  JwtMethod method_{};
  std::string locality_;
  bool expires_ = false;
  std::map<std::string, std::string> selectors_;  // by BindType
  size_t tokens_ = 0;
};

}  // namespace

void CheckLogins(Episode& episode, const std::string& provider) { Logins(episode, provider).Run(); }

void ServeProvider(const env::Env& env, const std::string& address) {
  auto listener = env.network.Listen({address, kPort});
  if (!listener.ok()) return;
  http::Server server(env, {}, [&address](const http::Request& request) {
    const auto json = [](const std::string& body) { return http::Response::Json(200, body); };
    if (request.path == "/keys") return json(kKeySet);
    if (request.path == "/.well-known/openid-configuration")
      return json(
          absl::Substitute(R"({"issuer":"http://$0","jwks_uri":"http://$0/keys"})", address));
    if (request.headers.Get("Authorization") != "Bearer reviewer")
      return http::Response::Text(401, "");
    if (request.method == "POST" && request.path.ends_with("/tokenreviews")) {
      const std::string user = TextAt(ParseJson(request.body), "/spec/token");
      return json(
          absl::Substitute(R"({"status":{"authenticated":$0,"user":{"username":"$1","uid":"7"}}})",
                           !user.empty(), user));
    }
    if (request.path.ends_with("/gone")) return http::Response::Json(404, "{}");
    return json(
        request.path == "/api/v1/namespaces/prod/serviceaccounts/aliased"
            ? R"({"metadata":{"annotations":{"consul.hashicorp.com/service-name":"other"}}})"
            : "{}");
  });
  (void)server.Serve(std::move(*listener));
}

}  // namespace konsul::workloads::acl_model
