// Decides whether the tables of the previous process can be trusted. LMDB runs without sync, so a
// detached volume, a failed write-back or a copy can leave stale pages with valid checksums. Only
// a graceful shutdown, which syncs and seals them, keeps the tables; otherwise they are rebuilt
// from the snapshot and the log (docs/internals/formats/tables.md).
//
// Both functions block, and are called while the data directory is locked and the tables are
// closed.
#ifndef KONSUL_CMD_AGENT_TABLES_SEAL_H_
#define KONSUL_CMD_AGENT_TABLES_SEAL_H_

#include <string>

#include "core/env/random.h"

namespace konsul::agent {

// Removes the seal of the tables in `directory` and returns the ID to open them with (`boot_id` of
// lmdb::Store::Open): the sealed one if the file is unchanged, otherwise a new one.
std::string UnsealTables(const std::string& directory, env::Random random);

// Syncs the tables that were opened with `id`, and seals them. False: the next start rebuilds them.
bool SealTables(const std::string& directory, const std::string& id);

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_TABLES_SEAL_H_
