// Encode of protobuf.h.
#include <algorithm>
#include <bit>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <protozero/buffer_string.hpp>
#include <protozero/pbf_writer.hpp>
#include <protozero/varint.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/string_view.h"
#include "absl/strings/strip.h"
#include "core/mesh/xds/protobuf.h"
#include "core/mesh/xds/schema.h"

namespace konsul::xds {
namespace {

namespace json = boost::json;
using protozero::pbf_writer;
using schema::Field;
using schema::Form;
using schema::Kind;
using schema::Type;

constexpr absl::string_view kTypedStruct = "xds.type.v3.TypedStruct";
constexpr int64_t kSecondsMax = 315'576'000'000;  // of a Duration
constexpr size_t kNanoDigits = 9;

absl::string_view View(json::string_view text) { return {text.data(), text.size()}; }

// Numbers may be written as strings, and integers as 1.0 or 1e3.
std::string NumberText(const json::value& value) {
  if (value.is_int64()) return absl::StrCat(value.get_int64());
  if (value.is_uint64()) return absl::StrCat(value.get_uint64());
  if (value.is_double()) return absl::StrFormat("%.20g", value.get_double());
  return value.is_string() ? std::string(View(value.get_string())) : "";
}

template <typename Integer>
bool ParseInteger(const json::value& value, uint64_t& bits) {
  Integer number = 0;
  if (!absl::SimpleAtoi(NumberText(value), &number)) return false;
  bits = static_cast<uint64_t>(number);
  return true;
}

bool IsDigits(absl::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == absl::string_view::npos;
}

// Each function appends to `out`, or returns false and leaves the reason in error().
class Encoder {
 public:
  bool Message(const Type& type, const json::value& value, std::string& out) {
    if (++depth_ > kDepthMax) return Fail(absl::StrCat("nested deeper than ", kDepthMax));
    const bool ok = Content(type, value, out);
    --depth_;
    return ok;
  }
  absl::Status error() const {
    return absl::InvalidArgumentError(
        absl::StrCat(absl::StripPrefix(path_, "."), path_.empty() ? "" : ": ", reason_));
  }

 private:
  bool Fail(absl::string_view reason) {
    reason_ = std::string(reason);
    return false;
  }
  // The path is built while a failure returns.
  bool Within(absl::string_view step) {
    path_ = absl::StrCat(step, path_);
    return false;
  }

  bool Content(const Type& type, const json::value& value, std::string& out) {
    if (type.form == Form::kWrapper) return Member(type.fields[0], value, out);
    if (type.form == Form::kDuration) return Duration(value, out);
    if (type.form == Form::kValue) {
      if (value.is_null()) return Member(type.fields[0], 0, out);
      const char* const name = value.is_number()   ? "number_value"
                               : value.is_string() ? "string_value"
                               : value.is_bool()   ? "bool_value"
                               : value.is_object() ? "struct_value"
                                                   : "list_value";
      return Member(*type.Find(name), value, out);
    }
    if (!value.is_object()) return Fail(absl::StrCat("expected an object (", type.name, ")"));
    return type.form == Form::kAny ? Any(value.get_object(), out)
                                   : Members(type, value.get_object(), out);
  }

  bool Members(const Type& type, const json::object& object, std::string& out) {
    std::vector<std::pair<const Field*, const json::value*>> members;
    for (const auto& [key, value] : object) {
      if (key == "@type") continue;
      const Field* const field = type.Find(View(key));
      if (field == nullptr) {
        return Fail(absl::StrCat(type.name, " has no field \"", absl::CEscape(View(key)), "\""));
      }
      const bool takes_null = field->type != nullptr && (field->type->form == Form::kValue ||
                                                         field->type->Find("NULL_VALUE"));
      if (value.is_null() && (!takes_null || field->repeated)) continue;
      for (const auto& [other, unused] : members) {
        if (other != field && (field->oneof == 0 || other->oneof != field->oneof)) continue;
        return Fail(absl::StrCat("set only one of ", other->name, " and ", View(key)));
      }
      members.emplace_back(field, &value);
    }
    std::sort(members.begin(), members.end());  // the fields of a type are stored by number
    for (const auto& [field, value] : members) {
      if (!Member(*field, *value, out)) return Within(absl::StrCat(".", field->name));
    }
    return true;
  }

  bool Any(const json::object& object, std::string& out) {
    if (object.empty()) return true;
    const json::value* const url = object.if_contains("@type");
    if (url == nullptr || !url->is_string()) return Fail("expected a member \"@type\"");
    const absl::string_view text = View(url->get_string());
    const Type* const type = schema::FindMessage(text.substr(text.rfind('/') + 1));
    std::string bytes;
    if (type == nullptr) {
      json::object rest = object;
      rest.erase("@type");
      return Any({{"@type", absl::StrCat(kTypeUrlPrefix, kTypedStruct)},
                  {"type_url", *url},
                  {"value", std::move(rest)}},
                 out);
    }
    if (type->form == Form::kObject) {
      if (!Members(*type, object, bytes)) return false;
    } else if (const json::value* const value = object.if_contains("value"); value == nullptr) {
      return Fail("expected a member \"value\"");
    } else if (!Message(*type, *value, bytes)) {
      return Within(".value");
    }
    pbf_writer(out).add_string(1, text.data(), text.size());
    if (!bytes.empty()) pbf_writer(out).add_bytes(2, bytes);
    return true;
  }

  bool Duration(const json::value& value, std::string& out) {
    absl::string_view text = value.is_string() ? View(value.get_string()) : "";
    const int sign = absl::ConsumePrefix(&text, "-") ? -1 : 1;
    const bool has_unit = absl::ConsumeSuffix(&text, "s");
    const size_t dot = text.find('.');
    std::string fraction(dot == absl::string_view::npos ? "0" : text.substr(dot + 1));
    const bool valid = has_unit && IsDigits(text.substr(0, dot)) && IsDigits(fraction) &&
                       fraction.size() <= kNanoDigits;
    fraction.resize(kNanoDigits, '0');
    int64_t seconds = 0;
    int32_t nanos = 0;
    if (!valid || !absl::SimpleAtoi(text.substr(0, dot), &seconds) || seconds > kSecondsMax ||
        !absl::SimpleAtoi(fraction, &nanos)) {
      return Fail("expected a duration in seconds, such as \"1.5s\"");
    }
    if (seconds != 0) pbf_writer(out).add_int64(1, sign * seconds);
    if (nanos != 0) pbf_writer(out).add_int32(2, sign * nanos);
    return true;
  }

  bool Member(const Field& field, const json::value& value, std::string& out) {
    if (field.map) return Map(field, value, out);
    if (!field.repeated) return Single(field, value, /*always=*/field.oneof != 0, out);
    if (!value.is_array()) return Fail("expected an array");
    std::string packed;
    for (size_t i = 0; i < value.get_array().size(); ++i) {
      const json::value& item = value.get_array()[i];
      const bool ok = IsDelimited(field) ? Single(field, item, /*always=*/true, out)
                                         : Number(field, item, packed);
      if (!ok) return Within(absl::StrCat("[", i, "]"));
    }
    if (!packed.empty()) pbf_writer(out).add_bytes(field.number, packed);
    return true;
  }

  bool Map(const Field& field, const json::value& value, std::string& out) {
    if (!value.is_object()) return Fail("expected an object");
    std::vector<std::pair<absl::string_view, const json::value*>> entries;
    for (const auto& [key, item] : value.get_object()) entries.emplace_back(View(key), &item);
    std::sort(entries.begin(), entries.end());
    for (const auto& [key, item] : entries) {
      std::string entry;
      if (!Single(field.type->fields[0], json::string_view(key.data(), key.size()), true, entry) ||
          !Single(field.type->fields[1], *item, true, entry)) {
        return Within(absl::StrCat("[\"", absl::CEscape(key), "\"]"));
      }
      pbf_writer(out).add_message(field.number, entry);
    }
    return true;
  }

  static bool IsDelimited(const Field& field) {
    return field.kind == Kind::kMessage || field.kind == Kind::kString ||
           field.kind == Kind::kBytes;
  }

  // Unless `always`, a default value is omitted.
  bool Single(const Field& field, const json::value& value, bool always, std::string& out) {
    std::string bytes;
    if (!IsDelimited(field)) {
      if (!Number(field, value, bytes)) return false;
      if (!always && bytes.find_first_not_of('\0') == std::string::npos) return true;
      using Wire = protozero::pbf_wire_type;
      const Wire wire = field.kind == Kind::kDouble  ? Wire::fixed64
                        : field.kind == Kind::kFloat ? Wire::fixed32
                                                     : Wire::varint;
      protozero::add_varint_to_buffer(&out, protozero::tag_and_type(field.number, wire));
      out += bytes;
      return true;
    }
    if (field.kind == Kind::kMessage) {
      if (!Message(*field.type, value, bytes)) return false;
    } else if (!value.is_string()) {
      return Fail("expected a string");
    } else if (const absl::string_view text = View(value.get_string());
               field.kind == Kind::kString) {
      bytes = std::string(text);
    } else if (!absl::Base64Unescape(text, &bytes) && !absl::WebSafeBase64Unescape(text, &bytes)) {
      return Fail("expected base64");
    }
    if (always || field.kind == Kind::kMessage || !bytes.empty()) {
      pbf_writer(out).add_bytes(field.number, bytes);
    }
    return true;
  }

  // Without a tag.
  bool Number(const Field& field, const json::value& value, std::string& out) {
    uint64_t bits = 0;
    switch (field.kind) {
      case Kind::kDouble:
      case Kind::kFloat:
        return Real(field.kind == Kind::kFloat, value, out);
      case Kind::kBool:
        if (!value.is_bool()) return Fail("expected true or false");
        bits = value.get_bool() ? 1 : 0;
        break;
      case Kind::kEnum:
        if (const Field* const named = field.type->Find(
                value.is_null() ? "NULL_VALUE" : absl::AsciiStrToUpper(NumberText(value)))) {
          bits = static_cast<uint64_t>(named->number);
        } else if (const Field* const exact = field.type->Find(NumberText(value))) {
          bits = static_cast<uint64_t>(exact->number);
        } else if (!ParseInteger<int32_t>(value, bits)) {
          return Fail(absl::StrCat("expected a value of ", field.type->name, ", such as \"",
                                   field.type->fields[0].name, "\""));
        }
        break;
      case Kind::kInt32:
        if (!ParseInteger<int32_t>(value, bits)) return Fail("expected a 32-bit integer");
        break;
      case Kind::kUint32:
        if (!ParseInteger<uint32_t>(value, bits))
          return Fail("expected an unsigned 32-bit integer");
        break;
      case Kind::kInt64:
        if (!ParseInteger<int64_t>(value, bits)) return Fail("expected a 64-bit integer");
        break;
      default:
        if (!ParseInteger<uint64_t>(value, bits))
          return Fail("expected an unsigned 64-bit integer");
    }
    protozero::add_varint_to_buffer(&out, bits);
    return true;
  }

  bool Real(bool is_float, const json::value& value, std::string& out) {
    double number = 0;
    if (!absl::SimpleAtod(NumberText(value), &number)) return Fail("expected a number");
    if (is_float && std::isfinite(number) && std::abs(number) > std::numeric_limits<float>::max()) {
      return Fail("too large for a float");
    }
    const uint64_t bits = is_float ? std::bit_cast<uint32_t>(static_cast<float>(number))
                                   : std::bit_cast<uint64_t>(number);
    for (size_t i = 0; i < (is_float ? sizeof(float) : sizeof(double)); ++i) {
      out.push_back(static_cast<char>(bits >> (8 * i)));
    }
    return true;
  }

  int depth_ = 0;
  std::string path_, reason_;
};

}  // namespace

absl::StatusOr<std::string> Encode(absl::string_view type, const json::value& json) {
  const Type* const message = schema::FindMessage(type);
  if (message == nullptr) return absl::InvalidArgumentError(absl::StrCat("unknown type ", type));
  Encoder encoder;
  std::string out;
  if (!encoder.Message(*message, json, out)) return encoder.error();
  return out;
}

}  // namespace konsul::xds
