// list, validate and plan: the commands that change nothing.
#include <boost/json/serialize.hpp>

#include "absl/strings/str_cat.h"
#include "chaos/real/run.h"
#include "cmd/konsul-chaos/commands.h"
#include "cmd/konsul-chaos/job.h"
#include "cmd/konsul-chaos/text.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "sim/workloads/workload.h"

namespace konsul::chaos::cli {

absl::StatusOr<int> ListCommand(const flags::Parsed& parsed) {
  std::vector<std::vector<std::string>> rows;
  boost::json::array json;
  for (const scenarios::Scenario& each : Shipped()) {
    rows.push_back({each.name, each.Summary()});
    json.push_back({{"name", each.name}, {"summary", each.Summary()}});
  }
  Print(parsed.GetBool("json") ? boost::json::serialize(json) + "\n" : ctl::Table(rows));
  return 0;
}

}  // namespace konsul::chaos::cli
