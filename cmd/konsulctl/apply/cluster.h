// Reads and writes managed objects and their ownership records through the HTTP API. Everything
// suspends, and belongs to one fiber at a time. A read that fails, or from which ACLs removed
// results, is an error and never an absent object.
#ifndef KONSUL_CMD_KONSULCTL_APPLY_CLUSTER_H_
#define KONSUL_CMD_KONSULCTL_APPLY_CLUSTER_H_

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/client/host.h"
#include "cmd/konsulctl/api.h"
#include "cmd/konsulctl/apply/model.h"

namespace konsul::ctl::apply {

class Cluster {
 public:
  // With its own connection. The datacenter and namespace of `api` become the defaults.
  static absl::StatusOr<Cluster> Open(const Api& api);
  // The same, but if `api` names no namespace, the default is that of its token.
  static absl::StatusOr<Cluster> OpenOwn(const Api& api);

  // Where objects go by default. It also holds the owner's inventory and status.
  const Scope& home() const { return home_; }
  const env::Env& env() const { return api_->env(); }

  // The JSON of a response with status 200; null for 404 to a GET. NotFound if the namespace does
  // not exist, Unimplemented if ACLs are disabled, PermissionDenied also for a filtered result.
  // Unavailable if a write may still take effect.
  absl::StatusOr<json::value> Call(const Scope& scope, Api::Question request);
  // The objects of a list; none for 404, or if ACLs are disabled.
  absl::StatusOr<std::vector<json::object>> List(const Scope& scope, const std::string& path,
                                                 std::vector<http::QueryParameter> query = {});
  // Any status.
  absl::StatusOr<http::Response> Send(const Scope& scope, Api::Question request);
  // Runs a transaction. Aborted if it was rolled back.
  absl::Status Commit(const Scope& scope, const json::array& operations);
  absl::Status Commit(const Scope& scope, json::object operation);

  // The secret of the token that requests use, which may be the agent's. Empty without ACLs.
  absl::StatusOr<std::string> Secret();

  // The keys below a prefix, except the bookkeeping keys.
  absl::StatusOr<std::vector<KvPair>> Tree(const Scope& scope, const std::string& prefix);
  // A key's value; its `raw` has the ModifyIndex.
  absl::StatusOr<Live> ReadKey(const Scope& scope, const std::string& key);
  // The objects, in the order of `ids`. With `records`, also their ownership records.
  absl::StatusOr<std::vector<Live>> Read(const std::vector<Id>& ids, bool records = true);
  // All namespaces. PermissionDenied if the token might not see them all.
  absl::StatusOr<Lines> Namespaces(const std::string& datacenter);
  // The datacenter from which `datacenter` replicates objects of global types, or itself.
  absl::StatusOr<std::string> PrimaryOf(const std::string& datacenter);

 private:
  explicit Cluster(std::unique_ptr<Api> api) : api_(std::move(api)) {}

  // The row that each "get" operation finds; empty where there is none.
  absl::StatusOr<std::vector<json::object>> Get(const Scope& scope, const json::array& operations);
  absl::Status GetBatch(const Scope& scope, const json::array& operations,
                        std::vector<size_t> batch, std::vector<json::object>& rows);
  absl::StatusOr<Live> ReadOne(const Id& id);

  std::unique_ptr<Api> api_;
  Scope home_;
  std::map<std::string, std::string> primaries_;  // by datacenter
};

// The key of an object's ownership record, in the object's scope.
std::string RecordKey(const Id& id);
// A transaction operation on a key.
json::object KeyOperation(const char* verb, const std::string& key, uint64_t index = 0,
                          const std::string& value = "", uint64_t flags = 0);
// The node of a service instance.
std::string NodeOf(const Id& id);

// Waits for `time`, which may be zero. Cancelled if a signal arrives, or has arrived.
absl::Status Pause(const env::Env& env, client::Host& host, Duration time);

// Sorts changes into the order of their dependencies.
void Sort(std::vector<Change>& changes);
// Makes the changes in that order, and stops at the first that fails. Aborted if an object changed
// since it was read. If `interruptible`, a signal stops it with Cancelled between two requests.
absl::Status Execute(Cluster& cluster, client::Host& host, std::vector<Change> changes,
                     bool interruptible = true);

}  // namespace konsul::ctl::apply

#endif  // KONSUL_CMD_KONSULCTL_APPLY_CLUSTER_H_
