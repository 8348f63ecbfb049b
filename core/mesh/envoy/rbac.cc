// Intentions as RBAC rules. The rules only ever allow, so that whatever they miss is denied.
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/types/span.h"
#include "core/mesh/ca/spiffe.h"
#include "core/mesh/envoy/message.h"
#include "core/mesh/envoy/parts.h"
#include "re2/re2.h"

namespace konsul::envoy {
namespace {

// Keeps the expression of AdmittedPeers well within RE2's limits on size and nesting.
constexpr size_t kDeniedBytesMax = 4096, kDeniedNameMax = 256;

struct Permission {
  bool allow = false;
  Message match;
};

// Joins principals ("and_ids", "or_ids") or permissions ("and_rules", "or_rules"); at least one.
Message Join(const std::string& how, std::vector<Message> parts) {
  if (parts.size() == 1) return std::move(parts[0]);
  const std::string path = absl::StrCat(how, ".", how.substr(how.find('_') + 1));
  Message joined;
  for (Message& part : parts) joined.Add(path, std::move(part));
  return joined;
}

// The last segment of the service's SPIFFE ID, in lower case.
std::string UriName(const std::string& service) {
  const std::string uri = ca::ServiceUri("domain", "dc", service);
  return absl::AsciiStrToLower(uri.substr(uri.rfind('/') + 1));
}

struct Rule {
  mesh::Name source;
  JsonView intention;  // none for the default policy
  bool allow = false;  // whatever the request
};

// The callers of one trust domain: the local one, or that of a peer to which the service is
// exported.
struct Domain {
  std::string name;
  std::vector<Rule> rules;  // by precedence, without those that an earlier one hides
};

std::vector<Domain> DomainsOf(const Context& context, const std::string& service) {
  const auto found = context.snapshot.intentions.find(service);
  if (found == context.snapshot.intentions.end()) return {};
  std::vector<JsonView> peers = proxycfg::CallingPeers(context.snapshot, service);
  peers.insert(peers.begin(), JsonView());
  const bool by_default =
      context.snapshot.default_allow && !mesh::DeniesUnmatched(JsonView(found->second.get()));
  std::vector<Domain> domains;
  for (const JsonView peer : peers) {
    Domain& domain =
        domains.emplace_back(Domain{peer["TrustDomain"].Text(context.trust_domain), {}});
    std::set<std::pair<std::string, std::string>> seen;
    for (const JsonView intention : JsonView(found->second.get()).List()) {
      const mesh::Name source = mesh::Name::OfSource(intention);
      if (source.peer != peer["Name"].Text() || seen.contains({"*", "*"}) ||
          seen.contains({source.space, "*"}) ||
          !seen.emplace(source.space, absl::AsciiStrToLower(source.name)).second)
        continue;
      domain.rules.push_back({source, intention, intention["Action"].Text() == "allow"});
    }
    if (!seen.contains({"*", "*"}))
      domain.rules.push_back({{"*", "*", peer["Name"].Text()}, {}, by_default});
  }
  return domains;
}

// For SPIFFE IDs in any datacenter. `space` and `name` are expressions.
std::string Pattern(const Domain& domain, const std::string& space, const std::string& name) {
  return absl::StrCat("^spiffe://", RE2::QuoteMeta(domain.name), "/ns/", space, "/dc/[^/]+/svc/",
                      name, "$");
}

std::string Pattern(const Domain& domain, const mesh::Name& source) {
  return Pattern(domain, source.space == "*" ? "[^/]+" : RE2::QuoteMeta(source.space),
                 source.name == "*"
                     ? "[^/]+"
                     : absl::StrCat("(?i:", RE2::QuoteMeta(UriName(source.name)), ")"));
}

// The callers for which `rule`, an element of `domain`, decides.
Message Principal(const std::vector<Domain>& all, const Domain& domain, const Rule& rule) {
  constexpr const char* kRegex = "authenticated.principal_name.safe_regex.regex";
  std::vector<Message> except;
  for (const Rule* each = domain.rules.data(); each != &rule && rule.source.name == "*"; ++each) {
    if (rule.source.Covers(each->source))
      except.emplace_back(kRegex, Pattern(domain, each->source));
  }
  // A principal matches any name of a certificate, and a peer's CA could add names that are not its
  // own.
  for (const Domain& peer : absl::MakeConstSpan(all).subspan(1)) {
    if (&peer != &domain)
      except.emplace_back("authenticated.principal_name.prefix",
                          absl::StrCat("spiffe://", peer.name, "/"));
  }
  Message own(kRegex, Pattern(domain, rule.source));
  if (except.empty()) return own;
  return Join("and_ids", {std::move(own), Message("not_id", Join("or_ids", std::move(except)))});
}

Message Match(JsonView http) {
  std::vector<Message> all;
  if (std::optional<Message> path = PathMatcher(http)) {
    all.emplace_back("url_path.path", *std::move(path));
  }
  for (const JsonView header : http["Header"].List())
    all.emplace_back("header", HeaderMatcher(header));
  if (!http["Methods"].List().empty()) all.emplace_back("header", MethodMatcher(http["Methods"]));
  return all.empty() ? Message("any", true) : Join("and_rules", std::move(all));
}

// The requests whose first matching permission allows them. Halving the list keeps both the size
// and the nesting small: the right half counts where no deny of the left half matches.
std::optional<Message> Allowed(absl::Span<const Permission> permissions) {
  if (permissions.size() == 1) {
    return permissions[0].allow ? std::optional(permissions[0].match) : std::nullopt;
  }
  const size_t half = permissions.size() / 2;
  std::optional<Message> left = Allowed(permissions.first(half));
  std::optional<Message> right = Allowed(permissions.subspan(half));
  if (!right) return left;
  std::vector<Message> denied;
  for (const Permission& permission : permissions.first(half)) {
    if (!permission.allow) denied.push_back(permission.match);
  }
  if (!denied.empty()) {
    right = Join("and_rules",
                 {*std::move(right), Message("not_rule", Join("or_rules", std::move(denied)))});
  }
  return left ? Join("or_rules", {*std::move(left), *std::move(right)}) : right;
}

std::optional<Message> AllowedRequests(JsonView intention, bool by_default) {
  std::vector<Permission> permissions;
  for (const JsonView each : intention["Permissions"].List()) {
    const bool allow = each["Action"].Text() == "allow";
    permissions.push_back({allow, Match(each["HTTP"])});
    if (!each["JWT"]) continue;
    permissions.back().match =
        Join("and_rules", {Match(each["HTTP"]), JwtPermission(each["JWT"]["Providers"].List())});
    // A request without the token must not fall through to a wider permission.
    if (allow) permissions.push_back({false, Match(each["HTTP"])});
  }
  permissions.push_back({by_default, Message("any", true)});
  return Allowed(permissions);
}

// An expression for every text but `names`. RE2 has no negation, so it follows their trie, which
// is as deep as the longest name: too deep for recursion on a fiber's stack.
std::string AllBut(const std::set<std::string>& names) {
  struct Level {
    std::map<std::string, std::set<std::string>> rests;  // by first character, quoted
    bool ends_a_name;
  };
  std::vector<Level> open;
  std::string out;
  const auto enter = [&](const std::set<std::string>& texts) {
    Level& level = open.emplace_back(Level{{}, texts.contains("")});
    for (const std::string& text : texts) {
      if (!text.empty()) level.rests[RE2::QuoteMeta(text.substr(0, 1))].insert(text.substr(1));
    }
    out += "(?:[^/";
    for (const auto& branch : level.rests) out += branch.first;
    out += "][^/]*";
  };
  for (enter(names); !open.empty();) {
    Level& level = open.back();
    if (level.rests.empty()) {
      out += level.ends_a_name ? ")" : "|)";
      open.pop_back();
      continue;
    }
    const auto branch = level.rests.extract(level.rests.begin());
    absl::StrAppend(&out, "|", branch.key());
    enter(branch.mapped());
  }
  return out;
}

}  // namespace

std::vector<Message> AdmittedPeers(const Context& context, const std::string& service) {
  std::vector<Message> matchers;
  const auto admit = [&](const std::string& pattern) {
    matchers.emplace_back("safe_regex.regex", pattern);
  };
  bool restricts = !context.snapshot.intentions.contains(service);
  for (const Domain& domain : DomainsOf(context, service)) {
    std::map<std::string, std::set<std::string>> denied;  // by namespace
    std::map<std::string, bool> others;                   // likewise
    size_t bytes = 0;
    for (const auto& [source, intention, allow] : domain.rules) {
      restricts |= !allow;
      if (source.name == "*") {
        others[source.space] = allow;
      } else if (allow) {
        admit(Pattern(domain, source));
      } else {
        const size_t size = denied[source.space].insert(UriName(source.name)).first->size();
        bytes += size > kDeniedNameMax ? kDeniedBytesMax + 1 : size;
      }
    }
    const bool elsewhere = others.extract("*").mapped();
    for (const auto& each : denied) others.emplace(each.first, elsewhere);
    std::set<std::string> spaces;
    if (bytes > kDeniedBytesMax) denied.clear();
    bytes = 0;
    for (const auto& each : others) bytes += spaces.insert(each.first).first->size();
    if (bytes > kDeniedBytesMax) spaces.clear();
    for (const auto& [space, allow] : others) {
      if (allow)
        admit(Pattern(domain, RE2::QuoteMeta(space), "(?i:" + AllBut(denied[space]) + ")"));
    }
    if (elsewhere) admit(Pattern(domain, AllBut(spaces), "[^/]+"));
  }
  if (!restricts) return {};
  if (matchers.empty()) matchers.emplace_back("exact", "nobody");
  return matchers;
}

Message Rbac(const Context& context, const std::string& service, bool http) {
  Message rules("action", "ALLOW");
  const Message any("any", true);
  const std::vector<Domain> domains = DomainsOf(context, service);
  Message allowed;  // the policy for the sources that may send anything
  int layer7 = 0;
  for (const Domain& domain : domains) {
    for (const Rule& rule : domain.rules) {
      // Both are the entry's, but only the intention's own is as new as the intention.
      const JsonView jwt = rule.intention["JWT"] ? rule.intention["JWT"]
                                                 : context.Entry("service-config", service)["JWT"];
      if (rule.allow && !jwt) {
        allowed.Add("principals", Principal(domains, domain, rule));
        continue;
      }
      if (!http || (!rule.allow && rule.intention["Permissions"].IsEmpty())) continue;
      std::optional<Message> requests =
          AllowedRequests(rule.intention, rule.allow || context.snapshot.default_allow);
      if (!requests) continue;
      if (jwt)
        requests =
            Join("and_rules", {*std::move(requests), JwtPermission(jwt["Providers"].List())});
      rules.Put("policies", absl::StrCat("consul-intentions-layer7-", layer7++),
                Message()
                    .Add("principals", Principal(domains, domain, rule))
                    .Add("permissions", *std::move(requests)));
    }
  }
  if (!allowed.json.empty()) {
    rules.Put("policies", "consul-intentions-layer4", allowed.Add("permissions", any));
  }
  return rules;
}

}  // namespace konsul::envoy
