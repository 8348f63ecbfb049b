#include "cmd/konsulctl/listing.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/durations.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "core/record/json_reader.h"

namespace konsul::ctl {
namespace {

using record::JsonView;
using Rows = std::vector<std::vector<std::string>>;

// Only these are reformatted, because a name or a comment may look like a duration too.
constexpr absl::string_view kDurationMembers[] = {"Cooldown",  "For",      "GroupWait",
                                                  "Heartbeat", "Interval", "LastContact",
                                                  "MaxAge",    "TTL",      "Within"};

std::string CellOf(absl::string_view member, JsonView value) {
  const std::string text = OneLine(value);
  return std::ranges::count(kDurationMembers, member) > 0 ? ShowDuration(text) : text;
}

void AddFields(const std::string& prefix, JsonView object, Rows& rows) {
  for (const auto& [name, value] : object.Members()) {
    if (value.Object().empty()) {
      rows.push_back({prefix + name + ":", CellOf(name, value)});
    } else {
      AddFields(prefix + name + ".", value, rows);
    }
  }
}

}  // namespace

absl::StatusOr<std::string> RequestBody(Api& api, absl::string_view method, const std::string& path,
                                        std::vector<http::QueryParameter> query, std::string body) {
  KONSUL_ASSIGN_OR_RETURN(http::Response reply,
                          api.Call(method, path, std::move(query), std::move(body)));
  if (reply.status != 200) return UnexpectedReply(reply);
  return std::move(reply.body);
}

absl::StatusOr<boost::json::value> GetJson(Api& api, const std::string& path,
                                           std::vector<http::QueryParameter> query) {
  KONSUL_ASSIGN_OR_RETURN(const std::string body, RequestBody(api, "GET", path, std::move(query)));
  absl::StatusOr<boost::json::value> value = record::ParseJson(body);
  if (!value.ok()) return NotUnderstood();
  return value;
}

bool IsMissing(Api& api, const std::string& path, std::vector<http::QueryParameter> query) {
  const absl::StatusOr<http::Response> reply = api.Send({.path = path, .query = std::move(query)});
  return reply.ok() && reply->status == 404;
}

std::string OneLine(JsonView value) {
  if (!value || (value.Value().is_structured() && value.IsEmpty())) return "-";
  if (value.Value().is_double()) return absl::StrCat(value.Number());
  const bool is_texts = value.Value().is_array() && value.Texts().size() == value.Array().size();
  if (!is_texts && !value.Value().is_string()) return boost::json::serialize(value.Value());
  std::string text = is_texts ? absl::StrJoin(value.Texts(), ",") : value.Text();
  absl::StripAsciiWhitespace(&text);
  std::ranges::replace_if(text, &absl::ascii_isspace, ' ');
  return text.empty() ? "-" : text;
}

std::string ObjectTable(const boost::json::array& items, const std::vector<std::string>& columns) {
  Rows rows(items.size() + 1);
  for (const std::string& column : columns) {
    const std::string member = column.substr(column.rfind('/') + 1);
    rows[0].push_back(member);
    for (size_t i = 0; i < items.size(); ++i) {
      const JsonView object(items[i]);
      const JsonView value = member == column ? object[member] : object.At(column);
      rows[i + 1].push_back(CellOf(member, value ? value : object["Status"][member]));
    }
  }
  return Table(rows);
}

std::string FieldTable(JsonView object) {
  Rows rows;
  AddFields("", object, rows);
  return Table(rows);
}

absl::StatusOr<Outcome> ShowListing(Api& api, const flags::Parsed& parsed, const std::string& path,
                                    std::vector<http::QueryParameter> query,
                                    const std::vector<std::string>& columns,
                                    absl::string_view plural,
                                    const std::vector<std::string>& empty_header) {
  KONSUL_ASSIGN_OR_RETURN(query, WithMode(parsed, std::move(query)));
  KONSUL_ASSIGN_OR_RETURN(const std::string body, RequestBody(api, "GET", path, std::move(query)));
  if (WantsJson(parsed)) return Outcome::Ok(body + "\n");
  KONSUL_ASSIGN_OR_RETURN(const boost::json::array items, ParseArray(body));
  if (!items.empty()) return Outcome::Ok(ObjectTable(items, columns));
  return Outcome::Ok(ListTable(empty_header.empty() ? Rows() : Rows(1, empty_header), plural));
}

}  // namespace konsul::ctl
