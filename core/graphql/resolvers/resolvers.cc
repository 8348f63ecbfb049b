// Maps each field of the schema to a request of the HTTP API.
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/base/status.h"
#include "core/base/utf8.h"
#include "core/catalog/node.h"
#include "core/graphql/language/lexer.h"
#include "core/graphql/resolvers/loader.h"
#include "core/graphql/resolvers/schema.h"
#include "core/record/json_view.h"

namespace konsul::graph {
namespace {

namespace json = boost::json;
using graphql::Call;
using graphql::MemberOf;
using graphql::Resolved;
using Query = std::vector<http::QueryParameter>;

constexpr uint64_t kRequestCost = 10;  // an object in the result costs 1
constexpr size_t kItemWork = 64;       // for Loader::Work

Loader& LoaderOf(const Call& call) { return static_cast<Loader&>(call.context); }

// Empty for anything but a string.
absl::string_view Text(const json::value* value) { return record::JsonView(value).TextView(); }

// Null if it is missing or null.
const json::value* Given(const json::object& arguments, const char* name) {
  const json::value* value = arguments.if_contains(name);
  return value == nullptr || value->is_null() ? nullptr : value;
}

absl::string_view Argument(const Call& call, const char* name) {
  return Text(Given(call.arguments, name));
}

// Adds the field's arguments that are query parameters, and the scope of the top-level field.
Resolved Send(const Call& call, const char* method, std::string path, const Query& query = {},
              std::string body = {}) {
  http::Request request = LoaderOf(call).caller();
  request.method = method;
  request.path = std::move(path);
  request.body = std::move(body);
  for (const auto& [argument, parameter] : {std::pair("namespace", "ns"), {"datacenter", "dc"}}) {
    const absl::string_view value = Text(Given(call.root_arguments, argument));
    if (value.empty()) continue;
    std::erase_if(request.query, [&](const auto& each) { return each.key == parameter; });
    request.query.push_back({parameter, std::string(value)});
  }
  // Relations could not tell from which namespace their parent came.
  if (request.Query("ns") == "*") {
    return absl::InvalidArgumentError("Namespace \"*\" is not supported: use a field for each");
  }
  const absl::string_view mode = Text(Given(call.root_arguments, "consistency"));
  if (!mode.empty() && mode != "DEFAULT")
    request.query.push_back({absl::AsciiStrToLower(mode), ""});
  for (const char* name : {"filter", "separator", "flags", "cas"}) {
    const json::value* value = Given(call.arguments, name);
    if (value == nullptr) continue;
    request.query.push_back(
        {name, value->is_string() ? std::string(Text(value)) : json::serialize(*value)});
  }
  request.query.insert(request.query.end(), query.begin(), query.end());
  return LoaderOf(call).Send(std::move(request));
}

Resolved Get(const Call& call, absl::string_view endpoint, absl::string_view name = "",
             const Query& query = {}) {
  return Send(call, "GET", absl::StrCat(endpoint, name), query);
}

Resolved OrEmpty(const Call& call, Resolved list) {
  if (!list.ok() || (*list != nullptr && !(*list)->is_null())) return list;
  call.scratch.emplace_array();
  return &call.scratch;
}

Resolved Key(const Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const json::value* found, Get(call, "/v1/kv/", Argument(call, "key")));
  return found->is_array() ? found->get_array().if_contains(0) : nullptr;
}

Resolved Keys(const Call& call) {
  const char* mode = call.field.name == "keys" ? "recurse" : "keys";
  return OrEmpty(call, Get(call, "/v1/kv/", Argument(call, "prefix"), {{mode, ""}}));
}

Resolved EntryText(const Call& call) {
  if (!call.parent.is_object() || !call.parent.get_object().contains("Value")) return nullptr;
  const absl::string_view encoded = Text(MemberOf(call.parent, "Value"));
  KONSUL_RETURN_IF_ERROR(LoaderOf(call).Work(encoded.size()));
  std::string text;
  if (!absl::Base64Unescape(encoded, &text) || !IsUtf8(text)) return nullptr;
  return &(call.scratch = text);
}

Resolved Services(const Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const json::value* found, Get(call, "/v1/catalog/services"));
  if (!found->is_object()) return nullptr;
  json::array& services = call.scratch.emplace_array();
  for (const auto& [name, tags] : found->get_object()) {
    const size_t size = tags.is_array() ? tags.get_array().size() : 0;
    KONSUL_RETURN_IF_ERROR(LoaderOf(call).Work(kItemWork * (1 + size)));
    json::object& service = services.emplace_back(json::object()).get_object();
    service["name"] = name;
    service["tags"] = tags;
  }
  return &call.scratch;
}

Resolved Instances(const Call& call) {
  Query query;
  if (const json::value* passing = Given(call.arguments, "passing")) {
    if (passing->get_bool()) query.push_back({"passing", ""});
  }
  if (const json::value* tags = Given(call.arguments, "tags")) {
    for (const json::value& tag : tags->get_array()) {
      query.push_back({"tag", std::string(Text(&tag))});
    }
  }
  const absl::string_view name =
      call.parent.is_null() ? Argument(call, "service") : Text(MemberOf(call.parent, "name"));
  return Get(call, "/v1/health/service/", name, query);
}

Resolved InstanceStatus(const Call& call) {
  absl::string_view worst = catalog::kPassing;
  const json::value* checks = MemberOf(call.parent, "Checks");
  if (checks != nullptr && checks->is_array()) {
    KONSUL_RETURN_IF_ERROR(LoaderOf(call).Work(kItemWork * checks->get_array().size()));
    for (const json::value& check : checks->get_array()) {
      const absl::string_view status = Text(MemberOf(check, "Status"));
      if (status == catalog::kPassing || worst == catalog::kCritical) continue;
      worst = status == catalog::kWarning ? catalog::kWarning : catalog::kCritical;
    }
  }
  return &(call.scratch = std::string(worst));
}

// One member of a node's response. The parent is a node or a check, if there is one.
Resolved OfNode(const Call& call, absl::string_view member) {
  const absl::string_view name =
      call.parent.is_null() ? Argument(call, "name") : Text(MemberOf(call.parent, "Node"));
  KONSUL_ASSIGN_OR_RETURN(const json::value* found, Get(call, "/v1/catalog/node-services/", name));
  return MemberOf(*found, member);
}

Resolved Node(const Call& call) { return OfNode(call, "Node"); }
Resolved NodeServices(const Call& call) { return OrEmpty(call, OfNode(call, "Services")); }
Resolved Nodes(const Call& call) { return Get(call, "/v1/catalog/nodes"); }
Resolved Datacenters(const Call& call) { return Get(call, "/v1/catalog/datacenters"); }

Resolved Checks(const Call& call) {
  return Get(call, "/v1/health/state/", absl::AsciiStrToLower(Argument(call, "state")));
}
Resolved NodeChecks(const Call& call) {
  return Get(call, "/v1/health/node/", Text(MemberOf(call.parent, "Node")));
}
Resolved ServiceChecks(const Call& call) {
  return Get(call, "/v1/health/checks/", Text(MemberOf(call.parent, "name")));
}

// The bytes of `text` or `value`. Neither is an error if `required`, since a misspelt variable
// would otherwise erase the key's value.
absl::StatusOr<std::string> BytesOf(const json::object& arguments, bool required) {
  const json::value* text = Given(arguments, "text");
  const json::value* value = Given(arguments, "value");
  if (text != nullptr ? value != nullptr : value == nullptr && required) {
    return absl::InvalidArgumentError(R"(Pass exactly one of "text" and "value")");
  }
  std::string bytes(Text(text));
  if (value != nullptr &&
      (!absl::Base64Unescape(Text(value), &bytes) || absl::Base64Escape(bytes) != Text(value))) {
    return absl::InvalidArgumentError(R"("value" must be padded base64; use "text" for text)");
  }
  return bytes;
}

// Refuses arguments before they are copied and encoded: variables may repeat a large string.
absl::Status CheckStrings(const json::value& value, size_t& bytes) {
  bytes += Text(&value).size();
  if (const json::array* array = value.if_array()) {
    for (const json::value& item : *array) KONSUL_RETURN_IF_ERROR(CheckStrings(item, bytes));
  } else if (const json::object* object = value.if_object()) {
    for (const auto& [name, member] : *object) {
      bytes += name.size();
      KONSUL_RETURN_IF_ERROR(CheckStrings(member, bytes));
    }
  }
  return Loader::CheckBody(bytes);
}

Resolved PutKey(const Call& call) {
  KONSUL_ASSIGN_OR_RETURN(std::string bytes, BytesOf(call.arguments, /*required=*/true));
  return Send(call, "PUT", absl::StrCat("/v1/kv/", Argument(call, "key")), {}, std::move(bytes));
}

Resolved DeleteKey(const Call& call) {
  return Send(call, "DELETE", absl::StrCat("/v1/kv/", Argument(call, "key")));
}

Resolved DeleteKeys(const Call& call) {
  return Send(call, "DELETE", absl::StrCat("/v1/kv/", Argument(call, "prefix")), {{"recurse", ""}});
}

Resolved Txn(const Call& call) {
  const json::value& operations = call.arguments.at("operations");
  size_t size = 0;
  KONSUL_RETURN_IF_ERROR(CheckStrings(operations, size));
  json::array body;
  for (const json::value& each : operations.get_array()) {
    json::object operation = each.get_object();
    const std::string verb =
        absl::StrReplaceAll(absl::AsciiStrToLower(Text(Given(operation, "verb"))), {{"_", "-"}});
    KONSUL_ASSIGN_OR_RETURN(const std::string bytes,
                            BytesOf(operation, verb == "set" || verb == "cas"));
    operation.erase("text");
    operation["verb"] = verb;
    operation["value"] = absl::Base64Escape(bytes);
    body.emplace_back(json::object()).get_object()["KV"] = std::move(operation);
  }
  KONSUL_ASSIGN_OR_RETURN(const json::value* outcome,
                          Send(call, "PUT", "/v1/txn", {}, json::serialize(body)));
  const json::value* results = MemberOf(*outcome, "Results");
  const json::value* errors = MemberOf(*outcome, "Errors");
  json::object& out = call.scratch.emplace_object();
  // A committed transaction has errors if its results were too large.
  out["committed"] = results != nullptr || errors == nullptr;
  out["errors"] = errors == nullptr ? json::value(json::array()) : *errors;
  json::array& entries = out["results"].emplace_array();
  if (results == nullptr || !results->is_array()) return &call.scratch;
  for (const json::value& result : results->get_array()) {
    if (const json::value* entry = MemberOf(result, "KV"); entry != nullptr && entry->is_object()) {
      json::object& copy = entries.emplace_back(*entry).get_object();
      // Most verbs omit the value, which EntryText must not report as empty.
      if (MemberOf(*entry, "Value") == nullptr) copy.erase("Value");
    }
    KONSUL_RETURN_IF_ERROR(LoaderOf(call).Work(4 * kItemWork));
  }
  return &call.scratch;
}

// The arguments are named as the members of the request's body.
Resolved SendArguments(const Call& call, const char* path) {
  size_t size = 0;
  for (const auto& each : call.arguments) KONSUL_RETURN_IF_ERROR(CheckStrings(each.value(), size));
  json::object body = call.arguments;
  body.erase("namespace");
  body.erase("datacenter");
  return Send(call, "PUT", path, {}, json::serialize(body));
}

Resolved Register(const Call& call) { return SendArguments(call, "/v1/catalog/register"); }

Resolved Deregister(const Call& call) {
  for (const char* name : {"serviceID", "checkID"}) {
    // The endpoint would remove the whole node.
    if (call.arguments.contains(name) && Argument(call, name).empty()) {
      return absl::InvalidArgumentError(absl::StrCat("\"", name, "\" must not be empty"));
    }
  }
  return SendArguments(call, "/v1/catalog/deregister");
}

}  // namespace

std::unique_ptr<const graphql::Schema> MakeSchema() {
  auto schema = std::make_unique<graphql::Schema>(Definitions());
  const auto bind = [&](const char* type, const char* field, graphql::Resolver resolver) {
    schema->Bind(type, field, resolver, kRequestCost);
  };
  for (const char* root : {"Query", "Subscription"}) {
    bind(root, "key", &Key);
    bind(root, "keys", &Keys);
    bind(root, "keyNames", &Keys);
    bind(root, "services", &Services);
    bind(root, "instances", &Instances);
    bind(root, "node", &Node);
    bind(root, "nodes", &Nodes);
    bind(root, "checks", &Checks);
  }
  bind("Query", "datacenters", &Datacenters);
  bind("CatalogService", "instances", &Instances);
  bind("CatalogService", "checks", &ServiceChecks);
  bind("Node", "services", &NodeServices);
  bind("Node", "checks", &NodeChecks);
  bind("Check", "host", &Node);
  bind("Mutation", "putKey", &PutKey);
  bind("Mutation", "deleteKey", &DeleteKey);
  bind("Mutation", "deleteKeys", &DeleteKeys);
  bind("Mutation", "txn", &Txn);
  bind("Mutation", "register", &Register);
  for (const char* field : {"deregisterNode", "deregisterService", "deregisterCheck"}) {
    bind("Mutation", field, &Deregister);
  }
  schema->Bind("KvEntry", "text", &EntryText);
  schema->Bind("Instance", "status", &InstanceStatus);
  return schema;
}

}  // namespace konsul::graph
