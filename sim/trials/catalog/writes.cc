// Writes to the catalog: malformed requests and commands, and the permissions that each write
// needs. A refused write must store nothing. The expectations are those of docs/reference.
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/substitute.h"
#include "core/catalog/access.h"
#include "core/catalog/tables.h"
#include "core/server/node_uuid.h"
#include "core/state/keys.h"
#include "sim/trials/catalog/server.h"

namespace konsul::sim::catalog_trials {
namespace {

using absl::StrCat;
using absl::Substitute;

// `refusal`: the start of the status and a part of the body; empty: the write succeeds.
void Put(Server& s, const std::string& path, const std::string& body, absl::string_view refusal) {
  const size_t written = s.meter.written;
  const Reply reply = s.Ask("PUT", "/v1/" + path, body);
  s.run.Expect(refusal.empty() ? reply.status == 200
                               : StrCat(reply.status) == refusal.substr(0, 3) &&
                                     absl::StrContains(reply.body, refusal.substr(4)) &&
                                     s.meter.written == written,
               "validation", "the response is ", reply.status, " ", reply.body.substr(0, 300),
               " instead of ", refusal.empty() ? "200" : refusal);
}
void PutNode(Server& s, const std::string& members, absl::string_view refusal = "") {
  Put(s, "catalog/register", StrCat(R"({"Node":"w","Address":"a",)", members, "}"), refusal);
}

// The checks of one owner arrive in two commands, of which the second repeats one.
void CheckManyChecks(Server& s, size_t over) {
  const size_t total = catalog::kChecksMax + over;
  const std::string node = StrCat("many", over);
  Register commands[2] = {{.node = {.name = node}}, {.node = {.name = node}}};
  for (size_t i = 0; i <= total; ++i) {
    commands[i < total - 3 ? 0 : 1].checks.push_back(
        {.node = node, .id = StrCat(i % total), .status = "passing"});
  }
  s.Apply(commands[0]);
  size_t scanned = 0;
  s.meter.lens = [&](Table table, absl::string_view, absl::string_view value) {
    scanned += table == Table::kServiceChecks ? 1 : 0;
    return value;
  };
  const std::string refusal = s.Apply(commands[1]);
  commands[0].checks.resize(1);
  s.Apply(commands[0]);
  s.meter.lens = nullptr;
  s.run.Expect(refusal.empty() == (total == catalog::kChecksMax) && scanned < total + 10, "limit",
               total, " checks take ", scanned, " reads and are refused with: ", refusal);
}

void CheckMalformed(Server& s, bool has_parity) {
  const std::pair<const char*, const char*> node_cases[] = {
      {R"("Checks":[{"Name":"c"},{"Name":1}])", "400 Checks[1]"},
      {R"("Check":{"Name":1})", "400 Check.Name"},
      {R"("Check":{"Status":"passing"})", "500 Missing check id"},
      {R"("Check":{"Name":"c","Status":"odd"})", "500 invalid check status"},
      {R"("Check":{"Name":"c","Status":"unknown"})", has_parity ? "" : "500 invalid check status"},
      {R"("Check":{"Name":"c","Node":"v"})", "500 doesn't match"},
      {R"("Check":{"Name":"","Node":"v"})", "500 Missing check id"},
      {R"("Check":{"Name":"c","ServiceID":"none"})", "500 Unknown service ID"},
      {R"("Service":{"ID":"x"})", "500 Must provide service name"},
      {R"("Service":{"Service":"x","Address":"0.0.0.0"})", "500 Invalid service address"},
      {R"("Service":{"Service":"x","Address":"::"})", "500 Invalid service address"},
      {R"("Service":{"Service":"x","Address":"[::]"})", "500 Invalid service address"},
      {R"("Service":{"Service":"x","Meta":{"":""}})", "500 blank"},
      {R"("Service":{"Service":"x","Meta":{"a b":""}})", "500 invalid characters"},
      {R"("Service":{"Service":"x","Meta":{"consul-a":""}})", "500 reserved"},
      {R"("Service":{"Service":"x","TaggedAddresses":{"a":{"Port":""}}})", "400 a.Port"},
      {R"("Service":{"Service":"x","Proxy":{"a":1e999}})", "400 too large"},
      {R"("Service":{"Service":"x","Proxy":{"a":[{"b":1e999}]}})", "400 too large"},
      {R"("Service":{"Service":"x","Kind":"connect-proxy","Port":1,"Proxy":)"
       R"({"DestinationServiceName":1}})",
       "500 DestinationServiceName"},
      {R"("Service":{"Service":"x","Kind":"connect-proxy","Proxy":{"DestinationServiceName":"x"}})",
       "500 Port or SocketPath"},
      {R"("Service":{"Service":"x","Kind":"connect-proxy","SocketPath":"s","Proxy":)"
       R"({"DestinationServiceName":"x"}})",
       ""},
      {R"("ID":"x")", "500 Bad node ID"},
      {R"("ID":1)", "400 ID"},
      {R"("PeerName":"x")", "400 peering"},
      {R"("Datacenter":"dc2")", "500 No path"},
      {R"("SkipNodeUpdate":1)", "400 SkipNodeUpdate"},
      {R"("Adress":"a")", "400 Adress"}};
  for (const auto& [members, refusal] : node_cases) PutNode(s, members, refusal);
  Put(s, "catalog/register", R"({"Node":"w"})", "500 Must provide address");
  Put(s, "catalog/register", R"({"Node":"w","SkipNodeUpdate":true})", "");
  Put(s, s.Any({"catalog/register", "catalog/deregister"}), "null", "500 Must provide node");
  Put(s, "catalog/deregister", R"({"Node":"w","ServiceID":1})", "400 ServiceID");
  Put(s, "catalog/deregister", R"({"Node":"w","Datacenter":"dc2"})", "500 No path");
  for (const char* target : {"catalog/service/", "catalog/node/", "health/service/",
                             "health/checks/", "health/node/", "health/state/", "health/explain/",
                             "stream/services?service=", "health/service/a?passing=no"})
    s.run.Expect(s.Ask("GET", StrCat("/v1/", target)).status == 400, "validation", target,
                 " works");
  // Servers also propose commands that no handler has checked.
  const Register foreign{.node = {.name = "w"},
                         .services = {{.node = "v", .id = "i", .name = "s"}}};
  s.run.Expect(!s.Apply(foreign).empty(), "validation", "a service of another node is stored");
  s.run.Expect(s.Apply(Register{.skip_node = true}) == "Missing node name", "validation",
               "a node without a name is not refused as such");
}

// A live node keeps its name against other IDs, unless it is the same server under a new one.
void CheckNames(Server& s, bool has_parity) {
  const std::string raft_id = server::NodeUuid(NodeId(1));
  const bool had_id = !s.OneIn(3), taken = s.OneIn(3), same_server = had_id && s.OneIn(2);
  const std::string health = s.Any({"passing", "warning", "critical"});
  for (const char* name : {"old", "other"}) s.Apply(Deregister{name});
  s.Apply(Register{.node = {had_id ? raft_id : "", "old"},
                   .checks = {{.node = "old", .id = "serfHealth", .status = health}}});
  if (taken) s.Apply(Register{.node = {Uuid(71), "other"}});
  const uint64_t created = s.applied();
  const Node node{Uuid(71), "OLD", "b", "", {}, {{"consul-raft-id", same_server ? raft_id : "x"}}};
  const std::string refusal = s.Apply(Register{node});
  const bool reserved = health != "critical" && (taken || (had_id && !(same_server && has_parity)));
  const Node* stored = nullptr;
  const Rows rows = s.ReadRows();
  if (!reserved) stored = rows.FindNodeById(node.id);
  s.run.Expect(reserved
                   ? absl::StartsWith(refusal, "failed inserting node: ") &&
                         absl::StrContains(refusal, "\" (b):") == taken
                   : stored != nullptr && stored->name == "OLD" && stored->create_index == created,
               "node-name", "reserved: ", reserved, "; refusal: ", refusal);
  const size_t written = s.meter.written;
  Register again{node};
  again.node.name = "Old";
  s.Apply(again);
  s.run.Expect(s.meter.written == written, "no-op", "another spelling of a name is stored");
}

// Versions before the index of checks by service stored none; the next write adds it.
void CheckOldCheck(Server& s) {
  const Register command{.node = {.name = "aged"},
                         .checks = {{.node = "aged", .id = "c", .status = "passing"}}};
  s.Apply(command);
  const catalog::DerivedRow row = catalog::RowOf(command.checks[0]);
  state::TableStore& store = s.node().store;
  if (const auto txn = store.Write(); txn->Delete(row.table, row.key).ok())
    txn->Commit().IgnoreError();
  const uint64_t changes = store.CountRows(Table::kHistory);
  s.Apply(command);
  s.run.Expect(store.Read()->Get(row.table, row.key) && store.CountRows(Table::kHistory) > changes,
               "derived-rows", "an old check is not indexed and recorded");
}

absl::Status AuthorizeOperation(Server& s, const api::Caller& caller, api::Node& node,
                                const Deregister* removal, const Register& entry) {
  using catalog::Verb;
  const Verb verbs[] = {Verb::kSet, Verb::kCas, Verb::kDelete, Verb::kDeleteCas};
  const Verb verb = verbs[s.Below(2) + (removal == nullptr ? 0 : 2)];
  Register rows = entry;
  if (removal != nullptr) {
    rows = {.node = {.id = Uuid(s.Below(4)), .name = removal->node}};
    if (!removal->service.empty())
      rows.services = {{.node = removal->node, .id = removal->service}};
    if (!removal->check.empty()) rows.checks = {{.node = removal->node, .id = removal->check}};
  }
  // Reads need no write permission.
  const auto both = [&](auto op, const auto&... coming) {
    absl::Status status = Authorize(caller, node, op, coming...);
    op.verb = Verb::kGet;
    s.run.Expect(Authorize({.identity = caller.identity}, node, op, coming...).ok(), "permissions",
                 "a read is refused");
    return status;
  };
  if (!rows.services.empty()) return both(catalog::ServiceOp{verb, rows.services[0]});
  if (!rows.checks.empty()) return both(catalog::CheckOp{verb, rows.checks[0]}, rows.services);
  return both(catalog::NodeOp{verb, rows.node});
}

// The audit log must name exactly the permissions of docs/reference/acl-rules.md.
void CheckPermissions(Server& s, const Rows& rows) {
  const Rights rights = s.DrawRights();
  const bool removes = s.OneIn(3), cut_short = s.OneIn(5);
  Register entry = s.DrawRegister(rows);
  // An operation of a transaction has one row: a service, a check or else a node.
  const bool as_operation = s.OneIn(2);
  if (as_operation) entry.checks.resize(entry.services.empty() && !entry.checks.empty() ? 1 : 0);
  const bool only_node = entry.services.empty() && entry.checks.empty();
  const Deregister removal = s.DrawDeregister();
  const std::string& name = removes ? removal.node : entry.node.name;
  std::set<std::string> needed;
  const auto need_owner = [&](const std::string& id) {
    const Service* owner = rows.FindService(name, id);
    needed.insert(Lower(owner == nullptr ? name : owner->name));
  };
  bool scans = false;
  if (removes) {
    const Check* check = rows.FindCheck(name, removal.check);
    need_owner(check == nullptr ? removal.service : check->service_id);
    if (rights.Of(*needed.begin()) != Rights::kWrite && rights.Of(name) == Rights::kWrite)
      needed = {Lower(name)};
  } else {
    const Node *before = rows.FindNode(name), *holder = rows.FindNodeById(entry.node.id);
    const bool stores =
        as_operation ? only_node
                     : before == nullptr ||
                           (!entry.skip_node &&
                            std::tie(before->id, before->address, before->meta) !=
                                std::tie(entry.node.id, entry.node.address, entry.node.meta));
    if (stores || only_node) needed.insert(Lower(name));
    scans = stores && !rights.levels.empty() && !entry.node.id.empty() &&
            (before == nullptr || holder != before);
    if (scans && holder != nullptr) needed.insert(Lower(holder->name));
    for (const Service& each : entry.services) {
      needed.insert(Lower(each.name));
      if (!each.kind.empty()) needed.insert(Lower(each.proxy.TextOf("DestinationServiceName")));
      if (rows.FindService(name, each.id) != nullptr) need_owner(each.id);
    }
    for (const Check& each : entry.checks) {
      if (entry.services.empty() || Lower(entry.services[0].id) != Lower(each.service_id))
        need_owner(each.service_id);
      if (const Check* old = rows.FindCheck(name, each.id)) need_owner(old->service_id);
    }
  }
  const auto other =
      s.NewRig({.waiting_max = 0, .piece_bytes = cut_short ? 2 + s.Below(900) : 1 << 20});
  const api::Caller caller{.identity = rights.identity, .audited = true};
  size_t nodes_read = 0;
  s.meter.lens = [&](Table table, absl::string_view key, absl::string_view value) {
    nodes_read += table == Table::kNodes && key != Lower(name) ? 1 : 0;
    return value;
  };
  absl::Status status;
  if (!as_operation) {
    status =
        removes ? Authorize(caller, other->node, removal) : Authorize(caller, other->node, entry);
  } else {
    status = AuthorizeOperation(s, caller, other->node, removes ? &removal : nullptr, entry);
  }
  s.meter.lens = nullptr;
  if (cut_short && absl::IsResourceExhausted(status)) return;
  std::set<std::string> used;
  for (const api::Caller::Use& use : caller.uses) used.insert(Lower(use.name));
  const bool allowed = absl::c_all_of(
      needed, [&](const std::string& each) { return rights.Of(each) == Rights::kWrite; });
  s.run.Expect(status.ok() == allowed &&
                   (allowed ? used == needed : absl::c_includes(needed, used)) &&
                   (scans || nodes_read == 0),
               "permissions", "a write to ", name, " uses ", Joined({used.begin(), used.end()}),
               " instead of ", Joined({needed.begin(), needed.end()}), " and reads ", nodes_read,
               " other nodes: ", status.ToString());
}

void CheckRefusals(Server& s, bool has_parity) {
  for (int i = 0; i < 16; ++i) CheckNames(s, has_parity);
  CheckMalformed(s, has_parity);
}

}  // namespace

void WriteTrial(TrialRun& run) {
  Server::Run(run, {.level = 0}, [](Server& s) { CheckRefusals(s, false); });
  Server::Run(run, {}, [&](Server& s) {
    Rows rows;
    for (int step = 0; step < 100 && run.ok(); ++step) {
      for (int i = 0; i < 3; ++i) CheckPermissions(s, rows);
      s.Change(rows);
    }
    CheckRefusals(s, true);
    CheckOldCheck(s);
    for (const size_t over : {0U, 1U}) CheckManyChecks(s, over);
  });
}

}  // namespace konsul::sim::catalog_trials
