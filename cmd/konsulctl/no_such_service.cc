#include "cmd/konsulctl/no_such_service.h"

#include <boost/json.hpp>
#include <cstddef>
#include <set>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/flags/nearest.h"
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

void WarnOfUnknownService(Api& api, const flags::Parsed& parsed, Outcome& outcome) {
  const std::string name = parsed.Get("service");
  if (name.empty() || name.ends_with('*')) return;
  const absl::StatusOr<boost::json::value> instances = GetJson(api, "/v1/catalog/service/" + name);
  if (!instances.ok() || !record::JsonView(*instances).IsEmpty()) return;
  outcome.AddNote(absl::StrCat("Warning: the catalog shows no service ", JsonString(name),
                               SuggestService(api, name)));
}

}  // namespace konsul::ctl
