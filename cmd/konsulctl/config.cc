#include "cmd/konsulctl/config.h"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parser.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <boost/system/error_code.hpp>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "cmd/flags/flags.h"
#include "cmd/konsulctl/api.h"
#include "cmd/konsulctl/command.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/listing.h"
#include "core/base/status.h"
#include "core/hcl/hcl.h"
#include "core/http/message.h"
#include "core/mesh/config/fields.h"
#include "core/record/json_reader.h"

namespace konsul::ctl {
namespace {

using flags::Kind;
using flags::Parsed;
using Query = std::vector<http::QueryParameter>;
using Result = absl::StatusOr<Outcome>;

struct File {
  std::string json, kind, name, name_space;
};

absl::StatusOr<File> ReadEntry(const std::string& path) {
  KONSUL_ASSIGN_OR_RETURN(const std::string text, ReadFile(path));
  const auto malformed = [&](const auto&... why) {
    return absl::FailedPreconditionError(
        absl::StrCat("Failed to decode config entry input ", path, ": ", why...));
  };
  if (absl::StrContains(absl::StrCat("\n", text), "\napiVersion:")) {
    return malformed("it is a YAML resource; use `konsulctl apply -f`");
  }
  File file = {.json = text};
  if (!absl::StartsWith(absl::StripLeadingAsciiWhitespace(text), "{")) {
    const absl::StatusOr<boost::json::object> parsed = hcl::Parse(text);
    if (!parsed.ok()) return malformed(parsed.status().message());
    file.json = boost::json::serialize(*parsed);
  }
  const absl::StatusOr<boost::json::value> value = ParseJsonFile(file.json);
  if (!value.ok()) return malformed(value.status().message());
  record::JsonReader reader(*value);
  reader.Read("Kind", file.kind);
  reader.Read("Name", file.name);
  reader.Read("Namespace", file.name_space);
  if (file.name.empty() && file.kind == "proxy-defaults") file.name = "global";
  if (file.name.empty() && file.kind == "mesh") file.name = "mesh";
  return file;
}

Result Change(const Api& agent, const Parsed& parsed, const File& file, bool remove) {
  Api::Options options = agent.options();
  if (!file.name_space.empty()) {
    if (!absl::EqualsIgnoreCase(parsed.Get("namespace", file.name_space), file.name_space)) {
      return absl::InvalidArgumentError(
          absl::StrCat("-namespace differs from the entry's Namespace ",
                       JsonString(file.name_space), "; remove one"));
    }
    options.name_space = file.name_space;
  }
  Api api(agent.env(), agent.server(), std::move(options));
  if (parsed.Has("modify-index") && !parsed.GetBool("cas")) {
    return absl::InvalidArgumentError("-modify-index needs -cas");
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string index, NumberOf(parsed, "modify-index"));
  if (remove && parsed.GetBool("cas") && index == "0") {
    return absl::InvalidArgumentError("-cas needs a -modify-index greater than 0");
  }
  const Query query = parsed.GetBool("cas") ? Query{{"cas", index}} : Query();
  const std::string name = absl::StrCat(file.kind, "/", file.name);
  const bool was_missing = remove && IsMissing(api, "/v1/config/" + name);
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          remove ? RequestBody(api, "DELETE", "/v1/config/" + name, query)
                                 : RequestBody(api, "PUT", "/v1/config", query, file.json));
  const char* done = remove ? "deleted" : "written";
  if (absl::StartsWith(body, "false")) {
    return Outcome::Failed(absl::StrCat("Config entry not ", done, ": ", name,
                                        " does not have the modify index ", index));
  }
  Outcome outcome = Outcome::Ok(absl::StrCat("Config entry ", done, ": ", name, "\n"));
  if (was_missing) outcome.AddNote("Warning: nothing was deleted, because no such entry exists.");
  return outcome;
}

Result Write(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const File file, ReadEntry(parsed.positional[0]));
  return Change(api, parsed, file, false);
}

Result Delete(Api& api, const Parsed& parsed) {
  File file = {.kind = parsed.Get("kind"), .name = parsed.Get("name")};
  const bool by_file = parsed.Has("filename");
  if (file.kind.empty() != by_file || file.name.empty() != by_file) {
    return absl::InvalidArgumentError("use either -kind and -name, or -filename");
  }
  if (by_file) {
    KONSUL_ASSIGN_OR_RETURN(file, ReadEntry(parsed.Get("filename")));
  }
  return Change(api, parsed, file, true);
}

Result Read(Api& api, const Parsed& parsed) {
  const std::string kind = parsed.Get("kind"), name = parsed.Get("name");
  if (kind.empty() || name.empty())
    return absl::InvalidArgumentError("-kind and -name are required");
  KONSUL_ASSIGN_OR_RETURN(const Query query, WithMode(parsed, {{"pretty", ""}}));
  KONSUL_ASSIGN_OR_RETURN(http::Response reply,
                          api.Call("GET", absl::StrCat("/v1/config/", kind, "/", name), query));
  if (reply.status != 200) return UnexpectedReply(reply);
  NoteWarnings(reply, *api.options().observed);
  return Outcome::Ok(std::move(reply.body));
}

Result List(Api& api, const Parsed& parsed) {
  const std::string kind = parsed.Get("kind");
  KONSUL_ASSIGN_OR_RETURN(Query query, WithMode(parsed, {}));
  if (parsed.Has("filter")) query.push_back({"filter", parsed.Get("filter")});
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          RequestBody(api, "GET", "/v1/config/" + kind, query));
  if (WantsJson(parsed)) return Outcome::Ok(body + "\n");
  KONSUL_ASSIGN_OR_RETURN(const boost::json::array entries, ParseArray(body));
  std::string out;
  for (const boost::json::value& each : entries) {
    if (!each.is_object()) return NotUnderstood();
    if (kind.empty()) absl::StrAppend(&out, Text(each.get_object(), "Kind"), "/");
    if (api.options().name_space == "*") {
      const std::string space = Text(each.get_object(), "Namespace");
      absl::StrAppend(&out, space.empty() ? "default" : space, "/");
    }
    absl::StrAppend(&out, Text(each.get_object(), "Name"), "\n");
  }
  return Outcome::Ok(std::move(out));
}

absl::StatusOr<std::string> HistoryPath(const Parsed& parsed) {
  if (parsed.Get("kind").empty() || parsed.Get("name").empty())
    return absl::InvalidArgumentError("-kind and -name are required");
  return absl::StrCat("/v1/config-history/", parsed.Get("kind"), "/", parsed.Get("name"));
}

Result EntryHistory(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string path, HistoryPath(parsed));
  return ShowListing(api, parsed, path, {{"limit", "1000"}}, {"Index", "Time", "Summary", "Detail"},
                     "changes are recorded");
}

// An ordinary write, so it is validated, authorized and forwarded like any other.
Result RollBackEntry(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string path, HistoryPath(parsed));
  KONSUL_ASSIGN_OR_RETURN(const std::string index, NumberOf(parsed, "before"));
  Query query = {{"limit", "1"}};
  if (parsed.Has("before")) query.push_back({"at", index});
  KONSUL_ASSIGN_OR_RETURN(const std::string body, RequestBody(api, "GET", path, query));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value changes, ParseArray(body));
  const record::JsonView change = record::JsonView(changes).At("/0");
  if (!change || (parsed.Has("before") && OneLine(change["Index"]) != index))
    return Outcome::Failed("No such change is recorded; see konsulctl config history");
  boost::json::object entry = change["Before"].Object();
  // Only the API for intentions with IDs accepts this member.
  if (auto* sources = entry.if_contains("Sources"); sources != nullptr && sources->is_array()) {
    for (boost::json::value& each : sources->get_array()) {
      if (each.is_object()) each.get_object().erase("LegacyMeta");
    }
  }
  const File file = {boost::json::serialize(entry), parsed.Get("kind"), parsed.Get("name")};
  const bool previews = parsed.GetBool("dry-run");
  if (parsed.GetBool("yes") && !previews) return Change(api, parsed, file, entry.empty());
  if (entry.contains("PrivateKey")) entry["PrivateKey"] = "(secret)";
  return Outcome{
      (entry.empty() ? "null" : boost::json::serialize(entry)) + "\n",
      absl::StrCat("Nothing was changed. To ", entry.empty() ? "delete the" : "write this",
                   " entry, use -before=", OneLine(change["Index"]), " -yes"),
      previews ? kExitOk : kExitFailure};
}

}  // namespace

bool IsMeshWide(absl::string_view kind) {
  const mesh::KindFields* found = mesh::FindKind(kind);
  return found != nullptr && found->cluster_wide;
}

std::vector<Command> ConfigCommands() {
  const flags::Flag kind = {"kind", Kind::kString, "KIND",
                            "Kind of entry, such as service-defaults."};
  const flags::Flag name = {"name", Kind::kString, "NAME", "Name of the entry."};
  const flags::Flag cas = {"cas", Kind::kBool, "",
                           "Change the entry only if it has -modify-index."};
  const flags::Flag index = {"modify-index", Kind::kString, "N",
                             "ModifyIndex for -cas. With 0, the entry must not exist."};
  return {
      {"config write",
       "FILE",
       "Create or replace a config entry.\n\nFILE holds one entry in HCL or JSON; - is standard "
       "input.",
       {cas, index},
       1,
       1,
       Write},
      {"config read", "", "Show a config entry as JSON.", WithReadFlags({kind, name}), 0, 0, Read},
      {"config list", "", "List the names of config entries.\n\nWithout -kind, it lists all kinds.",
       WithReadFlags(
           {kind, {"filter", Kind::kString, "EXPRESSION", "List only matching entries."}}),
       0, 0, List},
      {"config history", "", "List the changes of a config entry, newest first.",
       WithReadFlags({kind, name}), 0, 0, EntryHistory},
      {"config rollback",
       "",
       "Restore a config entry as it was before a change.\n\nWithout -yes, it shows that entry and "
       "exits with 1.",
       {kind,
        name,
        {"before", Kind::kString, "INDEX", "Index of the change. Default: the last one."},
        {"dry-run", Kind::kBool, "", "Only show the entry, and exit with 0."},
        {"yes", Kind::kBool, "", "Make the change."}},
       0,
       0,
       RollBackEntry},
      {"config delete",
       "",
       "Delete a config entry.",
       {kind,
        name,
        {"filename", Kind::kString, "FILE", "Take the kind and name from this file."},
        cas,
        index},
       0,
       0,
       Delete},
  };
}

}  // namespace konsul::ctl
