// The stored form of records and commands.
#include <fstream>
#include <map>
#include <string>

#include "absl/strings/escaping.h"
#include "core/catalog/node.h"
#include "core/event/event.h"
#include "core/kv/entry.h"
#include "core/kv/schema/store.h"
#include "core/mesh/ca/records.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/write.h"
#include "core/mesh/xds/report.h"
#include "core/record/codec.h"
#include "core/session/session.h"
#include "core/snapshot/staging.h"
#include "core/state/command.h"
#include "core/state/outcome.h"
#include "core/tenancy/segment/segment.h"
#include "core/txn/txn.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "rapidcheck/gtest.h"

namespace konsul::features {
namespace {

using catalog::Check;
using catalog::Node;
using session::Session;
using snapshot::Restore;
using snapshot::Step;
using state::DecodeCommand;
using state::EncodeCommand;
using state::Outcome;

kv::Condition MaybeCas() {
  return *rc::gen::arbitrary<bool>() ? kv::Condition(*rc::gen::arbitrary<uint64_t>())
                                     : std::nullopt;
}

// `bytes` at an address that is odd, which is where a table store or a log record may put it.
class Misaligned {
 public:
  explicit Misaligned(const std::string& bytes) : storage_(" " + bytes) {}
  absl::string_view view() const { return absl::string_view(storage_).substr(1); }

 private:
  std::string storage_;
};

template <typename Command>
bool Survives(const Command& command) {
  const Misaligned bytes(EncodeCommand(command));
  Command decoded;
  return EncodeCommand(command) == bytes.view() && DecodeCommand(bytes.view(), decoded) &&
         decoded == command;
}
template <typename Record>
bool SurvivesInATable(const Record& record) {
  const Misaligned bytes(record::Encode(record));
  const auto decoded = record::Decode<Record>(bytes.view());
  return decoded.ok() && *decoded == record;
}

RC_GTEST_PROP(Command, PutSurvivesTheBytes, (std::string key, std::string value, uint64_t flags)) {
  RC_ASSERT(Survives(kv::Put{key, value, flags, MaybeCas()}));
}

RC_GTEST_PROP(Command, DeleteSurvivesTheBytes, (std::string key, bool recurse)) {
  RC_ASSERT(Survives(kv::Delete{key, recurse, MaybeCas()}));
}

RC_GTEST_PROP(Command, OutcomeSurvivesTheBytes, (bool success, uint64_t index, std::string error)) {
  RC_ASSERT(SurvivesInATable(Outcome{success, Index(index), error}));
}

RC_GTEST_PROP(Entry, SurvivesTheBytes,
              (std::string value, uint64_t flags, uint64_t a, uint64_t b, uint64_t c,
               std::string session)) {
  RC_ASSERT(SurvivesInATable(kv::EntryView{.value = value,
                                           .flags = flags,
                                           .create_index = a,
                                           .modify_index = b,
                                           .lock_index = c,
                                           .session = session}));
}

// What servers before this version have stored, one of each kind.
const Node kNode{.id = "11111111-2222-3333-4444-555555555555",
                 .name = "n1",
                 .address = "10.0.0.1",
                 .datacenter = "dc1",
                 .tagged_addresses = {{"lan", "10.0.0.1"}, {"wan", "1.2.3.4"}},
                 .meta = {{"rack", ""}},
                 .create_index = 3,
                 .modify_index = 4};
const Check kCheck{.node = "n1",
                   .id = "disk",
                   .name = "Disk",
                   .status = "passing",
                   .notes = "none",
                   .output = "ok",
                   .type = "ttl",
                   .create_index = 5,
                   .modify_index = 6};
const event::Event kEvent{.id = "id",
                          .name = "deploy",
                          .payload = {"a\0b", 3},
                          .node_filter = "n",
                          .service_filter = "s",
                          .tag_filter = "t",
                          .ltime = 7,
                          .index = 8};
const Session kSession{.id = "s1",
                       .name = "lock",
                       .node = "n1",
                       .checks = {"a", "b"},
                       .service_checks = {"c"},
                       .old_checks = {"d"},
                       .lock_delay = 15s,
                       .ttl = 10s,
                       .ttl_text = "10s",
                       .behavior = session::Behavior::kDelete,
                       .create_index = 9,
                       .modify_index = 10};

TEST(Misaligned, ValuesWithListsSurviveTheBytes) {
  EXPECT_TRUE(SurvivesInATable(kNode));
  EXPECT_TRUE(SurvivesInATable(kCheck));
  EXPECT_TRUE(SurvivesInATable(kSession));
  EXPECT_TRUE(SurvivesInATable(kEvent));
  EXPECT_TRUE(Survives(
      txn::Txn{{kv::Op{kv::Verb::kSet, "k", "v"}, catalog::NodeOp{catalog::Verb::kSet, kNode},
                catalog::CheckOp{catalog::Verb::kCas, kCheck, 7}}}));
  EXPECT_TRUE(Survives(session::Expire{{{"s", 1}}, {{"k", 2}, {"l", 3}}}));
}

class StoredTest : public ::testing::Test {
 protected:
  StoredTest() {
    std::ifstream file(std::string(KONSUL_SOURCE_DIR) + "/core/features/testdata/stored.txt");
    for (std::string name, hex; file >> name;) {
      if (name == "#") {
        std::getline(file, hex);
        continue;
      }
      file >> hex;
      stored_[name] = absl::HexStringToBytes(hex);
    }
  }
  template <typename Record>
  void ExpectRow(const std::string& name, const Record& record) {
    const auto decoded = record::Decode<Record>(stored_.at(name));
    ASSERT_TRUE(decoded.ok()) << name << ": " << decoded.status();
    EXPECT_EQ(*decoded, record) << name;
    stored_.erase(name);
  }
  template <typename Command>
  void ExpectCommand(const std::string& name, const Command& command) {
    Command decoded;
    ASSERT_TRUE(DecodeCommand(stored_.at(name), decoded)) << name;
    EXPECT_EQ(decoded, command) << name;
    stored_.erase(name);
  }

  std::map<std::string, std::string> stored_;
};

TEST_F(StoredTest, RowsOfOlderServersAreReadable) {
  ExpectRow("node", kNode);
  ExpectRow("node-empty", Node());
  ExpectRow("check", kCheck);
  ExpectRow("check-empty", Check());
  const segment::Segment web{"web", "d", {"10.0.0.0/8"}, {"db"}, 1, 2};
  ExpectRow("segment", web);
  ExpectCommand("segment-write", segment::Write{web, true});
  const mesh::Entry entry{"service-defaults", "Web", "{}", 1, 2};
  ExpectRow("config-entry", entry);
  ExpectCommand("config-write", mesh::Write{entry, true, 3, {"a", ""}, "d"});
  const xds::Report report{"n", "p", "web", {{"LDS", "no"}}, 1, 2};
  ExpectRow("proxy-report", report);
  ExpectCommand("proxy-report-write", report);
  const ca::Root root{"i", "n", 1, "k", "c", "b", "a", "r", {"m"}, true, "ec", 256, 2, 3};
  const ca::State authority{"current",    "consul",          "{}", true, {"r", "k"}, {"m", "l"},
                            {{"o", "x"}}, {{"o", "dc2", 4}}, 5,    6,    7};
  ExpectRow("ca-root", root);
  ExpectRow("ca-state", authority);
  ExpectCommand("ca-set", ca::Set{authority, {root}});
  ExpectRow("kv-schema", schema::Schema{"a/", 2, "{}", {"true"}, 3, 4});
  ExpectCommand("kv-schema-set", schema::Set{"a/", "{}", 0});
  ExpectCommand("kv-schema-remove", schema::Remove{"a/", 2});
  ExpectCommand("put-validated", kv::Put{.key = "a/b", .value = "1", .validated = 4});
  ExpectRow("event", kEvent);
  ExpectRow("event-empty", event::Event());
  ExpectRow("session", kSession);
  ExpectRow("session-empty", Session());
  ExpectRow("entry", kv::EntryView{.value = "value",
                                   .flags = 42,
                                   .create_index = 1,
                                   .modify_index = 2,
                                   .lock_index = 3,
                                   .session = "s1",
                                   .lock_slot = 512});
  ExpectRow("entry-empty", kv::EntryView());
  ExpectRow("result", Outcome{true, Index(12)});
  ExpectRow("result-refused", Outcome{false, Index(12), "no"});
  ExpectRow("result-txn", Outcome{true, Index(12), "", {}, {{"k", "e", "n", "c"}}});
  ExpectRow("result-errors", Outcome{false, Index(12), "", {{1, "x"}, {2, "y"}}, {}});
  ExpectCommand("put", kv::Put{"k", "v", 1, 0});
  ExpectCommand("put-plain", kv::Put{"k", "", 0});
  ExpectCommand("delete", kv::Delete{"k/", true});
  ExpectCommand("delete-cas", kv::Delete{"k", false, 7});
  ExpectCommand("lock", kv::Op{kv::Verb::kLock, "k", "v", 1, 2, "s1"});
  ExpectCommand(
      "txn",
      txn::Txn{{kv::Op{kv::Verb::kSet, "k", "v"}, catalog::NodeOp{catalog::Verb::kCas, kNode, 4},
                session::Destroy{"s1"}, catalog::CheckOp{catalog::Verb::kSet, kCheck, 6}}});
  ExpectCommand("session-create", session::Create{kSession});
  ExpectCommand("session-destroy", session::Destroy{"s1"});
  ExpectCommand("session-renew", session::Renew{"s1"});
  ExpectCommand("expire", session::Expire{{{"s1", 5}, {"s2", 6}}, {{"k", 7}}});
  ExpectCommand("register", catalog::Register{kNode, true, {kCheck, kCheck}});
  ExpectCommand("deregister", catalog::Deregister{"n1", "disk"});
  event::Event fired = kEvent;
  fired.ltime = fired.index = 0;
  ExpectCommand("event-fire", fired);
  ExpectCommand("restore-begin", Restore{"r1", Step::kBegin, 3, "rows"});
  ExpectCommand("restore-piece", Restore{"r1", Step::kPiece, 3, "rows"});
  ExpectCommand("restore-commit", Restore{"r1", Step::kCommit, 3, "rows"});
  ExpectCommand("restore-abort", Restore{"r1", Step::kAbort, 3, "rows"});
  EXPECT_TRUE(stored_.empty()) << stored_.begin()->first << " was not tried";
}

TEST(Command, StepsOfARestoreSurviveTheBytes) {
  for (const Step step : {Step::kBegin, Step::kPiece, Step::kCommit, Step::kAbort}) {
    const Restore restore{"id", step, 7, "rows"};
    EXPECT_TRUE(Survives(restore));
    const std::string bytes = EncodeCommand(restore);
    EXPECT_EQ(state::IsLongCommand(bytes), step == Step::kCommit);
    // Only the commit may say that it is one.
    std::string other = bytes;
    other.replace(4, 4, step == Step::kCommit ? "KCMD" : "KRST");
    Restore decoded;
    EXPECT_FALSE(DecodeCommand(other, decoded));
  }
}

// Damaged bytes are refused or decode to something; they are never followed out of the buffer
// (the sanitizers watch), nor become more than they are.
RC_GTEST_PROP(Command, DamagedBytesAreHarmless, (std::string key, std::string value)) {
  const bool txn = *rc::gen::arbitrary<bool>();
  std::string bytes = txn ? EncodeCommand(txn::Txn{{kv::Op{kv::Verb::kSet, key, value},
                                                    catalog::NodeOp{catalog::Verb::kSet, kNode}}})
                          : EncodeCommand(kv::Put{key, value, 7, 9});
  const size_t where = *rc::gen::inRange<size_t>(0, bytes.size());
  bytes[where] = static_cast<char>(*rc::gen::arbitrary<uint8_t>());
  bytes.resize(*rc::gen::inRange<size_t>(0, bytes.size() + 1));
  const std::string exact(bytes.begin(), bytes.end());
  txn::Txn all;
  DecodeCommand(exact, all);
  kv::Put put;
  if (DecodeCommand(exact, put)) RC_ASSERT(put.key.size() + put.value.size() <= exact.size());
}

TEST(Command, ForeignBytesAreRefused) {
  kv::Put put;
  for (const std::string& bytes :
       {std::string(), std::string("hello, is this a command?"), std::string(64, '\0'),
        record::Encode(kv::EntryView{.value = "v"}), EncodeCommand(kv::Delete{"k"})}) {
    EXPECT_FALSE(DecodeCommand(bytes, put));
  }
  EXPECT_EQ(state::CommandKind("hello, is this a command?"), 0);
  EXPECT_TRUE(absl::IsDataLoss(record::Decode<Outcome>("").status()));
  EXPECT_TRUE(absl::IsDataLoss(record::Decode<kv::EntryView>("abc").status()));
}

// The bytes are an on-disk format: a change of these is a change of docs/internals/formats/kv.md.
TEST(Command, BytesAreStable) {
  EXPECT_EQ(absl::BytesToHexString(EncodeCommand(kv::Put{"k", "v", 1, 0})),
            "140000004b434d440000000008000c0007000800080000000000000110000000"
            "0c001c00040008000c0014000c000000180000001c0000000100000000000000"
            "0000000000000000010000006b0000000100000076000000");
}

}  // namespace
}  // namespace konsul::features
