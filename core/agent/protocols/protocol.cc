#include "core/agent/protocols/protocol.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/params.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <map>
#include <memory>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/env/connected_network.h"

namespace konsul::protocols {
namespace {

constexpr uint32_t kIterationsMax = 100'000;  // MongoDB's default is 15,000
constexpr uint32_t kIterationsPerSlice = 256;

std::string Hmac(const EVP_MD* digest, absl::string_view key, absl::string_view data) {
  unsigned char out[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  HMAC(digest, key.empty() ? "" : key.data(), static_cast<int>(key.size()),
       reinterpret_cast<const unsigned char*>(data.data()), data.size(), out, &size);
  KONSUL_CHECK(size > 0);
  return {reinterpret_cast<const char*>(out), size};
}

// PBKDF2 in time slices: OpenSSL's would block the event loop for tens of milliseconds.
absl::StatusOr<std::string> DeriveKey(const env::Env& env, const char* algorithm,
                                      const std::string& password, const std::string& salt,
                                      uint32_t iterations) {
  const std::unique_ptr<EVP_MAC, decltype(&EVP_MAC_free)> mac(
      EVP_MAC_fetch(nullptr, "HMAC", nullptr), &EVP_MAC_free);
  const std::unique_ptr<EVP_MAC_CTX, decltype(&EVP_MAC_CTX_free)> context(
      EVP_MAC_CTX_new(mac.get()), &EVP_MAC_CTX_free);
  const OSSL_PARAM parameters[] = {
      OSSL_PARAM_construct_utf8_string("digest", const_cast<char*>(algorithm), 0), OSSL_PARAM_END};
  std::string key = Hmac(EVP_get_digestbyname(algorithm), password, salt + Big(1, 4));
  std::vector<unsigned char> block(key.begin(), key.end());
  bool ok = EVP_MAC_init(context.get(), reinterpret_cast<const unsigned char*>(password.data()),
                         password.size(), parameters) == 1;
  for (uint32_t i = 1; ok && i < iterations; ++i) {
    if (i % kIterationsPerSlice == 0) KONSUL_RETURN_IF_ERROR(env.scheduler.YieldInBackground());
    size_t size = 0;
    ok = EVP_MAC_init(context.get(), nullptr, 0, nullptr) == 1 &&
         EVP_MAC_update(context.get(), block.data(), block.size()) == 1 &&
         EVP_MAC_final(context.get(), block.data(), &size, block.size()) == 1;
    key = Xor(std::move(key), {reinterpret_cast<const char*>(block.data()), block.size()});
  }
  if (!ok) return absl::FailedPreconditionError("OpenSSL cannot compute SCRAM's key");
  return key;
}

absl::Status TooLong() { return absl::ResourceExhaustedError("the response exceeds 1 MiB"); }

}  // namespace

std::string Little(uint64_t value, size_t size) {
  std::string bytes;
  for (; bytes.size() < size; value >>= 8) bytes += static_cast<char>(value);
  return bytes;
}

std::string Big(uint64_t value, size_t size) {
  const std::string bytes = Little(value, size);
  return {bytes.rbegin(), bytes.rend()};
}

std::string Digest(const char* algorithm, absl::string_view data) {
  unsigned char out[EVP_MAX_MD_SIZE];
  size_t size = 0;
  // Stays empty if OpenSSL forbids the algorithm, and the login then fails.
  EVP_Q_digest(nullptr, algorithm, nullptr, data.data(), data.size(), out, &size);
  return {reinterpret_cast<const char*>(out), size};
}

std::string Xor(std::string a, absl::string_view b) {
  KONSUL_CHECK(a.size() <= b.size());
  for (size_t i = 0; i < a.size(); ++i) a[i] = static_cast<char>(a[i] ^ b[i]);
  return a;
}

std::optional<Duration> ParseSeconds(absl::string_view text) {
  double seconds = 0;
  if (!absl::SimpleAtod(text, &seconds) || std::isnan(seconds)) return std::nullopt;
  return std::chrono::milliseconds(std::llround(std::clamp(seconds, 0.0, 1e9) * 1000));
}

absl::string_view Cursor::Take(size_t size) {
  ok_ = ok_ && size <= rest_.size();
  const absl::string_view taken = ok_ ? rest_.substr(0, size) : "";
  rest_.remove_prefix(ok_ ? size : rest_.size());
  return taken;
}

absl::string_view Cursor::Terminated() {
  const absl::string_view text = Take(rest_.find('\0'));
  Take(1);
  return text;
}

uint64_t Cursor::Big(size_t size) {
  uint64_t value = 0;
  for (const char byte : Take(size)) value = value << 8 | static_cast<uint8_t>(byte);
  return value;
}

uint64_t Cursor::Little(size_t size) {
  const absl::string_view bytes = Take(size);
  return Cursor(std::string(bytes.rbegin(), bytes.rend())).Big(bytes.size());
}

void Protocol::Begin(Instant deadline) {
  deadline_ = deadline;
  bytes_left_ = kResponseBytesMax;
  // An idle connection keeps no large buffer.
  buffer_ = buffer_.substr(std::exchange(consumed_, 0));
  buffer_.shrink_to_fit();
}

absl::Status Protocol::Fill() {
  char bytes[4096];
  if (bytes_left_ == 0) return TooLong();
  KONSUL_ASSIGN_OR_RETURN(const size_t size,
                          stream_->Read({bytes, std::min(sizeof(bytes), bytes_left_)}, deadline_));
  if (size == 0) return absl::UnavailableError("the server closed the connection");
  bytes_left_ -= size;
  buffer_.append(bytes, size);
  return absl::OkStatus();
}

absl::StatusOr<std::string> Protocol::Read(size_t size) {
  if (size > kResponseBytesMax) return TooLong();
  while (buffer_.size() - consumed_ < size) KONSUL_RETURN_IF_ERROR(Fill());
  return buffer_.substr(std::exchange(consumed_, consumed_ + size), size);
}

absl::StatusOr<std::string> Protocol::ReadLine() {
  size_t end = consumed_;
  while ((end = buffer_.find('\n', end)) == std::string::npos) {
    end = buffer_.size();
    KONSUL_RETURN_IF_ERROR(Fill());
  }
  KONSUL_ASSIGN_OR_RETURN(std::string line, Read(end + 1 - consumed_));
  line.resize(line.size() - (absl::EndsWith(line, "\r\n") ? 2 : 1));
  return line;
}

absl::Status Protocol::StartTls() {
  if (!target_.tls) return absl::OkStatus();
  // These bytes would pass for authenticated ones (CVE-2021-23222).
  if (consumed_ < buffer_.size()) return Foreign(buffer_.substr(consumed_));
  env::ConnectedNetwork plain(std::move(stream_));
  KONSUL_ASSIGN_OR_RETURN(stream_, target_.tls(plain)->Dial(target_.server, deadline_));
  return absl::OkStatus();
}

absl::Status Protocol::Scram(const char* algorithm, absl::string_view user, Exchange exchange) {
  const EVP_MD* const digest = EVP_get_digestbyname(algorithm);
  std::string nonce;
  for (int i = 0; i < 3; ++i) nonce += absl::BytesToHexString(Big(env_.secrets.Next(), 8));
  const std::string first =
      absl::StrCat("n=", absl::StrReplaceAll(user, {{"=", "=3D"}, {",", "=2C"}}), ",r=", nonce);
  KONSUL_ASSIGN_OR_RETURN(const std::string challenge, exchange("n,," + first));
  std::map<char, std::string> fields;
  for (const absl::string_view field : absl::StrSplit(challenge, ',')) {
    if (field.size() >= 2) fields[field[0]] = std::string(field.substr(2));
  }
  std::string salt;
  uint32_t iterations = 0;
  if (!absl::StartsWith(fields['r'], nonce) || !absl::Base64Unescape(fields['s'], &salt) ||
      !absl::SimpleAtoi(fields['i'], &iterations)) {
    return Foreign(challenge);
  }
  if (iterations > kIterationsMax) {
    return Refused(absl::StrCat("SCRAM with more than ", kIterationsMax, " iterations"));
  }
  const Instant begun = env_.clock.Now();
  KONSUL_ASSIGN_OR_RETURN(const std::string salted,
                          DeriveKey(env_, algorithm, target_.password, salt, iterations));
  // This time is not the server's. If it counted, many logins at once would all time out, again
  // and again.
  if (deadline_ != Instant::Never()) deadline_ = deadline_ + (env_.clock.Now() - begun);
  const std::string last = "c=biws,r=" + fields['r'];
  const std::string signed_text = absl::StrCat(first, ",", challenge, ",", last);
  const std::string key = Hmac(digest, salted, "Client Key");
  const std::string proof = Xor(key, Hmac(digest, Digest(algorithm, key), signed_text));
  const absl::StatusOr<std::string> outcome =
      exchange(absl::StrCat(last, ",p=", absl::Base64Escape(proof)));
  if (absl::IsFailedPrecondition(outcome.status()) &&
      !std::ranges::all_of(target_.password, absl::ascii_isascii)) {
    return Refused(absl::StrCat(outcome.status().message(),
                                ". Konsul does not apply SASLprep: write the password in Unicode's "
                                "form NFKC, with plain spaces and without invisible characters"));
  }
  KONSUL_RETURN_IF_ERROR(outcome.status());
  const std::string expected = Hmac(digest, Hmac(digest, salted, "Server Key"), signed_text);
  if (absl::StartsWith(*outcome, "v=" + absl::Base64Escape(expected))) return absl::OkStatus();
  return Refused("the server does not know the password");
}

absl::Status Protocol::Foreign(absl::string_view received) {
  return absl::InvalidArgumentError(absl::StrCat("the server speaks another protocol; it sent \"",
                                                 absl::CHexEscape(received.substr(0, 32)), "\""));
}

absl::Status Protocol::Refused(absl::string_view text) {
  return absl::FailedPreconditionError(text.substr(0, 512));
}

void Protocol::AddPeer(absl::string_view host, absl::string_view port,
                       std::vector<env::Endpoint>& peers) {
  uint32_t number = 0;
  if (host.empty() || !absl::SimpleAtoi(port, &number) || number == 0 || number > 65535) return;
  peers.push_back({std::string(host), static_cast<uint16_t>(number)});
}

}  // namespace konsul::protocols
