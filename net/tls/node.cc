#include "net/tls/node.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/env/client_names.h"
#include "net/tls/authority.h"
#include "net/tls/certificate.h"
#include "net/tls/go_rules.h"

namespace konsul::tls {
namespace {

constexpr Duration kLogPause = 5s;

absl::StatusOr<Material> LoadPort(const PortSettings& settings, bool serves, bool auto_encrypt,
                                  WallTime now) {
  KONSUL_ASSIGN_OR_RETURN(Material material, ReadMaterial(settings));
  KONSUL_ASSIGN_OR_RETURN(const Context context, MakeContext(settings, material));
  const X509* certificate = SSL_CTX_get0_certificate(context.get());
  if (certificate != nullptr && ExpiryOf(*certificate) < now) {
    return absl::InvalidArgumentError(absl::StrCat(
        "cert_file \"", settings.cert_file,
        "\": ", WhyRefused(*certificate, X509_V_ERR_CERT_HAS_EXPIRED, ""), "; renew it"));
  }
  if (serves && certificate == nullptr && !auto_encrypt)
    return absl::InvalidArgumentError("cert_file and key_file are required");
  if (serves && settings.verify_incoming && material.authorities.empty()) {
    return absl::InvalidArgumentError("verify_incoming requires ca_file or ca_path");
  }
  return material;
}

int SelectHttp2(SSL*, const unsigned char** chosen, unsigned char* size,
                const unsigned char* offered, unsigned int offered_size, void*) {
  static constexpr unsigned char kHttp2[] = {2, 'h', '2'};
  unsigned char* found = nullptr;
  const int result =
      SSL_select_next_proto(&found, size, kHttp2, sizeof(kHttp2), offered, offered_size);
  *chosen = found;
  return result == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_NOACK;
}

}  // namespace

absl::StatusOr<Loaded> Loaded::From(const NodeSettings& settings, WallTime now) {
  const bool verifies =
      settings.verify_outgoing || settings.verify_server_hostname || settings.auto_encrypt;
  absl::StatusOr<Material> rpc =
      LoadPort(settings.rpc, settings.serves_rpc && (verifies || settings.rpc.verify_incoming),
               settings.auto_encrypt, now);
  if (rpc.ok() && verifies && rpc->authorities.empty()) {
    rpc = absl::InvalidArgumentError(
        "verify_outgoing, verify_server_hostname and auto_encrypt require ca_file or ca_path");
  }
  if (!rpc.ok()) return Annotate(rpc.status(), "TLS for RPC");
  absl::StatusOr<Material> https = settings.serves_https
                                       ? LoadPort(settings.https, true, settings.auto_encrypt, now)
                                       : Material();
  if (!https.ok()) return Annotate(https.status(), "TLS for HTTPS");
  return Loaded{settings, *std::move(rpc), *std::move(https),
                settings.serves_grpc ? LoadPort(settings.grpc, true, settings.auto_encrypt, now)
                                     : Material()};
}

class Node::Secured final : public env::SecureStream {
 public:
  struct Role {
    Pace* pace = nullptr;   // null: this side dials
    bool verifies = true;   // false: an invalid certificate counts as none
    bool is_https = false;  // also for gRPC
    bool is_grpc = false;
  };

  Secured(Node& node, SSL_CTX& context, std::unique_ptr<env::Stream> below, Role role)
      : node_(node),
        role_(role),
        session_(SSL_new(&context)),
        stream_(node.scheduler_, std::move(below), Session(session_)) {
    SSL_set_app_data(session_, this);
    role.pace == nullptr ? SSL_set_connect_state(session_) : SSL_set_accept_state(session_);
    const int mode = !role.is_https  ? SSL_VERIFY_PEER
                     : role.verifies ? SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT
                                     : SSL_VERIFY_NONE;
    SSL_set_verify(session_, mode, &Verify);
    X509_VERIFY_PARAM_set_time(SSL_get0_param(session_), node.clock_.WallNow().ns / 1'000'000'000);
    // As in Go, an intermediate in the CA file is a trust anchor.
    X509_VERIFY_PARAM_set_flags(SSL_get0_param(session_), X509_V_FLAG_PARTIAL_CHAIN);
  }

  SSL* session() const { return session_; }

  absl::Status Handshake(Instant deadline) override {
    if (shaken_) return *shaken_;
    if (role_.is_https)
      deadline = std::min(deadline, node_.clock_.Now() + node_.loaded_.settings.handshake_timeout);
    absl::Status status = stream_.Handshake(deadline, role_.pace);
    if (const X509* peer = SSL_get0_peer_certificate(session_);
        status.ok() && peer != nullptr && rejected_.empty()) {
      names_ = DnsNamesOf(*peer);
      if (IsAnchoredIn(node_.agents_)) env::KeepClientNames(*names_);
    }
    if (!status.ok() && !rejected_.empty() && role_.verifies)
      status = absl::PermissionDeniedError(rejected_);
    if (absl::IsDeadlineExceeded(status))
      status = absl::UnavailableError("the TLS handshake timed out");
    if (!status.ok() && !absl::IsCancelled(status))
      node_.NoteFailure(role_.is_https && stream_.has_received(), role_.is_grpc, peer(), status);
    return shaken_.emplace(Explained(status));
  }
  const std::optional<std::vector<std::string>>& peer_names() const override { return names_; }
  std::string PeerCommonName() const override {
    char name[256];
    const int size = names_ ? X509_NAME_get_text_by_NID(
                                  X509_get_subject_name(SSL_get0_peer_certificate(session_)),
                                  NID_commonName, name, sizeof(name))
                            : 0;
    return std::string(name, std::max(size, 0));
  }
  bool IsDistrusted() const override { return names_ && !IsAnchoredIn(node_.rpc_in_); }

  absl::StatusOr<size_t> Read(absl::Span<char> buffer, Instant deadline) override {
    KONSUL_RETURN_IF_ERROR(Handshake(deadline));
    absl::StatusOr<size_t> size = stream_.Read(buffer, deadline);
    // Ending a session is costly too, and clients may leave by the thousand.
    if (role_.is_https && (size.ok() ? *size == 0 : absl::IsUnavailable(size.status()))) {
      KONSUL_RETURN_IF_ERROR(node_.scheduler_.YieldInBackground());
    }
    return size.ok() ? size : Explained(size.status());
  }
  absl::Status Write(absl::string_view data, Instant deadline) override {
    KONSUL_RETURN_IF_ERROR(Handshake(deadline));
    return stream_.Write(data, deadline);
  }
  void WakeWhenReadable(fiber::Continuation& continuation) override {
    stream_.WakeWhenReadable(continuation);
  }
  void ResetOnClose(bool resets) override { stream_.ResetOnClose(resets); }
  void CloseWrite() override { stream_.CloseWrite(); }
  void Close() override { stream_.Close(); }
  const env::Endpoint& local() const override { return stream_.local(); }
  const env::Endpoint& peer() const override { return stream_.peer(); }

 private:
  // With TLS 1.3, a server's refusal of our certificate arrives after the handshake.
  absl::Status Explained(const absl::Status& status) const {
    if (role_.pace != nullptr || !absl::EndsWith(status.message(), "alert unknown ca"))
      return status;
    return {status.code(),
            absl::StrCat(
                status.message(),
                ": the server does not trust the CA of this node's certificate; with -secure, the "
                "join token was rotated or is of another cluster, or this datacenter was removed")};
  }

  // Whether the peer's chain ends in a CA of `context`.
  bool IsAnchoredIn(const Context& context) const {
    const STACK_OF(X509)* chain = SSL_get0_verified_chain(session_);
    // Handshakes on other threads sort the store.
    const std::unique_ptr<X509_STORE, Free<X509_STORE_unlock>> store(
        SSL_CTX_get_cert_store(context.get()));
    X509_STORE_lock(store.get());
    const auto* trusted = X509_STORE_get0_objects(store.get());
    for (int i = 0; sk_X509_num(chain) > 0 && i < sk_X509_OBJECT_num(trusted); ++i) {
      const X509* each = X509_OBJECT_get0_X509(sk_X509_OBJECT_value(trusted, i));
      if (X509_cmp(sk_X509_value(chain, sk_X509_num(chain) - 1), each) == 0) return true;
    }
    return false;
  }

  static int Verify(int good, X509_STORE_CTX* store) {
    if (good == 1) return 1;
    const auto* session =
        static_cast<SSL*>(X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx()));
    if (ForgivePurpose(*store, *session)) return 1;
    auto& self = *static_cast<Secured*>(SSL_get_app_data(session));
    const X509* certificate = X509_STORE_CTX_get_current_cert(store);
    const int error = X509_STORE_CTX_get_error(store);
    self.rejected_ = certificate == nullptr
                         ? X509_verify_cert_error_string(error)
                         : absl::StrCat("rejected ", Describe(*certificate), ": ",
                                        WhyRefused(*certificate, error, ""));
    return self.role_.verifies ? 0 : 1;
  }

  Node& node_;
  const Role role_;
  SSL* const session_;  // owned by `stream_`
  tls::Stream stream_;
  std::optional<absl::Status> shaken_;
  std::string rejected_;
  std::optional<std::vector<std::string>> names_;
};

absl::Status Node::Build(Loaded loaded, env::KeyPair issued, std::string agent_authority) {
  const NodeSettings& settings = loaded.settings;
  const auto complete = [&](Material material) {
    if (material.certificate.empty())
      material = {material.authorities, issued.certificate, issued.key};
    return material;
  };
  Material rpc = complete(loaded.rpc);
  KONSUL_ASSIGN_OR_RETURN(Context rpc_out, MakeContext(settings.rpc, rpc));
  rpc.authorities += agent_authority;
  KONSUL_ASSIGN_OR_RETURN(Context rpc_in, MakeContext(settings.rpc, rpc));
  KONSUL_ASSIGN_OR_RETURN(https_, MakeContext(settings.https, complete(loaded.https)));
  if (settings.serves_grpc) {
    KONSUL_ASSIGN_OR_RETURN(grpc_, MakeContext(settings.grpc, complete(*loaded.grpc)));
    SSL_CTX_set_alpn_select_cb(grpc_.get(), &SelectHttp2, nullptr);
  }
  KONSUL_ASSIGN_OR_RETURN(agents_, MakeContext({}, {agent_authority}));
  rpc_in_ = std::move(rpc_in);
  rpc_out_ = std::move(rpc_out);
  const X509* own = SSL_CTX_get0_certificate(rpc_out_.get());
  policy_ = {.has_ca = !loaded.rpc.authorities.empty(),
             .has_certificate = own != nullptr,
             .verify_incoming = settings.rpc.verify_incoming,
             .verify_outgoing = settings.verify_outgoing || settings.verify_server_hostname ||
                                settings.auto_encrypt,
             .verify_server_hostname = settings.verify_server_hostname,
             .own_names = own == nullptr ? std::vector<std::string>() : DnsNamesOf(*own)};
  expiry_ = own == nullptr ? WallTime() : ExpiryOf(*own);
  for (const SSL_CTX* context : {https_.get(), grpc_.get()}) {
    const X509* other = context == nullptr ? nullptr : SSL_CTX_get0_certificate(context);
    if (other == nullptr) continue;
    expiry_ = expiry_ == WallTime() ? ExpiryOf(*other) : std::min(expiry_, ExpiryOf(*other));
  }
  loaded_ = std::move(loaded);
  issued_ = std::move(issued);
  agent_authority_ = std::move(agent_authority);
  return absl::OkStatus();
}

absl::Status Node::Use(Loaded loaded) {
  if (!loaded.grpc.ok()) {
    logger_.Error("tls",
                  grpc_ == nullptr ? "ports.grpc_tls stays closed"
                                   : "ports.grpc_tls keeps its previous TLS settings",
                  {{"error", loaded.grpc.status().message()}});
  }
  // An open port stays open until the next start.
  if (!loaded.grpc.ok() || !loaded.settings.serves_grpc) {
    loaded.grpc = loaded_.grpc;
    loaded.settings.grpc = loaded_.settings.grpc;
    loaded.settings.serves_grpc = loaded_.settings.serves_grpc;
  }
  KONSUL_RETURN_IF_ERROR(Build(std::move(loaded), issued_, agent_authority_));
  if (loaded_.rpc.certificate.empty() || !policy_.has_ca) return absl::OkStatus();
  const std::unique_ptr<X509_STORE_CTX, Free<X509_STORE_CTX_free>> check(X509_STORE_CTX_new());
  X509* const own = SSL_CTX_get0_certificate(rpc_out_.get());
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(rpc_out_.get(), &chain);
  KONSUL_CHECK(
      X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(rpc_out_.get()), own, chain) == 1);
  X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_PARTIAL_CHAIN | X509_V_FLAG_NO_CHECK_TIME);
  const auto names_server = [](const std::string& name) {
    return name.starts_with("server.") || name.starts_with("*.");
  };
  std::string why;
  if (X509_verify_cert(check.get()) != 1) {
    why = WhyRefused(*own, X509_STORE_CTX_get_error(check.get()), "");
  } else if (loaded_.settings.serves_rpc && policy_.verify_server_hostname &&
             absl::c_none_of(policy_.own_names, names_server)) {
    why = "it is not for server.DATACENTER.DOMAIN";
  }
  ERR_clear_error();
  if (!why.empty()) {
    logger_.Warn("tls", "peers with these settings will reject this node's certificate",
                 {{"cert_file", loaded_.settings.rpc.cert_file}, {"reason", why}});
  }
  return absl::OkStatus();
}

void Node::NoteFailure(bool logs, bool is_grpc, const env::Endpoint& peer,
                       const absl::Status& status) {
  ++failed_;
  if (!logs || clock_.Now() < log_at_) return;
  log_at_ = clock_.Now() + kLogPause;
  logger_.Warn("tls",
               is_grpc ? "a TLS handshake failed on the gRPC listener (ports.grpc_tls)"
                       : "an HTTPS handshake failed",
               {{"peer", peer.ToString()}, {"error", status.message()}});
}

std::unique_ptr<env::SecureStream> Node::Accept(Port port, std::unique_ptr<env::Stream> stream) {
  if (port == Port::kRpc) {
    return std::make_unique<Secured>(*this, *rpc_in_, std::move(stream),
                                     Secured::Role{&rpc_pace_, policy_.verify_incoming});
  }
  const bool is_grpc = port == Port::kGrpc;
  const PortSettings& settings = is_grpc ? loaded_.settings.grpc : loaded_.settings.https;
  return std::make_unique<Secured>(
      *this, is_grpc ? *grpc_ : *https_, std::move(stream),
      Secured::Role{&https_pace_, settings.verify_incoming, true, is_grpc});
}

std::unique_ptr<env::SecureStream> Node::Connect(std::unique_ptr<env::Stream> stream,
                                                 bool with_certificate, const std::string& sni) {
  auto secured = std::make_unique<Secured>(*this, *rpc_out_, std::move(stream), Secured::Role());
  if (!with_certificate) SSL_certs_clear(secured->session());
  if (!sni.empty()) SSL_set_tlsext_host_name(secured->session(), sni.c_str());
  return secured;
}

absl::StatusOr<env::KeyPair> Node::CreateAuthority(const std::string& name, Duration lifetime) {
  KONSUL_ASSIGN_OR_RETURN(KeyPair pair,
                          tls::CreateAuthority({name, clock_.WallNow(), lifetime, {}}));
  return env::KeyPair{std::move(pair.certificate), std::move(pair.key)};
}

absl::StatusOr<env::KeyPair> Node::CreateRequest() {
  KONSUL_ASSIGN_OR_RETURN(SigningRequest made, CreateSigningRequest());
  return env::KeyPair{std::move(made.request), std::move(made.key)};
}

absl::StatusOr<std::string> Node::Sign(const env::KeyPair& authority, const std::string& request,
                                       const env::Subject& subject) {
  return SignRequest(
      {authority.certificate, authority.key}, request,
      {subject.name, subject.dns_names, subject.ip_addresses, clock_.WallNow(), subject.lifetime});
}

absl::Status Node::TrustForAgents(const std::string& certificate) {
  return certificate == agent_authority_ ? absl::OkStatus() : Build(loaded_, issued_, certificate);
}

}  // namespace konsul::tls
