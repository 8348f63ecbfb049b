// How commands reach servers other than Konsul's: by name, with TLS, and with this process's
// environment and files.
#ifndef KONSUL_CMD_KONSULCTL_OUTSIDE_H_
#define KONSUL_CMD_KONSULCTL_OUTSIDE_H_

#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "cmd/client/system_names.h"
#include "cmd/cloud/aws.h"
#include "cmd/cloud/web.h"
#include "core/env/named_network.h"
#include "core/env/tls.h"
#include "net/tls/client.h"

namespace konsul::ctl {

// Outlives the copies of `web`. Resolving a name blocks. `web.env.network` tries every address of a
// name, and uses no proxy.
class Outside final {
 public:
  // Trusts `ca_file`, else the file that the environment variable `ca_variable` names, else the
  // system's CAs. Fails if that file is unusable.
  static absl::StatusOr<std::unique_ptr<Outside>> Open(const env::Env& env, std::string ca_file,
                                                       const char* ca_variable = "");
  // With these CAs and client certificate.
  static absl::StatusOr<std::unique_ptr<Outside>> OpenWith(const env::Env& env,
                                                           const tls::Client::Files& files);
  cloud::Aws Aws() const { return {web.env, web.tls, web.surroundings}; }

 private:
  Outside(const env::Env& env, std::unique_ptr<env::Tls> tls);

  const std::unique_ptr<env::Tls> tls_;
  client::SystemNames names_;
  env::NamedNetwork network_;

 public:
  const cloud::Web web;
};

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_OUTSIDE_H_
