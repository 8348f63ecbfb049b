#include "sim/trials/acl/bench.h"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <utility>

#include "core/acl/enrollment.h"
#include "core/acl/feature.h"
#include "core/api/federation.h"
#include "core/base/status.h"
#include "core/base/uuid.h"
#include "core/features/table_machine.h"
#include "core/http/uri.h"
#include "net/api/router.h"
#include "storage/lmdb/store.h"

namespace konsul::sim::acl_trials {
namespace {

using state::Table;
using Visit = std::function<bool(absl::string_view, absl::string_view)>;

class ScriptedTxn final : public state::ReadTxn {
 public:
  ScriptedTxn(std::unique_ptr<ReadTxn> txn, Script& script)
      : txn_(std::move(txn)), script_(script) {}

  std::optional<absl::string_view> Get(Table table, absl::string_view key) const override {
    const auto value = txn_->Get(table, key);
    return value && table == script_.damaged ? "?" : value;
  }
  void Scan(Table table, absl::string_view from, const Visit& visit) const override {
    txn_->Scan(table, from, [&](absl::string_view key, absl::string_view value) {
      ++script_.scanned_rows;
      return visit(key, table == script_.damaged ? "?" : value);
    });
  }

 private:
  const std::unique_ptr<ReadTxn> txn_;
  Script& script_;
};

struct Replica {
  std::string Apply(const std::string& command) const {
    return machine->Apply({{machine->applied() + 1, command}}).value().front();
  }

  std::unique_ptr<lmdb::Store> store = lmdb::Store::OpenInMemory({.map_bytes = 64 << 20}).value();
  std::unique_ptr<features::TableMachine> machine = features::TableMachine::Open(*store).value();
};

absl::Status Unused() { return absl::UnimplementedError("not scripted"); }

api::Endpoints AllEndpoints() {
  api::Endpoints all = {acl::ResolveEndpoint(), acl::EnrollEndpoint()};
  for (const auto make : acl::Feature::kEndpoints) {
    for (api::Endpoint& each : make()) all.push_back(std::move(each));
  }
  return all;
}

api::Options OptionsOf(const Setup& setup) {
  return {.long_reads = {.most = 1, .waiting_time_max = 1ms, .piece_bytes = setup.piece_bytes},
          .name = "Node1",
          .acl = setup.acl};
}

}  // namespace

// The node, and everything around it as the Script says.
class Bench::Parts final : server::Consensus,
                           server::Operator,
                           api::Replication,
                           state::TableStore {
 public:
  Parts(const env::Env& env, Script& script, const Setup& setup)
      : watches(env.scheduler),
        script_(script),
        changes_(env.scheduler, {}),
        leader_(setup.follower ? std::make_unique<Replica>() : nullptr),
        node(env, {*this, *this, *this, watches, changes_, process_}, OptionsOf(setup)),
        runtime(node, setup.runtime,
                !setup.acl.enabled ? nullptr
                : setup.ask        ? acl::MakeAgentResolver(node, setup.ask)
                                   : acl::MakeServerResolver(node, watches)),
        router(node, AllEndpoints()) {
    own_.machine->PublishTo(watches);
    if (setup.secondary) node.replication = this;
    script.owns_acls = !setup.secondary;
    Commit(setup.upgraded ? state::EncodeCommand(state::RaiseLevel{state::kLevelMax}) : "");
    Follow();
  }

  std::string Commit(const std::string& command) {
    if (leader_ == nullptr) return own_.Apply(command);
    unapplied.push_back(command);
    return leader_->Apply(command);
  }
  void Follow() {
    for (const std::string& command : std::exchange(unapplied, {})) own_.Apply(command);
  }

  state::WatchIndex watches;
  std::vector<std::string> unapplied;

 private:
  absl::Status Reach(Instant deadline) const {
    if (script_.reachable)
      return script_.latency > 0s ? node.env.Sleep(script_.latency) : node.env.scheduler.Yield();
    KONSUL_RETURN_IF_ERROR(node.env.scheduler.SleepUntil(deadline));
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
    const Instant begun = node.env.clock.Now();
    const absl::Status status = Reach(deadline);
    if (status.ok()) Follow();
    if (script_.after_barrier) script_.after_barrier(begun, status.ok());
    KONSUL_RETURN_IF_ERROR(status);
    return server::ReadPoint{.known_leader = true};
  }
  std::string LeaderAddress() const override { return ""; }
  std::vector<std::string> PeerAddresses() const override { return {}; }

  absl::StatusOr<server::Membership> Members(bool, Instant) override {
    return server::Membership{.peers = {{.member = {.name = "server1"}}}};
  }
  server::ServerStats Stats() const override {
    return {.name = "Node1", .role = script_.leads ? raft::Role::kLeader : raft::Role::kFollower};
  }
  std::vector<std::string> ServersBelow(uint64_t) const override { return script_.old_servers; }
  absl::Status TransferLeadership(NodeId, Instant) override { return Unused(); }
  absl::Status AddServer(const raft::Member&, Instant) override { return Unused(); }
  absl::Status RemoveServer(NodeId, Instant) override { return Unused(); }
  absl::Status Leave(bool, Instant) override { return Unused(); }
  absl::StatusOr<Index> TakeSnapshot(Instant) override { return Unused(); }
  absl::StatusOr<std::unique_ptr<server::SnapshotFile>> OpenSnapshot(Instant) override {
    return Unused();
  }
  absl::StatusOr<std::unique_ptr<server::SnapshotSpool>> SpoolSnapshot() override {
    return Unused();
  }
  absl::Status SweepSnapshots() override { return Unused(); }
  absl::Status Join(const std::string&, Instant) override { return Unused(); }

  bool OwnsAcls() const override { return script_.owns_acls; }
  bool CatchUp() override { return script_.fetch_replica && script_.fetch_replica(); }
  std::string PortableToken(const std::string& secret) const override { return secret; }
  absl::StatusOr<std::string> UnderLease(std::string command,
                                         Replication::Execute execute) override {
    return execute(std::move(command));
  }
  absl::Status CheckRestore() const override { return Unused(); }
  bool IsConfigured() const override { return true; }
  std::optional<int64_t> LagOf(absl::string_view, bool) override { return std::nullopt; }
  std::vector<Reading> Readings() override { return {}; }

  std::unique_ptr<state::ReadTxn> Read() override {
    return std::make_unique<ScriptedTxn>(own_.store->Read(), script_);
  }
  std::unique_ptr<state::ReadTxn> Freeze() override { return Read(); }
  uint64_t CountRows(Table table) override {
    return own_.store->CountRows(table) + script_.more_rows;
  }
  std::unique_ptr<state::WriteTxn> Write() override { return own_.store->Write(); }
  absl::StatusOr<std::unique_ptr<state::Replacement>> Replace() override { return Unused(); }

  Script& script_;
  state::ChangeLog changes_;
  api::NoProcess process_;
  Replica own_;
  const std::unique_ptr<Replica> leader_;  // null: `own_` is the leader's

 public:
  api::Node node;
  acl::Runtime runtime;
  const net_api::Router router;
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

api::Node& Bench::node() const { return parts_->node; }
state::WatchIndex& Bench::watches() const { return parts_->watches; }
void Bench::CatchUp() { parts_->Follow(); }
bool Bench::lags() const { return !parts_->unapplied.empty(); }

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
  return record::Decode<state::Outcome>(parts_->Commit(command)).value();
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
  http::Request request = http::Request::Make(
      words.first, words.second.starts_with('/') ? words.second : "/v1/acl/" + words.second, body);
  KONSUL_CHECK(http::ParseTarget(request.method, request.target, request.path, request.query).ok());
  request.headers.Set("X-Consul-Token", secret);
  const std::string shown = absl::StrCat(line.substr(0, 200), " ", body.substr(0, 300));
  run.Note(shown);
  const http::Response response = parts_->router.Handle(request);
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
