#include "core/acl/enrollment.h"

#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/acl/builtin.h"
#include "core/acl/endpoints.h"
#include "core/api/execute.h"
#include "core/api/reply.h"
#include "core/base/mutation.h"
#include "core/env/backoff.h"
#include "core/record/json_reader.h"

namespace konsul::acl {
namespace {

constexpr size_t kNamesMax = 64, kResponseBytesMax = 64 << 10;
constexpr Duration kAuthorityLifetime = 24h * 365 * 10;
constexpr Duration kTimeout = 10s, kRetryMax = 5s;
// Without a connection for this long, the servers may have another CA.
constexpr Duration kUnlinkedMax = 15s;

absl::StatusOr<std::optional<Authority>> FindAuthority(api::Node& node) {
  return state::FindRow<Authority>(*node.store.Read(), Authority().Key());
}

absl::Status Sync(api::Node& node) {
  return node.consensus.ReadBarrier(server::Consistency::kDefault, node.ReadDeadline()).status();
}

absl::StatusOr<Authority> FindOrCreateAuthority(api::Node& node) {
  KONSUL_ASSIGN_OR_RETURN(auto authority, FindAuthority(node));
  if (!authority) {
    KONSUL_ASSIGN_OR_RETURN(
        env::KeyPair pair,
        Runtime::Of(node).options.tls->CreateAuthority(
            absl::StrCat("Konsul auto_encrypt CA ", node.ids.NewUuid()), kAuthorityLifetime));
    Authority made;
    made.certificate = std::move(pair.certificate);
    made.key = std::move(pair.key);
    KONSUL_RETURN_IF_ERROR(
        api::ExecuteAsServer(node, Store{Store::Mode::kIfMissing, {made}}).status());
    KONSUL_RETURN_IF_ERROR(Sync(node));
    KONSUL_ASSIGN_OR_RETURN(authority, FindAuthority(node));
  }
  if (!authority) return absl::UnavailableError("the CA for agents does not exist yet");
  KONSUL_RETURN_IF_ERROR(Runtime::Of(node).options.tls->TrustForAgents(authority->certificate));
  return *std::move(authority);
}

// The same token each time, so that an agent which lost its disk can join again.
absl::StatusOr<std::string> NodeToken(api::Node& node, const std::string& name) {
  KONSUL_ASSIGN_OR_RETURN(const server::Membership servers,
                          node.cluster.Members(true, node.ReadDeadline()));
  if (absl::c_any_of(servers.peers, [&](const server::Peer& peer) {
        return absl::EqualsIgnoreCase(peer.member.name, name);
      })) {
    return absl::FailedPreconditionError("a server has this node name: choose another -node");
  }
  Token token =
      NewToken(DerivedUuid(absl::StrCat("node ", absl::AsciiStrToLower(name))), node.ids.NewUuid(),
               absl::StrCat("Agent token of node ", name), node.env.clock.WallNow());
  token.nodes = {{name, node.options.datacenter}};
  token.local = !IsPrimary(node);
  KONSUL_RETURN_IF_ERROR(token.Validate());
  SetHash(token);
  KONSUL_RETURN_IF_ERROR(
      api::ExecuteAsServer(node, Store{Store::Mode::kIfMissing, {token}}).status());
  KONSUL_RETURN_IF_ERROR(Sync(node));
  KONSUL_ASSIGN_OR_RETURN(const auto stored, state::FindRow<Token>(*node.store.Read(), token.id));
  if (!stored) return absl::UnavailableError("the node's token was deleted meanwhile");
  return stored->secret;
}

absl::Status CheckAgentName(absl::string_view name, absl::string_view domain) {
  const std::string lower = absl::AsciiStrToLower(absl::StripSuffix(name, "."));
  absl::string_view rest = lower;
  const bool may_be_server =
      absl::ConsumePrefix(&rest, "*.") || absl::ConsumePrefix(&rest, "server.");
  const bool is_host = !rest.empty() && name.size() <= 253 && absl::c_all_of(rest, [](char c) {
    return absl::ascii_isalnum(c) || c == '.' || c == '-' || c == '_';
  });
  const bool is_server = may_be_server && absl::ConsumeSuffix(&rest, absl::StrCat(".", domain)) &&
                         !absl::StrContains(rest, '.');
  if (is_host && !is_server) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat(
      "auto_encrypt.dns_san: \"", absl::CEscape(name.substr(0, 253)), "\" ",
      is_host ? absl::StrCat("matches server.DATACENTER.", domain) : "is not a host name",
      "; remove it"));
}

api::Answer Enroll(api::Call& call) {
  api::Node& node = call.node;
  const Runtime::Options& options = Runtime::Of(node).options;
  if (!options.signs_agents)
    return absl::FailedPreconditionError("this server does not have auto_encrypt.allow_tls");
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, ReadBody(call));
  std::string name, request, token;
  env::Subject subject{.lifetime = options.certificate_lifetime};
  record::JsonReader reader(body);
  reader.Read("Node", name);
  reader.Read("CSR", request);
  reader.Read("DNSNames", subject.dns_names);
  reader.Read("IPAddresses", subject.ip_addresses);
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (name.empty() || subject.dns_names.size() + subject.ip_addresses.size() > kNamesMax) {
    return absl::InvalidArgumentError(
        absl::StrCat("auto_encrypt needs a node name, and signs at most ", kNamesMax,
                     " host names and addresses"));
  }
  for (const std::string& each : subject.dns_names) {
    KONSUL_RETURN_IF_ERROR(CheckAgentName(each, options.domain));
  }
  if (call.caller.identity != nullptr && call.caller.identity->accessor == kJoinAccessor) {
    KONSUL_ASSIGN_OR_RETURN(token, NodeToken(node, name));
  } else {
    KONSUL_RETURN_IF_ERROR(call.caller.Require(api::Resource::kNode, name, api::Access::kWrite));
  }
  subject.name = absl::StrCat("client.", node.options.datacenter, ".", options.domain);
  subject.dns_names.insert(subject.dns_names.begin(), {subject.name, "localhost"});
  subject.ip_addresses.insert(subject.ip_addresses.begin(), {"127.0.0.1", "::1"});
  KONSUL_ASSIGN_OR_RETURN(const Authority authority, FindOrCreateAuthority(node));
  KONSUL_RETURN_IF_ERROR(node.env.scheduler.YieldInBackground());
  KONSUL_ASSIGN_OR_RETURN(
      const std::string certificate,
      options.tls->Sign({authority.certificate, authority.key}, request, subject));
  return api::JsonReply(call.request, [&](record::JsonWriter& json) {
    json.BeginObject();
    json.Add("Certificate", certificate + authority.certificate);
    json.Add("Lifetime", static_cast<uint64_t>(subject.lifetime.count()));
    json.Add("Token", token);
    json.EndObject();
  });
}

// Returns the new certificate's lifetime.
absl::StatusOr<Duration> Renew(api::Node& node, const Enrollment& enrollment, const Ask& ask) {
  env::NodeTls& tls = *Runtime::Of(node).options.tls;
  KONSUL_ASSIGN_OR_RETURN(env::KeyPair pair, tls.CreateRequest());
  const std::string body = boost::json::serialize(
      boost::json::object{{"Node", node.options.name},
                          {"CSR", pair.certificate},
                          {"DNSNames", boost::json::value_from(enrollment.dns_names)},
                          {"IPAddresses", boost::json::value_from(enrollment.ip_addresses)}});
  const auto send = [&](const std::string& token) {
    http::Request request = http::Request::Make("PUT", kEnrollPath, body);
    if (!token.empty()) request.headers.Set("X-Consul-Token", token);
    return ask(request, kResponseBytesMax, node.env.After(kTimeout));
  };
  const bool can_join = !enrollment.join_secret.empty();
  const bool joins = can_join && node.tokens.agent.empty();
  KONSUL_ASSIGN_OR_RETURN(http::Response response,
                          send(joins ? enrollment.join_secret : node.tokens.Or(node.tokens.agent)));
  if (response.status == 403 && can_join && !joins) {
    KONSUL_ASSIGN_OR_RETURN(response, send(enrollment.join_secret));
  }
  if (response.status == 403) {
    absl::StrAppend(&response.body, can_join ? "; the join token is revoked or of another cluster"
                                             : "; acl.tokens.agent needs node:write");
  }
  if (response.status != 200) return absl::UnavailableError(response.body);
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value result, record::ParseJson(response.body));
  std::string token;
  Duration lifetime{};
  record::JsonReader reader(result);
  reader.Read("Certificate", pair.certificate);
  reader.Read("Lifetime", lifetime);
  reader.Read("Token", token);
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (!token.empty())
    KONSUL_RETURN_IF_ERROR(Runtime::Of(node).SetToken(&api::AgentTokens::agent, token));
  KONSUL_RETURN_IF_ERROR(tls.UseCertificate(pair));
  return lifetime;
}

}  // namespace

api::Endpoint EnrollEndpoint() {
  return {"PUT", kEnrollPath, "agentEnroll", "", api::kNodeWrite, &Enroll};
}

void FollowAuthority(api::Node& node) {
  do {
    const auto authority = FindAuthority(node);
    if (authority.ok() && *authority &&
        Runtime::Of(node).options.tls->TrustForAgents((*authority)->certificate).ok())
      return;
  } while (node.env.Sleep(100ms).ok());
}

void KeepEnrolled(api::Node& node, const Enrollment& enrollment, const Ask& ask,
                  const std::function<bool()>& linked) {
  const env::Env& env = node.env;
  env::Random random = env.random.Fork("enrollment");
  Instant renew_at = Instant::Past(), linked_at = env.clock.Now();
  env::Backoff backoff(200ms, kRetryMax);
  Duration pause{};
  absl::Status logged;
  do {
    const Instant now = env.clock.Now();
    if (linked()) linked_at = now;
    if (now < renew_at && now < linked_at + kUnlinkedMax) continue;
    const absl::StatusOr<Duration> lifetime = Renew(node, enrollment, ask);
    if (lifetime.ok()) {
      env.logger.Info("tls", "received a certificate from the servers");
      // Between half and three quarters of it, so that agents do not all come at once.
      renew_at = now + *lifetime / 2 +
                 Duration(random.Below(static_cast<uint64_t>(lifetime->count() / 4) + 1));
      linked_at = env.clock.Now();
      if (mutation::On(Mutation::kCertificateNotRenewed)) return;
    } else if (lifetime.status() != logged && !absl::IsCancelled(lifetime.status())) {
      env.logger.Warn("tls", "auto_encrypt cannot get a certificate yet",
                      {{"error", lifetime.status().message()}});
    }
    logged = lifetime.status();
    if (lifetime.ok()) backoff = env::Backoff(1s, kRetryMax);
    pause = backoff.Next();
  } while (env.Sleep(pause).ok());
}

}  // namespace konsul::acl
