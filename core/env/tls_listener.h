// A listener whose connections use TLS. The NodeTls outlives it. Suspends and fails as its inner
// listener does.
#ifndef KONSUL_CORE_ENV_TLS_LISTENER_H_
#define KONSUL_CORE_ENV_TLS_LISTENER_H_

#include "core/base/status.h"
#include "core/env/node_tls.h"

namespace konsul::env {

class TlsListener final : public Listener {
 public:
  TlsListener(NodeTls& tls, std::unique_ptr<Listener> below)
      : tls_(tls), below_(std::move(below)) {}

  absl::StatusOr<std::unique_ptr<Stream>> Accept(Instant deadline) override {
    KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<Stream> stream, below_->Accept(deadline));
    return tls_.Accept(NodeTls::Port::kHttps, std::move(stream));
  }
  void Close() override { below_->Close(); }
  const Endpoint& local() const override { return below_->local(); }

 private:
  NodeTls& tls_;
  const std::unique_ptr<Listener> below_;
};

}  // namespace konsul::env

#endif  // KONSUL_CORE_ENV_TLS_LISTENER_H_
