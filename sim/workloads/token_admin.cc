#include "sim/workloads/token_admin.h"

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "core/base/uuid.h"
#include "net/http/client.h"

namespace konsul::workloads {
namespace {

using Stage = Subject::Stage;

constexpr Duration kTimeout = 4s;
constexpr uint64_t kIds = uint64_t{1} << 32;  // above the reserved ones
constexpr size_t kActive = 4;                 // the newest subjects, which still change
constexpr Duration kTokenLifetime = 3s;
constexpr char kPolicy[] =
    R"({"ID":"$0","Name":"$1","Rules":"key \"guarded/$1\" { policy = \"$2\" } )"
    R"(service \"$1\" { policy = \"$2\" }"})";

class Admin {
 public:
  Admin(const env::Env& env, Context& context, TokenState& state)
      : env_(env), context_(context), state_(state), random_(env.random.Fork("admin")) {}

  void Run() {
    while (!context_.stop && env_.Sleep(std::chrono::milliseconds(random_.Between(10, 200))).ok()) {
      // A server that has just answered seldom leaves an outcome unknown.
      const std::vector<Machine> servers = context_.provisioner->Machines();
      node_ = servers[random_.Below(context_.experiment.datacenters[0].servers)].http;
      if (!IsOk(Ask("GET", "/v1/acl/token/self?consistent"))) continue;
      std::deque<Subject>& all = state_.subjects;
      if (random_.Chance(1, 25) && context_.restorer == "token" && context_.begun) {
        archive_.empty() ? Save() : Restore();
      } else if (all.empty() || random_.Chance(1, 4)) {
        Create(all.emplace_back());
      } else {
        Advance(all[all.size() - 1 - random_.Below(std::min(kActive, all.size()))]);
      }
    }
  }

 private:
  static bool IsOk(const std::optional<http::Response>& response) {
    return response && response->status == 200;
  }
  std::optional<http::Response> Ask(const char* method, const std::string& target,
                                    std::string body = "") const {
    return AskWithToken(env_, node_, kManagementSecret,
                        http::Request::Make(method, target, std::move(body)));
  }
  bool Import(const char* kind, std::string body) const {
    return IsOk(Ask("PUT", absl::StrCat("/v1/acl/import/", kind), std::move(body)));
  }
  bool SetPolicy(const Subject& subject, const char* access) const {
    return Import("policy", absl::Substitute(kPolicy, subject.policy, subject.name, access));
  }
  bool SetRole(const Subject& subject, bool linked) const {
    return Import(
        "role",
        absl::Substitute(R"({"ID":"$0","Name":"$1","Policies":[$2]})", subject.role, subject.name,
                         linked ? absl::StrCat(R"({"ID":")", subject.policy, "\"}") : ""));
  }
  void Finish(Subject& subject, bool acknowledged, Stage stage) const {
    ++subject.changes;
    subject.unknown |= !acknowledged;
    subject.stage = stage;
    subject.since = context_.Now();
  }

  void Create(Subject& subject) {
    const uint64_t number = state_.subjects.size();
    subject = {.name = absl::StrCat("s", number),
               .accessor = FormatUuid(kIds + number, 0x11),
               .secret = FormatUuid(kIds + number, 0x12),
               .policy = FormatUuid(kIds + number, 0x13),
               .role = FormatUuid(kIds + number, 0x14),
               .created = context_.Now(),
               .changes = 1};
    const bool expires = random_.Chance(1, 6);
    const bool done =
        SetRole(subject, true) &&
        IsOk(Ask(
            "PUT", "/v1/acl/token",
            absl::Substitute(
                R"({"AccessorID":"$0","SecretID":"$1","Roles":[{"ID":"$2"}],"ExpirationTTL":$3})",
                subject.accessor, subject.secret, subject.role,
                expires ? kTokenLifetime.count() : 0)));
    if (expires) subject.expired = context_.Now() + kTokenLifetime;
    Finish(subject, done, Stage::kCreated);
  }

  void Advance(Subject& subject) {
    if (subject.unknown || (subject.stage != Stage::kCreated && subject.stage != Stage::kGranted))
      return;
    ++subject.changes;
    if (subject.stage == Stage::kCreated)
      return Finish(subject, SetPolicy(subject, "write"), Stage::kGranted);
    const uint64_t how = random_.Below(4);
    const bool done = how == 0   ? SetPolicy(subject, "deny")
                      : how == 1 ? SetRole(subject, false)
                      : how == 2 ? IsOk(Ask("DELETE", "/v1/acl/policy/" + subject.policy))
                                 : IsOk(Ask("DELETE", "/v1/acl/token/" + subject.accessor));
    Finish(subject, done, Stage::kRevoked);
    ++state_.revoked;
    if (done && !IsOk(Ask("PUT", "/v1/kv/guarded/" + subject.name, kForbiddenValue)))
      subject.unknown = true;
  }

  void Save() {
    saved_from_ = context_.Now();
    const std::optional<http::Response> response = Ask("GET", "/v1/snapshot");
    if (!IsOk(response)) return;
    archive_ = response->body;
    saved_to_ = context_.Now();
    saved_.clear();
    for (const Subject& subject : state_.subjects) saved_.push_back(subject.stage);
  }

  void Restore() {
    for (Subject& subject : state_.subjects) ++subject.changes;
    context_.before_restore(saved_from_, saved_to_);
    const bool done = IsOk(Ask("PUT", "/v1/snapshot", std::exchange(archive_, {})));
    for (size_t i = 0; i < state_.subjects.size(); ++i) {
      Subject& subject = state_.subjects[i];
      const Stage stage = i < saved_.size() ? saved_[i] : Stage::kMissing;
      // A subject that is denied both before and after stays denied since then.
      const bool stays_denied = stage != Stage::kGranted && subject.stage != Stage::kGranted;
      const Duration since = subject.since;
      Finish(subject, done, stage);
      if (stays_denied) subject.since = since;
    }
    state_.may_vanish |= !done;
    state_.restored += done;
  }

  const env::Env env_;
  Context& context_;
  TokenState& state_;
  env::Random random_;
  env::Endpoint node_;
  std::string archive_;
  Duration saved_from_{}, saved_to_{};
  std::vector<Stage> saved_;
};

}  // namespace

std::optional<http::Response> AskWithToken(const env::Env& env, const env::Endpoint& node,
                                           const std::string& secret, http::Request request) {
  request.headers.Set("X-Consul-Token", secret);
  absl::StatusOr<http::Response> response =
      http::Client(env, node).Do(request, env.After(kTimeout));
  return response.ok() ? std::optional(*std::move(response)) : std::nullopt;
}

std::optional<http::Response> AskAsUser(const env::Env& env, const Context& context,
                                        const env::Endpoint& node, http::Request request) {
  const std::string id = FormatUuid(kIds, 0x31), secret = FormatUuid(kIds, 0x32);
  auto response = AskWithToken(env, node, context.acls ? secret : "", std::move(request));
  if (!response || !absl::StrContains(response->body, "ACL not found")) return response;
  const auto import = [&](const char* target, const char* body) {
    const auto done =
        AskWithToken(env, node, kManagementSecret,
                     http::Request::Make("PUT", target, absl::Substitute(body, id, secret)));
    return done && done->status == 200;
  };
  const bool has_policy =
      import("/v1/acl/import/policy",
             R"({"ID":"$0","Name":"user","Rules":"node_prefix \"\" { policy = \"read\" } )"
             R"(namespace_prefix \"\" { key_prefix \"\" { policy = \"write\" } )"
             R"(service_prefix \"\" { policy = \"read\" } }"})");
  if (has_policy)
    import("/v1/acl/import/token",
           R"({"AccessorID":"$0","SecretID":"$1","Policies":[{"ID":"$0"}]})");
  return response;
}

void Administer(const env::Env& env, Context& context, TokenState& state) {
  Admin(env, context, state).Run();
}

}  // namespace konsul::workloads
