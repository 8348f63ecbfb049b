#include "cmd/konsulctl/outside.h"

#include <cstdlib>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "cmd/client/address.h"
#include "cmd/konsulctl/input.h"
#include "core/base/status.h"
#include "net/tls/client.h"

namespace konsul::ctl {
namespace {

std::optional<std::string> GetVariable(const std::string& name) {
  const char* value = std::getenv(name.c_str());
  return value == nullptr ? std::nullopt : std::optional<std::string>(value);
}

std::optional<std::string> GetFile(const std::string& path) {
  const absl::StatusOr<std::string> text = ReadFile(path);
  return text.ok() ? std::optional(*text) : std::nullopt;
}

}  // namespace

absl::StatusOr<std::unique_ptr<Outside>> Outside::Open(const env::Env& env, std::string ca_file,
                                                       const char* ca_variable) {
  if (ca_file.empty()) ca_file = GetVariable(ca_variable).value_or("");
  const auto run_inline = [](const std::function<void()>& work) { work(); };
  KONSUL_ASSIGN_OR_RETURN(auto tls,
                          tls::Client::Make(env.clock, env.scheduler, run_inline, ca_file));
  return std::unique_ptr<Outside>(new Outside(env, std::move(tls)));
}

Outside::Outside(const env::Env& env, std::unique_ptr<env::Tls> tls)
    : tls_(std::move(tls)),
      network_(env.clock, env.network, *this),
      web{{env.clock, network_, env.disk, env.random, env.secrets, env.scheduler, env.logger},
          *tls_,
          {.variable = GetVariable, .file = GetFile}} {}

absl::StatusOr<std::vector<std::string>> Outside::Find(const std::string& host, Instant) {
  if (host.starts_with('/')) return std::vector{host};  // a unix socket
  const auto found = client::ResolveHttpAddress(env::Endpoint{host, 1}.ToString());
  if (!found.ok()) return absl::NotFoundError(absl::StrCat("cannot resolve ", host));
  return std::vector{found->host};
}

}  // namespace konsul::ctl
