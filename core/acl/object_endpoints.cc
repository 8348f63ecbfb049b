// Create, read, update, delete, list and import, the same for each kind of ACL object.
#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/acl/builtin.h"
#include "core/acl/endpoints.h"
#include "core/acl/grants.h"
#include "core/acl/import.h"
#include "core/acl/listing.h"
#include "core/acl/tenancy.h"
#include "core/api/execute.h"
#include "core/api/flag.h"
#include "core/api/list.h"
#include "core/api/reply.h"
#include "core/record/json_reader.h"
#include "core/tenancy/tenant/namespace.h"

namespace konsul::acl {
namespace {

using api::Answer;
using api::Call;
using Mode = Store::Mode;

constexpr size_t kBodyBytesMax = 512 << 10;

template <typename Record>
constexpr uint64_t kRowsMax = kIsToken<Record>                     ? 1'000'000
                              : std::is_same_v<Record, AuthMethod> ? 1'000
                                                                   : 100'000;

bool Manages(const Call& call) {
  return call.caller.Allows(api::Resource::kAcl, "", api::Access::kWrite);
}

template <typename Record>
absl::StatusOr<std::optional<Record>> FindLive(const Call& call, const state::ReadTxn& txn) {
  KONSUL_ASSIGN_OR_RETURN(auto object, FindIn<Record>(txn, call.caller.name_space, call.rest));
  if (object && !IsLive(*object, call.node.env.clock.WallNow())) object.reset();
  return object;
}

template <typename Record>
std::string& IdOf(Record& object) {
  if constexpr (std::is_same_v<Record, AuthMethod>) {
    return object.name;
  } else {
    return object.id;
  }
}

template <typename Record>
absl::Status NeedsId(const Call& call) {
  if (!call.rest.empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(absl::StrCat("Missing ", Record::kNoun, " ID"));
}

// The decoded ?if-hash, or empty. May suspend.
absl::StatusOr<std::string> ExpectedHash(Call& call) {
  std::string hash;
  const auto text = call.request.Query("if-hash");
  if (!text) return hash;
  if (!absl::Base64Unescape(*text, &hash) || hash.empty() || absl::StrContains(*text, ' ')) {
    return absl::InvalidArgumentError("Invalid if-hash: pass the object's Hash, URL-encoded");
  }
  KONSUL_RETURN_IF_ERROR(api::RequireLevel(call.node, state::kLevelHistory));
  return hash;
}

// Without an ID in the path it creates.
template <typename Record>
Answer Write(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, ReadBody(call));
  KONSUL_ASSIGN_OR_RETURN(Record object, ReadObject<Record>(body, record::Others::kRefused));
  object.name_space = StoredNamespace(call.caller.name_space);
  std::string& id = IdOf(object);
  const bool creates = call.rest.empty();
  if constexpr (kIsToken<Record>) {
    // The accessors of the join token and of agent tokens are predictable.
    if (creates && !(id.empty() && object.secret.empty()))
      KONSUL_RETURN_IF_ERROR(RequireClusterAdmin(call, "Choosing an AccessorID or SecretID"));
  }
  constexpr bool kNamed = std::is_same_v<Record, AuthMethod>;
  if (!creates && !id.empty() && !absl::EqualsIgnoreCase(id, call.rest)) {
    return absl::InvalidArgumentError(
        absl::StrCat("The ", Record::kNoun, " ID in URL and payload do not match"));
  }
  if (creates && !id.empty() && !kNamed && !kIsToken<Record>) {
    return absl::InvalidArgumentError(
        absl::StrCat("Cannot specify the ID when creating a new ", Record::kNoun));
  }
  if (id.empty() && !creates)
    id = kNamed ? std::string(call.rest) : absl::AsciiStrToLower(call.rest);
  if (id.empty() && !kNamed) id = call.node.ids.NewUuid();
  {
    const api::FrozenTables tables(call.node.long_reads, call.node.store);
    KONSUL_ASSIGN_OR_RETURN(auto before, FindLive<Record>(call, tables));
    if (kNamed && creates) {
      KONSUL_ASSIGN_OR_RETURN(before, FindIn<Record>(tables, object.name_space, id));
    }
    const absl::Status prepared = creates || before || kNamed
                                      ? Prepare(call, tables, object, before)
                                      : absl::FailedPreconditionError(absl::StrCat(
                                            "Cannot find ", Record::kNoun, " \"", id, "\""));
    KONSUL_RETURN_IF_ERROR(tables.status());
    KONSUL_RETURN_IF_ERROR(prepared);
  }
  // Auth methods are created or replaced by name, as in Consul.
  return StoreAndReply(call,
                       kNamed    ? Mode::kReplace
                       : creates ? Mode::kCreate
                                 : Mode::kUpdate,
                       std::move(object));
}

template <typename Record, bool kByName = false>
Answer Read(Call& call) {
  KONSUL_RETURN_IF_ERROR(NeedsId<Record>(call));
  std::optional<Record> object;
  const auto query = [&](const state::ReadTxn& txn,
                         state::WatchSet& watches) -> absl::StatusOr<Index> {
    const bool by_id = !kByName && !std::is_same_v<Record, AuthMethod>;
    watches.Prefix(Record::kTable, by_id ? absl::AsciiStrToLower(call.rest) : "");
    KONSUL_ASSIGN_OR_RETURN(object, kByName
                                        ? FindByName<Record>(txn, call.rest, call.caller.name_space)
                                        : FindLive<Record>(call, txn));
    if (!object) return state::LastChange(txn, Record::kTable);
    KONSUL_RETURN_IF_ERROR(Present(txn, Manages(call), *object));
    return Index(object->modify_index);
  };
  KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call, query));
  if (!object) {
    // Clients match on both forms.
    if (kIsToken<Record> || (std::is_same_v<Record, Policy> && !kByName))
      return http::Response::Text(403, api::kAclNotFound);
    return http::Response::Text(404, "");
  }
  if constexpr (std::is_same_v<Record, AuthMethod>) {
    // It may hold the credentials of a directory that serves all teams.
    if (!object->name_space.empty() && !IsSelfContained(*object) && !IsClusterAdmin(call))
      object->config.clear();
  }
  if constexpr (kIsToken<Record>) {
    if (api::ParseFlag(call.request, "expanded").value_or(true))
      return ExpandedReply(call, *tables, *object);
  }
  if (object->name_space.empty()) object->name_space = call.request.name_space;
  return api::RecordReply(call.request, *object);
}

template <typename Record>
Answer Delete(Call& call) {
  KONSUL_RETURN_IF_ERROR(NeedsId<Record>(call));
  const absl::string_view name_space = call.caller.name_space;
  const std::string key = std::is_same_v<Record, AuthMethod> ? MethodKey(name_space, call.rest)
                                                             : absl::AsciiStrToLower(call.rest);
  // An imported token or role may have an ID like that of a namespace's built-in policy.
  if (std::is_same_v<Record, Policy> ? IsBuiltin(key) : absl::StartsWith(key, kReservedIdPrefix)) {
    return absl::FailedPreconditionError(
        absl::StrCat("Delete operation not permitted on the builtin ", Record::kNoun));
  }
  if (kIsToken<Record> && key == call.caller.identity->accessor) {
    return absl::FailedPreconditionError(
        "Deletion of the request's authorization token is not permitted");
  }
  // Success would suggest that the token is revoked.
  if (kIsToken<Record> &&
      call.node.store.Read()->Get(state::Table::kAclIndex, SecretKey(call.rest))) {
    return absl::InvalidArgumentError("this is a token's secret: delete it by its accessor ID");
  }
  // No object has such an ID, and servers of 1.0 abort if the log tells them to delete it.
  if (key.size() > state::TableStore::kMaxKeySize) return api::BoolReply(call.request, true);
  KONSUL_ASSIGN_OR_RETURN(const auto object, state::FindRow<Record>(*call.node.store.Read(), key));
  if (object ? NamespaceOf(*object) != name_space : !IsDefault(name_space)) {
    // To others, an object in another namespace is like a missing one.
    if (!object || !IsClusterAdmin(call)) return api::BoolReply(call.request, true);
    return absl::InvalidArgumentError(absl::StrCat("The ", Record::kNoun, " is in namespace \"",
                                                   NamespaceOf(*object), "\": delete it there"));
  }
  if constexpr (std::is_same_v<Record, Policy>) {
    if (object) KONSUL_RETURN_IF_ERROR(RefuseIfFromFile(call, *object));
  }
  if constexpr (std::is_same_v<Record, AuthMethod>) {
    if (object) KONSUL_RETURN_IF_ERROR(ShrinkMethod(call.node, key));
  }
  if constexpr (std::is_same_v<Record, Role>) {
    if (object) KONSUL_RETURN_IF_ERROR(ShrinkRole(call.node, key));
  }
  KONSUL_RETURN_IF_ERROR(api::ExecuteAsServer(call.node, Remove{Record::kTable, {key}}).status());
  return api::BoolReply(call.request, true);
}

template <typename Record>
Answer List(Call& call) {
  if (const Selection by(call.request);
      kIsToken<Record> &&
      !by.policy.empty() + !by.role.empty() + !by.method.empty() + !by.service.empty() > 1) {
    return absl::FailedPreconditionError(
        "can only filter by one of policy, role, serviceName, or methodName at a time");
  }
  const auto query = [](const state::ReadTxn& txn, state::WatchSet& watches) {
    watches.Prefix(Record::kTable, "");
    return state::LastChange(txn, Record::kTable);
  };
  KONSUL_ASSIGN_OR_RETURN(auto tables, api::Freeze(call, query));
  // The index has the keys of the rows outside the default namespace.
  const bool indexed = !IsDefault(call.caller.name_space);
  const auto write = [selection = Selection(call.request), manages = Manages(call), indexed,
                      now = call.node.env.clock.WallNow()](
                         const api::FrozenTables& txn, absl::string_view, absl::string_view value,
                         record::JsonWriter& json) -> absl::Status {
    if (indexed) value = txn.Get(Record::kTable, value).value_or("");
    KONSUL_ASSIGN_OR_RETURN(Record object, record::Decode<Record>(value));
    if (!IsLive(object, now) || !selection.Has(object)) return absl::OkStatus();
    KONSUL_RETURN_IF_ERROR(PresentInList(txn, manages, object));
    object.name_space = json.name_space();
    record::WriteJson(object, json);
    return absl::OkStatus();
  };
  return api::ListReply(call, std::move(tables),
                        {indexed ? state::Table::kAclIndex : Record::kTable,
                         indexed ? NamespacePrefix(Record::kTable, call.caller.name_space) : "",
                         write, &api::AlwaysVisible});
}

template <typename Record>
Answer ImportOne(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, ReadBody(call));
  KONSUL_ASSIGN_OR_RETURN(std::optional<Record> object, Imported<Record>(body));
  if (!object || !IsLive(*object, call.node.env.clock.WallNow()))
    return api::BoolReply(call.request, true);
  object->name_space = StoredNamespace(call.caller.name_space);
  if constexpr (kIsToken<Record>) {
    // A replaced token must still be revoked with its user.
    KONSUL_ASSIGN_OR_RETURN(const auto before,
                            state::FindRow<Token>(*call.node.store.Read(), object->Key()));
    if (before && MethodKeyOf(*before) == MethodKeyOf(*object)) object->user = before->user;
  }
  if (NeedsTenancy(*object))
    KONSUL_RETURN_IF_ERROR(api::RequireLevel(call.node, state::kLevelTenancy));
  return StoreAndReply(call, Mode::kReplace, *std::move(object));
}

Answer Import(Call& call) {
  KONSUL_RETURN_IF_ERROR(RequireClusterAdmin(call, "Importing ACL objects"));
  if (call.rest == "policy") return ImportOne<Policy>(call);
  if (call.rest == "role") return ImportOne<Role>(call);
  if (call.rest == "auth-method") return ImportOne<AuthMethod>(call);
  if (call.rest == "binding-rule") return ImportOne<BindingRule>(call);
  if (call.rest == "token") return ImportOne<Token>(call);
  return absl::NotFoundError("The kinds are policy, role, auth-method, binding-rule and token");
}

// Endpoints point to their texts, so these are literals.
struct Routes {
  absl::string_view name, create, one, list;
  std::array<absl::string_view, 5> about;  // of create, read, update, delete and list
  std::vector<absl::string_view> list_parameters = {};
};

template <typename Record>
void Add(const Routes& routes, api::Endpoints& all) {
  const api::Schema schema = {routes.name, &record::Describe<Record>};
  const auto name = [&](const char* verb) {
    return absl::StrCat("a", routes.name.substr(1), verb);
  };
  constexpr auto kNothing = api::Reads::kNothing, kBlocking = api::Reads::kBlocking;
  std::vector<absl::string_view> read_parameters;
  if (kIsToken<Record>) read_parameters = {"expanded"};
  std::vector<absl::string_view> update_parameters;
  if (requires(Record record) { record.hash; }) update_parameters = {"if-hash"};
  all.insert(all.end(), {{"PUT",
                          routes.create,
                          name("Create"),
                          routes.about[0],
                          api::kAclWrite,
                          &IfEnabled<Write<Record>>,
                          kNothing,
                          {},
                          {schema}},
                         {"GET",
                          routes.one,
                          name("Read"),
                          routes.about[1],
                          api::kAclRead,
                          &IfEnabled<Read<Record>>,
                          kBlocking,
                          read_parameters,
                          {schema}},
                         {"PUT",
                          routes.one,
                          name("Update"),
                          routes.about[2],
                          api::kAclWrite,
                          &IfEnabled<Write<Record>>,
                          kNothing,
                          update_parameters,
                          {schema}},
                         {"DELETE", routes.one, name("Delete"), routes.about[3], api::kAclWrite,
                          &IfEnabled<Delete<Record>>},
                         {"GET",
                          routes.list,
                          name("List"),
                          routes.about[4],
                          api::kAclRead,
                          &IfEnabled<List<Record>>,
                          kBlocking,
                          routes.list_parameters,
                          {schema}}});
}

}  // namespace

absl::StatusOr<boost::json::value> ReadBody(const Call& call) {
  const std::string& body = call.request.body;
  if (body.size() > kBodyBytesMax) {
    return absl::OutOfRangeError(absl::StrCat(
        "Request body(", body.size(), " bytes) too large, max size: ", kBodyBytesMax, " bytes."));
  }
  KONSUL_ASSIGN_OR_RETURN(boost::json::value value,
                          record::ParseJson(body.empty() ? "null" : body));
  if (value.is_null()) value.emplace_object();
  return value;
}

template <typename Record>
Answer StoreAndReply(Call& call, Mode mode, Record object, std::vector<Row> with) {
  KONSUL_RETURN_IF_ERROR(object.Validate());
  std::string if_hash;
  if constexpr (requires { object.hash; }) {
    SetHash(object);
    if (mode == Mode::kUpdate) {
      KONSUL_ASSIGN_OR_RETURN(if_hash, ExpectedHash(call));
    }
  }
  KONSUL_ASSIGN_OR_RETURN(const auto before,
                          state::FindRow<Record>(*call.node.store.Read(), object.Key()));
  if (!before) {
    KONSUL_RETURN_IF_ERROR(CheckRoom(call.node.store, Record::kTable, Record::kNoun,
                                     kRowsMax<Record>, object.name_space));
  }
  KONSUL_ASSIGN_OR_RETURN(const auto space,
                          tenant::Find(*call.node.store.Read(), NamespaceOf(object)));
  with.emplace_back(object);
  const auto stored =
      api::ExecuteAsServer(call.node, Store{mode, std::move(with), if_hash, space ? space->id : 0});
  if (stored.status().message() == Store::kChanged)
    return http::Response::Text(409, Store::kChanged);
  KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome, stored);
  object.modify_index =
      before && state::SameRow(object, *before) ? before->modify_index : outcome.index.value;
  object.create_index = before ? before->create_index : outcome.index.value;
  // Not FrozenTables, which could refuse the response to a write that has succeeded.
  state::Pace pace = call.node.long_reads.BackgroundPace();
  KONSUL_RETURN_IF_ERROR(Present(state::PacedTables(call.node.store.Freeze(), pace), true, object));
  KONSUL_RETURN_IF_ERROR(pace.status());
  if (object.name_space.empty()) object.name_space = call.request.name_space;
  return api::RecordReply(call.request, object);
}
template Answer StoreAndReply(Call&, Mode, Token, std::vector<Row>);

api::Endpoints ObjectEndpoints() {
  api::Endpoints all;
  Add<Policy>({"AclPolicy",
               "/v1/acl/policy",
               "/v1/acl/policy/{id}",
               "/v1/acl/policies",
               {"Create an ACL policy.", "Read an ACL policy by ID.", "Replace an ACL policy.",
                "Delete an ACL policy.", "List ACL policies without their rules."}},
              all);
  Add<Role>({"AclRole",
             "/v1/acl/role",
             "/v1/acl/role/{id}",
             "/v1/acl/roles",
             {"Create an ACL role.", "Read an ACL role by ID.", "Replace an ACL role.",
              "Delete an ACL role.", "List ACL roles."},
             {"policy"}},
            all);
  Add<Token>({"AclToken",
              "/v1/acl/token",
              "/v1/acl/token/{id}",
              "/v1/acl/tokens",
              {"Create an ACL token.", "Read an ACL token by accessor ID.",
               "Replace an ACL token's description and links.", "Revoke an ACL token.",
               "List ACL tokens."},
              {"policy", "role", "authmethod", "servicename"}},
             all);
  Add<AuthMethod>({"AclAuthMethod",
                   "/v1/acl/auth-method",
                   "/v1/acl/auth-method/{name}",
                   "/v1/acl/auth-methods",
                   {"Create an auth method.", "Read an auth method.", "Replace an auth method.",
                    "Delete an auth method with its binding rules and tokens.",
                    "List auth methods without their configuration."}},
                  all);
  Add<BindingRule>({"AclBindingRule",
                    "/v1/acl/binding-rule",
                    "/v1/acl/binding-rule/{id}",
                    "/v1/acl/binding-rules",
                    {"Create a binding rule.", "Read a binding rule.", "Replace a binding rule.",
                     "Delete a binding rule.", "List binding rules."},
                    {"authmethod"}},
                   all);
  all.insert(
      all.end(),
      {{"GET", "/v1/acl/policy/name/{name}", "aclPolicyReadByName", "Read an ACL policy by name.",
        api::kAclRead, &IfEnabled<Read<Policy, true>>, api::Reads::kBlocking},
       {"GET", "/v1/acl/role/name/{name}", "aclRoleReadByName", "Read an ACL role by name.",
        api::kAclRead, &IfEnabled<Read<Role, true>>, api::Reads::kBlocking},
       {"PUT", "/v1/acl/import/{kind}", "aclImport",
        "Store an ACL object of another cluster with its IDs and secret.", api::kAclWrite,
        &IfEnabled<Import>}});
  return all;
}

}  // namespace konsul::acl
