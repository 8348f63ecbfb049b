// JSON Schema, draft 2020-12 with the forms of drafts 4, 6, 7 and 2019-09
// (https://json-schema.org/draft/2020-12/json-schema-validation). The supported keywords are listed
// in docs/reference/api/schemas.md#dialect.
//
// Deterministic and without I/O. Nothing suspends, except in Limits::pace. Values must come from a
// parser that limits their depth.
#ifndef KONSUL_CORE_JSONSCHEMA_SCHEMA_H_
#define KONSUL_CORE_JSONSCHEMA_SCHEMA_H_

#include <boost/json/value.hpp>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"

namespace konsul::jsonschema {

struct Violation {
  // JSON pointer (RFC 6901) of the value. For a missing property, that of its object.
  std::string pointer;
  std::string keyword;
  std::string message;  // such as "must be an integer, not a string"
};

struct Limits {
  size_t violations = 100;     // validation stops after this many; at least 1
  uint64_t work = 20'000'000;  // about one unit for each keyword evaluated, or for 16 bytes
  // Called every few thousand units and at the end, with the work since its last call. An error
  // aborts the operation with that error.
  std::function<absl::Status(uint64_t work)> pace = nullptr;
};

struct Program;

// Immutable and cheap to copy.
class Schema {
 public:
  // InvalidArgument, with the location, for a malformed schema and for any keyword or reference
  // that cannot be enforced. OutOfRange beyond Limits::work.
  static absl::StatusOr<Schema> Compile(const boost::json::value& document,
                                        const Limits& limits = {});

  // Empty if the value is valid. OutOfRange if that cannot be decided within the limits.
  absl::StatusOr<std::vector<Violation>> Validate(const boost::json::value& value,
                                                  const Limits& limits = {}) const;
  // The same for stored bytes, which must be JSON unless the root's "type" allows strings. If it
  // allows only strings, they are never parsed.
  absl::StatusOr<std::vector<Violation>> ValidateText(absl::string_view text,
                                                      const Limits& limits = {}) const;

  // An estimate of the memory that it can grow to.
  size_t bytes() const;
  // Whether servers below feature level 9 may refuse to compile it.
  bool is_extended() const;

 private:
  explicit Schema(std::shared_ptr<const Program> program) : program_(std::move(program)) {}

  std::shared_ptr<const Program> program_;
};

// InvalidArgument, with line and column, unless the text is JSON of at most 64 levels.
absl::StatusOr<boost::json::value> Parse(absl::string_view text);

// Equal for values that JSON Schema considers equal: 1 and 1.0, or objects in another order.
std::string Canonical(const boost::json::value& value);

}  // namespace konsul::jsonschema

#endif  // KONSUL_CORE_JSONSCHEMA_SCHEMA_H_
