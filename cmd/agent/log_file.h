// The agent's log in a file that begins anew when it is large or old.
#ifndef KONSUL_CMD_AGENT_LOG_FILE_H_
#define KONSUL_CMD_AGENT_LOG_FILE_H_

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/env/clock.h"

namespace konsul::agent {

struct LogFileOptions {
  std::string path;           // of a directory: consul.log in it, where people look for it
  uint64_t rotate_bytes = 0;  // 0: any size
  Duration rotate_after = 24h;
  int32_t files_max = 0;  // older ones that are kept; 0: all of them, -1: none
  uint32_t mode = 0640;
  size_t waiting_max =
      1 << 20;  // bytes that wait for the disk: it may stand still, and the node must not
  std::string setting = "-log-file";  // for errors
};

// An older one of "agent.log" is called "agent-1703361600123456789.log", by the nanoseconds of the
// clock when it ended.
class LogFile {
 public:
  // Goes on with a file that is there. Errors name it. `clock` outlives this.
  static absl::StatusOr<std::unique_ptr<LogFile>> Open(const env::Clock& clock,
                                                       LogFileOptions options);
  ~LogFile();  // when the file has all lines
  LogFile(const LogFile&) = delete;
  LogFile& operator=(const LogFile&) = delete;

  // Never waits. What the disk does not take is lost; standard error has it, too.
  // False: too much is waiting.
  bool Write(absl::string_view line);
  uint64_t failed() const { return failed_; }  // lines that the disk refused

 private:
  struct Line {
    WallTime time;
    std::string text;
  };

  LogFile(const env::Clock& clock, LogFileOptions options)
      : clock_(clock), options_(std::move(options)) {}
  absl::Status Begin(WallTime now);
  void Run();
  bool WriteNow(const Line& line);
  void Rotate(WallTime now);

  const env::Clock& clock_;
  LogFileOptions options_;

  // Of the thread that writes, once it runs.
  int fd_ = -1;
  uint64_t bytes_ = 0;
  WallTime begun_;

  std::atomic<uint64_t> failed_ = 0;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::vector<Line> waiting_;
  size_t waiting_bytes_ = 0;
  bool ends_ = false;
  std::thread writer_;
};

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_LOG_FILE_H_
