// After healing, takes replication rules and a DR pair through their lives between the first two
// datacenters, and compares each response with docs/reference/api/replication.md. It removes the
// rules of the federation workload, so it runs after that has been judged.
#include "absl/strings/str_cat.h"
#include "sim/workloads/episode.h"

namespace konsul::workloads {
namespace {

constexpr Duration kArrival = 30s;
constexpr char kRules[] = "/v1/operator/replication/kv", kDr[] = "/v1/operator/dr";

class Client {
 public:
  explicit Client(Episode& episode) : e_(episode), a_(episode.Below(2)), b_(1 - a_) {}

  void Run() {
    Reset();
    Refusals();
    Mirror();
    Share();
    FailOver();
    MoveAcls();
    Pair();
  }

 private:
  const std::string& Name(size_t d) const { return e_.context().experiment.datacenters[d].name; }
  // Following requests go to one server of the datacenter, which has then applied all writes.
  Episode& In(size_t d) {
    const std::vector<Site::Node>& servers = e_.context().sites[d].servers;
    e_.Through({servers[e_.Below(servers.size())].http});
    e_.Get(absl::StrCat(kRules, "?consistent"));
    return e_;
  }
  Json Rule(const std::string& prefix, const char* mode) const {
    return Make(R"({"Prefix":"$0","Mode":"$1","Datacenters":["$2","$3"]})", prefix, mode, Name(0),
                Name(1));
  }
  void Set(size_t d, const std::string& key, const char* value, const Want& want = {}) {
    In(d).Write("PUT", "/v1/kv/" + key, value, want);
  }
  void AwaitValue(size_t d, const std::string& key, const char* value) {
    In(d).Await(
        kArrival, [&] { return Json(key + "=" + e_.Get("/v1/kv/" + key + "?raw", {0}).body); },
        Json(key + "=" + value));
  }
  void AwaitStream(size_t d, const std::string& stream, const Json& expected) {
    In(d).Await(
        kArrival,
        [&] {
          const Json streams = At(e_.Get("/v1/operator/replication").json, "/Streams");
          for (size_t i = 0; streams.is_array() && i < streams.get_array().size(); ++i) {
            if (TextAt(streams.at(i), "/Stream") == stream) return streams.at(i);
          }
          return Json();
        },
        expected);
  }
  void AwaitReplicating(size_t d, const std::string& stream) {
    AwaitStream(d, stream,
                Make(R"({"State":"replicating","Source":"$0","LastError":""})", Name(1 - d)));
  }
  void ExpectRules(const JsonList& rules) {
    for (const size_t d : {a_, b_}) e_.Expect(In(d).Get(kRules).json, rules);
  }
  std::string Lock(size_t d, const std::string& key) {
    const std::string session =
        TextAt(In(d).Put("/v1/session/create", Make(R"({"LockDelay":"0s"})")).json, "/ID");
    e_.Put("/v1/kv/" + key + "?acquire=" + session, {}, {200, "true"});
    return session;
  }

  void Reset() {
    for (const size_t d : {a_, b_}) {
      In(d).Write("DELETE", absl::StrCat(kDr, "?local"));
      const Json rules = e_.Get(kRules).json;
      for (size_t i = 0; rules.is_array() && i < rules.get_array().size(); ++i)
        e_.Write("DELETE", absl::StrCat(kRules, "?local&prefix=", TextAt(rules.at(i), "/Prefix")));
    }
    ExpectRules({});
  }

  void Refusals() {
    const std::tuple<const char*, std::string, Want> cases[] = {
        {kRules, R"({"Prefix":"","Mode":"shared"})", {400, "Prefix must"}},
        {kRules, R"({"Prefix":"/a","Mode":"shared"})", {400, "Prefix must"}},
        {kRules, R"({"Prefix":"a\n","Mode":"shared"})", {400, "Prefix must"}},
        {kRules, R"({"Prefix":"a","Mode":"x"})", {400, "Mode must"}},
        {kRules, R"({"Prefix":"a","Mode":"shared","Writer":"a"})", {400, "no Writer"}},
        {kRules, R"({"Prefix":"a","Mode":"mirrored","Writer":"a b"})", {400, "not the name"}},
        {kRules, R"({"Prefix":"a","Mode":"mirrored","Datacenters":[""]})", {400, "not the name"}},
        {kRules, R"({"Prefix":"a","Mode":"mirrored"})", {400, "a rule needs"}},
        {kRules,
         R"({"Prefix":"a","Mode":"mirrored","Datacenters":["No_where-1"]})",
         {409, "nothing was changed"}},
        {kRules, R"({"Prefx":"a"})", {400, "Prefx"}},
        {kDr, "{}", {400, "Standby must"}},
        {kDr, R"({"Stanby":"a"})", {400, "Stanby"}},
        {kDr, R"({"Standby":"a b"})", {400, "not the name"}},
        {kDr, R"({"Standby":"a","Primary":"A"})", {400, "different"}},
        {kDr, R"({"Standby":"a","Witness":"a"})", {400, "different"}},
        {kDr, R"({"Standby":"a","Automatic":true})", {400, "needs a Witness"}},
        {kDr, R"({"Standby":"a","FailoverAfter":"4s"})", {400, "at least 5s"}},
        {kDr, R"({"Standby":"a","FailoverAfter":"5s"})", {409, "nothing was changed"}},
        {"/v1/operator/dr/promote", "", {409, "not part of a DR pair"}},
        {"/v1/operator/dr/demote", "", {409, "not part of a DR pair"}},
        {"/v1/operator/replication/accept", "", {400, "Missing"}},
        {"/v1/operator/replication/verify?stream=none", "", {409, "no such stream"}},
        {"/v1/operator/replication/verify?source=none", "", {409, "no such stream"}}};
    In(a_);
    for (const auto& [path, body, want] : cases) e_.Write("PUT", path, body, want);
    e_.Write("DELETE", kRules, "", {400, "Missing"});
    e_.Write("DELETE", absl::StrCat(kRules, "?prefix=a"), "", {404, "not a replicated prefix"});
    e_.Expect(e_.Get(kDr).json,
              Make(R"({"Role":"none","Writable":true,"State":null,"Replication":null})"));
  }

  // Each way to write the key; those of `conditional` also compare.
  void TryWrites(size_t d, const std::string& key, const Want& plain, const Want& conditional,
                 bool is_standby = false) {
    const auto op = [&](const char* verb) {
      return absl::Substitute(R"({"KV":{"Verb":"$0","Key":"$1"}})", verb, key);
    };
    const std::string target = "/v1/kv/" + key;
    In(d).Write("PUT", target, "", plain);
    e_.Write("DELETE", target + e_.Any({"", "?recurse"}), "", plain);
    e_.Write("DELETE", "/v1/kv/" + key.substr(0, key.find('/')) + "?recurse", "", plain);
    e_.Write(e_.OneIn(2) ? "PUT" : "DELETE", target + "?cas=1", "", conditional);
    for (const char* verb : {"set", "delete", "delete-tree"})
      e_.Put("/v1/txn", Make("[$0,$1]", op("get-or-empty"), op(verb)), plain);
    e_.Put("/v1/txn", Make("[$0,$1]", op("check-not-exists"), op("set")), conditional);
    e_.Put("/v1/txn", Make("[$0]", op("delete-cas")), conditional);
    e_.Put("/v1/txn",
           Make(R"([$0,{"KV":{"Verb":"set","Key":"$1"}}])", op("check-not-exists"),
                e_.Name("elsewhere", 0)),
           is_standby ? plain : Want{});
  }

  void Mirror() {
    const std::string prefix = e_.prefix() + "m/", stream = "kv:" + prefix;
    const Json rule = Rule(prefix, "mirrored");
    Set(a_, prefix + "early", "1");
    const bool occupied = e_.OneIn(2);
    if (occupied) {
      const std::string session = Lock(b_, prefix + "own");
      In(a_).Put(kRules, rule, {409, "is locked"});
      In(b_).Put("/v1/session/destroy/" + session, {});
      Set(b_, prefix + "own", "2");
    }
    In(a_).Put(absl::StrCat(kRules, "?dry-run"), rule);
    ExpectRules({});
    for (int i = 0; i < 2; ++i) In(a_).Put(kRules, rule);
    ExpectRules(JsonList(1, rule));
    const std::string accept = "/v1/operator/replication/accept?stream=" + stream;
    if (occupied) {
      AwaitStream(b_, stream, Make(R"({"State":"held","ReplicatedIndex":0})"));
      AwaitValue(b_, prefix + "own", "2");
      e_.Put("/v1/operator/replication/verify?stream=" + stream, {}, {409, "not verified"});
      e_.Put(accept, {});
    }
    AwaitValue(b_, prefix + "early", "1");
    AwaitValue(b_, prefix + "own", "");
    AwaitReplicating(b_, stream);
    e_.Put(accept, {}, {409, "not held"});
    AwaitStream(a_, stream, {});
    e_.Put(kRules, Rule(prefix, "shared"), {409, "is already mirrored from"});
    e_.Put(kRules, Rule(e_.OneIn(2) ? prefix + "x" : e_.prefix(), "mirrored"), {409, "overlaps"});
    e_.Put(kDr, Make(R"({"Standby":"$0"})", Name(b_)), {409, "overlaps"});
    In(b_).Put(kRules, rule, {409, "is already mirrored from"});
    const Want refused = {500, "are mirrored from"};
    TryWrites(b_, prefix + "k", refused, refused);
    Set(a_, prefix + "late", "3");
    const Reply written = e_.Get("/v1/kv/" + prefix + "late");
    e_.Require(!written.headers.Has("X-Konsul-Replication-Lag"), "the writer reports a lag");
    AwaitValue(b_, prefix + "late", "3");
    e_.Require(e_.Get("/v1/kv/" + e_.prefix() + "?recurse").headers.Has("X-Konsul-Replication-Lag"),
               "the mirror reports no lag");
    e_.Expect(
        e_.Put(
              absl::StrCat("/v1/operator/replication/verify?stream=", stream, "&source=", Name(a_)),
              {})
            .json,
        Make(R"([{"Stream":"$0","Source":"$1","Equal":true,"Repairs":0}])", stream, Name(a_)));
    const Json shown =
        At(e_.Get("/v1/operator/replication").json, b_ == 0 ? "/Streams/0" : "/Streams/1");
    e_.Require(
        TextAt(shown, "/LastSuccess").starts_with("202") &&
            TextAt(shown, "/Verified").starts_with("202") && At(shown, "/LagMillis").is_int64() &&
            At(shown, "/LagMillis") != -1 && At(shown, "/ReplicatedIndex").is_int64() &&
            static_cast<uint64_t>(At(shown, "/ReplicatedIndex").get_int64()) >= written.index,
        "the stream's status is outdated: " + ToText(shown));
    In(e_.Below(2)).Write("DELETE", absl::StrCat(kRules, "?prefix=", prefix));
    ExpectRules({});
    Set(a_, prefix + "late", "4");
    Set(b_, prefix + "early", "5");
    e_.Sleep(2s);
    AwaitValue(b_, prefix + "late", "3");
  }

  void Share() {
    const std::string prefix = e_.prefix() + "s/";
    const std::string conflicts = "/v1/operator/replication/conflicts";
    for (const size_t d : {a_, b_}) {
      In(d).Write("DELETE", conflicts);
      e_.Put(absl::StrCat(kRules, "?local"), Rule(prefix, "shared"));
      Set(d, absl::StrCat(prefix, d), "1");
    }
    for (const size_t d : {a_, b_}) {
      AwaitValue(d, absl::StrCat(prefix, 1 - d), "1");
      AwaitReplicating(d, "kv:" + prefix);
      e_.Expect(e_.Get(conflicts).json, JsonList());
    }
    TryWrites(a_, prefix + "k", {}, {500, "are shared"});
    AwaitValue(b_, prefix + "0", "");
    In(a_).Write("DELETE", absl::StrCat(kRules, "?prefix=", prefix));
  }

  void FailOver() {
    const std::string name = e_.Name("service", 0);
    In(b_).Put("/v1/catalog/register",
               Make(R"({"Node":"$0","Address":"a","Service":{"Service":"$0"}})", name));
    In(a_).Write("POST", "/v1/query",
                 absl::Substitute(
                     R"({"Name":"$0","Service":{"Service":"$0","Failover":{$1}}})", name,
                     e_.OneIn(2) ? R"("NearestN":1)"
                                 : absl::Substitute(R"("Datacenters":["none","$0"])", Name(b_))));
    for (const size_t d : {b_, a_}) {
      e_.Expect(
          e_.Get("/v1/query/" + name + "/execute").json,
          Make(R"({"Datacenter":"$0","Failovers":$1,"Nodes":[{}]})", Name(d), d == a_ ? 0 : 1));
      e_.Put("/v1/catalog/register",
             Make(R"({"Node":"$0","Address":"a","Service":{"Service":"$0"}})", name));
    }
    e_.Expect(e_.Get("/v1/catalog/datacenters").json, Make(R"(["$0","$1"])", Name(a_), Name(b_)));
  }

  void ExpectAclPrimary(size_t primary) {
    for (const size_t d : {primary, 1 - primary}) {
      In(d).Await(
          kArrival, [&] { return e_.Get("/v1/operator/replication").json; },
          Make(R"({"Datacenter":"$0","Primary":{"Primary":"$1","Pending":false},"SplitBrain":[]})",
               Name(d), Name(primary)));
      e_.Expect(
          e_.Get("/v1/acl/replication").json,
          Make(R"({"Enabled":$0,"Running":$0,"SourceDatacenter":"$1","ReplicationType":"$2"})",
               d != primary, d == primary ? "" : Name(primary), d == primary ? "" : "tokens"));
    }
  }

  void MoveAcls() {
    // The federation workload has left a global token that collides with a local one.
    for (const size_t d : {1, 0}) {
      const Json tokens = In(d).Get("/v1/acl/tokens").json;
      for (size_t i = 0; tokens.is_array() && i < tokens.get_array().size(); ++i) {
        if (At(tokens.at(i), "/Description") == "")
          e_.Write("DELETE", "/v1/acl/token/" + TextAt(tokens.at(i), "/AccessorID"));
      }
    }
    for (const size_t d : {1, 0}) {
      AwaitStream(d, "acl", Make(R"({"State":"replicating","Skipped":[]})"));
      ExpectAclPrimary(1 - d);
      const Json local = In(d).Put("/v1/acl/token", Make(R"({"Local":true})")).json;
      const Json global = e_.Put("/v1/acl/token", Make("{}")).json;
      In(d).Put("/v1/operator/replication/promote", {});
      ExpectAclPrimary(d);
      In(1 - d).Get("/v1/acl/token/" + TextAt(global, "/AccessorID"));
      e_.Get("/v1/acl/token/" + TextAt(local, "/AccessorID"), {403, "ACL not found"});
      In(d).Get("/v1/acl/token/" + TextAt(local, "/AccessorID"));
    }
  }

  void ExpectPair(size_t primary, int epoch) {
    for (const size_t d : {primary, 1 - primary}) {
      // Greedy clients leave thousands of keys to copy.
      In(d).Await(
          e_.context().experiment.Get("greedy") > 0 ? 10 * kArrival : kArrival,
          [&] { return e_.Get(kDr).json; },
          Make(R"({"Datacenter":"$0","Role":"$1","Writable":$2,"SplitBrain":[],"LostWrites":0,)"
               R"("State":{"Primary":"$3","Standby":"$4","Epoch":$5,)"
               R"("Pending":false},"Replication":$6})",
               Name(d), d == primary ? "primary" : "standby", d == primary, Name(primary),
               Name(1 - primary), epoch,
               d == primary ? "null" : R"({"Stream":"dr","State":"replicating"})"));
    }
  }

  void Pair() {
    const std::string key = e_.prefix() + "dr/k", query = e_.Name("query", 0);
    const Json pair = Make(R"({"Standby":"$0"})", Name(1));
    const std::string session = Lock(1, key);
    In(0).Put(kDr, pair, {409, "is locked"});
    In(1).Put("/v1/session/destroy/" + session, {});
    for (int i = 0; i < 2; ++i) In(0).Put(kDr, pair);
    AwaitStream(1, "dr", Make(R"({"State":"held"})"));
    e_.Put(absl::StrCat(kDr, "/promote", e_.Any({"", "?force"})), {}, {409, "not in sync"});
    e_.Put("/v1/operator/replication/accept?stream=dr", {});
    ExpectPair(0, 1);
    In(1).Put(kDr, Make(R"({"Standby":"$0"})", Name(0)), {409, "already belongs"});
    In(e_.Below(2)).Put(kRules, Rule("a", "shared"), {409, "overlaps the DR pair"});
    const Want refused = {500, "read-only replica"};
    TryWrites(1, key, refused, refused, true);
    const std::string body = absl::Substitute(R"({"Name":"$0","Service":{"Service":"a"}})", query);
    e_.Write("POST", "/v1/query", body, refused);
    const std::string stored =
        "/v1/query/" + TextAt(In(0).Write("POST", "/v1/query", body).json, "/ID");
    int epoch = 1;
    for (const size_t d : {1, 0}) {
      Set(1 - d, key, d == 1 ? "1" : "2");
      e_.Put(absl::StrCat(kDr, "/promote"), {});  // no effect in the primary
      const bool demotes = e_.OneIn(2);
      e_.Expect(At(In(demotes ? 1 - d : d)
                       .Put(absl::StrCat(
                                kDr, demotes ? "/demote" : e_.Any({"/promote", "/promote?force"})),
                            {})
                       .json,
                   "/Role"),
                demotes ? "standby" : "primary");
      In(d).Get("/v1/kv/" + key + "?raw", {200, d == 1 ? "1" : "2"});
      e_.Get(stored, d == 1 ? Want{200, query} : Want{404});
      ExpectPair(d, ++epoch);
      if (d == 1) In(0).Write("DELETE", stored, "", refused), In(1).Write("DELETE", stored);
      AwaitReplicating(1 - d, "acl");
    }
    In(e_.Below(2)).Write("DELETE", kDr);
    for (const size_t d : {a_, b_}) Set(d, key, "3");
  }

  Episode& e_;
  const size_t a_, b_;  // the two datacenters, in either order
};

constexpr Model kModel = {
    .setting = "replicationModel",
    .oracle = "replication-model",
    .run = [](Episode& episode, const std::string&) { Client(episode).Run(); },
    .needs_calm = true};

}  // namespace

WorkloadType ReplicationModel() { return ModelType<kModel>(); }

}  // namespace konsul::workloads
