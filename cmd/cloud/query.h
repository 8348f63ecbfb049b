// What a `retry_join` says that names no servers, but how they are found.
#ifndef KONSUL_CMD_CLOUD_QUERY_H_
#define KONSUL_CMD_CLOUD_QUERY_H_

#include <string>

#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "cmd/cloud/signature.h"
#include "core/record/field.h"

namespace konsul::cloud {

// Machines or pods with a tag.
struct Query {
  std::string tag_key;
  std::string tag_value;
  std::string region;                    // empty: that of this machine
  std::string addr_type = "private_v4";  // or public_v4, public_v6
  std::string endpoint;                  // a URL; empty: Amazon's
  Credentials credentials;               // empty: as Aws finds them
  std::string provider = "aws";
  record::Texts options = {};  // of other providers, in place of the members above
};

// "provider=aws tag_key=consul tag_value=server"; values with spaces stand in quotes.
// InvalidArgument says what is wrong, or which clouds there are.
absl::StatusOr<Query> ParseQuery(absl::string_view text);

}  // namespace konsul::cloud

#endif  // KONSUL_CMD_CLOUD_QUERY_H_
