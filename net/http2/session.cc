#include "net/http2/session.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "absl/container/inlined_vector.h"
#include "absl/strings/str_cat.h"
#include "absl/types/span.h"
#include "core/base/check.h"
#include "core/base/status.h"

namespace konsul::http2 {
namespace {

// One read holds at most some hundred heads; others have their turn before the next one.
constexpr size_t kReadBytes = 16 << 10;
constexpr size_t kFeedBytes = 1 << 10;
// Sent bytes of a body that are kept before the rest is moved.
constexpr size_t kSentBytesKept = 1 << 10;
// What leaves in one write, as far as there is so much.
constexpr size_t kWriteBytes = 64 << 10;
// nghttp2 sends no larger head. Its estimate adds up to 12 bytes per field, and 17 for the frame.
constexpr size_t kSentHeadMax = (64 << 10) - 17, kFieldOverhead = 12;

const uint8_t* Bytes(absl::string_view text) {
  return reinterpret_cast<const uint8_t*>(text.data());
}

using LibraryFields = absl::InlinedVector<nghttp2_nv, 16>;

LibraryFields ForLibrary(const Fields& fields) {
  LibraryFields out;
  for (size_t i = 0; i < fields.size(); ++i) {
    const auto& [name, value] = fields[i];
    // A value that never repeats would only evict others from the compression table.
    const uint8_t flags = name == "x-request-id" ? NGHTTP2_NV_FLAG_NO_INDEX : NGHTTP2_NV_FLAG_NONE;
    out.push_back({const_cast<uint8_t*>(Bytes(name)), const_cast<uint8_t*>(Bytes(value)),
                   name.size(), value.size(), flags});
  }
  return out;
}

absl::Status FromLibrary(int error) {
  if (error == NGHTTP2_ERR_NOMEM) {
    return absl::ResourceExhaustedError("the connection needs more memory than one may have");
  }
  return absl::InvalidArgumentError(
      absl::StrCat("the peer broke the rules of HTTP/2: ", nghttp2_strerror(error)));
}

}  // namespace

Session::~Session() {
  writer_.Cancel();
  writer_.Join();
  nghttp2_session_del(session_);
}

absl::Status Session::Run() {
  const absl::Status status = Talk();
  EndAll();
  return status;
}

absl::StatusOr<bool> Session::Step(bool wait) {
  const absl::StatusOr<bool> read =
      ReadOnce(std::make_unique_for_overwrite<char[]>(kReadBytes).get(), wait);
  if (!read.ok()) EndAll();
  return read;
}

void Session::EndAll() {
  ended_ = true;
  stream_.Close();
  writer_.Cancel();
  writer_.Join();
  while (!exchanges_.empty()) End(exchanges_.begin()->first, NGHTTP2_CANCEL);
  ponged_.WakeAll();
}

absl::Status Session::Talk() {
  const auto buffer = std::make_unique_for_overwrite<char[]>(kReadBytes);
  heard_ = env_.clock.Now();
  next_tick_ = heard_;
  if (side_ == Side::kClient) Flush();
  while (true) KONSUL_RETURN_IF_ERROR(ReadOnce(buffer.get(), /*wait=*/true).status());
}

absl::StatusOr<bool> Session::ReadOnce(char* buffer, bool wait) {
  KONSUL_RETURN_IF_ERROR(Tick());
  const bool small = env_.scheduler.Fires(BuggifySite::kSmallHttpRead);
  const uint64_t switches = env_.scheduler.switches();
  const absl::StatusOr<size_t> n = stream_.Read(absl::MakeSpan(buffer, small ? 1 : kReadBytes),
                                                wait ? next_tick_ : env_.clock.Now());
  if (absl::IsDeadlineExceeded(n.status())) return false;
  if (finished_ && n.ok() && *n > 0) return true;
  if (!failure_.ok()) return failure_;
  if (!n.ok()) return n.status();
  if (*n == 0) return absl::UnavailableError("the peer closed the connection");
  heard_ = env_.clock.Now();
  begun_ = true;
  if (env_.scheduler.switches() != switches) work_bytes_ = 0;
  KONSUL_RETURN_IF_ERROR(Feed({buffer, *n}));
  return true;
}

absl::Status Session::Feed(absl::string_view bytes) {
  // One byte of an API client's compressed headers can stand for 4 KiB.
  const size_t step = limits_.peer_may_wait ? kFeedBytes : bytes.size();
  while (!bytes.empty() && !finished_) {
    const absl::string_view piece = bytes.substr(0, step);
    bytes.remove_prefix(piece.size());
    const ssize_t read = nghttp2_session_mem_recv(session_, Bytes(piece), piece.size());
    if (read < 0) return FromLibrary(static_cast<int>(read));
    Flush();
    work_bytes_ += piece.size();
    if (work_bytes_ < kReadBytes) continue;
    work_bytes_ = 0;
    KONSUL_RETURN_IF_ERROR(env_.scheduler.Yield());
  }
  return absl::OkStatus();
}

absl::Status Session::Tick() {
  const Instant now = env_.clock.Now();
  if (now < next_tick_) return absl::OkStatus();
  const bool pings = side_ == Side::kClient && limits_.ping > Duration::zero();
  const Duration soon = std::min(limits_.silence, limits_.stall);
  next_tick_ = now + (pings ? limits_.ping : soon) / 2;
  if (limits_.peer_may_wait && !exchanges_.empty() && !finished_) heard_ = now;
  if (now - heard_ >= (finished_ ? soon : limits_.silence)) {
    return absl::DeadlineExceededError(
        absl::StrCat("the peer said nothing for ", ToMillis(now - heard_), " ms"));
  }
  if (pings && now - heard_ >= limits_.ping / 2) {
    Ping();
  }
  if (side_ == Side::kServer) {
    for (const auto& [id, exchange] : exchanges_) {
      const bool expects =
          exchange->unsent() > 0 || (!exchange->received_all && exchange->received.empty());
      if (expects && now - exchange->moved >= limits_.stall) {
        nghttp2_submit_rst_stream(session_, NGHTTP2_FLAG_NONE, id, NGHTTP2_CANCEL);
      }
    }
  }
  Flush();
  return absl::OkStatus();
}

void Session::CountFrame(const nghttp2_frame_hd& frame) {
  const bool empty_data = frame.type == NGHTTP2_DATA && frame.length == 0 &&
                          (frame.flags & NGHTTP2_FLAG_END_STREAM) == 0;
  if (!empty_data && frame.type != NGHTTP2_RST_STREAM && frame.type != NGHTTP2_PING &&
      frame.type != NGHTTP2_SETTINGS && frame.type != NGHTTP2_PRIORITY) {
    return;
  }
  const Instant now = env_.clock.Now();
  idle_frames_ = std::min(limits_.idle_frames_burst,
                          idle_frames_ + ToSeconds(now - std::exchange(counted_, now)) *
                                             limits_.idle_frames_per_second);
  idle_frames_ -= 1;
  if (idle_frames_ < 0) nghttp2_session_terminate_session(session_, NGHTTP2_ENHANCE_YOUR_CALM);
}

std::shared_ptr<Exchange> Session::Find(int32_t id) const {
  const auto it = exchanges_.find(id);
  return it == exchanges_.end() ? nullptr : it->second;
}

void Session::End(int32_t id, uint32_t error) {
  const auto it = exchanges_.find(id);
  if (it == exchanges_.end()) return;
  const std::shared_ptr<Exchange> exchange = std::move(it->second);
  exchanges_.erase(it);
  exchange->over = true;
  exchange->error = error;
  exchange->counted.Remove(exchange->unsent());
  exchange->sent = 0;
  std::string().swap(exchange->to_send);
  events_.OnOver(exchange);
  exchange->changed.WakeAll();
}

void Session::Drain() {
  if (ended_) return;
  const int32_t last = nghttp2_session_get_last_proc_stream_id(session_);
  nghttp2_submit_goaway(session_, NGHTTP2_FLAG_NONE, last, NGHTTP2_NO_ERROR, nullptr, 0);
  Flush();
}

void Session::Ping() {
  if (ended_) return;
  nghttp2_submit_ping(session_, NGHTTP2_FLAG_NONE, nullptr);
  Flush();
}

absl::Status Session::Begin(const std::shared_ptr<Exchange>& exchange, const Fields& head,
                            bool has_body) {
  if (!open()) return absl::UnavailableError("the connection takes no more requests");
  // It would otherwise fail as unsent, and the caller would replace a healthy connection.
  if (head.text_size() + head.size() * kFieldOverhead > kSentHeadMax)
    return absl::OutOfRangeError("the request line and headers are too large to forward");
  // An older server takes only the default number, and nghttp2 would queue the rest indefinitely.
  const uint32_t offered =
      nghttp2_session_get_remote_settings(session_, NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS);
  const uint32_t most = std::min(limits_.requests_max, std::max(offered, Limits().requests_max));
  if (exchanges_.size() >= most) {
    return absl::ResourceExhaustedError(
        absl::StrCat("too many requests (", most, ") on one connection"));
  }
  const nghttp2_data_provider body = BodyOf(*exchange);
  const LibraryFields fields = ForLibrary(head);
  const int32_t id = nghttp2_submit_request(session_, nullptr, fields.data(), fields.size(),
                                            has_body ? &body : nullptr, nullptr);
  if (id < 0) return FromLibrary(id);
  exchange->id = id;
  exchange->sends_all = !has_body;
  exchanges_.emplace(id, exchange);
  Flush();
  return absl::OkStatus();
}

void Session::SendContinue(Exchange& exchange) {
  Fields head;
  head.Add(":status", "100");
  const LibraryFields fields = ForLibrary(head);
  // If this fails, the client sends the body after its own timeout.
  nghttp2_submit_headers(session_, NGHTTP2_FLAG_NONE, exchange.id, nullptr, fields.data(),
                         fields.size(), nullptr);
  Flush();
}

void Session::Answer(Exchange& exchange, const Fields& head, bool has_body) {
  if (exchange.over) return;
  const nghttp2_data_provider body = BodyOf(exchange);
  const LibraryFields fields = ForLibrary(head);
  exchange.sends_all = !has_body;
  exchange.moved = env_.clock.Now();
  const int error = nghttp2_submit_response(session_, exchange.id, fields.data(), fields.size(),
                                            has_body ? &body : nullptr);
  if (error != 0) return Reset(exchange, NGHTTP2_INTERNAL_ERROR);
  Flush();
}

void Session::Send(Exchange& exchange, absl::string_view bytes, bool last) {
  if (exchange.over || (bytes.empty() && !last)) return;
  if (exchange.unsent() == 0) exchange.moved = env_.clock.Now();
  exchange.to_send.append(bytes.data(), bytes.size());
  exchange.counted.Add(bytes.size());
  exchange.sends_all = last;
  nghttp2_session_resume_data(session_, exchange.id);
  Flush();
}

ssize_t Session::Supply(Exchange& exchange, uint8_t* buffer, size_t size, uint32_t* flags) {
  const size_t n = std::min(size, exchange.unsent());
  std::memcpy(buffer, exchange.to_send.data() + exchange.sent, n);
  exchange.sent += n;
  exchange.counted.Remove(n);
  if (n > 0 && exchange.unsent() <= kSendAhead) exchange.changed.WakeAll();
  if (exchange.unsent() == 0) {
    std::string().swap(exchange.to_send);
    exchange.sent = 0;
    if (exchange.sends_all) {
      *flags |= NGHTTP2_DATA_FLAG_EOF;
      if (const LibraryFields fields = ForLibrary(exchange.trailers_to_send); !fields.empty()) {
        *flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
        if (nghttp2_submit_trailer(session_, exchange.id, fields.data(), fields.size()) != 0) {
          return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
        }
      }
    } else if (n == 0) {
      return NGHTTP2_ERR_DEFERRED;
    }
  } else if (exchange.sent > std::max(kSentBytesKept, exchange.unsent())) {
    // What is no longer counted must not stay allocated.
    exchange.to_send.substr(std::exchange(exchange.sent, 0)).swap(exchange.to_send);
  }
  exchange.moved = env_.clock.Now();
  return static_cast<ssize_t>(n);
}

void Session::Take(Exchange& exchange, std::string& out) {
  if (exchange.received.empty()) return;
  const size_t size = exchange.received.size();
  if (out.empty()) {
    out.swap(exchange.received);
  } else {
    out.append(exchange.received);
  }
  std::string().swap(exchange.received);
  exchange.moved = env_.clock.Now();
  if (exchange.over || ended_) return;
  nghttp2_session_consume_stream(session_, exchange.id, size);
  Flush();
}

void Session::Reset(Exchange& exchange, uint32_t error) {
  if (exchange.over || ended_) return;
  nghttp2_submit_rst_stream(session_, NGHTTP2_FLAG_NONE, exchange.id, error);
  Flush();
}

void Session::Flush() {
  if (!begun_ || writing_ || ended_ || finished_) return;
  if (nghttp2_session_want_write(session_) != 0) {
    writing_ = true;
    writer_.Spawn("http2 writer", [this] { Write(); });
  } else if (nghttp2_session_want_read(session_) == 0) {
    Finish();
  }
}

void Session::Finish() {
  finished_ = true;
  // The peer ends its side when it has read all.
  stream_.CloseWrite();
}

void Session::Write() {
  std::string out;
  out.reserve(1000);  // a few small responses, without a slow large allocation
  absl::Status status;
  while (status.ok()) {
    out.clear();
    while (out.size() < kWriteBytes) {
      const uint8_t* data = nullptr;
      const ssize_t n = nghttp2_session_mem_send(session_, &data);
      if (n < 0) status = FromLibrary(static_cast<int>(n));
      if (n <= 0) break;
      out.append(reinterpret_cast<const char*>(data), static_cast<size_t>(n));
    }
    if (out.empty()) break;
    status = stream_.Write(out, env_.After(limits_.write));
  }
  writing_ = false;
  if (!status.ok()) {
    if (failure_.ok()) failure_ = status;
    stream_.Close();
  } else if (nghttp2_session_want_read(session_) == 0) {
    Finish();
  }
}

}  // namespace konsul::http2
