#include "cmd/konsulctl/survey.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/listing.h"
#include "cmd/konsulctl/pretty_json.h"
#include "cmd/konsulctl/usage.h"
#include "cmd/konsulctl/visibility.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"

namespace konsul::ctl {

absl::StatusOr<ClusterSurvey> ClusterSurvey::Begin(Api& api) {
  KONSUL_ASSIGN_OR_RETURN(const auto leader, GetJson(api, "/v1/status/leader"));
  ClusterSurvey survey(api);
  survey.leader_ = record::JsonView(leader).Text();
  return survey;
}

std::optional<boost::json::value> ClusterSurvey::Read(absl::string_view what,
                                                      const std::string& path,
                                                      std::vector<http::QueryParameter> query) {
  if (leader_.empty()) query.push_back({"stale", ""});
  const auto reply = api_.Send({.path = path, .query = std::move(query), .timeout = 15s});
  if (reply.ok() && reply->status == 501) return boost::json::value();
  absl::Status failure = reply.status();
  if (reply.ok()) {
    // Autopilot reports unhealthy servers with status 429.
    const bool has_result = reply->status == 200 || reply->status == 429;
    absl::StatusOr<boost::json::value> value = record::ParseJson(reply->body);
    if (has_result && value.ok() && value->is_structured()) return *std::move(value);
    failure = reply->status == 200 ? NotUnderstood() : UnexpectedReply(*reply);
  }
  NoteUnknown(absl::StrCat(what, ": ", FirstLine(absl::StripPrefix(failure.message(), "Error! "))));
  return std::nullopt;
}

bool ClusterSurvey::MayBeHidden() { return !WhyIncomplete(api_).empty(); }

Outcome ClusterSurvey::Conclude(const flags::Parsed& parsed, bool has_problems, std::string text,
                                boost::json::object json) {
  if (std::string why = WhyIncomplete(api_); !why.empty()) NoteUnknown(std::move(why));
  json["OK"] = !has_problems && unknown_.empty();
  json["Unknown"] = boost::json::value_from(unknown_);
  Outcome outcome = {.out = WantsJson(parsed) ? PrettyJson(json) : std::move(text),
                     .explained = true};
  if (!unknown_.empty())
    outcome.error = "Error! This result is incomplete:\n  " + absl::StrJoin(unknown_, "\n  ");
  if (has_problems) outcome.code = kExitProblems;
  return outcome;
}

}  // namespace konsul::ctl
