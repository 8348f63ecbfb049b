// The state of one dialed stream, with a delay line in each direction.
//
// Without a fault, calls go straight to the plain stream. With one, bytes are queued with their
// time of entry and a fiber moves them on, so a delay adds latency without limiting throughput to
// one call per delay. A full queue pushes back as a full socket buffer does.
#ifndef KONSUL_NET_FAULTS_PIPE_H_
#define KONSUL_NET_FAULTS_PIPE_H_

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "core/env/network.h"
#include "core/fiber/scheduler.h"
#include "net/faults/faulty_clock.h"
#include "net/faults/link.h"

namespace konsul::faults {

inline constexpr size_t kQueuedBytesMax = 1 << 20;  // per stream and direction

// Shared by its user and its fibers, which run in `fibers`. The calls are those of env::Stream.
class Pipe : public std::enable_shared_from_this<Pipe> {
 public:
  Pipe(std::unique_ptr<env::Stream> plain, const env::Endpoint& peer, Leases& leases,
       const FaultyClock& clock, fiber::Group& fibers);

  absl::StatusOr<size_t> Read(absl::Span<char> buffer, Instant deadline);
  absl::Status Write(absl::string_view data, Instant deadline);
  void WakeWhenReadable(fiber::Continuation& continuation);
  void WriteLast(absl::string_view data);
  void CloseWrite();
  // Queued bytes are still sent, as after close(2), unless a fiber is suspended in the plain
  // stream: only closing that can wake it.
  void Close();

  // Closes the stream if it is open and leads to a peer of the fault; returns whether it did.
  bool ResetBy(const Fault& fault);
  const env::Stream& plain() const { return *plain_; }

 private:
  struct Chunk {
    Passage passage;
    std::string data;  // empty: the end of the stream
  };
  struct Lane {
    Lane(Link link_in, fiber::Scheduler& scheduler)
        : link(std::move(link_in)), changed(scheduler) {}
    void Push(absl::string_view data);
    Chunk Pop();

    Link link;
    std::deque<Chunk> queue;
    size_t bytes = 0;  // queued, with the overhead of each chunk
    bool pumping = false;
    fiber::WaitList changed;
  };

  void Enqueue(absl::string_view data);
  absl::Status PumpOut();
  void Arrived(const absl::StatusOr<size_t>& read, absl::Span<const char> buffer);
  absl::Status PumpIn();
  // Moves received chunks across the link into `ready_`.
  absl::Status Deliver();
  // Closes the plain stream and drops all queued bytes.
  void Abort();
  absl::Status ClosedError() const;

  const std::unique_ptr<env::Stream> plain_;
  Leases& leases_;
  const FaultyClock& clock_;
  fiber::Group& fibers_;
  Lane out_;
  Lane in_;
  absl::Status write_error_;
  std::string ready_;                     // received, and past the link
  std::optional<absl::Status> read_end_;  // how the plain stream ended
  bool delivering_ = false;
  bool write_closed_ = false;
  bool closed_ = false;   // for the user
  bool aborted_ = false;  // also for the fibers
  int plain_calls_ = 0;   // of the user, under way
};

}  // namespace konsul::faults

#endif  // KONSUL_NET_FAULTS_PIPE_H_
