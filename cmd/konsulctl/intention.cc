#include "cmd/konsulctl/intention.h"

#include <boost/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "absl/time/time.h"
#include "cmd/konsulctl/api.h"
#include "cmd/konsulctl/command.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "core/mesh/defaults/name.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using absl::StrCat;
using flags::Kind;
using flags::Parsed;
using Query = std::vector<http::QueryParameter>;
using Result = absl::StatusOr<Outcome>;

// The exit code of check and explain if there is no decision, as in Consul; 1 means denied.
constexpr int kExitUndecided = 2;

// Unlike Api::Call, it takes 404 for an error.
absl::StatusOr<std::string> Request(Api& api, absl::string_view method, absl::string_view path,
                                    Query query, std::string body = "") {
  KONSUL_ASSIGN_OR_RETURN(
      http::Response reply,
      api.Call(method, StrCat("/v1/connect/intentions", path), std::move(query), std::move(body)));
  if (reply.status == 404 && reply.body == "Intention not found") {
    return absl::NotFoundError("Error: Intention not found");
  }
  if (reply.status != 200) return UnexpectedReply(reply);
  return std::move(reply.body);
}

absl::StatusOr<json::object> Read(Api& api, const Parsed& parsed, absl::string_view path,
                                  Query query) {
  KONSUL_ASSIGN_OR_RETURN(query, WithMode(parsed, std::move(query)));
  KONSUL_ASSIGN_OR_RETURN(const std::string body, Request(api, "GET", path, std::move(query)));
  return ParseObject(body);
}

Query PairOf(const Parsed& parsed) {
  return {{"source", parsed.positional[0]}, {"destination", parsed.positional[1]}};
}

std::string ActionOf(const json::object& intention) {
  const size_t count = Objects(intention, "Permissions").size();
  if (count == 0) return Text(intention, "Action");
  return StrCat(count, count == 1 ? " permission" : " permissions");
}

// `side` is "Source" or "Destination".
std::string NameOf(const json::object& intention, const std::string& side) {
  return mesh::Name(Text(intention, side + "Name"), Text(intention, side + "NS"),
                    Text(intention, side + "Peer"))
      .Text();
}

// As a query parameter. Without a namespace, that of the request applies.
std::string ParameterOf(const json::object& intention, const std::string& side) {
  const std::string name = Text(intention, side + "Name"), space = Text(intention, side + "NS"),
                    peer = Text(intention, side + "Peer");
  return StrCat(peer.empty() ? "default" : "peer:" + peer, "/", space, "/", name);
}

std::string Line(const json::object& intention) {
  return StrCat(NameOf(intention, "Source"), " => ", NameOf(intention, "Destination"), " (",
                ActionOf(intention), ")");
}

std::string JsonLine(const json::object& value) { return json::serialize(value) + "\n"; }

absl::StatusOr<std::vector<json::object>> IntentionsOf(const Parsed& parsed) {
  std::vector<json::object> intentions;
  if (parsed.GetBool("file")) {
    for (const std::string& path : parsed.positional) {
      KONSUL_ASSIGN_OR_RETURN(const std::string text, ReadFile(path));
      KONSUL_RETURN_IF_ERROR(Annotate(ParseJsonFile(text).status(), path));
      absl::StatusOr<json::object> intention = ParseObject(text);
      if (!intention.ok()) return absl::DataLossError(StrCat(path, " is not a JSON object"));
      if (!Objects(*intention, "Permissions").empty()) {
        return absl::FailedPreconditionError(StrCat("cannot create L7 intention from file \"", path,
                                                    "\"; use `konsulctl config write`"));
      }
      intentions.push_back(*std::move(intention));
    }
    return intentions;
  }
  if (parsed.positional.size() != 2) {
    return absl::InvalidArgumentError("Error: Must specify two arguments: source and destination");
  }
  json::object& intention = intentions.emplace_back();
  for (const auto& [side, name] :
       {std::pair("Source", parsed.positional[0]), {"Destination", parsed.positional[1]}}) {
    std::vector<std::string> parts = absl::StrSplit(name, absl::MaxSplits('/', 2));
    if (parts.size() > 1 && parts[0].starts_with("peer:")) {
      if (side != std::string("Source") || parts[0] == "peer:")
        return absl::InvalidArgumentError(
            "only the source may name a peer, as peer:PEER/[NAMESPACE/]NAME");
      intention["SourcePeer"] = parts[0].substr(parts[0].find(':') + 1);
      parts.erase(parts.begin());
    }
    intention[StrCat(side, "Name")] = parts.back();
    if (parts.size() > 1) intention[StrCat(side, "NS")] = parts[parts.size() - 2];
    if (parts.size() > 2) intention[StrCat(side, "Partition")] = parts[0];
  }
  intention["SourceType"] = "consul";
  intention["Action"] = parsed.GetBool("deny") ? "deny" : "allow";
  json::object& meta = intention["Meta"].emplace_object();
  for (const std::string& pair : ValuesOf(parsed, "meta")) {
    const size_t equals = pair.find('=');
    if (equals == pair.npos) return absl::InvalidArgumentError("-meta must be KEY=VALUE");
    meta[pair.substr(0, equals)] = pair.substr(equals + 1);
  }
  return intentions;
}

absl::Status Write(Api& api, const json::object& intention, bool replace) {
  const std::string body = json::serialize(intention);
  const Query pair = {{"source", ParameterOf(intention, "Source")},
                      {"destination", ParameterOf(intention, "Destination")}};
  if (replace) {
    const absl::StatusOr<std::string> found = Request(api, "GET", "/exact", pair);
    if (!absl::IsNotFound(found.status())) {
      KONSUL_RETURN_IF_ERROR(found.status());
      KONSUL_ASSIGN_OR_RETURN(const json::object before, ParseObject(*found));
      const std::string id = Text(before, "ID");
      return (id.empty() ? Request(api, "PUT", "/exact", pair, body)
                         : Request(api, "PUT", "/" + id, {}, body))
          .status();
    }
  }
  return Request(api, "POST", "", {}, body).status();
}

Result Create(Api& api, const Parsed& parsed) {
  if (parsed.GetBool("allow") && parsed.GetBool("deny")) {
    return Outcome::Failed("Only one of -allow or -deny may be specified.");
  }
  KONSUL_ASSIGN_OR_RETURN(const std::vector<json::object> intentions, IntentionsOf(parsed));
  Outcome outcome;
  for (const json::object& intention : intentions) {
    if (const absl::Status status = Write(api, intention, parsed.GetBool("replace"));
        !status.ok()) {
      outcome.error = StrCat("Error creating intention \"", Line(intention),
                             "\": ", absl::StripPrefix(status.message(), "Error! "));
      if (absl::StrContains(status.message(), "duplicate intention found")) {
        outcome.error += "\nTo overwrite the existing intention, add -replace.";
      }
      break;
    }
    absl::StrAppend(&outcome.out, "Created: ", Line(intention), "\n");
  }
  return outcome;
}

// By ID, or by source and destination.
absl::StatusOr<json::object> Find(Api& api, const Parsed& parsed) {
  const std::vector<std::string>& words = parsed.positional;
  if (words.size() == 1) return Read(api, parsed, "/" + words[0], {});
  absl::StatusOr<json::object> found = Read(api, parsed, "/exact", PairOf(parsed));
  if (!absl::IsNotFound(found.status())) return found;
  return absl::NotFoundError(StrCat("Error: Intention with source \"", words[0],
                                    "\" and destination \"", words[1], "\" not found."));
}

Result Get(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const json::object intention, Find(api, parsed));
  if (WantsJson(parsed)) return Outcome::Ok(JsonLine(intention));
  std::vector<std::vector<std::string>> rows = {{"Source:", NameOf(intention, "Source")},
                                                {"Destination:", NameOf(intention, "Destination")},
                                                {"Action:", ActionOf(intention)}};
  for (const char* key : {"ID", "Description"}) {
    if (!Text(intention, key).empty()) rows.push_back({StrCat(key, ":"), Text(intention, key)});
  }
  for (const auto& [key, value] : record::JsonView(intention, "Meta").Members()) {
    rows.push_back({StrCat("Meta[", key, "]:"), value.Text()});
  }
  for (const json::object& permission : Objects(intention, "Permissions")) {
    rows.push_back({"Permission:", json::serialize(permission)});
  }
  if (absl::Time time;
      absl::ParseTime(absl::RFC3339_full, Text(intention, "CreatedAt"), &time, nullptr)) {
    rows.push_back(
        {"Created At:", absl::FormatTime("%A, %d-%b-%y %H:%M:%S UTC", time, absl::UTCTimeZone())});
  }
  return Outcome::Ok(Table(rows));
}

Result Delete(Api& api, const Parsed& parsed) {
  // The API ignores a missing intention; a mistyped name should not look like a success.
  if (parsed.positional.size() == 2) KONSUL_RETURN_IF_ERROR(Find(api, parsed).status());
  KONSUL_RETURN_IF_ERROR((parsed.positional.size() == 1
                              ? Request(api, "DELETE", "/" + parsed.positional[0], {})
                              : Request(api, "DELETE", "/exact", PairOf(parsed)))
                             .status());
  return Outcome::Ok("Intention deleted.\n");
}

Result List(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(Query query, WithMode(parsed, {{"filter", parsed.Get("filter")}}));
  KONSUL_ASSIGN_OR_RETURN(const std::string body, Request(api, "GET", "", std::move(query)));
  if (WantsJson(parsed)) return Outcome::Ok(body + "\n");
  KONSUL_ASSIGN_OR_RETURN(const json::array intentions, ParseArray(body));
  if (intentions.empty()) return Outcome{.error = "There are no intentions.", .code = 2};
  std::vector<std::vector<std::string>> rows = {
      {"ID", "Source", "Action", "Destination", "Precedence"}};
  for (const json::value& each : intentions) {
    if (!each.is_object()) return NotUnderstood();
    const json::object& intention = each.get_object();
    rows.push_back({Text(intention, "ID"), NameOf(intention, "Source"), ActionOf(intention),
                    NameOf(intention, "Destination"), StrCat(Number(intention, "Precedence"))});
  }
  return Outcome::Ok(Table(rows));
}

Result Match(Api& api, const Parsed& parsed) {
  if (parsed.GetBool("source") && parsed.GetBool("destination")) {
    return Outcome::Failed("Error: only one of -source or -destination may be specified");
  }
  const std::string& name = parsed.positional[0];
  KONSUL_ASSIGN_OR_RETURN(
      const json::object matches,
      Read(api, parsed, "/match",
           {{"by", parsed.GetBool("source") ? "source" : "destination"}, {"name", name}}));
  if (WantsJson(parsed)) return Outcome::Ok(JsonLine(matches));
  std::string out;
  for (const json::object& intention : Objects(matches, name)) out += Line(intention) + "\n";
  return Outcome{out, out.empty() ? "No results." : "", kExitOk};
}

Outcome Undecided(const absl::Status& error) {
  return {.error = StrCat("Error checking the connection: ", error.message()),
          .code = kExitUndecided};
}

Result Check(Api& api, const Parsed& parsed) {
  const absl::StatusOr<json::object> result = Read(api, parsed, "/check", PairOf(parsed));
  if (!result.ok()) return Undecided(result.status());
  const bool allowed = Bool(*result, "Allowed");
  return Outcome{.out = WantsJson(parsed) ? JsonLine(*result)
                        : allowed         ? "Allowed\n"
                                          : "Denied\n",
                 .code = allowed ? kExitOk : kExitFailure};
}

}  // namespace

Result ExplainIntention(Api& api, const Parsed& parsed) {
  Query query = PairOf(parsed);
  for (const char* flag : {"method", "path", "header"}) {
    for (const std::string& value : ValuesOf(parsed, flag)) query.push_back({flag, value});
  }
  const absl::StatusOr<json::object> result = Read(api, parsed, "/explain", std::move(query));
  if (!result.ok()) return Undecided(result.status());
  const bool reachable = Bool(*result, "Reachable");
  std::string out = StrCat(Text(*result, "Source"), reachable ? " can reach " : " cannot reach ",
                           Text(*result, "Destination"), "\n");
  std::string rest;
  if (Bool(*result, "Allowed")) rest = StrCat("\nAllowed: ", Text(*result, "Reason"), "\n");
  for (const json::object& cause : Objects(*result, "Causes")) {
    // A mistyped name makes everything else irrelevant.
    std::string& to = Text(cause, "Kind") == "not-registered" ? out : rest;
    absl::StrAppend(
        &to, Bool(cause, "Blocking") ? "\nBlocked: " : "\nWarning: ", Text(cause, "Message"), "\n");
    if (!Text(cause, "Fix").empty()) absl::StrAppend(&to, "  $ ", Text(cause, "Fix"), "\n");
  }
  return Outcome{.out = WantsJson(parsed) ? JsonLine(*result) : out + rest,
                 .code = reachable ? kExitOk : kExitFailure};
}

std::vector<Command> IntentionCommands() {
  return {
      {"intention create",
       "SRC DST | FILE...",
       "Allow or deny connections from one service to another.\n\n"
       "A name is [NAMESPACE/]NAME, or for SRC also peer:PEER/[NAMESPACE/]NAME. NAME and\n"
       "NAMESPACE may be '*'. Write HTTP permissions with `konsulctl config write`.",
       {{"allow", Kind::kBool, "", "Allow connections (the default)."},
        {"deny", Kind::kBool, "", "Deny connections."},
        {"file", Kind::kBool, "", "Read intentions from the JSON files in the arguments."},
        {"replace", Kind::kBool, "", "Replace an intention with the same source and destination."},
        {"meta", Kind::kList, "KEY=VALUE", "Metadata of the intention. May be repeated."}},
       1,
       kAnyNumber,
       Create},
      {"intention delete", "SRC DST | ID", "Delete an intention.", {}, 1, 2, Delete},
      {"intention get", "SRC DST | ID", "Show an intention.", WithReadFlags({}), 1, 2, Get},
      {"intention list", "",
       "List intentions by precedence.\n\nExits with 2 if there are none, as Consul does.",
       WithReadFlags({{"filter", Kind::kString, "EXPRESSION", "List only matching intentions."}}),
       0, 0, List},
      {"intention match", "NAME", "List the intentions that apply to a service, by precedence.",
       WithReadFlags(
           {{"source", Kind::kBool, "", "Match NAME as the source."},
            {"destination", Kind::kBool, "", "Match NAME as the destination (the default)."}}),
       1, 1, Match},
      {"intention check", "SRC DST",
       "Test whether intentions allow a connection.\n\n"
       "Exits with 1 if it is denied, and with 2 after an error. An intention with HTTP\n"
       "permissions counts as a denial; use `intention explain` for those.",
       WithReadFlags({}), 2, 2, Check},
      {"intention explain", "SRC DST",
       "Explain why one service can or cannot reach another.\n\n"
       "Checks intentions, sidecars, upstreams, health and the reports of proxies. Exits with 1\n"
       "if SRC cannot reach DST, and with 2 after an error.",
       WithReadFlags(
           {{"method", Kind::kString, "METHOD", "Method of the request (default GET)."},
            {"path", Kind::kString, "PATH", "Path of the request (default /)."},
            {"header", Kind::kList, "NAME:VALUE", "Header of the request. May be repeated."}}),
       2, 2, ExplainIntention},
  };
}

}  // namespace konsul::ctl
