// Finds rows of the catalog by what is no part of their keys, such as an address: DNS asks for
// that, so anybody may, and as often as he likes.
//
// It is in memory, made of all rows when it is first needed, and takes in what changes. It is no
// table, because all servers of a cluster have the same tables, whatever their versions.
#ifndef KONSUL_CORE_CATALOG_SECONDARY_INDEX_H_
#define KONSUL_CORE_CATALOG_SECONDARY_INDEX_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/btree_set.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/node.h"
#include "core/catalog/scan_cache.h"
#include "core/fiber/mutex.h"
#include "core/state/watch_index.h"

namespace konsul::catalog {

// What a row is found by; the number is mixed into the hash.
enum class By : uint8_t {
  kLeasedId,        // the check that is a Eureka lease, by the "instanceId" in its notes
  kNodeAddress,     // a node
  kServiceAddress,  // an instance that has one of its own
  kConnectedName,   // an instance, as ConnectedName says
  kKind,            // a proxy or gateway
};

// A runtime of servers and namespaces; without it, all rows are looked at. Fibers of one scheduler.
class SecondaryIndex final : public api::Runtime {
 public:
  static constexpr bool kServesFilteredReads = true;
  using Keys = std::vector<std::string>;
  // Rows that have the same. For more, all rows are looked at: that is no more work by much.
  static constexpr size_t kFoundMax = 1024;
  // Changes that nobody has asked for yet. Beyond, the index is made anew.
  static constexpr size_t kChangesMax = 16'384;

  SecondaryIndex(api::Node& node, state::WatchIndex& watches, const ScanCache::Limits& limits = {});

  // Takes in what has changed; suspends.
  absl::Status Update();
  // The keys of all rows that have this in the tables as they are in this turn, ascending, and
  // maybe of some that have not. Nothing: that is not known, and all rows have to be looked at.
  // Update comes first.
  std::optional<Keys> Find(By by, absl::string_view text);

  // For conditions that no index covers.
  ScanCache& scans() { return scans_; }

 private:
  enum class State { kNone, kBeingMade, kComplete };

  void Note(state::Table table, std::vector<std::string> keys);
  void Forget();
  absl::Status Make();
  // Takes in some of what has changed.
  absl::Status TakeChanges();
  absl::Status Add(state::Table table, absl::string_view key, absl::string_view value);
  void Add(By by, absl::string_view text, absl::string_view key);

  api::Node& node_;
  ScanCache scans_;
  fiber::Mutex updating_;
  State state_ = State::kNone;
  // Hash of what a row has or had, and its key. What it has no longer stays until all is made anew.
  absl::btree_set<std::pair<uint64_t, std::string>> entries_;
  size_t made_ = 0;  // of these, when it was complete
  std::vector<std::pair<state::Table, std::string>> changed_;
  std::vector<state::WatchIndex::Following> following_;
};

// As api::Freeze, for a query about the rows that have this. Before the query runs, `keys` are
// those that Find knows. Suspends.
absl::StatusOr<std::unique_ptr<api::FrozenTables>> FreezeAndFind(
    api::Call& call, By by, absl::string_view text, std::optional<SecondaryIndex::Keys>& keys,
    api::Query query);

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_SECONDARY_INDEX_H_
