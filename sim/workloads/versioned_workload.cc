// Clients of KV history. Each list of their keys shows the state at its X-Consul-Index. A later
// read of the history at that index, on any server, must return that state or 410, and a rollback
// to it must recreate it. Limits are small, so that versions are evicted by count, size and age.
#include <algorithm>
#include <boost/json.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/status.h"
#include "net/http/client.h"
#include "sim/workloads/kv_reply.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr const char* kInvariant = "kv-history";
constexpr const char* kRule = R"({"MaxVersions":6,"MaxAge":"3s","MaxBytes":4096})";
constexpr uint64_t kKeys = 5;
constexpr uint64_t kRecent = 12;  // states that clients choose from
constexpr uint64_t kPauseMaxMs = 60;

using Keys = std::map<std::string, std::string>;

std::string Show(const Keys& keys) {
  return absl::StrCat("{", absl::StrJoin(keys, " ", absl::PairFormatter("=")), "}");
}

// Outlives the clients.
struct Oracle {
  // Every claim about an index must agree with the first.
  void Claim(uint64_t index, const Keys& keys, const char* source) {
    const auto& [known, first] = states.try_emplace(index, keys, source).first->second;
    if (known == keys) return;
    context.findings.Report(
        kInvariant, absl::StrCat("at index ", index, ", ", first, " showed ", Show(known), " and ",
                                 source, " ", Show(keys)));
  }

  Context& context;
  std::map<uint64_t, std::pair<Keys, const char*>> states = {};
  uint64_t reads = 0;
  uint64_t gone = 0;
  uint64_t rollbacks = 0;
};

// Errors are failed requests, which faults excuse.
class HistoryClient {
 public:
  HistoryClient(const env::Env& env, Oracle& oracle, size_t number)
      : env_(env), oracle_(oracle), random_(env.random.Fork(absl::StrCat("versioned-", number))) {}

  void Run() {
    while (!oracle_.context.stop) {
      if (random_.Chance(1, 5)) server_.reset();
      if (!Step().ok()) server_.reset();
      if (!env_.Sleep(std::chrono::milliseconds(random_.Between(1, kPauseMaxMs))).ok()) return;
    }
  }

  // In a healthy cluster, the state before the latest write must be readable.
  absl::Status CheckRetention() {
    timeout_ = 5s;
    KONSUL_RETURN_IF_ERROR(Enable());
    KONSUL_RETURN_IF_ERROR(Put());
    KONSUL_ASSIGN_OR_RETURN(const uint64_t index, List());
    KONSUL_RETURN_IF_ERROR(Put());
    const uint64_t before = oracle_.reads;
    KONSUL_RETURN_IF_ERROR(Read(index, ""));
    if (oracle_.reads > before) return absl::OkStatus();
    // A restore may commit after its client was stopped.
    if (refusal_.status == 404 || absl::StrContains(refusal_.body, "snapshot restore")) {
      return absl::AbortedError(refusal_.body);
    }
    oracle_.context.findings.Report(kInvariant, absl::StrCat("index ", index, ": ", refusal_.body));
    return absl::OkStatus();
  }

 private:
  absl::Status Step() {
    const uint64_t choice = random_.Below(16);
    if (choice < 3) return Put();
    if (choice < 4) {
      return Send("DELETE", "/v1/kv/" + (random_.Chance(1, 4) ? "versioned/?recurse" : Key()))
          .status();
    }
    if (choice < 5) return Transact();
    if (choice < 10 || oracle_.states.empty()) return List().status();
    const auto back = random_.Below(std::min<uint64_t>(oracle_.states.size(), kRecent));
    const uint64_t index = std::next(oracle_.states.rbegin(), static_cast<ptrdiff_t>(back))->first;
    if (choice < 15) return Read(index, random_.Chance(1, 2) ? "&stale" : "");
    return RollBack(index);
  }

  absl::StatusOr<http::Response> Send(const char* method, const std::string& target,
                                      std::string body = "") {
    const Context& context = oracle_.context;
    if (server_ == nullptr) {
      server_ = std::make_unique<http::Client>(
          env_, context.servers[random_.Below(context.servers.size())]);
    }
    KONSUL_ASSIGN_OR_RETURN(
        http::Response response,
        server_->Do(context.Request(method, target, std::move(body)), env_.After(timeout_)));
    if (response.status >= 500 || IsRefusal(response)) return absl::UnavailableError(response.body);
    return response;
  }
  absl::Status Unexpected(const http::Response& response) {
    oracle_.context.findings.Report(
        kInvariant, absl::StrCat("unexpected response ", response.status, ": ", response.body));
    return absl::InternalError(response.body);
  }
  absl::StatusOr<Keys> Parse(const http::Response& response, absl::string_view entries) {
    const auto items = ParseKvReply(entries);
    if (!items.ok()) return Unexpected(response);
    Keys keys;
    for (const KvItem& item : *items) keys[item.key] = item.value;
    return keys;
  }
  std::string Key() { return absl::StrCat("versioned/", random_.Below(kKeys)); }
  std::string Value() { return absl::StrCat("v", ++oracle_.context.values_written); }

  absl::Status Enable() {
    return Send("PUT", "/v1/history/rules?prefix=versioned/", kRule).status();
  }
  absl::Status Put() {
    const std::string target = "/v1/kv/" + Key();
    return Send("PUT", target, Value()).status();
  }
  // Some write a key twice, and some fail.
  absl::Status Transact() {
    boost::json::array ops;
    for (const char* verb : {"set", "delete", "set", random_.Chance(1, 3) ? "cas" : "set"}) {
      const boost::json::object op = {
          {"Verb", verb}, {"Key", Key()}, {"Value", absl::Base64Escape(Value())}};
      ops.push_back(boost::json::object{{"KV", op}});
    }
    return Send("PUT", "/v1/txn", boost::json::serialize(ops)).status();
  }

  absl::StatusOr<uint64_t> List() {
    KONSUL_ASSIGN_OR_RETURN(const auto response, Send("GET", "/v1/kv/versioned/?recurse"));
    uint64_t index = 0;
    if (!absl::SimpleAtoi(response.headers.Get("X-Consul-Index").value_or(""), &index)) {
      return Unexpected(response);
    }
    KONSUL_ASSIGN_OR_RETURN(const Keys keys,
                            response.status == 404 ? Keys() : Parse(response, response.body));
    oracle_.Claim(index, keys, "a list");
    return index;
  }

  // The JSON object of a 200; nothing if the history cannot serve the request.
  absl::StatusOr<std::optional<boost::json::object>> Query(const char* method,
                                                           const std::string& target) {
    KONSUL_ASSIGN_OR_RETURN(const auto response, Send(method, target));
    // A restore may remove the rule.
    if (response.status == 404) KONSUL_RETURN_IF_ERROR(Enable());
    if (response.status == 410) ++oracle_.gone;
    const bool lags = response.status == 400 && target.ends_with("&stale");
    if (response.status == 404 || response.status == 410 || lags) {
      refusal_ = response;
      return std::nullopt;
    }
    boost::system::error_code error;
    const boost::json::value body = boost::json::parse(response.body, error);
    if (response.status != 200 || !body.is_object()) return Unexpected(response);
    return body.get_object();
  }

  absl::Status Read(uint64_t index, const char* mode) {
    KONSUL_ASSIGN_OR_RETURN(
        auto page, Query("GET", absl::StrCat("/v1/history/kv?prefix=versioned/&at=", index, mode)));
    if (!page) return absl::OkStatus();
    const auto response = http::Response::Json(200, boost::json::serialize((*page)["Items"]));
    KONSUL_ASSIGN_OR_RETURN(const Keys keys,
                            response.body == "[]" ? Keys() : Parse(response, response.body));
    ++oracle_.reads;
    oracle_.Claim(index, keys, "the history");
    return absl::OkStatus();
  }

  absl::Status RollBack(uint64_t index) {
    KONSUL_ASSIGN_OR_RETURN(
        auto result,
        Query("PUT", absl::StrCat("/v1/history/rollback?prefix=versioned/&at=", index)));
    if (!result) return absl::OkStatus();
    const int64_t* done = (*result)["Index"].if_int64();
    if (done == nullptr) return Unexpected(http::Response::Json(200, serialize(*result)));
    ++oracle_.rollbacks;
    oracle_.Claim(static_cast<uint64_t>(*done), oracle_.states[index].first, "a rollback");
    return absl::OkStatus();
  }

  const env::Env env_;
  Oracle& oracle_;
  Duration timeout_ = oracle_.context.timeout;
  env::Random random_;
  std::unique_ptr<http::Client> server_;
  http::Response refusal_;  // the latest
};

class VersionedWorkload final : public Workload {
 public:
  VersionedWorkload(Context& context, size_t clients)
      : oracle_{context}, host_(context.AddHost("versioned")), clients_(clients) {}

  void Begin() override {
    oracle_.context.Checks(kInvariant);
    Context::StartClients(host_, "versioned", clients_, [this](const env::Env& env, size_t number) {
      HistoryClient(env, oracle_, number).Run();
    });
  }
  void Settle() override {
    host_.Kill();
    oracle_.context.WhenAllIsWell("reading the history", 30s, [this](const env::Env& env) {
      for (size_t attempt = clients_;; ++attempt) {
        if (HistoryClient(env, oracle_, attempt).CheckRetention().ok()) return absl::OkStatus();
        KONSUL_RETURN_IF_ERROR(env.Sleep(100ms));
      }
    });
  }
  void Summarize(Summary& out) const override {
    out.probes["history-reads"] = oracle_.reads;
    out.probes["history-gone"] = oracle_.gone;
    out.probes["history-rollbacks"] = oracle_.rollbacks;
  }

 private:
  Oracle oracle_;
  sim::Host& host_;
  const size_t clients_;
};

}  // namespace

WorkloadType VersionedKeys() {
  return {.name = "history",
          .usual = 2,
          .needs = kPrimary,
          .settings = {{"historyClients"}},
          .invariants = {{kInvariant, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t clients = context.experiment.Get("historyClients");
            if (clients == 0) return nullptr;
            return std::make_unique<VersionedWorkload>(context, clients);
          }};
}

}  // namespace konsul::workloads
