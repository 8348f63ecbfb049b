#include "cmd/results/runs.h"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/strip.h"
#include "cmd/flags/flags.h"
#include "cmd/results/directory.h"
#include "core/base/hash.h"

namespace konsul::results {
namespace {

namespace json = boost::json;
using http::Response;

Response Failure(int status, absl::string_view text) {
  return Response::Text(status, absl::StrCat(text, "\n"));
}

Response Json(const json::value& value) {
  return Response::Json(200, json::serialize(value) + "\n");
}

absl::string_view TextOf(const json::object& brief, const char* key) {
  const json::string& text = brief.at(key).get_string();
  return {text.data(), text.size()};
}

// A run's entry in the list; nothing if a key is missing or mistyped.
std::optional<json::object> Brief(const std::string& directory, const json::object& result) {
  json::object brief = {{"id", IdOf(directory)}};
  for (const std::string key :
       {"experiment", "world", "verdict", "reason", "seed", "runs", "started"}) {
    const json::value* value = result.if_contains(key);
    const bool is_number = key == "seed" || key == "runs";
    if (value == nullptr || !(is_number ? value->is_number() : value->is_string())) return {};
    brief[key] = *value;
  }
  return brief;
}

}  // namespace

std::string IdOf(const std::string& directory) {
  return absl::StrFormat("%016x", HashContent(directory));
}

Response ListRuns(const std::vector<std::string>& directories, const http::Request& request,
                  Reader read) {
  const auto offset = flags::ParseNumber(request.Query("offset").value_or("0"), 0, UINT64_MAX);
  const auto limit = request.HasQuery("limit")
                         ? flags::ParseNumber(*request.Query("limit"), 1, kPageMax)
                         : kPageDefault;
  if (!offset) return Failure(400, "offset must be a whole number");
  if (!limit) return Failure(400, absl::StrCat("limit must be from 1 to ", kPageMax));
  const std::set<absl::string_view> verdicts = {"pass",    "fail",         "error",
                                                "aborted", "inconclusive", "running"};
  if (!verdicts.contains(request.Query("verdict").value_or("pass")))
    return Failure(400, "verdict must be pass, fail, error, aborted, inconclusive or running");
  const auto world = request.Query("world").value_or("sim");
  if (world != "sim" && world != "real") return Failure(400, "world must be sim or real");

  std::vector<json::object> matches;
  for (const std::string& directory : directories) {
    const absl::StatusOr<json::object> result = read(directory);
    std::optional<json::object> brief = result.ok() ? Brief(directory, *result) : std::nullopt;
    if (!brief) continue;
    const auto differs = [&](const char* key) {
      return request.HasQuery(key) && request.Query(key) != TextOf(*brief, key);
    };
    if (differs("experiment") || differs("world") || differs("verdict")) continue;
    matches.push_back(*std::move(brief));
  }
  std::stable_sort(matches.begin(), matches.end(), [](const auto& a, const auto& b) {
    return TextOf(a, "started") > TextOf(b, "started");
  });
  json::array runs;
  for (uint64_t i = *offset; i < matches.size() && runs.size() < *limit; ++i) {
    runs.push_back(std::move(matches[i]));
  }
  return Json({{"total", matches.size()}, {"runs", std::move(runs)}});
}

Response ShowRun(const std::vector<std::string>& directories, absl::string_view id, Reader read) {
  const auto directory = std::ranges::find(directories, std::string(id), IdOf);
  if (directory == directories.end()) return Failure(404, "no such run");
  absl::StatusOr<json::object> result = read(*directory);
  if (!result.ok()) return Failure(500, result.status().message());
  if (!Brief(*directory, *result)) {
    return Failure(500, absl::StrCat(*directory, "/", kResultFile, " is not a chaos result"));
  }
  AddLocation(*directory, *result);
  (*result)["id"] = std::string(id);
  return Json(*std::move(result));
}

Response RespondFrom(const std::string& root, const http::Request& request) {
  absl::StatusOr<std::vector<std::string>> directories = FindResults({root});
  if (absl::IsNotFound(directories.status())) directories = std::vector<std::string>();
  if (!directories.ok()) return Failure(500, directories.status().message());
  if (request.path == kRunsPath) return ListRuns(*directories, request, &ReadResult);
  return ShowRun(*directories, absl::StripPrefix(request.path, absl::StrCat(kRunsPath, "/")),
                 &ReadResult);
}

}  // namespace konsul::results
