#include "net/tls/mutual.h"

#include <openssl/asn1.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>

#include <cstddef>
#include <memory>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/env/network.h"
#include "core/fiber/scheduler.h"
#include "net/tls/context.h"
#include "net/tls/stream.h"

namespace konsul::tls {
namespace {

absl::StatusOr<std::string> UriOf(X509* certificate) {
  if (certificate == nullptr || X509_check_ca(certificate) != 0) {
    return absl::UnavailableError("the peer presented no leaf certificate");
  }
  const std::unique_ptr<GENERAL_NAMES, Free<GENERAL_NAMES_free>> names(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
  std::string uri;
  int count = 0;
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    const GENERAL_NAME* name = sk_GENERAL_NAME_value(names.get(), i);
    if (name->type != GEN_URI) continue;
    ++count;
    const ASN1_STRING* text = name->d.uniformResourceIdentifier;
    uri.assign(reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
               static_cast<size_t>(ASN1_STRING_length(text)));
  }
  if (count == 1) return uri;
  return absl::UnavailableError(
      absl::StrCat("the peer's ", Describe(*certificate), " has ", count, " URIs instead of one"));
}

int VerifyChain(X509_STORE_CTX* chain, void* roots_of) {
  const std::string uri = UriOf(X509_STORE_CTX_get0_cert(chain)).value_or("");
  const std::string pem = (*static_cast<Mutual::RootsOf*>(roots_of))(uri);
  if (pem.empty()) return X509_verify_cert(chain) == 1;
  const std::unique_ptr<BIO, Free<BIO_free_all>> text(
      BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())));
  STACK_OF(X509)* const roots = sk_X509_new_null();
  char no_password[] = "";
  while (X509* root = PEM_read_bio_X509(text.get(), nullptr, nullptr, no_password))
    sk_X509_push(roots, root);
  ERR_clear_error();
  X509_STORE_CTX_set0_trusted_stack(chain, roots);
  const bool valid = X509_verify_cert(chain) == 1;
  sk_X509_pop_free(roots, X509_free);
  return valid;
}

absl::StatusOr<Mutual::Connection> Handshake(fiber::Scheduler& scheduler, Session session,
                                             std::unique_ptr<env::Stream> below, Instant deadline) {
  const SSL* const ssl = session.get();
  auto stream = std::make_unique<Stream>(scheduler, std::move(below), std::move(session));
  if (absl::Status status = stream->Handshake(deadline); !status.ok()) {
    if (const auto result = static_cast<int>(SSL_get_verify_result(ssl)); result != X509_V_OK) {
      return absl::UnavailableError(absl::StrCat("the peer's certificate is not valid: ",
                                                 X509_verify_cert_error_string(result)));
    }
    // A liveness probe sends nothing but an alert, to see whether this process reacts.
    constexpr uint64_t kAlertBytes = 7;
    const bool is_probe =
        SSL_is_server(ssl) && BIO_number_written(SSL_get_rbio(ssl)) == kAlertBytes;
    if (is_probe || (absl::IsUnavailable(status) && !stream->has_received())) {
      return absl::AbortedError("the peer closed the connection before the TLS handshake");
    }
    return Annotate(status, "TLS handshake");
  }
  KONSUL_ASSIGN_OR_RETURN(std::string peer, UriOf(SSL_get0_peer_certificate(ssl)));
  return Mutual::Connection{std::move(stream), std::move(peer)};
}

}  // namespace

absl::StatusOr<std::unique_ptr<Mutual>> Mutual::Make(fiber::Scheduler& scheduler,
                                                     const PortSettings& settings,
                                                     const Material& material, RootsOf roots) {
  if (material.certificate.empty()) return absl::InvalidArgumentError("the certificate is empty");
  KONSUL_ASSIGN_OR_RETURN(Context context, MakeContext(settings, material));
  SSL_CTX_set_verify(context.get(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
  return std::make_unique<Mutual>(scheduler, std::move(context), std::move(roots));
}

Mutual::Mutual(fiber::Scheduler& scheduler, Context context, RootsOf roots)
    : scheduler_(scheduler),
      context_(std::move(context)),
      roots_(std::make_shared<RootsOf>(std::move(roots))) {
  SSL_CTX_set_cert_verify_callback(context_.get(), &VerifyChain, roots_.get());
}

absl::StatusOr<Mutual::Connection> Mutual::Accept(std::unique_ptr<env::Stream> below,
                                                  Instant deadline) const {
  Session session(SSL_new(context_.get()));
  if (session == nullptr) return absl::UnavailableError(LastError());
  const auto keep_alive = roots_;
  SSL_set_accept_state(session.get());
  return Handshake(scheduler_, std::move(session), std::move(below), deadline);
}

absl::StatusOr<Mutual::Connection> Mutual::Connect(std::unique_ptr<env::Stream> below,
                                                   const std::string& sni, Instant deadline) const {
  Session session(SSL_new(context_.get()));
  if (session == nullptr) return absl::UnavailableError(LastError());
  const auto keep_alive = roots_;
  SSL_set_connect_state(session.get());
  // As SSL_set_tlsext_host_name, which has a C cast. The library copies the name.
  std::string name = sni;
  if (!name.empty() && SSL_ctrl(session.get(), SSL_CTRL_SET_TLSEXT_HOSTNAME,
                                TLSEXT_NAMETYPE_host_name, name.data()) != 1) {
    return absl::UnavailableError(absl::StrCat("SNI \"", sni, "\" is unusable: ", LastError()));
  }
  return Handshake(scheduler_, std::move(session), std::move(below), deadline);
}

}  // namespace konsul::tls
