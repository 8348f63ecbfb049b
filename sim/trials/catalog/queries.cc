// Reads of the catalog. QueryTrial keeps blocking queries waiting during random writes, and checks
// their results, indexes, wake-ups, audit entries and row reads against docs/reference/api. A read
// that meets a damaged row or is cut short must fail or return the right result. IndexTrial checks
// the secondary index against its header.
#include <algorithm>
#include <set>

#include "absl/strings/match.h"
#include "core/catalog/coordinates.h"
#include "core/catalog/node_ids.h"
#include "core/catalog/secondary_index.h"
#include "core/state/pace.h"
#include "sim/trials/catalog/query_model.h"

namespace konsul::sim::catalog_trials {
namespace {

void Ask(Server& s, const Rows& rows, Query& q) {
  TrialRun& run = s.run;
  bool read_bystander = false, read_instance = false;
  s.meter.lens = [&](Table table, absl::string_view key, absl::string_view value) {
    read_instance |= table == Table::kServices;
    // A scan of one node's instances ends at the first row of the next.
    read_bystander |=
        absl::StartsWith(key, kBystander) &&
        table == (q.Has(kOfNode) || !q.Has(kServices) ? Node::kTable : Service::kTable);
    return value;
  };
  const Reply before = std::exchange(q.reply, s.Ask("GET", q.target, "", q.rights));
  const Reply& now = q.reply;
  run.Expect(now.status == 200, "result", q.target, " fails: ", now.body);
  run.Expect(
      !read_bystander || !(q.Has(kConnect) || q.ById() || (q.Has(kIndexed) && !q.address.empty())),
      "indexed-read", q.target, " reads rows that the secondary index rules out");
  if (q.Has(kCached) && !(q.Has(kIndexed) && q.Filters()) && s.OneIn(4)) {
    read_instance = false;
    const bool same = s.Ask("GET", q.target, "", q.rights).body == now.body;
    run.Expect(same && !read_instance, "cache", "a repetition of ", q.target, " is not cached");
  }
  s.meter.lens = nullptr;
  if (!q.Has(kUnchecked)) {
    const std::set<std::string> items = q.Predict(rows);
    const Texts shown = q.Shown(now.json), expected(items.begin(), items.end());
    run.Expect(shown == expected, "result", q.target, " lists ", Joined(shown), " instead of ",
               Joined(expected));
  }
  if (q.Has(kOfNode) && q.Has(kServices)) {
    const bool visible =
        absl::c_any_of(rows.nodes, [&](const auto& n) { return q.Lists(n.second); });
    run.Expect(At(now.json, "/Node").is_object() == visible &&
                   now.json.is_null() == (!visible && q.Is("node/")),
               "result", q.target, " returns ", now.body);
  }
  if (q.Is("prometheus") || q.Is("explain")) {
    const Texts expected = {absl::StrCat("service:read ", q.name.empty() ? "*" : q.name,
                                         q.name.empty() || q.rights.Reads(q.name) ? "" : " denied"),
                            "node:read *"};
    run.Expect(now.permissions == expected, "audit", q.target, " records ",
               Joined(now.permissions));
  }
  const std::string inputs = std::exchange(q.inputs, q.Inputs(rows));
  if (q.waiting != nullptr) {
    // The start of the history is not part of a service's state.
    const bool changed = now.body != before.body && !(q.Is("explain") && inputs == q.inputs);
    const bool woken = q.waiting->wakes->woken();
    // A list of proxies has the catalog's index, but watches only its own services.
    const bool may_sleep = q.Has(kConnect) && !changed;
    run.Expect(changed || inputs != q.inputs ? (woken || may_sleep) && now.index > before.index
                                             : now.index >= before.index,
               "missed-change", q.target, woken ? " is woken" : " is not woken",
               ", and its index goes from ", before.index, " to ", now.index);
    run.Expect(inputs != q.inputs ||
                   (!woken && (!q.PerService() || inputs.empty() || now.index == before.index)),
               "needless-wake-up", q.target, " is woken by an unrelated write");
    if (!woken) return;
  }
  q.waiting = s.Ask("GET", absl::StrCat(q.target, "&index=", now.index), "", q.rights).parked;
  run.Expect(q.waiting != nullptr, "blocking", q.target, " does not wait at its own index");
}

// Repeats the query on a server without caches, with one fault.
void AskWithFault(Server& s, const Query& q) {
  const uint64_t fault = s.Below(4);
  const bool cuts = fault == 0, hides = fault == 1;
  const auto other = s.NewRig(
      {.most = 1, .waiting_time_max = 1ms, .piece_bytes = cuts ? 2 + s.Below(4000) : 1 << 20},
      q.target);
  std::optional<api::FrozenTables> rival;
  if (cuts) rival.emplace(other->node.long_reads, other->node.store).BecomeLong().IgnoreError();
  std::pair<Table, std::string> broken;
  uint64_t countdown = 1 + s.Below(1 + s.Below(12));
  s.meter.lens = [&](Table table, absl::string_view key, absl::string_view value) {
    const bool may_break = !hides || table == Table::kNodes || table == Table::kServices;
    if (!cuts && may_break && countdown > 0 && --countdown == 0) broken = {table, std::string(key)};
    if (broken.first != table || broken.second != key) return std::optional(value);
    return hides ? std::nullopt : std::optional<absl::string_view>("bad");
  };
  const auto is_right = [&](const Reply& reply) {
    return reply.body == q.reply.body && reply.index == q.reply.index;
  };
  const Reply reply = s.Ask("GET", q.target, "", q.rights, other.get());
  s.meter.lens = nullptr;
  // Only the name index shows that a row is missing.
  s.run.Expect(reply.status != 200 || is_right(reply) || (hides && !q.PerService()), "read-fault",
               q.target, " returns ", reply.body, " with ", cuts ? "no read slot" : "a broken row");
  rival.reset();
  if (hides) return;
  const Reply again = s.Ask("GET", q.target, "", q.rights, other.get());
  s.run.Expect(is_right(again), "read-fault", q.target, " returns ", again.body, " after a fault");
}

// Derived rows follow from the primary ones, and none is left behind.
void CheckDerived(Server& s, const Rows& rows) {
  std::set<std::string> names;
  for (const auto& [key, each] : rows.services) names.insert(Lower(each.name));
  const auto ids = absl::c_count_if(rows.nodes, [](auto& node) { return !node.second.id.empty(); });
  state::TableStore& store = s.node().store;
  s.run.Expect(store.CountRows(Table::kServiceNames) == rows.services.size() &&
                   std::cmp_equal(store.CountRows(state::Table::kNodeIds), ids) &&
                   store.CountRows(Table::kServiceChecks) == rows.checks.size() &&
                   store.CountRows(Table::kServiceChanges) == names.size() &&
                   store.CountRows(Table::kServiceHealth) <= names.size(),
               "derived-rows", "their number does not match the instances and checks");
  for (const auto& [key, check] : rows.checks) {
    const Service* owner = rows.FindService(check.node, check.service_id);
    const Service none, &expected = owner == nullptr ? none : *owner;
    s.run.Expect(Lower(check.service_id) == Lower(expected.id) &&
                     check.service_name == expected.name && check.service_tags == expected.tags,
                 "derived-rows", "check ", check.id, " on ", check.node, " misnames its service");
  }
}

// The list of services shows 1 MiB of each one's tags.
void CheckManyTags(Server& s) {
  Register command{.node = {.name = "tags"}};
  for (int i = 10; i < 20; ++i) {
    command.services.push_back({.node = "tags", .id = absl::StrCat(i), .name = "tags"});
    command.services.back().tags.assign(i < 13 ? 2 : 1,
                                        absl::StrCat(i, std::string((128 << 10) - 2, 'x')));
  }
  s.Apply(command);
  const size_t shown = Items(At(s.Ask("GET", "/v1/catalog/services").json, "/tags")).size();
  s.run.Expect(shown == 8, "limit", shown, " tags of 128 KiB are listed");
}

// Nodes lie on a line. Only "self" has a coordinate from gossip, at 0.
void CheckCoordinates(Server& s) {
  std::map<std::string, double> places = {{"self", 0}};
  for (const std::string name : {"p0", "p1", "p2", "p3", "self"}) {
    s.Apply(Deregister{name});
    s.Apply(Register{.node = {.name = name},
                     .checks = {{.node = name, .id = "c", .status = "passing"}},
                     .services = {{.node = name, .id = "i", .name = "near"}}});
    if (s.OneIn(3)) continue;
    const double place = static_cast<double>(s.Below(3));
    auto stored =
        catalog::StoredCoordinate::Of(name, {.vec = {place}, .height = s.OneIn(2) ? 0 : 1e-5});
    const uint64_t flaw = s.Below(12);
    if (flaw == 0) stored.numbers.pop_back();
    if (flaw == 1) stored.numbers += 'x';
    if (flaw == 2) stored = catalog::StoredCoordinate::Of(name, {.height = -1});
    if (flaw == 3) stored.node = "none";
    const bool done = s.Apply(stored).empty();
    s.run.Expect(done == (flaw > 3) &&
                     s.Ask("GET", "/v1/coordinate/nodes").index == s.applied() - (done ? 0 : 1),
                 "coordinates", "an update with flaw ", flaw, " is handled wrongly");
    if (done) places[name] = place;
  }
  s.Ask("POST", "/v1/query", R"({"Name":"near","Service":{"Service":"near"}})");
  const char* const lists[][3] = {
      {"catalog/service/near?", "", "/Node"},
      {"catalog/nodes?filter=Node+matches+%22^(p.|self)%22&", "", "/Node"},
      {"health/state/any?filter=Node+matches+%22^(p.|self)%22&", "", "/Node"},
      {"query/near/execute?", "/Nodes", "/Node/Node"}};
  for (const auto& [path, list, pointer] : lists) {
    const std::string asked = s.Any({"p1", "p3", "_agent"}),
                      from = asked == "_agent" ? "self" : asked;
    const Reply reply = s.Ask("GET", absl::StrCat("/v1/", path, "near=", asked));
    const bool shuffled = *list != '\0';
    const auto rank = [&](const std::string& name) {
      if (name == from && (shuffled || places.contains(from))) return -1.0;
      return places.contains(from) && places.contains(name) ? std::abs(places[name] - places[from])
                                                            : 9;
    };
    Texts order;
    for (const Json& item : Items(At(reply.json, list))) order.push_back(TextAt(item, pointer));
    const auto nearer = [&](const std::string& a, const std::string& b) {
      return rank(a) < rank(b) || (!shuffled && rank(a) == 9 && rank(b) == 9 && a < b);
    };
    s.run.Expect(order.size() == 5 && absl::c_is_sorted(order, nearer), "near", "the order from ",
                 from, " is ", Joined(order), " ", reply.status);
  }
}

// Writes nodes straight into the tables, which is cheap enough to reach the index's limits.
class IndexedNodes {
 public:
  using Index = catalog::SecondaryIndex;
  explicit IndexedNodes(Server& s) : s_(s), index_(s.node().Get<Index>()) {}

  // Two readers update and search while a writer changes rows and restores snapshots.
  void Race() {
    s_.Apply(Register{.node = {.name = "0"}, .services = {{.node = "0", .id = "i", .name = "s"}}});
    Write(300, "a", true);
    fiber::Group group(s_.env.scheduler);
    bool writing = true;
    for (int reader = 0; reader < 2; ++reader) {
      group.Spawn("reader", [&] {
        while (writing && index_.Update().ok() && s_.env.scheduler.Yield().ok()) Search("a", false);
      });
    }
    s_.meter.busiest_turn = 0;
    for (int step = 0; step < 60; ++step) {
      if (s_.OneIn(2)) Write(s_.OneIn(8) ? 300 : 1 + s_.Below(3), s_.Any({"a", "b"}), s_.OneIn(12));
      Search("a", false);
      s_.env.scheduler.Yield().IgnoreError();
    }
    writing = false;
    group.Join();
    s_.run.Expect(s_.meter.busiest_turn <= state::Pace::kRowsPerTurnMax + 2 * kTurn, "time-slice",
                  s_.meter.busiest_turn, " rows are read without a yield");
  }

  // An update reads the changed rows only, and leaves at most one time slice of them to a search.
  void Follow() {
    for (const size_t count : {kTurn, kTurn + 1, 2 * kTurn + 1}) {
      Update();
      Search("a", true);
      Write(count, s_.Any({"a", "b", ""}), false);
      const size_t before = s_.meter.read;
      const uint64_t switches = s_.env.scheduler.switches();
      Search("a", count <= kTurn);
      const bool waited = s_.meter.read == before;
      Update();
      const uint64_t yields = s_.env.scheduler.switches() - switches;
      Search("b", true);
      s_.run.Expect(s_.meter.read - before == count && yields == (count - 1) / kTurn &&
                        waited == (count > kTurn) && !index_.Find(kBy, ""),
                    "incremental", count, " changes cost ", s_.meter.read - before, " reads and ",
                    yields, " yields");
    }
  }

  // A damaged row or a cancellation fails the update, and the next one is complete.
  void Fail() {
    Write(300, s_.Any({"a", "b"}), !s_.OneIn(3));
    const bool cancels = s_.OneIn(2);
    uint64_t countdown = 1 + s_.Below(kTurn);
    fiber::Group group(s_.env.scheduler);
    s_.meter.lens = [&](Table, absl::string_view, absl::string_view value) {
      return --countdown == 0 && !cancels ? "bad" : value;
    };
    group.Spawn("reader", [&] {
      s_.run.Expect(!index_.Update().ok() || cancels, "read-fault", "a damaged row is ignored");
    });
    for (uint64_t n = s_.Below(14); n > 0; --n) s_.env.scheduler.Yield().IgnoreError();
    if (cancels) group.Cancel();

    group.Join();
    s_.meter.lens = nullptr;
    Search("a", false);
    Update();
    Search("a", true);
    Search("b", true);
  }

  // Beyond its limits, the index gives up a search or is rebuilt without its stale entries.
  void Overflow(size_t beyond) {
    size_ = Index::kFoundMax + beyond;
    Write(size_, "c", true);
    const uint64_t switches = s_.env.scheduler.switches();
    Update();
    s_.run.Expect(s_.env.scheduler.switches() > switches + 1, "time-slice",
                  "a rebuild is not paced");
    s_.run.Expect(index_.Find(kBy, "c").has_value() == (beyond == 0), "limit", "of one search");
    s_.run.Expect(index_.Find(kBy, "a") == Index::Keys(), "stale", "entries outlive a rebuild");
    for (size_t i = 1; i <= Index::kChangesMax + beyond; ++i) {
      s_.watches().Note(Node::kTable, "gone");
      if (i % kTurn == 0 || i > Index::kChangesMax) s_.watches().Publish();
    }
    const size_t before = s_.meter.read;
    Update();
    s_.run.Expect((s_.meter.read - before == size_ + 1) == (beyond == 1), "limit",
                  "of pending changes");
    if (!s_.OneIn(3)) return;
    // The index may grow to twice its size and kChangesMax.
    const size_t room = size_ + Index::kChangesMax;
    for (size_t added = 0; added < room + beyond; added += size_) {
      Write(std::min(size_, room + beyond - added), absl::StrCat(added), false);
      Update();
      Search("c", false);
    }
    Update();
    s_.run.Expect((index_.Find(kBy, "c") == Index::Keys()) == (beyond == 1), "limit", "of entries");
  }

 private:
  static constexpr size_t kTurn = state::Pace::kRowsPerTurn;
  static constexpr catalog::By kBy = catalog::By::kNodeAddress;

  void Write(size_t count, const std::string& address, bool as_restore) {
    s_.run.Note(as_restore ? "restores " : "writes ", count, " nodes at ", address);
    const auto txn = s_.node().store.Write();
    const std::string row = record::Encode(Node{.address = address});
    for (size_t i = 0; i < count; ++i) {
      const std::string key = absl::StrCat(next_++ % size_);
      addresses_[key] = address;
      txn->Put(Node::kTable, key, row).IgnoreError();
      if (!as_restore) s_.watches().Note(Node::kTable, key);
    }
    txn->Commit().IgnoreError();
    as_restore ? s_.watches().PublishAll() : s_.watches().Publish();
  }
  void Update() { s_.run.Expect(index_.Update().ok(), "update", "it fails without a fault"); }
  void Search(const std::string& address, bool must_know) {
    const std::optional<Index::Keys> keys = index_.Find(kBy, address);
    s_.run.Expect(keys || !must_know, "complete", "an updated index has no result");
    for (const auto& [key, its] : addresses_) {
      if (keys && its == address && !absl::c_binary_search(*keys, key))
        s_.run.Expect(false, "complete", "node ", key, " is not found at ", address);
    }
  }

  Server& s_;
  Index& index_;
  size_t size_ = 600, next_ = 0;
  std::map<std::string, std::string> addresses_;  // by key
};

}  // namespace

void IndexTrial(TrialRun& run) {
  Server::Run(run, {}, [](Server& s) {
    IndexedNodes nodes(s);
    nodes.Race();
    nodes.Follow();
    for (int i = 0; i < 25; ++i) nodes.Fail();
    for (const size_t beyond : {0U, 1U}) nodes.Overflow(beyond);
  });
}

void QueryTrial(TrialRun& run) {
  Server::Run(run, {}, [&](Server& s) {
    s.Apply(Register{
        .node = {.id = Uuid(9), .name = kBystander, .address = "a", .meta = {{"rack", "r0"}}},
        .services = {{.node = kBystander, .id = "i9", .name = "s0", .address = "a"}},
        .asked = s.WallNow()});
    Rows rows = s.ReadRows();
    for (int i = 0; i < 20; ++i) s.Change(rows);
    s.Ask("GET", "/v1/catalog/connect/s0");  // builds the secondary index
    std::unique_ptr<Query> queries[8];
    for (int step = 0; step < 90 && run.ok(); ++step) {
      s.Change(rows);
      CheckDerived(s, rows);
      for (std::unique_ptr<Query>& query : queries) {
        if (query == nullptr || s.OneIn(6))
          query = std::make_unique<Query>(s, kKinds[s.Below(std::size(kKinds))]);
        if (run.ok()) Ask(s, rows, *query);
        if (s.OneIn(3)) AskWithFault(s, *query);
      }
    }
    CheckManyTags(s);
  });
  Server::Run(run, {}, [](Server& s) {
    for (int i = 0; i < 5; ++i) CheckCoordinates(s);
  });
}

}  // namespace konsul::sim::catalog_trials
