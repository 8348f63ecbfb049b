#include "net/tls/stream.h"

#include <openssl/bio.h>
#include <openssl/err.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/fiber/continuation.h"

namespace konsul::tls {
namespace {

constexpr size_t kPieceBytes = 16 << 10;  // as much as a record holds

// Looking is cheaper than clearing.
void ForgetErrors() {
  if (ERR_peek_error() != 0) ERR_clear_error();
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
      session_(std::move(session)),
      in_(BIO_new(BIO_s_mem())),
      out_(BIO_new(BIO_s_mem())),
      writing_(scheduler) {
  KONSUL_CHECK(in_ != nullptr && out_ != nullptr);
  SSL_set_bio(session_.get(), in_, out_);
}

absl::Status Stream::Handshake(Instant deadline, Pace* pace) {
  while (true) {
    if (pace != nullptr && BIO_ctrl_pending(in_) > 0) {
      const Instant begun = pace->clock.Now();
      KONSUL_RETURN_IF_ERROR(pace->turn.Lock());
      const fiber::MutexLock lock(pace->turn);
      KONSUL_RETURN_IF_ERROR(scheduler_.YieldInBackground());
      deadline = deadline + (pace->clock.Now() - begun);
    }
    ERR_clear_error();
    const int result = SSL_do_handshake(session_.get());
    may_notify_ = result == 1;
    if (result == 1) return Flush(deadline);
    if (ERR_GET_REASON(ERR_peek_error()) == SSL_R_HTTP_REQUEST)
      below_->WriteLast(
          "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n");
    KONSUL_ASSIGN_OR_RETURN(const bool goes_on, Continue(result, deadline));
    if (!goes_on) return absl::UnavailableError("the peer closed the connection");
  }
}

absl::StatusOr<size_t> Stream::Read(absl::Span<char> buffer, Instant deadline) {
  // Without input, a call of the library would only ask for some.
  if (may_notify_ && SSL_has_pending(session_.get()) == 0 && BIO_ctrl_pending(in_) == 0 &&
      (SSL_get_shutdown(session_.get()) & SSL_RECEIVED_SHUTDOWN) == 0) {
    KONSUL_ASSIGN_OR_RETURN(const bool goes_on, Receive(deadline));
    if (!goes_on) return 0;
  }
  while (true) {
    ForgetErrors();
    size_t size = 0;
    const int result = SSL_read_ex(session_.get(), buffer.data(), buffer.size(), &size);
    if (result == 1) return size;
    KONSUL_ASSIGN_OR_RETURN(const bool goes_on, Continue(result, deadline));
    if (goes_on) continue;
    // Many say no farewell. What ends within a record was cut off.
    if (SSL_has_pending(session_.get()) == 0) return 0;
    return absl::UnavailableError("the connection ended within a record of TLS");
  }
}

absl::StatusOr<bool> Stream::Continue(int result, Instant deadline) {
  const int error = SSL_get_error(session_.get(), result);
  if (error == SSL_ERROR_ZERO_RETURN) return false;
  std::string what = error == SSL_ERROR_WANT_READ ? "" : LastError();
  // Also a failure, of which the peer is told.
  const absl::Status flushed = Flush(deadline);
  if (!what.empty()) {
    may_notify_ = false;
    return absl::UnavailableError(what);
  }
  KONSUL_RETURN_IF_ERROR(flushed);
  return Receive(deadline);
}

absl::StatusOr<bool> Stream::Receive(Instant deadline) {
  char bytes[kPieceBytes];
  KONSUL_ASSIGN_OR_RETURN(const size_t size, below_->Read(absl::MakeSpan(bytes), deadline));
  KONSUL_CHECK(BIO_write(in_, bytes, static_cast<int>(size)) == static_cast<int>(size));
  return size > 0;
}

absl::Status Stream::Flush(Instant deadline) {
  if (BIO_ctrl_pending(out_) == 0) return absl::OkStatus();
  KONSUL_RETURN_IF_ERROR(writing_.Lock(deadline));
  const fiber::MutexLock lock(writing_);
  std::string bytes(BIO_ctrl_pending(out_), '\0');
  if (bytes.empty()) return absl::OkStatus();
  BIO_read(out_, bytes.data(), static_cast<int>(bytes.size()));
  const absl::Status status = below_->Write(bytes, deadline);
  if (!status.ok()) may_notify_ = false;
  return status;
}

void Stream::Notify() {
  if (!std::exchange(may_notify_, false) || writing_.held() || BIO_ctrl_pending(out_) > 0) return;
  SSL_shutdown(session_.get());
  ERR_clear_error();
  char alert[256];
  const int size = BIO_read(out_, alert, sizeof(alert));
  if (size > 0) below_->WriteLast({alert, static_cast<size_t>(size)});
}

absl::Status Stream::Write(absl::string_view data, Instant deadline) {
  while (!data.empty()) {
    ForgetErrors();
    size_t size = 0;
    if (SSL_write_ex(session_.get(), data.data(), std::min(data.size(), kPieceBytes), &size) != 1) {
      return absl::UnavailableError(absl::StrCat("cannot be sent by TLS: ", LastError()));
    }
    data.remove_prefix(size);
    KONSUL_RETURN_IF_ERROR(Flush(deadline));
  }
  return absl::OkStatus();
}

void Stream::WakeWhenReadable(fiber::Continuation& continuation) {
  if (SSL_has_pending(session_.get()) != 0 || BIO_ctrl_pending(in_) > 0) return continuation.Wake();
  below_->WakeWhenReadable(continuation);
}

}  // namespace konsul::tls
