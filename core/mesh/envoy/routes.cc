// A discovery chain as HTTP routes.
#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/mesh/envoy/message.h"
#include "core/mesh/envoy/parts.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "re2/re2.h"

namespace konsul::envoy {
namespace {

void SetRetries(JsonView destination, Message& action) {
  std::vector<std::string> conditions;
  for (const JsonView condition : destination["RetryOn"].List())
    conditions.push_back(condition.Text());
  if (destination["RetryOnConnectFailure"].Bool()) conditions.emplace_back("connect-failure");
  const std::vector<JsonView> codes = destination["RetryOnStatusCodes"].List();
  if (!codes.empty()) conditions.emplace_back("retriable-status-codes");
  for (const JsonView code : codes) action.Add("retry_policy.retriable_status_codes", code.Count());
  if (!conditions.empty()) action.Set("retry_policy.retry_on", absl::StrJoin(conditions, ","));
  action.SetCount("retry_policy.num_retries", destination["NumRetries"]);
}

bool MayChange(Context& context, const std::string& header) {
  if (!header.empty() && header[0] != ':' && !absl::EqualsIgnoreCase(header, "host")) return true;
  context.out.problems.push_back(absl::StrCat("Envoy cannot change the header \"", header, "\""));
  return false;
}

}  // namespace

Message RouteMatch(JsonView http) {
  const bool any_case = http["CaseInsensitive"].Bool();
  Message match;
  if (const std::string regex = http["PathRegex"].Text(); !regex.empty()) {
    match.Set("safe_regex.regex", any_case ? "(?i)" + regex : regex);
  } else if (!http["PathExact"].Text().empty()) {
    match.SetText("path", http["PathExact"]);
  } else if (std::string prefix = http["PathPrefix"].Text("/"); http["Segments"].IsTrue()) {
    prefix.erase(prefix.find_last_not_of('/') + 1);
    match.Set(prefix.empty() ? "prefix" : "path_separated_prefix", prefix.empty() ? "/" : prefix);
  } else {
    match.Set("prefix", prefix);
  }
  if (any_case) match.Set("case_sensitive", false);
  for (const JsonView header : http["Header"].List()) match.Add("headers", HeaderMatcher(header));
  if (!http["Methods"].List().empty()) match.Add("headers", MethodMatcher(http["Methods"]));
  for (const JsonView parameter : http["QueryParam"].List()) {
    const std::optional<Message> value = StringMatcher(parameter, "");
    Message matcher = value ? Message("string_match", *value) : Message("present_match", true);
    match.Add("query_parameters", matcher.SetText("name", parameter["Name"]));
  }
  return match;
}

Message Route(Context& context, const proxycfg::Upstream& upstream, JsonView definition,
              const std::string& next) {
  const JsonView nodes = JsonView(upstream.chain.get())["Nodes"], node = nodes[next];
  const JsonView destination = definition["Destination"];
  Message action;
  JsonView timeout = node["Resolver"]["RequestTimeout"];
  for (const JsonView split : node["Splits"].List()) {
    const int64_t weight = std::llround(split["Weight"].Number() * 100);
    if (weight <= 0) continue;
    const std::string resolver = split["NextNode"].Text();
    Message cluster =
        Message("name", ClusterName(context, upstream, resolver)).Set("weight", weight);
    ChangeHeaders(context, split["Definition"], central::Author::kUpstream, cluster);
    action.Add("weighted_clusters.clusters", std::move(cluster));
    // A route has one timeout for all its splits.
    const JsonView own = nodes[resolver]["Resolver"]["RequestTimeout"];
    if (own.Time() < 0s || (timeout.Time() >= 0s && own.Time() > timeout.Time())) timeout = own;
  }
  if (action.json.empty()) action.Set("cluster", ClusterName(context, upstream, next));
  if (destination["RequestTimeout"].Time() != 0s) timeout = destination["RequestTimeout"];
  const bool proxyless = context.kind == Context::Kind::kProxyless;
  action.SetTime(proxyless ? "max_stream_duration.max_stream_duration" : "timeout", timeout)
      .SetTime("idle_timeout", destination["IdleTimeout"])
      .SetText("prefix_rewrite", destination["PrefixRewrite"]);
  SetRetries(destination, action);
  SetHashPolicies(node["LoadBalancer"], action);
  Message route("match", RouteMatch(definition["Match"]["HTTP"]));
  route.Set("route", std::move(action));
  ChangeHeaders(context, destination, central::Author::kUpstream, route);
  return route;
}

std::optional<Message> StringMatcher(JsonView from, const std::string& prefix) {
  for (const char* kind : {"Exact", "Prefix", "Suffix", "Contains"}) {
    const std::string text = from[prefix + kind].Text();
    if (text.empty()) continue;
    Message matcher(absl::AsciiStrToLower(kind), text);
    if (from["IgnoreCase"].Bool()) matcher.Set("ignore_case", true);
    return matcher;
  }
  const std::string regex = from[prefix + "Regex"].Text();
  if (regex.empty()) return std::nullopt;
  return Message("safe_regex.regex", regex);
}

std::optional<Message> PathMatcher(JsonView http) { return StringMatcher(http, "Path"); }

Message HeaderMatcher(JsonView header) {
  const std::optional<Message> value = StringMatcher(header, "");
  Message matcher = value ? Message("string_match", *value) : Message("present_match", true);
  // Envoy knows the Host header only by its HTTP/2 name.
  const std::string name = header["Name"].Text();
  matcher.Set("name", absl::EqualsIgnoreCase(name, "host") ? ":authority" : name);
  if (header["Invert"].Bool()) matcher.Set("invert_match", true);
  return matcher;
}

Message MethodMatcher(JsonView methods) {
  std::vector<std::string> names;
  for (const JsonView method : methods.List()) names.push_back(RE2::QuoteMeta(method.Text()));
  return Message("name", ":method").Set("string_match.safe_regex.regex", absl::StrJoin(names, "|"));
}

void ChangeHeaders(Context& context, JsonView from, central::Author author, Message& to) {
  for (const std::string side : {"Request", "Response"}) {
    const JsonView changes = from[side + "Headers"];
    const std::string field = absl::AsciiStrToLower(side) + "_headers_to_";
    for (const std::string how : {"Add", "Set"}) {
      for (const auto& [name, value] : changes[how].Members()) {
        if (!MayChange(context, name)) continue;
        Message option("header.key", name);
        option.Set("header.value", central::ReadHeaderValue(value.TextView(), author).format);
        if (how == "Set") option.Set("append_action", "OVERWRITE_IF_EXISTS_OR_ADD");
        to.Add(field + "add", std::move(option));
      }
    }
    for (const JsonView name : changes["Remove"].List()) {
      if (MayChange(context, name.Text())) to.Add(field + "remove", name.Text());
    }
  }
}

void SetHashPolicies(JsonView load_balancer, Message& action) {
  for (const JsonView from : load_balancer["HashPolicies"].List()) {
    const std::string field = from["Field"].Text();
    Message policy;
    if (from["SourceIP"].Bool()) {
      policy.Set("connection_properties.source_ip", true);
    } else if (field == "header") {
      policy.SetText("header.header_name", from["FieldValue"]);
    } else if (field == "query_parameter") {
      policy.SetText("query_parameter.name", from["FieldValue"]);
    } else if (field == "cookie") {
      const JsonView cookie = from["CookieConfig"];
      policy.SetText("cookie.name", from["FieldValue"])
          .SetText("cookie.path", cookie["Path"])
          .SetTime("cookie.ttl", cookie["TTL"]);
      if (cookie["Session"].Bool()) policy.Set("cookie.ttl", Duration(0));
    }
    if (policy.json.empty()) continue;
    action.Add("hash_policy", policy.Set("terminal", from["Terminal"].Bool()));
  }
}

Message VirtualHost(Context& context, const proxycfg::Upstream& upstream) {
  const JsonView chain(upstream.chain.get());
  const std::string start = chain["StartNode"].Text();
  Message host;
  for (const JsonView route : chain["Nodes"][start]["Routes"].List()) {
    host.Add("routes", Route(context, upstream, route["Definition"], route["NextNode"].Text()));
  }
  if (host.json.empty()) host.Add("routes", Route(context, upstream, JsonView(), start));
  return host;
}

}  // namespace konsul::envoy
