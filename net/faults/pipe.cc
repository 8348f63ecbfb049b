#include "net/faults/pipe.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/status.h"

namespace konsul::faults {

void Pipe::Lane::Push(absl::string_view data) {
  queue.push_back({.passage = link.Enter(), .data = std::string(data)});
  bytes += sizeof(Chunk) + data.size();
}

// Takes the first chunk, or as much of it as the link's rate lets cross at once.
Pipe::Chunk Pipe::Lane::Pop() {
  Chunk& first = queue.front();
  const size_t size = link.ChunkBytes();
  Chunk part{.passage = first.passage, .data = first.data.substr(0, size)};
  first.data.erase(0, size);
  bytes -= part.data.size();
  if (first.data.empty()) {
    queue.pop_front();
    bytes -= sizeof(Chunk);
  }
  changed.WakeAll();
  return part;
}

Pipe::Pipe(std::unique_ptr<env::Stream> plain, const env::Endpoint& peer, Leases& leases,
           const FaultyClock& clock, fiber::Group& fibers)
    : plain_(std::move(plain)),
      leases_(leases),
      clock_(clock),
      fibers_(fibers),
      out_(Link(leases, peer, Direction::kSend), fibers.scheduler()),
      in_(Link(leases, peer, Direction::kReceive), fibers.scheduler()) {}

absl::Status Pipe::ClosedError() const {
  return absl::UnavailableError(
      absl::StrCat("the connection to ", plain_->peer().ToString(), " is closed"));
}

absl::Status Pipe::Write(absl::string_view data, Instant deadline) {
  if (closed_ || write_closed_) return ClosedError();
  KONSUL_RETURN_IF_ERROR(write_error_);
  if (!out_.pumping) {
    // An empty write still reports a reset.
    const bool faulty = out_.link.Faulty();
    ++plain_calls_;
    absl::Status status = plain_->Write(faulty ? "" : data, deadline);
    --plain_calls_;
    if (!faulty || !status.ok()) return status;
  }
  if (fibers_.scheduler().cancelled()) return absl::CancelledError("fiber cancelled");
  while (!data.empty()) {
    if (closed_) return ClosedError();
    KONSUL_RETURN_IF_ERROR(write_error_);
    if (out_.bytes >= kQueuedBytesMax) {
      KONSUL_RETURN_IF_ERROR(out_.changed.Wait(deadline));
      continue;
    }
    const absl::string_view part = data.substr(0, kChunkBytesMax);
    Enqueue(part);
    data.remove_prefix(part.size());
  }
  return absl::OkStatus();
}

void Pipe::WriteLast(absl::string_view data) {
  if (closed_ || write_closed_ || data.empty()) return;
  if (!out_.pumping && !out_.link.Faulty()) return plain_->WriteLast(data);
  if (out_.bytes < kQueuedBytesMax) Enqueue(data.substr(0, kChunkBytesMax));
}

void Pipe::CloseWrite() {
  if (std::exchange(write_closed_, true) || closed_) return;
  if (!out_.pumping && !out_.link.Faulty()) return plain_->CloseWrite();
  Enqueue("");
}

void Pipe::Enqueue(absl::string_view data) {
  out_.Push(data);
  if (std::exchange(out_.pumping, true)) return;
  fibers_.Spawn("chaos-send", [this, self = shared_from_this()] {
    write_error_.Update(PumpOut());
    out_.pumping = false;
    out_.changed.WakeAll();
    if (closed_) Abort();
  });
}

absl::Status Pipe::PumpOut() {
  // A peer that stops reading must not keep a closed stream alive.
  constexpr Duration kLinger = 1min;
  while (!out_.queue.empty()) {
    Chunk chunk = out_.Pop();
    KONSUL_RETURN_IF_ERROR(
        out_.link.Cross(chunk.passage, chunk.data.size(), aborted_, Instant::Never()));
    if (aborted_) return ClosedError();
    if (chunk.data.empty()) {
      if (write_closed_) plain_->CloseWrite();  // otherwise the marker is that of Close
    } else {
      KONSUL_RETURN_IF_ERROR(plain_->Write(chunk.data, clock_.Peek() + kLinger));
    }
  }
  return absl::OkStatus();
}

absl::StatusOr<size_t> Pipe::Read(absl::Span<char> buffer, Instant deadline) {
  while (!closed_ && ready_.empty()) {
    if (in_.pumping || delivering_) {
      KONSUL_RETURN_IF_ERROR(in_.changed.Wait(deadline));
      continue;
    }
    if (read_end_) return read_end_->ok() ? absl::StatusOr<size_t>(size_t{0}) : *read_end_;
    ++plain_calls_;
    absl::StatusOr<size_t> read = plain_->Read(buffer, deadline);
    --plain_calls_;
    const bool gave_up =
        absl::IsDeadlineExceeded(read.status()) || absl::IsCancelled(read.status());
    if (gave_up || closed_ || buffer.empty() || !in_.link.Faulty()) return read;
    Arrived(read, buffer);
    in_.pumping = true;
    fibers_.Spawn("chaos-receive", [this, self = shared_from_this()] {
      PumpIn().IgnoreError();  // cancelled
      in_.pumping = false;
      in_.changed.WakeAll();
    });
  }
  if (closed_) return ClosedError();
  const size_t size = ready_.copy(buffer.data(), buffer.size());
  ready_.erase(0, size);
  in_.changed.WakeAll();
  return size;
}

void Pipe::Arrived(const absl::StatusOr<size_t>& read, absl::Span<const char> buffer) {
  if (read.value_or(0) == 0) read_end_ = read.status();
  in_.Push({buffer.data(), read.value_or(0)});
  if (std::exchange(delivering_, true)) return;
  fibers_.Spawn("chaos-deliver", [this, self = shared_from_this()] {
    if (!Deliver().ok()) Abort();
    delivering_ = false;
    in_.changed.WakeAll();
  });
}

absl::Status Pipe::PumpIn() {
  std::string buffer(kChunkBytesMax, '\0');
  while (!closed_ && !read_end_ && in_.link.Faulty()) {
    if (in_.bytes >= kQueuedBytesMax) {
      KONSUL_RETURN_IF_ERROR(in_.changed.Wait());
    } else {
      Arrived(plain_->Read(absl::MakeSpan(buffer), Instant::Never()), buffer);
    }
  }
  return absl::OkStatus();
}

absl::Status Pipe::Deliver() {
  while (!closed_ && !in_.queue.empty()) {
    if (ready_.size() >= kChunkBytesMax) {
      KONSUL_RETURN_IF_ERROR(in_.changed.Wait());
      continue;
    }
    Chunk chunk = in_.Pop();
    KONSUL_RETURN_IF_ERROR(
        in_.link.Cross(chunk.passage, chunk.data.size(), closed_, Instant::Never()));
    ready_ += chunk.data;
    in_.changed.WakeAll();
  }
  return absl::OkStatus();
}

void Pipe::WakeWhenReadable(fiber::Continuation& continuation) {
  if (closed_ || !ready_.empty() || (read_end_ && !delivering_)) return continuation.Wake();
  continuation.WaitIn(in_.changed);
  if (!in_.pumping && !delivering_) plain_->WakeWhenReadable(continuation);
}

void Pipe::Close() {
  if (std::exchange(closed_, true)) return;
  if (plain_calls_ > 0 || (!out_.pumping && !out_.link.Faulty())) return Abort();
  Enqueue("");  // the end of the stream is subject to the faults too
  out_.changed.WakeAll();
  in_.changed.WakeAll();
}

void Pipe::Abort() {
  closed_ = aborted_ = true;
  plain_->Close();
  out_.changed.WakeAll();
  in_.changed.WakeAll();
  if (out_.pumping || delivering_) leases_.Notify();
}

bool Pipe::ResetBy(const Fault& fault) {
  if (closed_ || !out_.link.IsPeerOf(fault)) return false;
  Abort();
  return true;
}

}  // namespace konsul::faults
