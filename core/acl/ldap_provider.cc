// The ldap auth method: its configuration, failover and errors. konsul-identity speaks LDAP.
#include <algorithm>
#include <boost/json/value_from.hpp>
#include <map>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "core/acl/identity_request.h"
#include "core/base/status.h"
#include "core/record/text.h"

namespace konsul::acl {
namespace {

namespace json = boost::json;
using Purpose = env::IdentityHelper::Purpose;

constexpr size_t kUrlsMax = 8, kNameBytesMax = 256, kPasswordBytesMax = 1024, kBatchMax = 200;

absl::Status Invalid(absl::string_view what) { return absl::InvalidArgumentError(what); }

bool ConsistsOf(absl::string_view text, absl::string_view besides_alphanumerics) {
  return !text.empty() && std::ranges::all_of(text, [&](char c) {
    return absl::ascii_isalnum(c) || absl::StrContains(besides_alphanumerics, c);
  });
}

// libldap would also take a list, a local socket, or no host for localhost.
bool IsServerUrl(absl::string_view url) {
  return (absl::ConsumePrefix(&url, "ldaps://") || absl::ConsumePrefix(&url, "ldap://")) &&
         ConsistsOf(absl::StripSuffix(url, "/"), "-_.:[]") && url[0] != ':';
}

// One parenthesized term, which therefore cannot change the filter that it becomes a part of.
bool IsFilter(absl::string_view text) {
  int depth = 0;
  for (size_t i = 0; i < text.size(); ++i) {
    depth += text[i] == '(' ? 1 : text[i] == ')' ? -1 : 0;
    if (text[i] == '\0' || (depth == 0) != (i + 1 == text.size())) return false;
  }
  return absl::StartsWith(text, "(");
}

struct LdapProvider final : SyncingProvider {
  Claims SampleClaims() const override { return mappings.Sample(); }

  absl::StatusOr<Verified> VerifyPassword(api::Node& node, const std::string& user,
                                          const std::string& password) const override {
    const std::string name(absl::StripAsciiWhitespace(user));
    if (name.empty() || name.size() > kNameBytesMax || name.find_first_of("*()\\") != name.npos ||
        std::ranges::any_of(name, absl::ascii_iscntrl)) {
      return Invalid("Username must have 1 to 256 bytes, without * ( ) \\ or control characters");
    }
    if (password.empty() || password.size() > kPasswordBytesMax ||
        absl::StrContains(password, '\0'))
      return Invalid("Password must have 1 to 1024 bytes, without NUL");
    json::object request = settings;
    request["Operation"] = "ldap-login";
    request["Username"] = name;
    request["Password"] = password;
    request["Attributes"] = mappings.Attributes();
    const absl::StatusOr<json::value> person = Run(node, Purpose::kLogin, request);
    if (person.ok()) return mappings.Map(*person);
    if (!absl::IsPermissionDenied(person.status())) return person.status();
    // Without the name, which may be a password typed into the wrong field.
    node.env.logger.Debug("acl", "LDAP login refused",
                          {{"method", method}, {"reason", std::string(person.status().message())}});
    return LoginDenied("invalid user name or password");
  }

  std::vector<Refreshed> Refresh(api::Node& node,
                                 const std::vector<Subject>& users) const override {
    json::object request = settings;
    request["Operation"] = "ldap-refresh";
    request["Budget"] = timeout.count();
    std::vector<Refreshed> out;
    while (out.size() < users.size()) {
      json::array& names = request["Users"].emplace_array();
      for (size_t i = out.size(); i < users.size() && names.size() < kBatchMax; ++i)
        names.emplace_back(users[i].name);
      absl::StatusOr<json::value> batch = Run(node, Purpose::kSync, request);
      const json::array* people = batch.ok() ? batch->if_array() : nullptr;
      if (people == nullptr || people->empty() || people->size() > names.size()) {
        out.resize(users.size(), batch.ok()
                                     ? absl::InternalError("konsul-identity returned no users")
                                     : batch.status());
        break;
      }
      for (const json::value& person : *people) {
        const absl::StatusOr<Subject> subject = SubjectOf(person);
        out.push_back(person.is_null() ? Refreshed(std::optional<Subject>())
                      : subject.ok()   ? Refreshed(std::optional(*subject))
                                       : Refreshed(subject.status()));
      }
    }
    return out;
  }

  // Tries each URL once, starting at `server`, which is left at the one that responded. A wrong
  // password is not tried again, since each attempt counts towards a lockout.
  absl::StatusOr<json::value> Run(api::Node& node, Purpose purpose, json::object request) const {
    // A sync starts no further user after `timeout`.
    const Duration limit = purpose == Purpose::kSync ? 2 * timeout : timeout;
    std::vector<std::string> errors;
    for (; errors.size() < urls.size(); server = (server + 1) % urls.size()) {
      request["URL"] = urls[server];
      absl::StatusOr<json::value> response = RunHelper(node, purpose, method_key, request, limit);
      const absl::Status& status = response.status();
      const bool late = absl::IsDeadlineExceeded(status);
      if (!late && !absl::IsUnavailable(status) && !absl::IsOutOfRange(status)) return response;
      const std::string why = late ? "no response within " + record::FormatDuration(limit)
                                   : std::string(status.message());
      errors.push_back(absl::StrCat(urls[server], ": ", why));
    }
    return absl::UnavailableError(
        absl::StrCat("the LDAP directory cannot be used: ", absl::StrJoin(errors, "; ")));
  }

  std::string method, method_key;
  std::vector<std::string> urls;
  mutable size_t server = 0;  // so that a sync waits for a dead server once, not for each batch
  json::object settings;      // for the helper, with the defaults
  AttributeMappings mappings;
  Duration timeout = 5s;
};

absl::Status CheckTexts(const record::Texts& texts) {
  if (texts.at("UserBaseDN").empty()) return Invalid("Config.UserBaseDN is required");
  if (texts.at("BindDN").empty() != texts.at("BindPassword").empty())
    return Invalid("Config.BindDN and Config.BindPassword must be set together");
  if (const std::string& ca = texts.at("CACert");
      !ca.empty() && !absl::StrContains(ca, "-----BEGIN CERTIFICATE-----")) {
    return Invalid("Config.CACert is not a certificate in PEM");
  }
  for (const char* key : {"UserFilter", "GroupFilter"}) {
    if (!IsFilter(texts.at(key)))
      return Invalid(absl::StrCat("Config.", key, " must be one filter in parentheses"));
  }
  const std::string& search = texts.at("GroupSearch");
  if (search != "member" && search != "memberOf" && search != "memberUid" && search != "in-chain" &&
      search != "domain")
    return Invalid("Config.GroupSearch is one of member, memberOf, memberUid, domain and in-chain");
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<std::unique_ptr<Provider>> MakeLdapProvider(const AuthMethod& method,
                                                           const json::value& config) {
  auto provider = std::make_unique<LdapProvider>();
  provider->method = method.name;
  provider->method_key = method.Key();
  record::JsonReader reader(config);
  reader.Known({"URLs",
                "CACert",
                "InsecureNoTLS",
                "BindDN",
                "BindPassword",
                "Preset",
                "UserBaseDN",
                "UserFilter",
                "UserAttributes",
                "GroupBaseDN",
                "GroupFilter",
                "GroupSearch",
                "GroupMemberAttribute",
                "GroupNameAttribute",
                "MaxGroupDepth",
                "IgnoreReferrals",
                "PageSize",
                "Timeout",
                "SyncInterval",
                "SyncGracePeriod",
                "ClaimMappings",
                "ListClaimMappings"});
  std::string preset = "openldap";
  reader.Read("Preset", preset);
  const bool microsoft = preset == "active-directory";
  std::string search = microsoft ? "domain" : "member";
  reader.Read("GroupSearch", search);
  const bool posix = search == "memberUid";
  record::Texts texts = {{"CACert", ""},
                         {"BindDN", ""},
                         {"BindPassword", ""},
                         {"UserBaseDN", ""},
                         {"UserFilter", microsoft ? "(&(objectClass=user)(!(objectClass=computer)))"
                                                  : "(objectClass=person)"},
                         {"GroupBaseDN", ""},
                         {"GroupFilter", posix       ? "(objectClass=posixGroup)"
                                         : microsoft ? "(objectClass=group)"
                                                     : "(objectClass=groupOfNames)"},
                         {"GroupSearch", search},
                         {"GroupMemberAttribute", posix ? "memberUid" : "member"},
                         {"GroupNameAttribute", "cn"}};
  for (auto& [key, text] : texts) reader.Read(key, text);
  std::vector<std::string> names = {"uid"};
  if (microsoft) names = {"sAMAccountName", "userPrincipalName"};
  // Active Directory adds referrals to its other partitions to each search from a domain's root.
  bool no_tls = false, ignore_referrals = microsoft;
  uint64_t depth = 10, page_size = 500;
  reader.Read("URLs", provider->urls);
  reader.Read("InsecureNoTLS", no_tls);
  reader.Read("UserAttributes", names);
  reader.Read("MaxGroupDepth", depth);
  reader.Read("IgnoreReferrals", ignore_referrals);
  reader.Read("PageSize", page_size);
  reader.Read("Timeout", provider->timeout);
  KONSUL_RETURN_IF_ERROR(provider->ReadSyncSettings(reader));
  KONSUL_RETURN_IF_ERROR(provider->mappings.Read(reader));

  if (!microsoft && preset != "openldap")
    return Invalid("Config.Preset is openldap or active-directory");
  if (provider->urls.empty() || provider->urls.size() > kUrlsMax ||
      !std::ranges::all_of(provider->urls, IsServerUrl)) {
    return Invalid("Config.URLs must list 1 to 8 of ldaps://HOST[:PORT] or ldap://HOST[:PORT]");
  }
  KONSUL_RETURN_IF_ERROR(CheckTexts(texts));
  if (names.empty()) return Invalid("Config.UserAttributes must not be empty");
  std::vector<std::string> attributes = names;
  attributes.insert(attributes.end(), {texts["GroupMemberAttribute"], texts["GroupNameAttribute"]});
  for (const json::value& each : provider->mappings.Attributes())
    attributes.emplace_back(each.get_string());
  for (const std::string& each : attributes) {
    if (!ConsistsOf(each, "-;"))
      return Invalid(absl::StrCat("\"", each, "\" is not the name of an LDAP attribute"));
  }
  if (depth < 1 || depth > 32) return Invalid("Config.MaxGroupDepth must be from 1 to 32");
  if (page_size < 1 || page_size > 10'000)
    return Invalid("Config.PageSize must be from 1 to 10000");
  if (provider->timeout < 100ms || provider->timeout > 1min)
    return Invalid("Config.Timeout must be from 100ms to 1m");

  json::object& settings = provider->settings;
  for (const auto& [key, text] : texts) settings[key] = text;
  settings["ActiveDirectory"] = microsoft;
  settings["InsecureNoTLS"] = no_tls;
  settings["UserAttributes"] = json::value_from(names);
  settings["MaxGroupDepth"] = depth;
  settings["IgnoreReferrals"] = ignore_referrals;
  settings["PageSize"] = page_size;
  return provider;
}

}  // namespace konsul::acl
