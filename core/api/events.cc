#include "core/api/events.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/api/long_reads.h"
#include "core/api/namespaces.h"
#include "core/api/node.h"
#include "core/base/status.h"

namespace konsul::api {
namespace {

// For browsers, which come back by themselves; with the proxies' own buffers out of the way.
constexpr char kPreamble[] = "retry: 1000\n\n";

}  // namespace

// Only an event with an id changes where a client goes on; with an empty one it begins anew.
void AppendEvent(const Event& event, std::string& out) {
  if (event.name.empty()) {
    out.append(":\n\n");
    return;
  }
  absl::StrAppend(&out, "event: ", event.name, "\n");
  if (event.last) {
    out.append("id\n");
  } else if (event.id) {
    absl::StrAppend(&out, "id: ", event.id->value, "\n");
  }
  absl::StrAppend(&out, "data: ", event.data, "\n\n");
}

namespace {

class EventStream : public http::BodyStream {
 public:
  EventStream(std::unique_ptr<EventSource> source, const Node* node)
      : source_(std::move(source)), node_(node) {}
  ~EventStream() override { wakes.reset(); }  // it may wait in a list that the source owns

  absl::StatusOr<Step> Next(std::string& out) override {
    // Whoever streams goes on elsewhere from where he is.
    if (answer_now) return Step::kEnd;
    if (!std::exchange(begun_, true)) out.append(kPreamble);
    KONSUL_RETURN_IF_ERROR(PaceBacklog());
    std::optional<Event> event;
    if (!IsDeleted()) {
      KONSUL_ASSIGN_OR_RETURN(event, source_->Next());
    }
    // Again, because the source may have suspended.
    if (IsDeleted()) event = Event{.name = "namespace-deleted", .data = "{}", .last = true};
    if (!event) {
      burst_bytes_ = 0;
      wakes = source_->Wait();
      deadline = source_->deadline();
      return Step::kWaits;
    }
    AppendEvent(*event, out);
    burst_bytes_ += LongReads::kRowBytes + event->data.size();
    return event->last ? Step::kEnd : Step::kMore;
  }

 private:
  // A stream that catches up takes its turns in the background, so that many delay nobody else.
  absl::Status PaceBacklog() {
    if (node_ == nullptr || burst_bytes_ < node_->streams.options.piece_bytes / 2) {
      return absl::OkStatus();
    }
    burst_bytes_ = 0;
    return node_->env.scheduler.YieldInBackground();
  }

  bool IsDeleted() const {
    if (node_ == nullptr || node_->scope == 0) return false;
    const std::shared_ptr<Node> current = node_->root.namespaces->Find(node_->name_space);
    return current == nullptr || current->scope != node_->scope;
  }

  const std::unique_ptr<EventSource> source_;
  const Node* const node_;
  bool begun_ = false;
  size_t burst_bytes_ = 0;  // since it last waited or yielded
};

}  // namespace

absl::string_view ShownNamespace(const Node& node) {
  return node.scope == 0 ? absl::string_view() : absl::string_view(node.name_space);
}

http::Response EventReply(std::unique_ptr<EventSource> source, const Node* node) {
  http::Response response;
  response.headers.Set("Content-Type", "text/event-stream");
  response.headers.Set("Cache-Control", "no-store");
  response.headers.Set("X-Accel-Buffering", "no");
  response.stream = std::make_shared<EventStream>(std::move(source), node);
  return response;
}

absl::StatusOr<std::optional<Index>> ParseLastEvent(const http::Request& request) {
  absl::string_view text = request.Query("index").value_or("");
  const absl::string_view last =
      absl::StripAsciiWhitespace(request.headers.Get("Last-Event-ID").value_or(""));
  const bool by_header = !last.empty();
  if (by_header) text = last;
  if (text.empty()) return std::nullopt;
  uint64_t index = 0;
  if (!std::all_of(text.begin(), text.end(), absl::ascii_isdigit) ||
      !absl::SimpleAtoi(text, &index)) {
    return absl::InvalidArgumentError(by_header ? "Invalid Last-Event-ID" : "Invalid index");
  }
  // As of a read, 0 is none.
  return index == 0 ? std::nullopt : std::make_optional(Index(index));
}

}  // namespace konsul::api
