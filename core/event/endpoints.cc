#include <string>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/api/endpoint.h"
#include "core/api/execute.h"
#include "core/api/list.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/event/event.h"
#include "core/event/recipients.h"
#include "core/filter/regex.h"
#include "core/idempotency/execute.h"
#include "core/record/json.h"
#include "core/state/level.h"

namespace konsul::event {
namespace {

using api::Answer;
using api::Call;

absl::Status CheckFilter(const char* what, const std::string& pattern) {
  if (pattern.empty()) return absl::OkStatus();
  const absl::Status status = filter::Regex::Compile(pattern).status();
  if (status.ok()) return status;
  return absl::FailedPreconditionError(
      absl::StrCat("Invalid ", what, " filter: ", status.message()));
}

Answer Fire(Call& call) {
  const auto parameter = [&](const char* name) {
    return std::string(call.request.Query(name).value_or(""));
  };
  uint64_t random = call.node.ids.NewRandom();
  Event event{.id = absl::StrCat(absl::Hex(random)),
              .name = std::string(call.rest),
              .payload = call.request.body,
              .node_filter = parameter("node"),
              .service_filter = parameter("service"),
              .tag_filter = parameter("tag"),
              .time = Duration(call.node.env.clock.WallNow().ns),
              .retained = call.node.options.event_retention > Duration::zero()};
  if (event.name.empty()) return absl::InvalidArgumentError("Missing name");
  if (!event.tag_filter.empty() && event.service_filter.empty()) {
    return absl::FailedPreconditionError("Cannot provide tag filter without service filter");
  }
  KONSUL_RETURN_IF_ERROR(CheckFilter("node", event.node_filter));
  KONSUL_RETURN_IF_ERROR(CheckFilter("service", event.service_filter));
  KONSUL_RETURN_IF_ERROR(CheckFilter("tag", event.tag_filter));
  if (!event.node_filter.empty() || !event.service_filter.empty()) {
    api::ReadMeta meta;
    KONSUL_ASSIGN_OR_RETURN(const auto tables,
                            api::Freeze(call.node, {}, meta, [](auto&, auto&) { return Index(); }));
    if (state::LevelOf(*tables) >= state::kLevelConsulParity) {
      const auto yield = [&] {
        KONSUL_RETURN_IF_ERROR(tables->BecomeLong());
        return call.node.env.scheduler.YieldInBackground();
      };
      KONSUL_ASSIGN_OR_RETURN(event.recipients, RecipientsOf(*tables, event, yield));
    }
    KONSUL_RETURN_IF_ERROR(tables->status());
  }
  idempotency::Write write(call);
  KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, write.ExecuteAuthorized(event, &event.id));
  if (!absl::SimpleHexAtoi(event.id, &random)) return absl::DataLossError("a receipt is damaged");
  event.id = EventId(random, outcome.index);
  return write.Mark(api::RecordReply(call.request, event));
}

Answer ListEvents(Call& call) {
  const std::string name(call.request.Query("name").value_or(""));
  const std::string node = api::AskedNode(call);
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet& watches) {
    watches.Prefix(state::Table::kEvents, "");
    return LastOf(txn, name, node);
  };
  KONSUL_ASSIGN_OR_RETURN(auto tables, api::Freeze(call, query));
  const auto named = [name, node](const Event& event) {
    return !event.expired && (name.empty() || event.name == name) && IsFor(event, node);
  };
  api::Rows rows = api::AllRows<Event>(api::VisibleBy(api::Resource::kEvent, &Event::name), named);
  KONSUL_ASSIGN_OR_RETURN(rows.keys, NewestKeys(*tables));
  return api::ListReply(call, std::move(tables), std::move(rows));
}

}  // namespace

api::Endpoints MakeEndpoints() {
  const api::Schema schema = {"Event", &record::Describe<Event>};
  return {
      {.method = "PUT",
       .path = "/v1/event/fire/{name}",
       .name = "eventFire",
       .about = "Fire a user event.",
       .needs = api::kEventWrite.OnPath(),
       .handler = &Fire,
       .parameters = {"node", "service", "tag"},
       .records = {schema}},
      {.method = "GET",
       .path = "/v1/event/list",
       .name = "eventList",
       .about = "List the last 256 user events, oldest first.",
       .needs = api::kEventRead.Rows(),
       .handler = &ListEvents,
       .reads = api::Reads::kBlocking,
       .parameters = {"name"},
       .records = {schema}},
  };
}

}  // namespace konsul::event
