#include "core/acl/enrollment.h"

#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/acl/auto_config.h"
#include "core/acl/builtin.h"
#include "core/acl/credentials.h"
#include "core/acl/endpoints.h"
#include "core/acl/provider.h"
#include "core/api/execute.h"
#include "core/api/reply.h"
#include "core/base/mutation.h"
#include "core/env/backoff.h"
#include "core/gossip/pool.h"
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
    KONSUL_ASSIGN_OR_RETURN(const Authority made, NewAuthority(node));
    KONSUL_RETURN_IF_ERROR(
        api::ExecuteAsServer(node, Store{Store::Mode::kIfMissing, {made}}).status());
    KONSUL_RETURN_IF_ERROR(Sync(node));
    KONSUL_ASSIGN_OR_RETURN(authority, FindAuthority(node));
  }
  if (!authority) return absl::UnavailableError("the CA for agents does not exist yet");
  KONSUL_RETURN_IF_ERROR(TrustAuthority(node));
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
  Token token = NewToken(NodeAccessor(name), node.ids.NewUuid(),
                         absl::StrCat("Agent token of node ", name), node.env.clock.WallNow());
  token.nodes = {{name, node.options.datacenter}};
  // Other datacenters may have a node of the same name.
  KONSUL_ASSIGN_OR_RETURN(const Credentials credentials, CredentialsOf(*node.store.Read()));
  // The join secret identifies a -secure cluster before it has stored its credentials.
  const bool secure = credentials.version > 0 || !node.options.acl.join_secret.empty();
  token.local = !IsPrimary(node) || secure || !Runtime::Of(node).options.authorizer.empty();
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

// Returns the node's own token if the caller has it or may get it; otherwise nothing.
absl::StatusOr<std::string> AdmitAgent(api::Call& call, const std::string& name,
                                       record::JsonView body) {
  api::Node& node = call.node;
  const Runtime::Options& options = Runtime::Of(node).options;
  const bool introduced = static_cast<bool>(body["JWT"]);
  if (introduced) {
    KONSUL_RETURN_IF_ERROR(
        VerifyIntroToken(node, body["JWT"].Text(), name, body["Segment"].Text()));
  }
  if (const auto& identity = call.caller.identity) {
    if (introduced || identity->accessor == kJoinAccessor) return NodeToken(node, name);
    KONSUL_RETURN_IF_ERROR(call.caller.Require(api::Resource::kNode, name, api::Access::kWrite));
    if (identity->accessor == NodeAccessor(name)) return call.caller.secret;
  } else if (!options.authorizer.empty()) {
    // Without ACLs, this lets the agent renew its certificate after the JWT has expired.
    KONSUL_ASSIGN_OR_RETURN(const Authority authority, FindOrCreateAuthority(node));
    std::string ticket = DerivedUuid(NodeAccessor(name) + authority.key);
    if (introduced || Sha256Of(ticket) == Sha256Of(api::TokenOf(call.request))) return ticket;
  }
  if (options.signs_agents) return "";
  return LoginDenied("this server does not have auto_encrypt.allow_tls");
}

// What an agent of a -secure cluster follows.
absl::StatusOr<boost::json::object> SharedCredentials(api::Call& call, bool is_member) {
  if (!is_member && !call.caller.Allows(api::Resource::kKeyring, "", api::Access::kRead))
    return boost::json::object{{"Refused", true}};
  KONSUL_ASSIGN_OR_RETURN(const Credentials all, CredentialsOf(*call.node.store.Read()));
  return boost::json::object{{"Epoch", all.epoch},
                             {"Rotating", !all.rotating.empty()},
                             {"CA", all.certificate},
                             {"Previous", all.previous},
                             {"Gossip", KeysToJson(all.gossip_keys)}};
}

api::Answer Enroll(api::Call& call) {
  api::Node& node = call.node;
  const Runtime::Options& options = Runtime::Of(node).options;
  if (!options.signs_agents && options.authorizer.empty()) {
    return absl::FailedPreconditionError(
        "this server does not have auto_encrypt.allow_tls or auto_config.authorization");
  }
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, ReadBody(call));
  std::string name, request;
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
  KONSUL_ASSIGN_OR_RETURN(const std::string token, AdmitAgent(call, name, record::JsonView(body)));
  const bool joins = call.caller.identity && call.caller.identity->accessor == kJoinAccessor;
  boost::json::object result = {{"Lifetime", subject.lifetime.count()},
                                {"Token", joins ? token : ""}};
  if (!options.authorizer.empty() && !token.empty())
    result["Configuration"] = AgentConfiguration(node, token);
  // Before the certificate, which must not be older than the epoch.
  if (!node.options.acl.join_secret.empty()) {
    KONSUL_ASSIGN_OR_RETURN(result["Credentials"], SharedCredentials(call, !token.empty()));
  }
  if (!request.empty() || !reader.IsThere("JWT")) {
    subject.name = absl::StrCat("client.", node.options.datacenter, ".", options.domain);
    subject.dns_names.insert(subject.dns_names.begin(), {subject.name, "localhost"});
    subject.ip_addresses.insert(subject.ip_addresses.begin(), {"127.0.0.1", "::1"});
    KONSUL_ASSIGN_OR_RETURN(const Authority authority, FindOrCreateAuthority(node));
    KONSUL_RETURN_IF_ERROR(node.env.scheduler.YieldInBackground());
    KONSUL_ASSIGN_OR_RETURN(
        const std::string certificate,
        options.tls->Sign({authority.certificate, authority.key}, request, subject));
    result["Certificate"] = certificate + authority.certificate;
  }
  return http::Response{.body = boost::json::serialize(result)};
}

// With the agent's token, and if that is refused, with what lets it join.
absl::StatusOr<boost::json::value> Authenticate(api::Node& node, const Enrollment& enrollment,
                                                const Ask& ask, boost::json::object body) {
  const auto send = [&](const std::string& token) {
    return RequestEnrollment(node.env, ask, body, token);
  };
  if (enrollment.introduce) {
    auto result = send(enrollment.own_token());
    if (!absl::IsPermissionDenied(result.status())) return result;
    KONSUL_ASSIGN_OR_RETURN(const boost::json::object intro, enrollment.introduce());
    body.insert(intro.begin(), intro.end());
    return send("");
  }
  const bool can_join = !enrollment.join_secret.empty();
  const bool joins = can_join && node.tokens.agent.empty();
  auto result = send(joins ? enrollment.join_secret : node.tokens.Or(node.tokens.agent));
  if (absl::IsPermissionDenied(result.status()) && can_join && !joins)
    result = send(enrollment.join_secret);
  if (!absl::IsPermissionDenied(result.status())) return result;
  return absl::UnavailableError(
      absl::StrCat(result.status().message(),
                   can_join ? "; the join token is revoked, incomplete or of another cluster"
                            : "; acl.tokens.agent needs node:write"));
}

// Returns the new certificate's lifetime.
absl::StatusOr<Duration> Renew(api::Node& node, const Enrollment& enrollment, const Ask& ask) {
  env::NodeTls& tls = *Runtime::Of(node).options.tls;
  KONSUL_ASSIGN_OR_RETURN(env::KeyPair pair, tls.CreateRequest());
  const boost::json::object body = {
      {"Node", node.options.name},
      {"CSR", pair.certificate},
      {"DNSNames", boost::json::value_from(enrollment.dns_names)},
      {"IPAddresses", boost::json::value_from(enrollment.ip_addresses)}};
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value result,
                          Authenticate(node, enrollment, ask, body));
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
  KONSUL_RETURN_IF_ERROR(enrollment.adopt(record::JsonView(result)));
  return lifetime;
}

}  // namespace

api::Endpoint EnrollEndpoint() {
  return {"PUT", kEnrollPath, "agentEnroll", "", api::kNodeWrite, &Enroll};
}

boost::json::array KeysToJson(const std::vector<std::string>& keys) {
  boost::json::array list;
  for (const std::string& key : keys) list.emplace_back(absl::Base64Escape(key));
  return list;
}

std::vector<std::string> KeysFromJson(record::JsonView list) {
  std::vector<std::string> keys;
  for (const std::string& text : list.Texts()) {
    if (auto key = gossip::ParseKey(text); key.ok()) keys.push_back(*std::move(key));
  }
  return keys;
}

absl::StatusOr<boost::json::value> RequestEnrollment(const env::Env& env, const Ask& ask,
                                                     const boost::json::object& body,
                                                     const std::string& token) {
  http::Request request = http::Request::Make("PUT", kEnrollPath, boost::json::serialize(body));
  if (!token.empty()) request.headers.Set("X-Consul-Token", token);
  const auto response = ask(request, kResponseBytesMax, env.After(kTimeout));
  if (absl::IsPermissionDenied(response.status()))
    return absl::UnavailableError(response.status().message());
  KONSUL_RETURN_IF_ERROR(response.status());
  if (response->status == 403) return absl::PermissionDeniedError(response->body);
  if (response->status != 200) return absl::UnavailableError(response->body);
  return record::ParseJson(response->body);
}

absl::StatusOr<Authority> NewAuthority(api::Node& node) {
  KONSUL_ASSIGN_OR_RETURN(
      env::KeyPair pair,
      Runtime::Of(node).options.tls->CreateAuthority(
          absl::StrCat("Konsul auto_encrypt CA ", node.ids.NewUuid()), kAuthorityLifetime));
  return Authority{{}, std::move(pair.certificate), std::move(pair.key)};
}

absl::Status TrustAuthority(api::Node& node) {
  KONSUL_ASSIGN_OR_RETURN(const auto authority, FindAuthority(node));
  if (!authority) return absl::NotFoundError("there is no CA for agents");
  return Runtime::Of(node).options.tls->TrustForAgents(authority->certificate +
                                                       authority->previous);
}

void FollowAuthority(api::Node& node) {
  while (!TrustAuthority(node).ok() && node.env.Sleep(100ms).ok()) {
  }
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
    if (now < renew_at && now < linked_at + kUnlinkedMax && !enrollment.is_outdated()) continue;
    const absl::StatusOr<Duration> lifetime = Renew(node, enrollment, ask);
    if (lifetime.ok()) {
      env.logger.Info("tls", "received a certificate from the servers");
      // Between half and three quarters of it, so that agents do not all come at once.
      renew_at = now + *lifetime / 2 +
                 Duration(random.Below(static_cast<uint64_t>(lifetime->count() / 4) + 1));
      linked_at = env.clock.Now();
      if (mutation::On(Mutation::kCertificateNotRenewed)) return;
    } else if (lifetime.status() != logged && !absl::IsCancelled(lifetime.status())) {
      env.logger.Warn("tls",
                      absl::StrCat(enrollment.introduce ? "auto_config" : "auto_encrypt",
                                   " cannot get a certificate yet"),
                      {{"error", lifetime.status().message()}});
    }
    logged = lifetime.status();
    if (lifetime.ok()) backoff = env::Backoff(1s, kRetryMax);
    pause = backoff.Next();
  } while (env.Sleep(pause).ok());
}

}  // namespace konsul::acl
