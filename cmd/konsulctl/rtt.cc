#include <boost/json.hpp>
#include <chrono>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "core/base/status.h"
#include "core/gossip/coordinate.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

// The entries for `node`, each with a "Coord". WAN members are named NODE.DATACENTER.
absl::StatusOr<std::vector<boost::json::object>> EntriesOf(Api& api, const std::string& node,
                                                           bool wan) {
  if (wan && !absl::StrContains(node, '.')) {
    return absl::InvalidArgumentError(absl::StrCat(
        "with -wan, nodes are named NODE.DC, as `members -wan` prints them; not \"", node, "\""));
  }
  KONSUL_ASSIGN_OR_RETURN(
      const http::Response reply,
      api.Call("GET", wan ? "/v1/coordinate/datacenters" : "/v1/coordinate/node/" + node));
  std::vector<boost::json::object> entries;
  if (reply.status == 404) return entries;
  KONSUL_ASSIGN_OR_RETURN(boost::json::array list, ParseArray(reply.body));
  const std::vector<boost::json::object> all = Objects({{"", std::move(list)}}, "");
  if (!wan) return all;
  for (const boost::json::object& datacenter : all) {
    for (boost::json::object& entry : Objects(datacenter, "Coordinates")) {
      // Some versions append the datacenter themselves.
      const std::string name = Text(entry, "Node");
      if (absl::EqualsIgnoreCase(name, node) ||
          absl::EqualsIgnoreCase(absl::StrCat(name, ".", Text(datacenter, "Datacenter")), node))
        entries.push_back(std::move(entry));
    }
  }
  return entries;
}

absl::StatusOr<gossip::Coordinate> CoordinateOf(Api& api, const std::string& node, bool wan) {
  KONSUL_ASSIGN_OR_RETURN(const std::vector<boost::json::object> entries,
                          EntriesOf(api, node, wan));
  if (entries.empty()) {
    return absl::NotFoundError(absl::StrCat("could not find a coordinate for node \"", node, "\""));
  }
  boost::system::error_code error;
  const boost::json::value entry = entries.front();
  const auto* vec = entry.find_pointer("/Coord/Vec", error);
  gossip::Coordinate coordinate;
  if (vec == nullptr || !vec->is_array() || vec->get_array().size() != coordinate.vec.size()) {
    return NotUnderstood();
  }
  const auto number = [&](const boost::json::value* value) {
    return value != nullptr && value->is_number() ? value->to_number<double>() : 0.0;
  };
  for (size_t i = 0; i < coordinate.vec.size(); ++i) {
    coordinate.vec[i] = number(&vec->get_array()[i]);
  }
  coordinate.height = number(entry.find_pointer("/Coord/Height", error));
  coordinate.adjustment = number(entry.find_pointer("/Coord/Adjustment", error));
  return coordinate;
}

absl::StatusOr<Outcome> RunRtt(Api& api, const flags::Parsed& parsed) {
  std::vector<std::string> names = parsed.positional;
  const bool wan = parsed.GetBool("wan");
  if (names.size() == 1) {
    KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api.Call("GET", "/v1/agent/self"));
    KONSUL_ASSIGN_OR_RETURN(const boost::json::object self, ParseObject(reply.body));
    const auto* config = self.if_contains("Config");
    if (config == nullptr || !config->is_object()) return NotUnderstood();
    names.push_back(Text(config->get_object(), "NodeName"));
    if (wan) absl::StrAppend(&names.back(), ".", Text(config->get_object(), "Datacenter"));
  }
  KONSUL_ASSIGN_OR_RETURN(const gossip::Coordinate from, CoordinateOf(api, names[0], wan));
  KONSUL_ASSIGN_OR_RETURN(const gossip::Coordinate to, CoordinateOf(api, names[1], wan));
  const double ms = std::chrono::duration<double, std::milli>(gossip::RoundTrip(from, to)).count();
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat("{\"Milliseconds\":", ms, "}\n"));
  return Outcome::Ok(absl::StrFormat("Estimated %s <-> %s rtt: %.3f ms (using %s coordinates)\n",
                                     names[0], names[1], ms, wan ? "WAN" : "LAN"));
}

}  // namespace

Command RttCommand() {
  return {
      "rtt",
      "NODE [NODE]",
      "Estimate the round-trip time between two nodes.\n\n"
      "Uses network coordinates derived from gossip probes, not a new measurement. The second\n"
      "NODE defaults to the queried agent.",
      {{"wan", Kind::kBool, "", "Use the WAN coordinates of servers, which are named NODE.DC."}},
      1,
      2,
      RunRtt};
}

}  // namespace konsul::ctl
