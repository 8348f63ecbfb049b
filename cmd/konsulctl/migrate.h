// The other cluster, from which `konsulctl migrate` comes.
#ifndef KONSUL_CMD_KONSULCTL_MIGRATE_H_
#define KONSUL_CMD_KONSULCTL_MIGRATE_H_

#include <boost/json/object.hpp>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/flags/flags.h"
#include "cmd/konsulctl/api.h"

namespace konsul::ctl {

// `own` after the flags that name the source cluster.
std::vector<flags::Flag> WithFromFlags(const std::vector<flags::Flag>& own);
// The agent that these flags name, which has a leader. Errors are for people.
absl::StatusOr<std::unique_ptr<Api>> OtherCluster(const Api& api, const flags::Parsed& parsed);

// Those of a gradual migration. Konsul's is a bridge::OwnCopy of `api`.
struct Clusters {
  std::unique_ptr<Api> consul, konsul;
};
absl::StatusOr<Clusters> OpenClusters(const Api& api, const flags::Parsed& parsed);

// The objects that were not copied, each with the reason. They do not stop the others.
using Refused = std::map<std::string, std::string>;
std::string DescribeRefused(const Refused& refused);  // one line for each

void DropEmptyMembers(boost::json::value& value);  // at all depths
// Writes a JSON body. Consul refuses members that it does not know, so it then gets the body
// without the empty ones. Suspends.
absl::StatusOr<http::Response> SendCopy(Api& destination, Api::Question request);

// What happens to the nodes that a bridge has mirrored in the destination.
enum class Mirrors : uint8_t { kKeep, kReplace };
// Copies the source's own nodes that have no agent, and returns their number. Suspends.
absl::StatusOr<size_t> CopyNodes(Api& source, Api& destination, Mirrors mirrors, Refused& refused);

// The source's config entries and intentions, ready to be written, in the order of mesh::Kinds().
// Adds unreadable lists to `refused`, and a line for each omitted field to `notes`. `absent` has
// the paths that the source lacks, which it would log as errors again. Suspends.
absl::StatusOr<std::vector<boost::json::object>> ReadConfigEntries(
    Api& source, Refused& refused, std::string& notes, std::set<std::string>* absent = nullptr);
// Writes those entries, and returns lines for the report. `remove` deletes the other intentions of
// a Consul before 1.9. Suspends.
absl::StatusOr<std::string> CopyConfigEntries(Api& source, Api& destination, bool remove,
                                              Refused& refused);
std::string EntryTitle(const boost::json::object& entry);  // config entry KIND/NAME

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_MIGRATE_H_
