#include "core/api/audit.h"

#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "absl/time/time.h"
#include "core/record/json_writer.h"

namespace konsul::api {

std::string AuditEntry(const Endpoint& endpoint, const Call& call, int status) {
  constexpr size_t kTextMax = 1024, kParametersMax = 32, kSecretMin = 8;
  const Caller& caller = call.caller;
  const http::Request& request = call.request;
  // Callers do put their secret where an accessor ID belongs.
  const auto shown = [&](absl::string_view text) {
    if (caller.secret.size() < kSecretMin) return std::string(text.substr(0, kTextMax));
    return absl::StrReplaceAll(text, {{caller.secret, "<hidden>"}}).substr(0, kTextMax);
  };
  record::JsonWriter json(false);
  json.BeginObject();
  json.Add("time", absl::FormatTime("%Y-%m-%dT%H:%M:%E3SZ",
                                    absl::FromUnixNanos(call.node.env.clock.WallNow().ns),
                                    absl::UTCTimeZone()));
  json.Add("node", call.node.options.name);
  json.Add("peer", request.peer.host.empty() ? "" : request.peer.ToString());
  json.Add("agent", request.agent);
  json.Add("accessor", caller.identity == nullptr ? "" : caller.identity->accessor);
  if (caller.identity != nullptr && !caller.identity->user.empty())
    json.Add("user", shown(caller.identity->user));
  if (caller.name_space != kDefaultNamespace) json.Add("namespace", caller.name_space);
  if (const auto program = request.headers.Get("Konsul-Automation"))
    json.Add("automation", shown(*program));
  json.Add("method", endpoint.method);
  const bool may_be_secret = status != 200 && absl::StartsWith(endpoint.path, "/v1/acl/token/{");
  json.Add("path", may_be_secret ? std::string(endpoint.path) : shown(request.path));
  json.Key("parameters");
  json.BeginArray();
  for (size_t i = 0; i < std::min(request.query.size(), kParametersMax); ++i) {
    json.String(shown(request.query[i].key));
  }
  json.EndArray();
  json.Add("endpoint", endpoint.name);
  json.Add("status", status);
  const bool refused = status == 409 && std::any_of(caller.uses.begin(), caller.uses.end(),
                                                    [](const auto& use) { return !use.allowed; });
  json.Add("result", status == 403 || refused ? "denied" : "allowed");
  json.Key("permissions");
  json.BeginArray();
  for (size_t i = 0; i < std::min(caller.uses.size(), Caller::kUsesMax); ++i) {
    const Caller::Use& use = caller.uses[i];
    json.BeginObject();
    json.Add("resource", NameOf(use.resource));
    json.Add("name", shown(use.name));
    json.Add("prefix", use.prefix);
    json.Add("access", NameOf(use.access));
    json.Add("allowed", use.allowed);
    json.EndObject();
  }
  json.EndArray();
  if (caller.uses.size() > Caller::kUsesMax) json.Add("truncated", true);
  json.EndObject();
  return json.Take();
}

}  // namespace konsul::api
