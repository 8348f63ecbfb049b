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

absl::StatusOr<gossip::Coordinate> CoordinateOf(Api& api, const std::string& node) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("GET", absl::StrCat("/v1/coordinate/node/", node)));
  if (reply.status == 404) {
    return absl::NotFoundError(absl::StrCat("could not find a coordinate for node \"", node, "\""));
  }
  KONSUL_ASSIGN_OR_RETURN(const boost::json::array found, ParseArray(reply.body));
  boost::system::error_code error;
  const boost::json::value all = found;
  const auto* there = all.find_pointer("/0/Coord", error);
  const auto* vec = all.find_pointer("/0/Coord/Vec", error);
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
  coordinate.height = number(there->get_object().if_contains("Height"));
  coordinate.adjustment = number(there->get_object().if_contains("Adjustment"));
  return coordinate;
}

// The member that is called NODE.DATACENTER in the pool of all datacenters.
absl::StatusOr<std::string> WithoutDatacenter(const std::string& name, const std::string& own) {
  const size_t dot = name.rfind('.');
  if (dot == 0 || dot == std::string::npos) {
    return absl::InvalidArgumentError(absl::StrCat("with -wan, nodes are named as n1.", own,
                                                   ", as `members -wan` prints them; not \"", name,
                                                   "\""));
  }
  if (absl::EqualsIgnoreCase(name.substr(dot + 1), own)) return name.substr(0, dot);
  return absl::FailedPreconditionError(absl::StrCat(
      "there are coordinates of one datacenter only, ", own, ": not of \"", name, "\""));
}

absl::StatusOr<Outcome> RunRtt(Api& api, const flags::Parsed& parsed) {
  std::vector<std::string> names = parsed.positional, nodes = names;
  const bool wan = parsed.GetBool("wan");
  if (names.size() == 1 || wan) {
    KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api.Call("GET", "/v1/agent/self"));
    KONSUL_ASSIGN_OR_RETURN(const boost::json::object self, ParseObject(reply.body));
    const auto* config = self.if_contains("Config");
    if (config == nullptr || !config->is_object()) return NotUnderstood();
    const std::string own = Text(config->get_object(), "NodeName");
    const std::string datacenter = Text(config->get_object(), "Datacenter");
    if (names.size() == 1) names.push_back(wan ? absl::StrCat(own, ".", datacenter) : own);
    nodes = names;
    for (size_t i = 0; wan && i < nodes.size(); ++i) {
      KONSUL_ASSIGN_OR_RETURN(nodes[i], WithoutDatacenter(names[i], datacenter));
    }
  }
  KONSUL_ASSIGN_OR_RETURN(const gossip::Coordinate from, CoordinateOf(api, nodes[0]));
  KONSUL_ASSIGN_OR_RETURN(const gossip::Coordinate to, CoordinateOf(api, nodes[1]));
  const double ms = std::chrono::duration<double, std::milli>(gossip::RoundTrip(from, to)).count();
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat("{\"Milliseconds\":", ms, "}\n"));
  return Outcome::Ok(absl::StrFormat("Estimated %s <-> %s rtt: %.3f ms (using LAN coordinates)\n",
                                     names[0], names[1], ms));
}

}  // namespace

Command RttCommand() {
  return {"rtt",
          "NODE [NODE]",
          "Estimate the round-trip time between two nodes.\n\n"
          "Uses network coordinates derived from gossip probes, not a new measurement. The second\n"
          "NODE defaults to the queried agent.",
          {{"wan", Kind::kBool, "",
            "Use node names with the datacenter (n1.dc1). Only one datacenter is supported."}},
          1,
          2,
          RunRtt};
}

}  // namespace konsul::ctl
