#include "sim/tls.h"

#include <optional>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "core/base/status.h"
#include "core/env/client_names.h"

namespace konsul::sim {
namespace {

struct Certificate {
  explicit Certificate(absl::string_view text) {
    const std::vector<std::string> parts = absl::StrSplit(text, '|');
    if (parts.size() != 3 || !absl::SimpleAtoi(parts[1], &expiry.ns)) return;
    issuer = parts[0];
    names = absl::StrSplit(parts[2], ',', absl::SkipEmpty());
  }

  std::string issuer;
  WallTime expiry;
  std::vector<std::string> names;
};

}  // namespace

class Tls::Secured final : public env::SecureStream {
 public:
  enum class Side { kDials, kRpc, kHttps };

  Secured(Tls& tls, std::unique_ptr<env::Stream> below, Side side, std::string own)
      : tls_(tls), below_(std::move(below)), side_(side), own_(std::move(own)) {}

  absl::Status Handshake(Instant deadline) override {
    if (!shaken_) shaken_ = Exchange(deadline);
    return absl::IsDeadlineExceeded(*shaken_)
               ? absl::UnavailableError("the TLS handshake timed out")
               : *shaken_;
  }
  const std::optional<std::vector<std::string>>& peer_names() const override { return names_; }
  bool IsDistrusted() const override { return names_ && !IsTrusted(); }

  absl::StatusOr<size_t> Read(absl::Span<char> buffer, Instant deadline) override {
    KONSUL_RETURN_IF_ERROR(Handshake(deadline));
    return below_->Read(buffer, deadline);
  }
  absl::Status Write(absl::string_view data, Instant deadline) override {
    KONSUL_RETURN_IF_ERROR(Handshake(deadline));
    return below_->Write(data, deadline);
  }
  void WakeWhenReadable(fiber::Continuation& continuation) override {
    below_->WakeWhenReadable(continuation);
  }
  void CloseWrite() override { below_->CloseWrite(); }
  void Close() override { below_->Close(); }
  const env::Endpoint& local() const override { return below_->local(); }
  const env::Endpoint& peer() const override { return below_->peer(); }

 private:
  bool IsTrusted() const {
    return !anchor_.empty() &&
           (absl::c_linear_search(tls_.authorities_, anchor_) ||
            (side_ == Side::kRpc && absl::StrContains(tls_.agent_authority_, anchor_)));
  }

  absl::Status Exchange(Instant deadline) {
    KONSUL_RETURN_IF_ERROR(below_->Write(env::kTlsFirstByte + own_ + "\n", deadline));
    std::string line;
    for (char c = 0; c != '\n'; line += c) {
      KONSUL_ASSIGN_OR_RETURN(const size_t size, below_->Read(absl::MakeSpan(&c, 1), deadline));
      if (size == 0 || (line.empty() && c != env::kTlsFirstByte))
        return absl::UnavailableError("the peer does not speak TLS");
    }
    const std::string text = line.substr(1, line.size() - 2);
    const bool verifies =
        side_ == Side::kDials || (side_ == Side::kRpc && tls_.policy_.verify_incoming);
    if (text.empty() && (side_ == Side::kRpc || !verifies)) return absl::OkStatus();
    const Certificate certificate(text);
    for (const absl::string_view issuer : absl::StrSplit(certificate.issuer, '>')) {
      if (!IsTrusted()) anchor_ = std::string(issuer);
    }
    const bool trusted = IsTrusted();
    if (trusted && tls_.clock_.WallNow() <= certificate.expiry) names_ = certificate.names;
    if (names_ && !absl::c_linear_search(tls_.authorities_, anchor_)) env::KeepClientNames(*names_);
    if (names_ || !verifies) return absl::OkStatus();
    ++tls_.rejected_;
    return absl::PermissionDeniedError(
        absl::StrCat("rejected certificate \"", text,
                     "\": ", trusted ? "it has expired" : "its authority is not trusted"));
  }

  Tls& tls_;
  const std::unique_ptr<env::Stream> below_;
  const Side side_;
  const std::string own_;
  std::string anchor_;
  std::optional<absl::Status> shaken_;
  std::optional<std::vector<std::string>> names_;
};

Tls::Tls(const env::Clock& clock, std::string authority, RpcPolicy policy)
    : clock_(clock), authorities_{std::move(authority)}, policy_(std::move(policy)) {
  policy_.has_ca = true;
}

std::string Tls::Issue(const std::string& authority, const std::vector<std::string>& names,
                       WallTime expiry) {
  return absl::StrCat(authority, "|", expiry.ns, "|", absl::StrJoin(names, ","), "\n");
}

std::unique_ptr<env::SecureStream> Tls::Accept(Port port, std::unique_ptr<env::Stream> stream) {
  return std::make_unique<Secured>(*this, std::move(stream),
                                   port == Port::kRpc ? Secured::Side::kRpc : Secured::Side::kHttps,
                                   certificate_);
}

std::unique_ptr<env::SecureStream> Tls::Connect(std::unique_ptr<env::Stream> stream,
                                                bool with_certificate, const std::string&) {
  return std::make_unique<Secured>(*this, std::move(stream), Secured::Side::kDials,
                                   with_certificate ? certificate_ : "");
}

absl::StatusOr<std::string> Tls::Sign(const env::KeyPair& authority, const std::string& request,
                                      const env::Subject& subject) {
  if (request != "request") return absl::InvalidArgumentError("not a signing request");
  return Issue(authority.certificate, subject.dns_names,
               {clock_.WallNow().ns + subject.lifetime.count()});
}

absl::Status Tls::TrustForAgents(const std::string& certificate) {
  agent_authority_ = certificate;
  return absl::OkStatus();
}

absl::Status Tls::UseCertificate(const env::KeyPair& pair) {
  certificate_ = pair.certificate.substr(0, pair.certificate.find('\n'));
  policy_.has_certificate = true;
  policy_.own_names = Certificate(certificate_).names;
  return absl::OkStatus();
}

}  // namespace konsul::sim
