#include "net/api/version.h"

#include <cstddef>
#include <cstdint>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/functional/function_ref.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "core/api/node.h"
#include "core/http/message.h"

namespace konsul::net_api {
namespace {

bool IsZeroQuality(absl::string_view parameter) {
  parameter = absl::StripAsciiWhitespace(parameter);
  double quality = 1;
  return absl::StartsWithIgnoreCase(parameter, "q=") &&
         absl::SimpleAtod(parameter.substr(2), &quality) && quality == 0;
}

}  // namespace

Negotiation Negotiate(const http::Headers& headers) {
  bool names_version = false, accepts_default = false, refuses_version_1 = false;
  for (size_t i = 0; i < headers.size(); ++i) {
    if (!absl::EqualsIgnoreCase(headers[i].name, "Accept")) continue;
    for (const absl::string_view range : absl::StrSplit(headers[i].value, ',')) {
      const auto parts = absl::StrSplit(range, ';');
      const absl::string_view type = absl::StripAsciiWhitespace(*parts.begin());
      const bool accepted = !type.empty() && absl::c_none_of(parts, IsZeroQuality);
      if (absl::EqualsIgnoreCase(type, "application/vnd.konsul.v1+json")) {
        if (accepted) return Negotiation::kVersion1;
        refuses_version_1 = true;
      } else if (absl::StartsWithIgnoreCase(type, "application/vnd.konsul")) {
        names_version = true;
      } else {
        accepts_default |= accepted;
      }
    }
  }
  return refuses_version_1 || (names_version && !accepts_default) ? Negotiation::kUnsupported
                                                                  : Negotiation::kDefault;
}

http::Response Versions::Handle(const http::Request& request,
                                absl::FunctionRef<http::Response(const http::Request&)> next) {
  if (!absl::StartsWith(request.path, "/v1/")) return next(request);
  const Negotiation negotiation = Negotiate(request.headers);
  if (negotiation == Negotiation::kUnsupported) {
    ++unsupported_;
    return http::Response::Text(406,
                                "Unsupported API version in the Accept header: this agent supports "
                                "application/vnd.konsul.v1+json");
  }
  const bool named = negotiation == Negotiation::kVersion1;
  if (request.parked == nullptr) ++(named ? by_name_ : by_default_);
  http::Response response = next(request);
  if (named) response.headers.Set("Konsul-API-Version", "1");
  if (response.headers.Has("Deprecation")) ++deprecated_;
  return response;
}

void Versions::AppendMetrics(std::vector<api::Reading>& readings) const {
  const auto add = [&](const char* version, const char* negotiated, uint64_t count) {
    readings.push_back({.name = "konsul_http_api_requests_total",
                        .help = "API requests by version.",
                        .labels = {{"version", version}, {"negotiated", negotiated}},
                        .value = static_cast<double>(count),
                        .counter = true});
  };
  add("1", "false", by_default_);
  add("1", "true", by_name_);
  add("unsupported", "true", unsupported_);
  readings.push_back({.name = "konsul_http_deprecated_requests_total",
                      .help = "Responses of deprecated endpoints.",
                      .value = static_cast<double>(deprecated_),
                      .counter = true});
}

}  // namespace konsul::net_api
