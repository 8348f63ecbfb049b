#include "cmd/cloud/query.h"

#include <map>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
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

absl::Status ValidateOther(Query& query) {
  const std::map<std::string, absl::string_view> kKeys = {
      {"gce",
       "project_name, zone_pattern, tag_value, label_key, label_value, credentials_file, "
       "endpoint"},
      {"azure",
       "tenant_id, client_id, secret_access_key, subscription_id, environment, tag_name, "
       "tag_value, resource_group, vm_scale_set, endpoint"},
      {"k8s",
       "namespace, label_selector, field_selector, host_network, endpoint, token_file, "
       "ca_file"}};
  const auto keys = kKeys.find(query.provider);
  if (keys == kKeys.end()) {
    return absl::InvalidArgumentError(
        absl::StrCat("machines of \"", query.provider,
                     "\" cannot be looked up: use provider=aws, gce, azure or k8s, or name the "
                     "servers by address or DNS name"));
  }
  const std::vector<absl::string_view> known = absl::StrSplit(keys->second, ", ");
  for (const auto& [key, value] : query.options) {
    if (absl::c_linear_search(known, key)) continue;
    return absl::InvalidArgumentError(
        absl::StrCat("\"", key, "\" is not supported with provider=", query.provider,
                     "; the keys are ", keys->second));
  }
  const auto has = [&](const char* key) { return query.options.contains(key); };
  if (query.provider == "gce" &&
      ((!has("tag_value") && !has("label_key")) || has("label_key") != has("label_value"))) {
    return absl::InvalidArgumentError("provider=gce needs tag_value, or label_key and label_value");
  }
  if (query.provider == "azure" &&
      (has("tag_name") != has("tag_value") || has("resource_group") != has("vm_scale_set") ||
       has("tag_name") == has("vm_scale_set"))) {
    return absl::InvalidArgumentError(
        "provider=azure needs either tag_name and tag_value, or resource_group and vm_scale_set");
  }
  if (has("host_network") && query.options["host_network"] != "true" &&
      query.options["host_network"] != "false") {
    return absl::InvalidArgumentError("host_network is true or false");
  }
  return absl::OkStatus();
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
    if (equals + 1 != word.size()) query.options[word.substr(0, equals)] = word.substr(equals + 1);
    const auto place = places.find(absl::string_view(word).substr(0, equals));
    if (equals == std::string::npos || place == places.end()) {
      unknown = word.substr(0, equals);
    } else {
      *place->second = word.substr(equals + 1);
    }
  }
  query.options.erase("provider");
  if (provider != "aws") {
    query.provider = provider;
    KONSUL_RETURN_IF_ERROR(ValidateOther(query));
    return query;
  }
  query.options.clear();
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
