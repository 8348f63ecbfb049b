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

// A value as one line, whatever text it has.
std::string OneLine(record::JsonView value);

// These members of each object in a list, or else of its Status.
std::string ObjectTable(const boost::json::array& items, const std::vector<std::string>& columns);

// The table of the list at `path`, or `otherwise` for an empty one.
absl::StatusOr<Outcome> ShowListing(Api& api, const flags::Parsed& parsed, const std::string& path,
                                    std::vector<http::QueryParameter> query,
                                    const std::vector<std::string>& columns, const char* otherwise);

}  // namespace konsul::ctl

#endif  // KONSUL_CMD_KONSULCTL_LISTING_H_
