// Clients use tokens on every node and by every path while an administrator grants and revokes
// them (token_admin.h). ACLs are default-deny with down_policy deny. Two oracles:
//   acl-revocation    nothing is allowed later than docs/operations/acls.md#revocation says
//   acl-availability  nothing that the cluster allows is refused, unless as unverifiable
#include <memory>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "net/http/client.h"
#include "sim/workloads/token_admin.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

using Stage = Subject::Stage;

constexpr Duration kTokenTtl = 2s;
constexpr Duration kWithDrift = kTokenTtl + kTokenTtl / 5;
constexpr Duration kCachedBound = kTokenTtl + 15s;
constexpr Duration kStreamTime = 3s;
constexpr Duration kExpirySlack = 8s;  // or the skew of the servers' clocks, if that is greater

struct Path {
  const char* method;
  const char* before;  // the subject's name
  const char* after;
  Duration bound;
};
constexpr Path kPaths[] = {
    {"PUT", "/v1/kv/guarded/", "", 0s},
    {"GET", "/v1/kv/guarded/", "", 0s},
    {"GET", "/v1/kv/guarded/", "?stale", kWithDrift},
    {"GET", "/v1/agent/health/service/name/", "", kWithDrift},
    {"GET", "/v1/kv/guarded/", "?cached&stale", kCachedBound},
};

class TokenWorkload final : public Workload {
 public:
  TokenWorkload(Context& context, uint64_t users)
      : context_(context), host_(context.AddHost("token-users")), users_(users) {}

  void Configure(node::Options& options) override {
    options.acl.down_policy = api::AclOptions::DownPolicy::kDeny;
    options.acl.token_ttl = kTokenTtl;
    nodes_.push_back(options.http.front());
  }
  void ConfigureAgent(node::Options& options) override { Configure(options); }

  void Begin() override {
    context_.Checks("acl-revocation");
    context_.Checks("acl-availability");
    Context::StartClients(host_, "token-user", users_ + 1, [this](const env::Env& env, size_t i) {
      if (i == 0) return Administer(env, context_, state_);
      env::Random random = env.random.Fork(absl::StrCat("token user ", i));
      while (!context_.stop && env.Sleep(std::chrono::milliseconds(random.Between(1, 100))).ok()) {
        const size_t count = state_.subjects.size();
        if (count == 0) continue;
        const Subject& subject =
            state_.subjects[count - 1 -
                            random.Below(random.Chance(1, 2) ? count : std::min<size_t>(count, 4))];
        const env::Endpoint& node = nodes_[random.Below(nodes_.size())];
        random.Chance(1, 30) ? Stream(env, subject, node)
                             : Use(env, subject, node, kPaths[random.Below(std::size(kPaths))]);
      }
    });
  }

  void Settle() override { host_.Kill(); }

  void Summarize(Summary& out) const override {
    out.probes["acl-revoked"] = state_.revoked;
    out.probes["acl-restored"] = state_.restored;
    out.probes["acl-judged-allowed"] = allowed_;
    out.probes["acl-judged-denied"] = denied_;
    out.probes["acl-unverifiable"] = unverifiable_;
    out.probes["acl-streams-ended"] = streams_ended_;
  }

 private:
  // The administrator accounts only for its own restores.
  bool IsUnknown(const Subject& subject) const {
    return subject.unknown ||
           (context_.restorer != "token" && context_.restores.Since(subject.created));
  }

  void Use(const env::Env& env, const Subject& subject, const env::Endpoint& node,
           const Path& path) {
    const uint64_t changes = subject.changes;
    const Duration begun = context_.Now();
    const std::string target = absl::StrCat(path.before, subject.name, path.after);
    const auto response =
        AskWithToken(env, node, subject.secret, http::Request::Make(path.method, target));
    if (!response) return;
    const std::string what = absl::StrCat(path.method, " ", target, " on ", node.host);
    CheckContent(subject, response->body, what);
    if (IsUnknown(subject) || subject.changes != changes || subject.changes % 2 == 1) return;
    const bool allowed = response->status == 200 || response->status == 404;
    const Duration expiry = subject.expired.value_or(0s) + context_.ClockSkew(kExpirySlack);
    const bool expired = subject.expired && begun >= expiry;
    if (expired || (subject.stage != Stage::kGranted && begun >= subject.since + path.bound)) {
      ++denied_;
      // A cached response outlasts the expiry like a revocation.
      if (!allowed || (expired && subject.stage == Stage::kGranted && begun < expiry + path.bound))
        return;
      if (expired && subject.stage != Stage::kGranted && begun < subject.since + path.bound) return;
      context_.findings.Report(
          "acl-revocation",
          absl::StrCat(what, " was allowed ", ToMillis(begun - (expired ? expiry : subject.since)),
                       " ms after its token ", expired ? "expired" : "lost the right"));
    } else if (subject.stage == Stage::kGranted && !subject.expired && !state_.may_vanish &&
               path.bound != kCachedBound) {
      ++allowed_;
      if (response->status != 403) return;
      if (absl::StrContains(response->body, "cannot be verified")) return void(++unverifiable_);
      context_.findings.Report(
          "acl-availability",
          absl::StrCat(what, " was refused although the right was granted: ", response->body));
    }
  }

  void Stream(const env::Env& env, const Subject& subject, const env::Endpoint& node) {
    http::Request request = http::Request::Make("GET", "/v1/stream?prefix=guarded/" + subject.name);
    request.headers.Set("X-Consul-Token", subject.secret);
    const Instant end = env.After(kStreamTime);
    http::Client client(env, node);
    std::string events;
    if (!client.Begin(request, end).ok()) return;
    while (client.ReadBody(events, end).value_or(false)) {
    }
    streams_ended_ += absl::StrContains(events, "event: access-changed");
    CheckContent(subject, events, absl::StrCat("a stream on ", node.host));
  }

  // Rights and data are in one log, so no path may show what was written after the revocation.
  void CheckContent(const Subject& subject, const std::string& body, const std::string& what) {
    if (IsUnknown(subject) || !absl::StrContains(body, absl::Base64Escape(kForbiddenValue))) return;
    context_.findings.Report(
        "acl-revocation",
        absl::StrCat(what, " showed ", subject.name, " a value written after its revocation"));
  }

  Context& context_;
  sim::Host& host_;
  const uint64_t users_;
  std::vector<env::Endpoint> nodes_;
  TokenState state_;
  uint64_t allowed_ = 0, denied_ = 0, unverifiable_ = 0, streams_ended_ = 0;
};

}  // namespace

WorkloadType Tokens() {
  return {.name = "token",
          .usual = 3,
          .needs = kPrimary | kAcls | kTrueClocks,
          .disturbs = kNoRestores,
          .settings = {{"tokenUsers"}},
          .invariants = {{"acl-revocation", true}, {"acl-availability", true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t users = context.experiment.Get("tokenUsers");
            if (users == 0) return nullptr;
            return std::make_unique<TokenWorkload>(context, users);
          }};
}

}  // namespace konsul::workloads
