// The settings of TLS, ACLs and the audit log, under Consul's current and older keys. Their values
// are kept as text in Config::security, and the functions here derive options from them.
#ifndef KONSUL_CMD_AGENT_SECURITY_SETTINGS_H_
#define KONSUL_CMD_AGENT_SECURITY_SETTINGS_H_

#include <optional>
#include <string>
#include <vector>

#include "cmd/agent/audit_log.h"
#include "cmd/agent/settings.h"
#include "core/acl/enrollment.h"
#include "core/api/acl_options.h"
#include "core/api/caller.h"
#include "net/tls/client.h"
#include "net/tls/node.h"

namespace konsul::agent {

std::vector<Setting> SecuritySettings();

// InvalidArgument for a combination that cannot be honoured. Adds warnings. Reads no files.
absl::Status CheckSecurity(Config& config);

// Empty when it is not set.
std::string SecurityValue(const Config& config, const std::string& key);

api::AclOptions AclOptionsOf(const Config& config);
api::AgentTokens AgentTokensOf(const Config& config);
tls::NodeSettings TlsSettingsOf(const Config& config);
tls::Client::Files CheckFilesOf(const Config& config);  // for health checks
std::optional<acl::Enrollment> EnrollmentOf(const Config& config);
std::optional<AuditOptions> AuditOptionsOf(const Config& config);

}  // namespace konsul::agent

#endif  // KONSUL_CMD_AGENT_SECURITY_SETTINGS_H_
