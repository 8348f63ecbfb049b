#include "net/tls/go_rules.h"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <cstdint>

namespace konsul::tls {
namespace {

bool HasIssued(X509* issuer, X509* certificate) {
  // The key usage is checked later, with a more precise error.
  const int named = X509_check_issued(issuer, certificate);
  if (named != X509_V_OK && named != X509_V_ERR_KEYUSAGE_NO_CERTSIGN) return false;
  if (X509_get0_authority_key_id(certificate) != nullptr &&
      X509_get0_subject_key_id(issuer) != nullptr) {
    return true;
  }
  ERR_set_mark();
  const bool signed_by = X509_verify(certificate, X509_get0_pubkey(issuer)) == 1;
  ERR_pop_to_mark();
  return signed_by;
}

// Whether it is within its validity period at the time of the verification.
bool IsInDate(const X509* certificate, X509_STORE_CTX* chain) {
  return X509_cmp_timeframe(X509_STORE_CTX_get0_param(chain), X509_get0_notBefore(certificate),
                            X509_get0_notAfter(certificate)) == 0;
}

// OpenSSL prefers any trusted issuer to those that the peer sent, and never tries a second chain.
// An outdated issuer therefore yields to a current one of the peer. Without one it stays, so that
// the error names the expiry.
int IsIssuer(X509_STORE_CTX* chain, X509* certificate, X509* issuer) {
  if (!HasIssued(issuer, certificate)) return 0;
  if (IsInDate(issuer, chain)) return 1;
  const STACK_OF(X509)* sent = X509_STORE_CTX_get0_untrusted(chain);
  for (int i = 0; i < sk_X509_num(sent); ++i) {
    X509* const other = sk_X509_value(sent, i);
    if (IsInDate(other, chain) && HasIssued(other, certificate)) return 0;
  }
  return 1;
}

}  // namespace

void ChooseIssuersAsGo(X509_STORE& store) { X509_STORE_set_check_issued(&store, &IsIssuer); }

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
