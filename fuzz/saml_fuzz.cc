// XML as identity provider metadata, as a SAML response, and as an assertion whose signature has
// been verified. No response is accepted without a certificate.
#include <cstddef>
#include <cstdint>
#include <string>

#include "cmd/konsul-identity/saml.h"
#include "core/acl/identity_request.h"
#include "core/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace konsul;
  const std::string xml(reinterpret_cast<const char*>(data), size);
  const auto idp = acl::ParseSamlMetadata(xml);
  KONSUL_CHECK(!idp.ok() || (idp->sso_url.starts_with("http") && !idp->certificates.empty()));
  const identity::SamlSettings settings{.issuer = "idp",
                                        .audience = "konsul",
                                        .recipient = "acs",
                                        .request_id = "_1",
                                        .groups_attribute = "groups",
                                        .mapped_attributes = {"mail"},
                                        .now = absl::FromUnixSeconds(1'800'000'000)};
  KONSUL_CHECK(!identity::VerifySamlResponse(xml, settings).ok());
  if (const auto document = identity::ParseXml(xml); document.ok()) {
    KONSUL_CHECK(document->document->intSubset == nullptr);
    const auto person = identity::ReadAssertion(document->root(), settings);
    KONSUL_CHECK(!person.ok() || !person->name.empty());
  }
  return 0;
}
