// The registrations in the data directory of a Consul agent. The functions block, and their errors
// are ready to print.
#ifndef KONSUL_CMD_KONSULCTL_MIGRATE_SERVICES_H_
#define KONSUL_CMD_KONSULCTL_MIGRATE_SERVICES_H_

#include <boost/json/object.hpp>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace konsul::ctl {

// By their IDs, as the agent API takes them.
struct ConsulRegistrations {
  struct Check {
    std::string service_id;          // empty: of the node
    boost::json::object definition;  // empty: it stands for maintenance
    std::string reason;              // of maintenance
    std::string token;
  };

  std::map<std::string, boost::json::object> services;
  std::map<std::string, Check> checks;
  std::map<std::string, std::string> service_tokens;
  std::vector<std::string> problems;  // files that are not understood
};
// NotFound if the directory has neither services nor checks.
absl::StatusOr<ConsulRegistrations> ReadConsulRegistrations(const std::filesystem::path& directory);

// The finished files of a folder, in the order of their names. NotFound without the folder.
absl::StatusOr<std::vector<std::string>> FilesIn(const std::filesystem::path& folder);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_MIGRATE_SERVICES_H_
