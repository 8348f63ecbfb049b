// Registrations in the data directory, a file for each, so that an agent has its services again
// after a restart, and damage costs one of them. Bytes: docs/internals/formats/agent-state.md.
#ifndef KONSUL_CORE_AGENT_REGISTRATION_FILES_H_
#define KONSUL_CORE_AGENT_REGISTRATION_FILES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/agent/definition.h"
#include "core/agent/ttl_state.h"
#include "core/base/log.h"
#include "core/env/disk.h"

namespace konsul::agent {

// Owned by the agent; one call at a time. All calls suspend.
class RegistrationFiles {
 public:
  static constexpr size_t kMost = 4096;
  static constexpr size_t kBytesMax = 16 << 20;  // of all together

  // Both outlive it.
  RegistrationFiles(env::Disk& disk, Logger& logger) : disk_(disk), logger_(logger) {}

  // Once, before anything else: what is there, the oldest registration first. A damaged file is
  // reported, left where it is, and not looked at any more.
  absl::StatusOr<std::vector<Registration>> Load();
  // Durable when it returns, in the place of the one for the same service: after a crash one of the
  // two is there. FailedPrecondition when there are too many; nothing has changed then. After other
  // errors either may be there after a restart.
  absl::Status Store(Registration registration);
  // Also when there is none.
  absl::Status Remove(absl::string_view service_id);

  // What was stored last (syncer.h says what it is); 0 when there is nothing, or it is damaged.
  uint64_t presence() const { return presence_; }
  absl::Status StorePresence(uint64_t presence);

  absl::Status StoreTtls(const TtlStates& states);
  // Reads and removes them, so that a later crash does not bring them back. Empty when the file is
  // missing or damaged.
  absl::StatusOr<TtlStates> TakeTtls();

 private:
  struct Known {
    uint64_t number = 0;  // the name of the file
    size_t bytes = 0;
  };
  // All of a file, if it is whole.
  absl::StatusOr<std::string> Read(const std::string& name);
  absl::Status Write(const std::string& name, absl::string_view bytes);

  env::Disk& disk_;
  Logger& logger_;
  std::map<std::string, Known> known_;  // by the service's id, in lower case
  size_t bytes_ = 0;
  uint64_t presence_ = 0;
  bool has_directory_ = false;
  uint64_t next_number_ = 1;
  uint64_t next_sequence_ = 1;
};

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_REGISTRATION_FILES_H_
