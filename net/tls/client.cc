#include "net/tls/client.h"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "net/tls/certificate.h"

namespace konsul::tls {
namespace {

// What Verify is told, and tells.
struct Verdict {
  absl::string_view name;
  std::string why_not;
};

// Called by the library with each certificate that the peer has shown, and with what it thinks of
// it.
int Verify(int good, X509_STORE_CTX* store) {
  if (good == 1) return 1;
  const auto* session =
      static_cast<SSL*>(X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx()));
  auto& verdict = *static_cast<Verdict*>(SSL_get_app_data(session));
  const int error = X509_STORE_CTX_get_error(store);
  const X509* const certificate = X509_STORE_CTX_get_current_cert(store);
  verdict.why_not = certificate == nullptr ? X509_verify_cert_error_string(error)
                                           : WhyRefused(*certificate, error, verdict.name);
  return 0;
}

class ClientNetwork final : public env::Network {
 public:
  ClientNetwork(Client& client, env::Network& below, env::Tls::Peer peer)
      : client_(client), below_(below), peer_(std::move(peer)) {}

  absl::StatusOr<std::unique_ptr<env::Stream>> Dial(const env::Endpoint& to,
                                                    Instant deadline) override {
    KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<env::Stream> stream, below_.Dial(to, deadline));
    return client_.Connect(std::move(stream), peer_, deadline);
  }
  absl::StatusOr<std::unique_ptr<env::Listener>> Listen(const env::Endpoint& at) override {
    return below_.Listen(at);
  }
  absl::StatusOr<std::unique_ptr<env::DatagramSocket>> Bind(const env::Endpoint& at) override {
    return below_.Bind(at);
  }

 private:
  Client& client_;
  env::Network& below_;
  const env::Tls::Peer peer_;
};

absl::StatusOr<Context> MakeContext(const std::string& ca_file) {
  Context context(SSL_CTX_new(TLS_client_method()));
  KONSUL_CHECK(context != nullptr);
  KONSUL_CHECK(SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION) == 1);
  SSL_CTX_set_options(context.get(), SSL_OP_NO_RENEGOTIATION);
  ERR_clear_error();
  if (!ca_file.empty() && SSL_CTX_load_verify_file(context.get(), ca_file.c_str()) != 1) {
    return absl::InvalidArgumentError(absl::StrCat(
        "\"", ca_file, "\" has no certificates in PEM that can be read: ", LastError()));
  }
  return context;
}

}  // namespace

absl::Status Client::CheckFile(const std::string& ca_file) { return MakeContext(ca_file).status(); }

absl::Status Client::Reload(const std::string& ca_file) {
  KONSUL_RETURN_IF_ERROR(loading_.Lock());
  const fiber::MutexLock lock(loading_);
  absl::StatusOr<Context> next;
  run_aside_([&] { next = MakeContext(ca_file); });
  KONSUL_ASSIGN_OR_RETURN(context_, std::move(next));
  loaded_ = false;
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<Client>> Client::Make(const env::Clock& clock,
                                                     fiber::Scheduler& scheduler,
                                                     RunAside run_aside,
                                                     const std::string& ca_file) {
  KONSUL_ASSIGN_OR_RETURN(Context context, MakeContext(ca_file));
  return std::unique_ptr<Client>(
      new Client(clock, scheduler, std::move(run_aside), std::move(context)));
}

std::unique_ptr<env::Network> Client::Over(env::Network& network, Peer peer) {
  return std::make_unique<ClientNetwork>(*this, network, std::move(peer));
}

absl::Status Client::LoadAuthorities(Instant deadline) {
  KONSUL_RETURN_IF_ERROR(loading_.Lock(deadline));
  const fiber::MutexLock lock(loading_);
  // A machine without any trusts nobody.
  if (!loaded_) run_aside_([&] { SSL_CTX_set_default_verify_paths(context_.get()); });
  loaded_ = true;
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<env::Stream>> Client::Connect(std::unique_ptr<env::Stream> stream,
                                                             const Peer& peer, Instant deadline) {
  if (!peer.anybody) KONSUL_RETURN_IF_ERROR(LoadAuthorities(deadline));
  Session owned(SSL_new(context_.get()));
  KONSUL_CHECK(owned != nullptr);
  SSL* const session = owned.get();
  Verdict verdict{.name = peer.name};
  SSL_set_app_data(session, &verdict);
  SSL_set_connect_state(session);
  SSL_set_verify(session, peer.anybody ? SSL_VERIFY_NONE : SSL_VERIFY_PEER,
                 peer.anybody ? nullptr : Verify);
  X509_VERIFY_PARAM* const wanted = SSL_get0_param(session);
  X509_VERIFY_PARAM_set_time(wanted, clock_.WallNow().ns / 1'000'000'000);
  X509_VERIFY_PARAM_set_hostflags(wanted, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
  // As in Go: any certificate of the CA file is a trust anchor, and a final dot is not part of the
  // name.
  X509_VERIFY_PARAM_set_flags(wanted, X509_V_FLAG_PARTIAL_CHAIN);
  const std::string name(absl::StripSuffix(peer.name, "."));
  if (X509_VERIFY_PARAM_set1_ip_asc(wanted, name.c_str()) != 1 &&
      (X509_VERIFY_PARAM_set1_host(wanted, name.data(), name.size()) != 1 ||
       SSL_set_tlsext_host_name(session, name.c_str()) != 1)) {
    return absl::InvalidArgumentError(
        absl::StrCat("\"", absl::Utf8SafeCEscape(peer.name), "\" is no name of a server"));
  }
  if (!peer.protocol.empty()) {
    const std::string offer =
        absl::StrCat(std::string(1, static_cast<char>(peer.protocol.size())), peer.protocol);
    KONSUL_CHECK(SSL_set_alpn_protos(session, reinterpret_cast<const uint8_t*>(offer.data()),
                                     offer.size()) == 0);
  }

  auto encrypted = std::make_unique<Stream>(scheduler_, std::move(stream), std::move(owned));
  const absl::Status status = encrypted->Handshake(deadline);
  SSL_set_app_data(session, nullptr);
  if (status.ok()) return encrypted;
  if (!verdict.why_not.empty()) return absl::UnavailableError(verdict.why_not);
  return Annotate(status, "no connection by TLS");
}

}  // namespace konsul::tls
