#include "sim/trials/acl/bench.h"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <utility>

#include "core/acl/enrollment.h"
#include "core/acl/feature.h"
#include "core/api/federation.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "sim/rig/cluster.h"
#include "sim/rig/rig.h"
#include "storage/lmdb/store.h"

namespace konsul::sim::acl_trials {
namespace {

using state::Table;

std::unique_ptr<state::TableStore> EmptyTables() {
  return lmdb::Store::OpenInMemory({.map_bytes = 64 << 20}).value();
}

api::Endpoints AllEndpoints() {
  api::Endpoints all = {acl::ResolveEndpoint(), acl::EnrollEndpoint()};
  for (const auto make : acl::Feature::kEndpoints) {
    for (api::Endpoint& each : make()) all.push_back(std::move(each));
  }
  return all;
}

// The cluster as the Script says.
class ScriptedCluster final : public rig::Cluster {
 public:
  ScriptedCluster(const env::Env& env, state::TableStore& store, Script& script, bool follower)
      : Cluster(env.scheduler, store), env_(env), script_(script) {
    members.peers.push_back({.member = {.name = "server1"}});
    if (!follower) return;
    leader_store_ = EmptyTables();
    leader_.emplace(env.scheduler, *leader_store_);
  }

  std::string Commit(const std::string& command) {
    if (!leader_) return Apply(command).value();
    unapplied.push_back(command);
    return leader_->Apply(command).value();
  }
  void Follow() {
    for (const std::string& command : std::exchange(unapplied, {}))
      KONSUL_CHECK(Apply(command).ok());
  }

  std::vector<std::string> unapplied;

 private:
  absl::Status Reach(Instant deadline) const {
    if (script_.reachable)
      return script_.latency > 0s ? env_.Sleep(script_.latency) : env_.scheduler.Yield();
    KONSUL_RETURN_IF_ERROR(env_.scheduler.SleepUntil(deadline));
    return absl::UnavailableError("No cluster leader");
  }

  absl::StatusOr<std::string> Execute(std::string command, Instant deadline) override {
    ++script_.commands;
    script_.last_command = command;
    KONSUL_RETURN_IF_ERROR(Reach(deadline));
    if (!script_.writable) return absl::UnavailableError("leadership lost");
    if (script_.before_command) std::exchange(script_.before_command, nullptr)();
    return Commit(command);
  }
  absl::StatusOr<server::ReadPoint> ReadBarrier(server::Consistency consistency,
                                                Instant deadline) override {
    if (consistency == server::Consistency::kStale) return server::ReadPoint();
    ++script_.barriers;
    const Instant begun = env_.clock.Now();
    const absl::Status status = Reach(deadline);
    if (status.ok()) Follow();
    if (script_.after_barrier) script_.after_barrier(begun, status.ok());
    KONSUL_RETURN_IF_ERROR(status);
    return server::ReadPoint{.known_leader = true};
  }
  server::ServerStats Stats() const override {
    return {.name = "Node1", .role = script_.leads ? raft::Role::kLeader : raft::Role::kFollower};
  }
  std::vector<std::string> ServersBelow(uint64_t) const override { return script_.old_servers; }

  const env::Env env_;
  Script& script_;
  std::unique_ptr<state::TableStore> leader_store_;
  std::optional<rig::Cluster> leader_;  // empty: this node leads
};

// Of a secondary datacenter.
class ScriptedReplication final : public api::Replication {
 public:
  explicit ScriptedReplication(const Script& script) : script_(script) {}

 private:
  bool OwnsAcls() const override { return script_.owns_acls; }
  bool CatchUp() override { return script_.fetch_replica && script_.fetch_replica(); }
  std::string PortableToken(const std::string& secret) const override { return secret; }
  absl::StatusOr<std::string> UnderLease(std::string command, Execute execute) override {
    return execute(std::move(command));
  }
  absl::Status CheckRestore() const override { return rig::Cluster::Unscripted(); }
  bool IsConfigured() const override { return true; }
  bool IsDrPrimary() const override { return false; }
  std::optional<int64_t> LagOf(absl::string_view, bool) override { return std::nullopt; }

  const Script& script_;
};

}  // namespace

struct Bench::Parts {
  Parts(const env::Env& env, Script& script, const Setup& setup)
      : store(env.scheduler, EmptyTables(), script),
        cluster(env, store.inner(), script, setup.follower),
        replication(script),
        rig(env, cluster.Parts(&store),
            {.node = {.long_reads = {.most = 1,
                                     .waiting_time_max = 1ms,
                                     .piece_bytes = setup.piece_bytes},
                      .name = "Node1",
                      .acl = setup.acl},
             .endpoints = AllEndpoints(),
             .acl = setup.runtime,
             .ask_servers = setup.ask,
             .replication = setup.secondary ? &replication : nullptr}) {
    script.lens = [&script](Table table, absl::string_view, absl::string_view value) {
      return std::optional<absl::string_view>(table == script.damaged ? "?" : value);
    };
    script.owns_acls = !setup.secondary;
    cluster.Commit(setup.upgraded ? state::EncodeCommand(state::RaiseLevel{state::kLevelMax}) : "");
    cluster.Follow();
  }

  rig::MeteredStore store;
  ScriptedCluster cluster;
  ScriptedReplication replication;
  rig::Rig rig;
};

std::string Uuid(uint64_t number) { return FormatUuid(0xabcdef01'0000'4000, number); }

std::string ToText(const Json& value) { return boost::json::serialize(value); }

std::string Repeat(absl::string_view item, size_t count) {
  std::string text;
  for (size_t i = 0; i < count; ++i)
    absl::StrAppend(&text, i == 0 ? "" : ",", absl::Substitute(item, i));
  return text;
}

acl::Token TokenNumber(uint64_t number) {
  return acl::NewToken(Uuid(number), Uuid(1000 + number), "", {});
}

Bench::Bench(Machine& machine, const env::Env& env_in, const Setup& setup)
    : run(machine.run),
      env(env_in),
      machine_(machine),
      parts_(std::make_unique<Parts>(env, script, setup)),
      fibers(env.scheduler) {}

Bench::~Bench() { fibers.Cancel(); }

api::Node& Bench::node() const { return parts_->rig.node; }
state::WatchIndex& Bench::watches() const { return parts_->cluster.watches; }
void Bench::CatchUp() { parts_->cluster.Follow(); }
bool Bench::lags() const { return !parts_->cluster.unapplied.empty(); }

void Bench::Inject(const std::function<void(Host&)>& fault) const {
  machine_.world.After(0ns, [&host = machine_.host, fault] { fault(host); });
  Sleep(1us);
}

std::vector<std::string> Bench::TakeLog(LogLevel level) {
  std::vector<std::string> lines;
  for (const LogLine& line : std::exchange(machine_.log, {})) {
    if (line.level >= level) lines.push_back(absl::StrCat(line.message, " ", line.fields));
  }
  return lines;
}

state::Outcome Bench::Commit(const std::string& command) {
  return record::Decode<state::Outcome>(parts_->cluster.Commit(command)).value();
}

uint64_t Bench::Store(acl::Row row) {
  const state::Outcome outcome =
      Commit(state::EncodeCommand(acl::Store{acl::Store::Mode::kReplace, {std::move(row)}}));
  run.Expect(outcome.success, "commands", "a valid row was refused: ", outcome.error);
  return outcome.index.value;
}

uint64_t Bench::Remove(Table table, const std::string& key) {
  return Commit(state::EncodeCommand(acl::Remove{table, {key}})).index.value;
}

Reply Bench::Send(absl::string_view line, const std::string& body, const Want& want) {
  const std::pair<std::string, std::string> words = absl::StrSplit(line, ' ');
  http::Request request = rig::Parsed(http::Request::Make(
      words.first, words.second.starts_with('/') ? words.second : "/v1/acl/" + words.second, body));
  request.headers.Set("X-Consul-Token", secret);
  const std::string shown = absl::StrCat(line.substr(0, 200), " ", body.substr(0, 300));
  run.Note(shown);
  const http::Response response = parts_->rig.router.Handle(request);
  Reply reply{.status = response.status, .body = response.body, .parked = response.parked};
  for (bool more = response.stream != nullptr; more;) {
    const auto step = response.stream->Next(reply.body);
    more = step.ok() && *step == http::BodyStream::Step::kMore;
  }
  boost::system::error_code error;
  reply.json = boost::json::parse(reply.body, error);
  if (!absl::SimpleAtoi(response.headers.Get("X-Consul-Index").value_or(""), &reply.index))
    reply.index = 0;
  run.Expect(
      want.status == 0 || (reply.status == want.status && absl::StrContains(reply.body, want.text)),
      "response", shown, " returned ", reply.status, " ", reply.body.substr(0, 400), " instead of ",
      want.status, " ", want.text);
  return reply;
}

Reply Bench::SendWhileBusy(absl::string_view line, const std::string& body, const Want& want) {
  {
    const api::FrozenTables other(node().long_reads, node().store);
    other.BecomeLong().IgnoreError();
    Reply reply = Send(line, body, {0});
    if (reply.status != 429) {
      run.Expect(reply.status == want.status && absl::StrContains(reply.body, want.text),
                 "overload", "a busy node returned ", reply.status, " ", reply.body,
                 " instead of 429 or ", want.status, " ", want.text);
      return reply;
    }
  }
  return Send(line, body, want);
}

void Bench::Match(absl::string_view oracle, const Json& actual, const Json& expected) {
  const std::string difference = checkers::Difference(actual, expected);
  run.Expect(difference.empty(), oracle, difference);
}

void Machine::Run(const Setup& setup, const std::function<void(Bench&)>& body) {
  if (!run.ok()) return;
  log.clear();
  host.log().SetSink([this](const LogLine& line) { log.push_back(line); });
  host.Start([&](const env::Env& env) {
    Bench bench(*this, env, setup);
    body(bench);
  });
  run.Expect(world.RunUntilTrue([&] { return !host.running(); }, 6h), "liveness",
             "an operation never returned");
  host.Kill();
}

}  // namespace konsul::sim::acl_trials
