// Clients send each write with an Idempotency-Key, and repeat it through any node until they have
// two responses. Some attempts have a timeout too short for a response.
//   exactly-once  all responses are equal, the write takes effect once, the key is refused for
//                 another request, and its receipt lasts for its time and no longer; a response is
//                 marked as replayed if an earlier one was received, and not on the first attempt
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"
#include "core/idempotency/receipts.h"
#include "sim/workloads/episode.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr char kOnceOracle[] = "exactly-once";
constexpr Duration kRetryTime = 60s;  // well within the time that receipts are kept

class RetryingClient {
 public:
  RetryingClient(const env::Env& env, Context& context, size_t number)
      : env_(env), context_(context), random_(env.random.Fork(absl::StrCat("once ", number))) {}

  // True if the write could be judged.
  bool Round() {
    name_ = absl::StrCat("once-", ++context_.values_written);
    began_ = context_.Now();
    receipt_ = Stored::kNo;
    const bool scoped = random_.Chance(1, 3);
    const uint64_t kind = random_.Below(scoped ? 2 : 4);
    if (scoped) Send("PUT", "/v1/namespace", R"({"Name":"once"})", "");
    const std::string in = scoped ? "&ns=once" : "";
    // Each has another response, or another effect, the second time.
    const std::pair<std::string, std::string> writes[] = {
        {absl::StrCat("/v1/kv/", name_, "?cas=0", in), ""},
        {"/v1/txn?pretty" + in, absl::Substitute(R"([{"KV":{"Verb":"cas","Key":"$0"}}])", name_)},
        {"/v1/session/create", absl::Substitute(R"({"Name":"$0","NodeChecks":[]})", name_)},
        {"/v1/event/fire/" + name_, ""}};
    const auto& [target, body] = writes[kind];
    const std::optional<std::string> first = Insist(target, body), again = Insist(target, body);
    if (!first || !again) return false;
    Require(first == again && first != "false", absl::StrCat("got ", *first, " and then ", *again));
    const http::Response other = Send("PUT", "/v1/kv/another-request", "", name_);
    Require(other.status != 200, "was accepted for another request");
    if (kind < 2) return true;
    const http::Response list =
        Send("GET",
             kind == 2 ? "/v1/session/list?consistent" : "/v1/event/list?consistent&name=" + name_,
             "", "");
    const Json rows = ParseJson(list.body);
    if (!rows.is_array()) return false;
    size_t count = 0;
    for (const Json& row : rows.get_array()) count += TextAt(row, "/Name") == name_ ? 1 : 0;
    Require(count <= 1, absl::StrCat("took effect ", count, " times"));
    if (kind == 2) Send("PUT", "/v1/session/destroy/" + TextAt(ParseJson(*first), "/ID"), "", "");
    return true;
  }

  absl::Status CheckRetention() {
    name_ = "once-retained";
    const std::string target = "/v1/kv/once-retained?cas=0";
    const std::pair<Duration, const char*> steps[] = {
        {0s, "true"},
        {idempotency::kGenerationTime - 20s, "true"},
        {idempotency::kGenerationTime + 60s, "false"}};
    for (const auto& [pause, wanted] : steps) {
      KONSUL_RETURN_IF_ERROR(env_.Sleep(pause));
      began_ = context_.Now();
      if (absl::string_view(wanted) == "false") receipt_ = Stored::kNo;
      const std::optional<std::string> response = Insist(target, "", false);
      if (!response) return absl::UnavailableError("a write with an Idempotency-Key fails");
      Require(response == wanted,
              absl::StrCat("got ", *response, " after ", ToSeconds(pause), " s more"));
    }
    return absl::OkStatus();
  }

  // Status 0 without a response.
  http::Response Send(const char* method, const std::string& target, const std::string& body,
                      const std::string& key, Duration timeout = 2s) {
    http::Request request = context_.Request(method, target, body);
    if (!key.empty()) request.headers.Set("Idempotency-Key", key);
    return http::Client(env_, context_.servers[random_.Below(context_.servers.size())])
        .Do(request, env_.After(timeout))
        .value_or(http::Response{.status = 0});
  }

 private:
  enum class Stored : uint8_t { kNo, kMaybe, kYes };

  void CheckMark(const http::Response& response) {
    if (response.status != 200) {
      if (receipt_ == Stored::kNo) receipt_ = Stored::kMaybe;
      return;
    }
    const bool marked = response.headers.Get("Idempotent-Replayed") == "true";
    Require(marked || receipt_ != Stored::kYes, "was replayed without a mark");
    Require(!marked || receipt_ != Stored::kNo, "was marked as replayed on its first attempt");
    receipt_ = Stored::kYes;
  }

  // The body of the first response that is no failure of the cluster.
  std::optional<std::string> Insist(const std::string& target, const std::string& body,
                                    bool stops = true) {
    while (context_.Now() < began_ + kRetryTime && !(stops && context_.stop)) {
      const Duration timeout =
          random_.Chance(1, 3) ? std::chrono::microseconds(random_.Below(5000)) : Duration(2s);
      const http::Response response = Send("PUT", target, body, name_, timeout);
      CheckMark(response);
      if (response.status == 200) return response.body;
      if (response.status == 400) break;  // the namespace is missing
      Require(response.status != 409 || IsRefusal(response), "failed: " + response.body);
      if (!env_.Sleep(50ms).ok()) break;
    }
    return std::nullopt;
  }

  void Require(bool holds, const std::string& otherwise) const {
    if (!holds) context_.findings.Report(kOnceOracle, absl::StrCat(name_, " ", otherwise));
  }

  const env::Env env_;
  Context& context_;
  env::Random random_;
  std::string name_;  // of what the write creates, and its Idempotency-Key
  Duration began_{};
  Stored receipt_ = Stored::kNo;  // whether the servers have one for `name_`
};

class IdempotentWorkload final : public Workload {
 public:
  IdempotentWorkload(Context& context, size_t clients)
      : context_(context), host_(context.AddHost("retrying-clients")), clients_(clients) {}

  void Begin() override {
    context_.Checks(kOnceOracle);
    Context::StartClients(host_, "retrying-client", clients_,
                          [this](const env::Env& env, size_t i) {
                            RetryingClient client(env, context_, i);
                            while (!context_.stop && env.Sleep(100ms).ok())
                              judged_ += client.Round() ? 1 : 0;
                          });
  }

  void Settle() override {
    host_.Kill();
    if (context_.may_be_ruined()) return;
    context_.WhenAllIsWell(
        "the retried writes", 10min, [this](const env::Env& env) -> absl::Status {
          RetryingClient client(env, context_, clients_);
          // Minutes of idle servers take longer to simulate than the rest of a run.
          if (context_.stage.Fork("receipts").Chance(1, 4))
            KONSUL_RETURN_IF_ERROR(client.CheckRetention());
          while (true) {
            const int status = client.Send("DELETE", "/v1/namespace/once", "", "").status;
            if (status == 200 || status == 404) return absl::OkStatus();
            KONSUL_RETURN_IF_ERROR(env.Sleep(1s));
          }
        });
  }

  void Summarize(Summary& out) const override { out.probes["retried-writes"] = judged_; }

 private:
  Context& context_;
  sim::Host& host_;
  const size_t clients_;
  uint64_t judged_ = 0;
};

}  // namespace

WorkloadType IdempotentWrites() {
  return {.name = "idempotent",
          .usual = 2,
          .needs = kPrimary,
          .settings = {{"retryingClients"}},
          .invariants = {{kOnceOracle, true}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t clients = context.experiment.Get("retryingClients");
            if (clients == 0) return nullptr;
            return std::make_unique<IdempotentWorkload>(context, clients);
          }};
}

}  // namespace konsul::workloads
