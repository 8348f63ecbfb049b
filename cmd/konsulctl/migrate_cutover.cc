// `migrate start` and `migrate cutover`.
#include <boost/json.hpp>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "cmd/client/address.h"
#include "cmd/konsulctl/bridge/cutover.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/migrate.h"
#include "cmd/konsulctl/until_signal.h"
#include "core/base/escape.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using bridge::Origin;
using bridge::Side;
using record::JsonView;

absl::StatusOr<std::vector<std::string>> ServersOf(Side& consul, const flags::Parsed& parsed) {
  std::vector<std::string> servers;
  if (parsed.Has("servers")) {
    for (const absl::string_view each : absl::StrSplit(parsed.Get("servers"), ',')) {
      KONSUL_ASSIGN_OR_RETURN(const client::HttpAddress address, client::ResolveAgentAddress(each));
      servers.push_back(address.endpoint.ToString());
    }
    return servers;
  }
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value peers, consul.Get("/v1/status/peers"));
  for (const std::string& peer : JsonView(peers).Texts()) {
    KONSUL_ASSIGN_OR_RETURN(env::Endpoint address, env::Endpoint::Parse(peer));
    address.port = consul.api().server().port;
    servers.push_back(address.ToString());
  }
  return servers;
}

// Konsul's servers verify Consul's as this command does.
absl::StatusOr<boost::json::object> UpstreamOf(Side& consul, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> servers, ServersOf(consul, parsed));
  boost::json::object upstream = {{"Servers", boost::json::value_from(servers)}};
  if (uint64_t most = 0;
      absl::SimpleAtoi(parsed.Get("max-connections"), &most) && most >= 8 && most <= 4096) {
    upstream["MaxConnections"] = most;
  } else if (parsed.Has("max-connections")) {
    return absl::InvalidArgumentError("-max-connections must be a number from 8 to 4096");
  }
  if (consul.api().options().tls_network == nullptr) return upstream;
  const client::TlsSettings& tls = consul.api().options().tls;
  if (!tls.verify || !tls.ca_path.empty())
    return absl::InvalidArgumentError("Konsul's servers must verify Consul's: use -from-ca-file");
  upstream["HTTPS"] = true;
  upstream["UseAgentCertificate"] = !tls.cert_file.empty();
  KONSUL_ASSIGN_OR_RETURN(const auto from, client::ResolveAgentAddress(parsed.Get("from")));
  const bool is_named = from.host != from.endpoint.host && tls.cert_file.empty();
  upstream["ServerName"] = tls.server_name.empty() && is_named ? from.host : tls.server_name;
  if (tls.cert_file.empty() && !tls.ca_file.empty()) {
    KONSUL_ASSIGN_OR_RETURN(upstream["CA"], ReadFile(tls.ca_file));
  }
  return upstream;
}

absl::StatusOr<Outcome> RunStart(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const Clusters clusters, OpenClusters(api, parsed));
  Side consul(Origin::kConsul, *clusters.consul), konsul(Origin::kKonsul, *clusters.konsul);
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object upstream, UpstreamOf(consul, parsed));
  KONSUL_RETURN_IF_ERROR(bridge::StartMigration(consul, konsul, upstream));
  Outcome outcome =
      Outcome::Ok(absl::StrCat("Consul owns the keys, sessions and locks, at ",
                               absl::StrJoin(JsonView(upstream, "Servers").Texts(), ", "),
                               ".\nNext step: Start `konsulctl migrate bridge`.\n"));
  const auto keys = bridge::ReadKeys(consul);
  const absl::Status names = keys.ok() ? bridge::CheckKeyNames(consul, *keys) : keys.status();
  if (!names.ok()) outcome.AddNote(absl::StrCat("Warning: ", names.message()));
  return outcome;
}

absl::StatusOr<Outcome> RunCutOver(Api& api, client::Host& host, const flags::Parsed& parsed) {
  const auto observe = flags::ParseDuration(parsed.Get("observe", "60s"));
  const auto hold = flags::ParseDuration(parsed.Get("max-hold", "5s"));
  if (!observe || *observe < 1s || *observe > 1h || !hold || *hold < 100ms || *hold > 1min)
    return absl::InvalidArgumentError("-observe must be 1s to 1h, and -max-hold 100ms to 60s");
  KONSUL_ASSIGN_OR_RETURN(const Clusters clusters, OpenClusters(api, parsed));
  Side consul(Origin::kConsul, *clusters.consul), konsul(Origin::kKonsul, *clusters.konsul);
  const auto say = [&](const std::string& line) { host.Print(EscapeControls(line) + "\n"); };
  bridge::CutOver cutover(consul, konsul, {*observe, *hold, say});
  int signal = 0;
  absl::Status status = RunUntilSignal(api.env(), host, [&] { return cutover.Run(); }, &signal);
  constexpr char kNext[] = "Next step: Stop the bridges, and run `konsulctl migrate finish`.\n";
  if (status.ok() && signal == 0) {
    return Outcome::Ok(
        absl::StrFormat("Writes were held for %.2f s.\n%s", ToSeconds(cutover.held()), kNext));
  }
  if (status.ok()) status = absl::AbortedError("The cut-over was interrupted");
  const absl::StatusOr<bool> is_done = cutover.Conclude();
  if (is_done.value_or(false)) return Outcome::Ok(absl::StrCat("Konsul owns the keys.\n", kNext));
  return Outcome::Failed(absl::StrCat(
      "Error! ", absl::StripPrefix(status.message(), "Error! "), "\n",
      is_done.ok()
          ? "There was no cut-over."
          : "The cut-over completes or reverts by itself; see `konsulctl migrate status`."));
}

}  // namespace

Command MigrateStart() {
  using flags::Kind;
  return {
      "migrate start",
      "",
      "Begin a gradual migration: let Consul own the keys, sessions and locks.\n\n"
      "From then on, Konsul's servers forward those requests to Consul's, with the caller's\n"
      "token. With -from-client-cert, they present their own certificates. Run it again to\n"
      "change the addresses. With ACLs, both tokens need the policy global-management.",
      WithFromFlags(
          {{"servers", Kind::kString, "ADDR,...",
            "API addresses of Consul's servers. Default: its Raft peers, at the port of -from."},
           {"max-connections", Kind::kString, "N",
            "Connections from each server to each of Consul's. Keep it below Consul's "
            "http_max_conns_per_client. Default: 160."}}),
      0,
      0,
      RunStart};
}

Command MigrateCutOver() {
  using flags::Kind;
  return {
      "migrate cutover",
      "",
      "Make Konsul the owner of the keys, sessions and locks.\n\n"
      "Copies them with their indexes, and holds requests for the last changes. It refuses\n"
      "while Consul has live client agents or other writers. A bridge must be active.",
      WithFromFlags({{"observe", Kind::kString, "DURATION",
                      "How long to watch Consul for other writers and lost locks. Default: 60s."},
                     {"max-hold", Kind::kString, "DURATION",
                      "Revert if requests are held for this long. Default: 5s."}}),
      0,
      0,
      RunCutOver};
}

}  // namespace konsul::ctl
