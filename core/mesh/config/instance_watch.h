// The blocking query of a list of proxies and gateways.
//
// No table has an index for such a list, so it has that of the whole catalog. But each proxy waits
// on several lists, and must not get them all again after every change. So a request that waits at
// the current index remembers the state of the services in its list, and goes on waiting for as
// long as that is the same.
#ifndef KONSUL_CORE_MESH_CONFIG_INSTANCE_WATCH_H_
#define KONSUL_CORE_MESH_CONFIG_INSTANCE_WATCH_H_

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/base/ids.h"
#include "core/state/table_store.h"
#include "core/state/watch_index.h"

namespace konsul::mesh {

// For one evaluation of `call`, which outlives it. Never suspends; a damaged row is DataLoss.
class InstanceWatch {
 public:
  using Keys = std::optional<std::vector<std::string>>;

  // `health`: the list shows checks. `kind`: the config entries that it reads; empty for all.
  InstanceWatch(api::Call& call, bool health, absl::string_view kind)
      : call_(call), health_(health), kind_(kind) {}

  // The body of an api::Query. `keys` in kServices include every instance of the list, other than
  // terminating gateways; nothing if they are not known. Returns 0 for an unchanged list.
  absl::StatusOr<Index> Evaluate(const state::ReadTxn& paced, state::WatchSet& watches,
                                 const Keys& keys);
  // For the response, after Evaluate.
  Index index() const { return index_; }

 private:
  bool StartsWaiting() const;
  // Watches the services that the list depends on. Empty if they are too large. `names` are those
  // of the previous evaluation, or empty, and receives those that are watched.
  absl::StatusOr<std::string> WatchServices(const state::ReadTxn& txn, state::WatchSet& watches,
                                            const std::vector<std::string>& keys,
                                            std::set<std::string>& names) const;

  api::Call& call_;
  const bool health_;
  const absl::string_view kind_;
  Index index_;
};

}  // namespace konsul::mesh

#endif  // KONSUL_CORE_MESH_CONFIG_INSTANCE_WATCH_H_
