// Config entries and legacy intentions of Consul's snapshots. Errors are as in ConsulType::import.
// Only MergeIntentions suspends.
#ifndef KONSUL_CORE_SNAPSHOT_CONSUL_ENTRIES_H_
#define KONSUL_CORE_SNAPSHOT_CONSUL_ENTRIES_H_

#include <boost/json/value.hpp>
#include <map>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "core/fiber/scheduler.h"
#include "core/snapshot/consul_records.h"
#include "core/state/table.h"

namespace konsul::snapshot {

absl::Status ImportConfigEntry(const boost::json::value& record, ImportedRows& rows);

// Consul before 1.9 has one record for each intention. It becomes a provisional row, and
// MergeIntentions turns those of each destination into one service-intentions entry.
absl::Status ImportIntention(const boost::json::value& record, ImportedRows& rows);
absl::Status MergeIntentions(std::map<std::pair<state::Table, std::string>, std::string>& rows,
                             fiber::Scheduler& scheduler);

}  // namespace konsul::snapshot

#endif  // KONSUL_CORE_SNAPSHOT_CONSUL_ENTRIES_H_
