// The list of the catalog's trials, and the random rows that they share.
#include <boost/json/value.hpp>

#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "core/state/keys.h"
#include "core/state/rows.h"
#include "sim/trials/catalog/server.h"

namespace konsul::sim {
namespace catalog_trials {
namespace {

template <typename Row>
const Row* Find(const std::map<std::string, Row>& rows, const std::string& key) {
  const auto it = rows.find(key);
  return it == rows.end() ? nullptr : &it->second;
}

template <typename Row>
void Load(const state::ReadTxn& txn, std::map<std::string, Row>& rows) {
  txn.Scan(Row::kTable, "", [&](absl::string_view key, absl::string_view value) {
    rows.emplace(key, record::Decode<Row>(value).value());
    return true;
  });
}

bool IsGone(const Rows& rows, const Deregister& removal) {
  if (!removal.service.empty()) return rows.FindService(removal.node, removal.service) == nullptr;
  if (!removal.check.empty()) return rows.FindCheck(removal.node, removal.check) == nullptr;
  return rows.FindNode(removal.node) == nullptr;
}

bool IsStored(const Rows& rows, const Register& entry) {
  const Node* node = rows.FindNode(entry.node.name);
  bool stored =
      node != nullptr &&
      (entry.skip_node || std::tie(node->id, node->address, node->meta) ==
                              std::tie(entry.node.id, entry.node.address, entry.node.meta));
  for (const Service& each : entry.services) {
    const Service* row = rows.FindService(each.node, each.id);
    stored = stored && row != nullptr && state::SameRow(each, *row);
  }
  for (const Check& each : entry.checks) {
    const Check* row = rows.FindCheck(each.node, each.id);
    stored = stored && row != nullptr &&
             std::tie(row->status, row->output, row->service_id) ==
                 std::tie(each.status, each.output, each.service_id);
  }
  return stored;
}

}  // namespace

std::string Joined(const Texts& texts) { return absl::StrJoin(texts, ", "); }

absl::Span<const Json> Items(const Json& list) {
  if (!list.is_array()) return {};
  return {list.get_array().data(), list.get_array().size()};
}

uint64_t NumberAt(const Json& document, const std::string& pointer) {
  const Json& number = At(document, pointer);
  return number.is_int64() ? static_cast<uint64_t>(number.get_int64()) : 0;
}

std::string Uuid(uint64_t number) {
  return absl::StrFormat("abcdef00-0000-4000-8000-%012d", number);
}

const Node* Rows::FindNode(absl::string_view name) const { return Find(nodes, Lower(name)); }

const Node* Rows::FindNodeById(absl::string_view id) const {
  for (const auto& [key, node] : nodes) {
    if (!id.empty() && absl::EqualsIgnoreCase(node.id, id)) return &node;
  }
  return nullptr;
}

const Service* Rows::FindService(absl::string_view node, absl::string_view id) const {
  return Find(services, state::ServiceKey(node, id));
}

const Check* Rows::FindCheck(absl::string_view node, absl::string_view id) const {
  return Find(checks, state::CheckKey(node, id));
}

std::vector<const Check*> Rows::ChecksOf(const Service& service) const {
  std::vector<const Check*> found;
  for (const absl::string_view owner : {absl::string_view(), absl::string_view(service.id)}) {
    for (const auto& [key, check] : checks) {
      if (absl::EqualsIgnoreCase(check.node, service.node) &&
          absl::EqualsIgnoreCase(check.service_id, owner))
        found.push_back(&check);
    }
  }
  return found;
}

Rights::Level Rights::Of(absl::string_view name) const {
  const Level* level = Find(levels, Lower(name));
  return levels.empty() ? kWrite : level == nullptr ? kNone : *level;
}

Rows Server::ReadRows() {
  const rig::Meter before = std::exchange(meter, {});
  Rows rows;
  {
    const auto txn = node().store.Read();
    Load(*txn, rows.nodes);
    Load(*txn, rows.services);
    Load(*txn, rows.checks);
  }
  meter = before;
  return rows;
}

std::string Server::Any(std::initializer_list<absl::string_view> choices) {
  return std::string(*(choices.begin() + Below(choices.size())));
}

std::string Server::AnyName(char kind) {
  const char letter = OneIn(8) ? absl::ascii_toupper(static_cast<unsigned char>(kind)) : kind;
  return absl::StrCat(absl::string_view(&letter, 1), Below(4));
}

Rights Server::DrawRights() {
  Rights rights;
  if (OneIn(3)) return rights;
  const bool limited = !OneIn(3);
  std::string rules;
  for (int i = 0; limited && i < 8; ++i) {
    const std::string name = absl::StrCat(i < 4 ? "n" : "s", i % 4);
    const auto level = static_cast<Rights::Level>(std::min<uint64_t>(Below(4), Rights::kWrite));
    rights.levels[name] = level;
    if (level == Rights::kNone) continue;
    absl::StrAppend(&rules, i < 4 ? "node \"" : "service \"", name, "\" { policy = \"",
                    level == Rights::kRead ? "read" : "write", "\" }\n");
  }
  rights.identity = rig::IdentityOf("drawn", rules, !limited);
  rights.identity->fingerprint = rules + ".";
  return rights;
}

Register Server::DrawRegister(const Rows& rows) {
  const std::string name = AnyName('n');
  Register command{
      .node = {.id =
                   OneIn(3) ? "" : Uuid(OneIn(3) ? Below(6) : static_cast<uint64_t>(name[1] - '0')),
               .address = Any({"192.0.2.0", "192.0.2.1"}),
               .meta = {{"rack", Any({"r0", "r1"})}}},
      .skip_node = OneIn(4),
      .asked = WallNow()};
  if (const Node* known = rows.FindNode(name); known != nullptr && !OneIn(4)) command.node = *known;
  command.node.name = name;
  if (OneIn(12)) command.node.meta.clear();
  if (!OneIn(3)) {
    Service service{.node = name, .id = AnyInstance(), .name = AnyName('s'), .port = 1};
    service.address = Any({"", "198.51.100.0", "198.51.100.1"});
    for (uint64_t n = Below(3); n > 0; --n) service.tags.push_back(Any({"t0", "t1", "T0"}));
    if (OneIn(2)) service.meta["depends-on"] = AnyName('s');
    if (OneIn(4)) {
      service.kind = std::string(catalog::kConnectProxy);
      service.proxy.assign(absl::StrCat(R"({"DestinationServiceName":")", AnyName('s'), "\"}"));
    } else if (OneIn(4)) {
      service.connect.assign(R"({"Native":true})");
    }
    if (const Service* known = rows.FindService(name, service.id); known != nullptr && OneIn(2)) {
      const Texts tags = service.tags;
      service = *known;
      if (OneIn(3)) service.tags = tags;
      service.port += Below(2);
    }
    command.services = {service};
  }
  for (const char* id : {"c0", "c1", "serfHealth", "_node_maintenance", "_service_maintenance:i"}) {
    if (!OneIn(id[0] == 'c' ? 3 : id[0] == 's' ? 10 : 25)) continue;
    Check check{.node = name,
                .id = id,
                .status = Any({"passing", "passing", "warning", "critical"}),
                .notes = "planned",
                .output = Any({"", "o1"}),
                .type = id[0] == '_' ? "maintenance" : ""};
    if (id[0] == 'c' && !OneIn(3))
      check.service_id = command.services.empty() ? AnyInstance() : command.services[0].id;
    if (const Check* known = rows.FindCheck(name, id); known != nullptr && OneIn(3)) check = *known;
    command.checks.push_back(check);
  }
  return command;
}

Deregister Server::DrawDeregister() {
  Deregister command{.node = AnyName('n'), .asked = WallNow()};
  const uint64_t part = Below(8);
  if (part < 3) command.service = AnyInstance();
  if (part > 3)
    command.check = Any({"c0", "c1", "serfHealth", "_node_maintenance", "_service_maintenance:i"});
  return command;
}

void Server::Change(Rows& rows) {
  const size_t written = meter.written;
  const Register entry = DrawRegister(rows);
  const Deregister removal = DrawDeregister();
  const bool removes = OneIn(4);
  std::string parts;
  for (const Service& each : entry.services) absl::StrAppend(&parts, " ", each.name, "/", each.id);
  for (const Check& each : entry.checks)
    absl::StrAppend(&parts, " ", each.service_id, "/", each.id, "=", each.status);
  removes ? run.Note("deregister ", removal.node, " ", removal.service, removal.check)
          : run.Note("register ", entry.node.name, " ", entry.node.id, parts);
  const bool done = (removes ? Apply(removal) : Apply(entry)).empty();
  const Rows before = std::exchange(rows, ReadRows());
  const bool same = rows.nodes == before.nodes && rows.services == before.services &&
                    rows.checks == before.checks;
  run.Expect((same || done) && same == (meter.written == written), "no-op",
             "a write that is refused or changes nothing stores rows");
  run.Expect(!done || (removes ? IsGone(rows, removal) : IsStored(rows, entry)), "write",
             "an acknowledged write is not in the tables");
}

}  // namespace catalog_trials

std::vector<Trial> CatalogTrials() {
  namespace trials = catalog_trials;
  return {
      {"catalog-queries", "results, indexes, wake-ups and cost of queries, with read faults",
       &trials::QueryTrial},
      {"catalog-index", "the secondary index under concurrent changes, restores and read faults",
       &trials::IndexTrial},
      {"catalog-writes", "refusals, audited permissions and costs of registrations",
       &trials::WriteTrial},
      {"catalog-reports", "health history and explanations against a model", &trials::ReportTrial},
      {"catalog-streams", "service streams with slow, resuming and queued clients",
       &trials::StreamTrial},
      {"catalog-registrar", "when and how the leader registers servers and agents",
       &trials::RegistrarTrial}};
}

}  // namespace konsul::sim
