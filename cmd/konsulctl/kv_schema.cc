#include "cmd/konsulctl/kv_schema.h"

#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/schema_bundle.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;
using Query = std::vector<http::QueryParameter>;

// The body of a 200 response.
absl::StatusOr<std::string> Send(Api& api, Api::Question question) {
  KONSUL_ASSIGN_OR_RETURN(http::Response response, api.Send(std::move(question)));
  if (response.status != 200) return UnexpectedReply(response);
  return std::move(response.body);
}

// The prefix, and those flags that are query parameters.
absl::StatusOr<Query> QueryOf(const flags::Parsed& parsed) {
  Query query = {{"prefix", KeyOf(parsed)}};
  for (const char* flag : {"cas", "version"}) {
    if (!parsed.Has(flag)) continue;
    KONSUL_ASSIGN_OR_RETURN(std::string number, NumberOf(parsed, flag));
    query.push_back({flag, std::move(number)});
  }
  for (const char* flag : {"force", "dry-run"}) {
    if (parsed.GetBool(flag)) query.push_back({flag, ""});
  }
  return WithMode(parsed, std::move(query));
}

// One line for each.
std::string ViolationsOf(const boost::json::object& response) {
  std::string lines;
  for (const boost::json::object& each : Objects(response, "Violations")) {
    const std::string field = absl::Utf8SafeCEscape(Text(each, "Field"));
    absl::StrAppend(&lines, absl::Utf8SafeCEscape(Text(each, "Key")), ": ", field,
                    field.empty() ? "" : ": ", Text(each, "Reason"), " (schema ",
                    JsonString(Text(each, "Prefix")), ", version ", Number(each, "Version"), ")\n");
  }
  return lines;
}

absl::StatusOr<Outcome> RunSet(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const Query query, QueryOf(parsed));
  KONSUL_ASSIGN_OR_RETURN(std::string text, ReadValue(parsed.positional[1]));
  if (parsed.positional[1].starts_with('@')) {
    KONSUL_ASSIGN_OR_RETURN(text, BundleSchema(parsed.positional[1].substr(1), text));
  }
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          Send(api, {"PUT", "/v1/schema", query, text, /*timeout=*/10min}));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object schema, ParseObject(body));
  const std::string violations = ViolationsOf(schema);
  Outcome outcome =
      Outcome::Ok(WantsJson(parsed)
                      ? body + "\n"
                      : absl::StrCat("The schema for ", JsonString(Text(schema, "Prefix")),
                                     parsed.GetBool("dry-run") ? " would be" : " is",
                                     " at version ", Number(schema, "Version"), "\n", violations));
  if (!violations.empty() && !parsed.GetBool("force")) {
    outcome.error = "Error! The schema is in force, but existing values violate it";
  }
  return outcome;
}

absl::StatusOr<Outcome> RunGet(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const Query query, QueryOf(parsed));
  KONSUL_ASSIGN_OR_RETURN(const std::string body, Send(api, {"GET", "/v1/schema", query}));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object schema, ParseObject(body));
  const std::string text = WantsJson(parsed) ? body : Text(schema, "Schema");
  return Outcome::Data(absl::StrCat(absl::StripTrailingAsciiWhitespace(text), "\n"));
}

absl::StatusOr<Outcome> RunList(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const Query query, WithMode(parsed, {}));
  KONSUL_ASSIGN_OR_RETURN(const std::string body, Send(api, {"GET", "/v1/schemas", query}));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::array schemas, ParseArray(body));
  if (WantsJson(parsed)) return Outcome::Ok(body + "\n");
  std::vector<std::vector<std::string>> rows = {{"Prefix", "Version", "Oldest version"}};
  for (const boost::json::value& each : schemas) {
    if (!each.is_object()) return NotUnderstood();
    const boost::json::object& schema = each.get_object();
    rows.push_back({JsonString(Text(schema, "Prefix")), absl::StrCat(Number(schema, "Version")),
                    absl::StrCat(Number(schema, "OldestVersion"))});
  }
  return Outcome::Ok(ListTable(rows, "KV schemas"));
}

absl::StatusOr<Outcome> RunDelete(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const Query query, QueryOf(parsed));
  // Deleting is idempotent, so a mistyped prefix would otherwise look like a success.
  KONSUL_RETURN_IF_ERROR(Send(api, {"GET", "/v1/schema", {query.front()}}).status());
  KONSUL_ASSIGN_OR_RETURN(const std::string body, Send(api, {"DELETE", "/v1/schema", query}));
  if (WantsJson(parsed)) return Outcome::Ok(body + "\n");
  return Outcome::Ok(absl::StrCat("Deleted the schema for ", JsonString(KeyOf(parsed)), "\n"));
}

absl::StatusOr<Outcome> RunCheck(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string value, ReadBinaryValue(parsed.positional[1]));
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          Send(api, {"PUT", "/v1/schema/check/" + KeyOf(parsed), {}, value}));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object verdict, ParseObject(body));
  const bool valid = Bool(verdict, "Valid");
  return Outcome{WantsJson(parsed) ? body + "\n"
                 : valid           ? "The value is valid\n"
                                   : ViolationsOf(verdict),
                 valid ? "" : "Error! The value is invalid"};
}

}  // namespace

std::vector<Command> KvSchemaCommands() {
  const flags::Flag cas = {"cas", Kind::kString, "VERSION",
                           "Only if this is the current version; 0 if there is no schema."};
  return {{"kv schema write",
           "PREFIX SCHEMA|@FILE|-",
           "Set the JSON Schema that writes under a prefix must satisfy.\n\n"
           "Adds a version unless the schema is unchanged. Fails if existing values violate it.\n"
           "Files that @FILE names in a relative $ref are bundled into the schema.",
           {cas,
            {"force", Kind::kBool, "", "Set it even if existing values violate it."},
            {"dry-run", Kind::kBool, "", "Check the schema and the values, and change nothing."}},
           2,
           2,
           RunSet},
          {"kv schema read", "PREFIX", "Print the JSON Schema of a prefix.",
           WithReadFlags({{"version", Kind::kString, "N", "Print this earlier version."}}), 1, 1,
           RunGet},
          {"kv schema list", "", "List the prefixes that have a JSON Schema.", WithReadFlags({}), 0,
           0, RunList},
          {"kv schema delete",
           "PREFIX",
           "Delete the JSON Schema of a prefix with all its versions. The keys stay.",
           {cas},
           1,
           1,
           RunDelete},
          {"kv schema check",
           "KEY VALUE|@FILE|-",
           "Validate a value against the schemas of a key, without writing it.",
           {},
           2,
           2,
           RunCheck}};
}

}  // namespace konsul::ctl
