// Finds and reads chaos result directories (docs/reference/chaos-results.md), for konsul-chaos and
// the agent. All functions block; errors name the path.
#ifndef KONSUL_CMD_RESULTS_DIRECTORY_H_
#define KONSUL_CMD_RESULTS_DIRECTORY_H_

#include <boost/json/object.hpp>
#include <cstddef>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace konsul::results {

inline constexpr size_t kResultBytesMax = 4 << 20;  // of result.json
inline constexpr size_t kResultsMax = 10'000;       // of one search of directories
inline constexpr size_t kEntriesMax = 500'000;      // directory entries, likewise
inline constexpr int kDepthMax = 8;

inline constexpr char kResultFile[] = "result.json";
inline constexpr char kShrunkFile[] = "shrunk.yaml";

// A descriptor that the caller closes, or -1 with errno set.
int OpenDirectory(const std::string& directory);
// Whether a run has locked the open directory through another descriptor.
bool ClaimedByOthers(int fd);
// False for symbolic links.
bool IsRegular(const std::string& path);

// The result files that exist, relative to `directory`: regular files with the names that runs
// write, and no symbolic links.
std::vector<std::string> ResultFiles(const std::string& directory);

// result.json, unvalidated. An unfinished result whose runner has died gets a reason that says so.
absl::StatusOr<boost::json::object> ReadResult(const std::string& directory);
// Adds the keys "directory" and "files".
void AddLocation(const std::string& directory, boost::json::object& result);

// The directories at or below `roots` that have a result.json, sorted. Does not follow symbolic
// links below a root. ResourceExhausted beyond the limits.
absl::StatusOr<std::vector<std::string>> FindResults(const std::vector<std::string>& roots);

}  // namespace konsul::results

#endif  // KONSUL_CMD_RESULTS_DIRECTORY_H_
