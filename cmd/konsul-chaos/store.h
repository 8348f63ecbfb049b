// Result directories on disk: one per world and run (docs/reference/chaos-results.md). All
// functions block; errors name the path.
#ifndef KONSUL_CMD_KONSUL_CHAOS_STORE_H_
#define KONSUL_CMD_KONSUL_CHAOS_STORE_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "chaos/execution.h"
#include "chaos/results/summary.h"
#include "cmd/results/directory.h"

namespace konsul::chaos::cli {

using results::FindResults;
using results::kResultsMax;
using results::kShrunkFile;
using results::ResultFiles;

inline constexpr char kUndoFile[] = "undo.json";

struct Stored {
  std::string directory;
  Summary summary;
};

// Marks a directory as in use until this object is destroyed and the processes forked meanwhile
// have ended, however they end.
class Claim {
 public:
  // Creates the directory. Unavailable if another process has claimed it.
  static absl::StatusOr<std::unique_ptr<Claim>> Take(const std::string& directory);
  explicit Claim(int fd) : fd_(fd) {}
  ~Claim();
  Claim(const Claim&) = delete;
  Claim& operator=(const Claim&) = delete;

 private:
  int fd_;
};

// Leaves other files alone. FailedPrecondition while the directory has an undo record.
absl::Status RemoveResultFiles(const std::string& directory);

// report.html, journal.jsonl and history.jsonl, as far as `outputs` asks for them.
absl::Status WriteDetails(const std::string& directory, const Outputs& outputs,
                          const RunResult& result);
// junit.xml and metrics.prom likewise, then result.json. Each file is replaced atomically.
absl::Status WriteSummary(const std::string& directory, const Outputs& outputs,
                          const Summary& summary);

// An unfinished result whose runner has died gets a reason that says so.
absl::StatusOr<Summary> ReadSummary(const std::string& directory);

// result.json with the keys "directory" and "files".
boost::json::object ToJson(const Stored& stored);

}  // namespace konsul::chaos::cli

#endif  // KONSUL_CMD_KONSUL_CHAOS_STORE_H_
