#include "core/agent/definition.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "core/agent/url.h"
#include "core/agent/verdict.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::agent {
namespace {

using ::testing::HasSubstr;

std::string WhyNotService(absl::string_view body) {
  return std::string(ReadService(body, "n1").status().message());
}
std::string WhyNotCheck(absl::string_view members) {
  return std::string(ReadCheck(absl::StrCat(R"({"Name":"c",)", members, "}")).status().message());
}

TEST(Definition, FillsInWhatIsLeftOpen) {
  const auto read = ReadService(R"({"name":"web","address":"10.0.0.1","port":80,
      "checks":[{"http":"http://10.0.0.1/","interval":"100ms"},{"CheckID":"x","ttl":"1m",
      "DeregisterCriticalServiceAfter":"1s"}]})",
                                "n1");
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_EQ(read->service.id, "web");
  EXPECT_EQ(read->service.node, "n1");
  EXPECT_EQ(read->service.weights, (catalog::Weights{1, 1}));
  ASSERT_EQ(read->service.tagged_addresses.size(), 2);
  EXPECT_EQ(read->service.tagged_addresses[0],
            (catalog::TaggedAddress{"lan_ipv4", "10.0.0.1", 80}));
  ASSERT_EQ(read->checks.size(), 2);
  EXPECT_EQ(read->checks[0].id, "service:web:1");
  EXPECT_EQ(read->checks[0].name, "Service 'web' check");
  EXPECT_EQ(read->checks[0].interval, 1s);
  EXPECT_EQ(read->checks[1].id, "x");
  EXPECT_EQ(read->checks[1].deregister_after, 1min);
}

TEST(Definition, SaysWhatIsWrong) {
  EXPECT_EQ(WhyNotService("{}"), "Missing service name");
  EXPECT_EQ(WhyNotService(R"({"Name":"a","Address":"0.0.0.0"})"), "Invalid service address");
  EXPECT_EQ(WhyNotService(R"({"Name":"a","Port":70000})"), "Invalid port 70000");
  EXPECT_EQ(WhyNotService(R"({"Name":"a","Weights":{"Passing":0}})"),
            "Invalid Weights: Passing must be greater than 0");
  EXPECT_EQ(WhyNotService(R"({"Name":"a","Check":{"TTL":"1s","Status":"odd"}})"),
            "Status for checks must 'passing', 'warning', 'critical'");
  EXPECT_EQ(WhyNotCheck(R"("TTL":"1s","Interval":"1s")"),
            "Invalid check: Interval and TTL cannot both be specified");
  EXPECT_EQ(WhyNotCheck(R"("Notes":"x")"), "Invalid check: TTL must be > 0 for TTL checks");
  EXPECT_THAT(WhyNotCheck(R"("TCP":"1.2.3.4:5")"), HasSubstr("Interval must be > 0"));
  EXPECT_THAT(WhyNotCheck(R"("HTTP":"http://127.0.0.1/","Interval":"1s","Method":"GET /\r\n")"),
              HasSubstr("a word such as GET"));
  EXPECT_THAT(WhyNotCheck(R"("GRPC":"x/y","Interval":"1s")"), HasSubstr("the port is missing"));
  EXPECT_THAT(WhyNotCheck(R"("OSService":"x","Interval":"1s")"), HasSubstr("is not supported"));
  EXPECT_EQ(WhyNotCheck(R"("HTTP":"http://127.0.0.1/","TCP":"127.0.0.1:1","Interval":"1s")"), "");
  EXPECT_THAT(WhyNotService(R"({"Name":"a","TaggedAddresses":5})"), HasSubstr("TaggedAddresses"));
  EXPECT_THAT(WhyNotService(R"({"Name":"a","Checks":[5]})"), HasSubstr("Request decode failed"));
  EXPECT_THAT(WhyNotService("5"), HasSubstr("Request decode failed"));
  EXPECT_THAT(WhyNotCheck(R"("HTTP":"http://a$b/","Interval":"1s")"),
              HasSubstr("\"a$b\" is neither an address nor the name of a host"));
  EXPECT_EQ(WhyNotCheck(R"("TTL":"1s","GRPC":"","Args":[])"), "");
  EXPECT_EQ(ReadCheck("{}").status().message(), "Missing check name");
}

TEST(Definition, IsWrittenAsInFilesToo) {
  const auto read = ReadService(R"({"name":"web","enable_tag_override":true,"meta":{"a_b":"c"},
      "check":{"id":"x","args":["a"],"interval":"5s","output_max_size":100,
      "deregister_critical_service_after":"2m"}})",
                                "n1");
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_TRUE(read->service.enable_tag_override);
  EXPECT_EQ(read->service.meta.count("a_b"), 1);
  EXPECT_EQ(read->checks[0].Kind(), CheckKind::kScript);
  EXPECT_EQ(read->checks[0].output_max, 100);
  EXPECT_EQ(read->checks[0].deregister_after, 2min);
}

// As HCL has them.
TEST(Definition, OneObjectIsAListOfOne) {
  const auto read = ReadService(R"({"name":"web","meta":[{"a":"b"}],"weights":[{"passing":2}],
      "checks":{"ttl":"1s"},"check":[{"ttl":"2s"},{"ttl":"3s"}]})",
                                "n1");
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_EQ(read->service.meta.at("a"), "b");
  EXPECT_EQ(read->service.weights.passing, 2);
  EXPECT_EQ(read->checks.size(), 3);
  EXPECT_EQ(ReadService(R"({"name":"web","check":{}})", "n1")->checks.size(), 0);
}

TEST(Url, HasAnAddressAndATarget) {
  const auto url = Url::Parse("http://localhost:8080?full#here");
  ASSERT_TRUE(url.ok()) << url.status();
  EXPECT_EQ(url->endpoint, (env::Endpoint{"localhost", 8080}));
  EXPECT_EQ(url->host, "localhost:8080");
  EXPECT_EQ(url->target, "/?full");
  EXPECT_EQ(Url::Parse("http://[::1]/a/b")->endpoint, (env::Endpoint{"::1", 80}));
  EXPECT_EQ(Url::Parse("http://127.0.0.1/a b")->target, "/a%20b");
  EXPECT_EQ(Url::Parse("https://127.0.0.1/a")->endpoint, (env::Endpoint{"127.0.0.1", 443}));
  EXPECT_TRUE(Url::Parse("https://127.0.0.1/a")->Resolve("/b")->is_secure);
  EXPECT_FALSE(Url::Parse("ftp://127.0.0.1/").ok());
}

// What several looks make of a check: 'p', 'w', 'c', and '-' where it stays as it was.
std::string After(Verdict verdict, absl::string_view looks) {
  std::string out;
  for (const char look : looks) {
    const auto status = verdict.After(look == 'p'   ? catalog::kPassing
                                      : look == 'w' ? catalog::kWarning
                                                    : catalog::kCritical);
    out += status ? (*status)[0] : '-';
  }
  return out;
}

TEST(Verdict, CountsLooksInARow) {
  EXPECT_EQ(After(Verdict({}), "pcwcp"), "pcwcp");
  const CheckDefinition patient{
      .success_before_passing = 2, .failures_before_warning = 2, .failures_before_critical = 3};
  EXPECT_EQ(After(Verdict(patient), "pcccpp"), "p-wc-p");
  EXPECT_EQ(After(Verdict(patient), "c"), "c");
}

}  // namespace
}  // namespace konsul::agent
