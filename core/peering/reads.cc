// The catalog and health endpoints with `?peer=` (docs/reference/api/peering.md#imported-services).
#include "core/acl/policy/denial.h"
#include "core/api/filtering.h"
#include "core/api/namespaces.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"
#include "core/peering/feature.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::peering {
namespace {

namespace json = boost::json;
using api::Answer;
using api::Call;
using api::FrozenTables;
using record::JsonWriter;

absl::string_view PeerOf(const Call& call) { return call.request.Query("peer").value_or(""); }

// The peer's namespace, which the response then shows.
absl::StatusOr<std::string> SpaceOf(const Call& call) {
  KONSUL_ASSIGN_OR_RETURN(std::string space,
                          api::NamespaceOf({.needs = api::kAnyToken}, call.request));
  if (space.empty()) space = std::string(api::kDefaultNamespace);
  KONSUL_RETURN_IF_ERROR(api::ValidateNamespace(space));
  call.request.name_space = space == api::kDefaultNamespace ? "" : space;
  return space;
}

absl::StatusOr<std::unique_ptr<FrozenTables>> FreezeAt(Call& call, const std::string& version) {
  return api::Freeze(
      call, [&](const state::ReadTxn& txn, state::WatchSet& watches) -> absl::StatusOr<Index> {
        watches.Key(kImports, version);
        if (const uint64_t index = NumberAt(txn, version)) return Index(index);
        KONSUL_ASSIGN_OR_RETURN(const Index removed, state::LastRemoval(txn, kImports));
        KONSUL_ASSIGN_OR_RETURN(const Index ended, state::LastChange(txn, Peering::kTable));
        return std::max(removed, ended);
      });
}

using WriteItem = std::function<absl::Status(const FrozenTables&, const Item&, JsonWriter&)>;

api::Rows RowsOf(std::string prefix, WriteItem write) {
  return {
      .table = kImports,
      .prefix = std::move(prefix),
      .write = [write = std::move(write)](const FrozenTables& tables, absl::string_view,
                                          absl::string_view value,
                                          JsonWriter& out) -> absl::Status {
        KONSUL_ASSIGN_OR_RETURN(const Item item, record::Decode<Item>(value));
        return write(tables, item, out);
      },
      .visible = [](const policy::Authorizer& rights, auto, auto) { return ReadsImports(rights); }};
}

json::object WithPeer(const auto& record, absl::string_view peer, const JsonWriter& out) {
  json::object object = ObjectOf(record, out.name_space());
  object["PeerName"] = absl::AsciiStrToLower(peer);
  return object;
}

// The request's filters, for a list of `Shown`.
template <typename Shown>
absl::StatusOr<Wanted> WantedBy(const http::Request& request) {
  KONSUL_ASSIGN_OR_RETURN(const auto wanted, catalog::Wanted::Read(request));
  KONSUL_ASSIGN_OR_RETURN(const auto filter, api::RecordFilter::Make<Shown>(request));
  return [=](const FrozenTables& tables, const catalog::Instance& each) -> absl::StatusOr<bool> {
    if (!wanted.Has(each.node, each.service)) return false;
    if constexpr (std::is_same_v<Shown, catalog::Instance>) {
      if (wanted.passing && !catalog::Passes(each.checks.front())) return false;
      return filter.Keeps(tables, each);
    } else {
      return filter.Keeps(tables, catalog::Join(each.node, each.service));
    }
  };
}

template <typename Shown, const char* kType>
Answer Instances(Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing service name");
  KONSUL_ASSIGN_OR_RETURN(const Wanted wanted, WantedBy<Shown>(call.request));
  std::string space, name;
  if (absl::string_view(kType) != kGateways) {
    KONSUL_ASSIGN_OR_RETURN(space, SpaceOf(call));
    name = std::string(call.rest);
  } else if (call.rest != "mesh-gateway") {
    return absl::InvalidArgumentError("With ?peer, the service kind must be mesh-gateway");
  }
  const std::string peer(PeerOf(call)), prefix = PrefixOf(peer, kType, space, name);
  KONSUL_ASSIGN_OR_RETURN(auto tables,
                          FreezeAt(call, PrefixOf(peer, kVersion, kType, space, name)));
  const auto joined = [=](const FrozenTables& frozen, const Item& item,
                          JsonWriter& out) -> absl::Status {
    const catalog::Instance each = item.AsInstance();
    KONSUL_ASSIGN_OR_RETURN(const bool kept, wanted(frozen, each));
    if (kept) catalog::CopyJson(WithPeer(catalog::Join(each.node, each.service), peer, out), out);
    return absl::OkStatus();
  };
  return api::ListReply(call, std::move(tables),
                        std::is_same_v<Shown, catalog::Instance> ? HealthRows(prefix, wanted)
                                                                 : RowsOf(prefix, joined));
}

Answer Services(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const std::string space, SpaceOf(call));
  KONSUL_ASSIGN_OR_RETURN(const Wanted wanted, WantedBy<catalog::ServiceNode>(call.request));
  KONSUL_ASSIGN_OR_RETURN(auto tables, FreezeAt(call, PrefixOf(PeerOf(call), kVersion)));
  // The instances of a service are adjacent.
  const auto name = std::make_shared<std::string>();
  api::Rows rows =
      RowsOf(PrefixOf(PeerOf(call), kInstances, space),
             [=, tags = std::set<std::string>()](const FrozenTables& frozen, const Item& item,
                                                 JsonWriter& out) mutable -> absl::Status {
               KONSUL_ASSIGN_OR_RETURN(const bool kept, wanted(frozen, item.AsInstance()));
               if (!kept) return absl::OkStatus();
               if (!absl::EqualsIgnoreCase(*name, item.name)) {
                 if (!name->empty()) out.EndArray();
                 out.Key(*name = item.name);
                 out.BeginArray();
                 tags.clear();
               }
               for (const std::string& tag : item.service.tags) {
                 if (tags.insert(tag).second) out.String(tag);
               }
               return absl::OkStatus();
             });
  rows.begin = [](JsonWriter& out) { out.BeginObject(); };
  rows.end = [name](JsonWriter& out) {
    if (!name->empty()) out.EndArray();
    out.EndObject();
  };
  return api::ListReply(call, std::move(tables), std::move(rows));
}

Answer NodeServices(Call& call) {
  if (call.rest.empty()) return absl::InvalidArgumentError("Missing node name");
  KONSUL_ASSIGN_OR_RETURN(const std::string space, SpaceOf(call));
  KONSUL_ASSIGN_OR_RETURN(const auto filter,
                          api::RecordFilter::Make<catalog::Service>(call.request));
  const std::string peer(PeerOf(call));
  KONSUL_ASSIGN_OR_RETURN(auto tables, FreezeAt(call, PrefixOf(peer, kVersion)));
  api::Rows rows = RowsOf(
      "", [=](const FrozenTables& frozen, const Item& item, JsonWriter& out) -> absl::Status {
        if (item.type != kInstances || item.space != space) return absl::OkStatus();
        KONSUL_ASSIGN_OR_RETURN(const bool kept, filter.Keeps(frozen, item.service));
        if (kept) catalog::CopyJson(WithPeer(item.AsInstance().service, peer, out), out);
        return absl::OkStatus();
      });
  std::vector<std::string>& keys = rows.keys.emplace();
  tables->ScanPrefix(kImports, PrefixOf(peer, kByNode, call.rest),
                     [&](auto, absl::string_view key) {
                       keys.emplace_back(key);
                       return true;
                     });
  absl::c_sort(keys);
  std::optional<Item> first;
  if (!keys.empty() && (call.caller.filter() == nullptr || ReadsImports(*call.caller.filter()))) {
    KONSUL_ASSIGN_OR_RETURN(first, state::FindRow<Item>(*tables, keys.front()));
  }
  KONSUL_RETURN_IF_ERROR(tables->status());
  rows.begin = [=](JsonWriter& out) {
    out.BeginObject();
    out.Key("Node");
    first ? catalog::CopyJson(WithPeer(first->AsInstance().node, peer, out), out) : out.Null();
    out.Key("Services");
    out.BeginArray();
  };
  rows.end = [](JsonWriter& out) {
    out.EndArray();
    out.EndObject();
  };
  return api::ListReply(call, std::move(tables), std::move(rows));
}

Answer Chain(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const std::string space, SpaceOf(call));
  const std::string peer = absl::AsciiStrToLower(PeerOf(call));
  KONSUL_RETURN_IF_ERROR(ValidateName(peer));
  return mesh::ReadChainOf(call, mesh::Name(call.rest, space, peer).Key());
}

}  // namespace

bool WatchRouting(const Call& call, state::WatchSet& watches) {
  if (call.caller.filter() != nullptr && !ReadsImports(*call.caller.filter())) return false;
  watches.Key(kImports, kDirectoryKey);
  return true;
}

absl::StatusOr<std::optional<mesh::Entry>> FindRouting(const state::ReadTxn& txn,
                                                       absl::string_view kind,
                                                       const mesh::Name& name, Index& index) {
  KONSUL_ASSIGN_OR_RETURN(const Index restored, state::LastRemoval(txn, kImports));
  const uint64_t directory = NumberAt(txn, kDirectoryKey);
  index = std::max(index, directory > 0 ? Index(directory) : restored);
  KONSUL_ASSIGN_OR_RETURN(
      auto item, state::FindRow<Item>(txn, PrefixOf(name.peer, kind, name.space, name.name)));
  if (!item) return std::nullopt;
  return mesh::Entry{item->type, name.Key(), std::move(item->entry)};
}

bool LacksPeering(const Call& call, const state::ReadTxn& txn, absl::string_view peer) {
  const policy::Authorizer* const rights = call.caller.filter();
  const bool may_know = rights == nullptr || ReadsImports(*rights) ||
                        rights->Decide(api::Resource::kPeering, "", api::Access::kRead).allowed;
  if (!may_know) return false;
  const auto row = state::FindRow<Peering>(txn, peer);
  return row.ok() && !row->has_value();
}

bool ReadsImports(const policy::Authorizer& rights) {
  const auto reads_all = [&](api::Resource resource) {
    return rights.DecidePrefix(resource, "", api::Access::kRead).allowed;
  };
  return (reads_all(api::Resource::kService) && reads_all(api::Resource::kNode)) ||
         policy::WritesAny(rights, api::Resource::kService);
}

api::Rows HealthRows(std::string prefix, Wanted wanted) {
  const std::string peer = prefix.substr(0, prefix.find('\0'));
  return RowsOf(
      std::move(prefix),
      [peer, wanted = std::move(wanted)](const FrozenTables& tables, const Item& item,
                                         JsonWriter& out) -> absl::Status {
        const catalog::Instance each = item.AsInstance();
        KONSUL_ASSIGN_OR_RETURN(const bool kept, wanted(tables, each));
        if (!kept) return absl::OkStatus();
        catalog::CopyJson(
            json::object{{"Node", WithPeer(each.node, peer, out)},
                         {"Service", WithPeer(each.service, peer, out)},
                         {"Checks", json::array(1, WithPeer(each.checks.front(), peer, out))}},
            out);
        return absl::OkStatus();
      });
}

api::Endpoints ImportedEndpoints() {
  const auto read = [](absl::string_view path, const char* name, api::Handler handler,
                       api::Uses uses = api::Uses::kService) {
    return api::Endpoint{.method = "GET",
                         .path = path,
                         .name = name,
                         .needs = api::kAnyToken,
                         .handler = handler,
                         .reads = api::Reads::kBlocking,
                         .tenancy = api::Tenancy::kNamed,
                         .uses = uses};
  };
  using catalog::Instance;
  using catalog::ServiceNode;
  return {
      read("/v1/health/service/{service}", "healthService", &Instances<Instance, kInstances>),
      read("/v1/health/connect/{service}", "healthConnect", &Instances<Instance, kProxies>),
      read("/v1/health/kind/{kind}", "healthKind", &Instances<Instance, kGateways>,
           api::Uses::kNothing),
      read("/v1/catalog/service/{service}", "catalogService", &Instances<ServiceNode, kInstances>),
      read("/v1/catalog/connect/{service}", "catalogConnect", &Instances<ServiceNode, kProxies>),
      read("/v1/discovery-chain/{service}", "discoveryChain", &Chain),
      read("/v1/catalog/services", "catalogServices", &Services, api::Uses::kNothing),
      read("/v1/catalog/node-services/{node}", "catalogNodeServices", &NodeServices,
           api::Uses::kNothing)};
}

}  // namespace konsul::peering
