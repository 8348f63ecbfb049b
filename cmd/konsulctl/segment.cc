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
#include "cmd/konsulctl/object_commands.h"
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

// Each flag may hold several items, separated by commas.
absl::Status SplitLists(Api&, const Parsed&, boost::json::object& body, Outcome&) {
  for (const char* member : {"CIDRs", "Discover"}) {
    const std::vector<std::string> items = absl::StrSplit(
        absl::StrJoin(record::JsonView(body, member).Texts(), ","), ',', absl::SkipEmpty());
    body[member] = boost::json::value_from(items);
  }
  return absl::OkStatus();
}

ObjectKind Segments() {
  return {
      .words = "segment",
      .noun = "network segment",
      .plural = "network segments",
      .short_noun = "segment",
      .list_path = "/v1/segments",
      .path = "/v1/segment",
      .read_as_row = true,
      .columns = {"Name", "Discover", "CIDRs", "Description"},
      .write_help =
          "Once a segment is defined, clients discover only their own segment and those in its\n"
          "-discover list. Unassigned nodes and clients are in the segment \"default\".",
      .members = {{"Description",
                   {"description", Kind::kString, "TEXT", "Description of the segment."}},
                  {"CIDRs",
                   {"cidr", Kind::kList, "CIDR",
                    "Network whose clients and nodes it has. May be repeated."}},
                  {"Discover",
                   {"discover", Kind::kList, "NAME",
                    "Segment that it may discover, or *. May be repeated."}}},
      .prepare = SplitLists};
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
  std::vector<Command> all;
  AddObjectCommands<Segments>(all);
  all.insert(
      all.end(),
      {{"segment check", "FROM TO",
        "Test whether one segment may discover another.\n\nExits with 1 if it may not.",
        WithReadFlags({}), 2, 2, Check},
       {"segment nftables", "",
        "Print nftables rules that enforce the segments on service ports.\n\n"
        "Load them with `nft -f`. They replace the table inet konsul_segments, and no other.",
        WithReadFlags(
            {{"node", Kind::kString, "NAME", "Protect the services of this node."},
             {"segment", Kind::kString, "NAME", "Protect the services of this segment."}}),
        0, 0, Nftables}});
  return all;
}

}  // namespace konsul::ctl
