#include "core/snapshot/message_pack.h"

#include <cassert>
#include <climits>
#include <cmath>
#include <cstddef>

#include "absl/strings/str_cat.h"

// mpack.h makes `bool` a macro for unsigned.
extern "C" {
#include <mpack.h>
}
#undef bool

namespace konsul::snapshot {
namespace json = boost::json;

MessagePackReader::MessagePackReader() : tokens_(std::make_unique<mpack_tokbuf_t>()) {
  mpack_tokbuf_init(tokens_.get());
}

MessagePackReader::~MessagePackReader() = default;

MessagePackReader::Open MessagePackReader::Begin(const mpack_token_t& token) {
  Open open;
  switch (token.type) {
    case MPACK_TOKEN_NIL:
      break;
    case MPACK_TOKEN_BOOLEAN:
      open.value = mpack_unpack_boolean(token) != 0;
      break;
    case MPACK_TOKEN_UINT:
      open.value = mpack_unpack_uint(token);
      break;
    case MPACK_TOKEN_SINT:
      open.value = mpack_unpack_sint(token);
      break;
    case MPACK_TOKEN_FLOAT:
      if (const double real = mpack_unpack_float_fast(token); std::isfinite(real))
        open.value = real;
      break;
    case MPACK_TOKEN_ARRAY:
      open.value.emplace_array();
      open.left = token.length;
      break;
    case MPACK_TOKEN_MAP:
      open.value.emplace_object();
      open.left = 2 * uint64_t{token.length};
      break;
    default:
      open.value.emplace_string();
      open.left = token.length;
  }
  return open;
}

absl::StatusOr<std::optional<json::value>> MessagePackReader::Read(absl::string_view& bytes,
                                                                   bool skip) {
  while (!bytes.empty()) {
    const char* data = bytes.data();
    size_t size = bytes.size();
    mpack_token_t token;
    const int result = mpack_read(tokens_.get(), &data, &size, &token);
    if (result == MPACK_ERROR) return absl::InvalidArgumentError("malformed MessagePack");
    bytes = {data, size};
    if (result == MPACK_EOF) continue;
    const bool is_chunk = token.type == MPACK_TOKEN_CHUNK;
    if (!skip) bytes_ += is_chunk ? token.length : sizeof(json::value);
    if (is_chunk) {
      if (!skip) open_.back().value.get_string().append({token.data.chunk_ptr, token.length});
      open_.back().left -= token.length;
    } else {
      open_.push_back(Begin(token));
    }
    if (bytes_ > kValueBytesMax || open_.size() > kDepthMax) {
      return absl::InvalidArgumentError(
          absl::StrCat("it has more than ", kValueBytesMax, " bytes or ", kDepthMax, " levels"));
    }
    while (open_.back().left == 0) {
      json::value done = std::move(open_.back().value);
      open_.pop_back();
      if (open_.empty()) {
        bytes_ = 0;
        return std::optional<json::value>(skip ? json::value() : std::move(done));
      }
      Open& parent = open_.back();
      const bool is_key = parent.left-- % 2 == 0;
      if (skip) continue;
      if (parent.value.is_array()) {
        parent.value.get_array().push_back(std::move(done));
      } else if (is_key) {
        parent.key = done.is_string() ? std::string(done.get_string()) : "";
      } else {
        parent.value.get_object()[parent.key] = std::move(done);
      }
    }
  }
  return std::optional<json::value>();
}

}  // namespace konsul::snapshot
