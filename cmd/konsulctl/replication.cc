// `konsulctl replication` and `konsulctl dr`: replication between datacenters, and the standby.
#include <algorithm>
#include <boost/json.hpp>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/durations.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/kv_secret.h"
#include "cmd/konsulctl/object_commands.h"
#include "cmd/konsulctl/replication_text.h"
#include "cmd/konsulctl/snapshot_text.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

using boost::json::object;
using flags::Kind;
using Query = std::vector<http::QueryParameter>;
using Rows = std::vector<std::vector<std::string>>;
using record::JsonView;

constexpr char kReplication[] = "/v1/operator/replication";
constexpr char kConflicts[] = "/v1/operator/replication/conflicts";
constexpr char kRules[] = "/v1/operator/replication/kv";
constexpr char kDr[] = "/v1/operator/dr";
constexpr size_t kValueBytesShown = 40;

absl::StatusOr<http::Response> Request(Api& api, const char* method, const std::string& path,
                                       Query query = {}, std::string body = "") {
  KONSUL_ASSIGN_OR_RETURN(http::Response reply,
                          api.Send({method, path, std::move(query), std::move(body)}));
  if (reply.status == 200) return reply;
  if (reply.status != 409) return UnexpectedReply(reply);
  return absl::FailedPreconditionError(absl::StripAsciiWhitespace(reply.body));
}

// The query parameters for those of the bool flags `names` that are set.
Query Switches(const flags::Parsed& parsed, std::initializer_list<const char*> names) {
  Query query;
  for (const char* name : names) {
    if (parsed.GetBool(name)) query.push_back({name, ""});
  }
  return query;
}

// Empty if missing or null.
absl::StatusOr<std::vector<object>> ParseObjects(const http::Response& reply) {
  KONSUL_ASSIGN_OR_RETURN(boost::json::array list, ParseArray(reply.body));
  return Objects({{"", std::move(list)}}, "");
}

// `text`, or the server's response with -format=json.
Outcome Show(const flags::Parsed& parsed, const http::Response& reply, std::string text) {
  return Outcome::Ok(WantsJson(parsed) ? reply.body + "\n" : std::move(text));
}

absl::StatusOr<Outcome> RunStatus(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, Request(api, "GET", kReplication));
  KONSUL_ASSIGN_OR_RETURN(const object status, ParseObject(reply.body));
  const Rows rows = {{"Datacenter", Text(status, "Datacenter")},
                     {"ACL primary", RoleText(JsonView(status, "Primary").Object())},
                     {"DR primary", RoleText(JsonView(status, "DR").Object())},
                     {"Conflicts", absl::StrCat(Number(status, "Conflicts"))}};
  return Show(
      parsed, reply,
      absl::StrCat(Table(rows), StreamsText(Objects(status, "Streams")),
                   ForcedText(JsonView(status, "Primary").Object()), SplitBrainText(status)));
}

// Fails unless the stream `needed`, or any if that is empty, was among those compared.
absl::StatusOr<Outcome> Verify(Api& api, const flags::Parsed& parsed, const std::string& needed) {
  Query query;
  if (!parsed.positional.empty()) query.push_back({"stream", parsed.positional[0]});
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          Request(api, "PUT", absl::StrCat(kReplication, "/verify"), query));
  KONSUL_ASSIGN_OR_RETURN(const std::vector<object> streams, ParseObjects(reply));
  Rows rows = {{"Stream", "Source", "Result", "Repaired ranges"}};
  bool equal = true, compared = false;
  for (const object& stream : streams) {
    equal = equal && Bool(stream, "Equal");
    compared = compared || needed.empty() || Text(stream, "Stream") == needed;
    rows.push_back({Text(stream, "Stream"), Text(stream, "Source"),
                    Bool(stream, "Equal") ? "equal" : "different",
                    absl::StrCat(Number(stream, "Repairs"))});
  }
  Outcome outcome = Show(parsed, reply, streams.empty() ? "" : Table(rows));
  if (!compared) {
    outcome.error =
        absl::StrCat("Error! This datacenter is not a ", needed.empty() ? "replica" : "standby",
                     "; select one with -datacenter.");
  } else if (!equal) {
    outcome.error = "Error! The replica differed from its source. Verify again to confirm repairs.";
  }
  return outcome;
}

absl::StatusOr<Outcome> RunAccept(Api& api, const flags::Parsed& parsed) {
  Query query = {{"stream", parsed.positional[0]}};
  if (parsed.Has("source")) query.push_back({"source", parsed.Get("source")});
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          Request(api, "PUT", absl::StrCat(kReplication, "/accept"), query));
  return Show(parsed, reply,
              absl::StrCat("Released stream ", parsed.positional[0],
                           ": the source's data replaces the local data.\n"));
}

absl::StatusOr<Outcome> RunPromote(Api& api, const flags::Parsed& parsed) {
  KONSUL_RETURN_IF_ERROR(
      Request(api, "PUT", absl::StrCat(kReplication, "/promote"), Switches(parsed, {"force"}))
          .status());
  return RunStatus(api, parsed);
}

std::string ValueText(const object& conflict) {
  if (Bool(conflict, "Deleted")) return "(deleted)";
  if (conflict.contains("Hidden")) return "(secret)";
  std::string value;
  absl::Base64Unescape(Text(conflict, "Value"), &value);
  return Printable(value.substr(0, kValueBytesShown)) +
         (value.size() > kValueBytesShown ? "..." : "");
}

// Lost writes keep their values, for recovery. Other conflicts are in the default namespace.
absl::Status HideSecrets(Api& api, std::vector<object>& conflicts) {
  std::optional<kv::SecretPrefixes> secrets;
  for (object& each : conflicts) {
    if (Text(each, "Kind") == "lost" || Text(each, "Type") != "key") continue;
    if (!secrets) {
      KONSUL_ASSIGN_OR_RETURN(secrets, SecretsIn(api.Call("GET", kv::kSecretPrefixesPath,
                                                          {{"ns", "default"}, {"stale", ""}})));
    }
    if (!secrets->Hides(Text(each, "Key"))) continue;
    each["Value"] = nullptr;
    each["Hidden"] = "secret";
  }
  return absl::OkStatus();
}

absl::StatusOr<Outcome> ListConflicts(Api& api, const flags::Parsed& parsed, bool lost_only) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, Request(api, "GET", kConflicts));
  KONSUL_ASSIGN_OR_RETURN(std::vector<object> conflicts, ParseObjects(reply));
  if (!lost_only && !parsed.GetBool("reveal")) KONSUL_RETURN_IF_ERROR(HideSecrets(api, conflicts));
  Rows rows = {{"ID", "Kind", "Type", "Key", "Written in", "Time", "Winner", "Value"}};
  boost::json::array listed;
  uint64_t last = 0;
  for (const object& each : conflicts) {
    if (lost_only && Text(each, "Kind") != "lost") continue;
    last = std::max(last, Number(each, "ID"));
    listed.push_back(each);
    const std::string space = Text(each, "Namespace");
    rows.push_back({absl::StrCat(Number(each, "ID")), Text(each, "Kind"), Text(each, "Type"),
                    Printable((space.empty() ? "" : "[" + space + "] ") + Text(each, "Key")),
                    Text(each, "Datacenter"), Text(each, "Time"), Text(each, "Winner"),
                    ValueText(each)});
  }
  Outcome outcome = Outcome::Ok(WantsJson(parsed) ? serialize(listed) + "\n"
                                : !listed.empty() ? Table(rows)
                                : lost_only       ? "No lost writes in this datacenter.\n"
                                                  : "No conflicts in this datacenter.\n");
  if (const auto dropped = reply.headers.Get("X-Konsul-Conflicts-Dropped").value_or("0");
      dropped != "0") {
    outcome.error = absl::StrCat("Warning: ", dropped, " older entries are no longer kept.");
    outcome.code = kExitOk;
  }
  if (!parsed.GetBool("clear") || listed.empty()) return outcome;
  // Entries that arrived after the listing stay.
  KONSUL_RETURN_IF_ERROR(
      Request(api, "DELETE", kConflicts, {{"until", absl::StrCat(last)}}).status());
  if (!WantsJson(parsed)) absl::StrAppend(&outcome.out, "Cleared up to ID ", last, ".\n");
  return outcome;
}

absl::StatusOr<Outcome> RunRuleList(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, Request(api, "GET", kRules));
  KONSUL_ASSIGN_OR_RETURN(const std::vector<object> rules, ParseObjects(reply));
  Rows rows = {{"Prefix", "Mode", "Writer", "Datacenters"}};
  for (const object& rule : rules) {
    rows.push_back({Text(rule, "Prefix"), Text(rule, "Mode"),
                    Text(rule, "Mode") == "shared" ? "any" : Text(rule, "Writer"),
                    absl::StrJoin(Texts(rule, "Datacenters"), ",")});
  }
  return Show(parsed, reply, rules.empty() ? "No prefixes are replicated.\n" : Table(rows));
}

ObjectKind ReplicatedPrefixes() {
  return {.words = "replication kv",
          .noun = "replicated prefix",
          .plural = "replicated prefixes",
          .argument = "PREFIX",
          .list_path = kRules,
          .key = "Prefix",
          .found_in_list = true};
}

// PUTs `body`, honoring -local and -dry-run.
absl::StatusOr<Outcome> Configure(Api& api, const flags::Parsed& parsed, const char* path,
                                  const object& body, const std::string& done) {
  KONSUL_ASSIGN_OR_RETURN(
      const http::Response reply,
      Request(api, "PUT", path, Switches(parsed, {"local", "dry-run"}), serialize(body)));
  return Show(parsed, reply,
              parsed.GetBool("dry-run") ? "The checks passed. Nothing was changed.\n" : done);
}

absl::StatusOr<Outcome> RunRuleAdd(Api& api, const flags::Parsed& parsed) {
  const std::string mode = parsed.Get("mode");
  if (mode != "mirrored" && mode != "shared") {
    return absl::InvalidArgumentError("-mode must be mirrored (one writer) or shared (any writer)");
  }
  if (mode == "shared" && parsed.Has("writer")) {
    return absl::InvalidArgumentError("-writer needs -mode=mirrored");
  }
  boost::json::array datacenters;
  for (const absl::string_view name :
       absl::StrSplit(parsed.Get("datacenters"), ',', absl::SkipWhitespace())) {
    datacenters.emplace_back(JsonText(absl::StripAsciiWhitespace(name)));
  }
  if (datacenters.empty()) return absl::InvalidArgumentError("-datacenters=DC,DC is required");
  object rule = {{"Prefix", KeyOf(parsed)}, {"Mode", mode}, {"Datacenters", datacenters}};
  if (parsed.Has("writer")) rule["Writer"] = parsed.Get("writer");
  const std::string prefix = KeyOf(parsed);
  std::string done = absl::StrCat("Replicating ", prefix, " (", mode, ").\n");
  const auto secrets =
      SecretsIn(api.Call("GET", kv::kSecretPrefixesPath)).value_or(kv::SecretPrefixes());
  for (const std::string& each : secrets.prefixes) {
    if (!each.starts_with(prefix) && !prefix.starts_with(each)) continue;
    absl::StrAppend(&done, "Secret marks are per datacenter: run `konsulctl kv secret write ",
                    JsonString(each), "` in the others.\n");
  }
  return Configure(api, parsed, kRules, rule, done);
}

absl::StatusOr<Outcome> RunRuleRemove(Api& api, const flags::Parsed& parsed) {
  Query query = Switches(parsed, {"local"});
  query.push_back({"prefix", KeyOf(parsed)});
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, Request(api, "DELETE", kRules, query));
  return Show(parsed, reply,
              absl::StrCat("Stopped replicating ", KeyOf(parsed), ". Its keys are kept.\n"));
}

// Sends a request whose response is the DR status, and prints that.
absl::StatusOr<Outcome> DrStatus(Api& api, const flags::Parsed& parsed, const char* method,
                                 const char* action) {
  KONSUL_ASSIGN_OR_RETURN(
      const http::Response reply,
      Request(api, method, absl::StrCat(kDr, action), Switches(parsed, {"force"})));
  KONSUL_ASSIGN_OR_RETURN(const object status, ParseObject(reply.body));
  const object role = JsonView(status, "State").Object(),
               stream = JsonView(status, "Replication").Object();
  Rows rows = {{"Datacenter", Text(status, "Datacenter")},
               {"Role", Text(status, "Role")},
               {"Writable", Bool(status, "Writable") ? "true" : "false"}};
  for (const char* name : {"Primary", "Standby", "Witness"}) {
    if (!Text(role, name).empty()) rows.push_back({name, Text(role, name)});
  }
  if (!role.empty()) {
    rows.push_back({"Epoch", absl::StrCat(Number(role, "Epoch"))});
    rows.push_back({"Failover", Bool(role, "Automatic")
                                    ? "automatic after " + ShowDuration(Text(role, "FailoverAfter"))
                                    : "manual"});
    rows.push_back({"Lost writes", absl::StrCat(Number(status, "LostWrites"))});
  }
  return Show(parsed, reply,
              absl::StrCat(Table(rows), stream.empty() ? "" : StreamsText({stream}),
                           ForcedText(role), SplitBrainText(status)));
}

absl::StatusOr<Outcome> RunDrSetup(Api& api, const flags::Parsed& parsed) {
  if (parsed.Get("standby").empty()) return absl::InvalidArgumentError("-standby=DC is required");
  object pair = {{"Standby", parsed.Get("standby")}, {"Automatic", parsed.GetBool("automatic")}};
  for (const auto& [flag, field] :
       {std::pair("primary", "Primary"), std::pair("witness", "Witness"),
        std::pair("failover-after", "FailoverAfter")}) {
    if (parsed.Has(flag)) pair[field] = parsed.Get(flag);
  }
  return Configure(api, parsed, kDr, pair,
                   absl::StrCat(parsed.Get("standby"),
                                " is the standby. Follow its first sync with `konsulctl dr status "
                                "-datacenter=",
                                parsed.Get("standby"), "`.\n"));
}

absl::StatusOr<Outcome> RunDrRemove(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          Request(api, "DELETE", kDr, Switches(parsed, {"local"})));
  return Show(parsed, reply, "Removed the DR pair. The data is kept, and is writable.\n");
}

}  // namespace

std::vector<Command> ReplicationCommands() {
  using Parsed = const flags::Parsed&;
  const flags::Flag local = {"local", Kind::kBool, "",
                             "Change only the queried datacenter, as when another is unreachable."};
  const flags::Flag dry_run = {"dry-run", Kind::kBool, "", "Only run the checks."};
  const flags::Flag force = {
      "force", Kind::kBool, "",
      "Promote even if the primary is unreachable. Writes that it has not replicated are lost."};
  return {
      {"replication status",
       "",
       "Show the state and lag of replication into this datacenter.",
       {},
       0,
       0,
       RunStatus},
      {"replication verify",
       "[STREAM]",
       "Compare replicated data with its source by digest.\n\n"
       "Repairs the differences, and exits with 1 if there were any. STREAM is acl, dr or\n"
       "kv:PREFIX; default: all.",
       {},
       0,
       1,
       +[](Api& api, Parsed parsed) { return Verify(api, parsed, ""); }},
      {"replication accept",
       "STREAM",
       "Release a held stream, replacing local data with the source's.\n\n"
       "A stream is held if its first sync would overwrite data, or if its source was rebuilt.\n"
       "Save a snapshot first if the local data may be needed.",
       {{"source", Kind::kString, "DC", "Release only the stream from this datacenter."}},
       1,
       1,
       RunAccept},
      {"replication promote",
       "",
       "Make this datacenter the ACL primary.",
       {force},
       0,
       0,
       RunPromote},
      {"replication conflicts",
       "",
       "List writes of this datacenter that lost to another.\n\n"
       "Use -format=json for complete values.",
       {{"clear", Kind::kBool, "", "Remove all entries up to the last one listed."}, RevealFlag()},
       0,
       0,
       +[](Api& api, Parsed parsed) { return ListConflicts(api, parsed, false); }},
      {"replication kv list", "", "List the replicated KV prefixes.", {}, 0, 0, RunRuleList},
      ObjectCommand<ReplicatedPrefixes, Verb::kRead>(),
      {"replication kv write",
       "PREFIX",
       "Replicate a KV prefix between datacenters.\n\n"
       "A mirrored prefix has one writer. A shared prefix accepts writes everywhere; the last\n"
       "writer wins, and locks and CAS are refused. Prefixes must not overlap.",
       {{"mode", Kind::kString, "MODE", "mirrored or shared. Required.", {"mirrored", "shared"}},
        {"datacenters", Kind::kString, "DC,DC", "Datacenters that hold the prefix. Required."},
        {"writer", Kind::kString, "DC", "Writer of a mirrored prefix. Default: this datacenter."},
        local,
        dry_run},
       1,
       1,
       RunRuleAdd},
      {"replication kv delete",
       "PREFIX",
       "Stop replicating a KV prefix, keeping its keys.",
       {local},
       1,
       1,
       RunRuleRemove},
      {"dr setup",
       "",
       "Pair this datacenter with a standby for disaster recovery.\n\n"
       "The standby replicates keys, prepared queries and ACLs, and refuses writes to them.",
       {{"standby", Kind::kString, "DC", "The standby datacenter. Required."},
        {"primary", Kind::kString, "DC", "The primary datacenter. Default: this one."},
        {"witness", Kind::kString, "DC",
         "A third datacenter that rules out two writable primaries."},
        {"automatic", Kind::kBool, "", "Fail over automatically. Needs -witness."},
        {"failover-after", Kind::kString, "DURATION",
         "Time without contact before an automatic failover; at least 5s. Default: 15s."},
        local,
        dry_run},
       0,
       0,
       RunDrSetup},
      {"dr status",
       "",
       "Show this datacenter's DR role, epoch and replication lag.",
       {},
       0,
       0,
       +[](Api& api, Parsed parsed) { return DrStatus(api, parsed, "GET", ""); }},
      {"dr promote",
       "",
       "Make this standby the primary.\n\n"
       "Fences and drains the primary first, so that no write is lost; changes nothing if the\n"
       "primary is unreachable. With -force, prints the last index that was replicated.",
       {force},
       0,
       0,
       +[](Api& api, Parsed parsed) { return DrStatus(api, parsed, "PUT", "/promote"); }},
      {"dr demote",
       "",
       "Switch over from this primary to its standby without losing writes.",
       {},
       0,
       0,
       +[](Api& api, Parsed parsed) { return DrStatus(api, parsed, "PUT", "/demote"); }},
      {"dr verify",
       "",
       "Compare this standby with the primary by digest.\n\n"
       "Repairs the differences, and exits with 1 if there were any.",
       {},
       0,
       0,
       +[](Api& api, Parsed parsed) { return Verify(api, parsed, "dr"); }},
      {"dr lost",
       "",
       "List the writes lost in a forced promotion.\n\n"
       "Query the former primary after it has returned. Use -format=json for complete values.",
       {},
       0,
       0,
       +[](Api& api, Parsed parsed) { return ListConflicts(api, parsed, true); }},
      {"dr remove",
       "",
       "Dissolve the DR pair; both datacenters become writable.",
       {local},
       0,
       0,
       RunDrRemove}};
}

}  // namespace konsul::ctl
