// The reads of `health` and `doctor`, which go on after a failed request and report what they could
// not find out. A Survey belongs to one fiber, and must not outlive its Api.
#ifndef KONSUL_CMD_KONSULCTL_SURVEY_H_
#define KONSUL_CMD_KONSULCTL_SURVEY_H_

#include <optional>
#include <string>
#include <vector>

#include "cmd/konsulctl/command.h"
#include "core/record/json_view.h"

namespace konsul::ctl {

class ClusterSurvey {
 public:
  // Suspends. Fails if the agent cannot be reached, or does not know the datacenter.
  static absl::StatusOr<ClusterSurvey> Begin(Api& api);

  // The leader's address; empty without one, and reads are then stale.
  const std::string& leader() const { return leader_; }
  // Suspends. Empty after a failure, which is noted under `what`. Null for a disabled feature.
  std::optional<boost::json::value> Read(absl::string_view what, const std::string& path,
                                         std::vector<http::QueryParameter> query = {});
  // Suspends. Whether ACLs may have removed something from the responses so far.
  bool MayBeHidden();
  void NoteUnknown(std::string line) { unknown_.push_back(std::move(line)); }

  // Suspends. Prints `text`, or `json` with the list of what is unknown. The exit code is
  // kExitProblems with problems, or else kExitFailure if anything is unknown.
  Outcome Conclude(const flags::Parsed& parsed, bool has_problems, std::string text,
                   boost::json::object json);

 private:
  explicit ClusterSurvey(Api& api) : api_(api) {}

  Api& api_;
  std::string leader_;
  std::vector<std::string> unknown_;
};

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_SURVEY_H_
