// Shared prefixes against last-writer-wins registers with vector clocks, and the limits and
// permissions of the conflict list.
#include "absl/strings/str_join.h"
#include "core/federation/journal.h"
#include "core/state/meta.h"
#include "core/txn/txn.h"
#include "sim/trials/federation/fence_model.h"

namespace konsul::federation::trial {
namespace {

using kv::Verb;

class Sharing {
 public:
  explicit Sharing(Lab& lab) : lab_(lab) {
    for (const char* name : {"a", "b", "c"}) {
      Site& site = lab.Add(name, {.limits = {.page_rows = lab.Between(2, 4)}});
      sites_.push_back({site});
      if (lab.OneIn(2)) site.Restore(site.Snapshot()), sites_.back().restored = true;
      for (int i = 0; i < 4; ++i) {
        const std::string key = AnyKey(), value = StrCat(name, i);
        site.Set(Key(key), value);
        sites_.back().keys[key] = {value, 0, name};
      }
    }
    sites_[0].site.Put(kRules, "{'Prefix':'s/','Mode':'shared','Datacenters':['a','b','c']}");
    lab.on_response = [this](Message& message) { Observe(message); };
  }

  // All links are down, except one at a time.
  void Merge() {
    for (int step = 0; step < 40; ++step) {
      lab_.Cut("a", "b"), lab_.Cut("a", "c"), lab_.Cut("b", "c");
      for (uint64_t i = lab_.Below(4); i > 0; --i) {
        Write(sites_[lab_.Below(3)], AnyKey(), lab_.Any({"", "same", StrCat("v", step, "-", i)}),
              24h + Duration(lab_.Below(4) + step / 4));
      }
      const std::vector<size_t> order = lab_.Shuffled(3);
      Pull(sites_[order[0]], sites_[order[1]]);
    }
    for (const size_t from : {1, 2, 0, 0}) {
      for (Copy& to : sites_) Absorb(to, sites_[from]);
    }
    Converge();
  }

  void Echo() {
    lab_.Cut("a", "c"), lab_.Cut("b", "c");
    changes_ = 0;
    WriteEverywhere(sites_[lab_.Below(2)], AnyKey(), "once", 25h);
    lab_.Sleep(200ms);
    lab_.Within("transfers of one write between two datacenters", changes_, 1, 1);
    Converge();
    fetched_ = 0;
    sites_[0].site.Put(StrCat(kStatus, "/verify?source=c"), "", 200,
                       "[{'Stream':'kv:s/','Source':'c','Equal':true,'Repairs':0}]");
    lab_.Within("rows fetched from an equal source", fetched_, 0, 0);
  }

  // A comparison fails on both sides while a journal cannot be read.
  void Damage() {
    Site& site = sites_[0].site;
    const Tables::Map journal = site.tables[Table::kJournal];
    for (auto& [key, value] : site.tables.Edit(Table::kJournal)) {
      if (key[0] == 'r') value = "\xff";
    }
    for (Copy& each : sites_) each.site.Reconfigure([](Settings& next) { ++next.verifications; });
    lab_.Sleep(1s);
    for (Copy& each : sites_)
      lab_.Require(each.site.CountLog("damaged") > 0, "a report of the damage");
    site.tables.Edit(Table::kJournal) = journal;
    Converge();
  }

  // A verification repairs a version even if the values are equal.
  void Repair() {
    Site& site = sites_[0].site;
    WriteEverywhere(sites_[1], "s/0", "versioned", 25h);
    lab_.Sleep(200ms);
    const auto mark = [&] { return *MarkOf(*site.tables.Read(), Key("s/0"), ""); };
    for (const bool by_time : {true, false}) {
      const Mark good = mark();
      Mark bad = good;
      bad.version.stamp = {good.version.stamp.time - by_time, by_time ? "b" : "a"};
      site.tables.Edit(Table::kJournal)["r" + Key("s/0")] = record::Encode(bad);
      site.Put(StrCat(kStatus, "/verify"));
      lab_.Require(mark().version == good.version, "a repaired version");
    }
  }

  void Restore() {
    Site& restored = sites_[lab_.Below(3)].site;
    const std::string snapshot = restored.Snapshot();
    for (int i = 0; i < 6; ++i) {
      WriteEverywhere(sites_[lab_.Below(3)], AnyKey(), lab_.Any({"", "newer"}), 26h);
      lab_.Sleep(50ms);
    }
    for (Copy& each : sites_) each.site.Call("DELETE", kConflicts);
    restored.Restore(snapshot);
    Converge();
    for (Copy& each : sites_) each.site.Expect(kConflicts, "[]");
  }

  // Deletions are kept until every datacenter has them, and later writes still win over them.
  void Trim() {
    Site& a = sites_[0].site;
    const uint64_t kept = a.config.limits.deletions_kept = lab_.Between(1, 3);
    a.Restart();
    for (Copy& each : sites_) each.site.Set(Key("t/same"), "older than the rule");
    fetched_ = 0;
    a.Put(kRules, "{'Prefix':'t/','Mode':'shared','Datacenters':['a','b']}");
    lab_.Sleep(500ms);
    lab_.Within("rows fetched from an equal source", fetched_, 0, 0);
    const auto each_key = [&](const std::string& value) {
      for (int i = 0; i < 5; ++i) {
        WriteEverywhere(sites_[0], StrCat("s/old", i), value, 100h);
        a.Set(Key(StrCat("t/", i)), value);
      }
    };
    each_key("old");
    Converge();
    lab_.Cut("a", "c"), lab_.Cut("b", "c");
    each_key("");
    lab_.Sleep(3s);
    lab_.Within("deletions kept for a cut datacenter", a.deletions("kv:s/"), 5, 5 + kept);
    lab_.Within("deletions kept of another rule", a.deletions("kv:t/"), kept, kept);
    Converge();
    lab_.Await(3s, "trimmed deletions", [&] { return a.deletions("kv:s/") == kept; });
    WriteEverywhere(sites_[0], "s/old0", "new", 24h);
    Converge();
  }

 private:
  struct Register {
    std::string value;  // empty: deleted
    int64_t time = 0;
    std::string writer;
    std::map<std::string, int64_t> past;  // the writes that it replaced, directly or not
  };
  struct Copy {
    Site& site;
    bool restored = false;
    std::map<std::string, Register> keys;
    std::set<std::string> synced;
  };

  std::string AnyKey() { return StrCat("s/", lab_.Below(6)); }
  static Content ContentOf(const Copy& copy) {
    Content content;
    for (const auto& [key, each] : copy.keys) {
      if (!each.value.empty()) content[Key(key)] = each.value;
    }
    return content;
  }

  void Observe(const Message& message) {
    const Page page = message.page().value_or(Page());
    changes_ += lab_.cut.contains({message.from, message.to}) ? 0 : page.changes.size();
    fetched_ += page.rows.size();
    for (const Change& change : page.changes) {
      std::set<std::string> names = {change.version.stamp.datacenter};
      for (const Stamp& seen : change.version.seen)
        lab_.Require(names.insert(seen.datacenter).second, "one stamp per datacenter in a version");
    }
  }

  void Write(Copy& copy, const std::string& key, const std::string& value, Duration now) {
    lab_.Note(StrCat(copy.site.name, " writes ", key, "=", value, " at ", now.count()));
    const kv::Op op{value.empty() ? Verb::kDelete : Verb::kSet, key, value, value.size()};
    const std::string result = lab_.OneIn(3) ? copy.site.Apply(txn::Txn{{op}, now})
                               : value.empty()
                                   ? copy.site.Apply(kv::Delete{.key = key, .asked = now})
                                   : copy.site.Apply(kv::Put{key, value, value.size(), {}, now});
    lab_.Equal("a write to a shared key", result, "ok");
    Register& old = copy.keys.try_emplace(key, Register{"", 0, copy.site.name}).first->second;
    old.past[old.writer] = old.time;
    old = {value, std::max<int64_t>(now.count(), old.time + 1), copy.site.name, old.past};
  }
  void WriteEverywhere(Copy& copy, const std::string& key, const std::string& value, Duration now) {
    Write(copy, key, value, now);
    for (Copy& each : sites_) each.keys[key] = copy.keys[key];
  }

  // Returns the conflicts.
  static std::set<std::string> Absorb(Copy& to, const Copy& from) {
    std::set<std::string> conflicts;
    // After its first sync, a restored datacenter takes unversioned keys for restored ones.
    const bool forgives = !to.synced.insert(from.site.name).second && to.restored;
    for (const auto& [key, theirs] : from.keys) {
      Register& ours = to.keys.try_emplace(key, theirs).first->second;
      if (std::tie(theirs.time, theirs.writer) <= std::tie(ours.time, ours.writer)) continue;
      const auto seen = theirs.past.find(ours.writer);
      const bool concurrent =
          theirs.writer != ours.writer && (seen == theirs.past.end() || seen->second < ours.time);
      if (concurrent && theirs.value != ours.value && !(forgives && ours.time == 0)) {
        conflicts.insert(Substitute("conflict key $0=$1/$2 $3 $4 $5 $6", key, ours.value,
                                    ours.value.size(), ours.value.empty(), ours.writer,
                                    ours.time > 0, theirs.writer));
      }
      ours = theirs;
    }
    return conflicts;
  }

  void Pull(Copy& to, const Copy& from) {
    lab_.Note(StrCat(to.site.name, " reaches ", from.site.name));
    lab_.cut.erase({to.site.name, from.site.name});
    lab_.Sleep(750ms);
    const std::set<std::string> expected = Absorb(to, from);
    lab_.Equal("shared key", to.site.Read("kv:s/"), ContentOf(to));
    std::multiset<std::string> listed;
    for (const auto& [id, stored] : to.site.tables[Table::kConflicts]) {
      const Conflict each = *record::Decode<Conflict>(stored);
      listed.insert(Substitute("$0 $1 $2=$3/$4 $5 $6 $7 $8", each.kind, each.type, each.key,
                               each.value, each.flags, each.deleted, each.datacenter,
                               !each.time.empty(), each.winner));
    }
    lab_.Equal("conflicts", absl::StrJoin(listed, ", "), absl::StrJoin(expected, ", "));
    if (!listed.empty()) to.site.Call("DELETE", kConflicts);
  }

  void Converge() {
    lab_.cut.clear();
    lab_.Sleep(1500ms);
    changes_ = 0;
    lab_.Sleep(200ms);
    lab_.Within("changes sent after convergence", changes_, 0, 0);
    for (Copy& each : sites_) lab_.Equal("shared key", each.site.Read("kv:s/"), ContentOf(each));
  }

  Lab& lab_;
  std::vector<Copy> sites_;
  uint64_t changes_ = 0, fetched_ = 0;
};

void Share(Lab& lab) {
  Sharing sharing(lab);
  sharing.Merge();
  sharing.Echo();
  sharing.Damage();
  sharing.Repair();
  sharing.Restore();
  sharing.Trim();
}

// Lists the writes as lost, by a forced promotion that has none of them.
void Lose(Site& site, const std::vector<std::string>& rows) {
  const uint64_t epoch = site.settings().dr.epoch;
  site.Reconfigure([&](Settings& next) { next.dr = {epoch + 1, "a", "b"}; });
  for (const std::string& row : rows) site.Set(row, StrCat("v", epoch));
  site.Reconfigure([&](Settings& next) {
    next.dr = {.epoch = epoch + 2, .primary = "b", .standby = "a", .forced = true, .previous = "a"};
  });
}

void ListConflicts(Lab& lab) {
  Site& site = lab.Add("a", {.acls = true});
  site.leads = false;
  // The key has the name of the query, which must not show its value.
  Lose(site,
       {Key(Uuid(1)), Key("open"), Object(Table::kQueries, 1), Object(Table::kAclMethods, 2)});
  for (const auto& [rules, shown] :
       {std::pair(R"(key "open" {policy="read"})", "[{'Key':'open'}]"),
        {R"(acl="read")", "[{'Type':'auth method','Time':''}]"},
        {R"(acl="write")", "[{'Type':'prepared query','Value':''},{'Type':'auth method'}]"}}) {
    site.Expect(kConflicts, shown, {}, StrCat(R"(operator="read" )", rules));
  }
  // The stored counters are moved close to their limits, as if the list were long.
  const auto meta = [&](Text name) { return *state::ReadMetaU64(*site.tables.Read(), name); };
  const auto raise = [&](const std::string& name, uint64_t by) {
    site.tables.Edit(Table::kMeta)[name] = state::EncodeU64(meta(name) + by);
  };
  std::map<uint64_t, uint64_t> sizes;  // by ID
  uint64_t ballast = 0, bytes = 0, dropped = 0;
  for (int step = 0; step < 30; ++step) {
    if (step == 5) raise("conflicts.count", kConflictsMax - lab.Between(3, 5));
    if (step == 15) {
      ballast = kConflictBytesMax - bytes - (sizes.empty() ? 200 : sizes.rbegin()->second);
      raise("conflicts.bytes", ballast);
    }
    if (step > 0) Lose(site, {Key("k")});
    for (const auto& [id, stored] : site.tables[Table::kConflicts]) {
      if (sizes.emplace(*state::DecodeU64(id), stored.size()).second) bytes += stored.size();
    }
    const uint64_t last = meta("conflicts.count");
    const bool clears = step % 10 == 9;
    const uint64_t until = clears ? last - lab.Between(2, 3) : 0;
    if (clears) site.Call("DELETE", StrCat(kConflicts, "?until=", until));
    while (!sizes.empty() &&
           (ballast + bytes > kConflictBytesMax || sizes.begin()->first + kConflictsMax <= last ||
            sizes.begin()->first <= until)) {
      bytes -= sizes.extract(sizes.begin()).mapped();
      ++dropped;
    }
    if (clears) dropped = 0;
    site.Expect(kStatus, StrCat("{'Conflicts':", sizes.size(), "}"));
    site.Expect(kDr, StrCat("{'LostWrites':", sizes.size(), "}"));
    lab.Equal("the metric", StrCat(site.Metric("replication_conflicts")), StrCat(sizes.size()));
    lab.Equal("evicted conflicts",
              site.Call("GET", kConflicts).headers.Get("X-Konsul-Conflicts-Dropped").value_or(""),
              StrCat(dropped));
  }
  for (int i = 0; i < 10; ++i)
    site.tables.Edit(Table::kConflicts)[StrCat(i)] = record::Encode(Conflict());
  site.SetBusy(true);
  site.Call("GET", kDr, "", 429);
}

}  // namespace

void TrySharing(sim::TrialRun& run) {
  Lab::Run(run, "sharing", {Share, Share, ListConflicts, Fence});
}

}  // namespace konsul::federation::trial
