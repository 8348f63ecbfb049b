// The writes that a model may propose: they create or update objects that `apply` does not own, and
// neither delete anything nor touch a secret. Both functions suspend, and fail as apply/plan.h
// says.
#ifndef KONSUL_CMD_KONSULCTL_ASSIST_CHANGES_H_
#define KONSUL_CMD_KONSULCTL_ASSIST_CHANGES_H_

#include <string>
#include <vector>

#include "cmd/konsulctl/apply/cluster.h"

namespace konsul::ctl::apply {

absl::StatusOr<std::vector<Change>> PlanUnowned(const Api& api, const std::string& yaml);
// Aborted if an object has changed since the plan.
absl::Status ApplyUnowned(const Api& api, const std::vector<Change>& changes);

}  // namespace konsul::ctl::apply

#endif  // KONSUL_CMD_KONSULCTL_ASSIST_CHANGES_H_
