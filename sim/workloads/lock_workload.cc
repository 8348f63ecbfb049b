// Clients of locks and transactions work while faults happen and until all clients stop. Then none
// of them renews anything any more, and whatever sessions there are have to end, though the
// leadership is handed on all the time.
#include <algorithm>
#include <memory>
#include <string>

#include "absl/strings/str_cat.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "net/http/client.h"
#include "sim/workloads/episode.h"
#include "sim/workloads/lock_clients.h"
#include "sim/workloads/watcher.h"
#include "sim/workloads/workload.h"

namespace konsul::workloads {
namespace {

// Sessions of seconds, since runs are short.
constexpr Duration kTtlMin = 1s;
// The longest TTL that locker.cc draws.
constexpr Duration kTtlMax = 3s;

constexpr Duration kHandOverEvery = 2s;
constexpr Duration kTimeout = 5s;
constexpr int kTries = 5;
// Before a request that was refused for overload is tried again.
constexpr Duration kComeLater = 200ms;
constexpr Duration kSessionsLimit = 120s;
// Every third client does transactions; the others hold locks.
constexpr uint32_t kThird = 3;

class LockWorkload final : public Workload, private checkers::ServerOracle {
 public:
  explicit LockWorkload(Context& context)
      : host_(context.AddClientHost("lockers")), clients_(context) {
    for (const chaos::Workload& item : context.experiment.workloads) {
      if (item.Get("lockers") == 0) continue;
      clients_.prefix = item.name;
      clients_.ttl = item.ttl;
      clients_.hold = item.hold;
      count_ = item.Get("lockers");
    }
    context.AddClient("the end of sessions");
    for (uint64_t i = 0; i < count_; ++i) {
      const uint32_t number = context.AddClient(absl::StrCat("locker ", i));
      if (i == 0) clients_.first_client = number;
    }
    context.server_oracles.push_back(this);
    context.before_leave = [this](const std::string& agent) { clients_.leases.OnRemoved(agent); };
  }

  void Configure(node::Options& options) override {
    options.session_ttl_min = kTtlMin;
    // With clock drift, and two late ticks of the server's renewal clock.
    doubt_ = std::max(doubt_, options.raft.election_timeout * 11 / 10 + 500ms);
  }
  void Begin() override {
    Context::StartClients(host_, "locker", count_ + clients_.context.experiment.Get("retakers"),
                          [this](const env::Env& env, size_t i) {
                            const auto number = static_cast<uint32_t>(i);
                            if (i >= count_) {
                              RunRetaker(env, number, clients_);
                            } else if (i % kThird == kThird - 1) {
                              RunTxnClient(env, number, clients_);
                            } else {
                              RunLocker(env, number, clients_);
                            }
                          });
  }

  void Settle() override {
    host_.Kill();
    Context& context = clients_.context;
    if (context.may_be_ruined()) return;
    context.Phase("sessions end");
    context.Checks("session-expiry");
    context.WhenAllIsWell("the sessions", kSessionsLimit + 2 * clients_.ttl,
                          [this](const env::Env& env) { return SessionsEnd(env); });
  }

  void Summarize(Summary& out) const override {
    out.probes["sessions"] = clients_.sessions;
    out.probes["sessions-abandoned"] = clients_.abandoned;
    out.probes["sessions-expired"] = clients_.expiry.expiries();
    out.probes["late-renewals"] = clients_.late_renewals;
    out.probes["locks-acquired"] = clients_.exclusion.acquired();
    out.probes["fenced-writes"] = clients_.fenced_writes;
    out.probes["fenced-off"] = clients_.fenced_off;
    out.probes["txns"] = clients_.txns;
    out.probes["txn-reads"] = clients_.atomicity.reads();
  }

 private:
  void Received(const raft::Message& message) override {
    if (std::holds_alternative<raft::AppendRequest>(message.body))
      clients_.expiry.OnLeader(clients_.context.Now(), doubt_);
  }
  void Decided(const Output& output) override {
    const Duration now = clients_.context.Now();
    if (output.status.role == raft::Role::kLeader) {
      // A single server sends no heartbeats, so it leads even while it has no output.
      clients_.expiry.OnLeader(now, output.status.term == single_term_ ? now : doubt_);
      single_term_ = output.raft.configuration().voters.size() == 1 ? output.status.term : Term();
    }
    if (clients_.context.restores.Since(now)) clients_.leases.OnRestore();
    if (output.status.configuration_index != configuration_) {
      configuration_ = output.status.configuration_index;
      for (const raft::Member& each : output.raft.configuration().Members())
        hosts_[each.id] = each.address.substr(0, each.address.find(':'));
      for (const NodeId id : output.raft.configuration().retired)
        clients_.leases.OnRemoved(hosts_[id]);
    }
    // A migration raises the index offset, so an expiry does not name the entry of its renewal.
    if (clients_.context.experiment.Get("migration") == 0)
      clients_.expiry.OnCommit(now, output.ready.committed);
    clients_.expiry.OnAppend(now, output.ready.entries);
  }

  // Those of other workloads have a name or no TTL.
  static bool HasOwn(const std::string& sessions) {
    const Json list = ParseJson(sessions);
    return !list.is_array() || std::ranges::any_of(list.get_array(), [](const Json& session) {
      return TextAt(session, "/Name").empty() && !TextAt(session, "/TTL").empty();
    });
  }

  // With a session of its own beside those that were left behind.
  absl::Status SessionsEnd(const env::Env& env) {
    env::Random random = env.random.Fork("sessions");
    const std::vector<env::Endpoint>& servers = clients_.context.servers;
    const auto ask = [&](const char* method, const char* target, const std::string& body) {
      http::Client client(env, servers[random.Below(servers.size())]);
      return UntilAccepted(env, client, http::Request::Make(method, target, body), kTimeout);
    };
    const std::string session =
        absl::StrCat("{\"TTL\":\"", ToMillis(kTtlMax), "ms\",\"NodeChecks\":[]}");
    // Leaders may change without any fault, and then nobody knows.
    for (int tries = 1;; ++tries) {
      const auto created = ask("PUT", "/v1/session/create", session);
      if (created.ok() && created->status == 200) break;
      if (!created.ok() && (absl::IsCancelled(created.status()) || tries == kTries)) {
        return created.status();
      }
      if (tries == kTries) return absl::UnavailableError(created->body);
      KONSUL_RETURN_IF_ERROR(env.Sleep(kComeLater));
    }
    const Duration gone_within = 2 * std::max(kTtlMax, clients_.ttl) + 10s;
    const Instant end = env.After(gone_within);
    while (true) {
      const auto left = ask("GET", "/v1/session/list?consistent", "");
      if (left.ok() && left->status == 200 && !HasOwn(left->body)) return absl::OkStatus();
      if (env.clock.Now() >= end) {
        clients_.context.findings.Report(
            "session-expiry",
            absl::StrCat("nobody has renewed a session for ", ToSeconds(gone_within),
                         " s, and these are there: ", left.ok() ? left->body.substr(0, 400) : ""));
        return absl::OkStatus();
      }
      // The transfer may fail: the follower must catch up in time.
      (void)ask("POST", "/v1/operator/raft/transfer-leader", "");
      KONSUL_RETURN_IF_ERROR(env.Sleep(kHandOverEvery));
    }
  }

  sim::ClientHost& host_;
  LockClients clients_;
  uint64_t count_ = 0;
  Index configuration_;
  Term single_term_;                     // of the last leader, if it was the only voter
  std::map<NodeId, std::string> hosts_;  // of all servers so far
  Duration doubt_{};                     // see SessionExpiry::OnLeader
};

}  // namespace

WorkloadType Locks() {
  return {
      .name = "lock",
      .needs = kPrimary,
      .settings = {{"lockers"}, {"retakers"}},
      .invariants = {{"lock-exclusion", true}, {"session-expiry", true}, {"txn-atomicity", true}},
      .make = [](Context& context) -> std::unique_ptr<Workload> {
        if (context.experiment.Get("lockers") == 0) return nullptr;
        return std::make_unique<LockWorkload>(context);
      }};
}

}  // namespace konsul::workloads
