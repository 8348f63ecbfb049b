#include "core/agent/protocols/mysql_client.h"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include <memory>
#include <optional>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/base/status.h"

namespace konsul::protocols {
namespace {

constexpr char kNative[] = "mysql_native_password", kSha2[] = "caching_sha2_password";
constexpr size_t kColumnsMax = 256, kRowsMax = 1024;
constexpr size_t kSha1Bytes = 20, kRsaKeyBytesMax = 1024;

uint64_t Length(Cursor& fields) {
  const uint64_t first = fields.Little(1);
  if (first <= 0xfb) return first == 0xfb ? 0 : first;
  return fields.Little(first == 0xfc ? 2 : first == 0xfd ? 3 : 8);
}

// Applies MGF1 with SHA-1 (RFC 8017, B.2.1).
std::string Masked(const std::string& data, const std::string& seed) {
  std::string mask;
  for (size_t block = 0; block * kSha1Bytes < data.size(); ++block)
    mask += Digest("SHA1", seed + Big(block, 4));
  return Xor(data, mask);
}

// The padding of RSAES-OAEP (RFC 8017, 7.1.1). OpenSSL's would take its seed from the system.
std::optional<std::string> Padded(const env::Env& env, const std::string& message, size_t size) {
  const std::string label = Digest("SHA1", "");
  const size_t used = message.size() + 2 * kSha1Bytes + 2;
  if (label.empty() || used > size) return std::nullopt;
  std::string seed;
  while (seed.size() < kSha1Bytes) seed += Big(env.secrets.Next(), 4);
  const std::string block = Masked(label + std::string(size - used, '\0') + '\x01' + message, seed);
  return '\0' + Masked(seed, block) + block;
}

// Nothing unless `pem` is an RSA key that is long enough for the password.
std::optional<std::string> EncryptPassword(const env::Env& env, absl::string_view pem,
                                           const std::string& password, const std::string& nonce) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> text(
      BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())), &BIO_free);
  char no_passphrase[] = "";  // otherwise OpenSSL could ask for one on the terminal
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> key(
      PEM_read_bio_PUBKEY(text.get(), nullptr, nullptr, no_passphrase), &EVP_PKEY_free);
  if (key == nullptr || EVP_PKEY_is_a(key.get(), "RSA") != 1 || nonce.empty()) return std::nullopt;
  auto size = static_cast<size_t>(EVP_PKEY_get_size(key.get()));
  std::string mask;
  while (mask.size() <= password.size()) mask += nonce;
  const std::optional<std::string> padded =
      size > kRsaKeyBytesMax ? std::nullopt : Padded(env, Xor(Terminated(password), mask), size);
  const std::unique_ptr<EVP_PKEY_CTX, decltype(&EVP_PKEY_CTX_free)> context(
      EVP_PKEY_CTX_new(key.get(), nullptr), &EVP_PKEY_CTX_free);
  std::string encrypted(size, '\0');
  const bool ok =
      padded && EVP_PKEY_encrypt_init(context.get()) == 1 &&
      EVP_PKEY_CTX_set_rsa_padding(context.get(), RSA_NO_PADDING) == 1 &&
      EVP_PKEY_encrypt(context.get(), reinterpret_cast<unsigned char*>(encrypted.data()), &size,
                       reinterpret_cast<const unsigned char*>(padded->data()), padded->size()) == 1;
  return ok ? std::optional(encrypted) : std::nullopt;
}

}  // namespace

absl::Status MysqlClient::LogIn() {
  constexpr uint64_t kProtocol41 = 1 << 9, kSsl = 1 << 11, kSecure = 1 << 15, kPlugins = 1 << 19;
  constexpr uint64_t kUtf8 = 45;
  KONSUL_ASSIGN_OR_RETURN(const std::string greeting, Receive());
  Cursor fields(greeting);
  const uint64_t version = fields.Little(1);
  is_mariadb_ = absl::StrContains(fields.Terminated(), "MariaDB");
  fields.Take(4);  // connection ID
  std::string nonce(fields.Take(8));
  fields.Take(1);
  const uint64_t capabilities = fields.Little(2);
  fields.Take(16);  // character set, status, more capabilities, nonce size, filler
  absl::StrAppend(&nonce, fields.Take(12));
  fields.Take(1);
  const std::string plugin = absl::StartsWith(fields.rest(), kSha2) ? kSha2 : kNative;
  if (version != 10 || !fields.ok()) return Foreign(greeting);
  if (target_.tls && (capabilities & kSsl) == 0) return Refused("the server has no TLS");

  const std::string head =
      absl::StrCat(Little(kProtocol41 | kSecure | kPlugins | (target_.tls ? kSsl : 0), 4),
                   Little(kResponseBytesMax, 4), Little(kUtf8, 1), Little(0, 23));
  if (target_.tls) KONSUL_RETURN_IF_ERROR(Send(head));
  KONSUL_RETURN_IF_ERROR(StartTls());
  const std::string proof = Proof(plugin, nonce);
  KONSUL_RETURN_IF_ERROR(Send(absl::StrCat(head, Terminated(target_.user), Little(proof.size(), 1),
                                           proof, Terminated(plugin))));
  KONSUL_RETURN_IF_ERROR(Authenticate(nonce));
  goodbye_ = Little(1, 4) + '\x01';  // COM_QUIT
  return absl::OkStatus();
}

absl::Status MysqlClient::Send(absl::string_view packet) {
  return Write(absl::StrCat(Little(packet.size(), 3), Little(sequence_++, 1), packet));
}

absl::StatusOr<std::string> MysqlClient::Receive() {
  KONSUL_ASSIGN_OR_RETURN(const std::string head, Read(4));
  Cursor fields(head);
  const uint64_t size = fields.Little(3), sequence = fields.Little(1);
  const uint8_t expected = sequence_++;
  // An error that the server sends on its own, as at shutdown, starts a new sequence.
  if (size == 0 || (sequence != expected && sequence != 0)) return Foreign(head);
  KONSUL_ASSIGN_OR_RETURN(std::string packet, Read(size));
  if (packet[0] != '\xff') return packet;
  Cursor error(packet);
  error.Take(1);
  error_code_ = error.Little(2);
  if (absl::StartsWith(error.rest(), "#")) error.Take(6);
  return Refused(absl::StrCat(error.rest(), " (error ", error_code_, ")"));
}

std::string MysqlClient::Proof(absl::string_view plugin, const std::string& nonce) const {
  if (target_.password.empty()) return "";
  const char* const algorithm = plugin == kSha2 ? "SHA256" : "SHA1";
  const std::string once = Digest(algorithm, target_.password), twice = Digest(algorithm, once);
  return Xor(once, Digest(algorithm, plugin == kSha2 ? twice + nonce : nonce + twice));
}

// A login that cannot succeed is still completed: the server blocks hosts that abort them.
absl::Status MysqlClient::Authenticate(std::string nonce) {
  constexpr uint64_t kOk = 0, kMoreData = 1, kSwitch = 0xfe;
  constexpr int kExchangesMax = 8;
  std::string advice;
  for (int exchange = 0; exchange < kExchangesMax; ++exchange) {
    const absl::StatusOr<std::string> packet = Receive();
    if (!packet.ok()) return advice.empty() ? packet.status() : Annotate(packet.status(), advice);
    Cursor fields(*packet);
    const uint64_t kind = fields.Little(1);
    if (kind == kOk) return absl::OkStatus();
    if (kind != kMoreData && kind != kSwitch) return Foreign(*packet);
    if (kind == kMoreData && fields.rest() == "\x03") continue;  // the password was cached
    const absl::string_view plugin = kind == kSwitch ? fields.Terminated() : "";
    if (kind == kSwitch) nonce = std::string(fields.rest().substr(0, 20));
    const bool is_cache_miss = kind == kMoreData && fields.rest() == "\x04";
    const bool has_rsa = is_cache_miss || plugin == "sha256_password";
    const bool needs_password = has_rsa || plugin == "mysql_clear_password";
    std::optional<std::string> reply;
    if (plugin == kNative || plugin == kSha2) {
      reply = Proof(plugin, nonce);
    } else if (needs_password && (target_.tls || target_.password.empty())) {
      reply = Terminated(target_.password);
    } else if (has_rsa) {
      reply = is_cache_miss ? "\x02" : "\x01";  // requests the server's public key
    } else if (kind == kMoreData) {
      reply = EncryptPassword(env_, fields.rest(), target_.password, nonce);
      ERR_clear_error();
    }
    if (!reply) {
      advice = kind == kMoreData || needs_password ? "this login needs UseTLS"
                                                   : absl::StrCat(plugin, " is not supported");
    }
    KONSUL_RETURN_IF_ERROR(Send(reply.value_or("?")));
  }
  return Foreign("an endless login");
}

absl::StatusOr<MysqlClient::Rows> MysqlClient::Query(absl::string_view text) {
  sequence_ = 0;
  error_code_ = 0;
  KONSUL_RETURN_IF_ERROR(Send(absl::StrCat("\x03", text)));
  KONSUL_ASSIGN_OR_RETURN(std::string packet, Receive());
  Cursor head(packet);
  const uint64_t count = Length(head);
  if (count == 0) return Rows();  // a proxy's response to a statement that it ignores
  if (count > kColumnsMax) return Foreign(packet);
  std::vector<std::string> names(count);
  for (std::string& name : names) {
    KONSUL_ASSIGN_OR_RETURN(packet, Receive());
    Cursor fields(packet);
    for (int i = 0; i < 4; ++i) fields.Take(Length(fields));  // catalog, schema and tables
    name = absl::StrReplaceAll(fields.Take(Length(fields)).substr(0, 64), {{"Master", "Source"}});
  }
  KONSUL_RETURN_IF_ERROR(Receive().status());  // the end of the columns
  for (Rows rows;;) {
    KONSUL_ASSIGN_OR_RETURN(packet, Receive());
    if (packet[0] == '\xfe' && packet.size() < 9) return rows;
    if (rows.size() == kRowsMax) return absl::ResourceExhaustedError("more than 1,024 rows");
    Cursor fields(packet);
    Row& row = rows.emplace_back();
    for (const std::string& name : names) row[name] = std::string(fields.Take(Length(fields)));
    if (!fields.ok()) return Foreign(packet);
  }
}

}  // namespace konsul::protocols
