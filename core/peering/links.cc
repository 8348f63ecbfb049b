#include "core/peering/links.h"

#include "core/api/execute.h"
#include "core/api/imported.h"
#include "core/api/runtimes.h"
#include "core/base/status.h"
#include "core/env/backoff.h"
#include "core/peering/feature.h"
#include "core/peering/options.h"
#include "core/state/rows.h"

namespace konsul::peering {
namespace {

constexpr Duration kRetryMin = 500ms, kRetryMax = 5s;
constexpr Duration kConnectTime = 20s;  // after which no further address is tried
constexpr Duration kNotifyTime = 24h;   // for which the dialer of a deleted peering keeps trying
constexpr int kRefusalsMax = 16;        // or until the peer has denied knowing it so often

std::vector<Peering> AllPeerings(api::Node& node) {
  return state::ListRows<Peering>(*node.store.Read()).value_or(state::Listing<Peering>()).rows;
}

// Those that the leader dials or watches.
std::vector<Peering> Linked(api::Node& node) {
  std::vector<Peering> all = AllPeerings(node);
  std::erase_if(all, [](const Peering& each) {
    return each.secret.empty() || (each.dials() ? each.state == kTerminated : each.ended());
  });
  return all;
}

std::optional<Peering> Latest(api::Node& node, const Peering& peering) {
  return state::FindRow<Peering>(*node.store.Read(), peering.Key()).value_or(std::nullopt);
}

}  // namespace

void AddRuntimes(api::Runtimes& runtimes) {
  if (!runtimes.settings().Get<Options>().enabled) return;
  runtimes.Add<api::ImportedReads>(ImportedEndpoints());
  runtimes.Add<mesh::ImportedRouting>(&WatchRouting, &FindRouting, &LacksPeering);
  runtimes.Add<Links>();
}

absl::Status Links::Reload(const api::RuntimeSettings& settings) {
  verifies_incoming_ = settings.Get<Options>().verifies_incoming;
  return absl::OkStatus();
}

void Links::Start(fiber::Group&) {
  const auto changed = [this](const auto&...) { StartIfUsed(); };
  following_.emplace(node_.blocking.watches().Follow(Peering::kTable, changed, changed));
  StartIfUsed();
}

void Links::StartIfUsed() {
  if (node_.store.CountRows(Peering::kTable) == 0 || std::exchange(running_, true)) return;
  fibers_.Spawn("peering", [this] { Lead(); });
}

void Links::Stop() {
  following_.reset();
  fibers_.Cancel();
  fibers_.Join();
}

void Links::AppendMetrics(std::vector<api::Reading>& out) {
  if (!running_) return;
  for (const Peering& each : AllPeerings(node_)) {
    if (each.secret.empty() || each.ended()) continue;
    out.push_back({"konsul_peering_healthy",
                   "1 if a cluster peering is connected and imports all that is exported to it.",
                   {{"peer", each.name}},
                   each.state == kActive && each.error.empty() ? 1.0 : 0.0});
  }
}

// Keeps a fiber for each established peering while this server leads.
void Links::Lead() {
  std::map<std::string, fiber::Group> workers;
  while (node_.env.Sleep(kTick).ok()) {
    const std::vector<Peering> linked = Linked(node_);
    if (linked.empty()) break;
    auto before = std::exchange(workers, {});  // what is left of it is cancelled
    if (node_.cluster.Stats().role != raft::Role::kLeader) continue;
    for (const Peering& each : linked) {
      const std::string key = each.Key() + each.secret;
      workers.insert(before.extract(key));
      const auto [worker, is_new] = workers.try_emplace(key, node_.env.scheduler);
      if (!is_new) continue;
      worker->second.Spawn("peering-link", [this, each] {
        each.dials() ? KeepConnected(each) : WatchContact(each);
      });
    }
  }
  running_ = false;
}

absl::StatusOr<std::unique_ptr<Channel>> Links::Connect(const Peering& peering, bool redeems,
                                                        const std::string& secret) {
  std::vector<std::string> addresses = peering.addresses;
  env::Random random(node_.ids.NewRandom());
  std::map<std::string, absl::Status> errors;
  for (const Instant end = node_.env.After(kConnectTime);
       dial && !addresses.empty() && node_.env.clock.Now() < end; addresses.pop_back()) {
    std::swap(addresses[random.Below(addresses.size())], addresses.back());
    KONSUL_ASSIGN_OR_RETURN(const auto server, env::Endpoint::Parse(addresses.back()));
    auto channel = dial(server, {peering.peer_id, redeems}, secret);
    if (channel.ok() || absl::IsCancelled(channel.status())) return channel;
    errors[addresses.back()] = channel.status();
  }
  std::string text = "cannot reach the peer's server port";
  for (const auto& [address, error] : errors) {
    if (absl::IsPermissionDenied(error)) {
      return absl::InvalidArgumentError(
          absl::StrCat("the peer at ", address,
                       redeems ? " refuses the peering token, which was already used, replaced or "
                                 "deleted, has expired, or is older than a restore"
                               : " no longer knows this peering",
                       ": generate a new token there"));
    }
    absl::StrAppend(&text, "; ", address, ": ", error.message());
  }
  return absl::UnavailableError(text);
}

void Links::KeepConnected(const Peering& peering) {
  const env::Env& env = node_.env;
  env::Random random(node_.ids.NewRandom());
  env::Backoff backoff(kRetryMin, kRetryMax);
  const Instant end = env.After(kNotifyTime);
  for (int refusals = 0; env.Sleep(backoff.Next(random)).ok();) {
    const std::optional<Peering> now = Latest(node_, peering);
    if (!now || now->state == kTerminated) continue;
    if (now->state == kDeleted && (env.clock.Now() >= end || refusals >= kRefusalsMax)) {
      api::ExecuteAsServer(node_, Change{now->Key(), {.modify_index = now->modify_index}})
          .IgnoreError();
      continue;
    }
    const auto channel = Connect(*now, false, now->secret);
    refusals += absl::IsInvalidArgument(channel.status());
    if (!channel.ok()) {
      MarkFailing(node_, *now, channel.status().message());
      continue;
    }
    const Instant begin = env.clock.Now();
    MarkFailing(node_, *now, RunSession(node_, *now, **channel).message());
    if (env.clock.Now() - begin > 2 * kRetryMin) backoff.Reset();
  }
}

// The server that had the connection may have crashed, and cannot report that.
void Links::WatchContact(const Peering& peering) {
  std::pair<uint64_t, uint64_t> seen;
  do {
    const std::optional<Peering> now = Latest(node_, peering);
    if (!now || now->state != kActive) continue;
    const std::pair contact(now->session,
                            NumberAt(*node_.store.Read(), PrefixOf(now->name, kContact)));
    if (std::exchange(seen, contact) == contact)
      MarkFailing(node_, *now, "the peer sends no heartbeats");
  } while (node_.env.Sleep(2 * kSilenceMax).ok());
}

absl::Status Links::Redeem(const Peering& peering, const std::string& token_secret) {
  KONSUL_ASSIGN_OR_RETURN(const auto channel, Connect(peering, true, token_secret));
  const Instant deadline = node_.env.After(kSilenceMax);
  absl::Status status = channel->Send(peering.secret, deadline);
  if (status.ok()) status = channel->Receive(0, deadline).status();
  if (status.ok()) return status;
  return absl::UnavailableError(absl::StrCat("the peer did not confirm the token (",
                                             status.message(), "): generate a new one there"));
}

absl::StatusOr<Peering> Links::Find(const std::string& id) {
  KONSUL_RETURN_IF_ERROR(CatchUp(node_));
  for (Peering& each : AllPeerings(node_)) {
    if (each.id != id || each.dials()) continue;
    if (!each.HasValidToken(*node_.store.Read(), node_.env.clock.WallNow()))
      each.token_secret.clear();
    return std::move(each);
  }
  return Peering();
}

absl::Status Links::Serve(const Peering& peering, const Claim& claim, Channel& channel) {
  const Instant now = node_.env.clock.Now();
  // Each connection costs writes, and memory until it notices its successor.
  std::erase_if(accepted_, [&](const auto& each) { return now - each.second >= kTick; });
  if (!accepted_.emplace(claim.redeems ? peering.token_secret : peering.secret, now).second)
    return absl::ResourceExhaustedError("a peer reconnects too often");
  if (!claim.redeems) return RunSession(node_, peering, channel);
  KONSUL_ASSIGN_OR_RETURN(const std::string secret,
                          channel.Receive(kSecretSize, now + kSilenceMax));
  KONSUL_RETURN_IF_ERROR(Edit(node_, peering.name, [&](Peering& row) {
    if (row.token_secret != peering.token_secret || secret.size() != kSecretSize ||
        !row.HasValidToken(*node_.store.Read(), node_.env.clock.WallNow()))
      return absl::PermissionDeniedError("the peering token is no longer valid");
    row.token_secret.clear();
    if (row.ended()) row.trust_domain.clear();
    row.secret = secret;
    row.state = kEstablishing;
    row.session = 0;
    return absl::OkStatus();
  }));
  return channel.Send("", node_.env.After(kSilenceMax));
}

}  // namespace konsul::peering
