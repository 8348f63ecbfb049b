#include "chaos/real/agent_network.h"

#include <algorithm>
#include <cstdlib>
#include <fstream>

#include "absl/strings/str_cat.h"
#include "cmd/client/address.h"
#include "cmd/client/tls_network.h"
#include "cmd/flags/flags.h"
#include "core/base/status.h"

namespace konsul::chaos::real {
namespace {

std::string Variable(const char* name) {
  for (const char* prefix : {"KONSUL_", "CONSUL_"}) {
    const char* value = std::getenv(absl::StrCat(prefix, name).c_str());
    if (value != nullptr && *value != '\0') return value;
  }
  return "";
}

}  // namespace

absl::StatusOr<std::shared_ptr<AgentNetwork>> AgentNetwork::Make(
    const env::Env& env, const std::vector<std::string>& addresses) {
  std::shared_ptr<AgentNetwork> out(new AgentNetwork(env));
  out->token_ = Variable("HTTP_TOKEN");
  if (const std::string file = Variable("HTTP_TOKEN_FILE"); !file.empty() && out->token_.empty()) {
    if (!(std::ifstream(file) >> out->token_))
      return absl::InvalidArgumentError("cannot read a token from " + file);
  }
  const client::TlsSettings tls{
      .enabled = flags::ParseBool(Variable("HTTP_SSL")).value_or(false),
      .verify = flags::ParseBool(Variable("HTTP_SSL_VERIFY")).value_or(true),
      .ca_file = Variable("CACERT"),
      .ca_path = Variable("CAPATH"),
      .cert_file = Variable("CLIENT_CERT"),
      .key_file = Variable("CLIENT_KEY"),
      .server_name = Variable("TLS_SERVER_NAME")};
  for (const std::string& text : addresses) {
    KONSUL_ASSIGN_OR_RETURN(const client::HttpAddress address, client::ResolveAgentAddress(text));
    if (address.host.empty() || std::ranges::count(out->agents_, address.endpoint) > 0) {
      return absl::InvalidArgumentError(
          absl::StrCat("agent ", text, ": list each agent once, by its TCP address"));
    }
    out->agents_.push_back(address.endpoint);
    if (!address.https && !tls.enabled) continue;
    KONSUL_ASSIGN_OR_RETURN(out->tls_[address.endpoint],
                            client::MakeTlsNetwork(out->plain_, tls, address.host));
  }
  return out;
}

absl::StatusOr<std::unique_ptr<env::Stream>> AgentNetwork::Dial(const env::Endpoint& to,
                                                                Instant deadline) {
  if (std::ranges::count(agents_, to.host, &env::Endpoint::host) == 0) {
    return absl::UnavailableError(to.ToString() + " is not a listed agent");
  }
  const auto tls = tls_.find(to);
  return (tls == tls_.end() ? plain_.network : *tls->second).Dial(to, deadline);
}

env::Env AgentNetwork::env() {
  return {plain_.clock,     *this,        plain_.disk, plain_.random, plain_.secrets,
          plain_.scheduler, plain_.logger};
}

}  // namespace konsul::chaos::real
