#include "cmd/konsulctl/connect/ca.h"

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "cmd/flags/flags.h"
#include "cmd/konsulctl/api.h"
#include "cmd/konsulctl/command.h"
#include "cmd/konsulctl/input.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/pretty_json.h"
#include "core/base/status.h"
#include "core/http/message.h"

namespace konsul::ctl {
namespace {

constexpr char kPath[] = "/v1/connect/ca/configuration";

absl::StatusOr<Outcome> GetConfig(Api& api, const flags::Parsed&) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api.Call("GET", kPath));
  if (reply.status != 200) return UnexpectedReply(reply);
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object config, ParseObject(reply.body));
  return Outcome::Ok(PrettyJson(config));
}

absl::StatusOr<Outcome> SetConfig(Api& api, const flags::Parsed& parsed) {
  const std::string path = parsed.Get("config-file");
  if (path.empty()) return absl::InvalidArgumentError("The -config-file flag is required");
  KONSUL_ASSIGN_OR_RETURN(const std::string text, ReadFile(path));
  absl::StatusOr<boost::json::object> config = ParseObject(text);
  if (!config.ok()) {
    return Outcome::Failed(absl::StrCat("Error! ", path, " does not contain a JSON object"));
  }
  if (parsed.GetBool("force-without-cross-signing")) (*config)["ForceWithoutCrossSigning"] = true;
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("PUT", kPath, {}, boost::json::serialize(*config)));
  if (reply.status != 200) return UnexpectedReply(reply);
  return Outcome::Ok("Configuration updated!\n");
}

}  // namespace

std::vector<Command> ConnectCaCommands() {
  return {{"connect ca get-config", "", "Show the mesh CA configuration.", {}, 0, 0, &GetConfig},
          {"connect ca set-config",
           "",
           "Replace the mesh CA configuration.\n\n"
           "A new provider, key or root certificate rotates the root.",
           {{"config-file", flags::Kind::kString, "FILE", "JSON configuration; - for stdin.", {}},
            {"force-without-cross-signing",
             flags::Kind::kBool,
             "",
             "Rotate without cross-signing. Connections fail until all proxies have the new root.",
             {}}},
           0,
           0,
           &SetConfig}};
}

}  // namespace konsul::ctl
