#include "cmd/cloud/query.h"

#include <map>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/base/status.h"

namespace konsul::cloud {
namespace {

// The next word, without the quotes around parts of it.
absl::StatusOr<std::string> TakeWord(absl::string_view& text) {
  std::string word;
  bool quoted = false;
  size_t at = 0;
  for (; at < text.size() && (quoted || !absl::ascii_isspace(text[at])); ++at) {
    if (text[at] == '"') {
      quoted = !quoted;
    } else {
      if (text[at] == '\\' && at + 1 < text.size()) ++at;
      word += text[at];
    }
  }
  if (quoted) return absl::InvalidArgumentError("a quote is not closed");
  text.remove_prefix(at);
  return word;
}

}  // namespace

absl::StatusOr<Query> ParseQuery(absl::string_view text) {
  Query query;
  std::string provider, service = "ec2";
  const std::map<absl::string_view, std::string*> places = {
      {"provider", &provider},
      {"service", &service},
      {"tag_key", &query.tag_key},
      {"tag_value", &query.tag_value},
      {"region", &query.region},
      {"addr_type", &query.addr_type},
      {"endpoint", &query.endpoint},
      {"access_key_id", &query.credentials.access_key_id},
      {"secret_access_key", &query.credentials.secret_access_key},
      {"session_token", &query.credentials.session_token}};
  std::string unknown;
  for (text = absl::StripLeadingAsciiWhitespace(text); !text.empty();
       text = absl::StripLeadingAsciiWhitespace(text)) {
    KONSUL_ASSIGN_OR_RETURN(const std::string word, TakeWord(text));
    const size_t equals = word.find('=');
    const auto place = places.find(absl::string_view(word).substr(0, equals));
    if (equals == std::string::npos || place == places.end()) {
      unknown = word.substr(0, equals);
    } else {
      *place->second = word.substr(equals + 1);
    }
  }
  if (provider != "aws") {
    return absl::InvalidArgumentError(
        absl::StrCat("machines of \"", provider,
                     "\" cannot be looked up: provider=aws can; elsewhere, name the servers, by "
                     "address or by a name that leads to them"));
  }
  if (!unknown.empty()) {
    return absl::InvalidArgumentError(
        absl::StrCat("\"", unknown,
                     "\" is not understood with provider=aws; there are tag_key, "
                     "tag_value, region, addr_type, endpoint, access_key_id, secret_access_key and "
                     "session_token"));
  }
  if (service != "ec2") {
    return absl::InvalidArgumentError(
        "provider=aws knows machines, service=ec2, and no containers");
  }
  if (query.tag_key.empty() || query.tag_value.empty()) {
    return absl::InvalidArgumentError("provider=aws needs tag_key=KEY and tag_value=VALUE");
  }
  if (query.addr_type != "private_v4" && query.addr_type != "public_v4" &&
      query.addr_type != "public_v6") {
    return absl::InvalidArgumentError(absl::StrCat(
        "addr_type is private_v4, public_v4 or public_v6, not \"", query.addr_type, "\""));
  }
  return query;
}

}  // namespace konsul::cloud
