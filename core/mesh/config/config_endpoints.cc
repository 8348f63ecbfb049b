// /v1/config (docs/reference/config-entries.md).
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
#include "core/api/caller.h"
#include "core/api/endpoint.h"
#include "core/api/list.h"
#include "core/api/long_reads.h"
#include "core/api/mesh.h"
#include "core/api/parameters.h"
#include "core/api/permission.h"
#include "core/api/reply.h"
#include "core/api/warning.h"
#include "core/base/ids.h"
#include "core/base/status.h"
#include "core/catalog/kept.h"
#include "core/env/pki.h"
#include "core/filter/filter.h"
#include "core/filter/type.h"
#include "core/http/message.h"
#include "core/mesh/config/api_gateway.h"
#include "core/mesh/config/chain_parts.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/exported_routing.h"
#include "core/mesh/config/feature.h"
#include "core/mesh/config/fields.h"
#include "core/mesh/config/place.h"
#include "core/mesh/config/request.h"
#include "core/mesh/config/schema.h"
#include "core/mesh/config/store.h"
#include "core/mesh/config/tenancy.h"
#include "core/mesh/config/warnings.h"
#include "core/mesh/defaults/name.h"
#include "core/portal/model/profile.h"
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
absl::Status AuthorizeTargets(Rights& rights, const std::string& own, const Place& place) {
  if (const Place service = place["Service"]; !service.text().empty()) {
    Name name = Name::FromKey(service.text());
    if (name.name.empty()) name.name = own;
    KONSUL_RETURN_IF_ERROR(rights.Require(Resource::kService, name.Key(), Access::kRead));
  }
  for (const char* key : {"Destination", "Redirect"}) {
    if (place[key]) KONSUL_RETURN_IF_ERROR(AuthorizeTargets(rights, own, place[key]));
  }
  for (const char* key : {"Routes", "Splits", "Failover", "Targets"}) {
    for (const Place& each : place[key].items()) {
      KONSUL_RETURN_IF_ERROR(AuthorizeTargets(rights, own, each));
    }
  }
  return absl::OkStatus();
}

absl::Status AuthorizeWrite(const Call& call, const Entry& entry) {
  if (!call.caller.is_checked()) return absl::OkStatus();
  Rights rights(call);
  if (entry.kind == kServiceIntentions) {
    return rights.Require(Resource::kIntention, entry.name, Access::kWrite);
  }
  if (!absl::StartsWith(entry.kind, "service-") && entry.kind != portal::kCatalogEntry) {
    return call.caller.Require(Resource::kMesh, "", Access::kWrite);
  }
  KONSUL_RETURN_IF_ERROR(rights.Require(Resource::kService, entry.name, Access::kWrite));
  const boost::json::value json = entry.Json();
  // As in Consul: a script can do all that the proxy's process can.
  if (Place(&json)["EnvoyExtensions"])
    KONSUL_RETURN_IF_ERROR(call.caller.Require(Resource::kMesh, "", Access::kWrite));
  return AuthorizeTargets(rights, Name::FromKey(entry.name).name, Place(&json));
}

// An extension may be an access rule, so removing one takes the same right as adding it.
absl::StatusOr<bool> WriteAsCaller(Call& call, const Change& change) {
  return EditEntries(call.node, [&](Entries& entries) -> absl::StatusOr<std::optional<Change>> {
    if (change.entry.kind != kServiceDefaults || !call.caller.is_checked())
      return std::optional(change);
    KONSUL_ASSIGN_OR_RETURN(const auto* stored, entries.Find(kServiceDefaults, change.entry.name));
    if (stored != nullptr && stored->contains("EnvoyExtensions"))
      KONSUL_RETURN_IF_ERROR(call.caller.Require(Resource::kMesh, "", Access::kWrite));
    return std::optional(change);
  });
}

// Envoy would reject it, and keep the gateway's other certificates from being renewed.
absl::Status CheckCertificate(const Call& call, const Entry& entry) {
  const auto* mesh = call.node.Find<api::Mesh>();
  if (entry.kind != kInlineCertificate || mesh == nullptr || mesh->options.pki == nullptr)
    return absl::OkStatus();
  const boost::json::value json = entry.Json();
  const absl::string_view certificate = Place(&json)["Certificate"].text();
  KONSUL_ASSIGN_OR_RETURN(const env::Pki::Info info, mesh->options.pki->Inspect(certificate));
  if (!(info.key.type == "rsa" && info.key.bits >= 2048) &&
      !(info.key.type == "ec" && info.key.bits >= 256)) {
    return absl::InvalidArgumentError(
        "use an RSA key of at least 2048 bits, or an EC key of at least 256");
  }
  if (info.common_name.empty() && info.dns_names.empty())
    return absl::InvalidArgumentError("the certificate needs a common name or a DNS name");
  return mesh->options.pki->CheckKey(certificate, Place(&json)["PrivateKey"].text());
}

// Adds a warning for each peer of the entry that may be misspelt.
void WarnOfUnknownPeers(Call& call, const state::ReadTxn& tables, const Entry& entry,
                        boost::json::object json, std::vector<std::string>& warnings) {
  const auto* const imports = call.node.root.Find<ImportedRouting>();
  if (imports == nullptr || (entry.kind != kExportedServices && !HasQualifiedNames(entry))) return;
  for (const std::string& peer : PeersIn(std::move(json))) {
    if (warnings.size() >= kWarningsMax) return;
    if (!imports->lacks_peering(call, tables, peer)) continue;
    warnings.push_back(absl::StrCat("Peer ", InQuotes(peer), " has no effect in ",
                                    call.node.options.datacenter,
                                    " until there is a peering of that name."));
  }
}

// With the warnings about the entry that is stored under `key`.
Answer WithWarnings(Call& call, const std::string& key, http::Response response) {
  const api::FrozenTables tables(call.node.long_reads, call.node.store);
  KONSUL_ASSIGN_OR_RETURN(const auto entry, state::FindRow<Entry>(tables, key));
  if (!entry || (entry->kind == kServiceIntentions && !HasQualifiedNames(*entry))) return response;
  StoredEntries entries(tables);
  boost::json::object json = entry->Json();
  KONSUL_RETURN_IF_ERROR(tables.Work(entry->body.size()));
  KONSUL_ASSIGN_OR_RETURN(auto warnings, WarningsOf(entries, json));
  WarnOfUnknownPeers(call, tables, *entry, std::move(json), warnings);
  for (const std::string& each : warnings) {
    response.headers.Add(api::kWarningHeader,
                         absl::StrCat(NameOf(entry->kind, entry->name), ": ", each));
  }
  return response;
}

Answer Put(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckTenancy(call.request));
  KONSUL_ASSIGN_OR_RETURN(const auto cas, api::ParseNumber(call.request, "cas"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value body, record::ParseJson(call.request.body));
  // Each pass over a large entry takes milliseconds.
  const auto pace = [&] { return call.node.long_reads.Work(call.request.body.size()); };
  KONSUL_RETURN_IF_ERROR(pace());
  absl::StatusOr<Entry> entry = ParseEntry(
      body, Origin::kConfig, Name::FromKey(EntryNameIn(call, kServiceIntentions, "*")).space,
      call.node.long_reads.BackgroundPace());
  KONSUL_RETURN_IF_ERROR(AsConsul(entry.status()));
  KONSUL_RETURN_IF_ERROR(pace());
  KONSUL_RETURN_IF_ERROR(AuthorizeWrite(call, *entry));
  KONSUL_RETURN_IF_ERROR(pace());
  KONSUL_RETURN_IF_ERROR(AsConsul(
      Annotate(CheckCertificate(call, *entry), "inline-certificate " + InQuotes(entry->name))));
  const std::string key = entry->Key();
  KONSUL_ASSIGN_OR_RETURN(const bool written, WriteAsCaller(call, {*std::move(entry), false, cas}));
  const http::Response response = api::BoolReply(call.request, written);
  return written ? WithWarnings(call, key, response).value_or(response) : response;
}

Answer Delete(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckTenancy(call.request));
  const KindAndName path = absl::StrSplit(call.rest, absl::MaxSplits('/', 1));
  if (path.second.empty())
    return absl::NotFoundError("Must provide both a kind and name to delete");
  KONSUL_RETURN_IF_ERROR(CheckKind(path.first));
  KONSUL_ASSIGN_OR_RETURN(const auto cas, api::ParseNumber(call.request, "cas"));
  const Entry entry = {std::string(path.first), EntryNameIn(call, path.first, path.second), "{}"};
  KONSUL_RETURN_IF_ERROR(entry.Validate());
  KONSUL_RETURN_IF_ERROR(AuthorizeWrite(call, entry));
  KONSUL_ASSIGN_OR_RETURN(const bool deleted, WriteAsCaller(call, {entry, true, cas}));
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
    watches.Prefix(Entry::kTable, HasStatus(kind) ? "" : prefix);
    return state::LastChange(txn, Entry::kTable);
  };
  KONSUL_ASSIGN_OR_RETURN(auto tables, api::Freeze(call, query));
  // The intentions of all namespaces are listed in the default one.
  const auto listed = [space = std::string(call.caller.name_space)](absl::string_view key) {
    const Name name = Name::FromKey(key.substr(key.find('\0') + 1));
    return space == (name.space == "*" ? "default" : name.space);
  };
  // The filter points to `type`.
  const auto write = [type, filter, listed](const api::FrozenTables& frozen, absl::string_view key,
                                            absl::string_view row,
                                            record::JsonWriter& json) -> absl::Status {
    if (!listed(key)) return absl::OkStatus();
    KONSUL_RETURN_IF_ERROR(frozen.Work(filter ? filter->steps() * row.size() : 0));
    KONSUL_ASSIGN_OR_RETURN(const Entry entry, record::Decode<Entry>(row));
    StoredEntries entries(frozen);
    KONSUL_ASSIGN_OR_RETURN(const boost::json::value value, WithStatus(entries, entry));
    if (!filter || filter->Keeps(value)) catalog::CopyJson(value, json);
    return absl::OkStatus();
  };
  const auto visible = [listed](const policy::Authorizer& rights, absl::string_view key,
                                absl::string_view) -> absl::StatusOr<bool> {
    const KindAndName parts = absl::StrSplit(key, absl::ByChar('\0'));
    return !listed(key) || MayRead(rights, parts.first, Name::FromKey(parts.second).name);
  };
  return api::ListReply(call, std::move(tables), {Entry::kTable, prefix, write, visible});
}

Answer Get(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckTenancy(call.request));
  const KindAndName path = absl::StrSplit(call.rest, absl::MaxSplits('/', 1));
  if (!call.rest.empty()) KONSUL_RETURN_IF_ERROR(AsConsul(CheckKind(path.first)));
  if (!absl::StrContains(call.rest, '/')) return List(call, path.first);
  KONSUL_RETURN_IF_ERROR(AuthorizeRead(call.caller, path.first, path.second));
  const std::string key = EntryKey(path.first, EntryNameIn(call, path.first, path.second));
  boost::json::value shown;
  KONSUL_RETURN_IF_ERROR(api::Read(
      call, [&](const state::ReadTxn& txn, state::WatchSet& watches) -> absl::StatusOr<Index> {
        watches.Key(Entry::kTable, key);
        StoredEntries entries(txn, HasStatus(path.first) ? &watches : nullptr);
        KONSUL_ASSIGN_OR_RETURN(const auto entry, state::FindRow<Entry>(txn, key));
        shown = nullptr;
        if (!entry) return state::LastRemoval(txn, Entry::kTable);
        KONSUL_ASSIGN_OR_RETURN(shown, WithStatus(entries, *entry));
        return std::max(Index(entry->modify_index), entries.index());
      }));
  if (!shown.is_null()) return WithWarnings(call, key, ValueReply(call.request, shown));
  return http::Response::Text(404, absl::StrCat("Config entry not found for ", InQuotes(path.first),
                                                " / ", InQuotes(path.second)));
}

}  // namespace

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
