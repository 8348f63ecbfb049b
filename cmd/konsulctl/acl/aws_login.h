// The bearer token of the aws-iam auth method (core/acl/aws_provider.cc).
#ifndef KONSUL_CMD_KONSULCTL_ACL_AWS_LOGIN_H_
#define KONSUL_CMD_KONSULCTL_ACL_AWS_LOGIN_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/flags/flags.h"
#include "core/env/env.h"

namespace konsul::ctl {

std::vector<flags::Flag> WithAwsLoginFlags(std::vector<flags::Flag> own);
// Signs with this machine's AWS credentials. Suspends, and fails as cloud::Aws does.
absl::StatusOr<std::string> AwsBearerToken(const env::Env& env, const flags::Parsed& parsed);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_ACL_AWS_LOGIN_H_
