// /v1/connect/intentions: the routes, and the handlers that read.
#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/api/mesh.h"
#include "core/api/namespaces.h"
#include "core/base/status.h"
#include "core/catalog/kept.h"
#include "core/filter/filter.h"
#include "core/http/growing_reply.h"
#include "core/mesh/config/request.h"
#include "core/mesh/config/store.h"
#include "core/mesh/intention/feature.h"
#include "core/mesh/intention/handlers.h"
#include "core/mesh/intention/intention.h"
#include "core/record/json_view.h"
#include "core/state/meta.h"

namespace konsul::intention {
namespace {

namespace json = boost::json;
using api::Access;
using api::Call;
using api::Resource;
using mesh::kServiceIntentions;
using state::Table;
using Tables = std::unique_ptr<api::FrozenTables>;
using record::JsonView;

constexpr size_t kMatchNamesMax = 64;
constexpr absl::string_view kNotFound = "Intention not found";

// Consul responds to missing parameters with 500.
absl::Status Missing(absl::string_view parameter) {
  return absl::FailedPreconditionError(
      absl::StrCat("required query parameter '", parameter, "' not set"));
}

// [[PARTITION/]NAMESPACE/]NAME or peer:PEER/[NAMESPACE/]NAME, as a key. Only the longest forms
// allow slashes in the name.
absl::StatusOr<std::string> ParseName(const Call& call, absl::string_view text, bool of_source) {
  std::vector<absl::string_view> parts = absl::StrSplit(text, absl::MaxSplits('/', 2));
  absl::string_view peer;
  if (parts.size() > 1 && of_source && absl::ConsumePrefix(&parts[0], "peer:"))
    std::swap(peer, parts[0]);
  parts.insert(parts.begin(), 3 - parts.size(), "");
  const mesh::Name name(parts[2], parts[1].empty() ? call.caller.name_space : parts[1], peer);
  if (name.name.empty()) return absl::InvalidArgumentError("a service name must not be empty");
  const auto is_wildcard = [&](absl::string_view part) {
    return part == kWildcard && name.name == kWildcard;
  };
  if ((parts[0].empty() || parts[0] == "default" || is_wildcard(parts[0])) &&
      (is_wildcard(name.space) || api::ValidateNamespace(name.space).ok())) {
    return name.Key();
  }
  return absl::InvalidArgumentError(absl::StrCat(
      "name \"", text,
      "\" is invalid: use [NAMESPACE/]NAME, or for a source peer:PEER/[NAMESPACE/]NAME"));
}

// A peer's name, or the wildcard namespace, is not the caller's own.
bool MayReadSource(mesh::Rights& rights, const mesh::Name& name) {
  return name.peer.empty() && name.space != kWildcard &&
         rights.Allows(Resource::kIntention, name.Key(), Access::kRead);
}

// For a query about all intentions.
absl::StatusOr<Tables> FreezeAll(Call& call) {
  return api::Freeze(call, [](const state::ReadTxn& txn, state::WatchSet& watches) {
    watches.Prefix(Table::kConfigEntries, mesh::EntryKey(kServiceIntentions, ""));
    return state::LastChange(txn, Table::kConfigEntries);
  });
}

// For a query that only the entries of these destinations concern.
absl::StatusOr<Tables> FreezeSome(Call& call, const std::vector<std::string>& destinations) {
  return api::Freeze(
      call, [&](const state::ReadTxn& txn, state::WatchSet& watches) -> absl::StatusOr<Index> {
        // All watches come before the first read, which may suspend.
        for (const std::string& name : destinations) {
          watches.Key(Table::kConfigEntries, mesh::EntryKey(kServiceIntentions, name));
        }
        mesh::StoredEntries entries(txn);
        for (const std::string& name : destinations)
          KONSUL_RETURN_IF_ERROR(entries.Touch(kServiceIntentions, name));
        return entries.index();
      });
}

// A response of intentions in the order of their precedence.
class SortedList {
 public:
  SortedList(const api::FrozenTables& tables, http::GrowingReply& memory)
      : tables_(tables), memory_(memory) {}
  SortedList(const SortedList&) = default;
  SortedList& operator=(const SortedList&) = delete;
  // Suspends: after an error, there can be too many rows to free in one time slice.
  ~SortedList() {
    while (!rows_.empty() && tables_.Work(api::LongReads::kRowBytes).ok())
      rows_.erase(rows_.begin());
  }

  // Adds the intentions of `entry`, which may be null, that `wanted` accepts. Suspends.
  // ResourceExhausted when the memory for responses is full.
  absl::Status Add(const json::object* entry, absl::FunctionRef<bool(const json::value&)> wanted,
                   size_t filter_steps = 0) {
    if (entry == nullptr) return absl::OkStatus();
    for (const json::value& source : JsonView(*entry, "Sources").Array())
      KONSUL_RETURN_IF_ERROR(AddSource(*entry, source, wanted, filter_steps));
    return absl::OkStatus();
  }

  // The same for one element of the entry's Sources.
  absl::Status AddSource(const json::object& entry, const json::value& source,
                         absl::FunctionRef<bool(const json::value&)> wanted,
                         size_t filter_steps = 0) {
    const json::value intention = FromSource(entry, source);
    record::JsonWriter text(false);
    catalog::CopyJson(intention, text);
    KONSUL_RETURN_IF_ERROR(tables_.Work((4 + filter_steps) * text.size()));
    if (!wanted(intention)) return absl::OkStatus();
    KONSUL_RETURN_IF_ERROR(memory_.Add(text.size() + 1));
    rows_.emplace(-intention.at("Precedence").as_int64(), JsonView(source)["Name"].TextView(),
                  JsonView(entry, "Name").TextView(), text.Take());
    return absl::OkStatus();
  }

  // Empties the list. Suspends.
  absl::Status WriteTo(record::JsonWriter& out, bool pretty) {
    constexpr size_t kParsingCost = 4;
    out.BeginArray();
    while (!rows_.empty()) {
      const std::string text = std::move(std::get<3>(rows_.extract(rows_.begin()).value()));
      pretty ? catalog::CopyJson(json::parse(text), out) : out.Written(text);
      KONSUL_RETURN_IF_ERROR(tables_.Work((pretty ? kParsingCost : 1) * text.size()));
    }
    out.EndArray();
    return absl::OkStatus();
  }

 private:
  const api::FrozenTables& tables_;
  http::GrowingReply& memory_;
  std::multiset<std::tuple<int64_t, std::string, std::string, std::string>> rows_;
};

// A response whose lists have taken `memory`. `write` may suspend.
api::Answer ListResponse(const Call& call, const http::GrowingReply& memory,
                         absl::FunctionRef<absl::Status(record::JsonWriter&, bool pretty)> write) {
  constexpr size_t kIndentedFactor = 3;
  const bool pretty = call.request.HasQuery("pretty");
  record::JsonWriter out(pretty);
  // Growing a large body would copy it in one time slice. A quoted byte of a name takes up to six.
  const size_t names = 6 * call.request.target.size();
  out.Reserve((pretty ? kIndentedFactor : 1) * (memory.size() + names));
  KONSUL_RETURN_IF_ERROR(write(out, pretty));
  http::Response response = http::Response::Json(200, out.Take());
  response.headers.Set(kDefaultHeader, DefaultPolicy::Of(call.node).action());
  return response;
}

absl::StatusOr<std::optional<filter::Filter>> FilterOf(const http::Request& request) {
  using filter::Type;
  static const auto* const kType = [] {
    std::vector<Type::Member> members = {{"Meta", Type::Map(Type::Text())},
                                         {"Precedence", Type::Signed(64)}};
    for (const char* name : {"ID", "Description", "SourceNS", "SourceName", "SourcePeer",
                             "SourcePartition", "SourceSamenessGroup", "SourceType", "Action",
                             "DestinationNS", "DestinationName", "DestinationPartition"}) {
      members.emplace_back(name, Type::Text());
    }
    return new Type(Type::Object(std::move(members)));
  }();
  const absl::string_view expression = request.Query("filter").value_or("");
  if (expression.empty()) return std::nullopt;
  const absl::StatusOr<filter::Filter> made = filter::Filter::Make(expression, *kType);
  if (made.ok()) return std::optional(*made);
  return absl::InternalError(
      absl::StrCat("Failed to create boolean expression evaluator: ", made.status().message()));
}

api::Answer List(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckRequest(call));
  KONSUL_ASSIGN_OR_RETURN(const auto filter, FilterOf(call.request));
  KONSUL_ASSIGN_OR_RETURN(const Tables tables, FreezeAll(call));
  mesh::Rights rights(call);
  const auto wanted = [&](const json::value& intention) {
    const std::string space = JsonView(intention)["DestinationNS"].Text();
    if (call.caller.name_space != (space == kWildcard ? "default" : space)) return false;
    const bool visible = MayRead(rights, intention.get_object());
    call.caller.filtered |= !visible;
    return visible && (!filter || filter->Keeps(intention));
  };
  http::GrowingReply memory(call.node.replies);
  SortedList list(*tables, memory);
  KONSUL_RETURN_IF_ERROR(
      mesh::StoredEntries(*tables).ForEach(kServiceIntentions, [&](const json::object& entry) {
        return list.Add(&entry, wanted, filter ? filter->steps() : 0);
      }));
  KONSUL_RETURN_IF_ERROR(tables->status());
  return ListResponse(call, memory, [&](record::JsonWriter& out, bool pretty) {
    return list.WriteTo(out, pretty);
  });
}

// These add the matches of each name to the list at the same position. They suspend.
absl::Status MatchSources(const api::FrozenTables& tables, mesh::Rights& rights,
                          const std::vector<mesh::Name>& names, std::vector<SortedList>& lists) {
  const auto visible = [&](const json::value& each) { return MayRead(rights, each.get_object()); };
  const auto add = [&](const json::object& entry) -> absl::Status {
    for (const json::value& source : JsonView(entry, "Sources").Array()) {
      KONSUL_RETURN_IF_ERROR(tables.Work(api::LongReads::kRowBytes));
      const mesh::Name from = mesh::Name::FromKey(JsonView(source)["Name"].TextView());
      for (size_t i = 0; i < names.size(); ++i) {
        if (from.Covers(names[i]))
          KONSUL_RETURN_IF_ERROR(lists[i].AddSource(entry, source, visible));
      }
    }
    return absl::OkStatus();
  };
  return mesh::StoredEntries(tables).ForEach(kServiceIntentions, add);
}

absl::Status MatchDestinations(const api::FrozenTables& tables,
                               const std::vector<mesh::Name>& names,
                               std::vector<SortedList>& lists) {
  for (size_t i = 0; i < names.size(); ++i) {
    mesh::StoredEntries entries(tables);
    for (const std::string& destination : Covering(names[i].Key())) {
      KONSUL_ASSIGN_OR_RETURN(const json::object* entry,
                              entries.Find(kServiceIntentions, destination));
      KONSUL_RETURN_IF_ERROR(lists[i].Add(entry, [](const json::value&) { return true; }));
    }
  }
  return absl::OkStatus();
}

api::Answer Match(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckRequest(call));
  const std::vector<absl::string_view> by = call.request.QueryAll("by");
  if (by.size() != 1) return Missing("by");
  const bool by_source = by[0] == "source";
  if (!by_source && by[0] != "destination") {
    return absl::FailedPreconditionError("'by' parameter must be one of 'source' or 'destination'");
  }
  const std::vector<absl::string_view> all = call.request.QueryAll("name");
  const std::set<absl::string_view> keys(all.begin(), all.end());
  if (keys.empty()) return Missing("name");
  if (keys.size() > kMatchNamesMax) {
    return absl::InvalidArgumentError(absl::StrCat("at most ", kMatchNamesMax, " names per match"));
  }
  std::vector<mesh::Name> names;
  std::vector<std::string> covering;
  mesh::Rights rights(call);
  for (const absl::string_view key : keys) {
    KONSUL_ASSIGN_OR_RETURN(const std::string parsed, ParseName(call, key, by_source));
    const std::string name = PairOf(call, mesh::Name::FromKey(parsed), {"", ""}).source;
    KONSUL_RETURN_IF_ERROR(rights.Require(Resource::kIntention, name, Access::kRead));
    for (std::string& each : Covering(name)) covering.push_back(std::move(each));
    names.push_back(mesh::Name::FromKey(name));
  }
  KONSUL_ASSIGN_OR_RETURN(const Tables tables,
                          by_source ? FreezeAll(call) : FreezeSome(call, covering));
  http::GrowingReply memory(call.node.replies);
  std::vector<SortedList> lists(names.size(), SortedList(*tables, memory));
  KONSUL_RETURN_IF_ERROR(by_source ? MatchSources(*tables, rights, names, lists)
                                   : MatchDestinations(*tables, names, lists));
  KONSUL_RETURN_IF_ERROR(tables->status());
  return ListResponse(call, memory, [&](record::JsonWriter& out, bool pretty) -> absl::Status {
    out.BeginObject();
    auto list = lists.begin();
    for (const absl::string_view key : keys) {
      out.Key(key);
      KONSUL_RETURN_IF_ERROR(list->WriteTo(out, pretty));
      ++list;
    }
    out.EndObject();
    return absl::OkStatus();
  });
}

api::Answer Check(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckRequest(call));
  KONSUL_ASSIGN_OR_RETURN(const Pair pair, Pair::Parse(call));
  if (const auto type = call.request.Query("source-type"); type && *type != "consul") {
    return absl::FailedPreconditionError(absl::StrCat("unsupported SourceType: \"", *type, "\""));
  }
  KONSUL_RETURN_IF_ERROR(
      mesh::Rights(call).Require(Resource::kService, pair.destination, Access::kRead));
  KONSUL_ASSIGN_OR_RETURN(const Tables tables, FreezeSome(call, Covering(pair.destination)));
  mesh::StoredEntries entries(*tables);
  KONSUL_ASSIGN_OR_RETURN(const auto found, Deciding(entries, pair.source, pair.destination));
  KONSUL_RETURN_IF_ERROR(tables->status());
  const absl::string_view action =
      found ? JsonView(*found, "Action").TextView() : DefaultPolicy::Of(call.node).action();
  return mesh::ValueReply(call.request, json::object{{"Allowed", action == "allow"}});
}

api::Answer ReadExact(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckRequest(call));
  KONSUL_ASSIGN_OR_RETURN(const Pair pair, Pair::Parse(call));
  if (mesh::Rights rights(call); !MayReadSource(rights, mesh::Name::FromKey(pair.source))) {
    KONSUL_RETURN_IF_ERROR(rights.Require(Resource::kIntention, pair.destination, Access::kRead));
  }
  KONSUL_ASSIGN_OR_RETURN(const Tables tables, FreezeSome(call, {pair.destination}));
  mesh::StoredEntries entries(*tables);
  KONSUL_ASSIGN_OR_RETURN(const json::object* entry,
                          entries.Find(kServiceIntentions, pair.destination));
  KONSUL_RETURN_IF_ERROR(tables->status());
  const json::value* source = FindSource(entry, pair.source);
  if (source == nullptr) return http::Response::Text(404, kNotFound);
  return mesh::ValueReply(call.request, FromSource(*entry, *source));
}

api::Answer ReadById(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckRequest(call));
  const absl::StatusOr<json::object> found = FindById(call, call.rest);
  if (absl::IsNotFound(found.status())) return http::Response::Text(404, kNotFound);
  KONSUL_RETURN_IF_ERROR(found.status());
  // The denial names no service: the caller knows only the ID.
  if (mesh::Rights rights(call); !MayRead(rights, *found)) {
    return absl::PermissionDeniedError("Permission denied: the token lacks 'intention:read'");
  }
  return mesh::ValueReply(call.request, *found);
}

}  // namespace

absl::Status CheckRequest(const Call& call) {
  if (const auto* shared = call.node.Find<api::Mesh>();
      shared != nullptr && !shared->options.enabled) {
    return absl::FailedPreconditionError("Connect must be enabled in order to use this endpoint");
  }
  return mesh::CheckTenancy(call.request);
}

Pair PairOf(const Call& call, mesh::Name source, mesh::Name destination) {
  if (source.space == kWildcard || destination.space == kWildcard) {
    const auto txn = call.node.store.Read();
    mesh::StoredEntries entries(*txn);
    const bool wide =
        (state::LevelOf(*txn) >= state::kLevelZones && call.node.namespaces != nullptr &&
         !call.node.namespaces->Names().empty()) ||
        !source.peer.empty() ||
        FindSource(entries.Find(kServiceIntentions, destination.Key()).value_or(nullptr),
                   source.Key()) != nullptr;
    for (mesh::Name* name : {&source, &destination}) {
      if (name->space == kWildcard && !(wide && name->name == kWildcard)) name->space = "default";
    }
  }
  return {source.Key(), destination.Key()};
}

absl::StatusOr<Pair> Pair::Parse(const Call& call) {
  Pair pair;
  for (const auto& [key, name] :
       {std::pair("source", &pair.source), {"destination", &pair.destination}}) {
    const std::vector<absl::string_view> values = call.request.QueryAll(key);
    if (values.size() != 1 || values[0].empty()) return Missing(key);
    KONSUL_ASSIGN_OR_RETURN(*name, ParseName(call, values[0], name == &pair.source));
  }
  return PairOf(call, mesh::Name::FromKey(pair.source), mesh::Name::FromKey(pair.destination));
}

bool MayRead(mesh::Rights& rights, const json::object& intention) {
  const mesh::Name source(JsonView(intention, "SourceName").Text(),
                          JsonView(intention, "SourceNS").Text(),
                          JsonView(intention, "SourcePeer").Text());
  return MayReadSource(rights, source) ||
         rights.Allows(Resource::kIntention, DestinationOf(intention), Access::kRead);
}

absl::StatusOr<json::object> FindById(Call& call, absl::string_view id) {
  if (id.size() != 36) {
    return absl::InvalidArgumentError("failed intention lookup: UUID must be 36 characters");
  }
  KONSUL_ASSIGN_OR_RETURN(const Tables tables, FreezeAll(call));
  absl::StatusOr<json::object> found = absl::NotFoundError(kNotFound);
  KONSUL_RETURN_IF_ERROR(
      mesh::StoredEntries(*tables).ForEach(kServiceIntentions, [&](const json::object& entry) {
        for (const json::value& source : JsonView(entry, "Sources").Array()) {
          if (absl::EqualsIgnoreCase(JsonView(source)["LegacyID"].TextView(), id)) {
            found = FromSource(entry, source);
          }
        }
        return absl::OkStatus();
      }));
  KONSUL_RETURN_IF_ERROR(tables->status());
  return found;
}

api::Endpoints MakeEndpoints() {
  using api::kIntentionRead;
  using api::kIntentionWrite;
  using enum api::Reads;
  constexpr absl::string_view kAll = "/v1/connect/intentions", kId = "/v1/connect/intentions/{id}",
                              kExact = "/v1/connect/intentions/exact";
  const std::vector<absl::string_view> write = {"source", "destination", "cas"};
  // clang-format off
  api::Endpoints endpoints = {
      {"GET", kAll, "intentionList", "List intentions by precedence.",
       kIntentionRead.Rows(), &List, kBlocking, {"filter"}},
      {"POST", kAll, "intentionCreate", "Create an intention with an ID.",
       kIntentionWrite, &Create},
      {"GET", kId, "intentionRead", "Read an intention by ID.",
       kIntentionRead, &ReadById, kBlocking},
      {"PUT", kId, "intentionUpdate", "Update an intention by ID.", kIntentionWrite, &UpdateById},
      {"DELETE", kId, "intentionDelete", "Delete an intention by ID.",
       kIntentionWrite, &DeleteById},
      {"GET", kExact, "intentionReadExact", "Read an intention by source and destination.",
       kIntentionRead, &ReadExact, kBlocking, {"source", "destination"}},
      {"PUT", kExact, "intentionPutExact",
       "Create or replace an intention by source and destination.",
       kIntentionWrite, &PutExact, kNothing, write},
      {"DELETE", kExact, "intentionDeleteExact", "Delete an intention by source and destination.",
       kIntentionWrite, &DeleteExact, kNothing, write},
      {"GET", "/v1/connect/intentions/match", "intentionMatch",
       "List the intentions that apply to a source or destination.",
       kIntentionRead, &Match, kBlocking, {"by", "name"}},
      {"GET", "/v1/connect/intentions/check", "intentionCheck",
       "Test whether intentions allow a connection.",
       api::kServiceRead, &Check, kBlocking, {"source", "destination", "source-type"}},
      {"GET", "/v1/connect/intentions/explain", "intentionExplain",
       "Explain why one service can or cannot reach another through the mesh.",
       api::kServiceRead, &Explain, kConsistency,
       {"source", "destination", "method", "path", "header"}},
      {"POST", "/v1/agent/connect/authorize", "agentConnectAuthorize",
       "Authorize an inbound connection to a local service.",
       api::kServiceWrite, &AuthorizeConnection}};
  // clang-format on
  endpoints.back().own = true;
  for (api::Endpoint& each : endpoints) {
    if (each.path == kId || (each.path == kAll && each.method == "POST")) each.successor = kExact;
  }
  return endpoints;
}

}  // namespace konsul::intention
