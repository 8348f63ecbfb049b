#include "cmd/konsulctl/no_such_service.h"

#include <algorithm>
#include <boost/json.hpp>
#include <cstddef>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/flags/nearest.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/listing.h"

namespace konsul::ctl {
namespace {

// More help nobody.
constexpr size_t kPlacesMax = 5;

// "NodeName" of /v1/agent/self; empty where that is not told.
std::string NameOfNode(Api& api) {
  const absl::StatusOr<http::Response> reply = api.Call("GET", "/v1/agent/self");
  const auto self = reply.ok() ? ParseObject(reply->body) : reply.status();
  if (!self.ok()) return "";
  const auto* const config = self->if_contains("Config");
  return config == nullptr || !config->is_object() ? "" : Text(config->get_object(), "NodeName");
}

// "db on n2", from instances or checks.
void AddPlaces(const absl::StatusOr<http::Response>& reply, std::set<std::string>& places) {
  const auto rows = reply.ok() ? ParseArray(reply->body) : reply.status();
  if (!rows.ok()) return;
  for (const boost::json::value& each : *rows) {
    if (!each.is_object() || places.size() == kPlacesMax) continue;
    const boost::json::object& row = each.get_object();
    places.insert(absl::StrCat(Text(row, "ServiceID"), " on ", Text(row, "Node")));
  }
}

}  // namespace

std::string NoSuchService(Api& api, const std::string& id) {
  const std::string node = NameOfNode(api);
  std::set<std::string> places;
  AddPlaces(api.Call("GET", absl::StrCat("/v1/catalog/service/", id)), places);
  // One whose name is another is found by its checks.
  AddPlaces(api.Call("GET", "/v1/health/state/any",
                     {{"filter", absl::StrCat("ServiceID == ", JsonString(id))}}),
            places);
  places.erase(absl::StrCat(id, " on ", node));
  if (node.empty() || places.empty()) return absl::StrCat("Error! No such service: ", id);
  return absl::StrCat("Error! ", id, " is not on ", node, "; there is ",
                      absl::StrJoin(places, ", "), ": ask the agent there");
}

std::string SuggestService(Api& api, const std::string& name) {
  const boost::json::value services = GetJson(api, "/v1/catalog/services").value_or(nullptr);
  std::vector<std::string> names;
  for (const auto& [each, tags] : record::JsonView(services).Members()) names.push_back(each);
  const std::string hint = flags::DidYouMean(name, names);
  return hint.empty() ? "." : hint;
}

void WarnOfUnknownNames(Api& api, const flags::Parsed& parsed, Outcome& outcome,
                        const std::string& service_flag) {
  const auto is_exact = [](const std::string& name) {
    return !name.empty() && !name.ends_with('*');
  };
  for (const std::string& flag : {service_flag, std::string("match-service")}) {
    for (const std::string& name : ValuesOf(parsed, flag)) {
      if (!is_exact(name)) continue;
      std::vector<http::QueryParameter> scope;
      if (flag != service_flag) scope.push_back({"ns", "*"});
      const auto instances = GetJson(api, "/v1/catalog/service/" + name, scope);
      if (!instances.ok() || !record::JsonView(*instances).IsEmpty()) continue;
      outcome.AddNote(absl::StrCat("Warning: the catalog shows no service ", JsonString(name),
                                   SuggestService(api, name)));
    }
  }
  for (const std::string& name : ValuesOf(parsed, "match-namespace")) {
    if (is_exact(name) && IsMissing(api, "/v1/namespace/" + name))
      outcome.AddNote(absl::StrCat("Warning: there is no namespace ", JsonString(name), "."));
  }
  for (const std::string& name : ValuesOf(parsed, "failover-datacenter")) {
    const auto known = GetJson(api, "/v1/catalog/datacenters");
    if (known.ok() && std::ranges::count(record::JsonView(*known).Texts(), name) == 0)
      outcome.AddNote(absl::StrCat("Warning: there is no datacenter ", JsonString(name), "."));
  }
}

}  // namespace konsul::ctl
