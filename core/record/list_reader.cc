#include "core/record/list_reader.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "core/base/status.h"

namespace konsul::record {
namespace {

bool IsSign(char c) { return c == '"' || c == ',' || c == '[' || c == ']' || c == '{' || c == '}'; }

}  // namespace

absl::Status ListReader::Read(absl::string_view piece, Take take) {
  const auto end_element = [&] {
    const bool empty = absl::StripAsciiWhitespace(element_).empty();
    const absl::Status status = empty ? absl::OkStatus() : take(element_);
    element_.clear();
    return status;
  };
  while (!piece.empty()) {
    std::string& out = list_ > 0 ? element_ : rest_;
    const auto* const next = std::find_if(piece.begin(), piece.end(), [&](char c) {
      return escaped_ || (in_text_ ? c == '"' || c == '\\' : IsSign(c));
    });
    out.append(piece.begin(), next);
    piece.remove_prefix(static_cast<size_t>(next - piece.begin()));
    if (piece.empty()) break;
    const char c = piece[0];
    piece.remove_prefix(1);
    if (in_text_) {
      out += c;
      in_text_ = escaped_ || c != '"';
      escaped_ = !escaped_ && c == '\\';
      continue;
    }
    if (c == '[' || c == '{') ++depth_;
    if ((c == ']' || c == '}') && depth_ > 0) --depth_;
    in_text_ = c == '"';
    const bool ends = list_ > 0 && depth_ < list_;
    if (ends || (c == ',' && list_ > 0 && depth_ == list_)) {
      KONSUL_RETURN_IF_ERROR(end_element());
      if (!ends) continue;
      list_ = 0;
      rest_ += c;
    } else {
      out += c;
      if (c == '[' && list_ == 0 && depth_ <= 2) list_ = depth_;
    }
  }
  return absl::OkStatus();
}

}  // namespace konsul::record
