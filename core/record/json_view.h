// Lenient access to parsed JSON: a value that is missing or has another type reads as empty. Keys
// are case-sensitive. For request bodies, whose errors must be reported, use json_reader.h.
//
// A view owns nothing: it and the references that it returns are valid as long as the document is
// unchanged. Nothing suspends or fails.
#ifndef KONSUL_CORE_RECORD_JSON_VIEW_H_
#define KONSUL_CORE_RECORD_JSON_VIEW_H_

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/string_view.h"
#include "core/base/time.h"

namespace konsul::record {

class JsonView {
 public:
  JsonView() = default;
  explicit JsonView(const boost::json::value* value) : value_(value) {}
  explicit JsonView(const boost::json::value& value) : value_(&value) {}
  // A member of `object`.
  JsonView(const boost::json::object& object, absl::string_view key);
  // These would view a temporary copy.
  explicit JsonView(const boost::json::object&) = delete;
  explicit JsonView(const boost::json::array&) = delete;

  JsonView operator[](absl::string_view key) const;
  JsonView At(absl::string_view pointer) const;  // a JSON pointer, such as "/errors/0"
  // A member of an opaque `Config` map. Ignores case and underscores, and looks inside the list of
  // one element that an HCL block becomes.
  JsonView Option(absl::string_view key) const;

  explicit operator bool() const { return value_ != nullptr && !value_->is_null(); }
  // Missing, null, false, 0, or an empty string, array or object.
  bool IsEmpty() const;
  const boost::json::value& Value() const;  // null if it is missing
  const boost::json::object& Object() const;
  const boost::json::array& Array() const;
  std::vector<JsonView> List() const;
  std::vector<std::pair<std::string, JsonView>> Members() const;

  // These do not convert between types.
  absl::string_view TextView() const;
  std::string Text(absl::string_view fallback = "") const;  // the fallback also replaces ""
  std::vector<std::string> Texts() const;                   // the strings in an array
  bool IsTrue() const { return Value().is_bool() && value_->get_bool(); }
  uint64_t Unsigned() const;  // 0 unless the number is exactly a uint64

  // These also read strings, such as "5" and "true".
  double Number() const;
  bool Bool() const;
  int64_t Count() const;  // Number, clamped to the range of uint32
  Duration Time() const;  // "5s", or a number of nanoseconds

 private:
  const boost::json::value* value_ = nullptr;
};

}  // namespace konsul::record

#endif  // KONSUL_CORE_RECORD_JSON_VIEW_H_
