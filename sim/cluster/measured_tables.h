// Tables that tell what is read and written in them, and are otherwise those below.
#ifndef KONSUL_SIM_CLUSTER_MEASURED_TABLES_H_
#define KONSUL_SIM_CLUSTER_MEASURED_TABLES_H_

#include <cstddef>
#include <functional>
#include <memory>

#include "core/state/table_store.h"

namespace konsul::cluster {

// A row was looked at or is changed; one that is missing or deleted has no value.
using OnRow = std::function<void(size_t value_bytes)>;

// A transaction has committed rows without the index and digest up to which the log is applied. A
// crash just then, which the simulator cannot inject because nothing suspends, would leave tables
// that do not match that index.
using OnPartialCommit = std::function<void()>;

// `tables` outlives what is returned.
std::unique_ptr<state::TableStore> Measured(state::TableStore& tables, OnRow on_row,
                                            OnPartialCommit on_partial);

}  // namespace konsul::cluster

#endif  // KONSUL_SIM_CLUSTER_MEASURED_TABLES_H_
