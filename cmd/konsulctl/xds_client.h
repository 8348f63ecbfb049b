// What the commands that configure xDS clients share.
#ifndef KONSUL_CMD_KONSULCTL_XDS_CLIENT_H_
#define KONSUL_CMD_KONSULCTL_XDS_CLIENT_H_

#include <boost/json/value.hpp>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/flags/flags.h"
#include "cmd/konsulctl/api.h"
#include "core/env/network.h"

namespace konsul::ctl {

// The agent's xDS port.
struct XdsServer {
  env::Endpoint address;  // unless there is a `socket`
  std::string host;       // of the address, as written
  std::string socket;
  bool tls = false;
  std::string ca_file, ca_path, cert_file, key_file, server_name;
};

// `own` followed by the flags that FindXdsServer reads.
std::vector<flags::Flag> WithXdsFlags(std::vector<flags::Flag> own);
// From the flags, the environment, or else the agent. Suspends. The error says what to configure.
absl::StatusOr<XdsServer> FindXdsServer(Api& api, const flags::Parsed& parsed);

// A JSON object from the agent; null if it responds with 404. Suspends.
absl::StatusOr<boost::json::value> GetJson(Api& api, const std::string& path,
                                           std::vector<http::QueryParameter> query = {});
// A variable of this process.
std::optional<std::string> Environment(const std::string& name);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_XDS_CLIENT_H_
