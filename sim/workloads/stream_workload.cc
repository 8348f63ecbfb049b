// Change streams. Clients follow them through all faults, and everything that they are told is
// compared at once with what was committed. When all is well again there are more changes, single
// ones and whole trees, and everybody must learn of every one of them.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/substitute.h"
#include "cmd/node/node.h"
#include "core/api/streams.h"
#include "core/base/status.h"
#include "core/state/change_log.h"
#include "net/http/client.h"
#include "sim/workloads/committed_changes.h"
#include "sim/workloads/streamer.h"
#include "sim/workloads/watcher.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

// For a change to reach a streamer, when there are no faults, beyond the patience with one server.
constexpr Duration kLate = 10s;
constexpr Duration kAllChanges = 600s;
constexpr int kChanges = 60;
constexpr uint64_t kKeys = 12;
constexpr Duration kChangeTimeout = 20s;
constexpr uint64_t kPauseMaxMs = 200;
// Where elections come early, leaders change without any fault.
constexpr int kTries = 5;
constexpr Duration kSettled = 3s;

// How much servers keep for streams. The same for a seed, with swarm or without.
struct History {
  state::ChangeLog::Options changes;
  api::Streams::Options streams;
};

template <typename T, size_t N>
T OneOf(const T (&choices)[N], env::Random& random) {
  return choices[random.Below(N)];
}

History DrawHistory(env::Random random) {
  History out;
  out.changes.changes_max =
      OneOf<size_t>({3, 20, 200, 2000}, random);  // 3: less than one tree deletion
  out.streams.piece_bytes = OneOf<size_t>({1, 100, 64 << 10}, random);
  out.streams.states_max = OneOf<size_t>({1, 16}, random);
  out.streams.progress_interval = OneOf<Duration>({200ms, 1s, 5s}, random);
  return out;
}

class StreamWorkload final : public Workload, private checkers::ServerOracle {
 public:
  explicit StreamWorkload(Context& context)
      : context_(context),
        host_(context.AddHost("streamers")),
        history_(DrawHistory(context.stage.Fork("streams"))),
        truth_(absl::StrCat(context.scratch, "/committed"), oracle_, trees_) {
    for (const chaos::Workload& item : context.experiment.workloads) {
      const uint64_t streamers = item.Get("streamers");
      if (streamers == 0) continue;
      const std::string all = absl::StrCat(item.name, "/");
      changed_ = absl::StrCat(all, "s/");
      for (uint64_t i = 0; i < streamers; ++i) {
        const std::string one = absl::StrCat(all, i % item.keys);
        const std::vector<std::string> prefixes[] = {{all}, {all}, {one, changed_}, {one}};
        oracle_.Add(prefixes[i % 4], /*coalesce=*/i % 4 == 1);
      }
    }
    if (trees_) {
      // Above, and both inside and beside, the trees that sim/workloads/tree_workload.cc deletes.
      oracle_.Add({"tree"}, /*coalesce=*/true);
      oracle_.Add({"tree/a/"}, /*coalesce=*/false);
    }
    const std::vector<std::string> services[] = {
        {"services:cat/"}, {"services:"}, {"services:cat/", "services:dog/"}};
    // Without an operator's token, a stream of all services would depend on the segment's policy.
    const bool restricted = context.experiment.Get("segmentReaders") > 0 && !context.acls;
    if (restricted) oracle_.SetRestricted();
    for (uint64_t i = 0; i < service_streamers_; ++i)
      oracle_.Add(services[restricted && i % 3 == 1 ? 2 : i % 3], true);
    oracle_.SetKept(history_.changes.changes_max);
    if (!context.agents.empty()) oracle_.SetThroughAgents();
    streamers_.patience = 3 * history_.streams.progress_interval + 2s;
    streamers_.websocket = context.experiment.Get("streamOverWebSocket") != 0;
    context.server_oracles.push_back(this);
  }

  void Configure(node::Options& options) override {
    options.changes = history_.changes;
    options.streams = history_.streams;
  }

  void Begin() override {
    const size_t registrars = service_streamers_ > 0 ? 1 : 0;
    Context::StartClients(host_, "streamer", oracle_.size() + registrars,
                          [this](const env::Env& env, size_t i) {
                            i < oracle_.size() ? RunStreamer(env, i, streamers_) : Register(env);
                          });
  }

  void Settle() override {
    // Connections of before may lead nowhere, without anybody's fault.
    host_.Kill();
    if (context_.may_be_ruined()) return;
    context_.Phase("changes are streamed");
    context_.Checks("stream-completeness");
    Context::StartClients(host_, "streamer", oracle_.size(), [this](const env::Env& env, size_t i) {
      RunStreamer(env, i, streamers_);
    });
    context_.WhenAllIsWell("the streamed changes", kAllChanges,
                           [this](const env::Env& env) { return MakeChanges(env); });
    const Duration limit = streamers_.patience + kLate;
    const auto all_told = [this] { return context_.failed() || oracle_.WhoIsBehind().empty(); };
    if (!context_.failed() && !context_.world().RunUntilTrue(all_told, limit)) {
      context_.findings.Report(
          "stream-completeness",
          absl::StrCat(ToSeconds(limit), " s after the last change ", oracle_.WhoIsBehind()));
    }
    host_.Kill();
  }

  void Summarize(Summary& out) const override {
    out.probes["stream-states"] = streamers_.states;
    out.probes["stream-changes"] = streamers_.changes;
    out.probes["stream-progress"] = streamers_.progress;
    out.probes["stream-too-late"] = streamers_.too_late;
    out.probes["stream-resumed"] = streamers_.resumed;
  }

 private:
  void Started(const Recovered& server) override {
    oracle_.OnServerBegins(server.address, server.status.applied.value);
  }
  void Decided(const Output& output) override { truth_.OnCommit(output.ready.committed); }
  void Applied(const Progress& progress) override {
    if (progress.restored) oracle_.OnServerBegins(progress.address, progress.index.value);
  }

  // While faults happen, so that any change may fail.
  void Register(const env::Env& env) const {
    env::Random random = env.random.Fork("registrar");
    while (env.Sleep(std::chrono::milliseconds(random.Between(1, kPauseMaxMs))).ok()) {
      http::Client client(env, context_.servers[random.Below(context_.servers.size())]);
      (void)client.Do(DrawRegistration(random), env.After(kChangeTimeout));
    }
  }

  // Of services that come, change and go, with a check of their own and one of their node.
  static http::Request DrawRegistration(env::Random& random) {
    constexpr absl::string_view kNodes[] = {"left", "right"};
    constexpr absl::string_view kServices[] = {"cat", "dog"};
    constexpr absl::string_view kIds[] = {"one", "two"};
    constexpr absl::string_view kStates[] = {"passing", "warning", "critical"};
    const auto node = OneOf(kNodes, random), service = OneOf(kServices, random),
               id = OneOf(kIds, random), state = OneOf(kStates, random);
    const uint64_t what = random.Below(14);
    if (what > 11) {
      return http::Request::Make(
          "PUT", "/v1/txn",
          absl::Substitute(R"([{"Node":{"Verb":"set","Node":{"Node":"$0","Address":"10.0.0.1"}}},)"
                           R"({"Check":{"Verb":"set","Check":{"Node":"$0","CheckID":"disk",)"
                           R"("Name":"disk","Status":"$1"}}}])",
                           node, state));
    }
    std::string more;
    if (what == 1) more = absl::StrCat(R"(,"ServiceID":")", id, R"(")");
    if (what <= 1) {
      return http::Request::Make("PUT", "/v1/catalog/deregister",
                                 absl::StrCat(R"({"Node":")", node, R"(")", more, "}"));
    }
    if (what > 2) more = R"(,"SkipNodeUpdate":true)";
    if (what > 2 && what <= 5) {
      absl::StrAppend(&more, R"(,"Check":{"CheckID":"disk","Status":")", state, R"("})");
    } else if (what > 5) {
      absl::StrAppend(&more, R"(,"Service":{"ID":")", id, R"(","Service":")", service,
                      R"("},"Check":{"CheckID":")", id, R"(","ServiceID":")", id, R"(","Status":")",
                      state, R"("})");
    }
    return http::Request::Make("PUT", "/v1/catalog/register",
                               absl::StrCat(R"({"Node":")", node, R"(","Address":"10.0.0.)",
                                            random.Between(1, 250), R"(")", more, "}"));
  }

  http::Request DrawChange(env::Random& random) {
    if (service_streamers_ > 0 && random.Chance(1, 2)) return DrawRegistration(random);
    const std::string key = absl::StrCat("/v1/kv/", changed_, random.Below(kKeys));
    const uint64_t what = random.Below(12);
    if (what == 0) return http::Request::Make("DELETE", "/v1/kv/" + changed_ + "?recurse");
    if (what <= 3) return http::Request::Make("DELETE", key);
    if (what == 4) {  // changes nothing unless the key exists
      return http::Request::Make(
          "PUT", "/v1/txn",
          absl::Substitute(
              R"([{"KV":{"Verb":"set","Key":"$0"}},{"KV":{"Verb":"delete","Key":"$0"}}])",
              key.substr(sizeof("/v1/kv"))));
    }
    return http::Request::Make("PUT", key, absl::StrCat("s", ++context_.values_written));
  }

  absl::Status MakeChanges(const env::Env& env) {
    env::Random random = env.random.Fork("streamed changes");
    for (int i = 0; i < kChanges; ++i) {
      for (int tries = 1;; ++tries) {
        http::Client client(env, context_.servers[random.Below(context_.servers.size())]);
        const auto reply = UntilAccepted(env, client, DrawChange(random), kChangeTimeout);
        if (absl::IsCancelled(reply.status())) return reply.status();
        if (reply.ok() && reply->status == 200) break;
        KONSUL_RETURN_IF_ERROR(env.Sleep(kSettled));
        if (tries < kTries) continue;
        return absl::UnavailableError(absl::StrCat(
            "a change was answered with ", reply.ok() ? reply->body : reply.status().ToString()));
      }
    }
    return absl::OkStatus();
  }

  Context& context_;
  const uint64_t service_streamers_ = context_.experiment.Get("serviceStreamers");
  const bool trees_ = context_.experiment.Get("treeClients") > 0;
  sim::Host& host_;
  const History history_;
  std::string changed_ = "s/";  // the prefix of what is changed in the end
  checkers::StreamCompleteness oracle_{context_.findings};
  CommittedChanges truth_;
  Streamers streamers_{context_, oracle_};
};

}  // namespace

WorkloadType Streams() {
  return {.name = "stream",
          .needs = kPrimary,
          .settings = {{"streamers"},
                       {"serviceStreamers"},
                       {"streamOverWebSocket", chaos::Setting::Kind::kFlag}},
          .invariants = {{"stream-completeness", true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const chaos::Experiment& experiment = context.experiment;
            if (experiment.Get("streamers") + experiment.Get("serviceStreamers") == 0) {
              return nullptr;
            }
            return std::make_unique<StreamWorkload>(context);
          }};
}

}  // namespace konsul::workloads
