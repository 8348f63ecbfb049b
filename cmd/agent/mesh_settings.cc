#include "cmd/agent/mesh_settings.h"

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "cmd/addresses/addresses.h"
#include "cmd/agent/access.h"
#include "cmd/agent/config.h"
#include "cmd/agent/security_settings.h"
#include "cmd/agent/settings.h"
#include "cmd/flags/flags.h"
#include "core/api/mesh.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"

namespace konsul::agent {
namespace {

namespace json = boost::json;
using api::MeshOptions;
using api::PortRange;

constexpr int32_t kDevGrpcPort = 8502;

// Joined, because an environment variable was split at its commas.
absl::StatusOr<json::value> ParseObjects(const Values& values) {
  auto list = record::ParseJson(absl::StrCat("[", absl::StrJoin(values, ","), "]"));
  const auto is_object = [](const json::value& each) { return each.is_object(); };
  if (list.ok() && absl::c_all_of(list->as_array(), is_object)) return list;
  return absl::InvalidArgumentError("a block or a list of blocks is expected");
}

// "leaf_cert_ttl" is "LeafCertTTL" in the API.
std::string ApiName(absl::string_view key) {
  constexpr absl::string_view kAcronyms[] = {"arn", "ca", "csr", "id", "pki", "tls", "ttl"};
  std::string name;
  for (const absl::string_view word : absl::StrSplit(key, '_', absl::SkipEmpty())) {
    const size_t upper = absl::c_linear_search(kAcronyms, word) ? word.size() : 1;
    absl::StrAppend(&name, absl::AsciiStrToUpper(word.substr(0, upper)), word.substr(upper));
  }
  return name;
}

absl::Status ApplyCaConfig(const Values& values, Config& config) {
  KONSUL_ASSIGN_OR_RETURN(const json::value blocks, ParseObjects(values));
  json::object merged;
  for (const json::value& block : blocks.as_array()) {
    for (const auto& [key, value] : block.as_object()) merged[ApiName(std::string(key))] = value;
  }
  config.mesh.ca_config = merged.empty() ? "" : json::serialize(merged);
  return absl::OkStatus();
}

absl::Status ApplyEntries(const Values& values, Config& config) {
  KONSUL_ASSIGN_OR_RETURN(const json::value entries, ParseObjects(values));
  for (const json::value& each : entries.as_array()) {
    config.mesh.entries.push_back(json::serialize(each));
  }
  return absl::OkStatus();
}

Access Enabled() {
  return {[](const Values& values, Config& config) {
            const std::optional<bool> enabled = flags::ParseBool(values.back());
            config.mesh.enabled = enabled.value_or(true);
            return enabled ? absl::OkStatus() : Wrong(values.back(), "true or false");
          },
          [](const Config& config) { return std::string(config.mesh.enabled ? "true" : "false"); }};
}

// Any text if there are no `choices`.
Access Choice(std::string MeshOptions::* member, const Values& choices) {
  return {[=](const Values& values, Config& config) {
            if (!choices.empty() && !absl::c_linear_search(choices, values.back())) {
              return Wrong(values.back(), absl::StrJoin(choices, " or "));
            }
            config.mesh.*member = values.back();
            return absl::OkStatus();
          },
          [=](const Config& config) { return config.mesh.*member; }};
}

Access Bound(PortRange MeshOptions::* range, uint16_t PortRange::* bound) {
  return {[=](const Values& values, Config& config) {
            int32_t port = 0;
            if (!absl::SimpleAtoi(values.back(), &port) || port > UINT16_MAX) {
              return Wrong(values.back(), "a port, or 0 for none");
            }
            config.mesh.*range.*bound = static_cast<uint16_t>(port < 0 ? 0 : port);
            return absl::OkStatus();
          },
          [=](const Config& config) { return absl::StrCat(config.mesh.*range.*bound); }};
}

// An invalid address closes the port: client_addr might expose it to more networks.
Access Hosts(std::optional<Values> Config::* member) {
  return {[=](const Values& values, Config& config) {
            const auto hosts = FindAddresses(values.back(), MachineAddresses());
            config.*member = hosts.value_or(Values());
            return hosts.ok() ? hosts.status() : Annotate(hosts.status(), "the port stays closed");
          },
          [=](const Config& config) {
            return absl::StrJoin((config.*member).value_or(Values()), " ");
          }};
}

void CheckRange(absl::string_view name, PortRange& range, Config& config) {
  if (range.min > 0 && range.min <= range.max) return;
  if (range.min > 0 && range.max > 0) {
    config.warnings.push_back(absl::StrCat("ports.", name, "_min_port is above ports.", name,
                                           "_max_port, so none of these ports is assigned"));
  }
  range = {};
}

}  // namespace

std::vector<Setting> MeshSettings() {
  using flags::Kind;
  std::vector<Setting> all;
  const auto add = [&](const char* key, Access access, flags::Flag flag = {}) {
    all.push_back({std::move(flag), key, std::move(access.apply), std::move(access.show)});
  };
  add("connect.enabled", Enabled());
  add("connect.ca_provider", Choice(&MeshOptions::ca_provider, {}));
  add("connect.ca_config",
      {ApplyCaConfig,
       [](const Config& c) { return std::string(c.mesh.ca_config.empty() ? "" : "(hidden)"); }},
      {"", Kind::kList});
  add("config_entries.bootstrap",
      {ApplyEntries,
       [](const Config& c) { return absl::StrCat(c.mesh.entries.size(), " entries"); }},
      {"", Kind::kList});
  add("default_intention_policy",
      Choice(&MeshOptions::default_intention_policy, {"allow", "deny"}));
  add("ports.grpc", Port(&Config::grpc_port),
      {"grpc-port", Kind::kString, "PORT",
       "Plaintext gRPC port for Envoy (xDS); -1 disables. Default: none, or 8502 with -dev."});
  add("ports.grpc_tls", Port(&Config::grpc_tls_port),
      {"grpc-tls-port", Kind::kString, "PORT",
       "gRPC port with TLS for Envoy (xDS); needs a certificate. Default: none."});
  add("addresses.grpc", Hosts(&Config::grpc_addrs));
  add("addresses.grpc_tls", Hosts(&Config::grpc_tls_addrs));
  add("ports.sidecar_min_port", Bound(&MeshOptions::sidecar_ports, &PortRange::min));
  add("ports.sidecar_max_port", Bound(&MeshOptions::sidecar_ports, &PortRange::max));
  add("ports.expose_min_port", Bound(&MeshOptions::expose_ports, &PortRange::min));
  add("ports.expose_max_port", Bound(&MeshOptions::expose_ports, &PortRange::max));
  return all;
}

bool IsMeshKey(absl::string_view key) {
  constexpr absl::string_view kPrefixes[] = {"connect.",       "config_entries.", "ports.grpc",
                                             "addresses.grpc", "ports.sidecar_",  "ports.expose_",
                                             "tls.grpc."};
  return absl::c_any_of(kPrefixes,
                        [&](absl::string_view each) { return absl::StartsWith(key, each); });
}

void CompleteMesh(Config& config) {
  MeshOptions& mesh = config.mesh;
  CheckRange("sidecar", mesh.sidecar_ports, config);
  CheckRange("expose", mesh.expose_ports, config);
  if (!mesh.enabled) {
    mesh.expose_ports = {};
    return;
  }
  // addresses.http has replaced client_addrs, but applies to HTTP only.
  const Values& clients = config.shared_addrs.empty() ? config.client_addrs : config.shared_addrs;
  const auto addresses = [&](const std::optional<Values>& given, int32_t port, bool is_plaintext) {
    Values hosts = given.value_or(clients);
    // The socket file of client_addr belongs to HTTP.
    if (!given) std::erase_if(hosts, [](const std::string& host) { return host.starts_with('/'); });
    return config.ListenAddresses(hosts, port, is_plaintext);
  };
  mesh.grpc_port_chosen = config.grpc_port != 0;
  const bool has_default = config.dev && config.grpc_tls_port != kDevGrpcPort;
  mesh.grpc =
      addresses(config.grpc_addrs,
                config.grpc_port == 0 && has_default ? kDevGrpcPort : config.grpc_port, true);
  mesh.grpc_tls = addresses(config.grpc_tls_addrs, config.grpc_tls_port, false);
  const tls::NodeSettings tls = TlsSettingsOf(config);
  if (!mesh.grpc_tls.empty() && tls.grpc.cert_file.empty() && !tls.auto_encrypt) {
    mesh.grpc_tls.clear();
    config.warnings.emplace_back("ports.grpc_tls stays closed: set cert_file and key_file");
  }
}

}  // namespace konsul::agent
