#include "core/api/guard.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/events.h"
#include "core/base/mutation.h"
#include "core/base/status.h"

namespace konsul::api {
namespace {

using Freshness = AccessControl::Freshness;
using Resolved = absl::StatusOr<std::shared_ptr<const Identity>>;
using Scope = Permission::Scope;

class GuardedStream final : public http::BodyStream {
 public:
  GuardedStream(const Call& call, std::shared_ptr<BodyStream> inner, bool events)
      : access_(*call.node.root.access),
        name_space_(call.caller.name_space),
        secret_(call.caller.secret),
        identity_(call.caller.identity),
        inner_(std::move(inner)),
        events_(events) {}
  ~GuardedStream() override { wakes.reset(); }

  absl::StatusOr<Step> Next(std::string& out) override {
    wakes.reset();
    const size_t before = out.size();
    inner_->answer_now = answer_now;
    KONSUL_ASSIGN_OR_RETURN(const Step step, inner_->Next(out));
    // Afterwards, because the inner stream may have suspended and read newer data.
    const bool checks = !mutation::On(Mutation::kStreamOutlivesToken);
    if (checks && !identity_->IsCurrent()) {
      Resolved now = access_.ResolveIn(name_space_, secret_, Freshness::kCached);
      if (!now.ok() || (*now)->fingerprint != identity_->fingerprint) {
        out.resize(before);
        if (!events_) return absl::PermissionDeniedError("the caller's permissions have changed");
        AppendEvent({.name = "access-changed", .data = "{}", .last = true}, out);
        return Step::kEnd;
      }
      identity_ = *std::move(now);
    }
    if (step == Step::kWaits) {
      wakes = std::move(inner_->wakes);
      deadline = checks ? std::min(inner_->deadline, identity_->Watch(*wakes)) : inner_->deadline;
    }
    return step;
  }

 private:
  AccessControl& access_;
  const std::string name_space_, secret_;
  std::shared_ptr<const Identity> identity_;
  const std::shared_ptr<BodyStream> inner_;
  const bool events_;
};

absl::Status CheckDeclared(const Permission& needs, const Call& call) {
  const Caller& caller = call.caller;
  if (!caller.is_checked()) return absl::OkStatus();
  switch (needs.scope) {
    case Scope::kGlobal:
      return caller.Require(needs.resource, "", needs.access);
    case Scope::kAgent:
      return caller.Require(needs.resource, call.node.cluster.Stats().name, needs.access);
    case Scope::kPath:
      return caller.Require(needs.resource, call.rest, needs.access);
    case Scope::kRows:
      if (!caller.audited) break;
      caller.Note({needs.resource, std::string(needs.named_by_path ? call.rest : ""), needs.access,
                   !needs.named_by_path,
                   !needs.named_by_path || caller.Allows(needs.resource, call.rest, needs.access)});
      if (needs.joined) caller.Note({*needs.joined, "", Access::kRead, true, true});
      break;
    case Scope::kPublic:
    case Scope::kHandler:
      break;
  }
  return absl::OkStatus();
}

// Changes to the cluster are authorized by the latest state. A node's own endpoints and stale
// transactions have to work without a leader; Execute confirms the latter if they write.
bool NeedsLatest(const Endpoint& endpoint, const http::Request& request) {
  return endpoint.method != "GET" && !endpoint.own &&
         !(endpoint.reads == Reads::kConsistency && request.HasQuery("stale"));
}

}  // namespace

Answer Guarded(const Endpoint& endpoint, Call& call, absl::FunctionRef<Answer()> run) {
  Node& node = call.node.root;
  Caller& caller = call.caller;
  caller.datacenter = node.options.datacenter;
  caller.audited = node.audit != nullptr;
  caller.secret = TokenOf(call.request);
  if (node.access == nullptr || endpoint.needs.scope == Scope::kPublic) {
    KONSUL_RETURN_IF_ERROR(CheckDeclared(endpoint.needs, call));
    return run();
  }
  // This server's default token is not for the clients of other agents.
  if (caller.secret.empty() && !call.request.forwarded) {
    caller.secret = node.tokens.fallback;
  }
  const auto attempt = [&](const Resolved& identity) -> Answer {
    caller.identity = identity.ok() ? *identity : nullptr;
    caller.filtered = false;
    caller.uses.clear();
    KONSUL_RETURN_IF_ERROR(identity.status());
    if (call.inherits_namespace && caller.identity->home != caller.name_space) {
      return absl::AbortedError("the token belongs to another namespace");
    }
    KONSUL_RETURN_IF_ERROR(CheckDeclared(endpoint.needs, call));
    return run();
  };
  caller.confirmed = NeedsLatest(endpoint, call.request);
  const Resolved first = node.access->ResolveIn(
      caller.name_space, caller.secret, caller.confirmed ? Freshness::kLatest : Freshness::kCached);
  Answer answer = attempt(first);
  // A denial may rest on a cache or replica that lags. And a read waits for its replica to catch
  // up, which may bring a revocation.
  const bool denied = IsDenial(answer.status()) &&
                      !absl::StrContains(first.status().message(), "acl.down_policy") &&
                      !mutation::On(Mutation::kDenialNotRechecked);
  const auto outdated = [&] {
    return endpoint.method == "GET" && answer.ok() && answer->parked == nullptr &&
           !caller.identity->IsCurrent();
  };
  if (!caller.confirmed && (denied || outdated())) {
    const Resolved second = node.access->ResolveIn(
        caller.name_space, caller.secret, denied ? Freshness::kRefreshed : Freshness::kCached);
    if (denied && !second.ok() && !IsDenial(second.status()) && first.ok()) {
      answer = absl::PermissionDeniedError(
          absl::StrCat(answer.status().message(),
                       " Newer permissions cannot be verified because no leader is reachable."));
    } else if (!first.ok() || !second.ok() || (*first)->fingerprint != (*second)->fingerprint) {
      answer = http::Response();  // releases the first one's tables and stream
      answer = attempt(second);
      // That read has waited, too.
      while (outdated()) {
        const Resolved next =
            node.access->ResolveIn(caller.name_space, caller.secret, Freshness::kCached);
        if (next.ok() && (*next)->fingerprint == caller.identity->fingerprint) break;
        answer = http::Response();
        answer = attempt(next);
      }
    }
  }
  if (IsDenial(answer.status())) ++node.access->stats.denied;
  if (!answer.ok()) return answer;
  // As in Consul, a caller without a token is not told that there is more.
  if (caller.filtered && caller.identity->accessor != kAnonymousAccessor) {
    answer->headers.Set("X-Consul-Results-Filtered-By-ACLs", "true");
  }
  // A snapshot is one moment's state, like a short response.
  if (answer->stream != nullptr && endpoint.needs.text() != kManagement.text()) {
    const bool events = answer->headers.Get("Content-Type") == "text/event-stream";
    answer->stream = std::make_shared<GuardedStream>(call, std::move(answer->stream), events);
  }
  return answer;
}

}  // namespace konsul::api
