// The handlers that change intentions. Each edits one source of one config entry, and leaves the
// other sources as they are, including their IDs.
#include <boost/json/array.hpp>
#include <boost/json/value.hpp>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "absl/functional/function_ref.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/reply.h"
#include "core/base/status.h"
#include "core/mesh/config/request.h"
#include "core/mesh/config/schema.h"
#include "core/mesh/config/store.h"
#include "core/mesh/config/tenancy.h"
#include "core/mesh/intention/handlers.h"
#include "core/mesh/intention/intention.h"
#include "core/record/json_reader.h"
#include "core/record/json_view.h"
#include "core/record/text.h"

namespace konsul::intention {
namespace {

namespace json = boost::json;
using absl::FailedPreconditionError;  // 500, as Consul responds to invalid intentions
using api::Call;
using mesh::kServiceIntentions;
using record::JsonView;

constexpr const char* kJwtOfEntry =
    "JWT applies to all sources: set it in the service-intentions config entry";

// The body of a request.
struct Body {
  std::string id;
  Pair pair;
  std::string action, description, type;
  json::array permissions;
  json::object meta;
  json::value jwt;
};

absl::StatusOr<Body> ParseBody(const Call& call) {
  KONSUL_ASSIGN_OR_RETURN(const json::value parsed, record::ParseJson(call.request.body));
  record::JsonReader reader(parsed);
  Body body;
  reader.Read("ID", body.id);
  reader.Read("SourceName", body.pair.source);
  reader.Read("DestinationName", body.pair.destination);
  reader.Read("Action", body.action);
  reader.Read("Description", body.description);
  reader.Read("SourceType", body.type);
  if (const json::array* list = reader.List("Permissions")) body.permissions = *list;
  std::map<std::string, std::string> meta;
  reader.Read("Meta", meta);
  for (const auto& [key, value] : meta) body.meta[key] = value;
  const auto text = [&](const char* key, absl::string_view fallback = "") {
    std::string value;
    reader.Read(key, value);
    return value.empty() ? std::string(fallback) : value;
  };
  for (const char* key : {"SourcePartition", "DestinationPartition", "SourceSamenessGroup"}) {
    const std::string value = text(key);
    if (value.empty() ||
        (absl::EndsWith(key, "Partition") && (value == "default" || value == kWildcard)))
      continue;
    return absl::InvalidArgumentError(absl::StrCat(
        key, " \"", value, "\" is not supported: the mesh has only the default partition"));
  }
  const absl::string_view space = call.caller.name_space;
  body.pair = PairOf(call, {body.pair.source, text("SourceNS", space), text("SourcePeer")},
                     {body.pair.destination, text("DestinationNS", space)});
  if (const json::value* jwt = reader.Object("JWT")) body.jwt = *jwt;
  KONSUL_RETURN_IF_ERROR(reader.status());
  return body;
}

absl::StatusOr<mesh::Entry> Parse(const Call& call, json::object entry, mesh::Origin origin) {
  mesh::UnfoldNames(entry);
  absl::StatusOr<mesh::Entry> parsed =
      mesh::ParseEntry(entry, origin, "", call.node.long_reads.BackgroundPace());
  if (!absl::IsInvalidArgument(parsed.status())) return parsed;
  return FailedPreconditionError(parsed.status().message());
}

json::object NewEntry(const std::string& destination) {
  return {{"Kind", std::string(kServiceIntentions)}, {"Name", destination}};
}

// The body as an element of Sources, validated. With an ID, it is one of the legacy API.
absl::StatusOr<json::object> SourceOf(const Call& call, const Body& body, absl::string_view id) {
  if (body.pair.source.empty()) return FailedPreconditionError("SourceName must be set");
  if (body.pair.destination.empty()) return FailedPreconditionError("DestinationName must be set");
  if (!id.empty() && !body.permissions.empty()) {
    return FailedPreconditionError("Permissions must not be set when using the legacy APIs");
  }
  if (!id.empty() && !body.jwt.is_null()) return absl::InvalidArgumentError(kJwtOfEntry);
  json::object source = {{"Name", body.pair.source},
                         {"Action", body.action},
                         {"Description", body.description},
                         {"Type", body.type}};
  source["Permissions"] = body.permissions;
  if (!id.empty()) {
    source["LegacyID"] = std::string(id);
    source["LegacyMeta"] = body.meta;
    source["LegacyCreateTime"] = record::FormatRfc3339(call.node.env.clock.WallNow());
    source["LegacyUpdateTime"] = record::FormatRfc3339(call.node.env.clock.WallNow());
  }
  json::object entry = NewEntry(body.pair.destination);
  entry["Sources"].emplace_array().emplace_back(source);
  KONSUL_RETURN_IF_ERROR(
      Parse(call, entry, id.empty() ? mesh::Origin::kConfig : mesh::Origin::kLegacy).status());
  return source;
}

absl::Status RequireWrite(const Call& call, absl::string_view destination) {
  return mesh::Rights(call).Require(api::Resource::kIntention, destination, api::Access::kWrite);
}

// Changes `sources`, a copy of those of `entry`. False: nothing is to be written.
using EditSources =
    absl::FunctionRef<absl::StatusOr<bool>(const json::object& entry, json::array& sources)>;

// `edit` runs again whenever another writer was faster. Returns its last result.
absl::StatusOr<bool> Edit(Call& call, const std::string& destination, EditSources edit) {
  bool edited = false;
  const auto choose = [&](mesh::Entries& entries) -> absl::StatusOr<std::optional<mesh::Change>> {
    KONSUL_ASSIGN_OR_RETURN(const json::object* before,
                            entries.Find(kServiceIntentions, destination));
    json::object entry = before != nullptr ? *before : NewEntry(destination);
    json::array sources = JsonView(entry, "Sources").Array();
    KONSUL_ASSIGN_OR_RETURN(edited, edit(entry, sources));
    if (!edited || (sources.empty() && before == nullptr)) return std::nullopt;
    mesh::Change change{.entry = {std::string(kServiceIntentions), destination, ""},
                        .remove = sources.empty() && !entry.contains("JWT")};
    if (!change.remove) {
      entry["Sources"] = std::move(sources);
      // Only this origin allows sources with and without IDs. SourceOf has checked the new one.
      KONSUL_ASSIGN_OR_RETURN(change.entry, Parse(call, std::move(entry), mesh::Origin::kImport));
    }
    return std::optional(std::move(change));
  };
  KONSUL_RETURN_IF_ERROR(mesh::EditEntries(call.node, choose).status());
  return edited;
}

// Null if no source has this value, ignoring case.
json::value* Find(json::array& sources, absl::string_view key, absl::string_view value) {
  for (json::value& source : sources) {
    if (absl::EqualsIgnoreCase(JsonView(source)[key].TextView(), value)) return &source;
  }
  return nullptr;
}

absl::Status CheckUnique(const json::object& entry, const Body& body, absl::string_view id) {
  const json::value* other = FindSource(&entry, body.pair.source);
  if (other == nullptr || JsonView(*other)["LegacyID"].TextView() == id) return absl::OkStatus();
  return FailedPreconditionError(
      absl::StrCat("duplicate intention found: ", Describe(FromSource(entry, *other))));
}

absl::Status NoSuchId(const Call& call) {
  return FailedPreconditionError(absl::StrCat("Cannot ",
                                              call.request.method == "PUT" ? "modify" : "delete",
                                              " non-existent intention: '", call.rest, "'"));
}

// The destination of the intention in the path, if the caller may change it.
absl::StatusOr<std::string> DestinationOfId(Call& call) {
  const absl::StatusOr<json::object> found = FindById(call, call.rest);
  call.meta.reset();
  if (absl::IsNotFound(found.status())) return NoSuchId(call);
  KONSUL_RETURN_IF_ERROR(found.status());
  std::string destination = DestinationOf(*found);
  // The denial names no service: the caller knows only the ID.
  if (!RequireWrite(call, destination).ok()) {
    return absl::PermissionDeniedError("Permission denied: the token lacks 'intention:write'");
  }
  return destination;
}

// ?cas is the Hash of the current intention, or 0 if there must be none.
bool CasHolds(const Call& call, const json::object& entry, const json::value* source) {
  const auto cas = call.request.Query("cas");
  if (!cas) return true;
  return source == nullptr ? *cas == "0"
                           : *cas == JsonView(FromSource(entry, *source), "Hash").TextView();
}

http::Response IdReply(const Call& call, absl::string_view id) {
  return mesh::ValueReply(call.request, json::object{{"ID", std::string(id)}});
}

}  // namespace

api::Answer Create(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckRequest(call));
  KONSUL_ASSIGN_OR_RETURN(const Body body, ParseBody(call));
  if (!body.id.empty()) {
    return FailedPreconditionError("ID must be empty when creating a new intention");
  }
  KONSUL_RETURN_IF_ERROR(RequireWrite(call, body.pair.destination));
  const std::string id = call.node.ids.NewUuid();
  KONSUL_ASSIGN_OR_RETURN(const json::object source, SourceOf(call, body, id));
  const auto add = [&](const json::object& entry, json::array& sources) -> absl::StatusOr<bool> {
    KONSUL_RETURN_IF_ERROR(CheckUnique(entry, body, id));
    sources.emplace_back(source);
    return true;
  };
  KONSUL_RETURN_IF_ERROR(Edit(call, body.pair.destination, add).status());
  return IdReply(call, id);
}

api::Answer UpdateById(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckRequest(call));
  KONSUL_ASSIGN_OR_RETURN(const Body body, ParseBody(call));
  KONSUL_ASSIGN_OR_RETURN(const std::string destination, DestinationOfId(call));
  KONSUL_ASSIGN_OR_RETURN(json::object source, SourceOf(call, body, call.rest));
  if (!absl::EqualsIgnoreCase(destination, body.pair.destination)) {
    return FailedPreconditionError(
        "Cannot modify Destination partition/namespace/name for an intention once it exists.");
  }
  const auto set = [&](const json::object& entry, json::array& sources) -> absl::StatusOr<bool> {
    json::value* before = Find(sources, "LegacyID", call.rest);
    if (before == nullptr) return NoSuchId(call);
    KONSUL_RETURN_IF_ERROR(CheckUnique(entry, body, JsonView(*before)["LegacyID"].TextView()));
    for (const char* key : {"LegacyID", "LegacyCreateTime"}) {
      if (const json::value* kept = before->get_object().if_contains(key)) source[key] = *kept;
    }
    *before = source;
    return true;
  };
  KONSUL_RETURN_IF_ERROR(Edit(call, destination, set).status());
  return IdReply(call, call.rest);
}

api::Answer DeleteById(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckRequest(call));
  KONSUL_ASSIGN_OR_RETURN(const std::string destination, DestinationOfId(call));
  const auto erase = [&](const json::object&, json::array& sources) -> absl::StatusOr<bool> {
    const json::value* before = Find(sources, "LegacyID", call.rest);
    if (before == nullptr) return NoSuchId(call);
    sources.erase(before);
    return true;
  };
  KONSUL_RETURN_IF_ERROR(Edit(call, destination, erase).status());
  return api::BoolReply(call.request, true);
}

api::Answer PutExact(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckRequest(call));
  KONSUL_ASSIGN_OR_RETURN(const Pair pair, Pair::Parse(call));
  KONSUL_RETURN_IF_ERROR(RequireWrite(call, pair.destination));
  KONSUL_ASSIGN_OR_RETURN(Body body, ParseBody(call));
  // Ignoring the peer would grant access to the local service of that name.
  const std::string peer = mesh::Name::FromKey(body.pair.source).peer;
  if (!peer.empty() && peer != mesh::Name::FromKey(pair.source).peer) {
    return absl::InvalidArgumentError(
        "SourcePeer differs from the query: use source=peer:PEER/NAMESPACE/NAME");
  }
  body.pair = pair;
  KONSUL_ASSIGN_OR_RETURN(const json::object source, SourceOf(call, body, ""));
  const auto set = [&](const json::object& entry, json::array& sources) -> absl::StatusOr<bool> {
    json::value* before = Find(sources, "Name", pair.source);
    if (!CasHolds(call, entry, before)) return false;
    if (!body.jwt.is_null() && body.jwt != JsonView(entry, "JWT").Value()) {
      return absl::InvalidArgumentError(kJwtOfEntry);
    }
    json::object after = source;
    // An intention keeps its ID unless it gets permissions, which clients of IDs cannot show.
    if (before != nullptr && body.permissions.empty() &&
        !JsonView(*before)["LegacyID"].TextView().empty()) {
      for (const char* key : {"LegacyID", "LegacyMeta", "LegacyCreateTime"}) {
        if (const json::value* kept = before->get_object().if_contains(key)) after[key] = *kept;
      }
      after["LegacyUpdateTime"] = record::FormatRfc3339(call.node.env.clock.WallNow());
    }
    const json::object shown = FromSource(entry, before != nullptr ? *before : json::value(after));
    if (const json::value* meta = shown.if_contains("Meta");
        !body.meta.empty() && (meta == nullptr || *meta != body.meta)) {
      return FailedPreconditionError(
          "Meta must not be specified, or should be unchanged during an update.");
    }
    (before != nullptr ? *before : sources.emplace_back(nullptr)) = std::move(after);
    return true;
  };
  KONSUL_ASSIGN_OR_RETURN(const bool done, Edit(call, pair.destination, set));
  return api::BoolReply(call.request, done);
}

api::Answer DeleteExact(Call& call) {
  KONSUL_RETURN_IF_ERROR(CheckRequest(call));
  KONSUL_ASSIGN_OR_RETURN(const Pair pair, Pair::Parse(call));
  KONSUL_RETURN_IF_ERROR(RequireWrite(call, pair.destination));
  bool missing = false;
  const auto erase = [&](const json::object& entry, json::array& sources) -> absl::StatusOr<bool> {
    const json::value* before = Find(sources, "Name", pair.source);
    missing = before == nullptr;
    if (missing || !CasHolds(call, entry, before)) return false;
    sources.erase(before);
    return true;
  };
  KONSUL_ASSIGN_OR_RETURN(const bool done, Edit(call, pair.destination, erase));
  return api::BoolReply(call.request, done || missing);
}

}  // namespace konsul::intention
