#include "core/snapshot/message_pack.h"

#include <msgpuck.h>

#include <algorithm>
#include <cmath>
#include <cstddef>

#include "absl/strings/str_cat.h"

namespace konsul::snapshot {
namespace json = boost::json;

MessagePackReader::Open MessagePackReader::Begin(const char*& at) {
  const auto finite = [](double real) {
    return std::isfinite(real) ? json::value(real) : json::value();
  };
  switch (mp_typeof(*at)) {
    case MP_NIL:
      mp_decode_nil(&at);
      return {};
    case MP_BOOL:
      return {mp_decode_bool(&at)};
    case MP_UINT:
      return {mp_decode_uint(&at)};
    case MP_INT:
      return {mp_decode_int(&at)};
    case MP_FLOAT:
      return {finite(mp_decode_float(&at))};
    case MP_DOUBLE:
      return {finite(mp_decode_double(&at))};
    case MP_ARRAY:
      return {json::array(), mp_decode_array(&at)};
    case MP_MAP:
      return {json::object(), 2 * uint64_t{mp_decode_map(&at)}};
    case MP_STR:
      return {json::string(), mp_decode_strl(&at)};
    case MP_BIN:
      return {json::string(), mp_decode_binl(&at)};
    case MP_EXT:
      break;
  }
  // MsgPuck 1.0 does not decode extensions. A type byte precedes their data.
  const uint8_t format = mp_load_u8(&at);
  const uint64_t size = format == 0xc7   ? mp_load_u8(&at)
                        : format == 0xc8 ? mp_load_u16(&at)
                        : format == 0xc9 ? mp_load_u32(&at)
                                         : 1u << (format - 0xd4);
  return {json::string(), 1 + size};
}

bool MessagePackReader::ReadHeader(absl::string_view& bytes) {
  // MsgPuck checks no bounds, so it reads a copy that is padded to the longest header.
  constexpr size_t kHeaderMax = 9;
  const size_t before = header_.size();
  absl::StrAppend(&header_, bytes.substr(0, kHeaderMax - before));
  std::string padded = header_;
  padded.resize(kHeaderMax);
  const char* end = padded.data();
  Open open = Begin(end);
  const auto size = static_cast<size_t>(end - padded.data());
  bytes.remove_prefix(std::min(size, header_.size()) - before);
  if (size > header_.size()) return false;
  header_.clear();
  open_.push_back(std::move(open));
  return true;
}

absl::StatusOr<std::optional<json::value>> MessagePackReader::Read(absl::string_view& bytes,
                                                                   bool skip) {
  while (!bytes.empty()) {
    size_t size = sizeof(json::value);
    if (!open_.empty() && open_.back().value.is_string()) {
      size = std::min<uint64_t>(bytes.size(), open_.back().left);
      if (!skip) open_.back().value.get_string().append({bytes.data(), size});
      open_.back().left -= size;
      bytes.remove_prefix(size);
    } else if (header_.empty() && bytes.front() == '\xc1') {
      return absl::InvalidArgumentError("malformed MessagePack");
    } else if (!ReadHeader(bytes)) {
      break;
    }
    if (!skip) bytes_ += size;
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
