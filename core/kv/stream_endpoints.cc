#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/api/endpoint.h"
#include "core/api/events.h"
#include "core/base/status.h"
#include "core/kv/access.h"
#include "core/kv/stream.h"
#include "core/record/json.h"

namespace konsul::kv {
namespace {

using http::Request;
using http::Response;
using record::JsonWriter;
using Kind = StreamEvent::Kind;

const char* NameOf(Kind kind) {
  switch (kind) {
    case Kind::kState:
      return "state";
    case Kind::kChange:
      return "change";
    case Kind::kProgress:
      return "progress";
    case Kind::kTooLate:
      return "too-late";
    case Kind::kAlive:
      break;
  }
  return "";
}

void WriteChange(const StreamEvent::Change& change, JsonWriter& json) {
  json.BeginObject();
  json.Add("Op", change.deleted ? "delete" : "put");
  if (change.deleted) {
    json.Add("Key", change.entry.key);
    json.Add("Index", change.entry.modify_index);
    if (!json.name_space().empty()) json.Add("Namespace", json.name_space());
  } else {
    json.Key("Pair");
    record::WriteJson(change.entry, json);
  }
  json.EndObject();
}

// One line, as an event's data has to be.
std::string DataOf(const StreamEvent& event, absl::string_view name_space) {
  JsonWriter json(false, name_space);
  json.BeginObject();
  json.Add("Index", event.index.value);
  if (event.kind == Kind::kTooLate) {
    json.Add("Oldest", event.oldest.value);
  }
  if (event.more) {
    json.Add("More", true);
  }
  if (event.kind == Kind::kState || event.kind == Kind::kChange) {
    json.Key(event.kind == Kind::kState ? "Pairs" : "Changes");
    json.BeginArray();
    for (const StreamEvent::Change& change : event.changes) {
      if (event.kind == Kind::kState) {
        record::WriteJson(change.entry, json);
      } else {
        WriteChange(change, json);
      }
    }
    json.EndArray();
  }
  json.EndObject();
  return json.Take();
}

class Events final : public api::EventSource {
 public:
  Events(std::unique_ptr<Stream> stream, absl::string_view name_space)
      : stream_(std::move(stream)), name_space_(name_space) {}

  absl::StatusOr<std::optional<api::Event>> Next() override {
    KONSUL_ASSIGN_OR_RETURN(const std::optional<StreamEvent> event, stream_->Next());
    if (!event) return std::nullopt;
    api::Event out{.name = NameOf(event->kind), .last = event->kind == Kind::kTooLate};
    if (event->kind != Kind::kAlive) out.data = DataOf(*event, name_space_);
    if (!event->more) out.id = event->index;
    return out;
  }
  std::unique_ptr<fiber::Continuation> Wait() override { return stream_->Wait(); }
  Instant deadline() const override { return stream_->deadline(); }

 private:
  const std::unique_ptr<Stream> stream_;
  const absl::string_view name_space_;  // of the node
};

api::Answer Open(api::Call& call) {
  const Request& request = call.request;
  StreamRequest wanted;
  wanted.consistency = call.read.consistency;
  KONSUL_ASSIGN_OR_RETURN(wanted.after, api::ParseLastEvent(request));
  const absl::string_view table = request.Query("table").value_or("kv");
  if (table != "kv") {
    return absl::InvalidArgumentError(
        absl::StrCat("Unknown table \"", absl::Utf8SafeCEscape(table), "\"; there is: kv"));
  }
  for (const absl::string_view prefix : request.QueryAll("prefix")) {
    wanted.prefixes.emplace_back(prefix);
  }
  wanted.coalesce = request.HasQuery("coalesce");
  for (const std::string& prefix : state::DistinctPrefixes(wanted.prefixes)) {
    KONSUL_RETURN_IF_ERROR(AuthorizeList(call.caller, call.node, prefix));
  }
  wanted.identity = call.caller.identity;
  if (wanted.identity != nullptr && wanted.after && *wanted.after < wanted.identity->changed) {
    return Response::Text(
        410,
        "The token's permissions have changed since that index. Start again without an index.");
  }
  absl::StatusOr<std::unique_ptr<Stream>> stream = Stream::Open(call.node, std::move(wanted));
  if (absl::IsFailedPrecondition(stream.status())) {
    return Response::Text(410, stream.status().message());
  }
  KONSUL_RETURN_IF_ERROR(stream.status());
  return api::EventReply(
      std::make_unique<Events>(*std::move(stream), api::ShownNamespace(call.node)), &call.node);
}

}  // namespace

api::Endpoints StreamEndpoints() {
  return {{.method = "GET",
           .path = "/v1/stream",
           .name = "stream",
           .about = "Stream changes under key prefixes as server-sent events.",
           .needs = api::kKeyRead,
           .handler = &Open,
           .reads = api::Reads::kConsistency,
           .parameters = {"prefix", "coalesce", "table", "index"},
           .uses = api::Uses::kPrefixes}};
}

}  // namespace konsul::kv
