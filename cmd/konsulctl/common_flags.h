// Flags that more than one command has, and what they mean for a request.
#ifndef KONSUL_CMD_KONSULCTL_COMMON_FLAGS_H_
#define KONSUL_CMD_KONSULCTL_COMMON_FLAGS_H_

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/flags/flags.h"
#include "cmd/konsulctl/api.h"

namespace konsul::ctl {

// The flags that every command has.
std::vector<flags::Flag> GlobalFlags();
// `own` with -stale and -consistent behind, for commands that read.
std::vector<flags::Flag> WithReadFlags(std::vector<flags::Flag> own);
// For commands that send one write.
flags::Flag IdempotencyKey();
// -shell of the commands that run one.
flags::Flag ShellFlag();

// Every value of a repeatable flag, in order.
std::vector<std::string> ValuesOf(const flags::Parsed& parsed, const std::string& flag);
// True with -format=json.
bool WantsJson(const flags::Parsed& parsed);
// `query` with the mode of -stale or -consistent. InvalidArgument for both at once.
absl::StatusOr<std::vector<http::QueryParameter>> WithMode(const flags::Parsed& parsed,
                                                           std::vector<http::QueryParameter> query);
// The number of a flag as text, "0" without it. InvalidArgument names the flag.
absl::StatusOr<std::string> NumberOf(const flags::Parsed& parsed, const std::string& flag);
// The first argument as a key or a prefix of keys, empty without one. A slash that it begins with
// is left out, as Consul's commands do: people write `/config/a`, and the key is `config/a`.
std::string KeyOf(const flags::Parsed& parsed);
// The program and arguments for `words`: with -shell=false as they are, else a shell with all of
// them as one line.
std::vector<std::string> ProgramOf(const flags::Parsed& parsed,
                                   const std::vector<std::string>& words);

// The flags for TLS files and the server name, with `prefix` before each name.
std::vector<flags::Flag> TlsFlags(const std::string& prefix);
// Overrides `settings` with those flags.
void ApplyTlsFlags(const flags::Parsed& parsed, const std::string& prefix,
                   client::TlsSettings& settings);

// The environment: a variable's value by its name.
using Variables = std::function<std::optional<std::string>(const std::string& name)>;
// The value of KONSUL_NAME, or else of CONSUL_NAME; empty ones do not count.
std::optional<std::string> Variable(const Variables& variables, const std::string& name);

// Which server to ask, as people write it, from -http-addr and the environment.
std::string ServerAddress(const flags::Parsed& parsed, const Variables& variables);
// The credentials, datacenter and TLS settings from flags and the environment. Reads the token
// file. InvalidArgument for a malformed variable.
absl::StatusOr<Api::Options> ApiOptions(const flags::Parsed& parsed, const Variables& variables);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_COMMON_FLAGS_H_
