// One real datacenter among scripted ones: which roles it adopts, when it holds a lease, which lag
// it reports, how often it makes contact, and where it sends ACL requests
// (docs/internals/federation.md#roles, docs/guides/federation.md#acls-across-datacenters).
#include "absl/strings/match.h"
#include "core/acl/commands.h"
#include "core/federation/commands.h"
#include "sim/trials/federation/lab.h"

namespace konsul::federation::trial {
namespace {

std::string Show(const Role& role) {
  if (role.epoch == 0) return "none";
  return Substitute("$0 at $1 with $2/$3, pending $4, forced $5, setup $6", role.primary,
                    role.epoch, role.standby, role.witness, role.pending, role.forced, role.pair);
}

Role AnyRole(Lab& lab, bool dr) {
  Role role{lab.Below(4), lab.Any({"a", "b", dr ? "b" : "c"})};
  role.previous = role.primary == "a" ? "b" : "a";
  if (dr) role.standby = lab.OneIn(12) ? "c" : role.previous, role.pair = lab.OneIn(12) ? "x" : "";
  role.pending = lab.OneIn(2), role.forced = lab.OneIn(2);
  return role.epoch == 0 ? Role() : role;
}

// Within an epoch, a promotion is first planned, then forced, then complete.
bool IsLater(const Role& theirs, const Role& ours) {
  const auto phase = [](const Role& role) { return role.pending ? 0 + role.forced : 2; };
  return theirs.epoch > ours.epoch ||
         (theirs.epoch == ours.epoch && theirs.primary == ours.primary &&
          phase(theirs) > phase(ours));
}

void Adoption(Lab& lab) {
  const std::string configured = lab.Any({"", "a", "b"});
  Site& site = lab.Add("a", {.primary = configured});
  site.leads = false;
  for (int i = 0; i < 150; ++i) {
    site.Reconfigure([](Settings& next) { next.acl = next.dr = {}; });
    site.Reconfigure([&](Settings& next) {
      next.acl = AnyRole(lab, false), next.dr = AnyRole(lab, true);
      if (next.acl.primary != "a") next.acl.previous = lab.Any({"a", "c"});
    });
    const Settings before = site.settings();
    Role acl = before.acl, dr = before.dr;
    const Contact theirs{"b", lab.OneIn(2) ? AnyRole(lab, false) : Role(), AnyRole(lab, true)};
    // Without a role, a datacenter joins as the initial primary, or follows one that has moved.
    const bool joins = theirs.acl.epoch == 1 ? theirs.acl.primary == "a" && configured != "b"
                                             : !configured.empty();
    if ((acl.epoch > 0 || joins) && IsLater(theirs.acl, acl)) acl = theirs.acl;
    if (std::set{dr.primary, dr.standby} == std::set{theirs.dr.primary, theirs.dr.standby} &&
        dr.pair == theirs.dr.pair && IsLater(theirs.dr, dr)) {
      dr = theirs.dr;
      // The ACL role moves with the DR role, by force only to a datacenter that has its rows.
      if (before.dr.IsLedBy("a") && acl.IsLedBy("a") && dr.pending && !dr.forced)
        acl = {.epoch = acl.epoch + 1, .primary = dr.primary, .pending = true};
      if (dr.IsLedBy("a") && dr.forced && (before.acl.IsLedBy("a") || before.acl.previous == "a")) {
        if (acl.primary == "b") acl = {.epoch = acl.epoch + 1, .primary = "a", .forced = true};
        if (acl.primary == "a" && acl.pending) acl.pending = false, acl.forced = true;
      }
    }
    lab.Note(StrCat("has ", Show(before.acl), "; ", Show(before.dr)));
    lab.Note(StrCat("hears ", Show(theirs.acl), "; ", Show(theirs.dr)));
    // Another change may come between the read and the commit, but not for ever.
    uint64_t races = lab.OneIn(8) ? lab.Between(9, 10) : 0;
    const bool changes = Show(acl) != Show(before.acl) || Show(dr) != Show(before.dr);
    const bool starves = races == 10 && changes;
    site.before_commit = [&](Text) {
      if (races > 0) --races, site.Reconfigure([](Settings& next) { ++next.verifications; });
    };
    const uint64_t index = site.index(), lines = site.log.size();
    const Contact ours = site.Greet(theirs, starves ? 500 : 200);
    site.before_commit = nullptr;
    if (starves) continue;
    lab.Equal("ACL role", Show(ours.acl), Show(acl));
    lab.Equal("DR role", Show(ours.dr), Show(dr));
    lab.Require(changes || site.index() == index, "no command without a change");
    const uint64_t moved = (Show(acl) != Show(before.acl)) + (Show(dr) != Show(before.dr));
    lab.Within("log lines about roles", site.log.size() - lines, moved, moved);
  }
  site.Greet({.dr = {.previous = "unknown"}, .if_unreachable = true}, 409);
  for (const size_t size : {128, 129}) site.Greet({std::string(size, 'b')}, size > 128 ? 400 : 200);
}

// Only a peer that confirms this very role grants a lease.
void Leases(Lab& lab) {
  const Role role{2, "a", "b", "c", "p"};
  Site& site = lab.Add("a");
  lab.names = {"a", "b", "c"};
  site.Reconfigure([&](Settings& next) { next.dr = role; });
  enum { kConfirms, kDown, kOlder, kPending, kOtherSetup, kRival, kOtherPair, kHalfPair, kKinds };
  std::map<std::string, uint64_t> kinds;
  Instant asked;
  lab.on_request = [&](Message& message) {
    const uint64_t kind = kinds[message.to];
    Role theirs = role;
    if (kind == kOlder) --theirs.epoch;
    if (kind == kPending) theirs.pending = true;
    if (kind == kOtherSetup) theirs.pair = "q";
    if (kind == kRival) std::swap(theirs.primary, theirs.standby);
    if (kind == kOtherPair) theirs.primary = "d";
    if (kind == kHalfPair) theirs.primary = "b", theirs.standby = "d";
    if (kind != kDown) message.Respond(Contact{.from = message.to, .dr = theirs});
    if (kind == kConfirms) asked = lab.now() - Lab::kLatency;
  };
  const auto expect_lease = [&](bool leased) {
    site.Expect(kDr, Substitute("{'Role':'primary','Writable':$0}", leased));
    lab.Require(site.Metric("dr_writable") == leased, "the metric to show the lease");
    lab.Require(site.replication().CheckRestore().ok() == leased, "restores only under a lease");
  };
  for (const size_t kind : lab.Shuffled(kKinds + 2)) {
    const std::string first = lab.Any({"b", "c"});
    kinds = {{"b", kDown}, {"c", kDown}};
    if (kind >= kKinds) kinds = {{"b", lab.Below(kKinds)}, {"c", lab.Below(kKinds)}};
    kinds[first] = kind % kKinds;
    const auto count = [&](uint64_t each) { return (kinds["b"] == each) + (kinds["c"] == each); };
    lab.Note(StrCat("peers of kinds ", kinds["b"], " and ", kinds["c"]));
    site.Restart();
    site.quorum = false;
    lab.Equal("a write before the tables are current", site.Set(Key("k"), "v"),
              "No cluster leader");
    site.quorum = true;
    const Instant begun = lab.now();
    const bool leased = count(kConfirms) > 0;
    lab.Contains("a write", site.Set(Key("k"), "v"), leased ? "ok" : "has no lease");
    const uint64_t wait = leased || count(kDown) == 2 ? 0 : 2000;
    lab.Within("milliseconds until the response", lab.MillisSince(begun), wait, wait + 30);
    site.barriers = 0;
    lab.Equal("a local write", site.Set(Object(Table::kAclTokens, 1), "v", true), "ok");
    lab.Within("read barriers of a later write", site.barriers, 0, 0);
    lab.Sleep(1100ms);
    expect_lease(leased);
    const uint64_t splits = count(kOtherSetup) + count(kRival);
    lab.Equal("split brains", StrCat(site.Metric("replication_split_brain")), StrCat(splits));
    const size_t lines = site.CountLog("error");
    lab.Require((lines > 0) == (splits > 0), "split brains in the log");
    lab.Sleep(1s);
    lab.Within("lines about a lasting split brain", site.CountLog("error"), lines, lines);
    for (const char* path : {kDr, kStatus}) {
      site.Call("GET", path, "", 200, count(kRival) > 0 ? "two DR primaries" : "");
      site.Call("GET", path, "", 200, count(kOtherSetup) > 0 ? "different setups" : "");
    }
    if (kind != kConfirms) continue;
    kinds[first] = kDown;
    lab.Sleep(asked + 10s - 1ms - lab.now());
    expect_lease(true);
    lab.Contains("a write at the end of the lease", site.Set(Key("k"), "w"), "lost its lease");
    expect_lease(false);
  }
}

// The lag is the age of the latest contact whose position the cursor has reached.
void Lag(Lab& lab) {
  struct Stream {
    std::string name, source;
    uint64_t head = 0;
    Cursor cursor;
    std::vector<std::pair<Instant, uint64_t>> heads;  // valid ones, by the time of the request
    std::optional<Instant> reached;
  };
  std::vector<Stream> streams = {{"kv:m/", "a"}, {"kv:s/", "a"}, {"kv:s/", "c"}};
  Site& site = lab.Add("b");
  const Instant started = lab.now();
  lab.Require(!site.replication().LagOf("", true) && site.Readings().empty(),
              "no lag and no metrics without replication");
  site.leads = false;
  lab.names = {"a", "b", "c"};
  site.Reconfigure([](Settings& next) {
    next.rules = {{"m/", "mirrored", "a", {"a", "b", "c"}}, {"s/", "shared", "", {"a", "b", "c"}}};
  });
  lab.latency = {};
  site.quorum = false;  // lag is known without a leader
  Instant contacted;
  lab.on_request = [&](Message& message) {
    contacted = lab.now();
    Contact contact{message.to};
    for (Stream& each : streams) {
      if (each.source != message.to) continue;
      const uint64_t flaw = lab.Below(8);
      each.head += lab.Below(3);
      contact.positions.push_back(
          {each.name, flaw == 0 ? "other" : "cluster", flaw == 1 ? "other" : "history", each.head});
      if (flaw > 1) each.heads.emplace_back(contacted, each.head);
    }
    message.Respond(contact);
  };
  lab.Sleep(500ms);
  for (int round = 0; round < 25; ++round) {
    // Half of the rounds follow a contact so closely that the lag may be 0.
    lab.Sleep(contacted + 1010ms + (lab.OneIn(2) ? 100us : 400ms) - lab.now());
    std::vector<int64_t> lags;
    double sum = 0;
    for (Stream& each : streams) {
      Cursor& cursor = each.cursor;
      cursor.stream = each.name, cursor.source = each.source;
      cursor.cluster = "cluster", cursor.history = "history";
      cursor.complete = cursor.complete || lab.OneIn(3);
      if (lab.OneIn(2)) cursor.sequence = lab.Between(cursor.sequence, each.head);
      cursor.scan = round % 4 == 3 ? "behind" : "";  // the page ended before the source's head
      lab.Equal("a batch", site.Apply(Replicate{cursor}), "ok");
      ++cursor.version;
      for (const auto& [asked, head] : each.heads) {
        if (cursor.complete && cursor.scan.empty() && head <= cursor.sequence) each.reached = asked;
      }
      lags.push_back(each.reached ? ToMillis(lab.now() - *each.reached) : -1);
      sum += ToSeconds(lab.now() - each.reached.value_or(started));
    }
    const auto json = [&](size_t i) {
      return Substitute("{'LagMillis':$0,'State':'$1'}", lags[i],
                        lags[i] < 0 ? "syncing" : "replicating");
    };
    site.Expect(kStatus, Substitute("{'Streams':[$0,$1,$2]}", json(0), json(1), json(2)));
    lab.Require(std::abs(site.Metric("replication_lag_seconds") - sum) < 0.01,
                "the lag, or the uptime while it is unknown, as a metric");
    const auto worst = [](int64_t a, int64_t b) { return a < 0 || b < 0 ? -1 : std::max(a, b); };
    const int64_t shared = worst(lags[1], lags[2]);
    for (const auto& [key, prefix, lag] : {std::tuple("m/k", false, lags[0]),
                                           {"s", true, shared},
                                           {"s", false, -2},
                                           {"x", true, -2},
                                           {"", true, worst(lags[0], shared)}}) {
      lab.Equal(StrCat("lag of a read of ", key),
                StrCat(site.replication().LagOf(key, prefix).value_or(-2)), StrCat(lag));
    }
  }
}

// Every second with sources, failing peers and those at another epoch; otherwise every ten.
void Rates(Lab& lab) {
  Site& site = lab.Add("a", {.primary = lab.Any({"", "a"})});
  site.leads = false;
  lab.names = {"", "a", "source", "other", "down", "behind"};
  std::map<std::string, uint64_t> contacts;
  lab.on_request = [&](Message& message) {
    ++contacts[message.to];
    if (message.to != "down")
      message.Respond(
          Contact{message.to, {message.to == "behind" ? 0 : site.settings().acl.epoch, "a"}});
  };
  const auto expect = [&](Duration time, const std::map<std::string, uint64_t>& expected) {
    contacts.clear();
    lab.Sleep(time);
    for (const std::string& name : lab.names) {
      const uint64_t count = expected.contains(name) ? expected.at(name) : 0;
      lab.Within("contacts with " + name, contacts[name], count - count / 10,
                 count + (count > 0 && time < 1s));
    }
  };
  lab.Sleep(1s);
  site.tables.reads = {};
  expect(2s, {});
  lab.Require(site.tables.reads == decltype(site.tables.reads)(), "no work without replication");
  site.Reconfigure([](Settings& next) { next.dr = {1, "source", "a"}; });
  expect(2500ms, {{"source", 3}});
  lab.names.erase("");
  site.Reconfigure([](Settings& next) { next.acl = {2, "a"}; });
  expect(200ms, {{"source", 1}, {"other", 1}, {"down", 1}, {"behind", 1}});
  expect(10s, {{"source", 10}, {"other", 1}, {"down", 10}, {"behind", 10}});
  site.Reconfigure([](Settings& next) { next.dr = {}; });
  expect(200ms, {{"source", 1}, {"other", 1}, {"down", 1}, {"behind", 1}});
  site.Reconfigure([](Settings& next) { next.acl = {}; });
  lab.Sleep(200ms);
  expect(2s, {});
}

// A leader that has no role to take over does nothing while its peers are down.
void Rest(Lab& lab) {
  const Role automatic = {2, "a", "b", "c", "", true, 5s, false, true, "b"};
  const Role moving = {.epoch = 2, .primary = "b", .standby = "a", .pending = true, .forced = true};
  const Role uncopied = {.epoch = 2, .primary = "a", .pending = true, .previous = "b"};
  for (const auto& roles :
       {std::pair(Role{.epoch = 2, .primary = "a", .forced = true}, automatic),
        {moving, moving},
        {Role(), Role{.epoch = 2, .primary = "a", .standby = "b", .forced = true}},
        {uncopied, automatic},
        {Role(), Role{2, "b", "c", "a", "", true, 5s}}}) {
    Site& site = lab.Add("a");
    site.Reconfigure([&](Settings& next) { std::tie(next.acl, next.dr) = roles; });
    lab.Sleep(6s);
    lab.Within("attempts to change a role", site.barriers + site.CountLog("failover"), 0, 0);
  }
}

void ExpectOwner(Lab& lab, Site& site, const std::string& primary) {
  const std::string elsewhere = site.config.acls && primary != "a" ? primary : "";
  const std::string local = Uuid(1), global = Uuid(2);
  const std::tuple<std::string, std::string, std::string, bool> kRequests[] = {
      {lab.Any({"policy", "role/x", "bootstrap", "import/policy"}), "", "", true},
      {lab.Any({"auth-method", "login", "import/binding-rule"}), "", SecretOf(global), false},
      {"token", lab.Any({"", "{}", R"({"Local":false})"}), SecretOf(local), true},
      {"token", R"({"Local":true})", "", false},
      {"token/" + local + lab.Any({"", "/clone"}), "", "", false},
      {"token/" + (lab.OneIn(2) ? global : Uuid(3)), R"({"Local":true})", "", true},
      {"logout", "", SecretOf(local), false},
      {"logout", R"({"Local":true})", SecretOf(global), true}};
  for (const auto& [path, body, token, is_global] : kRequests) {
    const bool reads = lab.OneIn(6), is_acl = !lab.OneIn(6);
    http::Request request = http::Request::Make(reads ? "GET" : "PUT", "", body);
    request.path = (is_acl ? "/v1/acl/" : "") + path;
    request.headers.Set("X-Consul-Token", token);
    lab.Equal(StrCat("owner of ", request.method, " ", request.path, " ", body),
              site.OwnerOf(request), is_global && is_acl && !reads ? elsewhere : "");
  }
  for (const std::string& id : {local, global, Uuid(3)}) {
    lab.Equal("forwarded token", site.replication().PortableToken(SecretOf(id)),
              id == local ? "" : SecretOf(id));
  }
}

// primary_datacenter decides until a promotion has moved the role.
void Routing(Lab& lab) {
  Site& site = lab.Add("a");
  site.Set(Object(Table::kAclTokens, 1), "local", true);
  site.Set(Object(Table::kAclTokens, 2), "global");
  for (int round = 0; round < 25; ++round) {
    const std::string configured = lab.Any({"", "a", "b", "c"});
    site.config = {.acls = !lab.OneIn(4), .primary = configured};
    Role role = round == 0 ? Role() : AnyRole(lab, false);
    role.pending = role.pending && role.epoch > 1, role.forced = false;
    site.Reconfigure([&](Settings& next) { next.acl = role; });
    site.Restart();
    const std::string wanted = configured.empty() ? "a" : configured;
    const std::string primary = role.epoch > 0 ? role.primary : wanted;
    lab.Note(StrCat("configured ", configured, ", role ", Show(role)));
    lab.Require(site.replication().OwnsAcls() == (primary == "a" && !role.pending),
                "exactly the ACL primary to own the ACLs");
    ExpectOwner(lab, site, primary);
    lab.Equal("primary in the WAN pool", site.InitialPrimary(),
              site.config.acls && role.epoch < 2 ? configured : "");
    if (role.epoch < 2 && primary != wanted) role = configured.empty() ? Role() : Role{1, wanted};
    if (role.epoch == 0 && wanted != "a") role = {1, wanted};
    // The primary publishes each certificate of its CA once.
    const acl::Authority authority{{}, StrCat("certificate ", round)};
    site.Apply(acl::Store{acl::Store::Mode::kReplace, {authority}});
    const size_t roots = site.tables[Table::kRoots].size() + role.IsLedBy("a");
    lab.Sleep(300ms);
    const uint64_t index = site.index();
    lab.Sleep(300ms);
    lab.Equal("ACL role", Show(site.settings().acl), Show(role));
    lab.Within("idle commands", site.index() - index, 0, 0);
    lab.Equal("a root that is not the primary's or has no ID",
              site.Apply(PublishRoot{{role.IsLedBy("a") ? "" : "id"}}), "no");
    lab.Within("CA roots", site.tables[Table::kRoots].size(), roots, roots);
    if (role.IsLedBy("a"))
      site.Call("GET", StrCat(kStatus, "/roots"), "", 200, authority.certificate);
    site.Call("GET", "/v1/acl/replication", "", site.config.acls ? 200 : 401);
  }
}

// A secondary waits up to 2 s for the changes that the primary has, and not when that is futile.
void CatchUp(Lab& lab) {
  Site &a = lab.Add("a", {true, "a"}), &b = lab.Add("b", {true, "a"});
  const auto expect = [&](Site& site, bool current, uint64_t millis) {
    const Instant begun = lab.now();
    lab.Require(site.replication().CatchUp() == current, "CatchUp to tell whether it succeeded");
    lab.Within("milliseconds to catch up", lab.MillisSince(begun), millis, millis + 60);
    if (current) lab.Equal("after catching up, row", b.Read("acl"), a.Read("acl"));
  };
  expect(b, false, 0);
  lab.Sleep(2s);
  expect(a, false, 0);
  a.Apply(acl::Store{.rows = {acl::Authority{{}, "certificate"}}});
  lab.Sleep(300ms);
  b.Expect(StrCat(kStatus, "/roots"), "[{'Certificate':'certificate','Datacenter':'a'}]");
  for (const size_t i : lab.Shuffled(3)) {
    const uint64_t delay = std::array{0, 300, 2500}[i];
    lab.on_response = [&](Message& each) { each.delay = milliseconds(each.pull() ? delay : 0); };
    a.Set(Object(Table::kAclTokens, i), "new");
    expect(b, delay < 2000, std::min<uint64_t>(delay, 2000));
    lab.Sleep(milliseconds(lab.Between(600, 900)));
  }
  lab.on_response = [](Message& each) { each.delay = each.pull() ? 5s : 0s; };
  b.Restore(b.Snapshot());
  expect(b, false, 2000);
  lab.Cut("a", "b");
  expect(b, false, 0);
}

}  // namespace

void TryContacts(sim::TrialRun& run) {
  Lab::Run(run, "contact", {Adoption, Adoption, Leases, Lag, Rates, Rest, Routing, CatchUp});
}

}  // namespace konsul::federation::trial
