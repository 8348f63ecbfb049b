// Records the spans of sampled requests (docs/guides/telemetry.md#traces). The telemetry runtime
// owns the Tracer, and a node that does not trace has none. Fibers of the node's scheduler only;
// nothing suspends or fails.
#ifndef KONSUL_CORE_TRACE_TRACER_H_
#define KONSUL_CORE_TRACE_TRACER_H_

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <utility>
#include <variant>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "core/base/trace_context.h"
#include "core/env/env.h"

namespace konsul::trace {

// Never text from a request: it could be a value or a secret.
using Attribute = std::pair<absl::string_view, std::variant<absl::string_view, uint64_t>>;

// A span that ends now.
struct Span {
  enum class Kind : uint8_t { kInternal = 1, kServer = 2, kClient = 3 };  // as in OTLP

  absl::string_view name;
  Kind kind = Kind::kInternal;
  TraceContext context;
  uint64_t parent = 0;
  Instant begin;
  bool failed = false;
};

struct Sampler {
  double ratio = 1;
  bool follows_parent = true;
};

class Tracer {
 public:
  using Sink = std::function<void(const Span&, absl::Span<const Attribute>)>;

  Tracer(const env::Env& env, Sampler sampler, Sink sink);

  // The context of a request's span, sampled or not. `parent` may be empty.
  TraceContext Begin(TraceContext parent);
  // A span below `parent` that begins now.
  Span Child(absl::string_view name, TraceContext parent, Span::Kind kind = Span::Kind::kInternal);
  void End(const Span& span, std::initializer_list<Attribute> attributes = {});
  // The sampled span in which the calling fiber works, or an empty context.
  TraceContext Current() const;

 private:
  friend class Scope;

  const env::Env env_;
  const Sampler sampler_;
  const Sink sink_;
  env::Random ids_;
  absl::flat_hash_map<const fiber::Fiber*, TraceContext> current_;  // never iterated
};

// Sets Tracer::Current for its lifetime, if there is a tracer and the context is sampled.
class Scope {
 public:
  Scope(Tracer* tracer, TraceContext context);
  ~Scope();
  Scope(const Scope&) = delete;
  Scope& operator=(const Scope&) = delete;

 private:
  Tracer* const tracer_;
  TraceContext outer_;
};

// Runs `work`, which returns a status and may suspend, in a child of the current span if there is
// one.
auto Within(Tracer* tracer, absl::string_view name, Span::Kind kind, auto work) {
  if (tracer == nullptr || tracer->Current().empty()) return work(TraceContext());
  Span span = tracer->Child(name, tracer->Current(), kind);
  auto result = work(span.context);
  span.failed = !result.ok();
  tracer->End(span);
  return result;
}

}  // namespace konsul::trace

#endif  // KONSUL_CORE_TRACE_TRACER_H_
