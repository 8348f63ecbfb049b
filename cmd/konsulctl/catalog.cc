// What there is in the catalog: datacenters, nodes and services.
#include <boost/json.hpp>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

absl::StatusOr<Outcome> RunDatacenters(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api.Call("GET", "/v1/catalog/datacenters"));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> names, ParseStrings(reply.body));
  return Outcome::Ok(absl::StrCat(absl::StrJoin(names, "\n"), "\n"));
}

// "a=1, b=2".
std::string PairsOf(const boost::json::object& object, const char* key) {
  std::vector<std::string> texts;
  for (const auto& [name, each] : record::JsonView(object, key).Members()) {
    texts.push_back(absl::StrCat(name, "=", each.Text()));
  }
  return absl::StrJoin(texts, ", ");
}

// That there is none is an answer, not a failure; scripts see an empty output.
Outcome NoneMatch(absl::string_view what) {
  return {.error = absl::StrCat("No ", what, " match the given query"), .code = kExitOk};
}

std::vector<http::QueryParameter> FilterOf(const flags::Parsed& parsed) {
  std::vector<http::QueryParameter> query;
  for (const char* flag : {"near", "filter", "node-meta"}) {
    if (!parsed.Has(flag)) continue;
    for (const std::string& value : parsed.values.at(flag)) {
      // `key=value` here is `key:value` in the API.
      const size_t equals = value.find('=');
      const bool is_pair = flag == absl::string_view("node-meta") && equals != std::string::npos;
      query.push_back(
          {flag,
           is_pair ? absl::StrCat(value.substr(0, equals), ":", value.substr(equals + 1)) : value});
    }
  }
  return query;
}

absl::StatusOr<Outcome> RunNodes(Api& api, const flags::Parsed& parsed) {
  const std::string service = parsed.Get("service");
  const std::string path =
      service.empty() ? "/v1/catalog/nodes" : absl::StrCat("/v1/catalog/service/", service);
  KONSUL_ASSIGN_OR_RETURN(std::vector<http::QueryParameter> query,
                          WithMode(parsed, FilterOf(parsed)));
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api.Call("GET", path, std::move(query)));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::array nodes, ParseArray(reply.body));
  const bool detailed = parsed.GetBool("detailed");
  std::vector<std::vector<std::string>> rows = {{"Node", "ID", "Address", "DC"}};
  if (detailed) rows[0].insert(rows[0].end(), {"TaggedAddresses", "Meta"});
  std::vector<std::string> seen;
  for (const boost::json::value& each : nodes) {
    const auto* node = each.if_object();
    if (node == nullptr) return NotUnderstood();
    // A node with several instances of the service is one node.
    const std::string name = Text(*node, "Node");
    if (!seen.empty() && seen.back() == name) continue;
    seen.push_back(name);
    const std::string id = Text(*node, "ID");
    std::vector<std::string> row = {name, detailed ? id : id.substr(0, 8), Text(*node, "Address"),
                                    Text(*node, "Datacenter")};
    if (detailed) {
      row.push_back(PairsOf(*node, "TaggedAddresses"));
      row.push_back(PairsOf(*node, service.empty() ? "Meta" : "NodeMeta"));
    }
    rows.push_back(std::move(row));
  }
  if (rows.size() == 1) return NoneMatch("nodes");
  return Outcome::Ok(Table(rows));
}

// Of one node: the services by id. Of all: tags by name.
absl::StatusOr<std::vector<std::vector<std::string>>> ServiceRows(absl::string_view body,
                                                                  bool of_node) {
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object all, ParseObject(body));
  const boost::json::object* services = &all;
  if (of_node) {
    const auto* inner = all.if_contains("Services");
    services = inner == nullptr ? nullptr : inner->if_object();
    if (services == nullptr) return NotUnderstood();
  }
  std::map<std::string, std::vector<std::string>> by_name;
  for (const auto& [key, value] : *services) {
    const boost::json::object* service = of_node ? value.if_object() : nullptr;
    const boost::json::value* tags = service == nullptr ? &value : service->if_contains("Tags");
    std::vector<std::string>& texts =
        by_name[service == nullptr ? std::string(key) : Text(*service, "Service")];
    if (tags != nullptr && tags->is_array()) {
      for (const boost::json::value& tag : tags->get_array()) {
        if (tag.is_string() && !absl::c_linear_search(texts, tag.get_string().c_str()))
          texts.emplace_back(tag.get_string().c_str());
      }
    }
  }
  std::vector<std::vector<std::string>> rows;
  for (const auto& [name, tags] : by_name) rows.push_back({name, absl::StrJoin(tags, ",")});
  return rows;
}

absl::StatusOr<Outcome> RunServices(Api& api, const flags::Parsed& parsed) {
  const std::string node = parsed.Get("node");
  const std::string path =
      node.empty() ? "/v1/catalog/services" : absl::StrCat("/v1/catalog/node/", node);
  KONSUL_ASSIGN_OR_RETURN(std::vector<http::QueryParameter> query,
                          WithMode(parsed, FilterOf(parsed)));
  if (parsed.Has("peer")) query.push_back({"peer", parsed.Get("peer")});
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api.Call("GET", path, std::move(query)));
  if (reply.status == 404 || reply.body == "null") {
    return Outcome::Failed(absl::StrCat("Error! No such node: ", node));
  }
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(auto rows, ServiceRows(reply.body, !node.empty()));
  if (rows.empty()) return NoneMatch("services");
  if (!parsed.GetBool("tags")) {
    for (std::vector<std::string>& row : rows) row.resize(1);
  }
  return Outcome::Ok(Table(rows));
}

flags::Flag NodeMeta() {
  return {"node-meta", Kind::kList, "KEY=VALUE", "Only nodes with this metadata; may be repeated."};
}

}  // namespace

Command CatalogDatacenters() {
  return {"catalog datacenters", "", "List datacenters.", {}, 0, 0, RunDatacenters};
}

Command CatalogNodes() {
  return {
      "catalog nodes",
      "",
      "List nodes, optionally only those providing a service.",
      WithReadFlags({{"detailed", Kind::kBool, "", "Show full IDs, all addresses and metadata."},
                     {"service", Kind::kString, "NAME", "Only nodes providing this service."},
                     {"near", Kind::kString, "NODE",
                      "Sort by round-trip time from this node; _agent for the queried agent."},
                     {"filter", Kind::kString, "EXPRESSION", "Filter expression."},
                     NodeMeta()}),
      0,
      0,
      RunNodes};
}

Command CatalogServices() {
  return {"catalog services",
          "",
          "List services, optionally only those on a node.",
          WithReadFlags({{"node", Kind::kString, "NODE", "Only services on this node."},
                         {"peer", Kind::kString, "NAME",
                          "List the services imported from this cluster peer."},
                         {"tags", Kind::kBool, "", "Show each service's tags."},
                         {"filter", Kind::kString, "EXPRESSION", "Filter expression."},
                         NodeMeta()}),
          0,
          0,
          RunServices};
}

}  // namespace konsul::ctl
