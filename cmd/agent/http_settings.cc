#include "cmd/agent/http_settings.h"

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cmd/agent/access.h"
#include "core/env/cidr.h"

namespace konsul::agent {
namespace {

absl::Status BlockEndpoints(const Values& values, Config& config) {
  config.http_policy.blocked_prefixes = values;
  return absl::OkStatus();
}

absl::Status AllowWrites(const Values& values, Config& config) {
  for (const std::string& network : values) {
    if (!env::IsInNetwork("", network).has_value())
      return Wrong(network, "a network such as 10.0.0.0/8");
  }
  config.http_policy.writer_networks = values;
  return absl::OkStatus();
}

absl::Status ResponseHeaders(const Values& values, Config& config) {
  for (const std::string& line : values) {
    const std::pair<std::string, std::string> header =
        absl::StrSplit(line, absl::MaxSplits(':', 1));
    const std::string name = absl::AsciiStrToLower(header.first);
    if (name.empty() || !absl::c_all_of(name, absl::ascii_isgraph) || name == "content-length" ||
        name == "transfer-encoding") {
      return Wrong(header.first, "the name of a header that can be added");
    }
    config.http_policy.response_headers[header.first] = header.second;
  }
  return absl::OkStatus();
}

}  // namespace

std::vector<Setting> HttpSettings() {
  const flags::Flag list{"", flags::Kind::kList};
  const auto adopt = [](const Config& from, Config& to) { to.http_policy = from.http_policy; };
  return {
      {list, "http_config.block_endpoints", BlockEndpoints,
       [](const Config& config) { return absl::StrJoin(config.http_policy.blocked_prefixes, ","); },
       adopt},
      {{"allow-write-http-from", flags::Kind::kList, "CIDR",
        "Accept HTTP writes only from this network. May be repeated. Default: any."},
       "http_config.allow_write_http_from",
       AllowWrites,
       [](const Config& config) { return absl::StrJoin(config.http_policy.writer_networks, ","); },
       adopt},
      {list, "http_config.response_headers", ResponseHeaders,
       [](const Config& config) {
         return absl::StrJoin(config.http_policy.response_headers, ",", absl::PairFormatter(":"));
       },
       adopt},
  };
}

}  // namespace konsul::agent
