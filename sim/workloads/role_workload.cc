// Each client assigns a role to a token for a few seconds, may extend or delete the assignment, and
// uses the token on every node meanwhile. All clients also change the inheritance of a few roles.
//   assignment-expiry  an assignment is in force until it expires and not afterwards, give or take
//                      the clock error, and never once it is deleted; its token stays valid
//   role-inheritance   no server has a cycle of roles, or a chain of more than five
#include <algorithm>
#include <boost/json/value.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "cmd/node/node.h"
#include "core/base/uuid.h"
#include "core/record/json_reader.h"
#include "sim/workloads/token_admin.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr Duration kLifetime = 5s;
constexpr Duration kSlack = 3s;  // or the skew of the servers' clocks, if that is greater
constexpr uint64_t kGraphRoles = 8;
constexpr size_t kLevelsMax = 5;

using Graph = std::map<std::string, std::vector<std::string>>;

// The number of roles in the longest chain from `role`, up to `most`.
size_t Levels(const Graph& graph, const std::string& role, size_t most) {
  size_t below = 0;
  if (const auto found = graph.find(role); found != graph.end() && most > 1) {
    for (const std::string& each : found->second)
      below = std::max(below, Levels(graph, each, most - 1));
  }
  return below + 1;
}

struct Counts {
  uint64_t allowed = 0, expired = 0, deleted = 0, extended = 0, refused_links = 0, graphs = 0;
};

class Client {
 public:
  Client(const env::Env& env, Context& context, const std::vector<env::Endpoint>& nodes,
         Counts& counts, size_t number)
      : env_(env),
        context_(context),
        nodes_(nodes),
        counts_(counts),
        random_(env.random.Fork(absl::StrCat("role user ", number))) {}

  // `number` is unique. Gives up when the outcome of a write is unknown.
  void Round(uint64_t number) {
    began_ = context_.Now();
    accessor_ = FormatUuid(number, 0x21);
    secret_ = FormatUuid(number, 0x22);
    const std::string role = FormatUuid(number, 0x23);
    constexpr char kService[] = R"("ServiceIdentities":[{"ServiceName":"$0"}])";
    if (!Pause() ||
        !Admin("PUT", "/v1/acl/import/role",
               absl::Substitute(R"({"ID":"$0","Name":"$0",$1})", role,
                                absl::Substitute(kService, "temporary"))) ||
        !Admin("PUT", "/v1/acl/import/token",
               absl::Substitute(R"({"AccessorID":"$0","SecretID":"$1",$2})", accessor_, secret_,
                                absl::Substitute(kService, "permanent")))) {
      return;
    }
    gone_ = deleting_ = false;
    earliest_ = latest_ = {};
    if (!Assign("/v1/acl/assignment",
                absl::Substitute(R"("Role":{"ID":"$0"},"AccessorID":"$1",)", role, accessor_)))
      return;
    while (Pause() && context_.Now() < Latest() + 2s && !context_.restores.Since(began_)) {
      const uint64_t choice = random_.Below(200);
      if (choice < 2 && !deleting_ && !gone_ && context_.Now() < Earliest()) {
        if (!Assign(absl::StrCat("/v1/acl/assignment/", id_, "/extend"), "")) return;
        ++counts_.extended;
      } else if (choice == 2) {
        deleting_ = true;
        gone_ |= Admin("DELETE", "/v1/acl/assignment/" + id_).has_value();
      } else if (choice < 30) {
        // Deleting an assignment modifies its token.
        const auto token = Admin("GET", "/v1/acl/token/" + accessor_);
        gone_ |= token && token->at("ModifyIndex").to_number<uint64_t>() > index_;
      } else if (choice < 70) {
        ChangeInheritance();
      } else {
        Use();
      }
    }
  }

 private:
  Duration Earliest() const { return earliest_ - context_.ClockSkew(kSlack); }
  Duration Latest() const { return latest_ + context_.ClockSkew(kSlack); }

  bool Pause() {
    return !context_.stop && env_.Sleep(std::chrono::milliseconds(random_.Between(1, 150))).ok();
  }

  std::optional<http::Response> Ask(const std::string& secret, const char* method,
                                    const std::string& target, std::string body = "") {
    node_ = nodes_[random_.Below(nodes_.size())];
    return AskWithToken(env_, node_, secret, http::Request::Make(method, target, std::move(body)));
  }

  // The JSON of a successful response.
  std::optional<boost::json::value> Admin(const char* method, const std::string& target,
                                          std::string body = "") {
    const auto response = Ask(kManagementSecret, method, target, std::move(body));
    if (response && absl::StrContains(response->body, "inheritance")) ++counts_.refused_links;
    if (!response || response->status != 200) return std::nullopt;
    return record::ParseJson(response->body).value();
  }

  bool Assign(const std::string& target, const std::string& members) {
    const Duration sent = context_.Now();
    const auto stored = Admin(
        "PUT", target, absl::StrCat("{", members, R"("ExpirationTTL":)", kLifetime.count(), "}"));
    if (!stored) return false;
    id_ = std::string(stored->at("ID").as_string());
    index_ = stored->at("ModifyIndex").to_number<uint64_t>();
    earliest_ = sent + kLifetime;
    latest_ = context_.Now() + kLifetime;
    return true;
  }

  // An agent authorizes its own endpoints from its cache, and a write needs the latest state.
  void Use() {
    const bool temporary = random_.Chance(3, 4), latest = random_.Chance(1, 3);
    const char* service = temporary ? "temporary" : "permanent";
    const Duration begun = context_.Now();
    const auto response =
        latest ? Ask(secret_, "POST", "/v1/internal/acl/authorize",
                     absl::Substitute(R"([{"Resource":"service","Segment":"$0","Access":"write"}])",
                                      service))
               : Ask(secret_, "PUT", "/v1/agent/service/register",
                     absl::Substitute(R"({"Name":"$0"})", service));
    if (!response || IsRefusal(*response) || context_.restores.Since(began_) ||
        (response->status != 200 && response->status != 403))
      return;
    const bool allowed =
        response->status == 200 && !absl::StrContains(response->body, R"("Allow":false)");
    const auto report = [&](absl::string_view what) {
      context_.findings.Report("assignment-expiry",
                               absl::StrCat("token ", accessor_, " on ", node_.host, " ", what,
                                            ": ", response->status, " ", response->body));
    };
    if (!temporary) {
      if (!allowed) report("lost its own permissions");
    } else if (begun >= Latest()) {
      ++counts_.expired;
      if (allowed) report("kept its role after the assignment expired");
    } else if (gone_ && latest) {
      ++counts_.deleted;
      if (allowed) report("had its role after the assignment was deleted");
    } else if (!deleting_ && context_.Now() < Earliest()) {
      ++counts_.allowed;
      if (!allowed) report("lost its role before the assignment expired");
    }
  }

  void ChangeInheritance() {
    const uint64_t role = random_.Below(kGraphRoles);
    // Mostly the next role, so that long chains and long cycles are attempted.
    const uint64_t next = random_.Chance(3, 4) ? role + 1 : random_.Below(kGraphRoles);
    Admin("PUT", "/v1/acl/import/role",
          absl::Substitute(R"({"ID":"$0","Name":"graph-$1","Inherits":[{"ID":"$2"}]})",
                           FormatUuid(role + 1, 4), role, FormatUuid(next % kGraphRoles + 1, 4)));
    const auto roles = Admin("GET", "/v1/acl/roles?stale");
    if (!roles) return;
    ++counts_.graphs;
    Graph graph;
    for (const boost::json::value& each : roles->as_array()) {
      if (!each.at("Name").as_string().starts_with("graph-")) continue;
      const boost::json::value* links = each.as_object().if_contains("Inherits");
      if (links == nullptr) continue;
      for (const boost::json::value& link : links->as_array())
        graph[std::string(each.at("Name").as_string())].emplace_back(link.at("Name").as_string());
    }
    for (const auto& [name, inherited] : graph) {
      if (Levels(graph, name, kLevelsMax + 1) <= kLevelsMax) continue;
      context_.findings.Report("role-inheritance",
                               absl::StrCat(name, " is in a cycle or above too long a chain"));
    }
  }

  const env::Env env_;
  Context& context_;
  const std::vector<env::Endpoint>& nodes_;
  Counts& counts_;
  env::Random random_;
  env::Endpoint node_;  // of the last request
  std::string accessor_, secret_, id_;
  uint64_t index_ = 0;              // of the assignment
  Duration began_{};                // the round
  Duration earliest_{}, latest_{};  // between which it expires by true clocks
  bool deleting_ = false, gone_ = false;
};

class RoleWorkload final : public Workload {
 public:
  RoleWorkload(Context& context, uint64_t users)
      : context_(context), host_(context.AddHost("role-users")), users_(users) {}

  // Agents would cache a token for the whole run, unless another workload depends on the TTL.
  void Configure(node::Options& options) override {
    if (options.acl.token_ttl == api::AclOptions().token_ttl) options.acl.token_ttl = 5min;
    nodes_.push_back(options.http.front());
  }
  void ConfigureAgent(node::Options& options) override { Configure(options); }

  void Begin() override {
    context_.Checks("assignment-expiry");
    context_.Checks("role-inheritance");
    Context::StartClients(host_, "role-user", users_, [this](const env::Env& env, size_t i) {
      Client client(env, context_, nodes_, counts_, i);
      while (!context_.stop && !env.scheduler.cancelled()) client.Round(++rounds_);
    });
  }

  void Settle() override { host_.Kill(); }

  void Summarize(Summary& out) const override {
    out.probes["assignments-judged-in-force"] = counts_.allowed;
    out.probes["assignments-judged-expired"] = counts_.expired;
    out.probes["assignments-judged-deleted"] = counts_.deleted;
    out.probes["assignments-extended"] = counts_.extended;
    out.probes["inheritance-refused"] = counts_.refused_links;
    out.probes["inheritance-checked"] = counts_.graphs;
  }

 private:
  Context& context_;
  sim::Host& host_;
  const uint64_t users_;
  std::vector<env::Endpoint> nodes_;
  uint64_t rounds_ = 0;
  Counts counts_;
};

}  // namespace

WorkloadType Roles() {
  return {.name = "role",
          .usual = 3,
          .needs = kPrimary | kAcls | kTrueClocks,
          .settings = {{"roleUsers"}},
          .invariants = {{"assignment-expiry", true}, {"role-inheritance", true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t users = context.experiment.Get("roleUsers");
            if (users == 0) return nullptr;
            return std::make_unique<RoleWorkload>(context, users);
          }};
}

}  // namespace konsul::workloads
