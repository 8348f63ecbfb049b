#include "sim/trials/catalog/server.h"

#include <boost/json/parse.hpp>

#include "absl/strings/numbers.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/catalog/secondary_index.h"
#include "core/features/endpoints.h"
#include "core/features/table_machine.h"
#include "core/http/uri.h"
#include "sim/world.h"
#include "storage/lmdb/store.h"

namespace konsul::sim::catalog_trials {
namespace {

using Visit = std::function<bool(absl::string_view, absl::string_view)>;

class MeteredStore final : public state::TableStore {
 public:
  explicit MeteredStore(Server& server)
      : server_(server), inner_(lmdb::Store::OpenInMemory({.map_bytes = 1 << 30}).value()) {}

  std::unique_ptr<state::ReadTxn> Read() override {
    return std::make_unique<Txn>(*this, inner_->Read(), nullptr);
  }
  std::unique_ptr<state::ReadTxn> Freeze() override { return Read(); }
  uint64_t CountRows(Table table) override { return inner_->CountRows(table); }
  std::unique_ptr<state::WriteTxn> Write() override {
    std::unique_ptr<state::WriteTxn> txn = inner_->Write();
    state::WriteTxn* const writer = txn.get();
    return std::make_unique<Txn>(*this, std::move(txn), writer);
  }
  absl::StatusOr<std::unique_ptr<state::Replacement>> Replace() override {
    return inner_->Replace();
  }

 private:
  class Txn final : public state::WriteTxn {
   public:
    Txn(MeteredStore& store, std::unique_ptr<ReadTxn> inner, WriteTxn* writer)
        : store_(store), meter_(store.server_.meter), inner_(std::move(inner)), writer_(writer) {
      ++meter_.open_reads;
    }
    ~Txn() override { --meter_.open_reads; }

    std::optional<absl::string_view> Get(Table table, absl::string_view key) const override {
      if (!store_.server_.run.Expect(!key.empty() && key.size() <= kMaxKeySize, "key-size",
                                     "a key of ", key.size(), " bytes is looked up"))
        return std::nullopt;
      return Pass(table, key, inner_->Get(table, key));
    }
    void Scan(Table table, absl::string_view from, const Visit& visit) const override {
      inner_->Scan(table, from, [&](absl::string_view key, absl::string_view value) {
        const std::optional<absl::string_view> seen = Pass(table, key, value);
        return !seen || visit(key, *seen);
      });
    }
    absl::Status Put(Table table, absl::string_view key, absl::string_view value) override {
      meter_.written += table == Table::kMeta ? 0 : 1;
      return writer_->Put(table, key, value);
    }
    absl::Status Delete(Table table, absl::string_view key) override {
      ++meter_.written;
      return writer_->Delete(table, key);
    }
    absl::Status Commit() override { return writer_->Commit(); }

   private:
    std::optional<absl::string_view> Pass(Table table, absl::string_view key,
                                          std::optional<absl::string_view> value) const {
      store_.CountRead();
      return value && meter_.lens ? meter_.lens(table, key, *value) : value;
    }

    MeteredStore& store_;
    Meter& meter_;
    const std::unique_ptr<ReadTxn> inner_;
    WriteTxn* const writer_;  // null: a reader
  };

  void CountRead() {
    Meter& meter = server_.meter;
    const uint64_t turn = server_.env.scheduler.switches();
    if (std::exchange(turn_, turn) != turn || meter.busiest_turn == 0) in_turn_ = 0;
    ++meter.read;
    meter.busiest_turn = std::max(meter.busiest_turn, ++in_turn_);
  }

  Server& server_;
  const std::unique_ptr<lmdb::Store> inner_;
  uint64_t turn_ = 0;
  size_t in_turn_ = 0;
};

class ScriptedServer final : public Server,
                             private server::Consensus,
                             private server::Operator,
                             private gossip::Pool,
                             private api::AccessControl {
 public:
  ScriptedServer(TrialRun& run_in, const env::Env& env_in, const Setup& setup)
      : Server(run_in, env_in),
        changes_(env.scheduler, setup.changes),
        node_(env, Parts(), {.streams = setup.streams}) {
    machine_->PublishTo(watches_);
    machine_->RecordIn(changes_);
    node_.catalog_index = &index_;
    node_.pool = this;
    cluster.stats.name = gossip_.self().name;
    Apply("", false).IgnoreError();  // the first leader's own entry
    if (setup.level > 0) Server::Apply(state::RaiseLevel{setup.level});
  }

  std::unique_ptr<api::Node> NewNode(const api::LongReads::Options& options) override {
    auto other = std::make_unique<api::Node>(env, Parts(), api::Options{.long_reads = options});
    other->pool = this;
    return other;
  }
  absl::StatusOr<std::string> Apply(const std::string& command, bool as_restore) override {
    if (as_restore) machine_->PublishTo(unwatched_);
    const auto results = machine_->Apply({{machine_->applied() + 1, command}});
    machine_->PublishTo(watches_);
    if (as_restore) watches_.PublishAll();
    if (!results.ok()) return results.status();
    return results->front();
  }
  uint64_t applied() const override { return machine_->applied().value; }
  api::Node& node() override { return node_; }
  state::WatchIndex& watches() override { return watches_; }
  gossip::Pool& pool() override { return *this; }
  void Announce(gossip::State state, const gossip::Profile& profile) override {
    gossip::News news{state, profile.name, gossip::HolderOf(profile.id), ++incarnation_};
    if (state == gossip::State::kAlive) {
      news.profile = std::make_shared<const gossip::Profile>(profile);
    } else {
      news.from = "peer";
    }
    gossip_.Receive(env.clock.Now(), {"192.0.2.99", 8301}, {{}, {std::move(news)}});
    (void)gossip_.TakeReady();
  }

 private:
  api::Node::Parts Parts() { return {*this, *this, store_, watches_, changes_, process_}; }
  static absl::Status Unused() { return absl::UnimplementedError("not scripted"); }

  void Grant(api::Node& node, const Rights& rights) override {
    identity_ = rights.identity;
    node.access = identity_ == nullptr ? nullptr : this;
  }
  absl::StatusOr<std::shared_ptr<const api::Identity>> Resolve(absl::string_view,
                                                               Freshness) override {
    return identity_;
  }

  absl::StatusOr<std::string> Execute(std::string command, Instant) override {
    auto scripted = cluster.on_execute ? cluster.on_execute(command) : std::nullopt;
    return scripted ? *std::move(scripted) : Apply(command, false);
  }
  absl::StatusOr<server::ReadPoint> ReadBarrier(server::Consistency, Instant) override {
    if (cluster.on_barrier) KONSUL_RETURN_IF_ERROR(cluster.on_barrier());
    return server::ReadPoint{.known_leader = true};
  }
  absl::StatusOr<server::Membership> Members(bool, Instant) override {
    if (cluster.on_members) KONSUL_RETURN_IF_ERROR(cluster.on_members());
    return cluster.members;
  }
  server::ServerStats Stats() const override {
    if (cluster.on_stats) cluster.on_stats();
    return cluster.stats;
  }
  const gossip::Gossip& gossip() const override { return gossip_; }
  absl::Status ForceLeave(absl::string_view name, bool prune) override {
    return gossip_.ForceLeave(env.clock.Now(), name, prune);
  }

  std::string LeaderAddress() const override { return ""; }
  Texts PeerAddresses() const override { return {}; }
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
  absl::StatusOr<size_t> Join(const std::vector<env::Endpoint>&) override { return Unused(); }
  absl::Status Leave() override { return Unused(); }
  std::vector<gossip::KeyAnswer> ChangeKeys(const gossip::KeyRequest&) override { return {}; }

  MeteredStore store_{*this};
  state::WatchIndex watches_{env.scheduler}, unwatched_{env.scheduler};
  state::ChangeLog changes_;
  const std::unique_ptr<features::TableMachine> machine_ =
      features::TableMachine::Open(store_).value();
  gossip::Gossip gossip_{{},
                         {"self", Uuid(99), {"192.0.2.98", 8301}, "dc1", gossip::kServerRole},
                         env.random.Fork("gossip"),
                         env.clock.Now()};
  uint64_t incarnation_ = 0;
  std::shared_ptr<const api::Identity> identity_;
  api::NoProcess process_;
  api::Node node_;
  catalog::SecondaryIndex index_{node_, watches_};
};

// The endpoint whose path leaves the shortest rest.
std::pair<const api::Endpoint*, absl::string_view> Route(const http::Request& request) {
  static const auto* const endpoints = new api::Endpoints(features::AllEndpoints());
  std::pair<const api::Endpoint*, absl::string_view> best(nullptr, request.path);
  for (const api::Endpoint& each : *endpoints) {
    absl::string_view rest = request.path;
    if (each.method != request.method ||
        !absl::ConsumePrefix(&rest, each.path.substr(0, each.path.find('{'))))
      continue;
    const size_t end = each.path.find('}');
    const bool matches = end == absl::string_view::npos
                             ? rest.empty()
                             : absl::ConsumeSuffix(&rest, each.path.substr(end + 1));
    if (matches && rest.size() < best.second.size()) best = {&each, rest};
  }
  KONSUL_CHECK(best.first != nullptr, "no endpoint for ", request.path);
  return best;
}

Json Parse(absl::string_view text) {
  boost::system::error_code error;
  Json json = boost::json::parse({text.data(), text.size()}, error);
  return error ? Json("(no JSON)") : json;
}

}  // namespace

void Server::Run(TrialRun& run, const Setup& setup, const std::function<void(Server&)>& body) {
  bool done = false;
  World world(run.random().Next());
  world.AddHost("192.0.2.98").Start([&](env::Env env) {
    ScriptedServer server(run, env, setup);
    body(server);
    done = true;
  });
  run.Expect(world.RunUntilTrue([&] { return done; }, 1000h), "liveness", "a call never returns");
}

Reply Server::Ask(const char* method, const std::string& target, std::string body,
                  const Rights& rights, api::Node* other) {
  run.Note(method, " ", target.substr(0, 200), " ", body.substr(0, 300),
           rights.levels.empty() ? "" : " with a limited token");
  http::Request request = http::Request::Make(method, target, std::move(body));
  KONSUL_CHECK(http::ParseTarget(method, target, request.path, request.query).ok(), target);
  api::Node& asked = other == nullptr ? node() : *other;
  Grant(asked, rights);
  Reply reply;
  asked.audit = [&reply](const std::string& text) {
    const Json entry = Parse(text);
    for (const Json& use : Items(At(entry, "/permissions"))) {
      reply.permissions.push_back(absl::StrCat(
          TextAt(use, "/resource"), ":", TextAt(use, "/access"), " ", TextAt(use, "/name"),
          At(use, "/prefix") == true ? "*" : "", At(use, "/allowed") == true ? "" : " denied"));
    }
  };
  const auto [endpoint, rest] = Route(request);
  http::Response response = api::AnswerTo(*endpoint, asked, request, rest);
  asked.audit = nullptr;
  reply.status = response.status;
  reply.parked = response.parked;
  if (response.headers.Get("Content-Type") == "text/event-stream")
    reply.events = std::move(response.stream);
  while (response.stream != nullptr) {
    const auto step = response.stream->Next(response.body);
    if (!step.ok()) reply.status = 500;
    if (!step.ok() || *step == http::BodyStream::Step::kEnd) break;
  }
  reply.body = std::move(response.body);
  (void)absl::SimpleAtoi(response.headers.Get("X-Consul-Index").value_or(""), &reply.index);
  if (reply.status == 200 && response.headers.Get("Content-Type") == "application/json") {
    reply.json = Parse(reply.body);
    run.Expect(!reply.json.is_string(), "well-formed", target, " returns ", reply.body);
  }
  return reply;
}

std::string Server::RefusalIn(const absl::StatusOr<std::string>& result) {
  if (!result.ok()) return std::string(result.status().message());
  const state::Outcome outcome = record::Decode<state::Outcome>(*result).value();
  return outcome.success || !outcome.error.empty() ? outcome.error : "a condition does not hold";
}

}  // namespace konsul::sim::catalog_trials
