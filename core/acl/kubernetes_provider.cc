// The kubernetes auth method: the API server reviews a service account's token.
#include <boost/json/serialize.hpp>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/acl/provider.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"

namespace konsul::acl {
namespace {

namespace json = boost::json;

bool IsPathSegment(absl::string_view name) {
  return !name.empty() && name != ".." && absl::c_all_of(name, [](char c) {
    return absl::ascii_isalnum(c) || c == '-' || c == '.';
  });
}

Claims ClaimsOf(const std::string& name_space, const std::string& name, const std::string& uid) {
  return {
      {"serviceaccount", json::object{{"namespace", name_space}, {"name", name}, {"uid", uid}}}};
}

struct KubernetesProvider final : Provider {
  Claims SampleClaims() const override { return ClaimsOf("sample", "sample", "sample"); }

  absl::StatusOr<Claims> Verify(api::Node& node, const std::string& bearer_token) const override {
    http::Request request;
    request.headers.Set("Authorization",
                        absl::StrCat("Bearer ", absl::StripAsciiWhitespace(reviewer)));
    http::Request review = request;
    review.method = "POST";
    review.headers.Set("Content-Type", "application/json");
    review.body = json::serialize(json::object{{"apiVersion", "authentication.k8s.io/v1"},
                                               {"kind", "TokenReview"},
                                               {"spec", json::object{{"token", bearer_token}}}});
    KONSUL_ASSIGN_OR_RETURN(
        const json::value result,
        FetchJson(node, host + "/apis/authentication.k8s.io/v1/tokenreviews", ca, review));
    if (!record::JsonView(result)["status"]["authenticated"].IsTrue())
      return LoginDenied("Kubernetes does not accept the service account token");
    const std::vector<std::string> user =
        absl::StrSplit(TextAt(result, "/status/user/username"), ':');
    if (user.size() != 4 || user[0] != "system" || user[1] != "serviceaccount" ||
        !IsPathSegment(user[2]) || !IsPathSegment(user[3])) {
      return LoginDenied("the token is not that of a service account");
    }
    KONSUL_ASSIGN_OR_RETURN(
        const json::value account,
        FetchJson(node,
                  absl::StrCat(host, "/api/v1/namespaces/", user[2], "/serviceaccounts/", user[3]),
                  ca, request));
    const std::string alias =
        TextAt(account, "/metadata/annotations/consul.hashicorp.com~1service-name");
    return ClaimsOf(user[2], alias.empty() ? user[3] : alias, TextAt(result, "/status/user/uid"));
  }

  std::string host, ca, reviewer;
};

}  // namespace

absl::StatusOr<std::unique_ptr<Provider>> MakeKubernetesProvider(const json::value& config) {
  auto provider = std::make_unique<KubernetesProvider>();
  record::JsonReader reader(config);
  reader.Known({"Host", "CACert", "ServiceAccountJWT"});
  reader.Read("Host", provider->host);
  reader.Read("CACert", provider->ca);
  reader.Read("ServiceAccountJWT", provider->reviewer);
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (provider->host.empty()) return absl::InvalidArgumentError("Config.Host is required");
  if (provider->reviewer.empty())
    return absl::InvalidArgumentError("Config.ServiceAccountJWT is required");
  if (!provider->ca.empty() && !absl::StrContains(provider->ca, "-----BEGIN CERTIFICATE-----")) {
    return absl::InvalidArgumentError("Config.CACert is not a certificate in PEM");
  }
  if (!absl::StrContains(provider->host, "://")) provider->host.insert(0, "https://");
  if (provider->host.back() == '/') provider->host.pop_back();
  return provider;
}

}  // namespace konsul::acl
