#include "net/tls/authority.h"

#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <cstdint>
#include <limits>
#include <memory>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/status.h"
#include "net/tls/issuing.h"
#include "net/tls/stream.h"

namespace konsul::tls {
namespace {

using namespace issuing;  // NOLINT(google-build-using-namespace)

constexpr Duration kBackdate = 60s;
absl::StatusOr<Key> NewKey() {
  Key key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"));
  if (key != nullptr) return key;
  return absl::InternalError(absl::StrCat("cannot generate a key: ", LastError()));
}

absl::StatusOr<Certificate> DraftFrom(const std::string& common_name, EVP_PKEY* key, WallTime now,
                                      Duration lifetime) {
  if (lifetime < 1s) return Invalid("a certificate's lifetime must be at least one second");
  // Stays within the range of WallTime.
  const int64_t span = std::min(lifetime.count(), std::numeric_limits<int64_t>::max() - now.ns);
  return Draft(common_name, key, {now.ns - kBackdate.count()}, {now.ns + span});
}

absl::StatusOr<std::string> AlternativeNames(const LeafOptions& options) {
  std::vector<std::string> names;
  KONSUL_RETURN_IF_ERROR(AddDnsNames(options.dns_names, "DNS:", names));
  for (const std::string& address : options.ip_addresses) {
    const std::unique_ptr<ASN1_OCTET_STRING, Free<ASN1_OCTET_STRING_free>> bytes(
        a2i_IPADDRESS(address.c_str()));
    // OpenSSL ignores some trailing text.
    if (bytes == nullptr || address.find_first_not_of("0123456789abcdefABCDEF.:") != address.npos) {
      return InvalidName(address, "IP address");
    }
    names.push_back(absl::StrCat("IP:", address));
  }
  return absl::StrJoin(names, ",");
}

absl::StatusOr<std::string> Issue(const KeyPair& authority, EVP_PKEY* key,
                                  const LeafOptions& options) {
  KONSUL_ASSIGN_OR_RETURN(const Issuer issuer, ReadIssuer(authority.certificate, authority.key));
  const ASN1_TIME* const end = X509_get0_notAfter(issuer.certificate.get());
  if (ASN1_TIME_cmp_time_t(end, Seconds(options.now)) <= 0) {
    return absl::FailedPreconditionError("the CA certificate has expired");
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string names, AlternativeNames(options));
  KONSUL_ASSIGN_OR_RETURN(const Certificate leaf,
                          DraftFrom(options.common_name, key, options.now, options.lifetime));
  Extensions extensions = ExtensionsOf(false);
  extensions.insert(extensions.end(), {{NID_authority_key_identifier, "keyid,issuer"},
                                       {NID_subject_alt_name, names}});
  return Sign(leaf.get(), extensions, issuer.certificate.get(), issuer.key.get());
}

}  // namespace

absl::StatusOr<KeyPair> CreateAuthority(const AuthorityOptions& options) {
  std::vector<std::string> constraints = {"critical"};
  KONSUL_RETURN_IF_ERROR(AddDnsNames(options.permitted_domains, "permitted;DNS:", constraints));
  if (options.permitted_domains.empty()) constraints.clear();
  KONSUL_ASSIGN_OR_RETURN(const Key key, NewKey());
  KONSUL_ASSIGN_OR_RETURN(const Certificate draft,
                          DraftFrom(options.common_name, key.get(), options.now, options.lifetime));
  Extensions extensions = ExtensionsOf(true);
  extensions.insert(extensions.end(), {{NID_authority_key_identifier, "keyid:always"},
                                       {NID_name_constraints, absl::StrJoin(constraints, ",")}});
  KONSUL_ASSIGN_OR_RETURN(std::string certificate,
                          Sign(draft.get(), extensions, draft.get(), key.get()));
  return KeyPair{std::move(certificate), KeyToPem(key)};
}

absl::StatusOr<KeyPair> CreateLeaf(const KeyPair& authority, const LeafOptions& options) {
  KONSUL_ASSIGN_OR_RETURN(const Key key, NewKey());
  KONSUL_ASSIGN_OR_RETURN(std::string certificate, Issue(authority, key.get(), options));
  return KeyPair{std::move(certificate), KeyToPem(key)};
}

absl::StatusOr<SigningRequest> CreateSigningRequest() {
  KONSUL_ASSIGN_OR_RETURN(const Key key, NewKey());
  KONSUL_ASSIGN_OR_RETURN(std::string request, RequestFor(key));
  return SigningRequest{std::move(request), KeyToPem(key)};
}

absl::StatusOr<std::string> SignRequest(const KeyPair& authority, absl::string_view request,
                                        const LeafOptions& options) {
  KONSUL_ASSIGN_OR_RETURN(const Key key, ReadRequest(request));
  return Issue(authority, key.get(), options);
}

}  // namespace konsul::tls
