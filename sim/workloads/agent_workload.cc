// Programs that register themselves with the agent on their machine, here each server's own, say
// now and then how they are, and go. When all is well again, each agent has to have what it has
// acknowledged, and the catalog what the agents have: nothing that is gone, nothing missing, and no
// status of before. Since no program says anything any more, all their checks are critical then,
// whatever clocks have done. And what is found out about a check is not taken for its successor's.
// The same IDs are used in two namespaces, of which one is created only after a refusal.
#include <algorithm>
#include <array>
#include <boost/json.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "net/http/client.h"
#include "sim/workloads/watcher.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr std::array kIds = {"ant", "bee", "owl"};
constexpr std::array kNamespaces = {"default", "programs"};
constexpr char kNamespace[] = R"({"Name":"programs"})";
constexpr std::array kWays = {"pass", "warn", "fail"};
constexpr char kService[] = R"({"Name":"$0","Port":$1,"Check":{"TTL":"$2s"}})";
constexpr uint64_t kTtlMax = 10;  // seconds
// Of a script that takes so many seconds and ends so (sim/programs.h).
constexpr char kScript[] =
    R"({"Name":"twice","Check":{"Interval":"1h","Args":["sleep","$0","exit","$1"]}})";
// A check begins within a second, and a slow one is waited for.
constexpr Duration kSlowBegins = 1500ms, kBothEnd = 10s;
constexpr Duration kTimeout = 10s;
constexpr uint64_t kPauseMaxMs = 200;
// The bound of core/agent/syncer.h after the servers can be reached, with what it takes to look.
constexpr Duration kAgreement = 20s;
constexpr Duration kBetweenLooks = 200ms;

struct Seen {
  std::map<std::string, std::string> services, checks;  // ids, with port and status
  friend bool operator==(const Seen&, const Seen&) = default;
};

std::string Shown(const Seen& seen) {
  std::string out;
  for (const auto* rows : {&seen.services, &seen.checks}) {
    for (const auto& [id, what] : *rows) absl::StrAppend(&out, " ", id, "=", what);
  }
  return out;
}

// Of what is written as an object or a list of objects: `id` with `value`, for the services
// of this workload.
absl::StatusOr<std::map<std::string, std::string>> Rows(const boost::json::value& value,
                                                        const char* id, const char* what) {
  std::map<std::string, std::string> rows;
  const auto add = [&](const boost::json::value& row) {
    const auto* name = row.as_object().if_contains(id);
    const auto* text = row.as_object().if_contains(what);
    if (name == nullptr || text == nullptr) return false;
    const std::string key = name->as_string().c_str();
    const auto is_own = [&](const char* own) {
      return key == own || key == absl::StrCat("service:", own);
    };
    if (std::ranges::any_of(kIds, is_own) || is_own("twice"))
      rows[key] = boost::json::serialize(*text);
    return true;
  };
  bool good = value.is_object() || value.is_array();
  if (const auto* object = value.if_object()) {
    for (const auto& [key, row] : *object) good = good && add(row);
  } else if (const auto* list = value.if_array()) {
    for (const boost::json::value& row : *list) good = good && add(row);
  }
  if (!good) return absl::InternalError("an answer without services or checks");
  return rows;
}

class AgentWorkload final : public Workload {
 public:
  AgentWorkload(Context& context, uint64_t programs)
      : context_(context), host_(context.AddHost("programs")), programs_(programs) {}

  void Begin() override {
    Context::StartClients(host_, "program", programs_, [this](const env::Env& env, size_t i) {
      env::Random random = env.random.Fork(absl::StrCat("program ", i));
      while (!context_.stop && !env.scheduler.cancelled()) {
        Step(env, env::Endpoint(context_.servers[i % context_.servers.size()]), random);
        if (!env.Sleep(std::chrono::milliseconds(random.Between(1, kPauseMaxMs))).ok()) return;
      }
    });
  }

  void ConfigureNewServer(node::Options& options) override { LoseDisk(options.http.front().host); }

  void FaultsChanged(const std::vector<const chaos::Injection*>& faults) override {
    for (const chaos::Injection* fault : faults) {
      if (fault->kind != chaos::Injection::Kind::kRollback) continue;
      for (const auto* nodes : {&context_.sites[0].servers, &context_.sites[0].agents}) {
        for (const Site::Node& node : *nodes) {
          if (std::ranges::count(fault->targets, node.name) > 0) LoseDisk(node.http.host);
        }
      }
    }
  }

  void Settle() override {
    host_.Kill();
    if (context_.may_be_ruined()) return;
    context_.Phase("agents and the catalog agree");
    context_.WhenAllIsWell(
        "the catalog of the agents' services", kAgreement + kTimeout,
        [this](const env::Env& env) -> absl::Status {
          const Instant end = env.After(kAgreement);
          http::Client client(env, context_.servers[0]);
          // It usually exists already.
          UntilAccepted(env, client, http::Request::Make("PUT", "/v1/namespace", kNamespace),
                        kTimeout)
              .IgnoreError();
          for (size_t i = 0; i < context_.servers.size(); ++i) {
            for (const char* name_space : kNamespaces) {
              KONSUL_RETURN_IF_ERROR(AwaitAgreement(env, i, name_space, end));
            }
          }
          const std::string target = "/v1/namespace/programs";
          return Answered(
              target, client,
              UntilAccepted(env, client, http::Request::Make("DELETE", target), kTimeout));
        });
    if (context_.failed()) return;
    context_.WhenAllIsWell(
        "the look at a check that was replaced", kSlowBegins + kBothEnd + kTimeout,
        [this](const env::Env& env) { return ReplaceDuringALook(env, context_.servers[0]); });
  }
  void Summarize(Summary& out) const override {
    out.probes["agent-registrations"] = acked_;
    out.probes["agent-services-judged"] = judged_;
  }

 private:
  struct Service {
    // Requests that change it and were not answered yet, or never will be: they may still be done.
    size_t open = 0;
    uint64_t changes = 0;
    // What the agent has acknowledged last; nothing: nobody knows.
    std::optional<std::string> port;
    Duration sent{};
  };
  using Known = std::map<std::string, Service>;

  // The node at this address may have lost what it had acknowledged.
  void LoseDisk(const std::string& host) {
    for (auto& [name_space, services] : known_[host]) {
      for (auto& [id, service] : services) {
        ++service.changes;
        service.port.reset();
      }
    }
  }

  void Step(const env::Env& env, const env::Endpoint& server, env::Random& random) {
    http::Client client(env, server);
    const std::string id = kIds[random.Below(kIds.size())];
    const char* name_space = kNamespaces[random.Below(kNamespaces.size())];
    const auto put = [&](const std::string& path, std::string body = "") {
      const std::string target = absl::StrCat(path, "?ns=", name_space);
      const auto reply =
          client.Do(http::Request::Make("PUT", target, std::move(body)), env.After(kTimeout));
      return reply.ok() ? reply->status : 0;
    };
    Service& known = known_[server.host][name_space][id];
    const uint64_t what = random.Below(8);
    if (what < 5) {
      put(absl::StrCat("/v1/agent/check/", kWays[random.Below(kWays.size())], "/service:", id));
      return;
    }
    // Two programs that change one service at a time leave it unknown.
    const bool alone = known.open++ == 0;
    const uint64_t change = ++known.changes;
    known.port.reset();
    known.sent = context_.Now();
    const std::string port = absl::StrCat(random.Between(1, 65535));
    const int status = what == 5
                           ? put(absl::StrCat("/v1/agent/service/deregister/", id))
                           : put("/v1/agent/service/register",
                                 absl::Substitute(kService, id, port, random.Between(1, kTtlMax)));
    if (status == 0) return;
    --known.open;
    if (status == 400) put("/v1/namespace", kNamespace);
    if (status != 200) return;
    ++acked_;
    if (alone && change == known.changes) known.port = what == 5 ? "" : port;
  }

  absl::StatusOr<boost::json::value> Get(const env::Env& env, http::Client& client,
                                         const std::string& target) {
    const auto reply = client.Do(http::Request::Make("GET", target), env.After(kTimeout));
    KONSUL_RETURN_IF_ERROR(Answered(target, client, reply));
    boost::system::error_code error;
    boost::json::value value = boost::json::parse(reply->body, error);
    if (error) return absl::InternalError(absl::StrCat(target, " is no JSON"));
    return value;
  }

  absl::StatusOr<Seen> Ask(const env::Env& env, http::Client& client, const std::string& services,
                           const std::string& checks) {
    Seen seen;
    KONSUL_ASSIGN_OR_RETURN(const auto all, Get(env, client, services));
    boost::system::error_code error;
    const boost::json::value* rows = all.find_pointer("/Services", error);
    KONSUL_ASSIGN_OR_RETURN(seen.services, Rows(rows == nullptr ? all : *rows, "ID", "Port"));
    KONSUL_ASSIGN_OR_RETURN(const auto states, Get(env, client, checks));
    KONSUL_ASSIGN_OR_RETURN(seen.checks, Rows(states, "CheckID", "Status"));
    return seen;
  }

  absl::Status AwaitAgreement(const env::Env& env, size_t server, const std::string& name_space,
                              Instant end) {
    const std::string query = "?ns=" + name_space;
    http::Client client(env, context_.servers[server]);
    const auto self = [&]() -> absl::StatusOr<std::string> {
      KONSUL_ASSIGN_OR_RETURN(const auto value, Get(env, client, "/v1/agent/self"));
      return std::string(value.at("Config").at("NodeName").as_string().c_str());
    };
    std::string difference = "nobody answers";
    while (env.clock.Now() < end) {
      const absl::StatusOr<std::string> name = self();
      if (name.ok()) {
        const auto own = Ask(env, client, "/v1/agent/services" + query, "/v1/agent/checks" + query);
        const auto there = Ask(env, client, absl::StrCat("/v1/catalog/node/", *name, query),
                               absl::StrCat("/v1/health/node/", *name, query));
        if (own.ok() && there.ok()) {
          KONSUL_RETURN_IF_ERROR(CheckKnown(*name, server, name_space, own->services));
          if (*own == *there && AllCritical(*own)) return absl::OkStatus();
          difference = absl::StrCat(*name, " has in ", name_space, Shown(*own), " and the catalog",
                                    Shown(*there));
        }
      }
      KONSUL_RETURN_IF_ERROR(env.Sleep(kBetweenLooks));
    }
    return absl::InternalError(difference);
  }

  static bool AllCritical(const Seen& seen) {
    return std::all_of(seen.checks.begin(), seen.checks.end(),
                       [](const auto& check) { return check.second == "\"critical\""; });
  }

  absl::Status ReplaceDuringALook(const env::Env& env, const env::Endpoint& server) {
    http::Client client(env, server);
    const auto put = [&](int seconds, int code) {
      const std::string target = "/v1/agent/service/register";
      const auto reply =
          client.Do(http::Request::Make("PUT", target, absl::Substitute(kScript, seconds, code)),
                    env.After(kTimeout));
      return Answered(target, client, reply);
    };
    KONSUL_RETURN_IF_ERROR(put(3, 2));
    KONSUL_RETURN_IF_ERROR(env.Sleep(kSlowBegins));
    KONSUL_RETURN_IF_ERROR(put(0, 0));
    std::string status;
    for (const Instant end = env.After(kBothEnd); env.clock.Now() < end;) {
      KONSUL_ASSIGN_OR_RETURN(const auto checks, Get(env, client, "/v1/agent/checks"));
      KONSUL_ASSIGN_OR_RETURN(const auto rows, Rows(checks, "CheckID", "Status"));
      status = rows.at("service:twice");
      if (status == "\"passing\"") return absl::OkStatus();
      KONSUL_RETURN_IF_ERROR(env.Sleep(kBetweenLooks));
    }
    return absl::InternalError(absl::StrCat("a check that passes is ", status,
                                            " because the one that it replaced was looked at"));
  }

  absl::Status CheckKnown(const std::string& name, size_t server, const std::string& name_space,
                          const std::map<std::string, std::string>& services) {
    for (const auto& [id, service] : known_[context_.servers[server].host][name_space]) {
      const std::optional<std::string>& port = service.port;
      // A restore may have removed the namespace.
      if (!port || (name_space != "default" && context_.restores.Since(service.sent))) continue;
      ++judged_;
      const auto it = services.find(id);
      const std::string found = it == services.end() ? "" : it->second;
      if (found == *port) continue;
      return absl::InternalError(absl::StrCat(name, " has acknowledged ", id, " at \"", *port,
                                              "\" and has it at \"", found, "\""));
    }
    return absl::OkStatus();
  }

  Context& context_;
  sim::Host& host_;
  const uint64_t programs_;
  std::map<std::string, std::map<std::string, Known>> known_;  // by address and namespace
  uint64_t acked_ = 0, judged_ = 0;
};

}  // namespace

WorkloadType Agents() {
  return {.name = "agent-service",
          .usual = 3,
          .needs = kPrimary,
          .settings = {{"agentPrograms"}},
          .invariants = {},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t programs = context.experiment.Get("agentPrograms");
            if (programs == 0) return nullptr;
            return std::make_unique<AgentWorkload>(context, programs);
          }};
}

}  // namespace konsul::workloads
