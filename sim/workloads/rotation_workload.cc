// Every datacenter is a -secure cluster. Its operator federates it by a token, and then keeps
// rotating credentials. Once a rotation is reported as complete, what it retired must be refused,
// even on an established connection; after the faults, every node must be a working member.
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "cmd/node/security.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/secure/federation.h"
#include "core/secure/rotation.h"
#include "net/forward/server_link.h"
#include "net/gossip/link.h"
#include "net/http/client.h"
#include "sim/pki.h"
#include "sim/tls.h"
#include "sim/workloads/auto_config.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

using record::JsonView;
using secure::JoinToken;

constexpr char kRetiredOracle[] = "retired-credential", kLockoutOracle[] = "credential-lockout";
constexpr WallTime kFarFuture{sim::SimClock::kWallEpochNs + Duration(24h * 3650).count()};
constexpr Duration kRecoveryBound = 3min;
// An agent that has missed a CA asks for a certificate after 15 s without a server.
constexpr Duration kReenrollment = 20s;

std::string KeyIdOf(const std::string& pem) {
  return sim::Pki().Inspect(pem).value_or(env::Pki::Info()).key_id;
}

JoinToken NewCluster(const std::string& datacenter) {
  sim::Pki pki("founder of " + datacenter);
  JoinToken token{.key = *pki.CreateKey({}), .datacenter = datacenter};
  token.certificate = *pki.SelfSign(token.key, {.not_after = kFarFuture, .authority = true});
  token.DeriveSecrets();
  return token;
}

// As the agent does with the files in DATA_DIR/secure.
void UseCredentials(const JoinToken& token, sim::Tls& tls) {
  std::vector<std::string> trusted = {KeyIdOf(token.certificate), KeyIdOf(token.previous)};
  for (const std::string& root : token.peer_roots) trusted.push_back(KeyIdOf(root));
  tls.Trust(trusted);
  if (!token.of_server()) return;
  std::string issuer = trusted.front();
  for (const std::string& link : token.chain)
    issuer += ">" + sim::Pki().Inspect(link)->issuer_key_id;
  const std::string name = absl::StrCat("server.", token.datacenter, ".consul");
  KONSUL_CHECK(tls.UseCertificate({sim::Tls::Issue(issuer, {name}, kFarFuture)}).ok());
}

// Has a server's credentials, and keeps a connection to the servers of `target` while it can.
struct Holder {
  Holder(const env::Env& env_in, JoinToken token_in, const JoinToken& target,
         const std::vector<env::Endpoint>& servers)
      : env(env_in),
        token(std::move(token_in)),
        tls(env.clock, "", {.verify_outgoing = true}),
        link(env,
             {.agent = {NodeId(1), "holder", target.datacenter},
              .rpc = {.dial = 2s, .tls = &tls, .is_server = false}},
             [servers] { return servers; }),
        fibers(env.scheduler) {
    token.peer_roots = {target.certificate};
    UseCredentials(token, tls);
    fibers.Spawn("holder", [this] { link.Run(); });
  }

  bool IsServed() {
    const auto response =
        link.Ask(http::Request::Make("GET", forward::kLookPath), 1024, env.After(3s));
    return response.ok() && response->status == 200;
  }

  env::Env env;
  JoinToken token;
  sim::Tls tls;
  forward::ServerLink link;
  fiber::Group fibers;
};

class RotationWorkload final : public Workload {
 public:
  explicit RotationWorkload(Context& context)
      : context_(context), random_(context.stage.Fork("rotations")) {
    // With the shorter one, agents miss steps as if they were down.
    grace_ = random_.Chance(1, 2) ? 200ms : 7s;
    for (const auto& each : context.experiment.datacenters) {
      sites_.push_back(
          {context.AddHost("rotator-" + each.name, sites_.size()), {NewCluster(each.name)}});
    }
    // Other workloads need the federation before they can begin.
    for (Cluster& site : sites_)
      site.host.Start([this, &site](env::Env env) { Operate(env, site); });
  }

  void ConfigureEverywhere(node::Options& options, bool server) override {
    Cluster& site = *absl::c_find_if(sites_, [&](const Cluster& each) {
      return each.latest().datacenter == options.datacenter;
    });
    Member& member = site.members.emplace_back(Member{
        options.name, options.http.front(),
        std::make_unique<sim::Tls>(site.host.clock(), "",
                                   env::NodeTls::RpcPolicy{.verify_incoming = server,
                                                           .verify_outgoing = true,
                                                           .verify_server_hostname = true})});
    if (server && &site == &sites_.front() && !options.acl.initial_management.empty()) {
      site.history.front().management = options.acl.initial_management;
      shares_management_ = true;
    }
    if (server) site.servers.push_back(options.server_address);
    if (!server) options.enrollment.emplace();
    options.node_tls = member.tls.get();
    options.acl.enabled = options.acl.token_persistence = true;
    options.signs_agents = server;
    options.gossip_key = site.latest().gossip_key;
    options.wan.port = server ? 0 : -1;
    // A server that is removed loses its claim to new credentials.
    options.autopilot.cleanup_dead_servers = false;
    // Every second agent joins by a JWT.
    if (context_.experiment.Get("autoConfig") != 0 && (server || site.members.size() % 2 == 0)) {
      UseAutoConfig(options, server);
      member.has_epoch = server;
      if (!server) return member.tls->Trust({KeyIdOf(site.latest().certificate)});
    }
    const auto seed = [&site, server] {
      return server ? site.latest() : site.latest().For(JoinToken::Kind::kAgent);
    };
    const auto install = [this, &site, &member](const JoinToken& token) {
      if (!token.previous.empty()) ExpectAgentsToMissCa();
      UseCredentials(token, *member.tls);
      member.epoch = token.epoch;
      if (token.of_server()) member.authority = token.certificate;
      if (token.of_server() && token.epoch > site.latest().epoch) site.history.push_back(token);
      return absl::OkStatus();
    };
    options.settings.Set(secure::Settings{.seed = seed, .install = install, .grace = grace_});
  }

  void ConfigureNewServer(node::Options& options) override {
    for (Member& each : sites_.front().members) {
      if (each.name == options.name) each.authority.clear();
    }
  }

  void BeginFaults() override { rotates_ = true; }

  void Settle() override {
    context_.Checks(kLockoutOracle);
    context_.WhenAllIsWell("the credentials", 1h, [this](const env::Env& env) {
      absl::Status status = CheckMembers(env);
      for (const Instant end = env.After(kRecoveryBound); !status.ok() && env.clock.Now() < end;) {
        KONSUL_RETURN_IF_ERROR(env.Sleep(2s));
        status = CheckMembers(env);
      }
      if (!status.ok()) {
        context_.findings.Report(kLockoutOracle, std::string(status.message()));
        return absl::OkStatus();
      }
      KONSUL_RETURN_IF_ERROR(env.Sleep(1s));
      for (const Cluster& site : sites_) CheckRetiredEverywhere(env, site);
      return CheckFederationToken(env);
    });
  }

  void Summarize(Summary& out) const override {
    for (const Cluster& site : sites_) out.probes["rotation-steps"] += site.latest().epoch;
    out.probes["retired-ca-refused"] = refused_;
  }

 private:
  struct Member {
    std::string name;
    env::Endpoint http;
    std::unique_ptr<sim::Tls> tls;
    uint64_t epoch = 0;
    bool has_epoch = true;
    std::string authority = {};  // the CA whose key a server has
  };
  struct Cluster {
    const JoinToken& latest() const { return history.back(); }

    sim::Host& host;
    std::deque<JoinToken> history;  // as the operator finds them on the servers, by epoch
    std::deque<Member> members = {};
    std::vector<env::Endpoint> servers = {};
    bool done = false;
  };

  void ExpectAgentsToMissCa() {
    const auto has_agents = [](const Site& site) { return !site.agents.empty(); };
    if (grace_ < 1s && absl::c_any_of(context_.sites, has_agents))
      context_.disturbed_until = context_.Now() + kReenrollment;
  }

  // Without the spares.
  std::vector<const Member*> Deployed(const Cluster& site) const {
    std::vector<const Member*> out;
    for (const Member& each : site.members) {
      if (&site != &sites_.front() || context_.sites[0].Has(each.http.host)) out.push_back(&each);
    }
    return out;
  }

  const Member& AnyOf(const Cluster& site) {
    const std::vector<const Member*> members = Deployed(site);
    return *members[random_.Below(members.size())];
  }

  // Through any node of the site, and with its management token, unless others are given.
  absl::StatusOr<boost::json::value> Call(const env::Env& env, const Cluster& site,
                                          const char* method, const std::string& target,
                                          const std::string& body = "",
                                          const Member* node = nullptr,
                                          const std::string* token = nullptr) {
    if (node == nullptr) node = &AnyOf(site);
    http::Request request = http::Request::Make(method, "/v1/" + target, body);
    request.headers.Set("X-Consul-Token", token == nullptr ? site.latest().management : *token);
    const auto response = http::Client(env, node->http).Do(request, env.After(8s));
    if (response.ok() && response->status == 200) return record::ParseJson(response->body);
    return absl::UnavailableError(
        absl::StrCat(target, " at ", node->name, ": ",
                     response.ok() ? response->body : response.status().message()));
  }

  // A healthy server can still refuse a write while its queue is full.
  absl::StatusOr<boost::json::value> CallWithRetry(const env::Env& env, const Cluster& site,
                                                   const char* method, const std::string& target,
                                                   const std::string& body = "") {
    auto result = Call(env, site, method, target, body);
    for (int i = 1; i < 3 && !result.ok() && env.Sleep(i * 1s).ok(); ++i)
      result = Call(env, site, method, target, body);
    return result;
  }

  absl::Status IsQuiet(const env::Env& env, const Cluster& site) {
    KONSUL_ASSIGN_OR_RETURN(const auto report, Call(env, site, "GET", "operator/credentials"));
    const std::vector<std::string> waiting = JsonView(report)["WaitingFor"].Texts();
    if (waiting.empty()) return absl::OkStatus();
    return absl::UnavailableError(site.latest().datacenter + " waits for " + waiting.front());
  }

  absl::Status Federate(const env::Env& env, const Cluster& site) {
    KONSUL_ASSIGN_OR_RETURN(const auto token,
                            Call(env, sites_[0], "PUT", "operator/federation/token"));
    const std::string body =
        absl::StrCat(R"({"Token":")", JsonView(token)["Token"].Text(), R"("})");
    return CallWithRetry(env, site, "PUT", "operator/federation/join", body).status();
  }

  // A server that still has a retired CA was no member during the rotation, though it may have
  // become one since. It needs an empty disk (docs/operations/credentials.md).
  void WipeOutdatedServers(const Cluster& site) {
    const JoinToken& now = site.latest();
    if (&site != &sites_.front() || context_.servers_changed < 0s || !now.previous.empty()) return;
    for (const Member* each : Deployed(site)) {
      if (!each->authority.empty() && each->authority != now.certificate)
        context_.provisioner->Retire(each->name);
    }
  }

  // After a complete rotation, a server that is behind was no member, so nothing waited for it.
  bool AwaitsNewServer(const Cluster& site, const JoinToken& now) {
    if (&site != &sites_.front() || context_.servers_changed < 0s) return false;
    if (now.epoch != site.latest().epoch) return true;
    return absl::c_any_of(Deployed(site), [&](const Member* each) {
      return !each->authority.empty() && each->epoch != now.epoch;
    });
  }

  void Operate(const env::Env& env, Cluster& site) {
    while (&site != &sites_.front() && !(joined_ = Federate(env, site)).ok()) {
      if (!env.Sleep(500ms).ok()) return;
    }
    const char* const names[] = {secure::kCa, secure::kServerJoinToken, secure::kAgentJoinToken,
                                 secure::kGossipKey, secure::kManagementToken};
    std::unique_ptr<Holder> holder;
    while (env.Sleep(500ms).ok() && !context_.stop) {
      WipeOutdatedServers(site);
      const JoinToken now = site.latest();
      // An agent that has not joined yet would need the next join token.
      const auto has_joined = [](const Member* each) { return each->tls->rpc().has_certificate; };
      if (!rotates_ || !absl::c_all_of(Deployed(site), has_joined) || !IsQuiet(env, site).ok())
        continue;
      if (AwaitsNewServer(site, now)) continue;
      if (holder != nullptr && holder->token.certificate != now.certificate) {
        ExpectRefused(holder->IsServed(), "CA", now, now.datacenter);
        ++refused_;
        holder.reset();
      }
      if (holder == nullptr) holder = std::make_unique<Holder>(env, now, now, site.servers);
      if (now.chain.size() == 8) break;  // the most that a node may miss
      const char* name = names[random_.Below(shares_management_ ? 4 : 5)];
      if (context_.stop) break;
      if (name == names[0] || name == names[1]) ExpectAgentsToMissCa();
      Call(env, site, "PUT", absl::StrCat("operator/credentials/rotate/", name)).IgnoreError();
    }
    site.done = true;
  }

  void ExpectRefused(bool accepted, const char* what, const JoinToken& of, const std::string& by) {
    if (!accepted) return;
    context_.findings.Report(kRetiredOracle,
                             absl::StrCat(by, " accepts a retired ", what, " of ", of.datacenter));
  }

  absl::Status CheckMembers(const env::Env& env) {
    for (const Cluster& site : sites_) {
      if (!site.done)
        return absl::UnavailableError(absl::StrCat("no federation: ", joined_.message()));
      KONSUL_RETURN_IF_ERROR(IsQuiet(env, site));
      // An agent refuses this until it has learned that the rotation is over.
      KONSUL_RETURN_IF_ERROR(Call(env, site, "GET", "operator/keyring").status());
      for (const Member* each : Deployed(site)) {
        const Member& node = *each;
        KONSUL_ASSIGN_OR_RETURN(const auto list,
                                Call(env, site, "GET", "agent/members", "", &node));
        const auto alive = [](JsonView member) { return member["Status"].Count() == 1; };
        if (absl::c_count_if(JsonView(list).List(), alive) < std::ssize(Deployed(site)) ||
            (node.has_epoch && node.epoch != site.latest().epoch)) {
          return absl::UnavailableError(
              absl::StrCat(node.name, " misses members or credentials, at epoch ", node.epoch));
        }
        for (const Cluster& other : sites_) {
          const std::string target = "acl/token/self?consistent&dc=" + other.latest().datacenter;
          KONSUL_RETURN_IF_ERROR(
              Call(env, site, "GET", target, "", &node, &sites_[0].latest().management).status());
        }
      }
    }
    return absl::OkStatus();
  }

  static bool Gossips(const env::Env& env, const Member& node, const std::string& key) {
    auto stream = env.network.Dial({node.http.host, 8301}, env.After(2s));
    if (!stream.ok()) return false;
    gossip::Keyring keyring({key}, env.random);
    gossip::Link link(*std::move(stream), keyring, env.After(2s));
    if (!link.Send(gossip::KeyRequest()).ok()) return false;
    // A response under another key also shows that the request was read.
    const absl::Status status = link.Receive().status();
    return status.ok() || absl::StrContains(status.message(), "that this node does not have");
  }

  void CheckRetiredEverywhere(const env::Env& env, const Cluster& site) {
    fiber::Group probes(env.scheduler);
    for (size_t i = 1; i < site.history.size(); ++i) {
      probes.Spawn("probe", [&, i] {
        const JoinToken &old = site.history[i - 1], &next = site.history[i];
        for (const Member& node : site.members) {
          if (old.gossip_key == next.gossip_key) break;
          ExpectRefused(Gossips(env, node, old.gossip_key), "gossip key", old, node.name);
        }
        for (const Cluster& at : sites_) {
          const std::string& name = at.latest().datacenter;
          for (const auto secret : {&JoinToken::secret, &JoinToken::management}) {
            if (old.*secret == next.*secret) continue;
            const Member& node = AnyOf(at);
            const auto self =
                Call(env, at, "GET", "acl/token/self?consistent", "", &node, &(old.*secret));
            ExpectRefused(self.ok(),
                          secret == &JoinToken::secret ? "join token" : "management token", old,
                          node.name);
          }
          if (old.certificate == next.certificate) continue;
          ExpectRefused(Holder(env, old, at.latest(), at.servers).IsServed(), "CA", old, name);
        }
      });
    }
    probes.Join();
  }

  // A token admits one datacenter, until that is removed.
  absl::Status CheckFederationToken(const env::Env& env) {
    const Cluster& site = sites_.front();
    KONSUL_ASSIGN_OR_RETURN(const auto text,
                            CallWithRetry(env, site, "PUT", "operator/federation/token"));
    KONSUL_ASSIGN_OR_RETURN(const JoinToken token,
                            JoinToken::Parse(JsonView(text)["Token"].Text()));
    Holder guest(env, NewCluster("guest"), site.latest(), site.servers);
    const auto options = std::make_unique<node::Options>();
    options->name = "guest";
    options->node_tls = &guest.tls;
    const auto redeem = [&](const std::string& name) {
      const acl::Site self{.name = name, .cluster = name, .roots = {guest.token.certificate}};
      const std::string body = record::Encode(secure::Directory{{self}, token.secret});
      const auto response = node::CourierOf(env, *options)
                                .send(token, http::Request::Make("PUT", secure::kRedeemPath, body));
      return response.ok() && response->status == 200;
    };
    for (int i = 0; i < 3 && !redeem("guest"); ++i) KONSUL_RETURN_IF_ERROR(env.Sleep(1s));
    if (!guest.IsServed() || !Gossips(env, *Deployed(site)[0], site.latest().gossip_key)) {
      return absl::UnavailableError("a valid credential is refused");
    }
    ExpectRefused(redeem("second"), "federation token", token, token.datacenter);
    KONSUL_RETURN_IF_ERROR(
        CallWithRetry(env, site, "DELETE", "operator/federation/datacenter/guest").status());
    KONSUL_RETURN_IF_ERROR(env.Sleep(3s));
    ExpectRefused(guest.IsServed() || redeem("guest"), "CA", guest.token, token.datacenter);
    return absl::OkStatus();
  }

  Context& context_;
  env::Random random_;
  Duration grace_{};
  std::deque<Cluster> sites_;
  absl::Status joined_;
  bool shares_management_ = false;  // with another workload, so it stays
  bool rotates_ = false;
  uint64_t refused_ = 0;
};

}  // namespace

WorkloadType Rotations() {
  return {.name = "rotation",
          .usual = 1,
          .disturbs = kOpenGossip,
          .level = state::kLevelZones,
          .settings = {{"rotations", chaos::Setting::Kind::kFlag}},
          .invariants = {{kRetiredOracle, true}, {kLockoutOracle, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("rotations") == 0) return nullptr;
            return std::make_unique<RotationWorkload>(context);
          }};
}

}  // namespace konsul::workloads
