#include "net/peering/channel.h"

#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "absl/strings/escaping.h"
#include "core/base/fixed.h"
#include "core/base/status.h"
#include "net/rpc/connection.h"
#include "storage/crypt/cipher.h"

namespace konsul::peering {
namespace {

constexpr Duration kHandshakeTime = 5s;
constexpr size_t kKeyBytes = 32, kIdBytes = 36;

// The first byte, the version, which secret, and the peering.
std::string Greeting(const Claim& claim) {
  return std::string{rpc::kPeeringFirstByte, '1', claim.redeems ? 'T' : 'S'} + claim.id;
}

absl::StatusOr<std::string> ReadExactly(env::Stream& stream, size_t size, Instant deadline) {
  std::string out(size, '\0');
  for (size_t at = 0; at < size;) {
    KONSUL_ASSIGN_OR_RETURN(const size_t read,
                            stream.Read(absl::MakeSpan(out).subspan(at), deadline));
    if (read == 0) return absl::UnavailableError("the peer closed the connection");
    at += read;
  }
  return out;
}

unsigned char* Bytes(std::string& text) { return reinterpret_cast<unsigned char*>(text.data()); }

// Exchanges ephemeral X25519 keys (RFC 7748). Returns the shared secret and both public keys, the
// dialer's first.
absl::StatusOr<std::string> Agree(const env::Env& env, env::Stream& stream, bool dials,
                                  Instant deadline) {
  using Key = std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)>;
  std::string seed = absl::HexStringToBytes(NewSecret(env.secrets)), ours(kKeyBytes, '\0'),
              shared = ours;
  size_t size = kKeyBytes;
  const Key own(EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, nullptr, Bytes(seed), size),
                &EVP_PKEY_free);
  if (own == nullptr || EVP_PKEY_get_raw_public_key(own.get(), Bytes(ours), &size) != 1)
    return absl::InternalError("OpenSSL lacks X25519");
  KONSUL_RETURN_IF_ERROR(stream.Write(ours, deadline));
  KONSUL_ASSIGN_OR_RETURN(std::string theirs, ReadExactly(stream, kKeyBytes, deadline));
  if (theirs.starts_with("KNS1"))
    return absl::UnavailableError(
        "cluster peering is disabled there, or the server needs an upgrade");
  const Key other(EVP_PKEY_new_raw_public_key(EVP_PKEY_X25519, nullptr, Bytes(theirs), size),
                  &EVP_PKEY_free);
  const std::unique_ptr<EVP_PKEY_CTX, decltype(&EVP_PKEY_CTX_free)> context(
      EVP_PKEY_CTX_new(own.get(), nullptr), &EVP_PKEY_CTX_free);
  if (other == nullptr || context == nullptr || EVP_PKEY_derive_init(context.get()) != 1 ||
      EVP_PKEY_derive_set_peer(context.get(), other.get()) != 1 ||
      EVP_PKEY_derive(context.get(), Bytes(shared), &size) != 1) {
    ERR_clear_error();
    return absl::InvalidArgumentError("invalid key in a peering handshake");
  }
  return shared + (dials ? ours + theirs : theirs + ours);
}

class SealedChannel final : public Channel {
 public:
  SealedChannel(const env::Env& env, std::shared_ptr<env::Stream> stream, bool dials)
      : env_(env), stream_(std::move(stream)), dials_(dials) {}

  // After the greeting. Each side proves with an empty message that it knows the secret.
  absl::Status Handshake(const Claim& claim, const std::string& secret, Instant deadline) {
    KONSUL_ASSIGN_OR_RETURN(const std::string agreed, Agree(env_, *stream_, dials_, deadline));
    std::string transcript = Greeting(claim) + agreed, key(kKeyBytes, '\0');
    if (HMAC(EVP_sha256(), secret.data(), static_cast<int>(secret.size()), Bytes(transcript),
             transcript.size(), Bytes(key), nullptr) == nullptr) {
      return absl::InternalError("OpenSSL lacks HMAC-SHA-256");
    }
    cipher_.emplace(std::move(key));
    KONSUL_RETURN_IF_ERROR(Send("", deadline));
    return Receive(0, deadline).status();
  }

  absl::Status Send(absl::string_view message, Instant deadline) override {
    std::string frame;
    PutFixed32(frame, static_cast<uint32_t>(message.size()));
    cipher_->Encrypt(env_.secrets, Context(dials_, sent_++), message, frame);
    return stream_->Write(frame, deadline);
  }

  absl::StatusOr<std::string> Receive(size_t bytes_max, Instant deadline) override {
    KONSUL_ASSIGN_OR_RETURN(const std::string head, ReadExactly(*stream_, 4, deadline));
    const size_t size = GetFixed32(head.data());
    if (size > bytes_max) return absl::InvalidArgumentError("this is not the peering protocol");
    KONSUL_ASSIGN_OR_RETURN(const std::string sealed,
                            ReadExactly(*stream_, size + crypt::Cipher::kOverheadBytes, deadline));
    std::string message;
    if (cipher_->Decrypt(Context(!dials_, received_++), sealed, message)) return message;
    return absl::PermissionDeniedError("unknown peering, or wrong peering secret");
  }

 private:
  // So that no message can be reflected, repeated or left out.
  static std::string Context(bool from_dialer, uint64_t number) {
    return absl::StrCat(from_dialer ? "dialer " : "acceptor ", number);
  }

  const env::Env env_;
  const std::shared_ptr<env::Stream> stream_;
  const bool dials_;
  std::optional<crypt::Cipher> cipher_;
  uint64_t sent_ = 0, received_ = 0;
};

}  // namespace

absl::StatusOr<std::unique_ptr<Channel>> Dial(const env::Env& env, const env::Endpoint& server,
                                              const Claim& claim, const std::string& secret) {
  const Instant deadline = env.After(kHandshakeTime);
  KONSUL_ASSIGN_OR_RETURN(auto stream, env.network.Dial(server, deadline));
  KONSUL_RETURN_IF_ERROR(stream->Write(Greeting(claim), deadline));
  auto channel = std::make_unique<SealedChannel>(env, std::move(stream), true);
  KONSUL_RETURN_IF_ERROR(channel->Handshake(claim, secret, deadline));
  return channel;
}

absl::Status Accept(const env::Env& env, Links& links, env::Stream& stream,
                    absl::FunctionRef<void()> admitted) {
  const Instant deadline = env.After(kHandshakeTime);
  KONSUL_ASSIGN_OR_RETURN(const std::string greeting, ReadExactly(stream, 3 + kIdBytes, deadline));
  const Claim claim{greeting.substr(3), greeting[2] == 'T'};
  if (greeting != Greeting(claim))
    return absl::InvalidArgumentError("unknown version of the peering protocol");
  KONSUL_ASSIGN_OR_RETURN(const Peering peering, links.Find(claim.id));
  const std::string& secret = claim.redeems ? peering.token_secret : peering.secret;
  SealedChannel channel(env, {std::shared_ptr<void>(), &stream}, false);
  KONSUL_RETURN_IF_ERROR(
      channel.Handshake(claim, secret.empty() ? NewSecret(env.secrets) : secret, deadline));
  admitted();
  return links.Serve(peering, claim, channel);
}

}  // namespace konsul::peering
