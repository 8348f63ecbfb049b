#include "net/gossip/driver.h"

#include <algorithm>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/status.h"
#include "net/gossip/codec.h"

namespace konsul::gossip {
namespace {

constexpr Duration kAcceptPause = 100ms;  // when the process is out of descriptors
constexpr Duration kNotePause = 10s;      // between two log lines about what cannot be read

// News with this incarnation reports that its sender is a duplicate. Older versions take it for
// outdated, because real incarnations begin at 1.
constexpr uint64_t kDuplicateIncarnation = 0;
constexpr Duration kDuplicateInterval = 10s;
constexpr Duration kClaimPause = 20ms;

std::vector<std::string> KeysOf(const DriverOptions& options) {
  if (options.key.empty()) return {};
  return {options.key};
}

// Empty while that is not known.
std::string ClusterOf(const Profile& profile) {
  const auto tag = profile.tags.find(kClusterTag);
  return tag == profile.tags.end() ? "" : tag->second;
}

// In a ping, this tells a member from its namesake in another cluster.
std::string NameWithId(const Profile& profile) {
  return absl::StrCat(absl::Hex(HolderOf(profile.id)), "/", profile.name)
      .substr(0, Profile::kNameMax);
}

bool AreStrangers(const std::string& cluster, const std::string& other) {
  return !cluster.empty() && !other.empty() && cluster != other;
}

}  // namespace

Driver::Driver(const env::Env& env, const DriverOptions& options, Profile self, Observer observer)
    : env_(env),
      options_(options),
      observer_(std::move(observer)),
      random_(env.random.Fork("gossip")),
      gossip_(options.protocol, std::move(self), random_.Fork("protocol"), Now()),
      own_keyring_(KeysOf(options), random_.Fork("nonces")),
      keyring_(options.keyring == nullptr ? own_keyring_ : *options.keyring),
      wakes_(env.scheduler),
      files_(env.scheduler) {}

absl::StatusOr<Ports> Listen(env::Network& network, const env::Endpoint& at) {
  Ports ports;
  KONSUL_ASSIGN_OR_RETURN(ports.packets, network.Bind(at));
  KONSUL_ASSIGN_OR_RETURN(ports.streams, network.Listen(at));
  return ports;
}

void Driver::Run(const Ports& ports) {
  fiber::Group fibers(env_.scheduler);
  env_.scheduler.MakeUrgent();
  fibers.Spawn("gossip-packets", [&] {
    env_.scheduler.MakeUrgent();
    ReceivePackets(*ports.packets);
  });
  fibers.Spawn("gossip-accept", [&] { Accept(*ports.streams, fibers); });
  fibers.Spawn("gossip-peers", [&] {
    Rejoin();
    KeepPeers();
  });
  while (true) {
    if (const Instant now = Now(); now >= gossip_.NextDeadline()) {
      gossip_.Tick(now);
      // More timers are due than one call handles.
      if (now >= gossip_.NextDeadline() && !env_.scheduler.YieldInBackground().ok()) return;
    }
    if (options_.checks_name && Now() >= report_due_) ReportDuplicate(*ports.packets);
    if (gossip_.HasReady()) {
      Dispatch(gossip_.TakeReady(), *ports.packets, fibers);
      continue;
    }
    waits_until_ = gossip_.NextDeadline();
    const absl::Status status = wakes_.Wait(waits_until_);
    waits_until_ = Instant::Past();
    if (absl::IsCancelled(status)) return;
  }
}

void Driver::WakeIfNeeded() {
  if (gossip_.HasReady() || gossip_.NextDeadline() < waits_until_) wakes_.WakeOne();
}

std::string Driver::PingName(const std::string& member) const {
  const std::optional<Member> known = options_.pings_by_id ? gossip_.Find(member) : std::nullopt;
  return known ? NameWithId(*known->profile) : member;
}

void Driver::Dispatch(Ready ready, env::DatagramSocket& socket, fiber::Group& fibers) {
  for (Outgoing& each : ready.packets) {
    if (auto* ping = std::get_if<Ping>(&each.packet.body)) ping->name = PingName(ping->name);
    const std::string sealed = keyring_.Seal(Encode(each.packet));
    traffic.udp_sent += sealed.size();
    // What cannot be sent is lost, as any packet may be.
    (void)socket.Send(each.to, sealed);
  }
  for (const env::Endpoint& with : ready.exchanges) {
    if (outbound_ >= kOutboundMax) break;
    ++outbound_;
    fibers.Spawn("gossip-exchange", [this, with] {
      const absl::Status status = Exchange(with);
      --outbound_;
      if (!status.ok())
        env_.logger.Debug("gossip", absl::StrCat("no exchange: ", status.message()));
    });
  }
  if (ready.stream_ping) {
    fibers.Spawn("gossip-ping",
                 [this, probe = *ready.stream_ping] { PingByStream(probe).IgnoreError(); });
  }
  for (const Event& event : ready.events) Note(event);
}

void Driver::Note(const Event& event) {
  ++traffic.events[static_cast<size_t>(event.kind)];
  const Profile& profile = *event.member.profile;
  const std::string text = absl::StrCat("member ", EventName(event.kind));
  const std::initializer_list<LogField> fields = {
      {"member", profile.name},
      {"address", profile.address.ToString()},
      {"from", event.from.empty() ? profile.name : event.from}};
  switch (event.kind) {
    case Event::Kind::kFailed:
      env_.logger.Warn("gossip", text, fields);
      break;
    case Event::Kind::kNameTaken:
      env_.logger.Error("gossip",
                        profile.id == gossip_.self().id
                            ? "another node runs with the name and ID of this one, which stays out "
                              "of the pool: was a data directory copied? Start the copy with an "
                              "empty data directory and another name"
                            : "another node has the name of this one, which is no member until the "
                              "name is free: give one of them another name",
                        fields);
      break;
    case Event::Kind::kSuspected:
    case Event::Kind::kRefuted:
    case Event::Kind::kUpdated:
      env_.logger.Debug("gossip", text, fields);
      break;
    default:
      env_.logger.Info("gossip", text, fields);
  }
  const Profile& self = gossip_.self();
  if (event.kind == Event::Kind::kJoined && profile.id == self.id && profile.name != self.name) {
    env_.logger.Warn("gossip",
                     "another member has the ID of this node: unless this node was just renamed, "
                     "a data directory or node_id was copied",
                     fields);
  }
  if (observer_) observer_(event);
}

void Driver::NoteUnreadable(const env::Endpoint& from, const absl::Status& status) {
  ++unreadable_;
  if (Now() < unreadable_noted_ + kNotePause) return;
  unreadable_noted_ = Now();
  env_.logger.Warn("gossip",
                   absl::StrCat("cannot read what ", from.ToString(), " says: ", status.message()));
}

// ---- Duplicates.

void Driver::ReportDuplicate(env::DatagramSocket& socket) {
  const std::optional<Member> holder = gossip_.name_taken_by();
  if (!holder || holder->state != State::kAlive) return;
  report_due_ = Now() + kDuplicateInterval;
  const News report{.name = gossip_.self().name,
                    .holder = HolderOf(gossip_.self().id),
                    .incarnation = kDuplicateIncarnation,
                    .from = "",
                    .profile = std::make_shared<const Profile>(gossip_.self())};
  const auto send = [&](const Member& to) {
    if (IsUp(to.state))
      (void)socket.Send(to.profile->address, keyring_.Seal(Encode(Packet{{}, {report}})));
  };
  send(*holder);
  gossip_.ForEachServer(send);
}

void Driver::HandleDuplicate(const Profile& duplicate) {
  const std::optional<Member> member = gossip_.Find(duplicate.name);
  if (!member || !IsUp(member->state) || member->profile->address == duplicate.address) return;
  const std::string& name = member->profile->name;
  if (!NoteDuplicate(name, {member->profile->address, duplicate.address, Now()})) return;
  env_.logger.Error("gossip",
                    "another node runs with the name of a member, and stays out of the pool: stop "
                    "it, or start it with an empty data directory and another name",
                    {{"member", name},
                     {"address", member->profile->address.ToString()},
                     {"duplicate", duplicate.address.ToString()}});
}

// ---- Datagrams.

void Driver::ReceivePackets(env::DatagramSocket& socket) {
  while (true) {
    absl::StatusOr<env::Datagram> datagram = socket.Receive(Instant::Never());
    if (!datagram.ok()) return;
    traffic.udp_received += datagram->data.size();
    const env::Endpoint from = datagram->from;
    const absl::Status status = HandlePacket(*std::move(datagram));
    if (!status.ok()) NoteUnreadable(from, status);
  }
}

absl::Status Driver::HandlePacket(env::Datagram datagram) {
  KONSUL_ASSIGN_OR_RETURN(const std::string opened, keyring_.Open(datagram.data));
  KONSUL_ASSIGN_OR_RETURN(Packet packet, Decode(opened));
  KONSUL_RETURN_IF_ERROR(CheckPool(packet.news));
  if (options_.checks_name && packet.news.size() == 1 && packet.news[0].profile != nullptr &&
      packet.news[0].incarnation == kDuplicateIncarnation) {
    HandleDuplicate(*packet.news[0].profile);
    return absl::OkStatus();
  }
  if (auto* ping = std::get_if<Ping>(&packet.body); ping != nullptr && options_.pings_by_id) {
    const std::string& self = gossip_.self().name;
    ping->name = ping->name == PingName(self) ? self : "";
  }
  gossip_.Receive(Now(), datagram.from, std::move(packet));
  WakeIfNeeded();
  return absl::OkStatus();
}

absl::Status Driver::CheckState(absl::Span<const News> state) const {
  const size_t step = options_.protocol.members_per_turn;
  for (; state.size() > step; state.remove_prefix(step)) {
    KONSUL_RETURN_IF_ERROR(CheckPool(state.first(step)));
    pause_();
  }
  return CheckPool(state);
}

absl::Status Driver::CheckPool(absl::Span<const News> news) const {
  const auto differ = [](const News& from, absl::string_view what, absl::string_view theirs,
                         absl::string_view ours) {
    return absl::FailedPreconditionError(absl::StrCat("member \"", from.name, "\" is of ", what,
                                                      " \"", theirs, "\", and this pool is of \"",
                                                      ours, "\""));
  };
  const std::string ours = ClusterOf(gossip_.self());
  for (const News& each : news) {
    if (each.profile == nullptr) continue;
    const std::string& datacenter = each.profile->datacenter;
    if (!options_.datacenter.empty() && !absl::EqualsIgnoreCase(datacenter, options_.datacenter)) {
      const absl::Status other = differ(each, "datacenter", datacenter, options_.datacenter);
      if (!absl::EndsWith(each.name, "." + datacenter)) return other;
      return absl::FailedPreconditionError(absl::StrCat(
          other.message(), ": to federate, join the WAN port (8302), not the LAN port"));
    }
    if (options_.admit && IsUp(each.state)) KONSUL_RETURN_IF_ERROR(options_.admit(*each.profile));
    const std::string theirs = ClusterOf(*each.profile);
    if (IsUp(each.state) && AreStrangers(ours, theirs)) {
      return differ(each, "cluster", theirs, ours);
    }
  }
  return absl::OkStatus();
}

// ---- Streams.

void Driver::Accept(env::Listener& listener, fiber::Group& fibers) {
  while (true) {
    absl::StatusOr<std::unique_ptr<env::Stream>> stream = listener.Accept(Instant::Never());
    if (absl::IsResourceExhausted(stream.status())) {
      if (!env_.Sleep(kAcceptPause).ok()) return;
      continue;
    }
    if (!stream.ok()) return;
    fibers.Spawn("gossip-answer",
                 [this, stream = *std::move(stream)]() mutable { Answer(std::move(stream)); });
  }
}

void Driver::Answer(std::unique_ptr<env::Stream> stream) {
  Link link(std::move(stream), keyring_, env_.After(options_.conversation), pause_);
  if (inbound_.size() >= kInboundMax) {
    inbound_.front()->Close();
    inbound_.pop_front();
  }
  inbound_.push_back(&link);
  const absl::Status status = Converse(link);
  if (options_.others != nullptr) {
    if (Link::Stranger stranger = link.TakeStranger(); stranger.stream != nullptr) {
      options_.others->Give(std::move(stranger.begin), std::move(stranger.stream));
      inbound_.remove(&link);
      return;
    }
  }
  if (absl::IsPermissionDenied(status) || absl::IsInvalidArgument(status)) {
    NoteUnreadable(link.peer(), status);
  }
  ++traffic.accepted;
  traffic.tcp_sent += link.bytes_sent;
  link.Finish();
  inbound_.remove(&link);
}

absl::Status Driver::Converse(Link& link) {
  KONSUL_ASSIGN_OR_RETURN(Message message, link.Receive());
  if (const auto* ping = std::get_if<Ping>(&message)) {
    const Profile& self = gossip_.self();
    const bool is_meant = ping->name == PingName(self.name) || ping->name == NameWithId(self);
    return is_meant && !gossip_.name_taken_by() ? link.Send(Ack{ping->seq}) : absl::OkStatus();
  }
  if (const auto* request = std::get_if<KeyRequest>(&message)) {
    // A shared keyring is changed only through the pool that owns it.
    const bool allowed = options_.keyring == nullptr || request->kind == KeyRequest::Kind::kList;
    return allowed ? link.Send(ChangeOwnKeys(*request)) : absl::OkStatus();
  }
  const size_t most = options_.protocol.members_max;
  KONSUL_ASSIGN_OR_RETURN(const std::vector<uint64_t> theirs,
                          link.ReceiveMarks(most, std::move(message)));
  KONSUL_RETURN_IF_ERROR(link.SendMarks(gossip_.Marks(pause_)));
  KONSUL_ASSIGN_OR_RETURN(std::vector<News> state, link.ReceiveState(most));
  const std::string cluster = ClusterOf(gossip_.self());
  if (const absl::Status status = CheckState(state); !status.ok()) {
    return link.Send(Refusal{std::string(status.message())});
  }
  if (gossip_.withholds()) {
    Merge(std::exchange(state, {}), cluster);
    gossip_.Claim(Now());
  }
  const absl::Status sent = link.SendState(gossip_.StateBeyond(Now(), theirs, pause_));
  Merge(std::move(state), cluster);
  return sent;
}

void Driver::ForgetStrangers(const std::string& cluster) {
  gossip_.Forget(Now(),
                 [&](const Profile& other) { return AreStrangers(cluster, ClusterOf(other)); });
}

void Driver::Merge(std::vector<News> state, const std::string& cluster) {
  gossip_.Merge(Now(), std::move(state), pause_);
  if (const std::string now = ClusterOf(gossip_.self()); now != cluster) ForgetStrangers(now);
  WakeIfNeeded();
}

absl::Status Driver::AwaitAck(const StreamPing& probe) {
  KONSUL_ASSIGN_OR_RETURN(auto stream, env_.network.Dial(probe.to, probe.deadline));
  Link link(std::move(stream), keyring_, probe.deadline);
  KONSUL_RETURN_IF_ERROR(link.Send(Ping{probe.ping.seq, PingName(probe.ping.name)}));
  KONSUL_ASSIGN_OR_RETURN(const Message reply, link.Receive());
  if (std::holds_alternative<Ack>(reply)) return absl::OkStatus();
  return absl::InvalidArgumentError("not an ack");
}

absl::Status Driver::PingByStream(const StreamPing& probe) {
  const absl::Status acked = AwaitAck(probe);
  if (absl::IsPermissionDenied(acked)) {
    gossip_.NoteOtherKey(Now(), probe.ping.seq);
    WakeIfNeeded();
  }
  KONSUL_RETURN_IF_ERROR(acked);
  gossip_.Receive(Now(), probe.to, {Ack{probe.ping.seq}, {}});
  WakeIfNeeded();
  // A member behind a gateway gets its datagrams over TCP too.
  if (gossip_.withholds()) return absl::OkStatus();  // it has asked both ways at once
  if (Now() >= fallback_noted_ + 1min && !absl::StrContains(probe.to.host, '@')) {
    fallback_noted_ = Now();
    env_.logger.Warn("gossip",
                     "member responded over TCP but not in time over UDP; check the firewall",
                     {{"member", probe.ping.name}, {"address", probe.to.ToString()}});
  }
  return absl::OkStatus();
}

// The member that a copy joins may not have heard of the original, as while a pool forms.
absl::Status Driver::LookForOriginal() {
  if (!previous_address_ || !gossip_.withholds()) return absl::OkStatus();
  Profile original = gossip_.self();
  original.address = *previous_address_;
  original.since_ms = 0;  // unknown
  const Instant deadline = env_.After(options_.protocol.probe_timeout);
  if (AwaitAck({original.address, Ping{0, NameWithId(original)}, deadline}).ok()) {
    const News news{.name = original.name,
                    .holder = HolderOf(original.id),
                    .incarnation = 1,
                    .from = "",
                    .profile = std::make_shared<const Profile>(original)};
    Merge({news}, ClusterOf(gossip_.self()));
    while (!gossip_.Claim(Now())) KONSUL_RETURN_IF_ERROR(env_.Sleep(kClaimPause));
  }
  previous_address_.reset();
  return absl::OkStatus();
}

// A node that withholds its own news listens first, and speaks in a second exchange.
absl::Status Driver::Exchange(const env::Endpoint& with) {
  KONSUL_RETURN_IF_ERROR(LookForOriginal());
  const bool listens = gossip_.withholds();
  KONSUL_RETURN_IF_ERROR(ExchangeOnce(with));
  if (!listens) return absl::OkStatus();
  while (!gossip_.Claim(Now())) KONSUL_RETURN_IF_ERROR(env_.Sleep(kClaimPause));
  WakeIfNeeded();
  return gossip_.withholds() ? absl::OkStatus() : ExchangeOnce(with);
}

absl::Status Driver::ExchangeOnce(const env::Endpoint& with) {
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<env::Stream> stream,
                          env_.network.Dial(with, env_.After(options_.dial)));
  Link link(std::move(stream), keyring_, env_.After(options_.conversation), pause_);
  const size_t most = options_.protocol.members_max;
  ++traffic.dialed;
  const Instant begin = Now();
  // Whoever refuses does not read it all; what it says counts more than that sending failed.
  (void)link.SendMarks(gossip_.Marks(pause_));
  KONSUL_ASSIGN_OR_RETURN(const std::vector<uint64_t> theirs, link.ReceiveMarks(most));
  (void)link.SendState(gossip_.StateBeyond(Now(), theirs, pause_));
  KONSUL_ASSIGN_OR_RETURN(std::vector<News> state, link.ReceiveState(most));
  const std::string cluster = ClusterOf(gossip_.self());
  traffic.tcp_sent += link.bytes_sent;
  traffic.exchange_time.Add(Now() - begin);
  KONSUL_RETURN_IF_ERROR(CheckState(state));
  Merge(std::move(state), cluster);
  return absl::OkStatus();
}

absl::StatusOr<KeyReply> Driver::AskForKeys(const env::Endpoint& member,
                                            const KeyRequest& request) {
  KONSUL_ASSIGN_OR_RETURN(std::unique_ptr<env::Stream> stream,
                          env_.network.Dial(member, env_.After(options_.dial)));
  Link link(std::move(stream), keyring_, env_.After(options_.conversation), pause_);
  KONSUL_RETURN_IF_ERROR(link.Send(request));
  KONSUL_ASSIGN_OR_RETURN(Message message, link.Receive());
  auto* reply = std::get_if<KeyReply>(&message);
  if (reply == nullptr) return absl::InvalidArgumentError("not an answer about keys");
  return std::move(*reply);
}

// ---- What the node asks for.

absl::StatusOr<size_t> Driver::Join(const std::vector<env::Endpoint>& addresses) {
  size_t joined = 0;
  std::vector<std::string> reasons;
  for (const env::Endpoint& address : addresses) {
    const absl::Status status = Exchange(address);
    if (absl::IsCancelled(status)) return status;
    if (status.ok()) {
      ++joined;
    } else {
      reasons.emplace_back(status.message());
    }
  }
  if (joined > 0 || addresses.empty()) return joined;
  return absl::UnavailableError(absl::StrCat("cannot join: ", absl::StrJoin(reasons, "; ")));
}

absl::Status Driver::ForceLeave(absl::string_view name, bool prune) {
  const absl::Status status = gossip_.ForceLeave(Now(), name, prune);
  WakeIfNeeded();
  return status;
}

absl::Status Driver::Update(Profile profile) {
  const std::string cluster = ClusterOf(profile);
  if (cluster != ClusterOf(gossip_.self())) ForgetStrangers(cluster);
  const absl::Status status = gossip_.Update(Now(), std::move(profile));
  WakeIfNeeded();
  return status;
}

}  // namespace konsul::gossip
