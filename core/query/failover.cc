#include "core/query/failover.h"

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/client/protocol.h"
#include "core/http/uri.h"
#include "core/record/codec.h"

namespace konsul::query {
namespace {

// A datacenter whose link has just gone silent must leave time for the next one.
constexpr Duration kTargetTimeout = 2s;

}  // namespace

std::vector<std::string> TargetsOf(const Failover& failover, const api::Datacenters* datacenters) {
  if (datacenters == nullptr || failover == Failover()) return {};
  const std::vector<std::string> known = datacenters->Others();
  std::vector<std::string> targets(
      known.begin(),
      known.begin() + static_cast<ptrdiff_t>(std::min<uint64_t>(failover.nearest, known.size())));
  const auto add = [&](const std::string& written) {
    std::string name = absl::AsciiStrToLower(written);
    if (absl::c_linear_search(known, name) && !absl::c_linear_search(targets, name))
      targets.push_back(std::move(name));
  };
  absl::c_for_each(failover.datacenters, add);
  for (const Failover::Target& target : failover.targets) add(target.datacenter);
  return targets;
}

http::Response FailOver(const api::Call& call, PreparedQuery query,
                        const std::vector<std::string>& targets, http::Response empty) {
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
  // Coordinates mean nothing in another datacenter.
  query.service.near.clear();
  const std::string token =
      query.token.empty() ? call.caller.secret : std::exchange(query.token, "");
  const std::string portable = call.node.root.replication->PortableToken(token);
  size_t counted = 0;  // the failovers that `empty` says
  for (size_t i = 1; i <= targets.size(); ++i) {
    parameters.back().value = absl::StrCat(i);
    http::Request request = http::Request::Make("POST", http::BuildTarget(kRemotePath, parameters),
                                                record::Encode(query));
    if (!portable.empty()) request.headers.Set("X-Consul-Token", portable);
    auto remote = call.node.datacenters->Ask(targets[i - 1], request, kResultBytesMax,
                                             call.node.env.After(kTargetTimeout));
    if (!remote.ok() || remote->status != 200) {
      call.node.env.logger.Debug(
          "query", "failover skips a datacenter",
          {{"datacenter", targets[i - 1]},
           {"error", remote.ok() ? remote->body : remote.status().message()}});
      continue;
    }
    empty = http::Response::Json(200, std::move(remote->body));
    empty.headers.Set(api::kDatacenterHeader, targets[i - 1]);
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
