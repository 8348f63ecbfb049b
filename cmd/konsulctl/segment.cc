#include "cmd/konsulctl/segment.h"

#include <boost/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/string_view.h"
#include "cmd/konsulctl/api.h"
#include "cmd/konsulctl/command.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/listing.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

using flags::Kind;
using flags::Parsed;
using Result = absl::StatusOr<Outcome>;

absl::StatusOr<std::string> Get(Api& api, const Parsed& parsed, const std::string& path,
                                std::vector<http::QueryParameter> query = {}) {
  KONSUL_ASSIGN_OR_RETURN(query, WithMode(parsed, std::move(query)));
  return RequestBody(api, "GET", path, std::move(query));
}

std::string Joined(const boost::json::object& object, const char* key) {
  const std::vector<std::string> texts = record::JsonView(object, key).Texts();
  return texts.empty() ? "-" : absl::StrJoin(texts, ",");
}

Result Show(const Parsed& parsed, const std::string& body, const std::string& list) {
  if (WantsJson(parsed)) return Outcome::Ok(body + "\n");
  KONSUL_ASSIGN_OR_RETURN(const boost::json::array segments, ParseArray(list));
  std::vector<std::vector<std::string>> rows = {{"Name", "Discover", "CIDRs", "Description"}};
  for (const boost::json::value& each : segments) {
    if (!each.is_object()) return NotUnderstood();
    const boost::json::object& segment = each.get_object();
    rows.push_back({Text(segment, "Name"), Joined(segment, "Discover"), Joined(segment, "CIDRs"),
                    Text(segment, "Description")});
  }
  return Outcome::Ok(Table(rows));
}

std::string PathOf(const Parsed& parsed) { return "/v1/segment/" + parsed.positional[0]; }

Result List(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string body, Get(api, parsed, "/v1/segments"));
  return Show(parsed, body, body);
}

Result Read(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string body, Get(api, parsed, PathOf(parsed)));
  return Show(parsed, body, absl::StrCat("[", body, "]"));
}

Result Write(Api& api, const Parsed& parsed) {
  const auto list = [&](const std::string& flag) {
    std::vector<std::string> items;
    for (const std::string& value : ValuesOf(parsed, flag)) {
      for (const absl::string_view item : absl::StrSplit(value, ',', absl::SkipEmpty())) {
        items.push_back(JsonString(item));
      }
    }
    return absl::StrCat("[", absl::StrJoin(items, ","), "]");
  };
  const std::string body =
      absl::StrCat(R"({"Description":)", JsonString(parsed.Get("description")), R"(,"CIDRs":)",
                   list("cidr"), R"(,"Discover":)", list("discover"), "}");
  KONSUL_RETURN_IF_ERROR(RequestBody(api, "PUT", PathOf(parsed), {}, body).status());
  return Outcome::Ok(absl::StrCat("Wrote segment ", parsed.positional[0], "\n"));
}

Result Delete(Api& api, const Parsed& parsed) {
  KONSUL_RETURN_IF_ERROR(RequestBody(api, "DELETE", PathOf(parsed), {}).status());
  return Outcome::Ok(absl::StrCat("Deleted segment ", parsed.positional[0], "\n"));
}

Result Check(Api& api, const Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::string body,
                          Get(api, parsed, "/v1/segments/check",
                              {{"from", parsed.positional[0]}, {"to", parsed.positional[1]}}));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object result, ParseObject(body));
  const bool allowed = Bool(result, "Allowed");
  const std::string text = absl::StrCat(allowed ? "Allowed: " : "Denied: ", Text(result, "Reason"));
  return Outcome{.out = (WantsJson(parsed) ? body : text) + "\n",
                 .code = allowed ? kExitOk : kExitFailure};
}

Result Nftables(Api& api, const Parsed& parsed) {
  if (parsed.Has("node") == parsed.Has("segment")) {
    return absl::InvalidArgumentError("use either -node or -segment");
  }
  const char* flag = parsed.Has("node") ? "node" : "segment";
  KONSUL_ASSIGN_OR_RETURN(std::string ruleset,
                          Get(api, parsed, "/v1/segments/nftables", {{flag, parsed.Get(flag)}}));
  return Outcome::Ok(std::move(ruleset));
}

}  // namespace

std::vector<Command> SegmentCommands() {
  return {
      {"segment list", "", "List network segments.", WithReadFlags({}), 0, 0, List},
      {"segment read", "NAME", "Show a network segment.", WithReadFlags({}), 1, 1, Read},
      {"segment write",
       "NAME",
       "Create or replace a network segment.\n\n"
       "Once a segment is defined, clients discover only their own segment and those in its\n"
       "-discover list. Unassigned nodes and clients are in the segment \"default\".",
       {{"description", Kind::kString, "TEXT", "Description of the segment."},
        {"cidr", Kind::kList, "CIDR", "Network whose clients and nodes it has. May be repeated."},
        {"discover", Kind::kList, "NAME", "Segment that it may discover, or *. May be repeated."}},
       1,
       1,
       Write},
      {"segment delete", "NAME", "Delete a network segment.", {}, 1, 1, Delete},
      {"segment check", "FROM TO",
       "Test whether one segment may discover another.\n\nExits with 1 if it may not.",
       WithReadFlags({}), 2, 2, Check},
      {"segment nftables", "",
       "Print nftables rules that enforce the segments on service ports.\n\n"
       "Load them with `nft -f`. They replace the table inet konsul_segments, and no other.",
       WithReadFlags({{"node", Kind::kString, "NAME", "Protect the services of this node."},
                      {"segment", Kind::kString, "NAME", "Protect the services of this segment."}}),
       0, 0, Nftables},
  };
}

}  // namespace konsul::ctl
