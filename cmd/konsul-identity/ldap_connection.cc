#include "cmd/konsul-identity/ldap_connection.h"

#include <ldap.h>
#include <openldap.h>
#include <openssl/pem.h>
#include <sys/mman.h>
#include <unistd.h>

#include <fstream>
#include <sstream>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "cmd/konsul-identity/dial.h"
#include "core/base/status.h"
#include "core/base/utf8.h"

namespace konsul::identity {
namespace {

std::string AsText(absl::string_view bytes) {
  for (absl::string_view rest = bytes; !rest.empty();) {
    const Rune rune = FirstRune(rest);
    if (!rune.valid) return absl::BytesToHexString(bytes);
    rest.remove_prefix(rune.size);
  }
  return std::string(bytes);
}

// Frees a string of libldap.
std::string Take(char* text) {
  std::string copy = text == nullptr ? "" : text;
  ldap_memfree(text);
  return copy;
}

berval View(const std::string& text) { return {text.size(), const_cast<char*>(text.data())}; }

Entry ReadEntry(LDAP* handle, LDAPMessage* message, const std::vector<std::string>& names) {
  Entry entry{AsText(Take(ldap_get_dn(handle, message)))};
  for (const std::string& name : names) {
    std::vector<std::string>& values = entry.attributes[name] = {};
    berval** found = ldap_get_values_len(handle, message, name.c_str());
    for (berval** each = found; each != nullptr && *each != nullptr; ++each)
      values.push_back(AsText({(*each)->bv_val, (*each)->bv_len}));
    ldap_value_free_len(found);
    if (name == "dn") values = {entry.dn};
  }
  return entry;
}

absl::Status Failed(const std::string& action, int code) {
  const bool at_limit = code == LDAP_SIZELIMIT_EXCEEDED || code == LDAP_ADMINLIMIT_EXCEEDED;
  return {at_limit ? absl::StatusCode::kOutOfRange : absl::StatusCode::kUnavailable,
          absl::StrCat(action, " failed: ", ldap_err2string(code))};
}

// Empty if it cannot be read.
std::string ReadFile(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

bool HasExpired(absl::string_view pem) {
  BIO* const text = BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()));
  X509* const certificate = PEM_read_bio_X509(text, nullptr, nullptr, nullptr);
  const bool expired =
      certificate != nullptr && X509_cmp_current_time(X509_get0_notAfter(certificate)) < 0;
  X509_free(certificate);
  BIO_free(text);
  return expired;
}

// libldap would prefer an expired CA to the renewed one that the server sends. If all have expired,
// they stay, so that it is the verification that fails.
std::string WithoutExpired(const std::string& pem) {
  constexpr absl::string_view kEnd = "-----END CERTIFICATE-----";
  std::string current;
  for (const absl::string_view start : absl::StrSplit(pem, kEnd, absl::SkipWhitespace())) {
    const std::string block = absl::StrCat(start, kEnd, "\n");
    if (absl::StrContains(start, "-----BEGIN CERTIFICATE-----") && !HasExpired(block)) {
      current += block;
    }
  }
  return current.empty() ? pem : current;
}

}  // namespace

LdapConnection::LdapConnection(Options options) : options_(std::move(options)) {}

LdapConnection::~LdapConnection() {
  if (handle_ != nullptr) ldap_unbind_ext(handle_, nullptr, nullptr);
}

absl::Status LdapConnection::Open(const std::string& ca_file) {
  LDAPURLDesc* url = nullptr;
  if (ldap_url_parse(options_.url.c_str(), &url) != LDAP_URL_SUCCESS)
    return Failed("reading the URL", LDAP_PARAM_ERROR);
  // libldap would wait for each address of the name in turn.
  const absl::StatusOr<int> connected = DialAny(url->lud_host, url->lud_port);
  ldap_free_urldesc(url);
  if (!connected.ok())
    return Annotate(connected.status(), Failed("connecting", LDAP_SERVER_DOWN).message());
  if (const int code = ldap_init_fd(*connected, LDAP_PROTO_TCP, options_.url.c_str(), &handle_))
    return Failed("connecting", code);
  const auto set = [&](int option, int value) {
    return ldap_set_option(handle_, option, &value) == LDAP_OPT_SUCCESS;
  };
  // Following a referral would send credentials to a server that is not configured.
  if (!set(LDAP_OPT_PROTOCOL_VERSION, LDAP_VERSION3) ||
      ldap_set_option(handle_, LDAP_OPT_REFERRALS, LDAP_OPT_OFF) != LDAP_OPT_SUCCESS) {
    return absl::UnavailableError("libldap refuses its options");
  }
  const bool ldaps = options_.url.starts_with("ldaps:");
  if (ldaps || !options_.no_tls) {
    std::string path = ca_file;
    const std::string given = options_.ca_pem.empty() ? ReadFile(ca_file) : options_.ca_pem;
    if (const std::string pem = WithoutExpired(given); !pem.empty()) {
      const int fd = memfd_create("ca", 0);
      if (write(fd, pem.data(), pem.size()) != std::ssize(pem))
        return absl::UnavailableError("cannot pass CACert to libldap");
      path = absl::StrCat("/proc/self/fd/", fd);
    }
    char* package = nullptr;
    ldap_get_option(handle_, LDAP_OPT_X_TLS_PACKAGE, &package);
    if (Take(package) == "GnuTLS") {  // which ignores the minimum version
      ldap_set_option(handle_, LDAP_OPT_X_TLS_CIPHER_SUITE, "NORMAL:-VERS-TLS1.1:-VERS-TLS1.0");
    }
    if (!set(LDAP_OPT_X_TLS_REQUIRE_CERT, LDAP_OPT_X_TLS_DEMAND) ||
        // The common name counts only in a certificate without alternative names.
        !set(LDAP_OPT_X_TLS_REQUIRE_SAN, LDAP_OPT_X_TLS_TRY) ||
        !set(LDAP_OPT_X_TLS_PROTOCOL_MIN, LDAP_OPT_X_TLS_PROTOCOL_TLS1_2) ||
        ldap_set_option(handle_, LDAP_OPT_X_TLS_CACERTFILE, path.c_str()) != LDAP_OPT_SUCCESS ||
        !set(LDAP_OPT_X_TLS_NEWCTX, 0)) {
      return absl::UnavailableError("cannot load the CA certificates; check CACert");
    }
  }
  if (!ldaps && options_.no_tls) return absl::OkStatus();
  const int code = ldaps ? ldap_install_tls(handle_) : ldap_start_tls_s(handle_, nullptr, nullptr);
  if (code == LDAP_SUCCESS) return absl::OkStatus();
  // libldap reports a refused certificate like an unreachable server.
  return Failed(absl::StrCat(ldaps ? "connecting with " : "Start",
                             "TLS (which needs a trusted certificate for this host name)"),
                code);
}

absl::Status LdapConnection::Bind(const std::string& dn, const std::string& password) {
  // Servers may accept either as an anonymous bind (RFC 4513, section 5.1.2).
  if (dn.empty() != password.empty()) return absl::PermissionDeniedError("empty DN or password");
  berval secret = View(password);
  switch (const int code = ldap_sasl_bind_s(handle_, dn.c_str(), LDAP_SASL_SIMPLE, &secret, nullptr,
                                            nullptr, nullptr)) {
    case LDAP_SUCCESS:
      return absl::OkStatus();
    case LDAP_INVALID_CREDENTIALS:
    case LDAP_INAPPROPRIATE_AUTH:
    case LDAP_CONSTRAINT_VIOLATION:  // locked accounts, on some servers
    case LDAP_UNWILLING_TO_PERFORM:
      return absl::PermissionDeniedError(ldap_err2string(code));
    default:
      return Failed("bind", code);
  }
}

absl::Status LdapConnection::FindPage(const Search& search, std::string& cookie,
                                      std::vector<Entry>& entries) {
  const std::string action = absl::StrCat("the search in \"", search.base, "\"");
  std::vector<char*> names = {const_cast<char*>(LDAP_NO_ATTRS)};
  for (const std::string& name : search.attributes)
    names.push_back(const_cast<char*>(name.c_str()));
  names.push_back(nullptr);
  LDAPControl* sent[2] = {};
  LDAPControl** received = nullptr;
  LDAPMessage* result = nullptr;
  const absl::Cleanup release = [&] {
    ldap_control_free(sent[0]);
    ldap_controls_free(received);
    ldap_msgfree(result);
  };
  const bool paged = search.wanted > 2;
  berval position = View(cookie);
  int code = !paged ? LDAP_SUCCESS
                    : ldap_create_page_control(handle_, static_cast<ber_int_t>(options_.page_size),
                                               &position, /*iscritical=*/0, sent);
  if (code != LDAP_SUCCESS) return Failed(action, code);
  code = ldap_search_ext_s(handle_, search.base.c_str(),
                           search.base_only ? LDAP_SCOPE_BASE : LDAP_SCOPE_SUBTREE,
                           search.filter.c_str(), names.data(), 0, sent, nullptr, nullptr,
                           paged ? 0 : static_cast<int>(search.wanted), &result);
  cookie.clear();
  if (code == LDAP_NO_SUCH_OBJECT && search.base_only) return absl::OkStatus();
  // Such as a group of a child domain. A whole subtree on another server is a configuration error.
  const bool elsewhere = code == LDAP_REFERRAL && search.base_only;
  if (code != LDAP_SUCCESS && code != LDAP_SIZELIMIT_EXCEEDED && !elsewhere)
    return Failed(action, code);
  if (!options_.ignore_referrals && !search.ignore_referrals &&
      (elsewhere || ldap_count_references(handle_, result) > 0)) {
    return absl::UnavailableError(
        action + " returned a referral, so it may be incomplete; see IgnoreReferrals");
  }
  if (elsewhere) return absl::OkStatus();
  for (LDAPMessage* each = ldap_first_entry(handle_, result); each != nullptr;
       each = ldap_next_entry(handle_, each)) {
    entries.push_back(ReadEntry(handle_, each, search.attributes));
  }
  if (entries.size() >= search.wanted) return absl::OkStatus();
  if (code != LDAP_SUCCESS) return Failed(action, code);
  code = ldap_parse_result(handle_, result, nullptr, nullptr, nullptr, nullptr, &received, 0);
  if (LDAPControl* page = ldap_control_find(LDAP_CONTROL_PAGEDRESULTS, received, nullptr)) {
    ber_int_t estimate = 0;
    berval next{};
    code = ldap_parse_pageresponse_control(handle_, page, &estimate, &next);
    if (next.bv_len > 0) cookie.assign(next.bv_val, next.bv_len);
    ber_memfree(next.bv_val);
  }
  return code == LDAP_SUCCESS ? absl::OkStatus() : Failed(action, code);
}

absl::StatusOr<std::vector<Entry>> LdapConnection::Find(const Search& search) {
  std::vector<Entry> entries;
  std::string cookie;
  do {
    KONSUL_RETURN_IF_ERROR(FindPage(search, cookie, entries));
  } while (!cookie.empty());
  return entries;
}

std::string Equals(const std::string& attribute, const std::string& value) {
  const std::string escaped = absl::StrReplaceAll(value, {{"\\", "\\5c"},
                                                          {"*", "\\2a"},
                                                          {"(", "\\28"},
                                                          {")", "\\29"},
                                                          {absl::string_view("\0", 1), "\\00"}});
  return absl::StrCat("(", attribute, "=", escaped, ")");
}

std::string NormalDn(const std::string& dn) {
  char* normal = nullptr;
  const int code =
      ldap_dn_normalize(dn.c_str(), LDAP_DN_FORMAT_LDAP, &normal, LDAP_DN_FORMAT_LDAPV3);
  return absl::AsciiStrToLower(code == LDAP_SUCCESS ? Take(normal) : dn);
}

}  // namespace konsul::identity
