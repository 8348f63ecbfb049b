#include "net/tls/client.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <filesystem>
#include <system_error>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "net/tls/certificate.h"
#include "net/tls/context.h"
#include "net/tls/go_rules.h"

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
  if (ForgivePurpose(*store, *session)) return 1;
  auto& verdict = *static_cast<Verdict*>(SSL_get_app_data(session));
  const int error = X509_STORE_CTX_get_error(store);
  const X509* const certificate = X509_STORE_CTX_get_current_cert(store);
  verdict.why_not = certificate == nullptr ? X509_verify_cert_error_string(error)
                                           : WhyRefused(*certificate, error, verdict.name);
  return 0;
}

class ClientNetwork final : public env::Network {
 public:
  ClientNetwork(Client& client, env::Network& below, env::Tls::Peer peer,
                absl::StatusOr<Context> context)
      : client_(client), below_(below), peer_(std::move(peer)), context_(std::move(context)) {}

  absl::StatusOr<std::unique_ptr<env::Stream>> Dial(const env::Endpoint& to,
                                                    Instant deadline) override {
    if (!context_.ok()) return context_.status();
    KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<env::Stream> stream, below_.Dial(to, deadline));
    if (*context_ == nullptr) return client_.Connect(std::move(stream), peer_, deadline);
    return client_.ConnectWith(**context_, std::move(stream), peer_, deadline);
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
  const absl::StatusOr<Context> context_;  // null: the client's own
};

Context NewContext() {
  Context context(SSL_CTX_new(TLS_client_method()));
  KONSUL_CHECK(context != nullptr);
  KONSUL_CHECK(SSL_CTX_set_min_proto_version(context.get(), TLS1_2_VERSION) == 1);
  SSL_CTX_set_options(context.get(), SSL_OP_NO_RENEGOTIATION);
  // OpenSSL would otherwise prompt on the terminal for the passphrase of an encrypted key.
  SSL_CTX_set_default_passwd_cb(context.get(), [](char*, int, int, void*) { return 0; });
  ChooseIssuersAsGo(*SSL_CTX_get_cert_store(context.get()));
  ERR_clear_error();
  return context;
}

absl::Status Unusable(const std::string& path, absl::string_view problem) {
  return absl::InvalidArgumentError(absl::StrCat("\"", path, "\" ", problem, ": ", LastError()));
}

// For files that OpenSSL refuses and an agent reads. Returns `refusal` if that fails too.
absl::Status ReadAsAgent(SSL_CTX& context, const PortSettings& files, const absl::Status& refusal) {
  const absl::StatusOr<Material> material = ReadMaterial(files);
  return material.ok() && UseMaterial(context, files, *material).ok() ? absl::OkStatus() : refusal;
}

absl::Status TrustFile(SSL_CTX& context, const std::string& path) {
  if (SSL_CTX_load_verify_file(&context, path.c_str()) == 1) return absl::OkStatus();
  return ReadAsAgent(context, {.ca_file = path},
                     Unusable(path, "has no certificates in PEM that can be read"));
}

// Reads every file, as Consul does; OpenSSL's own lookup needs hashed file names.
absl::Status TrustDirectory(SSL_CTX& context, const std::string& path) {
  std::error_code error, ignored;
  bool found = false;
  for (std::filesystem::recursive_directory_iterator it(path, error), end; !error && it != end;
       it.increment(error)) {
    if (!it->is_regular_file(ignored)) continue;
    KONSUL_RETURN_IF_ERROR(TrustFile(context, it->path()));
    found = true;
  }
  if (found && !error) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat("cannot read CA certificates from \"", path,
                                                 "\": ", error ? error.message() : "no files"));
}

absl::Status UseCertificate(SSL_CTX& context, const Client::Files& files) {
  if (files.cert_file.empty() || files.key_file.empty()) {
    return absl::InvalidArgumentError("a client certificate and its key must be given together");
  }
  if (SSL_CTX_use_certificate_chain_file(&context, files.cert_file.c_str()) != 1) {
    return Unusable(files.cert_file, "is not a usable PEM certificate");
  }
  if (SSL_CTX_use_PrivateKey_file(&context, files.key_file.c_str(), SSL_FILETYPE_PEM) != 1 ||
      SSL_CTX_check_private_key(&context) != 1) {
    return Unusable(files.key_file,
                    absl::StrCat("is not the unencrypted PEM key of \"", files.cert_file, "\""));
  }
  return absl::OkStatus();
}

absl::StatusOr<Context> MakeContext(const Client::Files& files) {
  Context context = NewContext();
  if (!files.ca_file.empty()) KONSUL_RETURN_IF_ERROR(TrustFile(*context, files.ca_file));
  if (!files.ca_path.empty()) KONSUL_RETURN_IF_ERROR(TrustDirectory(*context, files.ca_path));
  if (!files.cert_file.empty() || !files.key_file.empty()) {
    if (const absl::Status used = UseCertificate(*context, files); !used.ok()) {
      KONSUL_RETURN_IF_ERROR(
          ReadAsAgent(*context, {.cert_file = files.cert_file, .key_file = files.key_file}, used));
    }
  }
  return context;
}

absl::StatusOr<Context> ContextTrusting(const std::string& ca_pem) {
  Context context = NewContext();
  const std::unique_ptr<BIO, Free<BIO_free>> text(BIO_new_mem_buf(ca_pem.c_str(), -1));
  char passphrase[] = "";
  bool found = false;
  while (X509* const read = PEM_read_bio_X509(text.get(), nullptr, nullptr, passphrase)) {
    const std::unique_ptr<X509, Free<X509_free>> certificate(read);
    KONSUL_CHECK(X509_STORE_add_cert(SSL_CTX_get_cert_store(context.get()), read) == 1);
    found = true;
  }
  // "No start line" is how OpenSSL reports the end of the text.
  const bool at_end = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  const std::string reason = LastError();
  if (found && at_end) return context;
  return absl::InvalidArgumentError(
      absl::StrCat("the CA certificate is not readable PEM: ", reason));
}

}  // namespace

absl::Status Client::CheckFile(const std::string& ca_file) {
  return MakeContext({.ca_file = ca_file}).status();
}

absl::Status Client::Reload(const std::string& ca_file) {
  return Reload(Files{.ca_file = ca_file});
}

absl::Status Client::Reload(const Files& files) {
  KONSUL_RETURN_IF_ERROR(loading_.Lock());
  const fiber::MutexLock lock(loading_);
  absl::StatusOr<Context> next;
  run_aside_([&] { next = MakeContext(files); });
  KONSUL_ASSIGN_OR_RETURN(context_, std::move(next));
  loaded_ = !files.system_roots;
  return absl::OkStatus();
}

absl::StatusOr<std::unique_ptr<Client>> Client::Make(const env::Clock& clock,
                                                     fiber::Scheduler& scheduler,
                                                     RunAside run_aside,
                                                     const std::string& ca_file) {
  return Make(clock, scheduler, std::move(run_aside), Files{.ca_file = ca_file});
}

absl::StatusOr<std::unique_ptr<Client>> Client::Make(const env::Clock& clock,
                                                     fiber::Scheduler& scheduler,
                                                     RunAside run_aside, const Files& files) {
  KONSUL_ASSIGN_OR_RETURN(Context context, MakeContext(files));
  return std::unique_ptr<Client>(
      new Client(clock, scheduler, std::move(run_aside), std::move(context), files.system_roots));
}

std::unique_ptr<env::Network> Client::Over(env::Network& network, Peer peer) {
  return std::make_unique<ClientNetwork>(*this, network, std::move(peer), Context());
}

std::unique_ptr<env::Network> Client::OverWith(env::Network& network, Peer peer,
                                               std::string ca_pem) {
  return std::make_unique<ClientNetwork>(*this, network, std::move(peer), ContextTrusting(ca_pem));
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
  return ConnectWith(*context_, std::move(stream), peer, deadline);
}

absl::StatusOr<std::unique_ptr<env::Stream>> Client::ConnectWith(
    SSL_CTX& context, std::unique_ptr<env::Stream> stream, const Peer& peer, Instant deadline) {
  Session owned(SSL_new(&context));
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
