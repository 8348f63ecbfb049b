// Clients that take what a server has at the moment, with `stale` and `max_stale`, while one key is
// written. Judged by sim/checkers/stale_reads.h.
#include <memory>
#include <optional>
#include <string>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "net/http/client.h"
#include "sim/checkers/server_oracle.h"
#include "sim/checkers/stale_reads.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr Duration kTimeout = 5s;
constexpr uint64_t kPauseMaxMs = 50;
constexpr uint64_t kMaxStaleMs = 500;
constexpr const char* kKey = "/v1/kv/stale/key";

class StaleWorkload final : public Workload, checkers::ServerOracle {
 public:
  StaleWorkload(Context& context, size_t readers)
      : context_(context), host_(context.AddHost("stale-reader")), readers_(readers) {
    context.server_oracles.push_back(this);
  }

  void Configure(node::Options& options) override {
    // Within it, a leader that was cut off learns that it leads no more.
    oracle_.SetSlack(2 * options.raft.election_timeout);
  }
  void Begin() override {
    context_.Checks("stale-reads");
    Context::StartClients(host_, "stale-reader", readers_, [this](const env::Env& env, size_t i) {
      env::Random random = env.random.Fork(absl::StrCat("stale reader ", i));
      while (!context_.stop && !env.scheduler.cancelled()) {
        Step(env, random);
        if (!env.Sleep(std::chrono::milliseconds(random.Between(1, kPauseMaxMs))).ok()) return;
      }
    });
  }
  void Settle() override { host_.Kill(); }
  void Summarize(Summary& out) const override { out.probes["stale-answers"] = oracle_.answers(); }

 private:
  void Started(const Recovered& server) override {
    oracle_.OnServerBegins(server.address, context_.Now());
  }

  void Step(const env::Env& env, env::Random& random) {
    http::Client client(env, context_.servers[random.Below(context_.servers.size())]);
    const uint64_t what = random.Below(8);
    if (what == 0) {
      (void)client.Do(http::Request::Make("PUT", kKey, absl::StrCat(random.Next())),
                      env.After(kTimeout));
      return;
    }
    std::optional<Duration> max_stale;
    std::string target = kKey;
    if (what > 5) {
      const uint64_t most = random.Between(1, kMaxStaleMs);
      max_stale = std::chrono::milliseconds(most);
      absl::StrAppend(&target, "?max_stale=", most, "ms");
    } else if (what > 1) {
      target += "?stale";
    }
    const Duration asked = context_.Now();
    const auto reply = client.Do(http::Request::Make("GET", target), env.After(kTimeout));
    uint64_t index = 0;
    const bool good = reply.ok() && (reply->status == 200 || reply->status == 404) &&
                      absl::SimpleAtoi(reply->headers.Get("X-Consul-Index").value_or(""), &index);
    if (!good) return;
    if (reply->headers.Get("X-Consul-Effective-Consistency") == "stale") {
      oracle_.OnAnswer(client.server().host, index, asked, max_stale);
    } else {
      oracle_.OnKnown(index, context_.Now());
    }
  }

  Context& context_;
  sim::Host& host_;
  const size_t readers_;
  checkers::StaleReads oracle_{context_.findings};
};

}  // namespace

WorkloadType StaleReaders() {
  return {.name = "stale-read",
          .usual = 3,
          .settings = {{"staleReaders"}},
          .invariants = {{"stale-reads", true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t readers = context.experiment.Get("staleReaders");
            if (readers == 0) return nullptr;
            return std::make_unique<StaleWorkload>(context, readers);
          }};
}

}  // namespace konsul::workloads
