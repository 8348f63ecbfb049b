// What the ldap and saml auth methods share: requests to env::IdentityHelper, and their claims.
#ifndef KONSUL_CORE_ACL_IDENTITY_REQUEST_H_
#define KONSUL_CORE_ACL_IDENTITY_REQUEST_H_

#include <boost/json/object.hpp>
#include <memory>
#include <string>
#include <vector>

#include "core/acl/provider.h"
#include "core/env/identity_helper.h"
#include "core/record/json_reader.h"

namespace konsul::acl {

// For MakeProvider.
absl::StatusOr<std::unique_ptr<Provider>> MakeLdapProvider(const AuthMethod& method,
                                                           const boost::json::value& config);
absl::StatusOr<std::unique_ptr<Provider>> MakeSamlProvider(const AuthMethod& method,
                                                           const boost::json::value& config);

api::Endpoint SamlMetadataEndpoint();

// Adds the node's time to `request`. Suspends. Errors are those of IdentityHelper::Run, and the one
// in the response.
absl::StatusOr<boost::json::value> RunHelper(api::Node& node, env::IdentityHelper::Purpose purpose,
                                             const std::string& method, boost::json::object request,
                                             Duration timeout);
// A person in the helper's response, or the error that is in its place.
absl::StatusOr<Subject> SubjectOf(const boost::json::value& person);

// Claims are value.username, list.groups and the mapped attributes.
struct AttributeMappings {
  absl::Status Read(record::JsonReader& config);
  boost::json::array Attributes() const;
  Claims Sample() const;
  absl::StatusOr<Verified> Map(const boost::json::value& person) const;

  record::Texts values, lists;  // attribute -> claim
};

// What a SAML service provider needs to know of its identity provider.
struct SamlIdp {
  std::string entity_id, sso_url;
  std::vector<std::string> certificates;  // PEM
};
// Pure. InvalidArgument says what is missing.
absl::StatusOr<SamlIdp> ParseSamlMetadata(const std::string& xml);

}  // namespace konsul::acl

#endif  // KONSUL_CORE_ACL_IDENTITY_REQUEST_H_
