// Copies config entries and intentions for `konsulctl migrate copy`.
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/acl/api.h"
#include "cmd/konsulctl/config.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/migrate.h"
#include "core/base/status.h"
#include "core/mesh/config/entry.h"
#include "core/mesh/config/fields.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using Entries = std::vector<json::object>;

// Consul lists only by kind, so the kinds that Konsul lacks must be named to be reported.
constexpr absl::string_view kOtherKinds[] = {"sameness-group", "file-system-certificate",
                                             "control-plane-request-limit", "rate-limit"};

absl::StatusOr<Entries> ListAt(Api& source, const std::string& path, Refused& refused) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, source.Send({.path = path}));
  if (reply.status == 403 || reply.headers.Get("X-Consul-Results-Filtered-By-ACLs") == "true") {
    refused[path] = "-from-token cannot read all of it; use a management token";
  }
  if (reply.status == 200)
    return reply.body.starts_with("null") ? Entries() : ParseObjects(reply.body);
  const std::string why = absl::AsciiStrToLower(reply.body);
  const bool absent = reply.status == 404 || absl::StrContains(why, "invalid config entry kind") ||
                      absl::StrContains(why, "connect must be enabled");
  if (!absent) refused.emplace(path, UnexpectedReply(reply).message());
  return Entries();
}

// Before Consul 1.9, intentions are not config entries.
absl::StatusOr<Entries> LegacyIntentions(Api& source, Refused& refused) {
  KONSUL_ASSIGN_OR_RETURN(const Entries all, ListAt(source, "/v1/connect/intentions", refused));
  const std::string& named = source.options().name_space;
  const std::string own = named.empty() ? "default" : named;
  std::map<std::string, json::array> sources;
  for (const json::object& each : all) {
    const std::string name = Text(each, "DestinationName"), space = Text(each, "DestinationNS");
    if (space != own) {
      refused[absl::StrCat("intentions of ", space, "/", name)] =
          "they are in another namespace; copy it with -from-namespace and -namespace";
      continue;
    }
    json::object from = {{"Name", Text(each, "SourceName")},
                         {"Action", Text(each, "Action")},
                         {"Description", Text(each, "Description")},
                         {"LegacyMeta", record::JsonView(each, "Meta").Object()}};
    if (Text(each, "SourceNS") != own) from["Namespace"] = Text(each, "SourceNS");
    sources[name].push_back(std::move(from));
  }
  Entries entries;
  for (const auto& [name, list] : sources) {
    entries.push_back({{"Kind", "service-intentions"}, {"Name", name}, {"Sources", list}});
  }
  return entries;
}

// Only the API for intentions with IDs accepts Meta.
void DropIntentionMeta(json::object& entry, std::string& notes) {
  json::value* sources = entry.if_contains("Sources");
  if (sources == nullptr || !sources->is_array()) return;
  for (json::value& each : sources->get_array()) {
    json::object* source = each.if_object();
    if (source == nullptr) continue;
    if (!record::JsonView(*source, "LegacyMeta").Object().empty()) {
      absl::StrAppend(&notes, "Note: the Meta of the intention ", Text(*source, "Name"), " => ",
                      Text(entry, "Name"), " is not copied; a snapshot restore keeps it\n");
    }
    source->erase("LegacyMeta");
  }
}

}  // namespace

std::string EntryTitle(const json::object& entry) {
  const std::string name = Text(entry, "Name");
  return absl::StrCat("config entry ", Text(entry, "Kind"), name.empty() ? "" : "/", name);
}

absl::StatusOr<Entries> ReadConfigEntries(Api& source, Refused& refused, std::string& notes) {
  std::vector<absl::string_view> kinds;
  for (const mesh::KindFields& each : mesh::Kinds()) kinds.push_back(each.kind);
  for (const absl::string_view kind : kOtherKinds) {
    if (mesh::FindKind(kind) == nullptr) kinds.push_back(kind);
  }
  Entries all;
  for (const absl::string_view kind : kinds) {
    const std::string path = absl::StrCat("/v1/config/", kind);
    KONSUL_ASSIGN_OR_RETURN(Entries entries, ListAt(source, path, refused));
    if (kind == mesh::kServiceIntentions && entries.empty() && !refused.contains(path)) {
      KONSUL_ASSIGN_OR_RETURN(entries, LegacyIntentions(source, refused));
    }
    for (json::object& entry : entries) {
      // The member would override -namespace.
      if (Text(entry, "Namespace") != "*") entry.erase("Namespace");
      DropIntentionMeta(entry, notes);
      all.push_back(std::move(entry));
    }
  }
  return all;
}

absl::StatusOr<std::string> CopyConfigEntries(Api& source, Api& destination, Refused& refused) {
  std::string notes;
  KONSUL_ASSIGN_OR_RETURN(Entries pending, ReadConfigEntries(source, refused, notes));
  const size_t total = pending.size();
  if (total == 0) return "";
  const std::string space = absl::AsciiStrToLower(destination.options().name_space);
  // An entry may depend on a later one, such as a resolver on another's subset.
  for (size_t before = SIZE_MAX; pending.size() < before;) {
    before = pending.size();
    for (json::object& entry : std::exchange(pending, {})) {
      std::string why = "it would apply to all namespaces; use `konsulctl config write`";
      if (space.empty() || space == "default" ||
          (!IsMeshWide(Text(entry, "Kind")) && !entry.contains("Namespace"))) {
        KONSUL_ASSIGN_OR_RETURN(
            const http::Response reply,
            SendCopy(destination,
                     {.method = "PUT", .path = "/v1/config", .body = serialize(entry)}));
        refused.erase(EntryTitle(entry));
        if (reply.status == 200) continue;
        why = std::string(absl::StripAsciiWhitespace(reply.body));
      }
      refused[EntryTitle(entry)] = why;
      pending.push_back(std::move(entry));
    }
  }
  return absl::StrCat("Config entries: ", total - pending.size(), " of ", total, " copied\n",
                      notes);
}

}  // namespace konsul::ctl
