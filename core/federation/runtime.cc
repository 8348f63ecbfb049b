#include "core/federation/runtime.h"

#include <set>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/reply.h"
#include "core/api/runtimes.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/federation/feature.h"
#include "core/federation/journal.h"
#include "core/federation/roles.h"
#include "core/federation/transfer.h"
#include "core/record/codec.h"

namespace konsul::federation {
namespace {

constexpr Duration kTick = 100ms;
// With the sources of streams and the members of a DR pair; with all others.
constexpr Duration kContactInterval = 1s, kRareContactInterval = 10s;
constexpr Duration kContactTimeout = 5s, kCatchUpTimeout = 2s, kPoll = 10ms;
constexpr size_t kSamplesMax = 64;

std::set<std::string> ClosePeersOf(const Settings& settings) {
  std::set<std::string> peers = {settings.dr.primary, settings.dr.standby, settings.dr.witness};
  for (const Inflow& inflow : InflowsOf(settings)) peers.insert(inflow.source);
  peers.erase("");
  peers.erase(settings.self);
  return peers;
}

}  // namespace

Runtime::Runtime(api::Node& node, state::WatchIndex& watches, const Options& options)
    : node_(node), watches_(watches), options_(options), started_(node.env.clock.Now()) {
  node.replication = this;
}

Settings Runtime::settings() const { return SettingsOf(*node_.store.Read()).value_or(Settings()); }

bool Runtime::IsConfigured() const { return node_.store.CountRows(Settings::kTable) > 0; }

bool Runtime::IsDrPrimary() const {
  const Settings now = settings();
  return now.dr.IsLedBy(now.self);
}

void Runtime::Start(fiber::Group& fibers) {
  if (node_.datacenters != nullptr) fibers.Spawn("replication", [this] { Run(); });
}

void Runtime::Run() {
  const env::Env& env = node_.env;
  std::map<std::string, fiber::Group> contacts;
  std::optional<fiber::Group> leader;
  std::pair<uint64_t, Term> led;  // the settings' version and the term that `leader` runs for
  uint64_t version = 0, restores = 0;
  do {
    const Settings now = settings();
    const std::string& primary = node_.options.acl.primary_datacenter;
    if (now.version == 0 && (primary.empty() || primary == node_.options.datacenter)) {
      state::WatchSet rows(true);
      rows.Prefix(Settings::kTable, "");
      AwaitChange(env, watches_, rows, Instant::Never()).IgnoreError();
      continue;
    }
    if (std::exchange(version, now.version) != version) {
      for (auto& [name, peer] : peers_) peer.wanted = true, peer.hurry.NotifyAll();
    }
    std::set<std::string> names = ClosePeersOf(now);
    if (node_.datacenters != nullptr && now.acl.epoch > 0) {
      for (std::string& name : node_.datacenters->Others()) names.insert(std::move(name));
    }
    for (const std::string& name : names) {
      const auto [group, is_new] = contacts.try_emplace(name, env.scheduler);
      if (is_new) group->second.Spawn("wan-contact", [this, name] { KeepContact(name); });
    }
    std::erase_if(contacts, [&](const auto& each) { return !names.contains(each.first); });
    const server::ServerStats stats = node_.cluster.Stats();
    const bool leads = stats.role == raft::Role::kLeader;
    const bool restored = std::exchange(restores, watches_.replaced()) != watches_.replaced();
    const bool changed =
        restored || led.first != now.version ||
        (led.second != stats.term && !mutation::On(Mutation::kReplicatorNotRestarted));
    if (!leads || changed) leader.reset();
    if (leads && (changed || led.second == Term())) {
      led = {now.version, stats.term};
      leader.emplace(env.scheduler).Spawn("replication-leader", [this, now] { Lead(now); });
    }
  } while (env.Sleep(kTick).ok());
}

Runtime::Peer& Runtime::PeerFor(const std::string& datacenter) {
  return peers_.try_emplace(datacenter, node_.env).first->second;
}

const Runtime::Peer* Runtime::PeerOf(const std::string& datacenter) const {
  const auto found = peers_.find(datacenter);
  return found == peers_.end() ? nullptr : &found->second;
}

void Runtime::KeepContact(const std::string& datacenter) {
  Peer& peer = PeerFor(datacenter);
  peer.since = node_.env.clock.Now();
  std::vector<std::string> logged;
  do {
    const Instant begun = node_.env.clock.Now();
    const Settings now = settings();
    peer.wanted = false;
    peer.status = Exchange(datacenter, {.acl = now.acl, .dr = now.dr});
    if (std::vector<std::string> splits = SplitBrain(); splits != logged) {
      for (const std::string& each : splits) node_.env.logger.Error("replication", each);
      logged = std::move(splits);
    }
    const bool soon = ClosePeersOf(now).contains(datacenter) || !peer.status.ok() ||
                      peer.acl.epoch != now.acl.epoch;
    peer.hurry
        .Await([&] { return peer.wanted; },
               begun + (soon ? kContactInterval : kRareContactInterval))
        .IgnoreError();
  } while (node_.env.Sleep(kPoll).ok());
}

absl::Status Runtime::Exchange(const std::string& datacenter, Contact contact) {
  const Instant asked = node_.env.clock.Now();
  contact.from = node_.options.datacenter;
  KONSUL_ASSIGN_OR_RETURN(const std::string body, Send(node_, datacenter, kContactPath,
                                                       record::Encode(contact), kContactTimeout));
  KONSUL_ASSIGN_OR_RETURN(const Contact theirs, record::Decode<Contact>(body));
  Peer& peer = PeerFor(datacenter);
  peer.since = node_.env.clock.Now();
  peer.succeeded = node_.env.clock.WallNow();
  if (asked >= peer.leased) {
    peer.acl = theirs.acl;
    peer.dr = theirs.dr;
    peer.leased = asked;
  }
  const Settings before = settings();
  const std::vector<Inflow> inflows = InflowsOf(before);
  std::erase_if(progress_,
                [&](const auto& each) { return !absl::c_linear_search(inflows, each.first); });
  for (const Inflow& inflow : inflows) {
    for (const Position& position : theirs.positions) {
      if (inflow.source != datacenter || inflow.stream != position.stream) continue;
      Reached(inflow);
      std::deque<Progress::Sample>& ahead = progress_[inflow].ahead;
      if (!ahead.empty() && (ahead.size() == kSamplesMax || ahead.back().position == position))
        ahead.pop_back();
      ahead.push_back({asked, position});
    }
  }
  const std::string& configured = node_.options.acl.primary_datacenter;
  Settings after = before;
  Adopt(theirs, configured, after);
  if (after == before) return absl::OkStatus();
  return Update(node_,
                [&](Settings& settings) {
                  return Adopt(theirs, configured, settings), absl::OkStatus();
                })
      .status();
}

absl::StatusOr<Contact> Runtime::Respond(const Contact& theirs) {
  if (theirs.if_unreachable) {
    const Peer* primary = PeerOf(theirs.dr.previous);
    if (primary == nullptr ||
        node_.env.clock.Now() - primary->since < theirs.dr.failover_after / 2) {
      return absl::FailedPreconditionError(
          absl::StrCat("the witness still reaches datacenter ", theirs.dr.previous));
    }
  }
  KONSUL_ASSIGN_OR_RETURN(const Settings now, Update(node_, [&](Settings& settings) {
                            return Adopt(theirs, node_.options.acl.primary_datacenter, settings),
                                   absl::OkStatus();
                          }));
  Contact ours{.from = now.self, .acl = now.acl, .dr = now.dr};
  std::vector<std::string> streams = {std::string(kAclStream), std::string(kDrStream)};
  for (const Rule& rule : now.rules) {
    if (rule.Has(theirs.from)) streams.push_back(StreamOf(rule));
  }
  const std::unique_ptr<state::ReadTxn> txn = node_.store.Read();
  for (const std::string& stream : streams) {
    const uint64_t since = SourceSince(now, stream);
    if (since == 0) continue;
    KONSUL_ASSIGN_OR_RETURN(const Head head, HeadOf(*txn, stream));
    KONSUL_ASSIGN_OR_RETURN(const Cursor cursor, CursorOf(*txn, {stream, theirs.from, true}));
    ours.positions.push_back({stream, ToHex(node_.cluster.Stats().cluster.value),
                              HistoryOf(*txn, since), head.sequence, cursor.history,
                              cursor.complete ? cursor.sequence : 0});
  }
  return ours;
}

http::Response Runtime::Serve(const http::Request& request) {
  const auto respond = [&]() -> absl::StatusOr<std::string> {
    if (request.path == kContactPath) {
      KONSUL_ASSIGN_OR_RETURN(const Contact theirs, record::Decode<Contact>(request.body));
      if (theirs.from.size() > 128) return absl::InvalidArgumentError("not a datacenter's name");
      KONSUL_ASSIGN_OR_RETURN(const Contact ours, Respond(theirs));
      return record::Encode(ours);
    }
    KONSUL_ASSIGN_OR_RETURN(const Pull pull, record::Decode<Pull>(request.body));
    KONSUL_ASSIGN_OR_RETURN(const Page page, ServePull(node_, watches_, options_, pull));
    return record::Encode(page);
  };
  absl::StatusOr<std::string> body = respond();
  if (absl::IsFailedPrecondition(body.status()))
    return http::Response::Text(409, body.status().message());
  return body.ok() ? http::Response{.body = *std::move(body)} : api::ErrorReply(body.status());
}

const Runtime::Progress::Sample* Runtime::Reached(const Inflow& inflow) {
  const absl::StatusOr<Cursor> cursor = CursorOf(*node_.store.Read(), inflow);
  if (!cursor.ok() || !cursor->complete) return nullptr;
  Progress& progress = progress_[inflow];
  // The journal keeps only a row's latest change. Before the head, the cursor may have passed the
  // place of a change whose row has since moved further on, and is not here yet.
  const bool at_head = cursor->scan.empty();
  for (size_t i = progress.ahead.size(); at_head && i-- > 0;) {
    const Position& position = progress.ahead[i].position;
    if (position.cluster != cursor->cluster || position.history != cursor->history ||
        position.sequence > cursor->sequence)
      continue;
    progress.reached = progress.ahead[i];
    progress.ahead.erase(progress.ahead.begin(),
                         progress.ahead.begin() + static_cast<ptrdiff_t>(i) + 1);
    break;
  }
  return progress.reached.asked == Instant::Past() ? nullptr : &progress.reached;
}

int64_t Runtime::Lag(const Inflow& inflow) {
  const Progress::Sample* reached = Reached(inflow);
  return reached == nullptr ? -1 : ToMillis(node_.env.clock.Now() - reached->asked);
}

std::optional<int64_t> Runtime::LagOf(absl::string_view key, bool prefix) {
  if (!IsConfigured()) return std::nullopt;
  const Settings now = settings();
  std::optional<int64_t> worst;
  for (const Inflow& inflow : InflowsOf(now)) {
    const Rule* rule = RuleOf(now, inflow.stream);
    const bool below = prefix && rule != nullptr && absl::StartsWith(rule->prefix, key);
    if (!below && inflow.stream != StreamOfRow(now, state::Table::kKv, key)) continue;
    const int64_t lag = Lag(inflow);
    worst = lag < 0 || worst == -1 ? -1 : std::max(lag, worst.value_or(0));
  }
  return worst;
}

std::string Runtime::InitialPrimary() const {
  return node_.options.acl.enabled && settings().acl.epoch <= 1
             ? node_.options.acl.primary_datacenter
             : "";
}

bool Runtime::CatchUp() {
  if (OwnsAcls()) return false;
  const Inflow inflow{std::string(kAclStream), settings().acl.primary};
  const auto peer = peers_.find(inflow.source);
  if (peer == peers_.end() || node_.datacenters == nullptr) return false;
  const Instant begun = node_.env.clock.Now();
  peer->second.wanted = true;
  peer->second.hurry.NotifyAll();
  while (node_.datacenters->IsConnected(inflow.source) &&
         node_.env.clock.Now() < begun + kCatchUpTimeout && node_.env.Sleep(kPoll).ok()) {
    const Progress::Sample* reached = Reached(inflow);
    if (reached != nullptr && reached->asked >= begun) return true;
  }
  return false;
}

std::vector<std::string> Runtime::SplitBrain() const {
  const Settings now = settings();
  std::vector<std::string> all;
  for (const auto& [name, peer] : peers_) {
    all.push_back(SplitBrainOf("ACL", now.self, now.acl, name, peer.acl));
    if (now.dr.Pairs(peer.dr.primary) && now.dr.Pairs(peer.dr.standby))
      all.push_back(SplitBrainOf("DR", now.self, now.dr, name, peer.dr));
  }
  std::erase(all, "");
  return all;
}

void Runtime::AppendMetrics(std::vector<api::Reading>& readings) {
  if (node_.datacenters == nullptr) return;
  for (const std::string& name : node_.datacenters->Others()) {
    readings.push_back({"konsul_wan_datacenter_up",
                        "1 if this server has a connection to the datacenter.",
                        {{"datacenter", name}},
                        node_.datacenters->IsConnected(name) ? 1.0 : 0.0});
  }
  for (api::Reading& each : Readings()) readings.push_back(std::move(each));
}

std::vector<api::Reading> Runtime::Readings() {
  using api::Reading;
  if (!IsConfigured()) return {};
  const Settings now = settings();
  std::vector<Reading> all = {{"konsul_replication_conflicts",
                               "Listed conflicts and lost writes.",
                               {},
                               static_cast<double>(node_.store.CountRows(Conflict::kTable))},
                              {"konsul_replication_split_brain",
                               "Datacenters that follow another primary at the same epoch.",
                               {},
                               static_cast<double>(SplitBrain().size())}};
  if (now.dr.Pairs(now.self)) {
    all.push_back({"konsul_dr_writable",
                   "1 if this datacenter of a DR pair accepts writes.",
                   {},
                   now.dr.IsLedBy(now.self) && HasLease(now.dr) ? 1.0 : 0.0});
  }
  for (const Inflow& inflow : InflowsOf(now)) {
    const Cursor cursor = CursorOf(*node_.store.Read(), inflow).value_or(Cursor());
    const std::vector<std::pair<std::string, std::string>> labels = {{"stream", inflow.stream},
                                                                     {"source", inflow.source}};
    const int64_t lag = Lag(inflow);
    all.push_back(
        {"konsul_replication_lag_seconds",
         "Upper bound on the replica's staleness; the uptime while it is unknown.", labels,
         lag < 0 ? ToSeconds(node_.env.clock.Now() - started_) : static_cast<double>(lag) / 1000});
    all.push_back({"konsul_replication_repairs_total", "Ranges that verification found different.",
                   labels, static_cast<double>(cursor.repairs)});
    all.push_back({"konsul_replication_skipped_rows", "Rows that cannot be stored in the replica.",
                   labels, static_cast<double>(cursor.skipped.size())});
  }
  absl::c_stable_sort(all, [](const Reading& a, const Reading& b) { return a.name < b.name; });
  return all;
}

void AddRuntimes(api::Runtimes& runtimes) {
  runtimes.Add<Runtime>(runtimes.watches(), runtimes.settings().Get<Options>());
}

}  // namespace konsul::federation
