// Finds servers among the machines of Amazon's cloud.
// Sources: https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeInstances.html,
// https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/instancedata-data-retrieval.html
#ifndef KONSUL_CMD_CLOUD_AWS_H_
#define KONSUL_CMD_CLOUD_AWS_H_

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/cloud/query.h"
#include "cmd/cloud/web.h"
#include "core/env/env.h"
#include "core/env/tls.h"
#include "core/http/message.h"
#include "net/http/client.h"

namespace konsul::cloud {

// Credentials are those of the query, or of the first place that has some: the environment
// (AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN), a web identity, the keys or role
// of AWS_PROFILE (in ~/.aws/credentials and ~/.aws/config), the role of this container
// (AWS_CONTAINER_CREDENTIALS_RELATIVE_URI, _FULL_URI) or machine. AWS_ENDPOINT_URL_EC2,
// AWS_ENDPOINT_URL and AWS_EC2_METADATA_SERVICE_ENDPOINT lead elsewhere than to Amazon.
class Aws {
 public:
  using Sink = Web::Sink;

  // `env` knows hosts by their names. `tls` outlives it.
  Aws(const env::Env& env, env::Tls& tls, Surroundings surroundings)
      : env_(env), tls_(tls), surroundings_(std::move(surroundings)) {}

  // The addresses of the machines that run and have the tag. Suspends. Errors say what failed, and
  // what is to be permitted or set.
  absl::StatusOr<std::vector<std::string>> Find(const Query& query, Instant deadline);

  // A signed request to a service's endpoint, which is `url` or else found as for Find. An empty
  // `region` is this machine's. Both suspend.
  struct Signed {
    std::string url;
    http::Request request;
  };
  absl::StatusOr<Signed> Prepare(const std::string& service, std::string region, std::string url,
                                 http::Request request, Instant deadline);
  // Sends it as Web::Retry does.
  absl::StatusOr<std::string> Call(const std::string& service, const std::string& region,
                                   const std::string& url, const http::Request& request,
                                   Instant deadline);

  // The default endpoint of a service.
  static std::string UrlOf(absl::string_view service, absl::string_view region);

 private:
  friend class Bucket;

  // `upload` replaces the body of the request; `sink` takes that of a response with status 200.
  absl::StatusOr<http::Response> Ask(absl::string_view url, http::Request request, Instant deadline,
                                     const http::Client::Upload* upload = nullptr,
                                     const Sink& sink = nullptr);
  std::string Variable(const std::string& name) const;
  // What the machine is told of itself.
  absl::StatusOr<std::string> Metadata(const std::string& path, Instant deadline);
  // A request to a service of this machine or container, which no proxy can reach.
  absl::StatusOr<http::Response> AskLocal(absl::string_view url, const http::Request& request,
                                          Instant deadline);
  // An "AssumeRole" action of STS. It is signed if there are `credentials`.
  absl::StatusOr<Credentials> AssumeRole(const std::string& action, const std::string& parameters,
                                         const Credentials* credentials, const std::string& region,
                                         Instant deadline);
  absl::StatusOr<Credentials> AssumeWithWebIdentity(const std::string& role,
                                                    const std::string& token_file,
                                                    const std::string& region, Instant deadline);
  // `permission` is named in the error. Unimplemented if the profile cannot be used.
  absl::StatusOr<Credentials> FindCredentials(const std::string& region,
                                              absl::string_view permission, Instant deadline);
  // Likewise. `depth` counts the profiles that have led here by source_profile.
  absl::StatusOr<Credentials> UseProfile(const std::string& files, const std::string& profile,
                                         int depth, const std::string& region,
                                         absl::string_view permission, Instant deadline);
  absl::StatusOr<Credentials> UseMachineRole(absl::string_view permission, Instant deadline);
  // As a container is told them, or a machine.
  absl::StatusOr<std::string> AskForRole(Instant deadline);
  // A `fallback` is used instead of querying the metadata service.
  absl::StatusOr<std::string> FindRegion(Instant deadline, const std::string& fallback = "");

  const env::Env env_;
  env::Tls& tls_;
  const Surroundings surroundings_;
  Credentials cached_;  // of Prepare
  Instant cached_until_ = Instant::Past();
};

// Of the file that Amazon's programs share: sections "[default]" with lines "name = value".
std::optional<Credentials> ReadCredentials(absl::string_view file, absl::string_view profile);

// Of an answer to DescribeInstances.
absl::StatusOr<std::vector<std::string>> ReadAddresses(const std::string& xml,
                                                       absl::string_view addr_type);

}  // namespace konsul::cloud

#endif  // KONSUL_CMD_CLOUD_AWS_H_
