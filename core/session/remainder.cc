#include "core/session/remainder.h"

#include "core/record/codec_impl.h"
#include "core/state/keys.h"

namespace konsul::session {

std::string Remainder::KeyOf(state::Table index, absl::string_view prefix) {
  return std::string(1, static_cast<char>(index)).append(prefix.data(), prefix.size());
}

absl::Status Remainder::Validate() const {
  using state::Table;
  const bool of_locks = index == Table::kSessionKeys && prefix.size() == state::kSessionIdSize;
  const bool of_sessions =
      (index == Table::kNodeSessions || index == Table::kCheckSessions) && prefix.ends_with('\0');
  if (of_locks || of_sessions) return absl::OkStatus();
  return absl::InvalidArgumentError("it names no session, node or check");
}

}  // namespace konsul::session

namespace konsul::record {

template struct Codec<session::Remainder>;
template struct UnionCodec<session::Sweep>;

}  // namespace konsul::record
