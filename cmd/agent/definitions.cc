#include "cmd/agent/definitions.h"

#include <filesystem>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/agent/agent.h"
#include "core/agent/proxy.h"
#include "core/agent/watch/plan.h"
#include "core/api/namespaces.h"
#include "core/base/status.h"

namespace konsul::agent {
namespace {

absl::Status Permit(CheckDefinition& check, const Config& config) {
  check.configured = true;
  if (check.Kind() != CheckKind::kScript || config.enable_local_script_checks ||
      config.enable_script_checks) {
    return absl::OkStatus();
  }
  return absl::InvalidArgumentError(
      "scripts are disabled: \"enable_local_script_checks\": true lets those of configuration "
      "files run");
}

// Those of the namespace that a definition, or a check in it, names.
Definitions* DefinitionsFor(const Defined& one, Config& config) {
  Definitions& all = config.definitions;
  const auto named = api::NamespaceOf({.needs = api::kAnyone}, {.body = one.json});
  // Earlier versions accepted any text.
  if (!named.ok()) {
    config.warnings.push_back(
        absl::StrCat(one.origin, ": `namespace` has no effect: ", named.status().message()));
  }
  const std::string name = named.value_or("");
  if (name.empty() || name == api::kDefaultNamespace) return &all;
  for (Definitions& each : all.namespaces) {
    if (each.name_space == name) return &each;
  }
  return &all.namespaces.emplace_back(Definitions{.name_space = name});
}

}  // namespace

absl::Status Define(const Defined& one, Config& config) {
  if (one.key == "watches") {
    config.watches.push_back(one.json);
    if (config.watches.size() == watch::Plan::kMost + 1) {
      return absl::InvalidArgumentError(absl::StrCat("more than ", watch::Plan::kMost, " watches"));
    }
    return watch::Plan::Read(one.json).status();
  }
  if (absl::StartsWith(one.key, "check")) {
    KONSUL_ASSIGN_OR_RETURN(CheckDefinition check, ReadCheck(one.json, true));
    // The checks of the node are in the default namespace.
    Definitions* const all =
        check.service_id.empty() ? &config.definitions : DefinitionsFor(one, config);
    return Permit(all->checks.emplace_back(std::move(check)), config);
  }
  std::vector<std::string> warnings;
  KONSUL_ASSIGN_OR_RETURN(Registration service,
                          ReadService(one.json, config.node_name, true, &warnings));
  Definitions* const all = DefinitionsFor(one, config);
  service.configured = true;

  for (const std::string& each : warnings)
    config.warnings.push_back(absl::StrCat(one.origin, ": ", each));
  for (CheckDefinition& check : service.checks) KONSUL_RETURN_IF_ERROR(Permit(check, config));
  const auto same_id = [&](const Registration& other) {
    return absl::EqualsIgnoreCase(other.service.id, service.service.id);
  };
  if (std::erase_if(all->services, same_id) > 0) {
    config.warnings.push_back(absl::StrCat(one.origin, ": replaces another service with the id \"",
                                           service.service.id,
                                           "\"; give each its own to keep both"));
  }
  all->services.push_back(std::move(service));
  return absl::OkStatus();
}

absl::Status CheckDefinitions(const Config& config) {
  const absl::Status status = ValidateDefinitions(config.node_name, config.definitions);
  // A client may have registered the service that a check names.
  std::error_code ignored;
  const bool has_state = config.dev || std::filesystem::exists(config.data_dir + "/agent", ignored);
  if (status.ok() || (absl::IsNotFound(status) && has_state)) return absl::OkStatus();
  return absl::InvalidArgumentError(status.message());
}

}  // namespace konsul::agent
