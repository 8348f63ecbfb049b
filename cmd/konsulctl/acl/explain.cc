// `acl explain`.
#include <boost/json.hpp>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/acl/api.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/pretty_json.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

namespace json = boost::json;
using flags::Kind;

absl::StatusOr<json::object> Decide(Api& api, const flags::Parsed& parsed) {
  const std::vector<std::string>& arguments = parsed.positional;
  json::object request = {{"Resource", arguments[0]},
                          {"Access", arguments[1]},
                          {"Segment", arguments.size() > 2 ? arguments[2] : ""}};
  if (parsed.Has("accessor-id")) {
    KONSUL_ASSIGN_OR_RETURN(const std::string id,
                            ResolveAclId(api, kToken, parsed.Get("accessor-id")));
    request["AccessorID"] = id;
  }
  if (parsed.Has("rules")) {
    KONSUL_ASSIGN_OR_RETURN(const std::string rules, ReadValue(parsed.Get("rules")));
    // The server could take empty rules for absent ones, and explain the caller's token.
    if (rules.empty()) return absl::InvalidArgumentError("Error! -rules is empty");
    request["Rules"] = rules;
  }
  return CallAclObject(
      api, {.method = "POST", .path = "/v1/acl/explain", .body = json::serialize(request)});
}

absl::StatusOr<Outcome> RunExplain(Api& api, const flags::Parsed& parsed) {
  if (parsed.Has("accessor-id") && parsed.Has("rules")) {
    return absl::InvalidArgumentError("-accessor-id and -rules exclude each other");
  }
  const absl::StatusOr<json::object> decision = Decide(api, parsed);
  // Exit code 1 means "denied", so failures need another.
  if (!decision.ok()) return Outcome{"", std::string(decision.status().message()), kExitUsage};
  const bool allowed = Bool(*decision, "Allow");
  std::string out = absl::StrCat("Decision:    ", allowed ? "allowed" : "denied", "\n");
  for (const std::string key : {"AccessorID", "Source", "Rule", "Reason"}) {
    const std::string value = Text(*decision, key);
    if (!value.empty())
      absl::StrAppend(&out, key, ":", std::string(12 - key.size(), ' '), value, "\n");
  }
  return Outcome{WantsJson(parsed) ? PrettyJson(*decision) : out, "",
                 allowed ? kExitOk : kExitFailure};
}

}  // namespace

Command AclExplain() {
  return {"acl explain",
          "RESOURCE ACCESS [NAME]",
          "Show the rule that allows or denies an access.\n\n"
          "RESOURCE is acl, agent, event, intention, key, keyring, mesh, node, operator, peering,\n"
          "query, service or session. ACCESS is read, list, write or, for a recursive key\n"
          "deletion, write-prefix. Exits 0 if allowed, 1 if denied and 2 on error.\n\n"
          "  konsulctl acl explain key write app/config",
          {{"accessor-id", Kind::kString, "ID",
            "Token to test; requires acl:read. Default: the token that this command uses."},
           {"rules", Kind::kString, "TEXT|@FILE|-", "Policy rules to test instead of a token."}},
          2,
          3,
          RunExplain};
}

}  // namespace konsul::ctl
