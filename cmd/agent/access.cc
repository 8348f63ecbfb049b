#include "cmd/agent/access.h"

#include <grp.h>
#include <pwd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <fstream>
#include <optional>
#include <system_error>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cmd/addresses/addresses.h"
#include "core/agent/targets.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "core/env/network.h"
#include "core/features/optional.h"
#include "core/gossip/pool.h"
#include "core/tenancy/segment/segment.h"

namespace konsul::agent {
namespace {

absl::Status ApplyClientAddresses(const Values& values, Config& config) {
  KONSUL_ASSIGN_OR_RETURN(config.client_addrs, FindAddresses(values.back(), MachineAddresses()));
  return absl::OkStatus();
}

std::string ShowClientAddresses(const Config& config) {
  return absl::StrJoin(config.client_addrs, " ");
}

// Ports are filled in by LoadConfig, once those of this agent are known.
absl::Status ApplyRetryJoin(const Values& values, Config& config) {
  for (const std::string& value : values) {
    // Files that programs write have empty ones where there is nobody yet.
    if (value.empty()) continue;
    if (absl::StrContains(value, "provider=")) {
      KONSUL_ASSIGN_OR_RETURN(config.retry_join_clouds.emplace_back(), cloud::ParseQuery(value));
      continue;
    }
    std::vector<std::string> places = {value};
    if (absl::StrContains(value, "{{")) {
      KONSUL_ASSIGN_OR_RETURN(places, FindAddresses(value, MachineAddresses()));
    }
    for (const std::string& place : places) {
      auto endpoint = env::Endpoint::Parse(place, 0);
      const bool good = endpoint.ok() && absl::c_none_of(endpoint->host, absl::ascii_isspace);
      if (!good) return Wrong(value, "an address or a name such as 10.0.0.2, 10.0.0.2:8300 or db1");
      config.retry_join.push_back(*std::move(endpoint));
    }
  }
  return absl::OkStatus();
}

std::string ShowRetryJoin(const Config& config) {
  std::string text;
  for (const env::Endpoint& endpoint : config.retry_join) {
    absl::StrAppend(&text, text.empty() ? "" : ",", endpoint.ToString());
  }
  for (const cloud::Query& query : config.retry_join_clouds) {
    absl::StrAppend(&text, text.empty() ? "" : ",", "provider=", query.provider);
    if (query.provider == "aws") {
      absl::StrAppend(&text, " tag_key=", query.tag_key, " tag_value=", query.tag_value);
    }
    for (const auto& [key, value] : query.options) {
      if (key != "secret_access_key") absl::StrAppend(&text, " ", key, "=", value);
    }
  }
  return text;
}

// In a file, since others can read a process's arguments. Space around it does not count: most
// ways to write a file end it with a new line.
absl::Status ApplyJoinSecretFile(const Values& values, Config& config) {
  constexpr size_t kSizeMin = 16;
  constexpr size_t kSizeMax = 4096;
  config.join_secret_file = values.back();
  config.join_secret.clear();
  if (values.back().empty()) return absl::OkStatus();
  std::ifstream file(values.back(), std::ios::binary);
  std::string text(kSizeMax + 1, '\0');
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<size_t>(file.gcount()));
  if (!file.is_open() || file.bad()) {
    return absl::InvalidArgumentError(
        absl::StrCat("\"", values.back(), "\" cannot be read: ", std::strerror(errno)));
  }
  config.join_secret = std::string(absl::StripAsciiWhitespace(text));
  if (config.join_secret.size() >= kSizeMin && text.size() <= kSizeMax) return absl::OkStatus();
  return Wrong(values.back(),
               "a file with a secret of 16 to 4096 characters; make one with "
               "\"head -c 32 /dev/urandom | base64\"");
}

absl::Status ApplyCaFile(const Values& values, Config& config) {
  config.ca_file = values.back();
  if (config.ca_file.empty() || std::ifstream(config.ca_file)) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrCat("\"", config.ca_file, "\" cannot be read: ", std::strerror(errno)));
}

absl::Status ApplyEncrypt(const Values& values, Config& config) {
  config.encrypt.clear();
  if (values.back().empty()) return absl::OkStatus();
  absl::StatusOr<std::string> key = gossip::ParseKey(values.back());
  if (key.ok()) config.encrypt = *std::move(key);
  return key.status();
}

absl::Status ApplyLevel(const Values& values, Config& config) {
  const std::optional<LogLevel> level = ParseLogLevel(values.back());
  if (!level) return Wrong(values.back(), "one of trace, debug, info, warn, error");
  config.log_level = *level;
  return absl::OkStatus();
}

absl::Status ApplyNodeName(const Values& values, Config& config) {
  const std::string& name = values.back();
  bool printable = std::all_of(name.begin(), name.end(), absl::ascii_isgraph);
  if (name.empty() || name.size() > 128 || !printable) {
    return Wrong(name, "a name of 1 to 128 printable characters without spaces");
  }
  config.node_name = name;
  return absl::OkStatus();
}

// "KEY:VALUE" as Consul's flag has it; a file's object is written so, too (ParseConfigText).
absl::Status ApplyNodeMeta(const Values& values, Config& config) {
  constexpr size_t kPairsMax = 64, kKeyMax = 128, kValueMax = 512;
  for (const std::string& pair : values) {
    const std::vector<std::string> parts = absl::StrSplit(pair, absl::MaxSplits(':', 1));
    const std::string& key = parts[0];
    const bool good = absl::c_all_of(key, [](char c) {
      return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '-' || c == '_';
    });
    if (parts.size() != 2 || key.empty() || key.size() > kKeyMax || !good) {
      return Wrong(pair, "KEY:VALUE with a key of letters, digits, - and _");
    }
    if (absl::StartsWithIgnoreCase(key, "consul-")) {
      return Wrong(pair, "yours to say: keys that begin with consul- are those of servers");
    }
    if (parts[1].size() > kValueMax) {
      return absl::InvalidArgumentError(
          absl::StrCat("the value of ", key, " has more than ", kValueMax, " characters"));
    }
    config.node_meta[key] = parts[1];
  }
  if (config.node_meta.size() <= kPairsMax) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat("more than ", kPairsMax, " pairs"));
}

std::string ShowNodeMeta(const Config& config) {
  return absl::StrJoin(config.node_meta, ",", absl::PairFormatter(":"));
}

// A number, or a name that `find` knows.
Access Id(std::optional<uint32_t> Config::* member, absl::string_view expected,
          std::optional<uint32_t> (*find)(const char* name)) {
  return {[=](const Values& values, Config& config) {
            uint32_t id = 0;
            config.*member =
                absl::SimpleAtoi(values.back(), &id) ? id : find(values.back().c_str());
            return config.*member ? absl::OkStatus() : Wrong(values.back(), expected);
          },
          [member](const Config& config) {
            const std::optional<uint32_t> id = config.*member;
            return id ? absl::StrCat(*id) : std::string();
          }};
}

}  // namespace

absl::Status Wrong(absl::string_view value, absl::string_view expected) {
  return absl::InvalidArgumentError(absl::StrCat("\"", value, "\" is not ", expected));
}

Access Text(std::string Config::* member) {
  return {[member](const Values& values, Config& config) {
            config.*member = values.back();
            return absl::OkStatus();
          },
          [member](const Config& config) { return config.*member; }};
}

Access Texts(std::vector<std::string> Config::* member) {
  return {[member](const Values& values, Config& config) {
            config.*member = values;
            return absl::OkStatus();
          },
          [member](const Config& config) { return absl::StrJoin(config.*member, ","); }};
}

template <typename Member>
Access AnyBool(Member Config::* member) {
  return {[member](const Values& values, Config& config) {
            std::optional<bool> value = flags::ParseBool(values.back());
            if (!value) return Wrong(values.back(), "true or false");
            config.*member = *value;
            return absl::OkStatus();
          },
          [member](const Config& config) { return config.*member == true ? "true" : "false"; }};
}

Access Bool(bool Config::* member) { return AnyBool(member); }
Access Bool(std::optional<bool> Config::* member) { return AnyBool(member); }

Access Time(Duration Config::* member, Duration low, absl::string_view expected) {
  return {[=](const Values& values, Config& config) {
            const std::optional<Duration> time = flags::ParseDuration(values.back());
            if (!time || *time < low) return Wrong(values.back(), expected);
            config.*member = *time;
            return absl::OkStatus();
          },
          [member](const Config& config) { return absl::StrCat(ToMillis(config.*member), "ms"); }};
}

// One address (FindAddresses).
Access Address(std::string Config::* member) {
  return {[member](const Values& values, Config& config) -> absl::Status {
            KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> found,
                                    FindAddresses(values.back(), MachineAddresses()));
            if (found.size() > 1) return Wrong(values.back(), "one address, but several");
            if (found.front().starts_with('/')) return Wrong(values.back(), "of the network");
            config.*member = found.front();
            return absl::OkStatus();
          },
          [member](const Config& config) { return config.*member; }};
}

Access NodeName() {
  return {ApplyNodeName, [](const Config& config) { return config.node_name; }};
}

Access NodeUuid() {
  return {[](const Values& values, Config& config) {
            config.node_id = absl::AsciiStrToLower(values.back());
            const bool good = config.node_id.empty() || CheckUuid(config.node_id).ok();
            return good ? absl::OkStatus()
                        : Wrong(values.back(),
                                "a UUID, such as 3a376be5-7dc3-4a01-ac5e-12c449e3e0e5");
          },
          [](const Config& config) { return config.node_id; }};
}

Access SegmentName() {
  return {[](const Values& values, Config& config) {
            // Earlier versions accepted and ignored "false".
            config.segment = values.empty() || values.back() == "false" ? "" : values.back();
            const absl::Status valid = segment::ValidateName(config.segment);
            // They also accepted any other text.
            if (!valid.ok() && !std::exchange(config.segment, "").empty()) {
              config.warnings.push_back(absl::StrCat("segment has no effect: ", valid.message()));
            }
            return absl::OkStatus();
          },
          [](const Config& config) { return config.segment; }};
}

Access NodeMeta() { return {ApplyNodeMeta, ShowNodeMeta}; }
Access ClientAddresses() { return {ApplyClientAddresses, ShowClientAddresses}; }
Access RetryJoin() { return {ApplyRetryJoin, ShowRetryJoin}; }

Access WanAddresses(std::vector<env::Endpoint> Config::* member, uint16_t default_port) {
  const auto apply = [=](const Values& values, Config& config) -> absl::Status {
    Config read;
    KONSUL_RETURN_IF_ERROR(ApplyRetryJoin(values, read));
    for (env::Endpoint& each : read.retry_join) {
      if (each.port == 0) each.port = default_port;
      if (each.port == 0)
        return Wrong(each.host, "an address with its port, such as 198.51.100.7:8443");
      (config.*member).push_back(each);
    }
    if (default_port == 0 && !read.retry_join_clouds.empty())
      return Wrong(values.back(), "an address with its port");
    for (cloud::Query& each : read.retry_join_clouds)
      config.retry_join_wan_clouds.push_back(std::move(each));
    return absl::OkStatus();
  };
  return {apply, [member](const Config& config) {
            Config shown;
            shown.retry_join = config.*member;
            return ShowRetryJoin(shown);
          }};
}

Access JoinSecretFile() {
  return {ApplyJoinSecretFile, [](const Config& config) { return config.join_secret_file; }};
}

Access CaFile() {
  return {ApplyCaFile, [](const Config& config) { return config.ca_file; }};
}

Access Port(int32_t Config::* member) {
  return {[member](const Values& values, Config& config) {
            int32_t port = 0;
            if (!absl::SimpleAtoi(values.back(), &port) || port > 65535) {
              return Wrong(values.back(), "a port, or -1 for none");
            }
            config.*member = port <= 0 ? -1 : port;
            return absl::OkStatus();
          },
          [member](const Config& config) { return absl::StrCat(config.*member); }};
}

Access OldFiles() {
  return {[](const Values& values, Config& config) {
            const bool good = absl::SimpleAtoi(values.back(), &config.log_rotate_max_files) &&
                              config.log_rotate_max_files >= -1;
            return good ? absl::OkStatus() : Wrong(values.back(), "a number, or -1 for none");
          },
          [](const Config& config) { return absl::StrCat(config.log_rotate_max_files); }};
}

Access SocketUser() {
  return Id(&Config::socket_user, "a user of this machine, or a number", [](const char* name) {
    const passwd* found = getpwnam(name);
    return found == nullptr ? std::nullopt : std::optional<uint32_t>(found->pw_uid);
  });
}

Access SocketGroup() {
  return Id(&Config::socket_group, "a group of this machine, or a number", [](const char* name) {
    const group* found = getgrnam(name);
    return found == nullptr ? std::nullopt : std::optional<uint32_t>(found->gr_gid);
  });
}

Access SocketMode() {
  return {
      [](const Values& values, Config& config) {
        uint32_t mode = 0;
        const std::string& text = values.back();
        const char* end = text.data() + text.size();
        const auto [at, error] = std::from_chars(text.data(), end, mode, 8);
        if (text.empty() || error != std::errc() || at != end || mode > 0777) {
          return Wrong(text, "a mode in octal digits, such as \"0770\"");
        }
        config.socket_mode = mode;
        return absl::OkStatus();
      },
      [](const Config& config) { return absl::StrFormat("%o", config.socket_mode.value_or(0)); }};
}

// What is shown ends up in the log.
Access ExternalChecks() {
  return {[](const Values& values, Config& config) {
            for (const std::string& value : values) {
              config.external_checks = value != "false";
              if (value == "true" || value == "false") {
                config.external_targets.clear();
              } else {
                KONSUL_RETURN_IF_ERROR(ValidateTargetPattern(value));
                config.external_targets.push_back(value);
              }
            }
            return absl::OkStatus();
          },
          [](const Config& config) -> std::string {
            if (config.external_targets.empty()) return config.external_checks ? "true" : "false";
            return absl::StrJoin(config.external_targets, ",");
          }};
}

Access PasswordFiles() {
  return {[](const Values& values, Config& config) {
            for (const std::string& value : values) {
              const size_t equals = value.rfind('=');
              if (equals == 0 || equals == std::string::npos) {
                return Wrong(value, "FILE=TARGET, such as /etc/konsul/db.password=10.0.1.0/24");
              }
              const std::string pattern = value.substr(equals + 1);
              KONSUL_RETURN_IF_ERROR(ValidateTargetPattern(pattern));
              config.check_password_files[value.substr(0, equals)].push_back(pattern);
            }
            return absl::OkStatus();
          },
          [](const Config& config) {
            Values shown;
            for (const auto& [file, patterns] : config.check_password_files) {
              for (const std::string& each : patterns) shown.push_back(file + "=" + each);
            }
            return absl::StrJoin(shown, ",");
          }};
}

Access RestartCommands() {
  return {[](const Values& values, Config& config) {
            for (const std::string& value : values) {
              const size_t equals = value.find('=');
              if (equals == 0 || equals == std::string::npos || equals + 1 == value.size() ||
                  value.find(' ') < equals)
                return Wrong(value, "SERVICE=COMMAND, such as \"web=systemctl restart web\"");
              config.restart_commands[absl::AsciiStrToLower(value.substr(0, equals))] =
                  value.substr(equals + 1);
            }
            return config.restart_commands.size() <= 256
                       ? absl::OkStatus()
                       : absl::InvalidArgumentError("use at most 256 commands");
          },
          [](const Config& config) {
            Values shown;  // a command may contain a secret
            for (const auto& [service, command] : config.restart_commands)
              shown.push_back(absl::StrCat(service, "#", HashContent(command) % 10'000));
            return absl::StrJoin(shown, ",");
          }};
}

Access DisabledFeatures() {
  return {[](const Values& values, Config& config) {
            const std::set<std::string> known = features::OptionalNames();
            for (const std::string& value : values) {
              if (!known.contains(value))
                return Wrong(value, "one of " + absl::StrJoin(known, ", "));
              config.disabled_features.insert(value);
            }
            return absl::OkStatus();
          },
          [](const Config& config) { return absl::StrJoin(config.disabled_features, ","); }};
}

Access Encrypt() {
  return {ApplyEncrypt,
          [](const Config& config) { return config.encrypt.empty() ? "none" : "a key"; }};
}

Access Level() {
  return {ApplyLevel,
          [](const Config& config) { return std::string(LogLevelName(config.log_level)); }};
}

Access ZeroIsDefault(Access access) {
  access.apply = [apply = access.apply](const Values& values, Config& config) {
    return flags::ParseDuration(values.back()) == Duration() ? absl::OkStatus()
                                                             : apply(values, config);
  };
  return access;
}

Access Clamped(uint32_t Config::* member, uint32_t high, absl::string_view key) {
  return {[=](const Values& values, Config& config) {
            int64_t number = 0;
            if (!absl::SimpleAtoi(values.back(), &number)) return Wrong(values.back(), "a number");
            if (number > high)
              config.warnings.push_back(absl::StrCat(key, " is lowered to its maximum, ", high));
            config.*member = static_cast<uint32_t>(std::clamp<int64_t>(number, 0, high));
            return absl::OkStatus();
          },
          Whole(member, 0, high).show};
}

}  // namespace konsul::agent
