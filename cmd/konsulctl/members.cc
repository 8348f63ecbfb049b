// Who gossips with whom, and the keys for that.
#include <unistd.h>

#include <algorithm>
#include <boost/json.hpp>
#include <cerrno>
#include <cstdint>
#include <cstring>
#include <iterator>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/table.h"
#include "core/base/status.h"
#include "re2/re2.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

constexpr size_t kKeyBytes = 32;
constexpr int kExitNoMembers = 2;  // Consul's

constexpr absl::string_view kStatusNames[] = {"none", "alive", "leaving", "left", "failed"};

std::string StatusName(uint64_t status) {
  return std::string(status < std::size(kStatusNames) ? kStatusNames[status] : "unknown");
}

// The API's filter for "alive|left".
absl::StatusOr<std::string> StatusFilter(const std::string& wanted) {
  std::vector<std::string> any;
  const RE2 pattern(wanted, RE2::Quiet);
  for (size_t status = 0; status < std::size(kStatusNames); ++status) {
    if (RE2::PartialMatch(StatusName(status), pattern))
      any.push_back(absl::StrCat("Status == ", status));
  }
  if (any.empty()) {
    return absl::InvalidArgumentError(
        absl::StrCat("-status is alive, leaving, left or failed, or a regular expression; not \"",
                     wanted, "\""));
  }
  return absl::StrJoin(any, " or ");
}

std::string TagsOf(const boost::json::object& tags) {
  std::vector<std::string> pairs;
  for (const auto& [name, value] : tags) {
    pairs.push_back(absl::StrCat(std::string(name), "=", Text(tags, std::string(name))));
  }
  return absl::StrJoin(pairs, ",");
}

// host:port, with brackets around an IPv6 address.
std::string AddressOf(const boost::json::object& member) {
  const std::string host = Text(member, "Addr");
  const std::string port = absl::StrCat(Number(member, "Port"));
  return host.find(':') == host.npos ? absl::StrCat(host, ":", port)
                                     : absl::StrCat("[", host, "]:", port);
}

absl::StatusOr<Outcome> RunMembers(Api& api, const flags::Parsed& parsed) {
  std::vector<http::QueryParameter> query;
  if (parsed.GetBool("wan")) query.push_back({"wan", "1"});
  std::vector<std::string> filters;
  if (parsed.Has("filter")) filters.push_back(parsed.Get("filter"));
  if (const std::string segment = parsed.Get("segment", "_all"); segment != "_all") {
    filters.push_back(segment.empty() ? "segment not in Tags or Tags.segment == \"\""
                                      : absl::StrCat("Tags.segment == ", JsonString(segment)));
  }
  if (parsed.Has("status")) {
    KONSUL_ASSIGN_OR_RETURN(filters.emplace_back(), StatusFilter(parsed.Get("status")));
  }
  if (!filters.empty()) {
    query.push_back({"filter", absl::StrCat("(", absl::StrJoin(filters, ") and ("), ")")});
  }
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("GET", "/v1/agent/members", std::move(query)));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::array members, ParseArray(reply.body));
  const bool detailed = parsed.GetBool("detailed");
  std::vector<std::vector<std::string>> rows = {
      {"Node", "Address", "Status", "Type", "Build", "Protocol", "DC"}};
  if (detailed) rows = {{"Node", "Address", "Status", "Tags"}};
  for (const boost::json::value& each : members) {
    const auto* member = each.if_object();
    const auto* tags = member == nullptr ? nullptr : member->if_contains("Tags");
    if (tags == nullptr || !tags->is_object()) return NotUnderstood();
    const boost::json::object& tag = tags->get_object();
    std::vector<std::string> row = {Text(tag, "role") == "consul" ? "server" : "client",
                                    Text(tag, "build"), Text(tag, "vsn"), Text(tag, "dc")};
    if (detailed) row = {TagsOf(tag)};
    row.insert(row.begin(),
               {Text(*member, "Name"), AddressOf(*member), StatusName(Number(*member, "Status"))});
    rows.push_back(std::move(row));
  }
  // `if consul members -status=failed; then` is how scripts ask.
  if (rows.size() == 1 && filters.empty()) {
    return Outcome{.error =
                       "No member is visible. With ACLs, this needs a token with node:read; set "
                       "-token-file or KONSUL_HTTP_TOKEN_FILE.",
                   .code = kExitNoMembers,
                   .explained = true};
  }
  if (rows.size() == 1) return Outcome{.code = kExitNoMembers};
  return Outcome::Ok(Table(rows));
}

absl::StatusOr<Outcome> RunJoin(Api& api, const flags::Parsed& parsed) {
  std::vector<http::QueryParameter> query;
  if (parsed.GetBool("wan")) query.push_back({"wan", "1"});
  Outcome outcome;
  size_t joined = 0;
  for (const std::string& address : parsed.positional) {
    const auto reply = api.Call("PUT", absl::StrCat("/v1/agent/join/", address), query);
    if (reply.ok()) {
      ++joined;
    } else {
      absl::StrAppend(&outcome.error, outcome.error.empty() ? "" : "\n", "Error joining address '",
                      address, "': ", reply.status().message());
    }
  }
  if (joined > 0) {
    outcome.out = absl::StrCat("Successfully joined cluster by contacting ", joined, " nodes.\n");
  }
  return outcome;
}

absl::StatusOr<Outcome> RunLeave(Api& api, const flags::Parsed&) {
  KONSUL_RETURN_IF_ERROR(api.Call("PUT", "/v1/agent/leave").status());
  return Outcome::Ok("Graceful leave complete\n");
}

absl::StatusOr<Outcome> RunReload(Api& api, const flags::Parsed&) {
  KONSUL_RETURN_IF_ERROR(api.Call("PUT", "/v1/agent/reload").status());
  return Outcome::Ok("Configuration reload triggered\n");
}

absl::StatusOr<Outcome> RunForceLeave(Api& api, const flags::Parsed& parsed) {
  std::vector<http::QueryParameter> query;
  if (parsed.GetBool("prune")) query.push_back({"prune", ""});
  if (parsed.GetBool("wan")) query.push_back({"wan", "1"});
  KONSUL_RETURN_IF_ERROR(
      api.Call("PUT", absl::StrCat("/v1/agent/force-leave/", parsed.positional[0]), query)
          .status());
  return Outcome::Ok("");
}

void AddKeys(const boost::json::object& pool, const char* which, std::string& out) {
  const auto* keys = pool.if_contains(which);
  if (keys == nullptr || !keys->is_object()) return;
  for (const auto& [key, count] : keys->get_object()) {
    absl::StrAppend(&out, "  ", std::string(key), " [", boost::json::serialize(count), "/",
                    Number(pool, "NumNodes"), "]\n");
  }
}

std::vector<http::QueryParameter> KeyringQuery(const flags::Parsed& parsed) {
  if (parsed.GetBool("local-only")) return {{"local-only", "true"}};
  return {};
}

absl::StatusOr<Outcome> ListKeys(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply,
                          api.Call("GET", "/v1/operator/keyring", KeyringQuery(parsed)));
  if (WantsJson(parsed)) return Outcome::Ok(absl::StrCat(reply.body, "\n"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::array pools, ParseArray(reply.body));
  std::string out;
  for (const boost::json::value& each : pools) {
    if (!each.is_object()) return NotUnderstood();
    const boost::json::object& pool = each.get_object();
    absl::StrAppend(&out, Text(pool, "Datacenter"), Bool(pool, "WAN") ? " (WAN):\n" : " (LAN):\n");
    if (parsed.GetBool("list")) {
      AddKeys(pool, "Keys", out);
      absl::StrAppend(&out, "In use:\n");
    }
    AddKeys(pool, "PrimaryKeys", out);
  }
  return Outcome::Ok(std::move(out));
}

absl::StatusOr<Outcome> RunKeyring(Api& api, const flags::Parsed& parsed) {
  constexpr std::pair<const char*, const char*> kChanges[] = {
      {"install", "POST"}, {"use", "PUT"}, {"remove", "DELETE"}};
  const bool lists = parsed.GetBool("list") || parsed.GetBool("list-primary");
  int asked = lists ? 1 : 0;
  for (const auto& [flag, method] : kChanges) asked += parsed.Has(flag) ? 1 : 0;
  if (asked != 1) {
    return absl::InvalidArgumentError(
        "specify one of -list, -list-primary, -install, -use and -remove");
  }
  if (lists) return ListKeys(api, parsed);
  for (const auto& [flag, method] : kChanges) {
    if (!parsed.Has(flag)) continue;
    const std::string body = absl::StrCat("{\"Key\":", JsonString(parsed.Get(flag)), "}");
    KONSUL_RETURN_IF_ERROR(
        api.Call(method, "/v1/operator/keyring", KeyringQuery(parsed), body).status());
  }
  return Outcome::Ok("");
}

absl::StatusOr<Outcome> RunKeygen(const flags::Parsed&) {
  std::string key(kKeyBytes, '\0');
  if (getentropy(key.data(), key.size()) != 0) {
    return absl::InternalError(absl::StrCat("no random bytes: ", std::strerror(errno)));
  }
  return Outcome::Ok(absl::StrCat(absl::Base64Escape(key), "\n"));
}

}  // namespace

Command MembersCommand() {
  return {
      "members",
      "",
      "List the gossip members known to the agent.\n\n"
      "Includes failed and left members until they are reaped. Exits with 2 if no member matches.",
      {{"detailed", Kind::kBool, "", "Show all member tags."},
       {"status", Kind::kString, "STATUS",
        "Filter by status: alive, leaving, left or failed; separate several with |."},
       {"filter", Kind::kString, "EXPRESSION", "Filter expression, such as 'Tags.role == consul'."},
       {"segment", Kind::kString, "NAME", "List only the members of this network segment."},
       {"wan", Kind::kBool, "", "List the servers of all datacenters, named NODE.DC."}},
      0,
      0,
      RunMembers};
}

Command JoinCommand() {
  return {"join",
          "ADDRESS ...",
          "Join the agent to a gossip pool.\n\n"
          "ADDRESS is a member's gossip address (default port: 8301). Servers of one cluster\n"
          "discover each other automatically. A server without a cluster joins the pool's cluster.",
          {{"wan", Kind::kBool, "",
            "Join this server to another datacenter through its WAN gossip address (default port: "
            "8302)."}},
          1,
          kAnyNumber,
          RunJoin};
}

Command LeaveCommand() {
  return {
      "leave",
      "",
      "Gracefully leave the cluster and shut down the agent.\n\n"
      "The node is deregistered immediately. A server first gives up its vote and can return\n"
      "only as a new server with a full resync; for temporary downtime, just stop the process.\n"
      "The last server remains a member.",
      {},
      0,
      0,
      RunLeave};
}

Command ReloadCommand() {
  return {"reload",
          "",
          "Reload the agent's configuration files.\n\n"
          "Services, checks and the settings named in `konsul agent -h` apply immediately. An\n"
          "invalid file changes nothing.",
          {},
          0,
          0,
          RunReload};
}

Command ForceLeaveCommand() {
  return {"force-leave",
          "NODE",
          "Mark a failed member as left.\n\n"
          "Removes the member from the catalog immediately, and a server also from the cluster.\n"
          "Live members are unaffected.",
          {{"prune", Kind::kBool, "", "Also remove the member from the member list."},
           {"wan", Kind::kBool, "", "Act on the WAN pool, whose members are named NODE.DC."}},
          1,
          1,
          RunForceLeave};
}

Command KeyringCommand() {
  return {"keyring",
          "",
          "Manage gossip encryption keys.\n\n"
          "To rotate a key: -install the new key, -use it, then -remove the old one. Each step\n"
          "applies to all members and is rejected if any member cannot apply it.",
          {{"list", Kind::kBool, "", "List keys and how many members have each."},
           {"list-primary", Kind::kBool, "", "List only the primary keys."},
           {"install", Kind::kString, "KEY", "Install a key on all members."},
           {"use", Kind::kString, "KEY", "Make an installed key the primary key."},
           {"remove", Kind::kString, "KEY", "Remove an unused key."},
           {"relay-factor", Kind::kString, "N", "Ignored: members are contacted directly."},
           {"local-only", Kind::kBool, "", "Act on this datacenter only."}},
          0,
          0,
          RunKeyring};
}

Command KeygenCommand() {
  return {"keygen", "", "Generate a gossip encryption key for -encrypt.", {}, 0, 0, RunKeygen};
}

}  // namespace konsul::ctl
