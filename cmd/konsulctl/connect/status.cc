#include "cmd/konsulctl/connect/status.h"

#include <boost/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/api.h"
#include "cmd/konsulctl/command.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/listing.h"
#include "cmd/konsulctl/pretty_json.h"
#include "cmd/konsulctl/table.h"
#include "core/base/escape.h"
#include "core/base/status.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using Rows = std::vector<std::vector<std::string>>;

// Proxies choose most of these texts.
std::string Cell(const json::object& object, const char* key) {
  const std::string text = Text(object, key);
  return text.empty() ? "-" : EscapeControls(text);
}

std::string Streams(const json::object& all) {
  Rows rows = {{"Proxy", "Service", "Kind", "Protocol", "Status", "Connected"}};
  std::string problems;
  for (const json::object& stream : Objects(all, "Proxies")) {
    rows.push_back({Cell(stream, "ProxyID"), Cell(stream, "Service"), Cell(stream, "Kind"),
                    Cell(stream, "Protocol"), Cell(stream, "Status"), Cell(stream, "Connected")});
    for (const std::string& each : record::JsonView(stream, "Problems").Texts()) {
      absl::StrAppend(&problems, Cell(stream, "ProxyID"), ": ", EscapeControls(each.c_str()), "\n");
    }
  }
  if (rows.size() == 1) return "No proxy is connected to this agent.\n";
  return absl::StrCat(Table(rows), problems.empty() ? "" : "\n", problems);
}

absl::StatusOr<Outcome> Status(Api& api, const flags::Parsed& parsed) {
  if (!parsed.positional.empty()) {
    KONSUL_ASSIGN_OR_RETURN(
        const std::string body,
        RequestBody(api, "GET", "/v1/agent/connect/xds/" + parsed.positional[0], {}));
    KONSUL_ASSIGN_OR_RETURN(const json::object dump, ParseObject(body));
    return Outcome::Ok(PrettyJson(dump));
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string streams,
                          RequestBody(api, "GET", "/v1/agent/connect/proxies", {}));
  // The local streams matter most when no server is reachable.
  const absl::StatusOr<std::string> reports = RequestBody(api, "GET", "/v1/connect/rejections", {});
  json::object all;
  KONSUL_ASSIGN_OR_RETURN(all["Proxies"], ParseArray(streams));
  KONSUL_ASSIGN_OR_RETURN(all["Rejections"], ParseArray(reports.value_or("[]")));
  Rows rows = {{"Node", "Proxy", "Type", "Error"}};
  for (const json::object& report : Objects(all, "Rejections")) {
    for (const json::object& each : Objects(report, "Rejections")) {
      rows.push_back({Cell(report, "Node"), Cell(report, "ProxyID"), Cell(each, "Type"),
                      Cell(each, "Message")});
    }
  }
  Outcome outcome = Outcome::Ok(WantsJson(parsed) ? PrettyJson(all) : Streams(all));
  if (rows.size() > 1 && !WantsJson(parsed)) {
    absl::StrAppend(&outcome.out, "\nRejected configuration in the datacenter:\n", Table(rows));
  }
  if (!reports.ok()) {
    outcome.error = absl::StrCat("cannot list rejections: ", reports.status().message());
  }
  if (rows.size() > 1 || !reports.ok()) outcome.code = kExitFailure;
  return outcome;
}

}  // namespace

Command ConnectStatusCommand() {
  return {"connect status",
          "[PROXY_ID]",
          "Show this agent's proxies and the datacenter's rejected configuration.\n\n"
          "Exits with 1 if a proxy rejects its configuration. With PROXY_ID, prints the xDS\n"
          "resources of that proxy as JSON, without private keys.",
          {},
          0,
          1,
          Status};
}

}  // namespace konsul::ctl
