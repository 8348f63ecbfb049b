#include "cmd/konsulctl/peering.h"

#include <boost/json.hpp>

#include "absl/algorithm/container.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/listing.h"
#include "cmd/konsulctl/no_such_service.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "core/mesh/defaults/name.h"
#include "core/record/json_reader.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using flags::Kind;
using flags::Parsed;
using record::JsonView;
using Result = absl::StatusOr<Outcome>;
using Rows = std::vector<std::vector<std::string>>;

absl::StatusOr<std::string> Required(const Parsed& parsed, const std::string& flag) {
  if (!parsed.Get(flag).empty()) return parsed.Get(flag);
  return absl::InvalidArgumentError(absl::StrCat("-", flag, " is required"));
}

std::vector<std::string> CommaList(const Parsed& parsed, const std::string& flag) {
  return absl::StrSplit(absl::StrJoin(ValuesOf(parsed, flag), ","), absl::ByAnyChar(", "),
                        absl::SkipEmpty());
}

// Adds -name and -meta to `body`.
absl::StatusOr<std::string> Post(Api& api, const Parsed& parsed, const char* path,
                                 json::object body) {
  KONSUL_ASSIGN_OR_RETURN(body["PeerName"], Required(parsed, "name"));
  json::object& meta = body["Meta"].emplace_object();
  for (const std::string& pair : ValuesOf(parsed, "meta")) {
    const size_t equals = pair.find('=');
    if (equals == pair.npos) return absl::InvalidArgumentError("-meta must be KEY=VALUE");
    meta[pair.substr(0, equals)] = pair.substr(equals + 1);
  }
  return RequestBody(api, "POST", path, {}, json::serialize(body));
}

Result GenerateToken(Api& api, const Parsed& parsed) {
  json::object request = {{"ServerExternalAddresses",
                           json::value_from(CommaList(parsed, "server-external-addresses"))}};
  if (parsed.Has("ttl")) request["TTL"] = parsed.Get("ttl");
  KONSUL_ASSIGN_OR_RETURN(const std::string body, Post(api, parsed, "/v1/peering/token", request));
  KONSUL_ASSIGN_OR_RETURN(const json::object response, ParseObject(body));
  return Outcome::Ok((WantsJson(parsed) ? body : Text(response, "PeeringToken")) + "\n");
}

Result Establish(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string given, Required(parsed, "peering-token"));
  KONSUL_ASSIGN_OR_RETURN(const std::string token, ReadValue(given));
  KONSUL_RETURN_IF_ERROR(
      Post(api, parsed, "/v1/peering/establish", {{"PeeringToken", token}}).status());
  return Outcome::Ok(
      absl::StrCat("Successfully established peering connection with ", parsed.Get("name"), "\n"));
}

// Prints the part at `pointer` of a response: as JSON, or as the table that `rows` makes.
Result ShowPart(Api& api, const Parsed& parsed, const std::string& path, const char* pointer,
                const char* plural, Rows (*rows)(JsonView)) {
  KONSUL_ASSIGN_OR_RETURN(auto query, WithMode(parsed, {}));
  KONSUL_ASSIGN_OR_RETURN(const std::string body, RequestBody(api, "GET", path, std::move(query)));
  const json::value response = record::ParseJson(body).value_or(nullptr);
  const JsonView part = JsonView(response).At(pointer);
  if (!part) return NotUnderstood();
  return Outcome::Ok(WantsJson(parsed) ? json::serialize(part.Value()) + "\n"
                                       : ListTable(rows(part), plural));
}

std::string CountOf(JsonView peering, const char* list) {
  return absl::StrCat(peering["StreamStatus"][list].Array().size());
}

std::string MetaOf(JsonView peering) {
  std::vector<std::string> pairs;
  for (const auto& [key, value] : peering["Meta"].Members())
    pairs.push_back(key + "=" + OneLine(value));
  return absl::StrJoin(pairs, ",");
}

Result ListPeerings(Api& api, const Parsed& parsed) {
  return ShowPart(api, parsed, "/v1/peerings", "", "peerings", [](JsonView all) {
    Rows rows = {{"Name", "State", "Imported Svcs", "Exported Svcs", "Meta"}};
    for (const JsonView each : all.List()) {
      rows.push_back({each["Name"].Text(), each["State"].Text(), CountOf(each, "ImportedServices"),
                      CountOf(each, "ExportedServices"), MetaOf(each)});
    }
    return rows;
  });
}

Result ReadPeering(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string name, Required(parsed, "name"));
  return ShowPart(api, parsed, "/v1/peering/" + name, "", "peerings", [](JsonView one) {
    Rows rows = {
        {"Name:", one["Name"].Text()},
        {"ID:", one["ID"].Text()},
        {"State:", one["State"].Text()},
        {"Error:", one["Error"].Text()},
        {"Meta:", MetaOf(one)},
        {"Peer ID:", one["PeerID"].Text()},
        {"Peer Datacenter:", one["Remote"]["Datacenter"].Text()},
        {"Peer Server Addresses:", absl::StrJoin(one["PeerServerAddresses"].Texts(), ", ")},
        {"Imported Services:", CountOf(one, "ImportedServices")},
        {"Exported Services:", CountOf(one, "ExportedServices")},
        {"Last Heartbeat:", one["StreamStatus"]["LastHeartbeat"].Text()}};
    std::erase_if(rows, [](const auto& row) { return row[1].empty(); });
    return rows;
  });
}

Result ExportedToPeer(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string name, Required(parsed, "name"));
  return ShowPart(api, parsed, "/v1/peering/" + name, "/StreamStatus/ExportedServices",
                  "exported services", [](JsonView all) {
                    Rows rows;
                    for (const std::string& each : all.Texts()) rows.push_back({each});
                    return rows;
                  });
}

Result DeletePeering(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string name, Required(parsed, "name"));
  // The API also deletes a misspelled name without complaint.
  for (const char* method : {"GET", "DELETE"})
    KONSUL_RETURN_IF_ERROR(RequestBody(api, method, "/v1/peering/" + name, {}).status());
  return Outcome::Ok(absl::StrCat("Deleted peering ", name, "\n"));
}

Result AllExported(Api& api, const Parsed& parsed) {
  return ShowPart(api, parsed, "/v1/exported-services", "", "exported services", [](JsonView all) {
    Rows rows = {{"Service", "Consumer Peers"}};
    for (const JsonView each : all.List()) {
      rows.push_back({mesh::Name::Of(each, "Service").Text(),
                      absl::StrJoin(each["Consumers"]["Peers"].Texts(), ", ")});
    }
    return rows;
  });
}

json::array WithExport(json::array services, const mesh::Name& name,
                       const std::vector<std::string>& peers) {
  auto* listed = absl::c_find_if(services, [&](const json::value& each) {
    return mesh::Name::Of(JsonView(each)).Key() == name.Key();
  });
  if (listed == services.end()) listed = &services.emplace_back(json::object{{"Name", name.name}});
  if (!name.in_default()) listed->get_object()["Namespace"] = name.space;
  json::array consumers = JsonView(*listed)["Consumers"].Array();
  for (const std::string& peer : peers) {
    const auto is_peer = [&](const json::value& each) {
      return JsonView(each)["Peer"].Text() == peer;
    };
    if (absl::c_none_of(consumers, is_peer)) consumers.push_back(json::object{{"Peer", peer}});
  }
  listed->get_object()["Consumers"] = std::move(consumers);
  return services;
}

Result ExportService(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string service, Required(parsed, "name"));
  const mesh::Name name(service, api.options().name_space);
  const std::vector<std::string> peers = CommaList(parsed, "consumer-peers");
  if (peers.empty()) return absl::InvalidArgumentError("-consumer-peers is required");
  for (int attempt = 0; attempt < 10; ++attempt) {
    KONSUL_ASSIGN_OR_RETURN(
        const http::Response stored,
        api.Call("GET", "/v1/config/exported-services/default", {{"ns", "default"}}));
    KONSUL_ASSIGN_OR_RETURN(
        json::object entry,
        ParseObject(stored.status == 200 ? stored.body
                                         : R"({"Kind":"exported-services","Name":"default"})"));
    entry["Services"] = WithExport(JsonView(entry, "Services").Array(), name, peers);
    KONSUL_ASSIGN_OR_RETURN(
        const std::string written,
        RequestBody(api, "PUT", "/v1/config",
                    {{"ns", "default"}, {"cas", absl::StrCat(Number(entry, "ModifyIndex"))}},
                    json::serialize(entry)));
    if (!written.starts_with("true")) continue;
    Outcome outcome = Outcome::Ok(
        absl::StrCat("Exported ", name.Text(), " to ", absl::StrJoin(peers, ", "), "\n"));
    WarnOfUnknownNames(api, parsed, outcome, "name");
    return outcome;
  }
  return Outcome::Failed("The exported-services config entry keeps changing; try again");
}

}  // namespace

std::vector<Command> PeeringCommands() {
  const flags::Flag name = {"name", Kind::kString, "NAME",
                            "This cluster's name for the peer. Required."};
  const flags::Flag meta = {"meta", Kind::kList, "KEY=VALUE",
                            "Metadata of the peering. May be repeated."};
  const flags::Flag addresses = {
      "server-external-addresses", Kind::kList, "HOST:PORT,...",
      "Addresses at which the peer reaches this cluster's server ports."};
  const flags::Flag ttl = {"ttl", Kind::kString, "DURATION",
                           "How long the token can be used. Default: 168h."};
  const flags::Flag token = {"peering-token", Kind::kString, "TOKEN",
                             "The peer's token, @FILE, or - for standard input. Required."};
  const auto command = [](const char* words, const char* help, std::vector<flags::Flag> own,
                          ServerCommand* run) {
    return Command{words, "", help, std::move(own), 0, 0, run};
  };
  return {command("peering generate-token",
                  "Print a single-use token with which another cluster peers with this one.",
                  {name, meta, addresses, ttl}, GenerateToken),
          command("peering establish", "Peer with the cluster that generated a token.",
                  {name, token, meta}, Establish),
          command("peering list", "List cluster peerings.", WithReadFlags({}), ListPeerings),
          command("peering read", "Show a cluster peering and its last error.",
                  WithReadFlags({name}), ReadPeering),
          command("peering delete", "Delete a cluster peering and its imported services.", {name},
                  DeletePeering),
          command("peering exported-services", "List the services that are exported to one peer.",
                  WithReadFlags({name}), ExportedToPeer)};
}

Command ServicesExport() {
  return {"services export",
          "",
          "Export a service to cluster peers.",
          {{"name", Kind::kString, "NAME", "The service, or * for all in the namespace. Required."},
           {"consumer-peers", Kind::kList, "PEER,...", "Peers to add to its consumers. Required."}},
          0,
          0,
          ExportService};
}

Command ServicesExported() {
  return {"services exported-services",
          "",
          "List the exported services and their consumers.",
          WithReadFlags({}),
          0,
          0,
          AllExported};
}

}  // namespace konsul::ctl
