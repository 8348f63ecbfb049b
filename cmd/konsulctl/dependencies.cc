#include <boost/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

absl::StatusOr<Outcome> RunDependencies(Api& api, const flags::Parsed& parsed) {
  if (parsed.Has("of") && parsed.Has("on")) {
    return absl::InvalidArgumentError("-of and -on contradict each other");
  }
  KONSUL_ASSIGN_OR_RETURN(std::vector<http::QueryParameter> query, WithMode(parsed, {}));
  for (const char* flag : {"of", "on"}) {
    if (parsed.Has(flag)) query.push_back({flag, parsed.Get(flag)});
  }
  if (parsed.Has("picture")) query.push_back({"format", parsed.Get("picture")});
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("GET", "/v1/catalog/dependencies", std::move(query)));
  if (parsed.Has("picture")) return Outcome::Ok(reply.body);
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::array services, ParseArray(reply.body));
  std::vector<std::vector<std::string>> rows = {{"Service", "Depends on", "Registered", "Cycle"}};
  for (const boost::json::value& each : services) {
    if (!each.is_object()) return NotUnderstood();
    const boost::json::object& service = each.get_object();
    const std::vector<std::string> needs = record::JsonView(service, "DependsOn").Texts();
    const std::string cycle = Text(service, "Cycle");
    rows.push_back({Text(service, "Service"), needs.empty() ? "-" : absl::StrJoin(needs, ", "),
                    Bool(service, "Registered") ? "yes" : "no", cycle.empty() ? "-" : cycle});
  }
  return Outcome::Ok(ListTable(rows, "services with dependencies"));
}

}  // namespace

Command Dependencies() {
  return {
      "dependencies",
      "",
      "Show service dependencies.\n\n"
      "Instances declare them in Meta: {\"depends-on\": \"db, cache\"}. Services in a dependency\n"
      "cycle share a name in the Cycle column.",
      WithReadFlags(
          {{"of", Kind::kString, "SERVICE", "Show this service's transitive dependencies."},
           {"on", Kind::kString, "SERVICE", "Show this service's transitive dependents."},
           {"picture",
            Kind::kString,
            "LANGUAGE",
            "Print a graph for Graphviz (dot) or Mermaid (mermaid).",
            {"dot", "mermaid"}}}),
      0,
      0,
      RunDependencies};
}

}  // namespace konsul::ctl
