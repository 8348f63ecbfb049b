// Opens connections to other servers; and the options of the RPC.
#ifndef KONSUL_NET_RPC_DIAL_H_
#define KONSUL_NET_RPC_DIAL_H_

#include <cstdint>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/server/transport.h"
#include "net/rpc/connection.h"

namespace konsul::rpc {

// The defaults suit a LAN. They decide how soon a server takes part again after its restart, or
// after the network has healed.
struct Options {
  Duration dial = 500ms;       // for the connection itself
  Duration introduction = 2s;  // then for both sides to introduce themselves
  Duration redial_min = 2ms;   // after a link broke; doubles while dialling fails
  Duration redial_max = 250ms;
  Duration refused = 5s;           // after a peer refused this server, or was not the expected one
  Duration ping = 500ms;           // between two pings on a link
  Duration silence = 2s;           // without any answer: the link is dead, whatever TCP hopes
  Duration inbound_silence = 10s;  // without a ping: the peer that dialled us is gone
  Duration snapshot_idle = 10s;    // until an unused connection for snapshots is closed

  // Servers with different ones do not talk to each other; empty: there is none.
  std::string join_secret;

  env::NodeTls* tls = nullptr;  // outlives all connections; null: plaintext
  std::string server_name;      // in the certificates of servers
  std::string sni;              // for a gateway on the way, which makes TLS mandatory
  std::string own_name;         // this server's, when the peer is in another datacenter
  bool is_server = true;
  // Whether a dial shows this node's own.
  enum class Certificate { kIfAny, kRequired, kWithheld };
  Certificate certificate = Certificate::kIfAny;

  // For slow networks: waits `factor` times as long for the other side. The pauses stay.
  Options ScaledBy(uint32_t factor) const;
  // For connections with the servers of another datacenter.
  Options For(absl::string_view datacenter) const;
};

// Opens connections for one server. Everything referred to must outlive it.
class Dialer {
 public:
  Dialer(const env::Env& env, server::TransportHandler& handler, const Options& options);

  struct Introduced {
    std::unique_ptr<Connection> connection;
    server::Introduction peer;
  };
  // Dials `address` and exchanges introductions (handshake.h) with `id`, or whoever is there when
  // it is 0. Unavailable, DeadlineExceeded, or the text with which the peer refused. Suspends.
  absl::StatusOr<Introduced> Introduce(const env::Endpoint& address, Purpose purpose, NodeId id,
                                       Instant deadline);
  // As above, and makes sure that the handler agrees to talk to `id`.
  absl::StatusOr<std::unique_ptr<Connection>> Dial(NodeId id, const env::Endpoint& address,
                                                   Purpose purpose, Instant deadline);

  const Options& options() const { return options_; }

 private:
  const env::Env env_;

  server::TransportHandler& handler_;
  const Options options_;
};

}  // namespace konsul::rpc

#endif  // KONSUL_NET_RPC_DIAL_H_
