#include <boost/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/no_such_service.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

constexpr absl::string_view kNode = "_node_maintenance";
constexpr absl::string_view kService = "_service_maintenance:";

absl::StatusOr<Outcome> Show(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api.Call("GET", "/v1/agent/checks"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object checks, ParseObject(reply.body));
  boost::json::object chosen;
  std::string out;  // as Consul prints it: scripts look whether there is anything
  for (const auto& [key, check] : checks) {
    const std::string id(key);
    if ((id != kNode && !absl::StartsWith(id, kService)) || !check.is_object()) continue;
    chosen[key] = check;
    absl::StrAppend(&out,
                    id == kNode
                        ? absl::StrCat("Node:\n  Name:   ", Text(check.get_object(), "Node"))
                        : absl::StrCat("Service:\n  ID:     ", absl::StripPrefix(id, kService)),
                    "\n  Reason: ", Text(check.get_object(), "Notes"), "\n\n");
  }
  if (WantsJson(parsed)) {
    return Outcome::Ok(absl::StrCat(boost::json::serialize(boost::json::value(chosen)), "\n"));
  }
  return Outcome::Ok(std::move(out));
}

absl::StatusOr<Outcome> RunMaint(Api& api, const flags::Parsed& parsed) {
  const bool enable = parsed.GetBool("enable"), disable = parsed.GetBool("disable");
  if (enable && disable) return absl::InvalidArgumentError("either -enable or -disable, not both");
  const std::string service = parsed.Get("service");
  if (!enable && !disable) {
    if (service.empty() && !parsed.Has("reason")) return Show(api, parsed);
    return absl::InvalidArgumentError("say -enable or -disable");
  }
  const std::string path = service.empty()
                               ? "/v1/agent/maintenance"
                               : absl::StrCat("/v1/agent/service/maintenance/", service);
  std::vector<http::QueryParameter> query = {{"enable", enable ? "true" : "false"}};
  if (parsed.Has("reason")) query.push_back({"reason", parsed.Get("reason")});
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api.Call("PUT", path, std::move(query)));
  if (reply.status == 404) return Outcome::Failed(NoSuchService(api, service));
  return Outcome::Ok(absl::StrCat(
      service.empty() ? "Node" : "Service", " maintenance is now ", enable ? "enabled" : "disabled",
      service.empty() ? "" : absl::StrCat(" for \"", service, "\""), "\n"));
}

}  // namespace

Command MaintCommand() {
  return {
      "maint",
      "",
      "Enable or disable maintenance mode for a node or service.\n\n"
      "Maintenance mode adds a critical check on the agent to keep traffic away. Without flags,\n"
      "lists anything in maintenance.",
      {{"enable", Kind::kBool, "", "Enable maintenance mode."},
       {"disable", Kind::kBool, "", "Disable maintenance mode."},
       {"service", Kind::kString, "ID", "Service ID. Default: the node and all its services."},
       {"reason", Kind::kString, "TEXT", "Human-readable reason, with -enable."}},
      0,
      0,
      RunMaint};
}

}  // namespace konsul::ctl
