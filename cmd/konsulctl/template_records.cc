#include "cmd/konsulctl/template_records.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "cmd/konsulctl/api.h"
#include "cmd/konsulctl/json.h"
#include "core/base/status.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using record::JsonView;
using templates::Value;

json::object ObjectIn(const json::object& object, absl::string_view key) {
  return JsonView(object, key).Object();
}

Value TextOf(const json::object& object, absl::string_view key) { return Value(Text(object, key)); }

Value NumberOf(const json::object& object, absl::string_view key) {
  return Value::OfUnsigned(Number(object, key));
}

// A map of texts.
Value MapOf(const json::object& object, absl::string_view key) {
  Value::Map map;
  for (const auto& [name, text] : JsonView(object, key).Members()) map[name] = Value(text.Text());
  return Value::Of(std::move(map), true);
}

Value TextsOf(const json::value* array, bool sorted = true) {
  std::vector<std::string> texts = JsonView(array).Texts();
  if (sorted) std::sort(texts.begin(), texts.end());
  Value::List list;
  for (std::string& text : texts) list.emplace_back(std::move(text));
  return Value::Of(std::move(list));
}

// Of a service: by tag, an address and a port.
Value AddressesOf(const json::object& service) {
  Value::Map map;
  const json::object addresses = ObjectIn(service, "TaggedAddresses");
  for (const auto& member : addresses) {
    const std::string name(member.key());
    const json::object address = ObjectIn(addresses, name);
    map[name] = Value::Of("ServiceAddress", {{"Address", TextOf(address, "Address")},
                                             {"Port", NumberOf(address, "Port")}});
  }
  return Value::Of(std::move(map));
}

Value CheckOf(const json::object& check) {
  return Value::Of("HealthCheck", {{"Node", TextOf(check, "Node")},
                                   {"CheckID", TextOf(check, "CheckID")},
                                   {"Name", TextOf(check, "Name")},
                                   {"Status", TextOf(check, "Status")},
                                   {"Notes", TextOf(check, "Notes")},
                                   {"Output", TextOf(check, "Output")},
                                   {"ServiceID", TextOf(check, "ServiceID")},
                                   {"ServiceName", TextOf(check, "ServiceName")},
                                   {"ServiceTags", TextsOf(check.if_contains("ServiceTags"))},
                                   {"Type", TextOf(check, "Type")}});
}

// The worst of all.
std::string StatusOf(const std::vector<json::object>& checks) {
  constexpr absl::string_view kWorse[] = {"passing", "warning", "critical", "maintenance"};
  size_t worst = 0;
  for (const json::object& check : checks) {
    const std::string id = Text(check, "CheckID");
    const std::string status = Text(check, "Status");
    const bool maintained =
        id == "_node_maintenance" || absl::StartsWith(id, "_service_maintenance:");
    const size_t bad = maintained ? 3 : status == "critical" ? 2 : status == "warning" ? 1 : 0;
    worst = std::max(worst, bad);
  }
  return std::string(kWorse[worst]);
}

Value InstanceOf(const json::object& entry) {
  const json::object node = ObjectIn(entry, "Node");
  const json::object service = ObjectIn(entry, "Service");
  const json::object weights = ObjectIn(service, "Weights");
  const std::vector<json::object> checks = Objects(entry, "Checks");
  Value::List check_values;
  for (const json::object& check : checks) check_values.push_back(CheckOf(check));
  const bool has_address = !Text(service, "Address").empty();
  return Value::Of(
      "HealthService",
      {{"Node", TextOf(node, "Node")},
       {"NodeID", TextOf(node, "ID")},
       {"NodeAddress", TextOf(node, "Address")},
       {"NodeTaggedAddresses", MapOf(node, "TaggedAddresses")},
       {"NodeMeta", MapOf(node, "Meta")},
       {"ServiceMeta", MapOf(service, "Meta")},
       {"Address", TextOf(has_address ? service : node, "Address")},
       {"ServiceTaggedAddresses", AddressesOf(service)},
       {"ID", TextOf(service, "ID")},
       {"Name", TextOf(service, "Service")},
       {"Tags", TextsOf(service.if_contains("Tags"))},
       {"Checks", Value::Of(std::move(check_values))},
       {"Status", Value(StatusOf(checks))},
       {"Port", NumberOf(service, "Port")},
       {"Weights", Value::Of("AgentWeights", {{"Passing", NumberOf(weights, "Passing")},
                                              {"Warning", NumberOf(weights, "Warning")}})}});
}

Value NodeOf(const json::object& node) {
  return Value::Of("Node", {{"ID", TextOf(node, "ID")},
                            {"Node", TextOf(node, "Node")},
                            {"Address", TextOf(node, "Address")},
                            {"Datacenter", TextOf(node, "Datacenter")},
                            {"TaggedAddresses", MapOf(node, "TaggedAddresses")},
                            {"Meta", MapOf(node, "Meta")}});
}

// Sorted by two fields that are texts.
void Sort(Value::List& list, absl::string_view first, absl::string_view second) {
  std::stable_sort(list.begin(), list.end(), [&](const Value& a, const Value& b) {
    const int order = a.Find(first)->text().compare(b.Find(first)->text());
    return order != 0 ? order < 0 : a.Find(second)->text() < b.Find(second)->text();
  });
}

absl::StatusOr<Value::List> ReadList(const http::Response& reply,
                                     Value (*read)(const json::object&)) {
  Value::List list;
  if (reply.status == 404) return list;
  KONSUL_ASSIGN_OR_RETURN(const json::array array, ParseArray(reply.body));
  for (const json::value& element : array) {
    if (!element.is_object()) return NotUnderstood();
    list.push_back(read(element.get_object()));
  }
  return list;
}

}  // namespace

absl::StatusOr<Value> ReadKeyValue(const http::Response& reply) {
  if (reply.status == 404) return Value();
  KONSUL_ASSIGN_OR_RETURN(const std::vector<KvPair> pairs, ParsePairs(reply.body));
  if (pairs.size() != 1) return NotUnderstood();
  return Value(pairs[0].value);
}

absl::StatusOr<Value> ReadKeyPairs(const http::Response& reply) {
  Value::List list;
  if (reply.status == 404) return Value::Of(std::move(list));
  KONSUL_ASSIGN_OR_RETURN(const std::vector<KvPair> pairs, ParsePairs(reply.body));
  for (const KvPair& pair : pairs) {
    list.push_back(Value::Of("KeyPair", {{"Path", Value(pair.key)},
                                         {"Key", Value(pair.key)},
                                         {"Value", Value(pair.value)},
                                         {"CreateIndex", Value::OfUnsigned(pair.create_index)},
                                         {"ModifyIndex", Value::OfUnsigned(pair.modify_index)},
                                         {"LockIndex", Value::OfUnsigned(pair.lock_index)},
                                         {"Flags", Value::OfUnsigned(pair.flags)},
                                         {"Session", Value(pair.session)}}));
  }
  return Value::Of(std::move(list));
}

absl::StatusOr<Value> ReadInstances(const http::Response& reply) {
  KONSUL_ASSIGN_OR_RETURN(Value::List list, ReadList(reply, InstanceOf));
  Sort(list, "Node", "ID");
  return Value::Of(std::move(list));
}

absl::StatusOr<Value> ReadNearInstances(const http::Response& reply) {
  KONSUL_ASSIGN_OR_RETURN(Value::List list, ReadList(reply, InstanceOf));
  return Value::Of(std::move(list));
}

absl::StatusOr<Value> ReadServiceNames(const http::Response& reply) {
  KONSUL_ASSIGN_OR_RETURN(const json::object services, ParseObject(reply.body));
  Value::List list;
  for (const auto& member : services) {
    list.push_back(Value::Of("CatalogSnippet", {{"Name", Value(std::string(member.key()))},
                                                {"Tags", TextsOf(&member.value())}}));
  }
  Sort(list, "Name", "Name");
  return Value::Of(std::move(list));
}

absl::StatusOr<Value> ReadNodes(const http::Response& reply) {
  KONSUL_ASSIGN_OR_RETURN(Value::List list, ReadList(reply, NodeOf));
  Sort(list, "Node", "Address");
  return Value::Of(std::move(list));
}

absl::StatusOr<Value> ReadNearNodes(const http::Response& reply) {
  KONSUL_ASSIGN_OR_RETURN(Value::List list, ReadList(reply, NodeOf));
  return Value::Of(std::move(list));
}

absl::StatusOr<Value> ReadNodeServices(const http::Response& reply) {
  Value node;
  Value::List services;
  if (reply.status == 200 && !absl::StartsWith(reply.body, "null")) {
    KONSUL_ASSIGN_OR_RETURN(const json::object read, ParseObject(reply.body));
    node = NodeOf(ObjectIn(read, "Node"));
    const json::object all = ObjectIn(read, "Services");
    for (const auto& member : all) {
      const json::object service = ObjectIn(all, std::string(member.key()));
      services.push_back(
          Value::Of("CatalogNodeService",
                    {{"ID", TextOf(service, "ID")},
                     {"Service", TextOf(service, "Service")},
                     {"Tags", TextsOf(service.if_contains("Tags"))},
                     {"Meta", MapOf(service, "Meta")},
                     {"Port", NumberOf(service, "Port")},
                     {"Address", TextOf(service, "Address")},
                     {"EnableTagOverride", Value(Bool(service, "EnableTagOverride"))}}));
    }
    Sort(services, "Service", "ID");
  }
  return Value::Of("CatalogNode", {{"Node", node}, {"Services", Value::Of(std::move(services))}});
}

absl::StatusOr<Value> ReadDatacenters(const http::Response& reply) {
  KONSUL_ASSIGN_OR_RETURN(const json::array array, ParseArray(reply.body));
  const json::value value(array);
  return TextsOf(&value);
}

absl::StatusOr<Value> ReadCaRoots(const http::Response& reply) {
  KONSUL_ASSIGN_OR_RETURN(const json::object all, ParseObject(reply.body));
  Value::List roots;
  for (const json::object& root : Objects(all, "Roots")) {
    roots.push_back(Value::Of("CARoot", {{"ID", TextOf(root, "ID")},
                                         {"Name", TextOf(root, "Name")},
                                         {"RootCertPEM", TextOf(root, "RootCert")},
                                         {"Active", Value(Bool(root, "Active"))},
                                         {"CreateIndex", NumberOf(root, "CreateIndex")},
                                         {"ModifyIndex", NumberOf(root, "ModifyIndex")}}));
  }
  return Value::Of(std::move(roots));
}

absl::StatusOr<Value> ReadCaLeaf(const http::Response& reply) {
  KONSUL_ASSIGN_OR_RETURN(const json::object leaf, ParseObject(reply.body));
  return Value::Of("LeafCert", {{"SerialNumber", TextOf(leaf, "SerialNumber")},
                                {"CertPEM", TextOf(leaf, "CertPEM")},
                                {"PrivateKeyPEM", TextOf(leaf, "PrivateKeyPEM")},
                                {"Service", TextOf(leaf, "Service")},
                                {"ServiceURI", TextOf(leaf, "ServiceURI")},
                                {"ValidAfter", TextOf(leaf, "ValidAfter")},
                                {"ValidBefore", TextOf(leaf, "ValidBefore")},
                                {"CreateIndex", NumberOf(leaf, "CreateIndex")},
                                {"ModifyIndex", NumberOf(leaf, "ModifyIndex")}});
}

absl::StatusOr<Value> ReadOwnName(const http::Response& reply) {
  KONSUL_ASSIGN_OR_RETURN(const json::object self, ParseObject(reply.body));
  const std::string name = Text(ObjectIn(self, "Config"), "NodeName");
  if (name.empty()) return NotUnderstood();
  return Value(name);
}

}  // namespace konsul::ctl
