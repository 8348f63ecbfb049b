#include <boost/json.hpp>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

std::string Scalar(const boost::json::value& value) {
  return value.is_string() ? std::string(value.get_string().c_str())
                           : boost::json::serialize(value);
}

// A block for what has no name of its own, then one for each object inside.
void AppendBlock(const std::string& name, const boost::json::object& object, std::string& out) {
  absl::StrAppend(&out, name, ":\n");
  for (const boost::json::key_value_pair& pair : object) {
    if (pair.value().is_object()) continue;
    absl::StrAppend(&out, "\t", std::string(pair.key()), " = ", Scalar(pair.value()), "\n");
  }
  for (const boost::json::key_value_pair& pair : object) {
    if (pair.value().is_object()) {
      AppendBlock(std::string(pair.key()), pair.value().get_object(), out);
    }
  }
}

absl::StatusOr<Outcome> RunInfo(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(http::Response reply, api.Call("GET", "/v1/agent/self"));
  KONSUL_ASSIGN_OR_RETURN(boost::json::object self, ParseObject(reply.body));
  // Consul prints these, and scripts look for "leader = true".
  boost::json::value& stats = self["Stats"];
  if (!stats.is_object()) return NotUnderstood();
  boost::json::object& blocks = stats.get_object();
  const auto* const consul = blocks.if_contains("consul");
  // An agent would pass the second question on, and the figures be those of another node.
  if (consul != nullptr && consul->is_object() && Text(consul->get_object(), "server") == "true") {
    KONSUL_ASSIGN_OR_RETURN(reply, api.Call("GET", "/v1/cluster/stats"));
    KONSUL_ASSIGN_OR_RETURN(blocks["server"], ParseObject(reply.body));
  }
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(boost::json::serialize(stats), "\n"));
  std::string out;
  for (const auto& [name, block] : blocks) {
    if (block.is_object()) AppendBlock(std::string(name), block.get_object(), out);
  }
  return Outcome::Ok(std::move(out));
}

}  // namespace

Command InfoCommand() {
  return {"info",
          "",
          "Show agent information, including a server's log position and statistics.\n\n"
          "Contacts no other server, so it works without a leader.",
          {},
          0,
          0,
          RunInfo};
}

}  // namespace konsul::ctl
