// A name for every request, and a line in the log for those that somebody wants to know of.
//
// The name is what the client sent as X-Request-Id, or one of our own; it is answered in the same
// header and stands in the line, so that both sides talk of the same request
// (docs/internals/formats/http.md).
#ifndef KONSUL_NET_HTTP_ACCESS_LOG_H_
#define KONSUL_NET_HTTP_ACCESS_LOG_H_

#include <cstdint>
#include <string>

#include "core/env/env.h"
#include "core/http/message.h"

namespace konsul::http {

struct AccessLogOptions {
  // A request that took longer, the time that it was parked not counted, is logged at level info.
  // 0: none is.
  Duration slow = 1s;
  // The most lines above level debug in one second; the next line says how many were left out.
  // Without a leader every request fails, and logging that must not overload the server.
  uint32_t lines_per_second_max = 10;
};

// Owned by the composition root; outlives the server that uses its handler. Fibers of env's
// scheduler only.
class AccessLog {
 public:
  // `options` is looked at anew for every request, so it may change; outlives this.
  AccessLog(const env::Env& env, const AccessLogOptions& options);
  AccessLog(const AccessLog&) = delete;
  AccessLog& operator=(const AccessLog&) = delete;

  // `handler` with names and lines. Refers to this object.
  Handler Around(Handler handler);

 private:
  Response Handle(const Handler& handler, const Request& request);
  std::string NameOf(const Request& request);
  void Log(const Request& request, const Response& response, absl::string_view id, Duration took,
           Duration worked);
  // Whether one more line above debug fits into this second.
  bool MayLog();

  env::Env env_;
  const AccessLogOptions& options_;
  env::Random random_;
  Instant second_ = Instant::Past();  // when the present second began
  uint32_t logged_ = 0;
  uint64_t suppressed_ = 0;  // since the last line
};

}  // namespace konsul::http

#endif  // KONSUL_NET_HTTP_ACCESS_LOG_H_
