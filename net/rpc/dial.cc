#include "net/rpc/dial.h"

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "core/base/status.h"
#include "net/rpc/handshake.h"
#include "net/rpc/security.h"

namespace konsul::rpc {

Options Options::ScaledBy(uint32_t factor) const {
  Options p = *this;
  for (Duration Options::* wait :
       {&Options::dial, &Options::introduction, &Options::silence, &Options::inbound_silence}) {
    p.*wait *= factor;
  }
  return p;
}

Options Options::For(absl::string_view datacenter) const {
  Options other = *this;
  other.own_name = server_name;
  std::vector<std::string> labels = absl::StrSplit(server_name, '.');
  if (labels.size() > 1) labels[1] = absl::AsciiStrToLower(datacenter);
  other.server_name = absl::StrJoin(labels, ".");
  return other;
}

Dialer::Dialer(const env::Env& env, server::TransportHandler& handler, const Options& options)
    : env_(env), handler_(handler), options_(options) {}

absl::StatusOr<Dialer::Introduced> Dialer::Introduce(const env::Endpoint& address, Purpose purpose,
                                                     NodeId id, Instant deadline) {
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<Connection> connection,
                          DialServer(env_, address, options_, deadline));
  absl::StatusOr<server::Introduction> peer = IntroduceTo(
      *connection, [this] { return handler_.Introduce(); }, purpose, id, options_.join_secret,
      env_.secrets, std::min(deadline, env_.After(options_.introduction)));
  if (peer.ok()) return Introduced{std::move(connection), *std::move(peer)};
  handler_.OnRefusal(address, peer.status());
  return peer.status();
}

absl::StatusOr<std::unique_ptr<Connection>> Dialer::Dial(NodeId id, const env::Endpoint& address,
                                                         Purpose purpose, Instant deadline) {
  KONSUL_ASSIGN_OR_RETURN(Introduced introduced, Introduce(address, purpose, id, deadline));
  KONSUL_RETURN_IF_ERROR(handler_.OnIntroduction(introduced.peer));
  return std::move(introduced.connection);
}

}  // namespace konsul::rpc
