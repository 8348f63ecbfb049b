// Sends random requests that set up and remove KV rules and DR pairs to three datacenters, and
// compares the responses and the stored settings with docs/reference/api/replication.md.
#ifndef KONSUL_SIM_TRIALS_FEDERATION_SETUP_MODEL_H_
#define KONSUL_SIM_TRIALS_FEDERATION_SETUP_MODEL_H_

#include "absl/strings/str_join.h"
#include "core/federation/commands.h"
#include "sim/trials/federation/lab.h"

namespace konsul::federation::trial {

class SetupModel {
 public:
  explicit SetupModel(Lab& lab) : lab_(lab) {
    for (const char* name : {"a", "b", "c"}) {
      Site& site = lab.Add(name, {.acls = !lab.OneIn(3)});
      site.leads = false;
      if (!lab.OneIn(4)) site.Reconfigure([](Settings& next) { next.acl = {2, "a"}; });
      copies_.emplace(name, Copy{site});
    }
    copies_.at("b").site.Lock("q/lock");
  }

  void Run() {
    // Rules and pairs exclude each other, so each has its own half.
    for (int step = 0; step < 100; ++step) {
      const bool pairs = lab_.OneIn(8) != (step < 50), removes = lab_.OneIn(3);
      Copy& at = copies_.at(AnyName());
      pairs ? ChangePair(at, removes) : ChangeRule(at, removes);
      for (auto& [name, copy] : copies_) Compare(copy);
    }
  }

  // Each limit at its value and one beyond, and servers that lack a prerequisite.
  static void Limits(Lab& lab) {
    Site& site = lab.Add("a");
    const auto rule = [&](Text prefix, Text names, int status, Text part = "") {
      site.Put(StrCat(kRules, "?local"),
               Substitute("{'Prefix':'$0','Mode':'shared','Datacenters':['a',$1]}", prefix, names),
               status, part);
    };
    site.leads = false;
    for (const size_t over : {1, 0}) {
      const int status = over == 1 ? 400 : 200;
      const std::string prefix(200 + over, 'p'), name(128 + over, 'n');
      std::vector<size_t> names = lab.Shuffled(31 + over);
      site.Put(StrCat(kDr, "?local&dry-run"),
               Substitute("{'Standby':'b','ID':'$0'}", std::string(64 + over, 'i')), status);
      for (size_t i = 0; over == 1 && i < 2; ++i) {
        const Rule stored = {i == 0 ? prefix : "p", "shared", "", {i == 0 ? "n" : name}};
        lab.Contains("a command", site.Apply(Configure{{.rules = {stored}}}), "malformed");
      }
      rule(prefix, "'b'", status);
      rule("name", StrCat("'", name, "'"), status);
      rule("many", StrCat("'", absl::StrJoin(names, "','"), "'"), status);
      while (over == 0 && lab.run.ok() && site.settings().rules.size() < 64)
        rule(StrCat(site.index(), "/"), "'b'", 200);
    }
    rule("more", "'b'", 409, "the limit of 64 rules");
    rule("name", "'c'", 200);
    Site& alone = lab.Add("b", {.wan = false});
    alone.Set(Key("k"), "v");
    lab.Within("read barriers of a write outside a federation", alone.barriers, 0, 0);
    alone.Put(kDr, "{'Standby':'a'}", 409, "No path to datacenter");
    alone.Put(StrCat(kDr, "?local"), "{'Standby':'a'}");
    alone.Put(StrCat(kDr, "/demote"), "", 409, "No path to datacenter");
    alone.Reconfigure([](Settings& next) { next.acl = {2, "a"}; });
    lab.Sleep(300ms);
    alone.Call("GET", kStatus, "", 200, "ports.serf_wan is -1");
    lab.Require(!alone.replication().CatchUp(), "no catching up without a WAN port");
    site.Call("GET", kStatus, "", 200, "No path to datacenter 0: join it");
    Site& plain = lab.Add("c", {.acls = true, .replicates = false});
    for (const char* path : {kStatus, kDr}) plain.Call("GET", path, "", 500, "does not replicate");
    plain.Put(StrCat(kDr, "/promote"), "", 409, "does not replicate");
    plain.Expect("/v1/acl/replication",
                 "{'Enabled':false,'Running':false,'LastSuccess':'0001-01-01T00:00:00Z'}");
    plain.Call("DELETE", StrCat(kRules, "?prefix=p"), "", 403, "", R"(operator="write")");
    lab.Add("c", {.upgraded = false})
        .Put(StrCat(kDr, "?local&dry-run"), "{'Standby':'a'}", 409, "needs feature level");
    // A repeated setup succeeds even if a restore has brought a lock.
    for (const auto& [path, body] :
         {std::pair(kDr, "{'Primary':'A','Standby':'c'}"),
          {kRules, "{'Prefix':'k','Mode':'mirrored','Writer':'A','Datacenters':['c']}"}}) {
      Site& replica = lab.Add("c");
      replica.leads = false;
      replica.Put(StrCat(path, "?local"), body);
      plain.Lock("k");
      replica.Restore(plain.Snapshot());
      replica.Put(StrCat(path, "?local"), body);
      replica.Expect(kStatus, "{'Streams':[{'Source':'a'}]}");
    }
  }

 private:
  using Names = std::set<std::string>;
  struct Copy {
    Site& site;
    std::map<std::string, Rule> rules;  // by prefix
    Role pair;
  };
  // Changes a datacenter, or returns a part of its refusal.
  using Change = absl::FunctionRef<std::string(Copy&)>;

  std::string AnyName() { return lab_.Any({"a", "b", "c"}); }

  void ChangeRule(Copy& at, bool removes) {
    Rule rule{lab_.Any({"p/", "p/x", "q/", "r/"}), lab_.Any({"mirrored", "mirrored", "shared"})};
    const auto old = at.rules.find(rule.prefix);
    Names all;
    if (old != at.rules.end())
      all.insert(old->second.datacenters.begin(), old->second.datacenters.end());
    if (removes) {
      return Send(at, "DELETE", StrCat(kRules, "?prefix=", rule.prefix), "", all,
                  [&](Copy& copy) { return copy.rules.erase(rule.prefix), ""; });
    }
    Names names = {"a", "b", "c"};
    names.erase(lab_.Any({"a", "b", "c", ""}));
    const std::string listed = absl::StrJoin(names, "','");
    const std::string writer = rule.is_shared() ? "" : lab_.Any({"", "a", "b"});
    if (!rule.is_shared()) names.insert(rule.writer = writer.empty() ? at.site.name : writer);
    rule.datacenters.assign(names.begin(), names.end());
    all.insert(names.begin(), names.end());
    const std::string body =
        Substitute("{'Prefix':'$0','Mode':'$1','Writer':'$2','Datacenters':['$3']}", rule.prefix,
                   rule.mode, writer, listed);
    Send(at, "PUT", StrCat(kRules, "?"), body, all, [&](Copy& copy) -> std::string {
      const auto had = copy.rules.extract(rule.prefix);
      if (had && had.mapped().writer != rule.writer) {
        return StrCat("is already ", had.mapped().mode,
                      had.mapped().is_shared() ? ":" : " from " + had.mapped().writer);
      }
      if (!names.contains(copy.site.name)) return "";
      if (copy.pair.Pairs(copy.site.name)) return "overlaps the DR pair";
      for (const auto& [prefix, unused] : copy.rules) {
        if (prefix[0] == rule.prefix[0]) return "overlaps the replicated prefix";
      }
      if (copy.site.name == "b" && rule.prefix == "q/" && rule.writer != "b") return "is locked";
      copy.rules[rule.prefix] = rule;
      copy.rules[rule.prefix].since = had ? had.mapped().since : 0;
      return "";
    });
  }

  void ChangePair(Copy& at, bool removes) {
    if (removes) {
      return Send(at, "DELETE", StrCat(kDr, "?"), "",
                  {at.pair.primary, at.pair.standby, at.pair.witness},
                  [](Copy& copy) { return copy.pair = {}, ""; });
    }
    const std::string order = lab_.Any({"acb", "acb", "cab", "bac", "abc", "bca"});
    Role role{1, order.substr(0, 1), order.substr(1, 1), order.substr(2, lab_.Below(2)),
              lab_.Any({"", "", "id"})};
    if (at.pair.epoch > 0 && lab_.OneIn(2))
      role.primary = at.pair.primary, role.standby = at.pair.standby,
      role.witness = at.pair.witness;
    role.automatic = !role.witness.empty() && lab_.OneIn(2);
    role.failover_after = seconds(lab_.Between(5, 6));
    const std::string body = Substitute(
        "{'Primary':'$0','Standby':'$1','Witness':'$2','ID':'$3','Automatic':$4,'FailoverAfter':$"
        "5}",
        role.primary, role.standby, role.witness, role.pair, role.automatic,
        role.failover_after.count());
    if (role.pair.empty()) role.pair = at.pair.pair;
    Send(at, "PUT", StrCat(kDr, "?"), body, {role.primary, role.standby, role.witness},
         [&](Copy& copy) {
           const bool member = role.Pairs(copy.site.name);
           if (!member && role.witness != copy.site.name) return "";
           const Role& old = copy.pair;
           if (old.epoch > 0 && old.primary + old.standby + old.witness !=
                                    role.primary + role.standby + role.witness)
             return "already belongs";
           if (member && !copy.rules.empty()) return "overlaps the replicated prefix";
           if (member && copy.site.config.acls && copy.site.settings().acl.epoch == 0)
             return "tokens would not";
           if (role.standby == "b" && copy.site.name == "b") return "is locked";
           copy.pair = role;
           if (role.pair.empty() && !local_) copy.pair.pair = "new";
           return "";
         });
  }

  // Every datacenter checks the request before any changes, and the one that was asked changes
  // last.
  void Send(Copy& at, Text method, const std::string& target, Text body, Names others,
            Change change) {
    local_ = lab_.OneIn(6);
    const bool dry = lab_.OneIn(8), unknown = others.empty() && !local_;
    // This one is unreachable, or fails after its check.
    const std::string faulty = lab_.OneIn(5) ? AnyName() : "";
    const bool late = lab_.OneIn(2);
    lab_.on_request = [&](Message& message) {
      if (message.to == faulty && !(late && message.request.HasQuery("dry-run")))
        message.Fail("fault");
    };
    others.erase(""), others.erase(at.site.name);
    if (local_) others.clear();
    const auto check = [&](Copy copy) { return change(copy); };
    std::string refusal = check(at);
    for (const std::string& name : others) {
      if (!refusal.empty()) break;
      refusal = name != faulty || late ? check(copies_.at(name))
                : method == "PUT"      ? "fault; nothing was changed"
                                       : "fault; nothing was changed; -local";
    }
    for (const std::string& name : others) {
      if (!refusal.empty() || dry) break;
      refusal = name == faulty ? "fault; other datacenters are changed already"
                               : change(copies_.at(name));
    }
    if (refusal.empty() && !dry) change(at);
    at.site.Call(method, StrCat(target, local_ ? "&local" : "", dry ? "&dry-run" : ""), body,
                 unknown           ? 404
                 : refusal.empty() ? 200
                                   : 409,
                 refusal);
    lab_.on_request = nullptr;
  }

  void Compare(Copy& copy) {
    Settings stored = copy.site.settings();
    std::vector<Rule> rules;
    for (auto& [prefix, rule] : copy.rules) {
      if (rule.since == 0) rule.since = copy.site.index();
      rules.push_back(rule);
    }
    if (lab_.OneIn(20))
      copy.site.Call("GET", kRules, "", 200, rules.empty() ? "[]" : rules[0].prefix);
    lab_.Require(stored.rules == rules, "the model's rules in " + copy.site.name);
    if (copy.pair.pair == "new" && stored.dr.pair.size() == 36) copy.pair.pair = stored.dr.pair;
    stored.dr.since = 0;
    lab_.Require(stored.dr == copy.pair, "the model's DR pair in " + copy.site.name);
  }

  Lab& lab_;
  std::map<std::string, Copy> copies_;
  bool local_ = false;  // of the request under way
};

}  // namespace konsul::federation::trial

#endif  // KONSUL_SIM_TRIALS_FEDERATION_SETUP_MODEL_H_
