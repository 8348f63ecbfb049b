#include "core/agent/webhook.h"

#include <openssl/hmac.h>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"

namespace konsul::agent {

void SignWebhook(const std::string& key, const std::string& id, WallTime now,
                 http::Request& request) {
  const std::string time = absl::StrCat(now.ns / 1'000'000'000);
  const std::string text = absl::StrCat(id, ".", time, ".", request.body);
  unsigned char mac[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
       reinterpret_cast<const unsigned char*>(text.data()), text.size(), mac, &size);
  request.headers.Set("webhook-id", id);
  request.headers.Set("webhook-timestamp", time);
  request.headers.Set("webhook-signature",
                      "v1," + absl::Base64Escape({reinterpret_cast<char*>(mac), size}));
}

}  // namespace konsul::agent
