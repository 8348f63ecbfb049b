// `konsulctl discover`: registers the members of a replica set or broker cluster.
#include <boost/json.hpp>
#include <deque>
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
using record::JsonView;
using Endpoints = std::vector<env::Endpoint>;

constexpr size_t kMembersMax = 1024;
constexpr Duration kMemberTimeout = 10s;

// The members as they are known from round to round.
struct Crawler {
  // The monitoring ports of other members are assumed to be the same.
  absl::StatusOr<Endpoints> PeersByHttp(const env::Endpoint& server, const std::string& password) {
    const absl::string_view type = check.Type();
    http::Request request;
    if (!check.username.empty()) {
      request.headers.Set("Authorization",
                          "Basic " + absl::Base64Escape(check.username + ":" + password));
    }
    request.target = type == "nats"       ? "/routez"
                     : type == "rabbitmq" ? "/api/nodes"
                                          : "/_nodes/http";
    const std::string url = (check.use_tls ? "https://" : "http://") + server.ToString();
    const Instant deadline = web.env.After(kMemberTimeout);
    KONSUL_ASSIGN_OR_RETURN(const std::string body, web.Retry(url, deadline, [&] {
      return web.Send(url, request, deadline);
    }));
    KONSUL_ASSIGN_OR_RETURN(const json::value value, record::ParseJson(body));
    const JsonView reply(value);
    if (type == "nats"       ? !reply["server_id"]
        : type == "rabbitmq" ? !value.is_array()
                             : !reply["nodes"]) {
      return absl::UnavailableError(url + " returned no list of members");
    }
    Endpoints peers;
    for (const JsonView route : reply["routes"].List())
      peers.push_back({route["ip"].Text(), server.port});
    for (const JsonView node : reply.List()) {
      const std::string name = node["name"].Text();
      peers.push_back({name.substr(name.find('@') + 1), server.port});
    }
    for (const auto& [id, node] : reply["nodes"].Members()) {
      const std::string address = node["http"]["publish_address"].Text();  // [NAME/]IP:PORT
      const auto peer = env::Endpoint::Parse(address.substr(address.find('/') + 1));
      if (peer.ok()) peers.push_back(*peer);
    }
    return peers;
  }

  absl::StatusOr<Endpoints> PeersOf(const env::Endpoint& server, const std::string& password) {
    if (!check.System()->protocol) return PeersByHttp(server, password);
    const Instant deadline = web.env.After(kMemberTimeout);
    KONSUL_ASSIGN_OR_RETURN(
        const auto connection,
        protocols::Connection::Open(web.env, web.env.network,
                                    agent::TargetOf(check, server, password, &web.tls), deadline));
    return connection->ListPeers(deadline);
  }

  // The members are the addresses that reachable members list. The seed may be an alias of one of
  // them, so it counts only if there is no other member.
  absl::StatusOr<std::set<env::Endpoint>> Crawl(const Round& round, const std::string& password) {
    std::set<env::Endpoint> listed, seen(known.begin(), known.end()), alone;
    seen.insert(seed);
    std::deque<env::Endpoint> queue(seen.begin(), seen.end());
    absl::Status unreachable;
    for (; !queue.empty(); queue.pop_front()) {
      const absl::StatusOr<Endpoints> peers = PeersOf(queue.front(), password);
      const absl::Status status = Annotate(peers.status(), queue.front().ToString());
      if (!status.ok() && !absl::IsUnavailable(status) && !absl::IsDeadlineExceeded(status)) {
        return status;
      }
      unreachable.Update(status);
      if (!status.ok()) continue;
      if (peers->empty()) alone.insert(queue.front());
      for (const env::Endpoint& peer : *peers) {
        listed.insert(peer);
        if (seen.insert(peer).second) queue.push_back(peer);
      }
      if (seen.size() > kMembersMax) return absl::OutOfRangeError("more than 1,024 members");
    }
    // A promoted replica may have no peers yet.
    for (const env::Endpoint& each : alone) {
      if (known.contains(each) || (listed.empty() && known.empty())) listed.insert(each);
    }
    if (listed.empty())
      return unreachable.ok() ? absl::UnavailableError("no members") : unreachable;
    // The listing is partial while a member is down, so nothing is removed without -prune.
    if (!unreachable.ok()) round.Warn(unreachable.message());
    if (!unreachable.ok() && !round.parsed.GetBool("prune"))
      listed.insert(known.begin(), known.end());
    return listed;
  }

  const cloud::Web& web;
  const agent::CheckDefinition& check;
  const env::Endpoint seed;
  std::set<env::Endpoint> known = {};
};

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
        std::pair("max-lag", "MaxLag")}) {
    if (parsed.Has(flag)) check[member] = parsed.Get(flag);
  }
  if (parsed.GetBool("use-tls")) check["UseTLS"] = true;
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
  Crawler crawler = {outside->web, check, *check.NativeEndpoint()};
  const std::string member(check.System()->member);
  const auto list = [&](Round& round) -> absl::StatusOr<Instances> {
    KONSUL_ASSIGN_OR_RETURN(const std::string password, agent::ReadPassword(ReadFile, check));
    KONSUL_ASSIGN_OR_RETURN(const json::array checks, ReadOwned(round, "/v1/health/state/any"));
    crawler.known.clear();
    for (const json::value& each : checks) {
      const auto address = env::Endpoint::Parse(JsonView(each)["Definition"][member].Text());
      if (address.ok()) crawler.known.insert(*address);
    }
    KONSUL_ASSIGN_OR_RETURN(const std::set<env::Endpoint> members, crawler.Crawl(round, password));
    Instances instances;
    for (const env::Endpoint& each : members) {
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
           {"max-lag", Kind::kString, "DURATION", "A replica with more lag is critical."},
           {"check-interval", Kind::kString, "DURATION", "Interval of the checks. Default: 5s."},
           {"prune", Kind::kBool, "", "Also remove members while some are unreachable."}}),
      1,
      1,
      sync::RunDiscover};
}

}  // namespace konsul::ctl
