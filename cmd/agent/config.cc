#include "cmd/agent/config.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "cmd/addresses/addresses.h"
#include "cmd/agent/auto_config.h"
#include "cmd/agent/config_file.h"
#include "cmd/agent/consul_keys.h"
#include "cmd/agent/definitions.h"
#include "cmd/agent/encryption.h"
#include "cmd/agent/mesh_settings.h"
#include "cmd/agent/secure.h"
#include "cmd/agent/security_settings.h"
#include "cmd/agent/settings.h"
#include "cmd/agent/telemetry_settings.h"
#include "cmd/agent/ui_settings.h"
#include "cmd/flags/nearest.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"

namespace konsul::agent {
namespace {

// What was given for one setting, and where, for messages.
struct Given {
  std::vector<std::string> values;
  std::string origin;
  bool from_environment = false;
};
// The key is the setting's place in Settings(). A later source overwrites an earlier one.
using AllGiven = std::map<size_t, Given>;

// As in Consul, an empty string stands for the default. Returns the origins of those, by key.
std::map<std::string, std::string> RemoveEmpty(AllGiven& given) {
  std::map<std::string, std::string> emptied;
  std::erase_if(given, [&](const auto& each) {
    const Setting& setting = Settings()[each.first];
    if (setting.flag.kind == flags::Kind::kList || !each.second.values.back().empty()) return false;
    emptied.emplace(setting.key, each.second.origin);
    return true;
  });
  return emptied;
}

// An unset variable in a script must not turn protection off unnoticed.
void ReportEmptySecurity(const std::map<std::string, std::string>& emptied, Config& config,
                         std::vector<std::string>& wrong) {
  for (const auto& [key, origin] : emptied) {
    if (key.starts_with("encryption.") && config.encryption == keys::Source()) {
      wrong.push_back(origin +
                      ": the value is empty; set it, or remove it to store data unencrypted");
    } else if (key == "join_token") {
      // Not an error: released versions accept it, and a script may start the first server so.
      config.warnings.push_back(origin + " is empty and joins no secure cluster");
    }
  }
}

// What all files together say.
struct Sources {
  AllGiven given;
  std::vector<Defined> defined;
  // Keys that mean nothing here, with their places, by what is missing without them.
  std::map<std::string, std::vector<std::string>> without_effect;
  std::vector<std::string> unknown;  // a sentence for each
  std::vector<std::string> warnings;
  std::string audit_sink;
};

// To a list that a file has begun, or in the place of what was there.
void Add(size_t setting, Given more, AllGiven& given) {
  Given& one = given[setting];
  const bool is_list = Settings()[setting].flag.kind == flags::Kind::kList;
  if (is_list && !one.from_environment) {
    more.values.insert(more.values.begin(), one.values.begin(), one.values.end());
  }
  one = std::move(more);
}

void FromEnvironment(const Environment& environment, AllGiven& given) {
  for (size_t i = 0; i < Settings().size(); ++i) {
    const Setting& setting = Settings()[i];
    std::string name = setting.EnvironmentName();
    if (name.empty()) continue;
    std::optional<std::string> value = environment(name);
    if (!value) continue;
    std::vector<std::string> values = {*value};
    if (setting.flag.kind == flags::Kind::kList) {
      values = absl::StrSplit(*value, ',', absl::SkipWhitespace());
    }
    given[i] = {std::move(values), absl::StrCat("environment variable ", name), true};
  }
}

// The place of the setting with this key; nothing: there is none.
std::optional<size_t> FindSetting(absl::string_view key) {
  for (size_t i = 0; i < Settings().size(); ++i) {
    if (!key.empty() && Settings()[i].key == key) return i;
  }
  return std::nullopt;
}

std::vector<std::string> KnownKeys() {
  std::vector<std::string> known = ConsulKeys();
  for (const Setting& setting : Settings()) {
    if (!setting.key.empty()) known.push_back(setting.key);
  }
  return known;
}

std::string Unknown(const std::string& key) {
  return absl::StrCat("unknown key \"", key, "\"", flags::DidYouMean(key, KnownKeys()));
}

// What one file says, or the flag -hcl. Later ones add to the lists of earlier ones, and replace
// everything else. `line_of`: where a key is; 0: there are no lines.
absl::Status Take(const std::string& source, FileItems items,
                  const std::function<size_t(const std::string& key)>& line_of, Sources& sources) {
  for (auto& [key, values] : items) {
    // Consul's audit.sink.NAME.path is audit.path here.
    if (const size_t dot = key.rfind('.');
        key.starts_with("audit.sink.") && dot > sizeof("audit.sink")) {
      if (!sources.audit_sink.empty() && sources.audit_sink != key.substr(0, dot))
        return absl::InvalidArgumentError(absl::StrCat(source, ": audit has one sink at most"));
      sources.audit_sink = key.substr(0, dot);
      key.replace(0, dot, "audit");
    }
    if (IsDefinition(key)) {
      for (size_t i = 0; i < values.size(); ++i) {
        const std::string place = values.size() > 1 ? absl::StrCat(key, "[", i, "]") : key;
        sources.defined.push_back({absl::StrCat(source, ": ", place), key, std::move(values[i])});
      }
      continue;
    }
    const std::optional<size_t> found = FindSetting(key);
    if (values.empty() && (!found || Settings()[*found].flag.kind != flags::Kind::kList)) {
      // As in Consul, an empty list in the place of a value or block says nothing.
      const auto is_below = [&](const std::string& each) { return each.starts_with(key + "."); };
      if (found || absl::c_any_of(KnownKeys(), is_below) || WithoutEffect(key + ".", {})) continue;
    }
    if (!found) {
      const size_t line = line_of(key);
      const std::string place = line == 0 ? source : absl::StrCat(source, ", line ", line);
      const std::optional<std::string> missing = WithoutEffect(key, values);
      if (!missing && key.starts_with("ui_config.")) {
        sources.warnings.push_back(UiWarning(absl::StrCat(place, ": ", Unknown(key))));
      } else if (!missing) {
        sources.unknown.push_back(absl::StrCat(place, ": ", Unknown(key)));
      } else if (!missing->empty()) {
        sources.without_effect[*missing].push_back(absl::StrCat(key, " (", place, ")"));
      }
      continue;
    }
    const Setting& setting = Settings()[*found];
    std::string origin = absl::StrCat(source, ": ", key);
    const bool is_list = setting.flag.kind == flags::Kind::kList;
    if (!is_list && values.size() != 1) {
      const std::string problem = absl::StrCat(origin, ": one value is expected, not a list");
      // Released versions ignore the statsd keys, and so start with any value.
      const bool is_statsd = key.starts_with("telemetry.") && !key.starts_with("telemetry.otlp.");
      if (!IsUiKey(key) && !IsMeshKey(key) && !is_statsd)
        return absl::InvalidArgumentError(problem);
      sources.warnings.push_back(UiWarning(problem));
      continue;
    }
    Add(*found, {std::move(values), std::move(origin)}, sources.given);
  }
  return absl::OkStatus();
}

absl::Status FromFiles(const flags::Parsed& flags, Sources& sources) {
  std::optional<FileFormat> format;
  if (flags.Has("config-format")) {
    format = flags.Get("config-format") == "json" ? FileFormat::kJson : FileFormat::kHcl;
  }
  std::vector<std::string> files;
  for (const char* flag : {"config-file", "config-dir"}) {
    if (!flags.Has(flag)) continue;
    for (const std::string& path : flags.values.at(flag)) {
      std::error_code ignored;
      if (flag == absl::string_view("config-file") &&
          !std::filesystem::is_directory(path, ignored)) {
        files.push_back(path);
        continue;
      }
      KONSUL_ASSIGN_OR_RETURN(std::vector<std::string> more,
                              ListConfigDir(path, format.has_value()));
      files.insert(files.end(), more.begin(), more.end());
    }
  }
  for (const std::string& file : files) {
    KONSUL_ASSIGN_OR_RETURN(FileItems items, ReadConfigFile(file, format));
    KONSUL_RETURN_IF_ERROR(Take(
        absl::StrCat("config file ", file), std::move(items),
        [&](const std::string& key) { return FindLine(file, key); }, sources));
  }
  if (flags.Has("hcl")) {
    for (const std::string& text : flags.values.at("hcl")) {
      absl::StatusOr<FileItems> items = ParseConfigText(FileFormat::kHcl, text);
      if (!items.ok()) return Annotate(items.status(), "-hcl");
      KONSUL_RETURN_IF_ERROR(
          Take("-hcl", *std::move(items), [](const std::string&) { return 0; }, sources));
    }
  }
  return absl::OkStatus();
}

void FromFlags(const flags::Parsed& flags, Sources& sources) {
  for (size_t i = 0; i < Settings().size(); ++i) {
    const std::string& name = Settings()[i].flag.name;
    if (flags.Has(name)) Add(i, {flags.values.at(name), absl::StrCat("-", name)}, sources.given);
  }
  for (const ConsulFlag& each : ConsulFlags()) {
    const auto given = flags.values.find(each.flag.name);
    if (given == flags.values.end()) continue;
    const auto missing = WithoutEffect(each.key, given->second);
    if (missing && !missing->empty()) {
      sources.without_effect[*missing].push_back(absl::StrCat("-", each.flag.name));
    }
  }
}

bool IsAny(absl::string_view address) { return address == "0.0.0.0" || address == "::"; }

// An agent that is no server.
absl::Status CheckAgent(const Config& config) {
  if (config.bootstrap_expect > 0) {
    return absl::InvalidArgumentError(
        "-bootstrap-expect is for servers: add -server, or remove it");
  }
  if (config.data_dir.empty()) {
    return absl::InvalidArgumentError("-data-dir=DIR is required, unless -dev is set");
  }
  return absl::OkStatus();
}

// Rules about more than one setting.
absl::Status Check(const Config& config) {
  for (const auto& [flag, address] : {std::pair("-advertise", config.advertise_addr),
                                      {"-advertise-wan", config.advertise_addr_wan}}) {
    if (!IsAny(address)) continue;
    return absl::InvalidArgumentError(absl::StrCat(flag, ": other nodes cannot connect to ",
                                                   address,
                                                   "; set a specific address of this machine"));
  }
  if (!config.server) return CheckAgent(config);
  if (config.data_dir.empty() && !config.dev) {
    return absl::InvalidArgumentError(
        "a server needs a directory for its data: -data-dir=DIR (it is made when missing)");
  }
  for (const env::Endpoint& http : config.HttpAddresses()) {
    if (http.port != config.server_port) continue;
    if (http.host != config.bind_addr && !IsAny(http.host) && !IsAny(config.bind_addr)) continue;
    return absl::InvalidArgumentError(
        absl::StrCat("HTTP and RPC cannot share ", config.ServerAddress().ToString()));
  }
  return absl::OkStatus();
}

// Fills in what follows from the rest.
absl::Status Complete(bool has_bind, bool has_datacenter, Config& config) {
  KONSUL_RETURN_IF_ERROR(ReadSecure(config, has_datacenter));
  KONSUL_RETURN_IF_ERROR(ReadAutoConfig(config));
  if (config.dev) {
    config.server = true;
    if (config.bootstrap_expect == 0) config.bootstrap_expect = 1;
  }
  if (config.bootstrap && config.bootstrap_expect == 0) config.bootstrap_expect = 1;
  bool is_alone = config.advertise_addr.empty() && config.retry_join_clouds.empty();
  for (env::Endpoint& endpoint : config.retry_join) {
    // The servers may have another ports.server. Their gossip port accepts RPC too.
    if (endpoint.port == 0 && !config.server && config.serf_lan_port >= 0) {
      const int32_t gossip = config.serf_lan_port > 0 ? config.serf_lan_port : 8301;
      config.retry_join_gossip.push_back({endpoint.host, static_cast<uint16_t>(gossip)});
    }
    if (endpoint.port == 0) endpoint.port = config.server_port;
    const std::string& host = endpoint.host;
    is_alone = is_alone && (absl::StartsWith(host, "127.") || host == "::1" || host == "localhost");
  }
  for (const env::Endpoint& endpoint : config.retry_join_wan) {
    const std::string& host = endpoint.host;
    is_alone = is_alone && (absl::StartsWith(host, "127.") || host == "::1" || host == "localhost");
  }
  // Whoever has to do with other machines has to be reached by them.
  if (!has_bind && !is_alone) config.bind_addr = "0.0.0.0";
  KONSUL_RETURN_IF_ERROR(CheckSecurity(config));
  CompleteMesh(config);
  KONSUL_RETURN_IF_ERROR(Check(config));
  KONSUL_RETURN_IF_ERROR(CheckEncryption(config));
  KONSUL_RETURN_IF_ERROR(CheckDefinitions(config));
  if (config.server && config.bootstrap_expect == 0 && config.retry_join.empty() &&
      config.retry_join_clouds.empty()) {
    config.warnings.emplace_back(
        "without -bootstrap-expect or -retry-join, a new server waits for `konsulctl join`; use "
        "-bootstrap-expect=1 for a single server");
  }
  if (config.disabled_features.contains("remediation") && !config.restart_commands.empty())
    return absl::InvalidArgumentError(
        "restart_commands needs remediation, which disable_features names: remove one of them");
  if (IsAny(config.bind_addr) && config.advertise_addr.empty()) {
    KONSUL_ASSIGN_OR_RETURN(config.advertise_addr,
                            AddressForOthers(config.bind_addr == "::", MachineAddresses()));
  }
  return absl::OkStatus();
}

}  // namespace

std::vector<std::string> AgentVariables() {
  std::vector<std::string> names;
  for (const Setting& setting : Settings()) {
    if (!setting.key.empty()) names.push_back(setting.EnvironmentName());
  }
  return names;
}

std::vector<flags::Flag> AgentFlags() {
  std::vector<flags::Flag> flags;
  for (const Setting& setting : Settings()) {
    if (!setting.flag.name.empty()) flags.push_back(setting.flag);
  }
  for (const ConsulFlag& each : ConsulFlags()) flags.push_back(each.flag);
  return flags;
}

absl::StatusOr<Config> LoadConfig(const flags::Parsed& flags, const Environment& environment,
                                  absl::string_view machine_name, absl::Status* incomplete) {
  if (!flags.positional.empty()) {
    return absl::InvalidArgumentError(
        absl::StrCat("unexpected argument \"", flags.positional.front(), "\""));
  }
  Sources sources;
  FromEnvironment(environment, sources.given);
  KONSUL_RETURN_IF_ERROR(FromFiles(flags, sources));
  FromFlags(flags, sources);

  Config config;
  config.node_name = std::string(machine_name);
  config.warnings = std::move(sources.warnings);
  for (const auto& [missing, keys] : sources.without_effect) {
    config.warnings.push_back(absl::StrCat(
        absl::StrJoin(keys, ", "), keys.size() > 1 ? " have" : " has", " no effect: ", missing));
  }
  // All that is wrong is said at once.
  std::vector<std::string> wrong = std::move(sources.unknown);
  const std::map<std::string, std::string> emptied = RemoveEmpty(sources.given);
  for (const auto& [i, one] : sources.given) {
    if (!Settings()[i].apply) continue;
    // DNS stays at a client_addr that was given, and cannot move to a unix socket.
    if (Settings()[i].key == "addresses.http" &&
        (sources.given.contains(*FindSetting("client_addr")) ||
         one.values.back().starts_with("unix:"))) {
      config.dns_addrs = config.client_addrs;
    }
    if (Settings()[i].key == "addresses.http") {
      config.https_addrs = config.shared_addrs = config.client_addrs;
    }
    const absl::Status applied = Settings()[i].apply(one.values, config);
    if (applied.ok()) continue;
    std::string problem = absl::StrCat(one.origin, ": ", applied.message());
    if (IsUiKey(Settings()[i].key) || IsMeshKey(Settings()[i].key)) {
      config.warnings.push_back(UiWarning(problem));
    } else {
      wrong.push_back(std::move(problem));
    }
  }
  for (const Defined& one : sources.defined) {
    const absl::Status added = Define(one, config);
    if (added.ok()) continue;
    wrong.push_back(
        absl::StrCat(one.origin, ": ", absl::StripPrefix(added.message(), record::kDecodeFailed)));
  }
  ReportEmptySecurity(emptied, config, wrong);
  if (const absl::Status read = ReadTelemetry(environment, machine_name, config); !read.ok())
    wrong.emplace_back(read.message());
  if (!wrong.empty()) return absl::InvalidArgumentError(absl::StrJoin(wrong, "\n"));

  if (const auto intro = environment("CONSUL_INTRO_TOKEN"); intro && !intro->empty())
    config.security["auto_config.intro_token"] = *intro;
  const bool has_bind = sources.given.contains(*FindSetting("bind_addr"));
  const absl::Status complete =
      Complete(has_bind, sources.given.contains(*FindSetting("datacenter")), config);
  if (incomplete == nullptr || !config.data_dir.empty()) {
    KONSUL_RETURN_IF_ERROR(complete);
  } else {
    *incomplete = complete;
  }
  return config;
}

}  // namespace konsul::agent
