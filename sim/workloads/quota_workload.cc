// Suspension and metering. Clients read and write in a namespace until an operator suspends it and
// creates the next one. No request that begins after the acknowledgement may succeed, and no
// namespace may be billed for more requests than can have been served.
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"
#include "net/http/client.h"
#include "sim/workloads/token_admin.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr const char* kSuspension = "suspension";
constexpr const char* kMetering = "metering";
constexpr Duration kTimeout = 2s;

class QuotaWorkload final : public Workload {
 public:
  QuotaWorkload(Context& context, size_t clients)
      : context_(context), host_(context.AddHost("quota-clients")), clients_(clients) {}

  void Begin() override {
    context_.Checks(kSuspension);
    Context::StartClients(
        host_, "quota-client", clients_ + 1, [this](const env::Env& env, size_t i) {
          env::Random random = env.random.Fork(absl::StrCat("quota client ", i));
          if (i == clients_) return Operate(env, random);
          while (!context_.stop &&
                 env.Sleep(std::chrono::milliseconds(random.Between(1, 60))).ok()) {
            if (!current_.empty()) Use(env, random);
          }
        });
  }

  void Settle() override {
    host_.Kill();
    if (context_.may_be_ruined()) return;
    context_.Checks(kMetering);
    context_.WhenAllIsWell("the usage report", 120s, [this](const env::Env& env) -> absl::Status {
      env::Random random = env.random.Fork("usage report");
      KONSUL_RETURN_IF_ERROR(env.Sleep(12s));  // until a flush that has timed out is repeated
      const auto insist = [&](const char* method, const std::string& target) {
        while (true) {
          auto response = Call(env, random, method, target);
          if (response.ok() && response->status == 200) return response;
          if (const absl::Status slept = env.Sleep(1s); !slept.ok()) return response = slept;
        }
      };
      // Their usage stays. The last one may have been created without an acknowledgement.
      for (int round = 0; round <= round_; ++round) {
        KONSUL_RETURN_IF_ERROR(
            insist("DELETE", absl::StrCat("/v1/namespace/metered-", round)).status());
      }
      KONSUL_ASSIGN_OR_RETURN(const http::Response report,
                              insist("GET", "/v1/usage?ns=*&from=1970-01-01"));
      return Audit(report.body);
    });
  }

  void Summarize(Summary& out) const override {
    out.probes["requests-while-suspended"] = refused_;
    out.probes["requests-metered"] = metered_;
  }

 private:
  struct Space {
    Duration created{};
    bool suspended = false;          // acknowledged
    uint64_t reads = 0, writes = 0;  // sent, and not refused
  };

  absl::StatusOr<http::Response> Call(const env::Env& env, env::Random& random, const char* method,
                                      const std::string& target,
                                      const std::string& body = "") const {
    http::Client client(env, context_.servers[random.Below(context_.servers.size())]);
    return client.Do(context_.Request(method, target, body), env.After(kTimeout));
  }

  void Operate(const env::Env& env, env::Random& random) {
    const auto put = [&](const std::string& target, const std::string& body) {
      while (!context_.stop && env.Sleep(std::chrono::milliseconds(random.Between(1, 600))).ok()) {
        const auto response = Call(env, random, "PUT", target, body);
        // 404: a restore has removed the namespace.
        if (response.ok() && (response->status == 200 || response->status == 404 ||
                              absl::StrContains(response->body, "already exists"))) {
          return true;
        }
      }
      return false;
    };
    if (!put("/v1/usage/settings", R"({"FlushInterval":"100ms"})")) return;
    // Nothing is resumed: a request that has timed out could do that at any later time.
    for (;; ++round_) {
      const std::string name = absl::StrCat("metered-", round_);
      if (!put("/v1/namespace", absl::StrCat(R"({"Name":")", name, "\"}"))) return;
      current_ = name;
      spaces_[name].created = context_.Now();
      if (!put("/v1/namespace/" + name, R"({"Suspended":true})")) return;
      spaces_[name].suspended = true;
    }
  }

  void Use(const env::Env& env, env::Random& random) {
    const std::string name = current_;
    Space& space = spaces_[name];
    const bool suspended = space.suspended, writes = random.Chance(1, 2);
    uint64_t& sent = writes ? space.writes : space.reads;
    ++sent;
    // An operator could still read.
    const auto response = AskAsUser(
        env, context_, env::Endpoint(context_.servers[random.Below(context_.servers.size())]),
        context_.Request(writes ? "PUT" : "GET", "/v1/kv/k?ns=" + name));
    if (!response) return;
    if (response->status == 403) {
      // An agent repeats a read whose response was lost, and that one may have been served.
      const bool may_have_been_served =
          !writes && (!suspended || context_.restores.Since(space.created));
      if (!may_have_been_served) --sent;
      refused_ += absl::StrContains(response->body, "suspended") ? 1 : 0;
    } else if (suspended && !context_.restores.Since(space.created) &&
               (response->status == 200 || response->status == 404)) {
      context_.findings.Report(kSuspension, absl::StrCat("a ", writes ? "write" : "read", " in ",
                                                         name, " succeeded after its suspension"));
    }
  }

  absl::Status Audit(const std::string& body) {
    KONSUL_ASSIGN_OR_RETURN(const boost::json::value report, record::ParseJson(body));
    for (const boost::json::value& row : report.at("Rows").as_array()) {
      const auto space = spaces_.find(row.at("Namespace").as_string().c_str());
      if (space == spaces_.end()) continue;
      const auto reads = row.at("Total").at("Reads").to_number<uint64_t>();
      const auto writes = row.at("Total").at("Writes").to_number<uint64_t>();
      metered_ += reads + writes;
      if (reads <= space->second.reads && writes <= space->second.writes) continue;
      context_.findings.Report(
          kMetering,
          absl::StrCat(space->first, " is billed for ", reads, " reads and ", writes,
                       " writes, and made ", space->second.reads, " and ", space->second.writes));
    }
    return absl::OkStatus();
  }

  Context& context_;
  sim::Host& host_;
  const size_t clients_;
  int round_ = 0;
  std::string current_;
  std::map<std::string, Space> spaces_;
  uint64_t refused_ = 0, metered_ = 0;
};

}  // namespace

WorkloadType Quotas() {
  return {.name = "metering",
          .usual = 2,
          .needs = kPrimary,
          .settings = {{"meteredClients"}},
          .invariants = {{kSuspension, true}, {kMetering, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t clients = context.experiment.Get("meteredClients");
            if (clients == 0) return nullptr;
            return std::make_unique<QuotaWorkload>(context, clients);
          }};
}

}  // namespace konsul::workloads
