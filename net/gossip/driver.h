// Takes part in a pool: runs core/gossip on the network, the clock and the disk of one node.
#ifndef KONSUL_NET_GOSSIP_DRIVER_H_
#define KONSUL_NET_GOSSIP_DRIVER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "core/env/env.h"
#include "core/fiber/mutex.h"
#include "core/gossip/gossip.h"
#include "core/gossip/pool.h"
#include "net/gossip/handover.h"
#include "net/gossip/keyring.h"
#include "net/gossip/link.h"

namespace konsul::gossip {

// The tag that says of which cluster a member is. An address may be that of another one by now, and
// two clusters must not become one pool.
inline constexpr char kClusterTag[] = "cluster";

struct DriverOptions {
  Options protocol;
  std::string datacenter;  // members of others are refused; empty: all are welcome
  std::string key;         // see ParseKey; empty: nothing is sealed
  // In the data directory; empty: there is none. The first has addresses of members, through which
  // a node finds the pool again after a restart; the second the keys, which count more than `key`.
  std::string peers_file = "gossip.peers";
  std::string keys_file = "gossip.keys";
  Duration save_interval = 10s;  // between looks at whether the peers have changed
  Duration dial = 2s;
  Duration conversation = 10s;  // an exchange of full states, all in all
  // Takes connections that are no gossip, and outlives the driver. Null: they are closed.
  Handover* others = nullptr;
  // Another driver's, which outlives this one and is the only one to change it. Null: its own.
  Keyring* keyring = nullptr;
  // Why a member that is up may not be in this pool; never suspends. Null: all may.
  std::function<absl::Status(const Profile&)> admit;
  // Pings name the member's ID too, so that a successor which is not admitted yet does not keep it
  // alive. All members have to agree on this.
  bool pings_by_id = false;
  // Looks for a running node with this name before it joins, and reports if there is one.
  bool checks_name = false;
  // Not empty: the join configuration. After a graceful leave, the node still rejoins through the
  // members that it knew as long as this is unchanged, since the addresses in it may be gone.
  std::string joins;
  bool saves_failed_peers = false;  // for a pool that may stay split for days
};

// One port, for datagrams and for streams.
struct Ports {
  std::unique_ptr<env::DatagramSocket> packets;
  std::unique_ptr<env::Listener> streams;
};
// Errors as of env::Network.
absl::StatusOr<Ports> Listen(env::Network& network, const env::Endpoint& at);

// One per pool and process. Fibers of the node's scheduler only; what suspends says so.
class Driver final : public Pool {
 public:
  // Called with each event in its order; never suspends.
  using Observer = std::function<void(const Event&)>;

  // `self` has passed CheckProfile.
  Driver(const env::Env& env, const DriverOptions& options, Profile self, Observer observer);

  // Takes the keys that were kept. Before Run; suspends. An error names the file.
  absl::Status LoadKeys();
  // Takes the members that were kept. Before Run, for `checks_name`; suspends.
  void LoadPeers();
  // FailedPrecondition if an earlier start found this client agent to be a copy. Suspends.
  absl::Status RefuseKnownCopy() const;
  // Before Run, on a server that an earlier start found to be a copy.
  void WithholdAsCopy() { gossip_.WithholdAsCopy(); }
  // Serves until the calling fiber is cancelled.
  void Run(const Ports& ports);

  // For other fibers, while Run serves.
  absl::StatusOr<size_t> Join(const std::vector<env::Endpoint>& addresses) override;
  absl::Status Leave() override;
  absl::Status ForceLeave(absl::string_view name, bool prune) override;
  std::vector<KeyAnswer> ChangeKeys(const KeyRequest& request) override;
  // As Gossip has it. When the profile is of another cluster than before, this node forgets the
  // members that are not of that.
  absl::Status Update(Profile profile) override;
  const std::vector<std::string>& own_keys() const override { return keyring_.keys(); }
  absl::Status ReplaceKeys(std::vector<std::string> keys) override;

  const Gossip& gossip() const override { return gossip_; }
  // Serves a connection that came by another way than the listener. Suspends.
  void Answer(std::unique_ptr<env::Stream> stream);
  Keyring& keyring() { return keyring_; }
  // Packets and conversations that this node could not read.
  uint64_t unreadable() const { return unreadable_; }

 private:
  // Conversations that others began; the oldest makes room for the next. And those of this node.
  static constexpr size_t kInboundMax = 32;
  static constexpr size_t kOutboundMax = 8;

  Instant Now() const { return env_.clock.Now(); }
  void Dispatch(Ready ready, env::DatagramSocket& socket, fiber::Group& fibers);
  void Note(const Event& event);
  void NoteUnreadable(const env::Endpoint& from, const absl::Status& status);
  void WakeIfNeeded();
  // The name in a ping to that member.
  std::string PingName(const std::string& member) const;

  void ReceivePackets(env::DatagramSocket& socket);
  absl::Status HandlePacket(env::Datagram datagram);

  void Accept(env::Listener& listener, fiber::Group& fibers);

  absl::Status Converse(Link& link);
  void ForgetStrangers(const std::string& cluster);
  // `cluster` was this node's when `state` was checked. Suspends.
  void Merge(std::vector<News> state, const std::string& cluster);
  absl::Status PingByStream(const StreamPing& probe);
  absl::Status Exchange(const env::Endpoint& with);
  absl::Status ExchangeOnce(const env::Endpoint& with);
  void ReportDuplicate(env::DatagramSocket& socket);
  void HandleDuplicate(const Profile& duplicate);
  absl::StatusOr<KeyReply> AskForKeys(const env::Endpoint& member, const KeyRequest& request);
  // Refuses what comes from another datacenter, or from members of another cluster.
  absl::Status CheckPool(absl::Span<const News> news) const;
  absl::Status CheckState(absl::Span<const News> state) const;  // the same; suspends

  // Suspends until the pool is found again.
  // Saves the present address if there is none.
  std::string LoadFirstAddress();
  // Gives up the name if a node with this one's name and ID runs at its previous address.
  absl::Status LookForOriginal();
  absl::Status AwaitAck(const StreamPing& probe);
  void Rejoin();
  void KeepPeers();
  std::vector<std::string> PeersToKeep() const;  // suspends
  absl::Status WritePeers(std::vector<std::string> lines);
  absl::Status SavePeers();
  absl::Status SaveKeys();
  KeyReply ChangeOwnKeys(const KeyRequest& request);
  std::vector<KeyAnswer> AskAll(const KeyRequest& request);

  const env::Env env_;
  const DriverOptions options_;
  const Observer observer_;
  env::Random random_;
  Gossip gossip_;
  Keyring own_keyring_;
  Keyring& keyring_;

  const Pause pause_ = [this] {
    WakeIfNeeded();
    env_.scheduler.YieldInBackground().IgnoreError();
  };
  fiber::WaitList wakes_;  // Run
  Instant waits_until_ = Instant::Past();
  std::list<Link*> inbound_;  // the oldest first
  size_t outbound_ = 0;

  fiber::Mutex files_;
  std::vector<std::string> saved_peers_;
  std::optional<std::vector<std::string>> loaded_peers_;
  std::optional<env::Endpoint> previous_address_;  // until it was asked for an original
  bool leaving_ = false;
  Instant report_due_ = Instant::Past();

  Instant fallback_noted_ = Instant::Past();
  uint64_t unreadable_ = 0;
  Instant unreadable_noted_ = Instant::Past();
};

}  // namespace konsul::gossip

#endif  // KONSUL_NET_GOSSIP_DRIVER_H_
