// How commands reach servers other than Konsul's: by name, with TLS, and with this process's
// environment and files.
#ifndef KONSUL_CMD_KONSULCTL_OUTSIDE_H_
#define KONSUL_CMD_KONSULCTL_OUTSIDE_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/cloud/aws.h"
#include "cmd/cloud/web.h"
#include "core/env/named_network.h"
#include "core/env/tls.h"

namespace konsul::ctl {

// Outlives the copies of `web`. Resolving a name blocks.
class Outside final : env::Names {
 public:
  // Trusts `ca_file`, else the file that the environment variable `ca_variable` names, else the
  // system's CAs. Fails if that file is unusable.
  static absl::StatusOr<std::unique_ptr<Outside>> Open(const env::Env& env, std::string ca_file,
                                                       const char* ca_variable = "");
  cloud::Aws Aws() const { return {web.env, web.tls, web.surroundings}; }

 private:
  Outside(const env::Env& env, std::unique_ptr<env::Tls> tls);
  absl::StatusOr<std::vector<std::string>> Find(const std::string& host, Instant) override;

  const std::unique_ptr<env::Tls> tls_;
  env::NamedNetwork network_;

 public:
  const cloud::Web web;
};

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_OUTSIDE_H_
