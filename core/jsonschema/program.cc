#include "core/jsonschema/program.h"

#include <algorithm>
#include <boost/json/parser.hpp>
#include <boost/json/serialize.hpp>
#include <charconv>
#include <cmath>
#include <limits>
#include <utility>

#include "absl/numeric/int128.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"

namespace konsul::jsonschema {
namespace {

// Only konsul-edge is built for 32 bits, and it has no schemas.
static_assert(std::numeric_limits<long double>::digits >= 64 || sizeof(void*) == 4);

constexpr size_t kJsonDepthMax = 64;
constexpr uint64_t kPaceWork = 4096;

// The absolute value is digits * 10^exponent, and `digits` does not end in 0 unless it is 0.
struct Decimal {
  uint64_t digits = 0;
  int exponent = 0;
};

Decimal DecimalOf(const Value& number) {
  Decimal decimal;
  if (number.is_double()) {
    char text[32] = {};
    const char* end = std::to_chars(text, text + sizeof text - 1, std::abs(number.get_double()),
                                    std::chars_format::scientific)
                          .ptr;
    const char* at = text;
    for (; *at != 'e'; ++at) {
      if (*at == '.') continue;
      decimal.digits = decimal.digits * 10 + static_cast<uint64_t>(*at - '0');
      if (at != text) --decimal.exponent;
    }
    int exponent = 0;
    std::from_chars(at + 2, end, exponent);
    decimal.exponent += at[1] == '-' ? -exponent : exponent;
  } else {
    decimal.digits = static_cast<uint64_t>(std::abs(NumberOf(number)));
  }
  for (; decimal.digits != 0 && decimal.digits % 10 == 0; decimal.digits /= 10) ++decimal.exponent;
  return decimal;
}

// Equal for equal numbers, however they are stored.
std::string FormatNumber(const Value& value) {
  const long double number = NumberOf(value);
  if (number == std::floor(number) && std::abs(number) < 0x1p64L) {
    return absl::StrCat(number < 0 ? "-" : "", static_cast<uint64_t>(std::abs(number)));
  }
  char text[32];
  return {text, std::to_chars(text, text + sizeof text, value.get_double()).ptr};
}

void AppendCanonical(const Value& value, std::string& out) {
  if (const auto* object = value.if_object()) {
    std::vector<const boost::json::key_value_pair*> members;
    for (const auto& member : *object) members.push_back(&member);
    std::sort(members.begin(), members.end(), [](auto a, auto b) { return a->key() < b->key(); });
    out += '{';
    for (const auto* member : members) {
      absl::StrAppend(&out, member->key().size(), ":", View(member->key()));
      AppendCanonical(member->value(), out);
    }
    out += '}';
  } else if (const auto* array = value.if_array()) {
    out += '[';
    for (const Value& item : *array) AppendCanonical(item, out);
    out += ']';
  } else if (const auto* text = value.if_string()) {
    absl::StrAppend(&out, text->size(), ":", View(*text));
  } else if (value.is_number()) {
    absl::StrAppend(&out, FormatNumber(value), ",");
  } else {
    out += value.is_null() ? 'n' : value.get_bool() ? 't' : 'f';
  }
}

}  // namespace

const Rule* Node::Find(Op op) const {
  for (const Rule& rule : rules) {
    if (rule.op == op) return &rule;
  }
  return nullptr;
}

bool Budget::Spend(uint64_t work) {
  if (!status_.ok()) return false;
  spent_ += work;
  if (spent_ > limits_.work) {
    status_ = absl::OutOfRangeError(absl::StrCat("validation needs more than ", limits_.work,
                                                 " steps; simplify the schema or the value"));
  } else if (spent_ - flushed_ >= kPaceWork) {
    return Flush().ok();
  }
  return status_.ok();
}

const absl::Status& Budget::Flush() {
  const uint64_t work = spent_ - std::exchange(flushed_, spent_);
  if (limits_.pace != nullptr) status_.Update(limits_.pace(work));
  return status_;
}

std::string PointerOf(const std::vector<Step>& path) {
  std::string pointer;
  for (const Step& step : path) {
    absl::StrAppend(&pointer, "/",
                    step.name ? absl::StrReplaceAll(*step.name, {{"~", "~0"}, {"/", "~1"}})
                              : absl::StrCat(step.index));
  }
  return pointer;
}

unsigned TypesOf(const Value& value) {
  if (value.is_object()) return 1U;
  if (value.is_array()) return 1U << 1;
  if (value.is_string()) return kStringType;
  if (!value.is_number()) return value.is_bool() ? 1U << 5 : 1U << 6;
  const double* real = value.if_double();
  const bool whole = real == nullptr || (std::isfinite(*real) && *real == std::floor(*real));
  return whole ? 3U << 3 : 1U << 3;
}

long double NumberOf(const Value& number) {
  if (number.is_int64()) return static_cast<long double>(number.get_int64());
  if (number.is_uint64()) return static_cast<long double>(number.get_uint64());
  return static_cast<long double>(number.get_double());
}

bool IsMultiple(const Value& number, const Value& divisor) {
  if (!std::isfinite(NumberOf(number))) return false;
  const Decimal a = DecimalOf(number), b = DecimalOf(divisor);
  if (a.digits == 0) return true;
  if (a.exponent < b.exponent || b.digits == 0) return false;
  // The divisor has fewer than 64 factors of 2 or 5, so more powers of ten change nothing.
  absl::uint128 rest = a.digits % b.digits;
  for (int i = std::min(a.exponent - b.exponent, 64); i > 0 && rest != 0; --i) {
    rest = rest * 10 % b.digits;
  }
  return rest == 0;
}

std::string Quote(absl::string_view text) {
  size_t size = std::min<size_t>(text.size(), 80);
  while (size > 0 && size < text.size() && (text[size] & 0xC0) == 0x80) --size;
  return boost::json::serialize(boost::json::string_view(text.data(), size)) +
         (size < text.size() ? "..." : "");
}

std::string Show(const Value& value) {
  if (value.is_string()) return Quote(View(value.get_string()));
  if (value.is_number()) return FormatNumber(value);
  if (value.is_object()) return "the object in the schema";
  return value.is_array() ? "the array in the schema" : boost::json::serialize(value);
}

std::string Canonical(const Value& value) {
  std::string out;
  AppendCanonical(value, out);
  return out;
}

absl::StatusOr<Value> Parse(absl::string_view text) {
  boost::json::parse_options options;
  options.max_depth = kJsonDepthMax;
  boost::json::parser parser({}, options);
  boost::system::error_code error;
  const absl::string_view read = text.substr(0, parser.write(text.data(), text.size(), error));
  if (!error) return parser.release();
  return absl::InvalidArgumentError(absl::StrCat(error.message(), " at line ",
                                                 std::count(read.begin(), read.end(), '\n') + 1,
                                                 ", column ", read.size() - read.rfind('\n')));
}

absl::StatusOr<std::vector<Violation>> Schema::ValidateText(absl::string_view text,
                                                            const Limits& limits) const {
  const unsigned types = program_->nodes[Program::kRoot].types;
  if (types != kStringType) {
    const absl::StatusOr<Value> value = Parse(text);
    if (value.ok()) return Validate(*value, limits);
    if ((types & kStringType) == 0) {
      return std::vector<Violation>{
          {"", "type", absl::StrCat("must be JSON (", value.status().message(), ")")}};
    }
  }
  const Value string(boost::json::string_view(text.data(), text.size()));
  // The parser is what checks the encoding.
  if (Parse(boost::json::serialize(string)).ok()) return Validate(string, limits);
  return std::vector<Violation>{{"", "type", "must be UTF-8 text"}};
}

}  // namespace konsul::jsonschema
