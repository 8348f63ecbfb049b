#include "cmd/konsulctl/visibility.h"

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/acl/api.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/listing.h"

namespace konsul::ctl {
namespace {

// A request without a token uses the agent's default token, if it has one.
bool IsAnonymous(Api& api) {
  const absl::StatusOr<http::Response> self =
      api.Send({.path = "/v1/acl/token/self", .timeout = 5s});
  if (!self.ok() || self->status != 200) return true;
  return Text(ParseObject(self->body).value_or(boost::json::object()), "AccessorID") ==
         kAnonymousAccessor;
}

// As in Consul, requests to the agent itself ignore the datacenter.
std::string WhyDatacenterWasIgnored(const Api& api) {
  Api::Options options = api.options();
  const std::string wanted = std::exchange(options.datacenter, "");
  if (wanted.empty()) return "";
  Api local(api.env(), api.server(), std::move(options));
  const boost::json::value nearest_first =
      GetJson(local, "/v1/catalog/datacenters").value_or(nullptr);
  const std::string own = record::JsonView(nearest_first).At("/0").Text(wanted);
  if (absl::EqualsIgnoreCase(own, wanted)) return "";
  return absl::StrCat("Warning: -datacenter has no effect here; this changed an agent in ", own,
                      ".");
}

}  // namespace

std::string WhyIncomplete(Api& api) {
  const Api::Observed& seen = *api.options().observed;
  if (seen.filtered) return "ACLs hide some results from this token.";
  // As in Consul, servers do not tell an anonymous caller that they have filtered a result.
  if (seen.default_deny && api.options().token.empty() && IsAnonymous(api)) {
    return "No token was sent, so ACLs may hide results; set -token-file or "
           "KONSUL_HTTP_TOKEN_FILE.";
  }
  return "";
}

void WarnIfIncomplete(const Api& api, client::Host& host) {
  Api::Observed& seen = *api.options().observed;
  for (const std::string& each : std::exchange(seen.warnings, {}))
    host.PrintError("Warning: " + each);
  if (seen.filtered == seen.reported_filter && seen.default_deny == seen.reported_deny) return;
  seen.reported_filter = seen.filtered;
  seen.reported_deny = seen.default_deny;
  const std::string why = WhyIncomplete(*api.Clone());
  if (!why.empty()) host.PrintError("Warning: " + why);
}

absl::StatusOr<Outcome> RunExplained(ServerCommand* run, Api& api, const flags::Parsed& parsed) {
  absl::StatusOr<Outcome> outcome = run(api, parsed);
  const Api::Observed seen = *api.options().observed;
  if (!outcome.ok()) {
    const std::string why = absl::IsNotFound(outcome.status()) ? WhyIncomplete(api) : "";
    if (why.empty()) return outcome;
    return absl::NotFoundError(absl::StrCat(outcome.status().message(), "\n", why));
  }
  for (const std::string& each : seen.warnings) outcome->AddNote("Warning: " + each);
  const bool printed_a_value = outcome->is_data && !seen.filtered && !seen.last_was_empty;
  const bool succeeded = outcome->ExitCode() == kExitOk;
  if (succeeded && seen.changed_agent) outcome->AddNote(WhyDatacenterWasIgnored(api));
  if (outcome->explained || (seen.wrote && succeeded) || printed_a_value) return outcome;
  std::string note = WhyIncomplete(api);
  if (note.empty() && succeeded && seen.last_was_empty &&
      absl::StripAsciiWhitespace(outcome->out).empty() && outcome->error.empty())
    note = "No results.";
  outcome->AddNote(note);
  return outcome;
}

}  // namespace konsul::ctl
