#include "net/rpc/handshake.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/status.h"

namespace konsul::rpc {
namespace {

struct Nonces {
  std::string dialling;
  std::string listening;
};

std::string NewNonce(env::Secrets& random) {
  std::string nonce;
  while (nonce.size() < kNonceBytes) {
    const uint64_t word = random.Next();
    for (int shift = 0; shift < 64; shift += 8) nonce.push_back(static_cast<char>(word >> shift));
  }
  return nonce;
}

// All that a server says of itself: whoever passes it on must not change it, least of all where
// servers are.
std::string TextOf(const server::Introduction& said) {
  std::string text =
      absl::StrCat(ToHex(said.cluster.value), " ", said.log_end.value, " ", said.bootstrap_expect);
  const auto add = [&](const std::string& part) {
    absl::StrAppend(&text, " ", part.size(), ":", part);
  };
  for (const std::string* part : {&said.name, &said.address, &said.datacenter}) add(*part);
  for (const raft::Member& member : said.view) {
    absl::StrAppend(&text, " ", ToHex(member.id.value));
    add(member.name);
    add(member.address);
  }
  return text;
}

// `dialled`: it is the side that dialled who says hello.
std::string ProofOf(const std::string& secret, const Nonces& nonces, bool dialled,
                    const Hello& hello) {
  if (secret.empty()) return "";
  const std::string text =
      absl::StrCat(nonces.dialling, nonces.listening, dialled ? "dialled " : "listens ",
                   ToHex(hello.introduction.id.value), " ", ToHex(hello.to.value), " ",
                   static_cast<int>(hello.purpose), " ", TextOf(hello.introduction));
  unsigned char mac[EVP_MAX_MD_SIZE];
  unsigned int size = 0;
  const unsigned char* done =
      HMAC(EVP_sha256(), secret.data(), static_cast<int>(secret.size()),
           reinterpret_cast<const unsigned char*>(text.data()), text.size(), mac, &size);
  KONSUL_CHECK(done != nullptr && size == kProofBytes, "no HMAC-SHA-256 in this libcrypto");
  return std::string(reinterpret_cast<const char*>(mac), size);
}

absl::Status CheckProof(const std::string& secret, const Nonces& nonces, bool dialled,
                        const Hello& peer) {
  const std::string expected = ProofOf(secret, nonces, dialled, peer);
  const std::string who =
      absl::StrCat(peer.purpose == Purpose::kAgent && dialled ? "agent" : "server", " \"",
                   peer.introduction.name, "\"");
  if (expected.empty() && peer.proof.empty()) return absl::OkStatus();
  if (expected.empty()) {
    return absl::PermissionDeniedError(
        absl::StrCat(who, " has a join secret and the server that it talks to has none: give both ",
                     "the same -join-secret-file"));
  }
  if (peer.proof.empty()) {
    return absl::PermissionDeniedError(
        absl::StrCat(who, " has no join secret: give it the -join-secret-file of this cluster"));
  }
  if (CRYPTO_memcmp(expected.data(), peer.proof.data(), kProofBytes) == 0) return absl::OkStatus();
  return absl::PermissionDeniedError(
      absl::StrCat(who, " has another join secret: give it the -join-secret-file of this cluster"));
}

absl::Status IsAnotherOne(const server::Introduction& here, NodeId meant) {
  return absl::FailedPreconditionError(absl::StrCat("this address is now that of server \"",
                                                    here.name, "\" (", ToHex(here.id.value),
                                                    "), not of ", ToHex(meant.value)));
}

// Worth a message to the peer: neither its end nor that of this process.
bool IsWorthTelling(const absl::Status& status) {
  return !absl::IsUnavailable(status) && !absl::IsCancelled(status);
}

template <typename T>
absl::StatusOr<T> ReceiveOne(Connection& connection, Instant deadline) {
  KONSUL_ASSIGN_OR_RETURN(Envelope envelope, connection.Receive(deadline));
  if (auto* refusal = std::get_if<absl::Status>(&envelope.body)) {
    return Annotate(*refusal, absl::StrCat(connection.peer().ToString(), " refused us"));
  }
  if (auto* message = std::get_if<T>(&envelope.body)) return std::move(*message);
  return absl::InvalidArgumentError(
      absl::StrCat(connection.peer().ToString(), " did not introduce itself"));
}

absl::StatusOr<Hello> Await(Connection& connection, Self introduce,
                            absl::FunctionRef<absl::Status(const Hello&)> welcome,
                            const std::string& secret, env::Secrets& random, Instant deadline) {
  KONSUL_ASSIGN_OR_RETURN(const Challenge theirs, ReceiveOne<Challenge>(connection, deadline));
  const Nonces nonces{theirs.nonce, NewNonce(random)};
  KONSUL_RETURN_IF_ERROR(connection.SendNow({.body = Challenge{nonces.listening}}, deadline));
  KONSUL_ASSIGN_OR_RETURN(Hello hello, ReceiveOne<Hello>(connection, deadline));
  KONSUL_RETURN_IF_ERROR(CheckProof(secret, nonces, true, hello));
  const server::Introduction self = introduce();
  if (hello.to != NodeId() && hello.to != self.id) return IsAnotherOne(self, hello.to);
  KONSUL_RETURN_IF_ERROR(welcome(hello));
  Hello answer{introduce(), hello.purpose, hello.introduction.id, ""};
  answer.proof = ProofOf(secret, nonces, false, answer);
  KONSUL_RETURN_IF_ERROR(connection.SendNow({.body = std::move(answer)}, deadline));
  return hello;
}

}  // namespace

absl::StatusOr<server::Introduction> IntroduceTo(Connection& connection, Self introduce,
                                                 Purpose purpose, NodeId to,
                                                 const std::string& secret, env::Secrets& random,
                                                 Instant deadline) {
  Nonces nonces{NewNonce(random), ""};
  KONSUL_RETURN_IF_ERROR(connection.SendNow({.body = Challenge{nonces.dialling}}, deadline));
  KONSUL_ASSIGN_OR_RETURN(Challenge theirs, ReceiveOne<Challenge>(connection, deadline));
  nonces.listening = std::move(theirs.nonce);
  Hello hello{introduce(), purpose, to, ""};
  hello.proof = ProofOf(secret, nonces, true, hello);
  const NodeId self = hello.introduction.id;
  KONSUL_RETURN_IF_ERROR(connection.SendNow({.body = std::move(hello)}, deadline));
  KONSUL_ASSIGN_OR_RETURN(Hello peer, ReceiveOne<Hello>(connection, deadline));
  // What it has to have answered, whatever it says.
  peer.to = self;
  peer.purpose = purpose;
  KONSUL_RETURN_IF_ERROR(CheckProof(secret, nonces, false, peer));
  if (to != NodeId() && to != peer.introduction.id) return IsAnotherOne(peer.introduction, to);
  connection.SetPeerKnown();
  return std::move(peer.introduction);
}

absl::StatusOr<Hello> AwaitIntroduction(Connection& connection, Self self,
                                        absl::FunctionRef<absl::Status(const Hello&)> welcome,
                                        const std::string& secret, env::Secrets& random,
                                        Instant deadline) {
  absl::StatusOr<Hello> hello = Await(connection, self, welcome, secret, random, deadline);
  if (hello.ok()) {
    connection.SetPeerKnown();
  } else if (IsWorthTelling(hello.status())) {
    (void)connection.SendNow({.body = hello.status()}, deadline);
  }
  return hello;
}

}  // namespace konsul::rpc
