// One description of each map in an experiment file: a function that names its keys one after the
// other, with the members of a struct that they stand for.
//
//   void Describe(MapIo& map, Disk& disk) {
//     map.Size("size", disk.size);
//     map.Time("fsync", disk.fsync);
//   }
//
// The same function reads such a map (reader.h), writes it (writer.h), finds and changes single
// values by their keys (patch.h), and yields its schema (schema.h). Defaults are what the members
// are before.
#ifndef KONSUL_CHAOS_MAP_IO_H_
#define KONSUL_CHAOS_MAP_IO_H_

#include <concepts>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "chaos/values.h"

namespace konsul::chaos {

// The units of numbers that the seed may draw (strength.h).
enum class Unit { kDuration, kPercent, kWholePercent, kRate, kPpm };

class MapIo {
 public:
  using Inside = absl::FunctionRef<void(MapIo&)>;

  virtual ~MapIo() = default;

  // Members stay what they are when their key is absent, or its value wrong.
  void Flag(absl::string_view key, bool& value);
  void Word(absl::string_view key, std::string& value);
  void Time(absl::string_view key, Duration& value, Duration least = Duration::min(),
            Duration most = Duration::max());
  void Times(absl::string_view key, DurationRange& value);
  void Rate(absl::string_view key, Duration& value);  // "200/s": the mean time between two
  void Size(absl::string_view key, uint64_t& value);
  void Sizes(absl::string_view key, SizeRange& value, uint64_t most);
  void Bandwidth(absl::string_view key, uint64_t& value);
  template <std::unsigned_integral T>
  void Number(absl::string_view key, T& value, uint64_t least, uint64_t most) {
    value = static_cast<T>(Integer(key, value, least, most, std::nullopt));
  }
  // Parts per million: as themselves, as a percentage in a string, or, where Chaos Mesh wants that,
  // as a whole number of percent.
  void Ppm(absl::string_view key, uint32_t& ppm, uint64_t most);
  void WholePercent(absl::string_view key, uint32_t& ppm, uint64_t least);
  template <std::unsigned_integral T>
  void Percent(absl::string_view key, T& ppm) {
    ppm = static_cast<T>(Share(key, ppm));
  }
  // A whole number that is a string, as Chaos Mesh wants it in places.
  void Count(absl::string_view key, uint64_t& value);
  // An enumeration, by the names of its values in their order from `first` on.
  template <typename E>
  void Choice(absl::string_view key, E& value, const std::vector<std::string>& names,
              size_t first = 0) {
    value = static_cast<E>(first + OneOf(key, static_cast<size_t>(value) - first, names));
  }
  // A value with a notation of its own: `now` is its text, `parse` makes a StatusOr<T> of a text.
  template <typename T, typename F>
  void Value(absl::string_view key, T& value, std::string now, F parse) {
    Parse(key, value, Scalar{std::move(now), Form::kPlain}, parse);
  }
  // Lists of texts, and of what `format` and `parse` make texts of.
  void Words(absl::string_view key, std::vector<std::string>& value) {
    Texts(key, value, Form::kText);
  }
  template <typename T, typename F>
  void List(absl::string_view key, std::vector<T>& values, std::string (*format)(T), F parse) {
    std::vector<std::string> texts;
    for (const T& value : values) texts.push_back(format(value));
    Texts(key, texts, Form::kPlain);
    if (!reads()) return;
    values.clear();
    for (const std::string& text : texts) {
      const absl::StatusOr<T> value = parse(text);
      if (value.ok()) values.push_back(*value);
      if (!value.ok()) Wrong(key, value.status().message());
    }
  }
  virtual void Labels(absl::string_view key, std::map<std::string, std::string>& value) = 0;

  // A member that has a value only when the file has the key. `describe(value)` then describes the
  // value, under the same key.
  template <typename T, typename F>
  void Optional(absl::string_view key, std::optional<T>& value, F describe) {
    if (reads() ? !Has(key) : !value.has_value()) return;
    if (!value.has_value()) value.emplace();
    describe(*value);
  }
  // A map within this one whose keys stand for members of the same struct.
  virtual void Inner(absl::string_view key, Inside describe) = 0;
  // A member that is a struct, with a map of its own, and a list of such. `describe(map, value)` is
  // the description of that struct. Its defaults are those of T{}, or of Usual(value) where there
  // is such a function.
  template <typename T, typename F>
  void Struct(absl::string_view key, T& value, F describe) {
    InnerStruct(
        key, [&](MapIo& map) { describe(map, value); },
        [&](MapIo& map) {
          T usual = UsualOf(value);
          describe(map, usual);
        });
  }
  template <typename T, typename F>
  void Structs(absl::string_view key, std::vector<T>& values, F describe) {
    InnerStructs(
        key, values.size(),
        [&](MapIo& map, size_t i) {
          if (reads()) values.emplace_back();
          describe(map, reads() ? values.back() : values[i]);
        },
        [&](MapIo& map, size_t i) {
          T usual = UsualOf(values[i]);
          describe(map, usual);
        });
  }

  // Whether a file is being read. All members have their final values otherwise.
  virtual bool reads() const { return false; }
  // Whether the file has this key, and with this text; false when none is being read.
  virtual bool Has(absl::string_view /*key*/) { return false; }
  virtual bool Says(absl::string_view /*key*/, absl::string_view /*text*/) { return false; }
  // To be called before the key's value is described: the key is written even if its value is the
  // default. With Require, its absence from a file is a problem as well.
  virtual void Keep(absl::string_view /*key*/) {}
  virtual void Require(absl::string_view key) { Keep(key); }
  // The presence of this key is a problem, for this reason.
  virtual void Refuse(absl::string_view /*key*/, absl::string_view /*why*/) {}
  // Reports what is wrong with the value of this key, or with the whole map when `key` is empty.
  virtual void Problem(absl::string_view /*key*/, absl::string_view /*text*/) {}
  // True as long as no problem was found in the file.
  virtual bool sound() const { return true; }
  // The key with all maps around it, for messages: "spec.topology.datacenters".
  virtual std::string PathOf(absl::string_view key) const { return std::string(key); }
  // Accepted, since Chaos Mesh has it, and without effect.
  virtual void Ignore(absl::string_view key) { (void)Has(key); }

 protected:
  // How a scalar is quoted.
  enum class Form {
    kNumber,  // never quoted
    kPlain,   // needs no quotes
    kText,    // where YAML would read something else
    kString,  // always
  };
  struct Scalar {
    std::string text;
    Form form = Form::kPlain;
    std::optional<Unit> unit = std::nullopt;
    // For the schema: the limits of a whole number, or the names of a choice.
    std::optional<std::pair<uint64_t, uint64_t>> range = std::nullopt;
    const std::vector<std::string>* names = nullptr;
  };
  // Gets the present value of a scalar. Returns true when the value has to change, to what
  // `scalar.text` says afterwards.
  virtual bool Exchange(absl::string_view key, Scalar& scalar) = 0;
  virtual void Texts(absl::string_view key, std::vector<std::string>& value, Form form) = 0;
  virtual void InnerStruct(absl::string_view key, Inside describe, Inside usual) = 0;
  using Item = absl::FunctionRef<void(MapIo&, size_t)>;
  virtual void InnerStructs(absl::string_view key, size_t count, Item describe, Item usual) = 0;

 private:
  template <typename T>
  static T UsualOf(const T& value) {
    if constexpr (requires { Usual(value); }) return Usual(value);
    return T{};
  }
  template <typename T, typename F>
  void Parse(absl::string_view key, T& value, Scalar now, F parse) {
    if (!Exchange(key, now)) return;
    const absl::StatusOr<T> parsed = parse(now.text);
    if (parsed.ok()) {
      value = *parsed;
    } else {
      Wrong(key, parsed.status().message());
    }
  }
  void Wrong(absl::string_view key, absl::string_view message);
  uint64_t Integer(absl::string_view key, uint64_t value, uint64_t least, uint64_t most,
                   std::optional<Unit> unit);
  uint64_t Share(absl::string_view key, uint64_t ppm);
  size_t OneOf(absl::string_view key, size_t value, const std::vector<std::string>& names);
};

}  // namespace konsul::chaos

#endif  // KONSUL_CHAOS_MAP_IO_H_
