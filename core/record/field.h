// How a record says what it consists of. One list, from which everything else about the record
// follows: its stored bytes (codec.h), its JSON (json.h), in what two of them differ (diff.h), what
// filters may ask of it and its schema in docs/reference/openapi.yaml.
//
//   struct Event {
//     std::string id, payload;
//     uint64_t ltime = 0;
//     static constexpr auto Fields() {
//       return record::List(record::Field("ID", &Event::id, 0),
//                         record::Bytes("Payload", &Event::payload, 1),
//                         record::Constant("Version", 1),
//                         record::Field("LTime", &Event::ltime, 2));
//     }
//   };
//
// The order is that of the JSON. The number is the field's slot in the stored FlatBuffers table:
// new fields take the next free one, and none is ever changed or used again. A list of records is
// read from JSON only if that record declares kReadInLists.
#ifndef KONSUL_CORE_RECORD_FIELD_H_
#define KONSUL_CORE_RECORD_FIELD_H_

#include <map>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>

#include "absl/strings/string_view.h"
#include "core/base/time.h"

namespace konsul::record {

enum class Form : unsigned char {
  kPlain,
  kBytes,     // of a string: any bytes, as base64 in JSON
  kSpelled,   // of a time: "1m30s" in JSON, not nanoseconds
  kEmbedded,  // of a record, or a list of them: each is stored as a complete FlatBuffer
};

// What JSON shows of a text, a list or a map that is empty. The last is for 0 and false.
enum class Empty : unsigned char { kShown, kNull, kLeftOut, kZeroLeftOut };

// Names and texts that users choose.
using Texts = std::map<std::string, std::string>;

template <typename RecordType, typename ValueType, Form kFormOf = Form::kPlain>
struct Field {
  using Record = RecordType;
  using Value = ValueType;
  static constexpr Form kForm = kFormOf;

  constexpr Field(absl::string_view name_in, Value Record::* member_in, int slot_in)
      : name(name_in), member(member_in), slot(slot_in) {}

  // What Differences() (diff.h) calls this field; without it, the name.
  constexpr Field Label(absl::string_view text) const {
    Field copy = *this;
    copy.label = text;
    return copy;
  }
  constexpr Field WhenEmpty(Empty how) const {
    Field copy = *this;
    copy.empty = how;
    return copy;
  }
  // One sentence for the API's description.
  constexpr Field About(absl::string_view text) const {
    Field copy = *this;
    copy.about = text;
    return copy;
  }

  absl::string_view name;  // empty: it is stored and not shown
  Value Record::* member;
  int slot;  // below 0: it is not stored
  absl::string_view label = {};
  absl::string_view about = {};
  Empty empty = std::is_same_v<Value, Texts> ? Empty::kNull : Empty::kShown;
};

inline constexpr int kNotStored = -1;

template <typename Record, typename Value>
constexpr auto Bytes(absl::string_view name, Value Record::* member, int slot) {
  return Field<Record, Value, Form::kBytes>(name, member, slot).WhenEmpty(Empty::kNull);
}
template <typename Record, typename Value>
constexpr auto Embedded(absl::string_view name, Value Record::* member, int slot) {
  return Field<Record, Value, Form::kEmbedded>(name, member, slot);
}
template <typename Record>
constexpr auto Spelled(absl::string_view name, Duration Record::* member) {
  return Field<Record, Duration, Form::kSpelled>(name, member, kNotStored);
}
// Stored, and not shown to clients.
template <typename Record, typename Value>
constexpr auto Hidden(Value Record::* member, int slot) {
  return Field<Record, Value>("", member, slot);
}

// A member with the same value in every record's JSON; a request may have it, and it is ignored.
// nullptr is written as null, an empty tuple as {}.
template <typename T>
struct Constant {
  constexpr Constant(absl::string_view name_in, T value_in) : name(name_in), value(value_in) {}
  absl::string_view name;
  T value;
};
Constant(absl::string_view, const char*) -> Constant<absl::string_view>;

// A name that requests and filters accept, although the record has no such member.
struct Unused {
  absl::string_view name;
  bool filtered = true;
};

// What Fields() returns: called with a function, it calls that with all fields at once. A
// std::tuple could do the same, and costs the compiler 0.1 s more for each file that knows a
// record.
template <typename... Parts>
constexpr auto List(Parts... parts) {
  return [=](const auto& use) { return use(parts...); };
}

// Anything with Fields().
template <typename T>
concept IsRecord = requires { T::Fields(); };

template <typename T>
inline constexpr bool kIsField = false;
template <typename Record, typename Value, Form kForm>
inline constexpr bool kIsField<Field<Record, Value, kForm>> = true;

// Made once, by the compiler.
template <IsRecord Record>
inline constexpr auto kFields = Record::Fields();

// Calls `visit` with each of the record's fields, constants and unused names, in order.
template <IsRecord Record, typename Visit>
constexpr void ForEach(Visit visit) {
  kFields<Record>([&](const auto&... each) { (visit(each), ...); });
}

}  // namespace konsul::record

#endif  // KONSUL_CORE_RECORD_FIELD_H_
