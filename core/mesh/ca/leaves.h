// A node's cache of the mesh's CA roots and of the leaf certificates that its clients have
// requested (docs/reference/api/sidecars.md). It generates the keys, which stay in memory, and
// renews the leaves in the background, whether or not a request is waiting.
//
// Owned by the composition root. Fibers of the node's scheduler only. It starts its fibers at the
// first use; only Close and the destructor suspend.
#ifndef KONSUL_CORE_MESH_CA_LEAVES_H_
#define KONSUL_CORE_MESH_CA_LEAVES_H_

#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/api/mesh.h"
#include "core/api/node.h"
#include "core/base/time.h"
#include "core/env/backoff.h"
#include "core/env/env.h"
#include "core/env/random.h"
#include "core/fiber/scheduler.h"
#include "core/http/message.h"
#include "core/http/shares.h"

namespace konsul::ca {

class Leaves {
 public:
  static constexpr size_t kLeavesMax = 8192;
  // Of one service, which differ in their DNS names. Only watched ones exceed the first limit.
  static constexpr size_t kVariantsKept = 16, kVariantsMax = 256;

  // The roots, or one leaf. A reference to it is valid until the caller suspends.
  struct Item {
    explicit Item(fiber::Scheduler& scheduler) : changed(scheduler) {}

    bool usable = false;       // false: missing, expired, or from a root that is no longer trusted
    boost::json::value value;  // as the API shows it
    uint64_t index = 0;        // differs for each value, also from those before a restart
    uint64_t failures = 0;     // counts the attempts that have failed
    http::Response error;      // of the last of them
    fiber::WaitList changed;   // woken after each attempt, and before the item is evicted
  };
  // The service, and the DNS names in its certificate.
  using Subject = std::pair<std::string, std::set<std::string>>;

  // `mesh` outlives it, and has an env::Pki.
  Leaves(const env::Env& env, const api::Mesh& mesh);
  ~Leaves();
  Leaves(const Leaves&) = delete;
  Leaves& operator=(const Leaves&) = delete;

  // With `hurry`, an item that is not usable is fetched without waiting for the backoff to end.
  Item& Roots(bool hurry);
  // How long the roots could not be read from the leader; nullopt unless the last attempt failed.
  std::optional<Duration> Outage() const;
  // The caller has checked that `token` may have this leaf; it may be used for renewals.
  // ResourceExhausted if there is no room, and no leaf that this caller may evict.
  absl::StatusOr<Item*> Leaf(const Subject& subject, const std::string& token,
                             const http::Holder& holder, bool hurry);

  void AppendMetrics(std::vector<api::Reading>& readings) const;
  // Ends its fibers. The cache can still be read.
  void Close();

 private:
  static constexpr Duration kBackoffMin = 500ms, kBackoffMax = 30s;

  struct Entry : Item {
    Entry(fiber::Scheduler& scheduler, Subject subject_in)
        : Item(scheduler), subject(std::move(subject_in)) {}
    ~Entry() { changed.WakeAll(); }

    const Subject subject;
    std::vector<std::string> tokens;  // of authorized callers, the latest first
    std::string owner;                // OwnerOf the first one, whose share it counts against
    http::Shares::Slot slot;
    Instant requested;
    std::string root;  // the ID of the certificate's root; empty: there is no certificate
    // On both clocks, because the monotonic one stops in a suspension and the other can be set
    // back.
    Instant renews, expires;
    WallTime renews_wall, expires_wall;
    Instant rotates = Instant::Never();  // while `root` is not the active one
    std::string key, request;            // of the next certificate; kept across retries
    bool busy = false;
    env::Backoff backoff{kBackoffMin, kBackoffMax};
    Instant attempted;  // at first, when it was created
    Instant retry_at = Instant::Past();
  };

  void Start();
  // Suspends. A timeout is a response with status 500.
  http::Response Ask(http::Request request, Duration timeout);
  Duration Between(Duration low, Duration high);

  void FollowRoots();
  // False if the response has no roots.
  bool TakeRoots(const http::Response& response, uint64_t index);

  static const std::string& OwnerOf(const http::Holder& holder) {
    return holder.accessor.empty() ? holder.address : holder.accessor;
  }
  absl::StatusOr<http::Shares::Slot> MakeRoom(const std::string& service,
                                              const http::Holder& holder);
  void Maintain();
  void Evict(const Entry& entry);
  bool IsUsable(const Entry& entry) const;
  // When the entry needs a new certificate, as far as the clocks show now.
  Instant DueAt(Entry& entry);
  void Renew(Entry& entry);
  // Both suspend. The response of Sign has status 200 on success.
  http::Response Sign(Entry& entry);
  absl::Status Install(Entry& entry, const std::string& signed_leaf);

  const env::Env env_;
  const api::Mesh& mesh_;
  env::Random random_;
  Item roots_;
  std::optional<Instant> failing_since_;  // of the attempts to read the roots
  std::string active_root_;
  std::set<std::string> root_ids_;
  http::Shares slots_{"leaf certificates", kLeavesMax};
  std::map<Subject, std::unique_ptr<Entry>> entries_;
  struct Share {
    size_t leaves = 0;
    uint64_t turn = 0;  // the value of `turns_` at its last signing request
  };
  std::map<std::string, Share> shares_;  // by Entry::owner
  uint64_t turns_ = 0;
  bool started_ = false;
  size_t signing_ = 0;
  Instant paused_until_ = Instant::Past();  // by the servers' rate limit
  uint64_t last_index_ = 0, issued_ = 0, failed_ = 0;
  fiber::WaitList roots_needed_, work_;
  fiber::Group fibers_;
};

}  // namespace konsul::ca

#endif  // KONSUL_CORE_MESH_CA_LEAVES_H_
