// The saml auth method: requests and metadata. konsul-identity verifies the responses.
#include <algorithm>
#include <boost/json/value_from.hpp>
#include <pugixml.hpp>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/strip.h"
#include "core/acl/endpoints.h"
#include "core/acl/grants.h"
#include "core/acl/identity_request.h"
#include "core/acl/runtime.h"
#include "core/acl/tenancy.h"
#include "core/base/status.h"
#include "core/record/text.h"

namespace konsul::acl {
namespace {

namespace json = boost::json;

constexpr size_t kResponseBytesMax = 256 << 10, kCertificatesMax = 16, kTextBytesMax = 1024;
constexpr Duration kVerifyTimeout = 10s;
constexpr Duration kMetadataAgeMax = 1min;  // until a withdrawn certificate is dropped
constexpr Duration kFetchPause = 1s;        // callers without credentials can cause a download
constexpr absl::string_view kProtocol = "urn:oasis:names:tc:SAML:2.0:protocol";
constexpr absl::string_view kPost = "urn:oasis:names:tc:SAML:2.0:bindings:HTTP-POST";
constexpr absl::string_view kRedirect = "urn:oasis:names:tc:SAML:2.0:bindings:HTTP-Redirect";

absl::Status Invalid(absl::string_view what) { return absl::InvalidArgumentError(what); }

std::string XmlEscape(absl::string_view text) {
  return absl::StrReplaceAll(text,
                             {{"&", "&amp;"}, {"<", "&lt;"}, {">", "&gt;"}, {"\"", "&quot;"}});
}

std::string QueryEscape(absl::string_view text) {
  std::string out;
  for (const char c : text) {
    if (absl::ascii_isalnum(c) || absl::StrContains("-_.", c)) {
      out += c;
    } else {
      absl::StrAppend(&out, "%", absl::Hex(static_cast<unsigned char>(c), absl::kZeroPad2));
    }
  }
  return out;
}

// One stored block (RFC 1951, section 3.2.4); `text` is shorter than 64 KiB.
std::string Deflate(const std::string& text) {
  const char low = static_cast<char>(text.size()), high = static_cast<char>(text.size() >> 8);
  return std::string{1, low, high, static_cast<char>(~low), static_cast<char>(~high)} + text;
}

bool IsWebUrl(const std::string& url) {
  return (url.starts_with("https://") || url.starts_with("http://")) &&
         std::ranges::all_of(url, absl::ascii_isgraph) && !absl::StrContains(url, '#');
}

// Whoever can change the metadata in transit can sign in as anybody.
bool IsProtectedUrl(absl::string_view url) {
  if (!absl::ConsumePrefix(&url, "http://")) return absl::StartsWith(url, "https://");
  return (absl::ConsumePrefix(&url, "127.") || absl::ConsumePrefix(&url, "localhost:")) &&
         url.substr(0, url.find('/')).find_first_not_of("0123456789.:") == url.npos;
}

absl::Status Check(const SamlIdp& idp) {
  if (idp.entity_id.empty()) return Invalid("the identity provider needs an entity ID");
  if (!IsWebUrl(idp.sso_url))
    return Invalid("the identity provider needs an http(s) SSO URL for the HTTP-Redirect binding");
  const auto is_pem = [](const std::string& text) {
    return absl::StrContains(text, "-----BEGIN CERTIFICATE-----") &&
           text.find("-----BEGIN") == text.rfind("-----BEGIN");
  };
  if (idp.certificates.empty() || idp.certificates.size() > kCertificatesMax ||
      !std::ranges::all_of(idp.certificates, is_pem)) {
    return Invalid("the identity provider needs 1 to 16 signing certificates, each one in PEM");
  }
  return absl::OkStatus();
}

// The children with this name under any prefix. Metadata is trusted, unlike a response.
std::vector<pugi::xml_node> Below(const std::vector<pugi::xml_node>& parents,
                                  absl::string_view name) {
  std::vector<pugi::xml_node> found;
  for (const pugi::xml_node& parent : parents) {
    for (const pugi::xml_node& child : parent.children()) {
      const absl::string_view full = child.name();
      if (full.substr(full.find(':') + 1) == name) found.push_back(child);
    }
  }
  return found;
}

struct SamlProvider final : Provider {
  Claims SampleClaims() const override { return mappings.Sample(); }

  absl::StatusOr<std::string> AuthUrl(api::Node& node, const BrowserLogin& login) const override {
    KONSUL_ASSIGN_OR_RETURN(const SamlIdp idp, Idp(node));
    const std::string request = absl::StrCat(
        "<p:AuthnRequest xmlns:p=\"", kProtocol, "\" ID=\"_", login.nonce,
        "\" Version=\"2.0\" IssueInstant=\"", record::FormatRfc3339(node.env.clock.WallNow()),
        "\" Destination=\"", XmlEscape(idp.sso_url), "\" ProtocolBinding=\"", kPost,
        "\" AssertionConsumerServiceURL=\"", XmlEscape(login.redirect_uri),
        "\"><a:Issuer xmlns:a=\"urn:oasis:names:tc:SAML:2.0:assertion\">", XmlEscape(entity_id),
        "</a:Issuer>",
        name_format.empty() ? ""
                            : absl::StrCat("<p:NameIDPolicy AllowCreate=\"true\" Format=\"",
                                           XmlEscape(name_format), "\"/>"),
        "</p:AuthnRequest>");
    if (request.size() > 0xffff) return Invalid("the URLs of the SAML request are too long");
    return absl::StrCat(idp.sso_url, absl::StrContains(idp.sso_url, '?') ? "&" : "?",
                        "SAMLRequest=", QueryEscape(absl::Base64Escape(Deflate(request))),
                        "&RelayState=", QueryEscape(login.state));
  }

  absl::StatusOr<Verified> Callback(api::Node& node, const BrowserLogin& login,
                                    const std::string& response) const override {
    std::string xml;
    if (response.size() > kResponseBytesMax || !absl::Base64Unescape(response, &xml))
      return LoginDenied("the SAML response is not base64 of at most 256 KiB");
    KONSUL_ASSIGN_OR_RETURN(const SamlIdp cached, Idp(node));
    absl::StatusOr<Verified> verified = Check(node, login, xml, cached);
    if (!absl::IsPermissionDenied(verified.status())) return verified;
    // The provider may sign with a key that it has only just published.
    KONSUL_ASSIGN_OR_RETURN(const SamlIdp fresh, Idp(node, kFetchPause));
    return fresh.certificates == cached.certificates ? verified : Check(node, login, xml, fresh);
  }

  absl::StatusOr<Verified> Check(api::Node& node, const BrowserLogin& login, const std::string& xml,
                                 const SamlIdp& idp) const {
    const absl::StatusOr<json::value> person =
        RunHelper(node, env::IdentityHelper::Purpose::kLogin, method,
                  {{"Operation", "saml"},
                   {"Response", absl::Base64Escape(xml)},
                   {"Certificates", json::value_from(idp.certificates)},
                   {"Issuer", idp.entity_id},
                   {"Audience", entity_id},
                   {"Recipient", login.redirect_uri},
                   {"RequestID", "_" + login.nonce},
                   {"UsernameAttribute", name_attribute},
                   {"GroupsAttribute", groups_attribute},
                   {"Attributes", mappings.Attributes()},
                   {"AllowSHA1", allow_sha1},
                   {"Leeway", leeway.count()}},
                  kVerifyTimeout);
    if (person.ok()) return mappings.Map(*person);
    if (!absl::IsPermissionDenied(person.status())) return person.status();
    return LoginDenied(absl::StrCat("the SAML response is refused: ", person.status().message()));
  }

  // Downloaded metadata is cached like signing keys, with the SSO URL as the last of them.
  absl::StatusOr<SamlIdp> Idp(api::Node& node, Duration age_max = kMetadataAgeMax) const {
    if (metadata_url.empty()) return configured;
    const auto* known = Runtime::Of(node).key_sets.Find(method);
    const bool current = known != nullptr && (*known)->method_index == method_index;
    const auto cache = current ? *known : std::make_shared<Runtime::KeySet>();
    cache->method_index = method_index;
    if (!current) Runtime::Of(node).key_sets.Put(method, cache);
    while (cache->fetching) KONSUL_RETURN_IF_ERROR(node.env.Sleep(20ms));
    if (node.env.clock.Now() >= cache->tried + (cache->status.ok() ? age_max : kFetchPause)) {
      cache->fetching = true;
      const absl::StatusOr<SamlIdp> idp = Download(node);
      cache->fetching = false;
      if (absl::IsCancelled(idp.status())) return idp.status();
      cache->tried = node.env.clock.Now();
      cache->status = idp.status();
      if (idp.ok()) {
        cache->issuer = idp->entity_id;
        (cache->keys = idp->certificates).push_back(idp->sso_url);
      }
    }
    if (cache->status.ok())
      return SamlIdp{
          cache->issuer, cache->keys.back(), {cache->keys.begin(), cache->keys.end() - 1}};
    return absl::UnavailableError(
        absl::StrCat("the auth method cannot use ", metadata_url, ": ", cache->status.message()));
  }

  absl::StatusOr<SamlIdp> Download(api::Node& node) const {
    KONSUL_ASSIGN_OR_RETURN(const http::Response response,
                            SendToProvider(node, metadata_url, metadata_ca, {}));
    if (response.status != 200) return Invalid(absl::StrCat("status ", response.status));
    return ParseSamlMetadata(response.body);
  }

  std::string Metadata() const {
    std::string xml = absl::StrCat(
        "<?xml version=\"1.0\"?>\n<EntityDescriptor xmlns=\"urn:oasis:names:tc:SAML:2.0:metadata\" "
        "entityID=\"",
        XmlEscape(entity_id),
        "\">\n<SPSSODescriptor AuthnRequestsSigned=\"false\" WantAssertionsSigned=\"true\" "
        "protocolSupportEnumeration=\"",
        kProtocol, "\">\n");
    if (!name_format.empty())
      absl::StrAppend(&xml, "<NameIDFormat>", XmlEscape(name_format), "</NameIDFormat>\n");
    for (size_t i = 0; i < redirect_uris.size(); ++i) {
      absl::StrAppend(&xml, "<AssertionConsumerService index=\"", i, "\" Binding=\"", kPost,
                      "\" Location=\"", XmlEscape(redirect_uris[i]), "\"/>\n");
    }
    return xml + "</SPSSODescriptor>\n</EntityDescriptor>\n";
  }

  std::string method;
  uint64_t method_index = 0;
  std::string entity_id, name_format, name_attribute, groups_attribute = "groups";
  std::vector<std::string> redirect_uris;
  std::string metadata_url, metadata_ca;
  SamlIdp configured;
  bool allow_sha1 = false;
  Duration leeway = 1min;
  AttributeMappings mappings;
};

api::Answer ReadMetadata(api::Call& call) {
  api::Node& node = call.node;
  KONSUL_RETURN_IF_ERROR(
      node.consensus.ReadBarrier(server::Consistency::kDefault, node.ReadDeadline()).status());
  KONSUL_ASSIGN_OR_RETURN(
      const auto method, FindIn<AuthMethod>(*node.store.Read(), call.caller.name_space, call.rest));
  if (!method || method->type != "saml")
    return absl::NotFoundError("There is no saml auth method with this name");
  KONSUL_ASSIGN_OR_RETURN(const auto provider, MakeProvider(*method));
  http::Response response =
      http::Response::Text(200, static_cast<const SamlProvider&>(*provider).Metadata());
  response.headers.Set("Content-Type", "application/samlmetadata+xml");
  return response;
}

}  // namespace

absl::StatusOr<SamlIdp> ParseSamlMetadata(const std::string& xml) {
  pugi::xml_document document;
  if (!document.load_buffer(xml.data(), xml.size())) return Invalid("the metadata is not XML");
  std::vector<pugi::xml_node> entities = Below({document}, "EntityDescriptor");
  if (entities.empty())
    entities = Below(Below({document}, "EntitiesDescriptor"), "EntityDescriptor");
  const std::vector<pugi::xml_node> roles = Below(entities, "IDPSSODescriptor");
  if (roles.size() != 1) return Invalid("the metadata must have exactly one IDPSSODescriptor");
  SamlIdp idp;
  idp.entity_id = roles[0].parent().attribute("entityID").value();
  for (const pugi::xml_node& service : Below(roles, "SingleSignOnService")) {
    if (idp.sso_url.empty() && service.attribute("Binding").value() == kRedirect)
      idp.sso_url = service.attribute("Location").value();
  }
  for (const pugi::xml_node& key : Below(roles, "KeyDescriptor")) {
    // Further certificates of a key are its chain.
    const auto chain = Below(Below(Below({key}, "KeyInfo"), "X509Data"), "X509Certificate");
    if (chain.empty() || absl::string_view(key.attribute("use").value()) == "encryption") continue;
    std::string der;
    if (!absl::Base64Unescape(chain[0].text().get(), &der) || der.empty())
      return Invalid("a certificate in the metadata is not base64");
    const std::string base64 = absl::Base64Escape(der);
    std::string& pem = idp.certificates.emplace_back("-----BEGIN CERTIFICATE-----\n");
    for (size_t i = 0; i < base64.size(); i += 64)
      absl::StrAppend(&pem, base64.substr(i, 64), "\n");
    pem += "-----END CERTIFICATE-----\n";
  }
  KONSUL_RETURN_IF_ERROR(Check(idp));
  return idp;
}

absl::StatusOr<std::unique_ptr<Provider>> MakeSamlProvider(const AuthMethod& method,
                                                           const json::value& config) {
  auto provider = std::make_unique<SamlProvider>();
  provider->method = method.Key();
  provider->method_index = method.modify_index;
  SamlIdp& idp = provider->configured;
  std::string metadata;
  record::JsonReader reader(config);
  reader.Known({"EntityID", "AllowedRedirectURIs", "IDPMetadata", "IDPMetadataURL",
                "IDPMetadataCACert", "IDPSSOURL", "IDPEntityID", "IDPCerts", "UsernameAttribute",
                "GroupsAttribute", "NameIDFormat", "AllowSHA1", "ClockSkewLeeway", "ClaimMappings",
                "ListClaimMappings"});
  reader.Read("EntityID", provider->entity_id);
  reader.Read("AllowedRedirectURIs", provider->redirect_uris);
  reader.Read("IDPMetadata", metadata);
  reader.Read("IDPMetadataURL", provider->metadata_url);
  reader.Read("IDPMetadataCACert", provider->metadata_ca);
  reader.Read("IDPSSOURL", idp.sso_url);
  reader.Read("IDPEntityID", idp.entity_id);
  reader.Read("IDPCerts", idp.certificates);
  reader.Read("UsernameAttribute", provider->name_attribute);
  reader.Read("GroupsAttribute", provider->groups_attribute);
  reader.Read("NameIDFormat", provider->name_format);
  reader.Read("AllowSHA1", provider->allow_sha1);
  reader.Read("ClockSkewLeeway", provider->leeway);
  KONSUL_RETURN_IF_ERROR(provider->mappings.Read(reader));
  if (provider->entity_id.empty() || provider->entity_id.size() > kTextBytesMax)
    return Invalid("Config.EntityID must have 1 to 1024 bytes");
  if (provider->redirect_uris.empty() || !std::ranges::all_of(provider->redirect_uris, IsWebUrl))
    return Invalid("Config.AllowedRedirectURIs must list at least one http(s) URL");
  if (provider->leeway < 0s || provider->leeway > 10min)
    return Invalid("Config.ClockSkewLeeway must be from 0s to 10m");
  const std::string& url = provider->metadata_url;
  const bool direct = !idp.sso_url.empty() || !idp.entity_id.empty() || !idp.certificates.empty();
  if (!metadata.empty() + !url.empty() + direct != 1) {
    return Invalid(
        "set exactly one of IDPMetadata, IDPMetadataURL, or IDPSSOURL with IDPEntityID and "
        "IDPCerts");
  }
  if (!url.empty() && !(IsWebUrl(url) && IsProtectedUrl(url)))
    return Invalid("Config.IDPMetadataURL must use https, except on loopback");
  if (direct) KONSUL_RETURN_IF_ERROR(Check(idp));
  if (!metadata.empty()) {
    KONSUL_ASSIGN_OR_RETURN(idp, ParseSamlMetadata(metadata));
  }
  return provider;
}

api::Endpoint SamlMetadataEndpoint() {
  return {"GET",
          "/v1/acl/saml/metadata/{name}",
          "aclSamlMetadata",
          "Read the service provider metadata of a saml auth method.",
          api::kAnyone,
          &IfEnabled<ReadMetadata>};
}

}  // namespace konsul::acl
