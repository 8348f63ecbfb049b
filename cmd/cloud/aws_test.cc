#include "cmd/cloud/aws.h"

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace konsul::cloud {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// The example of Amazon's documentation.
TEST(Signature, IsAmazons) {
  http::Request request = http::Request::Make("GET", "/?Action=ListUsers&Version=2010-05-08");
  request.headers.Set("Content-Type", "application/x-www-form-urlencoded; charset=utf-8");
  Sign({.access_key_id = "AKIDEXAMPLE",
        .secret_access_key = "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY",
        .session_token = ""},
       {.region = "us-east-1", .service = "iam", .host = "iam.amazonaws.com"},
       WallTime{1'440'938'160'000'000'000}, request);
  EXPECT_EQ(request.headers.Get("Authorization").value(),
            "AWS4-HMAC-SHA256 Credential=AKIDEXAMPLE/20150830/us-east-1/iam/aws4_request, "
            "SignedHeaders=content-type;host;x-amz-date, "
            "Signature=5d672d79c15b13162d9279b0855cfba6789a8edb4c82c400e06b5924a6f2b5d7");
}

// The PUT example of the S3 documentation, whose body is "Welcome to Amazon S3.".
TEST(Signature, CoversAStreamedBodyByItsHeader) {
  http::Request request = http::Request::Make("PUT", "/test%24file.text");
  request.headers.Set("Date", "Fri, 24 May 2013 00:00:00 GMT");
  request.headers.Set("X-Amz-Storage-Class", "REDUCED_REDUNDANCY");
  request.headers.Set(kContentSha256,
                      "44ce7dd67c959e0d3524ffac1771dfbba87d2b6b4b4e99e42034a8b803f8b072");
  Sign({"AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", ""},
       {.region = "us-east-1", .service = "s3", .host = "examplebucket.s3.amazonaws.com"},
       WallTime{1'369'353'600'000'000'000}, request);
  EXPECT_THAT(std::string(request.headers.Get("Authorization").value()),
              HasSubstr("=98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd"));
}

TEST(Query, IsReadAsPeopleWriteIt) {
  const auto query = ParseQuery(
      "provider=aws  region=eu-west-1 tag_key=role tag_value=\"consul server\" "
      "addr_type=public_v4 access_key_id=a secret_access_key=b");
  ASSERT_TRUE(query.ok()) << query.status();
  EXPECT_EQ(query->region, "eu-west-1");
  EXPECT_EQ(query->tag_value, "consul server");
  EXPECT_EQ(query->addr_type, "public_v4");
  EXPECT_EQ(query->credentials.secret_access_key, "b");
}

TEST(Query, SaysWhatWorks) {
  const auto error = [](absl::string_view text) {
    return std::string(ParseQuery(text).status().message());
  };
  EXPECT_THAT(error("provider=linode tag_name=a"), HasSubstr("aws, gce, azure or k8s"));
  EXPECT_THAT(error("provider=aws tag_kye=a tag_value=b"), HasSubstr("\"tag_kye\" is not"));
  EXPECT_THAT(error("provider=aws tag_key=a"), HasSubstr("needs tag_key=KEY and tag_value=VALUE"));
  EXPECT_THAT(error("provider=aws tag_key=\"a"), HasSubstr("a quote is not closed"));
  EXPECT_THAT(error("provider=aws tag_key=a tag_value=b addr_type=v4"), HasSubstr("addr_type is"));
}

TEST(Credentials, OfTheSharedFile) {
  const std::string file =
      "[other]\naws_access_key_id = x\naws_secret_access_key = y\n"
      "[ default ]\r\naws_access_key_id=a\r\naws_secret_access_key = b=c\n# comment\n";
  EXPECT_EQ(ReadCredentials(file, "default")->secret_access_key, "b=c");
  EXPECT_EQ(ReadCredentials(file, "other")->access_key_id, "x");
  EXPECT_FALSE(ReadCredentials(file, "none").has_value());
  EXPECT_FALSE(ReadCredentials("[default", "default").has_value());
}

TEST(Addresses, OfAnAnswer) {
  const std::string xml = R"(<?xml version="1.0" encoding="UTF-8"?>
<DescribeInstancesResponse xmlns="http://ec2.amazonaws.com/doc/2016-11-15/"><reservationSet>
  <item><instancesSet>
    <item><instanceId>i-1</instanceId><privateIpAddress>10.0.0.1</privateIpAddress>
      <ipAddress>54.0.0.1</ipAddress>
      <networkInterfaceSet><item><privateIpAddress>10.9.9.9</privateIpAddress></item></networkInterfaceSet>
    </item>
    <item><privateIpAddress>10.0.0.2</privateIpAddress></item>
  </instancesSet></item>
  <item><instancesSet><item><privateIpAddress>10.0.0.3</privateIpAddress></item></instancesSet></item>
</reservationSet></DescribeInstancesResponse>)";
  EXPECT_THAT(ReadAddresses(xml, "private_v4").value(),
              ElementsAre("10.0.0.1", "10.0.0.2", "10.0.0.3"));
  EXPECT_THAT(ReadAddresses(xml, "public_v4").value(), ElementsAre("54.0.0.1"));
  EXPECT_THAT(ReadAddresses("<a/>", "private_v4").value(), IsEmpty());
  EXPECT_FALSE(ReadAddresses("<a", "private_v4").ok());
}

}  // namespace
}  // namespace konsul::cloud
