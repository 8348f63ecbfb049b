// What this cluster shows its peers. Everything that leaves it is selected here.
#ifndef KONSUL_CORE_PEERING_EXPORTS_H_
#define KONSUL_CORE_PEERING_EXPORTS_H_

#include <map>
#include <set>
#include <string>
#include <utility>

#include "core/peering/imports.h"

namespace konsul::peering {

// The exported-services entry with its wildcards expanded.
struct Exports {
  using Id = std::pair<std::string, std::string>;  // namespace and name, in lower case
  struct Service {
    std::string name;
    std::set<std::string> peers;
  };
  // Suspends as `txn` does; a damaged row is DataLoss.
  static absl::StatusOr<Exports> Read(const state::ReadTxn& txn);

  std::map<Id, Service> services;
  Index index;  // the last change to config entries, namespaces or any namespace's registrations
};

// The first byte of a line in a page: an item as JSON, or the digest of one that is gone.
inline constexpr char kPut = '+', kRemove = '-';

// Keeps one peer's imports equal to its exports, for one connection. For one fiber; `node` outlives
// it.
class Exporter {
 public:
  using Digests = std::set<uint64_t>;
  using Send = std::function<absl::Status(const std::string& page)>;

  // `held`: the items that the peer has from earlier connections. `routes`: it takes routing.
  Exporter(api::Node& node, Peering peering, Digests held, bool routes, Send send)
      : node_(node),
        peering_(std::move(peering)),
        held_(std::move(held)),
        routes_(routes),
        send_(std::move(send)) {}

  // Sends what has changed in this server's tables since the last call. Suspends. After an error,
  // which is that of `send` or api::FrozenTables, the connection has to end.
  absl::Status Update();

 private:
  // The items of a service, or those that belong to none.
  struct Group {
    Digests sent;
    std::set<Exports::Id> sources;  // the services whose instances they are
    Index index;                    // at which they were read
    bool in_mesh = false;
  };

  absl::StatusOr<bool> IsCurrent(const Group& group);
  absl::Status FollowUnexports();
  // Null unless the routing of an exported service passes through this one.
  const mesh::Reach::Service* Reached(const Exports::Id& id) const;
  absl::Status ReadExports();
  absl::Status Collect(Item model, Group& group, std::vector<Item>& items);
  absl::Status UpdateService(const Exports::Id& id, const std::string& name);
  absl::Status UpdateRouting();
  absl::Status UpdateCluster(bool with_gateways);
  absl::Status Publish(std::vector<Item> items, Group& group);
  absl::Status Append(char verb, absl::string_view text);

  api::Node& node_;
  const Peering peering_;
  Digests held_;  // those not yet found to be current
  const bool routes_;
  const Send send_;
  Exports exports_;
  mesh::Reach::Services reached_;  // as of `exports_`
  Group routing_;                  // their entries
  std::string entry_;              // as stored, when `exports_` were read
  std::map<Exports::Id, Group> services_;
  Group cluster_;
  std::string page_;
};

}  // namespace konsul::peering

#endif  // KONSUL_CORE_PEERING_EXPORTS_H_
