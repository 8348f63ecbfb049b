#include "cmd/konsulctl/edge/commands.h"

#include "absl/strings/str_cat.h"
#include "cmd/client/address.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/object_commands.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;
using flags::Parsed;

absl::Status PrepareEdgeWrite(Api&, const Parsed& parsed, boost::json::object& changes, Outcome&) {
  for (auto& member : changes) {
    boost::json::array* list = member.value().if_array();
    if (list != nullptr && list->size() == 1 && list->front() == "") list->clear();
  }
  if (parsed.Has("meta")) changes["Meta"].emplace_object();
  for (const std::string& pair : ValuesOf(parsed, "meta")) {
    if (pair.empty()) continue;
    const size_t equals = pair.find('=');
    if (equals == pair.npos) return absl::InvalidArgumentError("-meta: use KEY=VALUE");
    changes["Meta"].get_object()[pair.substr(0, equals)] = pair.substr(equals + 1);
  }
  if (parsed.Has("desired")) {
    const std::string given = parsed.Get("desired");
    KONSUL_ASSIGN_OR_RETURN(const std::string text, ReadValue(given.empty() ? "{}" : given));
    const auto desired = ParseObject(text);
    if (!desired.ok()) return absl::InvalidArgumentError("-desired: use a JSON object");
    changes["Desired"] = *desired;
  }
  return absl::OkStatus();
}

ObjectKind EdgeKind(const char* words, const std::string& noun, const char* argument,
                    const std::string& path, std::vector<std::string> columns,
                    std::vector<MemberFlag> members) {
  return {.words = words,
          .noun = noun,
          .plural = noun + "s",
          .argument = argument,
          .list_path = path + "s",
          .path = path,
          .merges = true,
          .columns = std::move(columns),
          .members = std::move(members),
          .prepare = PrepareEdgeWrite};
}

MemberFlag EdgeMetaFlag() {
  return {"Meta", {"meta", Kind::kList, "KEY=VALUE", "A label. May be repeated."}};
}

ObjectKind EdgeNodes() {
  ObjectKind kind = EdgeKind(
      "edge", "edge node", "NAME", "/v1/edge/node",
      {"Name", "Online", "LastContact", "Address", "Version", "PendingWrites", "Error"},
      {{"Prefixes", {"prefix", Kind::kList, "PREFIX", "KV prefix to store. May be repeated."}},
       {"SharedPrefixes",
        {"shared-prefix", Kind::kList, "PREFIX",
         "KV prefix that the node can also write. May be repeated."}},
       {"Services", {"service", Kind::kList, "NAME", "Service to store. May be repeated."}},
       {"Heartbeat", {"heartbeat", Kind::kString, "DURATION", "Heartbeat interval. Default: 30s."}},
       EdgeMetaFlag()});
  kind.delete_help = "This also deletes its devices.";
  return kind;
}

ObjectKind DeviceTypes() {
  return EdgeKind(
      "device type", "device type", "NAME", "/v1/edge/type", {"Name", "Publish", "Subscribe"},
      {{"Publish",
        {"publish", Kind::kList, "FILTER",
         "Topics that a device may publish to; {device} is its ID. May be repeated."}},
       {"Subscribe",
        {"subscribe", Kind::kList, "FILTER",
         "Topics that a device may subscribe to; {device} is its ID. May be repeated."}}});
}

ObjectKind Devices() {
  ObjectKind kind = EdgeKind(
      "device", "device", "NODE.ID", "/v1/edge/device",
      {"Name", "Type", "Connected", "Disabled", "Firmware", "Update"},
      {{"Type", {"type", Kind::kString, "TYPE", "Device type. Required for a new device."}},
       {"Desired",
        {"desired", Kind::kString, "JSON",
         "Desired state: a JSON object, @FILE, or - for standard input."}},
       {"Disabled", {"disabled", Kind::kBool, "", "Refuse its logins, until -disabled=false."}},
       EdgeMetaFlag()});
  kind.list_flags = {{"node", Kind::kString, "NAME", "List only this edge node's devices."},
                     {"type", Kind::kString, "TYPE", "List only devices of this type."}};
  return kind;
}

ObjectKind FirmwareRollouts() {
  ObjectKind kind = EdgeKind(
      "device rollout", "firmware rollout", "TYPE", "/v1/edge/rollout",
      {"Name", "Version", "State", "Wave", "Devices", "Released", "Succeeded", "Failed"},
      {{"Version", {"version", Kind::kString, "VERSION", "Firmware version."}},
       {"URL", {"url", Kind::kString, "URL", "Where edge nodes download the file."}},
       {"SHA256", {"sha256", Kind::kString, "HEX", "The file's SHA-256 checksum."}},
       {"Waves",
        {"wave", Kind::kList, "SIZE",
         "Cumulative number or share of devices. May be repeated. Default: 1, 10%, 100%."}},
       {"ErrorPercent",
        {"error-percent", Kind::kString, "N",
         "Halt if a larger share of the released devices fails. Default: 10."}},
       {"CompletionPercent",
        {"completion-percent", Kind::kString, "N",
         "Start the next wave once this share has finished. Default: 90."}},
       {"Paused", {"paused", Kind::kBool, "", "Start no further device, until -paused=false."}}});
  kind.write_flags = {{"retry", Kind::kBool, "", "Restart from the first wave."}};
  return kind;
}

absl::StatusOr<std::string> EnrollmentRequest(const Api& api, const Parsed& parsed) {
  std::vector<std::string> servers = ValuesOf(parsed, "server");
  if (servers.empty()) {
    KONSUL_ASSIGN_OR_RETURN(const auto own, client::ResolveAgentAddress(api.address()));
    if (own.host.empty())
      return absl::InvalidArgumentError("-server is required with a unix socket");
    servers.push_back((api.options().tls_network ? "https://" : "http://") +
                      env::Endpoint{own.host, own.endpoint.port}.ToString());
  }
  boost::json::object body;
  body["Servers"] = boost::json::value_from(servers);
  if (!api.options().tls.ca_file.empty()) {
    KONSUL_ASSIGN_OR_RETURN(body["CACert"], ReadFile(api.options().tls.ca_file));
  }
  return boost::json::serialize(body);
}

absl::StatusOr<Outcome> EdgeToken(Api& api, const Parsed& parsed, const ObjectKind& kind) {
  KONSUL_ASSIGN_OR_RETURN(const std::string request,
                          kind.words == "edge" ? EnrollmentRequest(api, parsed) : std::string());
  const std::string path = kind.path + "-token/" + parsed.positional[0];
  KONSUL_ASSIGN_OR_RETURN(const std::string body, RequestBody(api, "POST", path, {}, request));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object response, ParseObject(body));
  return Outcome::Ok((WantsJson(parsed) ? body : Text(response, "Token")) + "\n");
}

absl::StatusOr<Outcome> EdgeRevoke(Api& api, const Parsed& parsed, const ObjectKind& kind) {
  const std::string& name = parsed.positional[0];
  KONSUL_RETURN_IF_ERROR(FindObject(api, parsed, kind).status());
  KONSUL_RETURN_IF_ERROR(RequestBody(api, "DELETE", kind.path + "-token/" + name, {}).status());
  return Outcome::Ok(absl::StrCat("Revoked the token of ", kind.noun, " ", name, "\n"));
}

absl::StatusOr<Outcome> EdgeConflicts(Api& api, const Parsed& parsed) {
  return ShowListing(api, parsed, "/v1/edge/conflicts", {},
                     {"ID", "Time", "Key", "Node", "Size", "Deleted", "Reason"}, "conflicts");
}

template <auto kRun, auto kKind>
absl::StatusOr<Outcome> ForEdgeKind(Api& api, const Parsed& parsed) {
  return kRun(api, parsed, kKind());
}

// `token` names the kind's token.
template <auto kKind>
void AddEdgeCommands(std::vector<Command>& all, const std::string& token,
                     const std::vector<flags::Flag>& token_flags = {}) {
  AddObjectCommands<kKind>(all);
  const ObjectKind kind = kKind();
  const std::string its = (kind.noun[0] == 'e' ? "an " : "a ") + kind.noun + "'s " + token;
  all.push_back({kind.words + " token", kind.argument, "Replace " + its + ", and print it once.",
                 token_flags, 1, 1, &ForEdgeKind<EdgeToken, kKind>});
  all.push_back({kind.words + " revoke",
                 kind.argument,
                 "Revoke " + its + ".",
                 {},
                 1,
                 1,
                 &ForEdgeKind<EdgeRevoke, kKind>});
}

}  // namespace

std::vector<Command> EdgeCommands() {
  std::vector<Command> all;
  AddEdgeCommands<EdgeNodes>(all, "enrollment token",
                             {{"server", Kind::kList, "URL",
                               "Server that the node connects to, trusting -ca-file. May be "
                               "repeated. Default: -http-addr."}});
  all.push_back({"edge conflicts", "",
                 "List the writes that have lost below shared prefixes.\n\n-format=json includes "
                 "their values.",
                 WithReadFlags({}), 0, 0, EdgeConflicts});
  AddEdgeCommands<Devices>(all, "token");
  AddEdgeCommands<DeviceTypes>(all, "registration token");
  AddObjectCommands<FirmwareRollouts>(all);
  return all;
}

}  // namespace konsul::ctl
