// Questions about nodes, services and checks, asked of one moment of the tables; as in
// core/kv/reader.h.
#ifndef KONSUL_CORE_CATALOG_READER_H_
#define KONSUL_CORE_CATALOG_READER_H_

#include <optional>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/catalog/node.h"
#include "core/catalog/service.h"
#include "core/state/table_store.h"

namespace konsul::catalog {

// Nothing for a name that cannot be one.
absl::StatusOr<std::optional<Node>> FindNode(const state::ReadTxn& txn, absl::string_view name);
absl::StatusOr<std::optional<Check>> FindCheck(const state::ReadTxn& txn, absl::string_view node,
                                               absl::string_view id);

absl::StatusOr<std::optional<Service>> FindService(const state::ReadTxn& txn,
                                                   absl::string_view node, absl::string_view id);
// Of a service of the node; with an empty id those of the node alone.
absl::StatusOr<std::vector<Check>> ListChecks(const state::ReadTxn& txn, absl::string_view node,
                                              absl::string_view service);
// Every check has a copy of its instance's tags, so a list of them can take long to free. These
// two hold one copy at a time. An error of `visit` ends the scan and is returned.
absl::Status ScanChecks(const state::ReadTxn& txn, absl::string_view node,
                        absl::string_view service, absl::FunctionRef<absl::Status(Check)> visit);
absl::StatusOr<std::vector<Check>> ListChecksWithoutTags(const state::ReadTxn& txn,
                                                         absl::string_view node,
                                                         absl::string_view service);
// Decodes only the status of a row of kChecks.
absl::StatusOr<bool> IsCriticalRow(absl::string_view row);

// By its UUID, whose letters match in either case; of several, the first by name. See node_ids.h.
absl::StatusOr<std::optional<Node>> FindNodeById(const state::ReadTxn& txn, absl::string_view id);

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_READER_H_
