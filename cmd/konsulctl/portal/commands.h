// The commands for application teams (docs/guides/portal.md). They own nothing, and suspend and
// fail as command.h says.
#ifndef KONSUL_CMD_KONSULCTL_PORTAL_COMMANDS_H_
#define KONSUL_CMD_KONSULCTL_PORTAL_COMMANDS_H_

#include <boost/json.hpp>
#include <vector>

#include "cmd/konsulctl/command.h"

namespace konsul::ctl {

Command CatalogSearch();
Command CatalogDescribe();
Command CatalogSet();
Command CatalogProfileDelete();
Command CatalogExport();
Command ScorecardCommand();
Command NewCommand();
Command NamespacePreview();

struct Profiles {
  boost::json::array items;
  bool complete = true;  // neither ACLs nor network segments can have hidden anything
};
// All pages of /v1/portal/services.
absl::StatusOr<Profiles> ListProfiles(Api& api, std::vector<http::QueryParameter> query);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_PORTAL_COMMANDS_H_
