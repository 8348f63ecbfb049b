// Host names as the C library resolves them, for commands and for an agent that has not started.
#ifndef KONSUL_CMD_CLIENT_SYSTEM_NAMES_H_
#define KONSUL_CMD_CLIENT_SYSTEM_NAMES_H_

#include <string>
#include <vector>

#include "core/env/names.h"
#include "net/reactor/names.h"

namespace konsul::client {

// Blocks instead of suspending. The path of a unix socket is its own address.
class SystemNames final : public env::Names {
 public:
  absl::StatusOr<std::vector<std::string>> Find(const std::string& host, Instant) override {
    if (host.starts_with('/')) return std::vector{host};
    return reactor::FindAddresses(host);
  }
};

}  // namespace konsul::client

#endif  // KONSUL_CMD_CLIENT_SYSTEM_NAMES_H_
