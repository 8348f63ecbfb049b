// What peers export to this cluster. It has a table of its own, so that neither local reads nor
// exports can reach it (docs/internals/peering.md#storage). Functions that read tables suspend as
// those do; a damaged row is DataLoss.
#ifndef KONSUL_CORE_PEERING_IMPORTS_H_
#define KONSUL_CORE_PEERING_IMPORTS_H_

#include <functional>
#include <string>
#include <vector>

#include "absl/algorithm/container.h"
#include "core/api/list.h"
#include "core/catalog/answers.h"
#include "core/mesh/config/exported_routing.h"
#include "core/peering/peering.h"
#include "core/record/json_reader.h"

namespace konsul::peering {

inline constexpr state::Table kImports{73};
inline constexpr size_t kItemBytesMax = 128 << 10;  // as JSON

// The types of items. The last three are lists of instances.
inline constexpr char kCluster[] = "cluster", kService[] = "service", kInstances[] = "instances",
                      kProxies[] = "proxies", kGateways[] = "gateways";
// A peer sends the types of mesh::kRoutingKinds only on request, because version 1.0 refuses them.
inline constexpr absl::string_view kTypes[] = {kCluster,
                                               kService,
                                               kInstances,
                                               kProxies,
                                               kGateways,
                                               mesh::kServiceResolver,
                                               mesh::kServiceSplitter,
                                               mesh::kServiceRouter};
// Rows that are no items.
inline constexpr char kByNode[] = "node", kVersion[] = "version", kContact[] = "contact";
// Has the index of the last change to any item that is no instance.
inline constexpr char kDirectoryKey[] = "!";
inline constexpr char kMaintenance[] = "maintenance";

// The unit of replication.
struct Item {
  std::string type;
  std::string space = {}, name = {};  // of the exported service
  // kCluster
  std::string datacenter = {}, trust_domain = {};
  std::vector<std::string> roots = {}, servers = {};
  // kService
  std::string protocol = {};
  bool in_mesh = false;
  // A config entry: its other members, as the API shows them in JSON, or else as Entry::body
  std::string entry = {};
  // An instance
  catalog::Node node = {};
  catalog::Service service = {};
  std::string status = {};  // catalog::StatusOf

  uint64_t digest = 0;  // of the JSON that the peer sent
  uint64_t create_index = 0, modify_index = 0;

  bool is_entry() const { return absl::c_linear_search(mesh::kRoutingKinds, type); }
  bool is_instance() const { return type != kCluster && type != kService && !is_entry(); }
  // Removes what must not cross a cluster's boundary, in either direction.
  void Redact();
  // From a peer, so untrusted. InvalidArgument or OutOfRange says what is wrong.
  static absl::StatusOr<Item> Parse(absl::string_view json);
  // Without the peer's prefix.
  std::string Key() const;
  // With one check that stands for all of the exporter's.
  catalog::Instance AsInstance() const;

  static constexpr state::Table kTable = kImports;
  static constexpr absl::string_view kNoun = "imported item";
  static constexpr auto Fields() {
    const auto field = [](absl::string_view key, auto member, int slot) {
      return record::Field(key, member, slot).WhenEmpty(record::Empty::kLeftOut);
    };
    return record::List(
        field("Type", &Item::type, 0), field("Namespace", &Item::space, 1),
        field("Name", &Item::name, 2), field("Datacenter", &Item::datacenter, 3),
        field("TrustDomain", &Item::trust_domain, 4), field("Roots", &Item::roots, 5),
        field("Servers", &Item::servers, 6), field("Protocol", &Item::protocol, 7),
        field("InMesh", &Item::in_mesh, 8), record::Embedded("Node", &Item::node, 9),
        record::Embedded("Service", &Item::service, 10), field("Status", &Item::status, 11),
        record::Hidden(&Item::digest, 12), record::Hidden(&Item::create_index, 13),
        record::Hidden(&Item::modify_index, 14), field("Entry", &Item::entry, 15));
  }
  friend bool operator==(const Item&, const Item&) = default;
};

// Each part in lower case, followed by a zero byte. Keys are: peer, type, namespace, name,
// instance.
std::string JoinKey(std::initializer_list<absl::string_view> parts);
std::string PrefixOf(const auto&... parts) { return JoinKey({parts...}); }

// Stores a page from a peer, unless another session has begun: removals first.
struct Import {
  std::string peer;
  uint64_t session = 0;
  std::vector<Item> items = {};
  std::vector<std::string> removed = {};  // by Item::Key
  uint64_t received = 0;                  // nanoseconds since the Unix epoch

  static constexpr uint8_t kCommand = 62;
  static constexpr uint64_t kLevel = Peering::kLevel;
  static constexpr auto kWrites = state::Writes::kLocal;
  static constexpr auto kInNamespace = state::InNamespace::kRefused;
  static constexpr auto Fields() {
    using record::Hidden;
    return record::List(Hidden(&Import::peer, 0), Hidden(&Import::session, 1),
                        record::Embedded("", &Import::items, 2), Hidden(&Import::removed, 3),
                        Hidden(&Import::received, 4));
  }
  friend bool operator==(const Import&, const Import&) = default;
};
state::OutcomeOr Apply(state::Effects& effects, const Import& import);

// A row of kVersion, kContact or kDirectoryKey; 0 if it is missing.
uint64_t NumberAt(const state::ReadTxn& txn, absl::string_view key);
// Empty before the peer has sent it.
absl::StatusOr<Item> ClusterOf(const state::ReadTxn& txn, absl::string_view peer);

// Whether the peering has had no connection for so long that the health of its imports is no guide.
bool IsLost(const state::ReadTxn& txn, absl::string_view peer, WallTime now);

// reads.cc

// For mesh::ImportedRouting.
mesh::ImportedRouting::Watch WatchRouting;
mesh::ImportedRouting::Find FindRouting;
mesh::ImportedRouting::LacksPeering LacksPeering;

// Local rules cannot name a peer's services, so a token reads all imports or none.
bool ReadsImports(const policy::Authorizer& rights);
// The instances with this key prefix that `wanted` accepts, as /v1/health/service shows them.
using Wanted =
    std::function<absl::StatusOr<bool>(const api::FrozenTables&, const catalog::Instance&)>;
api::Rows HealthRows(std::string prefix, Wanted wanted);

// A record's JSON, to which members can be added.
boost::json::object ObjectOf(const auto& record, absl::string_view name_space = "") {
  record::JsonWriter json(false, name_space);
  record::WriteJson(record, json);
  return record::ParseJson(json.Take()).value_or(boost::json::object()).get_object();
}

}  // namespace konsul::peering

#endif  // KONSUL_CORE_PEERING_IMPORTS_H_
