// Requests whose JSON response is printed as it is, or as a table. They suspend and fail as
// Api::Call does, but take 404 for an error.
#ifndef KONSUL_CMD_KONSULCTL_LISTING_H_
#define KONSUL_CMD_KONSULCTL_LISTING_H_

#include <string>
#include <vector>

#include "cmd/konsulctl/command.h"
#include "core/record/json_view.h"

namespace konsul::ctl {

// The body of the response.
absl::StatusOr<std::string> RequestBody(Api& api, absl::string_view method, const std::string& path,
                                        std::vector<http::QueryParameter> query,
                                        std::string body = "");
// The parsed response to a GET.
absl::StatusOr<boost::json::value> GetJson(Api& api, const std::string& path,
                                           std::vector<http::QueryParameter> query = {});
// Whether a GET responds 404. Consul's `delete` commands succeed in that case, but warn.
bool IsMissing(Api& api, const std::string& path, std::vector<http::QueryParameter> query = {});

// A value as one line, whatever text it has. A list of strings is joined with commas.
std::string OneLine(record::JsonView value);

// These members of each object in a list, or else of its Status. A column may be a JSON pointer.
std::string ObjectTable(const boost::json::array& items, const std::vector<std::string>& columns);
// One line for each member of an object, and of the objects in it.
std::string FieldTable(record::JsonView object);

// The table of the list at `path`. If it is empty, the ListTable of `plural` and `empty_header`.
absl::StatusOr<Outcome> ShowListing(Api& api, const flags::Parsed& parsed, const std::string& path,
                                    std::vector<http::QueryParameter> query,
                                    const std::vector<std::string>& columns,
                                    absl::string_view plural,
                                    const std::vector<std::string>& empty_header = {});

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_LISTING_H_
