// Konsul's additions to the event API: paging through retained events, and following new ones.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/log_stream.h"
#include "core/api/page.h"
#include "core/base/status.h"
#include "core/event/event.h"
#include "core/event/feature.h"
#include "core/event/recipients.h"
#include "core/event/retention.h"
#include "core/http/growing_reply.h"
#include "core/record/json_impl.h"
#include "core/record/text.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::event {
namespace {

// A page ends once its events have this many bytes.
constexpr size_t kPageBytes = 2 << 20;

// An event as in /v1/event/list, with its time.
struct TimedEvent {
  std::string id, name, payload, node_filter, service_filter, tag_filter;
  uint64_t ltime = 0;
  std::string time;

  static constexpr auto Fields() {
    using record::Field;
    using record::kNotStored;
    using T = TimedEvent;
    return record::List(
        Field("ID", &T::id, kNotStored), Field("Name", &T::name, kNotStored),
        record::Bytes("Payload", &T::payload, kNotStored),
        Field("NodeFilter", &T::node_filter, kNotStored),
        Field("ServiceFilter", &T::service_filter, kNotStored),
        Field("TagFilter", &T::tag_filter, kNotStored), record::Constant("Version", 1),
        Field("LTime", &T::ltime, kNotStored),
        Field("Time", &T::time, kNotStored).About("RFC 3339; empty below feature level 4."),
        record::Unused{"Namespace", false});
  }
};

TimedEvent WithTime(const Event& event) {
  const bool timed = event.time != Duration::zero();
  return {event.id,
          event.name,
          event.payload,
          event.node_filter,
          event.service_filter,
          event.tag_filter,
          event.ltime,
          timed ? record::FormatRfc3339(WallTime{event.time.count()}) : ""};
}

api::Answer Browse(api::Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const api::Page page, api::Page::Parse(call.request));
  const std::optional<uint64_t> from = page.from.empty() ? UINT64_MAX : state::DecodeU64(page.from);
  if (!from) {
    return absl::InvalidArgumentError(
        "Invalid cursor: pass Next of the previous page unchanged, or omit it");
  }
  const absl::string_view name = call.request.Query("name").value_or("");
  const auto query = [](const state::ReadTxn& txn, state::WatchSet& watches) {
    watches.Prefix(state::Table::kEvents, "");
    return LastChangeOf(txn);
  };
  KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call, query));
  KONSUL_ASSIGN_OR_RETURN(const uint64_t count, ReadMetaU64(*tables, state::kMetaEventCount));
  std::vector<TimedEvent> items;
  std::string next;
  http::GrowingReply bytes(call.node.replies);
  for (uint64_t ltime = std::min(*from, count); ltime > 0; --ltime) {
    KONSUL_ASSIGN_OR_RETURN(const auto event,
                            state::FindRow<Event>(*tables, state::EncodeU64(ltime)));
    if (!event || event->expired) break;
    if (!name.empty() && event->name != name) continue;
    if (!call.caller.Sees(api::Resource::kEvent, event->name)) continue;
    if (items.size() == page.limit || bytes.size() >= kPageBytes) {
      next = state::EncodeU64(ltime);
      break;
    }
    KONSUL_RETURN_IF_ERROR(bytes.Add(event->name.size() + event->payload.size() +
                                     event->node_filter.size() + event->service_filter.size() +
                                     event->tag_filter.size()));
    items.push_back(WithTime(*event));
  }
  KONSUL_RETURN_IF_ERROR(tables->status());
  return api::PageReply(call.request, items, next);
}

api::Answer Stream(api::Call& call) {
  std::set<std::string> names;
  for (const absl::string_view name : call.request.QueryAll("name")) {
    if (name.empty()) return absl::InvalidArgumentError("Missing name");
    names.emplace(name);
  }
  const auto read = [names, node = api::AskedNode(call), identity = call.caller.identity](
                        absl::string_view row,
                        record::JsonWriter* json) -> absl::StatusOr<std::optional<Index>> {
    KONSUL_ASSIGN_OR_RETURN(const Event event, record::Decode<Event>(row));
    if (event.expired) return std::nullopt;
    if (json != nullptr && (names.empty() || names.contains(event.name)) && IsFor(event, node) &&
        (identity == nullptr || identity->authorizer.Reads(api::Resource::kEvent, event.name))) {
      record::WriteJson(WithTime(event), *json);
    }
    return Index(event.index);
  };
  return api::LogReply(call, {.table = state::Table::kEvents,
                              .count = state::kMetaEventCount,
                              .items = "Events",
                              .names = names.size(),
                              .floor = &FloorOf,
                              .read = read});
}

// net/websocket intercepts handshakes, so only other requests get here, including all of HTTP/2.
api::Answer NotAHandshake(api::Call& /*call*/) {
  return http::Response::Text(
      426,
      "/v1/ws needs a WebSocket handshake over HTTP/1.1; HTTP/2 is not supported. A proxy must "
      "pass on the Upgrade and Connection headers.");
}

}  // namespace

api::Endpoints LiveEndpoints() {
  return {
      {.method = "GET",
       .path = "/v1/browse/events",
       .name = "browseEvents",
       .about = "Page through the retained user events, newest first.",
       .needs = api::kEventRead.Rows(),
       .handler = &Browse,
       .reads = api::Reads::kBlocking,
       .parameters = {"name", "limit", "cursor"},
       .records = {{"TimedEvent", &record::Describe<TimedEvent>}}},
      {.method = "GET",
       .path = "/v1/stream/events",
       .name = "streamEvents",
       .about = "Stream new user events as server-sent events.",
       .needs = api::kEventRead.Rows(),
       .handler = &Stream,
       .reads = api::Reads::kConsistency,
       .parameters = {"name", "index"}},
      {.method = "GET",
       .path = "/v1/ws",
       .name = "webSocket",
       .about = "Open a WebSocket for subscriptions to keys, services, health, events and queries.",
       .needs = api::kAnyone,
       .handler = &NotAHandshake,
       .own = true,
       .tenancy = api::Tenancy::kGlobal},
  };
}

}  // namespace konsul::event
