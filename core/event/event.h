// Events of users (https://developer.hashicorp.com/consul/api-docs/event): replicated, so that
// every server tells the same ones in the same order.
#ifndef KONSUL_CORE_EVENT_EVENT_H_
#define KONSUL_CORE_EVENT_EVENT_H_

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/record/field.h"
#include "core/state/command_policy.h"
#include "core/state/effects.h"
#include "core/state/outcome.h"
#include "core/state/rows.h"

namespace konsul::event {

// How many /v1/event/list returns. Without event_retention, older ones are deleted.
inline constexpr uint64_t kEventsKept = 256;

// Also the command that fires it: without its times then, and with 16 hexadecimal digits as id.
struct Event {
  std::string id;
  std::string name;
  std::string payload;
  std::string node_filter;
  std::string service_filter;
  std::string tag_filter;
  uint64_t ltime = 0;           // counts all events of the cluster
  uint64_t index = 0;           // of the command that fired it
  std::string recipients = {};  // recipients.h; empty: they were not determined
  Duration time = {};           // since the Unix epoch; 0: fired below state::kLevelHistory
  bool retained = false;        // in the command only: its server has event_retention
  bool expired = false;         // retention.h

  static constexpr state::Table kTable = state::Table::kEvents;
  static constexpr absl::string_view kNoun = "event";
  static constexpr uint8_t kCommand = 11;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kChecked;
  // What people call it.
  std::string Title() const { return absl::StrCat(ltime, " ", name); }
  static constexpr auto Fields() {
    using record::Field;
    return record::List(Field("ID", &Event::id, 0), Field("Name", &Event::name, 1),
                        record::Bytes("Payload", &Event::payload, 2),
                        Field("NodeFilter", &Event::node_filter, 3),
                        Field("ServiceFilter", &Event::service_filter, 4),
                        Field("TagFilter", &Event::tag_filter, 5), record::Constant("Version", 1),
                        Field("LTime", &Event::ltime, 6), record::Hidden(&Event::index, 7),
                        record::Bytes("", &Event::recipients, 8), record::Hidden(&Event::time, 9),
                        record::Hidden(&Event::retained, 10), record::Hidden(&Event::expired, 11),
                        record::Unused{"Namespace", false});
  }
  friend bool operator==(const Event&, const Event&) = default;
};

// The id of the event that the command at `index` fires. Clients of Consul take the exclusive or of
// the two halves of an id for the index at which they wait for the next event; so it is here.
std::string EventId(uint64_t random, Index index);

state::OutcomeOr Apply(state::Effects& effects, const Event& fire);

// The keys of the newest kEventsKept events, oldest first.
absl::StatusOr<std::vector<std::string>> NewestKeys(const state::ReadTxn& txn);

// The index of a query for the events of a name; with an empty one, for all.
// Only those count that are for `node`.
absl::StatusOr<Index> LastOf(const state::ReadTxn& txn, absl::string_view name,
                             absl::string_view node = {});

}  // namespace konsul::event

#endif  // KONSUL_CORE_EVENT_EVENT_H_
