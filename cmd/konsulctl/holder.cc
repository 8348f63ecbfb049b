#include "cmd/konsulctl/holder.h"

#include <algorithm>
#include <boost/json.hpp>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/json.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

constexpr Duration kRetry = 1s;
constexpr client::Follower::Options kClaimQuery{.wait = 30s, .backoff = {kRetry, kRetry}};

std::string Milliseconds(Duration d) { return absl::StrCat(ToMillis(d), "ms"); }

// The claim's state, once it may have changed.
absl::StatusOr<ClaimState> LookAgain(Api& api, Claim& claim, client::Follower& follower) {
  std::vector<http::QueryParameter> query = {{"consistent", ""}};
  if (claim.watched().recurse) query.push_back({"recurse", ""});
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Poll(follower, claim.watched().path, std::move(query)));
  std::vector<KvPair> pairs;
  if (reply.status == 200) {
    KONSUL_ASSIGN_OR_RETURN(pairs, ParsePairs(reply.body));
  }
  return claim.Look(pairs);
}

// True for errors that another attempt would meet again.
bool IsFinal(const absl::Status& status) {
  return absl::IsFailedPrecondition(status) || absl::IsInternal(status) ||
         absl::IsCancelled(status) || absl::StrContains(status.message(), "response code: 4") ||
         absl::StrContains(status.message(), "nvalid session");
}

}  // namespace

absl::StatusOr<std::string> MakeSession(Api& api, const SessionSpec& spec) {
  boost::json::object wanted = {{"Name", spec.name},
                                {"TTL", Milliseconds(spec.ttl)},
                                {"LockDelay", Milliseconds(spec.lock_delay)},
                                {"Behavior", spec.behavior}};
  if (!spec.ends_with_node) wanted["NodeChecks"] = boost::json::array();
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("PUT", "/v1/session/create", {},
                                   boost::json::serialize(boost::json::value(wanted))));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object made, ParseObject(reply.body));
  std::string id = Text(made, "ID");
  if (id.empty()) return NotUnderstood();
  return id;
}

absl::Status KeepSession(Api& api, const std::string& session, Duration lease, Instant since) {
  const env::Env& env = api.env();
  Instant end = since + lease;
  Instant next = since + lease / 3;
  while (true) {
    KONSUL_RETURN_IF_ERROR(env.scheduler.SleepUntil(std::min(next, end)));
    const Instant sent = env.clock.Now();
    if (sent >= end) break;
    const absl::StatusOr<http::Response> reply =
        api.Call("PUT", absl::StrCat("/v1/session/renew/", session), {}, "", end - sent);
    if (absl::IsCancelled(reply.status())) return reply.status();
    if (reply.ok() && reply->status == 404) {
      return absl::AbortedError(absl::StrCat("session ", session, " has ended"));
    }
    next = env.clock.Now() + std::min(kRetry, lease / 12);
    if (reply.ok()) {
      // The lease counts from before the request was sent, so it ends here no later than on the
      // server.
      end = sent + lease;
      next = sent + lease / 3;
    }
  }
  return absl::AbortedError(
      absl::StrCat("session ", session, " could not be renewed for ", Milliseconds(lease)));
}

absl::Status Obtain(Api& api, Claim& claim) {
  bool prepared = false;
  client::Follower follower(api.env(), kClaimQuery);
  while (true) {
    const absl::Status status = [&]() -> absl::Status {
      if (!prepared) KONSUL_RETURN_IF_ERROR(claim.Prepare(api));
      prepared = true;
      KONSUL_ASSIGN_OR_RETURN(const ClaimState state, LookAgain(api, claim, follower));
      if (state == ClaimState::kOurs) return absl::AlreadyExistsError("");
      if (state == ClaimState::kTaken) return absl::OkStatus();
      follower.Restart();
      KONSUL_ASSIGN_OR_RETURN(const bool taken, claim.Take(api));
      // Others were faster, or the last holder was lost and its lock delay is not over: there is
      // nothing to wait for but time.
      return taken ? absl::OkStatus() : absl::UnavailableError("not now");
    }();
    if (absl::IsAlreadyExists(status)) return absl::OkStatus();
    if (status.ok()) continue;
    // The server's refusal of a lock below a mirrored or shared prefix, which waiting does not end.
    if (absl::StrContains(status.message(), "Keys below \""))
      return absl::FailedPreconditionError(status.message());
    if (IsFinal(status)) return status;
    follower.Fail();
    KONSUL_RETURN_IF_ERROR(follower.Wait());
  }
}

absl::Status WatchClaim(Api& api, Claim& claim, uint64_t retries) {
  client::Follower follower(api.env(), kClaimQuery);
  uint64_t failures = 0;
  while (true) {
    const absl::StatusOr<ClaimState> state = LookAgain(api, claim, follower);
    if (state.ok()) {
      if (*state != ClaimState::kOurs)
        return absl::AbortedError("its session has ended, or somebody took it away");
      failures = 0;
      continue;
    }
    if (absl::IsCancelled(state.status()) || ++failures > retries) return state.status();
    follower.Fail();
  }
}

}  // namespace konsul::ctl
