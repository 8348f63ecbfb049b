#include "core/mesh/proxycfg/content.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/parse_options.hpp>
#include <boost/json/value.hpp>
#include <boost/system/error_code.hpp>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/string_view.h"
#include "core/base/status.h"
#include "core/client/view.h"
#include "core/env/env.h"
#include "core/http/message.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "core/record/json_view.h"

namespace konsul::proxycfg {
namespace {

namespace json = boost::json;
using record::JsonView;

constexpr size_t kInstanceBytesMax = 16 << 20;
constexpr size_t kDepthMax = 128;
constexpr int64_t kUint16Max = 65535;

absl::StatusOr<json::value> ParseJson(absl::string_view text) {
  boost::system::error_code error;
  json::parse_options options;
  options.max_depth = kDepthMax;
  options.allow_invalid_utf8 = true;
  json::value value = json::parse({text.data(), text.size()}, error, {}, options);
  if (error) return absl::DataLossError("the response is not JSON: " + error.message());
  return value;
}

uint16_t NumberOf(const json::object& object, absl::string_view name, uint16_t fallback) {
  const int64_t* number = JsonView(object, name).Value().if_int64();
  return number == nullptr ? fallback
                           : static_cast<uint16_t>(std::clamp<int64_t>(*number, 0, kUint16Max));
}

Instance InstanceOf(const json::object& entry, bool only_passing) {
  using Health = Instance::Health;
  const JsonView node(entry, "Node");
  const json::object& service = JsonView(entry, "Service").Object();
  Instance instance;
  instance.lan = {JsonView(service, "Address").Text(), NumberOf(service, "Port", 0)};
  const json::object& wan = JsonView(service, "TaggedAddresses")["wan"].Object();
  instance.wan = {JsonView(wan, "Address").Text(), NumberOf(wan, "Port", 0)};
  if (instance.wan.port == 0) instance.wan.port = instance.lan.port;
  if (instance.wan.host.empty()) instance.wan.host = instance.lan.host;
  if (instance.wan.host.empty()) instance.wan.host = node["TaggedAddresses"]["wan"].Text();
  if (instance.lan.host.empty()) instance.lan.host = node["Address"].Text();
  if (instance.wan.host.empty()) instance.wan.host = instance.lan.host;

  instance.virtual_host = JsonView(service, "TaggedAddresses")["virtual"]["Address"].Text();
  instance.dialed_directly =
      JsonView(service, "Proxy")["TransparentProxy"]["DialedDirectly"].IsTrue();
  for (const JsonView check : JsonView(entry, "Checks").List()) {
    const std::string status = check["Status"].Text();
    if (status == "passing") continue;
    const bool warns = status == "warning" && !only_passing;
    instance.health = std::max(instance.health, warns ? Health::kWarning : Health::kCritical);
  }
  instance.weight = NumberOf(JsonView(service, "Weights").Object(),
                             instance.health == Health::kWarning ? "Warning" : "Passing", 1);
  if (instance.weight == 0) {  // Envoy refuses that weight
    instance.health = Health::kCritical;
    instance.weight = 1;
  }
  return instance;
}

// Returns the JSON around the list.
absl::StatusOr<std::string> ParseInstances(const env::Env& env, absl::string_view body,
                                           bool only_passing, Content& content) {
  std::multimap<std::pair<std::string, std::string>, Instance> sorted;  // a query shuffles them
  http::Response response;
  response.body = std::string(body);
  const auto add = [&](absl::string_view, std::optional<absl::string_view> text) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const json::value value, ParseJson(text.value_or("")));
    const json::object& entry = JsonView(value).Object();
    sorted.emplace(
        std::pair(JsonView(entry, "Node")["Node"].Text(), JsonView(entry, "Service")["ID"].Text()),
        InstanceOf(entry, only_passing));
    return absl::OkStatus();
  };
  absl::StatusOr<std::string> rest =
      subscription::ReadChanges(env, response, kInstanceBytesMax, add);
  auto instances = std::make_shared<std::vector<Instance>>();
  instances->reserve(sorted.size());
  for (auto& [key, instance] : sorted) instances->push_back(std::move(instance));
  content.instances = std::move(instances);
  return rest;
}

absl::Status ParseBody(const env::Env& env, Format format, absl::string_view body,
                       Content& content) {
  std::string rest;
  if (format == Format::kInstances || format == Format::kPassing || format == Format::kQuery) {
    KONSUL_ASSIGN_OR_RETURN(rest, ParseInstances(env, body, format == Format::kPassing, content));
    body = rest;
  }
  KONSUL_ASSIGN_OR_RETURN(json::value value, ParseJson(body));
  if (format == Format::kChain || format == Format::kIntentions) {
    // Both are wrapped in an object with one member.
    const json::kind kind = format == Format::kChain ? json::kind::object : json::kind::array;
    if (JsonView(value).Object().empty() || value.get_object().begin()->value().kind() != kind) {
      return absl::DataLossError("the response has an unexpected structure");
    }
    json::value inner = std::move(value.get_object().begin()->value());
    value = std::move(inner);
  }
  if (format != Format::kEntry || !value.is_null()) {
    content.json = std::make_shared<const json::value>(std::move(value));
  }
  return absl::OkStatus();
}

template <typename T>
void KeepIfEqual(const std::shared_ptr<const T>& previous, std::shared_ptr<const T>& now) {
  if (previous != nullptr && now != nullptr && *previous == *now) now = previous;
}

}  // namespace

// The body is kept and compared in full, so that no hash collision can give one token what
// another has read.
struct Contents::Shared : Content {
  Shared(Contents& owner_in, Format format_in, std::string body_in, Content content)
      : Content(std::move(content)), owner(owner_in), format(format_in), body(std::move(body_in)) {}
  ~Shared() { owner.by_source_.erase(key()); }
  Shared(const Shared&) = delete;
  Shared& operator=(const Shared&) = delete;
  Key key() const { return {body.size(), format, default_allow, body}; }

  Contents& owner;
  const Format format;
  const std::string body;
};

bool Contents::Accepts(Format format, const http::Response& response) {
  // The instances of a deleted namespace are gone, and must not stay cached.
  if (response.status == 400 && absl::StartsWith(response.body, "Namespace \""))
    return format == Format::kInstances || format == Format::kPassing;
  return response.status == 200 ||
         (response.status == 404 && (format == Format::kEntry || format == Format::kQuery) &&
          !absl::StartsWith(response.body, "Invalid URL path"));
}

absl::StatusOr<std::shared_ptr<const Content>> Contents::Parse(Format format,
                                                               http::Response& response,
                                                               const Content* previous) {
  Content content;
  content.default_allow = format == Format::kIntentions &&
                          response.headers.Get("X-Konsul-Default-Intention-Policy") == "allow";
  std::string body = std::move(response.body);
  if (response.status != 200) body = format == Format::kEntry ? "null" : "[]";
  const Key key{body.size(), format, content.default_allow, body};
  auto known = by_source_.find(key);
  if (known == by_source_.end()) {
    KONSUL_RETURN_IF_ERROR(ParseBody(env_, format, body, content));
    known = by_source_.find(key);  // another fiber may have been faster
  }
  if (known != by_source_.end()) return known->second.lock();
  if (previous != nullptr) {
    KeepIfEqual(previous->json, content.json);
    KeepIfEqual(previous->instances, content.instances);
  }
  body.shrink_to_fit();
  const auto shared =
      std::make_shared<const Shared>(*this, format, std::move(body), std::move(content));
  by_source_.emplace(shared->key(), shared);
  return shared;
}

}  // namespace konsul::proxycfg
