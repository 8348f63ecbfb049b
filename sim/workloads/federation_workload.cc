// Clients in every datacenter use two mirrored prefixes, whose writers are the first two
// datacenters, a shared prefix and global tokens, locally and with ?dc=. The oracles for the data
// are in sim/checkers/replication.h. Three more depend on which faults are active:
//   convergence           after healing, all datacenters agree within `liveness.within`
//   replication-progress  between two connected datacenters with quorums, a write takes at most
//                         kProgressBound, whatever else is broken
//   local-latency         in an untouched datacenter, local requests take at most
//                         `localLatencyMillis`
#include <algorithm>
#include <map>
#include <memory>
#include <set>

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "absl/strings/substitute.h"
#include "chaos/injection.h"
#include "cmd/node/node.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "sim/workloads/federation_client.h"

namespace konsul::workloads {
namespace {

using chaos::Step;
using enum chaos::Step::Kind;
using checkers::Operation;
using checkers::Outcome;
using Clients = std::vector<FederationClient>;

constexpr const char* kMirrored[] = {"m/0/", "m/1/"};  // by writer
constexpr const char* kShared = "s/";
constexpr const char* kContended = "s/contended";
constexpr Duration kProgressBound = 20s;
// After a local fault, until requests are fast again.
constexpr Duration kLocalRecovery = 10s;
// Keys retire, so that the final state still shows what became of early writes.
constexpr uint64_t kOperationsPerNewKey = 12;
constexpr int64_t kOperationsPerContention = 20;
constexpr Duration kNotNow = Duration::max();

bool HurtsNothing(const chaos::Injection& fault) {
  const auto* time = std::get_if<chaos::TimeChaos>(&fault.body);
  return time != nullptr && !time->monotonic && !time->freeze;
}

class FederationWorkload final : public Workload {
 public:
  FederationWorkload(Context& context, const chaos::Workload& item)
      : context_(context),
        item_(item),
        tokens_(item.Get("globalTokens") > 0),
        keys_(context.findings),
        admin_(context.AddClientHost("federation-admin")),
        admin_lane_(context.AddClient("federation admin")) {
    for (size_t d = 0; d < count(); ++d) {
      std::vector<uint32_t> lanes;
      for (uint32_t i = 1; i <= context.experiment.datacenters[d].clients; ++i, ++clients_) {
        lanes.push_back(context.AddClient(context.experiment.NodeName(d, 'c', i) + " federation"));
      }
      context.sites[d].client_programs.emplace_back(
          [this, d, lanes](const env::Env& env, size_t i) {
            FederationClient client(env, context_, d, lanes[i]);
            if (item_.steps.has_value()) return FollowScript(env, client, d, i, false);
            while (client.Pause(item_.interval * clients_)) {
              if (ready_) Do(client, d, i, Draw(client.random(), d));
            }
          });
      if (lanes.empty()) continue;
      const uint32_t lane =
          context.AddClient(context.experiment.NodeName(d, 'c', 1) + " contender");
      context.sites[d].client_programs.emplace_back([this, d, lane](const env::Env& env, size_t i) {
        if (i == 0) Contend(env, d, lane);
      });
    }
    context.before_restore = [this](Duration from, Duration to) {
      restored_ = true;
      for (const char* prefix : {kMirrored[0], kTokenPrefix}) {
        keys_.OnRestore(prefix, from, to, context_.Now());
      }
    };
  }

  void ConfigureEverywhere(node::Options& options, bool server) override {
    ConfigureFederation(context_, options, server);
    forgets_ |=
        options.wan.replication.deletions_kept < node::WanOptions().replication.deletions_kept;
  }

  void Begin() override {
    AuditDatacenters(context_, "the federation's setup", admin_lane_,
                     [this](Clients& clients) { return SetUp(clients); });
    ready_ = true;
    FaultsChanged({});
    admin_.Start([this](env::Env env) { SaveAndRestore(env); });
  }

  void FaultsChanged(const std::vector<const chaos::Injection*>& faults) override {
    for (size_t a = 0; a < count(); ++a) {
      for (size_t b = a; b < count(); ++b) Update(a, b, faults);
    }
  }

  void Healed(bool /*all*/) override { healed_at_ = context_.Now(); }

  void Settle() override {
    admin_.Kill();
    context_.Phase("datacenters converge");
    context_.Checks(checkers::kConvergence);
    AuditDatacenters(context_, "the final comparisons", admin_lane_, [this](Clients& clients) {
      const absl::Status status = Converge(clients);
      if (status.ok() || context_.failed()) return absl::OkStatus();
      std::string text = absl::StrCat(ToSeconds(context_.Now() - healed_at_), " s after healing, ",
                                      status.message());
      for (size_t d = 0; d < count(); ++d) absl::StrAppend(&text, "\n", clients[d].Status(d));
      context_.findings.Report(checkers::kConvergence, text);
      return absl::OkStatus();
    });
  }

  void Summarize(Summary& out) const override {
    for (const auto& [name, number] : probes_) out.probes["federation-" + name] = number;
    auto& steps = out.steps.at(static_cast<size_t>(&item_ - context_.experiment.workloads.data()));
    steps = done_;
    std::ranges::stable_sort(steps, {}, [](const Step& s) { return std::tie(s.at, s.machine); });
  }

 private:
  // What is wrong within and between the servers of two datacenters, or within one.
  struct Health {
    std::set<uint64_t> faults;
    Duration since = kNotNow;  // when these last changed; kNotNow if they are too much
  };

  size_t count() const { return context_.sites.size(); }
  const std::string& name(size_t d) const { return context_.experiment.datacenters[d].name; }

  absl::Status SetUp(Clients& clients) {
    const Duration deadline = context_.Now() + context_.experiment.liveness.within;
    KONSUL_RETURN_IF_ERROR(AwaitFederation(clients, deadline));
    const auto put = [&](size_t d, const char* path, const std::string& body) {
      return clients[d].Retry(deadline,
                              [&] { return clients[d].Call(d, "PUT", path, body).status(); });
    };
    std::string all;
    for (size_t d = 0; d < count(); ++d) absl::StrAppend(&all, d ? "," : "", "\"", name(d), "\"");
    const auto rule = [&](size_t writer, const char* prefix, const char* mode) {
      return put(
          writer, "/v1/operator/replication/kv",
          absl::Substitute(R"({"Prefix":"$0","Mode":"$1","Datacenters":[$2]})", prefix, mode, all));
    };
    KONSUL_RETURN_IF_ERROR(rule(0, kMirrored[0], "mirrored"));
    KONSUL_RETURN_IF_ERROR(rule(1, kMirrored[1], "mirrored"));
    KONSUL_RETURN_IF_ERROR(rule(0, kShared, "shared"));
    if (!tokens_) return absl::OkStatus();
    // The second datacenter cannot store the global token, and has to skip it. Secrets that begin
    // with zeros are reserved.
    for (const size_t d : {1, 0}) {
      (void)clients[d].Call(d, "PUT", "/v1/acl/token",
                            absl::Substitute(R"({"SecretID":"$0","Local":$1})",
                                             FormatUuid(uint64_t{1} << 63, 1), d == 1));
    }
    return absl::OkStatus();
  }

  // Mostly one of the newest `keys` keys.
  std::string DrawKey(const std::string& prefix, env::Random& random) const {
    const uint64_t retired = operations_ / kOperationsPerNewKey;
    return absl::StrCat(prefix, random.Chance(1, 5) ? random.Below(retired + 1)
                                                    : retired + random.Below(item_.keys));
  }

  Step Draw(env::Random& random, size_t home) {
    ++operations_;
    size_t at = random.Chance(1, 5) ? random.Below(count()) : home;
    const uint64_t draw = random.Below(item_.read + item_.write + item_.remove);
    const bool reads = draw < item_.read;
    bool removes = draw >= item_.read + item_.write;
    std::string key;
    if (tokens_ && random.Chance(1, 6)) {
      removes = removes && token_count_ > 0;
      key = kTokenPrefix;
      if (!reads)
        absl::StrAppend(&key, removes ? 1 + random.Below(token_count_) : token_count_ + 1);
    } else {
      const size_t writer = random.Below(3);  // 2: any
      key = writer < 2 ? kMirrored[writer] : kShared;
      if (!reads || !random.Chance(1, 8)) key = DrawKey(key, random);
      if (!reads && writer < 2 && !random.Chance(1, 20)) at = writer;
    }
    return {.kind = reads ? kRead : removes ? kDelete : kWrite, .server = name(at), .path = key};
  }

  // A machine's contender has a connection of its own.
  void FollowScript(const env::Env& env, FederationClient& client, size_t home, size_t machine,
                    bool contender) {
    for (const Step& step : *item_.steps) {
      if (step.machine != MachineName(home, machine) || step.at < context_.Now() ||
          (step.path.starts_with(kContended) && machine == 0) != contender)
        continue;
      if (!env.Sleep(step.at - context_.Now()).ok() || context_.stop) return;
      if (ready_) Do(client, home, machine, step);
    }
  }

  std::string MachineName(size_t home, size_t machine) const {
    return context_.experiment.NodeName(home, 'c', static_cast<uint32_t>(machine + 1));
  }

  void Do(FederationClient& client, size_t home, size_t machine, Step step) {
    step.at = context_.Now();
    step.machine = MachineName(home, machine);
    done_.push_back(step);
    size_t at = 0;
    while (name(at) != step.server) ++at;
    const std::string& key = step.path;
    const bool reads = step.kind == kRead, removes = step.kind == kDelete;
    if (absl::string_view rest = key; absl::ConsumePrefix(&rest, kTokenPrefix)) {
      uint64_t number = 0;
      if (!tokens_) return;
      if (reads || !absl::SimpleAtoi(rest, &number)) return ReadAll(client, at, kTokenPrefix);
      return WriteToken(client, at, number, removes);
    }
    if (key.ends_with('/')) return ReadAll(client, at, key);
    const size_t writer = key.starts_with(kShared) ? 2 : key.starts_with(kMirrored[1]) ? 1 : 0;
    const Duration began = context_.Now();
    std::optional<Duration> lag;
    if (reads) {
      if (const auto read = client.Read(at, key, lag)) Check(*read, at, lag);
    } else if (const Operation op = client.Write(keys_, at, at, key, removes);
               op.outcome == Outcome::kOk) {
      ++probes_[at == home ? "local-writes" : "remote-writes"];
      if (writer < 2 && at != writer) {
        context_.findings.Report(checkers::kMirroredWrites,
                                 absl::StrCat("a mirror accepted [", Describe(op), "]"));
      }
    }
    if (at == home) CheckLatency(home, key, began);
  }

  void WriteToken(FederationClient& client, size_t at, uint64_t number, bool removes) {
    token_count_ = std::max(token_count_, number);
    const Operation op = client.Write(keys_, at, 0, kTokenPrefix + FormatUuid(number, 2), removes);
    probes_["token-writes"] += op.outcome == Outcome::kOk;
  }

  void ReadAll(FederationClient& client, size_t at, const std::string& prefix) {
    const Duration began = context_.Now();
    const auto rows = client.List(at, prefix);
    if (!rows.ok()) return;
    for (const std::string& key : KeysOf(prefix, *rows))
      Check(client.ReadOf(*rows, key, began), at, {});
  }

  // Those that were written, and those that are there.
  std::set<std::string> KeysOf(const std::string& prefix,
                               const FederationClient::Rows& rows) const {
    std::set<std::string> keys;
    for (std::string& key : keys_.Keys(prefix)) keys.insert(std::move(key));
    for (const auto& [key, value] : rows) keys.insert(key);
    return keys;
  }

  void Check(const Operation& read, size_t at, std::optional<Duration> lag) {
    const bool shared = absl::StartsWith(read.key, kShared);
    const size_t writer = absl::StartsWith(read.key, kMirrored[1]) ? 1 : 0;
    const char* oracle = shared ? checkers::kSharedWrites : checkers::kMirroredWrites;
    context_.Checks(oracle);
    context_.Checks(checkers::kNoResurrection);
    // A restore sets replicas back until they have compared themselves with their sources.
    if (restored_ && at == 0 && (shared || writer != 0)) return keys_.CheckWritten(read, oracle);
    // It also brings back shared keys whose deletion every datacenter has forgotten.
    if (restored_ && shared && forgets_) return keys_.CheckWritten(read, oracle);
    if (shared) return keys_.OnSharedRead(read, at);
    keys_.OnMirroredRead(read, at);
    if (at == writer) return keys_.CheckFresh(read, read.invoked, oracle, "the writer was asked");
    if (lag.has_value()) {
      ++probes_["lags-judged"];
      // Clocks may drift.
      keys_.CheckFresh(read, read.invoked - *lag - *lag / 5 - 1ms, oracle,
                       absl::StrCat("it reports a lag of ", ToMillis(*lag), " ms"));
    }
    const Duration since = HealthySince(at, writer);
    if (since > read.invoked - kProgressBound) return;
    ++probes_["progress-judged"];
    context_.Checks(checkers::kReplicationProgress);
    keys_.CheckFresh(read, read.invoked - kProgressBound, checkers::kReplicationProgress,
                     absl::StrCat(name(writer), " and ", name(at),
                                  " have had quorums and a link since ", ToSeconds(since), " s"));
  }

  // Once the operator has changed the voters, any fault may have cost the quorum.
  Duration HealthySince(size_t a, size_t b) {
    const Health& health = health_[std::minmax(a, b)];
    if (std::min(a, b) > 0 || context_.servers_changed < 0s) return health.since;
    return health.faults.empty() ? std::max(health.since, context_.servers_changed) : kNotNow;
  }

  void CheckLatency(size_t home, const std::string& key, Duration began) {
    const std::chrono::milliseconds bound(item_.Get("localLatencyMillis"));
    if (bound == 0s || HealthySince(home, home) > began - kLocalRecovery) return;
    ++probes_["latencies-judged"];
    context_.Checks(checkers::kLocalLatency);
    if (context_.Now() - began <= bound) return;
    context_.findings.Report(checkers::kLocalLatency,
                             absl::StrCat("a local request for ", key, " at ", ToSeconds(began),
                                          " s took ", ToMillis(context_.Now() - began),
                                          " ms, although no fault touches ", name(home)));
  }

  // For a == b every fault in the datacenter is too much. For a pair, a hurt minority is not.
  void Update(size_t a, size_t b, const std::vector<const chaos::Injection*>& faults) {
    std::map<std::string, size_t> nodes;  // that matter, with their datacenters
    for (const size_t d : {a, b}) {
      for (const auto* list : {&context_.sites[d].servers, &context_.sites[d].machines}) {
        for (const Site::Node& server : *list) nodes[server.name] = d;
      }
    }
    for (const chaos::Labels& node : context_.experiment.StaticLabels()) {
      if (a == b && node.at("dc") == name(a)) nodes[node.at("node")] = a;
    }
    std::set<uint64_t> active;
    std::map<size_t, std::set<std::string>> hurt;
    bool linked = true;
    for (const chaos::Injection* fault : faults) {
      for (const chaos::Link& link : fault->links) {
        if (!nodes.contains(link.from) || !nodes.contains(link.to)) continue;
        active.insert(fault->id);
        linked = false;
      }
      if (chaos::ConcernsLinks(fault->kind) || HurtsNothing(*fault)) continue;
      for (const std::string& target : fault->targets) {
        if (!nodes.contains(target)) continue;
        active.insert(fault->id);
        hurt[nodes[target]].insert(target);
      }
    }
    const auto quorum = [&](size_t d) {
      return 2 * hurt[d].size() < context_.sites[d].servers.size();
    };
    const bool well = a == b ? active.empty() : linked && quorum(a) && quorum(b);
    Health& health = health_[{a, b}];
    if (active != health.faults || health.since == kNotNow) health.since = context_.Now();
    if (!well) health.since = kNotNow;
    health.faults = std::move(active);
  }

  // At the same moments, some of the datacenters put or delete a new shared key.
  void Contend(const env::Env& env, size_t home, uint32_t lane) {
    FederationClient client(env, context_, home, lane);
    if (item_.steps.has_value()) return FollowScript(env, client, home, 0, true);
    const Duration period = item_.interval * kOperationsPerContention;
    while (env.Sleep(period - context_.Now() % period).ok() && !context_.stop) {
      const std::string key = absl::StrCat(kContended, (context_.Now() + period / 2) / period);
      if (!ready_ || client.random().Below(count()) >= 2) continue;
      const Step::Kind kind = client.random().Chance(1, 4) ? kDelete : kWrite;
      Do(client, home, 0, {.kind = kind, .server = name(home), .path = key});
      if (!env.Sleep(period / 2).ok()) return;
    }
  }

  void SaveAndRestore(const env::Env& env) {
    FederationClient client(env, context_, 0, admin_lane_);
    const Duration pause = context_.experiment.duration / 4;
    if (context_.restorer != "primary-restores" || client.random().Chance(1, 2)) return;
    client.set_timeout(10s);
    while (client.Pause(pause)) {
      const Duration from = context_.Now();
      const absl::StatusOr<std::string> archive = client.Call(0, "GET", "/v1/snapshot");
      const Duration to = context_.Now();
      if (!archive.ok() || !client.Pause(pause) || healed_at_ > 0s) continue;
      context_.before_restore(from, to);
      auto* unseen = context_.stage.simulation() == nullptr ? &context_.restores.Add() : nullptr;
      if (!client.Call(0, "PUT", "/v1/snapshot", *archive).ok()) continue;
      ++probes_["restores"];
      if (unseen != nullptr) unseen->applied = context_.Now();
    }
  }

  absl::Status Converge(Clients& clients) {
    const Duration deadline = context_.Now() + context_.experiment.liveness.within;
    KONSUL_RETURN_IF_ERROR(AwaitFederation(clients, deadline));
    // A new write in every stream shows that each still runs.
    std::vector<std::pair<size_t, std::string>> last = {{0, kMirrored[0]}, {1, kMirrored[1]}};
    for (size_t d = 0; d < count(); ++d) last.emplace_back(d, kShared);
    for (const auto& [d, prefix] : last) {
      clients[d].Write(keys_, d, d, absl::StrCat(prefix, "last", d), false);
    }
    std::vector<std::string> prefixes = {kMirrored[0], kMirrored[1], kShared};
    if (tokens_) prefixes.push_back(kTokenPrefix);
    if (tokens_) WriteToken(clients[0], 0, token_count_ + 1, false);
    for (const std::string& prefix : prefixes) {
      KONSUL_RETURN_IF_ERROR(clients[0].Retry(deadline, [&] { return Compare(clients, prefix); }));
    }
    return absl::OkStatus();
  }

  // Judges the rows under a prefix once the datacenters agree on them.
  absl::Status Compare(Clients& clients, const std::string& prefix) {
    const Duration began = context_.Now();
    KONSUL_ASSIGN_OR_RETURN(const auto rows, AgreedRows(context_, clients, count(), prefix));
    checkers::ListedWrites conflicts;
    for (size_t d = 0; d < count() && prefix == kShared; ++d) {
      KONSUL_RETURN_IF_ERROR(clients[d].AddListed(d, conflicts));
    }
    probes_["conflicts"] += conflicts.size();
    Duration latency = context_.experiment.wan.usual.latency.low;
    for (const auto& pair : context_.experiment.wan.pairs)
      latency = std::min(latency, pair.link.latency.low);
    for (const std::string& key : KeysOf(prefix, rows)) {
      const Operation read = clients[0].ReadOf(rows, key, began);
      for (size_t d = 0; d < count(); ++d) Check(read, d, {});
      // A restore takes back writes and conflicts that no other datacenter has seen.
      if (prefix == kShared && !restored_) keys_.CheckSharedEnd(read, conflicts, latency);
    }
    return absl::OkStatus();
  }

  Context& context_;
  const chaos::Workload& item_;
  const bool tokens_;
  checkers::ReplicatedKeys keys_;
  sim::ClientHost& admin_;
  const uint32_t admin_lane_;
  int64_t clients_ = 0;
  bool ready_ = false;
  bool restored_ = false;  // a restore of the first datacenter has begun
  bool forgets_ = false;   // journals keep only a few deletions
  Duration healed_at_{};
  uint64_t operations_ = 0;
  uint64_t token_count_ = 0;
  std::vector<Step> done_;
  std::map<std::pair<size_t, size_t>, Health> health_;  // by datacenters, ascending
  std::map<std::string, uint64_t> probes_;
};

}  // namespace

WorkloadType GlobalTokens() {
  return {.name = "global-tokens",
          .needs = kAcls | kDatacenters,
          .settings = {{"globalTokens", chaos::Setting::Kind::kFlag}}};
}

WorkloadType WanGateways() {
  return {.name = "wan-gateway",
          .needs = kDatacenters | kTls,
          .settings = {{"wanGateways", chaos::Setting::Kind::kFlag}}};
}

WorkloadType PrimaryRestores() {
  return {.name = "primary-restores",
          .needs = kDatacenters,
          .disturbs = kNoRestores,
          .settings = {{"primaryRestores", chaos::Setting::Kind::kFlag}}};
}

WorkloadType Federation() {
  return {.name = "federation",
          .needs = kDatacenters,
          .level = state::kLevelFederation,
          .settings = {{"localLatencyMillis"}},
          .invariants = {{checkers::kConvergence, true},
                         {checkers::kMirroredWrites, true},
                         {checkers::kSharedWrites, true},
                         {checkers::kNoResurrection, true},
                         {checkers::kReplicationProgress, true},
                         {checkers::kLocalLatency, true}},
          .is_asked =
              [](const chaos::Experiment& experiment) {
                return experiment.Get("standby") == 0 &&
                       std::ranges::count(experiment.workloads, chaos::Workload::Type::kFederation,
                                          &chaos::Workload::type) > 0;
              },
          .make = [](Context& context) -> std::unique_ptr<Workload> {
            const chaos::Workload* item = FederationItem(context.experiment);
            if (item == nullptr || item->Get("standby") > 0) return nullptr;
            return std::make_unique<FederationWorkload>(context, *item);
          }};
}

}  // namespace konsul::workloads
