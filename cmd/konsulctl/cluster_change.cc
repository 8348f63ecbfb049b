#include <boost/json.hpp>
#include <string>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

// Writing a snapshot of a large state takes its time.
constexpr Duration kSnapshotTimeout = 15min;

absl::StatusOr<Outcome> RunJoin(Api& api, const flags::Parsed& parsed) {
  const std::string& address = parsed.positional[0];
  if (address.empty()) return absl::InvalidArgumentError("the ADDRESS is empty");
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("PUT", "/v1/cluster/join", {},
                                   absl::StrCat("{\"address\":", JsonString(address), "}")));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  return Outcome::Ok(absl::StrCat("Success! The server at ", api.server().ToString(),
                                  " joined the cluster of ", address, "\n"));
}

// The id of the server that is asked.
absl::StatusOr<std::string> OwnId(Api& api) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, api.Call("GET", "/v1/cluster/status"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object status, ParseObject(reply.body));
  return Text(status, "ID");
}

absl::StatusOr<Outcome> RunLeave(Api& api, const flags::Parsed& parsed) {
  std::string who = parsed.positional.empty() ? "" : parsed.positional[0];
  if (who.empty()) {
    KONSUL_ASSIGN_OR_RETURN(who, OwnId(api));
  }
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("PUT", absl::StrCat("/v1/cluster/leave/", who)));
  if (reply.status == 404) {
    return Outcome::Failed(absl::StrCat(
        "Error! ", reply.body.empty() ? "This server does not know /v1/cluster" : reply.body,
        "\n`konsulctl health` lists the servers."));
  }
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  return Outcome::Ok(absl::StrCat("Success! Removed server: ", who, "\n"));
}

absl::StatusOr<Outcome> RunRemove(Api& api, const flags::Parsed& parsed) {
  if (parsed.positional[0].empty()) return absl::InvalidArgumentError("SERVER is empty");
  return RunLeave(api, parsed);
}

absl::StatusOr<Outcome> RunSnapshot(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("PUT", "/v1/cluster/snapshot", {}, "", kSnapshotTimeout));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object snapshot, ParseObject(reply.body));
  return Outcome::Ok(
      absl::StrCat("Success! Snapshot of index ", Number(snapshot, "Index"), " written\n"));
}

}  // namespace

Command ClusterJoin() {
  return {
      "cluster join",
      "ADDRESS",
      "Join a server to an existing cluster.\n\n"
      "The server at -http-addr joins through ADDRESS, the RPC address of any member (default\n"
      "port: 8300). It becomes a voter once it has caught up with the log. Servers started with\n"
      "-retry-join do this automatically.",
      {},
      1,
      1,
      RunJoin};
}

Command ClusterRemove() {
  return {"cluster remove",
          "SERVER",
          "Remove a server from the cluster.\n\n"
          "SERVER is a member's ID, name or RPC address. Returns once the change is committed.\n\n"
          "The removed server keeps running and does not rejoin after a restart. Use `konsulctl\n"
          "leave` if it should return as a new server. For temporary downtime, just stop the\n"
          "process.",
          {},
          1,
          1,
          RunRemove};
}

Command ClusterLeave() {
  return {
      "cluster leave",
      "[SERVER]",
      "An earlier name of `cluster remove`.\n\nWithout SERVER, removes the server at -http-addr.",
      {},
      0,
      1,
      RunLeave};
}

Command ClusterSnapshot() {
  return {"cluster compact",
          "",
          "Compact a server's Raft log. For a backup, use `snapshot save`.\n\n"
          "Servers do this automatically as the log grows. Running it first speeds up a restart.",
          {},
          0,
          0,
          RunSnapshot};
}

}  // namespace konsul::ctl
