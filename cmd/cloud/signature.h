// Requests that Amazon's cloud answers: signed with a secret that both know.
// Source: https://docs.aws.amazon.com/IAM/latest/UserGuide/create-signed-request.html (version 4)
#ifndef KONSUL_CMD_CLOUD_SIGNATURE_H_
#define KONSUL_CMD_CLOUD_SIGNATURE_H_

#include <string>

#include "core/base/time.h"
#include "core/http/message.h"

namespace konsul::cloud {

struct Credentials {
  std::string access_key_id;
  std::string secret_access_key;
  std::string session_token;  // of those that are lent for a time; else empty
};

struct Scope {
  std::string region;   // "eu-west-1"
  std::string service;  // "ec2"
  std::string host;     // what the request's Host header says
};

// If a request has this header, it stands for the body, which can then be streamed.
inline constexpr char kContentSha256[] = "X-Amz-Content-Sha256";

// Adds the headers that sign the request as it is: nothing of it may change afterwards. The
// parameters behind its path, if any, are sorted and escaped.
void Sign(const Credentials& credentials, const Scope& scope, WallTime now, http::Request& request);

}  // namespace konsul::cloud

#endif  // KONSUL_CMD_CLOUD_SIGNATURE_H_
