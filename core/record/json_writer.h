// Writes JSON text byte for byte as Consul's clients know it: as Go's encoding/json does, keys in
// the order of the calls, 64-bit numbers in full.
#ifndef KONSUL_CORE_RECORD_JSON_WRITER_H_
#define KONSUL_CORE_RECORD_JSON_WRITER_H_

#include <cstdint>
#include <functional>
#include <string>
#include <type_traits>
#include <vector>

#include "absl/strings/string_view.h"

namespace konsul::record {

// Compact, or with `pretty` indented by 4 spaces and ended by a newline. The caller balances Begin
// and End, and writes exactly one value after each Key.
class JsonWriter {
 public:
  explicit JsonWriter(bool pretty, absl::string_view name_space = {})
      : pretty_(pretty), name_space_(name_space) {}

  // Shown by records that have Unused{"Namespace"}; empty for the default namespace.
  const std::string& name_space() const { return name_space_; }

  // `pace` is called at the end of an array or object, once in kPacedBytes of text. It may suspend,
  // if what is being written cannot change meanwhile. Null: nothing is called.
  static constexpr size_t kPacedBytes = 64 << 10;
  void SetPace(std::function<void()> pace);

  void BeginArray() { Begin('['); }
  void EndArray() { End(']'); }
  void BeginObject() { Begin('{'); }
  void EndObject() { End('}'); }
  void Key(absl::string_view name);

  // Bytes that are no UTF-8 become U+FFFD.
  void String(absl::string_view text);
  void Number(uint64_t value);
  // A finite one, with as many digits as tell it from its neighbours.
  void Decimal(double value);
  void Bool(bool value);
  void Null();
  // The text of another writer that is not pretty. It is not indented.
  void Written(absl::string_view value);
  // As base64 with padding (RFC 4648, section 4); null when empty.
  void Bytes(absl::string_view bytes);

  // A key with its value: a text, a number or a bool.
  template <typename T>
  void Add(absl::string_view key, const T& value) {
    Key(key);
    if constexpr (std::is_same_v<T, bool>) {
      Bool(value);
    } else if constexpr (std::is_floating_point_v<T>) {
      Decimal(value);
    } else if constexpr (std::is_integral_v<T>) {
      Number(value);
    } else if constexpr (requires { value.value; }) {
      Number(value.value);
    } else {
      String(value);
    }
  }

  // What there is of the text, which goes on afterwards unless everything is closed.
  std::string Take();
  // How much that is.
  size_t size() const { return out_.size(); }
  void Reserve(size_t bytes) { out_.reserve(bytes); }

 private:
  void Begin(char bracket);
  void End(char bracket);
  // What goes before a value or a key: comma, newline, indentation.
  void Separate();
  void NewLine();

  bool pretty_;
  std::string name_space_;
  bool after_key_ = false;
  std::vector<bool> empty_;  // of each open array or object: nothing written in it yet
  std::string out_;
  std::function<void()> pace_;
  size_t paced_ = 0;  // the size of the text when `pace_` was set or last called
};

}  // namespace konsul::record

#endif  // KONSUL_CORE_RECORD_JSON_WRITER_H_
