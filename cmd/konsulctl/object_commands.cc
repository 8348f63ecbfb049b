#include "cmd/konsulctl/object_commands.h"

#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/flags/nearest.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/no_such_service.h"
#include "cmd/konsulctl/pretty_json.h"
#include "cmd/konsulctl/table.h"
#include "cmd/konsulctl/visibility.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using flags::Parsed;
using record::JsonView;
using Query = std::vector<http::QueryParameter>;

Query QueryOfFlags(const Parsed& parsed, const std::vector<flags::Flag>& own) {
  Query query;
  for (const flags::Flag& flag : own) {
    if (parsed.Has(flag.name)) query.push_back({flag.name, parsed.Get(flag.name)});
  }
  return query;
}

std::string ObjectName(const Parsed& parsed, const ObjectKind& kind) {
  return kind.argument == "PREFIX" ? KeyOf(parsed) : parsed.positional[0];
}

absl::StatusOr<Outcome> ReadObject(Api& api, const Parsed& parsed, const ObjectKind& kind) {
  KONSUL_ASSIGN_OR_RETURN(const json::value found, FindObject(api, parsed, kind));
  if (WantsJson(parsed)) return Outcome::Ok(PrettyJson(found));
  if (!kind.read_as_row) return Outcome::Ok(FieldTable(JsonView(found)));
  return Outcome::Ok(ObjectTable(json::array(1, found), kind.columns));
}

// Returns whether the object is new.
absl::StatusOr<bool> MergeObject(Api& api, const std::string& path, const Query& query,
                                 const json::object& changes) {
  constexpr int kAttemptsMax = 10;
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    KONSUL_ASSIGN_OR_RETURN(const http::Response found, api.Call("GET", path));
    const bool is_new = found.status == 404;
    KONSUL_ASSIGN_OR_RETURN(json::object object, ParseObject(is_new ? "{}" : found.body));
    object.erase("Status");
    for (const auto& member : changes) object[member.key()] = member.value();
    Query guarded = query;
    guarded.push_back({"cas", absl::StrCat(Number(object, "ModifyIndex"))});
    KONSUL_ASSIGN_OR_RETURN(const std::string done,
                            RequestBody(api, "PUT", path, guarded, json::serialize(object)));
    if (done.starts_with("true")) return is_new;
  }
  return absl::AbortedError("Too many concurrent changes: nothing was written, try again");
}

absl::Status ChangeObject(Api& api, const char* method, const std::string& path, Query query = {},
                          std::string body = "") {
  KONSUL_ASSIGN_OR_RETURN(const std::string done,
                          RequestBody(api, method, path, std::move(query), std::move(body)));
  if (!done.starts_with("false")) return absl::OkStatus();
  return absl::AbortedError("It changed meanwhile: nothing was written, try again");
}

absl::StatusOr<Outcome> WriteObject(Api& api, const Parsed& parsed, const ObjectKind& kind) {
  KONSUL_ASSIGN_OR_RETURN(json::object body, BodyOfFlags(parsed, kind.members));
  Outcome outcome;
  if (kind.prepare != nullptr) KONSUL_RETURN_IF_ERROR(kind.prepare(api, parsed, body, outcome));
  const std::string name = ObjectName(parsed, kind);
  const std::string path = kind.path + "/" + name;
  const Query query = QueryOfFlags(parsed, kind.write_flags);
  const char* done = "Wrote ";
  if (kind.merges) {
    KONSUL_ASSIGN_OR_RETURN(const bool is_new, MergeObject(api, path, query, body));
    done = is_new ? "Created " : "Updated ";
  } else {
    KONSUL_RETURN_IF_ERROR(ChangeObject(api, "PUT", path, query, json::serialize(body)));
  }
  outcome.out = absl::StrCat(done, kind.short_noun, " ", name, "\n");
  WarnOfUnknownNames(api, parsed, outcome);
  return outcome;
}

// The API's deletions are idempotent, so a misspelt name would look like a success.
absl::StatusOr<Outcome> DeleteObject(Api& api, const Parsed& parsed, const ObjectKind& kind) {
  const absl::StatusOr<json::object> found = FindObject(api, parsed, kind);
  const std::string name = ObjectName(parsed, kind);
  if (absl::IsNotFound(found.status())) {
    // ACLs may only be hiding it, in which case this is denied.
    if (kind.id.empty())
      KONSUL_RETURN_IF_ERROR(api.Call("DELETE", kind.path + "/" + name).status());
    if (!kind.id.empty() && !WhyIncomplete(api).empty()) return found.status();
    return NothingToDelete(parsed, found.status().message());
  }
  KONSUL_RETURN_IF_ERROR(found.status());
  if (JsonView(*found, "ModifyIndex").Value() == 0) {
    return NothingToDelete(
        parsed, absl::StrCat("The ", kind.noun, " ", name,
                             " is built in, and cannot be deleted; see `konsulctl ", kind.words,
                             " write -h`."));
  }
  const std::string path = kind.path + "/" + (kind.id.empty() ? name : Text(*found, kind.id));
  KONSUL_RETURN_IF_ERROR(ChangeObject(api, "DELETE", path));
  return Outcome::Ok(absl::StrCat("Deleted ", kind.short_noun, " ", name, "\n"));
}

}  // namespace

std::vector<flags::Flag> FlagsOf(const std::vector<MemberFlag>& members) {
  std::vector<flags::Flag> all;
  all.reserve(members.size());
  for (const MemberFlag& each : members) all.push_back(each.flag);
  return all;
}

absl::StatusOr<boost::json::object> BodyOfFlags(const flags::Parsed& parsed,
                                                const std::vector<MemberFlag>& members) {
  boost::json::object body;
  for (const auto& [member, flag, item] : members) {
    if (!parsed.Has(flag.name)) continue;
    if (body.contains(member))
      return absl::InvalidArgumentError(
          absl::StrCat("use either -", absl::StripSuffix(flag.name, "-file"), " or -", flag.name));
    if (flag.kind == flags::Kind::kBool) {
      body[member] = parsed.GetBool(flag.name);
    } else if (flag.kind == flags::Kind::kList) {
      boost::json::array& list = body[member].emplace_array();
      for (const std::string& each : ValuesOf(parsed, flag.name))
        item != nullptr ? list.emplace_back(item(each)) : list.emplace_back(each);
    } else if (flag.placeholder == "FILE") {
      KONSUL_ASSIGN_OR_RETURN(const std::string text, ReadFile(parsed.Get(flag.name)));
      body[member] = TrimSecret(text);
      if (body[member] == "")
        return absl::InvalidArgumentError("the file of -" + flag.name + " is empty");
    } else if (uint64_t number = 0;
               flag.placeholder == "N" && absl::SimpleAtoi(parsed.Get(flag.name), &number)) {
      body[member] = number;
    } else {
      body[member] = parsed.Get(flag.name);
    }
  }
  return body;
}

absl::StatusOr<json::object> FindObject(Api& api, const Parsed& parsed, const ObjectKind& kind) {
  const std::string name = ObjectName(parsed, kind);
  if (name.empty() && kind.argument != "PREFIX")
    return absl::InvalidArgumentError(kind.argument + " is empty");
  KONSUL_ASSIGN_OR_RETURN(const Query mode, WithMode(parsed, {}));
  if (!kind.found_in_list) {
    KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                            api.Call("GET", kind.path + "/" + name, mode));
    if (reply.status == 200) return ParseObject(reply.body);
  }
  KONSUL_ASSIGN_OR_RETURN(const json::value list, GetJson(api, kind.list_path, mode));
  std::vector<std::string> names;
  for (const JsonView each : JsonView(list).List()) {
    names.push_back(each[kind.key].Text());
    if (names.back() == name || (!kind.id.empty() && each[kind.id].Text() == name))
      return each.Object();
  }
  const std::string hint = flags::DidYouMean(name, names);
  return absl::NotFoundError(
      absl::StrCat("No ", kind.noun, " ", JsonString(name), " exists", hint.empty() ? "." : hint));
}

flags::Flag IfExistsFlag() {
  return {"if-exists", flags::Kind::kBool, "", "Exit with 0 even if there is nothing to delete."};
}

Outcome NothingToDelete(const Parsed& parsed, absl::string_view reason) {
  return {.error = std::string(reason),
          .code = parsed.GetBool("if-exists") ? kExitOk : kExitFailure};
}

Command DescribeVerb(Verb verb, const ObjectKind& kind, ServerCommand* run) {
  const std::string one = (absl::StrContains("aeiou", kind.noun[0]) ? "an " : "a ") + kind.noun;
  const auto command = [&](const char* word, std::string help, const std::string& more,
                           std::vector<flags::Flag> own) {
    if (!more.empty()) absl::StrAppend(&help, "\n\n", more);
    return Command{kind.words + " " + word, kind.argument, help, std::move(own), 1, 1, run};
  };
  if (verb == Verb::kList) {
    return {kind.words + " list",
            "",
            "List " + kind.plural + ".",
            WithReadFlags(kind.list_flags),
            0,
            0,
            run};
  }
  if (verb == Verb::kRead) return command("read", "Show " + one + ".", "", WithReadFlags({}));
  if (verb == Verb::kDelete)
    return command("delete", "Delete " + one + ".", kind.delete_help, {IfExistsFlag()});
  std::vector<flags::Flag> own = FlagsOf(kind.members);
  own.insert(own.end(), kind.write_flags.begin(), kind.write_flags.end());
  if (!kind.merges) return command("write", "Create or replace " + one + ".", kind.write_help, own);
  return command("write", "Create or change " + one + ".",
                 "Changes only the fields whose flags are given. A repeatable flag replaces its\n"
                 "whole list, and an empty value clears it.",
                 own);
}

absl::StatusOr<Outcome> RunVerb(Verb verb, const ObjectKind& kind, Api& api, const Parsed& parsed) {
  if (verb == Verb::kRead) return ReadObject(api, parsed, kind);
  if (verb == Verb::kWrite) return WriteObject(api, parsed, kind);
  if (verb == Verb::kDelete) return DeleteObject(api, parsed, kind);
  return ShowListing(api, parsed, kind.list_path, QueryOfFlags(parsed, kind.list_flags),
                     kind.columns, kind.plural,
                     kind.read_as_row ? kind.columns : std::vector<std::string>{"None."});
}

}  // namespace konsul::ctl
