#include "net/grpc/framing.h"

#include <cstddef>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/string_view.h"
#include "core/http/message.h"

namespace konsul::grpc {
namespace {

constexpr size_t kPrefixBytes = 5;  // the compression flag, and the length in big-endian order
constexpr size_t kStatusMessageMax = 1024;

}  // namespace

std::string Prefix(size_t size) {
  std::string out(1, '\0');
  for (const int shift : {24, 16, 8, 0}) out.push_back(static_cast<char>(size >> shift));
  return out;
}

absl::StatusOr<std::optional<std::string>> TakeMessage(std::string& buffer, size_t size_max) {
  if (buffer.size() < kPrefixBytes) return std::nullopt;
  if (buffer[0] != 0) return absl::UnimplementedError("compressed messages are not supported");
  size_t size = 0;
  for (size_t i = 1; i < kPrefixBytes; ++i)
    size = size << 8 | static_cast<unsigned char>(buffer[i]);
  if (size > size_max) {
    return absl::ResourceExhaustedError(
        absl::StrCat("a message of ", size, " bytes exceeds the limit of ", size_max));
  }
  if (buffer.size() - kPrefixBytes < size) return std::nullopt;
  std::string message = buffer.substr(kPrefixBytes, size);
  buffer.substr(kPrefixBytes + size).swap(buffer);  // frees the memory
  return message;
}

void AddStatus(const absl::Status& status, http::Headers& fields) {
  fields.Add("grpc-status", absl::StrCat(status.raw_code()));
  std::string text;
  for (const unsigned char c : status.message().substr(0, kStatusMessageMax)) {
    if (c < ' ' || c > '~' || c == '%') {
      absl::StrAppendFormat(&text, "%%%02X", c);
    } else {
      text.push_back(static_cast<char>(c));
    }
  }
  text.erase(text.find_last_not_of(' ') + 1);  // HTTP/2 forbids trailing spaces
  if (!text.empty()) fields.Add("grpc-message", text);
}

std::optional<absl::Status> StatusIn(const http::Headers& fields) {
  int code = 0;
  if (!absl::SimpleAtoi(fields.Get("grpc-status").value_or(""), &code)) return std::nullopt;
  const absl::string_view encoded = fields.Get("grpc-message").value_or("");
  std::string text;
  for (size_t i = 0; i < encoded.size(); ++i) {
    int c = 0;
    const bool escaped = encoded[i] == '%' && absl::SimpleHexAtoi(encoded.substr(i + 1, 2), &c);
    text.push_back(escaped ? static_cast<char>(c) : encoded[i]);
    if (escaped) i += 2;
  }
  return absl::Status(static_cast<absl::StatusCode>(code), text);
}

}  // namespace konsul::grpc
