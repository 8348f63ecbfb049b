// `konsulctl wait`: polls until a condition holds, so that scripts need no `sleep`.
#include <algorithm>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/durations.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/listing.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "re2/re2.h"

namespace konsul::ctl {
namespace {

using flags::Kind;
using flags::Parsed;
using record::JsonView;
using Result = absl::StatusOr<Outcome>;

constexpr Duration kFirstPoll = 100ms, kSlowestPoll = 1s;

struct Awaited {
  bool reached = false;
  std::string state;  // a sentence
};
// `body` is empty for status 404.
using AwaitedOf = absl::FunctionRef<Awaited(const std::string& body, JsonView json)>;

// Repeats the request, also while the agent or the token does not exist yet.
Result PollUntil(Api& api, const Parsed& parsed, Api::Question request, AwaitedOf judge) {
  const std::optional<Duration> timeout = flags::ParseDuration(parsed.Get("timeout", "1m"));
  if (timeout <= 0s) return absl::InvalidArgumentError("-timeout must be longer than 0");
  const env::Env& env = api.env();
  const Instant deadline = env.After(*timeout);
  Awaited last;
  for (Duration pause = kFirstPoll;; pause = std::min(pause * 5 / 4, kSlowestPoll)) {
    request.timeout = std::clamp<Duration>(deadline - env.clock.Now(), kSlowestPoll, 15s);
    const absl::StatusOr<http::Response> reply = api.Send(request);
    if (reply.ok() && reply->status == 400) return UnexpectedReply(*reply);
    if (reply.ok() && (reply->status == 200 || reply->status == 404)) {
      const std::string body = reply->status == 200 ? reply->body : "";
      const boost::json::value json = record::ParseJson(body).value_or(nullptr);
      last = judge(body, JsonView(json));
    } else {
      const absl::Status failure = reply.ok() ? UnexpectedReply(*reply) : reply.status();
      last.state = std::string(absl::StripPrefix(failure.message(), "Error! "));
    }
    if (last.reached) return Outcome{.out = last.state + "\n", .explained = true};
    const Duration left = deadline - env.clock.Now();
    if (left <= 0s) break;
    KONSUL_RETURN_IF_ERROR(env.Sleep(std::min(pause, left)));
  }
  return Outcome::Failed(
      absl::StrCat("Timed out after ", ShowDuration(*timeout), ". ", last.state));
}

absl::StatusOr<uint64_t> CountIn(const std::string& what, const std::string& text) {
  if (const auto count = flags::ParseNumber(text, 1, UINT32_MAX)) return *count;
  return absl::InvalidArgumentError(what + " must be a whole number of at least 1");
}

Awaited AtLeast(uint64_t wanted, ptrdiff_t found, absl::string_view what) {
  return {static_cast<uint64_t>(found) >= wanted,
          absl::StrCat(what, ": ", found, " (waiting for ", wanted, ").")};
}

// A follower still names a leader that has just failed, but a consistent read needs a real one.
Result WaitForLeader(Api& caller, const Parsed& parsed) {
  // This needs no permission, and a new cluster may not know the token of the environment.
  Api::Options anonymous = caller.options();
  anonymous.token.clear();
  anonymous.name_space.clear();
  anonymous.observed = std::make_shared<Api::Observed>();
  Api api(caller.env(), caller.server(), std::move(anonymous));
  return PollUntil(api, parsed,
                   {.path = "/v1/catalog/service/consul", .query = {{"consistent", ""}}},
                   [](const std::string&, JsonView servers) {
                     if (!servers.Value().is_array())
                       return Awaited{false, "This is no Konsul agent."};
                     return Awaited{true, "The cluster has a leader."};
                   });
}

Result WaitForServers(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const uint64_t wanted, CountIn("N", parsed.positional[0]));
  const Instant began = api.env().clock.Now();
  const auto votes = [&](const auto& member) {
    // A server that has just crashed counts as healthy until its last contact is too old.
    if (member.second["LastContact"].Time() > api.env().clock.Now() - began) return false;
    const std::string status = member.second["Status"].Text();
    return member.second["Healthy"].IsTrue() && (status == "leader" || status == "voter");
  };
  return PollUntil(api, parsed, {.path = "/v1/operator/autopilot/state"},
                   [&](const std::string&, JsonView state) {
                     return AtLeast(wanted,
                                    std::ranges::count_if(state["Servers"].Members(), votes),
                                    "Healthy voters");
                   });
}

Result WaitForMembers(Api& api, const Parsed& parsed) {
  constexpr uint64_t kAlive = 1;
  KONSUL_ASSIGN_OR_RETURN(const uint64_t wanted, CountIn("N", parsed.positional[0]));
  if (parsed.Has("datacenter"))
    return absl::InvalidArgumentError("an agent knows only the members of its own datacenter");
  const auto is_alive = [](JsonView member) { return member["Status"].Unsigned() == kAlive; };
  return PollUntil(api, parsed, {.path = "/v1/agent/members"},
                   [&](const std::string&, JsonView all) {
                     return AtLeast(wanted, std::ranges::count_if(all.List(), is_alive),
                                    "Members that are alive");
                   });
}

Result WaitForService(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const uint64_t wanted,
                          CountIn("-instances", parsed.Get("instances", "1")));
  const std::string& name = parsed.positional[0];
  const bool failing = parsed.GetBool("failing");
  Api::Question request = {.path = "/v1/health/service/" + name};
  for (const std::string& tag : ValuesOf(parsed, "tag")) request.query.push_back({"tag", tag});
  const auto counts = [&](JsonView instance) {
    const std::vector<JsonView> checks = instance["Checks"].List();
    const auto status = [](JsonView check) { return check["Status"].Text(); };
    if (failing) return std::ranges::count(checks, "critical", status) > 0;
    return std::ranges::count(checks, "passing", status) == std::ssize(checks);
  };
  return PollUntil(api, parsed, request, [&](const std::string&, JsonView instances) {
    if (instances.IsEmpty())
      return Awaited{false, absl::StrCat("No such instance of ", name, " is registered.")};
    return AtLeast(wanted, std::ranges::count_if(instances.List(), counts),
                   absl::StrCat(failing ? "Critical" : "Passing", " instances of ", name));
  });
}

Result WaitForKey(Api& api, const Parsed& parsed) {
  const std::string key = KeyOf(parsed);
  if (key.empty()) return absl::InvalidArgumentError("the KEY is empty");
  return PollUntil(api, parsed, {.path = "/v1/kv/" + key}, [&](const std::string& body, JsonView) {
    const std::vector<KvPair> pairs = ParsePairs(body).value_or(std::vector<KvPair>());
    if (pairs.empty()) return Awaited{false, "No key exists at " + key + "."};
    if (pairs[0].value != parsed.Get("value", pairs[0].value))
      return Awaited{false, "The key " + key + " has another value."};
    return Awaited{true, "The key " + key + (parsed.Has("value") ? " has the value." : " exists.")};
  });
}

Result WaitForAlert(Api& api, const Parsed& parsed) {
  const std::string& rule = parsed.positional[0];
  const auto rule_of = [](JsonView alert) { return alert["Rule"].Text(); };
  Result result =
      PollUntil(api, parsed, {.path = "/v1/alerts"}, [&](const std::string&, JsonView alerts) {
        return AtLeast(1, std::ranges::count(alerts.List(), rule, rule_of),
                       "Firing alerts of " + rule);
      });
  if (result.ok() && !result->error.empty() && IsMissing(api, "/v1/alert/rule/" + rule))
    result->AddNote("No alert rule has this name.");
  return result;
}

Result WaitForResponse(Api& api, const Parsed& parsed) {
  const std::string& path = parsed.positional[0];
  if (!path.starts_with("/v1/") || absl::StrContains(path, '?'))
    return absl::InvalidArgumentError("PATH must begin with /v1/, and have no query");
  const RE2 pattern(parsed.positional[1], RE2::Quiet);
  if (!pattern.ok()) return absl::InvalidArgumentError("REGEX: " + pattern.error());
  return PollUntil(api, parsed, {.path = path}, [&](const std::string& body, JsonView) {
    if (body.empty()) return Awaited{false, "Nothing exists at " + path + "."};
    const bool matches = RE2::PartialMatch(body, pattern);
    return Awaited{matches, matches ? "The response matches." : "The response does not match."};
  });
}

}  // namespace

std::vector<Command> WaitCommands() {
  std::vector<Command> all = {
      {"wait leader", "", "Wait until the cluster has a leader.", {}, 0, 0, WaitForLeader},
      {"wait servers", "N", "Wait until N servers are healthy and vote.", {}, 1, 1, WaitForServers},
      {"wait members",
       "N",
       "Wait until the agent knows N members that are alive.",
       {},
       1,
       1,
       WaitForMembers},
      {"wait service",
       "NAME",
       "Wait until an instance of a service passes all its checks.",
       {{"instances", Kind::kString, "N", "Wait for N instances. Default: 1."},
        {"tag", Kind::kList, "TAG", "Count only instances with this tag. May be repeated."},
        {"failing", Kind::kBool, "", "Count critical instances instead."}},
       1,
       1,
       WaitForService},
      {"wait key",
       "KEY",
       "Wait until a key exists.",
       {{"value", Kind::kString, "TEXT", "Wait until it has this value."}},
       1,
       1,
       WaitForKey},
      {"wait alert", "RULE", "Wait until an alert of a rule fires.", {}, 1, 1, WaitForAlert},
      {"wait api",
       "PATH REGEX",
       "Wait until the response to a GET matches a regular expression.",
       {},
       2,
       2,
       WaitForResponse}};
  for (Command& each : all) {
    each.flags.push_back({"timeout", Kind::kString, "DURATION", "How long to wait. Default: 1m."});
    each.help +=
        "\n\nAlso waits for the agent to start. After the timeout, it says what is missing, and "
        "exits\nwith 1.";
  }
  return all;
}

}  // namespace konsul::ctl
