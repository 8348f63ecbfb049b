// One conversation between two members on a stream: sealed messages in frames
// (docs/internals/formats/gossip.md).
#ifndef KONSUL_NET_GOSSIP_LINK_H_
#define KONSUL_NET_GOSSIP_LINK_H_

#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "core/env/network.h"
#include "net/gossip/codec.h"
#include "net/gossip/keyring.h"

namespace konsul::gossip {

// For one fiber at a time. Everything but Close suspends, until the deadline of the whole
// conversation at the latest.
class Link {
 public:
  // A stranger cannot make us hold more than this.
  static constexpr size_t kFrameMax = 64 << 10;

  // `keyring` outlives the link.
  Link(std::unique_ptr<env::Stream> stream, Keyring& keyring, Instant deadline,
       Pause pause = nullptr);

  absl::Status Send(const Message& message);
  // PermissionDenied when one side cannot read the other; both then say so. A Refusal comes as
  // FailedPrecondition. Every message names the peer.
  absl::StatusOr<Message> Receive();

  // Both in as many parts as it needs. ResourceExhausted beyond `members_max`. What is received may
  // begin with a message that was received already.
  absl::Status SendMarks(const std::vector<uint64_t>& marks);
  absl::StatusOr<std::vector<uint64_t>> ReceiveMarks(size_t members_max, Message first);
  absl::StatusOr<std::vector<uint64_t>> ReceiveMarks(size_t members_max);
  absl::Status SendState(const std::vector<News>& state);
  absl::StatusOr<std::vector<News>> ReceiveState(size_t members_max);

  // Nothing more comes from here. Waits for the peer to have read it all: closing at once, with
  // bytes of the peer unread, would take it away again.
  void Finish();
  // When what came first is no frame: those bytes, with the stream itself, which is gone from here.
  // Null otherwise.
  struct Stranger {
    std::string begin;
    std::unique_ptr<env::Stream> stream;
  };
  Stranger TakeStranger();
  void Close() { stream_->Close(); }
  const env::Endpoint& peer() const { return stream_->peer(); }

  uint64_t bytes_sent = 0;

 private:
  absl::Status SendFrame(absl::string_view payload);
  absl::StatusOr<std::string> ReadExactly(size_t bytes);
  absl::Status Say(const absl::Status& status) const;
  absl::Status TooMany(size_t members_max) const;

  std::unique_ptr<env::Stream> stream_;
  Keyring& keyring_;
  const Instant deadline_;
  const Pause pause_;  // between the parts of a state
  std::string begin_;  // the first bytes of all, when they are no length of a frame
  bool begun_ = false;
};

}  // namespace konsul::gossip

#endif  // KONSUL_NET_GOSSIP_LINK_H_
