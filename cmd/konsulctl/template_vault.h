// The Vault client of `konsulctl template`: its token, and the leases of secrets.
#ifndef KONSUL_CMD_KONSULCTL_TEMPLATE_VAULT_H_
#define KONSUL_CMD_KONSULCTL_TEMPLATE_VAULT_H_

#include <boost/json/value.hpp>
#include <cstdint>
#include <memory>
#include <string>

#include "cmd/client/host.h"
#include "cmd/konsulctl/template_options.h"
#include "cmd/konsulctl/template_secret.h"
#include "core/env/names.h"
#include "core/fiber/mutex.h"
#include "net/egress/route.h"

namespace konsul::ctl {

// Several fibers may call it at once. `host` and `options` outlive it; its destructor suspends.
class TemplateVault {
 public:
  TemplateVault(const env::Env& env, client::Host& host, const VaultOptions& options);

  const VaultOptions& options() const { return options_; }
  // After a reload, before Start: a wrapped token can be unwrapped only once.
  void InheritToken(const TemplateVault& previous);
  // Starts renewing the token and watching its file.
  void Start();

  struct Secret {
    templates::Value value;
    VaultLease lease;
    std::string owner;  // the token that requested it
  };
  // Suspends. Fails as client::CallVault does; Vault's message may quote the query.
  absl::StatusOr<Secret> Fetch(const SecretQuery& query);
  // Renews a lease that has just begun, and suspends until its secret must be replaced. Cancelled.
  absl::Status Hold(const VaultLease& lease, const std::string& owner);

 private:
  bool LogsIn() const;
  absl::Status UpdateToken();
  absl::Status LogIn();
  void KeepToken();
  absl::StatusOr<VaultLease> Renew(const VaultLease& lease);
  absl::StatusOr<boost::json::value> Send(client::VaultRequest request);
  absl::StatusOr<http::Response> Exchange(const client::VaultUrl& url, http::Request request);
  void Warn(absl::string_view message);

  const env::Env env_;
  client::Host& host_;
  const VaultOptions& options_;
  env::Random random_;
  std::unique_ptr<env::Names> names_;
  std::unique_ptr<env::Network> named_;                      // null if the host resolves no names
  std::unique_ptr<egress::Route> http_route_, https_route_;  // over `named_`, or null
  std::shared_ptr<env::Network> tls_;  // for `tls_host_`, until `tls_reload_at_`
  std::string tls_host_;
  Instant tls_reload_at_ = Instant::Past();
  int requests_ = 0;
  fiber::Condition request_ended_;

  std::string token_;
  std::string source_;  // of `token_`: the configured text, which may be wrapped
  bool needs_login_ = true;
  VaultLease login_lease_;
  fiber::Mutex updating_;
  fiber::Condition token_changed_;
  std::string warning_;  // the last one, which is not repeated
  fiber::Group fibers_;
};

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_TEMPLATE_VAULT_H_
