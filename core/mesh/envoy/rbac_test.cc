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
  std::string uri, method, path, other_uri = {};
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
  if (kind == "authenticated") {
    return TextMatches(value["principal_name"], request.uri) ||
           TextMatches(value["principal_name"], request.other_uri);
  }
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

bool IntentionsAllow(JsonView intentions, bool fallback, bool http, const mesh::Name& source,
                     const Request& request) {
  std::optional<bool> wildcard_allows;
  for (const JsonView intention : intentions.List()) {
    const std::string name = intention["SourceName"].Text();
    const std::string space = intention["SourceNS"].Text(), peer = intention["SourcePeer"].Text();
    if (!wildcard_allows && name == "*" && space == "default" && peer.empty())
      wildcard_allows = intention["Action"].Text() == "allow";
    if (peer != source.peer || (space != "*" && space != source.space)) continue;
    if (name != "*" && !absl::EqualsIgnoreCase(name, source.name)) continue;
    if (intention["Action"]) return intention["Action"].Text() == "allow";
    if (!http) return false;
    for (const JsonView permission : intention["Permissions"].List()) {
      const JsonView wanted = permission["HTTP"];
      if (!absl::StartsWith(request.path, wanted["PathPrefix"].Text())) continue;
      if (wanted["Methods"] && wanted["Methods"].List()[0].Text() != request.method) continue;
      return permission["Action"].Text() == "allow";
    }
    return fallback;
  }
  return fallback && wildcard_allows.value_or(true);
}

std::map<std::string, proxycfg::Json> ExportedToEast() {
  const auto parse = [](const char* text) {
    return std::make_shared<const boost::json::value>(boost::json::parse(text));
  };
  return {{"service-config/db", parse(R"({"ExportedTo":["east"]})")},
          {"mesh/peers", parse(R"([{"Name":"east","TrustDomain":"east","RootPEMs":["e"]},
                                   {"Name":"west","TrustDomain":"west","RootPEMs":["w"]}])")}};
}

TEST(Rbac, APeerCannotAddALocalName) {
  const proxycfg::Snapshot snapshot{
      .roots = std::make_shared<const boost::json::value>(Message("TrustDomain", kDomain).json),
      .intentions = {{"db", std::make_shared<const boost::json::value>(
                                boost::json::parse(R"([{"SourceName":"web","Action":"allow"}])"))}},
      .entries = ExportedToEast()};
  const boost::json::value rules = Rbac(Context(snapshot), "db", false).json;
  Request request{ca::ServiceUri(kDomain, "dc1", "web"), "GET", "/"};
  EXPECT_TRUE(RbacAllows(JsonView(rules), request));
  request.other_uri = "spiffe://east/anything";
  EXPECT_FALSE(RbacAllows(JsonView(rules), request));
}

TEST(Rbac, AgreesWithPrecedence) {
  const std::vector<std::string> sources = {"web",     "WEB",   "web.api",
                                            "web-api", "a|web", "x/svc/web"};
  const std::vector<std::string> paths = {"/", "/a", "/a/b", "/b"}, methods = {"GET", "PUT"};
  const std::vector<std::string> actions = {"allow", "deny"};
  const std::vector<std::string> spaces = {"default", "default", "team", "team-a"},
                                 clusters = {"", "", "", "east", "west"};
  std::mt19937 random(1);
  const auto any = [&](const std::vector<std::string>& from) {
    return from[random() % from.size()];
  };
  int allowed = 0, denied = 0;
  for (int round = 0; round < 1000; ++round) {
    boost::json::array list;
    for (auto count = random() % 9; count > 0; --count) {
      Message intention("SourceName", random() % 4 == 0 ? "*" : any(sources));
      const bool anywhere = intention.json["SourceName"] == "*" && random() % 3 == 0;
      intention.Set("SourceNS", anywhere ? "*" : any(spaces)).Set("SourcePeer", any(clusters));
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
        .intentions = {{"db", intentions}},
        .entries = ExportedToEast()};
    const bool http = random() % 3 != 0;
    const boost::json::value rules = Rbac(Context(snapshot), "db", http).json;
    const std::vector<Message> peers = AdmittedPeers(Context(snapshot), "db");
    SCOPED_TRACE(absl::StrCat(serialize(*intentions), "\n", serialize(rules)));
    for (const std::string& source : sources) {
      const mesh::Name name{source, any(spaces), any(clusters)};
      Request request{ca::ServiceUri(name.peer.empty() ? kDomain : name.peer, "dc2",
                                     mesh::Name(source, name.space).Key()),
                      any(methods), any(paths)};
      const bool expected =
          name.peer != "west" &&
          IntentionsAllow(JsonView(intentions.get()), snapshot.default_allow, http, name, request);
      ASSERT_EQ(RbacAllows(JsonView(&rules), request), expected)
          << source << " " << request.method << " " << request.path;
      const auto admits = [&](const Message& peer) {
        const boost::json::value matcher = peer.json;
        return TextMatches(JsonView(&matcher), request.uri);
      };
      if (!http && name.peer != "west") {  // whose roots are not trusted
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
