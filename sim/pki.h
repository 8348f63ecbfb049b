// env::Pki without cryptography: keys are serial numbers, and certificates are readable text in PEM
// armor. Nothing suspends.
#ifndef KONSUL_SIM_PKI_H_
#define KONSUL_SIM_PKI_H_

#include <cstdint>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/base/time.h"
#include "core/env/pki.h"

namespace konsul::sim {

// Any instance can inspect and verify. Those that create keys in one run need different `name`s.
class Pki final : public env::Pki {
 public:
  explicit Pki(absl::string_view name = "");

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
  absl::StatusOr<std::string> ReadFile(const std::string& path) override {
    return absl::InvalidArgumentError("the simulator has no file " + path);
  }

 private:
  std::string NextId();

  uint64_t next_;
};

}  // namespace konsul::sim

#endif  // KONSUL_SIM_PKI_H_
