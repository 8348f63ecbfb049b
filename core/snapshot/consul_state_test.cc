#include "core/snapshot/consul_state.h"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <fstream>
#include <map>
#include <sstream>

#include "absl/strings/escaping.h"
#include "absl/strings/str_split.h"
#include "core/acl/records.h"
#include "core/record/codec.h"
#include "core/snapshot/records.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::snapshot {
namespace {

using state::Table;
using ::testing::HasSubstr;

// Saved by `consul agent -dev` 1.7.3 with a locked key, an external service and a prepared query.
std::string Saved(const std::string& suffix = "") {
  std::ostringstream bytes;
  bytes
      << std::ifstream(KONSUL_SOURCE_DIR "/fuzz/corpus/consul_state/consul-1.7.3" + suffix).rdbuf();
  return bytes.str();
}

struct Imported {
  absl::Status status;
  std::string skipped;
  std::map<Table, std::vector<std::string>> rows;
};

Imported Import(absl::string_view bytes, size_t bytes_max = ConsulState::kBytesMax) {
  fiber::StackPool stacks;
  fiber::Scheduler scheduler(stacks);
  fiber::Group group(scheduler);
  Imported out;
  group.Spawn("import", [&] {
    ConsulState imported(scheduler, bytes_max);
    for (size_t at = 0; at < bytes.size() && out.status.ok(); at += 3)
      out.status = imported.Push(bytes.substr(at, 3));
    out.status.Update(imported.Finish({}));
    out.skipped = imported.Skipped();
    const auto rows = imported.Rows();
    for (state::Row row; rows->Next(row).value();) out.rows[row.table].emplace_back(row.value);
  });
  while (!group.empty()) scheduler.Run(Instant{0});
  return out;
}

TEST(ConsulState, BecomesRows) {
  Imported imported = Import(Saved() + "\x63\x91\xc0");
  ASSERT_TRUE(imported.status.ok()) << imported.status;
  EXPECT_THAT(imported.skipped, AllOf(HasSubstr("Autopilot (1)"), HasSubstr("Unknown(99) (1)")));
  const auto key = record::Decode<kv::EntryView>(imported.rows[Table::kKv].at(0)).value();
  const auto session =
      record::Decode<session::Session>(imported.rows[Table::kSessions].at(0)).value();
  EXPECT_EQ(key.value, "\xff\xfe");
  EXPECT_EQ(key.flags, UINT64_MAX);
  EXPECT_EQ(key.session, session.id);
  EXPECT_EQ(session.ttl, 1h);
  ASSERT_EQ(imported.rows[Table::kServices].size(), 1) << "without the service consul";
  const auto service = record::Decode<catalog::Service>(imported.rows[Table::kServices][0]).value();
  EXPECT_EQ(service.port, 80);
  EXPECT_TRUE(service.proxy.empty());
  EXPECT_EQ(imported.rows[Table::kNodes].size(), 2);
  EXPECT_EQ(imported.rows[Table::kChecks].size(), 2);
  EXPECT_EQ(imported.rows[Table::kQueries].size(), 1);
}

// Saved by Consul 1.7.3 with ACLs; one of its policies has a key that Consul ignores.
TEST(ConsulState, BringsAclObjectsWithTheirSecrets) {
  Imported imported = Import(Saved("-acl"));
  ASSERT_TRUE(imported.status.ok()) << imported.status;
  EXPECT_THAT(imported.skipped, Not(HasSubstr("ACL")));
  std::map<std::string, std::string> secrets;
  for (const std::string& row : imported.rows[Table::kAclTokens]) {
    const auto token = record::Decode<acl::Token>(row).value();
    secrets[token.description] = token.secret;
  }
  EXPECT_EQ(secrets["Master Token"], "00000001-aaaa-4bbb-8ccc-000000000001");
  EXPECT_TRUE(secrets.contains("expiring"));
  EXPECT_EQ(imported.rows[Table::kAclPolicies].size(), 3);
  EXPECT_EQ(imported.rows[Table::kAclRoles].size(), 1);
  EXPECT_EQ(imported.rows[Table::kAclMethods].size(), 1);
  EXPECT_EQ(imported.rows[Table::kAclBindingRules].size(), 2);
  EXPECT_EQ(imported.rows[Table::kAclBootstrap].size(), 1);
}

// Strings and objects only.
std::string Pack(const boost::json::value& value) {
  const auto head = [](char type, size_t size) {
    return std::string{type, static_cast<char>(size >> 8), static_cast<char>(size)};
  };
  if (const auto* text = value.if_string()) return head('\xda', text->size()) + text->c_str();
  std::string packed = head('\xde', value.as_object().size());
  for (const auto& [key, member] : value.as_object()) packed += Pack(key) + Pack(member);
  return packed;
}

std::string Record(char type, const std::string& json) {
  return type + Pack(boost::json::parse(json));
}

TEST(ConsulState, SkipsWhatItCannotStoreAndWhatDependsOnThat) {
  const std::string id = "00000000-0000-4000-8000-000000000001";
  Imported imported =
      Import(Pack(boost::json::object()) + Record(0, R"({"Node":"n","Address":"a"})") +
             Record(0, R"({"Node":"n","Service":{"Service":"web","Meta":{"consul-x":"1"}}})") +
             Record(0, R"({"Node":"n","Check":{"Node":"n","CheckID":"c","ServiceID":"web"}})") +
             Record(3, R"({"Node":"gone","ID":")" + id + "\"}") +
             Record(2, R"({"Key":"lock","Value":"v","Session":")" + id + "\"}") +
             Record(2, R"({"Key":")" + std::string(600, 'k') + "\"}") +
             Record(17, R"({"SecretID":"s","Rules":"x","AccessorID":")" + id + "\"}"));
  ASSERT_TRUE(imported.status.ok()) << imported.status;
  EXPECT_THAT(imported.skipped, AllOf(HasSubstr("consul-"), HasSubstr("511 bytes"),
                                      HasSubstr("depends on"), HasSubstr("legacy token")));
  EXPECT_EQ(record::Decode<kv::EntryView>(imported.rows[Table::kKv].at(0))->session, "");
  EXPECT_EQ(imported.rows.size(), 3) << "the node, the key, and that ACLs are bootstrapped";
  EXPECT_THAT(Import(Saved() + Record(19, R"({"Name":"p","Rules":"{","ID":")" + id + "\"}"))
                  .status.ToString(),
              HasSubstr("(ACLPolicy) of Consul's snapshot cannot be imported"));
}

TEST(ConsulState, IsBounded) {
  const auto error = [](const std::string& more) {
    return Import(Saved() + more).status.ToString();
  };
  EXPECT_THAT(error("\x02\xdd\xff\xff\xff\xff"), HasSubstr("ends within record"));
  EXPECT_THAT(error("\x02" + std::string(100, '\x91')), HasSubstr("24 levels"));
  EXPECT_THAT(error("\x02\xc1"), HasSubstr("malformed MessagePack"));
  EXPECT_THAT(Import(Saved(), 500).status.ToString(), HasSubstr("500 bytes of memory"));
}

TEST(MessagePack, ReadsEveryTypeInChunksOfAnySize) {
  const std::string packed = absl::HexStringToBytes(
      "9ac0c3cfffffffffffffffffd1ff00ca7fc00000a0c40161d5746162c701746181a16b90");
  for (size_t size = 1; size <= packed.size(); ++size) {
    MessagePackReader reader;
    std::optional<boost::json::value> value;
    for (absl::string_view chunk : absl::StrSplit(packed, absl::ByLength(size)))
      value = reader.Read(chunk, false).value();
    EXPECT_EQ(boost::json::serialize(value.value()),
              R"([null,true,18446744073709551615,-256,null,"","a","tab","ta",{"k":[]}])");
  }
}

}  // namespace
}  // namespace konsul::snapshot
