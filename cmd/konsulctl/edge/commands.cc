#include "cmd/konsulctl/edge/commands.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/client/address.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/object_commands.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;
using flags::Parsed;

struct EdgeKind {
  std::string words, noun, argument, path;
  std::vector<std::string> columns;
  std::vector<MemberFlag> members;
  std::vector<flags::Flag> list_flags = {}, set_flags = {};  // sent as query parameters
};

MemberFlag EdgeMetaFlag() {
  return {"Meta", {"meta", Kind::kList, "KEY=VALUE", "A label. May be repeated."}};
}

EdgeKind EdgeNodes() {
  return {
      "edge",
      "edge node",
      "NAME",
      "/v1/edge/node",
      {"Name", "Online", "LastContact", "Address", "Version", "PendingWrites", "Error"},
      {{"Prefixes", {"prefix", Kind::kList, "PREFIX", "KV prefix to store. May be repeated."}},
       {"SharedPrefixes",
        {"shared-prefix", Kind::kList, "PREFIX",
         "KV prefix that the node can also write. May be repeated."}},
       {"Services", {"service", Kind::kList, "NAME", "Service to store. May be repeated."}},
       {"Heartbeat", {"heartbeat", Kind::kString, "DURATION", "Heartbeat interval. Default: 30s."}},
       EdgeMetaFlag()}};
}

EdgeKind DeviceTypes() {
  return {"device type",
          "device type",
          "NAME",
          "/v1/edge/type",
          {"Name", "Publish", "Subscribe"},
          {{"Publish",
            {"publish", Kind::kList, "FILTER",
             "Topics that a device may publish to; {device} is its ID. May be repeated."}},
           {"Subscribe",
            {"subscribe", Kind::kList, "FILTER",
             "Topics that a device may subscribe to; {device} is its ID. May be repeated."}}}};
}

EdgeKind Devices() {
  return {"device",
          "device",
          "NODE.ID",
          "/v1/edge/device",
          {"Name", "Type", "Connected", "Disabled", "Firmware", "Update"},
          {{"Type", {"type", Kind::kString, "TYPE", "Device type. Required for a new device."}},
           {"Desired",
            {"desired", Kind::kString, "JSON",
             "Desired state: a JSON object, @FILE, or - for standard input."}},
           {"Disabled", {"disabled", Kind::kBool, "", "Refuse its logins, until -disabled=false."}},
           EdgeMetaFlag()},
          {{"node", Kind::kString, "NAME", "List only this edge node's devices."},
           {"type", Kind::kString, "TYPE", "List only devices of this type."}}};
}

EdgeKind FirmwareRollouts() {
  return {
      "rollout",
      "firmware rollout",
      "TYPE",
      "/v1/edge/rollout",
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
       {"Paused", {"paused", Kind::kBool, "", "Start no further device, until -paused=false."}}},
      {},
      {{"retry", Kind::kBool, "", "Restart from the first wave."}}};
}

std::vector<http::QueryParameter> EdgeQuery(const Parsed& parsed,
                                            const std::vector<flags::Flag>& own) {
  std::vector<http::QueryParameter> query;
  for (const flags::Flag& flag : own) {
    if (parsed.Has(flag.name)) query.push_back({flag.name, parsed.Get(flag.name)});
  }
  return query;
}

absl::StatusOr<boost::json::object> EdgeChanges(const Parsed& parsed, const EdgeKind& kind) {
  KONSUL_ASSIGN_OR_RETURN(boost::json::object changes, BodyOfFlags(parsed, kind.members));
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
    const auto desired = ParseObject(absl::StripPrefix(text, "\xEF\xBB\xBF"));
    if (!desired.ok()) return absl::InvalidArgumentError("-desired: use a JSON object");
    changes["Desired"] = *desired;
  }
  return changes;
}

absl::StatusOr<Outcome> EdgeSet(Api& api, const Parsed& parsed, const EdgeKind& kind) {
  constexpr int kAttemptsMax = 10;
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object changes, EdgeChanges(parsed, kind));
  const std::string name = parsed.positional[0], path = kind.path + "/" + name;
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    KONSUL_ASSIGN_OR_RETURN(const http::Response found, api.Call("GET", path));
    const bool is_new = found.status == 404;
    KONSUL_ASSIGN_OR_RETURN(boost::json::object object, ParseObject(is_new ? "{}" : found.body));
    object.erase("Status");
    for (const auto& member : changes) object[member.key()] = member.value();
    auto query = EdgeQuery(parsed, kind.set_flags);
    query.push_back({"cas", absl::StrCat(Number(object, "ModifyIndex"))});
    KONSUL_ASSIGN_OR_RETURN(const std::string done,
                            RequestBody(api, "PUT", path, query, boost::json::serialize(object)));
    if (done.starts_with("true"))
      return Outcome::Ok(
          absl::StrCat(is_new ? "Created " : "Updated ", kind.noun, " ", name, "\n"));
  }
  return absl::AbortedError("Too many concurrent changes: nothing was written, try again");
}

absl::StatusOr<Outcome> EdgeList(Api& api, const Parsed& parsed, const EdgeKind& kind) {
  return ShowListing(api, parsed, kind.path + "s", EdgeQuery(parsed, kind.list_flags), kind.columns,
                     "None.");
}

absl::StatusOr<Outcome> EdgeShow(Api& api, const Parsed& parsed, const EdgeKind& kind) {
  KONSUL_ASSIGN_OR_RETURN(const auto query, WithMode(parsed, {{"pretty", ""}}));
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          RequestBody(api, "GET", kind.path + "/" + parsed.positional[0], query));
  return Outcome::Ok(body);
}

absl::StatusOr<Outcome> EdgeDelete(Api& api, const Parsed& parsed, const EdgeKind& kind) {
  const std::string& name = parsed.positional[0];
  KONSUL_RETURN_IF_ERROR(RequestBody(api, "DELETE", kind.path + "/" + name, {}).status());
  return Outcome::Ok(absl::StrCat("Deleted ", kind.noun, " ", name, "\n"));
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

absl::StatusOr<Outcome> EdgeToken(Api& api, const Parsed& parsed, const EdgeKind& kind) {
  KONSUL_ASSIGN_OR_RETURN(const std::string request,
                          kind.words == "edge" ? EnrollmentRequest(api, parsed) : std::string());
  const std::string path = kind.path + "-token/" + parsed.positional[0];
  KONSUL_ASSIGN_OR_RETURN(const std::string body, RequestBody(api, "POST", path, {}, request));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object response, ParseObject(body));
  return Outcome::Ok((WantsJson(parsed) ? body : Text(response, "Token")) + "\n");
}

absl::StatusOr<Outcome> EdgeRevoke(Api& api, const Parsed& parsed, const EdgeKind& kind) {
  const std::string& name = parsed.positional[0];
  KONSUL_RETURN_IF_ERROR(RequestBody(api, "DELETE", kind.path + "-token/" + name, {}).status());
  return Outcome::Ok(absl::StrCat("Revoked the token of ", kind.noun, " ", name, "\n"));
}

absl::StatusOr<Outcome> EdgeConflicts(Api& api, const Parsed& parsed) {
  return ShowListing(api, parsed, "/v1/edge/conflicts", {},
                     {"ID", "Time", "Key", "Node", "Size", "Deleted", "Reason"}, "No conflicts.");
}

template <auto kRun, auto kKind>
absl::StatusOr<Outcome> ForEdgeKind(Api& api, const Parsed& parsed) {
  return kRun(api, parsed, kKind());
}

// `token` names the kind's token, if it has one.
template <auto kKind>
void AddEdgeCommands(std::vector<Command>& all, const std::string& token = "",
                     const std::vector<flags::Flag>& token_flags = {}) {
  const EdgeKind kind = kKind();
  const std::string one = (kind.noun[0] == 'e' ? "an " : "a ") + kind.noun;
  const auto add = [&](const char* verb, const std::string& help,
                       const std::vector<flags::Flag>& own, ServerCommand* run) {
    all.push_back({kind.words + " " + verb, kind.argument, help, own, 1, 1, run});
  };
  std::vector<flags::Flag> set_flags = kind.set_flags;
  for (const MemberFlag& each : kind.members) set_flags.push_back(each.flag);
  all.push_back({kind.words + " list", "", "List " + kind.noun + "s.",
                 WithReadFlags(kind.list_flags), 0, 0, &ForEdgeKind<EdgeList, kKind>});
  add("show", "Print " + one + " as JSON.", WithReadFlags({}), ForEdgeKind<EdgeShow, kKind>);
  add("set",
      "Create or change " + one +
          ".\n\nChanges only the fields whose flags are given. A repeatable flag replaces its\n"
          "whole list, and an empty value clears it.",
      set_flags, ForEdgeKind<EdgeSet, kKind>);
  add("delete", "Delete " + one + (kind.words == "edge" ? " and its devices." : "."), {},
      ForEdgeKind<EdgeDelete, kKind>);
  if (token.empty()) return;
  add("token", "Replace " + one + "'s " + token + ", and print it once.", token_flags,
      ForEdgeKind<EdgeToken, kKind>);
  add("revoke", "Revoke " + one + "'s " + token + ".", {}, ForEdgeKind<EdgeRevoke, kKind>);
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
  AddEdgeCommands<FirmwareRollouts>(all);
  return all;
}

}  // namespace konsul::ctl
