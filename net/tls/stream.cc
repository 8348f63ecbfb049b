#include "net/tls/stream.h"

#include <openssl/bio.h>
#include <openssl/buffer.h>
#include <openssl/err.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/env/begun_stream.h"
#include "core/fiber/continuation.h"

namespace konsul::tls {
namespace {

constexpr size_t kPieceBytes = 16 << 10;   // as much as a record holds
constexpr size_t kRecordOverheadMax = 64;  // with the AEAD ciphers

// Looking is cheaper than clearing.
void ForgetErrors() {
  if (ERR_peek_error() != 0) ERR_clear_error();
}

// A memory BIO keeps its largest size, and many connections never again need the handshake's.
void ShrinkIfEmpty(BIO* bio) {
  if (BIO_ctrl_pending(bio) > 0) return;
  if (BUF_MEM* const empty = BUF_MEM_new()) BIO_ctrl(bio, BIO_C_SET_BUF_MEM, BIO_CLOSE, empty);
}

env::ThreadedStream* ThreadedOf(env::Stream& stream) {
  if (auto* begun = dynamic_cast<env::BegunStream*>(&stream)) return ThreadedOf(begun->rest());
  auto* threaded = dynamic_cast<env::ThreadedStream*>(&stream);
  return threaded != nullptr && threaded->threads() > 0 ? threaded : nullptr;
}

}  // namespace

std::string LastError() {
  const unsigned long error = ERR_peek_error();  // NOLINT: the library's type
  const char* const reason = ERR_reason_error_string(error);
  ERR_clear_error();
  if (ERR_SYSTEM_ERROR(error)) return std::strerror(ERR_GET_REASON(error));
  // The library takes what it reads for a record of an unknown version.
  if (ERR_GET_REASON(error) == SSL_R_WRONG_VERSION_NUMBER) return "the peer speaks something else";
  return reason == nullptr ? "unknown error" : reason;
}

Stream::Stream(fiber::Scheduler& scheduler, std::unique_ptr<env::Stream> below, Session session)
    : scheduler_(scheduler),
      below_(std::move(below)),
      threaded_(ThreadedOf(*below_)),
      session_(std::move(session)),
      in_(BIO_new(BIO_s_mem())),
      out_(BIO_new(BIO_s_mem())),
      writing_(scheduler) {
  KONSUL_CHECK(in_ != nullptr && out_ != nullptr);
  SSL_set_bio(session_.get(), in_, out_);
}

Stream::Result Stream::ResultOf(int returned) {
  if (returned == 1) return {};
  const int error = SSL_get_error(session_.get(), returned);
  if (error == SSL_ERROR_WANT_READ || error == SSL_ERROR_ZERO_RETURN) return {error};
  return {error, ERR_GET_REASON(ERR_peek_error()) == SSL_R_HTTP_REQUEST, LastError()};
}

std::string Stream::TakeOutput() {
  std::string bytes(BIO_ctrl_pending(out_), '\0');
  if (!bytes.empty()) BIO_read(out_, bytes.data(), static_cast<int>(bytes.size()));
  return bytes;
}

bool Stream::HasInput() {
  const std::lock_guard lock(mutex_);
  return SSL_has_pending(session_.get()) != 0 || BIO_ctrl_pending(in_) > 0 ||
         (SSL_get_shutdown(session_.get()) & SSL_RECEIVED_SHUTDOWN) != 0;
}

absl::StatusOr<Stream::Result> Stream::HandshakeStep(Instant& deadline, Pace* pace) {
  Result result;
  const auto step = [&] {
    const std::lock_guard lock(mutex_);
    ERR_clear_error();
    result = ResultOf(SSL_do_handshake(session_.get()));
  };
  const bool costly = BIO_ctrl_pending(in_) > 0 || SSL_is_server(session_.get()) == 0;
  if (pace != nullptr && costly) {
    const Instant begun = pace->clock.Now();
    KONSUL_RETURN_IF_ERROR(pace->turn.Lock());
    const fiber::MutexLock lock(pace->turn);
    KONSUL_RETURN_IF_ERROR(scheduler_.YieldInBackground());
    while (threaded_ != nullptr && pace->steps >= threaded_->threads()) {
      KONSUL_RETURN_IF_ERROR(pace->step_ended.Wait());
    }
    deadline = deadline + (pace->clock.Now() - begun);
  }
  if (pace != nullptr) ++pace->steps;
  const bool offload = costly && threaded_ != nullptr;
  offload ? threaded_->Compute(step) : step();
  if (pace != nullptr) {
    --pace->steps;
    pace->step_ended.WakeAll();
  }
  return result;
}

absl::Status Stream::Handshake(Instant deadline, Pace* pace) {
  while (true) {
    KONSUL_ASSIGN_OR_RETURN(const Result result, HandshakeStep(deadline, pace));
    may_notify_ = result.error == SSL_ERROR_NONE;
    if (may_notify_) {
      KONSUL_RETURN_IF_ERROR(Flush(deadline));
      const std::lock_guard lock(mutex_);
      for (BIO* const bio : {in_, out_}) ShrinkIfEmpty(bio);
      return absl::OkStatus();
    }
    if (result.is_http)
      below_->WriteLast(
          "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n");
    KONSUL_ASSIGN_OR_RETURN(bool goes_on, Continue(result, deadline));
    if (goes_on) {
      KONSUL_ASSIGN_OR_RETURN(goes_on, Receive(deadline, [] {}));
    }
    if (!goes_on) return absl::UnavailableError("the peer closed the connection");
  }
}

absl::StatusOr<size_t> Stream::Read(absl::Span<char> buffer, Instant deadline) {
  size_t size = 0;
  Result result;
  const auto decrypt = [&] {
    ForgetErrors();
    result = ResultOf(SSL_read_ex(session_.get(), buffer.data(), buffer.size(), &size));
  };
  // Without input, a call of the library would only ask for some.
  for (bool needs_input = may_notify_ && !HasInput();; needs_input = true) {
    if (needs_input) {
      KONSUL_ASSIGN_OR_RETURN(const bool received, Receive(deadline, decrypt));
      if (!received) break;
    } else {
      const std::lock_guard lock(mutex_);
      decrypt();
    }
    if (result.error == SSL_ERROR_NONE) return size;
    KONSUL_ASSIGN_OR_RETURN(const bool goes_on, Continue(result, deadline));
    if (!goes_on) break;
  }
  const std::lock_guard lock(mutex_);
  // Many say no farewell. What ends within a record was cut off.
  if (SSL_has_pending(session_.get()) == 0) return 0;
  return absl::UnavailableError("the connection ended within a record of TLS");
}

absl::StatusOr<bool> Stream::Continue(const Result& result, Instant deadline) {
  if (result.error == SSL_ERROR_ZERO_RETURN) return false;
  // Also a failure, of which the peer is told.
  const absl::Status flushed = Flush(deadline);
  if (!result.failure.empty()) {
    may_notify_ = false;
    return absl::UnavailableError(result.failure);
  }
  KONSUL_RETURN_IF_ERROR(flushed);
  return true;
}

absl::StatusOr<bool> Stream::Receive(Instant deadline, absl::FunctionRef<void()> then) {
  char bytes[kPieceBytes + kRecordOverheadMax];
  const auto decode = [&](size_t size) {
    const std::lock_guard lock(mutex_);
    KONSUL_CHECK(BIO_write(in_, bytes, static_cast<int>(size)) == static_cast<int>(size));
    then();
  };
  // The handshake may begin with bytes that only `below_` has.
  const bool threaded = threaded_ != nullptr && may_notify_;
  KONSUL_ASSIGN_OR_RETURN(const size_t size,
                          threaded
                              ? threaded_->ReadAndDecode(absl::MakeSpan(bytes), deadline, decode)
                              : below_->Read(absl::MakeSpan(bytes), deadline));
  if (!threaded && size > 0) decode(size);
  return size > 0;
}

absl::Status Stream::Send(absl::string_view data, Instant deadline) {
  KONSUL_RETURN_IF_ERROR(writing_.Lock(deadline));
  const fiber::MutexLock writing(writing_);
  std::string records, failure;
  const auto encode = [&]() -> absl::string_view {
    const std::lock_guard lock(mutex_);
    ForgetErrors();
    size_t size = 0;
    if (!data.empty() && SSL_write_ex(session_.get(), data.data(), data.size(), &size) != 1) {
      failure = LastError();
    }
    return records = TakeOutput();
  };
  absl::Status status = threaded_ == nullptr ? below_->Write(encode(), deadline)
                                             : threaded_->EncodeAndWrite(encode, deadline);
  if (!failure.empty()) status = absl::UnavailableError("cannot be sent by TLS: " + failure);
  if (!status.ok()) may_notify_ = false;
  return status;
}

absl::Status Stream::Flush(Instant deadline) {
  if (const std::lock_guard lock(mutex_); BIO_ctrl_pending(out_) == 0) return absl::OkStatus();
  return Send("", deadline);
}

void Stream::Notify() {
  if (!std::exchange(may_notify_, false) || writing_.held() || resets_) return;
  const std::lock_guard lock(mutex_);
  if (BIO_ctrl_pending(out_) > 0) return;
  SSL_shutdown(session_.get());
  ERR_clear_error();
  if (const std::string alert = TakeOutput(); !alert.empty()) below_->WriteLast(alert);
}

absl::Status Stream::Write(absl::string_view data, Instant deadline) {
  for (size_t at = 0; at < data.size(); at += kPieceBytes) {
    KONSUL_RETURN_IF_ERROR(Send(data.substr(at, kPieceBytes), deadline));
  }
  return absl::OkStatus();
}

void Stream::WriteLast(absl::string_view data) {
  if (!may_notify_ || writing_.held() || data.empty()) return;
  const std::lock_guard lock(mutex_);
  size_t size = 0;
  SSL_write_ex(session_.get(), data.data(), data.size(), &size);
  ERR_clear_error();
  below_->WriteLast(TakeOutput());
}

void Stream::WakeWhenReadable(fiber::Continuation& continuation) {
  HasInput() ? continuation.Wake() : below_->WakeWhenReadable(continuation);
}

}  // namespace konsul::tls
