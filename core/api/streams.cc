#include "core/api/streams.h"

#include "absl/strings/str_cat.h"
#include "core/base/reserve.h"

namespace konsul::api {

absl::Status Streams::Check(size_t prefixes) const {
  if (prefixes > options.prefixes_max) {
    return absl::InvalidArgumentError(
        absl::StrCat("Too many prefixes (", prefixes, " > ", options.prefixes_max, ")"));
  }
  if (!FitsLimitOrReserve(options.streams_max, open, own_open)) {
    return absl::ResourceExhaustedError(
        absl::StrCat("Too many streams (", options.streams_max, ") on this server"));
  }
  return absl::OkStatus();
}

void Streams::CountStream(int change) {
  counts->open += static_cast<size_t>(change);
  own_open += static_cast<size_t>(change);
}

void Streams::CountState(int change) {
  counts->states += static_cast<size_t>(change);
  own_states += static_cast<size_t>(change);
}

bool Streams::HasRoomForState() const {
  return FitsLimitOrReserve(options.states_max, states, own_states);
}

}  // namespace konsul::api
