#include "core/acl/policy/authorizer.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <tuple>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "core/acl/policy/denial.h"
#include "core/acl/policy/glob.h"
#include "core/acl/policy/rules.h"
#include "core/acl/policy/work.h"
#include "core/base/check.h"

namespace konsul::policy {
namespace {

using Match = Decision::Match;

// For `work_done`: of one lookup, and of matching a glob besides the name's bytes.
constexpr size_t kRuleWork = 8, kMatchWork = 64;
// A decision cannot suspend, so it denies once it has cost this much.
constexpr size_t kDecisionWorkMax = 512 << 10;

// An exact rule beats all others; otherwise the one with more literal bytes wins.
size_t Specificity(Match match, absl::string_view pattern) {
  if (match == Match::kExact) return SIZE_MAX;
  const auto stars = match == Match::kGlob ? std::count(pattern.begin(), pattern.end(), '*') : 0;
  return pattern.size() - static_cast<size_t>(stars);
}

// No rule has this. Wanting it asks whether writing is denied.
constexpr Access kNoWrite{0xff};

// Wanting kDeny inverts the question: a decision is then "allowed" if access is denied (denial.h).
bool Meets(Access rule, Access wanted) {
  if (wanted == kNoWrite) return rule != Access::kWrite;
  return wanted == Access::kDeny ? rule == Access::kDeny : Grants(rule, wanted);
}

std::tuple<size_t, size_t, Access> Rank(const Decision& rule) {
  return {Specificity(rule.match, rule.pattern), rule.source->rules->rank, rule.access};
}

// Stands in for the rules that a decision has no time for.
Decision TooCostly(const Source& source, Resource resource, bool allowed) {
  return {allowed, &source, resource, Match::kGlob, "(too many rules to evaluate)", Access::kDeny};
}

// As an HCL string needs it.
std::string Escaped(absl::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += absl::ascii_iscntrl(static_cast<unsigned char>(c)) ? absl::StrFormat("\\u%04x", c)
                                                              : std::string(1, c);
  }
  return out;
}

// `lower` holds the result if the name has to change.
absl::string_view Normalized(Resource resource, absl::string_view name, std::string& lower) {
  if (!IgnoresCase(resource) || std::none_of(name.begin(), name.end(), absl::ascii_isupper)) {
    return name;
  }
  return lower = absl::AsciiStrToLower(name);
}

}  // namespace

std::string Decision::Rule() const {
  if (source == nullptr) return "";
  if (!HasNames(resource)) return absl::StrCat(NameOf(resource), " = \"", NameOf(access), "\"");
  const bool intention = resource == Resource::kIntention;
  return absl::StrCat(intention ? "service" : NameOf(resource),
                      match == Match::kPrefix ? "_prefix"
                      : match == Match::kGlob ? "_glob"
                                              : "",
                      " \"", Escaped(pattern), "\" { ", intention ? "intentions" : "policy",
                      " = \"", NameOf(access), "\" }");
}

Authorizer::Authorizer(std::vector<Source> sources, bool default_allow)
    : sources_(std::move(sources)), default_allow_(default_allow) {
  for (const Resource resource : {Resource::kKey, Resource::kService, Resource::kNode,
                                  Resource::kSession, Resource::kEvent}) {
    reads_all_ = reads_all_ && DecidePrefix(resource, "", Access::kRead).allowed;
  }
}

Decision Authorizer::Find(Resource resource, absl::string_view name, Access wanted,
                          bool below) const {
  const bool by_default = default_allow_ && resource != Resource::kAcl;
  Decision best{.allowed = Meets(by_default ? Access::kWrite : Access::kDeny, wanted),
                .resource = resource};
  std::optional<BytePairs> absent_pairs;
  size_t match_work = 0;
  for (const Source& source : sources_) {
    const auto offer = [&](Match match, const Rules::ByName::value_type& rule) {
      const Decision next{
          Meets(rule.second, wanted), &source, resource, match, rule.first, rule.second};
      if (best.source == nullptr || Rank(next) > Rank(best)) best = next;
    };
    const Rules::OfResource& rules = source.rules->of(resource);
    work_done += kRuleWork * (1 + rules.prefix_lengths.size()) + rules.glob.size();
    if (const auto exact = rules.exact.find(name); !below && exact != rules.exact.end()) {
      offer(Match::kExact, *exact);
      continue;
    }
    for (auto length = rules.prefix_lengths.lower_bound(name.size());
         length != rules.prefix_lengths.end(); ++length) {
      const auto prefix = rules.prefix.find(name.substr(0, *length));
      if (prefix == rules.prefix.end()) continue;
      offer(Match::kPrefix, *prefix);
      break;
    }
    KONSUL_CHECK(rules.glob_filters.size() == rules.glob.size());
    for (const auto& [pairs, pattern] : rules.glob_filters) {
      if (!absent_pairs) absent_pairs = ~BytePairsOf(name);
      if ((pairs & *absent_pairs).any()) continue;
      const bool may_match = HasLiteralsOf(pattern, name);
      const size_t work = pattern.size() + (may_match ? kMatchWork + 4 * name.size() : 0);
      work_done += work;
      match_work += work;
      if (match_work > kDecisionWorkMax)
        return TooCostly(source, resource, Meets(Access::kDeny, wanted));
      if (!may_match) continue;
      const GlobMatch match = MatchGlob(pattern, name);
      if (below ? match.all_below : match.whole) offer(Match::kGlob, *rules.glob.find(pattern));
    }
  }
  return best;
}

Decision Authorizer::Decide(Resource resource, absl::string_view name, Access wanted) const {
  std::string lower;
  const Decision decision =
      Find(resource, HasNames(resource) ? Normalized(resource, name, lower) : "", wanted, false);
  const bool inherits = resource == Resource::kMesh || resource == Resource::kPeering;
  return inherits && decision.source == nullptr ? Decide(Resource::kOperator, "", wanted)
                                                : decision;
}

Decision Authorizer::DecidePrefix(Resource resource, absl::string_view prefix,
                                  Access wanted) const {
  std::string lower;
  prefix = Normalized(resource, prefix, lower);
  const size_t work_max = work_done + kDecisionWorkMax;
  const Decision base = Find(resource, prefix, wanted, true);
  if (!base.allowed) return base;
  for (const Source& source : sources_) {
    const Rules::OfResource& rules = source.rules->of(resource);
    for (const Match match : {Match::kExact, Match::kPrefix}) {
      const Rules::ByName& named = match == Match::kExact ? rules.exact : rules.prefix;
      for (auto rule = named.lower_bound(prefix);
           rule != named.end() && absl::StartsWith(rule->first, prefix); ++rule) {
        if (Meets(rule->second, wanted)) continue;
        if (work_done > work_max) return TooCostly(source, resource, false);
        // Another policy may have a stronger rule for the same name.
        const Decision merged = Find(resource, rule->first, wanted, match == Match::kPrefix);
        if (!merged.allowed) return merged;
      }
    }
    for (const auto& [pattern, access] : rules.glob) {
      const Decision glob{false, &source, resource, Match::kGlob, pattern, access};
      if (Meets(access, wanted) || (base.source != nullptr && Rank(glob) <= Rank(base))) continue;
      work_done += kMatchWork + 4 * prefix.size();
      if (work_done > work_max) return TooCostly(source, resource, false);
      if (MatchGlob(pattern, prefix).some_below) return glob;
    }
  }
  return base;
}

bool WritesAny(const Authorizer& rights, Resource resource) {
  const Decision none = rights.DecidePrefix(resource, "", kNoWrite);
  // A glob is reported even if another rule overrides it. It matches its own pattern.
  return !none.allowed && (none.match != Match::kGlob ||
                           rights.Decide(resource, none.pattern, Access::kWrite).allowed);
}

}  // namespace konsul::policy
