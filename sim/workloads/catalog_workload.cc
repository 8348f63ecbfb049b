// Changes the catalog, sessions and prepared queries, directly and in transactions of which some
// operations fail, as the administrator and with a token of random rights. After each change, it
// compares queries with the model (catalog_model.h). After healing, a blocking query also waits
// during each change, and has to return if its result has changed.
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "sim/workloads/catalog_draws.h"

namespace konsul::workloads {
namespace catalog_model {
namespace {

constexpr int kChanges = 40, kViewsPerChange = 3;
constexpr uint64_t kViews = 24;  // of an episode: few enough to be repeated
constexpr Duration kParking = 50ms, kWakeBound = 20s;
constexpr uint64_t kStaleIndex = 1ull << 40;

class Client : private Draws {
 public:
  explicit Client(Episode& episode) : Draws(episode), views_(episode.Below(UINT64_MAX)) {
    std::string rules = R"(key_prefix "" { policy = "write" })";
    for (const auto& [kind, letter, count] :
         {std::tuple("node", "n", kNodes), {"service", "s", kServices}}) {
      for (uint64_t i = 0; i < count; ++i) {
        const auto level = static_cast<Rights::Level>(std::min<uint64_t>(e_.Below(4), 2));
        limited_.levels[e_.Name(letter, i)] = level;
        if (level == Rights::kNone) continue;
        absl::SubstituteAndAppend(&rules, R"( $0 "$1" { policy = "$2" })", kind, e_.Name(letter, i),
                                  level == Rights::kRead ? "read" : "write");
      }
    }
    // Otherwise a segment would restrict it, too.
    const chaos::Experiment& experiment = e_.context().experiment;
    if (experiment.Get("segmentReaders") + experiment.Get("objectModel") > 0)
      rules += R"( operator = "write")";
    limited_.secret = e_.NewToken(rules);
  }

  void Run() {
    for (int i = 0; i < kChanges && e_.alive(); ++i) {
      e_.calm() ? ChangeWhileWaiting() : Change();
      for (int v = 0; v < kViewsPerChange; ++v) Compare();
      e_.Sleep(e_.calm() ? 0ms : 50ms);
    }
    e_.As("");
    CheckUsage(e_);
    CheckLimits(e_);
    if (e_.calm()) CheckServers(e_);
    for (const auto& [name, node] : model_.nodes)
      e_.Put("/v1/catalog/deregister", Make(R"({"Node":"$0"})", name));
  }

 private:
  const Rights& DrawRights() {
    const Rights& rights = e_.OneIn(4) ? limited_ : administrator_;
    e_.As(rights.secret);
    return rights;
  }
  void Change() {
    constexpr void (Client::* kAll[])() = {
        &Client::Register,   &Client::Register, &Client::Register, &Client::Register,
        &Client::Deregister, &Client::Transact, &Client::Transact, &Client::Transact,
        &Client::Lock,       &Client::Prepare,  &Client::Locate};
    e_.As("");
    (this->*kAll[e_.Below(std::size(kAll))])();
  }

  void ChangeWhileWaiting() {
    const env::Random drawn = views_.Fork(absl::StrCat(e_.Below(kViews)));
    const View before = DrawView(e_, model_, administrator_, drawn);
    e_.As("");
    const std::string target =
        absl::StrCat(before.target, absl::StrContains(before.target, '?') ? "&" : "?",
                     "wait=5m&index=", e_.Get(before.target).index);
    bool returned = false;
    fiber::Group group(e_.env().scheduler);
    group.Spawn("waiter", [&] {
      http::Client client(e_.env(), e_.context().sites[0].servers[0].http);
      (void)client.Do(http::Request::Make("GET", target), e_.env().After(10min));
      returned = true;
    });
    e_.Sleep(kParking);
    Change();
    const View after = DrawView(e_, model_, administrator_, drawn);
    if (IsIndexed(after) && after.target == before.target && after.expected != before.expected) {
      e_.Await(
          kWakeBound, [&] { return Json(absl::StrCat(target, returned ? " returned" : " waits")); },
          Json(target + " returned"));
    }
    group.Cancel();
    group.Join();
  }
  // Coordinates move no index of the catalog.
  static bool IsIndexed(const View& view) { return !absl::StrContains(view.target, "near="); }

  void Register() {
    const Rights& rights = DrawRights();
    const NodeRow node = DrawNode();
    const Node* before = model_.FindNode(node.name);
    const bool skips = e_.OneIn(4), stores = before == nullptr || !skips;
    Json body = ToJson(node);
    boost::json::object& members = body.as_object();
    members["NodeMeta"] = Json(members["Meta"]);
    members.erase("Meta");
    members["SkipNodeUpdate"] = skips;
    std::optional<Instance> instance;
    if (!e_.OneIn(4)) members["Service"] = ToJson(instance.emplace(DrawInstance(node.name)));
    std::map<std::string, Check> checks;
    for (uint64_t n = e_.Below(3); n > 0; --n) {
      Check check = DrawCheck();
      if (instance && !check.instance.empty() && !e_.OneIn(4)) check.instance = instance->id;
      checks[check.id] = check;
    }
    bool allowed = stores && (before == nullptr || !(*before == node))
                       ? MayStore(rights, node)
                       : instance || !checks.empty() || rights.Writes(node.name);
    allowed = allowed && (!instance || MayStore(rights, node.name, *instance));
    Want want;
    JsonList listed;
    for (const auto& [id, check] : checks) {
      listed.push_back(Written(node.name, check));
      const bool with_owner = instance && instance->id == check.instance;
      allowed = allowed && MayStore(rights, node.name, check, with_owner);
      if (!check.instance.empty() && !with_owner && !model_.FindInstance(node.name, check.instance))
        want = {500, "Unknown service ID"};
    }
    members["Checks"] = listed;
    if (!allowed) want = kDenied;
    if (want.status == 200 && stores && !model_.Store(node)) want = {500, "is reserved by node"};
    e_.Put("/v1/catalog/register", body, want);
    if (want.status != 200) return;
    if (instance) model_.Store(node.name, *instance);
    for (const auto& [id, check] : checks) model_.Store(node.name, check);
  }

  void Deregister() {
    const Rights& rights = DrawRights();
    const std::string node = e_.AnyName("n", kNodes);
    const uint64_t what = e_.Below(5);
    const std::string instance = what < 2 ? e_.AnyName("i", kInstances) : "";
    const std::string check = what == 2 || what == 3 ? DrawCheck().id : "";
    const Check* known = model_.FindCheck(node, check);
    const bool allowed =
        rights.Writes(node) || Owns(rights, node, known ? known->instance : instance);
    e_.Put("/v1/catalog/deregister",
           Make(R"({"Node":"$0","ServiceID":"$1","CheckID":"$2"})", node, instance, check),
           allowed ? Want() : kDenied);
    if (!allowed) return;
    if (what == 4) model_.RemoveNode(node);
    model_.RemoveInstance(node, instance);
    model_.RemoveCheck(node, check);
  }

  struct Operation {
    Json json;
    bool allowed = true, succeeds = true;
  };

  Operation KeyOperation(Catalog& trial) {
    const std::string key = e_.AnyName("k", 3), value = absl::Base64Escape(e_.NewUuid());
    const std::string verb =
        e_.Any({"set", "set", "delete", "delete-tree", "check-not-exists", "get"});
    const bool exists = trial.keys.contains(key);
    if (verb == "set") trial.keys[key] = value;
    if (verb == "delete") trial.keys.erase(key);
    if (verb == "delete-tree") trial.keys.clear();
    return {Make(R"({"KV":{"Verb":"$0","Key":"$1","Value":"$2"}})", verb,
                 verb == "delete-tree" ? e_.prefix() + "k" : key, value),
            true, verb == "get" ? exists : verb != "check-not-exists" || !exists};
  }

  // `first`: the index that a query shows is still that of the row.
  Operation RowOperation(Catalog& trial, const Rights& rights, bool first,
                         std::set<std::string>& coming) {
    const std::string kind = e_.Any({"Node", "Service", "Check"});
    const std::string verb = e_.Any({"set", "set", "set", "cas", "get", "delete", "delete-cas"});
    NodeRow node = DrawNode();
    if (verb == "get") node.id.clear();
    const Instance instance = DrawInstance(node.name);
    const Check check = DrawCheck();
    const bool exists = kind == "Node"      ? trial.nodes.contains(node.name)
                        : kind == "Service" ? trial.FindInstance(node.name, instance.id) != nullptr
                                            : trial.FindCheck(node.name, check.id) != nullptr;
    Json row = kind == "Node"      ? ToJson(node)
               : kind == "Service" ? ToJson(instance)
                                   : Written(node.name, check);
    const auto wrap = [&](const std::string& how) {
      return Make(R"({"$0":{"Verb":"$1",$2"$0":$3}})", kind, how,
                  kind == "Service" ? absl::Substitute(R"("Node":"$0",)", node.name) : "",
                  ToText(row));
    };
    Operation op{.succeeds = exists || (verb != "get" && verb != "delete-cas")};
    if (absl::EndsWith(verb, "cas")) {
      const bool current = (first || !exists) && !e_.OneIn(3);
      Json index = current ? 0 : kStaleIndex;
      if (current && exists) {
        if (kind == "Node") row.at("ID") = "";
        e_.As("");
        index = At(e_.Query("PUT", "/v1/txn", ToText(JsonList(1, wrap("get")))).json,
                   absl::StrCat("/Results/0/", kind, "/ModifyIndex"));
        e_.As(rights.secret);
        if (kind == "Node") row.at("ID") = node.id;
      }
      row.as_object()["ModifyIndex"] = index;
      op.succeeds &= current;
    }
    op.json = wrap(verb);
    if (absl::StartsWith(verb, "delete")) {
      const Check* known = model_.FindCheck(node.name, check.id);
      const std::string owner = kind == "Service"          ? instance.id
                                : kind == "Check" && known ? known->instance
                                                           : "";
      op.allowed = rights.Writes(node.name) || Owns(rights, node.name, owner);
      if (op.succeeds && kind == "Node") trial.RemoveNode(node.name);
      if (op.succeeds && kind == "Service") trial.RemoveInstance(node.name, instance.id);
      if (op.succeeds && kind == "Check") trial.RemoveCheck(node.name, check.id);
    } else if (verb == "get") {
      return op;
    } else if (kind == "Node") {
      op.allowed = MayStore(rights, node);
      op.succeeds = op.succeeds && trial.Store(node);
    } else if (kind == "Service") {
      op.allowed = MayStore(rights, node.name, instance);
      coming.insert(node.name + instance.id);
      op.succeeds &= trial.nodes.contains(node.name);
      if (op.succeeds) trial.Store(node.name, instance);
    } else {
      op.allowed = MayStore(rights, node.name, check, coming.contains(node.name + check.instance));
      op.succeeds &= trial.nodes.contains(node.name) &&
                     (check.instance.empty() || trial.FindInstance(node.name, check.instance));
      if (op.succeeds) trial.Store(node.name, check);
    }
    return op;
  }

  void Transact() {
    const Rights& rights = DrawRights();
    Catalog trial = model_;
    JsonList operations, denied, failed;
    std::set<std::string> coming;
    for (uint64_t i = 0, count = 1 + e_.Below(4); i < count; ++i) {
      const Operation op =
          e_.OneIn(3) ? KeyOperation(trial) : RowOperation(trial, rights, i == 0, coming);
      operations.push_back(op.json);
      if (!op.allowed) denied.push_back(Make(R"({"OpIndex":$0})", i));
      if (!op.succeeds) failed.push_back(Make(R"({"OpIndex":$0})", i));
    }
    const JsonList& errors = denied.empty() ? failed : denied;
    const Reply reply = e_.Put("/v1/txn", operations, {errors.empty() ? 200 : 409});
    e_.Expect(At(reply.json, "/Errors"), errors);
    if (errors.empty()) model_ = std::move(trial);
    CompareKeys();
  }

  void Lock() {
    const std::string node = e_.AnyName("n", kNodes), id = e_.OneIn(3) ? "" : DrawCheck().id;
    const Check* check = model_.FindCheck(node, id);
    Want want;
    if (!id.empty() && check == nullptr) want = {500, "Missing check"};
    if (check != nullptr && check->status == "critical") want = {500, "critical state"};
    if (!model_.nodes.contains(node)) want = {500, "Missing node registration"};
    const Reply reply =
        e_.Put("/v1/session/create",
               Make(R"({"Node":"$0","Behavior":"delete","LockDelay":"0s","NodeChecks":[],)"
                    R"("ServiceChecks":[$1]})",
                    node, id.empty() ? "" : absl::Substitute(R"({"ID":"$0"})", id)),
               want);
    if (want.status != 200) return;
    const std::string session = TextAt(reply.json, "/ID");
    model_.sessions[session] = {node, id};
    e_.Put(absl::StrCat("/v1/kv/", e_.prefix(), "lock/", session, "?acquire=", session), {},
           {200, "true"});
  }

  void Prepare() {
    Query query{.name = e_.AnyName("q", 2),
                .service = e_.AnyName("s", kServices),
                .tag = e_.Any({"", "t0", "!t0"}),
                .rack = e_.Any({"", "", "r0"}),
                .ignored = e_.AnyName("c", kChecks),
                .only_passing = e_.OneIn(2),
                .is_template = e_.OneIn(3),
                .connect = e_.OneIn(5)};
    if (!model_.sessions.empty() && !query.is_template && e_.OneIn(2))
      query.session = model_.sessions.begin()->first;
    std::string id;
    for (const auto& [other, each] : model_.queries) id = each.name == query.name ? other : id;
    const Json body = Make(
        R"({"Name":"$0","Session":"$1","Template":{"Type":"$2"},"Service":{"Service":"$3",)"
        R"("Tags":[$4],"NodeMeta":{$5},"IgnoreCheckIDs":["$6"],"OnlyPassing":$7,"Connect":$8}})",
        query.name, query.session, query.is_template ? "name_prefix_match" : "",
        query.is_template ? "${name.suffix}" : query.service,
        query.tag.empty() ? "" : ToText(Json(query.tag)),
        query.rack.empty() ? "" : R"("rack":"r0")", query.ignored, query.only_passing,
        query.connect);
    if (id.empty()) {
      model_.queries[TextAt(e_.Write("POST", "/v1/query", ToText(body)).json, "/ID")] = query;
    } else if (e_.OneIn(4)) {
      e_.Write("POST", "/v1/query", ToText(body), {500, "aliases an existing query name"});
    } else if (e_.OneIn(3)) {
      e_.Write("DELETE", "/v1/query/" + id);
      model_.queries.erase(id);
    } else {
      e_.Put("/v1/query/" + id, body);
      model_.queries[id] = query;
    }
  }

  // At a power of two, so that no two distances are equal.
  void Locate() {
    const uint64_t number = e_.Below(kNodes), position = 1ull << (number + kNodes * e_.Below(3));
    const std::string node = e_.Name("n", number);
    e_.Put("/v1/coordinate/update",
           Make(R"({"Node":"$0","Coord":{"Vec":[$1,0,0,0,0,0,0,0],"Error":1,"Height":0.001}})",
                node, static_cast<double>(position) / 1000));
    if (model_.nodes.contains(node)) model_.nodes[node].position = position;
  }

  void Compare() {
    const Rights& rights = DrawRights();
    switch (e_.Below(16)) {
      case 0:
        return CheckExplanation(e_, model_, rights);
      case 1:
        return CheckDependencies(e_, model_, rights);
      case 2:
      case 3:
        return CheckQueries(e_, model_, rights);
      case 4:
        return CompareKeys();
      case 5:
        return CompareIndexes();
    }
    const View view = DrawView(e_, model_, rights, views_.Fork(absl::StrCat(e_.Below(kViews))));
    const Reply reply = e_.Get(view.target);
    e_.Expect(view.part ? view.part(reply.json) : reply.json, view.expected);
    if (IsIndexed(view)) e_.CheckIndex(rights.secret + view.target, reply.index, view.expected);
  }

  void CompareKeys() {
    JsonList keys;
    for (const auto& [key, value] : model_.keys)
      keys.push_back(Make(R"({"Key":"$0","Value":"$1"})", key, value));
    for (const auto& [id, session] : model_.sessions)
      keys.push_back(Make(R"({"Key":"$0lock/$1","Session":"$1"})", e_.prefix(), id));
    const Reply reply = e_.Get("/v1/kv/" + e_.prefix() + "?recurse", {keys.empty() ? 404 : 200});
    e_.Expect(reply.json, keys);
    e_.CheckIndex("keys", reply.index, keys);
  }

  // A row's ModifyIndex changes exactly when the row does.
  void CompareIndexes() {
    e_.As("");
    const Node* node = model_.FindNode(e_.AnyName("n", kNodes));
    if (node == nullptr) return;
    const Json shown = e_.Get("/v1/catalog/node/" + node->name).json;
    const auto compare = [&](const std::string& row, const std::string& pointer) {
      const std::pair now(model_.versions[row], At(shown, pointer + "/ModifyIndex"));
      auto& before = indexes_.try_emplace(row, now).first->second;
      e_.Require(
          (now.first == before.first) == (now.second == before.second),
          absl::StrCat("the ModifyIndex of ", pointer, " went from ", ToText(before.second), " to ",
                       ToText(now.second), " in ", now.first - before.first, " changes"));
      before = now;
    };
    compare(node->name, "/Node");
    for (const auto& [id, each] : node->instances) compare(node->name + id, "/Services/" + id);
  }

  const env::Random views_;
  Rights administrator_, limited_;
  std::map<std::string, std::pair<uint64_t, Json>> indexes_;  // version and index, by row
};

constexpr Model kModel = {"catalogModel", "catalog-model",
                          [](Episode& episode, const std::string&) { Client(episode).Run(); }};

}  // namespace
}  // namespace catalog_model

WorkloadType CatalogModel() { return ModelType<catalog_model::kModel>(); }

}  // namespace konsul::workloads
