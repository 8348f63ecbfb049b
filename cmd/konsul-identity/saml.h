// SAML 2.0 responses in the Web Browser SSO profile (docs/reference/api/sso.md#saml).
#ifndef KONSUL_CMD_KONSUL_IDENTITY_SAML_H_
#define KONSUL_CMD_KONSUL_IDENTITY_SAML_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "absl/time/time.h"
#include "cmd/konsul-identity/person.h"
#include "cmd/konsul-identity/xml.h"
#include "core/record/json_reader.h"

namespace konsul::identity {

// What the agent expects of one response.
struct SamlSettings {
  static SamlSettings Read(record::JsonReader& reader);

  std::vector<std::string> certificates;
  std::string issuer, audience, recipient, request_id;
  std::string name_attribute;  // empty: the NameID
  std::string groups_attribute;
  std::vector<std::string> mapped_attributes;
  bool allow_sha1 = false;
  absl::Time now;
  absl::Duration leeway;
};

// PermissionDenied says why the response is refused.
absl::StatusOr<Person> VerifySamlResponse(absl::string_view xml, const SamlSettings& settings);
// The part of it that follows the signature check.
absl::StatusOr<Person> ReadAssertion(Element assertion, const SamlSettings& settings);

}  // namespace konsul::identity

#endif  // KONSUL_CMD_KONSUL_IDENTITY_SAML_H_
