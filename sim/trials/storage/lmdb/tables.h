// The trials of the LMDB tables. They use real files in the run's folder, because LMDB maps them.
#ifndef KONSUL_SIM_TRIALS_STORAGE_LMDB_TABLES_H_
#define KONSUL_SIM_TRIALS_STORAGE_LMDB_TABLES_H_

#include "sim/trials/trial.h"

namespace konsul::sim::storage {

void TablesTrial(TrialRun& run);
void TablesOpeningTrial(TrialRun& run);

}  // namespace konsul::sim::storage

#endif  // KONSUL_SIM_TRIALS_STORAGE_LMDB_TABLES_H_
