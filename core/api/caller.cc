#include "core/api/caller.h"

#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"

namespace konsul::api {
namespace {

constexpr absl::string_view kDenied = "Permission denied";

absl::Status Denial(const Identity& identity, Resource resource, absl::string_view name,
                    Access access) {
  const bool anonymous = identity.accessor == kAnonymousAccessor;
  std::string text =
      absl::StrCat(kDenied, ": ",
                   anonymous ? "anonymous token"
                             : absl::StrCat("token with AccessorID '", identity.accessor, "'"),
                   " lacks permission '", NameOf(resource), ":", NameOf(access), "'");
  if (HasNames(resource)) absl::StrAppend(&text, " on \"", absl::Utf8SafeCEscape(name), "\"");
  if (anonymous) {
    text += ". The anonymous token is used implicitly when a request does not specify a token.";
  }
  return absl::PermissionDeniedError(text);
}

}  // namespace

bool IsDenial(const absl::Status& status) {
  return absl::IsPermissionDenied(status) && (absl::StartsWith(status.message(), kDenied) ||
                                              absl::EndsWith(status.message(), kAclNotFound));
}

std::string TokenOf(const http::Request& request) {
  absl::string_view token = request.Query("token").value_or("");
  if (token.empty()) token = request.headers.Get("X-Consul-Token").value_or("");
  if (token.empty()) {
    constexpr absl::string_view kScheme = "Bearer ";
    const absl::string_view header = request.headers.Get("Authorization").value_or("");
    if (absl::StartsWithIgnoreCase(header, kScheme)) token = header.substr(kScheme.size());
    // Eureka's clients can only put a user and password in their server's URL.
    std::string basic;
    if (absl::StartsWith(request.path, "/eureka/") &&
        absl::StartsWithIgnoreCase(header, "Basic ") &&
        absl::Base64Unescape(header.substr(header.find(' ') + 1), &basic)) {
      return basic.substr(basic.find(':') + 1);
    }
  }
  return std::string(absl::StripAsciiWhitespace(token));
}

absl::StatusOr<std::shared_ptr<const Identity>> AccessControl::ResolveIn(
    absl::string_view name_space, absl::string_view secret, Freshness freshness) {
  if (name_space == kDefaultNamespace) return Resolve(secret, freshness);
  return absl::PermissionDeniedError(
      absl::StrCat(kDenied, ": the token has no permissions in namespace \"", name_space, "\""));
}

bool Caller::Sees(Resource resource, absl::string_view name) const {
  const bool visible = Allows(resource, name, Access::kRead);
  filtered |= !visible;
  return visible;
}

absl::Status Caller::Require(Resource resource, absl::string_view name, Access access) const {
  const bool allowed = Allows(resource, name, access);
  if (audited) Note({resource, std::string(name), access, false, allowed});
  return allowed ? absl::OkStatus() : Denial(*identity, resource, name, access);
}

absl::Status Caller::RequirePrefix(Resource resource, absl::string_view prefix,
                                   Access access) const {
  const bool allowed =
      identity == nullptr || identity->authorizer.DecidePrefix(resource, prefix, access).allowed;
  if (audited) Note({resource, std::string(prefix), access, true, allowed});
  return allowed ? absl::OkStatus() : Denial(*identity, resource, prefix, access);
}

void Caller::Note(Use use) const {
  if (audited && uses.size() <= kUsesMax && !absl::c_linear_search(uses, use)) {
    uses.push_back(std::move(use));
  }
}

}  // namespace konsul::api
