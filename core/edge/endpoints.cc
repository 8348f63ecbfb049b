// The operators' endpoints below /v1/edge/ (docs/reference/api/edge.md).
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "core/agent/url.h"
#include "core/alert/objects.h"
#include "core/api/flag.h"
#include "core/api/list.h"
#include "core/base/status.h"
#include "core/edge/feature.h"
#include "core/record/codec.h"
#include "core/record/json_reader.h"

namespace konsul::edge {
namespace {

using api::Access;
using api::Answer;
using api::Call;
using api::Resource;

template <typename Row>
std::pair<Resource, std::string> ResourceOf(const api::Node& node, const Row& row) {
  if constexpr (std::is_same_v<Row, Site>) {
    return {Resource::kNode, CatalogNameOf(node.name_space, row.name)};
  } else if constexpr (std::is_same_v<Row, Device>) {
    return {Resource::kService, ServiceOf(row.type)};
  } else {
    return {Resource::kService, ServiceOf(row.name)};
  }
}

// Writing a node or a type grants access to keys, so their endpoints also need acl:write.
template <typename Row>
absl::Status Permit(const Call& call, const Row& row, Access access) {
  if (std::is_same_v<Row, DeviceType> && access == Access::kWrite) return absl::OkStatus();
  const auto [resource, name] = ResourceOf(call.node, row);
  return call.caller.Require(resource, name, access);
}

template <typename Row>
absl::Status AddStatus(const state::ReadTxn& tables, Row& row) {
  if constexpr (std::is_same_v<Row, Site>) {
    KONSUL_ASSIGN_OR_RETURN(row.status, StatusOf(tables, row));
  } else if constexpr (std::is_same_v<Row, Device>) {
    KONSUL_ASSIGN_OR_RETURN(row.status, ReadState<DeviceStatus>(tables, kDeviceRow + row.name));
    KONSUL_ASSIGN_OR_RETURN(const auto site, state::FindRow<Site>(tables, row.site()));
    KONSUL_ASSIGN_OR_RETURN(const SiteStatus uplink, StatusOf(tables, site.value_or(Site())));
    row.status.connected &= uplink.online;
  } else if constexpr (std::is_same_v<Row, Rollout>) {
    return Evaluate(tables, {&row, 1});
  }
  return absl::OkStatus();
}

template <typename Row>
absl::Status Undefined(const Call& call) {
  return absl::NotFoundError(
      absl::StrCat("The ", Row::kNoun, " \"", absl::CEscape(call.rest), "\" is not defined"));
}

template <typename Row>
Answer ListObjects(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(auto tables, alert::FreezeTable(call, Row::kTable));
  api::Rows rows{Row::kTable};
  if (const auto site = call.request.Query("node").value_or("");
      !site.empty() && std::is_same_v<Row, Device>)
    rows.prefix = absl::StrCat(site.substr(0, 64), ".");
  rows.visible = [&node = call.node](const policy::Authorizer& rights, auto,
                                     absl::string_view value) -> absl::StatusOr<bool> {
    KONSUL_ASSIGN_OR_RETURN(const Row row, record::Decode<Row>(value));
    const auto [resource, name] = ResourceOf(node, row);
    return rights.Reads(resource, name);
  };
  rows.write = [type = std::string(call.request.Query("type").value_or(""))](
                   const api::FrozenTables& txn, auto, absl::string_view value,
                   record::JsonWriter& json) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(Row row, record::Decode<Row>(value));
    if constexpr (std::is_same_v<Row, Device>) {
      if (!type.empty() && row.type != type) return absl::OkStatus();
    }
    KONSUL_RETURN_IF_ERROR(AddStatus(txn, row));
    record::WriteJson(row, json);
    return absl::OkStatus();
  };
  return api::ListReply(call, std::move(tables), std::move(rows));
}

template <typename Row>
Answer ReadObject(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const auto tables, alert::FreezeTable(call, Row::kTable));
  KONSUL_ASSIGN_OR_RETURN(auto row, state::FindRow<Row>(*tables, call.rest));
  if (!row) return Undefined<Row>(call);
  KONSUL_RETURN_IF_ERROR(Permit(call, *row, Access::kRead));
  KONSUL_RETURN_IF_ERROR(AddStatus(*tables, *row));
  KONSUL_RETURN_IF_ERROR(tables->status());
  return api::RecordReply(call.request, *row);
}

// Stores what `edit` makes of the present object. False if ?cas does not match.
template <typename Row>
absl::StatusOr<bool> Edit(Call& call, absl::FunctionRef<absl::Status(std::optional<Row>&)> edit) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing name");
  KONSUL_ASSIGN_OR_RETURN(const auto cas, api::ParseNumber(call.request, "cas"));
  for (const Instant deadline = call.node.WriteDeadline(); call.node.env.clock.Now() < deadline;) {
    KONSUL_ASSIGN_OR_RETURN(auto row, alert::FindObject<Row>(call, call.rest));
    call.meta.reset();
    Change change{Row::kTable, std::string(call.rest), "", row ? row->modify_index : 0};
    if (row) KONSUL_RETURN_IF_ERROR(Permit(call, *row, Access::kWrite));
    if (cas && cas != change.cas) return false;
    KONSUL_RETURN_IF_ERROR(edit(row));
    if (!row && change.cas == 0) return true;
    if (row) change.row = record::Encode(*row);
    KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, api::ExecuteAsServer(call.node, change));
    if (outcome.success) return true;
  }
  return absl::ResourceExhaustedError(
      "Too many concurrent changes: nothing was written, try again");
}

absl::Status ContinueRollout(const Call& call, const Rollout& before, Rollout& rollout) {
  KONSUL_RETURN_IF_ERROR(Annotate(agent::Url::Parse(rollout.url).status(), "URL"));
  KONSUL_ASSIGN_OR_RETURN(const bool retry, api::ParseFlag(call.request, "retry"));
  const bool restarts =
      before.version != rollout.version || before.sha256 != rollout.sha256 || retry;
  // Some clients keep the ID in 31 bits.
  rollout.action = restarts ? 1 + call.node.ids.NewRandom() % INT32_MAX : before.action;
  if (!restarts) rollout.progress = before.progress;
  if (rollout.error_percent > before.error_percent) rollout.progress.halted = false;
  const api::FrozenTables tables(call.node.long_reads, call.node.store);
  KONSUL_RETURN_IF_ERROR(Evaluate(tables, {&rollout, 1}));
  return tables.status();
}

template <typename Row>
Answer PutObject(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  Row given{std::string(call.rest)};
  KONSUL_RETURN_IF_ERROR(record::ReadJson(body, record::Others::kRefused, given));
  if (given.name != call.rest) return absl::InvalidArgumentError("Name: must match the path");
  KONSUL_RETURN_IF_ERROR(given.Validate());
  KONSUL_RETURN_IF_ERROR(Permit(call, given, Access::kWrite));
  const auto replace = [&](std::optional<Row>& row) {
    const Row before = std::exchange(row, given).value_or(Row());
    if constexpr (requires { before.secret; }) row->secret = before.secret;
    if constexpr (requires { before.key; }) row->key = before.key;
    if constexpr (std::is_same_v<Row, Rollout>) return ContinueRollout(call, before, *row);
    return absl::OkStatus();
  };
  KONSUL_ASSIGN_OR_RETURN(const bool done, Edit<Row>(call, replace));
  return api::BoolReply(call.request, done);
}

template <typename Row>
Answer DeleteObject(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const bool done, Edit<Row>(call, [](std::optional<Row>& row) {
                            row.reset();
                            return absl::OkStatus();
                          }));
  return api::BoolReply(call.request, done);
}

absl::StatusOr<std::string> MakeEnrollmentToken(const Call& call, const std::string& secret) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  EnrollmentToken token{std::string(call.rest), call.node.name_space, call.node.options.datacenter,
                        secret};
  token.issued = Duration(call.node.env.clock.WallNow().ns);
  record::JsonReader reader(body);
  reader.Known({"Servers", "CACert"});
  reader.Read("Servers", token.servers);
  reader.Read("CACert", token.ca_pem);
  KONSUL_RETURN_IF_ERROR(reader.status());
  const auto is_server = [](const std::string& text) {
    const auto url = agent::Url::Parse(text);
    return url.ok() && url->target == "/" && url->credentials.empty();
  };
  if (token.servers.empty() || token.servers.size() > 16 ||
      !std::ranges::all_of(token.servers, is_server))
    return absl::InvalidArgumentError(
        "Servers: use 1 to 16 URLs such as https://konsul.example:8501");
  if (!token.ca_pem.empty() && (!absl::StrContains(token.ca_pem, "-----BEGIN CERTIFICATE-----") ||
                                absl::StrContains(token.ca_pem, "PRIVATE KEY")))
    return absl::InvalidArgumentError("CACert: use certificates in PEM, without a key");
  return token.ToString();
}

// POST replaces the token, and DELETE only revokes it.
template <typename Row>
Answer ChangeToken(Call& call) {
  const bool revokes = call.request.method == "DELETE";
  const std::string secret = call.node.ids.NewUuid();
  KONSUL_ASSIGN_OR_RETURN(
      const std::string token,
      (std::is_same_v<Row, Site> && !revokes ? MakeEnrollmentToken(call, secret) : secret));
  const auto replace = [&](std::optional<Row>& row) {
    if (!row) return Undefined<Row>(call);
    row->secret = revokes ? "" : HashOfSecret(secret);
    if constexpr (std::is_same_v<Row, Site>) row->key.clear();
    return absl::OkStatus();
  };
  KONSUL_ASSIGN_OR_RETURN(const bool done, Edit<Row>(call, replace));
  if (!done) return absl::FailedPreconditionError("?cas does not match the ModifyIndex");
  if (revokes) return api::BoolReply(call.request, true);
  return api::JsonReply(call.request, [&](record::JsonWriter& json) {
    json.BeginObject();
    json.Add("Token", token);
    json.EndObject();
  });
}

Answer ListConflicts(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(auto tables, alert::FreezeTable(call, kStateTable));
  const auto write = [](const auto&, auto, absl::string_view value,
                        record::JsonWriter& json) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const Conflict conflict, record::Decode<Conflict>(value));
    record::WriteJson(conflict, json);
    return absl::OkStatus();
  };
  return api::ListReply(
      call, std::move(tables),
      {kStateTable, kConflictRow, write, api::VisibleBy(Resource::kKey, &Conflict::key)});
}

}  // namespace

api::Endpoints MakeEndpoints() {
  alert::Routes add{{"EdgeNode", &record::Describe<Site>}};
  add("GET", "/v1/edge/nodes", "edgeNodeList", "List edge nodes.", &ListObjects<Site>).needs =
      api::kNodeRead.Rows();
  add("GET", "/v1/edge/node/{name}", "edgeNodeRead", "Read an edge node.", &ReadObject<Site>)
      .needs = api::kNodeRead;
  add("PUT", "/v1/edge/node/{name}", "edgeNodeWrite", "Create or replace an edge node.",
      &PutObject<Site>);
  add("DELETE", "/v1/edge/node/{name}", "edgeNodeDelete", "Delete an edge node and its devices.",
      &DeleteObject<Site>);
  add("POST", "/v1/edge/node-token/{name}", "edgeNodeTokenCreate",
      "Replace an edge node's enrollment token.", &ChangeToken<Site>);
  add("DELETE", "/v1/edge/node-token/{name}", "edgeNodeTokenDelete", "Revoke an edge node.",
      &ChangeToken<Site>);

  add.schema = {"DeviceType", &record::Describe<DeviceType>};
  add("GET", "/v1/edge/types", "deviceTypeList", "List device types.", &ListObjects<DeviceType>)
      .needs = api::kServiceRead.Rows();
  add("GET", "/v1/edge/type/{name}", "deviceTypeRead", "Read a device type.",
      &ReadObject<DeviceType>);
  add("PUT", "/v1/edge/type/{name}", "deviceTypeWrite", "Create or replace a device type.",
      &PutObject<DeviceType>);
  add("DELETE", "/v1/edge/type/{name}", "deviceTypeDelete", "Delete a device type.",
      &DeleteObject<DeviceType>);
  add("POST", "/v1/edge/type-token/{name}", "deviceTypeTokenCreate",
      "Replace a device type's registration token.", &ChangeToken<DeviceType>);
  add("DELETE", "/v1/edge/type-token/{name}", "deviceTypeTokenDelete",
      "Revoke a device type's registration token.", &ChangeToken<DeviceType>);
  for (api::Endpoint& each : add.all) {
    if (each.method != "GET") each.needs = api::kAclWrite;
  }

  add.schema = {"Device", &record::Describe<Device>};
  add("GET", "/v1/edge/devices", "deviceList", "List devices.", &ListObjects<Device>).needs =
      api::kServiceRead.Rows();
  add.all.back().parameters = {"node", "type"};
  add("GET", "/v1/edge/device/{name}", "deviceRead", "Read a device.", &ReadObject<Device>);
  add("PUT", "/v1/edge/device/{name}", "deviceWrite", "Create or replace a device.",
      &PutObject<Device>);
  add("DELETE", "/v1/edge/device/{name}", "deviceDelete", "Delete a device.",
      &DeleteObject<Device>);
  add("POST", "/v1/edge/device-token/{name}", "deviceTokenCreate", "Replace a device's token.",
      &ChangeToken<Device>);
  add("DELETE", "/v1/edge/device-token/{name}", "deviceTokenDelete", "Revoke a device's token.",
      &ChangeToken<Device>);

  add.schema = {"Rollout", &record::Describe<Rollout>};
  add("GET", "/v1/edge/rollouts", "rolloutList", "List firmware rollouts.", &ListObjects<Rollout>)
      .needs = api::kServiceRead.Rows();
  add("GET", "/v1/edge/rollout/{name}", "rolloutRead", "Read a device type's firmware rollout.",
      &ReadObject<Rollout>);
  add("PUT", "/v1/edge/rollout/{name}", "rolloutWrite", "Start or change a firmware rollout.",
      &PutObject<Rollout>)
      .parameters.push_back("retry");
  add("DELETE", "/v1/edge/rollout/{name}", "rolloutDelete", "Delete a firmware rollout.",
      &DeleteObject<Rollout>);

  add.schema = {"EdgeConflict", &record::Describe<Conflict>};
  add("GET", "/v1/edge/conflicts", "edgeConflictList",
      "List the writes that have lost below shared prefixes.", &ListConflicts)
      .needs = api::kKeyRead.Rows();
  return add.all;
}

}  // namespace konsul::edge
