// Server-sent events (https://html.spec.whatwg.org/multipage/server-sent-events.html), in which
// change streams reach their clients: docs/reference/api/stream.md.
#ifndef KONSUL_CORE_API_EVENTS_H_
#define KONSUL_CORE_API_EVENTS_H_

#include <memory>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/ids.h"
#include "core/fiber/continuation.h"
#include "core/http/message.h"

namespace konsul::api {

struct Node;

struct Event {
  absl::string_view name;  // empty: a sign of life and nothing else
  std::string data = {};   // one line
  // Where a client goes on that has this event; nothing: where it would have without it.
  std::optional<Index> id = std::nullopt;
  bool last = false;  // the stream ends, and the client is to begin anew
};

void AppendEvent(const Event& event, std::string& out);

// Made by a handler; used by one fiber at a time.
class EventSource {
 public:
  virtual ~EventSource() = default;
  // Nothing: there is no event before Wait's continuation is woken or deadline() has come. May
  // suspend. After an error the connection is cut.
  virtual absl::StatusOr<std::optional<Event>> Next() = 0;
  // After nothing, and before the next suspension.
  virtual std::unique_ptr<fiber::Continuation> Wait() = 0;
  virtual Instant deadline() const = 0;
};

// 200 with all events until the client leaves, or the namespace of `node`, which outlives the
// response, is deleted. Holds no fiber while there is none.
http::Response EventReply(std::unique_ptr<EventSource> source, const Node* node = nullptr);

// The namespace that events name: empty for the default one.
absl::string_view ShownNamespace(const Node& node);

// Up to where the client knows everything, as it was told by an event's id or says with ?index.
// Nothing: it begins. InvalidArgument when that is no index.
absl::StatusOr<std::optional<Index>> ParseLastEvent(const http::Request& request);

}  // namespace konsul::api

#endif  // KONSUL_CORE_API_EVENTS_H_
