// env::Pki with OpenSSL.
#ifndef KONSUL_NET_TLS_PKI_H_
#define KONSUL_NET_TLS_PKI_H_

#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/env/pki.h"
#include "net/tls/client.h"

namespace konsul::tls {

class Pki final : public env::Pki {
 public:
  // `run_aside` reads files and generates RSA keys, which can take seconds.
  explicit Pki(RunAside run_aside) : run_aside_(std::move(run_aside)) {}

  absl::StatusOr<std::string> CreateKey(const KeyType& type) override;
  absl::StatusOr<std::string> CreateRequest(absl::string_view key) override;
  absl::StatusOr<std::string> SelfSign(absl::string_view key, const Profile& profile) override;
  absl::StatusOr<std::string> Sign(absl::string_view issuer, absl::string_view issuer_key,
                                   absl::string_view request, const Profile& profile) override;
  absl::StatusOr<std::string> CrossSign(absl::string_view issuer, absl::string_view issuer_key,
                                        absl::string_view subject) override;
  absl::Status CheckKey(absl::string_view bundle, absl::string_view key) override;
  absl::StatusOr<Info> Inspect(absl::string_view bundle) override;
  absl::Status Verify(absl::string_view chain, absl::string_view roots, WallTime now) override;
  absl::StatusOr<std::string> ReadFile(const std::string& path) override;

 private:
  const RunAside run_aside_;
};

}  // namespace konsul::tls

#endif  // KONSUL_NET_TLS_PKI_H_
