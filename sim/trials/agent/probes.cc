// Runs generated checks of every kind once against scripted peers. From the parts of each check, a
// model of docs/reference/api/agent.md predicts each call with its TLS settings and deadline, the
// status and the output. Any call may fail or be cancelled.
#include <algorithm>

#include "absl/strings/escaping.h"
#include "core/agent/url.h"
#include "sim/trials/agent/peers.h"
#include "sim/trials/agent/urls.h"

namespace konsul::sim::agent_trials {
namespace {

constexpr int kChecks = 2000;

class ProbeCase : UrlGenerator {
 public:
  ProbeCase(TrialRun& run, const env::Env& env)
      : UrlGenerator(run),
        env_{env.clock, peers_.plain, env.disk, env.random, env.secrets, env.scheduler, env.logger},
        state_(env.clock, env.scheduler, {.node = kNode}) {}

  void Run() {
    if (OneIn(10)) means_.tls = nullptr;
    check_.tls_server_name = Any({"", "named.test"});
    check_.tls_skip_verify = OneIn(2);
    check_.configured = OneIn(2);
    constexpr void (ProbeCase::* kKinds[])() = {
        &ProbeCase::Http,  &ProbeCase::Http,   &ProbeCase::Http,  &ProbeCase::BadTarget,
        &ProbeCase::Tcp,   &ProbeCase::Udp,    &ProbeCase::Grpc,  &ProbeCase::H2Ping,
        &ProbeCase::Alias, &ProbeCase::Script, &ProbeCase::Alias, &ProbeCase::Circular};
    (this->*Pick(kKinds))();
    if (status_.empty()) return;
    const bool script = !check_.args.empty();
    check_.timeout = AnyTime({0s, 1ns, 30s, 31s, 11min});
    const Duration usual = script ? 30s : 10s, most = script ? 600s : 30s;
    peers_.deadline = env_.After(check_.timeout == 0s ? usual : std::min(check_.timeout, most));
    const auto found = agent::Probe(env_, means_, state_, catalog_).Look(check_);
    Same("probe-calls", peers_.calls, calls_);
    Same("probe-status", found.ok() ? found->status : "cancelled", status_);
    run_.Expect(!found.ok() || absl::StrContains(found->output + "$", output_), "probe-output",
                "expected <", output_, "> in <", found.ok() ? found->output : "", ">");
  }

 private:
  // `output` is a part of the output; "$" marks its end.
  void Finds(std::string status, std::string output) {
    status_ = std::move(status);
    output_ = std::move(output);
  }
  // Expects a call and draws its outcome. Returns whether it succeeds.
  bool Call(const std::string& text, uint64_t odds = 6) {
    calls_ += text + "\n";
    const absl::Status& outcome =
        peers_.outcomes.emplace_back(!OneIn(odds) ? absl::OkStatus()
                                     : OneIn(3)   ? absl::CancelledError("")
                                                  : absl::UnavailableError("refused"));
    if (!outcome.ok()) Finds(absl::IsCancelled(outcome) ? "cancelled" : "critical", "refused");
    return outcome.ok();
  }
  bool Connect(const UrlParts& to, const char* protocol, const std::string& what,
               uint64_t odds = 6) {
    if (to.secure && means_.tls == nullptr) {
      Finds("critical", "TLS");
      return false;
    }
    const std::string tls =
        absl::StrCat(" TLS ", check_.tls_server_name.empty() ? to.host : check_.tls_server_name,
                     check_.tls_skip_verify ? " unverified " : " ", protocol);
    return Call(absl::StrCat(to.host, " ", to.Port(), to.secure ? tls : "", ": ", what), odds);
  }
  UrlParts Address(std::string& written) {
    UrlParts to{.secure = OneIn(2),
                .host = Any({"web.test", "192.0.2.1", "2001:db8::1", "localhost"}),
                .port = Any({"22", "6379"})};
    const char* name = to.port == "22" ? "ssh" : "redis";
    written = (to.host == "localhost" ? "" : to.Bracketed()) + ":" + (OneIn(2) ? name : to.port);
    return to;
  }

  void Tcp() {
    const UrlParts to = Address(check_.tcp);
    check_.tcp_by_tls = to.secure;
    if (Connect(to, "", "dial")) Finds("passing", "TCP connect " + check_.tcp + ": Success$");
  }
  void H2Ping() {
    const UrlParts to = Address(check_.h2ping);
    check_.h2ping_plain = !to.secure;
    if (Connect(to, "h2", "ping")) Finds("passing", check_.h2ping + ": success$");
  }
  void Grpc() {
    const UrlParts to = Address(check_.grpc);
    const std::string service = Any({"", "a/b"});
    if (!service.empty()) check_.grpc += "/" + service;
    check_.grpc_by_tls = to.secure;
    std::string authority = to.HostHeader();
    if (to.secure)
      authority = "https://" + (check_.tls_server_name.empty() ? authority : "named.test");
    if (Connect(to, "h2", authority + " " + service)) Finds("passing", check_.grpc + ": success$");
  }
  // Each address is tried until one replies or stays silent.
  void Udp() {
    const UrlParts to = Address(check_.udp);
    peers_.addresses = {"192.0.2.2", "2001:db8::2", "192.0.2.3"};
    if (OneIn(3)) {
      means_.names = nullptr;
      peers_.addresses = {to.host};
    } else if (!Call("resolve " + to.host)) {
      return;
    }
    for (const std::string& host : peers_.addresses) {
      const char* from = absl::StrContains(host, ':') ? "::" : "0.0.0.0";
      if (Call(absl::StrCat("datagram from ", from, " to ", host, " ", to.port), 2)) {
        if (OneIn(2)) peers_.outcomes.back() = absl::DeadlineExceededError("silence");
        return Finds("passing", "UDP connect " + check_.udp + ": Success$");
      }
      if (status_ == "cancelled") return;
    }
  }
  // As an older version may have stored it.
  void BadTarget() {
    if (OneIn(2)) {
      check_.http =
          Any({"ftp://a/", "a/b", "http://", "http://a:x/", "http://a:65536/", "http://a/\r",
               "http://a%20b/", "http://a!b/", "http://a:1%20/", "http://a:%091/", "http://[::1/"});
      return Finds("critical", absl::StrContains(check_.http, "\r") ? "control" : "\"");
    }
    std::string* targets[] = {&check_.tcp, &check_.udp, &check_.grpc, &check_.h2ping};
    *Pick(targets) = Any({"a", "a b:1", "a:x", "[::1]"});
    Finds("critical", "an address");
  }

  static bool MayShareCredentials(const UrlParts& from, const UrlParts& to) {
    const bool subdomain = !absl::StrContains(to.host, ':') && to.host.ends_with("." + from.host);
    const bool same_port = from.secure == to.secure && from.Port() == to.Port();
    return (to.host == from.host || subdomain) && (same_port || (to.secure && !from.secure));
  }
  // Returns the value that is sent.
  std::string MayAddHeader(const char* name, std::string usual, const std::string& custom) {
    if (!OneIn(3)) return usual;
    check_.header.push_back({name, custom});
    return custom.empty() ? usual : custom;
  }
  void Http() {
    UrlParts url;
    check_.http = Absolute(url, false);
    run_.Note(check_.http);
    check_.method = Any({"", "HEAD", "POST"});
    check_.disable_redirects = OneIn(8);
    std::string body = check_.body = Any({"", "body"});
    std::string method = check_.method.empty() ? "GET" : check_.method;
    const std::string safe =
        (url.secure ? "https://" : "http://") + url.HostHeader() + url.Target();
    const std::string shown =
        absl::StrCat("HTTP ", method, " ", url.credentials.empty() ? check_.http : safe, ": ");
    std::string host = MayAddHeader("host", url.HostHeader(), Any({"", "shop"}));
    std::string fixed = MayAddHeader("User-Agent", "Consul Health Check", "mine");
    fixed += "|" + MayAddHeader("Accept", "text/plain, text/*, */*", "") + "|close";
    std::string authorization = MayAddHeader("Authorization", "", "Bearer b");
    std::string cookie = MayAddHeader("Cookie", "", "c");
    MayAddHeader("Content-Length", "", "9");
    MayAddHeader("Transfer-Encoding", "", "chunked");
    absl::StatusOr<agent::Url> parsed = agent::Url::Parse(check_.http);
    const uint64_t redirects = OneIn(10) ? 10 + Below(2) : Below(3);
    for (uint64_t hop = 0;; ++hop) {
      if (authorization.empty() && !url.credentials.empty())
        authorization = "Basic " + absl::Base64Escape(url.credentials);
      std::string request = absl::StrCat(method, " ", url.Target(), " ", body);
      for (const std::string& each : {host, fixed, authorization, cookie})
        request += each.empty() ? "" : "|" + each;
      if (!Connect(url, "http/1.1", request, 30)) return;
      constexpr int kFinal[] = {199, 200, 200, 299, 300, 302, 304, 306, 309, 429, 500};
      constexpr int kRedirects[] = {301, 302, 303, 307, 308};
      const int code = hop < redirects ? Pick(kRedirects) : Pick(kFinal);
      http::Response& response = peers_.responses.emplace_back();
      response.status = code;
      response.body = "text";
      Finds(code / 100 == 2 ? "passing"
            : code == 429   ? "warning"
                            : "critical",
            absl::StrCat(shown, code, " ", http::ReasonPhrase(code), " Output: text$"));
      if (hop == redirects) {
        if (code != 302) response.headers.Set("Location", "/ignored");
        return;
      }
      if (!check_.disable_redirects && OneIn(30)) {
        response.headers.Set("Location", Any({"ftp://a/", "//a:x/", "1:", "http:", "//a b/"}));
        return Finds("critical", "redirected to another place");
      }
      UrlParts next = url;
      const uint64_t form = Below(4);
      const std::string location = form == 0   ? Absolute(next, true)
                                   : form == 1 ? FromAuthority(next, true)
                                               : Relative(next);
      run_.Note(code, " to ", location);
      response.headers.Set("Location", location);
      if (check_.disable_redirects || hop == 10) return;
      if (code <= 303) {
        body.clear();
        method = method == "HEAD" ? "HEAD" : "GET";
      }
      if (!MayShareCredentials(url, next)) authorization = cookie = "";
      if (form == 0 || next.HostHeader() != url.HostHeader()) host = next.HostHeader();
      url = next;
      if (parsed.ok()) parsed = parsed->Resolve(location);
      Same("url-credentials", parsed.ok() ? parsed->credentials : "no URL", url.credentials);
    }
  }

  // A client may not register a check that queries the agent's own health endpoint.
  void Circular() {
    means_.http = {Any({"127.0.0.1", "192.0.2.1", "0.0.0.0", "::"}), 8500};
    const UrlParts to{.host = Any({"LocalHost", "127.0.0.1", "127.0.0.2", "::1", "192.0.2.1"}),
                      .port = Any({"8500", "8500", "8500", "8501"})};
    const std::string path = Any({"agent/health/x", "agent/%68ealth/x?%", "kv/health/"});
    check_.http = "http://" + to.HostHeader() + "/v1/" + path;
    check_.configured = OneIn(6);
    const bool wildcard = means_.http.host == "0.0.0.0" || means_.http.host == "::";
    const bool own = wildcard
                         ? to.host != "192.0.2.1"
                         : means_.http.host == (to.host == "LocalHost" ? "127.0.0.1" : to.host);
    const bool refused = own && to.port == "8500" && path[0] == 'a' && !check_.configured;
    const absl::Status status = agent::Probe(env_, means_, state_, catalog_).Permits(check_);
    run_.Expect(status.ok() != refused, "probe-circular", check_.http, " with the API at ",
                means_.http.host, ": ", status.ToString());
  }

  void Script() {
    check_.args = {"probe", "-v"};
    if (OneIn(8)) means_.programs = nullptr;
    means_.programs_of_clients = !OneIn(4);
    if (means_.programs == nullptr || (!check_.configured && !means_.programs_of_clients))
      return Finds("critical", "Scripts are disabled");
    peers_.program = {static_cast<int>(Below(3)), "output"};
    if (OneIn(2) ? !Docker() : !Call("run probe -v")) return;
    if (OneIn(8)) {
      peers_.outcomes.back() = absl::DeadlineExceededError("");
      return Finds("critical", "Timed out: probe");
    }
    constexpr const char* kByCode[] = {"passing", "warning", "critical"};
    Finds(kByCode[peers_.program.code], peers_.program.output + "$");
  }
  // Create, start and inspect, as in the Docker Engine API.
  bool Docker() {
    check_.container = "c/1";
    constexpr std::pair<const char*, const char*> kDaemons[] = {{"unix:///d.sock", "/d.sock 0"},
                                                                {"tcp://d.test:1", "d.test 1"},
                                                                {"http://d.test:2", "d.test 2"},
                                                                {"", "/var/run/docker.sock 0"}};
    const auto& [host, daemon] = Pick(kDaemons);
    means_.docker_host = host;
    std::string frames;
    for (uint64_t i = 1 + Below(3); i > 0; --i) {
      const size_t size = OneIn(4) ? 0 : 200 + Below(100);
      frames += {1, 0, 0, 0, 0, 0, static_cast<char>(size >> 8), static_cast<char>(size)};
      frames.append(size, 'o');
      peers_.program.output.append(size, 'o');
    }
    frames = std::string("\1\0\0\0\0\0\0\6output", 14) + frames + Any({"", "\1"});
    const bool runs_on = peers_.program.code == 2 && OneIn(2);
    const std::pair<const char*, std::string> steps[] = {
        {R"(POST /containers/c%2F1/exec {"AttachStdout":true,"AttachStderr":true,)"
         R"("Cmd":["probe","-v"]})",
         R"({"Id":"e"})"},
        {R"(POST /exec/e/start {"Detach":false})", frames},
        {"GET /exec/e/json ", runs_on ? R"({"ExitCode":null})"
                                      : absl::StrCat(R"({"ExitCode":)", peers_.program.code, "}")}};
    return std::ranges::all_of(steps, [&](const auto& step) {
      if (!Call(absl::StrCat(daemon, ": ", step.first, "|application/json"), 20)) return false;
      const bool missing = OneIn(20);
      peers_.responses.push_back(http::Response::Text(missing ? 404 : 201, step.second));
      if (missing) Finds("critical", "c/1 failed with status 404");
      return !missing;
    });
  }

  // The worst check of the service and its node, other than aliases.
  void Alias() {
    check_.alias_node = Any({"", "N1", "n2", "n2"});
    check_.alias_service = check_.alias_node.empty() || !OneIn(3) ? Any({"WEB", "web", "x"}) : "";
    check_.token = "secret";
    const bool remote = check_.alias_node == "n2";
    Finds("passing", "All checks passing.");
    for (const std::string owner : {"", "db", "web"}) {
      agent::Registration local{.service = {.id = owner, .name = owner}};
      if (remote && !owner.empty()) catalog_.services[owner] = local.service;
      for (uint64_t i = Below(3); i > 0; --i) {
        const std::string id = absl::StrCat(owner, i), status = AnyStatus();
        const bool alias = OneIn(4);
        local.checks.push_back(
            {.id = id, .name = id, .status = status, .alias_node = alias ? "n3" : ""});
        catalog_.checks[id] = {
            .name = id, .status = status, .type = alias ? "alias" : "", .service_id = owner};
        const bool counts = owner.empty() || absl::EqualsIgnoreCase(owner, check_.alias_service);
        if (counts && !alias && status != "passing" && status_ != "critical")
          Finds(status, "Aliased check");
      }
      if (!remote) state_.Put(local, false);
    }
    if (check_.alias_service == "x")
      Finds("critical", absl::StrCat("Service x on node ", remote ? "n2" : kNode, " is not there"));
    if (remote && OneIn(6)) {
      catalog_.nodes.clear();
      catalog_.services.clear();
      Finds("critical", check_.alias_service.empty() ? "Node " : "Service ");
    }
    const bool fails = remote && OneIn(8);
    if (fails) Finds("critical", "no leader");
    catalog_.before = [this, fails](auto*, auto*, const agent::Catalog::Token& token) {
      Same("alias-token", token.value_or("none"), "secret");
      return fails ? absl::UnavailableError("no leader") : absl::OkStatus();
    };
  }

  Peers peers_;
  const env::Env env_;
  agent::LocalState state_;
  ScriptedCatalog catalog_;
  agent::Means means_ = peers_.AllMeans();
  agent::CheckDefinition check_;
  std::string calls_, status_, output_;  // as predicted
};

}  // namespace

void Probes(TrialRun& run) {
  World world(run.seed());
  RunProcess(run, world, world.AddHost("192.0.2.1"), [&](const env::Env& env) {
    for (int i = 0; i < kChecks && run.ok(); ++i) ProbeCase(run, env).Run();
  });
}

}  // namespace konsul::sim::agent_trials
