// env::NodeTls with OpenSSL.
#ifndef KONSUL_NET_TLS_NODE_H_
#define KONSUL_NET_TLS_NODE_H_

#include <memory>
#include <string>

#include "core/base/log.h"
#include "core/env/clock.h"
#include "core/env/node_tls.h"
#include "net/tls/context.h"

namespace konsul::tls {

struct NodeSettings {
  PortSettings rpc = {}, https = {}, grpc = {};
  bool verify_outgoing = false, verify_server_hostname = false;
  bool serves_rpc = false, serves_https = false, serves_grpc = false;
  bool auto_encrypt = false;  // the certificate comes from the servers
  Duration handshake_timeout = 5s;
};

// Settings with the contents of their files.
struct Loaded {
  // Blocks. InvalidArgument for whatever could not be honoured: an unusable or expired
  // certificate, or verification without a CA.
  static absl::StatusOr<Loaded> From(const NodeSettings& settings, WallTime now);

  NodeSettings settings;
  Material rpc, https;
  // Earlier versions ignored the settings of gRPC, so an error in them does not stop a node.
  absl::StatusOr<Material> grpc = Material();
};

// The references outlive it, and it outlives its streams.
class Node final : public env::NodeTls {
 public:
  Node(const env::Clock& clock, fiber::Scheduler& scheduler, Logger& logger)
      : clock_(clock),
        scheduler_(scheduler),
        logger_(logger),
        rpc_pace_{clock, fiber::Mutex(scheduler), fiber::WaitList(scheduler)},
        https_pace_{clock, fiber::Mutex(scheduler), fiber::WaitList(scheduler)} {}

  // Before the first connection, and at each reload. Never suspends; an error changes nothing.
  // Unusable settings for gRPC are logged, and the previous ones stay in effect.
  // Warns of a certificate that peers with the same settings would reject.
  absl::Status Use(Loaded loaded);

  bool serves_grpc() const { return grpc_ != nullptr; }  // Accept needs it for Port::kGrpc
  WallTime expiry() const { return expiry_; }  // of the first of its certificates; 0: it has none
  uint64_t failed_handshakes() const { return failed_; }

  const RpcPolicy& rpc() const override { return policy_; }
  std::unique_ptr<env::SecureStream> Accept(Port port,
                                            std::unique_ptr<env::Stream> stream) override;
  std::unique_ptr<env::SecureStream> Connect(std::unique_ptr<env::Stream> stream,
                                             bool with_certificate,
                                             const std::string& sni) override;
  absl::StatusOr<env::KeyPair> CreateAuthority(const std::string& name, Duration lifetime) override;
  absl::StatusOr<env::KeyPair> CreateRequest() override;
  absl::StatusOr<std::string> Sign(const env::KeyPair& authority, const std::string& request,
                                   const env::Subject& subject) override;
  absl::Status TrustForAgents(const std::string& certificate) override;
  absl::Status UseCertificate(const env::KeyPair& pair) override {
    return Build(loaded_, pair, agent_authority_);
  }

 private:
  class Secured;

  absl::Status Build(Loaded loaded, env::KeyPair issued, std::string agent_authority);
  void NoteFailure(bool logs, bool is_grpc, const env::Endpoint& peer, const absl::Status& status);

  const env::Clock& clock_;
  fiber::Scheduler& scheduler_;
  Logger& logger_;
  Loaded loaded_;
  env::KeyPair issued_;  // by auto_encrypt
  std::string agent_authority_;
  Context agents_;  // the same, parsed
  Context rpc_in_, rpc_out_, https_, grpc_;
  RpcPolicy policy_;
  WallTime expiry_;
  Pace rpc_pace_, https_pace_;
  uint64_t failed_ = 0;
  Instant log_at_ = Instant::Past();
};

}  // namespace konsul::tls

#endif  // KONSUL_NET_TLS_NODE_H_
