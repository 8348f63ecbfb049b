#include "core/agent/watch/view.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/strip.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"

namespace konsul::watch {

namespace json = boost::json;

namespace {

struct Type {
  const char* name;
  const char* path;
  const char* needs;  // the flag whose value ends the path
};
constexpr Type kTypes[] = {{"key", "/v1/kv/", "key"},
                           {"keyprefix", "/v1/kv/", "prefix"},
                           {"services", "/v1/catalog/services", nullptr},
                           {"service", "/v1/health/service/", "service"},
                           {"nodes", "/v1/catalog/nodes", nullptr},
                           {"checks", "/v1/health/state/", nullptr},
                           {"event", "/v1/event/list", nullptr},
                           {"connect_roots", "/v1/agent/connect/ca/roots", nullptr},
                           {"connect_leaf", "/v1/agent/connect/ca/leaf/", "service"},
                           {"agent_service", "/v1/agent/service/", "service_id"}};

absl::StatusOr<std::string> Need(const Parameters& parsed, const std::string& flag) {
  std::string value = parsed.Get(flag);
  if (!parsed.Has(flag) || (flag != "prefix" && value.empty())) {
    return absl::InvalidArgumentError(
        absl::StrCat(parsed.dash, "type=", parsed.Get("type"), " needs ", parsed.dash, flag));
  }
  return value;
}

absl::StatusOr<std::string> PathOf(const Type& type, const Parameters& parsed) {
  if (type.name == absl::string_view("checks")) {
    if (!parsed.Has("service")) return absl::StrCat(type.path, parsed.Get("state", "any"));
    if (!parsed.Has("state")) return absl::StrCat("/v1/health/checks/", parsed.Get("service"));
    return absl::InvalidArgumentError(
        absl::StrFormat("%1$stype=checks takes %1$sservice or %1$sstate, not both", parsed.dash));
  }
  if (type.needs == nullptr) return type.path;
  KONSUL_ASSIGN_OR_RETURN(const std::string value, Need(parsed, type.needs));
  return absl::StrCat(type.path, absl::StripPrefix(value, "/"));
}

std::string IdOf(const json::value& event) {
  std::string id;
  record::JsonReader(event).Read("ID", id);
  return id;
}

absl::Status NotUnderstood() {
  return absl::InternalError(
      "Error! The server's reply is not what /v1 promises; is it a Konsul server?");
}

// The events behind the one with the id `last`; all of them when that one is no longer in the list.
json::array Behind(const json::array& events, const std::string& last) {
  json::array behind;
  for (const json::value& event : events) {
    if (event.is_object() && IdOf(event) == last) {
      behind.clear();
    } else {
      behind.push_back(event);
    }
  }
  return behind;
}

}  // namespace

std::vector<std::string> View::Types() {
  std::vector<std::string> names;
  for (const Type& type : kTypes) names.emplace_back(type.name);
  return names;
}

absl::StatusOr<View> View::Of(const Parameters& parsed) {
  View view;
  view.type_ = parsed.Get("type");
  const Type* const type = std::find_if(std::begin(kTypes), std::end(kTypes),
                                        [&](const Type& each) { return each.name == view.type_; });
  if (type == std::end(kTypes)) {
    const std::string types = absl::StrJoin(Types(), ", ");
    return absl::InvalidArgumentError(
        view.type_.empty()
            ? absl::StrCat("what is to be watched? ", parsed.dash, "type is one of ", types)
            : absl::StrCat(parsed.dash, "type is one of ", types, "; not ", view.type_));
  }
  KONSUL_ASSIGN_OR_RETURN(view.path_, PathOf(*type, parsed));
  view.query_ = parsed.query;
  if (view.type_ == "keyprefix") view.query_.push_back({"recurse", ""});
  for (const auto& [name, value] : parsed.values) {
    if (name == "name" || name == "tag" || name == "filter") view.query_.push_back({name, value});
  }
  return view;
}

absl::StatusOr<json::value> View::Read(const http::Response& reply) const {
  const bool is_local = absl::StartsWith(path_, "/v1/agent/"),
             is_object = is_local || type_ == "services";
  if (reply.status == 404)
    return is_local || type_ == "key" ? json::value(nullptr) : json::value(json::array());
  json::value body = record::ParseJson(reply.body).value_or(nullptr);
  if (is_object && body.is_object()) return body;
  if (is_object || !body.is_array()) return NotUnderstood();
  json::array& list = body.get_array();
  // The API leaves out what a key does not have; commands of Consul's watches find it empty.
  for (json::value& entry : list) {
    if (absl::StartsWith(path_, "/v1/kv/") && entry.is_object()) {
      entry.get_object().emplace("Session", "");
    }
  }
  if (type_ != "key") return json::value(std::move(list));
  if (list.size() != 1) return NotUnderstood();
  return std::move(list[0]);
}

absl::StatusOr<std::optional<json::value>> View::Update(const http::Response& reply) {
  KONSUL_ASSIGN_OR_RETURN(json::value value, Read(reply));
  if (type_ == "event") {
    const bool first = !last_;
    json::array events = Behind(value.get_array(), last_event_);
    last_ = nullptr;
    if (!events.empty() && events.back().is_object()) {
      last_event_ = IdOf(events.back());
    } else if (!first) {
      return std::nullopt;
    }
    return json::value(std::move(events));
  }
  if (last_ == value) return std::nullopt;
  last_ = value;
  return std::optional<json::value>(std::move(value));
}

}  // namespace konsul::watch
