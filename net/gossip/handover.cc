#include "net/gossip/handover.h"

#include <algorithm>
#include <utility>

#include "core/base/status.h"
#include "core/env/begun_stream.h"
#include "core/fiber/continuation.h"

namespace konsul::gossip {

void Handover::Give(std::string begin, std::unique_ptr<env::Stream> stream) {
  if (closed_ || waiting_.size() >= kWaitingMax) return;
  waiting_.push_back(std::make_unique<env::BegunStream>(std::move(begin), std::move(stream)));
  given_.WakeOne();
}

absl::StatusOr<std::unique_ptr<env::Stream>> Handover::Accept(Instant deadline) {
  while (waiting_.empty() && !closed_) KONSUL_RETURN_IF_ERROR(given_.Wait(deadline));
  if (closed_) return absl::UnavailableError("closed");
  std::unique_ptr<env::Stream> stream = std::move(waiting_.front());
  waiting_.pop_front();
  return stream;
}

void Handover::Close() {
  closed_ = true;
  waiting_.clear();
  given_.WakeAll();
}

}  // namespace konsul::gossip
