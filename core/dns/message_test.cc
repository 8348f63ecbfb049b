#include "core/dns/message.h"

#include <gtest/gtest.h>

#include <string>

#include "core/dns/records.h"
#include "tests/support/core/dns/show.h"

namespace konsul::dns {
namespace {

using namespace std::string_literals;  // NOLINT: bytes with zeros among them

std::string Header(int questions = 1, int additional = 0) {
  return "\0\7\1\0\0"s + static_cast<char>(questions) + "\0\0\0\0\0"s +
         static_cast<char>(additional);
}
Name NameOf(absl::string_view text) { return Name::Parse(text).value(); }

TEST(NameTest, ComparesWithoutCase) {
  const Name name = NameOf("Web.Service.consul.");
  EXPECT_EQ(name.size(), 3U);
  EXPECT_EQ(name[0], "Web");
  EXPECT_EQ(name.ToText(), "Web.Service.consul.");
  EXPECT_TRUE(name == NameOf("wEB.service.CONSUL"));
  EXPECT_TRUE(name.EndsWith(NameOf("consul")));
  EXPECT_TRUE(name.EndsWith(Name()));
  EXPECT_FALSE(name.EndsWith(NameOf("sul")));
  EXPECT_FALSE(NameOf("consul").EndsWith(name));
}

TEST(NameTest, HasLimits) {
  const std::string label(63, 'a');
  EXPECT_TRUE(Name::Parse(label).ok());
  EXPECT_FALSE(Name::Parse(label + "a").ok());
  EXPECT_FALSE(Name::Parse("a..b").ok());
  const std::string three = label + "." + label + "." + label + ".";
  EXPECT_EQ(NameOf(three + std::string(61, 'b')).wire().size(), Name::kBytesMax);
  EXPECT_EQ(Name::Parse(three + std::string(62, 'b')).status().message(),
            "\"" + three + std::string(62, 'b') +
                "\" is no domain name: between its dots are 1 to 63 characters, and 253 are the "
                "most in all");
}

TEST(NameTest, ShowsOddBytes) {
  Name name;
  ASSERT_TRUE(name.Append("a.b c"));
  EXPECT_EQ(name.ToText(), "a\\046b\\032c.");
  EXPECT_EQ(Name().ToText(), ".");
}

TEST(ReaderTest, FollowsPointersBackOnly) {
  const std::string message = "\3web\0\2db\xc0\0\xc0\5\xc0\x0b"s;
  const auto at = [&](size_t from) {
    Reader reader(message);
    (void)reader.Bytes(from);
    const Name name = reader.ReadName();
    return reader.ok() ? name.ToText() : "malformed";
  };
  EXPECT_EQ(at(0), "web.");
  EXPECT_EQ(at(5), "db.web.");
  EXPECT_EQ(at(10), "db.web.");
  EXPECT_EQ(at(12), "malformed");  // to the middle of a pointer, which is no label
  const std::string loop = "\xc0\0"s;
  Reader itself(loop);
  (void)itself.ReadName();
  EXPECT_FALSE(itself.ok());
}

TEST(QueryTest, IsReadWithItsOptions) {
  const auto query =
      ReadQuery(Ask("SRV web.service.consul id=7 rd edns=4096 subnet=000118000a0000"));
  ASSERT_TRUE(query);
  EXPECT_EQ(query->error, Rcode::kNoError);
  EXPECT_EQ(query->id, 7);
  EXPECT_EQ(query->type, Type::kSrv);
  EXPECT_EQ(query->name.ToText(), "web.service.consul.");
  ASSERT_TRUE(query->edns);
  EXPECT_EQ(query->edns->udp_max, 4096U);
  EXPECT_EQ(query->edns->subnet, "\0\1\x18\0\n\0\0"s);
}

TEST(QueryTest, SaysWhatIsWrong) {
  const std::string question = "\3web\0\0\1\0\1"s;
  const std::string opt = "\0\0\x29\4\0\0\0\0\0\0\0"s;
  const auto error = [](const std::string& packet) {
    const auto query = ReadQuery(packet);
    return query ? static_cast<int>(query->error) : -1;
  };
  EXPECT_EQ(error(Header() + question), 0);
  EXPECT_EQ(error(""), -1);
  EXPECT_EQ(error(Header().substr(0, 11)), -1);
  std::string answer = Header() + question;
  answer[2] = '\x81';
  EXPECT_EQ(error(answer), -1);
  std::string update = Header() + question;
  update[2] = 5 << 3;
  EXPECT_EQ(error(update), 4);
  EXPECT_EQ(error(Header(0)), 1);
  EXPECT_EQ(error(Header(2) + question + question), 1);
  EXPECT_EQ(error(Header() + question.substr(0, 7)), 1);
  EXPECT_EQ(error(Header() + "\xc0\x0c\0\1\0\1"s), 1);
  EXPECT_EQ(error(Header(1, 1) + question + opt), 0);
  EXPECT_EQ(error(Header(1, 1) + question), 1);
  EXPECT_EQ(error(Header(1, 2) + question + opt + opt), 1);
  EXPECT_EQ(error(Header(1, 9) + question + opt), 1);
  std::string newer = opt;
  newer[6] = 1;
  EXPECT_EQ(error(Header(1, 1) + question + newer), 16);
}

TEST(QueryTest, RefusesSubnetsThatMakeNoSense) {
  for (const char* subnet : {"0001", "000318000a0000", "000118000a00", "000118080a0000",
                             "000114000a001f", "0001210000000000ff"}) {
    const auto query = ReadQuery(Ask(absl::StrCat("A a.consul edns=1232 subnet=", subnet)));
    EXPECT_EQ(query->error, Rcode::kFormErr) << subnet;
  }
}

TEST(QueryTest, TakesCookiesOfTheRightSize) {
  for (size_t size = 0; size <= 50; ++size) {
    const std::string cookie = std::string(2 * size, 'a');
    const auto query = ReadQuery(Ask(absl::StrCat("A a.consul edns=1232 cookie=", cookie)));
    const bool good = size == 8 || (size >= 16 && size <= 40);
    EXPECT_EQ(query->error, good ? Rcode::kNoError : Rcode::kFormErr) << size;
    EXPECT_EQ(query->edns->cookie.size(), good ? size : 0);
  }
}

// Of an instance on this node.
Record SrvRecord(size_t node) {
  const Name name = NameOf(absl::StrCat("n", node, ".node.dc1.consul"));
  Record record(Type::kSrv, 0, absl::StrCat("\0\1\0\1\0\x50"s, name.wire()), 6);
  record.AddMore(AddressRecord("\n\0\0\1"s, 0));
  return record;
}

TEST(WriterTest, HasRoomForAllOrNothingOfAnAnswer) {
  const auto query = ReadQuery(Ask("SRV web.service.consul edns=600 cookie=0123456789abcdef"));
  for (size_t size = 100; size < 600; ++size) {
    Writer writer(*query, size);
    while (writer.Answer(SrvRecord(10 + writer.answers()))) {
    }
    const size_t answers = writer.answers();
    const std::string message = writer.Finish(Rcode::kNoError, {});
    EXPECT_LE(message.size(), size);
    const std::string text = Show(message);
    size_t more = 0;
    for (size_t at = 0; (at = text.find("additional: n", at)) != std::string::npos; ++at) {
      ++more;
    }
    EXPECT_EQ(more, answers) << text;
  }
}

TEST(WriterTest, SpellsNamesThatNoPointerReaches) {
  const auto query = ReadQuery(Ask("SRV web.service.consul"));
  Writer writer(*query, kTcpMax);
  while (writer.Answer(SrvRecord(1000 + writer.answers()))) {
  }
  EXPECT_GT(writer.answers(), 700U);
  const std::string text = Show(writer.Finish(Rcode::kNoError, {}));
  EXPECT_NE(text, "MALFORMED\n");
  EXPECT_EQ(text.find("additional: n1000.node.dc1.consul. 0 A 10.0.0.1\nadditional: "),
            text.find("additional: "));
}

TEST(WriterTest, SaysOnceWhatGoesWithSeveralAnswers) {
  const auto query = ReadQuery(Ask("SRV web.service.consul"));
  Writer writer(*query, kPlainUdpMax);
  for (const size_t node : {1, 2, 1, 1}) EXPECT_TRUE(writer.Answer(SrvRecord(node)));
  EXPECT_EQ(Show(writer.Finish(Rcode::kNoError, {.authoritative = true})),
            "0 SRV 1 1 80 n1.node.dc1.consul.\n0 SRV 1 1 80 n1.node.dc1.consul.\n"
            "0 SRV 1 1 80 n1.node.dc1.consul.\n0 SRV 1 1 80 n2.node.dc1.consul.\n"
            "additional: n1.node.dc1.consul. 0 A 10.0.0.1\n"
            "additional: n2.node.dc1.consul. 0 A 10.0.0.1\n");
}

TEST(ShortenedTest, IsNoLongerThanTheQuestion) {
  for (const char* text : {"A web.service.consul",
                           "ANY a.b edns=4096 subnet=000118000a0000 cookie=0123456789abcdef"}) {
    const std::string question = Ask(text);
    const std::string answer = Shortened(*ReadQuery(question), question.size());
    EXPECT_LE(answer.size(), question.size());
    EXPECT_EQ(Show(answer).substr(0, 10), "NOERROR tc");
  }
}

}  // namespace
}  // namespace konsul::dns
