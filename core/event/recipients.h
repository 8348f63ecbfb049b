// Which nodes an event is for. Its filters are evaluated once, when it is fired, so that a later
// change to the catalog neither replays nor withdraws it.
#ifndef KONSUL_CORE_EVENT_RECIPIENTS_H_
#define KONSUL_CORE_EVENT_RECIPIENTS_H_

#include <string>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/event/event.h"
#include "core/state/table_store.h"

namespace konsul::event {

// Event::recipients for the nodes of the catalog: a marker byte, and a hash of 8 bytes for each
// node that matches. A service matches by name or ID. Calls `yield`, which may suspend, in between.
// InvalidArgument: a filter is no regular expression.
absl::StatusOr<std::string> RecipientsOf(const state::ReadTxn& txn, const Event& event,
                                         absl::FunctionRef<absl::Status()> yield);

// An event that was fired below feature level 1 has no recipients; only its node filter counts.
bool IsFor(const Event& event, absl::string_view node);

}  // namespace konsul::event

#endif  // KONSUL_CORE_EVENT_RECIPIENTS_H_
