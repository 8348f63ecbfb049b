// /eureka/apps: the catalog for clients of Eureka
// (https://github.com/Netflix/eureka/wiki/Eureka-REST-operations).
#include <boost/json/monotonic_resource.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/stream_parser.hpp>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "core/api/endpoint.h"
#include "core/api/list.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/catalog/access.h"
#include "core/catalog/instances.h"
#include "core/catalog/reader.h"
#include "core/catalog/scans.h"
#include "core/catalog/secondary_index.h"
#include "core/catalog/tables.h"
#include "core/eureka/applications.h"
#include "core/eureka/instance.h"
#include "core/eureka/request.h"
#include "core/eureka/xml.h"
#include "core/state/keys.h"
#include "core/state/pace.h"

namespace konsul::eureka {
namespace {

namespace json = boost::json;
using api::Answer;
using api::Call;
using state::Table;

// XML is made in memory as a whole, so for one client after the other; and a large catalog takes
// some tenths of a second, in which others have their turns.
constexpr size_t kXmlMax = 8 << 20;
constexpr char kXmlWriter[] = "Eureka's XML";
constexpr size_t kNodesPerTurn = 512;

// As XML, unless the client wants JSON.
Answer InItsForm(const Call& call, http::Response response) {
  if (IsJson(call.request.headers.Get("Accept").value_or(""))) return response;
  KONSUL_RETURN_IF_ERROR(call.node.lists.AwaitWriter(kXmlWriter));
  const api::ListMemory::Writer alone(call.node.lists, kXmlWriter);
  state::Pace pace(kNodesPerTurn, [&] { return call.node.env.scheduler.YieldInBackground(); });
  json::stream_parser parser(json::make_shared_resource<json::monotonic_resource>());
  boost::system::error_code error;
  size_t size = 0;
  auto step =
      response.stream == nullptr ? http::BodyStream::Step::kEnd : http::BodyStream::Step::kMore;
  while (true) {
    parser.write(response.body, error);
    size += response.body.size();
    if (size > kXmlMax) {
      return absl::OutOfRangeError("there is too much for XML: ask with Accept: application/json");
    }
    if (step != http::BodyStream::Step::kMore) break;
    response.body.clear();
    KONSUL_ASSIGN_OR_RETURN(step, response.stream->Next(response.body));
    KONSUL_RETURN_IF_ERROR(pace.GiveWay());
  }
  if (!error) parser.finish(error);
  if (error) return absl::InternalError(error.message());
  std::string text = ToXml(parser.release().as_object(), pace);
  KONSUL_RETURN_IF_ERROR(pace.status());
  http::Response xml = http::Response::Text(response.status, std::move(text));
  xml.headers.Set("Content-Type", "application/xml");
  return xml;
}

absl::StatusOr<Index> WatchAll(const state::ReadTxn& txn, state::WatchSet& watches) {
  return catalog::WatchTables(txn, watches, {Table::kServices, Table::kNodes, Table::kChecks});
}

// Whether `field`, a list with commas, names the virtual address.
bool HasVip(const catalog::Instance& instance, const char* field, const std::string& vip) {
  const json::value names = Show(instance)[field];
  return names.is_string() &&
         absl::StrContains(absl::StrCat(",", names.get_string().c_str(), ","), "," + vip + ",");
}

// All applications, or what is new of them. With `vip_field`, only the instances that have the
// path's virtual address there.
Answer List(Call& call, bool delta, const char* vip_field = nullptr) {
  catalog::NoteInstanceRead(call.caller, "");
  const auto has_vip = [&](const api::FrozenTables& tables, catalog::Node node,
                           catalog::Service service, record::JsonWriter& json) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const catalog::Instance instance,
                            catalog::WithChecks(tables, std::move(node), std::move(service)));
    if (HasVip(instance, vip_field, std::string(call.rest))) json.Null();
    return absl::OkStatus();
  };
  api::Rows matching = catalog::InstancesByName(has_vip);
  KONSUL_ASSIGN_OR_RETURN(auto tables, vip_field == nullptr
                                           ? api::Freeze(call, WatchAll)
                                           : catalog::FreezeAndSelect(call, WatchAll, matching));
  std::optional<Recent> recent;
  if (delta) {
    absl::StatusOr<Recent> read = Recent::Read(*tables, call.node.env.clock.WallNow(), call.caller);
    KONSUL_RETURN_IF_ERROR(tables->status());
    KONSUL_ASSIGN_OR_RETURN(recent, std::move(read));
  }
  const auto all = std::make_shared<Applications>(call.meta->index, std::move(recent));
  const auto write = [all, vip_field, vip = std::string(call.rest)](
                         const api::FrozenTables& tables, catalog::Node node,
                         catalog::Service service, record::JsonWriter& json) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const catalog::Instance instance,
                            catalog::WithChecks(tables, std::move(node), std::move(service)));
    if (vip_field != nullptr && !HasVip(instance, vip_field, vip)) return absl::OkStatus();
    return all->Add(tables, instance, json);
  };
  api::Rows rows = catalog::InstancesByName(write);
  rows.keys = std::move(matching.keys);
  rows.begin = [all](record::JsonWriter& json) { all->Begin(json); };
  rows.end = [all](record::JsonWriter& json) { all->End(json); };
  // What a delta had once, it may have for longer.
  rows.lasting = true;
  KONSUL_ASSIGN_OR_RETURN(http::Response list,
                          api::ListReply(call, std::move(tables), std::move(rows)));
  return InItsForm(call, std::move(list));
}
Answer ListAll(Call& call) { return List(call, false); }
Answer ListDelta(Call& call) { return List(call, true); }

Answer ListVip(Call& call) { return List(call, false, "vipAddress"); }
Answer ListSecureVip(Call& call) { return List(call, false, "secureVipAddress"); }

// The keys in kServiceNames of all instances that may have this ID: those with these leases, and
// those for which it is "NODE:SERVICE-ID".
absl::StatusOr<std::set<std::string>> CandidatesFor(const state::ReadTxn& txn, absl::string_view id,
                                                    const std::vector<std::string>& leases) {
  std::vector<std::pair<absl::string_view, absl::string_view>> places;  // node, service ID
  for (const absl::string_view key : leases) {
    const size_t end = key.find('\0');
    places.emplace_back(key.substr(0, end),
                        absl::StripPrefix(key.substr(end + 1), catalog::kLeasePrefix));
  }
  for (size_t end = id.find(':'); end <= state::kNodeNameMax; end = id.find(':', end + 1)) {
    places.emplace_back(id.substr(0, end), id.substr(end + 1));
  }
  std::set<std::string> keys;
  for (const auto& [node, service_id] : places) {
    KONSUL_ASSIGN_OR_RETURN(const auto service, catalog::FindService(txn, node, service_id));
    if (service) keys.insert(catalog::RowOf(*service).key);
  }
  return keys;
}

// Writes the instances of one response, and keeps the last one in `shown`.
auto InstanceWriter(const std::shared_ptr<json::object>& shown) {
  return [shown, up = std::make_shared<std::set<std::string>>()](
             const api::FrozenTables& tables, catalog::Node node, catalog::Service service,
             record::JsonWriter& json) -> absl::Status {
    KONSUL_ASSIGN_OR_RETURN(const catalog::Instance instance,
                            catalog::WithChecks(tables, std::move(node), std::move(service)));
    *shown = Show(instance);
    // Of an instance that is on two agents, clients keep the last entry.
    if (IsLeased(instance)) {
      if (up->contains(instance.service.id)) return absl::OkStatus();
      if (StatusOf(instance) == "UP") up->insert(instance.service.id);
    }
    catalog::CopyJson(*shown, json);
    return absl::OkStatus();
  };
}

// An application, or one of its instances; without `app`, the first instance of any with that id.
Answer ShowOne(Call& call, absl::string_view app, absl::string_view id) {
  const std::string name = absl::AsciiStrToLower(app);
  catalog::NoteInstanceRead(call.caller, name);
  const auto query = [&](const state::ReadTxn& txn, state::WatchSet& watches) {
    return app.empty() ? WatchAll(txn, watches) : catalog::WatchHealth(txn, watches, name);
  };
  std::optional<std::vector<std::string>> leases;
  KONSUL_ASSIGN_OR_RETURN(auto tables,
                          catalog::FreezeAndFind(call, catalog::By::kLeasedId, id, leases, query));
  const auto shown = std::make_shared<json::object>();
  const auto write = InstanceWriter(shown);
  api::Rows rows =
      app.empty() ? catalog::InstancesByName(write) : catalog::InstancesOf(name, write);
  bool found = false;
  json::object best;
  absl::Status status;
  const auto look = [&](absl::string_view key, absl::string_view value) {
    const policy::Authorizer* rights = call.caller.filter();
    if (rights != nullptr && !*catalog::IsNameRowVisible(*rights, key, value)) return true;
    if (id.empty()) {
      found = true;
      return false;
    }
    record::JsonWriter unused(false);
    status = rows.write(*tables, key, value, unused);
    if (!status.ok() || (found && (*shown)["app"] != best["app"])) return false;
    if ((*shown)["instanceId"] != json::string_view(id.data(), id.size())) return true;
    found = true;
    best = *shown;
    return best["status"] != "UP";
  };
  if (leases) {
    KONSUL_ASSIGN_OR_RETURN(const std::set<std::string> keys, CandidatesFor(*tables, id, *leases));
    for (const std::string& key : keys) {
      if (absl::StartsWith(key, rows.prefix) && !look(key, "")) break;
    }
  } else {
    tables->ScanPrefix(rows.table, rows.prefix, look);
  }
  KONSUL_RETURN_IF_ERROR(status);
  KONSUL_RETURN_IF_ERROR(tables->status());
  if (!found) return absl::NotFoundError("");
  if (!id.empty()) {
    return InItsForm(call, api::JsonReply(call.request, [&](record::JsonWriter& json) {
                       catalog::CopyJson(json::object{{"instance", std::move(best)}}, json);
                     }));
  }
  rows.begin = [title = absl::AsciiStrToUpper(app)](record::JsonWriter& json) {
    json.BeginObject();
    json.Key("application");
    json.BeginObject();
    json.Add("name", title);
    json.Key("instance");
    json.BeginArray();
  };
  rows.end = [](record::JsonWriter& json) {
    json.EndArray();
    json.EndObject();
    json.EndObject();
  };
  KONSUL_ASSIGN_OR_RETURN(http::Response list,
                          api::ListReply(call, std::move(tables), std::move(rows)));
  return InItsForm(call, std::move(list));
}

Answer ListOne(Call& call) {
  const auto [app, id] = Split(call.rest);
  return app.empty() ? ListAll(call) : ShowOne(call, app, id);
}

Answer ShowInstance(Call& call) {
  return call.rest.empty() ? absl::NotFoundError("") : ShowOne(call, "", call.rest);
}

}  // namespace

api::Endpoints MakeEndpoints() {
  return {
      {.method = "GET",
       .path = "/eureka/apps",
       .name = "eurekaApps",
       .about = "List all services as Eureka applications.",
       .needs = api::kServiceRead,
       .handler = &ListAll,
       .reads = api::Reads::kConsistency,
       .uses = api::Uses::kAllServices},
      {.method = "GET",
       .path = "/eureka/apps/delta",
       .name = "eurekaDelta",
       .about = "List recently changed Eureka applications.",
       .needs = api::kServiceRead,
       .handler = &ListDelta,
       .reads = api::Reads::kConsistency,
       .uses = api::Uses::kAllServices},
      {.method = "GET",
       .path = "/eureka/apps/{app}",
       .name = "eurekaApp",
       .about = "Read a Eureka application, or its instance APP/ID.",
       .needs = api::kServiceRead,
       .handler = &ListOne,
       .reads = api::Reads::kConsistency,
       .uses = api::Uses::kFirstSegment},
      {.method = "GET",
       .path = "/eureka/instances/{instance}",
       .name = "eurekaInstance",
       .about = "Read a Eureka instance by its ID.",
       .needs = api::kServiceRead,
       .handler = &ShowInstance,
       .reads = api::Reads::kConsistency,
       .uses = api::Uses::kAllServices},
      {.method = "GET",
       .path = "/eureka/vips/{vip}",
       .name = "eurekaVip",
       .about = "List the Eureka instances with a virtual address.",
       .needs = api::kServiceRead,
       .handler = &ListVip,
       .reads = api::Reads::kConsistency,
       .uses = api::Uses::kAllServices},
      {.method = "GET",
       .path = "/eureka/svips/{vip}",
       .name = "eurekaSecureVip",
       .about = "List the Eureka instances with a secure virtual address.",
       .needs = api::kServiceRead,
       .handler = &ListSecureVip,
       .reads = api::Reads::kConsistency,
       .uses = api::Uses::kAllServices},
  };
}

}  // namespace konsul::eureka
