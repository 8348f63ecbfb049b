// Decode of protobuf.h.
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <protozero/exception.hpp>
#include <protozero/pbf_reader.hpp>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "core/mesh/xds/protobuf.h"
#include "core/mesh/xds/schema.h"

namespace konsul::xds {
namespace {

namespace json = boost::json;
using protozero::pbf_reader;
using schema::Field;
using schema::Form;
using schema::Kind;
using schema::Type;
using Wire = protozero::pbf_wire_type;

json::string_view Text(absl::string_view text) { return {text.data(), text.size()}; }

Wire WireOf(Kind kind) {
  if (kind == Kind::kDouble) return Wire::fixed64;
  if (kind == Kind::kFloat) return Wire::fixed32;
  const bool delimited = kind == Kind::kString || kind == Kind::kBytes || kind == Kind::kMessage;
  return delimited ? Wire::length_delimited : Wire::varint;
}

json::value Real(double number) {
  if (std::isfinite(number)) return number;
  return std::isnan(number) ? "NaN" : number > 0 ? "Infinity" : "-Infinity";
}

json::value Varint(const Field& field, uint64_t bits) {
  switch (field.kind) {
    case Kind::kBool:
      return bits != 0;
    case Kind::kUint32:
      return static_cast<uint32_t>(bits);
    case Kind::kInt64:
      return Text(absl::StrCat(static_cast<int64_t>(bits)));
    case Kind::kUint64:
      return Text(absl::StrCat(bits));
    case Kind::kEnum:
      if (const Field* const named = field.type->Find(static_cast<int32_t>(bits))) {
        return named->name == "NULL_VALUE" ? json::value() : Text(named->name);
      }
      [[fallthrough]];
    default:
      return static_cast<int32_t>(bits);
  }
}

// Throws as protozero does, and leaves the path at the faulty field.
class Decoder {
 public:
  explicit Decoder(Sensitive sensitive) : sensitive_(sensitive) {}

  json::value Message(const Type& type, pbf_reader reader) {
    if (path_.size() >= kDepthMax) throw Malformed("nested too deeply");
    if (type.form == Form::kDuration) return Duration(reader);
    if (type.form == Form::kAny) return Any(reader);
    json::object object = Members(type, reader);
    if (type.form == Form::kObject) return object;
    if (!object.empty()) return std::move(object.begin()->value());
    return type.form == Form::kValue ? json::value() : Default(type.fields[0]);
  }
  std::string path() const { return absl::StrJoin(path_, "."); }

 private:
  struct Malformed : protozero::exception {
    explicit Malformed(const char* reason_in) : reason(reason_in) {}
    const char* what() const noexcept override { return reason; }
    const char* reason;
  };

  json::object Members(const Type& type, pbf_reader reader) {
    json::object object;
    while (reader.next()) {
      const Field* const field = type.Find(reader.tag());
      if (field == nullptr) {
        reader.skip();
        continue;
      }
      for (const Field& other : type.fields) {
        if (field->oneof != 0 && other.oneof == field->oneof) object.erase(Text(other.name));
      }
      path_.push_back(field->name);
      json::value& member = object[Text(field->name)];
      if (field->sensitive && sensitive_ == Sensitive::kRedacted) {
        reader.skip();
        member = "[redacted]";
      } else {
        Member(*field, reader, member);
      }
      path_.pop_back();
    }
    return object;
  }

  void Member(const Field& field, pbf_reader& reader, json::value& member) {
    if (member.is_null() && (field.map || field.repeated)) member = Default(field);
    const Wire wire = WireOf(field.kind);
    if (field.repeated && wire != reader.wire_type() &&
        reader.wire_type() == Wire::length_delimited) {
      return Packed(field, reader, member.get_array());
    }
    if (wire != reader.wire_type()) throw Malformed("wrong wire type");
    if (field.map) {
      json::object entry = Members(*field.type, reader.get_message());
      const auto take = [&](const Field& part) {
        json::value* const value = entry.if_contains(Text(part.name));
        return value != nullptr ? std::move(*value) : Default(part);
      };
      const json::value key = take(field.type->fields[0]);  // a string or a 64-bit integer
      member.get_object()[key.as_string()] = take(field.type->fields[1]);
    } else if (field.repeated) {
      member.get_array().push_back(Single(field, reader));
    } else {
      member = Single(field, reader);
    }
  }

  static void Packed(const Field& field, pbf_reader& reader, json::array& out) {
    if (field.kind == Kind::kDouble) {
      for (const double each : reader.get_packed_double()) out.push_back(Real(each));
    } else if (field.kind == Kind::kFloat) {
      for (const float each : reader.get_packed_float()) out.push_back(Real(each));
    } else {
      for (const uint64_t each : reader.get_packed_uint64()) out.push_back(Varint(field, each));
    }
  }

  json::value Single(const Field& field, pbf_reader& reader) {
    switch (field.kind) {
      case Kind::kMessage:
        return Message(*field.type, reader.get_message());
      case Kind::kString:
        return Text(reader.get_string());
      case Kind::kBytes:
        return Text(absl::Base64Escape(reader.get_string()));
      case Kind::kDouble:
        return Real(reader.get_double());
      case Kind::kFloat:
        return Real(reader.get_float());
      default:
        return Varint(field, reader.get_uint64());
    }
  }

  json::value Default(const Field& field) {
    if (field.map) return json::object();
    if (field.repeated) return json::array();
    if (field.kind == Kind::kMessage) return Message(*field.type, pbf_reader("", 0));
    if (WireOf(field.kind) == Wire::varint) return Varint(field, 0);
    return WireOf(field.kind) == Wire::length_delimited ? json::value("") : json::value(0.0);
  }

  json::value Any(pbf_reader reader) {
    std::string url;
    protozero::data_view bytes("", 0);
    while (reader.next()) {
      if (reader.tag() > 2 || reader.wire_type() != Wire::length_delimited) {
        reader.skip();
      } else if (reader.tag() == 1) {
        url = reader.get_string();
      } else {
        bytes = reader.get_view();
      }
    }
    json::object object;
    if (url.empty()) return object;
    object["@type"] = url;
    const Type* const type = schema::FindMessage(url.substr(url.rfind('/') + 1));
    if (type == nullptr) {
      object["value"] = absl::Base64Escape({bytes.data(), bytes.size()});
    } else if (type->form == Form::kObject) {
      for (auto& member : Members(*type, pbf_reader(bytes))) {
        object[member.key()] = std::move(member.value());
      }
    } else {
      path_.emplace_back("value");
      object["value"] = Message(*type, pbf_reader(bytes));
      path_.pop_back();
    }
    return object;
  }

  static json::value Duration(pbf_reader reader) {
    constexpr int64_t kSecondsMax = 315'576'000'000, kNanosMax = 999'999'999;
    int64_t seconds = 0, nanos = 0;
    while (reader.next()) {
      if (reader.tag() > 2 || reader.wire_type() != Wire::varint) {
        reader.skip();
      } else {
        int64_t& part = reader.tag() == 1 ? seconds : nanos;
        part = reader.get_int64();
      }
    }
    if (seconds < -kSecondsMax || seconds > kSecondsMax || nanos < -kNanosMax ||
        nanos > kNanosMax) {
      throw Malformed("duration out of range");
    }
    std::string fraction = absl::StrFormat(".%09d", std::abs(nanos));
    while (absl::EndsWith(fraction, "000")) fraction.resize(fraction.size() - 3);
    return Text(absl::StrCat(seconds < 0 || nanos < 0 ? "-" : "", std::abs(seconds),
                             nanos == 0 ? "" : fraction, "s"));
  }

  const Sensitive sensitive_;
  std::vector<absl::string_view> path_;
};

}  // namespace

absl::StatusOr<json::value> Decode(absl::string_view type, absl::string_view bytes,
                                   Sensitive sensitive) {
  const Type* const message = schema::FindMessage(type);
  if (message == nullptr) return absl::InvalidArgumentError(absl::StrCat("unknown type ", type));
  Decoder decoder(sensitive);
  try {
    return decoder.Message(*message, pbf_reader(bytes.data(), bytes.size()));
  } catch (const protozero::exception& error) {
    const std::string path = decoder.path();
    return absl::InvalidArgumentError(
        absl::StrCat(path, path.empty() ? "" : ": ", "malformed protobuf: ", error.what()));
  }
}

}  // namespace konsul::xds
