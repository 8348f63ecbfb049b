#include "core/mesh/config/request.h"

#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/acl/policy/denial.h"
#include "core/api/namespaces.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/catalog/kept.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/fields.h"
#include "core/mesh/defaults/name.h"
#include "core/portal/model/profile.h"

namespace konsul::mesh {
namespace {

using api::Access;
using api::Resource;

bool IsPublic(absl::string_view kind) {
  return kind == kProxyDefaults || kind == kMeshKind || kind == portal::kScorecard;
}

// The resource that guards reading. Certificates and providers may hold keys.
Resource GuardOf(absl::string_view kind) {
  if (kind == kServiceIntentions) return Resource::kIntention;
  const bool of_service = absl::StartsWith(kind, "service-") || absl::EndsWith(kind, "-gateway") ||
                          kind == portal::kCatalogEntry;
  return of_service ? Resource::kService : Resource::kMesh;
}

}  // namespace

absl::Status CheckTenancy(const http::Request& request) {
  if (request.Query("peer").value_or("").empty()) return absl::OkStatus();
  return absl::InvalidArgumentError("This endpoint has no data of peers: remove ?peer");
}

std::string KeyIn(const api::Call& call, absl::string_view name) {
  return Name(name, call.caller.name_space).Key();
}

std::string EntryNameIn(const api::Call& call, absl::string_view kind, absl::string_view name) {
  const KindFields* fields = FindKind(kind);
  if (fields != nullptr && fields->cluster_wide) return Name(name, "").Key();
  const absl::string_view given = call.request.Query("ns").value_or(
      call.request.headers.Get(api::kNamespaceHeader).value_or(""));
  return given == "*" && name == "*" ? Name(name, given).Key() : KeyIn(call, name);
}

absl::Status Rights::Check(Resource resource, absl::string_view key, Access access, bool noted) {
  const Name name = Name::FromKey(key);
  api::Node& root = call_.node.root;
  if (!call_.caller.is_checked() || !name.peer.empty()) return absl::OkStatus();
  if (name.space == "*" && access == Access::kWrite) {
    std::vector<std::string> all = root.namespaces->Names();
    all.insert(all.end(), {"default", "?"});  // only a rule for all future namespaces matches "?"
    for (const std::string& space : all) {
      KONSUL_RETURN_IF_ERROR(Check(resource, Name("*", space).Key(), access, noted));
    }
    return absl::OkStatus();
  }
  api::Caller there{.identity = call_.caller.identity, .audited = call_.caller.audited && noted};
  const bool foreign = name.space != "*" && name.space != call_.caller.name_space;
  if (foreign && there.identity != nullptr) {
    using enum api::AccessControl::Freshness;
    if (!others_.contains(name.space)) {
      others_.emplace(name.space,
                      root.access->ResolveIn(name.space, call_.caller.secret,
                                             call_.caller.confirmed ? kLatest : kCached));
    }
    KONSUL_ASSIGN_OR_RETURN(there.identity, others_.at(name.space));
  }
  if (name.name == "*" && access == Access::kRead &&
      (there.identity == nullptr ||
       !policy::DeniesPrefix(there.identity->authorizer, resource, ""))) {
    return absl::OkStatus();
  }
  absl::Status status = name.name == "*" && access == Access::kWrite
                            ? there.RequirePrefix(resource, "", access)
                            : there.Require(resource, name.name, access);
  for (api::Caller::Use& use : there.uses) {
    if (foreign) use.name = absl::StrCat(name.space, "/", use.name);
    call_.caller.Note(use);
  }
  return status;
}

absl::Status Rights::Require(Resource resource, absl::string_view key, Access access) {
  return Check(resource, key, access, true);
}

bool Rights::Allows(Resource resource, absl::string_view key, Access access) {
  return Check(resource, key, access, false).ok();
}

bool MayRead(const policy::Authorizer& rights, absl::string_view kind, absl::string_view name) {
  if (IsPublic(kind)) return true;
  // The wildcard applies to every service, so reading the intentions of any one is enough.
  const Resource guard = GuardOf(kind);
  if (guard == Resource::kIntention && name == "*") return !policy::DeniesPrefix(rights, guard, "");
  return rights.Reads(guard, guard == Resource::kMesh ? "" : name);
}

absl::Status AuthorizeRead(const api::Caller& caller, absl::string_view kind,
                           absl::string_view name) {
  if (IsPublic(kind)) return absl::OkStatus();
  if (name == "*" && caller.identity != nullptr &&
      MayRead(caller.identity->authorizer, kind, name)) {
    return absl::OkStatus();
  }
  const Resource guard = GuardOf(kind);
  return caller.Require(guard, guard == Resource::kMesh ? "" : name, Access::kRead);
}

http::Response ValueReply(const http::Request& request, const boost::json::value& value) {
  return api::JsonReply(request, [&](record::JsonWriter& json) { catalog::CopyJson(value, json); });
}

}  // namespace konsul::mesh
