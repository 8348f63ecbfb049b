#include "net/tls/certificate.h"

#include <openssl/bio.h>
#include <openssl/x509v3.h>

#include <memory>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "net/tls/stream.h"

namespace konsul::tls {
namespace {

// What `print` writes; it comes from the peer.
std::string Printed(auto print) {
  const std::unique_ptr<BIO, Free<BIO_free_all>> out(BIO_new(BIO_s_mem()));
  KONSUL_CHECK(out != nullptr);
  print(out.get());
  char* text = nullptr;
  const auto size = BIO_get_mem_data(out.get(), &text);
  return absl::Utf8SafeCEscape({text, static_cast<size_t>(size)});
}

std::string TimeOf(const ASN1_TIME* time) {
  return Printed([&](BIO* out) { ASN1_TIME_print(out, time); });
}

// "DNS:a.example, IP Address:10.0.0.1"
std::string NamesOf(const X509& certificate) {
  const int place = X509_get_ext_by_NID(&certificate, NID_subject_alt_name, -1);
  if (place < 0) return "no names";
  return Printed([&](BIO* out) {
    X509V3_EXT_print(out, X509_get_ext(&certificate, place), X509V3_EXT_DUMP_UNKNOWN, 0);
  });
}

std::string IssuerOf(const X509& certificate) {
  return Printed([&](BIO* out) {
    X509_NAME_print_ex(out, X509_get_issuer_name(&certificate), 0, XN_FLAG_ONELINE);
  });
}

}  // namespace

std::string WhyRefused(const X509& certificate, int error, absl::string_view name) {
  switch (error) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
      return absl::StrCat("its certificate has expired on ",
                          TimeOf(X509_get0_notAfter(&certificate)));
    case X509_V_ERR_CERT_NOT_YET_VALID:
      return absl::StrCat("its certificate is not valid before ",
                          TimeOf(X509_get0_notBefore(&certificate)));
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
      return absl::StrCat("its certificate is for ", NamesOf(certificate), ", not for ", name);
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
      return absl::StrCat("its certificate is signed by an authority that is not trusted here: ",
                          IssuerOf(certificate));
    default:
      return absl::StrCat("its certificate is refused: ", X509_verify_cert_error_string(error));
  }
}

}  // namespace konsul::tls
