#include "sim/workloads/kv_client.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "boost/json/serialize.hpp"
#include "net/http/client.h"
#include "sim/workloads/kv_reply.h"

namespace konsul::workloads {
namespace {

using checkers::Operation;
using checkers::OpKind;
using checkers::Outcome;

// Operations in a row with one server, on average.
constexpr uint64_t kStay = 25;
constexpr Duration kPauseAfterError = 20ms;
constexpr Duration kPauseAfterHeal = 1ms;
constexpr Duration kPauseWhenWritten = 1s;
// Between two looks of a scripted client that has no next step at whether the faults are over.
constexpr Duration kPauseWhenIdle = 20ms;
// After the faults: with short time-outs, clients can keep a slow cluster busy with requests that
// nobody waits for any more.
constexpr Duration kTimeoutAfterHeal = 20s;

class Client {
 public:
  Client(const env::Env& env, KvClient& client, KvClients& shared)
      : env_(env),
        workload_(*client.workload),
        client_(client),
        shared_(shared),
        context_(shared.context),
        random_(env.random.Fork(absl::StrCat("client ", client.number))) {}

  void Run() {
    if (workload_.steps.has_value() && !FollowScript()) return;
    while (!context_.stop && !env_.scheduler.cancelled()) {
      const bool good = Do(Draw());
      if (!good) server_.reset();
      // The rate is that of all client machines together.
      const uint32_t clients = std::max(1u, context_.experiment.datacenters[0].clients);
      const uint64_t mean = static_cast<uint64_t>(workload_.interval.count()) * clients;
      Duration pause(static_cast<int64_t>(random_.Below(2 * mean + 1)));
      if (shared_.healed_at.has_value()) {
        const bool done = client_.last_acked_write > *shared_.healed_at;
        pause = done ? kPauseWhenWritten : kPauseAfterHeal;
      }
      if (!good) pause = std::max(pause, kPauseAfterError);
      if (!env_.Sleep(pause).ok()) return;
    }
  }

 private:
  using Step = chaos::Step;
  using Reads = chaos::Workload::Reads;

  Step Draw() {
    Step step;
    if (server_ == nullptr || random_.Chance(1, kStay)) {
      step.dials = true;
      drawn_ = context_.servers[random_.Below(context_.servers.size())];
      step.server = drawn_.host;
    } else {
      step.server = server_->server().host;
    }
    step.key = static_cast<uint32_t>(random_.Below(workload_.keys));
    const std::pair<uint32_t, Step::Kind> weights[] = {{workload_.read, Step::Kind::kRead},
                                                       {workload_.write, Step::Kind::kWrite},
                                                       {workload_.cas, Step::Kind::kCas},
                                                       {workload_.remove, Step::Kind::kDelete},
                                                       {workload_.txn, Step::Kind::kTxn}};
    uint64_t draw = random_.Below(workload_.read + workload_.write + workload_.cas +
                                  workload_.remove + workload_.txn);
    for (const auto& [weight, kind] : weights) {
      step.kind = kind;
      if (draw < weight) break;
      draw -= weight;
    }
    if (shared_.healed_at.has_value()) step.kind = Step::Kind::kWrite;
    const bool reads = step.kind == Step::Kind::kRead || step.kind == Step::Kind::kCas;
    step.consistent = reads && (workload_.reads == Reads::kConsistent ||
                                (workload_.reads == Reads::kMixed && random_.Chance(1, 2)));
    if (step.kind != Step::Kind::kRead && step.kind != Step::Kind::kDelete) {
      step.value_size = random_.Between(workload_.value_size.low, workload_.value_size.high);
    }
    return step;
  }

  // Until the heal. False when the client has to end.
  bool FollowScript() {
    const std::vector<Step>& script = client_.script;
    size_t& next = client_.next_step;
    while (!context_.stop && !env_.scheduler.cancelled() && !shared_.healed_at.has_value()) {
      // What a dead process has missed.
      while (next < script.size() && script[next].at < context_.Now()) ++next;
      const bool idle = next == script.size();
      const Duration pause = idle ? kPauseWhenIdle : script[next].at - context_.Now();
      if (pause > Duration::zero() && !env_.Sleep(pause).ok()) return false;
      if (idle || context_.stop || shared_.healed_at.has_value()) continue;
      if (!Do(script[next++])) server_.reset();
    }
    return !env_.scheduler.cancelled();
  }

  // False when the server should be left.
  bool Do(const Step& step) {
    if (!shared_.healed_at.has_value()) {
      client_.done.push_back(step);
      client_.done.back().at = context_.Now();
    }
    const bool elsewhere = server_ == nullptr || server_->server().host != step.server;
    if (step.dials || elsewhere) Dial(step.server);
    if (context_.IsClosed(server_->server())) Dial(context_.servers[0].host);
    const std::string key = absl::StrCat(context_.key_prefix, workload_.name, "/", step.key);
    switch (step.kind) {
      case Step::Kind::kRead:
        return Read(key, step.consistent, nullptr);
      case Step::Kind::kWrite:
        return Put(key, step.value_size);
      case Step::Kind::kCas:
        return Cas(key, step);
      case Step::Kind::kDelete:
        return Delete(key);
      case Step::Kind::kTxn:
        return Txn(key, step.value_size);
    }
    return false;
  }

  void Dial(const std::string& host) {
    // Agents of a real cluster may share an address and differ in the port.
    const env::Endpoint endpoint{host,
                                 host == drawn_.host ? drawn_.port : context_.servers[0].port};
    server_ = std::make_unique<http::Client>(env_, endpoint);
  }

  bool Read(const std::string& key, bool consistent, std::optional<KvItem>* seen) {
    Begin(OpKind::kRead, key);
    const std::optional<http::Response> reply =
        Ask("GET", absl::StrCat("/v1/kv/", key, consistent ? "?consistent" : ""), "");
    if (!reply.has_value()) return false;
    if (reply->status == 404) {
      EndRead(std::nullopt);
      return true;
    }
    if (reply->status != 200) return Unexpected(*reply);
    absl::StatusOr<std::vector<KvItem>> items = ParseKvReply(reply->body);
    if (!items.ok() || items->size() != 1 || (*items)[0].key != key) return Unexpected(*reply);
    EndRead((*items)[0].value);
    if (seen != nullptr) *seen = std::move((*items)[0]);
    return true;
  }

  bool Put(const std::string& key, uint64_t size) {
    const std::string value = NewValue(size);
    Begin(OpKind::kPut, key, value);
    const std::optional<http::Response> reply = Ask("PUT", absl::StrCat("/v1/kv/", key), value);
    if (!reply.has_value()) return false;
    if (reply->status != 200 || reply->body != "true") return Unexpected(*reply);
    EndWrite(Outcome::kOk);
    return true;
  }

  bool Cas(const std::string& key, const Step& step) {
    std::optional<KvItem> seen;
    if (!Read(key, step.consistent, &seen)) return false;
    const std::string value = NewValue(step.value_size);
    Begin(OpKind::kCas, key, value);
    if (seen.has_value()) current_.expected = seen->value;
    const std::optional<http::Response> reply =
        Ask("PUT", absl::StrCat("/v1/kv/", key, "?cas=", seen.has_value() ? seen->modify_index : 0),
            value);
    if (!reply.has_value()) return false;
    if (reply->status != 200 || (reply->body != "true" && reply->body != "false")) {
      return Unexpected(*reply);
    }
    EndWrite(reply->body == "true" ? Outcome::kOk : Outcome::kFailed);
    return true;
  }

  // A transaction that sets the key and must read its own write.
  bool Txn(const std::string& key, uint64_t size) {
    const std::string value = NewValue(size);
    Begin(OpKind::kPut, key, value);
    const boost::json::array operations = {
        {{"KV", {{"Verb", "set"}, {"Key", key}, {"Value", absl::Base64Escape(value)}}}},
        {{"KV", {{"Verb", "get"}, {"Key", key}}}}};
    const std::optional<http::Response> reply =
        Ask("PUT", "/v1/txn", boost::json::serialize(operations));
    if (!reply.has_value()) return false;
    const absl::StatusOr<std::vector<KvItem>> items = ParseTxnReply(reply->body);
    if (reply->status != 200 || !items.ok() || items->size() != 2 || items->back().value != value) {
      return Unexpected(*reply);
    }
    EndWrite(Outcome::kOk);
    return true;
  }

  bool Delete(const std::string& key) {
    Begin(OpKind::kDelete, key);
    const std::optional<http::Response> reply = Ask("DELETE", absl::StrCat("/v1/kv/", key), "");
    if (!reply.has_value()) return false;
    if (reply->status != 200 || reply->body != "true") return Unexpected(*reply);
    EndWrite(Outcome::kOk);
    return true;
  }

  std::string NewValue(uint64_t size) {
    std::string value = absl::StrCat("v", ++context_.values_written, ".", client_.number);
    if (value.size() < size) value.append(size - value.size(), '.');
    return value;
  }

  void Begin(OpKind kind, const std::string& key, std::optional<std::string> value = {}) {
    current_ = Operation{};
    current_.client = client_.number;
    current_.kind = kind;
    current_.key = key;
    current_.value = std::move(value);
    current_.server = server_->server().host;
  }

  // Sends the request and enters the operation in the history. Nullopt when there is no answer to
  // rely on; the operation has ended then.
  std::optional<http::Response> Ask(const char* method, const std::string& target,
                                    const std::string& body) {
    current_.invoked = context_.Now();
    id_ = context_.history.Invoke(current_);
    const absl::StatusOr<http::Response> reply = server_->Do(
        context_.Request(method, target, body),
        env_.After(shared_.healed_at.has_value() ? kTimeoutAfterHeal : context_.timeout));
    // Too much to do, or the request did not arrive whole in time, by the server's clock: either
    // way it was not done.
    const bool refused = IsRefusal(reply);
    if (reply.ok() && reply->status < 500 && !refused) return *reply;
    // After cancellation the process is dying: nobody notes anything any more.
    if (absl::IsCancelled(reply.status())) return std::nullopt;
    if (refused || !server_->maybe_sent()) {
      ++shared_.counts.not_sent;
      context_.history.Return(id_, Outcome::kNever, context_.Now());
    } else {
      ++shared_.counts.unknown;
      context_.history.Return(id_, Outcome::kUnknown, context_.Now());
    }
    return std::nullopt;
  }

  void EndRead(std::optional<std::string> value) {
    ++shared_.counts.ok;
    context_.history.ReturnRead(id_, std::move(value), context_.Now());
  }

  void EndWrite(Outcome outcome) {
    ++(outcome == Outcome::kOk ? shared_.counts.ok : shared_.counts.refused);
    context_.history.Return(id_, outcome, context_.Now());
    client_.last_acked_write = context_.last_acked_write = context_.Now();
  }

  bool Unexpected(const http::Response& reply) {
    context_.history.Return(id_, Outcome::kUnknown, context_.Now());
    context_.findings.Report(
        "unexpected-reply",
        absl::StrCat("[", Describe(context_.history.operations()[id_]),
                     "] was answered with status ", reply.status, ": ", reply.body.substr(0, 200)));
    return false;
  }

  const env::Env env_;
  const chaos::Workload& workload_;
  KvClient& client_;
  KvClients& shared_;
  Context& context_;
  env::Random random_;
  env::Endpoint drawn_;
  std::unique_ptr<http::Client> server_;
  Operation current_;
  checkers::History::Id id_ = 0;
};

}  // namespace

void RunKvClient(const env::Env& env, KvClient& client, KvClients& shared) {
  Client(env, client, shared).Run();
}

}  // namespace konsul::workloads
