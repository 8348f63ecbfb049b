// Datacenter `a` as the source of a stream, `b` as its replica, and what the replica may hold at
// any time. Every batch that the replica commits is checked, and the stream's traffic is counted.
#ifndef KONSUL_SIM_TRIALS_FEDERATION_REPLICA_MODEL_H_
#define KONSUL_SIM_TRIALS_FEDERATION_REPLICA_MODEL_H_

#include "absl/strings/match.h"
#include "core/federation/commands.h"
#include "sim/trials/federation/lab.h"

namespace konsul::federation::trial {

class ReplicaModel {
 public:
  ReplicaModel(Lab& lab, std::string stream)
      : lab_(lab),
        stream_(std::move(stream)),
        limits_{lab.Between(2, 4), lab.Between(300, 600), lab.Between(2, 4), 1h},
        a_(&lab.Add("a", {.acls = stream_ == "acl", .limits = limits_})),
        b_(lab.Add("b", a_->config)) {}

 protected:
  static constexpr uint64_t kRows = 24;
  static constexpr char kVerify[] = "/v1/operator/replication/verify";

  struct Traffic {
    uint64_t pulls = 0, scans = 0, changes = 0, fetched = 0, batches = 0, repaired = 0;
  };

  std::string Row(uint64_t n) const {
    if (stream_ == "acl") return Object(n % 2 == 0 ? Table::kAclTokens : Table::kAclPolicies, n);
    if (stream_ == "dr" && n % 3 == 0)
      return Object(n % 2 == 0 ? Table::kQueries : Table::kAclMethods, n);
    std::string key = StrCat("m/", 100 + n);
    if (n == 5 || n == 7) key.resize(n == 5 ? 255 : Tables::kMaxKeySize, 'k');
    return Key(key);
  }
  std::string NewValue() { return StrCat("v", ++values_); }

  void Allow(const std::string& row, const std::string& value) {
    allowed_.try_emplace(row, std::set<std::string>{""}).first->second.insert(value);
  }
  // From now on the replica may hold its present values and the source's.
  void Rebase() {
    Content own = b_.Read(stream_), theirs = truth_ = a_->Read(stream_);
    allowed_.clear();
    for (const Content* rows : {&own, &theirs}) {
      for (const auto& [row, unused] : *rows) allowed_[row];
    }
    for (auto& [row, values] : allowed_) values = {own[row], theirs[row]};
  }
  void Write(uint64_t n, const std::string& value) {
    if (value.empty() && !truth_.contains(Row(n))) return;
    Allow(Row(n), value);
    lab_.Equal("a write in the source", a_->Set(Row(n), value), "ok");
    truth_[Row(n)] = value;
    if (value.empty()) truth_.erase(Row(n));
    written_ = a_->index();
  }
  void WriteAll() {
    for (const size_t n : lab_.Shuffled(kRows)) Write(n, NewValue());
  }
  // Changes the replica behind its state machine, as a bug or a damaged disk would.
  void Tamper(const std::string& row, const std::string& like) {
    const auto table = static_cast<Table>(row[0]);
    b_.tables.Edit(table)[row.substr(1)] = b_.tables[table].at(like.substr(1));
  }

  void Erase(const std::string& row) {
    b_.tables.Edit(static_cast<Table>(row[0])).erase(row.substr(1));
  }

  void Watch() {
    lab_.on_response = [this](Message& message) {
      if (!message.pull()) return;
      ++traffic_.pulls;
      message.delay = delay_;
      const Page page = message.page().value_or(Page());
      traffic_.scans += page.scanned;
      traffic_.changes += page.changes.size();
      traffic_.fetched += page.rows.size();
      if (page.scanned) scanned_after_ = message.pull()->after;
    };
    b_.after_commit = [this](Text command) {
      Replicate batch;
      if (!state::DecodeCommand(command, batch)) return;
      ++traffic_.batches;
      if (batch.repairs) traffic_.repaired += batch.changes.size();
      lab_.Within("rows in one command", batch.changes.size(), 0, 3 * limits_.page_rows);
      Content own = b_.Read(stream_);
      for (const auto& [row, values] : allowed_) {
        if (!values.contains(own[row])) lab_.Equal("replica of " + row, own[row], *values.rbegin());
      }
    };
  }

  void ExpectState(Text state, Text more = "", Duration limit = 3s) {
    b_.Expect(kStatus,
              Substitute("{'Streams':[{'Stream':'$0','Source':'a','State':'$1'$2}]}", stream_,
                         state, more),
              limit);
    if (stream_ != "acl") return;
    const std::string body = b_.Call("GET", "/v1/acl/replication").body;
    const bool failing = state != "replicating";
    lab_.Require(absl::StrContains(body, "LastErrorMessage") == failing &&
                     absl::StrContains(body, R"("LastError":"0001)") != failing,
                 StrCat("the error of a stream that is ", state, " in ", body));
    b_.Expect("/v1/acl/replication",
              Substitute("{'Enabled':true,'Running':$0,'SourceDatacenter':'a',"
                         "'ReplicationType':'tokens','ReplicatedTokenIndex':$1}",
                         state != "held", b_.Number(kStatus, "/Streams/0/ReplicatedIndex")));
    if (!failing) lab_.Contains("ACL replication", body, R"("LastSuccess":"202)");
  }
  void Settle() {
    lab_.AwaitRows(5s, b_, stream_, truth_);
    lab_.Sleep(700ms);
    ExpectState("replicating", StrCat(",'LastError':'','Skipped':[],'Repairs':", repairs_));
    lab_.Within("ReplicatedIndex", b_.Number(kStatus, "/Streams/0/ReplicatedIndex"),
                std::max<uint64_t>(written_, 1), a_->index());
    lab_.Require(b_.replication().LagOf("", true).has_value() == (stream_ != "acl"),
                 "a lag exactly for replicated keys");
    lab_.Equal("outside the stream", b_.Read(stream_, true), local_);
    Rebase();
  }
  void Verify(bool equal) {
    b_.Put(kVerify + lab_.Any({"", "?source=A", "?stream=" + stream_}), "", 200,
           Substitute("[{'Stream':'$0','Source':'a','Equal':$1,'Repairs':$2", stream_, equal,
                      equal ? "0}]" : ""));
    b_.Call("GET", kStatus, "", 200, "'Verified':'202");
    lab_.Equal("after a verification", b_.Read(stream_), truth_);
    const uint64_t repairs = b_.Number(kStatus, "/Streams/0/Repairs");
    lab_.Require((repairs == repairs_) == equal, "Repairs to rise exactly with a difference");
    lab_.Require(b_.Metric("replication_repairs_total") == static_cast<double>(repairs),
                 "the status and the metric to count the same repairs");
    repairs_ = repairs;
  }

  Lab& lab_;
  const std::string stream_;
  const Options limits_;
  Site* a_;
  Site& b_;
  Content truth_, local_;
  std::map<std::string, std::set<std::string>> allowed_;  // in the replica; empty text: missing
  std::string snapshot_, scanned_after_;
  Traffic traffic_;
  Duration delay_{};
  uint64_t values_ = 0, written_ = 0, repairs_ = 0;
};

}  // namespace konsul::federation::trial

#endif  // KONSUL_SIM_TRIALS_FEDERATION_REPLICA_MODEL_H_
