#include "net/http/gzip.h"

#include <memory>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_split.h"
#include "core/base/check.h"
#include "core/base/status.h"
#include "core/gzip/stream.h"

namespace konsul::http {
namespace {

// Compresses another stream. Only for streams that never wait, as nothing is flushed before the
// end.
class PackedStream : public BodyStream {
 public:
  explicit PackedStream(std::shared_ptr<BodyStream> plain) : plain_(std::move(plain)) {}

  absl::StatusOr<Step> Next(std::string& out) override {
    plain_->answer_now = answer_now;
    piece_.clear();
    KONSUL_ASSIGN_OR_RETURN(const Step step, plain_->Next(piece_));
    KONSUL_CHECK(step != Step::kWaits, "a packed body waits");
    gzip_.Add(piece_, out);
    if (step == Step::kEnd) gzip_.Finish(out);
    return step;
  }

 private:
  std::shared_ptr<BodyStream> plain_;
  gzip::Writer gzip_{gzip::Level::kFast};
  std::string piece_;
};

std::string Packed(absl::string_view bytes) {
  gzip::Writer gzip(gzip::Level::kFast);
  std::string packed;
  gzip.Add(bytes, packed);
  gzip.Finish(packed);
  return packed;
}

}  // namespace

bool AcceptsGzip(const Request& request) {
  const auto accepted = request.headers.Get("Accept-Encoding");
  if (!accepted) return false;
  for (const absl::string_view each : absl::StrSplit(*accepted, ',')) {
    const std::pair<absl::string_view, absl::string_view> parts =
        absl::StrSplit(each, absl::MaxSplits(';', 1));
    if (!absl::EqualsIgnoreCase(absl::StripAsciiWhitespace(parts.first), "gzip")) continue;
    const absl::string_view quality = absl::StripAsciiWhitespace(parts.second);
    const bool never =
        quality == "q=0" || quality == "q=0.0" || quality == "q=0.00" || quality == "q=0.000";
    return !never;
  }
  return false;
}

void PackIfWanted(const Request& request, Response& response, Lru<std::string>* cache) {
  const bool streams =
      response.stream != nullptr && response.headers.Get("Content-Type") == "application/json";
  if (response.parked != nullptr || (!streams && response.body.size() < kGzipWorthBytes)) return;
  if (response.headers.Has("Content-Encoding")) return;
  // Caches on the way must not hand it to those who do not take it.
  response.headers.Set("Vary", "Accept-Encoding");
  if (!AcceptsGzip(request)) return;
  if (streams) {
    response.stream = std::make_shared<PackedStream>(std::move(response.stream));
  } else if (cache == nullptr || response.body.size() > kGzipCachedBodyMax) {
    response.body = Packed(response.body);
  } else if (const std::string* known = cache->Find(response.body)) {
    response.body = std::string(*known);  // frees the larger buffer
  } else {
    const std::string plain = std::exchange(response.body, Packed(response.body));
    cache->Put(plain, response.body, plain.size() + response.body.size(), request.name_space);
  }
  response.headers.Set("Content-Encoding", "gzip");
}

}  // namespace konsul::http
