// Auth methods against scripted identity providers, by docs/reference/api/acl.md#auth-methods: JWTs
// with times at each edge, malformed tokens and keys, key rotation, failing and shared downloads,
// and Kubernetes reviews. The oracles cover the verdict, the claims, and each request to a
// provider.
#include <map>

#include "core/acl/jwt.h"
#include "core/acl/provider.h"
#include "sim/script/signer.h"
#include "sim/trials/acl/bench.h"

namespace konsul::sim::acl_trials {
namespace {

using Verified = absl::StatusOr<acl::Claims>;
constexpr char kUnknownKey[] = "no known key";

absl::StatusOr<std::unique_ptr<acl::Provider>> JwtMethod(const std::string& members,
                                                         uint64_t index = 1,
                                                         const char* name = "method") {
  acl::AuthMethod method{{.modify_index = index}, name, "jwt"};
  method.config.assign(absl::StrCat(R"({"JWTSupportedAlgs":["ES256","ES512"],)", members, "}"));
  return acl::MakeProvider(method);
}

// `why` is a part of the error; empty: there is none.
void ExpectVerdict(TrialRun& run, const absl::Status& status, absl::string_view why) {
  run.Expect(why.empty() ? status.ok() : absl::StrContains(status.ToString(), why), "verdict",
             status.ToString(), " instead of '", why, "'");
}

// Draws the three times of a JWT around the edges of its validity. Returns why it is not valid.
std::string DrawTimes(TrialRun& run, const acl::Expectations& leeways, int64_t now, Json& claims) {
  const int64_t skew = leeways.clock_skew / 1s, life = leeways.expiration_leeway / 1s,
                lead = leeways.not_before_leeway / 1s;
  std::optional<int64_t> begins, ends;
  for (const std::string name : {"iat", "nbf", "exp"}) {
    if (OneIn(run, 2)) continue;
    const int64_t edge =
        name == "exp" ? Any(run, {-skew, skew + lead}) : Any(run, {skew, -skew - life});
    const int64_t time = now + edge + Any(run, {-1, 0, 1});
    claims.as_object()[name] = time;
    if (name == "exp") ends = time;
    if (name != "exp") begins = std::max(begins.value_or(0), time);
  }
  if (!begins && !ends) return "none of";
  if (now < (begins ? *begins : *ends - lead) - skew) return "not valid yet";
  return now > (ends ? *ends : *begins + life) + skew ? "has expired" : "";
}

using script::Der;
using script::Pem;
using script::Signer;

void CheckStaticKey(Bench& bench, const Signer& signer) {
  TrialRun& run = bench.run;
  bench.Sleep(1s - Duration(bench.WallNow()) % 1s);
  const int64_t now = Duration(bench.WallNow()) / 1s;
  acl::Expectations leeways;
  std::string config =
      absl::Substitute(R"("JWTValidationPubKeys":[$0],"ClaimMappings":{"a/b":"one"},)"
                       R"("ListClaimMappings":{"/a/b":"many"})",
                       ToText(Json(signer.PublicPem(OneIn(run, 2)))));
  for (const auto& [name, leeway] : {std::pair("ClockSkew", &leeways.clock_skew),
                                     {"Expiration", &leeways.expiration_leeway},
                                     {"NotBefore", &leeways.not_before_leeway}}) {
    const int seconds = Any(run, {-5, 0, 7, 400});
    absl::SubstituteAndAppend(&config, R"(,"$0Leeway":"$1s")", name, seconds);
    if (seconds != 0) *leeway = std::max(seconds, 0) * 1s;
  }
  const auto provider = JwtMethod(config);
  if (!run.Expect(provider.ok(), "config", provider.status().ToString())) return;
  const auto verify = [&](const std::string& token) {
    return (*provider)->Verify(bench.node(), token);
  };
  const std::string header = absl::Substitute(R"({"alg":"$0"})", signer.algorithm());
  for (int i = 0; i < 100; ++i) {
    Json claims = Make("{}");
    std::string why = DrawTimes(run, leeways, now, claims);
    if (OneIn(run, 20))
      claims.as_object()[AnyText(run, {"iat", "exp"})] = "1", why = "not a number";
    if (OneIn(run, 20))
      claims.as_object()["aud"] = Make(AnyText(run, {"[1]", R"("a")"})), why = "audience";
    run.Note("at ", now, ": ", ToText(claims));
    // Signatures are costly.
    ExpectVerdict(run,
                  i < 4 ? verify(signer.Sign(header, ToText(claims))).status()
                        : acl::CheckClaims(claims, leeways, {bench.WallNow()}),
                  why);
  }
  // A claim, and what it maps to as one value and as a list; null: the login is denied.
  constexpr std::array<const char*, 3> kClaims[] = {{"null", "", "[]"},
                                                    {"true", "true", R"(["true"])"},
                                                    {R"("X")", "X", R"(["X"])"},
                                                    {R"([1,"b"])", nullptr, R"(["1","b"])"},
                                                    {"[{}]", nullptr, nullptr}};
  for (int i = 0; i < 3; ++i) {
    const auto &one = kClaims[run.random().Below(4)], &many = kClaims[run.random().Below(5)];
    const Verified claims = verify(signer.Sign(
        header, absl::Substitute(R"({"iat":$0,"a/b":$1,"a":{"b":$2}})", now, one[0], many[0])));
    ExpectVerdict(run, claims.status(),
                  one[1] != nullptr && many[2] != nullptr ? "" : "not a string");
    if (claims.ok() && run.ok())
      bench.Match("claims", *claims,
                  Make(R"({"value":{"one":"$0"},"list":{"many":$1}})", one[1], many[2]));
  }
  const std::string good = signer.Sign(header, "{}");
  const std::pair<std::string, const char*> malformed[] = {
      {std::string(acl::kJwtBytesMax, 'a'), "not a signed JWT"},
      {std::string(acl::kJwtBytesMax + 1, 'a'), "more than"},
      {good + ".abcd", "not a signed JWT"},
      {good.substr(0, good.rfind('.') + Any(run, {1, 2, 6})), "not a signed JWT"},
      {good.substr(0, good.size() - 1) + "+", "not a signed JWT"},
      {good.substr(0, good.size() - 4) + "AAAA", kUnknownKey},
      {absl::WebSafeBase64Escape(AnyText(run, {"{", "[]"})) + good.substr(good.find('.')),
       "not a JWT"}};
  for (const auto& [token, why] : malformed) ExpectVerdict(run, verify(token).status(), why);
}

void CheckConfigurations(TrialRun& run) {
  const std::string x25519 = Der(0x30, Der(0x30, Der(6, "+en")) + Der(3, std::string(33, '\0')));
  for (const std::string& pem : {Pem("PUBLIC KEY", x25519), Pem("CERTIFICATE", "x")}) {
    ExpectVerdict(
        run, JwtMethod(absl::StrCat(R"("JWTValidationPubKeys":)", ToText(Json{pem, pem}))).status(),
        "not an RSA, ECDSA or EdDSA");
  }
  const size_t keys = Any(run, {64, 65});
  ExpectVerdict(
      run,
      JwtMethod(absl::StrCat(R"("JWTValidationPubKeys":[)", Repeat(R"("")", keys), "]")).status(),
      keys > 64 ? "more than 64" : "JWTValidationPubKeys[0]");
  ExpectVerdict(run, JwtMethod(R"("JWKSURL":"a","BoundIssuer":1)").status(), "BoundIssuer");
  const std::string token = absl::WebSafeBase64Escape(R"({"alg":"HS256"})") + ".e30.AAAA";
  ExpectVerdict(run, acl::VerifySignature(token, {}, {"HS256"}).status(), "signing algorithm");
}

void CheckRedirects(TrialRun& run) {
  // A URL, its Location, and the next request; empty: the redirect is refused.
  constexpr std::array<const char*, 3> kCases[] = {
      {"https://p/a/b?c=/d", "e?f=g:h", "https://p/a/e?f=g:h"},
      {"https://p/a/b?c", "?d", "https://p/a/b?d"},
      {"https://p:1/a/b", "/c", "https://p:1/c"},
      {"https://p?a/b", "c", "https://p/c"},
      {"https://p/a", "//q/b", "https://q/b"},
      {"http://p/", "https://q/", "https://q/"},
      {"http://p/", "/a", "http://p/a"},
      {"HTTPS://p/", "http://p/", ""},
      {"https://p/", "http://localhost/", ""},
      {"http://p/", "http://localhost/", ""},
      {"http://localhost/", "//p/", ""}};
  std::string location;
  std::vector<std::string> urls;
  size_t redirects = 1;
  const auto serve = [&](const std::string& url, const std::string&, const http::Request& request) {
    run.Expect(request.headers.Get("User-Agent") == "Konsul", "request", "no User-Agent");
    urls.push_back(url);
    auto response = http::Response::Json(
        urls.size() > redirects ? 200 : Any(run, {301, 302, 303, 307, 308}), "{}");
    response.headers.Set("Location", location);
    return response;
  };
  Machine(run).Run({.runtime = {.fetch = serve}}, [&](Bench& bench) {
    const auto fetch = [&](const char* url, const http::Request& request, const char* why) {
      urls.clear();
      ExpectVerdict(run, acl::FetchJson(bench.node(), url, "", request).status(), why);
    };
    for (const auto& [url, to, next] : kCases) {
      location = to;
      fetch(url, {}, *next == '\0' ? "not an HTTPS URL" : "");
      run.Expect(urls.back() == (*next == '\0' ? url : next), "redirect", "to ", urls.back());
    }
    http::Request authorized;
    authorized.headers.Set("Authorization", "Bearer a");
    fetch("https://p/", authorized, "status 30");
    fetch("https://p/", {.method = "POST"}, "status 30");
    redirects = Any(run, {5, 6});
    fetch("https://p/", {}, redirects > 5 ? "more than 5 redirects" : "");
  });
}

// Each kind of OIDC provider is asked for a refresh token in its own way.
void CheckOfflineAccess(TrialRun& run) {
  constexpr char kGoogle[] = "https://accounts.google.com", kOther[] = "https://p";
  constexpr char kScope[] = "offline_access&";
  struct Case {
    std::string issuer, discovery, config, query;
  };
  const Case cases[] = {
      {kOther, "", "", "offline_access&prompt=consent&"},
      {kOther, "", R"(,"SyncInterval":"0s")", kScope},
      {kOther, "", R"(,"OIDCAuthParameters":{"prompt":"","a":"b"})", "offline_access&a=b&"},
      {kOther, R"(,"cloud_instance_name":"x")", "", kScope},
      {kOther, R"(,"microsoft_multi_refresh_token":true)", "", kScope},
      {kOther, R"(,"prompt_values_supported":["login"])", "", kScope},
      {kGoogle, "", "", "scope=openid&access_type=offline&prompt=consent&"},
      {kGoogle, "", R"(,"SyncInterval":"0s")", "scope=openid&"}};
  for (const Case& each : cases) {
    const auto serve = [&](const std::string&, const std::string&, const http::Request&) {
      return http::Response::Json(
          200, absl::Substitute(R"({"issuer":"$0","authorization_endpoint":"$0","keys":[]$1})",
                                each.issuer, each.discovery));
    };
    acl::AuthMethod method{{}, "m", "oidc"};
    method.config.assign(absl::Substitute(R"({"OIDCDiscoveryURL":"$0","OIDCClientID":"c",
        "AllowedRedirectURIs":["r"],"OIDCScopes":["offline_access"]$1})",
                                          each.issuer, each.config));
    Machine(run).Run({.runtime = {.fetch = serve}}, [&](Bench& bench) {
      const std::string url =
          acl::MakeProvider(method).value()->AuthUrl(bench.node(), {}).value_or("");
      run.Expect(absl::StrContains(url, each.query + "response_type"), "offline-access", url,
                 " lacks ", each.query);
    });
  }
}

// A provider that publishes its keys, and a model of the server's copy of them.
class KeyServer {
 public:
  explicit KeyServer(TrialRun& run)
      : run_(run), signers_{{run.random(), false}, {run.random(), false}} {}

  absl::StatusOr<http::Response> Serve(const std::string& url, const std::string& ca,
                                       const http::Request& request) {
    run_.Expect(ca == "ca" && request.headers.Get("Accept") == "application/json", "request",
                "no CA or Accept header for ", url);
    if (url == (discovery_ ? "https://p/.well-known/openid-configuration" : "https://p/keys"))
      downloads_.push_back(bench_->Now());
    if (url != "https://p/keys") {
      return http::Response::Json(
          200, absl::Substitute(R"({"issuer":"$0","jwks_uri":"https://p/keys"})",
                                failure_ == "issuer is not" ? "https://q" : issuer_));
    }
    bench_->Sleep(latency_);
    if (failure_ == "CANCELLED") return absl::CancelledError();
    if (failure_ == "refused") return absl::UnavailableError(failure_);
    const std::string body =
        failure_ == "not JSON" ? "{"
        : failure_ == "not a list"
            ? "{}"
            : absl::StrCat(R"({"keys":[)", Repeat(R"($0)", failure_ == "at most 64" ? 63 : 62),
                           jwks_, "]}");
    return http::Response::Json(failure_ == "status 500" ? 500 : 200, body);
  }

  void Run(Bench& bench, bool discovery) {
    bench_ = &bench;
    discovery_ = discovery;
    Publish();
    for (uint64_t step = 1; step <= 40 && run_.ok(); ++step) {
      if (provider_ == nullptr || OneIn(run_, 15)) {
        provider_ =
            JwtMethod(discovery ? R"("OIDCDiscoveryURL":"https://p/","OIDCDiscoveryCACert":"ca")"
                                : R"("JWKSURL":"https://p/keys","JWKSCACert":"ca")",
                      step)
                .value();
        copy_ = {}, stale_at_ = pause_until_ = Instant::Past();
      }
      if (OneIn(run_, 3)) Publish();
      if (OneIn(run_, 10)) {  // another method has keys of its own
        const std::string token = signers_[0].Sign(R"({"alg":"ES256"})", "{}");
        const auto other = JwtMethod(R"("JWKSURL":"https://other","JWKSCACert":"ca")", 0, "other");
        ExpectVerdict(run_, other.value()->Verify(bench.node(), token).status(), "not a list");
      }
      const bool ages = stale_at_ > bench.Now() + 1s && OneIn(run_, 4);
      bench.Sleep(ages ? stale_at_ - bench.Now() - Any(run_, {0us, 1us})
                       : Any(run_, {1ms, 1500ms}));
      Login();
    }
    ExpectVerdict(run_, provider_->Verify(bench.node(), "a").status(), "not a signed JWT");
    run_.Expect(downloads_.empty(), "downloads", "a malformed token caused a download");
  }

 private:
  // For each signer: nothing if its key is unusable, else the key's ID, which may be empty.
  using Keys = std::array<std::optional<std::string>, 2>;

  void Publish() {
    jwks_.clear();
    for (size_t i = 0; i < 2; ++i) {
      const Signer& signer = signers_[i];
      Json key = Make(R"({"kty":"EC","use":"sig","crv":"$0","x":"$1$3","y":"$2"})", signer.curve(),
                      signer.x(), signer.y(), AnyText(run_, {"", "="}));
      published_[i] = AnyText(run_, {"", "k", "k", "l"});
      if (!published_[i]->empty()) key.as_object()["kid"] = *published_[i];
      if (OneIn(run_, 3)) {
        const auto [member, value] =
            Any<std::pair<const char*, std::string>>(run_, {{"use", "enc"},
                                                            {"kty", "RSA"},
                                                            {"x", ""},
                                                            {"y", signer.y() + "==AA"},
                                                            {"y", "A"},
                                                            {"crv", "P-1"}});
        key.as_object()[member] = value.empty() ? Json(1) : Json(value);
        published_[i].reset();
      }
      absl::StrAppend(&jwks_, ",", ToText(key));
    }
    failure_ = OneIn(run_, 2)
                   ? ""
                   : AnyText(run_, {"CANCELLED", "refused", "not JSON", "not a list", "at most 64",
                                    "status 500", discovery_ ? "issuer is not" : ""});
    latency_ = Any(run_, {0ms, 300ms});
  }

  void Login() {
    const size_t signer = run_.random().Below(2);
    const std::string id = AnyText(run_, {"", "k", "k"}), issuer = OneIn(run_, 6) ? "x" : issuer_;
    const auto fits = [&](const Keys& keys) {
      return keys[signer] && (id.empty() || keys[signer]->empty() || keys[signer] == id);
    };
    const std::string token = signers_[signer].Sign(
        absl::Substitute(R"({"alg":"ES256"$0})", id.empty() ? "" : R"(,"kid":"k")"),
        absl::Substitute(R"({"iss":"$0","iat":$1})", issuer, Duration(bench_->WallNow()) / 1s));
    std::vector<Instant> expected;
    if (bench_->Now() >= stale_at_ || !fits(copy_))
      expected = {std::max(bench_->Now(), pause_until_)};
    std::string why = expected.empty() ? "" : failure_;
    if (!expected.empty() && why.empty()) copy_ = published_;
    if (why.empty())
      why = !fits(copy_) ? kUnknownKey : discovery_ && issuer == "x" ? "issuer (iss)" : "";
    const auto login = [&](Instant at) {
      bench_->fibers.Spawn("login", [&, at] {
        bench_->Sleep(at - bench_->Now());
        ExpectVerdict(run_, provider_->Verify(bench_->node(), token).status(), why);
      });
    };
    run_.Note("signer ", signer, ", key ID '", id, "', failure '", failure_, "' of ", jwks_);
    login(bench_->Now());
    // Others share a download, even one that is under way unless it fails.
    if (!expected.empty() && OneIn(run_, 2))
      login(failure_.empty() && OneIn(run_, 2) ? std::max(bench_->Now(), expected[0] + latency_ / 2)
                                               : bench_->Now());
    bench_->fibers.Join();
    const auto near = [](Instant a, Instant b) { return a >= b && a < b + 1ms; };
    run_.Expect(std::ranges::equal(downloads_, expected, near), "downloads", downloads_.size(),
                " instead of ", expected.size(), ", or at a wrong time");
    for (const Instant begun : std::exchange(downloads_, {})) {
      pause_until_ = begun + 1s;
      if (failure_.empty()) stale_at_ = begun + latency_ + 5min;
    }
  }

  TrialRun& run_;
  const Signer signers_[2];
  const std::string issuer_ = AnyText(run_, {"https://p", "https://p/"});
  Bench* bench_ = nullptr;
  bool discovery_ = false;
  std::unique_ptr<acl::Provider> provider_;
  std::string jwks_, failure_;  // a part of the error that the failure causes
  Duration latency_{};
  Keys published_, copy_;
  Instant stale_at_, pause_until_;
  std::vector<Instant> downloads_;
};

// An API server whose review of a bearer token is the token itself.
absl::StatusOr<http::Response> ServeKubernetes(TrialRun& run, const std::string& url,
                                               const std::string& ca,
                                               const http::Request& request) {
  const bool review = url == "https://k/apis/authentication.k8s.io/v1/tokenreviews";
  run.Expect(
      absl::StrContains(ca, "CERTIFICATE") && request.headers.Get("Authorization") == "Bearer r" &&
          (review ? request.method == "POST" &&
                        request.headers.Get("Content-Type") == "application/json"
                  : request.method == "GET" && url.starts_with("https://k/api/v1/namespaces/n/")),
      "request", "Kubernetes would refuse ", request.method, " ", url);
  return http::Response::Json(
      201, review ? TextAt(checkers::MustParse(request.body), "/spec/token") : "{}");
}

constexpr char kAccepted[] = R"("authenticated":true,)";

std::string Login(const std::string& user, absl::string_view verdict) {
  const std::string review = absl::Substitute(
      R"({"status":{$0"user":{"username":"system:serviceaccount:n:$1","uid":1}}})", verdict, user);
  return ToText({{"AuthMethod", "K8S"}, {"BearerToken", review}});
}

// Each rule that selects a login adds its link once, or the login fails as a whole.
void CheckBindings(Bench& bench) {
  TrialRun& run = bench.run;
  std::string audited;
  bench.node().audit = [&](std::string entry) { audited = std::move(entry); };
  const auto method = [&](const Json& config, const Want& want) {
    bench.Send("PUT auth-method",
               absl::StrCat(R"({"Name":"K8s","Type":"kubernetes","Config":)", ToText(config), "}"),
               want);
  };
  Json config = {{"Host", AnyText(run, {"k", "k/", "https://k"})},
                 {"ServiceAccountJWT", "r"},
                 {"CACert", Pem("CERTIFICATE", "x")}};
  method(config, {});
  config.as_object()["Other"] = "x";
  method(config, {500, "Other"});
  std::vector<std::string> rules;  // the selector and the service, by position
  for (uint64_t i = 0; i < 6; ++i) {
    // A rule with an unknown claim was valid before the method changed.
    const std::string selector =
        AnyText(run, {"", "", "serviceaccount.name == web", "value.gone == 1"});
    const std::string name = AnyText(run, {"a", "b", "${serviceaccount.name}"});
    bench.Store(acl::BindingRule{{}, Uuid(i), "k8s", selector, "service", name});
    rules.insert(rules.end(), {selector, name});
  }
  for (const std::string user : {"web", "db", "no.1"}) {
    Json services = Make("[]");
    Want want = {403, "no binding rule"};
    for (size_t i = 0; i < rules.size() && want.status != 500; i += 2) {
      if (!rules[i].empty() && !rules[i].ends_with(user)) continue;
      const Json service = {{"ServiceName", rules[i + 1].size() == 1 ? rules[i + 1] : user}};
      if (std::ranges::count(services.as_array(), service) == 0)
        services.as_array().push_back(service);
      want = At(service, "/ServiceName") == "no.1" ? Want{500, "invalid name"} : Want{};
    }
    const Json token = bench.SendWhileBusy("POST login", Login(user, kAccepted), want).json;
    if (want.status == 200) {
      bench.Match("binding", token,
                  {{"ServiceIdentities", services}, {"Description", "token created via login"}});
      const std::string id = TextAt(token, "/AccessorID");
      run.Expect(absl::StrContains(audited, id), "audit", "the entry does not name the new token");
      const Json update = {{"AuthMethod", AnyText(run, {"", "K8s"})}, {"Local", true}};
      bench.Match("update", bench.Send("PUT token/" + id, ToText(update)).json,
                  {{"AuthMethod", "K8s"}});
    }
    bench.Send("POST login", Login(user, AnyText(run, {"", R"("authenticated":"true",)"})),
               {403, "does not accept"});
    bench.script.damaged = acl::BindingRule::kTable;
    bench.Send("POST login", Login(user, kAccepted), {500});
    bench.script.damaged = state::Table::kNone;
  }
  // A role alone is enough, and the method takes its rules with it.
  bench.Remove(acl::AuthMethod::kTable, "k8s");
  config.as_object().erase("Other");
  method(config, {});
  bench.Store(acl::Role{{}, Uuid(0), "r"});
  bench.Store(acl::BindingRule{{}, Uuid(9), "k8s", "", "role", "r"});
  const Json token = bench.Send("POST login", Login("web", kAccepted)).json;
  bench.Match("binding", token, Make(R"({"Roles":[{"Name":"r"}],"ServiceIdentities":[]})"));
  bench.Send("POST login", R"({"AuthMethod":"k8s","Meta":1})", {400, "Meta"});
  bench.node().audit = nullptr;
}

}  // namespace

void Logins(TrialRun& run) {
  BrowserLogins(run);
  CheckRedirects(run);
  CheckOfflineAccess(run);
  CheckConfigurations(run);
  Machine(run).Run({}, [&](Bench& bench) {
    for (const bool large : {false, false, true})
      CheckStaticKey(bench, Signer(run.random(), large));
    const std::string token = Signer(run.random(), false).Sign(R"({"alg":"ES256"})", "{}");
    ExpectVerdict(run, JwtMethod(R"("JWKSURL":"a")").value()->Verify(bench.node(), token).status(),
                  "no HTTP requests");
  });
  for (const bool discovery : {false, true}) {
    KeyServer server(run);
    Machine(run).Run({.runtime = {.fetch = std::bind_front(&KeyServer::Serve, &server)}},
                     [&](Bench& bench) { server.Run(bench, discovery); });
  }
  for (const size_t piece_bytes : {16 << 10, 64 << 10}) {
    Machine(run).Run({.runtime = {.fetch = std::bind_front(&ServeKubernetes, std::ref(run))},
                      .follower = true,
                      .piece_bytes = piece_bytes},
                     &CheckBindings);
  }
}

}  // namespace konsul::sim::acl_trials
