// The rules of the CA: renewal, rotation, cross-signing and pruning
// (docs/internals/decisions/0040-mesh-ca.md).
#ifndef KONSUL_CORE_MESH_CA_EDITOR_H_
#define KONSUL_CORE_MESH_CA_EDITOR_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/api/node.h"
#include "core/base/time.h"
#include "core/env/pki.h"
#include "core/mesh/ca/provider.h"
#include "core/mesh/ca/records.h"

namespace konsul::ca {

// Changes a copy of the CA, which the caller commits, or discards after an error. Lives for one
// update, on one fiber. Its functions suspend.
class Editor {
 public:
  // `provider` is that of the configuration in `ca`, and `previous` that of the stored one: the
  // same object if it is unchanged, and null if it is missing or unusable.
  Editor(api::Node& node, Set& ca, Provider& provider, Provider* previous);

  // Takes over the keys that a Consul snapshot left in `imported`.
  absl::Status Adopt(const std::vector<State>& imported);

  // In the primary. Asks the provider for its root only if `check_root` is set or work is due.
  absl::Status Lead(bool check_root);
  // In the primary, after Lead.
  absl::StatusOr<Grant> Serve(const Report& report);

  // In a secondary.
  using Ask = std::function<absl::StatusOr<Grant>(const Report&)>;
  absl::Status Follow(const Ask& ask);

  // After an error, so that retries do not fill the provider with unused intermediates.
  void Discard() {
    if (!created_.key.empty()) provider_.Discard(created_);
  }

 private:
  bool reconfigured() const { return previous_ != &provider_; }
  WallTime After(Duration duration) const { return {now_.ns + duration.count()}; }
  // Every step of an update inspects a certificate, so this is where other fibers run.
  absl::StatusOr<env::Pki::Info> Inspect(const std::string& certificate) const;
  bool IsPastHalf(const env::Pki::Info& info) const;
  absl::StatusOr<bool> NeedsIntermediate(const Root& root) const;
  env::Pki::Profile ProfileOf(absl::string_view role, const std::string& cluster,
                              Duration lifetime) const;
  absl::StatusOr<Root> Describe(const std::string& certificate, const std::string& cluster) const;
  absl::StatusOr<std::string> SignIntermediate(const Issuer& root, const std::string& cluster,
                                               absl::string_view role, const std::string& request,
                                               Duration lifetime);
  absl::StatusOr<std::string> Probe(const Issuer& signer, const Root& root);
  absl::StatusOr<std::string> CrossSign(const std::string& chain, const Root& target);
  absl::Status Activate(Root root, Issuer signer);
  absl::Status Merge(const Grant& grant, const std::string& probe);
  uint64_t& HoldOf(const std::string& root, const std::string& datacenter);
  void Extend(const std::string& root, const std::string& datacenter, WallTime until);
  void HoldOwnLeaves();
  void HoldForOthers();
  bool IsHeld(const Root& root) const;
  void Tidy();

  api::Node& node_;
  env::Pki& pki_;
  Set& ca_;
  State& state_;
  Provider& provider_;
  const Config& config_;
  Provider* const previous_;
  const WallTime now_;
  Issuer created_;  // the intermediate of this update
};

}  // namespace konsul::ca

#endif  // KONSUL_CORE_MESH_CA_EDITOR_H_
