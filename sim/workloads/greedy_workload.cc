// Clients that take all that a server gives: whole trees, many at a time, read slowly or never;
// connections that say nothing, floods of requests in one piece, bodies that are huge or never end,
// transactions at the limit, trees deleted at once. What they may cost is judged by
// sim/checkers/costs.h.
//
// Beside them neighbours ask for little. Where nothing is broken, they must get it, and soon.
#include <algorithm>
#include <array>
#include <iterator>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "net/http/client.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

constexpr absl::string_view kAll = "/v1/kv/greedy";
// Of each client's tree: together with those of the others more than a server reads in one turn.
constexpr size_t kTransactions = 12;
constexpr size_t kOpsMax = 128;
constexpr size_t kBodyMax = 512 << 10;
constexpr size_t kFlood = 300;        // requests in one piece
constexpr size_t kConnections = 100;  // at a time
constexpr Duration kTimeout = 5s;
constexpr Duration kSlowness = 100ms;  // between two pieces of an answer
constexpr Duration kIdleness = 3s;     // with an answer or a request that is not over
constexpr uint64_t kPauseMaxMs = 200;
// So that the greedy ones reach the limits.
constexpr size_t kMemory = 1 << 20;

constexpr size_t kNeighbours = 3;
constexpr Duration kPatience = 1s;
constexpr Duration kNeighbourPause = 20ms;

class GreedyClient {
 public:
  GreedyClient(const env::Env& env, const Context& context, size_t number)
      : env_(env),
        context_(context),
        tree_(absl::StrCat("greedy/", number, "/")),
        large_(absl::StrCat("greedy-large/", number)),
        random_(env.random.Fork(absl::StrCat("greedy ", number))) {}

  void Run() {
    using Way = void (GreedyClient::*)();
    constexpr Way kWays[] = {
        &GreedyClient::Fill,          &GreedyClient::Fill,        &GreedyClient::List,
        &GreedyClient::ListSlowly,    &GreedyClient::ReadNothing, &GreedyClient::SayNothing,
        &GreedyClient::Flood,         &GreedyClient::SendMuch,    &GreedyClient::SendHalf,
        &GreedyClient::ChangeAndList, &GreedyClient::DeleteAll};
    while (!context_.stop && !env_.scheduler.cancelled()) {
      server_ = context_.servers[random_.Below(context_.servers.size())];
      (this->*kWays[random_.Below(std::size(kWays))])();
      const Duration pause = std::chrono::milliseconds(random_.Between(1, kPauseMaxMs));
      if (!env_.Sleep(pause).ok()) return;
    }
  }

 private:
  static std::string Set(absl::string_view key) {
    return absl::StrCat(R"({"KV":{"Verb":"set","Key":")", key, R"(","Value":"Z3JlZWR5"}})");
  }

  void Ask(const char* method, const std::string& target, const std::string& body = "") {
    http::Client client(env_, server_);
    (void)client.Do(http::Request::Make(method, target, body), env_.After(kTimeout));
  }

  void Fill() {
    for (size_t i = 0; i < kTransactions && !context_.stop; ++i) {
      std::string ops;
      for (size_t k = 0; k < kOpsMax; ++k) {
        absl::StrAppend(&ops, k == 0 ? "[" : ",", Set(absl::StrCat(tree_, i * kOpsMax + k)));
      }
      Ask("PUT", "/v1/txn", ops + "]");
    }
  }
  void DeleteAll() {
    const bool of_others = random_.Chance(1, 4);
    Ask("DELETE", absl::StrCat("/v1/kv/", of_others ? "greedy" : tree_, "?recurse"));
  }
  // The server has to see before it writes whether the answer is too large.
  void ChangeAndList() {
    const std::string get = R"(,{"KV":{"Verb":"get-tree","Key":"greedy/)";
    Ask("PUT", "/v1/txn", absl::StrCat("[", Set(tree_), get, R"(0/"}})", get, R"(1/"}}])"));
  }

  void List() { Ask("GET", absl::StrCat(kAll, "?recurse&stale")); }
  void ListSlowly() {
    http::Client client(env_, server_);
    const Instant end = env_.After(kTimeout);
    const auto list = http::Request::Make("GET", absl::StrCat(kAll, "?recurse&stale"));
    bool more = client.Begin(list, end).ok();
    while (more && env_.Sleep(kSlowness).ok()) {
      std::string piece;
      more = client.ReadBody(piece, end).value_or(false);
    }
  }
  void ReadNothing() { Send(absl::StrCat("GET ", kAll, "?recurse HTTP/1.1\r\nHost: n\r\n\r\n")); }

  void SayNothing() {
    std::vector<std::unique_ptr<env::Stream>> streams;
    for (size_t i = 0; i < kConnections; ++i) {
      auto stream = env_.network.Dial(server_, env_.After(kTimeout));
      if (stream.ok()) streams.push_back(*std::move(stream));
    }
    (void)env_.Sleep(kIdleness);
  }

  void Flood() {
    const std::string one =
        absl::StrCat("GET /v1/kv/", tree_, "?keys&stale&separator=/ HTTP/1.1\r\nHost: n\r\n\r\n");
    std::string all;
    for (size_t i = 0; i < kFlood; ++i) all += one;
    const std::unique_ptr<env::Stream> stream = Send(all, 0s);
    const Instant end = env_.After(kTimeout);
    std::array<char, 4096> answers;
    while (stream != nullptr && stream->Read(absl::MakeSpan(answers), end).value_or(0) > 0) {
    }
  }

  void SendMuch() {
    Ask("PUT", absl::StrCat("/v1/kv/", large_),
        std::string(random_.Between(kBodyMax - 1, kBodyMax + 1), '.'));
  }
  void SendHalf() {
    Send(absl::StrCat("PUT /v1/kv/", large_, " HTTP/1.1\r\nHost: n\r\nContent-Length: ", kBodyMax,
                      "\r\n\r\n", std::string(kBodyMax / 2, '.')));
  }

  // Null when it could not be sent.
  std::unique_ptr<env::Stream> Send(const std::string& bytes, Duration idle = kIdleness) {
    auto stream = env_.network.Dial(server_, env_.After(kTimeout));
    if (!stream.ok() || !(*stream)->Write(bytes, env_.After(kTimeout)).ok()) return nullptr;
    (void)env_.Sleep(idle);
    return *std::move(stream);
  }

  const env::Env env_;
  const Context& context_;
  const std::string tree_;   // of many small values
  const std::string large_;  // a key
  env::Random random_;
  env::Endpoint server_;
};

class GreedyWorkload final : public Workload {
 public:
  GreedyWorkload(Context& context, size_t clients)
      : context_(context),
        host_(context.AddHost("greedy")),
        neighbours_(context.AddHost("neighbours")),
        clients_(clients) {}

  void Configure(node::Options& options) override {
    options.request_bytes_max = kMemory;
    options.reply_bytes_max = kMemory;
  }

  void Begin() override {
    Context::StartClients(host_, "greedy", clients_, [this](const env::Env& env, size_t number) {
      // A standby has to catch up once before its workload begins.
      while (context_.experiment.Get("standby") > 0 && !context_.begun) {
        if (!env.Sleep(1s).ok()) return;
      }
      GreedyClient(env, context_, number).Run();
    });
  }

  void BeginFaults() override {
    const chaos::Experiment& experiment = context_.experiment;
    if (!experiment.faults.empty() || experiment.has_operator() || experiment.swarm)
      return context_.findings.Ignore("fairness",
                                      "it needs a run without faults, swarm and operator");
    if (experiment.Get("standby") > 0)
      return context_.findings.Ignore("fairness", "a standby refuses writes");
    context_.Checks("fairness");
    Context::StartClients(neighbours_, "neighbour", kNeighbours,
                          [this](const env::Env& env, size_t number) { AskLittle(env, number); });
  }

  void Settle() override {
    host_.Kill();
    neighbours_.Kill();
  }

  void Summarize(Summary& out) const override { out.probes["greedy-neighbours"] = answers_; }

 private:
  void AskLittle(const env::Env& env, size_t number) {
    const std::string key = absl::StrCat("/v1/kv/neighbour/", number);
    Duration written{};
    for (size_t i = 0; !context_.stop && env.Sleep(kNeighbourPause).ok(); ++i) {
      http::Client client(env, context_.servers[i % context_.servers.size()]);
      const char* method = i < context_.servers.size() || i % 2 == 0 ? "PUT" : "GET";
      if (method[0] == 'P') written = context_.Now();
      const auto reply = client.Do(http::Request::Make(method, key), env.After(kPatience));
      if (env.scheduler.cancelled()) return;
      const bool restored = context_.restores.Since(written);
      if (reply.ok() && (reply->status == 200 || (reply->status == 404 && restored))) {
        ++answers_;
        continue;
      }
      context_.findings.Report(
          "fairness",
          absl::StrCat("nothing is broken, but ", method, " ", key, " was answered by ",
                       client.server().host, " with ",
                       reply.ok() ? absl::StrCat(reply->status, " ", reply->body.substr(0, 200))
                                  : reply.status().ToString()));
      return;
    }
  }

  Context& context_;
  sim::Host& host_;
  sim::Host& neighbours_;
  const size_t clients_;
  uint64_t answers_ = 0;
};

}  // namespace

WorkloadType GreedyClients() {
  return {.name = "greedy",
          .usual = 2,
          .settings = {{"greedy"}},
          .invariants = {{"fairness"}},
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const uint64_t clients = context.experiment.Get("greedy");
            if (clients == 0) return nullptr;
            return std::make_unique<GreedyWorkload>(context, clients);
          }};
}

}  // namespace konsul::workloads
