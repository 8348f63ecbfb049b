#include "core/query/failover.h"

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/api/reply.h"
#include "core/client/protocol.h"
#include "core/http/uri.h"
#include "core/peering/imports.h"
#include "core/record/codec.h"

namespace konsul::query {
namespace {

// A datacenter whose link has just gone silent must leave time for the next one.
constexpr Duration kTargetTimeout = 2s;

}  // namespace

bool IsLostPeer(const api::Node& node, const std::string& peer) {
  return !peer.empty() && peering::IsLost(*node.root.store.Read(), peer, node.env.clock.WallNow());
}

std::vector<Attempt> TargetsOf(const ServiceQuery& query, const api::Node& node) {
  const Failover& failover = query.failover;
  if (failover == Failover()) return {};
  std::vector<std::string> known;
  if (node.datacenters != nullptr) known = node.datacenters->Others();
  std::vector<Attempt> targets;
  const auto add = [&](const std::string& datacenter, const std::string& service) {
    Attempt each = {absl::AsciiStrToLower(datacenter), service.empty() ? query.service : service};
    if (each.datacenter == node.options.datacenter) each.datacenter.clear();
    const bool is_other = each.datacenter.empty()
                              ? each.service != query.service || !query.peer.empty()
                              : absl::c_linear_search(known, each.datacenter);
    if (is_other && !absl::c_linear_search(targets, each)) targets.push_back(std::move(each));
  };
  for (size_t i = 0; i < std::min<uint64_t>(failover.nearest, known.size()); ++i) add(known[i], "");
  for (const std::string& datacenter : failover.datacenters) add(datacenter, "");
  for (const Failover::Target& target : failover.targets) {
    if (target.peer.empty() || !target.datacenter.empty()) {
      add(target.datacenter, target.service);
    } else {
      targets.push_back(
          {"", target.service.empty() ? query.service : target.service, false, target.peer});
    }
  }
  // The instances of a lost peer may all be gone, so they are used only if nothing else is found.
  const auto is_reachable = [&](const Attempt& each) { return !IsLostPeer(node, each.peer); };
  if (IsLostPeer(node, query.peer))
    targets.insert(targets.begin(), {"", query.service, false, query.peer});
  std::ranges::stable_partition(targets, is_reachable);
  if (failover.critical_as_last_resort) targets.push_back({"", query.service, true, query.peer});
  return targets;
}

http::Response FailOver(const api::Call& call, const PreparedQuery& query,
                        const std::vector<Attempt>& targets, http::Response empty,
                        RunHere run_here) {
  std::vector<http::QueryParameter> parameters = call.request.query;
  std::erase_if(parameters, [](const auto& each) {
    return each.key == "dc" || each.key == "token" || each.key == "near" || each.key == "ns" ||
           each.key == "failovers" || each.key == kRemoteCursor;
  });
  const auto cursor = call.request.Query(subscription::kParameter);
  if (cursor && subscription::IsPossible(call.request)) {
    parameters.push_back({kRemoteCursor, std::string(*cursor)});
  }
  if (call.node.scope != 0 || call.request.HasQuery("ns"))
    parameters.push_back({"ns", call.node.name_space});
  parameters.push_back({"failovers", ""});
  const std::string& token = query.token.empty() ? call.caller.secret : query.token;
  size_t counted = 0;  // the failovers that `empty` says
  for (size_t i = 1; i <= targets.size(); ++i) {
    const Attempt& target = targets[i - 1];
    PreparedQuery next = query;
    next.service.service = target.service;
    next.service.peer = target.peer;
    next.service.any_health = target.any_health;
    if (target.datacenter.empty()) {
      absl::StatusOr<Result> local = run_here(std::move(next), i);
      if (!local.ok()) return api::ErrorReply(local.status());
      if (local->found) return std::move(local->response);
      continue;
    }
    // Coordinates mean nothing in another datacenter.
    next.service.near.clear();
    next.token.clear();
    parameters.back().value = absl::StrCat(i);
    http::Request request = http::Request::Make("POST", http::BuildTarget(kRemotePath, parameters),
                                                record::Encode(next));
    const std::string portable = call.node.root.replication->PortableToken(token);
    if (!portable.empty()) request.headers.Set("X-Consul-Token", portable);
    auto remote = call.node.datacenters->Ask(target.datacenter, request, kResultBytesMax,
                                             call.node.env.After(kTargetTimeout));
    if (!remote.ok() || remote->status != 200) {
      call.node.env.logger.Debug(
          "query", "failover skips a datacenter",
          {{"datacenter", target.datacenter},
           {"error", remote.ok() ? remote->body : remote.status().message()}});
      continue;
    }
    empty = http::Response::Json(200, std::move(remote->body));
    empty.headers.Set(api::kDatacenterHeader, target.datacenter);
    for (const char* name : {subscription::kCursorHeader, subscription::kDeltaHeader}) {
      if (const auto value = remote->headers.Get(name)) empty.headers.Set(name, *value);
    }
    if (remote->headers.Get(kFoundHeader) == "true") return empty;
    counted = i;
  }
  for (const char* key : {"\"Failovers\":", "\"Failovers\": "}) {
    absl::StrReplaceAll({{absl::StrCat(key, counted, ","), absl::StrCat(key, targets.size(), ",")}},
                        &empty.body);
  }
  return empty;
}

}  // namespace konsul::query
