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

absl::StatusOr<Entries> ListAt(Api& source, const std::string& path, Refused& refused,
                               std::set<std::string>* lacking = nullptr) {
  if (lacking != nullptr && lacking->contains(path)) return Entries();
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
  if (absent && lacking != nullptr) lacking->insert(path);
  return Entries();
}

// Before Consul 1.9, intentions are not config entries.
absl::StatusOr<Entries> LegacyIntentions(Api& source, Refused& refused,
                                         std::set<std::string>* absent) {
  KONSUL_ASSIGN_OR_RETURN(const Entries all,
                          ListAt(source, "/v1/connect/intentions", refused, absent));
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

// The reverse, for the way back. Takes the intentions out of `entries`.
absl::Status WriteLegacyIntentions(Api& consul, Entries& entries, bool remove, Refused& refused) {
  constexpr char kPath[] = "/v1/connect/intentions";
  KONSUL_ASSIGN_OR_RETURN(const Entries listed, ListAt(consul, kPath, refused));
  const auto title = [](const json::object& each) {
    return absl::StrCat("intention ", Text(each, "SourceName"), " => ",
                        Text(each, "DestinationName"));
  };
  const auto send = [&](const char* method, const json::object& intention) -> absl::Status {
    const std::string id = Text(intention, "ID");
    KONSUL_ASSIGN_OR_RETURN(
        const http::Response reply,
        consul.Send(
            {method, id.empty() ? kPath : absl::StrCat(kPath, "/", id), {}, serialize(intention)}));
    if (reply.status != 200) refused[title(intention)] = reply.body;
    return absl::OkStatus();
  };
  std::map<std::string, json::object> others;
  for (const json::object& each : listed) others[title(each)] = each;
  for (json::object& entry : std::exchange(entries, {})) {
    if (Text(entry, "Kind") != mesh::kServiceIntentions) {
      entries.push_back(std::move(entry));
      continue;
    }
    for (const json::object& source : Objects(entry, "Sources")) {
      json::object wanted = {{"SourceName", Text(source, "Name")},
                             {"DestinationName", Text(entry, "Name")},
                             {"SourceType", "consul"},
                             {"Action", Text(source, "Action")},
                             {"Description", Text(source, "Description")}};
      const auto present = others.extract(title(wanted));
      const bool is_elsewhere = !Text(source, "Peer").empty() ||
                                record::JsonView(source, "Namespace").Text("default") != "default";
      if (is_elsewhere || Text(source, "Action").empty()) {
        refused[title(wanted)] =
            "this Consul has no permissions, peers or namespaces in intentions";
        continue;
      }
      if (!present.empty()) {
        if (Text(present.mapped(), "Action") == Text(wanted, "Action")) continue;
        for (const char* key : {"ID", "Meta"}) wanted[key] = present.mapped()[key];
      }
      KONSUL_RETURN_IF_ERROR(send(present.empty() ? "POST" : "PUT", wanted));
    }
  }
  for (const auto& [name, intention] : others) {
    if (remove) KONSUL_RETURN_IF_ERROR(send("DELETE", intention));
  }
  return absl::OkStatus();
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

absl::StatusOr<Entries> ReadConfigEntries(Api& source, Refused& refused, std::string& notes,
                                          std::set<std::string>* absent) {
  std::vector<absl::string_view> kinds;
  for (const mesh::KindFields& each : mesh::Kinds()) kinds.push_back(each.kind);
  for (const absl::string_view kind : kOtherKinds) {
    if (mesh::FindKind(kind) == nullptr) kinds.push_back(kind);
  }
  Entries all;
  for (const absl::string_view kind : kinds) {
    const std::string path = absl::StrCat("/v1/config/", kind);
    KONSUL_ASSIGN_OR_RETURN(Entries entries, ListAt(source, path, refused, absent));
    if (kind == mesh::kServiceIntentions && entries.empty() && !refused.contains(path)) {
      KONSUL_ASSIGN_OR_RETURN(entries, LegacyIntentions(source, refused, absent));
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

absl::StatusOr<std::string> CopyConfigEntries(Api& source, Api& destination, bool remove,
                                              Refused& refused) {
  std::string notes;
  KONSUL_ASSIGN_OR_RETURN(Entries pending, ReadConfigEntries(source, refused, notes));
  const size_t total = pending.size();
  KONSUL_ASSIGN_OR_RETURN(
      const http::Response known,
      destination.Send({.path = absl::StrCat("/v1/config/", mesh::kServiceIntentions)}));
  if (known.status != 200 && absl::StrContains(known.body, "invalid config entry kind"))
    KONSUL_RETURN_IF_ERROR(WriteLegacyIntentions(destination, pending, remove, refused));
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
