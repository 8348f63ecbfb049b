#include "net/proxy/proxy.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/string_view.h"
#include "absl/types/span.h"
#include "core/base/status.h"
#include "core/base/time.h"
#include "core/env/env.h"
#include "core/env/names.h"
#include "core/env/network.h"
#include "core/env/unix_socket.h"
#include "core/fiber/scheduler.h"
#include "core/mesh/proxycfg/snapshot.h"
#include "core/record/json_view.h"
#include "net/proxy/plan.h"
#include "net/reactor/stream.h"
#include "net/tls/context.h"
#include "net/tls/mutual.h"

namespace konsul::proxy {
namespace {

using record::JsonView;

constexpr char kLog[] = "proxy";
constexpr size_t kBufferBytes = 16 << 10;  // one TLS record
constexpr size_t kAttemptsPerTarget = 3;
constexpr Duration kAvoidFor = 10s;
constexpr Duration kResolveTimeout = 5s;
constexpr Duration kPassThroughTimeout = 5s;
constexpr Duration kAcceptPause = 100ms;
// A peer that no longer reads may have sent a response, which is delivered for so long.
constexpr Duration kLastResponseTime = 5s;
constexpr size_t kWarningsPerSecond = 20;

// The two directions of a connection.
struct Pair {
  const env::Env& env;
  fiber::WaitList changed{env.scheduler};
  int open = 2;

  // Reads nothing while a write is pending, so a slow receiver slows down the sender. Returns when
  // both directions have ended, or the fiber is cancelled.
  void Copy(env::Stream& from, env::Stream& to) {
    std::array<char, kBufferBytes> buffer;  // NOLINT: written before it is read
    Instant deadline = Instant::Never();
    while (deadline == Instant::Never()) {
      const absl::StatusOr<size_t> size = from.Read(absl::MakeSpan(buffer), Instant::Never());
      if (!size.ok()) {
        deadline = Instant::Past();
      } else if (*size == 0) {
        to.CloseWrite();
        break;
      } else if (!to.Write({buffer.data(), *size}, Instant::Never()).ok()) {
        deadline = env.After(kLastResponseTime);
      }
    }
    --open;
    changed.WakeAll();
    while (open > 0 && deadline != Instant::Past() && changed.Wait(deadline).ok()) {
    }
    from.Close();
    to.Close();
  }
};

void Relay(const env::Env& env, env::Stream& a, env::Stream& b) {
  Pair pair{env};
  fiber::Group other(env.scheduler);
  other.Spawn("proxy-copy", [&] { pair.Copy(b, a); });
  pair.Copy(a, b);
}

// `direction` is "Incoming" or "Outgoing".
tls::PortSettings SettingsOf(const proxycfg::Json& mesh, absl::string_view direction) {
  tls::PortSettings settings;
  if (mesh == nullptr) return settings;
  const JsonView limits = JsonView(*mesh)["TLS"][direction];
  settings.tls13_only = limits["TLSMinVersion"].Text() == "TLSv1_3";
  for (const JsonView suite : limits["CipherSuites"].List()) {
    settings.cipher_suites.push_back(suite.Text());
  }
  return settings;
}

bool IsNumeric(const env::Endpoint& address) {
  return env::IsUnixSocket(address) || address.host.find(':') != std::string::npos ||
         address.host.find_first_not_of("0123456789.") == std::string::npos;
}

env::Endpoint OriginalDestination(const env::Stream& stream) {
  const auto* tcp = dynamic_cast<const reactor::TcpStream*>(&stream);
  return tcp == nullptr ? stream.local() : tcp->OriginalDestination();
}

}  // namespace

Proxy::Proxy(const env::Env& env, env::Names& names)
    : env_(env),
      names_(names),
      random_(env.random.Fork("proxy")),
      closed_(env.scheduler),
      fibers_(env.scheduler) {}

Proxy::~Proxy() {
  fibers_.Cancel();
  fibers_.Join();
}

absl::Status Proxy::Apply(const proxycfg::Snapshot& snapshot) {
  KONSUL_ASSIGN_OR_RETURN(Plan plan, MakePlan(snapshot));
  for (const std::string& warning : plan.warnings) {
    if (plan_ == nullptr ||
        std::count(plan_->warnings.begin(), plan_->warnings.end(), warning) == 0) {
      env_.logger.Warn(kLog, warning);
    }
  }
  const auto before = std::exchange(plan_, std::make_shared<const Plan>(std::move(plan)));
  if (before != nullptr && (before->rules != plan_->rules || before->trust != plan_->trust)) {
    std::map<std::string, size_t> denied;  // by reason
    std::erase_if(inbound_, [&](const auto& each) {
      const absl::Status allowed = plan_->Authorize(each.second.client).status();
      if (allowed.ok()) return false;
      fibers_.Cancel(each.second.fiber);
      ++denied[std::string(allowed.message())];
      return true;
    });
    for (const auto& [reason, count] : denied) {
      env_.logger.Warn(kLog, "closing denied connections", {{"count", count}, {"reason", reason}});
    }
  }
  absl::Status status = UseCertificates(snapshot);
  if (server_ != nullptr) status.Update(OpenListeners());
  return status;
}

absl::Status Proxy::UseCertificates(const proxycfg::Snapshot& snapshot) {
  const proxycfg::Json& leaf = snapshot.leaves.at(plan_->service);
  const auto entry = snapshot.entries.find("mesh/mesh");
  const proxycfg::Json mesh = entry == snapshot.entries.end() ? nullptr : entry->second;
  if (leaf == leaf_ && snapshot.roots == roots_ && mesh == mesh_ && plan_->trust == trust_)
    return absl::OkStatus();
  tls::Material material{"", JsonView(*leaf)["CertPEM"].Text(),
                         JsonView(*leaf)["PrivateKeyPEM"].Text()};
  for (const JsonView root : JsonView(*snapshot.roots)["Roots"].List()) {
    absl::StrAppend(&material.authorities, root["RootCert"].Text(), "\n");
  }
  const auto roots = [trust = plan_->trust](const std::string& uri) {
    const Trust::Peer* peer = trust.PeerOf(uri);
    return peer == nullptr ? "" : peer->roots;
  };
  auto server = tls::Mutual::Make(env_.scheduler, SettingsOf(mesh, "Incoming"), material, roots);
  auto client = tls::Mutual::Make(env_.scheduler, SettingsOf(mesh, "Outgoing"), material, roots);
  if (!server.ok() || !client.ok()) {
    return absl::FailedPreconditionError(
        absl::StrCat("cannot set up TLS: ", (server.ok() ? client : server).status().message()));
  }
  server_ = *std::move(server);
  client_ = *std::move(client);
  if (leaf != leaf_) {
    env_.logger.Info(kLog, "loaded certificate",
                     {{"serial", JsonView(*leaf)["SerialNumber"].Text()},
                      {"expires", JsonView(*leaf)["ValidBefore"].Text()}});
  }
  leaf_ = leaf;
  roots_ = snapshot.roots;
  mesh_ = mesh;
  trust_ = plan_->trust;
  return absl::OkStatus();
}

absl::Status Proxy::OpenListeners() {
  std::erase_if(ports_, [&](const auto& each) {
    if (plan_->listeners.contains(each.first)) return false;
    each.second->listener->Close();
    env_.logger.Info(kLog, "closed listener", {{"address", each.first.ToString()}});
    return true;
  });
  absl::Status status;
  for (const auto& [address, listener] : plan_->listeners) {
    if (ports_.contains(address)) continue;
    const std::string name = listener.upstream.empty() ? "public" : "upstream " + listener.upstream;
    env::Endpoint numeric = address;
    if (!IsNumeric(address)) {
      const auto hosts = names_.Find(address.host, env_.After(kResolveTimeout));
      if (hosts.ok()) numeric.host = hosts->front();
    }
    absl::StatusOr<std::unique_ptr<env::Listener>> opened = env_.network.Listen(numeric);
    if (!opened.ok()) {
      status.Update(absl::FailedPreconditionError(
          absl::StrCat("cannot open the listener (", name, "): ", opened.status().message())));
      continue;
    }
    const auto port = ports_[address] = std::make_shared<Port>(Port{*std::move(opened)});
    fibers_.Spawn("proxy-accept", [this, key = address, port] { AcceptAll(key, port); });
    env_.logger.Info(kLog, "listening", {{"listener", name}, {"address", numeric.ToString()}});
  }
  return status;
}

void Proxy::Drain(Instant deadline) {
  for (const auto& [address, port] : std::exchange(ports_, {})) port->listener->Close();
  while (inbound_count_ + outbound_count_ > 0 && closed_.Wait(deadline).ok()) {
  }
}

void Proxy::AcceptAll(const env::Endpoint& address, const std::shared_ptr<Port>& port) {
  while (true) {
    absl::StatusOr<std::unique_ptr<env::Stream>> stream = port->listener->Accept(Instant::Never());
    if (absl::IsResourceExhausted(stream.status())) {
      Warn("cannot accept connections", address, stream.status().message());
      if (env_.Sleep(kAcceptPause).ok()) continue;
    }
    if (!stream.ok()) return;
    const auto found = plan_->listeners.find(address);
    if (found == plan_->listeners.end()) continue;
    const Listener* listener = &found->second;
    size_t* count = listener->upstream.empty() ? &inbound_count_ : &outbound_count_;
    if (port->connections >= listener->connections_max || *count >= kConnectionsMax) {
      Warn("connection refused", (*stream)->peer(),
           absl::StrCat("the connection limit of ", address.ToString(), " is reached"));
      continue;
    }
    ++port->connections;
    ++*count;
    fibers_.Spawn("proxy-connection", [this, port, count, listener, plan = plan_,
                                       accepted = *std::move(stream)]() mutable {
      if (listener->upstream.empty()) {
        plan.reset();
        ServeInbound(std::move(accepted));
      } else if (listener->transparent) {
        plan.reset();
        ServeRedirected(*accepted);
      } else if (const auto upstream = ConnectUpstream(*plan, *listener, accepted->peer())) {
        plan.reset();
        Relay(env_, *accepted, *upstream);
      }
      --port->connections;
      --*count;
      closed_.WakeAll();
    });
  }
}

void Proxy::ServeInbound(std::unique_ptr<env::Stream> stream) {
  const env::Endpoint peer = stream->peer();
  const uint16_t port = plan_->application.port;
  const bool plaintext = plan_->rules.permissive && stream->local().port != port &&
                         OriginalDestination(*stream).port == port;
  const absl::StatusOr<tls::Mutual::Connection> client =
      plaintext ? tls::Mutual::Connection{std::move(stream), ""}
                : server_->Accept(std::move(stream), env_.After(plan_->handshake_timeout));
  if (absl::IsAborted(client.status())) return;  // a TCP health check
  if (!client.ok()) return Warn("connection refused", peer, client.status().message());
  const absl::StatusOr<std::string> source = plan_->Authorize(client->peer);
  if (!source.ok()) return Warn("connection denied", peer, source.status().message());
  if (plan_->application.host.empty()) {
    return Warn("connection refused", peer, "the registration has no LocalServicePort");
  }
  env_.logger.Debug(kLog, "connection allowed", {{"peer", peer.ToString()}, {"source", *source}});

  const uint64_t number = ++last_inbound_;
  inbound_[number] = {client->peer, env_.scheduler.current()};
  const auto application = Dial(plan_->application, env_.After(plan_->application_timeout));
  if (application.ok()) {
    Relay(env_, *client->stream, **application);
  } else {
    Warn("cannot reach the local service", peer, application.status().message());
  }
  inbound_.erase(number);
}

void Proxy::ServeRedirected(env::Stream& client) {
  const env::Endpoint original = OriginalDestination(client);
  const auto refuse = [&](absl::string_view why) {
    Warn("connection refused", client.peer(), why);
  };
  if (original == client.local())
    return refuse("the outbound listener serves only redirected connections");
  if (passed_.contains({client.peer(), original}))
    return refuse("the proxy's own connections are redirected; run it as the user in -proxy-uid");
  std::shared_ptr<const Plan> plan = plan_;
  const absl::StatusOr<const Listener*> route = plan->Route(original);
  if (!route.ok()) return refuse(route.status().message());
  if (*route == nullptr) {
    plan.reset();
    return PassThrough(client, original);
  }
  const auto count = redirected_.try_emplace((*route)->upstream).first;
  if (++count->second > (*route)->connections_max) {
    refuse(absl::StrCat("the connection limit of upstream ", count->first, " is reached"));
  } else if (const auto upstream = ConnectUpstream(*plan, **route, client.peer())) {
    plan.reset();
    Relay(env_, client, *upstream);
  }
  if (--count->second == 0) redirected_.erase(count);
}

void Proxy::PassThrough(env::Stream& client, const env::Endpoint& original) {
  const auto server = Dial(original, env_.After(kPassThroughTimeout));
  if (!server.ok())
    return Warn("cannot pass a connection through", client.peer(), server.status().message());
  const std::pair ends((*server)->local(), original);
  passed_.insert(ends);
  Relay(env_, client, **server);
  passed_.erase(ends);
}

std::unique_ptr<env::Stream> Proxy::ConnectUpstream(const Plan& plan, const Listener& listener,
                                                    const env::Endpoint& peer) {
  std::erase_if(failed_, [now = env_.clock.Now()](const auto& each) { return each.second <= now; });
  std::vector<std::pair<const Target*, env::Endpoint>> attempts;
  if (const Split* split = ChooseSplit(listener.splits, random_)) {
    for (const Target& target : split->targets) {
      for (env::Endpoint& address : ChooseInstances(target, kAttemptsPerTarget, failed_, random_)) {
        attempts.emplace_back(&target, std::move(address));
      }
    }
  }
  std::stable_partition(attempts.begin(), attempts.end(),
                        [&](const auto& each) { return !failed_.contains(each.second); });
  std::string reason = "it has no healthy instances";
  for (const auto& [target, address] : attempts) {
    absl::StatusOr<std::unique_ptr<env::Stream>> stream = Connect(plan, *target, address);
    if (stream.ok()) {
      failed_.erase(address);
      return *std::move(stream);
    }
    if (env_.scheduler.cancelled()) break;
    failed_[address] = env_.After(kAvoidFor);
    reason = absl::StrCat(address.ToString(), ": ", stream.status().message());
    env_.logger.Debug(kLog, "instance failed",
                      {{"upstream", listener.upstream}, {"reason", reason}});
  }
  Warn(absl::StrCat("cannot reach upstream ", listener.upstream), peer, reason);
  return nullptr;
}

absl::StatusOr<std::unique_ptr<env::Stream>> Proxy::Connect(const Plan& plan, const Target& target,
                                                            const env::Endpoint& address) {
  const Instant deadline = env_.After(target.connect_timeout);
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<env::Stream> stream, Dial(address, deadline));
  KONSUL_ASSIGN_OR_RETURN(tls::Mutual::Connection server,
                          client_->Connect(std::move(stream), target.sni, deadline));
  KONSUL_RETURN_IF_ERROR(plan.Verify(server.peer, target));
  return std::move(server.stream);
}

absl::StatusOr<std::unique_ptr<env::Stream>> Proxy::Dial(env::Endpoint address, Instant deadline) {
  if (IsNumeric(address)) return env_.network.Dial(address, deadline);
  KONSUL_ASSIGN_OR_RETURN(const std::vector<std::string> hosts,
                          names_.Find(address.host, deadline));
  absl::StatusOr<std::unique_ptr<env::Stream>> stream;
  for (const std::string& host : hosts) {
    address.host = host;
    stream = env_.network.Dial(address, deadline);
    if (!absl::IsUnavailable(stream.status())) break;
  }
  return stream;
}

void Proxy::Warn(absl::string_view message, const env::Endpoint& peer, absl::string_view reason) {
  if (env_.scheduler.cancelled()) return;
  if (env_.clock.Now() >= warnings_until_) {
    if (warnings_ > kWarningsPerSecond) {
      env_.logger.Warn(kLog, "warnings were suppressed",
                       {{"count", warnings_ - kWarningsPerSecond}});
    }
    warnings_until_ = env_.After(1s);
    warnings_ = 0;
  }
  if (++warnings_ > kWarningsPerSecond) return;
  env_.logger.Warn(kLog, message, {{"peer", peer.ToString()}, {"reason", reason}});
}

}  // namespace konsul::proxy
