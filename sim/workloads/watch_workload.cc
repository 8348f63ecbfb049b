// Blocking queries. While faults happen, watchers only look on. When all is well again there are
// changes in rounds, each followed by a time without any, in which every watcher has to learn what
// there is. Keys are created, changed and deleted, also several times in a row, so that a watcher
// is just asking again when its key changes. Where the experiment restores whole states, all keys
// are also put back at once to what they were.
#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "net/http/client.h"
#include "sim/workloads/watcher.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

using checkers::Operation;
using checkers::OpKind;
using checkers::Outcome;

// Longer than anything here: who is woken by it has slept through a change.
constexpr Duration kLongWait = 590s;
constexpr Duration kAllRounds = 600s;
constexpr int kRounds = 6;
constexpr uint64_t kChangesInARow = 4;
// Of more keys, only a sample changes in each round, so that the rounds end in time.
constexpr uint64_t kKeysPerRound = 16;
constexpr Duration kBetweenRounds = 200ms;
constexpr Duration kChangeTimeout = 20s;

// What is changed, by whom.
struct Plan {
  std::vector<std::string> keys;  // all that are watched
  uint32_t client = 0;            // in the history
  bool restores = false;
};

class WatchedChanges {
 public:
  WatchedChanges(const env::Env& env, Context& context, const Plan& plan,
                 checkers::WatchCompleteness& oracle)
      : env_(env),
        context_(context),
        plan_(plan),
        oracle_(oracle),
        random_(env.random.Fork("changes")) {}

  absl::Status Run() {
    if (plan_.restores) KONSUL_RETURN_IF_ERROR(EndOtherRestores());
    std::set<std::string> used;
    for (const Operation& op : context_.history.operations()) used.insert(op.key);
    for (int round = 0; round < kRounds; ++round) {
      const std::vector<env::Endpoint>& servers = context_.servers;
      http::Client server(env_, servers[random_.Below(servers.size())]);
      if (saved_ && random_.Chance(1, 2)) {
        KONSUL_RETURN_IF_ERROR(UntilDone(env_, [&] { return Restore(server); }));
        KONSUL_RETURN_IF_ERROR(Await());
      }
      // What faults left of the keys is unknown, so the first round deletes them.
      const bool many = plan_.keys.size() > kKeysPerRound;
      for (const std::string& key : plan_.keys) {
        if (round == 0) {
          if (!many || used.contains(key)) KONSUL_RETURN_IF_ERROR(Change(server, key, false));
          continue;
        }
        if (many && !random_.Chance(kKeysPerRound, plan_.keys.size())) continue;
        for (uint64_t n = random_.Between(0, kChangesInARow); n > 0; --n) {
          const bool remove = values_.contains(key) && random_.Chance(1, 3);
          KONSUL_RETURN_IF_ERROR(Change(server, key, !remove));
        }
      }
      KONSUL_RETURN_IF_ERROR(Await());
      if (plan_.restores && !saved_)
        KONSUL_RETURN_IF_ERROR(UntilDone(env_, [&] { return Save(server); }));
      KONSUL_RETURN_IF_ERROR(env_.Sleep(kBetweenRounds));
    }
    return absl::OkStatus();
  }

  // How often a whole state was restored.
  uint64_t restored() const { return restored_; }

 private:
  std::string NewValue() { return absl::StrCat("w", ++context_.values_written); }

  // Puts a new value there, or deletes what is there.
  absl::Status Change(http::Client& server, const std::string& key, bool put) {
    return UntilDone(env_, [&] {
      return TryChange(server, key, put ? std::make_optional(NewValue()) : std::nullopt);
    });
  }

  // What a client has begun to restore and nobody waits for any more is refused once another one
  // has begun.
  absl::Status EndOtherRestores() {
    const std::vector<env::Endpoint>& servers = context_.servers;
    http::Client server(env_, servers[random_.Below(servers.size())]);
    KONSUL_RETURN_IF_ERROR(UntilDone(env_, [&] { return Save(server); }));
    KONSUL_RETURN_IF_ERROR(UntilDone(env_, [&] { return Restore(server); }));
    saved_.reset();
    return absl::OkStatus();
  }

  // All that there is, as it is now.
  absl::Status Save(http::Client& server) {
    const Duration from = context_.Now();
    const auto reply =
        server.Do(http::Request::Make("GET", "/v1/snapshot"), env_.After(kChangeTimeout));
    KONSUL_RETURN_IF_ERROR(Answered("saving", server, reply));
    saved_ = Saved{reply->body, values_, from, context_.Now()};
    return absl::OkStatus();
  }

  // Restores the saved state. Watchers have to learn of that as of any other change.
  absl::Status Restore(http::Client& server) {
    context_.before_restore(saved_->from, saved_->to);
    const auto reply = server.Do(http::Request::Make("PUT", "/v1/snapshot", saved_->archive),
                                 env_.After(kChangeTimeout));
    KONSUL_RETURN_IF_ERROR(Answered("restoring", server, reply));
    values_ = saved_->values;
    ++restored_;
    return absl::OkStatus();
  }

  absl::Status TryChange(http::Client& server, const std::string& key,
                         std::optional<std::string> value) {
    Operation op;
    op.client = plan_.client;
    op.kind = value.has_value() ? OpKind::kPut : OpKind::kDelete;
    op.key = key;
    op.value = value;
    op.server = server.server().host;
    op.invoked = context_.Now();
    const auto id = context_.history.Invoke(std::move(op));
    const auto reply = UntilAccepted(env_, server,
                                     http::Request::Make(value.has_value() ? "PUT" : "DELETE",
                                                         "/v1/kv/" + key, value.value_or("")),
                                     kChangeTimeout);
    const bool done = reply.ok() && reply->status == 200 && reply->body == "true";
    if (absl::IsCancelled(reply.status())) return reply.status();
    context_.history.Return(id, done ? Outcome::kOk : Outcome::kUnknown, context_.Now());
    KONSUL_RETURN_IF_ERROR(Answered(absl::StrCat("a change of ", key), server, reply));
    if (!done) return absl::UnavailableError(absl::StrCat(key, ": ", reply->body));
    if (value.has_value()) {
      values_[key] = *value;
    } else {
      values_.erase(key);
    }
    return absl::OkStatus();
  }

  absl::Status Await() { return AwaitWatchers(env_, context_, oracle_, values_); }

  const env::Env env_;
  Context& context_;
  const Plan& plan_;
  checkers::WatchCompleteness& oracle_;
  env::Random random_;
  WatchedValues values_;
  struct Saved {
    std::string archive;
    WatchedValues values;
    Duration from, to;
  };
  std::optional<Saved> saved_;
  uint64_t restored_ = 0;
};

class WatchWorkload final : public Workload {
 public:
  explicit WatchWorkload(Context& context)
      : context_(context), host_(context.AddClientHost("watchers")) {
    for (const chaos::Workload& item : context.experiment.workloads) {
      const uint64_t watchers = item.Get("watchers");
      for (uint32_t k = 0; watchers > 0 && k < item.keys; ++k) {
        plan_.keys.push_back(absl::StrCat(item.name, "/", k));
      }
      // Two of three watchers watch one key, the third watches all keys.
      for (uint64_t i = 0; i < watchers; ++i) {
        const bool all = i % 3 == 2;
        oracle_.Add(absl::StrCat(item.name, "/", all ? "" : absl::StrCat(i % item.keys)), all);
      }
    }
    for (size_t i = 0; i < oracle_.size(); ++i) {
      const uint32_t number = context.AddClient(absl::StrCat("watcher ", i, " ", oracle_.key(i)));
      if (i == 0) watchers_.first_client = number;
    }
    watchers_.own_keys = {plan_.keys.begin(), plan_.keys.end()};
    plan_.client = context.AddClient("watched changes");
    plan_.restores = context.experiment.Get("restores") > 0;
  }

  void Begin() override {
    Context::StartClients(host_, "watcher", oracle_.size(),
                          [this](const env::Env& env, size_t i) { RunWatcher(env, i, watchers_); });
  }

  void Settle() override {
    // Connections of before may lead nowhere, without anybody's fault.
    host_.Kill();
    if (context_.may_be_ruined()) return;
    AwaitHeldWrites(context_);
    context_.Phase("changes are watched");
    context_.Checks("watch-completeness");
    watchers_.longest_wait = kLongWait;
    Begin();
    context_.WhenAllIsWell("the watched changes", kAllRounds, [this](const env::Env& env) {
      WatchedChanges changes(env, context_, plan_, oracle_);
      const absl::Status status = changes.Run();
      restored_ = changes.restored();
      return status;
    });
    host_.Kill();
  }

  void Summarize(Summary& out) const override {
    out.probes["watch-answers"] = watchers_.answers;
    out.probes["watch-news"] = watchers_.news;
    if (plan_.restores) out.probes["watch-restored"] = restored_;
  }

 private:
  Context& context_;
  sim::ClientHost& host_;
  checkers::WatchCompleteness oracle_{context_.findings};
  Watchers watchers_{context_, oracle_};
  Plan plan_;
  uint64_t restored_ = 0;
};

}  // namespace

WorkloadType Watches() {
  return {.name = "watch",
          .needs = kPrimary,
          .settings = {{"watchers"}},
          .invariants = {{"watch-completeness", true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            if (context.experiment.Get("watchers") == 0) return nullptr;
            return std::make_unique<WatchWorkload>(context);
          }};
}

}  // namespace konsul::workloads
