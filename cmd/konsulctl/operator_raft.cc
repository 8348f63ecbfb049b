#include <boost/json.hpp>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

std::vector<http::QueryParameter> StaleIf(const flags::Parsed& parsed) {
  if (!parsed.GetBool("stale")) return {};
  return {{"stale", ""}};
}

std::string Trails(bool leader, uint64_t last, uint64_t leader_last) {
  if (leader) return "-";
  return absl::StrCat(leader_last > last ? leader_last - last : 0, " entries");
}

absl::StatusOr<Outcome> RunListPeers(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("GET", "/v1/operator/raft/configuration", StaleIf(parsed)));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::object configuration, ParseObject(reply.body));
  const std::vector<boost::json::object> servers = Objects(configuration, "Servers");
  uint64_t leader_last = 0;
  bool led = false;
  for (const boost::json::object& server : servers) {
    if (!Bool(server, "Leader")) continue;
    led = true;
    leader_last = Number(server, "LastIndex");
  }
  std::vector<std::vector<std::string>> rows = {{"Node", "ID", "Address", "State", "Voter",
                                                 "RaftProtocol", "Last Index", "Trails Leader By"}};
  for (const boost::json::object& server : servers) {
    const bool leader = Bool(server, "Leader");
    const uint64_t last = Number(server, "LastIndex");
    // Only the leader knows how far the others are.
    const bool known = leader || (led && last > 0);
    rows.push_back({Text(server, "Node"), Text(server, "ID"), Text(server, "Address"),
                    leader ? "leader" : "follower", Bool(server, "Voter") ? "true" : "false",
                    Text(server, "ProtocolVersion"), known ? absl::StrCat(last) : "?",
                    known ? Trails(leader, last, leader_last) : "?"});
  }
  return Outcome::Ok(Table(rows));
}

absl::StatusOr<Outcome> RunRemovePeer(Api& api, const flags::Parsed& parsed) {
  const std::string id = parsed.Get("id");
  const std::string address = parsed.Get("address");
  if (id.empty() == address.empty()) {
    return absl::InvalidArgumentError("name the server with either -id or -address");
  }
  const bool by_id = !id.empty();
  const char* key = by_id ? "id" : "address";
  const std::string& value = by_id ? id : address;
  KONSUL_RETURN_IF_ERROR(api.Call("DELETE", "/v1/operator/raft/peer", {{key, value}}).status());
  if (WantsJson(parsed)) return Outcome::Ok("{\"Success\":true}\n");
  return Outcome::Ok(absl::StrCat("Removed peer with ", key, " \"", value, "\"\n"));
}

absl::StatusOr<Outcome> RunTransferLeader(Api& api, const flags::Parsed& parsed) {
  std::vector<http::QueryParameter> query;
  if (parsed.Has("id")) query.push_back({"id", parsed.Get("id")});
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("POST", "/v1/operator/raft/transfer-leader", std::move(query)));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  const auto now = api.Call("GET", "/v1/operator/raft/configuration");
  for (const boost::json::object& server :
       Objects(ParseObject(now.ok() ? now->body : "").value_or(boost::json::object()), "Servers")) {
    if (Bool(server, "Leader"))
      return Outcome{"Success\n", "The leader is now " + Text(server, "Node"), kExitOk};
  }
  return Outcome::Ok("Success\n");
}

}  // namespace

Command RaftListPeers() {
  return {
      "operator raft list-peers",
      "",
      "List Raft peers and their replication progress.\n\n"
      "The request is forwarded to the leader. -stale works without a leader but omits the\n"
      "other servers' progress. See `konsulctl health` for their health.",
      {{"stale", Kind::kBool, "", "Read this server's local state; works without a leader."},
       {"detailed", Kind::kBool, "", "Accepted for Consul's scripts; progress is always shown."}},
      0,
      0,
      RunListPeers};
}

Command RaftRemovePeer() {
  return {
      "operator raft remove-peer",
      "",
      "Remove a server from the Raft configuration.\n\n"
      "Returns once the change is committed. The server need not be running; if it is, it stops\n"
      "participating. Its ID is retired: to rejoin, start it with an empty data directory.\n"
      "Removing the leader transfers leadership.",
      {{"id", Kind::kString, "ID", "Server ID, as shown by list-peers."},
       {"address", Kind::kString, "ADDR", "The server's RPC address, e.g. 127.0.0.1:8300."}},
      0,
      0,
      RunRemovePeer};
}

Command RaftTransferLeader() {
  return {"operator raft transfer-leader",
          "",
          "Transfer Raft leadership to another server.\n\n"
          "Returns once the new leader is elected. Requests pause for a few milliseconds; none is\n"
          "lost. If the transfer fails, the old leader continues and the command fails.",
          {{"id", Kind::kString, "ID",
            "ID of the new leader, as shown by list-peers. Default: the most up-to-date server."}},
          0,
          0,
          RunTransferLeader};
}

}  // namespace konsul::ctl
