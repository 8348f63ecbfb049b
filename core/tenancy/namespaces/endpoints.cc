// /v1/namespace and /v1/namespaces (docs/reference/api/namespaces.md).
#include "core/acl/endpoints.h"

#include <boost/json/value.hpp>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/acl/commands.h"
#include "core/acl/tenancy.h"
#include "core/api/execute.h"
#include "core/api/namespaces.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/state/rows.h"
#include "core/state/scope.h"
#include "core/tenancy/namespaces/feature.h"

namespace konsul::namespaces {
namespace {

using api::Answer;
using api::Call;
using state::Table;
using tenant::Link;
using tenant::Namespace;

// Drops the links that lead nowhere.
template <typename Target>
absl::Status NameLinks(const state::ReadTxn& tables, std::vector<Link>& links) {
  for (Link& link : links) {
    KONSUL_ASSIGN_OR_RETURN(const auto target, state::FindRow<Target>(tables, link.id));
    link.name = target ? target->name : "";
  }
  std::erase_if(links, [](const Link& link) { return link.name.empty(); });
  return absl::OkStatus();
}

absl::Status NameLinks(const state::ReadTxn& tables, Namespace& space) {
  KONSUL_RETURN_IF_ERROR(NameLinks<acl::Policy>(tables, space.acls.policies));
  return NameLinks<acl::Role>(tables, space.acls.roles);
}

template <typename Target>
absl::Status ReadLinks(const state::ReadTxn& tables, const boost::json::value& acls,
                       absl::string_view member, std::vector<Link>& links) {
  links.clear();
  record::JsonReader reader(acls);
  const boost::json::array* list = reader.List(member);
  if (list == nullptr) return record::Within("ACLs", reader.status());
  for (const boost::json::value& each : *list) {
    Link link;
    KONSUL_RETURN_IF_ERROR(record::ReadJson(each, record::Others::kRefused, link));
    KONSUL_ASSIGN_OR_RETURN(const auto target, link.id.empty()
                                                   ? acl::FindByName<Target>(tables, link.name)
                                                   : acl::FindIn<Target>(tables, "", link.id));
    if (!target) {
      return absl::InvalidArgumentError(absl::StrCat("ACLs.", member, ": no ", Target::kNoun, " \"",
                                                     link.id.empty() ? link.name : link.id,
                                                     "\" in the default namespace"));
    }
    link.id = target->id;
    if (!absl::c_linear_search(links, link)) links.push_back(std::move(link));
  }
  return absl::OkStatus();
}

// Consul's clients know neither Quota nor Suspended, so these stay unless the body has them.
absl::StatusOr<Namespace> ReadNamespace(const Call& call, const boost::json::value& body,
                                        const Namespace& before) {
  Namespace space{.name = before.name, .quota = before.quota, .suspended = before.suspended};
  KONSUL_RETURN_IF_ERROR(record::ReadJson(body, record::Others::kRefused, space));
  space.name = space.name.empty() ? before.name : absl::AsciiStrToLower(space.name);
  if (const boost::json::value* acls = record::JsonReader(body).Object("ACLs")) {
    const auto tables = call.node.store.Read();
    KONSUL_RETURN_IF_ERROR(
        ReadLinks<acl::Policy>(*tables, *acls, "PolicyDefaults", space.acls.policies));
    KONSUL_RETURN_IF_ERROR(ReadLinks<acl::Role>(*tables, *acls, "RoleDefaults", space.acls.roles));
  }
  if (const auto expires = space.meta.find(tenant::kExpiresMeta); expires != space.meta.end()) {
    KONSUL_RETURN_IF_ERROR(api::RequireLevel(call.node, state::kLevelZones));
    if (space.name == api::kDefaultNamespace || !tenant::ParseExpiry(expires->second)) {
      return absl::InvalidArgumentError(absl::StrCat(
          "Meta ", tenant::kExpiresMeta,
          ": use a time such as 2030-01-02T03:04:05Z, and a namespace other than default"));
    }
  }
  // Linking a policy to the tokens of a namespace is the management of ACLs.
  if (space.acls != before.acls) {
    KONSUL_RETURN_IF_ERROR(call.caller.Require(api::Resource::kAcl, "", api::Access::kWrite));
  }
  return space;
}

absl::Status AwaitLatest(api::Node& node) {
  return node.consensus.ReadBarrier(server::Consistency::kDefault, node.ReadDeadline()).status();
}

// Nothing if the row has changed since `before`.
absl::StatusOr<std::optional<http::Response>> StoreAndReply(Call& call, Namespace space,
                                                            const Namespace& before) {
  KONSUL_RETURN_IF_ERROR(space.Validate());
  KONSUL_ASSIGN_OR_RETURN(const state::Outcome outcome,
                          api::ExecuteAsServer(call.node, Store{space, before.modify_index}));
  if (!outcome.success) return std::nullopt;
  const bool same = state::SameRow(space, before);
  space.modify_index = same ? before.modify_index : outcome.index.value;
  space.create_index = before.create_index == 0 ? outcome.index.value : before.create_index;
  KONSUL_RETURN_IF_ERROR(NameLinks(*call.node.store.Read(), space));
  return api::RecordReply(call.request, space);
}

Answer Create(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, acl::ReadBody(call));
  KONSUL_RETURN_IF_ERROR(AwaitLatest(call.node));
  KONSUL_ASSIGN_OR_RETURN(Namespace space, ReadNamespace(call, body, {}));
  const std::string name = space.name;
  if (name != api::kDefaultNamespace) space.id = call.node.env.secrets.Next() | 1U;
  KONSUL_ASSIGN_OR_RETURN(auto response, StoreAndReply(call, std::move(space), {}));
  if (response) return *std::move(response);
  return absl::FailedPreconditionError(absl::StrCat("Namespace \"", name, "\" already exists"));
}

Answer Update(Call& call) {
  constexpr int kAttempts = 8;
  const std::string name = absl::AsciiStrToLower(call.rest);
  KONSUL_RETURN_IF_ERROR(api::ValidateNamespace(name));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, acl::ReadBody(call));
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    KONSUL_RETURN_IF_ERROR(AwaitLatest(call.node));
    KONSUL_ASSIGN_OR_RETURN(const auto before, tenant::Find(*call.node.store.Read(), name));
    if (!before) return absl::NotFoundError(api::NoSuchNamespace(name).message());
    KONSUL_ASSIGN_OR_RETURN(Namespace space, ReadNamespace(call, body, *before));
    if (space.name != name) {
      return absl::InvalidArgumentError("A namespace cannot be renamed: Name must match the path");
    }
    space.id = before->id;
    KONSUL_ASSIGN_OR_RETURN(auto response, StoreAndReply(call, std::move(space), *before));
    if (response) return *std::move(response);
  }
  return absl::FailedPreconditionError(kKeepsChanging);
}

Answer Delete(Call& call) {
  const std::string name = absl::AsciiStrToLower(call.rest);
  KONSUL_RETURN_IF_ERROR(api::ValidateNamespace(name));
  if (name == api::kDefaultNamespace) {
    return absl::InvalidArgumentError("The default namespace cannot be deleted");
  }
  KONSUL_RETURN_IF_ERROR(RemoveInSteps(call.node.root, {name}).status());
  return api::BoolReply(call.request, true);
}

// Operators see all namespaces, and others those in which they have any permission. May suspend.
bool Sees(const Call& call, const Namespace& space) {
  const api::Caller& caller = call.caller;
  if (space.id == 0 || caller.Allows(api::Resource::kOperator, "", api::Access::kRead)) return true;
  return call.node.access
      ->ResolveIn(space.name, caller.secret, api::AccessControl::Freshness::kCached)
      .ok();
}

// The visible ones with this name, or all. The default namespace is the first.
absl::StatusOr<std::vector<Namespace>> Visible(Call& call, const std::optional<std::string>& name) {
  std::vector<Namespace> spaces;
  const auto query = [&](const state::ReadTxn& tables,
                         state::WatchSet& watches) -> absl::StatusOr<Index> {
    watches.Prefix(Table::kNamespaces, "");
    KONSUL_ASSIGN_OR_RETURN(
        auto first, tenant::Find(tables, name.value_or(std::string(api::kDefaultNamespace))));
    if (first) spaces.push_back(*std::move(first));
    if (!name) {
      KONSUL_RETURN_IF_ERROR(state::ScanRows<Namespace>(tables, "", [&](Namespace each) {
        if (each.id != 0) spaces.push_back(std::move(each));
        return true;
      }));
    }
    for (Namespace& each : spaces) KONSUL_RETURN_IF_ERROR(NameLinks(tables, each));
    return state::LastChange(tables, Table::kNamespaces);
  };
  KONSUL_RETURN_IF_ERROR(api::Freeze(call, query).status());
  const size_t hidden =
      std::erase_if(spaces, [&](const Namespace& each) { return !Sees(call, each); });
  // A read by name must not reveal whether that namespace exists.
  call.caller.filtered |= hidden > 0 && !name;
  return spaces;
}

absl::StatusOr<Namespace> VisibleOne(Call& call) {
  const std::string name = absl::AsciiStrToLower(call.rest);
  KONSUL_RETURN_IF_ERROR(api::ValidateNamespace(name));
  KONSUL_ASSIGN_OR_RETURN(std::vector<Namespace> spaces, Visible(call, name));
  if (spaces.empty()) return absl::NotFoundError(api::NoSuchNamespace(name).message());
  return std::move(spaces.front());
}

Answer List(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<Namespace> spaces, Visible(call, std::nullopt));
  return api::RecordReply(call.request, spaces);
}

Answer Read(Call& call) {
  const absl::StatusOr<Namespace> space = VisibleOne(call);
  // With the index, so that a client can wait for it.
  if (absl::IsNotFound(space.status())) return api::ErrorReply(space.status());
  KONSUL_RETURN_IF_ERROR(space.status());
  return api::RecordReply(call.request, *space);
}

Answer ReadUsage(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Namespace space, VisibleOne(call));
  state::ScopedStore scoped(call.node.store, space.id);
  if (space.id == 0) {
    KONSUL_RETURN_IF_ERROR(call.caller.Require(api::Resource::kOperator, "", api::Access::kRead));
  }
  state::TableStore& store = space.id == 0 ? call.node.store : scoped;
  return api::JsonReply(call.request, [&](record::JsonWriter& json) {
    json.BeginObject();
    json.Add("Keys", store.CountRows(Table::kKv));
    if (space.id != 0) json.Add("Bytes", state::Usage::Of(*store.Read()).bytes);
    json.Add("Instances", store.CountRows(Table::kServices));
    json.Add("Sessions", store.CountRows(Table::kSessions));
    json.Key("Quota");
    record::WriteJson(space.quota, json);
    json.EndObject();
  });
}

}  // namespace

api::Endpoints MakeEndpoints() {
  using api::Reads;
  const api::Schema schema = {"Namespace", &record::Describe<Namespace>};
  return {
      {.method = "PUT",
       .path = "/v1/namespace",
       .name = "namespaceCreate",
       .about = "Create a namespace.",
       .needs = api::kOperatorWrite,
       .handler = &Create,
       .records = {schema},
       .conflict_status = 409},
      {.method = "GET",
       .path = "/v1/namespace/{name}",
       .name = "namespaceRead",
       .about = "Read a namespace.",
       .needs = api::kAnyToken,
       .handler = &Read,
       .reads = Reads::kBlocking,
       .records = {schema}},
      {.method = "PUT",
       .path = "/v1/namespace/{name}",
       .name = "namespaceUpdate",
       .about = "Update a namespace, its quotas or its suspension.",
       .needs = api::kOperatorWrite,
       .handler = &Update,
       .records = {schema},
       .conflict_status = 409},
      {.method = "DELETE",
       .path = "/v1/namespace/{name}",
       .name = "namespaceDelete",
       .about = "Delete a namespace and everything in it.",
       .needs = api::kOperatorWrite,
       .handler = &Delete},
      {.method = "GET",
       .path = "/v1/namespace/{name}/usage",
       .name = "namespaceUsage",
       .about = "Read what a namespace stores, and its quotas.",
       .needs = api::kAnyToken,
       .handler = &ReadUsage,
       .reads = Reads::kConsistency},
      {.method = "GET",
       .path = "/v1/namespaces",
       .name = "namespaceList",
       .about = "List the namespaces in which the token has permissions.",
       .needs = api::kAnyToken,
       .handler = &List,
       .reads = Reads::kBlocking,
       .records = {schema}},
  };
}

}  // namespace konsul::namespaces
