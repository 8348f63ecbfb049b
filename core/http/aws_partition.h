// The partitions of AWS, each of which has its own domain and IAM endpoint. Pure.
#ifndef KONSUL_CORE_HTTP_AWS_PARTITION_H_
#define KONSUL_CORE_HTTP_AWS_PARTITION_H_

#include "absl/strings/match.h"
#include "absl/strings/string_view.h"

namespace konsul::http {

struct AwsPartition {
  const char* name;  // as in ARNs
  const char* region_prefix;
  const char* domain;
  const char* iam_url;
  const char* iam_region;  // the only one that IAM accepts signatures for
};

inline constexpr AwsPartition kAwsCommercial = {"aws", "", "amazonaws.com",
                                                "https://iam.amazonaws.com/", "us-east-1"};
inline constexpr AwsPartition kOtherAwsPartitions[] = {
    {"aws-cn", "cn-", "amazonaws.com.cn", "https://iam.cn-north-1.amazonaws.com.cn/", "cn-north-1"},
    {"aws-us-gov", "us-gov-", "amazonaws.com", "https://iam.us-gov.amazonaws.com/",
     "us-gov-west-1"},
    {"aws-eusc", "eusc-", "amazonaws.eu", "https://iam.eusc-de-east-1.amazonaws.eu/",
     "eusc-de-east-1"}};

// By its name or one of its regions; kAwsCommercial for anything else.
inline const AwsPartition& AwsPartitionOf(absl::string_view name_or_region) {
  for (const AwsPartition& each : kOtherAwsPartitions) {
    if (name_or_region == each.name || absl::StartsWith(name_or_region, each.region_prefix))
      return each;
  }
  return kAwsCommercial;
}

}  // namespace konsul::http

#endif  // KONSUL_CORE_HTTP_AWS_PARTITION_H_
