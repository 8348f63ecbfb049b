#include "core/telemetry/channel.h"

#include <algorithm>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/time/time.h"
#include "core/env/backoff.h"
#include "core/gzip/stream.h"
#include "core/telemetry/otlp.h"

namespace konsul::telemetry {
namespace {

Duration RetryAfter(const http::Response& response, WallTime now) {
  const absl::string_view text = response.headers.Get("Retry-After").value_or("");
  int64_t seconds = 0;
  if (absl::Time date; absl::ParseTime("%a, %d %b %Y %H:%M:%S GMT", text, &date, nullptr)) {
    seconds = absl::ToInt64Seconds(date - absl::FromUnixNanos(now.ns));
  } else if (!absl::SimpleAtoi(text, &seconds)) {
    return 0s;
  }
  return std::clamp<int64_t>(seconds, 0, 300) * 1s;
}

}  // namespace

Channel::Channel(const env::Env& env, const OtlpOptions& options, const Means& means,
                 Signal signal_in)
    : signal(signal_in),
      to(options.to[signal]),
      env_(env),
      options_(options),
      means_(means),
      random_(env.random.Fork(absl::StrCat("otlp ", kSignalNames[signal]))) {}

http::Request Channel::RequestFor(const std::string& records) const {
  auto request = http::Request::Make("POST", "/", otlp::Request(options_.resource, records));
  request.headers.Set("User-Agent", "konsul");
  for (const auto& [name, value] : to.headers) request.headers.Set(name, value);
  request.headers.Set("Content-Type", "application/x-protobuf");
  if (!to.gzip) return request;
  request.headers.Set("Content-Encoding", "gzip");
  constexpr size_t kSlice = 16 << 10;
  const std::string plain = std::exchange(request.body, {});
  gzip::Writer writer(gzip::Level::kFast);
  for (size_t at = 0; at < plain.size(); at += kSlice) {
    writer.Add(absl::string_view(plain).substr(at, kSlice), request.body);
    env_.scheduler.Yield().IgnoreError();
  }
  writer.Finish(request.body);
  return request;
}

bool Channel::Deliver(const std::string& records, uint64_t count) {
  http::Request request = RequestFor(records);
  bool may_have_arrived = false;
  for (env::Backoff backoff(1s, 30s);;) {
    const absl::StatusOr<http::Response> response = means_.post(to, request);
    if (env_.scheduler.cancelled()) return true;
    may_have_arrived |= !response.ok() || response->status == 502 || response->status == 504;
    Duration delay = backoff.Next(random_);
    if (!response.ok()) {
      const std::string query = to.url.substr(std::min(to.url.find('?'), to.url.size()));
      Report(absl::StrReplaceAll(response.status().message(), {{query, ""}}));  // it may hold a key
    } else if (const int status = response->status; status / 100 == 2) {
      const uint64_t rejected = std::min(count, otlp::Rejected(response->body));
      Report(rejected == 0 ? "" : absl::StrCat("the receiver rejected ", rejected, " records"));
      sent += count - rejected;
      dropped += rejected;
      return true;
    } else {
      // Without the body, which may repeat the API key.
      Report(absl::StrCat("HTTP ", status, " ", http::ReasonPhrase(status)));
      if (status != 429 && (status < 502 || status > 504)) break;
      delay = std::max(delay, RetryAfter(*response, env_.clock.WallNow()));
    }
    if (!env_.Sleep(delay).ok()) break;
    request.headers.Set("Konsul-Retry", absl::StrCat(backoff.retries()));
  }
  dropped += count;
  return may_have_arrived;
}

void Channel::Report(const std::string& failure) {
  if (!failure.empty()) ++failures;
  if (failing_ == !failure.empty()) return;
  failing_ = !failing_;
  if (!failing_)
    return env_.logger.Info("telemetry", "OTLP export has recovered",
                            {{"signal", kSignalNames[signal]}});
  env_.logger.Warn(
      "telemetry",
      "OTLP export failed; check the endpoint, which must accept OTLP over HTTP, and the headers",
      {{"signal", kSignalNames[signal]}, {"reason", failure}});
}

}  // namespace konsul::telemetry
