// Three real datacenters: a DR pair of `a` and `b`, and `c` as its witness or a bystander. Episodes
// take them through the procedures of docs/operations/disaster-recovery.md with drawn settings,
// writes and faults.
//
// Oracles: a planned promotion loses nothing, and a forced one lists what it lost; with a witness,
// the old primary acknowledges no write after the new one has; promotions take the documented time;
// a refused one changes nothing.
#include "absl/strings/str_join.h"
#include "sim/trials/federation/lab.h"

namespace konsul::federation::trial {
namespace {

constexpr char kPromote[] = "/v1/operator/dr/promote", kForce[] = "/v1/operator/dr/promote?force",
               kDemote[] = "/v1/operator/dr/demote";

enum class Failover { kManual, kWitnessed, kAutomatic };

class Pair {
 public:
  // `acl_primary` is empty without ACLs. `blocked`: see blocked_.
  Pair(Lab& lab, Failover failover, const std::string& acl_primary, Text blocked = "")
      : lab_(lab),
        witnessed_(failover != Failover::kManual),
        automatic_(failover == Failover::kAutomatic),
        acls_(acl_primary == "a"),
        a_(lab.Add("a", {!acl_primary.empty(), acl_primary, {.page_rows = 4}})),
        b_(lab.Add("b", a_.config)),
        c_(lab.Add("c", a_.config)),
        blocked_(blocked) {
    lab.Note(
        Substitute("witness $0, automatic $1, ACLs in $2", witnessed_, automatic_, acl_primary));
    lab.on_response = [this](Message& message) {
      const std::optional<Pull> pull = message.pull();
      if (!pull || message.from != "b") return;
      message.delay = milliseconds(pull->stream == "acl" ? 150 : lab_.Below(30));
      if (blocked_ == "refused") message.response = http::Response::Text(409, "a refusal");
      if (blocked_ == "all" || blocked_ == pull->stream) message.Fail("blocked");
    };
    lab.Sleep(1100ms);
    a_.Put(kDr, Substitute("{'Standby':'b','Witness':'$0','Automatic':$1,'FailoverAfter':'5s'}",
                           witnessed_ ? "c" : "", automatic_));
    Write(a_, 3);
    lab.Sleep(1500ms);
  }

  void Switch() {
    c_.Expect(kDr, Substitute("{'Datacenter':'c','Role':'$0','Writable':true}",
                              witnessed_ ? "witness" : "none"));
    c_.Put(lab_.Any({kPromote, kDemote}), "", 409, "not part of a DR pair");
    lab_.Require(c_.Metric("dr_writable") < 0, "no DR metric outside the pair");
    Site *from = &a_, *to = &b_;
    for (const size_t how : lab_.Shuffled(3)) {
      const uint64_t epoch = to->settings().dr.epoch;
      from->Put(lab_.Any({kPromote, kForce}), "", 200, "'Role':'primary'");
      to->Put(kDemote, "", 200, "'Role':'standby'");
      from->Lock("lock");
      Write(*from, lab_.Between(10, 20));
      if (lab_.OneIn(2)) lab_.Sleep(1s);
      const Instant begun = lab_.now();
      if (how == 0) from->Put(kDemote, "", 200, "'Role':'standby'");
      if (how > 0)
        to->Put(how == 1 ? kPromote : kForce, "", 200, "'Role':'primary','Writable':true");
      lab_.Within("milliseconds of a switchover", lab_.MillisSince(begun), 0, 3000);
      to->Expect(kStatus, Substitute("{'DR':{'Epoch':$0,'Forced':false,'Previous':'$1'}}",
                                     epoch + 1, from->name));
      ExpectAcls(*to, acls_ ? to->name : a_.config.primary);
      lab_.Equal("after a switchover, row", to->Read("dr"), from->Read("dr"));
      if (acls_) lab_.Equal("after a switchover, row", to->Read("acl"), from->Read("acl"));
      ExpectSettled(*to, *from, "");
      std::swap(from, to);
    }
  }

  void Refuse() {
    for (const size_t kind : lab_.Shuffled(6)) {
      const std::string row = Object(kind == 0 ? Table::kQueries : Table::kAclTokens, 999);
      const bool collides = kind == 0 || (kind == 1 && acls_);
      if (collides) b_.Set(row, "local", true), a_.Set(row, "global");
      if (kind == 2) lab_.Cut("a", "b"), lab_.Cut("b", "c");
      if (kind == 3) blocked_ = "refused", Write(a_, 1);
      if (kind == 4) blocked_ = "dr", b_.Restore(b_.Snapshot());
      const Role role = a_.settings().dr;
      if (kind == 5) a_.Reconfigure([](Settings& next) { next.dr.pair = "another"; });
      if (kind == 1 && !collides) continue;
      lab_.Sleep(400ms);
      const char* why = std::array{"it would lose", "(stream acl)",    "cannot be fenced",
                                   "a refusal",     "is not finished", "did not agree"}[kind];
      b_.Put(kPromote, "", 409, why);
      a_.Put(kDemote, "", 409, kind == 2 ? "the standby b: the link is down" : why);
      if (kind == 2 && witnessed_) b_.Put(kForce, "", 409, "the witness c has to agree");
      if (collides) b_.Put(StrCat(kStatus, "/verify"), "", 200, "'Equal':false,'Repairs':0");
      if (collides) b_.Set(row, "");
      a_.Reconfigure([&](Settings& next) { next.dr.pair = role.pair; });
      lab_.cut.clear();
      blocked_ = "";
      lab_.Sleep(1100ms);
      b_.Put(StrCat(kStatus, "/verify"));
      for (Site* site : {&a_, &b_}) site->Expect(kDr, "{'State':{'Epoch':1,'Pending':false}}");
    }
  }

  // The primary is cut off, with writes that the standby lacks.
  void Lose() {
    const uint64_t replicated = b_.Number(kDr, "/Replication/ReplicatedIndex");
    const bool has_acls = acls_ && blocked_.empty();
    if (automatic_ && lab_.OneIn(2)) {
      lab_.Cut("a", "b");
      lab_.Sleep(11s);
      b_.Expect(kDr, "{'Role':'standby'}");
      lab_.Within("reports", b_.CountLog("the witness still reaches datacenter a"), 1, 1);
      lab_.Require(a_.replication().CheckRestore().ok(), "a lease from the witness");
    }
    const uint64_t wait = lab_.cut.empty() ? 5000 : 2500;
    Isolate("a");
    Instant begun = lab_.now();
    const std::string lost = Write(a_, 3, has_acls);
    if (automatic_) {
      b_.Expect(kDr, "{'Role':'promoting','Writable':false}", 6s);
      lab_.Within("milliseconds until a failover", lab_.MillisSince(begun), wait - 1100,
                  wait + 700);
      begun = lab_.now();
      b_.Expect(kDr, "{'Role':'primary'}", 13s);
    } else {
      if (lab_.OneIn(2)) lab_.Sleep(6s), b_.Expect(kDr, "{'Role':'standby'}");
      begun = lab_.now();
      b_.Put(kForce, "", 200, "'Role':'primary','Writable':true");
    }
    lab_.Within("milliseconds of a forced promotion", lab_.MillisSince(begun),
                witnessed_ ? 11'500 : 0, witnessed_ ? 13'500 : 500);
    b_.Expect(kDr,
              Substitute("{'State':{'Epoch':2,'Forced':true,'ReplicatedIndex':$0}}", replicated));
    ExpectAcls(b_, has_acls ? "b" : a_.config.primary);
    if (witnessed_) lab_.Contains("a write in the old primary", a_.Set(Key("k"), "v"), "no lease");
    if (acls_ && !has_acls) b_.Put(StrCat(kStatus, "/promote?force"), "", 409, "never was");
    acls_ = has_acls;
    ExpectSettled(b_, a_, lost);
  }

  // A planned promotion cannot drain the primary. It ends in one of five ways.
  void Stall(size_t end) {
    blocked_ = "all";
    const std::string lost = Write(a_, 2, acls_);
    b_.Put(kPromote, "", 409, "the handover is not finished");
    for (Site* site : {&a_, &b_}) {
      site->Expect(
          kDr, Substitute("{'Role':'$0','Writable':false}", site == &a_ ? "demoted" : "promoting"));
      const uint64_t index = site->index();
      lab_.Contains("a write during a handover", site->Set(Key("k"), "v"), "is moving");
      if (witnessed_) lab_.Within("commands proposed without a lease", site->index() - index, 0, 0);
      lab_.Require(!site->replication().CheckRestore().ok(), "no restore during a handover");
    }
    lab_.Require(c_.replication().CheckRestore().ok(), "restores outside the pair");
    a_.Put(kPromote, "", 409, "the role is moving to b");
    const bool returns = end >= 3;
    Site &winner = returns ? a_ : b_, &loser = returns ? b_ : a_;
    const Content before = a_.Read("dr");
    const Instant begun = lab_.now();
    if (end == 0) blocked_ = "", b_.Put(kPromote);
    if (end > 0) Isolate(loser.name);
    if (end > 0 && !automatic_) winner.Put(kForce);
    winner.Expect(
        kDr,
        Substitute("{'Role':'primary','State':{'Epoch':$0,'Forced':$1}}", 2 + returns, end > 0),
        automatic_ ? 19s : 0s);
    const uint64_t wait = end == 0 ? 0 : (returns ? 0 : 4000) + (witnessed_ ? 12'000 : 0);
    lab_.Within("milliseconds of the promotion", lab_.MillisSince(begun), wait,
                wait + (automatic_ ? 7000 : 2500));
    if (end == 0 || returns) lab_.Equal("after a handover, row", winner.Read("dr"), before);
    if (acls_) ExpectAcls(winner, winner.name);
    ExpectSettled(winner, loser, end == 0 || returns ? "" : lost);
  }

  // The primary fails after it has handed over the DR role, but not the ACL role.
  void StallAcls() {
    blocked_ = "acl";
    b_.Put(kPromote, "", 409, "the handover is not finished");
    b_.Expect(kStatus, "{'DR':{'Pending':false},'Primary':{'Primary':'b','Pending':true}}");
    Isolate("a");
    lab_.Sleep(6s);
    b_.Expect(kStatus, Substitute("{'Primary':{'Pending':$0}}", !automatic_));
    b_.Put(kPromote, "", 200);
    b_.Expect(kStatus, Substitute("{'Primary':{'Pending':$0}}", !automatic_));
    b_.Put(kForce);
    b_.Expect(kStatus, "{'DR':{'Forced':false},'Primary':{'Pending':false,'Forced':true}}");
    ExpectSettled(b_, a_, "");
  }

  void NeverSynced() {
    Isolate("a");
    lab_.Sleep(7s);
    b_.Put(kForce, "", 409, "never was");
    b_.Expect(kDr, "{'Role':'standby'}");
    lab_.Within("reports", b_.CountLog("the standby is not in sync"), automatic_, automatic_);
  }

  // Both secondaries force the ACL role during a partition.
  void Split() {
    Isolate("a"), Isolate("b");
    for (Site* site : {&b_, &c_}) {
      site->Put(StrCat(kStatus, "/promote?force"), "", 200, "'Epoch':2,'Pending':false");
      site->Set(Object(Table::kAclTokens, 500), site->name);
    }
    lab_.cut.erase({"b", "c"}), lab_.cut.erase({"c", "b"});
    lab_.Sleep(1100ms);
    b_.Call("GET", kStatus, "", 200, "two ACL primaries at epoch 2");
    b_.Put(StrCat(kStatus, "/promote"), "", 200, "'Epoch':2");
    b_.after_commit = [&](Text) {
      lab_.Require(b_.settings().acl.IsLedBy("b"), "the primary that is kept to stay writable");
    };
    b_.Put(StrCat(kStatus, "/promote?force"), "", 200, "'Epoch':3");
    c_.Expect(kStatus, "{'SplitBrain':[],'Streams':[{'State':'held'}],'Conflicts':1}", 3s);
    c_.Put(StrCat(kStatus, "/accept?stream=acl"));
    lab_.AwaitRows(2s, c_, "acl", b_.Read("acl"));
  }

  // Both members were set up as the primary.
  void SplitPair() {
    b_.Reconfigure([](Settings& next) { next.dr.primary = "b", next.dr.standby = "a"; });
    Write(b_, 1);
    lab_.Sleep(1200ms);
    a_.Put(kForce, "", 200, "'Epoch':2");
    b_.Expect(kDr, "{'Role':'standby','Replication':{'State':'held'},'LostWrites':1}", 3s);
  }

 private:
  void Isolate(const std::string& name) {
    for (const std::string& other : lab_.names) lab_.Cut(name, other);
  }

  // Returns the writes as they would be listed as lost.
  std::string Write(Site& site, uint64_t count, bool lists_token = false) {
    std::vector<std::string> listed;
    if (acls_) site.Set(Object(Table::kAclTokens, ++writes_), "v");
    if (lists_token) listed.push_back(Substitute("{'Type':'token','Key':'$0'}", Uuid(writes_)));
    for (uint64_t i = 0; i < count; ++i) {
      const std::string key = StrCat("k", ++writes_);
      lab_.Equal("a write in the primary", site.Set(Key(key), "v"), "ok");
      listed.push_back(
          Substitute("{'Kind':'lost','Key':'$0','Value':'dg==','Flags':1,"
                     "'Datacenter':'a','Winner':'b','Index':$1}",
                     key, site.index()));
    }
    return absl::StrJoin(listed, ",");
  }

  static void ExpectAcls(Site& site, const std::string& primary) {
    site.Expect(kStatus, primary.empty()
                             ? "{'Primary':null}"
                             : Substitute("{'Primary':{'Primary':'$0','Pending':false}}", primary));
  }

  // After healing, the standby follows without an operator.
  void ExpectSettled(Site& primary, Site& standby, Text lost) {
    lab_.cut.clear();
    blocked_ = "";
    standby.Expect(kDr, "{'Role':'standby','Writable':false,'SplitBrain':[]}", 2s);
    lab_.Within("locks in the standby", standby.locks(), 0, 0);
    Write(primary, 1);
    standby.Expect(kDr, "{'Replication':{'Stream':'dr','State':'replicating'}}", 4s);
    lab_.AwaitRows(2s, standby, "dr", primary.Read("dr"));
    if (acls_) lab_.AwaitRows(2s, standby, "acl", primary.Read("acl"));
    if (acls_) lab_.AwaitRows(12s, c_, "acl", primary.Read("acl"));
    standby.Expect(kConflicts, StrCat("[", lost, "]"));
    primary.Expect(kConflicts, "[]");
    lab_.Require(standby.Metric("dr_writable") == 0, "the metric of a standby to be 0");
    lab_.Require(standby.replication().CheckRestore().ok(), "restores in a standby");
    lab_.Sleep(1500ms);
  }

  Lab& lab_;
  const bool witnessed_, automatic_;
  bool acls_;  // the ACL role moves with the DR role
  Site &a_, &b_, &c_;
  std::string blocked_;  // the stream whose pages do not reach `b`; "all" or "refused": any
  uint64_t writes_ = 0;
};

// An old primary lists the writes that its successor has not confirmed, and lets only a direct
// successor replace its rows.
void HandOver(Lab& lab) {
  Site& site = lab.Add("a", {.replicates = false});
  for (uint64_t epoch = 1; epoch < 40; epoch += 2) {
    site.Reconfigure([&](Settings& next) { next.dr = {epoch, "a", "b"}; });
    const std::string history = StrCat(site.index(), "/");
    for (int i = 0; i < 4; ++i) site.Set(Key(StrCat(i)), StrCat(epoch));
    const uint64_t behind = lab.Below(4);
    const Role role{.epoch = epoch + 1,
                    .primary = "b",
                    .standby = "a",
                    .forced = !lab.OneIn(4),
                    .previous = lab.Any({"a", "a", ""}),
                    .replicated = site.index() - behind,
                    .history = lab.Any({history, history, "other"})};
    // A change of other settings must not restart the journal.
    site.Reconfigure([](Settings& next) { next.dr.automatic = true; });
    site.Lock("0");
    site.Reconfigure([&](Settings& next) { next.dr = role; });
    const bool direct = role.previous == "a";
    const uint64_t lost = direct && !role.forced              ? 0
                          : direct && role.history == history ? behind + 1
                                                              : 4;
    lab.Within("lost writes", site.tables[Table::kConflicts].size(), lost, lost);
    lab.Require(site.cursor().accepted == direct, "consent only for a direct successor");
    lab.Within("locks of a standby", site.locks(), 0, 0);
    site.Call("DELETE", kConflicts);
  }
}

// A pending primary takes over only when the scripted old primary confirms that it is drained, or
// the witness that it has fenced it.
void Succeed(Lab& lab) {
  Site& site = lab.Add("b");
  lab.names = {"a", "b", "c"};
  enum { kConfirms, kOlder, kOtherPrimary, kOtherSetup, kActive, kBehind, kUnscanned, kKinds };
  for (const size_t draw : lab.Shuffled(kKinds + kActive)) {
    const size_t kind = draw % kKinds;
    Role role = Role{2, "a", "b", "c", "p"}.HandedTo("b");
    role.forced = draw >= kKinds;
    lab.Note(StrCat("forced ", role.forced, ", peers of kind ", kind));
    Role theirs = role;
    if (kind == kOlder) --theirs.epoch;
    if (kind == kOtherPrimary) std::swap(theirs.primary, theirs.standby);
    if (kind == kOtherSetup) theirs.pair = "q";
    if (kind == kActive) theirs.pending = false;
    lab.on_request = [&, theirs](Message& message) {
      if (role.forced && message.to == "c") message.Respond(Contact{.dr = theirs});
      if (role.forced || !message.pull() || kind == kOtherSetup) return;
      message.delay = 100ms;
      message.Respond(Page{.cluster = "cluster",
                           .history = "history",
                           .at_head = kind != kBehind,
                           .role = theirs,
                           .scanned = kind != kUnscanned});
    };
    site.Reconfigure([](Settings& next) { next.dr = {}; });
    site.Reconfigure([&](Settings& next) { next.dr = role, next.acl = {2, "b"}; });
    site.Restart();
    lab.Equal("a write outside the pair's data", site.Set(Object(Table::kAclTokens, 1), "v"), "ok");
    lab.Sleep(role.forced ? 12'600ms : 600ms);
    site.Expect(kDr, Substitute("{'Role':'$0'}", kind == kConfirms ? "primary" : "promoting"));
  }
}

}  // namespace

void TryFailovers(sim::TrialRun& run) {
  using enum Failover;
  std::vector<std::function<void(Lab&)>> episodes = {
      HandOver,
      Succeed,
      [](Lab& lab) { Pair(lab, kManual, "").SplitPair(); },
      [](Lab& lab) { Pair(lab, kManual, "a").Split(); },
      [](Lab& lab) { Pair(lab, lab.OneIn(2) ? kManual : kWitnessed, "a").Refuse(); },
      [](Lab& lab) { Pair(lab, lab.OneIn(2) ? kManual : kAutomatic, "a").StallAcls(); },
      [](Lab& lab) { Pair(lab, lab.OneIn(4) ? kManual : kAutomatic, "", "dr").NeverSynced(); },
      [](Lab& lab) { Pair(lab, kManual, "a", "acl").Lose(); }};
  for (const Failover each : {kManual, kWitnessed, kAutomatic}) {
    const auto any = [](Lab& lab) { return lab.Any({"a", "a", "c", ""}); };
    episodes.emplace_back([=](Lab& lab) { Pair(lab, each, any(lab)).Switch(); });
    episodes.emplace_back([=](Lab& lab) { Pair(lab, each, any(lab)).Lose(); });
    episodes.emplace_back([=](Lab& lab) { Pair(lab, each, any(lab)).Stall(lab.Below(5)); });
  }
  Lab::Run(run, "failover", episodes);
}

}  // namespace konsul::federation::trial
