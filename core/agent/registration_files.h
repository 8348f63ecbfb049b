// Registrations in the data directory, a file for each, so that an agent has its services again
// after a restart, and damage costs one of them. Bytes: docs/internals/formats/agent-state.md.
#ifndef KONSUL_CORE_AGENT_REGISTRATION_FILES_H_
#define KONSUL_CORE_AGENT_REGISTRATION_FILES_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "core/agent/definition.h"
#include "core/agent/ttl_state.h"
#include "core/base/log.h"
#include "core/env/disk.h"

namespace konsul::agent {

// Owned by the agent; one call at a time. All calls suspend.
class RegistrationFiles {
 public:
  static constexpr size_t kMost = 4096;
  static constexpr size_t kBytesMax = 16 << 20;  // of all together, without the reserves

  // All outlive it. The files of another namespace count against the limits of `root`, which has
  // those of the default one; there is one call at a time among all of them.
  RegistrationFiles(env::Disk& disk, Logger& logger, RegistrationFiles* root = nullptr,
                    const std::string& name_space = "")
      : disk_(disk),
        logger_(logger),
        root_(root == nullptr ? *this : *root),
        prefix_(name_space.empty() ? "" : name_space + ".") {}

  // Once, before anything else: what is there, the oldest registration first. A damaged file is
  // reported, left where it is, and not looked at any more.
  absl::StatusOr<std::vector<Registration>> Load();
  // The other namespaces of which Load has seen files.
  const std::set<std::string>& namespaces() const { return namespaces_; }
  // Durable when it returns, in the place of the one for the same service: after a crash one of the
  // two is there. FailedPrecondition when there are too many; nothing has changed then. After other
  // errors either may be there after a restart.
  absl::Status Store(Registration registration);
  // Also when there is none.
  absl::Status Remove(absl::string_view service_id);

  // What was stored last (syncer.h says what it is); 0 when there is nothing, or it is damaged.
  uint64_t presence() const { return presence_; }
  absl::Status StorePresence(uint64_t presence);
  absl::Status RemovePresence();

  absl::Status StoreTtls(const TtlStates& states);
  // Reads and removes them, so that a later crash does not bring them back. Empty when the file is
  // missing or damaged.
  absl::StatusOr<TtlStates> TakeTtls();

 private:
  struct Known {
    uint64_t number = 0;  // the name of the file
    size_t bytes = 0;
  };
  std::string PathOf(const absl::AlphaNum& name) const;
  // All of a file, if it is whole.
  absl::StatusOr<std::string> Read(const std::string& name);
  absl::Status Write(const std::string& name, absl::string_view bytes);

  env::Disk& disk_;
  Logger& logger_;
  RegistrationFiles& root_;
  const std::string prefix_;  // of the file names
  std::set<std::string> namespaces_;
  std::map<std::string, Known> known_;  // by the service's id, in lower case
  size_t own_bytes_ = 0;
  // These count in the root only.
  size_t count_ = 0, bytes_ = 0;
  bool has_directory_ = false;

  uint64_t presence_ = 0;
  uint64_t next_number_ = 1;
  uint64_t next_sequence_ = 1;
};

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_REGISTRATION_FILES_H_
