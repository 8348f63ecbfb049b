#include "cmd/konsulctl/kv_secret.h"

#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/common_flags.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

absl::StatusOr<std::string> FetchMarks(Api& api) {
  KONSUL_ASSIGN_OR_RETURN(http::Response reply, api.Call("GET", kv::kSecretPrefixesPath));
  if (reply.status == 200) return std::move(reply.body);
  return absl::UnimplementedError("Error! This cluster has no secret prefixes; upgrade it");
}

absl::StatusOr<Outcome> ListMarks(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string body, FetchMarks(api));
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> prefixes, ParseStrings(body));
  std::string text;
  for (const std::string& each : prefixes) absl::StrAppend(&text, JsonString(each), "\n");
  return Outcome::Ok(WantsJson(parsed) ? body + "\n" : text);
}

template <bool kMarks>
absl::StatusOr<Outcome> ChangeMark(Api& api, const flags::Parsed& parsed) {
  const std::string path = absl::StrCat("/v1/kv/", kv::kSecretMarks, KeyOf(parsed));
  const std::string name = JsonString(KeyOf(parsed));
  if (kMarks && path.ends_with('*')) {
    return absl::InvalidArgumentError("a prefix has no wildcards: remove the * from " + name);
  }
  KONSUL_RETURN_IF_ERROR(FetchMarks(api).status());
  KONSUL_ASSIGN_OR_RETURN(const http::Response mark, api.Call("GET", path));
  if (!kMarks && mark.status == 404) return Outcome::Failed("Error! No mark for prefix " + name);
  KONSUL_RETURN_IF_ERROR(api.Call(kMarks ? "PUT" : "DELETE", path).status());
  if (WantsJson(parsed)) return Outcome::Ok("true\n");
  return Outcome::Ok(absl::StrCat(kMarks ? "Marked" : "Unmarked", " prefix ", name, "\n"));
}

}  // namespace

flags::Flag RevealFlag() {
  return {"reveal", flags::Kind::kBool, "", "Include the values below secret prefixes."};
}

absl::StatusOr<kv::SecretPrefixes> SecretsIn(const absl::StatusOr<http::Response>& response) {
  KONSUL_RETURN_IF_ERROR(response.status());
  // The latter for a namespace that a plan is about to create.
  if (response->status == 404 ||
      (response->status == 400 && response->body.starts_with("Namespace ")))
    return kv::SecretPrefixes();
  if (response->status != 200) return UnexpectedReply(*response);
  KONSUL_ASSIGN_OR_RETURN(std::vector<std::string> prefixes, ParseStrings(response->body));
  return kv::SecretPrefixes{std::move(prefixes)};
}

std::vector<Command> KvSecretCommands() {
  return {
      {"kv secret list", "", "List the prefixes that are marked as secret.", {}, 0, 0, ListMarks},
      {"kv secret write",
       "PREFIX",
       "Hide the values below a prefix from search, diffs, exports and the UI.",
       {},
       1,
       1,
       ChangeMark<true>},
      {"kv secret delete",
       "PREFIX",
       "Remove the secret mark of a prefix.",
       {},
       1,
       1,
       ChangeMark<false>}};
}

}  // namespace konsul::ctl
