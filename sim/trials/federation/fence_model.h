// Applies random writes of every kind under every role and rule, and compares the refusals and the
// journal with the ownership of each row (docs/reference/guarantees.md).
#ifndef KONSUL_SIM_TRIALS_FEDERATION_FENCE_MODEL_H_
#define KONSUL_SIM_TRIALS_FEDERATION_FENCE_MODEL_H_

#include "absl/strings/match.h"
#include "core/acl/builtin.h"
#include "core/acl/commands.h"
#include "core/federation/journal.h"
#include "core/txn/txn.h"
#include "sim/trials/federation/lab.h"

namespace konsul::federation::trial {

// Why a datacenter refuses writes, by what they touch; empty: it accepts them.
struct Refusals {
  std::string acl, dr;
  bool rules = false;

  std::string Of(const std::string& key, bool tree, bool conditional) const {
    if (!rules) return dr;
    if (absl::StartsWith(key, "m/x") || (tree && absl::StartsWith("m/x", key)))
      return "mirrored from";
    return conditional && absl::StartsWith(key, "s/") ? "cannot hold" : "";
  }
};

inline void TryWrite(Lab& lab, Site& site, const Refusals& refusals) {
  using kv::Verb;
  const std::string key = lab.Any({"m/x1", "m/", "m/y", "s/1", "s/2", "s/", "w/1", "w/2"});
  const std::string value = lab.Any({"1", "2"});
  const auto op = kv::Op{static_cast<Verb>(lab.Between(1, 13)), key, value, 1};
  const bool plain = op.verb == Verb::kSet || op.verb == Verb::kDelete;
  const bool cas = lab.OneIn(3), tree = lab.OneIn(3) && !cas;
  const auto condition = cas ? kv::Condition(0) : std::nullopt;
  const auto journaled = [&] {
    return HeadOf(*site.tables.Read(), absl::StartsWith(key, "s") ? "kv:s/" : "kv:w/")->sequence;
  };
  const Content before = site.Read("kv:");
  const uint64_t sequence = journaled(), kind = lab.Below(9), id = lab.Below(3);
  std::string result, refusal;
  if (kind == 0) {
    result = site.Apply(kv::Put{key, value, 1, condition});
    refusal = refusals.Of(key, false, cas);
  } else if (kind == 1) {
    result = site.Apply(kv::Delete{key, tree, condition});
    refusal = refusals.Of(key, tree, cas);
  } else if (kind == 2) {
    result = site.Apply(kv::Op{cas ? Verb::kLock : Verb::kUnlock, key});
    refusal = refusals.Of(key, false, true);
  } else if (kind == 3) {
    result = site.Apply(txn::Txn{{op, session::Destroy{Uuid(7)}}});
    const bool trees = op.verb == Verb::kDeleteTree;
    if (op.verb <= Verb::kUnlock || op.verb >= Verb::kDelete)
      refusal = refusals.Of(key, trees, !plain && !trees);
  } else if (kind == 4) {
    const auto read = static_cast<Verb>(lab.Between(5, 10));
    const kv::Op write{cas ? Verb::kCas : Verb::kSet, key, value, 1};
    result = site.Apply(txn::Txn{{kv::Op{read, id == 0 ? "other" : key}, write}});
    refusal = refusals.Of(key, false, cas || (id != 0 && read >= Verb::kCheckIndex));
  } else if (kind == 5) {
    acl::Policy policy = acl::BuiltinPolicies().front();
    if (tree) policy.id = policy.name = Uuid(9);
    const auto mode = cas ? acl::Store::Mode::kReplace : acl::Store::Mode::kIfMissing;
    result = site.Apply(acl::Store{mode, {policy}});
    if (tree || cas) refusal = refusals.acl;
  } else {
    // Object 0 is replicated, 1 is local and 2 is missing.
    const Table table = kind == 6 ? Table::kQueries : Table::kAclTokens;
    const bool removes = lab.OneIn(2), local = id == 1 || (!removes && tree);
    const Tables saved = site.tables;
    result = site.Set(Object(table, id), removes ? "" : value, local);
    site.tables = saved;
    const bool is_free = table == Table::kQueries ? id != 0 && (local || removes) : local;
    if (!is_free) refusal = table == Table::kQueries ? refusals.dr : refusals.acl;
  }
  const std::string what = Substitute("write $0, verb $1, of $2 or object $3, cas $4, tree $5",
                                      kind, static_cast<int>(op.verb), key, id, cas, tree);
  lab.Contains(what, result, refusal);
  if (refusal.empty() && absl::StrContains(result, "atacenter")) lab.Equal(what, result, "ok");
  const Content after = site.Read("kv:");
  if (result != "ok") lab.Equal("after a refusal, key", after, before);
  if (result != "ok") lab.Within("journal entries of a refusal", journaled() - sequence, 0, 0);
  // The journal has each change once, and of shared keys also the writes that change nothing.
  if (!refusals.rules || kind > 1 || absl::StartsWith(key, "m")) return;
  uint64_t changes = tree && kind == 1 ? before.size() - after.size() : before != after;
  if (absl::StartsWith(key, "s") && !(tree && kind == 1)) changes = result == "ok";
  lab.Within("journal entries of " + what, journaled() - sequence, changes, changes);
}

inline void Fence(Lab& lab) {
  const std::pair<Role, const char*> kRoles[] = {
      {{}, ""},
      {{1, "a", "b"}, ""},
      {{1, "b", "a"}, "read-only replica: write in the $0 primary, with ?dc=b"},
      {Role{1, "a", "b"}.HandedTo("b"), "The $0 primary is moving to datacenter b"},
      {Role{1, "b", "a"}.HandedTo("a"), "The $0 primary is moving to datacenter a"}};
  const std::vector<size_t> acls = lab.Shuffled(5);
  for (size_t i = 0; i < 7; ++i) {
    Site& site = lab.Add("a", {.replicates = false});
    for (const Table table : {Table::kQueries, Table::kAclTokens})
      site.Set(Object(table, 0), "global"), site.Set(Object(table, 1), "local", true);
    const auto& [acl, acl_refusal] = kRoles[acls[i % 5]];
    const auto& [dr, dr_refusal] = kRoles[i < 5 ? i : 0];
    const Refusals refusals{Substitute(acl_refusal, "ACL"), Substitute(dr_refusal, "DR"), i >= 5};
    Settings settings{.self = "a", .acl = acl, .dr = i == 6 ? Role{1, "b", "c", "a"} : dr};
    if (refusals.rules) {
      settings.rules = {{Uuid(0).substr(0, 4), "mirrored", "b", {"a", "b"}},
                        {"m/x", "mirrored", "b", {"a", "b"}},
                        {"s/", "shared", "", {"a", "b"}},
                        {"w/", "mirrored", "a", {"a", "b"}}};
    }
    for (const char* key : {"m/xl", "s/l", "w/l"}) site.Lock(key);
    site.Reconfigure([&](Settings& next) { next = settings; });
    const size_t locks = refusals.rules ? 1 : 3;
    lab.Within("locks, which a rule leaves only to its writer", site.locks(), locks, locks);
    lab.Require(site.tables[Table::kMeta].contains(acl::kMetaReplica) != refusals.acl.empty(),
                "the ACL tables to be marked as a replica exactly in a secondary datacenter");
    if (refusals.rules) site.Apply(kv::Delete{"s/" + std::string(Tables::kMaxKeySize, 'k')});
    lab.Within("deletions of a key that cannot exist", site.deletions("kv:s/"), 0, 0);
    for (int n = refusals.rules ? 300 : 80; n > 0; --n) TryWrite(lab, site, refusals);
  }
}

}  // namespace konsul::federation::trial

#endif  // KONSUL_SIM_TRIALS_FEDERATION_FENCE_MODEL_H_
