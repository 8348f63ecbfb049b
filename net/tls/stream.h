// TLS as a filter: OpenSSL makes records of bytes and bytes of records, and this moves them between
// its buffers and a stream. The same for both sides of a connection.
#ifndef KONSUL_NET_TLS_STREAM_H_
#define KONSUL_NET_TLS_STREAM_H_

#include <openssl/ssl.h>

#include <cstddef>
#include <memory>
#include <mutex>
#include <string>

#include "core/env/clock.h"
#include "core/env/network.h"
#include "core/env/threaded_stream.h"
#include "core/fiber/mutex.h"

namespace konsul::tls {

template <auto kFree>
struct Free {
  void operator()(auto* object) const { kFree(object); }
};
using Context = std::unique_ptr<SSL_CTX, Free<SSL_CTX_free>>;
using Session = std::unique_ptr<SSL, Free<SSL_free>>;

// Why the last call of the library has failed, which it forgets then.
std::string LastError();

struct Pace {
  const env::Clock& clock;
  fiber::Mutex turn;
  fiber::WaitList step_ended;
  size_t steps = 0;  // on I/O threads now
};

// Closing sends close_notify if the transport takes it at once.
class Stream final : public env::Stream {
 public:
  // `session` knows which side it is on, and whom it trusts.
  Stream(fiber::Scheduler& scheduler, std::unique_ptr<env::Stream> below, Session session);
  ~Stream() override { Notify(); }

  // Once, before anything else. Suspends. Unavailable when the two do not come to terms.
  // Handshakes that share `pace` do one costly step per iteration of the event loop, and at most
  // one per I/O thread at a time; the time that they wait extends the deadline. The session's
  // callbacks may run on another thread.
  absl::Status Handshake(Instant deadline, Pace* pace = nullptr);
  bool has_received() const { return BIO_number_written(in_) > 0; }

  absl::StatusOr<size_t> Read(absl::Span<char> buffer, Instant deadline) override;
  absl::Status Write(absl::string_view data, Instant deadline) override;
  void WriteLast(absl::string_view data) override;
  // May wake it for a part of a record, for which Read still suspends.
  void WakeWhenReadable(fiber::Continuation& continuation) override;
  void ResetOnClose(bool resets) override {
    resets_ = resets;
    below_->ResetOnClose(resets);
  }
  void CloseWrite() override {
    Notify();
    below_->CloseWrite();
  }
  void Close() override {
    Notify();
    below_->Close();
  }
  const env::Endpoint& local() const override { return below_->local(); }
  const env::Endpoint& peer() const override { return below_->peer(); }

 private:
  // Of a call of the library, whose own record of errors belongs to a thread.
  struct Result {
    int error = SSL_ERROR_NONE;
    bool is_http = false;
    std::string failure = {};
  };

  // These two run on any thread, with `mutex_` held.
  Result ResultOf(int returned);
  std::string TakeOutput();

  absl::StatusOr<Result> HandshakeStep(Instant& deadline, Pace* pace);
  // After a call that has not succeeded: sends what is to be sent. False when the peer says nothing
  // any more, true when the call wants more input.
  absl::StatusOr<bool> Continue(const Result& result, Instant deadline);
  // Runs `then` on the new input, with `mutex_` held. False at the end of the stream.
  absl::StatusOr<bool> Receive(Instant deadline, absl::FunctionRef<void()> then);
  // Sends `data` after what the session has to send.
  absl::Status Send(absl::string_view data, Instant deadline);
  // Whether the session can go on without reading from `below_`.
  bool HasInput();
  absl::Status Flush(Instant deadline);
  void Notify();

  fiber::Scheduler& scheduler_;
  const std::unique_ptr<env::Stream> below_;
  env::ThreadedStream* const threaded_;  // `below_` or what it wraps; null without I/O threads
  // For the session and its buffers, which a reader and a writer may use on two threads.
  std::mutex mutex_;
  const Session session_;
  BIO* const in_;  // records from the peer; the session's
  BIO* const out_;
  bool may_notify_ = false;  // the handshake is done, and no record was cut short
  bool resets_ = false;
  fiber::Mutex writing_;  // held while `below_` is written to: readers answer the protocol, too
};

}  // namespace konsul::tls

#endif  // KONSUL_NET_TLS_STREAM_H_
