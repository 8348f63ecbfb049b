// /v1/discovery/prometheus: services as Prometheus asks for what it is to scrape
// (https://prometheus.io/docs/prometheus/latest/http_sd/), with the labels that its own discovery
// by Consul gives them.
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/api/endpoint.h"
#include "core/api/filtering.h"
#include "core/api/list.h"
#include "core/base/status.h"
#include "core/catalog/access.h"
#include "core/catalog/instances.h"
#include "core/catalog/scans.h"
#include "core/env/network.h"

namespace konsul::catalog {
namespace {

using api::Answer;
using api::Call;
using state::Table;

// "__meta_consul_metadata_" and the key, of which only letters, digits and underscores stay.
std::string Label(absl::string_view kind, absl::string_view key) {
  std::string label = absl::StrCat("__meta_consul_", kind, key);
  for (char& c : label) {
    if (!absl::ascii_isalnum(static_cast<unsigned char>(c))) c = '_';
  }
  return label;
}

void WriteTarget(const Instance& instance, record::JsonWriter& json) {
  const auto& [node, service, checks] = instance;
  const std::string& address = service.address.empty() ? node.address : service.address;
  json.BeginObject();
  json.Key("targets");
  json.BeginArray();
  json.String(env::Endpoint{address, static_cast<uint16_t>(service.port)}.ToString());
  json.EndArray();
  json.Key("labels");
  json.BeginObject();
  const auto add = [&](absl::string_view name, absl::string_view value) {
    json.Add(Label(name, ""), value);
  };
  add("address", node.address);
  add("dc", node.datacenter);
  add("health", StatusOf(checks));
  for (const auto& [key, value] : node.meta) json.Add(Label("metadata_", key), value);
  if (!json.name_space().empty()) add("namespace", json.name_space());
  add("node", node.name);
  add("service", service.name);
  add("service_address", service.address);
  add("service_id", service.id);
  for (const auto& [key, value] : service.meta) {
    json.Add(Label("service_metadata_", key), value);
  }
  add("service_port", absl::StrCat(service.port));
  for (const auto& [key, value] : node.tagged_addresses) {
    json.Add(Label("tagged_address_", key), value);
  }
  // Surrounded by the separator, so that an expression finds ",TAG," wherever it stands.
  add("tags", absl::StrCat(",", absl::StrJoin(service.tags, ","), ","));
  json.EndObject();
  json.EndObject();
}

Answer Targets(Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const Wanted wanted, Wanted::Read(call.request));
  KONSUL_ASSIGN_OR_RETURN(const auto filter, api::RecordFilter::Make<Instance>(call.request));
  const std::string name(call.request.Query("service").value_or(""));
  NoteInstanceRead(call.caller, name);
  const auto write = [=](const api::FrozenTables& tables, Node node, Service service,
                         record::JsonWriter& json) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const auto instance,
                            wanted.Pick(tables, std::move(node), std::move(service)));
    if (!instance) return absl::OkStatus();
    KONSUL_ASSIGN_OR_RETURN(const bool kept, filter.Keeps(tables, *instance));
    if (kept) WriteTarget(*instance, json);
    return absl::OkStatus();
  };
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet& watches) {
    return name.empty()
               ? WatchTables(txn, watches, {Table::kServices, Table::kNodes, Table::kChecks})
               : WatchHealth(txn, watches, name);
  };
  api::Rows rows = name.empty() ? AllInstances(write) : InstancesOf(name, write);
  rows.lasting = true;
  KONSUL_ASSIGN_OR_RETURN(auto tables, IsSelective(call) ? FreezeAndSelect(call, query, rows)
                                                         : api::Freeze(call, query));
  return api::ListReply(call, std::move(tables), std::move(rows));
}

}  // namespace

api::Endpoints DiscoveryEndpoints() {
  return {{.method = "GET",
           .path = "/v1/discovery/prometheus",
           .name = "discoveryPrometheus",
           .about = "List service instances as Prometheus targets.",
           .needs = api::kServiceRead,
           .handler = &Targets,
           .reads = api::Reads::kBlocking,
           .parameters = {"service", "passing", "tag", "filter", "node-meta"}}};
}

}  // namespace konsul::catalog
