// Recursive deletes. Servers keep so few tombstones that a small tree is deleted as a range. Each
// request counts in the history as one operation on every key that it covers, and watchers wait on
// keys and prefixes inside and above the trees.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "net/http/client.h"
#include "sim/workloads/watcher.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

using checkers::OpKind;
using checkers::Outcome;

constexpr size_t kTombstones = 3;
constexpr const char* kKeys[] = {"tree/a/0", "tree/a/1", "tree/a/2", "tree/a/3",
                                 "tree/b/0", "tree/b/1", "tree/b/2", "tree/b/3"};
constexpr const char* kTrees[] = {"tree/", "tree/a/", "tree/b/"};
constexpr uint64_t kPauseMaxMs = 200;
// Longer than the rounds, so that a watcher that is not woken stays behind.
constexpr Duration kLongWait = 590s;
constexpr Duration kAllRounds = 600s;
constexpr Duration kTimeoutAfterHeal = 20s;

// The value of each key after a request; nothing: deleted.
using Writes = std::map<std::string, std::optional<std::string>>;

Writes DeletionOf(absl::string_view prefix) {
  Writes writes;
  for (const char* key : kKeys) {
    if (absl::StartsWith(key, prefix)) writes[key] = std::nullopt;
  }
  return writes;
}

std::string TxnOp(absl::string_view verb, absl::string_view key, absl::string_view value = "") {
  return absl::StrCat(R"({"KV":{"Verb":")", verb, R"(","Key":")", key, R"(","Value":")",
                      absl::Base64Escape(value), R"("}})");
}

// Requests return Unavailable when their outcome is unknown, and Cancelled when the process ends.
class TreeClient {
 public:
  TreeClient(const env::Env& env, Context& context, uint32_t number, Duration timeout)
      : env_(env),
        context_(context),
        number_(number),
        timeout_(timeout),
        random_(env.random.Fork(absl::StrCat("trees ", number))) {
    for (const char* tree : kTrees) lists_.Add(tree, /*prefix=*/true);
  }

  void Run() {
    while (!context_.stop &&
           env_.Sleep(std::chrono::milliseconds(random_.Between(1, kPauseMaxMs))).ok()) {
      Step().IgnoreError();
    }
  }

  absl::Status Fill(const std::string& tree) {
    Writes writes = DeletionOf(tree);
    std::vector<std::string> ops;
    for (auto& [key, value] : writes) {
      value = NewValue();
      ops.push_back(TxnOp("set", key, *value));
    }
    return Txn(ops, writes, 200);
  }

  absl::Status Delete(const std::string& tree) {
    if (random_.Chance(1, 2)) {
      return Write(http::Request::Make("DELETE", "/v1/kv/" + tree + "?recurse"), DeletionOf(tree));
    }
    // A write after the deletion survives it.
    Writes writes = DeletionOf(tree);
    auto& [key, value] = *writes.rbegin();
    value = NewValue();
    return Txn({TxnOp("delete-tree", tree), TxnOp("set", key, *value)}, writes, 200);
  }

  // After acknowledged writes, if no other client writes.
  const WatchedValues& values() const { return values_; }

 private:
  absl::Status Step() {
    const size_t number = random_.Below(std::size(kTrees));
    const std::string tree = kTrees[number];
    const std::string key = kKeys[random_.Below(std::size(kKeys))];
    switch (random_.Below(8)) {
      case 0:
      case 1:
        return Fill(tree);
      case 2:
      case 3:
        return Delete(tree);
      case 4:
        return Write(http::Request::Make("DELETE", "/v1/kv/" + key), DeletionOf(key));
      case 5:  // fails on the key that it has deleted, and so changes nothing
        return Txn({TxnOp("delete-tree", tree), TxnOp("get", DeletionOf(tree).begin()->first)}, {},
                   409);
      default:
        return List(number);
    }
  }

  std::string NewValue() { return absl::StrCat("tree", ++context_.values_written); }

  absl::Status Txn(const std::vector<std::string>& ops, const Writes& writes, int status) {
    return Write(
        http::Request::Make("PUT", "/v1/txn", absl::StrCat("[", absl::StrJoin(ops, ","), "]")),
        writes, status);
  }

  absl::Status Write(const http::Request& request, const Writes& writes, int status = 200) {
    KONSUL_ASSIGN_OR_RETURN(const http::Response response, Send(request, writes, /*reads=*/false));
    if (response.status != status) return Unexpected(response);
    End(Outcome::kOk);
    for (const auto& [key, value] : writes) {
      values_.erase(key);
      if (value) values_[key] = *value;
    }
    return absl::OkStatus();
  }

  absl::Status List(size_t number) {
    const std::string tree = kTrees[number];
    const auto request = http::Request::Make("GET", "/v1/kv/" + tree + "?recurse&consistent");
    KONSUL_ASSIGN_OR_RETURN(const http::Response response,
                            Send(request, DeletionOf(tree), /*reads=*/true));
    const auto values = response.status == 404 ? WatchedValues() : ReadKeys(tree, response.body);
    uint64_t index = 0;
    if (!values.ok() ||
        !absl::SimpleAtoi(response.headers.Get("X-Consul-Index").value_or(""), &index)) {
      return Unexpected(response);
    }
    lists_.OnAnswer(number, context_.history.operations()[pending_.front()].server, index, *values);
    for (const checkers::History::Id id : pending_) {
      const auto found = values->find(context_.history.operations()[id].key);
      context_.history.ReturnRead(
          id, found == values->end() ? std::nullopt : std::optional(found->second), context_.Now());
    }
    return absl::OkStatus();
  }

  // Begins an operation on each key, and ends them unless there is a definite response.
  absl::StatusOr<http::Response> Send(const http::Request& request, const Writes& keys,
                                      bool reads) {
    http::Client client(env_, context_.servers[random_.Below(context_.servers.size())]);
    pending_.clear();
    for (const auto& [key, value] : keys) {
      const OpKind write = value ? OpKind::kPut : OpKind::kDelete;
      pending_.push_back(context_.history.Invoke({.client = number_,
                                                  .kind = reads ? OpKind::kRead : write,
                                                  .key = key,
                                                  .value = value,
                                                  .invoked = context_.Now(),
                                                  .server = client.server().host}));
    }
    absl::StatusOr<http::Response> response = client.Do(request, env_.After(timeout_));
    const bool refused = IsRefusal(response);
    if (response.ok() && response->status < 500 && !refused) return response;
    if (absl::IsCancelled(response.status())) return response;
    End(reads || refused || !client.maybe_sent() ? Outcome::kNever : Outcome::kUnknown);
    return Answered("a request for a tree", client, response);
  }

  void End(Outcome outcome) {
    for (const checkers::History::Id id : pending_) {
      context_.history.Return(id, outcome, context_.Now());
    }
  }

  absl::Status Unexpected(const http::Response& response) {
    End(Outcome::kUnknown);
    const std::string what = absl::StrCat("a request for a tree got status ", response.status, ": ",
                                          response.body.substr(0, 200));
    context_.findings.Report("unexpected-reply", what);
    return absl::InternalError(what);
  }

  const env::Env env_;
  Context& context_;
  const uint32_t number_;  // in the history
  const Duration timeout_;
  env::Random random_;
  std::vector<checkers::History::Id> pending_;
  WatchedValues values_;
  // Watchers sleep through an index that decreases; these lists do not.
  checkers::WatchCompleteness lists_{context_.findings};
};

class TreeWorkload final : public Workload {
 public:
  TreeWorkload(Context& context, size_t clients)
      : context_(context), host_(context.AddHost("trees")) {
    watchers_.own_keys = {std::begin(kKeys), std::end(kKeys)};
    for (const char* key : {"tree/a/0", "tree/b/3"}) oracle_.Add(key, /*prefix=*/false);
    for (const char* prefix : {"tree", "tree/a/", "tree/b/1"}) oracle_.Add(prefix, /*prefix=*/true);
    for (size_t i = 0; i < oracle_.size(); ++i) {
      const uint32_t number = context.AddClient(absl::StrCat("watcher of ", oracle_.key(i)));
      if (i == 0) watchers_.first_client = number;
    }
    for (size_t i = 0; i < clients; ++i) {
      clients_.push_back(context.AddClient(absl::StrCat("tree client ", i)));
    }
  }

  void Configure(node::Options& options) override { options.max_tombstones = kTombstones; }

  void Begin() override { Start(clients_.size()); }

  void Settle() override {
    host_.Kill();
    if (context_.may_be_ruined()) return;
    AwaitHeldWrites(context_);
    context_.Phase("trees are deleted");
    context_.Checks("watch-completeness");
    watchers_.longest_wait = kLongWait;
    Start(0);
    context_.WhenAllIsWell("deleting trees", kAllRounds, [this](const env::Env& env) {
      TreeClient client(env, context_, clients_.front(), kTimeoutAfterHeal);
      for (const char* tree : kTrees) {
        KONSUL_RETURN_IF_ERROR(UntilDone(env, [&] { return client.Fill(kTrees[0]); }));
        KONSUL_RETURN_IF_ERROR(AwaitWatchers(env, context_, oracle_, client.values()));
        KONSUL_RETURN_IF_ERROR(UntilDone(env, [&] { return client.Delete(tree); }));
        KONSUL_RETURN_IF_ERROR(AwaitWatchers(env, context_, oracle_, client.values()));
      }
      return absl::OkStatus();
    });
    host_.Kill();
  }

  void Summarize(Summary& out) const override { out.probes["tree-watch-news"] = watchers_.news; }

 private:
  // Starts the watchers and so many clients.
  void Start(size_t clients) {
    Context::StartClients(
        host_, "trees", oracle_.size() + clients, [this](const env::Env& env, size_t i) {
          if (i < oracle_.size()) return RunWatcher(env, i, watchers_);
          TreeClient(env, context_, clients_[i - oracle_.size()], context_.timeout).Run();
        });
  }

  Context& context_;
  sim::Host& host_;
  checkers::WatchCompleteness oracle_{context_.findings};
  Watchers watchers_{context_, oracle_};
  std::vector<uint32_t> clients_;  // their numbers in the history
};

}  // namespace

WorkloadType Trees() {
  return {.name = "tree",
          .usual = 2,
          .needs = kPrimary,
          .settings = {{"treeClients"}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t clients = context.experiment.Get("treeClients");
            if (clients == 0) return nullptr;
            return std::make_unique<TreeWorkload>(context, clients);
          }};
}

}  // namespace konsul::workloads
