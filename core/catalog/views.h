// A server's memory of the services that have subscribers or prepared queries: which instances
// changed recently, and which match a query. It holds keys only; records are read from the tables.
// docs/internals/subscriptions.md has the design.
#ifndef KONSUL_CORE_CATALOG_VIEWS_H_
#define KONSUL_CORE_CATALOG_VIEWS_H_

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/api/endpoint.h"
#include "core/api/long_reads.h"
#include "core/api/node.h"
#include "core/base/ids.h"
#include "core/catalog/answers.h"
#include "core/client/journal.h"
#include "core/env/random.h"
#include "core/fiber/scheduler.h"
#include "core/state/change_reader.h"

namespace konsul::catalog {

// One version of a filtered list of a service's instances.
struct Version {
  // `filter` is equal for equal filters. Reading may suspend; errors as api::FrozenTables.
  static absl::StatusOr<Version> Read(const api::Call& call, const api::FrozenTables& tables,
                                      absl::string_view service, absl::string_view filter);

  // Everything besides the index that the list depends on: cluster, last restore, service, filter
  // and the caller's permissions.
  std::string scope;
  Index index;  // of the service's last change
};

// The keys in kServiceNames of the instances that match a filter and that a caller may read.
class Selection {
 public:
  size_t size() const { return keys_.size(); }
  // Whether the caller may not read some instance of the service.
  bool hides() const { return !hidden_.empty(); }
  // `count` keys at random, or all. Costs as much as it returns.
  std::vector<std::string> Sample(size_t count, env::Random random) const;
  // The keys that changed since `index` and matched at some time since; nothing if that is not
  // known. The others stay secret: a query's stored token may read more than its caller.
  std::optional<std::set<std::string>> ChangedSince(Index index) const {
    return journal_.Since(ToString(index));
  }

 private:
  friend class Views;
  enum class State { kAbsent, kHidden, kMatches };
  void Set(const std::string& key, State state);
  // After all changes up to `index` were set.
  void Reach(Index index);

  Index index_;
  uint64_t used_ = 0;
  size_t bytes_ = 0;
  std::vector<std::string> keys_;
  absl::flat_hash_map<std::string, size_t> positions_;
  std::set<std::string> hidden_;
  subscription::Journal journal_;
};

// A runtime of servers and namespaces, whose destructor suspends. Fibers of the
// node's scheduler only. Costs nothing until a service is followed.
class Views final : public api::Runtime {
 public:
  static constexpr bool kServesFilteredReads = true;
  struct Options {
    size_t services_max = 16'384;
    size_t selections_max = 64;  // of one service
    size_t bytes_max = 64 << 20;
  };
  using Predicate = absl::FunctionRef<bool(const Instance&)>;

  Views(api::Node& node, const Options& options);
  explicit Views(api::Node& node) : Views(node, Options()) {}
  ~Views() override;

  // Records the changes after the service's current index, if it has instances and no large commit
  // is still being read. Never suspends.
  void Follow(absl::string_view service) { Followed(service); }
  // Also follows the service. The keys in kServiceNames that changed since it had this index;
  // nothing if that is not known. Never suspends.
  std::optional<std::set<std::string>> ChangedSince(absl::string_view service, Index index);
  // The instances in `tables` for which `matches` is true, valid until the next suspension. Reads
  // only those that changed since the previous call with the same scope. Null if the service cannot
  // be followed. Suspends; errors as api::FrozenTables.
  absl::StatusOr<std::shared_ptr<const Selection>> Select(const api::Caller& caller,
                                                          const api::FrozenTables& tables,
                                                          absl::string_view service,
                                                          const Version& version,
                                                          Predicate matches);

  size_t services() const { return services_.size(); }
  size_t bytes() const { return bytes_; }

 private:
  struct Entry;

  std::shared_ptr<Entry> Followed(absl::string_view service);
  // Reads one time slice of the change log. True at its end.
  bool CatchUp();
  // Calls itself after each change for as long as a service is followed.
  void Watch();
  void Keep(Entry& entry, const std::string& scope, std::shared_ptr<Selection> selection);
  // After the entry has grown or shrunk. May evict any entry.
  void Resize(Entry& entry);
  void Evict(Entry& entry);

  api::Node& node_;
  const Options options_;
  std::map<std::string, std::shared_ptr<Entry>, std::less<>> services_;
  std::list<Entry*> used_;  // least recently used first
  size_t bytes_ = 0;
  uint64_t uses_ = 0;
  std::unique_ptr<state::ChangeReader> reader_;  // null while Watch is not running
  fiber::Group fibers_;
};

}  // namespace konsul::catalog

#endif  // KONSUL_CORE_CATALOG_VIEWS_H_
