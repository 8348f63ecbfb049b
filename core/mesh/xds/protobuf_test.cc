#include "core/mesh/xds/protobuf.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <boost/json.hpp>
#include <fstream>
#include <string>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"

namespace konsul::xds {
namespace {

namespace json = boost::json;
using ::testing::HasSubstr;

constexpr absl::string_view kCluster = "envoy.config.cluster.v3.Cluster";

std::string ErrorOf(const char* cluster) {
  return std::string(Encode(kCluster, json::parse(cluster)).status().message());
}

json::value RoundTrip(absl::string_view type, const char* text, Sensitive how = Sensitive::kShown) {
  return Decode(type, Encode(type, json::parse(text)).value(), how).value();
}

TEST(Protobuf, AgreesWithPythonsProtobuf) {
  std::ifstream file(KONSUL_SOURCE_DIR "/core/mesh/xds/testdata/messages.jsonl");
  int count = 0;
  for (std::string line; std::getline(file, line); ++count) {
    const json::value row = json::parse(line);
    const std::string type = row.at("type").as_string().c_str();
    const std::string hex = row.at("hex").as_string().c_str();
    for (const char* style : {"json", "camel"}) {
      const auto bytes = Encode(type, row.at(style));
      ASSERT_TRUE(bytes.ok()) << type << ": " << bytes.status();
      EXPECT_EQ(absl::BytesToHexString(*bytes), hex) << type << " " << style;
    }
    EXPECT_EQ(Decode(type, absl::HexStringToBytes(hex)).value(), row.at("json")) << type;
  }
  EXPECT_GT(count, 80);
}

TEST(Protobuf, BytesDoNotDependOnOrderOrDefaults) {
  const auto encode = [](const char* text) { return Encode(kCluster, json::parse(text)).value(); };
  EXPECT_EQ(encode(R"({"name":"a","metadata":{"filter_metadata":{"x":{"p":1,"q":2},"y":{}}}})"),
            encode(R"({"metadata":{"filterMetadata":{"y":{},"x":{"q":2.0,"p":1}}},"name":"a",
                       "lb_policy":"round_robin","alt_stat_name":"","connect_timeout":null})"));
  EXPECT_EQ(encode("{}"), "");
}

TEST(Protobuf, ErrorsNameThePath) {
  EXPECT_EQ(ErrorOf(R"({"circuit_breakers":{"thresholds":[{},{"max_requests":-1}]}})"),
            "circuit_breakers.thresholds[1].max_requests: expected an unsigned 32-bit integer");
  EXPECT_THAT(ErrorOf(R"({"per_connection_buffer_limit_bytes":1.5})"), HasSubstr("integer"));
  EXPECT_THAT(ErrorOf(R"({"per_connection_buffer_limit_bytes":4294967296})"), HasSubstr("32-bit"));
  EXPECT_THAT(ErrorOf(R"({"nmae":"a"})"), HasSubstr("has no field \"nmae\""));
  EXPECT_THAT(ErrorOf(R"({"lb_policy":"FASTEST"})"), HasSubstr("lb_policy: expected a value of"));
  EXPECT_THAT(ErrorOf(R"({"type":"EDS","cluster_type":{}})"), HasSubstr("only one of"));
  EXPECT_THAT(ErrorOf(R"({"lb_policy":1,"lbPolicy":2})"), HasSubstr("only one of"));
  EXPECT_THAT(ErrorOf(R"({"health_checks":[null]})"), HasSubstr("health_checks[0]: expected"));
  EXPECT_THAT(ErrorOf(R"({"typed_extension_protocol_options":{"k":{"a":1}}})"),
              HasSubstr("options[\"k\"]: expected a member \"@type\""));
  for (const char* duration : {"5", "5ms", "s", "1.s", "--1s", "1.0000000001s", "999999999999s"}) {
    EXPECT_THAT(ErrorOf(absl::StrCat(R"({"connect_timeout":")", duration, "\"}").c_str()),
                HasSubstr("connect_timeout: expected a duration"));
  }
  EXPECT_THAT(std::string(Decode(kCluster, "\x1a\x02\x12\x05").status().message()),
              HasSubstr("eds_cluster_config.service_name: malformed"));
}

TEST(Protobuf, NestingIsLimited) {
  constexpr absl::string_view kPrincipal = "envoy.config.rbac.v3.Principal";
  json::value nested = json::object();
  for (int depth = 1; depth < kDepthMax; ++depth) nested = json::object{{"not_id", nested}};
  const std::string bytes = Encode(kPrincipal, nested).value();
  EXPECT_EQ(Decode(kPrincipal, bytes).value(), nested);
  EXPECT_FALSE(Encode(kPrincipal, json::object{{"not_id", nested}}).ok());
  const std::string deeper = bytes.substr(0, 1) + static_cast<char>(bytes.size()) + bytes;
  EXPECT_THAT(std::string(Decode(kPrincipal, deeper).status().message()), HasSubstr("too deeply"));
}

TEST(Protobuf, OtherExtensionsBecomeTypedStructs) {
  EXPECT_EQ(RoundTrip("google.protobuf.Any", R"({"@type":"type.googleapis.com/a.B","c":"d"})"),
            json::parse(R"({"@type":"type.googleapis.com/xds.type.v3.TypedStruct",
                            "type_url":"type.googleapis.com/a.B","value":{"c":"d"}})"));
}

TEST(Protobuf, RedactsPrivateKeys) {
  EXPECT_EQ(RoundTrip("envoy.extensions.transport_sockets.tls.v3.Secret",
                      R"({"name":"n","tls_certificate":{"private_key":{"inline_string":"k"}}})",
                      Sensitive::kRedacted),
            json::parse(R"({"name":"n","tls_certificate":{"private_key":"[redacted]"}})"));
}

}  // namespace
}  // namespace konsul::xds
