// Replication as the state machine sees it. Transport and timing are tested in the simulator.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "core/acl/commands.h"
#include "core/federation/commands.h"
#include "core/federation/journal.h"
#include "core/federation/roles.h"
#include "core/federation/streams.h"
#include "core/query/query.h"
#include "core/session/session.h"
#include "core/snapshot/staging.h"
#include "core/state/meta.h"
#include "core/state/rows.h"
#include "core/tenancy/namespaces/feature.h"
#include "core/txn/txn.h"
#include "tests/support/core/features/contradiction.h"
#include "tests/support/core/features/machine.h"

namespace konsul::federation {
namespace {

using state::Table;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

const Rule kShared = {"s/", "shared", "", {"a", "b", "c"}};
const Role kPair = {.epoch = 1, .primary = "a", .standby = "b"};

struct Site : features::MachineWorld {
  explicit Site(Settings initial) : name(initial.self) {
    Apply(state::RaiseLevel{state::kLevelMax});
    EXPECT_EQ(Say(Configure{std::move(initial)}), "ok");
  }
  ~Site() { EXPECT_EQ(features::Contradiction(*store().Read()), ""); }

  Settings settings() { return *SettingsOf(*store().Read()); }
  void SetDr(const Role& role) {
    Settings next = settings();
    next.dr = role;
    EXPECT_EQ(Say(Configure{next}), "ok");
  }
  Cursor CursorFrom(const Site& source, const std::string& stream) {
    return *CursorOf(*store().Read(), {stream, source.name, stream == "kv:s/"});
  }

  // What `source` has changed since the last time.
  Replicate Batch(Site& source, const std::string& stream) {
    const auto txn = source.store().Read();
    Replicate batch{CursorFrom(source, stream)};
    ScanJournal(*txn, stream, batch.cursor.sequence, [&](uint64_t sequence, absl::string_view row) {
      const Mark mark = *MarkOf(*txn, row, source.name);
      batch.changes.push_back({std::string(row), *PortableOf(*txn, row), mark.version});
      batch.cursor.sequence = sequence;
      batch.cursor.index = mark.index;
      return true;
    });
    batch.cursor.complete = true;
    batch.cursor.history = HistoryOf(*txn, SourceSince(source.settings(), stream));
    return batch;
  }
  size_t Pull(Site& source, const std::string& stream) {
    const Replicate batch = Batch(source, stream);
    EXPECT_EQ(Say(batch), "ok");
    return batch.changes.size();
  }

  std::string Value(const std::string& key) { return Show(key).substr(0, Show(key).find(' ')); }
  std::vector<std::string> Conflicts() {
    std::vector<std::string> all;
    EXPECT_TRUE(state::ScanRows<Conflict>(*store().Read(), "", [&](const Conflict& each) {
                  all.push_back(absl::StrCat(each.kind, " ", each.key, "=",
                                             each.deleted ? "deleted" : each.value));
                  return true;
                }).ok());
    return all;
  }

  const std::string name;
};

kv::Put At(Duration time, absl::string_view key, absl::string_view value) {
  return {.key = key, .value = value, .asked = time};
}

acl::Token TokenOf(char id, char secret, bool local) {
  acl::Token token;
  token.id = absl::StrCat("aaaaaaaa-0000-0000-0000-00000000000", std::string(1, id));
  token.secret = absl::StrCat("bbbbbbbb-0000-0000-0000-00000000000", std::string(1, secret));
  token.local = local;
  return token;
}

TEST(Federation, MirrorRefusesEveryKindOfWriteAndNamesTheWriter) {
  Site replica({.self = "b", .rules = {{"m/x/", "mirrored", "a", {"a", "b"}}}});
  EXPECT_THAT(replica.Say(kv::Put{"m/x/k", "v"}), HasSubstr("?dc=a"));
  EXPECT_THAT(replica.Say(kv::Delete{"m/x/k"}), HasSubstr("?dc=a"));
  EXPECT_THAT(replica.Say(kv::Delete{"m", true}), HasSubstr("?dc=a"));
  EXPECT_THAT(replica.Say(txn::Txn{
                  {kv::Op{kv::Verb::kSet, "free", "v"}, kv::Op{kv::Verb::kDeleteTree, ""}}}),
              HasSubstr("?dc=a"));
  EXPECT_EQ(replica.Show("free"), "missing");
  EXPECT_EQ(replica.Say(kv::Put{"m/y", "v"}), "ok");
}

TEST(Federation, JournalHoldsOnlyTheLatestChangeOfEachRow) {
  const Rule rule = {"m/", "mirrored", "a", {"a", "b"}};
  Site writer({.self = "a", .rules = {rule}}), replica({.self = "b", .rules = {rule}});
  const std::string longest = "m/" + std::string(509, 'k');
  for (int i = 0; i < 100; ++i) writer.Say(kv::Put{longest, absl::StrCat(i)});
  writer.Say(kv::Put{"m/empty", ""});
  writer.Say(kv::Put{"other", "v"});
  EXPECT_EQ(replica.Pull(writer, "kv:m/"), 2u);
  EXPECT_EQ(replica.Value(longest), "99");
  EXPECT_EQ(replica.Value("m/empty"), "");
  writer.Say(kv::Delete{"m/", true});
  EXPECT_EQ(replica.Pull(writer, "kv:m/"), 2u);
  EXPECT_EQ(replica.Rows(Table::kKv), 0u);

  const std::string history = replica.CursorFrom(writer, "kv:m/").history;
  EXPECT_EQ(writer.Say(Prune{"kv:m/", "another", UINT64_MAX}), "no");
  EXPECT_EQ(writer.Say(Prune{"kv:m/", history, UINT64_MAX}), "ok");
  EXPECT_EQ(writer.Rows(Table::kJournal), 1u);
  EXPECT_EQ(HeadOf(*writer.store().Read(), "kv:m/")->floor, 103u);
}

TEST(Federation, AnEndedStreamLeavesNoJournalAndSparesTheOthers) {
  const Rule ended = {"m/", "mirrored", "a", {"a", "b"}},
             other = {"n/", "mirrored", "a", {"a", "b"}};
  const auto fill = [](Site& site, const std::string& prefix) {
    for (const size_t size : {0, 252, 253, 509}) site.Say(kv::Put{prefix + std::string(size, 'k')});
    site.Say(kv::Delete{prefix});
  };
  Site both({.self = "a", .rules = {ended, other}}), one({.self = "a", .rules = {other}});
  fill(both, "m/");
  for (Site* site : {&both, &one}) fill(*site, "n/");
  Settings next = both.settings();
  next.rules = {other};
  EXPECT_EQ(both.Say(Configure{next}), "ok");
  EXPECT_EQ(both.Rows(Table::kJournal), one.Rows(Table::kJournal));

  Site primary({.self = "a", .dr = kPair});
  fill(primary, "m/");
  primary.Say(namespaces::Store{{.name = "team", .id = 7}});
  EXPECT_EQ(primary.Say(namespaces::Scoped{"team", 7, state::EncodeCommand(kv::Put{"k"})}), "ok");
  primary.SetDr({});
  EXPECT_EQ(primary.Rows(Table::kJournal), 0u);
}

TEST(Federation, DelayedBatchIsRefused) {
  Site a({.self = "a", .dr = kPair}), b({.self = "b", .dr = kPair});
  a.Say(kv::Put{"k", "old"});
  const Replicate delayed = b.Batch(a, "dr");
  a.Say(kv::Put{"k", "new"});
  b.Pull(a, "dr");
  EXPECT_EQ(b.Say(delayed), "no");
  EXPECT_EQ(b.Value("k"), "new");
}

TEST(Federation, SharedPrefixRefusesLocksAndCas) {
  Site a({.self = "a", .rules = {kShared}});
  EXPECT_THAT(a.Say(kv::Put{"s/k", "v", 0, 0}), HasSubstr("check-and-set"));
  EXPECT_THAT(a.Say(kv::Op{kv::Verb::kLock, "s/k"}), HasSubstr("locks"));
  EXPECT_THAT(a.Say(txn::Txn{{kv::Op{kv::Verb::kDeleteCas, "s/k"}}}), HasSubstr("check-and-set"));
  EXPECT_THAT(
      a.Say(txn::Txn{{kv::Op{kv::Verb::kCheckNotExists, "s/k"}, kv::Op{kv::Verb::kSet, "s/k"}}}),
      HasSubstr("check-and-set"));
}

TEST(Federation, WriteThatSawAnotherWinsWhateverTheClocks) {
  Site a({.self = "a", .rules = {kShared}}), b({.self = "b", .rules = {kShared}});
  a.Say(At(10h, "s/k", "first"));
  b.Pull(a, "kv:s/");
  b.Say(At(1h, "s/k", "second"));
  a.Pull(b, "kv:s/");
  EXPECT_EQ(a.Value("s/k"), "second");
  EXPECT_THAT(a.Conflicts(), IsEmpty());
}

TEST(Federation, WritesThatChangeNothingLocallyStillWin) {
  Site a({.self = "a", .rules = {kShared}}), b({.self = "b", .rules = {kShared}});
  a.Say(At(1s, "s/same", "v"));
  b.Pull(a, "kv:s/");
  b.Say(At(2s, "s/same", "other"));
  b.Say(At(2s, "s/absent", "created"));
  a.Say(At(3s, "s/same", "v"));
  a.Say(kv::Delete{.key = "s/absent", .asked = 3s});
  b.Pull(a, "kv:s/");
  EXPECT_EQ(b.Value("s/same"), "v");
  EXPECT_EQ(b.Value("s/absent"), "missing");
  EXPECT_THAT(b.Conflicts(), ElementsAre("conflict s/same=other", "conflict s/absent=created"));
}

TEST(Federation, FirstSyncListsConflictsInADatacenterThatWasOnceRestored) {
  Site a({.self = "a"}), b({.self = "b", .rules = {kShared}});
  a.Say(snapshot::Restore{"id", snapshot::Step::kBegin});
  ASSERT_EQ(a.Say(snapshot::Restore{"id", snapshot::Step::kCommit}), "ok");
  a.Say(kv::Put{"s/k", "own"});
  Settings settings = a.settings();
  settings.rules = {kShared};
  a.Say(Configure{settings});
  b.Say(At(1s, "s/k", "theirs"));
  Replicate last = a.Batch(b, "kv:s/");
  last.cursor.verified = "2030-01-01T00:00:00Z";
  ASSERT_EQ(a.Say(last), "ok");
  EXPECT_THAT(a.Conflicts(), ElementsAre("conflict s/k=own"));
}

RC_GTEST_PROP(Federation, SharedPrefixesConvergeInAnyOrder, ()) {
  Site a({.self = "a", .rules = {kShared}}), b({.self = "b", .rules = {kShared}}),
      c({.self = "c", .rules = {kShared}});
  const std::array sites = {&a, &b, &c};
  const auto below = [](size_t end) {
    return *rc::gen::resize(100, rc::gen::inRange<size_t>(0, end));
  };
  for (size_t step = below(30); step > 0; --step) {
    const size_t at = below(3);
    const std::string key = absl::StrCat("s/", below(2));
    const Duration time = std::chrono::seconds(below(4));
    switch (below(3)) {
      case 0:
        sites[at]->Say(At(time, key, absl::StrCat(step)));
        break;
      case 1:
        sites[at]->Say(kv::Delete{.key = key, .asked = time});
        break;
      default:
        sites[at]->Pull(*sites[(at + 1 + below(2)) % 3], "kv:s/");
    }
  }
  // Only through b, and it has to come to an end.
  int rounds = 0;
  while (a.Pull(b, "kv:s/") + b.Pull(a, "kv:s/") + c.Pull(b, "kv:s/") + b.Pull(c, "kv:s/") > 0)
    RC_ASSERT(++rounds < 10);
  for (const char* key : {"s/0", "s/1"}) {
    RC_ASSERT(a.Value(key) == b.Value(key));
    RC_ASSERT(b.Value(key) == c.Value(key));
  }
}

TEST(Federation, ForcedFailoverListsExactlyTheLostWritesAndReleasesLocks) {
  Site a({.self = "a", .dr = kPair}), b({.self = "b", .dr = kPair});
  a.Say(catalog::Register{.node = {.name = "n", .address = "10.0.0.1"}});
  a.Say(session::Create{{.id = features::SessionId('1'), .node = "n"}});
  ASSERT_EQ(a.Say(kv::Op{kv::Verb::kLock, "lock", "v", 0, 0, features::SessionId('1')}), "ok");
  a.Say(kv::Put{"deleted", "v"});
  b.Pull(a, "dr");
  a.Say(kv::Put{"late", "v"});
  a.Say(kv::Delete{"deleted"});

  Role next = kPair.HandedTo("b");
  b.SetDr(next);
  EXPECT_THAT(b.Say(kv::Put{"k", "v"}), HasSubstr("is moving"));
  next.pending = false;
  next.forced = true;
  b.SetDr(next);
  EXPECT_EQ(b.Say(kv::Put{"k", "v"}), "ok");
  a.SetDr(b.settings().dr);
  EXPECT_THAT(a.Conflicts(), ElementsAre("lost late=v", "lost deleted=deleted"));
  EXPECT_THAT(a.Say(kv::Put{"k", "v"}), HasSubstr("?dc=b"));
  EXPECT_EQ(a.Rows(Table::kSessionKeys), 0u);
  EXPECT_EQ(a.Rows(Table::kJournal), 0u);
}

TEST(Federation, OneNamespacesLostWritesDoNotEvictThoseOfAnother) {
  Site a({.self = "a", .dr = kPair});
  a.Say(namespaces::Store{{.name = "team", .id = 7}});
  for (const char* key : {"first", "second"})
    EXPECT_EQ(a.Say(namespaces::Scoped{"team", 7, state::EncodeCommand(kv::Put{key, "v"})}), "ok");
  const std::string value(512 << 10, 'v');
  for (size_t i = 0; i <= kConflictBytesMax / value.size(); ++i)
    a.Say(kv::Put{absl::StrCat(i), value});
  Role next = kPair.HandedTo("b");
  next.pending = false;
  next.forced = true;
  a.SetDr(next);
  std::vector<std::string> listed = a.Conflicts();
  EXPECT_LT(listed.size(), 2 + kConflictBytesMax / value.size());
  std::erase_if(listed, [&](const std::string& each) { return each.size() > value.size(); });
  EXPECT_THAT(listed, ::testing::IsSupersetOf({"lost first=v", "lost second=v"}));
}

TEST(Federation, ConflictListIsBounded) {
  Site a({.self = "a", .dr = kPair});
  const std::string value(512 << 10, 'v');
  for (int i = 0; i < 130; ++i) a.Say(kv::Put{absl::StrCat(i), value});
  a.SetDr({.epoch = 2, .primary = "b", .standby = "a", .forced = true, .previous = "a"});
  EXPECT_EQ(a.Rows(Table::kConflicts), 127u);
  EXPECT_EQ(*state::ReadMetaU64(*a.store().Read(), kMetaConflictsDropped), 3u);
  a.Say(Prune{.through = 100});
  EXPECT_EQ(a.Rows(Table::kConflicts), 30u);
}

TEST(Federation, TokenThatCollidesWithALocalOneIsSkippedAlone) {
  const Role acl = {.epoch = 1, .primary = "a"};
  Site a({.self = "a", .acl = acl}), b({.self = "b", .acl = acl});
  ASSERT_EQ(b.Say(acl::Store{.rows = {TokenOf('1', '1', true)}}), "ok");
  EXPECT_THAT(b.Say(acl::Store{.rows = {TokenOf('2', '2', false)}}),
              HasSubstr("read-only replica"));
  for (const acl::Token& each :
       {TokenOf('3', '1', false), TokenOf('4', '4', false), TokenOf('5', '5', true)}) {
    ASSERT_EQ(a.Say(acl::Store{.rows = {each}}), "ok");
  }
  b.Pull(a, "acl");
  EXPECT_EQ(b.Rows(Table::kAclTokens), 2u);
  EXPECT_THAT(b.CursorFrom(a, "acl").skipped, ElementsAre(HasSubstr("has its secret")));
  EXPECT_THAT(b.Say(acl::Remove{Table::kAclTokens, {TokenOf('4', '4', false).id}}),
              HasSubstr("read-only replica"));
  Settings promoted = b.settings();
  promoted.acl = {.epoch = 2, .primary = "b", .forced = true, .previous = "a"};
  b.Say(Configure{promoted});
  EXPECT_THAT(b.Conflicts(), ElementsAre(absl::StrCat("lost ", TokenOf('3', '1', false).id, "=")));
}

TEST(Federation, NextPrimaryRefusesToRevokeATokenThatHasNotArrived) {
  Site next({.self = "b", .acl = Role{.epoch = 1, .primary = "a"}.HandedTo("b")});
  EXPECT_THAT(next.Say(acl::Remove{Table::kAclTokens, {TokenOf('1', '1', false).id}}),
              HasSubstr("retry there shortly"));
}

TEST(Federation, GlobalTokenOutlastsALocalAuthMethodOfTheSameName) {
  const Role role = {.epoch = 1, .primary = "a"};
  Site a({.self = "a", .acl = role}), b({.self = "b", .acl = role});
  acl::AuthMethod method;
  method.name = "sso";
  method.type = "jwt";
  acl::Token global = TokenOf('1', '1', false), local = TokenOf('2', '2', true);
  global.auth_method = local.auth_method = method.name;
  for (Site* site : {&a, &b}) ASSERT_EQ(site->Say(acl::Store{.rows = {method}}), "ok");
  ASSERT_EQ(a.Say(acl::Store{.rows = {global}}), "ok");
  ASSERT_EQ(b.Say(acl::Store{.rows = {local}}), "ok");
  b.Pull(a, "acl");
  b.Say(acl::Remove{Table::kAclMethods, {method.name}});
  EXPECT_EQ(b.Rows(Table::kAclTokens), 1u);
  a.Say(acl::Remove{Table::kAclMethods, {method.name}});
  b.Pull(a, "acl");
  EXPECT_EQ(b.Rows(Table::kAclTokens), 0u);
}

TEST(Federation, QueryThatGetsASessionLeavesTheStandby) {
  Site a({.self = "a", .dr = kPair}), b({.self = "b", .dr = kPair});
  a.Say(catalog::Register{.node = {.name = "n", .address = "10.0.0.1"}});
  a.Say(session::Create{{.id = features::SessionId('1'), .node = "n"}});
  query::PreparedQuery query{
      .id = TokenOf('1', '1', false).id, .name = "q", .service = {.service = "web"}};
  ASSERT_EQ(a.Say(query::Store{query, true}), "ok");
  b.Pull(a, "dr");
  EXPECT_EQ(b.Rows(Table::kQueries), 1u);
  query.session = features::SessionId('1');
  ASSERT_EQ(a.Say(query::Store{query}), "ok");
  b.Pull(a, "dr");
  EXPECT_EQ(b.Rows(Table::kQueries), 0u);
}

TEST(Federation, PoliciesCanSwapNames) {
  const Role role = {.epoch = 1, .primary = "a"};
  Site a({.self = "a", .acl = role}), b({.self = "b", .acl = role});
  const auto rename = [&](char id, const std::string& name) {
    acl::Policy policy;
    policy.id = TokenOf(id, id, false).id;
    policy.name = name;
    ASSERT_EQ(a.Say(acl::Store{acl::Store::Mode::kReplace, {policy}}), "ok");
  };
  rename('1', "x");
  rename('2', "y");
  b.Pull(a, "acl");
  rename('1', "z");
  rename('2', "x");
  rename('1', "y");
  b.Pull(a, "acl");
  for (const auto& [name, id] : {std::pair("x", '2'), {"y", '1'}}) {
    const auto found = *acl::FindByName<acl::Policy>(*b.store().Read(), name);
    ASSERT_TRUE(found);
    EXPECT_EQ(found->id.back(), id);
  }
  EXPECT_EQ(b.Rows(Table::kAclIndex), 2u);
}

TEST(Federation, OnlyNewerRolesOfTheSamePairAreAdopted) {
  Settings settings{.self = "a", .dr = kPair};
  const Role moved = kPair.HandedTo("b");
  Adopt({.dr = {.epoch = 9, .primary = "c", .standby = "a"}}, "", settings);
  EXPECT_EQ(settings.dr, kPair);
  Adopt({.dr = {.epoch = 9, .primary = "b", .standby = "a", .pair = "dissolved"}}, "", settings);
  EXPECT_EQ(settings.dr, kPair);
  Adopt({.dr = moved}, "", settings);
  Adopt({.dr = kPair}, "", settings);
  EXPECT_EQ(settings.dr, moved);
  const Role rival = {.epoch = 2, .primary = "a", .standby = "b"};
  Adopt({.dr = rival}, "", settings);
  EXPECT_EQ(settings.dr, moved);
  EXPECT_THAT(SplitBrainOf("DR", "a", moved, "b", rival), HasSubstr("two DR primaries"));
  // A datacenter with ACLs of its own is not drawn in.
  Adopt({.acl = {.epoch = 3, .primary = "c"}}, "", settings);
  EXPECT_EQ(settings.acl.epoch, 0u);
}

}  // namespace
}  // namespace konsul::federation
