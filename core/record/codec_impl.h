// The code of codec.h. Only for the .cc files that instantiate it.
#ifndef KONSUL_CORE_RECORD_CODEC_IMPL_H_
#define KONSUL_CORE_RECORD_CODEC_IMPL_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/record/codec.h"
#include "core/record/field.h"
#include "core/record/stored_value.h"
#include "flatbuffers/flatbuffers.h"

namespace konsul::record {

using flatbuffers::FlatBufferBuilder;
using flatbuffers::soffset_t;  // FLATBUFFERS_MIN_BUFFER_SIZE names it so.
using flatbuffers::uoffset_t;

// For a text: about how long the buffer will be, so that it need not grow.
template <IsRecord Record>
size_t InitialSize(const Record& record) {
  size_t size = 256;
  ForEach<Record>([&]<typename F>(const F& field) {
    if constexpr (kIsField<F>) {
      if constexpr (kIsText<typename F::Value>) size += (record.*field.member).size();
    }
  });
  return size;
}

inline std::string Finished(const FlatBufferBuilder& builder) {
  return {reinterpret_cast<const char*>(builder.GetBufferPointer()), builder.GetSize()};
}

// What an error calls it.
template <typename Record>
absl::string_view NounOf() {
  if constexpr (requires { Record::kNoun; }) return Record::kNoun;
  return "record";
}

// Calls `visit` with each field that is stored and its place in the list, the last one first: the
// order in which the compiler of schemas writes them, too.
template <IsRecord Record, typename Visit>
void ForEachStoredBackwards(const Visit& visit) {
  kFields<Record>([&](const auto&... each) {
    size_t i = sizeof...(each);
    const auto one = [&](const auto& field) {
      --i;
      if constexpr (kIsField<std::decay_t<decltype(field)>>) {
        if (field.slot >= 0) visit(field, i);
      }
      return 0;
    };
    // Of assignments, the right side is evaluated before the left one. Not of an int: with each
    // field more, gcc would take twice as long.
    struct End {
      const End& operator=(int) const { return *this; }
    };
    (End() = ... = one(each));
  });
}

template <IsRecord Record>
uoffset_t WriteTable(FlatBufferBuilder& builder, const Record& record);

inline uoffset_t WriteUnion(FlatBufferBuilder& builder, uint8_t kind, uoffset_t body) {
  const uoffset_t start = builder.StartTable();
  builder.AddOffset(SlotOffset(1), flatbuffers::Offset<void>(body));
  builder.AddElement<uint8_t>(SlotOffset(0), kind, 0);
  return builder.EndTable(start);
}

inline uoffset_t WriteBytes(FlatBufferBuilder& builder, absl::string_view bytes) {
  return builder.CreateVector(reinterpret_cast<const uint8_t*>(bytes.data()), bytes.size()).o;
}

// An item of a list, which has its place there also when it is empty.
template <Form kForm, typename T>
uoffset_t WriteItem(FlatBufferBuilder& builder, const T& item) {
  if constexpr (kIsText<T>) {
    return builder.CreateString(item.data(), item.size()).o;
  } else if constexpr (kIsVariant<T>) {
    const auto write = [&](const auto& each) { return WriteTable(builder, each); };
    const uoffset_t body = std::visit(write, item);
    return WriteUnion(builder, static_cast<uint8_t>(item.index() + 1), body);
  } else if constexpr (kForm == Form::kEmbedded) {
    return WriteTable(builder, Buffer{Encode(item)});
  } else if constexpr (IsRecord<T>) {
    return WriteTable(builder, item);
  } else {
    return WriteTable(builder, Pair{item.first, item.second});
  }
}

// What is not a number lies before the table that refers to it. 0: it is empty.
template <Form kForm, typename T>
uoffset_t WriteValue(FlatBufferBuilder& builder, const T& value) {
  if constexpr (IsRecord<T>) {
    return kForm == Form::kEmbedded ? WriteBytes(builder, Encode(value))
                                    : WriteTable(builder, value);
  } else {
    if (value.empty()) return 0;
    if constexpr (kIsText<T>) {
      return kForm == Form::kBytes ? WriteBytes(builder, value) : WriteItem<kForm>(builder, value);
    } else {
      std::vector<flatbuffers::Offset<void>> items;
      for (const auto& each : value) items.emplace_back(WriteItem<kForm>(builder, each));
      return builder.CreateVector(items).o;
    }
  }
}

// Adds to the open table the fields that take `kSize` bytes in it. `offsets` has one for each
// field.
template <size_t kSize, IsRecord Record>
void AddFieldsOfSize(FlatBufferBuilder& builder, const Record& record, const uoffset_t* offsets) {
  ForEachStoredBackwards<Record>([&]<typename F>(const F& field, size_t i) {
    const voffset_t at = SlotOffset(field.slot);
    if constexpr (!kIsNumber<typename F::Value>) {
      if (kSize == sizeof(uoffset_t)) {
        builder.AddOffset(at, flatbuffers::Offset<void>(offsets[i]));
      }
    } else if constexpr (kSize == sizeof(typename ScalarOf<typename F::Value>::Type)) {
      const auto& value = record.*field.member;
      if constexpr (requires { value.has_value(); }) {
        if (value) builder.AddElement(at, ToScalar(*value));
      } else {
        builder.AddElement(at, ToScalar(value), decltype(ToScalar(value))(0));
      }
    }
  });
}

template <IsRecord Record>
uoffset_t WriteTable(FlatBufferBuilder& builder, const Record& record) {
  std::array<uoffset_t, kFields<Record>([](const auto&... each) { return sizeof...(each); })>
      offsets{};
  ForEachStoredBackwards<Record>([&]<typename F>(const F& field, size_t i) {
    if constexpr (!kIsNumber<typename F::Value>) {
      offsets[i] = WriteValue<F::kForm>(builder, record.*field.member);
    }
  });
  const uoffset_t start = builder.StartTable();
  // Large ones first, so that none needs padding.
  AddFieldsOfSize<8>(builder, record, offsets.data());
  AddFieldsOfSize<4>(builder, record, offsets.data());
  AddFieldsOfSize<2>(builder, record, offsets.data());
  AddFieldsOfSize<1>(builder, record, offsets.data());
  return builder.EndTable(start);
}

// Reads one buffer, and verifies what it reads.
class Reader {
 public:
  explicit Reader(absl::string_view bytes)
      : bytes_(bytes),
        left_(bytes.size()),
        verifier_(reinterpret_cast<const uint8_t*>(bytes.data()), bytes.size(), kDepthMax,
                  static_cast<uoffset_t>(bytes.size())) {}

  // The root table; null when there is none.
  const flatbuffers::Table* Root() {
    if (bytes_.size() < FLATBUFFERS_MIN_BUFFER_SIZE) return nullptr;
    const uoffset_t offset = verifier_.VerifyOffset(0);
    return offset == 0 ? nullptr : TableAt(start() + offset);
  }

  template <IsRecord Record>
  bool Read(const flatbuffers::Table& table, Record& record) {
    bool good = Take(sizeof(uoffset_t)) && table.VerifyTableStart(verifier_);
    ForEach<Record>([&]<typename F>(const F& field) {
      if constexpr (kIsField<F>) {
        if (good && field.slot >= 0) {
          good = ReadField<F::kForm>(table, SlotOffset(field.slot), record.*field.member);
        }
      }
    });
    if constexpr (requires { record.IsValid(); }) good = good && record.IsValid();
    return verifier_.EndTable() && good;
  }

  // The number of a union's kind; 0 for none. `body` is null then.
  uint8_t ReadUnion(const flatbuffers::Table& table, const flatbuffers::Table*& body) {
    body = nullptr;
    uint8_t kind = 0;
    const bool good = Take(sizeof(uoffset_t)) && table.VerifyTableStart(verifier_) &&
                      ReadField<Form::kPlain>(table, SlotOffset(0), kind) &&
                      table.VerifyOffset(verifier_, SlotOffset(1));
    if (good) body = table.GetPointer<const flatbuffers::Table*>(SlotOffset(1));
    return verifier_.EndTable() && body != nullptr ? kind : 0;
  }

 private:
  const uint8_t* start() const { return reinterpret_cast<const uint8_t*>(bytes_.data()); }
  static const flatbuffers::Table* TableAt(const uint8_t* at) {
    return reinterpret_cast<const flatbuffers::Table*>(at);
  }

  // Each reference to a text costs its length, so a small buffer whose parts all refer to one long
  // text cannot become large in memory.
  bool Take(size_t size) {
    if (size > left_) return false;
    left_ -= size;
    return true;
  }

  template <Form kForm, typename T>
  bool ReadField(const flatbuffers::Table& table, voffset_t at, T& value) {
    if constexpr (kIsNumber<T>) {
      using Scalar = typename ScalarOf<T>::Type;
      if (!table.VerifyField<Scalar>(verifier_, at, sizeof(Scalar))) return false;
      if constexpr (requires { value.has_value(); }) {
        const bool there = table.CheckField(at);
        value = there ? T(table.GetField<Scalar>(at, 0)) : std::nullopt;
      } else {
        value = FromScalar<T>(table.GetField<Scalar>(at, 0));
      }
      return true;
    } else {
      if (!table.VerifyOffset(verifier_, at)) return false;
      const auto* start = table.GetPointer<const uint8_t*>(at);
      if (start != nullptr) return ReadValue<kForm>(start, value);
      value = T();
      return true;
    }
  }

  bool ReadText(const uint8_t* start, absl::string_view& text) {
    if (!verifier_.VerifyVectorOrString(start, 1)) return false;
    const auto size = flatbuffers::ReadScalar<uoffset_t>(start);
    text = {reinterpret_cast<const char*>(start) + sizeof(uoffset_t), size};
    return Take(size);
  }

  template <Form kForm, typename T>
  bool ReadValue(const uint8_t* start, T& value) {
    if constexpr (kIsText<T>) {
      absl::string_view text;
      const bool good = ReadText(start, text);
      if constexpr (std::is_base_of_v<std::string, T>) {
        value.assign(text.data(), text.size());
      } else {
        value = text;
      }
      return good;
    } else if constexpr (IsRecord<T> && kForm == Form::kEmbedded) {
      absl::string_view bytes;
      if (!ReadText(start, bytes)) return false;
      auto decoded = Decode<T>(bytes);
      if (decoded.ok()) value = *std::move(decoded);
      return decoded.ok();
    } else if constexpr (IsRecord<T>) {
      return Read(*TableAt(start), value);
    } else if constexpr (kIsVariant<T>) {
      const flatbuffers::Table* body = nullptr;
      const uint8_t kind = ReadUnion(*TableAt(start), body);
      return kind != 0 && ReadAlternative(kind - 1, *body, value);
    } else {
      return ReadList<kForm>(start, value);
    }
  }

  template <size_t kIndex = 0, typename T>
  bool ReadAlternative(size_t index, const flatbuffers::Table& body, T& value) {
    if constexpr (kIndex < std::variant_size_v<T>) {
      if (index != kIndex) return ReadAlternative<kIndex + 1>(index, body, value);
      return Read(body, value.template emplace<kIndex>());
    } else {
      return false;
    }
  }

  template <Form kForm, typename T>
  bool ReadList(const uint8_t* start, T& list) {
    list.clear();
    if (!verifier_.VerifyVectorOrString(start, sizeof(uoffset_t))) return false;
    const auto size = flatbuffers::ReadScalar<uoffset_t>(start);
    if (!Take(size * sizeof(uoffset_t))) return false;
    for (uoffset_t i = 0; i < size; ++i) {
      const uint8_t* at = start + sizeof(uoffset_t) * (i + 1);
      const uoffset_t offset = verifier_.VerifyOffset(at, 0);
      if (offset == 0 || !ReadItem<kForm>(at + offset, list)) return false;
    }
    return true;
  }

  template <Form kForm, typename T>
  bool ReadItem(const uint8_t* start, std::vector<T>& list) {
    if constexpr (kForm == Form::kEmbedded) {
      Buffer buffer;
      if (!Read(*TableAt(start), buffer)) return false;
      auto decoded = Decode<T>(buffer.bytes);
      if (decoded.ok()) list.push_back(*std::move(decoded));
      return decoded.ok();
    } else {
      return ReadValue<kForm>(start, list.emplace_back());
    }
  }
  template <Form kForm>
  bool ReadItem(const uint8_t* start, Texts& map) {
    Pair pair;
    if (!Read(*TableAt(start), pair)) return false;
    map.emplace(pair.name, pair.text);
    return true;
  }

  // Of tables in tables. How many there are is limited by Take.
  static constexpr uoffset_t kDepthMax = 64;

  const absl::string_view bytes_;
  size_t left_;
  flatbuffers::Verifier verifier_;
};

template <typename Record>
std::string Codec<Record>::Encode(const Record& record) {
  FlatBufferBuilder builder(InitialSize(record));
  builder.Finish(flatbuffers::Offset<void>(WriteTable(builder, record)));
  return Finished(builder);
}

template <typename Record>
absl::StatusOr<Record> Codec<Record>::Decode(absl::string_view bytes) {
  Reader reader(bytes);
  Record record;
  const flatbuffers::Table* root = reader.Root();
  if (root == nullptr || !reader.Read(*root, record)) {
    return absl::DataLossError(absl::StrCat("damaged ", NounOf<Record>()));
  }
  return record;
}

template <typename Record>
std::string UnionCodec<Record>::Encode(uint8_t kind, const Record& record, const char* identifier) {
  FlatBufferBuilder builder(InitialSize(record));
  const uoffset_t body = WriteTable(builder, record);
  builder.Finish(flatbuffers::Offset<void>(WriteUnion(builder, kind, body)), identifier);
  return Finished(builder);
}

template <typename Record>
bool UnionCodec<Record>::Decode(uint8_t kind, absl::string_view bytes, Record& record) {
  Reader reader(bytes);
  const flatbuffers::Table* root = reader.Root();
  const flatbuffers::Table* body = nullptr;
  return root != nullptr && reader.ReadUnion(*root, body) == kind && body != nullptr &&
         reader.Read(*body, record);
}

}  // namespace konsul::record

#endif  // KONSUL_CORE_RECORD_CODEC_IMPL_H_
