#include "core/snapshot/consul_records.h"

#include <boost/json/serialize.hpp>
#include <map>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/time/time.h"
#include "core/acl/import.h"
#include "core/api/caller.h"
#include "core/base/status.h"
#include "core/catalog/alive.h"
#include "core/mesh/ca/config.h"
#include "core/mesh/ca/records.h"
#include "core/record/codec.h"
#include "core/record/json.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/record/text.h"
#include "core/snapshot/consul_entries.h"
#include "core/snapshot/records.h"
#include "core/state/keys.h"
#include "core/state/table_store.h"

namespace konsul::snapshot {
namespace {

namespace json = boost::json;
using record::JsonReader;
constexpr auto kAllowed = record::Others::kAllowed;

template <typename Row>
absl::Status Add(const Row& row, ImportedRows& rows) {
  KONSUL_RETURN_IF_ERROR(Annotate(
      row.Validate(), absl::StrCat(Row::kNoun, " \"", absl::Utf8SafeCEscape(row.name), "\"")));
  rows.push_back({Row::kTable, row.Key(), record::Encode(row)});
  if constexpr (requires { row.node; }) {
    rows.back().needs = {{state::Table::kNodes, state::NodeKey(row.node)}};
  }
  if constexpr (std::is_same_v<Row, catalog::Check>) {
    rows.back().shared = row.service_id.empty();
    if (!row.service_id.empty()) {
      rows.back().needs = {{state::Table::kServices, state::ServiceKey(row.node, row.service_id)}};
    }
  }
  if constexpr (std::is_same_v<Row, query::PreparedQuery>) {
    if (!row.session.empty()) rows.back().needs = {{state::Table::kSessions, row.session}};
  }
  return absl::OkStatus();
}

// Go writes every field of a struct. Returns whether nothing is left.
bool DropZeroFields(json::value& value) {
  if (!value.is_object()) return value.is_null() || value == "" || value == 0 || value == false;
  json::object kept;
  for (auto& member : value.get_object()) {
    // Config is a free map, in which 0 can turn a timeout off.
    const bool empty = member.key() == "Config" ? record::JsonView(member.value()).IsEmpty()
                                                : DropZeroFields(member.value());
    if (!empty) kept[member.key()] = std::move(member.value());
  }
  value = std::move(kept);
  return value.get_object().empty();
}

// One for the node, and one for each of its services and checks.
absl::Status ImportRegistration(const json::value& value, ImportedRows& rows) {
  catalog::Node node;
  KONSUL_RETURN_IF_ERROR(record::ReadJson(value, kAllowed, node));
  JsonReader reader(value);
  reader.Read("NodeMeta", node.meta);
  const json::value* of_service = reader.Object("Service");
  const json::value* of_check = reader.Object("Check");
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (of_service != nullptr) {
    json::value fields = *of_service;
    for (const char* name : {"Proxy", "Connect"}) DropZeroFields(fields.get_object()[name]);
    catalog::Service service{.node = node.name};
    KONSUL_RETURN_IF_ERROR(record::ReadJson(fields, kAllowed, service));
    KONSUL_RETURN_IF_ERROR(catalog::Complete(service));
    // Konsul's servers register themselves.
    return service.id == catalog::kServersService ? absl::OkStatus() : Add(service, rows);
  }
  if (of_check == nullptr) return Add(node, rows);
  catalog::Check check;
  KONSUL_RETURN_IF_ERROR(record::ReadJson(*of_check, kAllowed, check));
  KONSUL_RETURN_IF_ERROR(catalog::Complete(check));
  if (check.service_id == catalog::kServersService) return absl::OkStatus();
  if (check.id != state::kAliveCheck) return Add(check, rows);
  // The node of an agent. Without an ID, the Konsul agent of that name takes it over with its
  // sessions. If none comes, the leader marks it failed.
  node.id.clear();
  KONSUL_RETURN_IF_ERROR(Add(node, rows));
  return Add(catalog::AliveCheck(node.name, check.status == catalog::kPassing), rows);
}

absl::Status ImportKey(const json::value& value, ImportedRows& rows) {
  kv::Entry entry;
  JsonReader reader(value);
  reader.Read("Key", entry.key);
  reader.Read("Value", entry.value);
  reader.Read("Flags", entry.flags);
  reader.Read("Session", entry.session);
  reader.Read("LockIndex", entry.lock_index);
  reader.Read("CreateIndex", entry.create_index);
  reader.Read("ModifyIndex", entry.modify_index);
  const auto encode = [&](absl::string_view session) {
    return record::Encode(kv::EntryView{{},
                                        entry.value,
                                        entry.flags,
                                        entry.create_index,
                                        entry.modify_index,
                                        entry.lock_index,
                                        session});
  };
  rows.push_back({state::Table::kKv, entry.key, encode(entry.session)});
  if (!entry.session.empty()) {
    rows.back().needs = {{state::Table::kSessions, entry.session}};
    rows.back().fallback = encode("");
  }
  return reader.status();
}

absl::Status ImportSession(const json::value& value, ImportedRows& rows) {
  session::Session session;
  std::string behavior;
  JsonReader reader(value);
  reader.Read("ID", session.id);
  reader.Read("Name", session.name);
  reader.Read("Node", session.node);
  reader.Read("LockDelay", session.lock_delay);
  reader.Read("Behavior", behavior);
  reader.Read("TTL", session.ttl_text);
  reader.Read("NodeChecks", session.checks);
  reader.Read("Checks", session.old_checks);
  if (const json::array* checks = reader.List("ServiceChecks")) {
    for (const json::value& each : *checks)
      JsonReader(each).Read("ID", session.service_checks.emplace_back());
  }
  session.ttl = record::ParseDuration(session.ttl_text).value_or(Duration());
  if (behavior == "delete") session.behavior = session::Behavior::kDelete;
  rows.push_back({state::Table::kSessions, session.id, record::Encode(session)});
  rows.back().needs = {{state::Table::kNodes, state::NodeKey(session.node)}};
  for (const auto& checks : std::vector<std::vector<std::string>>{
           session.checks, session.old_checks, session.service_checks}) {
    for (const std::string& check : checks) {
      rows.back().needs.emplace_back(state::Table::kChecks, state::CheckKey(session.node, check));
    }
  }
  return reader.status();
}

absl::Status ImportQuery(const json::value& value, ImportedRows& rows) {
  query::PreparedQuery query;
  KONSUL_RETURN_IF_ERROR(record::ReadJson(value, kAllowed, query));
  return Add(query, rows);
}

template <typename Object>
absl::Status ImportAcl(const json::value& value, ImportedRows& rows) {
  json::value fields = value;
  for (const char* name : {"CreateTime", "ExpirationTime"}) {
    json::value* time = fields.is_object() ? fields.get_object().if_contains(name) : nullptr;
    if (time == nullptr || !time->is_string()) continue;
    KONSUL_ASSIGN_OR_RETURN(*time,
                            TimeText({time->get_string().data(), time->get_string().size()}));
  }
  KONSUL_ASSIGN_OR_RETURN(const std::optional<Object> object, acl::Imported<Object>(fields));
  if (!object) return absl::OkStatus();
  rows.push_back({Object::kTable, object->Key(), record::Encode(*object)});
  return absl::OkStatus();
}

absl::Status ImportToken(const json::value& value, ImportedRows& rows) {
  const absl::Status status = ImportAcl<acl::Token>(value, rows);
  // Requests with a missing token are denied, but the anonymous token would be created anew.
  if (record::JsonView(value)["AccessorID"].Text() == api::kAnonymousAccessor) return status;
  // A cluster with tokens must not be open to another bootstrap.
  const acl::Bootstrap done;
  rows.push_back({done.kTable, done.Key(), record::Encode(done)});
  return status.ok() ? status
                     : absl::UnimplementedError(absl::StrCat("ACLToken: ", status.message()));
}

absl::Status ImportCaRoot(const json::value& value, ImportedRows& rows) {
  ca::Root root;
  KONSUL_RETURN_IF_ERROR(record::ReadJson(value, kAllowed, root));
  KONSUL_ASSIGN_OR_RETURN(root.not_before, TimeText(root.not_before));
  KONSUL_ASSIGN_OR_RETURN(root.not_after, TimeText(root.not_after));
  root.certificate = ca::NormalizePem(root.certificate);
  for (std::string& each : root.intermediates) each = ca::NormalizePem(each);
  return Add(root, rows);
}

// Consul keeps every key that it has used. The CA adopts the current one and deletes these rows.
absl::Status ImportCaKey(const json::value& value, ImportedRows& rows) {
  std::string id, key, root, intermediate;
  JsonReader reader(value);
  reader.Read("ID", id);
  reader.Read("PrivateKey", key);
  reader.Read("RootCert", root);
  reader.Read("IntermediateCert", intermediate);
  KONSUL_RETURN_IF_ERROR(reader.status());
  ca::State state{.name = "consul/" + id};
  state.root = {ca::NormalizePem(root), ca::NormalizePem(key)};
  state.signer = {ca::NormalizePem(intermediate), state.root.key};
  return Add(state, rows);
}

absl::Status ImportCaConfig(const json::value& value, ImportedRows& rows) {
  ca::State state;
  JsonReader reader(value);
  reader.Read("Provider", state.provider);
  const json::value* config = reader.Object("Config");
  KONSUL_RETURN_IF_ERROR(reader.status());
  state.config = config == nullptr ? "{}" : json::serialize(*config);
  return Add(state, rows);
}

}  // namespace

absl::StatusOr<std::string> TimeText(absl::string_view bytes) {
  const auto number = [&](size_t at, size_t size) {
    uint64_t value = 0;
    for (const char c : bytes.substr(at, size)) value = value << 8 | static_cast<uint8_t>(c);
    return value;
  };
  constexpr uint64_t kSecondsBeforeEpoch = 62'135'596'800;
  uint64_t seconds = 0, nanoseconds = 0;
  if (bytes.size() == 15 || bytes.size() == 16) {
    seconds = number(1, 8) - kSecondsBeforeEpoch;
    nanoseconds = number(9, 4);
  } else if (bytes.size() == 5) {
    seconds = number(1, 4);
  } else if (bytes.size() == 9) {
    seconds = number(1, 8) & ((1ULL << 34) - 1);
    nanoseconds = number(1, 8) >> 34;
  } else if (bytes.size() == 13) {
    seconds = number(5, 8);
    nanoseconds = number(1, 4);
  } else {
    return absl::InvalidArgumentError("a time has an unknown form");
  }
  const absl::Time time =
      absl::FromUnixSeconds(static_cast<int64_t>(seconds)) + absl::Nanoseconds(nanoseconds);
  return absl::FormatTime("%E4Y-%m-%dT%H:%M:%E*SZ", time, absl::UTCTimeZone());
}

ConsulType ConsulTypeOf(uint8_t type) {
  static const auto& types =
      *new std::map<int, ConsulType>{{0, {"Register", ImportRegistration}},
                                     {2, {"KVS", ImportKey}},
                                     {3, {"Session", ImportSession}},
                                     {4, {"ACL"}},
                                     {5, {"Tombstone"}},
                                     {6, {"CoordinateBatchUpdate"}},
                                     {7, {"PreparedQuery", ImportQuery}},
                                     {9, {"Autopilot"}},
                                     {11, {"ACLBootstrap"}},
                                     {12, {"Intention", ImportIntention, true}},
                                     {13, {"ConnectCA", ImportCaRoot, true}},
                                     {14, {"ConnectCAProviderState", ImportCaKey, true}},
                                     {15, {"ConnectCAConfig", ImportCaConfig, true}},
                                     {16, {"Index"}},
                                     {17, {"ACLToken", ImportToken, true}},
                                     {19, {"ACLPolicy", ImportAcl<acl::Policy>, true}},
                                     {22, {"ConfigEntry", ImportConfigEntry, true}},
                                     {23, {"ACLRole", ImportAcl<acl::Role>, true}},
                                     {25, {"ACLBindingRule", ImportAcl<acl::BindingRule>, true}},
                                     {27, {"ACLAuthMethod", ImportAcl<acl::AuthMethod>}},
                                     {29, {"ChunkingState"}},
                                     {30, {"FederationState"}},
                                     {31, {"SystemMetadata"}},
                                     {32, {"ServiceVirtualIP"}},
                                     {33, {"FreeVirtualIP"}},
                                     {34, {"KindServiceName"}},
                                     {35, {"Peering"}}};
  // The highest bit says that a reader may ignore the type.
  const auto found = types.find(type & 0x7f);
  return found == types.end() ? ConsulType{absl::StrCat("Unknown(", type, ")")} : found->second;
}

}  // namespace konsul::snapshot
