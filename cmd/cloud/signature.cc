#include "cmd/cloud/signature.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <ctime>
#include <map>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "core/base/check.h"

namespace konsul::cloud {
namespace {

constexpr absl::string_view kAlgorithm = "AWS4-HMAC-SHA256";

const unsigned char* Bytes(absl::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

std::string HexSum(absl::string_view text) {
  std::string sum(EVP_MAX_MD_SIZE, '\0');
  unsigned size = 0;
  const int done =
      EVP_Digest(text.data(), text.size(), reinterpret_cast<unsigned char*>(sum.data()), &size,
                 EVP_sha256(), nullptr);
  KONSUL_CHECK(done == 1, "no SHA-256 in this libcrypto");
  return absl::BytesToHexString(absl::string_view(sum).substr(0, size));
}

std::string Keyed(absl::string_view key, absl::string_view text) {
  std::string sum(EVP_MAX_MD_SIZE, '\0');
  unsigned size = 0;
  const void* done = HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), Bytes(text),
                          text.size(), reinterpret_cast<unsigned char*>(sum.data()), &size);
  KONSUL_CHECK(done != nullptr, "no HMAC-SHA-256 in this libcrypto");
  sum.resize(size);
  return sum;
}

// "20150830T123600Z".
std::string Show(WallTime time) {
  const std::time_t seconds = time.ns / 1'000'000'000;
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  char text[32];
  return {text, std::strftime(text, sizeof(text), "%Y%m%dT%H%M%SZ", &parts)};
}

}  // namespace

void Sign(const Credentials& credentials, const Scope& scope, WallTime now,
          http::Request& request) {
  const std::string time = Show(now);
  const std::string day = time.substr(0, 8);
  request.headers.Set("X-Amz-Date", time);
  if (!credentials.session_token.empty()) {
    request.headers.Set("X-Amz-Security-Token", credentials.session_token);
  }
  std::map<std::string, std::string> headers = {{"host", scope.host}};
  for (size_t i = 0; i < request.headers.size(); ++i) {
    headers[absl::AsciiStrToLower(request.headers[i].name)] = std::string(request.headers[i].value);
  }
  std::string lines, names;
  for (const auto& [name, value] : headers) {
    absl::StrAppend(&lines, name, ":", value, "\n");
    absl::StrAppend(&names, names.empty() ? "" : ";", name);
  }
  const std::pair<std::string, std::string> target =
      absl::StrSplit(request.target, absl::MaxSplits('?', 1));
  const std::string body_sum(request.headers.Get(kContentSha256).value_or(HexSum(request.body)));
  const std::string signed_text =
      absl::StrJoin({absl::string_view(request.method), absl::string_view(target.first),
                     absl::string_view(target.second), absl::string_view(lines),
                     absl::string_view(names), absl::string_view(body_sum)},
                    "\n");
  const std::string place =
      absl::StrCat(day, "/", scope.region, "/", scope.service, "/aws4_request");
  std::string key = absl::StrCat("AWS4", credentials.secret_access_key);
  for (const absl::string_view part : absl::StrSplit(place, '/')) key = Keyed(key, part);
  const std::string signature = absl::BytesToHexString(
      Keyed(key, absl::StrCat(kAlgorithm, "\n", time, "\n", place, "\n", HexSum(signed_text))));
  request.headers.Set("Authorization",
                      absl::StrCat(kAlgorithm, " Credential=", credentials.access_key_id, "/",
                                   place, ", SignedHeaders=", names, ", Signature=", signature));
}

}  // namespace konsul::cloud
