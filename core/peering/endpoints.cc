// /v1/peering, /v1/peerings, /v1/exported-services and /v1/mesh/peers
// (docs/reference/api/peering.md).
#include <boost/json/value_from.hpp>

#include "core/api/execute.h"
#include "core/api/reply.h"
#include "core/api/warning.h"
#include "core/base/status.h"
#include "core/mesh/ca/trust_domain.h"
#include "core/mesh/config/request.h"
#include "core/mesh/defaults/name.h"
#include "core/peering/exports.h"
#include "core/peering/feature.h"
#include "core/peering/links.h"
#include "core/record/text.h"
#include "core/state/meta.h"
#include "core/state/rows.h"

namespace konsul::peering {
namespace {

namespace json = boost::json;
using api::Answer;
using api::Call;
using state::Table;

constexpr auto kPeeringRead =
    api::Needs("peering:read", api::Resource::kPeering, api::Access::kRead);
constexpr auto kPeeringWrite =
    api::Needs("peering:write", api::Resource::kPeering, api::Access::kWrite);

constexpr Duration kTokenTtl = 7 * 24h, kTokenTtlMax = 365 * 24h;

// The new peering that a request describes. `value` receives its member `key`, and `ttl` its TTL if
// it may have one.
absl::StatusOr<Peering> ReadRequest(Call& call, absl::string_view key, auto& value,
                                    Duration* ttl = nullptr) {
  KONSUL_ASSIGN_OR_RETURN(const json::value body, record::ParseJson(call.request.body));
  Peering row{.id = call.node.ids.NewUuid()};
  std::string partition;
  record::JsonReader reader(body);
  reader.Known({"PeerName", "Partition", "Meta", key, ttl == nullptr ? key : "TTL"});
  if (ttl != nullptr) reader.Read("TTL", *ttl);
  reader.Read("PeerName", row.name);
  reader.Read("Partition", partition);
  reader.Read("Meta", row.meta);
  reader.Read(key, value);
  KONSUL_RETURN_IF_ERROR(reader.status());
  if (!partition.empty() && partition != "default")
    return absl::InvalidArgumentError("Partitions are a Consul Enterprise feature");
  if (row.name.empty()) return absl::InvalidArgumentError("PeerName is required");
  KONSUL_RETURN_IF_ERROR(row.Validate());
  KONSUL_RETURN_IF_ERROR(api::RequireLevel(call.node, Peering::kLevel));
  // Discovery works without a mesh, and roots that come later are sent then.
  ca::EnsureInitialized(call.node).IgnoreError();
  return row;
}

absl::Status NameTaken(const Peering& row, absl::string_view how) {
  return absl::InvalidArgumentError(
      absl::StrCat("The peering \"", row.name, "\" ", how, ": delete it, or choose another name"));
}

Answer GenerateToken(Call& call) {
  api::Node& node = call.node;
  Token token{.secret = NewSecret(node.env.secrets)};
  Duration ttl{};
  KONSUL_ASSIGN_OR_RETURN(const Peering wanted, ReadRequest(call, "ServerExternalAddresses",
                                                            token.manual_addresses, &ttl));
  if (ttl < Duration() || ttl > kTokenTtlMax)
    return absl::InvalidArgumentError("TTL must be a positive duration of at most 8760h");
  if (ttl != Duration()) KONSUL_RETURN_IF_ERROR(api::RequireLevel(node, state::kLevelShares));
  const bool expires = state::LevelOf(*node.store.Read()) >= state::kLevelShares;
  const WallTime expiry{node.env.clock.WallNow().ns +
                        (ttl == Duration() ? kTokenTtl : ttl).count()};
  KONSUL_RETURN_IF_ERROR(
      Annotate(ValidateAddresses(token.manual_addresses), "ServerExternalAddresses"));
  KONSUL_RETURN_IF_ERROR(Edit(node, wanted.name, [&](Peering& row) {
    if (row.id.empty() || row.ended())
      row = {.id = wanted.id,
             .name = wanted.name,
             .state = kPending,
             .modify_index = row.modify_index};
    if (row.dials()) return NameTaken(row, "was established with the peer's token");
    row.meta = wanted.meta;
    row.token_secret = token.secret;
    token.peer_id = row.id;
    if (!expires) return absl::OkStatus();
    row.token_expires = static_cast<uint64_t>(expiry.ns);
    row.token_restored =
        std::string(node.store.Read()->Get(Table::kMeta, state::kMetaRestored).value_or(""));
    return absl::OkStatus();
  }));
  KONSUL_ASSIGN_OR_RETURN(token.addresses, ServerAddresses(node));
  token.cluster = ToHex(node.cluster.Stats().cluster.value);
  http::Response response =
      mesh::ValueReply(call.request, json::object{{"PeeringToken", token.Text()}});
  if (!node.Get<Links>().verifies_incoming()) {
    response.headers.Add(api::kWarningHeader,
                         "The server port does not verify its clients, so a peer that can reach it "
                         "can take over this cluster. Set verify_incoming, or use -secure.");
  }
  return response;
}

// Whether `wanted` may be stored next to `other`, or in its place.
absl::Status CheckAgainst(const Peering& wanted, const Peering& other) {
  if (other.id.empty() || other.ended() ||
      (other.name == wanted.name) == (other.peer_id == wanted.peer_id))
    return absl::OkStatus();
  if (other.name == wanted.name)
    return NameTaken(other,
                     other.dials() ? "is with another peer" : "was created by generating a token");
  return absl::InvalidArgumentError(absl::StrCat(
      "The token belongs to the peering that is already established as \"", other.name, "\""));
}

Answer Establish(Call& call) {
  api::Node& node = call.node;
  std::string text;
  KONSUL_ASSIGN_OR_RETURN(Peering wanted, ReadRequest(call, "PeeringToken", text));
  KONSUL_ASSIGN_OR_RETURN(const Token token, Token::Parse(text));
  if (token.cluster == ToHex(node.cluster.Stats().cluster.value)) {
    return absl::InvalidArgumentError(
        "A cluster cannot peer with itself: use the token in the other cluster");
  }
  wanted.state = kEstablishing;
  wanted.peer_id = token.peer_id;
  wanted.manual = !token.manual_addresses.empty();
  wanted.addresses = wanted.manual ? token.manual_addresses : token.addresses;
  wanted.secret = NewSecret(node.env.secrets);
  // Before the token is spent.
  KONSUL_RETURN_IF_ERROR(wanted.Validate());
  KONSUL_RETURN_IF_ERROR(CatchUp(node));
  KONSUL_ASSIGN_OR_RETURN(const auto all, state::ListRows<Peering>(*node.store.Read()));
  for (const Peering& other : all.rows) KONSUL_RETURN_IF_ERROR(CheckAgainst(wanted, other));
  const auto is_other = [&](const Peering& each) {
    return each.state != kDeleted && each.name != wanted.name;
  };
  if (std::cmp_greater_equal(std::ranges::count_if(all.rows, is_other), kPeeringsMax))
    return absl::FailedPreconditionError(TooManyPeerings());
  KONSUL_RETURN_IF_ERROR(node.Get<Links>().Redeem(wanted, token.secret));
  KONSUL_RETURN_IF_ERROR(Edit(node, wanted.name, [&](Peering& row) {
    KONSUL_RETURN_IF_ERROR(CheckAgainst(wanted, row));
    if (!row.id.empty() && !row.ended()) {
      wanted.id = row.id;
      wanted.trust_domain = row.trust_domain;
      wanted.claimed = row.claimed;
    }
    wanted.modify_index = row.modify_index;
    row = wanted;
    return absl::OkStatus();
  }));
  return mesh::ValueReply(call.request, json::object());
}

Answer Delete(Call& call) {
  KONSUL_RETURN_IF_ERROR(ValidateName(call.rest));
  KONSUL_RETURN_IF_ERROR(Edit(call.node, std::string(call.rest), [](Peering& row) {
    if (row.secret.empty() || row.ended()) {
      row.id.clear();
    } else {
      row.state = kDeleted;
      row.token_secret.clear();
    }
    return absl::OkStatus();
  }));
  return http::Response();
}

struct Peer {
  Peering peering;
  Item cluster;
  std::string distrust = {};  // why its trust bundle is refused
};

// The body of an api::Query. Of two peers with one trust domain, the first keeps it.
absl::StatusOr<Index> ReadPeers(const state::ReadTxn& txn, state::WatchSet& watches,
                                std::vector<Peer>& peers) {
  watches.Prefix(Peering::kTable, "");
  watches.Key(kImports, kDirectoryKey);
  KONSUL_ASSIGN_OR_RETURN(const std::string own, ca::TrustDomain(txn, &watches));
  KONSUL_ASSIGN_OR_RETURN(const auto all, state::ListRows<Peering>(txn));
  for (const Peering& each : all.rows) {
    if (each.state == kDeleted) continue;
    KONSUL_ASSIGN_OR_RETURN(Item cluster, ClusterOf(txn, each.name));
    peers.push_back({each, std::move(cluster)});
  }
  for (Peer& peer : peers) {
    const std::string& domain = peer.cluster.trust_domain;
    std::string owner = absl::EqualsIgnoreCase(domain, own) ? "this cluster" : "";
    for (const Peer& other : peers) {
      if (!other.peering.ended() && other.peering.trust_domain == domain &&
          other.peering.claimed < peer.peering.claimed)
        owner = "the peer " + other.peering.name;
    }
    if (domain.empty() || owner.empty()) continue;
    peer.distrust =
        absl::StrCat("mesh traffic is refused: the trust domain ", domain, " belongs to ", owner);
  }
  KONSUL_ASSIGN_OR_RETURN(const Index roots, state::LastChange(txn, Table::kCaRoots));
  KONSUL_ASSIGN_OR_RETURN(const Index restored, state::LastRemoval(txn, kImports));
  const uint64_t directory = NumberAt(txn, kDirectoryKey);
  return std::max(
      {all.index, peers.empty() ? Index() : roots, directory > 0 ? Index(directory) : restored});
}

void WatchExports(state::WatchSet& watches) {
  for (const Table table :
       {Table::kConfigEntries, Table::kNamespaces, Table::kServices, Table::kScoped})
    watches.Prefix(table, "");
}

absl::StatusOr<json::object> Describe(const state::ReadTxn& txn, const Peer& peer,
                                      const Exports& exports, WallTime now) {
  Peering row = peer.peering;
  if (row.state == kPending && !row.HasValidToken(txn, now))
    row.error = "the token has expired, or is older than a restore: generate a new one";
  if (row.error.empty()) row.error = peer.distrust;
  json::array imported, exported;
  KONSUL_RETURN_IF_ERROR(
      state::ScanRows<Item>(txn, PrefixOf(row.name, kService), [&](const Item& item) {
        imported.emplace_back(mesh::Name(item.name, item.space).Text());
        return true;
      }));
  for (const auto& [id, service] : exports.services) {
    if (!row.secret.empty() && !row.ended() && service.peers.contains(row.name))
      exported.emplace_back(mesh::Name(service.name, id.first).Text());
  }
  json::value contact;
  if (const uint64_t time = NumberAt(txn, PrefixOf(row.name, kContact)))
    contact = record::FormatRfc3339(WallTime{static_cast<int64_t>(time)});
  json::object out = ObjectOf(row);
  if (row.token_expires != 0 && row.HasValidToken(txn, now))
    out["TokenExpirationTime"] =
        record::FormatRfc3339(WallTime{static_cast<int64_t>(row.token_expires)});
  if (!peer.cluster.roots.empty()) out["PeerCAPems"] = json::value_from(peer.cluster.roots);
  out["StreamStatus"] = json::object{{"ImportedServices", std::move(imported)},
                                     {"ExportedServices", std::move(exported)},
                                     {"LastHeartbeat", contact},
                                     {"LastReceive", contact},
                                     {"LastSend", contact}};
  out["Remote"] = json::object{{"Partition", ""}, {"Datacenter", peer.cluster.datacenter}};
  return out;
}

// All of them, or the one in the path.
absl::StatusOr<json::array> DescribePeerings(Call& call) {
  std::vector<Peer> peers;
  Exports exports;
  KONSUL_ASSIGN_OR_RETURN(
      const auto tables,
      api::Freeze(
          call, [&](const state::ReadTxn& txn, state::WatchSet& watches) -> absl::StatusOr<Index> {
            WatchExports(watches);
            KONSUL_ASSIGN_OR_RETURN(const Index index, ReadPeers(txn, watches, peers));
            if (peers.empty()) return index;
            KONSUL_ASSIGN_OR_RETURN(exports, Exports::Read(txn));
            return std::max(index, exports.index);
          }));
  json::array list;
  for (const Peer& peer : peers) {
    if (!call.rest.empty() && peer.peering.name != call.rest) continue;
    KONSUL_ASSIGN_OR_RETURN(list.emplace_back(nullptr),
                            Describe(*tables, peer, exports, call.node.env.clock.WallNow()));
  }
  KONSUL_RETURN_IF_ERROR(tables->status());
  return list;
}

Answer List(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const json::value list, DescribePeerings(call));
  return mesh::ValueReply(call.request, list);
}

Answer Get(Call& call) {
  KONSUL_RETURN_IF_ERROR(ValidateName(call.rest));
  KONSUL_ASSIGN_OR_RETURN(const json::array list, DescribePeerings(call));
  if (!list.empty()) return mesh::ValueReply(call.request, list.front());
  return http::Response::Text(404, absl::StrCat("Peering not found for \"", call.rest, "\""));
}

Answer ListExported(Call& call) {
  Exports exports;
  KONSUL_RETURN_IF_ERROR(api::Read(
      call, [&](const state::ReadTxn& txn, state::WatchSet& watches) -> absl::StatusOr<Index> {
        WatchExports(watches);
        KONSUL_ASSIGN_OR_RETURN(exports, Exports::Read(txn));
        return exports.index;
      }));
  json::array list;
  for (const auto& [id, service] : exports.services) {
    json::object each = {{"Service", service.name}};
    if (id.first != api::kDefaultNamespace) each["Namespace"] = id.first;
    each["Consumers"] = json::object{{"Peers", json::value_from(service.peers)}};
    list.push_back(std::move(each));
  }
  return mesh::ValueReply(call.request, std::move(list));
}

Answer ListMeshPeers(Call& call) {
  std::vector<Peer> peers;
  KONSUL_ASSIGN_OR_RETURN(const auto tables, api::Freeze(call, [&](const state::ReadTxn& txn,
                                                                   state::WatchSet& watches) {
                            return ReadPeers(txn, watches, peers);
                          }));
  if (call.node.Find<Links>() == nullptr) peers.clear();
  const bool hides = call.caller.filter() != nullptr && !ReadsImports(*call.caller.filter());
  json::array list;
  for (const auto& [peering, cluster, distrust] : peers) {
    if (cluster.trust_domain.empty() || cluster.roots.empty() || !distrust.empty()) continue;
    json::array imported;
    KONSUL_RETURN_IF_ERROR(
        state::ScanRows<Item>(*tables, PrefixOf(peering.name, kService), [&](const Item& item) {
          call.caller.filtered = hides;
          if (hides) return false;
          imported.push_back(json::object{{"Name", item.name},
                                          {"Namespace", item.space},
                                          {"Protocol", item.protocol},
                                          {"InMesh", item.in_mesh}});
          const auto has = [&](absl::string_view kind) {
            return tables->Get(kImports, PrefixOf(peering.name, kind, item.space, item.name))
                .has_value();
          };
          if (std::ranges::any_of(mesh::kRoutingKinds, has))
            imported.back().get_object()["Routed"] = true;
          return true;
        }));
    list.push_back(json::object{{"Name", peering.name},
                                {"TrustDomain", cluster.trust_domain},
                                {"Datacenter", cluster.datacenter},
                                {"RootPEMs", json::value_from(cluster.roots)},
                                {"Imported", std::move(imported)}});
    if (peering.state == kFailing) list.back().get_object()["Disconnected"] = true;
  }
  KONSUL_RETURN_IF_ERROR(tables->status());
  return mesh::ValueReply(call.request, std::move(list));
}

template <api::Handler kHandler>
Answer IfEnabled(Call& call) {
  if (call.node.Find<Links>() != nullptr) return kHandler(call);
  return absl::FailedPreconditionError(
      "peering must be enabled to use this endpoint: set peering.enabled on the servers");
}

}  // namespace

api::Endpoints MakeEndpoints() {
  using enum api::Reads;
  return {
      {"POST", "/v1/peering/token", "peeringGenerateToken",
       "Create a peering, and a token with which another cluster establishes it.", kPeeringWrite,
       &IfEnabled<GenerateToken>},
      {"POST", "/v1/peering/establish", "peeringEstablish",
       "Establish a peering with another cluster's token.", kPeeringWrite, &IfEnabled<Establish>},
      {"GET", "/v1/peering/{name}", "peeringRead", "Read a cluster peering.", kPeeringRead,
       &IfEnabled<Get>, kBlocking},
      {"DELETE", "/v1/peering/{name}", "peeringDelete",
       "Delete a cluster peering and its imported services.", kPeeringWrite, &IfEnabled<Delete>},
      {"GET", "/v1/peerings", "peeringList", "List cluster peerings.", kPeeringRead,
       &IfEnabled<List>, kBlocking},
      {"GET", "/v1/exported-services", "exportedServices",
       "List the exported services and the peers that may import them.", api::kMeshRead,
       &ListExported, kBlocking},
      {.method = "GET",
       .path = "/v1/mesh/peers",
       .name = "meshPeers",
       .about = "List the trust bundles and imported services of cluster peers.",
       .needs = api::kAnyToken,
       .handler = &ListMeshPeers,
       .reads = kBlocking,
       .tenancy = api::Tenancy::kNamed},
  };
}

}  // namespace konsul::peering
