// `konsulctl discover`: registers the members of a replica set or broker cluster.
#include <boost/json.hpp>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/outside.h"
#include "cmd/konsulctl/snapshot_text.h"
#include "cmd/konsulctl/sync/members.h"
#include "cmd/konsulctl/sync/reconcile.h"
#include "cmd/konsulctl/sync/sync.h"
#include "core/agent/check_options.h"
#include "core/agent/definition.h"
#include "core/agent/native.h"
#include "core/agent/protocols/connection.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace sync {
namespace {

namespace json = boost::json;
using protocols::Description;
using record::JsonView;

constexpr Duration kMemberTimeout = 10s;
constexpr size_t kListBytesMax = 32 << 20;

// The monitoring ports of the other members are assumed to be the same.
Description DescribeNats(JsonView reply, uint16_t port) {
  Description server = {.id = reply["server_id"].Text()};
  std::set<std::string> others;
  for (const JsonView route : reply["routes"].List()) {
    server.peers.push_back({route["ip"].Text(), port});
    others.insert(route["remote_id"].Text());
  }
  server.running += others.size();
  return server;
}

Description DescribeRabbitMq(JsonView reply, uint16_t port) {
  Description server;
  for (const JsonView node : reply.List()) {
    const std::string name = node["name"].Text();
    server.peers.push_back({name.substr(name.find('@') + 1), port});
  }
  return server;
}

// A certificate often has only the name.
Description DescribeElasticsearch(JsonView reply, bool use_tls) {
  Description server;
  for (const auto& [id, node] : reply["nodes"].Members()) {
    const std::string address = node["http"]["publish_address"].Text();  // [NAME/]IP:PORT
    const size_t slash = address.find('/');
    absl::StatusOr<env::Endpoint> peer = env::Endpoint::Parse(address.substr(slash + 1));
    if (!peer.ok()) continue;
    if (use_tls && slash != std::string::npos && slash > 0) peer->host = address.substr(0, slash);
    server.peers.push_back(*peer);
  }
  return server;
}

// As the agents' checks do: with the same TLS settings, and without a proxy.
absl::StatusOr<http::Response> Get(const cloud::Web& web, const agent::CheckDefinition& check,
                                   const env::Endpoint& server, const http::Request& request) {
  const env::Env& env = web.env;
  const auto with_tls = agent::TargetOf(check, server, "", &web.tls).tls;
  const std::unique_ptr<env::Network> secure = with_tls ? with_tls(env.network) : nullptr;
  http::Client client({env.clock, secure ? *secure : env.network, env.disk, env.random, env.secrets,
                       env.scheduler, env.logger},
                      server, {.limits = {.body_bytes_max = kListBytesMax}});
  return client.Do(request, env.After(kMemberTimeout));
}

absl::StatusOr<Description> DescribeByHttp(const cloud::Web& web,
                                           const agent::CheckDefinition& check,
                                           const env::Endpoint& server,
                                           const std::string& password) {
  const absl::string_view type = check.Type();
  http::Request request;
  if (!check.username.empty()) {
    request.headers.Set("Authorization",
                        "Basic " + absl::Base64Escape(check.username + ":" + password));
  }
  request.target = type == "nats" ? "/routez" : type == "rabbitmq" ? "/api/nodes" : "/_nodes/http";
  KONSUL_ASSIGN_OR_RETURN(const http::Response response, Get(web, check, server, request));
  if (response.status != 200) {
    return absl::Status(response.status >= 500 ? absl::StatusCode::kUnavailable
                                               : absl::StatusCode::kFailedPrecondition,
                        absl::StrCat(request.target, " returned ", response.status, ": ",
                                     response.body.substr(0, 300)));
  }
  KONSUL_ASSIGN_OR_RETURN(const json::value value, record::ParseJson(response.body));
  const JsonView reply(value);
  if (type == "nats" && reply["server_id"]) return DescribeNats(reply, server.port);
  if (type == "rabbitmq" && value.is_array()) return DescribeRabbitMq(reply, server.port);
  if (type == "elasticsearch" && reply["nodes"]) return DescribeElasticsearch(reply, check.use_tls);
  return absl::FailedPreconditionError(request.target + " returned no list of members");
}

absl::StatusOr<Description> Describe(const cloud::Web& web, const agent::CheckDefinition& check,
                                     const protocols::Scope& scope, const env::Endpoint& server,
                                     const std::string& password) {
  if (!check.System()->protocol) return DescribeByHttp(web, check, server, password);
  const Instant deadline = web.env.After(kMemberTimeout);
  KONSUL_ASSIGN_OR_RETURN(
      const auto connection,
      protocols::Connection::Open(web.env, web.env.network,
                                  agent::TargetOf(check, server, password, &web.tls), deadline));
  return connection->Describe(scope, deadline);
}

// The Definition of the members' checks, for the address in the URL.
absl::StatusOr<json::object> DefinitionOf(const flags::Parsed& parsed) {
  std::map<absl::string_view, std::string> members;
  for (const agent::NativeSystem& each : agent::NativeSystems())
    members.emplace(each.type, each.member);
  members["postgres"] = members.at("postgresql");
  const std::pair<std::string, std::string> url =
      absl::StrSplit(parsed.positional[0], absl::MaxSplits("://", 1));
  if (!members.contains(url.first) || url.second.empty()) {
    return absl::InvalidArgumentError(
        "URL must be SYSTEM://HOST[:PORT] with postgresql, mysql, mariadb, redis, mongodb, kafka, "
        "elasticsearch, rabbitmq or nats");
  }
  json::object check = {{members.at(url.first), std::string(absl::StripSuffix(url.second, "/"))},
                        {"Interval", parsed.Get("check-interval", "5s")}};
  for (const auto& [flag, member] :
       {std::pair("username", "Username"), std::pair("password-file", "PasswordFile"),
        std::pair("database", "Database"), std::pair("sasl-mechanism", "SASLMechanism"),
        std::pair("max-lag", "MaxLag"), std::pair("source-server-name", "TLSServerName")}) {
    if (parsed.Has(flag)) check[member] = parsed.Get(flag);
  }
  if (parsed.GetBool("use-tls")) check["UseTLS"] = true;
  if (parsed.GetBool("tls-skip-verify")) check["TLSSkipVerify"] = true;
  if (parsed.GetBool("all-shards") && url.first != "redis")
    return absl::InvalidArgumentError("-all-shards is for Redis Cluster");
  return check;
}

absl::StatusOr<Outcome> RunDiscover(Api& api, client::Host& host, const flags::Parsed& parsed) {
  const std::string service = parsed.Get("service");
  if (service.empty()) return absl::InvalidArgumentError("-service is required");
  KONSUL_ASSIGN_OR_RETURN(json::object definition, DefinitionOf(parsed));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t port, CountOf(parsed, "port", 0, UINT16_MAX));
  json::object named = definition;
  named["Name"] = service;
  KONSUL_ASSIGN_OR_RETURN(const agent::CheckDefinition check, agent::ReadCheck(serialize(named)));
  KONSUL_ASSIGN_OR_RETURN(const auto outside,
                          Outside::Open(api.env(), parsed.Get("source-ca-file")));
  const protocols::Scope scope = {.group = service, .all_shards = parsed.GetBool("all-shards")};
  const std::string member(check.System()->member);
  const auto list = [&](Round& round) -> absl::StatusOr<Instances> {
    KONSUL_ASSIGN_OR_RETURN(const std::string password, agent::ReadPassword(ReadFile, check));
    KONSUL_ASSIGN_OR_RETURN(const json::array checks, ReadOwned(round, "/v1/health/state/any"));
    std::set<env::Endpoint> known;
    for (const json::value& each : checks) {
      const auto address = env::Endpoint::Parse(JsonView(each)["Definition"][member].Text());
      if (address.ok()) known.insert(*address);
    }
    KONSUL_ASSIGN_OR_RETURN(const Members members,
                            FindMembers(*check.NativeEndpoint(), known, parsed.GetBool("prune"),
                                        [&](const env::Endpoint& server) {
                                          return Describe(outside->web, check, scope, server,
                                                          password);
                                        }));
    for (const std::string& warning : members.warnings) round.Warn(warning);
    round.incomplete = members.incomplete;
    Instances instances;
    for (const env::Endpoint& each : members.addresses) {
      definition[member] = each.ToString();
      instances.push_back(
          {.id = each.ToString(), .service = service, .address = each, .check = definition});
      if (port != 0) instances.back().address.port = static_cast<uint16_t>(port);
    }
    return instances;
  };
  return Import(api, host, parsed, check.Type(), parsed.Get("service-prefix") + service, list);
}

}  // namespace
}  // namespace sync

Command DiscoverCommand() {
  using flags::Kind;
  return {
      "discover",
      "URL",
      "Register all members of a database or broker cluster from one address.\n\n"
      "URL is SYSTEM://HOST[:PORT]. Each member gets a check, which agents with\n"
      "external_checks run.",
      sync::WithImportFlags(
          {{"service", Kind::kString, "NAME", "Service name. Required."},
           {"port", Kind::kString, "PORT", "Port to register. Default: the one that is checked."},
           {"username", Kind::kString, "NAME", "User to log in as."},
           {"password-file", Kind::kString, "FILE",
            "File with the password, at the same path here and on the agents."},
           {"database", Kind::kString, "NAME", "Database, for PostgreSQL and MongoDB."},
           {"sasl-mechanism", Kind::kString, "NAME", "For Kafka. Default: PLAIN."},
           {"use-tls", Kind::kBool, "", "Connect to the members with TLS."},
           {"tls-skip-verify", Kind::kBool, "", "Accept any certificate of a member."},
           {"source-server-name", Kind::kString, "NAME",
            "The name in all members' certificates. Default: each one's address."},
           {"all-shards", Kind::kBool, "", "Register every shard of a Redis Cluster."},
           {"max-lag", Kind::kString, "DURATION", "A replica with more lag is critical."},
           {"check-interval", Kind::kString, "DURATION", "Interval of the checks. Default: 5s."},
           {"prune", Kind::kBool, "", "Remove members that are down, unless another lists them."}}),
      1,
      1,
      sync::RunDiscover};
}

}  // namespace konsul::ctl
