#include "core/trace/tracer.h"

#include "absl/strings/str_cat.h"
#include "core/base/check.h"

namespace konsul::trace {

Tracer::Tracer(const env::Env& env, Sampler sampler, Sink sink)
    : env_(env),
      sampler_(sampler),
      sink_(std::move(sink)),
      ids_(env.random.Fork(absl::StrCat("trace ", env.clock.WallNow().ns))) {}

TraceContext Tracer::Begin(TraceContext parent) {
  TraceContext context = parent.empty() ? TraceContext{ids_.Next() | 1, ids_.Next()} : parent;
  context.span = ids_.Next() | 1;
  // By the trace ID, so that nodes with the same ratio agree.
  constexpr uint64_t kRange = uint64_t{1} << 52;
  if (parent.empty() || !sampler_.follows_parent)
    context.sampled = static_cast<double>(context.low % kRange) < sampler_.ratio * kRange;
  return context;
}

Span Tracer::Child(absl::string_view name, TraceContext parent, Span::Kind kind) {
  return {name,
          kind,
          {parent.high, parent.low, ids_.Next() | 1, parent.sampled},
          parent.span,
          env_.clock.Now()};
}

void Tracer::End(const Span& span, std::initializer_list<Attribute> attributes) {
  KONSUL_CHECK(span.context.sampled && !span.context.empty(), span.name, " is not sampled");
  sink_(span, attributes);
}

TraceContext Tracer::Current() const {
  if (current_.empty()) return {};
  const auto found = current_.find(env_.scheduler.current());
  return found == current_.end() ? TraceContext() : found->second;
}

Scope::Scope(Tracer* tracer, TraceContext context) : tracer_(context.sampled ? tracer : nullptr) {
  if (tracer_ != nullptr)
    outer_ = std::exchange(tracer_->current_[tracer_->env_.scheduler.current()], context);
}

Scope::~Scope() {
  if (tracer_ == nullptr) return;
  const auto own = tracer_->current_.find(tracer_->env_.scheduler.current());
  KONSUL_CHECK(own != tracer_->current_.end(), "a scope ends on another fiber");
  own->second = outer_;
  if (outer_.empty()) tracer_->current_.erase(own);
}

}  // namespace konsul::trace
