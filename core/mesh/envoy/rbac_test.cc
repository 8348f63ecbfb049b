// The generated RBAC rules, evaluated as Envoy does, against intention precedence.
#include <gtest/gtest.h>

#include <algorithm>
#include <boost/json.hpp>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/mesh/ca/spiffe.h"
#include "core/mesh/envoy/message.h"
#include "core/mesh/envoy/parts.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "re2/re2.h"

namespace konsul::envoy {
namespace {

constexpr const char* kDomain = "11111111.consul";

struct Request {
  std::string uri, method, path;
};

bool TextMatches(JsonView matcher, const std::string& text) {
  if (matcher["exact"]) return text == matcher["exact"].Text();
  if (matcher["prefix"]) return absl::StartsWith(text, matcher["prefix"].Text());
  if (matcher["suffix"]) return absl::EndsWithIgnoreCase(text, matcher["suffix"].Text());
  return RE2::FullMatch(text, matcher["safe_regex"]["regex"].Text());
}

// A principal or a permission.
bool Matches(JsonView rule, const Request& request) {
  const auto matches = [&](JsonView each) { return Matches(each, request); };
  const auto members = rule.Members();
  EXPECT_EQ(members.size(), 1U);
  const auto& [kind, value] = members.at(0);
  if (kind == "any") return true;
  if (kind == "not_id" || kind == "not_rule") return !matches(value);
  if (kind == "authenticated") return TextMatches(value["principal_name"], request.uri);
  if (kind == "url_path") return TextMatches(value["path"], request.path);
  if (kind == "header") return TextMatches(value["string_match"], request.method);
  const std::vector<JsonView> parts = value[absl::EndsWith(kind, "_ids") ? "ids" : "rules"].List();
  EXPECT_FALSE(parts.empty()) << "Envoy rejects an empty " << kind;
  return absl::StartsWith(kind, "and_") ? std::ranges::all_of(parts, matches)
                                        : std::ranges::any_of(parts, matches);
}

bool RbacAllows(JsonView rules, const Request& request) {
  const auto matches = [&](JsonView each) { return Matches(each, request); };
  EXPECT_EQ(rules["action"].Text(), "ALLOW");
  return std::ranges::any_of(rules["policies"].Members(), [&](const auto& policy) {
    return std::ranges::any_of(policy.second["principals"].List(), matches) &&
           std::ranges::any_of(policy.second["permissions"].List(), matches);
  });
}

bool IntentionsAllow(JsonView intentions, bool fallback, bool http, const std::string& source,
                     const Request& request) {
  for (const JsonView intention : intentions.List()) {
    const std::string name = intention["SourceName"].Text();
    if (name != "*" && !absl::EqualsIgnoreCase(name, source)) continue;
    if (intention["Action"]) return intention["Action"].Text() == "allow";
    if (!http) return false;
    for (const JsonView permission : intention["Permissions"].List()) {
      const JsonView wanted = permission["HTTP"];
      if (!absl::StartsWith(request.path, wanted["PathPrefix"].Text())) continue;
      if (wanted["Methods"] && wanted["Methods"].List()[0].Text() != request.method) continue;
      return permission["Action"].Text() == "allow";
    }
    break;
  }
  return fallback;
}

TEST(Rbac, AgreesWithPrecedence) {
  const std::vector<std::string> sources = {"web",     "WEB",   "web.api",
                                            "web-api", "a|web", "x/svc/web"};
  const std::vector<std::string> paths = {"/", "/a", "/a/b", "/b"}, methods = {"GET", "PUT"};
  const std::vector<std::string> actions = {"allow", "deny"};
  std::mt19937 random(1);
  const auto any = [&](const std::vector<std::string>& from) {
    return from[random() % from.size()];
  };
  int allowed = 0, denied = 0;
  for (int round = 0; round < 400; ++round) {
    boost::json::array list;
    for (auto count = random() % 5; count > 0; --count) {
      Message intention("SourceName", random() % 4 == 0 ? "*" : any(sources));
      for (auto left = random() % 2 * (random() % 7); left > 0; --left) {
        Message permission = Message("Action", any(actions)).Set("HTTP.PathPrefix", any(paths));
        if (random() % 2 == 0) permission.Add("HTTP.Methods", any(methods));
        intention.Add("Permissions", permission);
      }
      if (!intention.json.contains("Permissions")) intention.Set("Action", any(actions));
      list.push_back(intention.json);
    }
    const auto intentions = std::make_shared<const boost::json::value>(list);
    const proxycfg::Snapshot snapshot{
        .roots = std::make_shared<const boost::json::value>(Message("TrustDomain", kDomain).json),
        .default_allow = random() % 2 == 0,
        .intentions = {{"db", intentions}}};
    const bool http = random() % 3 != 0;
    const boost::json::value rules = Rbac(Context(snapshot), "db", http).json;
    const std::vector<Message> peers = AdmittedPeers(Context(snapshot), "db");
    SCOPED_TRACE(absl::StrCat(serialize(*intentions), "\n", serialize(rules)));
    for (const std::string& source : sources) {
      Request request{ca::ServiceUri(kDomain, "dc2", source), any(methods), any(paths)};
      const bool expected = IntentionsAllow(JsonView(intentions.get()), snapshot.default_allow,
                                            http, source, request);
      ASSERT_EQ(RbacAllows(JsonView(&rules), request), expected)
          << source << " " << request.method << " " << request.path;
      const auto admits = [&](const Message& peer) {
        const boost::json::value matcher = peer.json;
        return TextMatches(JsonView(&matcher), request.uri);
      };
      if (!http) {
        ASSERT_EQ(peers.empty() || std::ranges::any_of(peers, admits), expected) << source;
      }
      ++(expected ? allowed : denied);
      request.uri = ca::ServiceUri("11111111-consul", "dc2", source);
      ASSERT_FALSE(RbacAllows(JsonView(&rules), request)) << "another trust domain";
    }
  }
  EXPECT_GT(std::min(allowed, denied), 500);
}

TEST(Rbac, DeniesWhileIntentionsAreUnknown) {
  const proxycfg::Snapshot snapshot{.default_allow = true};
  EXPECT_EQ(serialize(Rbac(Context(snapshot), "db", false).json), R"({"action":"ALLOW"})");
}

}  // namespace
}  // namespace konsul::envoy
