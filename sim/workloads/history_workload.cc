// Judges what all clients were told, whatever workload they belong to: every operation on a single
// key is in one history. At the end all keys are read through every server.
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "net/http/client.h"
#include "sim/checkers/acked_writes.h"
#include "sim/checkers/linearizability.h"
#include "sim/workloads/kv_reply.h"
#include "sim/workloads/runners.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr Duration kReadLimit = 30s;  // for all keys, through one server

constexpr const char* kAckedWrites = "no-lost-acked-writes";
constexpr const char* kLinearizability = "linearizability";

// All keys as a consistent read through one server shows them.
absl::StatusOr<std::map<std::string, std::string>> ReadAll(const env::Env& env,
                                                           const Context& context,
                                                           const Machine& server) {
  http::Client client(env, server.http);
  const absl::StatusOr<http::Response> reply = client.Do(
      context.Request("GET", absl::StrCat("/v1/kv/", context.key_prefix, "?recurse&consistent")),
      env.After(kReadLimit));
  KONSUL_RETURN_IF_ERROR(reply.status());
  std::map<std::string, std::string> values;
  if (reply->status == 404) return values;
  if (reply->status != 200) {
    return absl::UnavailableError(absl::StrCat("status ", reply->status, ": ", reply->body));
  }
  KONSUL_ASSIGN_OR_RETURN(const std::vector<KvItem> items, ParseKvReply(reply->body));
  for (const KvItem& item : items) values[item.key] = item.value;
  return values;
}

class HistoriesWorkload final : public Workload {
 public:
  explicit HistoriesWorkload(Context& context)
      : context_(context), number_(context.AddClient("final reads")) {}

  void Inspect() override {
    if (context_.may_be_ruined()) return;
    context_.Phase("final reads");
    std::set<std::string> keys;
    for (const checkers::Operation& op : context_.history.operations()) keys.insert(op.key);
    const std::vector<Machine> servers = ServerMachines(context_);
    context_.WhenAllIsWell(
        "the final reads", kReadLimit * static_cast<int64_t>(1 + servers.size()),
        [&](const env::Env& env) -> absl::Status {
          for (const Machine& server : servers) {
            if (server.state != Machine::State::kDeployed) continue;
            const Duration invoked = context_.Now();
            const auto values = ReadAll(env, context_, server);
            if (!values.ok()) {
              return absl::UnavailableError(absl::StrCat("the final read through ", server.name,
                                                         " fails: ", values.status().ToString()));
            }
            for (const std::string& key : keys) Note(key, *values, server.name, invoked);
          }
          return absl::OkStatus();
        });
  }

  void Judge() override {
    const std::vector<checkers::History> periods = context_.restores.Split(context_.history);
    // On a real cluster, a restore of unknown outcome may follow the final reads.
    if (context_.restores.Since(context_.Now()))
      context_.findings.Ignore(kAckedWrites, "the outcome of the last restore is unknown");
    if (!context_.failed() && !context_.findings.Ignores(kAckedWrites)) {
      context_.Checks(kAckedWrites);
      CheckAckedWrites(periods.back(), final_reads_, context_.findings);
    }
    if (context_.failed() || context_.findings.Ignores(kLinearizability)) return;
    context_.Checks(kLinearizability);
    for (const checkers::History& period : periods) {
      if (!context_.failed()) undecided_ += CheckLinearizability(period, context_.findings);
    }
  }

  void Summarize(Summary& out) const override { out.probes["keys-undecided"] = undecided_; }

 private:
  void Note(const std::string& key, const std::map<std::string, std::string>& values,
            const std::string& server, Duration invoked) {
    checkers::FinalRead read{key, std::nullopt, server};
    if (const auto it = values.find(key); it != values.end()) read.value = it->second;
    checkers::Operation op;
    op.client = number_;
    op.key = key;
    op.invoked = invoked;
    op.server = server;
    const auto id = context_.history.Invoke(std::move(op));
    context_.history.ReturnRead(id, read.value, context_.Now());
    final_reads_.push_back(std::move(read));
  }

  Context& context_;
  const uint32_t number_;  // in the history
  std::vector<checkers::FinalRead> final_reads_;
  size_t undecided_ = 0;  // keys
};

}  // namespace

WorkloadType Histories() {
  return {.invariants = {{kAckedWrites, true}, {kLinearizability}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.workloads.empty()) return nullptr;
            return std::make_unique<HistoriesWorkload>(context);
          }};
}

}  // namespace konsul::workloads
