#include <boost/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

absl::StatusOr<Outcome> RunFire(Api& api, const flags::Parsed& parsed) {
  const std::string name = parsed.Get("name");
  if (name.empty()) return absl::InvalidArgumentError("which event? -name=NAME");
  std::string payload;
  if (!parsed.positional.empty()) {
    KONSUL_ASSIGN_OR_RETURN(payload, ReadBinaryValue(parsed.positional[0]));
  }
  std::vector<http::QueryParameter> query;
  for (const char* filter : {"node", "service", "tag"}) {
    if (parsed.Has(filter)) query.push_back({filter, parsed.Get(filter)});
  }
  KONSUL_ASSIGN_OR_RETURN(
      const http::Response reply,
      api.Call("PUT", absl::StrCat("/v1/event/fire/", name), std::move(query), std::move(payload)));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object event, ParseObject(reply.body));
  return Outcome::Ok(absl::StrCat("Event ID: ", Text(event, "ID"), "\n"));
}

absl::StatusOr<Outcome> RunList(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(std::vector<http::QueryParameter> query, WithMode(parsed, {}));
  if (parsed.Has("name")) query.push_back({"name", parsed.Get("name")});
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("GET", "/v1/event/list", std::move(query)));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::array events, ParseArray(reply.body));
  std::vector<std::vector<std::string>> rows = {{"ID", "Name", "LTime", "Payload"}};
  for (const boost::json::value& each : events) {
    if (!each.is_object()) return NotUnderstood();
    const boost::json::object& event = each.get_object();
    std::string payload;
    if (!absl::Base64Unescape(Text(event, "Payload"), &payload)) return NotUnderstood();
    rows.push_back({Text(event, "ID"), Text(event, "Name"), absl::StrCat(Number(event, "LTime")),
                    payload.empty() ? "-" : absl::Utf8SafeCEscape(payload)});
  }
  return Outcome::Ok(ListTable(rows, "events"));
}

}  // namespace

Command EventFire() {
  return {"event fire",
          "[PAYLOAD|@FILE|-]",
          "Fire a user event and print its ID.\n\n"
          "Notifies all event watchers (`konsulctl watch -type=event`). Only recent events are\n"
          "retained, so slow watchers can miss some.",
          {{"name", Kind::kString, "NAME", "Event name. Required."},
           IdempotencyKey(),
           {"node", Kind::kString, "REGEX", "Target nodes with a matching name."},
           {"service", Kind::kString, "REGEX", "Target nodes with a matching service."},
           {"tag", Kind::kString, "REGEX", "With -service: also require a matching tag."}},
          0,
          1,
          RunFire};
}

Command EventList() {
  return {"event list",
          "",
          "List recent user events, oldest first.",
          WithReadFlags({{"name", Kind::kString, "NAME", "Only events with this name."}}),
          0,
          0,
          RunList};
}

}  // namespace konsul::ctl
