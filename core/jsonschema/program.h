// The compiled form of a schema, and helpers that the compiler and the validator share. Private to
// this directory.
#ifndef KONSUL_CORE_JSONSCHEMA_PROGRAM_H_
#define KONSUL_CORE_JSONSCHEMA_PROGRAM_H_

#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/string_view.h"
#include "core/filter/regex.h"
#include "core/jsonschema/schema.h"

namespace konsul::jsonschema {

using Value = boost::json::value;

// In the order of evaluation, grouped by the values that they apply to.
// clang-format off
enum class Op : uint8_t {
  kType, kEnum,
  kMinimum, kMaximum, kExclusiveMinimum, kExclusiveMaximum, kMultipleOf,
  kMinLength, kMaxLength, kPattern,
  kMinItems, kMaxItems, kUniqueItems, kPrefixItems, kItems, kContains,
  kMinProperties, kMaxProperties, kRequired, kDependencies, kPropertyNames, kProperties,
  kPatternProperties, kAdditionalProperties,
  kAllOf, kAnyOf, kOneOf, kNot, kIf,
  kUnevaluatedItems, kUnevaluatedProperties,
  kThen, kElse, kMinContains, kMaxContains,  // read by kIf and kContains
  kNone,
};
// clang-format on

// The bits of Node::types, in this order. A number that is an integer has both bits.
inline constexpr absl::string_view kTypes[] = {"object",  "array",   "string", "number",
                                               "integer", "boolean", "null"};
inline constexpr unsigned kStringType = 1U << 2;

// A subschema, a pattern, or the property names that another property requires.
struct Operand {
  absl::string_view name = {};
  size_t node = 0;                                           // 0 accepts every value
  std::vector<std::pair<filter::Regex, bool>> pattern = {};  // each with whether it must match
  const Value* required = nullptr;
};

// One keyword. Views and pointers refer to Program::document.
struct Rule {
  Op op = Op::kNone;
  absl::string_view keyword;
  const Value* argument = nullptr;
  std::vector<Operand> operands = {};    // of "properties": sorted by name
  std::vector<std::string> values = {};  // of "enum" and "const": canonical and sorted
};

// One schema object.
struct Node {
  const Rule* Find(Op op) const;

  bool never = false;  // the schema `false`
  unsigned types = 0;  // 0: any
  std::vector<Rule> rules = {};
};

struct Program {
  static constexpr size_t kRoot = 1;

  Value document;
  std::vector<Node> nodes;
  size_t bytes = 0;
  bool extended = false;
};

// Counts work against Limits, and keeps the first error.
class Budget {
 public:
  explicit Budget(const Limits& limits) : limits_(limits) {}

  // False once there is an error.
  bool Spend(uint64_t work);
  // Reports the work that Limits::pace has not seen yet, and returns status().
  const absl::Status& Flush();
  void Abort(const absl::Status& status) { status_.Update(status); }
  const absl::Status& status() const { return status_; }

 private:
  const Limits& limits_;
  uint64_t spent_ = 0;
  uint64_t flushed_ = 0;
  absl::Status status_;
};

// One step of a JSON pointer: a property name, or else an array index.
struct Step {
  std::optional<absl::string_view> name;
  size_t index = 0;
};
std::string PointerOf(const std::vector<Step>& path);

inline absl::string_view View(boost::json::string_view text) { return {text.data(), text.size()}; }
unsigned TypesOf(const Value& value);
// Exact for every 64-bit integer and double.
long double NumberOf(const Value& number);
// Decides on decimal digits, so that 0.3 is a multiple of 0.1. `divisor` is positive and finite.
bool IsMultiple(const Value& number, const Value& divisor);
// For messages: shortened, and on one line.
std::string Show(const Value& value);
std::string Quote(absl::string_view text);

}  // namespace konsul::jsonschema

#endif  // KONSUL_CORE_JSONSCHEMA_PROGRAM_H_
