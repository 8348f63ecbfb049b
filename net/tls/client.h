// This node as the one that connects.
#ifndef KONSUL_NET_TLS_CLIENT_H_
#define KONSUL_NET_TLS_CLIENT_H_

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/env/clock.h"
#include "core/env/tls.h"
#include "core/fiber/mutex.h"
#include "core/fiber/scheduler.h"
#include "net/tls/stream.h"

namespace konsul::tls {

// Calls a function that reads files, for some 30 ms, and suspends meanwhile.
using RunAside = std::function<void(const std::function<void()>& work)>;

class Client final : public env::Tls {
 public:
  // Paths of PEM files; any may be empty.
  struct Files {
    std::string ca_file;
    std::string ca_path;              // a directory; every file in it holds CA certificates
    std::string cert_file, key_file;  // the client certificate: both or neither
    bool system_roots = true;         // whether the machine's CAs are trusted as well
  };

  // Trusts those authorities that the machine does, which are read when the first peer is to be
  // verified, and those of `ca_file`, in PEM, unless it is empty: an error says why they cannot be
  // read. The references outlive it.
  static absl::StatusOr<std::unique_ptr<Client>> Make(const env::Clock& clock,
                                                      fiber::Scheduler& scheduler,
                                                      RunAside run_aside,
                                                      const std::string& ca_file);
  // Blocks. InvalidArgument names the file that is unusable and the reason.
  static absl::StatusOr<std::unique_ptr<Client>> Make(const env::Clock& clock,
                                                      fiber::Scheduler& scheduler,
                                                      RunAside run_aside, const Files& files);

  // Whether Make would take the file. Blocks.
  static absl::Status CheckFile(const std::string& ca_file);
  // New connections trust this file instead. Suspends. After an error nothing has changed.
  absl::Status Reload(const std::string& ca_file);
  absl::Status Reload(const Files& files);

  std::unique_ptr<env::Network> Over(env::Network& network, Peer peer) override;
  // As Over, but trusts only the certificates in `ca_pem` and presents no client certificate. If
  // `ca_pem` is unreadable, every Dial fails with InvalidArgument. Never suspends.
  std::unique_ptr<env::Network> OverWith(env::Network& network, Peer peer,
                                         std::string ca_pem) override;

  // For Over's network.
  absl::StatusOr<std::unique_ptr<env::Stream>> Connect(std::unique_ptr<env::Stream> stream,
                                                       const Peer& peer, Instant deadline);
  // For OverWith's network.
  absl::StatusOr<std::unique_ptr<env::Stream>> ConnectWith(SSL_CTX& context,
                                                           std::unique_ptr<env::Stream> stream,
                                                           const Peer& peer, Instant deadline);

 private:
  Client(const env::Clock& clock, fiber::Scheduler& scheduler, RunAside run_aside, Context context,
         bool system_roots)
      : clock_(clock),
        scheduler_(scheduler),
        run_aside_(std::move(run_aside)),
        context_(std::move(context)),
        loading_(scheduler),
        loaded_(!system_roots) {}
  absl::Status LoadAuthorities(Instant deadline);

  const env::Clock& clock_;
  fiber::Scheduler& scheduler_;
  const RunAside run_aside_;
  Context context_;
  fiber::Mutex loading_;
  bool loaded_;  // the machine's authorities, or they are not wanted
};

}  // namespace konsul::tls

#endif  // KONSUL_NET_TLS_CLIENT_H_
