#include "sim/workloads/watcher.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "net/http/client.h"
#include "sim/workloads/kv_reply.h"

namespace konsul::workloads {
namespace {

using checkers::Operation;
using checkers::OpKind;
using checkers::Outcome;

// Questions in a row to one server, on average.
constexpr uint64_t kStay = 20;
constexpr Duration kShortestWait = 100ms;
// For the answer, beyond the wait.
constexpr Duration kTimeout = 5s;
constexpr Duration kPauseAfterError = 20ms;
// For a change to reach a watcher, when there are no faults.
constexpr Duration kLate = 10s;
constexpr Duration kLookEvery = 20ms;
constexpr int kTries = 5;
// What was under way has happened by then, or never will.
constexpr Duration kSettled = 3s;
// An agent holds a request while it has no server, even if the client has timed out.
constexpr Duration kAgentHoldMax = 10s;

class Watcher {
 public:
  Watcher(const env::Env& env, size_t number, Watchers& shared)
      : env_(env),
        number_(number),
        shared_(shared),
        key_(shared.oracle.key(number)),
        prefix_(shared.oracle.prefix(number)),
        cached_(!shared.context.agents.empty() && number % 2 == 0),
        random_(env.random.Fork(absl::StrCat("watcher ", number))) {}

  void Run() {
    while (!env_.scheduler.cancelled()) {
      const std::vector<env::Endpoint>& servers = shared_.context.servers;
      if (server_ == nullptr || random_.Chance(1, kStay) ||
          shared_.context.IsClosed(server_->server())) {
        server_ = std::make_unique<http::Client>(env_, servers[random_.Below(servers.size())]);
      }
      if (Ask()) continue;
      server_.reset();
      if (!env_.Sleep(kPauseAfterError).ok()) return;
    }
  }

 private:
  // False when the server should be left.
  bool Ask() {
    const Duration wait(static_cast<int64_t>(
        random_.Between(ToMillis(kShortestWait), ToMillis(shared_.longest_wait)) * 1'000'000));
    const std::string target =
        absl::StrCat(shared_.path, key_, absl::StrContains(key_, '?') ? "&" : "?",
                     prefix_ ? "recurse&" : "", cached_ ? "cached&" : "",
                     "index=", shared_.oracle.index(number_), "&wait=", ToMillis(wait), "ms");
    Begin();
    const absl::StatusOr<http::Response> reply =
        server_->Do(http::Request::Make("GET", target), env_.After(wait + wait / 16 + kTimeout));
    if (absl::IsCancelled(reply.status())) return false;
    if (!reply.ok() || reply->status >= 500 || IsRefusal(reply)) {
      End(Outcome::kNever, std::nullopt);
      return false;
    }
    return Learn(*reply);
  }

  bool Learn(const http::Response& reply) {
    uint64_t index = 0;
    absl::StatusOr<WatchedValues> values = WatchedValues();
    if (reply.status == 200) values = shared_.read(key_, reply.body);
    const bool good = (reply.status == 200 || reply.status == 404) && values.ok() &&
                      absl::SimpleAtoi(reply.headers.Get("X-Consul-Index").value_or(""), &index);
    if (!good) {
      End(Outcome::kNever, std::nullopt);
      shared_.context.findings.Report(
          "unexpected-reply",
          absl::StrCat("watcher ", number_, " of ", key_, " was answered with status ",
                       reply.status, ": ", reply.body.substr(0, 200)));
      return false;
    }
    if (!shared_.own_keys.empty()) {
      std::erase_if(*values,
                    [&](const auto& row) { return !shared_.own_keys.contains(row.first); });
    }
    const auto own = values->find(key_);
    End(Outcome::kOk, own == values->end() ? std::nullopt : std::make_optional(own->second));
    ++shared_.answers;
    if (index > shared_.oracle.index(number_)) ++shared_.news;
    shared_.oracle.OnAnswer(number_, server_->server().host, index, *std::move(values));
    return true;
  }

  // The answer to a blocking query on a single key is a read in the history, however long it took;
  // but what an agent has cached may be behind.
  void Begin() {
    if (prefix_ || cached_) return;
    Operation op;
    op.client = shared_.first_client + static_cast<uint32_t>(number_);
    op.key = key_;
    op.server = server_->server().host;
    op.invoked = shared_.context.Now();
    id_ = shared_.context.history.Invoke(std::move(op));
  }
  void End(Outcome outcome, std::optional<std::string> value) {
    if (prefix_ || cached_) return;
    if (outcome == Outcome::kOk) {
      shared_.context.history.ReturnRead(id_, std::move(value), shared_.context.Now());
    } else {
      shared_.context.history.Return(id_, outcome, shared_.context.Now());
    }
  }

  const env::Env env_;
  const size_t number_;
  Watchers& shared_;
  const std::string key_;
  const bool prefix_;
  const bool cached_;
  env::Random random_;
  std::unique_ptr<http::Client> server_;
  checkers::History::Id id_ = 0;
};

}  // namespace

absl::StatusOr<WatchedValues> ReadKeys(const std::string&, absl::string_view body) {
  KONSUL_ASSIGN_OR_RETURN(std::vector<KvItem> items, ParseKvReply(body));
  WatchedValues values;
  for (KvItem& item : items) values[std::move(item.key)] = std::move(item.value);
  return values;
}

void RunWatcher(const env::Env& env, size_t watcher, Watchers& shared) {
  Watcher(env, watcher, shared).Run();
}

void AwaitHeldWrites(Context& context) {
  context.stage.RunUntilTrue([&] { return context.failed(); },
                             context.agents.empty() ? kLateRequest : kAgentHoldMax);
}

absl::Status UntilDone(const env::Env& env, absl::FunctionRef<absl::Status()> change) {
  absl::Status status;
  for (int tries = 0; tries < kTries; ++tries) {
    status = change();
    if (!absl::IsUnavailable(status)) return status;
    KONSUL_RETURN_IF_ERROR(env.Sleep(kSettled));
  }
  return status;
}

absl::StatusOr<http::Response> UntilAccepted(const env::Env& env, http::Client& server,
                                             const http::Request& request, Duration timeout) {
  constexpr Duration kAfterRefusal = 200ms;
  while (true) {
    auto response = server.Do(request, env.After(timeout));
    if (!IsRefusal(response)) return response;
    KONSUL_RETURN_IF_ERROR(env.Sleep(kAfterRefusal));
  }
}

absl::Status Answered(absl::string_view what, const http::Client& server,
                      const absl::StatusOr<http::Response>& reply) {
  if (absl::IsCancelled(reply.status()) || (reply.ok() && reply->status == 200)) {
    return reply.status();
  }
  return absl::UnavailableError(absl::StrCat(
      what, " through ", server.server().host, " was answered with ",
      reply.ok() ? absl::StrCat(reply->status, " ", reply->body) : reply.status().ToString()));
}

absl::Status AwaitWatchers(const env::Env& env, Context& context,
                           const checkers::WatchCompleteness& oracle, const WatchedValues& values) {
  const Instant end = env.After(kLate);
  while (!oracle.WhoIsBehind(values).empty()) {
    if (env.clock.Now() >= end) {
      context.findings.Report(
          "watch-completeness",
          absl::StrCat(ToSeconds(kLate), " s after the last change ", oracle.WhoIsBehind(values)));
      return absl::OkStatus();
    }
    KONSUL_RETURN_IF_ERROR(env.Sleep(kLookEvery));
  }
  return absl::OkStatus();
}

}  // namespace konsul::workloads
