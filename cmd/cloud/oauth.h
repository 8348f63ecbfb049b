// The APIs of Google Cloud and Azure, which take OAuth access tokens (docs/reference/sync.md).
#ifndef KONSUL_CMD_CLOUD_OAUTH_H_
#define KONSUL_CMD_CLOUD_OAUTH_H_

#include <boost/json/value.hpp>
#include <functional>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "cmd/cloud/web.h"
#include "core/record/field.h"
#include "core/record/json_view.h"

namespace konsul::cloud {

// Used by one fiber at a time. Suspends and fails as Web does.
class OAuthApi {
 public:
  // `options` have the names of retry_join; the environment supplies those that are missing.
  static OAuthApi Google(const Web& web, record::Texts options);
  static OAuthApi Azure(const Web& web, record::Texts options);
  // A value of Google's metadata service, such as "project/project-id".
  static absl::StatusOr<std::string> GoogleMetadata(const Web& web, const std::string& path,
                                                    Instant deadline);
  // The endpoint of Azure Resource Manager for these options.
  static absl::StatusOr<std::string> AzureUrl(const Web& web, record::Texts options);

  // Calls `visit` with each page of a listing. Renews the token when it expires.
  absl::Status List(const std::string& url, Instant deadline,
                    absl::FunctionRef<absl::Status(record::JsonView page)> visit);
  // An Azure resource, by an ID from a response; null if it has been deleted.
  absl::StatusOr<boost::json::value> GetResource(const std::string& endpoint, const std::string& id,
                                                 absl::string_view api_version, Instant deadline);

 private:
  // Returns the response of a token endpoint.
  using Login = std::function<absl::StatusOr<boost::json::value>(Instant deadline)>;
  OAuthApi(const Web& web, Login login) : web_(web), login_(std::move(login)) {}
  absl::StatusOr<boost::json::value> Get(const std::string& url, Instant deadline);

  Web web_;
  Login login_;
  std::string token_;
  Instant renew_at_ = Instant::Past();
};

}  // namespace konsul::cloud

#endif  // KONSUL_CMD_CLOUD_OAUTH_H_
