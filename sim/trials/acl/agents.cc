// The credentials of an agent itself. Its tokens are set, reloaded and recovered after power loss
// and disk errors (docs/operations/acls.md#agent-tokens). Servers sign certificates for generated
// requests, and an agent renews its own against a scripted server (docs/operations/tls.md).
#include <map>

#include "core/acl/enrollment.h"
#include "sim/trials/acl/bench.h"

namespace konsul::sim::acl_trials {
namespace {

using api::AgentTokens;

struct Kind {
  std::string AgentTokens::* member;
  const char *name, *old_name;
};
constexpr Kind kKinds[] = {{&AgentTokens::fallback, "default", "acl_token"},
                           {&AgentTokens::agent, "agent", "acl_agent_token"},
                           {&AgentTokens::replication, "replication", "acl_replication_token"},
                           {&AgentTokens::dns, "dns", "dns"}};
constexpr char kTokenFile[] = "acl-tokens.json";

// One process. `set` holds the tokens from the API, which outlast it if they are persisted.
void CheckTokens(Bench& bench, AgentTokens& set) {
  TrialRun& run = bench.run;
  api::Node& node = bench.node();
  const bool persisted = node.options.acl.token_persistence;
  AgentTokens expected;
  int notified = 0;
  acl::Runtime::Of(node).tokens_changed = [&] { ++notified; };
  for (int step = 0; step < 6; ++step) {
    const AgentTokens before = expected;
    int changes = 0;
    notified = 0;
    if (step == 0 || OneIn(run, 3)) {
      AgentTokens configured;
      for (const Kind& kind : kKinds) {
        const std::string& own = configured.*kind.member = OneIn(run, 4) ? "configured" : "";
        const bool overridden = !(set.*kind.member).empty() && (persisted || own.empty());
        expected.*kind.member = overridden ? set.*kind.member : own;
      }
      run.Expect(acl::Runtime::Of(node).ConfigureTokens(configured).ok(), "tokens",
                 "the reload failed");
      changes = expected == before ? 0 : 1;
    } else {
      // A write or sync that fails changes nothing. Otherwise two requests run at once.
      const bool fails = persisted && OneIn(run, 4);
      if (fails)
        bench.Inject([&](Host& host) {
          host.disk().Arm({.ops = Any(run, {kDiskWrite, kDiskSync}), .times = 1});
        });
      const uint64_t first = run.random().Below(std::size(kKinds));
      for (uint64_t i = first; i <= first + (fails ? 0 : 1); ++i) {
        const Kind& kind = kKinds[i % std::size(kKinds)];
        const std::string token(Any(run, {1, 9, 1024, 1025}), static_cast<char>('a' + step));
        const Want want = {token.size() > 1024 ? 400 : fails ? 500 : 200};
        if (want.status == 200) expected.*kind.member = set.*kind.member = token, ++changes;
        bench.fibers.Spawn("client", [&, token, want] {
          bench.Send("PUT /v1/agent/token/" + AnyText(run, {kind.name, kind.old_name}),
                     ToText({{"Token", token}}), want);
        });
      }
      bench.fibers.Join();
      if (fails) bench.Inject([](Host& host) { host.disk().DisarmAll(); });
    }
    run.Expect(node.tokens == expected, "tokens", "the agent uses other tokens after step ", step);
    run.Expect(notified == changes, "tokens", notified, " notifications for ", changes, " changes");
  }
  bench.Send("PUT /v1/agent/token/", "{}", {404});
}

void CheckPersistence(TrialRun& run, bool persisted) {
  Machine machine(run);
  Setup setup;
  setup.acl.token_persistence = persisted;
  AgentTokens set;
  if (OneIn(run, 2)) {  // as older versions of Consul wrote it
    machine.host.disk().Restore(kTokenFile,
                                R"({"acl_token":"old","acl_agent_token":"old","agent":"new"})");
    set = {.fallback = "old", .agent = "new"};
  }
  for (int start = 0; start < (persisted ? 8 : 3); ++start) {
    if (!persisted) set = {};
    machine.Run(setup, [&](Bench& bench) { CheckTokens(bench, set); });
    machine.host.PowerLoss();
    if (OneIn(run, 3)) machine.host.disk().Restore("acl-tokens.json.new", std::string(5000, 'x'));
  }
  run.Expect(persisted || machine.host.disk().counters().writes == 0, "tokens",
             "a token was written to disk");
  machine.host.disk().Restore(kTokenFile, AnyText(run, {"{", R"({"dns":1})"}));
  machine.Run(setup, [&](Bench& bench) {
    run.Expect(acl::Runtime::Of(bench.node()).ConfigureTokens({}).ok() != persisted, "tokens",
               "a damaged file must stop an agent that uses it");
  });
}

// Certificates are lists of their names, and calls are recorded.
struct ScriptedTls final : env::NodeTls {
  const RpcPolicy& rpc() const override { return policy; }
  std::unique_ptr<env::SecureStream> Accept(Port, std::unique_ptr<env::Stream>) override {
    return nullptr;
  }
  std::unique_ptr<env::SecureStream> Connect(std::unique_ptr<env::Stream>, bool,
                                             const std::string&) override {
    return nullptr;
  }
  absl::StatusOr<env::KeyPair> CreateAuthority(const std::string&, Duration) override {
    const std::string name = absl::StrCat("ca", ++authorities);
    return env::KeyPair{name, name + "-key"};
  }
  absl::StatusOr<env::KeyPair> CreateRequest() override { return env::KeyPair{"csr", "key"}; }
  absl::StatusOr<std::string> Sign(const env::KeyPair& authority, const std::string& request,
                                   const env::Subject& subject) override {
    return absl::StrCat(request, " ", subject.name, " ", absl::StrJoin(subject.dns_names, ","), " ",
                        absl::StrJoin(subject.ip_addresses, ","), " ", authority.key, " ");
  }
  absl::Status TrustForAgents(const std::string& certificate) override {
    if (broken) return absl::InvalidArgumentError("broken");
    trusted = certificate;
    ++trusts;
    return absl::OkStatus();
  }
  absl::Status UseCertificate(const env::KeyPair& pair) override {
    used = pair.certificate + pair.key;
    return absl::OkStatus();
  }

  RpcPolicy policy;
  int authorities = 0, trusts = 0;
  bool broken = false;
  std::string trusted, used;
};

void CheckSigning(Bench& bench, ScriptedTls& tls) {
  TrialRun& run = bench.run;
  const bool acls = bench.node().access != nullptr;
  const std::string join = Uuid(7), own = TokenNumber(1).secret;
  acl::Token token = TokenNumber(1);
  token.nodes = {{"a", "dc1"}};
  bench.Store(token);
  bench.Store(acl::NewToken(acl::kJoinAccessor, join, "", {}));
  bench.Send("PUT /agent/token", "", {!acls ? 401 : bench.script.owns_acls ? 200 : 403});
  // Another server may create the CA just before this one does.
  std::string authority = "ca1";
  std::map<std::string, std::string> secrets;  // by node
  for (int i = 0; i < 25 && run.ok(); ++i) {
    const std::string name = AnyText(run, {"a", "a", "A", "b", "b", "", "Server1", "a b"});
    const auto [host, valid] =
        Any<std::pair<std::string, bool>>(run, {{"h-1.x_y", true},
                                                {"h-1.x_y", true},
                                                {std::string(253, 'h'), true},
                                                {std::string(253, 'h'), true},
                                                {"h", true},
                                                {std::string(254, 'h'), false},
                                                {"*.dc1", true},
                                                {"Server.dc1.consul.", false},
                                                {"*.dc2.consul", false}});
    const size_t addresses = Any(run, {1, 1, 63, 64});
    bench.secret = AnyText(run, {join, join, own});
    const bool joins = acls && bench.secret == join, is_a = absl::EqualsIgnoreCase(name, "a");
    Want want;
    if (acls && !joins && !is_a) want = {403};
    if (joins && name.size() > 1)
      want = {500, name == "a b" ? "invalid name" : "a server has this"};
    if (!valid) want = {400, "auto_encrypt.dns_san"};
    if (name.empty() || addresses == 64) want = {400, "at most 64"};
    if (tls.authorities == 0 && want.status == 200 && !joins && OneIn(run, 2)) {
      authority = "peer";
      bench.script.before_command = [&] { bench.Store(acl::Authority{{}, "peer", "peer-key"}); };
    }
    bench.script.commands = 0;
    const Json reply =
        bench
            .Send("PUT /agent/certificate",
                  absl::Substitute(
                      R"({"Node":"$0","CSR":"csr","DNSNames":["$1"],"IPAddresses":[$2]})", name,
                      host, Repeat(R"("10.0.0.$0")", addresses)),
                  want)
            .json;
    run.Expect(want.status == 200 || bench.script.commands == 0, "commands",
               "a refusal was replicated");
    if (want.status != 200) continue;
    bench.Match("certificate", reply,
                Make(R"({"Lifetime":$3,"Certificate":"csr client.dc1.consul )"
                     R"(client.dc1.consul,localhost,$0 127.0.0.1,::1,$1 $2-key $2"})",
                     host, Repeat("10.0.0.$0", addresses), authority, Duration(72h).count()));
    run.Expect(tls.trusted == authority && tls.authorities == 1, "certificate",
               "the CA is not trusted, or was created twice");
    const std::string secret = TextAt(reply, "/Token");
    bench.Match("join", Json(secret),
                Json(joins ? secrets.emplace(is_a ? "a" : name, secret).first->second : ""));
    if (!joins) continue;
    bench.secret = secret;
    const Json self = bench.Send("GET token/self").json;
    bench.Match(
        "join", self,
        Make(R"({"Local":$0,"NodeIdentities":[{"Datacenter":"dc1"}]})", !bench.script.owns_acls));
    run.Expect(!TextAt(self, "/Hash").empty(), "join", "the token has no hash");
  }
  bench.Send("PUT /agent/certificate", R"({"Node":"a","CSR":1})", {400, "CSR"});
}

// A server trusts the CA soon after another one has created it, and then stops looking.
void CheckFollowing(Bench& bench, ScriptedTls& tls) {
  const bool signs = acl::Runtime::Of(bench.node()).options.signs_agents;
  if (!signs) bench.Send("PUT /agent/certificate", "", {500, "allow_tls"});
  bench.StartBackground();
  bench.Sleep(1s);
  bench.script.damaged = acl::Authority::kTable;
  bench.Store(acl::Authority{{}, "peer", "key"});
  bench.Sleep(1s);
  bench.script.damaged = state::Table::kNone;
  tls.broken = true;
  bench.Sleep(1s);
  tls.broken = false;
  bench.Sleep(1s);
  bench.run.Expect(tls.trusts == (signs ? 1 : 0) && tls.trusted == (signs ? "peer" : ""),
                   "authority", "trusted '", tls.trusted, "' ", tls.trusts, " times");
}

// The server of an agent that keeps its certificate current.
class Issuer {
 public:
  Issuer(Bench& bench, ScriptedTls& tls, bool can_join)
      : bench_(bench), run_(bench.run), tls_(tls), join_(can_join ? "join" : "") {}

  void Run() {
    AgentTokens& tokens = bench_.node().tokens;
    tokens = {.fallback = AnyText(run_, {"", "default"}), .agent = AnyText(run_, {"", "agent"})};
    agent_token_ = tokens.agent;
    earliest_ = latest_ = bench_.Now();
    bench_.fibers.Spawn("enrollment", [this] {
      acl::KeepEnrolled(
          bench_.node(), {{"host"}, {"10.0.0.1"}, join_},
          [this](const http::Request& request, size_t, Instant) { return Serve(request); },
          [this] { return IsLinked(); });
    });
    while (requests_ < 60 && run_.ok()) {
      bench_.Sleep(1s);
      run_.Expect(bench_.Now() <= latest_, "renewal", "no request came in time");
    }
    cancels_ = true;
    bench_.Sleep(kLifetime);
    bench_.fibers.Cancel();
    bench_.fibers.Join();
  }

 private:
  static constexpr Duration kLifetime = 80s, kUnlinkedMax = 15s;

  bool IsLinked() const { return bench_.Now() <= linked_until_; }

  absl::StatusOr<http::Response> Serve(const http::Request& request) {
    const AgentTokens& tokens = bench_.node().tokens;
    const std::vector<std::string> lines = bench_.TakeLog(LogLevel::kWarn);
    run_.Expect(warning_.empty() ? lines.empty()
                                 : lines.size() == 1 && absl::StrContains(lines[0], warning_),
                "log", "'", absl::StrJoin(lines, "; "), "' instead of '", warning_, "'");
    warning_.clear();
    if (cancels_) return absl::CancelledError();
    ++requests_;
    const Instant now = bench_.Now();
    run_.Expect(now >= earliest_ && now <= latest_, "renewal", "a request came ",
                ToMillis(now - earliest_), " ms after the earliest time");
    run_.Expect(tls_.used == certificate_ && tokens.agent == agent_token_, "renewal",
                "the last response is not in use");
    bench_.Match(
        "request", checkers::MustParse(request.body),
        Make(R"({"Node":"Node1","CSR":"csr","DNSNames":["host"],"IPAddresses":["10.0.0.1"]})"));
    const bool joins = !join_.empty() && (agent_token_.empty() || refused_);
    const std::string token = joins ? join_ : agent_token_.empty() ? tokens.fallback : agent_token_;
    const auto header = request.headers.Get("X-Consul-Token");
    run_.Expect(token.empty() ? !header : header == token, "request", "it should carry '", token,
                "'");
    if (OneIn(run_, 3)) status_ = Any(run_, {200, 200, 200, 403, 403, 500, kMalformed});
    refused_ = status_ == 403 && !join_.empty() && !joins;
    earliest_ = latest_ = now;
    if (refused_) return http::Response::Text(403, "no");
    return status_ == 200 ? Issue(joins) : Fail();
  }

  http::Response Issue(bool joins) {
    const Instant now = bench_.Now();
    linked_until_ = Any(run_, {Instant::Never(), now, now + 5s});
    earliest_ = std::min(now + kLifetime / 2, linked_until_ + kUnlinkedMax);
    latest_ = std::min(now + kLifetime * 3 / 4 + 1s, linked_until_ + kUnlinkedMax);
    last_error_.clear();
    pause_ = 1s;
    if (joins) agent_token_ = absl::StrCat("token", requests_);
    certificate_ = absl::StrCat(requests_, "key");
    return http::Response::Json(
        200, absl::Substitute(R"({"Certificate":"$0","Lifetime":$1,"Token":"$2"})", requests_,
                              kLifetime.count(), joins ? agent_token_ : ""));
  }

  // Each new error is logged once, and the pauses double up to five seconds.
  http::Response Fail() {
    const std::string error = status_ == kMalformed ? "Lifetime"
                              : status_ != 403      ? "=no"
                              : join_.empty()       ? "needs node:write"
                                                    : "join token is revoked";
    if (std::exchange(last_error_, error) != error) warning_ = error;
    pause_ = std::min<Duration>(2 * pause_, 5s);
    earliest_ = latest_ = bench_.Now() + pause_;
    if (status_ == kMalformed)
      return http::Response::Json(200, R"({"Certificate":"x","Lifetime":[]})");
    return http::Response::Text(status_, "no");
  }

  static constexpr int kMalformed = 0;
  Bench& bench_;
  TrialRun& run_;
  const ScriptedTls& tls_;
  const std::string join_;
  int requests_ = 0, status_ = 500;
  bool refused_ = false, cancels_ = false;
  Instant earliest_, latest_;  // of the next request
  Instant linked_until_ = Instant::Past();
  Duration pause_ = 100ms;
  std::string agent_token_, certificate_, last_error_, warning_;
};

}  // namespace

void Agents(TrialRun& run) {
  for (const bool persisted : {false, true}) CheckPersistence(run, persisted);
  for (int round = 0; round < 4; ++round) {
    ScriptedTls signing, following, renewing;
    Setup setup{.runtime = {.tls = &signing, .signs_agents = true},
                .follower = true,
                .secondary = round == 1};
    setup.acl.enabled = round > 0;
    Machine(run).Run(setup, [&](Bench& bench) { CheckSigning(bench, signing); });
    Machine(run).Run({.acl = setup.acl, .runtime = {.tls = &following, .signs_agents = round < 3}},
                     [&](Bench& bench) { CheckFollowing(bench, following); });
    Machine(run).Run({.runtime = {.tls = &renewing}},
                     [&](Bench& bench) { Issuer(bench, renewing, round % 2 == 0).Run(); });
  }
}

}  // namespace konsul::sim::acl_trials
