// konsulctl kv history, kv diff, kv rollback and kv history-rule: /v1/history/.
#include "cmd/konsulctl/kv_history.h"

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/durations.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/kv_secret.h"
#include "cmd/konsulctl/object_commands.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "core/record/json_view.h"
#include "core/record/text.h"

namespace konsul::ctl {
namespace {

using boost::json::array;
using boost::json::object;
using flags::Kind;
using Query = std::vector<http::QueryParameter>;

constexpr uint64_t kPageMax = 1000;
constexpr uint64_t kLimitMax = 100'000;
constexpr size_t kContextLines = 3;

// The body of a 200 response.
absl::StatusOr<std::string> Request(Api& api, const char* method, absl::string_view name,
                                    Query query, std::string body = "") {
  KONSUL_ASSIGN_OR_RETURN(
      http::Response reply,
      api.Send({method, absl::StrCat("/v1/history/", name), std::move(query), std::move(body)}));
  if (reply.status == 200) return std::move(reply.body);
  if (reply.status == 404 && !absl::StartsWith(reply.body, "No history rule")) {
    return absl::UnimplementedError("Error! This cluster has no KV history; upgrade it");
  }
  if (reply.status == 404 || reply.status == 409 || reply.status == 410 || reply.status == 413) {
    return absl::FailedPreconditionError(absl::StrCat("Error! ", reply.body));
  }
  return UnexpectedReply(reply);
}

// Follows the pages until there are `limit` items.
absl::StatusOr<array> Collect(Api& api, const flags::Parsed& parsed, absl::string_view name,
                              Query query, uint64_t limit = UINT64_MAX) {
  KONSUL_ASSIGN_OR_RETURN(query, WithMode(parsed, std::move(query)));
  array items;
  std::string cursor;
  do {
    Query paged = query;
    paged.push_back({"cursor", cursor});
    paged.push_back({"limit", absl::StrCat(std::min(kPageMax, limit - items.size()))});
    KONSUL_ASSIGN_OR_RETURN(const std::string body, Request(api, "GET", name, std::move(paged)));
    KONSUL_ASSIGN_OR_RETURN(const object page, ParseObject(body));
    for (object& item : Objects(page, "Items")) items.push_back(std::move(item));
    cursor = Text(page, "Next");
  } while (!cursor.empty() && items.size() < limit);
  return items;
}

absl::StatusOr<Query> ScopeOf(const flags::Parsed& parsed) {
  const bool recurse = parsed.GetBool("recurse");
  if (!recurse && KeyOf(parsed).empty()) return absl::InvalidArgumentError("the KEY is missing");
  return Query{{recurse ? "prefix" : "key", KeyOf(parsed)}};
}

// The flag's value as ?at= or ?time=.
absl::StatusOr<http::QueryParameter> PointOf(const Api& api, const flags::Parsed& parsed,
                                             const std::string& flag) {
  const std::string text = parsed.Get(flag);
  if (!text.empty() && absl::c_all_of(text, absl::ascii_isdigit)) {
    return http::QueryParameter{"at", text};
  }
  absl::Time time;
  if (const auto ago = record::ParseDuration(GoDuration(text).value_or(""));
      ago && *ago > Duration::zero()) {
    time = absl::FromUnixNanos(api.env().clock.WallNow().ns - ago->count());
  } else if (!absl::ParseTime(absl::RFC3339_full, text, &time, nullptr)) {
    return absl::InvalidArgumentError(absl::StrCat(
        "-", flag, " needs an index, a time such as 2030-01-02T03:04:05Z, or an age such as 10m"));
  }
  return http::QueryParameter{"time",
                              absl::FormatTime(absl::RFC3339_full, time, absl::UTCTimeZone())};
}

absl::StatusOr<Query> ScopeAt(const Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(Query query, ScopeOf(parsed));
  KONSUL_ASSIGN_OR_RETURN(query.emplace_back(), PointOf(api, parsed, "at"));
  return query;
}

Outcome Json(const array& items) { return Outcome::Ok(boost::json::serialize(items) + "\n"); }

std::string Cell(const std::string& text) {
  return text.empty() ? "-" : absl::Utf8SafeCEscape(text);
}

// Null if it is missing or no object.
absl::StatusOr<Outcome> RunHistory(Api& api, const flags::Parsed& parsed) {
  uint64_t limit = 0;
  if (!absl::SimpleAtoi(parsed.Get("limit", "100"), &limit) || limit == 0 || limit > kLimitMax) {
    return absl::InvalidArgumentError(absl::StrCat("-limit must be from 1 to ", kLimitMax));
  }
  KONSUL_ASSIGN_OR_RETURN(const Query query, ScopeOf(parsed));
  KONSUL_ASSIGN_OR_RETURN(array changes, Collect(api, parsed, "changes", query, limit + 1));
  const bool more = changes.size() > limit;
  if (more) changes.resize(limit);
  if (WantsJson(parsed)) return Json(changes);
  if (changes.empty()) {
    return Outcome::Ok(
        "No changes are recorded. A prefix needs -recurse, and history needs a rule: see "
        "`konsulctl kv history-rule list`.\n");
  }
  std::vector<std::vector<std::string>> rows = {
      {"Index", "Time", "Op", "Size", "Key", "Address", "Token"}};
  for (const boost::json::value& each : changes) {
    const object& change = each.get_object();
    const object& author = record::JsonView(change, "Author").Object();
    const std::string description = Text(author, "Description");
    rows.push_back({absl::StrCat(Number(change, "Index")), Cell(Text(change, "Time")),
                    Cell(Text(change, "Op")), absl::StrCat(Number(change, "Size")),
                    Cell(Text(change, "Key")), Cell(Text(author, "Address")),
                    Cell(Text(author, "AccessorID")) +
                        (description.empty() ? "" : " (" + Cell(description) + ")")});
  }
  return Outcome::Ok(Table(rows) + (more ? "There are older changes; raise -limit.\n" : ""));
}

// The lines between the common beginning and the common end, with some of both as context.
std::string DiffLines(const std::string& before, const std::string& after) {
  if (before == after) return "";
  if (absl::StrContains(before, '\0') || absl::StrContains(after, '\0')) {
    return absl::StrCat("binary value: ", before.size(), " -> ", after.size(), " bytes\n");
  }
  using Lines = std::vector<absl::string_view>;
  const Lines a = before.empty() ? Lines() : Lines(absl::StrSplit(before, '\n'));
  const Lines b = after.empty() ? Lines() : Lines(absl::StrSplit(after, '\n'));
  const size_t shorter = std::min(a.size(), b.size());
  size_t head = 0;
  size_t tail = 0;
  while (head < shorter && a[head] == b[head]) ++head;
  while (head + tail < shorter && a[a.size() - 1 - tail] == b[b.size() - 1 - tail]) ++tail;
  std::string out;
  const auto print = [&](const char* mark, const Lines& lines, size_t begin, size_t end) {
    for (size_t i = begin; i < end; ++i) absl::StrAppend(&out, mark, lines[i], "\n");
  };
  print(" ", a, head - std::min(head, kContextLines), head);
  print("-", a, head, a.size() - tail);
  print("+", b, head, b.size() - tail);
  print(" ", a, a.size() - tail, a.size() - tail + std::min(tail, kContextLines));
  return out;
}

absl::StatusOr<std::string> DiffText(const object& item) {
  const object* before = record::JsonView(item, "Before").Value().if_object();
  const object* after = record::JsonView(item, "After").Value().if_object();
  const char* verb = before == nullptr ? "created" : after == nullptr ? "deleted" : "updated";
  std::string out = absl::StrCat("=== ", Cell(Text(item, "Key")), " (", verb, ")\n");
  std::string old_value;
  std::string new_value;
  if ((before != nullptr && !absl::Base64Unescape(Text(*before, "Value"), &old_value)) ||
      (after != nullptr && !absl::Base64Unescape(Text(*after, "Value"), &new_value))) {
    return NotUnderstood();
  }
  if (before != nullptr && after != nullptr) {
    if (Number(*before, "Flags") != Number(*after, "Flags")) {
      absl::StrAppend(&out, "flags: ", Number(*before, "Flags"), " -> ", Number(*after, "Flags"),
                      "\n");
    }
    if (Text(*before, "Session") != Text(*after, "Session")) {
      absl::StrAppend(&out, "session: ", Cell(Text(*before, "Session")), " -> ",
                      Cell(Text(*after, "Session")), "\n");
    }
  }
  if (item.contains("Hidden")) return out + "(secret; -reveal shows the value)\n";
  return out + DiffLines(old_value, new_value);
}

absl::StatusOr<Outcome> RunDiff(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(Query query, ScopeOf(parsed));
  for (const std::string flag : {"from", "to"}) {
    if (flag == "to" && !parsed.Has(flag)) continue;
    KONSUL_ASSIGN_OR_RETURN(const auto point, PointOf(api, parsed, flag));
    query.push_back({flag, point.value});
  }
  if (parsed.GetBool("reveal")) query.push_back({"reveal", ""});
  KONSUL_ASSIGN_OR_RETURN(const array items, Collect(api, parsed, "diff", query));
  if (WantsJson(parsed)) return Json(items);
  std::string out;
  for (const boost::json::value& item : items) {
    KONSUL_ASSIGN_OR_RETURN(const std::string text, DiffText(item.get_object()));
    out += text;
  }
  return Outcome{.out = out, .error = out.empty() ? "No differences." : "", .code = kExitOk};
}

absl::StatusOr<Outcome> RunRollback(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(Query query, ScopeAt(api, parsed));
  const std::string at = query.back().value;
  const bool dry_run = parsed.GetBool("dry-run");
  const bool applies = !dry_run && (parsed.GetBool("yes") || parsed.Has("cas"));
  if (parsed.Has("cas")) {
    KONSUL_ASSIGN_OR_RETURN(const std::string cas, NumberOf(parsed, "cas"));
    query.push_back({"cas", cas});
  }
  if (!applies) query.push_back({"dry-run", ""});
  KONSUL_ASSIGN_OR_RETURN(const std::string body, Request(api, "PUT", "rollback", query));
  KONSUL_ASSIGN_OR_RETURN(const object result, ParseObject(body));
  const std::string counts =
      absl::StrCat(Number(result, "Created"), " created, ", Number(result, "Updated"), " updated, ",
                   Number(result, "Deleted"), " deleted\n");
  Outcome outcome = Outcome::Ok(
      WantsJson(parsed) ? body + "\n"
      : applies ? absl::StrCat("Rolled back at index ", Number(result, "Index"), ": ", counts)
                : absl::StrCat("Keys that a rollback would change: ", counts));
  if (!applies && !dry_run) {
    outcome.error =
        absl::StrCat("Nothing was changed. To confirm, repeat the command with -at=", at,
                     " -cas=", Number(result, "Index"));
  }
  return outcome;
}

absl::StatusOr<array> Rules(Api& api, Query query) {
  KONSUL_ASSIGN_OR_RETURN(const std::string body, Request(api, "GET", "rules", std::move(query)));
  KONSUL_ASSIGN_OR_RETURN(array rules, ParseArray(body));
  const auto is_object = [](const boost::json::value& rule) { return rule.is_object(); };
  if (!absl::c_all_of(rules, is_object)) return NotUnderstood();
  return rules;
}

ObjectKind HistoryRules() {
  return {.words = "kv history-rule",
          .noun = "history rule",
          .plural = "history rules",
          .argument = "PREFIX",
          .list_path = "/v1/history/rules",
          .key = "Prefix",
          .found_in_list = true};
}

absl::StatusOr<Outcome> RunRuleList(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const Query query, WithMode(parsed, {}));
  KONSUL_ASSIGN_OR_RETURN(const array rules, Rules(api, query));
  if (WantsJson(parsed)) return Json(rules);
  std::vector<std::vector<std::string>> rows = {{"Prefix", "MaxVersions", "MaxAge", "MaxBytes",
                                                 "Changes", "Bytes", "OldestIndex", "OldestTime"}};
  for (const boost::json::value& each : rules) {
    const object& rule = each.get_object();
    const auto number = [&](const char* name) { return absl::StrCat(Number(rule, name)); };
    const auto usage = [&](const char* name) {
      return Number(rule, "OldestIndex") == 0 ? "-" : number(name);
    };
    rows.push_back({"\"" + absl::Utf8SafeCEscape(Text(rule, "Prefix")) + "\"",
                    number("MaxVersions"), ShowDuration(Text(rule, "MaxAge")), number("MaxBytes"),
                    usage("Changes"), usage("Bytes"), usage("OldestIndex"),
                    Cell(Text(rule, "OldestTime"))});
  }
  return Outcome::Ok(ListTable(rows, "history rules"));
}

absl::StatusOr<Outcome> RunRuleSet(Api& api, const flags::Parsed& parsed) {
  object limits;
  for (const auto& [flag, name] :
       {std::pair("max-versions", "MaxVersions"), std::pair("max-bytes", "MaxBytes")}) {
    uint64_t number = 0;
    if (!parsed.Has(flag)) continue;
    if (!absl::SimpleAtoi(parsed.Get(flag), &number)) {
      return absl::InvalidArgumentError(absl::StrCat("-", flag, " needs a number"));
    }
    limits[name] = number;
  }
  if (parsed.Has("max-age")) limits["MaxAge"] = parsed.Get("max-age").c_str();
  KONSUL_ASSIGN_OR_RETURN(
      const std::string body,
      Request(api, "PUT", "rules", {{"prefix", KeyOf(parsed)}}, boost::json::serialize(limits)));
  if (WantsJson(parsed)) return Outcome::Ok(body + "\n");
  return Outcome::Ok(absl::StrCat("History is enabled for prefix \"", KeyOf(parsed), "\"\n"));
}

absl::StatusOr<Outcome> RunRuleDelete(Api& api, const flags::Parsed& parsed) {
  const std::string prefix = KeyOf(parsed);
  KONSUL_ASSIGN_OR_RETURN(const array rules, Rules(api, {}));
  const auto rule = absl::c_find_if(rules, [&](const boost::json::value& each) {
    return Text(each.get_object(), "Prefix") == prefix;
  });
  std::string what = absl::StrCat("the history of prefix \"", prefix, "\"");
  if (rule != rules.end() && Number(rule->get_object(), "OldestIndex") > 0) {
    absl::StrAppend(&what, " (", Number(rule->get_object(), "Changes"), " changes, ",
                    Number(rule->get_object(), "Bytes"), " bytes)");
  }
  if (!parsed.GetBool("yes") && rule != rules.end()) {
    return Outcome::Failed(absl::StrCat("This would delete ", what, ". To confirm, add -yes"));
  }
  if (!parsed.GetBool("yes"))
    return absl::NotFoundError("No history rule has the prefix " + JsonString(prefix));
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          Request(api, "DELETE", "rules", {{"prefix", prefix}}));
  return Outcome::Ok(WantsJson(parsed) ? body + "\n" : absl::StrCat("Deleted ", what, "\n"));
}

}  // namespace

flags::Flag AtFlag() {
  return {"at", Kind::kString, "POINT",
          "An earlier index, an RFC 3339 time, or an age such as 10m. Needs a history rule."};
}

absl::StatusOr<std::string> EntriesAt(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const Query query, ScopeAt(api, parsed));
  KONSUL_ASSIGN_OR_RETURN(const array entries, Collect(api, parsed, "kv", query));
  return boost::json::serialize(entries);
}

std::vector<Command> KvHistoryCommands() {
  const flags::Flag recurse = {"recurse", Kind::kBool, "", "Include all keys with PREFIX."};
  return {
      {"kv history", "KEY|PREFIX", "List the changes of a key or prefix, newest first.",
       WithReadFlags({recurse, {"limit", Kind::kString, "N", "Print at most N. Default: 100."}}), 0,
       1, RunHistory},
      {"kv diff", "KEY|PREFIX", "Compare a key or prefix at two points in its history.",
       WithReadFlags({recurse,
                      {"from", Kind::kString, "POINT",
                       "An index, an RFC 3339 time, or an age such as 10m. Required."},
                      {"to", Kind::kString, "POINT", "Like -from. Default: now."},
                      RevealFlag()}),
       0, 1, RunDiff},
      {"kv rollback",
       "KEY|PREFIX",
       "Atomically restore a key or prefix to an earlier point.\n\n"
       "Keys created since then are deleted. Without -cas or -yes, this only counts the keys that\n"
       "would change, and fails. `konsulctl kv diff` shows their values.",
       {AtFlag(),
        recurse,
        {"dry-run", Kind::kBool, "", "Count the changes without making them."},
        {"cas", Kind::kString, "INDEX", "Roll back only if nothing changed after INDEX."},
        {"yes", Kind::kBool, "", "Roll back unconditionally."}},
       0,
       1,
       RunRollback},
      {"kv history-rule list", "", "List the prefixes with history, their limits and usage.",
       WithReadFlags({}), 0, 0, RunRuleList},
      ObjectCommand<HistoryRules, Verb::kRead>(),
      {"kv history-rule write",
       "PREFIX",
       "Enable history for a prefix, or change the given limits.",
       {{"max-versions", Kind::kString, "N", "Changes retained per key. Default: 100."},
        {"max-age", Kind::kString, "DURATION", "How long changes are retained. Default: 30d."},
        {"max-bytes", Kind::kString, "N", "Size of the prefix's history. Default: 67108864."}},
       1,
       1,
       RunRuleSet},
      {"kv history-rule delete",
       "PREFIX",
       "Disable history for a prefix and delete its history. The keys stay.",
       {{"yes", Kind::kBool, "", "Confirm the deletion."}},
       1,
       1,
       RunRuleDelete}};
}

}  // namespace konsul::ctl
