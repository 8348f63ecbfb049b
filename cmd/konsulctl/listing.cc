#include "cmd/konsulctl/listing.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"

namespace konsul::ctl {

absl::StatusOr<std::string> RequestBody(Api& api, absl::string_view method, const std::string& path,
                                        std::vector<http::QueryParameter> query, std::string body) {
  KONSUL_ASSIGN_OR_RETURN(http::Response reply,
                          api.Call(method, path, std::move(query), std::move(body)));
  if (reply.status != 200) return UnexpectedReply(reply);
  return std::move(reply.body);
}

std::string OneLine(record::JsonView value) {
  if (!value) return "-";
  if (value.Value().is_double()) return absl::StrCat(value.Number());
  if (!value.Value().is_string()) return boost::json::serialize(value.Value());
  std::string text(absl::StripAsciiWhitespace(value.TextView()));
  std::ranges::replace_if(text, &absl::ascii_isspace, ' ');
  return text.empty() ? "-" : text;
}

std::string ObjectTable(const boost::json::array& items, const std::vector<std::string>& columns) {
  std::vector<std::vector<std::string>> rows = {columns};
  for (const boost::json::value& item : items) {
    const record::JsonView object(item);
    rows.emplace_back();
    for (const std::string& column : columns)
      rows.back().push_back(OneLine(object[column] ? object[column] : object["Status"][column]));
  }
  return Table(rows);
}

absl::StatusOr<Outcome> ShowListing(Api& api, const flags::Parsed& parsed, const std::string& path,
                                    std::vector<http::QueryParameter> query,
                                    const std::vector<std::string>& columns,
                                    const char* otherwise) {
  KONSUL_ASSIGN_OR_RETURN(query, WithMode(parsed, std::move(query)));
  KONSUL_ASSIGN_OR_RETURN(const std::string body, RequestBody(api, "GET", path, std::move(query)));
  if (WantsJson(parsed)) return Outcome::Ok(body + "\n");
  KONSUL_ASSIGN_OR_RETURN(const boost::json::array items, ParseArray(body));
  return Outcome::Ok(items.empty() ? std::string(otherwise) + "\n" : ObjectTable(items, columns));
}

}  // namespace konsul::ctl
