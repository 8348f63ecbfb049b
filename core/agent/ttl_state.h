// What TTL checks last reported, kept across a graceful restart. Plain data; its file is described
// in docs/internals/formats/agent-state.md.
#ifndef KONSUL_CORE_AGENT_TTL_STATE_H_
#define KONSUL_CORE_AGENT_TTL_STATE_H_

#include <string>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/record/field.h"

namespace konsul::agent {

struct TtlState {
  std::string id, status, output;
  Duration left{};  // of its TTL

  static constexpr auto Fields() {
    using record::Hidden;
    return record::List(Hidden(&TtlState::id, 0), Hidden(&TtlState::status, 1),
                        Hidden(&TtlState::output, 2), Hidden(&TtlState::left, 3));
  }
};

struct TtlStates {
  Duration saved{};  // since the Unix epoch: only the wall clock spans a reboot
  std::vector<TtlState> checks;

  static constexpr absl::string_view kNoun = "TTL states";
  static constexpr auto Fields() {
    return record::List(record::Hidden(&TtlStates::saved, 0),
                        record::Hidden(&TtlStates::checks, 1));
  }
};

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_TTL_STATE_H_
