// The record types of Consul's snapshots, and the rows that they become. Pure.
#ifndef KONSUL_CORE_SNAPSHOT_CONSUL_RECORDS_H_
#define KONSUL_CORE_SNAPSHOT_CONSUL_RECORDS_H_

#include <boost/json/value.hpp>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/state/table.h"

namespace konsul::snapshot {

struct ImportedRow {
  state::Table table;
  std::string key, value;
  // Rows that it depends on. If one was skipped, it is stored as `fallback`, or else skipped too.
  std::vector<std::pair<state::Table, std::string>> needs = {};
  std::string fallback = {};
  bool shared = false;  // it is in the default namespace, whichever its record names
};
using ImportedRows = std::vector<ImportedRow>;

struct ConsulType {
  std::string name;  // as `consul snapshot inspect` has it
  // Null: records of this type are skipped. An error says why the record cannot be stored.
  // Unimplemented is no failure: it names a part of the record that was skipped.
  absl::Status (*import)(const boost::json::value& record, ImportedRows& rows) = nullptr;
  // Whether an error fails the import: without the record, Konsul might allow more than Consul did.
  bool restricts = false;
};

ConsulType ConsulTypeOf(uint8_t type);

// RFC 3339 for Go's binary form of a time, or MessagePack's timestamp extension behind its type
// byte.
absl::StatusOr<std::string> TimeText(absl::string_view bytes);

}  // namespace konsul::snapshot

#endif  // KONSUL_CORE_SNAPSHOT_CONSUL_RECORDS_H_
