// What the commands that configure xDS clients share.
#ifndef KONSUL_CMD_KONSULCTL_CONNECT_XDS_CLIENT_H_
#define KONSUL_CMD_KONSULCTL_CONNECT_XDS_CLIENT_H_

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "cmd/flags/flags.h"
#include "cmd/konsulctl/api.h"
#include "core/env/env.h"
#include "core/env/network.h"

namespace konsul::ctl {

// The agent's xDS port.
struct XdsServer {
  env::Endpoint address;  // unless there is a `socket`
  std::string host;       // of the address, as written
  std::string socket;
  bool tls = false;
  bool port_assumed = false;  // the token may not read the agent's ports
  std::string ca_file, ca_path, cert_file, key_file, server_name;

  // The name that Envoy expects in the agent's certificate; empty if it accepts any.
  std::string ExpectedName() const;
};

// `own` followed by the flags that FindXdsServer reads.
std::vector<flags::Flag> WithXdsFlags(std::vector<flags::Flag> own);
// From the flags, the environment, or else the agent. Suspends. The error says what to configure.
absl::StatusOr<XdsServer> FindXdsServer(Api& api, const flags::Parsed& parsed);
// Connects once, with a TLS handshake if the port has TLS. Suspends for at most two seconds. The
// error says what to check.
absl::Status ProbeXdsServer(const env::Env& env, const XdsServer& server);

// A JSON object from the agent; null if it responds with 404. Suspends.
absl::StatusOr<boost::json::value> FindJson(Api& api, const std::string& path,
                                            std::vector<http::QueryParameter> query = {});
// A variable of this process.
std::optional<std::string> Environment(const std::string& name);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_CONNECT_XDS_CLIENT_H_
