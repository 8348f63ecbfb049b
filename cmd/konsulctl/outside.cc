#include "cmd/konsulctl/outside.h"

#include <cstdlib>
#include <optional>
#include <utility>

#include "cmd/konsulctl/input.h"
#include "core/base/status.h"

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
  return OpenWith(env, {.ca_file = ca_file});
}

absl::StatusOr<std::unique_ptr<Outside>> Outside::OpenWith(const env::Env& env,
                                                           const tls::Client::Files& files) {
  const auto run_inline = [](const std::function<void()>& work) { work(); };
  KONSUL_ASSIGN_OR_RETURN(auto tls, tls::Client::Make(env.clock, env.scheduler, run_inline, files));
  return std::unique_ptr<Outside>(new Outside(env, std::move(tls)));
}

Outside::Outside(const env::Env& env, std::unique_ptr<env::Tls> tls)
    : tls_(std::move(tls)),
      network_(env.clock, env.network, names_),
      web{{env.clock, network_, env.disk, env.random, env.secrets, env.scheduler, env.logger},
          *tls_,
          {.variable = GetVariable,
           .file = GetFile,
           .proxies = egress::Proxies::Read(std::getenv)}} {}

}  // namespace konsul::ctl
