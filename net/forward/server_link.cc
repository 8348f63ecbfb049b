#include "net/forward/server_link.h"

#include <algorithm>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/api/parameters.h"
#include "core/base/mutation.h"
#include "core/base/status.h"
#include "core/env/backoff.h"

namespace konsul::forward {
namespace {

constexpr size_t kServersMax = 64;  // that an answer may name
// Log lines about servers that cannot be reached, until one can: some for each that there may be.
constexpr size_t kToldMax = 4 * kServersMax;
constexpr size_t kAnswerMax = 64 << 10;
constexpr Duration kAskTimeout = 10s;
constexpr Duration kLookTimeout = 2s;
// No larger pool has a server of an earlier version, which would not wait for the slower pings.
constexpr size_t kSmallPoolMax = 16'384;
constexpr Duration kStayPerMember = 10ms;
constexpr Duration kSpreadPerMember = 50us;
constexpr Duration kHastySpread = kReconnectTime / 2;

const char* Subsystem(const ServerLink::Options& options) { return options.open ? "wan" : "agent"; }

// The addresses in a list like ["10.0.0.1:8300"]; what is none is left out.
std::vector<env::Endpoint> EndpointsIn(const std::string& json) {
  std::vector<env::Endpoint> out;
  for (const absl::string_view text : absl::StrSplit(json, '"')) {
    const auto endpoint = env::Endpoint::Parse(text);
    if (endpoint.ok() && out.size() < kServersMax) out.push_back(*endpoint);
  }
  return out;
}

}  // namespace

ServerLink::ServerLink(const env::Env& env, Options options, Places places)
    : env_(env),
      options_(std::move(options)),
      places_(std::move(places)),
      random_(env.random.Fork("forward")),
      lost_(env.scheduler),
      linked_(env.scheduler),
      wanted_(env.scheduler),
      fibers_(env.scheduler) {}

ServerLink::~ServerLink() {
  fibers_.Cancel();
  fibers_.Join();
}

int64_t ServerLink::LargeSize() const {
  const size_t members = options_.members ? options_.members() : 0;
  return members > kSmallPoolMax ? static_cast<int64_t>(members) : 0;
}

ServerLink::Haste ServerLink::HasteFor(const http::Request& request) {
  const bool is_slow = LargeSize() > 0 || (current_ != nullptr && current_->slowdown > 1);
  if (!is_slow || request.method != "GET") return nullptr;
  const absl::StatusOr<api::ReadParameters> read = api::ParseRead(request);
  if (!read.ok() || read->consistency == server::Consistency::kStale) return nullptr;
  if (Haste haste = haste_.lock()) return haste;
  Haste haste = std::make_shared<const Instant>(env_.clock.Now());
  haste_ = haste;
  hastened_.WakeAll();
  return haste;
}

Instant ServerLink::SilentAt(const Connection& connection) const {
  const Instant heard = connection.client.heard();
  const Instant latest = heard + kServerSilence * connection.slowdown;
  const Haste haste = haste_.lock();
  return haste ? std::min(latest, std::max(heard, *haste) + kServerSilence) : latest;
}

void ServerLink::LeaveWhenSilent(const std::shared_ptr<Connection>& connection) {
  while (env_.clock.Now() < SilentAt(*connection)) {
    Instant next = SilentAt(*connection);
    if (connection->slowdown > 1 && !haste_.expired()) {
      const Duration interval = options_.limits.ping / 2;
      if (env_.clock.Now() >= connection->client.heard() + interval)
        connection->client.Ping(Instant::Past()).IgnoreError();  // the response renews heard()
      next = std::min(next, env_.After(interval));
    }
    if (absl::IsCancelled(hastened_.Wait(next))) return;
  }
  if (connection == current_) {
    env_.logger.Warn(Subsystem(options_), "the server does not respond; looking for another one",
                     {{"server", connection->tunnel.server.name}});
  }
  GiveUp(connection);
  connection->client.EndWaiting();
}

// If this process was paused, it still gets the time to reconnect.
void ServerLink::NoteLoss(const Connection& connection) {
  heard_ = std::max(connection.client.heard(), env_.clock.Now() - kServerSilence);
  lost_server_ = connection.tunnel.connection->peer();
}

Instant ServerLink::CutOffAt() const {
  if (heard_ == Instant::Past()) return Instant::Never();
  return heard_ + kServerSilence + kReconnectTime;
}

void ServerLink::AwaitTurn() {
  const auto some_of = [this](Duration time) {
    return Duration(static_cast<int64_t>(random_.Below(static_cast<uint64_t>(time.count()))));
  };
  const Instant turn = env_.After(some_of(LargeSize() * kSpreadPerMember));
  if (haste_.expired() && !hastened_.Wait(turn).ok()) return;
  env_.scheduler.SleepUntil(std::min(turn, env_.After(some_of(kHastySpread)))).IgnoreError();
}

void ServerLink::Run() {
  env::Backoff backoff(options_.pause_min, options_.pause_max);
  while (!env_.scheduler.cancelled()) {
    connecting_ = env_.clock.Now();
    const bool connected = current() != nullptr || Connect();
    connecting_ = Instant::Never();
    down_ = !connected;
    const Instant since = env_.clock.Now();
    if (connected) Stay();
    if (current_ != nullptr) continue;
    if (LargeSize() > 0) AwaitTurn();
    // A server that ends connections at once is no better than none.
    if (connected && env_.clock.Now() - since >= options_.pause_max) {
      backoff.Reset();
      if (!linked_.empty()) continue;
      const auto leisure = static_cast<uint64_t>(options_.leisure.count());
      const Duration some(static_cast<int64_t>(random_.Below(leisure)));
      wanted_.Wait(env_.After(some)).IgnoreError();
    } else {
      env_.Sleep(backoff.Next(random_)).IgnoreError();
    }
  }
}

void ServerLink::Stay() {
  const Instant draw =
      env_.After(2 * env::Jitter(std::max(options_.stay, LargeSize() * kStayPerMember), random_));
  bool first = true;
  int looks = 0;  // in a row that have found no leader
  env::Backoff backoff(options_.look, options_.look_max);
  while (current() != nullptr && !env_.scheduler.cancelled()) {
    const std::shared_ptr<Connection> connection = current_;
    if (std::exchange(doubted_, false)) looks = std::max(looks, 1);
    // A large datacenter relies on gossip for later changes.
    if (!options_.open && (std::exchange(first, false) || LargeSize() == 0))
      AskForServers(*connection);
    const bool led = KnowsLeader(*connection).value_or(true);
    if (current_ != connection) return;  // it has ended meanwhile
    looks = led || mutation::On(Mutation::kAgentStaysAlone) ? 0 : looks + 1;
    if (looks > 1 && (FindLed() || current_ != connection)) return;
    // It belonged to no cluster when it introduced itself.
    if (led && connection->tunnel.server.cluster == ClusterId()) return GiveUp(connection);
    if (looks <= 2) backoff.Reset();
    const Duration pause = looks == 1 ? options_.second_look : backoff.Next() * slowdown();
    if (doubted_) continue;
    const bool woken = lost_.Wait(std::min(draw, env_.After(env::Jitter(pause, random_)))).ok();
    if (woken && !doubted_) return;
    if (env_.clock.Now() >= draw) return DrawAgain();
  }
}

std::shared_ptr<ServerLink::Connection> ServerLink::current() {
  // A server that stops takes no new requests, but goes on with those that it has.
  if (current_ != nullptr && !current_->client.open()) GiveUp(current_);
  if (current_ == nullptr) wanted_.WakeAll();
  return current_;
}

absl::StatusOr<http::Response> ServerLink::Ask(const http::Request& request, size_t body_max,
                                               Instant deadline) {
  std::shared_ptr<Connection> connection = current();
  while (connection == nullptr) {
    const absl::Status status = linked_.Wait(deadline);
    if (absl::IsCancelled(status)) return status;
    if (!status.ok()) return Unreachable();
    connection = current();
  }
  return connection->client.Do(request, body_max, deadline);
}

absl::StatusOr<http::Response> ServerLink::AskAnonymously(const http::Request& request,
                                                          size_t body_max, Instant deadline) {
  rpc::Options anonymous = options_.rpc;
  anonymous.certificate = rpc::Options::Certificate::kWithheld;
  absl::StatusOr<http::Response> response = absl::UnavailableError("this agent knows no server");
  for (const env::Endpoint& server : Shuffled()) {
    absl::StatusOr<rpc::Tunnel> tunnel =
        options_.open ? options_.open(server)
                      : rpc::OpenTunnel(env_, server, options_.agent, anonymous);
    if (!tunnel.ok()) {
      response = Annotate(tunnel.status(), absl::StrCat("server ", server.ToString()));
      continue;
    }
    Connection connection(env_, *std::move(tunnel), options_.limits);
    fiber::Group reader(env_.scheduler);
    reader.Spawn("enrollment", [&] { connection.client.Run().IgnoreError(); });
    response = connection.client.Do(request, body_max, deadline);
    connection.client.Close();
    if (response.ok() || env_.clock.Now() >= deadline) break;
  }
  return response;
}

absl::Status ServerLink::Unreachable() const {
  return absl::UnavailableError(
      absl::StrCat(options_.open ? "Remote DC has no server currently reachable: "
                                 : "No server of the cluster can be reached: ",
                   failure_.ok() ? "the connection was lost, and no other server has answered yet"
                                 : failure_.message()));
}

void ServerLink::GiveUp(const std::shared_ptr<Connection>& connection) {
  if (connection != current_) return;
  NoteLoss(*current_);
  current_->client.Drain();
  current_.reset();
  lost_.WakeAll();
}

void ServerLink::Doubt(const std::shared_ptr<Connection>& connection) {
  if (connection != current_ || env_.clock.Now() < next_doubt_) return;
  next_doubt_ = env_.After(options_.look * slowdown());
  doubted_ = true;
  lost_.WakeAll();
}

void ServerLink::CloseDistrusted() {
  for (const std::shared_ptr<Connection>& each : connections_) {
    if (each->tunnel.connection->IsDistrusted()) each->client.Close();
  }
}

std::vector<env::Endpoint> ServerLink::Shuffled() {
  std::vector<env::Endpoint> all = known_;
  for (const env::Endpoint& each : places_()) {
    if (std::find(all.begin(), all.end(), each) == all.end()) all.push_back(each);
  }
  for (size_t left = all.size(); left > 1; --left) {
    std::swap(all[left - 1], all[random_.Below(left)]);
  }
  return all;
}

bool ServerLink::Connect() {
  std::shared_ptr<Connection> stranger;
  std::vector<env::Endpoint> places = Shuffled();
  // The lost server may be listed twice, with its gossip port and its RPC port.
  std::ranges::stable_partition(places,
                                [&](const auto& each) { return each.host != lost_server_.host; });
  if (std::erase(places, lost_server_) > 0) places.push_back(lost_server_);
  for (const env::Endpoint& server : places) {
    absl::StatusOr<std::shared_ptr<Connection>> connection = Dial(server);
    if (connection.ok() && IsOfCluster(**connection)) {
      if (stranger != nullptr) stranger->client.Close();
      Take(*std::move(connection));
      return true;
    }
    if (connection.ok()) {
      if (stranger != nullptr) stranger->client.Close();
      stranger = *std::move(connection);
      continue;
    }
    if (env_.scheduler.cancelled()) return false;
    Failed(connection.status());
  }
  if (places.empty() && options_.open) {
    Failed(absl::UnavailableError("WAN gossip knows no server that is alive there"));
  } else if (places.empty()) {
    Failed(absl::UnavailableError(
        "this agent knows none: start it with -retry-join=ADDR, or have it join one of the pool, "
        "`konsulctl join ADDR`"));
  }
  if (stranger == nullptr) return false;
  Take(std::move(stranger));
  return true;
}

// Once for each server and reason, not for each attempt.
void ServerLink::Failed(const absl::Status& status) {
  failure_ = status;
  if (told_.size() < kToldMax && told_.insert(std::string(failure_.message())).second) {
    env_.logger.Warn(Subsystem(options_), failure_.message());
  }
}

bool ServerLink::IsOfCluster(const Connection& connection) const {
  return cluster_ == ClusterId() || connection.tunnel.server.cluster == cluster_;
}

absl::StatusOr<std::shared_ptr<ServerLink::Connection>> ServerLink::Dial(
    const env::Endpoint& server) {
  absl::StatusOr<rpc::Tunnel> tunnel =
      options_.open ? options_.open(server)
                    : rpc::OpenTunnel(env_, server, options_.agent, options_.rpc);
  if (!tunnel.ok()) {
    return Annotate(tunnel.status(), absl::StrCat("no connection to server ", server.ToString()));
  }
  http2::Limits limits = options_.limits;
  limits.ping *= slowdown();
  limits.silence *= slowdown();
  auto connection = std::make_shared<Connection>(env_, *std::move(tunnel), limits);
  connection->slowdown = slowdown();
  connections_.push_back(connection);
  fibers_.Spawn("server link", [this, connection] { Serve(connection); });
  return connection;
}

void ServerLink::Take(std::shared_ptr<Connection> connection) {
  env_.logger.Info(Subsystem(options_), "connected to a server",
                   {{"server", connection->tunnel.server.name},
                    {"address", connection->tunnel.connection->peer().ToString()}});
  if (current_ != nullptr) current_->client.Drain();
  current_ = std::move(connection);
  const ClusterId cluster = current_->tunnel.server.cluster;
  if (cluster != ClusterId()) cluster_ = cluster;
  doubted_ = false;
  failure_ = absl::OkStatus();
  told_.clear();
  linked_.WakeAll();
}

void ServerLink::Serve(const std::shared_ptr<Connection>& connection) {
  fiber::Group watcher(env_.scheduler);
  watcher.Spawn("server silence", [&] { LeaveWhenSilent(connection); });
  const absl::Status status = connection->client.Run();
  watcher.Cancel();
  std::erase(connections_, connection);
  if (env_.scheduler.cancelled() || connection != current_) return;
  env_.logger.Info(Subsystem(options_), "the connection to a server ended",
                   {{"server", connection->tunnel.server.name}, {"reason", status.message()}});
  NoteLoss(*connection);
  current_.reset();
  lost_.WakeAll();
}

void ServerLink::DrawAgain() {
  // Whoever still has requests elsewhere stays where he is, so there are never more than two.
  if (current() == nullptr || connections_.size() > 1) return;
  const env::Endpoint lot = Shuffled().front();
  if (lot == current_->tunnel.connection->peer()) return;
  absl::StatusOr<std::shared_ptr<Connection>> other = Dial(lot);
  if (!other.ok()) return;
  if (IsOfCluster(**other) && KnowsLeader(**other).value_or(false)) {
    return Take(*std::move(other));
  }
  (*other)->client.Close();
}

bool ServerLink::FindLed() {
  const std::shared_ptr<Connection> lonely = current_;
  const std::vector<env::Endpoint> places = Shuffled();
  for (const env::Endpoint& server : places) {
    if (lonely != current_) return true;
    if (server == lonely->tunnel.connection->peer()) continue;
    absl::StatusOr<std::shared_ptr<Connection>> other = Dial(server);
    if (!other.ok()) continue;
    if (!KnowsLeader(**other).value_or(false)) {
      (*other)->client.Close();
      continue;
    }
    env_.logger.Warn(Subsystem(options_), "the server knows no leader or lags; using another one",
                     {{"server", lonely->tunnel.server.name}});
    Take(*std::move(other));
    lonely->client.EndWaiting();
    return true;
  }
  return false;
}

absl::StatusOr<bool> ServerLink::KnowsLeader(Connection& connection) {
  KONSUL_ASSIGN_OR_RETURN(const http::Response answer,
                          connection.client.Do(http::Request::Make("GET", kLookPath), kAnswerMax,
                                               env_.After(kLookTimeout)));
  if (answer.status != 200) return absl::UnavailableError(answer.body);
  restored_ = std::string(answer.headers.Get(kRestoredHeader).value_or(""));
  disabled_features_ = std::string(answer.headers.Get(kDisabledHeader).value_or(""));
  if (!absl::SimpleAtoi(answer.headers.Get(kEpochHeader).value_or(""), &credentials_epoch_))
    credentials_epoch_ = 0;
  return answer.body != R"("")" && !answer.headers.Has(kLaggingHeader);
}

void ServerLink::AskForServers(Connection& connection) {
  const absl::StatusOr<http::Response> answer = connection.client.Do(
      http::Request::Make("GET", "/v1/status/peers"), kAnswerMax, env_.After(kAskTimeout));
  if (!answer.ok() || answer->status != 200) return;
  std::vector<env::Endpoint> servers = EndpointsIn(answer->body);
  if (!servers.empty()) Learn(std::move(servers));
}

}  // namespace konsul::forward
