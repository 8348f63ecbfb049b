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

namespace konsul::chaos::cli {

inline constexpr size_t kResultBytesMax = 4 << 20;  // of result.json
inline constexpr size_t kResultsMax = 10'000;       // of one search of directories
inline constexpr size_t kEntriesMax = 500'000;      // directory entries, likewise
inline constexpr int kDepthMax = 8;

inline constexpr char kUndoFile[] = "undo.json";
inline constexpr char kShrunkFile[] = "shrunk.yaml";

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

// The result files that exist, relative to `directory`: regular files with the names that runs
// write, and no symbolic links.
std::vector<std::string> ResultFiles(const std::string& directory);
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
// The directories at or below `roots` that have a result.json, sorted. Does not follow symbolic
// links below a root. ResourceExhausted beyond the limits.
absl::StatusOr<std::vector<std::string>> FindResults(const std::vector<std::string>& roots);

// result.json with the keys "directory" and "files".
boost::json::object ToJson(const Stored& stored);

}  // namespace konsul::chaos::cli

#endif  // KONSUL_CMD_KONSUL_CHAOS_STORE_H_
