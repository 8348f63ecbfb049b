#include "cmd/konsulctl/connect/registration.h"

#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/connect/xds_client.h"
#include "core/base/status.h"
#include "core/mesh/defaults/merge.h"
#include "core/record/json_view.h"

namespace konsul::ctl {

using record::JsonView;

absl::StatusOr<std::string> FindProxy(Api& api, const std::string& kind,
                                      const std::string& wanted) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value services, FindJson(api, "/v1/agent/services"));
  const bool sidecar = kind == "connect-proxy";
  std::vector<std::string> ids;
  for (const auto& [id, service] : JsonView(&services).Members()) {
    const JsonView owner = sidecar ? service["Proxy"]["DestinationServiceID"] : service["Service"];
    if (service["Kind"].Text() != kind) continue;
    if (wanted.empty() || absl::EqualsIgnoreCase(owner.Text(), wanted)) ids.push_back(id);
  }
  if (ids.size() == 1) return ids[0];
  const std::string what = absl::StrCat(sidecar ? "sidecar proxy" : kind, " registered",
                                        wanted.empty() ? "" : " for ", wanted);
  if (!ids.empty()) {
    return absl::FailedPreconditionError(absl::StrCat(
        "More than one ", what,
        ". Start proxy with -proxy-id and one of the following IDs: ", absl::StrJoin(ids, ", ")));
  }
  return absl::NotFoundError(absl::StrCat(
      "No ", what, " with this agent, or the token cannot read it. ",
      sidecar ? "Add connect { sidecar_service {} } to the service." : "Use -register."));
}

absl::StatusOr<boost::json::value> ReadSidecar(Api& api, const std::string& id,
                                               const std::string& node) {
  KONSUL_ASSIGN_OR_RETURN(
      const boost::json::value found,
      FindJson(api, node.empty() ? "/v1/agent/service/" + id : "/v1/catalog/node/" + node));
  const JsonView service = node.empty() ? JsonView(found) : JsonView(found)["Services"][id];
  if (service["Kind"].Text() != "connect-proxy") {
    return absl::NotFoundError(absl::StrCat(
        "No sidecar proxy with the ID \"", id, "\" is registered ",
        node.empty() ? "with this agent" : "on " + node, ", or the token cannot read it."));
  }
  KONSUL_ASSIGN_OR_RETURN(
      const boost::json::value config,
      FindJson(api, "/v1/mesh/service-config/" + service["Proxy"]["DestinationServiceName"].Text(),
               {{"stale", ""}}));
  boost::json::value merged = service.Value();
  central::Merge(JsonView(config).Object(), merged.get_object());
  return merged;
}

}  // namespace konsul::ctl
