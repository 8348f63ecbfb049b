#include <gtest/gtest.h>

#include "core/acl/provider.h"

namespace konsul::acl {
namespace {

// `consul login` signs for its region's endpoint (Consul pull request 12774).
TEST(AwsProvider, FollowsOnlyRegionalEndpointsOfSts) {
  for (const char* url :
       {"https://sts.eu-west-1.amazonaws.com/", "https://sts-fips.us-gov-east-1.amazonaws.com",
        "https://sts.cn-north-1.amazonaws.com.cn/", "https://sts.eusc-de-east-1.amazonaws.eu/"}) {
    EXPECT_EQ(StsEndpointFor(url), url);
  }
  for (const char* url :
       {"", "http://sts.eu-west-1.amazonaws.com/", "https://sts.s3-us-west-2.amazonaws.com/",
        "https://sts.eu-west-1.amazonaws.com.example.com/",
        "https://sts.eu-west-1.amazonaws.com@example.com/",
        "https://sts.eu-west-1.amazonaws.com/?Action=AssumeRole"}) {
    EXPECT_EQ(StsEndpointFor(url), "https://sts.amazonaws.com/") << url;
  }
}

}  // namespace
}  // namespace konsul::acl
