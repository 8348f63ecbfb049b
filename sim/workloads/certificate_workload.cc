// TLS on every RPC connection, with certificates that last only seconds. Servers get new ones from
// an operator who is sometimes late; agents renew theirs by auto_encrypt. In the end every agent
// must be able to connect again. With `autoConfig`, agents join by a JWT, and invalid ones must be
// refused.
#include <boost/json.hpp>
#include <functional>
#include <list>
#include <map>
#include <memory>

#include "absl/strings/escaping.h"
#include "cmd/node/auto_config.h"
#include "cmd/node/node.h"
#include "core/acl/enrollment.h"
#include "core/base/status.h"
#include "net/http/client.h"
#include "sim/tls.h"
#include "sim/workloads/auto_config.h"
#include "sim/workloads/context.h"
#include "sim/workloads/signed_claims.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr char kAuthority[] = "operator's CA";
constexpr Duration kLifetime = 12s, kRotation = 5s;
constexpr Duration kReconnect = 60s;

// Of kSignedClaims. The first fails the assertion, and the later ones have other faults.
constexpr size_t kValidIntro = 1;

std::string IntroToken(size_t index) {
  const SignedClaims& jwt = kSignedClaims[index];
  return absl::StrCat(absl::WebSafeBase64Escape(jwt.header), ".",
                      absl::WebSafeBase64Escape(jwt.payload), ".", jwt.signature);
}

std::string IntroAuthorizer() {
  using boost::json::array;
  return serialize(boost::json::object{{"JWTValidationPubKeys", array{kRsaPublicKey, kEcPublicKey}},
                                       {"JWTSupportedAlgs", array{"RS256", "ES256"}},
                                       {"BoundAudiences", array{"konsul"}},
                                       {"ClaimMappings", {{"sub", "name"}}},
                                       {"claimassertions", array{R"(value.name == "db")"}}});
}

class CertificateWorkload final : public Workload {
 public:
  explicit CertificateWorkload(Context& context)
      : context_(context), host_(context.AddHost("certifier")) {}

  void ConfigureEverywhere(node::Options& options, bool server) override {
    server ? Secure(options) : Enroll(options);
  }

  void Secure(node::Options& options) {
    options.node_tls = &servers_.emplace_back(
        ClockOf(options), kAuthority,
        env::NodeTls::RpcPolicy{
            .verify_incoming = true, .verify_outgoing = true, .verify_server_hostname = true});
    options.signs_agents = !auto_config_;
    if (auto_config_) UseAutoConfig(options, true);
    on_host_[options.http.front().host] = &servers_.back();
    names_[&servers_.back()] = absl::StrCat("server.", options.datacenter, ".consul");
    if (options.datacenter == context_.experiment.datacenters[0].name)
      addresses_.push_back(options.server_address);
    options.certificate_lifetime = kLifetime;
    Renew(servers_.back());
  }

  void Enroll(node::Options& options) {
    options.node_tls = &agents_.emplace_back(
        ClockOf(options), kAuthority,
        env::NodeTls::RpcPolicy{.verify_outgoing = true, .verify_server_hostname = true});
    options.enrollment.emplace();
    names_[&agents_.back()] = absl::StrCat("server.", options.datacenter, ".consul");
    if (auto_config_) UseAutoConfig(options, false);
  }

  void Begin() override {
    host_.Start([this](env::Env env) {
      while (env.Sleep(kRotation).ok()) {
        for (sim::Tls& server : servers_) {
          if (!is_late_ || env.random.Chance(2, 3)) Renew(server);
        }
      }
    });
  }
  void BeginFaults() override { is_late_ = true; }
  void Healed(bool) override { is_late_ = false; }

  // An established connection outlasts its certificate, so each agent's is put to a test.
  void Settle() override {
    context_.Checks("certificate-renewal");
    context_.world().RunUntilTrue([&] { return context_.failed(); },
                                  kLifetime);  // all have expired once
    for (sim::Tls& agent : agents_) {
      context_.WhenAllIsWell(
          "an agent's certificate", kReconnect + 5s, [&](const env::Env& env) -> absl::Status {
            absl::Status status;
            for (const Instant end = env.After(kReconnect); env.clock.Now() < end;) {
              status = Connect(env, agent);
              if (status.ok()) return status;
              KONSUL_RETURN_IF_ERROR(env.Sleep(1s));
            }
            context_.findings.Report(
                "certificate-renewal",
                absl::StrCat("an agent has no valid certificate: ", status.message()));
            return absl::OkStatus();
          });
      if (context_.failed()) return;
    }
    if (!auto_config_) return;
    context_.WhenAllIsWell("intro tokens", kReconnect,
                           [&](const env::Env& env) { return CheckIntroTokens(env); });
  }

  void Summarize(Summary& out) const override {
    out.probes["certificates-rotated"] = rotated_;
    for (const sim::Tls& server : servers_)
      out.probes["certificates-rejected"] += server.rejected();
  }

 private:
  const env::Clock& ClockOf(const node::Options& options) const {
    for (const sim::HostId id : context_.world().host_ids()) {
      sim::Host& host = context_.world().host(id);
      if (host.ip() == options.http.front().host) return host.clock();
    }
    KONSUL_CHECK(false, "no host is named ", options.name);
  }

  void Renew(sim::Tls& server) {
    const WallTime expiry{sim::SimClock::kWallEpochNs + (context_.Now() + kLifetime).count()};
    server.UseCertificate({sim::Tls::Issue(kAuthority, {names_.at(&server)}, expiry)})
        .IgnoreError();
    ++rotated_;
  }

  // A deployed one: a server that was removed early never learned the agents' CA.
  sim::Tls& ServerFor(const sim::Tls& agent) {
    for (const Site& site : context_.sites) {
      for (const Site::Node& each : site.servers) {
        sim::Tls* server = on_host_.at(each.http.host);
        if (names_.at(server) == names_.at(&agent)) return *server;
      }
    }
    KONSUL_CHECK(false, "no server is named ", names_.at(&agent));
  }

  // A handshake between the agent and a server, over a connection of the auditor's own.
  absl::Status Connect(const env::Env& env, sim::Tls& agent) {
    KONSUL_ASSIGN_OR_RETURN(const auto listener, env.network.Listen({context_.auditor->ip(), 0}));
    KONSUL_ASSIGN_OR_RETURN(auto dialled, env.network.Dial(listener->local(), env.After(1s)));
    KONSUL_ASSIGN_OR_RETURN(auto accepted, listener->Accept(env.After(1s)));
    const auto client = agent.Connect(std::move(dialled), true, "");
    const auto server = ServerFor(agent).Accept(env::NodeTls::Port::kRpc, std::move(accepted));
    fiber::Group dials(env.scheduler);
    dials.Spawn("dial", [&] { client->Handshake(env.After(1s)).IgnoreError(); });
    KONSUL_RETURN_IF_ERROR(server->Handshake(env.After(1s)));
    return server->peer_names() ? absl::OkStatus() : absl::NotFoundError("it has none");
  }

  absl::Status CheckIntroTokens(const env::Env& env) {
    sim::Tls tls(env.clock, kAuthority, {.verify_outgoing = true});
    forward::ServerLink link(
        env,
        {.agent = {NodeId(1), "guest", context_.experiment.datacenters[0].name},
         .rpc = {.tls = &tls, .is_server = false}},
        [this] { return addresses_; });
    const auto ask = std::bind_front(&forward::ServerLink::AskAnonymously, &link);
    for (size_t i = 0; i < std::size(kSignedClaims);) {
      const absl::Status status =
          acl::RequestEnrollment(env, ask, {{"Node", "guest"}, {"JWT", IntroToken(i)}}, "")
              .status();
      if (!status.ok() && !absl::IsPermissionDenied(status)) {
        KONSUL_RETURN_IF_ERROR(env.Sleep(1s));
        continue;
      }
      if (status.ok() != (i == kValidIntro)) {
        context_.findings.Report("intro-token",
                                 absl::StrCat("JWT ", i, " got ", status.ToString()));
      }
      ++i;
    }
    return absl::OkStatus();
  }

  Context& context_;
  const bool auto_config_ = context_.experiment.Get("autoConfig") != 0;
  std::vector<env::Endpoint> addresses_;
  sim::Host& host_;
  std::list<sim::Tls> servers_, agents_;
  std::map<const sim::Tls*, std::string> names_;  // of each node's servers; never iterated
  std::map<std::string, sim::Tls*> on_host_;      // the server at each IP address
  bool is_late_ = false;
  uint64_t rotated_ = 0;
};

}  // namespace

void UseAutoConfig(node::Options& options, bool server) {
  options.settings.Set(server ? node::AutoConfig{.authorizer = IntroAuthorizer()}
                              : node::AutoConfig{true, IntroToken(kValidIntro)});
}

WorkloadType Certificates() {
  return {.name = "certificate",
          .usual = 1,
          .needs = kTrueClocks,
          .level = state::kLevelZones,
          .settings = {{"certificates", chaos::Setting::Kind::kFlag},
                       {"autoConfig", chaos::Setting::Kind::kFlag}},
          .invariants = {{"certificate-renewal", true}, {"intro-token", true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("certificates") + context.experiment.Get("autoConfig") == 0)
              return nullptr;
            if (context.experiment.Get("rotations") == 0)
              return std::make_unique<CertificateWorkload>(context);
            context.skipped["certificate"] = "rotations issues the certificates";
            return nullptr;
          }};
}

}  // namespace konsul::workloads
