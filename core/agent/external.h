// Runs the checks of nodes that have no agent (docs/guides/external-checks.md).
//
// Agents divide these nodes by rendezvous hashing. Their views may differ for a while, so a result
// is stored only if the check is unchanged since the probe began. Only the fittest agents take
// part.
#ifndef KONSUL_CORE_AGENT_EXTERNAL_H_
#define KONSUL_CORE_AGENT_EXTERNAL_H_

#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/agent/external_meta.h"
#include "core/agent/probe.h"
#include "core/agent/targets.h"
#include "core/agent/verdict.h"
#include "core/base/holdings.h"
#include "core/env/env.h"
#include "core/http/message.h"

namespace konsul::agent {

struct ExternalOptions {
  bool enabled = false;
  std::vector<std::string> targets = {};  // of RestrictedNetwork
  std::string token = {};                 // empty: the agent's default token
  friend bool operator==(const ExternalOptions&, const ExternalOptions&) = default;
};

// Owned by the composition root, with one fiber in Run. Errors are logged and retried.
class ExternalChecks {
 public:
  static constexpr size_t kChecksMax = 100'000;  // in the datacenter
  static constexpr size_t kRunningMax = 512;

  // `api` is the agent's own. It, `probe` and `pool`, which may be null, outlive this object.
  ExternalChecks(const env::Env& env, const http::Handler& api, const Probe& probe,
                 gossip::Pool* pool, std::string node, ExternalOptions options);

  // Until the calling fiber is cancelled.
  void Run();
  size_t owned() const { return owned_; }

 private:
  using Key = std::tuple<std::string, std::string, std::string>;  // namespace, node, check ID

  // A check that this agent runs. The probe's fiber shares it, and finds it replaced or removed.
  struct Job {
    absl::StatusOr<CheckDefinition> definition;
    Verdict verdict;
    Instant due = Instant::Never();  // Never: it is running
    KeptConnection connection = nullptr;
    // The last write. Index 0: there was none, or its outcome is unknown.
    uint64_t written_index = 0;
    Instant written_at = Instant::Past();
    std::string written_output = {};
    Instant critical_since = Instant::Never();
  };
  struct Entry {
    boost::json::value row;
    uint64_t listed = 0;  // the last listing that had it
    std::shared_ptr<Job> job;
  };

  // The outcome of the last query for a list.
  struct Listing {
    Instant failing_since = Instant::Never();
    bool is_filtered = false;
  };

  // Calls `visit` for each row of each new result of a query, and `done` after its last row.
  void Follow(absl::string_view target, Listing& listing,
              absl::FunctionRef<absl::Status(boost::json::value)> visit,
              absl::FunctionRef<absl::Status(bool complete)> done);
  // Reads the lists that `target` has for `ns=*` one by one, as together they can be too large.
  absl::Status ReadEachNamespace(absl::string_view target,
                                 absl::FunctionRef<absl::Status(boost::json::value)> visit);
  absl::Status ReadRows(http::Response& response,
                        absl::FunctionRef<absl::Status(boost::json::value)> visit);
  void FollowRunners();
  void FollowChecks();
  void WatchFitness();
  Fitness OwnFitness() const;
  // Whether the write that was refused would be accepted now.
  bool IsRefusalOver(const Key& key);
  // Divides the checks between the fittest of `healthy_`.
  absl::Status ChooseRunners();
  // Starts or stops the job, after a change of the row or of the runners.
  void Assign(const Key& key, Entry& entry);
  void Withdraw(const Key& key, Entry& entry);
  void Schedule(const Key& key, Job& job, Instant due);
  void RunJob(const Key& key);
  // Stores a result over `row`, the check as it was before the probe. Returns the new row.
  absl::StatusOr<boost::json::value> Store(const Key& key, Job& job, boost::json::value row,
                                           Finding finding);
  absl::StatusOr<http::Response> Call(http::Request request);
  // The last result of the transaction. Aborted if it was rolled back.
  absl::StatusOr<boost::json::value> Transact(const Key& key, const boost::json::array& operations);
  void Warn(const absl::Status& status);

  env::Env env_;
  env::Random random_;
  const http::Handler& api_;
  gossip::Pool* const pool_;
  const std::string node_;
  const ExternalOptions options_;
  RestrictedNetwork network_;
  const Probe probe_;
  std::set<std::string> healthy_;  // the agents with this setting
  std::set<std::string> runners_;  // those of them that have a share, in lower case
  Listing runner_list_, check_list_;
  Instant listing_since_ = Instant::Never();  // without a failure
  std::optional<Key> refused_;                // a check whose result could not be stored
  Instant refused_since_ = Instant::Never();
  std::map<Key, Entry> entries_;
  Holdings by_namespace_;  // of `entries_`
  std::set<std::pair<Instant, Key>> due_;
  size_t owned_ = 0, running_ = 0;
  Instant warn_at_ = Instant::Past();
  fiber::WaitList changed_;
};

}  // namespace konsul::agent

#endif  // KONSUL_CORE_AGENT_EXTERNAL_H_
