// One of the two clusters of a migration, through Consul's public API.
//
// A Side belongs to one fiber, and all its calls suspend. Errors are ready to print, and name the
// cluster.
#ifndef KONSUL_CMD_KONSULCTL_BRIDGE_SIDE_H_
#define KONSUL_CMD_KONSULCTL_BRIDGE_SIDE_H_

#include <boost/json/value.hpp>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/konsulctl/api.h"
#include "cmd/konsulctl/bridge/mirror.h"

namespace konsul::ctl::bridge {

inline constexpr char kMigrationPath[] = "/v1/operator/migration";

// For the requests of a migration itself, which Konsul must not forward to Consul.
std::unique_ptr<Api> OwnCopy(const Api& konsul);

struct Mark {
  std::string value;
  uint64_t index = 0;
};

class Side {
 public:
  // `api` outlives it.
  Side(Origin origin, Api& api) : origin_(origin), api_(api) {}

  // The body of a response with status 200. Any other status is an error, never an empty list:
  // FailedPrecondition if the cluster does not accept the path.
  absl::StatusOr<boost::json::value> Get(const std::string& path,
                                         std::vector<http::QueryParameter> query = {});
  // The same, as soon as the response has changed or the follower's wait has passed.
  absl::StatusOr<boost::json::value> Await(client::Follower& follower, const std::string& path);
  // FailedPrecondition if the cluster refused it.
  absl::Status Put(const std::string& path, const boost::json::value& body,
                   std::vector<http::QueryParameter> query = {});
  // The same with any method, and the body of the response.
  absl::StatusOr<boost::json::value> Send(const char* method, const std::string& path,
                                          const boost::json::value& body);

  // Of Konsul. NotFound unless a migration has started.
  absl::StatusOr<boost::json::value> ReadMigration();
  absl::StatusOr<std::map<std::string, Mark>> ReadMarks(const char* prefix);  // by name

  // The services and checks that the node had at one moment. Aborted if they keep changing.
  absl::StatusOr<NodeState> ReadNode(const std::string& name);
  absl::StatusOr<bool> HasServicesInOtherNamespaces(const std::string& node);
  // Of the gossip pool, as it was within the last second.
  absl::StatusOr<Membership> MembershipOf(const std::string& node);
  absl::StatusOr<std::vector<std::string>> LeftMembers();  // in lower case
  void ExpireMembers() { members_expire_ = Instant::Past(); }
  // Removes an agent that has failed or left from the gossip pool, and so from the catalog.
  absl::Status Evict(const std::string& node);

  Origin origin() const { return origin_; }
  Api& api() const { return api_; }
  absl::Status Named(const absl::Status& error) const;

 private:
  absl::StatusOr<boost::json::value> BodyOf(const absl::StatusOr<http::Response>& response) const;

  const Origin origin_;
  Api& api_;
  std::map<std::string, Membership> members_;  // by lower-case name
  Instant members_expire_ = Instant::Past();
};

// Fails unless these are two clusters with leaders, and each token sees everything. Consul hides
// what a token may not read without notice, which would look as if it had been deregistered.
absl::Status VerifySides(Side& consul, Side& konsul);

}  // namespace konsul::ctl::bridge

#endif  // KONSUL_CMD_KONSULCTL_BRIDGE_SIDE_H_
