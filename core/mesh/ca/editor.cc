#include "core/mesh/ca/editor.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/api/federation.h"
#include "core/api/mesh.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/mesh/ca/config.h"
#include "core/record/text.h"

namespace konsul::ca {
namespace {

using Info = env::Pki::Info;

constexpr size_t kRootsMax = 32;

// The settings that an intermediate depends on.
auto SignerSettings(const Config& config) {
  return std::tie(config.provider, config.key, config.intermediate_ttl, config.vault.address,
                  config.vault.name_space, config.vault.intermediate_path);
}

}  // namespace

Editor::Editor(api::Node& node, Set& ca, Provider& provider, Provider* previous)
    : node_(node),
      pki_(*node.Get<api::Mesh>().options.pki),
      ca_(ca),
      state_(ca.state),
      provider_(provider),
      config_(provider.config),
      previous_(previous),
      now_(node.env.clock.WallNow()) {}

absl::StatusOr<Info> Editor::Inspect(const std::string& certificate) const {
  // Cancellation must not make a root look invalid, which would drop it.
  node_.env.scheduler.Yield().IgnoreError();
  return pki_.Inspect(certificate);
}

bool Editor::IsPastHalf(const Info& info) const {
  return now_.ns > (info.not_before.ns + kClockSkew.count()) / 2 + info.not_after.ns / 2;
}

absl::StatusOr<bool> Editor::NeedsIntermediate(const Root& root) const {
  if (state_.signer.key.empty() || previous_ == nullptr || ca_.active() == nullptr ||
      ca_.active()->id != root.id || SignerSettings(previous_->config) != SignerSettings(config_)) {
    return true;
  }
  if (mutation::On(Mutation::kIntermediateNotRenewed)) return false;
  KONSUL_ASSIGN_OR_RETURN(const Info signer, Inspect(state_.signer.certificate));
  KONSUL_ASSIGN_OR_RETURN(const Info issuer, Inspect(root.certificate));
  // One that ends with its root cannot be extended.
  return now_ < signer.not_before || (IsPastHalf(signer) && signer.not_after < issuer.not_after);
}

// Every subject is unique, so that no verifier confuses two issuers.
env::Pki::Profile Editor::ProfileOf(absl::string_view role, const std::string& cluster,
                                    Duration lifetime) const {
  return {.common_name = absl::StrCat(role, "-", node_.ids.NewUuid().substr(0, 8), ".",
                                      config_.provider, ".ca.", cluster.substr(0, 8), ".consul"),
          .uri = absl::StrCat("spiffe://", cluster, ".consul"),
          .not_before = After(-kClockSkew),
          .not_after = After(lifetime),
          .authority = true};
}

absl::StatusOr<Root> Editor::Describe(const std::string& certificate,
                                      const std::string& cluster) const {
  KONSUL_ASSIGN_OR_RETURN(const Info info, Inspect(certificate));
  Root root{.id = info.id,
            .name = config_.provider == kVault ? "Vault CA Root Cert" : "Consul CA Root Cert",
            .signing_key_id = info.key_id,
            .cluster = cluster,
            .not_before = record::FormatRfc3339(info.not_before),
            .not_after = record::FormatRfc3339(info.not_after),
            .certificate = certificate,
            .key_type = info.key.type,
            .key_bits = static_cast<uint64_t>(info.key.bits)};
  const std::string hex = absl::StrReplaceAll(info.serial, {{":", ""}});
  if (!absl::SimpleHexAtoi(hex.substr(hex.size() - std::min<size_t>(hex.size(), 16)),
                           &root.serial)) {
    root.serial = 0;
  }
  return root;
}

absl::StatusOr<std::string> Editor::SignIntermediate(const Issuer& root, const std::string& cluster,
                                                     absl::string_view role,
                                                     const std::string& request,
                                                     Duration lifetime) {
  KONSUL_ASSIGN_OR_RETURN(const Info info, Inspect(root.certificate));
  if (info.not_after <= now_) {
    return absl::FailedPreconditionError("the root certificate has expired: configure a new one");
  }
  env::Pki::Profile profile = ProfileOf(role, cluster, lifetime);
  profile.not_after = std::min(profile.not_after, info.not_after);
  return provider_.Sign(root, request, profile);
}

// Signs a leaf and verifies it, so that no CA is committed that cannot do so. Returns its chain.
absl::StatusOr<std::string> Editor::Probe(const Issuer& signer, const Root& root) {
  KONSUL_ASSIGN_OR_RETURN(const std::string key, pki_.CreateKey({}));
  KONSUL_ASSIGN_OR_RETURN(const std::string request, pki_.CreateRequest(key));
  KONSUL_ASSIGN_OR_RETURN(const Info info, Inspect(signer.certificate));
  KONSUL_ASSIGN_OR_RETURN(
      std::string chain,
      provider_.Sign(signer, request,
                     {.common_name = "probe",
                      .uri = absl::StrCat("spiffe://", root.cluster, ".consul/probe"),
                      .not_before = After(-kClockSkew),
                      .not_after = std::min(After(config_.leaf_ttl), info.not_after)}));
  chain += signer.certificate;
  KONSUL_RETURN_IF_ERROR(Annotate(pki_.Verify(chain, root.certificate, node_.env.clock.WallNow()),
                                  "a leaf would not verify against the root"));
  return chain;
}

// The certificates that extend `chain`, which ends at `target`, to the active root. Empty if none
// are needed. Without the root's key, as in a promoted secondary, the intermediate signs.
absl::StatusOr<std::string> Editor::CrossSign(const std::string& chain, const Root& target) {
  const std::string& trusted = ca_.active()->certificate;
  const auto verify = [&](const std::string& more) {
    return pki_.Verify(chain + more, trusted, node_.env.clock.WallNow());
  };
  KONSUL_ASSIGN_OR_RETURN(const Info old, Inspect(trusted));
  if (old.not_after <= now_ || verify("").ok()) return "";
  absl::Status failure;
  for (const Issuer* issuer : {&state_.root, &state_.signer}) {
    if (previous_ == nullptr || issuer->key.empty()) continue;
    absl::StatusOr<std::string> bridge = previous_->CrossSign(*issuer, target.certificate);
    if (bridge.ok() && issuer == &state_.signer) *bridge += issuer->certificate;
    const absl::Status status = bridge.ok() ? verify(*bridge) : bridge.status();
    if (status.ok()) return bridge;
    failure.Update(status);
  }
  return absl::FailedPreconditionError(absl::StrCat(
      "the current CA cannot cross-sign the new root (",
      failure.ok() ? "its key is not available" : failure.message(),
      "); set ForceWithoutCrossSigning to rotate anyway, which interrupts new connections"));
}

absl::Status Editor::Activate(Root root, Issuer signer) {
  KONSUL_ASSIGN_OR_RETURN(const Info info, Inspect(signer.certificate));
  if (ca_.active() != nullptr && ca_.active()->id != root.id) HoldOwnLeaves();
  root.active = true;
  root.signing_key_id = info.key_id;
  root.intermediates = {signer.certificate};
  std::erase_if(ca_.roots, [&](const Root& each) { return each.id == root.id; });
  for (Root& each : ca_.roots) each.active = false;
  ca_.roots.push_back(std::move(root));
  state_.signer = std::move(signer);
  return absl::OkStatus();
}

uint64_t& Editor::HoldOf(const std::string& root, const std::string& datacenter) {
  for (Hold& hold : state_.holds) {
    if (hold.root == root && hold.datacenter == datacenter) return hold.until;
  }
  return state_.holds.emplace_back(Hold{root, datacenter}).until;
}

void Editor::Extend(const std::string& root, const std::string& datacenter, WallTime until) {
  uint64_t& held = HoldOf(root, datacenter);
  held = std::max(held, static_cast<uint64_t>(until.ns));
}

void Editor::HoldOwnLeaves() {
  if (ca_.active() == nullptr) return;
  Extend(ca_.active()->id, "", After((previous_ ? previous_->config : config_).leaf_ttl));
}

// A new primary does not know which roots other datacenters use until they report.
void Editor::HoldForOthers() {
  if (node_.datacenters == nullptr) return;
  for (const std::string& other : node_.datacenters->Others()) {
    for (const Root& root : ca_.roots) Extend(root.id, other, After(config_.intermediate_ttl));
  }
}

bool Editor::IsHeld(const Root& root) const {
  const WallTime skewed = After(-2 * kClockSkew);
  const absl::StatusOr<Info> info = Inspect(root.certificate);
  return info.ok() && skewed < info->not_after &&
         absl::c_any_of(
             state_.holds,
             [&](const Hold& hold) {
               return hold.root == root.id && static_cast<int64_t>(hold.until) > skewed.ns;
             });
}

// Drops the holds and bridges of roots that are gone. A bridge stays while a later one needs it.
void Editor::Tidy() {
  std::erase_if(state_.holds, [&](const Hold& hold) { return ca_.Find(hold.root) == nullptr; });
  while (!state_.bridges.empty()) {
    const Root* root = ca_.Find(state_.bridges.back().root);
    if (root != nullptr && !root->active) break;
    state_.bridges.pop_back();
  }
}

absl::Status Editor::Adopt(const std::vector<State>& imported) {
  if (ca_.active() == nullptr) return absl::OkStatus();
  const Root active = *ca_.active();
  for (const State& each : imported) {
    const absl::StatusOr<Info> root = Inspect(each.root.certificate);
    if (each.signer.certificate.empty()) {
      if (root.ok() && root->id == active.id) state_.root = each.root;
    } else if (pki_.Verify(each.signer.certificate, active.certificate, now_).ok()) {
      state_.signer = each.signer;
    }
  }
  for (const Root& root : ca_.roots) {
    Extend(root.id, "", After(config_.leaf_ttl));
    for (const std::string& each : active.intermediates) {
      if (!root.active && pki_.Verify(each, root.certificate, now_).ok()) {
        state_.bridges = {{root.id, each}};
      }
    }
  }
  HoldForOthers();
  return absl::OkStatus();
}

absl::Status Editor::Lead(bool check_root) {
  if (reconfigured()) HoldOwnLeaves();  // LeafCertTTL may shrink
  if (state_.root.key.empty()) HoldForOthers();
  std::erase_if(ca_.roots, [&](const Root& root) { return !root.active && !IsHeld(root); });
  Tidy();
  const bool first = ca_.active() == nullptr;
  if (!state_.root.key.empty() && !first && !check_root && !reconfigured()) {
    KONSUL_ASSIGN_OR_RETURN(const bool due, NeedsIntermediate(*ca_.active()));
    if (!due) return absl::OkStatus();
  }
  const std::string cluster = !first                    ? ca_.active()->cluster
                              : config_.cluster.empty() ? node_.ids.NewUuid()
                                                        : config_.cluster;
  Issuer current;
  bool renew = false;
  if (previous_ != nullptr && !state_.root.key.empty() &&
      previous_->config.provider == config_.provider &&
      (!config_.private_key.empty() ||
       (previous_->config.private_key.empty() && previous_->config.key == config_.key))) {
    current = state_.root;
    KONSUL_ASSIGN_OR_RETURN(const Info info, Inspect(current.certificate));
    renew = IsPastHalf(info);
  }
  KONSUL_ASSIGN_OR_RETURN(
      Issuer issuer,
      provider_.FindRoot(current, renew, ProfileOf("pri", cluster, config_.root_ttl)));
  KONSUL_ASSIGN_OR_RETURN(Root root, Describe(issuer.certificate, cluster));
  KONSUL_ASSIGN_OR_RETURN(const bool due, NeedsIntermediate(root));
  if (!due) {
    if (issuer !=
        state_.root) {  // a new key for the same certificate must work before it is needed
      KONSUL_ASSIGN_OR_RETURN(const std::string key, pki_.CreateKey({}));
      KONSUL_ASSIGN_OR_RETURN(const std::string request, pki_.CreateRequest(key));
      KONSUL_RETURN_IF_ERROR(SignIntermediate(issuer, cluster, "int", request, 1min).status());
    }
    state_.root = std::move(issuer);
    return reconfigured() ? Probe(state_.signer, root).status() : absl::OkStatus();
  }
  const bool rotates = !first && ca_.active()->id != root.id;
  const bool forced = reconfigured() && state_.forced;
  if (rotates && std::max(ca_.roots.size(), state_.bridges.size()) >= kRootsMax) {
    if (!forced) {
      return absl::FailedPreconditionError(
          absl::StrCat(kRootsMax,
                       " roots may still have valid leaves; rotate later, or set "
                       "ForceWithoutCrossSigning to drop the old ones"));
    }
    std::erase_if(ca_.roots, [](const Root& each) { return !each.active; });
  }
  KONSUL_ASSIGN_OR_RETURN(created_, provider_.CreateIntermediate([&](const auto& request) {
    return SignIntermediate(issuer, cluster, "int", request, config_.intermediate_ttl);
  }));
  KONSUL_ASSIGN_OR_RETURN(const std::string chain, Probe(created_, root));
  if (rotates && forced) {
    state_.bridges.clear();
  } else if (rotates) {
    KONSUL_ASSIGN_OR_RETURN(std::string bridge, CrossSign(chain, root));
    if (!bridge.empty()) {
      state_.bridges.insert(state_.bridges.begin(), {ca_.active()->id, std::move(bridge)});
    }
  }
  state_.root = std::move(issuer);
  KONSUL_RETURN_IF_ERROR(Activate(std::move(root), created_));
  Tidy();
  return absl::OkStatus();
}

absl::StatusOr<Grant> Editor::Serve(const Report& report) {
  const Root& active = *ca_.active();
  // A delayed report names an older root, so it cannot release a hold that is still needed.
  if (report.active == active.id) {
    for (Hold& hold : state_.holds) {
      if (hold.datacenter == report.datacenter && hold.root != active.id) hold.until = 0;
    }
  }
  for (const Hold& hold : report.holds) {
    if (ca_.Find(hold.root) == nullptr) continue;
    Extend(hold.root, report.datacenter, {static_cast<int64_t>(hold.until)});
  }
  Grant grant{ca_.roots, state_.bridges};
  if (report.request.empty()) return grant;
  const Duration lifetime(std::min<uint64_t>(report.lifetime, config_.intermediate_ttl.count()));
  KONSUL_ASSIGN_OR_RETURN(grant.intermediate, SignIntermediate(state_.root, active.cluster, "sec",
                                                               report.request, lifetime));
  Extend(active.id, report.datacenter, After(lifetime));
  return grant;
}

// Takes the primary's roots and bridges, and keeps the own ones under which leaves may be valid.
// With `probe`, a new chain, it links those to the primary's, as for a datacenter that used the
// mesh before it was federated.
absl::Status Editor::Merge(const Grant& grant, const std::string& probe) {
  const Set theirs{.roots = grant.roots};
  std::vector<Bridge> bridges = grant.bridges;
  if (!probe.empty() && ca_.active() != nullptr && theirs.Find(ca_.active()->id) == nullptr) {
    std::string chain = probe;
    for (const Bridge& each : bridges) chain += each.certificates;
    const Root* last = bridges.empty() ? theirs.active() : theirs.Find(bridges.back().root);
    if (last == nullptr) return absl::UnavailableError("the primary's roots are incomplete");
    const absl::StatusOr<std::string> bridge = CrossSign(chain, *last);
    if (!bridge.ok()) {
      node_.env.logger.Warn("ca", "adopting the primary datacenter's root without cross-signing");
    } else if (!bridge->empty()) {
      bridges.push_back({ca_.active()->id, *bridge});
    }
  }
  for (const Bridge& each : state_.bridges) {
    if (theirs.Find(each.root) == nullptr && !absl::c_linear_search(bridges, each)) {
      bridges.push_back(each);
    }
  }
  state_.bridges = std::move(bridges);
  state_.root = {};
  std::erase_if(state_.holds, [](const Hold& hold) { return !hold.datacenter.empty(); });
  std::erase_if(ca_.roots, [&](const Root& root) {
    return !root.active && theirs.Find(root.id) == nullptr && !IsHeld(root);
  });
  for (const Root& each : grant.roots) {
    if (ca_.Find(each.id) != nullptr) continue;
    KONSUL_ASSIGN_OR_RETURN(Root root, Describe(each.certificate, each.cluster));
    root.name = each.name;
    ca_.roots.push_back(std::move(root));
  }
  return absl::OkStatus();
}

absl::Status Editor::Follow(const Ask& ask) {
  if (reconfigured()) HoldOwnLeaves();
  Report report{.datacenter = node_.options.datacenter,
                .lifetime = static_cast<uint64_t>(config_.intermediate_ttl.count())};
  for (const Hold& hold : state_.holds) {
    if (hold.datacenter.empty()) report.holds.push_back(hold);
  }
  if (ca_.active() != nullptr && !state_.signer.key.empty()) {
    // A setting that needs no new intermediate can change while the primary is away.
    if (reconfigured() && previous_ != nullptr &&
        SignerSettings(previous_->config) == SignerSettings(config_)) {
      return Probe(state_.signer, *ca_.active()).status();
    }
    KONSUL_ASSIGN_OR_RETURN(const Info signer, Inspect(state_.signer.certificate));
    report.active = ca_.active()->id;
    report.holds.push_back({report.active, "", static_cast<uint64_t>(signer.not_after.ns)});
  }
  Set theirs;
  Grant grant;
  const auto exchange = [&](const std::string& request) -> absl::StatusOr<std::string> {
    report.request = request;
    KONSUL_ASSIGN_OR_RETURN(grant, ask(report));
    theirs.roots = grant.roots;
    if (theirs.active() == nullptr) return absl::UnavailableError("the primary has no active root");
    return grant.intermediate;
  };
  KONSUL_RETURN_IF_ERROR(exchange("").status());
  KONSUL_ASSIGN_OR_RETURN(const bool due, NeedsIntermediate(*theirs.active()));
  if (due || ca_.active()->cluster != theirs.active()->cluster) {
    KONSUL_ASSIGN_OR_RETURN(created_, provider_.CreateIntermediate(exchange));
    KONSUL_ASSIGN_OR_RETURN(const std::string chain, Probe(created_, *theirs.active()));
    KONSUL_RETURN_IF_ERROR(Merge(grant, chain));
    KONSUL_RETURN_IF_ERROR(Activate(*theirs.active(), created_));
  } else {
    KONSUL_RETURN_IF_ERROR(Merge(grant, ""));
  }
  Tidy();
  return absl::OkStatus();
}

}  // namespace konsul::ca
