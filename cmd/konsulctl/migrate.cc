// Copies what can be copied from another cluster that speaks the same API.
#include "cmd/konsulctl/migrate.h"

#include <algorithm>
#include <boost/json.hpp>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cmd/konsulctl/bridge/side.h"
#include "cmd/konsulctl/commands.h"
#include "cmd/konsulctl/common_flags.h"
#include "cmd/konsulctl/json.h"
#include "cmd/konsulctl/migrate_acl.h"
#include "cmd/konsulctl/migrate_keys.h"
#include "core/base/status.h"
#include "core/record/json_view.h"

namespace konsul::ctl {
namespace {

using flags::Kind;

// Whether it was taken.
absl::StatusOr<bool> Put(Api& api, Api::Question question, const std::string& what,
                         Refused& refused) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, SendCopy(api, std::move(question)));
  if (reply.status != 200) refused[what] = std::string(absl::StripAsciiWhitespace(reply.body));
  return reply.status == 200;
}

boost::json::value ValueOf(const boost::json::object& object, const char* key) {
  return record::JsonView(object, key).Value();
}

// One registration for each service, together with its checks, after that of the node.
std::vector<boost::json::object> RegistrationsOf(const bridge::NodeState& state) {
  const boost::json::object& node = state.node.get_object();
  const auto with_checks = [&](const std::string& service) {
    boost::json::array checks;
    for (const auto& [id, check] : state.checks) {
      const record::JsonView view(check);
      if (view["ServiceID"].Text() == service && !bridge::IsMirrored(view)) checks.push_back(check);
    }
    return boost::json::object{{"Node", state.name()},
                               {"Address", Text(node, "Address")},
                               {"TaggedAddresses", ValueOf(node, "TaggedAddresses")},
                               {"NodeMeta", ValueOf(node, "Meta")},
                               {"Checks", std::move(checks)}};
  };
  std::vector<boost::json::object> registrations = {with_checks("")};
  for (const auto& [id, service] : state.services) {
    if (bridge::IsMirrored(record::JsonView(service))) continue;
    registrations.push_back(with_checks(id));
    registrations.back()["Service"] = service;
  }
  return registrations;
}

// By what a cluster tells prepared queries apart, whatever their IDs: names in either case, of
// which a template may have an empty one. Nothing for those that only a session holds.
std::optional<std::string> NameOf(const boost::json::object& query) {
  const boost::json::value options = ValueOf(query, "Template");
  const bool is_template = options.is_object() && !Text(options.get_object(), "Type").empty();
  std::string name = absl::AsciiStrToLower(Text(query, "Name"));
  return name.empty() && !is_template ? std::nullopt : std::optional(std::move(name));
}

// Prepared queries that no session holds, each by its name, since IDs are made by the cluster.
// Their number; 0 where the other cluster does not have any or does not tell.
absl::StatusOr<size_t> CopyQueries(Api& other, Api& api, Refused& refused) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response reply, other.Send({.path = "/v1/query"}));
  if (reply.status != 200) return 0;
  KONSUL_ASSIGN_OR_RETURN(boost::json::array there, ParseArray(reply.body));
  KONSUL_ASSIGN_OR_RETURN(const http::Response own, api.Call("GET", "/v1/query"));
  KONSUL_ASSIGN_OR_RETURN(const boost::json::array here, ParseArray(own.body));
  std::map<std::string, std::string> ids;
  for (const boost::json::value& each : here) {
    if (!each.is_object()) return NotUnderstood();
    const auto name = NameOf(each.get_object());
    if (name) ids[*name] = Text(each.get_object(), "ID");
  }
  size_t copied = 0;
  for (boost::json::value& each : there) {
    if (!each.is_object()) return NotUnderstood();
    boost::json::object& query = each.get_object();
    if (!Text(query, "Session").empty()) continue;
    if (Text(query, "Token") == kHiddenSecret) {
      refused[absl::StrCat("prepared query ", Text(query, "Name"))] =
          "its token is hidden; -from-token needs acl:write";
      continue;
    }
    for (const char* key : {"ID", "CreateIndex", "ModifyIndex"}) query.erase(key);
    const auto known = ids.find(NameOf(query).value_or(""));
    const bool is_new = known == ids.end();
    KONSUL_ASSIGN_OR_RETURN(
        const bool taken,
        Put(api,
            {.method = is_new ? "POST" : "PUT",
             .path = is_new ? "/v1/query" : absl::StrCat("/v1/query/", known->second),
             .body = boost::json::serialize(each)},
            absl::StrCat("prepared query ", Text(query, "Name")), refused));
    if (taken) ++copied;
  }
  return copied;
}

absl::StatusOr<Outcome> RunCopy(Api& api, const flags::Parsed& parsed) {
  KONSUL_ASSIGN_OR_RETURN(const std::unique_ptr<Api> other, OtherCluster(api, parsed));
  const std::string prefix = parsed.Get("prefix");
  const bool remove = parsed.GetBool("delete");
  if (parsed.GetBool("follow")) return FollowKeys(*other, api, prefix, remove);
  KONSUL_ASSIGN_OR_RETURN(const KeyTree there, ReadKeyTree(*other, prefix));
  KONSUL_ASSIGN_OR_RETURN(CopiedKeys copied, CopyKeys(there, api, prefix, remove));
  std::string out = copied.Summary(there.size());
  KONSUL_ASSIGN_OR_RETURN(const size_t nodes,
                          CopyNodes(*other, api, Mirrors::kKeep, copied.refused));
  absl::StrAppend(&out, "Nodes without an agent: ", nodes, " registered\n");
  KONSUL_ASSIGN_OR_RETURN(const std::string acls, CopyAcls(*other, api, copied.refused));
  out += acls;
  KONSUL_ASSIGN_OR_RETURN(const http::Response leader, api.Call("GET", "/v1/status/leader"));
  const bool is_way_back = remove && !leader.headers.Has("Konsul-Version");
  if (is_way_back) KONSUL_RETURN_IF_ERROR(FindRevokedAcls(*other, api, copied.refused));
  KONSUL_ASSIGN_OR_RETURN(const size_t queries, CopyQueries(*other, api, copied.refused));
  if (queries > 0) absl::StrAppend(&out, "Prepared queries: ", queries, " written\n");
  KONSUL_ASSIGN_OR_RETURN(const std::string entries,
                          CopyConfigEntries(*other, api, remove, copied.refused));
  out += entries;
  const auto locked =
      std::ranges::count_if(there, [](const auto& each) { return !each.second.session.empty(); });
  if (locked > 0) absl::StrAppend(&out, "Locks: ", locked, " were not copied\n");
  return Outcome{std::move(out), DescribeRefused(copied.refused)};
}

}  // namespace

// Where the names are the user's, or zero is not the default, an empty member has a meaning.
void DropEmptyMembers(boost::json::value& value) {
  constexpr absl::string_view kKeptWhole[] = {"Meta",    "NodeMeta", "ServiceMeta", "Config",
                                              "Weights", "Header",   "Subsets",     "Splits"};
  if (boost::json::array* list = value.if_array()) std::ranges::for_each(*list, DropEmptyMembers);
  if (!value.is_object()) return;
  boost::json::object kept;
  for (auto& member : value.get_object()) {
    const absl::string_view key(member.key().data(), member.key().size());
    if (!absl::c_linear_search(kKeptWhole, key)) DropEmptyMembers(member.value());
    const record::JsonView view(member.value());
    if (!view.IsEmpty()) kept[member.key()] = std::move(member.value());
  }
  value = std::move(kept);
}

absl::StatusOr<http::Response> SendCopy(Api& destination, Api::Question request) {
  KONSUL_ASSIGN_OR_RETURN(http::Response response, destination.Send(request));
  if (response.status != 400 || response.headers.Has("Konsul-Version")) return response;
  boost::json::value body = boost::json::parse(request.body);
  DropEmptyMembers(body);
  request.body = serialize(body);
  return destination.Send(std::move(request));
}

absl::StatusOr<size_t> CopyNodes(Api& source, Api& destination, Mirrors mirrors, Refused& refused) {
  bridge::Side there(bridge::Origin::kConsul, source), here(bridge::Origin::kKonsul, destination);
  KONSUL_ASSIGN_OR_RETURN(const boost::json::value nodes, there.Get("/v1/catalog/nodes"));
  if (!nodes.is_array()) return NotUnderstood();
  size_t copied = 0;
  for (const record::JsonView node : record::JsonView(nodes).List()) {
    const std::string name = node["Node"].Text();
    KONSUL_ASSIGN_OR_RETURN(const bridge::NodeState original, there.ReadNode(name));
    if (!original.exists() || original.HasAgent()) continue;
    // An application may have registered a service on the mirror of a node.
    const bool is_mirror = bridge::IsMirrored(node);
    if (is_mirror && !original.HasOwnServices()) continue;
    KONSUL_ASSIGN_OR_RETURN(const bridge::NodeState copy, here.ReadNode(name));
    const bool replaces_mirror = bridge::IsMirrored(record::JsonView(copy.node));
    if (mirrors == Mirrors::kKeep && (is_mirror || replaces_mirror)) continue;
    bool all_taken = true;
    for (boost::json::object& registration : RegistrationsOf(original)) {
      if (is_mirror) registration.erase("NodeMeta");
      if (is_mirror && !replaces_mirror) registration["SkipNodeUpdate"] = true;
      Api::Question question = {"PUT", "/v1/catalog/register", {}, serialize(registration)};
      KONSUL_ASSIGN_OR_RETURN(const bool taken,
                              Put(destination, std::move(question), "node " + name, refused));
      all_taken = all_taken && taken;
    }
    if (all_taken) ++copied;
  }
  return copied;
}

std::string DescribeRefused(const Refused& refused) {
  const auto line = [](std::string* out, const auto& each) {
    absl::StrAppend(out, "Error! not copied: ", each.first, ": ", each.second);
  };
  return absl::StrJoin(refused, "\n", line);
}

Command MigrateCopy() {
  return {
      "migrate copy",
      "",
      "Copy keys, nodes, ACLs, queries and config entries from another cluster.\n\n"
      "Writes only differences, then verifies the copy; rerunning is safe. Copies only nodes\n"
      "without an agent, since agents register themselves. Clients must recreate their sessions\n"
      "and locks. Tokens keep their IDs and secrets; both -token and -from-token need acl:write.\n"
      "A single copy overwrites keys here. -follow never does: it lists the keys that were "
      "written,\n"
      "deleted or locked here, and leaves them alone.",
      WithFromFlags({{"prefix", Kind::kString, "PREFIX", "Copy only keys with this prefix."},
                     {"delete", Kind::kBool, "", "Delete keys that are absent from the source."},
                     {"follow", Kind::kBool, "", "Keep replicating key changes until Ctrl-C."}}),
      0,
      0,
      RunCopy};
}

}  // namespace konsul::ctl
