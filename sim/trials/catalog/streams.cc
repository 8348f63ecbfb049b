// Service streams (docs/reference/api/stream.md#services). Clients with random filters and rights
// read at random speeds, disconnect and resume while the catalog changes. At each event ID, a
// client's state must equal the catalog at that index. Further oracles bound what is sent, when a
// client may wait, and what the server holds for it.
#include <deque>
#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "core/catalog/stream.h"
#include "sim/trials/catalog/server.h"

namespace konsul::sim::catalog_trials {
namespace {

using Step = http::BodyStream::Step;
using View = std::map<std::string, std::string>;  // versions of each instance's rows, by key

constexpr Duration kKeepAlive = 10s;
constexpr size_t kInstanceBytesMax = 2500;

struct Client {
  bool IsWaiting() const { return stream != nullptr && waits && !stream->wakes->woken(); }

  std::set<std::string> services;  // empty: all
  bool passing = false;
  Rights rights;
  View view, parts;  // as of `id`; and of an incomplete event, with "" for null
  uint64_t id = 0;
  std::shared_ptr<http::BodyStream> stream;
  bool needs_state = false, in_event = false, waits = false;
  enum { kNo, kMaybe, kYes } queued = kNo;  // for another stream's long event to end
  Instant heard;
};

struct Event {
  std::string name;  // empty: a comment
  Json data;
  size_t bytes = 0;
};

Event ParseEvent(absl::string_view text) {
  Event event;
  for (absl::string_view line : absl::StrSplit(text, '\n')) {
    if (absl::ConsumePrefix(&line, "event: ")) event.name = std::string(line);
    if (!absl::ConsumePrefix(&line, "data: ")) continue;
    event.data = checkers::MustParse(line);
    event.bytes = line.size();
  }
  return event;
}

class Streams {
 public:
  explicit Streams(Server& s) : s_(s), run_(s.run), shared_(s.node().streams) {
    for (int i = 0; i < 25; ++i) Change();
  }

  void Run() {
    for (int step = 0; step < 350 && run_.ok(); ++step) {
      Client& client = clients_[s_.Below(std::size(clients_))];
      const uint64_t action = s_.Below(20);
      if (action < 5) {
        Change();
      } else if (action == 5) {
        s_.env.Sleep(s_.OneIn(2) ? 5s : kKeepAlive).IgnoreError();
      } else if (action == 6 || client.stream == nullptr) {
        Connect(client);
      } else {
        for (uint64_t n = s_.OneIn(2) ? 1 : 8; n > 0 && client.stream != nullptr; --n) Read(client);
      }
      CheckShared();
    }
    for (Client& client : clients_) Disconnect(client);
    CheckShared();
  }

 private:
  void Change() {
    Rows rows = past_.empty() ? Rows() : past_.rbegin()->second;
    s_.Change(rows);
    past_[s_.applied()] = std::move(rows);
  }

  // With `filtered`, only instances that match the client's `passing`.
  View ViewAt(const Client& client, uint64_t index, bool filtered) const {
    const Rows& rows = past_.at(index);
    View view;
    for (const auto& [key, each] : rows.services) {
      if (!client.rights.Reads(each.name) || !client.rights.Reads(each.node) ||
          (!client.services.empty() && !client.services.contains(Lower(each.name))))
        continue;
      std::string version =
          absl::StrCat(rows.FindNode(each.node)->modify_index, " ", each.modify_index);
      bool passes = true;
      for (const Check* check : rows.ChecksOf(each)) {
        absl::StrAppend(&version, " ", check->modify_index);
        passes = passes && check->status == "passing";
      }
      if (filtered && client.passing && !passes) continue;
      view[absl::StrCat(Lower(each.name), "/", Lower(each.node), "/",
                        absl::StrReplaceAll(Lower(each.id), {{"%", "%25"}, {"/", "%2F"}}))] =
          version;
    }
    return view;
  }

  // The client's instances that have changed since its last event.
  std::set<std::string> Changed(const Client& client) const {
    std::set<std::string> keys;
    View before = ViewAt(client, client.id, false);
    for (uint64_t index = client.id + 1; index <= s_.applied(); ++index) {
      View after = ViewAt(client, index, false);
      std::vector<std::pair<std::string, std::string>> differing;
      absl::c_set_symmetric_difference(before, after, std::back_inserter(differing));
      for (const auto& [key, version] : differing) keys.insert(key);
      before = std::move(after);
    }
    return keys;
  }

  size_t Count(bool (*is)(const Client&)) const {
    return static_cast<size_t>(absl::c_count_if(clients_, is));
  }
  size_t Queued() const {
    return Count([](const Client& each) { return each.queued != Client::kNo && each.IsWaiting(); });
  }
  void CheckShared() {
    const size_t open = Count([](const Client& each) { return each.stream != nullptr; });
    const size_t reading = Count([](const Client& each) { return each.in_event; });
    run_.Expect(shared_.open == open && shared_.states == reading &&
                    s_.meter.open_reads == reading && reading <= shared_.options.states_max,
                "resources", open, " streams are open and ", reading, " within an event, but the ",
                "server counts ", shared_.open, " and ", shared_.states, ", and holds ",
                s_.meter.open_reads, " transactions");
  }

  void Disconnect(Client& client) {
    client.stream = nullptr;
    client.in_event = client.waits = false;
    client.parts.clear();
  }

  void Connect(Client& client) {
    Disconnect(client);
    if (client.id == 0 || s_.OneIn(3)) {
      client = {.passing = s_.OneIn(3), .rights = s_.DrawRights()};
      for (uint64_t n = s_.OneIn(2) ? 0 : s_.Below(4); n > 0; --n)
        client.services.insert(Lower(s_.AnyName('s')));
    }
    // The index is unusable after a change of rights, or if it is from another cluster's history.
    const uint64_t odd = client.id == 0 ? 2 : s_.Below(6);
    const bool regranted = odd == 0 && client.rights.identity != nullptr, ahead = odd == 1;
    if (client.rights.identity != nullptr)
      client.rights.identity->changed = Index(client.id + (regranted ? 1 : 0));
    std::string target = absl::StrCat("/v1/stream/services?passing=", client.passing,
                                      "&index=", ahead ? s_.applied() + 1 : client.id);
    Texts permissions;
    for (const std::string& name : client.services) {
      target += "&service=" + name;
      permissions.push_back("service:read " + name + (client.rights.Reads(name) ? "" : " denied"));
    }
    if (permissions.empty()) permissions = {"service:read *"};
    permissions.insert(permissions.begin() + 1, "node:read *");
    client.needs_state = client.id == 0 || regranted || ahead;
    client.heard = s_.env.clock.Now();
    const bool leaderless = s_.OneIn(6), stale = ahead && s_.OneIn(2);
    s_.cluster.on_barrier = [=] {
      return leaderless ? absl::UnavailableError("No cluster leader") : absl::OkStatus();
    };
    const Reply reply = s_.Ask("GET", target + (stale ? "&stale" : ""), "", client.rights);
    s_.cluster.on_barrier = nullptr;
    const bool refused =
        client.services.size() > shared_.options.prefixes_max || (leaderless && client.needs_state);
    run_.Expect((reply.events == nullptr) == refused, "opening", target, " returns ", reply.status);
    run_.Expect(reply.permissions == permissions, "audit", "records ", Joined(reply.permissions));
    if (stale && reply.events != nullptr) {
      std::string text;
      run_.Expect(reply.events->Next(text).value_or(Step::kEnd) == Step::kWaits, "opening",
                  "a stale stream does not wait for the server to catch up: ", text);
    } else {
      client.stream = reply.events;
    }
    if (client.stream == nullptr && client.needs_state) client.id = 0;
  }

  void Read(Client& client) {
    const Instant now = s_.env.clock.Now();
    if (client.IsWaiting() && now < client.stream->deadline) {
      run_.Expect(client.queued != Client::kNo || Changed(client).empty(), "missed-change",
                  "a waiting stream is not woken");
      return;
    }
    client.stream->wakes = nullptr;
    client.waits = false;
    const bool lost = shared_.changes.floor().value > client.id, was_in_event = client.in_event;
    const bool full = shared_.states == shared_.options.states_max;
    const size_t queued = Queued();
    const bool must_wake =
        Count([](const Client& c) { return c.queued == Client::kYes && c.IsWaiting(); }) > 0;
    const Table missing = !s_.OneIn(25) ? Table::kNone
                          : s_.OneIn(2) ? Node::kTable
                                        : Service::kTable;
    s_.meter.lens = [missing](Table table, absl::string_view, absl::string_view value) {
      return table == missing ? std::nullopt : std::optional(value);
    };
    std::string text;
    const absl::StatusOr<Step> step = client.stream->Next(text);
    s_.meter.lens = nullptr;
    run_.Note("client ", &client - clients_, " at ", client.id, " gets ", text.substr(0, 150));
    if (!step.ok()) {
      run_.Expect(missing != Table::kNone, "result", step.status().message());
      client.id = 0;
      return Disconnect(client);
    }
    const Event event = ParseEvent(text);
    client.waits = *step == Step::kWaits;
    if (event.name == "state" || event.name == "change") {
      run_.Expect(client.needs_state ? event.name == "state"
                                     : event.name == "change" || lost || was_in_event,
                  "resuming", "unexpected ", event.name, " event");
      Take(client, event);
      run_.Expect(!was_in_event || client.in_event || !must_wake || Queued() < queued, "queueing",
                  "the end of a long event wakes no queued stream");
    } else {
      TakeSilence(client, event, full, lost);
    }
    if (!client.waits) client.heard = now;
  }

  void Take(Client& client, const Event& event) {
    const bool whole = event.name == "state";
    const size_t piece = shared_.options.piece_bytes;

    client.in_event = At(event.data, "/More") == true;
    run_.Expect(event.bytes < piece + kInstanceBytesMax &&
                    (!client.in_event || event.bytes >= piece || !client.rights.levels.empty()),
                "chunk-size", "a chunk has ", event.bytes, " bytes; the limit is ", piece);
    const std::set<std::string> changed = whole ? std::set<std::string>() : Changed(client);
    const Json& instances = At(event.data, "/Instances");
    if (!run_.Expect(instances.is_object() && (whole || !instances.get_object().empty()), "result",
                     "an event has no instances"))
      return;
    for (const auto& member : instances.get_object()) {
      const Json& each = member.value();
      const std::string key(member.key());
      std::string version = absl::StrCat(NumberAt(each, "/Node/ModifyIndex"), " ",
                                         NumberAt(each, "/Service/ModifyIndex"));
      for (const Json& check : Items(At(each, "/Checks")))
        absl::StrAppend(&version, " ", NumberAt(check, "/ModifyIndex"));
      run_.Expect(client.parts.emplace(key, each.is_null() ? "" : version).second &&
                      (whole ? !each.is_null() : changed.contains(key)),
                  "needless-instance", key, " is repeated, hidden or unchanged");
    }
    if (client.in_event) return;
    if (whole) client.view.clear();
    for (const auto& [key, version] : std::exchange(client.parts, {})) client.view[key] = version;
    std::erase_if(client.view, [](const auto& each) { return each.second.empty(); });
    client.needs_state = false;
    Advance(client, NumberAt(event.data, "/Index"));
  }

  // A progress event, a comment, or nothing.
  void TakeSilence(Client& client, const Event& event, bool full, bool lost) {
    const bool behind = client.needs_state || !Changed(client).empty();
    // Only an event of several chunks may have to wait for others.
    const bool is_short = !client.needs_state && !lost && Changed(client).size() == 1;
    run_.Expect(!client.in_event && (!behind || (full && !is_short)), "missed-change",
                "a stream stalls");
    // After a loss of history, a stream without changes may be queued for a state, too.
    const bool may_queue = full && (behind || lost);
    client.queued = behind ? Client::kYes : may_queue ? Client::kMaybe : Client::kNo;
    const Instant due = client.heard + kKeepAlive;
    run_.Expect(client.waits ? s_.env.clock.Now() < due && client.stream->deadline == due
                             : s_.env.clock.Now() >= due,
                "keep-alive", "it is not sent after exactly 10 s of silence");
    if (client.waits) return;
    run_.Expect(event.name == "progress" ? !behind && client.id < s_.applied() &&
                                               NumberAt(event.data, "/Index") == s_.applied()
                                         : may_queue || client.id == s_.applied(),
                "progress", "unexpected keep-alive at index ", client.id);
    if (event.name == "progress") Advance(client, NumberAt(event.data, "/Index"));
  }

  void Advance(Client& client, uint64_t id) {
    run_.Expect(id >= client.id && past_.contains(id) && client.view == ViewAt(client, id, true),
                "result", "the state at event ", id, " differs from the catalog");
    if (run_.ok()) client.id = id;
  }

  Server& s_;
  TrialRun& run_;
  api::Streams& shared_;
  std::map<uint64_t, Rows> past_;  // by index
  Client clients_[5];
};

// One command changes about as many instances as an event may name. Reading them takes several
// time slices, also for a client that may see none of them.
void CheckBulk(Server& s) {
  const size_t count = catalog::ServiceStream::kChangedMax + s.Below(2);
  Register command{.node = {.name = "bulk"}};
  for (size_t i = 0; i < count; ++i)
    command.services.push_back({.node = "bulk", .id = absl::StrCat(i), .name = "bulk"});
  const uint64_t before = s.applied();
  s.Apply(command);
  Rights limited;
  while (limited.levels.empty()) limited = s.DrawRights();
  for (const bool hidden : {false, true}) {
    const Reply reply =
        s.Ask("GET", absl::StrCat("/v1/stream/services?tag=none&index=", hidden ? 0 : before), "",
              hidden ? limited : Rights());
    if (!s.run.Expect(reply.events != nullptr, "opening", reply.body)) return;
    const uint64_t switches = s.env.scheduler.switches();
    s.meter.busiest_turn = 0;
    std::string text;
    reply.events->Next(text).IgnoreError();
    const uint64_t yields = s.env.scheduler.switches() - switches;
    const bool whole = hidden || count > catalog::ServiceStream::kChangedMax;
    s.run.Expect(ParseEvent(text).name == (whole ? "state" : "change"), "resuming", count,
                 " changes cause the wrong event: ", text.substr(0, 50));
    s.run.Expect(hidden ? s.meter.busiest_turn < 100 : yields >= 3 && yields <= 4, "time-slice",
                 count, " instances take ", yields, " yields, with up to ", s.meter.busiest_turn,
                 " rows between them");
  }
}

// A server that is behind the client's index catches up, and then resumes without a state.
void CheckCatchUp(Server& s) {
  s.cluster.on_barrier = [&s] { return s.Apply("", false).status(); };
  const Reply reply = s.Ask("GET", absl::StrCat("/v1/stream/services?index=", s.applied() + 1));
  s.cluster.on_barrier = nullptr;
  std::string text;
  s.run.Expect(
      reply.events != nullptr && reply.events->Next(text).value_or(Step::kEnd) == Step::kWaits,
      "resuming", "after catching up, the server sends ", text);
}

}  // namespace

void StreamTrial(TrialRun& run) {
  for (const size_t history : {6U, 1000U}) {
    Server::Run(run,
                {.streams = {.states_max = 1 + run.random().Below(3) / 2,
                             .prefixes_max = 2,
                             .piece_bytes = 100 + run.random().Below(1000)},
                 .changes = {.changes_max = history}},
                [](Server& s) {
                  Streams(s).Run();
                  CheckCatchUp(s);
                });
  }
  Server::Run(run, {.streams = {.piece_bytes = 1000}}, CheckBulk);
}

}  // namespace konsul::sim::catalog_trials
