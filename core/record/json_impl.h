// The code of json.h. Only for the .cc files that instantiate it.
#ifndef KONSUL_CORE_RECORD_JSON_IMPL_H_
#define KONSUL_CORE_RECORD_JSON_IMPL_H_

#include <cstddef>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/record/field.h"
#include "core/record/json.h"
#include "core/record/json_reader.h"
#include "core/record/text.h"

namespace konsul::record {

template <typename T>
void WriteValue(const T& value, JsonWriter& json) {
  if constexpr (std::is_same_v<T, std::nullptr_t>) {
    json.Null();
  } else if constexpr (std::is_same_v<T, bool>) {
    json.Bool(value);
  } else if constexpr (std::is_arithmetic_v<T>) {
    json.Number(static_cast<uint64_t>(value));
  } else if constexpr (std::is_same_v<T, Duration>) {
    json.Number(static_cast<uint64_t>(value.count()));
  } else if constexpr (std::is_enum_v<T>) {
    json.String(NameOf(value));
  } else if constexpr (requires { value.Shown(); }) {
    WriteValue(value.Shown(), json);
  } else if constexpr (requires { value.WriteTo(json); }) {
    value.WriteTo(json);
  } else if constexpr (std::is_same_v<T, std::tuple<>> || std::is_same_v<T, Texts>) {
    json.BeginObject();
    if constexpr (std::is_same_v<T, Texts>) {
      for (const auto& [name, text] : value) {
        json.Key(name);
        json.String(text);
      }
    }
    json.EndObject();
  } else if constexpr (std::is_convertible_v<T, absl::string_view>) {
    json.String(value);
  } else if constexpr (IsRecord<T>) {
    WriteJson(value, json);
  } else {
    json.BeginArray();
    for (const auto& each : value) WriteValue(each, json);
    json.EndArray();
  }
}

template <typename Record>
void WriteJson(const Record& record, JsonWriter& json) {
  json.BeginObject();
  ForEach<Record>([&]<typename F>(const F& field) {
    if constexpr (kIsField<F>) {
      const auto& value = record.*field.member;
      bool empty = false;
      if constexpr (requires { value.empty(); }) empty = value.empty();
      if constexpr (std::is_integral_v<typename F::Value>) {
        if (field.empty == Empty::kZeroLeftOut && !value) return;
      }
      if (field.name.empty() || (empty && field.empty == Empty::kLeftOut)) return;
      json.Key(field.name);
      if (empty && field.empty == Empty::kNull) return json.Null();
      if constexpr (F::kForm == Form::kBytes) {
        json.Bytes(value);
      } else if constexpr (F::kForm == Form::kSpelled) {
        json.String(FormatDuration(value));
      } else {
        WriteValue(value, json);
      }
    } else if constexpr (!std::is_same_v<F, Unused>) {
      json.Key(field.name);
      WriteValue(field.value, json);
    } else if (field.name == "Namespace" && !json.name_space().empty()) {
      json.Add(field.name, json.name_space());
    }
  });
  json.EndObject();
}

template <typename Record>
absl::Status ReadJson(const boost::json::value& value, Others others, Record& record) {
  JsonReader reader(value);
  std::vector<absl::string_view> names;
  ForEach<Record>([&](const auto& field) {
    if (!field.name.empty()) names.push_back(field.name);
  });
  if (others == Others::kRefused) reader.Known(names);
  absl::Status parts;  // of the objects in it
  ForEach<Record>([&]<typename F>(const F& field) {
    if constexpr (kIsField<F>) {
      if (field.name.empty()) return;
      auto& member = record.*field.member;
      if constexpr (F::kForm == Form::kBytes) {
        reader.Bytes(field.name, member);
      } else if constexpr (requires(const boost::json::value& v) { member.ReadFrom(v); }) {
        const boost::json::value* part = reader.Object(field.name);
        if (part != nullptr && parts.ok()) parts = Within(field.name, member.ReadFrom(*part));
      } else if constexpr (requires { reader.Read(field.name, member); }) {
        reader.Read(field.name, member);
      } else if constexpr (IsRecord<std::decay_t<decltype(member)>>) {
        const boost::json::value* part = reader.Object(field.name);
        if (part != nullptr && parts.ok()) {
          parts = Within(field.name, ReadJson(*part, others, member));
        }
      } else if constexpr (requires { F::Value::value_type::kReadInLists; }) {
        const boost::json::array* list = reader.List(field.name);
        for (size_t i = 0; list != nullptr && i < list->size() && parts.ok(); ++i) {
          parts = Within(field.name, ReadJson((*list)[i], others, member.emplace_back()));
        }
      }
    }
  });
  return reader.status().ok() ? parts : reader.status();
}

// A list of records; or a type of its own made of one, which JSON shows as a map.
template <typename T>
concept HasRecords = requires { requires IsRecord<typename T::value_type>; };

template <typename T, Form kForm>
constexpr Member::Kind KindOf() {
  using Kind = Member::Kind;
  if constexpr (kForm == Form::kBytes) return Kind::kBytes;
  if constexpr (kForm == Form::kSpelled) return Kind::kText;
  if constexpr (std::is_same_v<T, std::nullptr_t>) return Kind::kNull;
  if constexpr (std::is_same_v<T, bool>) return Kind::kBool;
  if constexpr (std::is_arithmetic_v<T> || std::is_same_v<T, Duration>) return Kind::kNumber;
  if constexpr (std::is_same_v<T, Texts>) return Kind::kTextMap;
  if constexpr (std::is_same_v<T, std::vector<std::string>>) return Kind::kTexts;
  if constexpr (requires(const T& value) { value.Shown(); }) return Kind::kRecords;
  if constexpr (HasRecords<T>) {
    return requires(const T& value, JsonWriter& json) { value.WriteTo(json); } ? Kind::kRecordMap
                                                                               : Kind::kRecords;
  }
  if constexpr (requires(const T& value, JsonWriter& json) { value.WriteTo(json); }) {
    return Kind::kObject;
  }
  if constexpr (std::is_convertible_v<T, absl::string_view> || std::is_enum_v<T>) {
    return Kind::kText;
  }
  return Kind::kObject;
}

// The members of the records in a value, if it has any.
template <typename T>
std::vector<Member> DescribeParts() {
  if constexpr (requires(const T& value) { value.Shown(); }) {
    return Describe<typename decltype(std::declval<T>().Shown())::value_type>();
  } else if constexpr (requires { typename T::Members; }) {
    return Describe<typename T::Members>();
  } else if constexpr (IsRecord<T>) {
    return Describe<T>();
  } else if constexpr (HasRecords<T>) {
    return Describe<typename T::value_type>();
  }
  return {};
}

template <typename Record>
std::vector<Member> Describe() {
  std::vector<Member> members;
  ForEach<Record>([&]<typename F>(const F& field) {
    if (field.name.empty()) return;
    Member member{.name = field.name};
    if constexpr (kIsField<F>) {
      using Value = typename F::Value;
      member.kind = KindOf<Value, F::kForm>();
      member.bits = static_cast<int>(8 * sizeof(Value));
      member.is_signed = std::is_signed_v<Value>;
      member.always = field.empty < Empty::kLeftOut;
      member.nullable = field.empty == Empty::kNull;
      member.about = field.about;
      member.members = DescribeParts<Value>();
    } else if constexpr (std::is_same_v<F, Unused>) {
      member.shown = false;
      member.filtered = field.filtered;
    } else {
      using Value = std::decay_t<decltype(field.value)>;
      member.kind = KindOf<Value, Form::kPlain>();
      member.bits = static_cast<int>(8 * sizeof(Value));
      member.members = DescribeParts<Value>();
    }
    members.push_back(member);
  });
  return members;
}

}  // namespace konsul::record

#endif  // KONSUL_CORE_RECORD_JSON_IMPL_H_
