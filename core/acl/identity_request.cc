#include "core/acl/identity_request.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <boost/json/value_from.hpp>
#include <utility>

#include "core/acl/runtime.h"
#include "core/base/status.h"

namespace konsul::acl {
namespace {

namespace json = boost::json;

absl::Status ErrorIn(const json::value& response) {
  if (!response.is_object()) return absl::OkStatus();
  uint64_t code = 0;
  record::JsonReader(response).Read("Code", code);
  return {static_cast<absl::StatusCode>(code), TextAt(response, "/Error")};
}

}  // namespace

absl::StatusOr<json::value> RunHelper(api::Node& node, env::IdentityHelper::Purpose purpose,
                                      const std::string& method, json::object request,
                                      Duration timeout) {
  env::IdentityHelper* const helper = Runtime::Of(node).options.identity_helper;
  if (helper == nullptr) return absl::FailedPreconditionError("this node has no konsul-identity");
  request["Now"] = std::max<int64_t>(node.env.clock.WallNow().ns / 1'000'000'000, 0);
  KONSUL_ASSIGN_OR_RETURN(const std::string text,
                          helper->Run(purpose, method, json::serialize(request), timeout));
  absl::StatusOr<json::value> response = record::ParseJson(text);
  if (!response.ok()) return absl::FailedPreconditionError("konsul-identity did not return JSON");
  KONSUL_RETURN_IF_ERROR(ErrorIn(*response));
  return response;
}

absl::StatusOr<Subject> SubjectOf(const json::value& person) {
  KONSUL_RETURN_IF_ERROR(ErrorIn(person));
  Subject subject;
  record::JsonReader reader(person);
  reader.Read("Name", subject.name);
  reader.Read("Groups", subject.groups);
  if (!reader.status().ok() || subject.name.empty() || reader.Object("Attributes") == nullptr)
    return absl::FailedPreconditionError("konsul-identity did not return a user");
  if (const std::string why = TextAt(person, "/Unconfirmed"); !why.empty())
    subject.confirmed = absl::FailedPreconditionError(why);
  return subject;
}

absl::Status AttributeMappings::Read(record::JsonReader& config) {
  config.Read("ClaimMappings", values);
  config.Read("ListClaimMappings", lists);
  const auto has = [](const record::Texts& mappings, absl::string_view claim) {
    return std::ranges::any_of(mappings, [&](const auto& each) { return each.second == claim; });
  };
  if (has(values, "username") || has(lists, "groups"))
    return absl::InvalidArgumentError("the claims value.username and list.groups cannot be mapped");
  return config.status();
}

json::array AttributeMappings::Attributes() const {
  json::array names;
  for (const auto& [attribute, claim] : values) names.emplace_back(attribute);
  for (const auto& [attribute, claim] : lists) names.emplace_back(attribute);
  return names;
}

Claims AttributeMappings::Sample() const {
  json::object value{{"username", "sample"}}, list;
  list["groups"].emplace_array();
  for (const auto& [attribute, claim] : values) value[claim] = "sample";
  for (const auto& [attribute, claim] : lists) list[claim].emplace_array();
  return {{"value", value}, {"list", list}};
}

absl::StatusOr<Verified> AttributeMappings::Map(const json::value& person) const {
  KONSUL_ASSIGN_OR_RETURN(Subject subject, SubjectOf(person));
  const json::object& attributes = record::JsonReader(person).Object("Attributes")->get_object();
  const auto all = [&](const std::string& attribute) {
    const json::value* found = attributes.if_contains(attribute);
    return found != nullptr && found->is_array() ? found->get_array() : json::array();
  };
  json::object value{{"username", subject.name}}, list;
  list["groups"] = json::value_from(subject.groups);
  for (const auto& [attribute, claim] : values) value[claim] = TextAt(all(attribute), "/0");
  for (const auto& [attribute, claim] : lists) list[claim] = all(attribute);
  return Verified{{{"value", value}, {"list", list}}, std::move(subject)};
}

}  // namespace konsul::acl
