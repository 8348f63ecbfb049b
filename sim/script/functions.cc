#include "sim/script/functions.h"

#include <bit>
#include <boost/json/serialize.hpp>
#include <optional>

#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/substitute.h"
#include "chaos/values.h"
#include "core/archive/sha256.h"
#include "core/base/status.h"
#include "core/gzip/stream.h"
#include "core/http/uri.h"
#include "core/record/text.h"
#include "sim/script/result.h"

namespace konsul::script {
namespace {

constexpr int64_t kOperandMax = int64_t{1} << 61;
constexpr size_t kTarBlock = 512;

std::string Tagged(int tag, uint64_t number, int bytes) {
  std::string out(1, static_cast<char>(tag));
  while (bytes-- > 0) out += static_cast<char>(number >> (8 * bytes));
  return out;
}

std::string MessagePack(const Json& value) {
  const auto head = [](int fixed, int wide, size_t size) {
    if (size < 16) return Tagged(fixed + static_cast<int>(size), 0, 0);
    return size <= 0xffff ? Tagged(wide, size, 2) : Tagged(wide + 1, size, 4);
  };
  if (const auto* text = value.if_string()) return head(0xa0, 0xda, text->size()).append(*text);
  if (const auto* list = value.if_array()) {
    std::string out = head(0x90, 0xdc, list->size());
    for (const Json& item : *list) out += MessagePack(item);
    return out;
  }
  if (const auto* object = value.if_object()) {
    if (const Json* raw = object->if_contains("$hex"); raw != nullptr && raw->is_string())
      return absl::HexStringToBytes(raw->get_string().c_str());
    std::string out = head(0x80, 0xde, object->size());
    for (const auto& [key, member] : *object) out += MessagePack(key) + MessagePack(member);
    return out;
  }
  if (const auto* n = value.if_int64()) {
    return *n >= -32 && *n < 128 ? Tagged(static_cast<int>(*n), 0, 0)
                                 : Tagged(0xd3, static_cast<uint64_t>(*n), 8);
  }
  if (const auto* n = value.if_uint64()) return Tagged(0xcf, *n, 8);
  if (const auto* n = value.if_double()) return Tagged(0xcb, std::bit_cast<uint64_t>(*n), 8);
  return value.is_null() ? "\xc0" : value.get_bool() ? "\xc3" : "\xc2";
}

// A ustar header, and the padded content.
std::string TarMember(const std::string& name, const std::string& content, char type) {
  std::string out = name.substr(0, 100);
  out.resize(kTarBlock);
  out.replace(124, 11, absl::StrFormat("%011o", content.size()));
  out.replace(148, 9, std::string(8, ' ') + type);
  out.replace(257, 8, std::string("ustar") + '\0' + "00");
  unsigned sum = 0;
  for (const char c : out) sum += static_cast<unsigned char>(c);
  out.replace(148, 7, absl::StrFormat("%06o", sum) + '\0');
  out += content;
  out.resize((out.size() + kTarBlock - 1) / kTarBlock * kTarBlock);
  return out;
}

// The functions of one text. Nothing if there is no such function, or the text does not fit it.
std::optional<std::string> Convert(const std::string& name, const std::string& text) {
  std::string out;
  if (name == "base64") return absl::Base64Escape(text);
  if (name == "base64url") return absl::WebSafeBase64Escape(text);
  if (name == "unbase64" && absl::Base64Unescape(text, &out)) return out;
  if (name == "esc" && absl::CUnescape(text, &out)) return out;
  if (name == "hex") return absl::HexStringToBytes(absl::StrReplaceAll(text, {{" ", ""}}));
  if (name == "url") return http::EncodeQueryComponent(text);
  if (name == "json") return boost::json::serialize(Json(text));
  if (name == "size") return absl::StrCat(text.size());
  if (name == "msgpack") return MessagePack(JsonOrText(text));
  if (name == "sha256") {
    archive::Sha256 sum;
    sum.Add(text);
    return sum.TakeHex();
  }
  if (name != "gzip") return std::nullopt;
  gzip::Writer writer(gzip::Level::kStored);
  writer.Add(text, out);
  writer.Finish(out);
  return out;
}

absl::StatusOr<std::string> Times(const Arguments& a) {
  const std::string separator = a.size() > 2 ? a[2] : "";
  KONSUL_ASSIGN_OR_RETURN(const int64_t count, ReadNumber(a[0], 0, kTextMax));
  if (a[1].size() == 1 && a[1] != "#" && separator.empty())
    return std::string(static_cast<size_t>(count), a[1][0]);
  std::string out;
  for (int64_t i = 1; i <= count && out.size() <= kTextMax; ++i)
    out += (i > 1 ? separator : "") + absl::StrReplaceAll(a[1], {{"#", absl::StrCat(i)}});
  return out;
}

}  // namespace

absl::StatusOr<Duration> ReadDuration(absl::string_view text) {
  KONSUL_ASSIGN_OR_RETURN(const Duration time, chaos::ParseDuration(text));
  if (-1'000'000h <= time && time <= 1'000'000h) return time;
  return absl::InvalidArgumentError("a duration is at most a million hours");
}

absl::StatusOr<int64_t> ReadNumber(absl::string_view text, int64_t low, int64_t high) {
  int64_t number = 0;
  if (absl::SimpleAtoi(text, &number) && low <= number && number <= high) return number;
  return absl::InvalidArgumentError(
      absl::StrCat("\"", text, "\" is not a number from ", low, " to ", high));
}

absl::StatusOr<std::string> Functions::Call(const std::string& name, const Arguments& a) {
  const auto is = [&](const char* own, size_t count) { return name == own && a.size() == count; };
  if (is("", 0)) return "";
  if (name == "any" && !a.empty()) return a[random_.Below(a.size())];
  if (is("times", 2) || is("times", 3)) return Times(a);
  if (is("replace", 3) && (a[2].size() < 1024 || a[0].size() < 65536))
    return absl::StrReplaceAll(a[0], {{a[1], a[2]}});
  if (is("tar", 2) || is("tar", 3)) return TarMember(a[0], a[1], a.size() > 2 ? a[2][0] : '0');
  if (is("add", 2) || is("slice", 3)) {
    const int64_t low = name == "add" ? -kOperandMax : 0;
    KONSUL_ASSIGN_OR_RETURN(const int64_t x, ReadNumber(a[0], low, kOperandMax));
    KONSUL_ASSIGN_OR_RETURN(const int64_t y, ReadNumber(a[1], low, kOperandMax));
    if (name == "add") return absl::StrCat(x + y);
    return std::string(absl::ClippedSubstr(a[2], static_cast<size_t>(x), static_cast<size_t>(y)));
  }
  if (is("unix", 1) || is("time", 1)) {
    KONSUL_ASSIGN_OR_RETURN(const WallTime time, After(a[0]));
    return name == "time" ? record::FormatRfc3339(time) : absl::StrCat(time.ns / 1'000'000'000);
  }
  if (is("jwt", 2)) return signer_.Sign(a[0], a[1]);
  if (is("jwt-pem", 0)) return signer_.PublicPem(false);
  if (is("jwk", 1)) {
    return absl::Substitute(R"({"kty":"EC","crv":"P-256","kid":"$0","x":"$1","y":"$2"})", a[0],
                            signer_.x(), signer_.y());
  }
  if (is("new-key", 0)) return pki_.CreateKey({});
  if (is("csr", 1)) return pki_.CreateRequest(a[0]);
  if (is("cross-sign", 3)) return pki_.CrossSign(a[0], a[1], a[2]);
  if (is("sign-ca", 3) || is("sign-ca", 5) || is("sign-leaf", 5))
    return Certificate(a, name == "sign-ca");
  if (auto text = a.size() == 1 ? Convert(name, a[0]) : std::nullopt) return *text;
  return absl::InvalidArgumentError(
      absl::StrCat("$(", name, ") is not a variable, nor a function of these arguments"));
}

absl::StatusOr<WallTime> Functions::After(absl::string_view offset) const {
  KONSUL_ASSIGN_OR_RETURN(const Duration time, ReadDuration(offset));
  return WallTime{clock_.WallNow().ns + time.count()};
}

absl::StatusOr<std::string> Functions::Certificate(const Arguments& a, bool authority) {
  KONSUL_ASSIGN_OR_RETURN(const WallTime end, After(a[1]));
  const env::Pki::Profile profile = {"script", a[0], {}, *After("-1m"), end, authority};
  return a.size() == 3 ? pki_.SelfSign(a[2], profile) : pki_.Sign(a[3], a[2], a[4], profile);
}

}  // namespace konsul::script
