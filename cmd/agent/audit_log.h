// The audit log's file: rotation, and the hash chain (docs/reference/audit.md).
#ifndef KONSUL_CMD_AGENT_AUDIT_LOG_H_
#define KONSUL_CMD_AGENT_AUDIT_LOG_H_

#include <cstdint>
#include <memory>
#include <string>

#include "cmd/agent/log_file.h"

namespace konsul::agent {

struct AuditOptions {
  LogFileOptions file;
  bool hash_chain = false;
};

// For one thread.
class AuditLog {
 public:
  static constexpr size_t kWaitingMax = 16 << 20;  // bytes that the disk has not taken yet

  // Continues the chain of the files that are there. Blocks; errors name the file. `clock`
  // outlives it.
  static absl::StatusOr<std::unique_ptr<AuditLog>> Open(const env::Clock& clock,
                                                        AuditOptions options);

  // `entry` is a JSON object on one line. Never waits: beyond kWaitingMax it is dropped, which the
  // next entry that fits reports.
  void Write(std::string entry);

  // Entries that were dropped, or that the disk refused.
  uint64_t lost() const { return dropped_ + file_->failed(); }

 private:
  AuditLog(const env::Clock& clock, bool chained) : clock_(clock), chained_(chained) {}
  bool Append(std::string entry);
  bool AppendEvent(absl::string_view event, uint64_t count);

  const env::Clock& clock_;
  const bool chained_;
  std::unique_ptr<LogFile> file_;
  std::string last_hash_ = std::string(64, '0');
  uint64_t dropped_ = 0, reported_ = 0;
};

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_AUDIT_LOG_H_
