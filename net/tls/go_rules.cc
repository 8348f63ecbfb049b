#include "net/tls/go_rules.h"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <cstdint>

namespace konsul::tls {
namespace {

int IsIssuer(X509_STORE_CTX*, X509* certificate, X509* issuer) {
  // The key usage is checked later, with a more precise error.
  const int named = X509_check_issued(issuer, certificate);
  if (named != X509_V_OK && named != X509_V_ERR_KEYUSAGE_NO_CERTSIGN) return 0;
  if (X509_get0_authority_key_id(certificate) != nullptr &&
      X509_get0_subject_key_id(issuer) != nullptr) {
    return 1;
  }
  ERR_set_mark();
  const bool signed_by = X509_verify(certificate, X509_get0_pubkey(issuer)) == 1;
  ERR_pop_to_mark();
  return signed_by ? 1 : 0;
}

}  // namespace

void MatchIssuersByKey(SSL_CTX& context) {
  X509_STORE_set_check_issued(SSL_CTX_get_cert_store(&context), &IsIssuer);
}

// Go looks only at the extended key usage, and anyExtendedKeyUsage allows everything. Whether an
// issuer is a CA is a separate check.
bool ForgivePurpose(X509_STORE_CTX& store, const SSL& session) {
  X509* const certificate = X509_STORE_CTX_get_current_cert(&store);
  if (X509_STORE_CTX_get_error(&store) != X509_V_ERR_INVALID_PURPOSE || certificate == nullptr) {
    return false;
  }
  const uint32_t needed = SSL_is_server(&session) == 1 ? XKU_SSL_CLIENT : XKU_SSL_SERVER;
  // All bits are set without the extension.
  if ((X509_get_extended_key_usage(certificate) & (needed | XKU_ANYEKU)) == 0) return false;
  X509_STORE_CTX_set_error(&store, X509_V_OK);
  return true;
}

}  // namespace konsul::tls
