// A real source and a real replica of one stream, under writes and disturbances in random order.
//
// Oracles: the replica holds only values that the source had, and converges; rows outside the
// stream stay; status, metrics and verification report what happened; traffic and commands are
// proportional to the changes (docs/reference/guarantees.md, docs/internals/federation.md).
#include "core/acl/builtin.h"
#include "core/acl/commands.h"
#include "sim/trials/federation/replica_model.h"

namespace konsul::federation::trial {
namespace {

class Replication : public ReplicaModel {
 public:
  using ReplicaModel::ReplicaModel;

  void Run() {
    Begin();
    constexpr std::array kSteps = {&Replication::Follow,         &Replication::Outage,
                                   &Replication::Repair,         &Replication::RestoreSource,
                                   &Replication::RestoreReplica, &Replication::Interrupt,
                                   &Replication::Overload,       &Replication::Idle,
                                   &Replication::Rebuild,        &Replication::Depose};
    for (const size_t i : lab_.Shuffled(kSteps.size())) {
      lab_.Note(StrCat(stream_, ": step ", i));
      traffic_ = {};
      (this->*kSteps[i])();
      Settle();
    }
    End();
  }

 private:
  void SetUp(Text query) {
    if (stream_ == "dr") a_->Put(StrCat(kDr, query), "{'Standby':'b','ID':'p'}");
    if (stream_ == "kv:m/")
      a_->Put(StrCat(kRules, query), "{'Prefix':'m/','Mode':'mirrored','Datacenters':['b']}");
  }
  void ExpectHeld(Text why) {
    const Content before = b_.Read(stream_);
    ExpectState("held");
    b_.Put(kVerify, "", 409, why);
    const uint64_t index = b_.index();
    lab_.Sleep(1s);
    lab_.Cut("a", "b");
    lab_.Sleep(1100ms);
    b_.Call("GET", kStatus, "", 200, why);
    lab_.cut.clear();
    lab_.Within("commands while the stream is held", b_.index() - index, 0, 0);
    lab_.Equal("while the stream is held", b_.Read(stream_), before);
    const std::string accept = "/v1/operator/replication/accept?stream=" + stream_;
    b_.leads = false;
    lab_.Sleep(1100ms);
    b_.before_commit = [&](Text) { b_.Apply(Replicate{b_.cursor()}); };
    b_.Put(accept, "", 409, "has changed meanwhile");
    b_.before_commit = nullptr;
    b_.Put(accept + "x", "", 409, "no such stream");
    b_.Put(accept);
    b_.Put(accept, "", 409, "not held");
    b_.Expect(kStatus, "{'Streams':[{'State':'syncing','LastError':'','ReplicatedIndex':0}]}");
    b_.leads = true, ++b_.term;
    lab_.Sleep(1100ms);
  }

  void Begin() {
    const bool occupied = lab_.OneIn(2);
    for (Site* site : {a_, &b_}) {
      // Neither built-in nor local rows are data that a first sync would destroy.
      site->Apply(acl::Store{.rows = {acl::Bootstrap(), acl::BuiltinPolicies().front()}});
      const uint64_t own = site == a_ ? 200 : 300;
      for (uint64_t n = own; n < own + 8; ++n) {
        site->Set(Object(Table::kAclTokens, n), "local", true);
        site->Set(Object(Table::kQueries, n), "local", true);
        if (stream_ != "dr") site->Lock(StrCat(lab_.Any({"l", "m", "n"}), n));
      }
    }
    // Row 402 follows the local ones, so a scan that ends early misses it.
    if (occupied) b_.Set(Row(lab_.OneIn(2) ? 402 : lab_.Below(kRows)), "own");
    WriteAll();
    local_ = b_.Read(stream_, true);
    snapshot_ = b_.Snapshot();
    const size_t locks = b_.locks();
    Rebase();
    Watch();
    SetUp("");
    if (stream_ == "acl") a_->config.primary = b_.config.primary = "a", a_->Restart(), b_.Restart();
    b_.SetBusy(true);
    lab_.Sleep(1s);
    b_.SetBusy(false);
    if (occupied) ExpectHeld("has data of its own");
    Settle();
    lab_.Within("locks outside the stream", b_.locks(), locks, locks);
  }

  void Follow() {
    const uint64_t writes = lab_.Between(5, 10);
    for (uint64_t i = 0; i < writes; ++i) {
      Write(lab_.Below(kRows), NewValue());
      // Local rows cause no traffic.
      a_->Set(Object(Table::kAclTokens, 200), NewValue(), true);
      lab_.AwaitRows(8 * Lab::kLatency, b_, stream_, truth_);
      lab_.Sleep(4 * Lab::kLatency);
    }
    lab_.Within("changes sent", traffic_.changes, writes, writes);
    lab_.Within("pulls", traffic_.pulls, writes, writes + 1);
    lab_.Within("ranges compared", traffic_.scans, 0, 0);
    if (stream_ != "dr") return;
    // A query that gets a session leaves the standby.
    Write(0, NewValue());
    Settle();
    Allow(Row(0), "");
    a_->Set(Row(0), "local", true);
    truth_.erase(Row(0));
  }

  void Outage() {
    WriteAll();
    Settle();
    lab_.Cut("a", "b");
    const uint64_t deletions = lab_.OneIn(2) ? limits_.deletions_kept : kRows / 2;
    for (uint64_t n = 0; n < kRows; ++n) Write(n, n < deletions ? "" : NewValue());
    ExpectState("failing", ",'LastError':'the link is down'");
    b_.Put(kVerify, "", 409, "the link is down");
    lab_.Sleep(1s);
    lab_.cut.clear();
  }

  void Repair() {
    WriteAll();
    Settle();
    traffic_ = {};
    Verify(true);
    lab_.Within("rows fetched from an equal source", traffic_.fetched, 0, 0);
    lab_.Within("commands of a verification", traffic_.batches, 1, 1);
    lab_.Within("ranges compared", traffic_.scans, 1, truth_.size() / limits_.page_rows + 2);
    for (const size_t kind : lab_.Shuffled(stream_ == "acl" ? 1 : 4)) {
      const uint64_t n = 3 * lab_.Between(3, 6) + 1, extra = 4 * limits_.page_rows;
      const std::string row = Row(n);
      if (kind == 1) Tamper(row, Row(n + 1));
      if (kind == 2) Tamper(row + "-renamed", row);
      for (uint64_t i = 0; kind == 3 && i < extra; ++i) Tamper(StrCat(row, i), row);
      if (kind % 2 == 0) Erase(row);
      Rebase();
      traffic_ = {};
      Verify(false);
      const uint64_t damaged = std::array<uint64_t, 4>{1, 1, 2, extra}[kind];
      lab_.Within("rows repaired", traffic_.repaired, damaged, damaged);
      lab_.Within("rows fetched", traffic_.fetched, 1, (3 + damaged) * limits_.page_rows);
    }
  }

  void RestoreSource() {
    const std::string snapshot = a_->Snapshot();
    for (int i = 0; i < 8; ++i) Write(lab_.Below(kRows), lab_.OneIn(3) ? "" : NewValue());
    Settle();
    a_->Restore(snapshot);
    written_ = 0;
    Rebase();
  }

  // The snapshot has a lock, whose session would delete a replicated key.
  void RestoreReplica() {
    Site& other = lab_.Add("backup");
    other.Restore(snapshot_);
    other.Lock("m/locked");
    b_.Restore(other.Snapshot());
    lab_.names.erase("backup");
    const size_t locks = b_.locks();
    local_ = b_.Read(stream_, true);
    Rebase();
    b_.Expect(kStatus, "{'Streams':[{'State':'syncing','ReplicatedIndex':0,'LagMillis':-1}]}");
    lab_.Await(500ms, "the first batch", [&] { return traffic_.batches > 0; });
    lab_.Within("locks", b_.locks() + (stream_ != "acl"), locks, locks);
    lab_.Sleep(1s);
  }

  // A slow comparison of rows that all differ meets an election, a restore and a verification.
  void Interrupt() {
    std::array<std::string, 2> snapshots;
    for (std::string& each : snapshots) WriteAll(), each = a_->Snapshot();
    WriteAll();
    Settle();
    written_ = 0;
    for (const std::string& snapshot : snapshots) {
      delay_ = 150ms;
      a_->Restore(snapshot);
      Rebase();
      // The page that is under way may still bring the values of the other snapshot.
      allowed_.clear();
      traffic_ = {};
      lab_.Await(5s, "three ranges", [&] { return traffic_.batches > 3; });
    }
    ++b_.term;
    lab_.Sleep(120ms);
    lab_.Require(!scanned_after_.empty(), "a new leader to resume the comparison");
    lab_.Require(b_.Number(kStatus, "/Streams/0/ReplicatedIndex") == 0, "no index before a sync");
    const std::string first = Row(1);
    if (b_.Read(stream_)[first] == truth_[first] && lab_.OneIn(2)) {
      Erase(first);
      Verify(false);
    }
    delay_ = {};
  }

  // A scan that ends early, or a row that cannot be read, must not pass for a deletion.
  void Overload() {
    WriteAll();
    Settle();
    const std::string row = Row(10);
    const auto table = static_cast<Table>(row[0]);
    for (const size_t kind : lab_.Shuffled(table == Table::kKv ? 4 : 2)) {
      Site& site = kind == 0 ? b_ : *a_;
      if (kind == 2) Write(10, NewValue());
      const std::string good = site.tables[table].at(row.substr(1));
      site.SetBusy(kind < 2);
      if (kind >= 2) site.tables.Edit(table)[row.substr(1)] = "\xff";
      b_.Reconfigure([](Settings& settings) { ++settings.verifications; });
      lab_.Sleep(1s);
      site.SetBusy(false);
      site.tables.Edit(table)[row.substr(1)] = good;
      Settle();
    }
  }

  void Idle() {
    const uint64_t commands = a_->index() + b_.index(), lines = a_->log.size() + b_.log.size();
    lab_.Sleep(11s);
    lab_.Within("pulls in 11 idle seconds", traffic_.pulls, 1, 2);
    lab_.Within("idle commands", a_->index() + b_.index() - commands, 0, 0);
    lab_.Within("idle log lines", a_->log.size() + b_.log.size() - lines, 0, 0);
    lab_.Within("LagMillis", b_.Number(kStatus, "/Streams/0/LagMillis"), 0, 1100);
  }

  void Rebuild() {
    lab_.Cut("a", "b");
    a_->Set(Row(1), NewValue());  // ends the long poll
    lab_.Sleep(4 * Lab::kLatency);
    const std::string snapshot = a_->Snapshot();
    a_ = &lab_.Add("a", a_->config);
    a_->Restore(snapshot);
    truth_ = a_->Read(stream_);
    for (int i = 0; i < 8; ++i) Write(lab_.Below(kRows), lab_.OneIn(2) ? "" : NewValue());
    written_ = 0;
    Rebase();
    lab_.cut.clear();
    if (stream_ != "acl") {
      lab_.Sleep(1100ms);
      ExpectState("failing");
      b_.Call("GET", kStatus, "", 200, "is not set up to replicate");
    }
    SetUp("?local");
    lab_.Sleep(2s);
    ExpectHeld("is a different cluster now");
  }

  void Depose() {
    b_.leads = false;
    lab_.Sleep(200ms);
    Write(lab_.Below(kRows), NewValue());
    lab_.Sleep(1s);
    lab_.Within("batches of a follower", traffic_.batches, 0, 0);
    b_.leads = true;
    ++b_.term;
  }

  void End() {
    // Periodic verification.
    b_.config.limits.verify_interval = 8s;
    if (lab_.OneIn(2))
      a_->config.limits = b_.config.limits = {.verify_interval = 8s}, a_->Restart();
    lab_.Sleep(50ms);
    b_.after_commit = nullptr;
    b_.Restart();
    Write(1, NewValue());
    Settle();
    Erase(Row(1));
    Rebase();
    lab_.AwaitRows(11s, b_, stream_, truth_);
    lab_.Sleep(1s);
    traffic_ = {};
    lab_.Sleep(3s);
    lab_.Within("ranges compared between verifications", traffic_.scans, 0, 0);
    if (stream_ == "acl") {
      // Another primary_datacenter is no promotion, so its rows need consent.
      Site& c = lab_.Add("c", {true, "c"});
      c.Restore(a_->Snapshot());
      c.Set(Row(1), truth_[Row(1)] = NewValue());
      b_.config.primary = "c", b_.Restart();
      b_.Expect(kStatus, "{'Streams':[{'Source':'c','State':'held'}]}", 3s);
      b_.Put("/v1/operator/replication/accept?stream=acl");
      lab_.AwaitRows(2s, b_, stream_, truth_);
    }
    // Removal keeps the rows and nothing else.
    if (stream_ == "dr") a_->Call("DELETE", kDr);
    if (stream_ == "kv:m/") b_.Call("DELETE", StrCat(kRules, "?prefix=m/"));
    if (stream_ == "acl") a_->config.primary = b_.config.primary = "", b_.Restart(), a_->Restart();
    lab_.Sleep(1s);
    lab_.Equal("after the removal", b_.Read(stream_), truth_);
    lab_.Equal("a write in the former replica", b_.Set(Row(1), "own"), "ok");
    lab_.Within("cursors", b_.tables[Table::kCursors].size(), 0, 0);
    if (stream_ != "acl") lab_.Within("journal rows", a_->tables[Table::kJournal].size(), 0, 0);
  }
};

}  // namespace

void TryReplicas(sim::TrialRun& run) {
  const auto of = [](const char* stream) {
    return [stream](Lab& lab) { Replication(lab, stream).Run(); };
  };
  Lab::Run(run, "replica", {of("kv:m/"), of("dr"), of("acl")});
}

}  // namespace konsul::federation::trial
