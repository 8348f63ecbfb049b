#include "core/edge/store/protocol.h"

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/strip.h"
#include "core/gzip/stream.h"
#include "core/record/codec_impl.h"

extern template struct konsul::record::Codec<konsul::edge::Device>;

namespace konsul::edge {

constexpr char kTokenPrefix[] = "konsul-edge.";

absl::StatusOr<EnrollmentToken> EnrollmentToken::Parse(absl::string_view text) {
  text = absl::StripAsciiWhitespace(text);
  std::string bytes;
  if (absl::ConsumePrefix(&text, kTokenPrefix) && absl::WebSafeBase64Unescape(text, &bytes)) {
    auto token = record::Decode<EnrollmentToken>(bytes);
    if (token.ok() && !token->servers.empty() && Site{token->node}.Validate().ok()) return token;
  }
  return absl::InvalidArgumentError(
      "not a complete enrollment token; create one with `konsulctl edge token NAME`");
}

std::string EnrollmentToken::ToString() const {
  return kTokenPrefix + absl::WebSafeBase64Escape(record::Encode(*this));
}

std::string Compress(absl::string_view bytes) {
  std::string out;
  gzip::Writer writer(gzip::Level::kFast);
  writer.Add(bytes, out);
  writer.Finish(out);
  return out;
}

absl::StatusOr<std::string> Decompress(absl::string_view bytes, size_t bytes_max) {
  std::string out;
  gzip::Reader reader;
  const absl::Status status = reader.Push(bytes, [&](absl::string_view chunk) {
    out.append(chunk.data(), chunk.size());
    return out.size() <= bytes_max ? absl::OkStatus() : absl::OutOfRangeError("");
  });
  if (status.ok() && reader.ended()) return out;
  return absl::InvalidArgumentError("The sync message is damaged or too large");
}

}  // namespace konsul::edge

namespace konsul::record {

template struct Codec<edge::KeyWrite>;
template struct Codec<edge::SyncRequest>;
template struct Codec<edge::SyncResponse>;

}  // namespace konsul::record
