// TLS for command-line clients.
#ifndef KONSUL_CMD_CLIENT_TLS_NETWORK_H_
#define KONSUL_CMD_CLIENT_TLS_NETWORK_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "core/env/env.h"

namespace konsul::client {

struct TlsSettings {
  bool enabled = false;  // use TLS even if the address does not start with https://
  bool verify = true;    // check the server's certificate
  // If either is set, it replaces the machine's CAs, as in Consul.
  std::string ca_file, ca_path;
  std::string cert_file, key_file;  // the client certificate
  std::string server_name;          // expected in the server's certificate; the host by default
};

// A network whose connections are TLS sessions with `host` over `env.network`, which must outlive
// it. Blocks while it reads the files; InvalidArgument names an unusable one.
absl::StatusOr<std::shared_ptr<env::Network>> MakeTlsNetwork(const env::Env& env,
                                                             const TlsSettings& settings,
                                                             const std::string& host);

}  // namespace konsul::client

#endif  // KONSUL_CMD_CLIENT_TLS_NETWORK_H_
