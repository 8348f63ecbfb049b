// Intentions as RBAC rules. The rules only ever allow, so that whatever they miss is denied.
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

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

// The service in any datacenter of the trust domain; "*" is every service.
Message Principal(const Context& context, const std::string& source) {
  const std::string name =
      source == "*" ? "[^/]+" : absl::StrCat("(?i:", RE2::QuoteMeta(UriName(source)), ")");
  return {"authenticated.principal_name.safe_regex.regex",
          absl::StrCat("^spiffe://", RE2::QuoteMeta(context.trust_domain),
                       "/ns/default/dc/[^/]+/svc/", name, "$")};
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
  const auto found = context.snapshot.intentions.find(service);
  const JsonView list(found == context.snapshot.intentions.end() ? nullptr : found->second.get());
  bool others = list && context.snapshot.default_allow;
  std::set<std::string> allowed, denied;
  size_t bytes = 0;
  for (const JsonView intention : list.List()) {
    const bool allow = intention["Action"].Text() == "allow";
    if (intention["SourceName"].Text() == "*") {
      others = allow;
      break;
    }
    const std::string name = UriName(intention["SourceName"].Text());
    if (allowed.contains(name) || denied.contains(name)) continue;
    (allow ? allowed : denied).insert(name);
    if (!allow) bytes += name.size() > kDeniedNameMax ? kDeniedBytesMax + 1 : name.size();
  }
  if (others && (denied.empty() || bytes > kDeniedBytesMax)) return {};
  if (others) return {Message("safe_regex.regex", absl::StrCat("(?i).*/svc/", AllBut(denied)))};
  if (allowed.empty()) return {Message("exact", "nobody")};
  std::vector<Message> matchers;
  for (const std::string& name : allowed) {
    matchers.push_back(Message("suffix", "/svc/" + name).Set("ignore_case", true));
  }
  return matchers;
}

Message Rbac(const Context& context, const std::string& service, bool http) {
  Message rules("action", "ALLOW");
  const auto found = context.snapshot.intentions.find(service);
  if (found == context.snapshot.intentions.end()) return rules;

  const Message any("any", true);
  std::set<std::string> seen;
  std::vector<Message> named;  // the sources that have an intention of their own
  const auto others = [&] {
    if (named.empty()) return Principal(context, "*");
    return Join("and_ids", {Principal(context, "*"), Message("not_id", Join("or_ids", named))});
  };
  Message allowed;  // the policy for the sources that may send anything
  int layer7 = 0;
  for (const JsonView intention : JsonView(found->second.get()).List()) {
    const std::string source = absl::AsciiStrToLower(intention["SourceName"].Text());
    if (!seen.insert(source).second) continue;
    Message principal = source == "*" ? others() : Principal(context, source);
    named.push_back(principal);

    std::vector<Permission> permissions;
    for (const JsonView each : intention["Permissions"].List()) {
      permissions.push_back({each["Action"].Text() == "allow", Match(each["HTTP"])});
    }
    if (permissions.empty()) {
      if (intention["Action"].Text() == "allow") allowed.Add("principals", std::move(principal));
    } else if (http) {
      permissions.push_back({context.snapshot.default_allow, any});
      if (std::optional<Message> requests = Allowed(permissions)) {
        rules.Put("policies", absl::StrCat("consul-intentions-layer7-", layer7++),
                  Message()
                      .Add("principals", std::move(principal))
                      .Add("permissions", *std::move(requests)));
      }
    }
    if (source == "*") break;  // nothing of lower precedence can apply
  }
  if (context.snapshot.default_allow && !seen.contains("*")) allowed.Add("principals", others());
  if (!allowed.json.empty()) {
    rules.Put("policies", "consul-intentions-layer4", allowed.Add("permissions", any));
  }
  return rules;
}

}  // namespace konsul::envoy
