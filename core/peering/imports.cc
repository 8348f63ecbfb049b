#include "core/peering/imports.h"

#include <boost/json/serialize.hpp>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "core/api/namespaces.h"
#include "core/base/hash.h"
#include "core/base/status.h"
#include "core/catalog/instances.h"
#include "core/mesh/config/schema.h"
#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"
#include "core/state/keys.h"
#include "core/state/rows.h"

namespace konsul::peering {
namespace {

constexpr size_t kNameMax = 255, kRootsMax = 32;
constexpr size_t kSortedBytes = 64;  // of an instance's node and ID, in its key

absl::Status Require(bool holds, absl::string_view what) {
  return holds ? absl::OkStatus() : absl::InvalidArgumentError(absl::StrCat("invalid ", what));
}

bool IsName(absl::string_view name) {
  return !name.empty() && name.size() <= kNameMax && name != "*" &&
         absl::c_none_of(name, absl::ascii_iscntrl);
}

bool IsDomain(absl::string_view name) {
  return name.size() <= kNameMax &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") == name.npos;
}

absl::Status Validate(const Item& item) {
  KONSUL_RETURN_IF_ERROR(Require(absl::c_linear_search(kTypes, item.type), "type"));
  KONSUL_RETURN_IF_ERROR(Require(item.type == kCluster || item.type == kGateways
                                     ? item.name.empty() && item.space.empty()
                                     : IsName(item.name) && api::ValidateNamespace(item.space).ok(),
                                 "service name"));
  if (item.type == kCluster) {
    KONSUL_RETURN_IF_ERROR(ValidateAddresses(item.servers));
    return Require(
        IsDomain(item.datacenter) && IsDomain(item.trust_domain) && item.roots.size() <= kRootsMax,
        "trust bundle");
  }
  if (item.is_entry()) return mesh::Entry{item.type, item.name, item.entry}.Validate();
  if (item.type == kService) return Require(IsDomain(item.protocol), "protocol");
  KONSUL_RETURN_IF_ERROR(state::ValidateNodeName(item.node.name));
  const auto has_port = [](const auto& each) { return each.port <= UINT16_MAX; };
  KONSUL_RETURN_IF_ERROR(Require(has_port(item.service) &&
                                     absl::c_all_of(item.service.ports, has_port) &&
                                     absl::c_all_of(item.service.tagged_addresses, has_port),
                                 "port"));
  return Require(catalog::IsStatus(item.status) || item.status == kMaintenance, "status");
}

std::string NodeKeyOf(const std::string& peer, const Item& item) {
  return PrefixOf(peer, kByNode, item.node.name) + state::EncodeU64(HashContent(item.Key()));
}

// After `item` was stored or deleted: moves the index of the queries that show it.
absl::Status Touch(state::Effects& effects, const std::string& peer, const Item& item) {
  const std::string index = state::EncodeU64(effects.index().value);
  if (!item.is_instance()) return effects.Put(kImports, kDirectoryKey, index);
  bool any = false;
  effects.read().ScanPrefix(kImports, PrefixOf(peer, item.type, item.space, item.name),
                            [&](auto, auto) {
                              any = true;
                              return false;
                            });
  const std::string version = PrefixOf(peer, kVersion, item.type, item.space, item.name);
  KONSUL_RETURN_IF_ERROR(effects.Put(kImports, PrefixOf(peer, kVersion), index));
  return any ? effects.Put(kImports, version, index) : effects.Delete(kImports, version);
}

absl::Status Store(state::Effects& effects, const std::string& peer, Item item) {
  const std::string key = PrefixOf(peer) + item.Key();
  KONSUL_ASSIGN_OR_RETURN(const auto before, state::FindRow<Item>(effects.read(), key));
  item.modify_index = effects.index().value;
  item.create_index = before ? before->create_index : item.modify_index;
  KONSUL_RETURN_IF_ERROR(effects.Put(kImports, key, record::Encode(item)));
  if (item.is_instance()) {
    // A peer can make two nodes share a key.
    if (before && before->node.name != item.node.name)
      KONSUL_RETURN_IF_ERROR(effects.Delete(kImports, NodeKeyOf(peer, *before)));
    KONSUL_RETURN_IF_ERROR(effects.Put(kImports, NodeKeyOf(peer, item), key));
  }
  return Touch(effects, peer, item);
}

}  // namespace

std::string JoinKey(std::initializer_list<absl::string_view> parts) {
  std::string key;
  for (const absl::string_view part : parts) {
    // No stored part has a zero byte, and that of a request must not end it.
    absl::c_replace_copy(absl::AsciiStrToLower(part), std::back_inserter(key), '\0', 'X');
    key += '\0';
  }
  return key.substr(0, state::TableStore::kMaxKeySize);
}

void Item::Redact() {
  node.create_index = node.modify_index = service.create_index = service.modify_index = 0;
  // Upstreams and proxy settings name other services. Sockets and virtual addresses would lead to
  // something else in the importer.
  const bool is_sidecar = type == kProxies && service.kind == catalog::kConnectProxy;
  service.proxy.assign(
      is_sidecar ? boost::json::serialize(boost::json::object{{"DestinationServiceName", name}})
                 : "");
  service.connect.assign(service.connect.Has("Native") ? R"({"Native":true})" : "");
  service.socket_path.clear();
  std::erase_if(service.tagged_addresses,
                [](const auto& each) { return absl::StrContains(each.tag, "virtual"); });
}

absl::StatusOr<Item> Item::Parse(absl::string_view json) {
  KONSUL_RETURN_IF_ERROR(Require(json.size() <= kItemBytesMax, "item: it exceeds 128 KiB"));
  KONSUL_ASSIGN_OR_RETURN(const auto value, record::ParseJson(json));
  Item item{.digest = HashContent(json)};
  KONSUL_RETURN_IF_ERROR(record::ReadJson(value, record::Others::kAllowed, item));
  item.Redact();
  KONSUL_RETURN_IF_ERROR(catalog::Complete(item.service));
  KONSUL_RETURN_IF_ERROR(Validate(item));
  if (!item.is_entry()) {
    item.entry.clear();
    return item;
  }
  boost::json::object entry = mesh::Entry{item.type, item.name, item.entry}.Json();
  KONSUL_ASSIGN_OR_RETURN(mesh::Entry parsed,
                          mesh::ParseEntry(std::move(entry), mesh::Origin::kConfig, item.space));
  item.entry = std::move(parsed.body);
  return item;
}

std::string Item::Key() const {
  if (!is_instance()) return PrefixOf(type, space, name);
  const std::string instance = state::ServiceKey(node.name, service.id);
  return absl::StrCat(PrefixOf(type, space, name), instance.substr(0, kSortedBytes),
                      absl::string_view("", 1), state::EncodeU64(HashContent(instance)));
}

catalog::Instance Item::AsInstance() const {
  const bool maintained = status == kMaintenance;
  catalog::Instance out{node,
                        service,
                        {{.node = node.name,
                          .id = maintained ? absl::StrCat(catalog::kServiceMaintenance, service.id)
                                           : service.id + ":overall-check",
                          .name = "overall-check",
                          .status = maintained ? std::string(catalog::kCritical) : status,
                          .service_id = service.id,
                          .service_name = service.name,
                          .service_tags = service.tags,
                          .create_index = create_index,
                          .modify_index = modify_index}}};
  out.node.create_index = out.service.create_index = create_index;
  out.node.modify_index = out.service.modify_index = modify_index;
  return out;
}

state::OutcomeOr Apply(state::Effects& effects, const Import& import) {
  const std::string& peer = import.peer;
  KONSUL_ASSIGN_OR_RETURN(const auto peering, state::FindRow<Peering>(effects.read(), peer));
  if (!peering || peering->ended() || peering->session != import.session) {
    return state::Outcome::Refused("the peering was deleted, or has a newer connection");
  }
  for (const std::string& each : import.removed) {
    const std::string key = PrefixOf(peer) + each;
    // The key of a row that is no item removes nothing.
    const auto item = state::FindRow<Item>(effects.read(), key).value_or(std::nullopt);
    if (!item) continue;
    KONSUL_RETURN_IF_ERROR(effects.Delete(kImports, key));
    if (item->is_instance())
      KONSUL_RETURN_IF_ERROR(effects.Delete(kImports, NodeKeyOf(peer, *item)));
    KONSUL_RETURN_IF_ERROR(Touch(effects, peer, *item));
  }
  for (const Item& item : import.items) {
    if (!Validate(item).ok()) continue;
    KONSUL_RETURN_IF_ERROR(Store(effects, peer, item));
    if (item.type != kCluster) continue;
    Peering next = *peering;
    if (next.dials() && !next.manual && !item.servers.empty()) next.addresses = item.servers;
    if (next.trust_domain != item.trust_domain) next.claimed = effects.index().value;
    next.trust_domain = item.trust_domain;
    KONSUL_RETURN_IF_ERROR(state::StoreRow(effects, std::move(next), peering));
  }
  KONSUL_RETURN_IF_ERROR(
      effects.Put(kImports, PrefixOf(peer, kContact), state::EncodeU64(import.received)));
  return state::Outcome::Done();
}

uint64_t NumberAt(const state::ReadTxn& txn, absl::string_view key) {
  return state::DecodeU64(txn.Get(kImports, key).value_or("")).value_or(0);
}

bool IsLost(const state::ReadTxn& txn, absl::string_view peer, WallTime now) {
  constexpr Duration kLostAfter = 30s;  // longer than a change of leader on either side
  const auto peering =
      state::FindRow<Peering>(txn, absl::AsciiStrToLower(peer)).value_or(std::nullopt);
  const auto contact = static_cast<int64_t>(NumberAt(txn, PrefixOf(peer, kContact)));
  return peering && peering->state == kFailing && Duration(now.ns - contact) > kLostAfter;
}

absl::StatusOr<Item> ClusterOf(const state::ReadTxn& txn, absl::string_view peer) {
  KONSUL_ASSIGN_OR_RETURN(const auto item,
                          state::FindRow<Item>(txn, PrefixOf(peer, kCluster, "", "")));
  return item.value_or(Item());
}

}  // namespace konsul::peering

namespace konsul::record {

template struct Codec<peering::Item>;
template struct UnionCodec<peering::Import>;
template void WriteJson(const peering::Item&, JsonWriter&);

}  // namespace konsul::record
