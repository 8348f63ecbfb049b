// How values get from flags, files and the environment into a Config, and how they read there: what
// the rows of the table of settings (settings.cc) are made of.
#ifndef KONSUL_CMD_AGENT_ACCESS_H_
#define KONSUL_CMD_AGENT_ACCESS_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "cmd/agent/config.h"
#include "cmd/flags/flags.h"

namespace konsul::agent {

using Values = std::vector<std::string>;

// As `apply` and `show` of a Setting.
struct Access {
  std::function<absl::Status(const Values&, Config&)> apply;
  std::function<std::string(const Config&)> show;
};

// "VALUE" is not `expected`.
absl::Status Wrong(absl::string_view value, absl::string_view expected);

Access Text(std::string Config::* member);
Access Texts(std::vector<std::string> Config::* member);
Access Bool(bool Config::* member);
Access Bool(std::optional<bool> Config::* member);
Access Time(Duration Config::* member, Duration low, absl::string_view expected);

template <typename Number>
Access Whole(Number Config::* member, uint64_t low, uint64_t high) {
  return {[=](const Values& values, Config& config) {
            std::optional<uint64_t> value = flags::ParseNumber(values.back(), low, high);
            if (!value) {
              return Wrong(values.back(), absl::StrCat("a number from ", low, " to ", high));
            }
            config.*member = static_cast<Number>(*value);
            return absl::OkStatus();
          },
          [member](const Config& config) { return absl::StrCat(config.*member); }};
}

// Zero, as a number or a duration, leaves the default.
Access ZeroIsDefault(Access access);
// Numbers beyond the range are taken as its nearest end. Lowering one gives a warning that names
// `key`.
Access Clamped(uint32_t Config::* member, uint32_t high, absl::string_view key);

// One address of this machine (addresses.h).
Access Address(std::string Config::* member);

Access NodeName();
Access NodeUuid();
Access NodeMeta();
Access SegmentName();
Access ClientAddresses();
Access RetryJoin();
// As RetryJoin. Without a default port, each address needs one.
Access WanAddresses(std::vector<env::Endpoint> Config::* member, uint16_t default_port);
Access JoinSecretFile();
Access CaFile();
// A port, or -1 for none; 0 is that, too, as in Consul.
Access Port(int32_t Config::* member);
Access OldFiles();  // log_rotate_max_files
// unix_sockets: numbers or names, and octal digits.
Access SocketUser();
Access SocketGroup();
Access SocketMode();
// true, false, or target patterns, which also enable them.
Access ExternalChecks();
// FILE=PATTERN
Access PasswordFiles();
// [NAMESPACE/]SERVICE=COMMAND
Access RestartCommands();
Access DisabledFeatures();
Access Encrypt();
Access Level();

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_ACCESS_H_
