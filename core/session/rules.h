// What commands do to sessions, and what the end of a session does to the keys that it holds.
//
// Semantics are those of Consul's sessions
// (https://developer.hashicorp.com/consul/docs/dynamic-app-config/sessions). Time is not here: the
// leader's clock decides when a session or a lock delay is over, and says so by a command (Expire),
// which loses against a renewal before it in the log.
#ifndef KONSUL_CORE_SESSION_RULES_H_
#define KONSUL_CORE_SESSION_RULES_H_

#include <array>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/session/remainder.h"
#include "core/session/session.h"
#include "core/state/effects.h"
#include "core/state/outcome.h"

namespace konsul::session {

state::OutcomeOr Apply(state::Effects& effects, const Create& create);
// Done also when there is none. No while Sweep has yet to release some of its locks.
state::OutcomeOr Apply(state::Effects& effects, const Destroy& destroy);
// No when there is none.
state::OutcomeOr Apply(state::Effects& effects, const Renew& renew);
state::OutcomeOr Apply(state::Effects& effects, const Expire& expire);
state::OutcomeOr Apply(state::Effects& effects, const Sweep& sweep);

// Sessions end with their node, and with a check that they depend on or that becomes critical.
extern const std::array<state::Trigger, 2> kTriggers;
// What the removal of a node does to its sessions.
absl::Status EndAllOfNode(state::Effects& effects, absl::string_view node);

// An operation of a transaction (core/txn/txn.h): why it failed, or nothing.
absl::StatusOr<std::string> Run(state::Effects& effects, const Destroy& op, size_t place,
                                state::TxnResults& results);

}  // namespace konsul::session

#endif  // KONSUL_CORE_SESSION_RULES_H_
