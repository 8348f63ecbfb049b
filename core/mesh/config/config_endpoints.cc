// /v1/config (docs/reference/config-entries.md), and the helpers of request.h.
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "core/acl/policy/authorizer.h"
#include "core/acl/policy/denial.h"
#include "core/api/caller.h"
#include "core/api/endpoint.h"
#include "core/api/list.h"
#include "core/api/long_reads.h"
#include "core/api/parameters.h"
#include "core/api/permission.h"
#include "core/api/reply.h"
#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/catalog/kept.h"
#include "core/filter/filter.h"
#include "core/filter/type.h"
#include "core/http/message.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/feature.h"
#include "core/mesh/config/fields.h"
#include "core/mesh/config/place.h"
#include "core/mesh/config/request.h"
#include "core/mesh/config/schema.h"
#include "core/mesh/config/store.h"
#include "core/record/codec.h"
#include "core/record/json_reader.h"
#include "core/record/json_writer.h"
#include "core/state/meta.h"
#include "core/state/rows.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::mesh {
namespace {

using api::Access;
using api::Answer;
using api::Call;
using api::Resource;
using KindAndName = std::pair<absl::string_view, absl::string_view>;

// Consul responds with 500 to an entry that it can decode but not accept.
absl::Status AsConsul(const absl::Status& status) {
  if (!absl::IsInvalidArgument(status) || absl::StartsWith(status.message(), kDecodingFailed)) {
    return status;
  }
  return absl::FailedPreconditionError(status.message());
}

// Traffic may be sent only to services that the caller can read.
absl::Status AuthorizeTargets(const api::Caller& caller, const Place& place) {
  if (const Place service = place["Service"]; !service.text().empty()) {
    KONSUL_RETURN_IF_ERROR(caller.Require(Resource::kService, service.text(), Access::kRead));
  }
  for (const char* key : {"Destination", "Redirect"}) {
    if (place[key]) KONSUL_RETURN_IF_ERROR(AuthorizeTargets(caller, place[key]));
  }
  for (const char* key : {"Routes", "Splits", "Failover", "Targets"}) {
    for (const Place& each : place[key].items()) {
      KONSUL_RETURN_IF_ERROR(AuthorizeTargets(caller, each));
    }
  }
  return absl::OkStatus();
}

absl::Status AuthorizeWrite(const api::Caller& caller, const Entry& entry) {
  if (!caller.is_checked()) return absl::OkStatus();
  if (entry.kind == kServiceIntentions) {
    return entry.name == "*" ? caller.RequirePrefix(Resource::kIntention, "", Access::kWrite)
                             : caller.Require(Resource::kIntention, entry.name, Access::kWrite);
  }
  if (!absl::StartsWith(entry.kind, "service-")) {
    return caller.Require(Resource::kMesh, "", Access::kWrite);
  }
  KONSUL_RETURN_IF_ERROR(caller.Require(Resource::kService, entry.name, Access::kWrite));
  const boost::json::value json = entry.Json();
  return AuthorizeTargets(caller, Place(&json));
}

Answer Put(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckTenancy(call.request));
  KONSUL_ASSIGN_OR_RETURN(const auto cas, api::ParseNumber(call.request, "cas"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  absl::StatusOr<Entry> entry = ParseEntry(body);
  KONSUL_RETURN_IF_ERROR(AsConsul(entry.status()));
  KONSUL_RETURN_IF_ERROR(AuthorizeWrite(call.caller, *entry));
  KONSUL_ASSIGN_OR_RETURN(const bool written,
                          WriteEntry(call.node, {*std::move(entry), false, cas}));
  return api::BoolReply(call.request, written);
}

Answer Delete(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckTenancy(call.request));
  const KindAndName path = absl::StrSplit(call.rest, absl::MaxSplits('/', 1));
  if (path.second.empty())
    return absl::NotFoundError("Must provide both a kind and name to delete");
  KONSUL_RETURN_IF_ERROR(CheckKind(path.first));
  KONSUL_ASSIGN_OR_RETURN(const auto cas, api::ParseNumber(call.request, "cas"));
  const Entry entry = {std::string(path.first), std::string(path.second), "{}"};
  KONSUL_RETURN_IF_ERROR(entry.Validate());
  KONSUL_RETURN_IF_ERROR(AuthorizeWrite(call.caller, entry));
  KONSUL_ASSIGN_OR_RETURN(const bool deleted, WriteEntry(call.node, {entry, true, cas}));
  return cas ? api::BoolReply(call.request, deleted)
             : ValueReply(call.request, boost::json::object());
}

// Without a kind, entries of all kinds.
Answer List(Call& call, absl::string_view kind) {
  std::shared_ptr<const filter::Type> type;
  std::optional<filter::Filter> filter;
  if (const absl::string_view text = call.request.Query("filter").value_or(""); !text.empty()) {
    type = std::make_shared<filter::Type>(FilterType(kind));
    const absl::StatusOr<filter::Filter> made = filter::Filter::Make(text, *type);
    KONSUL_RETURN_IF_ERROR(
        AsConsul(Annotate(made.status(), "Failed to create boolean expression evaluator")));
    filter = *made;
  }
  const std::string prefix = kind.empty() ? "" : EntryKey(kind, "");
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet& watches) {
    watches.Prefix(Entry::kTable, prefix);
    return state::LastChange(txn, Entry::kTable);
  };
  KONSUL_ASSIGN_OR_RETURN(auto tables, api::Freeze(call, query));
  // The filter points to `type`.
  const auto write = [type, filter](const api::FrozenTables& frozen, absl::string_view,
                                    absl::string_view row,
                                    record::JsonWriter& json) -> absl::Status {
    KONSUL_RETURN_IF_ERROR(frozen.Work(filter ? filter->steps() * row.size() : 0));
    KONSUL_ASSIGN_OR_RETURN(const Entry entry, record::Decode<Entry>(row));
    const boost::json::value value = entry.Json();
    if (!filter || filter->Keeps(value)) catalog::CopyJson(value, json);
    return absl::OkStatus();
  };
  const auto visible = [](const policy::Authorizer& rights, absl::string_view key,
                          absl::string_view) -> absl::StatusOr<bool> {
    const KindAndName parts = absl::StrSplit(key, absl::ByChar('\0'));
    return MayRead(rights, parts.first, parts.second);
  };
  return api::ListReply(call, std::move(tables), {Entry::kTable, prefix, write, visible});
}

Answer Get(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckTenancy(call.request));
  const KindAndName path = absl::StrSplit(call.rest, absl::MaxSplits('/', 1));
  if (!call.rest.empty()) KONSUL_RETURN_IF_ERROR(AsConsul(CheckKind(path.first)));
  if (!absl::StrContains(call.rest, '/')) return List(call, path.first);
  KONSUL_RETURN_IF_ERROR(AuthorizeRead(call.caller, path.first, path.second));
  const std::string key = EntryKey(path.first, path.second);
  std::optional<Entry> entry;
  KONSUL_RETURN_IF_ERROR(api::Read(
      call, [&](const state::ReadTxn& txn, state::WatchSet& watches) -> absl::StatusOr<Index> {
        watches.Key(Entry::kTable, key);
        KONSUL_ASSIGN_OR_RETURN(entry, state::FindRow<Entry>(txn, key));
        return entry ? Index(entry->modify_index) : state::LastRemoval(txn, Entry::kTable);
      }));
  if (entry) return ValueReply(call.request, entry->Json());
  return http::Response::Text(404, absl::StrCat("Config entry not found for ", InQuotes(path.first),
                                                " / ", InQuotes(path.second)));
}

}  // namespace

bool MayRead(const policy::Authorizer& rights, absl::string_view kind, absl::string_view name) {
  if (kind == kProxyDefaults || kind == kMeshKind) return true;
  if (kind != kServiceIntentions) return rights.Reads(Resource::kService, name);
  // The wildcard applies to every service, so reading the intentions of any one is enough.
  return name == "*" ? !policy::DeniesPrefix(rights, Resource::kIntention, "")
                     : rights.Reads(Resource::kIntention, name);
}

absl::Status AuthorizeRead(const api::Caller& caller, absl::string_view kind,
                           absl::string_view name) {
  if (kind == kProxyDefaults || kind == kMeshKind) return absl::OkStatus();
  if (name == "*" && caller.identity != nullptr &&
      MayRead(caller.identity->authorizer, kind, name)) {
    return absl::OkStatus();
  }
  return caller.Require(kind == kServiceIntentions ? Resource::kIntention : Resource::kService,
                        name, Access::kRead);
}

absl::Status CheckTenancy(const http::Request& request) {
  const auto check = [](absl::string_view what, std::optional<absl::string_view> value,
                        bool has_default) {
    if (!value || value->empty() || (has_default && absl::EqualsIgnoreCase(*value, "default"))) {
      return absl::OkStatus();
    }
    return absl::InvalidArgumentError(absl::StrCat(
        what, " ", InQuotes(*value), " is not supported: the mesh has ",
        has_default ? "only the default namespace and partition" : "no peers or sameness groups"));
  };
  absl::Status status = check("Namespace", request.Query("ns"), true);
  status.Update(check("Namespace", request.headers.Get("X-Consul-Namespace"), true));
  status.Update(check("Partition", request.Query("partition"), true));
  status.Update(check("Partition", request.headers.Get("X-Consul-Partition"), true));
  status.Update(check("Peer", request.Query("peer"), false));
  status.Update(check("Sameness group", request.Query("sameness-group"), false));
  return status;
}

http::Response ValueReply(const http::Request& request, const boost::json::value& value) {
  return api::JsonReply(request, [&](record::JsonWriter& json) { catalog::CopyJson(value, json); });
}

api::Endpoints ConfigEndpoints() {
  // Not kService, which would subject reads to the network segments of the catalog.
  constexpr auto kScope = api::Permission::Scope::kHandler;
  constexpr api::Permission kRead("per-kind", Resource::kMesh, Access::kRead, kScope);
  constexpr api::Permission kWrite("per-kind", Resource::kMesh, Access::kWrite, kScope);
  return {
      {.method = "PUT",
       .path = "/v1/config",
       .name = "configWrite",
       .about = "Create or replace a config entry.",
       .needs = kWrite,
       .handler = &Put,
       .parameters = {"cas"}},
      {.method = "GET",
       .path = "/v1/config/{entry}",
       .name = "configRead",
       .about = "Read a config entry, or list the entries of a kind.",
       .needs = kRead,
       .handler = &Get,
       .reads = api::Reads::kBlocking,
       .parameters = {"filter"}},
      {.method = "DELETE",
       .path = "/v1/config/{entry}",
       .name = "configDelete",
       .about = "Delete a config entry.",
       .needs = kWrite,
       .handler = &Delete,
       .parameters = {"cas"}},
  };
}

}  // namespace konsul::mesh
