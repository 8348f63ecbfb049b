#include <boost/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/table.h"
#include "core/base/escape.h"
#include "core/base/status.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

using boost::json::object;
using flags::Kind;

std::string Or(std::string text, const char* otherwise) { return text.empty() ? otherwise : text; }

// Of an output; the API has all of it.
std::string FirstLine(const std::string& text) {
  const std::vector<absl::string_view> lines = absl::StrSplit(text, absl::MaxSplits('\n', 1));
  return absl::Utf8SafeCEscape(lines.front());
}

// "Checks", and the rows below it; nothing without rows.
std::string Section(const char* title, std::vector<std::vector<std::string>> rows) {
  if (rows.empty()) return "";
  const std::string table = Table(rows);
  return absl::StrCat("  ", title, "\n    ",
                      absl::StrReplaceAll(table.substr(0, table.size() - 1), {{"\n", "\n    "}}),
                      "\n");
}

std::string Explained(const object& instance) {
  std::string out =
      absl::StrCat(EscapeControls(Text(instance, "ServiceID") + " on " + Text(instance, "Node")),
                   Bool(instance, "Returned") ? " is returned:\n" : " is not returned:\n");
  for (const std::string& why : record::JsonView(instance, "Why").Texts())
    absl::StrAppend(&out, "  - ", EscapeControls(why), "\n");
  std::vector<std::vector<std::string>> checks, history;
  for (const object& check : Objects(instance, "Checks")) {
    checks.push_back({Text(check, "Status"),
                      absl::StrCat(Text(check, "CheckID"), Bool(check, "OfNode") ? " (node)" : ""),
                      Or(Text(check, "Since"), "-"), FirstLine(Text(check, "Output"))});
  }
  for (const object& change : Objects(instance, "History")) {
    history.push_back({Or(Text(change, "Time"), "-"), Or(Text(change, "CheckID"), "the instance"),
                       Text(change, "Status"), FirstLine(Text(change, "Output"))});
  }
  return absl::StrCat(out, Section("Checks", std::move(checks)),
                      Section("In the last hour", std::move(history)));
}

absl::StatusOr<Outcome> RunExplain(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(std::vector<http::QueryParameter> query, WithMode(parsed, {}));
  if (parsed.Get("passing", "true") == "true") query.push_back({"passing", ""});
  for (const char* flag : {"tag", "node-meta", "filter"}) {
    const auto values = parsed.values.find(flag);
    if (values == parsed.values.end()) continue;
    for (const std::string& value : values->second) query.push_back({flag, value});
  }
  const std::string& service = parsed.positional[0];
  std::string path = absl::StrCat("/v1/health/explain/", service);
  if (parsed.positional.size() > 1) absl::StrAppend(&path, "/", parsed.positional[1]);
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api.Call("GET", path, std::move(query)));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(const object answer, ParseObject(reply.body));
  Outcome outcome;
  for (const object& instance : Objects(answer, "Instances")) {
    absl::StrAppend(&outcome.out, Explained(instance));
  }
  if (outcome.out.empty()) {
    const std::string begins = Text(answer, "HistoryBegins");
    outcome.error = begins.empty()
                        ? absl::StrCat("Error! No such instance of ", service, " is registered")
                        : absl::StrCat("Error! No such instance of ", service,
                                       " has been registered since ", begins);
  }
  return outcome;
}

}  // namespace

Command ExplainService() {
  return {
      "explain service",
      "NAME [INSTANCE]",
      "Explain why a query includes or excludes each service instance.\n\n"
      "Evaluates GET /v1/health/service with these flags. Shows which checks exclude an\n"
      "instance, since when, and the last hour's changes. Includes deregistered instances that\n"
      "are still in the history.",
      WithReadFlags(
          {{"passing", Kind::kBool, "", "Require all checks to pass (default)."},
           {"tag", Kind::kList, "TAG", "Require this tag; may be repeated."},
           {"node-meta", Kind::kList, "KEY:VALUE", "Require this node metadata; may be repeated."},
           {"filter", Kind::kString, "EXPRESSION", "Filter expression."}}),
      1,
      2,
      RunExplain};
}

}  // namespace konsul::ctl
