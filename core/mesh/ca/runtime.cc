#include "core/mesh/ca/runtime.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/api/execute.h"
#include "core/api/federation.h"
#include "core/api/runtimes.h"
#include "core/base/contain.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/env/backoff.h"
#include "core/mesh/ca/config.h"
#include "core/mesh/ca/editor.h"
#include "core/mesh/ca/feature.h"
#include "core/mesh/ca/local_leaves.h"
#include "core/mesh/ca/spiffe.h"
#include "core/mesh/ca/trust_domain.h"
#include "core/mesh/defaults/name.h"
#include "core/raft/types.h"
#include "core/record/codec.h"
#include "core/record/text.h"
#include "core/state/rows.h"

namespace konsul::ca {
namespace {

// The wall clock can jump, so the leader compares with it instead of sleeping until a renewal.
constexpr Duration kInterval = 5s, kRetryMax = 20s, kRootCheck = 20s, kWarnInterval = 10min;
constexpr Duration kInitializeRetry = 1s, kPrimaryTimeout = 10s, kLockTimeout = 30s;
constexpr Duration kTokenInterval = 1s;
constexpr int kAttemptsMax = 4;
constexpr size_t kGrantBytesMax = 4 << 20;
constexpr char kDefaultConfig[] =
    R"({"IntermediateCertTTL":"8760h","LeafCertTTL":"72h","RootCertTTL":"87600h"})";

// A provider's error must not look like the caller's: Vault's 403 is not an ACL denial.
absl::Status AsServerError(const absl::Status& status) {
  if (status.ok() || absl::IsCancelled(status)) return status;
  return absl::UnavailableError(status.message());
}

// Without dots, because some verifiers would take it for a host name.
std::string CommonNameOf(const std::string& service) {
  std::string name = service.empty() ? "mesh-gateway" : service.substr(0, 64);
  for (char& c : name) {
    if (!absl::ascii_isalnum(c)) c = '-';
  }
  return name;
}

}  // namespace

absl::Status EnsureInitialized(api::Node& node) {
  KONSUL_ASSIGN_OR_RETURN(Runtime* const runtime, Runtime::Of(node));
  return node.store.CountRows(Root::kTable) > 0 ? absl::OkStatus() : runtime->Initialize();
}

Runtime::Runtime(api::Node& node, Context context)
    : node_(node),
      options_(node.Get<api::Mesh>().options),
      context_(std::move(context)),
      updating_(node.env.scheduler),
      fibers_(node.env.scheduler) {}

absl::StatusOr<Runtime*> Runtime::Of(api::Node& node) {
  Runtime* const runtime = node.Find<Runtime>();
  if (runtime != nullptr && runtime->options_.enabled && runtime->options_.pki != nullptr) {
    return runtime;
  }
  return absl::FailedPreconditionError("Connect must be enabled in order to use this endpoint");
}

void Runtime::Start(fiber::Group&) {
  if (!options_.enabled || options_.pki == nullptr) return;
  const auto changed = [this](const auto&...) { StartIfUsed(); };
  following_.emplace(node_.blocking.watches().Follow(Root::kTable, changed, changed));
  StartIfUsed();
  KeepTokenIfUsed();
}

void Runtime::StartIfUsed() {
  if (running_ || node_.store.CountRows(Root::kTable) == 0) return;
  running_ = true;
  fibers_.Spawn("mesh-ca", [this] { Run(); });
}

absl::StatusOr<State> Runtime::Settings() const {
  if (node_.store.CountRows(State::kTable) == 0) return Bootstrap();
  KONSUL_ASSIGN_OR_RETURN(const Set ca, Load(*node_.store.Read()));
  return ca.state.provider.empty() ? Bootstrap() : ca.state;
}

// On every server and before the CA's first use: tokens and secret IDs expire even if unused.
void Runtime::KeepTokenIfUsed() {
  if (keeping_token_ || Settings().value_or(State()).provider != kVault) return;
  keeping_token_ = true;
  fibers_.Spawn("vault-token", [this] {
    const env::Env& env = node_.env;
    Instant warn_at = Instant::Past();
    while (env.Sleep(kTokenInterval).ok()) {
      const absl::Status status =
          Contain(env.logger, "Vault login", [this] { return RefreshToken(); });
      if (status.ok() || absl::IsCancelled(status)) continue;
      ++failures_;
      if (env.clock.Now() < warn_at) continue;
      warn_at = env.After(kWarnInterval);
      env.logger.Warn("ca", "cannot obtain or renew the Vault token; retrying",
                      {{"error", status.message()}});
    }
  });
}

absl::Status Runtime::RefreshToken() {
  KONSUL_ASSIGN_OR_RETURN(const State settings, Settings());
  KONSUL_ASSIGN_OR_RETURN(const std::shared_ptr<Provider> provider, ProviderOf(settings));
  return provider->Maintain();
}

void Runtime::Stop() {
  following_.reset();
  fibers_.Cancel();
  fibers_.Join();
}

void Runtime::Run() {
  const env::Env& env = node_.env;
  env::Random random = env.random.Fork("mesh-ca");
  Instant check_at = Instant::Past(), warn_at = Instant::Past();
  env::Backoff backoff(2 * kInterval, kRetryMax);
  Duration pause = kInterval;
  do {
    KeepTokenIfUsed();
    if (node_.cluster.Stats().role != raft::Role::kLeader) continue;
    if (node_.store.CountRows(Root::kTable) == 0) continue;  // an older snapshot was restored
    const bool check_root = env.clock.Now() >= check_at;
    const absl::Status status =
        Contain(env.logger, "mesh CA", [&] { return Maintain(check_root); });
    if (absl::IsCancelled(status)) return;
    pause = status.ok() ? kInterval : backoff.Next();
    if (status.ok()) {
      backoff.Reset();
      if (check_root) check_at = env.After(kRootCheck);
      continue;
    }
    ++failures_;
    if (env.clock.Now() < warn_at) continue;
    warn_at = env.After(kWarnInterval);
    env.logger.Warn("ca", "the mesh CA needs attention; retrying", {{"error", status.message()}});
  } while (env.Sleep(pause - Duration(random.Below(pause.count() / 4))).ok());
}

absl::Status Runtime::Maintain(bool check_root) {
  KONSUL_ASSIGN_OR_RETURN(Set ca, Load(*node_.store.Read()));
  KONSUL_ASSIGN_OR_RETURN(const std::shared_ptr<Provider> provider, ProviderOf(ca.state));
  KONSUL_RETURN_IF_ERROR(Update({.check_root = check_root}));
  KONSUL_ASSIGN_OR_RETURN(ca, Load(*node_.store.Read()));
  KONSUL_ASSIGN_OR_RETURN(const auto signer, options_.pki->Inspect(ca.state.signer.certificate));
  if (signer.not_after.ns - node_.env.clock.WallNow().ns >= provider->config.leaf_ttl.count()) {
    return absl::OkStatus();
  }
  return absl::FailedPreconditionError(absl::StrCat(
      "leaves are shorter than LeafCertTTL because the intermediate expires at ",
      record::FormatRfc3339(signer.not_after), "; check the root's expiry and the primary's TTLs"));
}

std::string Runtime::Primary() const {
  std::string name = context_.primary();
  return name == node_.options.datacenter ? "" : name;
}

State Runtime::Bootstrap() const {
  State state;
  state.provider = options_.ca_provider.empty() ? std::string(kBuiltIn) : options_.ca_provider;
  state.config = options_.ca_config.empty() ? kDefaultConfig : options_.ca_config;
  return state;
}

absl::StatusOr<Set> Runtime::Current() {
  KONSUL_RETURN_IF_ERROR(
      node_.consensus.ReadBarrier(server::Consistency::kDefault, node_.ReadDeadline()).status());
  return Load(*node_.store.Read());
}

std::shared_ptr<Provider> Runtime::Make(Config config) {
  if (config.provider == kVault) {
    return MakeVaultProvider(std::move(config), node_.env, options_, context_.fetch, vault_tokens_);
  }
  return MakeBuiltInProvider(std::move(config), *options_.pki);
}

absl::StatusOr<std::shared_ptr<Provider>> Runtime::ProviderOf(const State& state) {
  std::string settings = state.provider + state.config;
  if (provider_ == nullptr || settings != provider_settings_) {
    KONSUL_ASSIGN_OR_RETURN(Config config, ParseConfig(state.provider, state.config));
    provider_ = Make(std::move(config));
    provider_settings_ = std::move(settings);
    next_signature_ = Instant::Past();
    next_reserved_.clear();
  }
  return provider_;
}

absl::StatusOr<Grant> Runtime::Ask(const std::string& primary, const Report& report) {
  const std::string where = "the CA of the primary datacenter " + primary;
  if (node_.datacenters == nullptr) {
    return absl::UnavailableError(where + " is unreachable: this server has no WAN port");
  }
  const absl::StatusOr<http::Response> response = node_.datacenters->Ask(
      primary, http::Request::Make("POST", kFollowPath, record::Encode(report)), kGrantBytesMax,
      node_.env.After(kPrimaryTimeout));
  if (!response.ok()) return Annotate(response.status(), where + " is unreachable");
  if (response->status == 200) return record::Decode<Grant>(response->body);
  return absl::UnavailableError(absl::StrCat(
      where, " is not ready: ", response->status == 404 ? "upgrade its servers" : response->body));
}

absl::StatusOr<bool> Runtime::Commit(const Set& before, const Set& after) {
  KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, api::ExecuteAsServer(node_, after));
  if (outcome.success && before.state.signer != after.state.signer) {
    const bool rotated = before.active() != nullptr && before.active()->id != after.active()->id;
    node_.env.logger.Info("ca", rotated ? "rotated the root" : "installed a new intermediate",
                          {{"root", after.active()->id}, {"provider", after.state.provider}});
  }
  // So that this server's next read has it.
  KONSUL_RETURN_IF_ERROR(Current().status());
  return outcome.success;
}

// False if it has to start again from the stored state.
absl::StatusOr<bool> Runtime::TryUpdate(const Change& change) {
  KONSUL_ASSIGN_OR_RETURN(const Set before, Current());
  if (change.only_if_missing && !before.state.signer.key.empty()) return true;
  KONSUL_ASSIGN_OR_RETURN(const auto rows, state::ListRows<State>(*node_.store.Read()));
  const bool stored = !before.state.provider.empty();
  const auto previous = ProviderOf(stored ? before.state : Bootstrap());
  Set ca = before;
  if (stored && before.state.version == 0 && ca.active() != nullptr && previous.ok()) {
    KONSUL_RETURN_IF_ERROR(Editor(node_, ca, **previous, previous->get()).Adopt(rows.rows));
    KONSUL_RETURN_IF_ERROR(Commit(before, ca).status());
    return false;
  }
  if (change.settings != nullptr || !stored) {
    const State settings = change.settings != nullptr ? *change.settings : Bootstrap();
    ca.state.provider = settings.provider;
    ca.state.config = settings.config;
    ca.state.forced = settings.forced;
  }
  std::shared_ptr<Provider> provider;
  if (change.settings == nullptr) {
    KONSUL_ASSIGN_OR_RETURN(provider, previous);
  } else {
    KONSUL_ASSIGN_OR_RETURN(Config config, ParseConfig(ca.state.provider, ca.state.config));
    provider = Make(std::move(config));
  }
  Editor editor(node_, ca, *provider, stored && previous.ok() ? previous->get() : nullptr);
  const auto checked = [&](const absl::Status& status) {
    if (!status.ok()) editor.Discard();
    return status;
  };
  if (const std::string primary = Primary(); primary.empty()) {
    // A secondary's report does not wait for a renewal here, which may keep failing.
    if (change.report == nullptr || ca.state.root.key.empty() || ca.active() == nullptr) {
      KONSUL_RETURN_IF_ERROR(checked(editor.Lead(change.check_root)));
    }
    if (change.report != nullptr) {
      KONSUL_ASSIGN_OR_RETURN(*change.grant, editor.Serve(*change.report));
    }
  } else if (change.report == nullptr) {
    const auto ask = [&](const Report& each) -> absl::StatusOr<Grant> {
      KONSUL_ASSIGN_OR_RETURN(Grant grant, Ask(primary, each));
      KONSUL_RETURN_IF_ERROR(CheckAdoption(before, grant));
      return grant;
    };
    KONSUL_RETURN_IF_ERROR(checked(editor.Follow(ask)));
  } else {
    return absl::UnavailableError("this datacenter is no longer the primary");
  }
  return ca == before ? true : Commit(before, ca);
}

absl::Status Runtime::Update(const Change& change) {
  KONSUL_RETURN_IF_ERROR(api::RequireLevel(node_, Set::kLevel));
  KONSUL_RETURN_IF_ERROR(Annotate(updating_.Lock(node_.env.After(kLockTimeout)),
                                  "another update of the CA is in progress"));
  const fiber::MutexLock lock(updating_);
  if (change.only_if_missing && node_.env.clock.Now() < retry_at_) return failure_;
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    const absl::StatusOr<bool> done = TryUpdate(change);
    if (done.ok() && !*done) continue;
    if (change.only_if_missing && !done.ok() && !absl::IsCancelled(done.status())) {
      failure_ = AsServerError(done.status());
      retry_at_ = node_.env.After(kInitializeRetry);
    }
    if (done.ok()) retry_at_ = Instant::Past();
    return AsServerError(done.status());
  }
  return absl::UnavailableError("other servers are updating the CA; try again");
}

absl::Status Runtime::Initialize() {
  return Annotate(Update({.only_if_missing = true}), "the mesh CA is not initialized");
}

absl::Status Runtime::Configure(const State& settings) {
  KONSUL_RETURN_IF_ERROR(ParseConfig(settings.provider, settings.config).status());
  return Annotate(Update({.settings = &settings}), "error configuring provider");
}

absl::StatusOr<Grant> Runtime::Serve(const Report& report) {
  if (const std::string primary = Primary(); !primary.empty()) {
    return absl::FailedPreconditionError("its own primary datacenter is " + primary);
  }
  Grant grant;
  KONSUL_RETURN_IF_ERROR(Update({.report = &report, .grant = &grant}));
  return grant;
}

absl::StatusOr<Runtime::Leaf> Runtime::Sign(const api::Caller& caller, const std::string& request,
                                            const std::string& service,
                                            std::vector<std::string> dns_names) {
  // Not stale: a server that missed a rotation would extend the life of the old root unnoticed.
  KONSUL_ASSIGN_OR_RETURN(Set ca, Current());
  if (ca.state.signer.key.empty()) {
    KONSUL_RETURN_IF_ERROR(Initialize());
    KONSUL_ASSIGN_OR_RETURN(ca, Current());
  }
  if (ca.active() == nullptr) return absl::UnavailableError("the mesh CA is not initialized");
  KONSUL_ASSIGN_OR_RETURN(const std::shared_ptr<Provider> provider, ProviderOf(ca.state));
  // After the read barrier, so this sees any entry that the gateway has seen.
  KONSUL_RETURN_IF_ERROR(CheckNames(caller, service, dns_names));
  KONSUL_RETURN_IF_ERROR(CheckRate(caller.identity == nullptr ? service : caller.identity->accessor,
                                   provider->config.signatures_per_second));
  Leaf leaf{.issued = node_.env.clock.WallNow(), .root = *ca.active()};
  KONSUL_RETURN_IF_ERROR(node_.env.scheduler.YieldInBackground());
  KONSUL_ASSIGN_OR_RETURN(const auto signer, options_.pki->Inspect(ca.state.signer.certificate));
  if (signer.not_after <= leaf.issued) {
    return absl::UnavailableError(
        "the intermediate certificate has expired; the leader's log says why it was not renewed");
  }
  const std::string domain = leaf.root.cluster + ".consul";
  const std::string& datacenter = node_.options.datacenter;
  const WallTime end = {leaf.issued.ns + provider->config.leaf_ttl.count()};
  const env::Pki::Profile profile{.common_name = CommonNameOf(mesh::Name::FromKey(service).name),
                                  .uri = service.empty() ? MeshGatewayUri(domain, datacenter)
                                                         : ServiceUri(domain, datacenter, service),
                                  .dns_names = std::move(dns_names),
                                  .not_before = {leaf.issued.ns - kClockSkew.count()},
                                  .not_after = std::min(end, signer.not_after)};
  const absl::StatusOr<std::string> certificate = provider->Sign(ca.state.signer, request, profile);
  if (absl::IsInvalidArgument(certificate.status())) return certificate.status();
  KONSUL_RETURN_IF_ERROR(AsServerError(certificate.status()));
  KONSUL_ASSIGN_OR_RETURN(leaf.info, options_.pki->Inspect(*certificate));
  // Vault parses and rewrites the names.
  if (leaf.info.uris != std::vector{profile.uri}) {
    return absl::InvalidArgumentError("the CA provider cannot sign the ID " + profile.uri);
  }
  leaf.chain = *certificate + ca.state.signer.certificate;
  if (!mutation::On(Mutation::kLeafBeforeRoot)) {
    for (const Bridge& bridge : ca.state.bridges) leaf.chain += bridge.certificates;
  }
  ++signed_;
  if (signer.not_after < end) ++shortened_;
  return leaf;
}

void Runtime::AppendMetrics(std::vector<api::Reading>& readings) {
  if (!running_) return;
  const absl::StatusOr<Set> ca = Load(*node_.store.Read());
  if (!ca.ok() || ca->active() == nullptr) return;
  const auto expiry = [&](absl::string_view name, absl::string_view help, const std::string& pem) {
    const auto info = options_.pki->Inspect(pem);
    if (!info.ok()) return;
    const Duration left(info->not_after.ns - node_.env.clock.WallNow().ns);
    readings.push_back({name, help, {}, ToSeconds(left)});
  };
  expiry("konsul_mesh_ca_root_expiry_seconds", "Time until the active root expires.",
         ca->active()->certificate);
  expiry("konsul_mesh_ca_intermediate_expiry_seconds",
         "Time until this datacenter's intermediate expires.", ca->state.signer.certificate);
  readings.push_back(
      {"konsul_mesh_ca_roots", "Trusted roots.", {}, static_cast<double>(ca->roots.size())});
  const auto count = [&](absl::string_view name, absl::string_view help, uint64_t value) {
    readings.push_back({name, help, {}, static_cast<double>(value)});
  };
  count("konsul_mesh_ca_signed_total", "Leaves that this server signed.", signed_);
  count("konsul_mesh_ca_shortened_total", "Leaves cut short by their issuer's expiry.", shortened_);
  count("konsul_mesh_ca_rate_limited_total", "Signing requests above CSRMaxPerSecond.", limited_);
  count("konsul_mesh_ca_failures_total", "Failed CA maintenance runs and Vault token renewals.",
        failures_);
}

void AddRuntimes(api::Runtimes& runtimes) {
  const auto* options = runtimes.settings().Find<api::MeshOptions>();
  if (options == nullptr) return;
  runtimes.Add<api::Mesh>(*options);
  if (options->enabled && options->pki != nullptr) runtimes.Add<LocalLeaves>();
  if (runtimes.node().options.server) {
    runtimes.Add<Runtime>(runtimes.settings().Get<Runtime::Context>());
  }
}

}  // namespace konsul::ca
