#include "core/query/template.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/filter/regex.h"

namespace konsul::query {
namespace {

absl::Status Wrong(absl::string_view what) {
  return absl::FailedPreconditionError(absl::StrCat("failed compiling template: ", what));
}

class Template {
 public:
  static absl::StatusOr<Template> Of(const PreparedQuery& query, absl::string_view name) {
    Template made(query, name);
    if (query.options.type != kNamePrefixMatch) {
      return Wrong(absl::StrCat("Bad Template.Type '", query.options.type, "'"));
    }
    if (query.options.regexp.empty()) return made;
    const auto regex = filter::Regex::Compile(query.options.regexp, filter::Regex::Groups::kKept);
    if (!regex.ok()) return Wrong(absl::StrCat("Bad Regexp: ", regex.status().message()));
    made.groups_ = regex->Match(name);
    return made;
  }

  // `where` is for errors: "Service.Tags[1]".
  absl::Status Expand(absl::string_view where, std::string& text) const {
    std::string out;
    absl::string_view rest = text;
    while (!rest.empty()) {
      const size_t dollar = std::min(rest.find("${"), rest.size());
      const bool escaped = dollar > 0 && dollar < rest.size() && rest[dollar - 1] == '$';
      absl::StrAppend(&out, rest.substr(0, escaped ? dollar - 1 : dollar));
      rest.remove_prefix(dollar);
      if (rest.empty()) break;
      rest.remove_prefix(2);
      if (escaped) {
        out += "${";
        continue;
      }
      const size_t end = rest.find('}');
      if (end == rest.npos) {
        return Wrong(absl::StrCat("Bad format '", text, "' in ", where, ": } is missing"));
      }
      const absl::StatusOr<std::string> value = Evaluate(rest.substr(0, end));
      if (!value.ok()) {
        return Wrong(absl::StrCat("Bad evaluation for '", text, "' in ", where, ": ",
                                  value.status().message()));
      }
      out += *value;
      rest.remove_prefix(end + 1);
    }
    text = std::move(out);
    return absl::OkStatus();
  }

 private:
  Template(const PreparedQuery& query, absl::string_view name) : prefix_(query.name), full_(name) {}

  absl::StatusOr<std::string> Evaluate(absl::string_view expression) const {
    expression = absl::StripAsciiWhitespace(expression);
    if (expression == "name.full") return full_;
    if (expression == "name.prefix") return prefix_;
    // Both match in either case, and DNS makes all letters small.
    if (expression == "name.suffix") return full_.substr(std::min(prefix_.size(), full_.size()));
    if (expression == "agent.segment") return "";
    absl::string_view number = expression;
    if (absl::ConsumePrefix(&number, "match(") && absl::ConsumeSuffix(&number, ")")) {
      uint32_t group = 0;
      if (absl::SimpleAtoi(number, &group)) return group < groups_.size() ? groups_[group] : "";
      return absl::InvalidArgumentError(absl::StrCat("match() takes a number, not ", number));
    }
    return absl::InvalidArgumentError(absl::StrCat(
        "unknown variable accessed: ", expression,
        " (there are name.full, name.prefix, name.suffix, match(N) and agent.segment)"));
  }

  std::string prefix_, full_;
  std::vector<std::string> groups_;
};

using Visit = std::function<absl::Status(absl::string_view where, std::string& text)>;

absl::Status VisitAll(absl::string_view where, std::vector<std::string>& texts,
                      const Visit& visit) {
  for (size_t i = 0; i < texts.size(); ++i) {
    KONSUL_RETURN_IF_ERROR(visit(absl::StrCat(where, "[", i, "]"), texts[i]));
  }
  return absl::OkStatus();
}
absl::Status VisitAll(absl::string_view where, record::Texts& texts, const Visit& visit) {
  for (auto& [key, text] : texts) {
    KONSUL_RETURN_IF_ERROR(visit(absl::StrCat(where, "[", key, "]"), text));
  }
  return absl::OkStatus();
}

absl::Status VisitAll(ServiceQuery& service, const Visit& visit) {
  KONSUL_RETURN_IF_ERROR(visit("Service.Service", service.service));
  KONSUL_RETURN_IF_ERROR(visit("Service.SamenessGroup", service.sameness_group));
  KONSUL_RETURN_IF_ERROR(visit("Service.Peer", service.peer));
  KONSUL_RETURN_IF_ERROR(visit("Service.Near", service.near));
  Failover& failover = service.failover;
  KONSUL_RETURN_IF_ERROR(VisitAll("Service.Failover.Datacenters", failover.datacenters, visit));
  for (Failover::Target& target : failover.targets) {
    KONSUL_RETURN_IF_ERROR(visit("Service.Failover.Targets", target.peer));
    KONSUL_RETURN_IF_ERROR(visit("Service.Failover.Targets", target.datacenter));
    KONSUL_RETURN_IF_ERROR(visit("Service.Failover.Targets", target.service));
  }
  KONSUL_RETURN_IF_ERROR(VisitAll("Service.IgnoreCheckIDs", service.ignored_checks, visit));
  KONSUL_RETURN_IF_ERROR(VisitAll("Service.Tags", service.tags, visit));
  KONSUL_RETURN_IF_ERROR(VisitAll("Service.NodeMeta", service.node_meta, visit));
  return VisitAll("Service.ServiceMeta", service.service_meta, visit);
}

}  // namespace

absl::StatusOr<PreparedQuery> FillIn(PreparedQuery query, absl::string_view name) {
  KONSUL_ASSIGN_OR_RETURN(const Template with, Template::Of(query, name));
  KONSUL_RETURN_IF_ERROR(VisitAll(query.service, [&](absl::string_view where, std::string& text) {
    return with.Expand(where, text);
  }));
  if (query.options.remove_empty_tags) {
    std::erase_if(query.service.tags, [](const std::string& tag) { return tag.empty(); });
  }
  return query;
}

absl::Status ValidateTemplate(const PreparedQuery& query) { return FillIn(query, "").status(); }

}  // namespace konsul::query
