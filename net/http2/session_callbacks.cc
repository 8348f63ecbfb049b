// What nghttp2 calls, and how a session of it is made.
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "net/http2/session.h"

namespace konsul::http2 {
namespace {

absl::string_view Text(const uint8_t* bytes, size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

}  // namespace

// Each is given the session. 0: go on.
struct Session::Callbacks {
  static Session& Self(void* self) { return *static_cast<Session*>(self); }

  static int BeginFrame(nghttp2_session*, const nghttp2_frame_hd* frame, void* self) {
    Self(self).CountFrame(*frame);
    return 0;
  }

  static int BeginHead(nghttp2_session*, const nghttp2_frame* frame, void* self) {
    Session& session = Self(self);
    if (frame->headers.cat != NGHTTP2_HCAT_REQUEST) return 0;
    std::shared_ptr<Exchange> exchange = session.events_.OnBegin();
    exchange->id = frame->hd.stream_id;
    exchange->begun = true;
    exchange->moved = session.env_.clock.Now();
    session.exchanges_.emplace(exchange->id, std::move(exchange));
    return 0;
  }

  static int Field(nghttp2_session*, const nghttp2_frame* frame, const uint8_t* name,
                   size_t name_size, const uint8_t* value, size_t value_size, uint8_t, void* self) {
    Session& session = Self(self);
    const std::shared_ptr<Exchange> exchange = session.Find(frame->hd.stream_id);
    session.work_bytes_ += name_size + value_size;
    if (exchange == nullptr) return 0;
    if (exchange->has_head && session.side_ == Side::kServer)
      return 0;  // no handler reads trailers
    Fields& fields = exchange->has_head ? exchange->trailers : exchange->head;
    const size_t bytes = fields.text_size() + name_size + value_size;
    if (bytes > session.limits_.head_bytes_max || fields.size() >= session.limits_.fields_max) {
      exchange->head_too_large = true;
    } else {
      fields.Add(Text(name, name_size), Text(value, value_size));
    }
    return 0;
  }

  static int Frame(nghttp2_session*, const nghttp2_frame* frame, void* self) {
    Session& session = Self(self);
    if (frame->hd.type == NGHTTP2_PING && (frame->hd.flags & NGHTTP2_FLAG_ACK) != 0) {
      ++session.pongs_;
      session.ponged_.WakeAll();
    }
    if (frame->hd.type != NGHTTP2_HEADERS && frame->hd.type != NGHTTP2_DATA) return 0;
    const std::shared_ptr<Exchange> exchange = session.Find(frame->hd.stream_id);
    if (exchange == nullptr) return 0;
    const bool ends = (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0;
    exchange->received_all = ends;
    if (frame->hd.type == NGHTTP2_HEADERS && !exchange->has_head) {
      // An interim answer (1xx): the real one follows.
      if (!ends && exchange->head.Get(":status").value_or("").substr(0, 1) == "1") {
        exchange->head.Clear();
        return 0;
      }
      exchange->has_head = true;
      session.events_.OnHead(exchange);
    } else if (ends) {
      session.events_.OnBody(exchange);
    }
    exchange->changed.WakeAll();
    return 0;
  }

  static int Data(nghttp2_session* library, uint8_t, int32_t id, const uint8_t* data, size_t size,
                  void* self) {
    Session& session = Self(self);
    nghttp2_session_consume_connection(library, size);
    const std::shared_ptr<Exchange> exchange = session.Find(id);
    if (exchange == nullptr) return 0;
    exchange->received.append(reinterpret_cast<const char*>(data), size);
    exchange->moved = session.env_.clock.Now();
    session.events_.OnBody(exchange);
    exchange->changed.WakeAll();
    return 0;
  }

  static int BeforeSend(nghttp2_session*, const nghttp2_frame* frame, void* self) {
    if (frame->hd.type != NGHTTP2_HEADERS) return 0;
    if (const auto exchange = Self(self).Find(frame->hd.stream_id)) exchange->begun = true;
    return 0;
  }

  static int Sent(nghttp2_session* library, const nghttp2_frame* frame, void* self) {
    Session& session = Self(self);
    if (frame->hd.type == NGHTTP2_GOAWAY && frame->goaway.error_code != NGHTTP2_NO_ERROR) {
      session.failure_ = absl::InvalidArgumentError(absl::StrCat(
          "the peer broke the rules of HTTP/2: ", nghttp2_http2_strerror(frame->goaway.error_code),
          " ", session.complaint_));
    }
    const bool data = frame->hd.type == NGHTTP2_HEADERS || frame->hd.type == NGHTTP2_DATA;
    if (session.side_ == Side::kClient || !data) return 0;
    if ((frame->hd.flags & NGHTTP2_FLAG_END_STREAM) == 0) return 0;
    // The answer is complete, and the rest of the request of no interest (RFC 9113, 8.1).
    const std::shared_ptr<Exchange> exchange = session.Find(frame->hd.stream_id);
    if (exchange == nullptr || exchange->received_all) return 0;
    return nghttp2_submit_rst_stream(library, NGHTTP2_FLAG_NONE, exchange->id, NGHTTP2_NO_ERROR);
  }

  static int NotSent(nghttp2_session*, const nghttp2_frame* frame, int, void* self) {
    // A request that never became a stream, because the peer takes no new ones.
    if (frame->hd.type == NGHTTP2_HEADERS) {
      Self(self).End(frame->hd.stream_id, NGHTTP2_REFUSED_STREAM);
    }
    return 0;
  }

  static int Over(nghttp2_session*, int32_t id, uint32_t error, void* self) {
    Self(self).End(id, error);
    return 0;
  }

  // What the library thinks of the peer, in words.
  static int Complaint(nghttp2_session*, int, const char* text, size_t size, void* self) {
    Self(self).complaint_.assign(text, size);
    return 0;
  }

  static ssize_t Supply(nghttp2_session*, int32_t, uint8_t* buffer, size_t size, uint32_t* flags,
                        nghttp2_data_source* source, void* self) {
    return Self(self).Supply(*static_cast<Exchange*>(source->ptr), buffer, size, flags);
  }
};

Session::Session(const env::Env& env, env::Stream& stream, Side side, const Limits& limits,
                 Events& events)
    : env_(env),
      stream_(stream),
      side_(side),
      limits_(limits),
      events_(events),
      allowance_(limits.session_bytes_max),
      // The side that listens says nothing before it has heard the other.
      begun_(side == Side::kClient),
      heard_(env.clock.Now()),
      next_tick_(heard_),
      counted_(env.clock.Now()),
      idle_frames_(limits.idle_frames_burst),
      ponged_(env.scheduler),
      writer_(env.scheduler) {
  nghttp2_session_callbacks* callbacks = nullptr;
  nghttp2_option* option = nullptr;
  KONSUL_CHECK(nghttp2_session_callbacks_new(&callbacks) == 0 && nghttp2_option_new(&option) == 0);
  nghttp2_session_callbacks_set_on_begin_frame_callback(callbacks, Callbacks::BeginFrame);
  nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks, Callbacks::BeginHead);
  nghttp2_session_callbacks_set_on_header_callback(callbacks, Callbacks::Field);
  nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, Callbacks::Frame);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, Callbacks::Data);
  nghttp2_session_callbacks_set_before_frame_send_callback(callbacks, Callbacks::BeforeSend);
  nghttp2_session_callbacks_set_on_frame_send_callback(callbacks, Callbacks::Sent);
  nghttp2_session_callbacks_set_on_frame_not_send_callback(callbacks, Callbacks::NotSent);
  nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, Callbacks::Over);
  nghttp2_session_callbacks_set_error_callback2(callbacks, Callbacks::Complaint);
  nghttp2_option_set_no_auto_window_update(option, 1);
  nghttp2_option_set_no_closed_streams(option, 1);
  // It would look at the clock of the operating system; CountFrame does it instead.
  nghttp2_option_set_stream_reset_rate_limit(option, UINT64_MAX, 0);
  const auto make =
      side == Side::kClient ? nghttp2_session_client_new3 : nghttp2_session_server_new3;
  KONSUL_CHECK(make(&session_, callbacks, this, option, allowance_.functions()) == 0);
  nghttp2_option_del(option);
  nghttp2_session_callbacks_del(callbacks);

  std::vector<nghttp2_settings_entry> settings = {
      {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, static_cast<uint32_t>(limits.body_window)},
      {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, static_cast<uint32_t>(limits.head_bytes_max)}};
  if (side == Side::kClient) {
    settings.push_back({NGHTTP2_SETTINGS_ENABLE_PUSH, 0});
  } else {
    settings.push_back({NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, limits.requests_max});
  }
  KONSUL_CHECK(
      nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, settings.data(), settings.size()) == 0);
  KONSUL_CHECK(nghttp2_session_set_local_window_size(session_, NGHTTP2_FLAG_NONE, 0,
                                                     limits.connection_window) == 0);
}

nghttp2_data_provider Session::BodyOf(Exchange& exchange) {
  return {{.ptr = &exchange}, Callbacks::Supply};
}

}  // namespace konsul::http2
