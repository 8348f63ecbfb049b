#include "cmd/konsul/security.h"

#include <filesystem>

#include "cmd/agent/auto_config.h"
#include "cmd/agent/policy_dir.h"
#include "cmd/agent/secure.h"
#include "cmd/agent/security_settings.h"
#include "cmd/node/auto_config.h"
#include "core/base/status.h"
#include "core/peering/options.h"

namespace konsul::agent {
namespace {

absl::StatusOr<tls::Loaded> Load(const Config& config, WallTime now) {
  const std::string policies = SecurityValue(config, "acl.policy_dir");
  if (config.server && !policies.empty()) KONSUL_RETURN_IF_ERROR(CheckPolicyDir(policies));
  return tls::Loaded::From(TlsSettingsOf(config), now);
}

}  // namespace

absl::Status CheckSecurityFiles(const Config& config, WallTime now) {
  // The role may come from a flag that `validate` does not see.
  const std::string policies = SecurityValue(config, "acl.policy_dir");
  std::error_code error;
  if (std::filesystem::exists(policies, error)) KONSUL_RETURN_IF_ERROR(CheckPolicyDir(policies));
  // -secure creates its files at the start.
  if (!config.secure) KONSUL_RETURN_IF_ERROR(Load(config, now).status());
  return tls::Client::CheckFile(config.ca_file);
}

void AddSecurityOptions(const Config& config, node::Options& options) {
  options.acl = AclOptionsOf(config);
  options.tokens = AgentTokensOf(config);
  options.https = config.HttpsAddresses();
  options.enrollment = EnrollmentOf(config);
  options.settings.Set(peering::Options{SecurityValue(config, "peering.enabled") != "false",
                                        TlsSettingsOf(config).rpc.verify_incoming});
  options.signs_agents = SecurityValue(config, "auto_encrypt.allow_tls") == "true";
}

absl::StatusOr<std::unique_ptr<Security>> Security::Open(const env::Env& env, const Config& config,
                                                         const tls::RunAside& run_aside) {
  std::unique_ptr<Security> security(new Security(env, run_aside));
  KONSUL_ASSIGN_OR_RETURN(tls::Loaded loaded, Load(config, env.clock.WallNow()));
  auto client = tls::Client::Make(env.clock, env.scheduler, run_aside, CheckFilesOf(config));
  if (!client.ok()) return Annotate(client.status(), "-ca-file");
  security->client_ = *std::move(client);
  security->config_ = config;
  if (config.secure) {
    KONSUL_ASSIGN_OR_RETURN(security->secure_, SecureSettingsOf(config));
    security->secure_.install = std::bind_front(&Security::Install, security.get());
    security->token_ = security->secure_.seed();
  }
  KONSUL_RETURN_IF_ERROR(security->Use(std::move(loaded), security->token_));
  if (const std::optional<AuditOptions> audit = AuditOptionsOf(config)) {
    KONSUL_ASSIGN_OR_RETURN(security->audit_, AuditLog::Open(env.clock, *audit));
  }
  if (config.secure && config.server) {
    const std::string directory = SecureDir(config);
    env.logger.Info("agent", "TLS, gossip encryption and default-deny ACLs are on",
                    {{"management_token_file", directory + "/management.token"},
                     {"server_join_token_file", directory + "/server-join.token"},
                     {"agent_join_token_file", directory + "/agent-join.token"},
                     {"ca_file", directory + "/ca.pem"}});
  }
  return security;
}

void Security::Attach(const Config& config, node::Options& options) {
  options.tls = client_.get();
  options.node_tls = &node_;
  if (config.secure) options.settings.Set(secure_);
  options.settings.Set(node::AutoConfig{SecurityValue(config, "auto_config.enabled") == "true",
                                        SecurityValue(config, "auto_config.intro_token"),
                                        SecurityValue(config, "auto_config.intro_token_file"),
                                        SecurityValue(config, kAuthorizerKey)});
  options.mesh.restricts_gateways = SecurityValue(config, "acl.restrict_mesh_gateways") == "true";
  options.mesh.pki = &pki_;
  options.mesh.tls = options.tls;
  options.mesh.names = options.names;
  if (!node_.serves_grpc()) options.mesh.grpc_tls.clear();
  if (audit_ != nullptr)
    options.audit = [this](std::string entry) { audit_->Write(std::move(entry)); };
  options.security_load = [this] {
    return api::SecurityLoad{node_.expiry(), node_.failed_handshakes(),
                             audit_ == nullptr ? 0 : audit_->lost()};
  };
  const std::string policies = SecurityValue(config, "acl.policy_dir");
  if (policies.empty()) return;
  options.policy_files = [this, policies] {
    absl::StatusOr<std::vector<acl::PolicyFile>> files;
    run_aside_([&] { files = ReadPolicyDir(policies); });
    return files;
  };
}

absl::Status Security::Use(absl::StatusOr<tls::Loaded> loaded, const secure::JoinToken& token) {
  KONSUL_RETURN_IF_ERROR(loaded.status());
  for (const std::string& root : token.peer_roots) loaded->rpc.authorities += root;
  KONSUL_RETURN_IF_ERROR(node_.Use(*loaded));
  settings_ = loaded->settings;
  token_ = token;
  return absl::OkStatus();
}

absl::Status Security::Install(const secure::JoinToken& token) {
  KONSUL_RETURN_IF_ERROR(loading_.Lock());
  const fiber::MutexLock lock(loading_);
  if (token == token_) return absl::OkStatus();
  absl::StatusOr<tls::Loaded> loaded;
  run_aside_([&, now = clock_.WallNow()] {
    const absl::Status written = WriteSecureFiles(config_, token, now);
    loaded = written.ok() ? tls::Loaded::From(settings_, now) : written;
  });
  return Use(std::move(loaded), token);
}

absl::Status Security::Reload(Config next) {
  KONSUL_RETURN_IF_ERROR(loading_.Lock());
  const fiber::MutexLock lock(loading_);
  next.https_port = config_.https_port;
  absl::StatusOr<tls::Loaded> loaded;
  run_aside_([&, now = clock_.WallNow()] { loaded = Load(next, now); });
  KONSUL_RETURN_IF_ERROR(loaded.status());
  KONSUL_RETURN_IF_ERROR(Annotate(client_->Reload(CheckFilesOf(next)), "-ca-file"));
  return Use(std::move(loaded), token_);
}

}  // namespace konsul::agent
